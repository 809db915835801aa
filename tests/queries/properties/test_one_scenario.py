"""All commands use one load, one replica count for each moment, and one verdict on a loss. Numbers are by hand."""

import json
import math

import pytest

from archlint.cli.main import main
from tests.support.answers import states

pytestmark = pytest.mark.tier("ci")


@pytest.fixture
def run(tmp_path, capsys):
    """Return a function that runs a command, and returns its JSON with the exit code and the short text."""

    def result_of(manifest, *words):
        path = tmp_path / "archlint.yaml"
        path.write_text(f"archlint: 1\nsystem: {{name: shop}}\n{manifest}")
        code = main([*words, str(path), "--isolated", "--format=json"])
        result = json.loads(capsys.readouterr().out)
        main([*words, str(path), "--isolated"])
        return result | {"exit": code, "text": " ".join(capsys.readouterr().out.split())}

    return result_of


def shared_store(reads=1000, share=""):
    """`report` writes 300/s of 400/s through a queue, and `browse` reads 900/s if the cache is lost."""
    return f"""
flows: {{browse: {{entry: web, peak: 900/s, slo: 99.9999%}}, report: {{entry: front, peak: 300/s}}}}
services:
  web: {{calls: [{{to: hot, access: read, required: false}}], measured: {{availability: 100%}}}}
  front: {{calls: [intake]}}
  intake: {{publishes: [{{to: q/events{share}}}]}}
  worker: {{replicas: 4, consumes: [{{from: q/events, per_instance: 500/s}}], calls: [{{to: db, access: write}}]}}
caches: {{hot: {{technology: redis, nodes: 1, zones: [a], backed_by: db, hit_ratio: 90%}}}}
datastores: {{db: {{capacity: {{reads: {reads}/s, writes: 400/s}}, measured: {{availability: 100%}}}}}}
brokers: {{q: {{technology: sqs, topics: {{events: {{}}}}}}}}
"""


QUERIES = [("impact", "--down=hot"), ("impact", "--zone=a"), ("impact",), ("headroom", "--after=zone-loss")]


@pytest.mark.parametrize("query", QUERIES, ids=" ".join)
@pytest.mark.parametrize(
    ("manifest", "is_error"),
    [(shared_store(), False), (shared_store(share=", share: 100%"), True), (shared_store(reads=800), True)],
    ids=["only with the default", "declared", "even without the default"],
)
def test_an_overload_that_rests_on_an_assumed_load_is_a_warning(run, query, manifest, is_error):
    assert run(manifest, *query, "--fail-on=warning")["exit"] == 1
    result = run(manifest, *query, "--fail-on=error")
    assert result["exit"] == is_error
    assert result["text"].count("Assumes 'intake' publishes") == ("share" not in manifest)


def test_a_default_that_the_loss_does_not_touch_is_not_named(run):
    assert "Assumes" not in run(shared_store(), "impact", "--down=web")["text"]


def test_the_cold_cache_finding_counts_the_assumed_writes(run):
    """The writes leave 25% of the datastore, so 900 reads a second need a capacity of 3,600/s."""
    (finding,) = run(shared_store(), "check", "--select=PRM112")["findings"]
    assert (finding["severity"], finding["clears_when"][0]["value"]) == ("warning", "3600/s")
    assert not run(shared_store(reads=3600), "check", "--select=PRM112")["findings"]
    assert not run(shared_store(reads=3600), "impact", "--down=hot")["failed"]


def test_a_zone_loss_keeps_the_load_that_a_subscription_forwards(run):
    """The queue gets the topic's 300/s, and two of three indexers handle 200/s."""
    manifest = """
flows: {save: {entry: web, peak: 300/s}}
services:
  web: {replicas: 3, zones: [a, b, c], publishes: [{to: fan/saved, share: 100%}]}
  mover: {consumes: [{from: q/work, per_instance: 500/s}], replicas: 3, zones: [a, b, c], calls: [indexer]}
  indexer: {replicas: 3, zones: [a, b, c], capacity: {per_replica: 100/s}}
brokers:
  fan: {technology: sns, topics: {saved: {}}}
  q: {technology: sqs, topics: {work: {}}, depends_on: [fan]}
"""
    (failed,) = run(manifest, "impact", "--zone=a")["failed"]
    assert (failed["component"], failed["demand"], failed["capacity"]) == ("indexer", 300, 200)


def autoscaled(least, peak):
    return f"""
flows: {{browse: {{entry: web, through: [lb], peak: {peak}/s}}}}
networks: {{lb: {{technology: alb}}}}
services: {{web: {{replicas: {{min: {least}, max: 12}}, zones: [a, b, c], capacity: {{per_replica: 100/s}}}}}}
"""


