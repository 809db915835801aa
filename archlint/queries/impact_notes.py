"""The notes below the result of `impact`: temporary effects, assumptions and missing fields."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import places_known
from archlint.analysis.availability.recovery_cycles import needed_to_start
from archlint.analysis.availability.survival import is_own
from archlint.analysis.cascades.cascade import (
    Cascade,
    cascade,
    delays_in,
    hanging_in,
    has_capacity,
    strained,
    unknown_loads,
    uses_in,
)
from archlint.analysis.cascades.contention import Contention
from archlint.analysis.cascades.limits import is_overloaded_at_peak
from archlint.analysis.cascades.loss import instances_left, loses_instances, partly_lost
from archlint.analysis.cascades.occupancy import hold_time
from archlint.analysis.cascades.paths import SLIGHT
from archlint.analysis.cascades.poolers import poolers_used
from archlint.analysis.costs.estimated_capacity import estimated_use
from archlint.analysis.formulas.chances import SAMPLES
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.formulas.utilisation import HEADROOM
from archlint.analysis.load.connections.callers import calls_at, opened_by
from archlint.analysis.load.connections.poolers import server_pools
from archlint.analysis.load.instances import instances_field, states_only_machines
from archlint.analysis.load.rates.offered_load import load_fields
from archlint.analysis.operations.buffers import buffer_of
from archlint.analysis.operations.outage_timeline import Event, Timeline
from archlint.analysis.orchestration import is_called, is_platform
from archlint.analysis.replication.elections import voters_assumption
from archlint.analysis.replication.failover import has_two_failovers, spreads_itself
from archlint.analysis.replication.recovery import WITHIN_REGION
from archlint.analysis.replication.rotation import is_unprobed
from archlint.analysis.requests.standbys import failover_targets
from archlint.analysis.technology import is_proxy
from archlint.analysis.timing.balancers import as_balancer, balancers_before
from archlint.analysis.unhandled_messages import Unhandled
from archlint.analysis.usage.survivors import guests_of
from archlint.analysis.values import Known, Unknown
from archlint.common.phrases import listed_fields, listed_names
from archlint.engine.findings.places import route_of
from archlint.plugin import show
from archlint.queries.assumed_loads import assumes_line
from archlint.queries.impact_overloads import overload_notes, overload_text, reported_overloads
from archlint.queries.recovery.failover import has_own_standby
from archlint.queries.recovery.failover_cost import known_lost_writes
from archlint.system.elements import (
    NONE,
    Cache,
    Call,
    Caller,
    Component,
    Datastore,
    Job,
    Network,
    Service,
    Topic,
    stated,
    works,
)

CONCURRENCY_FIELD = "capacity.concurrency"
_WORKERS_QUESTION = "which components run out of workers"
_SURVIVAL_QUESTION = "what survives"
FEW_WAITING = 256
"""Requests that any proxy holds: nginx has 512 connections by default, and needs two for each."""
_CAPACITY = {
    "service": "capacity.per_replica",
    "datastore": "capacity.reads",
    "cache": "capacity.reads",
    "external": "rate_limit",
}
"""By the kind of a component, the field that declares what it can serve."""


class OutageDoubt(Struct, frozen=True):
    """What is not known of a component, and the field that would tell."""

    doubt: str
    field: str
    question: str = "whether the remaining capacity is enough"


def key_notes(analyses: Analyses, course: Timeline, assumed_loads: Sequence[str]) -> Iterator[str]:
    """Yield the notes that even a short report needs: warnings, deadlines, and what its result rests on."""
    end = course.lasting
    yield from _lost_write_notes(analyses, course)
    yield from _restart_warnings(end)
    yield from _time_limit_notes(analyses, end)
    if names := [component.label for component in _existing_overloads(analyses, end)]:
        yield f"Even without this failure, the peak overloads {listed_names(names, most=3)}. OK only means no worse"
    yield from assumes_line(assumed_loads)
    yield from _replica_count_notes(analyses, course)
    yield from _guest_notes(end)
    yield from _surviving_primary_notes(analyses, course)
    yield from _masked_overload_notes(analyses, course)


def further_notes(analyses: Analyses, course: Timeline, unhandled: Sequence[Unhandled]) -> Iterator[str]:
    """Yield the other notes on an outage, the most useful first: missing fields, backlogs and assumptions."""
    end = course.lasting
    yield from _capacity_notes(analyses, end)
    yield from _missing_field_notes(analyses, end)
    yield from _recovery_notes(course)
    yield from _backlog_notes(unhandled)
    yield from _publisher_notes(end, unhandled)
    yield from _voter_notes(analyses, end)
    yield from _worker_and_pool_notes(end)
    yield from overload_notes(analyses, end)
    yield from _warmup_notes(end)
    yield from _repeated_call_notes(end)
    if end.answers.is_sampled:
        yield f"Percentages are estimated from {SAMPLES:,} sampled requests, because many calls have a `share`"


def _existing_overloads(analyses: Analyses, end: Cascade) -> Iterator[Component]:
    """Yield the working components that are overloaded without the loss, which the flow states leave out."""
    for component in analyses.outages.losses.components:
        if end.answers.is_down(component) or isinstance(component, Topic):
            continue
        if is_overloaded_at_peak(component, analyses.load):
            yield component


def components_under_load(analyses: Analyses, course: Timeline, unhandled: Sequence[Unhandled]) -> Iterator[Component]:
    """Yield the components whose load decides a result: those that fail or are strained, and topics that back up."""
    yield from _existing_overloads(analyses, course.lasting)
    backed_up = {messages.topic for messages in unhandled}
    for end in (moment.end for moment in course.moments):
        busy = (*end.failed, *strained(analyses.outages, end))
        yield from busy
        for service in (component for component in (*busy, *end.answers.touched) if isinstance(component, Service)):
            topics = filter(None, (consume.topic for consume in service.consumes))
            yield from (topic for topic in topics if service in busy or topic.label in backed_up)


def _replica_count_notes(analyses: Analyses, course: Timeline) -> Iterator[str]:
    """Yield a note on the services that fail requests at first, and whose replicas at peak are unknown."""
    at_first = course.moments[0].end
    capacity = analyses.capacity
    failing = (component for component, share in at_first.refused.items() if share > SLIGHT)
    fields = {
        component.label: route_of(component, count.fields[-1])
        for component in failing
        if component not in at_first.loss.components
        and isinstance(count := capacity.instances_at_peak(component), Unknown)
        and capacity.least_at_peak(component) != capacity.most_at_peak(component)
    }
    if fields:
        names = listed_names(fields, most=3)
        yield f"Assumes the worst replica count at peak for {names}. Set {listed_fields(list(fields.values())[:2])}"


def _capacity_notes(analyses: Analyses, end: Cascade) -> Iterator[str]:
    """Yield why an overload fails every request, or else which component the loss leaves with the least room."""
    if any(overload.refused >= 1 for overload in reported_overloads(analyses, end)):
        yield "Without load shedding, an overload fails all requests, because they queue until they time out"
    elif not end.failed and (busier := strained(analyses.outages, end)):
        uses = uses_in(analyses.outages, end)
        # The use of a service that also consumes leaves out its messages.
        whole = (part for part in busier if part in uses and not getattr(part, "consumes", ()))
        working = (part for part in whole if end.answers.failing(part) <= SLIGHT)
        share, name = max(((uses[part].total_share, part.label) for part in working), default=(0.0, ""))
        if exceeds(share, HEADROOM):
            yield f"'{name}' then needs {share:.0%} of its capacity at peak"


def _voter_notes(analyses: Analyses, end: Cascade) -> Iterator[str]:
    """Yield the assumed voters of each cluster that is down although some of its nodes are left."""
    losses = analyses.outages.losses
    loss = end.loss
    candidates = losses.components if loss.domains else dict(loss.instances)
    for cluster in candidates:
        if cluster in end.overloaded or not end.answers.is_down(cluster):
            continue
        assumption = voters_assumption(cluster)
        if not assumption:
            continue
        shares_by_domain = losses.shares(cluster)
        loses_all_nodes = any(share.whole for domain, share in shares_by_domain.items() if domain in loss.domains)
        if not loses_all_nodes:
            yield f"Assumes {assumption}"


def components_in_doubt(analyses: Analyses, end: Cascade) -> dict[Component, OutageDoubt]:
    """Return the components that the loss may overload or stop, where a missing field leaves that open."""
    doubts = dict[Component, OutageDoubt]()
    for call in _waiting_calls(analyses, end):
        if (missing := _missing_for_workers(analyses, call)) is not None:
            doubts[call.caller] = OutageDoubt(
                f"slow calls may tie up every worker of '{call.caller.label}'", missing, _WORKERS_QUESTION
            )
    doubts.update(_survival_doubts(analyses, end))
    doubts.update(_pooler_doubts(analyses, end))
    doubts.update(_balancer_doubts(analyses, end))
    # A possible overload only counts for a component without any of the doubts above.
    doubts = dict(_estimated_overloads(analyses, end)) | doubts
    for component, doubt in _capacity_doubts(analyses, end):
        doubts.setdefault(component, doubt)
    return doubts


def _capacity_doubts(analyses: Analyses, end: Cascade) -> Iterator[tuple[Component, OutageDoubt]]:
    """Yield the components that serve requests under extra strain, but whose load or capacity isn't set."""
    outages = analyses.outages
    with_unknown_load = unknown_loads(outages, end)
    for component in strained(outages, end):
        if is_platform(component) and not is_called(component):  # its guests serve the requests
            continue
        field = None
        if component in with_unknown_load:
            field = load_fields(component)[0]
        elif not has_capacity(component, outages):
            field = _CAPACITY.get(component.kind)
        if field is not None and not (isinstance(component, Service) and analyses.load.only_consumes(component)):
            yield component, OutageDoubt(f"'{component.label}' may be overloaded", route_of(component, field))


