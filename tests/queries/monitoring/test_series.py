"""The selectors of the alerts against series of real programs. In tests/real/, a server evaluates the queries."""

import re
from itertools import pairwise

import pytest
import yaml

from archlint.cli.main import main
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.metrics.figures import field_metric_rules
from archlint.knowledge.metrics.mapping import built_in_mapping
from archlint.manifest.loading import load
from archlint.prometheus.exporters import database_of, longest_wait
from archlint.prometheus.history import Backlog
from archlint.prometheus.routes import route_matcher
from archlint.queries.monitoring.promql import first_selector, increase_over, rate_over
from archlint.queries.monitoring.series import Series
from archlint.system.workspace import link
from tests.support.recording import IN_ONE_JOB, NOT_RUN, STATIC, WITH_A_POOLER, WITH_PROXIES, as_exported

SECONDS = 150
MATCHERS = re.compile(r'(\w+)(=~|!~|!=|=)"([^"]*)"')


def of_each(first, second):
    return [(WITH_PROXIES, name) for name in first.split()] + [(WITH_A_POOLER, name) for name in second.split()]


def series_of(recording, name):
    workspace = link([load(f"archlint: 1\nsystem: {{name: shop}}\n{recording.manifest}".encode(), "a")], Catalogue())
    return Series(workspace.systems["shop"].components[name], built_in_mapping())


def selected(recording, selector):
    """The values of each series that matches, by their times."""
    metric, _, rest = selector.partition("{")
    matchers = MATCHERS.findall(rest)

    def holds(value, operator, text):
        return bool(re.fullmatch(text if "~" in operator else re.escape(text), value)) != ("!" in operator)

    return [
        {first + at * recording.interval: value for at, value in enumerate(values)}
        for labels, first, values in recording.series
        if labels["__name__"] == metric and all(holds(labels.get(label, ""), *rest) for label, *rest in matchers)
    ]


def rate(recording, selector):
    ends = [(points, max(at for at in points if at <= recording.end)) for points in selected(recording, selector)]
    return sum(points[end] - points.get(end - SECONDS, 0) for points, end in ends) / SECONDS


@pytest.mark.parametrize(("recording", "name"), of_each("front stock price", "cart orders tax"))
def test_the_first_selectors_with_data_count_requests_failures_and_time(recording, name):
    def true(field):
        return pytest.approx(recording.truth[f"services.{name}.{field}"], rel=0.1)

    series = series_of(recording, name)
    counted = next(requests for requests in series.served() if selected(recording, requests.with_status()))
    assert rate(recording, counted.counted) == true("load.mean")
    assert rate(recording, counted.failed) / rate(recording, counted.counted) == true("measured.availability")
    timed = next(requests.timed for requests in series.timed() if selected(recording, requests.timed))
    assert rate(recording, timed.replace("_count{", "_sum{")) / rate(recording, timed) == true("capacity.service_time")


@pytest.mark.parametrize(
    ("kind", "probes", "pages"),
    [
        (
            "routes",
            "/health/ /api/v1/health /_health /-/ready /actuator/health/liveness /shop/healthz /__heartbeat__ /metrics",
            "/ /status /live /pets/{id}/health /orders/ready /api/metrics /healthcare /api/heartbeat",
        ),
        ("views", "health_check core.views.liveness health_check:health_check_home", "metrics http status healthcare"),
    ],
)
def test_probes_are_told_from_pages(kind, probes, pages):
    pattern = built_in_mapping().probes[kind]
    assert [name for name in ("", *pages.split(), *probes.split()) if re.fullmatch(pattern, name)] == probes.split()


@pytest.mark.parametrize(
    ("job", "is_own"),
    [
        ("orders-db-postgresql-metrics", True), ("prod/orders-db-prometheus-postgres-exporter", True),
        ("postgres-exporter-orders-db", True), ("old-orders-db", False), ("orders-db-staging", False),
    ],
)  # fmt: skip
def test_a_job_may_name_the_technology_beside_the_store(job, is_own):
    [(_, _, pattern)] = MATCHERS.findall(
        series_of(IN_ONE_JOB, "orders-db").as_caller(["$exporter"])[1].replace("\\", "")
    )
    assert bool(re.fullmatch(pattern, job)) == is_own


@pytest.mark.parametrize(("recording", "name"), of_each("db cache bus edge balancer", "maria pooler bus"))
def test_the_metric_of_each_exporter_is_0_or_gone_after_the_stop(recording, name):
    nodes = selected(recording, series_of(recording, name).exporter.metric + "{}")
    assert {points[max(at for at in points if at <= recording.end)] for points in nodes} == {1}
    assert any(points[max(points)] == 0 or max(points) < recording.stopped[name] + 10 for points in nodes)


@pytest.mark.parametrize("every", [5, 15])
@pytest.mark.parametrize(
    ("recording", "queue", "channel"),
    [(WITH_PROXIES, "queue", "channel"), (WITH_A_POOLER, "detailed_queue", "detailed_queue")],
)
def test_the_longest_wait_is_that_of_the_log_within_one_scrape(recording, queue, channel, every):
    [waiting] = selected(recording, f'rabbitmq_{queue}_messages{{queue="mails"}}')
    [acked] = selected(recording, f'rabbitmq_{channel}_messages_acked_total{{queue="mails"}}')
    for first in range(min(waiting), min(waiting) + every, recording.interval):
        times = range(first + 30, recording.end, every)
        rates = {at: (acked[at] - acked[at - every]) / every for at in times}
        wait = longest_wait(Backlog({at: waiting[at] for at in times}, rates, every, True))
        assert wait == pytest.approx(recording.truth["services.mailer.consumes.0.peak_lag"], abs=every)


