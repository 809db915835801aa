"""Shows for each flow whether it meets its objectives, what stops it, and at which load it is full."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from archlint.common.phrases import counted, listed, listed_names
from archlint.queries.headroom import MAX_MULTIPLE, Headroom
from archlint.queries.review import Review
from archlint.queries.slo import FlowSloResult
from archlint.report.analysis.availability import nines
from archlint.report.analysis.headroom_text import full_at_text
from archlint.report.analysis.slo_results import (
    MISSED,
    NO_FLOWS,
    NO_SLO,
    SUMMARIES,
    rounded_at_slas,
    rounded_estimate,
    unknown_text,
    verdict_reason,
    worst_verdict,
)
from archlint.report.html.markup import Html, tag
from archlint.report.html.words import breakable, table, with_code

FLOWS = 5
LOSSES = 4
_HEADS = ("Flow", "SLO", "Availability target", "Expected", "Single points of failure", "Max load (x peak)")


def objectives_sentence(flows: Sequence[FlowSloResult]) -> tuple[str, bool]:
    """Return a sentence on the flows with the worst verdict, and whether any misses its SLO or is overloaded."""
    verdicts = [(flow.flow, worst_verdict(flow)) for flow in flows]
    for verdict, (singular, plural) in SUMMARIES.items():
        names = [name for name, worst in verdicts if worst == verdict]
        if names and verdict != NO_SLO:
            noun = "Flows" if names[1:] else "Flow"
            subject = f"{noun} {listed_names(names)}" if len(names) <= 2 else f"{len(names)} of {len(flows)} flows"
            is_bad = verdict == MISSED or any(flow.saturated for flow in flows)
            return f"{subject} {plural if names[1:] else singular}.", is_bad
    return "No SLO is set.", False


def objectives_table(review: Review) -> Html:
    """Return a row for each flow, the worst verdict first."""
    if not review.objectives.flows:
        return tag("p", with_code(NO_FLOWS))
    order = list(SUMMARIES)
    flows = sorted(review.objectives.flows, key=lambda flow: order.index(worst_verdict(flow)))
    losses = _single_losses(review)
    rows = [tuple(_flow_cells(flow, _stopped_by_text(flow, losses, review), review.headroom)) for flow in flows]
    more = tag(
        "details", tag("summary", counted(len(rows) - FLOWS, "more flow")), table(_HEADS, rows[FLOWS:], "promise")
    )
    return tag("div", table(_HEADS, rows[:FLOWS], "promise"), more if rows[FLOWS:] else "", class_="flows")


def _single_losses(review: Review) -> dict[str, list[str]]:
    """Return for each flow its single points of failure, in the order of `archlint impact`."""
    losses: dict[str, list[str]] = {}
    for loss in review.single_points:
        for stopped in loss.flows:
            share = "" if stopped.failing > 0.995 else f" ({100 * stopped.failing:.2g}%)"
            duration = " (until failover)" if stopped.until_failover else ""
            losses.setdefault(stopped.flow, []).append(loss.lost[0] + share + duration)
    return losses


def _stopped_by_text(flow: FlowSloResult, losses: Mapping[str, list[str]], review: Review) -> str:
    """Return a flow's single points of failure as text, or why none is listed."""
    if flow.flow not in review.ranked_flows:
        return "not analysed (a service, not a flow)"
    if flow.flow in losses:
        return listed(losses[flow.flow], most=LOSSES)
    undecided = (loss for loss in review.ranking.singles if loss.lost[0] in review.undecided)
    if any(stopped.flow == flow.flow for loss in undecided for stopped in loss.flows):
        return "unknown (redundancy isn't fully declared)"
    return "none found"


def _flow_cells(flow: FlowSloResult, stopped_by: str, headroom: Headroom) -> Iterator[Html]:
    verdict = worst_verdict(flow)
    reason = verdict_reason(flow)
    yield tag("th", breakable(flow.flow), scope="row")
    yield tag(
        "td",
        tag("b", verdict.text),
        reason and tag("small", f" {reason}"),
        class_="bad" if verdict == MISSED else None,
    )
    yield tag("td", "none" if flow.availability is None else nines(flow.availability), data_head="Target")
    yield _expected_cell(flow)
    yield tag("td", breakable(stopped_by), data_head="Single points of failure")
    yield _limit_cell(flow, headroom)


def _expected_cell(flow: FlowSloResult) -> Html:
    estimate = rounded_estimate(flow)
    expected = with_code(unknown_text(flow.missing, most=2)) if estimate is None else estimate.text
    at_slas = rounded_at_slas(flow)
    sla_note = "" if at_slas is None else tag("small", f" ({at_slas.text} at provider SLAs)")
    return tag("td", expected, sla_note, class_="bad" if flow.met is False else None, data_head="Expected")


def _limit_cell(flow: FlowSloResult, headroom: Headroom) -> Html:
    """Return the cell with the first limit that the flow reaches as its load grows."""
    limit = next((limit for limit in headroom.limits if limit.is_bottleneck_of(flow.flow)), None)
    if limit is None:
        is_known = flow.flow in headroom.measured and headroom.is_complete
        return tag("td", f"over {MAX_MULTIPLE:g}x" if is_known else "unknown", data_head="Max load")
    resource = tag("small", " ", breakable(limit.component), f" {limit.resource_title}")
    return tag("td", full_at_text(limit), resource, class_="bad" if limit.at < 1 else None, data_head="Max load")
