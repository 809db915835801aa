"""Over fixtures and generated systems, `check`, `slo`, `headroom`, `impact`, `runbook` and `design` tell one story."""

from __future__ import annotations

import json
import random
import re
from functools import cache
from pathlib import Path

import pytest

from archlint.analysis.cascades.minimal_sets import loss_of
from archlint.analysis.cascades.stopping import SharedFate
from archlint.cli.main import main
from archlint.common.time_units import YEAR
from archlint.engine.loading import load_workspace
from archlint.engine.request import Request
from archlint.engine.session import run
from archlint.plugin import ERROR, INFO, show
from archlint.queries.headroom import headroom
from archlint.queries.impact import impact
from archlint.queries.impact_flows import FAILING
from archlint.queries.impact_messages import deadline_sentences
from archlint.queries.ranking import ranking
from archlint.queries.runbook.impact import impact as runbook_lines
from archlint.queries.runbook.impact import impact_of_losing
from archlint.queries.slo import objectives
from archlint.report.analysis.headroom_text import headroom_text
from archlint.report.analysis.ranking_text import ranking_text
from archlint.testing import TODAY, lint, whole

FIXTURES = Path(__file__).resolve().parents[3] / "fixtures"
FILES = [
    FIXTURES / "systems" / "storefront.archlint.yaml",
    FIXTURES / "systems" / "parcels.archlint.yaml",
    FIXTURES / "systems" / "payments-risky.archlint.yaml",
    FIXTURES / "answers" / "rides.archlint.yaml",
    FIXTURES / "checks" / "LAW133" / "risky-measured.yaml",
]
SEEDS = range(24)

OF_AVAILABILITY = {"LAW100", "LAW102", "LAW103", "LAW104", "LAW120", "LAW121", "LAW122", "LAW123", "LAW124"}
OF_LOAD = {"LAW020", "LAW021", "LAW041", "LAW130", "LAW133", "LIM009"}
OF_LATENCY = {"LAW012", "LAW061", "LAW063", "LAW071", "PAT070"}
CHECKS_OF_RISKS = {"saturated": OF_LOAD, "timing_out": {"LAW065"}, "hanging": {"OPS026"}, "throttled": {"LIM001"}}
NORTH = ["n1", "n2", "n3"]
SOUTH = ["s1", "s2", "s3"]
STORES = [
    {"technology": "postgresql", "nodes": 1, "zones": ["n1"]},
    {"technology": "postgresql", "nodes": 2, "zones": NORTH[:2], "failover": {"automatic": False, "time": "40m"}},
    {"technology": "postgresql", "nodes": 3, "zones": NORTH, "failover": {"automatic": True, "scope": "zone"}},
    {"nodes": 1, "zones": ["n1"], "failover": {"to": "spare", "automatic": False, "time": "30m"}},
    {"own": {"availability": "99.9%", "repair": "2h"}, "failover": {"to": "spare", "automatic": True, "time": "20m"}},
    {"technology": "aurora-postgresql", "nodes": 3, "zones": NORTH, "failover": {"automatic": True, "time": "30s"}},
    {"technology": "dynamodb"},
]


