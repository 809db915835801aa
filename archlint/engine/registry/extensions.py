"""Checks the `x-` blocks of manifests against the JSON Schemas that plugins have registered for them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from msgspec.structs import replace

from archlint.engine.findings.results import Fault
from archlint.engine.registry.schema_problems import JsonSchemaValidator
from archlint.manifest.loading import Loaded, without_secrets
from archlint.manifest.text.problems import Path, Problem
lazy from archlint.engine.registry.plugins import EntryPoint
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.system.extension import Extension


def validate_blocks(files: Sequence[Loaded], registry: Registry) -> tuple[list[Loaded], tuple[Fault, ...]]:
    """Return the files with the schema problems of their `x-` blocks, and a fault for each unusable schema.

    A file whose block does not match its schema is not checked further, like any other file with MAN002.
    """
    used_names = {path[-1] for loaded in files for path in loaded.document.extensions}
    schemas: dict[str, _BlockSchema] = {}
    faults: list[Fault] = []
    for extension in registry.extensions:
        if extension.name in used_names:
            owner = registry.owners.get(extension.name)
            try:
                schemas[extension.name] = _BlockSchema(extension, owner)
            except Exception as error:
                faults.append(_unusable_schema_fault(extension, owner, error))
    checked = [_validate_file(loaded, schemas, faults) for loaded in files]
    return checked, tuple(faults)


def _unusable_schema_fault(extension: Extension, owner: EntryPoint | None, error: Exception) -> Fault:
    message = f"invalid JSON Schema for `{extension.name}`: {getattr(error, 'message', error)}"
    return Fault("plug-in", owner.name if owner else extension.name, message, owner.label if owner else "")


def _validate_file(loaded: Loaded, schemas: dict[str, _BlockSchema], faults: list[Fault]) -> Loaded:
    """Return the file with the problems of its `x-` blocks. Drop an unusable schema, and add it to `faults`."""
    problems: list[Problem] = []
    for path, block in loaded.document.extensions.items():
        schema = schemas.get(str(path[-1]))
        if schema is not None:
            try:
                problems.extend(schema.problems(path, block))
            except Exception as error:  # a reference within the schema that leads nowhere is seen only now
                del schemas[schema.extension.name]
                faults.append(_unusable_schema_fault(schema.extension, schema.owner, error))
    if not problems:
        return loaded
    placed = [_locate_problem(problem, loaded) for problem in problems]
    return replace(loaded, manifest=None, problems=(*loaded.problems, *placed))


def _locate_problem(problem: Problem, loaded: Loaded) -> Problem:
    """Return the problem with its line and column, and without secrets."""
    place = loaded.document.spans.place_of(problem.path, problem.on)
    return replace(without_secrets(problem), place=place)


class _BlockSchema:
    """The schema of one `x-` block of a plugin. The constructor raises jsonschema's error for an invalid schema."""

    def __init__(self, extension: Extension, owner: EntryPoint | None) -> None:
        self.extension = extension
        self.owner = owner
        self._schema = JsonSchemaValidator(extension.schema)
        self._origin = f"`{extension.name}`" + (f" from {owner.distribution}" if owner else "")

    def problems(self, path: Path, block: Any) -> Iterator[Problem]:
        """Yield the schema violations of the block at `path`. Each message names the block and its plugin."""
        for problem in self._schema.problems(block, path):
            yield replace(problem, message=f"{problem.message} ({self._origin})")
