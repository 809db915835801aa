"""CQRS: reads from a model that follows the writes."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.requests.graph import RequestGraph
from archlint.analysis.requests.kinds import calls_of_message
from archlint.analysis.requests.slo_scope import window_of
from archlint.analysis.requests.units import request_makes, restriction_of
from archlint.checks.patterns.parts import find_component
from archlint.plugin import (
    ERROR,
    WARNING,
    Call,
    Component,
    Consume,
    Element,
    Evidence,
    Finding,
    Flow,
    Iterator,
    Related,
    System,
    Trait,
    check,
    either,
    given,
    show,
    stated,
)
from archlint.system.sections import Projection


def _has_projections(system: System) -> bool:
    return bool(system.manifest.projections)


@check(
    "PAT050",
    "projection-lag-over-promise",
    severity=ERROR,
    applies=_has_projections,
    mentions=("projections",),
    harm=2,
    when=4,
)
def projection_lag_over_promise(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A read model's lag exceeds its own target or what its readers can tolerate.

    What it finds: a projection whose `lag_p99` is too high.

    - Error: it exceeds the projection's own `max_lag`.
    - Warning: it exceeds a reader's `max_staleness`, or the `max_lag` of the consumer that updates the projection.

    Reads through a cache or service count too. Readers aren't checked if a `fallback` serves them while the projection
    lags.

    Why it matters: users see cancelled orders and old prices, with no error to show that the data is stale.

    At 3 AM: consumer lag is growing. If it grows only at peak, add consumers, up to the partition count. If it grows
    constantly, the consumer is stuck on one event.

    How to fix: speed up the consumer, or relax the lag target. Query the write side for reads that must be fresh.

    When it is wrong: the p99 lag was measured during a rebuild. Exclude rebuilds from the measurement.

    Sources: Microsoft, "CQRS pattern", Azure Architecture Center,
    https://learn.microsoft.com/en-us/azure/architecture/patterns/cqrs.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {}, order-list: {}}
        projections: {list: {from: orders, to: order-list, lag_p99: 8s, max_lag: 5s}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {}, order-list: {}}
        projections: {list: {from: orders, to: order-list, lag_p99: 4s, max_lag: 5s}}
    """
    for projection in Projection.all_in(system):
        lag = projection.spec.lag_p99
        max_lag = projection.spec.max_lag
        if lag is None:
            continue
        if max_lag is not None and lag > max_lag:
            yield _lag_finding(projection, lag, max_lag, projection, "max_lag", "its `max_lag` allows")
            continue

        target = find_component(system, projection.spec.to)
        # Without a limit of its own, the projection has that of the consumer that fills it.
        consumes = _consumes_that_fill(projection) if max_lag is None else ()
        for consume in consumes:
            if consume.spec.max_lag is not None and lag > consume.spec.max_lag:
                yield _lag_finding(
                    projection,
                    lag,
                    consume.spec.max_lag,
                    consume,
                    "max_lag",
                    f"`max_lag` on '{consume.consumer.label}' allows",
                )
                break

        # Readers have limits too, unless they can fall back to another store.
        if target is None or projection.spec.fallback not in (None, "none"):
            continue
        for call in _reads_served_by(target, find_component(system, projection.spec.source)):
            accepted = call.spec.max_staleness
            if accepted is not None and lag > accepted:
                yield _lag_finding(projection, lag, accepted, call, "max_staleness", f"'{call.caller.label}' tolerates")


def _consumes_that_fill(projection: Projection) -> Iterator[Consume]:
    """Yield the consumes of the projection's source topic whose consumer may write to the projection's target."""
    topic = projection.system.topics.get(projection.spec.source or "")
    if topic is None:
        return
    for consume in topic.consumers:
        if any(call.name == projection.spec.to and call.may_write for call in calls_of_message(consume)):
            yield consume


def _reads_served_by(target: Component, source: Component | None) -> Iterator[Call]:
    """Yield the reads of the target, also those through caches and services.

    A service counts if it reads the target for each request, and never reads `source`.
    """
    reached = [target]
    seen = {target, *(call.caller for call in _reads_of(source))}
    # This is a breadth-first search towards the callers, so `reached` grows during the loop.
    for component in reached:
        intermediaries = [edge.source for edge in component.incoming if edge.kind == "backed_by"]
        for call in _reads_of(component):
            yield call
            if call.spec.max_staleness is None and call.follows_request and not restriction_of(call):
                intermediaries.append(call.caller)
        reached.extend(user for user in dict.fromkeys(intermediaries) if user not in seen)
        seen.update(intermediaries)


def _reads_of(target: Component | None) -> Iterator[Call]:
    """Yield the calls that may read the target."""
    return (call for call in (target.incoming_calls if target is not None else ()) if call.may_read)


def _lag_finding(
    projection: Element, lag: float, limit: float, limit_owner: Element, field: str, phrase: str
) -> Finding:
    """Return the finding for a projection that lags more than `limit`, which `field` of `limit_owner` sets."""
    is_own_limit = limit_owner is projection
    return Finding(
        at=projection,
        field="lag_p99",
        severity=ERROR if is_own_limit else WARNING,
        message=f"'{projection.name}' lags by up to {show(lag, 's')}, but {phrase} at most {show(limit, 's')}",
        summary=f"'{projection.name}' lags by {show(lag, 's')} (limit {show(limit, 's')})",
        exposure=lag / limit if limit else None,
        evidence=(Evidence("lag", lag, "s"), Evidence("allowed", limit, "s")),
        formula="lag <= allowed lag",
        remedy=either(
            f"Scale out the consumer that builds '{projection.name}' or shrink its batches, then update `lag_p99`",
            "Read from the source when the data must be fresh",
        ),
        related=(Related(limit_owner, "sets the staleness limit", field),),
        key="" if is_own_limit else limit_owner.name,
    )


