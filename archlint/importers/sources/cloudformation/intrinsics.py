"""Evaluates the intrinsic functions of a template, as far as the template alone decides them.

A value that depends on a resource becomes a `Link`. A value that depends on an unknown input becomes an empty `Link`.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from typing import Any, Protocol

from archlint.importers.reading.tokens import TOKEN
from archlint.production.parts import UNKNOWN_TEXT, Fields, Items, Origin, Part, PartlyKnown, Span, Unknown, gaps_of
from archlint.production.values import Link

UNKNOWN = Link("${?}")
NOTHING = sentinel("NOTHING")
"""The value of `AWS::NoValue`: the property is absent."""

LOOP = "Fn::ForEach::"
MAX_DEPTH = 60
MAX_TEXT = 1024 * 1024
PLACEHOLDER = re.compile(r"\$\{(!?)([^${}]*)\}")
_DYNAMIC_REFERENCE = re.compile(r"\{\{resolve:[^{}]*\}\}")
"""A value that CloudFormation reads from SSM or Secrets Manager when it deploys."""


class Scope(Protocol):
    """The lookup of parameters, resources, mappings, conditions and imports in a template."""

    @property
    def part(self) -> Part:
        """Return the whole template."""

    def named(self, name: str) -> Any:
        """Return what `Ref` gives for a name: a parameter's value, a `Link` to a resource, `UNKNOWN` or `NOTHING`."""

    def attribute(self, name: str, attribute: str) -> Any:
        """Return what `Fn::GetAtt` gives for a resource's attribute."""

    def mapped(self, table: str, first: str, second: str) -> Any:
        """Return the entry of `Mappings` that `Fn::FindInMap` gives for these three keys."""

    def condition(self, name: str) -> bool | None:
        """Return whether the named condition is true, or None if that is unknown."""

    def imported(self, name: str) -> Any:
        """Return what `Fn::ImportValue` gives for an export name."""

    def place_of(self, value: Any) -> Part | None:
        """Return the parameter or mapping entry that a function reads, where a user would change its result."""


def function_of(value: Any) -> tuple[str, Any] | None:
    """Return the name and argument of the intrinsic function that a value calls, or None if it calls none."""
    if not isinstance(value, dict) or len(value) != 1:
        return None
    name, argument = next(iter(value.items()))
    if name.startswith("!"):
        bare_name = name[1:]
    elif name.startswith("Fn::"):
        bare_name = name[4:]
    elif name in ("Ref", "Condition"):
        bare_name = name
    else:
        return None
    return (bare_name, argument) if bare_name in _FUNCTIONS or bare_name in _CONDITION_FUNCTIONS else None


def resolve(value: Any, scope: Scope, depth: int = 0) -> Any:
    """Return the value with its intrinsic functions evaluated. Positions in the file are kept."""
    if depth > MAX_DEPTH or isinstance(value, Unknown):
        return Link(UNKNOWN.text, gaps=gaps_of(value))
    # A pipeline replaces tokens such as `__NAME__` before deploying, so those parts of a text are unknown.
    if isinstance(value, str) and TOKEN.search(value):
        return UNKNOWN if TOKEN.fullmatch(value) else resolve(TOKEN.sub(UNKNOWN_TEXT, value), scope, depth)
    if isinstance(value, str) and (UNKNOWN_TEXT in value or _DYNAMIC_REFERENCE.search(value)):
        return join_pieces([Link(value.replace(UNKNOWN_TEXT, UNKNOWN.text), gaps=gaps_of(value))], "")
    call = function_of(value)
    if call is not None:
        name, argument = call
        if name in _CONDITION_FUNCTIONS:
            decided = decide(value, scope, depth + 1)
            return UNKNOWN if decided is None else decided
        result = _FUNCTIONS[name](argument, scope, depth + 1)
        if isinstance(result, Link) and result.text == UNKNOWN.text and not result.gaps:
            # The call identifies its unknown result, in both the short and the long form.
            return Link(result.text, result.targets, gaps=(re.sub("!|Fn::", "", repr(value)),))
        return result
    if isinstance(value, Fields):
        return _resolve_mapping(value, scope, depth + 1)
    if isinstance(value, Items):
        return _resolve_list(value, scope, depth + 1)
    return value


