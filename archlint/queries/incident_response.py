"""What to do about a loss: whom to call, how to contain it, and what not to restart."""

from __future__ import annotations

import math
from collections.abc import Container, Iterable, Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Cascade, Loss, answers_after, overloaded_in
from archlint.analysis.cascades.limits import Use
from archlint.analysis.cascades.workers import Needed
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.connections.poolers import keeps_sessions
from archlint.analysis.primitives.cold_caches import cold_reads
from archlint.analysis.requests.paths import Entry
from archlint.manifest.formatting import rounded_down
from archlint.plugin import show
from archlint.queries.concurrency_advice import concurrency_advice
from archlint.queries.recovery.step import NO_COST, RecoveryStep
from archlint.queries.trials import OverrideTrials
from archlint.system.elements import Call, Component, given
from archlint.system.naming import name_targets

MAX_SHED_SHARE = 0.99
"""Shedding every request would itself be an outage."""


def owners(analyses: Analyses, end: Cascade) -> dict[str, str]:
    """Return the contact of each team to call.

    These are the owners of what is lost, or else of its callers, then those of what fails next.
    """
    lost = [*end.loss.components, *end.answers.down_with_domains]
    lost = [*lost, *end.loss.pending, *dict(end.loss.instances)] or end.failed
    # Try the lost components first. If none has an owner, try their callers.
    for components in (lost, [edge.source for part in lost for edge in part.incoming]):
        if any(map(analyses.ownership.on_call, components)):
            return _contacts(analyses, (*components, *end.failed))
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


def step_text(component: Component, step: RecoveryStep, trials: OverrideTrials | None) -> str:
    """Return a recovery step with its component, its cost and any finding that forbids it."""
    sentences = [f"'{component.label}': {step.do}"]
    if step.cost != NO_COST:
        sentences.append(f"Trade-off: {step.cost}")
    # Only failovers get a warning. Findings that advise against a rollback don't apply once the service is down.
    if step.kind == "failover" and trials is not None:
        sentences += _objections(component, step, trials)
    return ". ".join(sentences)


def _objections(component: Component, step: RecoveryStep, trials: OverrideTrials) -> list[str]:
    """Return a list with the warning from a finding that forbids this step, or an empty list."""
    from archlint.queries.graph import part_of
    from archlint.queries.recovery.objections import FORBIDDEN, objection_to

    name = component.label
    codes, _ = FORBIDDEN[step.kind]
    findings = [finding for finding in trials.findings_of(codes) if part_of(finding, {name}) == name]
    objection = objection_to(step, findings)
    return [] if objection is None else [objection]


def containment_steps(
    analyses: Analyses, end: Cascade, waiting: Cascade, trials: OverrideTrials | None, *, at_risk: bool
) -> Iterator[str]:
    """Yield the actions that end a cascading failure or prevent one.

    `end` is the settled cascade, and `waiting` is the same cascade if every call that may hang does.
    """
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
    yield from _shedding_advice(analyses, end)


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
        step = concurrency_advice(analyses, shortage, loss, trials)
        if step is not None:
            yield step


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
            yield f"reject calls from '{call.caller.label}' to {name_targets(call)} above {most}"


def _shedding_advice(analyses: Analyses, end: Cascade) -> Iterator[str]:
    """Yield how much load to shed at each component that fails by overload, as a share or as a rate."""
    failed = {part: overload.final.use for part, overload in end.overloaded.items() if overload.refused >= 1}
    if not failed:
        return
    excess_shares = {part: math.ceil(100 * (1.0 - use.capacity / use.load)) / 100 for part, use in failed.items()}
    after = _use_after_shedding(analyses, end, excess_shares)
    for component, share in excess_shares.items():
        use = after.get(component, failed[component])
        # Advise a share only if the rest then fits: callers may retry rejected requests.
        fits = share <= MAX_SHED_SHARE and not exceeds(use.load * (1 - share), use.capacity)
        is_load_stable = end.overloaded[component].later is None
        if fits and is_load_stable:
            yield f"shed {show(share, 'fraction')} of {failed[component].kind} to '{component.label}'"
        elif capacity := failed[component].capacity:
            yield f"rate-limit {failed[component].kind} to '{component.label}' at {show(rounded_down(capacity), '/s')}"


def _use_after_shedding(
    analyses: Analyses, end: Cascade, excess_shares: dict[Component, float]
) -> dict[Component, Use]:
    """Simulate each component rejecting its excess share, and return the load and capacity of those overloaded then."""
    already_rejected = {part: share for part, share in end.refused.items() if part not in end.out_of_slots}
    rejected = already_rejected | {part: min(share, MAX_SHED_SHARE) for part, share in excess_shares.items()}
    with_shedding = Cascade(end.loss, rejected, answers_after(analyses.outages, end.loss, rejected))
    return {overload.component: overload.use for overload in overloaded_in(analyses.outages, with_shedding)}


def cold_caches(analyses: Analyses, end: Cascade, affected: Iterable[Entry]) -> Iterator[str]:
    """Yield the working caches of affected flows whose restart would overload their store, with the reads."""
    used = Needed(analyses.outages.losses.graph).by(affected)
    for system in analyses.systems.values():
        for cache in filter(used.__contains__, system.caches.values()):
            reads = None if end.answers.is_down(cache) else cold_reads(cache, analyses.capacity)
            if reads and reads.warm and reads.is_too_much:
                rise = f"from {show(reads.warm, '/s')} to {show(reads.cold, '/s')}"
                yield f"'{cache.label}' (reads on '{reads.store.label}' would rise {rise})"
