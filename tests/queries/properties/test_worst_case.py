"""A verdict holds at every load up to the peak, and is never better than what `check` finds."""

import json

import pytest

from tests.support.scaling_systems import scaling_system

HEAD = "archlint: 1\nsystem: {name: shop}\n"
LOADS = (0.1, 0.2, 0.3, 0.45, 0.59, 0.7, 0.9, 1.2)
LOAD_CHECKS = "--select=LAW020,LAW021,LAW022,LAW027,LAW028,LAW125,LAW130,LAW133"
ZONE_GATE = ("headroom", "--after=zone-loss", "--fail-on=error")
GATES = (
    ("headroom", "--fail-on=error"),
    ("headroom", "--fail-on=warning"),
    ("headroom", "--fail-on=1.5x"),
    ZONE_GATE,
    ("headroom", "--after=zone-loss", "--fail-on=1.5x"),
    ("impact", "--zone=a", "--fail-on=warning"),
    ("impact", "--down=web:1", "--fail-on=warning"),
    ("slo", "--fail-on=warning"),
    ("check", LOAD_CHECKS, "--fail-on=warning"),
    ("check", LOAD_CHECKS, "--fail-on=error"),
)
SEEDS = [0, *(pytest.param(seed, marks=pytest.mark.tier("ci", one_in=8)) for seed in range(1, 64))]


@pytest.fixture
def ask(archlint, tmp_path):
    def run(manifest, *arguments):
        file = tmp_path / "archlint.yaml"
        file.write_text(HEAD + manifest if isinstance(manifest, str) else json.dumps(manifest))
        result = archlint(*arguments, "--isolated", file)
        assert result.code in (0, 1), result.err
        return result

    return run


def findings(ask, manifest, codes, *options):
    return json.loads(ask(manifest, "check", f"--select={codes}", "--format=json", *options).out)["findings"]


def rows(ask, manifest, *options):
    walls = json.loads(ask(manifest, "headroom", "--format=json", *options).out)["walls"]
    return {(wall["component"], wall["resource"]): wall for wall in walls}


@pytest.mark.tier("ci", one_in=8)
@pytest.mark.parametrize("seed", range(64))
def test_less_load_never_fails_a_gate_that_more_load_passes(ask, seed):
    system = scaling_system(seed)
    for gate in GATES:
        codes = [ask(system, *gate, f"--scale-load={load}x").code for load in LOADS]
        assert codes == sorted(codes), gate


@pytest.mark.parametrize("seed", SEEDS)
def test_headroom_fails_where_check_finds_an_overload(ask, seed):
    system = scaling_system(seed)
    for load in ("--scale-load=0.3x", "--scale-load=0.9x"):
        found = {(finding["code"], finding["severity"]) for finding in findings(ask, system, "LAW0,LAW1", load)}
        healthy = ask(system, "headroom", "--fail-on=error", load)
        without_zone = ask(system, *ZONE_GATE, load)
        if found & {("LAW021", "error"), ("LAW022", "error"), ("LAW130", "error"), ("LAW133", "error")}:
            assert healthy.code == 1
        if found & {("LAW125", "warning"), ("LAW027", "warning")}:
            assert without_zone.code == 1
        assert not any("Saturated" in result.out and result.code == 0 for result in (healthy, without_zone))


def autoscaled(peak, least=3, target=60, more=""):
    scaling = f"replicas: {{min: {least}, max: 12}}, autoscaling: {{target: {target}%}}, zones: [a, b, c]"
    flows = f"flows: {{buy: {{entry: web, peak: {peak}/s, slo: 99.9%}}}}\n"
    others = "db: {replicas: 3, zones: [a, b, c], latency: {mean: 100ms}}"
    return f"{flows}services: {{web: {{{scaling}, capacity: {{per_replica: 100/s}}{more}}}, {others}}}"


@pytest.mark.parametrize(("peak", "fails"), [(195, False), (235, True), (250, True), (360, True)])
def test_a_zone_loss_is_checked_at_every_replica_count(ask, peak, fails):
    """From 180/s to 240/s, 4 replicas run and a zone holds 2, so the rest serve 200/s."""
    manifest = autoscaled(peak)
    assert rows(ask, manifest, "--after=zone-loss")["web", "capacity"]["at"] == pytest.approx(200 / peak)
    assert ask(manifest, *ZONE_GATE).code == fails
    assert ask(manifest, "impact", "--zone=a", "--fail-on=warning").code == fails
    exposures = [finding["exposure"] for finding in findings(ask, manifest, "LAW125")]
    assert exposures == ([pytest.approx(min(peak, 240) / 200)] if fails else [])


