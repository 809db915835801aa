"""Sizes a choice into a plan, which has every number that the design's manifest needs."""

from __future__ import annotations

import math
from bisect import bisect_left
from collections.abc import Iterator
from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.time_units import MONTH
from archlint.design.choices import Choice, RegionLayout
from archlint.design.clouds import Cloud
from archlint.design.consumers import CATCHING_UP, ConsumerGroup
from archlint.design.latencies import in_sequence, request_time
from archlint.design.offers import Offers
from archlint.design.requirements import External, Requirements
from archlint.design.sizing import FleetSize, Spread, StoreSize, ceil_to_multiple, count_after_loss, fleets, functions
from archlint.design.storage import (
    OPERATOR_COST,
    index_staff,
    is_sharded_by_hand,
    load_for_store,
    search_latency,
    size_cache,
    size_index,
    size_log,
    size_store,
    store_staff,
)
from archlint.design.workload import Workload
from archlint.knowledge.planning.latency import Latency
from archlint.knowledge.planning.regions import factor_of

QUERIES_STAFF, REGION_STAFF, CACHE_STAFF, HOMES_STAFF = 0.5, 0.1, 0.1, 0.2
"""The engineers that each of these takes.

The indexes and joins that a key-value store leaves to your code, a further region, a cache, and routing each user to a
home region.
"""
SPLIT_STAFF = 0.2
"""Engineers who find the hot keys, split them in the code, and join them on reading: an estimate."""
FAILOVER_STAFF = 0.5
"""Engineers who build and rehearse the failover between regions of a database that has none of its own."""
MAX_SCANNED_BYTES = 1e9
"""Bytes up to which a table needs no indexes and joins: your code can read all of it."""
COLD_START = 0.5
"""Seconds that more than one of 100 requests may wait for a new instance of a function: an estimate."""
RECONNECT, HANDSHAKE = 60.0, 0.002
"""Seconds within which all clients reconnect, and CPU seconds for each new connection: estimates."""
MAX_WAITING_REQUESTS = 200
"""Requests of one instance that may wait for the store at once, on average: its pool is twice that."""
LATE_SHARE = 0.01
"""Share of the calls to an external service that end at their timeout, which is its p99."""
QUEUED_TIMEOUT_FACTOR = 3
"""Timeout of a call from the queue, as a multiple of that p99."""
BATCHED_CPU_SHARE = 0.1
"""Processor time of a message in a batch, as a share of that of a request."""
BATCH = 1000
"""Records in one write to an archive or a store of time series."""
POLLED_MESSAGES = 10
"""Messages that a worker takes at once."""
SCALING_TARGET = 0.7
"""The share of its capacity at which an instance makes the autoscaler add another."""
CELL = (800, 240)
"""Instances and store nodes of one cell at most: 80% of the targets of a balancer, and of a cluster of ScyllaDB."""
REROUTING = 30.0
"""Seconds until users reach another region: two checks of Route 53 at 10s, and a TTL of 10s."""
LAG = 1.0
"""Seconds that an asynchronous copy is behind."""
RELAY, QUEUED, PUSHED = 0.05, 0.1, 0.01
"""Seconds of a message at p99 in the outbox, in a queue that is paid by use, and in a gateway: estimates."""
LOG_ARCHIVE_LAG = 300.0
"""Seconds of writes that a restore from the copied log loses."""


