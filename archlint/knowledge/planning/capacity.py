"""What one unit of a technology serves, as a range."""

from __future__ import annotations

from typing import Literal, NamedTuple, get_args

from archlint.knowledge.source import Source

Serves = Literal["reads", "writes", "operations", "transactions", "requests", "messages", "data", "scanned", "units"]
Each = Literal["vcpu", "primary", "node", "shard", "partition", "queue", "stream", "process", "cluster", "other"]
Basis = Literal["measured", "guide", "quota", "computed", "estimate"]
SERVES: tuple[Serves, ...] = get_args(Serves)
EACH: tuple[Each, ...] = get_args(Each)
BASES: tuple[Basis, ...] = get_args(Basis)


class Capacity(NamedTuple):
    """`low`, `usual` and `high` are in `unit`, for one of `each`: of `vcpu` processors where that is known.

    Plan with `low` where the conditions are unknown. `ask`: too wide a range to choose a design by.
    """

    technology: str
    serves: Serves
    each: Each
    unit: str
    low: float
    usual: float
    high: float
    basis: Basis
    per: str
    metric: str
    conditions: str
    moves: str
    confidence: str
    source: Source
    vcpu: float | None = None
    ask: bool = False

    @property
    def key(self) -> tuple[str, str, str, float | None]:
        """Return what identifies the capacity: one in a later file with the same key replaces it."""
        return self.technology, self.serves, self.each, self.vcpu
