"""Small systems whose answers are worked out by hand."""

from __future__ import annotations

import datetime

import pytest

from archlint.analysis.availability.domains import Domain
from archlint.analysis.cascades.cascade import Loss
from archlint.analysis.formulas.windows import Failing, chance_kept
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.queries.graph import Line, graph
from archlint.queries.headroom import headroom
from archlint.queries.impact import impact
from archlint.queries.ranking import ranking
from archlint.queries.slo import objectives
from archlint.report.analysis.impact_effects import effect

ONE = "flows: {f: {entry: web, peak: 100/s, slo: {availability: 99.9%, latency_p99: 300ms, window: 30d}}}"
TWO = "flows: {buy: {entry: web, peak: 100/s}, look: {entry: web, peak: 100/s}}"
HOUR = "own: {availability: 99.9%, repair: 1h}"
MONTH = 30 * 86400


class Asked:
    def __init__(self, *services, rest=ONE, system=""):
        text = f"archlint: 1\nsystem: {{name: s, {system}}}\nservices: {{{', '.join(services)}}}\n{rest}\n"
        self.request = Request(today=datetime.date(2026, 12, 1), paths=("-",), stdin=text.encode())
        self.analyses = load_workspace(self.request).analyses

    def without(self, name, *, slow=False):
        return impact(self.analyses, Loss((self.analyses.systems["s"].components[name],), slow=slow))

    def without_a_zone(self):
        return impact(self.analyses, Loss(domains=frozenset({Domain("zone", "a")})))

    def states(self, name, *, slow=False):
        return {flow.flow: flow.state for flow in self.without(name, slow=slow).flows}

    def promised(self):
        return objectives(self.analyses).flows[0]

    def walls(self, after=None):
        return {wall.resource: wall.at for wall in headroom(self.analyses, self.request, 10, after).limits}


def test_a_flow_needs_what_it_goes_through():
    asked = Asked("web: {}", rest="networks: {lb: {kind: load-balancer}}\nflows: {f: {entry: web, through: [lb]}}")
    assert asked.states("lb") == {"f": "down"}
    assert {one.lost for one in ranking(asked.analyses).sets} == {("lb",), ("web",)}


@pytest.mark.parametrize("lost", ["bus", "first", "second"])
def test_only_the_flow_that_sends_messages_is_late(lost):
    asked = Asked(
        "web: {publishes: [{to: bus/a, via: outbox, in: [buy]}]}",
        "first: {consumes: [bus/a], publishes: [bus/b]}, second: {consumes: [bus/b]}",
        rest="brokers: {bus: {topics: {a: {}, b: {}}}}\n" + TWO,
    )
    assert asked.states(lost) == {"buy": "late", "look": "untouched"}


@pytest.mark.parametrize(("timeout", "look"), [("900ms", "untouched"), ("1100ms", "down"), ("none", "down")])
def test_waits_pass_through_a_service_with_slots_left(timeout, look):
    """100 buys a second fill the 100 slots of web if each waits a second."""
    asked = Asked(
        "web: {replicas: 2, capacity: {concurrency: 50}, calls: [{to: mid, timeout: none}]}",
        f"mid: {{calls: [{{to: x, in: [buy], timeout: {timeout}}}], replicas: 9, capacity: {{concurrency: 99}}}}",
        "x: {}",
        rest=TWO,
    )
    assert asked.states("x", slow=True) == {"buy": "down", "look": look}


@pytest.mark.parametrize(("timeout", "state", "failing"), [("7s", "slower", 0), ("5s", "partly down", 0.3)])
def test_a_fallback_helps_only_while_the_caller_waits(timeout, state, failing):
    asked = Asked(
        f"web: {{calls: [{{to: mid, timeout: {timeout}}}]}}, a: {{}}, b: {{}}",
        "mid: {calls: [{to: a, share: 30%, timeout: 6s, fallback: {use: alternate, to: b}}]}",
    )
    (flow,) = asked.without("a", slow=True).flows
    assert (flow.state, flow.failing) == (state, pytest.approx(failing))
    assert asked.states("a") == {"f": "slower"}


def test_two_ways_to_one_component_add_up():
    """The same 30% of requests take both ways, or 60% take one."""
    asked = Asked("web: {calls: [{to: a, share: 30%}, {to: x, share: 30%}]}, a: {calls: [x]}", f"x: {{{HOUR}}}")
    assert ranking(asked.analyses).sets[0].budget == pytest.approx((0.3, 0.6))


def test_what_is_full_has_no_latency_and_does_not_survive_a_zone():
    asked = Asked("web: {replicas: 2, zones: [a, b], capacity: {per_replica: 40/s}, latency: {p99: 100ms}}")
    assert asked.promised().latencies[0].most is None
    assert impact(asked.analyses, Loss(domains=frozenset({Domain("zone", "a")}))).flows[0].state == "down"
    assert asked.walls("zone-loss") == pytest.approx({"capacity": 0.4})


