"""Records the parts of a template that archlint can't expand: loops, macros, modules and missing nested stacks."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.importers.drafting.resource_kinds import KINDS, canonical
from archlint.importers.drafting.sources import Sources
from archlint.importers.reading.extents import Extent, extent_of_files, extent_of_values
from archlint.importers.selection.gaps import REVIEW_ADVICE, Gap
from archlint.importers.sources.cloud.drafting import is_unsupported
from archlint.importers.sources.cloudformation import sam
from archlint.importers.sources.cloudformation.intrinsics import LOOP
from archlint.importers.sources.cloudformation.provenance import inputs_of
from archlint.importers.sources.cloudformation.template import Template
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.knowledge.words import word_set
from archlint.production.parts import Part

_PROCESSED_ADVICE = "pass the TemplateBody from `aws cloudformation get-template --template-stage Processed`"
_TRANSFORMS = ("Fn::Transform", "!Transform")
_API_DEFINITIONS = ("DefinitionBody", "Body")


def skip_unexpanded_parts(template: Template, sources: Sources) -> None:
    """Record the parts of a template that archlint can't read: loops, macros, modules and unsupported types."""
    for name, part in template.part["Resources"].items():
        if name.startswith("Fn::"):
            _skip_generator(part, template, sources)
    _skip_macro_attributes(template, sources)
    resources = dict(template.resources())
    for resource in resources.values():
        _skip_if_unsupported(resource, template, sources)
    if any(key in template.file.text for key in (*_TRANSFORMS, LOOP)):
        _skip_transforms(resources, template, sources)


def _skip_if_unsupported(resource: Part, template: Template, sources: Sources) -> None:
    """Record a resource as unread if it is a module or has an unsupported type, and likewise its SAM events."""
    type = resource["Type"].text() or ""
    if type.endswith("::MODULE"):
        _skip_generator(resource, template, sources)
    elif is_unsupported(canonical(sam.TYPES.get(type, type))):
        reason = f"archlint doesn't support `{type}`"
        lines = _extent_of(resource, template)
        gap = Gap(resource.file.name, "", reason, REVIEW_ADVICE, name=str(resource.name), fed_by=lines)
        sources.skip(replace(gap, is_auxiliary=is_auxiliary("resource", type)))
    for event in filter(sam.is_unsupported_event, resource.at("Properties", "Events").values()):
        reason = f"archlint doesn't support the type of the event '{event.name}'"
        sources.skip(Gap.in_lines(_extent_of(event, template), reason, key=f"{resource.name}.{event.name}"))


def _skip_transforms(resources: dict[str, Part], template: Template, sources: Sources) -> None:
    """Record each `Fn::Transform` and unexpanded loop in the resources and in the other sections as unread."""
    sections = [part for name, part in template.part.items() if name not in ("Resources", "Metadata")]
    for part in (*sections, *resources.values()):
        for macro in _macros_in(part):
            lines = _extent_of(macro, template) | _included_file(macro, template, sources)
            name = "Fn::Transform" if macro.name in _TRANSFORMS else str(macro.name)
            reason = f"archlint doesn't expand `{name}`"
            sources.skip(Gap.in_lines(lines, reason, _PROCESSED_ADVICE, key=f"{part.name}.{name.removeprefix('Fn::')}"))


def skip_nested_stack(stack: Part, problem: str, template: Template, sources: Sources) -> None:
    reason = f"the template of '{stack.name}' {problem}"
    advice = "add the template to the repository, or describe it in a manifest"
    lines = _extent_of(stack, template)
    gap = Gap(stack.file.name, "nested stack", reason, advice, subject=str(stack.name), fed_by=lines)
    sources.skip(gap, note_at=stack.origin)


def skip_stack_parameters(stack: Part, template: Template, sources: Sources) -> None:
    """Record a nested stack whose template is read on its own, without the parameters that the stack passes."""
    reason = f"the URL of '{stack.name}' is only partly known, so its template was read without these parameters"
    sources.skip(Gap.in_lines(_extent_of(stack, template), reason, key=str(stack.name)))


def _skip_generator(part: Part, template: Template, sources: Sources) -> None:
    """Record a loop, macro or module that generates resources."""
    reason = f"archlint can't expand the resources of `{part.name}`"
    lines = _extent_of(part, template) | _included_file(part, template, sources)
    gap = Gap(part.file.name, "template section", reason, _PROCESSED_ADVICE, subject=str(part.name), fed_by=lines)
    sources.skip(gap, note_at=part.origin)


def _skip_macro_attributes(template: Template, sources: Sources) -> None:
    """Record the resource attributes that only a custom macro in `Transform` understands, such as `Count`."""
    macros = custom_macros(template)
    if macros:
        for name, resource in template.resources():
            type = resource["Type"].text() or ""
            is_component = canonical(sam.TYPES.get(type, type)) in KINDS
            form = "template section" if is_component else ""  # reports only list gaps that have a form
            for key, attribute in resource.items():
                if not key.isalnum() or key in word_set("attribute of a CloudFormation resource"):
                    continue
                # A macro may take the name of a parameter or mapping, instead of a reference to it.
                text = attribute.text() or ""
                named = [template.chosen_or_default(text), template.part["Mappings"][text]]
                lines = _extent_of(attribute, template) | extent_of_values([*macros, *named])
                reason = f"archlint doesn't run the macro that expands `{key}` in '{name}'"
                advice = f"write out the resources that it generates, and remove `{key}`"
                gap = Gap(resource.file.name, form, reason, advice, name=name, fed_by=lines)
                sources.skip(gap, note_at=attribute.origin if is_component else None)


def custom_macros(template: Template) -> list[Part]:
    """Return the entries of `Transform` that AWS doesn't provide."""
    transform = template.part["Transform"]
    macros = transform.each() if transform.is_list else [transform]
    return [macro for macro in macros if macro and not (macro.text() or macro["Name"].text() or "").startswith("AWS::")]


def _macros_in(part: Part) -> Iterator[Part]:
    """Yield each loop and `Fn::Transform`, except the one that includes an API's definition, which is read."""
    if part.name in _TRANSFORMS or str(part.name).startswith(LOOP):
        yield part
    elif part.name not in _API_DEFINITIONS:
        for child in (*part.values(), *part.each()):
            yield from _macros_in(child)


def _included_file(macro: Part, template: Template, sources: Sources) -> Extent:
    """Return the local file that an `AWS::Include` inserts, if any."""
    location = template.resolved(macro.at("Parameters", "Location")).text()
    return extent_of_files([location and sources.path_beside(location, template.file)])


def _extent_of(part: Part, template: Template) -> Extent:
    """Return the lines of a part, and of the parameters, mappings and conditions that it reads."""
    return extent_of_values([part, *inputs_of([part], template)])