@pytest.mark.parametrize(("least", "target"), [(5, 60), (3, 50)])
def test_a_zone_loss_that_fits_at_every_replica_count_passes(ask, least, target):
    """5 replicas at 60% keep 3, and 4 at 50% keep 2. Both are exactly full, just when the next one starts."""
    manifest = autoscaled(360, least, target)
    assert ask(manifest, *ZONE_GATE).code == 0
    assert findings(ask, manifest, "LAW125") == []


@pytest.mark.parametrize(("least", "fails"), [(1, True), (2, False)])
def test_a_service_that_scales_in_to_one_replica_fails_the_zone_gate(ask, least, fails):
    manifest = autoscaled(200, least, target=30)
    assert ask(manifest, *ZONE_GATE).code == fails
    assert ask(manifest, "impact", "--zone=b", "--fail-on=warning").code == fails


def test_a_finding_below_the_peak_hides_none_at_the_peak(ask):
    """11 replicas get up to 770/s and keep 7. At peak, 12 get 790/s and keep 8, but requests queue too long."""
    slow = ", slo: {latency_p99: 105ms}"
    manifest = autoscaled(790, 7, 70, slow).replace("100/s}", "100/s, concurrency: 10, service_time: 100ms}")
    report = ask(manifest, "check", "--select=LAW125,LAW130").out
    assert "LAW125" in report
    assert "LAW130" in report


@pytest.mark.parametrize(
    ("code", "call"),
    [
        ("LAW021", "pool: {size: %d, hold: 100ms}"),
        ("PRM102", "bulkhead: {max_concurrent: %d}"),
    ],
)
@pytest.mark.parametrize(("size", "fails"), [(7, True), (11, False)])
def test_a_pool_is_checked_just_before_a_replica_starts(ask, code, call, size, fails):
    """At 160/s, each of 2 replicas needs 8 connections. At the peak of 165/s, each of 3 needs 5.5."""
    manifest = autoscaled(165, 2, 80, f", calls: [{{to: db, {call % size}}}]")
    assert [finding["exposure"] for finding in findings(ask, manifest, code)] == [pytest.approx(8 / 7)] * fails
    assert ask(manifest, "headroom", "--fail-on=error").code == fails


def test_a_limit_that_the_peak_just_reaches_fails(ask):
    manifest = "services: {web: {replicas: 4, load: {peak: 400/s}, capacity: {per_replica: 100/s}}}"
    assert ask(manifest, "headroom", "--fail-on=error").code == 1
    assert ask(manifest, "headroom", "--fail-on=error", "--scale-load=0.99x").code == 0


def test_a_short_search_still_finds_a_limit_that_is_near(ask):
    manifest = "services: {web: {replicas: 4, load: {peak: 300/s}, capacity: {per_replica: 100/s}}}"
    assert ask(manifest, "headroom", "--to=1.1x", "--fail-on=warning").code == 1


def mixed(capacity, consume, messages=400, replicas="replicas: 3"):
    web = f"{replicas}, capacity: {{{capacity}}}, consumes: [{{from: bus/orders, {consume}}}]"
    broker = f"brokers: {{bus: {{technology: sqs, topics: {{orders: {{load: {messages}/s}}}}}}}}"
    return f"flows: {{buy: {{entry: web, peak: 400/s, slo: 99.9%}}}}\nservices: {{web: {{{web}}}}}\n{broker}"


