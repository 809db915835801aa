"""Availability of flows, against enumeration over single replicas and domains, and what must never make it worse."""

from __future__ import annotations

import datetime
import itertools
import json
import math
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.flow_availability import FlowAvailability
from archlint.analysis.formulas import structure
from archlint.common.time_units import YEAR
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.system.workspace import link
from archlint.testing import lint

KNOWLEDGE = Catalogue()
Data = dict[str, Any]

INSTANCE = 1 - 2.8 * 300 / YEAR
ZONE = 1 - 0.2 * 4 * 3600 / YEAR
REGION = 1 - 0.1 * 5 * 3600 / YEAR
NO_CHANGES: Data = {"changes": {"code": {"per": "0/day", "failure_rate": "1%", "restore": "10m"}}}


def analyses_of(data: Data) -> Analyses:
    text = json.dumps({"archlint": 1, "system": {"name": "shop"}, **data})
    loaded = load(text.encode(), "shop.archlint.yaml")
    assert loaded.problems == ()
    workspace = link([loaded])
    assert workspace.problems == {"shop.archlint.yaml": []}
    return Analyses(workspace.systems, KNOWLEDGE, datetime.date(2026, 11, 15))


def flow_of(data: Data, **flow: Any) -> FlowAvailability:
    promised = {"entry": "web", "slo": {"availability": "99.9%", "window": "30d"}, **flow}
    run = analyses_of({**data, "flows": {"buy": promised}})
    return run.availability.of(run.promises.flows[0])


def usual(data: Data, **flow: Any) -> float:
    found = flow_of(data, **flow).at("usual")
    assert found.exact
    return found.low


def external(availability: str) -> Data:
    return {"measured": {"availability": availability}}


def test_a_single_replica_is_as_available_as_an_instance() -> None:
    assert usual({"services": {"web": {"replicas": 1}}}) == pytest.approx(INSTANCE, abs=1e-15)


def test_required_dependencies_multiply() -> None:
    data = {
        "services": {"web": {"replicas": 1, "calls": [{"to": "a"}, {"to": "b"}]}},
        "externals": {"a": external("99.9%"), "b": external("99.8%")},
    }
    assert usual(data) == pytest.approx(INSTANCE * 0.999 * 0.998, abs=1e-12)


def test_a_shared_dependency_counts_once() -> None:
    data = {
        "services": {
            "web": {"replicas": 1, "calls": [{"to": "a"}, {"to": "b"}]},
            "a": {"replicas": 1, "calls": [{"to": "bank"}]},
            "b": {"replicas": 1, "calls": [{"to": "bank"}]},
        },
        "externals": {"bank": external("99%")},
    }
    assert usual(data) == pytest.approx(INSTANCE**3 * 0.99, abs=1e-12)


def test_a_fallback_works_while_the_first_is_down() -> None:
    call = {"to": "a", "fallback": {"use": "alternate", "to": "b"}}
    data = {
        "services": {"web": {"replicas": 1, "calls": [call]}},
        "externals": {"a": external("99%"), "b": external("98%")},
    }
    assert usual(data) == pytest.approx(INSTANCE * (1 - 0.01 * 0.02), abs=1e-12)


@pytest.mark.parametrize(
    "call",
    [
        {"to": "a", "required": False},
        {"to": "a", "async": True},
        {"to": "a", "fallback": {"use": "default"}},
    ],
)
def test_what_a_request_can_do_without_does_not_count(call: Data) -> None:
    data = {"services": {"web": {"replicas": 1, "calls": [call]}}, "externals": {"a": external("50%")}}
    assert usual(data) == pytest.approx(INSTANCE, abs=1e-15)


def test_only_the_requests_that_make_a_call_fail_with_it() -> None:
    data = {
        "services": {"web": {"replicas": 1, "calls": [{"to": "a", "share": "20%"}]}},
        "externals": {"a": external("90%")},
    }
    assert usual(data) == pytest.approx(INSTANCE * (1 - 0.2 * 0.1), abs=1e-12)


def test_what_is_measured_holds_what_lies_below() -> None:
    data = {
        "services": {"web": {"replicas": 1, "measured": {"availability": "99.95%"}, "calls": [{"to": "a"}]}},
        "externals": {"a": external("90%")},
        "changes": {"code": {"per": "10/day", "failure_rate": "10%", "restore": "10m"}},
    }
    assert usual(data) == pytest.approx(0.9995, abs=1e-12)


def test_a_contract_bounds_nothing_from_above() -> None:
    data = {
        "services": {"web": {"replicas": 1, "calls": [{"to": "a"}]}},
        "externals": {"a": {"sla": {"availability": "99%"}}},
    }
    flow = flow_of(data)
    assert flow.at("usual").low == pytest.approx(INSTANCE * 0.99, abs=1e-12)
    assert flow.at("high").high > 0.99999


