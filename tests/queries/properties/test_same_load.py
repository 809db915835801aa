"""Load and usage agree between `check`, `headroom`, `graph`, `impact` and the runbook."""

import json
import re
from pathlib import Path

import pytest

from archlint.cli.main import main

FIXTURES = Path(__file__).parents[3] / "fixtures"
TICKETS = FIXTURES / "answers/tickets-aws.archlint.yaml"
TAXIS = FIXTURES / "answers/taxis-gcp.archlint.yaml"
SYSTEMS = sorted(FIXTURES.glob("systems/*.archlint.yaml"))
PROPORTIONAL = "LAW041,LAW080,LAW130,LIM009,LIM010"


@pytest.fixture
def ask(tmp_path, capsys):
    def answer(manifest, command, *options, form="json"):
        if isinstance(manifest, str):
            path = tmp_path / "archlint.yaml"
            path.write_text(f"archlint: 1\nsystem: {{name: shop}}\n{manifest}")
            manifest = path
        main([command, str(manifest), "--isolated", "--today=2027-01-01", f"--format={form}", *options])
        output = capsys.readouterr().out
        return json.loads(output) if form == "json" else " ".join(output.split())

    return answer


def old_baseline(folder, finding, exposure):
    entry = {key: finding[key] for key in ("fingerprint", "code", "severity")}
    entry |= {"system": "shop", "route": finding["path"], "exposure": exposure}
    baseline = folder / "baseline.json"
    baseline.write_text(json.dumps({"version": 1, "findings": [entry]}))
    return baseline


def by_name(items):
    return {item["name"]: item for item in items}


@pytest.mark.parametrize(
    ("manifest", "scale"),
    [
        (TICKETS, "3x"),
        *(
            pytest.param(manifest, scale, marks=pytest.mark.tier("ci"))
            for manifest in (TICKETS, TAXIS, *SYSTEMS)
            for scale in ("1x", "4x")
        ),
    ],
    ids=lambda value: getattr(value, "name", value),
)
def test_check_headroom_and_graph_agree(ask, manifest, scale):
    scaled = f"--scale-load={scale}"
    room = ask(manifest, "headroom", scaled)
    parts = by_name(ask(manifest, "graph", scaled)["parts"])
    findings = ask(manifest, "check", scaled, f"--select={PROPORTIONAL}")["findings"]
    exposures = {(finding["code"], finding["path"]): finding["exposure"] for finding in findings}
    usages = {}
    for wall in room["walls"]:
        usages.setdefault(wall["component"].partition("/")[0], []).append(wall["used"])
        if wall["at"] < 1 and (exposure := exposures.get((wall["code"], wall["field"]))):
            assert wall["used"] == pytest.approx(exposure, rel=0.01), wall
    queueing = {group["component"] for group in room["behind"]}
    for name in usages.keys() & parts.keys():
        if name in queueing:  # `used` is the sustained share, and the graph has the peak
            assert parts[name]["used"] >= max(usages[name]), name
        else:
            assert parts[name]["used"] == pytest.approx(max(usages[name]), rel=0.01), name
    for finding in findings:
        peak = by_name(finding["evidence"]).get("peak load")
        if finding["code"] == "LAW130" and peak and (rate := parts[finding["component"]]["rate"]):
            assert rate == pytest.approx(peak["value"])


QUEUE = """
flows: {buy: {entry: web, peak: 250/s, mean: 50/s}}
services:
  web: {calls: [{to: db, access: write}], publishes: [{to: bus/orders SHARE}]}
  worker: {replicas: 2, consumes: [{from: bus/orders, per_instance: 100/s}]}
brokers: {bus: {topics: {orders: {}}}}
datastores: {db: {}}
"""


@pytest.mark.parametrize(("share", "assumed"), [("", True), (", share: 100%", False)])
def test_the_graph_marks_assumed_load(ask, share, assumed):
    parts = by_name(ask(QUEUE.replace("SHARE", share), "graph")["parts"])
    assert (parts["bus"]["rate"], parts["worker"]["used"]) == (250, 1.25)
    assert [parts[name]["assumed"] for name in ("web", "bus", "worker")] == [False, assumed, assumed]


SEARCH = """
flows: {find: {entry: api, peak: PEAK/s}}
services: {api: {replicas: 6, zones: [a, b, c], capacity: {per_replica: 9k/s}, calls: [{to: index, access: read}]}}
datastores:
  index: {technology: opensearch, nodes: 3, zones: [a, b, c], settings: {instance_type: r6g.large.search}}
"""
"""Each node serves an estimated 200 reads per second."""