@pytest.mark.parametrize(
    ("least", "peak", "loss", "share"),
    [
        (3, 60, "--slow=web:1", 1 / 3),
        (3, 450, "--slow=web:1", 1 / 5),  # the peak needs at least 5
        (1, 60, "--slow=web:1", 1),
        (3, 60, "--zone=a", 2 / 4),  # a fourth replica is in the first zone again
    ],
)
def test_an_unknown_replica_count_takes_its_worst_value(run, least, peak, loss, share):
    result = run(autoscaled(least, peak), "impact", loss)
    (flow,) = (result["timeline"] or [result])[0]["flows"]
    assert flow["at_most"] == pytest.approx(share)
    assert "services.web.autoscaling.target" in result["text"]


@pytest.mark.parametrize(("technology", "state"), [("cloud-run", "untouched"), ("ecs", "down")])
def test_a_serverless_platform_is_not_counted_at_its_minimum(run, technology, state):
    service = f"technology: {technology}, replicas: {{min: 1, max: 100}}, capacity: {{per_replica: 800/s}}"
    manifest = f"flows: {{buy: {{entry: web, peak: 100/s}}}}\nservices: {{web: {{{service}}}}}"
    assert states(run(manifest, "impact", "--down=web:1")) == {"buy": state}


def test_a_range_without_autoscaling_does_not_recover(run):
    manifest = autoscaled(3, 250).replace("capacity:", "autoscaling: none, capacity:")
    result = run(manifest, "impact", "--zone=a")
    assert states(result) == {"browse": "down"}
    assert "autoscaling adds" not in result["text"]


def test_a_range_without_a_minimum_is_not_known_to_survive(run):
    assert states(run(autoscaled(3, 60).replace("min: 3, ", ""), "impact", "--slow=web:1")) == {"browse": "not known"}


def test_an_existing_overload_does_not_hide_that_of_a_fallback(run):
    """The consumer's assumed 100/s end with 'search', and the fallback's 100/s replace them."""
    manifest = """
flows: {buy: {entry: web, peak: 100/s}}
services:
  web: {calls: [{to: search, fallback: {use: alternate, to: hosted}}]}
  search: {publishes: [q/terms]}
  learner: {consumes: [q/terms], calls: [hosted]}
externals: {hosted: {rate_limit: 60/s}}
brokers: {q: {technology: sqs, topics: {terms: {}}}}
"""
    result = run(manifest, "impact", "--down=search", "--fail-on=error")
    assert (result["exit"], result["flows"][0]["failing"]) == (1, pytest.approx(0.4))


@pytest.mark.parametrize(("capacity", "needed", "fails"), [(90, "1x", True), (150, "1x", False), (150, "2x", True)])
def test_headroom_fails_if_the_declared_load_alone_is_too_much(run, capacity, needed, fails):
    """'stock' gets a declared 100/s, and an assumed 100/s."""
    manifest = f"""
flows: {{buy: {{entry: web, peak: 100/s}}}}
services:
  web: {{calls: [stock], publishes: [q/sold]}}
  worker: {{consumes: [q/sold], calls: [stock]}}
  stock: {{replicas: 1, capacity: {{per_replica: {capacity}/s}}}}
brokers: {{q: {{technology: sqs, topics: {{sold: {{}}}}}}}}
"""
    result = run(manifest, "headroom", f"--fail-on={needed}")
    assert (result["exit"], result["walls"][0]["estimated"]) == (fails, True)


def test_a_datastore_that_writes_fill_still_has_a_usage_after_a_zone_loss(run):
    """The writes need 300/s of 250/s, and the reads 900/s of 1,000/s."""
    manifest = shared_store().replace("writes: 400/s", "writes: 250/s")
    rows = run(manifest, "headroom", "--after=zone-loss")["walls"]
    assert [row["used"] for row in rows if row["resource"] == "capacity"] == pytest.approx([1.2 + 0.9])


def test_the_fewest_replicas_must_survive_until_autoscaling(run):
    """Three replicas may serve the 250/s, and two of them are left."""
    at_first, *_ = run(autoscaled(3, 250), "impact", "--zone=a")["timeline"]
    assert "can serve 200/s before autoscaling" in at_first["flows"][0]["reason"]


ONE_ZONE = "nodes: 1, zones: [a]"
TWO_ZONES = "technology: postgresql, nodes: 2, zones: [a, b], primary: a"


