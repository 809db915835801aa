"""Commands give the same number for the same thing, or say why two numbers differ."""

import html
import json
import re
from pathlib import Path

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

GROCER = (Path(__file__).parents[3] / "fixtures/answers/grocer.archlint.yaml").read_text(encoding="utf-8")
COLDCHAIN = (Path(__file__).parents[3] / "fixtures/answers/coldchain.archlint.yaml").read_text(encoding="utf-8")


@pytest.fixture
def run(tmp_path, capsys):
    def output(command, *options, manifest=GROCER):
        path = tmp_path / "archlint.yaml"
        path.write_text(manifest, encoding="utf-8")
        assert main([command, str(path), "--isolated", "--today=2027-01-01", *options]) in (0, 1)
        return " ".join(html.unescape(capsys.readouterr().out).split())

    return output


def test_the_error_budget_lasts_as_long_everywhere(run):
    """0.05% of 30 days is 21.6m. The first five minutes, in which 10% fail, would give 3.6h."""
    article = re.search(r'data-outage="products".*?</article>', run("report"))[0]
    for text in (article, run("impact", "--down=products"), run("runbook", "--of=products")):
        assert re.findall(r"error budget (?:lasts|in) ([\d.]+\w)", text) == ["21.6m"]


def test_a_latency_bound_names_its_timeout_and_the_field_that_replaces_it(run):
    for text in (run("slo", "--of=buy"), run("check", "--format=full", "--select=LAW063")):
        assert re.search(r"8\.02s.*'orders'.*`latency.p999`.* 8s .*'checkout'", text)
    declared = run("slo", "--of=buy", manifest=GROCER.replace("p99: 30ms", "p99: 30ms, p999: 60ms"))
    assert "1.5s to 1.7s" in declared  # 20ms + 3 x 60ms + 1.5s
    assert "p999" not in declared


def test_an_instance_whose_loss_overloads_the_others_is_ranked(run):
    """Two instances serve 1,700/s of 1,880/s. Each of the three fails as often as the one node of 'search'."""
    sets = {tuple(loss["lost"]): loss for loss in json.loads(run("impact", "--format=json"))["sets"]}
    instance = sets["1 instance of auth",]
    assert {flow["flow"] for flow in instance["flows"]} == {"browse", "find", "buy"}
    assert instance["down"][0] == pytest.approx(3 * sets["search",]["down"][0], rel=1e-3)
    assert any("auth" in cell for cell in re.findall(r'data-head="Single points of failure">(.*?)</td>', run("report")))
    for flow in json.loads(run("slo", "--format=json"))["flows"]:
        assert {"lost": "one instance of auth", "component": "auth"} in flow["overloading"]


@pytest.mark.parametrize("change", [("850/s", "950/s"), ("auth:\n    replicas: 3", "auth:\n    replicas: 4")])
def test_an_instance_with_a_spare_is_not_ranked(run, change):
    assert "instance of auth" not in run("impact", manifest=GROCER.replace(*change))


def test_only_a_narrow_miss_says_why_it_is_uncertain(run):
    assert "narrowly misses" in run("slo", "--of=buy")
    clear_miss = run("slo", "--of=buy", manifest=GROCER.replace("sla: 99.95%", "sla: 99%"))
    assert "Availability Missed" in clear_miss
    assert "narrowly misses" not in clear_miss


def test_an_event_keeps_its_time_beside_a_slower_one(run):
    options = ("--set=services.api.replicas=12", "--format=json")
    alone, merged = (json.loads(run("impact", f"--zone={zone}", *options))["timeline"][1] for zone in "cb")
    assert (alone["after"], merged["after"]) == (65, 90)
    assert f"{alone['events'][0]} (at 65s)" in merged["events"]


def test_an_availability_matches_its_downtime_and_its_finding(run):
    percent, minutes = re.search(r"([\d.]+)% .*?([\d.]+)m of downtime", run("slo", "--of=find")).groups()
    # `slo` prints one digit more than the target has.
    assert float(percent) == round(100 - 100 * float(minutes) / (30 * 24 * 60), 2)
    finding = run("check", "--format=full", "--select=LAW100")
    at_slas = float(re.search(r"availability at the SLAs: (\S+)%", finding)[1])
    assert f"{at_slas:.3f}%" in run("slo", "--of=buy")


def test_the_report_asks_the_questions_of_check(run):
    field = r"(?:services|datastores)\.[\w.\[\]/]+"
    # With these answers, all questions fit beside the findings.
    manifest = GROCER.replace("technology: opensearch,", "technology: opensearch, load: {writes: 0/s},")
    manifest = re.sub(r"replication: sync.*settings: \{", r"\g<0>synchronous_mode_strict: false, ", manifest)
    asked = re.findall(field, run("check", manifest=manifest).partition("Missing information")[2])
    section = re.search(r'id="questions".*?</section>', run("report", manifest=manifest))[0]
    assert asked
    assert re.findall(field, section) == asked