@pytest.mark.parametrize("peak", [50, 300, 500])  # at 50/s, all three nodes last beyond the sweep's 10x
def test_a_lost_zone_lowers_estimated_capacity(ask, peak):
    (wall,) = ask(SEARCH.replace("PEAK", str(peak)), "headroom", "--after=zone-loss")["walls"]
    assert (wall["used"], wall["at"]) == pytest.approx((peak / 400, 400 / peak), rel=0.01)


@pytest.mark.parametrize("lost", ["a", "index:1"])
@pytest.mark.parametrize(("peak", "in_doubt"), [(390, False), (500, True)])
def test_impact_doubts_a_store_beyond_its_estimate(ask, lost, peak, in_doubt):
    impact = ask(SEARCH.replace("PEAK", str(peak)), "impact", "--down", lost)
    assert ("datastores.index.capacity.reads" in json.dumps(impact)) == in_doubt


@pytest.mark.tier("ci")
def test_the_runbook_does_not_forbid_replicas_that_are_still_too_few(ask):
    """'pricing' needs 8 replicas to survive a zone loss, and autoscales to 6."""
    page = json.dumps(ask(TAXIS, "runbook", "--of=pricing"))
    assert "scale to 6 instances" in page
    assert "Do not run" not in page


@pytest.mark.parametrize(
    ("call", "throttled"),
    [
        ("to: stripe", ["stripe"]),  # its quota is 100/s
        ("to: stripe, share: 10%", []),
        ("to: db, pool: {size: 3, hold: 50ms}", ["web"]),  # 200/s x 50ms = 10 connections on 3 replicas
        ("to: db, pool: {size: 6, hold: 50ms}", []),
        ("to: db, pool: {size: 3, hold: 50ms}, required: false", []),
    ],
)
def test_an_slo_is_not_met_while_a_needed_resource_is_saturated(ask, call, throttled):
    manifest = """
flows: {buy: {entry: web, peak: 200/s, slo: 99%}}
services: {web: {replicas: 3, zones: [a, b, c], calls: [{CALL, timeout: 1s}]}}
datastores: {db: {own: 99.99%}}
externals: {stripe: {technology: stripe, sla: 99.99%}}
"""
    (flow,) = ask(manifest.replace("CALL", call), "slo")["flows"]
    assert (flow["throttled"], flow["met"]) == (throttled, None if throttled else True)


def grocer(peak=80, share=", share: 100%", mail=70):
    """Return a system with 3 x 22/s of consumers. A one-hour peak of 80/s needs 80/s x 60m / 75m = 64/s."""
    return f"""
flows: {{buy: {{entry: web, peak: {peak}/s, mean: 20/s, slo: {{completion: 15m}}}}}}
services:
  web: {{calls: [{{to: db, access: write}}], publishes: [{{to: bus/placed {share}}}]}}
  fulfil: {{replicas: 3, zones: [a, b, c], consumes: [{{from: bus/placed, per_instance: 22/s}}], calls: [mail]}}
brokers: {{bus: {{technology: sqs, topics: {{placed: {{}}}}}}}}
datastores:
  db: {{nodes: 1, zones: [a], capacity: {{writes: 200/s}}, size: 600GB, growth: 40GB/month, disk: {{size: 1TB}}}}
externals: {{mail: {{rate_limit: {mail}/s, own: {{repair: 5m}}}}}}
"""


@pytest.mark.parametrize(("peak", "lags"), [(77, True), (66, False)])
def test_slo_and_headroom_agree_on_a_backlog(ask, peak, lags):
    # With an hour to finish, the two consumers that survive a loss are enough.
    manifest = grocer(peak, share=", share: 100%, via: outbox", mail=200)
    (flow,) = ask(manifest, "slo", "--set=flows.buy.slo.completion=1h")["flows"]
    (group,) = ask(manifest, "headroom")["behind"]
    assert flow["completion"]["met"], flow["completion"]["reason"]
    assert (group["at"] < 1) == lags
    assert ("10m" in flow["completion"]["reason"]) == lags  # (77 - 66) / 66 x 60m


