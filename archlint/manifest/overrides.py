"""What if: `--set PATH=VALUE` and `--scale-load 1.9x`, applied to the tree before validation."""

from __future__ import annotations

import re
from collections.abc import Sequence
from typing import Any
lazy from decimal import Decimal

from msgspec import Struct, field

from archlint.manifest.defaults import supplied_by
from archlint.manifest.field_paths import (
    ELEMENT_NAME,
    TOP_LEVEL,
    FieldPathError,
    FieldPathStep,
    format_route,
    parse_route,
    resolve,
    resolve_all,
)
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import read
from archlint.manifest.text.short_forms import extendable, long_form_at
from archlint.manifest.text.spans import PathMatch, SpanIndex
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at
lazy from archlint.manifest.corrections.messages import unknown_step
lazy from archlint.manifest.fast_path.plans import has_fields, plan_at
lazy from archlint.manifest.scaling import scale_loads

REMOVE = sentinel("REMOVE")
"""The value of an assignment that removes: `PATH=`."""

_SYSTEM = re.compile(f"({ELEMENT_NAME.pattern}):")
_UP_TO_EQUALS = re.compile(r'(?:"(?:[^"\\]|\\.)*"|[^"=])*=', re.DOTALL)
_FACTOR = re.compile(r"([0-9]+(?:\.[0-9]+)?)x")


class OverrideError(Exception):
    """An option that cannot be read, or that changes nothing in any manifest."""

    def __init__(self, option: str, message: str) -> None:
        super().__init__(f"{option}: {message}")
        self.option = option
        self.message = message


class OtherSystemError(OverrideError):
    """An option that names another system than that of the manifest."""


class Assignment(Struct, frozen=True):
    """One `--set`: the value is plain data, or REMOVE."""

    text: str
    route: tuple[FieldPathStep, ...]
    value: Any
    system: str | None = None

    @property
    def option(self) -> str:
        """Return the option as it was typed: `--set PATH=VALUE`."""
        return f"--set {self.text}"

    @property
    def is_pattern(self) -> bool:
        """Return whether the route contains a `*`."""
        return any(part.any for part in self.route)


class Overrides(Struct, frozen=True):
    """The assumptions of a run. Loads are scaled first, so a value from `--set` is checked as given."""

    assignments: tuple[Assignment, ...] = ()
    scale_load: Decimal | None = None


class Applied(Struct):
    """A changed copy of a tree. `changed` holds each path that an option changed, and that option."""

    data: dict[str, Any]
    assumptions: list[str] = field(default_factory=list)
    changed: dict[Path, str] = field(default_factory=dict)
    unmatched: list[OverrideError] = field(default_factory=list)


class AssumedSpans(SpanIndex):
    """Positions in a text whose tree was changed by options. A path below a change has the place of the change."""

    __slots__ = ("_changed",)

    def __init__(self, spans: SpanIndex, changed: Sequence[Path]) -> None:
        super().__init__(spans.text, spans.nodes)
        self._changed = frozenset(changed)

    def _follow(self, path: Path) -> tuple[int, PathMatch]:
        """Return how many steps of the path were found in the text, and where.

        What `--set` changed isn't in the text, so a path below a changed value is located at that value.
        """
        changed_length = next((length for length in range(1, len(path)) if path[:length] in self._changed), len(path))
        length, location = super()._follow(path[:changed_length])
        if length == changed_length:
            return len(path), location
        return length, location


def parse_overrides(assignments: Sequence[str], scale_load: str | None = None) -> Overrides:
    """Parse the texts of `--set` and `--scale-load`. Raises OverrideError."""
    factor = None if scale_load is None else parse_scale(scale_load)
    return Overrides(tuple(parse_assignment(text) for text in assignments), factor)


def parse_assignment(text: str) -> Assignment:
    """Parse `[system:]PATH=VALUE`. Raises OverrideError."""
    equals = _UP_TO_EQUALS.match(text)
    if equals is None:
        raise OverrideError(f"--set {text}", "missing `=`; use PATH=VALUE to set a field, or PATH= to remove it")
    system = _SYSTEM.match(text)
    start = system.end() if system else 0
    route = text[start : equals.end() - 1].strip()
    try:
        parts = parse_route(route)
    except FieldPathError as error:
        raise OverrideError(f"--set {text}", error.message) from None
    if not parts:
        raise OverrideError(f"--set {text}", "missing field path before `=`")
    if parts[0].name == "from":
        # The files are read before any assumption applies.
        raise OverrideError(f"--set {text}", "`from` can't be overridden; choose an environment with --env NAME")
    try:
        value = parse_value(parts[-1].name, text[equals.end() :].strip())
    except OverrideError as error:
        raise OverrideError(f"--set {text}", error.message) from None
    return Assignment(text, parts, value, system[1] if system else None)