def generated(seed):
    """Return a shop: `web` reads and writes, and a worker handles its messages."""
    rng = random.Random(seed)

    def some(**choices):
        return {field: rng.choice(values) for field, values in choices.items() if rng.random() < 0.5}

    def service():
        replicas, zones = rng.choice([(1, ["n1"]), (4, NORTH[:2]), (6, NORTH), (6, NORTH), (12, NORTH + SOUTH)])
        return {"replicas": replicas, "zones": zones}

    def rate():
        return {"capacity": {"per_replica": rng.choice(["30/s", "100/s", "500/s"])}}

    store = rng.choice(STORES) | some(capacity=[{"writes": "150/s"}, {"writes": "2000/s"}])
    has_spare = "to" in store.get("failover", {})
    pays = {"to": "bank", "timeout": "2s", **some(share=["10%"], fallback=[{"use": "default"}])}
    consume = {"from": "bus/jobs", "per_instance": rng.choice(["10/s", "40/s", "200/s"])}
    consume |= some(max_lag=["10m"], max_deliveries=[3], lease=["30s"], dead_letter=["bus/dead", "none"])
    writes = {"to": "db", "access": "write", "timeout": "1s", "idempotency": "natural"}
    web = {
        "calls": [writes, {"to": "stock", "timeout": "1s"}, pays],
        "publishes": [{"to": "bus/jobs", "per_request": 1}],
    }
    shop = {
        "archlint": 1,
        "system": {"name": "shop"},
        "topology": {
            "regions": {"north": {"zones": NORTH, **some(availability=["99.92%"])}, "south": {"zones": SOUTH}}
        },
        "flows": {
            "buy": {"entry": "web", "peak": "200/s", "slo": rng.choice(["99.5%", "99.9%", "99.95%", "99.99%"])}
            | some(mean=["50/s"])
        },
        "services": {
            "web": service() | rate() | web,
            "stock": service() | rate() | some(slo=["99.9%", "99.99%"]),
            "worker": service() | {"consumes": [consume], "calls": [writes]},
        },
        "datastores": {"db": store}
        | ({"spare": {"nodes": 1, "zones": ["n2"], "replica_of": "db"}} if has_spare else {}),
        "externals": {"bank": {"measured": {"availability": rng.choice(["99.95%", "99.999%"])}}},
        "brokers": {
            "bus": rng.choice([{"technology": "sqs"}, {"technology": "rabbitmq", "nodes": 3, "zones": NORTH}])
            | {"topics": {"jobs": some(max_age=["6h"], max_length=[50000]), "dead": {}}}
        },
    }
    shop["flows"]["buy"]["slo"] = {"availability": shop["flows"]["buy"]["slo"], "latency_p99": "400ms"}
    shop["services"]["web"] |= some(latency=[{"p99": "300ms"}, {"p99": "500ms"}], health_check=["none"])
    shop["services"]["stock"] |= some(latency=[{"p99": "100ms"}, {"mean": "950ms"}, {"p50": "100ms", "p99": "2s"}])
    shop["networks"] = {"edge": {"kind": "balancer", **some(health_check=["none"])}}
    shop["flows"]["buy"] |= some(through=[["edge"]])
    return shop


class Story:
    """What the commands say of one manifest. Each method yields the contradictions of one kind."""

    def __init__(self, text):
        self.request = Request(today=TODAY, paths=("-",), stdin=text.encode())
        self.analyses = load_workspace(self.request).analyses
        findings = run(self.request).findings
        self.codes = {finding.code for finding in findings}
        self.findings = [finding for finding in findings if finding.severity != INFO]
        self.rows = {loss.lost[0]: loss for loss in ranking(self.analyses).sets if len(loss.lost) == 1}
        self.flows = objectives(self.analyses).flows

    def objectives(self):
        of_availability = [finding for finding in self.findings if finding.code in OF_AVAILABILITY]
        for flow in (flow for flow in self.flows if flow.availability is not None):
            named = [finding for finding in of_availability if re.search(rf"\b{flow.flow}\b", finding.message)]
            if flow.met is False and not named:
                yield f"slo: {flow.flow} misses its target, and check does not warn"
            for finding in named if flow.met else ():
                is_its_budget = re.search(rf"[( ]{show(flow.availability, 'fraction')}", finding.message)
                if is_its_budget and (finding.code == "LAW100" or finding.severity == ERROR):
                    yield f"slo: {flow.flow} meets its target; check: {finding.code} {finding.message}"

    def downtimes(self):
        for flow in (flow for flow in self.flows if flow.met):
            for name, loss in self.rows.items():
                stops = [hit for hit in loss.flows if hit.flow == flow.flow and not hit.by_load_on]
                is_alike = len({hit.until_failover for hit in loss.flows}) == 1
                share = max((hit.at_least or hit.failing for hit in stops), default=0.0)
                if is_alike and loss.down and share * loss.down[0] > 1.01 * (1 - flow.availability) * YEAR:
                    yield f"slo: {flow.flow} meets its target; the ranking gives {name} more than its budget"

    def loads(self):
        room = headroom(self.analyses, self.request, 2.0)
        full = [wall for wall in room.limits if wall.at < 1]
        for wall in full:
            if wall.used is not None and wall.used < 1:
                yield f"headroom: {wall.component} {wall.resource} is full, but only partly used"
            name = wall.component.partition("/")[0]
            if not any(finding.code == wall.code or name in finding.message for finding in self.findings):
                yield f"headroom: {wall.component} {wall.resource} is full, and check does not warn"
        for finding in self.findings:
            is_only_near = finding.code == "LAW130" and finding.severity != ERROR
            is_over = finding.code in OF_LOAD and (finding.exposure or 0) > 1 and not is_only_near
            if any(finding.code in limit for limit in room.other_limits):
                continue
            if is_over and not any(wall.code == finding.code or wall.component in finding.message for wall in full):
                yield f"check: {finding.code} {finding.message}; headroom has room"

    def uncounted_risks(self):
        for flow in self.flows:
            for risk, checks in CHECKS_OF_RISKS.items():
                if getattr(flow, risk) and not self.codes & checks:
                    yield f"slo: {flow.flow} has {risk} {getattr(flow, risk)}; check has none of {sorted(checks)}"

    def latencies(self):
        for flow in self.flows:
            named = [found for found in self.findings if found.code in OF_LATENCY and flow.flow in found.message]
            verdicts = {latency.met for latency in flow.latencies}
            if False in verdicts and not named:
                yield f"slo: {flow.flow} misses its latency, and check does not warn"
            if verdicts == {True} and named:
                yield f"slo: {flow.flow} meets its latency; check: {named[0].message}"

    def losses(self):
        losses = self.analyses.outages.losses
        fates = SharedFate(self.analyses.outages)
        components = [component for component in losses.components if component.kind not in ("client", "topic")]
        domains = dict.fromkeys(domain for component in components for domain in losses.shares(component))
        for element in (*components, *domains):
            states = {flow.flow: flow.state for flow in impact(self.analyses, loss_of([element])).flows}
            row = self.rows.get(fates.of(element).label)
            ranked = {hit.flow for hit in row.flows} if row else set()
            for flow, state in states.items():
                if (state in FAILING and flow not in ranked) or (state == "untouched" and flow in ranked):
                    yield f"impact: without {element.label}, {flow} is {state}; the ranking has {sorted(ranked)}"

    def deadlines(self):
        for component in self.analyses.outages.losses.components:
            if not any(getattr(part, "consumes", ()) for part in (component, *(e.source for e in component.incoming))):
                continue
            answer = impact(self.analyses, loss_of([component]))
            page = runbook_lines(component, impact_of_losing(component, self.analyses, followed=True), self.analyses)
            sentences = [sentence for messages in answer.messages for sentence in deadline_sentences(messages)]
            for consume in getattr(component, "consumes", ()) if answer.messages else ():
                lag = consume.spec.max_lag
                if lag and not any(f"After {show(lag, 's')}, consumer lag" in sentence for sentence in sentences):
                    yield f"impact: without {component.label}, nothing names its `max_lag`"
            for messages in answer.messages:
                if messages.waiting and not messages.missing and all(one.after is None for one in messages.deadlines):
                    yield f"impact: {messages.topic} has no deadline, and nothing says what to state"
            for sentence in sentences:
                if not any(sentence in line.text for line in page):
                    yield f"impact: {sentence}; the runbook of {component.label} does not say so"


