"""The CAP theorem: what each store gives up while its replicas cannot reach each other."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import zones as zones_of
from archlint.analysis.replication.counts import DATA_SECTIONS, copies_of, keeps_data, least_instances
from archlint.analysis.replication.failover import coordinates, spreads_itself
from archlint.analysis.replication.partitions import STRONG, isolated_copies_reject, may_accept_conflicting_writes
from archlint.analysis.requests.standbys import failover_targets
from archlint.analysis.technology import behaves, slug_of
from archlint.plugin import (
    ERROR,
    WARNING,
    Broker,
    Clear,
    Component,
    Datastore,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Unknown,
    check,
    either,
    need,
    quoted_edit,
    show,
    stated,
)


def _failure_domain_count(component: Component) -> int | None:
    """Return how many failure domains hold replicas, for the kind (zone, rack...) with the most. None if unknown."""
    members = stated(component.spec, "replication.members")
    places = [member.zone or member.region for member in members] if isinstance(members, list) else []
    zones = {zone for holder in (component, *failover_targets(component)) for zone in zones_of(holder)}
    domain_counts = []
    if places:
        domain_counts.append(len(set(places) - {None}))
    if zones:
        domain_counts.append(len(zones))
    domains_by_kind = stated(component.spec, "domains") or {}
    for domains in domains_by_kind.values():
        count = len(set(domains)) if isinstance(domains, list) else 1
        domain_counts.append(count)
    return max(domain_counts, default=None)


def _copy_count(component: Component) -> Known[int] | Unknown:
    """Return how many replicas the component has, with the nodes or stores that an unfenced failover promotes."""
    copies = copies_of(component)
    if stated(component.spec, "failover.fencing") is not False:
        return copies
    local_copies = copies if isinstance(copies, Known) else least_instances(component)
    return Known(local_copies.value + len(failover_targets(component))) if isinstance(local_copies, Known) else copies


def _needs_coordination_store(component: Component) -> bool:
    """Return whether the component depends on a coordination store, and its fencing isn't disabled."""
    if stated(component.spec, "failover.fencing") is False:
        return False
    for edge in component.outgoing:
        if edge.kind != "depends_on":
            continue
        is_needed = edge.fails_requests or stated(edge.item.spec, "fallback.use") == "degrade"
        if is_needed and any(map(coordinates, edge.targets)):
            return True  # only one side of a partition can reach that store's quorum
    return False


