"""`import prometheus` and the alerts, on the series that the lab recorded of real programs. No line is configured."""

import re
import subprocess
from pathlib import Path

import pytest
import yaml

from lab.experiments.monitoring import judged
from tests.support.prometheus import Project, failing, near, serving
from tests.support.recording import IN_ONE_JOB, WITH_A_POOLER, WITH_PROXIES

pytestmark = pytest.mark.tier("ci")

DAY = 86_400
MANIFEST = WITH_PROXIES.manifest


def renamed(labels):
    """As a team has them whose libraries put a prefix before each name."""
    is_request = labels["__name__"].startswith(("http_", "django_"))
    return labels | {"__name__": "shop_" * is_request + labels["__name__"]}


def without_route(labels):
    """As express-prom-bundle has them by default; of several routes, one is left."""
    return labels.get("path", "/price") == "/price" and {name: labels[name] for name in labels if name != "path"}


def without_options(labels):
    """RabbitMQ is scraped only at /metrics, and the exporter of Redis checks no streams."""
    return labels["job"] != "rabbitmq-detailed" and "stream" not in labels and labels


def by_technology(labels):
    """As static targets are: a job for each service, and one for the exporters of each technology."""
    job = labels.get("app") or labels.get("app_kubernetes_io_name") or labels["job"]
    own = {name: labels[name] for name in labels if not name.startswith("app_") and name not in ("app", "pod")}
    return own | {"job": job} | ({"route": "/status"} if labels.get("route") == "/_health" else {})


DAYS = [
    (WITH_PROXIES, dict), (WITH_PROXIES, renamed), (WITH_PROXIES, without_route),
    (WITH_A_POOLER, dict), (WITH_A_POOLER, without_options), (IN_ONE_JOB, dict), (IN_ONE_JOB, by_technology),
]  # fmt: skip
"""Each day of the server has one recording, with one change. The oldest is first."""


def end(*day):
    return WITH_PROXIES.end + DAY * (DAYS.index(day) - len(DAYS))


def window(recording=WITH_PROXIES, change=dict):
    return ("--window", f"{recording.seconds}s", "--until", str(end(recording, change)))


WINDOW = window()


@pytest.fixture(scope="module")
def url(program, tmp_path_factory):
    folder = tmp_path_factory.mktemp("programs")
    for recording, change in DAYS:
        (folder / "metrics").write_text("".join(recording.openmetrics(change, end(recording, change))) + "# EOF\n")
        backfill = ["tsdb", "create-blocks-from", "openmetrics", "metrics", "data"]
        subprocess.run([program("promtool"), *backfill], cwd=folder, check=True, capture_output=True)
    with serving(program, folder) as url:
        yield url


