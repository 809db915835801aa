"""Inserts new text into a manifest that a person wrote, and keeps every existing character."""

from __future__ import annotations

import json
import re
from functools import lru_cache
from typing import Any

from msgspec import Struct, field

from archlint.importers.drafting.data import FinishedDraft
from archlint.importers.drafting.writing import INDENT_STEP, origin_comment, render
from archlint.manifest.text.comments import MARK
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.spans import newline_of
from archlint.manifest.text.tree import value_at
from archlint.manifest.text.writing import as_json, flow, scalar
from archlint.production.parts import Origin

_COMMENT_DEPTH = 1_000
"""Deeper than any mapping: a comment belongs to the line, before any new line."""
_MAX_LINE = 110
"""Text that is added in braces gets its own lines if it is longer than this."""
_BREAK = re.compile(r"\r\n|\r|\n")
_COMMENTED = re.compile(r"#[^\r\n]*")
_NEXT_COMMENT = re.compile(r"\s*[\r\n]([ \t]*)#+ ?( *)[^\r\n]*")
"""The next line that is not blank, if it is a comment. Its indentation may stand before or after the `#`."""
_DOCUMENT_MARKER = re.compile(r"^(?:\.\.\.|---)(?:\s|$)", re.MULTILINE)
_WORD = re.compile(r"\S+")

_Piece = tuple[int, int, str]
"""An insertion as (index, nesting depth, text). At the same index, deeper pieces come first."""


class _Braces(Struct):
    """A collection in braces or brackets, from `start` to before `end`, and what is put into it.

    `first` is where its first child begins and `last` where its last one ends; None where it is empty.
    """

    start: int
    end: int
    depth: int
    first: int | None
    last: int | None
    added: list[tuple[str, str, Origin | None]] = field(default_factory=list)  # text, what it is, from where