@cache
def story(source):
    return Story(source.read_text() if isinstance(source, Path) else json.dumps(generated(source)))


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize(
    "subject", ["objectives", "downtimes", "loads", "uncounted_risks", "latencies", "losses", "deadlines"]
)
def test_the_commands_do_not_contradict_each_other(subject):
    contradictions = {str(source): list(getattr(story(source), subject)()) for source in (*FILES, *SEEDS)}
    assert {source: found for source, found in contradictions.items() if found} == {}


@pytest.mark.tier("ci")
def test_the_generated_systems_get_each_verdict():
    assert {flow.met for seed in SEEDS for flow in story(seed).flows if flow.flow == "buy"} == {True, False, None}
    codes = {finding.code for seed in SEEDS for finding in story(seed).findings}
    assert {"LAW063", "LAW065", "LAW100", "LAW130", "LAW133", "OPS026"} <= codes


@pytest.mark.tier("ci")
@pytest.mark.parametrize("name", ["booking", "founder", "iot"])
def test_design_names_the_bottleneck_that_headroom_finds(name, capsys):
    assert main(["design", str(FIXTURES / "requirements" / f"{name}.requirements.yaml"), "--format", "json"]) == 0
    design = json.loads(capsys.readouterr().out)
    request = Request(today=TODAY, paths=("-",), stdin=design["manifest"].encode())
    walls = headroom(load_workspace(request).analyses, request, 100.0).limits
    first = next(wall for wall in walls if wall.resource != "budget")
    assert design["bottleneck"] == {"part": first.component, "times": pytest.approx(first.at, rel=1e-3)}


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("objective", "kind"), [("99.99%", "zone"), ("99.995%", "region")])
def test_design_serves_after_a_loss_what_impact_lets_through(objective, kind, tmp_path, capsys):
    """3 replicas in 3 zones, or 4 in 2 regions, leave 2 x 478/s. The figure is rounded down to two digits."""
    file = tmp_path / "requirements.yaml"
    file.write_text(f"{{peak: 800/s, objective: {objective}}}")
    assert main(["design", str(file), "--format", "json"]) == 0
    design = json.loads(capsys.readouterr().out)
    row = next(row for row in design["validation"] if row["constraint"] == "peak")
    assert row["figure"] == f"880/s (api, 1 {kind} down)"
    for multiple, overloaded in (("1.1x", set()), ("1.2x", {"api"})):
        request = Request(today=TODAY, paths=("-",), stdin=design["manifest"].encode(), scale_load=multiple)
        analyses = load_workspace(request).analyses
        api = next(component for component in analyses.outages.losses.components if component.name == "api")
        place = next(domain for domain in analyses.outages.losses.shares(api) if domain.kind == kind)
        assert {failed.component for failed in impact(analyses, loss_of([place])).failed} == overloaded


