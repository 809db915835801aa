"""Commands and selectors name what is deployed. In these files, `label` is never part of a deployed name."""

import json
import re

import pytest

from archlint.cli.main import main
from archlint.knowledge.catalogue import Catalogue
from archlint.queries.commands import Commands

pytestmark = pytest.mark.tier("ci")

LIVE = "archlint: 1\nsystem: {name: shop}\nfrom: auto\n"
WORKLOAD = """---
apiVersion: apps/v1
kind: Deployment
metadata: {%s}
spec:
  replicas: 2
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec:
      containers: [{name: web, image: "acme/web:1"}]
"""
WEB = WORKLOAD % "name: web"
SCALER = (
    "---\napiVersion: %s\nkind: %s\nmetadata: {name: grow}\nspec: {scaleTargetRef: {kind: Deployment, name: web}, %s}"
)
SAM = """Transform: AWS::Serverless-2016-10-31
Resources:
  LabelFunction:
    Type: AWS::Serverless::Function
    Properties: {Runtime: python3.13, Handler: app.handler, %s}
"""
DATABASE = 'resource "aws_db_instance" "label" {\nengine = "postgres"\nbackup_retention_period = 7\n%s\n}'
CHART = {
    "chart/Chart.yaml": "apiVersion: v2\nname: label\nversion: 1.0.0",
    "chart/values.yaml": "{}",
    "chart/templates/web.yaml": WORKLOAD % 'name: "{{ .Release.Name }}-web"',
}
CASES = {
    "sam": ({"template.yaml": SAM % "FunctionName: Ferry"}, "--function-name Ferry ", 'function_name=~".*Ferry.*"'),
    "generated": ({"template.yaml": SAM % ""}, "--function-name NAME "),
    "partly known": ({"template.yaml": SAM % "FunctionName: !Sub '${AWS::StackName}-a'"}, "--function-name NAME "),
    "shell syntax": ({"template.yaml": SAM % "FunctionName: 'a; b'"}, "--function-name NAME "),
    "cloudformation": (
        {
            "template.yaml": "Resources:\n  Label:\n    Type: AWS::RDS::DBInstance\n"
            "    Properties: {Engine: postgres, BackupRetentionPeriod: 7, DBInstanceIdentifier: ferry}"
        },
        "-identifier ferry ",
    ),
    "terraform": ({"main.tf": DATABASE % 'identifier = "ferry"'}, "-identifier ferry "),
    "database name": ({"main.tf": DATABASE % 'name = "label"'}, "-identifier NAME "),
    "serverless": (
        {"serverless.yml": "service: ferry\nprovider: {name: aws, stage: prod}\nfunctions: {book: {handler: a.b}}"},
        "--function-name ferry-prod-book ",
    ),
    "prefix": ({"web.yaml": WEB, "kustomization.yaml": "namePrefix: eu-\nresources: [web.yaml]"}, "deployment/eu-web "),
    "duplicates": (
        {"web.yaml": WORKLOAD % "name: web, namespace: sales" + WORKLOAD % "name: web, namespace: stock"},
        "undo deployment/web --context CONTEXT -n sales",
        "undo deployment/web --context CONTEXT -n stock",
        'pod=~"web-.*", namespace="stock"',
    ),
    "renamed": ({"web.yaml": WEB, "archlint.yaml": LIVE + "services: {label: {deployed: web}}"}, "deployment/web "),
    "autoscaler": (
        {"web.yaml": WEB + SCALER % ("autoscaling/v2", "HorizontalPodAutoscaler", "minReplicas: 2, maxReplicas: 5")},
        "hpa/grow ",
    ),
    "keda": (
        {"web.yaml": WEB + SCALER % ("keda.sh/v1alpha1", "ScaledObject", "minReplicaCount: 2, maxReplicaCount: 5")},
        "scaledobject/grow ",
    ),
    "undeclared release": (CHART, "deployment/NAME "),
    "release": ({**CHART, "helmfile.yaml": "releases:\n  - {name: ferry, chart: ./chart}"}, "deployment/ferry-web "),
    "compose": (
        {
            "compose.prod.yaml": "services:\n  main_db: {image: 'postgres:16', restart: always}",
            "archlint.yaml": LIVE + "datastores: {label: {deployed: main_db}}",
        },
        "psql -h main_db ",
    ),
}


@pytest.fixture(scope="module")
def technologies():
    catalogue = Catalogue()
    return [catalogue.technology(slug) for slug in catalogue.slugs()]


@pytest.fixture
def pages(tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)

    def of(files):
        for name, text in {"archlint.yaml": LIVE, **files}.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text + "\n")
        assert main(["runbook", "--format", "json"]) == 0
        return json.loads(capsys.readouterr().out)["pages"]

    return of


@pytest.mark.parametrize("case", CASES)
def test_pages_have_the_deployed_name_or_a_placeholder(pages, case):
    files, *expected = CASES[case]
    found = pages(files)
    printed = [step["command"] for page in found for step in page["steps"]]
    printed += [look["query"] for page in found for look in page["looks"]]
    for words in expected:
        assert words in "\n".join(printed)


@pytest.mark.parametrize("case", CASES)
def test_no_command_of_any_technology_gets_the_label(pages, technologies, monkeypatch, case):
    templates = [entry.command for technology in technologies for entry in (*technology.actions, *technology.commands)]
    filled = []

    def fill_all(commands):
        filled.extend(map(commands._fill, templates))
        return ()

    monkeypatch.setattr(Commands, "actions", fill_all)
    pages(CASES[case][0])
    assert filled
    # `name=$(...)` and `"$name"` are the shell's own.
    without_shell_variables = (re.sub(r'^(\w+)=\$\((.*)"\$\1"', r"\2", command) for command in filled)
    assert [command for command in without_shell_variables if re.search(r"[Ll]abel|\$(?!settings)", command)] == []


def test_a_hand_written_name_is_marked_as_assumed(pages):
    (page,) = pages({"archlint.yaml": "archlint: 1\nsystem: {name: shop}\nservices: {web: {technology: lambda}}"})
    assert "Check that the deployed name is 'web'" in page["steps"][0]["target"]


def test_kubectl_does_not_roll_back_an_argo_rollout(pages):
    (page,) = pages({"web.yaml": WEB.replace("apps/v1", "argoproj.io/v1alpha1").replace("Deployment", "Rollout")})
    commands = "".join(step["command"] for step in page["steps"])
    assert "scale rollout.argoproj.io/web " in commands
    assert "undo" not in commands
