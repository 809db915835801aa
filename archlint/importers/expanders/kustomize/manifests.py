"""Reads files of Kubernetes objects as a repository has them: with placeholders, and partly encrypted."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.importers.expanders.kustomize.build import BUILD_ADVICE
from archlint.importers.expanders.kustomize.editing import mapped
from archlint.importers.expanders.kustomize.openshift import TEMPLATE, expand_template
from archlint.importers.reading.extents import Extent
from archlint.importers.reading.placeholders import has_placeholders, read_template_with_gaps
from archlint.importers.reading.rewritten import read_edited
from archlint.importers.reading.yaml_tree import read_yaml
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.production.objects import is_object
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part, SourceError, SourceFile, SyntaxFault

_OWN_TEMPLATES = re.compile(r"argoproj\.io/|\.fluxcd\.io/|^\s?kind: (?:Kustomization|Component)\b", re.MULTILINE)
"""Matches objects with templates that are filled in later: by an ApplicationSet, or by a chart."""
_YTT_VALUE = re.compile(r"(?<=[:-] )#@ [^\r\n]*")
"""A comment that ytt replaces by a value."""


class Manifests:
    """A cache of the parsed Kubernetes manifests of a repository."""

    def __init__(self, repository: Repository) -> None:
        self.repository = repository
        self._documents: dict[str, tuple[Part, ...] | None] = {}
        self.errors: dict[str, SourceError] = {}
        """Why files are no YAML."""
        self.template_gaps: dict[str, Gap] = {}
        """By path: the lines that the conditions and loops of a template engine hide."""

    def documents(self, path: str) -> tuple[Part, ...] | None:
        """Return the documents of a file, or None if it is missing or not YAML even without its placeholders."""
        if path not in self._documents:
            file = self.repository.file(path)
            try:
                self._documents[path] = (
                    None if file is None else self._without_sops_values(path, self._parse(path, file))
                )
            except SourceError as error:
                self._documents[path] = None
                self.errors[path] = error
        return self._documents[path]

    def gap(self, path: str, form: str) -> Gap:
        """Return the gap that says why `documents` returned None for a file."""
        file = self.repository.file(path)
        error = self.errors.get(path)
        if file is None or error is None:
            return Gap(path, form, "it can't be opened", BUILD_ADVICE)
        # A file with placeholders may be valid once a pipeline has filled them in.
        is_broken = isinstance(error, SyntaxFault) and not has_placeholders(file.text)
        return Gap(path, form, error.cause, "" if is_broken else BUILD_ADVICE, is_broken)

    def has_objects(self, path: str) -> bool:
        return path.endswith((".yaml", ".yml", ".json")) and any(map(is_object, self.documents(path) or ()))

    def first(self, path: str) -> Part | None:
        """Return the first document of a file, or None if it has none or cannot be read."""
        return next(iter(self.documents(path) or ()), None)

    def _parse(self, path: str, file: SourceFile) -> tuple[Part, ...]:
        """Return the documents of a file, with OpenShift templates expanded into their objects."""
        is_openshift_template = TEMPLATE.search(file.text)
        if is_openshift_template:
            return tuple(
                item for document in file.documents for item in expand_template(document, path, self.repository)
            )
        documents, conditional_lines = file.read_with(_parse_with_placeholders)
        if conditional_lines:
            reason = "archlint doesn't evaluate its conditions and loops"
            advice = "render it and check the output"
            self.template_gaps[path] = Gap.in_lines(conditional_lines, reason, advice, key="template")
        return documents

    def _without_sops_values(self, path: str, documents: tuple[Part, ...]) -> tuple[Part, ...]:
        """Return the documents with each value that SOPS has encrypted made unknown. SOPS leaves the keys readable."""
        if not any(part["sops"]["mac"].text() for part in documents):
            return documents
        self.repository.encrypted(path)
        return tuple(mapped(part, _unknown_if_encrypted) for part in documents)


def _unknown_if_encrypted(_: str, part: Part) -> Part:
    return part.with_value(UNKNOWN) if (part.text() or "").startswith("ENC[") else part


def _parse_with_placeholders(file: SourceFile) -> tuple[tuple[Part, ...], Extent]:
    """Return a file's documents with template placeholders as unknown values, and the lines that they hide."""
    if "#@" in file.text:
        # ytt writes a computed value as a comment: `replicas: #@ data.values.replicas`.
        edits = [(*match.span(), UNKNOWN_TEXT) for match in _YTT_VALUE.finditer(file.text)]
        if edits:
            return read_edited(file, edits), frozenset()
    if not has_placeholders(file.text):
        return file.documents, frozenset()
    try:
        plain = read_yaml(file)
    except SourceError:
        return read_template_with_gaps(file)
    # Keep quoted templates that an ApplicationSet or a chart fills in later.
    if _OWN_TEMPLATES.search(file.text) and not any(map(_has_bare_placeholder, plain)):
        return plain, frozenset()
    try:
        return read_template_with_gaps(file)
    except SourceError:
        return plain, frozenset()


def _has_bare_placeholder(part: Part) -> bool:
    """Return whether the part has an unquoted `{{ name }}`, which YAML reads as a mapping with a mapping as key."""
    if any(key.startswith("{'") for key, _ in part.items()):
        return True
    return any(map(_has_bare_placeholder, (*part.values(), *part.each())))


def objects_in(documents: Iterable[Part]) -> Iterator[Part]:
    """Yield the Kubernetes objects among the documents, including the items of `List` objects."""
    for part in documents:
        kind = part["kind"].text() or ""
        if kind.endswith("List") and part["items"].is_list:
            yield from objects_in(part["items"].each())
        elif kind and part["metadata"].is_mapping:
            yield part