def test_a_redundant_pair():
    """Both are down a millionth of the time, as long as web, and for half an hour: the first repair ends it."""
    web = "web: {own: {availability: 99.9999%, repair: 1h}, calls: [{any_of: [a, b]}]}"
    found = Asked(web, f"a: {{{HOUR}}}, b: {{{HOUR}}}").promised()
    assert {one.name: one.share for one in found.spenders} == pytest.approx({"web": 0.5, "a": 0.25, "b": 0.25}, 1e-3)
    assert found.breaks[0] == pytest.approx(8766e-6 * (1 + 2), 1e-3)
    assert 1 - found.with_common_causes == pytest.approx(1e-6 + 1e-4 + 0.0009**2, 1e-3)


def test_a_provider_and_its_only_service_are_one():
    psp = "externals: {psp: {provider: p, measured: {availability: 99.9%}, own: {repair: 1h}}}\n"
    found = Asked("web: {own: {availability: 100%}, calls: [psp]}", rest=psp + ONE).promised()
    assert [one.name for one in found.spenders] == ["psp"]
    assert found.kept == pytest.approx((0.688, 0.688), abs=1e-3)


def test_an_unknown_part_may_break_every_window():
    found = Asked(f"web: {{{HOUR}, calls: [x]}}", rest="externals: {x: {}}\n" + ONE).promised()
    assert found.kept == pytest.approx((0, 0.688), abs=1e-3)


def test_many_short_failures():
    """They use their mean: here half of the budget, which leaves to the others the 43.2 minutes of the 69%."""
    assert chance_kept([Failing(0.01 / 20, 20)], MONTH, 0.02 * MONTH) == pytest.approx(1)
    kinds = [Failing(1e-3, 1), Failing(1e-3 / 3600, 3600)]
    assert chance_kept(kinds, MONTH, 2e-3 * MONTH) == pytest.approx(0.688, abs=2e-3)


@pytest.mark.parametrize(("stage", "needs"), [(2, 0.2), (1, 0.3)])
def test_the_latency_that_would_be_enough(stage, needs):
    web = f"web: {{calls: [{{to: x, stage: 1}}, {{to: y, stage: {stage}}}]}}"
    (found,) = Asked(web, "x: {latency: {p99: 400ms}}, y: {latency: {p99: 100ms}}").promised().latencies
    assert (found.met, found.spenders[0].name, found.spenders[0].needs) == (False, "x", pytest.approx(needs))


def test_pools_are_lost_with_their_zone():
    """5 of 60 connections are in use, and 100/s of 180/s; a third of both is lost."""
    calls = "calls: [{to: x, pool: {size: 10, hold: 50ms}}]"
    asked = Asked(f"web: {{replicas: 6, zones: [a, b, c], capacity: {{per_replica: 30/s}}, {calls}}}, x: {{}}")
    assert asked.walls() == pytest.approx({"capacity": 1.8})
    assert asked.walls("zone-loss") == pytest.approx({"capacity": 1.2, "pool": 8})


def test_the_budget_and_a_partition_are_walls():
    """A partition takes 1,000 writes a second, and gets 400. The table costs only by its requests."""
    rest = "datastores: {db: {technology: dynamodb, partition_key: {name: k, hottest: 20%}}}\n"
    rest += "flows: {f: {entry: web, peak: 2000/s, mean: 500/s}}"
    asked = Asked("web: {calls: [{to: db, access: write}]}", rest=rest, system="budget: 3000 USD/month")
    cost = asked.analyses.costs.of(asked.analyses.systems["s"]).least
    assert asked.walls() == pytest.approx({"partition rate": 2.5, "budget": 3000 / cost}, 3e-3)


def test_a_cache_must_not_be_restarted_if_the_outage_involves_its_store():
    rest = "datastores: {db: {nodes: 3, zones: [a, b, c]}}\ncaches: {c: {backed_by: db, hit_ratio: 98%}}\n" + TWO
    asked = Asked("web: {calls: [x, {to: c, in: [look], access: read}]}, x: {zones: [a]}", rest=rest)
    assert asked.without("x").leave == ()
    assert asked.without_a_zone().leave == ("'c' (reads on 'db' would rise from 2/s to 100/s)",)


def test_reads_move_to_the_nodes_that_are_left():
    """Writes use 10% of each node. 600 reads/s use 60% of three nodes, and 90% of two."""
    store = "nodes: 3, zones: [a, b, c], load: {reads: 600/s, writes: 10/s}, capacity: {reads: 1k/s, writes: 100/s}"
    for source, busy in (("any", 1.0), ("replicas", 1.3), ("primary", 0.7)):
        asked = Asked("web: {}", rest=f"datastores: {{db: {{{store}, reads_from: {source}}}}}")
        assert asked.walls("zone-loss") == pytest.approx({"capacity": 1 / busy})


