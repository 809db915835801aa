"""Caches the report on live manifests with all that their drafts read. If that is unchanged, no check runs."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence

from archlint.common.notes import Note
from archlint.common.records import dataclass
from archlint.engine.caching.encoding import from_json_data, to_json_data
from archlint.engine.caching.keys import options_key, settings_keys
from archlint.engine.findings.results import (
    MissingFields,
    NotEvaluated,
    Question,
    Report,
    ReportedFinding,
    Summary,
    TriedFix,
    UnknownLimits,
)
from archlint.engine.findings.scope import Scope
from archlint.engine.findings.sites import Site
from archlint.engine.live.drafting import draft_key
from archlint.engine.live.drafts import Drafts
from archlint.engine.live.errors import JoinError
from archlint.engine.memory import memory_for
from archlint.engine.running.subjects import CHANGE_SUBJECTS
from archlint.engine.suppression.admission import Admits, Standing
from archlint.engine.system_checks import all_checks
from archlint.engine.texts import load_sources
from archlint.files.import_cache import Memory
from archlint.files.inventory import Contents
from archlint.files.keys import exclusion_key
from archlint.files.live_manifests import is_live
from archlint.files.log import debug
from archlint.files.reads import Read, Recording
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
from archlint.manifest.loading import load
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.reader import read
lazy from archlint.engine.configuration.settings import Settings, SettingsOf
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.request import Request
lazy from archlint.files.discovery import Source
lazy from archlint.gate.context import input_for_base

CheckSide = Callable[["SettingsOf", "Registry", Sequence["Source"], "Request", Admits], RevisionSnapshot]


@dataclass(frozen=True, slots=True)
class _CachedReport:
    """The parts of a Report that cannot be rebuilt from the request. `files` are the paths that it is drafted from."""

    findings: tuple[ReportedFinding, ...]
    subsumed: Sequence[ReportedFinding]
    not_evaluated: tuple[NotEvaluated, ...]
    summary: Summary
    sources: tuple[tuple[str, bool], ...]
    """Each file, and whether the report quotes it. The text of a manifest is not cached: it may hold a password."""
    questions: tuple[Question, ...] | None
    """None if a gate has cached the report: a gate shows no questions, and their trials take time."""
    notes: tuple[Note, ...]
    drafted: bool
    inventory: Contents | None
    source_errors: tuple[Note, ...]
    uncompared_ceilings: tuple[str, ...]
    unknown_limits: tuple[UnknownLimits, ...]
    missing_fields: tuple[MissingFields, ...]
    systems: tuple[str, ...]
    named: tuple[str, ...] | None
    codes_of: tuple[tuple[str, tuple[str, ...]], ...]
    undecided: tuple[tuple[str, str, str], ...]
    sites: tuple[tuple[str, Site], ...]
    files: tuple[str, ...]
    settings: tuple[tuple[str, str], ...]
    """Each file whose settings were asked for, with their key."""
    admitted: tuple[tuple[str, ...], ...]
    """The identities of the ignores and waivers."""
    day: str
    dated_facts: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class _CheckedSide:
    """One checked side of a comparison, and what the checks asked for."""

    side: RevisionSnapshot
    settings: set[str]
    """The files whose settings were asked for."""
    standings: dict[tuple[str, ...], Standing]
    """Whether each ignore and waiver counted."""


class ReportCache:
    """Wraps the function that checks one revision. A cached report serves as the base, or as both base and head."""

    def __init__(
        self,
        check_side: CheckSide,
        sources: Sequence[Source],
        request: Request,
        settings_of: SettingsOf,
        registry: Registry,
    ) -> None:
        self._check_side = check_side
        self._sources = sources
        self._request = request
        self._settings_of = settings_of
        self._registry = registry
        is_cacheable = not (registry.has_plugins or request.is_what_if or request.stdin)
        memory = memory_for(request) if is_cacheable and (request.revision is None or request.revision.commit) else None
        self._cache = memory if memory is not None and memory.store is not None else None
        self._key = self._key_of(sources, request)
        self._cached_report = self._report_for_both_sides()
        self._base_with_same_key: _CheckedSide | None = None
        if self._cache is None:
            debug("cache: no report is kept%s", ", because a plugin is installed" if registry.has_plugins else "")
        else:
            debug("cache: %s for the report", "miss" if self._cached_report is None else "hit")

    def __call__(self, sources: Sequence[Source], request: Request, admits: Admits) -> RevisionSnapshot:
        """Return one checked side: from the cache if possible, else by running the checks and caching the report."""
        if self._cached_report is not None:
            return RevisionSnapshot(self._cached_report, sources, {}, request)
        # Only the head's report is stored. The other sides are the base and edited copies.
        is_head = sources is self._sources and request.tree is self._request.tree
        if self._cache is None or not is_head:
            return self._cached_base(sources, request, admits) or self._run_checks(sources, request, admits).side
        checked = self._reuse_base(request) or self._run_checks(sources, request, admits)
        if self._key and self._depends_only_on_files(checked):
            self._store(self._key, to_json_data(self._to_cache_entry(checked)), checked.side.drafts, self._cache)
        return checked.side

    def _store(self, key: object, entry: object, drafts: Mapping[str, JoinedManifest], memory: Memory) -> None:
        """Cache an entry together with the file reads of the drafts, unless the entry contains a credential."""
        if any(without_credentials(text) != text for text in set(_texts_in(entry))):
            debug("cache: the report is not kept, because it holds a credential")
            return
        reads = Recording(self._request.tree)
        reads.answers = _file_reads(drafts)
        memory.put_with_reads(key, reads, entry)

    def fixes(self, fingerprints: Sequence[str], try_fixes: Callable[[], list[TriedFix]]) -> list[TriedFix]:
        """Return the tried Fixes of the findings with these fingerprints, from the cache or else from `try_fixes`.

        They are cached separately from the report, which a passing gate writes too.
        """
        if self._cache is None or not self._key:
            return try_fixes()
        key = self._key, list(fingerprints), self._settings_keys(source.name for source in self._sources)
        # Where the report had to be made again, something that the trials rest on has changed.
        may_reuse = self._cached_report is not None and not self._request.select
        if may_reuse and (cached := self._cache.get_with_reads(key, Recording(self._request.tree))) is not None:
            return [from_json_data(TriedFix, fix) for fix in cached]
        fixes = try_fixes()
        self._store(key, to_json_data(fixes), _draft_live_manifests(self._sources, self._request), self._cache)
        return fixes

    def _run_checks(self, sources: Sequence[Source], request: Request, admits: Admits) -> _CheckedSide:
        """Check one side, and record which settings, ignores and waivers the run asked for."""
        names: set[str] = set()
        standings: dict[tuple[str, ...], Standing] = {}

        def settings_of(name: str) -> Settings:
            """Return the settings of a file, and record that they were asked for."""
            names.add(name)
            return self._settings_of(name)

        def record_admission(identity: tuple[str, ...]) -> Standing:
            standings[identity] = admits(identity)
            return standings[identity]

        checked = _CheckedSide(
            self._check_side(settings_of, self._registry, sources, request, record_admission), names, standings
        )
        if self._key and request.is_base and self._key_of(sources, request) == self._key:
            self._base_with_same_key = checked
        return checked

    def _reuse_base(self, request: Request) -> _CheckedSide | None:
        """Return the result of the base revision if this side has the same manifests and drafts, else None."""
        base = self._base_with_same_key
        if base is None or not all(draft.reads.holds_for(request.tree) for draft in base.side.drafts.values()):
            return None
        drafts = _draft_live_manifests(self._sources, request)
        # A draft that is reused keeps the very same record of file reads.
        is_same = all(
            name in drafts and drafts[name].reads is old_draft.reads for name, old_draft in base.side.drafts.items()
        )
        return base if is_same and self._depends_only_on_files(base) else None

    def _key_of(self, sources: Sequence[Source], request: Request) -> str:
        """Return the cache key of a run, without the files that its drafts read. Return "" if it must not be cached."""
        if self._cache is None:
            return ""
        live = [source for source in sources if is_live(source)]
        if request.stand_in is None and any(load(source.content, source.name).manifest is None for source in live):
            return ""
        try:
            draft_keys = [draft_key(read(source.content, source.name), request) for source in live]
            options = options_key(request), exclusion_key(request.exclude), os.getcwd()
        except JoinError, OSError:
            return ""
        texts = [(source.name, source.content, source.is_other) for source in sources]
        return self._cache.key((options, draft_keys, texts))

    def _settings_keys(self, names: Iterable[str]) -> tuple[tuple[str, str], ...]:
        """Return each file name with the digest of its settings."""
        settings = {name: self._settings_of(name) for name in names}
        return tuple(zip(settings, settings_keys(list(settings.values())), strict=True))

    def _depends_only_on_files(self, checked: _CheckedSide) -> bool:
        """Return whether the report can be cached: it is complete, and doesn't depend on the base revision."""
        side = checked.side
        report = checked.side.report
        checks = all_checks(self._settings_of(source.name) for source in self._sources)
        change_codes = {check.code for check in checks if check.subject in CHANGE_SUBJECTS}
        has_all_drafts = len(side.drafts) == sum(map(is_live, self._sources))
        if not has_all_drafts or report.faults or report.summary.no_verdict or not report.summary.components:
            return False

        # The checks of changes compare with a base, and a new ignore or waiver only counts in some runs.
        has_change_results = any(finding.code in change_codes for finding in report.with_subsumed)
        has_change_results |= any(group.code in change_codes for group in report.not_evaluated)
        has_only_old_suppressions = set(checked.standings.values()) <= {"old"}
        is_repeatable = all(draft.reads.is_repeatable for draft in side.drafts.values())
        return not has_change_results and has_only_old_suppressions and is_repeatable

    def _to_cache_entry(self, checked: _CheckedSide) -> _CachedReport:
        side = checked.side
        report = checked.side.report
        scope = checked.side.report.scope
        sources = tuple((name, bool(text)) for name, text in report.sources.items())
        questions = None if self._request.shows_only_new else tuple(report.questions)
        return _CachedReport(
            findings=report.findings,
            subsumed=report.subsumed,
            not_evaluated=report.not_evaluated,
            summary=report.summary,
            sources=sources,
            questions=questions,
            notes=report.note_records,
            drafted=report.drafted,
            inventory=report.inventory,
            source_errors=report.source_error_records,
            uncompared_ceilings=report.uncompared_ceilings,
            unknown_limits=report.unknown_limits,
            missing_fields=tuple(report.missing_fields),
            systems=tuple(scope.systems),
            named=None if scope.named is None else tuple(scope.named),
            codes_of=tuple((system, tuple(codes)) for system, codes in scope.codes_of.items()),
            undecided=tuple(scope.undecided(scope.codes)),
            sites=tuple(scope.sites.items()),
            files=tuple(path for draft in side.drafts.values() for path in draft.drawn_from),
            settings=self._settings_keys(sorted(checked.settings)),
            admitted=tuple(checked.standings),
            day=report.today.isoformat(),
            dated_facts=report.dated_facts,
        )

    def _load_entry(self, key: str, reads: Recording, changed: Collection[str] = ()) -> _CachedReport | None:
        """Return the cached report for the key, or None if there is none, or its files or settings have changed."""
        if self._cache is None or not key or (data := self._cache.get_with_reads(key, reads, changed)) is None:
            return None
        cached = from_json_data(_CachedReport, data)
        return cached if cached.settings == self._settings_keys(name for name, _ in cached.settings) else None

    def _report_for_both_sides(self) -> Report | None:
        """Return the cached report if it is valid for this run and for its base revision, if any; else None."""
        revision = self._request.revision
        reads = Recording(self._request.tree)
        cached = self._load_entry(self._key, reads, set(revision.changed) if revision and self._key else ())
        if cached is None or not self._is_valid_today(cached):
            return None
        if revision is None:
            return self._rebuild_report(cached, self._sources)
        request, sources = input_for_base(revision, self._sources, self._request)
        # If the revision does not have a drafted file, as when git ignores it, the comparison must run and report that.
        is_same = self._key_of(sources, request) == self._key and not any(map(revision.lacks, cached.files))
        return self._rebuild_report(cached, sources) if is_same and reads.holds_for(request.tree) else None

    def _is_valid_today(self, cached: _CachedReport) -> bool:
        """Return whether the cached report can be used today.

        A run that shows all findings needs today's report, with its questions. One that only shows new findings can use
        an earlier report, unless a waiver has expired since.
        """
        today = self._request.today.isoformat()
        if not self._request.shows_only_new:
            return cached.day == today and cached.questions is not None
        waiver_ends = (finding.suppressed.until for finding in cached.findings if finding.suppressed)
        return cached.day <= today and all(end is None or today <= end for end in waiver_ends)

    def _cached_base(self, sources: Sequence[Source], request: Request, admits: Admits) -> RevisionSnapshot | None:
        """Return the base revision of a comparison with today's cached report, or None if there is no such report.

        The run that let that revision pass has cached it. The side is still drafted, because the checks of changes need
        the drafts.
        """
        if not request.is_base or not (key := self._key_of(sources, request)):
            return None
        drafts = _draft_live_manifests(sources, request)
        reads = Recording(request.tree)
        reads.answers = _file_reads(drafts)
        cached = self._load_entry(key, reads)
        if cached is None or cached.day != request.today.isoformat():  # what only the date brings must not look new
            return None
        has_only_old_suppressions = all(admits(identity) == "old" for identity in cached.admitted)
        if not has_only_old_suppressions:
            return None
        debug("cache: hit for the report on the older revision")
        return RevisionSnapshot(self._rebuild_report(cached, sources), sources, drafts, request)

    def _rebuild_report(self, cached: _CachedReport, sources: Sequence[Source]) -> Report:
        checks = all_checks(self._settings_of(source.name) for source in sources)
        routes: dict[str, list[tuple[str, Sequence[str]]]] = {}
        for code, system, route in cached.undecided:
            routes.setdefault(code, []).append((system, (route,)))
        scope = Scope(
            codes=frozenset(check.code for check in checks),
            systems=frozenset(cached.systems),
            named=None if cached.named is None else frozenset(cached.named),
            codes_of={system: frozenset(codes) for system, codes in cached.codes_of},
            routes=routes,
            sites=dict(cached.sites),
        )
        contents = {source.name: source.content for source in sources}
        quoted = {name: decode(contents[name])[0] if is_quoted else "" for name, is_quoted in cached.sources}
        return Report(
            cached.findings, cached.not_evaluated, cached.summary, self._request.today, sources=quoted,
            rules=self._registry.rules(checks), scope=scope, questions=cached.questions or (),
            drafted=cached.drafted, inventory=cached.inventory, subsumed=cached.subsumed,
            note_records=cached.notes, source_error_records=cached.source_errors, unknown_limits=cached.unknown_limits,
            uncompared_ceilings=cached.uncompared_ceilings, missing_fields=cached.missing_fields,
            dated_facts=cached.dated_facts,
        )  # fmt: skip


def _draft_live_manifests(sources: Sequence[Source], request: Request) -> dict[str, JoinedManifest]:
    """Return the drafts of the live manifests among the sources, by file name."""
    drafts = Drafts()
    load_sources(list(filter(is_live, sources)), request, drafts)
    return drafts.of


def _file_reads(drafts: Mapping[str, JoinedManifest]) -> dict[Read, object]:
    """Return all file reads that the drafts made, each with its result."""
    return {read: answer for draft in drafts.values() for read, answer in draft.reads.answers.items()}


def _texts_in(entry: object) -> Iterator[str]:
    """Yield all strings in the nested lists that `to_json_data` returns."""
    pending = [entry]
    for value in pending:
        if isinstance(value, str):
            yield value
        elif isinstance(value, list):
            pending += value
