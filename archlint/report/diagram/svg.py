"""Draws a system as one SVG file: callers on the left, groups as bands. A large system shows its groups first."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from archlint.queries.graph import USERS, Graph, subgraph_of_group, with_group_titles
from archlint.report.diagram.clusters import with_even_groups
from archlint.report.diagram.components import DisplayMode, draw_component, room_for_name, size_of
from archlint.report.diagram.drawing import Drawing
from archlint.report.diagram.layered import Layout, layout
from archlint.report.diagram.legend import legend
from archlint.report.diagram.levels import Gaps
from archlint.report.diagram.lines import draw_lines, markers
from archlint.report.diagram.names import shorten_names
from archlint.report.diagram.overview import PAGE, SCREEN, draw_by_groups
from archlint.report.diagram.places import place_notes
from archlint.report.diagram.shapes import STYLE, text_width
from archlint.report.style import escape_html as escape

LARGE, LARGE_DRAFT = 60, 30
"""Above this number of components, only groups with their members and the lines between groups are drawn.

Deployment files show few calls, so most components of a draft would stand in one tall column.
"""
MARGIN, HEAD, PAD = 16.0, 24.0, 12.0
MAX_TITLE_WIDTH = 400.0
"""The maximum width in pixels of a band's name."""
MIN_LEGEND_WIDTH = 480.0
"""In pixels."""


def svg(graph: Graph, heading: Sequence[str] = (), *, alone: bool = True) -> str:
    """Return the SVG of a graph. It has light and dark colours, or without `alone` those of the page around it.

    Components have their name in `data-name`, and lines have their ends in `data-from` and `data-to`. Where lines to
    one component join, `data-from` has several names, separated by spaces.
    """
    graph = with_group_titles(graph)
    large = _is_large(graph)
    return _draw_picture(with_even_groups(graph) if large else graph, heading, large=large, alone=alone)


def opened_groups(graph: Graph) -> Iterator[tuple[str, str]]:
    """Yield the name and detail SVG of each group of a large graph, with its inner lines and neighbours."""
    if not _is_large(graph):
        return
    graph = with_even_groups(with_group_titles(graph))
    for number, group in enumerate(dict.fromkeys(part.group for part in graph.parts)):
        yield group, _draw_picture(subgraph_of_group(graph, group), (), large=False, alone=False, number=str(number))


def _draw_picture(graph: Graph, heading: Sequence[str], *, large: bool, alone: bool, number: str = "") -> str:
    """Return a whole SVG document with heading, notes and legend. `number` keeps its ids unique in a page."""
    max_width = SCREEN if alone else PAGE
    drawing = draw_by_groups(graph, max_width) if large else _draw_by_components(graph, number)
    # Each row is (text, font size). The first line of the heading is larger.
    rows = [(text, 12 if row else 16) for row, text in enumerate(heading)]
    rows += [(note, 12) for note in (*drawing.notes, *place_notes(graph))]
    full_width = max(
        drawing.width, MIN_LEGEND_WIDTH, *(text_width(text, size if size > 12 else 11) for text, size in rows)
    )
    legend_svg, height = legend(graph.parts, drawing.lines, width=full_width, grouped=large)
    top = drawing.top - 20 * len(rows) - (12 if rows else 0)
    body = [markers(number), *drawing.body]
    for row, (text, size) in enumerate(rows):
        style = ' class="head"' if size > 12 else ""
        body.append(f'<text{style} x="0" y="{top + 12 + 20 * row:.1f}">{escape(text)}</text>')
    body.append(f'<g class="legend" transform="translate(0 {drawing.bottom + 16:.1f})">{legend_svg}</g>')
    box = -MARGIN, top - MARGIN, full_width + 2 * MARGIN, drawing.bottom - top + 16 + height + 2 * MARGIN
    return _wrap_in_svg_element(graph.title, body, box, alone=alone)


