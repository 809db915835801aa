"""Finds the base findings that are gone only because their check lacks a value in the head."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from archlint.engine.findings.fingerprint import Route, route_steps
from archlint.engine.findings.results import THERE, Report, ReportedFinding
from archlint.engine.suppression.undecided import UnevaluatedPlaces
from archlint.gate.diff.classification import goes_with_old_key
from archlint.gate.diff.declared_values import no_longer_declared_links
from archlint.gate.diff.fields import ChangedField, overlap
from archlint.gate.matching.finding_keys import key_of
from archlint.manifest.field_paths import split_route
lazy from archlint.gate.deciding.hidden_values import newly_hidden_fields, newly_hidden_lines
lazy from archlint.gate.matching.findings import FindingMatches
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair


class MissingValues:
    """Its methods take a base finding that has no match in the head."""

    def __init__(self, change: RevisionPair) -> None:
        self._matching = change.matching
        self._base = change.documented_base.report
        self._head = change.head.report
        self._causes = change.causes
        self._unevaluated_places = cache(self._find_unevaluated_places)
        self._lost_values = cache(self._find_lost_values)
        self._hidden_values = cache(self._find_hidden_values)
        self._hidden_lines = cache(_find_hidden_lines)
        self._undeclared_links = cache(no_longer_declared_links)

    def may_be_undecided(self, finding: ReportedFinding) -> bool:
        """Return whether the check misses a value that may decide the finding, even one that the base lacked too."""
        pair = self._matching.pair_of(finding)
        if not self._unevaluated_places(finding.code).touches(pair.name, finding.path):
            return False
        route = pair.moved(route_steps(finding.path))
        needs = _missing_fields_at(self._head, finding)
        misses_own_field = any(route[-len(need) :] == need for need in needs)
        # A check of deployed objects only reports missing values that decide its result, and drafts don't list them.
        is_on_deployed_object = finding.address is not None
        if is_on_deployed_object or misses_own_field:
            return True
        # A check of many limits nearly always misses some value. That counts only if the change has taken one away.
        return any(_may_affect_check(lost, route, needs) for lost in self._lost_values(pair.name))

    def has_lost_a_value(self, finding: ReportedFinding) -> bool:
        """Return whether the finding is gone because the change removes or hides a value that the base had."""
        pair = self._matching.pair_of(finding)
        hidden = self._hidden_values(pair.name)
        # Many checks treat an unknown value as an unset one, and then report nothing instead of missing it.
        if self._comes_back_with(hidden, finding):
            return True
        if not self.may_be_undecided(finding):
            return False
        newly_missing = _missing_fields_at(self._head, finding) - _missing_fields_at(self._base, finding)
        if finding.address is not None:
            # A trial can't restore the values of a deployed object, so compare what its check misses.
            return bool(newly_missing) or not self._hidden_lines(pair).isdisjoint(_lines_of(finding))
        route = pair.moved(route_steps(finding.path))
        lost = list(dict.fromkeys([*hidden, *self._lost_values(pair.name)]))
        # The finding's own values, and a flow's load, need no trial. Other edits may keep it from coming back in one.
        near = {other[-1] for other in lost if other[:2] == route[:2] or other[0] == "flows"}
        if route in lost or any(need[-1] in near for need in newly_missing):
            return True
        # A link that is only imported is checked less strictly than a declared one.
        if any(route[: len(link)] == link for link in self._undeclared_links(pair)):
            return True
        return self._comes_back_with(lost, finding)

    def _comes_back_with(self, routes: list[Route], finding: ReportedFinding) -> bool:
        """Return whether the finding comes back when these fields get their base values."""
        if not routes:
            return False
        pair = self._matching.pair_of(finding)
        causes = self._causes(pair.name)
        fields = [causes.fields[route] for route in routes]
        comes_back = causes.reverting.has_finding_without(fields, finding.code, key_of(finding, pair))
        if comes_back is None:
            # Without a trial, assume that a finding depends on all values of its component.
            component = pair.moved(route_steps(finding.path))[:2]
            return any(route[:2] == component for route in routes)
        return comes_back

    def _find_unevaluated_places(self, code: str) -> UnevaluatedPlaces:
        return UnevaluatedPlaces((system, route) for _, system, route in self._head.scope.undecided([code]))

    def _find_lost_values(self, system: str) -> list[Route]:
        fields = self._causes(system).fields
        rejected = _settings_above_hard_limit(self._matching, system)
        return [route for route in _lost_values(fields) if route not in rejected or fields[route].head]

    def _find_hidden_values(self, system: str) -> list[Route]:
        pair = self._matching.pair(system)
        changed = self._causes(system).fields if pair.revisions else {}
        # A technology keeps its name if only its version is unknown.
        versionless = {route: field for route, field in changed.items() if _loses_version(field)}
        fields = _fields_without_value(changed) | versionless
        if not fields:
            return []
        return newly_hidden_fields(pair, fields)


def _find_hidden_lines(pair: SystemPair) -> set[str]:
    return newly_hidden_lines(pair)


def _lines_of(finding: ReportedFinding) -> list[str]:
    return [f"{finding.file}:{finding.place.line}", *(f"{other.file}:{other.place.line}" for other in finding.related)]


def _loses_version(field: ChangedField) -> bool:
    if field.route[-1] != "technology" or field.base is None or field.head is None:
        return False
    return "@" in str(field.base.data) and "@" not in str(field.head.data)


def _settings_above_hard_limit(matching: FindingMatches, system: str) -> set[Route]:
    """Return the routes of the settings that were above a hard limit.

    A draft may leave out such a setting once it is within the limit, so its absence is no lost value.
    """
    above_limit = (
        gone for gone in matching.unmatched_base if gone.limit_kind == "hard" and matching.pair_of(gone).name == system
    )
    routes = (matching.pair_of(gone).moved(route_steps(gone.path)) for gone in above_limit)
    return {route for route in routes if route[-2:-1] == ("settings",)}


def _missing_fields_at(report: Report, finding: ReportedFinding) -> set[Route]:
    """Return the fields that the finding's check misses at the finding's place."""
    needs: set[Route] = set()
    for group in report.not_evaluated:
        if group.code == finding.code:
            # These groups don't name their system, and call the system's own, empty route "system".
            no_system = ""
            subjects = UnevaluatedPlaces((no_system, "" if route == "system" else route) for route in group.components)
            if subjects.touches(no_system, finding.path):
                needs |= {tuple(split_route(need)) for need in group.needs}
    return needs


def _may_affect_check(lost: Route, finding_route: Route, needs: set[Route]) -> bool:
    """Return whether losing the field at the route `lost` may be why the finding's check no longer has a verdict.

    It may if the field belongs to the finding's component, shares a key with the check's missing `needs`, or belongs to
    a flow, whose load reaches distant components.
    """
    return (
        lost[:2] == finding_route[:2] or lost[0] == "flows" or any(step in lost[2:] for need in needs for step in need)
    )


def _lost_values(fields: Mapping[Route, ChangedField]) -> list[Route]:
    """Return the routes of the fields that lose their value in the change."""
    lost = []
    for route, field in _fields_without_value(fields).items():
        if goes_with_old_key(field, fields):
            continue
        # A removed flow counts as a lost value, but a removed call or component doesn't.
        if field.base and (field.base.text != THERE or route[0] == "flows"):
            lost.append(route)
    return lost


def _fields_without_value(fields: Mapping[Route, ChangedField]) -> dict[Route, ChangedField]:
    """Return the changed fields that have no known value in the head."""
    known = [route for route, field in fields.items() if field.head and field.head.is_known]
    # The value may only have changed its form, as when `replicas` becomes `replicas.min`.
    return {route: field for route, field in fields.items() if not any(overlap(route, other) for other in known)}
