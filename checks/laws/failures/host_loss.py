"""Loss of one host: whether the other nodes have room for its instances (LAW028), and keep a quorum (LAW152)."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.survival import election_of
from archlint.analysis.formulas.thresholds import exceeds, fewest
from archlint.analysis.host_losses import HostLoss, host_losses, is_stopped_by, shared_host_losses
from archlint.analysis.load.instances import instances_field
from archlint.analysis.orchestration import is_called
from archlint.analysis.replication.redundancy import redundancy
from archlint.analysis.usage.node_pools import Room, most_nodes, nodes_with_room, rooms_of
from archlint.analysis.usage.resources import usages
from archlint.analysis.usage.survivors import copies_in_zones, has_host_per_zone
from archlint.checks.fixes.node_counts import edit_nodes
from archlint.fix import named_edit
from archlint.plugin import (
    INFO,
    WARNING,
    Component,
    Evidence,
    Finding,
    Job,
    Known,
    Related,
    Remedy,
    Service,
    Topic,
    show,
    stated,
)
from archlint.system.naming import instance_label

_UNITS = {"memory": "B", "cpu": ""}
_NOUNS = {"memory": "of memory", "cpu": "CPU cores"}


# The other nodes have no room


def room_findings(host: Component, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if the requests of the host's guests don't fit on its nodes once one of them is lost."""
    nodes = most_nodes(host)
    if nodes is None or nodes < 2:  # LAW120 reports a single node
        return
    rooms = rooms_of(host, analyses.capacity)
    for room in rooms:
        if not room.fits_on(nodes - 1):
            yield _room_finding(host, room, nodes, nodes_with_room(rooms, nodes), analyses)


def _room_finding(host: Component, room: Room, nodes: int, needed: int | None, analyses: Analyses) -> Finding:
    guests = [request.guest for request in room.requests if request.count]
    if room.fits_on(nodes):
        at_risk = [guest for guest in guests if _may_fail_without_node(guest, host, analyses)]
    else:  # some instances never start, so the declared counts prove nothing
        at_risk = [guest for guest in guests if _matters(guest, analyses)]
    unit = _UNITS[room.resource]
    left = room.free_per_node * (nodes - 1)
    resource = "memory" if room.resource == "memory" else "CPU"
    field = instances_field(host) if stated(host.spec, "replicas.max") is None else "replicas.max"
    has_jobs = any(isinstance(request.guest, Job) for request in room.requests)
    return Finding(
        at=host,
        field=field,
        rule="host",
        key=f"requests {room.resource}",
        severity=WARNING if at_risk else INFO,
        summary=f"'{host.label}' is short of {resource} if a node fails",
        message=(
            f"{_describe_room(host, room, nodes)}. The pool can't grow beyond {nodes} nodes, so some "
            "lost instances can't restart until the node is back"
        ),
        exposure=room.requested / left if left else None,
        lost=(instance_label(host.label),),
        evidence=(
            Evidence("requested", room.requested, unit),
            Evidence("nodes", nodes),
            Evidence("capacity left", left, unit),
        ),
        formula="capacity left = (nodes - 1) x (node size - requests of what runs on every node)",
        remedy=_advise_room(host, field, needed),
        related=tuple(Related(guest, "may not recover", "scheduling") for guest in at_risk),
        also_assumes=("its jobs run at peak",) if has_jobs else (),
    )


def _advise_room(host: Component, field: str, nodes: int | None) -> Remedy:
    if nodes is None:
        return f"Use larger nodes for '{host.label}', because an instance requests more than one node has."
    if field == "replicas.max":
        return "Raise " + named_edit(field, nodes, host, of=host.label) + ", so it can replace a lost node."
    return "Run " + edit_nodes(host, nodes) + ", so the others have room when one fails."


def _describe_room(host: Component, room: Room, nodes: int) -> str:
    unit = _UNITS[room.resource]
    left = room.free_per_node * (nodes - 1)
    requests = f"The workloads on '{host.label}' request {show(room.requested, unit)} {_NOUNS[room.resource]}"
    sizes = f"{nodes - 1} x {show(room.free_per_node, unit)}"
    if exceeds(room.requested, total := room.free_per_node * nodes):
        return f"{requests}, but its nodes have {show(total, unit)}, and only {show(left, unit)} ({sizes}) if one fails"
    if exceeds(room.requested, left):
        return f"{requests}, but only {show(left, unit)} ({sizes}) remain if a node fails"
    largest = max(request.each for request in room.requests if request.count)
    return f"{requests}. At up to {show(largest, unit)} each, they don't fit on the {sizes} left if a node fails"


