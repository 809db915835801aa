"""Asks for a review of the edits that share a name with cited code, unless a trace has followed them."""

from __future__ import annotations

import re
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from functools import cached_property, lru_cache
from typing import NamedTuple

from msgspec.structs import replace

from archlint.knowledge.words import word_set
from archlint.manifest.citations import CitedValue
from archlint.source_code.citations.claims import claims_of, declared_key
from archlint.source_code.citations.following import FollowedSpan, Follower
from archlint.source_code.citations.locating import Locator
from archlint.source_code.citations.name_hints import name_hints_of
from archlint.source_code.citations.nearby import nearest_paths
from archlint.source_code.citations.snapshots import FolderLister, Snapshot
from archlint.source_code.citations.source_files import CodeFile, lines_gained
from archlint.source_code.citations.spans import MAX_EXTENT, CodeSpan, extent_of
from archlint.source_code.citations.text_callers import edited_definitions, names_leading_to
from archlint.source_code.citations.touched import CodeVerdict, EditedCitation, edit_with
from archlint.source_code.readers.outcomes import Happening
from archlint.source_code.retries.neighbours import import_name, plain_words
lazy from archlint.source_code.citations.constraint_text import PlacedConstraint
lazy from archlint.source_code.citations.constraints import ConstraintUse
lazy from archlint.source_code.citations.definitions import codebase_of, difference_of
lazy from archlint.source_code.citations.verification import why_unverifiable
lazy from archlint.source_code.references import callers, helpers, marker_helpers, moved_calls, safeguards
lazy from archlint.source_code.references.cited_code import ChangedReference, CitedCode
lazy from archlint.source_code.references.dependencies import Dependencies, SearchScope, edited_dependencies
lazy from archlint.source_code.references.returned_claims import ReturnedClaim
lazy from archlint.source_code.syntax.codebase import Codebase
lazy from archlint.source_code.syntax.nodes import UNVERIFIABLE

_DEFINED = re.compile(
    r"\bdef (?:self\.)?(\w+)"
    r"|(?<=\.)(\w++) = (?:async )?function\b"
    r"|(?:(?<![.\w])|(?<=exports\.))(\w++)(?:<[^()]{0,120}>)?(?:\(|(?:: [^=()]{0,120})? :?= | \{ get)"
)
"""What a line may define, as in `def pay`, `pay(`, `PAY = ` or `Pay { get`."""
_DEFAULT_IMPORT = re.compile(
    r"""\b(?:import|const) (\w{1,80})[^"'\n]{1,200}["'][^"'\n]{0,200}/([\w-]{1,80})(?:\.\w{1,4})?["']"""
)
_CLASS = re.compile(r"\b(?:class|module|enum) (\w+)")
_ACCESSOR = re.compile(r"^(?:scope|get)|attribute$")
_CALLED = re.compile(r"(?<=\.)\w++|(?<!\w)\w++(?=[?!]?[(<])")
_CONTAINER = re.compile(r"\s*(?:\w+ ){0,4}?(?:class|module|namespace|trait|interface|record|struct)\b|(?:const|var) \(")

_Edit = tuple[Happening, tuple[str, int] | None]


class _FunctionNames(NamedTuple):
    """The names that some functions and their classes may define, those that they may call, and all their words."""

    defined: frozenset[str]
    called: frozenset[str]
    words: frozenset[str]


