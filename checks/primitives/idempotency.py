"""Work that can happen twice and must have its effect once.

Each check takes three steps: `analysis/duplicates/` detects, `duplicate_severities.py` gives the severity, and
`duplicate_messages.py` the message and the fix.
"""

from __future__ import annotations

from operator import itemgetter

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.detection import (
    Duplicate,
    duplicates_of_call,
    duplicates_of_consume,
    may_change_something,
)
from archlint.analysis.duplicates.key_windows import retry_schedules, window_of_provider
from archlint.analysis.duplicates.relays import WritesBehind, writes_behind_relay
from archlint.analysis.primitives.idempotency import REPEATABLE, fan_out_sharing, takes_no_key
from archlint.analysis.timing.retries import key_of
from archlint.checks.findings.severity_tables import grade
from archlint.checks.primitives.duplicate_messages import describe, shared_key_finding
from archlint.checks.primitives.duplicate_severities import SEVERITIES, states_no_write
from archlint.fix import Alternative, Fix, Remedy, joined
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Call,
    Consume,
    Element,
    Finding,
    Iterator,
    Related,
    Rise,
    Severity,
    check,
    present,
)
lazy from archlint.checks.fixes.delivery_limits import limit_deliveries

_RISES = (
    Rise(2, INFO, ERROR),
    Rise(3, INFO, WARNING),
    Rise(3, WARNING, ERROR),
    Rise(4, INFO, ERROR),
    Rise(4, WARNING, ERROR),
    Rise(5, WARNING, ERROR),
    Rise(6, INFO, WARNING),
)
"""The checks of retried calls and of redelivered messages share their grades."""


