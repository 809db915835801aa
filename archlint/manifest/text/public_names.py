"""Redacts sentences that mention something named like a secret, such as a service called `auth`.

"no timeout for auth: requests hang" has the same form as "auth: hunter2". The user's data tells them apart: the words
after a declared name are a secret only if that data contains them as one.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property

from archlint.manifest.text.credentials import credentials_in, without_credentials

_LITERAL = r"`[^`]*+`?|\{[^`]*+|\"[^\"]*+\"?"
"""The markup around a value that a sentence quotes."""
_PROSE = r"(?:[A-Za-z][a-z'-]*+|\d[\d.,]{0,4}+[A-Za-z%/]{0,4}+),? \S"
"""A plain word or a short quantity, and more text after it. A lone word may be a password."""
_WORD_OR_SIGN = r"\w++|[^\s\"'`\\]"
_ELLIPSIS = r"\.\.\.|…"
_COMPARED_LENGTH = 6
"""Only the start of a secret is compared, because a sentence may quote part of a value."""
_SEARCHED_LENGTH = 40


class PublicNames:
    """The names that sentences may mention, and the user's data that they may quote.

    Both are read only when a sentence seems to contain a secret.
    """

    def __init__(self, names: Iterable[str], data: object = None) -> None:
        self._given_names = names
        self._data = data

    def redact(self, sentence: str) -> str:
        """Return a built-in sentence without credentials. Each value that it quotes must be in the data."""
        return without_credentials(sentence, is_public=self._is_mention)

    def redact_with_literals(self, sentence: str) -> str:
        """Return a built-in sentence without credentials. It may quote other values too, in backticks or braces."""
        return without_credentials(sentence, is_public=self._is_mention_in_prose)

    def redact_foreign(self, sentence: str, components: frozenset[str] = frozenset()) -> str:
        """Return a plugin's sentence without credentials. It may quote anything, so names need single quotes."""
        return without_credentials(sentence, components, self._is_quoted_mention)

    def _is_mention(self, name: re.Match[str]) -> bool:
        """Return whether the match is a declared name that isn't followed by a secret from the user's data."""
        is_assignment = not name[0].endswith(" ")
        if is_assignment or _last_segment(name[1]) not in self._names:
            return False
        following = name.string[name.end() : name.end() + _SEARCHED_LENGTH]
        if _comparable(following).startswith(self._secret_starts):
            return False
        # The sentence may have truncated the secret with an ellipsis.
        shortened = _comparable(re.split(_ELLIPSIS, following)[0]).rstrip()
        return not any(start.startswith(shortened) for start in self._secret_starts)

    def _is_mention_in_prose(self, name: re.Match[str]) -> bool:
        """Return whether the match merely mentions a declared name, outside backticks, braces and double quotes."""
        literals = re.compile(_LITERAL).finditer(name.string, 0, name.end(1))
        return self._is_mention(name) and all(literal.end() <= name.start() for literal in literals)

    def _is_quoted_mention(self, name: re.Match[str]) -> bool:
        """Return whether the match is a declared name in single quotes followed by prose: `'auth': calls hang`."""
        is_quoted = name.string.startswith(("':", "',"), name.end(1))
        continues_as_prose = re.compile(_PROSE).match(name.string, name.end()) is not None
        return is_quoted and continues_as_prose and self._is_mention_in_prose(name)

    @cached_property
    def _names(self) -> frozenset[str]:
        return frozenset(map(_last_segment, self._given_names))

    @cached_property
    def _secret_starts(self) -> tuple[str, ...]:
        """Return the first few characters of each secret in the user's data, normalised for comparison."""
        texts = set(texts_in(self._data, lambda key: _last_segment(key) in self._names))
        starts = {_comparable(secret)[:_COMPARED_LENGTH] for text in texts for secret in credentials_in(text)}
        return tuple(filter(None, starts))


def declared_names(data: object) -> Iterator[str]:
    """Yield the names in a manifest: the keys of components, flows and other mappings, and values such as owners."""
    for key, value in _entries(data):
        if isinstance(value, dict):
            yield key
        elif key and isinstance(value, str) and " " not in value:
            yield value


def texts_in(data: object, is_secret_key: Callable[[str], bool]) -> Iterator[str]:
    """Yield the keys and texts of a tree, and `key: value` where only the key shows that the value is a secret."""
    for key, value in _entries(data):
        yield key
        if isinstance(value, str):
            yield value
        if key and not isinstance(value, dict) and is_secret_key(key):
            yield f"{key}: {value}"


def _entries(data: object) -> list[tuple[str, object]]:
    """Return each value of a tree with its key, which is "" for the root and for list items."""
    entries = [("", data)]
    # The list grows during the loop, which visits the tree breadth first.
    for _, node in entries:
        if isinstance(node, list):
            entries += [("", item) for item in node]
        elif isinstance(node, dict):
            entries += zip(map(str, node), node.values(), strict=True)
    return entries


def _last_segment(name: str) -> str:
    """Return `auth` for `Auth`, `events/auth` and `aws_db_instance.auth`."""
    return re.split(r"[./ ]", name)[-1].lower()


def _comparable(text: str) -> str:
    """Return the words and signs of a text in lower case and without quotes, each followed by a space."""
    return "".join(f"{word} " for word in re.findall(_WORD_OR_SIGN, text.lower()))
