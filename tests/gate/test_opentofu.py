"""OpenTofu's `enabled` and computed module sources in the gate. The plans were confirmed with OpenTofu 1.11."""

from __future__ import annotations

import json

import pytest

from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES, codes, not_judged

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

DATABASE = """\
resource "aws_db_instance" "orders" {
  identifier              = "orders"
  engine                  = "postgres"
  instance_class          = "db.m6g.large"
  allocated_storage       = 100
  multi_az                = true
  backup_retention_period = 7
  REPETITION
}
"""
QUEUE = 'resource "aws_sqs_queue" "jobs" {\n  name = "jobs"\n}\n'
PLAIN = DATABASE.replace("REPETITION", "")
BLOCKS = {
    "resource": {"main.tf": DATABASE},
    "module": {"main.tf": 'module "db" {\n  source = "./modules/db"\n  REPETITION\n}\n', "modules/db/main.tf": PLAIN},
}
ENABLED = "lifecycle {\n    enabled = var.keep\n  }"
COUNTED = "count = var.keep ? 1 : 0"


def repeated(files, repetition, keep="default = true"):
    texts = {name: text.replace("REPETITION", repetition) for name, text in files.items()}
    return texts | {"variables.tf": f'variable "keep" {{\n  {keep}\n}}\n', "queue.tf": QUEUE}


def outcome(gate, base, head):
    commit(base)
    write(head)
    return codes(gate(*FILES)), not_judged(gate.report)


@pytest.mark.parametrize("files", BLOCKS.values(), ids=list(BLOCKS))
@pytest.mark.parametrize("keep", ["default = false", 'default = "false"', "type = bool"])
def test_enabled_has_the_outcome_of_a_count(gate, files, keep):
    expected = outcome(gate, repeated(files, COUNTED), repeated(files, COUNTED, keep))
    assert any(expected)
    assert outcome(gate, repeated(files, ENABLED), repeated(files, ENABLED, keep)) == expected


@pytest.mark.parametrize("files", BLOCKS.values(), ids=list(BLOCKS))
@pytest.mark.parametrize(("old", "new"), [(COUNTED, ENABLED), (ENABLED, COUNTED), ("", ENABLED), (ENABLED, "")])
def test_another_way_to_keep_one_instance_changes_nothing(gate, files, old, new):
    assert outcome(gate, repeated(files, old), repeated(files, new)) == ([], [])


@pytest.mark.parametrize("files", BLOCKS.values(), ids=list(BLOCKS))
def test_a_key_of_for_each_is_another_address(gate, files):
    assert outcome(gate, repeated(files, 'for_each = toset(["a"])'), repeated(files, ENABLED))[0]


def test_an_override_of_another_lifecycle_setting_keeps_enabled(gate):
    override = 'resource "aws_db_instance" "orders" {\n  lifecycle {\n    create_before_destroy = true\n  }\n}\n'
    files = BLOCKS["resource"] | {"override.tf": override}
    assert outcome(gate, repeated(files, ENABLED), repeated(files, ENABLED, "default = false"))[0]


def test_enabled_in_the_json_syntax(gate):
    call = {"module": {"db": {"source": "./modules/db", "lifecycle": {"enabled": "${var.keep}"}}}}
    files = {"main.tf.json": json.dumps(call), "modules/db/main.tf": PLAIN}
    assert outcome(gate, repeated(files, ""), repeated(files, "", "default = false"))[0]


@pytest.mark.parametrize(
    ("header", "reference"),
    [
        ('resource "aws_kms_key" "it" {', "aws_kms_key.it"),
        ('data "aws_kms_key" "it" {', "data.aws_kms_key.it"),
        ('module "it" {\n  source = "./modules/it"', "module.it"),
    ],
)
def test_a_reference_to_a_disabled_block_is_null(gate, header, reference):
    main = PLAIN.replace("= 7", f"= {reference} != null ? 7 : 0") + f"{header}\n  REPETITION\n}}\n"
    files = {"main.tf": main, "modules/it/main.tf": 'output "id" {\n  value = 1\n}\n'}
    base = repeated(files, ENABLED)
    assert outcome(gate, base, repeated(files, ENABLED, "default = false"))[0]
    assert any(outcome(gate, base, repeated(files, ENABLED, "type = bool")))


