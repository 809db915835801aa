"""Where the values of a manifest come from: the field `origins`, and the comments that `archlint import` writes."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from contextlib import suppress
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.defaults import merge_defaults
from archlint.manifest.field_paths import FieldPathError, FieldPathStep, format_route, parse_route, resolve_all
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.short_forms import COMPONENTS
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at
lazy from archlint.manifest.validation import validate

ORIGINS = "origins"
COMMON = " (commonly kept)"
"""Marks a default that nearly every system leaves as it is."""
ESTIMATED = "estimated"
FROM_ADDRESS = f"{ESTIMATED} from an address"
"""The origin of a call's target if the caller is only known to have its address."""
RATE_ONLY = f"{ESTIMATED} rate only"
"""The origin of a call's target if the call is known to exist, but not how often it is made."""
RATE_FIELDS = frozenset({"rate", "every", "share", "per_request", "in"})
"""The fields that say how often a call or publish is made."""
_SYSTEM = ("system",)
_WITH_OWN_ORIGINS = (*COMPONENTS, "flows")
_EDGE_TARGETS = (("calls", "to"), ("depends_on", "on"), ("publishes", "to"))
_IMPORT_COMMENT = re.compile(r"\s# from ([^\s:][^\r\n]{0,300}?:[0-9]+(?:-[0-9]+)?)(?: \(code \w+\))?(?:,|\s*$)")
_FILE = re.compile(r"(?:^read|, by) (\S.{0,300}?):[0-9]+")
_SOURCE_FILE = re.compile(r"read (?:from |in )?([\w./-]{1,300}\.[A-Za-z]\w{0,9})(?![\w/-])")
_MAX_REMOVAL_ROUNDS = 4
"""A mapping that is invalid without a removed value is removed too, and so may its parent be."""


class ValueOrigin(Struct, frozen=True):
    """Where the value at `path` comes from. `text` begins with `read`, `default`, `measured` or `estimated`."""

    path: Path
    text: str

    @property
    def is_read(self) -> bool:
        return self.text.startswith("read")

    @property
    def is_default(self) -> bool:
        return self.text.startswith("default")

    @property
    def is_measured(self) -> bool:
        return self.text.startswith("measured")

    @property
    def is_estimate(self) -> bool:
        return self.text.startswith(ESTIMATED)

    @property
    def is_assumed(self) -> bool:
        """Return whether the value is a default or an estimate, other than an inferred target."""
        return (self.is_default or self.is_estimate) and not self.is_inferred_target

    @property
    def is_guess(self) -> bool:
        """Return whether less than the caller's own address suggests a link, such as a permission or shared file."""
        return self.is_inferred_target and self.title not in (FROM_ADDRESS, RATE_ONLY)

    @property
    def may_not_exist(self) -> bool:
        """Return whether the value is the target of a link that nothing has confirmed."""
        return self.is_inferred_target and self.title != RATE_ONLY

    @property
    def is_inferred_target(self) -> bool:
        """Return whether the value is the target of a call, dependency or publish that no file declares."""
        # The slice skips the list index: ("calls", 0, "to") gives ("calls", "to").
        return self.is_estimate and self.path[-3::2] in _EDGE_TARGETS

    @property
    def is_imported(self) -> bool:
        """Return whether the value was read or derived from a file, or is a default that anybody can look up."""
        return self.is_read or self.is_default or (not self.is_measured and bool(self.file))

    @property
    def file(self) -> str:
        """Return the file that the origin names, or an empty text."""
        match = _FILE.search(self.text)
        return match[1] if match else ""

    @property
    def source_file(self) -> str:
        """Return the file that a `read` origin names, also without a line: `shop/billing.py`. Else an empty text."""
        match = _SOURCE_FILE.match(self.text)
        return self.file or (match[1] if match else "")

    @property
    def is_common(self) -> bool:
        """Return whether the value is a default that nearly every system keeps."""
        return COMMON in self.text

    @property
    def title(self) -> str:
        """Return the text without what follows its first comma: `default of HikariCP`."""
        return self.text.partition(", ")[0].removesuffix(COMMON)

    @property
    def default_of(self) -> str:
        """Return the name in an origin of the form `default of HikariCP`, or "" for any other form."""
        match = re.fullmatch(r"default of ([\w .-]+)", self.title)
        return match[1] if match else ""