def _is_large(graph: Graph) -> bool:
    """Return whether a graph has groups and too many components to draw each. `--by none` gives no groups."""
    is_imported = any(part.deployed_in for part in graph.parts)
    max_components = LARGE_DRAFT if is_imported else LARGE
    return len(graph.parts) > max_components and any(part.group for part in graph.parts)


def _draw_by_components(graph: Graph, number: str) -> Drawing:
    if not graph.parts:
        return Drawing((), (), 0.0, 0.0, 0.0)
    display = DisplayMode.of(graph)
    parts = {part.name: part for part in graph.parts}
    sizes = {name: size_of(part, display) for name, part in parts.items()}
    labels = shorten_names({name: room_for_name(part, display, sizes[name]) for name, part in parts.items()}, 13)
    lanes = _lanes(graph)
    titles = shorten_names(dict.fromkeys(lanes.values(), MAX_TITLE_WIDTH), 12) if len(set(lanes.values())) > 1 else {}
    placed = layout(
        sizes,
        [(line.source, line.target) for line in graph.lines],
        [line.style for line in graph.lines],
        lanes,
        Gaps(lane=HEAD + PAD + 8) if titles else Gaps(),
        first=[part.name for part in graph.parts if part.group == USERS],
        labels={lane: text_width(title, 12) for lane, title in titles.items()},
    )
    hit = {part.name for part in graph.parts if part.state}
    body = [*_draw_bands(placed, titles), *draw_lines(graph.lines, placed.pieces, hit, number)]
    body += [
        draw_component(part, labels[name], display, sizes[name], placed.corners[name]) for name, part in parts.items()
    ]
    pad = PAD if titles else 0.0
    return Drawing(body, graph.lines, placed.width + pad, -HEAD if titles else 0.0, placed.height + pad)


def _lanes(graph: Graph) -> dict[str, str]:
    """Return the lane of each component: its group, or for a user the group that it calls first.

    The lanes keep the order of the graph.
    """
    group = {part.name: part.group for part in graph.parts}
    called: dict[str, str] = {}
    for line in graph.lines:
        if group[line.source] == USERS and group[line.target] != USERS:
            called.setdefault(line.source, group[line.target])
    others = [part for part in graph.parts if part.group != USERS]
    users = [part for part in graph.parts if part.group == USERS]
    first = others[0].group if others else ""
    lanes = {part.name: part.group for part in others} | {part.name: called.get(part.name, first) for part in users}
    return {part.name: lanes[part.name] for part in (*others, *users)}


def _draw_bands(placed: Layout, titles: Mapping[str, str]) -> Iterator[str]:
    left = placed.left - PAD
    for lane, title in titles.items():
        top, bottom = placed.bands[lane]
        yield (
            f'<rect class="band" x="{left:.1f}" y="{top - HEAD:.1f}" width="{placed.width + PAD - left:.1f}" '
            f'height="{bottom - top + HEAD + PAD:.1f}"><title>{escape(lane)}</title></rect>'
            f'<text x="{placed.left:.1f}" y="{top - HEAD + 16:.1f}">{escape(title)}</text>'
        )


def _wrap_in_svg_element(
    title: str, body: Sequence[str], box: tuple[float, float, float, float], *, alone: bool
) -> str:
    left, top, width, height = box
    size = f'width="{width:.0f}" height="{height:.0f}" role="img"'
    if not alone:  # a page may make buttons of its parts
        size = f'style="--wide:{width:.0f}px" role="group"'
    view = f'viewBox="{left:.0f} {top:.0f} {width:.0f} {height:.0f}" {size}'
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {view}>',
        f"<title>{escape(title)}</title>" + (f"<style>{STYLE}</style>" if alone else ""),
        f'<rect class="bg" x="{left:.0f}" y="{top:.0f}" width="100%" height="100%"/>' if alone else "",
        *body,
        "</svg>",
    ]
    return "\n".join(line for line in lines if line) + "\n"
