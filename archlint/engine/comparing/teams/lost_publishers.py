"""Finds the topics that another team consumes, and to which nothing publishes after a change."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.comparing.deciding.hidden_findings import findings_on, line_origin
from archlint.engine.comparing.matching.parts import Part
from archlint.engine.findings.between_systems import full_name, owner_of
from archlint.engine.findings.fingerprint import COMPONENT, Route, fingerprint, route_steps
from archlint.engine.findings.places import route_of
from archlint.phrases import listed
from archlint.production.edited_fields import UNPUBLISHED, EditedField
from archlint.records import replace
from archlint.system.elements import Consume, Publish, System, Topic, given

if TYPE_CHECKING:
    from archlint.engine.comparing.deciding.new_findings import Comparison
    from archlint.engine.comparing.loading.added_loads import JoinedSystems
    from archlint.engine.comparing.matching.systems import Pair
    from archlint.engine.findings.results import ReportedFinding

_MAX_NAMED = 4


def lost_publishers(comparison: Comparison, joined: JoinedSystems) -> Iterator[ReportedFinding]:
    """Yield a finding at the edit that ends the last publish to each such topic."""
    edits = comparison.sides.edits
    # A system that cannot be read now is not among them: it has not stopped publishing.
    authors = [pair for pair in edits.pairs if any(_may_end_a_publish(edit.change.route) for edit in edits.of(pair))]
    for pair in authors:
        before = joined.before.workspace.systems.get(pair.old_name)
        publishes = {publish.topic: publish for publish in before.publishes} if before else {}
        after = joined.after.workspace.systems.get(pair.name)
        old_topics = {topic: _topic_now(topic, pair, joined) for topic in publishes if topic}
        added = [topic for topic in _published_topics(after) if topic not in old_topics.values()]
        for old_topic, topic in old_topics.items():
            if topic is None or topic.publishers or topic.system.name in pair.pairing.renamed_others:
                continue
            others = (consume for consume in topic.consumers if consume.system.name != pair.name)
            if consumes := [consume for consume in others if not _has_moved(consume, added)]:
                yield from _findings(comparison, pair, publishes[old_topic], consumes)


def _may_end_a_publish(route: Route) -> bool:
    return route[0] == COMPONENT and (len(route) == 2 or route[2] in ("publishes", "calls", "operations"))


def _published_topics(system: System | None) -> list[Topic]:
    return [publish.topic for publish in system.publishes if publish.topic] if system else []


def _topic_now(old: Topic, pair: Pair, joined: JoinedSystems) -> Topic | None:
    part = pair.pairing.new_part(Part(old.system.name, COMPONENT, old.name))
    system = joined.after.workspace.systems.get(part.system)
    topic = system.components.get(part.name) if system else None
    return topic if isinstance(topic, Topic) else None


def _has_moved(consume: Consume, added: Sequence[Topic]) -> bool:
    """Return whether the consumer also reads one of the topics to which the messages now go."""
    return any(other.topic in added for other in consume.consumer.consumes)


def _findings(
    comparison: Comparison, pair: Pair, publish: Publish, consumes: Sequence[Consume]
) -> Iterator[ReportedFinding]:
    topic = given(consumes[0].topic)
    manifest = (pair.new or publish.system).document.name
    subject = EditedField(
        at=line_origin(comparison, manifest, 1),
        effect=UNPUBLISHED,
        name=full_name(topic),
        field="publishes",
        owner=publish.publisher.name,
        text="",
        before="",
        shown=listed(list(dict.fromkeys(map(_with_owner, consumes))), most=_MAX_NAMED),
    )
    route = route_of(publish)
    for finding in findings_on(comparison, (subject,), pair.name, manifest, full_name(topic)):
        edits = comparison.edits(pair.name).at_routes([pair.moved(route_steps(route))], finding)
        line = edits[0].line if edits and edits[0].file == manifest else 1
        yield replace(
            finding,
            place=line_origin(comparison, manifest, line).place,
            excerpt=None if pair.new else "",
            path=route,
            component=pair.renamed(publish.publisher.name),
            fingerprint=fingerprint(finding.code, pair.name, route, full_name(topic)),
            key=full_name(topic),
            edits=edits,
        )


def _with_owner(consume: Consume) -> str:
    owner = owner_of(consume.system, consume.consumer)
    return full_name(consume.consumer) + (f" (owner: {owner})" if owner else "")
