"""Computes the charges for a component's usage: requests, stored data and moved data."""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import partial

from archlint.analysis.costs.charges import Charge, Dependent
from archlint.analysis.costs.providers import regions_of
from archlint.analysis.costs.tariff import Tariff, billed_bytes, source_of
from archlint.analysis.costs.traffic import delivered, least_size, moved_through
from archlint.analysis.load.rates.known_load import KnownMeans
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.replication.counts import keeps_data, replication_of
from archlint.analysis.requests.links import is_dead_letter
from archlint.analysis.technology import runs
from archlint.analysis.values import Known, Unknown
from archlint.common.time_units import MONTH
from archlint.system.elements import Broker, Cache, Component, Datastore, given, stated
lazy from archlint.knowledge.planning.price import Price

_MEMORY, _CPU = "memory.limit", "scheduling.requests.cpu"
_CONCURRENCY = "capacity.concurrency"
_SIZE_FIELDS = {"reads": "response", "writes": "payload"}

Amount = Known[float] | Unknown
Counts = Callable[[Component, Load, "Price"], Amount]


def usage_prices(tariff: Tariff) -> list[Price]:
    """Return the tariff's prices for usage. A declared variant's price replaces general prices for that usage."""
    prices = tariff.of(*_METERS)
    replaced = {price.pays for price in prices if price.when}
    return [price for price in prices if price.when or price.pays not in replaced]


def usage_charges(
    component: Component, prices: Iterable[Price], load: Load, words: Collection[str] = ()
) -> Iterator[Charge | Dependent]:
    """Yield a monthly charge for the known usage of each price, and a Dependent if there may be more.

    `words` are those of the component's mode and settings.
    """
    for price in prices:
        is_free_with_product = price.technology is not None and not price.usd and not price.tiers
        if is_free_with_product or price.pays not in _METERS:
            continue
        label, unit, count_usage = _METERS[price.pays]
        amount = count_usage(component, load, price)
        if isinstance(amount, Unknown):
            yield Dependent(label, price.amount * _UNIT_SIZES[unit], unit, amount.fields)
            # Still charge for the part of the load that is known.
            amount = count_usage(component, KnownMeans(load), price)
        if isinstance(amount, Known) and amount.value:
            cost = price.of_volume(amount.value)
            yield Charge(label, cost, cost, source_of(price), tuple(_assumptions(component, price, words)), price.pays)


def _assumptions(component: Component, price: Price, words: Collection[str]) -> Iterator[str]:
    """Yield a description of each undeclared value that a charge at this price assumes."""
    if price.is_assumed(words):
        yield price.assumes
    if price.unit_bytes and price.pays in _SIZE_FIELDS:
        field = _SIZE_FIELDS[price.pays]
        access = price.pays.removesuffix("s")  # "read" or "write"
        sizes = [stated(call.spec, field) for call in component.incoming_calls if call.access == access]
        units_per_call = {_billing_units(call_size, price) if call_size else None for call_size in sizes}
        # The smallest size is billed, which is only an assumption if the calls differ or don't all set one.
        if len(units_per_call) != 1 or None in units_per_call:
            size = _billing_units(least_size(component, access), price) * price.unit_bytes
            yield f"{price.pays} of at most {size / 1024:g}KiB (`{field}` on each call)"
    if price.pays == "busy_vcpu" and stated(component.spec, _CONCURRENCY) is None:
        yield f"one request at a time on each instance (`{_CONCURRENCY}`)"


def _billing_units(size: float | None, price: Price) -> int:
    """Return the number of billing units that one request of this size uses."""
    return max(1, math.ceil(size / price.unit_bytes)) if size and price.unit_bytes else 1


def _monthly_reads(component: Component, load: Load, price: Price) -> Amount:
    return _per_month(load.mean_part(component, "reads"), _billing_units(least_size(component, "read"), price))


def _monthly_writes(component: Component, load: Load, price: Price) -> Amount:
    """Return the billed write units per month, counting each replica region and each part of a large item."""
    times = regions_of(component) * _billing_units(least_size(component, "write"), price)
    if runs(component, "dynamodb"):  # each global index takes write units of its own, at least one
        keys = stated(component.spec, "indexes.keys") or ()
        times += regions_of(component) * (stated(component.spec, "indexes.global_secondary") or len(keys))
    return _per_month(load.mean_part(component, "writes"), times)


def _monthly_requests(component: Component, load: Load, price: Price) -> Amount:
    """Return the billed requests a month. For a datastore, prefer reads plus writes to its total rate."""
    units_per_request = _billing_units(least_size(component, "read"), price)
    total = load.mean_of(component)
    if not isinstance(component, Datastore):
        return _per_month(total, units_per_request)
    reads = load.mean_part(component, "reads")
    writes = load.mean_part(component, "writes")
    if isinstance(reads, Known) and isinstance(writes, Known):
        return _per_month(Known(reads.value + writes.value), units_per_request)
    if isinstance(total, Known):
        return _per_month(total, units_per_request)
    return reads if isinstance(reads, Unknown) else writes


def _monthly_messages(component: Component, load: Load, price: Price) -> Amount:
    """Return the messages a month in all topics of a broker. A large message counts as several."""
    topics = component.topics.values() if isinstance(component, Broker) else ()
    total = 0.0
    for topic in topics:
        rate = load.mean_of_topic(topic)
        if isinstance(rate, Unknown):
            if is_dead_letter(topic) and not topic.publishers:  # it gets no messages in normal operation
                continue
            return rate
        size = min((publish.spec.size or 0.0 for publish in topic.publishers), default=topic.spec.message_size)
        # The price covers several operations per message. Only two, sending and receiving, cost more for a large one.
        operations_per_message = price.times
        extra_units = (_billing_units(size, price) - 1) * min(operations_per_message, 2)
        total += rate.value * (1 + extra_units / operations_per_message)
    return _per_month(Known(total)) if topics else Unknown("topics")


