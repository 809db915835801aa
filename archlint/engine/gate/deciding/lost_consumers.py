"""Finds the messages that a manifest's consumer handled, and that are still sent to nobody after a change."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import TYPE_CHECKING

from archlint.analysis.requests.links import links_from
from archlint.engine.findings.between_systems import full_name
from archlint.engine.gate.deciding.lost_ends import component_now, findings_at_link
from archlint.phrases import listed
from archlint.production.edited_fields import UNCONSUMED
from archlint.system.elements import Caller, Component, Consume, Publish, System, Topic, stated

if TYPE_CHECKING:
    from archlint.engine.findings.results import ReportedFinding
    from archlint.engine.gate.deciding.new_findings import Comparison
    from archlint.engine.gate.loading.versions import Version
    from archlint.engine.gate.matching.systems import Pair
    from archlint.engine.trials import Linked

_OUTSIDE = "producers outside the manifest"
_MAX_NAMED = 4
_Systems = Mapping[str, System]


def lost_consumers(comparison: Comparison) -> Iterator[ReportedFinding]:
    """Yield a finding for each such topic, at the edit that ends its last consume or moves a publish to it."""
    joined = comparison.sides.joined
    for pair in dict.fromkeys(edit.pair for edit in comparison.sides.edits.stated):
        before = _systems(pair.old, joined.before if joined else None).get(pair.old_name)
        systems = _systems(pair.new, joined.after if joined else None)
        if before is None or pair.old is None:
            continue
        unread = {topic: link for link, topic in _ways_of_messages(before, pair, systems) if not _is_read(topic)}
        for topic, link in unread.items():
            # Deployment files have their own links, which the check compares.
            if (senders := _senders(topic)) and not pair.old.is_drafted(link.path):
                names = listed(
                    [f"'{_name(sender, pair)}'" if sender else _OUTSIDE for sender in senders], most=_MAX_NAMED
                )
                yield from findings_at_link(comparison, pair, link, UNCONSUMED, _name(topic, pair), names)


def _systems(version: Version | None, joined: Linked | None) -> _Systems:
    """Return the system of a version with those that references join with it, by name."""
    if version is None:
        return {}
    if joined is not None and version.name in joined.workspace.systems:
        return joined.workspace.systems
    return {version.name: version.system} if version.system else {}


def _ways_of_messages(before: System, pair: Pair, systems: _Systems) -> Iterator[tuple[Publish | Consume, Topic]]:
    """Yield each older publish and consume of a topic that was read, with the topic that has its messages now."""
    for publish in before.publishes:
        if publish.topic is not None and _is_read(publish.topic):
            yield from ((publish, topic) for topic in _topics_instead(publish, pair, systems))
    for consume in before.consumes:
        topic = component_now(consume.topic, pair, systems) if consume.topic else None
        if isinstance(topic, Topic) and _runs(consume.consumer):
            yield consume, topic


def _topics_instead(publish: Publish, pair: Pair, systems: _Systems) -> list[Topic]:
    """Return the topics to which a publisher sends in place of an older publish, unless one of them is read."""
    publisher = component_now(publish.publisher, pair, systems)
    if not isinstance(publisher, Caller) or publish.topic is None:
        return []
    topics = [other.topic for other in publisher.publishes if other.topic]
    old_topics = [component_now(old.topic, pair, systems) for old in publish.publisher.publishes if old.topic]
    added = [topic for topic in topics if topic not in old_topics]
    if component_now(publish.topic, pair, systems) in topics or any(map(_is_read, added)):
        return []
    return added


def _is_read(topic: Topic) -> bool:
    """Return whether something that runs consumes the topic, subscribes to it, or reads it by a call."""
    has_reader = any(_runs(target) for link in links_from(topic) for target in link.targets)
    return has_reader or any(call.reads for call in topic.incoming_calls)


def _senders(topic: Topic) -> list[Component | None]:
    """Return what fills the topic: publishers, or what it subscribes to. None means a stated `load`."""
    sources = (target for edge in (*topic.outgoing, *topic.broker.outgoing) for target in edge.targets)
    feeding = (part for source in sources for part in (source, *getattr(source, "topics", {}).values()))
    senders: list[Component | None] = [publish.publisher for publish in topic.publishers if _runs(publish.publisher)]
    senders += (part for part in feeding if any(topic in link.targets for link in links_from(part)))
    return list(dict.fromkeys(senders)) or ([None] if topic.spec.load is not None else [])


def _runs(component: Component) -> bool:
    return 0 not in (stated(component.spec, "replicas"), stated(component.spec, "replicas.max"))


def _name(component: Component, pair: Pair) -> str:
    return component.name if component.system.name == pair.name else full_name(component)
