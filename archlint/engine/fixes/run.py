"""Tries the Fixes of the findings that a run shows, the most urgent first."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from functools import partial

from msgspec.structs import replace

from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import AdvisedValue, Report, ReportedAlternative, ReportedFinding, TriedFix
from archlint.engine.fixes.trials import FixTrials
from archlint.engine.linting import load_and_link
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.advised_values import UnfitValueError
from archlint.engine.running.trial_budget import MIN_TRIAL_COST, TrialBudget
from archlint.engine.trials import LinkedManifests
from archlint.files.live_manifests import is_live
from archlint.plugin import quantity
lazy from archlint.engine.fixes.second_changes import TryValues, complete_fix
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.files.discovery import Source
lazy from archlint.system.elements import System

FixToTry = tuple["ReportedFinding", "ReportedAlternative"]


def try_fixes(
    fixes: Sequence[FixToTry],
    report: Report,
    sources: Sequence[Source],
    request: Request,
    registry: Registry,
    whole: LinkedManifests | None,
    budget: TrialBudget,
    *,
    is_split: bool,
) -> Iterator[TriedFix]:
    """Try the Fix of each finding, and yield those that add risks, fit no manifest, or find the budget spent.

    `report` is the report of these sources, without what a comparison adds. `whole` saves reading them again.
    With `is_split`, a trial has only one manifest.
    """
    unchanged = None if is_split or request.select else report
    least_cost = MIN_TRIAL_COST if is_split else report.summary.components
    # The gate that checks the repair also runs the checks that `--select` leaves out.
    request = replace(
        request.with_side(before=None), select=(), extend_select=(*request.select, *request.extend_select)
    )
    settings_of = settings_finder(request, registry)
    trials: dict[tuple[Source, ...], FixTrials] = {}
    for group in _group_by_system(fixes):
        if budget.left < least_cost:
            yield from (_skipped(finding) for finding, _ in group)
            continue
        first, _ = group[0]
        needed = _sources_for_trial(first, sources) if is_split else tuple(sources)
        if needed not in trials:
            linked = load_and_link(needed, request, registry) if is_split or whole is None else whole
            trials[needed] = FixTrials(linked, request, settings_of, registry, budget, unchanged)
        if system := trials[needed].systems.get(first.system):
            yield from _try_fixes_of_system(system, group, trials[needed])


def _group_by_system(fixes: Sequence[FixToTry]) -> list[list[FixToTry]]:
    """Return the Fixes in one list for each system, the most urgent first."""
    groups: dict[str, list[FixToTry]] = {}
    for finding, alternative in sorted(fixes, key=lambda fix: by_urgency(fix[0])):
        groups.setdefault(finding.system, []).append((finding, alternative))
    return list(groups.values())


def _sources_for_trial(finding: ReportedFinding, sources: Sequence[Source]) -> tuple[Source, ...]:
    """Return the manifest that the finding is in, or all live manifests if it is in a deployment file."""
    manifest = tuple(source for source in sources if source.name == finding.file)
    return manifest or tuple(filter(is_live, sources))


def _try_fixes_of_system(system: System, fixes: Sequence[FixToTry], trials: FixTrials) -> Iterator[TriedFix]:
    """Yield each fix that adds a risk, is invalid in the manifest, or is skipped because the budget is spent.

    Most Fixes add none, and one trial of all shows that. Only a Fix that may be the cause of a risk is tried alone.
    """
    combinable = [alternative for _, alternative in fixes if not _adds_shards_or_proxies(alternative)]
    combined_risks = None
    if len(combinable) > 1:
        with suppress(UnfitValueError):  # the trial of each Fix alone tells which
            combined_risks = trials.run(system, _ascending_values(combinable))
    for finding, alternative in fixes:
        is_alone = combined_risks is None or _adds_shards_or_proxies(alternative)
        if not is_alone and not trials.may_cause(system, alternative.values, combined_risks or ()):
            continue
        try:
            if fix := _try_alone(finding, alternative, partial(trials.run, system), combined_risks or ()):
                yield fix
        except UnfitValueError as error:
            # A wrong guess is no fault of the plugin.
            if not alternative.is_guessed:
                yield _rejected(finding, alternative, str(error))


def _try_alone(
    finding: ReportedFinding, alternative: ReportedAlternative, run: TryValues, of_all_fixes: Sequence[ReportedFinding]
) -> TriedFix | None:
    """Return the Fix with what else must change, or None if it adds no risk. Raises UnfitValueError."""
    added = run(alternative.values)
    if added is None:
        return _skipped(finding)
    if not added:
        return None
    return TriedFix(finding.fingerprint, complete_fix(finding, alternative, added, run, of_all_fixes))


def _skipped(finding: ReportedFinding) -> TriedFix:
    return TriedFix(finding.fingerprint, (), is_skipped=True)


def _rejected(finding: ReportedFinding, tried: ReportedAlternative, reason: str) -> TriedFix:
    """Return the finding's Fix without the values that fit no manifest, so that no tool offers to write them."""
    alternatives = (replace(way, values=()) if way == tried else way for way in finding.alternatives)
    return TriedFix(finding.fingerprint, tuple(alternatives), reason)


def _adds_shards_or_proxies(alternative: ReportedAlternative) -> bool:
    """Return whether the alternative sets the shards of a store or the nodes of a network.

    Each shard or proxy accepts more connections, so in a joint trial this Fix would hide what the others take.
    """
    paths = [value.path for value in alternative.values]
    return any(path.endswith(".shards") or (path.startswith("networks") and path.endswith(".nodes")) for path in paths)


def _ascending_values(alternatives: Sequence[ReportedAlternative]) -> list[AdvisedValue]:
    """Return the values of all alternatives, ascending, so that the highest wins for a shared field."""
    return sorted((value for alternative in alternatives for value in alternative.values), key=_amount_of)


def _amount_of(advised: AdvisedValue) -> float:
    """Return the advised value as a number in its canonical unit, or 0 for a value such as `true`."""
    try:
        return quantity(advised.value)
    except ValueError:
        return 0.0
