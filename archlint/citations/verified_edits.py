"""Verifies cited values in both revisions of a change, and decides where the text fallback still applies."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from archlint.citations.claims import claims_of, shows_other_values
from archlint.citations.finding import ClaimFinder, readers_for, verifier_of
from archlint.citations.following import FollowedSpan, Follower
from archlint.citations.homes import CitedHome
from archlint.citations.locating import Locator
from archlint.citations.missing import is_missing
from archlint.citations.snapshots import Snapshot
from archlint.citations.source_files import CodeFile
from archlint.citations.spans import CodeSpan, extent_of, span_of
from archlint.citations.touched import CodeVerdict, EditedCitation, Touched
from archlint.citations.verification import verdict_of
from archlint.manifest.citations import CitedValue
from archlint.records import replace
from archlint.source_code.readers.outcomes import Happening, Standing
from archlint.source_code.shortcut import intact_uses
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.nodes import UNVERIFIABLE
from archlint.source_code.verifier import CodeQuery


class CitationChange:
    """One citation of the `base`, and the `difference` between its code and the files `after` the change."""

    def __init__(
        self, value: CitedValue, base: Locator, after: Snapshot, difference: CodeDifference, follower: Follower
    ) -> None:
        self._value = value
        self._base = base
        self._before = base.timeline.files
        self._after = after
        self._follower = follower
        self._verifier = verifier_of(difference)
        self._finders = [ClaimFinder(claim, value, base, self._verifier) for claim in claims_of(value, base.data)]

    def edits(self, home: CitedHome | None, by_text: Iterable[Touched]) -> Sequence[Touched]:
        """Return what the change does to the value. `by_text` is only used where the readers leave a doubt."""
        try:
            if home and (intact := self._intact(home)):
                return intact
            edits = [edit for finder in self._finders for edit in self._edits_of(finder)]
        except UNVERIFIABLE:
            return list(by_text) or self._doubts(Happening.UNPARSED)
        if broken := [edit for edit in edits if edit.verdict and edit.verdict.is_broken]:
            return broken
        found = [finder for finder in self._finders if finder.found.queries and not finder.found.is_guess]
        if self._finders[0].is_lost and is_missing(self._value, self._base):  # that gets its own line
            return [edit for edit in edits if not edit.still_holds]
        if not found:
            return [*edits, *(list(by_text) or self._doubts(Happening.OVERRIDDEN))]
        query = found[0].found.queries[0]
        if shows_other_values(self._span_of(query), self._value, self._base.data, [finder.claim for finder in found]):
            return [*by_text, *edits]
        return [*edits, *self._edits_of_unread_uses(query, by_text)]

    def _intact(self, home: CitedHome) -> list[EditedCitation]:
        claim = self._finders[0].claim
        query = CodeQuery(readers_for(claim, self._value), home.definition.module.path, home.lines)
        span = self._span_of(replace(query, lines=home.lines or home.definition.lines))
        if shows_other_values(span, self._value, self._base.data, [claim]):
            return []
        outcomes = intact_uses(self._verifier, query, home.definition) or ()
        verdicts = (verdict_of(outcome, claim, self._after) for outcome in outcomes)
        return [_edit_with(verdict, self._value, span, self._follower) for verdict in verdicts]

    def _span_of(self, query: CodeQuery) -> CodeSpan:
        file = self._before(query.path)
        return extent_of(file, query.lines) or span_of(file, query.lines)

    def _edits_of(self, finder: ClaimFinder) -> Iterator[EditedCitation]:
        found = finder.found
        for query in (*found.queries, *found.rivals):
            outcome = self._verifier.compare(query)
            is_weak_guess = found.is_guess and not _may_block_on_a_guess(finder)
            if outcome is None or (is_weak_guess and outcome.standing is not Standing.BROKEN):
                continue
            if outcome.standing is not Standing.HOLDS and [query] != found.queries:
                outcome = replace(outcome, standing=Standing.UNKNOWN, happening=Happening.AMBIGUOUS)
            elif is_weak_guess:
                outcome = replace(outcome, standing=Standing.UNKNOWN)
            verdict = verdict_of(outcome, finder.claim, self._after, self._before)
            yield _edit_with(verdict, self._value, self._span_of(query), self._follower)

    def _edits_of_unread_uses(self, query: CodeQuery, by_text: Iterable[Touched]) -> Iterator[EditedCitation]:
        """Yield the text's edits of a cited constant's uses that no reader understands."""
        unread = {(user.module.path, line) for user in self._verifier.unread_users(query) for line in user.lines}
        for edit in by_text if unread else ():
            if isinstance(edit, EditedCitation) and (edit.cited.file.path, edit.cited.lines.start) in unread:
                yield edit

    def _doubts(self, why: Happening) -> list[Touched]:
        """Return a doubt if an unverified citation's text is unchanged, but code that it may depend on is edited."""
        located = self._base.locate(self._value)
        span = located.new if isinstance(located, FollowedSpan) else None
        verifier = self._verifier
        paths = verifier.difference.paths
        if span is None or all(_code_in(self._before(path)) == _code_in(self._after(path)) for path in paths):
            return []
        query = self._finders[0].query_for(span)
        names = set(span.tokens) - {home.name for home in verifier.homes(query)}
        if not (verifier.is_edited(query) if why is Happening.UNPARSED else verifier.edits_any(names)):
            return []
        verdict = CodeVerdict(self._finders[0].claim.path, why, evidence=self._follower.follow(span).new)
        return [_edit_with(verdict, self._value, span, self._follower)]


def _may_block_on_a_guess(finder: ClaimFinder) -> bool:
    """Return whether the file's only key or number is likely the cited one. Any branch may look like a check."""
    return finder.claim.kind != "guard" and not finder.is_lost


def _code_in(file: CodeFile) -> list[str]:
    return [line.rstrip() for line in file.lines if line.strip()]


def _edit_with(verdict: CodeVerdict, value: CitedValue, span: CodeSpan, follower: Follower) -> EditedCitation:
    """Return the edit for a verdict. It is reported at its evidence, or else where the deleted code was."""
    if not verdict.happening:
        return EditedCitation(value, span, FollowedSpan(span, span.file), verdict=verdict)
    followed = follower.follow(span)
    evidence = verdict.evidence
    if evidence is None:
        return EditedCitation(value, span, followed, verdict=verdict)
    if evidence.fingerprint == value.citation.fingerprint:
        # A confirmation must differ from the citation, so it also covers the line above.
        start = max(evidence.file.code_lines(range(evidence.lines.start)), default=0)
        verdict = replace(verdict, evidence=span_of(evidence.file, range(start, evidence.lines.stop)))
    is_cited_line = any(place and evidence.overlaps(place) for place in (verdict.span, followed.new))
    if verdict.span or followed.new or not verdict.is_broken:
        followed = FollowedSpan(span, evidence.file, evidence)
    return EditedCitation(value, span, followed, is_related=bool(verdict.span) and not is_cited_line, verdict=verdict)
