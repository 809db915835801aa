"""Runs all checks, on systems and on deployment files. Four outcomes: not applicable, clear, fired, not evaluated.

Checks of plugins run after the built-in ones, one at a time. If a check changes the model, the change is rolled back
before the next check runs. Each plugin has separate analyses, so that no other check sees values computed from a
changed model. Only the load of a second run (`partial_loads.py`) is shared.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from functools import cached_property

from archlint.analysis.load.rates.known_load import KnownLoad
from archlint.analysis.memo import not_remembering, remembering
from archlint.engine.findings.results import Fault
from archlint.engine.registry.registry import is_built_in
from archlint.engine.running.mentions import mentioned_near
from archlint.engine.running.outcomes import Outcomes
from archlint.engine.running.subjects import is_file_subject, is_subject, subjects_of
from archlint.engine.running.time_limit import CHECK_TIMEOUT, TimedOut, Timers
from archlint.engine.running.visiting import SubjectGroups, Visit
from archlint.plugin import Check, Element, Evaluation, Options
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.running.declared_fields import reason_never_run
lazy from archlint.engine.running.file_checks import FileSubjects
lazy from archlint.engine.running.snapshot import Snapshot
lazy from archlint.system.elements import System

COMPONENTS_PER_TIMEOUT = 1_000
"""Built-in checks get the timeout once for each system, and once more for each so many components.