def _estimated_overloads(analyses: Analyses, end: Cascade) -> Iterator[tuple[Component, OutageDoubt]]:
    """Yield doubts about stores whose remaining nodes are too few, according to benchmarks."""
    working = (store for store in filter(states_only_machines, end.answers.touched) if not end.answers.is_down(store))
    losing_nodes = [store for store in working if loses_instances(analyses.outages, end.loss, store)]
    if not losing_nodes:
        return
    for store in losing_nodes:
        healthy = estimated_use(store, analyses)
        nodes_left = instances_left(analyses.outages, end.loss, store)
        if healthy is None or nodes_left is None:
            continue
        after_loss = estimated_use(store, analyses, healthy.nodes - nodes_left)
        if after_loss is not None and exceeds(after_loss.busy, max(1.0, healthy.busy)):
            doubt = f"'{store.label}' may be overloaded ({after_loss.busy:.0%} of its estimated capacity)"
            yield store, OutageDoubt(doubt, route_of(store, "capacity.reads"))


def _balancer_doubts(analyses: Analyses, end: Cascade) -> Iterator[tuple[Component, OutageDoubt]]:
    """Yield doubts about balancers in which many requests wait, or that may send requests to a dead instance."""
    outages = analyses.outages
    loss = end.loss
    if loss.slow:
        yield from _proxy_connection_doubts(analyses, end)
        return
    partly_down = [component for component, _, _ in partly_lost(outages, loss)]
    for service in (*dict(loss.instances), *partly_down):
        if not is_unprobed(service):
            continue
        for balancer in balancers_before(service):
            if balancer and not balancer.is_known:
                doubt = f"'{balancer.network.label}' may send requests to a dead instance"
                yield service, OutageDoubt(doubt, route_of(balancer.network, "retries"), "where requests are routed")


