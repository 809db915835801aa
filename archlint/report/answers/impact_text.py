"""`archlint impact` as text: one screen."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.phrases import listed
from archlint.plugin import show
from archlint.queries.impact import Affected, Impact
from archlint.queries.impact_flows import FAILING, hanging_text
from archlint.queries.impact_messages import deadline_sentences
from archlint.queries.impact_timeline import Stage
from archlint.queries.ranking import RankedSet, Ranking
from archlint.report.answers.words import ROWS, columns, rough_time, wrapped

FLOWS, FLOWS_OF_A_STAGE = 7, 3

_VERBS = {
    "down": ("fails", "fail"),
    "partly down": ("fails in part", "fail in part"),
    "at risk": ("is at risk", "are at risk"),
    "interrupted": ("fails for a while", "fail for a while"),
    "degraded": ("is degraded", "are degraded"),
    "slower": ("is slower", "are slower"),
    "late": ("is late", "are late"),
}
"""The words for each state: for one flow, and for several."""


def heading(impact: Impact) -> tuple[str, ...]:
    """Return the parts of a heading: what is down or slow, and the flows in each state."""
    states: dict[str, list[str]] = {}
    for flow in impact.flows:
        states.setdefault(flow.state, []).append(flow.flow)
    if set(states) <= {"untouched"}:
        return (f"{_condition(impact)}, {_effect_outside_flows(impact)}",)
    return _condition(impact), "; ".join(f"{state}: {listed(flows, most=5)}" for state, flows in states.items())


def _effect_outside_flows(impact: Impact) -> str:
    """Return which clients, jobs or messages fail where no flow is affected, or "every flow works"."""
    if impact.clients:
        return f"requests of {listed([client.client for client in impact.clients], most=5)} fail"
    if impact.jobs:
        return f"runs of {listed(impact.jobs, most=5)} fail"
    if topics := list(dict.fromkeys(messages.topic for messages in impact.lost_messages)):
        return f"requests work, but {listed(topics, most=3)} {'loses' if len(topics) == 1 else 'lose'} messages"
    return "every flow works"


def _condition(impact: Impact) -> str:
    """Return the start of a sentence, such as "If db is down"."""
    is_singular = len(impact.lost) == 1 and " instances of " not in impact.lost[0]
    return f"If {' and '.join(impact.lost)} {'is' if is_singular else 'are'} {'slow' if impact.slow else 'down'}"


def verdict(impact: Impact) -> str:
    """Return the worst effect of the loss in one sentence."""
    if not impact.flows:
        return f"{_condition(impact)}, it is not known who notices: no `flows` are stated."
    state = impact.flows[0].state
    names = [flow.flow for flow in impact.flows if flow.state == state]
    if state == "untouched":
        return f"{_condition(impact)}, {_effect_outside_flows(impact)}."
    if state == "not known":
        return f"{_condition(impact)}, it is not known whether every flow works."
    subject = " and ".join(names) if len(names) <= 2 else f"{len(names)} flows"
    return f"{_condition(impact)}, {subject} {_VERBS[state][len(names) > 1]}{_later_change_text(impact, state, names)}."


def _later_change_text(impact: Impact, state: str, names: list[str]) -> str:
    """Return an addition to the verdict if people end the failure or it gets worse later, or else ""."""
    for stage in impact.timeline[1:]:
        fails = {flow.flow: flow.state in FAILING for flow in stage.flows}
        if stage.by == "person" and state in FAILING and all(fails.get(name) is False for name in names):
            return " until people act"
        if stage.by == "expiry" and state != "down" and all(fails.get(name) for name in names):
            return f". It gets worse after {show(stage.after or 0.0, 's')}"
    return ""


def impact_text(impact: Impact) -> str:
    """Return the output of `archlint impact`: the verdict, the affected flows, causes and first steps."""
    affected = [flow for flow in impact.flows if flow.state != "untouched"]
    lines = [*wrapped(verdict(impact)), *(_timeline_lines(impact) if impact.timeline else _flow_lines(affected, FLOWS))]
    sentences = [
        *_untouched_and_client_lines(impact, affected),
        *_cause_lines(impact),
        *(f"{messages.how}." for messages in impact.lost_messages[:3]),
        *(f"{sentence}." for sentence in impact.idle_consumers),
        *(f"{sentence}." for messages in impact.messages[:2] for sentence in deadline_sentences(messages)),
        *_path_lines(affected),
        *_cascade_lines(impact, affected),
    ]
    if impact.jobs and (affected or impact.clients or not impact.flows):
        sentences.append(f"Jobs that fail: {listed(impact.jobs, most=5)}.")
    if impact.call and affected:
        sentences.append(f"Call {listed(impact.call, most=5)}.")
    sentences += (f"{word}: {step}." for word, step in zip(("First", "Then", "Then"), impact.first, strict=False))
    sentences += (f"Do not restart {cache}." for cache in (impact.leave[:2] if affected else ()))
    sentences += (*(f"{note}." for note in impact.notes[:2]), *_assumption_lines(impact.assumptions))
    return "\n".join((*lines, *(line for sentence in sentences for line in wrapped(sentence, indent="  ")))) + "\n"


def _timeline_lines(impact: Impact) -> Iterator[str]:
    """Yield each stage of the outage with its flows, then the affected flows that are in no stage."""
    for stage in impact.timeline:
        yield from wrapped(f"{_stage_title(stage)}:", indent="    ")
        yield from _flow_lines(stage.flows, FLOWS_OF_A_STAGE) if stage.flows else ["  No request fails yet."]
    staged = {flow.flow for stage in impact.timeline for flow in stage.flows}
    yield from _flow_lines([flow for flow in impact.flows if flow.state != "untouched" and flow.flow not in staged], 1)


def stage_sentences(impact: Impact) -> Iterator[str]:
    """Yield a sentence for each stage of the timeline: its time and the states of its flows."""
    for stage in impact.timeline:
        states = [f"{flow.flow} {_state_text(flow)}" for flow in stage.flows]
        yield f"{_stage_title(stage)}: {listed(states, most=5)}"


def _stage_title(stage: Stage) -> str:
    """Return the time of a stage and its events."""
    if stage.by == "now":
        return "Now"
    time = "Later" if stage.after is None else f"After {show(stage.after, 's')}"
    return f"{time}{' or more' if stage.by == 'person' and stage.after else ''}, {listed(stage.events, most=3)}"


def _flow_lines(flows: Sequence[Affected], most: int) -> Iterator[str]:
    """Yield the state and the effect for the first `most` flows, and how many more there are."""
    for flow in flows[:most]:
        yield from wrapped(
            ": ".join(filter(None, (f"{flow.flow} {_state_text(flow)}", effect(flow)))) + ".", "  ", "    "
        )
    if len(flows) > most:
        yield f"  and {len(flows) - most} more (--format json)"


def _state_text(flow: Affected) -> str:
    """Return the state of a flow as a predicate, such as "works" or "is down"."""
    return {"untouched": "works", "not known": "is not known to work"}.get(flow.state, f"is {flow.state}")


def effect(flow: Affected) -> str:
    """Return the effect on a flow in words: its failing requests, its reduced answers, or the reason."""
    if flow.state in FAILING:
        return (
            _failing_requests_text(flow)
            + _error_budget_text(flow)
            + (f". More may fail: {flow.risk}" if flow.risk else "")
        )
    reduced = f"{_format_share(flow.reduced)} of answers are reduced" if flow.reduced >= 0.005 else ""
    if flow.state == "degraded":
        return reduced or flow.reason
    return "; ".join(filter(None, (reduced, flow.reason)))


def _failing_requests_text(flow: Affected) -> str:
    """Return how many requests of a flow fail: as a rate, or as a share if the rate is not known."""
    share = flow.failing if flow.risk else flow.at_most
    bound = "" if flow.state == "down" else "at least " if flow.risk else "up to "
    if not flow.rate:
        return "all requests fail" if flow.state == "down" else f"{bound}{_format_share(share)} of requests fail"
    rate = flow.rate * share
    unit, seconds = next((pair for pair in _PERIODS if rate * pair[1] >= 1), _PERIODS[-1])
    count = show(float(f"{rate * seconds:.{3 if rate * seconds >= 100 else 2}g}"), "requests")
    part = "" if flow.state == "down" else f" ({_format_share(share)})"
    return f"{bound}{count} {unit} fail{'s' if count == '1 request' else ''}{part}"


_PERIODS = (("a second", 1), ("a minute", 60), ("an hour", 3600), ("a day", 86400))


def _error_budget_text(flow: Affected) -> str:
    """Return a sentence on how long the flow's error budget lasts at worst, or "" if not known."""
    return "" if flow.budget_lasts is None else f". The error budget lasts {rough_time(flow.budget_lasts)}"


