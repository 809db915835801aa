"""Finds what Helm rejects outside templates: in `Chart.yaml`, and in the documents that a template prints."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.importers.expanders.helm.hooks import is_test_hook
from archlint.importers.expanders.helm.signatures import VERSION
from archlint.importers.expanders.helm.traced import is_placeholder
from archlint.importers.expanders.helm.values import as_helm_reads
from archlint.production.parts import Part

_LISTS = ("dependencies", "keywords", "maintainers", "sources")
_TEXTS = (
    "apiVersion",
    "appVersion",
    "condition",
    "description",
    "home",
    "icon",
    "kubeVersion",
    "name",
    "tags",
    "type",
    "version",
)
_ALIAS = re.compile(r"[\w-]*")
_MAY_BE_REPLACED = re.compile(r"[$@%#<{_]|[A-Z]{3}")
"""Matches the signs of a placeholder that a pipeline replaces before it packages the chart."""


def metadata_faults(metadata: Part) -> Iterator[str]:
    """Yield why Helm can't load a `Chart.yaml`. Source: `Metadata.Validate` in Helm's pkg/chart/v2."""
    for key in ("name", "version"):
        if metadata[key].value in (None, ""):
            yield f"`{key}` is missing"
    for key in _TEXTS:
        if _is_collection(metadata[key]):
            yield f"`{key}` must be a string"
    for key in _LISTS:
        if metadata[key].is_mapping or _known_text(metadata[key]):
            yield f"`{key}` must be a list"
    if (version := _known_text(metadata["version"])) and not VERSION.fullmatch(version):
        yield "`version` isn't a semantic version"
    if _known_text(metadata["type"]) not in (None, "application", "library"):
        yield "`type` must be `application` or `library`"
    if _known_text(metadata["apiVersion"]) not in (None, "v1", "v2", "v3"):
        yield "`apiVersion` isn't a version of Helm's chart format"
    annotations = metadata["annotations"]
    if annotations.is_list or any(map(_is_collection, annotations.values())):
        yield "`annotations` must be a mapping of strings"
    for key in ("dependencies", "maintainers"):
        if metadata[key].is_list and any(entry.value is None or _known_text(entry) for entry in metadata[key].each()):
            yield f"each entry of `{key}` must be a mapping"
    yield from _dependency_faults(metadata["dependencies"])


def _dependency_faults(dependencies: Part) -> Iterator[str]:
    keys = [key for entry in dependencies.each() if (key := _known_text(entry.first("alias", "name")))]
    if len(set(keys)) < len(keys):
        yield "two dependencies have the same name or alias"
    if not all(_ALIAS.fullmatch(_known_text(entry["alias"]) or "") for entry in dependencies.each()):
        yield "a dependency's alias has invalid characters"


def _is_collection(part: Part) -> bool:
    return isinstance(as_helm_reads(part), dict | list)


def _known_text(part: Part) -> str | None:
    """Return a scalar as text, or None if it is empty or a pipeline may replace it."""
    text = part.text()
    return None if text is None or is_placeholder(text) or _MAY_BE_REPLACED.search(text) else text


def document_faults(documents: Iterable[Part]) -> Iterator[str]:
    """Yield why `helm install` rejects the documents of a template, as the end of a sentence about it."""
    for document in documents:
        if not document.is_mapping:
            if not (document.value is None or document.is_unknown or is_placeholder(document.value)):
                yield "renders a document that isn't a mapping"
        elif document.value and not document.value.is_open and not is_test_hook(document):
            for key in ("apiVersion", "kind"):
                if document.value.get(key) in (None, ""):
                    yield f"renders a document without `{key}`"
            if _lacks_name(document):
                yield "renders an object without `metadata.name`"


def _lacks_name(document: Part) -> bool:
    """Return whether an object certainly has no key for its name. A list of objects needs none."""
    metadata = document["metadata"]
    if "items" in document.value or metadata.is_unknown:
        return False
    if not metadata.is_mapping:
        return metadata.value is None
    return not metadata.value.is_open and metadata.value.keys().isdisjoint(("name", "generateName"))
