"""The svg of random systems, read back: it states no edge that is not there, and nothing lies on a label."""

from __future__ import annotations

import random
import re
import xml.etree.ElementTree as ElementTree
from itertools import combinations, pairwise

import pytest

from archlint.queries.graph import Graph, Line, Part
from archlint.report.picture.svg import svg

SPACE = "{http://www.w3.org/2000/svg}"
WORDS = ("db", "pay", "ledger", "recommendation-feature-materialization", "WWW-MMM-gateway", "customer-preferences")
TEAMS = ("a", "team-web", "team-payments-platform", "team-payments-and-financial-infrastructure", "W" * 70)
STYLES = (("call",), ("call",), ("call",), ("call", True), ("call", False, True), ("message",), ("fallback",))


def system(seed: int, count: int, teams=TEAMS) -> Graph:
    """With long names, cycles, users, and several kinds of lines between two components."""
    rng = random.Random(seed)
    parts = [Part(f"user-{number}", "client", "users", None, 0, 0) for number in range(seed % 3)]
    used = rng.choice((None, 0.5))
    parts += (Part(f"{rng.choice(WORDS)}-{n}", "service", rng.choice(teams), used, n % 2, n % 3) for n in range(count))
    names = [part.name for part in parts]
    lines = (Line(*rng.sample(names, 2), *rng.choice(STYLES)) for _ in range(3 * count // 2))
    return Graph("s", tuple(parts), tuple({(one.source, one.target, one.kind): one for one in lines}.values()))


def plain(*edges: str) -> Graph:
    lines = tuple(Line(*edge.split()) for edge in edges)
    names = dict.fromkeys(end for line in lines for end in (line.source, line.target))
    return Graph("s", tuple(Part(name, "service", "", None, 0, 0) for name in names), lines)


def pieces(root: ElementTree.Element) -> list[ElementTree.Element]:
    return [one for one in root.iter(f"{SPACE}path") if one.get("data-to")]


def strokes(piece: ElementTree.Element) -> list[tuple[float, float, float, float]]:
    """Left, top, right and bottom of each straight part, from corner to corner."""
    corners = re.findall(r"[MQ](\S+) (-?[\d.]+)|L(\S+) (\S+)$", piece.attrib["d"].replace("Q", " Q"))
    points = [(float(x or last_x), float(y or last_y)) for x, y, last_x, last_y in corners]
    return [(min(x, x2), min(y, y2), max(x, x2), max(y, y2)) for (x, y), (x2, y2) in pairwise(points)]


def run_together(a, b) -> bool:
    """Parallel, and so close that they read as one line."""
    across, down = min(a[2], b[2]) - max(a[0], b[0]), min(a[3], b[3]) - max(a[1], b[1])
    level, upright = a[1] == a[3] and b[1] == b[3], a[0] == a[2] and b[0] == b[2]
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
                one, other = drawn[p].attrib, drawn[q].attrib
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


@pytest.mark.parametrize("seed", range(20))
def test_random_systems_state_only_their_edges(seed: int) -> None:
    states_only_its_edges(system(seed, 4 + seed % 20))


def test_many_lines_to_one_component_share_a_trunk_and_their_dashes() -> None:
    found = plain(*(f"p{number} bus message" for number in range(30)), "bus p0 call")
    states_only_its_edges(found)
    drawn = [one for one in pieces(ElementTree.fromstring(svg(found))) if one.get("data-to") == "bus"]
    assert len({stroke[0] for one in drawn for stroke in strokes(one) if stroke[0] == stroke[2]}) == 1
    assert all(one.get("stroke-dashoffset") for one in drawn)
