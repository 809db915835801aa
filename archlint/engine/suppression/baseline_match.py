"""Finds the entry of a baseline for each finding of a run."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import cached_property
from itertools import chain

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import ADDRESS_VERSION, fingerprint, replace_names, without_indexes
from archlint.engine.findings.results import EvidenceRow, Report, ReportedFinding, Suppressed
from archlint.engine.suppression.baseline import Baseline, Entry, Identity
from archlint.engine.suppression.projects import Projects
from archlint.files.tree import DISK, Tree
from archlint.manifest.field_paths import key_route, split_route
from archlint.manifest.text.credentials import without_credentials

_MAX_TWINS = 100


class BaselineMatch:
    """A baseline whose entries are matched with the findings of one report. It is a Suppressor.

    `is_whole` means that the run read the baseline's whole folder. `used` are the entries that have a finding.
    An entry doesn't record whom its finding affects, so the gate passes `has_new_harm`.
    """

    def __init__(
        self,
        baseline: Baseline,
        report: Report,
        tree: Tree = DISK,
        is_whole: bool = False,
        has_new_harm: Callable[[ReportedFinding], bool] = lambda _: False,
    ) -> None:
        self.baseline = baseline
        self.projects = Projects(baseline.file, report.scope.own_sites, tree)
        self._report = report
        self._has_read_whole_folder = is_whole
        self._has_new_harm = has_new_harm
        self._by_fingerprint: dict[str, list[Entry]] = {}
        for entry in baseline.entries.values():
            self._by_fingerprint.setdefault(entry.fingerprint, []).append(entry)
        self.used: set[Identity] = set()
        self._matches: dict[tuple[str, str], list[Entry]] = {}
        findings = list(filter(self._may_accept, report.with_subsumed))
        # Match exact fingerprints first, so that no fallback takes another finding's entry.
        for finding in findings:
            self._record(finding, self._entries_for(finding, [finding.fingerprint]))
        for finding in findings:
            if not self.entries_of(finding):
                self._record(finding, self._entries_under_other_fingerprints(finding))

    def entries_of(self, finding: ReportedFinding) -> list[Entry]:
        """Return the baseline entries that match a finding.

        There are two if the baseline was written both for a project and for a part of it.
        """
        return self._matches.get((finding.system, finding.fingerprint), [])

    def entry_of(self, finding: ReportedFinding) -> Entry | None:
        """Return the finding's most lenient entry, updated to its current fingerprint, or None.

        Prefer an entry that still accepts the finding, then the highest severity, then one with a reason.
        """
        entries = self.entries_of(finding)
        if not entries:
            return None
        entry = max(entries, key=lambda entry: (not entry.outgrown_by(finding), entry.severity, bool(entry.reason)))
        return renewed(entry, finding)

    def suppress(self, finding: ReportedFinding) -> Suppressed | None:
        """Return how the baseline suppresses the finding, or None if it has no entry or has become worse."""
        entry = self.entry_of(finding)
        if entry is None or entry.outgrown_by(finding) or self._has_new_harm(finding):
            return None
        return Suppressed("baseline", entry.reason and without_credentials(entry.reason))

    def remembered(self, finding: ReportedFinding) -> Iterator[EvidenceRow]:
        """Yield evidence rows with the exposure and severity in the baseline, if the finding has grown beyond them."""
        if (entry := self.entry_of(finding)) is not None:
            yield from entry.accepted.rows(finding, "baselined at", "baselined as")

    def _may_accept(self, finding: ReportedFinding) -> bool:
        """Return whether the finding is in one of the team's systems, and this baseline applies to its manifest."""
        site = self.projects.sites.get(self._report.deciding_system(finding))
        manifests = self.baseline.manifests
        return site is not None and (manifests is None or site.manifest in manifests)

    def _record(self, finding: ReportedFinding, entries: Sequence[Entry]) -> None:
        if entries:
            self._matches[finding.system, finding.fingerprint] = list(entries)
            self.used.update(entry.identity for entry in entries)

    def _entries_for(self, finding: ReportedFinding, fingerprints: Iterable[str]) -> list[Entry]:
        """Return the entries with one of these fingerprints that are for the finding's project and production."""
        entries = (entry for digest in fingerprints for entry in self._by_fingerprint.get(digest, ()))
        system = self._report.deciding_system(finding)
        return [entry for entry in entries if self.projects.is_for(entry, system)]

    def _unmatched_entries_for(self, finding: ReportedFinding, fingerprints: Iterable[str]) -> list[Entry]:
        return [entry for entry in self._entries_for(finding, fingerprints) if entry.identity not in self.used]

    def _entries_under_other_fingerprints(self, finding: ReportedFinding) -> list[Entry]:
        """Return the unmatched entries for a finding whose current fingerprint isn't in the baseline.

        The first fallback that matches wins: its alternative and earlier fingerprints, its check's former key, its
        route alone, and its component's former names.
        """
        fingerprints = chain(
            [finding.alias, *finding.earlier], _fingerprints_in_systems(finding, self._possible_system_names)
        )
        for digest in fingerprints:
            if entries := self._unmatched_entries_for(finding, [digest]):
                return entries
        if entries := self._unmatched_entries_for(
            finding, _fingerprints_under_former_key(finding, self._possible_system_names)
        ):
            return entries
        if entry := next(self._entries_at_route(finding), None):
            return [entry]
        return self._unmatched_entries_for(
            finding, _fingerprints_under_former_names(finding, self._possible_system_names)
        )

    @cached_property
    def _possible_system_names(self) -> list[str]:
        """Return every system name in the baseline and the run if the run uses `--from`, and otherwise none.

        `--from` names a system after the checkout's folder, so it may have had any of these names.
        """
        systems = {entry.system for entry in self.baseline.entries.values()}
        return sorted(systems | self._report.scope.codes_of.keys()) if self._report.drafted else []

    def _entries_at_route(self, finding: ReportedFinding) -> Iterator[Entry]:
        """Yield the unmatched address-based entries that have the finding's code and route.

        These match a finding in a plain manifest, which has no addresses, or in a root module or template that moved.
        """
        for entry in self._unused_by_route.get((finding.code, finding.path), ()):
            # With `--from`, a system is only named after its folder, so its name isn't compared.
            if not self._report.drafted and entry.system != finding.system:
                continue
            if entry.identity in self.used or not self.projects.is_for(entry, finding.system):
                continue
            is_imported = bool(finding.alias)
            is_match = self._has_moved(entry, finding) if is_imported else finding.address is None
            if is_match:
                yield entry

    def _has_moved(self, entry: Entry, finding: ReportedFinding) -> bool:
        """Return whether the entry's subject has moved to the finding's address, rather than just not being read."""
        if not self._has_read_whole_folder or entry.key != finding.key:
            return False
        site = self._report.scope.sites[finding.system]
        # An entry from an earlier release names no file, so the run must have left nothing unread.
        if not entry.project:
            return not site.other_environments and not site.missing_parts
        return self.projects.has_read(entry, finding.system) or self.projects.is_deleted(entry.file)

    @cached_property
    def _unused_by_route(self) -> dict[tuple[str, str], list[Entry]]:
        """Return the address-based entries that match no current or former fingerprint, grouped by code and route."""
        findings = self._report.with_subsumed
        in_use = {digest for finding in findings for digest in (finding.fingerprint, finding.alias, *finding.earlier)}
        by_route: dict[tuple[str, str], list[Entry]] = {}
        for entry in self.baseline.entries.values():
            if entry.fingerprint.startswith(ADDRESS_VERSION) and entry.fingerprint not in in_use:
                by_route.setdefault((entry.code, entry.route), []).append(entry)
        return by_route


