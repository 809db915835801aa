"""Finds states that last only a while after a loss: failovers, replicas that must start, cached answers."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.availability.domains import primary_stands_in
from archlint.analysis.cascades.cascade import Cascade, cascade, strained, uses_in
from archlint.analysis.cascades.limits import Use, lost_instances
from archlint.analysis.cascades.loss import Loss, OutageModel, use_after
from archlint.analysis.cascades.supplies import Supply, supplies
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.consumers import group_without
from archlint.analysis.load.instances import greatest, zones
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.propagation import Amount, RunningSum
from archlint.analysis.replication.failover import spreads_itself
from archlint.analysis.timing.latency import Latencies
from archlint.analysis.timing.proxies import has_standby, standbys
from archlint.analysis.values import Known
from archlint.records import replace
from archlint.system.elements import Component, Consume, Dependency, Service, given, stated


def failing_over(figures: OutageModel, end: Cascade) -> Iterator[Component]:
    """Yield the components that lose their primary and have a copy left.

    A primary without a stated place may be anywhere.
    """
    losses, loss = figures.losses, end.loss
    for store in end.answers.touched if loss.domains or loss.instances else ():
        size = losses.redundancy(store)
        has_primary = isinstance(size, Known) and (size.value.leader or (size.value.copies > 1 and has_standby(store)))
        if standbys(store) and isinstance(count := figures.capacity.most_at_peak(store), Known):
            has_primary = has_primary or dict(loss.instances).get(store, 0) >= count.value
        if not has_primary or end.answers.is_down(store) or spreads_itself(store):
            continue
        lost_domains = (domain for domain in losses.shares(store) if domain in loss.domains)
        if store in dict(loss.instances) or any(
            primary_stands_in(store, domain, losses.topologies) for domain in lost_domains
        ):
            yield store


def cached_for(figures: OutageModel, end: Cascade) -> Iterator[tuple[Dependency, float]]:
    """Yield the edges for which only cached answers are left, with the seconds that these last (`max_age`)."""
    for edge, bridge in figures.losses.bridges.items():
        if not end.answers.is_down(edge.source) and end.answers.none_of(bridge.others):
            yield edge, bridge.max_age


def scaling_up(figures: OutageModel, end: Cascade) -> Iterator[tuple[Service, Use]]:
    """Yield the services that are overloaded until autoscaling has added replicas, with their use meanwhile."""
    load, unscaled_loss = figures.capacity.load, replace(end.loss, unscaled=True)
    for service in strained(figures, end):
        if isinstance(service, Service) and stated(service.spec, "replicas.max") and not load.only_consumes(service):
            offered_load = Amount(RunningSum(load.at_least(service) + end.added.get(service, 0.0)))
            use = use_after(figures, unscaled_loss, service, offered_load)
            if use is not None and exceeds(use.load, use.capacity):
                yield service, use


def running_short(figures: OutageModel, end: Cascade, latencies: Latencies) -> Iterator[Supply]:
    """Yield the supplies, such as pools, that are enough on a usual day, but not after the loss."""
    load = figures.capacity.load
    for component in (candidate for candidate in strained(figures, end) if isinstance(candidate, Service)):
        for supply in supplies(component, load, latencies):
            if short := shortage_after(figures, end.loss, supply, _load_multiple(load, end, supply)):
                yield short


def shortage_after(figures: OutageModel, loss: Loss, supply: Supply, multiple: float = 1.0) -> Supply | None:
    """Return what is left of a supply if the loss makes it too small for a multiple of its demand, or else None."""
    after = replace(supply, left=_count_after_loss(figures, loss, supply), demand=supply.demand * multiple)
    was_enough = not exceeds(supply.used(without_a_zone=False), 1)
    return after if was_enough and after.left and exceeds(after.used(without_a_zone=True), 1) else None


def fullest_after(figures: OutageModel, loss: Loss, latencies: Latencies) -> tuple[float, Component] | None:
    """Return the highest share of a capacity that the peak uses after a loss, with its component; None without any.

    Autoscaling runs its maximum. Consumers count with the whole peak of their topic.
    """
    load = figures.capacity.load
    uses = uses_in(figures, cascade(figures, loss, follow=False))
    shares = [(use.total_share, component) for component, use in uses.items() if use.load]
    for component in figures.losses.components:
        for supply in supplies(component, load, latencies):
            consume, left = supply.element, _count_after_loss(figures, loss, supply)
            if isinstance(consume, Consume) and consume.topic is not None and left and supply.each:
                shares.append((load.at_least(consume.topic) / (left * supply.each), component))
    return max(shares, key=lambda pair: pair[0], default=None)


def _count_after_loss(figures: OutageModel, loss: Loss, supply: Supply) -> float:
    """Return how many instances or consumers of the supply are left after the loss."""
    component, topologies = given(supply.element.component), figures.losses.topologies
    if not isinstance(supply.element, Consume):
        lost = lost_instances(component, int(supply.count), loss.domains, topologies)
        return supply.count - lost - loss.gone(component)
    lost_zones = [
        zone for zone in zones(component) if not loss.domains.isdisjoint(topologies.around(component.system, zone))
    ]
    group, most = group_without(supply.element, *lost_zones), greatest(component)
    left = group.rate / supply.each if group is not None and supply.each else supply.count
    return left * (1 - loss.gone(component) / most.value) if isinstance(most, Known) and most.value else left


def _load_multiple(load: Load, end: Cascade, supply: Supply) -> float:
    """Return the multiple of its usual load that the supply gets after the loss."""
    component = given(supply.element.component)
    usual, added = load.at_least(component), end.added.get(component, 0.0)
    return 1.0 + added / usual if usual and not isinstance(supply.element, Consume) else 1.0
