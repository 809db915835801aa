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
        """Return one of archlint's own sentences with credentials hidden, and declared names such as `auth` kept.

        The sentence may only quote values from this object's data, because that is where known secrets are looked up.
        """
        return without_credentials(sentence, is_public=self._is_mention)

    def redact_with_literals(self, sentence: str) -> str:
        """Return a built-in sentence without credentials. It may quote other values too, in backticks or braces."""
        return without_credentials(sentence, is_public=self._is_mention_in_prose)

    def redact_foreign(self, sentence: str, components: frozenset[str] = frozenset()) -> str:
        """Return a plugin's sentence without credentials. It may quote anything, so names need single quotes."""
        return without_credentials(sentence, components, self._is_quoted_mention)

    def _is_mention(self, match: re.Match[str]) -> bool:
        """Return whether the match is a declared name that isn't followed by a secret from the user's data.

        In `auth: calls hang`, the match is `auth: `. It looks like the key of a credential, but may name a component.
        """
        key_with_separator, key = match.group(0, 1)
        is_assignment = not key_with_separator.endswith(" ")  # as in `auth=...`
        if is_assignment or _last_segment(key) not in self._names:
            return False
        following = match.string[match.end() : match.end() + _SEARCHED_LENGTH]
        if _comparable(following).startswith(self._secret_starts):
            return False
        # The sentence may have truncated the secret with an ellipsis.
        shortened = _comparable(re.split(_ELLIPSIS, following)[0]).rstrip()
        return not any(start.startswith(shortened) for start in self._secret_starts)

    def _is_mention_in_prose(self, match: re.Match[str]) -> bool:
        """Return whether the match merely mentions a declared name, outside backticks, braces and double quotes."""
        sentence = match.string
        end_of_name = match.end(1)
        literals = re.compile(_LITERAL).finditer(sentence, 0, end_of_name)
        return self._is_mention(match) and all(literal.end() <= match.start() for literal in literals)

    def _is_quoted_mention(self, match: re.Match[str]) -> bool:
        """Return whether the match is a declared name in single quotes followed by prose: `'auth': calls hang`."""
        sentence = match.string
        end_of_name = match.end(1)
        is_quoted = sentence.startswith(("':", "',"), end_of_name)
        continues_as_prose = re.compile(_PROSE).match(sentence, match.end()) is not None
        return is_quoted and continues_as_prose and self._is_mention_in_prose(match)

    @cached_property
    def _names(self) -> frozenset[str]:
        return frozenset(map(_last_segment, self._given_names))

    @cached_property
    def _secret_starts(self) -> tuple[str, ...]:
        """Return the first few characters of each secret in the user's data, normalised for comparison."""
        # A declared name such as `auth` may also be the key of a real secret, so include the values under such keys.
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
