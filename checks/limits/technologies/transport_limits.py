"""Messages that are too large for a broker, protocol or gateway on their way."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.technology import LIMIT_KEYS, may_have_limits
from archlint.plugin import ERROR, Cache, Component, Datastore, Finding, NotApplicable, Trait, Unknown, check
lazy from archlint.analysis.limits.comparison import Breach, Comparison
lazy from archlint.checks.limits.technologies.transport_findings import finding_of

SIZES = ("message_size", "request_size", "response_size", "async_request_size")
"""Measures of what is sent in one piece."""

REFUSE = frozenset({"hard", "quota", "default"})
"""Kinds of limit that reject a message. LIM004 reports what is only advised."""


def _may_limit_message_size(component: Component) -> bool:
    return not isinstance(component, Datastore | Cache) and may_have_limits(component)


@check(
    "LIM195",
    "message-over-transport-limit",
    severity=ERROR,
    applies=_may_limit_message_size,
    subsumes=("LIM001", "LIM002", "LIM003"),
    mentions=LIMIT_KEYS,
    harm=3,
    when=3,
    traits=(Trait.FAILS_REQUESTS,),
)
def message_over_transport_limit(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A message exceeds the size limit of a broker, protocol or gateway.

    What it finds: each publisher's message, or a call's `payload` or `response`, that exceeds any known size limit
    along its path:

    - producer and broker limits (Kafka, Pulsar, NATS, RabbitMQ, SQS, SNS, Kinesis, Event Hubs, Service Bus, Pub/Sub,
      EventBridge)
    - protocol limits (gRPC receives at most 4 MiB by default)
    - gateway and target limits (nginx, API Gateway, Lambda)

    The finding lists every exceeded limit, starting with the smallest, because they all have to be raised. A value in
    the manifest overrides the default, as in LIM002.

    Why it matters: oversized messages fail on every retry, and they often belong to your largest customers. Raising the
    limit in one place only moves the error to the next hop.

    At 3 AM: you see `RESOURCE_EXHAUSTED`, `RecordTooLargeException`, `Maximum Payload Violation` or 413, always for the
    same kind of message. Set those messages aside so they don't block the rest. Don't raise just one of the limits
    along the path.

    How to fix: store the data elsewhere and send a reference (the claim check pattern), or send it in chunks. Or raise
    the limit on the sender, broker and receiver together, and add the new values to the manifest.

    When it is wrong: the limit has already been raised but the manifest doesn't say so, or messages are compressed
    before they are sent.

    Sources: the documents that `archlint explain TECHNOLOGY` cites for each limit; for the example: grpc-go,
    `defaultClientMaxReceiveMessageSize` and `defaultServerMaxReceiveMessageSize`, 2026,
    https://github.com/grpc/grpc-go/blob/4793ad0474669eafbd5346c8a3d098fdfa542498/server.go; for the pattern: G. Hohpe
    and B. Woolf, Enterprise Integration Patterns, 2003, "Claim Check",
    https://www.enterpriseintegrationpatterns.com/patterns/messaging/StoreInLibrary.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls: [{to: catalogue, protocol: grpc, access: read, response: 9MiB, timeout: 2s}]
          catalogue: {replicas: 6}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout:
            calls: [{to: catalogue, protocol: grpc, access: read, response: 1MiB, timeout: 2s}]
          catalogue: {replicas: 6}
    """
    comparison = analyses.measures.compare(component)
    if comparison is None:
        raise NotApplicable
    compared = list(_enforced_size_limits(comparison))
    missing = {field for measure in SIZES for field in comparison.missing.get(measure, ())}
    if not compared and not missing:
        raise NotApplicable
    for breaches in _group_by_message(breach for breach in compared if exceeds(breach.exposure, 1)):
        yield finding_of(breaches)
    if missing:
        raise Unknown(*missing)


def _enforced_size_limits(comparison: Comparison) -> Iterator[Breach]:
    """Yield the comparisons of a size with a limit that rejects larger messages.

    These are the limits that certainly apply, and the mildest limit where one of several applies.
    """
    for breach in (*comparison.compared, *comparison.breaches):
        limit = breach.bound.limit
        if limit.measure in SIZES and limit.kind in REFUSE:
            yield breach


def _group_by_message(breaches: Iterator[Breach]) -> Iterator[list[Breach]]:
    """Yield the breaches of each message in each technology, the smallest limit first."""
    groups: dict[tuple[object, ...], list[Breach]] = {}
    for breach in breaches:
        measured = breach.measured
        limit = breach.bound.limit
        groups.setdefault((limit.technology, measured.at, measured.field), []).append(breach)
    for group in groups.values():
        unique = {(breach.bound.limit.name, breach.bound.amount): breach for breach in group}
        yield sorted(unique.values(), key=lambda breach: (breach.bound.amount, breach.bound.limit.name))
