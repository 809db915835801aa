"""What to do about a loss: whom to call, how to contain it, and what not to restart."""

from __future__ import annotations

import math
from collections.abc import Container, Iterable, Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Cascade, Loss, answers_after, cascade, overloaded_in
from archlint.analysis.cascades.limits import Use
from archlint.analysis.cascades.loss import instances_left, loses_instances, use_after
from archlint.analysis.cascades.overloads import Overloaded, last_amounts
from archlint.analysis.cascades.paths import SLIGHT
from archlint.analysis.cascades.workers import Needed
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.connections.poolers import keeps_sessions
from archlint.analysis.load.overload.mitigations import fails_on_timeout
from archlint.analysis.primitives.cold_caches import cold_reads
from archlint.analysis.requests.paths import Entry, passed_by
from archlint.analysis.requests.units import restriction_of
from archlint.common.phrases import listed, listed_names
from archlint.manifest.formatting import rounded_down
from archlint.plugin import show
from archlint.queries.concurrency_advice import concurrency_advice
from archlint.queries.impact_overloads import reported_overloads
from archlint.queries.impact_steps import Action
from archlint.queries.ranking import entries
from archlint.queries.trials import OverrideTrials
from archlint.system.elements import Call, Component, Flow, Service, given
from archlint.system.naming import name_targets
lazy from archlint.analysis.usage.node_pools import most_nodes, rooms_of

MAX_SHED_SHARE = 0.99
"""Shedding every request would itself be an outage."""


def owners(analyses: Analyses, end: Cascade, recovering: list[Component]) -> dict[str, str]:
    """Return the contact of each team to call.

    These are the owners of what is lost, or else of its callers, then those of what fails next or is `recovering`.
    """
    lost = [*end.loss.components, *end.answers.down_with_domains]
    lost = [*lost, *end.loss.pending, *dict(end.loss.instances)] or end.failed or recovering
    # Try the lost components first. If none has an owner, try their callers.
    for components in (lost, [edge.source for part in lost for edge in part.incoming]):
        if any(map(analyses.ownership.on_call, components)):
            return _contacts(analyses, (*components, *end.failed, *recovering))
    return {}


def _contacts(analyses: Analyses, components: Iterable[Component]) -> dict[str, str]:
    contacts: dict[str, str] = {}
    for component in components:
        team = analyses.ownership.on_call(component)
        if team is not None and not contacts.get(team):
            contacts[team] = contact_of(component, team)
    return contacts


def contact_of(component: Component, owner: str | None) -> str:
    """Return how to reach the owning team, and whether it is not on call at night, or ""."""
    team = component.system.teams.get(owner or "")
    if team is None:
        return ""
    parts = [team.spec.contact]
    if team.spec.on_call is False:
        parts.append("not on call at night")
    return "; ".join(filter(None, parts))


def containment_steps(
    analyses: Analyses,
    end: Cascade,
    waiting: Cascade,
    trials: OverrideTrials | None,
    too_small: list[Component],
    *,
    at_risk: bool,
) -> Iterator[Action]:
    """Yield the actions that end a cascading failure or prevent one.

    `end` is the settled cascade, and `waiting` is the same cascade if every call that may hang does. The
    components in `too_small` still serve, but are short of a resource.
    """
    yield from map(Action, _waiting_advice(analyses, end, waiting, trials, at_risk=at_risk))
    yield from _overload_advice(analyses, end, too_small)


def _waiting_advice(
    analyses: Analyses, end: Cascade, waiting: Cascade, trials: OverrideTrials | None, *, at_risk: bool
) -> Iterator[str]:
    """Yield how to keep waiting calls from using up workers and connections."""
    # Calls to healthy targets that get no connection, because stalled calls fill their pooler.
    starved = {call: pool for call, pool in waiting.full_servers.items() if not waiting.answers.none_of(call.targets)}
    if waiting.loss.slow:
        for server in dict.fromkeys(pool.server for pool in starved.values()):
            yield f"use a smaller pool for the stalled calls, so they hold fewer connections to '{given(server).label}'"
    if waiting.loss.slow and (end.out_of_slots or at_risk):
        yield from _worker_advice(analyses, waiting, end.loss, starved, trials)
    for ejection in end.ejected.values():
        limit = show(ejection.balancer.timeout, "s")
        network = ejection.balancer.network.label
        yield f"time out calls from '{ejection.component.label}' within {limit}, or disable ejection on '{network}'"
    if not end.loss.slow:
        yield from dict.fromkeys(_pool_advice(end))


