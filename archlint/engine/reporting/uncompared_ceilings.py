"""Describes the limits that no check compares: those that were read and have a load, and those that are not known."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.technology import platforms_of, running, technology_of, tier_of
from archlint.engine.findings.results import UnknownLimits
from archlint.plugin import show
from archlint.system.elements import Component, Datastore, External, System, stated
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.analysis.limits.uncompared import part_ceilings, uncompared_settings


def uncompared_ceilings(system: System, analyses: Analyses, multiple: float = 1.0) -> Iterator[str]:
    """Yield a phrase for each limit of a component with load that no check compares with the load.

    Leave out a part that fits even if it gets all of `multiple` times the load.
    """
    for component in system.components.values():
        is_provider = isinstance(component, External) and technology_of(component) is not None
        if not (is_provider or stated(component.spec, "settings")) or not analyses.load.at_least(component):
            continue
        for part, saturating_share, limit_rate in part_ceilings(component, analyses.measures):
            if saturating_share < multiple:
                allowed = "" if limit_rate is None else f" of {show(limit_rate, '/s')}"
                threshold = f"{show(saturating_share, 'fraction')} of the load"
                if saturating_share > 1:
                    threshold = f"possible from {show(saturating_share)}x peak load"
                yield f"whether {part} of '{component.label}' exceeds its limit{allowed} ({threshold})"
        for key in uncompared_settings(component, analyses.measures):
            yield f"`{key}` on '{component.label}'"


def unknown_limits(system: System, analyses: Analyses) -> list[UnknownLimits]:
    """Return each component for whose technology or plan the catalogue has no limits.

    Stores and providers come before services. A check reports a name that the catalogue does not have.
    """
    named = [
        component
        for component in system.components.values()
        if component.host is component and technology_of(component)
    ]
    named.sort(key=lambda component: component.path[0] in ("services", "jobs"))
    return [
        UnknownLimits(component.label, unknown)
        for component in named
        if (unknown := _technology_without_limits(component, analyses))
    ]


def _technology_without_limits(component: Component, analyses: Analyses) -> str:
    """Return a name for what has no known limits, or "" if some limit applies to the component.

    That is its technology, its plan of that technology, or "this use of" it if no limit concerns its calls.
    """
    software = running(component)
    technology = None if software is None else analyses.knowledge.technology(software.slug)
    if technology is None:
        return ""
    if not technology.has_compared_limits:
        # The platform that it runs on may still have limits that apply.
        comparison = analyses.measures.compare(component) if platforms_of(component) else None
        return "" if comparison is not None and comparison.levels else technology.name
    plan = tier_of(component) if technology.plans.names else None
    is_known = plan is None or any(limit.condition.tier == plan for limit in technology.limits)
    if not is_known:
        return f"{technology.name} {plan}"
    return f"this use of {technology.name}" if _meets_no_limit(component, analyses) else ""


def _meets_no_limit(component: Component, analyses: Analyses) -> bool:
    """Return whether a store or provider is called, and none of its known limits concerns these calls."""
    if not isinstance(component, Datastore | External) or not component.incoming_calls:
        return False
    comparison = analyses.measures.compare(component)
    return comparison is not None and not comparison.levels
