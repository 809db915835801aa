"""A flow that has its data in one region, and stops when another region fails."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.requests.units import request_makes
from archlint.checks.laws.failures.dependency_fixes import work_without
from archlint.checks.laws.failures.single_points.phrases import NAMED
from archlint.common.phrases import listed, listed_names, upper_first
from archlint.plugin import INFO, WARNING, Call, Component, Evidence, Finding, Flow, Related, either, stated
from archlint.system.elements import Dependency
from archlint.system.naming import name_flows

_HIGH_STAKES = 0.999
"""Below this SLO, nobody moves a component because a region may fail."""


def second_region(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if flows that run in one region need this component in another region."""
    region = _only_region(component, analyses)
    # Report at the component that is called from outside its region, not at what it needs in turn.
    crossing_edges = [edge for edge in component.incoming if region not in regions_of(edge.source, analyses)]
    if region is None or not crossing_edges:
        return
    losses = analyses.single_failures.losses
    if losses.failover_targets(component, region) and not losses.is_stopped(component, region):
        return  # LAW123 checks that failover
    flow_homes = list(_flows_from_other_regions(component, region, analyses))
    stopped_flows = [flow for flow, _ in flow_homes]
    edges_on_path = [edge for edge in crossing_edges if _is_on_path(edge, stopped_flows, analyses)]
    if not edges_on_path:
        return
    # Prefer a caller whose requests fail without the component.
    caller = max(edges_on_path, key=lambda edge: edge.fails_requests).source
    names = [flow.name for flow in stopped_flows]
    homes = list(dict.fromkeys(home.name for _, home in flow_homes))
    home_regions = listed_names(homes, most=NAMED)
    calls = [edge.item for edge in edges_on_path if isinstance(edge.item, Call) and edge.source is caller]
    run_at_home = f"Run '{component.label}' in {home_regions} too (`zones`)"
    yield Finding(
        at=component,
        field="zones",
        severity=INFO if all(_has_low_stakes(flow, analyses) for flow in stopped_flows) else WARNING,
        message=(
            f"{upper_first(name_flows(names, NAMED))} {'runs' if len(flow_homes) == 1 else 'run'} in {home_regions}, "
            f"but '{caller.label}' depends on '{component.label}' in '{region.name}'. "
            f"Losing either region takes down {'the flow' if len(flow_homes) == 1 else 'these flows'}"
        ),
        summary=f"'{caller.label}' needs '{component.label}' in another region",
        evidence=(
            Evidence("flows", listed(names, most=NAMED)),
            Evidence("their region", listed(homes, most=NAMED)),
            Evidence("second region", region.name),
        ),
        remedy=either(run_at_home, work_without(component, stopped_flows[0].name) if calls else ""),
        related=tuple(Related(call, "crosses regions") for call in calls[:1]),
        key=f"region {region.name}",
        mistake=True,
        covers=True,
        lost=(region.label,),
    )


def _has_low_stakes(flow: Flow, analyses: Analyses) -> bool:
    """Return whether the flow is not critical and has an availability SLO below 99.9%."""
    # Where the loss of the region costs more than even this error budget, another finding reports that.
    objective = analyses.promises.objective(flow)
    availability = None if objective is None else stated(objective, "availability")
    return flow.spec.tier != "critical" and availability is not None and availability < _HIGH_STAKES


def _is_on_path(edge: Dependency, flows: list[Flow], analyses: Analyses) -> bool:
    """Return whether requests of any of the flows take the edge."""
    dependent_flows = {hit.flow for hit in analyses.single_failures.hits(edge.source)}
    for flow in flows:
        reaches_source = flow in dependent_flows or flow.entry is edge.source
        if not reaches_source:
            continue
        # `request_makes` returns None for "maybe", which counts too.
        if not isinstance(edge.item, Call) or request_makes(edge.item, flow) is not False:
            return True
    return False


def _flows_from_other_regions(
    component: Component, region: Domain, analyses: Analyses
) -> Iterator[tuple[Flow, Domain]]:
    """Yield (flow, home region) for each flow that needs the component, but enters and keeps its data elsewhere."""
    failures = analyses.single_failures
    for hit in failures.hits(component):
        entry_regions = regions_of(hit.entry, analyses)
        # An entry without data is only near its users. The flow then runs in the component's region.
        homes = [home for home in failures.regions_with_data.get(hit.flow, ()) if home in entry_regions]
        if hit.flow is not None and homes and region not in entry_regions:
            yield hit.flow, homes[0]


def _only_region(component: Component, analyses: Analyses) -> Domain | None:
    regions = regions_of(component, analyses)
    return regions[0] if len(regions) == 1 else None


def regions_of(component: Component, analyses: Analyses) -> list[Domain]:
    return [domain for domain in analyses.single_failures.losses.shares(component) if domain.kind == "region"]
