"""Finds the edited statements that use a key, or an object that it is built from, and that no reader explains.

A reader only knows some of the steps that make a key work. These rules need to know none, so they never block.
"""

from __future__ import annotations

from collections.abc import Container, Hashable, Iterator, Sequence

from msgspec import Struct

from archlint.source_code.readers.markers import is_claim, may_write, meaning_of
from archlint.source_code.readers.matching import TracePair, paired, terms_in
from archlint.source_code.readers.outcomes import CodeReading, EditOutcome, Happening, Standing
from archlint.source_code.readers.quantities import quantity_of
from archlint.source_code.readers.stability import ingredients_of, is_stored
from archlint.source_code.tracing.calls import is_building, is_computing
from archlint.source_code.tracing.terms import CALLS, LITERALS, NOTHING, SELF, SETUP, Term, property_name
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_verb, has_word, is_named, words_in

_CONTAINERS = ("collection", "pair", "spread", "choice", "new")


def looked_up_keys(queries: Sequence[Term]) -> list[Term]:
    """Return the values that the queries select by, without literals, contexts and connections."""

    def parts_of(term: Term) -> Sequence[Term]:
        return term.parts if term.kind in _CONTAINERS else ()

    values = (term for query in queries for argument in query.arguments for term in argument.walk(parts_of))
    keys = (term for term in values if term.kind in ("input", "member", "index", "template", "call"))
    return [key for key in keys if not _is_connection(key)]


def _is_connection(term: Term) -> bool:
    """Return whether a term is named like a context or a connection, as `ctx` and `db_session` are."""
    last_word = "".join(words_in(term.name)[-1:])
    return is_named("cancellation", last_word) or is_named("connection", last_word)


def with_other_uses(outcome: EditOutcome, reading: CodeReading, head: CodeTrace) -> EditOutcome:
    """Return a doubt instead of an outcome that holds, if such a statement changes."""
    if outcome.standing is not Standing.HOLDS or not reading.keys:
        return outcome
    pair = paired(reading.trace, head)
    write = pair.successor(reading.step)
    if write is None:
        return outcome
    # A key's first term is the key itself, which a refactoring may spell differently.
    spellings = {key.spelling for key in (*reading.keys, *outcome.terms[:1])}
    findings = (
        (Happening.KEY_INPUTS, _edited_feeds(reading, write, pair)),
        (Happening.KEY_USE, list(_edited_uses(reading, write, spellings, pair))),
        (Happening.KEY_USE, _new_writes_of_selected_fields(reading, pair)),
    )
    for happening, steps in findings:
        if steps:
            return EditOutcome(Standing.UNKNOWN, happening, outcome.place, [step.term.place for step in steps])
    return outcome


def _edited_uses(reading: CodeReading, write: Step, keys: Container[int], pair: TracePair) -> Iterator[Step]:
    """Yield the head's step for each use of the key that is edited. For a deleted one, yield the write."""
    for old in filter(_may_store, pair.base.steps):
        labels = _labels_of(keys, old, pair.base)
        if not labels or old.term is pair.base.result or old in reading.compared_steps:
            continue
        new = pair.successor(old)
        if new is None:
            # `record.key = key` may become a field of the constructor, which an unchanged call saves.
            steps = filter(_may_store, pair.head.steps if old.term.kind == "pair" else pair.added)
            if not any(labels <= _labels_of(keys, step, pair.head) for step in steps):
                yield write
            continue
        gains_record = _gets_owner_of(reading.keys, new) and not _gets_owner_of(reading.keys, old)
        has_key = gains_record or labels <= _labels_of(keys, new, pair.head)
        may_be_skipped = _always_precedes(old, reading.step, pair.base) and not _always_precedes(new, write, pair.head)
        if not has_key or may_be_skipped or not _settings(old, pair.base) <= _settings(new, pair.head):
            yield new
    deletions = _deletions(keys, pair.head)
    if len(deletions) > len(_deletions(keys, pair.base)):
        yield deletions[-1]


def _deletions(keys: Container[int], trace: CodeTrace) -> list[Step]:
    return [step for step in trace.steps if has_verb("unsets", step.term.name) and _labels_of(keys, step, trace)]


def _new_writes_of_selected_fields(reading: CodeReading, pair: TracePair) -> list[Step]:
    """Return the added writes of a field by which the lookup selects, as `state` in `find(state: "open")`."""
    fields = _selected_fields(reading)
    if not fields:
        return []
    return [step for step in pair.added if _may_store(step) and _sets_any_field(step, fields)]


def _selected_fields(reading: CodeReading) -> set[str]:
    """Return the names of the fields for which a reading's calls are given a literal."""
    fields: set[str] = set()
    for lookup in reading.terms:
        if lookup.kind != "call":
            continue
        for term in terms_in(lookup.arguments):
            if term.kind == "pair" and term.parts[1].kind in LITERALS:
                fields.add(property_name(term.label))
    return fields


def _sets_any_field(step: Step, fields: Container[str]) -> bool:
    """Return whether a step assigns one of the fields, or passes a value for it.

    Examples: `order.state = "paid"`, `update(state="paid")` and `update({"state": "paid"})`.
    """
    terms = [step.term, *step.term.arguments]
    for argument in step.term.arguments:
        terms += argument.parts
    return any(term.kind == "pair" and property_name(term.label) in fields for term in terms)


def gets_any(keys: Sequence[Term], step: Step, trace: CodeTrace) -> bool:
    return bool(_labels_of({key.spelling for key in keys}, step, trace)) or _gets_owner_of(keys, step)


def _may_store(step: Step) -> bool:
    return may_write(step) or (step.term.kind == "pair" and SETUP not in step.term.scopes)


