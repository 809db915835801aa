"""Each format tells a call that a request needs from one that it does not."""

from __future__ import annotations

import datetime
import json
import xml.etree.ElementTree as ElementTree

import pytest

from archlint.cli.analysis.graph import render_graph
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.queries.graph import Graph, graph

SPACE = "{http://www.w3.org/2000/svg}"


def graph_of(web: str) -> Graph:
    text = f"archlint: 1\nsystem: {{name: s}}\nservices: {{web: {{{web}}}, a: {{}}, b: {{}}, c: {{}}}}\n"
    return graph(load_workspace(Request(today=datetime.date(2026, 12, 1), paths=("-",), stdin=text.encode())).analyses)


@pytest.fixture(scope="module")
def kinds() -> Graph:
    return graph_of("calls: [a, {to: b, async: true}, {to: c, required: false}]")


def test_svg_has_a_line_and_a_legend_for_each(kinds: Graph) -> None:
    root = ElementTree.fromstring(render_graph(kinds, "svg"))
    paths = [one for one in root.iter(f"{SPACE}path") if one.get("data-to")]
    assert {one.get("data-to"): (one.get("class"), one.get("marker-end")) for one in paths} == {
        "a": ("edge call", "url(#tip)"),
        "b": ("edge async", "url(#hollow)"),
        "c": ("edge optional", "url(#hollow)"),
    }
    assert {one.get("id") for one in root.iter(f"{SPACE}marker")} == {"tip", "hollow"}
    assert {"required call", "optional", "async call"} <= {one.text for one in root.iter(f"{SPACE}text")}


def test_mermaid_and_dot_write_it_on_the_line(kinds: Graph) -> None:
    assert "  n0 --> n1\n  n0 -. async .-> n2\n  n0 -. optional .-> n3\n" in render_graph(kinds, "mermaid")
    assert render_graph(kinds, "dot").splitlines()[-4:-1] == [
        '  "web" -> "a" [style=solid];',
        '  "web" -> "b" [style=dashed, arrowhead=empty, label=async];',
        '  "web" -> "c" [style=dashed, arrowhead=empty, label=optional];',
    ]


def test_json_keeps_the_kind(kinds: Graph) -> None:
    lines = json.loads(render_graph(kinds, "json"))["lines"]
    assert [(one["kind"], one["optional"], one["asynchronous"]) for one in lines] == [
        ("call", False, False),
        ("call", False, True),
        ("call", True, False),
    ]


@pytest.mark.parametrize(
    ("web", "style"),
    [
        ("calls: [{to: a, required: false}, {to: a}]", "call"),
        ("calls: [{to: a, async: true}, {to: a, required: false}]", "optional"),
        ("calls: [{to: a, async: true, required: false}]", "async"),
        ("depends_on: [{on: a, required: false}]", "optional"),
        ("depends_on: [{on: a}]", "needs"),
    ],
)
def test_one_line_shows_what_a_request_needs_most(web: str, style: str) -> None:
    assert [line.style for line in graph_of(web).lines] == [style]
