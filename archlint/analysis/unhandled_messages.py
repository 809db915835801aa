"""Finds what happens to messages while their consumer is down or fails at them, and after how long.

A consumer that is down takes nothing: its messages wait until they are too old, or the topic is full. A consumer
whose store is down takes each message and fails at it, until its deliveries are used up. Rates are those of the peak.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.consumers import CatchUp, active_consumers, keeps_order, parallelism
from archlint.analysis.load.partitions.hot_keys import partitions_of
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.load.topics.lag import allowed_lag
from archlint.analysis.operations.buffers import (
    length_of,
    memory_for,
    rejects_when_full,
    rejects_without_memory,
    waits_in_memory,
)
from archlint.analysis.primitives.deliveries import deliveries_of, lease_of, usual, usual_deliveries
from archlint.analysis.primitives.messages import expiry_of, keeps_expired
from archlint.analysis.requests.units import flows_into
from archlint.analysis.technology import behaves, dead_letters_at, runs
from archlint.analysis.timing.library_defaults import job_retries, retry_schedule, worker_default
from archlint.analysis.timing.retries import time_of_deliveries
from archlint.analysis.usage.consumers import consumer_usage
from archlint.analysis.values import Known
from archlint.system.elements import NONE, Component, Consume, Topic
lazy from archlint.analysis.cascades.answers import FailureRates
lazy from archlint.analysis.cascades.paths import FailingPaths
lazy from archlint.analysis.duplicates.redelivery import acknowledges_late, delivery_of
lazy from archlint.analysis.operations.outage_timeline import Timeline
lazy from archlint.analysis.throttling import drain_of

type Fate = Literal["dead letters", "dropped", "refused", "dropped or refused", "given up"]
"""`refused`: the topic takes no new messages. `given up`: nothing declares whether there is a dead-letter queue."""

_NEGLIGIBLE = 1e-9


class Deadline(Struct, frozen=True):
    """The `fate` of messages `after` this many seconds of outage. `after` is None if a time or rate is not set.

    `amount` is the limit reached, in deliveries, messages, bytes or seconds of age.
    """

    after: float | None
    fate: Fate
    limit: Literal["deliveries", "age", "length", "size"]
    amount: float | None


class Unhandled(Struct, frozen=True):
    """Messages in a topic that a consumer isn't processing. `rate` is messages per second at peak.

    `deadlines` lists the earliest first, and is empty if no known limit ends the wait. `dead_letters` is the
    dead-letter topic, which retains messages for `dead_letters_kept` seconds. `waiting` is true if a backlog builds up.
    `catch_up` is the seconds needed to clear it per minute of outage. `keeps_up` is false if the consumer is no faster
    than the peak rate. `held_back_by` is the component that limits its speed. `max_lag` is the acceptable lag in
    seconds. `missing` is what to set if it is unknown how long messages can wait.
    """

    topic: str
    consumer: str
    rate: float | None
    waiting: bool
    deadlines: tuple[Deadline, ...]
    dead_letters: str | None
    dead_letters_kept: float | None
    catch_up: float | None
    keeps_up: bool | None
    held_back_by: str | None = None
    max_lag: float | None = None
    missing: str | None = None
    has_no_instances: bool = False


def unhandled_in(analyses: Analyses, course: Timeline) -> list[Unhandled]:
    """Return the messages that an outage leaves unhandled, those with the earliest deadline first.

    A consumer that recovers automatically counts only if a deadline comes before that.
    """
    automatic = (event for moment in course.moments if moment.by == "automatic" for event in moment.events)
    recovery_time = max((event.seconds or 0.0 for event in automatic), default=0.0)
    before_recovery = unhandled_by_consume(analyses, course.moments[0].end.answers) if recovery_time else {}
    recovered_too_late = {
        consume: _until(messages, recovery_time)
        for consume, messages in before_recovery.items()
        if _seconds_until_first_deadline(messages) < recovery_time
    }
    never_recovered = unhandled_by_consume(analyses, course.lasting.answers)
    return sorted((recovered_too_late | never_recovered).values(), key=_urgency)


def _until(messages: Unhandled, seconds: float) -> Unhandled:
    """Return the messages without the limits that an outage of this length doesn't reach."""
    deadlines = tuple(deadline for deadline in messages.deadlines if seconds_until(deadline) < seconds)
    max_lag = messages.max_lag if (messages.max_lag or 0.0) < seconds else None
    return replace(messages, deadlines=deadlines, max_lag=max_lag)


def unhandled_by_consume(analyses: Analyses, answers: FailureRates) -> dict[Consume, Unhandled]:
    by_consume = {}
    for component in answers.touched:
        for consume in getattr(component, "consumes", ()):
            if messages := unhandled_after(analyses, answers, consume):
                by_consume[consume] = messages
    return by_consume


