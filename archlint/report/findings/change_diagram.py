"""Draws the components and links that a change adds and removes, with their neighbours, in Mermaid."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from archlint.report.diagram.text_formats import mermaid_box
lazy from archlint.engine.findings.listed_edits import ListedEdit

MOST_BOXES = 12
_MOST_NAME_LENGTH = 60
_DRAWN = frozenset({"service", "job", "client", "datastore", "cache", "broker", "topic", "external", "network"})
_ARROWS = {"added": "== added ==>", "gone": "-. removed .->"}
_STATES = {"added": "added", "gone": "removed"}
_STYLES = ("classDef added stroke:#1a7f37,stroke-width:3px", "classDef removed stroke:#b63200,stroke-dasharray:4 4")


class _Box(NamedTuple):
    system: str
    name: str


class _Arrow(NamedTuple):
    source: _Box
    target: _Box
    kind: str


def picture_of(edits: Sequence[ListedEdit]) -> tuple[str, int]:
    """Return the flowchart and the number of boxes that it leaves out. It is "" if there is nothing to draw."""
    added_or_removed = [edit for edit in edits if not edit.field and edit.kind in _STATES]
    changed = {_Box(edit.system, edit.owner): edit for edit in added_or_removed if edit.noun in _DRAWN}
    systems = {edit.system for edit in edits}
    arrows = list(dict.fromkeys(_arrows(added_or_removed, systems)))
    # There is nothing to draw if no component comes or goes, and only flows gain or lose links.
    if not changed and all(edit.noun == "flow" for edit in added_or_removed if edit.links):
        return "", 0
    boxes = _boxes_by_priority(list(changed), arrows)
    ids = {box: f"n{number}" for number, box in enumerate(boxes[:MOST_BOXES])}
    lines = ["flowchart LR"]
    for box, box_id in ids.items():
        lines.append(f"  {box_id}{_shape(box, changed.get(box), names_system=len(systems) > 1)}")
    drawn = (arrow for arrow in arrows if arrow.source in ids and arrow.target in ids)
    lines += [f"  {ids[arrow.source]} {_ARROWS[arrow.kind]} {ids[arrow.target]}" for arrow in drawn]
    lines += [f"  {style}" for style in _STYLES]
    return "\n".join(lines), len(boxes) - len(ids)


def _arrows(edits: Sequence[ListedEdit], systems: set[str]) -> Iterator[_Arrow]:
    """Yield an arrow for each added or removed link. In `a/b`, `a` is a system only if it is in `systems`."""

    def box(system: str, reference: str) -> _Box:
        first, _, rest = reference.partition("/")
        return _Box(first, rest) if rest and first in systems else _Box(system, reference)

    for edit in edits:
        for source, target in edit.links:
            yield _Arrow(box(edit.system, source), box(edit.system, target), edit.kind)


def _boxes_by_priority(changed: Sequence[_Box], arrows: Sequence[_Arrow]) -> list[_Box]:
    """Return each added or removed box followed by its neighbours, so that a truncated diagram keeps its arrows."""
    neighbours: dict[_Box, list[_Box]] = {}
    for arrow in arrows:
        neighbours.setdefault(arrow.source, []).append(arrow.target)
        neighbours.setdefault(arrow.target, []).append(arrow.source)
    # If all changed boxes fit, no neighbour may displace one.
    first = changed if len(changed) < MOST_BOXES else ()
    with_neighbours = (box for centre in changed for box in (centre, *neighbours.get(centre, ())))
    return list(dict.fromkeys((*first, *with_neighbours, *neighbours)))


def _shape(box: _Box, edit: ListedEdit | None, names_system: bool) -> str:
    """Return a box's Mermaid shape and label. With an `edit`, it is marked and styled as added or removed."""
    name = (f"{box.system}/{box.name}" if names_system else box.name)[:_MOST_NAME_LENGTH]
    if edit is None:
        return mermaid_box("", name)
    state = _STATES[edit.kind]
    kind = "broker" if edit.noun == "topic" else edit.noun
    shape = mermaid_box(kind, f"{name} ({state})")
    return f"{shape}:::{state}"  # `:::` applies a Mermaid style class
