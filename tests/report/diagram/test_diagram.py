"""Pictures: nothing lies on a label, and the text formats name the same parts and lines."""

from __future__ import annotations

import datetime
import random
import xml.etree.ElementTree as ElementTree
from itertools import combinations, pairwise
from pathlib import Path
from typing import Any

import pytest

from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.queries.graph import Graph, GraphNode, Line, graph, with_finding_counts
from archlint.report.diagram import routes
from archlint.report.diagram.layered import Layout, layout
from archlint.report.diagram.shapes import text_width
from archlint.report.diagram.svg import svg
from archlint.report.diagram.text_formats import dot, mermaid

ROOT = Path(__file__).resolve().parents[3]
SYSTEMS = sorted((ROOT / "fixtures" / "systems").glob("*.archlint.yaml"))


def clear(found: Layout, sizes: dict[str, tuple[float, float]]) -> None:
    """No two boxes overlap, and no line runs through a box that it does not begin or end at."""
    boxes = {name: (*found.corners[name], *sizes[name]) for name in sizes}
    for (one, a), (other, b) in combinations(boxes.items(), 2):
        apart = a[0] + a[2] <= b[0] or b[0] + b[2] <= a[0] or a[1] + a[3] <= b[1] or b[1] + b[3] <= a[1]
        assert apart, (one, other)
    for points in (piece.points for piece in found.pieces):
        for (x, y), (x2, y2) in pairwise(points):
            for name, (left, top, width, height) in boxes.items():
                inside = max(min(x, x2), left) < min(max(x, x2), left + width) - 0.1 or (
                    x == x2 and left < x < left + width
                )
                level = max(min(y, y2), top) < min(max(y, y2), top + height) - 0.1 or (
                    y == y2 and top < y < top + height
                )
                assert not (inside and level), (name, points)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("seed", range(30))
def test_random_graphs(seed: int) -> None:
    """Cycles, lanes and boxes of all widths."""
    rng = random.Random(seed)
    names = [f"n{number}" for number in range(rng.randint(2, 40))]
    sizes = {name: (rng.uniform(60, 200), rng.choice((30.0, 46.0, 90.0))) for name in names}
    pairs = {tuple(rng.sample(names, 2)) for _ in range(rng.randint(1, 2 * len(names)))}
    edges = sorted((a, b) for a, b in pairs)
    lanes = {name: rng.choice("abc") for name in names}
    first = rng.sample(names, rng.randint(0, 3))
    found = layout(sizes, edges, [rng.choice("xy") for _ in edges], lanes, first=first)
    clear(found, sizes)
    ends: dict[int, list[Any]] = {}
    for piece in found.pieces:
        for number in piece.edges:
            ends.setdefault(number, []).extend((piece.points[0], piece.points[-1]))
    for number, edge in enumerate(edges):
        once = sorted(point for point in ends[number] if ends[number].count(point) == 1)
        assert len(once) == 2, "the pieces of a line join"
        for (x, y), name, side in zip(once, sorted(edge, key=found.corners.__getitem__), (1, 0), strict=True):
            (left, top) = found.corners[name]
            (width, height) = sizes[name]
            assert x == left + side * width
            assert top < y < top + height
    called = {b for _, b in edges}
    for name in first:
        if name not in called:
            assert found.corners[name][0] == 0
            assert all(found.corners[other][0] > 0 for other in names if other not in first or other in called)


@pytest.mark.tier("ci")
@pytest.mark.parametrize("file", SYSTEMS, ids=lambda file: file.name.partition(".")[0])
def test_real_systems(file: Path) -> None:
    request = Request(today=datetime.date(2026, 12, 1), paths=(str(file),))
    analyses = load_workspace(request).analyses
    report = run(request)
    for by in ("team", "zone", "none"):
        assert_each_part_is_drawn(with_finding_counts(graph(analyses, by), report))


def assert_each_part_is_drawn(found) -> None:
    names = {part.name for part in found.parts}
    assert all({line.source, line.target} <= names for line in found.lines)
    picture = ElementTree.fromstring(svg(found))
    titles = [title.text or "" for title in picture.iter("{http://www.w3.org/2000/svg}title")]
    assert all(any(text.startswith(f"{name}, ") for text in titles) for name in names)
    assert all(name in mermaid(found) and name in dot(found) for name in names)
    assert mermaid(found).count("->") + mermaid(found).count(" --- ") == len(found.lines)


