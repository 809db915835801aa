"""Finds safeguards that are configured but don't work.

`drafting/verdicts.py` adds them to the draft for OPS115.
"""

from __future__ import annotations

from msgspec import Struct

from archlint.production.parts import Origin


class NoEffect(Struct, frozen=True):
    """A safeguard without effect. `name` is its key; the other fields are those of an entry of `no_effect`."""

    name: str
    because: str
    origin: Origin
    instead: str | None = None
    meant_for: str | None = None
