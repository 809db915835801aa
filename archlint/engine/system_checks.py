"""Runs the checks on the systems of a run, each system with its settings."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import cached_property, partial

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.memo import remembering
from archlint.analysis.requests.paths import with_callers
from archlint.engine.findings.priority import count_dependants, reach
from archlint.engine.findings.results import Fault
from archlint.engine.running.outcomes import Outcomes, Raised, in_fixed_order
from archlint.engine.running.partial_loads import grows_with_load, with_load_sources, with_partial_loads
from archlint.engine.running.profiles import apply_profile, cap_assumed_findings
from archlint.engine.running.runner import run_checks
from archlint.engine.running.subsumption import without_subsumed
from archlint.knowledge.catalogue import Catalogue
from archlint.manifest.loading import load
from archlint.plugin import Check, Clear, Datastore, Finding, Severity, Trait
from archlint.system.workspace import Workspace, link
lazy from archlint.engine.configuration.settings import Settings, SettingsOf
lazy from archlint.engine.request import Request
lazy from archlint.engine.running.file_checks import FileSubjects
lazy from archlint.engine.running.guesses import lower_findings_from_guesses, name_inferred_calls
lazy from archlint.engine.running.origins import Origins
lazy from archlint.system.elements import Element, Path, System


class SystemChecker:
    """Runs checks on the systems of a run. Systems with the same settings are checked together.

    `clear_in` and `fired_in` count the results of all calls of `run`. `ties` holds a pair of systems if a finding of
    the first is located in the second, or acts on the findings of the second.
    """

    def __init__(
        self,
        systems: Iterable[System],
        settings_of: SettingsOf,
        analyses: Analyses,
        timeout: float,
        distributions: Mapping[str, str],
        analyses_without: Callable[[Mapping[System, list[Path]]], Analyses | None] | None = None,
        is_affected: Callable[[Element], bool] | None = None,
        is_trial: bool = False,
        is_reached: Callable[[Element], bool] | None = None,
    ) -> None:
        """Group the systems by their settings.

        `analyses_without` returns the analyses of the same systems without some values. With `is_affected`, only the
        subjects that it accepts are checked, and only for warnings and errors. Such a run is always a trial: its
        messages are not shown, so no work is spent on them. `is_reached` only leaves subjects out.
        """
        self._is_affected = is_affected
        self._is_reached = is_reached
        self._is_trial = is_trial or is_affected is not None
        self._groups: dict[int, tuple[Settings, list[System]]] = {}
        for system in systems:
            settings = settings_of(system.document.name)
            _, group = self._groups.setdefault(id(settings), (settings, []))
            group.append(system)
        self._analyses = analyses
        self._timeout = timeout
        self._distributions = distributions
        self._analyses_without = analyses_without
        self._certain_above: dict[Severity, Analyses | None] = {}
        self.clear_in: Counter[System] = Counter()
        self.fired_in: Counter[System] = Counter()
        self.ties: set[tuple[System, System]] = set()

    def run(self, checks: Collection[Check]) -> Outcomes:
        """Run each check on the systems whose settings select it, and return the outcomes.

        Profiles and configured severities are applied. Findings that other findings explain are moved to `subsumed`.
        """
        outcomes = Outcomes()
        codes = {check.code for check in checks}
        with remembering():  # the runs on other readings of a load ask the same of each element
            for settings, systems in self._groups.values():
                outcomes.add(self._check_group(settings, systems, codes))
        self.clear_in.update(outcomes.clear_in)
        self.fired_in.update(outcomes.fired_in)
        if len(self._analyses.systems) > 1:
            outcomes = in_fixed_order(outcomes, self._analyses.systems.values())
        return without_subsumed(replace(outcomes, faults=_unique_faults(outcomes.faults)))

    def _check_group(self, settings: Settings, systems: list[System], codes: Collection[str]) -> Outcomes:
        """Run the checks on systems that share their settings, and set the severity and reach of each finding."""
        outcomes = self._run_selected_checks(settings, systems, codes, self._analyses)
        if self._is_affected is not None:
            outcomes = _drop_info_findings(outcomes, settings.severities)
        self.ties.update(_tied_systems(outcomes.raised, settings.checks))
        if self._origins is not None:
            outcomes = self._origins.annotate_findings(
                outcomes,
                partial(self._rerun_without_assumed, settings, systems),
                partial(self._rerun_without_values, settings, systems),
            )
        outcomes = _apply_configured_profile(settings, outcomes, self._analyses)
        if self._origins is not None:
            outcomes = self._lower_for_inferred_links(outcomes, self._origins, settings, systems)
        if self._is_affected is not None:
            outcomes = _drop_info_findings(outcomes, settings.severities)
        objectives = self._analyses.objectives
        requests = self._analyses.requests
        raised = [
            replace(
                entry,
                reach=reach(_harmed_element(entry), objectives),
                dependants=count_dependants(entry.finding.at, requests),
            )
            for entry in outcomes.raised
        ]
        outcomes = replace(outcomes, raised=raised)
        return _override_severities(outcomes, settings.severities)

    def _run_selected_checks(
        self, settings: Settings, systems: list[System], codes: Collection[str], analyses: Analyses
    ) -> Outcomes:
        """Run the checks in `codes` that the settings select. Do not apply the profile or configured severities."""
        checks = [check for check in settings.checks if check.code in codes]
        systems = [analyses.systems[system.name] for system in systems]  # the analyses may be those of a copy
        # All readings of a load need the same subjects, or a harsher one would report existing findings as new.
        is_in_scope = _both(self._is_affected, self._is_reached)

        def run(
            is_wanted: Callable[[Check], bool], used_analyses: Analyses, only: Callable[[Element], bool] | None = None
        ) -> Outcomes:
            outcomes = run_checks(
                list(filter(is_wanted, checks)),
                systems,
                used_analyses,
                settings.options,
                timeout=self._timeout,
                distributions=self._distributions,
                only=_both(only, is_in_scope),
            )
            return outcomes if self._is_trial else with_load_sources(outcomes, used_analyses)

        outcomes = run(lambda _: True, analyses)
        if any(map(grows_with_load, checks)):
            outcomes = with_partial_loads(outcomes, analyses, run, with_thresholds=not self._is_trial)
        return _hide_unselected_rules(outcomes, settings.left_out)

    def _rerun_without_assumed(
        self, settings: Settings, systems: list[System], codes: Collection[str]
    ) -> Outcomes | None:
        """Run the checks on copies of the systems without estimates and defaults; None if there are no such copies."""
        if self._without_assumed_values is None:
            return None
        return self._run_selected_checks(settings, systems, codes, self._without_assumed_values)

    def _rerun_without_values(
        self, settings: Settings, systems: list[System], codes: Collection[str], paths: Mapping[System, list[Path]]
    ) -> Outcomes | None:
        """Run the checks on copies of the systems without the values at these paths, or return None if that fails."""
        analyses = self._analyses_without(paths) if self._analyses_without else None
        return None if analyses is None else self._run_selected_checks(settings, systems, codes, analyses)

    def _lower_for_inferred_links(
        self, outcomes: Outcomes, origins: Origins, settings: Settings, systems: list[System]
    ) -> Outcomes:
        """Lower what rests on a guessed link to info, and what rests on a mere address to a warning that says so."""
        for links, floor in ((origins.guessed, Severity.INFO), (origins.unconfirmed, Severity.WARNING)):
            names_calls = floor == Severity.WARNING and not self._is_trial and links != origins.guessed
            above = Severity.INFO if names_calls else floor
            codes = {raised.check.code for raised in outcomes.raised if raised.severity > above and raised.check.harm}
            certain = self._without_links(links, floor) if links and codes else None
            if certain is not None:
                rerun = self._run_selected_checks(settings, systems, codes, certain)
                rerun = _apply_configured_profile(settings, rerun, certain)
                outcomes = lower_findings_from_guesses(outcomes, rerun, links, floor)
                if names_calls:
                    outcomes = name_inferred_calls(outcomes, rerun, links)
        return outcomes

    def _without_links(self, links: Mapping[System, list[Path]], floor: Severity) -> Analyses | None:
        """Return the analyses without the links that justify no more than `floor`, or None if they cannot be built."""
        if floor not in self._certain_above:
            self._certain_above[floor] = self._analyses_without(links) if self._analyses_without else None
        return self._certain_above[floor]

    @cached_property
    def _origins(self) -> Origins | None:
        """Return where the values of the systems come from, or None if no manifest names an origin."""
        systems = self._analyses.systems.values()
        markers = ("origins", "# from ")
        if not any(system.drafted or any(marker in system.document.text for marker in markers) for system in systems):
            return None
        return Origins(systems)

    @cached_property
    def _without_assumed_values(self) -> Analyses | None:
        """Return the analyses of the systems without estimates and defaults, or None if they cannot be built."""
        return self._analyses_without(self._origins.assumed) if self._analyses_without and self._origins else None


def _both(
    first: Callable[[Element], bool] | None, second: Callable[[Element], bool] | None
) -> Callable[[Element], bool] | None:
    """Combine two filters so that an element must pass both. A filter of None accepts everything."""
    if first is None or second is None:
        return first or second
    return lambda element: first(element) and second(element)


def run_file_checks(
    files: FileSubjects, settings: Settings, request: Request, distributions: Mapping[str, str]
) -> Outcomes:
    """Run the checks of deployment files on objects, resources or changes, and return the outcomes.

    The profile and the configured severities apply as for the elements of a system.
    """
    system = files.system
    analyses = Analyses({system.name: system}, Catalogue(), request.today)
    outcomes = run_checks(
        settings.checks,
        [system],
        analyses,
        settings.options,
        timeout=request.check_timeout,
        distributions=distributions,
        files=files,
    )
    outcomes = _hide_unselected_rules(outcomes, settings.left_out)
    outcomes = _apply_configured_profile(settings, outcomes, analyses)
    return without_subsumed(_override_severities(outcomes, settings.severities))


def empty_system(name: str, file: str) -> Workspace:
    """Return a workspace with one system that has no components, to hold the findings on deployment files.

    These files are checked even if their manifest is not valid.
    """
    return link([load(f"archlint: 1\nsystem: {{name: {json.dumps(name)}}}\n".encode(), file)])


def all_checks(all_settings: Iterable[Settings]) -> tuple[Check, ...]:
    """Return each check that any of the settings select, sorted by code."""
    by_code = {check.code: check for settings in all_settings for check in settings.checks}
    return tuple(by_code[code] for code in sorted(by_code))


def _apply_configured_profile(settings: Settings, outcomes: Outcomes, analyses: Analyses) -> Outcomes:
    """Limit findings that rest on assumptions to warnings, then apply the configured profile."""
    by_code = {check.code: check for check in settings.checks}
    return apply_profile(settings.profile, cap_assumed_findings(outcomes), by_code, analyses)


def _tied_systems(all_raised: Iterable[Raised], checks: Iterable[Check]) -> Iterator[tuple[System, System]]:
    """Yield the system of each finding's subject, paired with each other system that the finding involves."""
    # A finding that can replace a system-wide one also involves the systems of its callers.
    system_check_codes = {check.code for check in checks if check.subject == "System"}
    for raised in all_raised:
        finding = raised.finding
        subject_system = raised.subject.system
        elements = [finding.at, *finding.concerns]
        if finding.caused_by:
            elements.append(finding.caused_by.at)
        if raised.subject.component is not None and not system_check_codes.isdisjoint(raised.check.subsumes):
            elements += with_callers([raised.subject.component])
        yield from ((subject_system, element.system) for element in elements if element.system is not subject_system)


