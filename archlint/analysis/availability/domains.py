"""Finds the failure domains of components, and which share of a component is in each domain."""

from __future__ import annotations

import re
from collections.abc import Hashable, Iterable, Mapping
from functools import cached_property
from typing import Any

from msgspec import Struct

from archlint.analysis.replication.members import unlisted_members
from archlint.system.elements import NONE, Component, Datastore, External, System, stated

WIDE = frozenset({"region", "provider", "account"})
"""Kinds that hold whole systems: to run in only one of them is acceptable if the error budget allows its loss."""

HOST = "host"
"""The kind of domain that holds whole instances. Its loss is like a crash, but takes longer to recover."""

SOFTWARE = frozenset({"image", "version", "software", "update_window"})
"""Kinds that all replicas of one component always share: they matter only for a component and its fallback."""


class Domain(Struct, frozen=True):
    """A failure domain; one of the same kind and name is the same in every system of a run."""

    kind: str
    name: str

    @property
    def label(self) -> str:
        """Return the domain as a report names it, such as "zone a"."""
        return "".join(label_parts(self))

    @property
    def quoted_label(self) -> str:
        """Return the label for a sentence, such as "zone 'a'"."""
        # A draft names an unknown zone after what runs in it: `of-db`.
        if self.kind == "zone" and self.name.startswith("of-"):
            return f"the zone of '{self.name.removeprefix('of-')}'"
        return f"{self.noun} '{self.name}'"

    @property
    def noun(self) -> str:
        """Return the kind in plain words, such as "power feed"."""
        return "power feed" if self.kind == "power" else self.kind.replace("_", " ").replace("-", " ")


LabelParts = tuple[str, str]
"""A label as the words before the name, and the name: ("zone ", "a"), or ("", "db") for a component."""


def label_parts(element: Component | Domain) -> LabelParts:
    """Return the element's `label` with the name kept separate, so that a report can quote it."""
    if not isinstance(element, Domain):
        return "", element.label
    # A draft names an unknown zone after what runs in it: `of-db`.
    if element.kind == "zone" and element.name.startswith("of-"):
        return "the zone of ", element.name.removeprefix("of-")
    return f"{element.kind.replace('_', ' ').replace('-', ' ')} ", element.name


class Share(Struct, frozen=True):
    """The part of a component that is in a domain.

    `of` is the number of zones (or values in a domain's list) that hold instances, and `places` is how many of them are
    in the domain. The domain holds `instances` of the `total`; both are None if the size of the component is not
    declared.
    """

    places: int
    of: int
    instances: int | None = None
    total: int | None = None

    @property
    def whole(self) -> bool:
        """Return whether the domain holds all of the component, as in 3 `places` out `of` 3 zones."""
        return self.places == self.of


