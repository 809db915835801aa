"""An edit gets the same result in an additional environment as in the primary one, apart from their names.

Only the primary environment gets a manifest's load and questions, so these repositories have no manifest.
"""

from __future__ import annotations

import difflib
import json
import random
import re
from typing import NamedTuple

import pytest

from tests.support.gate.environments import BASE, HOOK
from tests.support.gate.repository import commit, write
from tests.support.gate.running import without_questions
from tests.support.gate.shop import CHART

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

PRIMARY = "prod-eu"
ADDITIONAL = "prod-us"
VERDICT = re.compile(r"(?m)^(?:Passed|Failed|Incomplete|Needs review|No verdict)\b")
FINGERPRINT_LISTS = ("worse", "accepted", "revealed")


class Edit(NamedTuple):
    """Replaces the `original` text of an environment's file: with `base` in the commit, and with `head` after it."""

    original: str
    base: str
    head: str


class Layout(NamedTuple):
    """The files that the environments share, and the one `file` that each has for itself."""

    shared: dict[str, str]
    file: str
    text: str
    edits: dict[str, Edit]


def edits_of_value(name: str, safe: str, risky: str, unknown: str, code: str) -> dict[str, Edit]:
    """Return the edits between the states of one line, on whose `risky` state the check `code` reports."""
    suppressed = f"{risky}  # archlint: ignore[{code}] it has no users yet"
    states = {
        "weaken": (safe, risky),
        "fix": (risky, safe),
        "hide safe": (safe, unknown),
        "hide risky": (risky, unknown),
        "reveal safe": (unknown, safe),
        "reveal risky": (unknown, risky),
        "delete safe": (safe, ""),
        "delete risky": (risky, ""),
        "weaken and suppress": (safe, suppressed),
        "suppress": (risky, suppressed),
        "unsuppress": (suppressed, risky),
        "fix suppressed": (suppressed, suppressed.replace(risky, safe)),
        "comment on": (risky, f"{risky}  # see the runbook"),
    }
    return {f"{verb} {name}": Edit(safe, base, head) for verb, (base, head) in states.items()}


def replacing(original: str, head: str) -> Edit:
    return Edit(original, original, head)


RESOURCES = """\
variable "unset" {}

resource "aws_db_instance" "orders" {
  identifier = "orders"
  engine = "postgres"
  instance_class = "db.m6g.large"
  allocated_storage = 100
  multi_az = true
  deletion_protection = true
  backup_retention_period = 14
  copy_tags_to_snapshot = true
}

resource "aws_lambda_function" "mailer" {
  function_name = "mailer"
  runtime = "python3.13"
  timeout = 300
}
"""
QUEUE = """
resource "aws_sqs_queue" "NAME" {
  name = "NAME"
  visibility_timeout_seconds = SECONDS
}

resource "aws_lambda_event_source_mapping" "NAME" {
  event_source_arn = aws_sqs_queue.NAME.arn
  function_name = aws_lambda_function.mailer.arn
  batch_size = 1
}
"""


def queue(name: str, seconds: int) -> str:
    return QUEUE.replace("NAME", name).replace("SECONDS", str(seconds))


TERRAFORM = RESOURCES + queue("invoices", 1800)
BACKUPS = "backup_retention_period = "
LEASE = "visibility_timeout_seconds = "
SUPPRESSED_LEASE = LEASE + "%d  # archlint: ignore[PRM074] duplicates are harmless"
TERRAFORM_FOLDERS = Layout(
    shared={},
    file="envs/ENVIRONMENT/main.tf",
    text=TERRAFORM,
    edits={
        **edits_of_value("backups", f"{BACKUPS}14", f"{BACKUPS}0", f"{BACKUPS}var.unset", "OPS010"),
        **edits_of_value("lease", f"{LEASE}1800", f"{LEASE}30", f"{LEASE}var.unset", "PRM074"),
        "worsen lease": Edit(f"{LEASE}1800", f"{LEASE}200", f"{LEASE}30"),
        "worsen suppressed lease": Edit(f"{LEASE}1800", SUPPRESSED_LEASE % 200, SUPPRESSED_LEASE % 30),
        "add a standby": Edit("multi_az = true", "multi_az = false", "multi_az = true"),
        "resize the database": replacing("m6g.large", "m6g.xlarge"),
        "replace the database": replacing('engine = "postgres"', 'engine = "mysql"'),
        "delete an unchecked value": replacing("copy_tags_to_snapshot = true", ""),
        "break the syntax": replacing("allocated_storage = 100", "allocated_storage = {"),
        "repair the syntax": Edit("allocated_storage = 100", "allocated_storage = {", "allocated_storage = 100"),
        "add a remote module": replacing('variable "unset" {}', 'variable "unset" {}\nmodule "a" { source = "b/c/d" }'),
    },
)

