"""Finds the actions that make an incident worse."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.recovery_cycles import needed_to_start
from archlint.analysis.operations.platforms import offers
from archlint.analysis.primitives.cold_caches import cold_reads
from archlint.analysis.replication.failover import is_automatic
from archlint.common.phrases import listed_names
from archlint.knowledge.technology import Technology
from archlint.plugin import show
from archlint.queries.runbook.model import RunbookLine
from archlint.system.elements import Cache, Component, External, Job, Service, stated

NO_HASTE = RunbookLine("Do not change several things at once, or you won't know what helped.", known=True)
"""The warning for a page where nothing else is known to make an incident worse."""


def actions_to_avoid(
    component: Component, technology: Technology | None, analyses: Analyses
) -> tuple[RunbookLine, ...]:
    """Return the "Do not" warnings for a component: those from its manifest, then those of its technology."""
    specific = [*_cold_cache_warning(component, analyses), *_restart_warnings(component), *_work_warnings(component)]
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
    """Yield warnings against purged messages, double runs of a job, and more retries."""
    if getattr(component, "consumes", ()):
        yield RunbookLine(
            "Do not purge or skip messages to clear the backlog: they would never be processed.", known=True
        )
    elif isinstance(component, Job):
        yield RunbookLine("Do not start a second run while one is active: it would duplicate the work.", known=True)
    elif isinstance(component, Service | External):
        yield RunbookLine("Do not increase retries or timeouts in callers, because that adds load.", known=True)
