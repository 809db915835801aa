"""Writes Markdown that is also easy to read in a terminal: few escapes, and lines of at most 80 characters."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence

from archlint.queries.monitoring.promql import in_lines
from archlint.report.analysis.words import WIDTH
from archlint.report.style import visible

STEP_INDENT = "   "
"""The indent of what belongs to a numbered item."""
_MARKUP = re.compile(r"[\\`*\[\]<>|~&$]|(?<![^\W_])_|_(?![^\W_])|#(?!\w)|:(?=[\w+-]{1,40}:)")
"""Signs of CommonMark, and of GitHub's tables, strikethrough, formulas and emojis.

An underscore inside a word and a `#` before a word are no markup.
"""
_BLOCK = re.compile(r"^(?:\d{1,9}(?=[.)](?: |$))|(?=[-+=]))")
"""The text before a sign that would start a list or underline a heading."""
_FIELD = re.compile(r"(`[a-z][\w.-]*(?:: [\w.%/-]+)?`)")
_BEFORE_WORD = re.compile(r" (?=[A-Za-z(']|`[a-z]|\d++(?![.)](?: |$)))")
"""Where a line can be broken: a sign, or a number with a dot, could start a list."""
_SHELL_WORD = re.compile(r"(?>(?:'[^']*+'?|[^ ])+)")
"""Where a command can be broken: in single quotes, a backslash does not continue the line."""


def escaped(text: str) -> str:
    """Return users' text on one line, escaped for Markdown."""
    return _escape(_on_one_line(text))


def escaped_with_fields(text: str) -> str:
    """Return the text escaped, except that fields in backticks stay code."""
    parts = _FIELD.split(_on_one_line(text))
    # `split` puts the matched fields at the odd positions.
    return "".join(part if position % 2 else _escape(part) for position, part in enumerate(parts))


def paragraph(markdown: str, first: str = "") -> str:
    """Return the Markdown in lines that fit. `first` starts the first line, and the others align below it."""
    lines = _filled_lines(_BEFORE_WORD.split(markdown), WIDTH - len(first))
    return first + f"\n{' ' * len(first)}".join(lines)


def bullets(items: Iterable[str], indent: str = "") -> str:
    return "\n".join(paragraph(item, f"{indent}- ") for item in items)


def titled_list(title: str, items: Iterable[str]) -> list[str]:
    """Return one block with a line and the bullets below it, or no block if there are no items."""
    body = bullets(items)
    return [f"{paragraph(title)}\n{body}"] if body else []


def section(heading: str, *blocks: str) -> list[str]:
    """Return the heading and the blocks that have text, or no block if none has."""
    body = [block for block in blocks if block]
    return [heading, *body] if body else []


def query_block(query: str) -> str:
    """Return a query of PromQL as code under a numbered item."""
    return _code_block("promql", in_lines(query, WIDTH - len(STEP_INDENT)))


def command_block(command: str, indent: str) -> str:
    """Return a shell command as code under a numbered item, in lines that a shell joins again."""
    words = _SHELL_WORD.findall(" ".join(command.splitlines()))
    continuation = " \\"
    *continued, last = _filled_lines(words, WIDTH - len(indent) - len(continuation))
    return _code_block("sh", [*(line + continuation for line in continued), last], indent)


def _code_block(language: str, lines: Iterable[str], indent: str = STEP_INDENT) -> str:
    return "\n".join(indent + line for line in (f"```{language}", *lines, "```"))


def _filled_lines(pieces: Sequence[str], width: int) -> list[str]:
    """Return the pieces, joined by spaces, in lines that are as full as the width allows."""
    lines = [pieces[0]]
    for piece in pieces[1:]:
        if len(lines[-1]) + len(piece) < width:
            lines[-1] += f" {piece}"
        else:
            lines.append(piece)
    return lines


def _on_one_line(text: str) -> str:
    return " ".join(visible(text).split())


def _escape(text: str) -> str:
    escaped_inline = _MARKUP.sub(r"\\\g<0>", text)
    # Also put a backslash before a sign that would start a list or underline a heading, as in `1\.` or `\-`.
    return _BLOCK.sub(r"\g<0>\\", escaped_inline)
