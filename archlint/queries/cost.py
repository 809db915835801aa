"""What systems cost a month, by component and flow, and for a million requests."""

from __future__ import annotations

from collections.abc import Iterator
from math import fsum

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.costs.charges import Charge, ComponentCost
from archlint.analysis.costs.system_costs import FlowCost, SystemCost
from archlint.analysis.geography.transfer import Transfer
from archlint.engine.findings.places import route_of
from archlint.knowledge.planning.regions import LIST_REGIONS, factor_of
from archlint.queries.bottlenecks import CapacityLimit
from archlint.queries.headroom import Headroom
from archlint.system.elements import stated

OTHERS = "other resources"
"""Replaces the name of a component for the entries of `system.billing` that belong to none."""


class PricedItem(Struct, frozen=True):
    """A line item in USD per month.

    `most` exceeds `least` if the instance count varies. `source` names the price list and its date.
    """

    what: str
    least: float
    most: float
    source: str


class UsageCharge(Struct, frozen=True):
    """A charge of `usd` per `unit` for usage that the manifest doesn't declare. Set `fields` to include it."""

    component: str
    what: str
    usd: float
    unit: str
    fields: tuple[str, ...]


class OpenPrice(Struct, frozen=True):
    """An unpriced component or its machines. Set `field` to price it. With `part`, only an extra is unpriced."""

    component: str
    why: str
    field: str
    part: bool = False


class PricedRegion(Struct, frozen=True):
    """Prices come from the `listed` region. Machine and disk prices in `region` are multiplied by `factor`."""

    provider: str
    listed: str
    region: str | None
    factor: float


class ComponentPrice(Struct, frozen=True):
    """A component's monthly cost. `within` names the component it runs on, whose cost is already counted."""

    component: str
    least: float
    most: float
    parts: tuple[PricedItem, ...]
    within: str | None


class FlowPrice(Struct, frozen=True):
    """A flow's share of the cost per month, and per million requests if its mean rate is known.

    Both are lower bounds if `without` lists components that aren't fully priced, and None if no cost is known.
    Otherwise they are the upper end of a range. `least` is always the lower end of the monthly cost.
    """

    flow: str
    month: float | None
    million: float | None
    without: tuple[str, ...] = ()
    least: float = 0.0


class FullResource(Struct, frozen=True):
    """An overloaded resource in a component. `used` is its demand as a share of its limit."""

    component: str
    resource: str
    used: float | None
    flows: tuple[str, ...]


class SystemPrice(Struct, frozen=True):
    """A system's cost and `budget`. `least` and `most` exclude the items in `usage` and `unpriced`.

    Some cross-zone or cross-region transfer is also excluded until the fields in `transfer_needs` are set. `assumed`
    lists the assumptions behind the total. `full` lists resources that can't serve the load at this price.
    """

    system: str
    least: float
    most: float
    budget: float | None
    components: tuple[ComponentPrice, ...]
    transfers: tuple[PricedItem, ...]
    flows: tuple[FlowPrice, ...]
    usage: tuple[UsageCharge, ...]
    unpriced: tuple[OpenPrice, ...]
    transfer_needs: tuple[str, ...] = ()
    regions: tuple[PricedRegion, ...] = ()
    assumed: tuple[str, ...] = ()
    full: tuple[FullResource, ...] = ()
    _billed: tuple[str, ...] = ()

    @property
    def has_bills(self) -> bool:
        """Return whether any component declares its `cost`."""
        return bool(self._billed)

    @property
    def is_all_billed(self) -> bool:
        """Return whether the total consists only of declared costs."""
        priced = {price.component for price in self.components if price.parts}
        return self.has_bills and not self.transfers and priced.issubset(self._billed)

    @property
    def is_lower_bound(self) -> bool:
        """Return whether the sum leaves out some costs, so that `most` is no upper bound."""
        return bool(self.unpriced or self.usage or self.transfer_needs)

    @property
    def overloaded_flows(self) -> set[str]:
        """Return the names of the flows that need a saturated resource."""
        return {flow.rpartition("/")[2] for resource in self.full for flow in resource.flows}


class Cost(Struct, frozen=True):
    """The cost of each system in USD at list prices. `other_environments` are in the files but not in any total."""

    systems: tuple[SystemPrice, ...]
    assumptions: tuple[str, ...] = ()
    other_environments: tuple[str, ...] = ()


def cost(analyses: Analyses) -> Cost:
    """Return the monthly cost of every system of the run."""
    return Cost(tuple(_system_price(analyses, analyses.costs.of(system)) for system in analyses.own_systems))


