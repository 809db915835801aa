"""Tries the Fixes of the findings that a run shows, the most urgent first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

from archlint.engine.advised_values import advised_values_by_alternative, amount_of
from archlint.engine.fixes.second_changes import complete_fix
from archlint.engine.fixes.trials import MIN_TRIAL_COST, Budget, FixTrials, may_cause
from archlint.engine.linting import Linked, load_and_link, settings_finder
from archlint.engine.priority import by_urgency
from archlint.files.live_manifests import is_live
from archlint.records import replace

if TYPE_CHECKING:
    from archlint.engine.registry import Registry
    from archlint.engine.request import Request
    from archlint.engine.results import AdvisedValue, Report, ReportedFinding, TriedFix
    from archlint.files.discovery import Source

TRIAL_BUDGET = 1_000
"""Components that the trials of a run may check in total: 25 trials of a small system, 5 of 200 components."""
GATE_TRIAL_BUDGET = 4_000
"""The same with `--new-since`, where the author of the change is about to follow the Fix."""
LARGE_WORKSPACE = 200
"""Components from which a plain manifest is tried without the other manifests of the run."""


def try_fixes(
    findings: Sequence[ReportedFinding],
    report: Report,
    sources: Sequence[Source],
    request: Request,
    registry: Registry,
    whole: Linked | None,
) -> Iterator[TriedFix]:
    """Try the Fix of each finding, and yield the Fixes that must be rewritten because they add risks.

    `report` is the report of these sources, without what a comparison adds. `whole` saves reading them again.
    """
    size = report.summary.components
    is_split = size > LARGE_WORKSPACE and len(sources) > 1 and not request.overrides
    unchanged = None if is_split or request.select else report
    budget = Budget(TRIAL_BUDGET if request.revision is None else GATE_TRIAL_BUDGET)
    # The gate that checks the repair also runs the checks that `--select` leaves out.
    request = replace(request, select=(), extend_select=(*request.select, *request.extend_select), before=None)
    settings_of = settings_finder(request, registry)
    remedies = {finding.fingerprint: finding.remedy for finding in report.findings}
    trials: dict[tuple[Source, ...], FixTrials] = {}
    for group in _group_by_system(findings):
        if budget.left < (MIN_TRIAL_COST if is_split else size):
            break
        needed = _sources_for_trial(group[0], sources) if is_split else tuple(sources)
        if needed not in trials:
            linked = load_and_link(needed, request, registry) if is_split or whole is None else whole
            trials[needed] = FixTrials(linked, request, settings_of, registry, budget, unchanged)
        for finding, added in _find_added_risks(group, trials[needed]):
            yield _complete_check_remedy(finding, remedies.get(finding.fingerprint, finding.remedy), added)


def _group_by_system(findings: Sequence[ReportedFinding]) -> list[list[ReportedFinding]]:
    """Return the findings in one list for each system, the most urgent first."""
    groups: dict[str, list[ReportedFinding]] = {}
    for finding in sorted(findings, key=by_urgency):
        groups.setdefault(finding.system, []).append(finding)
    return list(groups.values())


def _sources_for_trial(finding: ReportedFinding, sources: Sequence[Source]) -> tuple[Source, ...]:
    """Return the manifest that the finding is in, or all live manifests if it is in a deployment file."""
    manifest = tuple(source for source in sources if source.name == finding.file)
    return manifest or tuple(filter(is_live, sources))


def _find_added_risks(
    findings: Sequence[ReportedFinding], trials: FixTrials
) -> Iterator[tuple[ReportedFinding, Sequence[ReportedFinding]]]:
    """Yield each finding whose Fix adds risks, with these risks.

    Most Fixes add none, and one trial of all shows that. Only a Fix that may be the cause of a risk is tried alone.
    """
    system = trials.systems.get(findings[0].system)
    if system is None:
        return
    sharing = [finding for finding in findings if not _adds_shards_or_proxies(finding)]
    together = trials.run(system, _first_values(sharing)) if len(sharing) > 1 else None
    for finding in findings:
        values = advised_values_by_alternative(finding)[0]
        is_suspect = together is None or _adds_shards_or_proxies(finding) or may_cause(system, values, together)
        if is_suspect and (added := trials.run(system, values)):
            yield finding, added


def _adds_shards_or_proxies(finding: ReportedFinding) -> bool:
    """Return whether the finding's Fix sets the shards of a store or the nodes of a network.

    Each shard or proxy accepts more connections, so in a joint trial this Fix would hide what the others take.
    """
    paths = [value.path for value in advised_values_by_alternative(finding)[0]]
    return any(path.endswith(".shards") or (path.startswith("networks.") and path.endswith(".nodes")) for path in paths)


def _first_values(findings: Sequence[ReportedFinding]) -> list[AdvisedValue]:
    """Return the values of each Fix's first alternative, ascending, so that the highest wins for a shared field."""
    return sorted((value for finding in findings for value in advised_values_by_alternative(finding)[0]), key=amount_of)


def _complete_check_remedy(finding: ReportedFinding, check_remedy: str, added: Sequence[ReportedFinding]) -> TriedFix:
    """Complete the part of the remedy that the check wrote, and keep what a comparison has added after it."""
    fix = complete_fix(replace(finding, remedy=check_remedy), added)
    return replace(fix, remedy=finding.remedy.replace(check_remedy, fix.remedy, 1))
