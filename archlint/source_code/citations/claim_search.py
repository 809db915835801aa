"""Finds a verifiable value in today's code, however that was refactored since it was cited."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from functools import cached_property
from math import inf

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.citations import CitedValue
from archlint.manifest.grammar import DURATIONS
from archlint.source_code.budget import trace_cache
from archlint.source_code.citations.claims import CodeClaim
from archlint.source_code.citations.definitions import (
    cited_name,
    codebase_of,
    definitions_named,
    difference_of,
    named_elsewhere,
)
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.locating import Locator, LostReason, OriginalCode
from archlint.source_code.citations.name_hints import has_hint, name_hints_of
from archlint.source_code.citations.numbers import COUNTS_FIRST_ATTEMPT
from archlint.source_code.citations.spans import CodeSpan
from archlint.source_code.readers.outcomes import EditOutcome, Happening, Reader, Standing
from archlint.source_code.self_test import tested
from archlint.source_code.syntax.differences import CodeDifference
from archlint.source_code.syntax.modules import CodeDefinition
from archlint.source_code.verifier import CodeQuery, Verifier
from archlint.source_code.vocabulary import has_part
lazy from archlint.source_code.readers.guards import read_guards
lazy from archlint.source_code.readers.keys import read_keys, read_unclear_keys
lazy from archlint.source_code.readers.numbers import NumberReader

_MAX_SEARCHED_DEFINITIONS = 30
_CLEAR_ENOUGH = 2


class FoundClaim(Struct, frozen=True):
    """Where a value is. Several `queries` make it ambiguous. With `is_guess`, the cited lines point elsewhere.

    `rivals` are less likely matches, which an outdated fingerprint may have meant.
    """

    queries: Sequence[CodeQuery] = ()
    is_guess: bool = False
    rivals: Sequence[CodeQuery] = ()


@trace_cache(8)  # the citations of a file share their traces
def verifier_of(difference: CodeDifference, followed: frozenset[str] | None = None) -> Verifier:
    return Verifier(difference, followed)


def readers_for(claim: CodeClaim, value: CitedValue) -> tuple[Reader, ...]:
    # A manifest's `idempotency` or `dedupe` may stand for a key or for a check.
    if claim.number is None:
        return (read_keys, read_guards, read_unclear_keys) if claim.kind == "key" else (read_guards, read_keys)
    field = str(claim.path[-1])
    reader = NumberReader(
        declared=claim.number.number * DURATIONS.get(claim.number.unit, 1),
        is_duration=bool(claim.number.unit),
        signs=name_hints_of(("attempts",) if field == "retries" else claim.path) or (field,),
        counts_first_attempt=field in COUNTS_FIRST_ATTEMPT,
        may_differ=claim.is_main and not value.has_remark,  # a remark may explain how the value is derived
    )
    return (reader,)


class ClaimFinder:
    """Looks for one claim of a citation with a `verifier` of the locator's revision. May raise UnverifiableError."""

    def __init__(self, claim: CodeClaim, value: CitedValue, locator: Locator, verifier: Verifier) -> None:
        self.claim = claim
        self.verifier = verifier
        self._value = value
        self._locator = locator
        self._readers = readers_for(claim, value)
        self._located = locator.locate(value)
        self._path = self._located.file.path if isinstance(self._located, FollowedSpan) else locator.file_of(value).path

    @cached_property
    def found(self) -> FoundClaim:
        """Return where the value is. A key or check is only a guess unless its reader notices a cut of its lines."""
        found = self._match
        if len(found.queries) != 1 or found.is_guess:
            return found
        query = self._tested(found.queries[0], self.verifier)
        return replace(found, queries=[query]) if query else replace(found, is_guess=True)

    @property
    def fails_self_test(self) -> bool:
        return self.found.is_guess and not self._match.is_guess

    def _tested(self, query: CodeQuery, verifier: Verifier) -> CodeQuery | None:
        return query if self.claim.number else tested(query, verifier)  # a number is read from the cited lines only

    @cached_property
    def _match(self) -> FoundClaim:
        """Return the first match: the unchanged code, its successor in the history, the named definition, the file."""
        located = self._located
        span = located.new if isinstance(located, FollowedSpan) else None
        is_same = isinstance(located, FollowedSpan) and located.is_same
        if span and is_same and (query := self._at(span, self.verifier)):
            return FoundClaim([query])
        if outcome := self.since_cited:
            if outcome.place and self.verifier.read(successor := self._on_line(*outcome.place)):
                return FoundClaim([successor])
            if outcome.standing is Standing.BROKEN:
                return FoundClaim()
        if span and (query := self._at(span, self.verifier)):
            return FoundClaim([query])
        is_pinned = bool(self._value.citation.fingerprint) and self._locator.is_exact(self._value)
        if not self.claim.is_main or (is_pinned and not outcome):
            return FoundClaim()
        return self._search(span)

    def _search(self, span: CodeSpan | None) -> FoundClaim:
        name = self._value.citation.definition or self._original_name()
        code = self.verifier.code
        named = definitions_named(name, self._path, code) or named_elsewhere(name, self._path, code, self._locator)
        if queries := self.candidates_in(named, self.verifier):
            clearest = self.clearest(queries, self.verifier)
            rivals = [query for query in queries if query not in clearest and self._value.citation.fingerprint]
            return FoundClaim(clearest, rivals=rivals)
        has_name = bool(self._value.citation.definition)
        hints = name_hints_of(self.claim.path)
        is_line_known = self._located is LostReason.NO_CODE or (span and self._locator.is_exact(self._value))
        if is_line_known and not has_name and span and has_hint(span.signature, hints):
            return FoundClaim()  # the line is right, but no reader understands it
        module = self.verifier.code.module(self._path)
        fitting = [found for found in (module.definitions if module else ()) if self._may_have_value(found)]
        queries = self.candidates_in(fitting, self.verifier) if len(fitting) <= _MAX_SEARCHED_DEFINITIONS else []
        return FoundClaim(
            self.clearest(queries, self.verifier, enough=_CLEAR_ENOUGH),
            is_guess=bool(named or self.since_cited) or (bool(is_line_known) and not has_name),
        )

    @property
    def is_lost(self) -> bool:
        """Return whether the named definition has no such value, and the cited line doesn't seem to have one either."""
        if (self._match.queries and not self._match.is_guess) or self.since_cited or self._value.citation.fingerprint:
            return False
        named = self.named_in(self._path, self.verifier)
        return bool(named) and not self._locator.shows_value(self._value, self._locator.file_of(self._value))

    def _may_have_value(self, definition: CodeDefinition) -> bool:
        if self.claim.kind == "number":
            return has_hint(definition.source, (*name_hints_of(self.claim.path), str(self.claim.path[-1])))
        if self.claim.kind == "key":
            return has_part("key", definition.source)
        return not definition.words.isdisjoint(("if", "unless", "catch", "except", "rescue"))

    @cached_property
    def since_cited(self) -> EditOutcome | None:
        """Return what has happened to the value since the commit that cited it, or None if that isn't known."""
        if self._at_citing_commit is None:
            return None
        verifier, span = self._at_citing_commit
        query = self._at(span, verifier)
        query = query and self._tested(query, verifier)
        outcome = verifier.compare(query) if query else None
        # Another use of the key is reviewed once, and may have been confirmed for another citation.
        if outcome and outcome.happening is Happening.KEY_USE:
            return EditOutcome(Standing.HOLDS, None, outcome.place)
        return outcome

    @cached_property
    def _at_citing_commit(self) -> tuple[Verifier, CodeSpan] | None:
        written = self._locator.written(self._value)
        timeline = self._locator.timeline
        if not isinstance(written, OriginalCode) or not written.commit or timeline.commits is None:
            return None
        old = codebase_of(timeline.commits.snapshot(written.commit), timeline.folders)
        paths = frozenset({written.span.file.path, self._path})
        return verifier_of(difference_of(old, self.verifier.code, paths)), written.span

    def _original_name(self) -> str:
        """Return the definition that had the value when it was cited, or "" if that isn't known."""
        if self._at_citing_commit is None or not self.since_cited:
            return ""
        verifier, span = self._at_citing_commit
        return next(map(cited_name, verifier.homes(self.query_for(span))), "")

    @property
    def had_named_definition(self) -> bool:
        """Return whether the citation's name meant a definition when it was written, and isn't the author's remark."""
        if self._at_citing_commit is None:
            return False
        verifier, span = self._at_citing_commit
        return bool(self.named_in(span.file.path, verifier))

    def _at(self, span: CodeSpan, verifier: Verifier) -> CodeQuery | None:
        """Return the query for the cited lines, unless they have no value or the named definition has another."""
        query = self.query_for(span)
        readings = verifier.read(query)
        places = {reading.place for reading in readings}
        is_pinned = span.has_fingerprint(self._value.citation.fingerprint)
        named = self.named_in(span.file.path, verifier) if self.claim.is_main and not is_pinned else []
        is_clear = bool(places) and all(reading.clarity for reading in readings)
        if is_clear and any(span.lines.start in found.lines for found in named):
            return query
        # In a copy or after a squash, the line number may be older than the history.
        candidates = self.candidates_in(named, verifier)
        if candidates and all(places.isdisjoint(found.place for found in verifier.read(other)) for other in candidates):
            clearest = candidates if self._value.citation.fingerprint else self.clearest(candidates, verifier)
            return clearest[0] if len(clearest) == 1 else None
        return query if places else None

    def query_for(self, span: CodeSpan) -> CodeQuery:
        return CodeQuery(self._readers, span.file.path, span.lines, self._locator.file_of(self._value).path)

    def _on_line(self, path: str, line: int) -> CodeQuery:
        return CodeQuery(self._readers, path, range(line, line + 1), self._path)

    def candidates_in(self, definitions: Iterable[CodeDefinition], verifier: Verifier) -> list[CodeQuery]:
        """Return a query for each recognisable value in the definitions. A constant and its uses are one value."""
        # A check must not stand in for a deleted key. If one is cited as a key, `--fix` adds a fingerprint too.
        citation = self._value.citation
        readers = self._readers if citation.definition and citation.fingerprint else self._readers[:1]
        places = (reading.place for found in definitions for reading in verifier.candidates(readers, found))
        queries = (self._on_line(*place) for place in dict.fromkeys(places))
        by_uses = {frozenset(reading.place for reading in verifier.read(query)): query for query in queries}
        return [query for uses, query in by_uses.items() if uses and not any(uses < other for other in by_uses)]

    def clearest(self, candidates: Sequence[CodeQuery], verifier: Verifier, enough: float = inf) -> list[CodeQuery]:
        """Return the candidates that are most clearly such a value, and all whose clarity is `enough`."""
        clarities = {query: max(reading.clarity for reading in verifier.read(query)) for query in candidates}
        return [query for query in candidates if clarities[query] >= min(enough, max(clarities.values()))]

    def named_in(self, path: str, verifier: Verifier) -> list[CodeDefinition]:
        return definitions_named(self._value.citation.definition, path, verifier.code)