def _resolve_mapping(value: Fields, scope: Scope, depth: int) -> Fields:
    """Return the mapping with each value resolved and its source position kept. `AWS::NoValue` entries are dropped."""
    resolved = Fields()
    resolved.files = None if value.files is None else dict(value.files)
    for key, inner in value.items():
        evaluated = resolve(inner, scope, depth)
        if isinstance(evaluated, str | int | float) and (place := scope.place_of(inner)) is not None:
            # Point at the parameter or mapping entry, where a user would change the value.
            resolved.put(key, place.with_value(evaluated))
            written = Origin((value.files or {}).get(key, scope.part.file), *value.keys_at[key])
            resolved.templates = {**(resolved.templates or {}), key: written}
        elif evaluated is not NOTHING:
            resolved[key] = evaluated
            resolved.keys_at[key] = value.keys_at[key]
            resolved.values_at[key] = value.values_at[key]
    return resolved


def _resolve_list(value: Items, scope: Scope, depth: int) -> Items:
    """Return the list with each item resolved and its source position kept. `AWS::NoValue` items are dropped."""
    resolved = Items()
    for index, inner in enumerate(value):
        evaluated = resolve(inner, scope, depth)
        if evaluated is NOTHING:
            continue
        if value.places is not None and index in value.places:  # the item was added from elsewhere
            resolved.add(value.places[index].with_value(evaluated))
        else:
            resolved.append(evaluated)
            resolved.values_at.append(value.values_at[index])
    return resolved


def list_at_span(texts: list[str], span: Span) -> Items:
    """Return the texts as a list whose items all have the same position in the file."""
    items = Items()
    items.extend(texts)
    items.values_at = [span] * len(texts)
    return items


def _evaluate_ref(argument: Any, scope: Scope, depth: int) -> Any:
    return scope.named(argument) if isinstance(argument, str) else UNKNOWN


def _evaluate_get_att(argument: Any, scope: Scope, depth: int) -> Any:
    if isinstance(argument, str):
        name, _, attribute = argument.partition(".")
    elif isinstance(argument, list) and len(argument) > 1 and isinstance(argument[0], str):
        name = argument[0]
        attribute = ".".join(str(part) for part in argument[1:] if isinstance(part, str))
    else:
        return UNKNOWN
    return scope.attribute(name, attribute)


def _evaluate_sub(argument: Any, scope: Scope, depth: int) -> Any:
    """Evaluate `Fn::Sub`, whose argument is either a text or `[text, variables]`."""
    variables: Mapping[str, Any] = {}
    if isinstance(argument, list) and argument:
        if len(argument) > 1 and isinstance(argument[1], Fields):
            variables = _resolve_mapping(argument[1], scope, depth)
        argument = argument[0]
    if not isinstance(argument, str):
        return UNKNOWN
    pieces: list[Any] = []
    offset = 0
    for match in PLACEHOLDER.finditer(argument):
        pieces += [argument[offset : match.start()], _placeholder_value(match, variables, scope)]
        offset = match.end()
    return join_pieces([*pieces, argument[offset:]], "")


def _placeholder_value(match: re.Match[str], variables: Mapping[str, Any], scope: Scope) -> Any:
    """Return the value of one `${...}` placeholder of `Fn::Sub`. `${!x}` is the literal `${x}`."""
    escape_mark, content = match.groups()
    if escape_mark:
        return "${" + content + "}"
    name = content.strip()
    if name in variables:
        return variables[name]
    resource, dot, attribute = name.partition(".")
    return scope.attribute(resource, attribute) if dot else scope.named(name)


