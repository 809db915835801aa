"""Finds the datastores that an AWS Backup plan or a Google Backup and DR plan may cover."""

from __future__ import annotations

import re
from fnmatch import fnmatchcase

from archlint.importers.drafting.resources import Cloud, Resource
from archlint.production.values import Value

_SELECTIONS = ("aws_backup_selection", "AWS::Backup::BackupSelection")
_ASSOCIATION = "google_backup_dr_backup_plan_association"
_IN_ARN = {"aws_dynamodb_table": ("dynamodb", "table/"), "aws_db_instance": ("rds", "db:")}
_CLUSTER_IN_ARN = ("rds", "cluster:")
_PLACEHOLDER = re.compile(r"\$\{[^{}]*\}")


def may_be_in_plan(store: Resource, cloud: Cloud) -> bool:
    """Return whether a backup plan may cover the datastore. A selection with unknown names may cover any."""
    if store.type.startswith("google_"):
        return any(_may_name(link.get("resource"), store, cloud) for link in cloud.of(_ASSOCIATION))
    selections = (selection.get("backup_selection") or selection.body for selection in cloud.of(*_SELECTIONS))
    return any(_may_select(selection, store, cloud) for selection in selections)


def _may_select(selection: Value, store: Resource, cloud: Cloud) -> bool:
    """Return whether an AWS Backup selection may include the datastore, by name or by tag."""
    if store in cloud.reached(selection.get("not_resources")):
        return False
    resources = selection.get("resources")
    tags = selection.get("selection_tag", "list_of_tags")
    if resources.is_hidden or tags.is_hidden:
        return True
    conditions = selection.get("condition", "conditions").block()
    if not all(_may_have_tag(store, tag, cloud) for tag in conditions.get("string_equals").blocks()):
        return False
    if not resources and not tags:
        return bool(conditions)
    is_named = any(_may_name(name, store, cloud) for name in resources.blocks())
    return is_named or any(_may_have_tag(store, tag, cloud) for tag in tags.blocks())


def _may_name(name: Value, store: Resource, cloud: Cloud) -> bool:
    """Return whether `name` may mean the datastore, as a reference or as an ARN with or without wildcards."""
    if referenced := cloud.reached(name):
        return store in referenced

    # Unknown parts of the pattern match anything, and so does an unknown physical name of the datastore.
    pattern = _PLACEHOLDER.sub("*", name.template() or "*")
    if not pattern.startswith("arn:"):
        return store.physical is None or fnmatchcase(store.physical, pattern.rpartition("/")[2])
    service, prefix = _IN_ARN.get(store.type, _CLUSTER_IN_ARN)
    # arn:partition:service:region:account:resource. A wildcard at its end takes the place of the rest.
    padded_fields = pattern.split(":", maxsplit=5) + ["*"] * 4
    _arn, _partition, service_pattern, _region, _account, resource_pattern = padded_fields[:6]
    if not fnmatchcase(service, service_pattern):
        return False
    if store.physical is None:
        return resource_pattern.startswith((prefix, "*"))
    return fnmatchcase(prefix + store.physical, resource_pattern)


def _may_have_tag(store: Resource, condition: Value, cloud: Cloud) -> bool:
    """Return whether the datastore may have the tag that a selection's condition requires."""
    key = (condition.get("key", "condition_key").text() or "").removeprefix("aws:ResourceTag/")
    value = condition.get("value", "condition_value").text()
    if not key or value is None:
        return True
    if tag := _tag(store, key):
        return tag.text() in (value, None)
    # A tag that no resource sets may be one that the provider or the stack gives to all.
    return not any(_tag(other, key).text() for other in cloud)


def _tag(resource: Resource, key: str) -> Value:
    """Return the value of a resource's tag, from a mapping or a list of pairs. It is hidden if the tags are."""
    tags = resource.get("tags")
    if tags.is_hidden:
        return tags
    listed = (tag.get("Value") for tag in tags.blocks() if tag.get("Key").text() == key)
    return next(listed, Value(tags.part[key], tags.known))
