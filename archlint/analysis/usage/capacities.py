"""Compares any load with the declared throughput of a service, datastore, broker, network or provider."""

from __future__ import annotations

from collections.abc import Callable, Iterator

from msgspec.structs import replace

from archlint.analysis.formulas.thresholds import TOLERANCE
from archlint.analysis.load.capacity import ThroughputLimit
from archlint.analysis.load.instances import greatest, measured_rate, shared_capacities
from archlint.analysis.load.rate_limits import is_per_instance, rate_limit
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.propagation import Amount, RunningSum
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.survivors import Scenario, serving_instances, survivors
from archlint.analysis.values import Known
from archlint.system.elements import Broker, Cache, Component, Datastore, Service, Topic, stated

type Amounts = Callable[[Component], Amount]
"""Gives the load of each component."""


def capacity_usages(
    component: Component, amounts: Amounts, loss: Scenario = None, load: Load | None = None, running: int | None = None
) -> list[Usage]:
    """Return the usage of each declared capacity and rate limit, in the same order at any load.

    A topic has those of its broker, and `load` gives its message size. A service counts with `running` replicas, or
    otherwise at full scale.
    """
    if isinstance(component, Broker | Topic):
        broker = component.broker if isinstance(component, Topic) else component
        return list(_broker_usages(broker, amounts, loss, load))
    amount = amounts(component)
    total = amount.total.value
    usages: list[Usage] = []
    if isinstance(component, Datastore | Cache):
        usages += _store_usages(component, amount, loss)
    elif isinstance(component, Service):
        usages += _replica_usage(component, total, loss, running)
    elif capacity := stated(component.spec, "capacity.rate"):
        usages.append(
            _spread_over_nodes(Usage(component, "capacity", "capacity.rate", "/s", total, capacity), component, loss)
        )
    if limit := rate_limit(component):
        admitted = Usage(component, "rate limit", "rate_limit", "/s", total, limit)
        usages.append(_spread_over_nodes(admitted, component, loss) if is_per_instance(component) else admitted)
    return usages


def peak_usages(component: Component, load: Load, running: int | None = None) -> list[Usage]:
    """Return the healthy `capacity_usages` at the known part of the peak load."""

    def known_peak(part: Component) -> Amount:
        if not isinstance(part, Datastore | Cache):
            return Amount(RunningSum(load.at_least(part)))
        reads = load.access_at_least(part, "reads")
        writes = load.access_at_least(part, "writes")
        return Amount(RunningSum(reads + writes + load.without_access(part)), RunningSum(reads), RunningSum(writes))

    return capacity_usages(component, known_peak, None, load, running)


def usages_of_mix(store: Component, reads: float, writes: float) -> list[Usage]:
    """Return the `capacity_usages` of a healthy store at these reads and writes per second."""
    return capacity_usages(store, lambda _: Amount(RunningSum(reads + writes), RunningSum(reads), RunningSum(writes)))


def _replica_usage(service: Service, requests: float, loss: Scenario, running: int | None) -> Iterator[Usage]:
    """Yield the usage of the replicas that survive the loss, if their count and rate are known."""
    rate = measured_rate(service)
    if isinstance(rate, Known) and isinstance(most := greatest(service), Known):
        count = most.value if running is None else running
        yield Usage(service, "rate", "replicas", "/s", requests, rate.value, survivors(service, count, loss), count)


def _spread_over_nodes(whole: Usage, component: Component, loss: Scenario) -> Usage:
    """Return `whole` with its total capacity divided evenly among the serving nodes, and the loss applied."""
    nodes = greatest(component)
    if not isinstance(nodes, Known) or not nodes.value:
        return whole
    healthy = serving_instances(component, nodes.value)
    # A component with no node left is down, not overloaded.
    left = serving_instances(component, nodes.value, loss) if loss else healthy
    if not left:
        left = healthy
    return replace(whole, each=whole.each / healthy, serving=left, running=nodes.value)


def _broker_usages(broker: Broker, amounts: Amounts, loss: Scenario, load: Load | None) -> Iterator[Usage]:
    topics = broker.topics.values()
    if rate := stated(broker.spec, "capacity.rate"):
        messages = sum(amounts(topic).total.value for topic in topics)
        yield _spread_over_nodes(Usage(broker, "capacity", "capacity.rate", "/s", messages, rate), broker, loss)
    if throughput := stated(broker.spec, "capacity.throughput"):
        volume = sum(amounts(topic).total.value * _message_size(topic, load) for topic in topics)
        yield _spread_over_nodes(
            Usage(broker, "capacity", "capacity.throughput", "B/s", volume, throughput), broker, loss
        )


def _message_size(topic: Topic, load: Load | None) -> float:
    """Return the mean bytes per message, or 0 if unknown."""
    inflow = None if load is None else TopicInflow(load, topic)
    return inflow.bytes / inflow.messages if inflow and inflow.messages else 0.0


def _store_usages(store: Component, amount: Amount, loss: Scenario) -> Iterator[Usage]:
    """Yield the usage of reads and of writes. The other kind counts as `taken` if they share machines."""
    kinds = []
    if reads := stated(store.spec, "capacity.reads"):
        kinds.append(
            _spread_over_nodes(Usage(store, "capacity", "capacity.reads", "/s", amount.reads.value, reads), store, loss)
        )
    if writes := stated(store.spec, "capacity.writes"):  # every replica applies all writes, so a loss changes nothing
        kinds.append(Usage(store, "capacity", "capacity.writes", "/s", amount.writes.value, writes))
    if reads and (unknown_access := without_access(amount)):  # these count as the kind with more capacity
        cheaper_index = 1 if writes and writes > reads else 0
        kinds[cheaper_index] = replace(kinds[cheaper_index], peak=kinds[cheaper_index].peak + unknown_access)
    if not kinds:
        return

    for fields in shared_capacities(store):
        utilisations = [(kind, kind.used) for kind in kinds if kind.field in fields]
        total = sum(utilisation for _, utilisation in utilisations)
        for kind, utilisation in utilisations:
            used_by_other_kind = total - utilisation
            yield replace(kind, taken=used_by_other_kind)


def limit_shares(limit: ThroughputLimit, amounts: Amounts) -> dict[tuple[Component, str], float]:
    """Return the share of the limit that each load uses, by component and access."""
    loads = {(part, access): rate_of(amounts(part), access) for part, access in limit.costs}
    return {key: rate * limit.costs[key] for key, rate in loads.items() if rate}


def rate_of(load: Amount, access: str) -> float:
    """Return the "reads", "writes", "other" or "total" requests per second."""
    return without_access(load) if access == "other" else float(getattr(load, access).value)


def without_access(load: Amount) -> float:
    """Return the requests per second that are known neither as reads nor as writes."""
    rest = load.total.value - load.reads.value - load.writes.value
    return rest if rest > TOLERANCE * load.total.value else 0.0
