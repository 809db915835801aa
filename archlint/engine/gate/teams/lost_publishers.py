"""Finds the topics that another team consumes, and to which nothing publishes after a change."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.findings.between_systems import full_name, owner_of
from archlint.engine.findings.fingerprint import COMPONENT, Route
from archlint.engine.gate.deciding.lost_ends import component_now, findings_at_link
from archlint.phrases import listed
from archlint.production.edited_fields import UNPUBLISHED
from archlint.system.elements import Consume, System, Topic

if TYPE_CHECKING:
    from archlint.engine.findings.results import ReportedFinding
    from archlint.engine.gate.deciding.new_findings import Comparison
    from archlint.engine.gate.loading.added_loads import JoinedSystems

_MAX_NAMED = 4


def lost_publishers(comparison: Comparison, joined: JoinedSystems) -> Iterator[ReportedFinding]:
    """Yield a finding for each topic that another team consumes and that loses its last publisher."""
    edits = comparison.sides.edits
    # A system that cannot be read now is not among them: it has not stopped publishing.
    authors = [pair for pair in edits.pairs if any(_may_end_a_publish(edit.change.route) for edit in edits.of(pair))]
    for pair in authors:
        before = joined.before.workspace.systems.get(pair.old_name)
        publishes = {publish.topic: publish for publish in before.publishes} if before else {}
        systems = joined.after.workspace.systems
        after = systems.get(pair.name)
        old_topics = {topic: component_now(topic, pair, systems) for topic in publishes if topic}
        added = [topic for topic in _published_topics(after) if topic not in old_topics.values()]
        for old_topic, topic in old_topics.items():
            if not isinstance(topic, Topic) or topic.publishers or topic.system.name in pair.pairing.renamed_others:
                continue
            external = (consume for consume in topic.consumers if consume.system.name != pair.name)
            if consumes := [consume for consume in external if not _has_moved(consume, added)]:
                names = listed(list(dict.fromkeys(map(_with_owner, consumes))), most=_MAX_NAMED)
                yield from findings_at_link(
                    comparison, pair, publishes[old_topic], UNPUBLISHED, full_name(topic), names
                )


def _may_end_a_publish(route: Route) -> bool:
    return route[0] == COMPONENT and (len(route) == 2 or route[2] in ("publishes", "calls", "operations"))


def _published_topics(system: System | None) -> list[Topic]:
    return [publish.topic for publish in system.publishes if publish.topic] if system else []


def _has_moved(consume: Consume, added: Sequence[Topic]) -> bool:
    """Return whether the consumer also reads one of the topics to which the messages now go."""
    return any(other.topic in added for other in consume.consumer.consumes)


def _with_owner(consume: Consume) -> str:
    owner = owner_of(consume.system, consume.consumer)
    return f"'{full_name(consume.consumer)}'" + (f" (owner: {owner})" if owner else "")