@pytest.mark.parametrize(
    ("capacity", "consume", "messages", "used"),
    [
        ("concurrency: 10, service_time: 50ms", "processing: 50ms", 400, (20 + 20) / 30),
        ("concurrency: 10, service_time: 50ms", "processing: 50ms", 100, (20 + 5) / 30),
        ("per_replica: 200/s", "per_instance: 50/s", 100, 400 / 600 + 100 / 150),
        ("per_replica: 200/s", "dedupe: natural", 400, 800 / 600),
        ("per_replica: 200/s", "per_instance: 50/s, instances: 6", 200, 400 / 600 + 200 / 300),
        ("per_replica: 200/s", "per_instance: 50/s, instances: 1", 40, (2 + 40 / 50) / 3),
        # The consumers are 67% busy, but with only 2 of the 300 workers.
        ("concurrency: 100, service_time: 500ms", "per_instance: 50/s, processing: 20ms", 100, (200 + 2) / 300),
    ],
)
def test_requests_and_messages_share_the_replicas(ask, capacity, consume, messages, used):
    manifest = mixed(capacity, consume, messages)
    row = rows(ask, manifest)["web", "replicas"]
    assert (row["used"], row["at"]) == (pytest.approx(used), pytest.approx(1 / used))
    assert ask(manifest, "headroom", "--fail-on=error").code == (used > 1)
    assert [finding["exposure"] for finding in findings(ask, manifest, "LAW133")] == [pytest.approx(used)] * (used > 1)
    assert json.loads(ask(manifest, "slo", "--format=json").out)["flows"][0]["throttled"] == ["web"] * (used > 1)


@pytest.mark.parametrize(("messages", "fails"), [(500, True), (300, False)])
def test_shared_replicas_must_also_fit_without_a_zone(ask, messages, fails):
    """4 of 6 replicas are left. Requests keep 2 of them busy, and messages 2.5 or 1.5."""
    manifest = mixed("per_replica: 200/s", "per_instance: 200/s", messages, "replicas: 6, zones: [a, b, c]")
    assert ask(manifest, *ZONE_GATE).code == fails
    assert len(findings(ask, manifest, "LAW027")) == fails


@pytest.mark.parametrize(("metric", "fails"), [("cpu", False), ("rate", True)])
def test_messages_add_replicas_unless_the_autoscaler_counts_requests(ask, metric, fails):
    """Requests and messages each keep 2 replicas busy. At 70%, requests alone start 3."""
    scaling = f"replicas: {{min: 2, max: 12}}, autoscaling: {{metric: {metric}, target: 70%}}"
    manifest = mixed("per_replica: 200/s", "per_instance: 200/s", 400, scaling)
    assert ask(manifest, "headroom", "--fail-on=error").code == fails


@pytest.mark.parametrize(("rate", "fails"), [(400, True), (250, False)])
@pytest.mark.parametrize(
    ("capacity", "cost"), [("capacity: {concurrency: 10}, ", "processing: 50ms"), ("", "per_instance: 200/s")]
)
def test_the_topics_of_a_worker_add_up(ask, capacity, cost, rate, fails):
    """Each of the 3 replicas handles 200/s of either topic."""
    worker = f"replicas: 3, {capacity}consumes: [{{from: bus/a, {cost}}}, {{from: bus/b, {cost}}}]"
    topics = f"a: {{load: {rate}/s}}, b: {{load: {rate}/s}}"
    manifest = f"services: {{worker: {{{worker}}}}}\nbrokers: {{bus: {{technology: sqs, topics: {{{topics}}}}}}}"
    assert rows(ask, manifest)["worker", "replicas"]["used"] == pytest.approx(2 * rate / 600)
    # Without a capacity, nothing shows that the topics compete.
    assert ask(manifest, "headroom", "--fail-on=error").code == (fails and bool(capacity))
    assert ("May be saturated" in ask(manifest, "headroom").out) == (fails and not capacity)
    assert len(findings(ask, manifest, "LAW133")) == fails


CONSUMER = """
services:
  worker:
    replicas: {min: 2, max: 20}
    autoscaling: {target: 70%%}
    consumes: [{from: bus/orders, %s}]
    calls: [{to: db, pool: 10}]
brokers: {bus: {technology: sqs, topics: {orders: {load: %d/s}}}}
datastores: {db: {technology: postgresql@17, connections: 100}}
"""


