"""Production's values files are found, and charts that are elsewhere are drafted from their values."""

from __future__ import annotations

import pytest

from archlint.cli.main import main
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.generated.known_signs import CHARTS
from archlint.production.parts import UNKNOWN
from tests.support.deployments.helm_charts import CHART, WEB, Rendered, place, write

BITNAMI = "oci://example.invalid/bitnamicharts"


def chart_in(folder: str) -> dict:
    files = {"Chart.yaml": CHART, "values.yaml": "replicaCount: 1\nimage: {}\n", "templates/web.yaml": WEB}
    return {f"{folder}{name}": text for name, text in files.items()}


def depending_on(name: str, values: str, version: str = "99.0.0", source: str = BITNAMI) -> dict:
    entry = f"dependencies:\n  - {{name: {name}, version: {version}, repository: '{source}'}}\n"
    return {"Chart.yaml": CHART + entry, "values.yaml": f"{name}: {values}\n"}


@pytest.mark.parametrize(
    ("folder", "pattern"),
    [
        ("", "values-{}.yaml"),
        ("chart/", "chart/values.{}.yml"),
        ("chart/", "chart/{}-values.yaml"),
        ("chart/", "chart/values/{}/values.yaml"),
        ("chart/", "chart/env/{}.yaml"),
        ("shop/", "config/{}.yaml"),
        ("deploy/charts/shop/", "deploy/env/{}/values.yaml"),
        ("charts/shop/", "environments/{}/shop.yaml"),
        ("helm_deploy/shop/", "helm_deploy/values-{}.yaml"),
    ],
)
def test_the_values_of_production_are_found(tmp_path, folder, pattern):
    files = {pattern.format("prod"): "replicaCount: 4", pattern.format("staging"): "replicaCount: 2"}
    assert Rendered(tmp_path, {**chart_in(folder), **files}).replicas == {"shop": 4}
    assert Rendered(tmp_path, environment="staging").replicas == {"shop": 2}


@pytest.mark.parametrize(
    "other",
    [
        {"chart/values-dev.yaml": "replicaCount: 7"},
        {"chart/ci/prod-values.yaml": "replicaCount: 7"},
        {"examples/values-prod.yaml": "replicaCount: 7"},
        {"config/production.yml": "image: logo.png\nlog: info\nmailer: smtp\n"},
    ],
)
def test_other_files_are_not_taken_for_them(tmp_path, other):
    assert Rendered(tmp_path, {**chart_in("chart/"), **other}).replicas == {"shop": 1}


def test_shared_values_lie_between_those_of_the_chart_and_of_production(tmp_path):
    files = {**chart_in(""), "values-common.yaml": "replicaCount: 3", "values-prod.yaml": "image: {tag: a}"}
    assert Rendered(tmp_path, files).replicas == {"shop": 3}
    assert Rendered(tmp_path, {"values-prod.yaml": "replicaCount: 5"}).replicas == {"shop": 5}


@pytest.mark.parametrize(("value", "replicas"), [("off", 1), ("no", 1), ('"off"', 3), ("'no'", 3)])
def test_only_unquoted_words_are_booleans(tmp_path, value, replicas):
    """Helm reads values as YAML 1.1, and a template's `if` takes any non-empty string as true."""
    template = WEB.replace("{{ .Values.replicaCount }}", "{{ if .Values.ha }}3{{ else }}1{{ end }}")
    files = {"Chart.yaml": CHART, "values.yaml": f"ha: {value}\n", "templates/web.yaml": template}
    assert Rendered(tmp_path, files).replicas == {"shop": replicas}


def test_one_chart_has_a_release_for_each_application_and_not_for_each_region(tmp_path):
    def values(image, count):
        return f"image: {{repository: {image}}}\nreplicaCount: {count}"

    files = {
        "envs/prod/till.yaml": values("till", 2),
        "envs/prod/stock.yaml": values("stock", 3),
        "envs/prod-us/stock.yaml": values("stock", 9),
    }
    assert Rendered(tmp_path, {**chart_in("chart/"), **files}).replicas == {"till": 2, "stock": 3}


