"""Sets as the bits of a number: to join or to compare two takes one step."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from itertools import compress
from typing import Generic, TypeVar

N = TypeVar("N", bound=Hashable)
T = TypeVar("T")

SPARSE = 16
"""Where fewer than one in so many bits are set, it is quicker to look for them than to look at all."""

_FLAGS = bytes.maketrans(b"01", b"\0\1")


def chosen(values: Sequence[T], bits: int) -> list[T]:
    """The values at the positions of the set bits, the lowest first."""
    if bits.bit_count() * SPARSE > bits.bit_length():
        return list(compress(values, f"{bits:b}".encode()[::-1].translate(_FLAGS)))
    found = []
    while bits:
        position = bits.bit_length() - 1
        found.append(values[position])
        bits ^= 1 << position
    return found[::-1]


class Bits(Generic[N]):
    """Gives each member a bit, in the order in which they are first named."""

    def __init__(self) -> None:
        self.members: list[N] = []
        self._positions: dict[N, int] = {}

    def of(self, *members: N) -> int:
        bits = 0
        for member in members:
            position = self._positions.setdefault(member, len(self.members))
            if position == len(self.members):
                self.members.append(member)
            bits |= 1 << position
        return bits

    def named(self, bits: int) -> list[N]:
        return chosen(self.members, bits)
