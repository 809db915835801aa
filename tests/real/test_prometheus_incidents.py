"""`import prometheus` on an hour in which something goes wrong: an outage, a hot partition, a counter that jumps."""

import json
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from itertools import chain
from pathlib import Path
from urllib.parse import parse_qsl, urlencode
from urllib.request import ProxyHandler, build_opener

import pytest
import yaml

from archlint.manifest.units import parse_fraction, parse_rate
from tests.real.metrics import CLIENT, END, HOUR, HTTP
from tests.support.prometheus import Project, near, serving
from tests.support.recording import as_exported, selector

pytestmark = pytest.mark.tier("ci")

DIRECT = build_opener(ProxyHandler({}))
AN_HOUR = ("--window", "1h", "--until", str(END))
BEFORE = 3 * HOUR
"""The series begin so long before the hour. In the middle of that time, Prometheus itself stops for ten minutes."""
OFFSET = "kafka_topic_partition_current_offset"


def series(name, value, **labels):
    """`value` is a function of the seconds into the hour. It gives None where there is no sample."""
    text = selector(as_exported(name, **labels))
    for second in range(-BEFORE, HOUR + 1, 15):
        if not -5400 < second < -4800 and (sample := value(second)) is not None:
            yield f"{text} {sample} {END - HOUR + second}\n"


def steady(rate):
    return lambda second: rate * (BEFORE + second)


def lost(second):
    """Of 40 requests a second, those of the ten minutes in which no instance runs."""
    return 40 * min(max(second - 1200, 0), 600)


def answered(second):
    return steady(40)(second) - lost(second)


def is_up(second):
    return int(not 1200 < second <= 1800)


def own(job, count=lambda second: answered(second) if is_up(second) else None, **labels):
    return series(f"{HTTP}_count", count, job=job, http_response_status_code="200", **labels)


def outages():
    def seen(metric, good, bad, **labels):
        return chain(series(metric, answered, **labels | good), series(metric, lost, **labels | bad))

    for name in ("nginx", "haproxy", "envoy", "client", "graph", "unscraped", "unready", "vanished", "blind"):
        yield from own(name)
    for name in ("nginx", "client", "unscraped", "blind"):
        yield from series("up", is_up, job=name)
    yield from series("kube_deployment_status_replicas_available", is_up, deployment="unready")
    yield from series("up", lambda _: 1, job="unready")
    yield from own(
        "brief", lambda second: None if 1200 < second < 1440 else steady(40)(second) - min(lost(second), 9600)
    )
    yield from series("up", lambda second: None if 1200 < second < 1440 else 1, job="brief")

    yield from seen("nginx_ingress_controller_requests", {"status": "200"}, {"status": "503"}, service="nginx")
    yield from seen("haproxy_backend_http_responses_total", {"code": "2xx"}, {"code": "5xx"}, proxy="haproxy")
    code = "envoy_response_code_class"
    yield from seen("envoy_cluster_upstream_rq_xx", {code: "2"}, {code: "5"}, envoy_cluster_name="envoy")
    refused = {"error_type": "ConnectionError", "http_response_status_code": ""}
    yield from seen(f"{CLIENT}_count", {"error_type": ""}, refused, job="front", server_address="client")
    yield from series("traces_service_graph_request_total", steady(40), client="front", server="graph")
    yield from series("traces_service_graph_request_failed_total", lost, client="front", server="graph")
    yield from series("traces_service_graph_request_total", answered, client="front", server="blind")

    for name, source, reporter in (("sidecar", "gateway", "source"), ("ambient", "front", "waypoint")):
        hop = {"source_canonical_service": source, "destination_service_name": f"{name}-http"}
        good = {"destination_canonical_service": name, "response_code": "200"}
        bad = {"destination_canonical_service": "unknown", "response_code": "503"}
        yield from seen("istio_requests_total", good, bad, reporter=reporter, namespace="edge", **hop)
    good["destination_canonical_service"] = "sidecar"
    yield from series("istio_requests_total", answered, reporter="destination", namespace="shop", **good)
    yield from series("response_total", answered, direction="inbound", deployment="linkerd", classification="success")
    good = {"classification": "success", "dst_deployment": "linkerd"}
    bad = {"classification": "failure"}
    yield from seen("response_total", good, bad, direction="outbound", deployment="ingress", dst_service="web")


