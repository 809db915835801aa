"""Finds the flags that differ between two command lines, and the parameters that differ between two URLs."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import NamedTuple

_WITH_VALUE = re.compile(r"(-{0,2}[A-Za-z][\w.:-]{0,80})=(.{1,4000})|(-Xm[nsx])(\d{1,12}[A-Za-z]?)")
_ALONE = re.compile(r"--[A-Za-z][\w.-]{0,80}|-[A-Za-z]")
"""A longer word with one dash may contain its value, as MySQL's `-pPASSWORD` does."""


class CommandFlag(NamedTuple):
    """A flag with its value, or any other word, which has no name. `words` are its positions in the command."""

    name: str
    value: str
    words: range


class FlagEdit(NamedTuple):
    """A flag before and after a change. A removed one belongs after the head's word at the index `after_word`."""

    base: CommandFlag | None
    head: CommandFlag | None
    after_word: int = 0

    @property
    def name(self) -> str:
        flag = self.head or self.base
        assert flag is not None
        return flag.name


def flag_edits(base: Sequence[str], head: Sequence[str]) -> list[FlagEdit]:
    """Return the flags and other words that are changed, added or removed. Their order doesn't count."""
    old = _by_identity(base)
    new = _by_identity(head)
    edits = [FlagEdit(None, flag) for identity, flag in new.items() if identity not in old]
    after_word = 0
    for identity, flag in old.items():
        if identity not in new:
            edits.append(FlagEdit(flag, None, after_word))
            continue
        after_word = new[identity].words[-1]
        if flag.value != new[identity].value:
            edits.append(FlagEdit(flag, new[identity]))
    return edits


def _by_identity(words: Sequence[str]) -> dict[tuple[str, int], CommandFlag]:
    repeats: Counter[str] = Counter()
    flags = {}
    for flag in _flags(words):
        name = flag.name or flag.value
        repeats[name] += 1
        flags[name, repeats[name]] = flag
    return flags


def _flags(words: Sequence[str]) -> Iterator[CommandFlag]:
    index = 0
    while index < len(words):
        flag = _flag_at(words, index)
        yield flag
        index = flag.words.stop


def _flag_at(words: Sequence[str], index: int) -> CommandFlag:
    word = words[index]
    if match := _WITH_VALUE.fullmatch(word):
        return CommandFlag(match[1] or match[3], match[2] or match[4], range(index, index + 1))
    if not _ALONE.fullmatch(word):
        return CommandFlag("", word, range(index, index + 1))
    following = words[index + 1] if index + 1 < len(words) else "-"
    if following.startswith("-") and not following[1:2].isdigit():
        return CommandFlag(word, "", range(index, index + 1))
    if (setting := _WITH_VALUE.fullmatch(following)) and setting[1]:  # as in `-c fsync=off`
        return CommandFlag(f"{word} {setting[1]}", setting[2], range(index, index + 2))
    return CommandFlag(word, following, range(index, index + 2))