@pytest.mark.parametrize("share", ["", ", share: 100%"])
def test_impact_and_headroom_agree_on_the_remaining_consumers(ask, share):
    impact = ask(grocer(share=share), "impact", "--down=fulfil:1")
    (flow,) = impact["flows"]
    assert flow["state"] == "late"
    assert any(note.startswith("Assumes") and "bus/placed" in note for note in impact["notes"]) == (not share)
    for text in (flow["reason"], ask(grocer(share=share), "headroom", "--after=zone-loss", form="text")):
        assert "182% of" in text  # 80 / 44
        assert "(145%" in text  # 64 / 44
    assert ask(grocer(44, share), "impact", "--down=fulfil:1")["flows"][0]["state"] == "untouched"


def test_only_check_advises_a_size(ask):
    check = ask(grocer(), "check", "--select=LAW027", form="full")
    room = ask(grocer(), "headroom", "--after=zone-loss", form="text")
    assert all(part in check for part in ("64/s sustained", "6 replicas", "80%"))
    assert "instances: " not in room
    assert row(ask(grocer(), "headroom", "--after=zone-loss"), "fulfil", "consumers")["enough"] == "5"


def test_headroom_marks_the_limits_of_a_component_that_goes_down(ask):
    assert "(while up)" in ask(grocer(), "headroom", "--after=zone-loss", form="text")
    assert "(while up)" not in ask(grocer(), "headroom", form="text")


@pytest.mark.parametrize(("options", "handled"), [((), 66), (("--after=zone-loss",), 44)])
def test_a_backlog_starts_at_one_rate(ask, options, handled):
    room = ask(grocer(share=""), "headroom", *options)
    (limit,) = room["open"]
    assert (room["behind"][0]["handled"], limit["threshold"]) == pytest.approx((handled, handled / 80))


def test_the_diagram_says_that_it_leaves_out_disks(ask):
    assert by_name(ask(grocer(), "graph")["parts"])["db"]["used"] == pytest.approx(80 / 200)
    assert "not datastore disk" in ask(grocer(), "graph", form="svg")


@pytest.mark.parametrize(("limit", "is_near"), [(70, True), (83, False)])  # 66/s is 80% of 82.5/s
def test_headroom_names_a_near_limit_that_it_never_reaches(ask, limit, is_near):
    assert bool(ask(grocer(mail=limit), "check", "--select=LIM009")["findings"]) == is_near
    assert ("'mail'" in ask(grocer(mail=limit), "headroom", form="text")) == is_near


@pytest.mark.parametrize(("surge", "share"), [("", 0.375), (", surge: 2x", 0.0625)])
def test_the_threshold_of_a_hot_key_includes_surges(ask, surge, share):
    """A shard takes 2k/s: (2k / 4k - 0.2) / 0.8 at peak, and (2k / 8k - 0.2) / 0.8 in the surge."""
    manifest = """
flows: {bid: {entry: api, peak: 4k/s SURGE}}
services: {api: {calls: [{to: lots, access: write}]}}
datastores: {lots: {shards: 5, capacity: {writes: 10k/s}, partition_key: {name: lot_id}}}
""".replace("SURGE", surge)
    (limit,) = ask(manifest, "headroom")["open"]
    assert limit["threshold"] == pytest.approx(share)
    for factor in (0.98, 1.02):
        report = ask(manifest, "check", "--select=LAW080", f"--set={limit['field']}={share * factor:.3%}")
        assert any(finding["severity"] != "info" for finding in report["findings"]) == (factor > 1)


def row(room, component, resource):
    (wall,) = (wall for wall in room["walls"] if (wall["component"], wall["resource"]) == (component, resource))
    return wall


def cached(placement="nodes: 1, zones: [a]", store="capacity: {reads: 1500/s}", peak=2000):
    return f"""
flows: {{login: {{entry: auth, peak: {peak}/s}}}}
services: {{auth: {{replicas: 3, zones: [a, b, c], calls: [{{to: tokens, access: read, required: false}}]}}}}
caches: {{tokens: {{technology: redis, {placement}, backed_by: db, hit_ratio: 80%}}}}
datastores: {{db: {{nodes: 2, zones: [b, c], failover: {{automatic: true}}, {store}}}}}
"""


