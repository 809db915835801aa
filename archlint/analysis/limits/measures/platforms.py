"""Computes the measures of platforms, such as a Kubernetes cluster, and of all that one account holds.

archlint/knowledge/measures.py defines them.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from archlint.analysis.limits.figures import Figure, Found, MeasureTable, Relation, Subject, Term, missing_if, ratio
from archlint.analysis.limits.measures.brokers import broker_message_rate, broker_write_throughput, topics_of
from archlint.analysis.limits.measures.services import concurrent_executions, request_rate
from archlint.analysis.limits.measures.stores import total_size
from archlint.analysis.load.connections.callers import most_instances
from archlint.analysis.load.instances import greatest, instances_field
from archlint.analysis.technology import runs
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import (
    Broker,
    Cache,
    Component,
    Datastore,
    External,
    Job,
    Network,
    Service,
)


def nodes_per_cluster(subject: Subject) -> Found:
    platform = subject.component
    nodes = greatest(subject.component)
    if not _workloads_on(platform):
        return
    if isinstance(nodes, Unknown):
        yield nodes
        return
    yield Figure(nodes.value, platform, instances_field(platform), "most")


def pods_per_cluster(subject: Subject) -> Found:
    platform = subject.component
    counts = _instances_by_workload(subject.component)
    known = {workload: count.value for workload, count in counts.items() if isinstance(count, Known)}
    missing = sorted({name for count in counts.values() if isinstance(count, Unknown) for name in count.fields})
    if not known:
        if missing:
            yield Unknown(*missing)
        return
    largest = max(known, key=lambda workload: known[workload])
    yield Figure(
        sum(known.values()), largest, instances_field(largest), "pods_per_cluster", of=(platform,),
        terms=(Term(f"of {largest.label}", known[largest]),
               Term("of all others", sum(known.values()) - known[largest])),
        formula="sum of max instances + deploy surge over workloads", missing=tuple(missing),
    )  # fmt: skip


def pods_per_workload(subject: Subject) -> Found:
    """Yield the maximum instances of the largest workload on a platform; of the component itself if it hosts none."""
    component = subject.component
    counts = _instances_by_workload(component) or {component: most_instances(component)}
    known = {workload: count.value for workload, count in counts.items() if isinstance(count, Known)}
    if known:
        largest = max(known, key=lambda workload: known[workload])
        yield Figure(
            known[largest], largest, instances_field(largest), "most",
            formula="max instances + deploy surge",
            missing=missing_if(len(known) < len(counts), "services.*.replicas"), owners=(component,),
        )  # fmt: skip
    else:
        yield Unknown("services.*.replicas")


def workloads_per_cluster(subject: Subject) -> Found:
    hosted = _workloads_on(subject.component)
    if hosted:
        yield Figure(len(hosted), subject.component, "", "workloads_per_cluster")


def _workloads_on(platform: Component) -> list[Component]:
    return list(dict.fromkeys(edge.source for edge in platform.incoming if edge.kind == "runs_on"))


def _instances_by_workload(platform: Component) -> dict[Component, Known[float] | Unknown]:
    return {workload: most_instances(workload) for workload in _workloads_on(platform)}


# Accounts


def _account_measure(means: str, count: Callable[[Subject], Found]) -> Callable[[Subject], Found]:
    """Return a measure function that sums `count` over a technology's components in one account and region.

    The sum is yielded once, for the first of these components.
    """

    def measure(subject: Subject) -> Found:
        """Yield the sum over the subject's account and region, if the subject is the first component there."""
        peers = subject.others.account_of(subject)
        if peers.first is not subject.component and len(peers.members) > 1:
            return
        members = (member._replace(others=subject.others) for member in peers.members)  # at the subject's load
        results = [(member, measured) for member in members for measured in count(member)]
        known = [(member, measured) for member, measured in results if isinstance(measured, Figure)]
        missing = [
            name
            for _, measured in results
            for name in (measured.fields if isinstance(measured, Unknown) else measured.missing)
        ]
        if not known:
            if missing:
                yield Unknown(*missing)
            return
        yield _account_total(subject, means, known, tuple(sorted(set(missing))), certain=peers.certain)

    return measure


