"""Finds the fields that a team cannot set or look up, because its platform has no such thing."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from archlint.analysis.operations.platforms import offers
from archlint.analysis.technology import known_technology
from archlint.system.elements import Component, Element

if TYPE_CHECKING:
    from archlint.knowledge.technology import Need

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
    fields = _with_outer_fields(field)
    if technology is not None and not set(fields).isdisjoint(technology.no_setting_for):
        return False
    need = next(filter(None, map(_NEEDS.get, fields)), None)
    return not isinstance(element, Component) or offers(element, need)


def _with_outer_fields(field: str) -> list[str]:
    """Return the fields that hold this one, and the field itself: `disk` and `disk.size`."""
    steps = field.split(".")
    return [".".join(steps[: depth + 1]) for depth in range(len(steps))]
