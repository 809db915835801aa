"""An answer that several calls share is the one that each of them gets alone."""

import random
from pathlib import Path

import pytest
from msgspec.structs import replace

from archlint.analysis.cascades.occupancy import Demand, occupancy, occupancy_if_hanging
from archlint.analysis.duplicates import harm
from archlint.analysis.formulas.nearest import NearestGoalSearch
from archlint.analysis.memo import remembering
from archlint.analysis.primitives import idempotency, unsafe_writes
from archlint.analysis.primitives.repeats import DownstreamSearch
from archlint.analysis.requests.kinds import first_with_same_causes, may_cause
from archlint.analysis.requests.units import NO_FLOW, causes_of
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.system.elements import Call
from archlint.testing import TODAY, whole

CHECKS = Path(__file__).parents[3] / "fixtures" / "checks"
TRAILS = {
    trail
    for module in (harm, idempotency, unsafe_writes)
    for trail in vars(module).values()
    if type(trail) is DownstreamSearch
}
SERVICES = [f"s{number}" for number in range(5)]
CHOICES = (
    ("", "access: write", "access: write", "access: read"),
    ("", "", "idempotency: none", "idempotency: natural", "idempotency: {key: order_id}"),
    ("", "", "", "duplicates: harmful", "duplicates: harmless"),
    ("", "", "", "share: 50%", "in: [buy]", "in: [sell]"),
    ("", "", "", "fallback: {use: alternate, to: s4}"),
    ("", "pool: 2", "pool: {name: one, size: 3}", "pool: {size: 2, per_thread: true, acquire_timeout: 1s}"),
)
SEEDS = range(30)


def analyses_of(text):
    analyses = load_workspace(Request(today=TODAY, paths=("-",), stdin=text.encode())).analyses
    assert analyses.systems
    return analyses


def generated(seed):
    """Services that call each other, a store and a provider, in two flows."""
    draw = random.Random(seed)

    def call(caller):
        target = draw.choice([name for name in (*SERVICES[1:], "db", "bank") if name != caller])
        return "{" + ", ".join(filter(None, (f"to: {target}", *map(draw.choice, CHOICES)))) + "}"

    lines = ["services:"]
    for name in SERVICES:
        calls = ", ".join(call(name) for _ in range(draw.randint(1, 4)))
        figures = "load: {peak: 50/s}, capacity: {concurrency: 20}, latency: {mean: 30ms}"
        lines.append(f"  {name}: {{{figures}, calls: [{calls}]}}")
    lines.append("datastores: {db: {}}\nexternals: {bank: {duplicates: harmful}}")
    lines.append("flows: {buy: {entry: s0, peak: 20/s}, sell: {entry: s0, peak: 30/s}}")
    return analyses_of(whole("\n".join(lines)))


def calls_in(analyses):
    return [call for system in analyses.systems.values() for call in system.calls]


def search_behind(call, trail):
    """Return the nearest goal that work of the call's flows makes, by a search that shares nothing."""
    flows = causes_of(call).origins
    is_of_any_flow = not flows or flows & NO_FLOW

    def is_goal(sent):
        return isinstance(sent, Call) and trail.is_goal(sent) and (is_of_any_flow or flows & causes_of(sent).origins)

    return NearestGoalSearch(trail.following, trail.passes, is_goal).behind(call)


def goals_found(analyses):
    """Compares each search with one that shares nothing, and returns how many have a goal."""
    count = 0
    with remembering():
        for trail in TRAILS:
            for call in calls_in(analyses):
                goal = search_behind(call, trail)
                assert trail.first_behind(call) is goal, call.label
                count += goal is not None
    return count


def test_calls_that_cause_the_same_work_have_the_same_write_behind_them():
    assert len(TRAILS) >= 8  # none is lost by moving to another module
    assert sum(goals_found(generated(seed)) for seed in SEEDS) > 100


def test_that_holds_for_the_fixtures_of_duplicates():
    texts = (file.read_text() for file in sorted(CHECKS.glob("PRM07*/risky*.yaml")) if "expected" not in file.name)
    assert sum(goals_found(analyses_of(text)) for text in texts) > 0


@pytest.mark.parametrize("seed", SEEDS)
def test_calls_with_the_same_causes_are_caused_by_the_same_calls(seed):
    with remembering():
        for call in calls_in(generated(seed)):
            for outer in call.caller.incoming_calls:
                assert may_cause(outer, call) == may_cause(outer, first_with_same_causes(call))


@pytest.mark.tier("ci")
def test_the_calls_that_a_hanging_one_holds_up_give_the_occupancy_of_all():
    full_pools = 0
    for analyses in map(generated, SEEDS):
        for call in calls_in(analyses):
            healthy = Demand.healthy(call.caller, 2, analyses.load)
            waits = {call: 5.0}
            answered = {route: rate for route, rate in healthy.answered.items() if route[0] is not call}
            of_all = occupancy(replace(healthy, answered=answered, waits=waits))
            assert occupancy_if_hanging(healthy, waits) == of_all, call.label
            full_pools += len(of_all.pools)
    assert full_pools > 50
