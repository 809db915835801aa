"""What a new environment inherits from the primary one, and how the results of environments are merged."""

from __future__ import annotations

import pytest

from archlint.gate.environments.merging import MERGE_RULES
from archlint.gate.result import ChangeSummary
from tests.support.gate.environments import BASE
from tests.support.gate.repository import commit, write
from tests.support.gate.running import FILES

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]

SHORT = 30
LONG = 1800
FUNCTION = """\
provider "aws" { region = "REGION-west-1" }
resource "aws_lambda_function" "mailer" {
  function_name = "mailer"
  runtime       = "python3.13"
  timeout       = 300
}
"""
# Two folders are only taken for environments if most of their resources have the same labels.
FUNCTION += "".join(f'resource "aws_cloudwatch_log_group" "log{number}" {{}}\n' for number in range(12))
QUEUE = """\
resource "aws_sqs_queue" "LABEL" {
  name                       = "NAME"
  visibility_timeout_seconds = SECONDS
}
resource "aws_lambda_event_source_mapping" "LABEL" {
  event_source_arn = aws_sqs_queue.LABEL.arn
  function_name    = aws_lambda_function.mailer.arn
  batch_size       = 1
}
"""
NAMINGS = {
    "same names": ("{queue}", "{queue}"),
    "region in the name": ("{queue}", "{queue}-{region}"),
    "region in the label too": ("{queue}_{region}", "{queue}-{region}"),
}


def region_with(region: str, naming: str, timeouts: dict[str, int]) -> dict[str, str]:
    text = FUNCTION.replace("REGION", region)
    for queue, seconds in timeouts.items():
        label, name = (pattern.format(queue=queue, region=region) for pattern in NAMINGS[naming])
        text += QUEUE.replace("LABEL", label).replace("NAME", name).replace("SECONDS", str(seconds))
    return {f"envs/prod-{region}/main.tf": text}


def test_each_field_of_a_summary_has_a_merge_rule():
    assert MERGE_RULES.keys() == set(ChangeSummary._fields)


@pytest.mark.tier("ci", one_in=3)
@pytest.mark.parametrize("naming", NAMINGS)
@pytest.mark.parametrize(
    ("timeouts", "blocked"),
    [
        ({"digests": SHORT, "invoices": LONG}, []),
        ({"invoices": LONG, "digests": SHORT}, []),
        ({"digests": SHORT, "invoices": SHORT}, ["invoices"]),
        ({"digests": LONG, "invoices": SHORT}, ["invoices"]),
        ({"digests": SHORT, "invoices": LONG, "refunds": SHORT}, ["refunds"]),
    ],
    ids=["copy", "reordered copy", "second queue too", "other queue instead", "added queue"],
)
def test_a_new_region_only_inherits_a_finding_on_the_same_link(gate, naming, timeouts, blocked):
    commit(region_with("eu", naming, {"digests": SHORT, "invoices": LONG}))
    write(region_with("us", naming, timeouts))
    found = gate(*FILES)
    paths = [finding["path"] for finding in found if finding["code"] == "PRM074"]
    assert [queue for queue in timeouts for path in paths if queue in path] == blocked
    assert bool(found) == bool(blocked)


@pytest.mark.parametrize("own_names", ["", "namespace: shop-REGION\n", "nameSuffix: -REGION\n"])
def test_a_copied_overlay_inherits_the_findings_on_its_objects(archlint, gate, own_names):
    overlay = "resources: [../../base]\nreplicas: [{name: web, count: 1}]\n" + own_names
    commit(BASE | {"overlays/prod-eu/kustomization.yaml": overlay.replace("REGION", "eu")})
    assert archlint("check", *FILES, "--fail-on", "warning").code == 1
    write({"overlays/prod-us/kustomization.yaml": overlay.replace("REGION", "us")})
    assert gate(*FILES) == []


def test_a_new_region_inherits_the_finding_on_its_single_zone(archlint, gate):
    text = """\
resource "aws_instance" "web" {
  count             = 2
  instance_type     = "m6i.large"
  availability_zone = "REGION-west-1a"
}
resource "aws_db_instance" "orders" {
  engine                  = "postgres"
  availability_zone       = "REGION-west-1a"
  backup_retention_period = 7
}
"""
    commit({"envs/prod-eu/main.tf": text.replace("REGION", "eu")})
    assert archlint("check", *FILES, "--fail-on", "warning").code == 1
    write({"envs/prod-us/main.tf": text.replace("REGION", "us")})
    assert gate(*FILES) == []
