"""The lists of `words.tsv`: what teams call their environments, folders, scripts and programs."""

from __future__ import annotations

from functools import cache

from archlint.knowledge.parsing import rows_of


@cache
def _word_lists() -> dict[str, tuple[str, ...]]:
    return {name: tuple(map(str.strip, words.split(","))) for name, words, *_ in rows_of("words.tsv")}


def word_list(name: str) -> tuple[str, ...]:
    """Return the words of the named list in `words.tsv`, in their order."""
    return _word_lists()[name]


def word_set(name: str) -> frozenset[str]:
    """Return the words of the named list in `words.tsv`, as a set."""
    return frozenset(word_list(name))


def commands_in(name: str) -> tuple[tuple[str, ...], ...]:
    """Return each command of the named list in `words.tsv`, split into its words."""
    return tuple(tuple(command.split()) for command in word_list(name))


def words_by_kind(family: str) -> dict[str, tuple[str, ...]]:
    """Return the lists in `words.tsv` that are named `family/kind`, by kind and in their order."""
    return {name.partition("/")[2]: words for name, words in _word_lists().items() if name.startswith(f"{family}/")}
