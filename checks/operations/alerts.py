"""Checks for alerts that are missing, or that do not help."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.changes import classes_of, is_of_database
from archlint.analysis.formulas.utilisation import BUSY
from archlint.analysis.limits.connections import connection_limit, pools_at
from archlint.analysis.limits.disks import disk_of, is_enlarged, share_of_a_node
from archlint.analysis.operations.rollout_targets import stopped_flows
from archlint.analysis.operations.signals import shows
from archlint.analysis.replication.failover import has_two_failovers
from archlint.analysis.usage.resources import throughput_used
from archlint.common.phrases import counted
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Broker,
    Cache,
    Component,
    Datastore,
    Element,
    Evidence,
    Finding,
    NotApplicable,
    Related,
    System,
    Trait,
    Unknown,
    check,
    implied_edit,
    quoted_edit,
    show,
    stated,
)
lazy from archlint.analysis.operations.alarms import flawed_alarms

MAX_RELATED = 3


@check(
    "OPS021",
    "golden-signals-missing",
    severity=INFO,
    mentions=("signals",),
    harm=2,
    when=2,
    traits=(Trait.PRACTICE,),
)
def golden_signals_missing(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A component is nearly saturated at peak load, and its saturation isn't monitored.

    What it finds: a component in a flow that uses 70% or more of its capacity at peak, its connections or its disk,
    when `monitoring.signals` has no saturation signal (utilisation, CPU, memory, disk, queues, pools or lag). PRF060
    reports SLOs whose latency and errors aren't monitored.

    Why it matters: latency and errors only rise once requests are queueing, which is too late to add capacity.
    Saturation starts to rise weeks earlier.

    At 3 AM: everything was fast until a minute ago. Check for a saturated resource: workers, connections, CPU or disk.

    How to fix: alert when a resource exceeds 80% utilisation, or when it will run out in the time it takes to add
    capacity.

    When it is wrong: if `monitoring.signals` lists only the signals that people check daily, add the rest.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 6, "Monitoring Distributed Systems"
    (the four golden signals), https://sre.google/sre-book/monitoring-distributed-systems/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 10, load: {peak: 800/s}, capacity: {per_replica: 100/s}}}
        flows: {buy: {entry: web, slo: 99.9%}}
        operations: {monitoring: {signals: [latency, traffic, errors]}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 12, load: {peak: 800/s}, capacity: {per_replica: 100/s}}}
        flows: {buy: {entry: web, slo: 99.9%}}
        operations: {monitoring: {signals: [latency, traffic, errors, saturation]}}
    """
    monitoring = stated(system.manifest.operations, "monitoring")
    signals = None if monitoring in (None, NONE) else monitoring.signals
    if signals is None or not analyses.promises.important_in(system):
        raise NotApplicable
    if shows(signals, "saturation"):
        return
    highest_use: dict[Component, float] = {}
    for component in system.components.values():
        if not (analyses.promises.concern(component) or analyses.objectives.completion(component)):
            continue
        shares = (
            throughput_used(component, analyses.load),
            _unwatched_disk_share(component),
            _connection_share(component),
        )
        known_shares = [share for share in shares if share is not None]
        if known_shares:
            highest_use[component] = max(known_shares)
    if not highest_use:
        raise Unknown("services.*.capacity.per_replica")
    fullest = max(highest_use, key=lambda component: highest_use[component])
    if highest_use[fullest] < BUSY:
        return
    yield Finding(
        at=Element(system, "monitoring", ("operations", "monitoring"), monitoring),
        field="signals",
        message=(
            f"'{fullest.label}' uses {show(highest_use[fullest], 'fraction')} of its capacity at peak, but saturation "
            "isn't monitored, so users will notice an overload before you do"
        ),
        summary=f"no saturation monitoring for '{fullest.label}'",
        exposure=highest_use[fullest],
        evidence=(Evidence("use at peak", highest_use[fullest], "fraction"),),
        formula="utilisation = peak / capacity",
        remedy=(
            "Alert at 80% utilisation of workers, connections, CPU, memory or disk, and add `saturation` to `signals`."
            + implied_edit("signals", f"[{', '.join([*signals, 'saturation'])}]")
        ),
        related=(Related(fullest, "is nearly saturated at peak", "capacity"),),
    )


