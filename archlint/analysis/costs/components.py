"""Computes the cost of one component: its declared `cost`, or otherwise its machines, data, usage and options."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import lru_cache

from msgspec.structs import replace

from archlint.analysis.costs.billing import billed_charges, lists_machines
from archlint.analysis.costs.charges import Charge, ComponentCost, Dependent, Unpriced
from archlint.analysis.costs.machines import credit_charges, instance_charges, instances, size_of
from archlint.analysis.costs.options import option_charges, unpriced_options
from archlint.analysis.costs.storage import backup_charges, storage_charges
from archlint.analysis.costs.tariff import Tariff, named_machine, tariff_of
from archlint.analysis.costs.usage import kept_ready, usage_charges, usage_prices
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.technology import server_of, slug_of
from archlint.system.elements import NONE, Client, Component, External, Job, System, Topic, stated
lazy from archlint.knowledge.planning.price import Price, PriceList

CostTerm = Charge | Dependent | Unpriced

FREE = (Client, Topic)
"""Clients pay for themselves; topics are paid with their broker."""


def cost_of(component: Component, prices: PriceList, load: Load) -> ComponentCost | None:
    """Return the component's monthly cost, or None for a client, a topic, or a component with `cost: none`."""
    if isinstance(component, FREE) or stated(component.spec, "cost") == NONE:
        return None
    billed = stated(component.spec, "cost")
    if billed is not None:
        return ComponentCost(component, (Charge("as billed", float(billed), float(billed)),))
    server = server_of(component)
    if server is not None:
        return ComponentCost(component, within=server)
    tariff = tariff_of(component, prices)
    host = _paid_host(component, tariff)
    if host is None:
        parts = _all_charges(component, tariff, load)
    else:
        parts = _charges_apart_from_host(component, host, tariff, load)
    return _cost_from_parts(component, parts, tariff, host)


def _cost_from_parts(
    component: Component, all_parts: Iterable[CostTerm], tariff: Tariff, host: Component | None
) -> ComponentCost:
    parts = list(all_parts)
    return ComponentCost(
        component,
        tuple(part for part in parts if isinstance(part, Charge)),
        tuple(part for part in parts if isinstance(part, Dependent)),
        tuple(part for part in parts if isinstance(part, Unpriced)),
        host,
        tariff.provider,
        tariff.region,
    )


def _paid_host(component: Component, tariff: Tariff) -> Component | None:
    """Return the host whose machines or bill already pay for the component, or None if it pays for itself."""
    has_managed_machine = tariff.machine is not None and tariff.machine.technology
    if has_managed_machine or "fargate" in tariff.words:
        return None
    hosts = [target for edge in component.outgoing if edge.kind == "runs_on" for target in edge.targets]
    # A component that only reserves CPU and memory is assumed to run in its system's cluster.
    if not hosts and tariff.technology is None and named_machine(component) is None and size_of(component):
        hosts = _clusters(component.system, tariff.prices)
    for host in hosts:
        if _states_machines(host, tariff.prices):
            return host
    return None


@lru_cache(maxsize=1)
def _clusters(system: System, prices: PriceList) -> list[Component]:
    """Return the system's components that are clusters, whose machines are paid on top of a fee.

    A component that only reserves a share of a machine runs in such a cluster, and must not be paid twice.
    """
    return [
        component
        for component in system.components.values()
        if any(map(_excludes_machines, prices.of(slug_of(component))))
    ]


def _excludes_machines(price: Price) -> bool:
    """Return whether the price is a fee on top of which the machines are paid."""
    return price.use == "plus-machines"


def _states_machines(component: Component, prices: PriceList) -> bool:
    """Return whether the component declares a cost, a machine type or size, or machines in `billing`."""
    if stated(component.spec, "cost") is not None or named_machine(component) is not None or size_of(component):
        return True
    if not stated(component.spec, "billing.total"):
        return False
    return lists_machines(component.spec, tariff_of(component, prices), named=None)


