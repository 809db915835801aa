"""An input that the model of a well-known module drops counts like an input of an unread module."""

from __future__ import annotations

import posixpath

import pytest

from tests.support.gate.repository import commit, edit, write
from tests.support.gate.running import FILES, not_judged
from tests.support.gate.steps import SINCE, WEB

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

INPUTS = """\
  bucket     = "receipts"
  versioning = { enabled = true }
  tags       = { team = "red" }
  acl        = local.acl
"""
LOCALS = 'locals {\n  acl = "private"\n  unused = "a"\n}\n'
SOURCE = "terraform-aws-modules/s3-bucket/aws"
FORMS = {
    "main.tf": f'{LOCALS}module "receipts" {{\n  source = "{SOURCE}"\n{INPUTS}}}\n',
    "prod/receipts/terragrunt.hcl": f'{LOCALS}terraform {{\n  source = "tfr:///{SOURCE}?version=4.1.0"\n}}\n'
    f"inputs = {{\n{INPUTS}}}\n",
}


@pytest.mark.parametrize("name", FORMS)
@pytest.mark.parametrize(
    ("old", "new", "is_incomplete"),
    [
        ("  tags ", "  force_destroy = true\n  tags ", True),
        ("  acl        = local.acl\n", "", True),
        ('"private"', '"public-read"', True),
        ('"red"', '"blue"', False),
        ('unused = "a"', 'unused = "b"', False),
    ],
)
def test_only_an_edit_of_a_dropped_input_is_incomplete(gate, name, old, new, is_incomplete):
    commit({name: FORMS[name]})
    edit(name, old, new)
    assert not gate(*FILES)
    assert not_judged(gate.report) == ([name] if is_incomplete else [])


@pytest.mark.parametrize("name", FORMS)
def test_an_input_that_the_model_reads_is_checked(gate, name):
    commit({name: FORMS[name]})
    edit(name, "enabled = true", "enabled = false")
    assert [finding["code"] for finding in gate(*FILES)] == ["CHG007"]
    assert not not_judged(gate.report)


def test_adding_a_well_known_module_is_checked(gate):
    commit({"k8s/web.yaml": WEB, "main.tf": 'resource "aws_ecs_service" "retired" {}\n'})
    write({"main.tf": FORMS["main.tf"]})
    assert "CHG090" not in {finding["code"] for finding in gate(*FILES)}
    assert not not_judged(gate.report)


@pytest.mark.parametrize("name", FORMS)
def test_the_cache_keeps_the_dropped_inputs(archlint, monkeypatch, tmp_path, name):
    monkeypatch.delenv("ARCHLINT_NO_CACHE")
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    monkeypatch.setenv("ARCHLINT_DEBUG", "1")
    commit({name: FORMS[name], "queues/main.tf": 'resource "aws_sqs_queue" "jobs" {}\n'})
    edit(name, "  acl        = local.acl\n", "")
    # On the next day the cached report has expired, but the cached modules have not.
    first = archlint("check", *SINCE, *FILES, "--today", "2026-11-15")
    second = archlint("check", *SINCE, *FILES, "--today", "2026-11-16")
    assert f"cache: hit for {posixpath.dirname(name) or '.'}" in second.err
    assert "Incomplete" in second.out
    assert second.out == first.out
