"""Describes who is affected when a component is down, how fast the error budget burns, and who works without it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from operator import itemgetter

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.recovery_cycles import needed_to_start
from archlint.analysis.cascades.cascade import Loss
from archlint.analysis.operations.allowances import allowance_of
from archlint.analysis.unhandled_messages import unhandled
from archlint.common.phrases import listed
from archlint.plugin import show
from archlint.queries.impact import AffectedFlow, Impact
from archlint.queries.impact import impact as impact_of
from archlint.queries.impact_flows import FAILING, State
from archlint.queries.impact_messages import timed_deadlines
from archlint.queries.runbook.model import RunbookLine
from archlint.system.elements import Broker, Call, Caller, Component, Flow, Job, Publish, given, stated

NOTICED = {
    "down": "fails",
    "partly down": "partly fails",
    "at risk": "may fail",
    "interrupted": "fails temporarily",
    "slower": "is slow",
    "degraded": "is degraded",
    "late": "is delayed",
}
"""What users notice of a flow, by its state."""
PHASES = {"startup": "start", "recovery": "recover", "deploy": "be deployed", "control": "be reconfigured"}
_WITH_FALLBACK = {
    "cached": "falls back to cached responses",
    "default": "falls back to a default response",
    "degrade": "returns a degraded response",
    "queue": "queues its requests",
    "alternate": "uses its fallback",
}
"""What a caller does, by the kind of its fallback."""
_NOT_FOLLOWED = "Cascading failures weren't analysed, because the system is large."


def impact_of_losing(component: Component, analyses: Analyses, *, followed: bool) -> Impact:
    """Return the impact of losing a component.

    With `followed`, simulate cascading failures. Otherwise report only the flows that need it and the messages that it
    leaves unprocessed.
    """
    if followed:
        return impact_of(analyses, Loss(components=(component,)))
    hits = analyses.single_failures.hits(component)
    flows = tuple(_failing_flow(hit.flow, hit.share) for hit in hits if hit.flow is not None and hit.share)
    consumes = component.consumes if isinstance(component, Caller) else ()
    messages = tuple(unhandled(analyses, consume, consume.topic) for consume in consumes if consume.topic)
    return Impact(
        lost=(component.label,),
        slow=False,
        flows=flows,
        failed=(),
        call=(),
        first=(),
        leave=(),
        notes=(_NOT_FOLLOWED,),
        messages=messages,
        _lost_labels=(("", component.label),),
    )


def _failing_flow(flow: Flow, share: float) -> AffectedFlow:
    """Return the effect on a flow of which this share of the requests fails, without the path to the cause."""
    budget = allowance_of(flow)
    gone = None if budget is None else budget.allowed / share
    state: State = "down" if share >= 1 else "partly down"
    return AffectedFlow(
        flow=flow.label,
        state=state,
        failing=share,
        reduced=0,
        rate=flow.spec.peak,
        path=(),
        reason="",
        budget_used=None,
        budget_gone=gone,
        at_most=share,
    )


def user_symptoms(lost: Impact) -> tuple[str, ...]:
    """Return what users notice of a loss, such as "checkout fails": at first, and once cached data has expired."""
    expired = (flow for stage in lost.timeline if stage.by == "expiry" for flow in stage.flows)
    failing_later = {flow.flow: flow for flow in expired if flow.state in FAILING}
    at_first = (flow for flow in lost.flows if flow.state != "at risk" or flow.flow not in failing_later)
    noticed = [flow for flow in (*at_first, *failing_later.values()) if flow.state in NOTICED]
    if noticed:
        return tuple(dict.fromkeys(f"{flow.flow} {NOTICED[flow.state]}" for flow in noticed))
    return tuple(f"errors for {client.client}" for client in lost.clients)


def impact(component: Component, lost: Impact, analyses: Analyses) -> tuple[RunbookLine, ...]:
    """Return the lines of the section "Impact": the effect of a component's loss on users, callers and messages."""
    flows = {flow.label: flow for system in analyses.systems.values() for flow in system.flows.values()}
    lines = [*_user_lines(lost, flows), *_message_lines(component, lost), *_time_lines(lost)]
    lines += _caller_lines(component, cascades=bool(lost.key_failures))
    if isinstance(component, Job):
        lines.append(RunbookLine("The job's work is delayed until a run succeeds."))
    if _NOT_FOLLOWED in lost.notes:
        lines.append(RunbookLine(f"{_NOT_FOLLOWED} To see them, run archlint impact --down {component.label}."))
    if lines:
        return tuple(dict.fromkeys(lines))
    if not component.system.flows:
        return (RunbookLine("Declare your user flows to see which ones go down", field="flows"),)
    return (RunbookLine("No user flow depends on it to serve requests."),)


def _user_lines(lost: Impact, flows: Mapping[str, Flow]) -> Iterator[RunbookLine]:
    """Yield the effect of a loss on each flow and on clients, and which components fail next."""
    for hit in lost.flows:
        if hit.flow not in flows:  # without flows, `impact` guesses the entries
            continue
        if hit.state in FAILING:
            yield RunbookLine(_failure_text(hit), answers="who")
        elif hit.state in NOTICED:
            reason = f": {hit.reason}" if hit.reason and hit.state != "degraded" else ""
            state = "is at risk" if hit.state == "at risk" else NOTICED[hit.state]
            yield RunbookLine(f"The '{hit.flow}' flow {state}{reason}.", answers="who")
    if lost.clients and not any(flow.failing for flow in lost.flows):
        shares = ", ".join(f"'{client.client}' ({show(client.failing, 'fraction')})" for client in lost.clients)
        yield RunbookLine(f"Clients see errors: {shares}.", answers="who")
    for failed in lost.key_failures:
        yield RunbookLine(f"Cascading failure: {failed.reason}.", answers="who")


