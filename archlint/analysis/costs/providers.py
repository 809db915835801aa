"""Finds the provider and region of a component, from its technology, its location or the rest of its system."""

from __future__ import annotations

from functools import lru_cache
from typing import Any

from archlint.analysis.technology import running
from archlint.knowledge.planning.price import PriceList, provider_named
from archlint.knowledge.planning.regions import factor_of, provider_at, region_named
from archlint.system.elements import Component, System, stated


def billed_by(component: Component, prices: PriceList, technology: str | None) -> str | None:
    """Return the provider that bills the component, or None if the manifest implies none or several.

    `technology` is the name in the price list.
    """
    return (
        _canonical_provider(stated(component.spec, "billing.provider"))
        or _only_seller(prices, technology)
        or _provider_by_location(component)
        or provider_of_system(component.system, prices)
    )


@lru_cache(maxsize=1)
def provider_of_system(system: System, prices: PriceList) -> str | None:
    """Return the system's provider, or None if the manifest implies none or several.

    The result is cached, because each component may ask.
    """
    place = region_named(stated(system.spec, "billing.region") or "")
    if billed := _canonical_provider(stated(system.spec, "billing.provider")) or provider_at(place or ""):
        return billed
    technologies = filter(None, map(running, system.components.values()))
    sellers = {_only_seller(prices, technology.slug) for technology in technologies}
    region_providers = {
        _canonical_provider(region.provider) or provider_at(name) for name, region in _topology_regions(system)
    }
    providers = (sellers | region_providers) - {None}
    return next(iter(providers)) if len(providers) == 1 else None


def region_of(component: Component) -> str | None:
    """Return the provider's name for the component's region, or else the system's. Of several, the cheapest."""
    places = {_provider_region(component.system, place) for place in _region_or_zones(component)}
    return min(filter(None, places), key=_price_sort_key, default=None) or region_of_system(component.system)


@lru_cache(maxsize=1)
def region_of_system(system: System) -> str | None:
    """Return the system's billing region, or else the cheapest region of its topology."""
    named = (_provider_region(system, name) for name, _ in _topology_regions(system))
    billed = stated(system.spec, "billing.region")
    return _provider_region(system, billed) if billed else min(filter(None, named), key=_price_sort_key, default=None)


def _price_sort_key(region: str) -> tuple[float, str]:
    return factor_of(region), region


def _region_or_zones(component: Component) -> list[str]:
    region = stated(component.spec, "billing.region") or stated(component.spec, "region")
    return [region] if isinstance(region, str) else [str(zone) for zone in stated(component.spec, "zones") or ()]


def _provider_region(system: System, place: str) -> str | None:
    """Return the provider's name for the region of a zone or region, or None if no provider uses the name."""
    enclosing_region = next(
        (name for name, region in _topology_regions(system) if place in (region.zones or ())), place
    )
    return region_named(enclosing_region) or region_named(place)


def regions_of(component: Component) -> int:
    """Return the number of regions that bill the component, or 1 if its zones do not say."""
    zones = set(stated(component.spec, "zones") or ())
    return max(1, sum(not zones.isdisjoint(region.zones or ()) for _, region in _topology_regions(component.system)))


@lru_cache(maxsize=256)
def _only_seller(prices: PriceList, technology: str | None) -> str | None:
    """Return the provider that sells the technology, or None unless there is exactly one."""
    sold_by = {price.provider for price in prices.of(technology)} if technology is not None else set()
    return next(iter(sold_by)) if len(sold_by) == 1 else None


def _provider_by_location(component: Component) -> str | None:
    """Return the provider of the component's region or zones, or None unless there is exactly one."""
    providers = {_provider_of_place(component.system, place) for place in _region_or_zones(component)} - {None}
    return next(iter(providers)) if len(providers) == 1 else None


def _provider_of_place(system: System, place: str) -> str | None:
    for name, region in _topology_regions(system):
        if place == name or place in (region.zones or ()):
            return _canonical_provider(region.provider) or provider_at(name)
    return provider_at(region_named(place) or "")


def _topology_regions(system: System) -> list[tuple[str, Any]]:
    topology = system.manifest.topology
    return list((topology.regions or {}).items()) if topology is not None else []


def _canonical_provider(provider: str | None) -> str | None:
    return provider_named(provider) if provider else None