def _operands(step: Step, trace: CodeTrace) -> list[Term]:
    """Return what a step is given, also inside literals, strings and builders."""

    def parts_of(term: Term) -> Sequence[Term]:
        is_built = term.kind == "call" and (is_building(term) or is_computing(term))
        parts = term.parts if term is step.term or is_built or term.kind in (*_CONTAINERS, "template") else ()
        changes = trace.changes.get(term.identity, ()) if term is not step.owner else ()
        return *parts, *(change.term for change in changes if change.order < step.order)

    return list(step.term.walk(parts_of))


def _labels_of(keys: Container[int], step: Step, trace: CodeTrace) -> set[str]:
    """Return the names under which a step gets the key. If it gets the key at all, they include ""."""
    operands = _operands(step, trace)
    if all(term.spelling not in keys for term in operands[1:]):
        return set()
    pairs = (term for term in operands if term.kind == "pair" and term.parts[1].spelling in keys)
    return {"", *(property_name(term.label) for term in pairs)}


def _gets_owner_of(keys: Sequence[Term], step: Step) -> bool:
    """Return whether a step gets a whole record that has the key, as `send(order)` has `order.id`."""
    owners = {owner.spelling for key in keys if key.kind == "member" for owner in key.receiver.chain()}
    return any(argument.spelling in owners for argument in step.term.arguments)


def _settings(step: Step, trace: CodeTrace) -> set[Hashable]:
    """Return what decides whether a step stores the key, and for how long: its query, a flag such as NX, an expiry."""
    positional = (term for term in step.term.arguments if term.kind in LITERALS or quantity_of(term))
    expiries = (term for term in _operands(step, trace) if term.kind == "pair" and has_word("expiry", term.label))
    return {*map(meaning_of, (*positional, *expiries)), ("is a claim", is_claim(step.term))}


def _always_precedes(step: Step, write: Step, trace: CodeTrace) -> bool:
    return step.order < write.order and trace.conditions.implies(write.condition, step.condition)


def _edited_feeds(reading: CodeReading, write: Step, pair: TracePair) -> list[Step]:
    """Return the head's steps if the calls differ that may change what the key is built from, as `mac.update` does."""
    ingredients = [term for key in reading.keys for term in ingredients_of(key, pair.base)]
    old = _feeds(ingredients, reading.step, pair.base)
    new = _feeds(ingredients, write, pair.head)
    known = [step.term.spelling for step in old]
    if known == [step.term.spelling for step in new]:
        return []
    return [step for step in new if step.term.spelling not in known] or [write]


def _feeds(ingredients: Sequence[Term], write: Step, trace: CodeTrace) -> list[Step]:
    """Return the calls before a write that may change a key's ingredients, and that are none themselves.

    Example: `order.assign_reference(sequence)`, if the key is `order.reference`.
    """
    sources = _key_sources(ingredients, trace)
    explained = {term.spelling for term in ingredients}
    feeds: list[Step] = []
    for step in trace.steps[: write.order]:
        if not _is_call_for_effect(step) or step.term.spelling in explained:
            continue
        if _may_change(sources, step):
            feeds.append(step)
    return feeds


class _KeySources(Struct, frozen=True):
    """The spellings of the `objects` and local `buffers` that a key is read from, and the names of its `fields`."""

    objects: set[int]
    buffers: set[int]
    fields: set[str]


def _key_sources(ingredients: Sequence[Term], trace: CodeTrace) -> _KeySources:
    objects: set[int] = set()
    buffers: set[int] = set()
    for ingredient in ingredients:
        owner = ingredient.receiver
        if owner in (NOTHING, SELF):
            continue
        if not _is_namespace(owner, trace):
            objects.add(owner.spelling)
        # Any call may change a local buffer that it is given, but hardly a loaded record.
        if owner.kind in (*CALLS, "collection") and not is_stored(owner):
            buffers.add(owner.spelling)
    fields = {property_name(term.name) for term in ingredients if term.kind == "member"}
    return _KeySources(objects, buffers, fields)


def _is_call_for_effect(step: Step) -> bool:
    """Return whether a step is a call outside the setup that appends something, or whose result isn't used."""
    if step.term.kind != "call" or SETUP in step.term.scopes:
        return False
    return step.is_statement or has_verb("appends", step.term.name)


def _may_change(sources: _KeySources, call: Step) -> bool:
    """Return whether a call may change a key's object as its method, or a buffer that it is given.

    Example of the latter: `fill(buffer, order)` after `buffer = StringIO()`, if the key is `buffer.getvalue()`.
    """
    is_on_object = call.owner.spelling in sources.objects
    gets_buffer = any(argument.spelling in sources.buffers for argument in call.term.arguments)
    return (is_on_object or gets_buffer) and not _spares(sources.fields, call.term)


def _is_namespace(term: Term, trace: CodeTrace) -> bool:
    """Return whether a term is a class or an imported name, as `hashlib` in `hashlib.sha256(body)` is."""
    *_, root = term.chain()
    return (
        root.kind == "name"
        and term.kind != "call"
        and (root.name[:1].isupper() or root.name in trace.entry.module.imports)
    )


def _spares(fields: set[str], call: Term) -> bool:
    """Return whether a call only reads or saves its object, or sets other fields, as `order.setNote(text)` does."""
    verb, *rest = words_in(call.name) or ("",)
    if verb == "set" and rest:
        return "".join(rest) not in fields
    labels = {property_name(term.label) for term in terms_in(call.arguments) if term.kind == "pair"}
    if labels and all(argument.kind in ("pair", "collection") for argument in call.arguments):
        return labels.isdisjoint(fields) and call.receiver.kind != "collection"
    is_saving = not call.arguments and (has_verb("commits", call.name) or has_word("lock", call.name))
    return is_saving or has_verb("reads", call.name)