def _proxy_connection_doubts(analyses: Analyses, end: Cascade) -> Iterator[tuple[Component, OutageDoubt]]:
    """Yield the proxies and load balancers that have declared nodes and many waiting requests, but no known limit."""
    outages = analyses.outages
    loss = end.loss
    contention = Contention(outages, loss, end.answers, end.refused)
    for network, usage in contention.networks(hanging_in(outages, end), limited=False).items():
        if (
            usage.waiting > FEW_WAITING
            and stated(network.spec, "nodes")
            and (is_proxy(network) or as_balancer(network))
        ):
            doubt = f"slow requests may hold every connection of '{network.label}'"
            yield network, OutageDoubt(doubt, route_of(network, "connections.max"), _WORKERS_QUESTION)


def _pooler_doubts(analyses: Analyses, end: Cascade) -> Iterator[tuple[Component, OutageDoubt]]:
    """Yield the poolers that the failure puts under pressure, where a missing field hides whether they cope."""
    busier = {*strained(analyses.outages, end)}
    slow = end.answers.touched if end.loss.slow else ()
    for pooler in poolers_used((*end.answers.callers, *busier)):
        calls = [call for call in calls_at(pooler) if call.spec.phase == "runtime"]
        waiting = [call for call in calls if any(target in slow for target in call.targets)]
        if loses_instances(analyses.outages, end.loss, pooler) and not spreads_itself(pooler):
            busier_calls = calls  # the remaining nodes get more of every call
        else:
            busier_calls = [call for call in calls if not busier.isdisjoint(call.targets)]
        if not waiting and not busier_calls:
            continue
        if missing := _missing_for_pooler(analyses, pooler, waiting, busier_calls):
            doubt = f"calls may need more connections than '{pooler.label}' has"
            yield pooler, OutageDoubt(doubt, missing, "whether the pooler has enough connections")


