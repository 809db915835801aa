"""Makes copies of manifests with other values, so that a revision can be checked as it would be with them."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from typing import Any

from msgspec import Struct

from archlint.files.discovery import Source
from archlint.gate.snapshots.values import long_form
from archlint.manifest.field_paths import format_route
from archlint.manifest.text.reader import read
from archlint.manifest.text.tree import ABSENT, NAMING, TreeCopy, value_at
lazy from archlint.gate.snapshots.system_snapshot import Data, SystemSnapshot
lazy from archlint.manifest.text.problems import Path

NEW_ITEM = -1
"""The last step of the path of a list item that a snapshot does not have."""


class FieldLocation(Struct, frozen=True):
    """The place in a snapshot where a value is, or would be."""

    snapshot: SystemSnapshot
    path: Path


class Rewrite(Struct, frozen=True):
    """A value for a location, or ABSENT to remove what is there. `origin` becomes the origin of the value."""

    location: FieldLocation
    data: Any
    origin: str = ""


def data_of(source: Source) -> Data:
    """Return the parsed content of a manifest with its `x-` blocks, which plugins read."""
    document = read(source.content, source.name)
    tree = TreeCopy(document.data or {})
    for path, block in document.extensions.items():
        if isinstance(value_at(tree.data, path[:-1]), dict):
            tree.put(path, block)
    return tree.data


def with_data(sources: Sequence[Source], changed: Mapping[str, Data]) -> list[Source] | None:
    """Return the sources with the changed manifests replaced or added, or None if nothing is changed."""
    texts = {
        name: Source(name, json.dumps(data, ensure_ascii=False, default=str).encode()) for name, data in changed.items()
    }
    return list(({source.name: source for source in sources} | texts).values()) if texts else None


def rewritten_sources(sources: Sequence[Source], rewrites: Sequence[Rewrite]) -> list[Source] | None:
    """Return the sources with these values written into their manifests, or None if there is nothing to write."""
    changed = {}
    for source in sources:
        if source_rewrites := [
            rewrite for rewrite in rewrites if rewrite.location.snapshot.document.name == source.name
        ]:
            changed[source.name] = rewritten(data_of(source), source_rewrites)
    return with_data(sources, changed)


def rewritten(data: Data, rewrites: Iterable[Rewrite]) -> Data:
    """Return a copy of `data` with the rewrites applied. `data` is their snapshot's tree, or just its live manifest."""
    tree = TreeCopy(data)
    added_items: dict[Path, int] = {}
    removals = []
    for rewrite in rewrites:
        if rewrite.data is ABSENT:
            removals.append(rewrite.location.snapshot.written_path(rewrite.location.path))
        else:
            _write(tree, rewrite, _prepare_parents(tree, rewrite.location, data, added_items))
    # Remove last and in reverse order, so that the other indexes stay valid. Padding sorts them numerically.
    for path in sorted(set(removals), key=lambda path: [str(step).zfill(9) for step in path], reverse=True):
        _remove_and_prune(tree, path)
    return tree.data


def _write(tree: TreeCopy, rewrite: Rewrite, path: Path) -> None:
    """Write the rewrite's value at `path`, and record where it comes from under the enclosing `origins`."""
    if path[-1] == NEW_ITEM:
        tree.append(path[:-1], rewrite.data)
    else:
        tree.put(path, rewrite.data)
    if rewrite.origin:
        # `origins` belongs to the `system` section, or to a named element such as `services.web`.
        depth = 1 if path[0] == "system" else 2
        route = format_route(path[depth:], value_at(tree.data, path[:depth]))
        tree.put((*path[:depth], "origins", route), rewrite.origin)


def _prepare_parents(tree: TreeCopy, location: FieldLocation, original: Data, added_items: dict[Path, int]) -> Path:
    """Prepare the parents of a location so that a value can be written there, and return its path in `tree`.

    The location's path refers to the manifest merged with its draft. `tree` is a copy of `original`, which may be the
    live manifest alone, without the imported flows and list items. Such an item is appended, so its index may differ.
    `added_items` records those indexes by the item's merged path, for later rewrites.
    """
    is_inside_flow = location.path[0] == "flows" and len(location.path) > 2
    flow_path = location.path[:2]
    if is_inside_flow and value_at(tree.data, flow_path) is ABSENT:
        # Only the draft has this flow, so declare it with the same entry.
        entry_path = (*flow_path, "entry")
        tree.put(entry_path, value_at(location.snapshot.merged, entry_path))

    tree_path: Path = ()
    for depth, step in enumerate(location.path):
        parent = value_at(tree.data, tree_path)
        if isinstance(step, int):
            if isinstance(parent, dict):  # a single mapping is short for a list of one
                tree.put(tree_path, [parent])
            elif not isinstance(parent, list):
                tree.put(tree_path, [])
            item_path = location.path[: depth + 1]
            is_only_in_draft = step != NEW_ITEM and value_at(original, item_path) is ABSENT
            if is_only_in_draft:
                step = _index_of_added_item(tree, tree_path, FieldLocation(location.snapshot, item_path), added_items)
        elif tree_path and parent is not ABSENT:
            # Expand a short form such as `replicas: 3`, so that setting `min` keeps `max`.
            expanded = long_form(tree_path[-1], parent)
            if expanded is not parent:
                tree.put(tree_path, expanded)
        tree_path = (*tree_path, step)
    return tree_path


def _index_of_added_item(tree: TreeCopy, items: Path, item: FieldLocation, added_items: dict[Path, int]) -> int:
    """Return the index of an imported list item in `tree`. On first use, append it with just its identifying keys."""
    if item.path not in added_items:
        fields = value_at(item.snapshot.merged, item.path)
        added_items[item.path] = len(value_at(tree.data, items))
        tree.append(items, {key: fields[key] for key in (*NAMING, "any_of", "kind") if key in fields})
    return added_items[item.path]


def _remove_and_prune(tree: TreeCopy, path: Path) -> None:
    """Remove a field, and the mappings and lists that become empty, up to its component."""
    if value_at(tree.data, path) is ABSENT:
        return
    tree.remove(path)

    # An empty component (`services.web`) or topic (`brokers.events.topics.placed`) still declares something.
    parent = path[:-1]
    is_component_or_topic = len(parent) <= 2 or parent[-2] == "topics"
    if not is_component_or_topic and not value_at(tree.data, parent):
        _remove_and_prune(tree, parent)
