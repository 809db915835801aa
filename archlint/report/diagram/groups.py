"""Draws one group of a large picture: its members, their highest utilisation, and their findings or failures."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from archlint.common.phrases import counted
from archlint.queries.graph import GraphNode, Line
from archlint.report.diagram.components import usage_text
from archlint.report.diagram.levels import Size
from archlint.report.diagram.lines import VERBS, styles_of
from archlint.report.diagram.names import shorten_names
from archlint.report.diagram.places import kind_and_place
from archlint.report.diagram.shapes import glyph, sign, text_width
from archlint.report.diagram.tracks import Point
from archlint.report.style import escape_html as escape
from archlint.system.elements import given

HEADER_HEIGHT, ROW_HEIGHT, PAD = 46.0, 18.0, 12.0
ROWS_PER_COLUMN = 9
"""The number of members in a column before another column begins."""
MAX_COLUMN_WIDTH, MAX_TITLE_WIDTH, GRID_CARD_WIDTH = 250.0, 260.0, 384.0
"""In pixels: the maximum widths of a column of members and of a group's name, and the width of a group in a grid."""
ICONS_WIDTH, LIST_LABEL_WIDTH = 34.0, 64.0
"""In pixels: the room for a member's shape and sign, and for the word before a list."""
SMALL_FONT = 11.5

type Groups = Mapping[str, Sequence[GraphNode]]


class Card(Struct, frozen=True):
    """The box of one group. `lists` are rows of text, each with its line style, that name the groups it calls."""

    name: str
    title: str
    parts: Sequence[GraphNode]
    columns: int
    width: float
    lists: tuple[tuple[str, str], ...] = ()

    @property
    def rows(self) -> int:
        """Return the number of rows of members."""
        return math.ceil(len(self.parts) / self.columns)

    @property
    def column(self) -> float:
        """Return the width of one column of members, in pixels."""
        return (self.width - 2 * PAD) / self.columns

    @property
    def size(self) -> Size:
        row_count = self.rows + len(self.lists)  # the members, then the groups that it calls
        separator = PAD if self.lists else 0
        height = HEADER_HEIGHT + row_count * ROW_HEIGHT + separator + PAD / 2
        return self.width, height


def cards(groups: Groups, max_columns: int) -> list[Card]:
    """Return a card for each group, as wide as its names need, with at most `max_columns` columns."""
    titles = shorten_names(dict.fromkeys(groups, MAX_TITLE_WIDTH), 16)
    group_cards = []
    for name, parts in groups.items():
        columns = min(max_columns, math.ceil(len(parts) / ROWS_PER_COLUMN))
        header_width = text_width(titles[name], 16) + text_width(_summary_text(parts), SMALL_FONT) + PAD
        group_cards.append(
            Card(name, titles[name], parts, columns, max(header_width, columns * _column_width(parts)) + 2 * PAD)
        )
    return group_cards


