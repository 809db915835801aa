"""Follows a loss round by round, until no further component fails.

In each round the load moves to the components that still answer (shifted_load.py). A component that gets more than it
can serve rejects the excess or fails, and then stays down. The same holds for the pools and workers of each service
(contention.py): waiting calls and moved load fill them, together with the usual work of all flows.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.analysis.cascades.answers import Connection, FailureRates, Late
from archlint.analysis.cascades.contention import Contention, by_call, can_fill, has_workers_or_pools
from archlint.analysis.cascades.delays import Delays, DelaySources
from archlint.analysis.cascades.ejection import EjectedComponent, ejected, ejecting
from archlint.analysis.cascades.limits import Use, fullest_use, limit_use, serves_under_overload, use_at_peak, use_of
from archlint.analysis.cascades.loss import Loss as Loss
from archlint.analysis.cascades.loss import OutageModel as OutageModel
from archlint.analysis.cascades.loss import (
    count_before_loss,
    has_grown,
    initial_failing_shares,
    instances_left,
    loses_instances,
    scenario_of,
    use_after,
)
from archlint.analysis.cascades.occupancy import FullPool, Occupancy
from archlint.analysis.cascades.overloads import Overloaded as Overloaded
from archlint.analysis.cascades.overloads import fits, with_last_loads
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.connections.callers import is_pooler
from archlint.analysis.load.overload.mitigations import readers_hold_back, sheds_load
from archlint.analysis.load.rates.propagation import Amount, RunningSum
from archlint.analysis.technology import receivers, served_at
from archlint.analysis.values import Known
from archlint.system.elements import NONE, Cache, Call, Component, Service, Topic, stated

ROUNDS = 200
"""After this many rounds, shares that still grow slightly are assumed to be settled."""

SETTLED = 1e-6

SHEDDERS_IN_A_ROW = 8
"""The most components along one path whose load shedding takes effect within one round."""

_PROBE_LOAD = Amount(RunningSum(3.0), RunningSum(1.0), RunningSum(1.0))
"""A load that shows whether a component has a known capacity."""


class OutOfSlots(Struct, frozen=True):
    """A service or network whose workers are held by requests that wait for these calls.

    `waiting` is the number of such requests, and infinite without a timeout. `other` is the workers that the rest of
    the work needs. `pools` are the pools in which requests wait for a connection.
    """

    component: Component
    calls: tuple[Call, ...]
    waiting: float
    slots: float
    other: float = 0.0
    pools: tuple[FullPool, ...] = ()

    @property
    def refused(self) -> float:
        """Return the share of requests that fail because all workers are busy."""
        # A service that rejects the excess still serves some requests. In a queue, all requests get too old.
        rejects = sheds_load(self.component) or stated(self.component.spec, "queue") == NONE
        return 1.0 - self.slots / (self.waiting + self.other) if rejects else 1.0


class Cascade(Struct):
    """The state after a loss: the share that each component rejects (1: down), who failed next, and the answers.

    `added` has the requests per second that components get on top of their usual load. With `unstated`, calls that
    set no timeout wait forever. `full_pools` has, by call, the pool, pooler or store that rejects most. `full_servers`
    has only the poolers and stores.
    """

    loss: Loss
    refused: dict[Component, float]
    answers: FailureRates
    overloaded: dict[Component, Overloaded] = field(default_factory=dict)
    out_of_slots: dict[Component, OutOfSlots] = field(default_factory=dict)
    full_pools: dict[Call, FullPool] = field(default_factory=dict)
    occupancies: Mapping[Service, Occupancy] = field(default_factory=dict)
    added: Mapping[Component, float] = field(default_factory=dict)
    unstated: bool = False
    ejected: dict[Component, EjectedComponent] = field(default_factory=dict)
    full_servers: dict[Call, FullPool] = field(default_factory=dict)

    @property
    def failed(self) -> list[Component]:
        """Return the components that fail, wholly or partly, as a consequence of the loss."""
        starved = (call.caller for call in self.full_pools)
        return list(dict.fromkeys((*self.overloaded, *self.out_of_slots, *self.ejected, *starved)))


def cascade(figures: OutageModel, loss: Loss, *, follow: bool = True, unstated: bool = False) -> Cascade:
    """Return the state that a loss leads to, after all overloads that follow from it.

    With `follow=False`, overloads are ignored, and only what depends on the lost parts fails. With `unstated`, calls
    that set no timeout wait forever.
    """
    rejected = initial_failing_shares(figures, loss)
    state = Cascade(loss, rejected, answers_after(figures, loss, rejected), unstated=unstated)
    if not follow:
        return state
    for _ in range(ROUNDS):
        if not _next_round(figures, state):
            break
        # Each round updates `rejected` in place, through the state.
        state.answers = answers_after(figures, loss, rejected, pools=state.full_pools)
    # Later failures may have changed the load of a component that was overloaded in an earlier round.
    if state.overloaded and len(state.failed) > 1:
        state.overloaded = with_last_loads(figures, loss, state.answers, rejected, state.overloaded)
    return state


def _next_round(model: OutageModel, state: Cascade) -> bool:
    """Add the components and pools that fail in this round to the state, and return whether any did."""
    contention, overloads = _after_shedding(model, state)
    changed = _keep_fullest(state.full_servers, contention.connections(hanging_in(model, state)))
    state.occupancies = contention.occupancies(hanging_in(model, state))
    state.added = contention.added
    service_pools = (pool for occupancy in state.occupancies.values() for pool in occupancy.pools)
    changed |= _keep_fullest(state.full_pools, (*state.full_servers.values(), *service_pools))
    failing: tuple[Overloaded | OutOfSlots | EjectedComponent, ...] = (
        *overloads,
        *_out_of_workers(state.occupancies.items()),
        *_out_of_workers(contention.networks(hanging_in(model, state)).items()),
        *_find_ejections(model, state),
    )
    changed |= _record_failures(state, failing)
    return changed


def _record_failures(state: Cascade, failures: Iterable[Overloaded | OutOfSlots | EjectedComponent]) -> bool:
    """Record each failure that makes its component reject more requests than before, and return whether any did."""
    changed = False
    for failure in failures:
        # Tiny increases are ignored so that the rounds converge.
        if failure.refused > state.refused.get(failure.component, 0.0) + SETTLED:
            state.refused[failure.component] = failure.refused
            changed = True
            if isinstance(failure, Overloaded):
                state.overloaded[failure.component] = failure
            elif isinstance(failure, EjectedComponent):
                state.ejected[failure.component] = failure
            else:
                state.out_of_slots[failure.component] = failure
    return changed


def _after_shedding(model: OutageModel, state: Cascade) -> tuple[Contention, list[Overloaded]]:
    """Return this round's load and overloads. Rejected requests never reach a component's dependencies."""
    previously_rejected: dict[Component, float] = {}
    # Shedding at one component lowers the load of the next, so repeat until the rejected shares are stable.
    for _ in range(SHEDDERS_IN_A_ROW):
        contention = Contention(model, state.loss, state.answers, state.refused | previously_rejected)
        overloads = list(_find_overloads(model, state, contention))
        rejected = {}
        for overload in overloads:
            rejects_more = overload.refused > state.refused.get(overload.component, 0.0) + SETTLED
            still_serves_some = overload.refused < 1
            if rejects_more and still_serves_some:
                rejected[overload.component] = overload.refused
        if rejected == previously_rejected:
            return contention, overloads
        previously_rejected = rejected
    # In a call cycle, shedding lowers a component's own load, so the shares may not settle. Assume the worst.
    contention = Contention(model, state.loss, state.answers, state.refused)
    return contention, list(_find_overloads(model, state, contention))


def _keep_fullest(fullest: dict[Call, FullPool], pools: Iterable[FullPool]) -> bool:
    """Store each pool that rejects more than the one in `fullest` for its call, and return whether any did."""
    changed = False
    for pool in pools:
        if pool.call not in fullest or pool.refused > fullest[pool.call].refused + SETTLED:
            fullest[pool.call] = pool
            changed = True
    return changed


def answers_after(
    figures: OutageModel,
    loss: Loss,
    refused: Mapping[Component, float],
    *,
    fully: bool = False,
    late: Late | None = None,
    pools: Mapping[Call, FullPool] | None = None,
) -> FailureRates:
    """Return the failure rates after the loss, given the shares that components and pools reject now.

    With `fully`, degraded responses count as failures. `late` has the shares of responses that come after a timeout.
    """
    return FailureRates(
        figures.losses.after(loss.age) if loss.age else figures.losses,
        figures.parts,
        loss.domains,
        dict(refused),
        fully=fully,
        late=late,
        effort=figures.effort,
        starved={
            route: Connection(call, pool.refused) for call, pool in (pools or {}).items() for route in pool.routes
        },
        pending=loss.pending,
    )


def overloaded_in(model: OutageModel, state: Cascade) -> list[Overloaded]:
    """Return the components that get more load than they can serve because of the loss."""
    return list(_find_overloads(model, state, Contention(model, state.loss, state.answers, state.refused)))


def uses_in(model: OutageModel, state: Cascade) -> dict[Component, Use]:
    """Return the load and remaining capacity of each working component that serves requests."""
    contention = Contention(model, state.loss, state.answers, state.refused)
    working = (component for component in contention.now.arriving if _serves_requests(model, state, component))
    uses = {component: use_after(model, state.loss, component, contention.offered) for component in working}
    return {component: use for component, use in uses.items() if use is not None}


def _serves_requests(model: OutageModel, state: Cascade, component: Component) -> bool:
    """Return whether the component is up and serves requests, rather than only messages that can wait."""
    load = model.capacity.load
    if component not in load.solution.handled or state.answers.is_stopped(component):
        return False
    return not (isinstance(component, Service) and load.only_consumes(component))


def _find_overloads(model: OutageModel, state: Cascade, contention: Contention) -> Iterator[Overloaded]:
    """Yield the components that the loss pushes over their capacity, or further over it."""
    loss = state.loss
    load = model.capacity.load
    healthy = load.solution
    affected = []
    for component, arriving in contention.now.arriving.items():
        gets_more = has_grown(arriving, healthy.arriving.get(component))
        if gets_more or loss.domains or loss.gone(component) or component in contention.substitutes:
            affected.append(_shared_capacity_of(component, loss) if isinstance(component, Topic) else component)
        if gets_more and isinstance(component, Topic) and model.capacity.limits_of(component):
            affected.append(component)

    for component in dict.fromkeys(affected):
        if not _serves_requests(model, state, component):
            continue
        use = use_after(model, loss, component, contention.offered)
        if use is None or not exceeds(use.load, use.capacity):
            continue
        before = (
            limit_use(use.limit, component, healthy.handled.__getitem__) if use.limit else use_at_peak(component, load)
        )
        before = before or Use(load=0.0, capacity=math.inf)  # it was idle
        # Ignore an existing overload that the failure doesn't make worse, unless it now hits other requests.
        if exceeds(use.load, use.capacity * before.share) or component in contention.substitutes:
            rejected = 1.0 - use.capacity / use.load if _keeps_serving(component, use, state) else 1.0
            gets_retries = contention.gets_retries(component)
            by_retries = gets_retries and fits(use_after(model, loss, component, contention.first_attempts))
            yield Overloaded(
                component, before.load, use, use.affected * rejected, gets_retries, is_by_retries=by_retries
            )


def _keeps_serving(component: Component, use: Use, state: Cascade) -> bool:
    """Return whether only the excess load fails, because the component or the readers of a lost cache reject it."""
    if serves_under_overload(component) or (use.limit is not None and use.limit.throttles):
        return True
    lost_caches = [
        cache
        for cache in state.answers.touched
        if isinstance(cache, Cache) and cache.backed_by and state.answers.failing(cache)
        if component in (cache.backed_by, served_at(cache.backed_by))
    ]
    return bool(lost_caches) and all(readers_hold_back(cache, component, use.capacity) for cache in lost_caches)


def _shared_capacity_of(topic: Topic, loss: Loss) -> Component:
    """Return the component at which to check a topic's load for overload.

    That is its broker if the broker may have lost nodes or has other topics, and otherwise the topic itself.
    """
    broker = topic.broker
    may_have_lost_nodes = loss.domains or loss.gone(broker)
    if may_have_lost_nodes or len(broker.topics) > 1:
        return broker
    return topic


def _out_of_workers(occupancies: Iterable[tuple[Component, Occupancy]]) -> Iterator[OutOfSlots]:
    """Yield the components whose workers are all in use."""
    for service, occupancy in occupancies:
        if occupancy.is_full and occupancy.slots is not None:
            yield OutOfSlots(
                service, tuple(occupancy.held), occupancy.waiting, occupancy.slots, occupancy.other, occupancy.pools
            )


def _find_ejections(model: OutageModel, state: Cascade) -> Iterator[EjectedComponent]:
    """Yield the services whose balancers eject healthy instances because requests wait for the slow part."""
    if not state.loss.slow:
        return
    ejectable = [caller for caller in state.answers.callers if ejecting(caller)]
    if not ejectable:
        return
    delays = delays_in(model, state)
    for service in ejectable:
        if count := instances_left(model, state.loss, service, strained=False):
            yield from ejected(service, count, delays, model.capacity.load)


def has_capacity(component: Component, figures: OutageModel | None = None) -> bool:
    """Return whether the component declares how many requests it can serve; with `figures`, also by a setting."""
    if use_of(component, _PROBE_LOAD, lost=frozenset(), topologies=None) is not None:
        return True
    return figures is not None and any(limit.is_provisioned for limit in figures.capacity.limits_of(component))


def has_capacities(figures: OutageModel) -> bool:
    """Return whether any component has a capacity, workers, a pool or another limit, and so can be overloaded."""
    components = figures.losses.components
    return any(
        has_capacity(component)
        or (isinstance(component, Service) and has_workers_or_pools(component))
        or is_pooler(component)
        for component in components
    ) or any(figures.capacity.limits_of(component) for component in components if not isinstance(component, Topic))


def strained(model: OutageModel, end: Cascade) -> list[Component]:
    """Return the components that still work, but take over, get more load, or have fewer instances."""
    answers = end.answers
    substitutes: list[Component] = []
    for lost in filter(answers.is_down, answers.touched):
        for edge in lost.incoming:
            if edge.kind == "call" and lost in edge.targets:
                substitutes += edge.targets
                substitutes += [fallback for fallback in edge.fallbacks if fallback is not None]
    busier = (component for component, rate in end.added.items() if rate > 0)
    smaller = (
        component
        for component in answers.touched
        if loses_instances(model, end.loss, component) and _loses_capacity(model, end.loss, component)
    )
    candidates = dict.fromkeys((*substitutes, *busier, *smaller))
    failed = {*end.overloaded, *end.out_of_slots}
    return [component for component in candidates if component not in failed and not answers.is_down(component)]


def _loses_capacity(model: OutageModel, loss: Loss, component: Component) -> bool:
    """Return whether the lost instances lower the component's capacity, tested with a fixed sample load."""
    if isinstance(component, Service):
        return True
    after = fullest_use(component, lambda _: _PROBE_LOAD, scenario_of(model, loss), model.capacity.load)
    return after != fullest_use(component, lambda _: _PROBE_LOAD, None, model.capacity.load)


