"""What `slo`, the ranking of `impact` and the checks say of small systems: the same, and what is worked out by hand."""

from __future__ import annotations

import datetime
import json
import math
import re

import pytest

from archlint.analysis.availability.parts import Brief
from archlint.analysis.cascades import minimal_sets
from archlint.analysis.formulas.structure import StructureFunction
from archlint.cli.main import main
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.queries import slo as slo_query
from archlint.queries.ranking import ranking
from archlint.queries.slo import objectives
from archlint.report.analysis.ranking_text import ranking_text
from archlint.report.analysis.slo_text import slo_text

YEAR = 365.25 * 86400
PROVIDER = 0.15 * 3 * 3600 / YEAR
ZONE = 0.2 * 4 * 3600 / YEAR
REGION = 0.1 * 5 * 3600 / YEAR
PERFECT = "own: {availability: 100%}"
TWO_ZONES = (
    "topology: {regions: {eu: {availability: 100%, zones: {a: {availability: 99.9%}, b: {availability: 99.9%}}}}}"
)


class Asked:
    def __init__(self, services, rest="", slo="99.9%"):
        flows = f"flows: {{buy: {{entry: web, peak: 100/s, slo: {slo}}}}}"
        self.text = f"archlint: 1\nsystem: {{name: s}}\nservices: {{{services}}}\n{rest}\n{flows}\n"
        analyses = load_workspace(self._request()).analyses
        self.objectives = objectives(analyses)
        (self.flow,) = self.objectives.flows
        self.lost = tuple(1 - end for end in reversed(self.flow.expected))
        self.ranking = ranking(analyses)
        self.rows = {" + ".join(one.lost): one for one in self.ranking.sets}

    def _request(self, **more):
        return Request(today=datetime.date(2026, 12, 1), paths=("-",), stdin=self.text.encode(), **more)

    def down(self, row):
        return tuple(seconds / YEAR for seconds in self.rows[row].down)

    def findings(self):
        return {one.code: one for one in run(self._request(select=("LAW100", "LAW102", "LAW103"))).findings}

    def headline(self):
        return slo_text(self.objectives).splitlines()[0]

    def screen(self):
        return " ".join(slo_text(self.objectives).split())


def both(value, rel=1e-6):
    return pytest.approx((value, value), rel=rel)


def calling(*calls):
    return f"web: {{{PERFECT}, calls: [{', '.join(calls)}]}}"


@pytest.mark.parametrize("lost", [1e-4, 1e-5], ids=["worse than a usual provider", "better"])
def test_the_own_figure_of_an_external_includes_its_provider(lost):
    cards = f"externals: {{cards: {{provider: p, own: {{availability: {1 - lost:.3%}}}}}}}"
    asked = Asked(calling("cards"), cards, "99.9993%")
    assert asked.lost == both(lost)
    assert asked.down("cards") == both(lost)
    assert [one.name for one in asked.flow.spenders] == ["cards"]
    assert asked.findings()["LAW102"].exposure == pytest.approx(lost / 7e-6)


@pytest.mark.parametrize(("own", "shared", "rest"), [("99.9%", PROVIDER, 1e-3 - PROVIDER), ("99.999%", 1e-5, 0)])
def test_a_fallback_fails_with_the_provider_of_both(own, shared, rest):
    each = f"{{provider: p, own: {{availability: {own}}}}}"
    asked = Asked(calling("{to: x, fallback: {use: alternate, to: y}}"), f"externals: {{x: {each}, y: {each}}}")
    assert asked.lost == both(shared + rest**2, 1e-4)
    assert asked.down("provider p") == both(shared)


def test_a_share_of_requests_fails_with_the_provider_too():
    """80% of 0.05% are 80% of a budget of 0.05%."""
    cards = "externals: {cards: {provider: p, own: {availability: 99.95%}}}"
    asked = Asked(calling("{to: cards, share: 80%}"), cards, "99.95%")
    assert asked.lost == both(4e-4)
    assert asked.findings()["LAW103"].exposure == pytest.approx(0.8)


