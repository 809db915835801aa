"""`archlint slo` as text."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.common.phrases import listed, listed_names
from archlint.queries.slo import FlowSloResult, Objectives
from archlint.report import RenderOptions
from archlint.report.analysis.layout import PLAIN, TRUNCATED_ROWS, assumption_notes, bullets, paragraph, screen, section
from archlint.report.analysis.slo_notes import caveats, main_caveat
from archlint.report.analysis.slo_results import (
    LIKELY,
    MET,
    MISSED,
    NO_FLOWS,
    NO_SLO,
    SUMMARIES,
    SloRow,
    availability_result,
    budget_result,
    downtime_sources,
    improvement_result,
    outage_results,
    sla_result,
    target_results,
    worst_verdict,
)
from archlint.report.analysis.table import Cell, Column, table

_OVERLOADED = ("is overloaded at peak", "are overloaded at peak")


def slo_text(objectives: Objectives, options: RenderOptions = PLAIN, *, every: bool = False) -> str:
    """Return the verdicts, then each flow's results with its main caveat. With `every`, all caveats are shown."""
    if not objectives.flows:
        return screen(paragraph(NO_FLOWS, options))
    flows = objectives.flows[:TRUNCATED_ROWS]
    omitted = objectives.flows[TRUNCATED_ROWS:]
    blocks = []
    for flow, lines in zip(flows, _flow_tables(flows, options), strict=True):
        notes = caveats(flow) if every else [main_caveat(flow)]
        blocks += [section(flow.flow, lines, options), bullets(notes, options)]
    if omitted:
        names = listed_names((flow.flow for flow in omitted), most=4)
        blocks.append(paragraph(f"Not shown: {names}. Use `--of {omitted[0].flow}` to see one flow.", options, "faint"))
    assumed = bullets(assumption_notes(objectives.assumptions), options)
    return screen(_summary_lines(objectives.flows, options), *blocks, section("Notes", assumed, options))


def _summary_lines(flows: Sequence[FlowSloResult], options: RenderOptions) -> Iterator[str]:
    """Yield a line for each verdict with the flows that have it, the worst first."""
    verdicts = [(flow, worst_verdict(flow)) for flow in flows if not flow.saturated]
    groups = [([f"'{flow.flow}'" for flow in flows if flow.saturated], _OVERLOADED, MISSED.role)]
    for verdict, phrases in SUMMARIES.items():
        names = [_name_with_targets(flow, verdict) for flow, worst in verdicts if worst == verdict]
        groups.append((names, phrases, verdict.role))
    for names, (singular, plural), role in groups:
        if names:
            predicate = plural if len(names) > 1 else singular
            yield from paragraph(f"{listed(names, most=6)} {predicate}.", options, role)


def _name_with_targets(flow: FlowSloResult, verdict: Cell) -> str:
    """Return the quoted name, with the targets that are missed or uncertain if the flow has several."""
    results = (availability_result(flow), *target_results(flow))
    if verdict in (LIKELY, MET, NO_SLO) or len(results) == 1:
        return f"'{flow.flow}'"
    return f"'{flow.flow}' ({', '.join(result.label.lower() for result in results if result.verdict == verdict)})"


def _flow_tables(flows: Sequence[FlowSloResult], options: RenderOptions) -> Iterator[list[str]]:
    """Yield a table for each flow. Their columns line up."""
    results_by_flow = list(map(_results, flows))
    all_results = [result for results in results_by_flow for result in results]
    label_width = max(len(result.label) for result in all_results)
    verdict_width = max(len(result.verdict.text) for result in all_results if result.verdict)
    columns = (Column(min_width=label_width), Column(min_width=verdict_width), Column())
    for results in results_by_flow:
        yield table(columns, [(result.label, result.verdict or "", result.detail) for result in results], options, "  ")


def _results(flow: FlowSloResult) -> list[SloRow]:
    """Return the rows that have a value."""
    results = (
        availability_result(flow),
        sla_result(flow),
        budget_result(flow),
        *target_results(flow),
        improvement_result(flow),
        downtime_sources(flow),
        *outage_results(flow),
    )
    return [result for result in results if result.detail]