def healthy():
    for name in ("pair", "pushed", "asked"):
        yield from own(name, steady(40))
    yield from series("up", is_up, job="pair", instance="a")
    yield from series("up", lambda _: 1, job="pair", instance="b")
    yield from series("up", is_up, job="pushed")
    for status, error, rate in (("200", "", 30), ("404", "404", 10)):
        labels = {"http_response_status_code": status, "error_type": error}
        yield from series(f"{CLIENT}_count", steady(rate), job="front", server_address="asked", **labels)


def old(second):
    """100 a second, of a counter that has run for days."""
    return 40_000_000 + 100 * second


def burst(seconds):
    """1,200 more a second."""
    return lambda second: old(second) + 1200 * min(max(second - 1800, 0), seconds)


JUMPS = {
    "back": lambda second: old(second) - 1530 * (second == 1800),
    "twice": lambda second: old(second) - 1530 * (second in (900, 2700)),
    "truncated": lambda second: old(second) - 2000 * (second >= 1800),
    "zero": lambda second: 0 if 1800 <= second < 1980 else old(second),
    "up": lambda second: old(second) * (3 if second == 1800 else 1),
    "step": lambda second: old(second) + 9_000_000 * (second >= 1800),
    "young": lambda second: 100 * second - 1530 * (second == 1800) if second > 0 else None,
}
PEAKS = {
    "scrape": (burst(15), 400),  # 18,000 more in the busiest minute
    "minute": (burst(60), 1300),
    "crash": (lambda second: burst(30)(second) - (burst(30)(1830) if second > 1830 else 0), 700),
    "later": (lambda second: burst(15)(second) - 1530 * (second == 1500), 400),
}


def counters():
    for name, count in (JUMPS | {name: count for name, (count, _) in PEAKS.items()}).items():
        yield from series(OFFSET, count, topic=name, partition="0")
    for status, share in (("200", 0.9), ("500", 0.1)):
        for suffix, each in (("count", 1), ("sum", 0.2)):
            labels = {"job": "stale", "http_response_status_code": status}
            yield from series(f"{HTTP}_{suffix}", lambda s, part=share * each: part * JUMPS["back"](s), **labels)


def partitions():
    def later(rate):
        return lambda second: 300 * (BEFORE + min(second, 1800)) + rate * max(second - 1800, 0)

    topics = {
        "hot": map(steady, (840, 120, 120, 120)),
        "even": map(steady, (305, 300, 300, 295)),
        "night": map(later, (600, 0, 0, 0)),
        "quiet": map(steady, (0.05, 0, 0, 0)),
    }
    for topic, counts in topics.items():
        for partition, count in enumerate(counts):
            yield from series(OFFSET, count, topic=topic, partition=str(partition))


PROBES = ("GET /healthz", "/ready", "GET /actuator/prometheus", "grpc.health.v1.Health/Check")
SPANS = {
    "span-metrics": ("traces_span_metrics_calls_total", "traces_span_metrics_duration_milliseconds", 1000),
    "span-metrics-seconds": ("traces_span_metrics_calls_total", "traces_span_metrics_duration_seconds", 1),
    "span-metrics-old": ("calls_total", "duration_milliseconds", 1000),
    "tempo": ("traces_spanmetrics_calls_total", "traces_spanmetrics_latency", 1),
}


def spans():
    for name, (counter, histogram, per_second) in SPANS.items():
        for span, takes in {"GET /quote": 0.2, **dict.fromkeys(PROBES, 0.001)}.items():
            labels = {"service_name": name, "span_kind": "SPAN_KIND_SERVER", "status_code": "STATUS_CODE_UNSET"}
            for metric, each in ((counter, 1), (f"{histogram}_count", 1), (f"{histogram}_sum", takes * per_second)):
                yield from series(metric, steady(2 * each), span_name=span, **labels)
    for server, kind in (("greeter", "messaging_system"), ("rates", "messaging_system"), ("rates", "")):
        edge = {"client": "tempo", "server": server, "connection_type": kind}
        yield from series("traces_service_graph_request_total", steady(1), **edge)


@pytest.fixture(scope="module")
def url(program, tmp_path_factory):
    folder = tmp_path_factory.mktemp("prometheus")
    (folder / "metrics").write_text("".join(chain(outages(), healthy(), counters(), partitions(), spans())) + "# EOF\n")
    backfill = ["tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=486h", "metrics", "data"]
    subprocess.run([program("promtool"), *backfill], cwd=folder, check=True, capture_output=True)
    with serving(program, folder) as url:
        yield url


