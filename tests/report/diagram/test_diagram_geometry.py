"""The svg of random systems, read back: it states no edge that is not there, and nothing lies on a label."""

from __future__ import annotations

import random
import re
import xml.etree.ElementTree as ElementTree
from collections import Counter
from collections.abc import Iterator
from itertools import combinations, pairwise

import pytest
from msgspec.structs import replace

from archlint.queries.graph import Graph, GraphNode, Line, with_group_titles
from archlint.report.diagram.clusters import with_even_groups
from archlint.report.diagram.names import shorten_names
from archlint.report.diagram.shapes import text_width
from archlint.report.diagram.svg import opened_groups, svg

SPACE = "{http://www.w3.org/2000/svg}"
WORDS = ("db", "pay", "ledger", "recommendation-feature-materialization", "WWW-MMM-gateway", "customer-preferences")
TEAMS = ("a", "team-web", "team-payments-platform", "team-payments-and-financial-infrastructure", "W" * 70)
STYLES = (("call",), ("call",), ("call",), ("call", True), ("call", False, True), ("message",), ("fallback",))


def system(seed: int, count: int, teams=TEAMS) -> Graph:
    """With long names, cycles, users, and several kinds of lines between two components."""
    rng = random.Random(seed)
    parts = [GraphNode(f"user-{number}", "client", "users", None, 0, 0) for number in range(seed % 3)]
    used = rng.choice((None, 0.5))
    parts += (
        GraphNode(f"{rng.choice(WORDS)}-{n}", "service", rng.choice(teams), used, n % 2, n % 3) for n in range(count)
    )
    names = [part.name for part in parts]
    lines = (Line(*rng.sample(names, 2), *rng.choice(STYLES)) for _ in range(3 * count // 2))
    return Graph("s", tuple(parts), tuple({(one.source, one.target, one.kind): one for one in lines}.values()))


def plain(*edges: str) -> Graph:
    lines = tuple(Line(*edge.split()) for edge in edges)
    names = dict.fromkeys(end for line in lines for end in (line.source, line.target))
    return Graph("s", tuple(GraphNode(name, "service", "", None, 0, 0) for name in names), lines)


def pieces(root: ElementTree.Element) -> list[ElementTree.Element]:
    return [one for one in root.iter(f"{SPACE}path") if one.get("data-to")]


def strokes(piece: ElementTree.Element) -> list[tuple[float, float, float, float]]:
    """Left, top, right and bottom of each straight part, from corner to corner."""
    corners = re.findall(r"[MQ](\S+) (-?[\d.]+)|L(\S+) (\S+)$", piece.attrib["d"].replace("Q", " Q"))
    points = [(float(x or last_x), float(y or last_y)) for x, y, last_x, last_y in corners]
    return [(min(x, x2), min(y, y2), max(x, x2), max(y, y2)) for (x, y), (x2, y2) in pairwise(points)]


def run_together(a, b) -> bool:
    """Parallel, and so close that they read as one line."""
    across = min(a[2], b[2]) - max(a[0], b[0])
    down = min(a[3], b[3]) - max(a[1], b[1])
    level = a[1] == a[3] and b[1] == b[3]
    upright = a[0] == a[2] and b[0] == b[2]
    return (level and across > 0 and down > -2) or (upright and down > 0 and across > -2)


def states_only_its_edges(found: Graph) -> None:
    """Each line arrives, and pieces lie on each other only with one style and with one caller or one target."""
    drawn = pieces(ElementTree.fromstring(svg(found)))
    arriving = [
        (source, one.get("data-to"), one.get("class"))
        for one in drawn
        if one.get("marker-end")
        for source in one.attrib["data-from"].split()
    ]
    assert set(arriving) == {(line.source, line.target, f"edge {line.style}") for line in found.lines}
    parts = sorted((stroke, number) for number, one in enumerate(drawn) for stroke in strokes(one))
    for place, (a, p) in enumerate(parts):
        for b, q in parts[place + 1 :]:
            if b[0] > a[2] + 2:
                break
            if run_together(a, b):
                one = drawn[p].attrib
                other = drawn[q].attrib
                assert one["class"] == other["class"], (one, other)
                assert one["data-from"] == other["data-from"] or one["data-to"] == other["data-to"], (one, other)


@pytest.mark.parametrize(
    "edges",
    [
        ("web a call", "a b call", "a c call", "a d call", "b a call"),
        ("a b call", "b c call", "a d call", "c a call"),
        ("a b call", "a b fallback"),
        ("a c call", "a d call", "b c call", "b d call"),
    ],
    ids=["back", "far back", "two kinds", "crosswise"],
)
def test_no_edge_is_added_or_lost(edges: tuple[str, ...]) -> None:
    states_only_its_edges(plain(*edges))


@pytest.mark.tier("ci")
@pytest.mark.parametrize("seed", range(20))
def test_random_systems_state_only_their_edges(seed: int) -> None:
    states_only_its_edges(system(seed, 4 + seed % 20))


def test_many_lines_to_one_component_share_a_trunk_and_their_dashes() -> None:
    found = plain(*(f"p{number} bus message" for number in range(30)), "bus p0 call")
    states_only_its_edges(found)
    drawn = [one for one in pieces(ElementTree.fromstring(svg(found))) if one.get("data-to") == "bus"]
    assert len({stroke[0] for one in drawn for stroke in strokes(one) if stroke[0] == stroke[2]}) == 1
    assert all(one.get("stroke-dashoffset") for one in drawn)


def labels(element: ElementTree.Element, x: float = 0, y: float = 0) -> Iterator[tuple[str, tuple[float, ...]]]:
    """Each text with its box. Plain letters are narrower than the bold ones that `text_width` measures."""
    if moved := re.fullmatch(r"translate\((\S+) (\S+)\)", element.get("transform", "")):
        x = x + float(moved[1])
        y = y + float(moved[2])
    if element.tag == f"{SPACE}text" and element.text:
        size = {"head": 16, "name": 13}.get(element.get("class", ""), 10.5)
        wide = text_width(element.text, size)
        base = y + float(element.attrib["y"])
        left = x + float(element.get("x", 0)) - (wide if element.get("text-anchor") == "end" else 0)
        yield element.text, (left, base - size, left + wide, base + 3)
    for child in element:
        yield from labels(child, x, y)


def meet(a, b) -> bool:
    return a[0] < b[2] and b[0] < a[2] and a[1] < b[3] and b[1] < a[3]


def has_clear_labels(picture: str) -> None:
    """No line and no other label lies on a label, and each is inside the picture."""
    root = ElementTree.fromstring(picture)
    left, top, width, height = map(float, root.attrib["viewBox"].split())
    found = list(labels(root))
    lines = [stroke for one in pieces(root) for stroke in strokes(one)]
    for text, box in found:
        assert left <= box[0] < box[2] <= left + width, text
        assert top <= box[1] < box[3] <= top + height, text
        assert not any(meet(box, line) for line in lines), text
    assert [(one, other) for (one, a), (other, b) in combinations(found, 2) if meet(a, b)] == []


def test_a_line_passes_behind_the_name_of_a_team() -> None:
    teams = {"web": "team-web", "pay": "team-payments-platform", "db": "team-data"}
    parts = tuple(GraphNode(name, "service", team, None, 0, 0) for name, team in teams.items())
    picture = svg(Graph("s", parts, (Line("web", "pay", "call"), Line("web", "db", "call"))))
    has_clear_labels(picture)
    assert ">team-payments-platform</text>" in picture


@pytest.mark.parametrize("seed", range(20))
def test_labels_of_random_systems_are_clear(seed: int) -> None:
    has_clear_labels(svg(system(seed, 2 + seed), ("If " + "a long name " * 9 + "is down",) * (seed % 2)))


TWELVE = (*TEAMS, *(f"team-{number}" for number in range(7)))


def test_groups_that_all_call_each_other_fit_a_screen_and_list_every_line() -> None:
    found = system(1, 200, TWELVE)
    picture = svg(found)
    has_clear_labels(picture)
    root = ElementTree.fromstring(picture)
    assert int(root.attrib["width"]) <= 1840
    assert int(root.attrib["height"]) <= 1600
    assert "each group lists their targets" in picture
    cards = [one for one in root if one.find(f"{SPACE}text[@data-group]") is not None]
    named = {card.findtext(f"{SPACE}text"): card.findtext(f"{SPACE}title") for card in cards}
    listed = {
        (card.findtext(f"{SPACE}title"), named[title], row.get("data-style"))
        for card in cards
        for row in card.iterfind(f"{SPACE}g[@data-style]")
        for title in row[-1].text.split(" · ")
    }
    of = {part.name: part.group for part in found.parts}
    assert listed == {
        (of[one.source], of[one.target], one.style) for one in found.lines if of[one.source] != of[one.target]
    }
    members = [one.findtext(f"{SPACE}text") for one in root.iterfind(f".//{SPACE}g[@data-name]")]
    assert len(set(members)) == len(found.parts)


@pytest.mark.parametrize(("team", "first"), [("no team stated", "a0 group"), ("shop", "shop: a0 group")])
def test_a_large_system_of_one_group_is_divided_by_its_calls(team: str, first: str) -> None:
    edges = [f"{top}0 {top}{n} call" for top in "abcdef" for n in range(1, 12)] + ["a1 b0 call", "x y call", "y x call"]
    found = plain(*edges)
    found = replace(found, parts=tuple(replace(part, group=team) for part in found.parts))
    groups = Counter(part.group for part in with_even_groups(with_group_titles(found)).parts)
    assert (groups[first], sorted(groups.values())) == (12, [2, 12, 12, 12, 12, 12, 12])
    assert [name for name, _ in opened_groups(found)] == list(groups)
    has_clear_labels(svg(found))


def test_groups_with_few_lines_keep_them_and_say_what_is_left_out() -> None:
    parts = system(0, 100, TWELVE).parts
    first = [next(part.name for part in parts if part.group == team) for team in TWELVE]
    tree = [Line(first[(number - 1) // 3], first[number], "call") for number in range(1, 12)]
    picture = svg(Graph("s", parts, (*tree, Line(first[5], first[0], "call"), Line(first[0], first[1], "message"))))
    has_clear_labels(picture)
    root = ElementTree.fromstring(picture)
    assert int(root.attrib["width"]) <= 1840
    assert sum(bool(one.get("marker-end")) for one in pieces(root)) == 12
    assert "its other arrows to that group are hidden" in picture


def test_members_that_a_failure_hits_have_their_signs_in_the_legend() -> None:
    parts = tuple(GraphNode(f"p{n}", "service", f"t{n % 3}", None, 0, 0, "down" if n == 1 else None) for n in range(61))
    assert "down, or all requests fail" in svg(Graph("s", parts, ()))


@pytest.mark.parametrize(
    ("names", "marks"),
    [
        (["recommendation-feature-materialization-2", "recommendation-feature-materialization-13"], ["n-2", "n-13"]),
        (["payments-service-eu-reconciliation-worker", "payments-service-us-reconciliation-worker"], ["eu-", "us-"]),
        (["x" * 50, "x" * 51, "x" * 30 + "a" + "x" * 30, "x" * 30 + "b" + "x" * 30], ["(1)", "(2)", "a", "b"]),
    ],
)
def test_cut_names_differ(names: list[str], marks: list[str]) -> None:
    texts = list(shorten_names(dict.fromkeys(names, 146), 11.5).values())
    assert len(set(texts)) == len(names)
    assert all(mark in text and text_width(text, 11.5) <= 147 for mark, text in zip(marks, texts, strict=True))
