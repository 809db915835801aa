"""The last stage of a run: tries the Fixes. It costs nothing unless a shown finding advises a value."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.engine.findings.results import Report, ReportedAlternative, ReportedFinding, TriedFix
from archlint.engine.running.trial_budget import FOR_FIXES, FOR_FIXES_IN_GATE, TrialBudget
from archlint.files.log import debug, stage
from archlint.plugin import WARNING, Trait
lazy from archlint.engine.fixes.run import try_fixes
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.request import Request
lazy from archlint.engine.trials import LinkedManifests
lazy from archlint.files.discovery import Source

Cache = Callable[[Sequence[str], Callable[[], list[TriedFix]]], list[TriedFix]]
_Findings = tuple[ReportedFinding, ...]
LARGE_WORKSPACE = 200
"""Components from which a plain manifest is tried without the other manifests of the run."""
TOO_LARGE = "this run is too large to test every fix against shared limits, so check again after applying one"


def with_tried_fixes(
    report: Report,
    sources: Sequence[Source],
    request: Request,
    uncompared: Report | None = None,
    *,
    registry: Registry,
    cache: Cache | None = None,
    linked: LinkedManifests | None = None,
) -> Report:
    """Return the report with the remedies of its risks completed by trying their advised values."""
    return try_advised_values(report, sources, request, uncompared, registry=registry, cache=cache, linked=linked)[0]


def try_advised_values(
    report: Report,
    sources: Sequence[Source],
    request: Request,
    uncompared: Report | None = None,
    documented: _Findings = (),
    *,
    registry: Registry,
    cache: Cache | None = None,
    linked: LinkedManifests | None = None,
) -> tuple[Report, _Findings]:
    """Return the report, and the risks that a change only `documented`, with their Fixes tried.

    In a comparison, `uncompared` is the report on the head revision alone. `linked` has the systems of all
    sources, if the run still holds them.
    """
    # A check that hangs or crashes would do so again in each trial.
    if not request.tries_fixes or report.faults:
        return report, documented
    checked = uncompared or report
    components = checked.summary.components
    has_one_manifest_per_trial = components > LARGE_WORKSPACE and len(sources) > 1 and not request.overrides
    budget = TrialBudget(FOR_FIXES if request.revision is None else FOR_FIXES_IN_GATE)
    risks = [finding for finding in report.unsuppressed if finding.harm]
    risks += (finding for finding in documented if finding.harm and finding.severity >= WARNING)
    if not has_one_manifest_per_trial and components > budget.left and any(risk.alternatives for risk in risks):
        return report.with_notes([Note(TOO_LARGE)]), documented
    fixes = list(_fixes_to_try(risks))
    if not fixes:
        return report, documented

    def try_all() -> list[TriedFix]:
        """Run the trials, and return the Fixes that they rewrite."""
        debug("trying Fixes: each trial passes the stages again")
        with stage("try"):
            return list(
                try_fixes(
                    fixes, checked, sources, request, registry, linked, budget, is_split=has_one_manifest_per_trial
                )
            )

    tried = cache([finding.fingerprint for finding, _ in fixes], try_all) if cache else try_all()
    results = {fix.fingerprint: fix for fix in tried}
    return _with_results(report, results), tuple(_with_result(finding, results) for finding in documented)


def _fixes_to_try(risks: Sequence[ReportedFinding]) -> Iterator[tuple[ReportedFinding, ReportedAlternative]]:
    """Yield each risk whose Fix may cause another risk, with the alternative to try."""
    for risk in risks:
        # Such a Fix only frees a shared resource, such as connections, so it needs no trial.
        if Trait.SHARED_BUDGET in risk.traits:
            continue
        if alternative := alternative_to_try(risk):
            yield risk, alternative


def alternative_to_try(finding: ReportedFinding) -> ReportedAlternative | None:
    """Return the first alternative that sets a number or zones, or whose values are guessed."""
    for alternative in finding.alternatives:
        for value in alternative.values:
            if alternative.is_guessed or value.value[:1].isdigit() or value.path.endswith(".zones"):
                return alternative
    return None


def _with_results(report: Report, fixes: Mapping[str, TriedFix]) -> Report:
    """Return the report with the rewritten Fixes, and with notes on the trials that were rejected or skipped."""
    findings = []
    notes = []
    for finding in report.findings:
        fix = fixes.get(finding.fingerprint)
        findings.append(finding if finding.suppressed else _with_result(finding, fixes))
        if fix and fix.refusal:
            notes.append(f"the fix for {finding.selector} at {finding.path} couldn't be tested: {fix.refusal}")
    skipped = {fingerprint for fingerprint, fix in fixes.items() if fix.is_skipped}
    if any(finding.severity >= WARNING for finding in report.findings if finding.fingerprint in skipped):
        notes.append(TOO_LARGE)
    return replace(report, findings=tuple(findings)).with_notes(map(Note, notes))


def _with_result(finding: ReportedFinding, fixes: Mapping[str, TriedFix]) -> ReportedFinding:
    fix = fixes.get(finding.fingerprint)
    return finding.with_alternatives(fix.alternatives) if fix and not fix.is_skipped else finding
