"""A page uses one load, agrees with `impact`, and states only what holds for its own component."""

import json

import pytest

from archlint.cli.main import main
from archlint.knowledge.catalogue import Catalogue

pytestmark = pytest.mark.tier("ci")

HEAD = "archlint: 1\nsystem: {name: shop}\n"


@pytest.fixture
def runbook(tmp_path, monkeypatch, capsys):
    """Return a function that gives the pages of a manifest by name."""
    monkeypatch.chdir(tmp_path)

    def run(manifest):
        (tmp_path / "archlint.yaml").write_text(HEAD + manifest)
        assert main(["runbook", "--format", "json"]) == 0
        return {page["name"]: page for page in json.loads(capsys.readouterr().out)["pages"]}

    return run


def texts(page, part):
    return [line["text"] for line in page[part]]


ORDERS = """\
services:
  web: {replicas: 3, publishes: [{to: bus/orders%s}]}
  worker:
    replicas: 2
    consumes: [{from: bus/orders, group: w, per_instance: 20/s, max_lag: 5m}]
    calls: [{to: db, access: write}]
datastores:
  db: {capacity: {writes: 400/s}}
brokers:
  bus: {technology: kafka, topics: {orders: {partitions: 12}}}
flows:
  buy: {entry: web, peak: 20/s}
  browse: {entry: web, peak: 80/s}
"""


def test_writing_out_an_assumed_share_changes_no_number(runbook):
    assumed = runbook(ORDERS % "")
    declared = runbook(ORDERS % ", share: 100%")
    assert "Messages pile up in 'bus/orders' (100/s at peak)." in texts(assumed["worker"], "impact")
    for name, page in assumed.items():
        for part in ("impact", "looks", "steps", "avoid", "limits"):
            assert page[part] == declared[name][part], (name, part)


def test_a_page_that_uses_a_default_rate_says_so_once(runbook):
    counts = {name: json.dumps(page).count("per request to") for name, page in runbook(ORDERS % "").items()}
    assert counts == {"web": 0, "worker": 1, "db": 1, "bus": 1}
    assert "per request to" not in json.dumps(runbook(ORDERS % ", share: 100%"))


CACHED = """\
services:
  web: {replicas: 3, calls: [{to: hot, access: read, required: false}]}
caches:
  hot: {technology: redis@7, nodes: 3, backed_by: db, hit_ratio: 90%%, failover: %s}
datastores:
  db: {capacity: {reads: %s}}
flows:
  browse: {entry: web, peak: 900/s}
"""


def first_steps(page):
    return [step["do"] for step in page["steps"] if step["is_first"]]


@pytest.mark.parametrize("failover", ["{automatic: true, time: 30s}", "{automatic: false, time: 10m}", "none"])
def test_containment_follows_the_failover_or_restart(runbook, failover):
    *recovery, last = first_steps(runbook(CACHED % (failover, "500/s"))["hot"])
    assert last.startswith("if it is down, shed 45% of")
    assert recovery
    assert first_steps(runbook(CACHED % (failover, "5000/s"))["hot"]) == recovery


POSTGRESQL = "FATAL: sorry, too many clients already"
MYSQL = "ERROR 1040 (HY000): Too many connections"
REDIS = "ERR max number of clients reached"


@pytest.mark.parametrize(
    ("store", "own", "foreign"),
    [
        ("technology: rds-postgresql", POSTGRESQL, MYSQL),
        ("technology: aurora, mode: mysql", MYSQL, POSTGRESQL),
        ("technology: postgresql, settings: {managed_by: rds}", POSTGRESQL, MYSQL),
        ("technology: rds", "storage-full", POSTGRESQL),
        ("technology: elasticache-memcached", "ERROR Too many open connections", REDIS),
        ("technology: elasticache-valkey", REDIS, "BUSY Redis is busy running a script"),
        ("technology: elasticache, mode: replication", REDIS, "OOM command not allowed"),
    ],
)
def test_a_page_lists_only_the_errors_of_its_engine_and_mode(runbook, store, own, foreign):
    errors = runbook(f"datastores:\n  db: {{{store}}}\n")["db"]["symptoms"]
    assert own in errors
    assert foreign not in errors