def test_the_own_figure_of_a_service_leaves_out_a_zone_that_states_its_availability():
    topology = "topology: {regions: {eu: {zones: {a: {availability: 99%}}}}}"
    asked = Asked("web: {replicas: 1, zones: [a], own: {availability: 99.99%}}", topology)
    assert asked.flow.expected == both(0.9999 * 0.99, 1e-12)
    assert [one.name for one in asked.flow.spenders] == list(asked.rows) == ["zone a", "region eu", "web"]
    assert (asked.down("zone a"), asked.down("web")) == (both(0.01), both(1 - 0.9999 / (1 - REGION)))


@pytest.mark.parametrize("copies", ["replicas: 1, zones: [a]", "replicas: 3, zones: [a, b, c]"])
@pytest.mark.parametrize("lost", [1e-5, 5e-4])
def test_copies_and_the_usual_failures_of_zones_do_not_change_an_own_figure(copies, lost):
    asked = Asked(f"web: {{{copies}, own: {{availability: {1 - lost:.3%}}}}}")
    assert asked.lost == both(lost)
    assert asked.down("web") == both(lost)


def test_copies_with_an_own_figure_are_lost_with_both_zones():
    asked = Asked(f"web: {{replicas: 2, zones: [a, b], {PERFECT}}}", TWO_ZONES, "99.995%")
    assert asked.lost == both(1e-6)
    assert 1 - asked.flow.with_common_causes == pytest.approx(1e-4 + 0.0009**2, 1e-4)
    assert asked.down("zone a + zone b") == pytest.approx((1e-6, 1e-4 + 0.0009**2))
    assert not asked.findings()


def test_a_stated_common_cause_is_part_of_what_is_expected():
    asked = Asked(f"web: {{replicas: 2, zones: [a, b], common_cause: 10%, {PERFECT}}}", TWO_ZONES, "99.995%")
    assert asked.lost == both(1e-4 + 0.0009**2, 1e-4)
    assert asked.down("zone a + zone b") == both(1e-4 + 0.0009**2)
    assert asked.flow.with_common_causes == asked.flow.expected[1]
    assert asked.findings()["LAW100"].exposure == pytest.approx(2.016, 1e-3)


def test_a_common_cause_does_not_make_one_zone_fail_more_often():
    web = f"web: {{replicas: 2, zones: [a, b], common_cause: 10%, {PERFECT}, calls: [x]}}"
    assert Asked(f"{web}, x: {{replicas: 1, zones: [a], {PERFECT}}}", TWO_ZONES).lost == both(1e-3)


@pytest.mark.parametrize(
    ("call", "slo", "headline"),
    [
        ("{to: x, fallback: {use: default}}", "full_answers: 99.9%", "'buy' (full responses) misses its SLO."),
        ("{to: x, fallback: {use: default}}", "full_answers: 99%", "'buy' meets its SLO."),
        ("x", "latency_p99: 300ms", "'buy' (p99 latency) misses its SLO."),
        ("x", "latency_p99: 400ms", "'buy' is likely to meet its SLO."),
    ],
)
def test_the_headline_begins_with_what_is_missed(call, slo, headline):
    x = "externals: {x: {own: {availability: 99.5%}, latency: {p50: 100ms, p99: 400ms}}}"
    asked = Asked(calling(call), x, f"{{availability: 99%, {slo}}}")
    assert asked.headline() == headline
    assert re.search(r"Availability Met \S+% expected \(SLO 99%\)", asked.screen())


@pytest.mark.parametrize(
    ("available", "verdict"),
    [
        ("99.9624%", "Met 99.96%"),
        ("99.9999951%", "Met over 99.99%"),
        ("99.5%", "Missed 99.5%"),
    ],
)
def test_the_verdict_has_one_digit_more_than_the_target(available, verdict):
    x = f"externals: {{x: {{own: {{availability: {available}}}}}}}"
    assert f"Availability {verdict} expected (SLO 99.9%)" in Asked(calling("x"), x, "99.9%").screen()


SLOW = "own: {availability: 99%, repair: 4h}"


def cached(max_age, to="x", then=""):
    return f"{{to: {to}, fallback: {{use: cached, max_age: {max_age}{then}}}}}"


@pytest.mark.parametrize("provider", ["", "provider: p, "])
def test_a_cached_answer_covers_only_the_start_of_an_outage(provider):
    """e^(-1m / 4h) = 99.58% of the downtime is left, in outages that still last 4h on average."""
    asked = Asked(calling(cached("1m")), f"externals: {{x: {{{provider}{SLOW}}}}}")
    assert asked.lost == both(0.0099584, 1e-4)
    assert asked.down("x") == both(0.0099584, 1e-4)
    assert asked.flow.spends == both(240 / 43.2)
    finding = asked.findings()["LAW102"]
    assert finding.exposure == pytest.approx(9.9584, 1e-4)
    assert (finding.path, "max_age" in finding.remedy) == ("services.web.calls[x].fallback", True)


