"""Loss of one instance or host: whether the others can serve the load."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least, exceeds
from archlint.analysis.formulas.utilisation import BUSY
from archlint.analysis.load.instances import instances_field, possible_zones
from archlint.analysis.load.topics.lag import allowed_lag
from archlint.analysis.orchestration import is_platform
from archlint.analysis.replication.counts import keeps_data
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.resources import Shortage, after_loss, may_lack_spare_instance, shortages, usages
from archlint.analysis.usage.survivors import LARGEST_ZONE, ONE_INSTANCE
from archlint.checks.findings.nominal_exposure import nominal_evidence
from archlint.checks.fixes.replica_counts import consumers_for_replicas, edit_instances, run_at_least
from archlint.fix import manual_step
from archlint.plugin import (
    INFO,
    WARNING,
    Broker,
    Clear,
    Component,
    Evidence,
    Finding,
    NotApplicable,
    Related,
    Remedy,
    Rise,
    Service,
    Severity,
    Trait,
    check,
    edit,
    show,
    stated,
)
from archlint.system.naming import instance_label
lazy from archlint.analysis.host_losses import HostLoss, host_losses, shared_host_losses
lazy from archlint.analysis.usage.shared_replicas import busy_on_average, is_guess, work_of
lazy from archlint.checks.fixes.node_counts import survive_host_loss
lazy from archlint.checks.laws.failures.host_loss import room_findings, total_loss_findings


def _may_lack_spare_capacity(component: Component) -> bool:
    return may_lack_spare_instance(component) or _is_hosted(component) or is_platform(component)


def _is_hosted(component: Component) -> bool:
    return bool(getattr(component.spec, "runs_on", None))


@check(
    "LAW028",
    "no-capacity-after-instance-loss",
    severity=WARNING,
    core=("host",),
    applies=_may_lack_spare_capacity,
    hides=("LAW130",),
    mentions=("capacity", "pool", "consumes", "pools-connections", "clients", "runs_on"),
    harm=3,
    when=2,
    traits=(Trait.GROWS_WITH_LOAD, Trait.MARGIN, Trait.DELAYS_WORK),
    rises=(Rise(9, INFO, WARNING), Rise(9, WARNING, WARNING)),
    rules={
        "instance": "too little capacity with one instance down",
        "host": "too little capacity or room with one node of a pool down",
    },
)
def no_capacity_after_instance_loss(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """If one instance or host fails, the rest can't handle peak load.

    What it finds: a resource that covers peak load with all instances running, but not with one fewer. The check covers
    replica throughput, concurrency, pools, bulkheads, memory, network and broker nodes, a pooler's connections, the
    busiest consumer and the datastore nodes that serve reads. With autoscaling, it uses the replica count at peak.

    A lost host takes all its instances with it. For a component that `runs_on` a node pool, the check spreads the
    instances evenly over the pool's `replicas` and removes the fullest node, as `archlint impact --down pool:1` does.
    An autoscaled pool runs its minimum, or as many nodes as the requests need.

    It also compares the pool's remaining nodes with the `scheduling.requests` of everything that runs on it. A node's
    size is the pool's `memory` and `scheduling.limits.cpu`, and an autoscaled pool may grow to its maximum. If the
    requests don't fit, lost instances can't restart until the node is back. That is info if the surviving instances
    are known to be enough, unless the requests don't even fit with all nodes up.

    It is a warning if the component is critical or a flow with an SLO needs it, because it is then no safer than a
    single instance. Otherwise it is info. LAW125 and LAW027 check components that span several zones, except
    for a pooler's client connections: a lost zone also closes some of those, but a lost node doesn't.

    If the remaining consumers can't keep up with the mean load, a declared lag limit is also enough to make it a
    warning. It is info if they fall behind only at peak.

    Why it matters: crashes, host maintenance and many deploys each take an instance out of service. Three replicas at
    83% utilisation become two at 125%, so their queues grow until every request times out.

    At 3 AM: one replica has restarted, and now the others are timing out too. Shed some load, then add replicas.

    How to fix: run one more instance than peak load requires (N+1), and one more node than the instances need. Or shed
    load.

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
    healthy = usages(component, analyses.load, analyses.latencies)
    has_guests = is_platform(component)
    if _is_hosted(component) and not keeps_data(component):  # LAW152 checks the members of a store
        yield from total_loss_findings(component, analyses)
    if not healthy and not has_guests:
        raise NotApplicable  # LAW130 asks for the same fields
    if has_guests:
        yield from room_findings(component, analyses)
    if may_lack_spare_instance(component):
        overloads = shortages(healthy, analyses.load, ONE_INSTANCE)
        if (worst := _worst_to_report(component, overloads, analyses)) is not None:
            yield _shortage_finding(component, worst, healthy, analyses)
    if _is_hosted(component):
        yield from _host_findings(component, healthy, analyses)


