"""Adds the content of a draft to a manifest that a person wrote. It only inserts text, and changes none.

The text is not written again from its data, as a round-trip library would do: that reflows unchanged parts.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from typing import Any

from msgspec import Struct, field

from archlint.editing.fitting import fit
from archlint.editing.insertion import Insertions
from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.drafting.origins import origins_by_holder
from archlint.manifest.defaults import merge_defaults
from archlint.manifest.field_paths import key_route
from archlint.manifest.loading import Loaded, load
from archlint.manifest.names import normal
from archlint.manifest.origins import ORIGINS, elements_with_origins
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import ABSENT, NAMING, value_at
from archlint.production.parts import Origin


class MergeError(Exception):
    """The manifest cannot be added to safely; the message says why."""


class MergeResult(Struct):
    """The manifest with what was added, and the routes that aliases bring in or share, which were left out."""

    text: str
    added: int = 0
    left_out: list[str] = field(default_factory=list)


def merge(document: Document, finished: FinishedDraft, names: Mapping[str, str]) -> MergeResult:
    """Insert the draft's values that the manifest lacks into the manifest's text. Raises MergeError.

    `names` gives the source's name for a component of the manifest.
    """
    manifest_names = {normal(source_name): name for name, source_name in names.items()}
    fitted = fit(finished, document.data or {}, manifest_names)
    for _, fields in elements_with_origins(fitted.data):  # the origins of added values are written afterwards
        fields.pop(ORIGINS)
    merging = _Merging(document, fitted, manifest_names)
    merging.mapping(fitted.data, (), document.data or {}, ())
    text = with_origins_added(merging.insertions.text(), document.name, merging.origins)
    merged = MergeResult(text, merging.insertions.count, merging.left_out)
    verified(document, merged.text)
    return merged


def with_origins_added(text: str, name: str, origins: Mapping[Path, Origin]) -> str:
    """Return the manifest's text with the `origins` of the values at these paths. Existing origins are kept."""
    if not origins:
        return text
    document = read(text.encode(), name)
    insertions = Insertions(document, FinishedDraft({}))
    for holder, added in origins_by_holder(origins, document.data or {}).items():
        stated = value_at(document.data, (*holder, ORIGINS))
        if stated is ABSENT:
            insertions.field(holder, ORIGINS, added, holder)
            continue
        for route in [route for route in added if route not in stated]:
            insertions.field((*holder, ORIGINS), route, added[route], (*holder, ORIGINS))
    return insertions.text()


def verified(document: Document, text: str, changed: Collection[Path] = ()) -> Loaded:
    """Load the new text, and check that it is valid and changes no value but `changed`. Raises MergeError."""
    loaded = load(text.encode(), document.name)
    if loaded.manifest is None:
        problem = loaded.problems[0]
        raise MergeError(f"the imported values would make {document.name} invalid: {problem.message}")
    for path, value in _leaves(document.data, ()):
        if value_at(loaded.document.data, path) != value and not any(path[: len(new)] == new for new in changed):
            raise MergeError(f"merging would change {'.'.join(map(str, path))} in {document.name}; merge it by hand")
    return loaded


def _leaves(value: Any, path: Path) -> Iterator[tuple[Path, Any]]:
    """Yield the path and value of each scalar in a tree."""
    if isinstance(value, dict):
        for name, part in value.items():
            yield from _leaves(part, (*path, name))
    elif isinstance(value, list):
        for index, part in enumerate(value):
            yield from _leaves(part, (*path, index))
    else:
        yield path, value


def _without_defaulted(value: Any, default: Any) -> Any:
    """Return the part of a drafted value that the manifest's defaults do not cover; ABSENT if there is none."""
    if default is ABSENT:
        return value
    if not isinstance(value, dict) or not isinstance(default, dict):
        return ABSENT
    return {name: part for name, part in value.items() if name not in default} or ABSENT


