"""Finds which answers of a trial led to a finding. A trial puts its answer in many places at once."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.analysis.duplicates.resent_requests import resent_requests
from archlint.engine.findings.places import concrete_path
from archlint.engine.questions.specific import flows_behind, is_webhook
from archlint.system.elements import Call, Datastore, Element, Path, Topic
lazy from archlint.engine.running.outcomes import Raised


def answers_behind(raised: Raised, paths: Sequence[Path]) -> list[Path]:
    """Return the paths whose answer leads to the finding: the finding's field, else a field of the nearest element.

    A trial sets the same answer at all `paths` at once, so the cause of a finding has to be inferred.
    """
    finding = raised.finding
    is_about_flows = paths[0][0] == "flows"
    if is_about_flows and isinstance(finding.at, Call):
        return _paths_of_flows_to(finding.at, paths)
    finding_field = concrete_path(finding.at, finding.field)
    if finding_field in paths:
        return [finding_field]
    for elements in _nearest_first(raised):
        nearest = [path for element in elements for path in paths if path[: len(element.path)] == element.path]
        if nearest:
            is_joint_cause = len(elements) > 1
            return nearest if is_joint_cause else nearest[:1]
    # A flow's answer can cause findings on distant components.
    return [paths[0]] if is_about_flows else []


def all_answers_behind(raised: Raised, paths: Sequence[Path]) -> list[Path]:
    """Return `answers_behind`, then the paths at the other components in the finding, such as all on one host."""
    named = {element.path for element in _named_elements(raised)}
    return list(dict.fromkeys((*answers_behind(raised, paths), *(path for path in paths if path[:-1] in named))))


def _named_elements(raised: Raised) -> list[Element]:
    finding = raised.finding
    related = (place.at for place in (finding.caused_by, *finding.related) if place is not None)
    return [finding.at, raised.subject, *related, *finding.concerns]


def _paths_of_flows_to(call: Call, paths: Sequence[Path]) -> list[Path]:
    """Return the paths of all flows that lead to the call, a webhook first."""
    path_of = {flow: path for path in paths if (flow := call.system.flows.get(str(path[1])))}
    # Other flows may pass the same services, but only to read.
    writing = {request.flow for request in resent_requests(call)}
    flows = [flow for flow in flows_behind([call], path_of) if flow in writing or not writing]
    return [path_of[flow] for flow in sorted(flows, key=is_webhook, reverse=True)]


def _nearest_first(raised: Raised) -> Iterator[Sequence[Element]]:
    """Yield groups of elements, from those in the finding to their neighbours. A group causes the finding jointly."""
    finding = raised.finding
    named = _named_elements(raised)
    yield [finding.at]
    if isinstance(finding.at, Datastore):  # a service that the finding names may also call other stores
        yield finding.at.incoming_calls
    yield from ([element] for element in named[1:])
    for element in named:
        yield from _groups_next_to(element)
    if (component := finding.at.component) is not None:
        # The call comes before its caller, which may also call other targets.
        yield [edge.item for edge in component.incoming if edge.call is not None]
        yield from ([edge.source] for edge in component.incoming)
        yield from ([target] for edge in component.outgoing for target in edge.targets)


def _groups_next_to(element: Element) -> Iterator[Sequence[Element]]:
    """Yield an element's neighbours: a call's targets and networks, a topic's users, then its topics and owner."""
    if isinstance(element, Call):
        for target in element.targets:
            yield [target]
        yield element.through
    if isinstance(element, Topic):
        for consume in element.consumers:
            yield [consume]
        yield element.publishers
    topics = (getattr(element, "topic", None), getattr(element, "dead_letter", None))
    yield [topic for topic in topics if topic]
    if element.component is not None:
        yield [element.component]