def test_given_values_replace_those_that_are_found(tmp_path):
    files = {**chart_in(""), "values-prod.yaml": "replicaCount: 4", "ours.yaml": "replicaCount: 6"}
    assert Rendered(tmp_path, files, values=(str(tmp_path / "ours.yaml"),)).replicas == {"shop": 6}


def test_a_chart_that_only_an_example_depends_on_is_read(tmp_path):
    example = "name: demo\ndependencies: [{name: shop, repository: 'file://../../chart'}]"
    files = {**chart_in("chart/"), "examples/demo/Chart.yaml": example, "tests/broken/Chart.yaml": "["}
    rendered = Rendered(tmp_path, files)
    assert (rendered.replicas, rendered.unread) == ({"shop": 1}, {})


def test_given_values_that_are_broken_are_an_error_with_its_place(tmp_path, monkeypatch, capsys):
    write(tmp_path, {**chart_in("chart/"), "ours.yaml": "a: 1\nb: [1"})
    monkeypatch.chdir(tmp_path)
    assert main(["check", "--from", "auto", ".", "--values", "ours.yaml"]) == 2
    printed = "".join(capsys.readouterr())
    assert "ours.yaml:" in printed
    assert "Traceback" not in printed


def test_the_chart_s_own_count_does_not_stand_for_an_encrypted_one(tmp_path):
    rendered = Rendered(tmp_path, {**chart_in("chart/"), "chart/values-prod.yaml": b"\x00GITCRYPT\x00"})
    assert rendered.replicas == {"shop": UNKNOWN}
    assert "encrypted" in rendered.unread["values-prod.yaml"]


@pytest.mark.parametrize("line", ["image: {tag: {{ TAG }}}", "image: {{ IMAGE }}:latest"])
def test_a_placeholder_of_the_pipeline_costs_one_value(tmp_path, line):
    files = {**chart_in(""), "values-prod.yaml": f"{line}\nreplicaCount: 4\n"}
    assert Rendered(tmp_path, files).replicas == {"shop": 4}
    assert Rendered(tmp_path, {"values-prod.yaml": "replicaCount: {{ COUNT }}"}).replicas == {"shop": UNKNOWN}


def test_values_of_production_without_any_chart(tmp_path):
    files = {
        "helm/values.yaml": "image: {repository: example.org/till}\nreplicaCount: 1",
        "helm/values-prod.yaml": "replicaCount: 4",
        "helm/values-dev.yaml": "replicaCount: 2",
        "translations/values-prod.yaml": "title: Shop",
    }
    rendered = Rendered(tmp_path, files)
    assert rendered.replicas == {"till": 4}
    assert "not in the repository" in rendered.unread["values-prod.yaml"]


def test_what_the_values_of_a_chart_elsewhere_leave_out_is_unknown(tmp_path):
    values = "{replicas: 3, image: a/b, resources: {limits: {memory: 1Gi}}, livenessProbe: {enabled: false}}"
    rendered = Rendered(tmp_path, depending_on("java", values, source="https://example.invalid"))
    pod = rendered["Deployment", "shop"].at("spec", "template", "spec")
    container = pod["containers"][0]
    assert rendered.replicas == {"shop": 3}
    assert container.at("resources", "limits", "memory").value == "1Gi"
    assert not container["livenessProbe"]
    assert all(
        part.is_unknown for part in (container["readinessProbe"], container["resources"]["requests"], pod["affinity"])
    )


def test_sections_of_a_chart_elsewhere(tmp_path):
    values = """{web: {replicas: 2, autoscaling: {maxReplicas: 6}, ingress: {hosts: [{host: shop.example.org}]}},
      mailWorker: {replicaCount: 1}, old: {enabled: false, replicas: 1}, metrics: {image: a, resources: {}},
      other: {environment: {A: b}}, report: {schedule: "0 1 * * *"}}"""
    rendered = Rendered(tmp_path, depending_on("generic", values, source="https://example.invalid"))
    assert rendered.replicas == {"shop-web": None, "shop-mail-worker": 1}
    scaler = rendered["HorizontalPodAutoscaler", "shop-web"]["spec"]
    assert (scaler["minReplicas"].value, scaler["maxReplicas"].value) == (2, 6)
    assert rendered["Ingress", "shop-web"].at("spec", "rules", 0, "host").value == "shop.example.org"
    assert ("CronJob", "shop-report") in rendered.objects


