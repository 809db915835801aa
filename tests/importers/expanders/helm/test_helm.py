"""Charts render as Helm renders them; what is missing costs one value or one template; values keep their places."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from archlint.importers.expanders.helm.budget import Budget
from archlint.importers.expanders.helm.functions import call
from archlint.importers.expanders.helm.gotpl_library import PURE
from archlint.importers.expanders.helm.release import Release
from archlint.importers.reading.expanded import placed
from archlint.production.charts import RELEASE
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT
from tests.support.deployments.helm_charts import CHART, WEB, Rendered, config_map, place

CHARTS = Path(__file__).parents[4] / "fixtures" / "charts"
POD = WEB + "  template:\n    spec:\n      containers:\n        - name: web\n"


def container_of(workload):
    return workload.at("spec", "template", "spec", "containers", 0)


@pytest.mark.parametrize("environment", ["production", "staging"])
def test_objects_equal_those_of_helm(environment):
    recorded = yaml.safe_load_all((CHARTS / "recorded" / f"shop-{environment}.yaml").read_text("utf-8"))
    expected = {(item["kind"], item["metadata"]["name"]): item for item in recorded if item}
    for item in expected.values():
        item["metadata"]["namespace"] = None
    rendered = Rendered(CHARTS / "shop", environment=environment)
    objects = {
        key: {name: value for name, value in part.value.items() if name != RELEASE}
        for key, part in rendered.objects.items()
    }
    assert objects == expected
    assert rendered.unread == {}


def test_a_value_stands_at_the_key_that_decided_it():
    shop = Rendered(CHARTS / "shop")
    web = shop["Deployment", "shop-web"]
    feed = shop["Deployment", "feed"]
    container = container_of(web)
    assert place(web["spec"]["replicas"]) == "values-production.yaml:1"
    assert place(container.at("resources", "limits", "memory")) == "values-production.yaml:6"
    assert place(container.at("resources", "requests", "cpu")) == "values.yaml:7"
    assert place(container["readinessProbe"]) == "values.yaml:9"
    assert place(container.at("env", 1, "value")) == "values.yaml:16"
    assert place(shop["StatefulSet", "shop-sessions"]["spec"]["replicas"]) == "values-production.yaml:8"
    assert place(feed["spec"]["replicas"]) == "values.yaml:21"  # through include, fromYaml and toYaml


def test_what_no_value_decided_stands_in_the_template():
    shop = Rendered(CHARTS / "shop")
    web = shop["Deployment", "shop-web"]
    assert place(web["metadata"]["name"]) == "web.yaml:5"
    assert place(web["spec"]["revisionHistoryLimit"]) == "web.yaml:8"
    assert place(web.at("spec", "template", "metadata", "labels", "release")) == "_parts.tpl:3"
    assert place(shop["Deployment", "mail"]["spec"]["replicas"]) == "_parts.tpl:15"


def test_values_keep_their_places_in_an_application_of_argo(tmp_path):
    application = (
        "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata:\n  name: web\nspec:\n  source:\n    helm:\n"
        "      values: |\n        {{- toYaml .Values.web | nindent 8 }}\n"
    )
    files = {"Chart.yaml": CHART, "templates/web.yaml": application, "values.yaml": "web:\n  a: 1\n  replicas: 3\n"}
    values = Rendered(tmp_path, files)["Application", "web"].at("spec", "source", "helm", "values")
    assert (values["replicas"].value, place(values["replicas"])) == (3, "values.yaml:3")


@pytest.mark.parametrize(
    "action",
    [
        '{{ required "set it" .Values.key }}',
        '{{ required "set it" .Values.key | b64enc | quote }}',
        "{{ .Values.database.host }}",
        "{{ .Values.database.port | int }}",
        "{{ .Values.nothing }}",
        '{{ include "not.there" . }}',
        '{{ (lookup "v1" "Secret" "shop" "keys").data.key }}',
        '{{ index .Values "a" "b" }}',
        "{{ div 1 0 }}",
    ],
)
def test_what_is_missing_costs_one_value(tmp_path, action):
    rendered = Rendered(tmp_path, {"Chart.yaml": CHART, "templates/a.yaml": config_map(action) + "  other: 1\n"})
    assert rendered["ConfigMap", "settings"]["data"].value == {"result": UNKNOWN, "other": 1}
    stops = any(words in action for words in ("required", "database", "include", "index", "div"))
    assert [entry.is_rejected for entry in rendered.repository.inventory.of("unread")] == [True] * stops


def test_the_short_way_to_quote_gives_what_the_library_gives():
    for values in (*([f"a{chr(code)}"] for code in range(300)), [""], [1], ["a", "b"]):
        assert call("quote", values, Budget()) == PURE["quote"](*values)


def test_fail_does_not_stop_a_template(tmp_path):
    files = {"Chart.yaml": CHART, "values.yaml": "replicaCount: 2", "templates/a.yaml": '{{ fail "no key" }}' + WEB}
    assert Rendered(tmp_path, files).replicas == {"shop": 2}


def test_a_tag_that_the_pipeline_sets_is_unknown(tmp_path):
    template = POD + '          image: "shop/web:{{ .Values.tag }}"\n'
    rendered = Rendered(tmp_path, {"Chart.yaml": CHART, "templates/a.yaml": template})
    assert container_of(rendered["Deployment", "shop"])["image"].value == f"shop/web:{UNKNOWN_TEXT}"


def test_what_a_missing_helper_would_print_is_unknown_and_not_absent(tmp_path):
    template = POD + (
        '          resources: {{- include "lib.resources" . | nindent 12 }}\n'
        '          {{- include "lib.probes" . | nindent 10 }}\n'
        "        - name: proxy\n"
        "          env:\n"
        "            - {name: A, value: b}\n"
        '            {{- include "lib.variables" . | nindent 12 }}\n'
    )
    workload = Rendered(tmp_path, {"Chart.yaml": CHART, "templates/a.yaml": template})["Deployment", "shop"]
    web, proxy = workload.at("spec", "template", "spec", "containers").each()
    assert web["resources"].is_unknown
    assert web["livenessProbe"].is_unknown
    assert not proxy["livenessProbe"]
    assert proxy["env"].value == [{"name": "A", "value": "b"}, UNKNOWN]


@pytest.mark.parametrize(
    ("template", "reason"),
    [
        ("{{ if }}", "invalid Helm template syntax"),
        ("{{ nosuchfunction 1 }}", "invalid Helm template syntax"),
        ('{{- template "shop.secret" . }}', "helper"),
        ("a: b: {{ 1 }}", "doesn't render to valid YAML"),
        (b"\x00GITCRYPT\x00", "encrypted"),
    ],
)
def test_a_broken_template_costs_no_other(tmp_path, template, reason):
    files = {"Chart.yaml": CHART, "values.yaml": "replicaCount: 2", "templates/a.yaml": WEB}
    rendered = Rendered(tmp_path, {**files, "templates/b.yaml": template})
    assert rendered.replicas == {"shop": 2}
    assert reason in rendered.unread["b.yaml"]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_files_as_windows_saves_them(tmp_path, encoding):
    files = {
        "Chart.yaml": CHART,
        "values.yaml": "a: 1\nreplicaCount: 2\n",
        "templates/a.yaml": f"{WEB}---\n{config_map(1)}",
    }
    rendered = Rendered(tmp_path, {name: text.replace("\n", "\r\n").encode(encoding) for name, text in files.items()})
    assert place(rendered["Deployment", "shop"]["spec"]["replicas"]) == "values.yaml:2"
    assert place(rendered["ConfigMap", "settings"]["data"]["result"]) == "a.yaml:13"


def test_a_chart_of_bitnami_s_kind_renders_without_its_library(tmp_path):
    template = """apiVersion: {{ include "common.capabilities.deployment.apiVersion" . }}
