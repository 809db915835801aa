"""`archlint impact` for one failure, as text: one screen, or in full."""

from __future__ import annotations

import math
from collections.abc import Iterator
from operator import itemgetter

from archlint.common.phrases import listed, listed_names
from archlint.plugin import show
from archlint.queries.impact import AffectedFlow, Impact
from archlint.queries.impact_messages import timed_deadlines
from archlint.queries.impact_timeline import Stage
from archlint.queries.severities import impact_severity
from archlint.report import RenderOptions
from archlint.report.analysis.impact_effects import (
    STATUSES,
    failing_rate,
    failing_share,
    reduced_share,
    stage_text,
    stage_time,
    status_text,
    verdict,
)
from archlint.report.analysis.layout import (
    PLAIN,
    assumption_notes,
    bullets,
    omitted_lines,
    paragraph,
    screen,
    section,
    shown,
)
from archlint.report.analysis.table import Cell, Column, table
from archlint.report.analysis.words import rough_share

SCREEN_LINES = 30
_MAX_ROWS_WITH_OK = 8
_MAX_RUNBOOKS = 2


def impact_text(impact: Impact, options: RenderOptions = PLAIN, *, full: bool = False) -> str:
    """Return the verdict, the status of each flow, the steps, the events in order of time, and notes.

    Unless `full`, it has only the key steps, and no more notes than the key ones and those that fit on the screen.
    """
    is_hit = any(flow.state != "untouched" or flow.reason for flow in impact.flows)
    blocks = (
        paragraph(verdict(impact), options, _verdict_role(impact)),
        _flow_table(impact, options, full=full) if is_hit else (),
        section("What to do", bullets(_steps(impact, full=full), options, numbered=True), options),
        section("What happens", bullets(_events(impact, full=full), options), options),
    )
    warnings = [f"Don't restart the cache {cache}" for cache in impact.leave]
    notes = [*warnings, *assumption_notes(impact.assumptions), *impact.key_notes]
    further = [*impact.notes[len(impact.key_notes) :], *_error_budget_notes(impact)]
    runbooks = impact.runbooks if full else impact.runbooks[:_MAX_RUNBOOKS]

    def with_notes(count: int) -> str:
        has_more = not full and (is_hit or count < len(further))
        footer = paragraph(_hints(runbooks, has_more=has_more), options, "faint")
        return screen(*blocks, section("Notes", bullets([*notes, *further[:count]], options), options), footer)

    count = len(further) if full else 0
    while count < len(further) and with_notes(count + 1).count("\n") <= SCREEN_LINES:
        count += 1
    return with_notes(count)


def _hints(runbooks: tuple[str, ...], *, has_more: bool) -> str:
    """Return how to get what a short report leaves out, and the commands for its steps."""
    hints = ["Details: `--format full`."] if has_more else []
    if runbooks:
        pages = " ".join(f"--of {name}" for name in runbooks)
        hints.append(f"Commands: `archlint runbook {pages}`.")
    return " ".join(hints)


def _verdict_role(impact: Impact) -> str:
    state = impact.flows[0].state if impact.flows else "not known"
    if state == "untouched" and impact_severity(impact) is not None:
        return "warning"
    return STATUSES[state].role


def _flow_table(impact: Impact, options: RenderOptions, *, full: bool) -> list[str]:
    """Return a row for each flow. If there are many, a short report names those that are OK in one line."""
    is_long = not full and len(impact.flows) > _MAX_ROWS_WITH_OK
    spared = []
    flows = []
    for flow in impact.flows:
        if is_long and flow.state == "untouched" and not flow.reason:
            spared.append(flow.flow)
        else:
            flows.append(flow)
    rows = [(flow.flow, _status(flow), flow.reason) for flow in shown(flows)]
    lines = table([Column("Flow"), Column("Status"), Column("Cause")], rows, options) + omitted_lines(flows, options)
    return lines + paragraph(f"OK: {listed(spared, most=5)}" if spared else "", options)


def _status(flow: AffectedFlow) -> Cell:
    """Return the flow's state with the requests that it affects, such as "Down (80/s)"."""
    extent = ""
    if flow.state == "down":
        extent = failing_rate(flow)
    elif flow.state == "partly down":
        extent = ", ".join(filter(None, (failing_share(flow), failing_rate(flow))))
    elif share := reduced_share(flow):
        extent = share if flow.state == "degraded" else f"{share} degraded"
    return Cell(status_text(flow) + (f" ({extent})" if extent else ""), STATUSES[flow.state].role)