def test_what_nobody_knows_is_named_and_bounded() -> None:
    data = {"services": {"web": {"replicas": 2, "calls": [{"to": "a"}]}}, "externals": {"a": {"provider": "x"}}}
    flow = flow_of(data)
    assert flow.at("doubtful").low == 0.0
    assert flow.at("usual").low > 0.999
    assert "externals.a.measured.availability" in flow.missing


def zoned(replicas: int, zones: list[str], **more: Any) -> Data:
    return {"replicas": replicas, "zones": zones, **more}


TOPOLOGY: Data = {
    "topology": {
        "regions": {
            "eu": {
                "availability": "99%",
                "zones": {"a": {"availability": "90%"}, "b": {"availability": "80%"}, "c": {"availability": "95%"}},
            }
        }
    }
}


def by_replicas(needs: dict[str, list[str]], placed: dict[str, list[str]]) -> float:
    """Enumerates region, zones and single replicas; one replica of each is enough. All of `needs` must work."""
    zones = {"a": 0.9, "b": 0.8, "c": 0.95}
    replicas = [(name, zone) for name, where in placed.items() for zone in where]
    total = []
    for up in itertools.product((True, False), repeat=len(zones)):
        chance = math.prod(p if state else 1 - p for p, state in zip(zones.values(), up, strict=True))
        alive = dict(zip(zones, up, strict=True))
        for states in itertools.product((True, False), repeat=len(replicas)):
            works = dict.fromkeys(placed, False)
            for (name, zone), state in zip(replicas, states, strict=True):
                works[name] = works[name] or (state and alive[zone])
            if all(any(works[other] for other in others) for others in needs.values()):
                total.append(chance * math.prod(INSTANCE if state else 1 - INSTANCE for state in states))
    return 0.99 * math.fsum(total)


@pytest.mark.parametrize(
    ("web", "first", "second"),
    [
        (["a", "b"], ["a", "a"], ["b"]),
        (["a", "b", "c"], ["a", "b"], ["c", "c"]),
        (["a", "a", "b"], ["b", "c"], ["b", "c"]),
        (["c"], ["a", "b", "c"], ["a"]),
    ],
)
def test_zones_are_shared_by_all_that_stands_in_them(web: list[str], first: list[str], second: list[str]) -> None:
    """Equal to enumeration over every replica and zone, to the last digits."""

    def service(where: list[str]) -> Data:
        return {"replicas": len(where), "zones": {zone: where.count(zone) for zone in dict.fromkeys(where)}}

    call = {"to": "first", "fallback": {"use": "alternate", "to": "second"}}
    services = {"web": {**service(web), "calls": [call]}, "first": service(first), "second": service(second)}
    placed = {"web": web, "first": first, "second": second}
    expected = by_replicas({"web": ["web"], "call": ["first", "second"]}, placed)
    assert usual({**TOPOLOGY, "services": services}) == pytest.approx(expected, abs=1e-12)


def test_a_quorum_needs_most_of_its_members() -> None:
    store = {"nodes": 3, "replication": {"mode": "quorum", "factor": 3}, "zones": ["a", "b", "c"]}
    data = {
        "services": {"web": {"replicas": 3, "zones": ["a", "b", "c"], "calls": [{"to": "db"}]}},
        "datastores": {"db": store},
    }
    unavailable = 3 * (1 - ZONE) ** 2
    assert 1 - usual(data) == pytest.approx(unavailable + 3 * (1 - INSTANCE) ** 2, rel=0.7)
    assert 1 - usual(data) > unavailable * 0.99


def test_common_causes_strike_all_copies() -> None:
    data = {"services": {"web": {"replicas": 5, "common_cause": "10%"}}}
    assert 1 - usual(data) == pytest.approx(0.1 * (1 - INSTANCE), rel=1e-6)


def test_a_failover_takes_its_time() -> None:
    store = {"nodes": 3, "replication": {"mode": "sync", "factor": 3}, "failover": {"automatic": True, "time": "30s"}}
    data = {"services": {"web": {"replicas": 3, "calls": [{"to": "db"}]}}, "datastores": {"db": store}}
    assert 1 - usual(data) == pytest.approx(2.8 * 30 / YEAR, rel=1e-3)


