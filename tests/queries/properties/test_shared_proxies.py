"""What poolers, stores and balancers do to flows that share only them. The lab holds some of it to running servers."""

import json

import pytest

from archlint.cli.main import main

ZONES = "topology: {regions: {eu: {zones: [a, b]}}}\n"
FOUR = "replicas: 4, capacity: {per_replica: 100/s}"
YEAR = 365.25 * 86400


@pytest.fixture
def ask(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def run(command, text):
        (tmp_path / "archlint.yaml").write_text("archlint: 1\nsystem: {name: shop}\n" + text)
        main([*command.split(), "--format", "json", "--today", "2026-11-15"])
        return json.loads(capsys.readouterr().out)

    return run


def pooled(pooler, report="timeout: 5s, pool: {size: 20, hold: 20ms}"):
    """If the warehouse hangs, reports hold their 40 connections; buy needs 2."""
    size = "replicas: 2, capacity: {concurrency: 50, service_time: 30ms}"
    return f"""
services:
  reports: {{{size}, calls: [{{to: warehouse, through: [p], {report}}}]}}
  web: {{{size}, calls: [{{to: db, through: [p], timeout: 2s, pool: {{size: 10, hold: 20ms}}}}]}}
datastores: {{db: {{}}, warehouse: {{}}}}
networks: {{p: {{{pooler}}}}}
flows: {{report: {{entry: reports, peak: 10/s}}, buy: {{entry: web, peak: 100/s}}}}
"""


def behind(edge, web=FOUR, more="", *, as_service=False, peak="40/s"):
    """The flow `quote` is rare."""
    if as_service:
        start = f"services:\n  edge: {{replicas: 2, {edge}, calls: [{{to: web}}]}}\n"
        way = "entry: edge"
    else:
        start = f"networks: {{edge: {{{edge}}}}}\nservices:\n"
        way = "entry: web, through: [edge]"
    flows = f"buy: {{{way}, peak: {peak}, slo: 99.9%}}, quote: {{{way}, peak: 2/s}}"
    return f"{start}  web: {{{web}}}\nflows: {{{flows}}}\nexternals: {{x: {{}}}}\n{more}"


def gateway(edge, more=""):
    return f"""
networks: {{edge: {{{edge}}}}}
services: {{a: {{replicas: 2}}, b: {{replicas: 2}}}}
flows: {{pay: {{entry: a, through: [edge], peak: 50/s}}, buy: {{entry: b, through: [edge], peak: 50/s}}}}
{more}"""


def one_service(calls, db=""):
    return f"""
services: {{web: {{replicas: 2, capacity: {{concurrency: 100, service_time: 50ms}}, calls: [{calls}]}}}}
datastores: {{db: {{{db}}}}}
externals: {{x: {{}}}}
flows: {{pay: {{entry: web, peak: 10/s}}, buy: {{entry: web, peak: 10/s}}}}
"""


SLOW, EACH = "--slow warehouse", "technology: pgbouncer, settings: {pool_mode: transaction, default_pool_size: 10%s}"
KEPT = "{to: db, timeout: 1s, pool: {%s, hold: 10ms, per_thread: %s}}, {to: x, in: [pay], timeout: 4s}"
RETRYING = "clients: {app: {calls: [{to: a, through: [edge], rate: 100/s, timeout: 1s, retries: {attempts: %d}}]}}"
SMALL = "replicas: 3, capacity: {concurrency: 4, service_time: 200ms}, health_check: none"
REPEATED = """
networks: {edge: {retries: {attempts: %d, on: [5xx]}}}
services: {web: {replicas: 4, calls: [{to: db, access: read}, {to: x, in: [pay], timeout: 1s}]}}
datastores: {db: {capacity: {reads: 400/s}}}
externals: {x: {}}
flows: {pay: {entry: web, through: [edge], peak: 100/s}, buy: {entry: web, through: [edge], peak: 100/s}}
"""

BUY = {
    "a pooler of 41": (SLOW, pooled("kind: pooler, connections: {max: 41}"), "down"),
    "a pooler of 42": (SLOW, pooled("kind: pooler, connections: {max: 42}"), "untouched"),
    "two nodes": (SLOW, pooled("technology: proxysql, nodes: 2, connections: {max: 25}"), "untouched"),
    "one is a standby": (
        SLOW,
        pooled("technology: proxysql, nodes: 2, failover: {automatic: true}, connections: {max: 25}"),
        "down",
    ),
    "no size": (SLOW, pooled("technology: rds-proxy"), "not known"),
    "a pool for each database": (SLOW, pooled(EACH % ", max_client_conn: 500"), "untouched"),
    "and no limit of clients": (SLOW, pooled(EACH % ""), "not known"),
    "a short wait at the pooler": (
        SLOW,
        pooled(EACH % ", max_user_connections: 20, query_wait_timeout: 0.1"),
        "partly down",
    ),
    "no timeout": (SLOW, pooled("kind: pooler, connections: {max: 25}", "pool: {size: 20}"), "at risk"),
    "a store that may hang": ("--down warehouse", pooled("kind: pooler, connections: {max: 25}"), "at risk"),
    "sessions lose a node": (
        "--down p:1",
        pooled("kind: pooler, nodes: 2, pool_mode: session, connections: {max: 35}"),
        "down",
    ),
    "transactions lose a node": (
        "--down p:1",
        pooled("kind: pooler, nodes: 2, pool_mode: transaction, connections: {max: 35}"),
        "untouched",
    ),
    "threads keep their connections": ("--slow x", one_service(KEPT % ("size: 5", "true")), "down"),
    "threads give them back": ("--slow x", one_service(KEPT % ("size: 5", "false")), "untouched"),
    "they fill the store": (
        "--slow x",
        one_service(KEPT % ("size: 100, opens: on-demand", "true"), "connections: {max: 20}"),
        "partly down",
    ),
    "no pool": ("--slow db", one_service("{to: db, in: [pay], timeout: 30s, pool: none}"), "down"),
    "a call in the background": (
        "--slow x",
        one_service(
            "{to: x, async: true, rate: 20/s, timeout: 5s, pool: {name: all, size: 5}}, "
            "{to: db, timeout: 1s, pool: {name: all, size: 5, hold: 10ms}}"
        ),
        "down",
    ),
    "a gateway holds 400": ("--slow a", gateway("timeout: 10s, capacity: {concurrency: 400}"), "down"),
    "two nodes hold 600": ("--slow a", gateway("timeout: 10s, nodes: 2, connections: {max: 300}"), "untouched"),
    "it states no limit": ("--slow a", gateway("technology: haproxy, nodes: 2"), "not known"),
    "retries fill a gateway": ("--down a", gateway("capacity: {rate: 300/s}", RETRYING % 4), "partly down"),
    "one try does not": ("--down a", gateway("capacity: {rate: 300/s}", RETRYING % 1), "untouched"),
    "a balancer repeats what fails": ("--down x", REPEATED % 4, "down"),
    "it repeats it once": ("--down x", REPEATED % 2, "not known"),
    "a standby takes all the load": (
        "--down edge:1",
        behind("nodes: 2, failover: {automatic: true, time: 5s}, capacity: {rate: 60/s}"),
        "interrupted",
    ),
    "a lost zone": ("--zone a", behind("technology: alb", FOUR + ", zones: [a, b]", ZONES), "interrupted"),
    "a probe of the port misses a hang": ("--slow web:1", behind("technology: nlb"), "partly down"),
    "an unknown balancer, no probe": ("--down web:1", behind("kind: balancer, health_check: none"), "not known"),
    "least connections move the load": (
        "--slow web:1",
        behind("nodes: 1, balancing: least-connections", SMALL, peak="48/s"),
        "down",
    ),
    "a default timeout comes before the fallback": (
        "--slow x",
        behind("technology: cloud-load-balancing", "calls: [{to: x, timeout: 45s, fallback: {use: default}}]"),
        "down",
    ),
}


@pytest.mark.tier("ci")
@pytest.mark.parametrize("case", BUY)
def test_the_state_of_a_flow(ask, case):
    command, text, state = BUY[case]
    assert {one["flow"]: one["state"] for one in ask(f"impact {command}", text)["flows"]}["buy"] == state


def test_the_pooler_is_named_with_its_figures(ask):
    first = ask(f"impact {SLOW}", pooled("kind: pooler, connections: {max: 25}"))["failed"][0]
    assert (first["component"], first["cause"], first["demand"], first["capacity"]) == ("p", "pool", 42, 25)


@pytest.mark.parametrize(
    ("edge", "seconds"),
    [
        ("technology: alb", 30 * 2 + 5),
        ("technology: alb, health_check: {interval: 10s}", 10 * 2 + 5),
        ("technology: nlb, settings: {UnhealthyThresholdCount: 3}", 30 * 3 + 10),
        ("technology: application-gateway", 30 * 3 + 30),
        ("technology: cloud-load-balancing, retries: none", 5 * 2 + 5),
        ("technology: azure-load-balancer, settings: {number_of_probes: 2}", 15 * 2),
    ],
)
def test_the_time_until_a_dead_instance_is_out(ask, edge, seconds):
    assert [stage["after"] for stage in ask("impact --down web:1", behind(edge))["timeline"]] == [0, seconds]


RETRIED = "replicas: 3, calls: [{to: x, access: read, timeout: 1s, retries: {attempts: 2}}]"
WRITES = "replicas: 3, calls: [{to: x, access: write, idempotency: none}]"
RARE = "replicas: 3, capacity: {concurrency: 200, service_time: 50ms}, calls: [{to: x, in: [quote], timeout: 5s}]"


@pytest.mark.parametrize("as_service", [False, True])
@pytest.mark.parametrize(
    ("edge", "web", "code", "evidence"),
    [
        ("technology: envoy, settings: {retry_on: 5xx, num_retries: 3}", RETRIED, "PRM083", 4 * 2),
        ("technology: envoy, settings: {retry_on: connect-failure, num_retries: 3}", RETRIED, "PRM083", None),
        ("technology: nginx, settings: {proxy_read_timeout: 2s}", "replicas: 6", "PRM083", 6),
        ("technology: nginx", "replicas: 6", "PRM083", None),
        ("technology: envoy, settings: {retry_on: 5xx, num_retries: 9}", WRITES, "LAW160", 10),
        ("technology: haproxy, settings: {retry-on: response-timeout}", WRITES, "LAW160", 4),
        ("technology: haproxy", WRITES, "LAW160", None),
        ("technology: nginx, settings: {proxy_read_timeout: 2s}", RARE, "LAW161", 2),
        ("technology: nginx, settings: {proxy_read_timeout: 2s, max_fails: 0}", RARE, "LAW161", None),
    ],
)
def test_a_proxy_gets_the_same_findings_in_either_section(ask, edge, web, code, evidence, as_service):
    found = ask(f"check --select {code}", behind(edge, web, as_service=as_service))["findings"]
    assert [finding["evidence"][0]["value"] for finding in found] == ([] if evidence is None else [evidence])


@pytest.mark.parametrize("as_service", [False, True])
@pytest.mark.parametrize(
    ("edge", "loss", "web", "state"),
    [
        ("technology: nginx", "--down web:1", FOUR, "untouched"),
        ("technology: haproxy", "--down web:1", FOUR + ", health_check: none", "partly down"),
        ("technology: haproxy, settings: {option redispatch: true}", "--down web:1", FOUR, "untouched"),
        ("technology: traefik", "--down web:1", FOUR, "at risk"),
        ("technology: traefik, settings: {retry.attempts: 3}", "--down web:1", FOUR, "untouched"),
        ("technology: caddy, settings: {lb_retries: 1}", "--down web:1", FOUR, "untouched"),
        ("technology: nginx, settings: {proxy_read_timeout: 2s}", "--slow x", RARE, "partly down"),
    ],
)
def test_a_proxy_has_the_same_impact_in_either_section(ask, edge, loss, web, state, as_service):
    flows = ask(f"impact {loss}", behind(edge, web, as_service=as_service))["flows"]
    assert {one["flow"]: one["state"] for one in flows}["buy"] == state


def test_retries_without_a_limit_count_although_the_instances_are_not_stated(ask):
    text = behind("retries: {attempts: unlimited, on: [5xx]}", "calls: [{to: x}]")
    assert [finding["severity"] for finding in ask("check --select PRM083", text)["findings"]] == ["warning"]


@pytest.mark.parametrize(
    "edge",
    [
        "nodes: 2, failover: {automatic: true, time: %ds}",
        "technology: haproxy, nodes: 2, health_check: {interval: %ds, failures: 1}",
    ],
)
def test_each_second_until_requests_go_elsewhere_costs_availability(ask, edge):
    """As much as it does for the leader of a store: a dead instance of four fails a quarter, four times as often."""

    def cost(text):
        fast, slow = (ask("slo", text.replace("%d", time))["flows"][0]["expected"][0] for time in ("10", "60"))
        return (fast - slow) * YEAR

    store = "datastores: {db: {nodes: 2, replication: {mode: sync}, failover: {automatic: true, time: %ds}}}"
    of_leader = cost(behind("nodes: 2", "replicas: 4, calls: [{to: db, access: write}]", store))
    assert of_leader > 50
    assert cost(behind(edge)) == pytest.approx(of_leader, rel=0.01)