@pytest.fixture
def project(url, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    return Project(url, capsys)


def offered(project):
    """Not the lines in which a user must name the component."""
    return "\n".join(re.findall(r": (metrics\.(?!components.NAME)\S+ = .*)", project.notes))


def not_right(project, shop, recording=WITH_PROXIES):
    verdicts = judged(shop, project.notes, recording.truth)
    return {route: verdict for route, verdict in verdicts.items() if verdict != "right"}


MIXED = dict.fromkeys(("services.front.measured.availability", "services.stock.measured.availability"), "named")


def test_each_figure_is_right_or_named_and_the_offered_lines_work(project):
    shop = project.measure(MANIFEST, WINDOW)
    assert not_right(project, shop) == MIXED | {"flows.browse.peak": "named", "flows.buy.peak": "named"}
    assert "/healthz on 'front', /metrics on 'front', lab.shop.stock.health on 'stock'" in project.notes
    assert not_right(project, project.measure(MANIFEST, WINDOW, offered(project))) == MIXED
    assert re.search(r"it varies by request type \(buy (89|90).*%, browse 99.*100%\)", project.notes)
    assert project.run("check", "--select", "LAW100", "--fail-on", "error") == 0, project.output


def test_each_figure_behind_a_pooler_and_of_a_store_with_a_replica_is_right(project):
    shop = project.measure(WITH_A_POOLER.manifest, window(WITH_A_POOLER))
    assert not_right(project, shop, WITH_A_POOLER) == {}


def test_a_measured_manifest_is_short_and_long_origins_are_refreshed(project):
    shop = project.measure(WITH_A_POOLER.manifest, window(WITH_A_POOLER))
    assert max(map(len, Path("archlint.yaml").read_text().splitlines())) <= 120
    old = "measured 9/s on 2026-11-01 over 3m, 100% with data, by sum(rate(http_requests_total[75s]))"
    manifest = f"services: {{tax: {{load: {{peak: 9/s}}, origins: {{load.peak: '{old}'}}}}}}"
    refreshed = project.measure(manifest, window(WITH_A_POOLER))["services"]["tax"]
    assert refreshed["origins"]["load.peak"] == shop["services"]["tax"]["origins"]["load.peak"]


def test_a_higher_peak_that_is_planned_stays_the_load_of_the_entry(project):
    shop = project.measure("services: {tax: {}}\nflows: {buy: {entry: tax, peak: 50/s}}", window(WITH_A_POOLER))
    assert shop["services"]["tax"]["load"] == {"mean": "4/s"}
    assert "skipped `load.peak` for 'tax'" in project.notes


def test_failures_that_all_flows_can_bear_are_written(project):
    services = project.measure(MANIFEST.replace("99%", "80%"), WINDOW)["services"]
    truth = [WITH_PROXIES.truth[f"services.{name}.measured.availability"] for name in ("front", "stock")]
    assert [failing(services["front"]), failing(services["stock"])] == pytest.approx(truth, rel=0.1)


def test_a_lag_is_the_same_in_the_default_window(project):
    manifest = (
        "services: {mailer: {consumes: [bus/mails]}}\nbrokers: {bus: {technology: rabbitmq, topics: {mails: {}}}}"
    )
    shop = project.measure(manifest, WINDOW[2:])
    assert judged(shop, "", WITH_PROXIES.truth)["services.mailer.consumes.0.peak_lag"] == "right"


@pytest.mark.parametrize(
    ("recording", "names"),
    [
        (WITH_PROXIES, ["front price stock", "haproxy nginx", "postgres", "redis", "rabbitmq"]),
        (WITH_A_POOLER, ["cart orders tax", "pgbouncer", "mysql postgres", "redis", "rabbitmq"]),
    ],
)
def test_a_draft_has_each_program_and_queue(project, recording, names):
    assert project.run("import", "prometheus", project.url, "--name", "shop", *window(recording)) == 0
    draft = yaml.safe_load(project.output)
    sections = ("services", "networks", "datastores", "caches", "brokers")
    assert [" ".join(sorted(draft[section])) for section in sections] == names
    assert list(draft["brokers"]["rabbitmq"]["topics"]) == ["mails"]
    assert ("has no per-queue metrics" in project.notes, "skipped jobs" in project.notes) == (False, False)


def test_the_line_for_unknown_names_is_complete(project):
    manifest = "services: {front: {}, stock: {}, price: {}}"
    project.measure(manifest, window(change=renamed))
    shop = project.measure(manifest, window(change=renamed), offered(project))
    assert [route for route in not_right(project, shop) if re.match("services.(front|stock|price)", route)] == []
    assert project.run("import", "prometheus", project.url, "--name", "shop", *window(change=renamed)) == 0
    assert sorted(yaml.safe_load(project.output)["services"]) == ["front", "price", "stock"]


def test_queues_that_are_left_out_are_named_with_the_cure(project):
    plain = window(WITH_A_POOLER, without_options)
    project.measure(WITH_A_POOLER.manifest, plain)
    assert re.search(
        "couldn't measure `peak_lag` for 'worker' on 'queue/jobs' because .* --check-streams", project.notes
    )
    assert re.search(
        "couldn't measure `peak_lag` for 'mailer' on 'bus/mails' because .* /metrics/per-object", project.notes
    )
    assert project.run("import", "prometheus", project.url, "--name", "shop", *plain) == 0
    assert "'rabbitmq' has no per-queue metrics. To get them, also scrape RabbitMQ" in project.notes
    project.measure(MANIFEST.replace("mails", "letters"), WINDOW)
    assert "'bus' doesn't list in `topics`: 'mails'" in project.notes


def test_probes_that_cannot_be_told_apart_are_named(project):
    project.service("price", window(change=without_route))
    assert "the request metrics for 'price' have no route label, so probes count as load" in project.notes


def test_one_exporter_is_not_guessed_for_two_stores(project):
    manifest = "datastores: {a: {technology: postgresql}, b: {technology: postgresql}}"
    project.measure(manifest, WINDOW, code=2)
    line = re.search("metrics.*postgres.*", project.notes)[0]
    stores = project.measure(manifest, WINDOW, line.replace("NAME", "b"))["datastores"]
    assert ("size" in stores["a"], stores["b"]["connections"]["max"]) == (False, near(100))


def test_programs_in_one_job_are_told_apart(project):
    shop = project.measure(IN_ONE_JOB.manifest, window(IN_ONE_JOB))
    assert {route.split(".")[1] for route in not_right(project, shop, IN_ONE_JOB)} == {"billing", "catalog"}  # prefixes
    assert ("load" in shop["networks"]["pooler"], "load" in shop["services"]["reports"]) == (False, False)
    assert "no load was measured for 'reports' because the metrics show no requests other than probes" in project.notes
    assert "'refunder' on 'mq/refunds' because no sample shows a backlog being drained" in project.notes
    lines = offered(project)
    assert """metrics.target = 'job="kubernetes-pods", app="$name"'""" in lines
    assert not_right(project, project.measure(IN_ONE_JOB.manifest, window(IN_ONE_JOB), lines), IN_ONE_JOB) == {}
    assert "the request metrics for 'search' have no route label" in project.notes


def test_a_draft_has_each_program_of_one_job(project):
    assert project.run("import", "prometheus", project.url, "--name", "shop", *window(IN_ONE_JOB)) == 0
    draft = yaml.safe_load(project.output)
    assert [" ".join(sorted(draft[section])) for section in ("services", "datastores")] == [
        "accounts billing catalog mailer pricing reports search shop",
        "orders-db users-db",
    ]
    assert "skipped jobs with no recognised request metrics: 'worker'." in project.notes


def test_two_servers_in_one_job_and_a_doubtful_probe_get_their_lines(project):
    manifest = "services: {pricing: {}}\ncaches: {sessions: {technology: redis}, pages: {technology: redis}}"
    static = window(IN_ONE_JOB, by_technology)
    project.measure(manifest, static)
    sessions, pages = re.findall('metrics.*job="redis".*', project.notes)
    probes = re.search("the load on 'pricing' includes /status.*: (.*)", project.notes)[1]
    assert project.measure(manifest, static, sessions.replace("NAME", "sessions"))["caches"]["sessions"]["load"]
    assert pages.replace("NAME", "pages") in project.notes
    shop = project.measure(manifest, static, f"{pages.replace('NAME', 'pages')}\n{probes}")
    assert (shop["caches"]["pages"]["hit_ratio"], shop["services"]["pricing"]["load"]["mean"]) == ("80%", "2/s")
    project.measure("services: {billing: {}}\ncaches: {cache: {technology: redis}}", window(IN_ONE_JOB))
    assert ("billing.name" in project.notes, "cache.exporter" in project.notes) == (False, False)  # no wrong guess
    project.measure("caches: {redis: {technology: redis}}", static)
    assert "127.0.0.1:9121, 127.0.0.1:9122 are treated as nodes of 'redis'" in project.notes


@pytest.mark.parametrize(("recording", "unmeasured"), [(WITH_PROXIES, []), (WITH_A_POOLER, ["worker"])])
def test_the_alerts_have_data_and_each_stop_names_the_part(archlint, program, recording, unmeasured):
    """`worker` has no metrics, and no alert reads the streams of Redis."""
    archlint(recording.manifest, "runbook", "-o", "pages")
    start = recording.end - 20
    stopped = recording.stopped
    losses = 'alertname=~"EntryIsDown|.*(_answers|_is_down|_does_not_consume_.*)"'

    def expect(at, alerts, parts):
        samples = [{"labels": f'{{component="{part}"}}', "value": 1} for part in parts]
        return {
            "expr": f"group by (component) ({alerts})",
            "eval_time": f"{round(at - start)}s",
            "exp_samples": samples,
        }

    began, fired = (f'last_over_time(ALERTS{{{losses}, alertstate="{state}"}}[1h])' for state in ("pending", "firing"))
    checks = [expect(at - 5, began, list(stopped)[:count]) for count, at in enumerate(stopped.values())]
    checks.append(expect(max(stopped.values()) + 150, fired, stopped))
    checks.append(expect(recording.end, 'ALERTS{alertname=~".*(_not_measured|NotMeasured)"}', unmeasured))
    test = {"interval": "5s", "input_series": list(recording.for_promtool(start)), "promql_expr_test": checks}
    tests = {"rule_files": ["pages/alerts.yaml"], "evaluation_interval": "5s", "tests": [test]}
    Path("test.yaml").write_text(yaml.safe_dump(tests))
    done = subprocess.run([program("promtool"), "test", "rules", "test.yaml"], capture_output=True, text=True)
    assert done.returncode == 0, done.stdout + done.stderr
