"""Turns the correction of an error into an edit of the manifest's text."""

from __future__ import annotations

from typing import Any

from archlint.common.phrases import common_prefix_length
from archlint.common.yaml_scalars import resolve
from archlint.editing.edits import Edit, edited, joined, span_of, span_of_word
from archlint.editing.insertion import Insertions
from archlint.editing.removal import removals
from archlint.importers.drafting.data import FinishedDraft
from archlint.manifest.text.literals import as_typed
from archlint.manifest.text.problems import Correction, On, Path
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import value_at
from archlint.manifest.text.writing import scalar


def edit_for(correction: Correction, document: Document) -> Edit | None:
    """Return one edit that makes the whole correction; None where an alias or an emptied mapping is in the way."""
    is_plain_replacement = not correction.removed and correction.replaces != "addition"
    if is_plain_replacement:
        return _replacement(correction, document)
    if not all(_can_remove(path, correction, document) for path in correction.removed):
        return None
    text = _text_before_removals(correction, document)
    if text is None:
        return None
    changed = read(text.encode(), document.name)
    # A replaced key may have hidden one that a `<<` brings in.
    if not all(_has_only_own_entries(path[:-1], changed) for path in correction.removed):
        return None
    return _edit_to(document, edited(text, removals(changed, correction.removed)))


def written_entry(correction: Correction) -> tuple[str, Any]:
    """Return the key and the value of a correction that writes an entry."""
    ((key, value),) = _parsed(f"{{{correction.text}}}").items()
    return key, value


def written_value(correction: Correction) -> Any:
    """Return the value that a correction writes, alone or in an entry."""
    return _parsed(correction.text) if correction.replaces == "value" else written_entry(correction)[1]


def _parsed(text: str) -> Any:
    return (read(f"value: {text}".encode(), "correction").data or {})["value"]


def _replacement(correction: Correction, document: Document) -> Edit | None:
    """Return the edit that replaces the correction's key, value or entry; None if it cannot be placed."""
    if correction.replaces == "key":
        return _key_edit(correction.path, correction.text, document)
    if correction.replaces == "value":
        return _value_edit(correction.path, correction.text, document)
    return _entry_edit(correction, document)


def _key_edit(path: Path, key: str, document: Document) -> Edit | None:
    """Return the edit that replaces a key. Its quotes stay."""
    span = span_of_word(str(path[-1]), document, path, "key")
    return None if span is None else Edit(document.name, *span, key)


def _value_edit(path: Path, text: str, document: Document) -> Edit | None:
    """Return the edit that replaces a value. The quotes around a text stay."""
    word = value_at(document.data, path)
    replaces_text_with_plain_text = isinstance(word, str) and scalar(resolve(text)) == resolve(text)
    inside_quotes = span_of_word(word, document, path) if replaces_text_with_plain_text else None
    span = inside_quotes or _span(document, path, "value")
    if span is None:
        return None
    key = _span(document, path, "key")
    start, end = span
    if key and not inside_quotes:
        _, key_end = key
        # Only a list may be unindented on the next line, so move the new value up to its key.
        if "\n" in document.text[key_end:start]:
            return Edit(document.name, key_end, end, f": {text}")
    return Edit(document.name, start, end, text)


def _entry_edit(correction: Correction, document: Document) -> Edit | None:
    """Return the edit that replaces a key and its value; None if an alias or an anchor is involved.

    The spaces between them stay, and so does the spelling of a value that is right.
    """
    key = _span(document, correction.path, "key")
    value = _span(document, correction.path, "value")
    if key is None or value is None:
        return None
    _, key_end = key
    value_start, _ = value
    # An alias's value is written earlier than its key, and an anchor must be kept for its aliases.
    if value_start < key_end or "&" in document.text[key_end:value_start]:
        return None
    new_key, new_value = written_entry(correction)
    parts = [_key_edit(correction.path, new_key, document)]
    if repr(new_value) != repr(value_at(document.data, correction.path)):  # not `!=`: 1 equals true
        parts.append(_value_edit(correction.path, correction.text.partition(": ")[2], document))
    edits = [part for part in parts if part is not None]
    return joined(edits, document.text) if len(edits) == len(parts) else None


def _span(document: Document, path: Path, on: On) -> tuple[int, int] | None:
    """Return the start and end index of a path's key or value in the text, or None."""
    place = document.spans.written_place(path, on)
    return None if place is None else span_of(place, document.spans.lines)


def _can_remove(path: Path, correction: Correction, document: Document) -> bool:
    """Return whether an entry can be removed without emptying its mapping or touching an alias."""
    keeps_one = any((*path[:-1], key) not in correction.removed for key in value_at(document.data, path[:-1]))
    is_added_to = correction.replaces == "addition" and correction.path == path[:-1]
    return (keeps_one or is_added_to) and _has_only_own_entries(path[:-1], document)


def _has_only_own_entries(holder: Path, document: Document) -> bool:
    """Return whether `holder` is a mapping whose entries are all written in place, without aliases or `<<`."""
    mapping = value_at(document.data, holder)
    return isinstance(mapping, dict) and all(document.spans.node((*holder, key)) is not None for key in mapping)


def _text_before_removals(correction: Correction, document: Document) -> str | None:
    """Return the text with the correction's line written, before its removals; None if that is not possible."""
    if correction.replaces != "addition":
        edit = _replacement(correction, document)
        return None if edit is None else edited(document.text, [edit])
    # Parse the entry inside a dummy document, so that its value keeps its spelling.
    entry = read(f"value: {{{correction.text}}}".encode(), "correction")
    key, value = written_entry(correction)
    value = as_typed(value, entry, [("value", key)])
    insertions = Insertions(document, FinishedDraft({}))
    return insertions.text() if insertions.field(correction.path, key, value, ()) else None


def _edit_to(document: Document, text: str) -> Edit:
    """Return the one edit that turns the document's text into `text`."""
    old = document.text
    start = common_prefix_length(old, text)
    suffix_length = common_prefix_length(old[start:][::-1], text[start:][::-1])
    return Edit(document.name, start, len(old) - suffix_length, text[start : len(text) - suffix_length])