@pytest.mark.parametrize(
    ("placement", "peak", "reads"),
    [
        ("nodes: 1, zones: [a]", 2000, 2000),
        ("nodes: 1, zones: [a]", 500, 500),
        ("nodes: 3, zones: [a, b, c], replication: async, failover: {automatic: true}", 1000, 200),
        ("nodes: 2, shards: 2, zones: [a, b], replication: {factor: 1}", 2000, 400 + 1600 / 2),
    ],
)
def test_a_store_takes_the_reads_of_a_cache_in_a_lost_zone(ask, placement, peak, reads):
    manifest = cached(placement, peak=peak)
    wall = row(ask(manifest, "headroom", "--after=zone-loss"), "db", "capacity")
    assert (wall["used"], wall["at"]) == pytest.approx((reads / 1500, 1500 / reads), rel=0.01)
    assert ("can serve 1.5k/s" in ask(manifest, "impact", "--zone=a", form="text")) == (reads > 1500)


def test_moved_load_without_a_capacity_is_listed_as_not_checked(ask):
    room = ask(cached(store=""), "headroom", "--after=zone-loss")
    assert any("1.6k/s" in text and "'db'" in text for text in room["not_compared"])


READINGS = """
flows: {send: {entry: web, peak: 2000/s, mean: 1200/s, slo: {completion: 2m}}}
services:
  web: {publishes: [{to: bus/readings, share: 100%}]}
  writer: {replicas: 6, zones: [a, b, c], consumes: [{from: bus/readings, per_instance: 500/s}]}
brokers: {bus: {technology: kafka, topics: {readings: {partitions: 12, partition_key: {name: fleet, hottest: 12%}}}}}
"""


@pytest.mark.parametrize(
    ("options", "consumers"),
    [
        ((), 6),
        (("--after=zone-loss",), 4),
        (("--set=services.writer.replicas=4",), 4),
        (("--after=zone-loss", "--set=services.writer.replicas=18"), 12),
    ],
)
def test_the_remaining_consumers_share_the_other_keys(ask, options, consumers):
    room = ask(READINGS, "headroom", *options)
    share = 0.12 + 0.88 / consumers
    assert row(room, "bus/readings", "hot partition")["used"] == pytest.approx(2000 * share / 500, rel=0.01)
    assert room["behind"][0]["handled"] == pytest.approx(500 / share)


def test_partitions_are_not_confused_with_consumers_or_keys(ask):
    (finding,) = ask(READINGS, "check", "--select=LAW080")["findings"]
    evidence = by_name(finding["evidence"])
    assert (evidence["partitions"]["value"], evidence["consumers"]["value"]) == (12, 6)
    assert "busiest partition receives at least 240/s" in ask(READINGS, "headroom", form="text")


@pytest.mark.parametrize("form", ["svg", "mermaid", "dot"])
def test_each_diagram_explains_its_percentages(ask, form):
    assert "busiest resource" in ask(grocer(), "graph", form=form)
    assert "busiest resource" not in ask("services: {web: {}}", "graph", form=form)


TWO_TOPICS = """
flows: {send: {entry: web, peak: 1200/s, mean: 1100/s, slo: 99.9%}}
services:
  web: {publishes: [{to: bus/views, per_request: 1}, {to: bus/clicks, per_request: 1}]}
  stats: {replicas: 3, zones: [a, b, c], capacity: {per_replica: 1000/s}, consumes: [bus/views, bus/clicks]}
brokers: {bus: {technology: sqs, topics: {views: {}, clicks: {}}}}
"""


def severities(ask, manifest, code, *options):
    return [finding["severity"] for finding in ask(manifest, "check", f"--select={code}", *options)["findings"]]


def test_the_topics_of_a_worker_share_its_replicas(ask):
    assert row(ask(TWO_TOPICS, "headroom"), "stats", "capacity")["used"] == pytest.approx(2200 / 3000)
    assert row(ask(TWO_TOPICS, "headroom", "--after=zone-loss"), "stats", "capacity")["used"] == pytest.approx(1.1)
    assert ask(TWO_TOPICS, "impact", "--down=stats:1")["flows"][0]["state"] == "late"
    assert severities(ask, TWO_TOPICS, "LAW027") == ["warning"]
    assert severities(ask, TWO_TOPICS, "LAW027", "--scale-load=0.9x") == []
    assert severities(ask, TWO_TOPICS, "LAW133", "--scale-load=2x") == ["warning"]


BROKER = """
flows: {send: {entry: web, peak: %d/s, slo: {availability: 99.9%%, completion: 1h}}}
services:
  web: {publishes: [{to: bus/views, per_request: 1, via: outbox}]}
  stats: {replicas: 3, consumes: [{from: bus/views, per_instance: 1000/s}]}
brokers: {bus: {nodes: 4, zones: [a, b], capacity: {rate: 1000/s}, topics: {views: {}}}}
"""


