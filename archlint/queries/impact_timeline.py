"""How the flows change during an outage, and what keeps them down."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from itertools import takewhile
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Cascade
from archlint.analysis.cascades.paths import SLIGHT
from archlint.analysis.cascades.workers import Needed
from archlint.analysis.operations.outage_timeline import Event, Moment
from archlint.analysis.replication.recovery import RecoveryTime, failover_time, recovery_time, restore_time
from archlint.analysis.requests.paths import Entry, only_provider
from archlint.analysis.requests.standbys import failover_targets
from archlint.common.phrases import listed, listed_names
from archlint.plugin import show
from archlint.queries.impact_flows import FAILING, QUIET, STATES, AffectedFlow
from archlint.system.elements import Cache, Component, stated

MOST_CAUSES = 10

FlowsByEntry = Mapping[Entry, AffectedFlow]


class Stage(Struct, frozen=True):
    """The flows that change state `after` this many seconds because of `events`. `after` is null if no time is set."""

    by: Literal["now", "automatic", "expiry", "person"]
    after: float | None
    events: tuple[str, ...]
    flows: tuple[AffectedFlow, ...]


class Cause(Struct, frozen=True):
    """A component that keeps flows down. `back_after` is its minimum recovery time in seconds, taken from `field`."""

    component: str
    flows: tuple[str, ...]
    back_after: float | None
    field: str | None


def stages(moments: Sequence[tuple[Moment, FlowsByEntry]]) -> tuple[Stage, ...]:
    """Return the stages of an outage in which flows change, or none if no flow changes after the start."""
    (_, previous_flows) = moments[0]
    later_stages = []
    now = Stage(
        by="now",
        after=0.0,
        events=(),
        flows=tuple(flow for flow in previous_flows.values() if flow.state != "untouched"),
    )
    pending_events: tuple[Event, ...] = ()  # automatic events that only take effect with later ones
    for moment, flows in moments[1:]:
        is_automatic = moment.by == "automatic"
        if changed := tuple(flow for entry, flow in flows.items() if _differs(flow, previous_flows[entry])):
            merged = replace(moment, events=(*pending_events, *moment.events)) if is_automatic else moment
            later_stages.append(Stage(merged.by, merged.after, tuple(_timed_events(merged)), changed))
        elif is_automatic:
            pending_events = moment.events
        previous_flows = flows
    return (now, *later_stages) if later_stages else ()


def _differs(after: AffectedFlow, before: AffectedFlow) -> bool:
    """Return whether a flow's failing share has changed, or users no longer notice the loss."""
    has_recovered = after.state in QUIET and before.state not in (*QUIET, "at risk")
    return has_recovered or abs(after.failing - before.failing) > SLIGHT


def _timed_events(moment: Moment) -> Iterator[str]:
    """Yield a moment's events in words, in order. One that precedes the moment gets a suffix like "(at 30s)"."""
    alike: dict[object, list[Event]] = {}
    for event in sorted(moment.events, key=lambda event: math.inf if event.seconds is None else event.seconds):
        is_cache_expiry = event.kind == "expiry" and isinstance(event.component, Cache)
        key = event.kind, event.seconds, event.automatic, _target_text(event), is_cache_expiry
        alike.setdefault(key, []).append(event)
    for events in alike.values():
        seconds = events[0].seconds
        yield _event_text(events) + (f" (at {show(seconds, 's')})" if seconds and seconds != moment.after else "")


def _event_text(events: Sequence[Event]) -> str:
    """Return the same event of one or more components in words, such as "'db' fails over"."""
    event = events[0]
    name = listed_names((event.component.label for event in events), most=5)
    if event.kind == "expiry":
        subject = f"the entries in {name}" if isinstance(event.component, Cache) else f"the responses cached by {name}"
        return f"{subject} expire"
    if event.kind == "autoscaling":
        return f"autoscaling adds replicas to {name}"
    if event.kind == "removal":
        predicate = {True: "are removed", False: "are manually removed", None: "may be removed"}[event.automatic]
        return f"failed {name} instances {predicate} from rotation"
    if event.automatic is None:
        return f"{name} may fail over{_target_text(event)}"
    if event.automatic:
        return f"{name} {'fail' if events[1:] else 'fails'} over{_target_text(event)}"
    return f"{name} {'are' if events[1:] else 'is'} failed over{_target_text(event)} manually"


def _target_text(event: Event) -> str:
    targets = failover_targets(event.component)
    return f" to '{targets[0].label}'" if targets else ""