def test_a_zone_overloads_the_readers_that_are_left():
    store = "technology: cassandra, nodes: 3, zones: [a, b, c], capacity: {reads: 120/s}"
    asked = Asked("web: {calls: [{to: db, access: read}]}", rest=f"datastores: {{db: {{{store}}}}}\n{ONE}")
    assert asked.walls("zone-loss") == pytest.approx({"capacity": 0.8})
    assert impact(asked.analyses, Loss(domains=frozenset({Domain("zone", "a")}))).flows[0].state == "down"


def test_a_capacity_of_zero_gives_at_any_load():
    web = "web: {replicas: 2, capacity: {per_replica: 0/s}, calls: [x], publishes: [{to: bus/t, rate: 5/s}]}"
    rest = "externals: {x: {rate_limit: 0/s}}\nbrokers: {bus: {topics: {t: {}}}}\n" + ONE
    asked = Asked(web, "mail: {consumes: [{from: bus/t, instances: 0, per_instance: 9/s}]}", rest=rest)
    assert asked.walls() == {"capacity": 0, "rate limit": 0, "consumers": 0}


def test_a_pool_gives_before_autoscaling_adds_a_replica():
    """Two replicas run up to 160/s, and their 14 connections are enough for 140/s."""
    scales = "replicas: {min: 2, max: 8}, autoscaling: {target: 80%}, capacity: {per_replica: 100/s}"
    asked = Asked(f"web: {{{scales}, calls: [{{to: x, pool: {{size: 7, hold: 100ms}}}}]}}, x: {{}}")
    assert asked.walls() == pytest.approx({"pool": 1.4, "capacity": 8})


def test_a_hard_limit_does_not_hide_the_units_that_are_bought():
    """8 units take 8MB/s, and the namespace 40MB/s; 6MB/s arrive."""
    hub = "technology: event-hubs, settings: {tier: standard, maximumThroughputUnits: 8}, topics: {t: {}}"
    asked = Asked("web: {publishes: [{to: hub/t, rate: 3k/s, size: 2kB}]}", rest=f"brokers: {{hub: {{{hub}}}}}")
    assert asked.walls()["partition rate"] == pytest.approx(8 / 6)


def test_reads_stay_with_a_copy_until_it_is_lost():
    rest = "datastores: {db: {capacity: {reads: 50/s}}, copy: {replica_of: db}}\n" + ONE
    asked = Asked(
        "web: {calls: [{to: db, access: read, reads_from: replicas}, {to: x, required: false}]}, x: {}", rest=rest
    )
    assert asked.without("x").failed == ()
    assert asked.states("copy") == {"f": "down"}


def test_a_zone_takes_pools_and_consumers_along():
    """5 connections are in use and 4 are left; 100 messages/s arrive and 60/s are handled."""
    spread = "replicas: 2, zones: [a, b]"
    rest = "brokers: {bus: {topics: {t: {}}}}\n" + TWO
    calls = "calls: [{to: x, in: [buy], pool: {size: 4, hold: 50ms}}], publishes: [{to: bus/t, rate: 100/s}]"
    mail = f"mail: {{{spread}, consumes: [{{from: bus/t, per_instance: 60/s}}]}}"
    asked = Asked(f"web: {{{spread}, {calls}}}, x: {{}}", mail, rest=rest)
    found = impact(asked.analyses, Loss(domains=frozenset({Domain("zone", "a")})))
    assert [(one.flow, one.state) for one in found.flows] == [("buy", "down"), ("look", "late")]


def test_who_needs_the_lost_part_to_start_must_keep_running():
    asked = Asked("web: {calls: [{to: x, phase: startup}]}, x: {}")
    assert asked.without("x").notes == ("Don't restart or deploy 'web', because it needs 'x' to start",)


def test_own_limits_and_those_of_a_technology_are_walls():
    """PostgreSQL accepts 100 connections: 4 replicas, which serve 200/s. 5 calls are in flight, and 12 may be."""
    web = "replicas: {min: 2, max: 12}, capacity: {per_replica: 50/s}, rate_limit: 300/s"
    calls = "calls: [{to: db, pool: {size: 22}}, {to: x, bulkhead: {max_concurrent: 1}}]"
    rest = "datastores: {db: {technology: postgresql}}\n" + ONE
    asked = Asked(f"web: {{{web}, {calls}}}, x: {{latency: {{mean: 50ms}}}}", rest=rest)
    assert asked.walls() == pytest.approx({"connections": 2, "bulkhead": 2.4, "rate limit": 3}, 3e-3)


