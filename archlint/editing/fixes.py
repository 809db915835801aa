"""Fixes that have one right answer: certain corrections of errors, unused ignores, and copied values."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from functools import cache

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.notes import Note
from archlint.common.phrases import counted
from archlint.editing.comment_edits import ignore_removal
from archlint.editing.copies import without_copies
from archlint.editing.edits import Edit, with_edits
from archlint.editing.ignore_moves import with_ignores_kept
from archlint.editing.pasting import Recording, record_answers, without_printed_comments
from archlint.editing.typo_fixes import proofread, without_typos
from archlint.engine.configuration.settings import SettingsOf
from archlint.engine.findings.manifest_errors import MANIFEST_ERRORS
from archlint.engine.findings.results import Question, Report, ReportedFinding
from archlint.engine.linting import check_sources
from archlint.engine.live.drafts import Drafts
from archlint.engine.registration import load_registry
from archlint.engine.registry.registry import Registry
from archlint.engine.request import Request, settings_finder
from archlint.engine.suppression.ignores import manifest_line
from archlint.engine.teams.coverage import without_findings_in_copies
from archlint.engine.teams.reading import read_with_others
from archlint.engine.texts import load_sources
from archlint.files.discovery import Source
from archlint.files.live_manifests import is_live
from archlint.manifest.field_paths import parent_of
from archlint.manifest.layers import FROM
from archlint.manifest.matching import components_of
from archlint.manifest.pasted.recognising import find_pasted
from archlint.manifest.text.decoding import decode
from archlint.manifest.text.problems import Correction, Path, Place
from archlint.manifest.text.reader import Document, read

UNUSED_IGNORE = "MAN014"
_MAX_ROUNDS = 12
"""A removed ignore may set a copy free, and a removed copy may leave an ignore unused."""

TypedIn = Callable[[Document], Collection[Path]]
"""Returns the components of a manifest in which a value that a person typed counts as a copy."""


class Fix(Struct, frozen=True):
    """An automatic fix. `place` is the place of the finding that it removes."""

    title: str
    place: Place
    edit: Edit


class Removal(Struct, frozen=True):
    """A file before and after a fix that deletes text. `what` names that text, such as "unused ignores"."""

    what: str
    before: Source
    after: Source


class Fixer:
    """Applies fixes to the user's own manifests, and collects the notes to show about them."""

    def __init__(self, request: Request, registry: Registry) -> None:
        self.request, manifests = read_with_others(request)
        self.sources = [source for source in manifests if not source.is_other]
        self.notes: list[Note] = []
        self.removals: list[Removal] = []
        self.questions: Sequence[Question] = ()
        """The questions that the manifests raise before their pasted answers are recorded."""
        self._registry = registry
        self._settings_of = settings_finder(self.request, registry)
        # An edit can also move the finding of a check that the command line leaves out.
        unfiltered = replace(self.request, select=(), ignore=(), extend_select=request.extend_select + request.select)
        self._unfiltered_settings_of = self._settings_of
        if request.select or request.ignore:
            self._unfiltered_settings_of = settings_finder(unfiltered, registry)
        self._last_run: tuple[list[Source], SettingsOf, Report] | None = None

    def record_answers(self) -> dict[Source, Recording]:
        """Move the pasted answers into place, and return the recording of each manifest that has any."""
        recordings = record_answers(self.sources, self.request)
        if not recordings:
            return {}
        # Typos and skipped lines make a manifest invalid, so the ignores are compared without either.
        unanswered = [recordings[source].unanswered if source in recordings else source for source in self.sources]
        old_report = self._check_unfiltered(without_typos(unanswered, self.request))
        self.questions = old_report.questions

        # Apply the answers, and move each ignore along with its finding.
        for source, recording in recordings.items():
            recordings[source] = without_printed_comments(recording, self.questions, self.request)
        answered = [recordings[source].answered if source in recordings else source for source in self.sources]
        answered = self._keep_ignores(old_report, without_typos(answered, self.request))

        # `result` appends the pasted lines that couldn't be recorded.
        for index, source in enumerate(self.sources):
            if source in recordings:
                recordings[source] = replace(recordings[source], answered=answered[index])
                answered[index] = recordings[source].result
        self.sources = answered
        return recordings

    def clean_up(self) -> None:
        """Correct typos, and remove copied values and unused ignores, so that a second call changes nothing."""
        self.sources = without_typos(self.sources, self.request)
        for _ in range(_MAX_ROUNDS):
            report = self._check(self.sources, self._settings_of)
            misplaced = list(_misplaced_ignores(report))
            if fixes := self._harmless_removals(report):
                old_report = self._check_unfiltered(self.sources)
                self._remove("copied values", fixes)
                self.sources = self._keep_ignores(old_report, self.sources)
            elif fixes := list(fixes_of_ignores(report, [unused for unused, _ in misplaced])):
                self._remove("unused ignores", fixes)
            else:
                self.notes += [_note_on_misplaced(unused, finding) for unused, finding in misplaced]
                break

    def go_live(self, live: Sequence[Source]) -> Report:
        """Take these live versions of the manifests, remove all their copied values, and return their report."""
        self.sources = self._keep_ignores(self._check_unfiltered(self.sources), live)
        report = self._check_unfiltered(self.sources)
        if fixes := self._harmless_removals(None):
            self._remove("copied values", fixes)
            self.sources = self._keep_ignores(report, self.sources)
        return self._check_unfiltered(self.sources)

    def _harmless_removals(self, report: Report | None) -> list[Fix]:
        """Return the fixes that remove copied values, except the typed values that a finding depends on.

        Without a `report` that shows which ignores are unused, each line with an ignore stays.
        """
        spared: set[str] | None = set()
        risks_before = cache(lambda: _risks(self._check_unfiltered(self.sources)))

        def unspared(manifest: Document) -> list[Path]:
            if spared is None:
                return []
            return [(section, name) for section, name, _ in components_of(manifest.data or {}) if name not in spared]

        while True:
            fixes = list(fixes_of_copies(self.sources, self.request, report, unspared))
            if not fixes or spared is None:
                return fixes
            before = risks_before()
            after = self._check_unfiltered([with_edits(source, [fix.edit for fix in fixes]) for source in self.sources])
            affected = {component for component, *_ in before ^ _risks(after)}
            if not affected:
                return fixes
            # If sparing a finding's own component didn't help, the value is in another one.
            spared = None if affected <= spared else spared | affected

    def _remove(self, what: str, fixes: Sequence[Fix]) -> None:
        edited = [with_edits(source, [fix.edit for fix in fixes]) for source in self.sources]
        self.removals += [Removal(what, *pair) for pair in zip(self.sources, edited, strict=True)]
        self.sources = edited

    def _keep_ignores(self, old_report: Report, edited: Sequence[Source]) -> list[Source]:
        sources, notes = with_ignores_kept(old_report, edited, self._check_unfiltered)
        self.notes += notes
        return sources

    def _check_unfiltered(self, sources: Sequence[Source]) -> Report:
        return self._check(sources, self._unfiltered_settings_of)

    def _check(self, sources: Sequence[Source], settings_of: SettingsOf) -> Report:
        """Check the user's manifests together with other teams' systems, whose load may cause an ignored finding."""
        if self._last_run is not None:
            last_sources, last_settings_of, last_report = self._last_run
            if (last_sources, last_settings_of) == (list(sources), settings_of):
                return last_report
        others = self.request.others
        report = check_sources([*sources, *others.copies], self.request, settings_of, self._registry)
        own_report = without_findings_in_copies(report, others)
        self._last_run = list(sources), settings_of, own_report
        return own_report


