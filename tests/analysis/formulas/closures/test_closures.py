"""What is found for all starts together, against a plain walk for each, in random graphs with cycles."""

import itertools
from random import Random

import pytest

from archlint.analysis.formulas.closures.bits import Bits, chosen
from archlint.analysis.formulas.closures.cut_sets import CutSets
from archlint.analysis.formulas.closures.widest import Closures
from archlint.analysis.formulas.requirements import Group, Requirements

SEEDS = range(60)


@pytest.mark.parametrize("places", [[], [0], [999], [3, 500, 998], list(range(0, 1000, 3))], ids=len)
def test_values_are_chosen_in_order_whether_few_or_many_bits_are_set(places):
    assert chosen(range(1000), sum(1 << place for place in places)) == places


def widest(edges, starts):
    """Bellman and Ford."""
    best = dict.fromkeys(starts, 1.0)
    for _ in edges:
        for node, value in list(best.items()):
            for weight, target in edges[node]:
                best[target] = max(best.get(target, 0.0), value * weight)
    return best


@pytest.mark.parametrize("seed", SEEDS)
def test_each_node_has_the_value_of_its_widest_path(seed):
    """Two nodes have other edges for each start."""
    random = Random(seed)
    nodes = range(12)
    bits = Bits()

    def drawn():
        return [(random.choice((1.0, 1.0, 0.5, 0.25)), random.choice(nodes)) for _ in range(random.randrange(4))]

    shared = {node: drawn() for node in nodes[2:]}
    closures = Closures(shared.get, bits.of)
    for _ in range(5):
        starts = random.sample(nodes, random.randint(1, 2))
        own = {0: drawn(), 1: drawn()}
        found = [(node, value) for value, marks in closures.levels(starts, own.get) for node in bits.named(marks)]
        assert sorted(found) == sorted(widest(shared | own, starts).items())
        assert [value for _, value in found] == sorted((value for _, value in found), reverse=True)


@pytest.mark.parametrize("seed", SEEDS)
def test_the_losses_that_stop_a_node_are_those_after_which_it_fails(seed):
    random = Random(seed)
    nodes = range(10)

    def drawn():
        alternatives = random.sample(nodes, random.choice((1, 2, 2, 3)))
        return Group(tuple(alternatives), random.randint(1, max(1, len(alternatives) - 1)))

    structure = Requirements({node: [drawn() for _ in range(random.randrange(3))] for node in nodes})
    stoppers = CutSets(structure.groups, lambda node: 1 << node)
    for node in random.sample(nodes, 4):
        alone = [one for one in nodes if node in structure.failed_after([one])]
        assert chosen(nodes, stoppers.alone(node)) == alone
        for first, second in itertools.permutations([one for one in nodes if one not in alone], 2):
            stops = node in structure.failed_after([first, second])
            assert bool(stoppers.beside(node, 1 << first) >> second & 1) == stops
            assert not stops or stoppers.spare(node) >> first & 1


def test_each_node_is_read_once_for_all_starts():
    read = []

    def groups(node):
        read.append(node)
        return [Group((node + 1,))] if node < 299 else []

    stoppers = CutSets(groups, lambda node: 1 << node)
    assert [stoppers.alone(node).bit_count() for node in reversed(range(300))] == list(range(1, 301))
    assert len(read) == 300