def join_pieces(pieces: list[Any], separator: str) -> Any:
    """Join values into a text, or into a `Link` if a piece refers to a resource or is unknown."""
    texts: list[str] = []
    targets: list[str] = []
    for piece in pieces:
        if isinstance(piece, Link):
            texts.append(piece.text)
            targets += piece.targets
        elif isinstance(piece, bool):
            texts.append("true" if piece else "false")
        elif isinstance(piece, str | int | float):
            texts.append(str(piece))
        elif piece is not NOTHING:
            texts.append(UNKNOWN.text)
    joined = separator.join(texts)
    gaps = (*gaps_of(*pieces), *_DYNAMIC_REFERENCE.findall(joined))
    text = _DYNAMIC_REFERENCE.sub(UNKNOWN.text, joined)
    if len(text) > MAX_TEXT:
        return Link(UNKNOWN.text, tuple(dict.fromkeys(targets)))
    return Link(text, tuple(dict.fromkeys(targets)), gaps) if "${" in text or targets else PartlyKnown(text, gaps)


def substituted(value: Any, variables: Mapping[str, Any]) -> Any:
    """Return the value with `${Name}` replaced in all its texts, as in the definition of a workflow."""
    if isinstance(value, Fields | Items):
        changed = type(value)()
        if isinstance(value, Fields):
            assert isinstance(changed, Fields)
            changed.update({key: substituted(inner, variables) for key, inner in value.items()})
            changed.keys_at = value.keys_at
            changed.values_at = value.values_at
        else:
            assert isinstance(changed, Items)
            changed.extend(substituted(inner, variables) for inner in value)
            changed.values_at = value.values_at
        return changed
    if not isinstance(value, str | Link):
        return value
    return _substituted_text(value, variables)


def _substituted_text(value: str | Link, variables: Mapping[str, Any]) -> str | Link:
    """Replace each `${Name}` in a text. The result is a `Link` if it refers to resources or has placeholders left."""
    text, targets = (value.text, list(value.targets)) if isinstance(value, Link) else (value, [])
    if "${" not in text:
        return value
    for name, variable in variables.items():
        if f"${{{name}}}" in text:
            replacement = join_pieces([variable], "")
            if isinstance(replacement, Link):
                targets += replacement.targets
            text = text.replace(f"${{{name}}}", replacement.text if isinstance(replacement, Link) else replacement)
    return Link(text, tuple(dict.fromkeys(targets))) if targets or "${" in text else text


def _evaluate_join(argument: Any, scope: Scope, depth: int) -> Any:
    """Evaluate `Fn::Join: [separator, list]`. An unresolved list (a `Link`) is returned as it is."""
    if not isinstance(argument, list) or len(argument) != 2 or not isinstance(argument[0], str):
        return UNKNOWN
    separator, items = argument
    pieces = resolve(items, scope, depth)
    if isinstance(pieces, Link):
        return pieces
    return join_pieces(list(pieces), separator) if isinstance(pieces, list) else UNKNOWN


def _evaluate_select(argument: Any, scope: Scope, depth: int) -> Any:
    """Evaluate `Fn::Select: [index, list]`. An item of an unresolved list keeps the list's resource references."""
    if not isinstance(argument, list) or len(argument) != 2:
        return UNKNOWN
    index = resolve(argument[0], scope, depth)
    choices = resolve(argument[1], scope, depth)
    try:
        number = int(index)
    except TypeError, ValueError:
        return UNKNOWN
    if isinstance(choices, list) and 0 <= number < len(choices):
        return choices[number]
    return choices if isinstance(choices, Link) and choices.targets else UNKNOWN


def _evaluate_split(argument: Any, scope: Scope, depth: int) -> Any:
    """Evaluate `Fn::Split: [separator, text]`. Each piece gets the text's position in the file."""
    if not isinstance(argument, list) or len(argument) != 2:
        return UNKNOWN
    separator, source = argument
    if not isinstance(separator, str) or not separator:
        return UNKNOWN
    text = resolve(source, scope, depth)
    if isinstance(text, Link):  # a piece of an address still names its resource
        return Link(UNKNOWN.text, text.targets)
    span = argument.values_at[1] if isinstance(argument, Items) else (0, 0)
    return list_at_span(text.split(separator), span) if isinstance(text, str) else UNKNOWN


