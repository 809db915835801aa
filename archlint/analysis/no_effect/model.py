"""A declared fact that has no effect."""

from __future__ import annotations

from typing import NamedTuple

from archlint.system.elements import Element

KEEP_ONE = "Keep the value that matches production, and remove the other."
"""The Fix for two values of one fact."""


class NoEffect(NamedTuple):
    """The `field` of the element `at` has no effect, `because` of a whole clause. `write` is the Fix.

    `matters` means that a load, a limit, a guarantee or one of the three risks rests on the fact. `shown` is the fact
    in the message, if that is more than the field. `key` tells several findings at one field apart.
    """

    at: Element
    field: str
    because: str
    write: str
    matters: bool = True
    shown: str = ""
    key: str = ""
