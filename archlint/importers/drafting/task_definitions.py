"""Finds the ECS task definition that a service, a schedule or a data source names."""

from __future__ import annotations

import re

from archlint.importers.drafting.cloud_addresses import may_be_in_region
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.production.values import Value

TASK_DEFINITION = "aws_ecs_task_definition"
_NAME = re.compile(r"(?:arn:[^:]*:ecs:(?:(?P<region>[\w-]+):)?.*task-definition/)?(?P<family>[^:]+)(?::.*)?")


def task_definitions(name: Value, cloud: Cloud) -> list[Resource]:
    """Return the task definitions that a value refers to, or the only one of the family that it names.

    ECS takes `family`, `family:revision` or an ARN.
    """
    if referenced := cloud.reached(name, TASK_DEFINITION):
        return referenced
    match = _NAME.fullmatch(name.template() or "")
    # An unknown part, such as the stage, is `${?}` in both names. The rest must identify the family.
    if match is None or not any(map(str.isalpha, match["family"])):
        return []
    of_family = [task for task in cloud.of(TASK_DEFINITION) if task.get("family").template() == match["family"]]
    in_region = [task for task in of_family if may_be_in_region(task, match["region"] or "")]
    return in_region if len(in_region) == 1 else []


def link_task_lookup(id: str, body: Value, cloud: Cloud) -> None:
    """Make references to a `data.aws_ecs_task_definition` lead to the task definition that it looks up."""
    tasks = task_definitions(body.get("task_definition"), cloud)
    if len(tasks) == 1:
        cloud.stand_for(id, tasks[0].id)
