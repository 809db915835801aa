"""Fits the example value of a question to the names and numbers that a system declares."""

from __future__ import annotations

import math
import re
from collections.abc import Iterable, Mapping

from archlint.analysis.formulas.thresholds import round_down, round_up
from archlint.analysis.load.instances import zones
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.technology import MODEL_TIMEOUT, asks_a_model, known_technology
from archlint.analysis.values import Known
from archlint.manifest.text.tree import value_at
from archlint.plugin import quantity
from archlint.system.elements import Component, Element, Path, System, stated
lazy from archlint.knowledge.technology import Technology

_UNITS_BY_ENDING = {"/s": "/s", "%": "fraction", "B": "B", "s": "s", "m": "s", "h": "s", "d": "s"}
_MAX_ZONES = 3
_ZONES_OF_TRIAL = ["zone-a"]
"""The answer that trials fill in, which is not one of the system's names."""
_ANY_NAME = "NAME"
_ASCENDING = (
    ("capacity.service_time", "latency.mean", "latency.p90", "latency.p99", "latency.p999", "timeout"),
    ("latency.p50", "latency.p90", "latency.p99", "slo.latency_p99"),
    ("processing.mean", "processing.p99", "processing.p999", "lease"),
    ("pool.acquire_timeout", "timeout"),
    ("pool.hold", "timeout"),
    ("retries.base", "retries.max"),
    ("duration_max", "timeout"),
    ("hold", "ttl"),
    ("peak_lag", "max_lag"),
    ("mean", "peak"),
    ("mean", "rate"),
    ("load.mean", "load.peak"),
    ("memory.working_set", "memory.limit"),
    ("memory.working_set", "memory.size"),
    ("partition_key.largest", "size", "disk.size"),
    ("partition_key.cardinality", "records"),
    ("min_insync_replicas", "replication_factor", "nodes"),
    ("replication.read_quorum", "replication.factor", "nodes"),
    ("replication.write_quorum", "replication.factor", "nodes"),
    ("voters", "nodes"),
)
"""Fields of one element whose values normally ascend. A topic has the `nodes` of its broker."""


def unit_of(value: str) -> str:
    """Return the canonical unit of a manifest value: "s" for 5m, "" for a count."""
    return next((unit for ending, unit in _UNITS_BY_ENDING.items() if value.endswith(ending)), "")


def example_at(system: System, path: Path, example: str) -> str:
    """Return the example with this system's names, and with a number that its other values allow."""
    if path[-1] == "timeout" and any(call.path == path[:-1] and asks_a_model(call) for call in system.calls):
        return f"{MODEL_TIMEOUT:g}s"
    if path[-1] == "dead_letter":
        return _dead_letter_queue(system, path) or example
    if path[-1] == "primary" and (store_zones := zones(system.datastores[str(path[1])])):
        return store_zones[0]
    if path == ("topology", "links") and len(regions := list(_regions(system))) > 1:
        bracketed_list = r"\[[^][]*\]"
        return re.sub(bracketed_list, lambda _: _as_list(regions[:2]), example)
    if path == ("topology", "regions") and (known_zones := _known_zones(system)):
        return f"{{main: {{zones: {_as_list(known_zones)}}}}}"
    if path[0] == "transactions" and path[-1] == "state":
        return next(iter(system.datastores), "none")
    if path[-2:] == ("fallback", "to"):
        return _stand_in(system, path)
    element = _element_at(system, path)
    if element is None:
        return example
    field = ".".join(map(str, path[len(element.path) :]))
    if isinstance(element, Component):
        example = _component_example(element, field, example)
    return _within_bounds(element, field, example)


def _element_at(system: System, path: Path) -> Element | None:
    """Return the innermost flow, lock, component, topic or link that the path leads into."""
    if len(path) < 3:
        return None
    name = str(path[1])
    if path[0] in ("flows", "locks"):
        return system.flows.get(name) if path[0] == "flows" else system.locks.get(name)
    component = system.components.get(name)
    elements: list[Element] = [*getattr(component, "topics", {}).values()]
    for links in ("calls", "publishes", "consumes"):
        elements += getattr(component, links, ())
    return next((element for element in elements if path[: len(element.path)] == element.path), component)


