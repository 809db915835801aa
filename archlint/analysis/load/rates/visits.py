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
    entry_unit = first_unit(given(flow.entry))
    terms: Terms[Unit] = {entry_unit: [(None, traffic.serving(entry_unit.component))]}
    links_with_defaults: list[Link] = []
    counted_rates: set[tuple[Link, Unit]] = set()
    branches = 0
    # Walk upstream to the flow's entry, building one linear equation per unit. Each term is (source unit, factor),
    # where a source of None marks a constant, and a factor of None is unknown.
    to_visit = [unit]
    for end in to_visit:
        if end in terms:
            continue
        terms[end] = []
        served_share = traffic.serving(end.component)
        steps = [(step, origins) for step, origins in units.steps_into(end).items() if origins & flow_bit]
        branches += len(steps[1:])
        if branches > MOST_BRANCHES:
            return MISSING, []  # too many paths to solve
        for step, origins in steps:
            link = step.link
            if link is None:
                continue
            is_shared_with_other_work = _is_mixed(link, flow, has_other_work=origins != flow_bit, traffic=traffic)
            if is_shared_with_other_work or traffic.assumes(link):
                links_with_defaults.append(link)
            is_unknown = is_shared_with_other_work and not traffic.splits_evenly
            factors = [None] if is_unknown else _factors(step, link, flow_bit, traffic)
            for factor in factors:
                if not isinstance(factor, Known):
                    terms[end].append((step.source, None if factor is None else factor * served_share))
                    to_visit.append(step.source)
                elif (link, end) not in counted_rates:  # one rate is for all units of its sender
                    counted_rates.add((link, end))
                    terms[end].append((None, factor.value * served_share))
    return solve_sums(terms)[unit], links_with_defaults


def _is_mixed(link: Link, flow: Flow, has_other_work: bool, traffic: LinkRates) -> bool:
    """Return whether the link's declared share or rate covers other work too, so the flow's part of it is unknown."""
    item = link.item
    if not isinstance(item, Call | Publish):
        return has_other_work and link.share not in (None, 1)
    if traffic.own_rate(item) is not None:
        sending_flow_count = causes_of(item).origins.bit_count()
        return sending_flow_count > 1
    # If the item names this flow, its share is declared for the flow.
    return has_other_work and item.spec.share not in (None, 1) and flow not in causes_of(item).flows


def _factors(step: Step, link: Link, flow_bit: int, traffic: LinkRates) -> Sequence[float | Known[float] | None]:
    """Return the terms that add up to how often the step is taken.

    A float is a count per visit of the step's source, and None is an unknown term. A `Known` is a count per request of
    the flow, derived from a declared rate and independent of the source's visits.
    """
    item = link.item
    if isinstance(item, Consume):
        return [copies_read(item)]
    if item is not None:
        return _factors_of_send(step, item, flow_bit, traffic)
    # A link without a call or message, such as a cache miss, passes on a share of the source's requests.
    has_rate = traffic.assumes(link) or link not in assumed_links_from(link.source)
    if not has_rate:
        return [None]
    # If it only passes on reads or only writes, the access to the source must be known.
    is_known_to_apply = link.part == "total" or step.source.via
    return [link.share if is_known_to_apply else None]


def _factors_of_send(
    step: Step, send: Call | Publish, flow_bit: int, traffic: LinkRates
) -> Sequence[float | Known[float] | None]:
    """Return the terms that add up to how often a flow's call or publish reaches the step's target.

    A float is a count per visit to the sender, a `Known` is a count per request of the flow, and None is unknown.
    """
    consume = step.source.consume
    target_share = 1.0
    if isinstance(send, Call):
        target_share = sum(1 / split for receiver, split in traffic.reached(send) if receiver is step.end.component)
    if not target_share or traffic.is_counted_with_request(send, consume):
        return []

    declared_rate = traffic.own_rate(send)
    if declared_rate is not None:
        request_rate = traffic.rate_of_flows(send)
        if not request_rate or not isinstance(declared_rate, Known):
            return [None]
        return [Known(declared_rate.value * target_share / request_rate)]

    count = traffic.per_request(send)
    if count is None:
        return [None]
    flows_known_to_send = causes_of(send).sure.get(consume, 0)
    if not flows_known_to_send & flow_bit:
        return [None]
    batch = traffic.batch_of(send, consume)
    # Once per batch is a lower bound, so add an unknown term.
    return [count * target_share] if batch == 1 else [count * target_share / batch, None]
