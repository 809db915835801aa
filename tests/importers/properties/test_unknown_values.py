"""To know less adds no warning: any one value of a fixture is replaced by one that no file gives."""

import datetime
import random
import re
import shutil
from collections import Counter
from pathlib import Path

import pytest

from archlint.engine.request import Request
from archlint.importers.importing import SourceRequest, import_sources
from archlint.importers.reading.files import ParsedFile
from archlint.plugin import ERROR, WARNING
from archlint.queries.drafted import check_from

pytestmark = pytest.mark.tier("ci")

ROOT = Path(__file__).parents[3]
TRIES = 8
"""Of each fixture, by a fixed seed."""
VARIABLE = '"${UNSET}"'
FIXTURES = {
    "examples/bookshop": {"values*.yaml": VARIABLE, "*.tf": "var.unset", "*.tfvars": "var.unset"},
    "fixtures/imports/helm": {"values*.yaml": VARIABLE},
    "fixtures/imports/kustomize": {"*.yaml": VARIABLE},
    "fixtures/imports/kubernetes/shop": {"*.yaml": VARIABLE},
    "fixtures/imports/kubernetes/autoscaler.yaml": {"*.yaml": VARIABLE},
    "fixtures/imports/compose/bookshop": {"*.y*ml": VARIABLE},
    "fixtures/imports/compose/clusters.yaml": {"*.yaml": VARIABLE},
    "fixtures/imports/cloudformation/orders.yaml": {"*.yaml": '{"Fn::ImportValue": "unset"}'},
    "fixtures/imports/cloudformation/web.json": {"*.json": '{"Fn::ImportValue": "unset"}'},
    "fixtures/imports/serverless/album.yaml": {"*.yml": '"${env:UNSET}"'},
    "fixtures/imports/cloud-foundry/bulletin.yaml": {"*.yaml": "((unset))"},
}
"""Each with its files, and what is unknown in their format."""
_OF_HCL = re.compile(r'(?m)^ *\w+ *= *("[^"\n]*"|\d+|true|false)$')


def _is_identity(holder, part):
    """The exception: with another kind, name or label it is another workload, which has less than the known one."""
    if part.name == "Type":  # CloudFormation takes no function there
        return True
    is_workload = holder["spec"]["template"].is_mapping
    return (is_workload and part.name != "spec") or (holder.name == "template" and part.name == "metadata")


def _spans(part):
    if part.is_mapping and not any(key.startswith(("!", "Fn::")) or key == "Ref" for key in part.value):
        return [span for inner in part.values() if not _is_identity(part, inner) for span in _spans(inner)]
    if part.is_list:
        return [span for inner in part.each() for span in _spans(inner)]
    origin = part.value_origin
    is_plain = part and not part.is_mapping and not re.search(r"^[&*]|\n", part.file.text[origin.start : origin.end])
    return [(origin.start, origin.end)] if is_plain else []


def values_of(fixture, folder):
    """Copies the fixture. The result has each value by its file and span, and the text for it."""
    (folder / ".git").mkdir()
    source = ROOT / fixture
    if source.is_dir():
        shutil.copytree(source, folder, dirs_exist_ok=True)
    else:
        shutil.copy(source, folder / ("serverless.yml" if "serverless" in fixture else source.name))
    found = []
    for pattern, unknown in FIXTURES[fixture].items():
        for path in sorted(folder.rglob(pattern)):
            text = path.read_text()
            if path.suffix.startswith(".tf"):
                spans = [value.span(1) for value in _OF_HCL.finditer(text)]
            else:
                spans = [span for part in ParsedFile(path.name, text).documents for span in _spans(part)]
            found += [(path, *span, unknown) for span in sorted(set(spans))]
    return found


def severe(folder):
    """Counted by code, for a component may lose its name."""
    request = Request(paths=(str(folder),), today=datetime.date(2026, 11, 15), allow_empty=True)
    report, _ = check_from([SourceRequest("auto", (str(folder),))], request, objective="99.9%")
    assert not report.faults
    return Counter(
        (finding.code, level)
        for finding in (*report.findings, *report.subsumed)
        for level in (WARNING, ERROR)
        if finding.severity >= level
    )


def added(folder, values):
    before = severe(folder)
    for path, start, end, unknown in values:
        text = path.read_text()
        path.write_text(text[:start] + unknown + text[end:])
        if new := severe(folder) - before:
            line = text.count("\n", 0, start)
            yield f"{path.name}:{line + 1} `{text.splitlines()[line].strip()}` adds {sorted(new)}"
        path.write_text(text)


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("fixture", FIXTURES)
def test_an_unknown_value_adds_no_warning_or_error(tmp_path, fixture):
    values = values_of(fixture, tmp_path)
    assert len(values) >= TRIES
    assert list(added(tmp_path, random.Random(fixture).sample(values, TRIES))) == []


def test_an_unknown_visibility_timeout_is_not_the_default(tmp_path):
    values = values_of("fixtures/imports/cloudformation/orders.yaml", tmp_path)
    leases = [value for value in values if value[0].read_text()[: value[1]].endswith("VisibilityTimeout: ")]
    assert leases
    assert list(added(tmp_path, leases)) == []


