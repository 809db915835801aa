"""The results of checks: their findings, and one of four outcomes for each pair of check and subject."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Sequence
from functools import cache
from itertools import chain
from operator import attrgetter

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import Fault
from archlint.plugin import Check, Element, Finding, Severity
lazy from archlint.system.elements import Path, System

system_of = attrgetter("system")


class Raised(Struct, frozen=True):
    """A finding, the check that raised it, and the subject that it visited (`finding.at` may be another element).

    `unproven` holds the fields that a strict run missed. `reach` and `dependants` say how much depends on the place
    (priority.py). `origins` has the route of each value that the finding uses, and where that value comes from.
    """

    check: Check
    subject: Element
    finding: Finding
    unproven: tuple[str, ...] = ()
    reach: int = 1
    origins: tuple[tuple[str, str], ...] = ()
    dependants: int = 0
    replaced_by: tuple[Raised, ...] = ()
    """For a subsumed finding: the findings that are shown in its place."""
    deciding_guess: Path | None = None
    """The guessed field without which this is only information, and with which it would be a risk."""
    inferred_call: str = ""
    """For a warning that rests on a call which only an address suggests: that assumption, and how to deny it."""

    @property
    def identity(self) -> tuple[str, str, str, str]:
        """Return what finds this finding again in another run: its code, system, subject and key."""
        return self.check.code, self.subject.system.name, route_of(self.subject), self.finding.key

    @property
    def hidden_by(self) -> tuple[Raised, ...]:
        """Return the findings that replace this one, if they all merely hide it. Otherwise return none.

        A check lists a code in `hides` if that is a separate risk, which reappears once its own finding is accepted.
        """
        return self.replaced_by if all(self.check.code in other.check.hides for other in self.replaced_by) else ()

    @property
    def severity(self) -> Severity:
        """Return the finding's severity, or that of its check if the finding sets none."""
        return self.check.severity if self.finding.severity is None else self.finding.severity


class Outcomes(Struct):
    """The results of checks: findings, faults, and the subjects that could not be evaluated.

    `unknown` has these subjects by code and missing fields. `subsumed` are findings that others replace
    (subsumption.py), and findings of rules that are not selected. `asked` are the questions of plugins.
    """

    raised: list[Raised] = field(default_factory=list)
    unknown: dict[tuple[str, tuple[str, ...]], list[Element]] = field(default_factory=lambda: defaultdict(list))
    faults: list[Fault] = field(default_factory=list)
    subsumed: list[Raised] = field(default_factory=list)
    clear_in: Counter[System] = field(default_factory=Counter)
    fired_in: Counter[System] = field(default_factory=Counter)
    asked: list[Raised] = field(default_factory=list)

    @property
    def clear(self) -> int:
        """Return how many pairs of check and subject were evaluated and had no finding."""
        return self.clear_in.total()

    @property
    def fired(self) -> int:
        """Return how many pairs of check and subject had a finding."""
        return self.fired_in.total()

    @property
    def not_evaluated(self) -> int:
        """Return how many pairs of check and subject could not be evaluated because fields are missing."""
        return sum(len(elements) for elements in self.unknown.values())

    def count(self, subjects: Sequence[Element], skipped: Sequence[Element], fired: Sequence[Element]) -> None:
        """Add one check's results to `fired_in` and `clear_in`. A subject in neither `skipped` nor `fired` is clear.

        `subjects` must be in the order of their systems.
        """
        # If all subjects are in one system, the lengths are enough.
        system = subjects[0].system
        if system is subjects[-1].system:
            self.fired_in[system] += len(fired)
            self.clear_in[system] += len(subjects) - len(skipped) - len(fired)
        elif len(skipped) < len(subjects):
            self.fired_in.update(map(system_of, fired))
            self.clear_in.update(map(system_of, subjects))
            self.clear_in.subtract(Counter(map(system_of, chain(skipped, fired))))

    def add(self, other: Outcomes) -> None:
        """Add the findings, faults and counts of `other` to these outcomes."""
        self.raised += other.raised
        self.subsumed += other.subsumed
        self.asked += other.asked
        for key, elements in other.unknown.items():
            self.unknown[key] += elements
        self.faults += other.faults
        self.clear_in.update(other.clear_in)
        self.fired_in.update(other.fired_in)


def in_fixed_order(outcomes: Outcomes, systems: Iterable[System]) -> Outcomes:
    """Return the outcomes with findings and unevaluated subjects sorted by system and component."""
    # The runner visits subjects in groups, and the order of these groups depends on the other systems of the run.
    elements = (element for system in systems for element in (system, *system.components.values()))
    positions = {element: index for index, element in enumerate(elements)}

    @cache
    def position(element: Element) -> tuple[int, int, str]:
        """Return the sort key of an element: its system, its component, its path."""
        return positions[element.system], positions.get(element.component or element, 0), str(element.path)

    raised = sorted(outcomes.raised, key=lambda entry: position(entry.subject))
    unknown = {group: sorted(outcomes.unknown[group], key=position) for group in sorted(outcomes.unknown)}
    return replace(outcomes, raised=raised, unknown=unknown)
