"""A system as one svg file: left to right by who calls whom, in bands; large systems by their groups first."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator, Sequence

from archlint.queries.graph import USERS, Graph, Line, Part, of_group
from archlint.report.picture.components import Look, drawn_component, size_of
from archlint.report.picture.groups import drawn_group, size_of_group
from archlint.report.picture.layered import Layout, layout
from archlint.report.picture.legend import legend
from archlint.report.picture.levels import Gaps
from archlint.report.picture.lines import drawn_lines, markers
from archlint.report.picture.shapes import STYLE
from archlint.report.style import escaped as escape

LARGE = 60
"""Components from which on groups are drawn with their members, and only the lines between groups."""
MARGIN, HEAD, PAD = 16.0, 24.0, 12.0
NARROWEST = 480.0
"""Pixels that a legend needs at least."""


def svg(found: Graph, heading: Sequence[str] = (), *, alone: bool = True) -> str:
    """The picture; dark where the reader prefers that. Not `alone`, it takes the colours of the page around it.

    Components have their name as `data-name`; lines have who is at their ends as `data-from` and `data-to`. Lines to
    one component join: then `data-from` holds several names, with spaces between.
    """
    return _picture(found, heading, large=_is_large(found), alone=alone)


def opened_groups(found: Graph) -> Iterator[tuple[str, str]]:
    """Of a picture that shows only groups: each group with its own lines and its neighbours, for the same page."""
    for number, group in enumerate(dict.fromkeys(part.group for part in found.parts) if _is_large(found) else ()):
        yield group, _picture(of_group(found, group), (), large=False, alone=False, number=str(number))


def _picture(found: Graph, heading: Sequence[str], *, large: bool, alone: bool, number: str = "") -> str:
    lines = _between_groups(found) if large else found.lines
    body, width, top, bottom = _by_groups(found, lines) if large else _by_components(found, number)
    full = max(width, NARROWEST)
    meaning, height = legend(found.parts, lines, width=full)
    top -= 20 * len(heading) + (12 if heading else 0)
    for row, text in enumerate(heading):
        style = "" if row else ' class="head"'
        body.append(f'<text{style} x="0" y="{top + 12 + 20 * row:.1f}">{escape(text)}</text>')
    body.append(f'<g class="legend" transform="translate(0 {bottom + 16:.1f})">{meaning}</g>')
    box = -MARGIN, top - MARGIN, full + 2 * MARGIN, bottom - top + 16 + height + 2 * MARGIN
    return _document(found.title, [markers(number), *body], box, alone=alone)


def _is_large(found: Graph) -> bool:
    """Whether groups say more than components: not where most are in one group."""
    members = Counter(part.group for part in found.parts)
    return len(found.parts) > LARGE and members.most_common(1)[0][1] <= len(found.parts) / 2


def _by_components(found: Graph, number: str) -> tuple[list[str], float, float, float]:
    """What is drawn, its width, and where it begins and ends from top to bottom."""
    if not found.parts:
        return [], 0.0, 0.0, 0.0
    look = Look.of(found)
    parts = {part.name: part for part in found.parts}
    sizes = {name: size_of(part, look) for name, part in parts.items()}
    lanes = _lanes(found)
    grouped = len(set(lanes.values())) > 1
    gaps = Gaps(lane=HEAD + PAD + 8) if grouped else Gaps()
    edges = [(line.source, line.target) for line in found.lines]
    users = [part.name for part in found.parts if part.group == USERS]
    placed = layout(sizes, edges, [line.style for line in found.lines], lanes, gaps, users)
    hit = {part.name for part in found.parts if part.state}
    body = [*(_bands(placed) if grouped else ()), *drawn_lines(found.lines, placed.pieces, hit, number)]
    body += [drawn_component(part, look, sizes[name], placed.corners[name]) for name, part in parts.items()]
    right = placed.width + (PAD if grouped else 0)
    return body, right, -HEAD if grouped else 0.0, placed.height + (PAD if grouped else 0)


def _lanes(found: Graph) -> dict[str, str]:
    """Groups by component. Users stand beside what they call, and the bands keep the order of the graph."""
    group = {part.name: part.group for part in found.parts}
    called: dict[str, str] = {}
    for line in found.lines:
        if group[line.source] == USERS != group[line.target]:
            called.setdefault(line.source, group[line.target])
    others = [part for part in found.parts if part.group != USERS]
    users = [part for part in found.parts if part.group == USERS]
    first = others[0].group if others else ""
    lanes = {part.name: part.group for part in others} | {part.name: called.get(part.name, first) for part in users}
    return {part.name: lanes[part.name] for part in (*others, *users)}


def _bands(placed: Layout) -> Iterator[str]:
    left = placed.left - PAD
    for lane, (top, bottom) in placed.bands.items():
        yield (
            f'<rect class="band" x="{left:.1f}" y="{top - HEAD:.1f}" width="{placed.width + PAD - left:.1f}" '
            f'height="{bottom - top + HEAD + PAD:.1f}"/>'
            f'<text x="{placed.left:.1f}" y="{top - HEAD + 16:.1f}">{escape(lane)}</text>'
        )


def _between_groups(found: Graph) -> tuple[Line, ...]:
    """Where groups call each other, their other lines are left out."""
    of = {part.name: part.group for part in found.parts}
    between = dict.fromkeys(
        Line(of[line.source], of[line.target], line.kind) for line in found.lines if of[line.source] != of[line.target]
    )
    return tuple(one for one in between if one.kind == "call" or Line(one.source, one.target, "call") not in between)


def _by_groups(found: Graph, lines: Sequence[Line]) -> tuple[list[str], float, float, float]:
    """Groups with their members, and the lines between groups."""
    groups: dict[str, list[Part]] = {}
    for part in found.parts:
        groups.setdefault(part.group, []).append(part)
    sizes = {group: size_of_group(group, parts) for group, parts in groups.items()}
    edges = [(line.source, line.target) for line in lines]
    users = [group for group in groups if group == USERS]
    placed = layout(
        sizes, edges, [line.style for line in lines], gaps=Gaps(row=24, gutter=34, track=8), first=users
    )  # fmt: skip
    asked = any(part.state for part in found.parts)
    body = drawn_lines(lines, placed.pieces, (), "")
    body += [drawn_group(name, parts, placed.corners[name], asked=asked) for name, parts in groups.items()]
    return body, placed.width, 0.0, placed.height


def _document(title: str, body: Sequence[str], box: tuple[float, float, float, float], *, alone: bool) -> str:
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
