"""Finds the code that each citation of a manifest meant when it was written, and where that code is now."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Sequence
from enum import Enum, auto
from functools import cache, cached_property

from msgspec import Struct
from msgspec.structs import replace

from archlint.files.errors import UsageError
from archlint.files.log import debug
from archlint.knowledge.languages import language_of
from archlint.manifest.citations import CitedValue, cited_values
from archlint.manifest.defaults import merge_defaults
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import value_at
from archlint.source_code.budget import RunBudget
from archlint.source_code.citations.following import FollowedSpan, Follower
from archlint.source_code.citations.history import Anchor, Commits, ManifestHistory, mentions_of
from archlint.source_code.citations.name_hints import has_hint, name_hints_of
from archlint.source_code.citations.numbers import DeclaredNumber, declared_numbers, has_schedule, shows
from archlint.source_code.citations.production_code import ProductionCode
from archlint.source_code.citations.snapshots import FolderLister, Snapshot, cited_file_in, possible_paths
from archlint.source_code.citations.source_files import CodeFile, Unreadable
from archlint.source_code.citations.spans import CodeSpan, cited_span, moved_span

_MOST_COMMITS_BEHIND = 50
"""How far a branch may have been behind when it was squashed or rebased."""
_DISTINCTIVE_LENGTH = 20


class LostReason(Enum):
    """Why it isn't known which code a citation means."""

    UNREADABLE = auto()
    """Its file has a problem."""
    NO_CODE = auto()
    """The cited lines had no code when it was written."""
    NO_HISTORY = auto()
    """It has no fingerprint, and git doesn't have the commit that wrote it."""
    NOT_IN_HISTORY = auto()
    """It has no fingerprint, and the commit that wrote it doesn't have its file."""
    NO_MATCH = auto()
    """No code has its fingerprint."""


class OriginalCode(Struct, frozen=True):
    """The code that a citation meant in `commit`. Without a commit, that is today's code."""

    span: CodeSpan
    commit: str = ""
    is_outdated: bool = False
    """No code has the citation's fingerprint, so this is the code at its lines."""


class Timeline(Struct, frozen=True):
    """The files of a revision, and the commits that lead to it. `tips` is empty without git.

    `changed_since` lists the paths that code of a commit may have moved to. The commit may be "" for unknown.
    `is_committed` means that the revision is a commit, so each of its citations has a history. All timelines of a
    run share its `budget`.
    """

    files: Snapshot
    folders: FolderLister
    commits: Commits | None
    tips: Sequence[str]
    changed_since: Callable[[str], Iterable[str]]
    budget: RunBudget
    is_committed: bool = False


