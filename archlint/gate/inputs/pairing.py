"""Pairs the findings that are one risk in the gate's two comparisons: on one line, or on one field of a component."""

from __future__ import annotations

import os
from collections import defaultdict
from collections.abc import Iterator, Sequence
from typing import NamedTuple

from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.findings.scope import includes_folder
from archlint.files.discovery import is_manifest
from archlint.knowledge.languages import is_source_code
from archlint.manifest.names import normal
from archlint.plugin import Trait
lazy from archlint.engine.findings.results import Report, ReportedFinding
lazy from archlint.gate.result import ChangeSummary, GateResult

_Field = tuple[str, ...]


class RiskPair(NamedTuple):
    """One risk in both comparisons."""

    in_files: ReportedFinding
    in_manifest: ReportedFinding

    @property
    def is_on_one_line(self) -> bool:
        return line_of(self.in_files) == line_of(self.in_manifest)


def risk_pairs(
    in_files: Sequence[ReportedFinding], in_manifests: Sequence[ReportedFinding], of_files: GateResult
) -> Iterator[RiskPair]:
    """Yield each finding of the result `of_files` with each finding of the manifests that is the same risk."""
    by_line: dict[tuple[str, int], list[ReportedFinding]] = defaultdict(list)
    for finding in in_manifests:
        by_line[line_of(finding)].append(finding)
    by_name = _Namesakes(in_manifests, of_files.report)
    for finding in in_files:
        on_line = [other for other in by_line.get(line_of(finding), ()) if _is_one_risk_on_line(finding, other)]
        yield from (RiskPair(finding, other) for other in on_line)
        namesakes = by_name.of(finding)
        fields = _fields(finding, of_files.summary) if namesakes else ()
        yield from (RiskPair(finding, other) for other in namesakes if _is_one_risk(finding, fields, other))


def is_weakening(finding: ReportedFinding) -> bool:
    return Trait.WEAKENING in finding.traits


def line_of(finding: ReportedFinding) -> tuple[str, int]:
    return finding.file, finding.place.line


class _Namesakes:
    """Finds the manifests' findings on a deployed component. Either its name or its folder may differ, but not both."""

    def __init__(self, in_manifests: Sequence[ReportedFinding], of_files: Report) -> None:
        self._by_name: dict[str, list[ReportedFinding]] = defaultdict(list)
        for finding in in_manifests:
            if finding.component and is_manifest(os.path.basename(finding.file)):
                self._by_name[normal(finding.component)].append(finding)
        sites = of_files.scope.sites.values()
        self._deployed = {normal(name) for site in sites for name in site.whole_components}
        self._files = [file for site in sites for file in site.files if not is_manifest(os.path.basename(file))]

    def of(self, finding: ReportedFinding) -> list[ReportedFinding]:
        """Return one manifest's findings on the finding's component."""
        name = normal(finding.component)
        if same_name := _of_nearest_manifest(self._by_name.get(name, ()), finding.file):
            return same_name
        # A release or a namespace often adds a prefix, as in `production-web`.
        for short_name in (short for short in self._by_name if name.endswith(f"-{short}")):
            if self._is_only_candidate(short_name):
                return _of_nearest_manifest(self._by_name[short_name], finding.file)
        # A manifest in a folder such as `docs` has no deployment files of its own.
        elsewhere = [other for other in self._by_name.get(name, ()) if not self._has_own_files(other.file)]
        return elsewhere if len({other.file for other in elsewhere}) == 1 else []

    def _is_only_candidate(self, short_name: str) -> bool:
        return sum(f"-{name}".endswith(f"-{short_name}") for name in self._deployed) == 1

    def _has_own_files(self, manifest: str) -> bool:
        return any(_is_above(manifest, file) for file in self._files)


def _of_nearest_manifest(findings: Sequence[ReportedFinding], file: str) -> list[ReportedFinding]:
    above = sorted({finding.file for finding in findings if _is_above(finding.file, file)})
    nearest = max(above, key=lambda manifest: len(os.path.realpath(os.path.dirname(manifest))), default=None)
    return [finding for finding in findings if finding.file == nearest]


def _is_above(manifest: str, file: str) -> bool:
    return includes_folder([os.path.dirname(manifest)], file)


def _fields(finding: ReportedFinding, summary: ChangeSummary) -> list[_Field]:
    """Return the finding's field. A weakening in a deployment file only has a line, so return those that it sets."""
    if not is_weakening(finding):
        return [_field(finding.path)]
    return [_field(edit.path) for edit in summary.edits if (edit.file, edit.line) == line_of(finding)]


def _field(route: str) -> _Field:
    """Return the steps of a route below its component."""
    return tuple(map(normal, route_steps(route)[2:]))


def _is_one_risk(finding: ReportedFinding, fields: Sequence[_Field], counterpart: ReportedFinding) -> bool:
    counterpart_field = _field(counterpart.path)
    # In one comparison too, the risk that an edit adds is shown in place of the weakened safeguard.
    if is_weakening(finding) or is_weakening(counterpart):
        return any(_overlap(field, counterpart_field) for field in fields)
    return _rule(finding) == _rule(counterpart) and counterpart_field in fields


def _is_one_risk_on_line(finding: ReportedFinding, counterpart: ReportedFinding) -> bool:
    if is_weakening(finding) or is_weakening(counterpart):
        return True
    # An importer and the review of the code find the same retried writes, but report them under different checks.
    if is_source_code(finding.file) and all(Trait.DUPLICATE_WRITE in found.traits for found in (finding, counterpart)):
        return True
    return _rule(finding) == _rule(counterpart) and _field(finding.path) == _field(counterpart.path)


def _overlap(first: _Field, second: _Field) -> bool:
    """Return whether two fields are equal, or one is inside the other."""
    shared = min(len(first), len(second))
    return shared > 0 and first[:shared] == second[:shared]


def _rule(finding: ReportedFinding) -> tuple[str, str]:
    """Return the finding's selector, and its check's own key unless that only repeats the component or route."""
    return finding.selector, "" if finding.key in (finding.component, finding.path) else finding.key
