"""What `include NAME .` has printed for one chart. Charts print their whole configuration again for each checksum."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from functools import cached_property

State = tuple[tuple[str, int], ...]
CHANGING = frozenset({"set", "unset", "merge", "mustMerge", "mergeOverwrite", "mustMergeOverwrite"})
"""The functions that change their arguments."""
NAME_OF_TEMPLATE = re.compile(r'Template(?<=[."`]Template)\b(?!\.BasePath\b)')
"""It differs between the files of a chart, so what may read it is run each time."""
MOST_ENTRIES = 30
"""Of a context: a larger one costs more to compare than it may save."""


class Includes:
    """A template prints the same while its context has the same entries, and nothing inside these has changed."""

    def __init__(self, context: dict[str, object]) -> None:
        self.context = context
        self.texts: dict[tuple[str, State], tuple[str, int]] = {}
        """By the name of a template and the state of the context: its text, and the steps that it took."""
        self._seen: dict[int, object] = {}
        """Keeps what has an id in a `State`, so that no other value gets that id."""

    @property
    def state(self) -> State:
        entries = [entry for entry in self.context.items() if entry[0] != "Template"]
        self._seen.update((id(value), value) for _, value in entries)
        return tuple((key, id(value)) for key, value in entries)

    def forget(self) -> None:
        """Templates that are running put their texts into the old map, where nobody looks."""
        self.texts = {}

    def before(self, function: str, arguments: Sequence[object]) -> None:
        """A merge may also change the maps inside each of its arguments but the last."""
        changed = set(map(id, arguments[:1])) if function in ("set", "unset") else _ids_in(arguments[:-1])
        if is_inner := not changed.isdisjoint(self._inner):
            self.forget()
        if is_inner or id(self.context) in changed:
            self._inner.update(_ids_in(arguments[1:]))

    @cached_property
    def _inner(self) -> set[int]:
        return _ids_in(self.context.values())


def _ids_in(values: Iterable[object]) -> set[int]:
    """Of the maps and lists at any depth."""
    found: set[int] = set()
    waiting = list(values)
    while waiting:
        if isinstance(value := waiting.pop(), dict | list) and id(value) not in found:
            found.add(id(value))
            waiting += value.values() if isinstance(value, dict) else value
    return found
