"""A file that archlint can't read passes with a note if all its edits are harmless, and is "Incomplete" otherwise."""

from __future__ import annotations

from pathlib import Path

import pytest

from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES, not_judged
from tests.support.gate.steps import SINCE, WEB

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

RELEASE = """\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: shop}
spec:
  chart: {spec: {chart: shop, version: 1.0.0, sourceRef: {kind: HelmRepository, name: acme}}}
  values:
    image: {repository: acme/shop, tag: v1}
    env: {NEW_CHECKOUT: "false", SHARDS: "8"}
    podLabels: {team: red, squad: blue}
    ingress:
      hosts:
        - {host: shop.example.com, paths: [{path: /}]}
"""
POLICY = """\
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: squad}
spec:
  podSelector:
    matchExpressions:
    - key: squad
      operator: Exists
"""
CUSTOM = """\
apiVersion: acme.io/v1
kind: Warehouse
metadata: {name: stock}
spec:
  replicas: 3
  env: [{name: LOG_LEVEL, value: info}]
"""
MODULE = """\
variable "feature_wishlist" {}
variable "feature_boost" {}
variable "greeting" {}
variable "size" {
  description = "How many"
  default     = 3
}
locals {
  lanes = var.feature_boost ? 4 : 1
}
module "shop" {
  source = "acme/shop/aws"
  size   = var.size
  lanes  = local.lanes
  spare  = 2
  environment = {
    WISHLIST = var.feature_wishlist
    GREETING = var.greeting
    BANNER   = "off"
  }
}
"""
TASK = '{"containerDefinitions": [{"name": "web", "memory": 512, "environment": [{"name": "THEME", "value": "red"}]}]}'
SYSTEM = {
    "k8s/web.yaml": WEB,
    "k8s/shop.yaml": RELEASE,
    "k8s/policy.yaml": POLICY,
    "k8s/stock.yaml": f"{CUSTOM}---\n{WEB.replace('web', 'api')}",
    "infra/main.tf": MODULE,
    "infra/terraform.tfvars": 'feature_wishlist = false\nfeature_boost = true\ngreeting = "hello"\n',
    "ecs/task.json": TASK,
}
FLAG = ('"false"', '"true"')
BANNER = ('"off"', '"on"')
NEW_HOST = ("      hosts:\n", "      hosts:\n        - {host: www.example.com, paths: [{path: /}]}\n")


@pytest.mark.parametrize(
    ("file", "edits"),
    [
        ("k8s/shop.yaml", [FLAG]),
        ("k8s/shop.yaml", [FLAG, ("tag: v1", "tag: v2"), ("red", "green"), NEW_HOST]),
        ("k8s/stock.yaml", [("info", "debug")]),
        ("k8s/stock.yaml", [("info", "debug"), ("3\n  selector", "4\n  selector")]),
        ("infra/main.tf", [BANNER, ("How many", "The size")]),
        (
            "infra/main.tf",
            [("spare  = 2", "spare = var.spare"), ("locals", 'variable "spare" { default = 2 }\nlocals')],
        ),
        ("infra/terraform.tfvars", [("wishlist = false", "wishlist = true"), ("hello", "welcome")]),
        ("ecs/task.json", [("red", "blue")]),
    ],
)
def test_harmless_edits_pass_with_a_note(gate, file, edits):
    commit(SYSTEM)
    for old, new in edits:
        edit(file, old, new)
    assert not gate(*FILES)
    assert not not_judged(gate.report)
    assert sum(note.startswith(f"{file}: ") and "no check reads" in note for note in gate.report["notes"]) == 1


@pytest.mark.parametrize(
    ("file", "edits"),
    [
        ("k8s/shop.yaml", [FLAG, ('"8"', '"7"')]),
        ("k8s/shop.yaml", [FLAG, ("1.0.0", "2.0.0")]),
        ("k8s/shop.yaml", [("blue", "green")]),
        ("k8s/shop.yaml", [(", squad: blue", "")]),
        ("k8s/stock.yaml", [("info", "debug"), ("3\n  env", "4\n  env")]),
        ("infra/main.tf", [BANNER, ("= 3", "= 2")]),
        ("infra/main.tf", [BANNER, ("? 4", "? 3")]),
        (
            "infra/main.tf",
            [("spare  = 2", "spare = var.spare"), ("locals", 'variable "spare" { default = 1 }\nlocals')],
        ),
        ("infra/terraform.tfvars", [("boost = true", "boost = false")]),
        ("infra/terraform.tfvars", [("hello", "redis://cache")]),
        ("ecs/task.json", [("red", "blue"), ("512", "256")]),
    ],
)
def test_any_other_edit_is_not_checked(gate, file, edits):
    commit(SYSTEM)
    for old, new in edits:
        edit(file, old, new)
    gate(*FILES)
    assert not_judged(gate.report) == [file]