def origins_of(document: Document) -> dict[Path, ValueOrigin]:
    """Return the origin of each value that has one, by path. If two routes match, the more specific one wins."""
    origins: dict[Path, ValueOrigin] = {}
    # Searching the text is a cheap way to skip manifests without any `origins`.
    data = merge_defaults(document.data or {}) if ORIGINS in document.text else {}
    for holder, fields in elements_with_origins(data):
        for route in sorted(fields[ORIGINS], key=_exactness):
            for path in _paths_named(route, holder, data):
                origins[path] = ValueOrigin(path, fields[ORIGINS][route])
    for override in document.origin_overrides:
        if value_at(data, override.holder) is ABSENT:  # a trial has removed the element
            continue
        for path in _paths_named(override.route, override.holder, data):
            origins[path] = ValueOrigin(path, override.text)
    origins = {path: origin for path, origin in origins.items() if origin.text}

    # A manifest that is merged with deployment files also gets the origins of their values.
    layers = document.layers
    if layers is None:
        return origins
    drafted = {path: text for path, text in layers.origins.items() if value_at(document.data, path) is not ABSENT}
    # An `origins` entry never overrides a deployment file.
    declared = {path: origin for path, origin in origins.items() if path not in layers.drafted}
    return declared | {path: ValueOrigin(path, text) for path, text in drafted.items()}


def inferred_links(document: Document) -> dict[Path, ValueOrigin]:
    """Return the origin of each inferred link that nobody has given a rate, by the link's path."""
    links = {path[:-1]: origin for path, origin in origins_of(document).items() if origin.is_inferred_target}
    return {path: origin for path, origin in links.items() if not _has_rate(value_at(document.data, path))}


def _has_rate(link: object) -> bool:
    return isinstance(link, dict) and not RATE_FIELDS.isdisjoint(link)


def unused_origin_routes(document: Document) -> Iterator[tuple[Path, str]]:
    """Yield (element path, route) for each `origins` entry that matches no value."""
    filled = merge_defaults(document.data or {})
    for path, fields in elements_with_origins(document.data or {}):
        yield from ((path, route) for route in fields[ORIGINS] if not _paths_named(route, path, filled))


def place_of_origin(path: Path, data: dict[str, Any]) -> tuple[Path, str]:
    """Return the path of the element whose `origins` name the value at `path`, and the route that names it there."""
    if path[0] in _WITH_OWN_ORIGINS:
        return path[:2], format_route(path[2:], value_at(data, path[:2]))
    return _SYSTEM, format_route(path, data).removeprefix("system.")


def values_named(route: str, holder: Path, data: dict[str, Any]) -> list[Path]:
    """Return the paths that a key under `origins` refers to, without expanding mappings to their leaves.

    `route` is that key, and `holder` is the path of the element that has the `origins`.
    """
    return _paths_found(_values_at, route, holder, data)


def _paths_named(route: str, holder: Path, data: dict[str, Any]) -> list[Path]:
    """Return the paths of the leaf values that an `origins` route of the element at `holder` refers to."""
    return _paths_found(leaf_values_at, route, holder, data)


def _paths_found(
    find: Callable[[str, dict[str, Any]], list[Path]], route: str, holder: Path, data: dict[str, Any]
) -> list[Path]:
    """Return the full paths that `find` resolves an `origins` route to, relative to the element at `holder`."""
    paths = [(*holder, *path) for path in find(route, value_at(data, holder))]
    if paths or holder != _SYSTEM:
        return paths
    # A section such as `changes` has no `origins`, so those of the system name its values.
    return [path for path in find(route, data) if path[0] not in _WITH_OWN_ORIGINS]


def imported_origin(document: Document, path: Path) -> ValueOrigin | None:
    """Return the origin that `# from FILE:LINE` gives on a field's line, or None.

    For a joined document, it is the place where the deployment files set the field.
    """
    # The first two steps of a path are the section and the component, so a field has at least three.
    if document.layers is not None and len(path) > 2 and path in document.layers.places:
        return ValueOrigin(path, f"read {document.layers.places[path]}")
    place = document.spans.key_place(path) if len(path) > 2 else None
    comment = _import_place_on_line(document, place.line) if place else None
    return ValueOrigin(path, f"read {comment}") if comment else None


def imported_from(document: Document, path: Path) -> str | None:
    """Return the file that `# from FILE:LINE` names on the first line of a part of the manifest, or None."""
    _, place = document.spans.nearest(path)
    comment = _import_place_on_line(document, place.line)
    return comment and comment.rpartition(":")[0]


def _import_place_on_line(document: Document, line: int) -> str | None:
    """Return the `FILE:LINE` of the `# from` comment on a line, or None."""
    start = document.spans.lines.begin(line)
    end = document.text.find("\n", start)
    comment = _IMPORT_COMMENT.search(document.text[start : end if end >= 0 else None])
    return comment and comment[1]


