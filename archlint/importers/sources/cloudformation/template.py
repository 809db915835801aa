"""Evaluates one template: its parameters, conditions, mappings and resources."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from archlint.importers.reading.tokens import TOKEN, is_set_by_pipeline
from archlint.importers.sources.cloudformation.intrinsics import (
    LOOP,
    MAX_DEPTH,
    NOTHING,
    UNKNOWN,
    decide,
    function_of,
    list_at_span,
    resolve,
)
from archlint.production.parts import Fields, Items, Origin, Part, SourceFile
from archlint.production.values import Link
lazy from archlint.importers.sources.cloudformation.exports import Exports
lazy from archlint.importers.sources.cloudformation.loops import expanded

_PSEUDO = "AWS::"


class Template:
    """A template, with the lookup of its names.

    `part` is the `written` template with its loops expanded. `chosen` are the parameters of a `DeployedTemplate`.
    `nested_as` is the name under which `parent` nests it. `is_copy` is true for each further use of a nested template.
    """

    def __init__(self, part: Part, prefix: str, exports: Exports, chosen: Mapping[str, Part] | None = None) -> None:
        self.written = part
        self.part = part
        self.prefix = prefix
        self._exports = exports
        self._deployment_parameters = chosen
        self.parent_parameters: dict[str, Any] = {}
        self.variable_inputs: Mapping[Origin, Sequence[Part]] = {}
        """For a template converted from another format: what the unresolved variables at each place may read."""
        self.parent: Template | None = None
        self.nested_as = ""
        self.is_copy = False
        self.children: dict[str, Template] = {}
        self._conditions: dict[str, bool | None] = {}
        self._outputs_in_progress: set[str] = set()
        self._expand_loops()

    def pass_parameters(self, parameters: dict[str, Any]) -> None:
        """Set the parameters that the parent stack passes."""
        self.parent_parameters = parameters
        self._expand_loops()

    def _expand_loops(self) -> None:
        self.part = self.written
        self._conditions.clear()
        if LOOP not in self.file.text:
            return
        # The conditions come first, because the other loops may choose their collections with them.
        for section in ("Conditions", "Resources", "Outputs"):
            if self.part[section].is_mapping:
                sections = self.part.value.copied_from(self.file)
                sections.put(section, expanded(self.part[section], self))
                self.part = self.part.with_value(sections)
                self._conditions.clear()

    @property
    def file(self) -> SourceFile:
        return self.part.file

    @property
    def ancestry(self) -> list[Template]:
        """Return the chain of templates from the outermost parent down to this one."""
        return [*self.parent.ancestry, self] if self.parent else [self]

    @property
    def stacks(self) -> tuple[tuple[str, None], ...]:
        """Return the nested stacks that lead to this template, as (name, instance key) pairs. Stacks have no key."""
        return tuple((template.nested_as, None) for template in self.ancestry[1:])

    def copy(self, prefix: str) -> Template:
        """Return a new template for a further use of the same nested file."""
        template = Template(self.written, prefix, self._exports, self._deployment_parameters)
        template.is_copy = True
        return template

    def resources(self) -> Iterator[tuple[str, Part]]:
        """Yield the logical id and unresolved body of each resource whose condition is not false."""
        for name, resource in self.part["Resources"].items():
            if not resource["Type"].text():
                continue
            condition = resource["Condition"].text()
            if condition is None or self.condition(condition) is not False:
                yield name, resource

    def id(self, name: str) -> str:
        """Return an id for a logical name that is unique across all templates."""
        return f"{self.prefix}:{name}"

    def resolved(self, part: Part) -> Part:
        """Return the part with its intrinsic functions evaluated."""
        value = resolve(part.value, self)
        return part.with_value(None if value is NOTHING else value)

    def named(self, name: str) -> Any:
        """Return what `Ref` gives for a name: a parameter's value, a `Link` to a resource, `UNKNOWN` or `NOTHING`."""
        if name == "AWS::NoValue":
            return NOTHING
        if name.startswith(_PSEUDO):
            return Link(UNKNOWN.text, gaps=(name,))
        if self.part["Parameters"].is_mapping and name in self.part["Parameters"].value:
            return self._parameter_value(name)
        return self._link_to_resource(name.partition(".")[0])  # SAM has `!Ref Function.Alias` and `!Ref Api.Stage`

    def _link_to_resource(self, name: str, attribute: str = "") -> Any:
        """Return a `Link` to a resource or its attribute, or `UNKNOWN` if the resource is not created."""
        resource = self.part["Resources"][name]
        if resource.value is None:
            return UNKNOWN
        condition = resource["Condition"].text()
        if condition is not None and self.condition(condition) is False:
            return UNKNOWN
        reference = f"{self.id(name)}.{attribute}" if attribute else self.id(name)
        return Link("${" + reference + "}", (self.id(name),), gaps=(f"{name}.{attribute}",))

    def chosen_or_default(self, name: str) -> Part:
        """Return the chosen value of a parameter, or else its default."""
        return (self._deployment_parameters or {}).get(name) or self.part["Parameters"][name]["Default"]

    def place_of(self, value: Any, depth: int = 0) -> Part | None:
        """Return the parameter value or mapping entry that a `Ref`, `Fn::FindInMap` or decided `Fn::If` reads.

        Return None for other values, for a parameter from the parent stack, and if no deployment chose the parameters.
        """
        name, argument = function_of(value) or ("", None)
        if self._deployment_parameters is None or depth > MAX_DEPTH:
            return None
        if name == "Ref" and isinstance(argument, str) and argument not in self.parent_parameters:
            return self.chosen_or_default(argument) or None
        if name == "FindInMap" and isinstance(argument, list):
            keys = [str(resolve(key, self, depth + 1)) for key in argument[:3]]
            return self.part["Mappings"].at(*keys) or None
        if name == "If" and isinstance(argument, list) and len(argument) == 3 and isinstance(argument[0], str):
            condition, if_true, if_false = argument
            decided = self.condition(condition)
            if decided is not None:
                return self.place_of(if_true if decided else if_false, depth + 1)
        return None

    def _parameter_value(self, name: str) -> Any:
        """Return a parameter's value from the parent stack, the deployment or its default, or `UNKNOWN`."""
        parameter = self.part["Parameters"][name]
        type = parameter["Type"].text() or ""
        is_list = type.startswith(("List<", "CommaDelimitedList"))
        if name in self.parent_parameters:
            passed = self.parent_parameters[name]
            return _split_list(passed, parameter) if is_list and isinstance(passed, str) else passed
        default = self.chosen_or_default(name)
        if parameter["NoEcho"].flag():  # a secret
            return Link(UNKNOWN.text, gaps=(name,))

        # An empty value only counts as known if the parameters of a deployment were chosen.
        text = "" if default.value == "" and self._deployment_parameters is not None else default.text()
        if type.startswith("AWS::SSM") and text and text.startswith("/aws/service/"):
            return Link(f"${{{text}}}")  # unknown, but this public SSM path shows the machine image
        if text is None or type.startswith("AWS::SSM") or is_set_by_pipeline(text) or TOKEN.search(text):
            return Link(UNKNOWN.text, gaps=(f"{name} {text}",))
        return _split_list(text, default) if is_list else default.value

    def attribute(self, name: str, attribute: str) -> Any:
        """Return what `Fn::GetAtt` gives: the output of a nested stack, or else a `Link` to the resource."""
        child = self.children.get(name)
        if child is not None and attribute.startswith("Outputs."):
            return child.output(attribute.removeprefix("Outputs."))
        return self._link_to_resource(name, attribute)

    def output(self, name: str) -> Any:
        """Return the value of an output, or `UNKNOWN` if it is missing or depends on itself."""
        key = f"output {name}"
        if key in self._outputs_in_progress:
            return UNKNOWN
        self._outputs_in_progress.add(key)
        try:
            value = resolve(self.part["Outputs"][name]["Value"].value, self)
        finally:
            self._outputs_in_progress.discard(key)
        return UNKNOWN if value is NOTHING or value is None else value

    def exported(self) -> Iterator[tuple[str, str]]:
        """Yield the export name and the output name of each exported output."""
        for name, output in self.part["Outputs"].items():
            export = resolve(output["Export"]["Name"].value, self)
            if isinstance(export, str):
                yield export, name

    def mapped(self, table: str, first: str, second: str) -> Any:
        """Return the entry of `Mappings` under these three keys, or `UNKNOWN`."""
        value = self.part["Mappings"].at(table, first, second).value
        return UNKNOWN if value is None else value

    def condition(self, name: str) -> bool | None:
        """Return whether the named condition is true, or None if that is unknown."""
        if name not in self._conditions:
            self._conditions[name] = None  # a condition that refers to itself stays unknown
            self._conditions[name] = decide(self.part["Conditions"][name].value, self)
        return self._conditions[name]

    def imported(self, name: str) -> Any:
        """Return the value that some template exports under this name, or `UNKNOWN`."""
        return self._exports.value(name)

    def parameters_for(self, parameters: Part) -> dict[str, Any]:
        """Return the resolved values of the parameters that are passed to a nested template."""
        return {name: value for name, part in parameters.items() if (value := resolve(part.value, self)) is not NOTHING}


