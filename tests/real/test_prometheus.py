"""`import prometheus` against a real server with backfilled data.

The recording is six minutes of the lab's shop. Its true figures are from the logs of its services and of the load
generator: 10,404 requests, of which 86 failed. All other values are from `metrics.py`.
"""

import gzip
import json
import subprocess
from functools import reduce
from itertools import chain
from operator import getitem
from pathlib import Path

import pytest
import yaml

from archlint.manifest.units import parse_bytes, parse_duration, parse_fraction, parse_rate, parse_throughput
from tests.real import metrics
from tests.support.prometheus import MONTH, Project, failing, near, serving

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).parents[2]
RECORDED = ("--window", "6m", "--until", "2026-12-26T02:23:30Z")
SHOP = """
services:
  web: {capacity: {concurrency: 4}, calls: [cache, orders, {to: db, pool: {size: 4}}]}
  orders: {calls: [{to: psp, retries: {attempts: 2}}, db], publishes: [queue/jobs]}
  worker: {consumes: [{from: queue/jobs, group: mail, max_lag: 10s}]}
datastores: {db: {technology: postgresql}}
caches: {cache: {technology: redis, backed_by: db}}
brokers: {queue: {technology: redis, topics: {jobs: {}}}}
externals: {psp: {}}
flows: {use: {entry: web}}
"""
NAMES = """
[metrics.components]
db.exporter = 'job="postgres"'
cache.exporter = 'job="redis"'
queue.exporter = 'job="redis"'
orders.address = 'server_port="18420"'
psp.address = 'server_port="18421"'
"""


@pytest.fixture(scope="module")
def url(program, tmp_path_factory):
    """Below a prefix, and with so few samples for a query that a day of the month must be halved."""
    folder = tmp_path_factory.mktemp("prometheus")
    made_up = chain(metrics.services(), metrics.proxies(), metrics.stores(), metrics.backlogs(), metrics.clusters())
    recording = gzip.decompress((ROOT / "fixtures/monitoring/shop.openmetrics.gz").read_bytes()).decode()
    for text in (recording, *("".join(lines) + "# EOF\n" for lines in (made_up, metrics.month()))):
        (folder / "metrics").write_text(text)
        backfill = ["tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=486h", "metrics", "data"]
        subprocess.run([program("promtool"), *backfill], cwd=folder, check=True, capture_output=True)
    with serving(program, folder, "--query.max-samples=8000") as url:
        yield url