@pytest.mark.parametrize(("peak", "codes"), [(490, []), (510, ["LAW027"]), (710, ["LAW130"])])
def test_one_check_reports_a_broker_that_cannot_spare_a_zone(ask, peak, codes):
    findings = ask(BROKER % peak, "check", "--select=LAW027,LAW028,LAW130")["findings"]
    assert [finding["code"] for finding in findings] == codes


@pytest.mark.parametrize(("peak", "met"), [(490, True), (900, None), (1400, None)])
def test_an_overloaded_broker_behind_an_outbox_delays_completion(ask, peak, met):
    assert ask(BROKER % peak, "slo")["flows"][0]["completion"]["met"] is met


BILLING = """
operations: {monitoring: {detection: 5m}, response: {acknowledge: 5m, mitigate: 10m}}
flows: {send: {entry: web, peak: 600/s, mean: 600/s, slo: 99.9%}}
services:
  web: {publishes: [{to: bus/orders, per_request: 1}]}
  biller:
    replicas: 6
    zones: [a, b, c]
    consumes: [{from: bus/orders, per_instance: 140/s}]
    calls: [{to: cards, share: 5%}]
externals: {cards: {}}
brokers: {bus: {technology: kafka, topics: {orders: {partitions: 6}}}}
"""


@pytest.mark.parametrize(
    ("broker", "rate"),
    [("kafka, topics: {orders: {partitions: 6}}", 600), ("sqs, topics: {orders: {}}", 600 * 0.05)],
)
def test_a_blocked_partition_accumulates_all_its_messages(ask, broker, rate):
    manifest = BILLING.replace("kafka, topics: {orders: {partitions: 6}}", broker)
    assert ask(manifest, "impact", "--down=cards")["messages"][0]["rate"] == pytest.approx(rate)


def test_consumers_at_exactly_their_limit_are_still_reported(ask):
    assert severities(ask, BILLING, "LAW133,LAW134", "--scale-load=1.4x") == ["warning"]


@pytest.mark.parametrize(("scale", "is_suppressed"), [("1x", True), ("1.2x", False)])
def test_a_baseline_with_the_exposure_of_the_whole_group_still_matches(ask, tmp_path, scale, is_suppressed):
    (finding,) = ask(BILLING, "check", "--select=LAW027")["findings"]
    assert finding["exposure"] == pytest.approx(600 * 2 / 6 / 140, rel=0.01)
    baseline = old_baseline(tmp_path, finding, 600 / 4 / 140)
    report = ask(BILLING, "check", "--select=LAW027", f"--baseline={baseline}", f"--scale-load={scale}")
    assert all(finding["suppressed"] for finding in report["findings"]) is is_suppressed


def test_all_overloads_of_a_cascade_count_the_same_retries(ask):
    manifest = """
flows: {quote: {entry: web, peak: 600/s, slo: 99.9%}}
services:
  web: {calls: [{to: prices, timeout: 1s, retries: {attempts: 2, on: [any]}}]}
  prices: {replicas: 4, capacity: {per_replica: 200/s}, calls: [rates]}
  rates: {replicas: 2, capacity: {per_replica: 400/s}}
"""
    failed = ask(manifest, "impact", "--down=rates:1")["failed"]
    assert {part["component"]: part["demand"] for part in failed} == {"rates": 1200, "prices": 1200}


MIXED = """
flows: {view: {entry: web, peak: 900/s, slo: 99.9%}}
services: {web: {replicas: 3, calls: [{to: memo, access: read, required: false}, {to: db, access: write, share: 50%}]}}
caches: {memo: {backed_by: db, hit_ratio: 90%}}
datastores: {db: {capacity: {reads: 900/s, writes: 900/s}}}
"""


def test_shedding_advice_names_the_kind_of_request(ask):
    assert "50% of reads to 'db'" in ask(MIXED, "impact", "--down=memo", form="text")


@pytest.mark.parametrize(("scale", "is_named"), [("1x", False), ("2x", True)])
def test_impact_names_an_overload_that_the_loss_does_not_cause(ask, scale, is_named):
    notes = ask(MIXED, "impact", "--down=web:1", f"--scale-load={scale}")["notes"]
    assert any("'db'" in note for note in notes) is is_named


