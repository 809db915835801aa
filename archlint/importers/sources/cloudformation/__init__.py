"""Imports CloudFormation templates in YAML or JSON, including Serverless Application Model (SAM) templates.

A parameter file uses the AWS CLI or CodePipeline format, or is a plain mapping. A parameter whose allowed values,
conditions or mappings name environments is set to production. A nested template counts once per use. A note lists what
functions and tasks import from other stacks.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from itertools import pairwise
from pathlib import PurePath

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import DATA_FILES, Importer
from archlint.importers.drafting.resource_kinds import KINDS, canonical
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.drafting.sources import Sources
from archlint.importers.reading.expanded import LABEL, STACK
from archlint.importers.selection.evidence import Member
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.cloud.drafting import draft_resources
from archlint.importers.sources.cloud.topics import ALARMS
from archlint.importers.sources.cloudformation import sam
from archlint.importers.sources.cloudformation.elsewhere import note_values_from_other_stacks
from archlint.importers.sources.cloudformation.template import Template, is_template, without
from archlint.production.certainty import Guess
from archlint.production.identity import CLOUDFORMATION, Address
from archlint.production.inputs import Inputs
from archlint.production.model import Reference, reference_finders_of, tracers_of
from archlint.production.parts import Fields, Part, SourceFile
from archlint.production.values import Value
lazy from archlint.importers.sources.cloudformation.parameters import production_templates
lazy from archlint.importers.sources.cloudformation.provenance import provenance_of
lazy from archlint.importers.sources.cloudformation.references import references_in
lazy from archlint.importers.sources.cloudformation.templates import templates_of
lazy from archlint.importers.sources.cloudformation.unexpanded import skip_unexpanded_parts

_NON_CALLERS = ("aws_lambda_permission", "aws_iam_role_policy", "aws_iam_policy", "aws_iam_role", "AWS::Logs::LogGroup")
"""Types that name a function and do not call it."""
_MACRO = "AWS::CloudFormation::Macro"
_INIT = "AWS::CloudFormation::Init"
_NAMES = (
    "FunctionName", "QueueName", "TopicName", "TableName", "BucketName", "StateMachineName", "DBInstanceIdentifier",
    "DBClusterIdentifier", "RoleName", "ClusterName", "ServiceName", "DomainName", "LoadBalancerName", "Name",
)  # fmt: skip
_NESTED = ("AWS::CloudFormation::Stack", "AWS::Serverless::Application")


def recognises(file: SourceFile) -> bool:
    return any(is_template(part) for part in file.documents)


def choose(repository: Repository, files: Mapping[str, SourceFile], draft: Draft) -> Iterable[SourceFile]:
    """Return the templates of production among a repository's files, each with its parameters."""
    return production_templates(repository, files)


def draft_from(sources: Sources, draft: Draft) -> None:
    """Write the production resources of all templates into the draft, and record what was left out or unread."""
    cloud = Cloud()
    templates = templates_of(sources)
    serverless = sam.Serverless(sources)
    for repository in sources.searched:
        repository.uses(repository.path_of(template.file) for template in templates if template.stacks)
    for template in templates:
        path = sources.path_of(template.file)
        non_production = _resources_of_other_environments(template, sources)
        for name, part in template.resources():
            address = _address_of(template, path, name)
            if name in non_production:
                draft.production.hidden.append(address)
            else:
                resource = _add_resource(template, name, part, cloud, serverless, is_only=len(templates) == 1)
                resource.address = address
                # Tracing the inputs of the resource's unknown settings is deferred until they are needed.
                tracers_of(draft.production)[address] = partial(provenance_of, part, template)
        reference_finders_of(draft.production).append(partial(_references_of, template, path, non_production))
        if variables := template.part.at("Globals", "Function", "Environment"):  # `with_globals` drops these
            shared = Address(CLOUDFORMATION, path, "Environment", "Globals", modules=template.stacks)
            draft.production.inputs.append(Inputs(shared, template.resolved(variables), variables.origin))
        conditional = (name for name, part in template.part["Resources"].items() if part["Condition"])
        draft.production.conditional += (_address_of(template, path, name) for name in conditional)
        _record_hidden_alarms_and_costs(template, cloud, draft)
        skip_unexpanded_parts(template, sources)
        note_values_from_other_stacks(template, draft)
    _leave_out_helpers(cloud, draft)
    draft_resources(cloud, draft, sources.searched, serverless.relate)


def _address_of(template: Template, path: str, name: str) -> Address:
    type = template.part["Resources"][name]["Type"].text() or ""
    return Address(CLOUDFORMATION, path, sam.DEPLOYED_AS.get(type, type), name, modules=template.stacks)


def _references_of(template: Template, path: str, non_production: list[str]) -> Iterator[Reference]:
    names = (name for name, _ in template.resources() if name not in non_production)
    return references_in(template, path, {name: _address_of(template, path, name) for name in names})


