"""Builds the runbook page of each component of a run."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.disks import disk_use
from archlint.analysis.limits.growth import WITH_LOAD
from archlint.analysis.technology import catalogue_of, known_technology, running
from archlint.analysis.usage.resources import share_used
from archlint.analysis.values import Known
from archlint.engine.request import Request
from archlint.knowledge.measures import MEASURES
from archlint.knowledge.metrics.mapping import MetricMapping
from archlint.knowledge.technology import Setting, Technology
from archlint.plugin import show
from archlint.queries.assumed_loads import assumed_loads_behind, assumes_line
from archlint.queries.bottlenecks import CapacityLimit
from archlint.queries.bottlenecks.capacity_limit import format_multiple
from archlint.queries.bottlenecks.of_connections import POOL_MEASURES
from archlint.queries.graph import is_at_max_replicas, receivers_of
from archlint.queries.headroom import MAX_MULTIPLE, headroom
from archlint.queries.impact import Impact
from archlint.queries.incident_response import contact_of
from archlint.queries.monitoring.series import Series
from archlint.queries.obligations.answer import ObligationRow, rows
from archlint.queries.obligations.claims import obligations
from archlint.queries.obligations.model import State
from archlint.queries.ranking import ranking
from archlint.queries.runbook.advice import NO_HASTE, actions_to_avoid
from archlint.queries.runbook.impact import impact, impact_of_losing, user_symptoms
from archlint.queries.runbook.meaning import meaning
from archlint.queries.runbook.model import RunbookLine, RunbookPage
from archlint.queries.runbook.risks import with_risks
from archlint.queries.runbook.scaling import Scaling, scaling_advice
from archlint.queries.runbook.signals import diagnostic_queries
from archlint.queries.runbook.steps import steps
from archlint.queries.trials import advice_trials
from archlint.system.elements import Cache, Call, Client, Component, Datastore, Topic, given, stated

WORK = 200 * 200
"""The most pages times components of related systems for which each cascade is followed.

