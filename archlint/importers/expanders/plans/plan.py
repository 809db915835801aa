"""Reads one plan or state: its resources, their references, and which of them are copies of one component."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from functools import cached_property
from typing import Any

from archlint.importers.drafting.resource_kinds import KINDS, canonical
from archlint.importers.drafting.resources import ALIKE_BY, PHYSICAL_NAMES, Cloud, Resource
from archlint.importers.drafting.task_definitions import TASK_DEFINITION, link_task_lookup
from archlint.importers.expanders.plans.instances import (
    Instance,
    instance_before_change,
    instances_in_module,
    instances_in_state,
)
from archlint.importers.expanders.plans.references import Configuration, Reference, is_by_instance, uses_each_value
from archlint.production.identity import NOWHERE
from archlint.production.model import Deletion
from archlint.production.parts import Fields, Items, Part
from archlint.production.values import Link, LinkedFields, LinkedItems, Value

TITLE = "a Terraform plan or state in JSON"
_USED_DATA_SOURCES = frozenset({"aws_iam_policy_document"})
"""Data sources that say something about the managed resources."""
_OFF_UNLESS_SET = {"aws_db_instance": "multi_az", "aws_sqs_queue": "redrive_policy"}
"""A plan shows these as not known yet where the configuration leaves them out."""
MAX_DEPTH = 40


class Plan:
    """The resources of one plan or state. Their ids start with `prefix`."""

    def __init__(self, document: Part, kind: str, prefix: str, cloud: Cloud) -> None:
        self._document = document
        self._kind = kind
        self._prefix = prefix
        self._cloud = cloud
        self._configuration = Configuration(document["configuration"]["root_module"])
        self._ids: dict[str, list[tuple[Instance, str]]] = {}

    def add(self) -> None:
        """Add all resources of the plan to the cloud."""
        instances = list(self._instances())
        for instance in instances:
            self._ids.setdefault(instance.configured, []).append((instance, self._id(instance)))
        for group in _group_instances(instances):
            self._add_group(group)
        for instance in instances:
            if instance.mode == "data" and instance.type == TASK_DEFINITION:
                link_task_lookup(self._id(instance), self._value(instance), self._cloud)

    def deletions(self) -> Iterator[Deletion]:
        """Yield the managed resources that the plan deletes or replaces."""
        for entry in self._document["resource_changes"].each():
            change = entry["change"]
            instance = instance_before_change(entry)
            actions = [action.text() for action in change["actions"].each()]
            # An object that an earlier replacement has left over (`deposed`) is no longer in use.
            if "delete" in actions and instance.mode == "managed" and not entry["deposed"]:
                body = Value(instance.values, self._cloud)
                origin = change["actions"].origin
                resource = Resource(
                    "",
                    canonical(instance.type),
                    instance.name,
                    "",
                    body,
                    origin,
                    is_complete=True,
                    address=instance.address,
                )
                resource.creates_first = actions[0] == "create"
                paths = (".".join(str(step.text()) for step in path.each()) for path in change["replace_paths"].each())
                is_replaced = "create" in actions
                yield Deletion(resource, is_replaced, tuple(paths))

    def addresses(self) -> set[str]:
        """Return the addresses of the resources and modules in the root module."""
        return {".".join(instance.configured.split(".")[:2]) for instance in self._listed_instances()}

    def _instances(self) -> Iterator[Instance]:
        """Yield the listed instances, and the used data sources that only the configuration has so far."""
        listed = list(self._listed_instances())
        yield from listed
        listed_addresses = {instance.configured for instance in listed}
        for address, resource in self._configuration.resources.items():
            type = resource["type"].text() or ""
            is_used = type in _USED_DATA_SOURCES or (type == TASK_DEFINITION and resource["mode"].text() == "data")
            if is_used and address not in listed_addresses:  # Terraform only reads it during the apply
                # The module names are every second word of `module.a.module.b.data...`.
                modules = tuple(address.split(".")[1 : 2 * address.count("module.") : 2])
                keys = ("",) * len(modules)
                no_values = resource["none"]
                name = resource["name"].text() or ""
                yield Instance(type, name, "data", None, "", modules, keys, no_values, resource)

    def _listed_instances(self) -> Iterator[Instance]:
        """Yield the instances that the plan or state lists, without those that the plan removes."""
        if self._kind == "resources":
            yield from instances_in_state(self._document)
            return
        section = self._document[self._kind]
        for instance in instances_in_module(
            (section["values"] if self._kind == "prior_state" else section)["root_module"]
        ):
            if instance.origin["address"].text() not in self._removed_addresses:
                yield instance

    @cached_property
    def _removed_addresses(self) -> frozenset[str | None]:
        """Return the addresses that the plan deletes or forgets. It still lists them among its values."""
        changes = self._document["resource_changes"].each()
        removed = (
            change["address"].text()
            for change in changes
            if {action.text() for action in change["change"]["actions"].each()} in ({"delete"}, {"forget"})
        )
        return frozenset(removed)

    def _id(self, instance: Instance) -> str:
        """Return the unique id of an instance: the prefix, its configured address, and its keys."""
        number = "" if instance.index is None else str(instance.index)
        keys = "/".join([*instance.module_keys, instance.key, number])
        # Ids are embedded in `${...}`, so they must not contain a closing brace.
        return f"{self._prefix}:{instance.configured}[{keys}]".replace("}", ")")

    def _add_group(self, group: list[Instance]) -> None:
        """Add a group of equal instances to the cloud, as one resource with a count."""
        first = group[0]
        if first.mode == "data" and first.type not in _USED_DATA_SOURCES:
            return
        type = canonical(first.type)
        resource = Resource(
            self._id(first), type, first.name, ".".join(first.modules), self._value(first), first.origin.origin
        )
        resource.address = first.address if first.mode == "managed" else NOWHERE
        resource.key = _instance_suffix(first)
        resource.region = self._region(first)
        resource.physical = next((text for name in PHYSICAL_NAMES if (text := first.values[name].text())), None)
        if type in KINDS and KINDS[type].section == "networks":
            # Plans omit `dynamic` blocks, so a network's possible backends are taken from its module's arguments.
            targets = self._configuration.targets_of(first.modules)
            resource.offered = tuple(
                id for target in targets for id in self._referenced_ids(target, first, is_paired=False)
            )
        self._cloud.add(resource)
        for instance in group[1:]:
            self._cloud.also(resource, self._value(instance))
            self._cloud.stand_for(self._id(instance), resource.id)
        resource.count = len(group)

    def _region(self, instance: Instance) -> str | None:
        """Return the region of an instance's provider if it is a constant or a root variable, else None."""
        configured = self._configuration.resources.get(instance.configured)
        key = configured["provider_config_key"].text() if configured is not None else None
        providers = self._document["configuration"]["provider_config"]
        provider = providers[key or ""] or providers[instance.type.partition("_")[0]]
        region = provider["expressions"]["region"]
        variable = (region["references"][0].text() or "").removeprefix("var.")
        return region["constant_value"].text() or self._document["variables"][variable]["value"].text()

    def _value(self, instance: Instance) -> Value:
        """Return the attributes of an instance, with links to the resources that their expressions refer to."""
        values = instance.values
        plan_entry = instance.origin
        configuration = self._configuration.resources.get(instance.configured)
        # No resource has the key "none", so looking it up gives an empty part.
        attribute_expressions = configuration["expressions"] if configuration is not None else plan_entry["none"]
        value = self._link_mapping(values, attribute_expressions, instance, depth=0)
        span, value_span = _spans(values if values else plan_entry)
        # The plan lists this attribute as unknown, but it is off unless the configuration sets it.
        off_attribute = _OFF_UNLESS_SET.get(instance.type)
        if (
            off_attribute
            and isinstance(value, LinkedFields)
            and off_attribute not in value
            and not attribute_expressions[off_attribute]
        ):
            value[off_attribute] = None
            value.keys_at[off_attribute] = span
            value.values_at[off_attribute] = value_span
        return Value(
            Part(plan_entry.file, value if isinstance(value, Fields) else Fields(), span, value_span), self._cloud
        )

    def _link_mapping(self, values: Part, expressions: Part, instance: Instance, depth: int) -> Any:
        """Return a mapping of values with links to the resources that their expressions refer to.

        A value that is not known yet is only its link.
        """
        if depth > MAX_DEPTH or not expressions.is_mapping or not (values.is_mapping or values.value is None):
            return values.value
        linked = LinkedFields()
        linked.targets = ()
        for key, part in values.items():
            linked[key] = self._link_value(part, expressions[key], instance, depth + 1)
            linked.keys_at[key], linked.values_at[key] = _spans(part)
        for key, expression in expressions.items():
            if linked.get(key) is None:
                placeholder = self._placeholder_for_unknown(expression, instance, depth + 1)
                if placeholder is not None:
                    linked[key] = placeholder
                    linked.keys_at[key], linked.values_at[key] = _spans(values)
        return linked

    def _link_value(self, part: Part, expression: Part, instance: Instance, depth: int) -> Any:
        """Return one attribute's value with links to the resources that its expression refers to."""
        if expression.is_list:
            return self._link_blocks(part, list(expression.each()), instance, depth)
        if not expression.is_mapping:
            return part.value
        if not expression["references"].is_list:
            if "constant_value" in expression.value:
                return part.value
            return self._link_mapping(part, expression, instance, depth)  # a single nested block
        link = self._link(expression, instance)
        value = part.value
        if not link.targets:
            return value
        if value is None:  # it isn't known before the apply
            return link
        return _with_targets(value, link.targets)

    def _link_blocks(self, part: Part, expressions: list[Part], instance: Instance, depth: int) -> Any:
        """Return a list of nested blocks with links, or unchanged if it does not have one expression for each."""
        values = list(part.each())
        if len(values) != len(expressions):
            return part.value
        items = Items()
        for value, expression in zip(values, expressions, strict=True):
            items.append(self._link_mapping(value, expression, instance, depth + 1))
            items.values_at.append(_spans(value)[1])
        return items

    def _placeholder_for_unknown(self, expression: Part, instance: Instance, depth: int) -> Any:
        """Return the links or constants that replace a value which is not known before apply, or None without any."""
        # No mapping has the key "\0", so looking it up gives an empty part.
        if expression.is_list:
            items = Items()
            for block in expression.each():
                items.append(self._link_mapping(block["\0"], block, instance, depth + 1))
                items.values_at.append(_spans(block)[1])
            return items if items else None
        if expression["references"].is_list:
            link = self._link(expression, instance)
            return link if link.targets else None
        if "constant_value" in (expression.value or {}):
            # A constant is only needed for an instance for which the plan lists no values at all.
            return None if instance.values else expression["constant_value"].value
        linked = self._link_mapping(expression["\0"], expression, instance, depth + 1)
        return linked if isinstance(linked, Fields) and linked else None

    def _link(self, expression: Part, instance: Instance) -> Link:
        """Return a link to the instances that an expression refers to, with a `${id.attribute}` text for each."""
        texts, targets = [], []
        references = self._configuration.references(expression, instance.modules)
        for reference in references or self._for_each_references(expression, instance):
            for id in self._referenced_ids(reference, instance, is_by_instance(expression)):
                targets.append(id)
                texts.append(f"${{{id}.{reference.attribute}}}" if reference.attribute else f"${{{id}}}")
        return Link(" ".join(texts), tuple(dict.fromkeys(targets)))

    def _for_each_references(self, expression: Part, instance: Instance) -> list[Reference]:
        """Return the resource that `each.value` refers to, if `for_each` iterates over one other resource."""
        if not uses_each_value(expression):
            return []
        for_each = self._configuration.resources[instance.configured]["for_each_expression"]
        references = self._configuration.references(for_each, instance.modules)
        iterates_over_one_resource = len(references) == 1 and not references[0].attribute
        if not iterates_over_one_resource:
            return []
        instances = self._ids.get(references[0].address, ())
        has_same_key = any(other.key == instance.key for other, _ in instances)
        return references if has_same_key else []

    def _referenced_ids(self, reference: Reference, source: Instance, is_paired: bool) -> list[str]:
        """Return the ids of the instances that a reference from the instance `source` means.

        Instances in the same module are preferred. Then those with the named key or, if `is_paired`, with the key of
        `source`.
        """
        candidates = self._ids.get(reference.address, [])
        if len(candidates) > 1:
            candidates = _preferred(
                candidates, lambda instance: instance.module_keys[: len(source.module_keys)] == source.module_keys
            )
        if len(candidates) > 1 and reference.key is not None:
            candidates = _preferred(candidates, lambda instance: reference.key in (instance.key, str(instance.index)))
        elif len(candidates) > 1 and is_paired:
            candidates = _preferred(
                candidates, lambda instance: (instance.key, instance.index) == (source.key, source.index)
            )
        return [id for _, id in candidates]


