"""A mistake that a template repeats is shown once, with all its places. Each place is still a finding."""

import json
import re

import pytest

from tests.support.gate.by_edit import blocks_in, comments_in, paste_comments
from tests.support.gate.repository import commit, write

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

# The messages have the words "messages" and "lease", which must not be taken for these names.
NAMES = ("Orders", "Billing", "messages", "lease", "Audit")
CHECK = ("check", "--from", "auto", "--select", "PRM074", "--fail-on", "warning")
GATE = (*CHECK, "--new-since", "HEAD", "--allow-new-ignores")


def sam(timeouts, shared=""):
    text = f"Transform: AWS::Serverless-2016-10-31\n{shared}Resources:\n"
    for name, timeout in zip(NAMES, timeouts, strict=True):
        text += f"""\
  {name}Queue:
    Type: AWS::SQS::Queue
    Properties:
      VisibilityTimeout: 60
  {name}:
    Type: AWS::Serverless::Function
    Properties:
      {"Handler: app.run" if shared else f"Timeout: {timeout}"}
      Events:
        In: {{Type: SQS, Properties: {{Queue: !GetAtt {name}Queue.Arn}}}}
"""
    return {"template.yaml": text}


def sam_with_globals(timeouts):
    return sam(timeouts, shared=f"Globals:\n  Function:\n    Timeout: {timeouts[0]}\n")


def terraform(timeouts):
    text = ""
    for name, timeout in zip(NAMES, timeouts, strict=True):
        text += f"""\
resource "aws_sqs_queue" "{name}_jobs" {{
  visibility_timeout_seconds = 60
}}
resource "aws_lambda_function" "{name}" {{
  timeout = {timeout}
}}
resource "aws_lambda_event_source_mapping" "{name}" {{
  event_source_arn = aws_sqs_queue.{name}_jobs.arn
  function_name = aws_lambda_function.{name}.arn
}}
"""
    return {"main.tf": text}


def findings_of(archlint, *arguments):
    return json.loads(archlint(*arguments, "--format", "json").out)["findings"]


def entries(output):
    return len(re.findall(r"warning\b.{0,40} PRM074", output))


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("template", [sam, sam_with_globals, terraform])
@pytest.mark.parametrize("command", [CHECK, GATE])
def test_five_copies_are_shown_once_with_every_place(archlint, template, command):
    commit(template([5] * 5))
    write(template([120] * 5))
    findings = findings_of(archlint, *command)
    assert len({finding["fingerprint"] for finding in findings}) == 5
    (sarif,) = json.loads(archlint(*command, "--format", "sarif").out)["runs"]
    assert len(sarif["results"]) == 5
    # The gate's text has a block per edit, and its comment lists the findings in the collapsed part.
    for output_format in ("text", "markdown") if command == CHECK else ("markdown",):
        result = archlint(*command, "--format", output_format)
        assert (result.code, entries(result.out)) == (1, 1)
        for finding in findings:
            assert f"{finding['file']}:{finding['line']}" in result.out


@pytest.mark.parametrize(("template", "edit_count"), [(sam, 5), (sam_with_globals, 1), (terraform, 5)])
def test_the_gate_has_a_block_for_each_edit_behind_the_copies(archlint, template, edit_count):
    commit(template([5] * 5))
    write(template([120] * 5))
    blocks = blocks_in(archlint(*GATE).out)
    assert len(blocks) == edit_count
    assert [name for name in NAMES if f"'{name}'" not in " ".join(blocks)] == []


def test_a_copy_with_other_numbers_keeps_its_own_entry(archlint):
    write(sam([120, 120, 300, 120, 120]))
    assert entries(archlint(*CHECK).out) == 2


def test_a_baseline_suppresses_only_the_copies_that_it_lists(archlint):
    write(sam([120, 120, 5, 5, 5]))
    archlint("baseline", "write", "--from", "auto", "--baseline", "baseline.json")
    assert archlint(*CHECK, "--baseline", "baseline.json").code == 0
    write(sam([120] * 5))
    findings = findings_of(archlint, *CHECK, "--baseline", "baseline.json")
    assert sum(not finding.get("suppressed") for finding in findings) == 3


@pytest.mark.parametrize("template", [sam, sam_with_globals, terraform])
def test_the_printed_ignores_suppress_every_copy(archlint, template):
    commit(template([5] * 5))
    write(template([120] * 5))
    output = archlint(*GATE).out
    assert len(comments_in(output)) == (1 if template is sam_with_globals else 5)  # one for each edit
    paste_comments(output)
    assert archlint(*GATE).code == 0