class _Merging:
    """Walks the draft and the manifest together, and collects what to insert where."""

    def __init__(self, document: Document, finished: FinishedDraft, names: Mapping[str, str]) -> None:
        self._document = document
        self._names = names
        self._data_with_defaults = merge_defaults(document.data or {})
        self.insertions = Insertions(document, finished)
        self.left_out: list[str] = []
        self.origins: dict[Path, Origin] = {}
        """The origins of added values that weren't read directly from a file, by their path in the manifest."""
        self._indirect_origins = {path: origin for path, origin in finished.origins.items() if origin.basis}

    def mapping(self, drafted: dict[str, Any], source: Path, stated: dict[str, Any], target: Path) -> None:
        """Add the missing fields of the draft's mapping at `source` to the manifest's mapping at `target`."""
        for name, value in drafted.items():
            if source in ((), ("system",)) and name in ("archlint", "name", "as_of"):
                continue
            stated_key = self._stated_key(name, stated, source)
            if stated_key is None:
                self._add_new(name, value, (*source, name), target, stated)
            elif isinstance(value, dict) and isinstance(stated[stated_key], dict):
                self.mapping(value, (*source, name), stated[stated_key], (*target, stated_key))
            elif isinstance(value, list) and isinstance(stated[stated_key], list):
                self._merge_list(value, (*source, name), stated[stated_key], (*target, stated_key))

    def _add_new(self, name: str, value: Any, source: Path, target: Path, stated: dict[str, Any]) -> None:
        """Add a field, a section or a component, but no component that the manifest has under another section."""
        is_section = len(source) == 1
        is_component = len(source) == 2
        if is_section and isinstance(value, dict):
            value = {component: part for component, part in value.items() if not self._is_in_any_section(component)}
            if not value:
                return
        if is_component and self._is_in_any_section(name):
            return
        value = _without_defaulted(value, value_at(self._data_with_defaults, (*target, name)))
        if value is ABSENT:
            return
        if self.insertions.field(target, name, value, source[:-1]):
            self._note_origins(value, source, (*target, name))
        else:
            self.left_out.append(key_route(*target, name))

    def _note_origins(self, value: Any, source: Path, target: Path) -> None:
        """Record the origins of the scalars in an added value, under their paths in the manifest."""
        for leaf_path, _ in _leaves(value, ()):
            if origin := self._indirect_origins.get((*source, *leaf_path)):
                self.origins[*target, *leaf_path] = origin

    def _stated_key(self, name: str, stated: dict[str, Any], source: Path) -> str | None:
        """Return the manifest's key for a drafted key, or None. Names of components may differ in case and in `_`."""
        if name in stated:
            return name
        is_component_name = len(source) == 1  # its mapping is a top-level section
        if not is_component_name:
            return None
        manifest_name = self._names.get(normal(name), name)
        return next((key for key in stated if normal(key) == normal(manifest_name)), None)

    def _is_in_any_section(self, name: str) -> bool:
        """Return whether the manifest has a component of this name in any section. A person chose that section."""
        manifest_name = normal(self._names.get(normal(name), name))
        data = self._document.data or {}
        return any(
            normal(key) == manifest_name for section in data.values() if isinstance(section, dict) for key in section
        )

    def _merge_list(self, drafted: list[Any], source: Path, stated: list[Any], target: Path) -> None:
        """Merge drafted items into the manifest's items of the same name, and append the rest. Skip unnamed lists."""
        next_index = len(stated)
        for index, item in enumerate(drafted):
            name_key = next((field for field in NAMING if isinstance(item, dict) and field in item), None)
            if name_key is None:
                return
            twin = self._twin_index(item[name_key], name_key, stated)
            if twin is not None:
                self.mapping(item, (*source, index), stated[twin], (*target, twin))
            elif self.insertions.item(target, item, (*source, index)):
                self._note_origins(item, (*source, index), (*target, next_index))
                next_index += 1
            else:
                self.left_out.append(key_route(*target, str(item[name_key])))

    def _twin_index(self, name: Any, name_key: str, stated: list[Any]) -> int | None:
        """Return the index of the manifest's item with this name, or None."""
        for index, item in enumerate(stated):
            if isinstance(item, dict) and normal(str(item.get(name_key))) == normal(str(name)):
                return index
        return None
