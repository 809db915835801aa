"""Verifies a cited value in one revision."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest.citations import CitedValue
from archlint.manifest.grammar import DURATIONS
from archlint.manifest.text.credentials import names_a_secret
from archlint.source_code.citations.claim_search import ClaimFinder, verifier_of
from archlint.source_code.citations.claims import CodeClaim, claims_of, shows_other_values
from archlint.source_code.citations.definitions import cited_name, codebase_of, difference_of
from archlint.source_code.citations.following import FollowedSpan
from archlint.source_code.citations.locating import Locator
from archlint.source_code.citations.numbers import in_declared_unit
from archlint.source_code.citations.snapshots import Snapshot
from archlint.source_code.citations.spans import CodeSpan, extent_of
from archlint.source_code.citations.touched import CodeVerdict
from archlint.source_code.readers.outcomes import CodeReading, EditOutcome, Extent, Happening, Standing, worst_of
from archlint.source_code.syntax.nodes import UNVERIFIABLE, UnverifiableError
from archlint.source_code.verifier import CodeQuery, Verifier

_NOUNS = {"key": "key", "guard": "check", "number": "number"}


class Verification(Struct, frozen=True):
    """Whether a value `holds` in the code at `span`, or which `fault` contradicts it.

    `has_changed` means that an edit since it was cited needed a review. It `is_current` if nothing is left to check.
    `why_watched` is a clause for a value that doesn't hold. If it `is_unverifiable`, the readers didn't finish.
    """

    span: CodeSpan | None = None
    holds: bool = False
    fault: CodeVerdict | None = None
    has_changed: bool = False
    is_current: bool = False
    is_ambiguous: bool = False
    is_lost: bool = False
    is_unverifiable: bool = False
    why_watched: str = ""


class DefinitionName(NamedTuple):
    path: str
    text: str


def verdict_of(
    outcome: EditOutcome, claim: CodeClaim, files: Snapshot, base_files: Snapshot | None = None
) -> CodeVerdict:
    """Return an outcome in the manifest's terms. Its evidence is a line that `base_files` lack, if there is one."""
    if outcome.standing is Standing.HOLDS:
        return CodeVerdict(claim.path, target=outcome.target)
    spans = [span for path, line in outcome.lines if (span := span_at(files, path, line))]
    new = (span for span in spans if base_files and not any(base_files(span.file.path).find(span.signature)))
    span = span_at(files, *outcome.place) if outcome.place else None
    numbers: tuple[int | float | str, ...] = ()
    if number := claim.number:
        numbers = tuple(in_declared_unit(amount / DURATIONS.get(number.unit, 1), number) for amount in outcome.numbers)
    return CodeVerdict(
        claim.path,
        str(outcome.happening),
        is_broken=outcome.standing is Standing.BROKEN,
        span=span,
        evidence=next(new, None) or next(iter(spans), span),
        target=outcome.target,
        numbers=numbers,
        may_be_secret=any(map(names_a_secret, outcome.labels)),
        covers_own_retries=outcome.extent is Extent.RERUNS,
        is_about_other_use=outcome.happening is Happening.KEY_USE,
    )


def span_at(files: Snapshot, path: str, line: int) -> CodeSpan | None:
    return extent_of(files(path), range(line, line + 1)) if path else None


def _finders(value: CitedValue, locator: Locator) -> list[ClaimFinder]:
    claims = sorted(claims_of(value, locator.data), key=lambda claim: not claim.is_main)
    code = codebase_of(locator.timeline.files, locator.timeline.folders)
    verifier = verifier_of(difference_of(code, code, frozenset()))
    return [ClaimFinder(claim, value, locator, verifier) for claim in claims]


def verify(value: CitedValue, locator: Locator) -> Verification:
    """Return what the readers say about a cited value."""
    try:
        with locator.timeline.budget.for_one_citation():
            return _verify(value, locator)
    except UNVERIFIABLE as error:
        return Verification(is_unverifiable=True, why_watched=why_unverifiable(error, locator.file_of(value).path))


def why_unverifiable(error: Exception, cited_path: str) -> str:
    if isinstance(error, UnverifiableError) and error.unparsed:
        path, line = error.unparsed
        return f"archlint can't parse line {line + 1}" + ("" if path == cited_path else f" of {path}")
    if isinstance(error, UnverifiableError) and error.is_run_exhausted:
        return "the other citations have used up this run's step budget"
    return "following the code takes too many steps"


