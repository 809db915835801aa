"""Computes the load that moves to a component when another fails: by fallback, `any_of` or failover."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec import Struct, field

from archlint.analysis.cascades.limits import Use, fullest_use, limit_use, serves_under_overload
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.capacity import ThroughputLimit
from archlint.analysis.load.instances import estimated_rate, greatest
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.pace import is_off_peak
from archlint.analysis.load.rates.propagation import NOTHING, Amount, RunningSum
from archlint.analysis.requests.standbys import failover_targets
from archlint.analysis.usage.capacities import Amounts, capacity_usages
from archlint.analysis.values import Known
from archlint.system.elements import Cache, Call, Component, Datastore


class TakenOver(Struct, frozen=True):
    """The load of a component after the loss of `lost`, and its capacity. `calls` bring the added load."""

    lost: Component
    calls: tuple[Call, ...]
    before: float
    use: Use
    refuses: bool
    capacity_before: float | None = None
    """What a store's other kind of access left before the loss."""

    @property
    def overloads(self) -> bool:
        """Return whether the load exceeds the capacity after the loss, but not before."""
        capacity_before = self.use.capacity if self.capacity_before is None else self.capacity_before
        return exceeds(self.use.load, self.use.capacity) and not exceeds(self.before, capacity_before)


class _AddedLoad(Struct):
    amount: Amount = field(default_factory=Amount)
    calls: list[Call] = field(default_factory=list)


def taken_over(component: Component, load: Load, limits: Sequence[ThroughputLimit] = ()) -> list[TakenOver]:
    """Return the component's load after each loss that sends it more, the highest utilisation first.

    Only cases with a known load and capacity are returned.
    """
    usual = load.solution.handled.get(component)
    if usual is None:
        return []
    added: dict[Component, _AddedLoad] = {}
    for lost, call, rate in _redirected_calls(component, load):
        extra = added.setdefault(lost, _AddedLoad())
        extra.amount.add(RunningSum(rate), call.access)
        extra.calls.append(call)
    for edge in component.incoming:
        if edge.kind != "failover_to":
            continue
        source_load = load.solution.handled.get(edge.source)
        if source_load and source_load.total.value:
            # A failover moves the declared load, flows and cache misses too, not only calls.
            added.setdefault(edge.source, _AddedLoad()).amount = source_load
    cases = []
    for lost, extra in added.items():
        after = Amount(sources=1)
        for name in ("total", "reads", "writes"):
            getattr(after, name).value = getattr(usual, name).value + getattr(extra.amount, name).value
        cases.append(taking(component, lost, tuple(extra.calls), usual, after, load, limits))
    return sorted(filter(None, cases), key=lambda case: -case.use.share)


def taking(
    component: Component,
    lost: Component,
    calls: tuple[Call, ...],
    usual: Amount,
    after: Amount,
    load: Load | None = None,
    limits: Sequence[ThroughputLimit] = (),
) -> TakenOver | None:
    """Return the component's use when its load goes from `usual` to `after`, or None if its capacity is unknown.

    With `load`, a topic shares its broker with the other topics.
    """
    other_loads = {} if load is None else load.solution.handled

    def with_load(amount: Amount) -> Amounts:
        return lambda part: amount if part is component else other_loads.get(part, NOTHING)

    use = fullest_use(component, with_load(after), load=load, limits=limits)
    if use is not None and use.limit is not None and use.affected:
        healthy = limit_use(use.limit, component, with_load(usual)) or Use(0.0, use.capacity)
        rejects_excess = use.limit.throttles or serves_under_overload(component)
        return TakenOver(lost, calls, healthy.load, use, rejects_excess, capacity_before=healthy.capacity)
    use = fullest_use(component, with_load(after), load=load) or _estimated_use(component, after)
    if use is None:
        return None
    rejects_excess = serves_under_overload(component)
    if not isinstance(component, Datastore | Cache):
        # `use.load` may include a broker's other topics, so take out only what the loss adds.
        load_before = use.load - after.total.value + usual.total.value
        return TakenOver(lost, calls, load_before, use, rejects_excess)
    # A store has separate capacities for reads and writes. Compare with the one that is fullest now.
    usages_before = capacity_usages(component, lambda _: usual)
    before = next(usage for usage in usages_before if usage.field == use.field)
    return TakenOver(lost, calls, before.peak, use, rejects_excess, capacity_before=before.available)


def _estimated_use(component: Component, load: Amount) -> Use | None:
    rate = estimated_rate(component)
    if isinstance(rate, Known) and isinstance(most := greatest(component), Known):
        return Use(load.total.value, rate.value * most.value, most.value)
    return None


def _redirected_calls(component: Component, load: Load) -> Iterator[tuple[Component, Call, float]]:
    """Yield each component whose loss redirects a call to this one, with the call and its added rate."""
    for edge in component.incoming:
        call = edge.call
        if call is None or is_off_peak(call):
            continue
        rate = load.of_call(call)
        if not isinstance(rate, Known):
            continue
        is_first_fallback = edge.fallbacks[:1] == (component,)
        if is_first_fallback and len(edge.targets) == 1:
            lost = edge.targets[0]
            if not (isinstance(lost, Cache) and lost.backed_by is component):  # PRM112 reports what a cold cache sends
                yield lost, call, rate.value
        elif component in edge.targets and len(edge.targets) > 1:
            # The load is spread over one target fewer.
            added_share = 1 / (len(edge.targets) - 1) - 1 / len(edge.targets)
            for lost in edge.targets:
                if lost is not component:
                    yield lost, call, rate.value * added_share
    for edge in component.incoming:
        if edge.kind == "failover_to" and component in failover_targets(edge.source):
            for call, share_of_rate in _incoming_call_rates(edge.source, load):
                yield edge.source, call, share_of_rate


def _incoming_call_rates(component: Component, load: Load) -> Iterator[tuple[Call, float]]:
    """Yield each call to the component whose rate is known, with that rate divided among the call's targets."""
    for edge in component.incoming:
        call = edge.item
        if edge.kind != "call" or not isinstance(call, Call):
            continue
        rate = load.of_call(call)
        if isinstance(rate, Known):
            yield call, rate.value / len(edge.targets)
