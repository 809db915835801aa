"""What `archlint obligations` prints: five open experiments on one screen, or all of them as data."""

from __future__ import annotations

import datetime
import json
from collections.abc import Iterator, Sequence
from textwrap import wrap
from typing import Any

from archlint.common.phrases import counted, listed
from archlint.queries.obligations.answer import ObligationRow, count_states, group_by_experiment
from archlint.queries.obligations.guarantees import GuaranteeRow
from archlint.queries.obligations.model import State
from archlint.report.analysis.words import wrapped
from archlint.report.pages.guarantees import as_data, summary
from archlint.report.style import paint, visible
from archlint.version import VERSION

SHOWN = 5
WIDTH = 80
LINES = 30
WORDS = {State.FAILED: "Failed", State.NEVER: "Never tested", State.STALE: "Out of date"}
STATE_PHRASES = {
    State.FAILED: ("failed its test", "failed their tests"),
    State.NEVER: ("has never been tested", "have never been tested"),
    State.STALE: ("needs retesting", "need retesting"),
}
COLORS = {State.FAILED: "error", State.NEVER: "warning", State.STALE: "warning", State.PROVEN: "help"}


def as_text(
    rows: Sequence[ObligationRow], today: datetime.date, *, guarantees: Sequence[GuaranteeRow] = (), color: bool = False
) -> str:
    """Return the first open experiments in at most 30 lines: claims, method, pass condition and work."""
    if not rows:
        return "Nothing to test yet. Declare `flows`, each with a `peak` and `slo`.\n"
    experiments = group_by_experiment(row for row in rows if row.state is not State.PROVEN)
    guarantee_lines = wrap(f"{summary(guarantees)} See `--guarantees`.", WIDTH) if guarantees else []
    lines = [*wrap(proof_verdict(rows), WIDTH), *guarantee_lines, ""]
    end = _closing_lines(rows, experiments, today)
    blocks = [_experiment_lines(number, group, color) for number, group in enumerate(experiments[:SHOWN], 1)]
    # Drop the methods, last first, until everything fits with one line to spare for "Not shown".
    height = len(lines) + sum(len(claim) + len(method) for claim, method in blocks) + len(end)
    for _, method in reversed(blocks):
        if height >= LINES:
            height -= len(method)
            method.clear()
    for claim, method in blocks:
        lines += claim + method
    if hidden := len(experiments) - len(blocks):
        lines.append(f"Not shown: {counted(hidden, 'more experiment')} (`--format json` lists all).")
    return "\n".join([*lines, *end]) + "\n"


def proof_verdict(rows: Sequence[ObligationRow]) -> str:
    """Return a sentence on how many claims are not proven, and why."""
    counts = {state: count for state, count in count_states(rows) if state is not State.PROVEN}
    total = len(rows)
    if not counts:
        return "The only claim is proven." if total == 1 else f"All {total} claims are proven."
    if len(counts) > 1:
        reasons = [f"{count} {_state_phrase(state, count)}" for state, count in counts.items()]
        return f"{sum(counts.values())} of {total} claims are not proven: {listed(reasons)}."
    ((state, count),) = counts.items()
    subject = "The only claim" if total == 1 else f"{count} of {total} claims"
    return f"{subject} {_state_phrase(state, count)}."


def _state_phrase(state: State, count: int) -> str:
    singular, plural = STATE_PHRASES[state]
    return plural if count > 1 else singular


def other_claims_text(group: Sequence[ObligationRow]) -> str:
    """Return how many more claims the experiment of a group proves, besides the first."""
    return f"and {counted(len(group) - 1, 'more claim')}"


def _experiment_lines(number: int, group: list[ObligationRow], color: bool) -> list[list[str]]:
    """Return two groups of lines for an experiment: its claim, and its method, which a full screen may drop."""
    first = group[0]
    obligation = first.obligation
    state = WORDS[first.state]
    also = f" ({other_claims_text(group)})" if len(group) > 1 else ""
    head = wrap(f"{number}. {state}: {visible(obligation.claim)}{also}.", WIDTH, subsequent_indent="   ")
    head[0] = head[0].replace(state, paint(state, COLORS[first.state], color), 1)
    last = f"Last tested {obligation.evidence.last}. " if obligation.evidence.last else ""
    work = f"{last}Effort: {obligation.trial.hours}h. Repeat every {obligation.trial.days} days."
    changed = [f"Retest, because {obligation.changed}."] if obligation.changed else []
    texts = (*changed, f"Test: {obligation.method}.", f"Passes if: {obligation.passes}.")
    return [
        [*head, *_indented_lines(f"{work} ({first.file}:{first.line})")],
        [line for text in texts for line in _indented_lines(text)],
    ]


def _indented_lines(text: str) -> list[str]:
    return list(wrapped(text, "   ", "     "))


def _closing_lines(
    rows: Sequence[ObligationRow], experiments: list[list[ObligationRow]], today: datetime.date
) -> list[str]:
    """Return the last lines: the next proof that expires, how to write the experiments, and the date."""
    lines = []
    expiries = sorted((row.ends, row.obligation.claim) for row in rows if row.state is State.PROVEN and row.ends)
    if expiries and len(experiments) < SHOWN:
        ends, claim = expiries[0]
        lines += wrap(f"Retest by {ends}: {visible(claim)}.", WIDTH, subsequent_indent="  ")
    if experiments:
        lines.append("Run `archlint obligations --write DIR` to generate the experiments.")
    return [*lines, f"Checked as of {today}."]


def as_json(
    rows: Sequence[ObligationRow],
    today: datetime.date,
    assumptions: Sequence[str],
    guarantees: Sequence[GuaranteeRow] = (),
) -> str:
    document = {
        "version": 1,
        "tool": {"name": "archlint", "version": VERSION},
        "today": today.isoformat(),
        "obligations": [dict(_json_members(row)) for row in rows],
        "guarantees": as_data(guarantees),
        "assumptions": list(assumptions),
    }
    return json.dumps(document, indent=1, ensure_ascii=False) + "\n"


def _json_members(row: ObligationRow) -> Iterator[tuple[str, Any]]:
    """Yield the JSON keys and values of an obligation."""
    obligation = row.obligation
    yield "state", row.state.value
    yield "claim", obligation.claim
    yield "method", obligation.method
    yield "passes", obligation.passes
    yield "experiment", obligation.experiment
    yield "hours", obligation.trial.hours
    yield "repeat_days", obligation.trial.days
    yield "priority", obligation.priority
    yield "proven", _iso_date(obligation.evidence.proven)
    yield "failed", _iso_date(obligation.evidence.failed)
    yield "changed", obligation.changed
    yield "ends", _iso_date(row.ends)
    yield "missing", list(obligation.missing)
    yield "file", row.file
    yield "line", row.line
    yield "system", obligation.at.system.name
    yield "component", row.component
    yield "path", row.path


def _iso_date(date: datetime.date | None) -> str | None:
    return None if date is None else date.isoformat()