BEHIND_SHEDDING = """
flows: {view: {entry: web, peak: 500/s, slo: 99.9%}}
services:
  web: {calls: [{to: main, timeout: 1s, fallback: {use: alternate, to: backup}}]}
  main: {replicas: 3}
  backup: {replicas: 2, capacity: {per_replica: 150/s}, load_shedding: {policy: random}, calls: [lookup]}
  lookup: {replicas: 2, capacity: {per_replica: 100/s}, load_shedding: {policy: random}, calls: [db]}
datastores: {db: {capacity: {reads: READS}}}
"""


@pytest.mark.parametrize(("reads", "at_db", "failing"), [("210/s", {}, 0.6), ("190/s", {"db": 200}, 1)])
def test_rejected_requests_load_no_dependency(ask, reads, at_db, failing):
    impact = ask(BEHIND_SHEDDING.replace("READS", reads), "impact", "--down=main")
    demands = {part["component"]: part["demand"] for part in impact["failed"]}
    assert demands == pytest.approx({"backup": 500, "lookup": 300, **at_db})
    assert impact["flows"][0]["failing"] == pytest.approx(failing)


def test_shedding_in_a_call_cycle_is_still_an_overload(ask):
    manifest = """
flows: {view: {entry: web, peak: 100/s, slo: 99.9%}}
services:
  web: {replicas: 2, capacity: {per_replica: 600/s}, load_shedding: {policy: random}, calls: [peer]}
  peer: {calls: [{to: web, share: 90%}]}
"""
    assert [part["component"] for part in ask(manifest, "impact", "--down=web:1")["failed"]] == ["web"]


SHARDED_CACHE = """
flows: {view: {entry: web, peak: 900/s, slo: 99.9%}}
services: {web: {replicas: 3, calls: [{to: memo, access: read, required: false}]}}
caches: {memo: {technology: memcached, nodes: 3, backed_by: db, hit_ratio: 80%, capacity: {reads: 1200/s}}}
datastores: {db: {capacity: {reads: 400/s}}}
"""


@pytest.mark.parametrize(("reads", "demands"), [("1200/s", {"memo": 900, "db": 900}), ("1500/s", {"db": 420})])
def test_a_store_gets_all_reads_once_its_cache_is_overloaded_too(ask, reads, demands):
    """A lost node first sends 300/s to the store, beside 20% of the other 600/s."""
    failed = ask(SHARDED_CACHE.replace("1200/s", reads), "impact", "--down=memo:1")["failed"]
    assert {part["component"]: part["demand"] for part in failed} == pytest.approx(demands)


def test_a_fallback_gets_the_load_of_a_service_that_fails_later(ask):
    manifest = """
flows: {view: {entry: web, peak: 300/s, slo: 99.9%}}
services:
  web: {calls: [spare, {to: main, timeout: 1s, fallback: {use: alternate, to: spare}}]}
  main: {replicas: 2, capacity: {per_replica: 200/s}}
  spare: {replicas: 2, capacity: {per_replica: 200/s}}
"""
    failed = ask(manifest, "impact", "--down=main:1,spare:1")["failed"]
    assert {part["component"]: part["demand"] for part in failed} == {"main": 300, "spare": 600}


def test_a_lost_shard_is_ranked_once(ask):
    lost = [loss["lost"] for loss in ask(SHARDED_CACHE, "impact")["sets"]]
    assert [names for names in lost if "memo" in names[0]] == [["memo"]]


@pytest.mark.parametrize(("pool", "threshold"), [(14, 150), (16, 180), (21, 150)])
def test_the_connection_alert_allows_for_pools_that_fit(ask, pool, threshold):
    manifest = f"""
services: {{web: {{replicas: 10, calls: [{{to: db, pool: {pool}}}]}}}}
datastores: {{db: {{technology: postgresql, connections: 200}}}}
"""
    assert f"unhealthy above {threshold} " in ask(manifest, "runbook", "--of=db", form="markdown")


@pytest.mark.parametrize(("workers", "bound"), [(10, "at least 90%"), (100, "up to 90%")])
def test_the_runbook_and_impact_give_the_same_bound(ask, workers, bound):
    """If 'cards' hangs, its 90/s hold 90 workers."""
    manifest = f"""
flows: {{pay: {{entry: web, peak: 100/s, slo: 99.9%}}}}
services:
  web:
    replicas: 3
    capacity: {{concurrency: {workers}, service_time: 50ms}}
    calls: [{{to: cards, share: 90%, timeout: 1s}}]
externals: {{cards: {{}}}}
"""
    for command, form in (("impact", "text"), ("runbook", "markdown")):
        assert bound in ask(manifest, command, "--of=cards", form=form).lower()