def renewed(entry: Entry, finding: ReportedFinding) -> Entry:
    """Return an entry under the fingerprint that its finding has now."""
    if entry.fingerprint == finding.fingerprint:
        return entry
    # The old fingerprint's format shows that release 1 wrote the entry. Record that before replacing it.
    predates_addresses = not entry.project and not entry.fingerprint.startswith(ADDRESS_VERSION)
    release = 1 if predates_addresses else entry.release
    return replace(entry, fingerprint=finding.fingerprint, release=release, key=key_to_store(finding))


def key_to_store(finding: ReportedFinding) -> str:
    """Return the finding's key if its fingerprint is based on a deployed resource's address, and otherwise "".

    With the route, the key finds the baseline entry again after that address has changed.
    """
    return finding.key if finding.fingerprint.startswith(ADDRESS_VERSION) else ""


def _fingerprints_in_systems(finding: ReportedFinding, systems: Sequence[str]) -> Iterator[str]:
    """Yield the name-based fingerprint that an imported finding would have if its system had each of these names.

    Its `alias` is that fingerprint under the current name. A finding with an `address` doesn't depend on the name.
    """
    route = without_indexes(finding.path)
    if not systems or not finding.alias or finding.address is not None:
        return
    # The finding doesn't store its ordinal among equal findings, so find the one that reproduces its alias.
    for ordinal in range(1, _MAX_TWINS):
        if fingerprint(finding.code, finding.system, route, finding.key, ordinal) == finding.alias:
            yield from (fingerprint(finding.code, system, route, finding.key, ordinal) for system in systems)
            return


def _fingerprints_under_former_key(finding: ReportedFinding, systems: Sequence[str]) -> Iterator[str]:
    """Yield the fingerprint under the key that an earlier release used, for each possible name of the system."""
    if finding.former_key:
        for system in systems or [finding.system]:
            yield fingerprint(finding.code, system, without_indexes(finding.path), finding.former_key)


def _fingerprints_under_former_names(finding: ReportedFinding, systems: Sequence[str]) -> Iterator[str]:
    """Yield the fingerprint that the finding would have under each former name of its component.

    Several components may have become this one.
    """
    if not finding.former_names:
        return
    route = without_indexes(finding.path)
    section = split_route(route)[0]
    rest = route.removeprefix(key_route(section, finding.component))
    for name in dict.fromkeys(finding.former_names):
        key = replace_names(finding.key, {finding.component: name})
        for system in systems or [finding.system]:
            yield fingerprint(finding.code, system, key_route(section, name) + rest, key)
