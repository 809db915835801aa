"""The steps of a critical path, and the steps below a call, scaled to the share of requests that get there."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import Any, TypeAlias

from archlint.analysis.formulas.tail import LatencyTerm, Quantiles
from archlint.records import dataclass
from archlint.system.elements import Call

EXACT = 30
"""Up to this many answers below a call, each product of shares is kept exactly. There is one for each path."""

SHARES_OF_TEN = 12
"""With more answers, shares are rounded to this many values per factor of ten."""

Way: TypeAlias = "tuple[tuple[Step, ...], ...]"
"""The stages of the calls that one kind of request makes."""


@dataclass(frozen=True, slots=True)
class Transit:
    """What a call spends on its way: a round trip between regions, and the proxies that it passes.

    `between_regions` is from the caller's farthest region, and infinite where the link declares no time.
    """

    between_regions: float = 0.0
    proxies: tuple[Quantiles, ...] = ()

    def at(self, q: float) -> float:
        """Return the seconds on the way at the quantile q, as far as the proxies declare them."""
        return self.between_regions + sum(max(proxy.least(q), proxy.mean) for proxy in self.proxies)


DIRECT = Transit()


@dataclass(frozen=True, slots=True)
class Step:
    """One call on a critical path, as a part of the total latency.

    `ways` are the calls that its target makes, if the target declares no latency: one way for each kind of request.
    """

    call: Call
    part: LatencyTerm
    ways: DownstreamCalls | tuple[()] = ()
    transit: Transit = DIRECT


class DownstreamCalls(Sequence[Way]):
    """The call sequences (ways) that a call's target makes, for a share of all requests. They are built lazily."""

    def __init__(
        self,
        whole: tuple[Way, ...],
        answers: int,
        share: float = 1.0,
        others: dict[float, DownstreamCalls] | None = None,
    ) -> None:
        """Scale `whole`, the ways if every request gets there, to a share. `others` caches other shares."""
        self._whole = whole
        self._answers = answers
        self.share = share
        self._others = {share: self} if others is None else others

    def at(self, share: float) -> DownstreamCalls:
        """Return these call sequences, scaled to a different share of all requests."""
        if share not in self._others:
            self._others[share] = DownstreamCalls(self._whole, self._answers, share, self._others)
        return self._others[share]

    def whole(self) -> DownstreamCalls:
        """Return these ways for all requests, for a measure that does not depend on the share."""
        return self.at(1.0)

    def at_least(self, rare: float = 0.0) -> DownstreamCalls:
        """Return these ways with the share rounded down, for a lower bound. A share below `rare` becomes 0."""
        return self._with_rounded_share(rare, up=False)

    def at_most(self, rare: float = 0.0) -> DownstreamCalls:
        """Return these ways with the share rounded up, for an upper bound. A share below `rare` becomes 0."""
        return self._with_rounded_share(rare, up=True)

    def _with_rounded_share(self, rare: float, *, up: bool) -> DownstreamCalls:
        """Return these ways with the share rounded to a logarithmic grid, to limit the number of distinct shares."""
        if self.share < rare:
            return self.at(0.0)
        if self._answers <= EXACT or not self.share:
            return self
        steps = round(math.log10(self.share) * SHARES_OF_TEN, 9)
        return self.at(10 ** ((math.ceil(steps) if up else math.floor(steps)) / SHARES_OF_TEN))

    def __len__(self) -> int:
        return len(self._whole)

    def __iter__(self) -> Iterator[Way]:
        return iter(self._ways)

    def __getitem__(self, index: Any) -> Any:
        return self._ways[index]

    @cached_property
    def _ways(self) -> Sequence[Way]:
        """Return the call sequences, with each step's share multiplied by this object's `share`."""
        if self.share == 1:
            return self._whole
        return [tuple(tuple(map(self._scaled_step, stage)) for stage in way) for way in self._whole]

    def _scaled_step(self, step: Step) -> Step:
        part = step.part
        share = self.share * step.part.share
        below = step.ways.at(share) if step.ways else ()
        return Step(step.call, LatencyTerm(part.latency, share, part.count, part.parallel), below, step.transit)
