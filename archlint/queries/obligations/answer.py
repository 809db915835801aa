"""The obligations of a run as rows, with the place of each in its manifest."""

from __future__ import annotations

import datetime
from collections import Counter
from collections.abc import Iterable, Sequence

from msgspec import Struct

from archlint.engine.findings.places import locate
from archlint.queries.obligations.model import Obligation, State


class ObligationRow(Struct, frozen=True):
    """An obligation on one day. `path` is the field that a later proof changes."""

    obligation: Obligation
    state: State
    file: str
    line: int
    path: str
    ends: datetime.date | None

    @property
    def component(self) -> str:
        """Return the name of the component that the claim is about, or ""."""
        component = self.obligation.at.component
        return "" if component is None else component.name


def rows(obligations: Iterable[Obligation], today: datetime.date) -> list[ObligationRow]:
    """Return the obligations as rows: failed first, then untested or stale by priority, then proven."""
    unsorted = [_row(claim, today) for claim in obligations]
    return sorted(unsorted, key=_urgency)


def _urgency(row: ObligationRow) -> tuple[bool, bool, int]:
    """Return the sort key that puts failed rows first, proven rows last, and higher priority earlier."""
    return row.state is State.PROVEN, row.state is not State.FAILED, -row.obligation.priority


def _row(claim: Obligation, today: datetime.date) -> ObligationRow:
    """Return an obligation with its state today, its place in the files, and the day its proof expires."""
    state = claim.state(today)
    located = locate(claim.at, claim.field)
    layers = claim.at.system.document.layers
    # Test dates are recorded in the manifest, so point at a deployment file only if no manifest is written.
    in_deployment_file = layers.line_of(claim.at.path) if layers and not layers.is_written else None
    file, line = in_deployment_file or (located.file, located.place.line)
    last_tested = claim.evidence.last
    expires = None
    if last_tested is not None and state is not State.FAILED:
        expires = last_tested + datetime.timedelta(days=claim.trial.days)
    test_date_path = claim.dated or located.path
    return ObligationRow(claim, state, file, line, test_date_path, expires)


def count_states(rows: Sequence[ObligationRow]) -> list[tuple[State, int]]:
    """Return each state that occurs with its number of rows, in the order of `State`."""
    counts = Counter(row.state for row in rows)
    return [(state, counts[state]) for state in State if counts[state]]


def group_by_experiment(rows: Iterable[ObligationRow]) -> list[list[ObligationRow]]:
    """Return the rows grouped by the experiment that proves them, in order of first appearance."""
    groups: dict[str, list[ObligationRow]] = {}
    for row in rows:
        groups.setdefault(f"{row.obligation.at.system.name} {row.obligation.experiment}", []).append(row)
    return list(groups.values())
