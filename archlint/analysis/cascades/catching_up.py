"""Finds what keeps consumers from catching up as fast as they could: the limits of what they call."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.cascades.limits import Use, use_at_peak, use_of_capacities
from archlint.analysis.load.consumers import most_handled, sharing
from archlint.analysis.load.instances import capacities_shared_with
from archlint.analysis.load.rate_limits import rate_limit
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.requests.units import is_for_each_message
from archlint.records import dataclass
from archlint.system.elements import Cache, Call, Component, Consume, Datastore, stated


@dataclass(frozen=True, slots=True)
class Brake:
    """A component that has room for the calls of `rate` messages a second."""

    component: Component
    rate: float


def brake_of(consume: Consume, load: Load, unhindered: float, *, at_peak: bool) -> Brake | None:
    """Return the component that holds the consumers furthest below their `unhindered` rate, or None.

    With `at_peak`, its other callers take their part of it.
    """
    brakes = (brake for brake in _brakes(consume, load, at_peak=at_peak) if brake.rate < unhindered)
    return min(brakes, key=lambda brake: brake.rate, default=None)


def _brakes(consume: Consume, load: Load, *, at_peak: bool) -> Iterator[Brake]:
    if consume.topic is None or len(sharing(consume)) > 1:  # the other services of the group make other calls
        return
    handled = min(load.at_least(consume.topic), most_handled(consume))
    for (target, fields), cost in _shares_per_message(consume).items():
        use = _use_at_peak(target, fields, load) if at_peak else None
        taken = 0.0 if use is None else max(0.0, use.total_share - cost * handled)
        yield Brake(target, max(0.0, 1 - taken) / cost)


def _use_at_peak(target: Component, fields: tuple[str, ...], load: Load) -> Use | None:
    """Return the use of these capacities of a store; without any, of the whole target."""
    usual = load.solution.handled.get(target)
    return use_of_capacities(target, usual, fields) if fields and usual is not None else use_at_peak(target, load)


def _shares_per_message(consume: Consume) -> dict[tuple[Component, tuple[str, ...]], float]:
    """Return for each target that messages need the share of its limit which one message a second takes.

    A store has an entry for each group of capacities that add up.
    """
    shares: dict[tuple[Component, tuple[str, ...]], float] = {}
    for call in consume.consumer.calls:
        is_needed = call.follows_request and call.is_hard and is_for_each_message(call, consume)
        count, target = call.spec.share * call.spec.per_request, call.target
        if is_needed and count and target is not None and (limit := _limit_of(call, target)):
            field = "capacity.reads" if call.reads else "capacity.writes"
            key = target, capacities_shared_with(target, field) if isinstance(target, Datastore | Cache) else ()
            shares[key] = shares.get(key, 0.0) + count / limit
    return shares


def _limit_of(call: Call, target: Component) -> float | None:
    """Return the calls a second that the target admits, or that a store serves of this kind of access."""
    capacity: float | None = None
    if call.reads:
        capacity = stated(target.spec, "capacity.reads")
    elif call.writes:
        capacity = stated(target.spec, "capacity.writes")
    return min(filter(None, (rate_limit(target), capacity)), default=None)