def _charges_apart_from_host(component: Component, host: Component, tariff: Tariff, load: Load) -> Iterator[CostTerm]:
    """Yield the storage and extras of a component whose machines are paid with its host."""
    # Volumes are rented apart from a cluster's machines. The host's declared `cost` is assumed to include them.
    if stated(host.spec, "cost") is None:
        host_tariff = tariff_of(host, tariff.prices)
        tariff = replace(tariff, provider=host_tariff.provider, technology=None, machine=None)
        yield from storage_charges(component, tariff)
        yield from _extra_charges(component, tariff, load)


def _all_charges(component: Component, tariff: Tariff, load: Load) -> Iterator[CostTerm]:
    """Yield the charges of a component that no host pays for: usage, machines, storage and extras."""
    if isinstance(component, External | Job):
        yield from _external_or_job_charges(component, tariff, load)
        return
    yield from usage_charges(component, usage_prices(tariff), load, tariff.words)
    prices_only_busy_time = tariff.of("busy_memory") and not tariff.of("warm_memory")
    if prices_only_busy_time and kept_ready(component):
        yield Unpriced("warm instances", "cost", is_part=True)
    billing_lists_machines = lists_machines(component.spec, tariff, named_machine(component))
    if not billing_lists_machines and _needs_machines(component, tariff):
        yield from instance_charges(component, tariff, load)
    yield from credit_charges(component, tariff)
    yield from storage_charges(component, tariff)
    yield from _extra_charges(component, tariff, load, billing_lists_machines)


def _extra_charges(component: Component, tariff: Tariff, load: Load, is_listed: bool = False) -> Iterator[CostTerm]:
    """Yield the charges for options, backups and `billing` items, and the options without a price.

    `is_listed` means that `billing` counts the component's capacity, so no setting is needed for it.
    """
    for option in option_charges(component, tariff, load):
        asks_for_capacity = isinstance(option, Unpriced) and not option.is_part
        if not (is_listed and asks_for_capacity):
            yield option
    yield from backup_charges(component, tariff)
    if stated(component.spec, "billing") is not None:
        yield from billed_charges(component.spec, tariff, instances(component, load))
    yield from unpriced_options(component, tariff)


def _external_or_job_charges(component: Component, tariff: Tariff, load: Load) -> Iterator[CostTerm]:
    """Yield the charges of an external service or a job: usage at its provider's prices, and `billing` items."""
    prices = tariff.prices.sold_by(str(stated(component.spec, "provider") or component.name))
    # A cloud provider's list covers many products, so its name alone doesn't say which usage prices apply.
    sells_machines = any(price.pays == "instance" for price in prices)
    parts: list[CostTerm] = [] if sells_machines else list(usage_charges(component, prices, load))
    parts += billed_charges(component.spec, tariff, instances(component, load))
    yield from parts or [Unpriced("no list price", "cost")]


def _needs_machines(component: Component, tariff: Tariff) -> bool:
    """Return whether the component pays for machines.

    It does not if the provider sells the technology by use, as a whole, or in units of capacity.
    """
    is_sold_in_capacity_units = any(price.is_capacity and price.by for price in tariff.of("other"))
    if is_sold_in_capacity_units:
        return False
    is_self_hosted = tariff.technology is None
    if is_self_hosted or named_machine(component) is not None or tariff.of("vcpu", "node"):
        return True
    is_sold_by_size = any(price.all_copies and price.per == "gb_hour" for price in tariff.of("storage"))
    if is_sold_by_size:
        return False
    if tariff.prices.machines(tariff.technology):
        return True
    # Any other price covers the machines, unless it is only a fee on top of them.
    main_prices = [
        price
        for price in tariff.listed
        if price.applies(tariff.words) and price.pays not in ("backup", "licence", "other")
    ]
    return not main_prices or any(map(_excludes_machines, main_prices))
