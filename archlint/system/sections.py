"""Elements for the entries of a manifest that are not components, so that a finding can point at them."""

from __future__ import annotations

from typing import ClassVar, Self

from archlint.system.elements import Element, System
lazy from archlint.manifest.models.changes import ChangeSpec as ChangeSpec
lazy from archlint.manifest.models.guards import GuardSpec
lazy from archlint.manifest.models.operations import AlarmSpec
lazy from archlint.manifest.models.patterns import FilterSpec, ProjectionSpec, ReservationSpec, ShadowSpec
lazy from archlint.manifest.models.patterns import SnapshotSpec as SnapshotSpec


class Named(Element):
    """An entry of a section that is a mapping of names."""

    __slots__ = ()
    section: ClassVar[str]

    @classmethod
    def all_in(cls, system: System) -> list[Self]:
        """Return an element for each entry of this class's section, in the order of the manifest."""
        specs = getattr(system.manifest, cls.section)
        return [cls(system, name, (cls.section, name), spec) for name, spec in specs.items()]


class Change(Named):
    __slots__ = ()
    section = "changes"
    spec: ChangeSpec


class Projection(Named):
    __slots__ = ()
    section = "projections"
    spec: ProjectionSpec


class Snapshot(Named):
    __slots__ = ()
    section = "snapshots"
    spec: SnapshotSpec


class Reservation(Named):
    __slots__ = ()
    section = "reservations"
    spec: ReservationSpec


class Shadow(Named):
    __slots__ = ()
    section = "shadow"
    spec: ShadowSpec


class Filter(Named):
    __slots__ = ()
    section = "filters"
    spec: FilterSpec


class Guard(Element):
    __slots__ = ()
    spec: GuardSpec


class AlarmEntry(Element):
    __slots__ = ()
    spec: AlarmSpec
