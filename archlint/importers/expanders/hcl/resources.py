"""Converts evaluated instances to the resources that the cloud importers read."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from archlint.importers.drafting.resource_kinds import KINDS, canonical
from archlint.importers.drafting.resources import ALIKE_BY, MONITOR, PHYSICAL_NAMES, Cloud, Resource
from archlint.importers.drafting.task_definitions import TASK_DEFINITION, link_task_lookup
from archlint.importers.expanders.hcl.addresses import address_of
from archlint.importers.expanders.hcl.counts import place_of_count
from archlint.importers.expanders.hcl.defaults import DEFAULTS
from archlint.importers.expanders.hcl.images import image_expressions
from archlint.importers.expanders.hcl.instances import Instance
from archlint.importers.expanders.hcl.kubernetes import MANIFEST_ATTRIBUTES, ManifestInputs, is_for_cluster
from archlint.importers.expanders.hcl.language.limits import LimitError
from archlint.importers.expanders.hcl.language.syntax import Block, Expression, ListOf, Literal
from archlint.importers.expanders.hcl.language.values import GAP, NOT_KNOWN, Lazy, OpenMap, Unknown, Value
from archlint.importers.expanders.hcl.naming import NameSources, names_of
from archlint.importers.expanders.hcl.provenance import identify_gaps
from archlint.importers.expanders.hcl.providers import dotted
from archlint.importers.expanders.hcl.undrafted import is_undrafted
from archlint.production import values as cloud_values
from archlint.production.certainty import Guess
from archlint.production.identity import NOWHERE, Address, Step
from archlint.production.parts import UNKNOWN, Fields, Items, Origin, Part
from archlint.production.stores import store_at
from archlint.production.values import Link
lazy from archlint.importers.expanders.hcl.unread_inputs import inputs_of_manifest

_CLOUDS = ("aws_", "google_", "azurerm_", "some_")
_POLICY = "aws_iam_policy_document"
_POLICY_AND_IMAGE_SOURCES = (_POLICY, "aws_ami", "google_compute_image")
"""Data sources that say something about the managed resources."""
_LOOKED_UP = frozenset(
    {*KINDS, "aws_lb_target_group", "aws_iam_role", "aws_ecs_cluster", "aws_ssm_parameter", "aws_secretsmanager_secret"}
)
_META_ARGUMENTS = frozenset(
    {"count", "for_each", "depends_on", "provider", "lifecycle", "provisioner", "connection", "timeouts"}
)
_COMPONENT_TYPES = frozenset(
    {*KINDS, "aws_cloudwatch_event_rule", "aws_scheduler_schedule", "google_cloud_scheduler_job"}
)
"""Types that become components."""
_WITH_CONTAINERS = frozenset(
    {TASK_DEFINITION, "google_cloud_run_service", "google_cloud_run_v2_service", "google_cloud_run_v2_worker_pool"}
)
_MAX_DEPTH = 40
_INDEX = re.compile(r"\.\d+\b")
_NUMBERED = re.compile(r"\d+|(?<![a-z])[a-f]$")


class EvaluatedResource(Struct, frozen=True):
    """An instance with its values, as plain data. `root` is the folder that is applied.

    `written_type` is as its block has it. `steps` are the calls that lead to it, and itself. Relative paths start in
    the first of `folders` that has the file. `ignored_anywhere` has `replicas` for `spec[0].replicas`.
    """

    id: str
    written_type: str
    is_data: bool
    origin: Origin
    body: Part
    root: str
    address: Address
    steps: tuple[Step, ...]
    calls: tuple[Origin, ...]
    folders: tuple[str, ...]
    region: str | None
    aws_major: int
    guess: Guess | None
    is_installed: bool
    ignored: tuple[str, ...]
    ignored_anywhere: set[str]
    prevents_destroy: bool | None
    creates_first: bool
    counted_at: Origin | None
    image_expressions: tuple[str, ...]
    manifest_inputs: ManifestInputs | None

    @property
    def type(self) -> str:
        """Return the resource type under its canonical name."""
        return canonical(self.written_type)

    @property
    def label(self) -> str:
        """Return the label of the resource's block."""
        label, _ = self.steps[-1]  # the earlier steps are module calls
        return label


