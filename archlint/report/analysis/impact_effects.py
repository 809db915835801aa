"""Describes the effects of a failure, for `archlint impact`, its diagram and the HTML report."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from archlint.common.phrases import listed, listed_names
from archlint.plugin import show
from archlint.queries.impact import AffectedFlow, Impact
from archlint.queries.impact_flows import FAILING, STATES, State
from archlint.queries.impact_timeline import Stage
from archlint.report.analysis.table import Cell
from archlint.report.analysis.words import quoted, rough_share

STATUSES: dict[State, Cell] = {
    "down": Cell("Down", "error"),
    "partly down": Cell("Partly down", "error"),
    "at risk": Cell("At risk", "warning"),
    "interrupted": Cell("Interrupted", "warning"),
    "degraded": Cell("Degraded", "warning"),
    "slower": Cell("Slower", "warning"),
    "late": Cell("Delayed", "info"),
    "not known": Cell("Unknown", "info"),
    "untouched": Cell("OK", "help"),
}
_EFFECTS: dict[State, str] = {
    "down": "takes down {}",
    "partly down": "causes a partial outage of {}",
    "at risk": "puts {} at risk",
    "interrupted": "interrupts {}",
    "degraded": "degrades {}",
    "slower": "slows down {}",
    "late": "delays the background work of {}",
    "not known": "has an unknown effect on {}",
}
_PERIODS = (("s", 1), ("min", 60), ("h", 3600), ("day", 86400))


def heading(impact: Impact) -> tuple[str, ...]:
    """Return the parts of a diagram's heading: the failure, and the flows in each state."""
    if all(flow.state == "untouched" for flow in impact.flows):
        return (verdict(impact),)
    states: dict[str, list[str]] = {}
    for flow in impact.flows:
        states.setdefault(status_text(flow), []).append(flow.flow)
    return _failure(impact), "; ".join(f"{state}: {listed(flows, most=5)}" for state, flows in states.items())


def status_text(flow: AffectedFlow) -> str:
    """Return a flow's status, such as "Down" or "Interrupted, then Delayed"."""
    text = STATUSES[flow.state].text
    return text if flow.afterwards == "untouched" else f"{text}, then {STATUSES[flow.afterwards].text}"


def _failure(impact: Impact) -> str:
    """Return the subject of the verdict, such as "Losing 'db'"."""
    return f"{'A slowdown of' if impact.slow else 'Losing'} {listed([quoted(label) for label in impact.lost_labels])}"


def verdict(impact: Impact) -> str:
    """Return the effect of the failure on the flows in each state, the worst first, and on work outside them."""
    if not impact.flows:
        return f"{_failure(impact)} has an unknown effect, because no `flows` are declared."
    names_by_state: dict[State, list[str]] = {}
    for flow in impact.flows:
        for state in dict.fromkeys((flow.state, flow.afterwards)):
            if state != "untouched":
                names_by_state.setdefault(state, []).append(flow.flow)
    states = sorted(names_by_state, key=STATES.index)
    outside = list(_effects_outside_flows(impact, states))
    if states == ["interrupted"] and not outside:
        names = names_by_state["interrupted"]
        verb = "recover" if len(names) > 1 else "recovers"
        when = _recovery_text(impact, names, "after", "within") or " automatically"
        return f"{_failure(impact)} interrupts {listed_names(names, most=4)}, which {verb}{when}."
    effects = [_flow_effect(impact, state, names_by_state[state]) for state in states]
    # Each effect may contain "and" itself, so a comma comes before the last.
    *first, last = [*effects, *outside] or ["doesn't break any flow"]
    return f"{_failure(impact)} {', '.join([*first, f'and {last}']) if first else last}."


def _flow_effect(impact: Impact, state: State, names: list[str]) -> str:
    text = _EFFECTS[state].format(listed_names(names, most=4))
    if state == "interrupted":
        return text + _recovery_text(impact, names, "for", "for up to")
    if all(flow.state != state for flow in impact.flows):  # it only follows an interruption
        return f"then {text}"
    return text + _later_change_text(impact, state, names)


def _effects_outside_flows(impact: Impact, states: list[State]) -> Iterator[str]:
    """Yield the effects on clients, jobs and messages that the `states` of the flows don't show."""
    if impact.clients and not states:
        yield f"makes requests from {listed_names((client.client for client in impact.clients), most=5)} fail"
    if impact.key_failures and not states:
        yield f"overloads {listed_names(dict.fromkeys(failed.component for failed in impact.key_failures), most=3)}"
    if impact.jobs:
        yield f"makes runs of {listed_names(impact.jobs, most=5)} fail"
    if impact.behind and "late" not in states:
        yield f"holds up messages for {listed_names(impact.behind, most=3)}"
    if topics := dict.fromkeys(messages.topic for messages in impact.lost_messages):
        yield f"loses messages in {listed_names(topics, most=3)}"


