"""Finds the lookup behind a duplicate check, and the step that saves what it looks for."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from itertools import takewhile

from archlint.source_code.budget import spend, trace_cache
from archlint.source_code.readers.quantities import quantity_of
from archlint.source_code.tracing.calls import is_building, is_computing, is_inert, is_sending
from archlint.source_code.tracing.terms import CALLS, NOTHING, SELF, SETUP, Term
from archlint.source_code.tracing.trace import CodeTrace, Step, is_error
from archlint.source_code.vocabulary import has_part, has_verb, has_word, is_named, plain, words_in

_TABLE = re.compile(r"\b(?:from|into|update)\s+[\"`]?([\w.]+)", re.IGNORECASE)
_UPDATE = re.compile(r"^\s*update\b.*?\bset\b(.*?)\bwhere\b(.*)", re.IGNORECASE | re.DOTALL)
_MAX_SQL_LENGTH = 2000
_FILLERS = frozenset({"is", "has", "get", "set", "at", "was", "by", "id", "as", "async", "already"})


def lookup_terms(test: Term, trace: CodeTrace) -> list[Term]:
    """Return what a test examines: its operands and their receivers, but not the arguments of a query.

    Example: `cache.get(key)` and `cache`, but not `key`, in `if cache.get(key):`.
    """

    def parts_of(term: Term) -> Sequence[Term]:
        if term.kind == "raises":
            writes = [step.term for step in trace.tried[term] if may_write(step)]
            return ([write for write in writes if has_verb("inserts", write.name) or is_sending(write)] or writes)[:1]
        if term.kind in CALLS:
            return term.receiver, *(argument for argument in term.arguments if is_error(argument, trace))
        return term.parts

    return list(test.walk(parts_of))


@trace_cache(8192)
def meaning_of(term: Term) -> int:
    """Return a test's spelling, regardless of how numbers are written, cancellation tokens and the order of filters."""
    if term.kind != "input" and (quantity := quantity_of(term)):
        return hash(quantity)
    filters = list(takewhile(lambda call: call.kind == "call" and is_named("filter", call.name), term.chain()))
    if filters:
        conditions = frozenset((call.name, *map(meaning_of, call.arguments)) for call in filters)
        return hash((conditions, meaning_of(filters[-1].receiver)))
    parts = [part for part in term.parts if not (part in term.arguments and is_named("cancellation", part.label))]
    if is_claim(term):  # what it saves beside the key doesn't decide whether it succeeds
        stored = parts[2:3] if is_named("stores a value", term.name) else []
        parts = [part for part in parts if part.label != "defaults" and (part not in stored or part.kind == "pair")]
    stand_ins = (Term("pair" if part.kind == "pair" else "text", str(meaning_of(part))) for part in parts)
    return Term(term.kind, " ".join(term.name.split()), stand_ins).spelling


def is_failure(test: Term, trace: CodeTrace) -> bool:
    """Return whether a test is about an error other than a duplicate."""
    return is_error(test, trace) or (test.kind == "raises" and not has_word("duplicate", test.name))


def is_claim(call: Term) -> bool:
    """Return whether a call saves a marker only if there is none, as `SET NX` does."""
    if call.kind != "call":
        return False
    names = [call.name, *(term.label for term in _options_of(call))]
    names += (term.parts[1].name for term in _options_of(call) if term.kind == "pair")
    is_named_so = any(is_named("claim", name) or has_part("claim", name) for name in names)
    return is_named_so or _is_conditional_update(call)


def is_insert(call: Term) -> bool:
    """Return whether a call may add a row. `save` only does if its record is new."""
    if call.kind != "call" or is_named("repeatable method", call.name):
        return False
    has_new_row = any(part.kind == "new" for part in call.parts)
    is_saving = has_verb("inserts", call.name) and (has_new_row or not has_verb("commits", call.name))
    return is_saving or (is_claim(call) and not _is_conditional_update(call))


def locks_row(term: Term) -> bool:
    """Return whether a step of a query locks what it reads, as `SELECT ... FOR UPDATE` does."""
    names = [term.name, *(option.label for option in _options_of(term))]
    return any(is_named("row lock", name) or " for update" in name.lower() for name in names)