def unknown_loads(figures: OutageModel, end: Cascade) -> list[Component]:
    """Return the `strained` components that declare a capacity, but whose load is not fully known."""
    load = figures.capacity.load
    return [
        component
        for component in strained(figures, end)
        if has_capacity(component, figures)
        and not all(isinstance(load.requests(part), Known) for part in receivers(component))
    ]


def if_hanging(figures: OutageModel, end: Cascade) -> Cascade:
    """Return the outcome if the lost parts hang, or `end` itself if that changes nothing.

    If the loss is already a slow one, return the outcome if calls with no declared timeout wait forever.
    A crash of single instances is returned unchanged.
    """
    if end.loss.slow:
        calls_without_timeout = delays_in(figures, end).unknown
        return cascade(figures, end.loss, unstated=True) if calls_without_timeout else end
    if end.loss.instances:
        return end
    if not can_fill(end.answers.callers):
        return end  # no caller declares workers or connections that waiting could exhaust
    contention = Contention(figures, end.loss, end.answers, end.refused)
    hanging = DelaySources()
    occupancies = (*contention.occupancies(hanging).values(), *contention.networks(hanging).values())
    is_exhausted = any(occupancy.is_full or occupancy.pools for occupancy in occupancies)
    if is_exhausted or any(contention.connections(hanging)):
        return cascade(figures, replace(end.loss, slow=True))
    return end


def hanging_in(model: OutageModel, state: Cascade) -> DelaySources:
    """Return what makes calls wait in this state: hung components and instances, and full pools."""
    hung_shares = {}
    if state.loss.slow:
        for component, hung in state.loss.instances:
            count = count_before_loss(model, component, hung)
            if count and state.refused[component]:
                hung_shares[component] = hung / count
    client_pools = by_call(pool for pool in state.full_pools.values() if pool.server is None)
    return DelaySources(
        down=state.loss.slow,
        shares=hung_shares,
        pools=client_pools,
        unstated=state.unstated,
        servers=state.full_servers,
    )


def delays_in(model: OutageModel, end: Cascade) -> Delays:
    """Return how long the requests of any flow wait in this state."""
    graph = model.losses.graph
    hanging = hanging_in(model, end)
    return Delays(end.answers, graph, model.capacity, model.retries, flow=None, hanging=hanging)
