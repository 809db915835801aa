"""Decides what a single loss does to a component: nothing, an outage, or an outage unless another takes over.

Whether the other instances can serve the load is another question (LAW125).
"""

from __future__ import annotations

import math

from msgspec import Struct

from archlint.analysis.availability.domains import SOFTWARE, Domain, Share, Topologies, primary_stands_in
from archlint.analysis.formulas.quorums import majority
from archlint.analysis.orchestration import HOSTS
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.replication.failover import has_two_failovers, provider_fails_over
from archlint.analysis.replication.redundancy import Redundancy, redundancy
from archlint.analysis.requests.covers import REACH as REACH
from archlint.analysis.requests.covers import Outage, cover_of_failover, cover_of_takeover, falls_short
from archlint.analysis.requests.standbys import failover_controllers, failover_targets
from archlint.analysis.technology import server_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Broker, Cache, Component, Datastore, Network, Service, Topic, stated

_KINDS_WITH_INSTANCES = (Service, Datastore, Cache, Broker, Topic)


class Fate(Struct, frozen=True):
    """The effect of a loss: nothing, or an outage (`lost`) unless all `rescuers` work.

    `rescuers` are failover targets or controllers. `unknown` names the missing fields that would decide.
    """

    lost: bool = False
    rescuers: tuple[Component, ...] = ()
    unknown: tuple[str, ...] = ()


SURVIVES = Fate()


def fate_of_instance(component: Component, size: Known[Redundancy] | Unknown) -> Fate:
    """Return what the loss of one instance does to a component with this redundancy."""
    if isinstance(size, Unknown):
        return Fate(unknown=size.fields)
    if isinstance(component, Topic) and _has_single_broker_node(component):
        return SURVIVES  # reported once, for the only node of the broker
    if not size.value.copies:
        return SURVIVES  # scaled to 0 while idle: requests start new instances
    return _fate_after_losing(component, size.value, lost=1, reach=REACH["instance"])


def fate_in(
    component: Component, size: Known[Redundancy] | Unknown, domain: Domain, share: Share, topologies: Topologies
) -> Fate:
    """Return what the loss of a domain does to a component with this redundancy and this share in the domain."""
    if isinstance(size, Unknown):
        return _fate_with_unknown_redundancy(component, size, domain, share)
    if not size.value.copies:
        # Scaled to 0 while idle: requests start new instances, unless the domain holds all that it may have.
        has_no_place = share.whole and share.total != 0
        return fate_of_total_loss(component, reach_of(domain)) if has_no_place else SURVIVES
    lost_replicas = _copies_in(size.value, share)
    loses_leader = size.value.needs_promotion and primary_stands_in(component, domain, topologies)
    if loses_leader and holds_too_many_voters(size.value, share):
        return fate_of_total_loss(component, reach_of(domain))
    rule = size.value
    if rule.needs_promotion and not loses_leader:
        # The leader is outside the domain, so only the number of surviving replicas matters.
        rule = Redundancy(rule.copies, rule.needed, leader=False)
    fate = _fate_after_losing(component, rule, lost_replicas, reach_of(domain))
    if fate.unknown == ("failover.scope",):
        # The missing scope doesn't matter if the domain also takes down the failover controller.
        for controller in failover_controllers(component):
            if _loses_too_many(controller, domain, topologies):
                fate = Fate(lost=True, rescuers=(controller,))
    return fate


def _fate_with_unknown_redundancy(component: Component, missing: Unknown, domain: Domain, share: Share) -> Fate:
    """Return what the loss of a domain does to a component whose number of replicas isn't known."""
    if share.whole and not isinstance(component, Topic):
        return fate_of_total_loss(component, reach_of(domain))
    if isinstance(component, Service | Network | Broker):
        return SURVIVES  # it also runs outside the domain
    return Fate(unknown=missing.fields)


def holds_too_many_voters(size: Redundancy, share: Share) -> bool:
    """Return whether the voters outside a domain are too few to replace a leader inside it."""
    if not size.voters:
        return False
    election = election_of(size)
    return election.copies - _copies_in(election, share) < election.needed