def _busy_resource_seconds(field: str, component: Component, load: Load, price: Price) -> Amount:
    """Return the byte-seconds or processor-seconds a month that requests use. `field` names the resource."""
    size = _stated_amount(component, field)
    time = _stated_amount(component, "capacity.service_time")
    mean = load.mean_of(component)
    if isinstance(size, Unknown) or isinstance(time, Unknown) or isinstance(mean, Unknown):
        return Unknown(*(name for part in (size, time, mean) if isinstance(part, Unknown) for name in part.fields))
    busy_instances = mean.value * max(time.value, price.least_seconds)
    concurrency = _stated_amount(component, _CONCURRENCY)
    # Requests that an instance serves concurrently share its time.
    if isinstance(concurrency, Known) and concurrency.value > 1 and not runs(component, "lambda"):
        # Sharing only starts to save time once one instance is busy all the time.
        busy_instances = max(min(busy_instances, 1.0), mean.value * time.value / concurrency.value)
    return Known(busy_instances * MONTH * size.value, "derived")


def _warm_resource_seconds(field: str, component: Component, load: Load, price: Price) -> Amount:
    """Return the byte-seconds or processor-seconds a month of the instances that are kept ready."""
    ready = kept_ready(component)
    size = _stated_amount(component, field)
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
    return Known(_billed_memory(value) if field == _MEMORY else float(value))


def _billed_memory(size: float) -> float:
    """Return the memory of a function as providers bill it: 512MB are half a GB."""
    is_multiple_of_128_mb = size % 128e6 == 0
    is_whole_gb = size % 1e9 == 0
    if is_multiple_of_128_mb and not is_whole_gb:
        # Such a size is really in MiB, of which 1,024 make a billed GB.
        return size / 1.024
    return billed_bytes(size)


def _partition_count(component: Component, load: Load, price: Price) -> Amount:
    topics = component.topics.values() if isinstance(component, Broker) else ()
    counts = [topic.spec.partitions for topic in topics]
    if not counts or None in counts:
        return Unknown("topics.*.partitions")
    return Known(float(sum(map(given, counts))))


def _monthly_bytes_moved(component: Component, load: Load, price: Price) -> Amount:
    return _per_month(moved_through(component, load))


def _monthly_bytes_delivered(component: Component, load: Load, price: Price) -> Amount:
    return _per_month(delivered(component, load))


def _flat_fee_count(component: Component, load: Load, price: Price) -> Amount:
    """Return how many flat fees apply: one per region, or one per replica or zone for a NAT gateway."""
    regions = regions_of(component)
    if stated(component.spec, "kind") != "nat":
        return Known(float(regions))
    zones = len(stated(component.spec, "zones") or ())
    replicas = stated(component.spec, "replicas")
    return Known(float(replicas * regions if isinstance(replicas, int) else max(regions, zones)))


def _per_month(rate: Amount, times: float = 1.0) -> Amount:
    """Convert a rate per second to an amount a month, in which each event counts `times` times."""
    return rate if isinstance(rate, Unknown) else Known(rate.value * times * MONTH, "derived")


_METERS: Mapping[str, tuple[str, str, Counts]] = {
    "reads": ("reads", "million", _monthly_reads),
    "writes": ("writes", "million", _monthly_writes),
    "requests": ("requests", "million", _monthly_requests),
    "messages": ("messages", "million", _monthly_messages),
    "busy_memory": ("active memory", "million GB-seconds", partial(_busy_resource_seconds, _MEMORY)),
    "busy_vcpu": ("active CPU", "million vCPU-seconds", partial(_busy_resource_seconds, _CPU)),
    "warm_memory": ("warm memory", "million GB-seconds", partial(_warm_resource_seconds, _MEMORY)),
    "warm_vcpu": ("warm CPU", "million vCPU-seconds", partial(_warm_resource_seconds, _CPU)),
    "partition": ("partitions", "partition", _partition_count),
    "data": ("data processed", "GB", _monthly_bytes_moved),
    "data_in": ("data processed", "GB", _monthly_bytes_moved),
    "data_out": ("data read", "GB", _monthly_bytes_delivered),
    "component": ("base fee", "month", _flat_fee_count),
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
    nodes = stated(component.spec, "nodes")
    disk = stated(component.spec, "disk.size")
    if isinstance(disk, int | float) and isinstance(nodes, int):
        return Known(float(disk) * nodes)
    size = one_copy(component)
    if isinstance(size, Unknown):
        return size
    replication = replication_of(component)
    # The nodes of a sharded store don't show how many copies there are, so count just one.
    has_unknown_copies = isinstance(replication.copies, Unknown) and (replication.shards or 1) > 1
    copies = 1 if has_unknown_copies or not keeps_data(component) else replication.most_copies
    return Known(size.value * (copies or 1), "derived")


def one_copy(component: Component) -> Known[float] | Unknown:
    """Return the bytes of one logical copy of the component's data."""
    field = "memory.size" if isinstance(component, Cache) else "size"
    size = stated(component.spec, field)
    return Known(float(size)) if isinstance(size, int | float) else Unknown(field)
