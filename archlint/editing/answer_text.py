"""Writes answers into a manifest's text, and reads the result back."""

from __future__ import annotations

import re
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import Any

from archlint.editing import values
from archlint.editing.comment_edits import comment_above, comment_after
from archlint.editing.edits import Edit, edited
from archlint.editing.insertion import Insertions, indent_step
from archlint.editing.live_values import changes
from archlint.editing.merging import MergeError
from archlint.importers.drafting.data import FinishedDraft
from archlint.manifest.loading import load_document
from archlint.manifest.pasted.answers import PastedAnswer, UnwritableError
from archlint.manifest.text.comments import all_comments
from archlint.manifest.text.literals import as_typed
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.short_forms import long_form_at
from archlint.manifest.text.spans import lines_with_ends, newline_of
from archlint.manifest.text.tree import ABSENT, TreeCopy, value_at
from archlint.manifest.text.writing import as_json, flow

_ANCHOR = re.compile(r"&[^\s,\[\]{}]{1,200}")
_UNSAFE = "it can't be moved without changing or losing something else"


def with_answers_written(before: Document, tree: dict[str, Any], answers: Sequence[PastedAnswer]) -> Document:
    """Write the answers and their comments into the manifest. Raises UnwritableError if anything else would change."""
    typed = _tree_as_typed(before, tree, answers)
    new_values = {path: as_typed(value_at(typed, path), before, [path]) for path, _ in changes(before.data, tree)}
    try:
        after = values.edited(load_document(_made_editable(before, new_values)), new_values).manifest.document
    except MergeError as error:
        raise UnwritableError(_UNSAFE) from error
    after = _edited(after, list(_comment_edits(after, answers)))
    pasted = [answer.parsed() for answer in answers]
    keeps_extensions = after.extensions == before.extensions and not any(value.extensions for value in pasted)
    keeps_comments = _comments([after]) == _comments([before, *pasted])
    if after.problems or after.data != tree or not keeps_extensions or not keeps_comments:
        raise UnwritableError(_UNSAFE)
    return after


def _tree_as_typed(before: Document, tree: dict[str, Any], answers: Sequence[PastedAnswer]) -> dict[str, Any]:
    """Return the tree with the answers in the user's spelling.

    The tree has long forms, such as `pool: {size: 5}`. A new field that was typed as `pool: 5` gets that form back.
    """
    typed = TreeCopy(tree)
    # Inner answers come first, so that an equal value of an outer one doesn't respell them.
    for answer in sorted(answers, key=lambda answer: -len(answer.path)):
        path = answer.path
        is_new_scalar = value_at(before.data, path) is ABSENT and not isinstance(answer.value, dict | list)
        keeps_short_form = is_new_scalar and long_form_at(path, answer.value) == value_at(tree, path)
        value = answer.value if keeps_short_form and isinstance(path[-1], str) else value_at(typed.data, path)
        typed.put(path, answer.as_typed(value))
    return typed.data


def _comments(documents: Iterable[Document]) -> Counter[str]:
    return Counter(comment.text for document in documents for comment in all_comments(document))


def _made_editable(document: Document, paths: Collection[Path]) -> Document:
    """Expand the aliases and short forms on these paths, so that fields can be added. The data doesn't change."""
    for length in range(1, max(map(len, paths), default=0) + 1):
        holders = dict.fromkeys(path[:length] for path in paths if len(path) >= length)
        document = _edited(document, [edit for path in holders for edit in _anchor_moves(document, path)])
        document = _edited(document, list(_expansions(document, holders)))
    return document


def _anchor_moves(document: Document, path: Path) -> Iterator[Edit]:
    """Yield edits that put a mapping with an anchor in use under `<<`, so that its aliases don't get its new fields."""
    spans = document.spans
    node = spans.node(path)
    holder = spans.node(path[:-1])
    if node is None or holder is None or node not in spans.nodes.targets.values():
        return
    anchor = _ANCHOR.match(document.text, spans.nodes.starts[node])
    if anchor is None or node not in spans.nodes.mappings or node != _child(document, holder, path[-1]):
        return
    start, end = spans.extent(node)
    if document.text[start] == "{":
        yield Edit(document.name, anchor.start(), anchor.start(), "{<<: ")
        yield Edit(document.name, end, end, "}")
        return
    first_line, column = spans.lines.position(start)
    anchor_line, _ = spans.lines.position(anchor.start())
    if first_line == anchor_line:
        return
    below = spans.lines.begin(anchor_line + 1)
    merge_line = f"{' ' * (column - 1)}<<: {anchor[0]}{newline_of(document.text, start)}"
    lines = lines_with_ends(document.text[below:end])
    indented = "".join(indent_step(document) + line if line.strip() else line for line in lines)
    yield Edit(document.name, len(document.text[: anchor.start()].rstrip(" ")), anchor.end(), "")
    yield Edit(document.name, below, end, merge_line + indented)


def _expansions(document: Document, paths: Iterable[Path]) -> Iterator[Edit]:
    """Yield edits that write out each value that can't be extended as it is, such as an alias or `retries: 3`."""
    insertions = Insertions(document, FinishedDraft({}))
    spans = document.spans
    for path in paths:
        holder = spans.node(path[:-1])
        if value_at(document.data, path) is ABSENT or holder is None or insertions.can_extend(path):
            continue
        value = as_typed(value_at(document.data, path), document, [path])
        node = _child(document, holder, path[-1])
        if node is None:  # it comes from `<<`, so override it with an explicit key
            insertions.field(path[:-1], str(path[-1]), value, source=())
            continue
        start, end = spans.extent(node)
        is_alias_of_mapping = spans.nodes.targets.get(node) in spans.nodes.mappings
        if is_alias_of_mapping:  # `*base` becomes `{<<: *base}`, which can take more keys
            text = f"{{<<: {document.text[start:end]}}}"
        else:
            text = as_json(value) if insertions.is_json else flow(value)
        yield Edit(document.name, start, end, text)
    yield from (Edit(document.name, index, index, text) for index, text in insertions.by_index().items())


def _child(document: Document, holder: int, step: str | int) -> int | None:
    """Return the node that is written under a key or index, even if it is an alias."""
    if isinstance(step, int):
        return document.spans.children(holder)[step]
    key = document.spans.first_key(holder, step)
    # A value's node follows its key's. If it isn't the mapping's own child, it was merged in by `<<`.
    return key + 1 if key is not None and key + 1 in document.spans.children(holder) else None


def _comment_edits(document: Document, answers: Sequence[PastedAnswer]) -> Iterator[Edit]:
    """Yield the edits that put each answer's comment after its field's line, or above it if that has one already."""
    by_line = defaultdict(list)
    for answer in answers:
        for comment in all_comments(answer.parsed()):
            by_line[document.spans.nearest(answer.path)[1].line].append(f"#{comment.text}")
    commented = {comment.place.line for comment in all_comments(document)}
    for line, comments in by_line.items():
        if line not in commented:
            yield comment_after(document, line, comments.pop(0))
        yield comment_above(document, line, *comments)


def _edited(document: Document, edits: Sequence[Edit]) -> Document:
    return read(edited(document.text, edits).encode(), document.name) if edits else document
