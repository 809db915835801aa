"""Sizes the store, the cache, the search index and the log of a choice."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator
from functools import lru_cache, partial

from msgspec.structs import replace

from archlint.common.time_units import DAY, MONTH
from archlint.design.choices import Choice, RegionLayout, may_run_on_one_node, request_units
from archlint.design.clouds import MEMORYDB, RDS_CLUSTER, Broker, Store
from archlint.design.offers import Offers
from archlint.design.sizing import (
    HOT_SHARE,
    MAX_BUSY,
    MAX_NODE_BYTES,
    Demand,
    FleetSize,
    Spread,
    StoreSize,
    ceil_to_multiple,
    count_after_loss,
    count_to_survive_loss,
    rounded_disk,
    size_with_leader,
    sizes_without_leader,
)
from archlint.design.workload import COMPRESSION, Workload
from archlint.knowledge.planning.latency import Latency
from archlint.knowledge.planning.rates import STATEMENTS, is_burstable, led_rates

OPERATOR_COST = 12_000.0
"""USD a month of one person who operates systems: Distributed systems framework, 2025."""
SHARDING_STAFF, SHARD_STAFF, NODE_STAFF = 0.2, 0.05, 0.005
"""Shares of an operator: for sharding in your own code, for each shard, and for each node that you run."""
CLUSTER_STAFF = 0.15
"""The same for each further shard that you run: it has its own failover, backups and upgrades. An estimate."""
READ_HEAVY, CROSSING, MOST_CROSSING = 100e3, 30e3, 4.0
"""Above READ_HEAVY reads a second from shards, each CROSSING more take an operator, up to MOST_CROSSING: estimates."""
MIN_VCPU_TO_SPLIT = 16
"""The vCPUs above which no benchmark shows a primary taking more writes. Smaller ones get no third shard."""
MAX_READ_COPIES = 15
HIT_RATIO = 0.81
"""Reads that a cache answers: the general pool of Facebook (Atikoglu et al., 2012)."""
TTL = 3600.0
USABLE_MEMORY = 0.75
"""The share of the memory of an ElastiCache or MemoryDB node that can hold data."""
MANY_NODES = 60
"""Above this many nodes of MemoryDB or a log, larger machines are used."""
MAX_CACHE_NODES = 300
INDEX_LAG = 2.0
"""Seconds until a search finds a write."""


def demand_of(choice: Choice, load: Workload) -> Demand:
    """Return the writes, reads and bytes that the store is sized for, after growth and surge."""
    # Behind a cache, leave room for twice its misses.
    reads = load.store_reads * (2 * (1 - HIT_RATIO) if choice.cached else 1.0)
    memory_per_byte = HOT_SHARE
    if choice.store is MEMORYDB:  # all data is in memory, with room to spare
        memory_per_byte = 1 / (USABLE_MEMORY * 0.8)
    elif load.is_event_stream:
        memory_per_byte = HOT_SHARE / 10
    shards = 2 if "HorizontalScale" in load.needs else 1
    shards = max(shards, len(choice.layout.regions) if choice.has_home_regions else 1)
    data = stored_bytes(choice.store, load) * load.yearly_growth_factor
    of_one_key = load.hot_key_share / choice.split if choice.sized_for_hot_key else 0.0
    return Demand(
        load.store_writes * load.sizing_factor, reads * load.sizing_factor, data, memory_per_byte, shards, of_one_key
    )


def stored_bytes(store: Store, load: Workload) -> float:
    """Return the bytes of one copy of the data today, after compression."""
    return load.data / (COMPRESSION if store.model == "time-series" else 1.0)


def ordered_nodes(choice: Choice, size: StoreSize) -> int:
    """Return the number of nodes to provision, as the provider counts them."""
    uses_majority = choice.store.sold_by == "nodes" and choice.store.writes == "majority"
    # Over several regions, one ordered node of Spanner includes all its copies.
    return size.nodes // size.copies if uses_majority and choice.layout.is_multi_region else size.nodes


def provisioned_units(choice: Choice, load: Workload) -> int:
    """Return the request units a second of Cosmos DB to provision in each region."""
    demand = demand_of(choice, load)
    regions = len(choice.layout.regions)
    # Each region takes all writes, and its share of the reads with one region lost.
    reads = demand.reads / max(1, regions - 1)
    units_per_write = request_units(writes=1, reads=0, record=load.record_size)
    units_per_read = request_units(writes=0, reads=1, record=load.record_size)
    mean = demand.writes * units_per_write + reads * units_per_read
    # Each partition is throttled alone, so leave room for four standard deviations of its load in a second.
    partitions = cosmos_partitions(load)
    deviation = math.sqrt(partitions * (demand.writes * units_per_write**2 + reads * units_per_read**2))
    # All partitions get the same units, so each gets what that of the busiest key needs.
    mean *= 1 + (partitions - 1) * load.hot_key_share / choice.split
    return ceil_to_multiple(max(400, mean / MAX_BUSY, mean + 4 * deviation), 100)


def cosmos_partitions(load: Workload) -> int:
    """Return the number of Cosmos DB partitions. Each holds up to 50 GB and gets an equal share of the units."""
    return math.ceil(load.data * load.yearly_growth_factor / 50e9)


def load_for_store(load: Workload) -> Workload:
    """Return the workload without the capabilities and assumptions that don't affect the datastore's size."""
    # The search for a conflict sizes the same store again and again, and this lets the cache find it.
    return replace(load, needs=load.needs & {"HorizontalScale", "ElasticScale", "FaultTolerance"}, assumptions=())


@lru_cache(maxsize=2048)
def size_store(choice: Choice, load: Workload, offers: Offers) -> tuple[StoreSize, float]:
    """Return the store size that is cheapest including staff, and the least USD a month that its provider bills."""
    store = choice.store
    demand = demand_of(choice, load)
    if store.is_managed_table:
        return _size_table(choice, demand, load), _usage_cost(choice, load, offers)
    if store.sold_by == "nodes":
        size = _size_managed_nodes(choice, demand, offers)
        return size, size.usd(0.0) + _usage_cost(choice, load, offers)
    seller = store.technology if store.managed else None
    disk_price = offers.price(seller, "storage") if has_disks(store) else 0.0
    sizes_of = _sizes_with_leader if store.has_leader else _sizes_without_leader
    sizes = sizes_of(choice, demand, load, offers)

    def rank(size: StoreSize) -> tuple[float, float, int]:
        usd = round(size.usd(disk_price) + OPERATOR_COST * store_staff(store, size, load), 2)
        return size.overload_by_key(demand) if choice.sized_for_hot_key else 0.0, usd, size.nodes

    best = min(sizes, key=rank)
    return best, best.usd(disk_price) + _usage_cost(choice, load, offers)


def has_disks(store: Store) -> bool:
    """Return whether the store's nodes have disks whose size the owners choose."""
    return store.sold_by == "machines" and not store.is_aurora and store is not MEMORYDB