@pytest.mark.parametrize(("peak", "fails"), [(1000, True), (500, True), (400, False)])
def test_connections_count_the_consumers_that_the_load_starts(ask, peak, fails):
    """97 connections are enough for 9 replicas, and the tenth starts at 9 x 70% x 100/s."""
    manifest = CONSUMER % ("per_instance: 100/s", peak)
    assert rows(ask, manifest)["db", "connections"]["at"] == pytest.approx(630 / peak, rel=1e-3)
    assert ask(manifest, "headroom", "--fail-on=1.5x").code == fails
    assert ask(manifest, "headroom", "--fail-on=error").code == 1  # as `check` does, for 20 replicas


@pytest.mark.parametrize(("peak", "is_advised"), [(1000, False), (400, True)])
def test_no_fix_leaves_too_few_consumers(ask, peak, is_advised):
    report = ask(CONSUMER % ("per_instance: 100/s", peak), "check", "--select=LAW022", "--format=full").out
    assert ("`replicas.max`" in report) == is_advised


def test_a_consumer_that_is_too_slow_by_itself_has_one_finding(ask):
    found = findings(ask, mixed("per_replica: 200/s", "per_instance: 100/s", 400), "LAW133")
    assert [finding["exposure"] for finding in found] == [pytest.approx(400 / 300)]


def test_a_backlog_drains_with_what_requests_leave(ask):
    """Requests leave one replica, or 200/s. With 100/s arriving, a minute's backlog takes another minute."""
    manifest = mixed("concurrency: 10, service_time: 50ms", "processing: 50ms", 100)
    (backlog,) = json.loads(ask(manifest, "impact", "--down=web", "--format=json").out)["messages"]
    assert backlog["catch_up"] == pytest.approx(60)


WORKER = """
flows: {order: {entry: bus/a, peak: 160/s, slo: {completion: 1m}}}
services:
  worker:
    replicas: 12
    zones: [a, b, c]
    consumes: [{from: bus/a, per_instance: 50/s, lease: 10s, max_deliveries: 100, dead_letter: bus/dead}]
brokers: {bus: {technology: sqs, topics: {a: {retention: 4d}, b: {retention: 4d, load: 200/s}, dead: {}}}}
"""
SECOND_TOPIC = "bus/dead}, {from: bus/b, per_instance: %d/s, dedupe: natural}]"
SCALING = "replicas: {min: 3, max: 18}\n    autoscaling: {target: 80%%, reaction: %ds, startup: 60s}"
STORE = "bus/dead}]\n    calls: [{to: db, timeout: 1s, pool: %d, through: [pooler]}]"
POOLER = """
datastores: {db: {technology: dynamodb}}
networks: {pooler: {kind: pooler, nodes: 3, zones: [a, b, c], connections: {clients: 50}}}
"""


@pytest.mark.parametrize(
    ("manifest", "met"),
    [
        # A zone leaves 8 replicas. The first topic keeps 3.2 busy, and the second 5 or 4.
        (WORKER.replace("bus/dead}]", SECOND_TOPIC % 40), None),
        (WORKER.replace("bus/dead}]", SECOND_TOPIC % 50), True),
        # 4 replicas run, and a zone leaves 100/s for 160/s. Messages wait for 37.5% of the 180s or 150s.
        (WORKER.replace("replicas: 12", SCALING % 120), None),
        (WORKER.replace("replicas: 12", SCALING % 90), True),
        # 12 replicas open 156 or 96 connections, and the pooler accepts 150.
        (WORKER.replace("bus/dead}]", STORE % 13) + POOLER, None),
        (WORKER.replace("bus/dead}]", STORE % 8) + POOLER, True),
        # A message that fails returns when its lease ends.
        (WORKER.replace("bus/dead}]", STORE % 8).replace("10s", "2m") + POOLER, None),
    ],
)
def test_completion_is_the_worst_case(ask, manifest, met):
    result = ask(manifest, "slo", "--format=json", "--fail-on=warning")
    assert json.loads(result.out)["flows"][0]["completion"]["met"] is met
    assert result.code == (met is None)


@pytest.mark.parametrize(("pool", "fails"), [(30, True), (20, False)])
def test_a_pooler_counts_the_consumers_that_the_load_starts(ask, pool, fails):
    """1.5x the peak starts 6 replicas, and the pooler accepts 150 clients."""
    manifest = WORKER.replace("replicas: 12", SCALING % 90).replace("bus/dead}]", STORE % pool) + POOLER
    assert ask(manifest, "headroom", "--fail-on=1.5x").code == fails