class Topologies:
    """The domains that hold the zones and regions of each system."""

    def __init__(self, systems: Mapping[str, System]) -> None:
        self._domains_by_place = {system: _domains_of_places(system) for system in systems.values()}
        self._shares: dict[Hashable, Mapping[Domain, Share]] = {}

    def around(self, system: System, place: str) -> tuple[Domain, ...]:
        """Return the zone or region as a domain, and the domains that contain it."""
        return self._domains_by_place.get(system, {}).get(place) or _domains_from_zone_name(place)

    def availability(self, domain: Domain) -> float | None:
        """Return the declared availability of a zone or region, or None."""
        return self._availabilities.get(domain)

    @cached_property
    def _availabilities(self) -> dict[Domain, float]:
        """Return each zone's and region's declared availability. If several systems set one, the first counts."""
        availabilities: dict[Domain, float] = {}
        for system in self._domains_by_place:
            for domain, availability in _stated_availabilities(system).items():
                if availability is not None:
                    availabilities.setdefault(domain, availability)
        return availabilities

    def shares(self, component: Component, instances: int | None) -> Mapping[Domain, Share]:
        """Return the component's share in each of its declared domains, and in the domains that contain its zones.

        A single instance that may run in several zones counts for none of them, only for a domain that contains them
        all. Components in the same places share one mapping.
        """
        placement = component.system, instances, _placement_key(component)
        shares = self._shares.get(placement)
        if shares is None:
            shares = self._compute_shares(component, instances)
            self._shares[placement] = shares
        return shares

    def _compute_shares(self, component: Component, instances: int | None) -> dict[Domain, Share]:
        """Return the component's share in each failure domain, from `zones`, `domains`, `region` and `provider`."""
        shares = self._shares_from_zones(component, instances)
        stated_domains = stated(component.spec, "domains")
        if isinstance(stated_domains, dict):
            for kind, name_or_names in stated_domains.items():
                names = list(name_or_names) if isinstance(name_or_names, list) else [name_or_names]
                for name, share in _spread_evenly(names, instances).items():
                    shares.setdefault(Domain(kind, str(name)), share)
        if isinstance(component, External) and component.spec.region:
            shares.setdefault(Domain("region", component.spec.region), Share(1, 1, instances, instances))
        provider = stated(component.spec, "provider")
        if provider:
            shares.setdefault(Domain("provider", str(provider)), Share(1, 1, instances, instances))
        return shares

    def _shares_from_zones(self, component: Component, instances: int | None) -> dict[Domain, Share]:
        """Return the component's share in each of its zones, and in the domains that contain those zones."""
        counts = zone_counts(component, instances)
        # A single instance that may run in several zones is only lost with a domain that contains them all.
        is_movable = instances == 1 and len(counts) > 1
        zone_count = len(counts)
        total = _sum_if_all_known(list(counts.values()))
        zone_counts_by_domain: dict[Domain, list[int | None]] = {}
        for zone, count in counts.items():
            for domain in self.around(component.system, zone):
                zone_counts_by_domain.setdefault(domain, []).append(count)
        return {
            domain: Share(len(zone_instances), zone_count, _sum_if_all_known(zone_instances), total)
            for domain, zone_instances in zone_counts_by_domain.items()
            if not is_movable or len(zone_instances) == zone_count
        }


def _domains_from_zone_name(zone: str) -> tuple[Domain, ...]:
    """Return the zone as a domain, and its region if the name of the zone shows it."""
    # AWS and Google Cloud name a zone after its region: us-east-1a, europe-west1-b.
    if zone.count("-") > 1:
        match = re.fullmatch(r"([a-z]{2}(?:-[a-z]+)+-\d)[a-z]|([a-z]+-[a-z]+\d+)-[a-z]", zone)
        if match is not None:
            aws_region, google_region = match.groups()
            return Domain("zone", zone), Domain("region", aws_region or google_region)
    return (Domain("zone", zone),)


def _placement_key(component: Component) -> Hashable:
    """Return a key of all places that a component declares. It is equal for the same places in the same order."""
    spec = component.spec
    zones, domains, provider = (getattr(spec, name, None) for name in ("zones", "domains", "provider"))
    members = tuple(_members_by_zone(component).items()) if getattr(spec, "replication", None) else ()
    return _hashable(zones), _hashable(domains), provider, members, getattr(spec, "region", None)


def _hashable(value: Any) -> Hashable:
    """Return the value with its lists and dictionaries turned into tuples."""
    if isinstance(value, dict):
        return tuple((key, _hashable(item)) for key, item in value.items())
    return tuple(value) if isinstance(value, list) else value


def zone_counts(component: Component, instances: int | None) -> dict[str, int | None]:
    """Return the number of instances in each zone that holds some; a number is None if it isn't set."""
    zones = stated(component.spec, "zones")
    members_by_zone = _members_by_zone(component)
    if members_by_zone and zones is not None and _members_override_zones(component, members_by_zone, zones):
        return members_by_zone
    if isinstance(zones, dict):
        return {zone: count for zone, count in zones.items() if count}
    if zones is not None and zones != NONE:
        if instances == 1:
            return dict.fromkeys(zones, 1)  # a single instance may run in any of them
        return {zone: share.instances for zone, share in _spread_evenly(zones, instances).items()}
    return members_by_zone


def _members_override_zones(component: Component, members_by_zone: Mapping[str, int | None], zones: Any) -> bool:
    """Return whether `replication.members` says more precisely than `zones` where the replicas are."""
    member_zones = {member.zone for member in stated(component.spec, "replication.members")}
    if isinstance(zones, list) and {*members_by_zone, *member_zones} >= set(zones):
        return True  # they give counts, and may include an arbiter elsewhere
    if not zones:
        return False
    # They may list every replica of a record, even if the cluster spans more zones.
    member_count = _sum_if_all_known(list(members_by_zone.values()))
    return bool(member_count == stated(component.spec, "replication.factor"))


