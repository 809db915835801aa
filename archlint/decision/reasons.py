"""Describes the parts of a design, each with the figure that requires it, and what its owners still have to do."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.decision.capabilities import IN_CODE
from archlint.decision.consumers import ConsumerGroup
from archlint.decision.drafting.messages import drops_key, partitions
from archlint.decision.drafting.services import store_connections
from archlint.decision.drafting.stores import max_connections, needs_pooler
from archlint.decision.plan import COLD_START, MAX_SCANNED_BYTES, RECONNECT, Plan
from archlint.decision.quantities import amount, money, written
from archlint.decision.sizing import Size
from archlint.decision.storage import (
    HIT_RATIO,
    INDEX_LAG,
    cosmos_partitions,
    demand_of,
    is_sharded_by_hand,
    ordered_nodes,
    provisioned_units,
)
from archlint.decision.workload import COMPRESSION, Workload
from archlint.phrases import counted, listed
from archlint.records import dataclass


@dataclass(frozen=True, slots=True)
class DesignChoice:
    """One choice of the design: places, store, balancer, or the size of something; and what asks for it."""

    kind: str
    option: str
    why: str = ""


def parts_of(plan: Plan) -> Iterator[DesignChoice]:
    """Yield a description of each part of the plan, with the reason for it."""
    yield from _place_parts(plan)
    yield from _entry_parts(plan)
    yield from _data_parts(plan)
    yield from _messaging_parts(plan)
    if plan.choice.keys is not None and plan.choice.makes_room:
        yield DesignChoice("keys", plan.choice.keys.name, _describe_key_handling(plan))
    if plan.work:
        engineers = sum(share for _, share in plan.work)
        yield DesignChoice("people", f"{engineers:.2g} engineers", "; ".join(f"to {task}" for task, _ in plan.work))


def _place_parts(plan: Plan) -> Iterator[DesignChoice]:
    """Yield the descriptions of the plan's regions, zones, home regions and cells."""
    options = dict(plan.choice.named())
    count, time = plan.offers.failures("region")
    lost = f"one is lost {written(count * time, 'duration')} a year"
    yield DesignChoice("regions", options["regions"], f"{', '.join(plan.layout.regions)}; {lost}")
    count, time = plan.offers.failures("zone")
    risk = f"all stops with it, for {written(time, 'duration')} every {1 / count:.0f} years; you ask for no more"
    yield DesignChoice("zones", options["zones"], risk if len(plan.layout.places) == 1 else "")
    if plan.choice.homed:
        yield DesignChoice("homes", options["homes"], "it takes the reads and writes; another region gets a copy later")
    if plan.cells > 1:
        yield DesignChoice("cells", counted(plan.cells, "cell"), "too many nodes for one balancer or cluster")


def _entry_parts(plan: Plan) -> Iterator[DesignChoice]:
    """Yield the descriptions of the plan's edge, surge handling, balancer, service and gateway."""
    load, cloud = plan.load, plan.cloud
    if load.pages:
        yield DesignChoice("edge", cloud.cdn.name, f"answers {written(load.pages, 'rate')}; {describe_edge_hits(load)}")
    if plan.asked.excess:
        room = f"a waiting room in {cloud.cdn.name}" if plan.asked.excess == "wait" else "load shedding"
        yield DesignChoice(
            "surge", room, f"admits {written(load.peak, 'rate')}; the objective counts only these requests"
        )
    if not plan.choice.serverless:
        yield DesignChoice(
            "balancer", cloud.balancer.name, f"in each region, behind {cloud.router}" * plan.layout.is_wide
        )
        yield DesignChoice("service", _describe_machines(plan.service), f"{written(plan.service.each, 'rate')} each")
    else:
        yield from [DesignChoice("balancer", cloud.gateway.name)] if cloud.gateway else ()
        start = f"up to {plan.service.count} at once; a cold start takes {written(COLD_START, 'duration')}"
        yield DesignChoice("service", cloud.functions.name, start)
    if plan.gateway is not None:
        reason = f"holds {written(load.connections, 'amount')} connections; all return within {RECONNECT:g}s"
        yield DesignChoice("gateway", f"{plan.gateway.fewest:,} x {plan.gateway.machine.item}", reason)


def describe_edge_hits(load: Workload) -> str:
    """Return a text with the hit ratio of the edge, the number of cached answers, and how long they are kept."""
    rate = (load.reads + load.pages) * load.cacheable
    hits = load.pages / rate if load.pages else load.edge_hits
    age = written(load.max_age, "duration")
    return f"{100 * hits:.2g}% hits, with {amount(load.answers)} answers that are kept for {age}"


