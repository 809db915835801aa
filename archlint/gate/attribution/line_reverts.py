"""Takes apart a line with several edits, such as a flow mapping or a command line, and reverts some of them."""

from __future__ import annotations

import json
import re
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from archlint.gate.diff.changed_values import ChangedValue
from archlint.gate.diff.flags import FlagEdit, flag_edits
from archlint.gate.diff.key_edits import HCL_FILES
from archlint.gate.diff.line_values import HEADING
lazy from archlint.gate.diff.lines import ChangedFile
lazy from archlint.production.parts import Part
lazy from archlint.production.value_edits import ValueEdit

_QUOTED = r""""(?:[^"\\\n]|\\.){0,4000}"|'[^'\n]{0,4000}'"""
_TOKEN = re.compile(rf"{_QUOTED}|[\[\]{{}}(),\n]| #")
_ITEM = re.compile(rf"{_QUOTED}|[^\s,\[\]][^,\]]{{0,4000}}")
_WORD = re.compile(r"""[^\s&?;"'\\]{1,4000}""")
_AFTER_KEY = r"""["']?\s{0,80}[:=]\s{0,80}"""
_ANY_KEY = re.compile(rf"[^:=\n]{{0,200}}?{_AFTER_KEY}")
_SPARE_COMMA = re.compile(r"(?<=[\[{,]) {0,80},|,(?= {0,80}[\]}])")


class Revert(NamedTuple):
    """One edit on a line. Putting `text` in place of the head's characters from `start` to `end` reverts it."""

    value: ChangedValue
    start: int
    end: int
    text: str
    flag: FlagEdit | None = None


class _EntryOffsets(NamedTuple):
    """The offsets of a key with its value. A list's item has no key."""

    start: int
    value_start: int
    end: int


def reverts_on_line(values: Iterable[ChangedValue]) -> list[Revert]:
    """Return a revert for each of a line's edits that can be reverted inside that line."""
    reverts: dict[tuple[int, int, str], Revert] = {}
    scalars = [value for value in values if value.key != HEADING and value.source is not None]
    for value in scalars:
        for revert in _reverts_of(value, scalars):
            reverts.setdefault((revert.start, revert.end, revert.text), revert)
    return list(reverts.values())


def reverted_text(file: ChangedFile, reverts: Sequence[Revert]) -> str:
    """Return the head's text with these edits of one line reverted."""
    text = "\n".join(file.head)
    for revert in sorted(reverts, key=lambda revert: (revert.start, revert.end, revert.text), reverse=True):
        text = text[: revert.start] + revert.text + text[revert.end :]
    first = min(revert.start for revert in reverts)
    start = text.rfind("\n", 0, first) + 1
    line, _, rest = text[start:].partition("\n")
    if any(not revert.text or revert.start == revert.end for revert in reverts):
        line = _SPARE_COMMA.sub("", _SPARE_COMMA.sub("", line))
    return f"{text[:start]}{line}\n{rest}\n"


def _reverts_of(value: ChangedValue, on_line: Sequence[ChangedValue]) -> Iterator[Revert]:
    edit = value.source
    assert edit is not None
    if value.head is None:
        edit = next(reversed([outer for outer in edit.ancestors() if outer.is_deleted]), edit)
    parent = edit.parent
    if parent is not None and edit.is_item and not _is_one_text(value) and _is_list_of_words(parent, value.line):
        items = [other for other in on_line if other.source and other.source.parent is parent]
        yield from _reverts_in_list(parent, items or [value])
    elif edit.is_deleted:
        yield from _insertion(value, edit)
    elif edit.is_added:
        entry = _entry_of(edit, edit.after)
        yield Revert(value, entry.start, entry.end, "")
    else:
        yield from _reverts_in_text(value, edit)


def _is_one_text(value: ChangedValue) -> bool:
    """Return whether an item is itself a command line, as the last of `[sh, -c, "..."]` is."""
    return " " in (value.base or "") and " " in (value.head or "") and not _is_in_hcl(value.source)


def _is_in_hcl(edit: ValueEdit | None) -> bool:
    return edit is not None and edit.sides[0].file.name.endswith(HCL_FILES)


def _is_list_of_words(items: ValueEdit, line: int) -> bool:
    is_flat = all(item.text() for side in items.sides for item in side.each())
    return is_flat and items.after.is_list and _opening(items, line) is not None


def _opening(section: ValueEdit, line: int) -> int | None:
    """Return the offset of the bracket that opens a mapping or list in the head, or None if it isn't on this line."""
    if section.is_deleted:
        return None
    file = section.after.file
    start = _entry_of(section, section.after).value_start
    return start if file.text.startswith(("{", "["), start) and file.lines.position(start)[0] == line else None