class Insertions:
    """Collects the fields and items to add to one document. `text` returns the document with all of them."""

    def __init__(self, document: Document, finished: FinishedDraft) -> None:
        self._document = document
        self._spans = document.spans
        self._finished = finished
        self._text = document.text
        self._pieces: list[_Piece] = []
        self._braces: dict[int, _Braces] = {}
        self._long_forms: dict[Path, list[str]] = {}  # by short form, the fields that it gets
        self._newline = newline_of(self._text)
        self._ends_with_newline = self._text.endswith(("\n", "\r"))
        self.is_json = _is_json(self._text)
        anchors_in_use = set(self._spans.nodes.targets.values())
        self._aliased_node_ranges = [(node, self._spans.nodes.after(node)) for node in anchors_in_use]
        self.count = 0

    def field(self, target: Path, name: str, value: Any, source: Path) -> bool:
        """Add a field to the mapping at `target`. Return False if an alias or a short form prevents that.

        `source` is the mapping's path in the draft, which has the origins of its values.
        """
        node = self._unshared_node(target)
        if node is None or not self.can_extend(target):
            return False
        self.count += 1
        if self.is_short_form(target):
            self._long_forms.setdefault(target, []).append(self._flow_entry(name, value))
            return True
        start, end = self._spans.extent(node)
        if self._text[start] == "{":
            text = self._flow_entry(name, value)
            if isinstance(value, dict) and len(text) > _MAX_LINE and self._may_wrap(end):
                text = self._multiline_mapping(node, name, value)
            self._insert_in_braces(node, target, text, name, self._finished.origin((*source, name)))
        else:
            lines = render(name, value, (*source, name), self._finished, indent_step(self._document))
            self._insert_in_block(node, target, lines)
        return True

    def item(self, target: Path, item: dict[str, Any], source: Path) -> bool:
        """Add an item to the list at `target`, which has items or brackets. Return False if an alias shares it."""
        node = self._unshared_node(target)
        if node is None:
            return False
        self.count += 1
        origin = self._finished.origin(source)
        if self._text[self._spans.extent(node)[0]] == "[":
            self._insert_in_braces(node, target, self._flow_text(item), str(next(iter(item.values()))), origin)
        else:
            self._insert_in_block(node, target, [f"- {flow(item)}{origin_comment(origin)}"])
        return True

    def owns(self, path: Path) -> bool:
        """Return whether the value at `path` can change without changing anything else through an alias."""
        return self._unshared_node(path) is not None

    def is_short_form(self, path: Path) -> bool:
        """Return whether the mapping at `path` is written as a single value, as in `pool: 5`."""
        node = self._spans.node(path)
        collection_nodes = self._spans.nodes.extents
        is_scalar = node is not None and node not in collection_nodes
        return is_scalar and isinstance(value_at(self._document.data, path), dict)

    def can_extend(self, path: Path) -> bool:
        """Return whether the value at `path` can be edited in place.

        `retries: 3` can't, because its long form has a different number: `attempts: 4`.
        """
        return self.owns(path) and not (self.is_short_form(path) and "attempts" in value_at(self._document.data, path))

    def _braces_around(self, target: Path, fields: list[str]) -> list[_Piece]:
        """Return the two insertions, as (index, depth, text), that turn a short form into a mapping with `fields`."""
        node = self._spans.node(target)
        assert node is not None
        start, end = self._spans.extent(node)
        main_key = next(iter(value_at(self._document.data, target)))
        key = json.dumps(main_key) if self.is_json else main_key
        return [(start, len(target), f"{{{key}: "), (end, len(target), f", {', '.join(fields)}}}")]

    def text(self) -> str:
        """Return the document's text with all insertions made."""
        parts, position = [], 0
        for index, piece in self.by_index().items():
            parts += [self._text[position:index], piece]
            position = index
        return "".join([*parts, self._text[position:]])

    def by_index(self) -> dict[int, str]:
        """Return what is inserted at each index of the document's text, in the order of the text."""
        pieces = [
            *self._pieces,
            *(piece for braces in self._braces.values() for piece in self._pieces_for_braces(braces)),
        ]
        for target, fields in self._long_forms.items():
            pieces += self._braces_around(target, fields)
        inserted: dict[int, str] = {}
        # At one place, what belongs to the inner mapping comes before what belongs to the outer.
        for index, _, piece in sorted(
            pieces + self._origin_comments(), key=lambda insertion: (insertion[0], -insertion[1])
        ):
            inserted[index] = inserted.get(index, "") + piece
        return inserted

    def _unshared_node(self, path: Path) -> int | None:
        """Return the node at `path`; None if it is an alias, comes from one, or is inside an anchor that one uses."""
        node = self._spans.node(path)
        if node is None or any(start <= node < end for start, end in self._aliased_node_ranges):
            return None
        return node

    def _flow_text(self, value: dict[str, Any]) -> str:
        """Return a mapping on one line: as JSON in a JSON manifest, else as YAML in braces."""
        return as_json(value) if self.is_json else flow(value)

    def _flow_entry(self, name: str, value: Any) -> str:
        """Return `name: value` on one line, without the braces around it."""
        return self._flow_text({name: value})[1:-1]

    # -- blocks

    def _insert_in_block(self, node: int, target: Path, lines: list[str]) -> None:
        """Append lines to a block mapping or list, or prepend them if appending would change its last value."""
        start, end = self._spans.extent(node)
        indent = " " * self._indent_of_block(start)
        text = newline_of(self._text, start).join(indent + line for line in lines)
        last = self._last_leaf(node)
        # The top-level mapping reaches the end of the file, unless a `---` or `...` follows it.
        ends_the_file = not target and not _DOCUMENT_MARKER.search(self._text, end)
        if ends_the_file and self._ends_with_newline:
            # A blank line would become part of a `|+` scalar.
            self._append_to_file(text, spaced=not self._keeps_breaks(last))
        elif not self._can_follow(last):
            self._prepend_to_block(start, text, indent)
        elif ends_the_file:
            self._append_to_file(text, spaced=True)
        else:
            depth = len(target)
            index = self._end_of_comments(end, len(indent))
            # This break ends the existing line, which must keep its own in a file with mixed line ends.
            self._pieces.append((index, depth, newline_of(self._text, index) + text))

    def _end_of_comments(self, end: int, indent: int) -> int:
        """Return the end of the comments after a block's last entry that are indented deeper than the block."""
        index = self._line_end(end)
        while comment := _NEXT_COMMENT.match(self._text, index):
            spaces_before_hash, spaces_after_hash = comment.groups()
            is_inside_block = len(spaces_before_hash + spaces_after_hash) > indent
            # An ignore acts on the next line, however it is indented.
            is_ignore = MARK in comment.group()
            if not is_inside_block or is_ignore:
                break
            index = comment.end()
        return index

    def _prepend_to_block(self, start: int, text: str, indent: str) -> None:
        """Add lines at the start of a block, above the comments of its first entry."""
        # A depth of -1 puts the text after any other insertion at the same index.
        index = self._line_start(start)
        if self._text[index:start].strip():  # the entry follows a dash
            self._pieces.append((start, -1, text.lstrip() + self._newline + indent))
            return
        while index and self._text.startswith(f"{indent}#", self._line_start(index - 1)):
            index = self._line_start(index - 1)
        self._pieces.append((index, -1, text + self._newline))

    def _append_to_file(self, text: str, spaced: bool) -> None:
        """Add a section at the end of the file, after the last comment."""
        end_of_last_line = "" if self._ends_with_newline else self._newline
        blank_line = self._newline if spaced else ""
        final_newline = self._newline if self._ends_with_newline else ""
        depth = 0
        self._pieces.append((len(self._text), depth, end_of_last_line + blank_line + text + final_newline))

    def _indent_of_block(self, start: int) -> int:
        """Return the column of a block's first key, from 0. An anchor or a tag on its line counts as the key."""
        line_start = self._spans.lines.begin(self._spans.lines.position(start)[0])
        column = start - line_start
        words = list(_WORD.finditer(self._text[line_start:start]))
        while words and words[-1].group().startswith(("&", "!")):
            column = words.pop().start()
        return column

    def _last_leaf(self, node: int) -> int:
        """Return the last scalar or bracketed collection inside a block."""
        nodes = self._spans.nodes
        while True:
            # Nodes are numbered in text order, and `after` skips all that a node contains.
            has_children = nodes.after(node) > node + 1
            if not has_children:
                return node
            start, _ = self._spans.extent(node)
            if self._text[start] in "[{":
                return node
            node = self._spans.last_child(node)

    def _can_follow(self, leaf: int) -> bool:
        """Return whether text can be inserted after a node without changing its value.

        It cannot if the line breaks after the node would be part of the value.
        """
        at_end = self._spans.nodes.ends[leaf] == len(self._text) and not self._ends_with_newline
        return not self._keeps_breaks(leaf) and not (at_end and self._is_block_scalar(leaf))

    def _is_block_scalar(self, leaf: int) -> bool:
        start = self._spans.extent(leaf)[0]
        return self._text[start : start + 1] in ("|", ">")

    def _keeps_breaks(self, leaf: int) -> bool:
        """Return whether the node is a block scalar with `+`, which keeps its final line breaks."""
        start = self._spans.extent(leaf)[0]
        return self._is_block_scalar(leaf) and "+" in self._text[start : start + 3]

    def _line_end(self, index: int) -> int:
        """Return the index of the end of the line that contains `index`, after its comment."""
        line_break = _BREAK.search(self._text, index)
        return line_break.start() if line_break else len(self._text)

    # -- braces

    def _multiline_mapping(self, node: int, name: str, value: dict[str, Any]) -> str:
        """Return `name: {...}` with a line for each field."""
        lead = self._continuation(self._spans.extent(node)[0]) + "  "
        fields = ",".join(lead + flow({key: part})[1:-1] for key, part in value.items())
        return f"{scalar(name)}: {{{fields}}}"

    def _continuation(self, index: int) -> str:
        """Return a line break with more indentation than the line that contains `index`."""
        line = self._text[self._line_start(index) : index]
        return self._newline + " " * (len(line) - len(line.lstrip(" -")) + 2)

    def _insert_in_braces(self, node: int, target: Path, text: str, name: str, origin: Origin | None) -> None:
        """Record a text to add to a collection in braces or brackets."""
        braces = self._braces.get(node)
        if braces is None:
            start, end = self._spans.extent(node)
            children = self._spans.children(node)
            first = self._spans.extent(children[0])[0] if children else None
            last = max(self._spans.extent(child)[1] for child in children) if children else None
            braces = _Braces(start, end, len(target), first, last)
            self._braces[node] = braces
        braces.added.append((text, name, origin))

    def _pieces_for_braces(self, braces: _Braces) -> list[_Piece]:
        """Return (index, depth, text) for each insertion into one bracketed collection, including commas."""
        close = braces.end - 1
        texts = [text for text, _, _ in braces.added]
        if braces.last is None:  # the collection is empty
            return [(close, braces.depth, ", ".join(texts))]
        has_comma = "," in _COMMENTED.sub("", self._text[braces.last : close])
        if self._closes_on_own_line(braces):
            lead = [] if has_comma else [(braces.last, braces.depth, ",")]
            return [*lead, (self._line_start(close), braces.depth, self._added_lines(braces))]
        return [self._piece_before_bracket(braces, texts, has_comma=has_comma)]

    def _piece_before_bracket(self, braces: _Braces, texts: list[str], *, has_comma: bool) -> _Piece:
        """Return the insertion before a closing bracket that shares its line. Wrap it if that line gets too long."""
        close = braces.end - 1
        index = braces.start + len(self._text[braces.start : close].rstrip(" \t"))
        width = self._line_end(index) - self._line_start(index) + len(", ".join(texts))
        has_comment = any(origin is not None for _, _, origin in braces.added)  # `# from` only covers one line
        wraps = width > _MAX_LINE and not has_comment and self._may_wrap(braces.end)
        gap = self._continuation(braces.start) if wraps else " "
        leading_comma = "" if has_comma else ","
        return index, braces.depth, leading_comma + ",".join(gap + text for text in texts)

    def _may_wrap(self, end: int) -> bool:
        """Return whether text that is added before `end` may get lines of its own."""
        # Wrapping would push a trailing comment, or the rest of an outer collection, onto the last new line.
        return not self.is_json and not self._text[end : self._line_end(end)].strip()

    def _closes_on_own_line(self, braces: _Braces) -> bool:
        """Return whether the closing bracket is the first thing on its line."""
        close = braces.end - 1
        return self._line_start(close) > braces.start and not self._text[self._line_start(close) : close].strip()

    def _added_lines(self, braces: _Braces) -> str:
        """Return the additions to a collection in braces, each on its own line with its origin as a comment."""
        assert braces.first is not None
        line_start = self._line_start(braces.first)
        indent = self._text[line_start : braces.first]
        if indent.strip():  # the first child doesn't start its line, so indent relative to the closing bracket
            close = braces.end - 1
            indent = " " * (close - self._line_start(close) + 2)
        lines = []
        for index, (text, _, origin) in enumerate(braces.added):
            comma = "," if index < len(braces.added) - 1 else ""
            comment = "" if self.is_json else origin_comment(origin)
            lines.append(f"{indent}{text}{comma}{comment}{self._newline}")
        return "".join(lines)

    def _line_start(self, index: int) -> int:
        line, _ = self._spans.lines.position(index)
        return self._spans.lines.begin(line)

    def _origin_comments(self) -> list[_Piece]:
        """Return a comment on the origin of the added fields, for each line in braces that has no comment yet."""
        names_by_line: dict[int, dict[str, list[str]]] = {}
        for braces in self._braces.values():
            end = self._line_end(braces.end)
            has_own_lines = braces.last is not None and self._closes_on_own_line(braces)
            if self.is_json or has_own_lines:  # JSON has no comments, and added lines get their own
                continue
            has_text_after_brackets = bool(self._text[braces.end : end].strip(" \t]},"))
            if has_text_after_brackets:
                continue
            for _, name, origin in braces.added:
                if origin is not None:
                    comment = origin_comment(origin.noted(""))  # only the file and line
                    names_by_line.setdefault(end, {}).setdefault(comment, []).append(name)
        pieces = []
        for end, names_by_comment in names_by_line.items():
            # Each "  # from FILE:LINE" becomes "NAMES: from FILE:LINE".
            notes = [f"{', '.join(names)}:{comment[3:]}" for comment, names in names_by_comment.items()]
            pieces.append((end, _COMMENT_DEPTH, "  # " + "; ".join(notes)))
        return pieces


def indent_step(document: Document) -> str:
    """Return the indentation of one level, as in the first section that is a block mapping."""
    spans = document.spans
    for name, section in (document.data or {}).items():
        node = spans.node((name,))
        if node is None or not isinstance(section, dict) or document.text[spans.extent(node)[0]] == "{":
            continue
        outer = spans.key_place((name,))
        inner = spans.key_place((name, next(iter(section), "")))
        if outer and inner and inner.line > outer.line and inner.column > outer.column:
            return " " * (inner.column - outer.column)
    return INDENT_STEP


@lru_cache(maxsize=1)  # each Fix in a report asks about the same text
def _is_json(text: str) -> bool:
    if text.lstrip()[:1] != "{":
        return False
    try:
        json.loads(text)
    except ValueError, RecursionError:
        return False
    return True
