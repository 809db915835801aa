"""Verifies cited values in both revisions of a change, and decides where the text fallback still applies."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from msgspec.structs import replace

from archlint.manifest.citations import CitedValue
from archlint.source_code.citations.claim_search import ClaimFinder, readers_for, verifier_of
from archlint.source_code.citations.claims import claims_of, shows_other_values
from archlint.source_code.citations.definitions import CitedDefinition
from archlint.source_code.citations.following import FollowedSpan, Follower
from archlint.source_code.citations.locating import Locator
from archlint.source_code.citations.missing import is_missing
from archlint.source_code.citations.references import References
from archlint.source_code.citations.snapshots import Snapshot
from archlint.source_code.citations.source_files import CodeFile
from archlint.source_code.citations.spans import CodeSpan, extent_of, span_of
from archlint.source_code.citations.touched import CodeVerdict, EditedCitation, Touched, edit_with
from archlint.source_code.citations.verification import verdict_of, verify, why_unverifiable
from archlint.source_code.readers.outcomes import Happening, Standing
from archlint.source_code.shortcut import intact_uses
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.nodes import UNVERIFIABLE
from archlint.source_code.verifier import CodeQuery

TextEdits = Callable[[], Sequence[Touched]]
_FEW_FILES = 5
"""With more related files, climbing through each edited caller takes too long to be the first thing to try."""


class CitationChange:
    """One citation of the `base`, and the `difference` between its code and the `head_files`.

    Traces follow the changed files, or only those in `followed`.
    """

    def __init__(
        self,
        value: CitedValue,
        base: Locator,
        head_files: Snapshot,
        difference: CodeDifference,
        follower: Follower,
        followed: frozenset[str] | None = None,
    ) -> None:
        self._value = value
        self._base = base
        self._base_files = base.timeline.files
        self._head_files = head_files
        self._follower = follower
        self._verifier = verifier_of(difference, followed)
        self._finders = [ClaimFinder(claim, value, base, self._verifier) for claim in claims_of(value, base.data)]

    def edits(self, cited: CitedDefinition | None, by_text: TextEdits, references: References) -> Sequence[Touched]:
        """Return what the change does to the value. `by_text` is only used where the readers leave a doubt."""
        # All citations share the parsed files of the change, so the first one doesn't pay for them.
        self._verifier.difference.parse()
        try:
            with self._base.timeline.budget.for_one_citation():
                return self._verified_edits(cited, by_text, references)
        except UNVERIFIABLE as error:
            why = why_unverifiable(error, self._base.file_of(self._value).path)
        edits = self._without_guesses(by_text()) or self._doubts(when_edited=True) or references.doubts()
        return [replace(edit, why_watched=why) if isinstance(edit, EditedCitation) else edit for edit in edits]

    def _verified_edits(
        self, cited: CitedDefinition | None, by_text: TextEdits, references: References
    ) -> Sequence[Touched]:
        paths = self._verifier.difference.paths
        is_wide = len(paths) > _FEW_FILES
        if is_wide and (edits := self._edits_near_own_file(by_text, references)):
            return edits
        try:
            return self._traced_edits(cited, by_text, references)
        except UNVERIFIABLE:  # other changed files can make a trace too long
            has_others = bool(paths - {self._base.file_of(self._value).path})
            if has_others and not is_wide and (edits := self._edits_near_own_file(by_text, references)):
                return edits
            raise

    def _edits_near_own_file(self, by_text: TextEdits, references: References) -> Sequence[Touched]:
        """Return the edits if the cited file alone keeps the value, or else none: its code may have moved.

        Another changed file is only followed if a doubt leads to it.
        """
        difference = self._verifier.difference
        followed = frozenset({self._base.file_of(self._value).path})
        result: Sequence[Touched] = []
        for _ in range(_FEW_FILES):
            narrow = CitationChange(self._value, self._base, self._head_files, difference, self._follower, followed)
            try:
                edits = narrow._with_references(narrow._edits_of_value(by_text), references)
            except UNVERIFIABLE:  # the last doubt stands, or else the caller follows all files
                break
            doubts = [edit for edit in edits if not edit.still_holds]
            paths = {
                doubt.followed.file.path if isinstance(doubt, EditedCitation) else doubt.file.path for doubt in doubts
            }
            if not result and not paths.isdisjoint(followed):
                break
            result = edits
            if paths <= followed:
                break
            followed |= paths
        return result

    def _traced_edits(
        self, cited: CitedDefinition | None, by_text: TextEdits, references: References
    ) -> Sequence[Touched]:
        intact = self._intact(cited) if cited else []
        if intact and not references.doubts(is_read=True):
            return intact
        return self._with_references(self._edits_of_value(by_text), references)

    def _with_references(self, edits: Sequence[Touched], references: References) -> Sequence[Touched]:
        """Return the edits, or if all hold, the doubts about code that the traces don't cover."""
        if not all(edit.still_holds for edit in edits):
            return edits
        queries = [query for finder in self._finders if not finder.found.is_guess for query in finder.found.queries]
        traced = {
            found for query in queries for reading in self._verifier.read(query) for found in reading.trace.followed
        }
        return references.doubts(traced, is_read=bool(queries)) or edits

    def _edits_of_value(self, by_text: TextEdits) -> Sequence[Touched]:
        edits = [edit for finder in self._finders for edit in self._edits_of(finder)]
        if broken := [edit for edit in edits if edit.verdict and edit.verdict.is_broken]:
            return broken
        found = [finder for finder in self._finders if finder.found.queries and not finder.found.is_guess]
        if self._finders[0].is_lost and is_missing(self._value, self._base):  # that gets its own line
            return [edit for edit in edits if not edit.still_holds]
        if not found:
            guessed = [edit for edit in edits if not edit.still_holds]
            holding = [edit for edit in edits if edit.still_holds]
            return [*holding, *(by_text() or guessed or self._doubts(when_edited=False))]
        query = found[0].found.queries[0]
        if shows_other_values(self._span_of(query), self._value, self._base.data, [finder.claim for finder in found]):
            return [*by_text(), *edits]
        settling = () if all(edit.still_holds for edit in edits) else by_text()
        dropping = [edit for edit in settling if isinstance(edit, EditedCitation) and edit.drops_key]
        return dropping or [*edits, *self._edits_of_unread_uses(query, by_text)]

    def _without_guesses(self, by_text: Sequence[Touched]) -> Sequence[Touched]:
        """Return the text's edits. If the base verifies the value, only deleting the cited code or key may block."""
        if not by_text or not verify(self._value, self._base).holds:
            return by_text
        return [
            replace(edit, is_indirect=True)
            if isinstance(edit, EditedCitation) and edit.followed.new and not edit.drops_key
            else edit
            for edit in by_text
        ]

    def _intact(self, cited: CitedDefinition) -> list[EditedCitation]:
        claim = self._finders[0].claim
        query = CodeQuery(readers_for(claim, self._value), cited.definition.module.path, cited.lines)
        span = self._span_of(replace(query, lines=cited.lines or cited.definition.lines))
        if shows_other_values(span, self._value, self._base.data, [claim]):
            return []
        outcomes = intact_uses(self._verifier, query, cited.definition, needs_self_test=not claim.number) or ()
        verdicts = (verdict_of(outcome, claim, self._head_files) for outcome in outcomes)
        return [edit_with(verdict, self._value, span, self._follower) for verdict in verdicts]

    def _span_of(self, query: CodeQuery) -> CodeSpan:
        file = self._base_files(query.path)
        return extent_of(file, query.lines) or span_of(file, query.lines)

    def _edits_of(self, finder: ClaimFinder) -> Iterator[EditedCitation]:
        found = finder.found
        for query in (*found.queries, *found.rivals):
            outcome = self._verifier.compare(query)
            # Any branch may look like a check, and a lost citation gets its own line.
            is_weak_guess = found.is_guess and (finder.claim.kind == "guard" or finder.is_lost)
            if outcome is None or (is_weak_guess and outcome.standing is not Standing.BROKEN):
                continue
            if outcome.standing is not Standing.HOLDS and [query] != found.queries:
                outcome = replace(outcome, standing=Standing.UNKNOWN, happening=Happening.AMBIGUOUS)
            elif found.is_guess and outcome.standing is Standing.BROKEN:
                outcome = replace(outcome, standing=Standing.UNKNOWN)
            verdict = verdict_of(outcome, finder.claim, self._head_files, self._base_files)
            yield edit_with(verdict, self._value, self._span_of(query), self._follower)

    def _edits_of_unread_uses(self, query: CodeQuery, by_text: TextEdits) -> Iterator[EditedCitation]:
        """Yield the text's edits of a cited constant's uses that no reader understands."""
        unread = {(user.module.path, line) for user in self._verifier.unread_users(query) for line in user.lines}
        for edit in by_text() if unread else ():
            if isinstance(edit, EditedCitation) and (edit.cited.file.path, edit.cited.lines.start) in unread:
                yield edit

    def _doubts(self, *, when_edited: bool) -> list[Touched]:
        """Return a doubt if an unverified citation's text is unchanged, but code that it may depend on is edited.

        With `when_edited`, any edit of its function, or of one that uses it, counts too.
        """
        located = self._base.locate(self._value)
        span = located.new if isinstance(located, FollowedSpan) else None
        verifier = self._verifier
        paths = verifier.difference.paths
        if span is None or all(_code_in(self._base_files(path)) == _code_in(self._head_files(path)) for path in paths):
            return []
        query = self._finders[0].query_for(span)
        names = set(span.tokens) - {definition.name for definition in verifier.homes(query)}
        if not (verifier.is_edited(query) if when_edited else verifier.edits_any(names)):
            return []
        verdict = CodeVerdict(
            self._finders[0].claim.path, Happening.OVERRIDDEN, evidence=self._follower.follow(span).new
        )
        return [edit_with(verdict, self._value, span, self._follower)]


def _code_in(file: CodeFile) -> list[str]:
    return [line.rstrip() for line in file.lines if line.strip()]
