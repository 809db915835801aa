"""Looks up where deployed things name each other, in `references.tsv`."""

from __future__ import annotations

from functools import cache
from itertools import product

from msgspec import Struct

from archlint.knowledge.parsing import rows_of

Keys = tuple[str, ...]


class ReferenceField(Struct, frozen=True):
    """A row of the table, whose header describes the columns. `names` has each alternative of `name`."""

    names: tuple[Keys, ...]
    target: str
    scope: str
    is_closed: bool


def fields_of(user: str) -> dict[Keys, list[ReferenceField]]:
    """Return the fields by which a kind of thing refers to others, by the path of their mapping."""
    return fields_by_user().get(user, {})


@cache
def fields_by_user() -> dict[str, dict[Keys, list[ReferenceField]]]:
    by_user: dict[str, dict[Keys, list[ReferenceField]]] = {}
    for users, path, name, target, scope, names_set in rows_of("references.tsv"):
        field = ReferenceField(_alternatives(name), target, scope, is_closed=names_set == "closed")
        for user, keys in product(users.split(), _alternatives(path)):
            by_user.setdefault(user, {}).setdefault(keys, []).append(field)
    return by_user


def _alternatives(path: str) -> tuple[Keys, ...]:
    """Return the paths that a pattern means: `a.b|c` is `a.b` and `a.c`."""
    steps = [] if path == "-" else [step.split("|") for step in path.split(".")]
    return tuple(product(*steps))
