"""Counters, single failures and load, as a plug-in of version 0.1 asks for them."""

from archlint.analysis.survival import redundancy
from archlint.analysis.thresholds import exceeds
from archlint.checks.counters import End, Times, width_of
from archlint.checks.single_points import what_it_stops

from archlint.analysis.analyses import Analyses
from archlint.common.records import replace
from archlint.plugin import ERROR, WARNING, Component, Datastore, Finding, Iterator, Unknown, check, show


@check("ACC010", "small-counter", severity=ERROR, options=Times)
def small_counter(store: Datastore, analyses: Analyses, options: Times) -> Iterator[Finding]:
    """A counter ends within two years."""
    for index, counter in enumerate(store.spec.counters):
        end = End(store, index, counter, 2.0 ** (width_of(counter) or 31) - 1)
        for found in end.finding(analyses, options):
            yield replace(found, message=f"{counter.name}: {end.used:.0%}, {end.months:.1f} months", remedy="")


@check("ACC011", "one-of-it", severity=WARNING)
def one_of_it(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """One failure stops a flow."""
    point = analyses.single_failures.instance(component)
    if isinstance(point, Unknown):
        raise point
    copies = redundancy(component)
    if point is not None and not isinstance(copies, Unknown):
        assert what_it_stops(point)
        flows = [hit.flow.name for hit in point.hits if hit.flow is not None]
        yield Finding(at=component, message=f"{component.name}: {copies.value.copies} copy, {flows}")


@check("ACC012", "busy", severity=WARNING)
def busy(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A component gets more than 100 requests a second."""
    requests = analyses.load.requests(component)
    if isinstance(requests, Unknown):
        raise requests
    if exceeds(requests.value, 100):
        yield Finding(at=component, field="load.peak", message=f"{component.name}: {show(requests.value, '/s')}")
