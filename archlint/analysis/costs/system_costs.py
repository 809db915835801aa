"""Computes the monthly cost of a system, by component and by flow."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterator, Mapping
from functools import cached_property
from math import fsum

from msgspec import Struct

from archlint.analysis.costs.billing import billed_charges
from archlint.analysis.costs.charges import Charge, ComponentCost, Unpriced
from archlint.analysis.costs.components import cost_of
from archlint.analysis.costs.providers import provider_of_system, region_of_system
from archlint.analysis.costs.tariff import Tariff
from archlint.analysis.geography.transfer import Moved, Transfers
from archlint.analysis.load.rates.known_load import AssumedLoad, with_defaults
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.values import Known
from archlint.common.phrases import listed_names
from archlint.common.time_units import MONTH
from archlint.knowledge.planning.regions import regions
from archlint.manifest.field_paths import key_route
from archlint.system.elements import Component, Flow, System
lazy from archlint.analysis.costs.flows import FlowShares
lazy from archlint.knowledge.catalogue import Catalogue


class FlowCost(Struct, frozen=True):
    """The cost of a flow in USD: for a `month`, and for a `million` requests (None without a mean rate).

    Both leave out the unknown costs of the components in `without`, and are then lower bounds. Otherwise they are
    the upper end of a range. `least` is always the lower end for a month.
    """

    flow: Flow
    month: float
    million: float | None
    without: tuple[Component, ...] = ()
    least: float = 0.0


class SystemCost(Struct, frozen=True):
    """The monthly cost of a system, with the most expensive component first.

    `moved` is the transfer between regions and between zones. `others` and `unpriced` belong to no component. `places`
    has each pair of provider and region that is billed. `assumed_loads`: in words, the messages that no file counts.
    """

    system: System
    components: tuple[ComponentCost, ...]
    moved: tuple[Moved, Moved]
    others: tuple[Charge, ...] = ()
    unpriced: tuple[Unpriced, ...] = ()
    places: tuple[tuple[str, str | None], ...] = ()
    assumed_loads: tuple[str, ...] = ()

    @property
    def _priced_parts(self) -> tuple[ComponentCost | Charge, ...]:
        return (*self.components, *self.others)

    @property
    def least(self) -> float:
        """Return the lowest total of the known costs, in USD a month."""
        return fsum((*(part.least for part in self._priced_parts), *(moved.cost for moved in self.moved)))

    @property
    def most(self) -> float:
        """Return the highest total of the known costs, in USD a month."""
        return fsum((*(part.most for part in self._priced_parts), *(moved.cost for moved in self.moved)))

    @property
    def assumed(self) -> tuple[str, ...]:
        """Describe the assumptions behind the total: first those about load, then those about prices."""
        names: dict[str, dict[str, None]] = {}
        for cost in self.components:
            for text in (text for charge in cost.charges for text in charge.assumes):
                names.setdefault(text, {})[cost.component.label] = None
        prices = (f"the cost of {listed_names(labels, most=4)} is based on {text}" for text, labels in names.items())
        return (*self.assumed_loads, *prices)

    @property
    def missing(self) -> tuple[str, ...]:
        """Return the paths of the fields that aren't set and could only add to the cost."""
        missing_fields = {}
        for cost in self.components:
            route = key_route(*cost.component.path)
            fields = [
                *(field for part in cost.dependent for field in part.fields),
                *(part.field for part in cost.unpriced),
            ]
            missing_fields.update(dict.fromkeys(f"{route}.{field}" for field in fields))
        if self.unpriced:
            return (*missing_fields, "system.billing")
        return tuple(missing_fields)


