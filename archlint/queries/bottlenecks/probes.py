"""Asks one check about one element at any multiple of the load, to find where it begins to report."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping, Sequence

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.onset import WIDTH, Use, is_over, onset
from archlint.analysis.growing.growing_analyses import GrowingAnalyses
from archlint.engine.findings.results import Fault
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.engine.running.partial_loads import reruns_on_hidden_load, reruns_on_known_load
from archlint.engine.running.subsumption import Place, place_of
from archlint.engine.running.visiting import SubjectGroups, Visit
from archlint.plugin import ERROR, Check, Options
from archlint.system.elements import Element

WARN_BEFORE_LIMIT = frozenset({"LAW025", "LAW032", "LAW040", "LAW130"})
"""Checks whose warnings compare with a threshold below the limit."""

ALWAYS_LOAD_DRIVEN = frozenset(
    {"DEC004", "LAW020", "LAW021", "LAW029", "LAW041", "LAW130", "LIM009", "LIM010", "PRM102", "PRM121"}
)
"""Checks whose findings count as limits even where less load does not help."""

LOWEST_MULTIPLE = 0.001
"""A resource that is over its limit at this multiple does not depend on load, unless it is further over today."""

JUST_BELOW = 1 - 2 * WIDTH
JUST_ABOVE = 1 + 2 * WIDTH
"""Factors for the loads just below and just above a limit, where the check must confirm it."""

type FindingKey = tuple[str, Place, str]
"""The identity of a finding: its code, its place and its own key."""


class Multiple(Struct, frozen=True):
    """The multiple of today's load `at` which a limit is reached.

    `by_load` is false if it is exceeded at any load. `at` is then the share of today's demand that fits.
    """

    at: float
    by_load: bool = True


def multiple_of(use: Use, end: float, steps: Sequence[float] = ()) -> Multiple | None:
    """Return the load multiple at which a resource saturates, or None if it doesn't up to the multiple `end`.

    `use` maps a load multiple to demand divided by the limit. `steps` are the multiples at which replicas are added.
    """
    used_today = use(1.0)
    if used_today == math.inf:  # the limit is 0
        return Multiple(0.0, by_load=False)
    # Start low enough that even a heavily overloaded resource would be only 10% used, if its usage follows the load.
    lowest_multiple = min(LOWEST_MULTIPLE, 0.1 / max(used_today, 1.0))
    start = onset(use, lowest_multiple, end, steps)
    if start is None:
        return None
    if start == 0:  # exceeded even at the lowest load
        return Multiple(1 / used_today, by_load=False)
    return Multiple(start)


class Probe:
    """Runs one check on one element at any load. It ignores selections, severity overrides and waivers."""

    def __init__(self, growing: GrowingAnalyses, check: Check, options: Options | None, subject: Element) -> None:
        self._growing = growing
        self._check = check
        self._options = options
        self._subject = subject
        self._subject_groups: SubjectGroups | None = None
        self._findings_by_multiple: dict[float, Mapping[FindingKey, Raised]] = {}
        self.fault: Fault | None = None

    def at(self, multiple: float) -> Mapping[FindingKey, Raised]:
        """Return the findings of the check that report demand over a limit, at a multiple of the load."""
        if multiple not in self._findings_by_multiple:
            outcomes = Outcomes()
            with self._growing.at(multiple) as analyses:
                self._visit(analyses, outcomes)
            # Like `check`, run again on the known part of the load, and on load that a protection hides.
            if outcomes.unknown and reruns_on_known_load(self._check, self._subject, self._growing.partly_known):
                with self._growing.known_part_at(multiple) as analyses:
                    self._visit(analyses, outcomes)
            if reruns_on_hidden_load(self._check, self._subject, self._growing.behind_hidden):
                with self._growing.demanded_at(multiple) as demanded:
                    if demanded is not None:
                        self._visit(demanded, outcomes)
            self._findings_by_multiple[multiple] = overloads(outcomes.raised)
        return self._findings_by_multiple[multiple]

    def _visit(self, analyses: Analyses, outcomes: Outcomes) -> None:
        """Run the check on the subject, add its results to `outcomes`, and record a fault if it crashes."""
        self._subject_groups = self._subject_groups or SubjectGroups([self._subject], [self._check])
        visit = Visit(self._check, analyses, self._options, outcomes)
        visit.all(self._subject_groups)
        if visit.failure:
            self.fault = Fault("check", self._check.code, visit.failure)

    def use(self, key: FindingKey, multiple: float) -> float:
        """Return a finding's demand divided by its limit at a load multiple, or 0 if it isn't reported there."""
        raised = self.at(multiple).get(key)
        return 0.0 if raised is None else exposure(raised)

    def confirms(self, key: FindingKey, start: Multiple) -> bool:
        """Return whether a finding appears just above the multiple and not just below.

        If the multiple does not depend on load, return whether the finding appears at the least load.
        """
        if not start.by_load:
            return key in self.at(LOWEST_MULTIPLE)
        return key in self.at(start.at * JUST_ABOVE) and key not in self.at(start.at * JUST_BELOW)


def overloads(raised: Iterable[Raised]) -> dict[FindingKey, Raised]:
    """Return the findings whose demand is over a limit, not only near it, by key. The worst of each key is kept."""
    by_exposure = sorted(filter(_is_overload, raised), key=exposure)
    return {
        (overload.check.code, place_of(overload.finding.at), overload.finding.key): overload for overload in by_exposure
    }


def exposure(raised: Raised) -> float:
    """Return a finding's demand divided by its limit: infinity if the limit is 0, and 0 if it has no exposure."""
    finding = raised.finding
    if finding.exposure is not None:
        return finding.exposure
    # A limit of 0 leaves the finding without an exposure, but still appears in its evidence.
    can_be_zero = raised.check.code in (*ALWAYS_LOAD_DRIVEN, "LIM002")
    return math.inf if can_be_zero and any(row.value == 0 for row in finding.evidence) else 0.0


def _is_overload(raised: Raised) -> bool:
    """Return whether a finding reports demand over a limit, and not only over a warning threshold."""
    is_early_warning = raised.severity != ERROR and raised.check.code in WARN_BEFORE_LIMIT
    return not is_early_warning and is_over(exposure(raised))
