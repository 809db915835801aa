"""Writes values for a joined system into its live manifest, which has only some of the components and items."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from copy import deepcopy
from typing import Any

from archlint.editing.merging import MergeResult, merge
from archlint.editing.values import EditedManifest, edited
from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.drafting.writing import body
from archlint.manifest.field_paths import key_route
from archlint.manifest.layering import index_of_item, naming_field
from archlint.manifest.loading import Loaded
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import ABSENT, value_at


def edited_under(manifest: Loaded, joined: Document, values: Mapping[Path, object]) -> EditedManifest:
    """Return the live manifest with these values set.

    The paths in `values` and in the result's `left_out` refer to `joined`, the manifest merged with its deployment
    files. For a plain manifest, both trees are the same.
    """
    if joined.layers is None:
        return edited(manifest, values)
    new_tree = deepcopy(manifest.document.data or {})
    manifest_paths = {path: _put_by_joined_path(new_tree, joined.data, path, value) for path, value in values.items()}
    edit = edited(manifest, dict(changes(manifest.document.data, new_tree)))
    shared = [
        path
        for path, manifest_path in manifest_paths.items()
        if any(manifest_path[: len(left_out)] == left_out for left_out in edit.left_out)
    ]
    return EditedManifest(edit.manifest, shared)


def merged_under(manifest: Loaded, joined: Document, draft: FinishedDraft) -> MergeResult:
    """Return the live manifest with what the draft has and the joined system does not. Raises MergeError.

    The draft must have the names of the manifest.
    """
    joined_document = read(body(FinishedDraft(joined.data or {})).encode(), joined.name)
    merged_text = merge(joined_document, draft, {}).text
    merged_document = read(merged_text.encode(), joined.name)
    added = dict(changes(joined_document.data, merged_document.data))
    edit = edited_under(manifest, joined, added)
    left_out = [key_route(*path) for path in edit.left_out]
    return MergeResult(edit.manifest.document.text, len(added) - len(left_out), left_out)


def changes(old: Any, new: Any, path: Path = ()) -> Iterator[tuple[Path, Any]]:
    """Yield the path and value of everything that is new or different in `new`.

    New items must be at the end of their lists.
    """
    if isinstance(old, dict | list) and type(old) is type(new) and not _loses_entries(old, new):
        for step, value in new.items() if isinstance(new, dict) else enumerate(new):
            yield from changes(value_at(old, (step,)), value, (*path, step))
    elif old != new:
        yield path, new


def _loses_entries(old: Any, new: Any) -> bool:
    return not old.keys() <= new.keys() if isinstance(old, dict) else len(new) < len(old)


def _put_by_joined_path(tree: Any, joined: Any, path: Path, value: object) -> Path:
    """Set the value at a path of the joined tree in the manifest's `tree`, and return its path there.

    Missing items and flows on the way are added with only the field that names them.
    """
    written: Path = ()
    for depth, step in enumerate(path, 1):
        joined_value = value_at(joined, path[:depth])
        if isinstance(step, int):
            step = index_of_item(tree, step, joined_value)
        if depth == len(path):
            tree[step] = value
        elif value_at(tree, (step,)) in (ABSENT, None):
            tree[step] = [] if isinstance(path[depth], int) else naming_field(joined_value)
        tree = tree[step]
        written = (*written, step)
    return written
