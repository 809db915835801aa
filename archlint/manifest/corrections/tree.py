"""A manifest as it would be after its corrections, and where each part of it is in the text."""

from __future__ import annotations

from typing import Any

from archlint.manifest.corrections.slots import MANIFEST, SchemaNode
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.short_forms import long_form
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at


class CorrectedTree:
    """The corrected manifest. A *meant* path leads into it; a *written* path leads into the document."""

    def __init__(self, document: Document) -> None:
        self.document = document
        self.examples: set[Path] = set()  # paths of placeholder values that the user didn't write
        self.doubts: set[Path] = set()  # where a value rests on a guess, or two statements disagree
        self._tree = TreeCopy({})
        self._written: dict[Path, Path] = {}
        self._meant: dict[Path, Path] = {}

    @property
    def data(self) -> dict[str, Any]:
        return self._tree.data

    def at(self, path: Path) -> Any:
        """Return the corrected value at a path, or ABSENT."""
        return value_at(self.data, path)

    def connect(self, meant: Path, written: Path) -> None:
        """Link a corrected path to the path where it was written. If several values merge, the first is its source."""
        if self.at(meant) is ABSENT:
            self._written[meant] = written
        self._meant[written] = meant

    def written_path(self, meant: Path) -> Path:
        return _translate_path(meant, self._written)

    def meant_path(self, written: Path) -> Path:
        return _translate_path(written, self._meant)

    def written_value(self, meant: Path) -> Any:
        return value_at(self.document.data, self.written_path(meant))

    def is_written_mapping(self, meant: Path) -> bool:
        """Return whether the text has a mapping at this corrected path. A short form is not a mapping."""
        spans = self.document.spans
        node = spans.node(self.written_path(meant))
        # Short forms are already expanded in the data, so check the YAML node too, if there is one.
        return isinstance(self.written_value(meant), dict) and (node is None or node in spans.nodes.mappings)

    def put(self, path: Path, value: object) -> None:
        """Set a value. A short form on the path is expanded to its mapping."""
        self._expand_short_forms(path)
        self._tree.put(path, value)

    def _expand_short_forms(self, path: Path) -> bool:
        """Expand each scalar above `path` to a mapping. Return False if that discards a value, such as `none`."""
        discarded_nothing = True
        for length in range(1, len(path)):
            ancestor = self.at(path[:length])
            slot = MANIFEST.below(path[:length])
            can_hold_next_step = isinstance(ancestor, list if isinstance(path[length], int) else dict)
            if ancestor is not ABSENT and not can_hold_next_step and slot is not None:
                mapping = _as_mapping(slot, ancestor)
                discarded_nothing = discarded_nothing and mapping is not None
                self._tree.put(path[:length], mapping or {})
        return discarded_nothing

    def add(self, slot: SchemaNode, path: Path, value: object) -> bool:
        """Merge a value into the value at `path`, and return whether it agrees with what was there."""
        # Making room for the value may discard a scalar above it, such as `none`. That is a conflict too.
        parents_are_intact = self._expand_short_forms(path)
        joined, agrees = _merge_values(slot, self.at(path), value)
        self._tree.put(path, joined)
        if not (parents_are_intact and agrees):
            self.doubts.add(path)
        return parents_are_intact and agrees

    def is_in_doubt(self, path: Path) -> bool:
        """Return whether the value at `path`, or a part of it, is in doubt or is only an example."""
        return any(doubt[: len(path)] == path for doubt in (*self.doubts, *self.examples))

    def next_item(self, path: Path) -> Path:
        """Append an empty item to the list at `path`, and return the item's path."""
        items = self.at(path)
        if not isinstance(items, list):
            self.put(path, [] if items is ABSENT else [items])
        self._tree.append(path, ABSENT)
        return (*path, len(self.at(path)) - 1)


def _translate_path(path: Path, counterparts: dict[Path, Path]) -> Path:
    """Return the path with its longest known prefix replaced by the prefix's counterpart."""
    length = next((length for length in range(len(path), 0, -1) if path[:length] in counterparts), 0)
    return counterparts.get(path[:length], ()) + path[length:]


def _merge_values(slot: SchemaNode, old: object, new: object) -> tuple[object, bool]:
    """Return both values merged, and whether they agree. Where they conflict, the old value stays."""
    if old is ABSENT or old == new:
        return new, True
    either_is_mapping = isinstance(old, dict) or isinstance(new, dict)
    if slot.list_item and not either_is_mapping and "none" not in (old, new):
        old_items = _as_list(old)
        added_items = [item for item in _as_list(new) if item not in old_items]
        return old_items + added_items, True
    # A scalar can merge with a mapping if it is the short form of one.
    old_fields = _as_mapping(slot, old)
    new_fields = _as_mapping(slot, new)
    if not either_is_mapping or old_fields is None or new_fields is None:
        return old, False
    joined = dict(old_fields)
    agrees = True
    for key, value in new_fields.items():
        joined[key], field_agrees = _merge_values(slot.below((key,)) or slot, joined.get(key, ABSENT), value)
        agrees = agrees and field_agrees
    return joined, agrees


def _as_list(value: object) -> list[object]:
    return value if isinstance(value, list) else [value]


def _as_mapping(slot: SchemaNode, value: object) -> dict[str, object] | None:
    """Return a single value as the equivalent mapping, or None: `replicas: 3` is `replicas: {min: 3}`."""
    expanded = long_form(slot.plan, value)
    if isinstance(expanded, dict):
        return expanded
    if value in slot.choices:
        return None
    keys = [key for key, field in slot.fields.items() if field.accepts(value)]
    # `rto: 1h` applies to every kind of failure, so it doesn't map to a single field.
    return {keys[0]: value} if len(keys) == 1 or keys[:1] == ["min"] else None
