"""Backlogs: how long consumers need to catch up after an outage."""

from __future__ import annotations

import math
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds, round_up
from archlint.analysis.load.consumers import CatchUp, active_consumers, rate_in_group
from archlint.analysis.operations.buffers import length_of
from archlint.analysis.primitives.messages import expiry_of
from archlint.analysis.replication.recovery import (
    RecoveryTime,
    node_failover_time,
    recovery_time,
    repair_of,
    response_time,
)
from archlint.analysis.replication.redundancy import redundancy
from archlint.analysis.requests.objectives import Promise
from archlint.analysis.requests.units import is_for_each_message
from archlint.analysis.technology import reached_by, served_at
from archlint.analysis.usage.consumers import consumer_usage, consumers_for, hot_share
from archlint.analysis.usage.model import Usage
from archlint.analysis.values import unless_undecided
from archlint.analysis.work_outages import arrival_rate, catch_up_after_outage, consumer_outage, tolerated_downtime
from archlint.checks.findings.nominal_exposure import nominal_evidence
from archlint.checks.fixes.alternatives import with_step_in_each
from archlint.checks.fixes.replica_counts import add_consumers
from archlint.fix import in_lower_case
from archlint.plugin import (
    INFO,
    WARNING,
    Clear,
    Component,
    Consume,
    Evidence,
    Finding,
    Flow,
    Known,
    NotApplicable,
    Related,
    Rise,
    Topic,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    need,
    show,
    stated,
)

MAX_CATCH_UP_MULTIPLE = 4.0
"""How many times as long as the outage catching up may take.

Consumers that need longer are more than 80% busy without any outage.
"""


