"""Findings about objects and plans are selected, accepted and written like all others."""

from __future__ import annotations

import json
import subprocess

import pytest

pytestmark = pytest.mark.tier("ci")

SERVICES = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec: {template: {spec: {containers: [{name: web, image: "shop/web:1"}]}}}
---
apiVersion: v1
kind: Service
metadata: {name: shop}
spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}
---
apiVersion: v1
kind: Service
metadata: {name: admin}
spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}
"""
FILES = ("--from", "auto", ".", "--select", "KUB002")
CHECK = ("check", *FILES, "--fail-on", "warning")


@pytest.fixture
def folder(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "shop.yaml").write_text(SERVICES)
    return tmp_path


def test_a_comment_accepts_a_finding_about_what_is_no_component(archlint, folder):
    assert archlint(*CHECK).code == 1
    (folder / "shop.yaml").write_text(SERVICES.rstrip() + "  # archlint: ignore[KUB002] another cluster\n")
    assert archlint(*CHECK).code == 0


def test_a_baseline_follows_an_object_into_another_file(archlint, folder):
    assert archlint("baseline", "write", *FILES, "--reason", "another cluster").code == 0
    (folder / "shop.yaml").unlink()
    (folder / "services.yaml").write_text("---\n".join(reversed(SERVICES.split("---\n"))))
    assert archlint(*CHECK, "--baseline", ".archlint-baseline.json").code == 0


def test_a_plan_that_leaves_nothing_is_judged_and_its_password_is_not_shown(archlint, folder):
    change = {"actions": ["delete"], "before": {"password": "planted-secret"}}
    store = {"address": "aws_db_instance.orders", "type": "aws_db_instance", "name": "orders", "change": change}
    plan = {"format_version": "1.2", "planned_values": {}, "resource_changes": [store]}
    (folder / "plan.json").write_text(json.dumps(plan))
    result = archlint("check", "--from", "terraform", "plan.json", "--format", "json")
    assert [finding["code"] for finding in json.loads(result.out)["findings"]] == ["CHG002"]
    assert "planted-secret" not in result.out + result.err


def codes(archlint, *arguments):
    findings = json.loads(archlint("check", "--from", "auto", *arguments, "--format", "json").out)["findings"]
    return [finding["code"] for finding in findings if not finding["suppressed"]]


def write_root(folder, label, more=""):
    folder.mkdir(parents=True, exist_ok=True)
    store = f'resource "aws_db_instance" "{label}" {{\n  engine = "postgres"\n  backup_retention_period = 0\n}}\n'
    (folder / "main.tf").write_text(store + more)


BACKUPS = ("--select", "OPS010", "--baseline", "known.json")


@pytest.mark.parametrize(("moves", "found"), [(("ab", "bc"), []), (("bc",), ["OPS010"])])
def test_a_baseline_follows_moved_blocks(archlint, folder, moves, found):
    write_root(folder / "infra", "a")
    archlint("baseline", "write", "--from", "auto", ".", *BACKUPS)
    blocks = (f"moved {{\n  from = aws_db_instance.{old}\n  to = aws_db_instance.{new}\n}}\n" for old, new in moves)
    write_root(folder / "infra", "c", "".join(blocks))
    assert codes(archlint, ".", *BACKUPS) == found


def test_a_baseline_follows_a_root_that_moves_and_accepts_no_copy_of_it(archlint, folder):
    write_root(folder / "one", "orders")
    archlint("baseline", "write", "--from", "auto", ".", *BACKUPS)
    (folder / "one").rename(folder / "two")
    assert codes(archlint, ".", *BACKUPS) == []
    write_root(folder / "one", "orders")
    assert codes(archlint, ".", *BACKUPS) == codes(archlint, "two", *BACKUPS) == ["OPS010"]


def test_a_module_behind_a_link_is_no_root_of_its_own(archlint, folder):
    write_root(folder / "shared", "orders")
    write_root(folder / "live", "users", 'module "orders" { source = "./store" }\n')
    (folder / "live/store").symlink_to("../shared")
    report = json.loads(archlint("check", "--from", "auto", ".", "--format", "json").out)
    assert "shared" not in [entry["path"] for entry in report["inventory"]["entries"] if entry["role"] == "deploys"]


def test_a_name_like_an_extension_key_is_judged(archlint, folder):
    write_root(folder / "infra", "x-rays")
    assert codes(archlint, ".", "--select", "OPS010") == ["OPS010"]


def test_the_inventory_names_the_rule_for_variable_files(archlint, folder):
    write_root(folder / "infra", "orders")
    for name in ("blue", "staging"):
        (folder / f"infra/{name}.tfvars").write_text("size = 1")
    (folder / "archlint.toml").write_text('roles = {"blue.tfvars" = "deploys"}')
    report = json.loads(archlint("check", "--from", "auto", ".", "--format", "json").out)
    rules = {entry["path"]: entry["rule"] for entry in report["inventory"]["entries"]}
    assert (rules["infra/blue.tfvars"], rules["infra/staging.tfvars"]) == ("configured", "other-alternative")


def test_reports_name_the_rule_of_a_bundle(archlint, folder):
    command = "check", "--from", "auto", ".", "--select", "LIM190/cpu-limit", "--format"
    (result,) = json.loads(archlint(*command, "sarif").out)["runs"][0]["results"]
    assert (result["ruleId"], result["properties"]["rule"]) == ("LIM190", "cpu-limit")
    for form in ("full", "github", "gitlab", "markdown"):
        assert "LIM190/cpu-limit" in archlint(*command, form).out, form


def test_the_limits_of_a_helper_are_not_those_of_the_main_container(archlint, folder):
    helper = "{name: proxy, image: envoy, resources: {limits: {cpu: 1, memory: 1Gi}}}, "
    (folder / "shop.yaml").write_text(SERVICES.replace("containers: [", f"containers: [{helper}"))
    assert codes(archlint, ".", "--select", "LIM190/cpu-limit") == ["LIM190"]


def test_a_comment_at_the_name_accepts_a_missing_limit(archlint, folder):
    (folder / "shop.yaml").write_text(SERVICES.replace("web}", "web}  # archlint: ignore[LIM190/cpu-limit] a tool", 1))
    assert codes(archlint, ".", "--select", "LIM190/cpu-limit,MAN014") == []


QUEUE = """\
variable "queue" {}
resource "aws_sqs_queue" "jobs" { name = var.queue }
resource "aws_lambda_function" "work" { timeout = 60 }
resource "aws_lambda_event_source_mapping" "jobs" {
  event_source_arn = aws_sqs_queue.jobs.arn
  function_name    = aws_lambda_function.work.arn
}
"""


def fingerprints(archlint, root):
    findings = json.loads(archlint("check", "--from", "auto", ".", "--format", "json").out)["findings"]
    return {own["fingerprint"] for own in findings if own["file"].startswith(root) and own["component"]}


def test_fingerprints_outlast_neighbours_and_the_name_of_a_queue(archlint, folder):
    write_root(folder / "pay", "orders", QUEUE)
    before = fingerprints(archlint, "pay/")
    write_root(folder / "audit", "backup", QUEUE)
    (folder / "pay/terraform.tfvars").write_text('queue = "payments"')
    assert len(before) > 2
    assert fingerprints(archlint, "pay/") == before


def test_a_baseline_of_the_files_holds_under_a_live_manifest(archlint, folder):
    write_root(folder / "infra", "orders")
    archlint("baseline", "write", "--from", "auto", ".", *BACKUPS)
    (folder / "archlint.yaml").write_text("archlint: 1\nsystem: {name: shop}\nfrom: auto\n")
    assert [archlint("check", *options).code for options in (BACKUPS, BACKUPS[:2])] == [0, 1]


PODS = SERVICES.partition("---")[0].replace("spec: {template", "spec: {replicas: 3, template")
CHART = {
    "web/Chart.yaml": "{apiVersion: v2, name: web, version: 1.0.0}",
    "web/values.yaml": "count: 3",
    "web/templates/web.yaml": PODS.replace("replicas: 3", "replicas: {{ .Values.count }} "),
}
ONE = "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: web}\nspec: {replicas: 1}\n"
STORE = 'variable "az" { default = true }\nresource "aws_db_instance" "a" {\n engine = "mysql"\n multi_az = var.az\n}\n'
INCLUDED = {
    "patch": {
        "kustomization.yaml": "{resources: [a.yaml], patches: [{path: mine.yaml}]}",
        "a.yaml": PODS,
        "mine.yaml": ONE,
    },
    "component": {
        "app/kustomization.yaml": "{resources: [a.yaml], components: [../mine]}",
        "app/a.yaml": PODS,
        "mine/kustomization.yaml": "{kind: Component, replicas: [{name: web, count: 1}]}",
    },
    "values": {
        **CHART,
        "helmfile.yaml": "releases: [{name: web, chart: ./web, values: [mine.yaml]}]",
        "mine.yaml": "count: 1",
    },
    "variables": {"main.tf": STORE, "mine.auto.tfvars": "az = false"},
    "override": {"main.tf": STORE, "mine_override.tf": 'resource "aws_db_instance" "a" { multi_az = false }'},
    "include": {
        "compose.yaml": "include: [mine/db.yaml]\nservices: {web: {image: shop/web}}",
        "mine/db.yaml": "services: {db: {image: 'postgres:17'}}",
    },
}


@pytest.mark.parametrize("files", INCLUDED.values(), ids=INCLUDED)
def test_a_role_keeps_out_what_production_includes(archlint, folder, files):
    (folder / "shop.yaml").unlink()
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    assert "# from mine" in archlint("import", "auto", ".").out
    (folder / "archlint.toml").write_text('roles = {"mine*" = "development"}')
    result = archlint("import", "auto", ".")
    assert (result.code, "# from mine" in result.out) == (0, False)


def test_a_definition_of_a_removed_version_is_found_in_a_chart(archlint, folder):
    definition = "apiVersion: apiextensions.k8s.io/v1beta1\nkind: CustomResourceDefinition\nmetadata: {name: a}\n"
    for name, text in {**CHART, "web/templates/definition.yaml": definition}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    assert codes(archlint, "web", "--select", "KUB004") == ["KUB004"]


def test_services_alone_fail_by_their_findings_and_never_pass(archlint, folder):
    services = SERVICES.partition("---\n")[2]
    (folder / "shop.yaml").write_text(services)
    for level, code in (("warning", 1), ("never", 2)):
        result = archlint("check", *FILES, "--fail-on", level)
        assert (result.code, "KUB002" in result.out) == (code, True)
    (folder / "shop.yaml").write_text(services.replace("30080", "30081", 1))
    result = archlint(*CHECK)
    assert (result.code, result.out, "no components found" in result.err) == (2, "", True)


@pytest.mark.parametrize(("version", "places"), [("v1beta1", [("chart/crds/carts.yaml", 2)]), ("v1", [])])
def test_the_definitions_of_a_chart_have_an_api_version_too(archlint, folder, version, places):
    (folder / "chart/crds").mkdir(parents=True)
    (folder / "chart/templates").mkdir()
    (folder / "shop.yaml").rename(folder / "chart/templates/shop.yaml")
    (folder / "chart/Chart.yaml").write_text("{apiVersion: v2, name: shop, version: 1.0.0}\n")
    (folder / "chart/crds/carts.yaml").write_text(
        f"kind: CustomResourceDefinition\napiVersion: apiextensions.k8s.io/{version}\nmetadata: {{name: carts}}\n"
    )
    report = json.loads(archlint("check", "--from", "auto", ".", "--select", "KUB004", "--format", "json").out)
    assert [(finding["file"], finding["line"]) for finding in report["findings"]] == places


POD = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: "shop/web:1", ports: [{name: http, containerPort: 80}], %s}]}
---
{apiVersion: v1, kind: Service, metadata: {name: web}, spec: {selector: {app: web}, ports: [{port: 80, %s}]}}
"""