def _missing_for_pooler(
    analyses: Analyses, pooler: Component, waiting: list[Call], busier_calls: list[Call]
) -> str | None:
    """Return the field that is needed to tell whether a pooler has enough connections, or None."""
    pools = server_pools(pooler)
    if not pools:
        return route_of(pooler, "connections.max")
    for call in (*waiting, *busier_calls):
        if not isinstance(analyses.load.of_call(call), Known):
            return _missing_for_rate(analyses, call)
        if call in busier_calls and not hold_time((call, call.targets[0])):
            return route_of(call, "pool.hold")
    has_separate_pools = all(len(calls) < len(calls_at(pooler)) for calls, _ in pools)
    if waiting and has_separate_pools and not stated(pooler.spec, "connections.clients"):
        return route_of(pooler, "connections.clients")  # the pools of the databases share only this limit
    return None


def _survival_doubts(analyses: Analyses, end: Cascade) -> Iterator[tuple[Component, OutageDoubt]]:
    """Yield the components that may be lost too, because their zones or node counts aren't set."""
    losses = analyses.outages.losses
    loss = end.loss
    loses_zone_or_region = any(domain.kind in ("zone", "region") for domain in loss.domains)
    yield from _guest_doubts(analyses, end)
    candidates = losses.components if loss.domains else dict(loss.instances)
    for component in candidates:
        is_placed_by_team = is_own(component) and not spreads_itself(component) and component.host is component
        if not is_placed_by_team or end.answers.is_down(component):
            continue
        redundancy = losses.redundancy(component)
        is_hit = not loss.domains or loses_instances(analyses.outages, loss, component)
        if loses_zone_or_region and not places_known(component) and not isinstance(component, Network):
            field = route_of(component, "zones")
            yield component, OutageDoubt(f"'{component.label}' doesn't set `zones`", field, _SURVIVAL_QUESTION)
        elif isinstance(component, Datastore | Cache) and isinstance(redundancy, Unknown) and is_hit:
            field = route_of(component, redundancy.fields[0])
            yield component, OutageDoubt(f"'{component.label}' loses a node", field, _SURVIVAL_QUESTION)
        elif isinstance(redundancy, Unknown) and not loss.domains:
            field = route_of(component, redundancy.fields[0])
            yield component, OutageDoubt(f"'{component.label}' may have no other instance", field, _SURVIVAL_QUESTION)


