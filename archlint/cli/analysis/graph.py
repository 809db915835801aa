"""`archlint graph`."""

from __future__ import annotations

from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.parameters import format_option, rules_option
from archlint.cli.progress import progress
from archlint.cli.queries import answer_exit_code, open_workspace, query_options, request_of
from archlint.cli.reports import put
from archlint.cli.settings import RunSettings
from archlint.common.phrases import did_you_mean
from archlint.files.errors import UsageError
lazy from archlint.engine.session import run
lazy from archlint.queries.graph import graph, with_finding_counts, with_usage_of_limits
lazy from archlint.queries.headroom import MAX_MULTIPLE, headroom
lazy from archlint.report.analysis.encoding import as_json
lazy from archlint.report.diagram.svg import svg
lazy from archlint.report.diagram.text_formats import dot, mermaid


@click.command("graph")
@click.option(
    "--by",
    type=click.Choice(("team", "zone", "none")),
    default="team",
    show_default=True,
    help="How to group components.",
)
@click.option("--around", metavar="NAME", help="Draw only this component and its neighbours.")
@format_option("svg", "mermaid", "dot", "json")
@click.option("--baseline", metavar="FILE", help="Don't count findings recorded in this baseline file.")
@rules_option()
@query_options
@click.pass_context
def command(context: click.Context, /, by: Any, around: str | None, format: str, output: str | None, **_: Any) -> int:
    """Draw a diagram of the system, with each component's dependencies, utilisation and findings."""
    settings = RunSettings(context)
    request = replace(request_of(context), baseline=settings.baseline(), rules=settings.rules())
    workspace = open_workspace(context, request)
    centre = None
    if around is not None:
        components = {
            component.label: component
            for system in workspace.analyses.systems.values()
            for component in system.components.values()
        }
        components.update({component.name: component for component in components.values()})
        if around not in components:
            raise UsageError(f"unknown component '{around}'{did_you_mean(around, components)}")
        centre = components[around]
    with progress("drawing"):
        report = run(request)
        drawn = with_finding_counts(graph(workspace.analyses, by, centre), report)
        limits = headroom(workspace.analyses, request, MAX_MULTIPLE)
        drawn = with_usage_of_limits(drawn, limits)
        text = render_graph(replace(drawn, assumptions=workspace.assumptions), format)
    put(text, output)
    return answer_exit_code(context, report, faults=limits.faults)


def render_graph(graph: Any, format: str) -> str:
    """Return the graph as SVG, JSON, Mermaid or DOT."""
    if format == "svg":
        return svg(graph)
    if format == "json":
        return as_json("graph", graph)
    return mermaid(graph) if format == "mermaid" else dot(graph)
