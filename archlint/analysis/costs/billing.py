"""Prices the items that `billing` lists by name: further machines, disks, addresses and other resources."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import lru_cache

from msgspec.structs import replace

from archlint.analysis.costs.charges import Charge, Unpriced, shown_count
from archlint.analysis.costs.machines import SPOT, Count, with_licence
from archlint.analysis.costs.tariff import Tariff, source_of
from archlint.analysis.values import Unknown
from archlint.knowledge.planning.price import Price, PriceList, word_of
from archlint.system.elements import stated

_USAGE_UNITS = ("million_requests", "request", "gb", "tib", "mb", "gb_second", "vcpu_second")


def billed_charges(spec: object, tariff: Tariff, count: Count) -> Iterator[Charge | Unpriced]:
    """Yield the charges for the `billing` items of a system, or of a component with `count` instances."""
    total = stated(spec, "billing.total") or {}
    maximums = stated(spec, "billing.up_to") or {}
    for name in {**total, **maximums}:
        least = total.get(name, 0)
        yield from _item_charges(name, least, max(least, maximums.get(name, least)), tariff)
    for name, per_instance in (stated(spec, "billing.each") or {}).items():
        if isinstance(count, Unknown):
            yield Unpriced(f"{name} per instance", count.fields[0], is_part=True)
        else:
            min_instances, max_instances = count.value
            yield from _item_charges(name, per_instance * min_instances, per_instance * max_instances, tariff)


def lists_machines(spec: object, tariff: Tariff, named: str | None) -> bool:
    """Return whether `billing.total` counts the component's machines, which replaces the instance count.

    If the component names a machine (`named`), only that machine counts. Other listed machines are extras.
    """
    total = stated(spec, "billing.total") or {}
    if named is not None:
        return any(name.partition(" ")[0] == named for name in total)
    prices = (_find_item_price(name, tariff)[0] for name in total)
    return any(price is not None and (price.pays in ("instance", "node") or price.is_capacity) for price in prices)


def _item_charges(name: str, least: float, most: float, tariff: Tariff) -> Iterator[Charge | Unpriced]:
    """Yield the charges for `least` to `most` units of the billing item `name`."""
    price, tariff = _find_item_price(name, tariff)
    if not most:
        return
    is_spot = not SPOT.isdisjoint(tariff.words)  # spot prices change daily, so the list has none
    if price is None or (price.pays == "instance" and is_spot):
        yield Unpriced(name, "cost", is_part=True)
    elif price.pays == "instance":
        yield from with_licence(price, least, most, tariff)
    else:
        unit = "GB" if price.per.startswith("gb_") else "x"
        label = f"{shown_count(least, most)} {unit} {price.item}"
        yield Charge(label, price.of_units(least), price.of_units(most), source_of(price))


def _find_item_price(name: str, tariff: Tariff) -> tuple[Price | None, Tariff]:
    """Return the price of a billing item, or None, and the tariff that applies to the item."""
    items = _monthly_prices(tariff.prices)
    for technology in (tariff.technology, None):  # None has the items that any technology can use
        price = items.get((technology, name.lower()))
        if price is not None:
            price_of_variant = price.under(tariff.words)
            regional_price = tariff.here(price_of_variant)
            return regional_price, tariff

    # Otherwise the item may be a machine. Words after its name give its variant: `P1v3 windows`.
    machine_name, *variant = name.split() or [name]
    variant_tariff = replace(tariff, words=tariff.words.union(map(word_of, variant)))
    machine = variant_tariff.machine_named(machine_name)
    if machine is None:
        return None, tariff
    return machine, replace(variant_tariff, provider=machine.provider, technology=machine.technology, machine=machine)


@lru_cache(maxsize=2)
def _monthly_prices(prices: PriceList) -> Mapping[tuple[str | None, str], Price]:
    """Return the prices of what is rented by the month, except machines, by technology and item name."""
    # The user's prices come last in the list, so they win.
    rented = (price for price in prices.prices if price.pays != "instance" and price.per not in _USAGE_UNITS)
    return {(price.technology, price.item.lower()): price for price in rented}
