"""Finds consumer outages that last long enough for the queue to reject or drop what requests publish."""

from __future__ import annotations

from collections.abc import Iterator, Set
from itertools import takewhile

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cuts import Hit, SinglePoint
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.downtime import with_stated_recovery
from archlint.analysis.availability.expiring_protections import ExpiredProtection
from archlint.analysis.availability.losses import Instance
from archlint.analysis.formulas.requirements import Group
from archlint.analysis.load.consumers import sharing
from archlint.analysis.load.topics.inflow import TopicInflow
from archlint.analysis.memo import once
from archlint.analysis.operations.buffers import bytes_of_log, queue_of, rejects_when_full, time_until_rejected
from archlint.analysis.primitives.message_loss import is_stated_disposable
from archlint.analysis.primitives.messages import expiry_of, keeps_expired
from archlint.analysis.protections.model import Gap
from archlint.analysis.protections.single_points import MESSAGES_EXPIRE, QUEUE_DROPS, QUEUE_REJECTS
from archlint.analysis.requests.units import request_makes
from archlint.analysis.values import Known
from archlint.manifest.units import format_duration
from archlint.system.elements import Component, Consume, Topic


class _Overflow(Struct, frozen=True):
    """A topic that rejects or drops messages once all `readers` have been down for `after` seconds at peak."""

    topic: Topic
    readers: tuple[Consume, ...]
    after: float
    gap: Gap


def lapse_by_full_queue(component: Component, lost: Instance | Domain, analyses: Analyses) -> ExpiredProtection | None:
    """Return the flows that go down because a queue overflows before the component recovers from this loss."""
    failures = analyses.single_failures
    overflows = _overflows(analyses)
    if not overflows:
        return None
    has_no_alternative = Group((lost,)) in failures.losses.groups.get(component, ())
    if not has_no_alternative:
        return None
    if isinstance(lost, Instance):
        failure = failures.failure_of(component)
    elif domain_failure := failures.failures.of_domain(lost):
        failure = with_stated_recovery(domain_failure, [component], lost.kind)
    else:
        return None
    for overflow in takewhile(lambda overflow: overflow.after < failure.recovery, overflows):
        stops_all_readers = component in _needed_by_all(overflow.readers, analyses)
        if not stops_all_readers:
            continue
        affected_flows = _hits(overflow, analyses)
        if not affected_flows:
            continue
        # The queue hides the outage until it overflows.
        remaining_outage = replace(failure, recovery=failure.recovery - overflow.after)
        critical = analyses.promises.matters(overflow.topic)
        point = SinglePoint(
            lost, component, (component,), "replicas", affected_flows, remaining_outage, critical=critical
        )
        lasts = format_duration(overflow.after)
        shortfall = overflow.gap.shortfall(topic=overflow.topic.label, lasts=lasts)
        return ExpiredProtection(point, overflow.after, shortfall)
    return None


@once
def _needed_by_all(readers: tuple[Consume, ...], analyses: Analyses) -> Set[Component]:
    """Return the components that all of these consumers depend on."""
    return set.intersection(*(set(analyses.promises.graph.needed_by([reader.consumer])) for reader in readers))


def _hits(overflow: _Overflow, analyses: Analyses) -> tuple[Hit, ...]:
    """Return the flows whose messages the topic rejects or loses.

    These are the flows that fail with the topic. If none does and the topic loses messages, they are the flows that may
    publish to it through an outbox or buffer.
    """
    failures = analyses.single_failures
    failing_with_topic = failures.hits(overflow.topic)
    if failing_with_topic or overflow.gap is QUEUE_REJECTS:
        return failing_with_topic
    # An outbox or buffer resends rejected messages, but not those that the broker accepts and then drops.
    by_flow: dict[object, Hit] = {}
    for publish in overflow.topic.publishers:
        if not publish.is_relayed and not publish.is_buffered:
            continue
        for hit in failures.hits(publish.publisher):
            if hit.flow is not None and request_makes(publish, hit.flow) is not False:
                by_flow[hit.flow] = hit
    return tuple(by_flow.values())


@once
def _overflows(analyses: Analyses) -> list[_Overflow]:
    """Return the known overflows of all topics that have consumers, earliest first."""
    topics = (topic for system in analyses.systems.values() for topic in system.topics.values() if topic.consumers)
    overflows = (overflow for topic in topics for overflow in _overflows_of(topic, analyses))
    return sorted(overflows, key=lambda overflow: overflow.after)


def _overflows_of(topic: Topic, analyses: Analyses) -> Iterator[_Overflow]:
    """Yield each way in which the topic rejects or drops messages while its consumers are down."""
    rejected_after = time_until_rejected(topic, analyses.load, analyses.measures)
    if rejected_after is not None:
        yield _Overflow(topic, tuple(topic.consumers), rejected_after, QUEUE_REJECTS)
    for after, gap in _times_until_lost(topic, analyses):
        # Each group of consumers misses the messages that it has not read.
        for consume in topic.consumers:
            if _suffers_a_loss(consume, topic, analyses):
                yield _Overflow(topic, tuple(sharing(consume)), after, gap)


def _suffers_a_loss(consume: Consume, topic: Topic, analyses: Analyses) -> bool:
    """Return whether deleting a message loses data: it is neither disposable nor moved to a dead-letter queue."""
    return not is_stated_disposable(topic, consume.consumer) and not keeps_expired(consume, topic, analyses.measures)


def _times_until_lost(topic: Topic, analyses: Analyses) -> Iterator[tuple[float, Gap]]:
    """Yield the seconds after which each declared limit deletes the messages that nothing consumes."""
    queue_capacity = queue_of(topic, analyses.load)
    if isinstance(queue_capacity, Known) and not rejects_when_full(topic, analyses.measures):
        yield queue_capacity.value.seconds, QUEUE_DROPS
    retained_bytes = bytes_of_log(topic)
    if retained_bytes and (inflow := TopicInflow(analyses.load, topic).bytes):
        yield retained_bytes / inflow, QUEUE_DROPS
    has_age_limit = topic.spec.retention is not None or topic.spec.max_age is not None
    if has_age_limit and (expiry := expiry_of(topic, analyses.measures)):
        yield float(expiry.value), MESSAGES_EXPIRE
