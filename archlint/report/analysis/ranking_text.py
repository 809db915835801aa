"""`archlint impact` without a failure to simulate, as text: the failures that take down flows."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.common.phrases import abridged, listed, listed_names
from archlint.plugin import show
from archlint.queries.ranking import RankedSet, Ranking
from archlint.report import RenderOptions
from archlint.report.analysis.layout import (
    PLAIN,
    assumption_notes,
    bullets,
    omitted_lines,
    paragraph,
    screen,
    section,
    shown,
)
from archlint.report.analysis.table import Cell, Column, Row, table
from archlint.report.analysis.words import quoted, rough_share, rough_time

SLA_NOTE = (
    "A managed service's estimate excludes its maintenance and incidents. An SLA is a refund threshold, not a forecast"
)

_COLUMNS = (
    Column("Failure"),
    Column("Downtime/year", is_numeric=True),
    Column("SLA allows", is_numeric=True),
    Column("Error budget", is_numeric=True),
    Column("Takes down"),
)


def ranking_text(ranking: Ranking, options: RenderOptions = PLAIN) -> str:
    """Return the worst failure, then a table of all failures by their expected use of the error budget."""
    if not ranking.sets:
        return screen(paragraph("No single or double failure takes down a flow.", options, "strong"))
    losses = shown(ranking.sets)
    return screen(
        paragraph(_worst_failure_text(losses[0]), options, _budget_role(losses[0]) or "strong"),
        table(_COLUMNS, [_row(loss) for loss in losses], options) + omitted_lines(ranking.sets, options),
        section("Notes", bullets(_notes(ranking, losses), options), options),
    )


def _worst_failure_text(loss: RankedSet) -> str:
    fully_down = [flow for flow in loss.flows if flow.failing >= 1 and flow.at_least is None]
    flows = listed_names((flow.flow for flow in fully_down or loss.flows), most=3)
    extent = "partial or full" if any(flow.failing >= 1 for flow in loss.flows) else "partial"
    verb = "takes down" if fully_down else f"causes a {extent} outage of"
    effect = f"{listed([quoted(label) for label in loss.lost_labels])} {verb} {flows}"
    if loss.down is None:
        return f"Losing {effect}. The expected downtime is unknown."
    return f"Biggest known risk: losing {effect}, for {yearly_downtime_text(loss)}."


def _budget_role(loss: RankedSet) -> str:
    least, most = loss.budget or (0.0, 0.0)
    if least > 1:
        return "error"
    return "warning" if most > 1 else ""


def _row(loss: RankedSet) -> Row:
    flows = abridged([flow.flow for flow in loss.flows], 3)
    if remarks := ", ".join(_remarks(loss)):
        flows += f" ({remarks})"
    return (
        " + ".join(loss.lost),
        downtime_text(loss),
        sla_text(loss),
        Cell(budget_text(loss), _budget_role(loss)),
        flows,
    )


def _remarks(loss: RankedSet) -> Iterator[str]:
    if overloaded := list(dict.fromkeys(flow.by_load_on for flow in loss.flows if flow.by_load_on)):
        yield f"by overloading {listed(overloaded, most=3)}"
    if loss.domains:
        yield f"includes outages of {listed(loss.domains)}"
    if all(flow.until_failover for flow in loss.flows):
        yield "until failover"
    if _is_partial(loss):
        yield f"up to {rough_share(max(flow.failing for flow in loss.flows))} of requests"


def _is_partial(loss: RankedSet) -> bool:
    """Return whether no flow is certain to fail completely. `at_least` is only set if the share is uncertain."""
    return all(flow.at_least is not None for flow in loss.flows if flow.failing >= 1)


def _notes(ranking: Ranking, losses: Sequence[RankedSet]) -> Iterator[str]:
    if any(len(_downtime_ends(loss)) > 1 for loss in losses):
        yield "A redundant component is only down while it fails over, or if too many replicas fail at once"
        yield "The upper end of a range assumes 1 in 10 failures hits all replicas at once (set `common_cause`)"
    if any(loss.sla_allows is not None and not loss.has_declared_sla for loss in losses):
        yield SLA_NOTE
    if declared := [loss.lost[0] for loss in losses if loss.has_declared_sla]:
        yield f"Downtime for {listed_names(declared, most=3)} comes from the declared `sla`"
    if any(loss.budget for loss in losses):
        yield "Error budget is the share used by failed requests, in the flow that is hit hardest"
    if any(flow.by_load_on for loss in losses for flow in loss.flows):
        yield "Downtime by overloading assumes peak load. The estimates of `archlint slo` exclude it"
    if any(map(_is_partial, losses)):
        yield "A share of requests assumes that calls fail at once. If they hang, more may fail"
    yield from ranking.notes
    yield from assumption_notes(ranking.assumptions)
    worst = (ranking.singles or ranking.sets)[0]
    names = f"{worst.instance_of}:1" if worst.instance_of else ",".join(name for _, name in worst.lost_labels)
    yield f"To see the blast radius of one failure, run `archlint impact --down {names}`"


def _downtime_ends(loss: RankedSet) -> list[str]:
    """Return the lowest and highest yearly downtime as text: once if they are equal, and not at all if unknown."""
    if loss.has_declared_sla and loss.down is not None:
        return [show(loss.down[1], "s")]  # a contract is exact, so it has the same digits as in `check`
    return list(dict.fromkeys(map(rough_time, loss.down or ())))


def downtime_text(loss: RankedSet) -> str:
    """Return a failure's expected downtime per year. It is a range if common causes aren't declared."""
    return " to ".join(_downtime_ends(loss)) or "unknown"


def sla_text(loss: RankedSet) -> str:
    """Return the downtime per year that the component's SLA allows, or "" if it has none."""
    return "" if loss.sla_allows is None else show(loss.sla_allows, "s")


def yearly_downtime_text(loss: RankedSet) -> str:
    """Return a known downtime with its basis, such as "an expected 14m per year (its SLA allows 1.8d)"."""
    if loss.has_declared_sla:
        return f"{downtime_text(loss)} per year if it only meets its SLA"
    allowed = "" if loss.sla_allows is None else f" (its SLA allows {sla_text(loss)})"
    domains = f", including outages of {listed(loss.domains)}" if loss.domains else ""
    return f"an expected {downtime_text(loss)} per year{domains}{allowed}"


def budget_text(loss: RankedSet) -> str:
    """Return the share of the error budget that a failure is expected to use, or "" if that is unknown."""
    if loss.down is None or not loss.budget:
        return ""
    share = rough_share(loss.budget[-1])
    return f"up to {share}" if len(_downtime_ends(loss)) > 1 else share
