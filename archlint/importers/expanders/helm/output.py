"""Parses the text that a template printed into documents whose values point to where the user would change them."""

from __future__ import annotations

import re
from bisect import bisect_left, bisect_right
from collections.abc import Iterator
from contextlib import suppress
from itertools import accumulate

from yaml import YAMLError

from archlint.common.yaml_loader import LOADER
from archlint.importers.expanders.helm.budget import Budget
from archlint.importers.expanders.helm.functions import NIL
from archlint.importers.expanders.helm.traced import GAP, TemplateText, Text
from archlint.importers.reading.files import ParsedFile
from archlint.importers.reading.yaml_tree import read_yaml
from archlint.importers.selection.given_values import is_secret_or_release
from archlint.knowledge.words import word_set
from archlint.production.parts import (
    UNKNOWN,
    UNKNOWN_TEXT,
    Composed,
    Fields,
    Items,
    Part,
    SourceError,
    Span,
    pointed_at,
)

_SEPARATOR = re.compile(r"---(?<![^\n]---)")
"""Matches `---` at the start of a line. A pattern that begins with its text is found many times as fast."""
_ALONE = re.compile(rf"( *)(?:{UNKNOWN_TEXT})+\s*")
_STRAY = re.compile(rf"^{UNKNOWN_TEXT}(?=apiVersion:|kind:|---|#)|(?:(?<=^---)|(?<=[\"'\]}}])){UNKNOWN_TEXT}$")
_AFTER_KEY = re.compile(rf"^[ -]*\w[\w./-]*:(?={UNKNOWN_TEXT}$)")
_DEFINITION = re.compile(r"kind: (?<![^\n]kind: )CustomResourceDefinition$", re.MULTILINE)
"""Matches a CustomResourceDefinition. These are long, and say nothing about what runs."""
OLD_DEFINITION = "apiextensions.k8s.io/v1beta1"
"""The API version of a CustomResourceDefinition that no cluster accepts."""
_KEY_AT_MARGIN = re.compile(r"\n\w")
_ARGO = re.compile(r"kind: (?<![^\n]kind: )Application$", re.MULTILINE)
_VALUES_AS_TEXT = re.compile(r"(?<= )(values:) \|[-+]?(?=\n)")
_EMPTY_IN_IMAGE = re.compile(r"^(?=:|$)|(?<=[:@])$")
"""Matches a path or a tag that no file gives, because the pipeline sets it."""
_Path = tuple[str | int, ...]


