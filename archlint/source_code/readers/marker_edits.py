"""Decides whether another revision still saves the marker of an unchanged duplicate check."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from archlint.source_code.readers.checks import DuplicateCheck
from archlint.source_code.readers.markers import (
    commits,
    is_claim,
    is_failure,
    markers_of,
    may_write,
    meaning_of,
    store_of,
)
from archlint.source_code.readers.matching import TracePair, terms_in
from archlint.source_code.readers.outcomes import Happening, Standing
from archlint.source_code.readers.stability import changing_terms
from archlint.source_code.tracing.terms import LITERALS, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_verb, words_in

MarkerFault = tuple[Standing, Happening, Sequence[Term]]


def marker_faults(check: DuplicateCheck, pair: TracePair) -> Iterator[MarkerFault]:
    """Yield what the head does to the marker. One that is only known by its verb is never certainly broken."""
    for standing, happening, terms in _marker_faults(check, pair):
        if check.has_guessed_markers and happening is not Happening.NO_CHECK:
            yield Standing.UNKNOWN, Happening.MARKER, terms
        else:
            yield standing, happening, terms


def _marker_faults(check: DuplicateCheck, pair: TracePair) -> Iterator[MarkerFault]:
    old_write = next(filter(pair.successor, check.writes), check.writes[0])
    write = pair.successor(old_write)
    yield from _lost_markers(check, pair, write)
    for marker in (*check.markers, *filter(may_write, check.queries)):
        new = pair.successor(marker)
        if new and meaning_of(new.term) != meaning_of(marker.term) and _marked(new, check) != _marked(marker, check):
            yield _with_other_marker(marker, new, check, pair)
        elif new and write and _timing(marker, old_write, pair.base) != _timing(new, write, pair.head):
            if marker in check.queries and new.order > write.order:
                yield Standing.BROKEN, Happening.NO_CHECK, [write.term]
            elif _is_cleared_after(write, new, check, pair.head):
                yield Standing.BROKEN, Happening.MARKER_CLEARED, [new.term]
            else:
                yield Standing.UNKNOWN, Happening.MARKER, [new.term]
    with_same_key = (step for step in pair.added if _clears(step) and _keys(step, check))
    for step in (*markers_of(check.lookups, pair.head), *with_same_key):
        if step in pair.added and write and _is_cleared_after(write, step, check, pair.head):
            yield Standing.BROKEN, Happening.MARKER_CLEARED, [step.term]
        elif step in pair.added and (_keys(step, check) or step.term.kind == "pair" or _clears(step)):
            yield Standing.UNKNOWN, Happening.MARKER, [step.term]


def _clears(step: Step) -> bool:
    return has_verb("unsets", step.term.name) or words_in(step.term.name)[:2] == ("key", "delete")


def _lost_markers(check: DuplicateCheck, pair: TracePair, write: Step | None) -> Iterator[MarkerFault]:
    """Yield a fault if a marker is gone, or the `save()` that makes it last."""
    saving = [marker for marker in check.markers if not _clears(marker)]
    saves = [step for step in check.writes if any(commits(step, marker) for marker in saving)]
    if all(map(pair.successor, (*check.markers, *saves, *filter(may_write, check.queries)))):
        return
    added = [step.term for step in pair.added if may_write(step) or step.term.kind == "pair"]
    is_lost = any(steps and not any(map(pair.successor, steps)) for steps in (saving, saves))
    if write and is_lost and not added and not any(map(is_claim, check.lookups)):
        yield Standing.BROKEN, Happening.NO_MARKER, [write.term]
    else:
        yield Standing.UNKNOWN, Happening.MARKER, [*added, *([write.term] if write else [])]


def _operands(step: Step) -> list[Term]:
    """Return the values that a step is given, also inside literals and constructors."""

    def parts_of(term: Term) -> Sequence[Term]:
        if term.kind == "call":
            return (term.receiver, *term.arguments) if term.receiver.kind == "call" else term.arguments
        is_computed = term.kind == "operation" and term.name != "=="
        return () if is_computed or term.kind in ("member", "template") else term.parts

    return list(step.term.walk(parts_of))


def _keys(step: Step, check: DuplicateCheck) -> list[Term]:
    """Return the values that a step has in common with the check's queries."""
    looked_up = {term.spelling for query in check.queries for term in _operands(query)}
    keys = (term for term in _operands(step) if term.kind in ("template", "member", "input") and term.name != "ctx")
    return [key for key in keys if key.spelling in looked_up]


