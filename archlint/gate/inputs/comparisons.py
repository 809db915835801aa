"""Runs the comparison of the manifests, and that of the deployment files if the change needs it."""

from __future__ import annotations

from collections.abc import Callable

from archlint.common.records import replace
from archlint.plugin import WARNING
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.request import Request
lazy from archlint.gate.inputs.merging import merged_reports
lazy from archlint.gate.inputs.narrowing import narrowed, without_moved_files


def compare_both(request: Request, run: Callable[[Request], Report]) -> Report:
    """Return the one report of a request with `deployment_files`. `run` makes a single comparison."""
    assert request.revision is not None
    assert request.split is not None
    assert request.deployment_files is not None
    of_manifests = run(replace(request, deployment_files=None))
    sites = of_manifests.scope.own_sites
    added = {system: site for system, site in sites.items() if not request.revision.is_file(site.manifest)}
    if not (request.touches_deployment_files or added or _may_be_accepted_in_files(of_manifests)):
        return of_manifests
    of_files = narrowed(run(request.deployment_files()), request.split)
    return merged_reports(of_files, without_moved_files(of_manifests, of_files, request.split), added)


def _may_be_accepted_in_files(of_manifests: Report) -> bool:
    """Return whether the manifests have a new risk, which an older comment in a deployment file may accept."""
    return any(finding.severity >= WARNING and finding.harm for finding in of_manifests.unsuppressed)
