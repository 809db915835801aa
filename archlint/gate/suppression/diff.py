"""Tells the ignore comments and waivers that a change adds from those that the base has."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from functools import cache, cached_property
from typing import NamedTuple

from archlint.engine.findings.needed_ignores import PLACEHOLDER
lazy from archlint.engine.suppression.ignore_syntax import WrittenIgnore, written_ignores
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.snapshots.system_snapshot import Data

_Wording = tuple[frozenset[str], str, bool]


class _IgnoresByRevision(NamedTuple):
    base: list[WrittenIgnore]
    head: list[WrittenIgnore]


class SuppressionDiff:
    """Compares suppressions by their text. Those that act while a snapshot is checked are left to `Admission`."""

    def __init__(self, change: RevisionPair) -> None:
        self._change = change
        self._file = change.context.file
        self._ignores_in = cache(self._read_ignores)

    def new_ignores(self, name: str) -> list[WrittenIgnore]:
        """Return the ignores that the change adds to a file, except those that say `this edit:`."""
        return [ignore for ignore in self._added_to(name) if not ignore.is_for_edit]

    def new_edit_ignores(self, name: str) -> list[WrittenIgnore]:
        """Return the `this edit:` ignores that the change adds to a file."""
        return [ignore for ignore in self._added_to(name) if ignore.is_for_edit]

    def is_in_base(self, name: str, line: int) -> bool:
        """Return whether the base version of a file has the ignore that is now on this line."""
        ignores = self._ignores_in(name)
        in_base = set(map(_wording, ignores.base))
        return any(ignore.line == line and _wording(ignore) in in_base for ignore in ignores.head)

    def _added_to(self, name: str) -> list[WrittenIgnore]:
        """Return all ignores that the change adds to a file.

        An ignore is new if the changed files have more copies of it than before, so a moved one is not. Of these
        copies, the new ones are on written lines that don't replace another copy.
        """
        candidates = [ignore for ignore in self._ignores_in(name).head if ignore.line in self._file(name).replaced]
        return [ignore for ignore in candidates if self._added_copies[_wording(ignore)] and self._grows(name, ignore)]

    @cached_property
    def _added_copies(self) -> Counter[_Wording]:
        files = list(map(self._ignores_in, self._change.context.changed))
        base = Counter(_wording(ignore) for file in files for ignore in file.base)
        return Counter(_wording(ignore) for file in files for ignore in file.head) - base

    def _grows(self, name: str, ignore: WrittenIgnore) -> bool:
        """Return whether the hunk of a written ignore has more copies of it than the lines that it replaces."""
        written = self._file(name).replaced
        hunk = written[ignore.line]
        ignores = self._ignores_in(name)
        base = [_wording(other) for other in ignores.base if other.line in hunk]
        # All insertions replace an empty range, and those are equal, so compare by identity.
        head = [_wording(other) for other in ignores.head if written.get(other.line) is hunk]
        return head.count(_wording(ignore)) > base.count(_wording(ignore))

    def _read_ignores(self, name: str) -> _IgnoresByRevision:
        file = self._file(name)
        return _IgnoresByRevision(list(written_ignores(file.base)), list(written_ignores(file.head)))

    def is_new_waiver(self, system: str, waiver: Data) -> bool:
        base = self._change.matching.pair(system).base
        return base is None or waiver not in base.data.get("waivers", ())

    def valid_new_waivers(self, system: str) -> Iterator[Data]:
        """Yield the waivers that the change adds to a system, if they are filled in and have not ended."""
        today = self._change.context.request.today.isoformat()
        for waiver in self._change.head.system_snapshots[system].data.get("waivers", ()):
            is_filled = waiver.get("owner") and waiver.get("reason") != PLACEHOLDER
            if is_filled and str(waiver.get("until", "")) >= today and self.is_new_waiver(system, waiver):
                yield waiver


def _wording(ignore: WrittenIgnore) -> _Wording:
    return frozenset(ignore.names), ignore.reason, ignore.is_for_edit
