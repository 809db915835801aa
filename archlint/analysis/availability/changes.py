"""Computes the downtime from changes: bad changes a year x time to restore x share of users affected."""

from __future__ import annotations

from typing import Any

from msgspec import Struct

from archlint.analysis.load.instances import fewest, zones
from archlint.analysis.values import Known, Unknown
from archlint.common.time_units import YEAR
from archlint.manifest.field_paths import key_route
from archlint.system.elements import NONE, Component, System, stated
lazy from archlint.manifest.models.changes import ChangeSpec

QUANTITIES = ("per", "failure_rate", "restore")
DATABASE = frozenset({"schema", "schemas", "database", "migration", "migrations", "ddl"})
"""Classes of change that reach a whole store at once: a table cannot be given to 1% of the users first."""


class Share(Struct, frozen=True):
    """The share of users that a bad change reaches before it is noticed: `least` if each step is watched in full."""

    least: float
    most: float


class Change(Struct, frozen=True):
    """A class of changes of a system: changes a year, the share of bad ones, and the seconds to restore after one."""

    system: System
    name: str
    per_year: float
    failure_rate: float
    restore: float
    share: Share

    @property
    def downtime(self) -> float:
        """Return the expected seconds of downtime a year if a bad change reaches the smallest share of users."""
        return self.per_year * self.failure_rate * self.restore * self.share.least

    @property
    def worst_downtime(self) -> float:
        """Return the expected seconds of downtime a year if a bad change reaches the largest share of users."""
        return self.per_year * self.failure_rate * self.restore * self.share.most


def classes_of(system: System) -> dict[str, ChangeSpec]:
    """Return the classes of change in the manifest, without those that are declared to happen 0 times."""
    return {name: spec for name, spec in system.manifest.changes.items() if stated(spec, "per") != 0}


def change(system: System, name: str, entry: Component) -> Known[Change] | Unknown:
    """Return one class of changes as it affects the entry's users, or Unknown if a quantity isn't set."""
    spec = system.manifest.changes[name]
    time = time_to_restore(system, spec) if spec.rollback in ("manual", NONE) else spec.restore
    values = (spec.per, spec.failure_rate, time)
    missing = [
        key_route("changes", name, field) for field, value in zip(QUANTITIES, values, strict=True) if value is None
    ]
    if missing:
        return Unknown(*missing)
    per_year = float(spec.per or 0) * YEAR
    rate = float(spec.failure_rate or 0)
    restore = float(time or 0)
    return Known(Change(system, name, per_year, rate, restore, exposed_share(system, spec, entry)), "derived")


def reaches(spec: ChangeSpec, components: set[str]) -> bool:
    """Return whether the change reaches one of these components. It reaches all unless `consumers` names some."""
    return spec.consumers is None or not components.isdisjoint(spec.consumers)


def exposed_share(system: System, spec: ChangeSpec, entry: Component) -> Share:
    """Return the share of users that a bad change has reached through its `steps` when it is detected."""
    steps = [float(step) for step in spec.steps] if isinstance(spec.steps, list) else []
    if not steps:
        steps = [_share_of_one_step(system, spec, entry)]
    if spec.bake is None:
        return Share(least=steps[0], most=1.0)  # it is unknown whether the rollout pauses after the first step
    if isinstance(spec.bake, str):
        return Share(least=1.0, most=1.0)  # with `bake: none`, it never pauses
    bake = float(spec.bake)
    detection = detection_time(system)
    if detection is None or detection <= bake:
        return Share(steps[0], steps[0])
    # The rollout advances one step per bake time until the problem is detected.
    steps_passed = int(detection / bake) if bake else len(steps)
    reached_share = steps[steps_passed] if steps_passed < len(steps) else 1.0
    return Share(reached_share, reached_share)


def reaches_all_at_once(system: System, name: str, taker: Component) -> Known[bool] | Unknown:
    """Return whether a bad change reaches all users before it is detected; Unknown if its first step isn't set.

    `taker` is a component that gets the change. The steps go through its cells, zones and instances.
    """
    spec = system.manifest.changes[name]
    if isinstance(spec.steps, list):
        return Known(exposed_share(system, spec, taker).least >= 1)
    if spec.same_window_everywhere and not goes_in_turn(spec):
        return Known(True)
    if spec.scope is None and spec.steps is None:
        return Unknown(key_route("changes", name, "steps"))
    if spec.scope == "cell" and stated(taker.spec, "cells.count") is None:
        return Unknown("services.*.cells.count")
    if spec.scope == "region" and len(stated(system.manifest.topology, "regions") or ()) == 1:
        return Known(True)
    if spec.scope in ("zone", "region") and not zones(taker):
        return Unknown("services.*.zones")
    if spec.scope in ("instance", "host") and not isinstance(fewest(taker), Known):
        return Unknown("services.*.replicas")
    return Known(spec.bake in (NONE, 0) or _share_of_one_step(system, spec, taker) >= 1)


def goes_in_turn(spec: ChangeSpec) -> bool:
    """Return whether the change goes to one instance, host, cell, zone or region at a time, with a bake time."""
    return spec.scope in ("instance", "host", "cell", "zone", "region") and spec.bake not in (None, NONE, 0)


def is_of_database(name: str, spec: ChangeSpec) -> bool:
    """Return whether a class of changes is a schema change, by its name or because it declares a `strategy`."""
    words = set(name.lower().replace("_", "-").split("-")) - {"db", "sql", "change", "changes"}
    return spec.strategy is not None or (bool(words) and words <= DATABASE)


def time_to_restore(system: System, spec: ChangeSpec) -> float | None:
    """Return the seconds from a bad change to its repair, or None if unknown.

    This is the declared `restore`, or else the sum of the times to detect, to acknowledge and to mitigate.
    """
    if spec.restore is not None:
        return float(spec.restore)
    if spec.rollback == "automatic":  # no one has to wake up: at least the time until the pipeline knows
        return detection_time(system)
    operations = system.manifest.operations
    times = [detection_time(system), *(stated(operations, f"response.{part}") for part in ("acknowledge", "mitigate"))]
    stated_times = [float(part) for part in times if part is not None and part != NONE]
    return sum(stated_times) if len(stated_times) == len(times) else None


def detection_time(system: System) -> float | None:
    """Return the seconds from a failure to its alert, or None if that isn't set."""
    detection = stated(system.manifest.operations, "monitoring.detection")
    return None if detection is None or detection == NONE else float(detection)


def _share_of_one_step(system: System, spec: ChangeSpec, entry: Component) -> float:
    """Return the share of users that one step of the change affects; 1 if the scope isn't set."""
    step_count = 1
    if spec.scope in ("instance", "host"):
        count = fewest(entry)
        step_count = count.value if isinstance(count, Known) else 1
    elif spec.scope == "cell":
        return _share_of_largest_cell(entry)
    elif spec.scope == "zone":
        step_count = len(zones(entry))
    elif spec.scope == "region" and system.manifest.topology is not None:
        regions = system.manifest.topology.regions or {}
        step_count = sum(any(zone in (region.zones or ()) for zone in zones(entry)) for region in regions.values())
    return 1.0 / max(1, step_count)


def _share_of_largest_cell(entry: Component) -> float:
    share: Any = stated(entry.spec, "cells.largest_share")
    count: Any = stated(entry.spec, "cells.count")
    if isinstance(share, float):
        return share
    return 1.0 / count if isinstance(count, int) and count else 1.0
