"""Shows the picture of the system, and the effect of each failure as text, which the script puts next to it."""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping, Sequence

from archlint.common.phrases import listed
from archlint.queries.graph import USERS, GraphNode, Line
from archlint.queries.impact import AffectedFlow
from archlint.queries.impact_messages import deadline_sentences
from archlint.queries.ranking import RankedSet
from archlint.queries.review import Outage, Review
from archlint.report.analysis.impact_effects import effect, stage_text, status_text
from archlint.report.analysis.ranking_text import SLA_NOTE, budget_text, downtime_text, sla_text, yearly_downtime_text
from archlint.report.diagram.components import usage_text
from archlint.report.diagram.svg import opened_groups, svg
from archlint.report.html.markup import Html, tag
from archlint.report.html.words import breakable, counts, section, table, with_code

WORST = 7
MAX_ITEMS_PER_TERM = 2
MAX_DEPTH = 12
"""The most calls in a row that the tree for phones follows."""


def failures(review: Review) -> Html:
    """Return the section "Failure impact": the picture, its controls and the effect of each failure."""
    side = tag(
        "div", _worst_failures_table(review), tag("div", id="told", aria_live="polite", hidden=True), class_="side"
    )
    picture = tag("div", Html(svg(review.graph, alone=False)), class_="picture")
    return section(
        "failures",
        "Failure impact",
        "",
        _picture_controls(review),
        tag(
            "div",
            tag("div", tag("div", picture, _group_pictures(review), class_="views"), _tree(review)),
            side,
            class_="map",
        ),
        tag("details", tag("summary", _outages_title(review)), _outage_articles(review), class_="every"),
    )


def _group_pictures(review: Review) -> Iterator[Html]:
    """Yield a collapsed picture of each group. When opened, it replaces the whole picture, even without the script."""
    for name, picture in opened_groups(review.graph):
        title = tag("summary", name, tag("span", ": back to all groups"))
        yield tag("details", title, tag("div", Html(picture), class_="picture"), data_opens=name)


def _picture_controls(review: Review) -> Html:
    """Return the controls of the picture: lose a zone, find a component, and zoom."""
    zones = [outage.name for outage in review.outages if outage.kind in ("zone", "region")]
    buttons = (tag("button", name, type="button", data_ask=name) for name in zones)
    names = (tag("option", value=part.name) for part in review.graph.parts)
    find = tag("input", id="find", list="parts", placeholder="Find a component", aria_label="Find a component")
    sizes = (("-", "smaller", "Zoom out"), ("+", "larger", "Zoom in"))
    zoom = (tag("button", text, type="button", id=name, aria_label=label) for text, name, label in sizes)
    lose = (tag("span", "Simulate losing"), buttons) if zones else ()
    return tag("div", lose, find, tag("datalist", names, id="parts"), zoom, class_="zones scripted")


def _worst_failures_table(review: Review) -> Html:
    single = review.ranking.singles
    if not single:
        return tag("div", tag("p", "No single failure takes down a flow."), id="worst")
    has_slas = any(map(sla_text, single[:WORST]))
    rows = (_failure_cells(loss, has_slas=has_slas) for loss in single[:WORST])
    more = f" Run `archlint impact` for the other {len(single) - WORST}." if single[WORST:] else ""
    order = f"Failures that take down a flow, ranked by error budget use.{more}"
    hint = tag("span", " Select a component or zone to see its blast radius.", class_="scripted")
    heads = ["Failure", _right_aligned_header("Downtime per year")]
    if has_slas:
        heads.append(_right_aligned_header("SLA allows"))
        order += f" {SLA_NOTE}."
    note = tag("p", with_code(order), hint, class_="note")
    return tag("div", tag("h3", "Worst single failures"), table(heads, rows, "plain"), note, id="worst")


def _right_aligned_header(text: str) -> Html:
    return tag("th", text, scope="col", class_="n")


def _failure_cells(loss: RankedSet, *, has_slas: bool) -> Iterator[Html]:
    """Yield the cells of a single failure: its name with the flows that it stops, and its downtime a year."""
    button = tag("button", breakable(loss.lost[0]), type="button", data_ask=loss.lost[0])
    yield tag("th", button, tag("small", "takes down ", breakable(_stopped_flows(loss))), scope="row")
    yield tag("td", downtime_text(loss), class_="n")
    if has_slas:
        yield tag("td", sla_text(loss), class_="n")


def _stopped_flows(loss: RankedSet) -> str:
    """Return which flows a loss stops, with the failing share if not all requests fail."""
    names = listed([flow.flow for flow in loss.flows]) if len(loss.flows) <= 2 else f"{len(loss.flows)} flows"
    most = max(flow.failing for flow in loss.flows)
    return names if most > 0.995 else f"{100 * most:.2g}% of {names}"


