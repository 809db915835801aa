"""Describes the parts of a design, each with the number that requires it, and what its owners still have to do."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.common.phrases import counted, listed_names
from archlint.design.capabilities import IN_CODE
from archlint.design.consumers import ConsumerGroup
from archlint.design.drafting.messages import drops_key, partitions
from archlint.design.drafting.services import store_connections
from archlint.design.drafting.stores import max_connections, needs_pooler
from archlint.design.plan import COLD_START, MAX_SCANNED_BYTES, RECONNECT, Plan
from archlint.design.quantities import amount, money, written
from archlint.design.sizing import FleetSize
from archlint.design.storage import (
    HIT_RATIO,
    INDEX_LAG,
    cosmos_partitions,
    demand_of,
    is_sharded_by_hand,
    ordered_nodes,
    provisioned_units,
)
from archlint.design.workload import COMPRESSION, Workload


class DesignChoice(Struct, frozen=True):
    """One design decision, such as locations, datastore, load balancer or sizing, and the reason for it."""

    kind: str
    option: str
    why: str = ""


def parts_of(plan: Plan) -> Iterator[DesignChoice]:
    """Yield a description of each part of the plan, with the reason for it."""
    yield from _place_parts(plan)
    yield from _entry_parts(plan)
    yield from _data_parts(plan)
    yield from _messaging_parts(plan)
    if plan.choice.keys is not None and plan.choice.sized_for_hot_key:
        yield DesignChoice("keys", plan.choice.keys.name, _describe_key_handling(plan))
    if plan.staff_tasks:
        engineers = sum(share for _, share in plan.staff_tasks)
        staff = "1 engineer" if engineers == 1 else f"{engineers:.2g} engineers"
        yield DesignChoice("people", staff, "; ".join(f"to {task}" for task, _ in plan.staff_tasks))


def _place_parts(plan: Plan) -> Iterator[DesignChoice]:
    """Yield the descriptions of the plan's regions, zones, home regions and cells."""
    options = dict(plan.choice.named())
    count, time = plan.offers.failures("region")
    lost = f"a region averages {written(count * time, 'duration')} of downtime per year"
    yield DesignChoice("regions", options["regions"], f"{', '.join(plan.layout.regions)}; {lost}")
    count, time = plan.offers.failures("zone")
    risk = (
        f"enough for your requirements, but a zone outage takes everything down "
        f"(on average {written(time, 'duration')} every {1 / count:.0f} years)"
    )
    yield DesignChoice("zones", options["zones"], risk if len(plan.layout.all_zones) == 1 else "")
    if plan.choice.has_home_regions:
        yield DesignChoice(
            "homes", options["homes"], "serves its reads and writes, and replicates asynchronously to another region"
        )
    if plan.cells > 1:
        yield DesignChoice("cells", counted(plan.cells, "cell"), "too many nodes for one load balancer or cluster")


def _entry_parts(plan: Plan) -> Iterator[DesignChoice]:
    """Yield the descriptions of the plan's edge, surge handling, balancer, service and gateway."""
    load = plan.load
    cloud = plan.cloud
    if load.cdn_served_reads:
        yield DesignChoice(
            "edge", cloud.cdn.name, f"serves {written(load.cdn_served_reads, 'rate')} at {describe_edge_hits(load)}"
        )
    if plan.asked.excess:
        room = f"a waiting room in {cloud.cdn.name}" if plan.asked.excess == "wait" else "load shedding"
        yield DesignChoice(
            "surge", room, f"admits {written(load.peak, 'rate')}, and only admitted requests count towards the SLO"
        )
    if not plan.choice.serverless:
        yield DesignChoice(
            "balancer",
            cloud.balancer.name,
            f"in each region, behind {cloud.router}" if plan.layout.is_multi_region else "",
        )
        yield DesignChoice("service", _describe_machines(plan.service), f"{written(plan.service.each, 'rate')} each")
    else:
        if cloud.gateway:
            yield DesignChoice("balancer", cloud.gateway.name)
        start = (
            f"up to {plan.service.count} concurrent executions; a cold start takes {written(COLD_START, 'duration')}"
        )
        yield DesignChoice("service", cloud.functions.name, start)
    if plan.gateway is not None:
        reason = (
            f"holds {written(load.connections, 'amount')} connections, which can all reconnect within {RECONNECT:g}s"
        )
        yield DesignChoice("gateway", f"{plan.gateway.fewest:,} x {plan.gateway.machine.item}", reason)


def describe_edge_hits(load: Workload) -> str:
    """Return a text with the hit ratio of the edge, the number of cached answers, and how long they are kept."""
    # If the design has a CDN, its hits are already split off from the reads. Otherwise, estimate them.
    rate = (load.reads + load.cdn_served_reads) * load.cacheable
    hits = load.cdn_served_reads / rate if load.cdn_served_reads else load.edge_hits
    age = written(load.max_age, "duration")
    return f"a hit ratio of {100 * hits:.2g}%, with {amount(load.distinct_responses)} responses cached for {age}"


