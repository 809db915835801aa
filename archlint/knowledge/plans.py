"""The plans or sizes of a technology, and the setting that declares which one a component has."""

from __future__ import annotations

import re
from collections.abc import Mapping
from fnmatch import fnmatchcase
from typing import NamedTuple

_IGNORED = r"[\s_-]+|\.0$"


class Plans(NamedTuple):
    """`key` is the vendor's word in `settings`, and `also` has other words for it.

    `names` has the smallest plan first. A `*` in a name stands for any text, such as the generation of a machine.
    `with_standby` is the smallest plan that fails over, where only a change of plan adds a standby.
    `same_size_with_standby` replaces it for the plans that are larger than that one.
    """

    key: str = "tier"
    also: tuple[str, ...] = ()
    names: tuple[str, ...] = ()
    aliases: Mapping[str, str] = frozendict()
    with_standby: str | None = None
    same_size_with_standby: Mapping[str, str] = frozendict()

    @property
    def field(self) -> str:
        return f"settings.{self.key}"

    def named(self, stated: str) -> str | None:
        """Return the plan that a setting's value means, or None.

        `heroku-postgresql:Standard-0` is `standard-0`, and `B1ms` is `B_Standard_B1ms`.
        """
        value = _plain_plan(stated.rpartition(":")[2])
        spellings = {**{name: name for name in self.names}, **self.aliases}
        for name, plan in spellings.items():
            if fnmatchcase(value, _plain_plan(name)):
                return plan
        shortened = [name for name in self.names if value in _without_prefixes(name)]
        return shortened[0] if len(shortened) == 1 else None


def _without_prefixes(name: str) -> list[str]:
    """Return the normalised suffixes after each underscore: `B_Standard_B1ms` gives `standardb1ms` and `b1ms`."""
    words = name.split("_")
    return [_plain_plan("".join(words[start:])) for start in range(1, len(words))]


def _plain_plan(name: str) -> str:
    """Return a name in lower case without separators. 4.0 is 4, but 2.5 is not 25."""
    return re.sub(_IGNORED, "", name.lower())
