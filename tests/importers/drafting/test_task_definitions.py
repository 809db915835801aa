"""An ECS service has the calls of its task definition, however it names it."""

import json

import pytest

from tests.support.deployments.terraform_plans import plan, refers

TASK, DATA = "aws_ecs_task_definition.booking", "data.aws_ecs_task_definition.newest"
ARN = "arn:aws:ecs:eu-west-1:123456789012:task-definition/booking:7"
RESOURCES = """\
provider "aws" { region = "eu-west-1" }
variable "stage" {}
resource "aws_dynamodb_table" "seats" { name = "seats" }
resource "aws_ecs_task_definition" "booking" {
  family = "booking"
  container_definitions = jsonencode([
    { name = "a", environment = [{ name = "TABLE", value = aws_dynamodb_table.seats.name }] }
  ])
}
"""
SERVICE = """\
data "aws_ecs_task_definition" "newest" { task_definition = %s }
resource "aws_ecs_service" "booking" { task_definition = %s }
"""


def calls_seats(imported):
    return "seats" in str(imported.finished.data["services"]["booking"].get("calls"))


@pytest.mark.parametrize(
    ("looked_up", "named", "is_linked"),
    [
        (f"{TASK}.family", f"{DATA}.arn", True),
        ('"booking"', f'"${{{DATA}.family}}:${{{DATA}.revision}}"', True),
        ('"booking"', f'"booking:${{max({TASK}.revision, {DATA}.revision)}}"', True),
        ('"other"', '"booking"', True),
        ('"other"', f'"{ARN}"', True),
        ('"other"', f'"{ARN.replace("eu-west", "us-east")}"', False),
        ('"booking-jobs"', f"{DATA}.arn", False),
        ("var.stage", f"{DATA}.arn", False),
    ],
)
def test_in_hcl(searched, looked_up, named, is_linked):
    assert calls_seats(searched({"main.tf": RESOURCES + SERVICE % (looked_up, named)})) == is_linked


def test_through_a_module(searched):
    call = f'module "booking" {{\n  source = "./modules/service"\n  family = {TASK}.family\n}}\n'
    module = 'variable "family" {}\n' + SERVICE % ("var.family", f"{DATA}.arn")
    assert calls_seats(searched({"main.tf": RESOURCES + call, "modules/service/main.tf": module}))


@pytest.mark.parametrize(("stage", "is_linked"), [("booking-${var.stage}", True), ("${var.stage}", False)])
def test_a_family_that_is_partly_unknown(searched, stage, is_linked):
    resources = RESOURCES.replace('family = "booking"', f'family = "{stage}"')
    assert calls_seats(searched({"main.tf": resources + SERVICE % (f'"{stage}"', f"{DATA}.arn")})) == is_linked


@pytest.mark.parametrize(
    ("looked_up", "values", "is_linked"),
    [
        (refers(f"{TASK}.family"), {}, True),
        ({"constant_value": "booking"}, {}, True),
        (refers("local.family"), {"task_definition": ARN}, True),
        ({"constant_value": "other"}, {}, False),
    ],
)
def test_in_a_plan(searched, looked_up, values, is_linked):
    document = plan(
        ("aws_dynamodb_table.seats", {"name": "seats"}, {}),
        (TASK, {"family": "booking"}, {"container_definitions": refers("aws_dynamodb_table.seats.arn")}),
        ("aws_ecs_service.booking", values, {"task_definition": refers(f"{DATA}.arn")}),
    )
    lookup = {"address": DATA, "mode": "data", "type": "aws_ecs_task_definition", "name": "newest"}
    document["configuration"]["root_module"]["resources"].append(
        lookup | {"expressions": {"task_definition": looked_up}}
    )
    assert calls_seats(searched({"plan.json": json.dumps(document)}, "terraform")) == is_linked
