"""The ceilings that a growing system meets first: a case beyond each, whose Fixes work, and a near miss."""

from __future__ import annotations

import pytest

from archlint.cli.main import main
from archlint.plugin import WARNING
from archlint.testing import lint
from tests.support.checks.fix_trials import Fixture, Sample

HEAD = "archlint: 1\nsystem: {name: shop}\n"


def called(section, technology, call="", peak="1/min"):
    """Return a manifest in which a service writes to the technology. Further fields may follow its name."""
    target = "other, through: [it]" if section == "networks" else "it"
    own = f"  it: {{technology: {technology}}}\n"
    return (
        f"{HEAD}flows: {{use: {{entry: app, peak: {peak}}}}}\n"
        f"services:\n  other: {{}}\n  app: {{calls: [{{to: {target}, access: write, {call}}}]}}\n"
        + (own if section == "services" else f"{section}:\n{own}")
    )


def store(technology, **use):
    return called("datastores", technology, **use)


def external(technology, **use):
    return called("externals", technology, **use)


def service(technology, **use):
    return called("services", technology, **use)


def gateway(settings):
    return called("networks", f"apim, kind: gateway, settings: {{{settings}}}", peak="$N/s")


def search(fields):
    return store(f"azure-search, size: $NGB, {fields}")


def devices(count, rate):
    return HEAD + (
        f"services:\n  device: {{replicas: {count}, deploy: {{strategy: recreate}},\n"
        f"    publishes: [{{to: it/data, rate: {rate}/s}}]}}\n"
        "  alarms: {consumes: [{from: it/data}]}\n  history: {consumes: [{from: it/data}]}\n"
        "brokers: {it: {technology: iot-core, topics: {data: {}}}}\n"
    )


BROWSERS = "clients: {browsers: {concurrent: $N, calls: [{to: it, protocol: websocket}]}}\n"
ABLY = "ably, settings: {plan: standard}"
WORKFLOWS = "cloudflare-workflows, settings: {plan: free}"
HEROKU = "heroku-redis, settings: {plan: private-7}"

# The limit, a manifest, a value of $N beyond the limit, and one that gets no finding.
CASES = [
    ("http_request_rate", external(ABLY, peak="$N/s"), 400, 280),
    ("http_request_rate", external(ABLY, peak="400/s", call="protocol: $N"), "http", "websocket"),
    ("throughput", gateway("sku_name: Basic_1"), 1100, 950),
    ("throughput", gateway("sku: Standard, capacity: 2"), 5100, 4900),
    ("throughput", gateway("sku: Standard"), 11000, 9000),
    ("memory", service("app-runner, memory: {limit: $NGiB}"), 16, 12),
    ("processors", service("app-runner, scheduling: {limits: {cpu: $N}}"), 8, 4),
    ("response_size", service("appsync", call="response: $NMB"), 6, 4),
    ("storage", search("shards: 2, settings: {sku: S1}"), 900, 250),
    ("storage", search("shards: 2, nodes: 6, settings: {tier: standard}"), 900, 250),
    ("storage", search("settings: {sku: standard, partition_count: 2, replica_count: 3}"), 900, 250),
    ("storage", search("settings: {sku: Standard S1, partitions: 2}"), 900, 250),
    ("storage", search("settings: {plan: s1, partitionCount: 2}"), 3000, 250),
    ("storage", search("shards: 1, settings: {sku: basic}"), 30, 11),
    ("storage", search("settings: {sku: S1}"), 2000, 900),
    ("storage", search("shards: 2"), 9000, 900),
    ("request_size", store("azure-search", call="payload: $NMB"), 20, 12),
    ("table_size", store("azure-tables, size: $NTiB"), 510, 390),
    ("request_body", service("cloudflare-workers", call="payload: $NMB"), 150, 75),
    ("request_body", service("cloudflare-workers, settings: {plan: $N}", call="payload: 150MB"), "paid", "business"),
    ("request_body", service("cloudflare-workers, settings: {plan: enterprise}", call="payload: $NGB"), 6, 3),
    ("subrequests", service(WORKFLOWS + ", calls: [{to: other, per_request: $N}]"), 60, 39),
    ("key_value_storage", store("durable-objects, mode: key-value, size: $NGB"), 60, 39),
    ("write_rate", store("firebase-rtdb", peak="$N/s"), 3000, 950),
    ("write_rate", store("firebase-rtdb, shards: $N", peak="3000/s"), 2, 4),
    ("write_rate", external("firebase-rtdb", peak="$N/s"), 3000, 950),
    ("write_throughput", store("firebase-rtdb", peak="100/s", call="payload: $NkB"), 20, 10),
    ("write_throughput", external("firebase-rtdb", peak="100/s", call="payload: $NkB"), 20, 10),
    ("sdk_write_size", store("firebase-rtdb", call="payload: $NMB"), 20, 15),
    ("write_size", store("firebase-rtdb", peak="1/h", call="payload: $NMB"), 300, 15),
    ("response_size", store("firebase-rtdb", call="response: $NMB"), 300, 200),
    ("storage", store("firebase-rtdb, size: 2GB, settings: {plan: $N}"), "spark", "blaze"),
    ("secret_size", external("google-secret-manager", call="payload: $NKiB"), 70, 50),
    ("data_size", service("google-workflows", call="payload: $NKiB"), 600, 400),
    ("memory", called("caches", HEROKU + ", memory: {working_set: $NGiB}"), 8, 5),
    ("connections", called("caches", HEROKU + ", connections: {peak: $N}"), 11000, 7500),
    ("delivery_rate", devices(1000, "$N"), 12000, 7500),
    ("connections", devices("$N", 100), 600000, 390000),
    ("write_rate", external("key-vault", peak="$N/s"), 35, 23),
    ("secret_size", external("key-vault", call="payload: $NKiB"), 30, 19),
    ("table_write_units", store("keyspaces", peak="$N/s", call="payload: 2KiB"), 21000, 15000),
    ("value_size", external("parameter-store, settings: {tier: $N}", call="payload: 6KiB"), "Standard", "Advanced"),
    ("connections", external("pusher, settings: {plan: pro}") + BROWSERS, 2500, 1500),
    ("messages_per_day", external("pusher, settings: {plan: startup}, load: {mean: $N/s}", peak="50/s"), 15, 9),
]
each_case = pytest.mark.parametrize(("limit", "manifest", "beyond", "within"), CASES, ids=[case[0] for case in CASES])


