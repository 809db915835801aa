"""Finds the one right spelling of a word or a unit. A suggestion may guess; an edit of a file may not."""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress
from functools import lru_cache

from archlint.manifest.grammar import ALIASES, GRAMMARS, Dimension
from archlint.manifest.units import UnitError, parse_quantity

_MIN_LENGTH_FOR_TWO_TYPOS = 10
_MIN_LENGTH_FOR_TYPO = 4
"""A shorter word with one different letter is another word."""
_NUMBER_AND_UNIT = re.compile(r"([0-9]+(?:\.[0-9]+)?) *(.*)")
_BYTES = re.compile(r"[kmgtp]i?b", re.IGNORECASE)


def only_spelling(word: str, known: Iterable[str]) -> str | None:
    """Return the known word that `word` misspells; None if no word, or more than one, is close."""
    known = list(known)
    word_letters = letters(word)
    close = [other for other in known if letters(other) == word_letters]
    # A fast filter: two typos add at most two distinct letters, and drop at most two.
    near = [other for other in known if len(_alphabet(word) ^ _alphabet(other)) <= 4]
    for typos in (1, 2):
        close = close or [other for other in near if _is_typo(word_letters, letters(other), typos)]
    return close[0] if len(close) == 1 and not _are_numbered_siblings(word, close[0]) else None


def is_near(word: str, other: str) -> bool:
    """Return whether the words differ only in a plural ending, one letter, or two letters of a longer word.

    `orders-db` is not a typo of `orders`.
    """
    typos = 1 if max(len(word), len(other)) < _MIN_LENGTH_FOR_TWO_TYPOS - 2 else 2
    return is_plural_pair(word, other) or _is_within_typos(letters(word)[:100], letters(other)[:100], typos)


def is_plural_pair(word: str, other: str) -> bool:
    short, long = sorted((word, other), key=len)
    return long in (f"{short}s", f"{short}es", f"{short[:-1]}ies")


@lru_cache(maxsize=4096)
def letters(word: str) -> str:
    """Return the word in lower case, without separators."""
    return re.sub(r"[-_. ]", "", word.lower())


@lru_cache(maxsize=4096)
def _alphabet(word: str) -> frozenset[str]:
    return frozenset(letters(word))


def _are_numbered_siblings(word: str, other: str) -> bool:
    """Return whether two names differ deliberately, like `db1` and `db2`, `web-a` and `web-b`, or `p95` and `p99`."""
    if letters(word) == letters(other):
        return False
    both_end_in_single_letter = all(re.search(r"[-_./0-9][a-z]$", name) for name in (word, other))
    if both_end_in_single_letter and word[-1] != other[-1]:
        return True
    numbers_and_slashes = r"[0-9]+|/"
    return re.findall(numbers_and_slashes, word) != re.findall(numbers_and_slashes, other)


def _is_typo(word: str, other: str, typos: int) -> bool:
    """Return whether the words are a plural pair, or are long enough and at most this many typos apart."""
    is_long_enough = max(len(word), len(other)) >= (_MIN_LENGTH_FOR_TYPO if typos == 1 else _MIN_LENGTH_FOR_TWO_TYPOS)
    return is_plural_pair(word, other) or (is_long_enough and _is_within_typos(word, other, typos))


def _is_within_typos(word: str, other: str, typos: int) -> bool:
    """Return whether the words are at most this many typos apart.

    A typo is an extra, missing or wrong letter, or two swapped letters.
    """
    if abs(len(word) - len(other)) > typos:
        return False
    prefix_length = next(
        (index for index, pair in enumerate(zip(word, other, strict=False)) if pair[0] != pair[1]), None
    )
    if prefix_length is None:
        return True
    word = word[prefix_length:]
    other = other[prefix_length:]
    # Try each way to explain the first difference: an extra, missing or wrong letter, or a swap.
    rests = [(word[1:], other), (word, other[1:]), (word[1:], other[1:])]
    if word[:2] == other[1::-1]:
        rests.append((word[2:], other[2:]))
    return typos > 0 and any(_is_within_typos(*rest, typos - 1) for rest in rests)


def respelt_quantity(text: str, dimensions: Iterable[Dimension]) -> str | None:
    """Return a quantity in the manifest's spelling, such as `2s` for `2 seconds`.

    None for a bare number, and for a unit that may mean two things: `5M`, `512m`, `1Gb`.
    """
    spellings = set()
    for dimension in dimensions:
        ends = [_respelt_end(end.strip(), dimension) for end in text.split("..")]
        respelt = "..".join(ends)
        with suppress(UnitError):
            parse_quantity(respelt, dimension)
            spellings.add(respelt)
    return spellings.pop() if len(spellings) == 1 else None


def _respelt_end(text: str, dimension: Dimension) -> str:
    """Return a quantity, or one end of a range, with its unit respelt. An uncertain unit is left unchanged."""
    match = _NUMBER_AND_UNIT.fullmatch(text)
    if match is None:
        return text
    grammar = GRAMMARS[dimension]
    number, written_unit = match.groups()
    unit = written_unit.replace(" per ", "/").replace(" ", "")
    # Try the unit whole, then with its first letter as a multiplier: `Krps` is `k` and `rps`.
    scales = [("", unit)]
    if grammar.scaled and unit[:1] in ("k", "K", "M", "G"):
        scales.append((unit[0].replace("K", "k"), unit[1:]))
    for scale, rest in scales:
        base = _certain_unit(rest, dimension)
        if base is not None and scale + base in grammar.units:
            return f"{number}{scale}{grammar.separator}{base}"
    return text


def _certain_unit(unit: str, dimension: Dimension) -> str | None:
    """Return the manifest's spelling of a unit; None if it is unknown or ambiguous."""
    units = GRAMMARS[dimension].units
    if unit in units:
        return unit
    if dimension == "throughput":  # a small `b` may be bits
        size, slash, period = unit.partition("/")
        if "b" in size:
            return None
        per_period = slash + period
        return ALIASES.get(size, size) + ALIASES.get(per_period, per_period)
    if _BYTES.fullmatch(unit):
        # `Gb` may be gigabits, while `gb` and `Gib` are taken for bytes.
        is_bits = unit[0].isupper() and unit.endswith("b") and "i" not in unit
        return None if is_bits else next((known for known in units if known.lower() == unit.lower()), None)
    alias = ALIASES.get(unit)
    if not alias and len(unit) > 2:  # in shorter units, case matters: `M` isn't `m`
        alias = ALIASES.get(unit.lower())
    if alias and alias.startswith(f"{unit}/"):
        return None  # the alias would guess a period, which `USD` doesn't name
    return alias