def _unwatched_disk_share(store: Component) -> float | None:
    """Return a datastore's disk utilisation, or None if it's unknown or the disk has an alert or autoscales."""
    if not isinstance(store, Datastore) or stated(store.spec, "disk.alert_at") is not None or is_enlarged(store):
        return None
    disk = disk_of(store)
    return float(store.spec.size) * share_of_a_node(store) / disk if disk and store.spec.size else None


def _connection_share(store: Component) -> float | None:
    """Return the share of a datastore's connection limit that may be in use, or None if it's unknown.

    This is the larger of the pool sizes during a deploy and the declared peak.
    """
    limit = connection_limit(store) if isinstance(store, Datastore) else None
    if limit is None or not limit.usable:
        return None
    pooled = sum(pool.deploying for pool in pools_at(store))
    declared_peak = (stated(store.spec, "connections.peak") or 0) * limit.parts
    share = max(pooled, declared_peak) / limit.usable
    return share or None


@check(
    "OPS022",
    "alerts-without-runbooks",
    severity=WARNING,
    mentions=("runbooks",),
    harm=2,
    when=2,
    traits=(Trait.PRACTICE,),
)
def alerts_without_runbooks(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A component needs manual recovery, but its alerts have no runbook.

    What it finds: `alerts.runbooks: false` when a flow with an SLO depends on manual recovery. That means a datastore
    with manual failover or `failover: none`, or changes that are rolled back manually.

    Why it matters: the on-call engineer is rarely the person who built the component. Finding the right command takes
    longer than running it, and under pressure they may run the wrong one in production.

    At 3 AM: an alert shows a metric but doesn't say what to do. Run `archlint runbook --of NAME` for advice based on
    the manifest: what to check, which steps are safe, and what makes things worse.

    How to fix: write a runbook for each manual recovery, and link to it from the alert. `archlint runbook -o runbook`
    generates a starting page for each component. Test the steps in a drill.

    When it is wrong: if the alerts link to another team's runbooks, set `runbooks: true`.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 1, "Introduction" (recovery with a
    playbook took about a third of the time), https://sre.google/sre-book/introduction/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, calls: [{to: ledger}]}}
        datastores: {ledger: {nodes: 2, rto: 15m, failover: {automatic: false, proven: 2026-10-01}}}
        flows: {buy: {entry: web, slo: 99.9%}}
        operations: {alerts: {runbooks: false}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, calls: [{to: ledger}]}}
        datastores: {ledger: {nodes: 2, rto: 15m, failover: {automatic: false, proven: 2026-10-01}}}
        flows: {buy: {entry: web, slo: 99.9%}}
        operations: {alerts: {runbooks: true}}
    """
    alerts = stated(system.manifest.operations, "alerts")
    if alerts in (None, NONE) or alerts.runbooks is not False or not analyses.promises.important_in(system):
        raise NotApplicable
    recoveries = list(_manual_recoveries(system, analyses))
    if not recoveries:
        return
    first = recoveries[0]
    rest = len(recoveries) - 1
    more_text = f". The same applies to {counted(rest, 'other manual procedure')}" if rest else ""
    yield Finding(
        at=Element(system, "alerts", ("operations", "alerts"), alerts),
        field="runbooks",
        message=f"The {first.name} must be done manually{first.limit}, but alerts don't link to a runbook{more_text}",
        summary=f"no runbook link for the {first.name}",
        evidence=(Evidence("manual recoveries", len(recoveries)),),
        remedy=(
            "Link each alert to a runbook ("
            + quoted_edit("runbooks: true")
            + "). To generate drafts, run `archlint runbook -o runbook`."
        ),
        related=tuple(
            Related(recovery.at, "needs manual recovery", recovery.field) for recovery in recoveries[:MAX_RELATED]
        ),
    )


class _ManualRecovery(Struct, frozen=True):
    """A recovery that must be done by hand. `limit` is a phrase such as " within its RTO of 5m", or ""."""

    at: Element
    field: str
    name: str
    limit: str = ""


def _manual_recoveries(system: System, analyses: Analyses) -> Iterator[_ManualRecovery]:
    """Yield the failovers, recoveries and rollbacks that are manual and that an important flow depends on."""
    for component in system.components.values():
        is_manual = (
            isinstance(component, Datastore | Cache | Broker) and stated(component.spec, "failover.automatic") is False
        )
        if is_manual and not has_two_failovers(component) and analyses.promises.concern(component):
            rto: Any = stated(component.spec, "rto")
            time = rto if isinstance(rto, float | int) else getattr(rto, "zone", None)
            limit = "" if time is None else f" within its RTO of {show(time, 's')}"
            yield _ManualRecovery(component, "failover.automatic", f"failover of '{component.label}'", limit)
        elif (
            isinstance(component, Datastore)
            and component.spec.failover == NONE
            and analyses.promises.concern(component)
        ):
            yield _ManualRecovery(component, "failover", f"recovery of '{component.label}'")
    flows = analyses.promises.important_in(system)
    for name, spec in classes_of(system).items():
        if spec.rollback == "manual" and not is_of_database(name, spec) and stopped_flows(spec, system, flows):
            yield _ManualRecovery(Element(system, name, ("changes", name), spec), "rollback", f"rollback of '{name}'")


@check("OPS120", "alarm-never-comes", severity=WARNING, mentions=("alarms",), harm=4, when=3)
def alarm_never_comes(system: System, analyses: Analyses) -> Iterator[Finding]:
    """An alarm can't fire, or doesn't notify anyone.

    What it finds: broken alarms in `operations.alarms`, which archlint imports from your CloudWatch alarm definitions.

    - The alarm gets no data because a dimension is missing, doesn't belong to the metric, or holds an ARN instead of a
      name. Other causes are a `unit` that doesn't match the metric, a wrongly capitalised name, or counting
      `NumberOfMessagesSent` on a dead-letter queue.
    - The metric can't reach the `threshold`, because a count uses a statistic other than `Sum`, or a duration threshold
      exceeds the timeout.
    - A metric in bytes has a threshold below one million, which suggests that gigabytes or percent were meant.
    - The alarm's topic rejects its notifications (`action: refused`).
    - The alarm has no action, which is reported as info. For imported alarms, this applies only if at least three in
      four have an action, and no composite alarm or EventBridge rule might use this one.

    Why it matters: CloudWatch accepts an alarm on any metric name, and an alarm with no data never fires. The team
    believes the failure is monitored, but finds out about it from users.

    At 3 AM: something has been broken for hours, but its alarm is green or shows `INSUFFICIENT_DATA`. The alarm's graph
    is empty, or its history shows a failed action.

    How to fix: copy the metric name and dimensions from `aws cloudwatch list-metrics`, and omit the unit. Then trigger
    the failure once and check who is notified.

    When it is wrong: your own code publishes a metric under the same name as a log metric filter. archlint doesn't
    check metrics it doesn't know, or expressions in which at least one metric has data.

    Sources: Amazon CloudWatch API Reference, "PutMetricAlarm" (Unit); "CloudWatch metrics for your Application Load
    Balancer", https://docs.aws.amazon.com/elasticloadbalancing/latest/application/load-balancer-cloudwatch-metrics.html;
    Amazon SQS Developer Guide, "Amazon SQS dead-letter queues"; "Alarms don't execute on KMS encrypted SNS", 2020,
    https://github.com/aws/aws-cdk/issues/11121; "db_instance_id is returning the DB Resource ID", 2023,
    https://github.com/terraform-aws-modules/terraform-aws-rds/issues/498.

    Risky:
        archlint: 1
        system: {name: shop}
        operations:
          alarms: {disk-low: {metric: AWS/RDS/FreeStorageSpace, fires: below, threshold: 30}}

    Safe:
        archlint: 1
        system: {name: shop}
        operations:
          alarms: {disk-low: {metric: AWS/RDS/FreeStorageSpace, fires: below, threshold: 30000000000}}
    """
    if not stated(system.manifest.operations, "alarms"):
        raise NotApplicable
    for alarm, flaw in flawed_alarms(system):
        if flaw.field == "action":
            failure = "notifies nobody"
        elif flaw.fires_late:
            failure = "fires too late"
        else:
            failure = "can't fire"
        yield Finding(
            at=alarm,
            field=flaw.field,
            severity=INFO if flaw.field == "action" and alarm.spec.action == "missing" else WARNING,
            message=f"Alarm '{alarm.name}' {failure}: {flaw.reason}",
            summary=f"alarm '{alarm.name}' {failure}",
            mistake=True,
            remedy=flaw.remedy,
            cause="alarm reaches nobody" if flaw.field == "action" else "alarm cannot fire",
        )
