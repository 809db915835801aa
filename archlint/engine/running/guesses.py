"""Lowers the severity of findings that depend on guessed calls.

A guessed call may rank a finding, but is never its only reason. An address of the caller's own may be the reason for a
warning, but not for an error. Neither carries load, which the load model sees to.
"""

from __future__ import annotations

from collections.abc import Mapping
from operator import attrgetter

from msgspec.structs import replace

from archlint.engine.findings.places import route_of
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.engine.running.readings import lowered_for_guess
from archlint.plugin import INFO, Finding, Severity
from archlint.system.elements import Dependency, Path, System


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
        without_guesses = (
            certain.get(_identity_with_message(raised))
            or certain.get(_identity(raised))
            or certain.get(_identity_without_place(raised))
        )
        if without_guesses is not None and without_guesses.severity >= raised.severity:
            if floor > INFO:  # a message may name a call that is likely to exist
                return raised
            return replace(raised, finding=_with_certain_wording(raised.finding, without_guesses.finding))
        severity = floor if without_guesses is None else max(floor, without_guesses.severity)
        return _lower_and_name_guess(raised, severity, _nearest_guess(raised, guessed))

    return replace(outcomes, raised=list(map(lower_severity, outcomes.raised)))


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


def _lower_and_name_guess(raised: Raised, severity: Severity, edge: Dependency | None) -> Raised:
    """Lower the finding to `severity`, and add the guessed dependency to its assumptions."""
    guess = "a call that archlint only inferred"
    if edge:
        guess = f"'{edge.source.label}' depends on '{edge.targets[0].label}' (inferred, not declared)"
    finding = replace(raised.finding, also_assumes=(*raised.finding.also_assumes, guess))
    return lowered_for_guess(replace(raised, finding=finding), severity, edge.item.path if edge else None)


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
    """Return a guessed call to or from the finding's component, or None."""
    element = raised.finding.at
    component = element.component or getattr(element, "entry", None)
    edges = (*component.incoming, *component.outgoing) if component else ()
    guessed_edges: list[Dependency] = [edge for edge in edges if edge.item.path in guessed.get(edge.source.system, ())]
    for edge in guessed_edges:
        if edge.item is element:
            return edge
    return guessed_edges[0] if guessed_edges else None
