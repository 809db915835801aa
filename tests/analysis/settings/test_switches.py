"""A safeguard that a setting turns off doesn't count, and the printed fix turns it on."""

import json

import pytest

from archlint.knowledge.catalogue import catalogue_with
from archlint.plugin import WARNING
from archlint.testing import lint
from tests.support.checks.fix_trials import Fixture, Sample
from tests.support.following_fixes import GATE, commit
from tests.support.questions import first_questions

STORE = """\
archlint: 1
system: {{name: shop}}
flows:
  buy: {{entry: web, peak: 5/s, slo: 99.9%}}
services:
  web: {{replicas: 3, zones: [a, b, c], {use}}}
{section}:
  orders: {{technology: {technology}, {fields}}}
"""
BUS = """\
archlint: 1
system: {{name: shop}}
flows:
  pay: {{entry: web, peak: 5/s, slo: 99%, retries: {{attempts: 3}}}}
services:
  web: {{replicas: 2, publishes: [{{to: bus/paid, idempotency: {{key: order_id}}}}]}}
  payer:
    replicas: 2
    consumes: [{{from: bus/paid}}]
    calls: [{{to: cards, access: write, idempotency: {{key: sequence_number}}}}]
brokers:
  bus: {{technology: {technology}, settings: {on_broker}, topics: {{paid: {{settings: {on_topic}}}}}}}
externals:
  cards: {{technology: stripe}}
"""

# Technology, the key as its users write it, a value that turns the safeguard off, and one that turns it on.
FAILOVER = [
    ("alloydb", "availability_type", "ZONAL", "REGIONAL"),
    ("amazon-mq-activemq", "deployment_mode", "SINGLE_INSTANCE", "ACTIVE_STANDBY_MULTI_AZ"),
    ("amazon-mq-rabbitmq", "DeploymentMode", "SINGLE_INSTANCE", "CLUSTER_MULTI_AZ"),
    ("azure-cache", "sku_name", "Basic", "Premium"),
    ("azure-managed-redis", "high_availability_enabled", "false", "true"),
    ("azure-mysql", "high_availability", "Disabled", "ZoneRedundant"),
    ("azure-postgresql", "highAvailability.mode", "Disabled", "ZoneRedundant"),
    ("cloud-sql", "availability_type", "ZONAL", "REGIONAL"),
    ("elasticache", "automatic_failover_enabled", "false", "true"),
    ("heroku-postgres", "plan", "standard-0", "premium-0"),
    ("memorystore", "tier", "BASIC", "STANDARD_HA"),
    ("patroni", "pause", "true", "false"),
    ("rds", "multi_az", "false", "true"),
    ("rds-postgresql", "MultiAZ", '"no"', '"yes"'),
    ("rds", "tier", "single-az", "multi-az"),
]
ZONES = [
    ("amazon-opensearch", "zone_awareness_enabled", "false", "true"),
    ("azure-mysql", "high_availability.mode", "SameZone", "ZoneRedundant"),
    ("azure-postgresql", "high_availability", "SameZone", "ZoneRedundant"),
    ("azure-sql", "zone_redundant", "false", "true"),
    ("redshift", "multi_az", "false", "true"),
]
DETECTION = [
    ("pulsar", "brokerDeduplicationEnabled", "false", "true"),
    ("service-bus", "requires_duplicate_detection", "false", "true"),
    ("service-bus", "tier", "basic", "premium"),
]
WITH_REPLICAS = {("elasticache", "automatic_failover_enabled"), ("patroni", "pause")}
"""Switches that say nothing about the number of nodes."""
REDUNDANT = "nodes: 3, zones: [a, b, c], failover: {automatic: true, scope: zone}"


def store(technology, fields, key=None, value=None):
    kind = catalogue_with().technology(technology).kinds[0]
    use = "calls: [{to: orders, access: write}]"
    if kind == "broker":
        use = "publishes: [orders/placed]"
        fields += ", topics: {placed: {consumers: elsewhere}}"
    if key:
        fields += f", settings: {{{key}: {value}}}"
    return STORE.format(use=use, section=f"{kind}s", technology=technology, fields=fields.removeprefix(", "))


def bus(technology, on_broker="{}", on_topic="{}"):
    return BUS.format(technology=technology, on_broker=on_broker, on_topic=on_topic)


def warnings(text, *codes):
    report = lint(text, select=codes)
    assert not report.faults
    return [(finding.code, finding.path) for finding in report.findings if finding.severity >= WARNING]


def asked(text):
    return [question.path for question in first_questions(lint(text))]


def faults_of_first_fix(text, code):
    trial = Fixture(Sample("archlint.yaml", text))
    (finding,) = (finding for finding in trial.report.findings if finding.code == code)
    assert finding.alternatives[0].edits
    return list(trial.faults_of(finding, finding.alternatives[0]))


