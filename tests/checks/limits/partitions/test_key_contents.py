"""What one value of a key holds: the data of a period, the entries of an index, or many records."""

import json
import re
import subprocess
import sys

import pytest

from archlint.plugin import ERROR, WARNING
from archlint.testing import lint, whole


def risks(fields, call="access: write, rate: 5/s"):
    body = f"services: {{web: {{calls: [{{to: db, {call}}}]}}}}\ndatastores: {{db: {{technology: {fields}}}}}"
    report = lint(whole(body), select=("LIM001", "LIM002", "LIM003", "LIM004", "LIM005", "LIM160", "LIM170"))
    assert not report.faults
    return [finding for finding in report.findings if finding.severity >= WARNING]


@pytest.mark.parametrize("technology", ["cosmos-db", "cassandra", "scylladb"])
@pytest.mark.parametrize(
    ("key", "is_too_large"),
    [
        ("name: shop + day", False),
        ("name: device_hour", False),
        ("name: tenantId#orderDate", False),
        ("name: shop + day, grows: none", True),
        ("name: shop + birth_date", True),
        ("name: shop + day_of_week", True),
        ("name: shop + bucket", True),
        ("name: shop", True),
    ],
)
def test_a_key_with_the_current_period_holds_only_its_data(technology, key, is_too_large):
    fields = f"{technology}, size: 300GB, growth: 200MB/d, partition_key: {{{key}, hottest: 30%}}"
    assert bool(risks(fields)) == is_too_large


@pytest.mark.parametrize(("name", "size"), [("shop + month", 30 * 30e9 * 0.1), ("day", 30e9)])
def test_one_period_may_still_be_too_large(name, size):
    (finding,) = risks(f"cosmos-db, size: 3TB, growth: 30GB/d, partition_key: {{name: {name}, hottest: 10%}}")
    assert finding.severity == WARNING
    assert pytest.approx(size) in [row.value for row in finding.evidence]


INDEXED = "dynamodb, partition_key: {name: id, hottest: 0%}, indexes: {keys: [{name: status, cardinality: 4}]}"


@pytest.mark.parametrize(
    ("settings", "rate", "expected"),
    [
        ("", 100, None),
        ("", 400, (WARNING, 2000)),
        ("ProjectionType: INCLUDE", 400, (WARNING, 2000)),
        ("ProjectionType.kind: KEYS_ONLY", 400, (WARNING, 2000)),
        ("ProjectionType: ALL", 400, (ERROR, 2000)),
        ("projection_type: KEYS_ONLY", 400, None),
        ("ProjectionType: ALL, ProjectionType.status: KEYS_ONLY", 400, None),
        ("", 6000, (ERROR, 1500)),
        ("ProjectionType: KEYS_ONLY", 6000, (ERROR, 1500)),
    ],
)
def test_an_error_on_an_index_does_not_assume_whole_items(settings, rate, expected):
    findings = risks(f"{INDEXED}, settings: {{{settings}}}", f"access: write, rate: {rate}/s, payload: 20KiB")
    found = [(finding.severity, finding.exposure * 1000) for finding in findings]
    assert found == ([] if expected is None else [expected])


def test_the_assumption_names_the_setting_that_denies_it():
    call = "access: write, rate: 400/s, payload: 20KiB"
    (finding,) = risks(INDEXED, call)
    (setting,) = re.findall(r"`([^`]+: [^`]+)`", finding.assumes)
    assert not risks(f"{INDEXED}, settings: {{{setting}}}", call)


TERRAFORM = """\
resource "aws_dynamodb_table" "db" {
  name         = "db"
  billing_mode = "PAY_PER_REQUEST"
  hash_key     = "id"
  global_secondary_index {
    name            = "by-status"
    hash_key        = "status"
    projection_type = "PROJECTION"
  }
}
"""
CLOUDFORMATION = """\
AWSTemplateFormatVersion: "2010-09-09"
Resources:
  db:
    Type: AWS::DynamoDB::Table
    Properties:
      BillingMode: PAY_PER_REQUEST
      KeySchema: [{AttributeName: id, KeyType: HASH}]
      GlobalSecondaryIndexes:
        - IndexName: by-status
          KeySchema: [{AttributeName: status, KeyType: HASH}]
          Projection: {ProjectionType: PROJECTION}
"""


@pytest.mark.tier("ci")
@pytest.mark.parametrize(
    ("name", "text"), [("main.tf", TERRAFORM), ("template.yaml", CLOUDFORMATION)], ids=["tf", "cf"]
)
@pytest.mark.parametrize(
    ("projection", "severities"), [("ALL", ["error"]), ("INCLUDE", ["warning"]), ("KEYS_ONLY", [])]
)
def test_a_deployed_projection_decides(tmp_path, name, text, projection, severities):
    (tmp_path / name).write_text(text.replace("PROJECTION", projection))
    (tmp_path / "archlint.yaml").write_text(
        "archlint: 1\nsystem: {name: shop}\nfrom: auto\n"
        "services: {web: {calls: [{to: db, access: write, rate: 400/s, payload: 20KiB}]}}\n"
        "datastores: {db: {indexes: {keys: [{name: status, cardinality: 4}]}}}\n"
    )
    command = [sys.executable, "-m", "archlint", "check", "--select", "LIM170", "--format", "json"]
    report = json.loads(subprocess.run(command, cwd=tmp_path, capture_output=True, text=True).stdout)
    assert [finding["severity"] for finding in report["findings"]] == severities


@pytest.mark.parametrize("technology", ["azure-table-storage", "durable-objects", "dynamodb", "cosmos-db"])
@pytest.mark.parametrize("access", ["read", "write"])
def test_a_partition_of_many_records_gets_a_finer_key(technology, access):
    fields = f"{technology}, partition_key: {{name: tenant, cardinality: 1}}"
    (finding,) = risks(fields, f"access: {access}, rate: 12000/s")
    assert "NEW_KEY" in str([edit.value for edit in finding.alternatives[0].values])
