"""Computes how many machines of which kind serve a load, with a zone or region lost.

A unit of a technology serves what `archlint/knowledge/planning/capacities.yaml` says is usual. Of its processors a part
stays free: 0.712 / vCPU^0.448, as the capacity planner of Netflix computes it for latency (service-capacity-modeling).

Each function gives one size for each machine, and the cheapest is taken. Which sizes are allowed does not depend on the
load, so less load never costs more.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

from msgspec import Struct

from archlint.analysis.load.partitions.busiest_units import with_other_keys
from archlint.design.quantities import rounded_up, two_digits
from archlint.knowledge.planning.price import Price
from archlint.knowledge.planning.rates import sustained_vcpu

HOT_SHARE = 0.02
"""Share of the data that has to fit into memory."""
DISK_HEADROOM = 1.5
"""Bytes of disk for each byte of data after a year."""
MAX_NODE_BYTES = 16e12
"""Bytes that one node keeps at most: more take days to copy to a new one."""
FUNCTION_MEMORY = 2.0**30
"""Bytes of memory of a function."""
FUNCTIONS_BUSY = 0.33
"""The assumed share of time that a function's instances work. Requests arrive at random, and none waits."""
MAX_BUSY = 0.69
"""The highest utilisation of a store: above 70%, bursts have to wait (LAW130)."""


class FleetSize(Struct, frozen=True):
    """A fleet that scales from `fewest` to `count` machines of one type. One serves `each` requests per second."""

    machine: Price
    fewest: int
    count: int
    each: float

    @property
    def usd(self) -> float:
        """Return USD a month for the fewest machines."""
        return self.fewest * self.machine.amount


def target_utilisation(vcpu: float) -> float:
    """Return the share of its processors that a machine may use at peak."""
    # The headroom formula is from Netflix's capacity planner. Small machines need more to keep latency low.
    return max(0.25, 1 - 0.712 / vcpu**0.448)


def ceil_to_multiple(needed: float, step: int = 1) -> int:
    """Return the smallest positive multiple of `step` that is at least `needed`."""
    return max(1, math.ceil(needed / step - 1e-9)) * step


def count_to_survive_loss(needed: float, groups: int) -> int:
    """Return the fewest instances, spread evenly over the groups, that leave `needed` if one group is lost."""
    return ceil_to_multiple(needed) if groups <= 1 else ceil_to_multiple(needed / (groups - 1)) * groups


def count_after_loss(count: int, groups: int) -> int:
    """Return how many of `count` instances remain if the fullest group is lost, or all for a single group."""
    return count if groups <= 1 else count - ceil_to_multiple(count / groups)


class Spread(Struct, frozen=True):
    """At least `least` instances over `places` zones, in `groups` failure domains of which one may be lost."""

    groups: int
    places: int
    least: int


def fleets(
    peak: float, surge: float, max_factor: float, vcpu_rate: float, machines: Iterable[Price], spread: Spread
) -> list[FleetSize]:
    """Return the number of machines of each type that serves the load, cheapest first.

    `vcpu_rate` is the requests a second of one vCPU. `max_factor` is the factor on the peak for the largest count.
    """
    sizes = []
    for machine in machines:
        vcpu = machine.vcpu or 1
        machine_rate = float(f"{vcpu_rate * vcpu * target_utilisation(vcpu):.3g}")
        # Use large machines only in large fleets, so that one failure removes little capacity.
        least = max(spread.least, min(60, 2 * vcpu) if vcpu > 4 else 0)
        least = max(least, ceil_to_multiple(peak / machine_rate) + 1)  # also in one zone, one of them may fail
        # The fewest machines serve the peak without one group, and a surge at once: new ones would come too late.
        for_outage = count_to_survive_loss(peak / machine_rate, spread.groups)
        for_surge = peak * surge / machine_rate
        min_count = ceil_to_multiple(max(least, for_outage, for_surge), spread.places)
        for_highest_load = count_to_survive_loss(peak * max_factor / machine_rate, spread.groups)
        max_count = ceil_to_multiple(max(min_count, for_highest_load), spread.places)
        sizes.append(FleetSize(machine, min_count, max_count, machine_rate))
    return sorted(sizes, key=lambda size: (round(size.usd, 2), size.fewest))


def functions(name: str, rate: float, service_time: float) -> FleetSize:
    """Return the function instances that serve `rate` requests a second, one request at a time each.

    A request takes `service_time` seconds, and an instance starts at most ten a second.
    """
    instance_rate = two_digits(min(10.0, 1 / service_time))
    count = ceil_to_multiple(rate / instance_rate / FUNCTIONS_BUSY + 1, step=20)
    machine = Price("", "instance", name, 0.0, "month", vcpu=1, memory=FUNCTION_MEMORY)  # only use is billed
    return FleetSize(machine, count, count, instance_rate)


