"""Describes the edges on request paths: who can serve an edge, which flows take it, and with what share."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence

from msgspec import Struct

from archlint.analysis.memo import once
from archlint.analysis.requests.covers import (
    AT_ONCE,
    Cover,
    Outage,
    cover_of_bypass,
    covers_of,
    falls_short,
    miss_share,
    runs_nothing,
    served_share,
)
from archlint.analysis.requests.optional_caches import falls_back_to_store
from archlint.analysis.requests.units import request_makes
from archlint.system.elements import (
    Cache,
    Call,
    Client,
    Component,
    Dependency,
    DependsOn,
    Flow,
    Job,
    Network,
    Send,
    Service,
    System,
)
lazy from archlint.manifest.models.common import StandInSpec

type Entry = Flow | Component
"""A flow, or a component where requests enter a system that has no SLO."""


class Reliance(Struct, frozen=True):
    """What an edge needs in spite of its protections: one of the `providers`, for a `share` of its requests."""

    providers: tuple[Component, ...]
    share: float = 1.0


def entries_of_draft(system: System) -> Iterator[Component]:
    """Yield the components at which requests probably enter, for a system that declares no flows.

    These are the services and networks that clients call, and the services that only jobs call, or nothing at all.
    """
    for component in system.components.values():
        callers = [edge.source for edge in component.incoming if _is_request_call(edge)]
        if isinstance(component, Service):
            if any(isinstance(caller, Client) for caller in callers) or all(
                isinstance(caller, Job) for caller in callers
            ):
                yield component
        elif isinstance(component, Network) and any(isinstance(caller, Client) for caller in callers):
            yield component


def _is_request_call(edge: Dependency) -> bool:
    """Return whether the edge is a call or dependency at runtime that no timer causes."""
    return edge.kind in ("call", "depends_on") and edge.phase == "runtime" and not edge.is_timer


def alternatives(edge: Dependency, *, with_timers: bool = False) -> tuple[Component, ...]:
    """Return the components of which one must serve the edge; none if it is optional or no request causes it."""
    if edge.phase != "runtime" or (edge.is_timer and not with_timers):
        return ()
    if edge.hard:
        return edge.targets if _is_single_plain_target(edge.targets) else providers(edge, fallbacks=())
    return _reliance_at_outage_start(edge).providers


@once
def _reliance_at_outage_start(edge: Dependency) -> Reliance:
    """Return what an optional edge, or one with a fallback or cache, still needs at the start of an outage."""
    covers = covers_of(edge)
    if covers or falls_back_to_store(edge):
        return reliance_on(edge, covers, AT_ONCE)
    return Reliance(providers=())


def reliance_on(edge: Dependency, covers: Sequence[Cover], outage: Outage) -> Reliance:
    """Return the components that can serve the edge in this outage, and the share of requests that need one.

    `covers` are the protections that may stand in for the edge's target, such as fallbacks and caches.
    """
    helping = [cover for cover in covers if not falls_short(cover, outage)]
    # A protection that depends on nothing, such as a default value, always works.
    if any(not cover.needs for cover in helping):
        return Reliance(providers=())
    share_served_by_cache = max((served_share(cover, outage) for cover in covers), default=0.0)
    fallbacks = [needed for cover in helping for needed in cover.needs]
    return Reliance(providers(edge, fallbacks), share=1.0 - share_served_by_cache)


def only_provider(edge: Dependency, *, with_timers: bool = False) -> Component | None:
    """Return the one component without which the edge fails, or None if it needs none or has alternatives."""
    options = alternatives(edge, with_timers=with_timers)
    if len(options) <= 1:
        return options[0] if options else None
    # If the alternatives are just one store and its caches, all of them need that store.
    store = store_for_misses(options[0])
    if store in options and all(store in (option, store_for_misses(option)) for option in options):
        return store
    return None


def store_for_misses(cache: Component) -> Component | None:
    """Return the datastore that a cache needs, or None if this isn't a cache or it serves stale entries."""
    if isinstance(cache, Cache) and cache.spec.on_error != "serve-stale":
        return cache.backed_by
    return None


def full_alternatives(edge: Dependency) -> tuple[Component, ...]:
    """Return the components that can serve the edge so that the request gets a full response, not a reduced one.

    Only fallbacks that respond as well as the target count, and none replaces a network that the call passes. The
    result is empty if requests don't need the edge.
    """
    item = edge.item
    if edge.hard or not isinstance(item, Call | DependsOn) or edge.is_timer:
        return alternatives(edge)
    if edge.phase != "runtime" or not (item.is_required or falls_back_to_store(edge)):
        return ()
    if edge.kind == "through":
        return edge.targets
    equivalent_fallbacks = [cover for cover in covers_of(edge) if cover.step and answers_fully(cover.step)]
    return reliance_on(edge, equivalent_fallbacks, AT_ONCE).providers