def _worst_to_report(component: Component, overloads: list[Shortage], analyses: Analyses) -> Shortage | None:
    """Return the most severe of the shortages that no other check reports, or None."""
    overloads = [short for short in overloads if not is_left_to_utilisation(short)]
    if len(possible_zones(component)) > 1:  # LAW125 and LAW027 report resources that losing a zone also overloads
        overloads = [short for short in overloads if not shortages([short.healthy], analyses.load, LARGEST_ZONE)]
    return max(overloads, key=lambda short: severity_of_shortage(component, short.after, analyses), default=None)


def _host_findings(guest: Component, healthy: list[Usage], analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each host whose loss takes several of the guest's instances and overloads the rest."""
    for loss in shared_host_losses(guest, analyses):
        worst = _worst_to_report(guest, loss.shortages(healthy, analyses), analyses)
        if worst is not None:
            fallback = f"Add capacity to '{guest.label}', and run each of its instances on its own node."
            yield _host_finding(loss, worst.after, survive_host_loss(loss, healthy, analyses) or fallback, analyses)


def _host_finding(loss: HostLoss, usage: Usage, remedy: Remedy, analyses: Analyses) -> Finding:
    guest = loss.guest
    host = loss.host.label
    field = instances_field(guest)
    return Finding(
        at=guest,
        field=field,
        rule="host",
        key=f"host {loss.host.name}",
        severity=severity_of_shortage(guest, usage, analyses),
        summary=f"'{guest.label}' is at {show(usage.used, 'fraction')} load if a node of '{host}' fails",
        message=(
            f"If 1 of the {loss.nodes} nodes of '{host}' fails, '{guest.label}' loses {loss.lost} of "
            f"{show(loss.count, field)}, and {_describe_shortage(usage)}"
        ),
        exposure=usage.used,
        lost=(instance_label(host),),
        evidence=(
            Evidence("demand", usage.demand, usage.unit),
            Evidence("instances at peak", loss.count),
            Evidence("instances on the fullest node", loss.lost),
            Evidence("capacity left", usage.limit, usage.unit),
        ),
        formula="capacity left = (instances at peak - instances on the fullest node) x capacity per instance",
        remedy=remedy,
        related=(Related(loss.host, "hosts it", instances_field(loss.host)),),
        covers=isinstance(guest, Service),  # more replicas also cover the loss of a single one
        affects=tuple(usage.consumes) or None,
    )


def is_left_to_utilisation(shortage: Shortage) -> bool:
    """Return whether LAW130 reports the shortage, as it does for a busy broker."""
    return isinstance(shortage.healthy.element, Broker) and exceeds(shortage.healthy.used, BUSY)


def _shortage_finding(component: Component, shortage: Shortage, resources: list[Usage], analyses: Analyses) -> Finding:
    """Return the finding for one shortage. Its fix adds enough instances to give all `resources` a spare one."""
    healthy, usage = shortage
    # Recompute the usage for the exposure. A hot key is first reported at its peak rate, and the exposure must not
    # drop when the lower, sustained rate becomes the reported one.
    usage_for_exposure = after_loss(healthy, analyses.load, ONE_INSTANCE)
    name = component.label
    field = instances_field(component)
    needed = at_least(usage.busy_instances + 1)
    is_fixed = stated(component.spec, field) == healthy.serving
    at_peak = " at peak" if usage.multiple == 1 else ""
    loss_text = "one instance" if usage.resource == "consumers" else f"1 of {show(healthy.serving, 'instances')}"
    return Finding(
        at=component,
        rule="instance",
        field=field,
        severity=severity_of_shortage(component, usage, analyses),
        summary=f"'{name}' is at {show(usage.used, 'fraction')} load if one instance fails",
        message=f"If '{name}' loses {loss_text}, {_describe_shortage(usage)}",
        exposure=usage_for_exposure.used,
        lost=(instance_label(name),),
        evidence=(
            Evidence("demand", usage.demand, usage.unit),
            Evidence(f"instances {healthy.when}", healthy.serving),
            Evidence("capacity left", usage.limit, usage.unit),
            *nominal_evidence(usage_for_exposure.if_even.used, usage_for_exposure.used),
        ),
        formula="capacity left = (instances at peak - 1) x capacity per instance",
        clears=(Clear(field, needed.value, needed.text, INFO),) if is_fixed and usage.resource == "rate" else (),
        remedy=_remedy_on_host(component, resources, analyses)
        or _run_more(component, shortage, resources, analyses)
        + f", so the rest have headroom{at_peak} when one fails.",
        traits=() if usage.multiple == 1 else (Trait.BELOW_PEAK,),
        affects=tuple(usage.consumes) or None,
    )


def _remedy_on_host(component: Component, resources: list[Usage], analyses: Analyses) -> Remedy | None:
    """Return the fix for a component on a node pool, where added replicas may share a node; otherwise None."""
    if not _is_hosted(component):
        return None
    loss = min(host_losses(component, analyses), key=lambda loss: loss.nodes, default=None)
    return None if loss is None else survive_host_loss(loss, resources, analyses)


def _count_with_spare(worst: Usage, resources: list[Usage]) -> int:
    """Return an instance count at which, with one down, `worst` has headroom and no other resource runs short."""
    count = at_least(worst.busy_instances / NEAR + 1).value
    for busy in sorted(usage.busy_instances for usage in resources):
        # A resource that is saturated even with all `count` instances is reported separately.
        if count - 1 < busy <= count:
            count = at_least(busy / NEAR + 1).value
    return int(count)


def _describe_shortage(usage: Usage) -> str:
    left = show(usage.limit, usage.unit)
    demand = show(usage.demand, usage.unit)
    if usage.resource == "consumers":
        busiest = " before its busiest consumer is saturated" if usage.is_uneven else ""
        return (
            f"it can process messages from '{usage.element.name}' at only {left}{busiest}. "
            f"Their {usage.kind_of_demand} rate is {demand}, so the backlog grows"
        )
    if usage.unit in ("/s", "B/s") and usage.multiple < 1:
        return f"it can serve only {left} of the {demand} that it gets {usage.when}"
    if usage.unit in ("/s", "B/s"):
        return f"it can serve only {left} of its {demand} {usage.kind_of_demand} load"
    nouns = {"pool": "pool connections", "bulkhead": "bulkhead permits", "slots": "workers", "memory": "of memory"}
    return f"it has only {left} of the {demand} {nouns.get(usage.resource, usage.resource)} it needs {usage.when}"


def _run_more(component: Component, shortage: Shortage, resources: list[Usage], analyses: Analyses) -> Remedy:
    """Return the instruction to run enough instances, without a period."""
    worst, with_one_down = shortage
    field = instances_field(component)
    has_fixed_count = stated(component.spec, field) == worst.serving
    if isinstance(component, Broker):  # its `capacity` is that of all nodes together
        return f"Add nodes, then raise `{with_one_down.field}` to " + edit(
            with_one_down.field, with_one_down.enough(NEAR)
        )
    # An instance may run several consumers, so their number does not give that of the instances.
    if not has_fixed_count and worst.resource == "consumers":
        return f"Run more `{field}` at peak"
    # Size for every resource that grows with these instances, unless other work already takes all of it.
    per_instance_usages = [
        usage for usage in resources if usage.serving == worst.serving and usage.each and usage.taken < 1
    ]
    count = _count_with_spare(worst, per_instance_usages)
    if worst.multiple < 1:
        return run_at_least(component, count)
    if not has_fixed_count:
        return manual_step(f"Run {count} {field} of '{component.label}' at peak")
    return _raise_fixed_count(component, field, count, worst.serving, per_instance_usages, analyses)


def _raise_fixed_count(
    component: Component,
    field: str,
    count: int,
    current_count: float,
    per_instance_usages: list[Usage],
    analyses: Analyses,
) -> Remedy:
    """Return the instruction to raise `field` to at least `count`, with any consumers and partitions this needs."""
    consumer_shortages = [
        usage
        for usage, _ in shortages(per_instance_usages, analyses.load, ONE_INSTANCE)
        if usage.resource == "consumers"
    ]
    if consumer_shortages:  # with one more, a lost instance leaves the consumers that keep up today
        count = max(count, int(current_count) + 1)
    advice = "Run " + edit_instances(component, field, count) + f" {field} of '{component.label}'"
    return advice + consumers_for_replicas(consumer_shortages, current_count, count, count - 1, analyses)


def severity_of_shortage(component: Component, usage: Usage, analyses: Analyses) -> Severity:
    """Return WARNING if the shortage affects an SLO and the component can't catch up, otherwise INFO."""
    # A shortage must not be rated as more severe than running a single instance or zone.
    has_lag_limit = any(allowed_lag(consume, analyses.objectives) is not None for consume in usage.consumes)
    affects_slo = has_lag_limit or analyses.promises.concern(component) or analyses.promises.matters(component)
    mean_rates = [analyses.load.mean_of_topic_at_least(consume.topic) for consume in usage.consumes if consume.topic]
    mean = sum(mean_rates)
    if usage.resource == "replicas" and isinstance(component, Service):
        if is_guess(usage):
            return INFO
        mean = busy_on_average(work_of(component, analyses.load), analyses.load)
    may_catch_up = bool(mean_rates) and not exceeds(mean, usage.limit)
    return WARNING if affects_slo and not may_catch_up else INFO
