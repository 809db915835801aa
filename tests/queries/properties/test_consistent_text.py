"""A headline, index or warning agrees with the details below it, and names its reason or remedy."""

import pytest

from archlint.cli.main import main

pytestmark = pytest.mark.tier("ci")

SHOP = """\
archlint: 1
system: {name: shop}
flows:
  browse: {entry: web, peak: 300/s, slo: {latency_p99: 1s}}
  search: {entry: web, peak: 100/s}
services:
  web:
    replicas: 4
    capacity: {per_replica: 100/s}
    calls:
      - {to: cache, access: read, timeout: 50ms, required: false}
      - {to: db, access: read, share: 10%, timeout: 300ms, pool: 20}
datastores:
  db: {technology: postgresql, connections: {max: 90, reserve: 0}, latency: {p50: 8ms, p99: 60ms}}
caches:
  cache:
    technology: redis
    nodes: 2
    backed_by: db
    hit_ratio: 90%
    ttl: 5m
    memory: {size: 10GB}
    latency: {p99: 2ms}
"""
ORDERS = """\
archlint: 1
system: {name: orders}
flows: {buy: {entry: web, peak: 80/s, slo: {latency_p99: 1s, completion: 10m}}}
services:
  web: {replicas: 2, calls: [{to: db, access: write}, {to: stock}], publishes: [{to: bus/placed}]}
  stock: {replicas: 2, calls: [{to: db, access: write}]}
  picker:
    replicas: 3
    consumes: [{from: bus/placed, per_instance: 30/s}]
    calls: [{to: db, access: write}]
datastores: {db: {capacity: {writes: 300/s}, latency: {p99: 40ms}}}
brokers: {bus: {technology: sqs, topics: {placed: {}}}}
"""


@pytest.fixture
def text(tmp_path, capsys):
    """Return a function that runs a command with `--set` values, and returns its output on one line."""

    def run(manifest, command, *values):
        file = tmp_path / "archlint.yaml"
        file.write_text(manifest)
        main([*command.split(), str(file), *(f"--set={value}" for value in values)])
        return " ".join(capsys.readouterr().out.split())

    return run


def test_a_flow_that_fails_when_its_cache_expires_has_both_symptoms(ask):
    (page,) = ask(SHOP, "runbook --of db")["pages"]
    assert {"browse partly fails", "browse fails"} <= set(page["seen"])


def test_the_index_names_every_flow_and_pages_no_missing_section(text, tmp_path):
    text(SHOP, f"runbook -o {tmp_path / 'out'}")
    (row,) = (line for line in (tmp_path / "out/README.md").read_text().splitlines() if line.startswith("| [web]"))
    assert "'browse' flow fails" in row
    assert "'search' flow fails" in row
    assert "Last drills" not in (tmp_path / "out/web.md").read_text()


@pytest.mark.parametrize(("connections", "is_stuck"), [(90, True), (900, False)])
def test_a_service_that_cannot_scale_gets_a_remedy_and_another_step(text, connections, is_stuck):
    page = text(SHOP, "runbook --of web", "flows.browse.peak=500/s", f"datastores.db.connections.max={connections}")
    assert ("first shrink its connection pool" in page) == is_stuck
    assert ("rate-limit requests" in page) == is_stuck


@pytest.mark.parametrize(("working_set", "threshold"), [("9.6GB", "9.8GB"), ("5GB", "9GB")])
def test_the_working_set_is_not_unhealthy(text, working_set, threshold):
    page = text(SHOP, "runbook --of cache", f"caches.cache.memory.working_set={working_set}")
    assert f"Memory in use: unhealthy above {threshold} " in page


@pytest.mark.parametrize(("name", "has_offset"), [("picker", True), ("stock", False)])
def test_an_offset_is_explained(text, name, has_offset):
    assert ("10 minutes old" in text(ORDERS, f"runbook --of {name}")) == has_offset


@pytest.mark.parametrize(("connections", "is_saturated"), [(90, False), (80, True), (70, True)])
def test_connections_are_not_saturated_while_some_are_free(text, connections, is_saturated):
    # The peak fills all 4 replicas, which hold 80 connections.
    headline, _, _ = text(SHOP, "headroom", f"datastores.db.connections.max={connections}").partition("Resource")
    assert ("'db' connections" in headline) == is_saturated


@pytest.mark.parametrize(("rate", "is_capped"), [("30/s", True), ("300/s", False)])
def test_a_max_load_that_differs_from_the_usage_is_explained(text, rate, is_capped):
    # 'db' is 80% used, but with 'picker' capped at 90/s it lasts until (300 - 90) / 160 = 1.31x, not 1.25x.
    output = text(ORDERS, "headroom", f"services.picker.consumes[bus/placed].per_instance={rate}")
    assert ("'db' isn't proportional" in output) == is_capped


def test_slow_calls_can_be_told_apart(text):
    assert "db 40ms from web, db 40ms from stock" in text(ORDERS, "slo")
    assert "db 60ms in some requests, cache 2ms" in text(SHOP, "slo", "services.web.capacity.per_replica=500/s")


@pytest.mark.parametrize(("values", "verdict"), [((), "Likely"), (("services.web.latency.p99=200ms",), "Met")])
def test_latency_is_only_likely_without_that_of_the_entry_point(text, values, verdict):
    output = text(ORDERS, "slo", *values)
    assert f"p99 latency {verdict} " in output
    assert ("set `latency.p99`" in output) == (verdict == "Likely")


@pytest.mark.parametrize(("peak", "field"), [("peak: 80/s, ", "share"), ("", "rate")])
def test_completion_asks_for_the_field_that_gives_the_load(text, peak, field):
    # A known risk would come before the question.
    manifest = ORDERS.replace("30/s", "60/s").replace("{to: bus/placed}", "{to: bus/placed, via: outbox}")
    assert f"set `{field}` on each publisher" in text(manifest.replace("peak: 80/s, ", peak), "slo")
