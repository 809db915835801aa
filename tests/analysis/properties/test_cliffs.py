"""Where an analysis saves work, it stays on the safe side; where it need not, it is exact."""

from __future__ import annotations

import datetime

import pytest

from archlint.analysis.costs import flows
from archlint.analysis.memo import once, remembering
from archlint.analysis.timing import steps
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from benchmarks.cliffs import cached, priced, tangled


def analysed(text: str):
    analyses = load_workspace(Request(today=datetime.date(2026, 12, 1), paths=("-",), stdin=text.encode())).analyses
    (system,) = analyses.systems.values()
    return analyses, system


def test_rounded_ages_give_an_upper_bound_and_say_so(monkeypatch) -> None:
    def solved():
        analyses, system = analysed(cached(15))
        found = analyses.availability.of(system.flows["f2"])
        return found.is_cut, found.at("usual"), len(found.parts)

    is_cut, exact, parts = solved()
    assert not is_cut
    monkeypatch.setattr("archlint.analysis.availability.needs.SPANS", 0.005)
    is_cut, rounded, fewer = solved()
    assert is_cut
    assert fewer < parts
    assert rounded.low <= exact.low <= rounded.high < 1


def test_rounded_shares_widen_the_bounds_of_a_path_and_leave_its_mean(monkeypatch) -> None:
    text = tangled(14).replace("calls: []", "latency: {p50: 5ms, p90: 20ms, p99: 60ms, p999: 90ms}")

    def measured(exact: int):
        monkeypatch.setattr(steps, "EXACT", exact)
        analyses, system = analysed(text)
        path = analyses.latencies.path(system.flows["f0"])
        return path.if_known_are_slow(0.99), path.if_slow_together(0.99), path.mean

    (low, high, mean) = measured(10**6)
    (lower, higher, same) = measured(0)
    assert 0 < lower <= low <= high <= higher
    assert same == mean


def test_the_mean_of_a_path_counts_each_call_by_the_product_of_shares() -> None:
    """Half of the requests call b, and a fifth of those wait 100 ms for c."""
    services = "{a: {calls: [{to: b, share: 50%}]}, b: {calls: [{to: c, share: 20%}]}, c: {latency: {mean: 100ms}}}"
    analyses, system = analysed(f"archlint: 1\nsystem: {{name: s}}\nservices: {services}\n")
    path = analyses.latencies.path_of(system.services["a"])
    assert path.mean == pytest.approx(0.01)
    assert [step.part.share for step in path.steps] == [pytest.approx(0.1)]


def test_the_load_of_a_flow_is_solved_only_where_it_goes(monkeypatch) -> None:
    sizes = []
    solve = flows.solve

    def counting_solve(traffic, *arguments, **options):
        sizes.append(len(traffic))
        return solve(traffic, *arguments, **options)

    monkeypatch.setattr(flows, "solve", counting_solve)
    analyses, system = analysed(priced(40))
    shares = flows.FlowShares(analyses.systems)
    assert list(shares.of(system.datastores["db"]).values()) == pytest.approx([0.25] * 4)
    assert shares.of(system.services["s15"]) == {system.flows["f10"]: 1.0}
    assert sizes == [41, 11, 11, 11, 11]


def test_a_result_is_remembered_only_for_the_time_that_is_asked_for() -> None:
    calls: list[int] = []
    noted = once(calls.append)
    for _ in range(2):
        with remembering():
            noted(1), noted(1), noted(2)
    noted(1), noted(1)
    assert calls == [1, 2, 1, 2, 1, 1]
