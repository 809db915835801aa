"""What one change does to the code that manifests cite."""

from __future__ import annotations

import os
import posixpath
from collections.abc import Iterator, Sequence
from functools import cache, cached_property, lru_cache, partial
from itertools import product

from msgspec.structs import replace

from archlint.files.discovery import Source, may_cite_code
from archlint.files.gitignore import Rules
from archlint.files.revision import Difference, Revision
from archlint.knowledge.languages import Language, is_source_code, language_of
from archlint.manifest.citations import CitedValue
from archlint.manifest.text.reader import Document, read
from archlint.manifest.text.tree import value_at
from archlint.source_code.budget import RunBudget
from archlint.source_code.citations.claims import claims_of, declared_key
from archlint.source_code.citations.following import FollowedSpan, Follower
from archlint.source_code.citations.history import Commits
from archlint.source_code.citations.job_edits import overridden_limits, unknown_options
from archlint.source_code.citations.locating import Locator, LostReason, Timeline
from archlint.source_code.citations.migrations import added_drops, dropped_constraints, may_declare_constraints
from archlint.source_code.citations.missing import is_missing
from archlint.source_code.citations.name_hints import name_hints_of
from archlint.source_code.citations.new_work import WorkInCode, added_work
from archlint.source_code.citations.references import References
from archlint.source_code.citations.related import (
    definitions_of,
    inputs_of,
    is_reexported_to,
    may_refer_to,
    may_share_constant,
    names_near_edits,
    uses_of,
)
from archlint.source_code.citations.snapshots import files_of, folders_of, path_from_root
from archlint.source_code.citations.source_files import CodeFile, Unreadable, lines_gained
from archlint.source_code.citations.spans import CodeSpan
from archlint.source_code.citations.system_code import SystemCode
from archlint.source_code.citations.touched import EditedCitation, Touched, UnlocatedCitation, without_repeats
from archlint.source_code.citations.watched_edits import drops_key, is_harmless
lazy from archlint.source_code.citations.constraint_text import PlacedConstraint
lazy from archlint.source_code.citations.constraints import ConstraintChange
lazy from archlint.source_code.citations.definitions import cited_definition, codebase_of, difference_of
lazy from archlint.source_code.citations.verified_edits import CitationChange, TextEdits

_FEW_FILES = 20
"""In a larger change, a file is only parsed if it is linked to cited code, or gains one of its lines."""