def test_a_burst_that_leaves_before_the_next_scrape_is_no_standstill():
    assert longest_wait(Backlog({0: 0, 15: 100, 30: 0}, {0: 0, 15: 0, 30: 10}, 15, True)) == pytest.approx(10)


def load_rules(queue):
    """Those of a queue of RabbitMQ whose series were recorded, each as its query and its `at_least`."""
    rules = (rule for rule in field_metric_rules().figures if (rule.runs, rule.field) == (("rabbitmq",), "load.mean"))
    filled = ([text.replace("$topic", queue) for text in (rule.query, rule.at_least)] for rule in rules)
    return [queries for queries in filled if selected(STATIC, first_selector(queries[0]))]


@pytest.mark.parametrize("queue", ["mails", "audit", "thumbs", "sms"])
def test_rabbitmq_4_counts_the_messages_of_closed_channels(queue):
    assert rate(STATIC, first_selector(load_rules(queue)[0][0])) == pytest.approx(STATIC.truth[queue], rel=0.1)


def test_the_consumers_of_rabbitmq_3_count_the_messages_of_closed_channels():
    (published, at_least), (taken, _) = load_rules("mixed")
    counted = sum(max(points.values()) - min(points.values()) for points in selected(STATIC, first_selector(published)))
    assert counted / SECONDS < STATIC.truth["mixed"] / 2
    came = sum(rate(STATIC, selector) for selector in re.findall(r"\w+\{.*?\}", taken))
    assert (at_least, came) == (taken, pytest.approx(STATIC.truth["mixed"], rel=0.1))
    assert ("[65s])) / 65 " in rate_over(taken, 65), " / " in increase_over(taken, 65)) == (True, False)


def test_a_store_is_the_only_database_with_its_name():
    store = series_of(STATIC, "orders-db")
    assert len(selected(STATIC, store.exporter.databases)) == 2
    lists = ("billing orders", "shop Orders_production", "orders_test old-orders db", "orders orders_db")
    assert [database_of(store.component, names.split()) for names in lists] == ["orders", "Orders_production", "", ""]


def test_the_line_for_a_flow_has_each_id_of_its_route():
    def of(path):
        return selected(
            STATIC, f'flask_http_request_duration_seconds_count{{job="shop", {route_matcher("path", path)}}}'
        )

    assert (len(of("/list/2")), len(of("/pay"))) == (3, 1)
    assert route_matcher("path", "/v2/items/{id}") == 'path="/v2/items/{id}"'


@pytest.mark.parametrize(("name", "is_unshared"), [("fl", True), ("shop", False)])
def test_the_time_of_start_goes_back_among_workers_and_not_by_a_restart(name, is_unshared):
    [starts] = selected(STATIC, first_selector(series_of(STATIC, name).named("unshared-workers")[0]))
    times = list(filter(None, starts.values()))
    assert (len(set(times)) > 1, sum(later < earlier for earlier, later in pairwise(times)) > 1) == (True, is_unshared)


def test_alerts_see_what_waits_in_a_consumer_and_miss_nothing_that_is_healthy(tmp_path):
    logical = STATIC.manifest.replace("billing-db: {technology: postgresql}", "billing: {runs_on: [orders-db]}")
    (tmp_path / "archlint.yaml").write_text(f"archlint: 1\nsystem: {{name: shop}}\n{logical}")
    assert main(["runbook", str(tmp_path / "archlint.yaml"), "-o", str(tmp_path / "pages")]) == 0
    groups = yaml.safe_load((tmp_path / "pages/alerts.yaml").read_text())["groups"]
    alerts = {rule["alert"]: rule["expr"] for group in groups for rule in group["rules"]}
    waiting = alerts["thumbnailer_time_that_the_waiting_messages_of_thumbs_need"].partition("/")[0]
    levels = [points for selector in re.findall(r"\w+\{.*?\}", waiting) for points in selected(STATIC, selector)]
    assert max(points[max(points)] for points in levels) > 100
    needed = [first_selector(query) for query in alerts["rabbitmq_3_is_not_measured"].split("absent(")[1:]]
    assert [bool(selected(STATIC, selector.partition("{")[0] + '{job="rabbitmq-3"}')) for selector in needed] == [True]
    assert ("orders_db_is_not_measured" in alerts, "billing_is_not_measured" in alerts) == (True, False)


def test_each_built_in_query_has_names_and_labels_that_its_program_exports():
    mapping = built_in_mapping()
    rules = field_metric_rules()
    catalogue = Catalogue()
    queries = [text for rule in rules.figures for text in (rule.query, rule.per, rule.unless, rule.at_least)]
    queries += [text for exporter in rules.exporters for text in (exporter.metric + "{}", *exporter.queues)]
    queries += [exporter.databases for exporter in rules.exporters]
    queries += [text for texts in mapping.queries.values() for text in texts]
    for name in (name for exporter in rules.exporters for name in exporter.runs):
        queries += [signal.query for signal in catalogue.technology(name).signals]
    for convention in (each for each in mapping.conventions if each.name != "prom-client"):  # that is written by hand
        queries.append(f"{convention.requests}{{{convention.failed}, {convention.service[0]}}}")
        queries.append(f'{convention.histogram}_bucket{{le=""}}' * bool(convention.histogram))
    selectors = re.findall(r"(?<![$\w])(\w+)\{(.*?)\}", "\n".join(queries))
    recorded = [(metric, MATCHERS.findall(rest)) for metric, rest in selectors if not NOT_RUN.fullmatch(metric)]
    assert len(recorded) > 100
    for metric, matchers in recorded:
        as_exported(metric, **{label: value for label, _, value in matchers})