class Plan(Struct, frozen=True):
    """All sizes of a design. `write` and `read` are the latencies of the store as the farthest region sees them.

    `worker` handles the message of each write, `retrier` calls external services from the queue, `gateway` holds
    connections. `held`: mean seconds of a request in an instance. `billed`: USD a month at least. `staff_tasks`: what
    people have to do, and how many engineers each takes.
    """

    choice: Choice
    asked: Requirements
    load: Workload
    offers: Offers
    service: FleetSize
    store: StoreSize
    cache: FleetSize | None
    log: StoreSize | None
    index: StoreSize | None
    worker: FleetSize | None
    retrier: FleetSize | None
    gateway: FleetSize | None
    held: float
    write: Latency
    read: Latency
    p50: float
    p99: float
    billed: float
    staff_tasks: tuple[tuple[str, float], ...]
    consumers: tuple[ConsumerGroup, ...]

    @property
    def layout(self) -> RegionLayout:
        return self.choice.layout

    @property
    def cloud(self) -> Cloud:
        return self.offers.cloud

    @property
    def staff_cost(self) -> float:
        """Return USD a month for the engineers who operate the design."""
        return OPERATOR_COST * math.fsum(share for _, share in self.staff_tasks)

    @property
    def usd(self) -> float:
        """Return a lower bound on the monthly cost in USD, with minimal data transfer and 0.5% off for rounding."""
        cheapest_region_factor = min(1.0, *map(factor_of, self.layout.regions))
        return 0.995 * cheapest_region_factor * self.billed + self.staff_cost

    @property
    def cells(self) -> int:
        """Return the number of cells that the instances and store nodes must be split into."""
        max_instances, max_nodes = CELL
        return ceil_to_multiple(max(self.service.count / max_instances, self.store.nodes / max_nodes))

    @property
    def is_capped_by_store_sla(self) -> bool:
        """Return whether the store has no standby, so that its SLA caps the plan's availability."""
        return self.choice.store.lacks_same_zone_standby and len(self.layout.all_zones) == 1

    @property
    def delivery_time(self) -> float:
        """Return the seconds until a write is pushed to a connected client, as the sum of each step's p99."""
        broker = QUEUED if self.log is None else 2 * self.offers.latency("msk").p99
        outbox = RELAY
        worker = self.load.fan_out * BATCHED_CPU_SHARE * HANDSHAKE
        gateway = PUSHED
        return self.p99 + outbox + broker + worker + gateway

    @property
    def jobs(self) -> list[str]:
        """Return descriptions of what the worker does with the message of a write."""
        jobs = {
            "writes to the datastore": self.load.streamed,
            "updates the search index": self.index,
            f"sends each write to {self.load.fan_out:g} connections": self.gateway,
            f"archives each change in {self.cloud.objects.name}": "FullAuditTrail" in self.load.needs,
        }
        return [job for job, is_done in jobs.items() if is_done]

    @property
    def restore_time(self) -> float:
        """Return the seconds to restore a backup: 200 MB/s on each node that gets a part, and at least 30 minutes.

        A store without nodes counts as five nodes.
        """
        parallel_nodes = (self.store.nodes // self.store.copies) or 5
        return max(1800.0, self.load.data / parallel_nodes / 200e6)

    @property
    def rto(self) -> float:
        """Return the seconds until the design serves again after the largest loss that it is built for."""
        # Losing the only zone means restoring a backup.
        if len(self.layout.all_zones) == 1:
            return self.restore_time + 600.0
        store = self.choice.store
        return max(REROUTING, store.promotion_time or store.failover) if self.layout.is_multi_region else store.failover

    @property
    def rpo(self) -> float:
        """Return the seconds of writes that are lost in the largest loss that the design is built for."""
        if len(self.layout.all_zones) == 1:  # losing the only zone means restoring a backup
            return LOG_ARCHIVE_LAG
        loses_regional_log = self.layout.is_multi_region and self.load.streamed
        return LAG if self.choice.replicates_async or loses_regional_log else 0.0


def share_from_queue(external: External) -> float:
    """Return the share of the writes for which an external service is called from the queue."""
    return 1.0 if external.later else LATE_SHARE


def records_per_write(choice: Choice) -> int:
    """Return how many records one write to the store has: a batch for time series, else 1."""
    return BATCH if choice.store.model == "time-series" else 1


def delivery_rate(load: Workload) -> float:
    """Return the calls a second from the worker to the gateway. Each has a batch of messages."""
    # A message in a batch counts as this fraction of a call.
    return load.writes * load.fan_out * BATCHED_CPU_SHARE


class Planner:
    """Makes plans for one set of requirements."""

    def __init__(self, requirements: Requirements, load: Workload, offers: Offers) -> None:
        self.asked = requirements
        self.offers = offers
        self.load = load
        self._deferred_rate = load.writes * math.fsum(map(share_from_queue, requirements.externals))
        self._load_by_streamed = {False: load, True: replace(load, streamed=True)}
        self._store_load = load_for_store(load)
        # Many choices share these results.
        self._fleets = cache(self._size_fleets)
        self._cache = cache(lambda layout: size_cache(layout, load, offers))
        self._log = cache(
            lambda layout, broker, rate, streamed, count: size_log(
                layout, broker, rate, self._load_by_streamed[streamed], offers, count
            )
        )
        self._index = cache(lambda layout: size_index(layout, load, offers))
        self._api_fleet = cache(self._size_for_latency)
        self._transfer_cost = cache(self._compute_transfer_cost)
        self._entry_cost = cache(self._compute_entry_cost)
        self._behind_edge = cache(lambda: Planner(requirements, load.behind_edge(), offers))

    def plan(self, choice: Choice) -> Plan:
        """Return the plan of a choice, sized for the load that remains behind its edge if it has one."""
        return (self._behind_edge() if choice.edge else self)._size_all_parts(choice)

    def _size_all_parts(self, choice: Choice) -> Plan:
        """Return the plan of a choice for this planner's load: the size of each part, the latencies and the cost."""
        load = self._load_by_streamed[choice.streamed]
        layout = choice.layout
        # Keep only the options that affect the datastore, so that more choices share its cached size.
        store_choice = Choice(
            layout,
            choice.store,
            choice.reads,
            has_home_regions=choice.has_home_regions,
            keys=choice.keys,
            extra_standby=choice.extra_standby,
        )
        store, monthly_usd = size_store(store_choice, self._store_load, self.offers)

        write, read = self._store_latencies(choice, store)
        service_time = self._service_time(choice, write, read)
        service, p50, p99 = self._size_service(choice, write, read, service_time)

        cache_size = self._cache(layout) if choice.cached else None
        index = self._index(layout) if load.searches else None
        monthly_usd += 0.0 if index is None else index.usd(self.offers.disk("search"))

        published_rate = load.writes if load.publishes_writes else 0.0
        worker = self._size_consumers(choice, published_rate, load.request_cpu_time * BATCHED_CPU_SHARE)
        external_timeout = QUEUED_TIMEOUT_FACTOR * max((external.p99 for external in self.asked.externals), default=0.0)
        retrier = self._size_consumers(choice, self._deferred_rate, load.request_cpu_time, external_timeout)
        consumers = tuple(self._consumer_groups(choice, write, worker, retrier))
        partitions = sum(group.consumers_needed for group in consumers)
        log, broker_cost = self._size_broker(choice, self._deferred_rate + published_rate, partitions)

        gateway = self._size_gateway(layout)
        monthly_usd += math.fsum(
            size.usd for size in (service, cache_size, worker, retrier, gateway) if size is not None
        )
        transfer_cost = 0.0 if choice.serverless else self._transfer_cost(layout)
        monthly_usd += broker_cost + self._entry_cost(choice.edge, choice.serverless) + transfer_cost
        return Plan(
            choice, self.asked, load, self.offers, service, store, cache_size, log, index, worker, retrier, gateway,
            service_time, write, read, p50, p99, monthly_usd, tuple(self._staff_work(choice, store)), consumers,
        )  # fmt: skip

    def _consumer_groups(
        self, choice: Choice, write: Latency, worker: FleetSize | None, retrier: FleetSize | None
    ) -> Iterator[ConsumerGroup]:
        """Yield the consumer groups of the worker and of the retrier, for those that the plan has."""
        load = self._load_by_streamed[choice.streamed]
        if worker is not None:
            cpu_time = load.request_cpu_time * BATCHED_CPU_SHARE
            push_time = load.fan_out * BATCHED_CPU_SHARE * HANDSHAKE
            write_time = load.queries * write.mean / records_per_write(choice) if load.streamed else 0.001
            index_time = search_latency(load).mean if load.searches else 0.0
            time = cpu_time + push_time + write_time + index_time
            batch = 1 if load.keeps_order else POLLED_MESSAGES
            yield ConsumerGroup(
                "changes", worker, load.writes * load.sizing_factor, time, batch, choice.layout.failure_domains
            )
        if retrier is not None:
            # An external's mean latency is taken to be a quarter of its p99.
            time = load.request_cpu_time + max(external.p99 for external in self.asked.externals) / 4
            yield ConsumerGroup(
                "deferred", retrier, self._deferred_rate * load.sizing_factor, time, 1, choice.layout.failure_domains
            )

    def _size_broker(self, choice: Choice, rate: float, partitions: int) -> tuple[StoreSize | None, float]:
        """Return the nodes of the log (None for a queue or no broker), and the broker's USD a month."""
        broker = choice.broker
        bill = self.offers.bill
        if broker is None:
            return None, 0.0
        if broker.is_log:
            log = self._log(choice.layout, broker, rate, choice.streamed, partitions)
            return log, log.usd(self.offers.price(broker.price_list_name, "storage"))
        sent = rate * self.load.mean_share * MONTH
        return None, bill(broker.price_list_name, "messages", sent) + bill(
            broker.price_list_name, "data_in", sent * self.load.record_size
        )

    def _compute_entry_cost(self, edge: bool, serverless: bool) -> float:
        """Return USD a month for the traffic through the balancer or functions and the CDN, and for object storage."""
        load = self.load
        cloud = self.offers.cloud
        bill = self.offers.bill
        peak_to_monthly = self.load.mean_share * MONTH
        cdn = cloud.cdn.price_list_name
        objects = cloud.objects.price_list_name
        page_requests = (load.reads + load.cdn_served_reads) * peak_to_monthly if edge else 0.0
        if serverless:
            traffic = sum(
                bill(product.price_list_name, "requests", load.peak * peak_to_monthly)
                for product in (cloud.functions, cloud.gateway)
                if product
            )
        else:
            traffic = bill(cloud.balancer.price_list_name, "data", load.peak * load.record_size * peak_to_monthly)
        traffic += bill(cdn, "requests", page_requests) + bill(cdn, "data", page_requests * load.record_size)
        traffic += bill(cdn, "requests", load.downloads * peak_to_monthly) + bill(
            cdn, "data", load.downloads * load.file_size * peak_to_monthly
        )
        storage = bill(objects, "storage", load.files) + bill(objects, "storage", load.cold, cloud.cold[1])
        return traffic + storage + bill(objects, "writes", load.uploads * peak_to_monthly)

    def _compute_transfer_cost(self, layout: RegionLayout) -> float:
        """Return the minimum monthly cost of data transfer in USD.

        With several regions, each write is sent to every other region. With one, each request goes to a random zone.
        """
        load = self.load
        price = self.offers.price
        between_regions = load.store_writes * (len(layout.regions) - 1) * price(None, "to-region")
        between_zones = (
            0.0 if layout.is_multi_region else load.peak * (1 - 1 / layout.zones) * self.offers.between_zones
        )
        return (between_regions + between_zones) * load.mean_share * load.record_size * MONTH

    def _size_fleets(self, layout: RegionLayout, rate: float, surge: float, processor: float) -> list[FleetSize]:
        """Return a fleet for each machine type, cheapest first, for `rate` requests of `processor` CPU seconds."""
        spread = Spread(layout.failure_domains, len(layout.all_zones), self.load.copies)
        machines = self.offers.machines(None, *self.offers.cloud.machines)
        max_factor = max(
            self.load.sizing_factor, 10.0 if self.load.needs & {"ElasticCapacity", "ElasticScale"} else 1.0
        )
        return fleets(rate, surge, max_factor, 1 / processor, machines, spread)

    def _size_consumers(
        self, choice: Choice, rate: float, cpu_seconds: float, wait_seconds: float = 0.0
    ) -> FleetSize | None:
        """Return the cheapest instances that consume `rate` messages a second, or None if the rate is 0."""
        # They are faster than messages arrive, so that they catch up after an outage.
        needed_rate = CATCHING_UP * rate * self.load.sizing_factor
        if not rate:
            return None
        if choice.serverless:
            return functions(self.offers.cloud.functions.name, needed_rate, cpu_seconds + wait_seconds)
        no_surge = 1.0
        cheapest_first = self._fleets(choice.layout, needed_rate, no_surge, cpu_seconds)
        return cheapest_first[0]

    def _size_gateway(self, layout: RegionLayout) -> FleetSize | None:
        """Return the instances that hold the open connections, or None if there are no connections."""
        # Connections stay where they are, so the gateway does not grow and shrink with the load.
        load = self.load
        if not load.connections:
            return None
        reconnect_rate = load.connections / RECONNECT
        rate = (reconnect_rate + delivery_rate(load)) * load.sizing_factor
        no_surge = 1.0
        cheapest_first = self._fleets(layout, rate, no_surge, HANDSHAKE)
        return cheapest_first[0]

    def _service_time(self, choice: Choice, write: Latency, read: Latency) -> float:
        """Return the mean seconds that a request spends in an instance: its own work and the calls it waits for."""
        load = self.load
        writing = self.offers.latency("msk").mean if choice.streamed else load.queries * write.mean
        # An external's mean latency is taken to be a quarter of its p99.
        waits = math.fsum(external.p99 / 4 for external in self.asked.awaited_externals) * load.external_call_rate
        waits += load.searches * search_latency(load).mean
        return load.request_cpu_time + (load.writes * writing + load.store_reads * read.mean + waits) / load.peak

    def _size_service(
        self, choice: Choice, write: Latency, read: Latency, service_time: float
    ) -> tuple[FleetSize, float, float]:
        """Return the instances of the API, and its p50 and p99 in seconds."""
        load = self.load
        queries = math.ceil(load.queries)
        read_latencies = (read, self.offers.latency("elasticache")) if choice.cached else (read,)
        # Each flow is its rate and the latencies of the calls that its requests make.
        write_latency = self.offers.latency("msk") if choice.streamed else in_sequence(write, queries)
        flows = (
            (load.writes, (write_latency,)),
            (load.reads, tuple(in_sequence(answer, queries) for answer in read_latencies)),
            (load.searches, (search_latency(load),)),
        )

        writes_in_flight = 0.0 if choice.streamed else load.store_writes * write.mean
        connection_hold = max(writes_in_flight, load.store_reads * read.mean) / load.peak
        latencies = tuple(latencies for rate, latencies in flows if rate)
        size, p50, p99 = self._api_fleet(choice.layout, latencies, connection_hold if choice.store.machines else 0.0)
        if choice.serverless:  # enough of them also if each external takes its whole timeout
            service_time += (
                math.fsum(external.p99 for external in self.asked.awaited_externals)
                * load.external_call_rate
                / load.peak
            )
            return (
                functions(self.offers.cloud.functions.name, load.peak * load.sizing_factor, service_time),
                p50,
                p99 + COLD_START,
            )
        return size, p50, p99

    def _size_for_latency(
        self, layout: RegionLayout, flows: tuple[tuple[Latency, ...], ...], waiting: float
    ) -> tuple[FleetSize, float, float]:
        """Return the cheapest instances that meet the latency, if any do, and the p50 and p99 of the slowest flow.

        `waiting` is the mean seconds that a request holds a connection of the busiest pool.
        """
        load = self.load
        limit = self.asked.latency_p99 or math.inf
        step = len(layout.all_zones)
        # Only the first flow calls the externals.
        waits = [math.fsum(external.p99 for external in self.asked.awaited_externals), 0.0, 0.0]

        def latency(size: FleetSize, count: int, tail: float = 0.01, wait_share: float = 1.0) -> float:
            """Return the seconds that the share `tail` of the slowest flow exceeds, with `count` instances."""
            instance_rate = load.peak / count_after_loss(count, layout.failure_domains)
            vcpu = int(size.machine.vcpu or 1)
            return max(
                request_time(instance_rate, load.request_cpu_time, vcpu, answers, tail) + wait * wait_share
                for answers, wait in zip(flows, waits, strict=False)
            )

        def fast_enough_size(size: FleetSize, max_cost: float) -> FleetSize | None:
            """Return the size with the fewest instances that meets the latency below `max_cost`, or None."""
            counts = range(size.fewest, math.ceil(max_cost / (size.machine.amount or 1.0)), step)
            if not counts or latency(size, counts[-1]) > limit:
                return None
            count = counts[bisect_left(counts, True, key=lambda count: latency(size, count) <= limit)]
            return replace(size, fewest=count, count=max(count, size.count))

        headroom = max(load.surge, 1.01 / SCALING_TARGET)  # the peak stays just below the autoscaling target
        sizes = self._fleets(layout, load.peak, headroom, load.request_cpu_time)
        # A store that is far away needs smaller instances.
        sizes = [size for size in sizes if size.each * waiting <= MAX_WAITING_REQUESTS] or [
            min(sizes, key=lambda size: size.each)
        ]
        best = sizes[0]
        max_cost = 10 * sizes[-1].usd
        # More instances than the load needs make the queue shorter.
        unlimited_instances = 10**9
        if latency(best, best.fewest) > limit >= latency(best, unlimited_instances):
            for size in sizes:
                if (larger := fast_enough_size(size, max_cost)) is not None:
                    best = larger
                    max_cost = larger.usd - 0.01
        p50 = latency(best, best.fewest, tail=0.5, wait_share=0.25)  # an external typically takes a quarter of its p99
        p99 = latency(best, best.fewest)
        return best, p50, p99

    def _store_latencies(self, choice: Choice, size: StoreSize) -> tuple[Latency, Latency]:
        """Return the latency of a write and of a read of the store, as the farthest region sees them."""
        store = choice.store
        (home, *other_regions) = choice.layout.regions
        replication = "none"
        if size.copies != 1:
            replication = "sync" if store.has_leader else "quorum"
        write = self.offers.latency(store.technology, replication)
        read = self.offers.latency(store.technology)
        if not other_regions or choice.has_home_regions or store.writes == "anywhere":
            return write, read
        round_trips = sorted(self.offers.round_trip(home, other) for other in other_regions)
        to_leader = round_trips[-1]
        to_nearest_replica = 0.0 if choice.has_cross_region_lag else round_trips[0]
        return write.farther(to_leader + to_nearest_replica), read if choice.from_replicas else read.farther(to_leader)

    def _staff_work(self, choice: Choice, size: StoreSize) -> Iterator[tuple[str, float]]:
        """Yield each kind of operating work that the design needs, with the number of engineers that it takes."""
        store = choice.store
        if not store.managed or is_sharded_by_hand(store, size):
            tasks = [] if store.managed else ["operate the database"]
            if is_sharded_by_hand(store, size):
                tasks.append("route queries between shards in your code")
            yield " and ".join(tasks), store_staff(store, size, self.load)
        if store.is_postgresql and not store.is_aurora and choice.layout.is_multi_region:
            yield "build and test cross-region failover, which is not built in", FAILOVER_STAFF
        if store.model == "key-value" and not self.load.accesses_by_key and self.load.data > MAX_SCANNED_BYTES:
            yield "build indexes and joins, which a key-value store leaves to your code", QUERIES_STAFF
        if self.load.searches and (care := self.offers.cloud.search.care + index_staff(self._index(choice.layout))):
            yield "maintain the search index", care
        if choice.broker and choice.broker.care:
            yield "maintain Kafka", choice.broker.care
        if choice.split > 1:
            yield "split hot keys in your code", SPLIT_STAFF
        if choice.has_home_regions:
            yield "route users to their home regions", HOMES_STAFF
        if choice.layout.is_multi_region:
            yield "operate multiple regions", REGION_STAFF * (len(choice.layout.regions) - 1)
        if choice.reads != "store":
            yield "handle stale reads in your code", CACHE_STAFF if choice.cached else CACHE_STAFF / 2