@pytest.fixture
def project(url, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    return Project(url, capsys)


def services(project, names, window=AN_HOUR, configuration=""):
    return project.measure(yaml.safe_dump({"services": {name: {} for name in names}}), window, configuration)[
        "services"
    ]


def topics(project, stated, window=AN_HOUR):
    manifest = json.dumps({"log": {"technology": "kafka", "topics": stated}})
    return project.measure(f"brokers: {manifest}", window)["brokers"]["log"]["topics"]


def availabilities(measured):
    return {name: service.get("measured", {}).get("availability") for name, service in measured.items()}


# -- outages


def test_an_outage_counts_whoever_saw_it(project):
    names = ("sidecar", "ambient", "linkerd", "nginx", "haproxy", "envoy", "client", "graph")
    assert availabilities(services(project, names)) == dict.fromkeys(names, "83.3%")  # 50 of 60 minutes


def test_a_configured_convention_hides_no_outage(project):
    measured = services(project, ["nginx"], configuration="metrics.convention = 'opentelemetry'")
    assert measured["nginx"]["origins"]["measured.availability"].endswith("over 1h, counted by a gateway")


def test_the_calls_that_find_no_instance_belong_to_their_target(project):
    assert services(project, ["front", "ambient"])["front"]["calls"] == [{"to": "ambient"}]
    assert "ambient-http" not in project.notes


def test_an_outage_that_nothing_counts_gives_no_figure(project):
    names = ("unscraped", "unready", "vanished", "brief", "blind")
    assert availabilities(services(project, names)) == dict.fromkeys(names)
    assert project.notes.count("because it was down or had no metrics") == len(names)
    assert "for 'unready' because it was down or had no metrics for 10m (first at 2026-10-31T23:20Z)" in project.notes


def test_what_is_no_outage(project):
    """One of two replicas is down; only the scrapes fail; a caller asks for what does not exist; Prometheus stops."""
    names = ("pair", "pushed", "asked")
    # No failure in 144,000 requests: at most three are expected.
    assert availabilities(services(project, names)) == dict.fromkeys(names, "99.99792..100%")
    earlier = ("--window", "1h", "--until", str(END - 2 * HOUR))
    assert availabilities(services(project, names, earlier)) == dict.fromkeys(names, "99.99792..100%")


# -- partitions


def test_check_computes_the_load_of_the_busiest_partition(project):
    measured = topics(project, {"hot": {"partition_key": "tenant"}, "even": {}, "night": {}, "quiet": {}})
    assert {name: topic.get("partition_key") for name, topic in measured.items()} == {
        "hot": {"name": "tenant", "hottest": "60%"},  # 720/s, and a quarter of the other 480/s
        "even": None,
        "night": {"hottest": "33.3%"},  # of the peak of 1,200/s: 400/s, and a quarter of 800/s
        "quiet": None,
    }
    assert "the busiest of 4 partitions gets 70%" in project.manifest.read_text()
    assert "share of the busiest partition for 'log/even' peaked at 25.4%" in project.notes
    assert project.drift(AN_HOUR) == []
    project.edit('"hot": {', '"hot": {"partitions": 4, ')
    project.edit(
        "brokers:", "services: {scorer: {replicas: 4, consumes: [{from: log/hot, per_instance: 800/s}]}}\nbrokers:"
    )
    project.run("check", "--select", "LAW080", "--format", "json")
    assert "840/s" in project.output


def test_a_topic_without_a_key_gets_a_note_and_a_split_key_its_share_before_the_split(project):
    measured = topics(project, {"hot": {"partition_key": "none"}, "night": {"partition_key": {"split": 2}}})
    assert (measured["hot"]["partition_key"], measured["night"]["partition_key"]["hottest"]) == ("none", "66.7%")
    assert "for 'log/hot' peaked at 70%" in project.notes


def test_a_stated_key_is_compared_and_a_measured_one_is_refreshed(project):
    stated = {"hot": {"partition_key": {"hottest": "1%"}}, "even": {"partition_key": {"hottest": "1%"}}, "night": {}}
    topics(project, stated)
    assert project.drift(AN_HOUR) == ["brokers.log.topics.hot.partition_key.hottest"]
    earlier = project.refresh(("--window", "1h", "--until", str(END - HOUR)))
    assert earlier["brokers"]["log"]["topics"]["night"]["partition_key"] == {"hottest": "0%"}


# -- jumps


@pytest.mark.parametrize("window", ["1h", "4h"], ids=["fine steps", "coarse steps"])
def test_a_jump_of_a_counter_is_no_load_and_a_short_peak_is(project, window):
    measured = topics(project, {name: {} for name in (*JUMPS, *PEAKS)}, ("--window", window, "--until", str(END)))
    peaks, means = (
        {name: parse_rate(topic["load"][key]) for name, topic in measured.items()} for key in ("peak", "mean")
    )
    assert peaks == near(dict.fromkeys(JUMPS, 100) | {name: peak for name, (_, peak) in PEAKS.items()})
    assert {name: means[name] for name in JUMPS} == pytest.approx(dict.fromkeys(JUMPS, 100), rel=0.05)
    assert project.notes.count("excluded from its peak and mean") == len(JUMPS) + 1  # and the jump before `later`


def test_a_jump_changes_neither_failures_nor_times(project):
    stale = services(project, ["stale"])["stale"]
    assert (stale["load"], stale["capacity"]) == ({"peak": "100/s", "mean": "100/s"}, {"service_time": "200ms"})
    assert parse_fraction(stale["measured"]["availability"]) == pytest.approx(0.9)


# -- spans


def test_probes_are_no_load_in_span_metrics(project):
    for name, service in services(project, SPANS).items():
        assert (service["load"]["peak"], service["capacity"]["service_time"]) == ("2/s", "200ms"), name


def test_a_message_is_no_call(project):
    assert services(project, ["tempo", "greeter", "rates"])["tempo"]["calls"] == [{"to": "rates", "share": "50%"}]
    assert "for tempo -> greeter and tempo -> rates. Declare it with `publishes` and `consumes`" in project.notes
    assert "doesn't match any component" not in project.notes
    assert "matches no component" not in project.notes


# -- alerts


@pytest.mark.parametrize("names", [["pair", "linkerd", "span-metrics-seconds"], ["sidecar", "ambient"]])
def test_with_the_printed_lines_each_rule_has_data(project, names):
    def rules_with_data():
        assert project.run("slo", "--format", "prometheus") == 0
        rules = (rule for group in yaml.safe_load(project.output)["groups"] for rule in group["rules"])
        forms = [{"query": rule["expr"], "time": END} for rule in rules if rule.get("record") == "slo:requests:rate5m"]
        answers = (DIRECT.open(f"{project.url}/api/v1/query", urlencode(form).encode()) for form in forms)
        return sum(bool(json.load(answer)["data"]["result"]) for answer in answers)

    flows = {f"use-{name}": {"entry": name, "slo": "99%"} for name in names}
    project.measure(yaml.safe_dump({"flows": flows, "services": {name: {} for name in names}}), AN_HOUR)
    lines = [line.partition("To fix that, set: ")[2] for line in project.notes.splitlines()]
    assert rules_with_data() == names.count("pair")
    Path("archlint.toml").write_text("\n".join(lines))
    assert rules_with_data() == len(names)
    project.refresh(AN_HOUR)
    assert "To fix that, set: " not in project.notes
    assert "For alerts to work" not in project.notes


# -- a server that aligns


class Aligning(BaseHTTPRequestHandler):
    """Rounds the start and end of a range down to its step, as the query frontend of Thanos does."""

    def do_GET(self, form=None):
        with DIRECT.open(self.server.behind + self.path, form) as answer:
            body = answer.read()
        self.send_response(200)
        self.end_headers()
        self.wfile.write(body)

    def do_POST(self):
        form = dict(parse_qsl(self.rfile.read(int(self.headers["Content-Length"])).decode()))
        self.server.latest = max(self.server.latest, int(form["end"]))
        form |= {edge: int(form[edge]) - int(form[edge]) % int(form["step"]) for edge in ("start", "end")}
        self.do_GET(urlencode(form).encode())

    def log_message(self, *_):
        pass


@pytest.mark.parametrize("window", ["17m", "2h"])
def test_a_server_that_aligns_ranges_gives_the_same_figures(project, window):
    until = END - HOUR + 1807  # just after the outage
    manifest = "services: {nginx: {}, stale: {}}\nbrokers: {log: {technology: kafka, topics: {hot: {}}}}"
    options = ("--window", window, "--until", str(until))
    direct = project.measure(manifest, options)
    failing = 1 - parse_fraction(direct["services"]["nginx"]["measured"]["availability"])
    assert failing == near({"17m": 10 / 17, "2h": 10 / 110}[window])  # Prometheus misses ten of the 120
    with ThreadingHTTPServer(("127.0.0.1", 0), Aligning) as server:
        server.behind = project.url
        server.latest = 0
        project.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            assert project.measure(manifest, options) == direct
        finally:
            server.shutdown()
    assert server.latest == until