def _is_conditional_update(call: Term) -> bool:
    """Return whether an update selects its rows by a field that it sets.

    Example: `UPDATE orders SET paid = true WHERE id = ? AND paid = false`.
    """
    for option in _options_of(call):
        if option.kind == "text" and (update := _UPDATE.search(option.name[:_MAX_SQL_LENGTH])):
            return not set(re.findall(r"\b(\w+)\s*=", update[1])).isdisjoint(re.findall(r"\w+", update[2]))
    if "update" not in words_in(call.name):
        return False

    def parts_of(term: Term) -> Sequence[Term]:
        return term.parts if term.kind in ("collection", "pair") or term in call.chain() else ()

    # A filter may be spelt `sent_at__isnull`, or `sent_at IS NULL`.
    texts = [term.name for term in call.walk(parts_of) if term.kind == "text"]
    words = Counter(word for text in texts for word in set(re.split(r"__|\W+", text)) if word)
    return any(words[text] > 1 for text in texts)


def _options_of(call: Term) -> Iterator[Term]:
    """Yield a call's arguments and the items of its literals, except options that are switched off."""
    for argument in call.arguments:
        for term in argument.walk(lambda outer: outer.parts if outer.kind in ("collection", "template", "new") else ()):
            if term.kind != "pair" or term.parts[1].name != "false":
                yield term


@trace_cache(8192)
def may_write(step: Step) -> bool:
    """Return whether a step may have a lasting effect.

    Example: `orders.save(order)` or `mailer.welcome(user)`, but not `orders.find(id)` or `res.send(body)`.
    """
    call = step.term
    if call.kind != "call" or SETUP in call.scopes:
        return False
    if is_inert(call) or _is_local(call) or _is_response(call):
        return False
    if _is_known_write(call):
        return True
    return _is_used_as_write(step)


def _is_local(call: Term) -> bool:
    """Return whether a call only computes a value or wraps other code: `json.dumps(order)`, `db.transaction(f)`."""
    return is_computing(call) or has_word("wrapper", call.name)


def _is_response(call: Term) -> bool:
    """Return whether a call answers a request or ends a delivery, as `res.send(body)` and `message.ack()` do."""
    return has_verb("responds", call.name) or any(is_named("response", term.name) for term in call.receiver.chain())


def _is_known_write(call: Term) -> bool:
    """Return whether a call is a claim, has a verb that writes, or is a request that may write."""
    if is_claim(call):
        return True
    if has_verb("writes", call.name) and not is_building(call):
        return True
    # JavaScript's `fetch(url)`, unlike `cache.fetch(key)`, and Go's `refund.New(params)`.
    is_global_fetch = call.name == "fetch" and call.receiver is NOTHING
    return (is_global_fetch or call.name == "New") and is_sending(call)


def _is_used_as_write(step: Step) -> bool:
    """Return whether a call that is no known write may be one, because it has arguments or its result isn't used."""
    call = step.term
    if step.is_statement and call.arguments and has_verb("loads", call.name):
        return True  # `loadFunds(...)` is no read, because its result isn't used
    if has_verb("reads", call.name) or call.name.endswith("?"):
        return False
    if step.is_statement:
        return True
    return bool(call.arguments) and not is_building(call)


def store_of(term: Term) -> object:
    """Return what identifies the table, cache or object that a step works on, or None."""
    for call in term.chain():
        for option in _options_of(call):
            if option.kind == "text" and (table := _TABLE.search(option.name)):
                return table[1].lower()
    owners = [owner for owner in term.receiver.chain() if owner is not SELF]
    if not owners:
        return None
    # In `db.receipts.where(...).first()`, it is what precedes the first call.
    root, *rest = reversed(owners)
    names = [plain(root.name)]
    for owner in rest:
        if owner.kind != "member":
            return *names, *(argument.name for argument in owner.arguments[:1] if plain(owner.name) == "table")
        names += [plain(owner.name)] if owner.name != "objects" else []
    return tuple(names)


