"""Removes spent ignores. One for a check of changes, or for `this edit:`, is spent once the default branch has it."""

from __future__ import annotations

import os
from collections.abc import Container
from pathlib import Path

from archlint.engine.live.ignore_comments import comments_in
from archlint.engine.suppression.ignore_syntax import WrittenIgnore, written_ignores
from archlint.files.discovery import Source
from archlint.files.errors import UsageError
from archlint.files.git import repository_around
from archlint.importers.reading.files import ParsedFile
from archlint.manifest.text.decoding import decode_text, encoded_like
from archlint.manifest.text.spans import lines_with_ends


def without_spent_ignores(source: Source, names: Container[str]) -> Source:
    """Return the file without the one-off ignore comments that the default branch already has.

    `names` are the codes and slugs of the checks of changes.
    """
    text, problem = decode_text(source.content)
    lines = [] if problem else lines_with_ends(text)  # bytes that are no text would be lost
    ignores = [ignore for ignore in written_ignores(lines) if _is_one_off(ignore, names)]
    comments = comments_in(ParsedFile(source.name, text)) if ignores else []
    commented = {comment.place.line for comment in comments}  # in a heredoc or a block of text, it is data
    merged_text = _text_in_default_branch(source.name) if ignores else ""
    # With more copies than the default branch, one of them still accepts an edit.
    merged = [ignore for ignore in ignores if merged_text.count(ignore.text) >= text.count(ignore.text)]
    spent = [ignore for ignore in merged if ignore.line in commented]
    for ignore in spent:
        line = lines[ignore.line - 1]
        code = line.partition(ignore.text)[0].rstrip()
        line_ending = line[len(line.rstrip("\r\n")) :]
        lines[ignore.line - 1] = code + line_ending if code else ""
    return Source(source.name, encoded_like(source.content, "".join(lines))) if spent else source


def _is_one_off(ignore: WrittenIgnore, change_checks: Container[str]) -> bool:
    return ignore.is_for_edit or all(name in change_checks for name in ignore.names)


def _text_in_default_branch(name: str) -> str:
    """Return the text of the file in the default branch, or "" if it cannot be read there."""
    path = Path(os.path.realpath(name))
    try:
        repository = repository_around(path.parent)
        return decode_text(repository.content_in_default_branch(path.relative_to(repository.root).as_posix()))[0]
    except UsageError:
        return ""
