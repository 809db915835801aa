"""Finds safeguards that are configured but don't work.

`drafting/verdicts.py` adds them to the draft for OPS115.
"""

from __future__ import annotations

from archlint.common.records import dataclass
from archlint.production.parts import Origin


@dataclass(frozen=True, slots=True)
class NoEffect:
    """A safeguard without effect. `name` is its key; the other fields are those of an entry of `no_effect`."""

    name: str
    because: str
    origin: Origin
    instead: str | None = None
    meant_for: str | None = None
