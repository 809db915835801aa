"""Checks for work that continues after its lease has ended, so that another worker starts the same work."""

from __future__ import annotations

import math
from collections.abc import Iterable
from typing import NamedTuple

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.harm import Harm, harm_of_message
from archlint.analysis.duplicates.redelivery import ACKS_LATE, acknowledges_late, runs_jobs
from archlint.analysis.duplicates.timers import shortfall_between_runs
from archlint.analysis.formulas.tail import quantiles_of, slowest_statistic
from archlint.analysis.formulas.thresholds import NEAR, TAIL_MARGIN, at_least, exceeds, round_down, round_up
from archlint.analysis.limits.measures.consumers import batch_of, declared_batch
from archlint.analysis.load.consumers import batch_of_size, may_batch, stated_batch
from archlint.analysis.load.instances import is_function
from archlint.analysis.load.rates.messages import may_be_for_batch
from archlint.analysis.replication.members import waits_forever_for_consumers
from archlint.analysis.requests.kinds import calls_of_message
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.settings.configuration import flag, named_setting, time
from archlint.analysis.technology import behaves, runs, technology_of
from archlint.analysis.timing.library_defaults import default_visibility_timeout
from archlint.analysis.timing.retry_policy import request_limit
from archlint.analysis.timing.slow_targets import longest_batch, usual_batch, wait_of_message
from archlint.analysis.timing.usual_times import Batch
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.findings.citations import cite_limit
from archlint.checks.fixes.settings import CLIENT_SCOPES, set_settings
from archlint.checks.primitives.intervals import show_every
from archlint.fix import Fix, as_fix
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Citation,
    Clear,
    Component,
    Consume,
    Evidence,
    Finding,
    Iterator,
    Job,
    Lock,
    NotApplicable,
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
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import AbsentOperand, Caller
from archlint.system.schedules import shortest_gap
lazy from archlint.analysis.limits.run_limits import run_limit
lazy from archlint.analysis.primitives.deliveries import lease_of
lazy from archlint.checks.primitives.lock_leases import is_renewed, lock_findings
lazy from archlint.checks.primitives.slow_batches import slow_batch_finding

BATCH, MESSAGE, EXECUTION = "batch_processing_time", "message_processing_time", "execution_time"
LEASE = "lease_time"
"""Measures that a broker or a platform of functions may limit."""

MARGIN = 6
"""The multiple of a function's timeout that AWS advises as the visibility timeout of its queue."""

_SLOWER_SHARES = {"p999": "0.1%", "p99": "1%", "p95": "5%", "p90": "10%", "p50": "half"}
_VISIBILITY = ("visibility_timeout", "broker_transport_options.visibility_timeout")
_REDELIVERED = "messages are redelivered while they are still being processed"
_DEFAULT_LEASE = "the broker's default lease"


class _Lease(NamedTuple):
    """The time after which a broker redelivers a message, or a batch if `of_batch`, to another consumer.

    `settable` says whether the consumer's `lease` field controls it. Otherwise, `key` is the technology's setting, if
    any, and `key_unit` is the unit of a bare number in that setting.
    """

    time: float
    of_batch: bool = True
    settable: bool = True
    by_default: bool = False
    effect: str = _REDELIVERED
    limit: str = ""
    key: str | None = None
    key_unit: str | None = None
    stated_as: str = ""
    """The field that sets it today, such as `settings.visibility_timeout_seconds`."""
    source: Citation | None = None
    is_set_by_client: bool = False


class _AdvisedLease(NamedTuple):
    """A lease that is long enough, and the words that explain it, to append to the instruction."""

    seconds: float
    reason: str = ""


class _ProcessingTime(NamedTuple):
    """How long a consumer may hold messages. `certain` is False for a longest time that may never be reached.

    `words` is a phrase for the message, with `{}` in place of the time.
    `per_message` is the mean time of one message, where the work is a batch.
    `statistic` is the mean or percentile that the time is, such as "p99"; it is "" for a longest time.
    """

    time: float
    words: str
    certain: bool
    terms: tuple[Evidence, ...] = ()
    formula: str = ""
    per_message: float = 0.0
    statistic: str = ""
    assumes: tuple[str, ...] = ()