They limit their work by counting, so the timer is only their last guard.
"""

EVALUATION = "Evaluation"
"""The subject of the checks that run last, on how much the other checks could evaluate."""


def run_checks(
    checks: Sequence[Check],
    systems: Iterable[System],
    analyses: Analyses,
    options: Mapping[str, Options] | None = None,
    *,
    timeout: float = CHECK_TIMEOUT,
    distributions: Mapping[str, str] | None = None,
    files: FileSubjects | None = None,
    only: Callable[[Element], bool] | None = None,
) -> Outcomes:
    """Call every check on every subject of its kind, and return the outcomes.

    A check that raises, changes the model or takes longer than `timeout` seconds (0: no limit) is a fault, and the
    other checks still run. `distributions` names the plugin of each check, by code. `only` filters the subjects of the
    systems. With `files`, their subjects are visited in place of the systems. That is a separate call because systems
    are checked several times, with and without their defaults, and files only once.
    """
    if files is None:
        checks = [check for check in checks if not is_file_subject(check.subject)]
    else:
        checks = [files.adapt(check) for check in checks if files.by_kind.get(check.subject)]
    return _CheckRunner(tuple(systems), analyses, options or {}, timeout, distributions or {}, files, only).run(checks)


class _CheckRunner:
    """The state of one call of `run_checks`."""

    def __init__(
        self,
        systems: tuple[System, ...],
        analyses: Analyses,
        options: Mapping[str, Options],
        timeout: float,
        distributions: Mapping[str, str],
        files: FileSubjects | None,
        only: Callable[[Element], bool] | None,
    ) -> None:
        self._only = only
        self.files = files
        self.systems = systems
        self.options = options
        self.timeout = timeout
        self.distributions = distributions
        self.outcomes = Outcomes()
        self._analyses = analyses
        self._timeout_factor = sum(
            1 + len(system.components) // COMPONENTS_PER_TIMEOUT for system in analyses.systems.values()
        )
        self._plugin_analyses: dict[str, Analyses] = {}
        self._snapshot: Snapshot | None = None
        self._mentions: set[str] = set()
        self._timers = Timers()

    def run(self, checks: Iterable[Check]) -> Outcomes:
        """Run the checks and return the outcomes. Checks of `Evaluation` run last; an unknown subject is a fault."""
        ordinary_checks: list[Check] = []
        evaluation_checks: list[Check] = []
        for check in checks:
            self._mentions.update(check.mentions)
            if self.files is None and check.subject != EVALUATION and not is_subject(check.subject):
                hint = "; write `Change[Object]` or `Change[Resource]`" if "Change" in check.subject else ""
                self._record_fault(check, f"visits `{check.subject}`, which is not a valid subject{hint}")
            elif check.subject == EVALUATION:
                evaluation_checks.append(check)
            else:
                ordinary_checks.append(check)
        self._run_all(ordinary_checks)
        if evaluation_checks:
            self._run_all(evaluation_checks)
        return self.outcomes

    def _run_all(self, checks: list[Check]) -> None:
        """Run the built-in checks, then each check of a plugin."""
        built_in: list[Check] = []
        plugin_checks: list[Check] = []
        for check in checks:
            if is_built_in(check):
                built_in.append(check)
            else:
                plugin_checks.append(check)
        with remembering(), self._timers:
            self._run_built_in_checks(built_in)
        for check in plugin_checks:
            # It may change the model, and set signal handlers of its own.
            with not_remembering(), self._timers:
                self._run_plugin_check(check)

    def _run_built_in_checks(self, checks: Iterable[Check]) -> None:
        """Run the checks grouped by their kind of subject. Skip a check that no system is relevant for."""
        by_kind: dict[str, list[Check]] = defaultdict(list)
        for check in checks:
            by_kind[check.subject].append(check)
        for kind, kind_checks in by_kind.items():
            if not (subjects := self._subjects(kind)):
                continue
            groups = SubjectGroups(subjects, kind_checks)
            for check in kind_checks:
                irrelevant = self._irrelevant_systems(check) if check.mentions else frozenset()
                if len(irrelevant) < len(self._analyses.systems):
                    self._run_with_timeout(check, groups, self._analyses, self.outcomes, irrelevant)

    def _irrelevant_systems(self, check: Check) -> set[System]:
        """Return the systems that mention none of the words in the check's `mentions`. It finds nothing in them."""
        return {system for system, words in self._mentions_by_system.items() if words.isdisjoint(check.mentions)}

    @cached_property
    def _mentions_by_system(self) -> dict[System, set[str]]:
        """Return which words of the checks' `mentions` appear in each system, or in a system next to it."""
        return mentioned_near(self._analyses.systems.values(), self._mentions)

    def _subjects(self, kind: str) -> list[Element]:
        """Return the subjects of this kind that the run visits."""
        if self.files is not None:
            return list(self.files.by_kind[kind])
        if kind == EVALUATION:
            return list(_evaluations(self.systems, self.outcomes))
        subjects = [subject for system in self.systems for subject in subjects_of(system, kind)]
        return subjects if self._only is None else list(filter(self._only, subjects))

    def _run_with_timeout(
        self,
        check: Check,
        groups: SubjectGroups,
        analyses: Analyses,
        outcomes: Outcomes,
        irrelevant: Set[System] = frozenset(),
    ) -> None:
        """Run one check on its subjects, and add the results to `outcomes`.

        Record a failure or a timeout as a fault.
        """
        visit = Visit(check, analyses, self.options.get(check.code), outcomes)
        timeout = self.timeout * (self._timeout_factor if is_built_in(check) else 1)
        try:
            self._timers.run(timeout, lambda: visit.all(groups, irrelevant))
        except TimedOut:
            visit.failure = f"took longer than {timeout:g} s and was stopped"
            self._discard_analyses(check)
        if visit.failure:
            self._record_fault(check, visit.failure)

    def _run_plugin_check(self, check: Check) -> None:
        """Run one check of a plugin. If it changes the model, roll the change back and record a fault."""
        if (check.needs or check.states) and (reason := reason_never_run(check)):
            self._record_fault(check, f"can never run: {reason}")
            return
        if self._snapshot is None:
            self._snapshot = Snapshot(self.systems if self.files is None else self.files.productions)
        check_outcomes = Outcomes()
        groups = SubjectGroups(self._subjects(check.subject), [check])
        self._run_with_timeout(check, groups, self._analyses_for(check), check_outcomes)
        change = self._snapshot.restore()
        if change is None:
            self.outcomes.add(check_outcomes)
        else:
            # Its findings are dropped, because they may be about its own change.
            self._record_fault(check, f"modified the model: {change}. The change was reverted and its findings dropped")
            self._discard_analyses(check)

    def _analyses_for(self, check: Check) -> Analyses:
        """Return the analyses for the check of a plugin. All checks of one distribution share them."""
        owner = self._plugin_of(check)
        if owner not in self._plugin_analyses:
            analyses = _fresh_analyses(self._analyses)
            # In a rerun under a partial or assumed load, keep that load. Fresh analyses would use the declared one.
            if isinstance(self._analyses.load, KnownLoad):
                analyses = analyses.under(self._analyses.load)
            self._plugin_analyses[owner] = analyses
        return self._plugin_analyses[owner]

    def _discard_analyses(self, check: Check) -> None:
        """Drop the analyses that the check used. They may come from a changed model, or be half computed."""
        if is_built_in(check):
            self._analyses = _fresh_analyses(self._analyses)
        else:
            self._plugin_analyses.pop(self._plugin_of(check), None)

    def _plugin_of(self, check: Check) -> str:
        """Return the distribution of a check, or else the top package of its module."""
        return self.distributions.get(check.code) or check.module.partition(".")[0]

    def _record_fault(self, check: Check, message: str) -> None:
        distribution = "" if is_built_in(check) else self.distributions.get(check.code, "")
        self.outcomes.faults.append(Fault("check", check.code, message, distribution))


def _fresh_analyses(analyses: Analyses) -> Analyses:
    """Return analyses of the same systems in which nothing is computed yet."""
    return type(analyses)(analyses.systems, analyses.knowledge, analyses.today)


def _evaluations(systems: Iterable[System], outcomes: Outcomes) -> list[Evaluation]:
    """Return for each system how much of it the earlier checks could evaluate, and which fields they missed."""
    unevaluated: Counter[System] = Counter()
    missing: dict[System, Counter[str]] = defaultdict(Counter)
    for (_, fields), elements in outcomes.unknown.items():
        for system, count in Counter(element.system for element in elements).items():
            unevaluated[system] += count
            missing[system].update(dict.fromkeys(fields, count))
    evaluated = outcomes.clear_in + outcomes.fired_in
    return [_evaluation(system, evaluated[system], unevaluated[system], missing[system]) for system in systems]


def _evaluation(system: System, evaluated: int, unevaluated: int, missing: Mapping[str, int]) -> Evaluation:
    """Return the share of a system's check pairs that were evaluated, and the missing fields, most needed first."""
    share = evaluated / (evaluated + unevaluated) if evaluated + unevaluated else 1.0
    return Evaluation(system, share, tuple(sorted(missing.items(), key=lambda pair: (-pair[1], pair[0]))))