def _data_parts(plan: Plan) -> Iterator[DesignChoice]:
    """Yield the descriptions of the plan's store, pooler, cache, search index, files and cold data."""
    load, cloud, options = plan.load, plan.cloud, dict(plan.choice.named())
    small = "; up to 1GB your code can join the data" * (not load.by_key and load.data <= MAX_SCANNED_BYTES)
    units = f"{provisioned_units(plan.choice, load):,} request units a second in each region"
    if (partitions := cosmos_partitions(load)) > 10:
        per_partition = provisioned_units(plan.choice, load) // partitions
        room = "the busiest key" if load.hottest else "chance but not for a hot key"
        units += f"; each of its {partitions:,} partitions gets {per_partition:,}, with room for {room}"
    yield DesignChoice(
        "store",
        options["store"],
        {"units": units, "requests": "paid by request" + small}.get(plan.choice.store.sold, ""),
    )
    if plan.store.machine is not None:
        shards = f" in {plan.store.shards:,} shards" if plan.store.shards > 1 else ""
        nodes = f"{ordered_nodes(plan.choice, plan.store):,} x {plan.store.machine.item}{shards}"
        opened = f"; {store_connections(plan):,} of {max_connections(plan):,} connections"
        is_direct = plan.choice.store.is_postgresql and not needs_pooler(plan)
        yield DesignChoice("store nodes", nodes, _describe_store_load(plan) + opened * is_direct)
    if load.queries > 1:
        rates = f"{written(load.store_reads, 'rate')} read and {written(load.store_writes, 'rate')} write"
        yield DesignChoice("queries", f"{load.queries:g} for each request", rates)
    if needs_pooler(plan):
        opened = f"{written(store_connections(plan), 'amount')} connections, a node takes {max_connections(plan):,}"
        yield DesignChoice("pooler", "a connection pooler", opened)
    yield DesignChoice(
        "cache", options["cache"], "" if plan.choice.reads == "store" else f"{written(load.store_reads, 'rate')} reads"
    )
    if plan.cache is not None:
        yield DesignChoice(
            "cache nodes", _describe_machines(plan.cache), f"{cloud.cache.name}, answers {HIT_RATIO:.0%}"
        )
    if plan.index is not None and plan.index.machine is not None:
        search_reason = f"{written(load.searches, 'rate')} searches, {written(INDEX_LAG, 'duration')} behind the store"
        yield DesignChoice("search", cloud.search.name, search_reason)
        yield DesignChoice("search nodes", f"{plan.index.nodes:,} x {plan.index.machine.item}")
    if load.file:
        files = f"{written(load.files, 'bytes')} in files of {written(load.file, 'bytes')}"
        files += f"; {HIT_RATIO:.0%} hits are assumed" * bool(load.downloads)
        files += "; in one region, and away while that is" * plan.layout.is_wide
        yield DesignChoice("files", cloud.objects.name + f" behind {cloud.cdn.name}" * bool(load.downloads), files)
    if load.cold:
        packed = "" if load.file else f", compressed {COMPRESSION:g} to 1"
        yield DesignChoice("cold data", f"{cloud.objects.name}, {cloud.cold[1]}", written(load.cold, "bytes") + packed)


def _messaging_parts(plan: Plan) -> Iterator[DesignChoice]:
    """Yield the descriptions of the plan's queue, log, worker and retrier."""
    load, externals = plan.load, plan.asked.externals
    if plan.choice.broker is not None:
        reason = (
            f"takes {written(load.writes, 'rate')} before the store does" if load.streamed else _describe_outbox(plan)
        )
        yield DesignChoice("queue", plan.choice.broker.name, reason)
    if plan.log is not None and plan.log.machine is not None:
        topics = "; ".join(_describe_partitions(plan, group) for group in plan.consumers)
        yield DesignChoice("log", f"{plan.log.nodes:,} x {plan.log.machine.item}", topics)
    if plan.worker is not None:
        job = ", ".join(plan.jobs) or "gets the message of each write; what it does with it is not designed"
        yield DesignChoice("worker", _describe_consumers(plan, plan.worker), job)
    if plan.retrier is not None:
        calls = (f"{'calls' if external.later else 'repeats late calls to'} {external.name}" for external in externals)
        yield DesignChoice("retrier", _describe_consumers(plan, plan.retrier), ", ".join(calls))