kind: Deployment
metadata:
  name: {{ include "common.names.fullname" . }}-web
  labels: {{- include "common.labels.standard" (dict "customLabels" .Values.labels "context" $) | nindent 4 }}
spec:
  replicas: {{ .Values.replicaCount }}
  template:
    spec:
      affinity: {{- include "common.affinities.pods" . | nindent 8 }}
      containers:
        - image: {{ include "common.images.image" (dict "imageRoot" .Values.image "global" .Values.global) }}
          env: {{- include "common.tplvalues.render" (dict "value" .Values.env "context" $) | nindent 12 }}
"""
    values = """replicaCount: 3
labels: {team: till}
image: {registry: example.org, repository: shop/web, tag: "1.2"}
env: [{name: HOST, value: "{{ .Release.Name }}-db"}]
"""
    chart = CHART + "dependencies: [{name: common, repository: oci://example.invalid/bitnamicharts}]\n"
    rendered = Rendered(tmp_path, {"Chart.yaml": chart, "values.yaml": values, "templates/a.yaml": template})
    web = rendered["Deployment", "shop-web"]
    assert rendered.replicas == {"shop-web": 3}
    assert web["metadata"]["labels"].value == {
        "team": "till",
        "app.kubernetes.io/name": "shop",
        "app.kubernetes.io/instance": "shop",
    }
    assert container_of(web).value == {
        "image": "example.org/shop/web:1.2",
        "env": [{"name": "HOST", "value": "shop-db"}],
    }
    assert web.at("spec", "template", "spec", "affinity").is_unknown


@pytest.mark.parametrize("source", ["file://../base", "https://charts.example.invalid"])
def test_a_dependency_that_lies_elsewhere_in_the_repository(tmp_path, source):
    files = {
        "shop/Chart.yaml": CHART + f"dependencies: [{{name: base, version: 2.x, repository: '{source}'}}]\n",
        "shop/values.yaml": "base: {replicaCount: 5}",
        "base/Chart.yaml": "name: base\nversion: 2.1.0\n",
        "base/templates/web.yaml": WEB,
    }
    rendered = Rendered(tmp_path, files)
    assert (rendered.replicas, rendered.unread) == ({"shop": 5}, {})


def test_releases_of_one_chart_do_not_see_what_another_changed(tmp_path):
    template = WEB + '{{ $_ := set .Values "replicaCount" 9 }}'
    rendered = Rendered(tmp_path, {"Chart.yaml": CHART, "values.yaml": "replicaCount: 2", "templates/a.yaml": template})
    origin = rendered["Deployment", "shop"].origin
    [again] = rendered.charts.render(Release("again", "till", "", "shop", (placed({}, origin),), origin), [])
    assert (again["spec"]["replicas"].value, again["metadata"]["namespace"].value) == (2, "till")
