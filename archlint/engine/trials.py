"""The one way to try a change: `Trials.try_change` checks a copy with edits, and says what is new, worse and gone.

Fixes, the advice of answers, and the rollbacks of the gate use it. Two callers come before there is a report, and use
its parts: a question needs the analyses of the copy (questions/trials.py), and a second reading links nothing again
(running/readings.py).
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Container, Hashable, Iterable, Mapping, Sequence
from datetime import date
from functools import cache, partial
from operator import attrgetter

from msgspec import Struct, field
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.limits.filling import read_settings
from archlint.engine.live.drafts import Drafts
from archlint.engine.reporting.building import RunInput
from archlint.engine.running.worse import Effect
from archlint.engine.system_checks import SystemChecker, all_checks
from archlint.knowledge.dates import tables_outdated_on
from archlint.manifest.loading import Loaded, load_document
from archlint.system.workspace import Workspace, link
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.findings.results import Fault, ReportedFinding
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.reporting.dated_facts import dated_facts_used
lazy from archlint.engine.request import Request
lazy from archlint.engine.running.outcomes import Outcomes
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.manifest.load_multiplier import LoadMultiplier
lazy from archlint.manifest.origins import without_values
lazy from archlint.manifest.text.reader import Document
lazy from archlint.manifest.validation import Known
lazy from archlint.plugin import Check
lazy from archlint.system.elements import Element, Path, System


class Trials[Edit: Hashable]:
    """Tries changes of the same systems. `check` runs the named checks on a copy with edits, once for each list."""

    def __init__(
        self,
        check: Callable[[tuple[Edit, ...]], Sequence[ReportedFinding]],
        is_worse: Callable[[ReportedFinding, ReportedFinding], bool],
    ) -> None:
        self.findings = cache(check)
        self._is_worse = is_worse

    def try_change(self, edits: Iterable[Edit], since: tuple[Edit, ...] = ()) -> Effect[ReportedFinding]:
        """Return the effect of the edits, compared with the systems as they are, or with the edits `since`."""
        before = partial(self.findings, since)
        return Effect(self.findings(tuple(edits)), before, self._is_worse, attrgetter("fingerprint"))


class LinkedManifests(Struct, frozen=True):
    """The manifests of a run as linked systems, with their analyses."""

    files: list[Loaded]
    workspace: Workspace
    analyses: Analyses
    assumptions: tuple[str, ...] = ()
    faults: tuple[Fault, ...] = ()
    drafts: Drafts = field(default_factory=Drafts)

    @property
    def size(self) -> int:
        """Return the number of components, which is what a trial costs."""
        return sum(len(system.components) for system in self.workspace.systems.values())

    def dated_facts(self, systems: Iterable[System], settings_of: SettingsOf) -> tuple[str, ...]:
        """Return the dated facts that the systems' results depend on, or nothing while all tables are recent."""
        if not tables_outdated_on(self.analyses.today):
            return ()
        facts: set[str] = set()
        for system in systems:
            file = system.document.name
            draft = self.drafts.of.get(file)
            facts |= dated_facts_used(system, draft.production if draft else None, settings_of(file).checks)
        return tuple(sorted(facts))

    def as_checked(self, settings_of: SettingsOf, registry: Registry) -> RunInput:
        """Return the record of what this run checks: its files, systems, selected checks and assumptions."""
        checks = all_checks([settings_of(file.document.name) for file in self.files])
        today = self.analyses.today
        return RunInput(
            self.files, self.workspace, checks, today, self.assumptions, registry.rules(checks), settings_of
        )


class TrialScope(Struct, frozen=True):
    """The checks of a trial, and the elements that its change affects. It reports only warnings and errors."""

    codes: Container[str]
    is_affected: Callable[[Element], bool]


def link_files(files: list[Loaded], request: Request, catalogue: Catalogue) -> LinkedManifests:
    """Link loaded manifests into systems, read their technology settings, and set up their analyses."""
    return _link(files, catalogue, request.today)


def link_alone(document: Document, catalogue: Catalogue, today: date, known: Known | None = None) -> LinkedManifests:
    """Validate one manifest, and link it without the other systems. `known` saves validating equal parts again."""
    return _link([load_document(document, known=known)], catalogue, today)


def _link(files: list[Loaded], catalogue: Catalogue, today: date) -> LinkedManifests:
    workspace = link(files, catalogue)
    read_settings(workspace, catalogue)
    return LinkedManifests(files, workspace, Analyses(workspace.systems, catalogue, today))


def _link_copy(files: list[Loaded], original: Analyses) -> LinkedManifests:
    return _link(files, original.knowledge, original.today)


def with_edits(systems: LinkedManifests, edited: Iterable[Loaded]) -> LinkedManifests:
    """Return a copy of the systems in which the edited manifests take the place of those with their names."""
    by_name = {file.document.name: file for file in (*systems.files, *edited)}
    return replace(_link_copy(list(by_name.values()), systems.analyses), drafts=systems.drafts)


def run_named_checks(
    copy: LinkedManifests, checks: Collection[Check], settings_of: SettingsOf, timeout: float = 0
) -> Outcomes:
    """Run these checks on all systems of a copy. No ignore or waiver applies, and the messages are not for showing."""
    analyses = copy.analyses
    return SystemChecker(analyses.systems.values(), settings_of, analyses, timeout, {}, is_trial=True).run(checks)


def analyses_with_multiplier(multiplier: LoadMultiplier, analyses: Analyses) -> Analyses:
    """Return the analyses of a copy of the systems whose loads follow the multiplier."""
    systems = analyses.systems.values()
    files = [Loaded(system.document, multiplier.attached(system.document, system.manifest)) for system in systems]
    return _link_copy(files, analyses).analyses


def analyses_without_values(analyses: Analyses, paths: Mapping[System, list[Path]]) -> Analyses | None:
    """Return the analyses of a copy of the systems without the values at these paths, or None if it is invalid."""
    files = []
    for system in analyses.systems.values():
        if system not in paths:
            files.append(Loaded(system.document, system.manifest))
        elif document := without_values(system.document, paths[system]):
            files.append(load_document(document))
    reduced = _link_copy(files, analyses).analyses
    return reduced if len(reduced.systems) == len(analyses.systems) else None
