"""Removes the words of deployment files from a cache entry, and restores them from those files.

A password can have any name and any form. So each word of the files is replaced by its position. A word that a template
computes, such as the output of `b64enc`, has no position: such an entry is not cached.
"""

from __future__ import annotations

import os
import re
from collections.abc import Sequence
from functools import cache, partial
from hashlib import shake_128
from struct import unpack

MARK = "\t"
"""The delimiter around a position. JSON on one line contains no tab."""
_VALUE = re.compile(r'("[^"\\]*(?:\\.[^"\\]*)*"?|[0-9]{6,})')
"""Matches a JSON string, or a number that is long enough to be a password."""
_PHRASE = re.compile(r"""\\+u[0-9a-f]{4}|\\+.?|([^\s"'\\]+)""")
"""Matches up to a space, a quote or an escape. A password that matches whole is blanked with its punctuation."""
_WORD = re.compile(r"%[0-9A-F]{2}|[^\W_]+")
_HARMLESS = re.compile(r".{1,4}|[0-9]+|[0-9a-f]{16}|[0-9a-f]{64}")
"""Computed words that may be cached: a suffix, a number, a resource id, and the checksum that restarts a pod."""
EXPANDER_WORDS_FILE = os.path.join(os.path.dirname(__file__), "expander_words.txt")
"""The words of archlint's own messages, templates and stand-in modules. `make schemas` collects them."""


class ComputedWordError(Exception):
    """A cache entry has a word that none of its files has."""


def words_of(text: str) -> list[str]:
    """Return the distinct phrases of a text, followed by the distinct words in those phrases."""
    without_repeats = " ".join(dict.fromkeys(text.split()))
    phrases = list(dict.fromkeys(_PHRASE.findall(without_repeats)))
    return [*phrases, *dict.fromkeys(_WORD.findall(" ".join(phrases)))]


def possible_credentials(text: str) -> list[str]:
    """Return the words of a text that can only be cached by their position."""
    return [word for word in _WORD.findall(text) if not _HARMLESS.fullmatch(word)]


def with_expander_words(file_words: Sequence[str]) -> list[str]:
    """Return the word list whose positions replace words in the disk cache: archlint's own, then the files'.

    The former are shuffled, with the files' words as the seed.
    """
    # Our list is public. In a fixed order, a position would reveal a decoded password such as "postgres".
    own_words = _expander_words()
    seed = shake_128(" ".join(file_words).encode(errors="surrogatepass"))
    ranks = unpack(f"<{len(own_words)}I", seed.digest(4 * len(own_words)))
    rank_by_word = dict(zip(own_words, ranks, strict=True))
    return [*sorted(own_words, key=rank_by_word.__getitem__), *file_words]


@cache
def _expander_words() -> tuple[str, ...]:
    with open(EXPANDER_WORDS_FILE, encoding="utf-8") as file:
        return tuple(file.read().split())


def blank(json_text: str, words: Sequence[str]) -> str:
    """Return the JSON with each word replaced by its position in `words`.

    Raises ComputedWordError for a word that is not in `words` and may be a credential.
    """
    positions = dict(zip(words, range(len(words)), strict=True))

    def blank_word(word: re.Match[str]) -> str:
        """Return the word's position between marks, or the word itself if it is unknown and harmless."""
        if word[0] in positions:
            return f"{MARK}{positions[word[0]]}{MARK}"
        if _HARMLESS.fullmatch(word[0]):
            return word[0]
        raise ComputedWordError

    def blank_phrase(phrase: re.Match[str]) -> str:
        """Return the phrase blanked as a whole if it is known, else word by word. An escape stays as it is."""
        if phrase[1] is None:
            return phrase[0]
        return blank_word(phrase) if phrase[0] in positions else _WORD.sub(blank_word, phrase[0])

    # The odd pieces are JSON strings and long numbers. The rest stays as it is.
    pieces = _VALUE.split(json_text)
    pieces[1::2] = map(cache(partial(_PHRASE.sub, blank_phrase)), pieces[1::2])
    return "".join(pieces)


def fill_in(blanked: str, words: Sequence[str]) -> str:
    """Return the text with each marked position replaced by its word. This reverses `blank`."""
    pieces = blanked.split(MARK)
    pieces[1::2] = [words[int(position)] for position in pieces[1::2]]
    return "".join(pieces)
