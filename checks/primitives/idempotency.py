"""Work that can happen twice and must have its effect once.

Each check takes three steps: `analysis/duplicates/` detects, `duplicate_grades.py` gives the severity, and
`duplicate_words.py` the message and the Fix.
"""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.detection import (
    Duplicate,
    duplicates_of_call,
    duplicates_of_consume,
    may_change_something,
)
from archlint.analysis.duplicates.relays import WritesBehind, writes_behind_relay
from archlint.checks.grading import grade
from archlint.checks.primitives.duplicate_grades import SEVERITIES, states_no_write
from archlint.checks.primitives.duplicate_words import describe
from archlint.plugin import ERROR, INFO, WARNING, Call, Consume, Finding, Iterator, Related, Rise, Severity, check
from archlint.records import replace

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
    applies=may_change_something,
    hides=("PRM073",),
    harm=5,
    when=3,
    rises=_RISES,
)
def retry_without_idempotency(call: Call, analyses: Analyses) -> Iterator[Finding]:
    """A write is retried and may be done twice.

    What it finds: a write without `idempotency` that can reach its target twice. Its caller repeats it by a retry after
    a timeout, a 5xx or a reset (any failure, unless `retries.on` is stated), a hedge, a fallback, a job that starts
    again, or a later `conflict` in another store. Or the repeat starts outside: a flow with `retries` resends its
    request, or each replica runs the same timer (`every`, or a job). Where a call states no `retries`, those of the
    provider's SDK count, as for OpenAI. So do those of a job library or workflow engine that the caller runs.

    A harmful write needs no stated repeat. On a timer, the old and the new instance both make it during a deploy,
    unless `deploy` rules that out. And a job can be started twice: that counts if the write states `idempotency: none`.

    The first row that applies gives the severity. The protection is the `idempotency` of the call.

    | severity | when                                                     | why                         |
    |----------|----------------------------------------------------------|-----------------------------|
    | info     | `duplicates: harmless` is stated                         | the team has decided        |
    | info     | the target holds disposable data                         | a second copy costs little  |
    | info     | all consumers of the target `dedupe` by the sender's key | they skip the duplicate     |
    | info     | a later conflict, and no transaction is stated           | the write may not run again |
    | info     | only a second start of the job repeats it                | nothing stated starts it    |
    | warning  | a notice, on a timer                                     | it is repeated on every run |
    | warning  | a notice, in a critical place                            | a second one may matter     |
    | info     | any other notice                                         | a lost one is worse         |
    | warning  | a timer, only while a deploy overlaps                    | it must fire in that time   |
    | warning  | only a default repeats it                                | the default may be changed  |
    | warning  | a fallback, another provider, a conflict, or a lost lock | it takes a rare failure     |
    | warning  | a resent request or a timer, and the harm is not known   | most of these change little |
    | warning  | a keyed write comes first, with `guard` not set          | it may stop the repeat      |
    | warning  | a stated protection falls short                          | it stops some duplicates    |
    | warning  | the protection is not stated                             | the code may have one       |
    | error    | the protection is `none`                                 | the write will happen twice |

    - Harmful: a payment provider, or `duplicates: harmful`. That field wins over what the technology says.
    - A notice: mail, SMS or push.
    - A critical place: `tier: critical`, `requires`, or a `domain` of money, stock or seats.
    - Disposable data, outside a critical place: `tier: best-effort`; and where `idempotency` is not stated, a search
      index, metrics, or a cache with a `ttl` of at most 1h.
    - A default: a job on Kubernetes or a scheduled Lambda function starts again, unless it states otherwise.

    It asks a question of a call without `access` or `idempotency`, of a service's timer below 5m that states neither
    `idempotency` nor harm, and of a keyed write that may be a guard for the later writes of a resent request.

    Why it matters: after a timeout, the write may be done, in progress, or lost. A retry is right only if it was lost.
    In the other two cases it does the work twice.

    At 3 AM: customers pay twice, after some minutes of slowness. The target did all that it was asked, only late.
    Switch off the retries, then search the target for pairs of equal requests.

    How to fix: send a key that identifies the request and stays the same for every try. Let the target store it with
    the result, in the transaction of the write, for longer than all tries can take. Give a second provider only
    the writes that never reached the first. Let one instance run a timer.

    When it is wrong: the target detects duplicates by the content of the request. State `idempotency: natural` or
    `compare-and-set`. Or a second write does no harm, as of a mail or a counter: state `duplicates: harmless`.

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
    findings = sorted(map(_graded_finding, duplicates_of_call(call, analyses)), key=_weight, reverse=True)
    # Several causes can stand at one field, with one fingerprint: the worst of them is reported.
    worst_by_key: dict[str, Finding] = {}
    for finding in findings:
        worst_by_key.setdefault(finding.key, finding)
    yield from worst_by_key.values()


@check("PRM072", "duplicate-delivery-unhandled", severity=ERROR, harm=5, when=3, rises=_RISES)
def duplicate_delivery_unhandled(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """A message is delivered twice and may be processed twice.

    What it finds: a consumer whose work counts twice when a message comes again. A message comes again by the stated
    `delivery` or `max_deliveries`, by the default of the broker, or from a job that starts again; a `delivery` that the
    broker cannot give is not believed. Saved IDs (`dedupe`) protect only the writes to one store, and `exactly-once`
    only what stays in the broker: every other write needs its own `idempotency`.

    The first row that applies gives the severity. The protection is `none` with `dedupe: none`, or if a harmful write
    has `idempotency: none`. Of several writes, the most harmful counts.

    | severity | when                                                                   | why                         |
    |----------|------------------------------------------------------------------------|-----------------------------|
    | info     | `duplicates: harmless` is stated                                       | the team has decided        |
    | info     | the target holds disposable data                                       | a second copy costs little  |
    | info     | `commit: before-work`; no `delivery`, `max_deliveries`, `dedupe: none` | a loss is likelier          |
    | info     | a job's payment in the source, without `duplicates`                    | the job may never run       |
    | warning  | a notice, in a critical place                                          | a second one may matter     |
    | info     | any other notice                                                       | a lost one is worse         |
    | info     | no write, `dedupe` or objective is stated                              | nothing shows harm          |
    | warning  | all stated calls only read                                             | it may do more than that    |
    | warning  | only a default repeats it                                              | the default may be changed  |
    | warning  | a job's payment in the source, with `duplicates: harmful`              | the job may never run       |
    | warning  | a keyed write comes first, with `guard` not set                        | it may stop the repeat      |
    | warning  | a stated protection falls short                                        | it stops some duplicates    |
    | warning  | the protection is not stated                                           | the code may have one       |
    | error    | the protection is `none`                                               | the write will happen twice |

    - Harmful: a payment provider, or `duplicates: harmful`. That field wins over what the technology says.
    - A notice: mail, SMS or push.
    - A critical place: `tier: critical`, `requires`, or a `domain` of money, stock or seats.
    - Disposable data, outside a critical place: `tier: best-effort`; and where `idempotency` is not stated, a search
      index, metrics, or a cache with a `ttl` of at most 1h.
    - Only a default repeats it if the topic states no `delivery`, even with `max_deliveries`. All known brokers deliver
      again by default, except Redis, Valkey, NATS and Mosquitto: there the mode, a setting or the consumer decides.

    A consumer that only publishes is a part of the finding of the consumer that writes these messages. It has no higher
    severity than that one, unless another consumer may also count a second message.

    It reports nothing for a consumer whose writes are all protected, and whose messages commit with them
    (`via: outbox`). It asks a question if a consumer states neither `dedupe` nor any effect, or if its delivery is not
    known.

    Why it matters: a consumer that fails between its work and its acknowledgement gets the message again. So does the
    whole group after a rebalance, and dead letters that are sent again repeat work that was half done.

    At 3 AM: after a deploy or a rebalance, totals are too high, mails are sent twice, stock is negative. The metrics of
    the broker look healthy. Stop the consumer before anyone sends dead letters again, and search for duplicate IDs.

    How to fix: for a store, save the ID of each message in the transaction of the write, for longer than it can be
    delivered again. For a provider or a service, send a key that is made from the message. If a provider takes none,
    ask it first whether the write is done. Or make the work itself idempotent, and state that.
    The ID must come from the original sender: one that a broker or a relay generates is new for each resend.

    When it is wrong: the consumer only refreshes something, such as a cache. State `dedupe: natural`.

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
        behind = writes_behind_relay(duplicate, analyses)
        yield _finding_of_relay(duplicate, behind) if behind.duplicates else _graded_finding(duplicate)


def _finding_of_relay(relay: Duplicate, behind: WritesBehind) -> Finding:
    """Return the finding of a consumer that only publishes, as a part of the worst finding behind it."""
    worst = max(behind.duplicates, key=_severity_of)
    finding = replace(_graded_finding(relay), caused_by=Related(worst.at, "writes the forwarded messages", "dedupe"))
    if behind.is_complete and _severity_of(worst) < _severity_of(relay):
        return replace(finding, severity=_severity_of(worst))
    return finding


def _severity_of(duplicate: Duplicate) -> Severity:
    return grade(SEVERITIES, duplicate).severity


def _graded_finding(duplicate: Duplicate) -> Finding:
    """Return the finding for a duplicate, with the severity from the table."""
    row = grade(SEVERITIES, duplicate)
    # The standard profile lowers `strict` to the severity of the row, by `unstated` and `needs_objective`.
    return replace(
        describe(duplicate),
        severity=row.strict or row.severity,
        needs_objective=states_no_write(duplicate),
        question=duplicate.is_question,
    )


def _weight(finding: Finding) -> tuple[bool, Severity | None]:
    """Return a sort key by which findings rank above questions, and then by severity."""
    return not finding.question, finding.severity
