"""The conditions under which an experiment has passed, with the numbers of the manifest."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.replication.recovery import declared_rto
from archlint.analysis.requests.objectives import flows_making
from archlint.manifest.field_paths import key_route
from archlint.plugin import show
from archlint.queries.obligations.limits import PassCriteria, latency_text
from archlint.system.elements import Call, Component, DependsOn, Flow


def user_condition(component: Component, analyses: Analyses, requests: str = "requests") -> tuple[str, tuple[str, ...]]:
    """Return what users must see during a test of a component, and the fields missing for exact numbers.

    The strictest objective among the flows that need the component counts. `requests` says which ones must succeed.
    """
    slo = analyses.objectives.availability(component)
    if slo is None:
        first_flow = next(iter(component.system.flows.values()), None)
        field = "flows" if first_flow is None else key_route("flows", first_flow.name, "slo")
        return f"no user {requests} fail", (field,)
    return flow_condition(slo.flow, requests=requests), ()


def caller_condition(dependency: Call | DependsOn, analyses: Analyses) -> tuple[str, tuple[str, ...], PassCriteria]:
    """Return when a test that disrupts a dependency passes: (text, fields missing for it, numeric criteria).

    The criteria combine the SLO of the strictest flow that uses the dependency with the latency limits on the call.
    """
    objectives = analyses.objectives
    flow = strictest_flow(dependency, analyses)
    latency_limits = (
        objectives.latency_limits(dependency)
        if isinstance(dependency, Call)
        else objectives.latency_at(dependency.owner)
    )
    flow_limits = PassCriteria() if flow is None else PassCriteria.of_flow(flow)
    latencies = tuple((round(limit.q * 100, 3), limit.seconds) for limit in latency_limits)
    # `success=0` adds the latency limits without changing the flow's success rate.
    limits = PassCriteria.strictest([flow_limits, PassCriteria(success=0, latencies=latencies)])
    if flow is None:
        passes, missing = user_condition(dependency.owner, analyses)
        return _with_latencies(passes, limits), missing, limits
    return flow_condition(flow, limits), (), limits


def strictest_flow(dependency: Call | DependsOn, analyses: Analyses) -> Flow | None:
    """Return the flow with the strictest SLO that makes this call, or else that needs its caller, or None."""
    flows_with_call = flows_making(dependency) if isinstance(dependency, Call) else ()
    flows_with_slo = [flow for flow in flows_with_call if analyses.promises.objective(flow)]
    owner_slo = analyses.objectives.availability(dependency.owner)
    if flows_with_slo:
        return max(flows_with_slo, key=lambda flow: PassCriteria.of_flow(flow).success)
    return owner_slo.flow if owner_slo else None


def flow_condition(flow: Flow, limits: PassCriteria | None = None, requests: str = "requests") -> str:
    """Return a flow's success rate and latency limits in words. `limits` replaces those of the flow."""
    limits = limits or PassCriteria.of_flow(flow)
    return _with_latencies(f"{show(limits.success, 'fraction')} of '{flow.name}' {requests} succeed", limits)


def _with_latencies(text: str, limits: PassCriteria) -> str:
    """Return the text with each latency limit appended, such as "p99 <= 200ms"."""
    return ", ".join([text, *(latency_text(*latency) for latency in limits.latencies)])


def recovery(component: Component, *causes: str) -> float | None:
    """Return the seconds of the RTO for the first of these kinds of loss that has one, or None."""
    times = (declared_rto(component, cause) for cause in causes)
    return next((time.seconds for time in times if time is not None), None)