def _data_parts(plan: Plan) -> Iterator[DesignChoice]:
    """Yield the descriptions of the plan's store, pooler, cache, search index, files and cold data."""
    load = plan.load
    cloud = plan.cloud
    options = dict(plan.choice.named())
    yield DesignChoice("store", options["store"], _describe_store_billing(plan))
    if plan.store.machine is not None:
        shards = f" in {plan.store.shards:,} shards" if plan.store.shards > 1 else ""
        nodes = f"{ordered_nodes(plan.choice, plan.store):,} x {plan.store.machine.item}{shards}"
        usage = _describe_store_load(plan)
        if plan.choice.store.is_postgresql and not needs_pooler(plan):
            usage += f"; {store_connections(plan):,} of {max_connections(plan):,} connections"
        yield DesignChoice("store nodes", nodes, usage)
    if load.queries > 1:
        rates = f"reads at {written(load.store_reads, 'rate')}, writes at {written(load.store_writes, 'rate')}"
        yield DesignChoice("queries", f"{load.queries:g} per request", rates)
    if needs_pooler(plan):
        opened = (
            f"{written(store_connections(plan), 'amount')} connections, but a node allows {max_connections(plan):,}"
        )
        yield DesignChoice("pooler", "a connection pooler", opened)
    yield DesignChoice(
        "cache",
        options["cache"],
        "" if plan.choice.reads == "store" else f"for reads at {written(load.store_reads, 'rate')}",
    )
    if plan.cache is not None:
        yield DesignChoice(
            "cache nodes", _describe_machines(plan.cache), f"{cloud.cache.name}, {HIT_RATIO:.0%} hit ratio"
        )
    if plan.index is not None and plan.index.machine is not None:
        search_reason = f"searches at {written(load.searches, 'rate')}, {written(INDEX_LAG, 'duration')} indexing lag"
        yield DesignChoice("search", cloud.search.name, search_reason)
        yield DesignChoice("search nodes", f"{plan.index.nodes:,} x {plan.index.machine.item}")
    if load.file_size:
        files = f"{written(load.files, 'bytes')} in files of {written(load.file_size, 'bytes')}"
        products = cloud.objects.name
        if load.downloads:
            products += f" behind {cloud.cdn.name}"
            files += f"; assumes a hit ratio of {HIT_RATIO:.0%}"
        if plan.layout.is_multi_region:
            files += "; stored in one region, so unavailable while that region is down"
        yield DesignChoice("files", products, files)
    if load.cold:
        packed = "" if load.file_size else f", compressed {COMPRESSION:g} to 1"
        yield DesignChoice("cold data", f"{cloud.objects.name}, {cloud.cold[1]}", written(load.cold, "bytes") + packed)


def _describe_store_billing(plan: Plan) -> str:
    """Return how a store that is sold by requests or request units is billed, or "" for any other store."""
    load = plan.load
    if plan.choice.store.sold_by == "requests":
        if not load.accesses_by_key and load.data <= MAX_SCANNED_BYTES:
            return "billed per request; your code can handle joins on up to 1GB of data"
        return "billed per request"
    if plan.choice.store.sold_by != "units":
        return ""
    units = provisioned_units(plan.choice, load)
    text = f"{units:,} request units per second in each region"
    partitions = cosmos_partitions(load)
    if partitions > 10:
        room = "the busiest key" if load.hot_key_share else "random variation but not a hot key"
        text += f"; each of its {partitions:,} partitions gets {units // partitions:,}, with room for {room}"
    return text


def _messaging_parts(plan: Plan) -> Iterator[DesignChoice]:
    """Yield the descriptions of the plan's queue, log, worker and retrier."""
    load = plan.load
    externals = plan.asked.externals
    if plan.choice.broker is not None:
        reason = (
            f"buffers datastore writes at {written(load.writes, 'rate')}" if load.streamed else _describe_outbox(plan)
        )
        yield DesignChoice("queue", plan.choice.broker.name, reason)
    if plan.log is not None and plan.log.machine is not None:
        topics = "; ".join(_describe_partitions(plan, group) for group in plan.consumers)
        yield DesignChoice("log", f"{plan.log.nodes:,} x {plan.log.machine.item}", topics)
    if plan.worker is not None:
        job = ", ".join(plan.jobs) or "receives a message for each write; you design the handler"
        yield DesignChoice("worker", _describe_consumers(plan, plan.worker), job)
    if plan.retrier is not None:
        calls = (
            f"{'calls' if external.later else 'retries slow calls to'} '{external.name}'" for external in externals
        )
        yield DesignChoice("retrier", _describe_consumers(plan, plan.retrier), ", ".join(calls))


