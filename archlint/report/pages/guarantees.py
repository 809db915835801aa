"""Prints the required capabilities for `archlint obligations`: in one line, or each with its hops."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.common.phrases import listed_fields
from archlint.queries.obligations.guarantees import STATES, GuaranteeRow, HopRow
from archlint.report.analysis.words import wrapped
from archlint.report.style import paint, visible

COLORS = {"broken": "error", "not known": "warning", "holds": "help"}


def summary(rows: Sequence[GuaranteeRow]) -> str:
    """Return a line that counts the guarantees in each state."""
    counts = Counter(row.state for row in rows)
    words = (
        f"{counts[state]} {'hold' if state == 'holds' and counts[state] > 1 else state}"
        for state in STATES
        if counts[state]
    )
    return f"Guarantees: {', '.join(words)}."


def as_text(rows: Sequence[GuaranteeRow], *, color: bool = False) -> str:
    """Return the summary, then each guarantee with its state at every hop."""
    if not rows:
        return "No guarantees to check. Set `requires` on a flow\n(see `archlint catalog capabilities`).\n"
    has_several_systems = len({row.system for row in rows}) > 1
    lines = [summary(rows)]
    for row in rows:
        flow = f"{row.system}/{row.flow}" if has_several_systems else row.flow
        subject = visible(f"{row.capability} for '{flow}'")
        lines += ["", f"{paint(row.state.capitalize(), COLORS[row.state], color)}: {subject}"]
        lines += (line for hop in row.hops for line in _hop_lines(hop))
    return "\n".join(lines) + "\n"


def _hop_lines(hop: HopRow) -> Iterator[str]:
    """Yield the state of a guarantee at one hop, and advice unless it holds."""
    because = f": {hop.because}" if hop.because else ""
    yield from wrapped(f"{hop.state} at {hop.hop}{because} ({hop.file}:{hop.line})", "  ", "    ")
    if hop.state != "holds":
        unknown = f"Set {listed_fields(hop.needs)}." if hop.needs else "Test it (see `archlint obligations`)."
        yield from wrapped(hop.remedy or unknown, "    ", "    ")


def as_data(rows: Sequence[GuaranteeRow]) -> list[dict[str, object]]:
    return [{**row._asdict(), "hops": [hop._asdict() for hop in row.hops]} for row in rows]
