"""Walks two revisions of a tree of values in parallel. This is the only diff of deployment values."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Hashable, Iterator
from itertools import zip_longest
from typing import NamedTuple

from archlint.production.parts import Part

NAME_KEYS = ("name", "Name", "key", "Key", "OptionName", "ParameterKey")
VALUE_KEYS = ("value", "Value", "ParameterValue")
_NAME_AND_VALUE = re.compile(r"([A-Za-z_][\w./-]*)=(.*)")
_MAX_DEPTH = 60


class ValueEdit(NamedTuple):
    """One value before and after a change, each with its line. A side without the key is an absent part.

    `path` has every step, such as `containers.web.env.POOL`. A list item has its name there, or else its position.
    `keys` has no list items, such as `containers.env.POOL`, and is what the tables of safeguards match.
    """

    before: Part
    after: Part
    keys: tuple[str, ...] = ()
    path: tuple[str | int, ...] = ()
    parent: ValueEdit | None = None
    is_added: bool = False
    is_deleted: bool = False
    """These two tell an absent key from one that is set to null."""

    @property
    def differs(self) -> bool:
        return self.is_added != self.is_deleted or bool(self.before.value != self.after.value)

    @property
    def sides(self) -> list[Part]:
        """Return the old and the new value, without one that is absent."""
        sides = ((self.before, self.is_added), (self.after, self.is_deleted))
        return [part for part, is_absent in sides if not is_absent]

    @property
    def names(self) -> list[str]:
        """Return the path without positions."""
        return [step for step in self.path if isinstance(step, str)]

    @property
    def is_item(self) -> bool:
        return self.parent is not None and self.keys == self.parent.keys

    @property
    def is_named_item(self) -> bool:
        return self.is_item and isinstance(self.path[-1], str)

    @property
    def is_single(self) -> bool:
        """Return whether the edit says something that the edits inside it don't, as that of a scalar does."""
        is_name = self.keys[-1] in NAME_KEYS if self.keys else False
        if is_name and self.parent and self.parent.is_named_item and self.sides[0].text() == self.parent.path[-1]:
            return False  # an item's name is a part of its path
        if any(part and not (part.is_mapping or part.is_list) for part in self.sides):
            return True
        has_name_only = self.is_named_item and all(len(part.value) == 1 for part in self.sides)
        return has_name_only or not any(part.value for part in self.sides) or self._is_reordered

    @property
    def _is_reordered(self) -> bool:
        old = _items_by_identity(self.before) if self.before.is_list else {}
        new = _items_by_identity(self.after) if self.after.is_list else {}
        return [identity for identity in old if identity in new] != [identity for identity in new if identity in old]

    def ancestors(self) -> Iterator[ValueEdit]:
        """Yield the edits around this one, the innermost first."""
        if self.parent is not None:
            yield self.parent
            yield from self.parent.ancestors()

    @property
    def sections(self) -> list[Part]:
        """Return the value in which each of `keys` is looked up in the new revision, the outermost first."""
        steps = (self, *self.ancestors())
        return [step.parent.after for step in reversed(steps) if step.parent is not None and not step.is_item]

    @property
    def section(self) -> Part:
        """Return the mapping that directly contains the new value."""
        return self.sections[-1]

    def nearest(self, *keys: str) -> Part:
        """Return the value at `keys` in the innermost surrounding section that has one, or an absent value."""
        candidates = (section.at(*keys) for section in reversed(self.sections))
        return next(filter(None, candidates), self.after.with_value(None))

    def at(self, key: str, before: Part, after: Part) -> ValueEdit:
        """Return the edit of a key directly inside this one."""
        return ValueEdit(before, after, (*self.keys, key), (*self.path, key), self, not before, not after)


def edits_below(outer: ValueEdit) -> Iterator[ValueEdit]:
    """Yield each mapping, list, item and scalar that differs, at any depth, the outer ones first."""
    for edit in inner_edits(outer):
        yield edit
        yield from edits_below(edit)