def _describe_key_handling(plan: Plan) -> str:
    means = [f"into {plan.choice.split:,} keys"] if plan.choice.split > 1 else []
    if topics := [f"log/{group.topic}" for group in plan.consumers if drops_key(plan, group)]:
        means.append(f"messages in {listed_names(topics)} have no key, so they are unordered")
    return "; ".join(means) or "fewer and larger shards"


def _describe_partitions(plan: Plan, group: ConsumerGroup) -> str:
    count = counted(partitions(plan, group), "partition")
    batch = f", {group.batch} messages at a time per partition" if group.batch > 1 else ""
    return f"{count} for {written(group.rate, 'rate')} x {written(group.time, 'duration')}{batch}"


def _describe_outbox(plan: Plan) -> str:
    if plan.choice.store.model == "relational":
        return "fed by an outbox; the consumers also run the relay"
    return "fed by an outbox: each message is stored in its record and relayed from the datastore's change stream"


def _describe_consumers(plan: Plan, size: FleetSize) -> str:
    """Return a text such as "3 x m8g.large", or the product's name for functions."""
    return size.machine.item if plan.choice.serverless else f"{size.fewest:,} x {size.machine.item}"


def _describe_machines(size: FleetSize) -> str:
    """Return a text such as "3 to 6 x m8g.large"."""
    count = f"{size.count:,}" if size.fewest == size.count else f"{size.fewest:,} to {size.count:,}"
    return f"{count} x {size.machine.item}"


def _describe_store_load(plan: Plan) -> str:
    """Return a text that says how busy the store is, or a single shard would be, and how much data it holds."""
    demand = demand_of(plan.choice, plan.load)
    shards = plan.store.shards
    busy = plan.store.busy(demand)
    data = written(demand.data, "bytes")
    if shards > 1 and not plan.choice.has_home_regions:
        return f"a single shard would be at {busy * shards:,.0%} utilisation with {data} of data"
    return f"up to {max(0.01, busy):.0%} utilisation with {data} of data"


def left_out(plan: Plan) -> Iterator[tuple[str, str, str]]:
    """Yield the kind, the name and the reason for each common part that this design does not have."""
    if plan.choice.broker is None:
        writes = written(plan.load.store_writes, "rate")
        yield "queue", "a queue", f"the datastore handles writes directly at {writes}, and nothing needs to be deferred"


def unpriced_of(plan: Plan) -> Iterator[str]:
    """Yield the parts of the design that its manifest cannot price."""
    load = plan.load
    if plan.choice.store.unpriced:
        yield f"store ({plan.choice.store.unpriced})"
    if needs_pooler(plan):
        yield "the connection pooler"
    if plan.asked.excess == "wait":
        requests = (load.peak + load.cdn_served_reads) * (plan.asked.surge or 1.0) * 3600
        hour = money(plan.offers.bill(plan.cloud.cdn.price_list_name, "requests", requests))
        yield f"the waiting room, and {hour} in CDN charges per hour of surge"


def obligations_of(plan: Plan) -> Iterator[str]:
    """Yield an instruction for each thing that the owners must build or test, because only the real system shows it."""
    load = plan.load
    store = plan.choice.store
    yield f"Load test at {written((load.peak + load.cdn_served_reads) * max(1.0, plan.asked.surge or 1.0), 'rate')}."
    if len(plan.layout.all_zones) > 1 and not (plan.choice.serverless and store.is_managed_table):
        recovery_time = written(plan.rto, "duration")
        yield f"Simulate a {plan.layout.outage_scope} outage, and confirm recovery within {recovery_time}."
    yield f"Confirm that you can restore a backup within {written(plan.restore_time, 'duration')}."
    if plan.layout.is_multi_region and store.is_postgresql:
        yield "Run a witness for cross-region failover in a separate region."
    if plan.choice.has_home_regions:
        yield "Route each user to the record's home region. Distant users will wait for the extra round trip."
    elif plan.layout.is_multi_region and store.writes == "anywhere":
        yield "Assign each record a home region, or merge conflicting writes."
    if plan.layout.is_multi_region and store.sold_by == "nodes" and store.writes == "majority":
        yield "Choose a datastore configuration that covers these regions, with a witness in a separate region."
    if plan.gateway is not None:
        yield "Assign connections to gateways by channel hash, and test dropping all connections."
    if is_sharded_by_hand(store, plan.store):
        yield "Use many small, movable logical shards, and rehearse moving one."
    if plan.asked.awaited_externals and load.writes:
        yield "When a slow external call leaves a write pending, tell the user and set an expiry on its reservations."
    if plan.index is not None:
        yield "Test rebuilding the search index from the datastore."
    if load.needs_fresh_reads and plan.choice.from_replicas:
        yield "Keep the commit position in the session, and read only from a replica that has reached it."
    yield from (f"{name}: confirm that {IN_CODE[name][1]}." for name in sorted(load.needs & IN_CODE.keys()))