def unhandled_after(analyses: Analyses, answers: FailureRates, consume: Consume) -> Unhandled | None:
    """Return what a loss does to the messages of one consumer; None if it handles them, or its topic is down too."""
    topic = consume.topic
    share = answers.failing_messages(consume)
    if topic is None or share <= _NEGLIGIBLE or answers.failing(topic) >= 1:
        return None
    is_running = _is_running(consume.consumer, answers)
    messages = unhandled(analyses, consume, topic, share, is_running=is_running)
    # In an ordered partition, a few failing messages block the rest, so all of them count as unhandled.
    if share < 1 and messages.waiting and _blocks_partitions(consume, topic, answers):
        return unhandled(analyses, consume, topic, is_running=is_running)
    return messages


def _blocks_partitions(consume: Consume, topic: Topic, answers: FailureRates) -> bool:
    """Return whether some messages fail on every attempt, and so hold up all those behind them."""
    if not partitions_of(topic) or not keeps_order(topic, consume.consumer):
        return False
    paths = FailingPaths(answers)
    for flow in (None, *flows_into(consume)):  # None stands for messages of no particular flow
        failure_path = paths.below(answers.message_root(consume, flow))
        root_cause = failure_path[-1]
        if answers.is_down(root_cause) or answers.has_no_leader(root_cause):
            return True
    return False


def unhandled(
    analyses: Analyses, consume: Consume, topic: Topic, share: float = 1.0, *, is_running: bool = False
) -> Unhandled:
    """Return what happens to the `share` of messages that a consumer doesn't process.

    If it `is_running`, it receives them and fails, which uses up their deliveries. Otherwise they wait in the topic.
    """
    peak = analyses.load.of_topic(topic)
    rate = peak.value * share if isinstance(peak, Known) and peak.value else None

    # A broker that forwards without queueing uses up deliveries even while the consumer is down.
    uses_deliveries = is_running or behaves(topic, "passes-on")
    delivery_deadline = end_of_deliveries(analyses, consume, topic) if uses_deliveries else None
    has_backlog = delivery_deadline is None or _blocks_the_others(consume, topic, delivery_deadline, rate)
    queue_deadline = min(_limits_of_waiting(analyses, consume, topic, share, rate), key=seconds_until, default=None)
    # A message may be too old before its deliveries are used up.
    if not has_backlog and _expires_first(queue_deadline, delivery_deadline):
        delivery_deadline = None
        has_backlog = True
    deadlines = [] if delivery_deadline is None else [delivery_deadline]
    if has_backlog and queue_deadline is not None:
        deadlines.append(queue_deadline)
    deadlines.sort(key=seconds_until)

    dead_letters = _dead_letters_of(consume, topic)
    group = consumer_usage(consume, analyses.load)
    lag = allowed_lag(consume, analyses.objectives)
    # Catching up is only estimated for a complete stop, and if the throughput of the consumers is reliably known.
    keeps_up = catch_up = limited_by = None
    if has_backlog and rate and share >= 1 and group is not None and group.basis.proves_room:
        drain = drain_of(consume, analyses, at_peak=True)
        keeps_up = drain.keeps_up
        limited_by = None if drain.limited_by is consume.consumer else drain.limited_by
        # The time to clear the backlog from one minute of outage.
        catch_up = CatchUp(rate, drain.rate, 60.0).time if keeps_up else None
    return Unhandled(
        topic=topic.label,
        consumer=consume.consumer.label,
        rate=rate,
        waiting=has_backlog,
        deadlines=tuple(deadlines),
        dead_letters=None if dead_letters is None else dead_letters.label,
        dead_letters_kept=None if dead_letters is None else _time_kept(analyses, dead_letters, rate),
        catch_up=catch_up,
        keeps_up=keeps_up,
        held_back_by=None if limited_by is None else limited_by.label,
        max_lag=lag.seconds if lag and has_backlog else None,
        missing=_missing_for_deadline(topic, queue_deadline, rate) if has_backlog else None,
        has_no_instances=group is not None and not group.serving,
    )


def _expires_first(queue_deadline: Deadline | None, delivery_deadline: Deadline | None) -> bool:
    """Return whether a message reaches a limit of its queue before it runs out of deliveries."""
    if queue_deadline is None or delivery_deadline is None:
        return False
    return seconds_until(queue_deadline) < (delivery_deadline.after or 0)


def _missing_for_deadline(topic: Topic, end_of_wait: Deadline | None, rate: float | None) -> str | None:
    """Describe the fields needed to compute how long messages can wait, or return None if that is known."""
    if end_of_wait is None:
        return f"`memory` on '{topic.broker.label}'" if waits_in_memory(topic) else "its `retention` or `max_length`"
    if end_of_wait.after is not None:
        return None
    # The time until the queue is full depends on the inflow. If its rate is known, the message size is what's missing.
    field = "size" if rate else "rate"
    return f"`{field}` on each of its publishers"


