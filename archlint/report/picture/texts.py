"""Graphs for other tools: Mermaid and Graphviz."""

from __future__ import annotations

import json
from collections.abc import Iterator

from archlint.queries.graph import Graph, Part

_MERMAID = {
    "call": "-->",
    "optional": "-. optional .->",
    "async": "-. async .->",
    "message": "-.->",
    "fallback": "-. fallback .->",
    "needs": "---",
}
_DOT = {
    "call": "style=solid",
    "optional": "style=dashed, arrowhead=empty, label=optional",
    "async": "style=dashed, arrowhead=empty, label=async",
    "message": "style=dashed",
    "fallback": "style=dotted",
    "needs": "style=solid, penwidth=0.5, label=needs",
}
_SHAPES = {
    "datastore": ("[(", ")]"),
    "cache": ("[(", ")]"),
    "broker": ("[[", "]]"),
    "external": ("{{", "}}"),
    "client": ("([", "])"),
}
_DOT_SHAPES = {"datastore": "cylinder", "cache": "cylinder", "broker": "cds", "external": "octagon", "client": "oval"}


def mermaid(found: Graph) -> str:
    """A flowchart, which GitHub and GitLab draw in markdown."""
    number = {part.name: f"n{place}" for place, part in enumerate(found.parts)}
    lines = ["flowchart LR"]
    for group, parts in _groups(found):
        if group:
            lines.append(f"  subgraph g{len(lines)}[{json.dumps(_plain(group), ensure_ascii=False)}]")
        for part in parts:
            left, right = _SHAPES.get(part.kind, ("[", "]"))
            lines.append(f"    {number[part.name]}{left}{json.dumps(_plain(_label(part)), ensure_ascii=False)}{right}")
        if group:
            lines.append("  end")
    lines += [f"  {number[line.source]} {_MERMAID[line.style]} {number[line.target]}" for line in found.lines]
    hit = [number[part.name] for part in found.parts if part.errors or part.state == "down"]
    if hit:
        lines += ["  classDef bad stroke:#b63200,stroke-width:2px", f"  class {','.join(hit)} bad"]
    return "\n".join(lines) + "\n"


def dot(found: Graph) -> str:
    """A digraph for Graphviz."""
    lines = ["digraph {", "  rankdir=LR; node [shape=box, fontname=sans]; edge [fontname=sans];"]
    for place, (group, parts) in enumerate(_groups(found)):
        if group:
            lines.append(f"  subgraph cluster_{place} {{ label={_quoted(group)}; color=gray;")
        for part in parts:
            color = ", color=red" if part.errors or part.state == "down" else ""
            shape = _DOT_SHAPES.get(part.kind, "box")
            lines.append(f"    {_quoted(part.name)} [label={_quoted(_label(part))}, shape={shape}{color}];")
        if group:
            lines.append("  }")
    lines += [f"  {_quoted(one.source)} -> {_quoted(one.target)} [{_DOT[one.style]}];" for one in found.lines]
    return "\n".join([*lines, "}"]) + "\n"


def _groups(found: Graph) -> Iterator[tuple[str, list[Part]]]:
    """One group alone says nothing, and has no name."""
    groups: dict[str, list[Part]] = {}
    for part in found.parts:
        groups.setdefault(part.group, []).append(part)
    yield from ((name if len(groups) > 1 else "", parts) for name, parts in groups.items())


def _label(part: Part) -> str:
    state = part.state or ("" if part.used is None else f"{100 * part.used:.0f}%")
    return f"{part.name} ({state})" if state else part.name


def _plain(text: str) -> str:
    """Mermaid reads entities in labels, and ends them at quotes."""
    return text.replace("&", "and").replace('"', "'").replace("<", "(").replace(">", ")")


def _quoted(text: str) -> str:
    return '"' + text.replace("\\", "\\\\").replace('"', '\\"').replace("\n", " ") + '"'
