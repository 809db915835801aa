"""Edits the text of PromQL queries. Strings hold users' text, so each pattern skips them."""

from __future__ import annotations

import json
import re
from collections.abc import Collection
from itertools import pairwise

STRING = r'(?<!\\)"(?>(?:[^"\\]|\\.)*)"'
MATCHER = re.compile(rf"(?<!\w)(?P<label>\w++)\s*+(?P<operator>=~|!~|!=|=)\s*+(?P<value>{STRING})")
_SELECTOR = re.compile(rf'(?<![\w:])[\w:]++\{{(?>(?:{STRING}|[^"{{}}])*)\}}')
_STRING_OR_TOKEN = re.compile(rf"{STRING}|\}}|\[5m\]|\brate\(| / 300\b")
_SELECTOR_END = re.compile(rf"{STRING}|(\}}(?:\[\w++\])?)")
_BEFORE_OPERATOR = re.compile(rf"{STRING}|((?= (?:or|and|unless|[-+/]) ))")
_BEFORE_MATCHER = re.compile(rf"{STRING}|((?<=[,{{])(?= ?\w++[=!]))")
_AFTER_BRACKET = re.compile(rf"{STRING}|((?<=\())")
_CONTINUED = "  "
_OPPOSITE = {"=": "!=", "!=": "=", "=~": "!~", "!~": "=~"}


def escape_for_string(text: str, *, is_pattern: bool) -> str:
    """Escape text for a PromQL string, and for a regular expression too if `is_pattern`."""
    literal = re.sub(r"[\\.+*?()|\[\]{}^$]", r"\\\g<0>", text) if is_pattern else text
    return json.dumps(literal, ensure_ascii=False)[1:-1]


def one_of(label: str, values: Collection[str]) -> str:
    """Return a label matcher for exactly these values."""
    is_pattern = len(values) > 1
    text = "|".join(escape_for_string(value, is_pattern=is_pattern) for value in sorted(values))
    return f'{label}{"=~" if is_pattern else "="}"{text}"'


def negate(matcher: str) -> str:
    """Return label matchers with their operators reversed, such as `!=` for `=`."""
    return MATCHER.sub(lambda match: match["label"] + _OPPOSITE[match["operator"]] + match["value"], matcher)


def accepts(matcher: re.Match[str], value: str) -> bool | None:
    """Return whether a label matcher accepts a value, or None if Python may read its pattern differently."""
    _, operator, quoted = matcher.groups()
    try:
        text = json.loads(quoted)
        if "~" in operator and "[:" in text:  # Python has no POSIX classes such as [:alpha:]
            return None
        is_equal = bool(re.fullmatch(text, value, re.DOTALL)) if "~" in operator else text == value
    except ValueError, re.error:
        return None
    return is_equal != operator.startswith("!")


def first_selector(query: str) -> str:
    """Return the first selector of a query, such as `up{job="api"}`, or the query if it has none."""
    match = _SELECTOR.search(query)
    return match[0] if match else query


def metric_of(query: str) -> str:
    """Return the name of the first metric in a query."""
    return first_selector(query).partition("{")[0]


def with_matchers(query: str, matchers: str) -> str:
    """Return the query with the label matchers added to each selector."""
    return _replace_outside_strings(query, {"}": f", {matchers}}}"}) if matchers else query


def rate_over(query: str, seconds: int) -> str:
    """Return the query with a range of `seconds` in place of five minutes, also where it divides a `delta` by 300."""
    return _replace_outside_strings(query, {"[5m]": f"[{seconds}s]", " / 300": f" / {seconds}"})


def increase_over(query: str, seconds: int) -> str:
    """Return the query with counts over `seconds` in place of five-minute rates."""
    # Multiplying a rate by the time isn't portable, because VictoriaMetrics divides only by the time that has data.
    # ` / 300` is how a query turns a five-minute `delta` into a rate.
    return _replace_outside_strings(query, {"[5m]": f"[{seconds}s]", "rate(": "increase(", " / 300": ""})


def as_difference(query: str) -> str:
    """Return the query with the difference between the last and the first value in place of each rate."""
    return _replace_outside_strings(query, {"rate(": "delta("})


def matchers_of(query: str) -> frozenset[str]:
    """Return the label matchers of the first selector of a query."""
    return frozenset(matcher[0] for matcher in MATCHER.finditer(first_selector(query)))


def with_offset(query: str, seconds: int) -> str:
    """Return the query with an `offset` on every selector, so that it reads values from `seconds` earlier."""
    # The pattern also matches strings, in order to skip them. Only a selector's end fills group 1.
    return _SELECTOR_END.sub(lambda part: f"{part[1]} offset {seconds}s" if part[1] else part[0], query)


def in_lines(query: str, width: int) -> list[str]:
    """Return the query in lines of at most `width` characters. Only a string or a name can be longer.

    Each operand of a long query starts a line, and the rest of an operand is indented.
    """
    if len(query) <= width:
        return [query]
    return [line for operand in _split_at(_BEFORE_OPERATOR, query) for line in _operand_lines(operand.strip(), width)]


def _operand_lines(operand: str, width: int) -> list[str]:
    """Wrap an operand to `width`, breaking before label matchers and, if necessary, after opening brackets."""
    pieces = []
    for piece in _split_at(_BEFORE_MATCHER, operand):
        pieces += _split_at(_AFTER_BRACKET, piece) if len(_CONTINUED + piece) > width else [piece]
    lines = pieces[:1]
    for piece in pieces[1:]:
        if len(lines[-1] + piece) <= width:
            lines[-1] += piece
        else:
            lines.append(_CONTINUED + piece.strip())
    return lines


def _split_at(pattern: re.Pattern[str], query: str) -> list[str]:
    """Split a query where the group of the pattern matches, which is never inside a string."""
    cuts = [match.start() for match in pattern.finditer(query) if match[1] is not None]
    return [query[start:end] for start, end in pairwise([0, *cuts, len(query)])]


def _replace_outside_strings(query: str, replacements: dict[str, str]) -> str:
    """Replace tokens of a query, such as `[5m]`. Quoted strings are matched whole, so they stay unchanged."""
    return _STRING_OR_TOKEN.sub(lambda token: replacements.get(token[0], token[0]), query)