@pytest.mark.parametrize(
    ("change", "share"),
    [
        ({}, 1.0),
        ({"steps": ["5%", "50%"], "bake": "10m"}, 0.05),
        ({"steps": ["5%", "50%"]}, 0.05),
        ({"steps": ["5%", "50%"], "bake": "1m"}, 1.0),
        ({"steps": ["5%", "50%"], "bake": "2m"}, 0.5),
        ({"steps": ["5%", "50%"], "bake": "none"}, 1.0),
        ({"steps": "none", "scope": "zone", "bake": "1h"}, 1 / 3),
        ({"scope": "instance", "bake": "1h"}, 1 / 6),
    ],
)
def test_a_change_costs_its_share_until_it_is_undone(change: Data, share: float) -> None:
    data = {
        "services": {"web": zoned(6, ["a", "b", "c"])},
        "changes": {"code": {"per": "2/day", "failure_rate": "5%", "restore": "20m", **change}},
        "operations": {"monitoring": {"detection": "3m"}},
    }
    lost = 2 / 86400 * 0.05 * 1200 * share
    without = usual({**data, **NO_CHANGES})
    assert usual(data) == pytest.approx(without * (1 - lost), abs=1e-12)


def test_steps_that_nobody_says_are_watched_may_reach_everybody() -> None:
    change = {"per": "1/day", "failure_rate": "5%", "restore": "20m", "steps": ["10%"]}
    flow = flow_of({"services": {"web": {"replicas": 3}}, "changes": {"code": change}})
    assert 1 - flow.at("low").low > 0.05 * 1200 / 86400 * 0.99
    assert 1 - flow.at("usual").low == pytest.approx(0.05 * 1200 / 86400 * 0.1, rel=1e-2)


def test_changes_that_others_take_cost_nothing() -> None:
    change = {"per": "10/day", "failure_rate": "10%", "restore": "1h", "consumers": ["other"]}
    services = {"web": {"replicas": 1}, "other": {"replicas": 1}}
    assert usual({"services": services, "changes": {"rules": change}}) == pytest.approx(INSTANCE, abs=1e-15)


def test_contributions_say_what_perfection_would_gain() -> None:
    data = {
        "services": {"web": zoned(2, ["a", "b"], calls=[{"to": "x"}, {"to": "y"}])},
        "externals": {"x": external("99.5%"), "y": external("99.9%")},
        "changes": {"code": {"per": "1/day", "failure_rate": "5%", "restore": "20m"}},
        **TOPOLOGY,
    }
    flow = flow_of(data)
    found = flow.contributions(6)
    for one in found:
        gain = flow.at("usual", frozenset((one.part,))).low - flow.at("usual").low
        assert one.downtime == pytest.approx(gain * YEAR, rel=1e-6)
    assert [one.label for one in found] == ["zone b", "zone a", "region eu", "x", "y", "changes of code"]


names = st.sampled_from(["web", "mid", "low"])


@pytest.mark.tier("ci")
@settings(max_examples=25, deadline=None)
@given(
    replicas=st.integers(1, 4),
    zones=st.integers(1, 3),
    fallback=st.booleans(),
    share=st.integers(0, 100),
    measured=st.floats(0.5, 1.0),
)
def test_more_never_hurts(replicas: int, zones: int, fallback: bool, share: int, measured: float) -> None:
    def system(replicas: int, zones: int, fallback: bool, share: int, measured: float) -> float:
        call: Data = {"to": "x", "share": f"{share}%"}
        if fallback:
            call["fallback"] = {"use": "alternate", "to": "y"}
        web = zoned(replicas, ["a", "b", "c"][:zones], calls=[call])
        told = {"x": external(f"{100 * measured:.6f}%"), "y": external("90%")}
        return usual({**TOPOLOGY, "services": {"web": web}, "externals": told})

    base = system(replicas, zones, fallback, share, measured)
    assert 0.0 <= base <= 1.0
    assert system(replicas + zones, zones, fallback, share, measured) >= base - 1e-12
    assert system(replicas, zones, True, share, measured) >= base - 1e-12
    assert system(replicas, zones, fallback, max(0, share - 10), measured) >= base - 1e-12
    assert system(replicas, zones, fallback, share, min(1.0, measured + 0.05)) >= base - 1e-9


def test_the_views_are_ordered() -> None:
    data = {
        "services": {"web": {"replicas": 2, "calls": [{"to": "x"}, {"to": "db"}]}},
        "externals": {"x": {"sla": {"availability": "99.9%"}}},
        "datastores": {"db": {"nodes": 3}},
    }
    flow = flow_of(data)
    low, doubtful, middle, high = (flow.at(view).low for view in ("low", "doubtful", "usual", "high"))
    assert low <= doubtful <= middle <= high


def test_a_circle_of_calls_is_no_outage() -> None:
    services = {"web": {"replicas": 1, "calls": [{"to": "b"}]}, "b": {"replicas": 1, "calls": [{"to": "web"}]}}
    assert usual({"services": services}) == pytest.approx(INSTANCE**2, abs=1e-15)