def test_the_engines_of_a_managed_service_share_only_its_own_errors(runbook):
    """Without an engine, a page lists no error that the page of one of its engines lacks."""
    catalogue = Catalogue()
    services = [catalogue.technology(slug) for slug in catalogue.slugs()]
    services = [service for service in services if "datastore" in service.kinds and not service.variant_of]
    modes = {service.slug: [variant.mode for variant in service.variants if variant.runs] for service in services}
    pairs = [(slug, mode) for slug, engines in modes.items() for mode in engines]
    stores = {f"  {slug}-{mode}: {{technology: {slug}, mode: {mode}}}\n" for slug, mode in pairs}
    stores |= {f"  {slug}: {{technology: {slug}}}\n" for slug, _ in pairs}
    pages = runbook("datastores:\n" + "".join(sorted(stores)))
    assert pairs
    for slug, mode in pairs:
        assert set(pages[slug]["symptoms"]) <= set(pages[f"{slug}-{mode}"]["symptoms"]), (slug, mode)


TWO_FLOWS = """\
services:
  web: {replicas: 3%s}
flows:
  browse: {entry: web, slo: {latency_p99: 200ms}}
  export: {entry: web%s}
"""


def latency_query(page):
    return next(look for look in page["looks"] if look["shows"].startswith("p99"))


@pytest.mark.parametrize(
    ("export", "slos"),
    [(", slo: {latency_p99: 5s}", "200ms for 'browse' and 5s for 'export'"), ("", "200ms for 'browse'")],
)
def test_the_slo_of_one_flow_is_no_threshold_for_another(runbook, export, slos):
    query = latency_query(runbook(TWO_FLOWS % ("", export))["web"])
    assert (query["limit"], query["fires"]) == (None, "")
    assert query["wrong"] == f"a flow's routes exceed its own SLO ({slos})"


def test_an_slo_of_all_flows_is_a_threshold_unless_a_service_calls_too(runbook):
    manifest = TWO_FLOWS % ("", ", slo: {latency_p99: 200ms}")
    assert latency_query(runbook(manifest)["web"])["limit"] == 0.2
    with_caller = manifest.replace("services:\n", "services:\n  admin: {calls: [{to: web}]}\n")
    assert latency_query(runbook(with_caller)["web"])["limit"] is None


def test_a_flow_with_its_own_series_keeps_its_threshold(runbook, tmp_path):
    (tmp_path / "archlint.toml").write_text("[metrics.flows]\nbrowse = 'http_route=\"/browse\"'\n")
    query = latency_query(runbook(TWO_FLOWS % ("", ", slo: {latency_p99: 5s}"))["web"])
    assert query["limit"] == 0.2
    assert 'http_route="/browse"' in query["query"]


@pytest.mark.parametrize(
    ("more", "by_route"), [("", True), (", operations: {export: {share: 0.1%, latency: {p99: 5s}}}", False)]
)
def test_an_overall_p99_is_no_threshold_for_a_slow_operation(runbook, more, by_route):
    manifest = f"services:\n  web: {{latency: {{p99: 100ms}}{more}}}\nflows:\n  use: {{entry: web}}\n"
    query = latency_query(runbook(manifest)["web"])
    assert query["limit"] == 0.2
    assert ("sum by (le)" not in query["query"]) == by_route


@pytest.mark.parametrize(
    ("service", "line"),
    [
        ("replicas: {min: 2, max: 50}, capacity: {per_replica: 100/s}", "2% used at peak with the maximum of 50"),
        ("replicas: {min: 2, max: 5}, capacity: {concurrency: 8}, latency: {mean: 100ms}", "25% used at peak with the"),
        ("replicas: 50, capacity: {per_replica: 100/s}", "2% used at peak."),
    ],
)
def test_usage_says_if_it_counts_the_maximum_replicas(runbook, service, line):
    page = runbook(f"services:\n  web: {{{service}}}\nflows:\n  buy: {{entry: web, peak: 100/s}}\n")["web"]
    assert line in texts(page, "limits")[0] + "."
