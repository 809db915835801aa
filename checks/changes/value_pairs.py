"""Selects the edited values that take effect, for the checks that match them against tables."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.checks.changes.differences import is_ignored
from archlint.checks.changes.probes import disarming_command, is_probe, is_switched_off
from archlint.production.certainty import is_whole
from archlint.production.embedded_settings import embedded_edits
from archlint.production.identity import COMPOSE
from archlint.production.objects import Object
from archlint.production.parts import UNKNOWN, Fields, Part
from archlint.production.resources import Resource
from archlint.production.safeguards import OFF, level_of, path_of
from archlint.production.stores import store_at
from archlint.production.value_edits import ValueEdit, has_value, inner_edits

_SWITCHES = ("enabled", "enable", "create", "Enabled")
_NOT_WALKED = ("Secret", "CustomResourceDefinition")


def changed_values(before: Part, after: Part) -> Iterator[ValueEdit]:
    """Yield each mapping, list and scalar that differs, the outer ones first.

    Of a disabled section, only its switch is compared.
    """
    return _changed_below(ValueEdit(before, after))


def object_values(old: Object, new: Object) -> list[ValueEdit]:
    """Return the changed values of a Kubernetes object. Values inside a Secret are never included."""
    if new.plain_kind.endswith(_NOT_WALKED):
        return []
    return [value for value in changed_values(old.part, new.part) if value.keys[0] != "status"]


def resource_values(old: Resource, new: Resource) -> list[ValueEdit]:
    """Return the resource's changed attributes and lifecycle settings, except those in `ignore_changes`."""
    if new.address.format == COMPOSE:  # its settings are among the inputs
        return []
    attributes = changed_values(old.body.part, new.body.part)
    applied = [value for value in attributes if not is_ignored(new, path_of(value.keys))]
    if old.guess or new.guess:  # the lifecycle settings of a guessed resource are uncertain
        return applied
    return [*applied, *changed_values(_deploy_rules(old), _deploy_rules(new))]


def _deploy_rules(resource: Resource) -> Part:
    """Return the resource's lifecycle settings, such as `create_before_destroy` and `UpdatePolicy`, as a mapping."""
    body = resource.body.part
    rules = Fields()
    rules.put("create_before_destroy", body.with_value(resource.creates_first))
    # CHG006 checks the protection of stores.
    if store_at(resource.address) is None:
        rules.put("prevent_destroy", body.with_value(resource.prevents_destroy))
    # Ignoring `desired_count` or `desired_capacity` keeps a deploy from undoing autoscaling.
    if any("desired" in path for path in resource.ignored or ()):
        rules.put("ignore_changes", body.with_value("the desired count"))
    if resource.policies is not None:
        rules.put("UpdatePolicy", resource.policies.part["UpdatePolicy"])
    return body.with_value(rules)


def is_disabled(section: Part) -> bool:
    return any(level_of(section[key]) == OFF for key in _SWITCHES)


def _changed_below(outer: ValueEdit) -> Iterator[ValueEdit]:
    """Yield all changed values inside the edit, at any depth."""
    if outer.before.value == outer.after.value:
        return
    if outer.keys and not outer.before.is_unknown and not outer.after.is_unknown:
        yield from (setting for setting in embedded_edits(outer) if setting.differs)
    edits = inner_edits(outer)
    if outer.before.is_list or outer.after.is_list:
        yield from _replaced_scalar(outer)
        for item in _comparable_items(outer, edits):
            yield from _changed_below(item)
        return
    is_off = is_disabled(outer.before) or is_disabled(outer.after)
    for edit in edits:
        key = str(edit.after.name)
        if edit.before.value == edit.after.value or (is_off and key not in _SWITCHES):
            continue
        if is_probe(key):
            yield from _changed_probe(edit)
        else:
            yield from _changed_at_and_below(_with_references(edit, outer) if key == "value" else edit)


def _changed_at_and_below(pair: ValueEdit) -> Iterator[ValueEdit]:
    if pair.after or not is_disabled(_unwrap_single_block(pair.before)):  # removing a disabled section changes nothing
        yield pair
    yield from _changed_below(pair)


def _changed_probe(probe: ValueEdit) -> Iterator[ValueEdit]:
    """Yield the changed values of a health check. One whose command can no longer fail becomes "off"."""
    before = _unwrap_single_block(probe.before)
    after = _unwrap_single_block(probe.after)
    if is_switched_off(before):
        return
    command = disarming_command(before, after)
    if command is None:
        yield from _changed_at_and_below(probe)
    else:
        yield probe._replace(after=(command or after).with_value(OFF))


def _unwrap_single_block(part: Part) -> Part:
    return part[0] if part.is_list and len(part.value) == 1 else part


def _with_references(value: ValueEdit, variable: ValueEdit) -> ValueEdit:
    """Return the edit of a variable's value. One with `valueFrom` has an unknown value, not an absent one."""
    old_source = variable.before["valueFrom"]
    new_source = variable.after["valueFrom"]
    return value._replace(
        before=old_source.with_value(UNKNOWN) if old_source else value.before,
        after=new_source.with_value(UNKNOWN) if new_source else value.after,
    )


def _replaced_scalar(lists: ValueEdit) -> Iterator[ValueEdit]:
    """Yield the edit if exactly one scalar of a list is replaced by another, as in `[on-demand]` to `[spot]`."""
    old = {item.text(): item for item in lists.before.each() if item.text()}
    new = {item.text(): item for item in lists.after.each() if item.text()}
    removed = old.keys() - new.keys()
    added = new.keys() - old.keys()
    if len(removed) == len(added) == 1:
        yield lists._replace(before=old[removed.pop()], after=new[added.pop()])


def _comparable_items(lists: ValueEdit, edits: list[ValueEdit]) -> Iterator[ValueEdit]:
    """Yield the edited mappings of a list that have an old and a new form, and settings or rules that come or go."""
    items = [edit for edit in edits if any(part.is_mapping for part in edit.sides)]
    sides = (lists.before, lists.after)
    # A Terraform block that occurs once isn't a list, so the only item is always compared.
    if not all(side.is_list for side in sides) and all(len(side.value) <= 1 for side in sides if side.is_list):
        old, new = map(_unwrap_single_block, sides)
        yield from (item._replace(before=old, after=new) for item in items[:1])
        return
    for item in (item for item in items if item.is_named_item):
        if len(item.sides) == 2 or (all(map(is_whole, sides)) and has_value(item.sides[0])):
            yield item
    unnamed = [item for item in items if not item.is_named_item]
    adds_rules = "rule" in str(lists.after.name).lower() and all(item.is_added for item in unnamed)
    if adds_rules or all(len(item.sides) == 2 for item in unnamed):
        yield from unnamed
