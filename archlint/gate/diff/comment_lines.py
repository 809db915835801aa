"""Finds the lines of a deployment file that can have an ignore comment above them."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.engine.findings.needed_ignores import WITHOUT_HASH_COMMENTS
from archlint.engine.live.ignore_comments import comments_in
from archlint.importers.reading.files import ParsedFile
lazy from archlint.gate.diff.lines import ChangedFile

_PROBE = "# archlint: ignore[CODE] reason"


def lines_that_take_comments(file: ChangedFile, candidates: Iterable[int]) -> set[int]:
    """Return the candidate lines, except those in a heredoc or a block of text, where a comment would be data."""
    if file.name.endswith(WITHOUT_HASH_COMMENTS):
        return set()
    numbers = sorted({number for number in candidates if number <= len(file.head)})
    lines = list(file.head)
    for number in reversed(numbers):
        text = lines[number - 1]
        lines.insert(number - 1, text.removesuffix(text.lstrip()) + _PROBE)
    commented = {comment.place.line for comment in comments_in(ParsedFile(file.name, "\n".join(lines)))}
    return {number for earlier_probes, number in enumerate(numbers) if number + earlier_probes in commented}