def _worker_advice(
    analyses: Analyses, waiting: Cascade, loss: Loss, starved: Container[Call], trials: OverrideTrials | None
) -> Iterator[str]:
    """Yield advice for each service whose workers all wait for just one of its own calls.

    The `starved` calls are skipped, because they only wait for a pooler that other calls have filled.
    """
    for shortage in waiting.out_of_slots.values():
        if len(shortage.calls) != 1:
            continue
        (call,) = shortage.calls
        if call in starved or call not in getattr(shortage.component, "calls", ()):
            continue
        if _is_needed_for_every_message(call, analyses):
            continue  # free workers would only use up the deliveries of more messages
        step = concurrency_advice(analyses, shortage, loss, trials)
        if step is not None:
            yield step


def _is_needed_for_every_message(call: Call, analyses: Analyses) -> bool:
    """Return whether the caller only consumes messages, and can't process any of them without the call."""
    is_consumer = isinstance(call.caller, Service) and analyses.load.only_consumes(call.caller)
    return is_consumer and fails_on_timeout(call) and call.share() == 1 and not restriction_of(call)


def _pool_advice(end: Cascade) -> Iterator[str]:
    """Yield the connection limit or the rate limit that relieves each full pool."""
    # A larger pool would pass the load on to a store that may not tolerate it.
    for call, pool in end.full_pools.items():
        server = pool.server
        if server is not None and pool.size and (not pool.wait or keeps_sessions(server)):
            # Idle connections count towards this limit, so a lower rate wouldn't free any.
            most = show(pool.size, "connections")
            yield f"limit the client pools that connect to '{server.label}' to {most} in total"
        elif max_rate := pool.rate * pool.size / pool.demand:
            most = show(rounded_down(max_rate), "/s")
            verb = "throttle" if call.caller.consumes and not call.caller.incoming_calls else "reject"
            yield f"{verb} calls from '{call.caller.label}' to {name_targets(call)} above {most}"


def _consumers_of_overloaded(analyses: Analyses, end: Cascade) -> dict[Service, set[Component]]:
    """Return each running service whose messages fail at overloaded components, with those components."""
    collapsed = {part for part, overload in end.overloaded.items() if overload.refused >= 1}
    needed = Needed(analyses.outages.losses.graph, among=collapsed)
    running = (part for part in end.answers.touched if isinstance(part, Service) and not end.answers.is_down(part))
    consumers = (service for service in running if any(map(end.answers.failing_messages, service.consumes)))
    return {consumer: targets for consumer in consumers if (targets := needed.by([consumer]))}


def _overload_advice(analyses: Analyses, end: Cascade, too_small: list[Component]) -> Iterator[Action]:
    """Yield how to end the overloads: slow down consumers, whose messages can wait, restore capacity, shed requests."""
    consumers = _consumers_of_overloaded(analyses, end)
    targets = set[Component]().union(*consumers.values())
    if consumers:
        workers = [consumer for consumer in consumers if analyses.load.only_consumes(consumer)]
        end = cascade(analyses.outages, replace(end.loss, components=(*end.loss.components, *workers)))
        verb = "throttle or pause" if targets.isdisjoint(end.overloaded) else "pause"
        # A service that also serves requests must keep running.
        names = [f"'{part.label}'" if part in workers else f"the consumers in '{part.label}'" for part in consumers]
        overloaded = listed_names(sorted(part.label for part in targets))
        yield Action(f"{verb} {listed(names, most=5)} to take load off {overloaded}")
    for part, overload in end.overloaded.items():
        use = overload.final.use
        if use.limit is not None and use.limit.is_provisioned:
            yield Action(f"raise `{use.field}` of '{part.label}' to allow {show(use.load, '/s')} of {use.kind}")
    services = (part for part in (*end.overloaded, *too_small) if isinstance(part, Service) and part not in consumers)
    smaller = dict.fromkeys(service for service in services if loses_instances(analyses.outages, end.loss, service))
    if smaller:
        places = sorted(domain.quoted_label for domain in end.loss.domains)
        where = f" outside {listed(places)}" if places else ""
        step = f"replace the lost instances of {listed_names((part.label for part in smaller), most=5)}{where}"
        yield Action(". ".join((step, *_room_advice(analyses, end.loss, smaller))))
    yield from (Action(limit, kind="limit") for limit in _shedding_advice(analyses, end, {*smaller, *targets}))