def large(count: int) -> Data:
    """A tree of calls with shortcuts; every third call has a fallback; six zones in two regions."""
    zones = [f"{region}-{zone}" for region in ("eu", "us") for zone in "abc"]
    services: Data = {}
    for number in range(count):
        calls: list[Data] = []
        for child in range(4 * number + 1, min(count, 4 * number + 5)):
            call: Data = {"to": f"s{child}"}
            if child % 10 < 3 and child + 7 < count:
                call["fallback"] = {"use": "alternate", "to": f"s{child + 7}"}
            calls.append(call)
        services[f"s{number}"] = zoned(1 + number % 20, zones[: 1 + number % 6], calls=calls)
    regions = {region: {"zones": [f"{region}-{zone}" for zone in "abc"]} for region in ("eu", "us")}
    return {"services": services, "topology": {"regions": regions}}


def test_three_hundred_components_are_solved_to_the_last_digit() -> None:
    run = analyses_of({**large(300), "flows": {"buy": {"entry": "s0", "slo": {"availability": "99%"}}}})
    _ = run.single_failures.losses.groups
    found = run.availability.of(run.promises.flows[0]).at("usual")
    assert 0.9 < found.low <= found.high < 1.0
    assert found.high - found.low < 1e-6


def test_beyond_the_budget_a_flow_has_an_interval(monkeypatch: pytest.MonkeyPatch) -> None:
    data = {**large(60), "flows": {"buy": {"entry": "s0", "slo": {"availability": "99%"}}}}
    exact = flow_in(data).at("usual")
    monkeypatch.setattr("archlint.analysis.availability.flow_availability.BUDGET", 4)
    bound = flow_in(data)
    found = bound.at("usual")
    assert exact.exact
    assert not bound.exact
    assert found.low <= exact.low <= found.high


def flow_in(data: Data) -> FlowAvailability:
    run = analyses_of(data)
    return run.availability.of(run.promises.flows[0])


def test_flows_with_entries_alike_are_solved_together() -> None:
    fronts = {f"front-{i}": {"replicas": 1 if i else 2, "calls": [{"to": "web"}]} for i in range(4)}
    flows = {f"flow-{i}": {"entry": f"front-{i}", "slo": {"availability": "99.9%"}} for i in range(4)}
    run = analyses_of({"services": {**fronts, "web": {"replicas": 1}}, "flows": flows})
    found = [run.availability.of(flow) for flow in run.promises.flows]
    assert [type(one).__name__ for one in found] == ["FlowAvailability", "FlowAvailability", "Twin", "Twin"]
    assert found[3].at("usual") == found[1].at("usual") != found[0].at("usual")
    assert [one.label for one in found[2].contributions()] == ["front-2", "web"]
    assert found[2].missing == ("services.front-2.zones", "services.web.zones")
    assert found[2].at("usual", frozenset(found[2].required[:1])).low == pytest.approx(INSTANCE, abs=1e-12)


def test_a_million_replicas_are_no_trouble() -> None:
    """Placed in two zones and, in turn, on three racks."""
    web = {"replicas": 10**6, "zones": {"a": 400_000, "b": 600_000}, "domains": {"rack": ["r1", "r2", "r3"]}}
    found = usual({**TOPOLOGY, "services": {"web": web}, **NO_CHANGES})
    assert found == pytest.approx(0.99 * (1 - 0.1 * 0.2), rel=1e-2)


def test_flows_whose_entries_need_each_other_are_solved_once(monkeypatch: pytest.MonkeyPatch) -> None:
    solved = list[object]()
    function = structure.StructureFunction
    monkeypatch.setattr(
        "archlint.analysis.availability.flow_availability.StructureFunction",
        lambda *given: solved.append(given) or function(*given),
    )
    count = 12
    services = {f"s{i}": {"replicas": 2, "calls": [{"to": f"s{(i + 1) % count}"}]} for i in range(count)}
    flows = {f"f{i}": {"entry": f"s{i}", "slo": {"availability": "99%"}} for i in range(count)}
    found = analyses_of({"services": services, "flows": flows})
    values = {
        found.availability.of(flow).at("usual").high for flow in next(iter(found.systems.values())).flows.values()
    }
    assert len(values) == len(solved) == 1


def test_a_call_to_a_system_whose_manifest_is_not_there_is_judged() -> None:
    text = """\
archlint: 1
system: {name: shop}
services: {web: {replicas: 3, calls: [{to: crm/api}]}}
flows: {buy: {entry: web, slo: {availability: 99.9%}}}
"""
    report = lint(text)
    assert report.faults == ()
    assert not [finding.message for finding in report.findings if finding.code.startswith("MAN00")]
