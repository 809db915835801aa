"""Reads a corrected manifest back, to see that its edits have made the corrections and nothing else."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from typing import Any

from archlint.editing.corrections import written_entry, written_value
from archlint.editing.edits import Edit, edited
from archlint.manifest.text.comments import all_comments, commented_line, directives
from archlint.manifest.text.problems import Correction, Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.short_forms import spelled_out
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at

_NewKeys = Mapping[Path, str]
"""The new key of each entry that gets another one, by its old path."""


def loses_nothing(before: Document, edits: Collection[Edit], corrections: Collection[Correction]) -> bool:
    """Return whether the edits make these corrections, and keep all other values, all comments and all ignores.

    An edit under an anchor changes each of its aliases, so each of them must have a correction too.
    """
    after = read(edited(before.text, edits).encode(), before.name)
    new_keys = _new_keys(corrections)
    return (
        after.data == _corrected_data(before, corrections)
        and all(_has_room_for_its_values(correction, before) for correction in corrections)
        and _text_problems(after) == _text_problems(before)
        and _keeps_extension_blocks(before, after, new_keys)
        and _comments_with_fields(after, {}) == _comments_with_fields(before, new_keys)
        and not _changes_reach_of_an_ignore(before, corrections)
    )


def _new_keys(corrections: Collection[Correction]) -> _NewKeys:
    new_keys = {}
    for correction in corrections:
        if correction.replaces == "key":
            new_keys[correction.path] = correction.text
        elif correction.replaces == "entry":
            new_keys[correction.path] = written_entry(correction)[0]
    return new_keys


def _new_path(path: Path, new_keys: _NewKeys) -> Path:
    """Return the path with each renamed key on it replaced by its new name."""
    return tuple(new_keys.get(path[: index + 1], step) for index, step in enumerate(path))


def _corrected_data(document: Document, corrections: Collection[Correction]) -> dict[str, Any]:
    """Return the document's tree with the corrections made in it, not in its text."""
    tree = TreeCopy(document.data or {})
    for correction in corrections:
        for path in correction.removed:
            if value_at(tree.data, path) is not ABSENT:
                tree.remove(path)
    # Inner fields come first: their paths lead through the old keys.
    for correction in sorted(corrections, key=_depth, reverse=True):
        if value_at(tree.data, correction.path) is not ABSENT:
            _correct(tree, correction)
    return spelled_out(tree.data)


def _depth(correction: Correction) -> int:
    """Return the depth of the field that a correction writes. An addition's path is that of its parent."""
    return len(correction.path) + (correction.replaces == "addition")


def _correct(tree: TreeCopy, correction: Correction) -> None:
    path = correction.path
    if correction.replaces == "value":
        tree.put(path, written_value(correction))
    elif correction.replaces == "addition":
        key, value = written_entry(correction)
        tree.put((*path, key), value)
    else:
        is_renamed = correction.replaces == "key"
        key, value = (correction.text, value_at(tree.data, path)) if is_renamed else written_entry(correction)
        tree.remove(path)
        tree.put((*path[:-1], key), value)


def _has_room_for_its_values(correction: Correction, document: Document) -> bool:
    """Return whether a correction writes at least as many values as it replaces. Equal values may become one."""
    if correction.replaces == "key":
        return True
    replaced = correction.removed if correction.replaces == "addition" else (correction.path, *correction.removed)
    old_values = {value for path in replaced for value in _single_values(value_at(document.data, path))}
    return len(list(_single_values(written_value(correction)))) >= len(old_values)


def _single_values(tree: object) -> Iterator[object]:
    if isinstance(tree, dict | list):
        for part in tree.values() if isinstance(tree, dict) else tree:
            yield from _single_values(part)
    else:
        yield tree


def _text_problems(document: Document) -> list[str]:
    """Return what is wrong with the YAML. An empty value and a repeated key are not in the tree, but only here."""
    return sorted(problem.message for problem in document.problems)


def _keeps_extension_blocks(before: Document, after: Document, new_keys: _NewKeys) -> bool:
    """Return whether each `x-` block is still there. Only one that holds an anchor in use may have changed."""
    for path, block in before.extensions.items():
        new_block = after.extensions.get(_new_path(path, new_keys), ABSENT)
        if new_block is ABSENT or (new_block != block and not _holds_anchor_in_use(before, path)):
            return False
    return True


def _holds_anchor_in_use(document: Document, path: Path) -> bool:
    """Return whether an alias refers to the value at `path`, or to something inside it."""
    node = document.spans.node(path)
    nodes = document.spans.nodes
    anchors_in_use = nodes.targets.values()
    # Nodes are numbered in text order, and `after` skips all that a node contains.
    return node is not None and any(node <= anchor < nodes.after(node) for anchor in anchors_in_use)


def _comments_with_fields(document: Document, new_keys: _NewKeys) -> list[tuple[str, Path]]:
    """Return each comment with the path of the field that it applies to; the path is empty if there is none."""
    comments = []
    for comment in all_comments(document):
        line = commented_line(comment, document)
        path = document.spans.path_on(line) if line else None
        comments.append((comment.text, _new_path(path or (), new_keys)))
    return comments


def _changes_reach_of_an_ignore(document: Document, corrections: Collection[Correction]) -> bool:
    """Return whether a correction moves a value to or from a line that an ignore acts on."""
    ignored_lines = {commented_line(comment, document) for comment in directives(document)}
    for correction in corrections:
        if not correction.removed:
            continue
        lines = set(_lines_of_entries(document, (correction.path, *correction.removed)))
        if len(lines) > 1 and not lines.isdisjoint(ignored_lines):
            return True
    return False


def _lines_of_entries(document: Document, paths: Sequence[Path]) -> Iterator[int]:
    """Yield the number of each line that has a key or a value of these entries."""
    for path in paths:
        for place in filter(None, (document.spans.key_place(path), document.spans.value_place(path))):
            yield from range(place.line, place.end_line + 1)