def single_edits(before: Part, after: Part, keys: tuple[str, ...] = ()) -> list[ValueEdit]:
    """Return the edits of the single values of two trees that are at `keys`."""
    return [edit for edit in edits_below(ValueEdit(before, after, keys, keys)) if edit.is_single]


def inner_edits(outer: ValueEdit) -> list[ValueEdit]:
    """Return the entries of a mapping, or the items of a list, that differ."""
    if len(outer.path) > _MAX_DEPTH:
        return []
    is_list = outer.before.is_list or outer.after.is_list
    return [edit for edit in (_items(outer) if is_list else _entries(outer)) if edit.differs]


def name_of(item: Part) -> str | None:
    """Return the name of a list item, as in `{name: POOL, value: 5}` and `POOL=5`."""
    if isinstance(item.value, str):
        match = _NAME_AND_VALUE.fullmatch(item.value)
        return match[1] if match else None
    return item.first(*NAME_KEYS).text() if item.is_mapping else None


def has_value(item: Part) -> bool:
    """Return whether a named item sets a value. Node affinities and some parameters have a list of `values`."""
    return bool(item.first(*VALUE_KEYS, "values"))


def _entries(outer: ValueEdit) -> Iterator[ValueEdit]:
    old = outer.before.value if outer.before.is_mapping else {}
    new = outer.after.value if outer.after.is_mapping else {}
    for key in old | new:
        if key in old and key in new and old[key] == new[key]:
            continue
        keys = (*outer.keys, key)
        path = (*outer.path, key)
        is_shadowed = outer.is_item and not outer.is_named_item
        if key in (*VALUE_KEYS, "values") and not is_shadowed and (name := name_of(outer.before or outer.after)):
            keys = (*outer.keys, name)
            if key in VALUE_KEYS:
                path = outer.path if outer.is_item else (*outer.path, name)
        yield ValueEdit(outer.before[key], outer.after[key], keys, path, outer, key not in old, key not in new)


def _items(lists: ValueEdit) -> Iterator[ValueEdit]:
    """Yield the old and new form of each item of a list, paired by name, and otherwise in order."""
    old = _items_by_identity(lists.before)
    new = _items_by_identity(lists.after)
    for identity, (step, _) in (old | new).items():
        if isinstance(step, str):
            yield _item(lists, old.get(identity), new.get(identity))
    removed = [item for identity, item in old.items() if isinstance(item.step, int) and identity not in new]
    added = [item for identity, item in new.items() if isinstance(item.step, int) and identity not in old]
    yield from (_item(lists, before, after) for before, after in zip_longest(removed, added))


class _Item(NamedTuple):
    step: str | int
    part: Part


def _item(lists: ValueEdit, old: _Item | None, new: _Item | None) -> ValueEdit:
    item = new or old
    assert item is not None
    before = old.part if old else lists.before.with_value(None)
    after = new.part if new else lists.after.with_value(None)
    return ValueEdit(before, after, lists.keys, (*lists.path, item.step), lists, old is None, new is None)


def _items_by_identity(items: Part) -> dict[Hashable, _Item]:
    """Return the items of a list in their order, by their name, or else by their content."""
    # A Terraform block that occurs once isn't a list.
    parts = [items] if items.is_mapping else list(items.each())
    found: dict[Hashable, _Item] = {}
    repeats: Counter[str] = Counter()
    for position, part in reversed(list(enumerate(parts))):
        name = name_of(part)
        # A volume may be mounted once for each `subPath`.
        identity = (name, part["subPath"].text())
        if name and identity not in found:  # of two items with one name, the last takes effect
            found[identity] = _Item(name, part if part.is_mapping else part.with_value(part.value.partition("=")[2]))
        else:
            content = repr(part.value)
            repeats[content] += 1
            found[content, repeats[content]] = _Item(position, part)
    return dict(reversed(found.items()))
