"""Tests advice before it is shown: puts a value into the manifest, and runs all checks again."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import partial

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.linting import check_sources
from archlint.engine.loading import analysis_registry, load_workspace
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.trial_budget import FOR_ADVICE, TrialBudget
from archlint.engine.running.worse import is_worse
from archlint.engine.teams.reading import read_with_others
from archlint.engine.trials import Trials
from archlint.files.errors import UsageError
from archlint.plugin import ERROR, INFO

_IGNORED_FAMILIES = ("MAN", "PRF")
"""Checks of the manifest itself and of missing tests. Their findings do not explain an outage."""
_FEWEST_TRIALS = 2
"""An answer gets so many trials, however large the system is."""


class OverrideTrials:
    """Tests `--set` overrides, such as `shop:services.web.replicas=8`, within a trial budget."""

    def __init__(self, request: Request, analyses: Analyses) -> None:
        self._request = request
        # A trial costs one unit of the budget for each component.
        self._size = max(1, sum(len(system.components) for system in analyses.systems.values()))
        self._budget = TrialBudget(max(FOR_ADVICE, _FEWEST_TRIALS * self._size), least_cost=1)
        self._trials = advice_trials(request)
        self._harms: dict[str, list[ReportedFinding] | None] = {}
        self._findings: dict[tuple[str, ...], list[ReportedFinding]] = {}

    def findings_of(self, codes: tuple[str, ...]) -> list[ReportedFinding]:
        """Return the errors and warnings that these checks report on the unchanged systems."""
        if codes not in self._findings:
            request = replace(self._request, select=codes, extend_select=())
            self._findings[codes] = outage_findings(_run_checks(request, ()))
        return self._findings[codes]

    def harms(self, value: str) -> list[ReportedFinding] | None:
        """Return the findings that a `--set` value adds or worsens, or None if it is invalid or no trial is left."""
        if value not in self._harms:
            self._harms[value] = self._run_trial(value) if self._budget.spend(self._size) else None
        return self._harms[value]

    def analyses(self, value: str) -> Analyses:
        """Return the analyses of the systems with a `--set` value applied, at the load with default rates."""
        return load_workspace(_with_overrides(self._request, (value,))).analyses.with_default_load

    def _run_trial(self, value: str) -> list[ReportedFinding] | None:
        """Run the checks with a `--set` value, and return the new or worse findings, or None if it is invalid."""
        try:
            worse = self._trials.try_change([value]).new_or_worse()
        except UsageError:
            return None
        is_invalid = any(finding.code.startswith("MAN") and finding.severity == ERROR for finding in worse)
        return None if is_invalid else outage_findings(worse)


def advice_trials(request: Request) -> Trials[str]:
    """Return a runner that checks advice for new or worse findings, by applying it as `--set` overrides."""
    # Someone follows this advice in an incident, and no review comes between. So any sign of harm counts.
    is_harmed = partial(is_worse, tolerance=1.01, even_if_milder=True, unknown_exposure=0)
    return Trials(partial(_run_checks, request), is_harmed)


def _run_checks(request: Request, overrides: tuple[str, ...]) -> Sequence[ReportedFinding]:
    request, sources = read_with_others(_with_overrides(request, overrides))
    registry = analysis_registry(request, (source.name for source in sources))
    return check_sources(sources, request, settings_finder(request, registry), registry).findings


def _with_overrides(request: Request, overrides: tuple[str, ...]) -> Request:
    return replace(request, overrides=(*request.overrides, *overrides))


def outage_findings(findings: Iterable[ReportedFinding]) -> list[ReportedFinding]:
    """Return the errors and warnings, the worst first, except those about the manifest itself or missing tests."""
    risks = (
        finding for finding in findings if finding.severity != INFO and not finding.code.startswith(_IGNORED_FAMILIES)
    )
    return sorted(risks, key=lambda finding: (-finding.severity, -finding.priority))
