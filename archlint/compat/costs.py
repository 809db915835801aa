"""Released functions of `archlint.analysis.costs` that took a price list where today's take a tariff."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from archlint.analysis.costs.charges import Charge, Unpriced
from archlint.analysis.costs.machines import instance_charges, machine_price
from archlint.analysis.costs.tariff import Tariff, source_of, tariff_of
from archlint.analysis.load.rates.offered_load import Load
from archlint.common.records import replace
from archlint.system.elements import Component, stated

if TYPE_CHECKING:
    from archlint.knowledge.planning.price import Price, PriceList


def _tariff_for_provider(component: Component, prices: PriceList, provider: str | None) -> Tariff:
    return replace(tariff_of(component, prices), provider=provider)


def machine_charges(
    component: Component, prices: PriceList, provider: str | None, load: Load
) -> Iterator[Charge | Unpriced]:
    """Return the charges for a component's instances at a provider."""
    return instance_charges(component, _tariff_for_provider(component, prices, provider), load)


def price_of_one(component: Component, prices: PriceList, provider: str | None) -> tuple[float, str, str] | Unpriced:
    """Return the amount, item and source of the price of one machine of a component, or `Unpriced`."""
    charge = machine_price(component, _tariff_for_provider(component, prices, provider))
    return charge if isinstance(charge, Unpriced) else (charge.amount, charge.item, source_of(charge))


def as_set(price: Price, component: Component) -> Price:
    """Return a price adjusted by the factors for the component's settings."""
    return price.under((stated(component.spec, "settings") or {}).values())


def machine_of(component: Component, prices: PriceList) -> Price | None:
    """Return the price of a component's machine, with its settings already applied, or None."""
    machine = tariff_of(component, prices).machine
    # Without factors, `as_set` does not apply the settings a second time.
    return machine and machine._replace(factors=())


def provider_of(component: Component, prices: PriceList) -> str | None:
    return tariff_of(component, prices).provider