def _untouched_and_client_lines(impact: Impact, affected: list[Affected]) -> Iterator[str]:
    """Yield the flows that are not affected, and the clients that see errors."""
    if affected and (untouched := [flow.flow for flow in impact.flows if flow.state == "untouched"]):
        yield f"Not affected: {listed(untouched, most=5)}"
    if impact.clients:
        yield (
            f"Clients that see errors: "
            f"{listed([f'{client.client} ({_format_share(client.failing)})' for client in impact.clients], most=5)}"
        )


def _cause_lines(impact: Impact) -> Iterator[str]:
    """Yield which components keep which flows from working, and for how long."""
    # A cause that only repeats the question is left out.
    causes = [cause for cause in impact.causes if cause.back_after is not None or (cause.component,) != impact.lost]
    for cause in causes[:3]:
        time = "" if cause.back_after is None else f" for at least {show(cause.back_after, 's')} (`{cause.field}`)"
        yield f"{cause.component} keeps {listed(cause.flows, most=4)} from working{time}."
    if len(causes) > 3:
        yield f"So {'does' if len(causes) == 4 else 'do'} {listed([cause.component for cause in causes[3:]], most=5)}."


def _cascade_lines(impact: Impact, affected: list[Affected]) -> Iterator[str]:
    """Yield why requests fail, unless another line says so, and which components fail next."""
    failing = [flow for flow in affected if flow.state in FAILING]
    known = {failure.reason for failure in impact.failed}
    known.update(hanging_text(name) for flow in failing for name in flow.path)
    reason = next((flow.reason for flow in failing if flow.reason not in known), None)
    if reason and impact.slow:
        yield f"Too late: {reason}."
    elif reason and not impact.causes:
        yield f"Cause: {reason}."
    for failed in impact.failed[:3]:
        refuses = f". It refuses {_format_share(failed.refused)}" if failed.refused < 1 else ""
        yield f"Fails next: {failed.reason}{refuses}."