class References:
    """The other code that a citation of the `base` may depend on, among the base's `edited` files.

    `list_sources` returns the paths of all production code in its language.
    """

    def __init__(
        self,
        value: CitedValue,
        base: Locator,
        edited: Sequence[CodeFile],
        head: tuple[Snapshot, FolderLister],
        follower: Follower,
        list_sources: Callable[[], Sequence[str]],
    ) -> None:
        self._value = value
        self._base = base
        self._edited = edited
        self._head_files, self._head_folders = head
        self._follower = follower
        self._list_sources = list_sources
        self._key = declared_key(value, base.data)

    def doubts(self, traced: Container[object] = (), *, is_read: bool = False) -> list[EditedCitation]:
        """Return a doubt for the first such edit outside the `traced` definitions.

        If the value `is_read`, its reader has compared the statements of the cited function.
        """
        span = self._span if self._may_be_affected else None
        if span is None:
            return []
        try:
            first = next(self._edits(span, traced, is_read=is_read), None)
        except UNVERIFIABLE as error:
            doubt = self._doubt(span, Happening.OVERRIDDEN, None)
            return [replace(doubt, why_watched=why_unverifiable(error, span.file.path))]
        return [self._doubt(span, *first)] if first else []

    def lost_constraints(self, lost: Sequence[PlacedConstraint]) -> list[EditedCitation]:
        """Return a doubt for the first of these constraints that a cited safeguard may rely on."""
        span = self._span if lost else None
        if span is None:
            return []
        use = ConstraintUse(self._code_behind(span), self._key or "", span.file.path)
        # An edit of the cited lines is reported anyway.
        others = (found for found in lost if found.file.path != span.file.path or found.line not in span.lines)
        places = [(found.file.path, found.line) for found in others if use.relies_on(found.constraint)]
        return [self._doubt(span, Happening.CONSTRAINT, place) for place in places[:1]]

    def _code_behind(self, span: CodeSpan) -> str:
        """Return the text of a safeguard, and of what it is computed from, including helpers."""

        def text_of(file: CodeFile, lines: Iterable[int]) -> str:
            return "\n".join(file.lines[line] for line in sorted(set(lines)) if line < len(file.lines))

        files = self._base.timeline.files
        texts = [text_of(span.file, span.lines)]
        try:
            for cited in self._cited_code(span, frozenset()):
                nodes = (*cited.inputs, *cited.checking_nodes)
                texts.append(text_of(span.file, (node.line for node in nodes if node.name)))
                dependencies = self._dependencies_of(cited)
                texts += (text_of(files(found.module.path), found.lines) for found in dependencies.definitions)
                texts += (f"new {name}" for name in dependencies.base_classes)  # a model inherits their fields
        except UNVERIFIABLE:
            return "\n".join(span.file.lines)
        return "\n".join(texts)

    @cached_property
    def _span(self) -> CodeSpan | None:
        """Return the cited code, or None if it is lost."""
        located = self._base.locate(self._value)
        return located.new if isinstance(located, FollowedSpan) else None

    @cached_property
    def _may_be_affected(self) -> bool:
        """Return whether the value has a reader, and an edit has a name of its file, or of one near a safeguard."""
        if not self._edited or not claims_of(self._value, self._base.data):
            return False
        file = self._base.file_of(self._value)
        if file.problem or any(self._may_share_a_name(file, other) for other in self._edited):
            return True
        return self._key is not None and any(map(self._may_be_used_nearby, self._edited))

    def _may_be_used_nearby(self, edited: CodeFile) -> bool:
        """Return whether the cited file names the edited one or a way to its edit, or a nearby file names the edit."""
        after = self._head_files(edited.path)
        definitions = edited_definitions(edited, after)
        if not definitions:
            return False
        words = plain_words(self._base.file_of(self._value).text)
        if edited.path in self._nearby and plain_words(import_name(edited.path)) <= words:
            return True
        # Laravel runs `scopePaid` for `paid`, and `getPaidAttribute` too.
        if any({name, _ACCESSOR.sub("", name)} & words for name in names_leading_to(edited, definitions)):
            return True
        names = _edited_functions(edited, after).defined or {import_name(edited.path)}
        texts = (self._base.timeline.files(path).text for path in self._nearby if path != edited.path)
        return any(name in text for text in texts for name in names)

    @cached_property
    def _nearby(self) -> list[str]:
        file = self._base.file_of(self._value)
        line = self._value.citation.first
        code = "\n".join(file.text.split("\n")[max(0, line - MAX_EXTENT) : line + MAX_EXTENT])
        return nearest_paths(file, code, self._list_sources())

    def _may_share_a_name(self, file: CodeFile, other: CodeFile) -> bool:
        """Return whether a file may use or define what is edited in another. It only needs the raw text."""
        edited = _edited_functions(other, self._head_files(other.path))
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
            edited = _edited_functions(file, self._head_files(file.path))
            is_default = _imports_default(span.file, file, cited.words)
            if file is span.file or own_names & edited.called or edited.defined & cited.words or is_default:
                paths.add(file.path)
        return frozenset(paths)

    @property
    def _base_code(self) -> Codebase:
        return codebase_of(self._base.timeline.files, self._base.timeline.folders)

    def _cited_code(self, span: CodeSpan, paths: frozenset[str]) -> Iterator[CitedCode]:
        """Yield the cited lines of each definition, with the change of the files at these paths."""
        difference = difference_of(self._base_code, codebase_of(self._head_files, self._head_folders), paths)
        module = self._base_code.module(span.file.path)
        hints = [hint for claim in claims_of(self._value, self._base.data) for hint in name_hints_of(claim.path)]
        for definition in module.definitions_at(span.lines) if module else ():
            yield CitedCode(definition, span.lines, hints, self._key, difference)

    def _dependencies_of(self, cited: CitedCode) -> Dependencies:
        names = (_edited_functions(file, self._head_files(file.path)).defined for file in self._edited)
        scope = SearchScope(self._nearby, [file.path for file in self._edited], frozenset().union(*names))
        return Dependencies(cited.inputs, cited.home, self._base_code, scope)

    def _edits(self, span: CodeSpan, traced: Container[object], *, is_read: bool) -> Iterator[_Edit]:
        searches = (
            helpers.edited_imports,
            helpers.edited_helpers,
            callers.edited_users,
            safeguards.lost_errors,
            safeguards.edited_markers,
        )

        def untraced(happening: Happening, references: Iterable[ChangedReference]) -> Iterator[_Edit]:
            return ((happening, found.place) for found in references if found.definition not in traced)

        paths = self._paths_near(span)
        if not paths and self._key is None:
            return
        for cited in self._cited_code(span, paths):
            found = (reference for search in searches for reference in search(cited))
            if self._key is None:
                yield from untraced(Happening.OVERRIDDEN, found)
                continue
            dependencies = self._dependencies_of(cited)
            possible = (reference for reference in found if not dependencies.rules_out(reference.definition))
            yield from untraced(Happening.OVERRIDDEN, possible)
            if not is_read:
                yield from untraced(Happening.KEY_USE, safeguards.edited_key_statements(cited))
                yield from ((Happening.CROSSING, found.place) for found in moved_calls.moved_calls(cited))
            yield from untraced(Happening.ANSWER, ReturnedClaim(cited, traced, is_read=is_read).edits())
            yield from untraced(Happening.DEPENDENCY, edited_dependencies(cited, dependencies))
            yield from untraced(Happening.MARKER, marker_helpers.edited_marker_helpers(cited, dependencies, traced))

    def _doubt(self, span: CodeSpan, happening: Happening, place: tuple[str, int] | None) -> EditedCitation:
        current = self._follower.follow(span).new
        evidence = extent_of(self._head_files(place[0]), range(place[1], place[1] + 1)) if place else None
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
        if _CONTAINER.match(file.lines[heads[-1]]):  # the members of a new class may override others
            block = range(0)
    text = "\n".join(code)
    keywords = word_set("keyword in code")
    return _FunctionNames(
        frozenset(defined - keywords), frozenset(_CALLED.findall(text)) - keywords, frozenset(re.findall(r"\w+", text))
    )
