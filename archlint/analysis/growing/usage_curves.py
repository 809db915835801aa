"""Computes the use of pools, workers, memory and consumers at any load multiple, with the replicas that run then."""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Sequence
from functools import cache, partial
from itertools import takewhile

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.formulas.onset import Use
from archlint.analysis.formulas.thresholds import exceeds, quotient
from archlint.analysis.growing.drivers import replica_steps, scaling_counts
from archlint.analysis.growing.growing_analyses import GrowingAnalyses
from archlint.analysis.usage.model import Growth, Usage
from archlint.analysis.usage.resources import after_loss, usages
from archlint.analysis.usage.survivors import LARGEST_ZONE, Scenario, survivors
from archlint.system.elements import Component

LEAST = 0.001
"""The least multiple at which demand is compared with the requests."""


class UsageCurve(Struct, frozen=True):
    """A resource after `loss`. `at` gives its usage at any load multiple, after any loss.

    Its `use` falls at the multiples in `steps`. The use is 0 if the loss leaves no instance.
    """

    today: Usage
    loss: Scenario
    at: Callable[[float, Scenario], Usage]
    use: Use
    steps: Sequence[float]


def usage_curves(
    component: Component, growing: GrowingAnalyses, new_connections: float, *, zone_loss: bool
) -> Iterator[UsageCurve]:
    """Yield a curve for each of the component's resources that changes in steps, or that a zone loss reduces.

    With `zone_loss`, the resources that a lost zone reduces come first. Then come consumers, and resources that grow
    with autoscaling.
    """

    @cache
    def usages_at(multiple: float, loss: Scenario) -> list[Usage]:
        with growing.at(multiple) as analyses:
            healthy = usages(component, analyses.load, analyses.latencies, new_connections)
            return [after_loss(usage, analyses.load, loss) for usage in healthy] if loss else healthy

    def usage_at(today: Usage, multiple: float, loss: Scenario) -> Usage:
        """Return today's resource as it is at this multiple, or with no demand if it does not exist then."""
        later = usages_at(multiple, loss)
        matches = (usage for usage in later if usage.element is today.element and usage.resource == today.resource)
        return next(matches, None) or replace(today, peak=0.0, sustained=None)

    healthy = usages_at(1.0, None)
    usages_and_losses: list[tuple[Usage, Scenario]] = []
    usages_and_losses += (
        (usage, LARGEST_ZONE) for usage in healthy if zone_loss and _is_reduced_by_zone_loss(usage, growing)
    )
    usages_and_losses += ((usage, None) for usage in healthy if _has_steps(usage))
    steps = replica_steps(component, growing) if usages_and_losses else []
    for today, loss in usages_and_losses:
        yield _usage_curve(today, loss, partial(usage_at, today), growing, steps)


def _usage_curve(
    today: Usage,
    loss: Scenario,
    usage_at: Callable[[float, Scenario], Usage],
    growing: GrowingAnalyses,
    steps: Sequence[float],
) -> UsageCurve:
    """Return one resource's curve after the loss. `steps` are the load multiples at which replicas start."""
    if today.resource == "replicas":  # messages add replicas too, so it has its own steps
        own_steps = () if today.growth is None else _steps_of(today.growth, growing.top)
        return UsageCurve(usage_at(1.0, loss), loss, usage_at, partial(_utilisation_at, usage_at, loss), own_steps)
    healthy_at_both_ends = (usage_at(multiple, None) for multiple in (LEAST, growing.top))
    if today.growth and all(_is_proportional_to_requests(today, usage) for usage in healthy_at_both_ends):
        use = _utilisation_by_requests(today, today.growth, growing, loss)  # the same result, but faster
    else:
        use = partial(_utilisation_at, usage_at, loss)
    return UsageCurve(today=usage_at(1.0, loss), loss=loss, at=usage_at, use=use, steps=() if today.consumes else steps)


def _steps_of(growth: Growth, top: float) -> list[float]:
    """Return the multiples below `top` at which a replica starts, if all the work grows in proportion."""
    multiples = map(growth.top_of, scaling_counts(growth.size))
    return [multiple for multiple in takewhile(lambda multiple: multiple < top, multiples) if multiple]


def _is_reduced_by_zone_loss(usage: Usage, growing: GrowingAnalyses) -> bool:
    """Return whether, at full scale, losing a zone takes some of the resource's instances or capacity, but not all."""
    # A huge multiple takes autoscaling to its maximum.
    at_full_scale = usage.at_multiple(1e9)
    after = after_loss(at_full_scale, growing.today.load, LARGEST_ZONE)
    loses_some_instances = 0 < after.serving < at_full_scale.serving
    if loses_some_instances:
        return True
    return after.limit > 0 and exceeds(at_full_scale.limit, after.limit)


def _has_steps(usage: Usage) -> bool:
    """Return whether messages use the resource, or it grows with autoscaling. LAW130 covers the request rate."""
    handles_messages = bool(usage.consumes) or usage.resource == "replicas"
    return handles_messages or (usage.growth is not None and usage.resource != "rate")


def _utilisation_at(usage_at: Callable[[float, Scenario], Usage], loss: Scenario, multiple: float) -> float:
    """Return the utilisation at this load multiple after the loss, or 0 if the loss leaves no instance."""
    usage = usage_at(multiple, loss)
    return usage.used if usage.serving or not loss else 0.0


def _is_proportional_to_requests(today: Usage, later: Usage) -> bool:
    if today.growth is None or later.growth is None or not today.growth.requests:
        return False
    return math.isclose(later.demand * today.growth.requests, today.demand * later.growth.requests, rel_tol=1e-6)


def _utilisation_by_requests(today: Usage, growth: Growth, growing: GrowingAnalyses, loss: Scenario) -> Use:
    """Return a function from a multiple to the utilisation, for a demand that is proportional to requests.

    It equals `_utilisation_at` and is thirty times as fast, which matters because it is called at each step.
    """
    requests_by_multiple = growing.at_peak.handled(growth.service).total.line
    instances_per_request = quotient(today.demand / growth.requests, today.each)

    def use(multiple: float) -> float:
        requests = requests_by_multiple.at(multiple)
        replicas = growth.size.at(requests, growth.rate) or growth.size.most
        surviving_replicas = survivors(growth.service, replicas, loss)
        return instances_per_request * requests / surviving_replicas if surviving_replicas else 0.0

    return use
