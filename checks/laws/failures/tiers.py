"""Murphy's law for tiers: a critical component is only as available as its dependencies."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.name_servers import looks_like_dns
from archlint.analysis.requests.links import caches_in_front_of
from archlint.analysis.requests.paths import only_provider
from archlint.analysis.requests.tiers import blocks_start
from archlint.analysis.requests.units import restriction_of
from archlint.plugin import (
    WARNING,
    Broker,
    Component,
    Dependency,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Remedy,
    Topic,
    Unknown,
    check,
    either,
    quoted_edit,
    stated,
)

_FIELD_THAT_MAKES_OPTIONAL = {
    "call": "required",
    "depends_on": "required",
    "publish": "on_failure",
    "runs_on": "runs_on",
}
"""The field that makes an edge of each kind optional."""
_OPTIONAL = {"call": "required: false", "depends_on": "required: false", "publish": "on_failure: buffer"}


@check("LAW129", "critical-depends-on-lower-tier", severity=WARNING, mentions=("tier",), harm=2, when=2)
def critical_depends_on_lower_tier(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A critical component has a hard dependency on a lower-tier component.

    What it finds: a critical component whose requests need a component with a lower declared tier. The dependency can
    be a call, a publish or a runtime dependency that is required, synchronous and has no fallback. A `best-effort`
    component counts even if it is needed only at startup.

    - A critical flow's entry point is critical. So are a critical component's dependencies, unless they set their own
      tier.
    - A flow without a tier inherits the system's, and a topic inherits its broker's.
    - A call made by only some operations counts if a critical flow or a flow with an SLO uses them, unless that flow
      also sets the lower tier.

    Each dependency gets a finding, and reports merge those of one lower-tier component. Findings for the `important`
    tier are grouped into one row, because they reflect how a team assigns tiers. Proxy routes (calls whose `share`
    values add up to 100%) aren't reported, because each request needs only its own target.

    Why it matters: the tier determines who gets paged, how carefully changes are released and what is shed first. A
    critical component fails whenever its best-effort dependency does, even at hours when nobody is on call for that
    dependency.

    At 3 AM: you are paged for the critical component, but the cause is a dependency whose team has no on-call rotation
    and is asleep. Disable the call first, with a feature flag or a default response. Then fix the dependency.

    How to fix: add a fallback or a queue, or make the call optional (`required: false`), so that requests succeed
    without the dependency. Or raise its tier and operate it to that standard.

    When it is wrong: the tier describes how important the component is to its own users, not how it is operated.

    Sources: Treynor, Dahlin, Rau and Beyer, "The calculus of service availability", ACM Queue 15(2), 2017,
    https://queue.acm.org/detail.cfm?id=3096459 (critical dependencies).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {tier: critical, calls: [{to: prices}]}
          prices: {tier: best-effort}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {tier: critical, calls: [{to: prices, fallback: {use: cached}}]}
          prices: {tier: best-effort}
    """
    if isinstance(component, Topic):
        raise NotApplicable  # checked with its broker
    tier = stated(component.spec, "tier")
    critical_edges = (edge for edge in _edges_that_need(component) if _is_needed_by_critical(edge, analyses))
    # The verb says what the dependant can't do without this component.
    verb_by_edge = {edge: "serve requests" for edge in critical_edges if _serves_slo_requests(edge, tier, analyses)}
    if tier == "best-effort":
        for edge in component.incoming:
            if blocks_start(edge) and analyses.tiers.critical(edge.source):
                verb_by_edge.setdefault(edge, "start")
    if not verb_by_edge:
        raise NotApplicable
    if tier is None:
        raise Unknown("tier")
    if tier == "critical":
        return
    dependants = {analyses.tiers.critical(edge.source) for edge in verb_by_edge}
    for edge, verb in verb_by_edge.items():
        yield _lower_tier_finding(component, edge, verb, len(dependants), analyses)


def _lower_tier_finding(
    component: Component, edge: Dependency, verb: str, dependants: int, analyses: Analyses
) -> Finding:
    tier = stated(component.spec, "tier")
    critical = analyses.tiers.critical(edge.source) or edge.source
    through_note = "" if critical is edge.source else f". The dependency is indirect, through '{edge.source.label}'"
    advice: Remedy = f"Change '{edge.source.label}' to {verb} without '{component.label}'"
    if (optional := _edit_that_makes_optional(edge)) is not None:
        advice += " (" + quoted_edit(optional) + ")"
    return Finding(
        at=edge.item,
        field=_FIELD_THAT_MAKES_OPTIONAL.get(edge.kind, ""),
        key=component.name,
        message=(
            f"'{critical.label}' (critical) can't {verb} without the lower-tier '{component.label}' ({tier})"
            f"{through_note}"
        ),
        summary=f"critical '{critical.label}' needs lower-tier '{component.label}'",
        evidence=(Evidence("tier", tier), Evidence("critical components that need it", dependants)),
        remedy=either(
            "" if looks_like_dns(component) else advice,
            f"Add critical-tier redundancy and on-call coverage to '{component.label}', then raise its `tier`",
        ),
        related=(Related(component, f"its tier is {tier}", "tier"),),
        shares=(f"tier of {component.label}",),
        caused_by=Related(component.system, "assigns tiers to its components", "tier") if tier == "important" else None,
    )


def _edit_that_makes_optional(edge: Dependency) -> str | None:
    """Return the manifest text that lets the edge's source work without the dependency, or None."""
    if edge.kind in ("call", "depends_on"):
        needs_store_behind_cache = only_provider(edge) not in (None, *edge.targets)
        if needs_store_behind_cache:
            # Making the cache optional wouldn't help, because the call would still fall back to the store.
            return "fallback: {use: degrade}"
    return _OPTIONAL.get(edge.kind)


def _edges_that_need(component: Component) -> Iterator[Dependency]:
    """Yield the edges that need the component or one of its topics, and have no alternative."""
    # If callers can bypass a cache, they need the store behind it, and not the cache.
    caches = caches_in_front_of(component)
    topics = list(component.topics.values()) if isinstance(component, Broker) else []
    for target in (component, *topics, *caches):
        yield from (edge for edge in target.incoming if only_provider(edge) in (component, *topics))


def _is_needed_by_critical(edge: Dependency, analyses: Analyses) -> bool:
    """Return whether a critical component needs the edge's target, directly or through components without a tier."""
    return analyses.tiers.needs(edge) and analyses.tiers.critical(edge.source) is not None


def _serves_slo_requests(edge: Dependency, tier: str | None, analyses: Analyses) -> bool:
    """Return whether the edge is needed by all requests, by a critical flow, or by a flow with an SLO.

    A flow that is itself of the lower `tier` does not count.
    """
    restricted_to = set(restriction_of(edge.item))
    if not restricted_to:
        return True
    for flow in edge.source.entered_by:
        if flow.spec.tier == "critical" and restricted_to & {flow.name, flow.spec.operation}:
            return True

    slo_scope = analyses.promises.around(edge.source.system)
    flows_and_operations_with_slo = slo_scope.causes
    if restricted_to.isdisjoint(flows_and_operations_with_slo):
        # Listing every operation is the same as having no restriction.
        return restricted_to == set(edge.source.operations)
    flows = (flow for flow in slo_scope.flows if restricted_to & {flow.name, flow.spec.operation})
    return tier in (None, "critical") or any(flow.spec.tier != tier for flow in flows)
