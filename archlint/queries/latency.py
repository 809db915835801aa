"""Checks a latency target: what to expect, where the time goes, and what would be enough."""

from __future__ import annotations

import math
from functools import partial
from typing import ClassVar

from msgspec import Struct

from archlint.analysis.analyses import Analyses, with_typical_round_trips
from archlint.analysis.formulas.tail import share_quantile
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.replication.strong_writes import waits_for_regions
from archlint.analysis.requests.objectives import LatencyLimit
from archlint.analysis.timing.critical_path import Path
from archlint.analysis.timing.steps import Step
from archlint.checks.laws.load.latency_budgets import describe_timeout_in_bound
from archlint.manifest.formatting import rounded_down
from archlint.system.elements import Flow
from archlint.system.naming import name_targets

NAMED = 5


class SlowCall(Struct, frozen=True):
    """A component called `calls` times in sequence per request. `seconds` is one call's latency at the quantile.

    `needs` is the latency in seconds at which the declared calls would meet the SLO with no other change. It is None if
    they already meet it, or never could.
    """

    name: str
    seconds: float
    calls: int
    needs: float | None
    _quoted_name: str = ""
    _caller: str = ""
    _is_in_every_request: bool = True

    @property
    def caller(self) -> str:
        return self._caller

    @property
    def is_in_every_request(self) -> bool:
        return self._is_in_every_request

    @property
    def quoted_name(self) -> str:
        return self._quoted_name


class Latency(Struct, frozen=True):
    """A latency target for one quantile, and the known latency bounds, in seconds. `most` is None if unbounded.

    `mean` is only set if it exceeds the target. Rare, very slow requests could explain that, but seldom do.
    """

    JSON_KEYS: ClassVar[dict[str, str]] = {"target": "promised"}

    quantile: str
    target: float
    least: float
    most: float | None
    met: bool | None
    spenders: tuple[SlowCall, ...] = ()
    mean: float | None = None
    _typical_network_time: float = 0.0
    _timeout_note: str = ""
    _is_sum_of_calls: bool = False

    @property
    def is_sum_of_calls(self) -> bool:
        """Return whether `most` leaves out the entry point's own time, because it declares no latency."""
        return self._is_sum_of_calls

    @property
    def timeout_note(self) -> str:
        """Return why `most` includes a timeout, or "" if it doesn't."""
        return self._timeout_note

    @property
    def default_over_target(self) -> float | None:
        """Return the assumed cross-region time in seconds if it exceeds an undecided target, or None."""
        is_in_doubt = self.met is None and exceeds(self._typical_network_time, self.target)
        return self._typical_network_time if is_in_doubt else None


def latency(analyses: Analyses, flow: Flow, limit: LatencyLimit) -> Latency:
    """Return the bounds on a flow's latency at one quantile, and whether they meet the target."""
    bounds = analyses.latencies.bounds(flow, limit.q, limit.seconds)
    lower_bound = max(bounds.least, _time_between_regions(analyses, flow, bounds.path, limit))
    with_default_round_trips = with_typical_round_trips(analyses, flow.system)
    typical_network_time = 0.0
    if with_default_round_trips:
        analyses_with_defaults = with_default_round_trips[0]
        typical_network_time = _time_between_regions(analyses_with_defaults, flow, bounds.path, limit)
    # Default round-trip times only raise the upper bound, because an assumption can't prove a miss.
    upper_bound = max(bounds.most, lower_bound, typical_network_time)

    met: bool | None = True
    if exceeds(lower_bound, limit.seconds):
        met = False
    elif exceeds(upper_bound, limit.seconds):
        met = None
    is_sum_of_calls = upper_bound < math.inf and bounds.most_at_entry == math.inf
    return Latency(
        quantile=limit.name,
        target=limit.seconds,
        least=lower_bound,
        most=None if upper_bound == math.inf else upper_bound,
        met=met,
        spenders=_slowest_calls(bounds.path, limit.q, limit.seconds - bounds.in_networks, met=bool(met)),
        mean=bounds.mean if exceeds(bounds.mean, limit.seconds) else None,
        _typical_network_time=typical_network_time,
        _timeout_note=describe_timeout_in_bound(bounds.path, limit.q) if is_sum_of_calls else "",
        _is_sum_of_calls=is_sum_of_calls,
    )


def _time_between_regions(analyses: Analyses, flow: Flow, path: Path, limit: LatencyLimit) -> float:
    """Return the least seconds that the flow's calls, or one of its replicated writes, spend between regions."""
    waits = waits_for_regions(path, limit.q, analyses.geography, analyses.objectives)
    return max([analyses.time_between_regions(flow, limit.name), *waits])


def _slowest_calls(path: Path, q: float, target: float, *, met: bool) -> tuple[SlowCall, ...]:
    """Return a path's slowest calls, slowest first. Only the first gets the latency that would meet the target."""
    steps = path.longest(q, partial(_declared_seconds, q), NAMED)
    needs = None if met or not steps else _seconds_needed(path, q, target, steps[0])
    return tuple(
        SlowCall(
            name=step.call.called,
            seconds=_declared_seconds(q, step) / step.part.rounds,
            calls=step.part.rounds,
            needs=needs if index == 0 else None,
            _quoted_name=name_targets(step.call),
            _caller=step.call.caller.label,
            _is_in_every_request=step.part.share >= 1,
        )
        for index, step in enumerate(steps)
    )


def _declared_seconds(q: float, step: Step) -> float:
    """Return a step's declared latency at quantile `q` over all rounds; 0 if unset or the path continues below it."""
    has_downstream_calls = bool(step.ways)
    if has_downstream_calls:
        return 0.0
    seconds = step.part.stated_most(tail=1 - q)
    return seconds if seconds < math.inf else 0.0


def _seconds_needed(path: Path, q: float, target: float, slowest: Step) -> float | None:
    """Return how fast the slowest call must be to meet the target, or None if it is met or out of reach."""

    def total(seconds: float) -> float:
        """Return the latency of the path if the slowest call takes `seconds`."""

        def step_seconds(step: Step) -> float:
            """Return the seconds of one round of a step, with its transit time."""
            in_call = seconds if step.call is slowest.call else _declared_seconds(q, step) / step.part.rounds
            is_frequent_enough_to_count = bool(share_quantile(q, step.part.share))
            return in_call + (step.transit.at(q) if is_frequent_enough_to_count else 0.0)

        cache_key = slowest.call, q, seconds
        return path.added_by_step(cache_key, step_seconds)

    current = _declared_seconds(q, slowest) / slowest.part.rounds
    if not exceeds(total(current), target) or total(0.0) >= target:
        return None
    # While the call is the slowest of its stage, the sum is linear in its time.
    slope = (total(2 * current) - total(current)) / current
    exact = current - (total(current) - target) / slope if slope else 0.0
    needs = rounded_down(exact) if exact > 0 else None
    # Test the value as it will be printed. It counts only if the target is then met.
    return None if needs is None or exceeds(total(needs), target) else needs