@pytest.mark.parametrize(("dead_letter", "is_complete"), [(", dead_letter: mq/other", True), ("", False)])
def test_an_idle_dead_letter_queue_leaves_no_gap_in_the_cost(ask, dead_letter, is_complete):
    manifest = f"""
services: {{worker: {{cost: none, consumes: [{{from: mq/jobs{dead_letter}}}]}}}}
brokers: {{mq: {{technology: sqs, topics: {{jobs: {{load: {{mean: 40/s}}}}, other: {{}}}}}}}}
"""
    assert ("further messages" not in ask(manifest, "cost", form="text")) is is_complete


READ_AND_WRITTEN = """
flows: {post: {entry: web, peak: 400/s, slo: 99.9%}}
services:
  web:
    calls:
      - {to: db, access: read}
      - {to: db, access: write, per_request_max: 9000, timeout: 10s}
datastores: {db: {technology: TECHNOLOGY, capacity: {reads: 1000/s, writes: 1000/s}}}
"""


@pytest.mark.parametrize(("technology", "spare"), [("postgresql", 200), ("dynamodb", 600)])
def test_a_fan_out_gets_what_reads_and_writes_leave(ask, technology, spare):
    (finding,) = ask(READ_AND_WRITTEN.replace("TECHNOLOGY", technology), "check", "--select=OPS072")["findings"]
    assert finding["exposure"] == pytest.approx(9000 / spare / 10)


@pytest.mark.parametrize(("scale", "is_suppressed"), [("1x", True), ("1.2x", False)])
def test_a_baseline_with_the_exposure_of_writes_alone_still_matches(ask, tmp_path, scale, is_suppressed):
    manifest = READ_AND_WRITTEN.replace("TECHNOLOGY", "postgresql")
    (finding,) = ask(manifest, "check", "--select=OPS072")["findings"]
    baseline = old_baseline(tmp_path, finding, 9000 / 600 / 10)
    report = ask(manifest, "check", "--select=OPS072", f"--baseline={baseline}", f"--scale-load={scale}")
    assert all(finding["suppressed"] for finding in report["findings"]) is is_suppressed


@pytest.mark.parametrize(("technology", "writes"), [("mysql", "125/s"), ("dynamodb", "200/s")])
def test_calls_without_access_may_write_until_the_store_is_full(ask, technology, writes):
    """On shared machines, 375/s of reads and 125/s of writes make 100%."""
    manifest = f"""
flows: {{post: {{entry: web, peak: 500/s, slo: 99.9%}}}}
services: {{web: {{calls: [db]}}}}
datastores: {{db: {{technology: {technology}, capacity: {{reads: 1000/s, writes: 200/s}}}}}}
"""
    assert writes in ask(manifest, "headroom", form="text")


CACHED_READS = """
topology: {regions: {eu: {zones: [a, b, c]}}}
flows: {browse: {entry: web, peak: 9000/s, slo: 99.9%}}
services: {web: {replicas: 3, zones: [a, b, c], calls: [{to: items, access: read}]}}
caches:
  items: {technology: redis, nodes: 3, zones: [a, b, c], failover: {automatic: true}, backed_by: db, hit_ratio: 90%,
          ttl: 5m, on_error: pass-through}
datastores:
  db: {technology: postgresql, nodes: 3, zones: [a, b, c], reads_from: any, capacity: {reads: 1200/s},
       failover: {automatic: true, time: 30s}}
"""


def ranked(ask, manifest, name):
    return next(loss for loss in ask(manifest, "impact")["sets"] if loss["lost"] == [name])


@pytest.mark.parametrize(("ttl", "failing"), [("5m", 1.0), ("365d", 0.1)])
def test_the_ranking_follows_an_overload_until_the_cache_expires(ask, ttl, failing):
    """Two nodes serve 800/s of the 900/s of misses."""
    (flow,) = ranked(ask, CACHED_READS.replace("5m", ttl), "zone a")["flows"]
    assert flow["failing"] == pytest.approx(failing)


def test_reads_past_a_cache_wait_for_no_failover_if_replicas_serve_them(ask):
    assert ranked(ask, CACHED_READS, "db") == ranked(ask, CACHED_READS.replace("30s", "4m"), "db")


