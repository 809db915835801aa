"""Takes the base, or both revisions, from the cached report on live manifests."""

from __future__ import annotations

from collections.abc import Sequence
from functools import partial

from archlint.engine.caching.reports import RecordedRun, ReportCache, draft_live_manifests, reads_of
from archlint.engine.session import check_revision
from archlint.files.log import debug
from archlint.files.reads import Recording
from archlint.gate.snapshot_inputs import input_for_base
from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
lazy from archlint.engine.findings.results import Report
lazy from archlint.engine.request import Request
lazy from archlint.engine.suppression.admission import Admits
lazy from archlint.files.discovery import Source
lazy from archlint.files.revision import Revision
lazy from archlint.gate.context import GateContext


class CachedSnapshots:
    """Checks the revisions of one comparison, and their edited copies. Only the head's report is stored."""

    def __init__(self, context: GateContext[Revision]) -> None:
        self._context = context
        self._cache = ReportCache(
            partial(check_revision, registry=context.registry),
            context.sources,
            context.request,
            context.settings_of,
            context.registry,
            shows_only_new=context.options.shows_only_new,
        )
        self._report_for_both = self._cached_for_both_revisions()
        self._base_with_same_key: RecordedRun | None = None
        self._cache.log_lookup(is_hit=self._report_for_both is not None)

    def __call__(self, sources: Sequence[Source], request: Request, admits: Admits) -> RevisionSnapshot:
        """Return one snapshot: from the cache if possible, and otherwise by running the checks."""
        if self._report_for_both is not None:
            return RevisionSnapshot(self._report_for_both, sources, {}, request)
        is_head = sources is self._context.sources and request.tree is self._context.request.tree
        if is_head:
            run = self._reuse_base(request) or self._run_checks(sources, request, admits)
            self._cache.keep(run)
        elif cached := self._cached_base(sources, request, admits):
            return cached
        else:
            run = self._run_checks(sources, request, admits)
        return RevisionSnapshot.of(run.checked)

    def _run_checks(self, sources: Sequence[Source], request: Request, admits: Admits) -> RecordedRun:
        run = self._cache.run_checks(sources, request, admits)
        if self._cache.key and request.is_base and self._cache.key_of(sources, request) == self._cache.key:
            self._base_with_same_key = run
        return run

    def _reuse_base(self, head: Request) -> RecordedRun | None:
        """Return the run on the base revision if the head has the same manifests and drafts, and otherwise None."""
        base = self._base_with_same_key
        if base is None or not all(draft.reads.holds_for(head.tree) for draft in base.checked.drafts.values()):
            return None
        drafts = draft_live_manifests(self._context.sources, head)
        # A draft that is reused keeps the very same record of file reads.
        is_same = all(name in drafts and drafts[name].reads is old.reads for name, old in base.checked.drafts.items())
        return base if is_same and self._cache.depends_only_on_files(base) else None

    def _cached_for_both_revisions(self) -> Report | None:
        """Return the cached report if it is valid for the head and for the base, and otherwise None."""
        context = self._context
        revision = context.revision
        reads = Recording(context.request.tree)
        cached = self._cache.load_current(reads, set(revision.changed) if self._cache.key else ())
        if cached is None:
            return None
        request, sources = input_for_base(revision, context.sources, context.request)
        # If the revision does not have a drafted file, as when git ignores it, the comparison must run and report that.
        is_same = self._cache.key_of(sources, request) == self._cache.key and not any(map(revision.lacks, cached.files))
        return self._cache.rebuild(cached, sources) if is_same and reads.holds_for(request.tree) else None

    def _cached_base(self, sources: Sequence[Source], request: Request, admits: Admits) -> RevisionSnapshot | None:
        """Return the base revision with today's cached report, or None if there is no such report.

        The run that let that revision pass has cached it. It is still drafted, because the checks of changes need the
        drafts.
        """
        if not request.is_base or not (key := self._cache.key_of(sources, request)):
            return None
        drafts = draft_live_manifests(sources, request)
        cached = self._cache.load(key, reads_of(drafts, request.tree))
        if cached is None or cached.day != request.today.isoformat():  # what only the date brings must not look new
            return None
        has_only_old_suppressions = all(admits(identity) == "old" for identity in cached.admitted)
        if not has_only_old_suppressions:
            return None
        debug("cache: hit for the report on the older revision")
        return RevisionSnapshot(self._cache.rebuild(cached, sources), sources, drafts, request)