def _evaluate_if(argument: Any, scope: Scope, depth: int) -> Any:
    """Evaluate `Fn::If`. With an unknown condition, the result is known only if both branches are equal."""
    if not isinstance(argument, list) or len(argument) != 3 or not isinstance(argument[0], str):
        return UNKNOWN
    decided = scope.condition(argument[0])
    if decided is None:
        if_true, if_false = (resolve(choice, scope, depth) for choice in argument[1:])
        return if_true if if_true == if_false and gaps_of(if_true) == gaps_of(if_false) else UNKNOWN
    return resolve(argument[1] if decided else argument[2], scope, depth)


def _evaluate_find_in_map(argument: Any, scope: Scope, depth: int) -> Any:
    """Evaluate `Fn::FindInMap: [map, key, subkey]`, with an optional fourth item that has a `DefaultValue`."""
    if not isinstance(argument, list) or len(argument) < 3:
        return UNKNOWN
    keys = [resolve(key, scope, depth) for key in argument[:3]]
    if not all(isinstance(key, str | int | float) for key in keys):
        return UNKNOWN
    entry = scope.mapped(*(str(key).lower() if isinstance(key, bool) else str(key) for key in keys))
    default = (
        argument[3].get("DefaultValue", UNKNOWN) if len(argument) > 3 and isinstance(argument[3], dict) else UNKNOWN
    )
    return resolve(default, scope, depth) if entry is UNKNOWN else entry


def _evaluate_import_value(argument: Any, scope: Scope, depth: int) -> Any:
    name = resolve(argument, scope, depth)
    return scope.imported(name) if isinstance(name, str) else UNKNOWN


def _evaluate_to_argument(argument: Any, scope: Scope, depth: int) -> Any:
    """Return the resolved argument, for functions that only encode it, such as `Fn::Base64`."""
    return resolve(argument, scope, depth)


def _evaluate_to_unknown(argument: Any, scope: Scope, depth: int) -> Any:
    return UNKNOWN


_FUNCTIONS: Mapping[str, Callable[[Any, Scope, int], Any]] = {
    "Ref": _evaluate_ref,
    "GetAtt": _evaluate_get_att,
    "Sub": _evaluate_sub,
    "Join": _evaluate_join,
    "Select": _evaluate_select,
    "Split": _evaluate_split,
    "If": _evaluate_if,
    "FindInMap": _evaluate_find_in_map,
    "ImportValue": _evaluate_import_value,
    "Base64": _evaluate_to_argument,
    "GetAZs": _evaluate_to_unknown,
    "Cidr": _evaluate_to_unknown,
    "Transform": _evaluate_to_unknown,
    "ToJsonString": _evaluate_to_argument,
    "Length": _evaluate_to_unknown,
    "GetStackOutput": _evaluate_to_unknown,
}
_CONDITION_FUNCTIONS = frozenset({"Equals", "And", "Or", "Not", "Condition", "Contains"})


def decide(value: Any, scope: Scope, depth: int = 0) -> bool | None:
    """Evaluate a condition. Return None if it depends on an unknown value."""
    call = function_of(value)
    if depth > MAX_DEPTH or call is None or call[0] not in _CONDITION_FUNCTIONS:
        return None
    name, argument = call
    if name == "Condition":
        return scope.condition(argument) if isinstance(argument, str) else None
    if not isinstance(argument, list) or not argument:
        return None
    if name == "Equals":
        return _evaluate_equals(argument, scope, depth)
    if name == "Contains":
        return None
    results = [decide(operand, scope, depth + 1) for operand in argument]
    if name == "Not":
        return None if results[0] is None else not results[0]
    decisive = name == "Or"  # one true operand decides `Or`, and one false operand decides `And`
    if decisive in results:
        return decisive
    return None if None in results else not decisive


def _evaluate_equals(argument: list[Any], scope: Scope, depth: int) -> bool | None:
    if len(argument) != 2:
        return None
    left, right = (resolve(part, scope, depth + 1) for part in argument)
    if isinstance(left, str | int | float) and isinstance(right, str | int | float):
        return _as_text(left) == _as_text(right)
    return None


def _as_text(value: str | float) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)