def fixes_of_answers(documents: Iterable[Document], request: Request) -> Iterator[Fix]:
    """Yield a fix at each pasted answer that can be recorded. It records all those of its manifest."""
    if not any(map(find_pasted, documents)):
        return
    fixer = Fixer(request, load_registry(rules=request.rules, deferred=True))
    for recording in fixer.record_answers().values():
        document = recording.document
        edit = Edit(document.name, 0, len(document.text), decode(recording.result.content)[0])
        title = f"Move {counted(len(recording.recorded), 'pasted answer')} into place"
        for line in recording.recorded:
            yield Fix(title, document.spans.lines.place(line.start, line.end), edit)


def fixes_of_typos(sources: Iterable[Source], request: Request) -> Iterator[Fix]:
    """Yield a fix for each error in the manifests whose correction is certain, and loses nothing."""
    for manifest in proofread(sources, request):
        for typo in manifest.typos:
            if not manifest.can_fix([typo]):
                continue
            old_text = manifest.document.text[typo.edit.start : typo.edit.end]
            title = _title(typo.corrections[0], old_text, typo.edit.text)
            yield from (Fix(title, place, typo.edit) for place in typo.places)


def _title(correction: Correction, old: str, new: str) -> str:
    """Return the title of a fix in an editor, such as "Replace `a` with `b`"."""
    if correction.removed or "\n" in old:
        return f"Write `{correction.text}`"
    return f"Replace `{old}` with `{new}`"


