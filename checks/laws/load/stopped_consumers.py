"""Consumer groups that have no instances, although their topic still gets messages."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least
from archlint.analysis.load.concurrency import field_of_runs
from archlint.analysis.load.consumers import has_no_instances, is_stopped, pace_of, parallelism
from archlint.analysis.load.topics.senders import OUTSIDE_PRODUCERS, senders_of
from archlint.analysis.requests.covers import zero_instances_field
from archlint.analysis.technology import behaves, is_log
from archlint.analysis.timing.library_defaults import JOB_QUEUES
from archlint.analysis.usage.consumers import consumers_for, first_in_group
from archlint.checks.fixes.replica_counts import more_partitions, scale_to
from archlint.common.phrases import listed
from archlint.fix import joined
from archlint.plugin import ERROR, WARNING, Consume, Evidence, Finding, Related, Remedy, Trait, edit, either, show
from archlint.system.elements import Caller, Component, Topic, given

_FEWEST_CONSUMERS = 2
"""One consumer would be a single point of failure."""
_MAX_NAMED = 4


def stopped_group_findings(consume: Consume, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if messages are still sent to a consumer group whose members all have no instances."""
    topic = given(consume.topic)
    service = consume.consumer
    has_ungrouped_peer = _has_ungrouped_peer(consume)
    shares_queue = has_ungrouped_peer and not (is_log(topic) or behaves(topic, "fans-out"))
    if shares_queue or consume is not first_in_group(consume):
        return
    declared_senders = senders_of(topic)
    senders = declared_senders or _likely_senders_of(topic)
    if not senders:
        return
    labels = [f"'{sender.label}'" if sender else OUTSIDE_PRODUCERS for sender in senders]
    sender_names = listed(labels, most=_MAX_NAMED)
    assumptions = []
    if not declared_senders:
        assumptions.append(f"'{topic.label}' gets messages from {sender_names}")
    if has_ungrouped_peer:
        assumptions.append(f"'{service.label}' is a consumer group of its own. If not, set `group`")
    rate = analyses.load.at_least(topic)
    at_rate = f" at {show(rate, '/s')}" if rate else ""
    service_field = (zero_instances_field(service) or field_of_runs(service)) if is_stopped(service) else ""
    yield Finding(
        at=consume,
        field="instances",
        severity=ERROR if rate and not assumptions else WARNING,
        rule="stopped",
        summary=f"'{service.label}' has no instances to consume '{topic.label}'",
        message=(
            f"'{service.label}' has no instances consuming '{topic.label}' (`{service_field or 'instances'}` is 0), so "
            f"messages from {sender_names} pile up{at_rate} and are never processed"
        ),
        evidence=(Evidence("peak rate in", rate, "/s"),) if rate else (),
        assumes="; ".join(assumptions),
        remedy=either(
            _advise_start(consume, service_field, rate, analyses),
            "If the consumer is retired, remove it, and stop sending messages that nothing else consumes",
        ),
        caused_by=Related(service, "has no instances", service_field) if service_field else None,
        mistake=True,
        harm=4,
        traits=(Trait.NO_CONSUMER,) if declared_senders else (Trait.NO_CONSUMER, Trait.GUESS),
    )


def _likely_senders_of(topic: Topic) -> list[Component]:
    """Return the running components that use the topic's broker, or the datastore of its jobs, but don't consume.

    Return [] if the broker has another topic that they may be using instead.
    """
    broker = topic.broker
    consumers = {consume.consumer for other in broker.topics.values() for consume in other.consumers}
    edges = list(broker.incoming)
    if broker.spec.mode == JOB_QUEUES and all(map(is_stopped, consumers)):
        edges += (use for edge in broker.outgoing for store in edge.targets for use in store.incoming)
    elif len(broker.topics) > 1:
        return []
    users = dict.fromkeys(edge.source for edge in edges if edge.kind in ("call", "depends_on"))
    return [user for user in users if isinstance(user, Caller) and user not in consumers and not is_stopped(user)]


def _has_ungrouped_peer(consume: Consume) -> bool:
    """Return whether another consumer of the topic runs, and may be in the same group because neither sets `group`."""
    if consume.spec.broadcast:
        return False
    peers = (peer for peer in given(consume.topic).consumers if not peer.spec.broadcast and not has_no_instances(peer))
    return consume.spec.group is None and any(peer.spec.group is None for peer in peers)


def _advise_start(consume: Consume, service_field: str, rate: float, analyses: Analyses) -> Remedy:
    """Return the instruction to raise each count that is 0, enough for `rate` if a consumer's throughput is known."""
    service = consume.consumer
    pace = pace_of(consume)
    needed = consumers_for(consume, rate / pace.rate / NEAR) if pace and pace.rate else 0
    count = max(_FEWEST_CONSUMERS, int(at_least(needed).value))
    limit = parallelism(consume)
    if limit is not None and needed <= limit.consumers:
        count = max(1, min(count, limit.consumers))
    steps: list[Remedy] = []
    if service_field.startswith("settings."):
        steps.append(f"Raise `{service_field}` of '{service.label}' to " + edit(service_field, count, service))
    elif service_field:
        steps.append(scale_to(service, count))
    if consume.spec.instances == 0:
        steps.append("Start the consumers, and set `instances` to " + edit("instances", count))
    if limit is not None and limit.field == "partitions" and count > limit.consumers:
        steps.append("Raise " + more_partitions(given(consume.topic), count, analyses))
    return joined(". ", steps)