class CodeChange:
    """The code before and after a change. Without git, citations are taken to be written for the base."""

    def __init__(self, difference: Difference) -> None:
        revision = difference if isinstance(difference, Revision) else None
        self.root, self.base_files, self.head_files = files_of(difference)
        self.changed = [path_from_root(path, self.root) for path in difference.changed]
        self._base_folders = folders_of(difference.tree, self.root)
        self._head_folders = folders_of(difference.now, self.root)
        self._revision = revision
        self._commits = Commits(revision.repository) if revision else None
        self._budget = RunBudget()
        self._base_locators: dict[tuple[str, str], Locator] = {}
        self._touched = cache(self._find_touched)
        self._follower = cache(self._follower_for)
        self._sources = cache(self._find_sources)

    @cached_property
    def edits_source_code(self) -> bool:
        return any(map(is_source_code, self.changed))

    def base_citations(self, manifest: Document) -> Locator:
        """Return the citations in a manifest of the base revision."""
        tips = [self._revision.commit] if self._revision else []
        timeline = Timeline(
            self.base_files, self._base_folders, self._commits, tips, lambda _: self.changed, self._budget, bool(tips)
        )
        # The hook's shortcut and the comparison read the manifest separately, but must not both pay for its citations.
        locator = Locator(manifest, self.path_of(manifest.name), timeline)
        return self._base_locators.setdefault((manifest.name, manifest.text), locator)

    def head_citations(self, manifest: Document) -> Locator:
        """Return the citations in a manifest of the head revision."""
        tips = []
        if self._revision:
            head = self._revision.head
            # Uncommitted files descend from HEAD, and from the other parents of a merge in progress.
            tips = [head.commit] if head.commit else [head.checkout.head, *head.checkout.merge_heads]
        timeline = Timeline(
            self.head_files, self._head_folders, self._commits, tips, lambda _: self.changed, self._budget
        )
        return Locator(manifest, self.path_of(manifest.name), timeline)

    def path_of(self, name: str) -> str:
        return path_from_root(os.path.realpath(name), self.root)

    def touched(self, base: Locator) -> list[Touched]:
        """Return each citation whose code the change edits or removes, including verified ones that still hold.

        If it is unknown which lines a citation means, any change to its file's code gives an `UnlocatedCitation`.
        """
        return without_repeats([edit for value in base.values for edit in self._touched(value, base)])

    def _follower_for(self, base: Locator) -> Follower:
        return Follower(
            self.base_files, self.head_files, lambda: (path for path in self.changed if path in base.production_code)
        )

    def _find_touched(self, value: CitedValue, base: Locator) -> list[Touched]:
        follower = self._follower(base)
        by_text = cache(lambda: list(self._text_edits(value, base, follower)))
        language = base.file_of(value).language
        edited = [
            self.base_files(path)
            for path in self.changed
            if language_of(path) == language and path in base.production_code
        ]
        sources = partial(self._sources, language, base)
        references = References(value, base, edited, (self.head_files, self._head_folders), follower, sources)
        if related := self._related_sources(value, base):
            edits = self._verified_edits(value, base, related, by_text, references)
            if all(edit.still_holds for edit in edits):
                edits = overridden_limits(value, base, related, self.head_files, follower) or edits
        else:
            edits = by_text() or references.doubts()
        drops = list(dropped_constraints(value, base, self._drops))
        if not drops and declared_key(value, base.data) is not None and all(edit.still_holds for edit in edits):
            drops = references.lost_constraints(self._lost_constraints)
        return [*drops, *edits]

    def _find_sources(self, language: Language, base: Locator) -> list[str]:
        """Return the base's production code in one language. Without git, only that beside a changed file is known."""
        beside = (path for changed in self.changed for path in self._base_folders(posixpath.dirname(changed)))
        paths = self._revision.paths if self._revision else sorted(set(beside))
        suffixes = tuple(f".{suffix}" for suffix in language.suffixes)
        return [path for path in paths if path.endswith(suffixes) and path in base.production_code]

    @cached_property
    def _lost_constraints(self) -> list[PlacedConstraint]:
        paths = [path for path in self.changed if may_declare_constraints(path, self.base_files, self.head_files)]
        if not paths:
            return []
        return ConstraintChange(paths, self.base_files, self.head_files, self._base_folders).lost

    @cached_property
    def _drops(self) -> list[CodeSpan]:
        return [span for path in self.changed for span in added_drops(path, self.base_files, self.head_files)]

    def _verified_edits(
        self, value: CitedValue, base: Locator, paths: frozenset[str], by_text: TextEdits, references: References
    ) -> Sequence[Touched]:
        base_code = codebase_of(self.base_files, self._base_folders)
        difference = difference_of(base_code, codebase_of(self.head_files, self._head_folders), paths)
        cited = cited_definition(value, base, base_code)
        if cited and difference.spares(cited.definition):
            return references.doubts()
        return CitationChange(value, base, self.head_files, difference, self._follower(base)).edits(
            cited, by_text, references
        )

    def _related_sources(self, value: CitedValue, base: Locator) -> frozenset[str]:
        """Return the changed files that a verifiable value may depend on. Without any, nothing needs to be parsed."""
        file = base.file_of(value)
        paths = [path for path in self.changed if language_of(path) == file.language]
        paths = [path for path in paths if path == file.path or path in base.production_code]
        if not paths or file.path in self._unreadable_in_base or not claims_of(value, base.data):
            return frozenset()
        may_have_moved = file.problem or value.citation.short_name not in file.text
        if may_have_moved or (file.path not in paths and self._may_touch(file, value, base)):
            return frozenset(paths)
        own = {file, self.head_files(file.path)} if file.path in paths else {file}
        others = (files(path) for path in paths for files in (self.base_files, self.head_files))
        pairs = product(own, others)
        linked = (other.path for mine, other in pairs if may_refer_to(mine, other) or may_refer_to(other, mine))
        reexported = (path for path in paths if is_reexported_to(file, self.base_files(path), self.base_files))
        return frozenset((*linked, *reexported, *self._possible_destinations(file, paths)))

    def _possible_destinations(self, file: CodeFile, paths: Sequence[str]) -> Sequence[str]:
        """Return the paths that the change may move code of this file to."""
        departed = file.distinct_lines - self.head_files(file.path).distinct_lines if file in self._edited else set()
        if not departed:
            return ()
        if len(paths) <= _FEW_FILES:
            return paths
        return [
            path
            for path in paths
            if departed & (self.head_files(path).distinct_lines - self.base_files(path).distinct_lines)
        ]

    def _text_edits(self, value: CitedValue, base: Locator, follower: Follower) -> Iterator[Touched]:
        """Yield what comparing the text shows, which is the fallback for values that aren't verified."""
        file = base.file_of(value)
        # Code only moves between files of one known language, and not into tests.
        similar = (other for other in self._edited if other.language == file.language and other.language.suffixes)
        may_be_edited = file in self._edited or any(other.path in base.production_code for other in similar)
        if not may_be_edited or not self._may_touch(file, value, base):
            return
        original = base.written(value)
        if isinstance(original, LostReason):
            if original is not LostReason.NO_CODE and self._changes_code_of(file):
                yield UnlocatedCitation(value, file, why=original)
        elif file.path in self._unreadable_in_base:
            if self._changes_code_of(file):
                yield UnlocatedCitation(value, file, why=LostReason.NOT_IN_HISTORY)
        elif span_in_base := base.follow(original).new:
            edits = list(self._edits_of(base, value, original.span, span_in_base, follower))
            yield from edits
            if original.is_outdated and not edits and self._changes_code_of(file):  # its lines may be outdated too
                yield UnlocatedCitation(value, file, why=LostReason.NO_MATCH)

    def missing(self, locator: Locator) -> list[CitedValue]:
        """Return the citations whose code is missing, if the change edits source code."""
        if not self.edits_source_code:
            return []
        return [value for value in locator.values if is_missing(value, locator)]

    def written_spans(self, head: Locator, value: CitedValue) -> Iterator[CodeSpan]:
        """Yield the code behind a citation in the head that the change adds or edits. Moving it doesn't count."""
        located = head.locate(value)
        if isinstance(located, LostReason) or located.new is None:
            return
        paths = [path for path in self.changed if path in head.production_code]
        files = [file for file in map(self.head_files, paths) if not file.problem]
        backwards = Follower(self.head_files, self.base_files, lambda: paths)
        for span in (located.new, *_related_spans(located.new, value, head, files)):
            if span.file.path in self.changed and not backwards.follow(span).is_same:
                yield span

    def _changes_code_of(self, file: CodeFile) -> bool:
        """Return whether the change edits the file's code. If the file can't be read, any edit counts."""
        if file not in self._edited:
            return False
        return (
            bool(file.problem)
            or file.path in self._unreadable_in_base
            or _code_of(file) != _code_of(self.head_files(file.path))
        )

    def _edits_of(
        self, base: Locator, value: CitedValue, cited: CodeSpan, span: CodeSpan, follower: Follower
    ) -> Iterator[EditedCitation]:
        """Yield the edit of the cited code, or if there is none, edits of code that shares a constant with it."""

        def follow(code: CodeSpan) -> FollowedSpan:
            result = follower.follow(code)
            return replace(result, is_same=result.is_same or is_harmless(result, value, base.data))

        followed = follow(span)
        if not followed.is_same:
            is_dropped = drops_key(followed, value, base.data, self._added_lines(base))
            yield EditedCitation(value, cited, followed, drops_key=is_dropped)
            return
        results = [follow(other) for other in _related_spans(span, value, base, self._edited)]
        still_using = {result.old.file for result in results if result.is_same}
        for result in results:
            if not result.is_same:
                is_one_of_several = result.old.file in still_using
                yield EditedCitation(value, result.old, result, is_related=True, is_indirect=is_one_of_several)
        if span.file in self._edited and any(value_at(base.data, path) != "none" for path in value.paths):
            hints = [hint for path in value.paths for hint in name_hints_of(path)]
            for result in map(follow, inputs_of(span, hints)):
                if not result.is_same:
                    yield EditedCitation(value, result.old, result, is_related=True, is_indirect=True)

    def _added_lines(self, base: Locator) -> Iterator[str]:
        for path in (path for path in self.changed if path in base.production_code and language_of(path).suffixes):
            file = self.head_files(path)
            yield from (file.lines[line] for line in lines_gained(file, self.base_files(path)))

    def _may_touch(self, file: CodeFile, value: CitedValue, base: Locator) -> bool:
        """Return whether the change may edit the code of a citation, whose file is now `file`.

        This avoids analysing each cited file in each commit. Only False is certain.
        """
        cited = base.cited_file(value) if base.has_history(value) else None
        if file in self._edited or cited is None or cited.problem:
            return True
        if may_share_constant(cited, self._edited_names):
            return True
        if file.content == cited.content:
            return False
        # Since it was cited, the code may have moved into a file that this change edits.
        departed_lines = cited.distinct_lines - file.distinct_lines
        if not departed_lines:
            return False
        return any(not departed_lines.isdisjoint(edited.distinct_lines) for edited in self._edited)

    @cached_property
    def _edited_names(self) -> set[str]:
        files = (file for file in self._edited if file.language.is_source)
        return {name for file in files for name in names_near_edits(file, self.head_files(file.path))}

    @cached_property
    def _edited(self) -> list[CodeFile]:
        """Return the base version of each file that the change edits or deletes."""
        files = map(self.base_files, self.changed)
        return [file for file in files if file.problem not in (Unreadable.MISSING, Unreadable.OUTSIDE)]

    @cached_property
    def _unreadable_in_base(self) -> set[str]:
        """Return the changed files whose base version can't be read without running a git filter."""
        return {path_from_root(path, self.root) for path in self._revision.filtered} if self._revision else set()

    def new_work(self, head: Locator, manifests: Sequence[str], exclude: Sequence[Rules]) -> list[WorkInCode]:
        """Return the jobs, retries, writes and payments that the change adds to one manifest's production code.

        `head` has that manifest's citations, and `manifests` are the file names of all manifests.
        """
        code = self._system_code(head, manifests, exclude)
        languages = set(code.languages)
        if languages:
            languages.update(map(language_of, ("schedule.yaml", "schedule.json")))  # these define schedules too
        paths = [path for path in self.changed if language_of(path) in languages and code.is_production_code(path)]
        # Work that moves here from another manifest's code isn't new either.
        works = added_work([(self.base_files(path), self.head_files(path)) for path in paths])
        works += unknown_options(paths, self.base_files, self.head_files)
        return [work for work in works if code.owns(work.file.path)]

    def code_cited_by(self, manifest: Source) -> SystemCode:
        return self._system_code(self.base_citations(read(manifest.content, manifest.name)), (), ())

    def _system_code(self, head: Locator, manifests: Sequence[str], exclude: Sequence[Rules]) -> SystemCode:
        folders = {posixpath.dirname(self.path_of(name)) for name in manifests}
        return SystemCode(head, folders, self.root, exclude)