@check(
    "LAW134",
    "drain-time-after-outage",
    severity=WARNING,
    applies=lambda consume: consume.topic is not None,
    harm=2,
    when=2,
    traits=(Trait.GROWS_WITH_LOAD, Trait.MARGIN, Trait.MASKED_BY_NEIGHBOURS, Trait.DELAYS_WORK),
    rises=(Rise(9, WARNING, WARNING),),
)
def drain_time_after_outage(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """After an outage, consumers take too long to catch up.

    What it finds: A consumer outage whose backlog is dropped or takes too long to drain. The outage is assumed to last
    detection + acknowledge + mitigate (under `operations`), or the consumer's `own.repair` if that is longer.

    The backlog is message rate x outage duration, and draining it takes backlog / (consumer throughput - message rate).
    The check uses the mean rate if known, and otherwise the peak. Throughput is capped by the busiest consumer, and by
    the spare capacity, quotas and rate limits of the dependencies that messages need.

    Each of these is a warning:

    - The topic drops messages before the outage ends, because of their age or `max_length`.
    - The oldest messages miss a flow's `completion` target for longer than its error budget allows.
    - Catching up takes more than 4 times as long as the outage, which means that consumers normally run above 80%
      utilisation. This needs a mean rate or a `completion` target.
    - The consumer's `own.repair` exceeds its `max_lag`.
    - A manual failover, or the declared recovery time of a single instance, exceeds `max_lag`. This applies to the
      consumer and to any component that every message needs.

    A `max_lag` below the incident response time is reported as info, or not at all if `changes.code.rollback` is
    automatic. It is a warning for a single consumer with `restart: none`. LAW133 reports consumers that never keep up.

    Why it matters: For users, the outage continues after you fix it. Everything is delayed until the backlog drains,
    and a second outage makes the backlog longer.

    At 3 AM: The consumers are healthy again, but lag is falling so slowly that it won't clear until noon. Add consumers
    up to the number of partitions, and skip messages that are too old to matter.

    How to fix: Add consumers and partitions, or use larger batches. With capacity for twice the mean rate, catching up
    takes as long as the outage did. Or reduce the recovery time.

    When it is wrong: Operators or an autoscaler add consumers, but the manifest doesn't show it.

    Sources: D. Yanacek, "Avoiding insurmountable queue backlogs", Amazon Builders' Library, 2019,
    https://aws.amazon.com/builders-library/avoiding-insurmountable-queue-backlogs/; J. D. C. Little, "A Proof for the
    Queuing Formula L = lambda W", Operations Research 9(3), 1961.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 800/s}]
          fulfilment:
            consumes: [{from: events/orders, instances: 9, per_instance: 100/s}]
        brokers:
          events: {topics: {orders: {partitions: 24}}}
        flows:
          buy: {entry: checkout, slo: {completion: 1h}}
        operations:
          monitoring: {detection: 5m}
          response: {acknowledge: 5m, mitigate: 20m}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 800/s}]
          fulfilment:
            consumes: [{from: events/orders, instances: 16, per_instance: 100/s}]
        brokers:
          events: {topics: {orders: {partitions: 24}}}
        flows:
          buy: {entry: checkout, slo: {completion: 1h}}
        operations:
          monitoring: {detection: 5m}
          response: {acknowledge: 5m, mitigate: 20m}
    """
    if (lag_finding := _max_lag_finding(consume)) is None:
        yield from _backlog_findings(consume, analyses)
        return

    # An outage exceeds the allowed lag. Report that alone only if there is no backlog finding to add its fix to.
    findings = []
    with unless_undecided():
        findings = list(_backlog_findings(consume, analyses))
    if not findings:
        yield lag_finding
    for finding in findings:
        yield _with_shorter_repair(finding, consume)


def _with_shorter_repair(finding: Finding, consume: Consume) -> Finding:
    """Add a faster restart to each of the finding's fixes, if the consumer's recovery time exceeds `max_lag`."""
    consumer = consume.consumer
    lag = consume.spec.max_lag
    repair = repair_of(consumer)
    if repair is None or not lag or not exceeds(repair, lag):
        return finding
    time = edit("own.repair", at_most(lag, "s").text, consumer)
    step = f" To meet `max_lag`, also restart '{consumer.label}' automatically within " + time + " (`own.repair`)."
    return replace(finding, remedy=with_step_in_each(finding.remedy, step))


def _max_lag_finding(consume: Consume) -> Finding | None:
    """Return a finding if the longest declared outage, or else a manual recovery, exceeds `max_lag`."""
    if (lag := consume.spec.max_lag) is None:
        return None
    longest = max(_stated_outages(consume), key=lambda outage: outage[1].seconds, default=None)
    if longest:
        component, recovery = longest
        if exceeds(recovery.seconds, lag):
            return _long_outage_finding(consume, component, recovery, lag)
    return _manual_repair_finding(consume, lag)


def _stated_outages(consume: Consume) -> Iterator[tuple[Component, RecoveryTime]]:
    """Yield each component whose outage stops the consumer, with its declared recovery time.

    That covers the consumer and the dependencies that every message needs, unless they fail over automatically.
    """
    consumer = consume.consumer
    if (repair := repair_of(consumer)) is not None:
        yield consumer, RecoveryTime(repair, "repair", "own.repair")
    dependencies = []
    for call in consumer.calls:
        is_always_made = call.has_full_share and is_for_each_message(call, consume)
        if not is_always_made or not call.is_required or call.fallback_steps:
            continue
        targets = reached_by(call)
        if len(targets) == 1:
            dependencies.append(served_at(targets[0]))
    for component in (consumer, *dependencies):
        failover = node_failover_time(component)
        copies = redundancy(component)
        if failover is not None and failover.manual:
            yield component, failover
        is_single_instance = failover is None and isinstance(copies, Known) and copies.value.copies == 1
        if is_single_instance and (time := recovery_time(component)) is not None and time.by != "restart":
            yield component, time


def _manual_repair_finding(consume: Consume, lag: float) -> Finding | None:
    """Return the finding that a manual recovery takes longer than the allowed lag, or None."""
    consumer = consume.consumer
    time = response_time(consume.system)
    if time is None or not exceeds(time, lag):
        return None
    # Each crash needs a manual recovery only if nothing else replaces the consumer.
    needs_people = stated(consumer.spec, "restart") == "none" and stated(consumer.spec, "replicas") in (None, 1)
    if not needs_people and stated(consume.system.manifest.changes.get("code"), "rollback") == "automatic":
        return None
    name = consumer.label
    return Finding(
        at=consume,
        field="max_lag",
        severity=WARNING if needs_people else INFO,
        summary=f"manual recovery of '{name}' exceeds its lag limit",
        message=(
            f"An outage of '{name}' that needs manual recovery delays messages from '{consume.name}' by "
            f"{show(time, 's')}, but the allowed lag is {show(lag, 's')}"
        ),
        exposure=time / lag if lag else None,
        evidence=(Evidence("outage", time, "s"), Evidence("lag allowed", lag, "s")),
        formula="outage = detection + acknowledge + mitigate",
        remedy=either(
            f"Restart '{name}' automatically, and enable automatic rollback of bad releases "
            "(`changes.code.rollback: automatic`)",
            "Set `max_lag` to " + edit("max_lag", round_up(time, "s").text) + ", if messages can wait that long",
        ),
        key="lag",
        delay=time,
    )


def _long_outage_finding(consume: Consume, stopped: Component, time: RecoveryTime, lag: float) -> Finding:
    """Return the finding that one outage of the `stopped` component lasts longer than the allowed lag."""
    name = consume.consumer.label
    repair = time.seconds
    can_restart = stopped is consume.consumer and time.by != "failover"
    advice = f"Restart '{name}'" if can_restart else f"Configure '{stopped.label}' to fail over"
    return Finding(
        at=consume,
        field="max_lag",
        summary=f"an outage of '{stopped.label}' exceeds the lag limit",
        message=(
            f"An outage of '{stopped.label}' delays messages from '{consume.name}' by {show(repair, 's')}, but the "
            f"allowed lag for '{name}' is {show(lag, 's')}"
        ),
        exposure=repair / lag if lag else None,
        evidence=(Evidence("outage", repair, "s"), Evidence("lag allowed", lag, "s")),
        formula="longest message delay = outage duration",
        remedy=either(f"{advice} automatically within {show(lag, 's')}", "Raise `max_lag`"),
        related=(Related(stopped, f"takes {show(repair, 's')} to recover", time.field),),
        key="lag",
        delay=repair,
    )


def _backlog_findings(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if an outage loses messages, fills the topic, misses an SLO or takes long to catch up from."""
    topic = consume.topic
    if topic is None:
        raise NotApplicable
    completion_slo = analyses.objectives.completion(topic)
    expiry = expiry_of(topic, analyses.measures)
    retention = None if expiry is None or expiry.by_default else float(expiry.value)
    outage_seconds, missing = consumer_outage(consume)
    has_mean_rate = bool(outage_seconds) and isinstance(analyses.load.mean_of_topic(topic), Known)
    if completion_slo is None and retention is None and not has_mean_rate:
        raise NotApplicable

    outage_text = f"{'at least ' if missing else ''}{show(outage_seconds, 's')}"
    rates = active_consumers(consume), rate_in_group(consume), arrival_rate(topic, analyses)
    # Messages that expire during the outage can be reported even if the rates are unknown.
    if (
        retention is not None
        and outage_seconds
        and outage_seconds >= retention
        and any(isinstance(rate, Unknown) for rate in rates)
    ):
        yield _expired_messages_finding(
            consume, topic, outage_seconds, outage_text, retention, (Evidence("outage", outage_seconds, "s"),)
        )
        return

    _, _, arriving = need(consume, *rates)
    group = given(consumer_usage(consume, analyses.load))
    if exceeds(arriving, group.limit) or not group.limit:
        raise NotApplicable  # they never keep up, which LAW133 or LAW080 reports
    if not outage_seconds:
        raise Unknown(*missing)
    if not exceeds(group.limit, arriving):
        yield _no_spare_capacity_finding(consume, group, analyses)
        return

    catch_up, bottleneck = catch_up_after_outage(consume, group, analyses)
    outage = _Outage(consume, topic, catch_up, outage_text, bottleneck)
    tolerated = 0.0 if completion_slo is None else tolerated_downtime(completion_slo.flow)
    if retention is not None and catch_up.outage >= retention:
        yield _expired_messages_finding(consume, topic, outage_seconds, outage_text, retention, outage.evidence)
    elif finding := _catch_up_finding(outage, group, completion_slo, tolerated, analyses, has_mean_rate=has_mean_rate):
        yield finding
    elif missing:
        raise Unknown(*missing)


def _catch_up_finding(
    outage: _Outage,
    group: Usage,
    completion_slo: Promise | None,
    tolerated_seconds: float,
    analyses: Analyses,
    *,
    has_mean_rate: bool,
) -> Finding | None:
    """Return a finding if the backlog fills the topic, breaks the completion SLO or drains too slowly, or None."""
    catch_up = outage.catch_up
    bottleneck = outage.bottleneck
    is_slow = exceeds(catch_up.time, MAX_CATCH_UP_MULTIPLE * catch_up.outage)
    is_slow = is_slow and catch_up.outage + catch_up.time > tolerated_seconds

    max_length = length_of(outage.topic)
    if max_length is not None and has_mean_rate and exceeds(catch_up.backlog, max_length):
        return _full_topic_finding(outage, max_length)
    if completion_slo is not None and exceeds(catch_up.later_than(completion_slo.value), tolerated_seconds):
        slow_group = group if is_slow and bottleneck is None else None
        return _late_completion_finding(outage, completion_slo, slow_group, analyses)
    if (completion_slo or has_mean_rate) and is_slow:
        flow = None if completion_slo is None else completion_slo.flow
        finding = _slow_catch_up_finding(outage, group, flow, analyses)
        return finding if bottleneck is None else _with_bottleneck(finding, outage, bottleneck)
    return None


class _Outage(Struct, frozen=True):
    """An outage of the consumers, with the text and evidence that findings share.

    `bottleneck` is a dependency that limits how fast they catch up, if any.
    """

    consume: Consume
    topic: Topic
    catch_up: CatchUp
    duration_text: str
    bottleneck: Component | None

    @property
    def sentence(self) -> str:
        """Return the sentence that says how long the consumers take to catch up."""
        catch_up = self.catch_up
        where = "" if self.bottleneck is None else f" at '{self.bottleneck.label}'"
        return (
            f"After an outage of {self.duration_text}, '{self.consume.consumer.label}' takes "
            f"{show(catch_up.time, 's')} to catch up on '{self.topic.label}' "
            f"(a backlog of {show(catch_up.backlog, 'messages')}, with "
            f"{show(catch_up.rate - catch_up.arriving, '/s')} of spare capacity{where})"
        )

    @property
    def evidence(self) -> tuple[Evidence, ...]:
        return (
            Evidence("messages arriving", self.catch_up.arriving, "/s"),
            Evidence("outage", self.catch_up.outage, "s"),
            Evidence("backlog", self.catch_up.backlog, "messages"),
            Evidence("rate out", self.catch_up.rate, "/s"),
            Evidence("time to catch up", self.catch_up.time, "s"),
        )


FORMULA = "catch-up time = arrival rate x outage / (processing rate - arrival rate)"


def _slow_catch_up_finding(outage: _Outage, group: Usage, flow: Flow | None, analyses: Analyses) -> Finding:
    catch_up = outage.catch_up
    consume = outage.consume
    needed_rate = catch_up.rate_for(MAX_CATCH_UP_MULTIPLE * catch_up.outage)
    needed_consumers = _consumers_to_catch_up(consume, catch_up.arriving, group)
    rate_per_consumer = at_least(needed_rate * group.busiest_share, "/s")
    consumers_text = "busiest consumer normally runs" if group.is_uneven else "consumers normally run"
    exposure = catch_up.time / catch_up.outage / MAX_CATCH_UP_MULTIPLE
    # For the evidence: the same catch-up if all consumers had an equal share.
    with_even_load = catch_up if outage.bottleneck else replace(catch_up, rate=group.if_even.limit)

    partitions = stated(outage.topic.spec, "partitions")
    more_instances_help = consume.spec.instances is not None and 0 < needed_consumers <= (partitions or math.inf)
    clears = []
    if more_instances_help:
        clears.append(Clear("instances", needed_consumers, str(needed_consumers), WARNING))
    if consume.spec.per_instance:
        clears.append(Clear("per_instance", rate_per_consumer.value, rate_per_consumer.text, WARNING))
    return Finding(
        at=consume,
        field="instances" if more_instances_help else "per_instance",
        summary=f"'{consume.consumer.label}' takes {show(catch_up.time, 's')} to catch up after an outage",
        message=(
            f"{outage.sentence}. That is {show(catch_up.time / catch_up.outage)} times as long as the outage, because "
            f"the {consumers_text} above 80% utilisation"
        ),
        exposure=exposure,
        evidence=(*outage.evidence, *nominal_evidence(exposure * with_even_load.time / catch_up.time, exposure)),
        formula=FORMULA,
        clears=tuple(clears),
        remedy=either(
            add_consumers(consume, needed_consumers, analyses) if needed_consumers else "",
            "Raise each consumer's throughput to "
            + edit("per_instance", round_up(rate_per_consumer.value, "/s").text)
            + " (`per_instance`)",
        ),
        related=() if flow is None else (Related(flow, "sets the completion SLO", "slo.completion"),),
        delay=catch_up.outage,
    )


def _no_spare_capacity_finding(consume: Consume, group: Usage, analyses: Analyses) -> Finding:
    name = consume.consumer.label
    needed = _consumers_to_catch_up(consume, group.limit, group)
    return Finding(
        at=consume,
        field="instances",
        summary=f"'{name}' has no spare capacity to catch up",
        message=(
            f"'{name}' processes messages from '{consume.name}' only as fast as they arrive "
            f"({show(group.limit, '/s')}), so it can't catch up after an outage at that load"
        ),
        evidence=(Evidence("messages arriving", group.limit, "/s"), Evidence("rate out", group.limit, "/s")),
        formula=FORMULA,
        remedy=add_consumers(consume, needed, analyses) + "." if needed else "Speed up each consumer (`per_instance`).",
    )


def _consumers_to_catch_up(consume: Consume, arriving: float, group: Usage) -> int:
    """Return how many consumers catch up in time, or 0 if a hot key is too much for any number."""
    # Besides the new messages, they must work off the backlog within a multiple of the outage.
    needed_rate = arriving * (1 + 1 / MAX_CATCH_UP_MULTIPLE)
    rate_per_consumer = group.each
    busy = needed_rate / rate_per_consumer
    needed = consumers_for(consume, busy, hot_share(consume))
    return int(at_least(needed).value) if needed < math.inf else 0


def _with_bottleneck(finding: Finding, outage: _Outage, bottleneck: Component) -> Finding:
    """Reword a slow catch-up finding for consumers that a dependency, the `bottleneck`, slows down."""
    needed = show(outage.catch_up.rate_for(MAX_CATCH_UP_MULTIPLE * outage.catch_up.outage), "/s")
    name = bottleneck.label
    multiple = outage.catch_up.time / outage.catch_up.outage
    return replace(
        finding,
        message=f"{outage.sentence}. That is {show(multiple)} times as long as the outage",
        clears=(),
        remedy=f"Raise the limit on '{name}' or call it less often, so consumers can process messages at {needed}.",
    )


def _late_completion_finding(outage: _Outage, slo: Promise, slow_group: Usage | None, analyses: Analyses) -> Finding:
    """Return the finding for a missed completion SLO. `slow_group` is set if consumers also catch up too slowly."""
    catch_up = outage.catch_up
    consume = outage.consume
    relax_slo = "Raise `slo.completion` to " + edit("slo.completion", at_least(catch_up.outage, "s").text)
    if slow_group is not None and (needed := _consumers_to_catch_up(consume, catch_up.arriving, slow_group)):
        relax_slo += ". To catch up sooner, also " + in_lower_case(add_consumers(consume, needed, analyses))
    return Finding(
        at=slo.flow,
        field="slo.completion",
        summary=f"an outage delays '{consume.consumer.label}' by {show(catch_up.outage, 's')}",
        message=(
            f"{outage.sentence}. The oldest messages wait {outage.duration_text}, but the '{slo.flow.name}' flow has a "
            f"completion SLO of {show(slo.value, 's')}"
        ),
        exposure=catch_up.outage / slo.value if slo.value else None,
        evidence=(*outage.evidence, Evidence("promised completion", slo.value, "s")),
        formula=f"{FORMULA}; longest message delay = outage duration",
        remedy=either(f"Restart '{consume.consumer.label}' automatically, and alert on its lag", relax_slo),
        related=(Related(consume, "processes the flow's messages"),),
        key=consume.name,
        delay=catch_up.outage,
    )


def _expired_messages_finding(
    consume: Consume, topic: Topic, seconds: float, outage_text: str, retention: float, evidence: tuple[Evidence, ...]
) -> Finding:
    """Return the finding that an outage of `seconds` lasts longer than the topic keeps its messages."""
    longer_retention = round_up(2 * seconds, "s")
    field = "max_age" if stated(topic.spec, "max_age") == retention else "retention"
    return Finding(
        at=topic,
        field=field,
        summary=f"'{topic.label}' messages expire during an outage",
        message=(
            f"'{topic.label}' keeps messages for {show(retention, 's')}, but an outage of '{consume.consumer.label}' "
            f"lasts {outage_text}, so the oldest messages expire unread"
        ),
        exposure=seconds / retention if retention else None,
        evidence=(*evidence, Evidence("messages are kept for", retention, "s")),
        formula="longest message delay = outage duration",
        remedy=f"Raise `{field}` to " + edit(field, longer_retention.text) + " or more, if disk space allows.",
        related=(Related(consume, "consumes these messages"),),
        key=consume.consumer.name,
    )


def _full_topic_finding(outage: _Outage, max_length: float) -> Finding:
    topic = outage.topic
    backlog = outage.catch_up.backlog
    consumer = outage.consume.consumer
    return Finding(
        at=topic,
        field="max_length",
        summary=f"an outage of '{consumer.label}' fills '{topic.label}'",
        message=(
            f"An outage of '{consumer.label}' lasts {outage.duration_text} and builds a backlog of "
            f"{show(backlog, 'messages')}. '{topic.label}' holds only {show(max_length)}, so the rest are dropped or "
            "rejected"
        ),
        exposure=backlog / max_length if max_length else None,
        evidence=(*outage.evidence, Evidence("messages that fit", max_length)),
        formula="arrival rate x outage <= max_length",
        remedy=(
            "Set `max_length` to " + edit("max_length", round_up(backlog).text) + " or more, if disk space allows."
        ),
        key=consumer.name,
    )
