"""Draws one component: its shape, name, utilisation or state after a failure, and findings."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.common.phrases import counted
from archlint.plugin import show
from archlint.queries.graph import Graph, GraphNode
from archlint.report.diagram.legend import AT_MAX_REPLICAS
from archlint.report.diagram.levels import Size
from archlint.report.diagram.places import kind_and_place
from archlint.report.diagram.shapes import FLAT, HEIGHT, lid_height, outline, sign, text_width
from archlint.report.diagram.tracks import Point
from archlint.report.style import escape_html as escape

MIN_WIDTH, MAX_WIDTH = 112.0, 260.0

_CLASSES = {"down": "down", "failing": "failing"}
"""How a component is drawn after a failure; one that fails for some requests is dashed."""


class DisplayMode(Struct, frozen=True):
    """What all components in a diagram show. If it is `flat`, they have no status line."""

    shows_failure: bool
    flat: bool

    @staticmethod
    def of(graph: Graph) -> DisplayMode:
        """Return the style for a graph: flat if it has neither a failure nor any load."""
        shows_failure = any(part.state for part in graph.parts)
        has_load = any(part.used is not None or part.rate for part in graph.parts)
        return DisplayMode(shows_failure, flat=not shows_failure and not has_load)


def size_of(part: GraphNode, display: DisplayMode) -> Size:
    """Return a component's width and height in pixels, to fit its name and status line up to a maximum.

    A longer name is shortened, and the tooltip has all of it.
    """
    counts_width = 0.0
    if not display.shows_failure:
        counts_width = _marks_width(part) + (8 if part.kind == "broker" else 0)
    name_width = text_width(part.name)
    if display.flat:  # one row, with the finding counts beside the name
        width = max(MIN_WIDTH - 24, name_width + 26 + counts_width)
        height = FLAT
    else:  # two rows, with the counts beside the status
        padding = 20
        status_width = text_width(_status_text(part, display), size=11) + 4 + counts_width
        width = max(MIN_WIDTH, name_width + padding, status_width + padding)
        height = HEIGHT
    return min(MAX_WIDTH, width), height + lid_height(part.kind)


def room_for_name(part: GraphNode, display: DisplayMode, size: Size) -> float:
    """Return the width in pixels that is available for a component's name."""
    width, _ = size
    padding = 20
    # A flat box has no status line, so the finding counts share the name's row.
    return width - padding - (_marks_width(part) if display.flat else 0)


def draw_component(part: GraphNode, label: str, display: DisplayMode, size: Size, corner: Point) -> str:
    """Return the SVG of one component, with its top left at `corner`."""
    width, height = size
    lid_offset = lid_height(part.kind)
    unaffected_style = "quiet" if display.shows_failure else ""
    style = _CLASSES.get(part.state, "late") if part.state else unaffected_style
    status = _status_text(part, display)
    tooltip = _tooltip(part, display)
    elements = [
        f'<g class="{style}" data-name="{escape(part.name)}" transform="translate({corner[0]:.1f} {corner[1]:.1f})">',
        f'<title>{escape(tooltip)}</title><path class="shape" d="{outline(part.kind, width, height)}"/>',
        f'<text class="name" x="10" y="{19 + lid_offset:g}">{escape(label)}</text>',
    ]
    if not display.flat:
        elements.append(f'<text class="said" x="10" y="{34.5 + lid_offset:g}">{escape(status)}</text>')
    if not display.shows_failure:
        elements += _draw_finding_counts(part, width, (10.0 if display.flat else 25.5) + lid_offset)
        if part.used is not None:
            bar_length = max(1.0, (width - 20) * min(part.used, 1.0))
            elements.append(
                f'<path class="use{" over" if part.used > 1 else ""}" d="M10 {40 + lid_offset:g}h{bar_length:.1f}"/>'
            )
    return "".join(elements) + "</g>"


def _tooltip(part: GraphNode, display: DisplayMode) -> str:
    text = f"{part.name}, {kind_and_place(part)}"
    if status := _status_text(part, display, usage_label=" used at peak"):
        text += f"; {status}"
    if part.errors or part.warnings:
        text += f"; {counted(part.errors, 'error')}, {counted(part.warnings, 'warning')}"
    return text


def _status_text(part: GraphNode, display: DisplayMode, usage_label: str = "") -> str:
    """Return the text under a component's name: its state after a failure, or its utilisation, or its rate."""
    if display.shows_failure or display.flat:
        return part.state or ""
    qualifier = " (assumed)" if part.assumed else ""
    if part.used is not None:
        return usage_text(part, usage_label) + qualifier
    return show(part.rate, "/s") + qualifier if part.rate else "load n/a"


def usage_text(part: GraphNode, label: str = "") -> str:
    """Return a component's utilisation, such as "47% at max replicas"."""
    replicas = f" {AT_MAX_REPLICAS}" if part.at_max_replicas else ""
    return f"{part.used:.0%}{label}{replicas}"


def _mark_width(count: int) -> float:
    """Return the width in pixels of a severity sign with its count."""
    return 8.0 * len(str(count)) + 16


def _marks_width(part: GraphNode) -> float:
    """Return the width in pixels of a component's error and warning counts."""
    return sum(_mark_width(count) for count in (part.errors, part.warnings) if count)


def _draw_finding_counts(part: GraphNode, width: float, y: float) -> Iterator[str]:
    """Yield the SVG for the warning and error counts with their icons, laid out from the right edge."""
    right = width - (18 if part.kind == "broker" else 10)
    for count, severity in ((part.warnings, "warning"), (part.errors, "error")):
        if count:
            yield sign(severity, right - 8 * len(str(count)) - 11, y)
            yield f'<text class="{severity}" x="{right:.1f}" y="{y + 8.5:g}" text-anchor="end">{count}</text>'
            right -= _mark_width(count)
