"""Measures of what other components run on, such as a Kubernetes cluster, and of all that one account holds.

What they are is said in archlint/knowledge/measures.py.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence

from archlint.analysis.limits.figures import Figure, Found, MeasureTable, Relation, Subject, Term, missing_if, ratio
from archlint.analysis.limits.measures.brokers import broker_message_rate, broker_write_throughput, topics_of
from archlint.analysis.limits.measures.services import concurrent_executions, request_rate
from archlint.analysis.limits.measures.stores import total_size
from archlint.analysis.load.callers import most_instances
from archlint.analysis.load.instances import greatest, instances_field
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
    platform, nodes = subject.component, greatest(subject.component)
    if not _hosted(platform):
        return
    if isinstance(nodes, Unknown):
        yield nodes
        return
    yield Figure(nodes.value, platform, instances_field(platform), "most")


def pods_per_cluster(subject: Subject) -> Found:
    platform, counts = subject.component, _counts(subject.component)
    known = {part: count.value for part, count in counts.items() if isinstance(count, Known)}
    missing = sorted({name for count in counts.values() if isinstance(count, Unknown) for name in count.fields})
    if not known:
        if missing:
            yield Unknown(*missing)
        return
    largest = max(known, key=lambda part: known[part])
    yield Figure(
        sum(known.values()), largest, instances_field(largest), "pods_per_cluster", of=(platform,),
        terms=(Term(f"of {largest.label}", known[largest]),
               Term("of all others", sum(known.values()) - known[largest])),
        formula="sum of most instances + deploy surge over what runs on it", missing=tuple(missing),
    )  # fmt: skip


def pods_per_workload(subject: Subject) -> Found:
    """Of the largest that runs there; of a component on which nothing runs, its own."""
    component = subject.component
    counts = _counts(component) or {component: most_instances(component)}
    known = {part: count.value for part, count in counts.items() if isinstance(count, Known)}
    if known:
        largest = max(known, key=lambda part: known[part])
        yield Figure(
            known[largest], largest, instances_field(largest), "most",
            formula="most instances + deploy surge",
            missing=missing_if(len(known) < len(counts), "services.*.replicas"), owners=(component,),
        )  # fmt: skip
    else:
        yield Unknown("services.*.replicas")


def workloads_per_cluster(subject: Subject) -> Found:
    hosted = _hosted(subject.component)
    if hosted:
        yield Figure(len(hosted), subject.component, "", "workloads_per_cluster")


def _hosted(platform: Component) -> list[Component]:
    return list(dict.fromkeys(edge.source for edge in platform.incoming if edge.kind == "runs_on"))


def _counts(platform: Component) -> dict[Component, Known[float] | Unknown]:
    return {part: most_instances(part) for part in _hosted(platform)}


# Accounts


def _of_account(means: str, count: Callable[[Subject], Found]) -> Callable[[Subject], Found]:
    """Over all components of the technology in one account and region; measured once, at the first."""

    def measure(subject: Subject) -> Found:
        peers = subject.others.account_of(subject)
        if peers.first is not subject.component and len(peers.members) > 1:
            return
        members = (member._replace(others=subject.others) for member in peers.members)  # at the subject's load
        parts = [(member, found) for member in members for found in count(member)]
        known = [(member, found) for member, found in parts if isinstance(found, Figure)]
        missing = [n for _, f in parts for n in (f.fields if isinstance(f, Unknown) else f.missing)]
        if not known:
            if missing:
                yield Unknown(*missing)
            return
        yield _sum(subject, means, known, tuple(sorted(set(missing))), certain=peers.certain)

    return measure


def _sum(
    subject: Subject, means: str, known: Sequence[tuple[Subject, Figure]], missing: tuple[str, ...], *, certain: bool
) -> Figure:
    largest = max(known, key=lambda item: item[1].value)[1]
    total = sum(found.value for _, found in known)
    terms = [Term(f"of {member.component.label}", found.value) for member, found in known[:_NAMED]]
    if len(known) > _NAMED:
        terms.append(Term("of all others", sum(found.value for _, found in known[_NAMED:])))
    own = len(known) == 1
    return Figure(
        total, largest.at, largest.field, largest.means if own else means,
        of=largest.of if own else (subject.technology.name,),
        terms=largest.terms if own else tuple(terms),
        formula=largest.formula if own else "sum over the components of one account and region",
        missing=missing, certain=certain and all(found.certain for _, found in known),
        relation=_relation(largest, total), owners=tuple(member.component for member, _ in known),
    )  # fmt: skip


def _relation(largest: Figure, total: float) -> Relation | None:
    """Of the largest part alone, with the others as they are; one that divides cannot be carried over."""
    if largest.relation is None or (largest.relation.inverse and total != largest.value):
        return None
    return largest.relation if largest.relation.inverse else largest.relation._replace(
        rest=largest.relation.rest + total - largest.value
    )  # fmt: skip


def _one(subject: Subject) -> Found:
    yield Figure(1, subject.component, "technology", "account_component")


def _nodes(subject: Subject) -> Found:
    nodes = greatest(subject.component)
    field = instances_field(subject.component)
    yield nodes if isinstance(nodes, Unknown) else Figure(
        nodes.value, subject.component, field, "count", relation=Relation()
    )  # fmt: skip


def _topics(subject: Subject) -> Found:
    yield Figure(len(topics_of(subject)), subject.component, "topics", "count")


def _partitions(subject: Subject) -> Found:
    topics = topics_of(subject)
    known = [topic.spec.partitions for topic in topics if topic.spec.partitions is not None]
    missing = missing_if(len(known) < len(topics), "topics.*.partitions")
    if missing and not known:
        yield Unknown(*missing)
        return
    yield Figure(sum(known), subject.component, "topics", "count", missing=missing)


_NAMED = 4
"""Components that a sum names; the rest are added up."""

_HOSTS = (Service, External, Network)
_ANY = (Service, Job, External, Network, Datastore, Cache, Broker)

PLATFORM_MEASURES: MeasureTable = {
    "account_components": (_ANY, _of_account("account_count", _one)),
    "account_concurrent_executions": ((Service,), _of_account("account_executions", concurrent_executions)),
    "account_message_rate": ((Broker,), _of_account("account_messages", broker_message_rate)),
    "account_nodes": (_ANY, _of_account("account_count", _nodes)),
    "account_partitions": ((Broker,), _of_account("account_count", _partitions)),
    "account_request_rate": (
        (Service, External, Network, Datastore, Cache),
        _of_account("account_requests", request_rate),
    ),
    "account_size": ((Datastore,), _of_account("account_size", total_size)),
    "account_topics": ((Broker,), _of_account("account_count", _topics)),
    "account_write_throughput": ((Broker,), _of_account("account_bytes", broker_write_throughput)),
    "nodes_per_cluster": (_HOSTS, nodes_per_cluster),
    "pods_per_cluster": (_HOSTS, pods_per_cluster),
    "pods_per_node": (_HOSTS, ratio(pods_per_cluster, "", "nodes", "pods_per_node", whole=True)),
    "pods_per_workload": (_HOSTS, pods_per_workload),
    "workloads_per_cluster": (_HOSTS, workloads_per_cluster),
}
"""By name: the components that have the measure, and what computes it for one of them."""