def _time_kept(analyses: Analyses, dead_letters: Topic, rate: float | None) -> float | None:
    """Return the seconds until the first dead letters are too old or their queue is full; None without a limit."""
    expiry = expiry_of(dead_letters, analyses.measures)
    length = length_of(dead_letters)
    times = [] if expiry is None else [float(expiry.value)]
    if length is not None and rate:
        times.append(length / rate)
    return min(times, default=None)


def seconds_until(deadline: Deadline) -> float:
    """Return the seconds until a deadline.

    If that is unknown, assume that deliveries run out immediately, and that a queue never fills.
    """
    if deadline.after is None:
        return 0.0 if deadline.limit == "deliveries" else math.inf
    return deadline.after


def survived_outage(consume: Consume, deadline: Deadline) -> float:
    """Return the seconds of the longest outage that a message survives. For deliveries, that is until the last one."""
    seconds = seconds_until(deadline)
    if deadline.limit != "deliveries" or not deadline.amount:
        return seconds
    # The deadline's `amount` is the number of deliveries, and `after` is their total duration.
    delays = (deadline.amount - 1) * (consume.spec.retry_delay or 0.0)
    attempt_duration = (seconds - delays) / deadline.amount
    return seconds - attempt_duration


def _seconds_until_first_deadline(messages: Unhandled) -> float:
    return min(map(seconds_until, messages.deadlines), default=math.inf)


def _urgency(messages: Unhandled) -> tuple[float, str, str]:
    return _seconds_until_first_deadline(messages), messages.topic, messages.consumer


def _is_running(consumer: Component, answers: FailureRates) -> bool:
    """Return whether neither the consumer nor what it runs on is down, so that it still takes messages."""
    if answers.is_down(consumer):
        return False
    for edge in consumer.outgoing:
        if edge.kind == "runs_on" and edge.targets:
            has_working_host = answers.none_of(edge.targets) < 1
            if not has_working_host:
                return False
    return True


def _dead_letters_of(consume: Consume, topic: Topic) -> Topic | None:
    return consume.dead_letter or topic.system.topics.get(str(topic.spec.dead_letter))


def end_of_deliveries(analyses: Analyses, consume: Consume, topic: Topic) -> Deadline | None:
    """Return when a message that always fails runs out of deliveries, or None if it is retried until it expires."""
    fate = _fate_when_given_up(consume, topic)
    max_deliveries = deliveries_of(consume)
    if max_deliveries is None and _is_taken_once(analyses, consume, topic):
        return Deadline(0.0, "dead letters" if fate == "dead letters" else "dropped", "deliveries", 1)
    # Without a `retry_delay`, a job library that retries by default waits as long as its backoff says.
    has_library_backoff = consume.spec.retry_delay is None and job_retries(consume.consumer) is not None
    schedule = retry_schedule(consume.consumer, consume, max_deliveries) if has_library_backoff else None
    if schedule is not None and 0 < schedule.seconds < math.inf:
        return Deadline(schedule.seconds, fate, "deliveries", schedule.most_deliveries)
    max_deliveries = max_deliveries or usual_deliveries(consume, analyses.measures)
    if max_deliveries == math.inf:
        return None
    if max_deliveries is None:
        # A dead-letter queue implies some limit, and so does a broker that forwards without queueing.
        has_an_end = fate == "dead letters" or behaves(topic, "passes-on")
        return Deadline(None, fate, "deliveries", None) if has_an_end else None
    seconds = _time_of_all_deliveries(analyses, consume, topic, max_deliveries)
    return Deadline(seconds, fate, "deliveries", max_deliveries)


def time_until_redelivery(analyses: Analyses, consume: Consume, topic: Topic) -> float | None:
    """Return the seconds from a failed first delivery to the second, or None if that is unknown or there is none."""
    seconds = _time_of_all_deliveries(analyses, consume, topic, max_deliveries=2)
    if seconds is None or deliveries_of(consume) == 1:
        return None
    return survived_outage(consume, Deadline(seconds, "dropped", "deliveries", 2))


def _time_of_all_deliveries(analyses: Analyses, consume: Consume, topic: Topic, max_deliveries: float) -> float | None:
    """Return the seconds that this many failed deliveries take, or None if the time between them is unknown."""
    lease = lease_of(consume) or usual(consume, "lease", analyses.measures)
    if worker_default(consume.consumer, "commit") is not None or behaves(topic, "delivers-again-at-once"):
        lease = None  # the failure is reported, and the library or the broker sends the message again
    # Without a lease, the consumer reports the failure, and only a declared delay lies between the deliveries.
    is_timed = lease is not None or consume.spec.retry_delay is not None or max_deliveries == 1
    return time_of_deliveries(consume, int(max_deliveries), lease or 0.0) if is_timed else None