def _insertion(value: ChangedValue, removed: ValueEdit) -> Iterator[Revert]:
    """Yield the revert of a key's removal from a mapping on this line."""
    opening = _opening(removed.parent, value.line) if removed.parent else None
    entry = _entry_of(removed, removed.before)
    text = removed.before.file.text[entry.start : entry.end]
    if opening is not None and "\n" not in text:
        yield Revert(value, opening + 1, opening + 1, f"{text},")


def _reverts_in_text(value: ChangedValue, edit: ValueEdit) -> Iterator[Revert]:
    """Yield a revert for each edited flag of a text, or else one for the whole value."""
    old = _entry_of(edit, edit.before)
    new = _entry_of(edit, edit.after)
    old_text = edit.before.file.text
    base = list(_WORD.finditer(old_text, old.value_start, old.end))
    head = list(_WORD.finditer(edit.after.file.text, new.value_start, new.end))
    edits = flag_edits([word[0] for word in base], [word[0] for word in head])
    if not head or len(edits) < 2 or not any(flag.name for flag in edits):
        yield Revert(value, new.value_start, new.end, old_text[old.value_start : old.end])
        return
    for flag in edits:
        start, end = _span_in(head, flag)
        text = ""
        if flag.base:
            words = flag.base.words
            text = old_text[base[words[0]].start() : base[words[-1]].end()]
            separator = old_text[base[words[0]].start() - 1]
            if flag.head is None:
                text = (separator if separator in "&?;" else " ") + text
        yield Revert(value, start, end, text, flag)


def _reverts_in_list(items: ValueEdit, values: Sequence[ChangedValue]) -> Iterator[Revert]:
    """Yield a revert for each edited flag in a list of words, or else one for the whole list."""
    entry = _entry_of(items, items.after)
    base = [item.text() or "" for item in items.before.each()]
    head = list(_ITEM.finditer(items.after.file.text, entry.value_start, entry.end))
    head_words = [word[0].strip(" \"'") for word in head]
    edits = flag_edits(base, head_words)
    is_secret = any(value.is_secret for value in values)
    whole_list = ChangedValue(values[0].line, str(items.after.name), "", "", is_secret, items)
    if not head or not any(flag.name for flag in edits):
        yield Revert(whole_list, entry.value_start, entry.end, json.dumps(base))
        return
    for flag in edits:
        start, end = _span_in(head, flag)
        text = ", ".join(json.dumps(base[index]) for index in flag.base.words) if flag.base else ""
        value = next((value for value in values if value.key == flag.name), whole_list)
        yield Revert(value, start, end, text if flag.head else f", {text}", flag)


def _span_in(words: Sequence[re.Match[str]], flag: FlagEdit) -> tuple[int, int]:
    """Return the offsets of a flag in the head, or twice the offset at which a removed one belongs."""
    if flag.head is None:
        return words[flag.after_word].end(), words[flag.after_word].end()
    return words[flag.head.words[0]].start(), words[flag.head.words[-1]].end()


def _entry_of(edit: ValueEdit, part: Part) -> _EntryOffsets:
    """Return where one side of an edit is written."""
    value = part.value_origin
    is_read_by_line = edit.parent is None
    if not is_read_by_line and not _is_in_hcl(edit):
        is_under_key = part.origin.start < value.start
        return _EntryOffsets(part.origin.start if is_under_key else value.start, value.start, value.end)
    # These parts only know where their key or their line starts.
    text = part.file.text
    start = part.origin.start
    if is_read_by_line and not edit.path:
        return _EntryOffsets(start, start, value.end)
    own_key = re.compile(rf"""["']?\b{re.escape(edit.names[-1])}{_AFTER_KEY}""") if is_read_by_line else None
    key = (own_key and own_key.search(text, start, value.end)) or _ANY_KEY.match(text, start)
    if key is None:
        return _EntryOffsets(start, start, value.end)
    is_in_brackets = any(bracket in text[text.rfind("\n", 0, key.start()) + 1 : key.start()] for bracket in "{[(")
    return _EntryOffsets(key.start(), key.end(), _end_of_value(text, key.end(), ends_at_comma=is_in_brackets))


def _end_of_value(text: str, start: int, *, ends_at_comma: bool) -> int:
    depth = 0
    for token in _TOKEN.finditer(text, start):
        depth += (token[0] in "[{(") - (token[0] in "]})")
        is_end = token[0] in ("\n", " #") or (ends_at_comma and token[0] == ",")
        if depth < 0 or (depth == 0 and is_end):
            return start + len(text[start : token.start()].rstrip())
    return len(text)