def with_full_resources(result: Cost, analyses: Analyses, headroom: Headroom) -> Cost:
    """Return the cost with the resources that this load saturates. Flows that need them get no price per request."""
    exceeded = [limit for limit in headroom.limits if limit.at < 1 and limit.by_load]
    owners = {part.label: system.name for system in analyses.own_systems for part in system.components.values()}
    systems = (
        _with_exceeded_limits(system, [limit for limit in exceeded if owners.get(limit.component) == system.system])
        for system in result.systems
    )
    return replace(result, systems=tuple(systems))


def _with_exceeded_limits(system: SystemPrice, limits: list[CapacityLimit]) -> SystemPrice:
    """Return the price with its saturated resources, and without a per-request price for the flows they affect."""
    full = tuple(FullResource(limit.component, limit.resource_name, limit.used, limit.flows) for limit in limits)
    system = replace(system, full=full)
    overloaded = system.overloaded_flows
    flows = (replace(flow, million=None) if flow.flow in overloaded else flow for flow in system.flows)
    return replace(system, flows=tuple(flows))


def _system_price(analyses: Analyses, costs: SystemCost) -> SystemPrice:
    budget = stated(costs.system.spec, "budget")
    return SystemPrice(
        system=costs.system.name,
        least=costs.least,
        most=costs.most,
        budget=None if budget is None else float(budget),
        components=tuple(sorted(_component_prices(costs), key=lambda price: -price.most)),
        transfers=tuple(_transfer_part(transfer) for traffic in costs.moved for transfer in traffic.by_cause),
        flows=tuple(_flow_price(flow) for flow in analyses.costs.of_flows(costs)),
        usage=tuple(usage for part in costs.components for usage in _usage_costs(part)),
        unpriced=tuple(_open_prices(costs)),
        transfer_needs=tuple(dict.fromkeys(field for traffic in costs.moved for field in traffic.missing)),
        regions=tuple(
            PricedRegion(provider, LIST_REGIONS[provider], region, factor_of(region))
            for provider, region in costs.places
            if provider in LIST_REGIONS
        ),
        assumed=costs.assumed,
        _billed=tuple(
            part.component.label for part in costs.components if stated(part.component.spec, "cost") is not None
        ),
    )


def _component_prices(costs: SystemCost) -> Iterator[ComponentPrice]:
    """Yield the price of each component that has charges or runs on another, then that of other resources."""
    for part in costs.components:
        if part.charges or part.within is not None:
            yield _sum_charges(part.component.label, part.charges, None if part.within is None else part.within.label)
    if costs.others:
        yield _sum_charges(OTHERS, costs.others, None)


def _open_prices(costs: SystemCost) -> Iterator[OpenPrice]:
    """Yield each component or part that has no price, with the field to set."""
    for priced in costs.components:
        for part in priced.unpriced:
            yield OpenPrice(
                priced.component.label, part.why, f"{route_of(priced.component)}.{part.field}", part.is_part
            )
    yield from (OpenPrice(OTHERS, part.why, "system.billing", part=True) for part in costs.unpriced)


def _flow_price(costs: FlowCost) -> FlowPrice:
    """Return a flow's cost per month and per million requests. Both are None if only unpriced components remain."""
    not_fully_priced = tuple(component.label for component in costs.without)
    if not_fully_priced and not costs.month:
        return FlowPrice(costs.flow.name, month=None, million=None, without=not_fully_priced)
    return FlowPrice(costs.flow.name, costs.month, costs.million, not_fully_priced, costs.least)


def _sum_charges(name: str, charges: tuple[Charge, ...], within: str | None) -> ComponentPrice:
    """Return the price of a component: its charges and their sum."""
    parts = tuple(PricedItem(charge.what, charge.least, charge.most, charge.source) for charge in charges)
    return ComponentPrice(name, fsum(part.least for part in parts), fsum(part.most for part in parts), parts, within)


def _transfer_part(transfer: Transfer) -> PricedItem:
    """Return a data transfer as a part of the bill."""
    return PricedItem(transfer.what, transfer.cost, transfer.cost, transfer.source)


def _usage_costs(costs: ComponentCost) -> Iterator[UsageCharge]:
    """Yield the costs of a component that depend on usage that the manifest doesn't declare."""
    for part in costs.dependent:
        fields = tuple(f"{route_of(costs.component)}.{field}" for field in part.fields)
        yield UsageCharge(costs.component.label, part.what, part.usd, part.unit, fields)
