"""Writes measured values into a manifest's text: new ones, and those that archlint measured before.

An origin repeats the value that was written. If the manifest has another value today, a user has typed that.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec import Struct

from archlint.analysis.load.partition_keys import OWN_KEY
from archlint.editing.live_values import edited_under
from archlint.editing.values import EditedManifest
from archlint.engine.request import Request
from archlint.engine.texts import join_with_files
from archlint.manifest.defaults import merge_defaults
from archlint.manifest.field_paths import format_route
from archlint.manifest.formatting import format_duration
from archlint.manifest.loading import Loaded
from archlint.manifest.origins import ORIGINS
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.prometheus.drift import differences
from archlint.prometheus.edges import unstated_calls
from archlint.prometheus.figures import MetricValue, earlier_measurement
from archlint.prometheus.run import Monitoring
from archlint.system.elements import NONE, Component, Service, System, stated

_MIN_DATA_SHARE = 0.5
"""A new measurement needs this share of the previous one's data, because a short window misses the peak."""


class UpdatedManifest(Struct, frozen=True):
    manifest: Loaded
    measured: int
    notes: list[str]


def updated(manifest: Loaded, monitoring: Monitoring, request: Request | None = None) -> UpdatedManifest:
    """Return the manifest with the measured calls, values and their origins written into it.

    `request` joins a live manifest with its files, whose values are never written. Raises UsageError if the server
    fails, and MergeError if the text cannot be changed safely.
    """

    def system_of(loaded: Loaded) -> System:
        """Return the system of a manifest, joined with its files if it is live."""
        return monitoring.system_of(join_with_files(loaded, request)[0] if request else loaded)

    system = system_of(manifest)
    new_calls = _new_calls(system, unstated_calls(system, monitoring.edges(system)))
    with_calls = edited_under(manifest, system.document, new_calls)

    system = system_of(with_calls.manifest)
    measurements = monitoring.measurements(system)
    to_write, notes = _select_writable(measurements, system)
    values = dict(_path_and_value(measurement, system) for measurement in to_write)
    with_measurements = edited_under(with_calls.manifest, system.document, values)

    origins = {
        _origin_path(measurement, system): measurement.origin
        for measurement in to_write
        if _path_and_value(measurement, system)[0] not in with_measurements.left_out
    }
    with_origins = edited_under(with_measurements.manifest, system.document, origins)
    notes += _left_out_note(system, with_calls, with_measurements, with_origins)
    return UpdatedManifest(with_origins.manifest, len(measurements), [*monitoring.notes, *notes])


def _select_writable(measurements: list[MetricValue], system: System) -> tuple[list[MetricValue], list[str]]:
    """Return the measurements to write to the manifest, and notes on the others.

    One with a `level` is the usage of a limit, such as waiting messages, so it is only reported.
    """
    notes = [_level_note(measurement) for measurement in measurements if measurement.level]
    to_write, unwritten = [], []
    for measurement in measurements:
        if measurement.level or not _may_write(measurement, system):
            unwritten.append(measurement)
        elif reason := _note_if_less_data(measurement, system) or _note_if_planned_peak_is_higher(measurement, system):
            notes.append(reason)
        else:
            to_write.append(measurement)
    notes += [f"{drift.message}; kept the manifest's value" for drift in differences(system, unwritten)]
    return to_write, notes


def _new_calls(system: System, pairs: Iterable[tuple[Service, Component]]) -> dict[Path, object]:
    """Return the values to add to the manifest, by their paths, so that it declares these calls."""
    calls: dict[Path, list[object]] = {}
    for caller, callee in pairs:
        calls.setdefault((*caller.path, "calls"), []).append({"to": callee.name})
    values: dict[Path, object] = {}
    for path, items in calls.items():
        existing = value_at(system.document.data, path)
        if isinstance(existing, list):
            values |= {(*path, len(existing) + offset): item for offset, item in enumerate(items)}
        elif existing is ABSENT:
            values[path] = items
    return values


def _path_and_value(measurement: MetricValue, system: System) -> tuple[Path, object]:
    """Return where a measurement is written, and what. A partition key that has only a name becomes a mapping."""
    if name := _bare_key_name(measurement, system):
        return measurement.path[:-1], {"name": name, measurement.path[-1]: measurement.value}
    return measurement.path, measurement.value


