"""The lines that a citation covers, and their fingerprint."""

from __future__ import annotations

import re
import zlib

from msgspec import Struct

from archlint.manifest.citations import CodeCitation
from archlint.source_code.citations.source_files import CodeFile, decorators_start

MAX_EXTENT = 15
"""Lines. Of a longer statement or block, only the start is covered."""
_DEFINITION = re.compile(
    r"\s*(?:\w+\s+){0,2}?(?:def|class|fu?n|func|function|public|private|protected)\s[^=(]*(?:\(|$)"
)
_FINGERPRINT_MASK = 0xFFFFFF
_MAX_COMPARED_RUNS = 1_000_000


class CodeSpan(Struct, frozen=True):
    """Code in these `lines` of a file. If a formatter has joined it with its neighbours, the lines have more."""

    file: CodeFile
    lines: range
    signature: str

    @property
    def fingerprint(self) -> str:
        """Return six hex digits that identify the code. Manifests store them, so they must never change."""
        return _fingerprint_of(self.signature)

    def has_fingerprint(self, fingerprint: str) -> bool:
        if not fingerprint or fingerprint == self.fingerprint:
            return bool(fingerprint)
        return fingerprint == _fingerprint_of("".join(self.file.lexed_signatures[self.lines.start : self.lines.stop]))

    @property
    def code_lines(self) -> list[int]:
        return self.file.code_lines(self.lines)

    @property
    def tokens(self) -> list[str]:
        """Return the tokens of its lines, with a line break after each line."""
        return [token for line in self.code_lines for token in (*self.file.tokens(line), "\n")]

    def overlaps(self, other: CodeSpan) -> bool:
        return self.file.path == other.file.path and overlap(self.lines, other.lines)


def _fingerprint_of(signature: str) -> str:
    return f"{zlib.crc32(signature.encode()) & _FINGERPRINT_MASK:06x}"


def overlap(lines: range, other: range) -> bool:
    return lines.start < other.stop and other.start < lines.stop


def span_of(file: CodeFile, lines: range) -> CodeSpan:
    """Return exactly these lines."""
    return CodeSpan(file, lines, "".join(file.signatures[lines.start : lines.stop]))


def extent_of(file: CodeFile, lines: range) -> CodeSpan | None:
    """Extend lines to the end of the brackets, call chain or block that they open. Return None without code.

    A definition covers its head and its decorators, and not its body.
    """
    code_lines = file.code_lines(lines)
    if not code_lines:
        return None
    start = code_lines[0]
    end = code_lines[-1] + 1
    has_head_only = is_definition(file, start)
    for line in file.code_lines(range(end, start + MAX_EXTENT)):
        is_inside = file.indent(line) > file.indent(start) or file.signatures[line][0] in "{."
        continues_block = is_inside and not has_head_only
        if not _has_unclosed_bracket(file, range(start, end)) and not continues_block:
            break
        end = line + 1
    return span_of(file, range(decorators_start(file, start) if has_head_only else start, end))


def is_definition(file: CodeFile, line: int) -> bool:
    return file.language.is_source and _DEFINITION.match(file.lines[line]) is not None


def definition_around(file: CodeFile, line: int) -> int | None:
    """Return the first line of the innermost function or class around a line, or None."""
    return next((parent for parent in file.parents(line) if is_definition(file, parent)), None)


def _has_unclosed_bracket(file: CodeFile, lines: range) -> bool:
    """Return whether the lines leave a parenthesis or square bracket unclosed."""
    code = "".join(file.signatures[lines.start : lines.stop])
    return code.count("(") + code.count("[") > code.count(")") + code.count("]")


def cited_span(file: CodeFile, citation: CodeCitation) -> CodeSpan | None:
    """Return the code at the cited lines. With a fingerprint, return the nearest code that has it."""
    if not citation.fingerprint:
        return extent_of(file, range(citation.first - 1, citation.last)) if citation.first else None
    lines = _fingerprinted_lines(file.signatures, citation) or _fingerprinted_lines(file.lexed_signatures, citation)
    return span_of(file, lines) if lines and file.code_lines(lines) else None


def _fingerprinted_lines(signatures: list[str], citation: CodeCitation) -> range | None:
    wanted = int(citation.fingerprint, 16)
    # A formatter may have wrapped the code since, so this doesn't rely on its extent.
    most_lines = min(citation.last - citation.first + 2 * MAX_EXTENT, len(signatures))
    code_lines = (line for line, signature in enumerate(signatures) if signature)
    starts = sorted(code_lines, key=lambda line: abs(line + 1 - citation.first))
    # From each start, nearest first, add lines to a running checksum until it matches. The total work is capped.
    for start in starts[: _MAX_COMPARED_RUNS // most_lines]:
        checksum = 0
        for end, signature in enumerate(signatures[start : start + most_lines], start + 1):
            checksum = zlib.crc32(signature.encode(), checksum)
            if checksum & _FINGERPRINT_MASK == wanted:
                return range(start, end)
    return None


def moved_span(file: CodeFile, citation: CodeCitation) -> CodeSpan | None:
    """Return the code with the citation's fingerprint in another file than the cited one.

    Only whole extents are compared, because the short fingerprint would fit one of many more candidates by chance.
    """
    size = citation.last - citation.first + 1
    starts = file.code_lines(range(len(file.signatures)))[: _MAX_COMPARED_RUNS // size]
    spans = (extent_of(file, range(start, start + size)) for start in starts)
    return next((span for span in spans if span and span.has_fingerprint(citation.fingerprint)), None)
