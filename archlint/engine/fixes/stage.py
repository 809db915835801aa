"""The last stage of a run: tries the Fixes. It costs nothing unless a shown finding advises a value."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from typing import TYPE_CHECKING

from archlint.engine.fixes.plan import alternative_to_try, plan_trials
from archlint.engine.results import Report, TriedFix
from archlint.files.log import debug, stage
from archlint.plugin import WARNING, Trait
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.linting import Linked
    from archlint.engine.registry import Registry
    from archlint.engine.request import Request
    from archlint.files.discovery import Source

Cache = Callable[[Sequence[str], Callable[[], list[TriedFix]]], list[TriedFix]]
TOO_LARGE = "this run is too large to try each Fix against shared limits: check again after you follow one"


def with_tried_fixes(
    report: Report,
    sources: Sequence[Source],
    request: Request,
    uncompared: Report | None = None,
    *,
    registry: Registry,
    cache: Cache | None = None,
    linked: Linked | None = None,
) -> Report:
    """Return the report with the remedies of its risks completed by trying their advised values.

    In a comparison, `uncompared` is the report on the newer revision alone. `linked` has the systems of all
    sources, if the run still holds them.
    """
    # A check that hangs or crashes would do so again in each trial.
    if not request.tries_fixes or report.faults:
        return report
    checked = uncompared or report
    plan = plan_trials(checked.summary.components, len(sources), request)
    risks = [finding for finding in report.unsuppressed if finding.harm and finding.remedy]
    if risks and plan.least_cost > plan.budget:
        return replace(report, notes=(*report.notes, TOO_LARGE))
    # The Fix for a shared budget gives back what other Fixes take, so it needs no trial.
    findings = [risk for risk in risks if Trait.SHARED_BUDGET not in risk.traits and alternative_to_try(risk)]
    if not findings:
        return report

    def try_all() -> list[TriedFix]:
        """Run the trials, and return the Fixes that they rewrite."""
        from archlint.engine.fixes.run import try_fixes

        debug("trying Fixes: each trial passes the stages again")
        with stage("try"):
            return list(try_fixes(findings, checked, sources, request, registry, linked, plan))

    tried = cache([finding.fingerprint for finding in findings], try_all) if cache else try_all()
    return _with_results(report, {fix.fingerprint: fix for fix in tried})


def _with_results(report: Report, fixes: Mapping[str, TriedFix]) -> Report:
    """Return the report with the rewritten Fixes, and with notes on the trials that were refused or skipped."""
    findings = []
    notes = list(report.notes)
    for finding in report.findings:
        fix = fixes.get(finding.fingerprint)
        findings.append(finding.with_alternatives(fix.alternatives) if fix and not fix.is_skipped else finding)
        if fix and fix.refusal:
            notes.append(f"the Fix of {finding.selector} at {finding.path} could not be tried: {fix.refusal}")
    skipped = {fingerprint for fingerprint, fix in fixes.items() if fix.is_skipped}
    if any(finding.severity >= WARNING for finding in report.findings if finding.fingerprint in skipped):
        notes.append(TOO_LARGE)
    return replace(report, findings=tuple(findings), notes=tuple(notes))