def test_a_large_system_counts_a_loss_from_the_first_expiry(monkeypatch):
    monkeypatch.setattr(minimal_sets, "SHARES", 1)
    services = f"{calling(cached('4h'), cached('8h', 'mid'))}, mid: {{{PERFECT}, calls: [x, {cached('1h', 'y')}]}}"
    asked = Asked(services, f"externals: {{x: {{{SLOW}}}, y: {{{SLOW}}}}}")
    assert (asked.down("x"), asked.down("y")) == (both(0.01 / math.e), both(0.01 / math.e**2))


def test_each_cause_of_an_outage_has_its_own_length():
    """mid is back within seconds, but x behind it is not."""
    mid = "mid: {own: {availability: 99%, repair: 10s}, calls: [x]}"
    asked = Asked(f"{calling(cached('1h', 'mid'))}, {mid}", f"externals: {{x: {{{SLOW}}}}}")
    assert asked.lost == both(0.01 * math.exp(-1 / 4))
    assert asked.down("x") == both(0.01 * math.exp(-1 / 4))
    assert "mid" not in asked.rows


def test_of_two_cached_answers_the_first_to_expire_counts():
    services = f"{calling(cached('4h'), 'mid')}, mid: {{{PERFECT}, calls: [{cached('8h')}]}}"
    asked = Asked(services, f"externals: {{x: {{{SLOW}}}}}")
    assert asked.lost == both(0.01 / math.e)
    assert asked.down("x") == both(0.01 / math.e)


def test_alternatives_before_a_cached_answer_must_both_be_down_for_longer():
    call = "{to: x, fallback: {use: alternate, to: y, then: [{use: cached, max_age: 4h}]}}"
    asked = Asked(calling(call), f"externals: {{x: {{{SLOW}}}, y: {{{SLOW}}}}}")
    assert asked.lost == both((0.01 / math.e) ** 2)
    assert asked.down("x + y")[0] == pytest.approx((0.01 / math.e) ** 2)


@pytest.mark.parametrize(
    ("call", "x"),
    [
        (cached("1m", then=", then: [{use: default}]"), SLOW),
        ("{to: x, fallback: {use: cached}}", SLOW),
        ("{to: x, required: false, fallback: {use: cached, max_age: 1m}}", SLOW),
        (cached("1d"), ""),
    ],
)
def test_what_answers_through_every_outage(call, x):
    asked = Asked(calling(call), f"externals: {{x: {{{x}}}}}")
    assert asked.flow.expected == (1, 1)
    assert list(asked.rows) == ["web"]


def test_outages_of_an_unknown_length_make_a_question_and_no_finding():
    asked = Asked(calling(cached("1h")), "externals: {x: {measured: {availability: 99%}}}")
    assert asked.lost == pytest.approx((0, 0.01 * math.exp(-1 / 4)))
    assert (asked.flow.met, asked.flow.missing) == (None, ("externals.x.own.repair",))
    assert asked.rows["x"].down is None
    assert not asked.findings()


@pytest.mark.parametrize(("one", "other", "least", "most"), [(50, 50, 0.5, 1), (10, 30, 0.3, 0.4), (80, 80, 0.8, 1)])
def test_two_shares_may_be_the_same_requests_or_different_ones(one, other, least, most):
    web = calling(f"{{to: a, share: {one}%}}", f"{{to: b, share: {other}%}}")
    asked = Asked(f"{web}, a: {{{PERFECT}, calls: [x]}}, b: {{{PERFECT}, calls: [x]}}", f"externals: {{x: {{{SLOW}}}}}")
    assert asked.lost == pytest.approx((0.01 * least, 0.01 * most))
    assert asked.rows["x"].budget == pytest.approx((10 * least, 10 * most))
    assert asked.flow.overlapping == ("x",)
    assert asked.flow.spenders[0].downtime == pytest.approx(0.01 * most * YEAR)
    assert asked.findings()["LAW102"].exposure == pytest.approx(10 * least)


