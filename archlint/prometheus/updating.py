"""Writes measured figures into the text of a manifest: new ones, and those that archlint measured before.

An origin repeats the value that was written. If the manifest has another value today, a user has typed that.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.analysis.load.partition_keys import OWN_KEY
from archlint.editing.live_values import edited_under
from archlint.editing.values import Edited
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
from archlint.prometheus.figures import Figure, earlier_measurement
from archlint.prometheus.run import Monitoring
from archlint.records import dataclass
from archlint.system.elements import NONE, Component, Service, System, stated

_MIN_DATA_SHARE = 0.5
"""A new figure needs this share of the old figure's time with data, because a short window misses the peak."""


@dataclass(frozen=True, slots=True)
class Updated:
    manifest: Loaded
    measured: int
    notes: list[str]


def updated(manifest: Loaded, monitoring: Monitoring, request: Request | None = None) -> Updated:
    """Return the manifest with the measured calls, figures and their origins written into it.

    `request` joins a live manifest with its files, whose figures are never written. Raises UsageError if the server
    fails, and MergeError if the text cannot be changed safely.
    """

    def system_of(loaded: Loaded) -> System:
        """Return the system of a manifest, joined with its files if it is live."""
        return monitoring.system_of(join_with_files(loaded, request)[0] if request else loaded)

    system = system_of(manifest)
    new_calls = _new_calls(system, unstated_calls(system, monitoring.edges(system)))
    with_calls = edited_under(manifest, system.document, new_calls)
    system = system_of(with_calls.manifest)
    figures = monitoring.figures(system)
    notes = [_level_note(figure) for figure in figures if figure.level]
    to_write, unwritten = [], []
    for figure in figures:
        if figure.level or not _may_write(figure, system):
            unwritten.append(figure)
        elif reason := _note_if_less_data(figure, system) or _note_if_planned_peak_is_higher(figure, system):
            notes.append(reason)
        else:
            to_write.append(figure)
    notes += [f"{drift.message}; kept the manifest's value" for drift in differences(system, unwritten)]
    values = dict(_path_and_value(figure, system) for figure in to_write)
    with_figures = edited_under(with_calls.manifest, system.document, values)
    origins = {
        _origin_path(figure, system): figure.origin
        for figure in to_write
        if _path_and_value(figure, system)[0] not in with_figures.left_out
    }
    with_origins = edited_under(with_figures.manifest, system.document, origins)
    notes += _left_out_note(system, with_calls, with_figures, with_origins)
    return Updated(with_origins.manifest, len(figures), [*monitoring.notes, *notes])


def _new_calls(system: System, pairs: Iterable[tuple[Service, Component]]) -> dict[Path, object]:
    """Return the values to add to the manifest, by their paths, so that it states these calls."""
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


def _path_and_value(figure: Figure, system: System) -> tuple[Path, object]:
    """Return where a figure is written, and what. A partition key that has only a name becomes a mapping."""
    if name := _bare_key_name(figure, system):
        return figure.path[:-1], {"name": name, figure.path[-1]: figure.value}
    return figure.path, figure.value


def _bare_key_name(figure: Figure, system: System) -> str | None:
    """Return NAME if the figure belongs to a key that is stated as `partition_key: NAME`, else None."""
    key = value_at(system.document.data, figure.path[:-1])
    return key if figure.path[-2] == OWN_KEY and isinstance(key, str) and key != NONE else None


def _origin_path(figure: Figure, system: System) -> Path:
    """Return the path of the manifest entry that holds the origin of a figure."""
    holder = figure.path[: 1 if figure.element is system else 2]
    return (*holder, ORIGINS, format_route(figure.path[len(holder) :], value_at(system.document.data, holder)))


def _may_write(figure: Figure, system: System) -> bool:
    """Return whether a figure may be written, because it would replace nothing that the user typed.

    The user may have typed a value at its path, under `defaults` or as a setting of the technology, or `none` above it.
    """
    data = system.document.data or {}
    path = figure.path
    value = value_at(data, path)
    if value is not ABSENT:
        earlier = earlier_measurement(str(value_at(data, _origin_path(figure, system))))
        return earlier is not None and earlier.value == str(value)
    if _bare_key_name(figure, system):
        return True
    filled = merge_defaults(data)
    parents = (value_at(filled, path[:length]) for length in range(len(figure.element.path), len(path)))
    if value_at(filled, path) is not ABSENT or any(
        not isinstance(part, dict) for part in parents if part is not ABSENT
    ):
        return False
    return figure.field in ("share", "per_request") or stated(figure.element.spec, figure.field) is None


def _note_if_less_data(figure: Figure, system: System) -> str | None:
    """Return a note if the manifest's figure rests on much more data than the new one, else None."""
    data = system.document.data
    earlier = earlier_measurement(str(value_at(data, _origin_path(figure, system))))
    if (
        value_at(data, figure.path) is ABSENT
        or earlier is None
        or figure.basis.covered >= _MIN_DATA_SHARE * earlier.covered
    ):
        return None
    new_time, earlier_time = (format_duration(seconds) for seconds in (figure.basis.covered, earlier.covered))
    route = format_route(figure.path, data)
    return (
        f"kept `{route}` because it is based on {earlier_time} of data, and this run has only {new_time}. "
        f"Delete it to import {figure.value}"
    )


def _note_if_planned_peak_is_higher(figure: Figure, system: System) -> str | None:
    """Return a note if a new `load.peak` is below the peak that the user typed for a flow, else None."""
    data = system.document.data
    if figure.field != "load.peak" or value_at(data, figure.path) is not ABSENT:
        return None
    # The load of an entry replaces the peak of its flows in all checks, so a quiet month would end their findings.
    for flow in system.flows.values():
        earlier = earlier_measurement(str(value_at(data, (*flow.path, ORIGINS, "peak"))))
        is_typed = earlier is None or earlier.value != value_at(data, (*flow.path, "peak"))
        if is_typed and figure.element in (flow.entry, *flow.through) and (flow.spec.peak or 0) > figure.high:
            return (
                f"skipped `load.peak` for '{figure.element.name}' because the '{flow.name}' flow plans for more than "
                f"the measured {figure.value}. Delete the flow's `peak` to use measurements for both"
            )
    return None


def _level_note(figure: Figure) -> str:
    """Return a note with the highest measured level, such as the most messages that waited."""
    owner = figure.element.component
    subject = f"'{figure.element.name}'"
    if owner is not None and owner is not figure.element:
        subject = f"'{owner.name}' on {subject}"
    return f"{figure.level} for {subject} peaked at {figure.value}"


def _left_out_note(system: System, *results: Edited) -> Iterator[str]:
    """Yield one note that lists the paths which were not written because a YAML alias shares them."""
    routes = [format_route(path, system.document.data) for result in results for path in result.left_out]
    if routes:
        yield f"skipped paths that {system.document.name} shares through a YAML alias: {', '.join(routes)}"