@pytest.mark.parametrize(("calls", "has_note"), [(1, False), (2, True)])
def test_repeated_calls_may_fail_independently(ask, calls, has_note):
    """A fifth of the calls are rejected, and 1 - 0.8 x 0.8 is 36%."""
    manifest = f"""
flows: {{buy: {{entry: web, peak: {500 // calls}/s, slo: 99.9%}}}}
services:
  web: {{calls: [{{to: stock, per_request: {calls}}}]}}
  stock: {{replicas: 3, capacity: {{per_replica: 200/s}}, load_shedding: {{}}}}
"""
    assert ("independently, 36%" in ask(manifest, "impact", "--down=stock:1", form="text")) is has_note


@pytest.mark.parametrize(("calls", "is_bound"), [("[db]", True), ("[]", False)])
def test_a_backlog_is_an_upper_bound_while_its_publisher_fails(ask, calls, is_bound):
    manifest = f"""
flows: {{buy: {{entry: web, peak: 100/s, slo: 99.9%}}}}
services:
  web: {{calls: {calls}, publishes: [{{to: bus/orders, share: 100%}}]}}
  worker: {{replicas: 2, consumes: [{{from: bus/orders, per_instance: 100/s}}], calls: [db]}}
datastores: {{db: {{}}}}
brokers: {{bus: {{technology: kafka, topics: {{orders: {{partitions: 2}}}}}}}}
"""
    assert ("upper bound" in ask(manifest, "impact", "--down=db", form="text")) is is_bound


AUTOSCALED = """
flows: {look: {entry: portal, through: [lb], peak: 640/s, slo: 99.9%}}
networks: {lb: {technology: alb}}
services:
  portal:
    replicas: {min: 3, max: 9}
    autoscaling: {metric: cpu, target: 80%, reaction: 10s, startup: STARTUP}
    capacity: {per_replica: 200/s}
"""


@pytest.mark.parametrize(
    ("startup", "shares"), [("170s", {0: 0.25, 65: 1.0, 180: 0.0}), ("20s", {0: 0.25, 65: 0.0})], ids=["slow", "fast"]
)
def test_survivors_are_overloaded_between_the_health_check_and_autoscaling(ask, startup, shares):
    """Three of four replicas serve 600/s."""
    stages = ask(AUTOSCALED.replace("STARTUP", startup), "impact", "--down=portal:1")["timeline"]
    assert {stage["after"]: stage["flows"][0]["failing"] for stage in stages} == shares


def test_the_lag_target_is_first_missed_by_the_busiest_consumer(ask):
    """It gets 2 of 3 partitions, so 200/s against 100/s, and its lag grows by a minute per minute."""
    manifest = """
services:
  web: {publishes: [{to: bus/orders, rate: 300/s, mean: 50/s}]}
  worker: {replicas: 2, consumes: [{from: bus/orders, per_instance: 100/s, max_lag: 10m}]}
brokers: {bus: {technology: kafka, topics: {orders: {partitions: 3}}}}
"""
    (finding,) = ask(manifest, "check", "--select=LAW133")["findings"]
    assert "after 10m of peak" in finding["message"]


@pytest.mark.parametrize(("replicas", "connections", "count"), [(6, 200, 12), (4, 200, 6), (6, 100, None)])
def test_a_runbook_only_scales_to_a_count_that_relieves_the_busiest_consumer(ask, replicas, connections, count):
    """With 12 partitions, the busiest of 6 to 11 consumers has 2. Twelve pools need 120 connections."""
    manifest = f"""
services:
  worker: {{replicas: {replicas}, consumes: [{{from: bus/orders, per_instance: 100/s}}], calls: [{{to: db, pool: 10}}]}}
datastores: {{db: {{connections: {connections}}}}}
brokers: {{bus: {{technology: kafka, topics: {{orders: {{partitions: 12}}}}}}}}
"""
    page = str(ask(manifest, "runbook", "--of=worker"))
    assert re.findall(r"scale to (\d+) instances", page) == ([str(count)] if count else [])
    assert ("until there are 12 instances" in page) == (count is None)


def test_headroom_asks_for_no_capacity_that_a_function_declares(ask):
    manifest = """
services:
  web: {publishes: [{to: mq/notices, rate: 60/s}]}
  notifier:
    technology: lambda
    replicas: {min: 0, max: 20}
    capacity: {concurrency: 1, service_time: 250ms}
    consumes: [{from: mq/notices}]
brokers: {mq: {technology: sqs, topics: {notices: {}}}}
"""
    room = ask(manifest, "headroom", "--to=1.2x")
    assert room["unknown"] == []
    assert any("75%" in note and "per_instance" in note for note in room["not_compared"])