def _guest_doubts(analyses: Analyses, end: Cascade) -> Iterator[tuple[Component, OutageDoubt]]:
    """Yield the services and datastores with an unknown instance count that run on a host which loses instances."""
    loss = end.loss
    for guest in (guest for host, _ in loss.instances for guest in guests_of(host)):
        if isinstance(guest, Service | Datastore) and not isinstance(analyses.capacity.most_at_peak(guest), Known):
            field = route_of(guest, instances_field(guest))
            yield guest, OutageDoubt(f"'{guest.label}' may lose instances", field, _SURVIVAL_QUESTION)


def _waiting_calls(analyses: Analyses, end: Cascade) -> Iterator[Call]:
    """Yield the calls that hang or wait, if the loss is a slowdown."""
    if end.loss.slow:
        delays = delays_in(analyses.outages, end)
        yield from (call for call, wait in delays.of_call.items() if delays.hangs(call) or max(wait))


def _missing_for_workers(analyses: Analyses, call: Call) -> str | None:
    """Return the field that is needed to tell whether a waiting call exhausts its caller's workers, or None."""
    caller = call.caller
    if stated(caller.spec, CONCURRENCY_FIELD) is None:
        return route_of(caller, CONCURRENCY_FIELD)
    if not isinstance(analyses.capacity.most_at_peak(caller), Known):
        return route_of(caller, "replicas")
    if call not in caller.calls or isinstance(analyses.load.of_call(call), Known):
        return None
    return _missing_for_rate(analyses, call)


def _missing_for_rate(analyses: Analyses, call: Call) -> str:
    """Return the field to set so that the rate of a call is known."""
    # A call's rate follows from its caller's load. If that is known, or the caller is a job, it needs its own `rate`.
    if isinstance(call.caller, Job) or isinstance(analyses.load.requests(call.caller), Known):
        return route_of(call, "rate")
    return route_of(call.caller, "load.peak")


def _lost_write_notes(analyses: Analyses, course: Timeline) -> Iterator[str]:
    """Yield the writes that automatic failovers can lose. The step for a manual failover has its own."""
    for event in course.events:
        if event.kind == "failover" and event.automatic and (lost := known_lost_writes(event.component, analyses)):
            yield f"When '{event.component.label}' fails over, {lost}"


def _surviving_primary_notes(analyses: Analyses, course: Timeline) -> Iterator[str]:
    """Yield the stores that lose only standbys with a zone, which can be milder than losing one node."""
    end = course.lasting
    failovers = {event.component for event in course.events}
    placed = (store for store in end.answers.touched if isinstance(store, Datastore) and store.spec.primary)
    stores = (store for store in placed if store not in failovers)
    working = (store for store in stores if store in end.overloaded or not end.answers.is_down(store))
    spared = [store.label for store in working if loses_instances(analyses.outages, end.loss, store)]
    if spared and end.loss.domains:
        yield f"No failover is needed for {listed_names(spared, most=10)}, because the `primary` is in another zone"


def _masked_overload_notes(analyses: Analyses, course: Timeline) -> Iterator[str]:
    """Yield the overloads during a failover that are only avoided because dead instances swallow requests."""
    loss = course.moments[0].end.loss
    if not loss.in_rotation or not loss.pending:
        return
    reported = {part for moment in course.moments for part in moment.end.overloaded}
    for part, overload in cascade(analyses.outages, replace(loss, in_rotation=False)).overloaded.items():
        if part not in reported:
            yield f"If failed instances leave rotation before the failover ends, {overload_text(overload, loss)}"


def _recovery_notes(course: Timeline) -> Iterator[str]:
    """Yield notes on failovers and removals of instances whose outcome or time is not certain."""
    unprobed = [event.component.label for event in course.events if event.kind == "removal" and not event.automatic]
    if unprobed:
        names = listed_names(unprobed, "or", most=5)
        yield f"No `health_check` is declared that takes a failed {names} instance out of rotation"
    failovers = [event for event in course.events if event.kind == "failover"]
    for event in failovers:
        yield from _failover_notes(event)
    stores = (event.component for event in failovers if not failover_targets(event.component))
    assumed = [store.label for store in stores if not stated(store.spec, "primary")]
    if assumed:
        loses = "lose their primaries" if len(assumed) > 1 else "loses its primary"
        yield f"Assumes the worst case: {listed_names(assumed, most=10)} {loses}"
    loss = course.lasting.loss
    for store in () if loss.slow else loss.components:
        if has_own_standby(store):
            yield f"Assumes that all nodes of '{store.label}' are down. For a failover, use `--down {store.label}:1`"