@pytest.mark.parametrize("pace", ["per_instance: 40/s", "processing: 250ms"])
def test_slow_consumers_fall_behind_and_pass_on_only_what_they_handle(pace):
    """Two workers with ten threads handle 80 of 120 messages a second, so a provider's 100/s are enough."""
    text = whole(f"""
flows: {{book: {{entry: api, peak: 120/s, mean: 30/s}}}}
services:
  api: {{publishes: [{{to: bus/jobs, per_request: 1}}]}}
  worker: {{replicas: 2, capacity: {{concurrency: 10}}, consumes: [{{from: bus/jobs, {pace}}}], calls: [sms]}}
externals: {{sms: {{rate_limit: 100/s}}}}
brokers: {{bus: {{topics: {{jobs: {{}}}}}}}}
""")
    shop = Story(text)
    room = headroom(shop.analyses, shop.request, 10.0)
    assert [(wall.component, wall.at) for wall in room.limits] == [("worker", pytest.approx(80 / 30, rel=1e-3))]
    assert [(group.peak, group.handled) for group in room.behind] == [(120, 80)]
    assert "'worker' builds a backlog at peak" in " ".join(headroom_text(room).split())


def test_a_region_that_stops_a_critical_flow_is_reported_without_an_objective():
    manifest = generated(0)
    manifest["services"]["stock"].pop("slo", None)
    del manifest["flows"]["buy"]["slo"]
    assert not lint(json.dumps(manifest), select=("LAW122",)).findings
    manifest["flows"]["buy"]["tier"] = "critical"
    assert [
        "region 'north'" in finding.message for finding in lint(json.dumps(manifest), select=("LAW122",)).findings
    ] == [True]


STANDBY = """
flows: {buy: {entry: web, slo: 99.9%%}}
services: {web: {own: {availability: 100%%}, calls: [{to: db, access: write}]}}
datastores:
  db: {own: {availability: 99.9%%, repair: 2h}, failover: {to: spare, automatic: %s, time: 1m}}
  spare: {own: {availability: 100%%}}
"""


@pytest.mark.parametrize("automatic", ["true", "false"])
def test_slo_and_the_ranking_count_an_outage_until_the_failover(automatic):
    """8.77h a year in outages of 2h are 4.38 outages, and each lasts just under a minute."""
    shop = Story(whole(STANDBY % automatic))
    assert shop.rows["db"].down[0] == pytest.approx(4.383 * 59.75, rel=1e-3)
    assert (1 - shop.flows[0].expected[0]) * YEAR == pytest.approx(shop.rows["db"].down[0], rel=1e-2)


@pytest.mark.parametrize("target", ["99.5%", "99.9%", "99.95%", "99.99%"])
def test_a_region_that_is_as_available_as_the_target_gets_one_verdict(target):
    shop = Story(
        whole(f"""
topology: {{regions: {{north: {{zones: [a, b, c], availability: {target}}}}}}}
flows: {{buy: {{entry: web, slo: {target}}}}}
services: {{web: {{replicas: 9, zones: [a, b, c], own: {{availability: 100%}}}}}}
""")
    )
    assert shop.flows[0].met is not False
    assert not [finding.message for finding in shop.findings if finding.code == "LAW122"]


def test_check_and_the_ranking_say_how_they_count_a_share_of_the_requests():
    text = whole("""
flows: {buy: {entry: web, slo: 99.9%}}
services: {web: {own: {availability: 100%}, calls: [{to: bank, share: 25%, timeout: 1s}]}}
externals: {bank: {sla: 99.9%}}
""")
    (finding,) = lint(text, select=("LAW120",)).findings
    assert "2.19h of downtime per year (weighted by the share of requests that need it)" in finding.message
    table = ranking_text(ranking(Story(text).analyses))
    assert "8.77h" in table
    assert "Error budget is the share used by failed requests" in table