def _hide_unselected_rules(outcomes: Outcomes, left_out: Collection[tuple[str, str]]) -> Outcomes:
    """Move the findings of the (code, rule) pairs in `left_out` to `subsumed`."""
    # They are hidden and not dropped, so that an ignore or a baseline entry for them is not reported as stale.
    if not left_out:
        return outcomes
    shown = list[Raised]()
    hidden = list[Raised]()
    for raised in outcomes.raised:
        if (raised.check.code, raised.finding.rule) in left_out:
            hidden.append(raised)
        else:
            shown.append(raised)
    return replace(outcomes, raised=shown, subsumed=hidden)


def _drop_info_findings(outcomes: Outcomes, severities: Mapping[tuple[str, str], Severity]) -> Outcomes:
    """Drop info findings, unless they share their code, element, field and key with a warning or an error.

    Such findings are numbered in their fingerprints, so dropping one would change the others' fingerprints.
    """

    def identity(raised: Raised) -> tuple[object, ...]:
        return raised.check.code, raised.finding.at, raised.finding.field, raised.finding.key

    risks = {
        identity(raised)
        for raised in outcomes.raised
        if _override_severity(raised, severities).severity > Severity.INFO
    }
    return replace(outcomes, raised=[raised for raised in outcomes.raised if identity(raised) in risks])


