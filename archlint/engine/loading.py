"""Loads manifests as linked systems, for commands that compute figures and report no findings."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.engine.findings.results import Report
from archlint.engine.linting import load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.reporting.building import build_report
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.outcomes import Outcomes
from archlint.engine.teams.accounting import with_others_named, without_findings_in_copies
from archlint.engine.teams.reading import read_with_others
from archlint.engine.texts import read_sources
from archlint.records import dataclass


@dataclass(frozen=True, slots=True)
class LoadedWorkspace:
    """The systems of a run. `mistakes` is a report of their manifest errors (MAN001 to MAN006), and may be empty."""

    analyses: Analyses
    assumptions: tuple[str, ...]
    mistakes: Report


def load_workspace(request: Request, *, with_others: bool = True) -> LoadedWorkspace:
    """Read and link the requested manifests, and run no checks. Raises UsageError for wrong input (exit code 2)."""
    registry = load_registry(deferred=True)
    request, sources = read_with_others(request) if with_others else (request, read_sources(request))
    linked = load_and_link(sources, request, registry)
    faults = (*registry.faults, *linked.faults)
    report = build_report(linked.judged(settings_finder(request, registry), registry), Outcomes(), faults)
    report = without_findings_in_copies(report, request.others)
    report = with_others_named(linked.drafts.add_coverage(linked.drafts.add_sites(report)), request.others)
    return LoadedWorkspace(linked.analyses, linked.assumptions, report)
