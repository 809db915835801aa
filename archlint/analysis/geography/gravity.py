"""Finds where components run, how far apart they are, and what moving data between them costs.

Sources: J. Gray, "Distributed computing economics", ACM Queue 6(3), 2008 (moving data against computing on it);
D. McCrory, "Data gravity in the clouds", 2010. Times in seconds, sizes in bytes, prices in USD per GB of 10^9
bytes, costs in USD per month of 30.4375 days.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping
from functools import cached_property
from typing import Any

from msgspec import Struct

from archlint.analysis.formulas.closures.bits import Bits
from archlint.analysis.formulas.closures.widest import Closures
from archlint.analysis.load.connections.callers import reads_from
from archlint.analysis.load.instances import placement, scale
from archlint.analysis.memo import once
from archlint.analysis.requests.objectives import flows_making
from archlint.analysis.requests.slo_scope import SloScope
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.technology import served_at
from archlint.analysis.values import Known
from archlint.common.time_units import MONTH
from archlint.system.elements import (
    NONE,
    Call,
    Client,
    Component,
    Datastore,
    Dependency,
    External,
    Flow,
    System,
    given,
    stated,
)

GB = 1e9

RARE = 0.01
"""A step that at most this share of requests takes cannot move the 99th percentile."""

type Shares = Mapping[str, float]
"""The share of instances in each region or zone. The shares add up to 1; empty if a place is not known."""


def transfer_cost(rate: float, size: float, price: float) -> float:
    """Return the USD a month for `rate` transfers per second of `size` bytes each, at `price` per GB."""
    return rate * size / GB * price * MONTH


def sequential_time(calls: float, parallel: int, rtt: float) -> float:
    """Return the network seconds of `calls` round trips, of which `parallel` are in flight at once."""
    return math.ceil(calls / max(1, parallel) - 1e-9) * rtt


class Objective(Struct, frozen=True):
    """A p99 latency target in seconds, and the flow or component that declares it."""

    seconds: float
    by: Flow | Component


class Geography:
    """Regions, zones and the links between them, over all systems of a run."""

    def __init__(self, systems: Mapping[str, System]) -> None:
        self.systems = systems
        self._around: dict[System, frozenset[str]] = {}

    @cached_property
    def _region_by_place(self) -> dict[str, str]:
        """Return the region of each zone. A region maps to itself."""
        regions: dict[str, str] = {}
        for name, region in self._stated_regions():
            regions[name] = name
            regions.update(dict.fromkeys(region.zones or (), name))
        return regions

    def _stated_regions(self) -> Iterator[tuple[str, Any]]:
        """Yield the name and spec of each region in the topologies of all systems."""
        for system in self.systems.values():
            yield from _topology_regions(system).items()

    @cached_property
    def _links(self) -> dict[frozenset[str], Any]:
        """Return the links of all topologies, by their two ends."""
        links: dict[frozenset[str], Any] = {}
        for system in self.systems.values():
            topology = system.manifest.topology
            if topology is None:
                continue
            for link in topology.links or ():
                links.setdefault(frozenset(link.between), link)
        return links

    @cached_property
    def is_wide(self) -> bool:
        """Return whether the topologies of the run have more than one region."""
        return len(set(self._region_by_place.values())) > 1

    def spans_regions(self, system: System) -> bool:
        """Return whether the system, its dependencies and its callers together involve more than one region."""
        return self.is_wide and len(self._regions_around(system)) > 1

    def _regions_around(self, system: System) -> frozenset[str]:
        """Return the regions that the system, its dependencies and its direct callers involve."""
        if system not in self._around:
            components = system.components.values()
            callers = (edge.source for component in components for edge in component.incoming)
            dependency_regions = self._region_bits.named(self._regions_below.of(components))
            caller_regions = (region for caller in callers for region in self._regions_known_to(caller))
            self._around[system] = frozenset((*_topology_regions(system), *dependency_regions, *caller_regions))
        return self._around[system]

    @cached_property
    def _region_bits(self) -> Bits[str]:
        return Bits()

    @cached_property
    def _regions_below(self) -> Closures[Component]:
        """Return a search that gives the regions of some components and all their dependencies, as bits."""
        return Closures(
            edges=lambda component: [(1.0, target) for edge in component.outgoing for target in edge.targets],
            marks=lambda component: self._region_bits.of(*self._regions_known_to(component)),
        )

    def _regions_known_to(self, component: Component) -> list[str]:
        """Return the regions of the component's own topology, and those of other topologies in which it runs."""
        placed = () if isinstance(component, External | Client) else self.regions(component)
        return [*_topology_regions(component.system), *(region for region in placed if region in self._region_by_place)]

    @property
    def prices_zones(self) -> bool:
        """Return whether any link between two places of one region has a price."""
        return bool(self._regions_with_zone_prices)

    def prices_zones_of(self, system: System) -> bool:
        """Return whether a link inside a region that the system involves has a price."""
        if not self.prices_zones:
            return False
        # None stands for links in no known region, which count for every system.
        regions = (None, *self._regions_around(system))
        return not self._regions_with_zone_prices.isdisjoint(regions)

    @cached_property
    def _regions_with_zone_prices(self) -> set[str | None]:
        """Return the regions that have a priced link inside them. None is for places in no known region."""
        priced_regions: set[str | None] = set()
        for ends, link in self._links.items():
            if link.price is not None:
                regions = set(map(self.region, ends))
                if len(regions) == 1:
                    priced_regions.update(regions)
        return priced_regions

    def region(self, place: str | None) -> str | None:
        """Return the region of a zone, or a region itself, or None if no topology has the place."""
        return None if place is None else self._region_by_place.get(place)

    def rtt(self, one: str, other: str) -> float | None:
        """Return the round trip between two regions in seconds: 0 within one region, None if no link declares it."""
        ends = frozenset((one, other))
        link = self._links.get(ends) or self._links_by_region.get(ends)
        if one == other:
            return 0.0
        return None if link is None else link.rtt

    @cached_property
    def _links_by_region(self) -> dict[frozenset[str], Any]:
        """Return the links by the regions of their ends: a link between two zones also links their regions."""
        return {
            frozenset(self._region_by_place.get(end, end) for end in ends): link for ends, link in self._links.items()
        }

    def price(self, one: str, other: str) -> float | None:
        """Return the USD per GB between two regions or zones: 0 within one place, None if no link declares it."""
        ends = frozenset((one, other))
        link = self._links.get(ends) or self._links_by_region.get(ends)
        if one == other:
            return 0.0
        return None if link is None else link.price

    @once
    def zones(self, component: Component) -> Shares:
        """Return the share of the component's instances in each of its declared zones.

        Without `zones`, a topic uses its broker's and a logical store its server's. `zones` is either a count per zone,
        or a list over which the instances spread evenly.
        """
        has_own_zones = stated(component.spec, "zones") is not None
        host = component if has_own_zones else served_at(component.host)
        declared_zones = stated(host.spec, "zones")
        members = stated(host.spec, "replication.members")
        if declared_zones is None and isinstance(members, list):
            return _member_shares(members, "zone")
        if isinstance(declared_zones, dict):
            return _counts_as_shares(declared_zones)
        size = scale(host)
        min_instances = size.value.least if isinstance(size, Known) else 0
        if min_instances:
            return _counts_as_shares(placement(host, min_instances))
        one_per_zone = dict.fromkeys(_zone_list(declared_zones), 1)
        return _counts_as_shares(one_per_zone)

    @once
    def regions(self, component: Component) -> Shares:
        """Return the share of the component's instances in each region; empty unless all regions are known."""
        if isinstance(component, External | Client):
            stated_region = stated(component.spec, "region")
            return {stated_region: 1.0} if stated_region is not None else {}
        shares: dict[str, float] = {}
        for zone, share in self.zones(component).items():
            region = self._region_by_place.get(zone)
            if region is None:
                return {}
            shares[region] = shares.get(region, 0.0) + share
        members = stated(component.spec, "replication.members")
        return shares or (_member_shares(members, "region") if isinstance(members, list) else {})

    def home(self, call: Call, target: Component) -> str | None:
        """Return the zone of the target's primary if only the primary can answer the call, or else None."""
        target = served_at(target)
        if not isinstance(target, Datastore) or stated(target.spec, "primary") is None:
            return None
        may_read_replica = call.reads and reads_from(call, target) != "primary"
        return None if may_read_replica else str(stated(target.spec, "primary"))

    def answering(self, call: Call, target: Component) -> Shares:
        """Return the regions that can answer a call to the target, with their shares."""
        home = self.region(self.home(call, target))
        return {home: 1.0} if home is not None else self.regions(target)

    def nearest(self, origin: str, places: Iterable[str]) -> float | None:
        """Return the shortest round trip in seconds from `origin` to any of the regions; None if one isn't set."""
        times = [self.rtt(origin, place) for place in places]
        if 0.0 in times:
            return 0.0
        if not times or None in times:
            return None
        return min(time for time in times if time is not None)

    def objective_of(self, call: Call) -> Objective | None:
        """Return the strictest p99 SLO of the requests that make the call, or None if they have none.

        If only some operations or flows make the call, only their SLOs count.
        """
        if not is_in_request(call):
            return None
        if not restriction_of(call):
            return self.objectives.get(call.caller)
        flow_slos = [(SloScope.objective(flow), flow) for flow in flows_making(call)]
        candidates = [Objective(float(slo.latency_p99), flow) for slo, flow in flow_slos if slo and slo.latency_p99]
        caller_p99 = stated(call.caller.spec, "slo.latency_p99")
        if isinstance(caller_p99, float | int):
            candidates += [Objective(float(caller_p99), call.caller)]
        return min(candidates, key=lambda objective: objective.seconds, default=None)

    @cached_property
    def objectives(self) -> dict[Component, Objective]:
        """Return each component's strictest p99 SLO: its own, or that of a flow which waits for it."""
        scope = SloScope(self.systems)
        p99_by_flow = {
            flow: seconds for flow in scope.flows if (seconds := given(scope.objective(flow)).latency_p99) is not None
        }
        # Each component is mapped to the first flow that needs it, so the strictest goes first.
        needed = scope.graph.needed_by(sorted(p99_by_flow, key=p99_by_flow.__getitem__), follows=_is_waited_for)
        strictest = {
            component: Objective(p99_by_flow[entry], entry)
            for component, entry in needed.items()
            if isinstance(entry, Flow)
        }
        for system in self.systems.values():
            for component in system.components.values():
                stated_p99 = stated(component.spec, "slo.latency_p99")
                if isinstance(stated_p99, float | int) and (
                    component not in strictest or stated_p99 < strictest[component].seconds
                ):
                    strictest[component] = Objective(float(stated_p99), component)
        return strictest


