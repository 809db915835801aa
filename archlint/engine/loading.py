"""Loads manifests as linked systems, for analysis commands, which report no findings."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.engine.configuration.settings import CommandLine, SettingsFinder, fits_registry
from archlint.engine.findings.results import Report
from archlint.engine.linting import load_and_link
from archlint.engine.registration import load_registry
from archlint.engine.registry.registry import Registry
from archlint.engine.reporting.building import build_report
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.outcomes import Outcomes
from archlint.engine.teams.coverage import with_others_named, without_findings_in_copies
from archlint.engine.teams.reading import read_with_others
from archlint.engine.texts import read_sources


class LoadedWorkspace(Struct, frozen=True):
    """The systems of a run. `mistakes` is a report of their manifest errors (MAN001 to MAN006), and may be empty."""

    analyses: Analyses
    assumptions: tuple[str, ...]
    mistakes: Report


def analysis_registry(request: Request, manifests: Iterable[str]) -> Registry:
    """Return the checks for an analysis, with the custom rules only if a manifest's configuration refers to them.

    Analyses don't need these rules otherwise, so they work without the `rules` extra.
    """
    registry = load_registry(deferred=True)
    if request.configurations is None:
        return registry
    rules = request.rules or request.configurations.of_run().paths("rules")
    finder = SettingsFinder(registry, CommandLine(), request.configurations, request.others.settings_from)
    if not rules or all(fits_registry(finder.configuration_of(name), registry) for name in manifests):
        return registry
    return load_registry(rules=rules, source=request.revision or request.tree, deferred=True)


def load_workspace(request: Request, *, with_others: bool = True) -> LoadedWorkspace:
    """Read and link the requested manifests, and run no checks. Raises UsageError for wrong input (exit code 2)."""
    request, sources = read_with_others(request) if with_others else (request, read_sources(request))
    registry = analysis_registry(request, (source.name for source in sources))
    linked = load_and_link(sources, request, registry)
    faults = (*registry.faults, *linked.faults)
    report = build_report(linked.as_checked(settings_finder(request, registry), registry), Outcomes(), faults)
    report = without_findings_in_copies(report, request.others)
    report = with_others_named(linked.drafts.add_coverage(linked.drafts.add_sites(report)), request.others)
    return LoadedWorkspace(linked.analyses, linked.assumptions, report)
