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
    """Yield a fault if a marker is gone, or the `save()` that makes it last.

    Example: `order.paid = True` has lost the `order.save()` after it.
    """
    saving = [marker for marker in check.markers if not _clears(marker)]
    saves = _commits_of(saving, check)
    needed = (*check.markers, *saves, *filter(may_write, check.queries))
    if all(map(pair.successor, needed)):
        return
    replacements = _added_writes_and_assignments(pair)
    if write is None:
        yield Standing.UNKNOWN, Happening.MARKER, replacements
        return
    is_lost = _are_all_gone(saving, pair) or _are_all_gone(saves, pair)
    # A claim saves its own marker.
    if is_lost and not replacements and not any(map(is_claim, check.lookups)):
        yield Standing.BROKEN, Happening.NO_MARKER, [write.term]
    else:
        yield Standing.UNKNOWN, Happening.MARKER, [*replacements, write.term]


def _commits_of(markers: Sequence[Step], check: DuplicateCheck) -> list[Step]:
    """Return the check's writes that make one of these markers last."""
    return [step for step in check.writes if any(commits(step, marker) for marker in markers)]


def _added_writes_and_assignments(pair: TracePair) -> list[Term]:
    return [step.term for step in pair.added if may_write(step) or step.term.kind == "pair"]


def _are_all_gone(steps: Sequence[Step], pair: TracePair) -> bool:
    """Return whether the base has such steps, and the head keeps none of them."""
    return bool(steps) and not any(map(pair.successor, steps))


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
    """Return what a marker has in common with the lookup, and its literals such as an expiry.

    Example: `cache`, `key`, `1` and `3600` in `cache.set(key, 1, ex=3600)`, if the lookup is `cache.get(key)`.
    """
    looked_up = list(terms_in(check.lookups))
    spellings = {term.spelling for term in looked_up}
    words = {word for term in looked_up for word in words_in(term.name)}
    terms = []
    for part in marker.term.parts:
        terms += _on_all_paths(part, lambda term: _compared_parts(term, spellings, words))
    return {term.spelling for term in terms if _is_fixed(term, check.trace) or term.spelling in spellings}


def _compared_parts(term: Term, lookup_spellings: set[int], lookup_words: set[str]) -> Sequence[Term]:
    """Return the parts of a marker's term in which an edit may matter to the lookup.

    Example: the `3600` of `ex=3600`, but not the text of `note="sent by the worker"`.
    """
    is_unread_field = term.kind == "pair" and not lookup_words.issuperset(words_in(term.label))
    if is_unread_field:
        value = term.parts[1]
        may_matter = value.kind in ("collection", "number", "operation") or value.spelling in lookup_spellings
        return [value] if may_matter else ()
    if term.kind == "member" or term.spelling in lookup_spellings:
        return ()
    return term.parts


def _is_fixed(term: Term, trace: CodeTrace) -> bool:
    """Return whether a term is a literal, a template, an operation, or a named constant such as `Status.PAID`."""
    if term.kind in (*LITERALS, "template", "operation"):
        return True
    is_named_as_constant = term.kind in ("name", "member") and term.name[:1].isupper()
    # `DateTime.UtcNow` is named like one too.
    return is_named_as_constant and not any(changing_terms(term, trace))


def _on_all_paths(value: Term, parts_of: Callable[[Term], Sequence[Term]]) -> list[Term]:
    """Return the terms in a value. Of a choice between two literals with fields, only those in both count."""
    if value.kind != "choice" or any(part.kind != "collection" for part in value.parts):
        return list(value.walk(parts_of))
    first, second = (list(part.walk(parts_of)) for part in value.parts)
    shared = {term.spelling for term in second}
    return [term for term in first if term.spelling in shared]


def _with_other_marker(old: Step, new: Step, check: DuplicateCheck, pair: TracePair) -> MarkerFault:
    """Return the fault of a marker that now saves something else. Unless it is a known mistake, it is unknown."""
    if old in check.queries and is_claim(new.term) != is_claim(old.term):
        return Standing.BROKEN, Happening.NO_CHECK, [new.term]  # the insert no longer raises
    operands = _operands(new)
    if _has_lost_flag(old, operands, check, pair) or _has_other_key(old, operands, check, pair.head):
        return Standing.BROKEN, Happening.NO_MARKER, [new.term]
    return Standing.UNKNOWN, Happening.MARKER, list(new.term.walk())


def _has_lost_flag(old: Step, new_operands: Sequence[Term], check: DuplicateCheck, pair: TracePair) -> bool:
    """Return whether a marker no longer sets the field that the check tests, and no new code may set it.

    Example: `order.update(total=total)` in place of `order.update(total=total, paid=True)`, behind `if order.paid`.
    """
    has_new_source = _has_new_source(old, new_operands)
    if any(map(may_write, pair.added)) or has_new_source:
        return False
    new_names = {term.name for term in new_operands}
    for test in check.own_tests:
        is_flag = test.kind == "member" and _sets_field(old, test.name)
        if is_flag and test.name not in new_names:
            return True
    return False


def _has_new_source(old: Step, new_operands: Sequence[Term]) -> bool:
    """Return whether a marker is given a new name, parameter or call, which may hold any field."""
    old_names = {term.name for term in _operands(old)}
    return any(term.kind in ("name", "input", "call") and term.name not in old_names for term in new_operands)


def _sets_field(step: Step, name: str) -> bool:
    return any(term.kind == "pair" and term.label == name for term in _operands(step))


def _has_other_key(old: Step, new_operands: Sequence[Term], check: DuplicateCheck, head: CodeTrace) -> bool:
    """Return whether a marker is now saved under a key that the lookup won't find.

    Example: `cache.set(uuid4(), 1)` in place of `cache.set(event.id, 1)`.
    """
    lost = _lost_keys(old, new_operands, check)
    is_generated = any(any(changing_terms(term, head)) for term in new_operands[1:])
    if not lost or _clears(old):
        return False
    if is_generated:
        return True
    # A step that is its own lookup finds whichever stable key it saves.
    if old in check.queries:
        return False
    return any(_is_variant_of(key, term) for key in lost for term in new_operands)


def _lost_keys(old: Step, new_operands: Sequence[Term], check: DuplicateCheck) -> list[Term]:
    """Return the looked-up values that a marker is no longer given."""
    spellings = {term.spelling for term in new_operands}
    # A whole record may still provide the key, as in `Receipt.of(event)`.
    return [key for key in _keys(old, check) if all(term.spelling not in spellings for term in key.chain())]


def _is_variant_of(key: Term, term: Term) -> bool:
    """Return whether a term is another template in place of a key's, or another field of the key's record.

    Example: `f"done:{event.id}"` for `f"seen:{event.id}"`, or `event.type` for `event.id`.
    """
    if term.kind == "template":
        return key.kind == "template"
    return term.kind == "member" and term.receiver.spelling == key.receiver.spelling


def _is_cleared_after(write: Step, step: Step, check: DuplicateCheck, head: CodeTrace) -> bool:
    """Return whether a step deletes the marker even if the write succeeds.

    Example: `cache.delete(key)` in a `finally` block, but not in an `except` block.
    """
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
