"""`archlint slo`."""

from __future__ import annotations

from functools import partial
from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.output import show_notes
from archlint.cli.parameters import format_option
from archlint.cli.progress import progress
from archlint.cli.queries import answer_exit_code, gate_options, open_workspace, query_options
from archlint.cli.reports import put, put_answer
from archlint.cli.settings import RunSettings
from archlint.common.phrases import listed_names
from archlint.files.errors import UsageError
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.analysis.load.provenance import estimates_behind_objectives
lazy from archlint.knowledge.metrics.mapping import MetricMapping
lazy from archlint.queries.monitoring.rules import is_selected, service_level_rules
lazy from archlint.queries.monitoring.unwatched import unwatched_objectives
lazy from archlint.queries.severities import objectives_severity
lazy from archlint.queries.slo import objectives
lazy from archlint.report.analysis.openslo import as_openslo
lazy from archlint.report.analysis.prometheus import as_rules
lazy from archlint.report.analysis.slo_text import slo_text
lazy from archlint.system.elements import Flow


@click.command("slo")
@click.option("--of", metavar="FLOW", help="Show only this flow, or this service's SLO.")
@click.option("--thorough", is_flag=True, help="In a large system, also analyse low-risk flows in full (slower).")
@format_option("text", "json", "openslo", "prometheus")
@gate_options("error: an SLO is missed; warning: an SLO is at risk; info: a result is uncertain.")
@query_options
@click.pass_context
def command(
    context: click.Context, /, of: str | None, thorough: bool, format: str, output: str | None, **_: Any
) -> int:
    """Compare each flow's expected availability and latency with its SLO.

    Also shows what uses the error budget. `--format openslo` exports the SLOs as OpenSLO v1, and
    `--format prometheus` as recording and alerting rules.
    """
    workspace = open_workspace(context)
    flow = None if of is None else _find_flow(workspace.analyses, of)
    gate = context.params["fail_on"]
    quick = not thorough and gate in (None, "never", "error")  # even a flow that meets its SLO may be at risk
    with progress("computing"):
        answer = objectives(workspace.analyses, flow, quick=quick)
        estimates = estimates_behind_objectives(workspace.analyses.own_systems)
        answer = replace(answer, assumptions=(*workspace.assumptions, *estimates, *answer.assumptions))
    if format in ("openslo", "prometheus"):
        put(
            _export_objectives(
                format, workspace.analyses, RunSettings(context).metrics(workspace.analyses.systems.values()), flow
            ),
            output,
        )
    else:
        put_answer(context, "slo", answer, partial(slo_text, every=flow is not None))
    return answer_exit_code(context, workspace.mistakes, objectives_severity(answer))


def _export_objectives(format: str, analyses: Analyses, mapping: MetricMapping, flow: Flow | None) -> str:
    """Return the objectives as OpenSLO or as Prometheus rules, and note those that no metric watches."""
    show_notes(unwatched_objectives(analyses, mapping, lambda candidate: is_selected(candidate, flow)))
    if format == "openslo":
        return as_openslo(analyses.promises, mapping, flow)
    return as_rules(service_level_rules(analyses, mapping, flow))


def _find_flow(analyses: Analyses, name: str) -> Flow:
    """Return the flow of this name, or the flow of the service of this name. Raises UsageError if there is none."""
    system_name, _, flow_name = name.rpartition("/")
    flows = {}
    for candidate in analyses.systems.values():
        if system_name in ("", candidate.name):
            flows.update({flow.name: flow for flow in candidate.flows.values() if flow.entry is not None})
            for flow in analyses.promises.of_availability:  # a service's name selects its SLO or a flow into it
                if flow.system is candidate and flow.entry is not None and flow.entry.name == flow_name:
                    flows.setdefault(flow_name, flow)
    if flow_name not in flows:
        raise UsageError(
            f"unknown flow '{name}'" + (f"; known flows include {listed_names(sorted(flows)[:5])}" if flows else "")
        )
    return flows[flow_name]