def test_what_one_share_leads_to_twice_has_one_figure():
    services = f"{calling('{to: a, share: 50%}')}, a: {{{PERFECT}, calls: [x, {{to: b, share: 50%}}]}}"
    asked = Asked(f"{services}, b: {{{PERFECT}, calls: [x]}}", f"externals: {{x: {{{SLOW}}}}}")
    assert asked.lost == both(0.005)
    assert asked.rows["x"].budget == both(5)
    assert not asked.flow.overlapping


def test_the_ranking_does_not_say_that_shares_stop_a_flow():
    web = calling("{to: a, share: 50%}", "{to: x, share: 50%}")
    asked = Asked(f"{web}, a: {{{PERFECT}, calls: [x]}}", f"externals: {{x: {{{SLOW}}}}}")
    text = ranking_text(asked.ranking)
    assert text.startswith("Biggest known risk: losing 'x' causes a partial or full outage of 'buy'")
    assert "buy (up to 100% of requests)" in text


def test_what_outlasts_several_cached_answers_adds_up():
    """Each loses 0.2% / e = 0.074%, which fits the budget of 0.1%; both do not."""
    each = "{own: {availability: 99.8%, repair: 1h}}"
    asked = Asked(calling(cached("1h"), cached("1h", "y")), f"externals: {{x: {each}, y: {each}}}")
    assert asked.findings()["LAW100"].exposure == pytest.approx(4 / math.e, 1e-3)


def test_an_outage_is_divided_only_by_the_cached_answers_that_stand_before_it():
    """Twenty partners, each behind another `max_age`: each has one span, and not up to twenty."""
    ages = range(1, 21)
    partners = ", ".join(f"x{age}: {{own: {{availability: 99.99%, repair: 1h}}}}" for age in ages)
    asked = Asked(calling(*(cached(f"{age}m", f"x{age}") for age in ages)), f"externals: {{{partners}}}")
    assert asked.lost == both(1 - math.prod(1 - 1e-4 * math.exp(-age / 60) for age in ages))
    analyses = load_workspace(asked._request()).analyses
    parts = analyses.availability.of(analyses.systems["s"].flows["buy"]).parts
    assert sum(isinstance(part, Brief) for part in parts) == 20


def test_a_flow_among_many_has_two_ends_and_is_exact_alone(monkeypatch):
    """Six services in a row lose 0.01% each. Followed through three, the flow loses at most the sum."""
    monkeypatch.setattr("archlint.analysis.availability.flow_availability.FEWEST_FOLLOWED", 3)
    monkeypatch.setattr("archlint.analysis.availability.flow_availability.ONE_BY_ONE", 6)
    monkeypatch.setattr("archlint.analysis.availability.flow_availability.SMALL", 3)
    chain = ", ".join(f"s{n}: {{own: {{availability: 99.99%}}, calls: [{f's{n + 1}' * (n < 5)}]}}" for n in range(6))
    flows = "flows: {a: {entry: s0, slo: 99.9%}, b: {entry: s5, slo: 99.9%}}"
    text = f"archlint: 1\nsystem: {{name: s}}\nservices: {{{chain}}}\n{flows}"
    analyses = load_workspace(Request(today=datetime.date(2026, 12, 1), paths=("-",), stdin=text.encode())).analyses
    among = objectives(analyses)
    (alone,) = objectives(analyses, analyses.systems["s"].flows["a"]).flows
    assert (among.flows[0].flow, among.flows[0].cut, among.flows[0].met) == ("a", True, True)
    assert among.flows[0].expected[0] == pytest.approx(1 - 6e-4, abs=1e-12)
    assert "Use `--of a` for the full analysis" in slo_text(among)
    assert (alone.cut, alone.expected) == (False, both(0.9999**6, 1e-12))


def test_what_would_be_enough_is_found_without_solving_the_flow_for_each_part(monkeypatch):
    """Thirty services lose 0.001% each, and x loses 0.2%: at 99.93% of x the flow has 99.9%."""
    solved = []
    probability = StructureFunction.probability
    monkeypatch.setattr(StructureFunction, "probability", lambda *given: solved.append(1) or probability(*given))
    names = [f"s{number}" for number in range(30)]
    each = ", ".join(f"{name}: {{own: {{availability: 99.999%}}}}" for name in names)
    asked = Asked(f"{calling('x', *names)}, {each}", "externals: {x: {own: {availability: 99.8%}}}")
    assert [(one.name, one.needs) for one in asked.flow.spenders if one.needs] == [
        ("x", pytest.approx(0.999 / 0.99999**30, abs=1e-12))
    ]
    assert len(solved) < 5