def _failure_text(hit: AffectedFlow) -> str:
    """Return a sentence on how much of a flow fails."""
    share = hit.failing_bound
    rate = f" ({show(hit.rate * share, '/s')} at peak)" if hit.rate else ""
    if hit.state == "down":
        return f"The '{hit.flow}' flow fails{rate}."
    more_may_fail = bool(hit.risk)
    bound = "At least" if more_may_fail else "Up to"
    return f"{bound} {show(share, 'fraction')} of '{hit.flow}' requests fail{rate}."


def _time_lines(lost: Impact) -> Iterator[RunbookLine]:
    """Yield the deadlines and when the outage changes by itself, in order, and how long the error budget lasts."""
    timed = [deadline for messages in lost.messages for deadline in timed_deadlines(messages)]
    timed += lost.deadlines
    for stage in lost.timeline:
        if stage.after and stage.by != "person":
            changes = [f"'{flow.flow}' {NOTICED.get(flow.state, 'recovers')}" for flow in stage.flows]
            text = f"After {show(stage.after, 's')}, {listed(stage.events, most=2)}: {listed(changes, most=3)}"
            timed.append((stage.after, text))
    yield from (RunbookLine(f"{text}.", answers="time") for _, text in sorted(timed, key=itemgetter(0)))
    seconds_at_final_rate = {
        hit.flow: hit.budget_lasts for hit in lost.flows if hit.state in FAILING and hit.budget_lasts
    }
    at_worst_rate = [(time, flow) for flow, time in lost.budgets_last.items() if flow in seconds_at_final_rate]
    if at_worst_rate:
        seconds, name = min(at_worst_rate)
        when = "" if seconds == seconds_at_final_rate[name] else " at the worst failure rate"
        yield RunbookLine(f"'{name}' uses up its error budget in {show(seconds, 's')}{when}.", answers="time")


def _message_lines(component: Component, lost: Impact) -> Iterator[RunbookLine]:
    """Yield what happens to messages while a consumer, what it needs, or a broker is down."""
    for messages in lost.messages:
        if messages.waiting:
            count = f" ({show(messages.rate, '/s')} at peak)" if messages.rate else ""
            yield RunbookLine(f"Messages pile up in '{messages.topic}'{count}.")
    if not isinstance(component, Broker):
        return
    for topic in component.topics.values():
        for publish in topic.publishers:
            answers = "who" if publish.spec.on_failure == "drop" else ""
            yield RunbookLine(f"'{publish.publisher.label}' {_without_broker(publish, topic.name)}.", answers=answers)
        for name in dict.fromkeys(consume.consumer.label for consume in topic.consumers):
            yield RunbookLine(f"'{name}' receives no messages from '{topic.name}'.")


def _without_broker(publish: Publish, topic: str) -> str:
    """Return in words what a publisher does with its messages while the broker is down."""
    if publish.is_relayed:
        return f"stores messages for '{topic}' and publishes them later"
    if publish.spec.on_failure == "buffer":
        return f"buffers messages for '{topic}' until the buffer fills up"
    if publish.spec.on_failure == "drop":
        return f"drops messages for '{topic}'"
    return f"gets errors when publishing to '{topic}'"


def _caller_lines(component: Component, *, cascades: bool) -> Iterator[RunbookLine]:
    """Yield how each caller or dependent behaves while the component is down."""
    for edge in component.incoming:
        if edge.kind == "backed_by":
            ttl = stated(edge.source.spec, "ttl")
            until = f", for up to {show(ttl, 's')}" if isinstance(ttl, float | int) else ""
            yield RunbookLine(f"'{edge.source.label}' serves only cached entries{until}.")
        # A dependent that has an alternative, or needs none, can still start.
        if edge.phase == "startup" and needed_to_start(edge) != (component,):
            continue
        if edge.phase in PHASES:
            yield RunbookLine(f"'{edge.source.label}' keeps running, but can't {PHASES[edge.phase]}.")
            continue
        call = edge.item
        if not isinstance(call, Call) or component not in call.targets:  # losing a fallback has no effect
            continue
        caller = call.caller.label
        if call.has_fallback:
            yield RunbookLine(f"'{caller}' {_WITH_FALLBACK[stated(call.spec, 'fallback.use')]}.")
        elif not call.is_required or len(call.targets) > 1:
            effect = "doesn't require it, but other components fail too" if cascades else "keeps working without it"
            yield RunbookLine(f"'{caller}' {effect}.")
        elif call.has_timeout:
            yield RunbookLine(f"Calls from '{caller}' time out after {show(given(call.timeout), 's')}.")
        elif call.timeout is not None:
            # The manifest explicitly disables the timeout.
            yield RunbookLine(f"'{caller}' has no timeout, so its calls may hang forever.")
        else:
            yield RunbookLine(f"'{caller}' declares no timeout, so its calls may hang forever.")
            yield RunbookLine(
                f"Set the timeout that '{caller}' uses", field=f"{caller}.calls[{component.name}].timeout"
            )
