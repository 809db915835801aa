"""Recognises typing and pasting mistakes: commas in numbers, invisible characters, `key:value`.

YAML reads these as something else, so the parser reports a problem at a place where nothing is wrong.
"""

from __future__ import annotations

import json
import re
import unicodedata
from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.manifest.text.problems import Place, Problem
from archlint.manifest.text.tree import value_at

_INVISIBLE = re.compile("[\u00a0\u00ad\u1680\u2000-\u200f\u202a-\u202f\u205f-\u2069\u3000\ufeff]")
_NUMBER_WITH_COMMA = re.compile(r"(?<![\w.,])[0-9][0-9.]{0,20}(?:,[0-9]{1,20}){1,8}[^\s,\[\]{}\"']{0,20}")
_NO_SPACE = re.compile(r"\s*(?:- )?([A-Za-z_][\w-]*:)(?=[^\s:/])")
_NO_SPACE_IN_BRACES = re.compile(r"(?<=[{,\s])([A-Za-z_][\w-]*:)(?!/)[^\s:,{}\[\]]+(?=\s*[,}])")
_THOUSANDS_SEPARATED = re.compile(
    r"(?<![\w.,'])[0-9]{1,3}(?:([ '\u2019_])[0-9]{3}(?:\1[0-9]{3})*|(?:\.[0-9]{3}){2,})(?![0-9.,])[^\s,\[\]{}\"']{0,20}"
)
_NEEDS_QUOTES = re.compile(r"( *(?:- )?[\w-]+: +)((?:\*[/ ]|[@`%]|>[0-9=]|\w[^\[\]{}:#]*: ).*)")
_CONFLICT = re.compile(r"<{7}(?: |$)")
_GROUPED = re.compile(r"([1-9][0-9]{0,2}(?:,[0-9]{2})*(?:,[0-9]{3})+)(\.[0-9]+)?([^0-9].*)?")
_DECIMAL = re.compile(r"([0-9]+(?:\.[0-9]{3})*),([0-9]+)([^0-9,].*)?")
_LOOKBACK_LINES = 2
"""The parser notices an invisible character up to this many lines later."""


def with_typos_named(problems: Iterable[Problem], text: str, data: object) -> list[Problem]:
    """Return the problems, with each one that a typing mistake caused replaced by one that names the mistake.

    Each problem must have its place. `data` is what was read from the text.
    """
    lines = _lines(text)
    explained = [_typo_problem(problem, lines, value_at(data, problem.path)) or problem for problem in problems]
    return list({(problem.place, problem.message): problem for problem in explained}.values())


def invisible_near(problem: Problem, text: str) -> Problem:
    """Return a problem that names an invisible character near this problem, or else the problem itself.

    For the files of other tools, whose values no message may repeat.
    """
    lines = _lines(text)
    last = min(problem.place.line, len(lines)) if problem.place else 0
    return _invisible_character_problem(problem, lines, _lines_back_from(last)) or problem


def _lines_back_from(line: int) -> range:
    """Return the numbers of this line and the few above it, nearest first."""
    first = max(line - _LOOKBACK_LINES, 1)
    return range(line, first - 1, -1)


def with_quotes(text: str, line: int) -> str | None:
    """Return the text with the value on that line in quotes; None unless YAML would read that value as syntax."""
    lines = _lines(text)
    entry = _NEEDS_QUOTES.fullmatch(lines[line - 1]) if line <= len(lines) else None
    if entry is None:
        return None
    key_with_colon, rest = entry.groups()
    value, _, _comment = rest.partition(" #")
    lines[line - 1] = key_with_colon + json.dumps(value.strip())
    return "\n".join(lines)


def _lines(text: str) -> list[str]:
    return text.splitlines() if "\r" not in text else re.split("\r\n|\n|\r", text)


def _invisible_character_problem(problem: Problem, lines: list[str], nearby: range) -> Problem | None:
    """Return a problem for the first invisible character on the `nearby` lines, or None."""
    for line in nearby:
        if match := _INVISIBLE.search(lines[line - 1].partition(" #")[0]):
            name = unicodedata.name(match[0], "control character").lower()
            message = f"invisible character U+{ord(match[0]):04X} ({name}); remove it or replace it with a space"
            return _replace_problem(problem, "MAN001", message, line, match.span())
    return None


def _typo_problem(problem: Problem, lines: list[str], value: object) -> Problem | None:
    """Return a problem that names the typing mistake or merge conflict behind this problem, or None."""
    assert problem.place is not None
    is_syntax_error = problem.code == "MAN001"
    is_schema_error = problem.code == "MAN002"
    is_unit_error = problem.code == "MAN005"
    if not (is_syntax_error or is_schema_error or is_unit_error):
        return None
    if is_syntax_error:
        conflict = _merge_conflict_problem(problem, lines)
        if conflict is not None:
            return conflict

    problem_line = min(problem.place.line, len(lines))
    nearby = _lines_back_from(problem_line) if is_syntax_error else range(problem_line, problem_line + 1)
    rejected = problem.path[-1] if problem.on == "key" and problem.path else value
    if isinstance(rejected, str) and _INVISIBLE.search(rejected):  # it may be reported at a key above it
        nearby = range(problem_line, len(lines) + 1)

    typo = _invisible_character_problem(problem, lines, nearby)
    if typo is None and lines:
        typo = _typo_at_column(problem, lines[problem_line - 1], problem_line)
    if typo is not None:
        return typo
    if not is_unit_error:
        return _missing_space_problem(problem, lines, nearby)
    return None


