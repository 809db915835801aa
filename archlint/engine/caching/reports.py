"""Caches the report on live manifests with all that their drafts read. If that is unchanged, no check runs."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence

from msgspec import Struct

from archlint.common.notes import Note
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
from archlint.engine.suppression.admission import Admits, Standing, admit_all
from archlint.engine.system_checks import all_checks
from archlint.engine.texts import load_sources
from archlint.files.import_cache import Memory
from archlint.files.inventory import Contents
from archlint.files.keys import exclusion_key
from archlint.files.live_manifests import is_live
from archlint.files.log import debug
from archlint.files.reads import Recording
from archlint.manifest.loading import load
from archlint.manifest.text.credentials import without_credentials
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.reader import read
lazy from archlint.engine.configuration.settings import Settings, SettingsOf
lazy from archlint.engine.linting import CheckedRevision
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.request import Request
lazy from archlint.files.discovery import Source
lazy from archlint.files.tree import Tree

CheckRevision = Callable[[Sequence["Source"], "Request", Admits, "SettingsOf"], "CheckedRevision"]


class CachedReport(Struct, frozen=True):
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


class RecordedRun(Struct, frozen=True):
    """One checked revision, and what the checks asked for."""

    checked: CheckedRevision
    settings: set[str]
    """The files whose settings were asked for."""
    standings: dict[tuple[str, ...], Standing]
    """Whether each ignore and waiver counted."""


class ReportCache:
    """Stores the report for one request, and loads those of earlier runs. `key` is empty if it must not be cached.

    With `shows_only_new`, the output has no old findings or questions, so a report of an earlier day will do.
    """

    def __init__(
        self,
        check_revision: CheckRevision,
        sources: Sequence[Source],
        request: Request,
        settings_of: SettingsOf,
        registry: Registry,
        *,
        shows_only_new: bool = False,
    ) -> None:
        self._check_revision = check_revision
        self._sources = sources
        self._request = request
        self._settings_of = settings_of
        self._registry = registry
        self._shows_only_new = shows_only_new
        is_cacheable = not (registry.has_plugins or request.is_what_if or request.stdin)
        memory = memory_for(request) if is_cacheable and (request.revision is None or request.revision.commit) else None
        self._cache = memory if memory is not None and memory.store is not None else None
        self._has_reused_report = False
        self.key = self.key_of(sources, request)

    def audit(self) -> Report:
        """Return the request's report: from the cache if possible, and otherwise by running the checks."""
        cached = self.load_current(Recording(self._request.tree))
        self.log_lookup(is_hit=cached is not None)
        if cached is not None:
            self._has_reused_report = True
            return self.rebuild(cached, self._sources)
        run = self.run_checks(self._sources, self._request, admit_all)
        self.keep(run)
        return run.checked.report

    def log_lookup(self, *, is_hit: bool) -> None:
        if self._cache is None:
            debug("cache: no report is kept%s", ", because a plugin is installed" if self._registry.has_plugins else "")
        else:
            debug("cache: %s for the report", "hit" if is_hit else "miss")

    def keep(self, run: RecordedRun) -> None:
        """Store the report of a run on the request's manifests, if it only depends on files."""
        if self._cache is not None and self.key and self.depends_only_on_files(run):
            self._store(self.key, to_json_data(self._to_cache_entry(run)), run.checked.drafts, self._cache)

    def _store(self, key: object, entry: object, drafts: Mapping[str, JoinedManifest], memory: Memory) -> None:
        """Cache an entry together with the file reads of the drafts, unless the entry contains a credential."""
        if any(without_credentials(text) != text for text in set(_texts_in(entry))):
            debug("cache: the report is not kept, because it holds a credential")
            return
        memory.put_with_reads(key, reads_of(drafts, self._request.tree), entry)

    def fixes(self, fingerprints: Sequence[str], try_fixes: Callable[[], list[TriedFix]]) -> list[TriedFix]:
        """Return the tried Fixes of the findings with these fingerprints, from the cache or else from `try_fixes`.

        They are cached separately from the report, which a passing gate writes too.
        """
        if self._cache is None or not self.key:
            return try_fixes()
        key = self.key, list(fingerprints), self._settings_keys(source.name for source in self._sources)
        # Where the report had to be made again, something that the trials rest on has changed.
        may_reuse = self._has_reused_report and not self._request.select
        if may_reuse and (cached := self._cache.get_with_reads(key, Recording(self._request.tree))) is not None:
            return [from_json_data(TriedFix, fix) for fix in cached]
        fixes = try_fixes()
        self._store(key, to_json_data(fixes), draft_live_manifests(self._sources, self._request), self._cache)
        return fixes

    def run_checks(self, sources: Sequence[Source], request: Request, admits: Admits) -> RecordedRun:
        """Check one revision, and record which settings, ignores and waivers the run asked for."""
        names: set[str] = set()
        standings: dict[tuple[str, ...], Standing] = {}

        def settings_of(name: str) -> Settings:
            """Return the settings of a file, and record that they were asked for."""
            names.add(name)
            return self._settings_of(name)

        def record_admission(identity: tuple[str, ...]) -> Standing:
            standings[identity] = admits(identity)
            return standings[identity]

        return RecordedRun(self._check_revision(sources, request, record_admission, settings_of), names, standings)

    def key_of(self, sources: Sequence[Source], request: Request) -> str:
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

    def depends_only_on_files(self, run: RecordedRun) -> bool:
        """Return whether the report can be cached: it is complete, and doesn't depend on the base revision."""
        drafts = run.checked.drafts
        report = run.checked.report
        checks = all_checks(self._settings_of(source.name) for source in self._sources)
        change_codes = {check.code for check in checks if check.subject in CHANGE_SUBJECTS}
        has_all_drafts = len(drafts) == sum(map(is_live, self._sources))
        if not has_all_drafts or report.faults or report.summary.no_verdict or not report.summary.components:
            return False

        # The checks of changes compare with a base, and a new ignore or waiver only counts in some runs.
        has_change_results = any(finding.code in change_codes for finding in report.with_subsumed)
        has_change_results |= any(group.code in change_codes for group in report.not_evaluated)
        has_only_old_suppressions = set(run.standings.values()) <= {"old"}
        is_repeatable = all(draft.reads.is_repeatable for draft in drafts.values())
        return not has_change_results and has_only_old_suppressions and is_repeatable

    def _to_cache_entry(self, run: RecordedRun) -> CachedReport:
        drafts = run.checked.drafts
        report = run.checked.report
        scope = report.scope
        sources = tuple((name, bool(text)) for name, text in report.sources.items())
        questions = None if self._shows_only_new else tuple(report.questions)
        return CachedReport(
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
            files=tuple(path for draft in drafts.values() for path in draft.drawn_from),
            settings=self._settings_keys(sorted(run.settings)),
            admitted=tuple(run.standings),
            day=report.today.isoformat(),
            dated_facts=report.dated_facts,
        )

    def load(self, key: str, reads: Recording, changed: Collection[str] = ()) -> CachedReport | None:
        """Return the cached report for the key, or None if there is none, or its files or settings have changed."""
        if self._cache is None or not key or (data := self._cache.get_with_reads(key, reads, changed)) is None:
            return None
        cached = from_json_data(CachedReport, data)
        return cached if cached.settings == self._settings_keys(name for name, _ in cached.settings) else None

    def load_current(self, reads: Recording, changed: Collection[str] = ()) -> CachedReport | None:
        """Return the cached report for the request if it can be used today, and otherwise None."""
        cached = self.load(self.key, reads, changed)
        return cached if cached is not None and self._is_valid_today(cached) else None

    def _is_valid_today(self, cached: CachedReport) -> bool:
        """Return whether the cached report can be used today.

        A run that shows all findings needs today's report, with its questions. One that only shows new findings can use
        an earlier report, unless a waiver has expired since.
        """
        today = self._request.today.isoformat()
        if not self._shows_only_new:
            return cached.day == today and cached.questions is not None
        waiver_ends = (finding.suppressed.until for finding in cached.findings if finding.suppressed)
        return cached.day <= today and all(end is None or today <= end for end in waiver_ends)

    def rebuild(self, cached: CachedReport, sources: Sequence[Source]) -> Report:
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


def draft_live_manifests(sources: Sequence[Source], request: Request) -> dict[str, JoinedManifest]:
    """Return the drafts of the live manifests among the sources, by file name."""
    drafts = Drafts()
    load_sources(list(filter(is_live, sources)), request, drafts)
    return drafts.of


def reads_of(drafts: Mapping[str, JoinedManifest], tree: Tree) -> Recording:
    """Return all file reads that the drafts made in the tree, each with its result."""
    reads = Recording(tree)
    reads.answers = {read: answer for draft in drafts.values() for read, answer in draft.reads.answers.items()}
    return reads


def _texts_in(entry: object) -> Iterator[str]:
    """Yield all strings in the nested lists that `to_json_data` returns."""
    pending = [entry]
    for value in pending:
        if isinstance(value, str):
            yield value
        elif isinstance(value, list):
            pending += value
