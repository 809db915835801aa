"""Turns a draft into the data of a valid manifest: in the standard order, and without dangling references."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any

from archlint.importers.drafting.data import FinishedDraft, fields_of
from archlint.importers.drafting.draft import INSTANCES, Branch, Component, Draft, Leaf, Listing
from archlint.importers.drafting.notes import undefined_dependency
from archlint.manifest.models import SECTIONS
from archlint.manifest.origins import FROM_ADDRESS, RATE_ONLY
from archlint.manifest.text.problems import Path

_INSTANCES_OF = {"services": "replicas", "jobs": "replicas", "networks": "nodes"}
_INSTANCES_OF |= dict.fromkeys(("datastores", "caches", "brokers"), "nodes")
_REFERENCES = {"calls": "to", "depends_on": "on", "publishes": "to", "consumes": "from"}
_NAMED_LISTS = ("runs_on",)
_LAST = len(SECTIONS)


def finish(draft: Draft) -> FinishedDraft:
    """Return the manifest data of a draft. Each dropped reference becomes a note in the draft."""
    for component in draft:
        if draft.is_whole and _is_cache_without_eviction(component):
            component.section = "datastores"
        _fit_to_section(draft, component)
    _add_owner_teams(draft)
    finished = FinishedDraft({"archlint": 1})
    sections: dict[str, list[Component]] = {}
    for component in draft:
        sections.setdefault(component.section, []).append(component)
    top = draft.top._branch.fields
    for section in SECTIONS:
        if section == "system":
            system = _to_plain_data(top.get(section), (section,), finished) | {"name": draft.name}
            # `billing` goes last.
            finished.data[section] = dict(sorted(system.items(), key=lambda item: item[0] == "billing"))
        elif section in sections:
            finished.data[section] = _section_data(section, sections[section], finished)
        elif section in top:
            finished.data[section] = _to_plain_data(top[section], (section,), finished)
    _add_link_settings(draft, finished)
    return finished


def _add_link_settings(draft: Draft, finished: FinishedDraft) -> None:
    """Append the settings of each declared link to its owner's list, so that they are validated with the draft."""
    for key, settings in draft.link_settings.items():
        owner = draft.stand_in("services", key.owner, settings.origin)
        if key.field in fields_of(owner.section):
            fields = finished.data.setdefault(owner.section, {}).setdefault(owner.name, {})
            items = fields.setdefault(key.field, [])
            path = (owner.section, owner.name, key.field, len(items))
            items.append(_to_plain_data(settings, path, finished))
            finished.declared_links[key] = path
    finished.stand_ins = {(part.section, part.name) for part in draft if part.name in draft.stand_ins}


def _section_data(section: str, components: Iterable[Component], finished: FinishedDraft) -> dict[str, Any]:
    """Return the plain data of a section's components, sorted by name, and record their origins."""
    order = fields_of(section)
    data = {}
    for component in sorted(components, key=lambda component: component.name):
        path = (section, component.name)
        finished.origins[path] = component.origin
        data[component.name] = _ordered_fields(component._branch, path, finished, order)
    return data


def _ordered_fields(branch: Branch, path: Path, finished: FinishedDraft, order: Mapping[str, int]) -> dict[str, Any]:
    """Return the fields of a mapping as plain data, in the standard order."""
    names = sorted(branch.fields, key=lambda name: (order.get(name, _LAST), name))
    return {name: _to_plain_data(branch.fields[name], (*path, name), finished) for name in names}


def _to_plain_data(node: Leaf | Branch | Listing | None, path: Path, finished: FinishedDraft) -> Any:
    """Convert a node of the draft into dicts, lists and values, and record its origins and defaults."""
    if node is None:
        return {}
    finished.origins[path] = node.origin
    if isinstance(node, Leaf):
        if node.default:
            finished.defaults.add(path)
        return node.value
    if isinstance(node, Branch):
        return {name: _to_plain_data(inner, (*path, name), finished) for name, inner in node.fields.items()}
    # Sort the items by their first plain value, which is normally the name.
    items = sorted(node.items, key=lambda item: [str(leaf.value) for leaf in _leaves(item)][:1])
    return [_to_plain_data(item, (*path, index), finished) for index, item in enumerate(items)]


