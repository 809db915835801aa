"""The shared search gives what a search of its own gives, in any order of the questions."""

import random

import pytest

from archlint.analysis.formulas.nearest import NearestGoalSearch


def nearest_goals(edges, passes, goals, start):
    """Return all goals at the least distance behind the start, level by level."""
    level = [start]
    seen = {start}
    while level:
        following = {later for node in level for later in edges[node]}
        if following & goals:
            return following & goals
        level = (following & passes) - seen
        seen |= level
    return {None}


@pytest.mark.parametrize("seed", range(40))
def test_random_graphs_with_cycles(seed):
    draw = random.Random(seed)
    nodes = range(25)
    edges = {node: draw.sample(nodes, draw.randint(0, 3)) for node in nodes}
    passes = set(draw.sample(nodes, 21))
    goals = set(draw.sample(nodes, 3))
    results = []
    for _ in range(2):
        search = NearestGoalSearch(edges.__getitem__, passes.__contains__, goals.__contains__)
        results.append({node: search.behind(node) for node in draw.sample(nodes, len(nodes))})
    assert results[0] == results[1]
    assert all(goal in nearest_goals(edges, passes, goals, node) for node, goal in results[0].items())
