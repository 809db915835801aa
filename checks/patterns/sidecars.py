"""Sidecars: the latency that proxies add to a request that passes many of them."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.tail import share_quantile
from archlint.analysis.formulas.thresholds import at_most, exceeds
from archlint.analysis.requests.objectives import LatencyLimit, limits_of
from archlint.analysis.timing.critical_path import Path
from archlint.analysis.timing.proxies import sidecars
from archlint.plugin import (
    WARNING,
    Call,
    Clear,
    Component,
    Evidence,
    Finding,
    Flow,
    Iterator,
    NotApplicable,
    Related,
    System,
    Trait,
    check,
    show,
    stated,
)


@check(
    "PAT070",
    "sidecar-overhead-over-budget",
    severity=WARNING,
    mentions=("kind", "runs-as-sidecar"),
    harm=2,
    when=4,
    traits=(Trait.SLOWS_REQUESTS,),
)
def sidecar_overhead_over_budget(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Sidecars add so much latency that a flow misses its SLO.

    What it finds: a flow or service whose calls meet its latency SLO, but miss it once sidecar `latency` is added. A
    sidecar is a network under `through` that has `kind: sidecar` or `mesh`, or that has no kind and runs a mesh or
    Envoy.

    Latencies are summed along the critical path, using means if available, and otherwise medians or the SLO's
    percentiles. Nothing is reported if the entry component declares a latency, because that already includes the
    sidecars. LAW063 reports calls whose mean latency is too high even without sidecars.

    Why it matters: one proxy adds a millisecond or two, which nobody notices. But a request that makes 20 sequential
    calls passes through 40 proxies.

    At 3 AM: every service looks fast on its own dashboard, but the page is slow. Compare client-side and server-side
    latency.

    How to fix: parallelise or batch the calls. Disable proxy features you don't need, such as tracing every request.

    When it is wrong: the sidecar's measured latency includes the service behind it.

    Sources: Istio documentation, "Performance and Scalability" (latency added by the proxies),
    https://istio.io/latest/docs/ops/deployment/performance-and-scalability/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {calls: [{to: prices, access: read, per_request: 20, timeout: 1s, through: [mesh]}]}
          prices: {latency: {p99: 4ms}}
        networks: {mesh: {kind: sidecar, latency: {p99: 3ms}}}
        flows: {browse: {entry: web, slo: {latency_p99: 100ms}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {calls: [{to: prices, access: read, per_request: 20, timeout: 1s, through: [mesh]}]}
          prices: {latency: {p99: 4ms}}
        networks: {mesh: {kind: sidecar, latency: {p99: 500us}}}
        flows: {browse: {entry: web, slo: {latency_p99: 100ms}}}
    """
    paths = []
    for flow in analyses.promises.made_by(system):
        has_latency_slo = any(limits_of(flow, analyses.promises.objective(flow)))
        if not has_latency_slo:
            continue
        entry_declares_latency = bool(analyses.latencies.at_entry(flow).points)
        if entry_declares_latency:
            continue  # that latency already includes the sidecars
        path = analyses.latencies.path(flow)
        if path is not None and any(sidecars(step.call) for step in path.steps):
            paths.append((flow, path))
    if not paths:
        raise NotApplicable
    for flow, path in paths:
        yield from _flow_findings(flow, path, analyses)


def _flow_findings(flow: Flow, path: Path, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for the strictest latency limit of the flow that its sidecars make it miss."""
    limits = sorted(limits_of(flow, analyses.promises.objective(flow)), key=lambda limit: limit.seconds)
    proxies = list(dict.fromkeys(proxy for step in path.steps for proxy in sidecars(step.call)))
    called = [target for step in path.steps for target in step.call.targets[:1]]
    for limit in limits:
        # Of the statistics that all sidecars declare, use the one that the most call targets declare too.
        bases = [basis for basis in ("mean", "p50", limit.name) if _count_with_latency(proxies, basis) == len(proxies)]
        basis = max(bases, key=lambda name: _count_with_latency(called, name), default=None)
        if basis is not None and (findings := list(_overhead_findings(flow, path, limit, proxies, basis))):
            yield from findings
            return


def _latency(component: Component, basis: str) -> float | None:
    """Return the component's declared latency in seconds for a `basis` such as "mean" or "p99", or None."""
    other_field = {"mean": "capacity.service_time", "p99": "measured.latency_p99"}.get(basis)
    values = (stated(component.spec, field) for field in (f"latency.{basis}", other_field) if field)
    return next((value for value in values if isinstance(value, float)), None)


def _count_with_latency(components: list[Component], basis: str) -> int:
    """Return how many of the components declare the latency statistic `basis`, such as "mean" or "p99"."""
    return sum(_latency(component, basis) is not None for component in components)


def _overhead_findings(
    flow: Flow, path: Path, limit: LatencyLimit, all_sidecars: list[Component], basis: str
) -> Iterator[Finding]:
    """Yield a finding if the calls alone meet the latency limit, but not together with their sidecars.

    All latencies have the same `basis`, such as the mean. A call that does not declare it adds nothing.
    """
    field = f"latency.{basis}"

    def total_latency(components: Iterable[Component]) -> float:
        return math.fsum(_latency(component, basis) or 0.0 for component in components)

    def sum_along_path(name: str, by_call: Callable[[Call], float]) -> float:
        """Return the sum of `by_call` over the calls of the path that are frequent enough for the quantile."""
        cache_key = (name, basis, limit.q)
        return path.added_by_step(
            cache_key, lambda step: by_call(step.call) if share_quantile(limit.q, step.part.share) else 0.0
        )

    call_time = sum_along_path("calls", lambda call: total_latency(call.targets[:1]))
    sidecar_time = sum_along_path("sidecars", lambda call: total_latency(sidecars(call)))
    # Percentiles don't add up, so their sum doesn't prove that the calls alone are too slow.
    sums_percentiles = basis == limit.name
    is_slow_anyway = exceeds(call_time, limit.seconds) and (not sums_percentiles or not sidecar_time)
    if is_slow_anyway or not exceeds(call_time + sidecar_time, limit.seconds):
        return

    hops = round(sum_along_path("passes", lambda call: float(len(sidecars(call)))))
    per_hop = at_most(max(0.0, limit.seconds - call_time) / hops, "s")
    yield Finding(
        at=all_sidecars[0],
        field=field,
        message=(
            f"'{flow.name}' has a {limit.name} SLO of {show(limit.seconds, 's')}, but its calls take "
            f"{show(call_time, 's')} and '{all_sidecars[0].label}' adds another {show(sidecar_time, 's')} "
            f"({show(hops, 'proxy hops')} in sequence, each at its {basis} latency)"
        ),
        summary=f"sidecars slow '{flow.name}' by {show(sidecar_time, 's')}",
        exposure=(call_time + sidecar_time) / limit.seconds if limit.seconds else None,
        evidence=(
            Evidence("calls", call_time, "s"),
            Evidence("added by sidecars", sidecar_time, "s"),
            Evidence("objective", limit.seconds, "s"),
        ),
        formula="call time + proxy hops x sidecar latency <= SLO",
        clears=(Clear(field, per_hop.value, per_hop.text, WARNING),)
        if len(all_sidecars) == 1 and per_hop.value
        else (),
        remedy="Run the calls in parallel (same `stage`), or batch them into one call.",
        related=(Related(flow, "sets the SLO", limit.field),),
        key=flow.name,
    )