def election_of(size: Redundancy) -> Redundancy:
    """Return the members that vote, and how many of them must be left."""
    return Redundancy(size.voters, majority(size.voters)) if size.voters else size


def _loses_too_many(component: Component, domain: Domain, topologies: Topologies) -> bool:
    """Return whether the domain holds all of the component, or so much of it that the rest is no quorum."""
    share = topologies.shares(component, None).get(domain)
    if share is None:
        return False
    size = redundancy(component)
    if isinstance(size, Unknown):
        return share.whole
    return share.whole or size.value.copies - _copies_in(size.value, share) < size.value.needed


def reach_of(domain: Domain) -> int:
    """Return the rank in `REACH` of the failover scope that is needed to survive the domain's loss."""
    # To a failover, a lost host or rack is a lost instance: a copy in the same zone can take over.
    if domain.kind in HOSTS or domain.kind in SOFTWARE:
        return REACH["instance"]
    return REACH.get(domain.kind, REACH["zone"])


def _copies_in(size: Redundancy, share: Share) -> int:
    """Return how many replicas a domain holds, if they are spread as evenly as possible over zones and regions."""
    if share.whole:
        return size.copies
    # If every instance holds a replica, the number of instances in the domain is exact.
    if share.instances is not None and share.total is not None and size.copies >= share.total:
        return min(size.copies, share.instances)
    zones_in_domain = share.places
    all_zones = share.of
    return min(size.copies, math.ceil(size.copies * zones_in_domain / all_zones))


def _fate_after_losing(component: Component, size: Redundancy, lost: int, reach: int) -> Fate:
    """Return the fate of a component that loses `lost` copies; `reach` is the size of the loss in REACH."""
    if size.copies - lost < size.needed:
        return fate_of_total_loss(component, reach)
    if size.needs_promotion and lost:
        return _fate_of_lost_leader(component, reach)
    return SURVIVES


def fate_of_total_loss(component: Component, reach: int) -> Fate:
    """Return the outcome of losing the whole component: it is down, unless a failover covers a loss of this `reach`."""
    targets = failover_targets(component)
    if targets and falls_short(cover_of_takeover(component), Outage(reach=reach)):
        return Fate(lost=True)
    return Fate(lost=True, rescuers=targets)


def _fate_of_lost_leader(store: Component, reach: int) -> Fate:
    """Return the fate of a store whose leader is lost while copies are left: it depends on the failover.

    `reach` is the size of the loss, from an instance to a provider, as ranked in `REACH`.
    """
    failover = stated(store.spec, "failover")
    if failover is None and provider_fails_over(store):
        return SURVIVES if reach <= REACH["zone"] else Fate(lost=True)
    controllers = failover_controllers(store)
    # If a controller promotes the replica, the datastore only survives while that controller works.
    replaced = Fate(lost=True, rescuers=controllers) if controllers else SURVIVES
    # Within a region, the nodes of such a store replace each other. Its `failover` is for larger losses.
    if has_two_failovers(store) and reach <= REACH["zone"]:
        return replaced
    cover = cover_of_failover(store)
    if failover == NONE or falls_short(cover, Outage(reach=reach)):
        return Fate(lost=True)
    if failover is None:
        return Fate(unknown=("failover",))
    if cover.scope is None and reach > REACH["instance"]:
        return Fate(unknown=("failover.scope",))
    return replaced


def may_be_bypassed(component: Component) -> bool:
    """Return whether callers of this cache may read its store when it is lost, because no field rules that out."""
    if not isinstance(component, Cache) or component.backed_by is None or component.spec.on_error is not None:
        return False
    return not any(call.is_hard and call.spec.fallback == NONE for call in component.incoming_calls)


def _has_single_broker_node(topic: Topic) -> bool:
    nodes = least_instances(topic)
    return isinstance(nodes, Known) and nodes.value <= 1


def is_own(component: Component) -> bool:
    """Return whether the component consists of instances that this system runs, so that LAW120 can check it."""
    if isinstance(component, Network):
        return component.spec.kind not in ("sidecar", "backbone", "resolver") or component.spec.nodes is not None
    return isinstance(component, _KINDS_WITH_INSTANCES) and server_of(component) is None
