"""Lowers the severity of findings that depend on guessed calls.

A guessed call may rank a finding, but is never its only reason. An address of the caller's own may be the reason for a
warning, which then names the call, but not for an error. Neither carries load, which the load model sees to.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from operator import attrgetter

from msgspec.structs import replace

from archlint.analysis.requests.paths import with_callers
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import LIVE_MANIFEST
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.engine.running.readings import lowered_for_guess
from archlint.plugin import INFO, WARNING, Finding, Severity
from archlint.system.elements import Component, Dependency, Element, Path, System
lazy from archlint.manifest.layers import MISREAD


def lower_findings_from_guesses(
    outcomes: Outcomes, second_run: Outcomes, guessed: Mapping[System, list[Path]], floor: Severity
) -> Outcomes:
    """Return the outcomes with each finding above `floor` no more severe than it is without the guessed calls.

    `second_run` has the outcomes of those findings' checks on the systems without these calls.
    """
    certain = _index_for_matching(second_run.raised, outcomes.raised)

    def lower_severity(raised: Raised) -> Raised:
        """Return the finding with at most its severity in the second run. If it is lowered, name the guess."""
        if not raised.check.harm or raised.severity <= floor:
            return raised
        without_guesses = _match(raised, certain)
        if without_guesses is not None and without_guesses.severity >= raised.severity:
            if floor > INFO:  # a message may name a call that is likely to exist
                return raised
            return replace(raised, finding=_with_certain_wording(raised.finding, without_guesses.finding))
        severity = floor if without_guesses is None else max(floor, without_guesses.severity)
        edge = _nearest_guess(raised, guessed)
        if severity > INFO:
            raised = replace(raised, inferred_call=_assumption_with_denial(edge))
        else:
            assumptions = (*raised.finding.also_assumes, _assumption(edge))
            raised = replace(raised, finding=replace(raised.finding, also_assumes=assumptions))
        return lowered_for_guess(raised, severity, edge.item.path if edge else None)

    return replace(outcomes, raised=list(map(lower_severity, outcomes.raised)))


def name_inferred_calls(outcomes: Outcomes, second_run: Outcomes, inferred: Mapping[System, list[Path]]) -> Outcomes:
    """Return the outcomes in which each warning names the inferred call that it rests on, if there is one.

    It does if it is gone or milder in `second_run`, which lacks these calls, or if it says something else there.
    """
    certain = _index_for_matching(second_run.raised, outcomes.raised)

    def with_call(raised: Raised) -> Raised:
        if not raised.check.harm or raised.severity != WARNING or raised.inferred_call:
            return raised
        other = _match(raised, certain)
        if other is not None and other.severity >= WARNING and other.finding.message == raised.finding.message:
            return raised
        edge = _nearest_guess(raised, inferred)
        return replace(raised, inferred_call=_assumption_with_denial(edge)) if edge else raised

    return replace(outcomes, raised=list(map(with_call, outcomes.raised)))


def _match(raised: Raised, index: Mapping[tuple[str, ...], Raised]) -> Raised | None:
    """Return the same finding of the second run, or None."""
    return (
        index.get(_identity_with_message(raised))
        or index.get(_identity(raised))
        or index.get(_identity_without_place(raised))
    )


def _index_for_matching(second_run: list[Raised], first_run: list[Raised]) -> dict[tuple[str, ...], Raised]:
    """Index each finding of the second run by the most specific key that can match one of the first run.

    If several findings get the same key, the most severe wins.
    """
    first_identities = set(map(_identity, first_run))
    first_messages = set(map(_identity_with_message, first_run))
    index = {}
    for raised in sorted(second_run, key=attrgetter("severity")):
        if _identity_with_message(raised) in first_messages:
            index[_identity_with_message(raised)] = raised
            continue
        has_moved = raised.finding.key and _identity(raised) not in first_identities
        index[_identity_without_place(raised) if has_moved else _identity(raised)] = raised
    return index


def _assumption(edge: Dependency | None) -> str:
    if edge is None:
        return "a call that archlint only inferred"
    return f"'{edge.source.label}' depends on '{edge.targets[0].label}' (inferred, not declared)"


def _assumption_with_denial(edge: Dependency | None) -> str:
    """Return the assumption that the dependency exists, followed by the edit that denies it."""
    if edge is None:
        return _assumption(edge)
    layers = edge.source.system.document.layers
    if layers is None or layers.is_exported:
        return f"{_assumption(edge)}. If not, remove that dependency"
    route = route_of(edge.item).removeprefix(f"{route_of(edge.source)}.")
    place = "" if layers.is_written else f" in {LIVE_MANIFEST}"
    return f"{_assumption(edge)}. If not, set `{MISREAD}: ['{route}']` on '{edge.source.label}'{place}"


def _with_certain_wording(finding: Finding, certain: Finding) -> Finding:
    """Return the finding with the message and evidence of `certain`, the same finding without the guessed calls.

    It stays as it is if the two differ in place or assumption.
    """
    is_same = (finding.assumes, route_of(finding.at)) == (certain.assumes, route_of(certain.at))
    if not is_same or finding.message == certain.message:
        return finding
    certain_places = {(route_of(related.at), related.field) for related in certain.related}
    related = tuple(other for other in finding.related if (route_of(other.at), other.field) in certain_places)
    wording = {
        name: getattr(certain, name)
        for name in ("message", "also_assumes", "source", "summary", "evidence", "exposure")
    }
    return replace(finding, related=related, **wording)


def _identity(raised: Raised) -> tuple[str, ...]:
    """Return the key that finds the same finding in the second run: its identity and its place."""
    return *raised.identity, route_of(raised.finding.at)


def _identity_with_message(raised: Raised) -> tuple[str, ...]:
    """Return a key that tells apart several findings of one check on the same element."""
    return *_identity(raised), raised.finding.message


def _identity_without_place(raised: Raised) -> tuple[str, ...]:
    """Return the code, system and key of a finding, to find it again if it has moved to another element.

    For example, the finding on a zone is placed at the first component that is needed.
    """
    return raised.check.code, raised.subject.system.name, raised.finding.key


def _nearest_guess(raised: Raised, guessed: Mapping[System, list[Path]]) -> Dependency | None:
    """Return the guessed call that the finding most likely rests on, or None."""

    def is_guessed(edge: Dependency) -> bool:
        return edge.item.path in guessed.get(edge.source.system, ())

    finding = raised.finding
    elements = [finding.at, raised.subject, *finding.concerns, *(related.at for related in finding.related)]
    edges = list(filter(is_guessed, _edges_around(elements)))
    own = (edge for element in elements for edge in edges if edge.item is element)
    # A caller that no flow reaches adds little to a finding.
    from_flows = (edge for edge in edges if any(caller.entered_by for caller in with_callers([edge.source])))
    return next(own, None) or next(from_flows, None) or next(iter(edges), None)


def _edges_around(elements: list[Element]) -> Iterator[Dependency]:
    """Yield the edges that lead to the elements' components, then those that lead from them, each nearest first."""
    owners = (element.component or getattr(element, "entry", None) for element in elements)
    components: list[Component] = list(dict.fromkeys(filter(None, owners)))
    # The first component has the risk. The others, such as the entries of its flows, may have unrelated callers.
    for component in with_callers(components[:1]):
        yield from component.incoming
    seen = set(components)
    for component in components:
        for edge in component.outgoing:
            yield edge
            components += [target for target in edge.targets if target not in seen]
            seen.update(edge.targets)