class Costs:
    """The costs of every system of a run."""

    def __init__(self, systems: Mapping[str, System], knowledge: Catalogue, load: Load, transfers: Transfers) -> None:
        self.systems = systems
        self.knowledge = knowledge
        self.load = load
        self.transfers = transfers

    def of(self, system: System) -> SystemCost:
        """Return the system's monthly cost: its components, its data transfer and its `billing` items."""
        all_costs = (cost_of(component, self.knowledge.prices, self.load) for component in system.components.values())
        costs = sorted(
            (cost for cost in all_costs if cost is not None), key=lambda cost: (-cost.most, cost.component.name)
        )
        transfers = (self.transfers.of(system, "region"), self.transfers.of(system, "zone"))
        # The system's own `billing` items may name plain machines (None) or App Service plans.
        prices = self.knowledge.prices
        tariff = Tariff(
            prices, provider_of_system(system, prices), region_of_system(system), sellers=(None, "app-service")
        )
        billed_parts = list(billed_charges(system.spec, tariff, count=Known((1, 1))))
        system_charges = tuple(part for part in billed_parts if isinstance(part, Charge))
        places = _billed_places(costs, tariff if system_charges else None)
        unlisted_regions = dict.fromkeys(region for _, region in places if region and region not in regions())
        unpriced = [part for part in billed_parts if isinstance(part, Unpriced)]
        unpriced += (Unpriced(f"the {region} surcharge", "cost", is_part=True) for region in unlisted_regions)
        load_assumptions = self._defaults.assumptions(
            lambda sender: sender.system is system and self.load.mean_at_least(sender)
        )
        return SystemCost(
            system, tuple(costs), transfers, system_charges, tuple(unpriced), places, tuple(load_assumptions)
        )

    @cached_property
    def _defaults(self) -> AssumedLoad:
        return with_defaults(self.load)

    @cached_property
    def _shares(self) -> FlowShares:
        return FlowShares(self.systems)

    def of_flows(self, cost: SystemCost) -> tuple[FlowCost, ...]:
        """Return the cost of each flow, the most expensive first.

        A cost that several flows share is divided by the load that each causes.
        """
        least: dict[Flow, float] = defaultdict(float)
        most: dict[Flow, float] = defaultdict(float)
        unpriced_by_flow: dict[Flow, list[Component]] = {}
        for charge, shares in self._charges_with_shares(cost):
            for flow, share in shares.items():
                least[flow] += charge.least * share
                most[flow] += charge.most * share
        for component_cost in cost.components:
            if component_cost.unpriced or component_cost.dependent or component_cost.within:
                for flow in self._shares.of(component_cost.component):
                    unpriced_by_flow.setdefault(flow, []).append(component_cost.component)
        # A flow with unpriced components only has a lower bound, so use the low end of its range.
        monthly_usd = most | {flow: least[flow] for flow in unpriced_by_flow}
        flow_costs = (
            FlowCost(
                flow, usd, _cost_per_million_requests(flow, usd), tuple(unpriced_by_flow.get(flow, ())), least[flow]
            )
            for flow, usd in monthly_usd.items()
        )
        return tuple(sorted(flow_costs, key=lambda flow_cost: (-flow_cost.month, flow_cost.flow.name)))

    def _charges_with_shares(self, cost: SystemCost) -> Iterator[tuple[Charge, Mapping[Flow, float]]]:
        """Yield each charge and transfer, with each flow's share of it."""
        for component_cost in cost.components:
            for charge in component_cost.charges:
                part = charge.pays if charge.pays in ("reads", "writes") else "total"
                yield charge, self._shares.of(component_cost.component, part)
        for moved in cost.moved:
            for transfer in moved.by_cause:
                yield Charge(transfer.what, transfer.cost, transfer.cost), self._shares.of_item(transfer.at)


def _billed_places(costs: list[ComponentCost], system_tariff: Tariff | None) -> tuple[tuple[str, str | None], ...]:
    """Return each distinct (provider, region) whose list prices are used, by components or the system's own items."""
    payers: list[ComponentCost | Tariff] = [cost for cost in costs if any(charge.source for charge in cost.charges)]
    if system_tariff is not None:
        payers.append(system_tariff)
    return tuple(dict.fromkeys((payer.provider, payer.region) for payer in payers if payer.provider))


def _cost_per_million_requests(flow: Flow, month: float) -> float | None:
    mean = flow.spec.mean
    return month / (float(mean) * MONTH) * 1e6 if mean else None
