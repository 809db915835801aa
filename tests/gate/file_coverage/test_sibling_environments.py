"""A file with a custom name next to those of `dev` and `prod` passes only if it is for a stage."""

from __future__ import annotations

import pytest

from tests.support.gate.repository import commit, edit
from tests.support.gate.running import FILES, not_judged
from tests.support.gate.steps import WEB

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

DATABASE = 'resource "aws_db_instance" "orders" {\n  engine = "postgres"\n  backup_retention_period = var.days\n}\n'
STACK = (
    "Parameters:\n  Days: {Type: Number}\nResources:\n  Orders:\n    Type: AWS::RDS::DBInstance\n"
    "    Properties: {Engine: postgres, BackupRetentionPeriod: !Ref Days}\n"
)
CHART = {
    "web/Chart.yaml": "apiVersion: v2\nname: web\nversion: 1.0.0\n",
    "web/values.yaml": "replicas: 3\n",
    "web/templates/web.yaml": WEB.replace("replicas: 3", "replicas: {{ .Values.replicas }}"),
}
BASE = {"base/web.yaml": WEB, "base/kustomization.yaml": "resources: [web.yaml]\n"}
WITH_DEFAULTS = {"main.tf": DATABASE, "terraform.tfvars": "days = 7\n"}
LAYOUTS = {
    "variables": ({"main.tf": DATABASE}, "environments/NAME.tfvars", "days = SIZE\n"),
    "variables and defaults": (WITH_DEFAULTS, "environments/NAME.tfvars", "days = SIZE\n"),
    "folders of variables": (WITH_DEFAULTS, "vars/NAME/main.tfvars", "days = SIZE\n"),
    "values": (CHART, "web/values-NAME.yaml", "replicas: SIZE\n"),
    "overlays": (
        BASE,
        "overlays/NAME/kustomization.yaml",
        "resources: [../../base]\nreplicas: [{name: web, count: SIZE}]\n",
    ),
    "parameters": (
        {"stack.yaml": STACK},
        "parameters/NAME.json",
        '[{"ParameterKey": "Days", "ParameterValue": "SIZE"}]\n',
    ),
}


def weaken(layout: str, name: str, size: str) -> str:
    """Commit the files of `dev`, `prod` and one more environment, lower that one's size, and return its file."""
    shared, path, text = LAYOUTS[layout]
    sizes = {"dev": "1", "prod": "7", name: size}
    commit(shared | {path.replace("NAME", own): text.replace("SIZE", value) for own, value in sizes.items()})
    edit(path.replace("NAME", name), size, "0")
    return path.replace("NAME", name)


@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize(("name", "size"), [("training", "7"), ("otter", "1")])
def test_a_stage_passes_with_a_note(gate, layout, name, size):
    file = weaken(layout, name, size)
    assert not gate(*FILES)
    assert [(own["file"], own["status"]) for own in gate.report["since"]["files"]] == [(file, "other-environment")]
    assert any(file in note and f"'{name}'" in note for note in gate.report["notes"])


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("layout", LAYOUTS)
@pytest.mark.parametrize(("name", "size"), [("acme", "7"), ("dr", "1"), ("eu-west-1", "1"), ("common", "1")])
def test_a_shared_file_or_a_possible_production_is_not_skipped(gate, layout, name, size):
    weaken(layout, name, size)
    gate(*FILES)
    assert [own["status"] for own in gate.report["since"]["files"]] in (["compared"], ["not-judged"])


@pytest.mark.parametrize("layout", ["variables", "variables and defaults"])
def test_a_file_with_other_keys_may_be_shared(gate, layout):
    weaken(layout, "training", "7")
    commit({"environments/network.tfvars": "zones = 3\n"})
    edit("environments/network.tfvars", "3", "1")
    gate(*FILES)
    assert not_judged(gate.report) == ["environments/network.tfvars"]


def test_a_stage_name_does_not_count_if_the_file_names_production(gate):
    file = weaken("variables and defaults", "training", "7")
    commit({file: 'environment = "production"\ndays = 7\n'})
    edit(file, "7", "0")
    gate(*FILES)
    assert not_judged(gate.report) == [file]