@lru_cache(maxsize=1)  # the comparison reuses what the shortcut has parsed
def code_change_of(difference: Difference) -> CodeChange:
    return CodeChange(difference)


@lru_cache(maxsize=1)  # the shortcut of the hook, the report cache and the comparison all ask
def edits_or_adds_work(difference: Difference, manifests: tuple[Source, ...], exclude: tuple[Rules, ...]) -> bool:
    """Return whether a change edits cited code or adds work. Code moves, so the cited paths alone don't tell."""
    change = code_change_of(difference)
    names = [manifest.name for manifest in manifests]
    for manifest in filter(may_cite_code, manifests):
        document = read(manifest.content, manifest.name)
        if document.data is None and _may_cite_changed_file(document, change):
            return True
        citations = change.base_citations(document)
        is_edited = any(not touched.still_holds for touched in change.touched(citations))
        if is_edited or change.missing(citations) or change.new_work(citations, names, exclude):
            return True
    return False


def _may_cite_changed_file(manifest: Document, change: CodeChange) -> bool:
    """Return whether an unparsable manifest names a changed file, as in `pay.py:54`, or is above changed code."""
    folder = os.path.dirname(change.path_of(manifest.name))
    for path in change.changed:
        is_in_folder = not folder or path.startswith(f"{folder}/")
        if f"{os.path.basename(path)}:" in manifest.text or (is_in_folder and is_source_code(path)):
            return True
    return False


def _related_spans(span: CodeSpan, value: CitedValue, locator: Locator, files: Sequence[CodeFile]) -> list[CodeSpan]:
    """Return the code in these files that shares a constant with the cited span."""
    if not value.is_read:
        return []
    production_files = [file for file in files if file.path in locator.production_code]
    hints = [hint for path in value.paths for hint in name_hints_of(path)]
    return [*uses_of(span, hints, production_files), *definitions_of(span, locator.numbers_of(value), production_files)]


def _code_of(file: CodeFile) -> str:
    return "".join(file.signatures)