def _error_budget_notes(impact: Impact) -> Iterator[str]:
    """Yield how long the error budgets of the failing flows last at their worst."""
    by_time: dict[str, list[str]] = {}
    for name, seconds in impact.budgets_last.items():
        by_time.setdefault(show(seconds, "s"), []).append(name)
    times = [f"{time} for {listed_names(names, most=4)}" for time, names in by_time.items()]
    if times:
        yield f"At the worst failure rate, a full error budget lasts {listed(times, most=5)}"


def _steps(impact: Impact, *, full: bool) -> Iterator[str]:
    """Yield whom to escalate to, if the failure has any effect, and then the steps."""
    if impact.call and impact_severity(impact) is not None:
        yield f"Escalate to {_teams_text(impact)}"
    yield from impact.first if full else impact.key_steps


def _teams_text(impact: Impact) -> str:
    if not any(impact.contacts.values()):
        return f"the {listed_names(impact.call, most=5)} {'teams' if len(impact.call) > 1 else 'team'}"
    teams = [f"the '{team}' team" + (f" ({contact})" if contact else "") for team, contact in impact.contacts.items()]
    return listed(teams, most=5)


def _events(impact: Impact, *, full: bool) -> Iterator[str]:
    """Yield what the table doesn't show, in order of time. What lasts follows the last automatic recovery."""
    timed = [(0.0, text) for text in (*(lost.how for lost in impact.lost_messages), *impact.idle_consumers)]
    seconds = settled_at = 0.0
    for stage in impact.timeline:
        if stage.after is not None:
            seconds = stage.after
        elif stage.by == "person":
            seconds = math.inf
        if stage.by == "automatic":
            settled_at = seconds
        texts = [stage_text(stage, impact), *(_stage_causes(stage, impact) if full else ())]
        timed += [(seconds, text) for text in texts]
    timed += [(settled_at, text) for text in _lasting_effects(impact, full=full)]
    timed += [deadline for messages in impact.messages for deadline in timed_deadlines(messages)]
    yield from (text for _, text in sorted(timed, key=itemgetter(0)))
    if full:
        paths = (flow.path for flow in impact.flows if len(flow.path) > 1 and flow.state != "slower")
        yield from (f"Failure path: {' -> '.join(path)}" for path in paths)


def _stage_causes(stage: Stage, impact: Impact) -> Iterator[str]:
    """Yield the causes in a stage that the table doesn't give."""
    in_table = {(flow.flow, flow.reason) for flow in impact.flows}
    for flow in stage.flows:
        if flow.reason and (flow.flow, flow.reason) not in in_table:
            yield f"{stage_time(stage)}, in '{flow.flow}': {flow.reason}"


def _lasting_effects(impact: Impact, *, full: bool) -> Iterator[str]:
    """Yield the components that fail next, what keeps flows down, and the clients that see errors."""
    in_table = {flow.reason for flow in shown(impact.flows)}
    for failed in impact.failed if full else impact.key_failures:
        outcome = f"The failure cascades to '{failed.component}'"
        if failed.rejected < 1:
            requests = "the requests that use the pool" if failed.cause == "pool" else "requests"
            outcome += f", which rejects {rough_share(failed.rejected)} of {requests}"
        if full or not any(failed.reason in reason for reason in in_table):
            yield f"{outcome}: {failed.reason}"
    for flow in impact.failing_at_any_time:
        if flow.risk:
            yield f"More '{flow.flow}' requests may fail: {flow.risk}"
    yield from _further_causes(impact)
    if impact.clients:
        clients = [f"'{client.client}' ({rough_share(client.failing)})" for client in impact.clients]
        yield f"Clients that see errors: {listed(clients, most=5)}"
    if impact.jobs and not impact.flows:  # otherwise the verdict names them
        yield f"Jobs that fail: {listed_names(impact.jobs, most=5)}"


def _further_causes(impact: Impact) -> Iterator[str]:
    """Yield the lost components that flows need, if the table doesn't name them or their recovery time is known."""
    # The table shows one cause for each flow: the last component on its failure path.
    in_table = {(flow.flow, flow.path[-1]) for flow in impact.flows if flow.path}
    causes_by_flows: dict[tuple[str, ...], list[str]] = {}
    for cause in impact.causes:
        name = f"'{cause.component}'"
        is_the_loss_itself = (cause.component,) == impact.lost
        if cause.back_after is not None:
            time = f"down for at least {show(cause.back_after, 's')}, from `{cause.field}`"
            causes_by_flows.setdefault(cause.flows, []).append(f"{name} ({time})")
        elif not is_the_loss_itself and any((flow, cause.component) not in in_table for flow in cause.flows):
            causes_by_flows.setdefault(cause.flows, []).append(name)
    for flows, components in causes_by_flows.items():
        yield f"{listed_names(flows, most=4)} can't recover without {listed(components)}"
