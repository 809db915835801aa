"""The caveats that follow a flow's SLO results."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.uncounted_risks import Saturated
from archlint.common.phrases import counted, listed, listed_fields, listed_names
from archlint.plugin import show
from archlint.queries.slo import FlowSloResult
from archlint.report.analysis.availability import nines, round_near_target
from archlint.report.analysis.slo_results import has_unknown_parts, missing_recovery_times, rounded_estimate
from archlint.report.analysis.words import quoted


def main_caveat(flow: FlowSloResult) -> str:
    """Return the most decisive caveat on the flow's results, or "" if it has none."""
    return next(caveats(flow), "")


def caveats(flow: FlowSloResult) -> Iterator[str]:
    """Yield the caveats on the flow's results: known risks, what leaves a verdict open, and then lesser gaps."""
    yield from map(_overload_note, flow.saturated[:1])
    yield from (f"Not in the estimate: {risk}" for risk in _uncounted_risks(flow))
    # The row for completion already shows its finding.
    yield from dict.fromkeys(finding.reason for finding in flow.findings if finding.target != "completion")
    if flow.rests_on == "published SLAs":
        yield from _sla_notes(flow)
        yield "Providers usually beat their SLA, so set the availability you measure (`measured.availability`)"
    elif flow.rests_on is not None:
        yield "The estimate narrowly misses the SLO, but default failure rates are rough. Set `measured.availability`"
    is_open = flow.met is None and flow.availability is not None
    if is_open:
        yield from _range_notes(flow)
    yield from _latency_notes(flow)
    if flow.untried_losses and flow.met:
        yield "Not every failure was checked for overload. Use `archlint impact --down NAME` to check one"
    if flow.too_few_requests:
        names = listed_names(flow.too_few_requests, most=3)
        yield f"{names} had no failures, but too few requests to measure availability, so this is an estimate"
    if flow.met and flow.with_common_causes < (flow.availability or 0):
        availability = round_near_target(flow.with_common_causes, flow.availability).text
        yield f"If 1 in 10 failures hits all replicas at once, availability is {availability}, which misses the SLO"
    if flow.rests_on != "published SLAs":
        yield from _sla_notes(flow)
    if not is_open:
        yield from _range_notes(flow)
    if fields := missing_recovery_times(flow):
        yield f"To estimate how often outages happen, set the recovery time in {listed_fields(fields, most=6)}"


def _overload_note(overload: Saturated) -> str:
    load = show(overload.load, "/s")
    capacity = show(overload.capacity, "/s")
    if overload.has_other_load:
        capacity += " alongside its other load"
    reason = "" if exceeds(overload.load, overload.capacity) else ", so it has no room for any burst"
    return f"'{overload.component}' is overloaded: it receives {load} at peak and can serve {capacity}{reason}"


def _uncounted_risks(flow: FlowSloResult) -> Iterator[str]:
    """Yield the reasons why a flow may miss its SLO although the estimate meets it."""
    if flow.throttled:
        yield f"peak load on {listed_names(flow.throttled, most=3)} exceeds a limit (see `archlint headroom`)"
    if flow.promising_less:
        yield f"the `slo` of {listed_names(flow.promising_less, most=3)} allows more downtime than the flow's SLO"
    if flow.hanging:
        yield f"a hung instance of {listed_names(flow.hanging, most=3)} stays in rotation"
    if flow.timing_out:
        yield f"timeouts on {listed(flow.timing_out, most=3)}"
    if flow.overloading:
        first, *others = flow.overloading
        risk = f"losing {quoted(first.lost_label)} overloads '{first.component}'"
        if others:
            risk += f", and {counted(len(others), 'other failure')} would also cause an overload"
        if flow.met:
            risk += ". The estimate meets the SLO even if such a failure is a full outage"
        yield risk


def _latency_notes(flow: FlowSloResult) -> Iterator[str]:
    """Yield how to narrow each latency estimate. Without an estimate, its row already names the missing value."""
    for latency in flow.latencies:
        is_partial = latency.is_sum_of_calls or (latency.most is None and (latency.least or latency.mean))
        if latency.timeout_note:
            yield f"For the {latency.quantile} latency, {latency.timeout_note}"
        if latency.default_over_target:
            yield "To use your own cross-region round-trip times, set `topology.links`"
        elif is_partial and latency.met is not False:
            yield f"To check the total latency, set `latency.{latency.quantile}` on the flow's entry point"


def _range_notes(flow: FlowSloResult) -> Iterator[str]:
    """Yield how to narrow the availability range. Without a range, its row already names the missing values."""
    if flow.cut:
        yield f"Only the nearest components were analysed. Use `--of {flow.flow}` for the full analysis"
    if has_unknown_parts(flow) and rounded_estimate(flow) is not None:
        yield f"To narrow the estimate, set {listed_fields(flow.missing, most=6)}"
    if flow.overlapping and nines(flow.expected[0]) != nines(flow.expected[1]):
        yield (
            f"Several calls with a `share` depend on {quoted(flow.overlapping_labels[0])}. "
            "To narrow the estimate, list each call's flows with `in`"
        )


def _sla_notes(flow: FlowSloResult) -> Iterator[str]:
    """Yield which SLAs don't cover their component, and which were assumed."""
    if uncovered := [name for name, sla in flow.slas if not sla.covers]:
        names = listed_names(uncovered, most=3)
        yield f"No SLA covers {names} in a single zone, so the Multi-AZ SLA is used as an upper bound"
    if assumed := [f"'{name}' ({sla.assumes})" for name, sla in flow.slas if sla.covers and sla.assumes]:
        yield f"The SLA is assumed for {listed(assumed, most=3)}"
