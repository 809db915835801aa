"""Carries parts of a live manifest to the other revision.

The base files are checked with a first live manifest or a new `from`. The head files are checked once more with the
loads, SLOs and limits that the change removes.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Container, Iterable, Mapping, Sequence
from typing import Any

from archlint.engine.reporting.building import system_name_in
from archlint.files.discovery import Source
from archlint.files.live_manifests import is_live
from archlint.files.paths import relative_path, with_slashes
from archlint.gate.snapshots.rewriting import data_of, with_data
from archlint.gate.snapshots.system_snapshot import Data, mappings_in
from archlint.manifest.field_paths import item_name, targets_of_link
from archlint.manifest.layers import DEPLOYED, FROM, MISREAD
from archlint.manifest.manifest import reads_files
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.origins import RATE_FIELDS, inferred_links
from archlint.manifest.text.tree import value_at
from archlint.system.build import COMPONENT_SECTIONS
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.files.tree import Tree

_LOAD_AND_SLO_KEYS = frozenset({"load", "peak", "average", "capacity", "connections", "slo", "tier", "requires"})
"""The fields for a system's load and SLOs, and for the capacities that they are compared with."""
_NON_FACT_KEYS = frozenset({"waivers", MISREAD, DEPLOYED, FROM})
_OPTIONS_OF_FROM = frozenset({"env", "values", "var_files"})
"""The keys that are only options for a source, such as `helm`."""

DraftedLink = tuple[str, str, str]
"""The system, the source and the target of a call, publish or the like that deployment files show."""


class ManifestChanges:
    """The changed manifests that are live in the base or in the head."""

    def __init__(self, base: Sequence[Source], head: Sequence[Source]) -> None:
        self._base_sources = base
        self._head_sources = head
        has_live = any(map(is_live, (*base, *head)))  # otherwise no manifest needs parsing
        base_by_file = _data_by_file(base) if has_live else {}
        head_by_file = _data_by_file(head) if has_live else {}
        pairs = [(base_file_of(name, base_by_file, head_by_file), name) for name in head_by_file]
        paired = {base for base, _ in pairs}
        self._deleted_live_manifests = {
            name: data for name, data in base_by_file.items() if name not in paired and reads_files(data)
        }
        self._edited_live_manifests: list[tuple[str, Data, str, Data]] = []
        for base_name, head_name in pairs:
            base_data = base_by_file.get(base_name)
            head_data = head_by_file[head_name]
            has_moved = os.path.dirname(base_name) != os.path.dirname(head_name)
            if (base_data != head_data or has_moved) and (reads_files(head_data) or reads_files(base_data)):
                self._edited_live_manifests.append((base_name, base_data or {}, head_name, head_data))

    def base_with_head_facts(
        self,
        tree: Tree,
        absent: Container[str] = (),
        new_links: Collection[DraftedLink] = (),
        workloads: Mapping[tuple[str, str], str] = frozendict(),
    ) -> list[Source] | None:
        """Return the base manifests, updated to read the same deployment files as the head; None if unchanged.

        `absent` are components that the base files do not deploy, and `new_links` are links that they do not have.
        `workloads` is the result of `newly_linked`.
        """
        changed: dict[str, Data] = {}
        for base_name, base, name, head in self._edited_live_manifests:
            if not reads_files(head):
                continue
            # An existing manifest only gets the new `from`. An added one is copied, without what the base files lack.
            updated = dict(base) if base else _without_new_links(_without_components(head, absent), new_links)
            if reads_files(base):
                updated[FROM] = _choose_from_field(head, base, base_name, tree)
            else:
                updated[FROM] = _reachable_from_field(head, name, tree)
            updated = _with_workloads(updated, base_name, workloads)
            if updated != base:
                changed[base_name or name] = updated
        return with_data(self._base_sources, changed)

    def newly_linked(
        self, base_drafts: Mapping[str, JoinedManifest], base_tree: Tree, head_tree: Tree
    ) -> dict[tuple[str, str], str]:
        """Return the workload that the head newly names for a component, by base file and component.

        Only workloads that the base files already deploy count, so the link just documents production. A component
        that had another workload may have moved, unless the deployment files are unchanged.
        """
        workloads = {}
        for base_name, base, _, head in self._edited_live_manifests:
            draft = base_drafts.get(base_name)
            if draft is None:
                continue
            for section in base.keys() & COMPONENT_SECTIONS:
                for component, fields in mappings_in(base[section]):
                    name = value_at(head, (section, component, DEPLOYED))
                    is_deployed = isinstance(name, str) and name in draft.imported.source_of
                    if not is_deployed or name == fields.get(DEPLOYED):
                        continue
                    is_free = name in draft.unnamed and component not in draft.addresses
                    if is_free or _are_unchanged(draft.drawn_from, base_tree, head_tree):
                        workloads[base_name, component] = name
        return workloads

    def head_with_base_loads_and_slos(
        self, tree: Tree, base_drafts: Mapping[str, JoinedManifest], head_drafts: Mapping[str, JoinedManifest]
    ) -> list[Source] | None:
        """Return the head manifests with their removed loads, SLOs and capacities restored, or None if unchanged."""
        changed = {name: data for name, data in self._deleted_live_manifests.items() if not tree.has(name)}
        for base_name, base, name, head in self._edited_live_manifests:
            if reads_files(base):
                restored = _merge_missing(_restore_silencing_keys(head, base), base, _LOAD_AND_SLO_KEYS)
                if base_name in base_drafts and name in head_drafts:
                    undeclared = _undeclared_calls(base, base_drafts[base_name], head_drafts[name])
                    restored = _merge_missing(restored, undeclared, only=None)
                files = base_drafts[base_name].drawn_from if base_name in base_drafts else ()
                left_behind = _from_field_of_old_folder(base, base_name, name, files, tree)
                restored[FROM] = left_behind or _choose_from_field(base, head, name, tree)
                if restored != head:
                    changed[name] = restored
        return with_data(self._head_sources, changed)


