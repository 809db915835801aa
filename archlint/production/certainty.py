"""Tells known values from unknown ones. A placeholder, or a patch of an absent base, is neither default nor absent."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from enum import StrEnum

from archlint.production.parts import UNKNOWN_TEXT, Fields, Part, Unknown
from archlint.production.values import Value

GUESS = "x-archlint-guess"
"""The key under which an object has its `Guess`, so that the mark survives patches and renames."""


class Guess(StrEnum):
    """Why something may not be in production as it was drafted."""

    UNDECIDED = "an unknown value decides whether it is deployed"
    UNREAD = "its chart or module was not read"
    STAND_IN = "its module was not read, and archlint has only a part of it"


def is_certain(part: Part | Value) -> bool:
    """Return whether nothing in the value is unknown, at any depth. An absent value is certain."""
    if isinstance(part, Value):
        if not _is_raw_value_certain(part.part.value):
            return False
        # A reference to another resource is unresolved if its text is empty or still has a `${...}` placeholder.
        return all(text and "${" not in text for text in part.templates())
    return _is_raw_value_certain(part.value)


def _is_raw_value_certain(value: object) -> bool:
    """Return whether raw data has no unknown value, no unknown text and no open mapping, at any depth."""
    if isinstance(value, Fields):
        return not value.is_open and all(map(_is_raw_value_certain, value.values()))
    if isinstance(value, list):
        return all(map(_is_raw_value_certain, value))
    return not isinstance(value, Unknown) and not (isinstance(value, str) and UNKNOWN_TEXT in value)


def is_whole(items: Part) -> bool:
    """Return whether a list is known to have no further items."""
    return not items.is_unknown and not any(item.is_unknown for item in items.each())


def may_select(wanted: Part, labels: Part) -> bool:
    """Return whether a selector's `wanted` labels may match `labels`. An unknown value may match anything."""
    for key, value in wanted.items():
        label = labels[key]
        if not label:
            return False
        if is_certain(value) and is_certain(label) and value.text() != label.text():
            return False
    return True


class Selectors:
    """An index of label selectors by namespace, to find those that may match a pod without testing all."""

    def __init__(self, selectors: Iterable[tuple[str, Part]]) -> None:
        self._by_label: dict[str, dict[str, dict[str | None, list[Part]]]] = {}
        for namespace, selector in selectors:
            # Index each selector by its first known label, or under "" if it has none.
            key, text = next(((key, part.text()) for key, part in selector.items() if is_certain(part)), ("", None))
            self._by_label.setdefault(namespace, {}).setdefault(key, {}).setdefault(text, []).append(selector)

    def possible(self, namespace: str, labels: Part) -> Iterator[Part]:
        """Yield the selectors of the namespace that may match these labels.

        Each selector is indexed by the key and value of one label that it requires, or by "" if none is known.
        """
        for key, selectors_by_value in self._by_label.get(namespace, {}).items():
            label = labels[key]
            groups: Iterable[list[Part]]
            if key and is_certain(label):
                groups = [selectors_by_value.get(label.text(), [])]
            else:  # the index can't rule out any selector
                groups = selectors_by_value.values()
            yield from (selector for group in groups for selector in group if may_select(selector, labels))
