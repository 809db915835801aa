"""Load that is more than machines of this size serve in published tests."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.checks.limits.sentences import rate_with_noun
from archlint.fix import manual_step
from archlint.plugin import (
    INFO,
    WARNING,
    Broker,
    Cache,
    Component,
    Datastore,
    Evidence,
    Finding,
    check,
    either,
    show,
    stated,
)

_CAPACITIES = ("capacity.reads", "capacity.writes", "capacity.rate", "capacity.throughput")
_FIELDS = {"reads": "capacity.reads", "writes": "capacity.writes", "messages": "capacity.rate"}


def _states_only_machines(component: Component) -> bool:
    """Return whether a store, cache or broker states its technology and machine size, but no capacity."""
    if not isinstance(component, Datastore | Cache | Broker) or component.spec.technology is None:
        return False
    has_size = component.spec.settings or stated(component.spec, "scheduling.limits.cpu")
    return bool(has_size) and all(stated(component.spec, field) is None for field in _CAPACITIES)


@check(
    "LIM010",
    "load-beyond-its-machines",
    severity=WARNING,
    applies=_states_only_machines,
    mentions=("settings", "scheduling"),
    harm=3,
    when=4,
    causes=("component.capacity",),
)
def load_beyond_its_machines(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A store, cache or broker gets more load than machines of its size are known to serve.

    What it finds: A component that states its technology, its `nodes` and their size (a machine in `settings`, or
    `scheduling.limits.cpu`), and no `capacity`. Its peak load is compared with the figures of `archlint catalog
    capacities`, which `archlint design` sizes with too. Above the usual figure it is information, above the best
    published one a warning. It is an estimate, so it is never an error.

    Why it matters: At 100% the queue never gets shorter. A cluster that is ten times too small cannot be tuned into
    shape, and nodes that join a full store take hours to get their data.

    At 3 AM: Processors or disks are full on all nodes, latency rises, and retries add load. Reject the least important
    traffic, and pause batch jobs.

    How to fix: Run a load test, and state the result under `capacity`: LAW130 then judges it exactly. Or add nodes,
    or take larger machines.

    When it is wrong: Your operations are much lighter than those of the published tests, or come in batches or
    pipelines. Heavy queries fill a store far earlier: no finding here does not mean that the load fits.

    Sources: each figure names its test and conditions in `archlint catalog capacities --format json`.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          events: {technology: cassandra, nodes: 3, settings: {instance_type: m7g.xlarge}, load: {writes: 200k/s}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          events: {technology: cassandra, nodes: 24, settings: {instance_type: m7g.4xlarge}, load: {writes: 200k/s}}
    """
    from archlint.analysis.costs.estimated_capacity import UNITS, estimated_use

    estimate = estimated_use(component, analyses)
    if estimate is None or not exceeds(estimate.busy, 1.0):
        return
    unit, noun = UNITS[estimate.kind], "" if estimate.kind == "bytes" else estimate.kind
    usual, best = (show(float(f"{rate:.2g}"), unit) for rate in (estimate.usual, estimate.best))
    needed_vcpu = float(f"{math.ceil(estimate.nodes * estimate.vcpu * estimate.busy):.3g}")
    size = f"{show(estimate.nodes, 'nodes')} x {estimate.vcpu:g} vCPU"
    yield Finding(
        at=component,
        field="nodes",
        severity=WARNING if exceeds(estimate.busy_at_best, 1.0) else INFO,
        summary=f"'{component.label}' may be undersized",
        message=(
            f"'{component.label}' receives {rate_with_noun(show(estimate.load, unit), noun)} at peak, but "
            f"{size} can typically handle about {usual} "
            f"({best} at best)" + (", and other requests use part of that" if estimate.load < estimate.usual else "")
        ),
        exposure=estimate.busy,
        evidence=(
            Evidence(f"{estimate.kind} at peak", estimate.load, unit),
            Evidence("usual capacity", estimate.usual, unit),
            Evidence("best published", estimate.best, unit),
        ),
        formula="sum of load / (vCPUs x published rate)",
        remedy=either(
            f"Run a load test and put the result in `{_FIELDS.get(estimate.kind, 'capacity.throughput')}`",
            manual_step(f"Scale to more than {needed_vcpu:,.0f} vCPU in total"),
        ),
        assumes="a capacity estimated from published benchmarks",
    )
