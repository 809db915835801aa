"""Tests advice before it is shown: puts a value into the manifest, and runs all checks again."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import partial

from archlint.analysis.analyses import Analyses
from archlint.engine.findings.results import ReportedFinding
from archlint.engine.linting import check_sources
from archlint.engine.loading import load_workspace
from archlint.engine.registration import load_registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.trial_budget import FOR_ADVICE, TrialBudget
from archlint.engine.running.worse import is_worse, new_or_worse
from archlint.engine.teams.reading import read_with_others
from archlint.files.errors import UsageError
from archlint.plugin import ERROR, INFO
from archlint.records import replace

_IGNORED_FAMILIES = ("MAN", "PRF")
"""Checks of the manifest itself and of missing tests. Their findings do not explain an outage."""
_FEWEST_TRIALS = 2
"""An answer gets so many trials, however large the system is."""


class OverrideTrials:
    """Each value is a text for `--set`, such as `shop:services.web.replicas=8`."""

    def __init__(self, request: Request, analyses: Analyses) -> None:
        self._request = request
        self._size = max(1, sum(len(system.components) for system in analyses.systems.values()))
        self._budget = TrialBudget(max(FOR_ADVICE, _FEWEST_TRIALS * self._size), least_cost=1)
        self._before: Sequence[ReportedFinding] | None = None
        self._harms: dict[str, list[ReportedFinding] | None] = {}

    def harms(self, value: str) -> list[ReportedFinding] | None:
        """Return the findings that a `--set` value adds or worsens, or None if it is invalid or no trial is left."""
        if value not in self._harms:
            self._harms[value] = self._run_trial(value) if self._budget.spend(self._size) else None
        return self._harms[value]

    def analyses(self, value: str) -> Analyses:
        """Return the analyses of the systems with a `--set` value applied."""
        return load_workspace(self._request_with(value)).analyses

    def _run_trial(self, value: str) -> list[ReportedFinding] | None:
        """Run the checks with a `--set` value, and return the new or worse findings, or None if it is invalid."""
        if self._before is None:
            self._before = _run_checks(self._request)
        try:
            after = _run_checks(self._request_with(value))
        except UsageError:
            return None
        worse = added_by_advice(after, self._before)
        is_invalid = any(finding.code.startswith("MAN") and finding.severity == ERROR for finding in worse)
        return None if is_invalid else _outage_findings(worse)

    def _request_with(self, value: str) -> Request:
        """Return the request with one more `--set` value."""
        return replace(self._request, overrides=(*self._request.overrides, value))


class CheckRuns:
    """Runs the checks on the manifests of a request, also with other values. Each run is made once."""

    def __init__(self, request: Request) -> None:
        self._request = request
        self._findings: dict[tuple[str, ...], list[ReportedFinding]] = {}

    def findings(self, overrides: tuple[str, ...] = ()) -> list[ReportedFinding]:
        """Return the errors and warnings that can explain an outage, the worst first, including accepted ones."""
        if overrides not in self._findings:
            request = replace(self._request, overrides=(*self._request.overrides, *overrides))
            self._findings[overrides] = _outage_findings(_run_checks(request))
        return self._findings[overrides]

    def of_checks(self, codes: Iterable[str]) -> CheckRuns:
        """Return runs of only these checks."""
        return CheckRuns(replace(self._request, select=tuple(sorted(codes)), extend_select=()))


def added_by_advice(after: Iterable[ReportedFinding], before: Iterable[ReportedFinding]) -> list[ReportedFinding]:
    """Return the findings that are new or worse with an advised value."""
    # Someone follows this advice in an incident, and no review comes between. So any sign of harm counts.
    is_harmed = partial(is_worse, tolerance=1.01, even_if_milder=True, unknown_exposure=0)
    return new_or_worse(after, before, is_harmed)


def _run_checks(request: Request) -> Sequence[ReportedFinding]:
    registry = load_registry(deferred=True)
    request, sources = read_with_others(request)
    return check_sources(sources, request, settings_finder(request, registry), registry).findings


def _outage_findings(findings: Iterable[ReportedFinding]) -> list[ReportedFinding]:
    """Return the errors and warnings, except those of the MAN and PRF families, the worst first."""
    risks = (
        finding for finding in findings if finding.severity != INFO and not finding.code.startswith(_IGNORED_FAMILIES)
    )
    return sorted(risks, key=lambda finding: (-finding.severity, -finding.priority))
