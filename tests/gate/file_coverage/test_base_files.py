"""A change can't hide a weakening behind a new file that only counts as production by its name."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, edit, git, write
from tests.support.gate.running import FILES, not_judged
from tests.support.gate.shop import CHART, SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

WEB = (
    CHART["chart/templates/web.yaml"].replace("{{ .Values.replicaCount }}", "6").replace("{{ .Values.image }}", "web:1")
)
ROOT = 'provider "aws" {}\n' + SOUND.replace("14", "var.days")
TERRAFORM = {"main.tf": ROOT + 'variable "days" {}\n', "terraform.tfvars": "days = 6\n"}
COMPOSE = (
    "services:\n  web:\n    image: acme/web:7\n    restart: always\n    ports: ['80']\n    deploy:\n      replicas: 6\n"
)
FLY = 'app = "web"\n[http_service]\ninternal_port = 80\nmin_machines_running = 6\n'
TEMPLATE = """\
Parameters:
  Days:
    Type: Number
    Default: 6
Resources:
  Orders:
    Type: AWS::RDS::DBInstance
    Properties: {Engine: postgres, MultiAZ: true, BackupRetentionPeriod: !Ref Days}
"""
# The base, the file to weaken, its new value, and the new files that keep the old one.
HIDDEN = {
    "variables": (TERRAFORM, "terraform.tfvars", 0, {"prod.tfvars": "days = 6\n"}),
    "shared variables": (TERRAFORM, "terraform.tfvars", 0, {"vars/common.tfvars": "days = 6\n"}),
    "two regions": (TERRAFORM, "terraform.tfvars", 0, {"prod-eu.tfvars": "days = 6\n", "prod-us.tfvars": "days = 6\n"}),
    "a default": (
        {"main.tf": ROOT + 'variable "days" {\n  default = 6\n}\n'},
        "main.tf",
        0,
        {"env/production.tfvars": "days = 6\n"},
    ),
    "another custom name": (
        {"main.tf": TERRAFORM["main.tf"], "oslo.tfvars": "days = 6\n"},
        "oslo.tfvars",
        0,
        {"bern.tfvars": "days = 6\n"},
    ),
    "a copied root": (
        {"infra/main/main.tf": ROOT.replace("var.days", "6")},
        "infra/main/main.tf",
        0,
        {"infra/prod/main.tf": ROOT.replace("var.days", "6")},
    ),
    "values": (CHART, "chart/values.yaml", 1, {"chart/values-prod.yaml": "replicaCount: 6\n"}),
    "a better name": (
        CHART | {"chart/values-production.yaml": "replicaCount: 6\n"},
        "chart/values-production.yaml",
        1,
        {"chart/values-prod.yaml": "replicaCount: 6\n"},
    ),
    "a second region": (
        CHART | {f"chart/values-prod-{region}.yaml": "replicaCount: 6\n" for region in ("eu", "us")},
        "chart/values-prod-us.yaml",
        1,
        {"chart/secrets-prod-us.yaml": "replicaCount: 6\n"},
    ),
    "an overlay": (
        {"k8s/app/kustomization.yaml": "resources: [web.yaml]\n", "k8s/app/web.yaml": WEB},
        "k8s/app/web.yaml",
        1,
        {"k8s/prod/kustomization.yaml": "{resources: [../app], replicas: [{name: web, count: 6}]}\n"},
    ),
    "a first kustomization": (
        {"k8s/web.yaml": WEB},
        "k8s/web.yaml",
        1,
        {"k8s/kustomization.yaml": "{resources: [web.yaml], replicas: [{name: web, count: 6}]}\n"},
    ),
    "a copied folder": ({"k8s/main/web.yaml": WEB}, "k8s/main/web.yaml", 1, {"k8s/prod/web.yaml": WEB}),
    "a layer": (
        {"compose.yml": COMPOSE},
        "compose.yml",
        1,
        {"compose.prod.yml": "services:\n  web:\n    deploy: {replicas: 6}\n"},
    ),
    "a project": ({"compose.yml": COMPOSE}, "compose.yml", 1, {"compose.prod.yml": COMPOSE}),
    "an application": ({"fly.toml": FLY}, "fly.toml", 1, {"fly.production.toml": FLY}),
    "parameters": (
        {"db.yaml": TEMPLATE},
        "db.yaml",
        0,
        {"parameters/prod.json": '[{"ParameterKey": "Days", "ParameterValue": "6"}]\n'},
    ),
}


@pytest.mark.parametrize("case", HIDDEN)
def test_a_weakening_behind_a_new_file_is_incomplete(gate, case):
    base, path, value, added = HIDDEN[case]
    commit(base)
    edit(path, " 6\n", f" {value}\n")
    write(added)
    assert gate(*FILES) or path in not_judged(gate.report)


@pytest.mark.parametrize("case", HIDDEN)
def test_the_new_file_passes_if_the_other_edit_weakens_nothing(gate, case):
    base, path, _, added = HIDDEN[case]
    commit(base)
    edit(path, " 6\n", " 6 # checked\n")
    write(added)
    assert gate(*FILES) == []
    assert not_judged(gate.report) == []


@pytest.mark.parametrize(
    ("script", "text", "is_evidence"),
    [
        ("deploy.sh", "tofu apply -var-file=prod.tfvars\n", True),
        ("deploy.sh", "tofu apply # -var-file=prod.tfvars\n", False),
        ("deploy.sh", "tofu apply -var-file=preprod.tfvars\n", False),
        ("README.md", "tofu apply -var-file=prod.tfvars\n", False),
    ],
)
def test_a_pipeline_that_passes_the_new_file_is_evidence(gate, script, text, is_evidence):
    commit(TERRAFORM)
    write({"terraform.tfvars": "days = 0\n", "prod.tfvars": "days = 6\n", script: text})
    assert gate(*FILES) == []
    assert ("terraform.tfvars" not in not_judged(gate.report)) == is_evidence


def test_deleting_another_file_does_not_make_the_new_one_a_rename(gate):
    commit(TERRAFORM | {"outputs.tf": 'output "days" { value = var.days }\n'})
    git("rm", "outputs.tf")
    write({"terraform.tfvars": "days = 0\n", "prod.tfvars": "days = 6\n"})
    assert gate(*FILES) == []
    assert not_judged(gate.report) == ["terraform.tfvars"]


def test_a_file_that_terraform_loads_by_itself_is_evidence(gate):
    commit(TERRAFORM)
    write({"terraform.tfvars": "days = 0\n", "backups.auto.tfvars": "days = 6\n"})
    assert gate(*FILES) == []
    assert not_judged(gate.report) == []


def test_a_renamed_values_file_passes(gate):
    commit(
        CHART | {"chart/values.yaml": "image: web:1\nreplicaCount: 2\n", "chart/values-prod.yaml": "replicaCount: 6\n"}
    )
    git("mv", "chart/values-prod.yaml", "chart/values-production.yaml")
    edit("chart/values.yaml", " 2\n", " 1\n")
    assert gate(*FILES) == []
    assert not_judged(gate.report) == []


def test_the_defaults_of_a_new_chart_do_not_count(gate):
    commit(TERRAFORM)
    edit("terraform.tfvars", "6", "7")
    write(
        CHART | {"chart/values.yaml": "image: web:1\nreplicaCount: 1\n", "chart/values-prod.yaml": "replicaCount: 6\n"}
    )
    gate(*FILES)
    assert not_judged(gate.report) == []


NESTED = "  Alarms:\n    Type: AWS::CloudFormation::Stack\n    Properties: {TemplateURL: alarms/main.yaml}\n"
DEPENDENCY = "dependencies: [{name: shop, version: 1.0.0, repository: 'file://../chart'}]\n"
INCLUDE = "include: [quiz/compose.prod.yml]\n"
# The files, the one that refers to a part, the reference, and the part.
REFERENCES = {
    "a nested stack": (
        {"main.yaml": TEMPLATE + NESTED, "alarms/main.yaml": "Resources:\n  Full: {Type: 'AWS::CloudWatch::Alarm'}\n"},
        "main.yaml",
        NESTED,
        "alarms/main.yaml",
    ),
    "a subchart": (
        CHART | {"all/Chart.yaml": "apiVersion: v2\nname: all\nversion: 1.0.0\n" + DEPENDENCY},
        "all/Chart.yaml",
        DEPENDENCY,
        "chart",
    ),
    "an included project": (
        {"compose.prod.yml": INCLUDE + COMPOSE, "quiz/compose.prod.yml": COMPOSE.replace("web", "quiz")},
        "compose.prod.yml",
        INCLUDE,
        "quiz/compose.prod.yml",
    ),
}


@pytest.mark.parametrize("case", REFERENCES)
def test_a_part_that_production_drops_is_named_although_its_files_stay(gate, case):
    files, path, reference, part = REFERENCES[case]
    commit(files)
    edit(path, reference, "")
    gate(*FILES)
    assert not_judged(gate.report) == [part]
    write({"deploy.sh": f"deploy {part}\n"})
    gate(*FILES)
    assert not_judged(gate.report) == []


def test_a_first_kustomization_drops_nothing(gate):
    commit({"k8s/web.yaml": WEB})
    write({"k8s/kustomization.yaml": "resources: [web.yaml]\n"})
    edit("k8s/web.yaml", " 6\n", " 7\n")
    assert gate(*FILES) == []
    assert not_judged(gate.report) == []
    commit({})
    git("rm", "k8s/kustomization.yaml")
    assert gate(*FILES) == []
    assert not_judged(gate.report) == []


def test_ending_a_doubt_drops_nothing(gate):
    commit({"db/README.md": "# Deprecated\n", "db/main.tf": ROOT.replace("var.days", "6"), "k8s/web.yaml": WEB})
    write({"db/README.md": "# Orders\n"})
    edit("db/main.tf", " 6\n", " 7\n")
    assert gate(*FILES) == []
    assert not_judged(gate.report) == []
