"""Finds the actions that make an incident worse, and how many instances a service may run."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.recovery_cycles import needed_to_start
from archlint.analysis.limits.connections import connection_rooms
from archlint.analysis.load.consumers import parallelism
from archlint.analysis.load.instances import fewest, greatest
from archlint.analysis.operations.platforms import offers
from archlint.analysis.orchestration import is_called
from archlint.analysis.primitives.cold_caches import cold_reads
from archlint.analysis.replication.failover import is_automatic
from archlint.analysis.values import Known
from archlint.knowledge.technology import Technology
from archlint.phrases import listed_names
from archlint.plugin import show
from archlint.queries.runbook.model import RunbookLine
from archlint.system.elements import Cache, Component, External, Job, Service, stated

NO_HASTE = RunbookLine("Do not change several things at once, or you won't know what helped.", known=True)
"""The warning for a page where nothing else is known to make an incident worse."""


def most_instances(service: Service) -> int | None:
    """Return how many instances a service may scale to, or None if it should not be scaled.

    That is the autoscaling maximum, or 1.5 times today's count, limited by connections and partitions.
    """
    size = greatest(service)
    if not isinstance(size, Known) or service.spec.stateful:
        return None
    if stated(service.spec, "scheduling.spread") == "every-host":  # the number of hosts decides
        return None
    if size.value == 1:  # it may be a singleton by design
        return None
    target = size.value if stated(service.spec, "replicas.max") else math.ceil(1.5 * size.value)
    limits = [room.instances for room in connection_rooms(service)]
    partition_limit = _partition_limit(service)
    if partition_limit is not None:
        limits.append(partition_limit)
    return min([target, *limits])


def _partition_limit(component: Component) -> int | None:
    """Return how many instances a pure consumer's partitions can keep busy, or None if there is no such limit."""
    limits = [parallelism(consume) for consume in getattr(component, "consumes", ())]
    counts = [limit.consumers for limit in limits if limit is not None]
    if not counts or len(counts) < len(limits) or is_called(component):
        return None
    return max(counts)


def actions_to_avoid(
    component: Component, technology: Technology | None, analyses: Analyses
) -> tuple[RunbookLine, ...]:
    """Return the "Do not" warnings for a component: those from its manifest, then those of its technology."""
    specific = [
        *_cold_cache_warning(component, analyses),
        *_connection_warnings(component),
        *_restart_warnings(component),
        *_work_warnings(component),
    ]
    rules = [rule for rule in technology.avoid if offers(component, rule.needs)] if technology else []
    general = [RunbookLine(f"Do not {rule.do}: {rule.because}.", known=True) for rule in rules]
    return (*specific, *general)


def _cold_cache_warning(component: Component, analyses: Analyses) -> Iterator[RunbookLine]:
    """Yield a warning not to restart a cache at peak, because all reads then go to its store."""
    if not isinstance(component, Cache) or component.backed_by is None:
        return
    reads = cold_reads(component, analyses.capacity)
    verb = "restart" if offers(component, "stop") else "flush"
    if reads is None or reads.limit is None or not reads.is_too_much:
        yield RunbookLine(f"Do not {verb} it at peak, because all reads would go to '{component.backed_by.label}'.")
    else:
        load = f"would get {show(reads.cold, '/s')} but can only serve {show(reads.limit, '/s')}"
        yield RunbookLine(f"Do not {verb} it at peak, because '{reads.store.label}' {load}.")


def _restart_warnings(component: Component) -> Iterator[RunbookLine]:
    """Yield warnings against restarts that cannot start, lose data, or disturb a failover."""
    startup_dependencies = [
        alternatives[0].label for alternatives in map(needed_to_start, component.outgoing) if len(alternatives) == 1
    ]
    if startup_dependencies:
        verb = "restart" if offers(component, "stop") else "deploy"
        yield RunbookLine(
            f"Do not {verb} it while {listed_names(startup_dependencies, 'or')} is down, because it won't start."
        )
    startup_dependents = [edge.source.label for edge in component.incoming if needed_to_start(edge) == (component,)]
    if startup_dependents:
        yield RunbookLine(
            f"Do not restart or deploy {listed_names(startup_dependents, 'or')} during the outage: startup will fail."
        )
    if not offers(component, "stop"):
        return
    if stated(component.spec, "disk.persistent") is False:
        yield RunbookLine("Do not replace an instance, because its data would be lost.")
    if stated(component.spec, "failover") and is_automatic(component) and offers(component, "shell"):
        yield RunbookLine("Do not promote a node manually during a failover: split brain loses writes.", known=True)


def _work_warnings(component: Component) -> Iterator[RunbookLine]:
    """Yield warnings against too many consumers, purged messages, double runs of a job, and more retries."""
    count = _partition_limit(component)
    if count is not None:
        yield RunbookLine(f"Do not run more than {show(count, 'consumers')}: any extra ones would be idle.")
    if getattr(component, "consumes", ()):
        yield RunbookLine(
            "Do not purge or skip messages to clear the backlog: they would never be processed.", known=True
        )
    elif isinstance(component, Job):
        yield RunbookLine("Do not start a second run while one is active: it would duplicate the work.", known=True)
    elif isinstance(component, Service | External):
        yield RunbookLine("Do not increase retries or timeouts in callers, because that adds load.", known=True)


def _connection_warnings(component: Component) -> Iterator[RunbookLine]:
    """Yield how many instances may run before their pools exceed the connections of a store."""
    for room in connection_rooms(component):
        reason = f"each opens {show(room.size, 'connections')} to '{room.store.label}', which allows {room.accepted}"
        count = fewest(component)
        current_instances = count.value if isinstance(count, Known) else 0
        if room.instances <= current_instances:
            yield RunbookLine(f"Do not add instances: {reason} across all clients.")
        else:
            yield RunbookLine(f"Do not run more than {room.instances} instances: {reason}.")
