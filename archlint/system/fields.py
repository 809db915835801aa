"""Finds one field in both a manifest and a draft, compares the two values, and formats them."""

from __future__ import annotations

from collections.abc import Iterator
from math import isclose
from typing import Any

from msgspec import Struct

from archlint.manifest.names import normal
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import ABSENT, NAMING, value_at
from archlint.manifest.units import Ranged
from archlint.system.elements import NONE, Component, stated
lazy from archlint.knowledge.catalogue import Catalogue

_NAME_FIELDS = (*NAMING, "kind")
"""The fields that identify an item of a list. The probes of a component are identified by their kinds."""


class MatchedField(Struct, frozen=True):
    """A field that both a manifest and a draft state, in canonical units.

    `path` and `stated` are its path and value in the manifest; `source` and `drawn` are those in the draft.
    """

    path: Path
    source: Path
    stated: Any
    drawn: Any


def reached(twin: Component, drawn: Component, path: Path) -> Iterator[MatchedField]:
    """Yield the fields of the manifest's component `twin` that match `path` of the draft's component `drawn`.

    Yields nothing if the manifest does not state the field.
    """
    # The first two steps are the section and the component's name.
    field_path = _path_in_words_of_section(path[2:], twin)
    draft_side = _Side(drawn.spec, value_at(drawn.system.document.data, drawn.path), drawn.path)
    written = value_at(twin.system.document.data, twin.path)
    yield from _follow_in_both(_Side(twin.spec, written, twin.path), draft_side, field_path)
    operations = value_at(written, ("operations",))
    # A source does not know for which operation a call is made, so look in all of them.
    if field_path[0] == "calls" and isinstance(operations, dict):
        for name in operations:
            spec = stated(twin.spec, "operations")[name]
            operation_side = _Side(spec, operations[name], (*twin.path, "operations", name))
            yield from _follow_in_both(operation_side, draft_side, field_path)


class _Side(Struct, frozen=True):
    """A part of a manifest or draft: in canonical units (`spec`), as it is written (`data`), and its path."""

    spec: Any
    data: Any
    path: Path

    def step(self, step: str | int) -> _Side:
        """Return the part one level down, at this key or index."""
        if isinstance(step, int) or isinstance(self.spec, dict):
            spec = value_at(self.spec, (step,))
            return _Side(None if spec is ABSENT else spec, value_at(self.data, (step,)), (*self.path, step))
        return _Side(stated(self.spec, step), value_at(self.data, (step,)), (*self.path, step))


def _follow_in_both(manifest: _Side, draft: _Side, steps: Path) -> Iterator[MatchedField]:
    """Follow `steps` in the manifest and in the draft, and yield the field at the end if both set it.

    Items of lists are matched by name, not by index.
    """
    for step in steps:
        if isinstance(manifest.spec, list) and isinstance(step, str):  # one probe is a mapping, several are a list
            manifest = manifest.step(0) if len(manifest.spec) == 1 else _Side(None, None, manifest.path)
        if manifest.spec is None or draft.spec is None:
            return
        # `none` and a short form such as `replicas: 3` have no subfields, so compare at this level.
        if manifest.spec == NONE or draft.spec == NONE or isinstance(manifest.spec, int | float):
            break
        if isinstance(step, int):
            draft = draft.step(step)
            index = _index_of_same_item(manifest.data, draft.data)
            if index is not None:
                manifest = manifest.step(index)
            # The manifest may write a single item as a mapping. Then it is already at that item.
            elif not (isinstance(manifest.data, dict) and is_twin(manifest.data, draft.data)):
                return
            continue
        draft = draft.step(step)
        manifest = manifest.step(step)
    if manifest.spec is not None and draft.spec is not None:
        yield MatchedField(manifest.path, draft.path, manifest.spec, draft.spec)


def _path_in_words_of_section(path: Path, twin: Component) -> Path:
    """Return the path with `replicas` or `nodes`, whichever the section of `twin` uses for its count."""
    has_nodes = twin.path[0] in ("datastores", "caches", "brokers", "networks")
    synonyms = {"replicas": "nodes"} if has_nodes else {"nodes": "replicas"}
    return (synonyms.get(str(path[0]), path[0]), *path[1:])


def _index_of_same_item(stated_items: Any, drafted_item: Any) -> int | None:
    """Return the index of the manifest's item that has the drafted item's name, or None."""
    if not isinstance(stated_items, list):
        return None
    return next((index for index, item in enumerate(stated_items) if is_twin(item, drafted_item)), None)


def is_twin(item: Any, drafted_item: Any) -> bool:
    """Return whether a list item of the manifest and a list item of the draft have the same name."""
    if not isinstance(item, dict) or not isinstance(drafted_item, dict):
        return False
    name_field = next((field for field in _NAME_FIELDS if field in drafted_item), None)
    return name_field is not None and normal(str(item.get(name_field))) == normal(str(drafted_item[name_field]))


def equal(in_manifest: Any, in_draft: Any, field: str) -> bool:
    """Return whether a manifest's and a draft's canonical values mean the same. A range equals a number inside it."""
    if field == "technology":
        return _is_same_technology(str(in_manifest), str(in_draft))
    if isinstance(in_manifest, Ranged) and isinstance(in_draft, int | float):
        return in_manifest.low <= in_draft <= in_manifest.high
    if isinstance(in_manifest, bool) or isinstance(in_draft, bool):
        return in_manifest is in_draft
    if isinstance(in_manifest, int | float) and isinstance(in_draft, int | float):
        return isclose(in_manifest, in_draft, rel_tol=1e-6)
    if isinstance(in_manifest, int | float) or isinstance(in_draft, int | float):  # `replicas: 3` against bounds
        return _min_and_max(in_manifest) == _min_and_max(in_draft)
    if isinstance(in_manifest, list | dict) and isinstance(in_draft, list):
        return sorted(map(str, in_manifest)) == sorted(map(str, in_draft))
    return bool(in_manifest == in_draft)


def _min_and_max(value: Any) -> tuple[Any, Any]:
    """Return `min` and `max` of a value; a plain number is both."""
    if isinstance(value, int | float):
        return value, value
    return stated(value, "min"), stated(value, "max")


def _is_same_technology(first: str, second: str) -> bool:
    """Return whether two `name@version` texts mean one technology, allowing aliases and less exact versions."""
    catalogue = Catalogue()
    first_name, _, first_version = first.partition("@")
    second_name, _, second_version = second.partition("@")
    if (catalogue.resolve(first) or first_name) != (catalogue.resolve(second) or second_name):
        return False
    if not first_version or not second_version:
        return True
    first_parts = first_version.split(".")
    second_parts = second_version.split(".")
    depth = min(len(first_parts), len(second_parts))
    return first_parts[:depth] == second_parts[:depth]


def shown(written: Any, canonical: Any = ABSENT) -> str:
    """Return a value as the manifest writes it, on one line. List items that have names appear as their names.

    `canonical` is used if `written` is absent.
    """
    value = canonical if written is ABSENT else written
    if isinstance(value, list):
        return "[" + ", ".join(map(_format_item, value)) + "]"
    if isinstance(value, dict):
        return "{" + ", ".join(f"{name}: {shown(part)}" for name, part in value.items()) + "}"
    if isinstance(value, bool):
        return "true" if value else "false"
    return str(value)


def _format_item(item: Any) -> str:
    """Return the name of a list item, or the whole item on one line if it has no name."""
    name_field = next((field for field in _NAME_FIELDS if field in item), None) if isinstance(item, dict) else None
    return shown(item) if name_field is None else str(item[name_field])