def test_two_zones_that_leave_a_topic_too_few_copies_stop_who_publishes():
    web = "web: {replicas: 3, zones: [a, b, c], publishes: [{to: bus/t, acks: all, via: direct, on_failure: fail}]}"
    topic = "t: {partitions: 3, replication_factor: 3, min_insync_replicas: 2}"
    asked = Asked(web, f"brokers: {{bus: {{technology: kafka, nodes: 3, zones: [a, b, c], topics: {{{topic}}}}}}}")
    assert {"zone a + zone b", "zone a + zone c", "zone b + zone c"} <= asked.rows.keys()


class TestALargeSystem:
    """Six services in a row lose 0.01% each; the flow `n` enters the n-th. There is work for one flow."""

    @pytest.fixture
    def manifest(self, monkeypatch, tmp_path):
        for name, value in {"LARGE": 5, "WORK_OF_ONE": 1, "NEAREST": 0}.items():
            monkeypatch.setattr(slo_query, name, value)
        own = "own: {availability: 99.99%, repair: 1h}"
        chain = ", ".join(f"s{n}: {{{own}, calls: [{f's{n + 1}' * (n < 5)}]}}" for n in range(6))
        promised = {0: "slo: 99%", 1: "slo: 99.9%", 2: "slo: 99.99%", 3: "peak: 1/s"}
        flows = ", ".join(f"f{n}: {{entry: s{n}, {more}}}" for n, more in promised.items())
        file = tmp_path / "large.archlint.yaml"
        file.write_text(f"archlint: 1\nsystem: {{name: s}}\nservices: {{{chain}}}\nflows: {{{flows}}}\n")
        return file

    @staticmethod
    def flows(manifest, capsys, *options):
        main(["slo", str(manifest), "--format", "json", *options])
        return {one["flow"]: one for one in json.loads(capsys.readouterr().out)["flows"]}

    def test_the_work_goes_to_what_may_miss_and_then_to_what_may_lose_most(self, manifest, capsys):
        found = self.flows(manifest, capsys)
        assert [(name, one["cut"], one["met"]) for name, one in found.items()] == [
            ("f2", False, False),
            ("f1", False, True),
            ("f0", True, True),
            ("f3", True, None),
        ]
        assert found["f0"]["expected"] == pytest.approx([1 - 6e-4, 0.9999**2], abs=1e-11)

    @pytest.mark.parametrize("options", [["--thorough"], ["--fail-on", "warning"]])
    def test_all_get_the_work_on_request_and_for_a_gate_on_risks(self, manifest, capsys, options):
        found = self.flows(manifest, capsys, *options)
        assert not any(one["cut"] for one in found.values())
        assert found["f0"]["expected"] == pytest.approx([0.9999**6] * 2, abs=1e-11)


def test_the_only_copy_of_a_store_is_down_for_as_long_as_its_restore_takes():
    store = "datastores: {db: {nodes: 1, backup: {restore_time: 9h}}}"
    asked = Asked(f"web: {{{PERFECT}, calls: [db]}}", store)
    assert asked.lost[0] >= 2.8 * 9 * 3600 / YEAR * 0.999


def test_a_target_is_not_met_if_the_peak_needs_every_instance():
    # 3 x 40/s serve 100/s, and 2 x 40/s do not.
    tight, spare = (Asked(f"web: {{replicas: {count}, capacity: {{per_replica: 40/s}}}}") for count in (3, 4))
    assert (tight.flow.met, spare.flow.met) == (None, True)
    assert "Not in the estimate: losing one instance of 'web' overloads 'web'." in slo_text(tight.objectives)


def test_a_target_is_not_met_if_a_hung_instance_stays_in_rotation():
    def asked(probe):
        web = f"web: {{replicas: 2, calls: [{{to: api, through: [lb]}}]}}, api: {{replicas: 3, health_check: {probe}}}"
        return Asked(web, "networks: {lb: {kind: balancer, nodes: 2, health_check: none}}")

    assert (asked("none").flow.hanging, asked("none").flow.met) == (("api",), None)
    assert asked("{kind: readiness}").flow.met is True
