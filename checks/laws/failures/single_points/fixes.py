"""Writes the advice that lets a component survive the loss of one instance.

The advice names every step: a second node alone would only be an independent copy of a store.
"""

from __future__ import annotations

from msgspec import Struct

from archlint.analysis.formulas.quorums import majority
from archlint.analysis.load.instances import zones
from archlint.analysis.other_instances import DespiteCopies
from archlint.analysis.protections.single_points import ALONE_IN_CELL, COMMON_CAUSE, STAYS_IN_ROTATION
from archlint.analysis.replication.awaited_copies import AwaitedCopies, arbiters_of, copies_that_writes_need
from archlint.analysis.replication.counts import least_instances, possible_node_count, replication_of
from archlint.analysis.replication.failover import provider_fails_over
from archlint.analysis.replication.members import broker_keeps_one_replica, replicas_vote
from archlint.analysis.replication.redundancy import fewest_to_lose_one, redundancy, shortfall_of_nodes
from archlint.analysis.replication.topology import Topology, is_unverified, topology_of
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.settings.switches import disabled_failover
from archlint.analysis.technology import behaves, mode_of
from archlint.checks.fixes.redundancy import (
    advise_failover,
    advise_redundancy,
    advise_without_replication,
    count_field,
    least_count_field,
    needs_failover,
    with_fields,
)
from archlint.checks.fixes.redundant_setups import AUTOMATIC_FAILOVER, has_in_sync_minimum
from archlint.checks.fixes.replication import advise_synchronous_writes, wait_for_either_standby
from archlint.checks.fixes.settings import set_settings
from archlint.checks.fixes.shard_counts import possible_shard_count
from archlint.checks.fixes.zone_lists import zones_to_state
from archlint.checks.laws.failures.single_points.causes import Weakness, weakness_of
from archlint.fix import implied_edit
from archlint.plugin import NONE, Component, Known, Network, Remedy, Topic, edit, need, quoted_edit, stated
lazy from archlint.checks.fixes.spare_replicas import copies_with_a_spare, edit_copies


class Advice(Struct, frozen=True):
    """A `fix` and the first `field` that it changes.

    The field is the place of the finding, and so is part of its fingerprint.
    """

    field: str
    fix: Remedy


def remedy_for_instance(component: Component) -> Advice:
    name = component.short_label
    match weakness_of(component):
        case Weakness.ONE_INSTANCE:
            field = least_count_field(component)
            return Advice(field, advise_redundancy(component))
        case Weakness.UNREPLICATED_DATA:
            return Advice(replication_of(component).copies_field, _advise_replication(component))
        case Weakness.NO_FAILOVER if isinstance(component, Network):
            text = f"Add failover between the '{name}' nodes, using a floating IP or DNS with health checks"
            return Advice("failover", with_fields(text, (AUTOMATIC_FAILOVER,), component))
        case Weakness.NO_FAILOVER:
            switch = disabled_failover(component)
            field = switch.setting.field if switch and stated(component.spec, "failover") != NONE else "failover"
            return Advice(field, advise_failover(component))
        case Weakness.NO_PROMOTION:
            return Advice("replication.mode", _advise_promotable_replica(component))
        case Weakness.NO_MAJORITY:
            return _advice_for_majority(component)
        case Weakness.NO_SPARE_MEMBER:
            return Advice(count_field(component), _advise_more_members(component))
        case Weakness.CLASSIC_QUEUE:
            return _advice_for_classic_queue(component)
        case Weakness.UNREPLICATED_TOPIC:
            copies = f"Keep 3 replicas of '{name}' (" + quoted_edit("replication_factor: 3", component) + ")"
            if has_in_sync_minimum(component):
                in_sync = quoted_edit("min_insync_replicas: 2", component)
                copies += ", and require 2 to acknowledge each write (" + in_sync + ")"
            return Advice("replication_factor", copies + "." + _more_nodes_for_copies(component))
        case Weakness.NO_SPARE_COPY if isinstance(component, Topic) and replicas_vote(component):
            copies = f"Keep 3 replicas of '{name}' (" + quoted_edit("replication_factor: 3", component) + ")"
            return Advice(
                "replication_factor", copies + " to tolerate one failure." + _more_nodes_for_copies(component)
            )
        case Weakness.NO_SPARE_COPY:
            in_sync = "`min_insync_replicas` to " + edit("min_insync_replicas", 2, component)
            copies = "`replication_factor` to " + edit("replication_factor", 3, component)
            spare = "Set " + in_sync + " and " + copies + f", so '{name}' still accepts writes with one replica down."
            return Advice("min_insync_replicas", spare + _more_nodes_for_copies(component))


