"""The short and the full report of `impact`: the headline, the steps and the order of events."""

import json
import re

import pytest

from archlint.cli.main import main

ZONES = "topology: {regions: {eu: {zones: [a, b, c]}}}\n"
FLEET = """\
flows: {track: {entry: intake, through: [edge], peak: 1000/s, mean: 950/s}}
networks: {edge: {kind: balancer, technology: alb}}
services:
  intake: {replicas: 6, zones: [a, b, c], capacity: {per_replica: 500/s}, publishes: [{to: queues/points}]}
  mapper: {replicas: 3, zones: [a, b, c], consumes: [{from: queues/points, per_instance: 400/s}]}
brokers: {queues: {technology: sqs, topics: {points: {}}}}
"""
STOCK = """\
flows:
  look: {entry: web, through: [edge], peak: 1000/s}
  feed: {entry: intake, peak: 500/s}
networks: {edge: {kind: balancer, technology: alb}}
services:
  web: {owner: shop, replicas: 3, zones: [a, b, c], calls: [{to: hot, access: read, required: false}]}
  intake: {replicas: 3, zones: [a, b, c], publishes: [bus/stock]}
  writer:
    replicas: 3
    zones: [a, b, c]
    consumes: [{from: bus/stock, max_lag: 10m}]
    calls: [{to: db, access: write}]
caches:
  hot: {nodes: 3, zones: [a, b, c], technology: redis, replication: async, backed_by: db, hit_ratio: 90%, ttl: 5m,
        failover: {automatic: true, time: 20s}}
datastores:
  db: {nodes: 3, zones: [a, b, c], technology: postgresql, replication: async, reads_from: replicas, primary: b,
       failover: {automatic: true, time: 40s}, capacity: {reads: 1000/s, writes: 540/s}}
brokers:
  bus: {technology: kafka, nodes: 3, zones: [a, b, c], topics: {stock: {replication_factor: 3, retention: 3d}}}
"""


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "100")

    def run(command, text):
        (tmp_path / "archlint.yaml").write_text("archlint: 1\nsystem: {name: shop}\n" + ZONES + text)
        main(["impact", *command.split(), "--today", "2026-11-15"])
        out = capsys.readouterr().out
        return json.loads(out) if "json" in command else out

    return run


def block(text, start):
    return " ".join(next(part for part in text.split("\n\n") if part.startswith(start)).split())


def steps(text):
    return re.split(r" \d+\. ", block(text, "What to do"))[1:]


@pytest.mark.parametrize(("each", "afterwards"), [("400/s", "late"), ("600/s", "untouched")])
def test_a_flow_recovers_only_if_its_consumers_keep_up(ask, each, afterwards):
    """Two of three consumers handle 800/s or 1,200/s of 1,000/s."""
    text = FLEET.replace("400/s", each)
    found = ask("--zone a --format json", text)
    assert [(flow["state"], flow["afterwards"]) for flow in found["flows"]] == [("interrupted", afterwards)]
    assert ("recover" in block(ask("--zone a", text), "Losing")) == (afterwards == "untouched")
    assert any("'mapper'" in step for step in found["first"]) == (afterwards == "late")


def test_a_stopped_consumer_outside_the_flows_is_in_the_headline(ask):
    text = FLEET.replace(", publishes: [{to: queues/points}]", "").replace("3, zones: [a, b, c]", "1, zones: [a]")
    headline = block(ask("--zone a", text), "Losing")
    assert "'mapper'" in headline
    assert "recover" not in headline


def test_the_short_report_fits_a_screen_and_the_full_one_has_everything(ask):
    short = ask("--zone a", STOCK)
    assert len(short.splitlines()) <= 30
    assert "--format full" in short
    full = " ".join(ask("--zone a --format full", STOCK).lower().split())
    found = ask("--zone a --format json", STOCK)
    assert [text for text in (*found["first"], *found["notes"]) if text.lower() not in full] == []


def test_events_and_deadlines_are_in_order_of_time(ask):
    """The cache is down at first, and its entries still expire once it is back."""
    assert re.findall(r"- After (\w+),", block(ask("--zone a", STOCK), "What happens"))[-3:] == ["5m", "10m", "3d"]


def test_a_consumer_is_throttled_instead_of_shedding_its_writes(ask):
    """One of two replicas is left: 100/s of 500/s reads and 500/s of 540/s writes make 113%."""
    first = ask("--down db:1 --format json", STOCK)["first"]
    assert first[0].startswith("throttle or pause 'writer'")
    assert not any(step.startswith(("shed", "rate-limit")) for step in first)


def test_requests_are_limited_where_they_enter_if_pausing_is_not_enough(ask):
    """Without the writes, the store serves 1,000/s of 4,000/s reads."""
    text = STOCK.replace("peak: 1000/s", "peak: 4000/s").replace("540/s", "5000/s")
    _, pause, shed, *_ = ask("--down hot --format json", text)["first"]
    assert pause.startswith("pause 'writer'")
    assert re.fullmatch(r".*75%.* 'look' at 'edge'", shed)


def test_a_service_that_also_serves_requests_is_not_paused(ask):
    text = STOCK.replace("flows:\n", "flows:\n  ask: {entry: writer, peak: 1/s}\n")
    assert any("the consumers in 'writer'" in step for step in ask("--down db:1 --format json", text)["first"])


def test_many_failovers_share_one_step_that_keeps_its_fencing_and_data_loss(ask):
    names = [f"db{number}" for number in range(6)]
    store = "{technology: postgresql, nodes: 2, zones: [a, b], replication: async, failover: {automatic: false}}"
    text = (
        f"flows: {{buy: {{entry: web}}}}\nservices: {{web: {{owner: shop, zones: [b], calls: [{', '.join(names)}]}}}}\n"
    )
    text += "datastores:\n" + "".join(f"  {name}: {store}\n" for name in names)
    short = steps(ask("--zone a", text))
    assert len(short) <= 5 < len(steps(ask("--zone a --format full", text)))
    assert "'shop'" in short[0]
    assert all(name in step for name in names for step in short[1:])
    assert "stop the old primary" in short[1]
    assert "writes may be lost" in short[-2]


@pytest.mark.parametrize(("replicas", "words"), [("{min: 3, max: 3}", ""), ("{min: 2, max: 3}", " after autoscaling")])
def test_a_capacity_says_whether_autoscaling_has_reacted(ask, replicas, words):
    service = f"replicas: {replicas}, zones: [a, b, c], capacity: {{per_replica: 40/s}}"
    text = f"flows: {{buy: {{entry: web, peak: 100/s}}}}\nservices: {{web: {{{service}}}}}\n"
    assert ask("--zone a --format json", text)["flows"][0]["reason"].endswith(f"80/s{words}")
    growing = text.replace(replicas, "{min: 3, max: 9}, autoscaling: {target: 90%, reaction: 1m, startup: 1m}")
    assert ask("--zone a --format json", growing)["flows"][0]["reason"].endswith("80/s before autoscaling")


@pytest.mark.parametrize(("zone", "is_spared"), [("a", True), ("b", False)])
def test_a_zone_without_the_primary_says_so(ask, zone, is_spared):
    assert ("No failover is needed for 'db'" in ask(f"--zone {zone}", STOCK)) == is_spared


def test_a_short_failover_has_no_deadline_that_it_does_not_reach(ask):
    text = STOCK.replace("540/s", "5000/s").replace("max_lag: 10m", "max_lag: 10m, max_deliveries: 2")
    (messages,) = ask("--zone b --format json", text)["messages"]
    assert ([deadline["limit"] for deadline in messages["deadlines"]], messages["max_lag"]) == (["deliveries"], None)
