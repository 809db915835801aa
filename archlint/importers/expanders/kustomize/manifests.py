"""Files of Kubernetes objects as they lie in a repository: with placeholders, and encrypted in part."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.importers.expanders.kustomize.build import BUILD_IT, Gap
from archlint.importers.expanders.kustomize.editing import mapped
from archlint.importers.expanders.kustomize.openshift import TEMPLATE, processed
from archlint.importers.reading.placeholders import has_placeholders, read_template
from archlint.importers.reading.rewritten import read_edited
from archlint.importers.reading.yaml_tree import read_yaml
from archlint.importers.selection.repository import Repository
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part, SourceError, SourceFile, SyntaxFault

_OWN_TEMPLATES = re.compile(r"argoproj\.io/|\.fluxcd\.io/|^\s?kind: (?:Kustomization|Component)\b", re.MULTILINE)
"""Objects whose texts hold templates that are filled in later: by an ApplicationSet, or by a chart."""
_OF_YTT = re.compile(r"(?<=[:-] )#@ [^\r\n]*")
"""A comment that ytt replaces by a value."""


class Manifests:
    """Reads each file once."""

    def __init__(self, repository: Repository) -> None:
        self.repository = repository
        self._documents: dict[str, tuple[Part, ...] | None] = {}
        self.errors: dict[str, SourceError] = {}
        """Why files are no YAML."""

    def documents(self, path: str) -> tuple[Part, ...] | None:
        """None for a file that is missing, or is no YAML even without its placeholders."""
        if path not in self._documents:
            file = self.repository.file(path)
            try:
                self._documents[path] = None if file is None else self._decrypted(path, self._objects(path, file))
            except SourceError as error:
                self._documents[path], self.errors[path] = None, error
        return self._documents[path]

    def gap(self, path: str, form: str) -> Gap:
        """Why `documents` has none. What has placeholders may be valid once a pipeline has filled them in."""
        file, error = self.repository.file(path), self.errors.get(path)
        if file is None or error is None:
            return Gap(path, form, "it does not open", BUILD_IT)
        is_broken = isinstance(error, SyntaxFault) and not has_placeholders(file.text)
        return Gap(path, form, error.cause, "" if is_broken else BUILD_IT, is_broken)

    def first(self, path: str) -> Part | None:
        return next(iter(self.documents(path) or ()), None)

    def _objects(self, path: str, file: SourceFile) -> tuple[Part, ...]:
        if not TEMPLATE.search(file.text):
            return file.read_with(_read)
        return tuple(item for document in file.documents for item in processed(document, path, self.repository))

    def _decrypted(self, path: str, documents: tuple[Part, ...]) -> tuple[Part, ...]:
        """SOPS leaves the keys readable; each value that it has encrypted is unknown."""
        if not any(part["sops"]["mac"].text() for part in documents):
            return documents
        self.repository.encrypted(path)
        return tuple(mapped(part, _without_cipher) for part in documents)


def _without_cipher(_: str, part: Part) -> Part:
    return part.with_value(UNKNOWN) if (part.text() or "").startswith("ENC[") else part


def _read(file: SourceFile) -> tuple[Part, ...]:
    if "#@" in file.text and (edits := [(*found.span(), UNKNOWN_TEXT) for found in _OF_YTT.finditer(file.text)]):
        return read_edited(file, edits)
    if not has_placeholders(file.text):
        return file.documents
    try:
        plain = read_yaml(file)
    except SourceError:
        return read_template(file)
    if _OWN_TEMPLATES.search(file.text) and not any(map(_has_bare_placeholder, plain)):
        return plain
    try:
        return read_template(file)
    except SourceError:
        return plain


def _has_bare_placeholder(part: Part) -> bool:
    """YAML reads `{{ name }}` as a mapping whose key is a mapping."""
    if any(key.startswith("{'") for key, _ in part.items()):
        return True
    return any(map(_has_bare_placeholder, (*part.values(), *part.each())))


def objects_in(documents: Iterable[Part]) -> Iterator[Part]:
    """The objects among documents, also those of lists."""
    for part in documents:
        kind = part["kind"].text() or ""
        if kind.endswith("List") and part["items"].is_list:
            yield from objects_in(part["items"].each())
        elif kind and part["metadata"].is_mapping:
            yield part