@check(
    "PRM070",
    "retry-without-idempotency",
    severity=ERROR,
    core=True,
    applies=may_change_something,
    hides=("PRM073",),
    harm=5,
    when=3,
    rises=_RISES,
)
def retry_without_idempotency(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A retried write may be applied twice.

    What it finds: a write without `idempotency` that can reach its target twice. The duplicate can come from:

    - a retry after a timeout, 5xx response or connection reset. Unless `retries.on` is set, every failure is assumed to
      be retried
    - a hedged request or a fallback
    - a job that restarts
    - a retry after a later `conflict` in another datastore
    - a flow with `retries` that resends the whole request
    - a timer (`every`, or a job) that runs on every replica

    Restarts and timers are followed through queues and services. Each run's message has its own ID, so a key or
    `dedupe` by the broker's message ID doesn't stop them.

    If a call doesn't set `retries`, archlint uses the retry defaults of the provider's SDK, such as OpenAI's. Retries
    by the caller's job library or workflow engine count too.

    Two more cases are reported even without declared retries:

    - A timer with a harmful write fires on both the old and the new instance during a deploy, unless `deploy` rules out
      the overlap.
    - A job or timer repeats a run, and its write with `idempotency: none` is harmful or reaches a provider. A lock or a
      single instance doesn't prevent this.

    It is a warning if one message, request or run uses its own ID as the key of several writes (`per_request`), because
    the target then rejects or skips all but the first. Give each item its own key.

    The first matching row sets the severity. "Safeguard" means the call's `idempotency`.

    | Severity | Condition | Reason |
    |---|---|---|
    | info | `duplicates: harmless` is set | the team accepts duplicates |
    | info | the target holds disposable data | a duplicate costs little |
    | info | all of the target's consumers `dedupe` by the sender's key | they skip the duplicate |
    | info | a later call retries on conflict, with no declared transaction | this write may not be repeated |
    | info | the write repeats only if a job or timer repeats a run | nothing declared does that |
    | warning | a timer sends a notification | it is duplicated on every run |
    | warning | a notification is sent in a critical context | a duplicate may matter |
    | info | any other notification | losing it is worse than sending it twice |
    | warning | a timer is duplicated only during a deploy | it has to fire while instances overlap |
    | warning | the duplicate comes only from a default setting | you may have changed it |
    | warning | the cause is a fallback, provider switch, conflict or lost lock | these are rare |
    | warning | the cause is a resent request or timer, and the harm is unknown | most have little effect |
    | warning | an earlier write has an idempotency key, but `guard` is not set | it may catch the duplicate |
    | warning | the declared safeguard has a gap | it catches only some duplicates |
    | warning | no safeguard is declared | the code may still have one |
    | error | the safeguard is `none` | the write will be applied twice |

    - Duplicates are harmful if the target is a payment provider or `duplicates: harmful` is set. `duplicates` overrides
      the technology's default.
    - A notification is an email, SMS or push message.
    - A critical context has `tier: critical`, `requires`, or a `domain` involving money, stock or seats.
    - Outside a critical context, data with `tier: best-effort` is disposable. If `idempotency` is not set, so are
      search indexes, metrics, and caches with a `ttl` of at most 1h.
    - Kubernetes jobs and scheduled Lambda functions are retried by default, unless configured otherwise.

    archlint asks for more information about:

    - a call that doesn't set `access` or `idempotency`
    - a service timer with an interval under 5m, if `idempotency` is not set and the harm is unknown
    - a write with an idempotency key that may also guard the later writes of a resent request

    Why it matters: after a timeout, the caller can't tell whether the write succeeded, is still running or was lost.
    Retrying is safe only if it was lost. In the other two cases, the write is applied twice.

    At 3 AM: customers are charged twice after a few minutes of high latency. The target processed every request, just
    late. Disable retries, then search the target for duplicate requests.

    How to fix: send the same idempotency key on every attempt. In the target, store the key and the result in the same
    transaction as the write, and keep them longer than all attempts can take.

    Without a key, retry or fall back to a second provider only if the write never reached the first. Connection
    errors such as `requests.ConnectionError` are also raised for a lost response, so catch only errors raised before
    sending, such as `requests.ConnectTimeout`. Run each timer on a single instance.

    When it is wrong: if the target detects duplicates from the request content, set `idempotency: natural` or
    `compare-and-set`. If a duplicate is harmless, such as a second email or counter increment, set
    `duplicates: harmless`.

    Sources: P. Helland, "Idempotence Is Not a Medical Condition", ACM Queue 10(4), 2012. B. Leach, "Designing
    robust and predictable APIs with idempotency", Stripe, 2017.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls: [{to: bank, access: write, retries: {attempts: 2, on: [timeout]}, idempotency: none}]
        externals:
          bank: {}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls: [{to: bank, access: write, retries: {attempts: 2, on: [timeout]}, idempotency: {key: payment-id}}]
        externals:
          bank: {}
    """
    key = None if present(call.spec.idempotency) is None else key_of(call)
    if key and (fan_out := fan_out_sharing(call, key)) and not takes_no_key(call):
        yield replace(shared_key_finding(call, key, fan_out), severity=WARNING)
    findings = sorted(map(_graded_finding, duplicates_of_call(call, analyses)), key=_weight, reverse=True)
    # Several causes can share a field and a fingerprint, so report only the worst.
    worst_by_key: dict[str, Finding] = {}
    for finding in findings:
        worst_by_key.setdefault(finding.key, finding)
    yield from (_with_retry_limits(finding, analyses) for finding in worst_by_key.values())


@check("PRM072", "duplicate-delivery-unhandled", severity=ERROR, core=True, harm=5, when=3, rises=_RISES)
def duplicate_delivery_unhandled(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """A redelivered message may be processed twice.

    What it finds: a consumer that repeats its side effects when it receives a message again. Duplicates can come from
    the declared `delivery` or `max_deliveries`, the broker's default behaviour, or a job that restarts. A `delivery`
    guarantee that the broker can't provide is ignored.

    Stored message IDs (`dedupe`) protect writes to only one datastore, and `exactly-once` covers only what stays inside
    the broker. Every other write needs its own `idempotency`.

    The first matching row sets the severity. If there are several writes, the most harmful one is used.

    | Severity | Condition | Reason |
    |---|---|---|
    | info | `duplicates: harmless` is set | the team accepts duplicates |
    | info | the target holds disposable data | a duplicate costs little |
    | info | `commit: before-work` without `delivery`, `max_deliveries` or `dedupe: none` | loss is more likely |
    | info | a job found in source code repeats a write, and the harm is unknown | the job may never run |
    | warning | a notification is sent in a critical context | a duplicate may matter |
    | info | any other notification | losing it is worse than sending it twice |
    | info | no write, `dedupe` or SLO is declared | there is no sign of harm |
    | warning | all declared calls are reads | the consumer may have other side effects |
    | warning | the duplicate comes only from a default setting | you may have changed it |
    | warning | a job found in source code repeats a harmful write, such as a payment | the job may never run |
    | warning | an earlier write has an idempotency key, but `guard` is not set | it may catch the duplicate |
    | warning | the declared safeguard has a gap | it catches only some duplicates |
    | warning | no safeguard is declared | the code may still have one |
    | error | the safeguard is `none` | the write will be applied twice |

    - The safeguard is `none` if the consumer sets `dedupe: none`, or a harmful write sets `idempotency: none`.
    - Duplicates are harmful if the target is a payment provider or `duplicates: harmful` is set. `duplicates` overrides
      the technology's default.
    - A notification is an email, SMS or push message.
    - A critical context has `tier: critical`, `requires`, or a `domain` involving money, stock or seats.
    - Outside a critical context, data with `tier: best-effort` is disposable. If `idempotency` is not set, so are
      search indexes, metrics, and caches with a `ttl` of at most 1h.
    - Redelivery counts as a default if the topic doesn't set `delivery`, even when `max_deliveries` is set. All known
      brokers redeliver by default except Redis, Valkey, NATS and Mosquitto, where it depends on the mode, a setting or
      the consumer.

    A consumer that only republishes is included in the finding for the downstream consumer that does the write. Its
    severity is no higher than that finding's, unless the duplicate may also affect another consumer.

    Nothing is reported if all of a consumer's writes are protected and its outgoing messages commit with them
    (`via: outbox`). archlint asks for more information if a consumer declares neither `dedupe` nor any side effect, or
    if the delivery guarantee is unknown.

    Why it matters: if a consumer fails after processing a message but before acknowledging it, the message is
    redelivered. A rebalance does the same to the whole consumer group, and redriving a dead-letter queue repeats partly
    finished work.

    At 3 AM: after a deploy or rebalance, totals are too high, emails are sent twice or stock goes negative. Broker
    metrics look healthy. Stop the consumer before anyone redrives the dead-letter queue, and search for duplicate IDs.

    How to fix: deduplicate each side effect, or make the handler idempotent and declare that (`dedupe: natural`).

    - For a datastore, store each message ID in the same transaction as the write. Keep it until the message can no
      longer be redelivered.
    - For a provider or service, send an idempotency key derived from the message.
    - If one message makes several writes or notifications (`per_request`), use a key or a sent mark for each item.
    - If the provider doesn't support keys, check whether the write already happened before sending it.

    Use an ID from the original sender, because an ID generated by a broker or relay changes on every resend.

    When it is wrong: the consumer only refreshes something, such as a cache. Set `dedupe: natural`.

    Sources: "Message Delivery Semantics", Apache Kafka documentation, Design. P. Helland, "Idempotence Is Not a
    Medical Condition", ACM Queue 10(4), 2012.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          mailer: {consumes: [{from: events/orders, dedupe: none}]}
        brokers:
          events: {topics: {orders: {delivery: at-least-once}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          mailer: {consumes: [{from: events/orders, dedupe: {by: order-id, ttl: 7d}}]}
        brokers:
          events: {topics: {orders: {delivery: at-least-once}}}
    """
    for duplicate in duplicates_of_consume(consume, analyses):
        # A consumer that only republishes messages is graded by the writes of the consumers after it.
        downstream = writes_behind_relay(duplicate, analyses)
        if downstream.duplicates:
            yield _finding_of_relay(duplicate, downstream)
        else:
            yield _with_retry_limits(_graded_finding(duplicate), analyses)


def _finding_of_relay(relay: Duplicate, downstream: WritesBehind) -> Finding:
    """Return the finding for a consumer that only republishes, attributed to the worst duplicate downstream."""
    worst = max(downstream.duplicates, key=_severity_of)
    finding = replace(_graded_finding(relay), caused_by=Related(worst.at, "writes the forwarded messages", "dedupe"))
    # If the downstream duplicates are its only harm, the relay is no worse than they are.
    has_no_other_harm = downstream.is_complete
    if has_no_other_harm and _severity_of(worst) < _severity_of(relay):
        return replace(finding, severity=_severity_of(worst))
    return finding


def _severity_of(duplicate: Duplicate) -> Severity:
    return grade(SEVERITIES, duplicate).severity


def _graded_finding(duplicate: Duplicate) -> Finding:
    """Return the finding for a duplicate, with the severity from the table."""
    row = grade(SEVERITIES, duplicate)
    # Use the strict profile's severity if the row has one. The standard profile lowers it later, if the finding is only
    # about an undeclared safeguard.
    return replace(
        describe(duplicate),
        severity=row.strict or row.severity,
        needs_objective=states_no_write(duplicate),
        question=duplicate.is_question,
    )


def _with_retry_limits(finding: Finding, analyses: Analyses) -> Finding:
    """Return the finding with a fix that also ends a job's retries before a provider expires the advised key."""
    if not isinstance(finding.remedy, Fix):
        return finding
    alternatives: list[Alternative] = []
    for alternative in finding.remedy.alternatives:
        keys = [edit for edit in alternative.edits if edit.field == "idempotency" and edit.value not in REPEATABLE]
        limits = _retry_limits([edit.at or finding.at for edit in keys], analyses) if keys else []
        alternatives += joined(" ", [Fix((alternative,)), *limits]).alternatives if limits else (alternative,)
    is_unchanged = tuple(alternatives) == finding.remedy.alternatives
    return finding if is_unchanged else replace(finding, remedy=Fix(tuple(alternatives)))


def _retry_limits(writes: list[Element], analyses: Analyses) -> list[Remedy]:
    """Return the steps that keep all retries of these writes within the shortest key lifetime of their providers."""
    windows = {write: limit for write in writes if isinstance(write, Call) and (limit := window_of_provider(write))}
    lowest: dict[Consume | None, tuple[int, Remedy]] = {}
    for write, window in windows.items():
        for schedule in retry_schedules(write, analyses):
            if schedule.seconds_of(2) <= window.amount < schedule.seconds:
                step = (schedule.most_within(window.amount), limit_deliveries(schedule, window.amount))
                lowest[schedule.consume] = min(lowest.get(schedule.consume, step), step, key=itemgetter(0))
    return [step for _, step in lowest.values()]


def _weight(finding: Finding) -> tuple[bool, Severity | None]:
    """Return a sort key by which findings rank above questions, and then by severity."""
    return not finding.question, finding.severity
