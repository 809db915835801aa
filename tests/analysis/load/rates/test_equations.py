"""The load of single components: the same figures as of the whole workspace, from only their senders."""

from __future__ import annotations

import random

import pytest

from archlint.analysis.load.rates.equations import LoadEquations
from archlint.analysis.load.rates.offered_load import handled, states_peak
from archlint.analysis.load.rates.propagation import solve
from archlint.analysis.load.rates.traffic import TrafficMap
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.engine.trials import analyses_with_multiplier
from archlint.manifest.load_multiplier import LoadMultiplier
from archlint.queries.headroom import headroom
from archlint.testing import TODAY, whole
from benchmarks.busy_manifests import busy

EVERY_KIND_OF_SENDER = """
flows: {buy: {entry: web, peak: 70/s, through: [lb]}, look: {entry: web}}
networks: {lb: {}}
services:
  web:
    calls: [{to: api, in: [buy], share: 30%}, {to: search, in: [buy, look]}, {to: api, rate: 13/s, per_request: 3}]
  api: {calls: [{to: orders, access: write, rate: 7/s}]}
  search: {}
  worker: {consumes: [{from: other/bus/mails}]}
datastores: {db: {}, orders: {runs_on: db}}
"""


def request_for(text):
    return Request(today=TODAY, paths=("-",), stdin=text.encode())


@pytest.mark.parametrize(
    "text", [whole(EVERY_KIND_OF_SENDER), busy(20), busy(30, 1, cycles=True)], ids=["senders", "busy", "cycles"]
)
def test_each_load_is_that_of_the_whole_workspace_at_another_multiple_and_in_a_surge(text):
    dial = LoadMultiplier()
    systems = analyses_with_multiplier(dial, load_workspace(request_for(text)).analyses).systems
    equations = LoadEquations(TrafficMap(systems), states_peak)
    surged = TrafficMap(systems, times=lambda flow: 1.3)
    with dial.at(3.7):
        expected = solve(surged.collect(), handled, states_peak)
        solution = equations.solve(handled, surged)
        for component in random.Random(0).sample(list(expected.handled), len(expected.handled)):
            assert solution.handled[component] == expected.handled[component], component.name
            assert solution.arriving[component] == expected.arriving[component], component.name


def test_only_the_senders_of_a_component_are_solved():
    text = "services: {web: {calls: [api, search]}, api: {calls: [db]}, search: {}}\ndatastores: {db: {}}"
    systems = load_workspace(request_for(whole(text))).analyses.systems
    (system,) = systems.values()
    solved = set()

    def recording(component, arriving):
        solved.add(component.name)
        return arriving

    assert LoadEquations(TrafficMap(systems), states_peak).solve(recording).arriving[system.components["api"]].sources
    assert solved == {"web", "api"}


def test_a_component_outside_the_run_has_no_ceiling_and_may_have_no_terms():
    text = """
flows: {buy: {entry: web, peak: 100/s, surge: 3x}}
services: {web: {rate_limit: 200/s, calls: [bank/ledger, {to: bank/keys, phase: startup}]}}
"""
    analyses = load_workspace(request_for(whole(text))).analyses
    (system,) = analyses.systems.values()
    ledger, keys = (call.targets[0] for call in system.calls)
    assert analyses.surges.at(ledger) == 2
    assert LoadEquations(TrafficMap(analyses.systems), states_peak).upstream_of([keys]) == [keys]


def test_headroom_collects_the_load_no_more_often_for_more_walls_behind_rate_limits(monkeypatch):
    collect = TrafficMap.collect
    calls = []
    monkeypatch.setattr(TrafficMap, "collect", lambda traffic: calls.append(traffic) or collect(traffic))

    def times_collected(topics):
        numbers = range(topics)
        flows = ", ".join(f"f{n}: {{entry: s{n}, peak: {300 + 10 * n}/s, surge: 1.5x}}" for n in numbers)
        services = ", ".join(
            f"s{n}: {{rate_limit: 400/s, publishes: [{{to: log/t{n}, share: 100%}}]}}" for n in numbers
        )
        shards = ", ".join(f"t{n}: {{partitions: 1}}" for n in numbers)
        broker = f"log: {{technology: kinesis, topics: {{{shards}}}}}"
        request = request_for(whole(f"flows: {{{flows}}}\nservices: {{{services}}}\nbrokers: {{{broker}}}"))
        calls.clear()
        walls = headroom(load_workspace(request).analyses, request, 10.0).limits
        assert sum("`rate_limit`" in wall.note for wall in walls) == topics
        return len(calls)

    assert times_collected(5) == times_collected(2)
