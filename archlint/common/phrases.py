"""Phrases that the messages of every package use."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from itertools import takewhile
from operator import eq
lazy from difflib import get_close_matches

_CLOSING_PUNCTUATION = r"""[.,;:?)'"`]+(?:\s|$)"""


def listed(words: Sequence[str], conjunction: str = "and", most: int | None = None) -> str:
    """Return `a, b and c`, or `a, b and 5 more` if there are more than `most` words."""
    if most is not None and len(words) > most:
        words = [*words[: most - 1], f"{len(words) - most + 1:,} more"]
    return f" {conjunction} ".join(filter(None, (", ".join(words[:-1]), words[-1])))


def listed_names(names: Iterable[str], conjunction: str = "and", most: int | None = None) -> str:
    """Return the names as `listed` does, each in single quotes: `'a', 'b' and 2 more`."""
    return listed([f"'{name}'" for name in names], conjunction, most)


def listed_fields(fields: Iterable[str], most: int | None = None) -> str:
    """Return the fields as `listed` does, each in backticks."""
    return listed([f"`{field}`" for field in fields], most=most)


def first_few(words: Sequence[str], most: int, separator: str = ", ") -> str:
    """Return `a, b, c`, or the first `most` words and a count of the rest: `a, b, c and 5 more`."""
    shown = separator.join(words[:most])
    rest = len(words) - most
    if rest <= 0:
        return shown
    # A semicolon stays before "and"; a comma does not.
    return f"{shown}{separator.strip(', ')} and {rest:,} more"


def abridged(words: Sequence[str], most: int, separator: str = ", ") -> str:
    """Return the words as `first_few` does, but name the last word instead of writing "and 1 more"."""
    if len(words) == most + 1:
        return separator.join(words)
    return first_few(words, most, separator)


def counted(count: int, noun: str, plural: str | None = None) -> str:
    """Return a count with its noun, such as "1 file" or "2 files". Give `plural` if it is irregular."""
    if count != 1:
        noun = plural or f"{noun}s"
    return f"{count:,} {noun}"


def on_one_line(text: str) -> str:
    """Join the lines of a text with spaces.

    A YAML text block ends in a line break, so the punctuation that a sentence puts after it gets no space.
    """
    first, *others = text.split("\n")
    pieces = [first.rstrip()]
    for line in filter(None, map(str.strip, others)):
        previous = pieces[-1]
        starts_with_punctuation = re.match(_CLOSING_PUNCTUATION, line)
        if not starts_with_punctuation:
            pieces.append(f" {line}" if previous else line)
        elif previous.endswith((".", "?", "!")):  # the sentence needs no second full stop
            pieces.append(line.removeprefix("."))
        else:
            pieces.append(line)
    return "".join(pieces)


def with_full_stop(text: str) -> str:
    text = text.rstrip("\n")
    return text if text.endswith((".", "?", "!")) else f"{text}."


def first_sentence(text: str) -> str:
    start, separator, _ = text.partition(". ")
    return f"{start}." if separator else text


def upper_first(text: str) -> str:
    return text[:1].upper() + text[1:]


def lower_first(text: str) -> str:
    return text[:1].lower() + text[1:]


def as_sentence(clause: str) -> str:
    """Return the clause with a capital letter and a full stop, or "" if it is empty."""
    return with_full_stop(upper_first(clause)) if clause else ""


def closest_name(word: str, known: Iterable[str], similarity: float = 0.6) -> str | None:
    """Return the known name that is most like `word`, or None if none is similar enough."""
    matches = get_close_matches(word, known, n=1, cutoff=similarity)
    return matches[0] if matches else None


def did_you_mean(word: object, known: Iterable[object], similarity: float = 0.6) -> str:
    """Return "; did you mean `x`?" with the closest known name, or "" if none is similar enough."""
    name = closest_name(str(word), map(str, known), similarity)
    return "" if name is None else f"; did you mean `{name}`?"


def common_prefix_length(first: Sequence[str], second: Sequence[str]) -> int:
    """Return how many leading letters, steps or lines the two share."""
    return sum(takewhile(bool, map(eq, first, second, strict=False)))
