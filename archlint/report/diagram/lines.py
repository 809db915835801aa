"""Draws the lines of a picture, with their styles, arrowheads and tooltips."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Sequence

from archlint.queries.graph import Line
from archlint.report.diagram.layered import LineSegment
from archlint.report.diagram.tracks import path, path_length
from archlint.report.style import escape_html as escape

VERBS = {
    "call": "calls",
    "optional": "can respond without",
    "async": "does not wait for",
    "message": "sends messages to",
    "fallback": "falls back to",
    "needs": "needs",
}
"""The verb for each style, in the order of the legend."""

HOLLOW = ("optional", "async")
"""Styles whose target a request does not need."""

_HEADS = {"tip": "M0 .5 8 4 0 7.5z", "hollow": "M.6 1 7.2 4 .6 7z"}


def _arrowhead_name(style: str) -> str:
    return "hollow" if style in HOLLOW else "tip"


def markers(number: str) -> str:
    """Return the SVG definitions of the arrowheads, with `number` in their ids.

    Each picture of a page needs its own number, because a browser draws no marker of a hidden picture.
    """
    definitions = (
        f'<marker id="{head}{number}" viewBox="0 0 8 8" refX="7.5" refY="4" markerWidth="8" markerHeight="8" '
        f'markerUnits="userSpaceOnUse" orient="auto"><path class="{head}" d="{shape}"/></marker>'
        for head, shape in _HEADS.items()
    )
    return f"<defs>{''.join(definitions)}</defs>"


def sample(style: str) -> str:
    """Return the SVG of a short line of this style for the legend: 36 by 10 pixels, at (0, 0)."""
    head = _arrowhead_name(style)
    arrow = f'<path class="{head} sample" transform="translate(28 1)" d="{_HEADS[head]}"/>'
    return f'<path class="edge {style}" d="M0 5h29"/>{arrow}'


def styles_of(lines: Iterable[Line]) -> Iterator[str]:
    """Return the styles that the lines use, in the order of the legend."""
    used = {line.style for line in lines}
    return (style for style in VERBS if style in used)


def draw_lines(lines: Sequence[Line], pieces: Iterable[LineSegment], hit: Collection[str], number: str) -> list[str]:
    """Return an SVG path for each line segment. `number` is the suffix of this diagram's arrowhead IDs.

    `hit` has the components that a failure affects. Segments between them come last, so they are drawn on top.
    """
    background = list[str]()
    foreground = list[str]()
    callers = [escape(line.source) for line in lines]
    failed = {edge for edge, line in enumerate(lines) if line.source in hit and line.target in hit}
    for piece in pieces:
        # The lines that share a segment have the same style and target.
        first_line = lines[piece.edges[0]]
        style = first_line.style
        target = escape(first_line.target)
        sources = dict.fromkeys([callers[edge] for edge in piece.edges])
        failing = bool(failed) and not failed.isdisjoint(piece.edges)
        state = ""
        if hit:
            state = " hit" if failing else " idle"
        subject = (
            f"{next(iter(sources))} {VERBS[style]}" if len(sources) == 1 else f"{len(sources)} components ({style}) to"
        )
        arrowhead = f' marker-end="url(#{_arrowhead_name(style)}{number})"' if piece.arrives else ""
        # The dashes of overlapping lines must line up, or they fill each other's gaps.
        dash_offset = f' stroke-dashoffset="-{path_length(piece.points):.1f}"' if piece.joins else ""
        layer = foreground if failing else background
        layer.append(
            f'<path class="edge {style}{state}" data-from="{" ".join(sources)}" data-to="{target}" '
            f'd="{path(piece.points)}"{dash_offset}{arrowhead}><title>{subject} {target}</title></path>'
        )
    return background + foreground
