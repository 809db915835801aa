"""Advice with a number does no harm on a healthy day, and helps in the failure."""

import html
import json
import re

import pytest

from archlint.cli.main import main

SHOP = """\
archlint: 1
system: {name: shop}
services:
  web:
    replicas: 2
    capacity: {concurrency: 40}
    calls: [{to: psp, in: [buy], access: read, timeout: 5s, retries: none}]
externals:
  psp: {provider: example}
flows:
  buy: {entry: web, peak: 50/s}
  look: {entry: web, peak: 5/s}
"""
NO_NUMBER = (
    "if most calls from 'web' to 'psp' hang, fail them immediately (feature flag or `circuit_breaker`) to free workers"
)
# 50/s x 800ms: half of 2 x 40
TIMEOUT = "lower the timeout on the call from 'web' to 'psp' from 5s to 800ms (which ties up 40 workers)"
PER_REPLICA = "concurrent requests per replica"


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def run(command, *values, text=SHOP):
        (tmp_path / "archlint.yaml").write_text(text)
        main([*command.split(), "--today", "2026-11-15", *(f"--set={value}" for value in values)])
        out = capsys.readouterr().out
        return json.loads(out) if "json" in command else out

    return run


def bulkhead(size):
    return f"limit the call from 'web' to 'psp' to {size} {PER_REPLICA} (`bulkhead`)"


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("healthy", "advice"),
    [
        ("latency.mean=110ms", TIMEOUT),  # 6.9 x 110ms = 760ms
        ("latency.mean=120ms", bulkhead(20)),
        ("latency.p99=530ms", TIMEOUT),  # 1.5 x 530ms = 795ms
        ("measured.latency_p99=530ms", TIMEOUT),
        ("sla.latency_p99=530ms", TIMEOUT),
        ("latency={p50: 200ms, mean: 250ms, p99: 790ms}", bulkhead(20)),
        ("latency.p999=800ms", TIMEOUT),
        ("latency.p50=100ms", bulkhead(20)),
        ("latency.mean=600ms", bulkhead(30)),  # 15 calls are in flight on a replica: 20 places refuse 4.6% of them
        ("latency.mean=900ms", NO_NUMBER),
    ],
)
def test_a_number_leaves_healthy_calls_alone(ask, healthy, advice):
    own_step, ask_provider = ask("impact --slow psp --format json", f"externals.psp.{healthy}")["first"]
    assert own_step == advice
    assert "status page" in ask_provider


@pytest.mark.parametrize("command", ["impact --slow psp", "impact --down psp", "report"])
def test_without_the_healthy_latency_there_is_no_number(ask, command):
    said = " ".join(html.unescape(ask(command)).lower().split())
    assert "lower the timeout on the call from 'web' to 'psp' from 5s to just above its normal latency" in said
    assert not re.search(rf"from 5s to \d|{PER_REPLICA}", said)


def test_the_page_for_reviews_has_the_same_advice(ask):
    assert TIMEOUT in html.unescape(ask("report", "externals.psp.latency.mean=110ms")).lower()


def test_a_number_that_a_check_would_report_is_not_printed(ask):
    """psp answers in 20ms, but may wait 2s for its store: a caller that gives up sooner leaves that work behind."""
    text = SHOP.replace("externals:\n  psp: {provider: example}", "  psp: {latency: {p99: 20ms}, calls: [db]}\n")
    text = text.replace("flows:", "datastores: {db: {}}\nflows:")
    command = "impact --slow psp --format json"
    assert ask(command, "services.psp.calls[db].timeout=100ms", text=text)["first"] == [TIMEOUT]
    assert ask(command, "services.psp.calls[db].timeout=2s", text=text)["first"] == [bulkhead(20)]


def test_nobody_is_told_to_refuse_all_requests(ask):
    text = """\
archlint: 1
system: {name: shop}
services: {web: {calls: [{to: hot, access: read, fallback: {use: alternate, to: db}}]}}
caches: {hot: {}}
datastores: {db: {capacity: {reads: 10/s}}}
flows: {buy: {entry: web, peak: 5000/s}}
"""
    (step,) = ask("impact --down hot --format json", text=text)["first"]
    assert step == "rate-limit requests to 'db' at 10/s, by limiting 'buy' at 'web'"


