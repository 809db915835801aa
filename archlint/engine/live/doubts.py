"""Lowers findings to info if their files may not be what production gets, and adds the reason."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator, Sequence
from functools import cached_property

from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.common.phrases import first_few
from archlint.engine.findings.results import Doubt, FindingRemark, ReportedFinding, with_remarks
from archlint.files.discovery import is_properties_file
from archlint.importers.importing import Imported
from archlint.importers.selection.environments import is_standby, stage_in, words_of
from archlint.importers.selection.repository import Repository
from archlint.plugin import INFO, WARNING, Trait
from archlint.production.certainty import Guess
from archlint.production.identity import TERRAFORM, Address
from archlint.production.parts import Origin, SourceFile
from archlint.system.build import COMPONENT_SECTIONS


class Doubts:
    """Knows which files and Terraform root modules may not be what production gets, and why."""

    def __init__(self, repositories: Sequence[Repository], addresses: Iterable[Address]) -> None:
        self._roots = {address.scope for address in addresses if address.format == TERRAFORM}
        # There is only doubt where archlint, and not the user, chooses which files are production.
        self._repositories = [repository for repository in repositories if repository.chooses]
        self._reasons: dict[SourceFile, str | None] = {}

    def lower_if_doubted(
        self, finding: ReportedFinding, place: Origin, component: Origin | None, address: Address | None
    ) -> ReportedFinding:
        """Return the finding as info, with the reason, if its file or root module may not be production.

        Otherwise mark it as secondary if its component is named like a standby or a stage.
        """
        # The effective settings of a workload only come from `application-dev.yml` if it activates that profile.
        is_in_profile = Trait.WEAKENING in finding.traits and is_properties_file(os.path.basename(place.file.name))
        file_reason = None if is_in_profile and component else self._reason_for_file(place.file)
        reason = file_reason or self.reason_for_component(component, address)
        if not reason:
            words = words_of(finding.component)
            return replace(finding, is_secondary=is_standby(words) or stage_in(finding.component) is not None)
        return _mark_as_doubted(finding, reason)

    def reason_for_component(self, origin: Origin | None, address: Address | None) -> str | None:
        """Return why a component's file or root module may not be production, or None if there is no doubt."""
        if origin is not None and (reason := self._reason_for_file(origin.file)):
            return reason
        if address is not None and address.format == TERRAFORM:
            return self._reasons_by_root.get(address.scope)
        return None

    @cached_property
    def _reasons_by_root(self) -> dict[str, str]:
        """Return why each doubtful Terraform root module may not be production; {} if all roots are doubtful.

        A finding in a shared module is as doubtful as the root that calls it.
        """
        reasons: dict[str, str] = {}
        for repository in self._repositories:
            for root in filter(repository.holds, self._roots):
                if doubt := repository.doubt_of(root):
                    _, reason = doubt
                    reasons[root] = reason
        return reasons if len(reasons) < len(self._roots) else {}

    def _reason_for_file(self, file: SourceFile) -> str | None:
        """Return why the file may not be what production gets, or None if there is no doubt."""
        if file not in self._reasons:
            doubts = (repository.doubt_of(path) for repository, path in self._paths(file))
            self._reasons[file] = next((doubt[1] for doubt in doubts if doubt), None)
        return self._reasons[file]

    def _paths(self, file: SourceFile) -> Iterator[tuple[Repository, str]]:
        """Return each repository that contains the file, with the file's path in it."""
        paths = ((repository, repository.path_of(file)) for repository in self._repositories if file.path)
        return ((repository, path) for repository, path in paths if repository.holds(path))


def outside_production(imported: Imported) -> set[str]:
    """Return the drafted names of the components whose file, root module or name suggests another environment."""
    if imported.inventory is not None and not imported.inventory.is_production:
        return set()  # the user has asked for that environment
    doubts = Doubts(imported.repositories, imported.addresses.values())
    names = set()
    for path, origin in imported.finished.origins.items():
        if len(path) == 2 and path[0] in COMPONENT_SECTIONS:
            name = str(path[1])
            if stage_in(name) or doubts.reason_for_component(origin, imported.addresses.get(name)):
                names.add(name)
    return names


def lower_if_guessed(finding: ReportedFinding, guess: Guess | None, *, is_stated: bool) -> ReportedFinding:
    """Return the finding with a lower severity if its resource is a guess.

    A resource that may not be deployed gives info. A finding that rests on an unread chart or module is at most a
    warning.
    """
    if guess is Guess.UNDECIDED and not finding.is_doubted:
        return _mark_as_doubted(finding, guess)
    if guess is None or finding.severity <= WARNING:
        return finding
    if guess is Guess.STAND_IN and is_stated:  # the module is unread, but the files set this value themselves
        return finding
    return with_remarks(replace(finding, severity=WARNING), FindingRemark(f"This is a guess: {guess}"))


def _mark_as_doubted(finding: ReportedFinding, reason: str) -> ReportedFinding:
    """Return the finding as info, with a remark on why it may not hold for production."""
    doubted = replace(finding, severity=min(finding.severity, INFO), doubt=Doubt(reason, finding.severity))
    return with_remarks(doubted, FindingRemark(f"This may not apply to production: {reason}"))


def doubt_notes(findings: Iterable[ReportedFinding]) -> Iterator[Note]:
    """Yield one note that names the files of the doubted findings, if there are any."""
    if files := sorted({finding.file for finding in findings if finding.is_doubted}):
        file_names = first_few(files, 1)
        message = (
            f"{file_names} may not be deployed to production, so findings there are info only. "
            "Set `roles` in the configuration to override this"
        )
        yield Note(message, kind="doubted-files" if files[1:] else "doubted-file", subjects=(files[0],))
