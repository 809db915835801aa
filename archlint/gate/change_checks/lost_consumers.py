"""Finds the topics that still receive messages after a change, but no longer have a consumer."""

from __future__ import annotations

from collections.abc import Container, Iterator, Mapping, Sequence

from archlint.analysis.load.consumers import has_no_instances, is_stopped
from archlint.analysis.load.topics.senders import OUTSIDE_PRODUCERS, senders_of
from archlint.analysis.requests.links import links_from
from archlint.common.phrases import listed
from archlint.gate.change_checks.lost_links import head_counterpart, name_in, run_at_link, systems_around
from archlint.production.edited_fields import UNCONSUMED
from archlint.system.elements import Caller, Component, Consume, Publish, System, Topic
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.change_checks.runs import ChangeCheckRun
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair

_MAX_NAMED = 4
_Systems = Mapping[str, System]


def lost_consumers(change: RevisionPair, reported: Sequence[ReportedFinding]) -> Iterator[ChangeCheckRun]:
    """Yield a run for each topic that the change leaves with senders but no consumer, unless that is `reported`."""
    joined = change.joined
    for pair in change.edits.pairs:
        base = systems_around(pair.base, joined.base if joined else None).get(pair.base_name)
        systems = systems_around(pair.head, joined.head if joined else None)
        if base is None or pair.base is None or pair.head is None or not pair.base.is_written:
            continue
        for topic, run in _runs_in_system(change, pair, base, systems):
            yield run.with_findings(finding for finding in run.findings if not _is_reported(finding, topic, reported))


def _runs_in_system(
    change: RevisionPair, pair: SystemPair, base: System, systems: _Systems
) -> Iterator[tuple[Topic, ChangeCheckRun]]:
    """Yield each topic that the base system used and that now has senders but no consumer, with its run."""
    assert pair.base is not None
    deleted = _deleted_workloads(pair, systems)
    links_and_topics = _current_topics_of_links(base, pair, systems)
    unconsumed = {topic: link for link, topic in links_and_topics if not _is_read(topic, deleted)}
    for topic, link in unconsumed.items():
        senders = [sender for sender in senders_of(topic) if sender not in deleted]
        if not senders:
            continue
        if pair.base.is_drafted(link.path):  # the check compares the links of deployment files itself
            continue
        labels = [f"'{name_in(sender, pair)}'" if sender else OUTSIDE_PRODUCERS for sender in senders]
        sender_names = listed(labels, most=_MAX_NAMED)
        yield topic, run_at_link(change, pair, link, UNCONSUMED, name_in(topic, pair), sender_names)


def _deleted_workloads(pair: SystemPair, systems: _Systems) -> list[Component]:
    """Return the components that a live manifest still lists, although the change deletes their workloads."""
    revisions = pair.revisions
    if revisions is None or pair.base_draft is None or pair.name not in systems:
        return []
    deleted_addresses = {deployed.address for deployed in revisions.deleted if not revisions.is_out_of_sight(deployed)}
    orphan_names = {
        name for name in pair.pairing.head.orphans if pair.base_draft.addresses.get(name) in deleted_addresses
    }
    return [component for name, component in systems[pair.name].components.items() if name in orphan_names]


def _is_reported(finding: ReportedFinding, topic: Topic, reported: Sequence[ReportedFinding]) -> bool:
    """Return whether the deployment files already have this finding, at the topic's broker or at its worker."""
    for other in reported:
        if (other.system, other.selector) != (finding.system, finding.selector):
            continue
        # A topic is named `broker/topic`, and a finding at its broker has the second part as its key.
        is_at_broker = topic.name == f"{other.component}/{other.key}"
        is_at_worker = other.component == finding.component
        if is_at_broker or is_at_worker:
            return True
    return False


def _current_topics_of_links(
    base: System, pair: SystemPair, systems: _Systems
) -> Iterator[tuple[Publish | Consume, Topic]]:
    """Yield each base publish or consumer of a consumed topic, with the head topic that now gets those messages."""
    for publish in base.publishes:
        if publish.topic is not None and _is_read(publish.topic):
            yield from ((publish, topic) for topic in _topics_instead(publish, pair, systems))
    for consume in base.consumes:
        topic = head_counterpart(consume.topic, pair, systems) if consume.topic else None
        if isinstance(topic, Topic) and not has_no_instances(consume):
            yield consume, topic


def _topics_instead(publish: Publish, pair: SystemPair, systems: _Systems) -> list[Topic]:
    """Return the new topics that replace a removed publish, or [] if any of them has a consumer."""
    publisher = head_counterpart(publish.publisher, pair, systems)
    if not isinstance(publisher, Caller) or publish.topic is None:
        return []
    topics = [other.topic for other in publisher.publishes if other.topic]
    base_topics = [head_counterpart(base.topic, pair, systems) for base in publish.publisher.publishes if base.topic]
    added = [topic for topic in topics if topic not in base_topics]
    if head_counterpart(publish.topic, pair, systems) in topics or any(map(_is_read, added)):
        return []
    return added


def _is_read(topic: Topic, deleted: Container[Component] = ()) -> bool:
    """Return whether something that runs consumes the topic, subscribes to it, or reads it by a call."""
    links = (link for link in links_from(topic) if not (isinstance(link.item, Consume) and has_no_instances(link.item)))
    has_reader = any(not is_stopped(target) for link in links for target in link.targets if target not in deleted)
    return has_reader or any(call.reads for call in topic.incoming_calls)