@check(
    "LAW010",
    "partition-behaviour-undeclared",
    severity=WARNING,
    applies=keeps_data,
    mentions=DATA_SECTIONS,
    harm=5,
    when=1,
)
def partition_behaviour_undeclared(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A datastore can accept conflicting writes during a network partition.

    What it finds: a datastore, cache or broker that has replicas in two or more failure domains (zones, regions, racks)
    and doesn't set `on_partition`. It is reported if it has `failover.fencing: false`, or several leaders that don't
    rely on a coordination service. Otherwise archlint asks for the field.

    Nothing is reported if the behaviour is already known:

    - Only one side accepts writes if there is a quorum or `min_insync_replicas` is at least 2. The same is true if the
      leader is fenced, never replaced, or replaced by a provider.
    - All sides keep serving if `conflict_resolution` is set, or if a leaderless datastore has `consistency: eventual`.
    - A broker that declares its technology is covered by that technology's checks.

    Why it matters: you can't prevent network partitions, but you can choose what happens during one. If you don't, a
    driver default or a failover script decides, and you find out during an incident.

    At 3 AM: the link between two zones is flapping. Both sides accept writes (split brain), and nobody knows which
    writes will be kept. Stop writes on one side first.

    How to fix: decide whether an isolated replica should reject requests or keep serving them. Configure the datastore
    accordingly, and set `on_partition` to match.

    When it is wrong: the technology has only one possible behaviour, but the manifest doesn't set `technology`.

    Sources: S. Gilbert and N. Lynch, "Brewer's conjecture and the feasibility of consistent, available,
    partition-tolerant web services", SIGACT News 33(2), 2002, https://doi.org/10.1145/564585.564601; E. Brewer, "CAP
    twelve years later", IEEE Computer 45(2), 2012; P. Bailis and K. Kingsbury, "The network is reliable", ACM Queue
    12(7), 2014.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {nodes: 3, zones: [eu-1a, eu-1b, eu-1c], replication: {mode: sync, factor: 3}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {nodes: 3, zones: [eu-1a, eu-1b, eu-1c], replication: {mode: sync, factor: 3}, on_partition: reject}
    """
    technology = slug_of(component)
    if spreads_itself(component) or (isinstance(component, Broker) and technology):
        raise NotApplicable
    domains = _failure_domain_count(component)
    if domains == 1:
        raise NotApplicable
    if stated(component.spec, "on_partition") is not None or isolated_copies_reject(component):
        return
    if stated(component.spec, "conflict_resolution") not in (None, "none"):
        return  # all sides serve, and their writes are joined afterwards
    if behaves(component, "writes-on-every-node") and stated(component.spec, "consistency") == "eventual":
        return
    copies = _copy_count(component)
    if isinstance(copies, Known) and copies.value <= 1:
        raise NotApplicable
    # Raise `Unknown` unless both the replica count and the placement are known.
    need(component, copies, Unknown("zones") if domains is None else Known(domains))
    name = component.label
    may_conflict = may_accept_conflicting_writes(component) and not _needs_coordination_store(component)
    harm = ". Both sides of a network partition can accept conflicting writes (split brain)" if may_conflict else ""
    yield Finding(
        at=component,
        field="on_partition",
        message=(
            f"'{name}' has replicas in {show(domains or 0, 'failure domains')}, but doesn't declare whether an "
            f"isolated replica serves or rejects requests{harm}"
        ),
        summary=f"'{name}' doesn't set `on_partition`",
        evidence=(Evidence("copies", need(component, copies)), Evidence("failure domains", domains or 0)),
        remedy=_partition_remedy(component),
        unstated="on_partition",
        question=not may_conflict,
        cause="on_partition",
    )


def _partition_remedy(store: Component) -> Remedy:
    if stated(store.spec, "failover.fencing") is False:
        return (
            f"Fence the old leader of '{store.label}' before a new one accepts writes ("
            + quoted_edit("failover.fencing: true")
            + "). An isolated replica then rejects requests ("
            + quoted_edit("on_partition: reject")
            + ")."
        )
    reject = (
        f"Reject writes on any '{store.label}' replica that can't reach a majority ("
        + quoted_edit("on_partition: reject")
        + ")"
    )
    if not isinstance(store, Datastore) or stated(store.spec, "consistency") in STRONG:
        return either(reject)
    merge = (
        "Keep serving from all replicas if conflicts can be merged ("
        + quoted_edit("on_partition: serve")
        + ", "
        + quoted_edit("conflict_resolution: merge")
        + ")"
    )
    return either(reject, merge)


@check(
    "LAW011",
    "cap-contradiction",
    severity=ERROR,
    harm=5,
    when=1,
    purpose="To keep its consistency guarantee across replicas",
)
def cap_contradiction(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A datastore claims strong consistency but serves both sides of a partition.

    What it finds: a replicated datastore with `consistency: linearizable` or `serializable` that also has
    `on_partition: serve`, or several leaders with a `conflict_resolution`. By the CAP theorem, no protocol can be both
    consistent and available while replicas can't reach each other. "Available" here means that every live node
    responds, which is not the same as an availability SLO.

    Why it matters: the datastore can't keep both guarantees, and you find out during an incident. Money is spent twice,
    or writes disappear when the partition heals.

    At 3 AM: after a network failure, two replicas disagree, and customers have used both. Stop writes, keep both
    histories and reconcile them manually. Don't resolve the conflicts with last-write-wins.

    How to fix: reject requests on replicas that have lost quorum (`on_partition: reject`). Or lower `consistency` to
    `causal` or `eventual`, and declare how conflicts are resolved.

    When it is wrong: isolated replicas serve only reads, which are allowed to be stale. In that case, set `consistency`
    to match.

    Sources: S. Gilbert and N. Lynch, "Brewer's conjecture and the feasibility of consistent, available,
    partition-tolerant web services", SIGACT News 33(2), 2002, theorem 1; P. Bailis and others, "Highly available
    transactions: virtues and limitations", VLDB 7(3), 2013 (serializability).

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {nodes: 3, consistency: linearizable, on_partition: serve}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          ledger: {nodes: 3, consistency: linearizable, on_partition: reject}
    """
    consistency = stated(store.spec, "consistency")
    behaviour = stated(store.spec, "on_partition")
    copies = copies_of(store)
    if isinstance(copies, Known) and copies.value <= 1:
        raise NotApplicable
    if (consistency is not None and consistency not in STRONG) or behaviour == "reject":
        return
    resolves_conflicts = store.spec.conflict_resolution not in (None, "none")
    if behaviour is None and resolves_conflicts and stated(store.spec, "replication.mode") == "multi-leader":
        behaviour = "serve"  # only sides that both took writes have conflicts to resolve
    need(store, "consistency", "on_partition" if behaviour is None else Known(behaviour))
    yield Finding(
        at=store,
        field="on_partition",
        message=(
            f"'{store.label}' declares {consistency} consistency but keeps serving on every side of a network "
            "partition. No datastore can do both (CAP theorem)"
        ),
        summary=f"'{store.label}' loses consistency in a network partition",
        evidence=(Evidence("consistency", str(consistency)), Evidence("during a partition", str(behaviour))),
        formula="during a partition, a datastore can be linearizable or available on every live node, but not both",
        clears=(
            Clear("on_partition", "reject", "reject", WARNING),
            Clear("consistency", "eventual", "eventual", WARNING),
        ),
        remedy=either(
            "Reject requests on any replica that can't reach a majority (" + quoted_edit("on_partition: reject") + ")",
            "Relax the guarantee if stale reads are acceptable (" + quoted_edit("consistency: eventual") + ")",
        ),
        related=(Related(store, f"declares {consistency} consistency", "consistency"),),
    )
