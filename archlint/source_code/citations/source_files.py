"""A file of code, without what doesn't change its behaviour: comments, logging, whitespace, quotes and commas."""

from __future__ import annotations

import re
import zlib
from bisect import bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator
from enum import StrEnum
from functools import cache, cached_property
from itertools import accumulate

from archlint.knowledge.languages import language_of
from archlint.knowledge.words import word_list
from archlint.manifest.text.decoding import decode_text
from archlint.source_code.syntax.comments import STRING, Span, comment_spans, lexed_comments, without_spans

MAX_BYTES = 1024 * 1024
OPENING = "([{"
CLOSING = ")]}"

_LAYOUT = b" \t\f\v'\"`\\"
"""What formatters change."""
_TOKEN = re.compile(r"""\d[\d_]*(?:\.\d+)?\w*|\w+|[^\s'"`\\]""")
_GAP = re.compile(r"(?=[,)\]}])|(?<=[(\[{])|(?<=[)\]}])(?=\{|\.\w+\(|->|else|catch|finally|return)")
"""Where a line may be wrapped. An operator after a closing bracket continues the expression, so that is no gap."""
_CHAINING = (".", "->")
_MAX_LOG_LINES = 30
_MAX_LINE_LENGTH = 2000


class Unreadable(StrEnum):
    """Why a file has no code. Each value continues a sentence that starts with the file's name."""

    MISSING = "is missing"
    OUTSIDE = "is outside the repository"
    BINARY = "is not a text file"
    HUGE = "is larger than 1 MiB"
    DENIED = "can't be read"


class CodeFile:
    """One version of a file. `path` starts at the repository's root, and lines count from 0."""

    def __init__(self, path: str, content: bytes | Unreadable) -> None:
        self.path = path
        self.language = language_of(path)
        self.content = b"" if isinstance(content, Unreadable) else content
        self.problem = content if isinstance(content, Unreadable) else _problem_with(content)

    @cached_property
    def text(self) -> str:
        """Return the whole text, with Unix line breaks."""
        text = "" if self.problem else decode_text(self.content)[0]
        return text.replace("\r\n", "\n").replace("\r", "\n")

    @cached_property
    def lines(self) -> list[str]:
        """Return the lines without comments and logging statements."""
        return self._lines_without(comment_spans(self.path, self.text))

    def _lines_without(self, comments: Iterable[Span]) -> list[str]:
        code = without_spans(self.text, comments)
        lines = (_without_logging(code) if self.language.is_source else code).split("\n")
        return lines if max(map(len, lines)) <= _MAX_LINE_LENGTH else list(map(_shortened, lines))

    @cached_property
    def compact_lines(self) -> list[str]:
        """Return the lines without whitespace and quotes."""
        return _without_layout("\n".join(self.lines)).split("\n")

    @cached_property
    def signatures(self) -> list[str]:
        """Return each line without whitespace, quotes and commas, for comparison. A line without code is empty."""
        return "\n".join(self.compact_lines).replace(",", "").split("\n")

    @cached_property
    def lexed_signatures(self) -> list[str]:
        """Return the `signatures` as the lexer alone reads them. Stored fingerprints may be computed from these."""
        lines = self._lines_without(lexed_comments(self.text, self.language))
        return _without_layout("\n".join(lines)).replace(",", "").split("\n")

    @cached_property
    def distinct_lines(self) -> set[str]:
        """Return the lines without whitespace and quotes, but with comments. These are much cheaper to compute."""
        return set(_without_layout(self.text).split("\n"))

    def tokens(self, line: int) -> list[str]:
        return _TOKEN.findall(self.lines[line].replace(";", ","))

    def indent(self, line: int) -> int:
        return len(self.lines[line]) - len(self.lines[line].lstrip())

    def code_lines(self, lines: range) -> list[int]:
        """Return those of the lines that exist and have code."""
        return [line for line in range(lines.start, min(lines.stop, len(self.signatures))) if self.signatures[line]]

    def parent(self, line: int) -> int | None:
        """Return the line that opens the call, block or mapping around a line, or None at the top level."""
        indent = self.indent(line)
        if not indent:
            return None
        for above in range(line - 1, -1, -1):
            # A brace on its own line, or the end of a long list of parameters, belongs to a line further up.
            if self.signatures[above][:1] not in ("", "{", ")") and self.indent(above) < indent:
                return above
        return None

    def parents(self, line: int) -> Iterator[int]:
        """Yield each line that opens a block around this one, the innermost first."""
        while (parent := self.parent(line)) is not None:
            yield parent
            line = parent

    def block(self, line: int) -> range:
        """Return the range from a line to the end of the block, arguments or decorated definition that it opens."""
        end = line + 1
        indent = self.indent(line)
        follows_decorator = _is_decorator(self.signatures[line])
        for below in range(end, len(self.lines)):
            signature = self.signatures[below]
            if not signature:
                continue
            # A brace on its own line, or the end of a long parameter list, needn't be indented.
            is_inside = self.indent(below) > indent or signature[0] in "{)"
            if not is_inside:
                if not follows_decorator:
                    break
                follows_decorator = _is_decorator(signature)
            end = below + 1
        return range(line, end)

    def find(self, signature: str) -> Iterator[range]:
        """Yield the lines of each statement or argument with this signature, however it is wrapped."""
        start = self._joined_signatures.find(signature) if signature else -1
        while start >= 0:
            end = start + len(signature)
            first = bisect_right(self._line_starts, start) - 1
            last = bisect_right(self._line_starts, end - 1) - 1
            # A match must be a whole statement or argument: `timeout=5` must not match in `read_timeout=50`.
            start_column = start - self._line_starts[first]
            end_column = end - self._line_starts[last]
            is_whole = start_column in self._wrap_positions(first) and end_column in self._wrap_positions(last)
            # Only a step of a call chain may be followed by another step.
            is_extended = self.signatures[last].startswith(_CHAINING, end_column) and not self._has_comma(
                last, end_column
            )
            if is_whole and (signature.startswith(_CHAINING) or not is_extended):
                yield range(first, last + 1)
            start = self._joined_signatures.find(signature, end)

    @cached_property
    def _joined_signatures(self) -> str:
        """Return the normalised code of all lines as one string, so that a search ignores line breaks."""
        return "".join(self.signatures)

    @cached_property
    def _line_starts(self) -> list[int]:
        """Return the offset at which each line starts in the file's joined, normalised code."""
        return [0, *accumulate(map(len, self.signatures))]

    def _has_comma(self, line: int, position: int) -> bool:
        """Return whether a comma was removed at this position of a line's signature."""
        return position in accumulate(map(len, self.compact_lines[line].split(",")))

    def _wrap_positions(self, line: int) -> set[int]:
        """Return the positions in a line's signature at which a formatter may break the line."""
        breaks = {0, len(self.signatures[line])}
        position = 0
        # Formatters don't break strings, so the commas and brackets in one don't count.
        for index, piece in enumerate(re.split(f"({STRING})", self.lines[line])):
            code = _without_layout(piece)
            if index % 2 == 0:
                breaks.update(position + len(code[: gap.start()].replace(",", "")) for gap in _GAP.finditer(code))
            position += len(code.replace(",", ""))  # signatures have no commas
        return breaks