class Demand(Struct, frozen=True):
    """What a store is sized for: operations a second, bytes, the share of these in memory, and the fewest shards.

    `of_one_key` is the share of the operations that one shard gets for a single key.
    """

    writes: float
    reads: float
    data: float
    share_in_memory: float = HOT_SHARE
    shards: int = 1
    of_one_key: float = 0.0

    def shards_for(self, even: float) -> float:
        """Return the shards needed with the busiest key, given that `even` shards are enough for a uniform load."""
        # Its shard gets that key, and an even part of the others. If the key alone is too much, no number helps.
        shard_used_by_key = even * self.of_one_key
        left_for_others = max(0.25, 1 - shard_used_by_key)
        shards_for_others = even * (1 - self.of_one_key)
        return max(even, shards_for_others / left_for_others)


class StoreSize(Struct, frozen=True):
    """`shards` of `copies` nodes each. `reads` and `writes`: what the whole store serves; `disk`: bytes of a node."""

    machine: Price | None
    nodes: int
    shards: int
    copies: int
    reads: float
    writes: float
    disk: float

    def usd(self, disk_price: float) -> float:
        """Return USD a month for the nodes and their disks, at this price for a byte of disk."""
        return 0.0 if self.machine is None else self.nodes * (self.machine.amount + self.disk * disk_price)

    def busy(self, demand: Demand) -> float:
        """Return the share of the store's capacity that the demand uses."""
        return demand.writes / self.writes + demand.reads / self.reads

    def overload_by_key(self, demand: Demand) -> float:
        """Return by how much the shard of the busiest key is busier than MAX_BUSY; 0 if it is not."""
        shards = max(1, self.nodes // self.copies)
        busiest = self.busy(demand) * shards * with_other_keys(demand.of_one_key, shards)
        return max(0.0, round(busiest - MAX_BUSY, 2))


def size_with_leader(
    demand: Demand,
    machine: Price,
    rates: tuple[float, float],
    copies: int,
    serving: int = 1,
    max_bytes: float = MAX_NODE_BYTES,
) -> StoreSize:
    """Return the size of a datastore whose shards have one writer, and `serving` nodes that answer reads.

    `rates` are the writes and the reads a second of one node. `max_bytes` is the data limit of a node.
    """
    writes, reads_per_node = rates
    reads = reads_per_node * serving
    shards_for_load = (demand.writes / writes + demand.reads / reads) / min(
        MAX_BUSY, target_utilisation(sustained_vcpu(machine))
    )
    shards_for_data = demand.data * max(
        demand.share_in_memory / (machine.memory or math.inf), DISK_HEADROOM / max_bytes
    )
    shards = ceil_to_multiple(max(demand.shards, demand.shards_for(shards_for_load), shards_for_data))
    disk = rounded_disk(demand.data * DISK_HEADROOM / shards)
    return StoreSize(machine, shards * copies, shards, copies, shards * reads, shards * writes, disk)


def sizes_without_leader(
    demand: Demand, rates: tuple[float, float], machines: Iterable[Price], spread: Spread
) -> Iterator[StoreSize]:
    """Yield the size of a store of equal nodes for each machine, with `spread.least` copies of all data.

    `rates` are the writes and the reads a second of one vCPU.
    """
    copies = spread.least
    writes_per_vcpu, reads_per_vcpu = rates
    total_bytes = demand.data * copies
    for machine in machines:
        vcpu = machine.vcpu or 1
        writes = writes_per_vcpu * vcpu
        reads = reads_per_vcpu * vcpu
        max_utilisation = min(MAX_BUSY, target_utilisation(vcpu))

        # The node count is the largest that any of these needs.
        for_even_load = (demand.writes / writes + demand.reads / reads) / max_utilisation
        for_hot_key = copies * demand.shards_for(for_even_load / copies)
        for_outage = count_to_survive_loss(for_hot_key, spread.groups)
        for_memory = total_bytes * demand.share_in_memory / (machine.memory or math.inf)
        for_disk = total_bytes * DISK_HEADROOM / MAX_NODE_BYTES
        for_machine_size = vcpu / 2 if vcpu > 8 else 0  # large machines are only used in large clusters
        nodes = ceil_to_multiple(max(copies, for_machine_size, for_memory, for_disk, for_outage), spread.places)

        disk = rounded_disk(total_bytes * DISK_HEADROOM / nodes)
        yield StoreSize(machine, nodes, shards=1, copies=copies, reads=nodes * reads, writes=nodes * writes, disk=disk)


def rounded_disk(size: float) -> float:
    """Return a disk size in bytes as people order it: rounded up to two digits, and at least 20 GB."""
    return max(20e9, rounded_up(size, 2))