MODULE = 'variable "days" {\n  default = 0\n}\n' + PLAIN.replace("= 7", "= var.days")
NAMES = """\
locals {
  folder  = "./stacks"
  by_kind = { sql = "./stacks/database" }
}
variable "kind" { default = "sql" }
variable "name" { default = "other" }
variable "path" { default = "./stacks/database" }
variable "unset" {}
"""
KNOWN_SOURCES = [
    '"${local.folder}/database"',
    '"./stacks/${var.name}"',
    "var.path",
    "local.by_kind[var.kind]",
    'format("%s/%s", local.folder, var.name)',
    'var.kind == "sql" ? "./stacks/database" : "./stacks/other"',
]
UNKNOWN_SOURCES = [
    '"./stacks/${var.unset}"',
    '"${var.unset}/database"',
    "var.unset",
    'var.unset ? "./stacks/other" : "./stacks/database"',
]


def calling(source, days=7):
    return {
        "main.tf": f'module "orders" {{\n  source = {source}\n  days   = {days}\n}}\n{QUEUE}',
        "names.tf": NAMES,
        "terraform.tfvars": 'name = "database"\n',
        "stacks/database/main.tf": MODULE,
    }


@pytest.mark.parametrize("source", KNOWN_SOURCES)
def test_a_computed_source_is_a_call_like_a_literal_one(gate, source):
    assert outcome(gate, calling('"./stacks/database"'), calling(source)) == ([], [])
    assert outcome(gate, calling(source), calling(source, days=0))[0]
    assert outcome(gate, calling(source), {"stacks/database/main.tf": MODULE.replace("= true", "= false")})[0]


def test_a_source_from_the_argument_of_a_module(gate):
    wrapper = 'variable "days" {}\nvariable "of" { default = "database" }\n'
    wrapper += 'module "db" {\n  source = SOURCE\n  days = var.days\n}\n'
    base = calling('"./stacks/wrapper"') | {"stacks/wrapper/main.tf": wrapper.replace("SOURCE", '"../database"')}
    assert outcome(gate, base, {"stacks/wrapper/main.tf": wrapper.replace("SOURCE", '"../${var.of}"')}) == ([], [])


@pytest.mark.parametrize("source", UNKNOWN_SOURCES)
def test_an_edit_of_a_module_that_an_unknown_source_may_name_is_incomplete(gate, source):
    base = calling(source) | {"stacks/other/main.tf": MODULE.replace("orders", "other")}
    head = {"stacks/database/main.tf": MODULE.replace("= true", "= false")}
    assert outcome(gate, base, head) == ([], ["stacks/database/main.tf"])
    assert outcome(gate, base, {"stacks/database/main.tf": f"# Orders\n{MODULE}"}) == ([], [])


def test_a_module_behind_a_possible_one_is_not_read_either(gate):
    wrapper = 'variable "days" {}\nmodule "db" {\n  source = "../../parts/db"\n  days = var.days\n}\n'
    base = calling("var.unset") | {"stacks/database/main.tf": wrapper, "parts/db/main.tf": MODULE}
    assert outcome(gate, base, {"parts/db/main.tf": MODULE.replace("= true", "= false")}) == ([], ["parts/db/main.tf"])


def test_a_root_that_does_not_take_the_arguments_stays_a_root(gate):
    base = calling("var.unset") | {"billing/main.tf": PLAIN.replace("orders", "billing")}
    assert outcome(gate, base, {"billing/main.tf": base["billing/main.tf"].replace("= 7", "= 0")})[0]


@pytest.mark.parametrize(
    ("old", "same", "weaker"),
    [("= true", '= "true"', '= "false"'), ("= true", '= "1"', '= "0"'), ("= 7", '= "7"', '= "0"')],
)
def test_a_provider_converts_a_string(gate, old, same, weaker):
    assert outcome(gate, {"main.tf": PLAIN}, {"main.tf": PLAIN.replace(old, same)}) == ([], [])
    assert outcome(gate, {"main.tf": PLAIN.replace(old, same)}, {"main.tf": PLAIN.replace(old, weaker)})[0]
