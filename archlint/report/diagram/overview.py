"""Draws a large system by its groups: with lines between them if a reader can follow those, else in a grid."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from msgspec.structs import replace

from archlint.queries.graph import OUTSIDE, USERS, Graph, GraphNode, Line
from archlint.report.diagram.columns import Node, columns
from archlint.report.diagram.drawing import Drawing
from archlint.report.diagram.groups import (
    GRID_CARD_WIDTH,
    Card,
    Groups,
    cards,
    draw_group,
    listing_cards,
    member_labels,
)
from archlint.report.diagram.layered import layout
from archlint.report.diagram.levels import Gaps
from archlint.report.diagram.lines import draw_lines
from archlint.report.diagram.tracks import Point

SCREEN, PAGE = 1800.0, 1300.0
"""The maximum width in pixels of a picture of groups: on its own, and inside a page."""
MAX_LINES_PER_GROUP, MOST_LINES = 2.5, 60
"""With more lines than these, a reader cannot follow them."""
GAPS = Gaps(row=24, gutter=34, track=8)
SPACE = 16.0

INNER_LINES_NOTE = (
    "Dependencies within a group are hidden. To see a component's neighbours, run archlint graph --around NAME."
)
GROUP_ARROWS_NOTE = "Arrows connect whole groups, not individual components."
HIDDEN_ARROWS_NOTE = "If a group has a required call to another group, its other arrows to that group are hidden."
LISTED_TARGETS_NOTE = (
    "The arrows between groups don't fit on screen, so each group lists their targets below its components."
)


def draw_by_groups(graph: Graph, room: float) -> Drawing:
    """Draw the groups with their members, at most `room` pixels wide."""
    groups: dict[str, list[GraphNode]] = {}
    for part in graph.parts:
        groups.setdefault(part.group, []).append(part)
    lines = _lines_between_groups(graph)
    shows_failure = any(part.state for part in graph.parts)
    return _draw_with_lines(groups, lines, room, shows_failure=shows_failure) or _draw_in_grid(
        groups, lines, room, shows_failure=shows_failure
    )


def _lines_between_groups(graph: Graph) -> list[Line]:
    """Return one line of each style for each pair of connected groups."""
    group_of = {part.name: part.group for part in graph.parts}
    lines = {
        (group_of[line.source], group_of[line.target], line.style): line
        for line in graph.lines
        if group_of[line.source] != group_of[line.target]
    }
    return [replace(line, source=source, target=target) for (source, target, _), line in lines.items()]


def _draw_with_lines(groups: Groups, all_lines: Sequence[Line], room: float, *, shows_failure: bool) -> Drawing | None:
    """Draw the groups with lines between them. Return None if there are too many lines or the layout does not fit."""
    # A required call between two groups hides the weaker lines between them.
    calls = {(line.source, line.target) for line in all_lines if line.style == "call"}
    lines = [line for line in all_lines if line.style == "call" or (line.source, line.target) not in calls]
    if len(lines) > min(MOST_LINES, MAX_LINES_PER_GROUP * len(groups)):
        return None
    edges = [(line.source, line.target) for line in lines]
    styles = [line.style for line in lines]
    for max_columns in (3, 2, 1):
        group_cards = cards(groups, max_columns)
        placed = layout(
            {card.name: card.size for card in group_cards}, edges, styles, gaps=GAPS, first=groups.keys() & {USERS}
        )
        # A narrow tower of groups fits a screen no better than a wide row.
        if placed.width <= room and placed.height <= room:
            body = [
                *draw_lines(lines, placed.pieces, hit=(), number=""),
                *_draw_cards(group_cards, placed.corners, shows_failure=shows_failure),
            ]
            notes = (
                (GROUP_ARROWS_NOTE, INNER_LINES_NOTE)
                if len(lines) == len(all_lines)
                else (GROUP_ARROWS_NOTE, HIDDEN_ARROWS_NOTE, INNER_LINES_NOTE)
            )
            return Drawing(body, lines, placed.width, 0.0, placed.height, notes)
    return None


def _draw_in_grid(groups: Groups, lines: Sequence[Line], room: float, *, shows_failure: bool) -> Drawing:
    """Draw the groups in a grid, callers first. Each group goes into the column that is shortest so far."""
    column = columns(list(groups), [(line.source, line.target) for line in lines])
    order = sorted(groups, key=lambda name: (name != USERS, name == OUTSIDE, column[name]))
    group_cards = listing_cards({name: groups[name] for name in order}, lines)
    next_y_by_column = [0.0] * min(len(group_cards), int((room + SPACE) // (GRID_CARD_WIDTH + SPACE)))
    corners: dict[Node, Point] = {}
    for card in group_cards:
        shortest_column = next_y_by_column.index(min(next_y_by_column))
        corners[card.name] = shortest_column * (GRID_CARD_WIDTH + SPACE), next_y_by_column[shortest_column]
        next_y_by_column[shortest_column] += card.size[1] + SPACE
    width = len(next_y_by_column) * (GRID_CARD_WIDTH + SPACE) - SPACE
    notes = (LISTED_TARGETS_NOTE, INNER_LINES_NOTE) if lines else (INNER_LINES_NOTE,)
    return Drawing(
        _draw_cards(group_cards, corners, shows_failure=shows_failure),
        (),
        width,
        0.0,
        max(next_y_by_column) - SPACE,
        notes,
    )


def _draw_cards(group_cards: Sequence[Card], corners: Mapping[Node, Point], *, shows_failure: bool) -> list[str]:
    labels = member_labels(group_cards)
    return [draw_group(card, labels, corners[card.name], shows_failure=shows_failure) for card in group_cards]
