"""Makes a base manifest with errors comparable: it gets only those edits of the change that correct its errors.

A change that only fixes the errors therefore passes, and any other edit is checked as usual.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence, Set
from datetime import date
from difflib import SequenceMatcher
from itertools import zip_longest
from typing import NamedTuple

from archlint.engine.trials import link_alone
from archlint.files.live_manifests import is_live
from archlint.manifest.loading import load
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.reader import read
lazy from archlint.files.discovery import Source
lazy from archlint.knowledge.catalogue import Catalogue

_WORD = re.compile(r"[\w.-]+|[ \t]+|.", re.DOTALL)
_MAX_WORDS = 2_000
"""A longer hunk is compared line by line."""


class _DiffPiece(NamedTuple):
    """A part of the text in both revisions."""

    base: str
    head: str


def is_valid_alone(head: Source, catalogue: Catalogue, today: date, text: str) -> bool:
    """Return whether a version of the manifest `head` has no errors, without reading other files."""
    if is_live(head):  # it may refer to what only its deployment files have
        return load(text.encode(), head.name).manifest is not None
    linked = link_alone(read(text.encode(), head.name), catalogue, today)
    return bool(linked.workspace.systems) and not linked.workspace.problems[head.name]


def corrected(base: Source, head: Source, error_lines: Set[int], is_valid: Callable[[str], bool]) -> bytes | None:
    """Return the base manifest with the fewest edits that make it valid, or None if the head's is invalid too."""
    base_lines = decode(base.content)[0].replace("\r\n", "\n").splitlines(True)
    head_lines = decode(head.content)[0].replace("\r\n", "\n").splitlines(True)
    if not is_valid("".join(head_lines)):
        return None
    # Find the fewest hunks of the diff that repair the text, starting from those on the lines with errors.
    hunks = _diff(base_lines, head_lines)
    at_errors = set(_at_lines(hunks, error_lines))
    sufficient = at_errors if is_valid(_patched_text(hunks, at_errors)) else _edited_indexes(hunks)
    needed = _minimal_edits(hunks, sufficient, is_valid)
    # Repeat that word by word, because a hunk may hold both a repair and an unrelated edit.
    words: list[_DiffPiece] = []
    for index, hunk in enumerate(hunks):
        if index in needed:
            words += _split_into_words(hunk)
        else:
            words.append(_DiffPiece(hunk.base, hunk.base))
    return _patched_text(words, _minimal_edits(words, _edited_indexes(words), is_valid)).encode()


def _diff(base: Sequence[str], head: Sequence[str]) -> list[_DiffPiece]:
    opcodes = SequenceMatcher(None, base, head, autojunk=False).get_opcodes()
    return [
        _DiffPiece("".join(base[base_start:base_end]), "".join(head[head_start:head_end]))
        for _, base_start, base_end, head_start, head_end in opcodes
    ]


def _split_into_words(hunk: _DiffPiece) -> Iterator[_DiffPiece]:
    """Split a hunk into word-level pieces, none of which spans more than one line."""
    base = _WORD.findall(hunk.base)
    head = _WORD.findall(hunk.head)
    pieces = _diff(base, head) if len(base) + len(head) <= _MAX_WORDS else [hunk]
    for piece in pieces:
        lines = zip_longest(piece.base.splitlines(True), piece.head.splitlines(True), fillvalue="")
        yield from (_DiffPiece(base_line, head_line) for base_line, head_line in lines)


def _edited_indexes(pieces: Sequence[_DiffPiece]) -> set[int]:
    return {index for index, piece in enumerate(pieces) if piece.base != piece.head}


def _at_lines(hunks: Sequence[_DiffPiece], lines: Set[int]) -> Iterator[int]:
    """Yield the index of each edited hunk that has one of these lines of the base text."""
    first = 1
    for index, hunk in enumerate(hunks):
        end = first + hunk.base.count("\n")
        if hunk.base != hunk.head and not lines.isdisjoint(range(first, end + 1)):
            yield index
        first = end


def _patched_text(pieces: Sequence[_DiffPiece], applied: Set[int]) -> str:
    """Join the pieces, taking the head's text for the indexes in `applied` and the base's for the rest."""
    return "".join(piece.head if index in applied else piece.base for index, piece in enumerate(pieces))


def _minimal_edits(pieces: Sequence[_DiffPiece], applied: Set[int], is_valid: Callable[[str], bool]) -> set[int]:
    """Return the indexes of the applied pieces that the text needs to be valid, found by bisection."""
    needed = set(applied)
    groups = [sorted(needed)]
    while groups:
        group = groups.pop()
        if is_valid(_patched_text(pieces, needed.difference(group))):
            needed.difference_update(group)
        elif middle := len(group) // 2:
            groups += [group[:middle], group[middle:]]
    # Dropping one piece can make another unnecessary, such as a new service once the call to it is reverted.
    return needed if needed == applied else _minimal_edits(pieces, needed, is_valid)
