"""Makes copies of manifests with other values, so that a side can be checked as it would be with them."""

from __future__ import annotations

import json
from collections.abc import Iterable, Mapping, Sequence
from typing import TYPE_CHECKING, Any

from archlint.engine.gate.loading.values import long_form
from archlint.files.discovery import Source
from archlint.manifest.field_paths import format_route
from archlint.manifest.text.reader import read
from archlint.manifest.text.tree import ABSENT, NAMING, TreeCopy, value_at
from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.engine.gate.loading.versions import Data, Version
    from archlint.manifest.text.problems import Path

NEW_ITEM = -1
"""The last step of the path of a list item that a version does not have."""


@dataclass(frozen=True, slots=True)
class Spot:
    """The place in a version where a value is, or would be."""

    version: Version
    path: Path


@dataclass(frozen=True, slots=True)
class Rewrite:
    """A value for a spot, or ABSENT to remove what is there. `origin` becomes the origin of the value."""

    spot: Spot
    data: Any
    origin: str = ""


def data_of(source: Source) -> Data:
    """Return the parsed content of a manifest with its `x-` blocks, which plug-ins read."""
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
        if own := [rewrite for rewrite in rewrites if rewrite.spot.version.document.name == source.name]:
            changed[source.name] = rewritten(data_of(source), own)
    return with_data(sources, changed)


def rewritten(data: Data, rewrites: Iterable[Rewrite]) -> Data:
    """Return a copy of a tree with these values. It is the tree of their version, or of its live manifest alone."""
    tree = TreeCopy(data)
    added_items: dict[Path, int] = {}
    removals = []
    for rewrite in rewrites:
        if rewrite.data is ABSENT:
            removals.append(rewrite.spot.version.written_path(rewrite.spot.path))
        else:
            _write(tree, rewrite, _make_room(tree, rewrite.spot, data, added_items))
    # Last, and from the end, so that the indexes of the other items stay.
    for path in sorted(set(removals), key=lambda path: [str(step).zfill(9) for step in path], reverse=True):
        _remove_and_prune(tree, path)
    return tree.data


def _write(tree: TreeCopy, rewrite: Rewrite, path: Path) -> None:
    if path[-1] == NEW_ITEM:
        tree.append(path[:-1], rewrite.data)
    else:
        tree.put(path, rewrite.data)
    if rewrite.origin:
        depth = 1 if path[0] == "system" else 2
        route = format_route(path[depth:], value_at(tree.data, path[:depth]))
        tree.put((*path[:depth], "origins", route), rewrite.origin)


def _make_room(tree: TreeCopy, spot: Spot, original: Data, added_items: dict[Path, int]) -> Path:
    """Make the mappings and list items on the way to a spot, and return the path that it has in the tree.

    A live manifest lacks the flows and items that only its deployment files give. `added_items` has the items' indexes.
    """
    if spot.path[0] == "flows" and spot.path[2:] and value_at(tree.data, spot.path[:2]) is ABSENT:
        entry = (*spot.path[:2], "entry")
        tree.put(entry, value_at(spot.version.merged, entry))
    path: Path = ()
    for depth, step in enumerate(spot.path):
        holder = value_at(tree.data, path)
        if isinstance(step, str):
            if holder is not ABSENT and (mapping := long_form(path[-1], holder) if path else holder) is not holder:
                tree.put(path, mapping)
        else:
            if not isinstance(holder, list):
                tree.put(path, [holder] if isinstance(holder, dict) else [])
            outer = spot.path[: depth + 1]
            if step != NEW_ITEM and value_at(original, outer) is ABSENT:
                step = _index_of_added_item(tree, path, Spot(spot.version, outer), added_items)
        path = (*path, step)
    return path


def _index_of_added_item(tree: TreeCopy, items: Path, item: Spot, added_items: dict[Path, int]) -> int:
    if item.path not in added_items:
        fields = value_at(item.version.merged, item.path)
        added_items[item.path] = len(value_at(tree.data, items))
        tree.append(items, {key: fields[key] for key in (*NAMING, "any_of", "kind") if key in fields})
    return added_items[item.path]


def _remove_and_prune(tree: TreeCopy, path: Path) -> None:
    """Remove a field, and the mappings and lists that become empty, up to its component."""
    if value_at(tree.data, path) is not ABSENT:
        tree.remove(path)
        if len(path) > 3 and not value_at(tree.data, path[:-1]) and path[-3] != "topics":
            _remove_and_prune(tree, path[:-1])