def lines_gained(file: CodeFile, other: CodeFile) -> list[int]:
    """Return the lines that `file` has more often than `other` does. Brackets alone don't count."""
    gained = Counter(file.lines) - Counter(other.lines)
    return [line for line, code in enumerate(file.lines) if code in gained and file.signatures[line].strip("(){}[]")]


def _shortened(line: str) -> str:
    """Replace the end of a very long line with its checksum, so that minified code can't stall a comparison."""
    if len(line) <= _MAX_LINE_LENGTH:
        return line
    return f"{line[:_MAX_LINE_LENGTH]} x{zlib.crc32(line[_MAX_LINE_LENGTH:].encode()):x}"


def _without_layout(code: str) -> str:
    """Remove the spaces, quotes and backslashes that formatters change, and treat semicolons as commas."""
    # Bytes are translated many times faster than a text with any character beyond ASCII.
    return code.encode().translate(None, _LAYOUT).decode().replace("\xa0", "").replace(";", ",")


def _is_decorator(signature: str) -> bool:
    """Return whether a line is a decorator, an annotation or an attribute."""
    return signature.startswith(("@", "#[")) and "=" not in signature.partition("(")[0]


def decorators_start(file: CodeFile, line: int) -> int:
    """Return the first line of the decorators above a definition, or its own line if it has none."""
    start = line
    for above in range(line - 1, -1, -1):
        signature = file.signatures[above]
        if _is_decorator(signature) and file.indent(above) == file.indent(line):
            start = above
            continue
        if not signature:
            break
        may_be_decorator_arguments = file.indent(above) > file.indent(line) or signature in (")", "})")
        if not may_be_decorator_arguments:
            break
    return start


def _problem_with(content: bytes) -> Unreadable | None:
    if len(content) > MAX_BYTES:
        return Unreadable.HUGE
    if b"\0" not in content:
        return None
    text, problem = decode_text(content)  # UTF-16 has zeros too
    return Unreadable.BINARY if problem or "\0" in text else None


def _without_logging(code: str) -> str:
    """Return the code without the statements that only write a log or a metric."""
    parts: list[str] = []
    position = 0
    # The pattern starts with a line break, so add one for the first line. That shifts match indexes by one.
    for match in _logging_call().finditer(f"\n{code}"):
        if match.start() >= position and (end := _end_of_logging(code, match.end() - 1)) is not None:
            parts += (code[position : match.start()], "\n" * code.count("\n", match.start(), end))
            position = end
    return "".join([*parts, code[position:]])


@cache
def _logging_call() -> re.Pattern[str]:
    """Return a pattern for a line that starts with a logging call, such as `self.logger.info`."""
    loggers = "|".join(word_list("logger in code"))
    methods = "|".join(word_list("logging method"))
    step = r"(?:\.|->|::)"
    receivers = rf"(?:[\w$@]++{step}){{0,3}}?"
    logger_and_method = rf"[$@_]?(?i:(?:{loggers}){step}(?:\w++{step})?(?:{methods}))"
    return re.compile(rf"\n[ \t]*+{receivers}{logger_and_method}\b")


def _end_of_logging(code: str, start: int) -> int | None:
    """Return where the logging call whose arguments begin at `start` ends, or None if its line does more."""
    depth = 0
    end = start
    for _ in range(_MAX_LOG_LINES):
        line_end = code.find("\n", end)
        line_end = len(code) if line_end < 0 else line_end
        line = re.sub(STRING, "", code[end:line_end])
        if re.search(r";\s*\S|\b(?:return|next|raise)\b", line):
            return None
        depth += line.count("(") - line.count(")")
        if depth <= 0:
            return line_end if depth == 0 else None
        end = line_end + 1
    return None