def zoned(call="{to: db}", store=TWO_ZONES + ", failover: {automatic: true, time: 1m}", worker="a, b, c"):
    return f"""
flows: {{buy: {{entry: web, peak: 100/s}}}}
services:
  web: {{replicas: 6, zones: [a, b, c], calls: [{call}], publishes: [{{to: q/mail, share: 10%}}]}}
  worker: {{replicas: 3, zones: [{worker}], consumes: [{{from: q/mail, per_instance: 100/s}}]}}
datastores: {{db: {{{store}}}}}
brokers: {{q: {{technology: sqs, topics: {{mail: {{}}}}}}}}
"""


@pytest.mark.parametrize(
    ("manifest", "fails", "stopped"),
    [
        pytest.param(zoned(), False, [], id="automatic failover"),
        pytest.param(zoned(store=TWO_ZONES + ", failover: {automatic: false}"), True, ["db"], id="manual failover"),
        pytest.param(zoned(store=ONE_ZONE), True, ["db"], id="one zone"),
        pytest.param(zoned("{to: db, required: false}", ONE_ZONE), False, [], id="optional"),
        pytest.param(zoned("{to: db, fallback: {use: default}}", ONE_ZONE), False, [], id="default"),
        pytest.param(zoned("{to: db, fallback: {use: cached, max_age: 5m}}", ONE_ZONE), True, [], id="cached for 5m"),
        pytest.param(zoned("{to: db, async: true}", ONE_ZONE), True, [], id="background call"),
        pytest.param(zoned(worker="a"), True, [], id="consumer"),
        pytest.param(
            zoned("", ONE_ZONE) + "jobs: {report: {every: 1h, calls: [db]}}", True, [], id="the datastore of a job"
        ),
        pytest.param(
            zoned().replace("10%", "10%, on_failure: drop").replace("sqs", f"rabbitmq, {ONE_ZONE}"),
            True,
            [],
            id="a broker whose publisher drops messages",
        ),
    ],
)
def test_the_zone_gate_fails_if_work_stops_until_someone_acts(run, manifest, fails, stopped):
    result = run(manifest, "headroom", "--after=zone-loss", "--fail-on=1.5x")
    assert (result["exit"], result["stopped"]) == (fails, stopped)
    assert [outage["zone"] for outage in result["zone_outages"]] == ["a"] * fails
    assert result["text"].startswith("Losing zone 'a'") == fails


def test_a_flow_is_named_if_it_runs_without_an_optional_dependency(run):
    manifest = "flows: {buy: {entry: web}}\nservices: {web: {depends_on: [{on: flags, required: false}]}, flags: {}}"
    assert "'flags'" in run(manifest, "impact", "--down=flags")["flows"][0]["reason"]


def test_a_flow_is_named_if_it_runs_without_an_optional_call(run):
    manifest = """
flows: {find: {entry: web}, buy: {entry: web}}
services: {web: {calls: [{to: search, in: [find], required: false}]}}
datastores: {search: {}}
"""
    result = run(manifest, "impact", "--down=search", "--fail-on=info")
    assert (result["exit"], set(states(result).values())) == (0, {"untouched"})
    assert [flow["flow"] for flow in result["flows"] if "'search'" in flow["reason"]] == ["find"]
    assert "find" in result["text"]


@pytest.mark.parametrize(("call", "is_shown"), [("fallback: {use: default}", False), ("required: true", True)])
def test_an_overload_by_retries_is_only_shown_if_a_failing_flow_needs_it(run, call, is_shown):
    """Every request is sent twice, which doubles the 100/s on 'tips'."""
    manifest = f"""
flows: {{browse: {{entry: edge, peak: 100/s}}}}
services:
  edge: {{calls: [{{to: web, retries: {{attempts: 2, on: [5xx]}}}}]}}
  web: {{calls: [{{to: tips, {call}}}, db]}}
  tips: {{replicas: 2, capacity: {{per_replica: 55/s}}}}
datastores: {{db: {{}}}}
"""
    result = run(manifest, "impact", "--down=db")
    assert [(failed["component"], failed["demand"]) for failed in result["failed"]] == [("tips", 200)]
    assert ("'tips'" in result["text"]) == is_shown


@pytest.mark.parametrize(("capacity", "headline"), [("", "Headroom is unknown"), ("per_replica: 5k/s", "'web'")])
def test_headroom_says_how_far_the_checked_resources_go(run, capacity, headline):
    manifest = f"""
flows: {{buy: {{entry: web, peak: 100/s}}}}
services:
  web: {{replicas: 4, capacity: {{{capacity}}}, publishes: [q/mail]}}
  sender: {{replicas: 2, consumes: [q/mail]}}
brokers: {{q: {{technology: sqs, topics: {{mail: {{}}}}}}}}
"""
    first_sentence, *_ = run(manifest, "headroom")["text"].split(".")
    assert headline in first_sentence
    assert ("10x" in first_sentence) == bool(capacity)


