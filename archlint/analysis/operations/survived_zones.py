"""Finds the zones whose loss a flow survives on paper, which only a test can confirm."""

from __future__ import annotations

from archlint.analysis.availability.domains import Domain
from archlint.analysis.orchestration import spreads_over_zones
lazy from archlint.analysis.availability.cuts import SingleFailures
lazy from archlint.system.elements import Flow


def survived_zones(flow: Flow, failures: SingleFailures, kind: str = "zone") -> list[str]:
    """Return the zones that the flow uses and whose loss it survives. With `kind="region"`, return regions.

    The list is empty if the flow uses only one zone, or no known zone.
    """
    single_points_of_failure = [point for point in failures.points if any(hit.flow is flow for hit in point.hits)]
    # If losing one instance takes down the flow, so does losing its zone, although only the instance is listed.
    single_instances = [point.place for point in single_points_of_failure if point.scope == "instance"]
    fatal_losses = {point.element for point in single_points_of_failure} | {
        zone for instance in single_instances for zone in failures.losses.shares(instance)
    }
    used_components = [
        component
        for component in failures.losses.components
        if any(hit.flow is flow for hit in failures.hits(component))
    ]
    zones = sorted(
        {
            domain.name
            for component in used_components
            for domain in failures.losses.shares(component)
            if domain.kind == kind
        }
    )
    return [zone for zone in zones if Domain(kind, zone) not in fatal_losses] if len(zones) > 1 else []


def spreads_over_unnamed_zones(flow: Flow, failures: SingleFailures) -> bool:
    """Return whether Kubernetes spreads the flow's entry over zones, and no instance or zone is known to stop it."""
    if flow.entry is None or not spreads_over_zones(flow.entry):
        return False
    small_points = (point for point in failures.points if point.scope in ("instance", "zone"))
    return not any(hit.flow is flow for point in small_points for hit in point.hits)
