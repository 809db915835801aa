"""Tells from text alone whether a change may add a retried write. For most changes, it reads only a few files."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from itertools import islice

from archlint.citations.snapshots import Snapshot
from archlint.citations.source_files import CodeFile
from archlint.citations.spans import definition_around
from archlint.source_code.retries.neighbours import FileNeighbours
from archlint.source_code.retries.signs import has_retry_loop, has_sign
from archlint.source_code.vocabulary import has_word

_MAX_LINES = 50
"""Finding the function around a line takes a search, and a helper's file has few such lines."""

Edit = tuple[CodeFile, CodeFile]


def retry_focus(edits: Sequence[Edit], paths: Sequence[str], after: Snapshot) -> set[str] | None:
    """Return the files of which a new retried write must pass through one, or None if it may be anywhere.

    `paths` are the application's files, and `edits` are those of them that change.
    """
    if any(_acts_from_afar(old, new) or _acts_from_afar(new, old) for old, new in edits):
        return None
    neighbours = FileNeighbours(paths, lambda path: after(path).text)
    focus: set[str] = set()
    for old, new in edits:
        files = _files_on_routes(old, new, neighbours) if new.language.is_source else set()
        if files and _code_of(old) != _code_of(new):
            focus |= files
    return focus


def _files_on_routes(old: CodeFile, new: CodeFile, neighbours: FileNeighbours) -> set[str]:
    """Return the files of which a retried write passes through one, if an edit of this file adds it."""
    files = {new.path} if neighbours.writes_near(new.path) else set()
    # No route passes through an interface, or a file that only creates the provider's client. But it may need them.
    files |= neighbours.writes_behind(new.path)
    if not files and has_sign("payment provider", _text_of(new, _lines_only_in(new, old))):
        return neighbours.writes_using(new.path)
    return files


def _code_of(file: CodeFile) -> list[tuple[int, str]]:
    """Return each line of code with its indentation, which may put it into a retry."""
    return [(file.indent(line), signature) for line, signature in enumerate(file.signatures) if signature]


def _lines_only_in(file: CodeFile, other: CodeFile) -> list[int]:
    """Return the lines of `file` whose code `other` doesn't have."""
    kept = {"", *other.signatures}
    return [line for line, signature in enumerate(file.signatures) if signature not in kept]


def _text_of(file: CodeFile, lines: Iterable[int]) -> str:
    return "\n".join(file.lines[line] for line in lines)


def _acts_from_afar(file: CodeFile, other: CodeFile) -> bool:
    """Return whether the lines that only `file` has may set the retries or the key of code that it doesn't call."""
    edited = _lines_only_in(file, other)
    code = _text_of(file, edited)
    if has_sign("retry setting", code) or has_word("retry setting", code) or has_sign("certain key", code):
        return True
    return file.language.is_source and (_edits_wrapper(file, edited) or _edits_key_helper(file, edited))


def _edits_wrapper(file: CodeFile, edited: Sequence[int]) -> bool:
    if not edited or not has_retry_loop(file.text):
        return False
    heads = {_head_of(file, line) for line in _lines_with("wrapper", file, range(len(file.lines)))}
    blocks = (block for block in map(file.block, heads) if any(line in block for line in edited))
    return any(has_retry_loop("\n".join(file.lines[block.start : block.stop])) for block in blocks)


def _edits_key_helper(file: CodeFile, edited: Sequence[int]) -> bool:
    heads = (file.lines[_head_of(file, line)] for line in _lines_with("generated", file, edited))
    return any(has_sign("key helper", f"{file.path} {head}") for head in heads)


def _lines_with(sign: str, file: CodeFile, lines: Iterable[int]) -> Iterator[int]:
    return islice((line for line in lines if has_sign(sign, file.lines[line])), _MAX_LINES)


def _head_of(file: CodeFile, line: int) -> int:
    """Return the first line of the function around a line, or else of its top-level statement."""
    head = definition_around(file, line)
    return min([line, *file.parents(line)]) if head is None else head