def _marked(marker: Step, check: DuplicateCheck) -> set[int]:
    """Return what a marker has in common with the lookup, and its literals such as an expiry."""
    looked_up = list(terms_in(check.lookups))
    spellings = {term.spelling for term in looked_up}
    words = {word for term in looked_up for word in words_in(term.name)}

    def parts_of(term: Term) -> Sequence[Term]:
        if term.kind == "pair" and not words.issuperset(words_in(term.label)):  # a field that the check doesn't read
            value = term.parts[1]
            return [value] if value.kind in ("collection", "number", "operation") or value.spelling in spellings else ()
        return () if term.kind == "member" or term.spelling in spellings else term.parts

    terms = [term for part in marker.term.parts for term in _on_all_paths(part, parts_of)]
    names = (term for term in terms if term.kind in ("name", "member") and term.name[:1].isupper())
    constants = [term for term in names if not any(changing_terms(term, check.trace))]
    constants += (term for term in terms if term.kind in (*LITERALS, "template", "operation"))
    return {term.spelling for term in constants} | spellings.intersection(term.spelling for term in terms)


def _on_all_paths(value: Term, parts_of: Callable[[Term], Sequence[Term]]) -> list[Term]:
    """Return the terms in a value. Of a choice between two literals with fields, only those in both count."""
    if value.kind != "choice" or any(part.kind != "collection" for part in value.parts):
        return list(value.walk(parts_of))
    first, second = (list(part.walk(parts_of)) for part in value.parts)
    shared = {term.spelling for term in second}
    return [term for term in first if term.spelling in shared]


def _with_other_marker(old: Step, new: Step, check: DuplicateCheck, pair: TracePair) -> MarkerFault:
    if old in check.queries and is_claim(new.term) != is_claim(old.term):
        return Standing.BROKEN, Happening.NO_CHECK, [new.term]  # the insert no longer raises
    operands = _operands(new)
    old_labels = {term.name for term in _operands(old)}
    has_new_source = any(term.kind in ("name", "input", "call") and term.name not in old_labels for term in operands)
    for field in check.own_tests if not any(map(may_write, pair.added)) and not has_new_source else ():
        is_flag = field.kind == "member" and any(
            term.kind == "pair" and term.label == field.name for term in _operands(old)
        )
        if is_flag and all(term.name != field.name for term in operands):
            return Standing.BROKEN, Happening.NO_MARKER, [new.term]
    spellings = {term.spelling for term in operands}
    # A whole record may still provide the key, as in `Receipt.of(event)`.
    lost = [key for key in _keys(old, check) if all(term.spelling not in spellings for term in key.chain())]
    is_generated = any(any(changing_terms(term, pair.head)) for term in operands[1:])
    has_other_text = any(key.kind == "template" for key in lost) and any(term.kind == "template" for term in operands)
    has_other_field = any(
        term.receiver.spelling == key.receiver.spelling for key in lost for term in operands if term.kind == "member"
    )
    if (
        lost
        and not _clears(old)
        and (is_generated or (old not in check.queries and (has_other_text or has_other_field)))
    ):
        return Standing.BROKEN, Happening.NO_MARKER, [new.term]
    return Standing.UNKNOWN, Happening.MARKER, list(new.term.walk())


def _is_cleared_after(write: Step, step: Step, check: DuplicateCheck, head: CodeTrace) -> bool:
    """Return whether a step deletes the marker even if the write succeeds."""
    is_for_errors = any(scope.name == "catch" for scope in step.term.scopes)
    is_always = head.conditions.implies(write.condition, step.condition) and not is_for_errors
    is_same_store = any(store_of(step.term) == store_of(query.term) for query in check.queries)
    return _clears(step) and bool(_keys(step, check)) and is_same_store and is_always


def _timing(marker: Step, write: Step, trace: CodeTrace) -> tuple[bool, bool, bool]:
    """Return whether the marker comes before the write, whether each write has it, and whether any has."""
    conditions = trace.conditions
    further_tests = trace.tests_in(conditions.given(marker.condition, write.condition))
    is_always = all(is_failure(test, trace) and not _clears(marker) for test in further_tests)
    return marker.order < write.order, is_always, not conditions.implies(write.condition, -marker.condition)