ROOT_MODULE = (
    TERRAFORM.replace("= 14", "= var.days")
    .replace("= 1800", "= var.seconds")
    .replace("multi_az = true", "multi_az = var.standby")
    .replace('"db.m6g.large"', "var.size")
)
VARIABLES = "".join(f'variable "{name}" {{}}\n' for name in ("days", "seconds", "standby", "size"))
TERRAFORM_VARIABLES = Layout(
    shared={"infra/main.tf": ROOT_MODULE, "infra/variables.tf": VARIABLES},
    file="infra/ENVIRONMENT.tfvars",
    text='days = 14\nseconds = 1800\nstandby = true\nsize = "db.m6g.large"\n',
    edits={
        **edits_of_value("backups", "days = 14", "days = 0", "# The pipeline sets the days.", "OPS010"),
        "weaken lease": replacing("seconds = 1800", "seconds = 30"),
        "delete risky lease": Edit("seconds = 1800", "seconds = 30", ""),
        "add a standby": Edit("standby = true", "standby = false", "standby = true"),
        "resize the database": replacing("m6g.large", "m6g.xlarge"),
    },
)

STORE = """\
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: sessions}
spec:
  replicas: 1
  selector: {matchLabels: {app: sessions}}
  template:
    metadata: {labels: {app: sessions}}
    spec: {containers: [{name: redis, image: "redis:7", args: [--appendonly, "{{ .Values.appendOnly }}"]}]}
"""
LOOKED_UP = '{{ (lookup "v1" "ConfigMap" "shop" "sizes").data.web }}'
COUNT = f"{{{{ if .Values.isLookedUp }}}}{LOOKED_UP}{{{{ else }}}}{{{{ .Values.replicaCount }}}}{{{{ end }}}}"
HELM = Layout(
    shared={
        **CHART,
        "chart/templates/web.yaml": CHART["chart/templates/web.yaml"].replace("{{ .Values.replicaCount }}", COUNT),
        "chart/templates/sessions.yaml": STORE,
    },
    file="chart/values-ENVIRONMENT.yaml",
    text='replicaCount: 4\nimage: shop/web:2\nappendOnly: "yes"\nbanner: Hello\n',
    edits={
        **edits_of_value("replicas", "replicaCount: 4", "replicaCount: 1", "isLookedUp: true", "LAW120"),
        "scale to zero": replacing("replicaCount: 4", "replicaCount: 0"),
        "release an image": replacing("web:2", "web:3"),
        "switch persistence on": Edit('"yes"', '"no"', '"yes"'),
        "switch persistence off": replacing('"yes"', '"no"'),
        "delete an unchecked value": replacing("banner: Hello", ""),
        "break the syntax": replacing("banner: Hello", "banner: ["),
    },
)

OVERLAY = """\
resources:
- ../../base
images: [{name: web, newTag: "2"}]
patches:
- target: {kind: Deployment, name: web}
  patch: |
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: web}
    spec:
      replicas: 4
      minReadySeconds: 5
- target: {kind: StatefulSet, name: sessions}
  patch: |
    - {op: replace, path: /spec/template/spec/containers/0/args/1, value: "yes"}
"""
DELETE_SERVICE = "patches:\n- patch: '{$patch: delete, apiVersion: v1, kind: Service, metadata: {name: web}}'"
KUSTOMIZE = Layout(
    shared={
        **BASE,
        "base/kustomization.yaml": "resources: [web.yaml, sessions.yaml]\n",
        "base/sessions.yaml": STORE.replace("{{ .Values.appendOnly }}", "no"),
    },
    file="overlays/ENVIRONMENT/kustomization.yaml",
    text=OVERLAY,
    edits={
        **edits_of_value("replicas", "replicas: 4", "replicas: 1", "replicas: ${REPLICAS}", "LAW120"),
        "release an image": replacing('"2"', '"3"'),
        "switch persistence on": Edit('"yes"', '"no"', '"yes"'),
        "switch persistence off": replacing('"yes"', '"no"'),
        "delete an unchecked value": replacing("minReadySeconds: 5", ""),
        "delete the Service": replacing("patches:", DELETE_SERVICE),
        "add a remote base": replacing("- ../../base", "- ../../base\n- https://example.org/tools"),
    },
)

LAYOUTS = {"folders": TERRAFORM_FOLDERS, "tfvars": TERRAFORM_VARIABLES, "helm": HELM, "kustomize": KUSTOMIZE}


