"""Computes a quick upper bound on the share of requests that a flow loses, without its structure function.

A flow works while nothing fails on one way of working: here the way by the first alternative of all that it needs. So
it fails no more often than all of that together: the union bound (G. Boole, "An Investigation of the Laws of Thought",
1854, chapter XIX). A failure domain counts once, as if its loss always stopped the flow.
"""

from __future__ import annotations

import math
from collections.abc import Iterable

from archlint.analysis.availability.changes import Change
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.element_availability import ElementAvailabilities, of_change
from archlint.analysis.availability.losses import Instance, Losses, Undecided
from archlint.analysis.availability.parts import Leader, Parts
from archlint.analysis.formulas.closures.bits import Bits, chosen
from archlint.analysis.formulas.closures.widest import Closures, Edges
from archlint.analysis.requests.paths import alternatives, passed_by
from archlint.analysis.values import Known
from archlint.system.elements import Component, Flow


class UnionBounds:
    """Upper bounds on the unavailability of flows, using typical values and the worst case for unknown parts."""

    def __init__(self, losses: Losses, figures: ElementAvailabilities, parts: Parts) -> None:
        self._losses = losses
        self._estimates = figures
        self._parts = parts
        self._bits = Bits[Component | Domain]()
        self._unavailabilities: list[float] = []
        self._first_choice_closures = Closures[Component](self._edges_for_all_flows, self._bits_of_component)

    def of(self, flow: Flow, changes: Iterable[Change]) -> float:
        """Return an upper bound on the unavailability of the flow, with these changes."""
        entry = flow.entry
        assert entry is not None
        bits = self._first_choice_closures.of(
            (entry, *passed_by(flow)),
            lambda component: self._edges_to_first_alternatives(component, flow, entered=component is entry),
        )
        # `_unavailabilities` is indexed by bit. Extend it to the elements that just got one.
        new_members = self._bits.members[len(self._unavailabilities) :]
        for member in new_members:
            if isinstance(member, Domain):
                self._unavailabilities.append(self._unavailability_of_domain(member))
            else:
                self._unavailabilities.append(self._unavailability_of_component(member))
        from_changes = [1.0 - of_change(change).at("doubtful") for change in changes]
        return math.fsum([*from_changes, *chosen(self._unavailabilities, bits)])

    def _edges_for_all_flows(self, component: Component) -> Edges[Component] | None:
        """Return the edges to the component's first alternatives, or None if they differ between flows."""
        if self._losses.graph.are_for_all(component):
            return self._edges_to_first_alternatives(component, None, entered=False)
        return None

    def _edges_to_first_alternatives(
        self, component: Component, flow: Flow | None, *, entered: bool
    ) -> Edges[Component]:
        """Yield an edge to the first alternative of each need. If all of these work, the component works."""
        if self._estimates.stated(component) is not None:
            return  # its measurement or SLA already includes its dependencies
        for edge in self._losses.graph.out_of(component, flow, entered=entered):
            # A cached response expires, so count what is needed after that.
            cached_fallback = self._losses.bridges.get(edge)
            providers = alternatives(edge) if cached_fallback is None else cached_fallback.others
            if providers:
                yield 1.0, providers[0]  # all edges have the same weight

    def _bits_of_component(self, component: Component) -> int:
        """Return a bit mask of the component, its failure domains, and the zones that its only instance may move to."""
        return self._bits.of(component, *self._losses.shares(component), *self._parts.movable_over(component))

    def _unavailability_of_component(self, component: Component) -> float:
        """Return the unavailability of a component without its dependencies."""
        model = self._parts.own(component)
        unavailability = 0.0 if model is None else 1.0 - model.works("doubtful", frozenset())
        declares_own_availability = self._estimates.alone(component) is not None
        if not declares_own_availability:
            # Add what the replica model leaves out: losses whose effect is unknown, and the leader's instance.
            for group in self._losses.groups.get(component, ()):
                loss = group.alternatives[0]
                if isinstance(loss, Undecided) or (isinstance(loss, Instance) and self._has_leader(component)):
                    unavailability += 1.0 - self._availability_of_part(loss)
        has_separate_leader_part = component in self._losses.read_groups
        if has_separate_leader_part:
            unavailability += 1.0 - self._availability_of_part(Leader(component))
        return unavailability

    def _has_leader(self, component: Component) -> bool:
        """Return whether the component has a leader. Only then does the loss of an instance count separately."""
        size = self._losses.redundancy(component)
        return isinstance(size, Known) and size.value.leader

    def _availability_of_part(self, element: Instance | Undecided | Leader) -> float:
        """Return the part's typical availability, or its worst case if fields are missing; 1 without an estimate."""
        estimate = self._parts.figure_of_whole(element)
        return 1.0 if estimate is None else estimate.at("doubtful")

    def _unavailability_of_domain(self, domain: Domain) -> float:
        estimate = self._estimates.domain(domain)
        return 0.0 if estimate is None else 1.0 - estimate.at("doubtful")
