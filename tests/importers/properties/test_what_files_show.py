"""Environments by a variable, Services of one pod, dumps as backups, and charts that production does not enable."""

from __future__ import annotations

import json
import re

import pytest


def root(value, variable="env", resource="aws_sqs_queue"):
    backend = 'terraform {\n  backend "s3" {}\n}\n'
    queue = f'resource "{resource}" "it" {{\n  name = "it-${{local.{variable}}}"\n}}\n'
    return f'{backend}locals {{\n  {variable} = "{value}"\n}}\n{queue}'


def roots_read(imported):
    return set(re.findall(r"from (\w)/main.tf:", imported.text()))


@pytest.mark.parametrize(
    ("variable", "third", "environment", "expected"),
    [
        ("env", root("otter"), None, {"a"}),
        ("env", root("otter"), "otter", {"c"}),
        ("env", root("shared"), None, {"a", "c"}),
        ("label", root("otter", "label"), None, {"a"}),
        ("label", root("otter", "label", "aws_dynamodb_table"), None, {"a", "c"}),
    ],
)
def test_another_value_of_the_variable_is_another_environment(searched, variable, third, environment, expected):
    files = {"a/main.tf": root("production", variable), "b/main.tf": root("staging", variable), "c/main.tf": third}
    assert roots_read(searched(files, environment=environment)) == expected


def test_values_that_name_no_usual_environments_set_nothing_aside(searched):
    assert len(roots_read(searched({"a/main.tf": root("heron"), "b/main.tf": root("otter")}))) == 2


def document(kind, name, spec, version="v1"):
    return json.dumps({"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec})


def workload(kind, name, image, **container):
    pod = {"containers": [{"name": name, "image": image, **container}]}
    template = {"metadata": {"labels": {"app": name}}, "spec": pod}
    spec = {"replicas": 3, "selector": {"matchLabels": {"app": name}}, "template": template}
    return document(kind, name, spec, "apps/v1")


def drafted(searched, *documents):
    return searched({"k8s/all.yaml": "\n---\n".join(documents)}).finished.data


def pod_service(index, selector):
    return document("Service", f"shelf-{index}", {"selector": selector, "ports": [{"port": 80}]})


def by_name(index):
    return pod_service(index, {"statefulset.kubernetes.io/pod-name": f"files-{index}"})


def caller(*indexes):
    variables = [{"name": f"SHELF_{index}_URL", "value": f"http://shelf-{index}"} for index in indexes]
    return workload("Deployment", "web", "shop/web:1", env=variables)


@pytest.mark.parametrize(
    "selector",
    [
        {"statefulset.kubernetes.io/pod-name": "files-0"},
        {"app": "files", "statefulset.kubernetes.io/pod-name": "files-0"},
        {"app": "files", "apps.kubernetes.io/pod-index": "0"},
    ],
)
def test_a_service_that_selects_one_pod_has_one_instance(searched, selector):
    files = workload("StatefulSet", "files", "shop/files:1")
    services = drafted(searched, files, pod_service(0, selector), caller(0))["services"]
    assert [call["to"] for call in services["web"]["calls"]] == ["files-0"]
    assert (services["files-0"]["replicas"], services["files"]["replicas"]) == (1, 3)


@pytest.mark.parametrize(("indexes", "failover"), [((0,), "none"), ((0, 1), None)])
def test_a_caller_with_several_addresses_is_tied_to_no_pod(searched, indexes, failover):
    data = drafted(searched, workload("StatefulSet", "files", "mongo:8"), by_name(0), by_name(1), caller(*indexes))
    assert data["datastores"]["files"].get("failover") == failover
    assert set(data["services"]) == {"web"}


@pytest.mark.parametrize(
    ("script", "is_suspended", "every"),
    [
        ("pg_dump -h db shop > /out/dump.sql", False, "1d"),
        ("pg_dump -h db shop > /out/dump.sql", True, None),
        ("pg_dump -h db --schema-only shop", False, None),
        ("pg_dump -h db shop | psql -h elsewhere shop", False, None),
        ("mysqldump -h db shop", False, None),
    ],
)
def test_a_job_that_dumps_a_database_is_its_backup(searched, script, is_suspended, every):
    pod = {"containers": [{"name": "job", "image": "shop/tools:1", "command": ["sh", "-c", script]}]}
    spec = {"schedule": "0 2 * * *", "suspend": is_suspended, "jobTemplate": {"spec": {"template": {"spec": pod}}}}
    service = document("Service", "db", {"selector": {"app": "db"}, "ports": [{"port": 5432}]})
    job = document("CronJob", "nightly", spec, "batch/v1")
    store = drafted(searched, workload("StatefulSet", "db", "postgres:17"), service, job)["datastores"]["db"]
    assert store.get("backup", {}).get("every") == every


def chart(folder, template):
    name = folder.rpartition("/")[2]
    metadata = f"apiVersion: v2\nname: {name}\nversion: 1.0.0\n"
    return {f"{folder}/Chart.yaml": metadata, f"{folder}/templates/it.yaml": template}


CHARTS = chart("apps/web", workload("Deployment", "web", "shop/web:1"))
CHARTS |= chart("apps/extra", workload("Deployment", "extra", "shop/extra:1"))
APPLICATIONS = """\
{{- range $name, $on := .Values.apps }}{{- if $on }}
---
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: {{ $name }} }
spec:
  source:
    repoURL: https://example.com/shop.git
    path: apps/{{ $name }}
{{- end }}{{- end }}
"""
RELEASES = """\
resource "helm_release" "web" {
  name  = "web"
  chart = "./apps/web"
}
resource "helm_release" "extra" {
  count = %s ? 1 : 0
  name  = "extra"
  chart = "${path.module}/apps/extra"
}
"""


def by_argo(switch):
    return chart("root", APPLICATIONS) | {"root/values.yaml": f"apps: {{web: true, extra: {switch}}}\n"}


def by_terraform(switch):
    return {"main.tf": RELEASES % switch}


@pytest.mark.parametrize("deployer", [by_argo, by_terraform])
@pytest.mark.parametrize(("switch", "expected"), [("false", {"web"}), ("true", {"web", "extra"})])
def test_a_chart_that_production_does_not_enable_is_not_deployed(searched, deployer, switch, expected):
    assert set(searched(CHARTS | deployer(switch)).finished.data["services"]) == expected
