"""Items of a list are paired by name to find the values that a change hides."""

import pytest

from tests.support.gate.reasons import fixed
from tests.support.gate.repository import commit, edit
from tests.support.gate.running import FILES

pytestmark = [pytest.mark.tier("ci"), pytest.mark.usefixtures("repository")]


TASK = """\
variable "grace" {}
resource "aws_ecs_service" "web" {
  launch_type     = "FARGATE"
  task_definition = aws_ecs_task_definition.web.arn
}
resource "aws_ecs_task_definition" "web" {
  container_definitions = jsonencode([
    {name = "web", image = "web:1", stopTimeout = 300},
    {name = "logs", image = "logs:1", essential = false, stopTimeout = var.grace},
  ])
}
"""


@pytest.mark.parametrize(("timeout", "repaired"), [("120", ["LIM001"]), ("var.grace", [])])
def test_a_hidden_value_in_another_container_does_not_hide_a_repair(gate, timeout, repaired):
    commit({"main.tf": TASK})
    edit("main.tf", "300", timeout)
    assert gate(*FILES, "--select", "LIM001") == []
    assert fixed(gate) == repaired