def _missing_space_problem(problem: Problem, lines: list[str], nearby: range) -> Problem | None:
    """Return a problem for the first `key:value` without a space on the `nearby` lines, or None."""
    for line_number in nearby:
        if key := _NO_SPACE.match(lines[line_number - 1]):
            return _replace_problem(problem, "MAN001", f"missing space after `{key[1]}`", line_number, key.span(1))
    return None


def _merge_conflict_problem(problem: Problem, lines: list[str]) -> Problem | None:
    for line_number, line in enumerate(lines, 1):
        if _CONFLICT.match(line):
            message = "unresolved merge conflict; keep one side and remove the conflict markers"
            return _replace_problem(problem, "MAN001", message, line_number, span=(0, len("<<<<<<<")))
    return None


def _typo_at_column(problem: Problem, line: str, line_number: int) -> Problem | None:
    """Return a problem for a comma, a thousands separator or a missing space where the problem starts, or None."""
    assert problem.place is not None
    column = problem.place.column - 1
    is_item = bool(problem.path) and isinstance(problem.path[-1], int)  # `[1,2,3]` is a list
    if not is_item and (match := _match_at(_NUMBER_WITH_COMMA, line, column)):
        typo = _replace_problem(problem, "MAN005", on_comma(match[0]), line_number, match.span())
        # In braces, the comma ends the value, so the original fix would only cover the first digits.
        fix_covers_whole_number = column <= match.start() and match.end() < problem.place.end_column
        return replace(typo, hint=problem.hint, correction=problem.correction) if fix_covers_whole_number else typo

    is_unit_error = problem.code == "MAN005"
    if is_unit_error and (match := _match_at(_THOUSANDS_SEPARATED, line, column)):
        plain_number = re.sub(r"(?<=[0-9])[ '\u2019_.](?=[0-9]{3})", "", match[0])
        message = f"`{match[0]}` has a thousands separator; write {plain_number}"
        return _replace_problem(problem, "MAN005", message, line_number, match.span())

    is_schema_error = problem.code == "MAN002"
    if is_schema_error and (match := _match_at(_NO_SPACE_IN_BRACES, line, column)):
        return _replace_problem(problem, "MAN001", f"missing space after `{match[1]}`", line_number, match.span(1))
    return None


def _match_at(pattern: re.Pattern[str], line: str, column: int) -> re.Match[str] | None:
    """Return the first match that covers or ends at the zero-based column, or None."""
    for match in pattern.finditer(line):
        if match.start() <= column <= match.end():
            return match
    return None


def _replace_problem(problem: Problem, code: str, message: str, line: int, span: tuple[int, int]) -> Problem:
    """Return the problem with another code, message and place, and without its hint and correction."""
    place = Place(line, span[0] + 1, line, span[1] + 1)
    return replace(problem, code=code, message=message, place=place, on="place", related=(), hint=None, correction=None)


def on_point(text: str) -> str | None:
    """Return the message for a number whose point may separate thousands, as in `10.000/s`; else None."""
    match = re.fullmatch(r"([1-9][0-9]{0,2})\.([0-9]{2}0)([^0-9.%].*)", text)
    if match is None:
        return None
    whole, decimals, unit = match.groups()
    return f"`{text}` is ambiguous; write {whole}{decimals}{unit} or {float(f'{whole}.{decimals}'):g}{unit}"


def on_comma(text: str) -> str:
    """Return the message for a number with a comma, with the spellings that it may mean."""
    return f"`{text}` contains a comma; write {' or '.join(without_comma(text))}"


def without_comma(text: str) -> Iterator[str]:
    """Yield what a number with a comma may mean: `1,000/s` is 1000/s, `99,9%` is 99.9%, `1,500/s` may be either."""
    grouped = _GROUPED.fullmatch(text)
    decimal = _DECIMAL.fullmatch(text)
    is_percentage = text.endswith("%")
    if grouped and not is_percentage:
        whole, fraction, unit = grouped.groups("")
        yield whole.replace(",", "") + fraction + unit
        rules_out_decimal_comma = fraction or whole.count(",") > 1 or whole.endswith(",000")
        if rules_out_decimal_comma:
            return
    if decimal:
        whole, fraction, unit = decimal.groups("")
        yield f"{whole.replace('.', '')}.{fraction}{unit}"
    elif not grouped:
        yield text.replace(",", "")