class Locator:
    """The citations of one manifest in one revision. `path` is the manifest's path from the root."""

    def __init__(self, document: Document, path: str, timeline: Timeline) -> None:
        self.document = document
        self.path = path
        self.values = cited_values(document)
        self.production_code = ProductionCode.around(
            possible for value in self.values for possible in self.paths_of(value)
        )
        self.written = cache(self._find_written)
        self.timeline = timeline
        self._follower = cache(self._follower_from)
        self.cited_file = cache(self._find_cited_file)
        self._version_cited = cache(self._find_version_cited)

    @cached_property
    def data(self) -> dict[str, object]:
        return merge_defaults(self.document.data or {})

    def paths_of(self, value: CitedValue) -> Iterator[str]:
        return possible_paths(value.citation.file, self.path)

    def file_of(self, value: CitedValue) -> CodeFile:
        """Return the file that has the cited name in this revision."""
        return cited_file_in(self.timeline.files, value.citation.file, self.path)

    def numbers_of(self, value: CitedValue) -> list[DeclaredNumber]:
        return [number for path in value.paths for number in declared_numbers(path, value_at(self.data, path))]

    def lacks_number(self, value: CitedValue, span: CodeSpan) -> bool:
        """Return whether a value cited as just `read app.py:12` has numbers, and the cited code has none of them.

        Origins with further words are exempt, as are cron schedules, because the value may be derived.
        """
        # In a plain origin, the citation comes straight after `read` or `read from`.
        is_plain_read = value.is_read and not value.has_remark and value.start <= len("read from ")
        if not is_plain_read or has_schedule(span):
            return False
        # Nested numbers other than `attempts`, such as `idempotency.ttl`, are often set on another line.
        numbers = [
            number for number in self.numbers_of(value) if number.path in value.paths or "attempts" in number.path
        ]
        return bool(numbers) and not any(shows(span, number) for number in numbers)

    def locate(self, value: CitedValue) -> FollowedSpan | LostReason:
        """Return what has become of the cited code since the citation was written."""
        written = self.written(value)
        return written if isinstance(written, LostReason) else self.follow(written)

    def is_exact(self, value: CitedValue) -> bool:
        """Return whether it is known which code the citation meant, and that code fits its fingerprint, if any."""
        written = self.written(value)
        return isinstance(written, OriginalCode) and not written.is_outdated

    def follow(self, written: OriginalCode) -> FollowedSpan:
        return self._follower(written.commit).follow(written.span)

    def follow_to(self, written: OriginalCode, commit: str) -> FollowedSpan:
        """Return what had become of the code in a later commit."""
        commits = self.timeline.commits
        assert commits is not None

        def destinations() -> Iterator[str]:
            paths = [
                path
                for path in commits.repository.changed_between(written.commit, commit)
                if path in self.production_code
            ]
            commits.load((commit, path) for path in paths if language_of(path) == written.span.file.language)
            yield from paths

        return Follower(commits.snapshot(written.commit), commits.snapshot(commit), destinations).follow(written.span)

    def _follower_from(self, commit: str) -> Follower:
        """Return a tracker of code from a commit to today's files. Without a commit, it starts at today's files."""
        timeline = self.timeline
        old = timeline.commits.snapshot(commit) if timeline.commits and commit else timeline.files
        return Follower(old, timeline.files, lambda: self._destinations(commit))

    def _destinations(self, commit: str) -> list[str]:
        """Return the files that cited code may have moved to since the commit."""
        return [path for path in self.timeline.changed_since(commit) if path in self.production_code]

    @cached_property
    def anchors(self) -> dict[CitedValue, Anchor]:
        """Return the history of each citation that a commit has. An unreadable history ends where it starts."""
        commits = self.timeline.commits
        if commits is None:
            return {}
        histories = [ManifestHistory(commits.repository, tip, self.path) for tip in self.timeline.tips]
        anchors = {}
        try:
            for value, mention in mentions_of(self.values, self.document.text).items():
                if anchor := next(filter(None, (history.anchor(mention) for history in histories)), None):
                    anchors[value] = anchor
            commits.load(
                name for value, anchor in anchors.items() for name in self._original_commit_and_paths(value, anchor)
            )
        except UsageError as error:  # a partial clone that can't fetch. Its citations are reported as without history.
            debug("the history of %s can't be read: %s", self.path, error)
            return dict.fromkeys(self.values, Anchor((), is_complete=False))
        return anchors

    def _original_commit_and_paths(self, value: CitedValue, anchor: Anchor) -> list[tuple[str, str]]:
        """Return the commit that wrote a citation, with each path that its file may have there."""
        version = anchor.versions[-1]
        files = map(self.timeline.files, dict.fromkeys(possible_paths(value.citation.file, version.path)))
        # The path of a link is that of its target.
        return [(version.commit, file.path) for file in files if file.problem is not Unreadable.OUTSIDE]

    def _find_cited_file(self, value: CitedValue) -> CodeFile | None:
        """Return the cited file as the commit that wrote the citation has it, or None."""
        anchor = self.anchors.get(value)
        commits = self.timeline.commits
        if commits is None or anchor is None or not anchor.versions:
            return None
        files = (commits.file(*name) for name in self._original_commit_and_paths(value, anchor))
        return next((file for file in files if file.problem is not Unreadable.MISSING), None)

    def has_history(self, value: CitedValue) -> bool:
        """Return whether git has the commit that wrote the citation."""
        return value in self.anchors and self.anchors[value].is_complete

    def _find_written(self, value: CitedValue) -> OriginalCode | LostReason:
        """Return the code that a citation meant when it was written, or the reason why that is unknown."""
        history = self.anchors.get(value)  # the manifest versions with this citation; the last one introduced it
        original_file = self.cited_file(value)
        if value.citation.fingerprint:
            if history and original_file and (span := cited_span(original_file, value.citation)):
                return OriginalCode(span, history.versions[-1].commit)
            written = self._by_fingerprint(value)
            return (self._by_line_only(value) or written) if isinstance(written, LostReason) else written

        # Without a fingerprint, the line numbers only make sense in the file that they were written for.
        if history and history.is_complete and original_file and not original_file.problem:
            commit, file = self._version_cited(history.versions[-1].commit, original_file)
            span = cited_span(file, value.citation)
            return OriginalCode(span, commit) if span else LostReason.NO_CODE
        return self._without_original_file(value, history)

    def _by_line_only(self, value: CitedValue) -> OriginalCode | None:
        """Return the code at the lines of a committed citation whose fingerprint is outdated, as after a squash."""
        file = self.cited_file(value)
        by_line = replace(value, citation=replace(value.citation, fingerprint=""))
        span = cited_span(file, by_line.citation) if file else None
        if span is None or not (self.has_history(value) or self.shows_value(by_line, span.file)):
            return None
        return OriginalCode(span, self.anchors[value].versions[-1].commit, is_outdated=True)

    def _without_original_file(self, value: CitedValue, history: Anchor | None) -> OriginalCode | LostReason:
        """Return today's code at the cited lines if the citation is uncommitted, or else why it can't be located."""
        file = self.file_of(value)
        if file.problem:
            return LostReason.UNREADABLE
        if history:
            return LostReason.NOT_IN_HISTORY if history.is_complete else LostReason.NO_HISTORY
        if self.timeline.is_committed:
            return LostReason.NOT_IN_HISTORY
        span = cited_span(file, value.citation)
        return OriginalCode(span) if span else LostReason.NO_CODE

    def _by_fingerprint(self, value: CitedValue) -> OriginalCode | LostReason:
        """Return today's code with the fingerprint, in the cited file or in one that it has moved to."""
        file = self.file_of(value)
        if span := cited_span(file, value.citation):
            return OriginalCode(span)
        others = (self.timeline.files(path) for path in self._destinations("") if language_of(path) == file.language)
        for other in others:
            span = moved_span(other, value.citation)
            # If the cited file is still there, short code such as `timeout=5` is more likely a coincidence.
            if span and (file.problem is Unreadable.MISSING or len(span.signature) >= _DISTINCTIVE_LENGTH):
                return OriginalCode(span)
        return LostReason.UNREADABLE if file.problem else LostReason.NO_MATCH

    @cached_property
    def _without_fingerprint(self) -> dict[CodeFile | None, list[CitedValue]]:
        """Return the citations without a fingerprint by the version of the file in which they were written."""
        values: dict[CodeFile | None, list[CitedValue]] = {}
        for value in self.values:
            if not value.citation.fingerprint:
                values.setdefault(self.cited_file(value), []).append(value)
        return values

    def _find_version_cited(self, commit: str, file: CodeFile) -> tuple[str, CodeFile]:
        """Return the version of a file that the citations of a commit were written for, with its commit.

        A squash or a rebase may put them on top of commits that shifted their lines. They then fit an earlier version.
        """
        commits = self.timeline.commits
        assert commits is not None
        values = self._without_fingerprint[file]
        if all(self.shows_value(value, file) is not False for value in values):
            return commit, file
        ancestors = commits.repository.first_parents(commit, _MOST_COMMITS_BEHIND)
        commits.load((ancestor, file.path) for ancestor in ancestors)
        # Try each distinct content of the file once, at its newest commit.
        versions = {commits.file(ancestor, file.path).content: ancestor for ancestor in reversed(ancestors)}
        for ancestor in sorted(versions.values(), key=ancestors.index):
            fits = [self.shows_value(value, commits.file(ancestor, file.path)) for value in values]
            if any(fits) and False not in fits:
                return ancestor, commits.file(ancestor, file.path)
        return commit, file

    def shows_value(self, value: CitedValue, file: CodeFile) -> bool | None:
        """Return whether the cited lines in this version of the file show the value's number or typical name.

        Return None if they don't, but the value gives no reason to expect either.
        """
        span = cited_span(file, value.citation)
        if span is None:
            return False
        declared = [path for path in value.paths if value_at(self.data, path) != "none"]
        typical_names = [hint for path in declared for hint in name_hints_of(path)]
        if has_hint(span.signature, typical_names) or any(shows(span, number) for number in self.numbers_of(value)):
            return True
        if value.is_read and (typical_names or self.lacks_number(value, span)):
            return False
        return None
