"""Items of a list are paired by name to find the values that a change hides."""

import pytest

from tests.engine.comparing import test_gate
from tests.engine.comparing.deciding.test_reasons import fixed
from tests.engine.comparing.test_gate import FILES, commit, edit

pytestmark = pytest.mark.tier("ci")

gate, repository = test_gate.gate, test_gate.repository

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
