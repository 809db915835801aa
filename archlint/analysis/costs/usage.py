"""Computes the charges for a component's usage: requests, stored data and moved data."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import partial
from typing import TYPE_CHECKING

from archlint.analysis.costs.charges import Charge, Dependent
from archlint.analysis.costs.providers import regions_of
from archlint.analysis.costs.tariff import Tariff, billed_bytes, source_of
from archlint.analysis.costs.traffic import delivered, least_size, moved_through
from archlint.analysis.load.offered_load import Load
from archlint.analysis.replication.counts import keeps_data, replication_of
from archlint.analysis.technology import runs
from archlint.analysis.values import Known, Unknown
from archlint.compat.keywords import old_keyword
from archlint.system.elements import Broker, Cache, Component, Datastore, given, stated

if TYPE_CHECKING:
    from archlint.knowledge.planning.price import Price

MONTH = 30.4375 * 86400
"""Seconds."""

_MEMORY, _CPU = "memory.limit", "scheduling.requests.cpu"

Amount = Known[float] | Unknown
Counts = Callable[[Component, Load], Amount]


def usage_prices(tariff: Tariff) -> list[Price]:
    """Return the tariff's prices for usage. A stated variant's price replaces general prices for that usage."""
    prices = tariff.of(*_METERS)
    replaced = {price.pays for price in prices if price.when}
    return [price for price in prices if price.when or price.pays not in replaced]


@old_keyword("tariff", now="prices")
def usage_charges(component: Component, prices: Iterable[Price], load: Load) -> Iterator[Charge | Dependent]:
    """Yield a monthly charge for each usage price, or a Dependent if the manifest does not state the usage."""
    for price in prices:
        included = price.technology is not None and not price.usd and not price.tiers
        if included or price.pays not in _METERS:
            continue
        label, unit, count_usage = _METERS[price.pays]
        amount = count_usage(component, load)
        if isinstance(amount, Unknown):
            yield Dependent(label, price.amount * _UNIT_SIZES[unit], unit, amount.fields)
        elif amount.value:
            cost = price.of_volume(amount.value * _billing_multiplier(component, price))
            yield Charge(label, cost, cost, source_of(price))


def _billing_multiplier(component: Component, price: Price) -> int:
    """Return how often one operation is billed: in each region with a copy, and for each part of a large item."""
    regions = regions_of(component) if price.pays in ("writes", "component") else 1
    if not price.unit_bytes:
        return regions
    size = least_size(component, "write" if price.pays == "writes" else "read")
    return regions * max(1, math.ceil((size or 0) / price.unit_bytes))


def _monthly_reads(component: Component, load: Load) -> Amount:
    return _per_month(load.mean_part(component, "reads"))


def _monthly_writes(component: Component, load: Load) -> Amount:
    return _per_month(load.mean_part(component, "writes"))


def _monthly_requests(component: Component, load: Load) -> Amount:
    if not isinstance(component, Datastore):
        return _per_month(load.mean_of(component))
    reads, writes = _monthly_reads(component, load), _monthly_writes(component, load)
    if isinstance(reads, Known) and isinstance(writes, Known):
        return Known(reads.value + writes.value, "derived")
    total_rate = load.mean_of(component)
    if isinstance(total_rate, Known):
        return _per_month(total_rate)
    return reads if isinstance(reads, Unknown) else writes


def _monthly_messages(component: Component, load: Load) -> Amount:
    """Return the messages a month in all topics of a broker."""
    topics = component.topics.values() if isinstance(component, Broker) else ()
    rates = [load.mean_of_topic(topic) for topic in topics]
    unknown = next((rate for rate in rates if isinstance(rate, Unknown)), None)
    if unknown is not None or not rates:
        return unknown or Unknown("topics")
    return _per_month(Known(sum(rate.value for rate in rates if isinstance(rate, Known)), "derived"))


def _busy_resource_seconds(field: str, component: Component, load: Load) -> Amount:
    """Return the byte-seconds or processor-seconds a month that requests use. `field` names the resource."""
    size, time = _stated_amount(component, field), _stated_amount(component, "capacity.service_time")
    mean = load.mean_of(component)
    if isinstance(size, Unknown) or isinstance(time, Unknown) or isinstance(mean, Unknown):
        return Unknown(*(name for part in (size, time, mean) if isinstance(part, Unknown) for name in part.fields))
    busy_instances, slots = mean.value * time.value, _stated_amount(component, "capacity.concurrency")
    # Requests that an instance serves concurrently share its time.
    if isinstance(slots, Known) and not runs(component, "lambda"):
        busy_instances = max(min(busy_instances, 1.0), busy_instances / max(1.0, slots.value))
    return Known(busy_instances * MONTH * size.value, "derived")


def _warm_resource_seconds(field: str, component: Component, load: Load) -> Amount:
    """Return the byte-seconds or processor-seconds a month of the instances that are kept ready."""
    ready, size = kept_ready(component), _stated_amount(component, field)
    if not ready:
        return Known(0.0)
    return size if isinstance(size, Unknown) else Known(ready * MONTH * size.value, "derived")


def kept_ready(component: Component) -> int:
    """Return the number of instances that run even without requests."""
    replicas = stated(component.spec, "replicas")
    if isinstance(replicas, int):
        # For Lambda, a plain number of `replicas` is only how many may run at once.
        return 0 if runs(component, "lambda") else replicas
    return int(stated(replicas, "min") or 0)


def _stated_amount(component: Component, field: str) -> Amount:
    """Return the number in the component's `field`, or Unknown. Memory is converted to billed bytes."""
    value = stated(component.spec, field)
    if not isinstance(value, int | float):
        return Unknown(field)
    return Known(billed_bytes(value) if field == _MEMORY else float(value))