@pytest.mark.parametrize(("connections", "enough"), [(500, "5"), (60, "")])
def test_more_replicas_are_advised_only_if_the_store_takes_them(ask, connections, enough):
    text = f"""\
archlint: 1
system: {{name: shop}}
services:
  web: {{replicas: 2, capacity: {{per_replica: 100/s}}, calls: [{{to: db, pool: {{size: 20}}}}]}}
datastores:
  db: {{connections: {{max: {connections}}}}}
flows:
  buy: {{entry: web, peak: 350/s, slo: 99.9%}}
"""
    (wall,) = (wall for wall in ask("headroom --format json", text=text)["walls"] if wall["component"] == "web")
    assert (wall["enough"], "causes or worsens an error" in wall["note"]) == (enough, not enough)


ZONES = """\
archlint: 1
system: {name: shop}
topology: {regions: {eu: {zones: [a, b]}}}
services:
  web: {replicas: 4, calls: [{to: api, access: read, timeout: 1s, retries: none}]}
  api: {replicas: 4, zones: [a, b], capacity: {per_replica: 100/s}}
flows: {buy: {entry: web, peak: 300/s}}
"""


@pytest.mark.parametrize(
    ("retries", "advice"), [("none", "shed 34% of requests to 'api'"), ("2", "rate-limit requests to 'api' at 200/s")]
)
def test_no_share_is_refused_that_callers_would_send_again(ask, retries, advice):
    """With three tries and 34% refused, 300/s x (1 - 0.34^3) = 288/s get through to instances that serve 200/s."""
    found = ask("impact --zone a --format json", text=ZONES.replace("none", retries))
    assert found["first"][1:] == [f"{advice}, by limiting 'buy' at 'web'"]


PARTS = """\
archlint: 1
system: {name: shop}
networks: {edge: {own: {availability: 99.9999%}}}
services: {web: {own: {availability: 99.995%}, calls: [psp, tax]}}
externals:
  psp: {sla: {availability: 99%}, latency: {p99: 2345ms}}
  tax: {sla: {availability: 99.95%}, latency: {p99: 37.3ms}}
flows: {buy: {entry: web, through: [edge], slo: {availability: 99.9%, latency_p99: 500ms}}}
"""


@pytest.mark.parametrize(
    "values",
    [(), ("flows.buy.slo.latency_p99=1500ms",), ("networks.edge.latency.p99=80ms",)],
)
def test_what_slo_calls_enough_is_enough(ask, values):
    said = " ".join(ask("slo", *values, text=PARTS).split())
    share = re.search(r"To meet the SLO 'psp' needs (\S+%) availability \(currently 99%\)", said)[1]
    time = re.search(r"'psp' must respond within (\S+s) at p99", said)[1]
    applied = f"externals.psp.sla.availability={share}", f"externals.psp.latency.p99={time}"
    (flow,) = ask("slo --format json", *values, *applied, text=PARTS)["flows"]
    assert (flow["met"], flow["latencies"][0]["met"]) == (True, True)


def test_enough_is_no_promise_while_a_part_is_not_known(ask):
    open_edge = PARTS.replace("{own: {availability: 99.9999%}}", "{}")
    known, not_known = (" ".join(ask("slo", text=text).split()) for text in (PARTS, open_edge))
    assert re.search(r"'psp' needs \S+% availability \(currently 99%\)", known)
    assert re.search(r"'psp' needs at least \S+% availability \(currently 99%\)", not_known)


POOLED = """\
archlint: 1
system: {name: shop}
flows: {buy: {entry: web, peak: 80/s}}
networks: {proxy: {kind: pooler, technology: pgbouncer, nodes: 2, %s}}
services:
  web: {replicas: 4, calls: [{to: db, through: [proxy], timeout: 1s, pool: 20}]}
  idle: {replicas: 3, calls: [{to: db, through: [proxy], timeout: 1s, pool: 10}]}
datastores: {db: {technology: postgresql}}
"""


@pytest.mark.parametrize(
    "limit", ["pool_mode: transaction, connections: {clients: 80}", "pool_mode: session, connections: {max: 80}"]
)
def test_idle_connections_get_a_connection_limit_that_helps(ask, limit):
    command = "impact --down proxy:1 --format json"
    (step,) = ask(command, text=POOLED % limit)["first"]
    assert re.findall(r"\d+\S*", step) == ["80"]
    assert not ask(command, "services.web.calls[db].pool=12", text=POOLED % limit)["failed"]


def test_a_caller_without_load_gets_no_rate_limit(ask):
    text = POOLED % "pool_mode: transaction, connections: {max: 5}"
    pool = "services.web.calls[db].pool={size: 20, hold: 100ms}"
    (step,) = ask("impact --down proxy:1 --format json", pool, text=text)["first"]
    assert re.findall(r"\d+\S*", step) == ["50/s"]
