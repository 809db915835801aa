"""Finds the pools, workers and consumers that run short after a loss, at the load that `headroom` uses."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.cascade import Cascade, strained
from archlint.analysis.cascades.loss import loses_instances
from archlint.analysis.cascades.supplies import Supply, resource_title, supplies
from archlint.analysis.cascades.transitions import running_short, shortage_after
from archlint.analysis.load.rates.known_load import assumed_load, is_assumed
from archlint.analysis.load.rates.offered_load import Load
from archlint.engine.findings.places import route_of
from archlint.plugin import show
from archlint.records import dataclass
from archlint.system.elements import Consume, Element, Service, given


@dataclass(frozen=True, slots=True)
class Shortage:
    """A resource that is too small after a loss. `missing` lists the fields that would replace an assumed load."""

    reason: str
    missing: tuple[str, ...] = ()


def shortages(analyses: Analyses, end: Cascade) -> dict[Element, Shortage]:
    declared = running_short(analyses.outages, end, analyses.latencies)
    proven = {supply.element: Shortage(_usage_text(supply, analyses.load)) for supply in declared}
    return proven | dict(assumed_shortages(analyses, end))


def assumed_shortages(analyses: Analyses, end: Cascade) -> Iterator[tuple[Element, Shortage]]:
    """Yield the consumers whose remaining instances are too few for a load that is partly assumed."""
    outages = analyses.outages
    consumers = (service for service in strained(outages, end) if isinstance(service, Service) and service.consumes)
    smaller = [service for service in consumers if loses_instances(outages, end.loss, service)]
    if not smaller:
        return
    load = assumed_load(analyses.load, for_each_message=True)
    for service in smaller:
        for supply in supplies(service, load, analyses.latencies):
            topic = supply.element.topic if isinstance(supply.element, Consume) else None
            if topic is None or not is_assumed(topic, load, analyses.load):
                continue
            if short := shortage_after(outages, end.loss, supply):
                missing = tuple(route_of(publish, "share") for publish in load.assumed_for([topic]))
                yield supply.element, Shortage(f"{_usage_text(short, load)}, based on an assumed load", missing)


def _usage_text(supply: Supply, load: Load) -> str:
    name = given(supply.element.component).label
    peak = show(supply.at_peak(load).used(without_a_zone=True), "fraction")
    sustained = show(supply.used(without_a_zone=True), "fraction")
    text = f"'{name}' needs {peak} of its {resource_title(supply.resource)} at peak"
    return text if sustained == peak else f"{text} ({sustained} sustained)"
