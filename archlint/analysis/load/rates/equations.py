"""Solves the load of single components, from only those that send them load.

The results are identical to those of `propagation.solve`. `headroom` needs only a few of them, but at many load
multiples.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.load.rates.propagation import Amount, Cut, Handled, Propagation, Solution, Traffic, sources_first
from archlint.analysis.load.rates.traffic import TrafficMap
from archlint.analysis.memo import LazyMapping
from archlint.system.elements import Component


class LoadEquations:
    """The terms of each component's load, and the order in which they are solved. No multiple changes that order."""

    def __init__(self, traffic: TrafficMap, cut: Cut, terms: Mapping[Component, Traffic] | None = None) -> None:
        """Sort the components so that each comes after its senders. A cycle forms one group.

        `terms` are the inputs to each component's load, collected from `traffic` by default. `cut` tells which
        components declare their own load, and so don't depend on their senders.
        """
        self._traffic = traffic
        self._terms = terms or traffic.collect()
        self._cut = cut
        self._groups = list(sources_first(self._terms, cut))
        self._group_of = {member: number for number, (members, _) in enumerate(self._groups) for member in members}

    def upstream_of(self, components: Iterable[Component]) -> list[Component]:
        """Return the components and all that send them load, each after its senders."""
        return postorder(components, self._senders)

    def solve(self, handled: Handled, rates: TrafficMap | None = None) -> Solution:
        """Return each component's load, solved lazily with the rates that are set at the time of first access.

        `rates` replaces the map of the equations. It may differ only in its factors on flows.
        """
        with_current_rates = (rates or self._traffic).reread
        current_terms = LazyMapping(self._terms, lambda target: with_current_rates(self._terms[target]))
        propagation = Propagation(current_terms, handled)

        def unsolved_senders(target: Component) -> list[Component]:
            """Return the senders to solve first. One that declares its own load (`_cut`) needs no solving."""
            senders = (sender for sender in self._senders(target) if sender not in propagation.amounts)
            return [sender for sender in senders if not self._cut(sender)]

        def arriving(component: Component) -> Amount:
            if component not in propagation.amounts:
                upstream = postorder([component], unsolved_senders)
                # Groups are numbered with senders first.
                for number in sorted({self._group_of[member] for member in upstream}):
                    members, is_cycle = self._groups[number]
                    propagation.settle_group(members, is_cycle)
            return propagation.arriving[component]

        arrivals = LazyMapping(self._group_of, arriving)
        return Solution(arrivals, LazyMapping(arrivals, lambda component: handled(component, arrivals[component])))

    def _senders(self, target: Component) -> list[Component]:
        """Return the components that send load to a target. A target outside the run may have no terms."""
        return [inflow.source for inflow in self._terms[target].inflows] if target in self._terms else []
