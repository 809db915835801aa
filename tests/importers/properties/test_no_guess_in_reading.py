"""What the files do not show is not filled in from something else, and a Fix names what its object has."""

from __future__ import annotations

import json

import pytest

from tests.support.deployments.links import cluster, service, workload
from tests.support.gate.repository import write
from tests.support.gate.running import FILES, codes
from tests.support.gate.safeguards import change, resource, terraform
from tests.support.gate.shop import CHART

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

APPLICATION = {
    "Dockerfile": 'FROM python:3.13\nCOPY . .\nCMD ["gunicorn", "--workers", "3", "shop.wsgi"]\n',
    "requirements.txt": "gunicorn\n",
}
PLUGIN = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop}
spec: {destination: {namespace: shop}, source: {path: chart, plugin: {name: secrets}}}
"""
ALIASES = "x-0: &a0 [1, 2, 3, 4, 5, 6, 7, 8, 9]\n" + "".join(
    f"x-{level}: &a{level} [{', '.join([f'*a{level - 1}'] * 9)}]\n" for level in range(1, 7)
)


@pytest.mark.parametrize(
    ("image", "files", "is_ours"),
    [
        ("metabase/metabase:v0.56.3", {}, False),
        ("quay.io/keycloak/keycloak:26.0", {}, False),
        ("registry.example.org/tickets:1.2", {}, True),
        ("acme/tickets:4f9c2d1", {}, True),
        ("acme/tickets:1.2", {".github/workflows/deploy.yml": "run: docker build -t acme/tickets .\n"}, True),
    ],
)
def test_the_only_image_gets_the_code_of_the_repository_if_something_ties_them(archlint, image, files, is_ours):
    write(APPLICATION | files | cluster(workload("main", image)))
    assert ("processes: 3" in archlint("import", "auto", ".").out) == is_ours


def test_a_chart_that_a_plug_in_renders_is_not_judged_by_its_defaults(archlint):
    write(CHART | {"chart/values.yaml": "image: bitnami/nginx:1.25.3\nreplicaCount: 1\n", "argo/shop.yaml": PLUGIN})
    report = json.loads(archlint("check", *FILES, "--format", "json").out)
    assert {finding["severity"] for finding in report["findings"]} == {"info"}
    assert "LAW120" not in codes(report["findings"])


@pytest.mark.parametrize("name", ["compose.yaml", "stack.yml"])
@pytest.mark.parametrize("services", [" {web: {image: a}}", "\n  # the shop\n\n  web: &web\n    image: a"])
def test_a_compose_file_past_a_limit_is_named_as_not_read(archlint, name, services):
    write(cluster(workload("api")) | {name: f"{ALIASES}services:{services}\n"})
    assert f"Not read: broken file {name}" in archlint("check", *FILES, "--format", "concise").out


def test_the_fix_of_a_stateful_set_names_its_own_key(archlint):
    all_at_once = "3\n  updateStrategy: {rollingUpdate: {maxUnavailable: 100%}}"
    entry = service("web", "80").replace("spec: {", "spec: {type: LoadBalancer, ")
    write(cluster(workload("web", count=all_at_once), entry))
    (finding,) = json.loads(archlint("check", *FILES, "--select", "OPS092", "--format", "json").out)["findings"]
    assert "`updateStrategy.rollingUpdate.maxUnavailable` to 1" in finding["remedy"]


@pytest.mark.parametrize(
    ("type", "edit", "stopped_by"),
    [
        ("google_storage_bucket", "<hierarchical_namespace { enabled = true }|>", ["CHG001"]),
        ("google_storage_bucket", "<hierarchical_namespace { enabled = false }|>", []),
        ("google_spanner_database", '<encryption_config { kms_key_name = "a" }|>', ["CHG001"]),
        ("aws_elasticache_replication_group", "<port = 6380|>", ["CHG001"]),
        ("aws_elasticache_replication_group", "<port = 6379|>", []),
        ("google_alloydb_cluster", "<|deletion_protection = false>", ["CHG006"]),
        ("google_alloydb_cluster", "<deletion_protection = true|>", []),
        ("google_memorystore_instance", "<|deletion_protection_enabled = false>", ["CHG006"]),
    ],
)
def test_a_line_that_comes_or_goes_is_judged_by_the_default_of_its_provider(gate, type, edit, stopped_by):
    change(terraform(resource(type, edit)))
    assert codes(gate(*FILES, "--select", "CHG")) == stopped_by
