"""Computes the replicas and nodes that a fix advises, so that a component survives the loss of one host."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least, exceeds, fewest
from archlint.analysis.formulas.utilisation import BUSY
from archlint.analysis.host_losses import HostLoss, host_losses, is_stopped_by
from archlint.analysis.load.instances import instances_field
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.node_pools import Room, nodes_with_room, rooms_of
from archlint.analysis.usage.resources import usages
from archlint.analysis.usage.survivors import guests_of
from archlint.checks.fixes.replica_counts import consumers_for_replicas, edit_instances
from archlint.plugin import Component, Known, Remedy, Service, either, quoted_edit, stated


def survive_host_loss(loss: HostLoss, healthy: list[Usage], analyses: Analyses) -> Remedy | None:
    """Return the fix for an overload after the loss, or None if neither more replicas nor more nodes end it."""
    rooms = rooms_of(loss.host, analyses.capacity)
    others = [other for other in host_losses(loss.guest, analyses) if other.host is not loss.host]
    options: list[Remedy | None] = []
    if isinstance(loss.guest, Service):
        options.append(_more_replicas(loss, _with_more_replicas(loss, others, healthy, rooms), healthy, analyses))
    # More nodes do nothing about another host, or about instances that are too busy with all of them up.
    if not others and not any(exceeds(usage.used, BUSY) for usage in healthy):
        options.append(_more_nodes(loss, healthy, rooms, analyses))
    possible = [option for option in options if option is not None]
    if len(possible) > 1:
        return either(*possible)
    return possible[0] + "." if possible else None


def _more_replicas(loss: HostLoss, larger: HostLoss, healthy: list[Usage], analyses: Analyses) -> Remedy:
    """Return the instruction to run the replicas and nodes of `larger`, without a period."""
    advice = "Run " + _edit_count(loss.guest, larger.count, "replicas")
    if larger.nodes > loss.nodes:
        advice += " on " + edit_nodes(loss.host, larger.nodes)
    consumers = [short.healthy for short in loss.shortages(healthy, analyses) if short.healthy.resource == "consumers"]
    advice += consumers_for_replicas(consumers, loss.count, larger.count, larger.left, analyses)
    return advice + ", so the rest have headroom at peak when a node fails"


def _more_nodes(loss: HostLoss, healthy: list[Usage], rooms: list[Room], analyses: Analyses) -> Remedy | None:
    """Return the instruction to run the same instances on more nodes, without a period, or None if that is no help."""
    nodes = _fewest_nodes(loss, healthy, analyses)
    if nodes is None:
        return None
    advice = "Run " + edit_nodes(loss.host, nodes_with_room(rooms, nodes) or nodes)
    return advice + f", and spread '{loss.guest.label}' evenly over them"


def _with_more_replicas(loss: HostLoss, others: list[HostLoss], healthy: list[Usage], rooms: list[Room]) -> HostLoss:
    """Return the loss with enough replicas for headroom after it, on the fewest nodes that have room for them.

    They are also enough for the `others`, which are the losses of the guest's other hosts.
    """
    busy = max((usage.busy_instances for usage in healthy if usage.each and usage.taken < 1), default=0.0)
    # A replica may run several consumers, and `busy` counts those.
    per_replica = max(1.0, *(usage.serving / loss.count for usage in healthy))
    survivors = max(int(at_least(busy / NEAR / per_replica).value), loss.left + 1)

    def sized_for(nodes: int) -> HostLoss:
        losses = [replace(loss, nodes=nodes), *others]
        count = fewest(lambda count: all(replace(each, count=count).left >= survivors for each in losses), loss.count)
        return replace(loss, nodes=nodes, count=count or loss.count)

    def has_room(nodes: int) -> bool:
        count = sized_for(nodes).count
        return all(room.with_count(loss.guest, count).fits_on(nodes - 1) for room in rooms)

    return sized_for(fewest(has_room, loss.nodes) or loss.nodes)


def nodes_for_guests(host: Component, analyses: Analyses) -> int:
    """Return the fewest nodes, from 2 on, that leave the host's guests enough room and instances when one fails."""
    needed = [2]
    for guest in guests_of(host):
        count = analyses.capacity.most_at_peak(guest)
        if isinstance(count, Known) and count.value > 1:
            loss = HostLoss(guest, count.value, host, nodes=2)
            healthy = usages(guest, analyses.load, analyses.latencies)
            needed.append(_fewest_nodes(loss, healthy, analyses) or 2)
    return nodes_with_room(rooms_of(host, analyses.capacity), max(needed)) or max(needed)


def _fewest_nodes(loss: HostLoss, healthy: list[Usage], analyses: Analyses) -> int | None:
    """Return the fewest nodes on which the guest survives the loss, or None if no number is enough."""

    def is_enough(nodes: int) -> bool:
        smaller = replace(loss, nodes=nodes)
        return not is_stopped_by(smaller) and not smaller.shortages(healthy, analyses)

    return fewest(is_enough, loss.nodes) if is_enough(loss.nodes_to_separate) else None


def edit_nodes(host: Component, count: int) -> Remedy:
    """Return a phrase such as "4 nodes of 'pool'", with its edits."""
    return _edit_count(host, count, "nodes")


def _edit_count(component: Component, count: int, noun: str) -> Remedy:
    """Return a phrase such as "8 replicas of 'web'", with its edits. Autoscaling is too late, so it sets a minimum."""
    if stated(component.spec, "replicas.min") is None and stated(component.spec, "replicas.max") is None:
        return edit_instances(component, instances_field(component), count, noun) + f" of '{component.label}'"
    maximum = stated(component.spec, "replicas.max")
    bounds = f"min: {count}" if maximum is None else f"min: {count}, max: {max(count, maximum)}"
    return f"{count} {noun} of '{component.label}' (" + quoted_edit(f"replicas: {{{bounds}}}", component) + ")"