def _advice_for_classic_queue(queue: Component) -> Advice:
    declared_type = named_setting(queue, "x-queue-type", "queue-type")
    changes = set_settings(queue, {declared_type.key if declared_type else "x-queue-type": "quorum"})
    field = "replication_factor"
    # A quorum queue would keep a declared single replica. Without a factor, it gets 3.
    if broker_keeps_one_replica(queue):
        changes += ", with " + quoted_edit(f"{field}: 3", queue)
    elif stated(queue.spec, field) == 1:
        changes += f", and remove its `{field}`" + implied_edit(field, "", queue)
    else:
        field = "settings"
    instruction = f"Make '{queue.short_label}' a quorum queue (" + changes + ")."
    return Advice(field, instruction + _more_nodes_for_copies(queue))


def _advise_promotable_replica(store: Component) -> Remedy:
    if behaves(store, "replicates-asynchronously"):
        return f"Reduce the replication lag of '{store.label}' below `failover.max_lag`, so a replica can be promoted."
    return advise_synchronous_writes(store) + "."


def _advice_for_majority(store: Component) -> Advice:
    """Return advice to add a third shard or Sentinel, so that a majority is left to elect a new leader."""
    name = store.label
    if mode_of(store) == "cluster":
        return Advice("shards", _advise_three_shards(store))
    place = "in a third zone" if len(zones(store)) > 1 else "on another host"
    text = f"Run a third Sentinel for '{name}' {place}, so a majority survives one failure"
    return Advice("nodes", with_fields(text, ("replication.voters: 3",), store))


def _advise_three_shards(store: Component) -> Remedy:
    text = f"Run at least 3 shards of '{store.label}', each with a replica, so a majority survives one failure"
    replication = replication_of(store)
    copies_today = replication.copies.value if isinstance(replication.copies, Known) else 2
    copies = max(2, copies_today)
    nodes = 3 * copies
    fields = ["shards: 3", f"nodes: {nodes}", *zones_to_state(store, 3)]
    counts = implied_edit("shards", "3", store) + implied_edit("nodes", str(nodes), store)
    if copies_today < copies and replication.copies_field == "replication.factor":
        fields.append(f"replication.factor: {copies}")
        counts += implied_edit("replication.factor", str(copies), store)
    fix = with_fields(text, fields, store)
    # An imported store's fix quotes no fields, but the engine needs the counts to work out a chart's values.
    return fix + counts if store.is_imported else fix


def remedy_for_copies(loss: DespiteCopies) -> Remedy:
    """Return the advice that lets the other instances replace a lost one."""
    name = loss.component.label
    if loss.shortfall.gap is COMMON_CAUSE:
        return f"Isolate the '{name}' instances, for example on separate hosts and volumes. Then lower `common_cause`."
    if loss.shortfall.gap is ALONE_IN_CELL:
        replicas = quoted_edit(f"replicas: {2 * stated(loss.component.spec, 'cells.count')}", loss.component)
        return f"Run 2 instances in each cell of '{name}' (" + replicas + ")."
    if loss.shortfall.gap is STAYS_IN_ROTATION:
        probe = quoted_edit("health_check: balancer", loss.at)
        return f"Enable health checks from '{loss.at.label}' to the '{name}' instances (" + probe + ")."
    copies = edit(loss.field, min(3, need(loss.component, least_instances(loss.component))), loss.at)
    return f"Set `{loss.field}` to " + copies + ". Then reassign the partitions of the existing internal topic."


def _more_nodes_for_copies(topic: Component) -> Remedy:
    """Return a note to add broker nodes for three replicas, or "" unless the broker is known to have too few."""
    nodes = least_instances(topic)
    if isinstance(nodes, Known) and nodes.value < 3:
        needed = possible_node_count(topic.host, 3)
        return " This requires " + edit("nodes", needed, topic.host) + f" `nodes` in '{topic.host.label}'."
    return ""