class Output:
    """The parsed output of a template. `fallback` is the origin of lines that have no other. Raises LimitError.

    A field that a missing value leaves empty is null if the template `has_all_values`, and otherwise unknown.
    """

    def __init__(self, text: str, fallback: Part, budget: Budget, *, has_all_values: bool = False) -> None:
        self.fault = ""
        """Why a document was left out as no YAML."""
        self.has_unknown_document = False
        self.has_definition = False
        """Whether a CustomResourceDefinition was left out."""
        self._lines = text.split("\n")
        budget.spend(len(self._lines))
        self._budget = budget
        self._has_all_values = has_all_values
        self._holes = self._take_out_holes() if UNKNOWN_TEXT in text else {}
        self._text = "\n".join(self._lines)
        self._line_starts = [0, *accumulate(len(line) + 1 for line in self._lines)]
        self._templates_by_line: dict[int, Part] = {}
        self._values_by_line: dict[int, list[Text]] = {}
        self._collections_by_line: dict[int, Part] = {}
        self._lines_with_missing_value: set[int] = set()
        self._record_line_origins(text)
        # A line without a template origin inherits that of the line above. Index 0 holds the fallback.
        self._places = list(
            accumulate(map(self._templates_by_line.get, range(len(self._lines))), _latest, initial=fallback)
        )
        self._document_start = 0
        self.documents = list(self._documents())

    def _take_out_holes(self) -> dict[int, int]:
        """Blank the lines that are wholly unknown, and return the indentation of each by its line number.

        Such a line, a hole, may hold any number of keys or items.
        """
        holes = {}
        for number, line in enumerate(self._lines):
            if UNKNOWN_TEXT not in line:
                continue
            if unknown_line := _ALONE.fullmatch(line):
                holes[number] = len(unknown_line[1])
                self._lines[number] = ""
            else:
                # Keep the line valid YAML: drop stray markers, and put a space between a key and its marker.
                self._lines[number] = _AFTER_KEY.sub(r"\g<0> ", _STRAY.sub("", line))
        return holes

    def _record_line_origins(self, text: str) -> None:
        """Record for each output line the template line that printed it, and the values that it shows."""
        waiting = [(text, 0)]
        while waiting:
            piece, line = waiting.pop()
            if isinstance(piece, TemplateText):
                self._budget.spend(len(piece.lines))
                for offset, place in piece.lines:
                    self._templates_by_line.setdefault(line + offset, place)
            elif piece is GAP:
                self._lines_with_missing_value.add(line)
            elif isinstance(piece, Text) and piece.pieces:
                # A concatenated text: visit each of its pieces, with the output line on which it starts.
                self._budget.spend(len(piece.pieces) + len(piece) // 256)
                line -= piece.skipped
                if piece.place is not None and isinstance(piece.place.value, dict | list) and not piece.skipped:
                    self._collections_by_line[line] = piece.place
                start_lines = accumulate((child.count("\n") for child in piece.pieces), initial=line)
                waiting += reversed(list(zip(piece.pieces, start_lines, strict=False)))
            elif isinstance(piece, Text) and piece.place is not None:
                # A single value. Its final line break doesn't start another line.
                for offset in range(piece.count("\n", 0, -1) + 1):
                    self._values_by_line.setdefault(line + offset, []).append(piece)

    def _documents(self) -> Iterator[Part]:
        """Yield the documents of the output with their origins, except current CustomResourceDefinitions."""
        starts = [0, *(separator.start() for separator in _SEPARATOR.finditer(self._text))]
        unknown_lines = sorted(self._holes)
        # Each document is parsed alone, so that a broken one does not cost the others.
        for start, end in zip(starts, [*starts[1:], len(self._text)], strict=True):
            self._document_start = start
            is_crd = _DEFINITION.search(self._text, start, end)
            if is_crd and self._text.find(OLD_DEFINITION, start, end) < 0 and _scans(self._text[start:end]):
                self.has_definition = True
                continue
            try:
                documents = _parse_document(self._text[start:end])
            except (SourceError, UnicodeError) as error:
                self.fault = self.fault or str(error)
                continue
            first_line = self._line(0)
            last_line = self._line(end - start)
            own_unknown_lines = unknown_lines[
                bisect_left(unknown_lines, first_line) : bisect_right(unknown_lines, last_line)
            ]
            self.has_unknown_document |= bool(own_unknown_lines) and not documents
            for document in documents:
                for line in own_unknown_lines:
                    self._mark_hole(document.value, line, self._holes[line])
                key = document.origin
                value_origin = document.value_origin
                yield self._with_origins(
                    document.value, (), (key.start, key.end), (value_origin.start, value_origin.end)
                )

    def _line(self, position: int) -> int:
        """Return the output line of a position in the current document."""
        return bisect_right(self._line_starts, self._document_start + position) - 1

    def _column(self, position: int) -> int:
        """Return the column of a position in the current document."""
        return self._document_start + position - self._line_starts[self._line(position)]

    def _is_block_list(self, fields: Fields, key: str) -> bool:
        """Return whether a key's value is a list in block style, to which a later line can add items."""
        return isinstance(fields[key], Items) and not self._text.startswith(
            "[", self._document_start + fields.values_at[key][0]
        )

    def _mark_hole(self, value: object, line: int, indent: int) -> None:
        """Mark what a hole, which is a wholly unknown output line, may have added to a parsed value.

        Descend to the collection that the hole's indentation belongs to. There, an empty key becomes unknown, a list
        gets an unknown item, or a mapping becomes open.
        """
        if isinstance(value, Items):
            self._mark_hole_in_list(value, line, indent)
        elif isinstance(value, Fields):
            self._mark_hole_in_mapping(value, line, indent)

    def _mark_hole_in_list(self, items: Items, line: int, indent: int) -> None:
        """Add an unknown item for an unknown line, unless the line is indented as part of the mapping above it."""
        position = self._line_starts[line] - self._document_start
        self._budget.spend(len(items))
        earlier_indexes = [index for index, (start, _) in enumerate(items.values_at) if start < position]
        item_above = items[earlier_indexes[-1]] if earlier_indexes else None
        if isinstance(item_above, Fields):
            first_item_start, _ = items.values_at[0]
            if indent >= self._column(first_item_start):
                self._mark_hole_in_mapping(item_above, line, indent)
                return
        items.append(UNKNOWN)
        items.values_at.append((position, position))

    def _mark_hole_in_mapping(self, fields: Fields, line: int, indent: int) -> None:
        """Mark what an unknown line may add to a mapping: content for the key above it, further keys, or both."""
        position = self._line_starts[line] - self._document_start
        self._budget.spend(len(fields))
        key_above = next((key for key in reversed(fields) if fields.keys_at[key][0] < position), None)
        if key_above is None:
            fields.is_open = True
            return
        key_start, _ = fields.keys_at[key_above]
        key_column = self._column(key_start)
        # In YAML, a list's items may start in the same column as its key.
        if indent >= key_column and fields[key_above] is None:
            fields[key_above] = UNKNOWN
        elif indent > key_column or (indent == key_column and self._is_block_list(fields, key_above)):
            self._mark_hole(fields[key_above], line, indent)
        may_add_keys = indent <= key_column
        fields.is_open |= may_add_keys

    def _with_origins(self, value: object, path: _Path, key: Span, value_span: Span) -> Part:
        """Return a parsed value as a Part, in which everything points to its value file or template line."""
        name = path[-1] if path else 0
        key_line = self._line(key[0])
        if isinstance(value, Fields):
            fields = Fields()
            # An unknown key may be any key, so it is dropped and the mapping becomes open.
            fields.is_open = value.is_open or UNKNOWN_TEXT in value
            fields.repeated = value.repeated
            for field, child in value.items():
                if field != UNKNOWN_TEXT:
                    key_span = value.keys_at[field]
                    part = self._with_origins(child, (*path, field), key_span, value.values_at[field])
                    self._put(fields, field, part, key_span)
            value = fields
        elif isinstance(value, Items):
            items = Items()
            for index, (child, span) in enumerate(zip(value, value.values_at, strict=True)):
                items.add(self._with_origins(child, (*path, index), pointed_at(child, span), span))
            value = items
        else:
            if isinstance(value, str) and NIL in value:  # nobody deploys that, so the pipeline must set the value
                value = value.replace(NIL, UNKNOWN_TEXT)
            is_left_empty = value is None and key_line in self._lines_with_missing_value
            if value == UNKNOWN_TEXT or (is_left_empty and (not self._has_all_values or _is_left_to_pipeline(path))):
                value = UNKNOWN
            elif name == "image" and isinstance(value, str):
                # An empty path or tag, as in `app:`, is one that the pipeline sets.
                value = _EMPTY_IN_IMAGE.sub(UNKNOWN_TEXT, value)
            elif isinstance(value, str) and (" " in value or "://" in value):
                value = self._with_template(value, value_span)
            return self._origin_of_text(value_span, key_line).with_value(value)
        # A collection that was printed whole, as by `toYaml`, points to its values file.
        collection_origin = self._collections_by_line.get(self._line(value_span[0])) if isinstance(name, str) else None
        return (collection_origin or self._origin_of_text(key, key_line)).with_value(value)

    def _with_template(self, text: str, span: Span) -> str:
        """Return a text with its template line and values, unless one of these alone has all of it."""
        line = self._line(span[0])
        pieces = self._values_by_line.get(line, ())
        if not pieces or any(text.strip() in piece for piece in pieces):
            return text
        values = (piece.place.origin for piece in pieces if piece.place is not None and piece.strip() in text)
        return Composed(text, self._places[line + 1].origin.also_at(*values))

    def _put(self, fields: Fields, key: str, part: Part, span: Span) -> None:
        """Add a part to a mapping. If its key comes from a template and its value does not, record that line too."""
        fields.put(key, part)
        line = self._line(span[0])
        # Index 0 holds the fallback, so indexes are one above the line numbers.
        template = self._places[line + 1]
        if part.file is not template.file and self._origin_of_text(span, line) is template:
            fields.templates = fields.templates or {}
            fields.templates[key] = template.origin

    def _origin_of_text(self, span: Span, key_line: int) -> Part:
        """Return the origin of a span: the last value on its line that overlaps it, else the template line."""
        self._budget.spend(1)
        start, end = span
        for piece in reversed(self._values_by_line.get(self._line(start), ())):
            text = self._text[self._document_start + start : self._document_start + end]
            self._budget.spend(1 + (len(piece) + len(text)) // 1024)
            if text and piece.place is not None and (text in piece or piece.strip() in text):
                return piece.place
        # `_places` starts with the fallback, so its indexes are one above the line numbers.
        return self._places[key_line + 1]


def _is_left_to_pipeline(path: _Path) -> bool:
    """Return whether an empty field has no default to fall back on, so a pipeline probably sets it."""
    if not path or not isinstance(path[-1], str) or is_secret_or_release(path[-1]):
        return True
    is_free_text = not word_set("section of free text in an object").isdisjoint(path)
    return is_free_text or path[-1] in word_set("field of an object without a default")


def _parse_document(text: str) -> tuple[Part, ...]:
    """Return the YAML documents of one piece of output, with positions unchanged. Raises SourceError."""
    if text.startswith("---"):  # a separator for Helm, even where the next key is glued to it
        text = f"\n\n\n{text[3:]}"
    if _has_indented_start(text):  # Helm trims each document: `SplitManifests` in its package releaseutil
        text = text.lstrip().rjust(len(text), "\n")
    # The values that an Argo CD Application holds as text are read as a mapping, so that each keeps its origin.
    if _ARGO.search(text):
        # Replace the `|` of `values: |` with spaces.
        with_values_inline = _VALUES_AS_TEXT.sub(lambda match: match[1].ljust(len(match[0])), text)
        if with_values_inline != text:
            with suppress(SourceError, UnicodeError):
                return read_yaml(ParsedFile("", with_values_inline))
    return read_yaml(ParsedFile("", text))


def _scans(text: str) -> bool:
    """Return whether a document has valid syntax. libyaml tells that many times as fast as a tree is built."""
    try:
        parser = LOADER(text)
        if hasattr(parser, "raw_parse"):  # without libyaml, the check would take too long
            parser.raw_parse()
    except YAMLError, UnicodeError:
        return False
    return True


def _has_indented_start(text: str) -> bool:
    """Return whether the first line is indented and a later key is not. A wholly indented text does not count."""
    return text.lstrip("\r\n")[:1].isspace() and _KEY_AT_MARGIN.search(text) is not None


def _latest(previous: Part | None, place: Part | None) -> Part:
    """Return `place` if it is not None, else the previous origin."""
    latest = previous if place is None else place
    assert latest is not None
    return latest
