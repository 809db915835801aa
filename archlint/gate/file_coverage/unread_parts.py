"""Finds the unread parts of a file that an edit feeds."""

from __future__ import annotations

from collections.abc import Container, Iterable, Sequence
from typing import NamedTuple

from archlint.files.inventory import UnreadInput
from archlint.gate.diff.key_edits import lines_of
from archlint.gate.diff.lines import ChangedFile
from archlint.gate.file_coverage.versions import ChartVersions
from archlint.production.parts import Part
from archlint.production.value_edits import ValueEdit


class UnreadParts(NamedTuple):
    """The unread parts of one file in both revisions."""

    base: Sequence[UnreadInput] = ()
    head: Sequence[UnreadInput] = ()

    def fed_by(self, edit: ValueEdit, file: ChangedFile) -> UnreadParts:
        """Return the parts that have the lines of a value, or of a changed key above it."""
        above = [outer for outer in edit.ancestors() if outer.parent]
        base_lines = _own_lines(edit.before, (outer.before for outer in above), file.deleted)
        head_lines = _own_lines(edit.after, (outer.after for outer in above), file.replaced)
        return UnreadParts(
            [part for part in self.base if not edit.is_added and part.has_any(base_lines)],
            [part for part in self.head if not edit.is_deleted and part.has_any(head_lines)],
        )

    def charts_of(self, edit: ValueEdit, file: ChangedFile) -> ChartVersions:
        fed = self.fed_by(edit, file)
        base = frozenset(part.chart for part in fed.base if part.chart)
        head = frozenset(part.chart for part in fed.head if part.chart)
        return ChartVersions(base, head)


WHOLE_FILE = UnreadParts()
"""For a file that no importer has read."""


def _own_lines(value: Part, above: Iterable[Part], changed: Container[int]) -> set[int]:
    headings = (section.origin.place.line for section in above)
    return {*lines_of(value), *(line for line in headings if line in changed)}
