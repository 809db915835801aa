"""Asks for a review of the edits that share a name with cited code, unless a trace has followed them."""

from __future__ import annotations

import re
from collections.abc import Container, Iterable, Iterator, Sequence
from functools import cached_property, lru_cache

from archlint.citations.claims import claims_of, declared_key
from archlint.citations.following import FollowedSpan, Follower
from archlint.citations.locating import Locator
from archlint.citations.signs import signs_of
from archlint.citations.snapshots import FolderLister, Snapshot
from archlint.citations.source_files import CodeFile, lines_gained
from archlint.citations.spans import CodeSpan, extent_of
from archlint.citations.touched import CodeVerdict, EditedCitation, edit_with
from archlint.knowledge.words import word_set
from archlint.manifest.citations import CitedValue
from archlint.records import NamedTuple, replace
from archlint.source_code.readers.outcomes import Happening

_DEFINED = re.compile(
    r"\bdef (?:self\.)?(\w+)"
    r"|(?:(?<![.\w])|(?<=exports\.))(\w++)(?:<[^()]{0,120}>)?(?:\(|(?:: [^=()]{0,120})? :?= | \{ get)"
)
"""What a line may define, as in `def pay`, `pay(`, `PAY = ` or `Pay { get`."""
_DEFAULT_IMPORT = re.compile(
    r"""\b(?:import|const) (\w{1,80})[^"'\n]{1,200}["'][^"'\n]{0,200}/([\w-]{1,80})(?:\.\w{1,4})?["']"""
)
_CLASS = re.compile(r"\b(?:class|module) (\w+)")
_CALLED = re.compile(r"(?<=\.)\w++|(?<!\w)\w++(?=[?!]?[(<])")
_CONTAINER = re.compile(r"\s*(?:\w+ ){0,4}?(?:class|module|namespace|trait|interface|record|struct)\b|(?:const|var) \(")


class _FunctionNames(NamedTuple):
    """The names that some functions and their classes may define, those that they may call, and all their words."""

    defined: frozenset[str]
    called: frozenset[str]
    words: frozenset[str]