def test_what_is_guessed_from_a_chart_elsewhere_is_no_error(tmp_path):
    values = "replicaCount: 2\nimage: {repository: a}\nresources: {requests: {memory: 2Gi}, limits: {memory: 1Gi}}"
    (tmp_path / "values-prod.yaml").write_text(values)
    assert {level for _, level in severe(tmp_path)} == {WARNING}


QUEUES = """\
resource "aws_sqs_queue" "failed" {
  message_retention_seconds = 1209600
}
resource "aws_sqs_queue" "orders" {
  visibility_timeout_seconds = 720
  message_retention_seconds  = 86400
  redrive_policy = jsonencode({
    deadLetterTargetArn = aws_sqs_queue.failed.arn
    maxReceiveCount     = 5
  })
}
resource "aws_sqs_queue" "mails" {
  visibility_timeout_seconds = 720
}
resource "aws_sqs_queue" "unsent" {}
resource "aws_sqs_queue_redrive_policy" "mails" {
  queue_url      = aws_sqs_queue.mails.id
  redrive_policy = jsonencode({ deadLetterTargetArn = aws_sqs_queue.unsent.arn, maxReceiveCount = 5 })
}
resource "aws_sqs_queue" "leftovers" {
  fifo_queue = true
}
resource "aws_sqs_queue" "jobs" {
  fifo_queue     = true
  redrive_policy = jsonencode({ deadLetterTargetArn = aws_sqs_queue.leftovers.arn, maxReceiveCount = 5 })
}
resource "aws_sqs_queue" "archive" {}
resource "aws_dynamodb_table" "sent" {
  point_in_time_recovery {
    enabled = true
  }
}
resource "aws_iam_role" "worker" {}
resource "aws_iam_role_policy" "worker" {
  role = aws_iam_role.worker.id
  policy = jsonencode({ Statement = [
    {
      Effect   = "Allow"
      Action   = ["dynamodb:GetItem"]
      Resource = aws_dynamodb_table.sent.arn
    },
    {
      Action   = ["sqs:SendMessage"]
      Resource = aws_sqs_queue.archive.arn
    },
  ] })
}
resource "aws_lambda_function" "worker" {
  role    = aws_iam_role.worker.arn
  timeout = 120
  environment {
    variables = { TABLE = aws_dynamodb_table.sent.name }
  }
}
resource "aws_lambda_event_source_mapping" "orders" {
  event_source_arn = aws_sqs_queue.orders.arn
  function_name    = aws_lambda_function.worker.arn
  batch_size       = 10
}
resource "aws_lambda_event_source_mapping" "mails" {
  event_source_arn = aws_sqs_queue.mails.arn
  function_name    = aws_lambda_function.worker.arn
}
resource "aws_lambda_event_source_mapping" "jobs" {
  event_source_arn        = aws_sqs_queue.jobs.arn
  function_name           = aws_lambda_function.worker.arn
  function_response_types = ["ReportBatchItemFailures"]
}
"""
HIDDEN = r"(?m)^ *(?:redrive_policy|maxReceiveCount|deadLetterTargetArn|queue_url|Action|Resource|role) *= *(.*[^{\n])$"


def test_an_unknown_redrive_policy_or_permission_adds_no_warning(tmp_path):
    path = tmp_path / "main.tf"
    path.write_text(QUEUES + 'variable "unset" {}\n')
    values = [(path, *value.span(1), "var.unset") for value in re.finditer(HIDDEN, QUEUES)]
    assert len(values) == 11
    assert list(added(tmp_path, values)) == []


def test_an_unknown_action_of_a_stack_adds_no_warning(tmp_path):
    values = values_of("fixtures/imports/cloudformation/orders.yaml", tmp_path)
    chosen = [value for value in values if value[0].read_text()[: value[1]].endswith(("Action: [", "ReceiveCount: "))]
    assert len(chosen) > 1
    assert list(added(tmp_path, chosen)) == []


@pytest.mark.parametrize(
    ("text", "name", "key"),
    [
        ('resource "aws_sqs_queue" "jobs" { message_retention_seconds = X }', "jobs", "MessageRetentionPeriod"),
        ('resource "aws_kinesis_stream" "clicks" { retention_period = X }', "clicks", "RetentionPeriodHours"),
        (
            'resource "aws_lb" "front" {}\nresource "aws_lb_target_group" "web" {\nhealth_check { interval = X }\n}\n'
            'resource "aws_lb_listener" "all" {\nload_balancer_arn = aws_lb.front.arn\n'
            "default_action { target_group_arn = aws_lb_target_group.web.arn }\n}\n"
            'resource "aws_ecs_service" "web" {\nload_balancer { target_group_arn = aws_lb_target_group.web.arn }\n}',
            "front",
            "HealthCheckIntervalSeconds",
        ),
    ],
)
@pytest.mark.parametrize(("value", "expected"), [("var.unset", "unknown"), ("null", None)])
def test_a_hidden_value_stops_the_default(tmp_path, text, name, key, value, expected):
    (tmp_path / "main.tf").write_text(text.replace("= X", f"= {value}") + '\nvariable "unset" {}\n')
    data = import_sources([SourceRequest("auto", (str(tmp_path),))]).finished.data
    assert (data.get("brokers", {}) | data.get("networks", {}))[name].get("settings", {}).get(key) == expected