def test_each_switch_in_the_catalogue_has_a_row():
    catalogue = catalogue_with()
    tested = set()
    for safeguard, rows in {"failover": FAILOVER, "zone-redundancy": ZONES, "duplicate-detection": DETECTION}.items():
        for technology, *_ in rows:
            tested.update((slug, safeguard) for slug in catalogue.running(technology).lineage)
    switches = [(slug, switch) for slug in catalogue.slugs() for switch in catalogue.technology(slug).switches]
    assert {(slug, switch.of) for slug, switch in switches} <= tested
    assert all(switch.source.url for _, switch in switches)


@pytest.mark.parametrize(("technology", "key", "off", "on"), FAILOVER)
def test_a_failover_that_is_switched_off_leaves_a_single_point(technology, key, off, on):
    ((code, path),) = warnings(store(technology, REDUNDANT, key, off), "LAW120")
    assert code == "LAW120"
    assert key in path
    assert warnings(store(technology, REDUNDANT, key, on), "LAW120") == []


@pytest.mark.parametrize(("technology", "key", "off"), [row[:3] for row in FAILOVER if row[:2] not in WITH_REPLICAS])
def test_the_switch_alone_shows_a_single_node(technology, key, off):
    assert [code for code, _ in warnings(store(technology, "", key, off), "LAW120")] == ["LAW120"]


@pytest.mark.parametrize(("technology", "key", "off", "on"), ZONES)
@pytest.mark.parametrize("fields", ["nodes: 3", "nodes: 3, zones: [a, b, c]"])
def test_zones_do_not_count_without_zone_redundancy(technology, fields, key, off, on):
    assert warnings(store(technology, fields, key, off), "LAW121") == [("LAW121", "datastores.orders.zones")]
    assert warnings(store(technology, fields, key, on), "LAW121") == []


@pytest.mark.parametrize(("technology", "key", "off", "on"), DETECTION)
@pytest.mark.parametrize("place", ["on_broker", "on_topic"])
def test_a_deduplication_id_does_not_count_without_duplicate_detection(technology, place, key, off, on):
    (finding,) = lint(bus(technology, **{place: f"{{{key}: {off}}}"}), select=("PRM070",)).findings
    assert finding.severity == WARNING
    assert f"{key}: {off}" in finding.message
    assert warnings(bus(technology, **{place: f"{{{key}: {on}}}"}), "PRM070") == []


def test_a_topic_overrides_the_switch_of_its_broker():
    text = bus("pulsar", on_broker="{brokerDeduplicationEnabled: false}", on_topic="{deduplicationEnabled: true}")
    assert warnings(text, "PRM070") == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("technology", "key", "off", "_on"), FAILOVER)
@pytest.mark.parametrize("fields", ["nodes: 1", "nodes: 3, failover: none", REDUNDANT])
def test_the_fix_turns_the_failover_on(technology, fields, key, off, _on):
    assert faults_of_first_fix(store(technology, fields, key, off), "LAW120") == []


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("technology", "key", "off", "_on"), ZONES)
@pytest.mark.parametrize("fields", ["nodes: 3", "nodes: 3, zones: [a]", "nodes: 3, zones: [a, b, c]"])
def test_the_fix_turns_zone_redundancy_on(technology, fields, key, off, _on):
    assert faults_of_first_fix(store(technology, fields, key, off), "LAW121") == []


@pytest.mark.parametrize(
    "failover", ["{automatic: false, time: 10m}", "{automatic: true, controller: web}"], ids=["manual", "controller"]
)
def test_a_failover_of_the_team_still_counts(failover):
    assert warnings(store("rds", f"nodes: 2, failover: {failover}", "multi_az", "false"), "LAW120") == []


PLAIN = [
    ("postgresql", "multi_az", "false"),
    ("postgres", "availability_type", "ZONAL"),
    ("postgresql", "high_availability", "Disabled"),
    ("mysql", "MultiAZ", "false"),
    ("mariadb", "multi_az", "false"),
    ("sql-server", "multi_az", "false"),
    ("redis", "automatic_failover_enabled", "false"),
    ("valkey", "tier", "BASIC"),
    ("rabbitmq", "deployment_mode", "SINGLE_INSTANCE"),
]


@pytest.mark.parametrize(("technology", "key", "off"), PLAIN)
def test_the_switch_of_a_managed_variant_counts_on_its_engine(technology, key, off):
    assert any(key in path for _, path in warnings(store(technology, REDUNDANT, key, off), "LAW120"))


