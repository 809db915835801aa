"""Follows a repeated request or run, through services and queues, to the writes that it makes again."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from msgspec.structs import replace

from archlint.analysis.duplicates.causes import Handover, ResentRequest, Restart, Timer
from archlint.analysis.duplicates.harm import Harm, harm_of_call
from archlint.analysis.duplicates.resending import restart_of
from archlint.analysis.duplicates.timers import timer_in_deploys, timer_in_each_instance
from archlint.analysis.memo import first_system_of, once
from archlint.analysis.primitives.effects import commits_with_write, effects_of
from archlint.analysis.primitives.guards import guards_of, verdict_of_guards, verdict_of_stated_guards
from archlint.analysis.primitives.idempotency import skips_resent_messages, unsafe_write_behind
from archlint.analysis.primitives.message_ids import is_deduplicated, is_given_by_broker, verdict_of_publish
from archlint.analysis.primitives.repeats import consumes_behind, receivers_of, relays_repeats, workers_behind
from archlint.analysis.protections.duplicates import GUARD, GUARD_IS_NOT_STATED
from archlint.analysis.protections.model import Protection, Shortfall
from archlint.analysis.requests.links import Link, link_of, links_from
from archlint.analysis.requests.units import Step, Unit, may_make, starts_of, units_of
from archlint.analysis.timing.retry_policy import AMBIGUOUS
from archlint.system.elements import (
    NONE,
    Call,
    Caller,
    Component,
    Consume,
    Flow,
    Job,
    Network,
    Publish,
    Service,
    System,
    Topic,
    present,
    stated,
)

_End = Call | Consume | Publish


def resent_requests(edge: _End) -> list[ResentRequest]:
    """Return a cause for each flow whose repeated request gets to this write, consumer or deduplicated publish."""
    return _requests_by_edge(first_system_of(edge.system)).get(edge, [])


@once
def _requests_by_edge(first_system: System) -> dict[_End, list[ResentRequest]]:
    """Return the repeated requests of all systems of the run, by the writes and consumers that they get to.

    `first_system` is only the key under which the result is cached.
    """
    requests: dict[_End, list[ResentRequest]] = {}
    for system in first_system.workspace.values():
        for flow in filter(_is_resent, system.flows.values()):
            resent = ResentRequest(flow, publisher=flow if isinstance(flow.entry, Topic) else None)
            for edge, request in _arrivals(resent, starts_of([flow]), system):
                requests.setdefault(edge, []).append(request)
    return requests


def _is_resent(flow: Flow) -> bool:
    """Return whether the flow's sender retries after a failure in which the request may have been processed."""
    policy = present(flow.spec.retries)
    if policy is None:
        return False
    layers = (policy, *(policy.layers or ()))
    return any(layer.attempts != 1 and not AMBIGUOUS.isdisjoint(layer.on or ("any",)) for layer in layers)


def repeated_runs(edge: _End) -> list[Timer | Restart]:
    """Return each timer or restart of another component that repeats this write, message or deduplicated publish."""
    return _runs_by_edge(first_system_of(edge.system)).get(edge, [])


@once
def _runs_by_edge(first_system: System) -> dict[_End, list[Timer | Restart]]:
    """Return the repeated runs of all systems, by the writes and consumers that they get to."""
    runs: dict[_End, list[Timer | Restart]] = {}
    for system in first_system.workspace.values():
        sends: list[Call | Publish] = [call for call in system.calls if call.spec.every is not None]
        for job in system.jobs.values():
            sends += (*job.calls, *job.publishes)
        for send in dict.fromkeys(sends):
            for run in _repeats_of(send):
                for edge, handover in _arrivals_of_run(send):
                    runs.setdefault(edge, []).append(replace(run, handover=handover))
    return runs


