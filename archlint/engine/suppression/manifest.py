"""Applies the ignores and waivers of manifests, then runs the checks whose subjects are ignores and waivers."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence

from msgspec.structs import replace

from archlint.engine.findings.results import Report
from archlint.engine.reporting.building import RunInput, add_outcomes, build_report
from archlint.engine.running.outcomes import Outcomes
from archlint.engine.running.subjects import ACCEPTANCE_SUBJECTS
from archlint.engine.suppression.admission import Admits
from archlint.engine.suppression.ignore_dates import notes_on_dates
from archlint.engine.suppression.ignores import CommentedText, Ignores, commented_manifest
from archlint.engine.suppression.marking import suppressed, with_findings
from archlint.engine.suppression.targets import Targets
from archlint.engine.suppression.waivers import Waivers
from archlint.plugin import Check

RunChecks = Callable[[Sequence[Check]], Outcomes]


def apply_ignores_and_waivers(
    report: Report, checked: RunInput, targets: Targets, run_checks: RunChecks, admits: Admits
) -> Report:
    """Return the report with the manifests' ignores and waivers applied, and with the findings about them.

    `run_checks` runs checks on the systems of the run. `admits` decides which ignores and waivers count.
    """
    systems = checked.workspace.systems.values()
    waivers = Waivers(systems, targets, checked.today, report.scope.sites, admits)
    ignores = Ignores(map(commented_manifest, systems), targets, report.scope.sites, admits)
    report = suppressed(report, [ignores, waivers])
    ignores.settle(report)
    waivers.settle(report)
    return _check_acceptances(_with_ignores(report, ignores), checked, run_checks)


def apply_ignores(
    report: Report,
    checked: RunInput,
    texts: Iterable[CommentedText],
    targets: Targets,
    run_checks: RunChecks,
    admits: Admits,
) -> Report:
    """Apply the ignore comments in files other than manifests, and add findings for invalid or unused ones."""
    ignores = Ignores(texts, targets, report.scope.sites, admits)
    ignores.widen_to_calls(report)
    report = suppressed(report, [ignores])
    ignores.settle(report)
    return _check_acceptances(_with_ignores(report, ignores), checked, run_checks)


def _with_ignores(report: Report, ignores: Ignores) -> Report:
    """Record where each ignore was used, and add a note for each of the team's ignores that has an end date."""
    own_ignores = (ignore for ignore in ignores.lasting if not ignore.system.is_other)
    notes = tuple(dict.fromkeys((*report.note_records, *notes_on_dates(own_ignores))))
    return replace(report, note_records=notes, ignore_uses=(*report.ignore_uses, *ignores.uses))


def _check_acceptances(report: Report, checked: RunInput, run_checks: RunChecks) -> Report:
    """Run the checks on ignores and waivers, and add their findings. Call `settle` first to mark unused ones."""
    checks = [check for check in checked.checks if check.subject in ACCEPTANCE_SUBJECTS]
    if not checks:
        return report
    outcomes = run_checks(checks)
    added = build_report(replace(checked, files=[]), outcomes).findings
    report = add_outcomes(report, outcomes, checks)
    return with_findings(report, (*report.findings, *added))
