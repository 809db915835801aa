"""Five industrial fault trees: the same chances and numbers of minimal sets as published."""

from __future__ import annotations

import datetime
import json
from functools import cache
from itertools import combinations
from pathlib import Path
from typing import Any

import pytest
import yaml

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.diagram import Compiled, Diagram
from archlint.analysis.formulas.requirements import Group, all_of
from archlint.analysis.formulas.structure import StructureFunction
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.queries.ranking import ranking
from archlint.queries.slo import objectives
from archlint.system.workspace import link

KNOWLEDGE = Catalogue()

TREES: dict[str, Any] = yaml.safe_load(
    (Path(__file__).resolve().parents[3] / "fixtures" / "fault-trees" / "aralia.yaml").read_text(encoding="utf-8")
)


def chances(tree: dict[str, Any]) -> dict[str, float]:
    return {name: float(chance) for chance, names in tree["events"].items() for name in names}


def failures(tree: dict[str, Any]) -> tuple[Compiled, list[float]]:
    """That the top fails, as a diagram over its events, depth first."""
    chance = chances(tree)
    level = dict[str, int]()
    diagram = Diagram(3_000_000)

    @cache
    def function(name: str) -> int:
        if name not in tree["gates"]:
            return diagram.variable(level.setdefault(name, len(level)))
        kind, *inputs = tree["gates"][name]
        functions = [function(one) for one in inputs]
        if kind == "or":
            return diagram.any_of(functions)
        return diagram.all_of(functions) if kind == "and" else diagram.at_least(int(kind), functions)

    top = function(tree["top"])
    return diagram.compiled(top), [chance[name] for name in level]


def minimal_sets(tree: Compiled) -> int:
    """How many there are, without listing them (A. Rauzy, Reliability Engineering and System Safety 40, 1993)."""
    rows = [(1 << 60, 0, 0), (1 << 60, 1, 1), *tree.rows]
    known: dict[tuple[int, int, int], int] = {}
    sets: list[tuple[int, int, int]] = [(1 << 60, 0, 0), (1 << 60, 1, 1)]

    def node(level: int, without: int, with_it: int) -> int:
        if not with_it:
            return without
        key = level, without, with_it
        if key not in known:
            known[key] = len(sets)
            sets.append(key)
        return known[key]

    @cache
    def less(found: int, function: int) -> int:
        """The sets that do not fail the function already."""
        if not found or function == 1:
            return 0
        if not function or found == 1:
            return found
        level, without, with_it = sets[found]
        other, low, high = rows[function]
        if level > other:
            return less(found, low)
        if level < other:
            return node(level, less(without, function), less(with_it, function))
        return node(level, less(without, low), less(with_it, high))

    @cache
    def solutions(function: int) -> int:
        if function < 2:
            return function
        level, low, high = rows[function]
        return node(level, solutions(low), less(solutions(high), low))

    @cache
    def count(found: int) -> int:
        return found if found < 2 else count(sets[found][1]) + count(sets[found][2])

    return count(solutions(tree.top))


@pytest.mark.parametrize(
    ("name", "sets", "chance"),
    [
        ("chinese", 392, 1.17058e-3),
        ("ftr10", 305, 4.48677e-1),
        ("baobab1", 46_188, 1.01708e-4),
        ("das9201", 14_217, 1.34237e-2),
        ("das9209", 8.2e10, 1.05800e-13),
    ],
)
def test_published_figures(name: str, sets: float, chance: float) -> None:
    tree, works = failures(TREES[name])
    assert tree.probability(works) == pytest.approx(chance, rel=1e-5)
    assert minimal_sets(tree) == pytest.approx(sets, rel=0.005 if sets > 1e9 else 0)


def groups_of(tree: dict[str, Any], node: str) -> list[Group[str]]:
    """What fails with any of its inputs needs all of them, and what fails only with all needs one."""
    if node not in tree["gates"]:
        return []
    kind, *inputs = tree["gates"][node]
    if kind == "or":
        return all_of(inputs)
    return [Group(tuple(inputs), 1 if kind == "and" else len(inputs) - int(kind) + 1)]


CHANCES = [
    ("chinese", 1.17058e-3),
    ("ftr10", 4.48677e-1),
    ("baobab1", 1.01708e-4),
    ("das9201", 1.34237e-2),
    ("das9209", 1.05800e-13),
]


@pytest.mark.parametrize(("name", "chance"), CHANCES)
def test_the_structure_of_a_flow_is_solved_in_the_same_way(name: str, chance: float) -> None:
    """Near 1 a number has sixteen digits, so that a chance of 1e-13 has three."""
    tree = TREES[name]
    fails = chances(tree)
    function = StructureFunction(tree["top"], lambda node: groups_of(tree, node), fails.__contains__)
    found = function.probability([1 - fails[event] for event in function.variables])
    assert found.exact
    assert 1 - found.low == pytest.approx(chance, rel=1e-5 if chance > 1e-9 else 1e-3)


def system_of(tree: dict[str, Any]) -> Analyses:
    """The tree as a manifest: gates are services that never fail by themselves, events are services that do."""
    services: dict[str, Any] = {}
    for name, (kind, *inputs) in tree["gates"].items():
        calls = inputs if kind == "or" or len(inputs) == 1 else [{"any_of": inputs}]
        services[name] = {"own": {"availability": "100%"}, "calls": calls}
    for name, chance in chances(tree).items():
        services[name] = {"own": {"availability": f"{100 * (1 - chance):.12g}%"}}
    flows = {"top": {"entry": tree["top"], "slo": "90%"}}
    data = {"archlint": 1, "system": {"name": "tree"}, "services": services, "flows": flows}
    loaded = load(json.dumps(data).encode(), "tree.archlint.yaml")
    assert loaded.problems == ()
    return Analyses(link([loaded]).systems, KNOWLEDGE, datetime.date(2026, 11, 15))


def fails_with(tree: dict[str, Any], lost: tuple[str, ...]) -> bool:
    known = {name: name in lost for name in chances(tree)}

    def fails(name: str) -> bool:
        if name not in known:
            kind, *inputs = tree["gates"][name]
            known[name] = (any if kind == "or" else all)(fails(one) for one in inputs)
        return known[name]

    return fails(tree["top"])


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("name", "chance"), [one for one in CHANCES if one[0] != "baobab1"])
def test_manifests_of_the_trees(name: str, chance: float) -> None:
    """`slo` and `impact` of four trees without a gate of k inputs, which no call states."""
    tree = TREES[name]
    run = system_of(tree)
    (promised,) = objectives(run).flows
    assert 1 - promised.expected[0] == pytest.approx(chance, rel=1e-5 if chance > 1e-9 else 1e-3)
    events = list(chances(tree))
    singles = {(one,) for one in events if fails_with(tree, (one,))}
    rest = [one for one in events if (one,) not in singles]
    pairs = {pair for pair in combinations(rest, 2) if fails_with(tree, pair)}
    found = {tuple(sorted(one.lost)) for one in ranking(run).sets if set(one.lost) <= set(events)}
    assert found == {tuple(sorted(one)) for one in singles | pairs}
