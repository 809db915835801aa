"""`replacements` and the older `vars`: a field of one object is copied into others."""

from __future__ import annotations

import re
from functools import partial

from archlint.common.yaml_scalars import parse_scalar
from archlint.importers.expanders.kustomize.build import Build
from archlint.importers.expanders.kustomize.editing import changed, copy_unless_large, mapped, value_at_steps
from archlint.importers.expanders.kustomize.resources import Resource
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part

_STEP = re.compile(r"\[[^\[\]]*\]|[^.\[\]]+")
_VARIABLE = re.compile(r"\$\(([^()]{1,200})\)")
_MAX_VARIABLES = 100
_WITH_VARIABLES = frozenset(
    {"args", "command", "env", "volumeMounts", "annotations", "labels", "nfs", "ports", "rules", "tls", "hosts"}
)
"""The keys of what holds the fields that may have a variable."""
_MAX_TEXT_LENGTH = 10_000
"""The limit for a text that others were copied into: each copy could double it."""


def replace(build: Build, replacement: Part) -> bool:
    """Copy the source value of a replacement into its targets. Return False if the source object does not exist."""
    source = replacement["source"]
    source_object = next((resource for resource in build.resources if resource.is_target(source)), None)
    value = replacement["sourceValue"] or copy_unless_large(_source_value(source_object, source, source["fieldPath"]))
    if (delimiter := source["options"]["delimiter"].text()) and (text := value.text()):
        pieces = text.split(delimiter)
        index = source["options"]["index"].integer() or 0
        value = value.with_value(pieces[index] if 0 <= index < len(pieces) else UNKNOWN)
    for target in replacement["targets"].each():
        _write_to_target(build, target, value)
    return source_object is not None


def _write_to_target(build: Build, target: Part, value: Part) -> None:
    """Write a value to the target's `fieldPaths`, in each object that it selects and doesn't reject."""
    change = partial(_new_target_value, value=value, options=target["options"])
    for index, resource in enumerate(build.resources):
        if not resource.is_target(target["select"]) or any(map(resource.is_target, target["reject"].each())):
            continue
        part = resource.part
        create = bool(target["options"]["create"].flag())
        for path in list(target["fieldPaths"].each()) or [target["fieldPaths"]]:
            part = changed(part, _field_path_steps(path), change, create=create)
        build.resources[index] = resource.with_part(part)


def declare(build: Build, variable: Part) -> None:
    """Record an entry of `vars` in the build, with the object that it refers to."""
    matches = (resource for resource in build.resources if resource.is_target(variable["objref"]))
    # Store the object's first version, which still identifies it after later layers rename it.
    build.variables.append((variable, next((resource.first for resource in matches), None)))


def fill_in(build: Build) -> None:
    """Replace each declared `$(VAR)` by its value, in the fields in which Kustomize does that."""
    texts = {}
    numbers = {}
    for variable, original in build.variables:
        matches = [resource for resource in build.resources if resource.first is original]
        value = _source_value(next(iter(matches), None), variable["objref"], variable["fieldref"]["fieldPath"])
        texts[variable["name"].text()] = (value.text() or UNKNOWN_TEXT)[:_MAX_TEXT_LENGTH]
        if isinstance(value.value, int):
            numbers[f"$({variable['name'].text()})"] = value.value

    def with_variables(_: str, part: Part) -> Part:
        """Return a text with its `$(VAR)` variables filled in, or any other part unchanged."""
        if not isinstance(part.value, str) or "$(" not in part.value or len(part.value) > _MAX_TEXT_LENGTH:
            return part
        if part.value in numbers:  # a variable on its own keeps its type
            return part.with_value(numbers[part.value])
        text = _VARIABLE.sub(lambda match: texts.get(match[1], match[0]), part.value, count=_MAX_VARIABLES)
        return part if text == part.value else part.with_value(text)

    def in_usual_field(parent: str, part: Part) -> Part:
        """Return the part with its variables filled in if its parent key is one in which Kustomize does that."""
        # An unread `configurations` file may allow variables in any field.
        return with_variables(parent, part) if parent in _WITH_VARIABLES or build.lacks_configuration else part

    def at_any_depth(part: Part) -> Part:
        """Return the part with the variables filled in, in itself and in all that it contains."""
        return with_variables("", mapped(part, with_variables))

    if texts:
        for index, resource in enumerate(build.resources):
            if resource.is_built_in:
                resource = resource.with_part(mapped(resource.part, in_usual_field))
            build.resources[index] = resource.changed_at(build.configured("varReference"), at_any_depth)
    build.variables = []


def _source_value(holder: Resource | None, source: Part, path: Part) -> Part:
    """Return the value at a field path of an object, or an unknown value if either is missing."""
    return (holder and value_at_steps(holder.part, _field_path_steps(path))) or source.with_value(UNKNOWN)


def _field_path_steps(path: Part) -> list[str]:
    """Return the steps of a dotted field path, by default `metadata.name`."""
    steps = _STEP.findall(path.text() or "metadata.name")
    # A list selector such as `[name=web]` keeps its brackets. A key such as `[example.com/role]` loses them.
    return [step if "=" in step else step.strip("[]") for step in steps]


def _new_target_value(old: Part, value: Part, options: Part) -> Part:
    """Return the new value of a target field: `value`, or the old text with one delimited piece replaced."""
    delimiter = options["delimiter"].text()
    index = options["index"].integer() or 0
    if delimiter is None or old.is_unknown:
        return _with_type_of(old, value)
    pieces = (old.text() or "").split(delimiter)
    # A negative index prepends the value, and one past the end appends it.
    pieces[max(index, 0) : max(index + 1, 0)] = [value.text() or UNKNOWN_TEXT]
    text = delimiter.join(pieces)
    return value.with_value(text if len(text) <= _MAX_TEXT_LENGTH else UNKNOWN)


def _with_type_of(old: Part, value: Part) -> Part:
    """Return a scalar as text if it replaces text, and otherwise with the type that it has without quotes."""
    text = value.text()
    if text is None or isinstance(value.value, str) == isinstance(old.value, str):
        return value
    return value.with_value(text if isinstance(old.value, str) else parse_scalar(text))