def _advise_replication(store: Component) -> Remedy:
    """Return the advice for a datastore that has several nodes, but only one replica of its data."""
    name = store.label
    replication = replication_of(store)
    # Fall back to the general advice wherever raising a replica count is not known to be enough.
    if replication.copies_field == "replication.mode" or advise_without_replication(store) or is_unverified(store):
        return advise_redundancy(store)
    shards = replication.shards or stated(store.spec, "nodes")
    if shards and mode_of(store) == "cluster" and possible_shard_count(store, shards) > shards:
        # The cluster has fewer shards than it needs to elect a new primary.
        return _advice_for_majority(store).fix

    copies = 3 if topology_of(store) is Topology.LEADERLESS else fewest_to_lose_one(store)
    failover: Remedy = ""
    lacks_failover = not provider_fails_over(store) and stated(store.spec, "failover") in (None, NONE)
    if copies == 2 and lacks_failover and needs_failover(store):
        failover = ", and enable automatic failover (" + quoted_edit(AUTOMATIC_FAILOVER, store) + ")"

    # The replica count follows either from the nodes per shard, or from `replication.factor`.
    if replication.copies_field == "nodes" and (shards := replication.shards):
        nodes = copies * shards
        remedy = (
            "Run at least "
            + edit("nodes", nodes, store)
            + f" nodes of '{name}' to replicate each of its {shards} shards"
            + failover
            + "."
        )
        return remedy + " The node count (`nodes`) is the total across all shards."
    if copies > need(store, replication.nodes) or topology_of(store) is Topology.ERASURE_CODED:
        return advise_redundancy(store)
    if behaves(store, "votes-by-node"):  # nodes vote, not replicas, so the data needs no third replica
        copies = 2
    return (
        f"Replicate the data in '{name}' (" + quoted_edit(f"replication.factor: {copies}", store) + ")" + failover + "."
    )


def _advise_spare_copy(store: Component, awaited: AwaitedCopies) -> Remedy:
    """Return advice to run one more replica than each write waits for."""
    text = f"Run one more replica of '{store.label}' than each write waits for, {awaited.count + 1} in total"
    fields = []
    if arbiters_of(store):
        text = f"Replace each arbiter of '{store.label}' with a data-bearing member"
    elif awaited.is_assumed:  # a failover manager might drop a lost standby
        text = f"Run two standbys of '{store.label}', and {wait_for_either_standby(store)}"
    elif awaited.among is not None:  # the setting names the standbys that count
        text += f", and list all standbys in each node's `{awaited.setting}`"
        fields.append(f'settings: {{{awaited.setting}: "ANY {awaited.count - 1} (*)"}}')
    if awaited.count == 2 and stated(store.spec, "replication.mode") == "sync":  # which would wait for both standbys
        fields.append("replication: {mode: semi-sync}")
    if stated(store.spec, "failover") == NONE:
        text += ". Also enable automatic failover"
        fields.append(AUTOMATIC_FAILOVER)
    return text + edit_copies(store, copies_with_a_spare(store, awaited.count), *fields) + "."


def _advise_majority_quorums(store: Component, members: int) -> Remedy:
    """Return advice to use overlapping majority quorums, for a store whose writes wait for all replicas."""
    quorums = f"replication: {{write_quorum: {majority(members)}, read_quorum: {majority(members)}}}"
    return f"Use majority quorums for reads and writes on '{store.label}' (" + quoted_edit(quorums, store) + ")."


def _advise_more_members(store: Component) -> Remedy:
    """Return the advice for a cluster that needs all its members, so that it can afford to lose one."""
    if topology_of(store) is Topology.ERASURE_CODED:
        return advise_redundancy(store)
    if shortfall_of_nodes(store) and (awaited := copies_that_writes_need(store)):
        return _advise_spare_copy(store, awaited)
    members = need(store, redundancy(store)).copies
    if members > 2 and stated(store.spec, "replication.write_quorum") == members:
        return _advise_majority_quorums(store, members)
    next_odd = max(3, members + 1) | 1
    if members >= need(store, least_instances(store)):
        text = (
            "Run "
            + edit(count_field(store), next_odd, store)
            + f" {count_field(store)} of '{store.label}', so a majority survives one failure"
        )
        # In two zones, one would hold the majority (LAW152).
        placement = zones_to_state(store, 3)
        fields = (f"{count_field(store)}: {next_odd}", *placement) if placement else ()
        return with_fields(text, fields, store) + _replace_manual_failover(store)
    # Only some nodes vote or hold a record, so more nodes change nothing.
    for field in ("voters", "replication.voters", "replication.factor"):
        if stated(store.spec, field) == members:
            return f"Set `{field}` to " + edit(field, next_odd, store) + ", so a majority survives one failure."
    return f"Run {next_odd} voting members in each quorum."


def _replace_manual_failover(store: Component) -> Remedy:
    """Return a sentence that updates a declared manual failover, if a surviving majority makes it automatic, or ""."""
    is_manual = stated(store.spec, "failover.automatic") is False
    may_leave_cluster = any(stated(store.spec, f"failover.{key}") for key in ("to", "scope", "within_region"))
    if not is_manual or may_leave_cluster or not behaves(store, "elects-by-majority"):
        return ""
    advice = " The members can then elect a leader, so declare " + quoted_edit("failover.automatic: true", store)
    if stated(store.spec, "failover.time") is not None:
        advice += " and remove the old `failover.time`" + implied_edit("failover.time", "", store)
    return advice + "."