def _size_table(choice: Choice, demand: Demand, load: Workload) -> StoreSize:
    """Return the capacity of a store without nodes, which is sold by requests or request units."""
    if choice.store.sold_by == "requests" and choice.store.units == math.inf:  # scales on demand
        reads = max(12e3, 4 * demand.reads)
        writes = max(4e3, 4 * demand.writes)
    else:
        units = provisioned_units(choice, load) if choice.store.sold_by == "units" else choice.store.units
        regions_after_loss = max(1, len(choice.layout.regions) - 1)
        reads = units * regions_after_loss / request_units(writes=0, reads=1, record=load.record_size)
        writes = units / request_units(writes=1, reads=0, record=load.record_size)
    return StoreSize(machine=None, nodes=0, shards=1, copies=3, reads=reads, writes=writes, disk=0.0)


def _size_managed_nodes(choice: Choice, demand: Demand, offers: Offers) -> StoreSize:
    """Return the size of a store that is sold by nodes: Spanner or Bigtable."""
    store = choice.store
    layout = choice.layout
    rates = offers.rates(store.technology)
    uses_majority = store.writes == "majority"
    if uses_majority:
        # A node of Spanner has its copies in one region. Over several regions it is paid three times or more.
        replica_sets = max(3, len(layout.regions)) if layout.is_multi_region else 1
        serving_sets = 1
    else:
        # Bigtable has a cluster in each of two zones, or in each region, and each cluster takes all writes.
        replica_sets = len(layout.regions) if layout.is_multi_region else min(2, layout.zones)
        serving_sets = max(1, replica_sets - 1)
    writes = rates.writes or 1.0
    reads = (rates.reads or 1.0) * serving_sets
    bytes_per_node = offers.lowest_limit(store.technology, "storage_per_node") or MAX_NODE_BYTES
    max_utilisation = 0.45 if uses_majority and layout.is_multi_region else 0.65  # what Google advises for Spanner
    nodes_per_set = ceil_to_multiple(
        max((demand.writes / writes + demand.reads / reads) / max_utilisation, demand.data / bytes_per_node / MAX_BUSY)
    )
    copies = max(3, replica_sets) if uses_majority else replica_sets
    return StoreSize(
        machine=offers.list_price(store.technology, "node"),
        nodes=nodes_per_set * replica_sets,
        shards=1,
        copies=copies,
        reads=nodes_per_set * reads,
        writes=nodes_per_set * writes,
        disk=0.0,
    )


