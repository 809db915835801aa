"""Queues: what limits them, and whether consumers keep up."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Any

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, Threshold, at_least, exceeds, round_down, round_up
from archlint.analysis.limits.kept_data import grows_by
from archlint.analysis.limits.partitioned_logs import is_compacted, setting
from archlint.analysis.limits.retention import retention_of
from archlint.analysis.load.connections.callers import time_in_bulkhead
from archlint.analysis.load.consumers import (
    Pace,
    active_consumers,
    consumers,
    has_no_instances,
    least_rate_in_group,
    may_batch,
    pace_in_group,
    parallelism,
    rate_in_group,
    sharing,
    work_at_once,
)
from archlint.analysis.load.instances import rate_of_one
from archlint.analysis.load.overload.mitigations import limit_in_flight, sheds_load
from archlint.analysis.load.plausibility import Backlog, MoreConsumers, SharedService, believe
from archlint.analysis.load.rate_limits import limiters
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.topics.consumer_demand import (
    longest_wait,
    peak_for_consumer,
    rate_within_lag,
    rate_within_length,
)
from archlint.analysis.load.topics.lag import allowed_lag
from archlint.analysis.operations.buffers import length_of
from archlint.analysis.protections.ceilings import CONSUMERS_THROTTLED
from archlint.analysis.requests.kinds import calls_of_message
from archlint.analysis.technology import runs
from archlint.analysis.usage.consumers import (
    busiest_share,
    consumer_usage,
    consumers_for,
    first_in_group,
    has_hot_key,
    replica_usage,
    uneven_assignment,
    usage_with_even_keys,
)
from archlint.analysis.usage.resources import has_mixed_work
from archlint.checks.fixes.replica_counts import add_consumers, count_that_leaves, run_consumers, scale_to
from archlint.checks.fixes.settings import quote_settings
from archlint.checks.fixes.split_keys import with_shortfalls
from archlint.common.phrases import upper_first
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Call,
    Clear,
    Component,
    Consume,
    Evidence,
    Finding,
    Fix,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Rise,
    Service,
    Severity,
    Topic,
    Trait,
    Unknown,
    check,
    edit,
    either,
    given,
    need,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import AbsentOperand
lazy from archlint.checks.laws.load.shared_replicas import shared_replicas_finding
lazy from archlint.checks.laws.load.stopped_consumers import stopped_group_findings

UNLIMITED, NONE = "unlimited", "none"

USUAL_BOUNDS = {"retention": "7d", "max_length": "1M", "max_age": "7d", "max_size": "10GB"}
BOUNDS = tuple(USUAL_BOUNDS)
"""Fields of a topic, each of which limits its size."""

BOUNDING_SETTINGS = frozenset(
    {"retention.ms", "retention.bytes", "max-length", "max-length-bytes", "message-ttl", "MessageRetentionPeriod"}
)
"""Settings of brokers that limit a topic: Kafka's topic configuration, RabbitMQ's policies, SQS' attributes."""

MOST_SPEEDUP = 3.0
"""A fix does not ask to make a consumer faster by more than this multiple."""

USUAL_PEAK = 2.0
"""The multiple of the mean up to which a fix sizes consumers for the peak, if no lag limit is set."""

LONGEST_WAIT = 1.0
"""Seconds of work in the queue that a fix advises, unless callers give up sooner."""


def _can_be_unbounded(component: Component) -> bool:
    return isinstance(component, Service | Topic)