def _risks(report: Report) -> set[tuple[str, object]]:
    """Return the component and the identity of each finding, whatever its place. Unused ignores aren't risks."""
    findings = (finding for finding in report.findings if finding.code != UNUSED_IGNORE)
    return {(found.component, (found.selector, found.subject, found.key, found.severity)) for found in findings}


def fixes_of_copies(
    sources: Iterable[Source], request: Request, report: Report | None, typed_in: TypedIn = lambda _: ()
) -> Iterator[Fix]:
    """Yield one fix for each live manifest that has copied values. It removes them all.

    `report` shows which ignores are unused, and go with their lines.
    """
    live = list(filter(is_live, sources))
    drafts = Drafts()
    load_sources(live, request, drafts)
    for source in live:
        if source.name not in drafts.of:
            continue
        written = read(source.content, source.name)
        joined = drafts.of[source.name].document
        assert joined.layers is not None
        # After an incomplete run, any ignore may be in use.
        in_use = _lines_of_ignored(report, joined) if report and _is_complete_run(report) else None
        text = without_copies(written, joined.layers, in_use, typed_in(written))
        if text != written.text:
            place = written.spans.place_of((FROM,), "key")
            yield Fix(
                "Remove values copied from the deployment files", place, Edit(source.name, 0, len(written.text), text)
            )


def _lines_of_ignored(report: Report, joined: Document) -> set[int]:
    """Return the lines of a manifest at which an ignore may be in use."""
    ignored = [finding for finding in report.with_subsumed if finding.suppressed]
    # An ignore may be on the line of the finding's component (depth 2), or on that of its field.
    return {manifest_line(joined, depth, finding) or 0 for finding in ignored for depth in (2, None)}


def _is_complete_run(report: Report) -> bool:
    """Return whether the run read all files, without faults or errors in a manifest."""
    # Otherwise an ignore may be for a finding that needs a file which was not read.
    is_unread = report.gaps or report.source_errors or (report.inventory and report.inventory.of("unread"))
    return not (is_unread or report.faults or any(finding.code in MANIFEST_ERRORS for finding in report.findings))


def fixes_of_ignores(report: Report, kept: Sequence[ReportedFinding] = ()) -> Iterator[Fix]:
    """Yield a fix for each comment with unused ignores in a manifest. Other tools' files are never changed."""
    if not _is_complete_run(report):
        return
    unused: dict[tuple[str, Place], list[ReportedFinding]] = {}
    for finding in report.unsuppressed:
        if finding.code == UNUSED_IGNORE and report.sources.get(finding.file) and finding not in kept:
            unused.setdefault((finding.file, finding.place), []).append(finding)
    documents = {file: read(report.sources[file].encode(), file) for file in {file for file, _ in unused}}
    for (file, place), findings in unused.items():
        names = [finding.key for finding in findings]
        title = f"Remove the unused ignore for {', '.join(names)}"
        yield Fix(title, place, ignore_removal(documents[file], place, names))


def _misplaced_ignores(report: Report) -> Iterator[tuple[ReportedFinding, ReportedFinding]]:
    """Yield each unused ignore whose check reports the same component or call on another line, with that finding.

    An edit by hand or a corrected typo may have moved it. No earlier run shows that, so the user decides.
    """
    findings = {(name, *finding.subject): finding for finding in report.unsuppressed for name in finding.names}
    for unused in report.unsuppressed:
        if unused.code != UNUSED_IGNORE or not report.sources.get(unused.file):
            continue
        # Walk up from the ignored field to an element with such a finding, but not beyond a list item.
        route = unused.path
        while route and (unused.key, unused.system, route) not in findings and not route.endswith("]"):
            route = parent_of(route)
        if route and (finding := findings.get((unused.key, unused.system, route))):
            yield unused, finding


def _note_on_misplaced(unused: ReportedFinding, finding: ReportedFinding) -> Note:
    message = (
        f"kept the unused ignore for {unused.key}, because it may be meant for {finding.file}:{finding.place.line}; "
        "move it there or delete it"
    )
    return Note(message, unused.file, unused.place.line)