def _failover_notes(event: Event) -> Iterator[str]:
    """Yield a note if a failover's mode or duration isn't set, or if an automatic one is assumed not to work."""
    part = event.component
    name = f"'{part.label}'"
    if event.automatic is None:
        yield f"To see whether {name} recovers automatically, set `{route_of(part, 'failover.automatic')}`"
    elif not event.automatic and stated(part.spec, "failover.automatic"):
        why = "its controller is down" if works(stated(part.spec, "failover")) else "its last test failed"
        yield f"Assumes {name} doesn't fail over automatically, because {why}"
    elif event.seconds is None and stated(part.spec, "failover") != NONE:
        field = WITHIN_REGION if event.automatic and has_two_failovers(part) else "failover.time"
        yield f"To see how long {name} takes to fail over, set `{route_of(part, field)}`"


def _guest_notes(end: Cascade) -> Iterator[str]:
    """Yield a note that the worst case is assumed for what runs on a host that loses instances."""
    hit = {*end.loss.components, *dict(end.loss.instances)}
    for host, _ in end.loss.instances:
        if not hit.isdisjoint(guests_of(host)):
            yield f"Assumes the worst case: workloads on '{host.label}' lose instances pro rata, and none is moved"


def _warmup_notes(end: Cascade) -> Iterator[str]:
    """Yield how long each cache that loses entries needs to warm up."""
    if end.loss.slow:
        return
    for cache in end.answers.touched:
        if not isinstance(cache, Cache) or not cache.spec.warmup:
            continue
        if end.answers.is_down(cache) or end.refused.get(cache):
            note = f"After it recovers, '{cache.label}' needs {show(cache.spec.warmup, 's')} to warm up"
            if cache.backed_by:
                note += f". Until then, '{cache.backed_by.label}' receives more reads"
            yield note


def _worker_and_pool_notes(end: Cascade) -> Iterator[str]:
    """Yield the assumptions about full pools, and the services that have almost no free workers."""
    for call, pool in end.full_pools.items():
        if pool.is_assumed:
            yield f"Assumes a long wait for a connection. If not, set `{route_of(call, 'pool.acquire_timeout')}`"
    for pooler in dict.fromkeys(pool.server for pool in end.full_servers.values()):
        if pooler is not None and opened_by(pooler) is None and server_pools(pooler):
            yield f"Assumes the default pool size, because `{route_of(pooler, 'connections.max')}` is not set"
    for service, occupancy in end.occupancies.items():
        if occupancy.held and occupancy.slots and HEADROOM < occupancy.needed / occupancy.slots <= 1:
            used = f"{show(occupancy.needed)} of its {show(occupancy.slots, 'workers')}"
            yield f"'{service.label}' uses {used}. Above {show(HEADROOM, 'fraction')}, bursts can exhaust them"


def _time_limit_notes(analyses: Analyses, end: Cascade) -> Iterator[str]:
    """Yield notes on what hides the loss only for a while: publish buffers and read replicas."""
    answers = end.answers
    for failed in answers.touched:
        if answers.failing(failed) < 1:
            continue
        publishers = failed.publishers if isinstance(failed, Topic) else ()
        for publish in publishers:
            if publish.spec.on_failure != "buffer":
                continue
            buffer = buffer_of(publish, analyses.load)
            if isinstance(buffer, Known) and buffer.value.seconds < math.inf and not answers.is_down(publish.publisher):
                yield f"The buffer in '{publish.publisher.label}' fills up after {show(buffer.value.seconds, 's')}"
        for edge in failed.incoming:
            if edge.kind == "replica_of" and not answers.failing(edge.source) and not answers.taking_over(failed):
                yield f"'{edge.source.label}' gets no updates from '{failed.label}', so its data goes stale"


