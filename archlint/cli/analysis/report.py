"""`archlint report`."""

from __future__ import annotations

from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.parameters import rules_option
from archlint.cli.progress import progress
from archlint.cli.queries import answer_exit_code, open_workspace, prices_option, query_options, request_of
from archlint.cli.reports import put
from archlint.cli.settings import RunSettings
lazy from archlint.analysis.load.provenance import all_estimates
lazy from archlint.engine.session import run
lazy from archlint.queries.review import review
lazy from archlint.report.findings.strict_warnings import with_unproven_joined
lazy from archlint.report.html.page import page
lazy from archlint.report.links import with_links


@click.command("report")
@click.option("--baseline", metavar="FILE", help="Hide findings recorded in this baseline file.")
@rules_option()
@prices_option
@query_options
@click.pass_context
def command(context: click.Context, /, output: str | None, **_: Any) -> int:
    """Write a single-page HTML report for an architecture review.

    It includes a diagram, SLOs, limits, findings, open questions and what still needs testing, and it works offline.
    Save it with `archlint report -o report.html`.
    """
    settings = RunSettings(context)
    request = replace(request_of(context), baseline=settings.baseline(), rules=settings.rules())
    workspace = open_workspace(context, request)
    with progress("computing"):
        report = run(replace(request, tries_fixes=True, block=settings.block()))
        if (manual := settings.manual()) is not None:
            report = with_links(report, manual)
        shown = replace(report, assumptions=(*report.assumptions, *all_estimates(workspace.analyses.own_systems)))
        reviewed = review(workspace.analyses, with_unproven_joined(shown), request)
        text = page(reviewed, settings.fail_on)
    put(text, output, "html")
    return answer_exit_code(context, report, faults=reviewed.headroom.faults)
