"""Finds values that functions and tasks import from stacks outside the templates."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.notes import first_subjects
from archlint.importers.sources.cloudformation import sam
from archlint.importers.sources.cloudformation.intrinsics import function_of
from archlint.importers.sources.cloudformation.template import Template
from archlint.production.parts import Part
from archlint.production.values import Link

_RUNNING_TYPES = ("::Function", "::TaskDefinition", "::StateMachine", "::EventSourceMapping")
_CALLING_PROPERTIES = (
    "Environment",
    "ContainerDefinitions",
    "Policies",
    "Events",
    "EventSourceArn",
    "DefinitionSubstitutions",
)
"""Other properties name a role, a network or a layer, which are not components."""
_MAX_SHOWN = 5


def note_values_from_other_stacks(template: Template, draft: Draft) -> None:
    """Add a note for each function or task that takes values from stacks that were not read.

    No dependency on those stacks can be drafted, so the resource would seem to need nothing.
    """
    for name, resource in template.resources():
        if not (resource["Type"].text() or "").endswith(_RUNNING_TYPES):
            continue
        properties = sam.with_globals(resource, template)
        keys: list[str] = []
        for property_name in _CALLING_PROPERTIES:
            keys += _keys_from_other_stacks(properties[property_name], property_name, template)
        if not keys:
            continue
        keys = list(dict.fromkeys(keys))
        shown_keys = ", ".join(f"`{key}`" for key in keys[:_MAX_SHOWN])
        if len(keys) > _MAX_SHOWN:
            shown_keys += " and more"
        message = f"'{name}' gets {shown_keys} from other stacks, so some of its calls may be missing"
        subjects = [name, *first_subjects(keys, _MAX_SHOWN)]
        draft.note(message, resource.origin, kind="values-of-other-stacks", subjects=subjects)


def _keys_from_other_stacks(part: Part, key: str, template: Template) -> Iterator[str]:
    """Yield the keys at or below `part` whose values come from an unknown stack or from SSM."""
    function, argument = function_of(part.value) or ("", None)
    is_ssm_parameter = function == "Ref" and "SSM" in (template.part["Parameters"][str(argument)]["Type"].text() or "")
    if function in ("ImportValue", "GetStackOutput") or is_ssm_parameter:
        value = template.resolved(part).value
        is_unresolved = isinstance(value, Link) and not value.targets
        if is_unresolved:
            yield key
    elif "{{resolve:ssm:" in (part.text() or ""):
        yield key
    else:
        for name, inner in part.items():
            # Report a `Name`/`Value` pair by its name, and a function's arguments by the enclosing key.
            inner_key = part["Name"].text() if name == "Value" else name
            yield from _keys_from_other_stacks(inner, key if function or inner_key is None else inner_key, template)
        for inner in part.each():
            yield from _keys_from_other_stacks(inner, key, template)
