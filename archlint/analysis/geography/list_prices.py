"""Looks up providers' list prices for traffic between zones. They are used if a manifest declares no price."""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.memo import once
from archlint.analysis.technology import technology_of
from archlint.system.elements import Component, System, stated
lazy from archlint.knowledge.catalogue import Catalogue

CROSS_ZONE = "cross_zone_price"

_BILLED_BOTH_WAYS = "each direction"
"""A keyword of `scope` in technology files. Users' own files have it too, so it cannot be reworded."""

_MACHINE_TECHNOLOGY = {"aws": "ecs", "gcp": "gke"}
"""By provider, a technology whose traffic is billed as that of plain machines."""


class ListPrice(NamedTuple):
    """`amount` in USD per GB; `text` names the list and its year."""

    amount: float
    text: str


def between_zones(component: Component, knowledge: Catalogue) -> ListPrice | None:
    """Return the list price per GB of cross-zone traffic for the component's managed technology, or None.

    If each direction is billed, the price is doubled: a byte is billed as it leaves and as it arrives.
    """
    return _cross_zone_list_price(technology_of(component), knowledge)


def of_provider(component: Component, knowledge: Catalogue) -> ListPrice | None:
    """Return the list price per GB between zones for plain machines of the component's provider, or None."""
    return _cross_zone_price_of_provider(component.system, frozenset(stated(component.spec, "zones") or ()), knowledge)


@once
def _cross_zone_price_of_provider(system: System, zones: frozenset[str], knowledge: Catalogue) -> ListPrice | None:
    """Return the cross-zone list price of the provider of these zones, or None unless there is exactly one."""
    regions = stated(system.manifest.topology, "regions") or {}
    providers = {str(region.provider).lower() for region in regions.values() if zones.intersection(region.zones or ())}
    if len(providers) != 1:
        return None
    return _cross_zone_list_price(_MACHINE_TECHNOLOGY.get(providers.pop()), knowledge)


@once
def _cross_zone_list_price(technology_name: str | None, knowledge: Catalogue) -> ListPrice | None:
    """Return the technology's unconditional list price per GB between zones, doubled if both ends pay, or None."""
    technology = None if technology_name is None else knowledge.technology(technology_name)
    if technology is None:
        return None
    price = next(
        (limit for limit in technology.limits_named(CROSS_ZONE) if limit.kind == "price" and not str(limit.condition)),
        None,
    )
    if price is None:
        return None
    billed_directions = 2 if _BILLED_BOTH_WAYS in price.scope else 1
    return ListPrice(price.amount * billed_directions, f"list price of {technology.name}, {price.source.year}")