def _account_total(
    subject: Subject, means: str, known: Sequence[tuple[Subject, Figure]], missing: tuple[str, ...], *, certain: bool
) -> Figure:
    """Return the sum of the components' values, with the fix pointing at the largest."""
    largest = max([measured for _, measured in known], key=lambda measured: measured.value)
    total = sum(measured.value for _, measured in known)
    terms = [Term(f"of {member.component.label}", measured.value) for member, measured in known[:_MOST_NAMED]]
    if len(known) > _MOST_NAMED:
        terms.append(Term("of all others", sum(measured.value for _, measured in known[_MOST_NAMED:])))
    is_single = len(known) == 1
    return Figure(
        total, largest.at, largest.field, largest.means if is_single else means,
        of=largest.of if is_single else (subject.technology.name,),
        terms=largest.terms if is_single else tuple(terms),
        formula=largest.formula if is_single else "sum over components in the same account and region",
        missing=missing, certain=certain and all(measured.certain for _, measured in known),
        relation=_relation_of_total(largest, total), owners=tuple(member.component for member, _ in known),
    )  # fmt: skip


def _relation_of_total(largest: Figure, total: float) -> Relation | None:
    """Return how the total follows from the field of the largest value, while the others stay as they are.

    Returns None if that value has no relation, or an inverse one, which does not hold for a sum.
    """
    relation = largest.relation
    if relation is None:
        return None
    if relation.inverse:
        return relation if total == largest.value else None
    return relation._replace(rest=relation.rest + total - largest.value)


def _executions_on(subject: Subject) -> Found:
    """Yield a function platform's concurrent executions, and those of hosted services with another technology."""
    guests = [guest for guest in _workloads_on(subject.component) if not runs(guest, subject.technology.slug)]
    for service in (subject.component, *guests):
        if isinstance(service, Service):
            yield from concurrent_executions(subject._replace(component=service))


def _count_as_one(subject: Subject) -> Found:
    """Yield a value of 1, so that a sum counts the components."""
    yield Figure(1, subject.component, "technology", "account_component")


def _node_count(subject: Subject) -> Found:
    nodes = greatest(subject.component)
    field = instances_field(subject.component)
    if isinstance(nodes, Unknown):
        yield nodes
    else:
        yield Figure(nodes.value, subject.component, field, "count", relation=Relation())


def _topic_count(subject: Subject) -> Found:
    yield Figure(len(topics_of(subject)), subject.component, "topics", "count")


def _partition_count(subject: Subject) -> Found:
    topics = topics_of(subject)
    known = [topic.spec.partitions for topic in topics if topic.spec.partitions is not None]
    missing = missing_if(len(known) < len(topics), "topics.*.partitions")
    if missing and not known:
        yield Unknown(*missing)
        return
    yield Figure(sum(known), subject.component, "topics", "count", missing=missing)


_MOST_NAMED = 4
"""The number of components that a sum names; the rest are added up."""

_HOSTS = (Service, External, Network)
_ANY = (Service, Job, External, Network, Datastore, Cache, Broker)

PLATFORM_MEASURES: MeasureTable = {
    "account_components": (_ANY, _account_measure("account_count", _count_as_one)),
    "account_concurrent_executions": ((Service, External), _account_measure("account_executions", _executions_on)),
    "account_message_rate": ((Broker,), _account_measure("account_messages", broker_message_rate)),
    "account_nodes": (_ANY, _account_measure("account_count", _node_count)),
    "account_partitions": ((Broker,), _account_measure("account_count", _partition_count)),
    "account_request_rate": (
        (Service, External, Network, Datastore, Cache),
        _account_measure("account_requests", request_rate),
    ),
    "account_size": ((Datastore,), _account_measure("account_size", total_size)),
    "account_topics": ((Broker,), _account_measure("account_count", _topic_count)),
    "account_write_throughput": ((Broker,), _account_measure("account_bytes", broker_write_throughput)),
    "nodes_per_cluster": (_HOSTS, nodes_per_cluster),
    "pods_per_cluster": (_HOSTS, pods_per_cluster),
    "pods_per_node": (_HOSTS, ratio(pods_per_cluster, "", "nodes", "pods_per_node", whole=True)),
    "pods_per_workload": (_HOSTS, pods_per_workload),
    "workloads_per_cluster": (_HOSTS, workloads_per_cluster),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
