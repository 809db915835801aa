"""Reads the capabilities that a manifest requires, and finds the entries that they apply to."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct

from archlint.analysis.requests.paths import entries_of_draft
from archlint.analysis.requests.slo_scope import is_best_effort
from archlint.knowledge.blocks.names import CAPABILITIES, Capability
from archlint.manifest.units import UnitError, parse_quantity
from archlint.system.elements import Component, Element, Flow, System, stated

_LABEL = re.compile(r"([A-Za-z\s_-]++)(?:\((.*)\))?")
_CAPABILITY_BY_NAME: dict[str, Capability] = {name.lower(): name for name in CAPABILITIES}

PARAMETERS = {"BoundedStaleness": "5s", "FaultTolerance": "2"}
"""Capabilities that take an argument, with an example."""


class Requirement(Struct, frozen=True):
    """A capability that a flow or the whole system requires. `at` is that flow or system.

    `figure` is the duration of BoundedStaleness in seconds, or the number of failures of FaultTolerance.
    """

    capability: Capability
    at: System | Flow
    index: int
    figure: float | None = None

    @property
    def field(self) -> str:
        return f"requires[{self.index}]"


class Misnamed(Struct, frozen=True):
    """A label in `requires` that names no capability, or has a wrong or missing argument.

    `capability` is the capability that was meant, if that is known.
    """

    label: str
    at: Element
    index: int
    capability: Capability | None = None


class Entrance(Struct, frozen=True):
    """A component where requests enter, and their flow. `flow` is None in a system that declares no flow."""

    component: Component
    flow: Flow | None

    @property
    def entry(self) -> Flow | Component:
        """Return the flow, or the component if there is no flow."""
        return self.flow or self.component


def stated_labels(system: System) -> Iterator[Requirement | Misnamed]:
    """Yield each parsed label of `requires`: first the system's, then each flow's, in manifest order."""
    elements: list[System | Flow] = [system, *system.flows.values()]
    for element in elements:
        for index, label in enumerate(element.spec.requires or ()):
            yield _parse_label(str(label), element, index)


def requires_anything(system: System) -> bool:
    return bool(system.spec.requires) or any(flow.spec.requires for flow in system.flows.values())


def entrances(requirement: Requirement) -> Iterable[Entrance]:
    """Return the entrances whose requests the requirement covers.

    A flow's requirement covers that flow. The system's requirement covers all flows that are not best-effort.
    """
    owner = requirement.at
    if isinstance(owner, Flow):
        return [] if owner.entry is None else [Entrance(owner.entry, owner)]
    flows = owner.system.flows.values()
    if any(flow.entry is not None for flow in flows):
        return [Entrance(flow.entry, flow) for flow in flows if flow.entry and not is_best_effort(flow)]
    # Without flows, infer where requests enter.
    inferred = entries_of_draft(owner.system)
    return [Entrance(entry, None) for entry in inferred if stated(entry.spec, "tier") != "best-effort"]


def _parse_label(label: str, owner: System | Flow, index: int) -> Requirement | Misnamed:
    """Parse a `requires` label such as `BoundedStaleness(5s)`, or return `Misnamed` if it is invalid."""
    match = _LABEL.fullmatch(label.strip())
    if match is None:
        return Misnamed(label, owner, index)
    name, argument = match.groups()
    capability = _CAPABILITY_BY_NAME.get(re.sub(r"[\s_-]", "", name).lower())
    if capability is None:
        return Misnamed(label, owner, index)
    if capability not in PARAMETERS:
        return Requirement(capability, owner, index) if argument is None else Misnamed(label, owner, index, capability)
    if argument is None and capability == "FaultTolerance":
        return Requirement(capability, owner, index, 1.0)
    value = _parse_argument(capability, (argument or "").strip())
    if value is None:
        return Misnamed(label, owner, index, capability)
    return Requirement(capability, owner, index, value)


def _parse_argument(capability: Capability, text: str) -> float | None:
    """Return the number of failures or the seconds in a label's brackets, or None if the text is not valid."""
    if capability == "FaultTolerance":
        return float(text) if text.isdigit() and int(text) > 0 else None
    try:
        return parse_quantity(text, "duration")
    except UnitError:
        return None