@check(
    "PAT051",
    "no-fallback-to-the-write-side",
    severity=WARNING,
    applies=_has_projections,
    mentions=("projections",),
    harm=3,
    when=2,
    traits=(Trait.SPENDS_BUDGET,),
)
def no_fallback_to_the_write_side(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Rebuilding a read model takes down the pages that depend on it.

    What it finds: a projection with no fallback whose `rebuild_time` exceeds the whole error budget of a flow or
    service that reads it. `fallback: none` can be set on the projection or on the reading call. The SLO window defaults
    to 30 days.

    Each call is weighted by its `share`, and calls with a fallback are ignored. A cache in front of the projection
    keeps serving hits until its `ttl` expires.

    Why it matters: a rebuild is the standard way to fix a read model, but here each rebuild costs more than the whole
    error budget.

    At 3 AM: the read model has bad data, and rebuilding it means hours of downtime. Build a second one alongside it,
    and switch over when it is ready.

    How to fix: read from the write side during a rebuild (`fallback`), or build the new model alongside the old one.

    When it is wrong: the old model keeps serving while the new one is built. Declare it as the `fallback`.

    Sources: Microsoft, "CQRS pattern", Azure Architecture Center,
    https://learn.microsoft.com/en-us/azure/architecture/patterns/cqrs.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {pages: {calls: [{to: order-list, access: read}]}}
        datastores: {orders: {}, order-list: {}}
        projections: {list: {from: orders, to: order-list, fallback: none, rebuild_time: 6h}}
        flows: {browse: {entry: pages, slo: {availability: 99.9%, window: 30d}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {pages: {calls: [{to: order-list, access: read}]}}
        datastores: {orders: {}, order-list: {}}
        projections: {list: {from: orders, to: order-list, fallback: none, rebuild_time: 20m}}
        flows: {browse: {entry: pages, slo: {availability: 99.9%, window: 30d}}}
    """
    for projection in Projection.all_in(system):
        rebuild_time = projection.spec.rebuild_time
        target = find_component(system, projection.spec.to)
        if projection.spec.fallback not in (None, "none") or rebuild_time is None or target is None:
            continue
        downtime_of_reads = [
            (call, seconds * float(call.spec.share))
            for call, seconds in _downtimes(target, rebuild_time)
            if "none" in (projection.spec.fallback, stated(call.spec, "fallback.use"))
        ]
        for flow in analyses.promises.of_availability:
            if flow.system is not system:
                continue
            downtime = max(
                (seconds for call, seconds in downtime_of_reads if _flow_needs_call(flow, call)), default=0.0
            )
            slo = analyses.promises.objective(flow)
            availability = stated(slo, "availability")
            window = window_of(flow)
            if availability is None or downtime <= (1 - availability) * window:
                continue
            budget = (1 - availability) * window
            yield Finding(
                at=projection,
                field="fallback",
                message=(
                    f"Rebuilding '{target.label}' takes {show(rebuild_time, 's')}, and reads fail in the meantime "
                    f"(`fallback: none`). The SLO for '{flow.name}' allows only {show(budget, 's')} of "
                    f"downtime per {show(window, 's')} window"
                ),
                summary=f"rebuilding '{target.label}' takes down '{flow.name}'",
                exposure=downtime / budget if budget else None,
                evidence=(Evidence("rebuild", rebuild_time, "s"), Evidence("downtime allowed", budget, "s")),
                formula="rebuild time <= (1 - availability) x window",
                remedy=(
                    "Serve reads from another datastore (such as the source) during a rebuild, and name it in "
                    "`fallback`."
                ),
                related=(Related(flow, "sets the SLO", "slo.availability"),),
            )
            break


def _downtimes(target: Component, rebuild: float) -> Iterator[tuple[Call, float]]:
    """Yield each call that needs the target, with the seconds that it fails at least during a rebuild."""
    yield from ((call, rebuild) for call in _reads_without_fallback(target))
    for edge in target.incoming:
        if edge.kind != "backed_by" or not edge.fails_requests:
            continue
        cache = edge.source
        ttl = stated(cache.spec, "ttl")
        hit_ratio = stated(cache.spec, "hit_ratio")
        # A cache answers its hits until its entries expire.
        cached_for = min(ttl, rebuild) if isinstance(ttl, float) else rebuild
        covered = cached_for * (1.0 if hit_ratio is None else hit_ratio)
        yield from ((call, rebuild - covered) for call in _reads_without_fallback(cache))


def _reads_without_fallback(target: Component) -> Iterator[Call]:
    """Yield the required reads of the target that have no alternative target and no fallback."""
    return (call for call in _reads_of(target) if call.is_required and call.target and not call.has_fallback)


def _flow_needs_call(flow: Flow, call: Call) -> bool:
    """Return whether requests of the flow need the call. They do not if it belongs to other flows or operations."""
    is_declared_flow = flow is flow.system.flows.get(flow.name)
    if not is_declared_flow:  # it stands for all requests to its entry service
        return call.caller in RequestGraph().needed_by([given(flow.entry)])
    if request_makes(call, flow) is False:
        return False
    return call.caller in RequestGraph().needed_by([flow])
