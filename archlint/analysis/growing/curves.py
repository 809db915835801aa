"""Represents load as a function of the load multiple. At one multiple, a curve gives a `RunningSum` or `Amount`.

Jobs and timers lift the line. Rate limits and slow consumers bend it.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence

from msgspec import Struct

from archlint.analysis.formulas.polyline import Polyline
from archlint.analysis.load.rates.propagation import READ, WRITE, Amount, RunningSum

PARTS = ("total", "reads", "writes")


class Curve(Struct, frozen=True):
    """A load at every multiple. Up to the multiple `known_above`, a term is missing and `line` is a lower bound."""

    line: Polyline
    known_above: float = -math.inf

    @classmethod
    def through(cls, samples: Sequence[tuple[float, RunningSum]]) -> Curve:
        """Return the curve that joins the samples of (multiple, load) with straight lines."""
        unknown = (multiple for multiple, part in samples if not part.complete)
        _, last_load = samples[-1]
        # The multiple above which the load is fully known: -inf if it always is, and inf if it never is.
        known_above = max(unknown, default=-math.inf) if last_load.complete else math.inf
        return cls(Polyline.through([(multiple, part.value) for multiple, part in samples]), known_above)

    @classmethod
    def sum(cls, terms: Iterable[tuple[Curve, float]]) -> Curve:
        """Return the sum of the curves, each times its factor. A factor of 0 also drops an unknown curve."""
        counted = [(curve, factor) for curve, factor in terms if factor]
        if len(counted) == 1:
            only_curve, only_factor = counted[0]
            if only_factor == 1:
                return only_curve
        known_above = max((curve.known_above for curve, _ in counted), default=-math.inf)
        return cls(Polyline.sum((curve.line, factor) for curve, factor in counted), known_above)

    def capped(self, most: float) -> Curve:
        """Return the load that gets through a limit of `most`.

        Once the known part of a load fills the limit, its unknown part no longer matters.
        """
        if most == math.inf:
            return self
        reaches_limit_at = self.line.passes(most)
        return Curve(self.line.capped(most), known_above=min(self.known_above, reaches_limit_at))

    def at(self, multiple: float) -> RunningSum:
        """Return the load at this multiple, and whether that load is complete."""
        return RunningSum(self.line.at(multiple), multiple > self.known_above)


UNKNOWN = Curve(Polyline(), math.inf)


class Term(Struct, frozen=True):
    """A curve times a `factor`. All of the load has one `access`, which is None if unknown."""

    curve: Curve
    access: str | None
    factor: float = 1.0


class Curves(Struct, frozen=True):
    """The curves of a load: its total, and its known reads and writes. `sources` counts the terms."""

    total: Curve
    reads: Curve
    writes: Curve
    sources: int

    @classmethod
    def sum(cls, terms: Sequence[Term]) -> Curves:
        """Return the sum of the terms. A term with unknown access makes the reads and writes incomplete."""

        def sum_for_access(access: str) -> Curve:
            unknown_terms = [(UNKNOWN, term.factor) for term in terms if term.access not in (READ, WRITE)]
            return Curve.sum([*((term.curve, term.factor) for term in terms if term.access == access), *unknown_terms])

        return cls(
            Curve.sum((term.curve, term.factor) for term in terms),
            sum_for_access(READ),
            sum_for_access(WRITE),
            len(terms),
        )

    @classmethod
    def through(cls, samples: Sequence[tuple[float, Amount]]) -> Curves:
        """Return the curves that join the samples of (multiple, load) with straight lines."""
        total, reads, writes = (
            Curve.through([(multiple, getattr(amount, name)) for multiple, amount in samples]) for name in PARTS
        )
        _, last_amount = samples[-1]
        return cls(total, reads, writes, last_amount.sources)

    def part(self, name: str) -> Curve:
        """Return the curve for "total", "reads" or "writes", or UNKNOWN if no source of load is known."""
        return getattr(self, name) if self.sources else UNKNOWN

    def at(self, multiple: float) -> Amount:
        """Return the total, reads and writes at this multiple."""
        return Amount(self.total.at(multiple), self.reads.at(multiple), self.writes.at(multiple), self.sources)


NO_LOAD = Curves.sum(())