@pytest.fixture
def project(url, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    return Project(url, capsys)


def figures(component):
    return {name: value for name, value in component.items() if name not in ("origins", "technology", "measured")}


# -- the recording


def test_the_recording_comes_out_within_three_percent(project):
    shop = project.measure(SHOP, RECORDED, NAMES)
    web = shop["services"]["web"]
    orders = shop["services"]["orders"]
    psp = shop["externals"]["psp"]
    assert parse_rate(web["load"]["peak"]) == near(60.08)  # one replica restarts: rate, then sum, then maximum
    assert parse_rate(web["load"]["mean"]) == near(10_404 / 360)
    assert parse_rate(orders["load"]["mean"]) == near(2_124 / 360)
    assert parse_rate(shop["flows"]["use"]["peak"]) == near(60.08)
    assert parse_duration(web["capacity"]["service_time"]) == near(0.1059)
    assert [failing(web), failing(orders), failing(psp)] == near([86 / 10_406, 86 / 2_124, 507 / 2_545])
    assert parse_duration(web["calls"][2]["pool"]["hold"]) == near(0.1024)
    assert parse_duration(orders["calls"][1]["pool"]["hold"]) == near(0.0517)
    assert [parse_fraction(call["share"]) for call in web["calls"][1:]] == near([2_124 / 10_404, 797 / 10_404])
    assert (web["replicas"], orders["replicas"], orders["calls"][1]["pool"]["size"]) == (2, 1, 4)
    assert shop["datastores"]["db"]["connections"] == {"max": 30, "reserve": 3, "peak": 7}
    assert parse_rate(shop["datastores"]["db"]["load"]["writes_mean"]) == near(2_038 / 360)
    assert "growth" not in shop["datastores"]["db"]
    assert "couldn't measure `growth` for 'db' because it needs at least a day of data" in project.notes
    assert "latency" not in web  # its own histogram begins after the queue
    assert project.run("check", "--select", "MAN") == 0, project.output
    assert parse_duration(shop["services"]["worker"]["consumes"][0]["peak_lag"]) == pytest.approx(29.7, rel=0.1)
    assert project.drift(RECORDED) == []


def test_tries_are_not_requests(project):
    manifest = "services: {orders: {calls: [{to: psp, retries: {attempts: 2}}]}}\nexternals: {psp: {}}"
    shop = project.measure(manifest, RECORDED, NAMES)
    assert shop["services"]["orders"]["calls"][0] == {"to": "psp", "retries": {"attempts": 2}, "share": "100%"}
    assert parse_rate(shop["externals"]["psp"]["load"]["mean"]) == near(2_124 / 360)
    shop = project.measure(manifest.replace(", retries: {attempts: 2}", ""), RECORDED, NAMES)
    assert shop["services"]["orders"]["calls"][0] == {"to": "psp", "share": "100%"}
    assert "the call from 'orders' to 'psp' averages 1.20 attempts per request, and 20% fail" in project.notes


def test_a_stream_on_the_same_server_is_no_hit(project):
    cache = project.measure("caches: {cache: {technology: redis}}", RECORDED, NAMES)["caches"]["cache"]
    assert 1 - parse_fraction(cache["hit_ratio"]) == near(797 / (7_484 + 797))


def test_a_scrape_in_each_minute_gives_a_lower_bound(project):
    web = project.service("web", RECORDED, "metrics.components.web.name = 'web-every-60s'")
    assert 45 < parse_rate(web["load"]["peak"]) < 61
    assert "a lower bound, scraped every 60s" in web["origins"]["load.peak"]


def test_the_lines_that_are_printed_match_what_was_not_matched(project):
    project.measure(SHOP, RECORDED)
    line = next(line for line in project.notes.splitlines() if "18421" in line).partition("To map it, set: ")[2]
    shop = project.measure(SHOP, RECORDED, line.replace("NAME", "psp"))
    assert shop["datastores"]["db"]["connections"]["max"] == 30  # by the only exporter of PostgreSQL
    assert failing(shop["externals"]["psp"]) == near(507 / 2_545)


def test_a_draft_without_files(project):
    assert project.run("import", "prometheus", project.url, "--name", "shop", *RECORDED) == 0
    draft = yaml.safe_load(project.output)
    assert list(draft["services"]) == ["orders", "web"]  # not the second job that scrapes web
    assert parse_rate(draft["services"]["web"]["load"]["peak"]) == near(60.08)
    assert draft["datastores"]["postgres"]["connections"]["max"] == 30


def test_figures_are_added_to_a_draft_from_files(project):
    Path("compose.yaml").write_text("services: {web: {image: shop/web, ports: ['80:80'], deploy: {replicas: 3}}}")
    assert (
        project.run("import", "compose", ".", "--with", f"prometheus={project.url}", "--format", "json", *RECORDED) == 0
    )
    draft = json.loads(project.output)["manifest"]
    assert list(draft["services"]) == ["web"]
    assert parse_rate(draft["flows"]["use-web"]["peak"]) == near(60.08)
    assert (
        "`services.web.replicas` is 3 in the manifest but was measured at 2; kept the manifest's value" in project.notes
    )
    assert "the request metrics for `orders` don't match any component" in project.notes


# -- the month


def test_the_month_has_its_spike_its_mean_and_two_replicas(project):
    month = project.service("month", MONTH)
    assert [parse_rate(month["load"][name]) for name in ("peak", "mean")] == near([400, 100])
    assert month["replicas"] == 2  # of 60 series
    assert month["origins"]["load.peak"] == "measured 400/s on 2026-11-01 over 30d"


def test_a_mean_is_that_of_the_time_that_has_data(project):
    young = project.service("young", MONTH)
    assert parse_rate(young["load"]["mean"]) == near(100)
    assert "over 30d, 50% with data" in young["origins"]["load.mean"]
    assert "the data covers only 15d of 30d" in project.notes


def test_the_rate_of_growth(project):
    assert project.measure("services: {growing: {}}", MONTH)["system"]["growth"] == "10%/month"
    before = project.manifest.read_text()
    project.refresh(("--window", "1d", "--until", str(metrics.END - 20 * metrics.DAY)))
    assert project.manifest.read_text() == before
    assert (
        "kept `services.growing.load.peak` because it is based on 30d of data, and this run has only 1d"
        in project.notes
    )


# -- names and labels


@pytest.mark.parametrize(
    ("name", "peak", "mean", "service_time"),
    [
        ("twice", 60, 60, 0.1),  # by `service_name`, in two jobs
        ("paired", 60, 60, 0.1),  # by two servers
        ("collected", 12, 12, 0.1),  # by `exported_job`, with a namespace
        ("moved", 90, 60, 0.04),  # the old names for an hour, then the new ones
        ("ledger", 25, 25, 0.008),
        ("spring", 40, 40, 0.2),
        ("traced", 20, 20, 0.03),
    ],
)
def test_each_request_counts_once(project, name, peak, mean, service_time):
    service = project.service(name)
    assert [parse_rate(service["load"][field]) for field in ("peak", "mean")] == near([peak, mean])
    assert parse_duration(service["capacity"]["service_time"]) == near(service_time)


@pytest.mark.parametrize(
    ("name", "peak", "mean", "bucket"),
    [
        ("cart", "40/s", "120ms", "100..250ms"),  # Istio; failed requests take longer, and do not count
        ("stock", "20/s", "120ms", "100..250ms"),
        ("emoji", "15/s", "70ms", "50..100ms"),
        ("blog", "33/s", "300ms", "250..500ms"),
        ("legacy", "7/s", "60ms", "50..100ms"),
    ],
)
def test_a_proxy_gives_latency_and_no_service_time(project, name, peak, mean, bucket):
    service = project.service(name)
    assert service["load"]["peak"] == peak
    assert service["latency"] == {"mean": mean, "p50": bucket, "p90": bucket, "p99": bucket}
    assert "capacity" not in service


@pytest.mark.parametrize("name", ["staged", "pushed", "federated"])
def test_environments_are_not_added_up(project, name):
    assert project.service(name, code=2) == {}
    line = project.notes.partition("). To pick one, set: ")[2].splitlines()[0]
    assert project.service(name, configuration=line)["load"]["peak"] == "80/s"


def test_no_data_is_not_zero(project):
    services = project.measure("services: {idle: {}, absent: {}, ledger: {}}")["services"]
    assert services["idle"] == services["absent"] == {}
    assert services["ledger"]["measured"] == {"availability": "99.99833..100%"}  # no failure in 180,000 requests


def test_the_lines_for_a_histogram_of_your_own_have_its_label_of_failures(project):
    assert figures(project.service("custom")) == {"replicas": 1}
    offered = project.notes.partition("If they count its requests, set: ")[2].splitlines()[0]
    assert project.service("custom", configuration=offered)["measured"] == {"availability": "90%"}
    line = "metrics.components.custom.histogram = 'shop_request_latency_ms'"
    custom = project.service("custom", configuration=line)
    assert (custom["capacity"], "measured" in custom) == ({"service_time": "25ms"}, False)
    assert "the request metrics for 'custom' have no `http_response_status_code`" in project.notes
    offered = project.notes.partition("To count failures, set: ")[2].splitlines()[0]
    custom = project.service("custom", configuration=f"{line}\n{offered}")
    assert custom["measured"] == {"availability": "90%"}


def test_the_requests_of_a_consumer_are_not_its_load(project):
    services = project.measure(
        "services: {ledger: {consumes: [queue/jobs]}, api: {consumes: [queue/jobs]}, front: {calls: [api]}}\n"
        "brokers: {queue: {topics: {jobs: {}}}}"
    )["services"]
    assert services["ledger"] == {"consumes": ["queue/jobs"]}
    assert ("load" in services["api"], services["api"]["capacity"]) == (False, {"service_time": "40ms"})


def test_labels_are_text(project):
    project.measure("services: {ledger: {}, odd: {}}", configuration="metrics.labels = 'job=~\"it.*|ledger\"'")
    note = next(line for line in project.notes.splitlines() if "vector(9)" in line)
    line = note.partition("To map them, set: ")[2]
    assert project.service("odd", configuration=line.replace("NAME", "odd"))["load"]["peak"] == "5/s"


def test_calls_are_found_and_hosts_are_told_apart(project):
    project.manifest.write_text("archlint: 1\nsystem: {name: shop}\nservices: {front: {}, api: {}}")
    assert project.drift() == ["services.front"]
    assert "'front' calls `api.stripe.com`, which doesn't match any component" in project.notes
    shop = project.measure("services: {front: {}, api: {}}\nexternals: {stripe: {}}")
    assert shop["services"]["front"]["calls"] == [{"to": "api", "per_request": 3}, {"to": "stripe", "share": "20%"}]
    api = shop["services"]["api"]
    assert (api["capacity"]["service_time"], api["latency"]["mean"]) == ("40ms", "70ms")
    assert shop["externals"]["stripe"]["load"] == {"peak": "40/s", "mean": "40/s"}  # from both callers


def test_no_percentile_is_known_above_the_last_bucket(project):
    stripe = project.measure("services: {front: {}}\nexternals: {stripe: {}}")["externals"]["stripe"]
    assert stripe["latency"] == {"mean": "3s"}


def test_calls_without_a_host_are_not_guessed(project):
    assert "calls" not in project.measure("services: {ledger: {}, api: {}}")["services"]["ledger"]
    assert "some calls from 'ledger' weren't measured because no label identifies their target" in project.notes


@pytest.mark.parametrize(
    ("caller", "call"),
    [
        ("cart", {"to": "stock", "share": "50%"}),
        ("emoji", {"to": "votes", "per_request": 3}),
        ("traced", {"to": "catalog", "share": "25%"}),
    ],
)
def test_calls_of_meshes_and_service_graphs(project, caller, call):
    assert project.measure(f"services: {{{caller}: {{}}, {call['to']}: {{}}}}")["services"][caller]["calls"] == [call]


def test_flows_by_their_routes(project):
    manifest = "services: {spring: {calls: [{to: blog, in: [pay]}]}, blog: {}}\n"
    manifest += "flows: {look: {entry: spring}, pay: {entry: spring}}"
    shop = project.measure(manifest, configuration="metrics.flows.pay = 'uri=\"/pay\"'")
    flows = shop["flows"]
    assert shop["services"]["spring"]["calls"][0]["share"] == "50%"
    assert "load" not in shop["services"]["blog"]  # its ingress does not see the calls of spring
    assert (flows["pay"]["peak"], flows["look"]) == ("2/s", {"entry": "spring"})
    assert "metrics.flows.look = " in project.notes


# -- exporters


def test_replicas_of_kubernetes(project):
    services = project.measure("services: {cart: {}, stock: {}}")["services"]
    assert (services["cart"]["replicas"], services["stock"]["replicas"]) == ({"min": 2, "max": 9}, 6)


def test_pools_by_their_names(project):
    manifest = "services: {spring: {calls: [orders, reports]}}\ndatastores: {orders: {}, reports: {}}"
    calls = project.measure(manifest)["services"]["spring"]["calls"]
    assert calls == [{"to": "orders", "pool": {"size": 10, "hold": "15ms"}, "per_request": 2}, "reports"]
    assert "`pool: {name: HikariPool-2}`" in project.notes


@pytest.mark.parametrize("release", ["newer", "older", "oldest"])
def test_the_wait_at_a_pooler_is_no_hold_time(project, release):
    shop = project.measure(
        f"services: {{patient: {{calls: [{{to: db, through: [{release}]}}]}}}}\ndatastores: {{db: {{}}}}\n"
        f"networks: {{{release}: {{kind: pooler, technology: pgbouncer}}}}"
    )
    assert shop["services"]["patient"]["calls"][0]["pool"] == {"hold": "150ms"}  # 350ms, less a wait of 200ms
    assert shop["networks"][release]["connections"] == {"max": 4}


def test_stores(project):
    manifest = "datastores: {maria: {technology: mysql, nodes: 2}, bulk: {technology: postgresql, nodes: 2}}"
    stores = project.measure(manifest)["datastores"]
    assert figures(stores["maria"]) == {
        "nodes": 2,
        "connections": {"max": 151, "peak": 140},
        "load": {"writes": "100/s", "writes_mean": "100/s"},
        "replication": {"lag_p99": "2s"},
    }
    assert (
        "`size` and `growth` for 'maria' because `mysql_info_schema_table_size` has no matching series" in project.notes
    )
    assert project.run("check", "--select", "LAW022", "--format", "json") == 0
    assert "'maria' uses 140 of 151 connections" in project.output
    bulk = stores["bulk"]
    assert bulk["load"]["writes"] == "50/s"  # 100 rows in each commit
    assert (parse_bytes(bulk["size"]), "growth" in bulk) == (near(5e10), False)
    assert "replication" not in bulk  # the primary reports a lag of 0


def test_the_growth_of_a_store_over_days(project):
    store = project.measure("datastores: {archive: {technology: postgresql}}", MONTH)["datastores"]["archive"]
    assert parse_throughput(store["growth"]) == near(2e4)


def test_hit_ratios(project):
    caches = project.measure("caches: {pages: {technology: redis}, mixed: {technology: valkey}}")["caches"]
    assert (caches["pages"]["hit_ratio"], "hit_ratio" in caches["mixed"]) == ("75%", False)
    assert "couldn't measure `hit_ratio` for 'mixed' because the server also holds streams or queues" in project.notes


def test_brokers(project):
    shop = project.measure(
        "services: {billing: {consumes: [{from: log/orders.v1, max_lag: 20s}, queue/mails]}}\n"
        "brokers: {log: {technology: kafka, topics: {orders.v1: {}}}, "
        "queue: {technology: rabbitmq, topics: {mails: {}}}}"
    )
    topic = {"partitions": 2, "replication_factor": 3, "load": {"peak": "200/s", "mean": "200/s"}}
    assert shop["brokers"]["log"]["topics"]["orders.v1"] == topic
    assert shop["brokers"]["queue"]["topics"]["mails"]["load"]["peak"] == "9/s"
    assert [consume["instances"] for consume in shop["services"]["billing"]["consumes"]] == [2, 3]
    assert shop["services"]["billing"]["consumes"][0]["peak_lag"] == "1m"  # 6,000 messages of a partition with 100/s
    assert project.run("check", "--select", "LAW133", "--format", "json") == 0
    assert "'billing' lagged 1m, over its 20s limit" in project.output
    assert project.drift() == []
    project.edit("peak_lag: 1m", "peak_lag: 5m")
    assert project.drift() == ["services.billing.consumes[log/orders.v1].peak_lag"]


def test_lag_is_the_longest_wait_of_a_message(project):
    broker = "brokers: {log: {technology: kafka, topics: {jobs: {}}}}"
    shop = project.measure(f"services: {{worker: {{consumes: [{{from: log/jobs, group: stuck}}]}}}}\n{broker}")
    assert parse_duration(shop["services"]["worker"]["consumes"][0]["peak_lag"]) == near(1200)


def test_one_message_that_waits_is_neither_a_lag_nor_none(project):
    broker = "brokers: {log: {technology: kafka, topics: {jobs: {}, orders.v1: {}}}}"
    shop = project.measure(f"services: {{worker: {{consumes: [{{from: log/jobs, group: quiet}}]}}}}\n{broker}")
    assert "peak_lag" not in shop["services"]["worker"]["consumes"][0]
    assert "couldn't measure `peak_lag` for 'worker' on 'log/jobs'" in project.notes


def test_a_backlog_between_two_coarse_steps_of_a_month(project):
    broker = "brokers: {queue: {technology: rabbitmq, topics: {brief: {}}}}"
    shop = project.measure(f"services: {{worker: {{consumes: [queue/brief]}}}}\n{broker}", MONTH)
    assert parse_duration(shop["services"]["worker"]["consumes"][0]["peak_lag"]) == pytest.approx(60, rel=0.1)


def test_a_service_whose_series_ended_weeks_ago_is_found(project):
    assert project.service("retired", MONTH)["load"]["peak"] == "7/s"


def test_a_lag_of_hours_in_a_month_is_compared_with_the_retention(project):
    broker = "brokers: {log: {technology: kafka, topics: {audit: {retention: 8h}}}}"
    shop = project.measure(f"services: {{archive: {{consumes: [log/audit]}}}}\n{broker}", MONTH)
    assert parse_duration(shop["services"]["archive"]["consumes"][0]["peak_lag"]) == near(6 * metrics.HOUR)
    project.run("check", "--select", "PRM032", "--format", "json")
    assert "; messages expire in 8h" in project.output


def test_a_group_and_a_replica_that_the_manifest_does_not_have_are_named(project):
    project.measure(
        "services: {worker: {consumes: [log/jobs]}}\nbrokers: {log: {technology: kafka, topics: {jobs: {}}}}\n"
        "datastores: {maria: {technology: mysql}}"
    )
    assert (
        "'log/jobs' has no consumer group 'worker'. Set `group` on the 'worker' consumer (found: quiet, stuck)"
        in project.notes
    )
    assert "a replica of 'maria' lags by 2s" in project.notes


def test_virtual_hosts_are_not_added_up(project):
    manifest = "brokers: {queue: {technology: rabbitmq, topics: {audit: {}}}}"
    project.measure(manifest, code=2)
    line = project.notes.partition("has several values (prod, test). To pick one, set: ")[2].splitlines()[0]
    assert (
        project.measure(manifest, configuration=line)["brokers"]["queue"]["topics"]["audit"]["load"]["peak"] == "40/s"
    )
    assert "waiting messages for 'queue/audit' peaked at 80" in project.notes


def test_a_short_peak_of_connections_and_the_lag_of_a_recent_mysql(project):
    store = project.measure("datastores: {recent: {technology: mysql, nodes: 2}}")["datastores"]["recent"]
    assert (store["connections"], store["replication"]) == ({"peak": 140}, {"lag_p99": "4s"})


@pytest.mark.parametrize(
    ("name", "field", "value"),
    [
        ("quotes", "measured.availability", "96%"),  # gRPC fails with HTTP 200; NOT_FOUND is no failure
        ("ambient", "load.peak", "18/s"),
        ("books", "load.peak", "4/s"),  # without probes and scrapes
        ("books", "replicas", 5),  # two instances of kube-state-metrics
        ("clinic", "capacity.service_time", "200ms"),
        ("wiki", "load.peak", "40/s"),
        ("wiki", "measured.availability", "95%"),
        ("wiki", "replicas", 3),
    ],
)
def test_series_as_clusters_have_them(project, name, field, value):
    assert reduce(getitem, field.split("."), project.service(name)) == value


# -- drift and refresh


@pytest.mark.parametrize(
    ("fields", "drifts"),
    [
        ("load: {peak: 21/s}, latency: {p99: 110ms}, measured: {availability: 99.05%}, replicas: 6", []),
        ("load: {peak: 10..19/s}, latency: {p99: 240ms}, replicas: {min: 2, max: 8}", []),
        ("load: {peak: 30/s}", ["load.peak"]),
        ("latency: {p99: 90ms}", ["latency.p99"]),
        ("measured: {availability: 99.5%}", ["measured.availability"]),
        ("replicas: 5", ["replicas"]),
    ],
)
def test_drift_is_what_the_measurement_tells_apart(project, fields, drifts):
    project.manifest.write_text(f"archlint: 1\nsystem: {{name: shop}}\nservices: {{stock: {{{fields}}}}}")
    assert project.drift() == [f"services.stock.{field}" for field in drifts]


def test_only_measured_figures_are_refreshed(project):
    first_hour = ("--window", "59m", "--until", str(metrics.END - metrics.HOUR))
    project.measure("services:\n  moved:\n    replicas: 3  # typed\n", first_hour)
    before = project.manifest.read_text()
    project.refresh(first_hour)
    assert project.manifest.read_text() == before
    project.edit("peak: 90/s", "peak: 200/s")
    moved = project.refresh(("--window", "59m", "--until", str(metrics.END)))["services"]["moved"]
    assert figures(moved) == {
        "replicas": 3,
        "load": {"peak": "200/s", "mean": "30/s"},
        "capacity": {"service_time": "20ms"},
    }
    assert moved["origins"]["load.mean"].startswith("measured 30/s on 2026-11-01 over 59m")
    assert (
        "`services.moved.load.peak` is 200/s in the manifest but was measured at 30/s; kept the manifest's value"
        in project.notes
    )


def test_defaults_settings_and_aliases_are_typed_too(project):
    shop = project.measure(
        "defaults: {service: {capacity: {service_time: 1s}}}\nservices: {ledger: &plain {}, spring: *plain, api: {}}\n"
        "datastores: {maria: {technology: mysql, settings: {max_connections: 100}}}"
    )
    assert shop["services"]["ledger"] == {}
    assert "capacity" not in shop["services"]["api"]
    assert "max" not in shop["datastores"]["maria"]["connections"]
    assert "skipped paths that archlint.yaml shares through a YAML alias: services.ledger.load.peak" in project.notes
    assert "`datastores.maria.connections.max` is 100 in the manifest but was measured at 151" in project.notes


def test_a_wrong_prefix_and_an_empty_window_are_named(project):
    assert project.run("import", "prometheus", project.url.removesuffix("/prefix")) == 2
    assert "the URL may need a path prefix" in project.notes
    assert project.run("import", "prometheus", project.url, "--until", "2020-01-01") == 2
    assert "has no data in the 30d window" in project.notes


def test_a_live_manifest_gets_only_what_its_files_lack(project):
    web = "{image: shop/web, ports: ['80:80'], deploy: {replicas: 3}, environment: {API_URL: 'http://orders:80'}}"
    Path("compose.yaml").write_text(f"services: {{web: {web}, orders: {{image: shop/orders, expose: [80]}}}}")
    shop = project.measure("from: auto\n", RECORDED, "metrics.components.orders.address = 'server_port=\"18420\"'")
    assert parse_rate(shop["flows"]["use-web"]["peak"]) == near(60.08)
    assert "replicas" not in shop["services"]["web"]
    assert [parse_fraction(call["share"]) for call in shop["services"]["web"]["calls"]] == near([2_124 / 10_404])
    assert project.refresh(RECORDED) == shop
    assert project.run("check", "--select", "MAN", "--fail-on", "warning") == 0, project.output
    assert "services.web.replicas" in project.drift(RECORDED)
