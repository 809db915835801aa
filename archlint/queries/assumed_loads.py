"""Names the default rates that a result rests on, in the one line that all analysis commands print."""

from __future__ import annotations

from collections.abc import Container, Iterable, Sequence

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.rates.known_load import defaults_of, is_assumed
from archlint.common.phrases import listed
from archlint.system.elements import Component


def assumed_loads_behind(analyses: Analyses, components: Iterable[Component]) -> list[str]:
    """Return in words the default rates that add load to any of the components."""
    load = analyses.with_default_load.load
    declared = analyses.without_default_load.load
    if load is declared:  # don't even look for the components
        return []
    busier = [component for component in components if is_assumed(component, load, declared)]
    return list(defaults_of(load).assumptions(load.at_least, behind=busier)) if busier else []


def labelled(analyses: Analyses, labels: Container[str]) -> list[Component]:
    """Return the components and topics that have one of these labels."""
    components = (component for system in analyses.systems.values() for component in system.components.values())
    return [component for component in components if component.label in labels]


def assumes_line(assumed_loads: Sequence[str]) -> list[str]:
    """Return the line that names the assumed loads, in a list that is empty without any."""
    return [f"Assumes {listed(assumed_loads, most=4)}"] if assumed_loads else []
