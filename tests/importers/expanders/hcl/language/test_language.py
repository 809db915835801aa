"""Expressions of HCL: what OpenTofu gives for known values, and what stays unknown."""

from __future__ import annotations

import json
from pathlib import Path

import pytest

from archlint.importers.expanders.hcl.language.values import as_plain_data, is_known
from archlint.importers.expanders.hcl.root_scopes import RootScopes
from archlint.importers.expanders.hcl.roots import TerraformRoots
from archlint.importers.selection.files import Files
from archlint.importers.selection.record import Inventory
from archlint.importers.selection.repository import Repository

LANGUAGE = Path(__file__).parents[5] / "fixtures" / "hcl" / "language"
RECORDED = json.loads((LANGUAGE / "expected.json").read_text(encoding="utf-8"))


def locals_of(folder: Path):
    repository = Repository(str(folder), Files(), Inventory())
    roots = TerraformRoots(repository)
    return RootScopes(roots.modules, roots.survey, roots.budget).scope(repository.folder).name("local").data


@pytest.fixture(scope="module")
def language():
    return locals_of(LANGUAGE)


@pytest.mark.parametrize("name", RECORDED)
def test_values_equal_those_of_opentofu(language, name):
    assert json.dumps(as_plain_data(language.get(name)), sort_keys=True) == json.dumps(RECORDED[name], sort_keys=True)


def value_of(expression: str, folder: Path):
    text = f'variable "x" {{}}\nresource "aws_sqs_queue" "q" {{}}\nlocals {{\n  it = {expression}\n}}\n'
    (folder / "main.tf").write_text(text, encoding="utf-8")
    return locals_of(folder).get("it")


@pytest.mark.parametrize(
    "expression",
    [
        "var.x ? 1 : 2",
        "var.x + 1",
        'lookup(var.x, "a", 1)',
        "try(var.x.a, 1)",
        "coalesce(var.x, 1)",
        "merge({ a = 1 }, var.x).a",
        'lookup(merge(var.x, { a = 1 }), "b", 2)',
        "length([for n in [1, 2] : n if var.x])",
        "length(flatten([var.x, [1]]))",
        'contains([var.x], "a")',
        "var.x == null",
        "can(var.x.a)",
        "timestamp()",
        "local.it",
        "1 +",
    ],
)
def test_what_depends_on_an_unknown_value_is_unknown(expression, tmp_path):
    assert value_of(expression, tmp_path).is_unknown


@pytest.mark.parametrize(
    ("expression", "expected"),
    [
        ("var.x ? 2 : 2", 2),
        ("var.x && false", False),
        ("var.x || true", True),
        ("merge(var.x, { a = 1 }).a", 1),
        ("length([var.x, var.x])", 2),
        ("{ a = var.x, b = 2 }.b", 2),
        ("aws_sqs_queue.q.arn != null", True),
        ('contains([var.x, "a"], "a")', True),
    ],
)
def test_an_unknown_value_that_does_not_matter_hides_nothing(expression, expected, tmp_path):
    value = value_of(expression, tmp_path)
    assert is_known(value)
    assert as_plain_data(value) == expected