def _verify(value: CitedValue, locator: Locator) -> Verification:
    finders = _finders(value, locator)
    found = [finder for finder in finders if len(finder.found.queries) == 1 and not finder.found.is_guess]
    checks = {finder: _check(finder.found.queries[0], finder.verifier) for finder in found}
    faults = (fault for finder in finders for fault in _faults(finder, checks.get(finder), locator))
    fault = next((fault for fault in faults if fault.evidence and not _is_overridden(fault, value, locator)), None)
    if not found:
        is_ambiguous = len(finders[0].found.queries) > 1 and not finders[0].found.is_guess
        has_changed = finders[0].since_cited is not None
        return Verification(
            fault=fault,
            has_changed=has_changed,
            is_ambiguous=is_ambiguous,
            is_lost=finders[0].is_lost,
            why_watched="the citation fits several places" if is_ambiguous else _why_not_found(finders[0]),
        )
    (query,) = found[0].found.queries
    span = extent_of(locator.timeline.files(query.path), query.lines)
    is_whole = span is not None and not shows_other_values(span, value, locator.data, [read.claim for read in found])
    history = [finder.since_cited for finder in found]
    standings = {outcome.standing for outcome in history if outcome}
    is_sound = Standing.BROKEN not in standings and all(check.standing is Standing.HOLDS for check in checks.values())
    holds = is_whole and is_sound
    has_changed = bool(standings - {Standing.HOLDS})
    is_current = holds or (is_whole and all(history) and not has_changed)
    why = "" if holds else _why_unproven(checks, is_whole=is_whole)
    return Verification(span, holds, fault, has_changed, is_current, why_watched=why)


def _check(query: CodeQuery, verifier: Verifier) -> EditOutcome:
    """Return the worst check of a value's uses. A second use such as `size * 3` doesn't count."""
    checks = {reading: reading.check() for reading in verifier.read(query)}
    own = [check for reading, check in checks.items() if not _derives_number(reading, check, query)]
    if own:
        return worst_of(own)
    worst = worst_of(list(checks.values()))
    # The first use may be one that no reader can evaluate.
    return replace(worst, standing=Standing.UNKNOWN) if verifier.count_uses(query) > 1 else worst


def _derives_number(reading: CodeReading, check: EditOutcome, query: CodeQuery) -> bool:
    """Return whether a use calculates another number from the cited one, on another line."""
    places = {term.place for term in reading.terms if term.kind == "number"}
    is_calculated = any(term.kind == "operation" and term.place not in query.cited for term in reading.terms)
    return check.happening is Happening.OTHER_NUMBER and is_calculated and not places.isdisjoint(query.cited)


def _why_not_found(finder: ClaimFinder) -> str:
    if finder.fails_self_test:
        return f"the {_NOUNS[finder.claim.kind]} that archlint finds doesn't depend on the cited lines"
    return f"archlint recognises no such {_NOUNS[finder.claim.kind]} on the cited lines"


def _why_unproven(checks: Mapping[ClaimFinder, EditOutcome], *, is_whole: bool) -> str:
    if not is_whole:
        return "the cited code also sets values that archlint doesn't read"
    unproven = (finder for finder, check in checks.items() if check.standing is not Standing.HOLDS)
    reasons = (finder.verifier.read(finder.found.queries[0])[0].why_unproven for finder in unproven)
    return next(reasons, "an edit since it was cited may have broken it")


def _faults(finder: ClaimFinder, check: EditOutcome | None, locator: Locator) -> Iterator[CodeVerdict]:
    """Yield what contradicts a claim: today's code, or an edit since it was cited."""
    for outcome in (check, finder.since_cited):
        if outcome and outcome.standing is Standing.BROKEN and outcome.extent is Extent.ALL:
            yield verdict_of(outcome, finder.claim, locator.timeline.files)


def _is_overridden(fault: CodeVerdict, value: CitedValue, locator: Locator) -> bool:
    """Return whether the origin has a fingerprint of the very code that seems to break its safeguard."""
    for other in locator.values:
        if other.origin_path == value.origin_path and other.citation.fingerprint and locator.is_exact(other):
            located = locator.locate(other)
            span = located.new if isinstance(located, FollowedSpan) and located.is_same else None
            if span and fault.evidence and span.overlaps(fault.evidence) and not fault.numbers:
                return True
    return False


def name_for(value: CitedValue, locator: Locator) -> tuple[DefinitionName, bool]:
    """Return the definition to cite for a verified value, and whether that name alone finds it."""
    finder = _finders(value, locator)[0]
    verifier = finder.verifier
    (query,) = finder.found.queries
    readings = verifier.read(query)
    cited_path = locator.file_of(value).path
    named = finder.named_in(cited_path, verifier)
    written = DefinitionName(query.path, value.citation.definition)
    if written.text and not named and not finder.had_named_definition:
        return written, False
    entries = (reading.trace.entry for reading in readings)
    definitions = [found for found in (*named, *verifier.homes(query), *entries) if found.name]
    for definition in sorted(definitions, key=lambda found: found.module.path != cited_path):
        try:
            with locator.timeline.budget.for_one_citation():
                candidates = finder.clearest(finder.candidates_in([definition], verifier), verifier)
        except UNVERIFIABLE:  # another name, or else a fingerprint, is written
            continue
        places = [{reading.place for reading in verifier.read(candidate)} for candidate in candidates]
        if places == [{reading.place for reading in readings}]:
            return DefinitionName(definition.module.path, cited_name(definition)), True
    return DefinitionName(query.path, cited_name(definitions[0]) if definitions else ""), False