def _may_fail_without_node(guest: Component, host: Component, analyses: Analyses) -> bool:
    """Return whether the guest matters, and isn't known to serve its peak with the instances on the other nodes."""
    if isinstance(guest, Job) or not _matters(guest, analyses):
        return False
    loss = next((loss for loss in host_losses(guest, analyses) if loss.host is host), None)
    if loss is None or is_stopped_by(loss):
        return True
    healthy = usages(guest, analyses.load, analyses.latencies)
    if not healthy:
        return isinstance(guest, Service) and (is_called(guest) or bool(guest.consumes))
    return any(usage.is_overloaded for usage in healthy) or bool(loss.shortages(healthy, analyses))


def _matters(component: Component, analyses: Analyses) -> bool:
    return analyses.promises.concern(component) or analyses.promises.matters(component)


# The survivors are too few


def total_loss_findings(guest: Component, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each host of which one node can hold all instances, through several inner hosts."""
    for loss in shared_host_losses(guest, analyses):
        if is_stopped_by(loss):
            host = loss.host.label
            yield Finding(
                at=guest,
                field="runs_on",
                rule="host",
                key=f"host {loss.host.name}",
                severity=WARNING if _matters(guest, analyses) else INFO,
                summary=f"'{guest.label}' can run entirely on one node of '{host}'",
                message=(
                    f"All {loss.count} instances of '{guest.label}' can share one of the {loss.nodes} nodes of "
                    f"'{host}', because several of their hosts do. Losing that node takes it down"
                ),
                lost=(guest.label,),
                remedy="Run " + edit_nodes(loss.host, loss.nodes_to_separate) + ", so each holds only one host.",
                related=(Related(loss.host, "hosts it", instances_field(loss.host)),),
            )


def quorum_findings(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each host whose loss leaves too few members of a store or topic that can spare one."""
    members = redundancy(component)
    if not isinstance(members, Known):
        return
    quorum = election_of(members.value)
    spare = quorum.copies - quorum.needed
    for loss in shared_host_losses(component.host, analyses):
        if 0 < spare < loss.lost and not _is_kept_apart_by_zones(loss, quorum.copies, spare):
            yield _quorum_finding(component, loss, quorum.copies, quorum.needed, analyses)


def _is_kept_apart_by_zones(loss: HostLoss, copies: int, spare: int) -> bool:
    """Return whether no zone, and so no node, holds more than the `spare` copies of a record."""
    return has_host_per_zone(loss.guest, loss.nodes) and copies_in_zones(loss.guest, copies, 1) <= spare


def _quorum_finding(component: Component, loss: HostLoss, copies: int, needed: int, analyses: Analyses) -> Finding:
    name = component.label
    host = loss.host.label
    on_one_node = min(copies, loss.lost)
    members = "replicas" if isinstance(component, Topic) else "members"
    nodes = fewest(lambda nodes: replace(loss, nodes=nodes).lost <= copies - needed, loss.nodes)
    nodes = nodes or loss.nodes_to_separate
    nodes = nodes_with_room(rooms_of(loss.host, analyses.capacity), nodes) or nodes
    return Finding(
        at=loss.guest,
        field="runs_on",
        key=f"host {loss.host.name}" + ("" if loss.guest is component else f" {component.name}"),
        severity=WARNING if _matters(component, analyses) else INFO,
        summary=f"'{name}' loses quorum if a node of '{host}' fails",
        message=(
            f"'{name}' needs {needed} of its {copies} {members}, but up to {on_one_node} of them share one of the "
            f"{loss.nodes} nodes of '{host}'. Losing that node takes it down"
        ),
        lost=(component.label,),
        evidence=(
            Evidence("members", copies),
            Evidence("needed", needed),
            Evidence("members on the fullest node", on_one_node),
        ),
        formula="members - members on the fullest node < members needed",
        remedy="Run " + edit_nodes(loss.host, nodes) + f", and spread '{loss.guest.label}' evenly over them.",
        related=(Related(loss.host, "hosts it", instances_field(loss.host)),),
        concerns=(component.system,),  # a lost node doesn't explain the outage of a zone
    )