def _override_severities(outcomes: Outcomes, severities: Mapping[tuple[str, str], Severity]) -> Outcomes:
    """Return the outcomes with the severities that the configuration sets by (code, rule)."""
    if not severities:
        return outcomes
    return replace(outcomes, raised=[_override_severity(raised, severities) for raised in outcomes.raised])


def _override_severity(raised: Raised, severities: Mapping[tuple[str, str], Severity]) -> Raised:
    """Return the finding with the severity that the configuration sets for its code and rule, if any."""
    severity = severities.get((raised.check.code, raised.finding.rule))
    if severity is None:
        return raised
    clears = _clears_at_fixed_severity(raised.finding, severity)
    return replace(raised, finding=replace(raised.finding, severity=severity, clears=clears))


def _clears_at_fixed_severity(finding: Finding, severity: Severity) -> tuple[Clear, ...]:
    """Return each field's `clears` entry for the lowest severity, relabelled with the given severity."""
    # If the configuration fixes the severity, a value that only lowers the severity has no effect.
    furthest: dict[tuple[object, str], Clear] = {}
    for clear in finding.clears:
        previous = furthest.get((clear.at, clear.field))
        if previous is None or clear.severity < previous.severity:
            furthest[clear.at, clear.field] = clear
    return tuple(replace(clear, severity=severity) for clear in furthest.values())


def _unique_faults(faults: Iterable[Fault]) -> list[Fault]:
    """Return the first fault of each check or plugin. A check may fail under several settings."""
    first_faults: dict[tuple[str, str], Fault] = {}
    for fault in faults:
        first_faults.setdefault((fault.kind, fault.name), fault)
    return list(first_faults.values())


def _harmed_element(raised: Raised) -> Element:
    """Return the finding's element or, if it points at a standby, the datastore whose data is lost."""
    is_between_stores = isinstance(raised.subject, Datastore) and isinstance(raised.finding.at, Datastore)
    return raised.subject if is_between_stores and Trait.LOSES_DATA in raised.check.traits else raised.finding.at
