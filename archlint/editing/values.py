"""Sets values at paths in a manifest's text: single values are replaced in place, and new ones are inserted."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from msgspec import Struct

from archlint.editing.insertion import Insertions, indent_step
from archlint.editing.merging import verified
from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.drafting.writing import render
from archlint.manifest.loading import Loaded
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.spans import newline_of
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.manifest.text.writing import as_json, flow


class EditedManifest(Struct, frozen=True):
    """An edited manifest. `left_out` are the paths that weren't written, because an alias supplies or shares them."""

    manifest: Loaded
    left_out: Collection[Path]


def edited(manifest: Loaded, values: Mapping[Path, object]) -> EditedManifest:
    """Return the manifest with these values set in its text. Raises MergeError if anything else would change.

    A path may end with the next index of a list.
    """
    document = manifest.document
    insertions = Insertions(document, FinishedDraft({}))
    changed = {path: value for path, value in values.items() if value_at(document.data, path) != value}
    left_out = [
        path
        for path in changed
        if not insertions.can_extend(_written_path(insertions, _longest_existing_prefix(document, path)))
    ]
    changed = {path: value for path, value in changed.items() if path not in left_out}
    if not changed:
        return EditedManifest(manifest, left_out)
    text = _text_with_values(document, changed, insertions)
    return EditedManifest(verified(document, text, changed), left_out)


def _text_with_values(document: Document, changed: Mapping[Path, object], insertions: Insertions) -> str:
    """Return the document's text with the existing values replaced, and then the new ones inserted."""
    added = {path: value for path, value in changed.items() if value_at(document.data, path) is ABSENT}
    replaced = {_written_path(insertions, path): value for path, value in changed.items() if path not in added}
    texts = {path: _text_in_same_style(document, path, value) for path, value in replaced.items()}
    trees = _group_by_holder(document, added)
    # A component written as `{}` is replaced by a block with its new fields.
    blocks = {
        holder: _fields_as_block(document, holder, tree)
        for holder, tree in trees.items()
        if _is_empty_component(document, holder)
    }
    trees = {holder: tree for holder, tree in trees.items() if holder not in blocks}
    text = _replace_values(document, texts | blocks)
    return _with_added(read(text.encode(), document.name), trees)


def _longest_existing_prefix(document: Document, path: Path) -> Path:
    return next(
        path[:length] for length in range(len(path), -1, -1) if value_at(document.data, path[:length]) is not ABSENT
    )


def _written_path(places: Insertions, path: Path) -> Path:
    """Return the path at which a value is written: with the short form `pool: 5`, `pool.size` is at `pool`."""
    return path[:-1] if places.is_short_form(path[:-1]) else path


def _extent(document: Document, path: Path) -> tuple[int, int]:
    """Return the start and end index of the value at a path."""
    node = document.spans.node(path)
    assert node is not None
    return document.spans.extent(node)


def _text_in_same_style(document: Document, path: Path, value: object) -> str:
    """Return the value as text: in double quotes if the old value is, or if the manifest is JSON."""
    is_quoted = document.text[_extent(document, path)[0]] == '"' and not isinstance(value, dict)
    return as_json(value) if is_quoted or document.text.lstrip().startswith("{") else flow(value)


def _replace_values(document: Document, texts: Mapping[Path, str]) -> str:
    """Return the document's text with the value at each path replaced by its new text."""
    parts, position = [], 0
    for (start, end), text in sorted((_extent(document, path), text) for path, text in texts.items()):
        unchanged = document.text[position:start]
        parts += [unchanged.rstrip(" ") if text.startswith(("\r", "\n")) else unchanged, text]
        position = end
    return "".join([*parts, document.text[position:]])


def _is_empty_component(document: Document, path: Path) -> bool:
    """Return whether the path is a component written as `{}` at the end of a line in a block."""
    is_component = len(path) == 2
    if not is_component or value_at(document.data, path) != {}:
        return False
    section_start, _ = _extent(document, path[:1])
    if document.text[section_start] == "{":
        return False
    start, end = _extent(document, path)
    # The braces may hold a comment or an `x-` block, which the tree doesn't have.
    return not document.text[start:end].strip("{} ") and document.text[end : end + 1] in ("", "\r", "\n")


def _fields_as_block(document: Document, path: Path, fields: Mapping[Any, Any]) -> str:
    """Return the fields as indented lines that replace a component's `{}`."""
    place = document.spans.key_place(path)
    step = indent_step(document)
    indent = " " * (place.column - 1) if place else step
    line_prefix = newline_of(document.text, _extent(document, path)[1]) + indent + step
    lines = (line for name in fields for line in render(name, fields[name], (*path, name), FinishedDraft({}), step))
    return "".join(line_prefix + line for line in lines)


def _group_by_holder(document: Document, values: Mapping[Path, object]) -> dict[Path, dict[str | int, Any]]:
    """Return the new values as a tree for each existing mapping or list that gets them."""
    trees: dict[Path, dict[str | int, Any]] = {}
    for path, value in values.items():
        holder = _longest_existing_prefix(document, path)
        tree = trees.setdefault(holder, {})
        for step in path[len(holder) : -1]:
            tree = tree.setdefault(step, {})
        tree[path[-1]] = value
    return trees


def _with_added(document: Document, trees: Mapping[Path, Mapping[str | int, Any]]) -> str:
    """Return the document's text with each tree's fields and items inserted at its path."""
    insertions = Insertions(document, FinishedDraft({}))
    for holder, tree in trees.items():
        for step, value in tree.items():
            if isinstance(step, int):
                insertions.item(holder, value, (*holder, step))
            else:
                insertions.field(holder, step, value, holder)
    return insertions.text()
