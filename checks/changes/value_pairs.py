"""Walks two revisions of a tree of values in parallel."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator

from archlint.checks.changes.differences import is_ignored
from archlint.checks.changes.probes import disarming_command, is_probe, is_switched_off
from archlint.production.certainty import is_whole
from archlint.production.embedded_settings import settings_in
from archlint.production.identity import COMPOSE
from archlint.production.objects import Object
from archlint.production.parts import UNKNOWN, Fields, Part
from archlint.production.resources import Resource
from archlint.production.safeguards import OFF, level_of, path_of
from archlint.production.stores import store_at
from archlint.records import dataclass, replace

_SWITCHES = ("enabled", "enable", "create", "Enabled")
_NAMES = ("name", "Name", "key", "Key", "OptionName")
_VALUES = ("value", "Value", "values")
_NOT_WALKED = ("Secret", "CustomResourceDefinition")
_MAX_DEPTH = 40


@dataclass(frozen=True, slots=True)
class ValuePair:
    """One value before and after a change. Either side may be absent.

    `keys` is its path without list indexes. `sections` are the mappings around the new value, the outermost first.
    """

    keys: tuple[str, ...]
    before: Part
    after: Part
    sections: tuple[Part, ...]

    @property
    def section(self) -> Part:
        """Return the mapping that directly contains the new value."""
        return self.sections[-1]

    def nearest(self, *keys: str) -> Part:
        """Return the value at `keys` in the innermost surrounding section that has one, or an absent value."""
        candidates = (section.at(*keys) for section in reversed(self.sections))
        return next(filter(None, candidates), self.after.with_value(None))


def changed_values(before: Part, after: Part) -> Iterator[ValuePair]:
    """Yield each mapping, list and scalar that differs, the outer ones first.

    Of a disabled section, only its switch is compared.
    """
    return _changed_below(ValuePair((), before, after, ()))


def object_values(old: Object, new: Object) -> list[ValuePair]:
    """Return the changed values of a Kubernetes object. Values inside a Secret are never included."""
    if new.plain_kind.endswith(_NOT_WALKED):
        return []
    return [value for value in changed_values(old.part, new.part) if value.keys[0] != "status"]


def resource_values(old: Resource, new: Resource) -> list[ValuePair]:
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


def _changed_below(outer: ValuePair) -> Iterator[ValuePair]:
    """Yield all changed values inside the pair, at any depth."""
    if len(outer.keys) > _MAX_DEPTH or outer.before.value == outer.after.value:
        return
    if outer.keys:
        yield from _changed_settings(outer)
    if outer.before.is_list or outer.after.is_list:
        yield from _replaced_scalar(outer)
        for old_item, new_item in _paired_items(outer.before, outer.after):
            yield from _changed_below(replace(outer, before=old_item, after=new_item))
        return
    for key in _keys_in_effect(outer.before, outer.after):
        if outer.before[key].value != outer.after[key].value:
            # In `{name: MIN_REPLICAS, value: 3}`, the real key is the name.
            name = _name_of(outer.before or outer.after) if key in _VALUES else None
            inner = _child_pair(outer, name or key, _value_at_key(outer.before, key), _value_at_key(outer.after, key))
            if is_probe(key):
                yield from _changed_probe(inner)
            else:
                yield from _changed_at_and_below(inner)


def _changed_at_and_below(pair: ValuePair) -> Iterator[ValuePair]:
    if pair.after or not is_disabled(_unwrap_single_block(pair.before)):  # removing a disabled section changes nothing
        yield pair
    yield from _changed_below(pair)


def _changed_probe(probe: ValuePair) -> Iterator[ValuePair]:
    """Yield the changed values of a health check. One whose command can no longer fail becomes "off"."""
    before = _unwrap_single_block(probe.before)
    after = _unwrap_single_block(probe.after)
    if is_switched_off(before):
        return
    command = disarming_command(before, after)
    if command is None:
        yield from _changed_at_and_below(probe)
    else:
        yield replace(probe, after=(command or after).with_value(OFF))


def _unwrap_single_block(part: Part) -> Part:
    return part[0] if part.is_list and len(part.value) == 1 else part


def _child_pair(outer: ValuePair, key: str, before: Part, after: Part) -> ValuePair:
    """Return the pair of values one level below `outer`, at `key`."""
    return ValuePair((*outer.keys, key), before, after, (*outer.sections, outer.after))


def _value_at_key(section: Part, key: str) -> Part:
    """Return the section's value at `key`. A variable with `valueFrom` has an unknown value, not an absent one."""
    if key == "value" and section["valueFrom"]:
        return section["valueFrom"].with_value(UNKNOWN)
    return section[key]


