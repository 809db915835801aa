"""Rewords the errors of the YAML parser for people."""

from __future__ import annotations

import re

import yaml

from archlint.manifest.text.expansion import MAX_DEPTH
from archlint.manifest.text.problems import Place, Problem, Related
from archlint.manifest.text.spans import Lines

_CONTROL = "[^\t\n\r\x20-\x7e\x85\xa0-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]"
"""Compiled on first use, because compiling it takes as long as many checks do."""

_TAB_INDENT = re.compile(r"[ ]*(?:-[ ]+)*(\t)")

_PLAIN_MESSAGES = (
    ("mapping values are not allowed", "unexpected `:`; quote the value or check the indentation"),
    ("could not find expected ':'", "expected `: ` after the key"),
    ("block sequence entries are not allowed", "unexpected list item (`- `); start it on a new line"),
    ("found unexpected document indicator", "missing closing quote before `---`"),
    ("found unknown escape character", "unknown escape sequence in a double-quoted string; use single quotes"),
    ("did not find expected hexdecimal number", "too few hex digits in an escape sequence"),
    ("found invalid Unicode character escape code", "invalid Unicode escape sequence"),
    ("did not find expected alphabetic or numeric", "a string starting with `&` or `*` must be quoted"),
    ("did not find expected comment or line break", "text after `|` or `>` must start on the next line"),
    ("did not find expected key", "expected a key; check the indentation and quotes"),
    ("expected <block end>", "expected a key or list item; check the indentation"),
    ("did not find expected '-' indicator", "expected a list item (`- `); check the indentation"),
    ("expected ',' or ']'", "unclosed `[`; expected `,` or `]`"),
    ("expected ',' or '}'", "unclosed `{`; expected `,` or `}`"),
    ("did not find expected node content", "expected a value"),
    ("did not find expected <document start>", "unexpected text after the end of the manifest"),
    ("found undefined tag handle", "YAML tags aren't supported; remove the tag"),
    ("found incompatible YAML document", "unsupported %YAML version; remove the line"),
    ("found duplicate %", "duplicate % directive"),
    ("found unknown directive name", "unknown % directive"),
)
_UNCLOSED_ERRORS = ("could not find expected ':'", "found unexpected end of stream", "unexpected document indicator")
_OPENING_MESSAGES = (
    ("block mapping", "the mapping starts here"),
    ("flow mapping", "`{` opened here"),
    ("flow sequence", "`[` opened here"),
    ("block collection", "the list starts here"),
)


def syntax_problem(error: yaml.YAMLError, text: str) -> Problem:
    """Return a YAML parser's error as a problem with a plain message and a place."""
    lines = Lines(text)
    if not isinstance(error, yaml.MarkedYAMLError):
        return _problem_without_mark(error, text, lines)
    index = _error_index(error, text)
    place = lines.place(index, _token_end(text, index))
    if "nesting depth" in (error.problem or ""):
        return Problem("MAN006", f"nested more than {MAX_DEPTH} levels deep", (), "place", place)
    tab = _indenting_tab(index, text, lines)
    if tab is not None:
        message = "tab used for indentation; use spaces"
        return Problem("MAN001", message, (), "place", lines.place(tab, tab + 1))
    related = _opening_places(error, text, lines)
    return Problem("MAN001", _plain_message(error, text[index : index + 1]), (), "place", place, related)


def _error_index(error: yaml.MarkedYAMLError, text: str) -> int:
    """Return the character index to report. For something that is never closed, that is its start."""
    problem = error.problem or ""
    mark = error.problem_mark
    if mark is None or any(words in problem for words in _UNCLOSED_ERRORS):
        mark = error.context_mark or mark
    return min(mark.index, len(text)) if mark else 0


def _token_end(text: str, index: int) -> int:
    """Return the index after one character, or the same index at the end of a line or of the text."""
    return index + 1 if index < len(text) and text[index] not in "\r\n" else index


def _problem_without_mark(error: yaml.YAMLError, text: str, lines: Lines) -> Problem:
    """Return the problem for an error that has no position, which is usually a control character."""
    match = re.search(_CONTROL, text)
    if match is None:
        return Problem("MAN001", f"invalid YAML: {error}", (), "place", Place(1, 1, 1, 1))
    message = f"control character U+{ord(match[0]):04X} is not allowed in a manifest"
    return Problem("MAN001", message, (), "place", lines.place(*match.span()))


def _indenting_tab(index: int, text: str, lines: Lines) -> int | None:
    """Return the index of a tab in the indentation of the line at `index`, or None."""
    line_start = lines.begin(lines.position(index)[0])
    match = _TAB_INDENT.match(text, line_start)
    return match.start(1) if match else None


def _plain_message(error: yaml.MarkedYAMLError, character: str) -> str:
    problem = error.problem or ""
    if "cannot start any token" in problem:
        return _BAD_START_MESSAGES.get(character, f"a string starting with `{character}` must be quoted")
    if "unexpected end of stream" in problem:
        return "missing closing quote"
    for part, words in _PLAIN_MESSAGES:
        if part in problem:
            return words
    context = f" {error.context}" if error.context else ""
    return f"invalid YAML: {problem}{context}"


_BAD_START_MESSAGES = {
    "\t": "tabs aren't allowed here; use spaces",
    "`": "a string starting with a backtick must be quoted",
}


def _opening_places(error: yaml.MarkedYAMLError, text: str, lines: Lines) -> tuple[Related, ...]:
    """Return the place where the mapping or list around the error begins, as a related place."""
    mark = error.context_mark
    context = error.context or ""
    if mark is None or mark.index >= len(text):
        return ()
    return tuple(
        Related(words, lines.place(mark.index, mark.index + 1)) for name, words in _OPENING_MESSAGES if name in context
    )