@check(
    "LAW132",
    "unbounded-queue",
    severity=WARNING,
    applies=_can_be_unbounded,
    harm=3,
    when=2,
    causes=("broker.retention",),
    traits=(Trait.PRACTICE,),
)
def unbounded_queue(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """An unbounded queue grows until memory or disk runs out.

    What it finds: A service whose `queue` or `queue.depth` is `unbounded`, or a topic with `unlimited` retention,
    length, age or size and no other limit.

    - Load shedding, a queue timeout, topic compaction and a limit in the topic's `settings` all count as limits.
    - A log may keep everything if it is used to rebuild state, meaning that a projection, snapshot or consumer with
      `replay` refers to it. PRM030 checks that it fits on disk.
    - If a topic sets no limit and its technology has none by default, archlint asks for the limit.
    - An unbounded dead-letter queue is reported as info.

    Why it matters: Without backpressure, overload first increases latency and then exhausts memory or disk. By then,
    callers have given up on the queued requests, so processing them is wasted work.

    At 3 AM: Memory usage climbs, requests take minutes, and a restart loses everything in the queue. Reject or drop
    requests that are too old.

    How to fix: Limit the queue to what the service can process within its callers' timeout, and reject the rest
    immediately. For a topic, set a retention that outlasts the longest consumer outage and still fits on disk. Note
    that a full RabbitMQ queue drops its oldest messages unless `overflow` is `reject-publish`.

    When it is wrong: Something upstream already bounds the queue, such as a fixed number of callers.

    Sources: J. Dean and L. A. Barroso, "The Tail at Scale", Communications of the ACM 56(2), 2013; D. Yanacek,
    "Avoiding insurmountable queue backlogs", Amazon Builders' Library, 2019,
    https://aws.amazon.com/builders-library/avoiding-insurmountable-queue-backlogs/

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {queue: unbounded}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {queue: {depth: 40, on_full: reject}}
    """
    if isinstance(component, Topic):
        yield from _unbounded_topic_findings(component, analyses)
    elif isinstance(component, Service) and component.spec.queue is None and analyses.load.only_consumes(component):
        raise NotApplicable
    else:
        yield from _service_queue_findings(component, analyses)


def _service_queue_findings(service: Component, analyses: Analyses) -> Iterator[Finding]:
    queue = need(service, "queue")
    has_timeout = queue not in ("unbounded", NONE) and queue.timeout is not None
    if sheds_load(service) or has_timeout or queue == NONE:
        return
    if queue != "unbounded" and need(service, "queue.depth") != math.inf:
        return
    yield Finding(
        at=service,
        field="queue" if queue == "unbounded" else "queue.depth",
        summary=f"'{service.label}' has an unbounded queue",
        message=(
            f"'{service.label}' has an unbounded request queue. Under overload, it grows until the service runs out of "
            "memory"
        ),
        remedy=_advise_queue_limit(service, analyses),
    )


def _advise_queue_limit(service: Component, analyses: Analyses) -> Remedy:
    rate = rate_of_one(service)
    if not isinstance(rate, Known) or not rate.value:
        return (
            "Reject requests that have waited too long (" + quoted_edit("queue: {timeout: 1s, on_full: reject}") + ")."
        )
    deadline = analyses.retries.caller_deadline(service)
    wait = min(LONGEST_WAIT, deadline.value / 2) if isinstance(deadline, Known) else LONGEST_WAIT
    depth = max(1, int(rate.value * wait))
    return (
        f"Limit each replica's queue to {show(wait, 's')} worth of requests, and reject the rest ("
        + quoted_edit(f"queue: {{depth: {depth}}}")
        + ")."
    )


def _unbounded_topic_findings(topic: Topic, analyses: Analyses) -> Iterator[Finding]:
    limits = {field: stated(topic.spec, field) for field in BOUNDS}
    if (retention := retention_of(topic, analyses.measures)) is not None:
        limits["retention"] = retention.value
    if any(isinstance(limit, float | int) for limit in limits.values()) or _is_bounded_otherwise(topic, analyses):
        return
    if limits["retention"] == UNLIMITED and (_is_kept_on_purpose(topic) or _is_disk_growth_known(topic, analyses)):
        raise NotApplicable  # all messages are kept on purpose: infinite-retention compares them with the disks
    unlimited = [field for field, limit in limits.items() if limit == UNLIMITED]
    if not unlimited and limits["retention"] is None and _limits_by_default(topic, analyses):
        return
    if unlimited:
        field = unlimited[0]
    elif limits["retention"] == NONE:
        field = "max_length"
    else:
        field = "retention"
    yield Finding(
        at=topic,
        field=field,
        severity=INFO if unlimited and not topic.publishers and topic in analyses.dead_letters.topics else None,
        summary=f"'{topic.label}' is unbounded" if unlimited else f"'{topic.label}' may be unbounded",
        message=(
            f"'{topic.label}' keeps every message and can grow indefinitely, because its `{field}` is unlimited"
            if unlimited
            else f"'{topic.label}' declares no retention, length or age limit, so it may keep growing"
        ),
        unstated="" if unlimited else field,
        question=not unlimited,
        remedy=_advise_topic_limit(topic, field),
    )


def _advise_topic_limit(topic: Topic, field: str) -> Fix:
    """Return the advice to limit a topic by this field, and what happens to messages at that limit."""
    limit = (
        "Set a limit that covers the longest consumer outage and fits on disk, such as "
        + quoted_edit(f"{field}: {USUAL_BOUNDS[field]}")
        + ". "
    )
    if field in ("max_length", "max_size") and runs(topic, "rabbitmq"):
        reject_setting = quote_settings({"overflow": "reject-publish"})
        return (
            limit
            + "By default a full queue drops its oldest messages, so make it reject new ones ("
            + reject_setting
            + ")."
        )
    return limit + "Messages beyond the limit are lost, so alert on consumer lag well before that point."


def _is_disk_growth_known(topic: Topic, analyses: Analyses) -> bool:
    """Return whether the topic's growth, and the disk size and nodes of its broker, are all known."""
    return isinstance(grows_by(topic, analyses, analyses.measures), Known) and bool(
        stated(topic.broker.spec, "disk.size") and stated(topic.broker.spec, "nodes")
    )


def _is_kept_on_purpose(topic: Topic) -> bool:
    """Return whether something is rebuilt from the topic's messages, or the system requires a full history."""
    manifest = topic.system.manifest
    required = [manifest.system.requires, *(flow.requires for flow in manifest.flows.values())]
    if any("FullAuditTrail" in (names or ()) for names in required):
        return True
    if "event-sourcing" in (manifest.system.pattern or ()):
        return True
    sources = [
        *(projection.source for projection in manifest.projections.values()),
        *(snapshot.of for snapshot in manifest.snapshots.values()),
    ]
    return topic.name in sources or any(consume.spec.replay for consume in topic.consumers)


def _is_bounded_otherwise(topic: Topic, analyses: Analyses) -> bool:
    """Return whether compaction or a setting of the broker limits the topic's size."""
    size = setting(topic, "retention.bytes", "log.retention.bytes", settings=analyses.measures)
    # Compaction keeps one message for each key.
    if is_compacted(topic, analyses.measures) or (size is not None and _is_real_limit(size.value)):
        return True
    settings: dict[str, Any] = {**(topic.broker.spec.settings or {}), **(topic.spec.settings or {})}
    return any(_is_real_limit(settings[name]) for name in settings if name.removeprefix("x-") in BOUNDING_SETTINGS)


def _is_real_limit(value: Any) -> bool:
    """Return whether a setting is a positive number, or else any value other than "unlimited"."""
    try:
        return bool(float(value) > 0)
    except TypeError, ValueError:
        return bool(value != UNLIMITED)


def _limits_by_default(topic: Topic, analyses: Analyses) -> bool:
    """Return whether the broker's technology limits a topic by default, or stores nothing."""
    name = stated(topic.broker.spec, "technology")
    technology = analyses.knowledge.technology(name) if name else None
    if technology is None:
        return False
    bounds = (default for default in technology.defaults if default.of == "topic" and default.field in BOUNDS)
    stores_nothing = analyses.knowledge.passes_on(technology.slug)
    return stores_nothing or any(default.value is not None for default in bounds)


@check(
    "LAW133",
    "consumers-slower-than-producers",
    severity=ERROR,
    rules={
        "slow": "consumers that fall behind",
        "stopped": "a consumer group with no instances",
    },
    core=True,
    applies=lambda consume: consume.topic is not None,
    hides=("LIM105",),
    harm=2,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.PARTITION_LOAD, Trait.OVERLOAD),
    asks="consumes",
    rises=(Rise(7, WARNING, ERROR),),
)
def consumers_slower_than_producers(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """Consumers are slower than producers, so the backlog grows.

    What it finds: Consumer throughput (consumers x messages per second each) that is below the incoming message rate.

    - The consumer count is `instances`, or the service's replica count. It is capped at one per partition, and one per
      key value if keys are ordered. A queue with a single active consumer has one. Services in the same `group` are
      counted together.
    - Each consumer handles `per_instance`, a worker's `capacity.per_replica`, or `capacity.concurrency` / time per
      message. That time is the mean or median of `processing` if set, and otherwise the duration of the worker's calls.
    - A function handles one message at a time. So does a Kafka, Kinesis or Event Hubs consumer without
      `capacity.concurrency`.

    The severity depends on how far the consumers fall behind:

    - Error: throughput is below the 30-day mean rate, so the backlog never drains.
    - Warning: throughput is only below the peak rate, and lag exceeds `max_lag` or a flow's `completion` within one
      hour at peak. This also applies if there is no mean rate to show that the consumers catch up.
    - Warning: the group keeps up, but not its consumer with the most partitions.
    - Warning: a service's requests and topics each fit its replicas, but not all together. A consumer at its full rate
      counts as a whole replica, unless `processing` and `capacity.concurrency` show that it needs only some workers.
    - Warning: a `batch` is fast enough if processed in parallel, but not sequentially. Set `per_instance` to the actual
      rate.
    - Warning, regardless of rates: the measured `peak_lag` exceeds `max_lag`, the `max_lag` of a projection that the
      consumer feeds, or a `completion` target.

    A group with no instances consumes nothing: `replicas`, `replicas.max`, `instances` or a function's reserved
    concurrency is 0 for all its members. It is reported if messages are still sent, as an error if their rate is known
    and otherwise as a warning. A consumer that autoscales from 0 isn't reported.

    Why it matters: A backlog goes unnoticed until it reaches the retention limit. Then the oldest messages are deleted
    unread.

    At 3 AM: Consumer group lag rises in a straight line. Add consumers up to the number of partitions, remove the slow
    call from the handler, and extend the retention before messages are dropped.

    How to fix: Add consumers and partitions, handle messages in batches, or do less work per message.

    When it is wrong: `per_instance` was measured with one consumer while a shared datastore was the bottleneck. Or the
    peak lasts only minutes, and late messages are harmless. Or a service's consumers mostly wait, on threads of their
    own.

    Sources: L. Kleinrock, Queueing Systems, Volume 1: Theory, 1975, chapter 2 (stability); ITU-T Recommendation E.600,
    Terms and definitions of traffic engineering, 1993 (busy hour); Apache Kafka documentation, "Consumers", 2024,
    https://kafka.apache.org/documentation/#intro_consumers

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 800/s, mean: 600/s}]
          settlement:
            consumes: [{from: events/orders, instances: 6, per_instance: 90/s}]
        brokers:
          events: {topics: {orders: {partitions: 24}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            publishes: [{to: events/orders, rate: 800/s, mean: 600/s}]
          settlement:
            consumes: [{from: events/orders, instances: 10, per_instance: 90/s}]
        brokers:
          events: {topics: {orders: {partitions: 24}}}
    """
    if has_no_instances(consume) and all(map(has_no_instances, sharing(consume))):
        yield from stopped_group_findings(consume, analyses)
        return
    if shared := _shared_replicas_finding(consume, analyses):
        yield replace(shared, rule="slow")
    lag_finding = _measured_lag_finding(consume, analyses)
    try:
        rate_finding = _slow_consumers_finding(consume, analyses) or _slow_service_finding(consume, analyses)
    except AbsentOperand:
        raise  # a kind of `NotApplicable` that means a bug in this check, so it must not be swallowed below
    except NotApplicable, Unknown:
        # A measured lag is worth reporting even if the rates can't be compared.
        if lag_finding is None and shared is None:
            raise
        rate_finding = None
    if finding := rate_finding or lag_finding:
        yield replace(finding, rule="slow")


def _shared_replicas_finding(consume: Consume, analyses: Analyses) -> Finding | None:
    service = consume.consumer
    is_mixed = isinstance(service, Service) and has_mixed_work(service, analyses.load)
    return shared_replicas_finding(consume, analyses) if is_mixed else None


def _measured_lag_finding(consume: Consume, analyses: Analyses) -> Finding | None:
    """Return the warning that the consumer's measured `peak_lag` is above the allowed lag, or None."""
    lag = consume.spec.peak_lag
    name = consume.consumer.label
    allowed = None if lag is None else allowed_lag(consume, analyses.objectives)
    if lag is None or allowed is None or not exceeds(lag, allowed.seconds):
        return None
    return Finding(
        at=consume,
        field="peak_lag",
        severity=WARNING,
        summary=f"'{name}' lagged {show(lag, 's')}, over its {show(allowed.seconds, 's')} limit",
        message=(
            f"'{name}' fell {show(lag, 's')} behind on '{consume.name}', but `{allowed.field}` allows only "
            f"{show(allowed.seconds, 's')}"
        ),
        exposure=lag / allowed.seconds if allowed.seconds else None,
        evidence=(Evidence("lag", lag, "s"), Evidence("lag allowed", allowed.seconds, "s")),
        formula="peak_lag <= allowed lag",
        remedy=(
            "If the consumers were too slow, add more (`instances`). If they had stopped, restart them automatically."
        ),
        related=(Related(allowed.at, "sets the allowed lag", allowed.field),),
        delay=lag,
    )


def _slow_consumers_finding(consume: Consume, analyses: Analyses) -> Finding | None:
    """Return the finding that messages arrive faster than the consumer group handles them, or None."""
    topic = consume.topic
    pace = pace_in_group(consume)
    rate_per_consumer = need(consume, rate_in_group(consume)) if pace is None else pace.rate
    reports_for_group = consume is first_in_group(consume)
    if topic is None or pace is None or not rate_per_consumer or not reports_for_group:
        raise NotApplicable
    count = active_consumers(consume)
    parallel_limit = parallelism(consume)
    if isinstance(count, Known):
        active = count.value
    elif parallel_limit:
        # Assume the best case: as many consumers as can work in parallel.
        active = parallel_limit.consumers
    else:
        raise Unknown("instances")
    if not active:
        raise NotApplicable
    if finding := _slow_group_finding(consume, active, pace, analyses):
        return finding
    if isinstance(count, Known) and (uneven := _uneven_consumers_finding(consume, active, pace, analyses)):
        return uneven
    # The values above may be only bounds, so passing requires the exact ones.
    need(consume, count, analyses.load.of_topic(topic), least_rate_in_group(consume))
    return None


def _slow_group_finding(consume: Consume, active: int, pace: Pace, analyses: Analyses) -> Finding | None:
    """Return a finding if the consumer group falls behind, or None.

    A batch may be processed in parallel or, at the slower rate of `pace` itself, sequentially. `pace.readings` has each
    possible rate, and the finding uses the highest that is too low.
    """
    for reading in pace.readings:
        try:
            finding = _backlog_finding(consume, active, reading.rate, analyses)
        except Unknown:
            if reading is pace:
                raise
            continue  # the slower reading may fall behind whatever the missing field is
        if finding is None:
            continue

        finding = with_shortfalls(replace(finding, assumes=reading.assumes), [reading.shortfall])
        if reading.shortfall is not None and reading.shortfall.gap is CONSUMERS_THROTTLED:
            peak = analyses.load.at_least(given(consume.topic))
            return replace(finding, clears=(), remedy=_throttled_remedy(consume, peak))
        # A fix sized for the faster rate leaves a warning, as does a replica shortage. Keep only fixes for errors then.
        leaves_warning = reading is not pace or _slow_service_finding(consume, analyses) is not None
        clears = tuple(clear for clear in finding.clears if not leaves_warning or clear.severity > WARNING)
        return replace(finding, clears=clears, remedy=_slow_consumers_remedy(consume, active, pace.rate, analyses))
    return None


def _backlog_finding(consume: Consume, active: int, per_consumer: float, analyses: Analyses) -> Finding | None:
    """Return the finding that consumers with this rate fall behind on average or at peak, or None."""
    topic = given(consume.topic)
    capacity = active * per_consumer
    mean = analyses.load.mean_of_topic(topic)
    peak = analyses.load.of_topic(topic)
    mean_rate = mean.value if isinstance(mean, Known) else analyses.load.mean_of_topic_at_least(topic)
    peak_rate = peak.value if isinstance(peak, Known) else analyses.load.at_least(topic)
    if exceeds(mean_rate, capacity):
        return _growing_backlog_finding(
            consume, mean_rate, active, per_consumer, ERROR, "It never catches up", mean_rate
        )
    if exceeds(peak_rate, capacity):
        return _finding_at_peak(consume, peak_rate, active, per_consumer, analyses)
    return None


def _finding_at_peak(
    consume: Consume, peak: float, active: int, per_consumer: float, analyses: Analyses
) -> Finding | None:
    """Return a warning if consumers fall behind at peak, unless the backlog fits the lag and length limits."""
    topic = given(consume.topic)
    load = analyses.load
    capacity = active * per_consumer
    allowed = allowed_lag(consume, analyses.objectives)
    lag = None if allowed is None else allowed.seconds
    # Consumers can drain a job's messages after it ends, which `peak_for_consumer` accounts for.
    has_mean = isinstance(load.mean_of_topic(topic), Known)
    if not has_mean and exceeds(peak_for_consumer(topic, load, None), capacity):
        return _peak_backlog_finding(consume, load, peak, active, per_consumer, lag, needed_rate=peak)

    # Find the processing rates that keep the backlog within the allowed lag and the maximum length.
    length = length_of(topic)
    rate_for_lag = 0.0 if lag is None else rate_within_lag(topic, load, lag)
    rate_for_length = 0.0 if length is None else rate_within_length(topic, load, length)
    if exceeds(rate_for_lag, capacity):
        return _peak_backlog_finding(consume, load, peak, active, per_consumer, lag, max(rate_for_lag, rate_for_length))
    backlog = believe(Backlog(topic.label, length or 0.0, rate_for_length, capacity))
    if backlog.shortfall is not None:
        finding = _peak_backlog_finding(consume, load, peak, active, per_consumer, lag=None, needed_rate=backlog.value)
        return with_shortfalls(finding, [backlog.shortfall])
    if lag is None:
        raise Unknown("max_lag")
    return None


def _uneven_consumers_finding(consume: Consume, active: int, pace: Pace, analyses: Analyses) -> Finding | None:
    """Return the warning that the group keeps up, but not the consumer with the most partitions; or None."""
    uneven = uneven_assignment(consume, active)
    group = None if uneven is None else usage_with_even_keys(consume, analyses.load)
    if uneven is None or group is None or not group.is_overloaded:
        return None
    rate = group.demand
    busiest = rate * group.busiest_share
    basis = " sustained" if exceeds(group.peak, rate) else ""
    if has_hot_key(consume):
        basis += " even without the hot key"
    name = consume.consumer.label
    return Finding(
        at=consume,
        field="instances",
        severity=WARNING,
        summary=f"one '{name}' consumer can't keep up",
        message=(
            f"One '{name}' consumer receives messages from '{given(consume.topic).label}' at "
            f"{show(busiest, '/s')}{basis}, but can process only {show(pace.rate, '/s')}. "
            f"{upper_first(uneven.reason)}"
        ),
        exposure=busiest / pace.rate,
        evidence=(Evidence("rate into the busiest", busiest, "/s"), Evidence("rate of one", pace.rate, "/s")),
        formula="arrival rate x partitions on the busiest consumer / total partitions",
        remedy=_advise_consumers(consume, rate / pace.rate, analyses) + ".",
        assumes=pace.assumes,
        delay=longest_wait(given(consume.topic), analyses.load, group.limit),
    )


def _slow_service_finding(consume: Consume, analyses: Analyses) -> Finding | None:
    """Return a warning if the consumers are fast enough, but their service has too few replicas. Otherwise None."""
    service = consume.consumer
    if consume is not service.consumes[0]:
        return None  # report each service once
    usage = replica_usage(service, analyses.load)
    if usage is None:
        return None
    needed = usage.demand
    served = usage.limit
    shortfall = believe(SharedService(service.label, needed, served)).shortfall
    if shortfall is None:
        return None
    return Finding(
        at=consume,
        field="instances",
        severity=WARNING,
        summary=f"'{service.label}' can't keep up with messages",
        message=(
            f"'{service.label}' must handle a {usage.kind_of_demand} load of {show(needed, '/s')}, "
            f"but {shortfall.reason}"
        ),
        exposure=needed / served,
        evidence=(Evidence("peak rate in", needed, "/s"), Evidence("rate out", served, "/s")),
        formula="processing rate = replicas x rate per replica",
        remedy=scale_to(service, int(at_least(needed / usage.each / NEAR).value)) + ".",
        affects=tuple(service.consumes),
    )


def _peak_backlog_finding(
    consume: Consume,
    load: Load,
    peak: float,
    active: int,
    per_consumer: float,
    lag: float | None,
    needed_rate: float,
) -> Finding:
    """Return the warning that a backlog grows at peak, since the consumers handle less than `needed_rate`."""
    effect = f"The backlog grows by {show(peak - active * per_consumer, '/s')}"
    delay = None
    if lag is not None:
        group = consumer_usage(consume, load)
        imbalance = 1.0 if group is None else group.imbalance
        whose = "the busiest consumer's lag" if imbalance > 1 else "lag"
        limit = active * per_consumer / imbalance
        # A peak of length T leaves (peak - capacity) T messages, which are (peak / capacity - 1) T late.
        time = lag * limit / (peak - limit)
        effect += f", and {whose} exceeds {show(lag, 's')} after {show(time, 's')} of peak load"
        delay = longest_wait(given(consume.topic), load, limit)
    finding = _growing_backlog_finding(consume, peak, active, per_consumer, WARNING, effect, needed_rate)
    return replace(finding, delay=delay)


def _growing_backlog_finding(
    consume: Consume,
    rate: float,
    active: int,
    per_consumer: float,
    severity: Severity,
    effect: str,
    needed_rate: float,
) -> Finding:
    """Return the finding that consumers fall behind. `needed_rate` is the lowest rate out that avoids it."""
    topic = given(consume.topic)
    needed = at_least(consumers_for(consume, needed_rate / per_consumer))
    instances = stated(consume.spec, "instances")
    parallel_limit = parallelism(consume)
    more_instances_help = instances is not None and (parallel_limit is None or needed.value <= parallel_limit.consumers)
    effect += _idle_consumers_note(consume, needed.value)
    rate_kind, when = ("mean", "on average") if severity == ERROR else ("peak", "at peak")
    clears: tuple[Clear, ...] = ()
    if len(sharing(consume)) == 1:
        needed_instances = needed.value if more_instances_help else None
        clears = tuple(_consumer_clears(consume, needed_rate, active, needed_instances, severity))
    harm = None
    if severity == ERROR:
        harm = 4  # the backlog never drains
    elif rate >= 2 * active * per_consumer:
        harm = 3  # most messages are late
    return Finding(
        at=consume,
        field="instances" if more_instances_help or instances is None else "per_instance",
        severity=severity,
        summary=f"'{consume.consumer.label}' can't keep up with '{topic.label}'",
        message=(
            f"{upper_first(when)}, '{consume.consumer.label}' receives messages from '{topic.label}' at "
            f"{show(rate, '/s')}, but can process only {show(active * per_consumer, '/s')} "
            f"({show(active, 'consumers')} x {show(per_consumer, '/s')}). {effect}"
        ),
        exposure=rate / (active * per_consumer),
        evidence=(
            Evidence(f"{rate_kind} rate in", rate, "/s"),
            Evidence("active consumers", active),
            Evidence("rate of one", per_consumer, "/s"),
            Evidence("rate out", active * per_consumer, "/s"),
        ),
        formula="processing rate = min(instances, partitions) x per_instance",
        clears=clears,
        related=(Related(topic, parallel_limit.words, parallel_limit.field),) if parallel_limit else (),
        harm=harm,
    )


def _idle_consumers_note(consume: Consume, needed: float) -> str:
    """Return the clause that says why more consumers would get no messages, or ""."""
    limit = parallelism(consume)
    if limit is None:
        return ""
    consumer_count = consumers(consume)
    running = consumer_count.value if isinstance(consumer_count, Known) else 0
    limit_description = None if limit.field == "partitions" else limit.words
    scale_out = MoreConsumers(needed, running, limit.consumers, limit_description)
    effective_scale_out = believe(scale_out)
    shortfall = effective_scale_out.shortfall
    return "" if shortfall is None else f". {upper_first(shortfall.reason)}"


def _slow_consumers_remedy(consume: Consume, active: int, per_consumer: float, analyses: Analyses) -> Remedy:
    """Return the advice to add consumers, or to make them faster."""
    topic = given(consume.topic)
    peak = analyses.load.at_least(topic)
    mean = analyses.load.mean_of_topic_at_least(topic)
    max_lag = allowed_lag(consume, analyses.objectives)
    if not isinstance(analyses.load.mean_of_topic(topic), Known) and not exceeds(mean, active * per_consumer):
        # Only the peak is known to be too high, so the consumers may still keep up on average.
        may_wait = (
            "If peaks are short and messages can wait, "
            "declare the average rate (`mean`) and the acceptable delay (`max_lag`)"
        )
        return either(_advise_consumers(consume, peak / per_consumer, analyses), may_wait if max_lag is None else "")

    # Size for the part of the peak that the queue can't absorb, and at least for the mean.
    if max_lag is None:
        peak_to_cover = min(peak, USUAL_PEAK * mean)
    else:
        peak_to_cover = rate_within_lag(topic, analyses.load, max_lag.seconds)
    rate = max(mean, peak_to_cover)

    needed_each = round_up(rate * busiest_share(consume, active) / NEAR, "/s")
    is_within_reach = 1 <= needed_each.value <= MOST_SPEEDUP * per_consumer
    can_speed_up = is_within_reach and len(sharing(consume)) == 1 and not _fills_a_bulkhead(consume, needed_each.value)
    speed_up = _advise_faster_consumer(consume, needed_each) if can_speed_up else ""
    return either(_advise_consumers(consume, rate / per_consumer, analyses), speed_up)


def _advise_faster_consumer(consume: Consume, rate: Threshold) -> Remedy:
    """Return the instruction to let one consumer handle this rate, or "" if no single field gives that."""
    work = work_at_once(consume)
    if work is None or not exceeds(rate.value, work.concurrency / work.time):
        return "Raise each consumer's throughput to " + edit("per_instance", rate.text) + " (`per_instance`)"

    # Concurrency caps the rate, so each message must take less time. Advise that only if `processing.mean` decides it.
    if consume.spec.per_instance is not None or may_batch(consume) or not stated(consume.spec, "processing.mean"):
        return ""
    if work.in_calls:
        return ""  # the time is spent in calls to other components
    time = round_down(work.concurrency / rate.value, "s")
    return "Speed up each consumer, then lower `processing.mean` to " + edit("processing.mean", time.text)


def _throttled_remedy(consume: Consume, peak: float) -> Remedy:
    service = consume.consumer
    field = "rate_limit" if stated(service.spec, "rate_limit.rate") is None else "rate_limit.rate"
    rate = round_up(peak / (limiters(service) or 1) / NEAR, "/s")
    return (
        f"If the dependencies of '{service.label}' can handle the load, raise its `{field}` to "
        + edit(field, rate.text, service)
        + "."
    )


def _advise_consumers(consume: Consume, busy: float, analyses: Analyses) -> Remedy:
    """Return the instruction to run enough consumers for a load that keeps `busy` of them at 100%, without a period."""
    advised = int(at_least(busy / NEAR).value)  # consumers that are always busy never work off a backlog
    advised = max(advised, math.ceil(consumers_for(consume, busy)))
    with_spare_zone = _with_spare_zone(consume, busy) if len(sharing(consume)) == 1 else 0

    # Partitions or message ordering may limit how many consumers can work in parallel.
    limit = parallelism(consume)
    if with_spare_zone > advised and (limit is None or with_spare_zone <= limit.consumers):
        return add_consumers(consume, with_spare_zone, analyses) + ", enough to keep up even with one zone down"
    advised = max(advised, with_spare_zone)
    if limit is not None and exceeds(limit.consumers, busy):
        # The limit leaves enough consumers for the load, if with less headroom.
        return add_consumers(consume, min(advised, limit.consumers), analyses)
    if limit is None or limit.field == "partitions":
        return add_consumers(consume, advised, analyses)
    if limit.field == "partition_key.cardinality":
        finer_key = "Partition messages by a high-cardinality field, such as an ID (`partition_key`)"
        return manual_step(f"{finer_key}. ", changes="partition_key", at=consume.topic) + run_consumers(
            consume, advised
        )
    return manual_step(f"Spread the messages over {advised} or more keys or queues, with a consumer for each")


def _with_spare_zone(consume: Consume, saturated_consumers: float) -> int:
    """Return the consumer count needed to keep up with the largest zone down, or 0 if there is only one zone.

    `saturated_consumers` is the load, as the number of consumers that it would keep fully busy.
    """
    largest_insufficient_count = max(saturated_consumers, math.ceil(consumers_for(consume, saturated_consumers)) - 1)
    return count_that_leaves(consume.consumer, largest_insufficient_count) or 0


def _consumer_clears(
    consume: Consume, needed_rate: float, active: int, needed_instances: float | None, severity: Severity
) -> Iterator[Clear]:
    """Yield the number of instances and the rate per instance that would each fix the finding."""
    if needed_instances is not None:
        yield Clear("instances", needed_instances, f"{needed_instances:.0f}", severity)
    per_instance = at_least(needed_rate * busiest_share(consume, active), "/s")
    work = work_at_once(consume)
    is_reachable = work is None or not exceeds(per_instance.value, work.concurrency / work.time)
    if is_reachable and not _fills_a_bulkhead(consume, per_instance.value):
        yield Clear("per_instance", per_instance.value, per_instance.text, severity)


def _fills_a_bulkhead(consume: Consume, messages: float) -> bool:
    return any(_fills_bulkhead(call, messages) for call in calls_of_message(consume))


def _fills_bulkhead(call: Call, messages: float) -> bool:
    """Return whether an instance that handles `messages` per second needs more calls at once than it may make."""
    if not call.follows_request:
        return False
    calls = messages * call.spec.share * call.spec.per_request
    return exceeds(calls * (time_in_bulkhead(call) or 0.0), limit_in_flight(call))