def _bare_key_name(measurement: MetricValue, system: System) -> str | None:
    """Return NAME if the measurement belongs to a key that is written as `partition_key: NAME`, else None."""
    key = value_at(system.document.data, measurement.path[:-1])
    return key if measurement.path[-2] == OWN_KEY and isinstance(key, str) and key != NONE else None


def _origin_path(measurement: MetricValue, system: System) -> Path:
    """Return the path of the manifest entry that holds the origin of a measurement."""
    # Origins are stored under `system`, or under a top-level entry such as `services.api`.
    depth = 1 if measurement.element is system else 2
    holder = measurement.path[:depth]
    field_in_holder = format_route(measurement.path[depth:], value_at(system.document.data, holder))
    return (*holder, ORIGINS, field_in_holder)


def _may_write(measurement: MetricValue, system: System) -> bool:
    """Return whether a measurement may be written, because it would replace nothing that the user typed.

    The user may have typed a value at its path, under `defaults` or as a setting of the technology, or `none` above it.
    """
    data = system.document.data or {}
    path = measurement.path
    value = value_at(data, path)
    if value is not ABSENT:
        # An existing value is only replaced if it is still the one that archlint measured last time.
        earlier = earlier_measurement(str(value_at(data, _origin_path(measurement, system))))
        return earlier is not None and earlier.value == str(value)
    if _bare_key_name(measurement, system):
        return True
    filled = merge_defaults(data)
    if value_at(filled, path) is not ABSENT:
        return False
    for length in range(len(measurement.element.path), len(path)):
        parent = value_at(filled, path[:length])
        if parent is not ABSENT and not isinstance(parent, dict):
            return False
    # The spec also has the values that technology settings imply. `share` and `per_request` always have a default
    # there.
    return measurement.field in ("share", "per_request") or stated(measurement.element.spec, measurement.field) is None


def _note_if_less_data(measurement: MetricValue, system: System) -> str | None:
    """Return a note if the manifest's value is based on much more data than the new one, else None."""
    data = system.document.data
    earlier = earlier_measurement(str(value_at(data, _origin_path(measurement, system))))
    if (
        value_at(data, measurement.path) is ABSENT
        or earlier is None
        or measurement.basis.covered >= _MIN_DATA_SHARE * earlier.covered
    ):
        return None
    new_time, earlier_time = (format_duration(seconds) for seconds in (measurement.basis.covered, earlier.covered))
    route = format_route(measurement.path, data)
    return (
        f"kept `{route}` because it is based on {earlier_time} of data, and this run has only {new_time}. "
        f"Delete it to import {measurement.value}"
    )


def _note_if_planned_peak_is_higher(measurement: MetricValue, system: System) -> str | None:
    """Return a note if a new `load.peak` is below the peak that the user typed for a flow, else None."""
    data = system.document.data
    if measurement.field != "load.peak" or value_at(data, measurement.path) is not ABSENT:
        return None
    # The load of an entry replaces the peak of its flows in all checks, so a quiet month would hide findings.
    for flow in system.flows.values():
        earlier = earlier_measurement(str(value_at(data, (*flow.path, ORIGINS, "peak"))))
        is_typed = earlier is None or earlier.value != value_at(data, (*flow.path, "peak"))
        if is_typed and measurement.element in (flow.entry, *flow.through) and (flow.spec.peak or 0) > measurement.high:
            return (
                f"skipped `load.peak` for '{measurement.element.name}' because the '{flow.name}' flow plans for "
                f"more than the measured {measurement.value}. Delete the flow's `peak` to use measurements for both"
            )
    return None


def _level_note(measurement: MetricValue) -> str:
    """Return a note with the highest measured level, such as the most messages that waited."""
    owner = measurement.element.component
    subject = f"'{measurement.element.name}'"
    if owner is not None and owner is not measurement.element:
        subject = f"'{owner.name}' on {subject}"
    return f"{measurement.level} for {subject} peaked at {measurement.value}"


def _left_out_note(system: System, *results: EditedManifest) -> Iterator[str]:
    """Yield one note that lists the paths which were not written because a YAML alias shares them."""
    routes = [format_route(path, system.document.data) for result in results for path in result.left_out]
    if routes:
        yield f"skipped paths that {system.document.name} shares through a YAML alias: {', '.join(routes)}"
