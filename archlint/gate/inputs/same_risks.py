"""Joins the findings of a risk that both comparisons show, so that it is one block and one comment accepts it."""

from __future__ import annotations

from collections.abc import Container, Sequence

from msgspec.structs import replace

from archlint.engine.findings.results import FindingRemark, Report, ReportedFinding, with_remarks
from archlint.engine.reporting.causes import repeats_by_main_finding
from archlint.engine.suppression.one_cause import AcceptedCauses
from archlint.gate.inputs.pairing import RiskPair, is_weakening, line_of, risk_pairs
from archlint.plugin import WARNING
lazy from archlint.gate.result import GateResult


def joined_findings(of_files: GateResult, of_manifests: Report, added: Container[str]) -> list[ReportedFinding]:
    """Return the findings of both comparisons, with each shared risk once. The change adds the `added` systems."""
    in_files = of_files.report.findings
    pairs = list(risk_pairs(in_files, of_manifests.findings, of_files))
    joining = _Joining([*in_files, *of_manifests.findings], pairs)
    for pair in pairs:
        joining.accept(pair, pair.in_files, pair.in_manifest)
    for pair in pairs:
        if pair.in_manifest.system not in added:  # a first manifest can't vouch for its change
            joining.accept(pair, pair.in_manifest, pair.in_files)
    for pair in pairs:
        joining.show_once(pair)
    return [*joining.remaining(in_files), *map(_with_own_causes, joining.remaining(of_manifests.findings))]


class _Joining:
    """What becomes of the paired findings. They go by `id`, because both comparisons may have equal ones."""

    def __init__(self, findings: Sequence[ReportedFinding], pairs: Sequence[RiskPair]) -> None:
        self._accepted: dict[int, ReportedFinding] = {}
        self._accepted_at: dict[int, tuple[str, int]] = {}
        self._shown: dict[int, ReportedFinding] = {}
        self._repeated: set[int] = set()
        paired = {id(finding) for pair in pairs for finding in (pair.in_files, pair.in_manifest)}
        unpaired = [finding for finding in findings if id(finding) not in paired and _fails_as(finding) >= WARNING]
        self._groups_with_more = {finding.group for finding in unpaired if finding.group}
        unpaired_ids = set(map(id, unpaired))
        repeats = repeats_by_main_finding(findings)
        self._naming_more = {main for main, named in repeats.items() if not unpaired_ids.isdisjoint(map(id, named))}

    def accept(self, pair: RiskPair, counterpart: ReportedFinding, finding: ReportedFinding) -> None:
        """Suppress the finding if a new ignore or waiver accepts its counterpart, and that hides no other risk."""
        suppression = self._accepted.get(id(counterpart), counterpart).suppressed
        if finding.suppressed or suppression is None or not suppression.is_new:
            return
        if _hidden_risks(finding) or not _stands_for(counterpart, finding):
            return
        # Through the manifest, a comment in a deployment file reaches a weakening on its line, but no other overlay.
        if id(counterpart) in self._accepted and self._accepted_at[id(counterpart)] != line_of(finding):
            return
        self._accepted[id(finding)] = replace(finding, suppressed=suppression, needed_ignores=(), ignore_choices=())
        self._accepted_at[id(finding)] = line_of(counterpart)
        if pair.is_on_one_line or id(counterpart) in self._accepted:
            self._repeated.add(id(finding))

    def show_once(self, pair: RiskPair) -> None:
        """Keep only the finding that says more, unless the other one is needed too."""
        counterparts = pair.in_files, pair.in_manifest
        if any(id(finding) in self._accepted or id(finding) in self._repeated for finding in counterparts):
            return
        shown, repeated = sorted(counterparts, key=self._rank, reverse=True)
        if not _stands_for(shown, repeated) or (repeated.suppressed and repeated.code != shown.code):
            return
        if pair.is_on_one_line:
            self._repeated.add(id(repeated))
        elif not any(finding.suppressed for finding in counterparts) and not self._is_needed(repeated, shown):
            self._repeated.add(id(repeated))
            self._shown[id(shown)] = _naming_both(self._shown.get(id(shown), shown), repeated)

    def remaining(self, findings: Sequence[ReportedFinding]) -> list[ReportedFinding]:
        """Return what is left of one comparison's findings. An accepted finding covers those with its cause."""
        causes = AcceptedCauses(self._accepted[id(finding)] for finding in findings if id(finding) in self._accepted)
        replaced = self._shown | self._accepted
        kept = (replaced.get(id(finding), finding) for finding in findings if id(finding) not in self._repeated)
        return list(map(causes.extend_to, kept))

    def _rank(self, finding: ReportedFinding) -> tuple[object, ...]:
        weight = finding.suppressed is None, _fails_as(finding), not is_weakening(finding), finding.severity
        has_company = id(finding) in self._naming_more or finding.group in self._groups_with_more
        return *weight, len(_hidden_risks(finding)), has_company

    def _is_needed(self, repeated: ReportedFinding, shown: ReportedFinding) -> bool:
        """Return whether the finding leads to further risks, which its counterpart doesn't."""
        return id(repeated) in self._naming_more or not _hidden_risks(repeated) <= _hidden_risks(shown)


def _stands_for(counterpart: ReportedFinding, finding: ReportedFinding) -> bool:
    """Return whether the counterpart can replace the finding. A blocking risk stands for the weakening behind it."""
    if is_weakening(counterpart) == is_weakening(finding):
        return True
    return is_weakening(finding) and counterpart.severity >= WARNING and counterpart.fails_at_most is not None


def _fails_as(finding: ReportedFinding) -> int:
    """Return the severity with which the finding counts for `--fail-on`, or 0."""
    return 0 if finding.suppressed else min(finding.severity, finding.fails_at_most or 0)


def _hidden_risks(finding: ReportedFinding) -> set[str]:
    """Return the checks of the other new risks that only show once this finding is accepted."""
    return {selector for choice in finding.ignore_choices[1:] for selector in choice.lasting.selectors}


def _naming_both(shown: ReportedFinding, repeated: ReportedFinding) -> ReportedFinding:
    edits = tuple(dict.fromkeys((*shown.edits, *repeated.edits))) if shown.edits else ()
    # The heading of a block names its edits.
    is_in_heading = any(edit.file == repeated.file for edit in edits)
    remark = FindingRemark(f"The same risk is at {repeated.file}:{repeated.place.line}", is_detail=is_in_heading)
    named = shown if remark in shown.remark_records else with_remarks(shown, remark)
    return replace(named, edits=edits)


def _with_own_causes(finding: ReportedFinding) -> ReportedFinding:
    # Both systems may have the same name, and findings with one cause are shown as one.
    return replace(finding, causes=tuple(("manifest", *cause) for cause in finding.causes))
