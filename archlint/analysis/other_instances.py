"""Checks whether a component's other instances can replace a lost one, and explains why not."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.losses import Instance
from archlint.analysis.limits.partitioned_logs import setting
from archlint.analysis.orchestration import is_scheduled
from archlint.analysis.protections import single_points as gaps
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.replication.rotation import probes_of
from archlint.analysis.requests.paths import passed_by
from archlint.analysis.technology import behaves
from archlint.analysis.timing.balancers import as_balancer
from archlint.analysis.timing.proxies import standbys
from archlint.analysis.values import Known
from archlint.manifest.units import format_quantity
from archlint.system.elements import NONE, Broker, Component, Network, Service, present, stated

MAX_COMMON_CAUSE_SHARE = 0.5
"""The `common_cause` above which a second instance is usually lost with the first."""


class DespiteCopies(Struct, frozen=True):
    """A loss that the other instances do not make up for, because of `field` of the component `at`."""

    component: Component
    shortfall: Shortfall
    at: Component
    field: str
    matters: bool


def despite_copies(component: Component, analyses: Analyses) -> Iterator[DespiteCopies]:
    """Yield each declared reason why the component's other instances do not replace a lost one."""
    for shortfall, at, field in _shortfalls(component, analyses):
        count = least_instances(component)
        is_already_single_point = Instance(component) in analyses.single_failures.losses.own.get(component, ())
        if isinstance(count, Known) and count.value > 1 and not is_already_single_point:
            yield DespiteCopies(component, shortfall, at, field, _matters(component, analyses))


def _shortfalls(component: Component, analyses: Analyses) -> Iterator[tuple[Shortfall, Component, str]]:
    """Yield each reason why replicas don't protect the component, with the component and field that cause it."""
    if isinstance(component, Broker):
        yield from _uncopied_state(component, analyses)
    if not analyses.single_failures.hits(component):
        return
    common_cause_share = stated(component.spec, "common_cause") or 0.0
    if common_cause_share > MAX_COMMON_CAUSE_SHARE:
        yield (
            gaps.COMMON_CAUSE.shortfall(share=format_quantity(common_cause_share, "fraction")),
            component,
            "common_cause",
        )
    cells = present(stated(component.spec, "cells.count")) or 1
    count = least_instances(component)
    # With fewer than two instances per cell, some cell has no spare.
    if cells > 1 and isinstance(count, Known) and count.value < 2 * cells and not standbys(component):
        yield gaps.ALONE_IN_CELL.shortfall(cells=f"{cells:,}"), component, "replicas"
    if is_scheduled(component) and probes_of(component, "readiness"):
        return  # Kubernetes removes an unready pod from the endpoints that load balancers choose from
    for balancer in filter(_never_avoids_an_instance, _balancers_before(component)):
        yield gaps.STAYS_IN_ROTATION.shortfall(balancer=balancer.label), balancer, "health_check"


def _uncopied_state(broker: Broker, analyses: Analyses) -> Iterator[tuple[Shortfall, Component, str]]:
    """Yield a shortfall for each internal Kafka topic that is in use and has a replication factor of 1."""
    if not broker.spec.settings or not behaves(broker, "keeps-partitions"):
        return
    topics = broker.topics.values()
    state_by_setting = {}
    if any(topic.consumers for topic in topics):
        state_by_setting["offsets.topic.replication.factor"] = "the consumer offsets"
    if any(publish.spec.via == "transaction" for topic in topics for publish in topic.publishers):
        state_by_setting["transaction.state.log.replication.factor"] = "the transaction state"
    for key, state in state_by_setting.items():
        replication_factor = setting(broker, key, settings=analyses.measures)
        if replication_factor is not None and str(replication_factor.value) == "1":
            yield gaps.UNCOPIED_STATE.shortfall(state=state), broker, replication_factor.field


def _balancers_before(service: Component) -> list[Component]:
    """Return the last network of each flow and call on the way to a service: it chooses the instance."""
    if not isinstance(service, Service) or not service.system.networks:
        return []
    paths = [*map(passed_by, service.entered_by), *(call.through for call in service.incoming_calls if call.is_hard)]
    return list(dict.fromkeys(path[-1] for path in paths if path))


def _never_avoids_an_instance(network: Component) -> bool:
    """Return whether this is a load balancer with no health check that keeps sending requests to a dead instance."""
    if not isinstance(network, Network) or network.spec.health_check != NONE:
        return False
    balancer = as_balancer(network)
    return balancer is not None and balancer.is_known and balancer.failing_share(instances=2, lost=1) > 0


def _matters(component: Component, analyses: Analyses) -> bool:
    """Return whether an SLO or a critical tier depends on the component, or on a consumer of its topics."""
    topics = component.topics.values() if isinstance(component, Broker) else ()
    consumers = [consume.consumer for topic in topics for consume in topic.consumers]
    if any(map(analyses.objectives.completion, consumers)):
        return True
    slo_scope = analyses.promises
    return any(slo_scope.concern(user) or slo_scope.matters(user) for user in (component, *consumers))