def _room_advice(analyses: Analyses, loss: Loss, services: Iterable[Service]) -> Iterator[str]:
    """Yield advice for each host of the services whose remaining nodes can't hold all of its workloads."""
    edges = (edge for service in services for edge in service.outgoing if edge.kind == "runs_on")
    for host in dict.fromkeys(host for edge in edges for host in edge.targets):
        left = instances_left(analyses.outages, loss, host) if most_nodes(host) else None
        needed = max((room.nodes_needed or 0 for room in rooms_of(host, analyses.capacity)), default=0)
        if left is not None and needed > left:
            yield f"First add nodes to '{host.label}': its workloads need at least {needed}, and it has {left} left"


def _entrance_text(flows: list[Flow], overloaded: Component) -> str:
    """Return where the requests of these flows enter the system, or "" if that is the overloaded component."""
    entrances = ((*flow.through, given(flow.entry))[0] for flow in flows)
    places = dict.fromkeys(entrance.label for entrance in entrances if entrance is not overloaded)
    if not places:
        return ""
    return f", by limiting {listed_names((flow.label for flow in flows), most=3)} at {listed_names(places, most=3)}"


def _optional_callers(component: Component, end: Cascade) -> list[str]:
    """Return the running services that load the component but can do without it."""
    callers = (call.caller for call in component.incoming_calls if not call.spec.required)
    # An overloaded service responds too late, but still makes its calls.
    running = (caller for caller in callers if caller in end.overloaded or not end.answers.is_down(caller))
    return list(dict.fromkeys(caller.label for caller in running))


def _flows_to_limit(
    analyses: Analyses, end: Cascade, failed: dict[Component, Use]
) -> Iterator[tuple[Component, list[Entry], list[Entry]]]:
    """Yield (component, its failing flows, those of them to limit for it), the tightest component first.

    A flow is only limited for its tightest component, which is enough for the others too.
    """
    outages = analyses.outages
    amounts = last_amounts(outages, end.answers, end.refused, end.overloaded)
    shares = {part: (use_after(outages, end.loss, part, amounts) or use).share for part, use in failed.items()}
    without_overloads = cascade(outages, end.loss, follow=False).answers
    needed = Needed(outages.losses.graph, among=failed)
    needs = {entry: needed.by([entry]) for entry in entries(analyses) if end.answers.failing(entry) > SLIGHT}
    limited: set[Entry] = set()
    for component in sorted(failed, key=lambda part: -shares[part]):
        senders = [entry for entry in needs if component in needs[entry]]
        unlimited = [entry for entry in senders if entry not in limited]
        # If only retries overload it and its flows fail anyway, no limit helps.
        may_succeed = any(without_overloads.failing(entry) < 1 - SLIGHT for entry in senders)
        can_help = exceeds(shares[component], 1.0) or may_succeed
        # Limiting the flows that need a component doesn't limit the optional calls to it.
        has_optional_calls = bool(_optional_callers(component, end))
        if not senders or ((unlimited or has_optional_calls) and can_help):
            limited.update(() if has_optional_calls else unlimited)
            yield component, senders, unlimited