@pytest.mark.parametrize(
    ("edge", "web", "peak", "saturated"),
    [
        ("rate_limit: 150/s", "", 150, []),
        ("", "rate_limit: 150/s", 150, []),
        ("rate_limit: 150/s", "", 200, [("edge", 200, 150)]),
        ("", "rate_limit: 150/s", 200, [("web", 200, 150)]),
        ("", "rate_limit: 150/s, capacity: {per_replica: 50/s}", 150, [("web", 150, 150)]),
        ("", "rate_limit: 150/s, capacity: {per_replica: 100/s}", 150, []),
        ("", "rate_limit: 150/s, capacity: {per_replica: 100/s}", 200, [("web", 200, 150)]),
        ("", "rate_limit: 150/s, capacity: {per_replica: 20/s}", 200, [("web", 150, 60)]),
    ],
)
def test_a_rate_limit_admits_its_own_rate(run, edge, web, peak, saturated):
    manifest = (
        "archlint: 1\nsystem: {name: shop}\n"
        f"flows: {{buy: {{entry: web, through: [edge], peak: {peak}/s, slo: 99.9%}}}}\n"
        f"networks: {{edge: {{kind: balancer, {edge}}}}}\nservices: {{web: {{replicas: 3, {web}}}}}\n"
    )
    (flow,) = json.loads(run("slo", "--format=json", manifest=manifest))["flows"]
    assert [(full["component"], full["load"], full["capacity"]) for full in flow["saturated"]] == saturated


@pytest.mark.parametrize("share", ["", ", share: 100%"])
@pytest.mark.parametrize("flow", ["telemetry", "dashboard", "audit"])
def test_slo_names_the_overloads_that_cost_marks(run, flow, share):
    text = run("slo", f"--of={flow}", manifest=COLDCHAIN.replace(", share: 100%", share))
    assert "'series'" in text
    assert ("'series' is overloaded" in text) == (flow != "telemetry")
    assert text.count("Assumes 'ingest' publishes 1 message per request") == (not share)


def test_slo_and_cost_name_no_overload_below_capacity(run):
    manifest = COLDCHAIN.replace("share: 100%", "share: 75%")
    assert all("overloaded" not in run(command, manifest=manifest) for command in ("slo", "cost"))


QUEUED = """
archlint: 1
system: {name: queued}
flows:
  send: {entry: web, peak: 100/s, mean: 10/s, slo: {completion: 10m}}
  read: {entry: api, peak: 1/s, slo: 99%}
services:
  web: {publishes: [{to: bus/events, share: 100%}]}
  api: {own: 99.99%, calls: [{to: db, access: read}]}
  worker: {replicas: 3, consumes: [{from: bus/events, per_instance: 40/s}], calls: [{to: db, access: write}]}
brokers: {bus: {technology: kafka, topics: {events: {partitions: 3}}}}
datastores: {db: {own: 99.99%, capacity: {writes: 200/s}}}
"""


def promised(run, flow, manifest):
    return json.loads(run("slo", f"--of={flow}", "--format=json", manifest=manifest))["flows"][0]


@pytest.mark.parametrize(("writes", "met"), [("90/s", None), ("110/s", True)])
def test_an_overload_by_queued_work_leaves_the_verdicts_open(run, writes, met):
    manifest = QUEUED.replace("200/s", writes).replace("40/s", "80/s")  # two consumers must be enough, too
    assert promised(run, "send", manifest)["completion"]["met"] is met
    assert promised(run, "read", manifest.replace(", share: 100%", ""))["met"] is met


@pytest.mark.parametrize(("target", "met"), [("14m", None), ("16m", True)])
def test_uneven_consumers_can_push_the_wait_past_the_slo(run, target, met):
    """One consumer reads two of four partitions, so messages wait (50 - 40) / 40 x 60m."""
    manifest = QUEUED.replace("partitions: 3", "partitions: 4").replace("10m", target)
    completion = promised(run, "send", manifest)["completion"]
    assert completion["met"] is met
    assert "15m" in completion["reason"]


@pytest.mark.parametrize(("flow", "cause"), [("telemetry", "auth"), ("dashboard", "api")])
def test_each_flow_names_the_overload_that_stops_it(run, flow, cause):
    sets = json.loads(run("impact", f"--of={flow}", "--format=json", manifest=COLDCHAIN))["sets"]
    causes = {tuple(loss["lost"]): loss["flows"][0]["by_load_on"] for loss in sets}
    assert (causes["zone a",], causes["tokens",]) == (cause, "fleet")
    assert {"lost": "zone a", "component": cause} in promised(run, flow, COLDCHAIN)["overloading"]


def test_an_overload_says_whether_it_includes_retries(run):
    """'ingest' retries its 2k/s once, on top of the usual 2.3k/s. 'fleet' gets all of that, and 300/s from 'api'."""
    cache, zone = (run("impact", option, "--format=full", manifest=COLDCHAIN) for option in ("--of=tokens", "--zone=a"))
    assert set(re.findall(r"receives (\S+) \([^)]*\), including retries", cache)) == {"4.3k/s", "4.6k/s"}
    assert "excludes the retries" not in cache
    assert "including retries" not in zone
    assert "on 'auth' excludes the retries" in zone


@pytest.mark.tier("ci", one_in=2)
@pytest.mark.parametrize("command", ["cost", "report"])
@pytest.mark.parametrize(("removed", "is_listed"), [("", False), (", cost: 400 USD/month", True)])
def test_list_prices_are_named_only_if_they_are_used(run, command, removed, is_listed):
    text = run(command, manifest=COLDCHAIN.replace(removed, "")).lower()
    assert "as billed" in text
    assert ("list prices" in text) == is_listed