def is_sharded_by_hand(store: Store, size: StoreSize) -> bool:
    """Return whether your own code must route between shards, because the store is relational and has several."""
    return size.shards > 1 and store.model == "relational"


def store_staff(store: Store, size: StoreSize, load: Workload) -> float:
    """Return the number of engineers that it takes to operate the store."""
    sharding_staff, cluster_staff = 0.0, 0.0
    if is_sharded_by_hand(store, size):
        # Shards are made for writes and data: the more is read, the more queries have to cross them.
        excess_reads = load.store_reads * load.sizing_factor - READ_HEAVY
        cross_shard_staff = min(MOST_CROSSING, max(0.0, excess_reads / CROSSING))
        sharding_staff = SHARDING_STAFF + SHARD_STAFF * size.shards + cross_shard_staff
        cluster_staff = CLUSTER_STAFF * (size.shards - 1)
    hosting_staff = 0.0 if store.managed else store.care + NODE_STAFF * size.nodes + cluster_staff
    return sharding_staff + hosting_staff


def _usage_cost(choice: Choice, load: Workload, offers: Offers) -> float:
    """Return USD a month for the store's charges by use: requests, data, storage and request units."""
    regions = len(choice.layout.regions)
    month = load.mean_share * MONTH
    writes = month * load.store_writes
    reads = month * load.store_reads * (1 - HIT_RATIO if choice.cached else 1.0)
    used = {
        "writes": regions * writes,
        "reads": reads,
        "requests": reads + writes,
        "data_in": writes * load.record_size,
    }
    used["storage"] = 0.0 if has_disks(choice.store) else regions * load.data
    unit = offers.list_price(choice.store.technology, "other") if choice.store.sold_by == "units" else None
    # Provisioned request units cost twice as much with several write regions.
    rented = 0.0 if unit is None else unit.of_units(regions * provisioned_units(choice, load)) * min(2, regions)
    bill = partial(offers.bill, choice.store.technology, setting=choice.store.priced_as)
    return rented + math.fsum(bill(pays, amount) for pays, amount in used.items())


def _sizes_with_leader(choice: Choice, demand: Demand, load: Workload, offers: Offers) -> Iterator[StoreSize]:
    """Yield the possible sizes of a store whose shards have a leader, for each machine and number of copies."""
    store = choice.store
    layout = choice.layout
    listed = offers.machines(store.technology if store.managed else None, *store.machines)
    machines = [machine.under((store.priced_as,)) for machine in listed]
    min_copies = 1 if may_run_on_one_node(store, layout, load) and not choice.extra_standby else load.copies
    if store is MEMORYDB:
        write_rate = offers.rates("redis", end="low").writes or 1.0
        read_rate = offers.rates("redis").reads or 1.0
        sizes = (size_with_leader(demand, machine, (write_rate, read_rate), min_copies) for machine in machines)
        yield from _with_few_nodes(sizes)
        return
    rates = replace(led_rates(offers.knowledge.capacities, store.technology), reads=1 / load.query_cpu_time)
    max_bytes = (offers.limit("aurora", "volume_size_older") or MAX_NODE_BYTES) if store.is_aurora else MAX_NODE_BYTES
    for machine in machines:
        if is_burstable(machine) and offers.provider == "azure" and (min_copies > 1 or choice.from_replicas):
            continue  # it has no standby and no replicas
        node_rates = rates.of(machine)
        primary_writes, _ = node_rates
        # ElasticScale means handling 10x the load, so shard if one primary can't take 10x the writes.
        must_split = "ElasticScale" in load.needs and 10 * load.store_writes > 0.99 * primary_writes
        split = replace(demand, shards=max(2, demand.shards)) if must_split else demand
        for copies, serving in _copy_options(choice, min_copies):
            size = size_with_leader(split, machine, node_rates, copies, serving, max_bytes)
            # A small machine should be scaled up before it gets a third shard.
            if size.shards <= max(2, demand.shards) or (machine.vcpu or 0) >= MIN_VCPU_TO_SPLIT:
                yield size
            if size.shards == split.shards:  # more replicas can't save another shard
                break