A cascade visits all these components.
"""
MAX_COMPONENTS_FOR_HEADROOM = 100
"""With more components, the search of `headroom` takes longer than the page that someone waits for."""
MAX_LIMIT_LINES = 4
_KINDS = {"external": "external service"}
_LIMITED_BY = {"external": "rate_limit", "job": "duration_max"}
_DECLARED_LIMITS = {
    "replicas.max": "",
    "load.peak": "/s",
    "rate_limit": "/s",
    "connections.max": "",
    "memory.size": "B",
    "duration_max": "s",
}
MIN_SHOWN_USAGE = 0.25
"""The share of a limit below which its use is not worth a line."""
_UNITS: Mapping[str, str] = {
    "bytes": "B", "seconds": "s", "per_second": "/s", "bytes_per_second": "B/s", "fraction": "fraction", "money": "",
    "count": "",
}  # fmt: skip


def pages(
    declared: Analyses, request: Request, mapping: MetricMapping, names: tuple[str, ...] = ()
) -> list[RunbookPage]:
    """Return the runbook pages of all components except clients and topics, or of `names`, in manifest order."""
    analyses = declared.with_default_load
    drills = _drills_by_component(declared)  # the same claims as in `archlint obligations`
    components = [
        component
        for system in analyses.own_systems
        for component in system.components.values()
        if not isinstance(component, Client | Topic) and (not names or {component.name, component.label} & set(names))
    ]
    trials = advice_trials(request)
    scaling = scaling_advice(components, analyses, request, trials)
    impacts = _impacts(components, analyses)
    ranks = {part: rank for rank, part in enumerate(_worst_first(impacts, analyses))}
    limits = _limits_by_component(components, declared, request)
    without_risks = [
        replace(
            _page(Series(part, mapping), analyses, tuple(drills.get(part, ())), scaling.get(part), impacts[part]),
            limits=_limits(part, analyses, limits.get(part.label, ())),
            rank=ranks[part],
        )
        for part in components
    ]
    return with_risks(without_risks, trials.findings(())) if without_risks else []


def _drills_by_component(analyses: Analyses) -> dict[Component, list[RunbookLine]]:
    """Return a line on each test that involves a component. A test of a call also involves its targets."""
    drills: dict[Component, list[RunbookLine]] = {}
    for row in rows(obligations(analyses), analyses.today):
        element = row.obligation.at
        component = element.component
        if component is None:
            continue
        targets = element.targets if isinstance(element, Call) else ()
        # Deduplication is the target's job, so that drill isn't on the caller's page.
        tested = targets if row.obligation.trial.name == "duplicate-requests" else (component, *targets)
        for part in tested:
            drills.setdefault(part, []).append(_drill_line(row))
    return drills


def _limits_by_component(
    components: list[Component], analyses: Analyses, request: Request
) -> dict[str, list[CapacityLimit]]:
    """Return the limits that `headroom` finds for each component, by label; none in a large run."""
    if sum(len(system.components) for system in analyses.systems.values()) > MAX_COMPONENTS_FOR_HEADROOM:
        return {}
    return headroom(analyses, request, MAX_MULTIPLE).limits_by_component({part.label for part in components})


def _worst_first(impacts: Mapping[Component, Impact], analyses: Analyses) -> list[Component]:
    """Return the components that stop flows in the order of `impact`, then those that users notice, then the rest."""
    ranks = ranking(analyses).single_ranks if len(impacts) > 1 else {}
    return sorted(impacts, key=lambda part: (ranks.get(part.label, math.inf), not user_symptoms(impacts[part])))


def _drill_line(row: ObligationRow) -> RunbookLine:
    """Return a line that says whether and when a claim was tested, and with which result."""
    last = row.obligation.evidence.last
    if last is None:
        return RunbookLine(f"Never tested: {row.obligation.claim}.", is_untested=True)
    result = "Failed" if row.state is State.FAILED else "Passed"
    age = " (out of date)" if row.state is State.STALE else ""
    return RunbookLine(f"{result} on {last}{age}: {row.obligation.claim}.")


def _impacts(components: list[Component], analyses: Analyses) -> dict[Component, Impact]:
    """Return the impact of losing each component. In large systems, cascades are not followed."""
    groups: dict[Analyses, list[Component]] = {}
    for component in components:
        groups.setdefault(analyses.among_related(component.system), []).append(component)
    impacts = {}
    for related, members in groups.items():
        component_count = sum(len(system.components) for system in related.systems.values())
        follows_cascades = len(members) * component_count <= WORK
        impacts.update(
            {component: impact_of_losing(component, related, followed=follows_cascades) for component in members}
        )
    return impacts


def _place(component: Component) -> tuple[str, int]:
    """Return the file and line of a component: in the manifest, or else in its deployment file."""
    document = component.system.document
    layers = document.layers if component.system.is_only_drafted(component.path) else None
    if layers and (place := layers.line_of(component.path)):
        return place
    _, span = document.spans.nearest(component.path)
    return document.name, span.line


def _page(
    series: Series, analyses: Analyses, drills: tuple[RunbookLine, ...], scaling: Scaling | None, lost: Impact
) -> RunbookPage:
    """Return the runbook page of one component, without the findings of `check`."""
    component = series.component
    (file, line) = _place(component)
    technology = known_technology(component)
    spec = component.spec
    owner = analyses.ownership.on_call(component)
    warnings = actions_to_avoid(component, technology, analyses)
    if scaling is not None:
        warnings = (*map(RunbookLine, scaling.avoid), *warnings)
    if not warnings:
        question = RunbookLine("Set its technology to see which actions to avoid", field="technology")
        warnings = (NO_HASTE if technology else question,)
    if not drills:
        drills = (
            RunbookLine("Declare a safeguard, such as a fallback or failover, and test it", field="verification"),
        )
    if technology is not None:
        runs = technology.name
    else:
        runs = getattr(spec, "technology", None) or _KINDS.get(component.kind, component.kind)
    return RunbookPage(
        name=component.label,
        system=component.system.name,
        runs=runs,
        owner=RunbookLine(str(owner)) if owner else RunbookLine("no owner is set", field="owner"),
        file=file,
        line=line,
        meaning=(*meaning(component), *_assumption_lines(component, lost, analyses)),
        impact=impact(component, lost, analyses),
        diagnostics=diagnostic_queries(series, technology, analyses),
        steps=steps(component, analyses, scaling, lost),
        avoid=warnings,
        limits=(),
        drills=drills,
        symptoms=_error_texts(component, technology) if technology else (),
        seen=user_symptoms(lost),
        contact=contact_of(component, owner),
    )


def _assumption_lines(component: Component, lost: Impact, analyses: Analyses) -> Iterator[RunbookLine]:
    """Return one line on the default rates behind the page: in the component's load, or one that its loss affects."""
    own = list(receivers_of(component))
    if isinstance(component, Cache) and component.backed_by is not None:
        own.append(component.backed_by)
    assumed = dict.fromkeys((*assumed_loads_behind(analyses, own), *lost.assumed_loads))
    return (RunbookLine(f"{text}.", answers="load") for text in assumes_line(list(assumed)))


def _limits(component: Component, analyses: Analyses, limits: Sequence[CapacityLimit]) -> tuple[RunbookLine, ...]:
    """Return a line on the usage of each of a component's limits, or else one that asks for a limit.

    `limits` are its rows in `archlint headroom`.
    """
    question = RunbookLine("Set its limit to see the headroom", field=_LIMITED_BY.get(component.kind, "capacity"))
    lines = [_usage_line(component, limit, analyses) for limit in limits[:MAX_LIMIT_LINES] if limit.used is not None]
    capacity_used = share_used(component, analyses.load, analyses.latencies)
    # Overall capacity is only worth a line if it is fuller than every resource in `limits`.
    if capacity_used is not None and all(
        round(capacity_used, 2) > round(limit.used_at_peak or 0.0, 2) for limit in limits
    ):
        replicas = _max_replicas_text(component) if is_at_max_replicas(component, capacity_used, analyses) else ""
        lines.append(RunbookLine(f"capacity: {capacity_used:.0%} used at peak{replicas}"))
    lines += _technology_limit_lines(component, analyses)
    lines += _declared_limit_lines(component)
    return tuple(lines) or (question,)


