"""The steps of a critical path, and the steps below a call, scaled to the share of requests that get there."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from functools import cached_property
from typing import Any

from msgspec import Struct

from archlint.analysis.formulas.tail import LatencyTerm, Quantiles
from archlint.system.elements import Call

EXACT = 30
"""Up to this many answers below a call, each product of shares is kept exactly. There is one for each path."""

SHARES_OF_TEN = 12
"""With more answers, shares are rounded to this many values per factor of ten."""

type Way = tuple[tuple[Step, ...], ...]
"""The stages of the calls that one kind of request makes."""


class Transit(Struct, frozen=True):
    """What a call spends on its way: a round trip between regions, and the proxies that it passes.

    `between_regions` is from the caller's farthest region, and infinite where the link declares no time.
    """

    between_regions: float = 0.0
    proxies: tuple[Quantiles, ...] = ()

    def at(self, q: float) -> float:
        """Return the seconds between regions plus each proxy's latency at quantile q, which is at least its mean."""
        return self.between_regions + sum(max(proxy.least(q), proxy.mean) for proxy in self.proxies)


DIRECT = Transit()


class Step(Struct, frozen=True):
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
        """Scale the call sequences in `whole` to the `share` of requests that make them.

        `answers` is the number of downstream responses. `others` caches the copies for other shares.
        """
        self._unscaled = whole
        self._response_count = answers
        self.share = share
        self._by_share = {share: self} if others is None else others

    def at(self, share: float) -> DownstreamCalls:
        """Return these call sequences, scaled to a different share of all requests."""
        if share not in self._by_share:
            self._by_share[share] = DownstreamCalls(self._unscaled, self._response_count, share, self._by_share)
        return self._by_share[share]

    def whole(self) -> DownstreamCalls:
        """Return these call sequences as if every request made them."""
        return self.at(1.0)

    def at_least(self, rare: float = 0.0) -> DownstreamCalls:
        """Return these ways with the share rounded down, for a lower bound. A share below `rare` becomes 0."""
        return self._with_rounded_share(rare, up=False)

    def at_most(self, rare: float = 0.0) -> DownstreamCalls:
        """Return these ways with the share rounded up, for an upper bound. A share below `rare` becomes 0."""
        return self._with_rounded_share(rare, up=True)

    def _with_rounded_share(self, rare: float, *, up: bool) -> DownstreamCalls:
        """Return these calls with their share of requests rounded, which limits the number of cached copies.

        A share below `rare` becomes 0. Others snap to a logarithmic grid, unless the call tree is small.
        """
        if self.share < rare:
            return self.at(0.0)
        is_small_tree = self._response_count <= EXACT
        if is_small_tree or not self.share:
            return self
        steps_per_decade = SHARES_OF_TEN
        position = round(math.log10(self.share) * steps_per_decade, 9)
        grid_step = math.ceil(position) if up else math.floor(position)
        return self.at(10 ** (grid_step / steps_per_decade))

    def __len__(self) -> int:
        return len(self._unscaled)

    def __iter__(self) -> Iterator[Way]:
        return iter(self._ways)

    def __getitem__(self, index: Any) -> Any:
        return self._ways[index]

    @cached_property
    def _ways(self) -> Sequence[Way]:
        """Return the call sequences, with each step's share multiplied by this object's `share`."""
        if self.share == 1:
            return self._unscaled
        return [tuple(tuple(map(self._scaled_step, stage)) for stage in way) for way in self._unscaled]

    def _scaled_step(self, step: Step) -> Step:
        """Return the step and its downstream calls, with their share of requests multiplied by `self.share`."""
        part = step.part
        share = self.share * step.part.share
        below = step.ways.at(share) if step.ways else ()
        return Step(step.call, LatencyTerm(part.latency, share, part.count, part.parallel), below, step.transit)