def test_named_workloads_and_subcharts_of_a_chart_elsewhere(tmp_path):
    values = "{services: {web: {replicaCount: 2}, api: {replicaCount: 3}}, redis: {enabled: true}, mysql: {host: a}}"
    rendered = Rendered(tmp_path, depending_on("generic", values, source="https://example.invalid"))
    assert rendered.replicas == {"shop-web": 2, "shop-api": 3, "shop-redis": UNKNOWN}


def test_a_chart_that_installs_nothing_by_default_is_not_taken_for_read(tmp_path):
    files = {"chart/Chart.yaml": CHART, "chart/templates/web.yaml": f"{{{{ if .Values.web }}}}{WEB}{{{{ end }}}}"}
    assert "disable all workloads" in Rendered(tmp_path, files).unread["chart"]


def test_controllers_of_app_template(tmp_path):
    values = """{controllers: {main: {type: statefulset, replicas: 2, containers: {app: {
      image: {repository: a/b, tag: "1"}, probes: {liveness: {spec: {periodSeconds: 7}}}}}}}}"""
    rendered = Rendered(tmp_path, depending_on("app-template", values, source="https://example.invalid"))
    container = rendered["StatefulSet", "shop"].at("spec", "template", "spec", "containers", 0)
    assert rendered.replicas == {"shop": 2}
    assert (container["image"].value, container["livenessProbe"]["periodSeconds"].value) == ("a/b:1", 7)


@pytest.mark.parametrize(
    ("name", "values", "pods", "called"),
    [  # as `helm template` renders the charts that the technology files name
        ("postgresql", "{}", 1, "shop-postgresql"),
        ("postgresql", "{architecture: replication, readReplicas: {replicaCount: 2}}", 3, "shop-postgresql-primary"),
        ("postgresql", "{fullnameOverride: db}", 1, "db"),
        ("redis", "{}", 4, "shop-redis-master"),
        ("redis", "{architecture: standalone}", 1, "shop-redis-master"),
        ("redis", "{sentinel: {enabled: true}}", 3, "shop-redis"),
        ("valkey", "{replica: {replicaCount: 0}}", 1, "shop-valkey-primary"),
        ("kafka", "{}", 3, "shop-kafka"),
        ("mongodb", "{architecture: replicaset}", 3, "shop-mongodb-headless"),
        ("mysql", "{architecture: replication}", 2, "shop-mysql-primary"),
        ("minio", "{mode: distributed}", 4, "shop-minio"),
    ],
)
def test_well_known_charts(tmp_path, name, values, pods, called):
    rendered = Rendered(tmp_path, depending_on(name, values))
    assert list(rendered.replicas.values()) == [pods]
    assert ("Service", called) in rendered.objects
    assert rendered.unread == {}


def test_the_count_of_a_well_known_chart_stands_at_its_key(tmp_path):
    rendered = Rendered(tmp_path, depending_on("redis", "\n  auth: {}\n  architecture: standalone"))
    assert place(rendered["StatefulSet", "shop-redis"]["spec"]["replicas"]) == "values.yaml:3"
    rendered = Rendered(tmp_path, depending_on("redis", "{auth: {}}"))
    assert place(rendered["StatefulSet", "shop-redis"]["spec"]["replicas"]) == "values.yaml:1"


@pytest.mark.parametrize(("version", "source"), [("12.0.0", BITNAMI), ("99.0.0", "https://example.invalid")])
def test_defaults_hold_for_one_publisher_and_its_later_versions(tmp_path, version, source):
    assert Rendered(tmp_path, depending_on("redis", "{}", version, source)).replicas == {"shop-redis": UNKNOWN}


@pytest.mark.parametrize("slug", sorted(set(CHARTS.values())))
def test_each_key_of_a_well_known_chart_has_a_default(slug):
    for chart in Catalogue().technology(slug).charts:
        assert {key for layout in chart.layouts for key in (*layout.when, *layout.counts, *layout.needs)} <= set(
            chart.defaults
        )
        assert not chart.layouts[-1].when