def _backlog_notes(unhandled: Iterable[Unhandled]) -> Iterator[str]:
    """Yield how fast messages pile up for each stopped consumer, and how long it needs to catch up."""
    for messages in unhandled:
        if messages.rate and messages.keeps_up is not None:
            backlog = f"At peak, '{messages.topic}' backs up by {show(60 * messages.rate, 'messages')} per minute"
            pace = f" (limited by '{messages.held_back_by}')" if messages.held_back_by else ""
            if messages.has_no_instances:
                yield f"{backlog}. '{messages.consumer}' has no instances, so it never catches up"
            elif messages.catch_up is None:
                yield f"{backlog}. '{messages.consumer}' can't catch up until the peak is over{pace}"
            else:
                time = show(messages.catch_up, "s")
                catch_up = f"'{messages.consumer}' needs {time} to clear each minute of backlog"
                yield f"{backlog}. After recovery, {catch_up}{pace}"


def _publisher_notes(end: Cascade, unhandled: Iterable[Unhandled]) -> Iterator[str]:
    """Yield a note that a backlog may be smaller than computed, because some of its publishers fail too.

    A manifest doesn't say whether a request publishes before it fails.
    """
    backlogged_topics = {messages.topic for messages in unhandled if messages.rate and messages.waiting}
    failing_publishers = [
        caller.label
        for caller in end.answers.touched
        if isinstance(caller, Caller)
        and any(publish.topic and publish.topic.label in backlogged_topics for publish in caller.publishes)
        and end.answers.failing(caller) > SLIGHT
    ]
    if failing_publishers:
        names = listed_names(failing_publishers, most=3)
        yield f"The backlog is an upper bound, because failures in {names} may stop new messages"


def _repeated_call_notes(end: Cascade) -> Iterator[str]:
    """Yield how many more requests fail if the repeats of one call fail independently, for the worst such call."""
    answers = end.answers
    shares = {}
    for component in answers.touched:
        for call in component.incoming_calls:
            if call.spec.per_request <= 1 or not call.is_hard:
                continue
            # Independence only matters if some requests fail and some don't.
            if not SLIGHT < answers.failing(call.caller) < 1 - SLIGHT:
                continue
            failing = answers.none_of(call.targets)
            if SLIGHT < failing < 1 - SLIGHT:
                shares[call] = 1 - (1 - failing) ** call.spec.per_request
    if shares:
        call = max(shares, key=shares.__getitem__)
        yield (
            f"Assumes that a request's {show(call.spec.per_request, 'calls')} from '{call.caller.label}' to "
            f"'{call.name}' fail together. If they fail independently, {show(shares[call], 'fraction')} of those "
            "requests fail"
        )


def _restart_warnings(end: Cascade) -> Iterator[str]:
    """Yield a warning not to restart a component that needs a lost one to start."""
    is_down = end.answers.is_down
    for lost in filter(is_down, end.answers.touched):
        for edge in lost.incoming:
            providers = needed_to_start(edge)
            cannot_start = bool(providers) and all(map(is_down, providers))
            if cannot_start and not is_down(edge.source):
                dependency = edge.targets[0].label
                yield f"Don't restart or deploy '{edge.source.label}', because it needs '{dependency}' to start"


def _missing_field_notes(analyses: Analyses, end: Cascade) -> Iterator[str]:
    """Yield which fields to set to answer each open question."""
    fields: dict[str, list[str]] = {}
    if end.loss.slow:
        for call in delays_in(analyses.outages, end).unknown:
            fields.setdefault(_WORKERS_QUESTION, []).append(route_of(call, "timeout"))
    for doubt in components_in_doubt(analyses, end).values():
        fields.setdefault(doubt.question, []).append(doubt.field)
    return (f"To see {question}, set {listed_fields(names[:2])}" for question, names in fields.items())