def _leaves(branch: Branch) -> list[Leaf]:
    """Return the plain values of a mapping, without nested mappings and lists."""
    return [node for node in branch.fields.values() if isinstance(node, Leaf)]


def _is_cache_without_eviction(component: Component) -> bool:
    """Return whether a full cache rejects writes instead of evicting, as one for queues or sessions does."""
    return component.section == "caches" and component.stated("settings.maxmemory-policy") == "noeviction"


def _fit_to_section(draft: Draft, component: Component) -> None:
    """Rename a component's fields as its section needs, and drop invalid fields and dangling references."""
    valid_fields = fields_of(component.section)
    fields = component._branch.fields
    if INSTANCES in fields:
        instances = fields.pop(INSTANCES)
        fields.setdefault(_INSTANCES_OF.get(component.section, INSTANCES), instances)
    _turn_invalid_calls_into_dependencies(draft, component, valid_fields)
    for name in [name for name in fields if name not in valid_fields]:
        del fields[name]
    for name, name_field in _REFERENCES.items():
        _drop_dangling(draft, component, name, name_field)
    for name in _NAMED_LISTS:
        leaf = fields.get(name)
        if isinstance(leaf, Leaf):
            existing_targets = [target for target in leaf.value if draft.find(target) is not None]
            fields[name] = Leaf(existing_targets, leaf.origin)
            if not existing_targets:
                del fields[name]


def _turn_invalid_calls_into_dependencies(draft: Draft, component: Component, valid_fields: Mapping[str, int]) -> None:
    """Turn calls into `depends_on` if the component cannot call, or the target is a broker, job or client."""
    calls = component._branch.fields.get("calls")
    if not isinstance(calls, Listing):
        return
    kept = []
    for call in calls.items:
        target_name = call.fields["to"]
        assert isinstance(target_name, Leaf)
        target = draft.find(str(target_name.value))
        if "calls" in valid_fields and (target is None or target.section not in ("brokers", "jobs", "clients")):
            kept.append(call)
        elif target is None or target.name != component.name:
            # A dependency has no rate, so only a guess stays marked.
            is_guess = target_name.origin.basis not in (FROM_ADDRESS, RATE_ONLY)
            component.depend(str(target_name.value), target_name.origin if is_guess else call.origin)
    calls.items[:] = kept
    if not kept:
        del component._branch.fields["calls"]


def _drop_dangling(draft: Draft, component: Component, list_name: str, target_field: str) -> None:
    """Remove the items of the list `list_name` that refer to no component or topic, each with a note."""
    listing = component._branch.fields.get(list_name)
    if not isinstance(listing, Listing):
        return
    kept = []
    for item in listing.items:
        leaf = item.fields[target_field]
        assert isinstance(leaf, Leaf)
        if _reference_exists(draft, str(leaf.value)):
            kept.append(item)
        else:
            message = undefined_dependency(component.name, leaf.value)
            draft.note(message, item.origin, kind="undescribed-target", subjects=[component.name, leaf.value])
    listing.items[:] = kept
    if not kept:
        del component._branch.fields[list_name]


def _reference_exists(draft: Draft, reference: str) -> bool:
    broker, slash, topic = reference.partition("/")
    component = draft.find(broker)
    if component is None or not slash:
        return component is not None
    topics = component._branch.fields.get("topics")
    return isinstance(topics, Branch) and topic in topics.fields


def _add_owner_teams(draft: Draft) -> None:
    """If the draft has any team, add a team for each owner, because owners must then refer to teams."""
    if draft.top.stated("teams") is None:
        return
    for component in draft:
        owner = component._branch.fields.get("owner")
        if isinstance(owner, Leaf):
            draft.team(str(owner.value), owner.origin)
    owner = draft.top._branch.fields.get("system")
    if isinstance(owner, Branch) and isinstance(leaf := owner.fields.get("owner"), Leaf):
        draft.team(str(leaf.value), leaf.origin)