def test_the_picture_has_the_way_in_and_what_a_start_needs():
    rest = "networks: {lb: {}}\nflows: {f: {entry: web, through: [lb]}}"
    asked = Asked("web: {calls: [{to: x, phase: startup}]}, x: {}", rest=rest)
    assert graph(asked.analyses).lines == (Line("lb", "web", "call"), Line("web", "x", "needs"))


API = "api: {replicas: 2, zones: [a, b], capacity: {per_replica: 140/s}}"


@pytest.mark.parametrize("call", ["{to: api}", "{to: api, in: [buy]}", "{to: api, rate: 100/s}"])
def test_a_caller_that_is_down_sends_nothing(call):
    """The replica that is left serves the 50/s of `look`, but not 150/s."""
    rest = "flows: {buy: {entry: web, peak: 100/s}, look: {entry: api, peak: 50/s}}"
    found = Asked(f"web: {{replicas: 1, zones: [a], calls: [{call}]}}", API, rest=rest).without_a_zone()
    assert [(one.flow, one.state) for one in found.flows] == [("buy", "down"), ("look", "untouched")]


def test_a_flow_is_followed_over_several_ways():
    """Each request of `buy` comes to mid twice, those of `look` and of admin make no call: 200/s."""
    services = "web: {calls: [mid, other]}, other: {calls: [mid]}, admin: {calls: [mid]}"
    (failed,) = Asked(services, "mid: {calls: [{to: api, in: [buy]}]}", API, rest=TWO).without_a_zone().failed
    assert (failed.component, failed.demand, failed.capacity) == ("api", 200, 140)


def test_a_load_that_is_not_known_is_assumed_and_named():
    """Half of the requests go to mid: those of `buy`, those of `look`, or some of each."""
    asked = Asked("web: {calls: [{to: mid, share: 50%}]}, mid: {calls: [{to: api, in: [buy]}]}", API, rest=TWO)
    assert asked.without_a_zone().notes == (
        "Assumes traffic from 'web' to 'mid' is split proportionally across flows",
        "To see what survives, set `services.web.zones` and `services.mid.zones`",
    )


@pytest.mark.parametrize(("first", "second"), [("cache", "x"), ("x", "cache")])
def test_a_lost_cache_passes_requests_on_in_a_chain_of_fallbacks(first, second):
    rest = "datastores: {db: {capacity: {reads: 50/s}}}\n"
    rest += "caches: {cache: {backed_by: db, hit_ratio: 90%, on_error: pass-through}}\n" + ONE
    web = f"web: {{calls: [{{to: {first}, access: read, fallback: {{use: alternate, to: {second}}}}}]}}, x: {{}}"
    for capacity, state in (("50/s", "down"), ("100/s", "slower")):
        analyses = Asked(web, rest=rest.replace("50/s", capacity)).analyses
        lost = tuple(analyses.systems["s"].components[name] for name in ("cache", "x"))
        assert impact(analyses, Loss(lost)).flows[0].state == state


def test_cached_answers_end():
    asked = Asked("web: {calls: [{to: x, fallback: {use: cached, max_age: 1m}}]}, x: {}")
    stages = [(one.by, one.after, one.flows[0].state) for one in asked.without("x").timeline]
    assert stages == [("now", 0, "degraded"), ("expiry", 60, "down")]
    assert Asked("web: {calls: [{to: x, fallback: {use: cached}}]}, x: {}").without("x").timeline == ()


def test_two_shares_may_be_all_requests():
    """Half of the requests go to a and half to b: 75% need x if that is by chance, and all if they are split."""
    asked = Asked("web: {calls: [{to: a, share: 50%}, {to: b, share: 50%}]}, a: {calls: [x]}, b: {calls: [x]}, x: {}")
    (flow,) = asked.without("x").flows
    assert (flow.state, flow.failing, flow.at_most) == ("partly down", 0.75, 1)
    budgets_last = asked.without("x").budgets_last
    assert effect(flow, budgets_last) == "up to 100% of requests fail (100/s). The error budget lasts 43.2m"


def test_very_many_ways_to_a_loss_are_sampled():
    """100 services get 1% of the requests each: 63% come to mid by chance, and all at most. Half of these need x."""
    calls = ", ".join(f"{{to: s{n}, share: 1%}}" for n in range(100))
    services = ", ".join(f"s{n}: {{calls: [mid]}}" for n in range(100))
    found = Asked(f"web: {{calls: [{calls}]}}", services, "mid: {calls: [{to: x, share: 50%}]}, x: {}").without("x")
    assert found.flows[0].failing == pytest.approx(0.5 * (1 - 0.99**100), abs=0.016)
    assert found.flows[0].at_most == pytest.approx(0.5)
    assert found.notes[0].startswith("Percentages are estimated from 16,384 sampled requests")