@check(
    "PRM074",
    "work-outlives-its-lease",
    severity=ERROR,
    core=True,
    applies=lambda claim: not isinstance(claim, Service) or _is_late_worker_on_redis(claim),
    subsumes=("LIM001", "LIM002", "LIM003"),
    mentions=("consumes", "jobs", "locks", "settings"),
    harm=4,
    when=3,
    asks="every",
    purpose="To avoid redelivery during processing",
    rises=(
        Rise(3, INFO, WARNING),
        Rise(7, WARNING, ERROR),
    ),
)
def work_outlives_its_lease(claim: Consume | Job | Lock | Service, analyses: Analyses) -> Iterator[Finding]:
    """Processing outlasts its lease or visibility timeout, so the work starts a second time.

    What it finds: a consumer that needs longer than its `lease`. The lease is a queue's visibility timeout, Kafka's
    maximum poll interval or an acknowledgement timeout. If `lease` is not set, the broker's default is used.

    - Error: a single message takes longer than the lease, at the highest percentile in `processing`. This drops to a
      warning if the consumer deduplicates (`dedupe`).
    - Warning: the lease is shorter than a full batch (`processing.mean` x `batch`), the latency of the consumer's
      calls, or the function or worker `timeout`. On RabbitMQ and NATS JetStream, `batch` is the prefetch count.
      One call counts at its target's highest percentile and the others at their mean, each up to its timeout. A
      service without a p99 counts with its own calls. A declared `processing.p99` replaces this estimate.
    - Info: only the timeouts of the consumer's calls exceed the lease. They add up over retries, `per_request` and the
      messages of a batch, of which `capacity.concurrency` run at once. The function or worker `timeout` caps the sum. A
      default batch size isn't compared with a default lease.
    - A Lambda function whose timeout equals the lease is also reported, because the lease starts before the function
      does. This is a warning if an SLO depends on the function, and info otherwise. It isn't reported if `processing`
      or `dedupe` is set.

    Jobs and locks are checked too:

    - A job is reported if `duration_max` exceeds its interval (`every` or `at`), unless `overlap: false`,
      `concurrencyPolicy` or a lock prevents overlapping runs.
    - A lock without `fencing` is reported if it is held longer than its `ttl`. The hold time is `hold` or the job's run
      time.

    Some clients behave differently:

    - Pub/Sub, Service Bus, etcd, ZooKeeper and Consul clients renew their leases, so they are safe. So does Azure
      Functions on a storage queue.
    - A Cloud Run consumer of Pub/Sub is assumed to get its messages by push, within the default deadline of 10s.
    - Celery has a lease only with `commit: after-work` (`acks_late`). If a worker only declares a call to its Redis,
      the worker's `timeout` (the task time limit) is compared with the lease.
    - Celery holds a delayed task (countdown, ETA or retry) until it starts. A `retry_delay` longer than the lease is a
      warning, or an error if `duplicates` are harmful.

    Why it matters: the first worker isn't told that its lease has expired, so two workers process the same message at
    once. The slower the system gets, the more work is duplicated. After a few deliveries, the message is dead-lettered
    even though it was processed.

    At 3 AM: a dependency is slow, and the queue grows even though all consumers are busy. Raise the visibility timeout
    first, because that helps immediately and needs no deploy.

    How to fix: set the lease to three times the p99 processing time, or fetch smaller batches. For Lambda, AWS
    recommends six times the function timeout. If processing time is unpredictable, renew the lease while the work runs.

    When it is wrong: the worker renews its lease. Set `lease` to the total time including renewals. On Pub/Sub, set
    `MaxExtension` instead, and on Service Bus, `MaxAutoLockRenewalDuration`. Without that setting, archlint uses
    `lease` for Pub/Sub and Service Bus consumers that are serverless, set `dedupe: none` or make calls that outlast
    it, unless it comes from a Pub/Sub pull subscription in the deployment files.

    Sources: AWS Lambda developer guide, "Using Lambda with Amazon SQS" (six times the timeout).
    Amazon Web Services, "AWS Lambda developer guide: Creating and configuring an Amazon SQS event source
    mapping", 2026, https://docs.aws.amazon.com/lambda/latest/dg/services-sqs-configure.html; M. Kleppmann, "How to do
    distributed locking", 2016, https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          mailer:
            consumes: [{from: work/letters, lease: 30s, processing: {mean: 12s, p99: 45s}, dedupe: none}]
        brokers:
          work: {technology: sqs, topics: {letters: {}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          mailer:
            consumes: [{from: work/letters, lease: 5m, processing: {mean: 12s, p99: 45s}, dedupe: {by: id, ttl: 14d}}]
        brokers:
          work: {technology: sqs, topics: {letters: {}}}
    """
    if isinstance(claim, Consume):
        yield from _consumer_findings(claim, analyses)
    elif isinstance(claim, Job):
        yield from _job_findings(claim)
    elif isinstance(claim, Service):
        yield from _worker_findings(claim)
    else:
        yield from lock_findings(claim)