def _later_change_text(impact: Impact, state: str, names: list[str]) -> str:
    """Return an addition to the verdict if people end the failure or it is worse at another time, or else ""."""
    down_at_first = (flow.flow for stage in impact.timeline[:1] for flow in stage.flows if flow.state == "down")
    times = ["at first"] if state == "partly down" and not set(names).isdisjoint(down_at_first) else []
    for stage in impact.timeline[1:]:
        changed = {flow.flow for flow in stage.flows}
        failing = {flow.flow for flow in stage.flows if flow.state in FAILING}
        recovered = changed - failing
        if stage.by == "person" and state in FAILING and recovered.issuperset(names):
            return " until someone intervenes"
        if stage.by == "expiry" and state != "down" and failing.issuperset(names):
            times.append(f"after {show(stage.after or 0.0, 's')}")
            break
    return f" (worse {listed(times)})" if times else ""


def _recovery_text(impact: Impact, names: list[str], exactly: str, at_most: str) -> str:
    """Return how long interrupted flows fail, such as " for 30s", or "" if that is unknown."""
    times = [_recovery_time(impact, name) for name in names]
    if not all(times):
        return ""
    is_exact = len(set(times)) == 1 and not any(map(_is_gradual, impact.timeline))
    return f" {exactly if is_exact else at_most} {show(max(filter(None, times)), 's')}"


def _recovery_time(impact: Impact, name: str) -> float | None:
    """Return the seconds until the flow stops failing for good, or None if that is unknown."""
    changes = [(stage, flow) for stage in impact.timeline for flow in stage.flows if flow.flow == name]
    recovered_after = None
    for stage, flow in reversed(changes):
        if flow.state in FAILING:
            break
        recovered_after = stage.after
    return recovered_after


def _is_gradual(stage: Stage) -> bool:
    """Return whether a stage covers several automatic events, of which its time is the last."""
    return stage.by == "automatic" and len(stage.events) > 1


def stage_time(stage: Stage) -> str:
    if stage.by == "now":
        return "Immediately"
    if stage.after is None:
        return "Next" if stage.by == "automatic" else "Later"
    if _is_gradual(stage):
        return f"Within {show(stage.after, 's')}"
    return f"After {show(stage.after, 's')}" + (" or more" if stage.by == "person" and stage.after else "")


def stage_text(stage: Stage, impact: Impact) -> str:
    """Return a stage's events and the requests that fail from then on, or "" if the flows' statuses say as much."""
    # A stage only has the flows that change, so the others keep their earlier state.
    so_far = impact.timeline[: impact.timeline.index(stage) + 1]
    latest = {flow.flow: flow for earlier in so_far for flow in earlier.flows}
    failing = [flow for flow in latest.values() if flow.state in FAILING]
    shares = [_failing_text(flow) for flow in failing]
    if stage.by != "now":
        events = f"{stage_time(stage)}, {listed(stage.events, most=5)}"
        return f"{events}. Failing then: {listed(shares, most=5)}" if shares else events
    overall = {(flow.flow, flow.failing) for flow in impact.flows}
    if all((flow.flow, flow.failing) in overall for flow in failing):
        return ""
    return f"Immediately, requests fail: {listed(shares, most=5)}"


def _failing_text(flow: AffectedFlow) -> str:
    """Return a flow with its failing requests, such as "'buy' (all, 80/s)"."""
    share = "all" if flow.state == "down" else failing_share(flow)
    return f"'{flow.flow}' ({', '.join(filter(None, (share, failing_rate(flow))))})"


def effect(flow: AffectedFlow, budgets_last: Mapping[str, float]) -> str:
    """Return the effect on a flow in words: its failed requests, its degraded responses, or the reason."""
    if flow.state not in FAILING:
        share = reduced_share(flow)
        reduced = f"{share} of responses are degraded" if share else ""
        if flow.state == "degraded":
            return reduced or flow.reason
        return "; ".join(filter(None, (reduced, flow.reason)))
    text = "all requests fail" if flow.state == "down" else f"{failing_share(flow)} of requests fail"
    if rate := failing_rate(flow):
        text += f" ({rate})"
    if (seconds := budgets_last.get(flow.flow)) is not None:
        when = "" if seconds == flow.budget_lasts else " at the worst failure rate during the outage"
        text += f". The error budget lasts {show(seconds, 's')}{when}"
    return f"{text}. More may fail: {flow.risk}" if flow.risk else text


def reduced_share(flow: AffectedFlow) -> str:
    """Return the share of responses that are degraded, or "" if it is negligible."""
    return rough_share(flow.reduced) if flow.reduced >= 0.005 else ""


def failing_share(flow: AffectedFlow) -> str:
    """Return the share of requests that fail with its bound, such as "up to 30%"."""
    more_may_fail = bool(flow.risk)
    return f"{'at least' if more_may_fail else 'up to'} {rough_share(flow.failing_bound)}"


def failing_rate(flow: AffectedFlow) -> str:
    """Return the rate of failed requests at peak, such as "80/s", or "" if that is unknown."""
    if not flow.rate:
        return ""
    rate = flow.rate * flow.failing_bound
    # Use the shortest period in which at least one request fails.
    unit, seconds = next(((unit, seconds) for unit, seconds in _PERIODS if rate * seconds >= 1), _PERIODS[-1])
    per_period = rate * seconds
    digits = 3 if per_period >= 100 else 2
    rounded = float(f"{per_period:.{digits}g}")
    return f"{show(rounded)}/{unit}"