def _are_unchanged(files: Iterable[str], base_tree: Tree, head_tree: Tree) -> bool:
    return all(head_tree.is_file(file) and head_tree.content(file) == base_tree.content(file) for file in files)


def _undeclared_calls(base: Data, base_draft: JoinedManifest, head_draft: JoinedManifest) -> Data:
    """Return a manifest with the calls that carried load only because the base declared them without a rate."""
    undeclared: Data = {}
    for section, caller, target in sorted(_inferred_calls(head_draft) - _inferred_calls(base_draft)):
        for call in base.get(section, {}).get(caller, {}).get("calls", ()):
            if item_name(call) == target and RATE_FIELDS.isdisjoint(call):
                undeclared.setdefault(section, {}).setdefault(caller, {"calls": []})["calls"].append({"to": target})
    return undeclared


def _inferred_calls(draft: JoinedManifest) -> set[tuple[str, str, str]]:
    """Return the section, caller and target of each call that carries no load because it is only inferred."""
    document = draft.document
    paths = (path for path in inferred_links(document) if path[2] == "calls")
    return {(str(path[0]), str(path[1]), str(value_at(document.data, (*path, "to")))) for path in paths}


def _data_by_file(sources: Sequence[Source]) -> dict[str, Data]:
    """Return the parsed content of each manifest, by file name."""
    return {source.name: data_of(source) for source in sources}


def base_file_of(name: str, base: Mapping[str, Data], head: Mapping[str, Data]) -> str:
    """Return the base file name of a manifest, or "" if it is new.

    That is the file of the same system, or else of the same name, or else the only removed file if it is in the same
    folder.
    """
    same_system = [file for file in base if system_name_in(base[file]) == system_name_in(head[name])]
    if same_system:
        return name if name in same_system else same_system[0]
    if name in base:
        return name
    removed = list(base.keys() - head.keys())
    added = head.keys() - base.keys()
    is_renamed = len(removed) == len(added) == 1 and os.path.dirname(removed[0]) == os.path.dirname(name)
    return removed[0] if is_renamed else ""


def _merge_missing(data: Any, other: Any, only: Container[str] | None, path: tuple[str, ...] = ()) -> Any:
    """Return `data` with its missing values copied from `other`. With `only`, copy just those keys and whole flows."""
    if isinstance(data, list) and isinstance(other, list) and all(map(item_name, (*data, *other))):
        return _merge_named_items(data, other, only, path)
    if not isinstance(data, dict) or not isinstance(other, dict):
        return data
    is_root_or_component = not path or (len(path) == 2 and path[0] in COMPONENT_SECTIONS)
    joined = dict(data)
    for key, value in other.items():
        if key in _NON_FACT_KEYS and is_root_or_component:
            continue
        is_missing_flow = path == ("flows",) and key not in data
        if is_missing_flow and key in renamed_flows(data, other).values():
            continue  # `data` has it under another name

        copies_everything = only is None or key in only or is_missing_flow
        if key in data:
            only_below = None if copies_everything else only
            joined[key] = _merge_missing(data[key], value, only_below, (*path, key))
        elif copies_everything:
            joined[key] = value
        elif isinstance(value, dict):
            wanted_below = _merge_missing({}, value, only, (*path, key))
            if wanted_below:
                joined[key] = wanted_below
    return joined


def _merge_named_items(
    items: list[Any], other_items: list[Any], only: Container[str] | None, path: tuple[str, ...]
) -> list[Any]:
    """Fill in each item from the other item of the same name. Without `only`, also append the missing items."""
    names = list(map(item_name, items))
    other_by_name = {item_name(item): item for item in other_items}
    merged = [_merge_missing(item, other_by_name.get(item_name(item)), only, path) for item in items]
    if not only:
        merged += [item for name, item in other_by_name.items() if name not in names]
    return merged


