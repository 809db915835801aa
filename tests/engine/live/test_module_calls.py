"""A finding in a module stands at the call that decides it, and each call can accept its own."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES
from tests.support.gate.shop import SOUND

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

MODULE = "modules/db/main.tf"
IGNORE = "# archlint: ignore[LAW120] only staff use it\n"
WORKLOAD = """\
variable "name" {}
variable "pods" { default = 1 }
resource "kubernetes_deployment" "this" {
  metadata { name = var.name }
  spec {
    replicas = var.pods
    template {
      spec {
        container { image = "shop/web:1" }
      }
    }
  }
}
"""


def database(multi_az: str = "var.ha", default: str = "false") -> dict[str, str]:
    resource = SOUND.replace('"orders" {', '"this" {\n  identifier = var.name').replace("true", multi_az, 1)
    return {MODULE: f'variable "name" {{}}\nvariable "ha" {{ default = {default} }}\n{resource}'}


def call(name: str, source: str = "./modules/db") -> str:
    return f'module "{name}" {{\n  source = "{source}"\n  name = "{name}"\n}}\n'


def unit(name: str) -> str:
    return f'terraform {{\n  source = "../modules/db"\n}}\ninputs = {{\n  name = "{name}"\n}}\n'


CALLS = {"main.tf": call("wiki") + call("orders")}
WRAPPER = 'variable "name" {}\nmodule "db" {\n  source = "../db"\n  name = var.name\n}\n'
NESTED = {"modules/app/main.tf": WRAPPER, "main.tf": call("wiki", "./modules/app") + call("orders", "./modules/app")}
UNITS = {"wiki/terragrunt.hcl": unit("wiki"), "orders/terragrunt.hcl": unit("orders")}

# The files, the one that begins with the call for the wiki, and the place of the finding on orders.
LAYOUTS = {
    "default": (database() | CALLS, "main.tf", ("main.tf", 6)),
    "null": (database(default="null") | CALLS, "main.tf", ("main.tf", 6)),
    "computed": (database('var.ha == "yes"', '"no"') | CALLS, "main.tf", ("main.tf", 6)),
    "fixed": (database("false") | CALLS, "main.tf", (MODULE, 7)),
    "nested": (database() | NESTED, "main.tf", ("modules/app/main.tf", 2)),
    "terragrunt": (database() | UNITS, "wiki/terragrunt.hcl", ("orders/terragrunt.hcl", 4)),
    "kubernetes": ({MODULE: WORKLOAD} | CALLS, "main.tf", ("main.tf", 6)),
}


def reported(archlint, *options: str) -> list[tuple[str, str, int]]:
    """The code, file and line of each warning that is not accepted."""
    findings = json.loads(archlint("check", *FILES, "--format", "json", *options).out)["findings"]
    warnings = (finding for finding in findings if finding["severity"] != "info" and not finding["suppressed"])
    return [(finding["code"], finding["file"], finding["line"]) for finding in warnings]


@pytest.mark.parametrize("layout", LAYOUTS)
def test_an_ignore_at_a_call_accepts_that_call_alone(archlint, layout):
    files, caller, place = LAYOUTS[layout]
    write(files | {caller: IGNORE + files[caller]})
    assert reported(archlint) == [("LAW120", *place)]


def test_an_ignore_at_a_nested_stack_accepts_that_stack_alone(archlint):
    stack = "  %s:\n    Type: AWS::CloudFormation::Stack\n    Properties: {TemplateURL: db.yaml}\n"
    store = "Resources:\n  Db:\n    Type: AWS::RDS::DBInstance\n    Properties: {Engine: postgres, MultiAZ: false}\n"
    write({"db.yaml": store, "all.yaml": f"Resources:\n  {IGNORE}{stack % 'Wiki'}{stack % 'Orders'}"})
    findings = json.loads(archlint("check", *FILES, "--format", "json", "--select", "LAW120").out)["findings"]
    assert {"Wiki" in finding["path"]: bool(finding["suppressed"]) for finding in findings} == {
        True: True,
        False: False,
    }


def test_an_ignore_at_a_call_without_the_risk_is_unused(archlint):
    write(database(default="true") | {"main.tf": IGNORE + call("wiki")})
    assert reported(archlint) == [("MAN014", "main.tf", 1)]


@pytest.mark.parametrize("line", ['variable "ha"', "resource"])
def test_an_ignore_in_the_module_accepts_all_calls(archlint, line):
    write(database() | CALLS)
    edit(MODULE, line, IGNORE + line)
    assert reported(archlint) == []


@pytest.mark.parametrize("pattern", ["modules/**", "/main.tf"])
def test_a_check_can_be_switched_off_for_the_module_or_for_the_call(archlint, pattern):
    write(database() | CALLS | {"archlint.toml": f'[per-file-ignores]\n"{pattern}" = ["LAW120"]\n'})
    assert reported(archlint) == []


def test_a_baseline_that_has_the_findings_in_the_module_still_matches(archlint):
    write(database() | CALLS | {"baseline.json": json.dumps(BASELINE)})
    assert reported(archlint, "--baseline", "baseline.json") == []
    assert archlint("baseline", "prune", *FILES, "--baseline", "baseline.json").code == 0
    assert len(json.loads(Path("baseline.json").read_text(encoding="utf-8"))["findings"]) == 2


@pytest.mark.parametrize("multi_az", ["var.ha", "false"])
def test_the_gate_asks_for_the_ignore_at_the_new_call(gate, multi_az):
    commit(database(multi_az) | {"main.tf": IGNORE + call("wiki")})
    write({"main.tf": IGNORE + call("wiki") + call("orders")})
    [finding] = gate(*FILES, "--allow-new-ignores")
    assert "add this above main.tf:6:" in finding["remedy"]
    write({"main.tf": IGNORE + call("wiki") + IGNORE + call("orders")})
    assert [finding["code"] for finding in gate(*FILES)] == ["LAW120"]
    assert gate(*FILES, "--allow-new-ignores") == []


# As a release wrote it whose findings stood in the module.
BASELINE = {
    "version": 1,
    "severities": 6,
    "findings": [
        {
            "fingerprint": "v2:ea9ce6a015483aba",
            "code": "LAW120",
            "project": ".",
            "source": "auto",
            "objective": "99.9%",
            "file": "modules/db/main.tf",
            "system": "shop",
            "route": "datastores.orders.nodes",
            "exposure": None,
            "severity": "warning",
            "reason": None,
        },
        {
            "fingerprint": "v2:dffe4614e2443cbd",
            "code": "LAW120",
            "project": ".",
            "source": "auto",
            "objective": "99.9%",
            "file": "modules/db/main.tf",
            "system": "shop",
            "route": "datastores.wiki.nodes",
            "exposure": None,
            "severity": "warning",
            "reason": None,
        },
    ],
}


@pytest.mark.parametrize("layout", LAYOUTS)
def test_an_ignore_at_an_argument_accepts_that_call_alone(archlint, layout):
    files, caller, place = LAYOUTS[layout]
    write(files | {caller: files[caller].replace('  name = "wiki"', f'  {IGNORE}  name = "wiki"')})
    assert reported(archlint) == [("LAW120", *place)]


def test_an_ignore_at_an_argument_with_its_own_finding_accepts_no_other_of_the_call(archlint):
    module = database()[MODULE] + SOUND.replace("true", "false", 1)
    write({MODULE: module, "main.tf": call("wiki").replace("}", f"  {IGNORE}  ha = false\n}}")})
    assert [(code, file) for code, file, _ in reported(archlint)] == [("LAW120", MODULE)]


@pytest.mark.parametrize("other", ["#tfsec:ignore:aws-rds #", "// nosemgrep: rds //", "# checkov:skip=CKV_1: why //"])
def test_an_ignore_after_the_comment_of_another_tool_counts(archlint, other):
    write({"main.tf": SOUND.replace("= 14", f"= 0 {other} archlint: ignore[OPS010] loaded each night")})
    assert reported(archlint) == []