def _topology_regions(system: System) -> Mapping[str, Any]:
    topology = system.manifest.topology
    return (topology.regions or {}) if topology is not None else {}


def _is_waited_for(edge: Dependency) -> bool:
    return isinstance(edge.item, Call) and is_in_request(edge.item)


def is_in_request(call: Call) -> bool:
    """Return whether more than one request in a hundred waits for the call's answer."""
    return call.follows_request and call.spec.share > RARE and bool(call.spec.per_request)


def _zone_list(names: Any) -> list[str]:
    """Return the declared zones as a list, which is empty for None or `none`."""
    return [] if names is None or names == NONE else list(names)


def _member_shares(members: list[Any], place: str) -> Shares:
    """Return the share of replication members in each "zone" or "region"; empty if a member declares none."""
    counts: dict[str, int] = {}
    for member in members:
        name = getattr(member, place)
        if name is None:
            return {}
        counts[name] = counts.get(name, 0) + (1 if member.count is None else member.count)
    return _counts_as_shares(counts)


def _counts_as_shares(counts: Mapping[str, float]) -> Shares:
    total = sum(counts.values())
    return {place: count / total for place, count in counts.items() if count} if total else {}


def copies_by_region(geography: Geography, store: Component, copies: int) -> dict[str, int]:
    """Return the number of the store's copies in each region, or an empty dict if that is not known.

    Of listed members, only those that vote and are not asynchronous count. Without a list, the copies are spread evenly
    over the store's zones.
    """
    members = stated(store.spec, "replication.members")
    if isinstance(members, list):
        voters: dict[str, int] = {}
        for member in members:
            region = geography.region(member.zone) or geography.region(member.region)
            if region is None:
                return {}
            if member.votes is not False and member.mode != "async":
                voters[region] = voters.get(region, 0) + (1 if member.count is None else member.count)
        return voters
    regions: dict[str, int] = {}
    for zone, count in placement(store, copies).items():
        region = geography.region(zone)
        if region is None:
            return {}
        if count:
            regions[region] = regions.get(region, 0) + count
    return regions


def commit_time(geography: Geography, leader: str, held: Mapping[str, int], quorum: int) -> float | None:
    """Return the round trip in seconds from the leader to the farthest copy that a quorum needs.

    That is the (quorum - 1)th nearest other copy. `held` has the number of copies by region. Return None if the time of
    a link isn't set.
    """
    times: list[tuple[float, int]] = []
    for region, count in held.items():
        time = geography.rtt(leader, region)
        if time is None:
            return None
        times.append((time, count))
    acknowledgements, slowest_rtt = 0, 0.0
    if quorum > 0:
        for time, count in sorted(times):
            if acknowledgements < quorum and count:
                acknowledgements = acknowledgements + count
                slowest_rtt = time
    return slowest_rtt
