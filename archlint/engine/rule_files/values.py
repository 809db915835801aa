"""Converts elements to the plain values that expressions see: manifest field names and canonical units."""

from __future__ import annotations

import dataclasses
import datetime
from collections.abc import Callable, Iterable
from typing import Any

from archlint.analysis.load.instances import fewest, greatest, zones
from archlint.analysis.values import Unknown, require
from archlint.manifest.fast_path.compiled import MODELS
from archlint.system.elements import Call, Component, Consume, Element, Flow, Outside, Publish, Topic
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.plugin import Options

Values = dict[str, Any]

LINKS = ("calls", "publishes", "consumes", "depends_on")
"""Fields that count as empty lists if they are not set, because the graph has no such edges then."""


def values_of(element: Element, analyses: Analyses) -> Values:
    """Return a new dict with an element's name, kind, declared fields, owner and `x-` blocks, as plain values."""
    values: Values = {"name": element.name, "kind": element.kind}
    if element.spec is not None and not isinstance(element, Outside):
        values |= {name: [] for name in LINKS if hasattr(element.spec, name)}
        values |= to_plain_value(element.spec)
        if "owner" not in values and (owner := _inherited_owner(element, analyses)):
            values["owner"] = owner
        length = len(element.path)
        for path, block in element.system.document.extensions.items():
            if len(path) == length + 1 and path[:length] == element.path:
                values[str(path[-1])] = _deep_copy(block)
    return values


def _inherited_owner(element: Element, analyses: Analyses) -> str | None:
    if isinstance(element, Component) and hasattr(element.spec, "owner"):
        return analyses.ownership.team(element)
    return None


def to_plain_value(value: Any) -> Any:
    """Return a manifest value as an expression sees it: dates as text, quantities as numbers, specs as dicts."""
    if isinstance(value, bool | str):
        return value
    if isinstance(value, int):
        return int(value)
    if isinstance(value, float):
        return float(value)
    if isinstance(value, list | tuple):
        return [to_plain_value(item) for item in value]
    if isinstance(value, dict):
        return {name: to_plain_value(item) for name, item in value.items()}
    if isinstance(value, datetime.date):
        return value.isoformat()
    fields = MODELS[type(value).__name__][0]
    entries = ((key, getattr(value, attribute)) for key, attribute, _ in fields)
    return {key: to_plain_value(item) for key, item in entries if item is not None}


def _deep_copy(value: Any) -> Any:
    """Return a deep copy of nested dicts and lists, with all keys as strings."""
    if isinstance(value, dict):
        return {str(key): _deep_copy(item) for key, item in value.items()}
    return [_deep_copy(item) for item in value] if isinstance(value, list) else value


class Environment:
    """The values of a rule's variables at one element.

    `missing` has, for each variable without a value, the fields that are not set. `context` is the CEL library's
    copy of the values.
    """

    def __init__(
        self, element: Element, select: str, variable_names: Iterable[str], analyses: Analyses, options: Options | None
    ) -> None:
        self.context: Any = None
        self.values: Values = {}
        self.missing: dict[str, tuple[str, ...]] = {}
        for name in variable_names:
            if name == select.lower():
                self.values[name] = values_of(element, analyses)
            elif name == "today":
                self.values[name] = analyses.today.isoformat()
            elif name == "options":
                self.values[name] = {} if options is None else _option_values(options)
            elif name == "system":
                self.values[name] = values_of(element.system, analyses)
            elif name in _COMPUTED and isinstance(element, Component):
                self._set_computed_variable(name, element, analyses)
            else:
                self._set_related_variable(name, element, analyses)

    def _set_computed_variable(self, name: str, component: Component, analyses: Analyses) -> None:
        """Set `instances`, `zones` or `peak` of a component, or record the fields that are missing for it."""
        try:
            self.values[name] = _COMPUTED[name](component, analyses)
        except Unknown as unknown:
            self.missing[name] = unknown.fields

    def _set_related_variable(self, name: str, element: Element, analyses: Analyses) -> None:
        """Set a variable for a related element, such as `caller` or `topic`, or record it as missing."""
        related = _related_element(name, element)
        if isinstance(related, tuple) and related:
            self.values[name] = [values_of(item, analyses) for item in related]
        elif isinstance(related, Element):
            self.values[name] = values_of(related, analyses)
        else:  # a reference that leads nowhere, which is reported where it stands
            self.missing[name] = (name,)


def _option_values(options: Options) -> Values:
    """Return the options of a rule as a dict of plain values."""
    return {option.name: to_plain_value(getattr(options, option.name)) for option in dataclasses.fields(options)}


def _related_element(name: str, element: Element) -> Element | tuple[Component, ...] | None:
    """Return the element or elements that a variable such as `caller`, `targets` or `topic` means, or None."""
    if isinstance(element, Call):
        return element.caller if name == "caller" else element.targets
    if isinstance(element, Publish):
        return element.publisher if name == "publisher" else element.topic
    if isinstance(element, Consume):
        return element.consumer if name == "consumer" else element.topic
    if isinstance(element, Topic):
        return element.broker
    return element.entry if isinstance(element, Flow) else None


def _instances(component: Component, analyses: Analyses) -> Values:
    """Return the least and the most instances of a component. Raises Unknown if they are not known."""
    return {"least": int(require(fewest(component))), "most": int(require(greatest(component)))}


def _zones(component: Component, analyses: Analyses) -> list[str]:
    """Return the zones of a component. Raises Unknown if it has none."""
    zone_names = zones(component)
    if not zone_names:
        raise Unknown("zones")
    return list(zone_names)


def _peak(component: Component, analyses: Analyses) -> float:
    """Return the component's peak load in requests per second. Raises Unknown if it is not known."""
    return float(require(analyses.load.requests(component)))


_COMPUTED: dict[str, Callable[[Component, Analyses], Any]] = {
    "instances": _instances,
    "zones": _zones,
    "peak": _peak,
}