class References:
    """The other code that a citation of the `base` may depend on, among the base's `edited` files."""

    def __init__(
        self,
        value: CitedValue,
        base: Locator,
        edited: Sequence[CodeFile],
        after: tuple[Snapshot, FolderLister],
        follower: Follower,
    ) -> None:
        self._value = value
        self._base = base
        self._edited = edited
        self._after, self._folders_after = after
        self._follower = follower

    def doubts(self, traced: Container[object] = (), *, is_read: bool = False) -> list[EditedCitation]:
        """Return a doubt for the first such edit outside the `traced` definitions.

        If the value `is_read`, its reader has compared the statements of the cited function.
        """
        span = self._span
        paths = self._paths_near(span) if span else frozenset()
        if span is None or not paths:
            return []
        from archlint.citations.verification import why_unverifiable
        from archlint.source_code.syntax.nodes import UNVERIFIABLE

        try:
            first = next(self._edits(span, paths, traced, is_read=is_read), None)
        except UNVERIFIABLE as error:
            doubt = self._doubt(span, Happening.OVERRIDDEN, None)
            return [replace(doubt, why_watched=why_unverifiable(error, span.file.path))]
        return [self._doubt(span, *first)] if first else []

    @cached_property
    def _span(self) -> CodeSpan | None:
        """Return the cited code, or None if it is lost or has no reader, or if no edit has a name of its file."""
        if not self._edited or not claims_of(self._value, self._base.data):
            return None
        file = self._base.file_of(self._value)
        if not file.problem and not any(self._may_share_a_name(file, other) for other in self._edited):
            return None
        located = self._base.locate(self._value)
        return located.new if isinstance(located, FollowedSpan) else None

    def _may_share_a_name(self, file: CodeFile, other: CodeFile) -> bool:
        """Return whether a file may use or define what is edited in another. It only needs the raw text."""
        edited = _edited_functions(other, self._after(other.path))
        if file is other or any(name in file.text for name in edited.defined) or _imports_default(file, other):
            return True
        # A definition's name follows no dot, apart from `def self.pay` and `exports.pay`.
        text = file.text.replace("def self.", " ").replace("exports.", " ")
        return any(text.count(name) > text.count(f".{name}") for name in edited.called)

    def _paths_near(self, span: CodeSpan) -> frozenset[str]:
        """Return the changed files that are worth parsing: their edited functions call the cited one, or it them."""
        cited = _functions_at([span.lines.start], span.file)
        own_names = cited.defined | {self._value.citation.short_name}
        paths = set()
        for file in self._edited:
            edited = _edited_functions(file, self._after(file.path))
            is_default = _imports_default(span.file, file, cited.words)
            if file is span.file or own_names & edited.called or edited.defined & cited.words or is_default:
                paths.add(file.path)
        return frozenset(paths)

    def _edits(
        self, span: CodeSpan, paths: frozenset[str], traced: Container[object], *, is_read: bool
    ) -> Iterator[tuple[Happening, tuple[str, int]]]:
        from archlint.citations.homes import codebase_of, difference_of
        from archlint.source_code.references import callers, helpers, moved_calls, safeguards
        from archlint.source_code.references.cited_code import CitedCode

        before = codebase_of(self._base.timeline.files, self._base.timeline.folders)
        difference = difference_of(before, codebase_of(self._after, self._folders_after), paths)
        module = before.module(span.file.path)
        signs = [sign for claim in claims_of(self._value, self._base.data) for sign in signs_of(claim.path)]
        searches = (
            helpers.edited_imports,
            helpers.edited_helpers,
            callers.edited_users,
            safeguards.lost_errors,
            safeguards.edited_markers,
        )
        for home in module.definitions_at(span.lines) if module else ():
            cited = CitedCode(home, span.lines, signs, declared_key(self._value, self._base.data), difference)
            for reference in (reference for search in searches for reference in search(cited)):
                if reference.definition not in traced:
                    yield Happening.OVERRIDDEN, reference.place
            for reference in () if is_read else safeguards.edited_key_statements(cited):
                yield Happening.KEY_USE, reference.place
            for reference in () if is_read else moved_calls.moved_calls(cited):
                yield Happening.CROSSING, reference.place

    def _doubt(self, span: CodeSpan, happening: Happening, place: tuple[str, int] | None) -> EditedCitation:
        current = self._follower.follow(span).new
        evidence = extent_of(self._after(place[0]), range(place[1], place[1] + 1)) if place else None
        verdict = CodeVerdict(
            self._value.paths[0],
            happening,
            span=current,
            evidence=evidence or current,
            is_about_other_use=happening is Happening.KEY_USE,
        )
        return edit_with(verdict, self._value, span, self._follower)


def _imports_default(file: CodeFile, other: CodeFile, names: Container[str] | None = None) -> bool:
    """Return whether a file may import another's default export, under one of the `names` or else under any."""
    stem = other.path.rpartition("/")[2].partition(".")[0]
    imports = _DEFAULT_IMPORT.findall(file.text) if f"/{stem}" in file.text else ()
    return any(source == stem and (names is None or name in names) for name, source in imports)


@lru_cache(maxsize=512)
def _edited_functions(old: CodeFile, new: CodeFile) -> _FunctionNames:
    before = _functions_at(lines_gained(old, new), old)
    after = _functions_at(lines_gained(new, old), new)
    return _FunctionNames(before.defined | after.defined, before.called | after.called, before.words | after.words)


def _functions_at(lines: Iterable[int], file: CodeFile) -> _FunctionNames:
    """Return the names in the outermost statements around these lines, other than classes."""
    defined: set[str] = set()
    code = []
    block = range(0)
    for line in lines:
        if line in block:
            continue
        around = [line, *file.parents(line)]
        heads = [head for head in around if not _CONTAINER.match(file.lines[head])] or [line]
        defined.update(name for head in around for name in _CLASS.findall(file.lines[head]))
        block = file.block(heads[-1])
        defined.update("".join(match) for head in heads[-2:] for match in _DEFINED.findall(file.lines[head])[:2])
        code += file.lines[block.start : block.stop]
    text = "\n".join(code)
    keywords = word_set("keyword in code")
    return _FunctionNames(
        frozenset(defined - keywords), frozenset(_CALLED.findall(text)) - keywords, frozenset(re.findall(r"\w+", text))
    )
