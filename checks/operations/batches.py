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
from archlint.checks.summaries import fitting
from archlint.phrases import counted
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
    states=("repeats",),
    mentions=("repeats",),
    harm=4,
    when=3,
    traits=(Trait.PRACTICE,),
)
def one_message_repeats_its_batch(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """One message that fails makes the consumer handle its whole batch again.

    What it finds: a consumer with `repeats: batch`, a `batch` above 1 and no `dedupe` that works. Drafts state that
    for a Lambda function on an SQS queue without `ReportBatchItemFailures`. Unless an objective needs the consumer, it
    is information in two cases: it waits a minute or more for a batch (`batch.delay`), which is then likely one piece
    of work. Or `max_deliveries` ends the repeats, and nothing shows that the consumer writes or publishes.

    Why it matters: the messages that were handled return with the bad one, so their mails and payments are sent
    again. After the last delivery, good messages reach the dead letter queue too.

    At 3 AM: users get the same mail several times, and most dead letters can be handled without an error.

    How to fix: let the consumer report which messages failed, or take one message at a time.

    When it is wrong: the consumer deletes each message when it is done, or recognises duplicates. State
    `repeats: message`, or `dedupe`.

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
        summary=fitting(f"one bad message can make '{name}' retry a batch", f"'{name}' can retry whole batches"),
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
    """Return whether a repeated batch may do no harm.

    That is so if the consumer waits long for whole batches, or has no effects and may have limited deliveries.
    """
    batch = consume.spec.batch
    if not isinstance(batch, int) and (stated(batch, "delay") or 0) >= LONG_WAIT:
        return True
    has_effect = bool(publishes_of_message(consume)) or any(map(_may_have_effect, calls_of_message(consume)))
    return (deliveries_of(consume) not in (None, inf) or hides_deliveries(consume)) and not has_effect


def _may_have_effect(call: Call) -> bool:
    """Return whether the call writes, or states no access and does not go to a store or cache."""
    # Most calls to a store are reads, so there only a stated write counts.
    return call.access == "write" or (call.access is None and not isinstance(call.target, Datastore | Cache))