def pooled(other_replicas):
    scaling = "autoscaling: {target: 60%}, capacity: {per_replica: 100/s}"
    return f"""
flows: {{buy: {{entry: web, peak: 300/s}}}}
services:
  web: {{replicas: {{min: 2, max: 20}}, {scaling}, calls: [api, {{to: db, pool: 10}}]}}
  api: {{replicas: {other_replicas}, calls: [{{to: db, pool: 2}}]}}
datastores: {{db: {{connections: 150, latency: {{mean: 20ms}}}}}}
"""


def test_a_pool_that_fills_with_its_service_does_not_lend_it_its_usage(run):
    """At 20 replicas, both allow 2,000/s. Today, the pools of 5 replicas are 60% used, and the 20 replicas 15%."""
    manifest = pooled("{min: 2, max: 20}, autoscaling: {target: 60%}, capacity: {per_replica: 100/s}")
    rows = {(row["component"], row["resource"]): row for row in run(manifest, "headroom")["walls"]}
    assert (rows["api", "capacity"]["used"], rows["api", "pool"]["used"]) == pytest.approx((0.15, 0.6))
    assert "replicas" not in rows["db", "connections"]["note"]


def test_headroom_names_the_replicas_that_fit_if_no_other_caller_scales(run):
    """Five replicas of 'api' hold 10 of the 150 connections."""
    assert "enough for 14 'web' replicas" in run(pooled(5), "headroom")["text"]
    assert "enough for" not in run(pooled("{min: 5, max: 8}"), "headroom")["text"]


SHARED_STOCK = """
flows: {browse: {entry: catalog, peak: 1200/s}, buy: {entry: orders, peak: 60/s}}
services:
  catalog:
    replicas: 6
    zones: [a, b, c]
    capacity: {per_replica: 250/s}
    calls: [{to: stock, share: 25%, required: false}]
  orders: {replicas: 3, zones: [a, b, c], calls: [stock]}
  stock: {replicas: 3, zones: [a, b, c], capacity: {per_replica: 150/s}}
"""


def test_optional_calls_are_shed_first_even_if_their_caller_is_overloaded(run):
    """'stock' gets 300/s from 'catalog' and 60/s from 'buy', and two replicas serve 300/s."""
    result = run(SHARED_STOCK, "impact", "--zone=a")
    assert {failed["component"] for failed in result["failed"]} == {"catalog", "stock"}
    (step,) = (step for step in result["first"] if "to 'stock'" in step)
    assert "'catalog'" in step
    assert "'buy'" not in step


def test_optional_calls_are_limited_even_if_the_flows_that_need_their_target_are(run):
    """'buy' is limited for 'orders', which does nothing about the 300/s that 'catalog' sends to 'stock'."""
    manifest = SHARED_STOCK.replace("calls: [stock]", "capacity: {per_replica: 21/s}, calls: [stock]")
    steps = run(manifest, "impact", "--zone=a")["first"]
    assert [name for name in ("orders", "stock") if any(f"to '{name}'" in step for step in steps)] == [
        "orders",
        "stock",
    ]


def test_a_stage_names_every_flow_that_still_fails(run):
    manifest = """
flows: {read: {entry: web, peak: 10/s}, write: {entry: web, peak: 10/s}}
services: {web: {replicas: 3, zones: [a, b, c], calls: [{to: index, in: [read]}, {to: db, in: [write]}]}}
datastores:
  index: {nodes: 1, zones: [a]}
  db: {technology: postgresql, nodes: 2, zones: [a, b], primary: a, failover: {automatic: true, time: 1m}}
"""
    assert "Failing then: 'read' (all" in run(manifest, "impact", "--zone=a")["text"]


@pytest.mark.parametrize(("zones", "has_row"), [("a, b", False), ("a, b, c", True)])
def test_a_hot_key_is_no_bottleneck_for_the_last_consumer(run, zones, has_row):
    manifest = f"""
flows: {{buy: {{entry: web, peak: 60/s}}}}
services:
  web: {{publishes: [{{to: bus/placed, share: 100%}}]}}
  mail: {{replicas: {len(zones.split())}, zones: [{zones}], consumes: [{{from: bus/placed, per_instance: 40/s}}]}}
brokers:
  bus: {{technology: kafka, topics: {{placed: {{partitions: 6, partition_key: {{name: shop, hottest: 30%}}}}}}}}
"""
    notes = [row["note"] for row in run(manifest, "headroom", "--after=zone-loss")["walls"]]
    assert any("hot partition" in note for note in notes) == has_row


