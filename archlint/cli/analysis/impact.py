"""`archlint impact`."""

from __future__ import annotations

from functools import partial
from typing import Any

import click
from msgspec.structs import replace

from archlint.cli.parameters import format_option
from archlint.cli.progress import progress
from archlint.cli.queries import answer_exit_code, gate_options, open_workspace, query_options, request_of
from archlint.cli.reports import put, put_answer
from archlint.common.phrases import counted, did_you_mean
from archlint.files.errors import UsageError
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.analysis.availability.domains import Domain
lazy from archlint.analysis.availability.losses import domains_in_use
lazy from archlint.analysis.cascades.loss import Loss
lazy from archlint.analysis.load.instances import instances_field
lazy from archlint.analysis.timing.proxies import standbys
lazy from archlint.analysis.values import Known
lazy from archlint.queries.graph import graph, with_states
lazy from archlint.queries.impact import impact_and_states
lazy from archlint.queries.ranking import ranking
lazy from archlint.queries.severities import impact_severity, ranking_severity
lazy from archlint.queries.trials import OverrideTrials
lazy from archlint.report.analysis.impact_effects import heading
lazy from archlint.report.analysis.impact_text import impact_text
lazy from archlint.report.analysis.ranking_text import ranking_text
lazy from archlint.report.diagram.svg import svg
lazy from archlint.system.elements import Component


def _join_with_commas(context: click.Context, option: click.Parameter, values: tuple[str, ...]) -> str | None:
    """Return the values of a repeated option as one comma-separated text; None if there are none."""
    return ",".join(values) or None


@click.command("impact")
@click.option(
    "--of", metavar="NAME", help="Simulate a component's failure, or list the failures that take down a flow."
)
@click.option(
    "--down",
    multiple=True,
    callback=_join_with_commas,
    metavar="NAMES",
    help="Simulate components, zones or hosts failing together, such as `a,b`. Use `web:1` for one instance.",
)
@click.option(
    "--slow",
    multiple=True,
    callback=_join_with_commas,
    metavar="NAMES",
    help="Simulate components that hang and tie up their callers' workers. Use `web:1` for one instance.",
)
@click.option("--zone", multiple=True, callback=_join_with_commas, metavar="NAME", help="Simulate a zone outage.")
@click.option("--region", multiple=True, callback=_join_with_commas, metavar="NAME", help="Simulate a region outage.")
@format_option("text", "full", "json", "svg")
@gate_options("error: requests fail; warning: users may notice; info: any flow is affected.")
@query_options
@click.pass_context
def command(
    context: click.Context,
    /,
    of: str | None,
    down: str | None,
    slow: str | None,
    zone: str | None,
    region: str | None,
    format: str,
    output: str | None,
    **_: Any,
) -> int:
    """Show the blast radius of a failure: affected flows, cascading failures, who to call and what to do first.

    Without options, ranks the single and double failures that take down a flow by how much of the error budget they
    are expected to use.
    """
    if sum(option is not None for option in (of, down, slow, zone, region)) > 1:
        raise UsageError(
            "use only one of --of, --down, --slow, --zone and --region; for several failures, use --down a,b"
        )
    request = request_of(context)
    workspace = open_workspace(context, request)
    analyses = workspace.analyses
    failed_names = of or down or slow or zone or region
    flow = None if of is None else _find_flow(analyses, of)
    if format == "svg" and (failed_names is None or flow is not None):
        raise UsageError("--format svg shows a single failure; choose one with --down, --slow, --zone or --region")
    if failed_names is None or flow is not None:
        with progress("computing"):
            ranked = replace(ranking(analyses, flow), assumptions=workspace.assumptions)
        put_answer(context, "ranking", ranked, ranking_text)
        return answer_exit_code(context, workspace.mistakes, ranking_severity(ranked))
    kind = None
    if zone:
        kind = "zone"
    elif region:
        kind = "region"
    loss = _loss_of_names(analyses, [name.strip() for name in failed_names.split(",")], kind, slow=slow is not None)
    with progress("computing"):
        answer, states = impact_and_states(analyses, loss, OverrideTrials(request, analyses))
    answer = replace(answer, assumptions=workspace.assumptions)
    if format == "svg":
        diagram = with_states(graph(analyses), states)
        put(svg(diagram, heading(answer)), output)
    else:
        put_answer(context, "impact", answer, partial(impact_text, full=format == "full"))
    return answer_exit_code(context, workspace.mistakes, impact_severity(answer))


def _find_flow(analyses: Analyses, name: str) -> Any:
    """Return the flow of this name; None if there is none, or if a component has the name."""
    system_name, _, flow_name = name.rpartition("/")
    for candidate in analyses.systems.values():
        if name in candidate.components or (system_name and system_name != candidate.name):
            continue
        match = candidate.flows.get(flow_name)
        if match is not None and match.entry is not None:
            return match
    return None


def _loss_of_names(analyses: Analyses, names: list[str], kind: str | None, *, slow: bool) -> Loss:
    """Return the failure of the named components, instances and domains. Raises UsageError for an unknown name."""
    losses = analyses.single_failures.losses
    by_name: dict[str, Component | Domain] = {}
    for domain in domains_in_use(losses):
        if kind in (None, domain.kind):
            by_name.setdefault(domain.name, domain)
    if kind is None:
        for component in losses.components:
            by_name[component.name] = component
            by_name[component.label] = component
    components = list[Any]()
    domains = list[Any]()
    instances = dict[Any, int]()
    for text in names:
        # `web:2` means two instances of web, unless the colon is part of a name.
        name, colon, count = (text, "", "") if text in by_name or kind else text.partition(":")
        element = by_name.get(name)
        if element is None:
            noun = kind or "component, zone or failure domain"
            raise UsageError(f"unknown {noun} '{name}'{did_you_mean(name, by_name)}")
        if colon and not _is_all_instances(analyses, element, text, count):
            instances[element] = int(count)
        elif element in losses.components:
            components.append(element)
        else:
            domains.append(element)
    partial_losses = tuple((component, lost) for component, lost in instances.items() if component not in components)
    return Loss(tuple(components), frozenset(domains), slow, partial_losses)


def _is_all_instances(analyses: Analyses, element: Component | Domain, text: str, count: str) -> bool:
    """Return whether `web:3` names all instances. Raises UsageError unless the component has that many."""
    if not isinstance(element, Component) or not hasattr(element.spec, instances_field(element)):
        raise UsageError(f"`{text}`: an instance count requires a component with `replicas` or `nodes`")
    if not count.isdecimal() or len(count) > 9 or not int(count):
        raise UsageError(f"`{text}`: expected the number of failed instances, such as {element.name}:1")
    peak_instances = analyses.capacity.most_at_peak(element)
    if not isinstance(peak_instances, Known):
        raise UsageError(f"`{text}`: set `{instances_field(element)}` on '{element.label}' first")
    running = peak_instances.value + standbys(element)
    if int(count) > running:
        raise UsageError(f"`{text}`: '{element.label}' runs only {counted(running, 'instance')} at peak")
    return int(count) == running