def is_needed(instance: Instance) -> bool:
    """Return whether an importer of clouds or of Kubernetes reads this type of resource or data source."""
    if instance.block.type == "data":
        return instance.type in (*_POLICY_AND_IMAGE_SOURCES, TASK_DEFINITION) or canonical(instance.type) in _LOOKED_UP
    if MONITOR.search(instance.type) and not is_undrafted(instance.type):
        return True
    return instance.type.startswith(_CLOUDS) or instance.type.endswith("kafka_topic") or is_for_cluster(instance.type)


def evaluated(
    instance: Instance, folder: str, root: str, region: str | None, project: str | None, aws_major: int
) -> EvaluatedResource:
    """Return an instance with all its attributes evaluated to plain data, and the provider's defaults added."""
    budget = instance.scope.budget
    entries = {}
    counted_at = None
    try:
        counted_at = place_of_count(instance)
        for name in instance.body.names():
            # Tags are only evaluated for the resource types that become components.
            if name not in _META_ARGUMENTS and (name != "tags" or instance.type in KINDS):
                entries[name] = instance.body.get(name)
                budget.spend(entries[name].size // 2)
        body = Value(OpenMap(entries) if instance.body.is_open else entries)
    except LimitError as error:
        budget.exceeded[str(error)] = None
        body = Value(OpenMap())
    part = as_part(body, instance.origin, with_gaps=store_at(address_of(instance, folder)) is not None)
    _record_expressions(part, instance.block)
    _add_defaults(part, instance)
    # A resource without a `project` inherits the provider's.
    if project and not part["project"] and not part.value.is_open:
        part.value.put("project", part.with_value(project))
    return EvaluatedResource(
        id=instance.id,
        written_type=instance.type,
        is_data=instance.block.type == "data",
        origin=instance.origin,
        body=part,
        root=root,
        address=address_of(instance, folder),
        steps=tuple((copy.label, copy.key) for copy in (*instance.scope.calls, instance.copy)),
        # A remote module's resources are already located at its call.
        calls=tuple(call for call in instance.scope.call_origins if call != instance.origin),
        folders=tuple(instance.scope.folders),
        region=region,
        aws_major=aws_major,
        guess=_guess(instance),
        is_installed=instance.block.origin is None and not instance.scope.is_stand_in,  # it is parsed without places
        ignored=_ignored_paths(instance),
        ignored_anywhere={dotted(path).rpartition(".")[2] for path in _ignore_changes(instance)},
        prevents_destroy=_lifecycle_flag(instance, "prevent_destroy"),
        creates_first=bool(_lifecycle_flag(instance, "create_before_destroy")),
        counted_at=counted_at,
        image_expressions=_image_expressions(instance, body, root),
        manifest_inputs=_manifest_inputs(instance),
    )


def _manifest_inputs(instance: Instance) -> ManifestInputs | None:
    if instance.type not in MANIFEST_ATTRIBUTES:
        return None
    return inputs_of_manifest(instance)


def _image_expressions(instance: Instance, body: Value, root: str) -> tuple[str, ...]:
    """Return a text that identifies the image of each container of a resource, or "" where none does."""
    if instance.type not in _WITH_CONTAINERS:
        return ()
    # Root modules have their own variables, even if the names are the same.
    return tuple("" if GAP in text else f"{root} {text}" for text in image_expressions(body, instance.origin))


def as_part(value: Value, fallback: Origin, depth: int = 0, *, with_gaps: bool = False) -> Part:
    """Return an HCL value as a Part. `fallback` is the origin for values that have none."""
    origin = value.origin or fallback
    # A JSON text is passed on as the value that it was made from, which has origins.
    data = (value.encodes or value).data if depth < _MAX_DEPTH else NOT_KNOWN.data
    content: object = data
    if isinstance(data, dict):
        fields = Fields()
        content = fields
        fields.is_open = isinstance(data, OpenMap)
        for key, child in data.items():
            if child.data is not None:
                fields.put(key, as_part(child, origin, depth + 1, with_gaps=with_gaps))
    elif isinstance(data, list):
        items = Items()
        content = items
        for child in data:
            items.add(as_part(child, origin, depth + 1, with_gaps=with_gaps))
    elif isinstance(data, Unknown | Lazy):
        text = data.text if isinstance(data, Unknown) else GAP
        gaps = tuple(identify_gaps(value, origin)) if with_gaps else ()
        content = Link(text, value.links, gaps) if value.links or text != GAP else replace(UNKNOWN, gaps=gaps)
    elif isinstance(data, str) and value.links:
        content = Link(data, value.links)
    return Part(origin.file, content, (origin.start, origin.end), (origin.start, origin.end))


def _record_expressions(body: Part, block: Block) -> None:
    """Record where the block assigns each number that comes from a variable or local."""
    if not body.is_mapping:
        return
    body.value.templates = {
        name: attribute.origin
        for name, attribute in block.attributes.items()
        if attribute.origin and body[name].number() is not None and body[name].origin != attribute.origin
    }
    for type in dict.fromkeys(nested.type for nested in block.blocks):
        parts = list(body[type].each())
        blocks = list(block.of(type))
        if len(parts) == len(blocks):  # otherwise, `dynamic` blocks added some
            for part, nested in zip(parts, blocks, strict=True):
                _record_expressions(part, nested)


def _add_defaults(body: Part, instance: Instance) -> None:
    """Add the provider's defaults for the attributes that the body does not set."""
    ignored = _ignored_paths(instance)
    for default in DEFAULTS.get(instance.type, ()):
        *blocks, name = default.path.split(".")
        part = _nested_block(body, blocks)
        if part.is_mapping and not part[name] and not any(body[other] for other in default.unless):
            part.value.put(name, part.with_value(default.value))
        # A value that starts at 0 and that something other than Terraform changes is unknown.
        if name in ignored and part[name].value == 0:
            part.value.put(name, part[name].with_value(UNKNOWN))


def _nested_block(body: Part, block_types: list[str]) -> Part:
    """Return the block at this path, adding empty blocks where they are missing. Of repeated blocks, take the first."""
    part = body
    for block in block_types:
        if part.is_mapping and not part[block]:
            part.value.put(block, part.with_value(Fields()))
        part = part[block][0] if part[block].is_list else part[block]
    return part


def _ignored_paths(instance: Instance) -> tuple[str, ...]:
    """Return the paths in `ignore_changes`, without indexes. An entry that is not a path counts as `all`."""
    return tuple(_INDEX.sub("", dotted(entry)) or "all" for entry in _ignore_changes(instance))


def _ignore_changes(instance: Instance) -> list[Expression]:
    """Return the expressions that the instance's `lifecycle` blocks list in `ignore_changes`."""
    lists = [block.attributes.get("ignore_changes") for block in instance.block.of("lifecycle")]
    expressions = [value.expression for value in lists if value is not None]
    return [entry for value in expressions for entry in (value.items if isinstance(value, ListOf) else (value,))]


def _becomes_resource(instance: EvaluatedResource) -> bool:
    """Return whether an instance is added to the cloud. Most data sources only refer to a resource, and are not."""
    # AWS's public SSM parameters identify machine images.
    is_public = instance.type == "aws_ssm_parameter" and (instance.body["name"].text() or "").startswith(
        "/aws/service/"
    )
    return not instance.is_data or instance.type in _POLICY_AND_IMAGE_SOURCES or is_public


def add_resources(instances: Sequence[EvaluatedResource], cloud: Cloud) -> None:
    """Add the instances to the cloud as named resources, and point each data source to the one it looks up."""
    managed = [instance for instance in instances if _becomes_resource(instance)]
    resources = [(group, _add_resource(group, cloud)) for group in _group_instances(managed)]

    components = [(group, resource) for group, resource in resources if resource.type in _COMPONENT_TYPES]
    unique_names = names_of([_name_sources(group, resource) for group, resource in components])
    for (_, resource), name in zip(components, unique_names, strict=True):
        resource.label = name
    for instance in instances:
        if instance.is_data and instance.type == TASK_DEFINITION:
            link_task_lookup(instance.id, cloud_values.Value(instance.body, cloud), cloud)
        elif not _becomes_resource(instance):
            target = cloud.named(instance.type, _physical_name(cloud_values.Value(instance.body, cloud)) or "")
            cloud.stand_for(instance.id, target.id if target is not None else instance.id)


def _guess(instance: Instance) -> Guess | None:
    """Return in which way the instance is only a guess, or None if it is certain and was really read."""
    if not instance.is_certain:
        return Guess.UNDECIDED
    if instance.scope.is_guess:
        return Guess.UNREAD
    return Guess.STAND_IN if instance.scope.is_stand_in else None


def _add_resource(group: Sequence[EvaluatedResource], cloud: Cloud) -> Resource:
    """Add a group of equal instances to the cloud as one resource, and return it."""
    first, *others = group
    body = cloud_values.Value(first.body, cloud)
    resource = Resource(first.id, first.type, first.label, "", body, first.origin, is_complete=True)
    resource.address = NOWHERE if first.is_data else first.address
    resource.guess = first.guess
    resource.ignored = first.ignored
    resource.prevents_destroy = first.prevents_destroy
    resource.creates_first = first.creates_first
    resource.physical = _physical_name(body)
    resource.count = len(group)
    resource.region = first.region
    resource.aws_major = first.aws_major
    resource.calls = first.calls
    resource.counted_at = first.counted_at
    resource.image_expressions = first.image_expressions
    resource.is_counted = all(instance.guess is not Guess.UNDECIDED for instance in group)
    cloud.add(resource)
    for other in others:
        cloud.also(resource, cloud_values.Value(other.body, cloud))
        cloud.stand_for(other.id, resource.id)
    return resource


def _lifecycle_flag(instance: Instance, flag: str) -> bool | None:
    """Return a flag of the instance's `lifecycle` block: False if it is not set, None if it is not known."""
    expressions = [
        lifecycle.attributes[flag].expression
        for lifecycle in instance.block.of("lifecycle")
        if flag in lifecycle.attributes
    ]
    if not expressions:
        return None if instance.block.is_open else False
    return expressions[0].data in (True, "true") if isinstance(expressions[0], Literal) else None


def _physical_name(body: cloud_values.Value) -> str | None:
    """Return the name that a resource has in the cloud, or None if it is not known."""
    names = (name for name in PHYSICAL_NAMES if name in body.part.value)
    return next((text for name in names if (text := body.get(name).text())), None)


def _name_sources(group: Sequence[EvaluatedResource], resource: Resource) -> NameSources:
    """Return the label, keys, physical name and modules from which a resource's name is chosen."""
    first = group[0]
    # Keys and cloud names belong to one instance, so a group of several uses neither.
    keys = [str(key) for _, key in first.steps if key] if len(group) == 1 else []
    texts = [resource.get(name).template() for name in (*PHYSICAL_NAMES, "name_prefix", "identifier_prefix")]
    texts.append(resource.get("tags").get("Name").template())
    physical = next((text for text in texts if text), "") if len(group) == 1 else ""
    modules = tuple(label for label, _ in first.steps[:-1])
    return NameSources(resource.type, first.label, tuple(keys), physical, modules, first.root, first.is_installed)


def _group_instances(instances: Iterable[EvaluatedResource]) -> Iterator[list[EvaluatedResource]]:
    """Yield the instances in groups that each become one component."""
    groups: dict[object, list[EvaluatedResource]] = {}
    for instance in instances:
        key: object = instance.id
        # Machines of one block that differ only in a number or a zone replace each other, so they are one component.
        if (kind := KINDS.get(instance.type)) is not None and kind.are_alike:
            unnumbered_address = tuple((label, _NUMBERED.sub("", str(step_key))) for label, step_key in instance.steps)
            key = (
                instance.root,
                instance.type,
                unnumbered_address,
                tuple(instance.body[name].text() for name in ALIKE_BY),
            )
        groups.setdefault(key, []).append(instance)
    yield from groups.values()
