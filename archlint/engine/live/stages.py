"""The stages that only a system with deployment files passes. `check_linked` calls them in order."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from msgspec.structs import replace

from archlint.engine.configuration.settings import SettingsOf
from archlint.engine.findings.lazy_rows import LazyRows
from archlint.engine.findings.results import Report, ReportedFinding
from archlint.engine.live.deployed import DeployedRevision
from archlint.engine.live.drafting import draft_for
from archlint.engine.live.errors import JoinError
from archlint.engine.live.identity import add_address_fingerprints
from archlint.engine.live.ignore_comments import FileIgnores
from archlint.engine.live.joining import JoinedManifest
from archlint.engine.live.relocation import Relocation
from archlint.engine.live.subjects import SubjectFinder
from archlint.engine.registry.registry import Registry
from archlint.engine.reporting.building import add_outcomes, report_file_finding
from archlint.engine.request import Request
from archlint.engine.running.file_checks import FileSubject
from archlint.engine.running.outcomes import Outcomes, Raised
from archlint.engine.suppression.admission import Admits
from archlint.engine.system_checks import empty_system, run_file_checks
from archlint.files.errors import UsageError
from archlint.manifest.text.public_names import declared_names
from archlint.production.model import deployed_names
from archlint.system.elements import Element, System


class LiveSystem:
    """A system that is drafted from deployment files, with one method for each of its extra stages."""

    def __init__(self, draft: JoinedManifest, request: Request, settings_of: SettingsOf, registry: Registry) -> None:
        self._draft = draft
        self._request = request
        self._settings_of = settings_of
        self._settings = settings_of(draft.document.name)
        self._registry = registry
        self._now = DeployedRevision(draft)

    def check_files(self) -> Outcomes:
        """Run the checks of objects and resources, and in a comparison also the checks of changes."""
        # These checks don't read a manifest, but their findings need a system to belong to.
        (system,) = empty_system(self._draft.system_name, self._draft.document.name).systems.values()
        subjects = SubjectFinder(system, self._now, self._settings.checks)
        distributions = self._registry.distributions
        outcomes = Outcomes()
        outcomes.add(run_file_checks(subjects.deployed(), self._settings, self._request, distributions))
        if self._base_draft is not None:
            outcomes.add(self._check_changes(subjects, self._base_draft))
        return outcomes

    def _check_changes(self, subjects: SubjectFinder, base_draft: JoinedManifest) -> Outcomes:
        """Run the checks that compare the deployment files with those of the base revision."""
        committed = dict(self._request.side.drafts_before).get(self._draft.manifest.name)
        before = DeployedRevision(base_draft, committed if isinstance(committed, JoinedManifest) else None)
        # Each finding on a change is new, so under `strict` one unknown value would block every commit.
        settings = replace(self._settings, profile="standard")
        outcomes = run_file_checks(subjects.changes(before), settings, self._request, self._registry.distributions)
        # Forget the subjects that passed: most are unchanged, and must not inflate the checked share.
        outcomes.clear_in.clear()
        return outcomes

    def identify(self, report: Report) -> Report:
        """Return the report with fingerprints by address for the findings of this system."""
        draft = self._draft
        named = draft.named if draft.is_written else None
        return add_address_fingerprints(report, draft.system_name, draft.addresses, named, draft.production)

    def place(self, report: Report, file_outcomes: Outcomes) -> Report:
        """Return the report with each finding moved to the file that sets its value, plus those of `check_files`."""
        draft = self._draft
        if draft.no_components_error and not file_outcomes.raised:
            raise UsageError(draft.no_components_error)
        relocation = Relocation(draft, self._registry, self._settings_of)
        names = LazyRows(self._known_names)
        file_findings = _report_file_findings(file_outcomes.raised, relocation, names)
        report = add_outcomes(report, file_outcomes, self._settings.checks)
        report = relocation.relocate(self._without_subsumed(report, file_findings), file_findings)
        subsumed = map(relocation.tie_to_module_calls, _report_file_findings(file_outcomes.subsumed, relocation, names))
        return replace(report, subsumed=(*report.subsumed, *subsumed))

    def ignore(
        self, report: Report, admits: Admits, systems: Mapping[str, System], ignores: dict[str, list[Element]]
    ) -> Report:
        """Return the report with the ignore comments in this system's deployment files applied.

        The comments are added to `ignores`, under the name of the system.
        """
        draft = self._draft
        system = systems.get(draft.system_name)
        seen: list[Element] = []
        ignores[draft.system_name] = seen
        comments = FileIgnores(draft, self._request, self._registry, self._settings_of, admits, system, seen)
        return comments.apply(report)

    def _known_names(self) -> Iterator[str]:
        """Yield the names in the draft and the deployment files, in a comparison also the older ones."""
        for draft in filter(None, (self._draft, self._base_draft)):
            yield from declared_names(draft.document.data)
            yield from deployed_names(draft.production)

    @cached_property
    def _base_draft(self) -> JoinedManifest | None:
        """Return the draft of the base revision, or None if there is no such revision or it cannot be joined."""
        request = self._request
        if request.side.before is None:
            return None
        # Use the newer manifest: a resource that its `from` no longer names is not destroyed.
        try:
            return draft_for(self._draft.manifest, replace(request, tree=request.side.before, allow_empty=True))
        except JoinError:
            return None

    def _without_subsumed(self, report: Report, file_findings: Iterable[ReportedFinding]) -> Report:
        """Return the report with each finding hidden that a file finding on the same component subsumes."""
        checks = {check.code: check for check in self._settings.checks}
        replacing = {
            (code, finding.system, finding.component): finding
            for finding in file_findings
            if not finding.unproven
            for code in checks[finding.code].subsumes
        }
        remaining = []
        subsumed = list(report.subsumed)
        for finding in report.findings:
            other = replacing.get((finding.code, finding.system, finding.component))
            if other is None:
                remaining.append(finding)
                continue
            replaced_by = ((other.code, other.system, other.path),)
            # A separate risk reappears if the other finding is suppressed.
            hidden_by = replaced_by if finding.code in checks[other.code].hides else finding.hidden_by
            subsumed.append(replace(finding, replaced_by=replaced_by, hidden_by=hidden_by))
        return replace(report, findings=tuple(remaining), subsumed=tuple(subsumed))


def _report_file_findings(
    findings: Iterable[Raised], relocation: Relocation, names: Sequence[str]
) -> list[ReportedFinding]:
    """Return the findings of file checks as reported findings, each fingerprint once."""
    by_fingerprint: dict[str, ReportedFinding] = {}
    for raised in findings:
        finding = report_file_finding(raised, names)
        subject = raised.finding.at
        if isinstance(subject, FileSubject) and subject.origin is not None:
            finding = relocation.lower_if_doubtful(finding, subject.origin)
        # An object may be deployed to several clusters.
        by_fingerprint.setdefault(finding.fingerprint, finding)
    return list(by_fingerprint.values())