def _changed_settings(outer: ValuePair) -> Iterator[ValuePair]:
    """Yield the changed settings inside a command line or the text of a configuration file.

    A setting that occurs several times is paired in order, if it occurs equally often on both sides.
    """
    if outer.before.is_unknown or outer.after.is_unknown:
        return
    old = settings_in(outer.keys[-1], outer.before)
    new = settings_in(outer.keys[-1], outer.after)
    for name in old | new:
        before = old.get(name, [outer.before.with_value(None)])
        after = new.get(name, [outer.after.with_value(None)])
        if [part.value for part in after] == [OFF]:  # one line takes the place of all, as `save ""` does in Redis
            before = before[:1]
        is_reordered = Counter(part.value for part in before) == Counter(part.value for part in after)
        if len(before) == len(after) and not is_reordered:
            for old_value, new_value in zip(before, after, strict=True):
                if old_value.value != new_value.value:
                    yield _child_pair(outer, name, old_value, new_value)


def _replaced_scalar(lists: ValuePair) -> Iterator[ValuePair]:
    """Yield the pair if exactly one scalar of a list is replaced by another, as in `[on-demand]` to `[spot]`."""
    old = {item.text(): item for item in lists.before.each() if item.text()}
    new = {item.text(): item for item in lists.after.each() if item.text()}
    removed = old.keys() - new.keys()
    added = new.keys() - old.keys()
    if len(removed) == len(added) == 1:
        yield replace(lists, before=old[removed.pop()], after=new[added.pop()])


def _keys_in_effect(before: Part, after: Part) -> list[str]:
    """Return the keys to compare. If either mapping is disabled, only switches such as `enabled` count."""
    keys = dict.fromkeys(key for section in (before, after) for key, _ in section.items())
    if is_disabled(before) or is_disabled(after):
        return [key for key in keys if key in _SWITCHES]
    return list(keys)


def _paired_items(before: Part, after: Part) -> Iterator[tuple[Part, Part]]:
    """Yield the old and new form of each item of a list, paired by name and then in order.

    A setting, a rule or a single block that is added or removed is paired with an absent value.
    """
    old_items = _items_by_identity(before)
    new_items = _items_by_identity(after)
    # A Terraform block that occurs once isn't a list, so pair the single items directly.
    if not (before.is_list and after.is_list) and max(len(old_items), len(new_items)) == 1:
        old, new = (side[0] if side.is_list else side for side in (before, after))
        yield old, new
        return
    yield from ((item, new_items[identity]) for identity, item in old_items.items() if identity in new_items)
    removed = [item for identity, item in old_items.items() if identity not in new_items]
    added = [item for identity, item in new_items.items() if identity not in old_items]
    yield from _pair_unmatched_items(before, after, removed, added)


def _pair_unmatched_items(
    before: Part, after: Part, removed: list[Part], added: list[Part]
) -> Iterator[tuple[Part, Part]]:
    """Yield (old, new) for the items that are only in the list `before` or only in the list `after`.

    Settings and added rules are paired with an absent value. Unnamed items are paired in order.
    """
    if is_whole(before) and is_whole(after):
        yield from ((item, after.with_value(None)) for item in removed if _is_setting(item))
        yield from ((before.with_value(None), item) for item in added if _is_setting(item))
    removed = [item for item in removed if not _name_of(item)]
    added = [item for item in added if not _name_of(item)]
    if len(removed) == len(added):
        yield from zip(removed, added, strict=True)
    elif not removed and "rule" in str(after.name).lower():
        yield from ((before.with_value(None), item) for item in added)


def _is_setting(item: Part) -> bool:
    """Return whether the list item has a name and a value, such as `{name: X, value: 3}`."""
    return bool(_name_of(item) and item.first(*_VALUES))


def _items_by_identity(items: Part) -> dict[str, Part]:
    """Return the mappings of a list, by their name or content and their `subPath`."""
    # A Terraform block that occurs once isn't a list.
    mappings = [items] if items.is_mapping else [item for item in items.each() if item.is_mapping]
    # A volume may be mounted once for each `subPath`.
    return {repr((_name_of(item) or item.value, item["subPath"].value)): item for item in mappings}


def _name_of(item: Part) -> str | None:
    return item.first(*_NAMES).text()
