"""Finds the multiples of the load at which checks begin to report demand over a limit.

All checks run twice: today, and at the highest multiple. The load that a finding follows then tells where it starts,
and its check, on that element alone, confirms this. Where it does not, the check is asked until the start is found.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import cache, partial
from typing import Any, TypeVar

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.onset import Use, is_over
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.growing.drivers import drivers_of, replica_steps, utilisations
from archlint.analysis.growing.growing_analyses import GrowingAnalyses
from archlint.analysis.load.rates.demand import DemandedLoad, HiddenLoad
from archlint.analysis.load.rates.known_load import with_defaults
from archlint.engine.findings.results import Fault
from archlint.engine.loading import analysis_registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.running.deferral import load_check
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.engine.running.partial_loads import hidden_load_of, reruns_on_hidden_load, reruns_on_known_load
from archlint.engine.running.runner import run_checks
from archlint.engine.trials import analyses_with_multiplier
from archlint.manifest.load_multiplier import LoadMultiplier
from archlint.plugin import ERROR, Check
from archlint.queries.bottlenecks.probes import (
    ALWAYS_LOAD_DRIVEN,
    JUST_ABOVE,
    JUST_BELOW,
    FindingKey,
    Multiple,
    Probe,
    exposure,
    multiple_of,
    overloads,
)
from archlint.system.elements import Element, System, stated

T = TypeVar("T")

_WELL_APART = 1.01
"""The factor between two loads from which the models of a limit differ enough to be told apart."""

_LIMITS = ("LIM001", "LIM002", "LIM170")
CHECKS_HIDDEN_BY: Mapping[str, tuple[str, ...]] = {
    "LAW130": ("LAW040",),
    "LIM106": ("LAW080",),
    **dict.fromkeys(_LIMITS, (*_LIMITS, "LAW080")),
}
"""For each check, the checks that stop reporting an element when it starts. They may report just below its limit."""

CONFIRM_OTHERS = ("LAW022", "LAW027", "LAW125", "LAW133", "LIM004")
"""The checks that confirm the limits which an analysis finds."""


class Crossing(Struct, frozen=True):
    """The load multiple at which a finding starts. `used` is the share of the limit in use today.

    `raised` is today's finding if `is_of_today`, and otherwise the one just above the limit.
    """

    multiple: Multiple
    used: float
    raised: Raised
    is_of_today: bool


class Sweep:
    """Searches up to the multiple `to`. `analyses` are those of the request: its load counts as 1.

    All elements that go in and come out are those of `today`, a copy whose load can grow. The search notes
    fields that are `missing`, and `other_limits` that are exceeded whatever the load. The load includes default rates,
    unless it `is_declared`.
    """

    def __init__(
        self, analyses: Analyses, request: Request, codes: Collection[str], to: float, *, is_declared: bool = False
    ) -> None:
        multiplier = LoadMultiplier()
        self.today = analyses_with_multiplier(multiplier, analyses)
        self.end = to * JUST_ABOVE
        if not is_declared:
            self.today.load = with_defaults(self.today.load)
        # Leave room beyond `to`, to test a model of a limit that is reached there.
        highest_multiple = to * _WELL_APART**2
        self.growing = GrowingAnalyses(self.today, multiplier, highest_multiple)

        self._codes = codes
        request = replace(request, select=(*codes, *CONFIRM_OTHERS), extend_select=(), ignore=())
        manifests = (system.document.name for system in analyses.systems.values())
        settings_of = settings_finder(request, analysis_registry(request, manifests))
        self._settings = {system: settings_of(system.document.name) for system in self.today.systems.values()}
        self._checks = {check.code: check for settings in self._settings.values() for check in settings.checks}

        self._probes: dict[tuple[str, Element], Probe] = {}
        self.missing: dict[str, None] = {}
        self.other_limits: list[Raised] = []
        self._faults: list[Fault] = []

    @property
    def faults(self) -> tuple[Fault, ...]:
        """Return one fault for each check that has failed at any load so far."""
        of_probes = (probe.fault for probe in self._probes.values() if probe.fault)
        return tuple({fault.name: fault for fault in (*of_probes, *self._faults)}.values())

    def read(self, multiple: float, getter: Callable[[Analyses], T]) -> T:
        """Return the result of `getter` on the analyses at a multiple of the load."""
        with self.growing.at(multiple) as analyses:
            return getter(analyses)

    def options(self, system: System, code: str) -> Any:
        """Return the options of a check, as configured for the system."""
        options_class: Any = self._loaded_check(code).options
        return self._settings[system].options.get(code) or options_class()

    def probe(self, code: str, subject: Element) -> Probe:
        """Return the cached probe that runs one check on one element at any load."""
        if (code, subject) not in self._probes:
            options = self._settings[subject.system].options.get(code)
            self._probes[code, subject] = Probe(self.growing, self._loaded_check(code), options, subject)
        return self._probes[code, subject]

    def _loaded_check(self, code: str) -> Check:
        check = self._checks[code] = load_check(self._checks[code])
        return check

    def crossings(self, known: Iterable[FindingKey]) -> Iterator[Crossing]:
        """Yield the multiple at which each finding up to the end of the sweep begins, except the `known` ones."""
        today = self._run(1.0)
        at_end = self._run(self.end)
        queue = [(1.0, key, raised) for key, raised in today.items()]
        queue += [(self.end, key, raised) for key, raised in at_end.items()]
        rate_limited = [key for key, raised in at_end.items() if _is_held_at_the_limit(raised)]
        # A finding may end and begin again at another limit, so it is searched again if it is seen below the multiple
        # stored here. 0 means that it is finished.
        search_again_below = dict.fromkeys((*known, *rate_limited), 0.0)

        for seen_at, key, raised in queue:  # the queue grows during the loop
            if seen_at >= search_again_below.get(key, math.inf):
                continue
            search_again_below[key] = 0.0
            crossing = self._find_crossing(key, raised, seen_at)
            if crossing is None:
                continue

            if crossing.multiple.by_load:
                yield crossing
                below = crossing.multiple.at * JUST_BELOW
                search_again_below[key] = min(below, seen_at)
                # This finding hides those of other checks, which may have a lower limit.
                queue += self._hidden_by(raised, below)
            elif _depends_on_load(raised, at_end.get(key)):
                yield crossing
            elif raised.check.code.startswith("LIM"):  # a fixed limit, such as a size
                self.other_limits.append(raised)

    def _hidden_by(self, raised: Raised, below: float) -> Iterator[tuple[float, FindingKey, Raised]]:
        """Yield (multiple, key, finding) for what other checks report at `below`, just before `raised` starts."""
        for hidden_code in CHECKS_HIDDEN_BY.get(raised.check.code, ()):
            for hidden_key, hidden in self.probe(hidden_code, raised.subject).at(below).items():
                yield below, hidden_key, hidden

    def _run(self, multiple: float) -> Mapping[FindingKey, Raised]:
        """Run the checks at a multiple of the load, note missing fields, and return the overloads by key."""
        raised: list[Raised] = []
        undecided: list[tuple[str, Element]] = []
        with self.growing.at(multiple) as analyses:
            for system in self._settings:
                outcomes = self._run_checks(system, analyses)
                self.missing.update((field, None) for _, fields in outcomes.unknown for field in fields)
                raised += outcomes.raised
                for (code, _), subjects in outcomes.unknown.items():
                    undecided += [(code, subject) for subject in subjects]
        # A check that couldn't decide may still find an overload from the known part of the load alone.
        for code, subject in undecided:
            if reruns_on_known_load(self._checks[code], subject, self.growing.partly_known):
                raised += self.probe(code, subject).at(multiple).values()
        return overloads((*raised, *self._findings_on_hidden_demand(multiple)))

    def _run_checks(self, system: System, analyses: Analyses) -> Outcomes:
        settings = self._settings[system]
        checks = [check for check in settings.checks if check.code in self._codes]
        outcomes = run_checks(checks, (system,), analyses, settings.options)
        self._faults += outcomes.faults
        return outcomes

    def _findings_on_hidden_demand(self, multiple: float) -> list[Raised]:
        """Return the findings on partitions whose real demand is hidden by a rate limit or a too-low declared load."""
        raised: list[Raised] = []
        if hidden := self.growing.behind_hidden:
            with self.growing.demanded_at(multiple) as demanded:
                if demanded:
                    for system in self._settings:
                        raised += self._run_checks(system, demanded).raised
        return [finding for finding in raised if reruns_on_hidden_load(finding.check, finding.subject, hidden)]

    def hidden_load(self, raised: Raised, multiple: float) -> HiddenLoad | None:
        """Return the demand on a finding's subject that a rate limit or a too-low declared load hides, or None."""
        if not reruns_on_hidden_load(raised.check, raised.subject, self.growing.behind_hidden):
            return None
        with self.growing.demanded_at(multiple) as with_full_demand:
            if with_full_demand is None or not isinstance(with_full_demand.load, DemandedLoad):
                return None
            return hidden_load_of(raised.subject, with_full_demand.load)

    def _find_crossing(self, key: FindingKey, raised: Raised, seen: float) -> Crossing | None:
        """Return the multiple at which a finding starts, or None. It is known to be reported at the multiple `seen`."""
        code, _, _ = key
        probe = self.probe(code, raised.subject)
        is_reported_today = seen == 1
        seen_use = exposure(raised)

        def crossing(start: Multiple, model: Use | None) -> Crossing:
            """Return the crossing at a multiple, with the share that is used today."""
            if is_reported_today or not start.by_load:
                return Crossing(start, seen_use, raised, is_of_today=is_reported_today)
            just_above = probe.at(start.at * JUST_ABOVE).get(key, raised)
            used = self._measured_today(just_above, start.at * JUST_ABOVE)
            if used is None:
                used = self._scaled_to_today(just_above, start.at, reported) if model is None else model(1.0)
            return Crossing(start, used, just_above, is_of_today=False)

        def reported(multiple: float) -> float:
            """Return the finding's demand over limit at a multiple, without asking the check from `seen` on."""
            return seen_use if multiple >= seen else probe.use(key, multiple)

        # Try proportional models first, because each needs only a few runs of the check to confirm it.
        for model in self._proportional_models(raised, seen):
            if is_over(model(1.0)) != (seen <= 1):  # the model disagrees with the check about today
                continue
            start = multiple_of(model, seen * JUST_ABOVE)
            if start is None or not probe.confirms(key, start):
                continue
            is_well_below_seen = start.at * _WELL_APART < seen
            if is_reported_today or is_well_below_seen:
                return crossing(start, model)
            # All models agree near `seen`, so test this one against the check at a higher load.
            highest = self.growing.top
            if math.isclose(model(highest), probe.use(key, highest), rel_tol=1e-4):
                return crossing(start, model)

        # No model fits, so search with the check itself.
        start = multiple_of(reported, seen * JUST_ABOVE, replica_steps(raised.subject.component, self.growing))
        return None if start is None else crossing(start, model=None)

    def _proportional_models(self, raised: Raised, seen: float) -> Iterator[Use]:
        """Yield candidate models that map a load multiple to the finding's usage.

        Each takes the usage at the multiple `seen`, and scales it in proportion to one of the subject's loads.
        """
        seen_use = exposure(raised)
        if seen_use == math.inf:
            return
        for load in self._loads(raised.subject):
            if load(seen):
                yield lambda multiple, load=load: seen_use * load(multiple) / load(seen)  # type: ignore[misc]

    def _loads(self, subject: Element) -> Iterator[Callable[[float], float]]:
        """Yield each load that may drive an element, as a function of the multiple. The last is the multiple itself."""
        for driver in drivers_of(subject):
            yield cache(lambda multiple, driver=driver: self.read(multiple, driver))
        yield lambda multiple: multiple

    def _measured_today(self, raised: Raised, multiple: float) -> float | None:
        """Return today's usage of the resource whose usage the finding reports at this multiple, or None."""
        component = raised.subject.component
        if component is None:
            return None
        for resource, share in self.read(multiple, partial(utilisations, component)).items():
            # A pool may be exactly as full as its service's capacity then, but not today.
            is_of_other_element = isinstance(resource, Element) and resource is not raised.subject
            if math.isclose(share, exposure(raised)) and not is_of_other_element:
                return self.read(1.0, partial(utilisations, component)).get(resource)
        return None

    def _scaled_to_today(self, raised: Raised, multiple: float, usage_at: Use) -> float:
        """Return today's usage, from today's value of the load that it is proportional to just beyond the limit."""
        near = multiple * JUST_ABOVE
        far = near * JUST_ABOVE
        fixed = _working_set_share(raised)
        for load in self._loads(raised.subject):
            if load(far) > load(near) > 0:
                per_unit = (usage_at(near) - fixed) / load(near)
                if math.isclose(fixed + per_unit * load(far), usage_at(far)):
                    return fixed + per_unit * load(1.0)
        return 1 / multiple  # it rises in steps, such as whole partitions


def _working_set_share(raised: Raised) -> float:
    """Return the share of a memory limit that doesn't follow the load, or 0 for another resource."""
    if raised.check.code != "LAW025":
        return 0.0
    spec = raised.subject.spec
    return float(stated(spec, "memory.working_set") / stated(spec, raised.finding.field))


def _is_held_at_the_limit(raised: Raised) -> bool:
    """Return whether a finding is only a warning at no more than 100% usage, as when a rate limit caps the load."""
    return not exceeds(exposure(raised), 1.0) and raised.severity != ERROR


def _depends_on_load(today: Raised, at_highest_load: Raised | None) -> bool:
    """Return whether a finding is about a resource that load uses up, rather than a fixed size or timeout."""
    # An exposure is demand / limit. Two are only comparable if they come from the same formula.
    grows_with_load = (
        at_highest_load is not None
        and at_highest_load.finding.formula == today.finding.formula
        and exposure(at_highest_load) > exposure(today) * JUST_ABOVE
    )
    has_zero_capacity = exposure(today) == math.inf
    return grows_with_load or today.check.code in ALWAYS_LOAD_DRIVEN or has_zero_capacity