def _preferred(candidates: list[tuple[Instance, str]], fits: Any) -> list[tuple[Instance, str]]:
    """Return the candidates whose instance fits, or all of them if none does."""
    return [(instance, id) for instance, id in candidates if fits(instance)] or candidates


def _spans(part: Part) -> tuple[tuple[int, int], tuple[int, int]]:
    """Return the span of a part's key and the span of its value."""
    origin = part.origin
    value_origin = part.value_origin
    return (origin.start, origin.end), (value_origin.start, value_origin.end)


def _with_targets(value: object, targets: tuple[str, ...]) -> object:
    """Return a copy of a text, mapping or list that links to these resources. Other values can't hold links."""
    if isinstance(value, str):
        return Link(value, targets)
    linked: LinkedFields | LinkedItems
    if isinstance(value, Fields):
        linked = LinkedFields()
        linked.update(value)
        linked.keys_at = value.keys_at
        linked.values_at = value.values_at
    elif isinstance(value, Items):
        linked = LinkedItems()
        linked.extend(value)
        linked.values_at = value.values_at
    else:
        return value
    linked.targets = targets
    return linked


def _group_instances(instances: Iterable[Instance]) -> Iterator[list[Instance]]:
    """Yield the instances in groups that each become one component: equal copies together, all others alone."""
    groups: dict[tuple[Any, ...], list[Instance]] = {}
    for index, instance in enumerate(instances):
        kind = KINDS.get(canonical(instance.type))
        is_cluster_member = canonical(instance.type).endswith(("_cluster_instance",))
        # `count` and `for_each` over virtual machines make copies that replace each other. Over queues, tables or
        # functions they make different things, each with its own content.
        if instance.mode == "managed" and ((kind is not None and kind.are_alike) or is_cluster_member):
            named_module_keys = tuple(key for key in instance.module_keys if not key.isdigit())
            shape = tuple(instance.values[name].text() for name in ALIKE_BY)
            groups.setdefault((instance.configured, named_module_keys, shape), []).append(instance)
        else:
            groups[(index,)] = [instance]  # a key that no other instance has
    yield from groups.values()


def _instance_suffix(instance: Instance) -> str:
    """Return the keys that tell an instance from its siblings, joined by dashes; "" for equal copies."""
    kind = KINDS.get(canonical(instance.type))
    if kind is not None and kind.are_alike:
        return ""
    keys = [key for key in (*instance.module_keys, instance.key) if key]
    if instance.index:
        keys.append(str(instance.index))
    return "-".join(keys)


def layout_of(part: Part) -> str | None:
    """Return the key under which a plan or state keeps its resources, or None if the document is neither."""
    if part["format_version"]:
        if part["planned_values"].is_mapping:
            return "planned_values"
        if part["values"].is_mapping:
            return "values"
        if part["terraform_version"] and (part["configuration"] or part["prior_state"]):
            return "prior_state"
        return "values" if part["terraform_version"] else None
    return "resources" if part["terraform_version"] and part["lineage"] and part["resources"].is_list else None