def _outages_title(review: Review) -> str:
    """Return the title of the list of failures, which says whether it has all or only the worst."""
    can_fail = sum(part.kind != "client" for part in review.graph.parts)
    count = len(review.names & {outage.name for outage in review.outages})
    return "Details of every failure" if count >= can_fail else f"Details of the {len(review.outages)} worst failures"


def _outage_articles(review: Review) -> Html:
    return tag("div", (_outage_article(outage, review) for outage in review.outages))


def _outage_article(outage: Outage, review: Review) -> Html:
    """Return the description of one outage. The script colours the picture from its `data-states`."""
    impact = outage.impact
    affected = [flow for flow in impact.flows if flow.state != "untouched"]
    untouched = [flow.flow for flow in impact.flows if flow.state == "untouched"]
    budgets_last = impact.budgets_last
    rows: list[Html] = [row for flow in affected for row in _flow_terms(flow, budgets_last)]
    if untouched:
        rows += [tag("dt", "Not affected"), tag("dd", listed(untouched, most=3))]
    loss = next((other for other in review.ranking.sets if other.lost == (outage.name,)), None)
    if loss is not None and loss.budget is not None:
        downtime = f"{budget_text(loss)} of the error budget: {yearly_downtime_text(loss)}"
        rows += [tag("dt", "Downtime"), tag("dd", downtime)]
    rows += _course_terms(outage)
    if affected:
        rows += _response_terms(outage)
    states = json.dumps(dict(outage.states), ensure_ascii=False, separators=(",", ":"))
    title = tag("h3", f"{outage.name} is down")
    return tag("article", title, tag("dl", rows), data_outage=outage.name, data_states=states)


def _course_terms(outage: Outage) -> Iterator[Html]:
    """Yield the definition list entries on how an outage unfolds."""
    impact = outage.impact
    deadlines = deadline_sentences(*impact.messages)
    yield from _term("Timeline", [text for stage in impact.timeline if (text := stage_text(stage, impact))])
    yield from _term("Messages", deadlines[:MAX_ITEMS_PER_TERM])
    yield from _term("Note", impact.notes[:MAX_ITEMS_PER_TERM])
    yield from _term("Cascading failures", [failed.reason for failed in impact.key_failures[:MAX_ITEMS_PER_TERM]])


def _response_terms(outage: Outage) -> Iterator[Html]:
    """Yield the definition list entries on how to respond to an outage."""
    impact = outage.impact
    if impact.call:
        teams = [f"{team} ({contact})" if contact else team for team, contact in impact.contacts.items()]
        yield from _term("Escalate to", [listed(teams, most=3)])
    yield from _term("First steps", impact.key_steps)
    yield from _term("Do not restart", impact.leave[:MAX_ITEMS_PER_TERM])


def _term(title: str, texts: Sequence[str]) -> list[Html]:
    """Return a definition list's term with its descriptions, or nothing if it has none."""
    return [tag("dt", title), *(tag("dd", text) for text in texts)] if texts else []


def _flow_terms(flow: AffectedFlow, budgets_last: Mapping[str, float]) -> Iterator[Html]:
    """Yield the entries of a definition list for an affected flow: name, state and effect."""
    yield tag("dt", flow.flow)
    yield tag("dd", status_text(flow), class_="bad" if flow.state in ("down", "partly down") else None)
    if text := effect(flow, budgets_last):
        yield tag("dd", text)


def _tree(review: Review) -> Html:
    """Return the system as nested lists for phones: each component below its callers, with its calls shown once."""
    parts = {part.name: part for part in review.graph.parts}
    below: dict[str, list[Line]] = {}
    for line in review.graph.lines:
        below.setdefault(line.source, []).append(line)
    called = {line.target for line in review.graph.lines}
    roots = [part for part in review.graph.parts if part.name not in called or part.group == USERS]
    seen: set[str] = set()
    rows = [_branch(part, "call", parts, below, seen, 0) for part in roots or review.graph.parts[:1]]
    rows += [_branch(part, "call", parts, below, seen, 0) for part in review.graph.parts if part.name not in seen]
    return tag("ul", rows, class_="tree")


def _branch(
    part: GraphNode, kind: str, parts: dict[str, GraphNode], below: dict[str, list[Line]], seen: set[str], depth: int
) -> Html:
    """Return the list item of a component, with the components that it calls nested on its first visit."""
    is_new = part.name not in seen
    seen.add(part.name)
    lines: Sequence[Line] = below.get(part.name, ()) if is_new and depth < MAX_DEPTH else ()
    rows = [_branch(parts[line.target], line.style, parts, below, seen, depth + 1) for line in lines]
    note = tag("i", f" {kind}") if kind not in ("call", "needs") else ""
    used = "" if part.used is None else usage_text(part)
    if used and part.assumed:
        used += " (assumed)"
    name = tag("span", part.name, note, class_="what")
    facts = (name, tag("span", counts(part.errors, part.warnings), class_="counts"), tag("span", used, class_="said"))
    return tag("li", tag("button", facts, type="button", data_name=part.name), tag("ul", rows) if rows else "")
