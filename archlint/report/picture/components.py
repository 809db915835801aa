"""One component of a picture: its shape, its name, how full it is or what a failure does to it, and its findings."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.plugin import show
from archlint.queries.graph import Graph, Part
from archlint.records import dataclass
from archlint.report.picture.levels import Size
from archlint.report.picture.shapes import FLAT, HEIGHT, lid, outline, sign, text_width
from archlint.report.picture.tracks import Point
from archlint.report.style import escaped as escape

LEAST, MOST = 112.0, 260.0

_CLASSES = {"down": "down", "failing": "failing"}
"""How a component is drawn after a failure; one that fails for some requests is dashed."""


@dataclass(frozen=True, slots=True)
class Look:
    """What all components of a picture share. `asked`: it shows a failure. `flat`: there is nothing but names."""

    asked: bool
    flat: bool

    @staticmethod
    def of(found: Graph) -> Look:
        asked = any(part.state for part in found.parts)
        return Look(asked, not asked and not any(part.used is not None or part.rate for part in found.parts))


def size_of(part: Part, look: Look) -> Size:
    """Wide enough for its name and for the row below; a longer name is cut, and the title has all of it."""
    marks = 0.0 if look.asked else _marks_width(part) + (8 if part.kind == "broker" else 0)
    if look.flat:
        return min(MOST, max(LEAST - 24, text_width(part.name) + 26 + marks)), FLAT + lid(part.kind)
    below = text_width(_said(part, look), 11) + 4 + marks
    return min(MOST, max(LEAST, text_width(part.name) + 20, below + 20)), HEIGHT + lid(part.kind)


def room_of(part: Part, look: Look, size: Size) -> float:
    """Pixels for its name."""
    return size[0] - 20 - (_marks_width(part) if look.flat else 0)


def drawn_component(part: Part, label: str, look: Look, size: Size, corner: Point) -> str:
    width, height = size
    low = lid(part.kind)
    style = _CLASSES.get(part.state or "", "late" if part.state else "quiet" if look.asked else "")
    said = _said(part, look)
    counts = f"; {part.errors} errors, {part.warnings} warnings" if part.errors or part.warnings else ""
    facts = f"{part.name}, {part.kind}{'; ' if said else ''}{said}{' used at peak' if said.endswith('%') else ''}"
    out = [
        f'<g class="{style}" data-name="{escape(part.name)}" transform="translate({corner[0]:.1f} {corner[1]:.1f})">',
        f'<title>{escape(facts + counts)}</title><path class="shape" d="{outline(part.kind, width, height)}"/>',
        f'<text class="name" x="10" y="{19 + low:g}">{escape(label)}</text>',
    ]
    if not look.flat:
        out.append(f'<text class="said" x="10" y="{34.5 + low:g}">{escape(said)}</text>')
    if not look.asked:
        out += _marks(part, width, (10.0 if look.flat else 25.5) + low)
        if part.used is not None:
            length = max(1.0, (width - 20) * min(part.used, 1.0))
            out.append(f'<path class="use{" over" if part.used > 1 else ""}" d="M10 {40 + low:g}h{length:.1f}"/>')
    return "".join(out) + "</g>"


def _said(part: Part, look: Look) -> str:
    """What a failure does to it; else how full it is, or how many requests it gets."""
    if look.asked or look.flat:
        return part.state or ""
    if part.used is not None:
        return f"{100 * part.used:.0f}%"
    return show(part.rate, "/s") if part.rate else "not stated"


def _width_of(count: int) -> float:
    return 8.0 * len(str(count)) + 16


def _marks_width(part: Part) -> float:
    return sum(_width_of(count) for count in (part.errors, part.warnings) if count)


def _marks(part: Part, width: float, y: float) -> Iterator[str]:
    right = width - (18 if part.kind == "broker" else 10)
    for count, severity in ((part.warnings, "warning"), (part.errors, "error")):
        if count:
            yield sign(severity, right - 8 * len(str(count)) - 11, y)
            yield f'<text class="{severity}" x="{right:.1f}" y="{y + 8.5:g}" text-anchor="end">{count}</text>'
            right -= _width_of(count)