def limit_findings(report):
    assert [finding.message for finding in report.findings if finding.code in ("MAN002", "MAN003", "MAN004")] == []
    risks = [finding for finding in report.findings if finding.severity >= WARNING]
    return [finding for finding in risks if finding.source and finding.source.limit]


@each_case
def test_a_near_miss_gets_no_finding(limit, manifest, beyond, within):
    assert limit_findings(lint(manifest.replace("$N", str(within)), select=("LIM",))) == []


@pytest.mark.tier("ci")
@each_case
def test_a_passed_ceiling_gets_one_finding_whose_fixes_work(limit, manifest, beyond, within):
    fixture = Fixture(Sample(limit, manifest.replace("$N", str(beyond))))
    (finding,) = limit_findings(fixture.report)
    assert finding.source.limit.endswith(f"/{limit}")
    for alternative in finding.alternatives:
        if alternative.edits:
            assert list(fixture.faults_of(finding, alternative)) == []


@pytest.mark.parametrize(("size", "shards"), [(350, 3), (600, 6), (900, 12)])
def test_a_fix_names_a_number_of_shards_that_is_sold(size, shards):
    manifest = search("shards: 2, settings: {sku: S1}").replace("$N", str(size))
    (finding,) = limit_findings(lint(manifest, select=("LIM",)))
    assert "at most 320GB with `shards: 2`" in finding.message
    assert finding.remedy.startswith(f"Raise `shards` to {shards}.")


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("partitions", "is_full"), [("2", True), ("12", False), ("var.partitions", False)])
def test_terraform_states_the_partitions(tmp_path, monkeypatch, capsys, partitions, is_full):
    resource = f'resource "azurerm_search_service" "find" {{\n sku = "standard"\n partition_count = {partitions}\n}}\n'
    (tmp_path / "main.tf").write_text('variable "partitions" {}\n' + resource, "utf-8")
    (tmp_path / "archlint.yaml").write_text(HEAD + "from: terraform\ndatastores: {find: {size: 900GB}}\n", "utf-8")
    monkeypatch.chdir(tmp_path)
    main(["check", "--select", "LIM", "--format", "json"])
    assert ("'find' holds 900GB" in capsys.readouterr().out) == is_full
