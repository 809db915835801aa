"""Takes fields and items out of the text of a manifest. All other lines stay as they are."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator

from archlint.editing.edits import Edit
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import value_at

_REST_OF_LINE = re.compile(r"[^\r\n]*(?:\r\n|\r|\n)?")


def removals(document: Document, paths: Collection[Path]) -> Iterator[Edit]:
    """Yield the edits that remove the fields and items at these paths, with the ignore comments above them.

    No path may be below another or in an alias, and each collection must keep something.
    """
    for holder in dict.fromkeys(path[:-1] for path in paths):
        collection = value_at(document.data, holder)
        steps = list(collection) if isinstance(collection, dict) else range(len(collection))
        spans = [span_of_entry(document, (*holder, step)) for step in steps]
        is_removed = [(*holder, step) in paths for step in steps]
        node = document.spans.node(holder)
        in_braces = node is not None and document.text[document.spans.extent(node)[0]] in "[{"
        for index in range(len(spans)):
            if not is_removed[index]:
                continue
            if in_braces:
                start, end = _span_in_braces(spans, is_removed, index)
            else:
                start, end = _span_in_block(document.text, spans, is_removed, index, collection)
            yield Edit(document.name, start, end, "")


def emptying(document: Document, path: Path) -> Edit:
    """Return the edit that replaces the mapping under a key with `{}`."""
    node = document.spans.node(path)
    assert node is not None
    _, key_end = document.spans.extent(node - 1)  # a key's node precedes its value's
    _, end = document.spans.extent(node)
    return Edit(document.name, key_end, end, ": {}")


def span_of_entry(document: Document, path: Path) -> tuple[int, int]:
    """Return the span from the key, or from the start of a list item, to the end of the value."""
    spans = document.spans
    node = spans.node(path)
    assert node is not None
    first_node = node - 1 if isinstance(path[-1], str) else node  # a key's node precedes its value's
    _, end = spans.extent(node)
    return spans.nodes.starts[first_node], end


def _span_in_braces(spans: list[tuple[int, int]], is_removed: list[bool], index: int) -> tuple[int, int]:
    """Return the span to remove for one entry in braces: with the comma after it, or at the end the one before."""
    start, end = spans[index]
    if all(is_removed[index:]):
        _, previous_end = spans[index - 1]
        return previous_end, end
    next_start, _ = spans[index + 1]
    return start, next_start


def _span_in_block(
    text: str, spans: list[tuple[int, int]], is_removed: list[bool], index: int, collection: object
) -> tuple[int, int]:
    """Return the span of whole lines to remove for one entry of a block.

    If the first fields of a list item are removed, its dash stays for the next field.
    """
    start, end = spans[index]
    if isinstance(collection, dict) and all(is_removed[:index]):
        first_start, _ = spans[0]
        follows_dash = text[_line_start(text, first_start) : first_start].strip()
        if follows_dash:
            next_start, _ = spans[index + 1]
            return start, next_start
    start = _line_start(text, start if isinstance(collection, dict) else text.rindex("-", 0, start))
    line_end = _REST_OF_LINE.match(text, end)
    return _with_ignores_above(text, start), line_end.end() if line_end else end


def _with_ignores_above(text: str, start: int) -> int:
    """Return `start` moved up over the `# archlint:` comments above it, and over one blank line."""
    while start:
        above = _line_start(text, start - (2 if text.endswith("\r\n", 0, start) else 1))
        line = text[above:start].strip()
        if not line.startswith("# archlint:"):
            return start if line else above
        start = above
    return start


def _line_start(text: str, index: int) -> int:
    return max(text.rfind("\n", 0, index), text.rfind("\r", 0, index)) + 1