def markers_of(lookups: Sequence[Term], trace: CodeTrace, *, may_guess: bool = True) -> list[Step]:
    """Return the steps that write to what the lookups read: the same store, or the field that is tested.

    Failing that, it may guess from a verb such as `mark`.

    Example: `cache.set(key, 1)` for `cache.get(key)`, and `order.paid = True` for `order.paid`.
    """
    spend(len(trace.steps))
    queries = [term for term in lookups if _is_query(term)]
    topics = _topics_of(lookups, queries)
    stores = set(map(store_of, queries)) - {None}
    writes = _possible_markers(lookups, trace)
    by_name = [step for step in writes if _sets_any_topic(step, topics)]
    in_store = [step for step in writes if _is_in_store(step, stores)]
    if by_name:
        return by_name
    if in_store:
        return in_store
    return _guessed_markers(writes) if may_guess else []


def _is_query(term: Term) -> bool:
    return term.kind in ("call", "index") and SETUP not in term.scopes


def _topics_of(lookups: Sequence[Term], queries: Sequence[Term]) -> list[set[str]]:
    """Return the telling words of each tested field, and of each query that has no store.

    Example: "paid" for `order.is_paid`, and "sent" for `already_sent(id)`.
    """
    without_store = [query for query in queries if query.receiver in (NOTHING, SELF)]
    named = [*_tested_fields(lookups), *without_store]
    topics = [set(words_in(term.name)) - _FILLERS for term in named]
    return [words for words in topics if words]


def _tested_fields(lookups: Sequence[Term]) -> list[Term]:
    """Return the fields at the end of each chain: `paid`, but not `invoice`, in `order.invoice.paid`."""
    # A test of a field's size is a test of that field.
    inner = {term.receiver for term in lookups if term.name != "count"}
    return [term for term in lookups if term not in inner and _is_field(term)]


def _is_field(term: Term) -> bool:
    """Return whether a term is a record's field, unlike `task.Result`, `row[0]` or `rows.first`."""
    if term.kind != "member" or term.name == "Result" or term.name.isdigit():
        return False
    return not has_verb("reads", term.name) or len(words_in(term.name)) > 1


def _possible_markers(lookups: Sequence[Term], trace: CodeTrace) -> list[Step]:
    """Return the steps that may write or that assign a member, other than the lookups and the trace's result."""
    spellings = {term.spelling for term in lookups}
    steps = []
    for step in trace.steps:
        if step.term.spelling in spellings or step.term is trace.result:
            continue
        is_assignment = step.term.kind == "pair" and SETUP not in step.term.scopes
        if may_write(step) or is_assignment:
            steps.append(step)
    return steps


def _sets_any_topic(step: Step, topics: Sequence[set[str]]) -> bool:
    """Return whether a step's name, or a text that it is given, has all the words of a topic: `mark_paid(order)`."""
    return any(topic <= words for topic in topics for words in _names_set_by(step))


def _guessed_markers(writes: Sequence[Step]) -> list[Step]:
    return [step for step in writes if has_verb("marks", step.term.name)]


def commits(step: Step, marker: Step) -> bool:
    """Return whether a step saves the object or the session that a marker was added to.

    Example: `order.save()` after `order.paid = True`, or `session.commit()` after `session.add(receipt)`.
    """
    if step.order <= marker.order or not has_verb("commits", step.term.name):
        return False
    owners = {owner.identity for owner in marker.owner.chain()}
    return any(part.identity in owners for part in step.term.parts)


def _names_set_by(step: Step) -> Iterator[set[str]]:
    def parts_of(term: Term) -> Sequence[Term]:
        if term is step.term and term.kind == "call":
            return term.arguments
        return term.parts if term.kind in ("collection", "pair") else ()

    for term in step.term.walk(parts_of):
        if term is step.term or term.kind == "text":
            yield set(words_in(term.name))


def _is_in_store(step: Step, stores: set[object]) -> bool:
    term = step.term if step.term.kind == "call" else Term("index", parts=[step.owner])
    if store_of(term) in stores:
        return True
    # `session.add(Receipt(...))` saves to the store of `Receipt.find(...)`.
    return any((plain(argument.name),) in stores for argument in term.arguments if argument.kind == "new")