def _path_lines(affected: list[Affected]) -> Iterator[str]:
    """Yield the call paths from the worst flows to the lost component: at most two different ones."""
    paths = dict.fromkeys(flow.path for flow in affected if len(flow.path) > 1 and flow.state != "slower")
    return ("Path: " + " -> ".join(path) for path in list(paths)[:2])


def _format_share(value: float) -> str:
    return show(float(f"{value:.2g}"), "fraction")


def _assumption_lines(assumptions: tuple[str, ...]) -> Iterator[str]:
    if assumptions:
        yield f"Assumed: {', '.join(assumptions)}"


def ranking_text(ranking: Ranking) -> str:
    """Return the table of the losses that stop flows, the highest expected use of error budget first."""
    if not ranking.sets:
        return "No loss of one or two parts stops a flow.\n"
    heads = ("lost", "stops", "down a year", "error budget", "")
    rows = [(_lost_parts_cell(loss), _stopped_flows_cell(loss), *_downtime_cells(loss)) for loss in ranking.sets[:ROWS]]
    while len(table := list(columns([heads, *rows], fit=True))) > ROWS + 4:  # long names take two lines a row
        rows.pop()
    ranked, lines = ranking.sets[: len(rows)], ["What stops flows, worst first", *table]
    if len(ranking.sets) > len(rows):
        lines.append(f"  and {len(ranking.sets) - len(rows)} more (--format json)")
    if any(" to " in downtime_text(loss) for loss in ranked):
        lines += wrapped("A range ends where 1 failure in 10 hits all copies (`common_cause`).")
    if any(flow.failing < 1 for loss in ranked if loss.budget for flow in loss.flows):
        lines += wrapped("Down a year is the whole time; the error budget counts only requests that fail.")
    lines += [line for note in (*ranking.notes[:2], *_assumption_lines(ranking.assumptions)) for line in wrapped(note)]
    first = (ranking.singles or ranking.sets)[0]
    lines += wrapped(f"More: archlint impact --down {','.join(name.split()[-1] for name in first.lost)}")
    return "\n".join(lines) + "\n"


def _stopped_flows_cell(loss: RankedSet) -> str:
    """Return the names of the flows that a loss stops, or their number if the names are too long."""
    names = ", ".join(flow.flow for flow in loss.flows)
    return names if len(names) <= 20 or len(loss.flows) == 1 else f"{len(loss.flows)} flows"


def _lost_parts_cell(loss: RankedSet) -> str:
    """Return the names of the lost parts. If they are long, domains lose their kind, such as "zone"."""
    return (
        " + ".join(name.split()[-1] for name in loss.lost) if len(" + ".join(loss.lost)) > 24 else " + ".join(loss.lost)
    )


def _downtime_cells(loss: RankedSet) -> tuple[str, str, str]:
    """Return the cells of a loss: downtime a year, share of the error budget, and remarks."""
    overloaded = next((flow.by_load_on for flow in loss.flows if flow.by_load_on is not None), None)
    failing_share = max(flow.failing for flow in loss.flows)
    remarks = [f"overloads {overloaded}"] if overloaded is not None else []
    if all(flow.until_failover for flow in loss.flows):
        remarks.append("until failover")
    if failing_share < 1 or all(flow.at_least is not None for flow in loss.flows if flow.failing >= 1):
        remarks.append(f"up to {_format_share(failing_share)} fail")
    return downtime_text(loss), budget_text(loss), ", ".join(remarks)


def downtime_text(loss: RankedSet) -> str:
    """Return the expected downtime a year of a loss. It is a range if common causes are not stated."""
    if loss.down is None:
        return "not known"
    return " to ".join(dict.fromkeys(map(rough_time, loss.down)))


def budget_text(loss: RankedSet) -> str:
    """Return the share of the error budget that a loss is expected to use, or "" if it is not known."""
    if loss.down is None or not loss.budget:
        return ""
    share = _format_share(loss.budget[-1])
    return f"up to {share}" if " to " in downtime_text(loss) else share