def _copy_options(choice: Choice, min_copies: int) -> Iterator[tuple[int, int]]:
    """Yield each possible number of nodes in a shard, with how many answer reads when a zone or region is lost."""
    store = choice.store
    layout = choice.layout
    regions = len(choice.layout.regions)
    if store is RDS_CLUSTER:
        min_copies = 3
    elif layout.is_multi_region:  # the same number in each region, and at least two
        min_copies = ceil_to_multiple(max(min_copies, 2 * regions), regions)
    if not choice.from_replicas:
        yield min_copies, 1
        return
    # The standby of a managed instance serves no reads.
    has_idle_standby = store.managed and has_disks(store) and store is not RDS_CLUSTER and min_copies > 1
    idle = 1 if has_idle_standby else 0
    min_copies = max(min_copies, 2 + idle)
    max_copies = 3 if store is RDS_CLUSTER else max(min_copies, MAX_READ_COPIES)
    for copies in range(min_copies, max_copies + 1, regions):
        if choice.has_home_regions:
            yield copies, max(1, copies // regions - idle)
        else:
            yield copies, count_after_loss(copies - idle, layout.failure_domains)


def _sizes_without_leader(choice: Choice, demand: Demand, load: Workload, offers: Offers) -> Iterator[StoreSize]:
    """Return the possible sizes of a store of equal nodes, one for each machine with at least 4 vCPUs."""
    store = choice.store
    layout = choice.layout
    # One quorum spans all regions. Other stores keep a full set of replicas in each region.
    replica_sets = 1 if store.writes == "majority" else len(layout.regions)
    rates = offers.rates(store.technology)
    if store.model == "time-series":
        writes = (rates.bytes or 1.0) / load.record_size
        reads = rates.reads or 1.0
    elif store.writes == "majority":
        # The CPU time is measured for a transaction of several statements.
        writes = STATEMENTS / load.transaction_cpu_time
        reads = writes
    else:
        writes = rates.writes or 1.0
        reads = writes
    spread = Spread(layout.failure_domains, choice.store_zones, (2 * load.faults + 1) * replica_sets)
    machines = [machine for machine in offers.machines(None, *store.machines) if (machine.vcpu or 0) >= 4]
    return sizes_without_leader(demand, (writes / replica_sets, reads), machines, spread)


def _with_room_for_partitions(partitions: int, size: StoreSize, spread: Spread) -> StoreSize:
    """Return the size of a Kafka cluster, with more brokers if it needs them for this many partitions."""
    vcpu = size.machine.vcpu if size.machine else None
    # MSK advises 1,000 copies of partitions on a broker of up to 4 vCPU, 2,000 with 8, and 4,000 with more.
    per_broker = min(4000, max(1000, 250 * (vcpu or 0)))
    nodes = ceil_to_multiple(max(size.nodes, size.copies * partitions / (per_broker * MAX_BUSY)), spread.places)
    factor = nodes / size.nodes
    return replace(
        size, nodes=nodes, reads=size.reads * factor, writes=size.writes * factor, disk=rounded_disk(size.disk / factor)
    )


def _with_few_nodes(sizes: Iterable[StoreSize]) -> list[StoreSize]:
    """Return the sizes that have at most MANY_NODES nodes, or else the one with the fewest."""
    all_sizes = list(sizes)
    return [size for size in all_sizes if size.nodes <= MANY_NODES] or [min(all_sizes, key=lambda size: size.nodes)]


def working_set(load: Workload) -> float:
    """Return the bytes in a cache: the records that misses load within one TTL, at most all data."""
    return min(load.data, load.store_reads * (1 - HIT_RATIO) * TTL * load.record_size)


def size_cache(layout: RegionLayout, load: Workload, offers: Offers) -> FleetSize:
    """Return the cheapest cache nodes that serve the load and hold the working set."""
    # A node serves on one processor, however many it has.
    node_rate = offers.rates("redis").reads or 1.0
    by_rate = count_to_survive_loss(
        load.peak * load.queries * load.sizing_factor / (node_rate * MAX_BUSY), layout.failure_domains
    )
    sizes = []
    for machine in offers.machines(offers.cloud.cache.technology, *offers.cloud.cache.machines):
        # Each entry is on two nodes of a region.
        by_data = (
            2 * working_set(load) * load.yearly_growth_factor / (USABLE_MEMORY * 0.8 * (machine.memory or math.inf))
        )
        count = ceil_to_multiple(max(by_rate, by_data), 2 * len(layout.regions))
        sizes.append(FleetSize(machine, count, count, node_rate))
    small_sizes = [size for size in sizes if size.count <= MAX_CACHE_NODES] or sizes[-1:]
    return min(small_sizes, key=lambda size: (size.usd, size.count))


def size_index(layout: RegionLayout, load: Workload, offers: Offers) -> StoreSize:
    """Return the cheapest OpenSearch nodes, with three or more copies in each region that all index every write."""
    copies = (2 * load.faults + 1) * len(layout.regions)
    record_size_factor = min(1.0, 300 / load.record_size)  # records above 300 bytes are indexed proportionally slower
    writes_per_vcpu = (offers.rates("opensearch").writes or 1.0) * record_size_factor / copies
    searches_per_vcpu = 1 / load.search_cpu_time
    demand = Demand(
        load.writes * load.sizing_factor,
        load.searches * load.sizing_factor,
        load.indexed * load.yearly_growth_factor,
        share_in_memory=3 * HOT_SHARE,
    )
    machines = offers.machines(None, *offers.cloud.search.machines)
    disk_price = offers.disk("search")
    sizes = sizes_without_leader(
        demand,
        (writes_per_vcpu, searches_per_vcpu),
        machines,
        Spread(layout.failure_domains, len(layout.all_zones), copies),
    )
    return min(sizes, key=lambda size: (round(size.usd(disk_price) + OPERATOR_COST * index_staff(size), 2), size.nodes))


def index_staff(size: StoreSize) -> float:
    """Return the engineers needed to plan a large search index's shards, even if it is managed. Up to 12 nodes: 0."""
    return NODE_STAFF * max(0, size.nodes - 12)


def search_latency(load: Workload) -> Latency:
    """Return the assumed latency of a search, from the workload's CPU time for one."""
    source = "exponentially distributed with mean `search_time`, plus 1ms to reach the shards"
    return Latency(load.search_cpu_time * math.log(2), load.search_cpu_time * math.log(100), source).farther(0.001)


def retention_days(load: Workload) -> int:
    """Return the days for which a topic keeps messages."""
    # Three days are a weekend and a day to repair a consumer. A stream would fill too many disks in that time.
    return 1 if load.streamed else 3


def size_log(
    layout: RegionLayout, broker: Broker, messages: float, load: Workload, offers: Offers, partitions: int = 0
) -> StoreSize:
    """Return the cheapest Kafka brokers for this many messages a second at peak, and this many partitions."""
    rate = (offers.rates("kafka").bytes or 1.0) / load.record_size
    retained_bytes = messages * load.yearly_growth_factor * load.record_size * retention_days(load) * DAY
    spread = Spread(layout.failure_domains, places=3 * len(layout.regions), least=3)
    demand = Demand(writes=messages * load.sizing_factor, reads=0.0, data=retained_bytes, share_in_memory=0.0)
    by_rate = sizes_without_leader(
        demand, (rate, rate), offers.machines(broker.price_list_name, *broker.machines), spread
    )
    sizes = _with_few_nodes(_with_room_for_partitions(partitions, size, spread) for size in by_rate)
    return min(sizes, key=lambda size: (size.usd(offers.price(broker.price_list_name, "storage")), size.nodes))
