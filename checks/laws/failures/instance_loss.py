"""Loss of one instance: whether the others can serve the load."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.one_instance import has_several_in_one_place, without_one_instance
from archlint.analysis.cascades.supplies import Supply
from archlint.analysis.formulas.thresholds import NEAR, at_least
from archlint.analysis.load.instances import instances_field
from archlint.analysis.load.topics.lag import allowed_lag
from archlint.checks.fixes.alternatives import quoted_on_each
from archlint.checks.fixes.replica_counts import edit_instances
from archlint.fix import manual_step
from archlint.plugin import (
    INFO,
    WARNING,
    Clear,
    Component,
    Consume,
    Evidence,
    Finding,
    NotApplicable,
    Remedy,
    Rise,
    Severity,
    Trait,
    check,
    show,
    stated,
)


@check(
    "LAW028",
    "no-capacity-after-instance-loss",
    severity=WARNING,
    applies=has_several_in_one_place,
    hides=("LAW130",),
    mentions=("capacity", "pool", "consumes", "pools-connections"),
    harm=3,
    when=2,
    traits=(Trait.GROWS_WITH_LOAD, Trait.MARGIN),
    rises=(Rise(2, INFO, WARNING),),
)
def no_capacity_after_instance_loss(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """If one instance fails, the rest can't handle peak load.

    What it finds: a resource that covers peak load with all instances running, but not with one fewer. The check covers
    replica throughput, concurrency, pools, bulkheads, memory, network nodes and the datastore nodes that serve reads.
    With autoscaling, it uses the replica count at peak.

    It is a warning if the component is critical or a flow with an SLO needs it, because it is then no safer than a
    single instance. Otherwise it is info. LAW125 and LAW027 check components that span several zones.

    If the remaining consumers can't keep up with the mean load, a declared lag limit is also enough to make it a
    warning. It is info if they fall behind only at peak.

    Why it matters: crashes, host maintenance and many deploys each take an instance out of service. Three replicas at
    83% utilisation become two at 125%, so their queues grow until every request times out.

    At 3 AM: one replica has restarted, and now the others are timing out too. Shed some load, then add replicas.

    How to fix: run one more instance than peak load requires (N+1). Or shed load.

    When it is wrong: the peak is short, and a new instance starts before the queues fill up.

    Sources: B. Beyer et al., Site Reliability Engineering, 2016, chapter 18 (N+2 planning) and chapter 22 (cascading
    failures), https://sre.google/sre-book/addressing-cascading-failures/

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          gateway: {replicas: 3, capacity: {per_replica: 100/s}}
        flows:
          buy: {entry: gateway, peak: 205/s, slo: 99.9%}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          gateway: {replicas: 4, capacity: {per_replica: 100/s}}
        flows:
          buy: {entry: gateway, peak: 205/s, slo: 99.9%}
    """
    supplies = without_one_instance(component, analyses.load, analyses.latencies)
    if not supplies:
        raise NotApplicable  # LAW130 asks for the same figures
    if shortages := [supply for supply in supplies if supply.is_short_without_a_zone]:
        worst = max(shortages, key=lambda supply: severity_of_shortage(component, supply, analyses))
        yield _shortage_finding(component, worst, supplies, analyses)


def _shortage_finding(component: Component, supply: Supply, supplies: list[Supply], analyses: Analyses) -> Finding:
    """Return the finding about one of the `supplies`. Its Fix leaves none of them one instance short."""
    name, utilisation, capacity_left = component.label, supply.used(without_a_zone=True), supply.left * supply.each
    field = instances_field(component)
    needed = at_least(_busy_instances(supply) + 1)
    is_fixed = stated(component.spec, field) == supply.count
    loss_text = "one instance" if supply.resource == "consumers" else f"1 of {show(supply.count, 'instances')}"
    return Finding(
        at=component,
        field=field,
        severity=severity_of_shortage(component, supply, analyses),
        summary=f"'{name}' is at {show(utilisation, 'fraction')} load if one instance fails",
        message=f"If '{name}' loses {loss_text}, {_describe_shortage(supply)}",
        exposure=utilisation,
        evidence=(
            Evidence("demand", supply.demand, supply.unit),
            Evidence("instances at peak", supply.count),
            Evidence("capacity left", capacity_left, supply.unit),
        ),
        formula="capacity left = (instances at peak - 1) x capacity per instance",
        clears=(Clear(field, needed.value, needed.text, INFO),) if is_fixed and supply.resource == "rate" else (),
        remedy=_run_more(component, supply, supplies, is_fixed=is_fixed)
        + ", so the rest have headroom at peak when one fails.",
    )


def _busy_instances(supply: Supply) -> float:
    """Return how many instances the peak keeps at 100%."""
    return supply.demand / supply.each / (1 - supply.taken)


def _count_with_spare(worst: Supply, supplies: list[Supply]) -> int:
    """Return a number of instances at which the loss of one leaves room in `worst`, and makes no supply too small."""
    count = at_least(_busy_instances(worst) / NEAR + 1).value
    for busy in sorted(map(_busy_instances, supplies)):
        # What is too small even with all of these instances has a finding of its own.
        if count - 1 < busy <= count:
            count = at_least(busy / NEAR + 1).value
    return int(count)


def _describe_shortage(supply: Supply) -> str:
    left, demand = show(supply.left * supply.each, supply.unit), show(supply.demand, supply.unit)
    if supply.resource == "consumers":
        return (
            f"it can process messages from '{supply.element.name}' at only {left}. "
            f"They arrive at {demand}, so the backlog grows"
        )
    if supply.unit == "/s":
        return f"it can serve only {left} of its {demand} peak load"
    nouns = {"pool": "pool connections", "bulkhead": "bulkhead permits", "slots": "workers", "memory": "of memory"}
    return f"it has only {left} of the {demand} {nouns.get(supply.resource, supply.resource)} it needs at peak"


def _run_more(component: Component, worst: Supply, supplies: list[Supply], *, is_fixed: bool) -> Remedy:
    """Return the instruction to run enough instances, without a period."""
    field = instances_field(component)
    # An instance may run several consumers, so their number does not give that of the instances.
    if not is_fixed and worst.resource == "consumers":
        return f"Run more `{field}` at peak"
    of_instances = [supply for supply in supplies if supply.count == worst.count and supply.each and supply.taken < 1]
    count = _count_with_spare(worst, of_instances)
    if not is_fixed:
        return manual_step(f"Run {count} {field} of '{component.label}' at peak")
    advice = "Run " + edit_instances(component, field, count) + f" {field} of '{component.label}'"
    short = (supply.element for supply in of_instances if supply.is_short_without_a_zone)
    consumes = [element for element in short if isinstance(element, Consume)]
    counted = [consume for consume in consumes if consume.spec.instances == worst.count]
    if counted:  # more replicas alone start no consumer
        advice += ", each with a consumer (" + quoted_on_each(f"instances: {count}", counted) + ")"
    return advice


def severity_of_shortage(component: Component, supply: Supply, analyses: Analyses) -> Severity:
    """Return a warning if the shortage affects a promise and the component cannot catch up, else information."""
    # The shortage is no worse than a single instance or zone would be.
    has_lag = isinstance(supply.element, Consume) and allowed_lag(supply.element, analyses.objectives) is not None
    is_promised = has_lag or analyses.promises.concern(component) or analyses.promises.matters(component)
    return WARNING if is_promised and not supply.may_catch_up(analyses.load) else INFO
