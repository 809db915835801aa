"""Caches what `include NAME .` prints for one chart. Charts print their whole configuration for each checksum."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from functools import cached_property

State = tuple[tuple[str, int], ...]
CHANGING = frozenset({"set", "unset", "merge", "mustMerge", "mergeOverwrite", "mustMergeOverwrite"})
"""The functions that change their arguments."""
NAME_OF_TEMPLATE = re.compile(r'Template(?<=[."`]Template)\b(?!\.BasePath\b)')
"""Matches a use of `.Template`.

That differs between the files of a chart, so code that may read it is run each time.
"""
MAX_CONTEXT_ENTRIES = 30
"""A larger context costs more to compare than the cache may save."""


class IncludeCache:
    """A cache of included texts. A text is valid while the context has the same entries, unchanged inside."""

    def __init__(self, context: dict[str, object]) -> None:
        self.context = context
        self.texts: dict[tuple[str, State], tuple[str, int]] = {}
        """By the name of a template and the state of the context: its text, and the steps that it took."""
        self._seen: dict[int, object] = {}
        """Keeps what has an id in a `State`, so that no other value gets that id."""

    @property
    def state(self) -> State:
        """Return the key and the object id of each entry of the context, except `Template`."""
        entries = [entry for entry in self.context.items() if entry[0] != "Template"]
        # Keep the values alive, so that Python doesn't reuse their ids.
        self._seen.update((id(value), value) for _, value in entries)
        return tuple((key, id(value)) for key, value in entries)

    def forget(self) -> None:
        """Drop all cached texts."""
        # Templates that are running put their texts into the old map, which is no longer read.
        self.texts = {}

    def before(self, function: str, arguments: Sequence[object]) -> None:
        """Drop the cached texts if a function that is about to run will change a map inside the context."""
        # A merge may also change the maps inside each of its arguments but the last.
        changed_ids = set(map(id, arguments[:1])) if function in ("set", "unset") else _ids_in(arguments[:-1])
        changes_nested_value = not changed_ids.isdisjoint(self._ids_in_context)
        if changes_nested_value:
            self.forget()
        # The other arguments become part of the context, so later changes to them count too.
        if changes_nested_value or id(self.context) in changed_ids:
            self._ids_in_context.update(_ids_in(arguments[1:]))

    @cached_property
    def _ids_in_context(self) -> set[int]:
        """Return the ids of all maps and lists inside the context."""
        return _ids_in(self.context.values())


def _ids_in(values: Iterable[object]) -> set[int]:
    """Return the object ids of the maps and lists among the values, at any depth."""
    ids: set[int] = set()
    waiting = list(values)
    while waiting:
        if isinstance(value := waiting.pop(), dict | list) and id(value) not in ids:
            ids.add(id(value))
            waiting += value.values() if isinstance(value, dict) else value
    return ids