def _hands_over(send: Call | Publish) -> bool:
    """Return whether the send passes work on, and is neither protected nor reported as harmful itself."""
    if isinstance(send, Publish):
        return True
    if send.spec.idempotency is not None or send.spec.duplicates is not None or not send.may_write:
        return False
    if not workers_behind(send) and not any(consumes_behind(send)):
        return False
    return unsafe_write_behind(send) is None and harm_of_call(send) not in (Harm.HARMFUL, Harm.HARMLESS)


def _repeats_of(send: Call | Publish) -> Iterator[Timer | Restart]:
    if timer := timer_in_each_instance(send) or timer_in_deploys(send):
        yield timer
    if isinstance(send.owner, Job) and (restart := restart_of(send.owner)):
        yield restart


@once
def _arrivals_of_run(send: Call | Publish) -> list[tuple[_End, Handover]]:
    if not _hands_over(send):
        return []
    runner = send.owner
    unit = Unit(runner) if isinstance(runner, Job) else Unit(runner, "timer")
    starts = [(flow, unit) for flow in (None, *runner.entered_by)]
    arrivals = _arrivals(Handover(send), starts, send.system)
    # The run's own call has its own causes.
    return [(edge, handover) for edge, handover in arrivals if edge is not send or isinstance(send, Publish)]


def _arrivals[Repeat: (ResentRequest, Handover)](
    repeat: Repeat, starts: Sequence[tuple[Flow | None, Unit]], system: System
) -> Iterable[tuple[_End, Repeat]]:
    """Trace a repeated request or run from its first units, and return each place where the duplicate arrives.

    These are the consumers, the deduplicated publishes, and the calls whose targets do more than pass it on.
    """
    requests = {unit: repeat for _, unit in starts}
    arrivals: dict[_End, Repeat] = {}

    def repeats_behind(step: Step) -> bool:
        """Note where the request ends on this step, and return whether the next unit does its work again."""
        item = step.item
        link = step.link
        if link is None or step.kind != "link":
            return False
        is_first_step = step.source == starts[0][1]
        if isinstance(repeat, Handover) and is_first_step and item is not repeat.send:
            return False
        request = _unguarded(step, link, requests[step.source])
        if request is None:
            return False
        if isinstance(item, Publish) and _drops_duplicate(item, request.publisher is not None):
            arrivals.setdefault(item, request)
            return False
        if isinstance(item, Consume) or (isinstance(item, Call) and not _is_passed_on(item)):
            arrivals.setdefault(item, request)
        # Where a run's own call declares nothing, the writes behind it show the harm.
        is_handover = isinstance(repeat, Handover) and is_first_step
        if not is_handover and not _continues_behind(link):
            return False
        # From a topic on, the duplicate is a new message, so remember who published it.
        makes_message = isinstance(step.end.component, Topic) and link.kind != "subscription"
        requests.setdefault(step.end, replace(request, publisher=link.source) if makes_message else request)
        return True

    # The walk only runs for the side effects of `repeats_behind`.
    for _ in units_of(system).walk(starts, repeats_behind):
        pass
    return arrivals.items()


def _drops_duplicate(publish: Publish, is_new_message: bool) -> bool:
    """Return whether the broker drops the repeated publish. An ID copied from a new message is new too."""
    has_new_id = is_new_message and is_given_by_broker(stated(publish.spec, "idempotency.key") or "")
    return is_deduplicated(publish) and not has_new_id


def _unguarded[Repeat: (ResentRequest, Handover)](step: Step, link: Link, request: Repeat) -> Repeat | None:
    """Return the repeated request after this step, or None if it writes nothing there or a guard stops it.

    If a guard exists but falls short, the returned request records why.
    """
    send = link.item
    if isinstance(send, Consume) or relays_repeats(link):
        return request
    if send is None or not isinstance(link.source, Caller):
        return None
    if isinstance(send, Call) and not send.may_write:
        return None
    flow = request.flow if isinstance(request, ResentRequest) else None
    if flow is not None and isinstance(send, Call) and _writes_only_for_other_flows(send, flow):
        return None
    if isinstance(request, Handover) and send is request.send and not _is_in_outbox(send):
        verdict = verdict_of_stated_guards(send)  # as for a write that the run makes itself
    else:
        guards = [guard for guard in guards_of(link.source) if may_make(guard, flow, step.source.consume)]
        verdict = _verdict_of_send(send, guards, flow)
    if isinstance(verdict, Protection):
        return None
    return request if verdict is None else replace(request, shortfall=verdict)


