"""Shows the lines that a command changed in a file."""

from __future__ import annotations

from collections.abc import Iterator
from difflib import SequenceMatcher

from archlint.files.discovery import Source
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.decoding import decode_text
from archlint.manifest.text.problems import Path
from archlint.manifest.text.reader import read
from archlint.manifest.text.short_forms import COMPONENTS
from archlint.manifest.text.spans import lines_with_ends


def changed_lines(before: Source, after: Source) -> Iterator[str]:
    """Yield each removed and each added line, below the first line of the component that it is in."""
    lines = {"-": _lines_of(before), "+": _lines_of(after)}
    documents = {"-": read(before.content, before.name), "+": read(after.content, after.name)}
    shown: set[Path] = set()
    for mark, number in _changes(lines["-"], lines["+"]):
        spans = documents[mark].spans
        component = (spans.path_on(number) or ())[:2] if documents[mark].data else ()
        place = spans.key_place(component) if len(component) == 2 and component[0] in COMPONENTS else None
        if place and place.line != number and component not in shown:
            yield without_credentials(f"    {lines[mark][place.line - 1].rstrip()}")
        shown.add(component)
        if line := lines[mark][number - 1].rstrip():
            yield f"  {mark} {without_credentials(line)}"


def _lines_of(source: Source) -> list[str]:
    return list(lines_with_ends(decode_text(source.content)[0]))


def _changes(old: list[str], new: list[str]) -> Iterator[tuple[str, int]]:
    """Yield `-` with the number of each removed line, and `+` with that of each added one."""
    for tag, old_start, old_end, new_start, new_end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        if tag != "equal":
            yield from (("-", index + 1) for index in range(old_start, old_end))
            yield from (("+", index + 1) for index in range(new_start, new_end))
