"""Applies the ignores on the own line to which a finding in another system has moved."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence

from archlint.engine.findings.results import ReportedFinding, Suppressed
from archlint.manifest.text.credentials import without_credentials

_IGNORE = re.compile(r"(?:^|\s)(?:#|//)\s*archlint: ignore\[([^\[\]]*)\][\s:;,-]*(.*)")


def ignores_at(finding: ReportedFinding, lines: Sequence[str], line: int) -> Iterator[tuple[str, Suppressed]]:
    """Yield the text and the suppression of each ignore of the finding's check that acts on a line, counted from 1."""
    for text in _lines_with_comments_on(lines, line):
        match = _IGNORE.search(text)
        names = {name.strip() for name in match[1].split(",")} if match else set()
        if match and not names.isdisjoint((finding.code, finding.name, finding.selector)):
            yield match[0].strip(), Suppressed("inline", without_credentials(match[2].rstrip()) or None)


def _lines_with_comments_on(lines: Sequence[str], line: int) -> Iterator[str]:
    """Yield the line, and the comments and blank lines right above it."""
    yield from lines[line - 1 : line]
    for text in reversed(lines[: line - 1]):
        if text.strip() and not text.lstrip().startswith(("#", "//")):
            return
        yield text
