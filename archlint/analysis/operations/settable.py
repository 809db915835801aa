"""Finds the fields that a team cannot set or look up, because its platform has no such thing."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cache

from archlint.analysis.operations.platforms import offers
from archlint.analysis.technology import known_technology
from archlint.system.elements import Component, Element
lazy from archlint.knowledge.technology import Need

_NEEDS: Mapping[str, Need] = {
    "nodes": "nodes",
    "replicas": "nodes",
    "voters": "nodes",
    "replication_factor": "nodes",
    "replication.factor": "nodes",
    "replication.voters": "nodes",
    "disk.size": "nodes",
    "autoscaling": "nodes",
    "capacity.per_replica": "nodes",
    "health_check": "nodes",
    "failover.fencing": "shell",
    "failover.controller": "shell",
    "failover.max_lag": "shell",
    "settings.offsets.topic.replication.factor": "shell",
    "settings.Xmx": "shell",
}
"""What a field of a component needs. The fields below it need the same."""


def can_be_set(element: Element, field: str) -> bool:
    """Return whether the technology of a component, or of the owner of a call, has a setting for the field."""
    component = element.component
    if component is None:
        return True
    technology = known_technology(component)
    if technology is not None and any(_is_within(field, missing) for missing in technology.no_setting_for):
        return False
    return not isinstance(element, Component) or offers(element, _need_of(field))


@cache
def _need_of(field: str) -> Need | None:
    """Return the access that a team needs in order to set the field, such as visible nodes, or None."""
    return next((need for name, need in _NEEDS.items() if _is_within(field, name)), None)


def _is_within(field: str, outer: str) -> bool:
    return field == outer or field.startswith(f"{outer}.")
