"""What is known of a problem of production."""

from __future__ import annotations

from typing import Literal, get_args

from msgspec import Struct

from archlint.knowledge.facts import spelled
from archlint.knowledge.technology import Source

Kind = Literal["hard-problem", "failure-mode", "severity"]
KINDS: tuple[Kind, ...] = get_args(Kind)


class Problem(Struct, frozen=True):
    """`figure` says at which number it hurts, `looks` what the one on call sees.

    `first` are steps for an incident, `avoid` what makes it worse, `prevent` what to build. `checks` are the codes, or
    their beginnings, of the checks that find its causes in a manifest.
    """

    kind: Kind
    id: str
    name: str
    says: str
    figure: str
    looks: str
    first: tuple[str, ...]
    sources: tuple[Source, ...]
    avoid: tuple[str, ...] = ()
    prevent: tuple[str, ...] = ()
    aliases: tuple[str, ...] = ()
    checks: tuple[str, ...] = ()

    def is_called(self, name: str) -> bool:
        """Return whether `name` is the id, name or an alias, ignoring case, hyphens for spaces, and a plural `s`."""
        normal_name = spelled(name).removesuffix("s")
        return normal_name in (spelled(own_name).removesuffix("s") for own_name in (self.id, self.name, *self.aliases))