def _writes_only_for_other_flows(call: Call, flow: Flow) -> bool:
    """Return whether the call only passes requests on to writes and publishes that the flow never makes."""
    waiting = [call]
    seen = {call}
    has_other_write = False
    while waiting:
        sends = _sends_behind(waiting.pop())
        if not sends:
            return False  # the write ends here
        for send in sends:
            if not may_make(send, flow, None):
                has_other_write = True
            elif isinstance(send, Publish):
                return False
            elif send not in seen:
                seen.add(send)
                waiting.append(send)
    return has_other_write


def _sends_behind(call: Call) -> list[Call | Publish]:
    """Return the possible writes and the publishes of the call's receivers; none if any of them may keep the write."""
    sends: list[Call | Publish] = []
    for receiver in receivers_of(call):
        if isinstance(receiver, Network) and _only_passes_writes_on(receiver):
            continue
        if not isinstance(receiver, Service) or not _keeps_no_state(receiver):
            return []
        if not effects_of(receiver) and not receiver.publishes:
            return []
        sends += (*effects_of(receiver), *receiver.publishes)
    return sends


def _is_in_outbox(send: Call | Publish) -> bool:
    return isinstance(send, Publish) and commits_with_write(send)


def _verdict_of_send(send: Call | Publish, guards: list[Call], flow: Flow | None) -> Protection | Shortfall | None:
    """Return the guard that stops a retried request from repeating this send, why it doesn't, or None.

    A guard is an earlier write with a key, which detects the duplicate before the send is made.
    """
    verdict = verdict_of_guards(send, guards, flow)
    has_probable_guard = isinstance(verdict, Shortfall) and verdict.gap is GUARD_IS_NOT_STATED
    # Without `idempotency: none`, a probable guard is trusted here, and leads to a question instead of a finding.
    if has_probable_guard and not (isinstance(send, Call) and send.spec.idempotency == NONE):
        return GUARD
    if isinstance(send, Publish) and verdict is not GUARD:
        publish_verdict = verdict_of_publish(send)
        if isinstance(publish_verdict, Shortfall):
            return publish_verdict
    return verdict


def _continues_behind(link: Link) -> bool:
    """Return whether to keep tracing a repeated request past this link, instead of ending the trace there."""
    item = link.item
    if isinstance(item, Consume):
        return not skips_resent_messages(item)
    if not isinstance(item, Call) or _is_passed_on(item):
        return True
    # A call that declares nothing, to stateless services, gets no finding unless it is known to do harm.
    if item.access is not None or item.spec.idempotency is not None:
        return False
    if not all(map(_keeps_no_state, link.targets)):
        return False
    return unsafe_write_behind(item) is None and harm_of_call(item) is not Harm.HARMFUL


def _is_passed_on(call: Call) -> bool:
    """Return whether the call declares no `idempotency`, and all its targets only pass writes on."""
    return call.spec.idempotency is None and all(map(_only_passes_writes_on, link_of(call).targets))


@once
def _only_passes_writes_on(target: Component) -> bool:
    """Return whether the target is a topic with readers, or writes or publishes and is not known to keep state."""
    if isinstance(target, Topic | Network):
        return any(link.kind == "consume" or relays_repeats(link) for link in links_from(target))
    if not isinstance(target, Caller) or not _keeps_no_state(target):
        return False
    return bool(target.publishes) or any(call.writes for call in target.calls)


def _keeps_no_state(target: Component) -> bool:
    """Return whether the target is a service or job that isn't `stateful` and doesn't set `duplicates`."""
    if not isinstance(target, Service | Job):
        return False
    return stated(target.spec, "duplicates") is None and not stated(target.spec, "stateful")
