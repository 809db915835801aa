"""Tells the ignore comments and waivers that a change adds from those that the base has."""

from __future__ import annotations

from collections.abc import Iterator
from functools import cached_property
from typing import TYPE_CHECKING

from archlint.engine.findings.needed_ignores import PLACEHOLDER
from archlint.engine.suppression.admission import is_filled_in

if TYPE_CHECKING:
    from archlint.engine.gate.revision_pair import RevisionPair
    from archlint.engine.gate.snapshots.system_snapshot import Data
    from archlint.engine.suppression.ignore_syntax import WrittenIgnore


class SuppressionDiff:
    """Compares suppressions by their text. Those that act while a snapshot is checked are left to `Admission`."""

    def __init__(self, change: RevisionPair) -> None:
        self._change = change
        self._file = change.context.file

    def new_ignores(self) -> Iterator[tuple[str, WrittenIgnore]]:
        """Yield the file name and the comment of each ignore that none of the changed files had before."""
        from archlint.engine.suppression.ignore_syntax import written_ignores

        for name in self._change.context.changed:
            for ignore in written_ignores(self._file(name).head):
                if ignore.text not in self._base_comment_lines:
                    yield name, ignore

    @cached_property
    def _base_comment_lines(self) -> str:
        """Return the base lines with archlint comments of all changed files, so that a moved comment is not new."""
        files = map(self._file, self._change.context.changed)
        return "\n".join(line for file in files for line in file.base if "archlint:" in line)

    def is_new_ignore(self, name: str, ignore: WrittenIgnore) -> bool:
        return not any(ignore.text in line for line in self._file(name).base)

    def adds_reason(self, name: str, reason: str | None) -> bool:
        """Return whether the change writes an ignore with this reason into the file."""
        if reason is None or not is_filled_in(reason):
            return False
        file = self._file(name)
        base_count = sum("archlint:" in line and reason in line for line in file.base)
        head_count = sum("archlint:" in line and reason in line for line in file.head)
        return head_count > base_count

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
