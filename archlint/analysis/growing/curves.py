"""Offered load as a function of the multiple: what `Part` and `Amount` are at one multiple.

Jobs and timers lift the line. Rate limits and slow consumers bend it.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence

from archlint.analysis.formulas.polyline import Polyline
from archlint.analysis.load.propagation import READ, WRITE, Amount, Part
from archlint.records import dataclass

PARTS = ("total", "reads", "writes")


@dataclass(frozen=True, slots=True)
class Curve:
    """Up to the multiple `known_above` a term is missing, and the line is a lower bound."""

    line: Polyline
    known_above: float = -math.inf

    @classmethod
    def through(cls, samples: Sequence[tuple[float, Part]]) -> Curve:
        """Straight from each multiple to the next."""
        unknown = (at for at, part in samples if not part.complete)
        known_above = max(unknown, default=-math.inf) if samples[-1][1].complete else math.inf
        return cls(Polyline.through([(at, part.value) for at, part in samples]), known_above)

    @classmethod
    def sum(cls, terms: Iterable[tuple[Curve, float]]) -> Curve:
        """A factor of 0 adds nothing, known or not."""
        counted = [(curve, factor) for curve, factor in terms if factor]
        if len(counted) == 1 and counted[0][1] == 1:
            return counted[0][0]
        known_above = max((curve.known_above for curve, _ in counted), default=-math.inf)
        return cls(Polyline.sum((curve.line, factor) for curve, factor in counted), known_above)

    def capped(self, most: float) -> Curve:
        """What gets past a limit. That is known as soon as the known terms alone fill it."""
        if most == math.inf:
            return self
        return Curve(self.line.capped(most), min(self.known_above, self.line.passes(most)))

    def at(self, multiple: float) -> Part:
        return Part(self.line.at(multiple), multiple > self.known_above)


UNKNOWN = Curve(Polyline(), math.inf)


@dataclass(frozen=True, slots=True)
class Term:
    """`factor` times a curve, all of it of one `access`, or of an unknown one."""

    curve: Curve
    access: str | None
    factor: float = 1.0


@dataclass(frozen=True, slots=True)
class Curves:
    """All of a load, and the parts whose access is known. `sources` counts the terms."""

    total: Curve
    reads: Curve
    writes: Curve
    sources: int

    @classmethod
    def sum(cls, terms: Sequence[Term]) -> Curves:
        def of(access: str) -> Curve:
            others = [(UNKNOWN, term.factor) for term in terms if term.access not in (READ, WRITE)]
            return Curve.sum([*((term.curve, term.factor) for term in terms if term.access == access), *others])

        return cls(Curve.sum((term.curve, term.factor) for term in terms), of(READ), of(WRITE), len(terms))

    @classmethod
    def through(cls, samples: Sequence[tuple[float, Amount]]) -> Curves:
        """Straight from each multiple to the next."""
        total, reads, writes = (Curve.through([(at, getattr(one, name)) for at, one in samples]) for name in PARTS)
        return cls(total, reads, writes, samples[-1][1].sources)

    def part(self, name: str) -> Curve:
        """One of `PARTS`; unknown where nothing arrives that is known of."""
        return getattr(self, name) if self.sources else UNKNOWN

    def at(self, multiple: float) -> Amount:
        return Amount(self.total.at(multiple), self.reads.at(multiple), self.writes.at(multiple), self.sources)


NO_LOAD = Curves.sum(())
