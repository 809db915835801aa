"""A release of a Helm chart whose templates were all rendered: the values that it got, and those that it reads."""

from __future__ import annotations

from collections.abc import Callable

from archlint.production.parts import Part
from archlint.records import dataclass

Path = tuple[str, ...]

RELEASE = "x-archlint-release"
"""Under this key a rendered workload names its entry of `Production.charts`, so that patches and new names keep it."""
FORMER_NAMES = "x-archlint-former-names"
"""Under this key the workload of a packed, well-known chart lists the names that its values alone give.

Version 0.1 drafted it so, and its baselines have these names.
"""


@dataclass(frozen=True, slots=True)
class RenderedChart:
    """`layers` are the values that the team can change, the lowest first; `values` are all as one, over `defaults`."""

    defaults: Part
    layers: tuple[Part, ...]
    values: Part
    read: set[Path]
    """A path reads all below it, unless it is only a condition: that ends in an empty step."""
    foreign: frozenset[str]
    """The keys at the top that are for other charts."""
    is_off: Callable[[Part], bool]
    """Whether a section is switched off, as Helm reads it."""
