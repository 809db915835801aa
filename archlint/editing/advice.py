"""Writes the values of a Fix into the text of a manifest, for an editor or a code host to offer.

`--fix` never applies them: to write `replicas: 2` starts no second replica.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence
from itertools import pairwise

from msgspec import Struct

from archlint.editing.edits import Edit
from archlint.editing.insertion import Insertions
from archlint.editing.removal import removals
from archlint.engine.findings.results import ReportedAlternative, ReportedFinding
from archlint.engine.running.advised_values import UnfitValueError, fields_of, with_fields
from archlint.importers.drafting.data import FinishedDraft
from archlint.manifest.overrides import REMOVE
from archlint.manifest.text.literals import as_typed
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import Document
from archlint.manifest.text.short_forms import long_form_at
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.manifest.text.writing import as_json, flow

_NOT_IN_THE_TREE = re.compile(r"#|\bx-")
"""Matches the start of a comment or an `x-` block, which rewriting a value would lose."""


class QuickFix(Struct, frozen=True):
    """One alternative of a Fix, as changes to the text of a manifest."""

    title: str
    edits: tuple[Edit, ...]


def quick_fixes(finding: ReportedFinding, manifest: Document) -> Iterator[QuickFix]:
    """Yield each alternative of a finding in this manifest whose values can all be written there."""
    for alternative in finding.alternatives:
        if manifest.data is None or not _belongs_in(alternative, manifest.name):
            continue
        try:
            edits = _QuickFixWriter(manifest).edits(fields_of(alternative.edits, manifest.data))
        except UnfitValueError:
            continue
        if edits:
            yield QuickFix(alternative.sentence, edits)


def _belongs_in(alternative: ReportedAlternative, file: str) -> bool:
    """Return whether all values are fields of this manifest, and no deployment file sets one of them."""
    for value in alternative.edits:
        current_file, _, _line = value.place.rpartition(":")  # where it is set today, if that is known
        if value.file != file or current_file not in ("", file):
            return False
    return True


class _QuickFixWriter:
    """Makes the changes to a text for one set of fields. It keeps all comments and all other values."""

    def __init__(self, document: Document) -> None:
        self._document = document
        self._insertions = Insertions(document, FinishedDraft({}))

    def edits(self, fields: Mapping[Path, object]) -> tuple[Edit, ...]:
        """Return the changes in the order of the text. Raises UnfitValueError if one of them is not safe."""
        document = self._document
        changed = with_fields(document.data or {}, fields)
        paths = [path for path in fields if value_at(changed, path) != value_at(document.data, path)]
        added, removed, edits = [], [], []
        for path in dict.fromkeys(map(self._first_change, paths)):
            if value_at(document.data, path) is ABSENT:
                added.append(path)
            elif not self._insertions.owns(path):
                raise UnfitValueError("an alias shares the value")
            elif fields.get(path) is REMOVE and value_at(changed, path[:-1]):  # its mapping keeps other fields
                removed.append(path)
            else:
                edits.append(self._replacement(path, value_at(changed, path)))
        edits += self._additions_and_removals(added, removed, changed)
        return self._checked(sorted(edits))

    def _additions_and_removals(self, added: list[Path], removed: list[Path], changed: object) -> list[Edit]:
        """Return the edits that add and remove these fields. `changed` is the tree with the new values."""
        document = self._document
        removed = list(removed)
        edits: list[Edit] = []
        for path in added:
            # A new field replaces a removed sibling in place, as when `any_of` replaces `to`.
            if old := next((other for other in removed if other[:-1] == path[:-1]), None):
                removed.remove(old)
                edits.append(self._exchange(old, {path[-1]: value_at(changed, path)}))
            elif not self._insertions.field(path[:-1], str(path[-1]), value_at(changed, path), path[:-1]):
                raise UnfitValueError("an alias shares the mapping")
        edits += removals(document, removed)
        edits += (Edit(document.name, index, index, text) for index, text in self._insertions.by_index().items())
        return edits

    def _first_change(self, path: Path) -> Path:
        """Return the shortest prefix of `path` whose value is new, or has to be rewritten as a whole."""
        for length in range(1, len(path)):
            start = path[:length]
            if not isinstance(value_at(self._document.data, start), dict | list):
                return start
            if self._insertions.is_short_form(start):
                return start
        return path

    def _exchange(self, old: Path, field: Mapping[str | int, object]) -> Edit:
        """Return the edit that replaces the entry at `old`, both key and value, with `field`."""
        spans = self._document.spans
        node = spans.node(old)
        assert node is not None
        text = self._one_line(as_typed(field, self._document, [old]))[1:-1]  # without the braces
        key_node = node - 1
        key_start = spans.nodes.starts[key_node]
        _, value_end = spans.extent(node)
        return Edit(self._document.name, key_start, value_end, text)

    def _replacement(self, path: Path, value: object) -> Edit:
        """Return the change that replaces the existing value at a path."""
        document = self._document
        node = document.spans.node(path)
        if node is None or value is ABSENT:
            raise UnfitValueError("nothing would be left of the mapping")
        start, end = document.spans.extent(node)
        text = self._text_of(path, value)
        is_collection = node in document.spans.nodes.extents
        is_block = is_collection and document.text[start] not in "[{"
        if is_block and isinstance(path[-1], str):
            # A block list may be unindented, but a bracketed value can't be, so move it up to the key's line.
            key_node = node - 1
            start = document.spans.nodes.ends[key_node]
            text = f": {text}"
        return Edit(document.name, start, end, text)

    def _text_of(self, path: Path, value: object) -> str:
        """Return a value on one line, in its short form if the manifest has one there."""
        if self._insertions.is_short_form(path) and isinstance(value, dict):
            short_forms = (part for part in value.values() if long_form_at(path, part) == value)
            value = next(short_forms, value)
        return self._one_line(as_typed(value, self._document, [path]))

    def _one_line(self, value: object) -> str:
        return as_json(value) if self._insertions.is_json else flow(value)

    def _checked(self, edits: Sequence[Edit]) -> tuple[Edit, ...]:
        """Return the sorted changes. Raises UnfitValueError if they overlap, or may delete more than values."""
        if any(first.end > second.start for first, second in pairwise(edits)):
            raise UnfitValueError("two changes overlap")
        if any(_NOT_IN_THE_TREE.search(self._document.text, edit.start, edit.end) for edit in edits):
            raise UnfitValueError("a comment would be lost")
        return tuple(edits)