def overall_state(
    lasting: AffectedFlow, moments: Sequence[tuple[Moment, AffectedFlow]], in_doubt: Sequence[Event]
) -> AffectedFlow:
    """Return a flow's state over the whole outage, including failures before or after its `lasting` state.

    `lasting` is its state once all automatic recovery is done, and `moments` has its state at each point in time.
    `in_doubt` has the failovers and removals that it needs, but which may not be automatic.
    """
    (start, at_first) = moments[0]
    (_, at_last) = moments[-1]
    failures = ((moment, flow) for moment, flow in moments if flow.state in FAILING)
    moment, first_failure = next(failures, (start, None))
    if first_failure is None:
        is_worse_at_first = STATES.index(at_first.state) < STATES.index(lasting.state)
        if lasting.state in QUIET and is_worse_at_first:
            return replace(at_first, reason=f"at first, {at_first.reason}")
        return lasting
    if lasting.state == "partly down" and at_last.state == "down":
        if all(flow.state == "down" for _, flow in moments):  # cached data expires before anything recovers
            return at_last
        return replace(lasting, reason=f"{lasting.reason}; all requests fail {_time_of_last_state(moments)}")
    if lasting.state in (*FAILING, "at risk"):
        return lasting

    if at_last.state in FAILING and moment is start:
        reason = f"it fails again {_time_of_last_state(moments)}"
        return replace(lasting, state="at risk", path=at_last.path, reason=reason)
    if at_last.state in FAILING:
        time = "at first" if moment.after is None else f"for {show(moment.after, 's')}"
        reason = f"it works {time}, until {listed(list(_timed_events(moment)), most=2)}"
        return replace(lasting, state="at risk", path=first_failure.path, reason=reason)

    if in_doubt:
        name = in_doubt[0].component.label
        reason = f"'{name}' may not fail over automatically"
        if in_doubt[0].kind == "removal":
            reason = f"failed '{name}' instances may stay in rotation"
        return replace(lasting, state="at risk", path=first_failure.path, reason=reason)
    reason = "; then ".join(filter(None, (first_failure.reason, lasting.reason)))
    return replace(lasting, state="interrupted", path=first_failure.path, reason=reason, afterwards=lasting.state)


def _time_of_last_state(moments: Sequence[tuple[Moment, AffectedFlow]]) -> str:
    """Return in words when expired cache entries put a flow in its last state, such as "after 5m"."""
    (_, at_last) = moments[-1]
    *_, (moment, _) = takewhile(lambda pair: pair[1].state == at_last.state, reversed(moments))
    return f"after {show(moment.after, 's')}" if moment.by == "expiry" and moment.after else "once cached data expires"


def causes(analyses: Analyses, end: Cascade, by_entry: FlowsByEntry) -> Iterator[tuple[Component, Cause]]:
    """Yield the lost components that failing flows need and that nothing replaces, with their recovery time."""
    failing = {entry: flow for entry, flow in by_entry.items() if flow.state in FAILING}
    lost = (*end.loss.components, *end.loss.pending, *end.answers.down_with_domains)
    path_ends = {flow.path[-1] for flow in failing.values()}
    # The list is truncated, so put the components at which failure paths end first.
    unreplaced = [part for part in dict.fromkeys(lost) if is_missed(end, part)]
    candidates = sorted(unreplaced, key=lambda part: part.label not in path_ends)[:MOST_CAUSES]

    needed = Needed(analyses.outages.losses.graph, among=set(candidates))
    needs = {}
    for entry in failing:
        networks_in_front = getattr(entry, "through", ())
        needs[entry] = needed.by([entry]).union(networks_in_front)

    for component in candidates:
        flows = [
            flow.flow for entry, flow in failing.items() if component in needs[entry] or component.label in flow.path
        ]
        if flows:
            time = _recovery_time(component, end)
            recovery = (None, None) if time is None else (time.seconds, time.field)
            yield component, Cause(component.label, tuple(flows), *recovery)


def is_missed(end: Cascade, component: Component) -> bool:
    """Return whether the failure of a component reaches its callers or users, or its recovery is still pending."""
    if component in end.loss.pending:
        return True
    if _is_bypassed_to_lost_store(end, component):
        return False
    if end.answers.failing(component) <= SLIGHT:
        return False
    faces_users = not component.incoming or component.entered_by
    if faces_users:
        return True
    return any(edge.fails_requests or end.answers.failing(edge.source) > SLIGHT for edge in component.incoming)


def _is_bypassed_to_lost_store(end: Cascade, cache: Component) -> bool:
    """Return whether all callers would work without the cache if its store were up."""
    store = cache.backed_by if isinstance(cache, Cache) else None
    if store is None or cache.entered_by or not end.answers.is_down(store):
        return False
    return all(only_provider(edge) is store for edge in cache.incoming)


def _recovery_time(component: Component, end: Cascade) -> RecoveryTime | None:
    """Return how long a lost component takes to recover, by failover, restart or restore, or None if unknown."""
    if component in end.loss.pending and stated(component.spec, "failover.automatic") is False:
        return failover_time(component)
    if end.loss.slow:
        return None
    kinds = sorted({domain.kind for domain in end.loss.domains}) or ["instance"]
    times = [time for kind in kinds if (time := recovery_time(component, kind)) is not None]
    if not times and end.loss.domains and (restore := restore_time(component)) is not None:
        return RecoveryTime(restore, "restore", "backup.restore_time", manual=True)
    return max(times, key=lambda time: time.seconds, default=None)
