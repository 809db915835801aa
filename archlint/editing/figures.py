"""The computed values of a component or a flow, as a few lines for an editor's hover."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.rates.known_load import is_assumed, with_defaults
from archlint.analysis.usage.resources import share_used
from archlint.analysis.values import Known, Unknown
from archlint.editing.names import Symbol
from archlint.plugin import show
from archlint.queries.slo import objectives
from archlint.system.elements import Cache, Client, Component, Datastore, Flow, Service, Topic


def hover_lines(symbol: Symbol, analyses: Analyses) -> list[str]:
    """Return the hover lines of a component or flow; empty for other names, or if the manifest is invalid."""
    system = analyses.systems.get(symbol.system)
    if system and symbol.kind == "component" and symbol.name in system.components:
        return list(_component_lines(system.components[symbol.name], analyses))
    if system and symbol.kind == "flow" and symbol.name in system.flows:
        return list(_flow_lines(system.flows[symbol.name], analyses))
    return []


def _component_lines(component: Component, analyses: Analyses) -> Iterator[str]:
    """Yield a component's hover lines: its kind, its load at peak, its utilisation, and its callers."""
    technology = getattr(component.spec, "technology", None)
    yield f"{component.name}: {component.kind}" + (f", {technology}" if technology else "")
    load = analyses.load
    if isinstance(component, Topic):
        yield _value_line("messages at peak", load.of_topic(component), "/s")
    elif not isinstance(component, Client):
        yield _value_line("requests at peak", load.requests(component), "/s")
    if isinstance(component, Datastore | Cache):
        parts = {"reads": load.reads(component), "writes": load.writes(component)}
        yield from (_value_line(name, rate, "/s") for name, rate in parts.items() if isinstance(rate, Known))
    if isinstance(component, Service):
        yield _value_line("instances at peak", analyses.capacity.instances_at_peak(component))
    assumed = with_defaults(load)
    if (utilisation := share_used(component, assumed, analyses.latencies)) is not None:
        qualifier = " (assumed load)" if is_assumed(component, assumed, load) else ""
        yield f"highest utilisation at peak: {utilisation:.0%}{qualifier}"
    if users := sorted({edge.source.label for edge in component.incoming if edge.kind != "topic"}):
        yield f"used by: {', '.join(users)}"


def _flow_lines(flow: Flow, analyses: Analyses) -> Iterator[str]:
    """Yield a flow's hover lines: its SLO and its expected availability."""
    yield f"{flow.name}: flow"
    if not flow.entry:
        return
    for result in objectives(analyses, flow).flows:
        if result.availability is not None:
            yield f"availability SLO: {show(result.availability, 'fraction')}"
        low, high = (show(end, "fraction") for end in result.expected)
        if result.missing and not result.expected[0]:
            yield f"expected availability: unknown (set {', '.join(result.missing)})"
        else:
            yield f"expected availability: {low}" + ("" if low == high else f" to {high}")


def _value_line(name: str, result: Known[float] | Known[int] | Unknown, unit: str = "") -> str:
    """Return "name: value", or the fields to set if the value is unknown."""
    if isinstance(result, Unknown):
        return f"{name}: unknown (set {', '.join(result.fields)})"
    return f"{name}: {show(result.value, unit)}"