def providers(edge: Dependency, fallbacks: Iterable[Component | None]) -> tuple[Component, ...]:
    """Return all components that may answer on the edge, with these fallbacks.

    Reads move to the primary after its last replica is lost.
    """
    if not fallbacks and _is_single_plain_target(edge.targets):
        return edge.targets
    # `served_by` has the read replicas, if the edge reads from those.
    targets = (*edge.served_by, *edge.targets, *filter(None, fallbacks))
    if len(edge.targets) > 1:
        # Skip alternatives that have no instances, unless that leaves none.
        running = tuple(target for target in targets if not runs_nothing(target))
        targets = running or targets
    candidates: list[Component] = []
    for target in targets:
        candidates += _with_its_bypass(edge, target)
    return tuple(dict.fromkeys(candidates))


def _is_single_plain_target(targets: tuple[Component, ...]) -> bool:
    """Return whether there is exactly one target, which has no replicas and is no cache."""
    return len(targets) == 1 and not targets[0].replicas and not isinstance(targets[0], Cache)


def answers_fully(step: StandInSpec) -> bool:
    """Return whether a fallback step gives callers as good a response as the target that it replaces."""
    if step.answer:
        return step.answer == "full"
    return step.use in ("alternate", "queue")


def _with_its_bypass(edge: Dependency, target: Component) -> Iterable[Component]:
    """Return the target and, for a cache that requests can bypass, also its store."""
    bypass = cover_of_bypass(edge, target)
    if bypass is None or falls_short(bypass, AT_ONCE):
        return (target,)
    return (target, *bypass.needs)


def is_on_path(edge: Dependency, flow: Flow | None, *, entered: bool) -> bool:
    """Return whether a request of the flow may take the edge. `entered` says that its source is the flow's entry.

    The operation that a request asks for is known only at the entry.
    """
    if flow is None or not isinstance(edge.item, Send):
        return True
    # None means that the request may make it.
    return request_makes(edge.item, flow, entered=entered) is not False


def with_callers(
    components: Iterable[Component], counts: Callable[[Dependency], bool] = lambda _: True
) -> dict[Component, None]:
    """Return the components, and all that lead to one of them over edges that `counts` accepts, nearest first."""
    reached = dict.fromkeys(components)
    to_visit = list(reached)
    for component in to_visit:
        for edge in component.incoming:
            if edge.source not in reached and counts(edge):
                reached[edge.source] = None
                to_visit.append(edge.source)
    return reached


def share_of(edge: Dependency, flow: Flow | None) -> float:
    """Return the share of the requests to the edge's source that take the edge.

    `flow` is the flow that enters at the source, if known.
    """
    item = edge.item
    if edge.kind == "backed_by" and isinstance(edge.source, Cache):
        return miss_share(edge.source)
    return item.share(flow) if isinstance(item, Send) else 1.0


def needing_share(edge: Dependency, flow: Flow | None, reliance: Reliance | None = None) -> float:
    """Return the share of the requests to the edge's source that need a provider, because no cache answers them.

    Without a `reliance`, it is the share at the start of an outage.
    """
    if reliance is None:
        if edge.hard:
            return share_of(edge, flow)
        reliance = _reliance_at_outage_start(edge)
    return reliance.share * (edge.item.share(flow) if isinstance(edge.item, Send) else 1.0)


def passed_by(flow: Flow) -> tuple[Component, ...]:
    """Return the networks before the flow's entry: its `through`, or else those that all its clients pass."""
    if flow.through:
        return flow.through
    if flow.entry is None or not flow.system.clients:
        return ()
    client_calls = [call for call in _client_calls(flow.entry) if request_makes(call, flow) is not False]
    if not client_calls or any(call.has_fallback for call in client_calls):
        return ()
    shared_networks = list(client_calls[0].through)
    for call in client_calls[1:]:
        shared_networks = [network for network in shared_networks if network in call.through]
    return tuple(shared_networks)


@once
def _client_calls(entry: Component) -> list[Call]:
    """Return the calls to the entry that clients of its own system wait for."""
    calls = (call for call in entry.incoming_calls if isinstance(call.caller, Client) and call.system is entry.system)
    return [call for call in calls if call.is_awaited and call.is_required]