def _max_replicas_text(component: Component) -> str:
    most = stated(component.spec, "replicas.max")
    return f" with the maximum of {most} replicas" if most else ""


def _usage_line(component: Component, limit: CapacityLimit, analyses: Analyses) -> RunbookLine:
    """Return a resource's usage at peak, and the load that saturates it unless today's does."""
    topic = "" if limit.component == component.label else f"{limit.component} "
    text = f"{topic}{limit.resource_title}: {limit.used_at_peak:.0%} used at peak"
    if limit.used_at_peak != limit.used:
        text += f" ({limit.used:.0%} sustained)"
    if limit.is_of_throughput or is_at_max_replicas(component, given(limit.used), analyses):
        text += _max_replicas_text(component)
    saturating_multiple = limit.at
    if saturating_multiple <= 1:
        return RunbookLine(text)
    # If replicas use up the resource, the multiple is only an upper bound: each added one opens more connections.
    bound = "under " if limit.by_replicas else ""
    reason = "" if limit.used_at_peak == limit.used else ", because messages can queue"
    return RunbookLine(f"{text}, saturated at {bound}{format_multiple(saturating_multiple)} peak load{reason}")


def _technology_limit_lines(component: Component, analyses: Analyses) -> Iterator[RunbookLine]:
    """Yield a line for each of the values that are nearest to a documented maximum of the technology."""
    comparison = analyses.measures.compare(component)
    compared = [] if comparison is None else comparison.compared
    shown_measures: set[str] = set()
    for usage in sorted(compared, key=lambda measurement: -measurement.exposure):
        limit = usage.bound.limit
        if limit.measure is None or limit.direction == "min":
            continue
        if limit.measure in shown_measures or len(shown_measures) == MAX_LIMIT_LINES:
            continue
        if usage.exposure < MIN_SHOWN_USAGE:
            continue
        shown_measures.add(limit.measure)
        unit = _UNITS[MEASURES[limit.measure].dimension]
        used = show(usage.measured.value, unit)
        most = show(usage.bound.usable, unit)
        name = limit.id.replace("_", " ")
        if limit.measure in POOL_MEASURES:
            yield RunbookLine(f"{name}: {used} of {most} with callers at their maximum replicas")
        elif limit.measure in WITH_LOAD:
            yield RunbookLine(f"{name}: {used} of {most} ({usage.exposure:.0%})")
        else:  # a percentage would make a setting look like usage
            yield RunbookLine(f"{name}: {used} (limit {most})")


def _declared_limit_lines(component: Component) -> Iterator[RunbookLine]:
    """Yield a datastore's disk usage, and the limits that the manifest sets, such as `connections.max`."""
    if isinstance(component, Datastore) and isinstance(disk := disk_use(component), Known):
        use = disk.value
        yield RunbookLine(
            f"disk: {show(use.data, 'B')} of {show(use.disk, 'B')}, growing {show(use.growth, 'B')} per month"
        )
    for field, unit in _DECLARED_LIMITS.items():
        if isinstance(value := stated(component.spec, field), float | int):
            yield RunbookLine(f"{field}: {show(value, unit)}")


def _error_texts(component: Component, technology: Technology) -> tuple[str, ...]:
    """Return the errors that clients log at the limits of a component's technology, in its mode and with its engine."""
    running_as = given(running(component))
    engines = [variant for variant in technology.variants if variant.runs]
    errors = _errors_in_mode(technology, running_as.mode)
    # A managed service has the limits of all its engines. If none is named, only their common errors are certain.
    for engine in [engine for engine in engines if engine.runs in running_as.lineage] or engines:
        with_engine = _errors_in_mode(technology, running_as.mode or engine.mode)
        errors = [error for error in errors if error in with_engine]
    # A limit may hold for every engine, but quote the error of one.
    limits = catalogue_of(component).limits
    foreign = {limit.error for engine in engines for limit in limits(given(engine.runs))}
    foreign -= {limit.error for engine in running_as.lineage[1:] for limit in limits(engine)}
    return tuple(error for error in errors if error not in foreign)


def _errors_in_mode(technology: Technology, mode: str | None) -> list[str]:
    limits = (limit for limit in technology.limits if limit.condition.holds(Setting(mode)) is not False)
    return list(dict.fromkeys(limit.error for limit in limits if limit.error))
