"""Traces a template's values back to the parameters, mappings and conditions that they are computed from."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.importers.drafting.resource_kinds import KINDS, canonical
from archlint.importers.sources.cloudformation import sam
from archlint.importers.sources.cloudformation.intrinsics import MAX_DEPTH, PLACEHOLDER, function_of
from archlint.importers.sources.cloudformation.template import Template
from archlint.production.parts import Part
from archlint.production.provenance import Feed, Keys, Provenance, feed_of, is_safeguard, provenance_from
from archlint.production.values import Link

_POLICIES = ("DeletionPolicy", "UpdatePolicy")
_Traces = Iterator[tuple[Keys, Iterable[Feed]]]


def provenance_of(resource: Part, template: Template) -> Provenance:
    """Return, by key path, what each of a resource's unknown safeguard settings is computed from.

    This covers its properties and stack policies. An undecided `Condition` counts too if the resource is a component or
    is itself a safeguard.
    """
    type = resource["Type"].text() or ""
    keys = (type,)
    is_component = canonical(sam.TYPES.get(type, type)) in KINDS
    traces = list(_unknown_safeguards(sam.with_globals(resource, template), keys, template, conditions=()))
    for policy in _POLICIES:
        traces += _unknown_safeguards(resource[policy], (*keys, policy), template, conditions=())
    condition = resource["Condition"].text()
    if condition and template.condition(condition) is None and (is_component or is_safeguard(keys)):
        inputs = inputs_of([template.part["Conditions"][condition]], template)
        traces.append(((*keys, "Condition"), map(feed_of, inputs)))
    return provenance_from(traces)


def _unknown_safeguards(part: Part, keys: Keys, template: Template, conditions: tuple[Part, ...]) -> _Traces:
    """Yield the key path and the inputs of each safeguard setting under `part` whose value is unknown.

    `keys` is the path to `part`. `conditions` are the undecided conditions of the enclosing `Fn::If` calls, under which
    even a literal is unknown. An undecided `Fn::If` that is no safeguard itself is yielded without inputs, and its
    branches are searched.
    """
    if not part or len(keys) > MAX_DEPTH:
        return
    function, argument = _intrinsic_call(part)
    if not function and (part.is_mapping or part.is_list):
        for key, child in part.items():
            yield from _unknown_safeguards(child, (*keys, key), template, conditions)
        for item in part.each():
            if not item.is_mapping:
                continue
            item_function, _ = _intrinsic_call(item)
            is_block = item_function in ("", "If")  # a plain or a conditional one
            if is_block:
                yield from _unknown_safeguards(item, keys, template, conditions)
    elif (conditions or _is_unknown(template.resolved(part))) and is_safeguard(keys):
        yield keys, map(feed_of, inputs_of([part, *conditions], template))
    elif function == "If":
        undecided, branches = _condition_and_branches(argument, template)
        if undecided:
            yield keys, ()
        for branch in branches:
            yield from _unknown_safeguards(branch, keys, template, (*conditions, *undecided))


def _is_unknown(resolved: Part) -> bool:
    return isinstance(resolved.value, Link)


def _intrinsic_call(part: Part) -> tuple[str, Part]:
    """Return the intrinsic function that a part calls and its argument, or "" and the part."""
    call = function_of(part.value)
    return (call[0], next(part.values())) if call else ("", part)


def _condition_and_branches(argument: Part, template: Template) -> tuple[list[Part], list[Part]]:
    """Return the condition of an `Fn::If` if it is undecided, and the branches that production may take."""
    name = argument[0].text() or ""
    decided = template.condition(name)
    if decided is None:
        return [template.part["Conditions"][name]], [argument[1], argument[2]]
    return [], [argument[1 if decided else 2]]


def inputs_of(parts: Iterable[Part], template: Template) -> Iterator[Part]:
    """Yield the literals and function names that the parts are computed from, following references depth first."""
    stack = [(part, template) for part in parts][::-1]
    seen = set()
    while stack:
        part, template = stack.pop()
        identity = template, part.origin, id(part.value)
        if not part or identity in seen:
            continue
        seen.add(identity)
        function, argument = _intrinsic_call(part)
        if function:
            yield part.with_value(function)
            stack += reversed(list(_read_by(function, argument, template)))
        elif part.is_mapping or part.is_list:
            condition = template.part["Conditions"][part["Condition"].text() or ""]  # absent unless it names one
            children = [*part.values(), *part.each(), condition]
            stack += ((child, template) for child in reversed(children))
        else:
            yield part
            yield from template.variable_inputs.get(part.origin, ())


def _read_by(function: str, argument: Part, template: Template) -> Iterator[tuple[Part, Template]]:
    """Yield the parts that a function reads, each with its template."""
    parts = [argument]
    if function == "If":
        undecided, branches = _condition_and_branches(argument, template)
        parts = undecided + branches
    elif function == "Condition":
        parts = [template.part["Conditions"][argument.text() or ""]]
    elif function == "FindInMap":
        parts += _possible_entries(argument, template)
    yield from ((part, template) for part in parts)
    if function in ("Ref", "GetAtt"):
        # `Fn::GetAtt` takes `A.B` or `[A, B]`.
        dotted_name = argument.text() or ".".join(step.text() or "" for step in argument.each())
        yield _definition_of_name(dotted_name, template)
    elif function == "Sub":
        for _, name in PLACEHOLDER.findall(argument.text() or argument[0].text() or ""):
            yield _definition_of_name(name.strip(), template)


def _possible_entries(argument: Part, template: Template) -> list[Part]:
    """Return the entries that an `Fn::FindInMap` may give. An unknown key may be any."""
    entries = [template.part["Mappings"]]
    # Descend by the function's three arguments: the map name, the top-level key and the second-level key.
    for index in range(3):
        key = template.resolved(argument[index]).text()
        entries = [child for entry in entries for name, child in entry.items() if key in (None, name)]
    return entries


def _definition_of_name(name: str, template: Template) -> tuple[Part, Template]:
    """Return where a parameter or a nested stack's output is set. For any other name, the part is absent."""
    stack, _, output = name.partition(".Outputs.")
    if child := template.children.get(stack):
        return child.part.at("Outputs", output, "Value"), child
    if template.parent and name in template.parent_parameters:
        stack_properties = template.parent.part.at("Resources", template.nested_as, "Properties")
        return stack_properties.at("Parameters", name), template.parent
    return template.chosen_or_default(name), template