def parse_scale(text: str) -> Decimal:
    """Return the factor of a text such as `1.9x`. Raises OverrideError."""
    match = _FACTOR.fullmatch(text.strip())
    if match is None:
        raise OverrideError(f"--scale-load {text}", "expected a multiplier such as 1.9x")
    return Decimal(match[1])


def apply_overrides(data: dict[str, Any], overrides: Overrides) -> Applied:
    """Return a copy of the tree with the overrides applied. Unchanged parts are shared.

    An assignment without effect is listed in `unmatched`.
    """
    tree = TreeCopy(data)
    applied = Applied(tree.data)
    if overrides.scale_load is not None:
        scale_loads(tree, overrides.scale_load)
        applied.assumptions.append(f"every declared load x {overrides.scale_load}")
    for assignment in overrides.assignments:
        if assignment.system not in (None, _system_name(data)):
            applied.unmatched.append(OtherSystemError(assignment.option, f"unknown system '{assignment.system}'"))
            continue
        try:
            _assign(tree, applied, assignment)
        except FieldPathError as error:
            applied.unmatched.append(OverrideError(assignment.option, error.message))
    return applied


def raise_unmatched(unmatched: Sequence[Sequence[OverrideError]]) -> None:
    """Raise the error of the first option that matched in no manifest. `unmatched` has one list per manifest."""
    if not unmatched:
        return
    for error in unmatched[0]:
        if all(any(error.option == other.option for other in errors) for errors in unmatched[1:]):
            same_option = [other for errors in unmatched for other in errors if other.option == error.option]
            # Prefer the error from the system that the option names over "unknown system" from the others.
            raise max(same_option, key=lambda other: not isinstance(other, OtherSystemError))


def parse_value(field: str | int | None, value: str) -> Any:
    """Return the data of a YAML value for a field, or REMOVE if it is empty. Raises OverrideError."""
    if not value:
        return REMOVE
    # Only under `settings` does the reader keep a key such as `x-queue-type`.
    key = "settings" if field == "settings" else "value"
    document = read(f"{key}: {value}\n".encode(), "--set")
    if document.nulls:
        raise OverrideError(value, "the value can't be null; use `none`, or leave it empty to remove the field")
    if document.problems or document.data is None or list(document.data) != [key]:
        reason = document.problems[0].message if document.problems else "more than one value"
        raise OverrideError(value, f"`{value}` is not a single YAML value: {reason}")
    return document.data[key]


def _system_name(data: dict[str, Any]) -> Any:
    system = data.get("system")
    return system.get("name") if isinstance(system, dict) else None


def _assign(tree: TreeCopy, applied: Applied, assignment: Assignment) -> None:
    """Set or remove the values that one `--set` names, and record the change in `applied`."""
    removes = assignment.value is REMOVE
    paths = (_paths_to_remove if removes else _paths_to_set)(tree.data, assignment)
    applied.assumptions.append(_describe_assignment(tree.data, paths, assignment))
    # Go backwards, so that removing a list item doesn't shift the paths that are still to come.
    for path in reversed(paths):
        if removes:
            tree.remove(path)
        else:
            # A bare `partition_key: id` must become `{name: id}` before it can take another field.
            if isinstance(holder := value_at(tree.data, path[:-1]), str):
                tree.put(path[:-1], extendable(path[:-1], holder))
            tree.put(path, long_form_at(path, assignment.value))
        # The items after a removed one move up, so the list's indexes no longer match the text.
        moved = removes and isinstance(path[-1], int)
        applied.changed[path[:-1] if moved else path] = assignment.option


def _paths_to_set(data: dict[str, Any], assignment: Assignment) -> list[Path]:
    """Return the paths that an assignment sets, including valid fields that aren't in the manifest yet."""
    # `flows.NAME={...}` may create a manifest's first flow, although other elements must exist already.
    if (flow := _whole_flow(assignment.route)) and not data.get("flows"):
        return [flow]
    # The route must exist up to its last `*`. The steps after that may be new.
    prefix_length = max((index for index, part in enumerate(assignment.route) if part.any), default=-1) + 1
    prefix = assignment.route[:prefix_length]
    rest = assignment.route[prefix_length:]
    return [_extend_path(path, rest, data) for path in resolve_all(prefix, data)]