@pytest.mark.parametrize(
    ("text", "wrong", "right"),
    [
        (POD % ("readinessProbe: {tcpSocket: {port: htp}}", ""), "htp", "http"),
        (POD % ("readinessProbe: {tcpSocket: {port: htp}}", ""), "http", "htp"),
        (POD % ("", "targetPort: htp"), "htp", "http"),
        (POD % ("lifecycle: {preStop: {sleep: {seconds: 99}}}", ""), "99", "5"),
        (SERVICES, "30080", "30081"),
    ],
    ids=["probe", "declared port", "target port", "sleep", "node port"],
)
def test_a_wrong_value_that_becomes_a_variable_is_not_fixed(archlint, folder, text, wrong, right):
    (folder / "shop.yaml").write_text(text)
    for command in ("init -q", "add .", "-c user.name=t -c user.email=t@example.org commit -qm first"):
        subprocess.run(["git", *command.split()], check=True)

    def gate(value):
        (folder / "shop.yaml").write_text(text.replace(wrong, value, 1))
        result = archlint("check", "--from", "auto", "--select", "KUB", "--new-since", "HEAD", "--fail-on", "warning")
        assert ("Passed" in result.out) is (value == right)
        return result.code, "1 finding fixed" in result.out, "no longer checked" in result.out + result.err

    assert gate(right) == (0, True, False)
    assert gate('"${VALUE}"') == (0, False, True)