@pytest.mark.parametrize(
    ("fields", "is_overloaded"),
    [("rate_limit: 80/s", True), ("rate_limit: 110/s", False), ("rate_limit: 80/s, load: {peak: 50/s}", False)],
)
def test_all_commands_see_a_rate_limit_below_the_peak(run, fields, is_overloaded):
    manifest = f"""
flows: {{buy: {{entry: web, peak: 110/s, slo: 99%}}}}
services:
  web: {{replicas: 3, calls: [api]}}
  api: {{replicas: 6, capacity: {{per_replica: 40/s}}, {fields}}}
"""
    notes = run(manifest, "impact", "--down=web:1")["notes"]
    assert any("the peak overloads 'api'" in note for note in notes) == is_overloaded
    assert run(manifest, "slo", "--fail-on=error")["exit"] == is_overloaded
    assert run(manifest, "headroom", "--fail-on=error")["exit"] == is_overloaded


def test_reads_get_a_limit_although_retried_writes_leave_no_room_for_them(run):
    """Three attempts make 300 writes of 200/s. Without retries, the writes leave half of the 500 reads a second."""
    manifest = """
flows: {find: {entry: web, peak: 900/s}, save: {entry: web, peak: 100/s}}
services:
  web:
    calls:
      - {to: hot, in: [find], access: read}
      - {to: api, in: [save], access: write, timeout: 1s, retries: {attempts: 3}}
  api: {replicas: 4, capacity: {per_replica: 40/s}, calls: [{to: db, access: write}]}
caches: {hot: {backed_by: db, hit_ratio: 90%, on_error: pass-through}}
datastores: {db: {capacity: {reads: 500/s, writes: 200/s}}}
"""
    assert any("reads to 'db' at 250/s" in step for step in run(manifest, "impact", "--down=hot")["first"])


@pytest.mark.parametrize(("call", "is_advised"), [("", False), (", required: false", True), (", share: 90%", True)])
def test_a_consumer_is_only_told_to_free_workers_if_other_messages_can_use_them(run, call, is_advised):
    manifest = f"""
flows: {{buy: {{entry: web, peak: 50/s}}}}
services:
  web: {{publishes: [{{to: q/bills, share: 100%}}]}}
  biller: {{replicas: 2, capacity: {{concurrency: 8}}, consumes: [q/bills], calls: [{{to: psp, timeout: 5s{call}}}]}}
externals: {{psp: {{latency: {{mean: 200ms, p99: 1s}}}}}}
brokers: {{q: {{technology: sqs, topics: {{bills: {{}}}}}}}}
"""
    result = run(manifest, "impact", "--slow=psp")
    assert [failed["component"] for failed in result["failed"]] == ["biller"]
    assert any("'biller' to 'psp'" in step for step in result["first"]) == is_advised


def cached_replicas(ttl):
    """Two of three nodes serve 280/s, and the cache's misses are 300/s. Its own failover takes 60s."""
    return f"""
flows: {{look: {{entry: web, peak: 3000/s, slo: 99.9%}}}}
services: {{web: {{calls: [{{to: hot, access: read}}]}}}}
caches:
  hot: {{nodes: 2, zones: [a, c], failover: {{automatic: true, time: 60s}}, backed_by: db, hit_ratio: 90%, ttl: {ttl}}}
datastores:
  db: {{nodes: 3, zones: [a, b, c], primary: b, reads_from: any, capacity: {{reads: 420/s}}, own: {{repair: 10m}}}}
"""


@pytest.mark.parametrize(("ttl", "state"), [("30s", "down"), ("5m", "partly down")])
def test_a_flow_is_down_if_its_cache_expires_before_anything_recovers(run, ttl, state):
    assert states(run(cached_replicas(ttl), "impact", "--zone=c")) == {"look": state}


@pytest.mark.parametrize(("ttl", "failing"), [("30s", 0.1 + 0.9 * math.exp(-30 / 600)), ("10m", 0.1 + 0.9 / math.e)])
def test_the_ranking_counts_the_cache_expiry_after_one_lost_instance(run, ttl, failing):
    """The misses fail for the whole outage, and the hits for the part of it that comes after the TTL."""
    row = next(loss for loss in run(cached_replicas(ttl), "impact")["sets"] if loss["lost"] == ["1 instance of db"])
    without_expiry = run(cached_replicas("24h"), "impact")["sets"]
    misses = next(loss for loss in without_expiry if loss["lost"] == ["1 instance of db"])
    assert row["budget"][0] / misses["budget"][0] == pytest.approx(failing / 0.1)
