"""Batches of messages that fail as a whole."""

from __future__ import annotations

from math import inf

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.consumers import stated_batch
from archlint.analysis.primitives.deliveries import deliveries_of, hides_deliveries
from archlint.analysis.primitives.effects import publishes_of_message
from archlint.analysis.primitives.idempotency import shortfall_of_dedupe
from archlint.analysis.protections.model import assumed_by
from archlint.analysis.requests.kinds import calls_of_message
from archlint.common.phrases import counted
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Cache,
    Call,
    Consume,
    Datastore,
    Finding,
    Iterator,
    Trait,
    Unknown,
    check,
    quoted_edit,
    show,
    stated,
)

LONG_WAIT = 60.0
"""Seconds. A consumer that waits this long for a batch to fill needs the whole batch, as for one file or insert."""


@check(
    "OPS082",
    "one-message-repeats-its-batch",
    severity=WARNING,
    core=True,
    states=("repeats",),
    mentions=("repeats",),
    harm=4,
    when=3,
    traits=(Trait.PRACTICE,),
)
def one_message_repeats_its_batch(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """One failed message makes a consumer reprocess the whole batch.

    What it finds: a consumer with `repeats: batch`, a `batch` size above 1 and no effective `dedupe`. archlint infers
    this for a Lambda function that reads an SQS queue without `ReportBatchItemFailures`.

    Unless an SLO depends on the consumer, these cases are reported as info:

    - The consumer waits a minute or more to fill a batch (`batch.delay`), so it probably processes the batch as a unit.
    - `max_deliveries` limits redelivery, and there is no sign that the consumer writes or publishes anything.

    Why it matters: messages that were already processed are redelivered with the bad one, so their emails and payments
    are sent again. After the last attempt, the good messages end up in the dead-letter queue too.

    At 3 AM: users get the same email several times, and most dead-lettered messages can be replayed without errors.

    How to fix: report which messages failed (a partial batch response), or process one message at a time.

    When it is wrong: if the consumer deletes each message after processing it, set `repeats: message`. If it detects
    duplicates, set `dedupe`.

    Sources: AWS Prescriptive Guidance, "Best practices for implementing partial batch responses",
    https://docs.aws.amazon.com/prescriptive-guidance/latest/lambda-event-filtering-partial-batch-responses-for-sqs/best-practices-partial-batch-responses.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          mailer: {consumes: [{from: work/letters, batch: 10, repeats: batch}]}
        brokers:
          work: {topics: {letters: {}}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          mailer: {consumes: [{from: work/letters, batch: 10, repeats: message}]}
        brokers:
          work: {topics: {letters: {}}}
    """
    if consume.spec.repeats != "batch":
        return
    shortfall = shortfall_of_dedupe(consume)
    if consume.spec.dedupe not in (None, NONE) and shortfall is None:
        return
    size = stated_batch(consume)
    if size is None:
        raise Unknown("batch")
    if size <= 1:
        return
    name = consume.consumer.label
    reason = "" if shortfall is None else f". Deduplication isn't enough: {shortfall.reason}"
    yield Finding(
        at=consume,
        field="batch" if isinstance(consume.spec.batch, int) else "batch.size",
        severity=INFO
        if _repeat_may_be_harmless(consume) and not analyses.promises.concern(consume.consumer)
        else WARNING,
        message=(
            f"'{name}' reads batches of {show(size, 'messages')} and doesn't report which ones failed. One failure "
            f"redelivers up to {counted(size - 1, 'already processed message')}. If the handler only logs the error "
            f"instead, the failed message is lost{reason}"
        ),
        summary=f"one bad message can make '{name}' retry a batch",
        mistake=True,
        exposure=size,
        remedy=(
            "Retry only the failed messages ("
            + quoted_edit("repeats: message")
            + "). In Lambda, use `ReportBatchItemFailures`."
        ),
        cause="repeats whole batches",
        also_assumes=assumed_by(shortfall),
    )


def _repeat_may_be_harmless(consume: Consume) -> bool:
    """Return whether redelivering a whole batch may be harmless.

    It may be if the batch is processed as one unit, or if deliveries are limited and have no side effects.
    """
    batch = consume.spec.batch
    # A consumer that waits this long for a batch to fill processes it as one unit.
    if not isinstance(batch, int) and (stated(batch, "delay") or 0) >= LONG_WAIT:
        return True
    has_effect = bool(publishes_of_message(consume)) or any(map(_may_have_effect, calls_of_message(consume)))
    may_limit_deliveries = deliveries_of(consume) not in (None, inf) or hides_deliveries(consume)
    return may_limit_deliveries and not has_effect


def _may_have_effect(call: Call) -> bool:
    """Return whether the call writes, or has no `access` set and targets neither a datastore nor a cache."""
    # Most calls to a datastore are reads, so they only count if they're declared as writes.
    return call.access == "write" or (call.access is None and not isinstance(call.target, Datastore | Cache))
