"""An outdated runtime is one finding. Only an ignore that names it covers all its components."""

import json

import pytest

from tests.support.gate.repository import commit, edit, write
from tests.support.gate.suppressions import ALLOW, hints, paste

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

HEAD = "archlint: 1\nsystem: {name: shop}\n"
OLD, OTHER, NEW = "nodejs16.x", "python3.7", "nodejs24.x"
ONLY = ("--select", "OPS103,MAN014")
FORMATS = {
    "archlint.yaml": (HEAD + "services:\n", "  %s: {technology: lambda, settings: {Runtime: %s}}\n"),
    "template.yaml": (
        "Transform: AWS::Serverless-2016-10-31\nResources:\n",
        "  %s:\n    Type: AWS::Serverless::Function\n    Properties:\n      Runtime: %s\n",
    ),
    "serverless.yml": (
        "service: shop\nprovider: {name: aws}\nfunctions:\n",
        "  %s:\n    handler: a.b\n    runtime: %s\n",
    ),
    "main.tf": ("", 'resource "aws_lambda_function" "%s" {\n  runtime = "%s"\n}\n'),
    "calls.tf": ("", 'module "%s" {\n  source = "./modules/function"\n  runtime = "%s"\n}\n'),
}
MODULE = 'variable "runtime" {}\nresource "aws_lambda_function" "this" {\n  runtime = var.runtime\n}\n'


def functions(file="template.yaml", **runtimes):
    head, function = FORMATS[file]
    files = {"archlint.yaml": HEAD + "from: auto\n", file: head + "".join(function % pair for pair in runtimes.items())}
    return files | ({"modules/function/main.tf": MODULE} if file == "calls.tf" else {})


def groups(findings):
    return sorted(sorted(one["component"] for one in (finding, *finding.get("repeats", ()))) for finding in findings)


@pytest.fixture
def audit(archlint):
    def run():
        findings = json.loads(archlint("check", "--format", "json", *ONLY).out)["findings"]
        return [finding for finding in findings if not finding.get("suppressed")]

    return run


@pytest.mark.parametrize("file", FORMATS)
def test_the_printed_ignore_covers_one_runtime_and_a_plain_one_covers_one_function(audit, file):
    write(functions(file, fees=OLD, huts=OLD, maps=OLD, tours=OTHER))
    findings = audit()
    assert groups(findings) == [["fees", "huts", "maps"], ["tours"]]
    assert len(hints(findings)) == 1
    paste(findings)
    assert groups(audit()) == [["tours"]]
    edit(file, f"all {OLD}: ", "")
    assert groups(audit()) == [["huts", "maps"], ["tours"]]


def test_a_runtime_as_technology_is_shared_and_a_database_is_not(audit):
    services = "services:\n  a: {technology: node@16}\n  b: {technology: node@16}\n"
    stores = "datastores:\n  c: {technology: postgresql@11}\n  d: {technology: postgresql@11}\n"
    write({"archlint.yaml": HEAD + services + stores})
    paste(audit())
    assert groups(audit()) == [["c"], ["d"]]


def test_the_gate_prints_one_ignore_which_needs_a_reason(gate):
    commit(functions(fees=NEW))
    write(functions(fees=NEW, huts=OLD, maps=OLD))
    findings = gate(ALLOW, *ONLY)
    assert len(hints(findings)) == 1
    paste(findings)
    assert gate(ALLOW, *ONLY) == []
    edit("template.yaml", "we take that risk", "REASON")
    assert groups(gate(ALLOW, *ONLY)) == [["huts", "maps"]]


def test_an_older_ignore_does_not_cover_a_function_that_moves_to_the_runtime(gate, audit):
    write(functions(fees=OLD, huts=OLD, maps=NEW))
    paste(audit())
    commit({})
    edit("template.yaml", NEW, OLD)
    assert groups(gate(ALLOW, *ONLY)) == [["maps"]]


def test_a_line_that_sets_the_runtime_of_several_functions_is_listed_once(archlint):
    files = functions("serverless.yml", fees=OLD)
    with_default = f"service: walks\nprovider: {{name: aws, runtime: {OLD}}}\n"
    write(files | {"walks/serverless.yml": with_default + "functions: {huts: {handler: a}, maps: {handler: b}}\n"})
    assert archlint("check", *ONLY).out.count("walks/serverless.yml:2") == 1
