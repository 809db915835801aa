"""Compares measured values with those in a manifest."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from contextlib import suppress

from archlint.drift.comparison import Drift, Kind
from archlint.manifest.defaults import default_path, merge_defaults
from archlint.manifest.field_paths import format_route
from archlint.manifest.text.problems import Path
from archlint.manifest.text.tree import value_at
from archlint.manifest.units import Ranged
from archlint.prometheus.edges import Edges, unstated_calls
from archlint.prometheus.figures import MetricValue
from archlint.system.elements import NONE, System, stated
from archlint.system.fields import shown

_ROUNDING = 1e-9


def drift_from(system: System, measurements: Iterable[MetricValue], edges: Edges) -> list[Drift]:
    """Return the declared values that differ from the measured ones, and the undeclared calls, in manifest order."""
    drifts = list(differences(system, measurements))
    for caller, callee in unstated_calls(system, edges):
        message = f"'{caller.name}' calls '{callee.name}', but the manifest doesn't declare that call"
        query = edges[caller.name, callee.name][0].rate()
        drifts.append(_drift(system, "only-in-source", caller.path, message, f"measured by {query}"))
    return sorted(drifts, key=lambda drift: (drift.place, drift.route))


def differences(system: System, measurements: Iterable[MetricValue]) -> Iterator[Drift]:
    """Yield a drift for each declared value that lies outside of the range that the measurement allows."""
    data = merge_defaults(system.document.data or {})
    for measurement in measurements:
        path = measurement.path
        value = stated(measurement.element.spec, measurement.field)
        if value is None and measurement.field.startswith("replicas.") and stated(measurement.element.spec, "replicas"):
            # The manifest has a fixed `replicas: 3`, so compare that with the autoscaler's measured bound.
            path = path[:-1]
            replicas = stated(measurement.element.spec, "replicas")
            value = replicas if isinstance(replicas, int) else None
        bounds = _bounds(value)
        if bounds is None:
            continue
        low, high = bounds
        ranges_overlap = low <= measurement.high * (1 + _ROUNDING) and high >= measurement.low * (1 - _ROUNDING)
        if ranges_overlap:
            continue

        text = shown(value_at(data, path), value)
        # Say what was measured if it isn't the field itself, such as "waiting messages" for a length limit.
        label = measurement.level or ("" if path == measurement.path else measurement.field)
        measured = f"{measurement.value} ({label})" if label else measurement.value
        message = f"`{format_route(path, data)}` is {text} in the manifest but was measured at {measured}"
        yield _drift(system, "differs", path, message, measurement.origin_with_query, text, str(measurement.value))


def _bounds(value: object) -> tuple[float, float] | None:
    """Return the low and high end of a declared number, range or replica count, or None for any other value."""
    if isinstance(value, Ranged):
        return value.low, value.high
    if isinstance(value, int | float):
        return value, value
    if value == NONE:
        return None
    with suppress(TypeError, ValueError):  # of replicas
        return float(stated(value, "min")), float(stated(value, "max"))
    return None


def _drift(
    system: System,
    kind: Kind,
    path: Path,
    message: str,
    origin: str,
    stated_text: str | None = None,
    measured_text: str | None = None,
) -> Drift:
    """Return a drift that is located at the nearest place of `path` in the manifest."""
    document = system.document
    place = document.spans.nearest(default_path(document, path) or path)[1]
    component = system.name if path[0] == "system" else str(path[1])
    return Drift(
        kind,
        format_route(path, document.data),
        message,
        component,
        place,
        stated=stated_text,
        found=measured_text,
        measurement=origin,
    )