def _resources_of_other_environments(template: Template, sources: Sources) -> list[str]:
    """Return the logical ids of the unconditional resources whose names or tags show another environment."""
    resources = dict(template.resources())

    def tags(name: str) -> Iterator[tuple[str, str]]:
        """Yield the keys and values of a resource's tags, whether they are a mapping or a list."""
        declared = template.resolved(resources[name]["Properties"]["Tags"])
        yield from ((key, value.text() or "") for key, value in declared.items())
        yield from ((tag["Key"].text() or "", tag["Value"].text() or "") for tag in declared.each())

    def member(name: str, path: str) -> Member:
        """Describe a resource for the choice of an environment: its name, type and tags."""
        type = resources[name]["Type"].text() or ""
        words = "-".join(words_of_name(name))
        is_component = canonical(sam.TYPES.get(type, type)) in KINDS
        return Member(
            path, "CloudFormation resource", name=words, sort=type, runs=is_component, tags=lambda: tags(name)
        )

    unconditional = ((template.file, name) for name, part in resources.items() if not part["Condition"])
    return sources.others_in(unconditional, member)


def _record_hidden_alarms_and_costs(template: Template, cloud: Cloud, draft: Draft) -> None:
    """Record that loops, unread nested stacks and conditional alarms may hide resources, alarms and costs."""
    for name, part in template.part["Resources"].items():
        if name.startswith("Fn::") or (part["Type"].text() in _NESTED and name not in template.children):
            cloud.may_hide_alarms = True
            draft.top.add("system.billing.total", "resources that were not read", 1, part.origin)
        if part["Type"].text() in ALARMS and cloud.resource(template.id(name)) is None:
            cloud.may_hide_alarms = True  # its condition usually tests a topic that is passed in at deploy time


def _leave_out_helpers(cloud: Cloud, draft: Draft) -> None:
    """Leave out the functions that only custom resources or macros use.

    They run while a stack changes, and serve no request.
    """
    helpers = {
        id
        for resource in cloud
        if _is_custom_or_macro(resource)
        for id in resource.get("ServiceToken", "FunctionName").targets()
    }
    if not helpers:
        return
    used = {
        id
        for resource in cloud
        if not _is_custom_or_macro(resource) and resource.type not in _NON_CALLERS
        for id in resource.body.targets()
    }
    for function in cloud.of("aws_lambda_function"):
        if function.id in helpers - used:
            # A resource with a count of 0 doesn't get a component.
            function.count = 0
            message = f"ignored '{function.label}' because it only backs CloudFormation custom resources or macros"
            draft.note(message, function.origin, kind="custom-resource-function", label=function.label)


def _is_custom_or_macro(resource: Resource) -> bool:
    return resource.type.startswith("Custom::") or resource.type in ("AWS::CloudFormation::CustomResource", _MACRO)


def _scope_name(template: Template) -> str:
    """Return the name that distinguishes a template's resources: its name in the parent stack, or its file's name."""
    if template.parent is not None:
        # A parent that is nested several times has children of the same name in each use.
        prefix = _scope_name(template.parent) if template.parent.is_copy else ""
        return f"{prefix}{template.nested_as}"
    if label := template.part[LABEL].text():
        return label
    path = PurePath(template.file.name)
    stem = path.stem.removesuffix(".template")
    if stem == "template" and path.parent.name:  # `orders/template.yaml` is named after its folder
        return path.parent.name
    return stem


def _add_start_script(properties: Part, script: Part) -> None:
    """Copy an instance's start script, which templates declare in `Metadata`, into its properties."""
    if script and isinstance(properties.value, Fields):
        properties.value.put("StartScript", script)


def _add_resource(
    template: Template, name: str, part: Part, cloud: Cloud, serverless: sam.Serverless, is_only: bool
) -> Resource:
    """Resolve a resource of the template, add it to the cloud, and return it."""
    type = part["Type"].text() or ""
    properties = sam.with_globals(part, template)
    resolved = sam.with_key_schema(type, template.resolved(properties), part.origin)
    _add_start_script(resolved, template.resolved(part["Metadata"][_INIT]))
    body = Value(resolved, cloud)
    scope = "" if is_only else _scope_name(template)
    label = part[LABEL].text() or name
    resource = Resource(
        template.id(name), canonical(sam.TYPES.get(type, type)), label, scope, body, part.origin, is_complete=True
    )
    _set_deploy_behaviour(resource, part, template, cloud)
    resource.physical = next((text for key in _NAMES if (text := Value(body.part[key], cloud).text())), None)
    cloud.add(resource)
    serverless.keep(resource, type, template.resolved(part["Connectors"]), template, cloud)
    return resource


def _set_deploy_behaviour(resource: Resource, part: Part, template: Template, cloud: Cloud) -> None:
    """Record how CloudFormation deploys a resource: in which stack, under which condition and with which policies."""
    # CloudFormation applies every change, and creates a replacement before it deletes the old resource.
    resource.ignored = ()
    resource.creates_first = True
    resource.stack = template.part[STACK].text()
    # Where each nested stack on the way to this template is declared.
    resource.calls = tuple(
        outer.part["Resources"][inner.nested_as].origin for outer, inner in pairwise(template.ancestry)
    )
    is_certain = not part["Condition"] or template.condition(part["Condition"].text() or "") is True
    resource.guess = None if is_certain else Guess.UNDECIDED
    if part["DeletionPolicy"] or part["UpdateReplacePolicy"] or part["UpdatePolicy"]:
        resource.policies = Value(template.resolved(without(part, "Properties")), cloud)


IMPORTER = Importer(
    title="a CloudFormation template",
    recognises=recognises,
    draft_from=draft_from,
    reads=(*DATA_FILES, "*.template", "*.cfn"),
    find=lambda repository: repository.named(*DATA_FILES),  # there, a `.template` of another tool would be an error
    choose=choose,
    can_say=("backup", "dead_letter", "disk.alert_at", "retries", "settings"),
)