def _describe_key_handling(plan: Plan) -> str:
    means = [f"into {plan.choice.split:,} keys"] if plan.choice.split > 1 else []
    if topics := [f"log/{group.topic}" for group in plan.consumers if drops_key(plan, group)]:
        means.append(f"the messages of {listed(topics)} have no key, and so no order")
    return "; ".join(means) or "fewer and larger shards"


def _describe_partitions(plan: Plan, group: ConsumerGroup) -> str:
    count = counted(partitions(plan, group), "partition")
    batch = f", {group.batch} at once in each" if group.batch > 1 else ""
    return f"{count} for {written(group.rate, 'rate')} x {written(group.time, 'duration')}{batch}"


def _describe_outbox(plan: Plan) -> str:
    if plan.choice.store.model == "relational":
        return "fed by an outbox, which its consumers relay"
    return "fed by an outbox: the message is part of the record, and is relayed from the store's stream of changes"


def _describe_consumers(plan: Plan, size: Size) -> str:
    """Return a text such as "3 x m8g.large", or the product's name for functions."""
    return size.machine.item if plan.choice.serverless else f"{size.fewest:,} x {size.machine.item}"


def _describe_machines(size: Size) -> str:
    """Return a text such as "3 to 6 x m8g.large"."""
    count = f"{size.count:,}" if size.fewest == size.count else f"{size.fewest:,} to {size.count:,}"
    return f"{count} x {size.machine.item}"


def _describe_store_load(plan: Plan) -> str:
    """Return a text that says how busy the store is, or a single shard would be, and how much data it holds."""
    demand, shards = demand_of(plan.choice, plan.load), plan.store.shards
    busy, data = plan.store.busy(demand), written(demand.data, "bytes")
    if shards > 1 and not plan.choice.homed:
        return f"one would be {busy * shards:,.0%} busy, with {data}"
    return f"up to {max(0.01, busy):.0%} busy, with {data}"


def left_out(plan: Plan) -> Iterator[tuple[str, str, str]]:
    """Yield the kind, the name and the reason for each common part that this design does not have."""
    if plan.choice.broker is None:
        writes = written(plan.load.store_writes, "rate")
        yield "queue", "a queue", f"the store takes {writes} writes directly, and nothing has to wait"


def unpriced_of(plan: Plan) -> Iterator[str]:
    """Yield the parts of the design that its manifest cannot price."""
    load = plan.load
    if plan.choice.store.unpriced:
        yield f"store ({plan.choice.store.unpriced})"
    if needs_pooler(plan):
        yield "the connection pooler"
    if plan.asked.excess == "wait":
        requests = (load.peak + load.pages) * (plan.asked.surge or 1.0) * 3600
        hour = money(plan.offers.bill(plan.cloud.cdn.seller, "requests", requests))
        yield f"the waiting room, and {hour} at the edge for each hour of the surge"


def obligations_of(plan: Plan) -> Iterator[str]:
    """Yield an instruction for each thing that the owners must build or test, because only the real system shows it."""
    load, store = plan.load, plan.choice.store
    yield f"Load test at {written((load.peak + load.pages) * max(1.0, plan.asked.surge or 1.0), 'rate')}."
    if len(plan.layout.places) > 1 and not (plan.choice.serverless and store.is_table):
        yield f"Take a {plan.layout.group} away, and serve again within {written(plan.rto, 'duration')}."
    yield f"Restore a backup within {written(plan.restore, 'duration')}."
    if plan.layout.is_wide and store.is_postgresql:
        yield "Give the failover between regions a witness outside of them."
    if plan.choice.homed:
        yield "Send each user to the home region of the record; a user far from it waits for the round trip."
    elif plan.layout.is_wide and store.writes == "anywhere":
        yield "Give each record a home region, or merge writes that meet."
    if plan.layout.is_wide and store.sold == "nodes" and store.writes == "majority":
        yield "Take a configuration of the store that has these regions, and a witness outside of them."
    if plan.gateway is not None:
        yield "Place connections on gateways by the hash of their channel, and drop all of them once in a test."
    if is_sharded_by_hand(store, plan.store):
        yield "Use many small logical shards that can move, and rehearse a move."
    if plan.asked.waited and load.writes:
        yield "A write with a late external call stays pending: tell the user, and let what it reserves expire."
    if plan.index is not None:
        yield "Build the search index again from the store."
    if load.fresh and plan.choice.from_replicas:
        yield "Keep the commit position in the session, and read only from a replica that has reached it."
    yield from (f"{name}: show that {IN_CODE[name][1]}." for name in sorted(load.needs & IN_CODE.keys()))
