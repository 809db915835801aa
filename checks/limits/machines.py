"""Load that is more than machines of this size serve in published tests."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.instances import states_only_machines
from archlint.checks.limits.sentences import rate_with_noun
from archlint.fix import manual_step
from archlint.plugin import INFO, WARNING, Component, Evidence, Finding, check, either, show
lazy from archlint.analysis.costs.estimated_capacity import UNITS, estimated_use

_FIELDS = {"reads": "capacity.reads", "writes": "capacity.writes", "messages": "capacity.rate"}


@check(
    "LIM010",
    "load-beyond-its-machines",
    severity=WARNING,
    applies=states_only_machines,
    mentions=("settings", "scheduling"),
    harm=3,
    when=4,
    causes=("component.capacity",),
)
def load_beyond_its_machines(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Load on a datastore, cache or broker exceeds benchmarks for its hardware.

    What it finds: A component whose peak load exceeds the benchmarks in `archlint catalog capacities`, which
    `archlint design` also uses for sizing. It applies to components that set their technology, `nodes` and node size
    (an instance type in `settings`, or `scheduling.limits.cpu`), but no `capacity`.

    Load above the typical result is reported as info, and load above the best published result is a warning. This is an
    estimate, so it is never an error.

    Why it matters: At 100% utilisation, the backlog never drains. Tuning can't save a cluster that is ten times too
    small, and nodes added to a saturated datastore take hours to receive their data.

    At 3 AM: CPUs or disks are saturated on all nodes, latency is rising, and retries add more load. Shed low-priority
    traffic and pause batch jobs.

    How to fix: Run a load test and record the result under `capacity`, so that LAW130 can check the load against a
    measured value. Or add nodes, or use larger machines.

    When it is wrong: Your operations are much lighter than those in the benchmarks, or are batched or pipelined. Heavy
    queries saturate a datastore much sooner, so passing this check doesn't prove that you have enough capacity.

    Sources: `archlint catalog capacities --format json` lists the benchmark and test conditions behind each value.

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
    estimate = estimated_use(component, analyses)
    if estimate is None or not exceeds(estimate.busy, 1.0):
        return
    unit = UNITS[estimate.kind]
    noun = "" if estimate.kind == "bytes" else estimate.kind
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
