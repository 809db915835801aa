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
MARGIN, LANE_TITLE_HEIGHT, PAD = 16.0, 24.0, 12.0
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
    return _draw_picture(with_even_groups(graph) if large else graph, heading, by_groups=large, is_standalone=alone)


def opened_groups(graph: Graph) -> Iterator[tuple[str, str]]:
    """Yield the name and detail SVG of each group of a large graph, with its inner lines and neighbours."""
    if not _is_large(graph):
        return
    graph = with_even_groups(with_group_titles(graph))
    for number, group in enumerate(dict.fromkeys(part.group for part in graph.parts)):
        subgraph = subgraph_of_group(graph, group)
        yield group, _draw_picture(subgraph, heading=(), by_groups=False, is_standalone=False, id_suffix=str(number))


def _draw_picture(
    graph: Graph, heading: Sequence[str], *, by_groups: bool, is_standalone: bool, id_suffix: str = ""
) -> str:
    """Return a whole SVG document with heading, notes and legend. `id_suffix` keeps its ids unique in a page."""
    max_width = SCREEN if is_standalone else PAGE
    drawing = draw_by_groups(graph, max_width) if by_groups else _draw_by_components(graph, id_suffix)

    # The captions go above the drawing. The first line of the heading is larger.
    captions = [*heading, *drawing.notes, *place_notes(graph)]
    title_row = 0 if heading else None
    caption_widths = [text_width(text, 16 if row == title_row else 11) for row, text in enumerate(captions)]
    full_width = max(drawing.width, MIN_LEGEND_WIDTH, *caption_widths)
    line_height = 20
    top = drawing.top - line_height * len(captions) - (12 if captions else 0)
    body = [markers(id_suffix), *drawing.body]
    for row, text in enumerate(captions):
        style = ' class="head"' if row == title_row else ""
        body.append(f'<text{style} x="0" y="{top + 12 + line_height * row:.1f}">{escape(text)}</text>')

    legend_gap = 16
    legend_svg, legend_height = legend(graph.parts, drawing.lines, width=full_width, grouped=by_groups)
    body.append(f'<g class="legend" transform="translate(0 {drawing.bottom + legend_gap:.1f})">{legend_svg}</g>')

    full_height = drawing.bottom - top + legend_gap + legend_height
    view_box = -MARGIN, top - MARGIN, full_width + 2 * MARGIN, full_height + 2 * MARGIN
    return _wrap_in_svg_element(graph.title, body, view_box, is_standalone=is_standalone)


def _is_large(graph: Graph) -> bool:
    """Return whether a graph has groups and too many components to draw each. `--by none` gives no groups."""
    is_imported = any(part.deployed_in for part in graph.parts)
    max_components = LARGE_DRAFT if is_imported else LARGE
    return len(graph.parts) > max_components and any(part.group for part in graph.parts)


def _draw_by_components(graph: Graph, id_suffix: str) -> Drawing:
    """Lay out and draw a box for each component. With several groups, each gets a titled horizontal lane."""
    if not graph.parts:
        return Drawing((), (), 0.0, 0.0, 0.0)
    display = DisplayMode.of(graph)
    parts = {part.name: part for part in graph.parts}
    sizes = {name: size_of(part, display) for name, part in parts.items()}
    name_widths = {name: room_for_name(part, display, sizes[name]) for name, part in parts.items()}
    labels = shorten_names(name_widths, size=13)

    lanes = _lanes(graph)
    has_several_lanes = len(set(lanes.values())) > 1
    lane_titles = shorten_names(dict.fromkeys(lanes.values(), MAX_TITLE_WIDTH), size=12) if has_several_lanes else {}
    placed = layout(
        sizes,
        [(line.source, line.target) for line in graph.lines],
        [line.style for line in graph.lines],
        lanes,
        Gaps(lane=LANE_TITLE_HEIGHT + PAD + 8) if lane_titles else Gaps(),
        first=[part.name for part in graph.parts if part.group == USERS],
        labels={lane: text_width(title, 12) for lane, title in lane_titles.items()},
    )
    affected = {part.name for part in graph.parts if part.state}
    body = [*_draw_bands(placed, lane_titles), *draw_lines(graph.lines, placed.pieces, affected, id_suffix)]
    body += [
        draw_component(part, labels[name], display, sizes[name], placed.corners[name]) for name, part in parts.items()
    ]
    pad = PAD if lane_titles else 0.0
    return Drawing(
        body, graph.lines, placed.width + pad, -LANE_TITLE_HEIGHT if lane_titles else 0.0, placed.height + pad
    )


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
    return {part.name: part.group for part in others} | {part.name: called.get(part.name, first) for part in users}


def _draw_bands(placed: Layout, titles: Mapping[str, str]) -> Iterator[str]:
    left = placed.left - PAD
    for lane, title in titles.items():
        top, bottom = placed.bands[lane]
        title_top = top - LANE_TITLE_HEIGHT
        yield (
            f'<rect class="band" x="{left:.1f}" y="{title_top:.1f}" width="{placed.width + PAD - left:.1f}" '
            f'height="{bottom - top + LANE_TITLE_HEIGHT + PAD:.1f}"><title>{escape(lane)}</title></rect>'
            f'<text x="{placed.left:.1f}" y="{title_top + 16:.1f}">{escape(title)}</text>'
        )


def _wrap_in_svg_element(
    title: str, body: Sequence[str], box: tuple[float, float, float, float], *, is_standalone: bool
) -> str:
    left, top, width, height = box
    size = f'width="{width:.0f}" height="{height:.0f}" role="img"'
    if not is_standalone:  # a page may make buttons of its parts
        size = f'style="--wide:{width:.0f}px" role="group"'
    view = f'viewBox="{left:.0f} {top:.0f} {width:.0f} {height:.0f}" {size}'
    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" {view}>',
        f"<title>{escape(title)}</title>" + (f"<style>{STYLE}</style>" if is_standalone else ""),
        f'<rect class="bg" x="{left:.0f}" y="{top:.0f}" width="100%" height="100%"/>' if is_standalone else "",
        *body,
        "</svg>",
    ]
    return "\n".join(line for line in lines if line) + "\n"
