"""A part that runs, stores and protects nothing only makes a verdict "Incomplete" if production loses it."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES, codes, not_judged
from tests.support.gate.steps import SINCE, WEB, apply, report_of, verdict_in

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

RESOURCE = "main.tf", 'resource "NAME" "this" {\n  label = "v1.0"\n  wanted = true\n}\n'
MODULE = "main.tf", 'module "this" {\n  source = "acme/NAME/aws"\n  label = "v1.0"\n  wanted = true\n}\n'
STACK = "stack.yaml", "Resources:\n  This:\n    Type: NAME\n    Properties:\n      Label: v1.0\n      Wanted: true\n"
OBJECT = (
    "k8s/it.yaml",
    "apiVersion: a.io/v1\nkind: NAME\nmetadata: {name: it}\nspec:\n  forProvider: v1.0\n  wanted: true\n",
)
CHART = (
    "k8s/it.yaml",
    "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: it}\nspec:\n"
    "  chart: {spec: {chart: NAME, version: v1.0, sourceRef: {kind: HelmRepository, name: a}}}\n"
    "  values:\n    wanted: true\n",
)
PARTS = [
    pytest.param(*RESOURCE, "azurerm_search_shared_private_link_service", "oci_core_nat_gateway", id="resource"),
    pytest.param(*MODULE, "notify-slack", "notification-sender", id="module"),
    pytest.param(*STACK, "AWS::ResourceExplorer2::Index", "AWS::SageMaker::Endpoint", id="stack"),
    pytest.param(*OBJECT, "RoleAssignment", "Warehouse", id="object"),
    pytest.param(*OBJECT, "VMServiceScrape", "VMCluster", id="scrape target"),
    pytest.param(*CHART, "cert-manager", "invoice-exporter", id="chart"),
]


@pytest.mark.parametrize(("file", "text", "auxiliary", "needed"), PARTS)
def test_adding_a_part_counts_if_it_may_run_or_store_something(archlint, file, text, auxiliary, needed):
    commit({"k8s/web.yaml": WEB})
    write({file: text.replace("NAME", auxiliary)})
    assert verdict_in(report_of(archlint, *FILES)) == "Passed"
    assert verdict_in(report_of(archlint, *FILES, *SINCE)) == "Passed"
    write({file: text.replace("NAME", needed)})
    assert verdict_in(report_of(archlint, *FILES, *SINCE)) == "Incomplete"


@pytest.mark.parametrize(("file", "text", "auxiliary", "needed"), PARTS)
@pytest.mark.parametrize(
    ("change", "verdict"), [(("v1.0", "v1.1"), "Passed"), (("true", "false"), "Incomplete"), (None, "Incomplete")]
)
def test_only_removing_or_reducing_it_counts(archlint, file, text, auxiliary, needed, change, verdict):
    commit({"k8s/web.yaml": WEB, file: text.replace("NAME", auxiliary)})
    apply({file: change})
    assert verdict_in(report_of(archlint, *FILES, *SINCE)) == verdict


def test_removing_one_of_several_instances_counts(gate):
    links = 'resource "mongodbatlas_privatelink_endpoint" "this" {\n  for_each = toset(["a", "b"])\n}\n'
    commit({"k8s/web.yaml": WEB, "main.tf": links})
    edit("main.tf", ', "b"', "")
    gate(*FILES)
    assert not_judged(gate.report) == ["main.tf"]


def chart(line: str, kind: str = "ConfigMap") -> dict[str, str]:
    return {
        "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
        "web/values.yaml": "replicas: 3\nimage: {}\n",
        "web/templates/web.yaml": WEB.replace("replicas: 3", "replicas: {{ .Values.replicas }}"),
        "web/templates/data.yaml": f"apiVersion: v1\nkind: {kind}\nmetadata: {{name: web}}\ndata:\n  a: x{line}\n",
    }


TOKEN = '{{ required "set it" .Values.mailToken }}'
HOST = '{{ required "set it" .Values.host }}'


@pytest.mark.parametrize(
    ("line", "kind", "verdict"),
    [
        (TOKEN, "ConfigMap", "Passed"),
        (HOST, "Secret", "Passed"),
        ("{{ .Values.aws.id }}", "Secret", "Passed"),
        ('{{ .Values.image.tag | required "set it" }}', "ConfigMap", "Passed"),
        ('{{ if not .Values.password }}{{ fail "set a password" }}{{ end }}', "ConfigMap", "Passed"),
        (HOST, "ConfigMap", "Incomplete"),
        (TOKEN + HOST, "ConfigMap", "Incomplete"),
    ],
)
def test_a_secret_that_both_revisions_lack_is_an_unknown_value(archlint, gate, line, kind, verdict):
    commit(chart(line, kind))
    edit("web/Chart.yaml", "1.0.0", "1.0.1")
    assert verdict_in(report_of(archlint, *FILES)) == verdict
    assert verdict_in(report_of(archlint, *FILES, *SINCE)) == verdict
    edit("web/values.yaml", "replicas: 3", "replicas: 1")
    assert gate(*FILES)


@pytest.mark.parametrize(("base", "head"), [("", TOKEN), (TOKEN, TOKEN + HOST), (TOKEN, TOKEN.replace("mail", "sms"))])
def test_a_value_that_only_the_change_lacks_does_not_pass(gate, base, head):
    commit(chart(base))
    write(chart(head))
    assert codes(gate(*FILES)) == ["CHG090"] or not_judged(gate.report)


def test_the_cache_keeps_the_classification(archlint, monkeypatch, tmp_path):
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    commit(chart(TOKEN) | {"infra/main.tf": RESOURCE[1].replace("NAME", "aws_glue_job")})
    for objective in ("99.9%", "99.9%", "99.5%"):
        report = report_of(archlint, *FILES[:-1], objective)
        assert 'exclude = ["infra/main.tf#aws_glue_job.this"]' in report
        assert "not needed for the verdict: Helm value web" in report


def test_a_blocked_change_names_unneeded_and_skipped_files_only_in_full(archlint):
    service = (
        "services:\n  db: {image: 'postgres:17', volumes: ['data:/var/lib/postgresql/data']}\nvolumes: {data: {}}\n"
    )
    commit(chart(TOKEN) | {"compose.prod.yaml": service, "examples/compose.yaml": service})
    write({"compose.prod.yaml": "services:\n  db: {image: 'postgres:17'}\n"})
    for format, is_shown in (("text", False), ("markdown", False), ("full", True)):
        result = archlint("gate", "HEAD", "--format", format)
        assert result.code == 1
        assert ("Skipped" in result.out, "not needed" in result.out) == (is_shown, is_shown)


@pytest.mark.parametrize(
    "given", ["web/missing.yaml", "web/values-extra.yaml", "../given.yaml", "../prod-secrets.yaml"]
)
@pytest.mark.parametrize("region", ["eu", "us"])
def test_passing_the_missing_values_keeps_those_of_each_environment(gate, given, region):
    production_values = "replicas: 3\nimage: {tag: a}\n"
    commit(chart(HOST) | {"web/values-prod-eu.yaml": production_values, "web/values-prod-us.yaml": production_values})
    commit({given: "host: shop\nimage: {tag: b}\n"})
    edit(f"web/values-prod-{region}.yaml", "replicas: 3", "replicas: 1")
    assert gate(*FILES, "--values", given)
    assert not_judged(gate.report) == []


@pytest.mark.parametrize(("given", "blocks"), [('owner = "shop"\n', True), ("days = 14\n", False)])
def test_a_variable_file_only_replaces_the_file_that_it_overrides(gate, given, blocks):
    variables = 'variable "owner" {}\nvariable "days" {}\nvariable "standby" { default = true }\n'
    database = 'resource "aws_db_instance" "orders" {\n  engine = "postgres"\n  multi_az = var.standby\n}\n'
    commit({"main.tf": variables + database, "prod.tfvars": "days = 7\nstandby = true\n", "../given.tfvars": given})
    edit("prod.tfvars", "true", "false")
    assert bool(gate(*FILES, "--var-file", "../given.tfvars")) == blocks


@pytest.mark.parametrize(("name", "unread"), [("passwords.yml", False), ("main.yml", True)])
def test_rotating_an_encrypted_password_passes(gate, name, unread):
    path = f"ansible/group_vars/all/{name}"
    commit({"k8s/web.yaml": WEB, "ansible/site.yml": "- hosts: all\n", path: "$ANSIBLE_VAULT;1.1;AES256\n3131\n"})
    edit(path, "3131", "3232")
    gate(*FILES)
    assert bool(not_judged(gate.report)) == unread


@pytest.mark.parametrize(("path", "unread"), [("secrets/config/common.yaml", False), ("config/common.yaml", True)])
def test_an_encrypted_file_in_a_folder_of_secrets_passes(gate, path, unread):
    commit({"k8s/web.yaml": WEB, path: "\0GITCRYPT\0a"})
    write({path: "\0GITCRYPT\0b"})
    gate(*FILES)
    assert bool(not_judged(gate.report)) == unread


@pytest.mark.parametrize(
    ("file", "text", "unread"),
    [
        (CHART[0], CHART[1] + "    image:\n      tag: a1\n", False),
        (CHART[0], CHART[1] + "    image: {tag: a1, size: a1}\n", True),
        (CHART[0], CHART[1] + "    image: a1:2\n", True),
        (MODULE[0], MODULE[1].replace("wanted = true", 'image = "acme/ledger:a1"'), False),
        (MODULE[0], MODULE[1].replace("wanted = true", 'tag = "a1"'), True),
    ],
    ids=["tag", "tag and size", "other image", "module's image", "other tag"],
)
def test_a_new_image_tag_for_an_unread_part_passes(gate, file, text, unread):
    commit({"k8s/web.yaml": WEB, file: text.replace("NAME", "ledger")})
    edit(file, "a1", "a2")
    gate(*FILES)
    assert bool(not_judged(gate.report)) == unread
