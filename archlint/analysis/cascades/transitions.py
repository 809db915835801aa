"""Finds the temporary states after a loss: failovers, replicas that are starting, and cached responses."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.availability.domains import primary_stands_in
from archlint.analysis.cascades.cascade import Cascade, cascade, strained, uses_in
from archlint.analysis.cascades.limits import Use
from archlint.analysis.cascades.loss import Loss, OutageModel, scenario_of, use_after
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.rates.propagation import Amount, RunningSum
from archlint.analysis.replication.failover import spreads_itself
from archlint.analysis.timing.proxies import has_standby, standbys
from archlint.analysis.usage.consumers import consumer_usage, first_in_group
from archlint.analysis.usage.resources import Shortage, before_and_after, usages
from archlint.analysis.values import Known
from archlint.system.elements import Caller, Component, Dependency, Service, stated
lazy from archlint.analysis.timing.latency import Latencies
lazy from archlint.analysis.usage.below_peak import loses_only_replica


def failing_over(figures: OutageModel, end: Cascade) -> Iterator[Component]:
    """Yield the components that lose their primary and have a replica to fail over to.

    A primary without a declared place may be anywhere.
    """
    losses = figures.losses
    loss = end.loss
    if not loss.domains and not loss.instances:
        return
    lost_instances = dict(loss.instances)
    for store in end.answers.touched:
        if not _has_replica_to_promote(figures, store, lost_instances.get(store, 0)):
            continue
        if end.answers.is_down(store) or spreads_itself(store):
            continue
        lost_domains = (domain for domain in losses.shares(store) if domain in loss.domains)
        if store in lost_instances or any(
            primary_stands_in(store, domain, losses.topologies) for domain in lost_domains
        ):
            yield store


def _has_replica_to_promote(model: OutageModel, component: Component, lost_instances: int) -> bool:
    """Return whether the component recovers by switching to a new leader or a standby."""
    size = model.losses.redundancy(component)
    if isinstance(size, Known) and (size.value.leader or (size.value.copies > 1 and has_standby(component))):
        return True
    if not standbys(component):
        return False
    # Losing all active instances also triggers a failover, to the standbys.
    active = model.capacity.most_at_peak(component)
    return isinstance(active, Known) and lost_instances >= active.value


def cached_for(figures: OutageModel, end: Cascade) -> Iterator[tuple[Dependency, float]]:
    """Yield the edges for which only cached responses are left, with the seconds that these last (`max_age`)."""
    for edge, cached_fallback in figures.losses.bridges.items():
        if end.answers.is_down(edge.source):
            continue
        share_without_provider = end.answers.none_of(cached_fallback.others)
        if share_without_provider:
            yield edge, cached_fallback.max_age


def scaling_up(figures: OutageModel, end: Cascade) -> Iterator[tuple[Service, Use]]:
    """Yield the services that are overloaded until autoscaling has added replicas, with their use meanwhile."""
    load = figures.capacity.load
    unscaled_loss = replace(end.loss, unscaled=True)

    def offered(service: Component) -> Amount:
        return Amount(RunningSum(load.at_least(service) + end.added.get(service, 0.0)))

    for service in strained(figures, end):
        if isinstance(service, Service) and stated(service.spec, "replicas.max") and not load.only_consumes(service):
            use = use_after(figures, unscaled_loss, service, offered)
            if use is not None and exceeds(use.load, use.capacity):
                yield service, use


def shortages_in(model: OutageModel, end: Cascade, latencies: Latencies) -> Iterator[Shortage]:
    """Yield the pools, consumers and the like that the loss overloads, or overloads further."""
    load = model.capacity.load
    scenario = scenario_of(model, end.loss)
    services: list[Caller] = [component for component in strained(model, end) if isinstance(component, Service)]
    # A consumer group is reported at its first member, whichever member loses instances.
    services += [first_in_group(consume).consumer for service in services for consume in service.consumes]
    for service in dict.fromkeys(services):
        usual = load.at_least(service)
        load_growth = 1.0 + end.added.get(service, 0.0) / usual if usual else 1.0
        for usage in usages(service, load, latencies):
            healthy, after = before_and_after(usage, load, scenario)
            if usage.resource == "rate" and after.multiple == 1:
                continue  # the cascade itself reports too many requests at peak, as an overload
            if not after.consumes:  # a consumer's demand comes from its topic, not from requests
                after = replace(after, peak=after.peak * load_growth)
            if after.serving and exceeds(after.used, max(1.0, healthy.used)):
                yield Shortage(healthy, after)


def down_at_low_load(model: OutageModel, end: Cascade) -> Iterator[Service]:
    """Yield the services that survive the loss with more replicas, but may have scaled in to a single one."""
    scenario = scenario_of(model, end.loss)
    # A single replica counts for none of its zones, so `strained` doesn't list these services.
    candidates = model.losses.components if end.loss.domains else dict(end.loss.instances)
    autoscaled = (part for part in candidates if isinstance(part, Service) and stated(part.spec, "replicas.max"))
    for service in autoscaled:
        if loses_only_replica(service, scenario) and not end.answers.is_down(service):
            yield service


def fullest_after(model: OutageModel, loss: Loss) -> tuple[float, Component] | None:
    """Return the highest peak utilisation after a loss, with its component, or None if none is known.

    Autoscaling runs its maximum. Consumers count with the whole peak of their topic.
    """
    load = model.capacity.load
    uses = uses_in(model, cascade(model, loss, follow=False))
    shares = [(use.total_share, component) for component, use in uses.items() if use.load and component.kind != "topic"]
    for component in model.losses.components:
        for consume in getattr(component, "consumes", ()):
            group = consumer_usage(consume, load, scenario_of(model, loss))
            if group is not None and group.limit and group.peak:
                shares.append((group.used_at_peak, component))
    return max(shares, key=lambda pair: pair[0], default=None)
