"""Colours and escapes for text reports. Importing a rendering library would take longer than a whole run."""

from __future__ import annotations

import re
from collections.abc import Iterator
lazy from html import escape
lazy from unicodedata import category, east_asian_width

from archlint.common.phrases import on_one_line

_CODES = {
    "error": "1;31",
    "warning": "1;33",
    "info": "1;36",
    "strong": "1",
    "faint": "2",
    "place": "34",
    "help": "32",
    "caution": "33",
}

_ORIGIN_LINE = re.compile(r"\W?`\S+\.origins[.\[]")
"""A line to paste into a manifest, which a line break would make invalid."""
COMMAND = r"#(?=#\w*+\[)"
"""The start of a command for a CI service, such as `##[stop-commands]` or `##vso[task.setvariable]`.

The service obeys it anywhere in a line of a log.
"""
_LINE_COMMAND = re.compile(r"(?<![^\r\n])([^\S\r\n]*+):(?=:)")
"""The start of a command for GitHub Actions, which obeys a line that begins with two colons, also after blanks."""
# C0 and C1 controls would act on the terminal, bidirectional controls would show a line as it is not.
_RARE = r"\x7f-\x9f\u2028\u2029\u202a-\u202e\u2066-\u2069"
UNSAFE = re.compile(rf"[\x00-\x1f{_RARE}]|{COMMAND}")
_UNSAFE_IN_JSON = re.compile(rf"[{_RARE}]|{COMMAND}")
_COLLECTION_SETTING = re.compile(r"`[\w-]+(?: = \[|: \{)")
_ITEM = re.compile(r"""(?=\S)(?:"(?:[^"\\]|\\.)*"|\\.|\S|(?<!,) )+""")
"""Matches up to the next space that follows a comma outside quotes."""
_WORD_OR_CODE = re.compile(r"(?>(?:`[^`]*+`|[^ ])+)")

_REPLACEMENTS = str.maketrans(
    {
        "…": "...",
        "×": "x",
        "·": "*",
        "→": "->",
        "≤": "<=",
        "≥": ">=",
        "≈": "~",
        "–": "-",
        "—": "-",
        "−": "-",
        "‘": "'",
        "’": "'",
        "“": '"',
        "”": '"',
        "µ": "u",
        "∞": "inf",
    }
)


def paint(text: str, role: str, color: bool) -> str:
    """Return the text in the terminal colour of a role, if `color` is on. The names of severities are roles too."""
    return f"\x1b[{_CODES[role]}m{text}\x1b[0m" if color and role else text


def display_width(text: str) -> int:
    """Return the terminal columns that printable text takes: two for a wide character, none for a combining one."""
    if text.isascii():
        return len(text)
    spacing = (character for character in text if category(character) not in ("Mn", "Me", "Cf"))
    return sum(2 if east_asian_width(character) in ("W", "F") else 1 for character in spacing)


def visible(text: str) -> str:
    """Return the text on one line, with control characters and CI commands escaped."""
    if "\n" in text:
        text = on_one_line(text)
    return UNSAFE.sub(_escape_sequence, text)


def wrapped(text: str, width: int, first: str = "", indent: str = "") -> list[str]:
    """Wrap text at `width` characters. `first` indents the first line, `indent` the others.

    No word is broken, and no text in backticks that fits on a line: people copy it into their files.
    """
    lines = []
    line = first
    for word in _unbroken_parts(visible(text), width - len(indent)):
        # At the start of a line, two colons would need an escape.
        if line.strip() and len(line) + 1 + len(word) > width and not word.startswith("::"):
            lines.append(line)
            line = indent + word
        else:
            line = f"{line} {word}" if line.strip() else line + word
    return [*lines, line]


def wrapped_line(line: str, width: int) -> list[str]:
    """Wrap a line that may be indented. Its continuation lines are indented by two more spaces."""
    indent = " " * (len(line) - len(line.lstrip(" ")))
    return wrapped(line, width, indent, f"{indent}  ")


def _unbroken_parts(text: str, room: int) -> Iterator[str]:
    """Yield the words of a text. Text in backticks stays one part if it fits in `room`."""
    for part in _WORD_OR_CODE.findall(" ".join(text.split())):
        if len(part) <= room or _ORIGIN_LINE.match(part):
            yield part
        elif _COLLECTION_SETTING.match(part):
            # A line break anywhere but between items would make the pasted TOML or YAML invalid.
            yield from _ITEM.findall(part)
        else:
            yield from part.split()


def escape_html(text: str) -> str:
    """Return the text escaped for HTML or SVG, also for attributes, with control characters made visible."""
    return escape(visible(text))


def visible_in_json(text: str) -> str:
    """Return equivalent JSON with control characters and CI commands escaped. These occur only in its strings.

    Other machine formats hold only texts that passed `visible`, and stay as they are.
    """
    if text.isascii() and "#" not in text and "\x7f" not in text:  # the pattern is slow on megabytes
        return text
    return _UNSAFE_IN_JSON.sub(lambda match: f"\\u{ord(match[0]):04x}", text)


def visible_in_log(text: str) -> str:
    """Escape the commands for a CI service, and keep line breaks and colours."""
    return without_line_commands(re.sub(COMMAND, r"\\x23", text))


def without_line_commands(text: str) -> str:
    """Escape `::` at the start of a line, as in a file name, which GitHub Actions would run as a command."""
    return _LINE_COMMAND.sub(r"\1\\x3a", text) if "::" in text else text


def encode_text(text: str, encoding: str) -> bytes:
    """Encode the text.

    If the encoding has no such character, use ASCII for typographic signs and escapes for others.
    """
    try:
        return text.encode(encoding)
    except UnicodeEncodeError:
        return text.translate(_REPLACEMENTS).encode(encoding, "backslashreplace")


def _escape_sequence(match: re.Match[str]) -> str:
    sign = match.group()
    return "\\x23" if sign == "#" else sign.encode("unicode_escape").decode("ascii")