def path_to_set(route: Sequence[FieldPathStep], data: dict[str, Any]) -> Path:
    """Return the path that a route without `*` sets. Raises FieldPathError."""
    return _whole_flow(route) or _extend_path((), route, data)


def _whole_flow(route: Sequence[FieldPathStep]) -> Path:
    """Return the path of a route such as `flows.main`, or () for any other. An answer may add a flow."""
    if len(route) == 2 and route[0].name == "flows" and route[1].name and not route[1].any:
        return "flows", route[1].name
    return ()


def _extend_path(path: Path, rest: Sequence[FieldPathStep], data: Any) -> Path:
    """Follow the steps `rest` from `path` in the manifest `data`, and return the full path.

    Fields that aren't set yet are allowed. A missing component or list item raises FieldPathError.
    """
    for index, part in enumerate(rest):
        current = extendable(path, value_at(data, path))
        # `resolve` would compare a new key with all others, only to suggest one.
        if isinstance(current, dict) and part.name not in current:
            return _path_of_new_field(path, rest[index:], data)
        try:
            path += resolve((part,), current)
        except FieldPathError:
            can_take_new_fields = isinstance(current, dict) or current == "none"
            if not can_take_new_fields:
                raise FieldPathError(_missing_part_message(path, part, data)) from None
            return _path_of_new_field(path, rest[index:], data)
    return path


def _path_of_new_field(path: Path, missing: Sequence[FieldPathStep], data: Any) -> Path:
    """Return `path` extended by keys that aren't in the manifest yet.

    Raises FieldPathError for a new component, and for a field that the language does not have.
    """
    for part in missing:
        key = part.name
        if key is None or (path and not has_fields(plan_at(path))):
            raise FieldPathError(_missing_part_message(path, part, data))
        if not plan_at((*path, key)):
            raise FieldPathError(unknown_step(path, key))
        path = (*path, key)
    return path


def _missing_part_message(path: Path, part: FieldPathStep, data: Any) -> str:
    """Return the message that the value at `path` has no such part, with the whole route in it."""
    current = value_at(data, path)
    where = f"`{format_route(path, data)}`" if path else TOP_LEVEL
    # Repeat the failed lookup to get its message, which may suggest a similar name.
    try:
        resolve((part,), {} if current is ABSENT else current, top=where)
    except FieldPathError as error:
        return error.message
    return f"{where} has no `{part}`"


def _paths_to_remove(data: dict[str, Any], assignment: Assignment) -> list[Path]:
    """Return the paths that `PATH=` removes. Raises FieldPathError if nothing is set there."""
    try:
        return resolve_all(assignment.route, data)
    except FieldPathError:
        if not assignment.is_pattern:
            path = _extend_path((), assignment.route, data)
            if default := supplied_by(data, path):
                raise FieldPathError(
                    f"the value is inherited from `{format_route(default, data)}`; set it to `none`"
                ) from None
            raise FieldPathError("the field is not set, so there is nothing to remove") from None
        raise


def _describe_assignment(original: Any, paths: list[Path], assignment: Assignment) -> str:
    """Return the line that reports what a `--set` changed, such as "services.api.replicas = 3 (was 2)"."""
    system = f"{assignment.system}:" if assignment.system else ""
    change = "removed" if assignment.value is REMOVE else f"= {flow(assignment.value)}"
    if len(paths) > 1:
        route = assignment.text.partition(":")[2] if system else assignment.text
        return f"{system}{route.rpartition('=')[0].strip()} {change} ({len(paths)} places)"
    path = paths[0]
    old_value = value_at(original, path)
    default = supplied_by(original, path) if old_value is ABSENT else None
    if default:
        default_keys = default[2:]  # without the leading ("defaults", kind)
        supplies_field_itself = path[-len(default_keys) :] == default_keys  # and not just one of its parents
        if supplies_field_itself:
            old_value = value_at(original, default)
    old_text = "was not set" if old_value is ABSENT else f"was {flow(old_value)}"
    return f"{system}{format_route(path, original)} {change} ({old_text})"


def flow(value: Any) -> str:
    """Return a value as YAML on one line, for messages."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{key}: {flow(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(map(flow, value)) + "]"
    if isinstance(value, bool):
        return "true" if value else "false"
    return str(value)
