"""Estimates how busy a store, cache or broker is, if its machines are known and its capacity is not."""

from __future__ import annotations

from typing import Protocol

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.limits.measures.topics import Inflow
from archlint.analysis.load.instances import greatest, replication_factor, states_only_machines
from archlint.analysis.technology import behaves, logical_stores, running, runs, server_of
from archlint.analysis.values import Known
from archlint.system.elements import Broker, Component, stated
lazy from archlint.analysis.costs.machines import size_of
lazy from archlint.analysis.costs.tariff import named_machine, tariff_of
lazy from archlint.analysis.load.rates.offered_load import Load
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.knowledge.planning.rates import COPIES, Cluster, Rates, rates_of

UNITS = {"reads": "/s", "writes": "/s", "messages": "/s", "bytes": "B/s"}


class DerivedCapacity(Protocol):
    @property
    def load(self) -> Load: ...

    @property
    def knowledge(self) -> Catalogue: ...


class Estimate(Struct, frozen=True):
    """The estimated use of a component. `kind` is the kind of load that takes the most capacity.

    `load`, and the capacities `usual` and `best`, are for that kind. `busy` and `busy_at_best` add up all kinds; 1 is
    full.
    """

    kind: str
    load: float
    usual: float
    best: float
    busy: float
    busy_at_best: float
    nodes: int
    vcpu: float


def estimated_use(component: Component, analyses: DerivedCapacity, lost_nodes: int = 0) -> Estimate | None:
    """Estimate how busy the component is, from published throughput benchmarks for its technology.

    Return None without a load, a number of nodes, their CPUs, or a published benchmark, or if no node is left.
    A declared `capacity` is never estimated.
    """
    if not states_only_machines(component):
        return None
    software = running(component)
    loads = _peak_loads(component, analyses)
    if software is None or not any(loads.values()):
        return None
    cluster = _cluster_size(component, analyses)
    if cluster is None:
        return None
    nodes = cluster.nodes - lost_nodes
    if nodes <= 0:
        return None
    capacities = analyses.knowledge.capacities
    typical_rates = _remaining(rates_of(capacities, software.lineage, cluster), nodes / cluster.nodes)
    best_rates = _remaining(rates_of(capacities, software.lineage, cluster, "high"), nodes / cluster.nodes)
    utilisations = _utilisation_by_kind(loads, typical_rates)
    if not utilisations:
        return None
    kind = max(utilisations, key=lambda name: utilisations[name])
    busy = sum(utilisations.values())
    at_best = sum(_utilisation_by_kind(loads, best_rates).values())
    return Estimate(
        kind, loads[kind], getattr(typical_rates, kind), getattr(best_rates, kind), busy, at_best, nodes, cluster.vcpu
    )


def _remaining(rates: Rates, share_of_nodes: float) -> Rates:
    """Return the rates that this share of a cluster's nodes serves."""
    # Each replica applies all its writes before and after the loss, so only reads move to the other nodes.
    return rates if rates.reads is None else replace(rates, reads=rates.reads * share_of_nodes)


def _utilisation_by_kind(loads: dict[str, float], rates: Rates) -> dict[str, float]:
    return {kind: load / getattr(rates, kind) for kind, load in loads.items() if load and getattr(rates, kind)}


def _peak_loads(component: Component, analyses: DerivedCapacity) -> dict[str, float]:
    """Return lower bounds of the peak load: messages and bytes for a broker, else reads and writes."""
    if isinstance(component, Broker):
        topics = list(component.topics.values())
        if runs(component, "rabbitmq"):
            # For RabbitMQ, only quorum queues have a published benchmark.
            topics = [
                topic for topic in topics if (software := running(topic)) and _is_quorum_queue(topic, software.mode)
            ]
        inflows = [Inflow(analyses, topic) for topic in topics]
        return {
            "messages": sum(inflow.messages for inflow in inflows),
            "bytes": sum(inflow.bytes for inflow in inflows),
        }
    # The load of a logical store counts at the server that hosts it.
    stores = () if server_of(component) else (component, *logical_stores(component))
    return {kind: sum(analyses.load.access_at_least(store, kind) for store in stores) for kind in ("reads", "writes")}


def _is_quorum_queue(topic: Component, mode: str | None) -> bool:
    return "quorum" in (mode, *(stated(topic.spec, "settings") or {}).values())


def _cluster_size(component: Component, analyses: DerivedCapacity) -> Cluster | None:
    """Return the component's CPUs, nodes, shards and copies, or None if nodes or CPUs are unknown."""
    nodes = greatest(component)
    if not isinstance(nodes, Known) or not nodes.value:
        return None
    vcpu = _processors_of_machine(component, analyses) if _names_a_machine(component) else _processor_limit(component)
    if not vcpu:
        return None
    factors = [topic.spec.replication_factor for topic in getattr(component, "topics", {}).values()]
    copies = min(filter(None, [replication_factor(component), *factors]), default=COPIES)
    is_single_leader_database = behaves(component, "locks-rows") and behaves(component, "has-one-leader")
    default_shards = 1 if is_single_leader_database else max(1, nodes.value // copies)
    shards = stated(component.spec, "shards") or default_shards
    return Cluster(vcpu, nodes.value, shards, max(1, min(copies, nodes.value)))


def _names_a_machine(component: Component) -> bool:
    if not stated(component.spec, "settings"):
        return False  # avoids importing the price modules in most runs
    return named_machine(component) is not None


def _processors_of_machine(component: Component, analyses: DerivedCapacity) -> float | None:
    """Return the CPUs of the machine type that the component's settings name, at least 1; None if unknown."""
    machine = tariff_of(component, analyses.knowledge.prices).machine
    if machine:
        vcpu = machine.vcpu
    elif size := size_of(component):
        vcpu, _ = size
    else:
        return None
    return vcpu and max(vcpu, 1.0)


def _processor_limit(component: Component) -> float | None:
    limit = stated(component.spec, "scheduling.limits.cpu")  # a request is no upper bound
    return limit if isinstance(limit, int | float) else None
