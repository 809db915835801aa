"""Solves the load of a whole workspace for all multiples at once, sources first, as `propagation` does for one."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from functools import partial

from msgspec.structs import replace

from archlint.analysis.formulas.polyline import Polyline
from archlint.analysis.growing.curves import NO_LOAD, UNKNOWN, Curve, Curves, Term
from archlint.analysis.growing.cycles import Sample, sampled
from archlint.analysis.load.rate_limits import admitted
from archlint.analysis.load.rates.propagation import (
    NOTHING,
    Amount,
    Cut,
    Handled,
    Inflow,
    Traffic,
    solve_cycle,
    sources_first,
)
from archlint.analysis.load.rates.traffic import TrafficMap
from archlint.manifest.load_multiplier import LoadMultiplier
from archlint.system.elements import Component


class LoadCurves:
    """The load `arriving` at each component, up to the multiple `top`. The systems must follow the multiplier."""

    def __init__(self, traffic: TrafficMap, handled: Handled, cut: Cut, dial: LoadMultiplier, top: float) -> None:
        self._handled_load = handled
        self._multiplier = dial
        self._top = top
        # Declared rates are linear in the load multiple, so reading them at 1x and 2x defines them.
        with dial.at(1.0):
            self._traffic = traffic.collect()
        with dial.at(2.0):
            self._traffic_at_double_load = traffic.collect()
        self.arriving: dict[Component, Curves] = {}
        self._handled: dict[Component, Curves] = {}
        for members, is_cycle in sources_first(self._traffic, cut):
            if is_cycle:
                self._solve_cycle(members)
            else:
                self._solve_component(members[0])

    def handled(self, component: Component) -> Curves:
        """Return the component's declared load or, without one, the load that arrives and is admitted.

        Only a component that declares all of its load is requested before it has been solved.
        """
        if component not in self._handled:
            self._handled[component] = self._compute_handled(component, self.arriving.get(component, NO_LOAD))
        return self._handled[component]

    def _compute_handled(self, component: Component, arriving: Curves) -> Curves:
        """Return the load that the component handles, from its declared load and the load that arrives."""
        declares_load = bool(self._handled_load(component, NOTHING).sources)
        if not declares_load:
            return replace(arriving, total=arriving.total.capped(admitted(component)))
        # A declared load grows linearly, so two samples define it.
        stated_load = Curves.through([(multiple, self._stated_load_at(component, multiple)) for multiple in (1.0, 2.0)])
        declares_total = stated_load.total.known_above < math.inf
        if declares_total:
            return stated_load

        def declared_or_arriving(part: str) -> Curve:
            is_declared = stated_load.part(part).known_above < math.inf
            return stated_load.part(part) if is_declared else arriving.part(part)

        reads = declared_or_arriving("reads")
        writes = declared_or_arriving("writes")
        return Curves(Curve.sum([(reads, 1.0), (writes, 1.0)]), reads, writes, sources=1)

    def _stated_load_at(self, component: Component, multiple: float) -> Amount:
        """Return the load that the component declares at this multiple: what it handles if nothing arrives."""
        with self._multiplier.at(multiple):
            return self._handled_load(component, NOTHING)

    def _solve_component(self, component: Component) -> None:
        """Store the load that arrives at a component outside any cycle."""
        inflows = map(self._inflow_term, self._traffic[component].inflows)
        self.arriving[component] = Curves.sum([*self._direct_terms(component), *inflows])

    def _direct_terms(self, component: Component) -> Iterator[Term]:
        """Yield the component's loads that depend on no other component, as lines through the multiples 1 and 2."""
        pairs = zip(self._traffic[component].constant, self._traffic_at_double_load[component].constant, strict=True)
        for (rate_at_1x, access), (rate_at_2x, _) in pairs:
            if rate_at_1x is None or rate_at_2x is None:
                yield Term(UNKNOWN, access)
            else:
                yield Term(Curve(Polyline.through([(1, rate_at_1x or 0), (2, rate_at_2x or 0)])), access)

    def _inflow_term(self, inflow: Inflow) -> Term:
        """Return the load that the inflow brings from its source."""
        if inflow.factor is None:
            return Term(UNKNOWN, inflow.access)
        source_load = self.handled(inflow.source).part(inflow.part)
        return Term(source_load.capped(inflow.most), inflow.access, inflow.factor)

    def _solve_cycle(self, members: Sequence[Component]) -> None:
        """Store the load that arrives at each member of a cycle, from samples at many multiples."""
        inside = set(members)
        entering = (
            inflow for member in members for inflow in self._traffic[member].inflows if inflow.source not in inside
        )
        bends_of_entering_load = {
            multiple for inflow in entering for multiple in self._inflow_term(inflow).curve.line.bends
        }
        direct_load_by_member = {member: list(self._direct_terms(member)) for member in members}
        samples = sampled(partial(self._sample_cycle, direct_load_by_member), bends_of_entering_load, self._top)
        for member in members:
            self.arriving[member] = Curves.through([(sample.multiple, sample.arriving[member]) for sample in samples])

    def _sample_cycle(self, direct_load_by_member: dict[Component, list[Term]], multiple: float) -> Sample:
        """Solve a cycle's load at one multiple, and record how far it is above or below each limit."""

        def handled(component: Component, arriving: Amount) -> Amount:
            if component in direct_load_by_member:
                return self._handled_load(component, arriving)
            return self.handled(component).at(multiple)  # a source outside the cycle

        traffic = {
            member: Traffic([(_rate_at(term, multiple), term.access) for term in terms], self._traffic[member].inflows)
            for member, terms in direct_load_by_member.items()
        }
        with self._multiplier.at(multiple):
            solved = solve_cycle(traffic, handled)
        # The load bends where it reaches a member's rate limit, or the cap on an edge inside the cycle.
        loads_and_limits = [(solved.arriving[member].total.value, admitted(member)) for member in traffic]
        for member_traffic in traffic.values():
            for inflow in member_traffic.inflows:
                if inflow.source in traffic:
                    sent = solved.handled[inflow.source].part(inflow.part).value
                    loads_and_limits.append((sent, inflow.most))
        excess = tuple(load - limit for load, limit in loads_and_limits if limit < math.inf)
        return Sample(multiple, solved.arriving, excess)


def _rate_at(constant: Term, multiple: float) -> float | None:
    return None if constant.curve is UNKNOWN else constant.curve.line.at(multiple)