def elements_with_origins(data: dict[str, Any]) -> Iterator[tuple[Path, dict[str, Any]]]:
    """Yield the path and fields of the system, and of each component or flow, that sets `origins`."""
    for section, content in data.items():
        if not isinstance(content, dict) or section == "defaults":
            continue
        elements = (
            {(section,): content} if section == "system" else {(section, name): content[name] for name in content}
        )
        for path, fields in elements.items():
            if isinstance(fields, dict) and isinstance(fields.get(ORIGINS), dict):
                yield path, fields


def leaf_values_at(route: str, fields: dict[str, Any]) -> list[Path]:
    """Return the paths of the leaf values that a route names in these fields.

    For a mapping, or with `*`, these are the numbers and quantities below it, if there are any.
    """
    paths = _values_at(route, fields)
    if not paths:
        return []
    is_wildcard = parse_route(route)[-1].any
    if len(paths) == 1 and not is_wildcard and not isinstance(value_at(fields, paths[0]), dict | list):
        return paths
    numbers: list[Path] = []
    for path in paths:
        numbers += _number_paths(value_at(fields, path), path)
    return numbers if numbers or is_wildcard else paths


def _values_at(route: str, fields: dict[str, Any]) -> list[Path]:
    """Return the paths that a route matches in `fields`, outside `origins` itself. An invalid route matches none."""
    try:
        return [path for path in _resolve_in_any_twin(parse_route(route), fields) if path[:1] != (ORIGINS,)]
    except FieldPathError:
        return []


def _resolve_in_any_twin(parts: tuple[FieldPathStep, ...], fields: dict[str, Any]) -> list[Path]:
    """Return the paths that a route leads to. If there are none, also try later list items of the same name.

    So `calls[db].share` leads to a later call to db if the first doesn't set `share`.
    """
    with suppress(FieldPathError):
        return resolve_all(parts, fields)
    # Try every list item, and keep the paths whose route is the wanted one apart from ordinals such as `#2`.
    any_item = FieldPathStep(bracketed=True)
    wildcard_route = [any_item if part.bracketed else part for part in parts]
    paths = []
    for path in resolve_all(wildcard_route, fields):
        steps = parse_route(format_route(path, fields))
        without_ordinals = tuple(replace(step, twin=1) for step in steps)
        if without_ordinals == parts:
            paths.append(path)
    return paths


def without_values(document: Document, paths: list[Path]) -> Document | None:
    """Return the document without the values at `paths`, or None if that leaves no valid manifest."""
    data = {
        section: content for section, content in merge_defaults(document.data or {}).items() if section != "defaults"
    }
    for _ in range(_MAX_REMOVAL_ROUNDS):
        tree = TreeCopy(data)
        for path in sorted(set(paths), key=_path_sort_key, reverse=True):
            with suppress(KeyError, IndexError):
                tree.remove(path)
                document = _without_origins_of_item(document, path)
        document = replace(document, data=tree.data)
        data = tree.data
        problems = validate(document)[1]
        if not problems:
            return document
        # Next, remove whatever became invalid, but never a whole component or section.
        paths = [_path_or_parent(problem.path, data) for problem in problems]
        if any(len(path) < 3 for path in paths):
            break
    return None


def _without_origins_of_item(document: Document, removed: Path) -> Document:
    """Return the document with the drafted origins of the items after a removed list item moved up by one."""
    index = removed[-1]
    if document.layers is None or not isinstance(index, int):
        return document
    depth = len(removed) - 1
    origins = {}
    for path, text in document.layers.origins.items():
        position = path[depth] if len(path) > depth and path[:depth] == removed[:depth] else None
        if not isinstance(position, int) or position < index:
            origins[path] = text
        elif position > index:
            origins[(*path[:depth], position - 1, *path[depth + 1 :])] = text
    return replace(document, layers=replace(document.layers, origins=origins))


def _exactness(route: str) -> tuple[bool, int]:
    """Return a sort key that puts routes with `*` first, and shorter routes before longer ones."""
    return "*" not in route, len(route)


def _number_paths(value: object, path: Path) -> Iterator[Path]:
    """Yield the path of each number or quantity at or below the value."""
    if isinstance(value, dict):
        for name, child in value.items():
            yield from _number_paths(child, (*path, name))
    elif isinstance(value, list):
        for index, item in enumerate(value):
            if isinstance(item, dict):
                yield from _number_paths(item, (*path, index))
    elif str(value)[:1].isdigit():
        yield path


def _path_sort_key(path: Path) -> tuple[str, ...]:
    """Return a key that sorts paths with list indexes in numeric order."""
    # Callers remove the last item first, because a removal moves the later items up.
    return tuple(f"{step:09}" if isinstance(step, int) else step for step in path)


def _path_or_parent(path: Path, data: dict[str, Any]) -> Path:
    """Return the path if it has a value, else the path of its parent."""
    return path[:-1] if value_at(data, path) is ABSENT else path