def _split_list(text: str, place: Part) -> Items:
    """Return the items of a list parameter's text, all located at `place`."""
    origin = place.value_origin
    return list_at_span([word.strip() for word in text.split(",")], (origin.start, origin.end))


def merged(overrides: Part, defaults: Part) -> Part:
    """Merge two mappings recursively, as SAM merges `Globals`. The values of `overrides` win."""
    if not defaults.is_mapping:
        return overrides
    if not overrides.is_mapping or function_of(overrides.value) is not None or function_of(defaults.value) is not None:
        return overrides if overrides else defaults
    fields = Fields()
    for key, part in overrides.items():
        fields.put(key, merged(part, defaults[key]))
    for key, part in defaults.items():
        if key not in fields:
            fields.put(key, part)
    return overrides.with_value(fields)


def without(part: Part, name: str) -> Part:
    """Return a mapping without the key `name`."""
    if name not in (part.value if part.is_mapping else {}):
        return part
    fields = Fields()
    for key, inner in part.items():
        if key != name:
            fields.put(key, inner)
    return part.with_value(fields)


def definition_of(resource: Part) -> Part:
    """Return the path of the file that defines a gateway or a workflow, from `AWS::Include` or `DefinitionUri`."""
    properties = resource["Properties"]
    included = properties.first("DefinitionBody", "Body").first("Fn::Transform", "!Transform")
    return included["Parameters"]["Location"] or properties["DefinitionUri"]


def is_template(part: Part) -> bool:
    resources = part["Resources"]
    if not resources.is_mapping:
        return False
    for resource in resources.value.values():
        type = resource.get("Type") if isinstance(resource, Fields) else None
        if isinstance(type, str) and type.startswith(("AWS::", "Custom::", "Alexa::")):
            return True
    return bool(part["AWSTemplateFormatVersion"]) or any(name.startswith(LOOP) for name in resources.value)
