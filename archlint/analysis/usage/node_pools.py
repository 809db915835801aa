"""Compares the requests of what runs on a host with the size of its nodes, and counts those nodes."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import at_least, at_most
from archlint.analysis.load import instances
from archlint.analysis.orchestration import EVERY_HOST
from archlint.analysis.timing.proxies import standbys
from archlint.analysis.usage.survivors import guests_of
from archlint.analysis.values import Known
from archlint.system.elements import NONE, Component, Job, stated
lazy from archlint.analysis.load.capacity import Capacity

NODE_SIZES = {
    "memory": ("memory.limit", "scheduling.limits.memory", "scheduling.requests.memory"),
    "cpu": ("scheduling.limits.cpu", "scheduling.requests.cpu"),
}
"""For each resource, the fields of a host that can give the size of one node. The first that is set counts."""


class Request(Struct, frozen=True):
    """What `each` of the `count` instances of a guest reserves. Without a count, one runs on every node."""

    guest: Component
    each: float
    count: int | None


class Room(Struct, frozen=True):
    """One resource of a host's nodes: the `size` of a node, and the requests of the guests that declare one."""

    resource: str
    size: float
    requests: tuple[Request, ...]

    @property
    def free_per_node(self) -> float:
        """Return what the instances that run on every node leave of one."""
        return max(0.0, self.size - sum(request.each for request in self.requests if request.count is None))

    @property
    def requested(self) -> float:
        """Return the total of the requests, without those on every node."""
        return sum(request.each * (request.count or 0) for request in self.requests)

    @property
    def nodes_needed(self) -> int | None:
        """Return a lower bound on the nodes that hold all instances, or None if one is too large for a node."""
        movable = [request for request in self.requests if request.count]
        if any(not self._most_on_a_node(request) for request in movable):
            return None
        bounds = [self.requested / self.free_per_node] if movable else [0.0]
        # An instance can't be split over nodes, so large ones may need more nodes than their total suggests.
        for request in movable:
            as_large = sum(other.count or 0 for other in movable if other.each >= request.each)
            bounds.append(as_large / self._most_on_a_node(request))
        return int(at_least(max(bounds)).value)

    def _most_on_a_node(self, request: Request) -> int:
        return int(at_most(self.free_per_node / request.each).value)

    def fits_on(self, nodes: int) -> bool:
        needed = self.nodes_needed
        return needed is not None and needed <= nodes

    def with_count(self, guest: Component, count: int) -> Room:
        """Return the room if the guest runs `count` instances."""
        requests = (
            replace(request, count=count) if request.guest is guest and request.count else request
            for request in self.requests
        )
        return replace(self, requests=tuple(requests))


def rooms_of(host: Component, capacity: Capacity) -> list[Room]:
    """Return each resource for which the host declares a node size, and a guest declares a request."""
    rooms = []
    for resource, fields in NODE_SIZES.items():
        size = _first_amount(host, fields)
        requests = tuple(_requests_on(host, resource, capacity)) if size else ()
        if requests:
            rooms.append(Room(resource, size, requests))
    return rooms


def _requests_on(host: Component, resource: str, capacity: Capacity) -> Iterator[Request]:
    for guest in dict.fromkeys(guests_of(host)):
        # In Kubernetes, a limit is also the request, unless one is set.
        each = _first_amount(guest, (f"scheduling.requests.{resource}", f"scheduling.limits.{resource}"))
        if not each or len(stated(guest.spec, "runs_on")) > 1:  # its share on each of several hosts is unknown
            continue
        if stated(guest.spec, "scheduling.spread") == EVERY_HOST:
            yield Request(guest, each, count=None)
        elif count := _fewest_at_peak(guest, capacity):
            yield Request(guest, each, count)


def _fewest_at_peak(guest: Component, capacity: Capacity) -> int:
    """Return a lower bound on the guest's instances at peak, including standbys."""
    counts = [instances.fewest(guest)]
    if not isinstance(guest, Job):
        counts.insert(0, capacity.instances_at_peak(guest))
    return next((count.value for count in counts if isinstance(count, Known)), 1) + standbys(guest)


def _first_amount(component: Component, fields: tuple[str, ...]) -> float:
    """Return the value of the first of these fields that is a number, or 0."""
    values = (stated(component.spec, field) for field in fields)
    return next((float(value) for value in values if isinstance(value, int | float)), 0.0)


def most_nodes(host: Component) -> int | None:
    """Return how many nodes the host can have, or None if that is unknown or autoscaling has no declared limit."""
    most = instances.greatest(host)
    scales = stated(host.spec, "autoscaling") not in (None, NONE)
    has_no_limit = scales and stated(host.spec, "replicas.max") is None
    return most.value if isinstance(most, Known) and not has_no_limit else None


def nodes_with_room(rooms: list[Room], start: int) -> int | None:
    """Return the fewest nodes, from `start` on, that hold all requests with one node down; None if no number does."""
    needed = [room.nodes_needed for room in rooms]
    return None if None in needed else max([start, *(count + 1 for count in needed if count)])


def nodes_at_peak(host: Component, capacity: Capacity) -> int:
    """Return how many nodes share the host's guests at peak, or 0 if that is unknown.

    An autoscaled pool only adds nodes for instances that don't fit, so it stays at its minimum if they do.
    """
    exact = capacity.instances_at_peak(host)
    if isinstance(exact, Known):
        return exact.value
    least = instances.fewest(host)
    most = instances.greatest(host)
    if not isinstance(least, Known):
        return most.value if isinstance(most, Known) else 0
    # A pool that scales from 0 isn't known to run a single node.
    needed = max([least.value or 2, *(room.nodes_needed or 0 for room in rooms_of(host, capacity))])
    return min(needed, most.value) if isinstance(most, Known) else needed
