"""The alarms of CloudWatch that one source deploys, with their references resolved."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Generic, TypeVar

from msgspec import Struct, field

from archlint.production.resources import Resource
from archlint.production.values import Value
lazy from archlint.manifest.models.operations import AlarmSpec

R = TypeVar("R", bound=Resource, covariant=True)


class Series(Struct, frozen=True):
    """One metric of an alarm. `spec` has it in the words of a manifest, and `values` has the same fields in the files.

    `dimensions` is None if their names are not known. `named` has the queue or database that a dimension names.
    """

    spec: AlarmSpec
    values: Mapping[str, Value]
    dimensions: Mapping[str, Value] | None = None
    named: Mapping[str, Resource | None] = field(default_factory=dict)


class Alarm(Struct, frozen=True):
    """An alarm of CloudWatch. `managed_keys` has, for each action, the key of its topic if AWS manages that key.

    `is_used` means that another resource names the alarm. `scales` means that it triggers a scaling policy.
    """

    resource: Resource
    series: tuple[Series, ...]
    managed_keys: tuple[Value | None, ...]
    is_used: bool
    scales: bool


class Monitoring(Struct, Generic[R], frozen=True):
    """The alarms of one source, with all its `resources` and its dead letter queues that nothing else uses.

    `is_whole` means that no unread file can hold further alarms.
    """

    alarms: tuple[Alarm, ...]
    resources: tuple[R, ...]
    dead_letters: tuple[R, ...]
    is_whole: bool

    def of(self, *types: str) -> list[R]:
        """Return the resources of these types."""
        return [resource for resource in self.resources if resource.type in types]
