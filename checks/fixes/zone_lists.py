"""Writes the `zones` that a fix shows, with the names that the manifest has."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator

from archlint.analysis.availability.domains import Domain, Topologies
from archlint.analysis.load.instances import zones
from archlint.analysis.memo import once
from archlint.fix import only_precautions
from archlint.plugin import Component, Remedy, System, implied_edit, quoted_edit, stated

_ENDS_IN_LETTER = re.compile(r"(?<![a-z])[a-f]$")
"""A zone that is named as clouds name theirs: `eu-west-1a`, `europe-west1-b`."""


def names_in_brackets(names: list[str]) -> str:
    """Return the names as a list of YAML. A name such as `1` gets quotes."""
    return "[" + ", ".join(name if name[:1].isalpha() else f'"{name}"' for name in names) + "]"


def zones_to_state(component: Component, count: int) -> tuple[str, ...]:
    """Return the field that places the component in `count` zones of its region, such as `zones: [a, b]`.

    Return nothing if the component sets no zones or already has enough, places each member individually, or is in a
    region with too few zones.
    """
    own_zones = zones(component)
    if not 0 < len(own_zones) < count or isinstance(stated(component.spec, "replication.members"), list):
        return ()
    groups = _zones_by_region(component.system).values()
    neighbours = next((group for group in groups if own_zones[0] in group), [])
    # A topology lists all zones that exist.
    new_names = () if _zones_of_topology(component.system) else _new_names(own_zones[0], count)
    names = list(dict.fromkeys((*own_zones, *neighbours, *new_names)))
    return (f"zones: {names_in_brackets(names[:count])}",) if len(names) >= count else ()


def in_new_zones(component: Component, count: int) -> Remedy:
    """Return " (`zones: [a, NEW_ZONE_1]`, ...)" for a component whose region has fewer than `count` zones, else ""."""
    own_zones = zones(component)
    has_members = isinstance(stated(component.spec, "replication.members"), list)
    if not 0 < len(own_zones) < count or has_members:
        return ""
    regions = stated(component.system.manifest.topology, "regions") or {}
    for name, region in regions.items():
        region_zones = stated(region, "zones") or ()
        if set(own_zones) <= set(region_zones):
            return _add_zones_to_region(component, name, region_zones, count)
    return ""


def _add_zones_to_region(component: Component, region: str, region_zones: Collection[str], count: int) -> Remedy:
    """Return the edits that grow the region to `count` zones, and place the component in all of them."""
    new_zones = [f"NEW_ZONE_{number}" for number in range(1, count - len(region_zones) + 1)]
    all_zones = names_in_brackets([*region_zones, *new_zones])
    if component.has_imported("zones"):
        return only_precautions(implied_edit("zones", all_zones, component))
    # The topology lists its zones as a mapping, which takes just the new ones, or as a list.
    new_entries = "{" + ", ".join(f"{zone}: {{}}" for zone in new_zones) + "}"
    listing = new_entries if isinstance(region_zones, dict) else all_zones
    in_topology = implied_edit(f'topology.regions["{region}"].zones', listing, from_top=True)
    return " (" + quoted_edit(f"zones: {all_zones}", component) + "; add the new zones to `topology` too)" + in_topology


def _zones_of_topology(system: System) -> list[str]:
    regions = stated(system.manifest.topology, "regions") or {}
    return [zone for region in regions.values() for zone in stated(region, "zones") or ()]


def _new_names(zone: str, count: int) -> Iterator[str]:
    """Yield names for further zones: with another last letter if the zone has one, or else names to replace."""
    if _ENDS_IN_LETTER.search(zone):
        yield from (zone[:-1] + letter for letter in "abc")
    yield from (f"NEW_ZONE_{number}" for number in range(1, count))


@once
def _zones_by_region(system: System) -> dict[Domain | None, list[str]]:
    """Return the zones that the system uses or lists in its topology, by their region if that is known."""
    names = [zone for component in system.components.values() for zone in zones(component)]
    names += _zones_of_topology(system)
    topologies = Topologies({system.name: system})
    by_region: dict[Domain | None, list[str]] = {}
    for name in dict.fromkeys(names):
        region = next((domain for domain in topologies.around(system, name) if domain.kind == "region"), None)
        by_region.setdefault(region, []).append(name)
    return by_region