def _consumer_findings(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """Yield findings if the work or delay of a consumer outlasts the lease of its messages, or leaves no margin."""
    topic = consume.topic
    if topic is not None and topic.spec.delivery == "at-most-once":
        raise NotApplicable
    if (delayed := _delayed_message_finding(consume, analyses)) is not None:
        yield delayed
    if runs(consume.consumer, "celery") and acknowledges_late(consume) is False:
        return  # the task is acknowledged when it starts, and no lease runs while it works

    lease = _lease(consume, topic, analyses)
    work = list(_work_times(consume, lease, analyses))
    if worst := _longest_work_beyond(lease, work):
        yield _redelivery_finding(consume, lease, worst, analyses)
        return

    # The work fits, but perhaps only because a client library is assumed to renew the lease.
    unrenewed = _lease_without_renewal(consume, lease, analyses)
    if unrenewed and (worst := _longest_work_beyond(unrenewed, work)):
        finding = _redelivery_finding(consume, unrenewed, worst, analyses)
        yield _assuming_no_renewal(finding, consume, lease)
        return

    # No known time exceeds the lease. What remains is work whose time is unbounded or undeclared.
    if not work and _time_limit_of_task(consume, analyses) == "none":
        yield _endless_task_finding(consume, lease)
        return
    if _has_no_margin(consume, lease, analyses):
        yield _no_margin_finding(consume, lease, WARNING if analyses.promises.concern(consume.consumer) else INFO)
        return
    if slow := _slow_calls_finding(consume, lease, analyses):
        yield slow
    elif unrenewed and (slow := _slow_calls_finding(consume, unrenewed._replace(of_batch=True), analyses)):
        yield _assuming_no_renewal(slow, consume, lease)
    if stated(consume.spec, "processing.mean") is None and _needs_mean_time(consume, lease, analyses):
        raise Unknown("processing.mean")


def _assuming_no_renewal(finding: Finding, consume: Consume, lease: _Lease) -> Finding:
    assumes = f"'{consume.consumer.label}' doesn't extend the lease. If it does, set `{lease.key}`"
    return replace(finding, assumes=assumes, traits=())


def _slow_calls_finding(consume: Consume, lease: _Lease, analyses: Analyses) -> Finding | None:
    """Return a finding if the timeouts of a consumer's calls allow a message or batch to outlast its lease."""
    if consume.spec.commit == "before-work":
        return None
    batch = _batch_in_lease(consume, lease, analyses)
    slow = longest_batch(consume, batch, analyses.retries)
    seconds = slow.seconds and min(slow.seconds, _longest_run(consume, batch, analyses))
    if not exceeds(seconds, lease.time):
        return None
    longer_lease: Remedy = ""
    if math.isfinite(seconds):
        advised = _advised_lease(_ProcessingTime(seconds, "", certain=False), _longest_lease(consume, analyses))
        if lease.settable and advised is not None:
            longer_lease = _set_lease(consume, advised.seconds)
    finding = slow_batch_finding(consume, batch, replace(slow, seconds=seconds), lease.time, longer_lease, analyses)
    return replace(
        finding,
        message=f"{finding.message}, but {_expiry_text(lease)}",
        source=lease.source,
        assumes=_DEFAULT_LEASE if lease.by_default else "",
        traits=default_trait_if(lease.by_default),
    )


def _batch_in_lease(consume: Consume, lease: _Lease, analyses: Analyses) -> Batch:
    """Return the messages that share a lease. A default batch size counts only against a declared lease."""
    size = _batch_size(consume, analyses) if lease.of_batch else 1
    if lease.by_default and not _declares_batch(consume, analyses):
        size = 1
    return batch_of_size(consume, size or 1)


def _declares_batch(consume: Consume, analyses: Analyses) -> bool:
    subject = None if consume.topic is None else analyses.measures.subject(consume.topic)
    return (stated_batch(consume) if subject is None else declared_batch(subject, consume)) is not None


def _longest_run(consume: Consume, batch: Batch, analyses: Analyses) -> float:
    """Return the seconds after which the consumer's own time limit ends a batch, or infinity."""
    consumer = consume.consumer
    if is_function(consumer):  # one invocation handles the whole batch
        limit = run_limit(consumer, analyses.measures)
        return request_limit(consumer) if limit is None else limit.seconds
    # A worker's `timeout` limits each message, but that of a server only its requests.
    return batch.rounds * request_limit(consumer) if _only_consumes(consume, analyses) else math.inf


def _needs_mean_time(consume: Consume, lease: _Lease, analyses: Analyses) -> bool:
    """Return whether the lease can't be checked without the mean processing time."""
    if not _declares_tail(consume):
        return True
    # A tail latency is enough for single messages, but the time of a batch needs the mean.
    return lease.of_batch and _batch_size(consume, analyses) != 1


def _declares_tail(consume: Consume) -> bool:
    """Return whether the consumer declares a processing time at the 99th percentile or above."""
    p99_upper_bound = quantiles_of(consume, "processing").stated_most(0.99)
    return math.isfinite(p99_upper_bound)


def _lease_without_renewal(consume: Consume, lease: _Lease, analyses: Analyses) -> _Lease | None:
    """Return the lease as it would be if the client didn't renew it, or None if that case needs no check.

    It needs one if renewal is only assumed from a library default, and a field or setting declares the lease. The
    consumer must also have no deduplication, or make calls that alone outlast the lease.
    """
    if _is_renewed_by_client(consume):
        return None  # renewal is known, not assumed
    relies_on_default = lease.by_default and lease.key is not None and lease.key == _renewal_key(consume, analyses)
    if not relies_on_default:
        return None
    declared = lease_of(consume)
    if not declared:
        return None
    unrenewed = _Lease(declared, of_batch=False)
    has_slow_calls = _longest_work_beyond(unrenewed, _times_waiting_for_calls(consume, analyses)) is not None
    return unrenewed if has_slow_calls or consume.spec.dedupe == "none" else None


def _is_renewed_by_client(consume: Consume) -> bool:
    """Return whether `lease` was imported from a pull subscription, whose client libraries extend it."""
    layers = consume.system.document.layers
    return layers is not None and consume.path in layers.renewed_leases


def _longest_work_beyond(lease: _Lease, work: Iterable[_ProcessingTime]) -> _ProcessingTime | None:
    """Return the longest work that outlasts the lease, preferring certain work. None if all of it fits."""
    too_long = (candidate for candidate in work if exceeds(candidate.time, lease.time))
    return max(too_long, key=lambda candidate: (candidate.certain, candidate.time), default=None)


def advise_lease_for_late_commit(consume: Consume, analyses: Analyses) -> Remedy:
    """Return the sentences that keep long work within its lease once it is committed afterwards; "" if it fits."""
    if consume.topic is None:
        return ""
    try:
        lease = _lease_while_held(consume, consume.topic, analyses)
    except AbsentOperand:
        raise
    except NotApplicable, Unknown:
        return ""
    worst = _longest_work_beyond(lease, _work_times(consume, lease, analyses))
    if worst is None:
        return ""
    risk = f" With late commits, anything that takes longer than {show(lease.time, 's')} would run twice. "
    remedy = as_fix(_remedy(consume, lease, worst, analyses))
    first_alternative = Fix(remedy.alternatives[:1])
    return risk + first_alternative


def _expiry_text(lease: _Lease) -> str:
    """Return when the lease expires and what happens then, starting in lower case."""
    default = " by default" if lease.by_default else ""
    return f"the message lease expires after {show(lease.time, 's')}{default}. As a result, {lease.effect}"


def _endless_task_finding(consume: Consume, lease: _Lease) -> Finding:
    worker = consume.consumer
    return Finding(
        at=worker,
        field="timeout",
        severity=WARNING,
        summary=f"'{worker.label}' tasks may outlast their lease",
        message=f"'{worker.label}' has no time limit for messages from '{consume.name}', but {_expiry_text(lease)}",
        remedy=_remedy_of_worker("none", lease.time),
        assumes=_DEFAULT_LEASE if lease.by_default else "",
        traits=default_trait_if(lease.by_default),
        key=consume.name,
        mistake=True,
    )


def _delayed_message_finding(consume: Consume, analyses: Analyses) -> Finding | None:
    """Return a finding if a worker holds a delayed message for longer than its lease."""
    # A worker that holds a message until its delay ends also holds its lease, whenever it acknowledges.
    delay = consume.spec.retry_delay
    topic = consume.topic
    if not delay or topic is None or not behaves(consume.consumer, "holds-delayed-messages"):
        return None
    lease = _lease_while_held(consume, topic, analyses)
    if not exceeds(delay, lease.time):
        return None
    consumer = consume.consumer.label
    delay_text = show(delay, "s")
    lease_text = show(lease.time, "s")
    is_harmful = harm_of_message(consume) is Harm.HARMFUL and consume.spec.dedupe in (None, "none")
    return Finding(
        at=consume,
        field="lease",
        severity=ERROR if is_harmful else WARNING,
        message=(
            f"'{consumer}' holds a delayed message from '{consume.name}' for up to {delay_text}, "
            f"but the message lease expires after {lease_text}{' by default' if lease.by_default else ''}. "
            "Each expiry redelivers the message, and every duplicate is processed"
        ),
        summary=f"{delay_text} delay in '{consumer}' outlasts its {lease_text} lease",
        mistake=True,
        exposure=delay / lease.time if lease.time else None,
        evidence=(Evidence("longest delay", delay, "s"), Evidence("lease", lease.time, "s")),
        formula="retry_delay <= lease",
        remedy=either(_set_lease(consume, delay / NEAR), "Schedule long delays in a database instead"),
        assumes=_DEFAULT_LEASE if lease.by_default else "",
        traits=default_trait_if(lease.by_default),
        key="delay",
    )


def _lease_while_held(consume: Consume, topic: Topic, analyses: Analyses) -> _Lease:
    """Return the lease of an unacknowledged message, even if Celery would normally acknowledge it early."""
    emulated = _celery_visibility(consume.consumer, topic) if consume.spec.lease is None else None
    return emulated or _lease(consume, topic, analyses)


def _lease(consume: Consume, topic: Topic | None, analyses: Analyses) -> _Lease:
    """Return the shortest lease that applies to the consumer's messages.

    Raises NotApplicable for a broker that never redelivers, and Unknown if its technology isn't set.
    """
    has_technology = topic is not None and technology_of(topic) is not None
    leases = [] if topic is None or not has_technology else list(_documented_leases(consume, topic, analyses))
    stated_lease = stated(consume.spec, "lease")
    if leases:
        return min(leases, key=lambda lease: lease.time)
    if stated_lease is not None:
        return _Lease(float(stated_lease))
    default = None if topic is None else _celery_lease(consume, topic) or _lease_of_push(consume, topic, analyses)
    if default is None:
        raise NotApplicable if has_technology else Unknown("lease")
    return default


def _lease_of_push(consume: Consume, topic: Topic, analyses: Analyses) -> _Lease | None:
    """Return the broker's default lease for a serverless consumer, which has no client that renews it; or None."""
    subject = analyses.measures.subject(topic)
    default = None if subject is None else subject.defaults.get("lease")
    is_serverless = any(True for _ in analyses.measures.limits_on(consume.consumer, EXECUTION))
    if not isinstance(default, float | int) or not is_serverless or behaves(consume.consumer, "renews-leases"):
        return None
    if seconds := lease_of(consume):
        return _Lease(seconds)
    # A platform creates a function's subscription, and deployment files may define one with its own deadline.
    if is_function(consume.consumer) or topic.is_imported:
        raise Unknown("lease")
    return _Lease(default, by_default=True)


def _celery_lease(consume: Consume, topic: Topic) -> _Lease | None:
    """Return Celery's own visibility timeout on Redis, or None unless tasks are acknowledged late."""
    is_late = acknowledges_late(consume) or topic.spec.delivery == "at-least-once"
    return _celery_visibility(consume.consumer, topic) if is_late else None


def _celery_visibility(worker: Component, topic: Topic) -> _Lease | None:
    """Return the visibility timeout of a Celery worker on Redis (default: an hour); None for other technologies."""
    if not (runs(worker, "celery") and runs(topic, "redis", "valkey")):
        return None
    setting = (
        named_setting(worker, *_VISIBILITY)
        or named_setting(topic, *_VISIBILITY)
        or named_setting(topic.broker, *_VISIBILITY)
    )
    seconds = default_visibility_timeout() if setting is None else time(setting.value)
    return None if seconds is None else _Lease(seconds, of_batch=False, by_default=setting is None)


def _is_late_worker_on_redis(worker: Service) -> bool:
    """Return whether a Celery worker acknowledges late, and its only broker is a Redis listed as a cache or store."""
    for consume in _consumes_without_job_queues(worker):
        topic = consume.topic
        if topic and (runs(topic, "redis", "valkey", "celery") or topic.broker.outgoing):
            return False  # its task queue is declared, so the `consumes` entry is checked instead
    if not worker.spec.settings:
        return False
    acks_late = named_setting(worker, *ACKS_LATE)
    if not acks_late or not flag(acks_late.value):
        return False
    dependencies = [target for edge in worker.outgoing for target in edge.targets]
    uses_redis = any(runs(dependency, "redis", "valkey") for dependency in dependencies)
    return uses_redis and not any(runs(dependency, "rabbitmq", "sqs") for dependency in dependencies)


def _worker_findings(worker: Service) -> Iterator[Finding]:
    """Yield a finding if a task of a Celery worker may run for longer than the visibility timeout."""
    setting = named_setting(worker, *_VISIBILITY)
    longest = worker.spec.timeout
    lease = default_visibility_timeout() if setting is None else time(setting.value)
    if lease is None or longest is None:
        raise Unknown("timeout" if longest is None else "settings.visibility_timeout")
    # The only string value is "none", which means no time limit.
    if isinstance(longest, str) or exceeds(longest, lease):
        time_limit = "forever" if isinstance(longest, str) else f"for {show(longest, 's')}"
        yield Finding(
            at=worker,
            field="timeout",
            severity=WARNING,
            summary=f"'{worker.name}' tasks may outlast their lease",
            message=(
                f"A task in '{worker.name}' may run {time_limit}, "
                f"but Celery redelivers it to a second worker after the {show(lease, 's')} visibility timeout"
            ),
            exposure=None if isinstance(longest, str) or not lease else longest / lease,
            formula="timeout <= visibility_timeout",
            remedy=_remedy_of_worker(longest, lease),
            assumes="" if setting else "Celery's default visibility timeout",
            traits=default_trait_if(not setting),
            mistake=True,
        )


def _remedy_of_worker(time_limit: float | str, lease: float) -> Remedy:
    """Return the advice to limit the time of a task if it has no limit, or else to raise the visibility timeout."""
    if isinstance(time_limit, str):
        timeout = edit("timeout", round_down(lease * NEAR, "s").text)
        return "Set `timeout` (the task time limit) to " + timeout + ". Healthy tasks must finish within that time."
    seconds = math.ceil(round_up(time_limit / NEAR, "s").value)
    return (
        "Set `visibility_timeout` to "
        + edit("settings.visibility_timeout", seconds)
        + " seconds in `broker_transport_options`."
    )


def _documented_leases(consume: Consume, topic: Topic, analyses: Analyses) -> Iterator[_Lease]:
    """Yield the leases that the topic's technology has, as the manifest sets them or by default."""
    if waits_forever_for_consumers(topic):
        return
    subject = analyses.measures.subject(topic)
    manifest_field_by_setting = subject.fields if subject is not None else {}
    runs_as_function = any(True for _ in analyses.measures.limits_on(consume.consumer, EXECUTION))

    for measure in (BATCH, MESSAGE):
        for bound in analyses.measures.limits_on(topic, measure, consume.owner, consume):
            limit = bound.limit
            declared_field = bound.said  # empty if the technology's own value applies
            maps_to_lease_field = manifest_field_by_setting.get(limit.key or "") == "lease"

            is_declared_renewal = bool(declared_field) and limit.key == _renewal_key(consume, analyses)
            # 0 or -1 can switch the renewal off.
            extends_lease = is_declared_renewal and (consume.spec.lease or 0) < bound.amount < math.inf
            if runs_as_function and not (maps_to_lease_field or extends_lease or _is_renewed_by_client(consume)):
                continue  # the platform polls for the function, and holds the message while it runs
            if not declared_field and behaves(consume.consumer, "renews-leases"):
                continue

            yield _Lease(
                bound.amount,
                of_batch=measure == BATCH or (may_batch(consume) and behaves(topic, "leases-from-delivery")),
                settable=declared_field == "lease" or (maps_to_lease_field and not declared_field),
                by_default=not declared_field and limit.kind == "default",
                effect=_REDELIVERED if maps_to_lease_field else limit.breaks,
                limit=limit.name,
                key=limit.key,
                key_unit=limit.key_unit,
                stated_as=declared_field,
                is_set_by_client=limit.scope in CLIENT_SCOPES,
                source=cite_limit(limit, is_verified=bound.is_verified),
            )


def _work_times(consume: Consume, lease: _Lease, analyses: Analyses) -> Iterator[_ProcessingTime]:
    """Yield estimates of how long the consumer may hold messages: for one message, a batch, or until its timeout."""
    times = consume.spec.processing
    mean = stated(consume.spec, "processing.mean")
    # If messages are a service's only work, its latency is their processing time.
    if consume.spec.processing is None and _only_consumes(consume, analyses):
        times = stated(consume.consumer.spec, "latency")
        mean = stated(consume.consumer.spec, "capacity.service_time") or stated(consume.consumer.spec, "latency.mean")

    one_message = _time_of_one_message(consume, mean, slowest_statistic(times))
    if one_message is not None:
        yield one_message
    # A declared p99 includes the slow calls, but a mean doesn't show them.
    if stated(times, "p99") is None and stated(times, "p999") is None:
        yield from _times_waiting_for_calls(consume, analyses)

    if lease.of_batch:
        yield from _times_of_batch(consume, mean, stated(times, "p50"), lease, analyses)

    until_timeout = _time_until_timeout(consume, lease, analyses, has_declared_time=one_message is not None)
    if until_timeout is not None:
        yield until_timeout


def _time_of_one_message(
    consume: Consume, mean: float | None, slowest: tuple[str, float] | None
) -> _ProcessingTime | None:
    """Return the longer of the mean and the `slowest` declared statistic, such as ("p99", 2.0). None without either."""
    statistic, tail_time = slowest or ("mean", None)
    longest = max((float(time) for time in (mean, tail_time) if time is not None), default=None)
    if longest is None:
        return None
    share = _SLOWER_SHARES.get(statistic)
    template = "takes {} to process a message" if share is None else f"takes {{}} on the slowest {share} of messages"
    return _ProcessingTime(
        longest,
        template,
        # A service's latency may describe the messages of another topic.
        certain=consume.spec.processing is not None or _is_only_source(consume),
        terms=(Evidence("time of one message", longest, "s"),),
        statistic=statistic if longest == tail_time else "mean",
    )


def _times_waiting_for_calls(consume: Consume, analyses: Analyses) -> Iterator[_ProcessingTime]:
    """Yield the mean wait of a message for its calls, and its wait if one of them is slow."""
    wait = wait_of_message(consume)
    if wait.slowest is None:
        return
    time_limit = _longest_run(consume, Batch(size=1), analyses)
    assumes: tuple[str, ...] = ()
    if not _only_consumes(consume, analyses) and not restriction_of(wait.slowest):
        assumes = (f"messages also make the call to '{wait.slowest.name}'. If not, set `in` on that call",)
    usual = min(wait.usual, time_limit)
    yield _ProcessingTime(
        usual,
        "spends {} on downstream calls for each message",
        certain=False,
        terms=(Evidence("time in the calls of one message", usual, "s"),),
        formula="sum of latency x per_request / parallel",
        statistic="mean",
        assumes=assumes,
    )
    slow = min(wait.slow, time_limit)
    if exceeds(slow, usual):
        others = " and other calls" if wait.in_others else ""
        words = f"may wait {{}} for '{wait.slowest.name}'{others} while processing a message"
        terms = (Evidence("time in the calls of one message" if others else "time of one call", slow, "s"),)
        yield _ProcessingTime(slow, words, certain=False, terms=terms, assumes=assumes)


def _times_of_batch(
    consume: Consume, mean: float | None, median: float | None, lease: _Lease, analyses: Analyses
) -> Iterator[_ProcessingTime]:
    """Yield the time of a full batch, from the typical time of a message, or else from the latency of its calls."""
    size = _batch_size(consume, analyses) or 1
    if size == 1:
        return
    words = f"takes up to {{}} to process a batch of {show(size, 'messages')}"
    batch = _batch_in_lease(consume, lease, analyses)
    typical = median if mean is None else mean
    if typical is not None:
        # Prefetched messages go to all workers, but a fetched batch may be processed by a single one.
        is_prefetch = consume.topic is not None and behaves(consume.topic, "leases-from-delivery")
        seconds = typical * (batch.rounds if is_prefetch else size)
        terms = (Evidence("time of one message", float(typical), "s"), Evidence("messages in a batch", size))
        formula = f"processing.{'p50' if mean is None else 'mean'} x batch"
        yield _ProcessingTime(seconds, words, certain=False, terms=terms, formula=formula, per_message=typical)
        return
    # A call that doesn't declare its count may be made once for the whole batch.
    calls = [call for call in calls_of_message(consume) if not may_be_for_batch(call)] if batch.size > 1 else []
    if seconds := usual_batch(calls, batch).seconds:
        seconds = min(seconds, _longest_run(consume, batch, analyses))
        terms = (Evidence("time in the calls of a batch", seconds, "s"), Evidence("messages in a batch", size))
        formula = "sum of latency x per_request x batch / concurrency"
        per_message = usual_batch(calls, Batch(size=1)).seconds
        yield _ProcessingTime(seconds, words, certain=False, terms=terms, formula=formula, per_message=per_message)


def _time_until_timeout(
    consume: Consume, lease: _Lease, analyses: Analyses, *, has_declared_time: bool
) -> _ProcessingTime | None:
    """Return the timeout of a serverless function or of a task, as a stand-in for an undeclared processing time."""
    # Lambda rejects a queue whose lease is below its timeout, so its timeout counts even with a declared time.
    is_lambda = runs(consume.consumer, "lambda")
    if lease.settable and (is_lambda or not has_declared_time):
        timeout = _stated_function_timeout(consume.consumer, analyses)
        if timeout is not None:
            evidence = Evidence("timeout of the function", timeout, "s")
            return _ProcessingTime(timeout, "may spend {} processing messages", certain=False, terms=(evidence,))
    if has_declared_time:
        return None
    task_limit = _time_limit_of_task(consume, analyses)
    if not isinstance(task_limit, float):
        return None
    evidence = Evidence("time limit of a task", task_limit, "s")
    return _ProcessingTime(task_limit, "may spend {} processing a message", certain=False, terms=(evidence,))


def _time_limit_of_task(consume: Consume, analyses: Analyses) -> float | str | None:
    """Return the `timeout` of a worker that only consumes, or None if its `processing` time is declared."""
    worker = consume.consumer
    if consume.spec.processing is not None or is_function(worker) or not _only_consumes(consume, analyses):
        return None
    limit: float | str | None = stated(worker.spec, "timeout")
    return limit


def _consumes_without_job_queues(worker: Caller) -> list[Consume]:
    """Return the worker's `consumes` entries, except the placeholder queues imported for a job library."""
    # Those queues have no lease. A manifest may name the real queue next to them.
    return [consume for consume in worker.consumes if not runs_jobs(consume)]


def _is_only_source(consume: Consume) -> bool:
    """Return whether the consumer reads no other topic, not counting queues imported for its job library."""
    return len(consume.consumer.consumes) == 1 or _consumes_without_job_queues(consume.consumer) == [consume]


def _only_consumes(consume: Consume, analyses: Analyses) -> bool:
    """Return whether the consumer is a service whose only work comes from messages."""
    return isinstance(consume.consumer, Service) and analyses.load.only_consumes(consume.consumer)


def _batch_size(consume: Consume, analyses: Analyses) -> int | None:
    """Return how many messages the consumer fetches at once: the declared batch size, or the technology's default."""
    subject = None if consume.topic is None else analyses.measures.subject(consume.topic)
    if subject is None:  # the technology is unknown
        return stated_batch(consume)
    size, _label = batch_of(subject, consume)
    return size


def _stated_function_timeout(consumer: Component, analyses: Analyses) -> float | None:
    """Return the timeout in seconds that a serverless function declares, or None.

    With `timeout: none`, that is the most that its platform allows.
    """
    limit = run_limit(consumer, analyses.measures)
    if limit is None:
        return None
    is_stated = limit.is_stated or stated(consumer.spec, "timeout") == "none"
    return limit.seconds if is_stated else None


def _is_known_by_timeout(consume: Consume) -> bool:
    """Return whether the consumer is a Lambda function whose timeout is the only hint at its processing time."""
    return runs(consume.consumer, "lambda") and consume.spec.processing is None


def _longest_lease(consume: Consume, analyses: Analyses) -> float:
    """Return the longest lease that the broker allows, in seconds."""
    bounds = () if consume.topic is None else analyses.measures.limits_on(consume.topic, LEASE, consume.owner, consume)
    return min((bound.amount for bound in bounds), default=math.inf)


def _renewal_key(consume: Consume, analyses: Analyses) -> str | None:
    """Return the setting for how long clients renew a lease, if the broker allows only short ones."""
    if consume.topic is None:
        return None
    broker_caps_lease = not math.isinf(_longest_lease(consume, analyses))
    if not broker_caps_lease:
        return None
    # With a capped lease, the configurable limit on the time per message is how long the client keeps renewing.
    time_limits = analyses.measures.limits_on(consume.topic, MESSAGE, consume.owner, consume)
    return next((bound.limit.key for bound in time_limits if bound.limit.key), None)


def _redelivery_finding(consume: Consume, lease: _Lease, work: _ProcessingTime, analyses: Analyses) -> Finding:
    """Return the finding for work that outlasts the lease of its message."""
    needed = at_least(work.time, "s")
    # Leave headroom here, or the fix would trigger LIM003, which reports a batch close to a documented limit.
    is_total_against_documented_limit = bool(lease.limit and work.formula)
    sufficient_lease = at_least(work.time / NEAR, "s") if is_total_against_documented_limit else needed
    consumer = consume.consumer.label
    lease_text = show(lease.time, "s")
    duration = show(work.time, "s")
    needs_margin = _is_known_by_timeout(consume)
    if lease.settable:
        field = "lease"
    elif lease.of_batch:
        field = "batch"
    else:
        field = "processing"
    return Finding(
        at=consume,
        field=field,
        severity=_severity(consume, work),
        message=f"'{consumer}' {work.words.format(duration)} from '{consume.name}', but {_expiry_text(lease)}",
        source=lease.source,
        summary=f"'{consumer}' message lease is too short ({lease_text} < {duration})",
        mistake=True,
        exposure=work.time / lease.time if lease.time else None,
        evidence=(*work.terms, Evidence("lease", lease.time, "s")),
        formula=work.formula,
        clears=(Clear("lease", sufficient_lease.value, sufficient_lease.text, WARNING),)
        if lease.settable and not needs_margin
        else (),
        remedy=_remedy(consume, lease, work, analyses),
        explains=(lease.limit,) if lease.limit else (),
        also_assumes=work.assumes,
        assumes=_DEFAULT_LEASE if lease.by_default else "",
        traits=default_trait_if(lease.by_default),
    )


def _advised_lease(work: _ProcessingTime, longest_lease: float, *, is_function: bool = False) -> _AdvisedLease | None:
    """Return a lease with a margin, or None if the broker allows no such lease."""
    if is_function:
        return _AdvisedLease(work.time * MARGIN, f" ({MARGIN} times the function timeout)")
    candidates = []  # the most generous first
    if work.statistic:  # the time is a mean or percentile, not a maximum
        reason = f" to allow for messages much slower than the {work.statistic}"
        candidates.append(_AdvisedLease(work.time * TAIL_MARGIN, reason))
    target_utilisation = NEAR
    candidates.append(_AdvisedLease(work.time / target_utilisation))
    for lease in candidates:
        if round_up(lease.seconds, "s").value < longest_lease * target_utilisation:
            return lease
    return None


def _remedy(consume: Consume, lease: _Lease, work: _ProcessingTime, analyses: Analyses) -> Remedy:
    """Return the fix for work that outlasts its lease.

    In order of preference: renew the lease if the broker expects that, raise `lease`, shrink the batch, or change a
    setting of the broker or client.
    """
    advised = _advised_lease(work, _longest_lease(consume, analyses), is_function=_is_known_by_timeout(consume))
    if renewal_setting := _renewal_key(consume, analyses):
        longer_lease = _set_lease(consume, advised.seconds) + advised.reason if lease.settable and advised else ""
        return either(longer_lease, _advise_renewal(consume, renewal_setting, work))

    fitting_batch = math.floor(lease.time / TAIL_MARGIN / work.per_message) if work.per_message else 0
    batch_field = "batch" if isinstance(consume.spec.batch, int) else "batch.size"
    smaller_batch = f"Set `{batch_field}` to " + edit(batch_field, fitting_batch) if fitting_batch else ""
    if lease.settable and advised is not None:
        return either(_longer_lease(consume, lease, advised), smaller_batch)
    if smaller_batch:
        return smaller_batch + ", so each batch finishes well before the lease expires."
    return _advise_technology_setting(consume, lease, work, advised, batch_field, analyses)


def _advise_technology_setting(
    consume: Consume,
    lease: _Lease,
    work: _ProcessingTime,
    advised: _AdvisedLease | None,
    batch_field: str,
    analyses: Analyses,
) -> Remedy:
    """Return advice to extend the lease for one message through a broker or client setting, and to stop batching."""
    is_time_of_batch = bool(work.per_message)
    if is_time_of_batch:
        # With a lease for the whole batch, a consumer that hangs would keep its messages for that long.
        one_message = work._replace(time=work.per_message, statistic="mean")
        advised = _advised_lease(one_message, _longest_lease(consume, analyses))
    advice = _wait_longer(consume, lease, advised)
    can_extend = lease.key is not None and advised is not None
    if can_extend and lease.of_batch and (_batch_size(consume, analyses) or 1) > 1:
        return f"Set `{batch_field}` to " + edit(batch_field, 1) + " to fetch one message at a time. " + advice
    return advice


def _wait_longer(consume: Consume, lease: _Lease, advised: _AdvisedLease | None) -> Remedy:
    """Return advice to raise the broker or client setting that controls the lease, or else to split the work."""
    if lease.key is None or advised is None:
        fitting_time = round_down(lease.time / TAIL_MARGIN, "s").text
        return (
            "Split the work into smaller messages, and declare their processing time ("
            + quoted_edit(f"processing: {{p99: {fitting_time}}}")
            + ")."
        )
    duration = round_up(advised.seconds, "s")
    value = str(round(duration.value * 1000)) if lease.key_unit == "ms" else duration.text
    unit_note = f" ({duration.text} in milliseconds)" if lease.key_unit == "ms" else ""
    owner, key = _setting_of_lease(consume, lease)
    return f"Extend the lease{advised.reason}: " + set_settings(owner, {key: value}) + f"{unit_note}."


def _setting_of_lease(consume: Consume, lease: _Lease) -> tuple[Component, str]:
    """Return the component and key that set the lease today, or else those that should."""
    topic = given(consume.topic)
    for owner in (topic, topic.broker, consume.consumer):
        if setting := named_setting(owner, lease.stated_as.removeprefix("settings.")):
            return owner, setting.key
    default_owner = consume.consumer if lease.is_set_by_client else topic.broker
    return default_owner, given(lease.key)


def _advise_renewal(consume: Consume, key: str, work: _ProcessingTime) -> Remedy:
    """Return the instruction to extend the lease during the work, with no final period."""
    duration = round_up(work.time * TAIL_MARGIN, "s").text
    # A consumer that has messages pushed to it can't extend their lease.
    return "Pull messages with a client that extends the lease: " + set_settings(consume.consumer, {key: duration})


def _longer_lease(consume: Consume, lease: _Lease, advised: _AdvisedLease) -> Remedy:
    """Return the instruction to hold a message for longer, with no final period."""
    set_lease = _set_lease(consume, advised.seconds) + advised.reason
    is_documented_lease = bool(lease.limit)
    if is_documented_lease or runs(consume.consumer, "celery", "lambda"):
        return set_lease
    # A broker that is not known may allow only a short lease, but let a client renew it.
    return (
        set_lease + f". If the broker's maximum is lower, have '{consume.consumer.label}' renew the lease for that long"
    )


def _set_lease(consume: Consume, seconds: float) -> Remedy:
    """Return the instruction to set the lease, with the name that SQS and Celery have for it."""
    is_named = runs(consume.consumer, "celery") or (consume.topic is not None and runs(consume.topic, "sqs"))
    alias = " (the visibility timeout)" if is_named else ""
    return f"Set `lease`{alias} to " + edit("lease", round_up(seconds, "s").text)


def _has_no_margin(consume: Consume, lease: _Lease, analyses: Analyses) -> bool:
    """Return whether a Lambda function may run exactly as long as its lease, and nothing says that it needs less."""
    is_at_risk = lease.settable and consume.spec.processing is None and consume.spec.dedupe in (None, "none")
    return (
        is_at_risk
        and runs(consume.consumer, "lambda")
        and _stated_function_timeout(consume.consumer, analyses) == lease.time
    )


def _no_margin_finding(consume: Consume, lease: _Lease, severity: Severity) -> Finding:
    consumer = consume.consumer.label
    limit = show(lease.time, "s")
    return Finding(
        at=consume,
        field="lease",
        severity=severity,
        message=(
            f"'{consumer}' may run for {limit}, and the {'default ' if lease.by_default else ''}lease on "
            f"'{consume.name}' leaves no margin beyond that. A throttled batch, or a slow one that starts late, is "
            "redelivered while it is still being processed"
        ),
        summary=f"message lease for '{consumer}' has no safety margin",
        mistake=True,
        evidence=(Evidence("timeout of the function", lease.time, "s"), Evidence("lease", lease.time, "s")),
        remedy=_set_lease(consume, MARGIN * lease.time) + f" ({MARGIN} times the function timeout).",
        assumes=_DEFAULT_LEASE if lease.by_default else "",
        traits=default_trait_if(lease.by_default),
        cause="lease without a margin",
        harm=3,
        when=2,
    )


def _severity(consume: Consume, work: _ProcessingTime) -> Severity:
    """Return ERROR if the work certainly takes that long and the consumer has no `dedupe`, or else WARNING."""
    return ERROR if work.certain and consume.spec.dedupe in (None, "none") else WARNING


def _job_findings(job: Job) -> Iterator[Finding]:
    """Yield a finding if the next run of a job can start while the last one still works."""
    every = shortest_gap(job)
    longest = stated(job.spec, "duration_max")
    if every is None or longest is None:
        raise Unknown(*(name for name, value in (("every", every), ("duration_max", longest)) if value is None))
    if not exceeds(longest, every) or job.spec.overlap is False or _scheduler_forbids_overlap(job):
        return
    shortfalls = [shortfall_between_runs(lock, job) for lock in _locks_that_last(job, longest)]
    if None in shortfalls:
        return  # a lock without a shortfall prevents the overlap

    shortfall = shortfalls[0] if shortfalls else None
    lock_note = f". Locking doesn't prevent this, because {shortfall.reason}" if shortfall else ""
    less_often: Remedy = ""
    if job.spec.every is not None:
        less_often = (
            f"Run '{job.label}' less often (" + quoted_edit(f"every: {round_up(longest / NEAR, 's').text}") + ")"
        )
    yield Finding(
        at=job,
        field="overlap",
        severity=WARNING,
        message=(
            f"'{job.label}' starts {show_every(every)} but may run for {show(longest, 's')}, "
            f"so the next run starts before the previous one finishes{lock_note}"
        ),
        summary=f"runs of '{job.label}' can overlap",
        mistake=True,
        exposure=longest / every if every else None,
        evidence=(Evidence("every", every, "s"), Evidence("longest run", longest, "s")),
        formula="duration_max > every",
        remedy=either(
            "Skip a scheduled run if the previous one is still running (" + quoted_edit("overlap: false") + ")",
            less_often,
        ),
        unstated="" if job.spec.overlap or named_setting(job, "concurrencyPolicy") else "overlap",
        needs_objective=not any(call.writes for call in job.calls),
        traits=(Trait.DUPLICATE_WRITE,),
    )


def _scheduler_forbids_overlap(job: Job) -> bool:
    policy = named_setting(job, "concurrencyPolicy")
    return policy is not None and str(policy.value).lower() in ("forbid", "replace")


def _locks_that_last(job: Job, seconds: float) -> Iterator[Lock]:
    """Yield the locks of the job that do not expire within this time."""
    for lock in job.system.locks.values():
        ttl = lock.spec.ttl
        expires = isinstance(ttl, int | float) and ttl < seconds and not is_renewed(lock)
        if job.name in (lock.spec.holders or ()) and not expires:
            yield lock
