"""Solves the load of a whole workspace for all multiples at once, sources first, as `propagation` does for one."""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from functools import partial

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
from archlint.records import replace
from archlint.system.elements import Component


class LoadCurves:
    """The load `arriving` at each component, up to the multiple `top`. The systems must follow the multiplier."""

    def __init__(self, traffic: TrafficMap, handled: Handled, cut: Cut, dial: LoadMultiplier, top: float) -> None:
        self._rule = handled
        self._multiplier = dial
        self._top = top
        with dial.at(1.0):
            self._traffic = traffic.collect()
        with dial.at(2.0):
            self._doubled = traffic.collect()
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
        # With no arriving load, the rule only has a source if the component declares its own load.
        if not self._rule(component, NOTHING).sources:
            return replace(arriving, total=arriving.total.capped(admitted(component)))
        # A declared load grows linearly, so two samples define it.
        stated_load = Curves.through([(multiple, self._stated_load_at(component, multiple)) for multiple in (1.0, 2.0)])
        if stated_load.total.known_above < math.inf:
            return stated_load
        reads, writes = (
            stated_load.part(name) if stated_load.part(name).known_above < math.inf else arriving.part(name)
            for name in ("reads", "writes")
        )
        return Curves(Curve.sum([(reads, 1.0), (writes, 1.0)]), reads, writes, 1)

    def _stated_load_at(self, component: Component, multiple: float) -> Amount:
        with self._multiplier.at(multiple):
            return self._rule(component, NOTHING)

    def _solve_component(self, component: Component) -> None:
        """Store the load that arrives at a component outside any cycle."""
        inflows = map(self._inflow_term, self._traffic[component].inflows)
        self.arriving[component] = Curves.sum([*self._direct_terms(component), *inflows])

    def _direct_terms(self, component: Component) -> Iterator[Term]:
        """Yield the component's loads that depend on no other component, as lines through the multiples 1 and 2."""
        pairs = zip(self._traffic[component].constant, self._doubled[component].constant, strict=True)
        for (once, access), (twice, _) in pairs:
            unknown = once is None or twice is None
            yield Term(UNKNOWN if unknown else Curve(Polyline.through([(1, once or 0), (2, twice or 0)])), access)

    def _inflow_term(self, inflow: Inflow) -> Term:
        """Return the load that the inflow brings from its source."""
        if inflow.factor is None:
            return Term(UNKNOWN, inflow.access)
        return Term(self.handled(inflow.source).part(inflow.part).capped(inflow.most), inflow.access, inflow.factor)

    def _solve_cycle(self, members: Sequence[Component]) -> None:
        """Store the load that arrives at each member of a cycle, from samples at many multiples."""
        inside = set(members)
        entering = (
            inflow for member in members for inflow in self._traffic[member].inflows if inflow.source not in inside
        )
        bends = {multiple for inflow in entering for multiple in self._inflow_term(inflow).curve.line.bends}
        constants = {member: list(self._direct_terms(member)) for member in members}
        samples = sampled(partial(self._sample_cycle, constants), bends, self._top)
        for member in members:
            self.arriving[member] = Curves.through([(sample.multiple, sample.arriving[member]) for sample in samples])

    def _sample_cycle(self, constants: dict[Component, list[Term]], multiple: float) -> Sample:
        """Solve the cycle's load at one multiple. The keys of `constants` are the members."""

        def handled(component: Component, arriving: Amount) -> Amount:
            return self._rule(component, arriving) if component in constants else self.handled(component).at(multiple)

        traffic = {
            member: Traffic([(_rate_at(term, multiple), term.access) for term in terms], self._traffic[member].inflows)
            for member, terms in constants.items()
        }
        with self._multiplier.at(multiple):
            solved = solve_cycle(traffic, handled)
        loads_and_limits = [(solved.arriving[member].total.value, admitted(member)) for member in traffic]
        internal_inflows = (
            inflow
            for member_traffic in traffic.values()
            for inflow in member_traffic.inflows
            if inflow.source in traffic
        )
        loads_and_limits += [
            (solved.handled[inflow.source].part(inflow.part).value, inflow.most) for inflow in internal_inflows
        ]
        excess = tuple(load - limit for load, limit in loads_and_limits if limit < math.inf)
        return Sample(multiple, solved.arriving, excess)


def _rate_at(constant: Term, multiple: float) -> float | None:
    return None if constant.curve is UNKNOWN else constant.curve.line.at(multiple)
