"""Finds the arguments that set a manifest field by their names, such as `timeout=5` among those of a call."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache

from archlint.knowledge.words import words_by_kind
from archlint.manifest.text.problems import Path
from archlint.source_code.citations.source_files import CLOSING, OPENING

ASSIGNING = ("=", ":")


def name_hints_of(path: Path) -> tuple[str, ...]:
    """Return a field's hints: name fragments such as `timeout` that code uses for it. There may be none."""
    hints = _hints_by_field()
    return hints.get(".".join(map(str, path[-2:]))) or hints.get(str(path[-1]), ())


@cache
def _hints_by_field() -> dict[str, tuple[str, ...]]:
    return words_by_kind("sign in code")


def has_hint(text: str, hints: Sequence[str]) -> bool:
    """Return whether the text contains one of these lower-case name fragments, such as `timeout`."""
    return any(hint in text.lower() for hint in hints)


def arguments_with(hints: Sequence[str], tokens: Sequence[str]) -> Iterator[range]:
    """Yield the token range of each argument, with its value, whose name contains one of `hints`."""
    end = 0
    for start, token in enumerate(tokens):
        if start >= end and has_hint(token, hints):
            end = _end_of_argument(tokens, start)
            yield range(start, end)


def is_set_by_name(tokens: Sequence[str], start: int) -> bool:
    """Return whether a name is the whole first argument of a call, as in `headers.put("Idempotency-Key", key)`."""
    before = [token for token in tokens[:start] if token in (",", *OPENING, *CLOSING, *ASSIGNING)]
    after = next((token for token in tokens[start:] if token in (",", *OPENING, *CLOSING, *ASSIGNING)), "")
    return before[-1:] == ["("] and after == ","


def _end_of_argument(tokens: Sequence[str], start: int) -> int:
    """Return the index just past the argument whose name is the token at `start`."""
    is_listed_flag = tokens[start - 1] == "-" and tokens[start + 1] == ","  # `["--timeout", "5"]`
    # In these two forms the value follows a comma, so the first comma doesn't end the argument.
    commas_left = int(is_listed_flag or is_set_by_name(tokens, start))
    depth = 0
    for index in range(start, len(tokens)):
        token = tokens[index]
        if token in OPENING:
            depth += 1
        elif token == "]" and depth == 0 and tokens[index + 1] == "=":
            continue  # `headers["Idempotency-Key"] = key`
        elif token in CLOSING:
            depth -= 1
        elif token == "," and depth == 0:
            commas_left -= 1
        is_line_end = token == "\n" and depth == 0 and tokens[index - 1] not in (",", *ASSIGNING)
        if depth < 0 or commas_left < 0 or is_line_end:
            return index
    return len(tokens)
