"""Finds how far a consumer may fall behind, and where that is set."""

from __future__ import annotations

from msgspec import Struct

from archlint.analysis.load.consumers import sharing
from archlint.analysis.memo import first_system_of, once
from archlint.analysis.requests.kinds import calls_of_message
from archlint.analysis.requests.slo_scope import SloScope
from archlint.system.elements import Consume, Element, System, stated
lazy from archlint.analysis.requests.objectives import Objectives


class AllowedLag(Struct, frozen=True):
    """The seconds that a consumer may lag, as declared in `field` of the element `at`."""

    seconds: float
    at: Element
    field: str


def allowed_lag(consume: Consume, objectives: Objectives) -> AllowedLag | None:
    """Return how far the consumer may fall behind, or None if nothing declares it.

    This is the shorter of what the consumer declares and the `completion` of a flow that starts its work.
    """
    own_lag = _own_lag(consume)
    completion_slo = objectives.completion_of_messages(consume)
    if completion_slo is None:
        return own_lag
    # If the topic has several consumer groups, one that declares its own lag may not be part of the flow.
    has_other_groups = consume.topic is not None and len(consume.topic.consumers) > len(sharing(consume))
    if own_lag is not None and (has_other_groups or own_lag.seconds <= completion_slo.value):
        return own_lag
    return AllowedLag(completion_slo.value, completion_slo.flow, "slo.completion")


def seconds_of_allowed_lag(consume: Consume) -> float | None:
    """Return the seconds of `allowed_lag`, by the objectives of all systems that the run has read."""
    lag = allowed_lag(consume, _objectives_of_workspace(first_system_of(consume.system)))
    return None if lag is None else lag.seconds


@once
def _objectives_of_workspace(first_system: System) -> Objectives:
    return Objectives(SloScope(first_system.workspace))


def _own_lag(consume: Consume) -> AllowedLag | None:
    """Return the first that is set: the entry's `max_lag`, its projection's, or its service's `slo.completion`."""
    if consume.spec.max_lag is not None:
        return AllowedLag(float(consume.spec.max_lag), consume, "max_lag")
    written_names = {target.name for call in calls_of_message(consume) for target in call.targets if call.writes}
    projections = consume.system.manifest.projections
    lags = [
        (float(projection.max_lag), name)
        for name, projection in projections.items()
        if projection.max_lag is not None and projection.source == consume.name and projection.to in written_names
    ]
    if lags:
        lag, name = min(lags)
        return AllowedLag(lag, Element(consume.system, name, ("projections", name), projections[name]), "max_lag")
    if isinstance(completion := stated(consume.consumer.spec, "slo.completion"), float):
        return AllowedLag(completion, consume.consumer, "slo.completion")
    return None
