"""Finds the topics that another team consumes, and to which nothing publishes after a change."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.common.phrases import listed
from archlint.engine.findings.between_systems import full_name, owner_of
from archlint.engine.findings.fingerprint import COMPONENT, Route
from archlint.gate.change_checks.lost_links import head_counterpart, run_at_link
from archlint.gate.matching.systems import SystemPair
from archlint.production.edited_fields import UNPUBLISHED
from archlint.system.elements import Consume, System, Topic
lazy from archlint.gate.change_checks.runs import ChangeCheckRun
lazy from archlint.gate.revision_pair import RevisionPair
lazy from archlint.gate.snapshots.added_loads import JoinedSystems

_MAX_NAMED = 4


def lost_publishers(change: RevisionPair, joined: JoinedSystems) -> Iterator[ChangeCheckRun]:
    """Yield a run for each topic that another team consumes and that loses its last publisher."""
    edits = change.edits
    # A system that cannot be read now is not among them: it has not stopped publishing.
    edited_systems = [
        pair for pair in edits.pairs if any(_may_end_a_publish(edit.change.route) for edit in edits.of(pair))
    ]
    for pair in edited_systems:
        yield from _runs_on_abandoned_topics(pair, change, joined)


def _runs_on_abandoned_topics(
    pair: SystemPair, change: RevisionPair, joined: JoinedSystems
) -> Iterator[ChangeCheckRun]:
    """Yield a run for each topic that this system leaves without a publisher while another one consumes it."""
    base = joined.base.workspace.systems.get(pair.base_name)
    base_publishes = {publish.topic: publish for publish in base.publishes} if base else {}
    systems = joined.head.workspace.systems
    head_topic_by_base = {topic: head_counterpart(topic, pair, systems) for topic in base_publishes if topic}
    published_now = _published_topics(systems.get(pair.name))
    newly_published = [topic for topic in published_now if topic not in head_topic_by_base.values()]

    for base_topic, topic in head_topic_by_base.items():
        if not isinstance(topic, Topic) or topic.publishers:
            continue
        if topic.system.name in pair.pairing.renamed_others:
            continue  # the change only switches to that system's new name
        external = (consume for consume in topic.consumers if consume.system.name != pair.name)
        stranded = [consume for consume in external if not _has_moved(consume, newly_published)]
        if stranded:
            names = listed(list(dict.fromkeys(map(_with_owner, stranded))), most=_MAX_NAMED)
            yield run_at_link(change, pair, base_publishes[base_topic], UNPUBLISHED, full_name(topic), names)


def _may_end_a_publish(route: Route) -> bool:
    """Return whether an edit at this route may remove a publish: it is on a whole component, or on what it sends."""
    if route[0] != COMPONENT:
        return False
    is_whole_component = len(route) == 2
    return is_whole_component or route[2] in ("publishes", "calls", "operations")


def _published_topics(system: System | None) -> list[Topic]:
    return [publish.topic for publish in system.publishes if publish.topic] if system else []


def _has_moved(consume: Consume, added: Sequence[Topic]) -> bool:
    """Return whether the consumer also reads one of the topics to which the messages now go."""
    return any(other.topic in added for other in consume.consumer.consumes)


def _with_owner(consume: Consume) -> str:
    owner = owner_of(consume.system, consume.consumer)
    return f"'{full_name(consume.consumer)}'" + (f" (owner: {owner})" if owner else "")