def _members_by_zone(component: Component) -> dict[str, int | None]:
    """Return the number of replication members in each zone; empty if any member's place is unknown."""
    members = stated(component.spec, "replication.members")
    if members and unlisted_members(component):
        return {}
    is_quorum = stated(component.spec, "replication.mode") in (None, "quorum")
    counts: dict[str, int | None] = {}
    if isinstance(members, list):
        for member in members:
            # In a quorum, only the members that vote matter.
            if is_quorum and member.votes is False:
                continue
            place = member.zone or (member.region if component.system.manifest.topology else None)
            if place is None:
                return {}
            counts[place] = (counts.get(place) or 0) + (1 if member.count is None else member.count)
    return counts


def places_known(component: Component) -> bool:
    """Return whether the manifest declares the zones of the component."""
    zones = stated(component.spec, "zones")
    return bool(zones and zones != NONE) or bool(_members_by_zone(component))


def primary_stands_in(component: Component, domain: Domain, topologies: Topologies) -> bool:
    """Return whether the node that accepts writes may be in the domain; True if its zone isn't set."""
    primary = stated(component.spec, "primary") if isinstance(component, Datastore) else None
    if primary is None or domain.kind not in ("zone", "region"):
        return True
    return domain in topologies.around(component.system, primary)


def _spread_evenly(names: Iterable[Any], instances: int | None) -> dict[Any, Share]:
    """Return the share of each place if the instances are divided evenly among the places with these names."""
    names = list(dict.fromkeys(names))
    if instances is None:
        return {name: Share(places=1, of=len(names)) for name in names}
    # With fewer instances than places, the last places stay empty. Any remainder goes to the first ones.
    used = names[:instances]
    per_place, remainder = divmod(instances, len(used)) if used else (0, 0)
    shares = {}
    for index, name in enumerate(used):
        count = per_place + 1 if index < remainder else per_place
        shares[name] = Share(places=1, of=len(used), instances=count, total=instances)
    return shares


def _sum_if_all_known(counts: list[int | None]) -> int | None:
    stated_counts = [count for count in counts if count is not None]
    return sum(stated_counts) if len(stated_counts) == len(counts) else None


def _domains_of_places(system: System) -> dict[str, tuple[Domain, ...]]:
    """Return, for each region and zone of the topology, the place itself and the domains that contain it."""
    topology = system.manifest.topology
    by_place: dict[str, tuple[Domain, ...]] = {}
    domains_of_zones: dict[str, tuple[Domain, ...]] = {}
    if topology is not None:
        for name, region in (topology.regions or {}).items():
            region_domains = [Domain("region", name)]
            if region.provider:
                region_domains.append(Domain("provider", region.provider))
            region_domains.extend(_stated_domains(region.domains))
            by_place[name] = tuple(dict.fromkeys(region_domains))
            zones = region.zones if isinstance(region.zones, dict) else dict.fromkeys(region.zones or ())
            for zone, spec in zones.items():
                zone_domains = _stated_domains(getattr(spec, "domains", None))
                domains = tuple(dict.fromkeys((Domain("zone", zone), *zone_domains, *region_domains)))
                # If several regions use a zone name, such as 1, keep only the domains that they share.
                earlier = domains_of_zones.get(zone, domains)
                domains_of_zones[zone] = tuple(domain for domain in domains if domain in earlier)
    return by_place | domains_of_zones


def _stated_domains(values: Any) -> list[Domain]:
    """Return the domains that a zone or region declares under `domains`."""
    # A place is in only one domain of a kind, so a list of names is ignored.
    return [Domain(kind, name) for kind, name in (values or {}).items() if isinstance(name, str)]


def _stated_availabilities(system: System) -> dict[Domain, float | None]:
    topology = system.manifest.topology
    availabilities: dict[Domain, float | None] = {}
    if topology is not None:
        for name, region in (topology.regions or {}).items():
            availabilities[Domain("region", name)] = region.availability
            if not isinstance(region.zones, dict):
                continue
            for zone, spec in region.zones.items():
                availabilities.setdefault(Domain("zone", zone), getattr(spec, "availability", None))
    return availabilities