def listing_cards(groups: Groups, lines: Sequence[Line]) -> list[Card]:
    """Return cards of equal width, each of which lists its lines to other groups as text."""
    inner_width = GRID_CARD_WIDTH - 2 * PAD
    title_widths = {
        name: inner_width - text_width(_summary_text(parts), SMALL_FONT) - PAD for name, parts in groups.items()
    }
    titles = shorten_names(title_widths, size=16)
    order = {name: number for number, name in enumerate(groups)}
    leaving: dict[str, list[Line]] = {name: [] for name in groups}
    for line in sorted(lines, key=lambda line: order[line.target]):
        leaving[line.source].append(line)
    group_cards = []
    for name, parts in groups.items():
        columns = min(len(parts), max(2, int(inner_width // _column_width(parts))))
        group_cards.append(
            Card(name, titles[name], parts, columns, GRID_CARD_WIDTH, tuple(_target_rows(leaving[name], titles)))
        )
    return group_cards


def _target_rows(lines: Sequence[Line], titles: Mapping[str, str]) -> Iterator[tuple[str, str]]:
    """Yield the style and text of rows that list the target groups of the lines, wrapped to the card's width."""
    for style in styles_of(lines):
        row, *others = (titles[line.target] for line in lines if line.style == style)
        for title in others:
            if text_width(f"{row} · {title}", 11) > GRID_CARD_WIDTH - 2 * PAD - LIST_LABEL_WIDTH:
                yield style, row
                row = title
            else:
                # A dot separates names, because the name of a group of zones has commas.
                row += f" · {title}"
        yield style, row


def _column_width(parts: Sequence[GraphNode]) -> float:
    return min(MAX_COLUMN_WIDTH, max(text_width(part.name, SMALL_FONT) for part in parts) + ICONS_WIDTH + 4)


def _busiest(parts: Sequence[GraphNode]) -> GraphNode | None:
    return max((part for part in parts if part.used is not None), key=lambda part: given(part.used), default=None)


def _summary_text(parts: Sequence[GraphNode]) -> str:
    """Return the number of members and their highest utilisation, such as `5 items, 80%`."""
    busiest = _busiest(parts)
    return counted(len(parts), "item") + ("" if busiest is None else f", {usage_text(busiest)}")


def member_labels(group_cards: Sequence[Card]) -> dict[str, str]:
    """Return the label of each member of all cards, shortened to fit its column."""
    return shorten_names(
        {part.name: card.column - ICONS_WIDTH for card in group_cards for part in card.parts}, SMALL_FONT
    )


def draw_group(card: Card, labels: Mapping[str, str], corner: Point, *, shows_failure: bool) -> str:
    """Return the SVG of one group, with its top left at `corner`."""
    width, height = card.size
    name = escape(card.name)
    busiest = _busiest(card.parts)
    elements = [
        f'<g transform="translate({corner[0]:.1f} {corner[1]:.1f})"><title>{name}</title>',
        f'<rect class="band" width="{width:.1f}" height="{height:.1f}"/>',
        f'<text class="head" data-group="{name}" x="{PAD:g}" y="24">{escape(card.title)}</text>',
        f'<text x="{width - PAD:.1f}" y="24" text-anchor="end">{_summary_text(card.parts)}</text>',
    ]
    if busiest is not None and not shows_failure:
        fullest = given(busiest.used)
        length = (width - 2 * PAD) * min(fullest, 1.0)
        elements.append(f'<path class="use{" over" if fullest > 1 else ""}" d="M{PAD:g} 34.5h{length:.1f}"/>')
    for place, part in enumerate(card.parts):
        column, row = divmod(place, card.rows)
        position = PAD + column * card.column, HEADER_HEIGHT + row * ROW_HEIGHT
        elements.append(_draw_member(part, labels[part.name], position, shows_failure=shows_failure))
    return "".join([*elements, *_draw_target_rows(card), "</g>"])


def _draw_target_rows(card: Card) -> Iterator[str]:
    """Yield the SVG of the rows at the bottom of a card, which list the groups that it calls."""
    top = HEADER_HEIGHT + card.rows * ROW_HEIGHT
    if card.lists:
        yield f'<path class="rule" d="M0 {top + 1:g}h{card.width:g}"/>'
    for number, (style, text) in enumerate(card.lists):
        # A wrapped list shows its label only on the first row.
        continues = number > 0 and card.lists[number - 1][0] == style
        label = "calls" if style == "call" else style
        word = "" if continues else f'<text y="9">{label}</text>'
        yield (
            f'<g data-style="{style}" transform="translate({PAD:g} {top + PAD + number * ROW_HEIGHT:g})">'
            f"<title>{escape(card.name)} {VERBS[style]} these groups</title>{word}"
            f'<text class="member" x="{LIST_LABEL_WIDTH:g}" y="9">{escape(text)}</text></g>'
        )


def _draw_member(part: GraphNode, label: str, corner: Point, *, shows_failure: bool) -> str:
    x, y = corner
    severity = ""
    if shows_failure:
        if part.state:
            severity = "error" if part.state in ("down", "failing") else "warning"
    elif part.errors:
        severity = "error"
    elif part.warnings:
        severity = "warning"
    findings = f"{counted(part.errors, 'error')}, {counted(part.warnings, 'warning')}"
    status = part.state or (findings if severity else "no findings")
    style = "quiet" if shows_failure and not part.state else ""
    title = escape(f"{part.name}, {kind_and_place(part)}; {status}")
    return (
        f'<g class="{style}" data-name="{escape(part.name)}"><title>{title}</title>'
        + glyph(part.kind, x, y)
        + f'<text class="member" x="{x + 16:.1f}" y="{y + 9:.1f}">{escape(label)}</text>'
        + (sign(severity, x + 20 + text_width(label, SMALL_FONT), y + 0.5) if severity else "")
        + "</g>"
    )
