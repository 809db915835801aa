"""Represents sets as bit masks, so that a union or a comparison takes one step."""

from __future__ import annotations

from collections.abc import Hashable, Sequence
from itertools import compress

SPARSE = 16
"""If fewer than one in this many bits are set, searching for set bits is quicker than testing all bits."""

_FLAGS = bytes.maketrans(b"01", b"\0\1")


def chosen[T](values: Sequence[T], bits: int) -> list[T]:
    """Return the values at the positions of the set bits, the lowest position first."""
    if bits.bit_count() * SPARSE > bits.bit_length():
        # One byte per bit, lowest first, so that `compress` does the loop.
        selectors = f"{bits:b}".encode()[::-1].translate(_FLAGS)
        return list(compress(values, selectors))
    selected = []
    while bits:
        position = bits.bit_length() - 1
        selected.append(values[position])
        bits ^= 1 << position
    return selected[::-1]


class Bits[N: Hashable]:
    """A mapping between members and bits. Members get their bits in the order of first use."""

    def __init__(self) -> None:
        self.members: list[N] = []
        self._positions: dict[N, int] = {}

    def of(self, *members: N) -> int:
        """Return the bit mask of the members. A new member gets the next free bit."""
        bits = 0
        for member in members:
            position = self._positions.setdefault(member, len(self.members))
            if position == len(self.members):
                self.members.append(member)
            bits |= 1 << position
        return bits

    def named(self, bits: int) -> list[N]:
        """Return the members whose bits are set in the mask."""
        return chosen(self.members, bits)
