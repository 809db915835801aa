"""`archlint impact` for one failure, as text."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.phrases import listed, listed_names
from archlint.plugin import show
from archlint.queries.impact import AffectedFlow, Impact
from archlint.queries.impact_messages import deadline_sentences
from archlint.queries.impact_timeline import Stage
from archlint.report import RenderOptions
from archlint.report.analysis.impact_effects import (
    STATUSES,
    failing_rate,
    failing_share,
    reduced_share,
    stage_time,
    stage_title,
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
from archlint.report.analysis.table import Cell, Column, Row, table
from archlint.report.analysis.words import rough_share

_MAX_PATHS = 3
_MAX_RUNBOOKS = 3


def impact_text(impact: Impact, options: RenderOptions = PLAIN) -> str:
    """Return the verdict, a table of the flows over time, the first steps, and the details."""
    affected = [flow for flow in impact.flows if flow.state != "untouched"]
    notes = (*impact.notes, *assumption_notes(impact.assumptions))
    return screen(
        paragraph(verdict(impact), options, _verdict_role(impact)),
        _flow_table(impact, options) if affected else (),
        paragraph(_error_budget_text(impact), options),
        section("What to do", bullets(_steps(impact, affected), options, numbered=True), options),
        section("What happens", bullets(_details(impact, affected), options), options),
        section("Notes", bullets(notes, options), options),
    )


def _verdict_role(impact: Impact) -> str:
    state = impact.flows[0].state if impact.flows else "not known"
    if state == "untouched" and (impact.clients or impact.jobs or impact.lost_messages):
        return "warning"
    return STATUSES[state].role


def _flow_table(impact: Impact, options: RenderOptions) -> list[str]:
    times = [stage_time(stage) for stage in impact.timeline] or ["Status"]
    columns = [Column(title) for title in ("Flow", *times, "Cause")]
    rows = [_flow_row(flow, impact.timeline) for flow in shown(impact.flows)]
    return table(columns, rows, options) + omitted_lines(impact.flows, options)


def _flow_row(overall: AffectedFlow, timeline: Sequence[Stage]) -> Row:
    """Return a flow's table row: its name, its status at each stage of the timeline, and the causes."""
    # A stage lists only the flows that change in it.
    changes = [next((flow for flow in stage.flows if flow.flow == overall.flow), None) for stage in timeline]
    if not any(changes):
        status_columns = max(1, len(timeline))
        statuses = [_status(overall)] * status_columns
        return overall.flow, *statuses, overall.reason
    statuses = []
    status = STATUSES["untouched"]
    for stage, change in zip(timeline, changes, strict=True):
        if change is not None:
            # An automatic recovery that may not happen, or may not last, isn't shown as OK.
            is_in_doubt = stage.by == "automatic" and overall.state == "at risk" and change.state == "untouched"
            status = _status(overall if is_in_doubt else change)
        statuses.append(status)
    reasons = dict.fromkeys(change.reason for change in changes if change is not None and change.reason)
    return overall.flow, *statuses, "; later, ".join(reasons)


def _status(flow: AffectedFlow) -> Cell:
    """Return the flow's state with the requests that it affects, such as "Down (80/s)"."""
    extent = ""
    if flow.state == "down":
        extent = failing_rate(flow)
    elif flow.state == "partly down":
        extent = ", ".join(filter(None, (failing_share(flow), failing_rate(flow))))
    elif share := reduced_share(flow):
        extent = share if flow.state == "degraded" else f"{share} degraded"
    status = STATUSES[flow.state]
    return Cell(f"{status.text} ({extent})", status.role) if extent else status


def _error_budget_text(impact: Impact) -> str:
    """Return how long the error budgets of the failing flows last at their worst, or "" if none has an SLO."""
    by_time: dict[str, list[str]] = {}
    for name, seconds in impact.budgets_last.items():
        by_time.setdefault(show(seconds, "s"), []).append(name)
    times = [f"{time} for {listed_names(names, most=4)}" for time, names in by_time.items()]
    return f"At the worst failure rate, a full error budget lasts {listed(times, most=5)}." if times else ""


def _steps(impact: Impact, affected: Sequence[AffectedFlow]) -> Iterator[str]:
    """Yield what to do: whom to escalate to, the first steps, caches to leave running, and the runbook command."""
    if impact.call and affected:
        yield f"Escalate to {_teams_text(impact)}"
    yield from impact.first
    if affected:
        yield from (f"Don't restart the cache {cache}" for cache in impact.leave)
    if impact.runbooks:
        pages = " ".join(f"--of {name}" for name in impact.runbooks[:_MAX_RUNBOOKS])
        yield f"For commands and what to avoid, run `archlint runbook {pages}`"


def _teams_text(impact: Impact) -> str:
    if not any(impact.contacts.values()):
        return f"the {listed_names(impact.call, most=5)} {'teams' if len(impact.call) > 1 else 'team'}"
    teams = [f"the '{team}' team" + (f" ({contact})" if contact else "") for team, contact in impact.contacts.items()]
    return listed(teams, most=5)


def _details(impact: Impact, affected: Sequence[AffectedFlow]) -> Iterator[str]:
    """Yield what the table doesn't show: events, further causes, and the effects on clients, jobs and messages."""
    paths = dict.fromkeys(flow.path for flow in affected if len(flow.path) > 1 and flow.state != "slower")
    yield from (f"Failure path: {' -> '.join(path)}" for path in list(paths)[:_MAX_PATHS])
    yield from _cascading_failures(impact)
    yield from map(stage_title, impact.timeline[1:])
    yield from _overall_states(impact)
    yield from _further_causes(impact)
    if impact.clients:
        clients = [f"'{client.client}' ({rough_share(client.failing)})" for client in impact.clients]
        yield f"Clients that see errors: {listed(clients, most=5)}"
    # If jobs are all that fails, the verdict names them already.
    if impact.jobs and (affected or impact.clients or not impact.flows):
        yield f"Jobs that fail: {listed_names(impact.jobs, most=5)}"
    yield from (messages.how for messages in impact.lost_messages)
    yield from impact.idle_consumers
    for messages in impact.messages:
        yield ". ".join(deadline_sentences(messages))


def _cascading_failures(impact: Impact) -> Iterator[str]:
    """Yield a sentence for each component that fails next, with its reason unless the table gives it."""
    in_table = {flow.reason for flow in shown(impact.flows)}
    failures = Counter(failed.component for failed in impact.failed)
    for failed in impact.failed:
        outcome = f"The failure cascades to '{failed.component}'"
        if failed.rejected < 1:
            requests = "the requests that use the pool" if failed.cause == "pool" else "requests"
            outcome += f", which rejects {rough_share(failed.rejected)} of {requests}"
        is_explained = failed.reason in in_table and failures[failed.component] == 1
        yield outcome if is_explained else f"{outcome}: {failed.reason}"
    for flow in impact.failing_at_any_time:
        if flow.risk:
            yield f"More '{flow.flow}' requests may fail: {flow.risk}"


def _overall_states(impact: Impact) -> Iterator[str]:
    """Yield the overall state of each flow in the timeline whose reason appears in none of its stages."""
    reasons: dict[str, set[str]] = {}
    for stage in impact.timeline:
        for change in stage.flows:
            reasons.setdefault(change.flow, set()).add(change.reason)
    for flow in impact.flows:
        is_in_table = flow.flow not in reasons or flow.reason in reasons[flow.flow]
        if flow.state not in ("interrupted", "untouched") and not is_in_table:
            yield f"'{flow.flow}' is {STATUSES[flow.state].text.lower()}: {flow.reason}"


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