def _is_taken_once(analyses: Analyses, consume: Consume, topic: Topic) -> bool:
    """Return whether a message is acknowledged before it is processed, and no job library retries it."""
    if worker_default(consume.consumer, "max_deliveries") is not None:
        return False
    acknowledges_after_work = acknowledges_late(consume)
    if acknowledges_after_work is not None:
        return not acknowledges_after_work
    commit_default = worker_default(consume.consumer, "commit")
    if delivery_of(topic, analyses) == "at-most-once":
        return True
    # The job library's default for `commit` applies unless a setting overrides it.
    return commit_default is not None and commit_default.setting is None


def _fate_when_given_up(consume: Consume, topic: Topic) -> Fate:
    """Return what happens to a message after its last delivery fails.

    It is "dropped" with `dead_letter: none`, or by a broker that forwards without queueing. "given up" means that it is
    known neither to be dropped nor to reach a dead-letter queue.
    """
    declared_targets = {consume.spec.dead_letter, topic.spec.dead_letter} - {None}
    broker_policy = dead_letters_at(topic)
    broker_target = None if broker_policy is None else broker_policy.to
    # SQS only limits deliveries when it has a dead-letter queue, so a limit implies one.
    is_implied = runs(topic, "sqs") and not declared_targets and deliveries_of(consume)
    if declared_targets - {NONE} or broker_target == "built-in" or is_implied:
        return "dead letters"
    if broker_target == "history":
        return "given up"
    return "dropped" if declared_targets or behaves(topic, "passes-on") else "given up"


def _blocks_the_others(consume: Consume, topic: Topic, given_up: Deadline, rate: float | None) -> bool:
    """Return whether failing messages hold up their partitions for so long that the others pile up."""
    if given_up.after == 0 or not keeps_order(topic, consume.consumer):
        return False
    sequences = _parallel_sequences(consume)
    if given_up.after is None or rate is None or sequences is None:
        return True
    # Little's law: more messages are being retried at once than can be processed in parallel.
    return rate * given_up.after > sequences


def _parallel_sequences(consume: Consume) -> float | None:
    """Return how many ordered sequences of messages the consumers work on at once, or None if that is unknown."""
    if limit := parallelism(consume):
        return limit.consumers
    active = active_consumers(consume)
    return active.value if isinstance(active, Known) else None


def _limits_of_waiting(
    analyses: Analyses, consume: Consume, topic: Topic, share: float, rate: float | None
) -> Iterator[Deadline]:
    """Yield when waiting messages are too old, and when the topic is full."""
    removed: Fate = "dead letters" if keeps_expired(consume, topic, analyses.measures) else "dropped"
    expiry = expiry_of(topic, analyses.measures)
    if expiry is not None:
        yield Deadline(float(expiry.value), removed, "age", float(expiry.value))
    length = length_of(topic)
    if length is not None:
        yield Deadline(length / rate if rate else None, _fate_when_full(analyses, topic, removed), "length", length)
    elif isinstance(size := topic.spec.max_size, float | int):
        total = size * (topic.spec.partitions or 1)
        inflow = TopicInflow(analyses.load, topic).bytes
        if behaves(topic, "keeps-partitions"):  # a log keeps the handled messages too, and deletes its oldest
            yield Deadline(total / inflow if inflow else None, "dropped", "size", total)
        else:
            fate = _fate_when_full(analyses, topic, removed)
            yield Deadline(total / (inflow * share) if inflow else None, fate, "size", total)
    if memory := memory_for(topic):
        yield _end_of_memory(analyses, consume, topic, memory, share)


def _end_of_memory(analyses: Analyses, consume: Consume, topic: Topic, memory: float, share: float) -> Deadline:
    """Return when the consumer's backlog, across all its queues on the broker, fills the broker's memory."""
    queues = {other.topic for other in consume.consumer.consumes if other.topic and other.topic.broker is topic.broker}
    inflow = share * math.fsum(TopicInflow(analyses.load, queue).bytes for queue in queues)
    fate: Fate = "refused" if rejects_without_memory(topic, analyses.measures) else "dropped"
    return Deadline(memory / inflow if inflow else None, fate, "size", memory)


def _fate_when_full(analyses: Analyses, topic: Topic, removed: Fate) -> Fate:
    """Return what a full queue does. RabbitMQ removes its oldest messages, unless `overflow` rejects new ones."""
    if rejects_when_full(topic, analyses.measures):
        return "refused"
    return removed if runs(topic, "rabbitmq") else "dropped or refused"
