"""Follows the names of an ECS task's containers and volumes, as `references.tsv` lists them."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.drafting.task_definitions import TASK_DEFINITION, task_definitions
from archlint.knowledge.references import Keys, fields_of
from archlint.production.certainty import Guess
from archlint.production.defined_names import is_plain_name
from archlint.production.identity import NOWHERE
from archlint.production.model import NameSet, Reference
from archlint.production.values import Value

_LISTS = {"container": ("container_definitions",), "volume": ("volume", "volumes")}
"""The properties of a task definition that define each kind of name."""


def references_in(cloud: Cloud) -> Iterator[Reference]:
    """Yield the references of ECS services and task definitions to the names that a task defines."""
    for user in cloud.of("aws_ecs_service", TASK_DEFINITION):
        task = user if user.type == TASK_DEFINITION else _task_of(user, cloud)
        if task is not None and user.address is not NOWHERE and task.is_complete:
            yield from _references_to_task(user, task)


def _task_of(service: Resource, cloud: Cloud) -> Resource | None:
    """Return the task definition that a service runs, or None if it is unknown or a pipeline replaces it."""
    tasks = task_definitions(service.get("task_definition"), cloud)
    if len(tasks) != 1:
        return None
    ignored = {*(service.ignored or ()), *(tasks[0].ignored or ())}
    return tasks[0] if ignored.isdisjoint({"task_definition", "container_definitions", "all"}) else None


def _references_to_task(user: Resource, task: Resource) -> Iterator[Reference]:
    guesses = {user.guess, task.guess} - {None}
    if guesses - {Guess.UNDECIDED}:  # archlint only has a model of its module
        return
    names = NameSet.UNCERTAIN if guesses else NameSet.CLOSED
    for path, fields in fields_of(user.type).items():
        for field in fields:
            for value in _values_at(user.body, (*path, *field.names[0])):
                name = value.text() or ""
                defined = _defined_names(task, field.target) if is_plain_name(name) else None
                if defined is not None:
                    is_found = name in defined
                    yield Reference(user.address, field.target, name, value.origin, is_found, task.address, names)


def _values_at(body: Value, path: Keys) -> list[Value]:
    """Return the values at a path through blocks, lists and embedded JSON."""
    values = [body]
    for key in path:
        values = [block.get(key) for value in values for block in value.embedded().blocks()]
    return values


def _defined_names(task: Resource, kind: str) -> list[str] | None:
    """Return the names of a task's containers or volumes, or None if they aren't all known."""
    declared = task.get(*_LISTS[kind])
    entries = declared.embedded()
    if not entries.part.is_list:
        return None if declared or kind == "container" else []
    names = [entry.get("name").text() or "" for entry in entries.blocks()]
    return names if all(map(is_plain_name, names)) else None