def renamed_flows(base: Data, head: Data) -> dict[str, str]:
    """Return the new name of each removed flow for which a flow with the same entry was added."""
    entries = {str(flow.get("entry")): name for name, flow in mappings_in(head) if name not in base}
    removed = ((name, str(flow.get("entry"))) for name, flow in mappings_in(base) if name not in head)
    return {name: entries[entry] for name, entry in removed if entry in entries}


def _with_workloads(data: Data, file: str, workloads: Mapping[tuple[str, str], str]) -> Data:
    """Return the manifest with `deployed` on each component that has a workload."""
    linked = dict(data)
    for section in data.keys() & COMPONENT_SECTIONS:
        for name, fields in mappings_in(data[section]):
            if workload := workloads.get((file, name)):
                linked[section] = linked[section] | {name: fields | {DEPLOYED: workload}}
    return linked


def _without_components(data: Data, components: Container[str]) -> Data:
    remaining = dict(data)
    for section in data.keys() & COMPONENT_SECTIONS:
        remaining[section] = {name: fields for name, fields in mappings_in(data[section]) if name not in components}
    return remaining


def _without_new_links(data: Data, links: Collection[DraftedLink]) -> Data:
    """Return the manifest without these links. Declaring a call that the files gain doesn't make that call old."""
    remaining = dict(data)
    for system, source, target in links:
        if system != system_name_in(data):
            continue
        for section in data.keys() & COMPONENT_SECTIONS:
            if fields := dict(mappings_in(remaining[section])).get(source):
                remaining[section] = remaining[section] | {source: _without_links(fields, target)}
    return remaining


def _without_links(value: Any, target: str) -> Any:
    """Return the tree without its calls, publishes and the like to this target."""
    if not isinstance(value, dict):
        return value
    remaining = {}
    for key, inner in value.items():
        if key not in EDGE_KEYS or not isinstance(inner, list):
            remaining[key] = _without_links(inner, target)
        elif items := [item for item in inner if target not in targets_of_link(item)]:
            remaining[key] = items
    return remaining


def _restore_silencing_keys(head: Data, base: Data) -> Data:
    """Return the head manifest with `misread` and `deployed: none` as they were in the base."""
    base_components = {
        name: fields for section in COMPONENT_SECTIONS for name, fields in mappings_in(base.get(section))
    }

    def restore(name: str, fields: Data) -> Data:
        """Return one component's fields with the base values of `misread` and `deployed: none`."""
        silenced = [MISREAD] if MISREAD in fields else []
        if fields.get(DEPLOYED) == "none":
            silenced = [MISREAD, DEPLOYED]
        other_fields = {key: value for key, value in fields.items() if key not in silenced}
        return other_fields | {key: value for key, value in base_components.get(name, {}).items() if key in silenced}

    restored = dict(head)
    for section in head.keys() & COMPONENT_SECTIONS:
        restored[section] = {name: restore(name, fields) for name, fields in mappings_in(head[section])}
    return restored


def _choose_from_field(preferred: Data, data: Data, name: str, tree: Tree) -> Any:
    """Return the `from` of `preferred` if all its paths exist in `tree`, and otherwise that of `data`.

    If `data` reads no deployment files, return the `from` of `preferred` reduced to its existing paths.
    """
    reachable = _reachable_from_field(preferred, name, tree)
    return reachable if reachable == preferred[FROM] or not reads_files(data) else data[FROM]


def _from_field_of_old_folder(base: Data, base_name: str, name: str, files: Iterable[str], tree: Tree) -> Data | None:
    """Return the `from` with which a moved manifest reads its old `files`, or None unless it left them behind."""
    way_back = relative_path(os.path.dirname(base_name) or os.curdir, os.path.dirname(name) or os.curdir)
    if way_back == os.curdir or not any(map(tree.has, files)):
        return None
    from_field = dict(base[FROM]) if isinstance(base[FROM], dict) else {base[FROM]: os.curdir}
    if from_field.keys() <= _OPTIONS_OF_FROM:
        from_field["auto"] = os.curdir
    for key in from_field.keys() - {"env"}:
        paths = from_field[key] if isinstance(from_field[key], list) else [from_field[key]]
        from_field[key] = [os.path.normpath(os.path.join(way_back, with_slashes(str(path)))) for path in paths]
        if not all(tree.has(os.path.join(os.path.dirname(name), path)) for path in from_field[key]):
            return None
    return from_field


def _reachable_from_field(data: Data, name: str, tree: Tree) -> Any:
    """Return the manifest's `from` without the paths that the tree does not have; unchanged if no source remains."""
    if not isinstance(data[FROM], dict):
        return data[FROM]
    folder = os.path.dirname(name)
    reachable: Data = {}
    for key, paths in data[FROM].items():
        listed = paths if isinstance(paths, list) else [paths]
        # `env` holds the name of an environment, not a path.
        existing = [path for path in listed if key == "env" or tree.has(os.path.join(folder, with_slashes(str(path))))]
        if existing:
            reachable[key] = paths if existing == listed else existing
    has_source = bool(reachable.keys() - _OPTIONS_OF_FROM)
    return reachable if has_source or reachable == data[FROM] else data[FROM]
