"""Recognises schedulers: programs that start periodic tasks, and do so twice if they run twice."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from archlint.common.name_words import words_of_name
from archlint.knowledge.words import word_list, word_set
lazy from archlint.production.identity import Address
lazy from archlint.production.parts import Part

_MAX_LENGTH = 20_000
_MAX_DEPTH = 12
_COMMAND_KEYS = ("command", "args", "entrypoint", "cmd")
_NAMES = word_set("name of a scheduler")
_ROLES = re.compile("|".join(word_list("role of a scheduler")), re.IGNORECASE)
_ROLE_VARIABLES = word_set("variable of a role")
_LOCKS = re.compile("|".join(word_list("lock of a scheduler")), re.IGNORECASE)


def names_a_lock(texts: Iterable[str]) -> bool:
    """Return whether one of the texts mentions a lock for a scheduler."""
    return any(_LOCKS.search(text[:_MAX_LENGTH]) for text in texts)


def is_role_variable(name: str) -> bool:
    """Return whether a variable of this name, such as `APP_ROLE`, chooses what an image runs."""
    return name.upper().rpartition("_")[2] in _ROLE_VARIABLES


def is_scheduler_role(text: str) -> bool:
    """Return whether a role, or the name of a start script, certainly means a scheduler without a lock."""
    return _ROLES.fullmatch(text.rpartition("/")[2].removesuffix(".sh")) is not None


def has_scheduler_name(name: str) -> bool:
    """Return whether the last word of a name, such as `billing-cron`, is one that teams give to schedulers."""
    words = words_of_name(name[-_MAX_LENGTH:], digits="attach")
    while words and words[-1] in word_set("ending of a workload's name"):
        words.pop()
    return bool(words) and words[-1] in _NAMES


def may_be_scheduler(address: Address, settings: Part) -> bool:
    """Return whether a workload's name, command or role suggests a scheduler, and its settings name no lock."""
    texts = list(_keys_and_texts("", settings, _MAX_DEPTH))
    names = [address.name, str(address.key), settings["name"].text() or ""]
    if address.modules:
        innermost_module, _ = address.modules[-1]
        names.append(innermost_module)
    for key, text in texts:
        if key in _COMMAND_KEYS or (key.isupper() and is_role_variable(key)):
            names.append(text)
    if not any(has_scheduler_name(name.removesuffix(".sh").removesuffix(".py")) for name in names):
        return False
    return not names_a_lock(f"{key}={text}" for key, text in texts)


def _keys_and_texts(key: str, part: Part, depth: int) -> Iterator[tuple[str, str]]:
    """Yield each scalar of a tree with its key. `{name: A, value: b}` counts as `A: b`."""
    if text := part.text():
        yield key, text
    elif part["name"].text() and part["value"].text():
        yield part["name"].text() or "", part["value"].text() or ""
    elif depth:
        for inner_key, inner in (*part.items(), *((key, item) for item in part.each())):
            yield from _keys_and_texts(inner_key, inner, depth - 1)
