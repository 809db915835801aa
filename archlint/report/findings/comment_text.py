"""The text of the `markdown` format: users' text stays text, paths start at the repository, and long lists are cut."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator, Sequence
from html import escape

from archlint.report.style import visible
lazy from archlint.engine.findings.results import Report

_CODE = re.compile("(`[^`]+`)")
_MARKUP = re.compile(r"([\\`*_\[\]~|$#])")
_URL = re.compile(r"(\bhttps?://[\w.~:/?#@!$&*+,;=%-]*[\w/=])")
_MENTION = re.compile(r"@(?=\w)")
_LIST_SIGN = re.compile(r"^(?:\d{1,9}(?=[.)](?: |$))|(?=[-+]))")
"""The text before a sign that would start a list."""


class Writer:
    """Writes the texts of one report as markdown. Each file is named by its path from the root of the repository."""

    def __init__(self, report: Report) -> None:
        self._report = report
        # Skip names without a dot or slash, because one such as `terraform` may also be an ordinary word.
        names = sorted((name for name in report.locations if re.search(r"[./\\]\w", name)), key=len, reverse=True)
        # `(?!)` never matches. The full pattern captures a file name and its optional `:line:column`.
        any_name = "|".join(map(re.escape, names)) or "(?!)"
        self._file = re.compile(rf"(?<![\w./\\-])({any_name})((?::\d+){{0,2}})(?![\w/\\-]|\.\w)")

    def place(self, file: str, line: int) -> str:
        return code_of(f"{self._report.location_of(file)}:{line}")

    def text(self, text: str) -> str:
        """Return plain text as markdown, with each file of the run as code."""
        # `split` puts the code spans at the odd indexes.
        parts = _CODE.split(visible(text))
        written = (self._code(part) if index % 2 else self._prose(part) for index, part in enumerate(parts))
        # Escape a leading `-`, `+` or `1.`, which would start a list.
        return _LIST_SIGN.sub(r"\g<0>\\", "".join(written).lstrip())

    def _prose(self, text: str) -> str:
        """Return text as escaped markdown, with each file name and its `:line:column` as code."""
        # `split` returns the text before the first file, then each file, its position and the text after it.
        start, *rest = self._file.split(text)
        written = [_escape_except_urls(start)]
        for file, position, after in zip(rest[::3], rest[1::3], rest[2::3], strict=True):
            written += (code_of(self._report.location_of(file) + position), _escape_except_urls(after))
        return "".join(written)

    def _code(self, code: str) -> str:
        """Return a code span with absolute paths made relative to the repository. Others stay, so commands work."""

        def portable(match: re.Match[str]) -> str:
            file, position = match.groups()
            if not os.path.isabs(file):
                return match.group()
            return f"{self._report.location_of(file)}{position}"

        return code_of(self._file.sub(portable, code[1:-1]))


def text_of(text: str) -> str:
    """Return plain text as markdown: text in backticks stays code, and all other markup is escaped."""
    # `split` puts the code spans at the odd indexes.
    parts = _CODE.split(visible(text))
    return "".join(part if index % 2 else _escape_except_urls(part) for index, part in enumerate(parts))


def code_of(text: str) -> str:
    """Return text as inline code. A backtick would end the code, so it becomes an apostrophe."""
    return f"`{visible(text).replace('`', chr(39))}`"


def table_row(cells: Iterable[str]) -> str:
    # A bar would end its cell, even inside code.
    escaped = (re.sub(r"(?<!\\)\|", r"\\|", text_of(cell)) for cell in cells)
    return f"| {' | '.join(escaped)} |"


def _escape_except_urls(text: str) -> str:
    # `split` puts the URLs at the odd indexes.
    parts = _URL.split(text)
    return "".join(_autolink(part) if index % 2 else _escape_markup(part) for index, part in enumerate(parts))


def _autolink(url: str) -> str:
    """Return a URL, in angle brackets if it has characters that markdown would need escaped."""
    # Hosts turn a bare URL into a link and keep its escapes in the address. In angle brackets it needs none.
    return url if _escape_markup(url) == url else f"<{url}>"


def _escape_markup(text: str) -> str:
    """Escape markdown, HTML and @mentions, so that the text shows as it is and notifies nobody."""
    return _MENTION.sub("@<!-- -->", escape(_MARKUP.sub(r"\\\1", text), quote=False))


def size_of(blocks: Iterable[str]) -> int:
    """Return the characters that the blocks take, each with an empty line after it."""
    return sum(len(block) + 2 for block in blocks)


def first_that_fit(room: int, blocks: Iterable[str]) -> Iterator[str]:
    """Yield the first blocks that together fit in `room` characters."""
    for block in blocks:
        room -= size_of([block])
        if room < 0:
            return
        yield block


def cut(room: int, items: Sequence[str], rest: str = "and {:,} more") -> list[str]:
    """Return the first items that fit in `room` characters, and a last item that counts the others."""
    shown = list(first_that_fit(room, items))
    return shown if len(shown) == len(items) else [*shown, rest.format(len(items) - len(shown))]


def bullets(items: Iterable[str]) -> str:
    return "\n".join(f"- {item}" for item in items)


def titled_list(title: str, items: Sequence[str], room: int) -> list[str]:
    """Return one block with a title and the items that fit in `room` characters, or no block without items."""
    return [f"**{title}**\n\n{bullets(cut(room, items))}"] if items else []
