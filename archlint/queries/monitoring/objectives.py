"""The targets of flows, as objectives that other tools can measure."""

from __future__ import annotations

import hashlib
import re
from collections import Counter
from collections.abc import Iterator

from msgspec import Struct

from archlint.analysis.requests.objectives import limits_of
from archlint.analysis.requests.slo_scope import SloScope, window_of
from archlint.system.elements import Component, Flow

LONGEST_NAME = 63
"""The longest DNS label, which OpenSLO and Kubernetes take as a name."""


class Objective(Struct, frozen=True):
    """The share `target` of the requests of a flow must succeed, or take at most `latency`. Times are in seconds.

    `measure` is `availability` or, for example, `latency-p99`.
    """

    flow: Flow
    entry: Component
    measure: str
    target: float
    window: float
    latency: float | None = None

    @property
    def path(self) -> tuple[str, str, str]:
        """Return the names of the system, the flow and the measure."""
        return self.flow.system.name, self.flow.name, self.measure


def objectives_of(scope: SloScope) -> list[Objective]:
    own_systems = (system for system in scope.systems.values() if not system.is_other)
    flows = (flow for system in own_systems for flow in scope.made_by(system))
    return [objective for flow in flows for objective in _flow_objectives(flow)]


def _flow_objectives(flow: Flow) -> Iterator[Objective]:
    slo = SloScope.objective(flow)
    if slo is None or flow.entry is None:
        return
    window = window_of(flow)
    if slo.availability is not None:
        yield Objective(flow, flow.entry, "availability", float(slo.availability), window)
    for limit in limits_of(flow, slo):
        yield Objective(flow, flow.entry, f"latency-{limit.name}", limit.q, window, limit.seconds)


def distinct_names(objectives: list[Objective], *, with_system: bool) -> dict[Objective, str]:
    """Return a unique DNS label for each objective. Equal names get their system's name, and then a checksum."""
    names = {}
    for slo in objectives:
        system, flow, measure = slo.path
        names[slo] = dns_label(system, flow, measure) if with_system else dns_label(flow, measure)

    counts = Counter(names.values())
    for slo, name in names.items():
        if counts[name] > 1:
            names[slo] = dns_label(*slo.path)

    counts = Counter(names.values())
    for slo, name in names.items():
        if counts[name] > 1:
            section = str(slo.flow.path[0])  # a flow and a service may share a name
            names[slo] = _with_checksum(name, (*slo.path, section))
    return names


def dns_label(*parts: str) -> str:
    """Join the parts into a valid DNS label. One that is too long is cut and gets a checksum."""
    label = re.sub(r"[^a-z0-9]+", "-", "-".join(parts).lower()).strip("-")
    return label if len(label) <= LONGEST_NAME else _with_checksum(label, parts)


def _with_checksum(label: str, parts: tuple[str, ...]) -> str:
    checksum = hashlib.sha256("/".join(parts).encode()).hexdigest()[:8]
    return f"{label[: LONGEST_NAME - len(checksum) - 1].rstrip('-')}-{checksum}"


def duration(seconds: float) -> str:
    """Format seconds as Prometheus and OpenSLO write a duration, in whole minutes: 5m, 6h, 30d."""
    minutes = max(1, round(seconds / 60))
    return next(f"{minutes // size}{unit}" for unit, size in (("d", 1440), ("h", 60), ("m", 1)) if minutes % size == 0)
