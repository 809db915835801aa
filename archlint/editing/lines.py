"""Line ends and diffs of edited text. As in YAML, only LF, CRLF and CR end a line."""

from __future__ import annotations

from collections.abc import Iterator
from difflib import unified_diff

from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.spans import lines_with_ends, newline_of


def with_line_ends_of(old: str, new: str) -> str:
    """Return a regenerated text with the line ends of its old version, and a final newline only if that has one."""
    if not old:
        return new
    newline = newline_of(old)
    old_lines = {line.rstrip("\r\n"): line for line in lines_with_ends(old) if line.endswith(("\r", "\n"))}
    contents = (line.rstrip("\r\n") for line in lines_with_ends(new))
    text = "".join(old_lines.get(content, content + newline) for content in contents)
    return text if old.endswith(("\r", "\n")) else text.rstrip("\r\n")


def difference(name: str, old: str, new: str) -> str:
    """Return the unified diff between two texts of a file, with credentials hidden; empty if they are equal."""
    return "".join(map(without_credentials, diff_lines(name, old, new)))


def diff_lines(name: str, old: str, new: str) -> Iterator[str]:
    """Yield the lines of the unified diff, each ending in LF. Credentials are not hidden."""
    for line in unified_diff(lines_with_ends(old), lines_with_ends(new), name, name):
        if line.endswith("\n"):
            yield line
        elif line.endswith("\r"):
            yield f"{line}\n"
        else:
            yield f"{line}\n\\ No newline at end of file\n"