def test_a_new_list_of_variables_drops_those_of_the_defaults(gate):
    chart = "apiVersion: v2\nname: shop\nversion: 1.0.0\ndependencies: [{name: app, version: 1.0.0}]\n"
    defaults = "app:\n  env: [{name: IDEMPOTENCY, value: strict}]\n"
    commit({"k8s/web.yaml": WEB, "shop/Chart.yaml": chart, "shop/values.yaml": defaults})
    commit({"shop/values-prod.yaml": "app:\n  colour: red\n"})
    edit("shop/values-prod.yaml", "red\n", "red\n  env: [{name: THEME, value: red}]\n")
    gate(*FILES)
    assert not_judged(gate.report) == ["shop/values-prod.yaml"]


def test_only_terraform_has_declarations(gate):
    commit({"k8s/web.yaml": WEB, "logs/values-prod.yaml": "level: info\n"})
    edit("logs/values-prod.yaml", "info\n", "info\noutput: {kafka: {acks: 0}}\n")
    gate(*FILES)
    assert not_judged(gate.report) == ["logs/values-prod.yaml"]


def test_the_comment_has_the_note(archlint):
    commit(SYSTEM)
    edit("k8s/shop.yaml", *FLAG)
    assert "no check reads" in archlint("check", *FILES, *SINCE, "--format", "markdown").out


@pytest.mark.parametrize(
    ("name", "old", "new", "blocks"),
    [
        ("SPRING_JPA_HIBERNATE_DDL_AUTO", "validate", "create", True),
        ("SPRING_JPA_HIBERNATE_DDLAUTO", None, "create-drop", True),
        ("TYPEORM_SYNCHRONIZE", "false", "true", True),
        ("SPRING_FLYWAY_CLEANDISABLED", "true", "false", True),
        ("SPRING_JPA_HIBERNATE_DDL_AUTO", "validate", "update", False),
        ("TYPEORM_SYNCHRONIZE", None, "false", False),
        ("DB_SYNCHRONIZE", "false", "true", False),
        ("RESETDB", None, "true", False),
        ("RATELIMIT_ENABLED", "true", "false", False),
        ("circuitBreakerEnabled", "true", "false", False),
    ],
)
def test_a_variable_that_may_wipe_a_schema_or_switch_off_a_safeguard_never_passes(gate, name, old, new, blocks):
    before = RELEASE.replace("env: {", f'env: {{{name}: "{old}", ') if old else RELEASE
    commit({"k8s/web.yaml": WEB, "k8s/shop.yaml": before})
    write({"k8s/shop.yaml": RELEASE.replace("env: {", f'env: {{{name}: "{new}", ')})
    assert [finding["code"] for finding in gate(*FILES)] == (["CHG007"] if blocks else [])
    assert not_judged(gate.report) == ["k8s/shop.yaml"]


@pytest.mark.parametrize(("moved", "passes"), [("shards: 8\n", True), ("shards: 2\n", False), ("other: 8\n", False)])
def test_a_moved_values_file_passes_if_its_release_keeps_its_values(gate, moved, passes):
    helmfile = "releases:\n  - name: shop\n    chart: acme/shop\n    version: 1.0.0\n    values: [values/shop.yaml]\n"
    commit({"k8s/web.yaml": WEB, "helmfile.yaml": helmfile, "values/shop.yaml": "shards: 8\n"})
    Path("values/shop.yaml").unlink()
    write({"helmfile.yaml": helmfile.replace("values/shop", "shop/values"), "shop/values.yaml": moved})
    assert not gate(*FILES)
    assert (not not_judged(gate.report)) is passes