def _component_example(component: Component, field: str, example: str) -> str:
    """Return the example fitted to a component's instances, dependencies or technology."""
    if field == "zones":
        names = _known_zones(component.system) or example.strip("[]").split(", ")
        if len(names) == 1:
            names.append("other-zone")
        return _as_list(names[: min(_MAX_ZONES, _instances(component) or _MAX_ZONES)])
    if field == "scheduling.disruption_budget" and (instances := _instances(component)):
        return f"{{min_available: {instances - 1}}}"
    if field == "depends_on":
        targets = (target.host for edge in component.outgoing for target in edge.targets)
        name = next((target.name for target in targets if target.system is component.system), None)
        name = name or next((other for other in component.system.components if other != component.name), _ANY_NAME)
        return f"[{{on: {name}, phase: startup}}]"
    if field == "technology" and (technology := known_technology(component)):
        return example if example.startswith(f"{technology.slug}@") else f"{technology.slug}@{_version(technology)}"
    return example


def _version(technology: Technology) -> str:
    """Return the newest version at which the technology's known limits or defaults change."""
    conditions = [default.condition for default in technology.defaults]
    conditions += [limit.condition for limit in technology.limits]
    ranges = [*(condition.versions for condition in conditions), *technology.modes.values()]
    bounds = (bound for versions in ranges if versions for bound in versions.bounds)
    return max(bounds, key=lambda bound: list(map(int, bound.split("."))), default="1")


def _stand_in(system: System, path: Path) -> str:
    """Return a component that the link at the path could fall back to: a topic for a queue, or one like its target."""
    link = path[:-2]
    if value_at(system.document.data, (*path[:-1], "use")) == "queue" and system.topics:
        return next(iter(system.topics))
    edges = (edge for edge in system.dependencies if edge.item.path == link)
    targets = [target for edge in edges for target in edge.targets]
    sections = {target.path[0] for target in targets}
    others = [part for part in system.components.values() if part.name != path[1] and part not in targets]
    return max(others, key=lambda part: part.path[0] in sections).name if others else _ANY_NAME


def _instances(component: Component) -> int | None:
    count = least_instances(component)
    return count.value if isinstance(count, Known) else None


def _within_bounds(element: Element, field: str, example: str) -> str:
    """Return the example, or the nearest round number that the element's other fields allow."""
    lower: list[float] = []
    upper: list[float] = []
    for fields in _ASCENDING:
        if field not in fields:
            continue
        position = fields.index(field)
        lower += _numbers_of(element, fields[:position])
        upper += _numbers_of(element, fields[position + 1 :])
    if field == "partition_key.hottest":  # the busiest key has at least an even share
        lower += [1 / keys for keys in _numbers_of(element, ["partition_key.cardinality"])]
    if lower and quantity(example) < max(lower):
        return round_up(max(lower), unit_of(example)).text
    if upper and quantity(example) > min(upper):
        return round_down(min(upper), unit_of(example)).text
    return example


def _numbers_of(element: Element, fields: Iterable[str]) -> list[float]:
    """Return the positive numbers that the element declares for these fields.

    A topic has the `nodes` of its broker.
    """
    host = element.host if isinstance(element, Component) else element
    values = (stated((host if field == "nodes" else element).spec, field) for field in fields)
    return [value for value in values if isinstance(value, int | float) and 0 < value < math.inf]


def _as_list(names: list[str]) -> str:
    return f"[{', '.join(names)}]"


def _known_zones(system: System) -> list[str]:
    """Return the longest list of zones that a component or a region declares."""
    lists = [list(zones(component)) for component in system.components.values()]
    lists += [list(stated(region, "zones") or ()) for region in _regions(system).values()]
    return max((names for names in lists if names != _ZONES_OF_TRIAL), key=len, default=[])


def _regions(system: System) -> Mapping[str, object]:
    return stated(system.manifest.topology, "regions") or {}


def _dead_letter_queue(system: System, path: Path) -> str | None:
    """Return a name for a new dead letter queue of the topic that the consume at the path reads."""
    topic = next((consume.topic for consume in system.consumes if consume.path == path[:-1]), None)
    return None if topic is None else f"{topic.label}-dead"