@pytest.mark.tier("ci")
@pytest.mark.parametrize(("technology", "key", "off"), [row for row in PLAIN if row[0] not in ("redis", "rabbitmq")])
@pytest.mark.parametrize("fields", ["", "nodes: 1", "nodes: 2", REDUNDANT])
def test_the_fix_turns_the_switch_of_a_managed_variant_on(technology, fields, key, off):
    assert faults_of_first_fix(store(technology, fields, key, off), "LAW120") == []


@pytest.mark.parametrize("technology", ["redis", "mongodb", "cassandra"])
def test_multi_az_false_means_one_zone_on_any_engine(technology):
    assert warnings(store(technology, REDUNDANT, "multi_az", "false"), "LAW121")
    assert not warnings(store(technology, REDUNDANT, "multi_az", "true"), "LAW121")


@pytest.mark.parametrize(
    ("technology", "fields", "key", "value"),
    [
        ("postgresql", "nodes: 3, failover: {automatic: true, controller: web}", "multi_az", "false"),
        ("postgresql", REDUNDANT, "multi_az", "true"),
        ("postgresql", REDUNDANT, "tier", "BASIC"),
        ("mongodb", REDUNDANT, "pause", "true"),
    ],
)
def test_other_settings_turn_no_failover_off(technology, fields, key, value):
    assert warnings(store(technology, fields, key, value), "LAW120") == []


def test_aurora_has_no_multi_az_switch():
    assert warnings(store("aurora", "nodes: 2", "multi_az", "false"), "LAW120") == []


@pytest.mark.parametrize("technology", ["rds", "cloud-sql", "azure-postgresql", "azure-mysql", "elasticache"])
def test_an_unknown_failover_switch_is_asked(technology):
    assert any(path.endswith(".orders.failover") for path in asked(store(technology, "nodes: 2")))


@pytest.mark.parametrize(
    ("technology", "fields"),
    [
        ("rds", "nodes: 2, settings: {MultiAZ: true}"),
        ("rds", "nodes: 2, replication: {mode: sync}"),
        ("alloydb", "nodes: 2"),
        ("aurora", "nodes: 2"),
    ],
)
def test_a_known_failover_is_not_asked(technology, fields):
    assert "datastores.orders.failover" not in asked(store(technology, fields))


@pytest.mark.parametrize(
    ("technology", "key", "spelling"),
    [
        ("service-bus", "requiresDuplicateDetection", "requires_duplicate_detection"),
        ("pulsar", "brokerDeduplicationEnabled", "deduplicationEnabled"),
    ],
)
def test_unknown_duplicate_detection_is_asked_until_it_is_set(technology, key, spelling):
    path = f"brokers.bus.topics.paid.settings.{key}"
    assert path in asked(bus(technology))
    assert path not in asked(bus(technology, on_broker=f"{{{spelling}: true}}"))
    assert path not in asked(bus(technology).replace(", idempotency: {key: order_id}", ""))


@pytest.mark.parametrize(
    ("attribute", "codes"),
    [
        ("", ["PRM070"]),
        ("requires_duplicate_detection = false", ["PRM070"]),
        ("requires_duplicate_detection = true", []),
    ],
)
def test_terraform_decides_duplicate_detection_in_a_live_manifest(run_on_files, attribute, codes):
    terraform = f"""\
resource "azurerm_servicebus_namespace" "bus" {{
  name = "bus"
  sku  = "Standard"
}}
resource "azurerm_servicebus_queue" "paid" {{
  name         = "paid"
  namespace_id = azurerm_servicebus_namespace.bus.id
  {attribute}
}}
"""
    lines = bus("service-bus").splitlines(keepends=True)
    manifest = "".join(line for line in lines if not line.startswith(("brokers:", "  bus:"))) + "from: auto\n"
    files = {"main.tf": terraform, "archlint.yaml": manifest}
    report = json.loads(run_on_files(files, "check", "--select", "PRM070", "--format", "json"))
    assert [finding["code"] for finding in report["findings"]] == codes


@pytest.mark.parametrize(
    ("before", "after", "code", "outcome"),
    [
        ("true", "false", 1, None),
        ("false", "true", 0, "fixed"),
        ("false", None, 0, "no_longer_judged"),
        ("false", "false, iops: 3000", 0, None),
    ],
)
def test_the_gate_blocks_only_turning_the_switch_off(archlint, tmp_path, monkeypatch, before, after, code, outcome):
    monkeypatch.chdir(tmp_path)
    manifest = tmp_path / "archlint.yaml"
    manifest.write_text(store("rds", "nodes: 2", "multi_az", before))
    commit()
    manifest.write_text(store("rds", "nodes: 2", after and "multi_az", after))
    result = archlint("check", *GATE, "--block", "CORE", "--format", "json")
    assert result.code == code
    since = json.loads(result.out)["since"]
    assert [key for key in ("fixed", "no_longer_judged") if since[key]] == ([outcome] if outcome else [])
