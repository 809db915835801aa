"""Gives a component's fullest capacity as requests per second, and whether overload makes it fail."""

from __future__ import annotations

import math
from collections.abc import Iterable, Set

from msgspec import Struct

from archlint.analysis.availability.domains import Domain, Topologies
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.capacity import ThroughputLimit
from archlint.analysis.load.overload.mitigations import refuses_excess
from archlint.analysis.load.rate_limits import admitted
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.propagation import NOTHING, Amount
from archlint.analysis.usage.capacities import Amounts, capacity_usages, limit_shares, rate_of
from archlint.analysis.usage.model import fullest
from archlint.analysis.usage.survivors import Outage, Scenario
from archlint.system.elements import Broker, Cache, Component, Datastore, External, Network, Service


class Use(Struct, frozen=True):
    """The load and the capacity of a component, per second. `left` is its working instances, if known.

    `taken` is the share of a store that other kinds of access use. `capacity` is what they leave. `field` sets it.
    `limit` is set if this isn't a declared capacity, and `access` then says what `load` counts.
    """

    load: float
    capacity: float
    left: int | None = None
    taken: float = 0.0
    field: str = ""
    limit: ThroughputLimit | None = None
    access: str = "total"
    _used: float | None = None

    @property
    def total_share(self) -> float:
        """Return the share of the whole component that all kinds of access use."""
        if not self.capacity:  # other kinds of access may leave nothing
            return self.share if self._used is None else self._used
        used_by_others = self.taken
        # `share` is relative to the capacity that the other kinds of access leave.
        return used_by_others + self.share * (1 - used_by_others)

    @property
    def kind(self) -> str:
        """Return what `load` counts: "requests", or "reads" or "writes" if a store gets both."""
        if self.limit is not None:
            return self.access if self.access in ("reads", "writes") else "requests"
        has_mixed_access = bool(self.taken)
        return self.field.removeprefix("capacity.") if has_mixed_access else "requests"

    @property
    def share(self) -> float:
        """Return the utilisation, load / capacity. It is infinite for a load without capacity."""
        if self.capacity:
            return self.load / self.capacity
        return math.inf if self.load else 0.0

    @property
    def affected(self) -> float:
        """Return the share of the requests that an overload concerns, or 0 if the load fits."""
        if not exceeds(self.load, self.capacity):
            return 0.0
        return 1.0 if self.limit is None else self.limit.affects


def fullest_use(
    component: Component,
    amounts: Amounts,
    loss: Scenario = None,
    load: Load | None = None,
    running: int | None = None,
    limits: Iterable[ThroughputLimit] = (),
) -> Use | None:
    """Return the load and capacity of the component's most utilised resource, or None if none is known.

    Among overloaded resources, the one that affects the most requests comes first.
    """
    uses = [_declared_use(component, amounts, loss, load, running)]
    uses += (limit_use(limit, component, amounts) for limit in limits if limit.affects)
    return max(filter(None, uses), key=lambda use: (use.affected, use.total_share), default=None)


def limit_use(limit: ThroughputLimit, component: Component, amounts: Amounts) -> Use | None:
    """Return the component's largest load on the limit and what other load leaves for it, or None if it has none."""
    shares = limit_shares(limit, amounts)
    own_shares = {access: share for (part, access), share in shares.items() if part is component and share}
    if not own_shares:
        return None
    access = max(own_shares, key=own_shares.__getitem__)
    taken = sum(share for key, share in shares.items() if key != (component, access))
    capacity = max(0.0, 1 - taken) / limit.costs[component, access]
    rate = rate_of(amounts(component), access)
    return Use(rate, capacity, taken=taken, field=limit.setting, limit=limit, access=access)


def _declared_use(
    component: Component, amounts: Amounts, loss: Scenario, load: Load | None, running: int | None
) -> Use | None:
    usages = capacity_usages(component, amounts, loss, load, running)
    if usages and usages[0].resource == "rate":
        # For a service, only its replicas count: what its rate limit rejects doesn't load them.
        replicas = usages[0]
        return Use(load=replicas.peak, capacity=replicas.limit, left=int(replicas.serving), field="replicas")
    if isinstance(component, Datastore | Cache):
        usages = [usage for usage in usages if usage.peak]  # skip reads or writes if it gets none
    if not usages:
        return None
    usage = fullest(usages)
    if isinstance(usage.element, Broker) and usage.unit == "B/s":
        # Convert the broker's limit in bytes into messages per second.
        messages = sum(amounts(topic).total.value for topic in usage.element.topics.values())
        return Use(messages, messages / usage.used if usage.used else math.inf, field=usage.field)
    return Use(usage.peak, max(0.0, usage.available), taken=usage.taken, field=usage.field, _used=usage.used_at_peak)


def use_of(component: Component, load: Amount, lost: Set[Domain], topologies: Topologies | None) -> Use | None:
    """Return the component's load and capacity while the domains are lost, or None if the capacity is unknown.

    `topologies` are needed only if domains are lost. A topic has all of its broker's capacity to itself.
    """
    loss = None if topologies is None else Outage(lost, topologies)
    return fullest_use(component, lambda part: load if part is component else NOTHING, loss)


def use_at_peak(component: Component, load: Load) -> Use | None:
    """Return the component's peak load and capacity in normal operation, or None if either is unknown.

    Also return None for a pure consumer, because its messages can wait.
    """
    if component not in load.solution.handled or (isinstance(component, Service) and load.only_consumes(component)):
        return None
    use = fullest_use(component, load.solution.handled.__getitem__, load=load)
    return use if use is not None and use.load else None


def offered_at_peak(component: Component, load: Load) -> Use | None:
    """Return the `use_at_peak`, or the load against the component's rate limit if that rejects part of the peak."""
    use = use_at_peak(component, load)
    limit = admitted(component)
    if use is None or exceeds(limit, use.load):
        return use
    # The load that a service handles leaves out what its rate limit rejects.
    limited = Use(load.solution.arriving[component].total.value, limit, field="rate_limit")
    return limited if exceeds(limited.share, max(1.0, use.share)) else use


def is_overloaded_at_peak(component: Component, load: Load) -> bool:
    """Return whether the peak is known to exceed the component's capacity or rate limit in normal operation."""
    use = offered_at_peak(component, load)
    return use is not None and exceeds(use.share, 1.0)


def serves_under_overload(component: Component) -> bool:
    """Return whether the overloaded component answers what it can and rejects the rest, instead of failing."""
    return isinstance(component, External | Network) or refuses_excess(component)
