"""Writes graphs for other tools: Mermaid and Graphviz."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.queries.graph import Graph, GraphNode, with_group_titles
from archlint.report.diagram.legend import USAGE_MEANING
from archlint.report.diagram.places import guests_by_host
from archlint.report.style import visible

MOST_LINES, MOST_CHARACTERS = 500, 50_000
"""The defaults of Mermaid's `maxEdges` and `maxTextSize`, which a diagram cannot raise for itself."""
_MERMAID_SYNTAX = re.compile(
    r"[\"#$&*+:-@\[-^`{-~]|%(?=%)|(?<=%)%"  # signs of Mermaid, Markdown and HTML
    r"|(?<![^\W_])[_-]|_(?![^\W_])"  # emphasis and lists
    r"|(?<=\d)[.)](?= )|(?<=www)\."  # numbered lists and links
    r"|(?<=direction)\s"  # a statement wherever it stands in a line
)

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


def mermaid(graph: Graph) -> str:
    """Return the graph as a Mermaid flowchart, which GitHub and GitLab draw in Markdown."""
    node_ids = {part.name: f"n{place}" for place, part in enumerate(graph.parts)}
    labels = _labels(graph)
    lines = ["flowchart LR"]
    for group, parts in _groups(graph):
        if group:
            lines.append(f"  subgraph g{len(lines)}[{_mermaid_text(group)}]")
        lines += [f"    {node_ids[part.name]}{mermaid_box(part.kind, labels[part.name])}" for part in parts]
        if group:
            lines.append("  end")
    lines += [f"  {node_ids[line.source]} {_MERMAID[line.style]} {node_ids[line.target]}" for line in graph.lines]
    if caption := _caption(graph):
        lines += [f"  caption[{_mermaid_text(caption)}]", "  style caption fill:none,stroke:none"]
    highlighted = [node_ids[part.name] for part in graph.parts if part.errors or part.state == "down"]
    if highlighted:
        lines += ["  classDef bad stroke:#b63200,stroke-width:2px", f"  class {','.join(highlighted)} bad"]
    if len(graph.lines) > MOST_LINES or sum(map(len, lines)) + len(lines) > MOST_CHARACTERS:
        limits = f"Mermaid's default limit of {MOST_LINES} edges or {MOST_CHARACTERS:,} characters"
        lines.insert(1, f"  %% This graph exceeds {limits}. Narrow it with --around NAME, or use --format svg.")
    return "\n".join(lines) + "\n"


def mermaid_box(kind: str, label: str) -> str:
    """Return what follows the id of a box in Mermaid: the label, in the shape for this kind of component."""
    left, right = _SHAPES.get(kind, ("[", "]"))
    return f"{left}{_mermaid_text(label)}{right}"


def dot(graph: Graph) -> str:
    """Return the graph as a Graphviz digraph."""
    labels = _labels(graph)
    lines = ["digraph {", "  rankdir=LR; node [shape=box, fontname=sans]; edge [fontname=sans];"]
    for place, (group, parts) in enumerate(_groups(graph)):
        if group:
            lines.append(f"  subgraph cluster_{place} {{ label={_dot_string(group)}; color=gray;")
        for part in parts:
            color = ", color=red" if part.errors or part.state == "down" else ""
            shape = _DOT_SHAPES.get(part.kind, "box")
            label = _dot_string(labels[part.name])
            lines.append(f"    {_dot_string(part.name)} [label={label}, shape={shape}{color}];")
        if group:
            lines.append("  }")
    lines += [
        f"  {_dot_string(line.source)} -> {_dot_string(line.target)} [{_DOT[line.style]}];" for line in graph.lines
    ]
    if caption := _caption(graph):
        lines.append(f"  label={_dot_string(caption)};")
    return "\n".join([*lines, "}"]) + "\n"


def _caption(graph: Graph) -> str:
    """Return what the percentages in the labels mean, or "" if there are none."""
    has_usage = any(part.used is not None and not part.state for part in graph.parts)
    return f"Percentages show {USAGE_MEANING}" if has_usage else ""


def _groups(graph: Graph) -> Iterator[tuple[str, list[GraphNode]]]:
    """Yield the name and parts of each group. If there is only one group, its name is empty."""
    groups: dict[str, list[GraphNode]] = {}
    for part in with_group_titles(graph).parts:
        groups.setdefault(part.group, []).append(part)
    yield from ((name if len(groups) > 1 else "", parts) for name, parts in groups.items())


def _labels(graph: Graph) -> dict[str, str]:
    """Return the label of each part. That of a host says what runs on it."""
    runs = {host: f", runs {guests}" for host, guests in guests_by_host(graph).items()}
    return {part.name: _label(part) + runs.get(part.name, "") for part in graph.parts}


def _label(part: GraphNode) -> str:
    """Return a part's name, with its state or utilisation in brackets."""
    if part.state:
        return f"{part.name} ({part.state})"
    if part.used is None:
        return part.name
    replicas = " at maximum replicas" if part.at_max_replicas else ""
    return f"{part.name} ({part.used:.0%}{replicas}{', assumed' if part.assumed else ''})"


def _mermaid_text(text: str) -> str:
    """Return the text in quotes, with an entity for each character that Mermaid would read as syntax."""
    return '"' + _MERMAID_SYNTAX.sub(lambda sign: f"#{ord(sign[0])};", visible(text.strip())) + '"'


def _dot_string(text: str) -> str:
    """Return the text as a quoted and escaped Graphviz string."""
    return '"' + visible(text).replace("\\", "\\\\").replace('"', '\\"') + '"'