def _partition_count(component: Component, load: Load) -> Amount:
    topics = component.topics.values() if isinstance(component, Broker) else ()
    counts = [topic.spec.partitions for topic in topics]
    if not counts or None in counts:
        return Unknown("topics.*.partitions")
    return Known(float(sum(map(given, counts))))


def _monthly_bytes_moved(component: Component, load: Load) -> Amount:
    return _per_month(moved_through(component, load))


def _monthly_bytes_delivered(component: Component, load: Load) -> Amount:
    return _per_month(delivered(component, load))


def _flat_fee_count(component: Component, load: Load) -> Amount:
    """Return how often the component's flat fee is paid: once, or for a NAT gateway once per replica or zone."""
    if stated(component.spec, "kind") != "nat":
        return Known(1.0)
    zones = len(stated(component.spec, "zones") or ()) / regions_of(component)
    replicas = stated(component.spec, "replicas")
    return Known(float(replicas) if isinstance(replicas, int) else max(1.0, zones))


def _per_month(rate: Amount) -> Amount:
    """Convert a rate a second to an amount a month."""
    return rate if isinstance(rate, Unknown) else Known(rate.value * MONTH, "derived")


_METERS: Mapping[str, tuple[str, str, Counts]] = {
    "reads": ("reads", "million", _monthly_reads),
    "writes": ("writes", "million", _monthly_writes),
    "requests": ("requests", "million", _monthly_requests),
    "messages": ("messages", "million", _monthly_messages),
    "busy_memory": ("memory while it works", "million GB-seconds", partial(_busy_resource_seconds, _MEMORY)),
    "busy_vcpu": ("processors while it works", "million vCPU-seconds", partial(_busy_resource_seconds, _CPU)),
    "warm_memory": ("memory kept ready", "million GB-seconds", partial(_warm_resource_seconds, _MEMORY)),
    "warm_vcpu": ("processors kept ready", "million vCPU-seconds", partial(_warm_resource_seconds, _CPU)),
    "partition": ("partitions", "partition", _partition_count),
    "data": ("data that passes", "GB", _monthly_bytes_moved),
    "data_in": ("data that passes", "GB", _monthly_bytes_moved),
    "data_out": ("data that is read", "GB", _monthly_bytes_delivered),
    "component": ("the component itself", "month", _flat_fee_count),
}
"""For each kind of usage price: its label, the unit that people compare, and the function that counts."""

_UNIT_SIZES = {
    "million": 1e6,
    "million vCPU-seconds": 1e6,
    "million GB-seconds": 1e15,
    "partition": 1.0,
    "GB": 1e9,
    "month": 1.0,
}


def kept(component: Component) -> Known[float] | Unknown:
    """Return the bytes on all disks: as provisioned, or else one logical copy times the number of copies."""
    nodes, disk = stated(component.spec, "nodes"), stated(component.spec, "disk.size")
    if isinstance(disk, int | float) and isinstance(nodes, int):
        return Known(float(disk) * nodes)
    size = one_copy(component)
    if isinstance(size, Unknown):
        return size
    replication = replication_of(component)
    has_unknown_copies = isinstance(replication.copies, Unknown) and (replication.shards or 1) > 1
    copies = 1 if has_unknown_copies or not keeps_data(component) else replication.most_copies
    return Known(size.value * (copies or 1), "derived")


def one_copy(component: Component) -> Known[float] | Unknown:
    """Return the bytes of one logical copy of the component's data."""
    field = "memory.size" if isinstance(component, Cache) else "size"
    size = stated(component.spec, field)
    return Known(float(size)) if isinstance(size, int | float) else Unknown(field)