def test_names_of_any_kind_are_escaped() -> None:
    parts = tuple(GraphNode(name, "service", "a & b", 0.5, 1, 2) for name in ('a"b<c>&', "x" * 90))
    found = Graph("t<i>tle", parts, (Line(parts[0].name, parts[1].name, "call"),))
    texts = [text.text or "" for text in ElementTree.fromstring(svg(found)).iter("{http://www.w3.org/2000/svg}text")]
    assert 'a"b<c>&' in texts
    assert any("x…x" in text and text_width(text) < 245 for text in texts)
    assert '"a#34;b#60;c#62;#38; (50%)"' in mermaid(found)
    assert '"a\\"b<c>&"' in dot(found)


def test_lines_to_what_all_others_call_join() -> None:
    """Ten callers in two columns, and one line across the second."""
    names = [f"a{number}" for number in range(5)] + [f"b{number}" for number in range(5)] + ["hub"]
    edges = [(f"a{number}", f"b{number}") for number in range(5)] + [(name, "hub") for name in names[:-1]]
    found = layout(dict.fromkeys(names, (90.0, 30.0)), edges, ["call"] * len(edges))
    assert [len(piece.edges) for piece in found.pieces if piece.arrives].count(5) == 1
    assert sum(piece.arrives for piece in found.pieces) == 5 + 5 + 1


def test_a_way_that_many_share_is_walked_once(monkeypatch: pytest.MonkeyPatch) -> None:
    """Each of a row calls the hub at its end: the steps grow with the row, not with its square."""
    steps = []
    step = routes._next_link
    monkeypatch.setattr(routes, "_next_link", lambda *given: steps.append(given) or step(*given))
    column = {number: number for number in range(201)}
    used = routes.routes([(number, 200) for number in range(200)], ["call"] * 200, column)
    assert sorted(edge for link, edges in used.items() if link.right == 200 for edge in edges) == list(range(200))
    assert len(steps) < 5 * 200


def part(name: str, group: str, **more: Any) -> GraphNode:
    return GraphNode(
        name, "client" if group == "users" else "service", group, **{"used": 0.5, "errors": 0, "warnings": 0, **more}
    )


def test_a_failure_colours_what_it_hits_and_the_lines_between() -> None:
    parts = (part("web", "users", state="failing"), part("shop", "a", state="down"), part("blog", "b"))
    lines = (Line("web", "shop", "call"), Line("web", "blog", "call"))
    root = ElementTree.fromstring(svg(Graph("s", parts, lines), ("If shop is down", "down: buy")))
    space = "{http://www.w3.org/2000/svg}"
    classes = {one.get("data-name"): one.get("class") for one in root.iter(f"{space}g") if one.get("data-name")}
    assert classes == {"web": "failing", "shop": "down", "blog": "quiet"}
    drawn = {one.get("data-to"): one.get("class") for one in root.iter(f"{space}path") if one.get("data-to")}
    assert drawn == {"shop": "edge call hit", "blog": "edge call idle"}
    texts = [text.text for text in root.iter(f"{space}text")]
    assert "If shop is down" in texts
    assert "50%" not in texts


def test_where_nothing_is_stated_names_stand_alone() -> None:
    found = Graph("draft", (part("web", "a", used=None), part("db", "a", used=None, errors=2)), ())
    texts = [text.text for text in ElementTree.fromstring(svg(found)).iter("{http://www.w3.org/2000/svg}text")]
    assert texts == ["web", "db", "2", "service", "errors", "No load is declared."]


def test_many_components_are_drawn_by_their_groups() -> None:
    parts = tuple(GraphNode(f"p{number}", "service", f"team {number % 7}", None, 0, 0) for number in range(200))
    lines = tuple(Line(f"p{number}", f"p{number + 1}", "call") for number in range(199))
    texts = [
        text.text
        for text in ElementTree.fromstring(svg(Graph("big", parts, lines))).iter("{http://www.w3.org/2000/svg}text")
    ]
    assert "team 3" in texts
    assert "29 items" in texts
    assert "p199" in texts
