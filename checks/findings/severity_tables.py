"""Tables of severities. The first row that applies to a case decides, and the page of the check shows the rows."""

from __future__ import annotations

from collections.abc import Callable, Iterable

from msgspec import Struct

from archlint.plugin import Severity


class Grade[Case](Struct, frozen=True):
    """A row of a table of severities.

    `condition` says in words what `applies` tests. A row about an undeclared control can set `strict`, which is its
    severity in the strict profile.
    """

    severity: Severity
    condition: str
    reason: str
    applies: Callable[[Case], bool]
    strict: Severity | None = None


def grade[Case](table: Iterable[Grade[Case]], case: Case) -> Grade[Case]:
    """Return the first row that applies. The last row of a table applies to every case."""
    return next(row for row in table if row.applies(case))


def always(case: object) -> bool:
    return True