def already_existed(finding: dict) -> bool:
    """Return whether the base has a suppressed finding. A report has only the primary environment's old findings."""
    return finding["suppressed"]["reason"].startswith("already existed")


def comparable_result(report: dict) -> dict:
    """Return the findings and the `since` lists of a JSON report, without fingerprints, which depend on paths."""
    since = report["since"]
    findings = {finding["fingerprint"]: finding for finding in report["findings"]}
    listed = {fingerprint for key in FINGERPRINT_LISTS for fingerprint in since[key]}
    assert listed <= findings.keys(), "`since` refers to a finding that the report doesn't have"
    result = dict(since)
    for key in FINGERPRINT_LISTS:
        result[key] = sorted(findings[fingerprint]["code"] for fingerprint in since[key])
    for key in ("fixed", "no_longer_judged"):
        result[key] = [entry | {"fingerprint": None} for entry in since[key]]
    result["findings"] = [
        finding | {"fingerprint": None}
        for finding in report["findings"]
        if not finding["suppressed"] or (finding["fingerprint"] in listed and not already_existed(finding))
    ]
    return result


@pytest.fixture
def result_in(archlint, tmp_path):
    """Return a function that runs the gate, and gives its result with a placeholder for the environment's name."""

    def run(environment: str) -> dict:
        report_file = tmp_path / "report.json"
        with without_questions():  # they aren't compared
            output = archlint(*HOOK, "--allow-new-ignores", "--output", f"json={report_file}")
        text = report_file.read_text(encoding="utf-8").replace(environment, "ENVIRONMENT")
        return {"verdict": VERDICT.findall(output.out), "exit code": output.code, **comparable_result(json.loads(text))}

    return run


def results_of_edits(result_in, layout: Layout, edits: list[Edit]) -> list[dict]:
    """Commit two equal environments, and return the result of the edits in the primary and in the additional one."""
    base = layout.text
    head = layout.text
    for change in edits:
        assert layout.text.count(change.original) == 1
        base = base.replace(change.original, change.base)
        head = head.replace(change.original, change.head)
    files = {name: layout.file.replace("ENVIRONMENT", name) for name in (PRIMARY, ADDITIONAL)}
    commit(layout.shared | dict.fromkeys(files.values(), base))
    results = []
    for environment, file in files.items():
        write({file: head})
        results.append(result_in(environment))
        write({file: base})
    return results


def assert_equal(primary: dict, additional: dict) -> None:
    """Fail with the lines that differ, which pytest would cut off in results of this size."""
    lines = [json.dumps(result, indent=1).splitlines() for result in (primary, additional)]
    assert additional == primary, "\n".join(difflib.unified_diff(*lines, "primary", "additional", lineterm=""))


@pytest.mark.tier("ci", one_in=23)
@pytest.mark.parametrize(("layout", "name"), [(layout, name) for layout in LAYOUTS for name in LAYOUTS[layout].edits])
def test_an_edit_has_the_same_result_in_each_environment(result_in, layout, name):
    primary, additional = results_of_edits(result_in, LAYOUTS[layout], [LAYOUTS[layout].edits[name]])
    assert_equal(primary, additional)


@pytest.mark.tier("ci", one_in=12)
@pytest.mark.parametrize("seed", range(6))
@pytest.mark.parametrize("layout", LAYOUTS)
def test_random_edits_have_the_same_result_in_each_environment(result_in, layout, seed):
    chance = random.Random(seed)
    candidates = chance.sample(list(LAYOUTS[layout].edits.values()), 5)
    one_for_each_line = {change.original: change for change in candidates}
    primary, additional = results_of_edits(result_in, LAYOUTS[layout], list(one_for_each_line.values()))
    assert_equal(primary, additional)


@pytest.mark.tier("ci", one_in=9)
@pytest.mark.parametrize(
    ("name", "key"),
    [
        ("weaken backups", "findings"),
        ("fix backups", "fixed"),
        ("hide risky backups", "no_longer_judged"),
        ("reveal risky backups", "revealed"),
        ("weaken and suppress lease", "accepted"),
        ("worsen lease", "worse"),
        ("worsen suppressed lease", "worse"),
        ("resize the database", "cautions"),
        ("delete an unchecked value", "deleted_values"),
    ],
)
def test_the_edits_fill_each_list_of_the_report(result_in, name, key):
    primary, _ = results_of_edits(result_in, TERRAFORM_FOLDERS, [TERRAFORM_FOLDERS.edits[name]])
    assert primary[key]
