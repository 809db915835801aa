"""Computes how often one request of a flow starts a unit of work, where other work gets to that unit too."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Protocol

from archlint.analysis.load.instances import copies_read
from archlint.analysis.load.rates.propagation import MISSING, RunningSum, Terms, solve_sums
from archlint.analysis.requests.links import Link, assumed_links_from
from archlint.analysis.requests.units import Step, Unit, causes_of, first_unit, units_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Call, Component, Consume, Flow, Publish, given

MOST_BRANCHES = 200
"""The most side ways that are followed between an entry and a unit. A chain has none, however long it is.

A thousand flows in a dense system would otherwise each be solved through all of it.
"""


class LinkRates(Protocol):
    """What a `TrafficMap` knows of single links."""

    splits_evenly: bool

    def assumes(self, link: Link) -> bool: ...
    def batch_of(self, item: Call | Publish, consume: Consume | None) -> float: ...
    def is_counted_with_request(self, item: Call | Publish, consume: Consume | None) -> bool: ...
    def own_rate(self, item: Call | Publish) -> Known[float] | Unknown | None: ...
    def per_request(self, item: Call | Publish) -> float | None: ...
    def rate_of_flows(self, item: Call | Publish) -> float | None: ...
    def reached(self, call: Call) -> list[tuple[Component, float]]: ...
    def serving(self, component: Component) -> float: ...


def visits_per_request(flow: Flow, unit: Unit, traffic: LinkRates) -> tuple[RunningSum, list[Link]]:
    """Return how often the unit works on one request of the flow, and the links on the way that need a default."""
    units = units_of(flow.system)
    flow_bit = units.origins.of(flow)
    first = first_unit(given(flow.entry))
    terms: Terms[Unit] = {first: [(None, traffic.serving(first.component))]}
    open_links: list[Link] = []
    counted_rates: set[tuple[Link, Unit]] = set()
    branches = 0
    # Walk upstream to the flow's entry, building one linear equation per unit.
    to_visit = [unit]
    for end in to_visit:
        if end in terms:
            continue
        terms[end] = []
        serving = traffic.serving(end.component)
        steps = [(step, origins) for step, origins in units.steps_into(end).items() if origins & flow_bit]
        branches += len(steps[1:])
        if branches > MOST_BRANCHES:
            return MISSING, []
        for step, origins in steps:
            link = step.link
            if link is None:
                continue
            is_mixed = _is_mixed(link, flow, origins != flow_bit, traffic)
            if is_mixed or traffic.assumes(link):
                open_links.append(link)
            is_unknown = is_mixed and not traffic.splits_evenly
            factors = [None] if is_unknown else _factors(step, link, flow_bit, traffic)
            for factor in factors:
                if not isinstance(factor, Known):
                    terms[end].append((step.source, None if factor is None else factor * serving))
                    to_visit.append(step.source)
                elif (link, end) not in counted_rates:  # one rate is for all units of its sender
                    counted_rates.add((link, end))
                    terms[end].append((None, factor.value * serving))
    return solve_sums(terms)[unit], open_links


def _is_mixed(link: Link, flow: Flow, has_other_work: bool, traffic: LinkRates) -> bool:
    """Return whether the link's declared share or rate covers other work too, so the flow's part of it is unknown."""
    item = link.item
    if not isinstance(item, Call | Publish):
        return has_other_work and link.share not in (None, 1)
    if traffic.own_rate(item) is not None:
        return causes_of(item).origins.bit_count() > 1
    return has_other_work and item.spec.share not in (None, 1) and flow not in causes_of(item).flows


def _factors(step: Step, link: Link, flow_bit: int, traffic: LinkRates) -> Sequence[float | Known[float] | None]:
    """Return the terms that add up to how often the step is taken.

    A float is a count per visit of the step's source, and None is an unknown term. A `Known` is a count per request of
    the flow, derived from a declared rate and independent of the source's visits.
    """
    item = link.item
    consume = step.source.consume
    if isinstance(item, Consume):
        return [copies_read(item)]
    if item is None:
        is_counted = traffic.assumes(link) or link not in assumed_links_from(link.source)
        return [link.share if is_counted and (link.part == "total" or step.source.via) else None]
    part = 1.0
    if isinstance(item, Call):
        part = sum(1 / split for receiver, split in traffic.reached(item) if receiver is step.end.component)
    if not part or traffic.is_counted_with_request(item, consume):
        return []
    if (rate := traffic.own_rate(item)) is not None:
        requests = traffic.rate_of_flows(item)
        return [Known(rate.value * part / requests) if requests and isinstance(rate, Known) else None]
    count = traffic.per_request(item)
    if count is None or not causes_of(item).sure.get(consume, 0) & flow_bit:
        return [None]
    batch = traffic.batch_of(item, consume)
    # Once per batch is a lower bound, so add an unknown term.
    return [count * part] if batch == 1 else [count * part / batch, None]