def _shedding_advice(analyses: Analyses, end: Cascade, relieved: Container[Component]) -> Iterator[str]:
    """Yield how much load to shed at the components that fail by overload, as a share or as a rate.

    Those `relieved` by an earlier step are skipped, unless requests fail there.
    """
    collapsed = (overload for overload in reported_overloads(analyses, end) if overload.refused >= 1)
    failed = {overload.component: _use_to_relieve(overload) for overload in collapsed}
    if not failed:
        return
    excess_shares = {part: math.ceil(100 * (1.0 - use.capacity / use.load)) / 100 for part, use in failed.items()}
    after = _use_after_shedding(analyses, end, excess_shares)
    for component, senders, to_limit in _flows_to_limit(analyses, end, failed):
        if component in relieved and not senders:
            continue
        share = excess_shares[component]
        use = after.get(component, failed[component])
        # Advise a share only if the rest then fits: callers may retry rejected requests.
        fits = share <= MAX_SHED_SHARE and not exceeds(use.load * (1 - share), use.capacity)
        is_load_stable = end.overloaded[component].later is None and to_limit == senders
        load = f"{failed[component].kind} to '{component.label}'"
        where = _entrance_text([sender for sender in to_limit if isinstance(sender, Flow)], component)
        if senders and (optional := _optional_callers(component, end)):
            where = f", starting with the optional calls from {listed_names(optional, most=3)}"
        if fits and is_load_stable:
            yield f"shed {show(share, 'fraction')} of {load}{where}"
        elif capacity := failed[component].capacity:
            yield f"rate-limit {load} at {show(rounded_down(capacity), '/s')}{where}"


def _use_to_relieve(overload: Overloaded) -> Use:
    """Return the final overload, or the first if it has less capacity: other load returns once its senders recover."""
    first = overload.use
    last = overload.final.use
    if not last.capacity and overload.final.includes_retries:  # they take all of it, but end with the overload
        return first
    return first if first.field == last.field and exceeds(last.capacity, first.capacity) else last


def _use_after_shedding(
    analyses: Analyses, end: Cascade, excess_shares: dict[Component, float]
) -> dict[Component, Use]:
    """Simulate each component rejecting its excess share, and return the load and capacity of those overloaded then."""
    already_rejected = {part: share for part, share in end.refused.items() if part not in end.out_of_slots}
    rejected = already_rejected | {part: min(share, MAX_SHED_SHARE) for part, share in excess_shares.items()}
    with_shedding = Cascade(end.loss, rejected, answers_after(analyses.outages, end.loss, rejected))
    return {overload.component: overload.use for overload in overloaded_in(analyses.outages, with_shedding)}


def cold_caches(analyses: Analyses, end: Cascade, affected: Iterable[Entry]) -> Iterator[str]:
    """Yield the caches in the outage that still serve affected flows and whose store can't replace them, and why."""
    lost = {*end.loss.components, *end.answers.down_with_domains}
    arriving = (entry for entry in affected if not isinstance(entry, Flow) or lost.isdisjoint(passed_by(entry)))
    used = Needed(analyses.outages.losses.graph).by(arriving)
    for system in analyses.systems.values():
        for cache in filter(used.__contains__, system.caches.values()):
            readers = {call.caller for call in cache.incoming_calls}
            is_idle = end.answers.is_down(cache) or (readers and readers <= lost)
            reads = None if is_idle else cold_reads(cache, analyses.capacity)
            if not reads or not reads.warm or not reads.is_too_much:
                continue
            if reads.store in (*lost, *end.loss.pending):
                yield f"'{cache.label}' (it can't refill while '{reads.store.label}' is down)"
            elif _is_involved(analyses, end, cache) or _is_involved(analyses, end, reads.store):
                rise = f"from {show(reads.warm, '/s')} to {show(reads.cold, '/s')}"
                yield f"'{cache.label}' (reads on '{reads.store.label}' would rise {rise})"


def _is_involved(analyses: Analyses, end: Cascade, component: Component) -> bool:
    """Return whether the outage makes the component fail requests, or takes any of its instances."""
    return end.answers.failing(component) > SLIGHT or loses_instances(analyses.outages, end.loss, component)
