"""Reads what a step saves in a record, and which values a query selects, in the forms that ORMs and SQL have."""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from itertools import dropwhile
from typing import NamedTuple

from archlint.source_code.budget import trace_cache
from archlint.source_code.readers.markers import is_claim, is_insert
from archlint.source_code.tracing.terms import CALLS, LITERALS, NOTHING, NULL, SELF, SETUP, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_verb, has_word, is_named, plain, words_in

EXISTS = "<exists>"
"""The field that is true if there is such a row."""
STATE = "<state>"
"""The field behind `sending!` and `queued?`, whatever its name is."""
ANY_STATE = "<any>"
"""What a method such as `start!` may set. Unlike a real field, these and the keys of a cache are in brackets."""
TRUE = Term("constant", "true")
UNKNOWN = Term("opaque")

_HELD = "held lock"
_MAX_SQL_LENGTH = 2000
_SQL = re.compile(r"(?is)\s*+(select|update|insert|delete)\b.*?(?:\bfrom|\binto|(?<=update))\s++\W?(\w++)")
_SQL_FIELD = re.compile(r"(?i)\b(\w++)\W?\s*+(=|!=|<>|(?:is not|is|not in|in)\b)\s*+(\([^()]*+\)|'[^']*+'|[^\s,]++)")
_SQL_PARAMETER = re.compile(r"\?|%s|\$\d")


class FieldValues(NamedTuple):
    """Says that a field has one of these values or, if it `is_negated`, none of them."""

    field: str
    values: tuple[Term, ...]
    is_negated: bool = False


def is_set(field: str) -> FieldValues:
    return FieldValues(field, (NULL,), is_negated=True)


def is_state_field(field: str) -> bool:
    return has_word("state", field.rpartition("_")[2])


def may_be_marker(field: str) -> bool:
    """Return whether a field may say how far the work has come."""
    return field.startswith("<") or is_state_field(field) or is_state_value(field.removesuffix("_at"))


def field_name(name: str) -> str:
    """Return the words of a field, so that `is_sent`, `sent?` and `getSent` are equal."""
    return "_".join(word for word in words_in(name) if not is_named("accessor", word))


def is_state_value(name: str) -> bool:
    """Return whether a name reads like a value of an enum, such as `queued`, and not like a rule or an action."""
    words = field_name(name).split("_")
    is_participle = words[-1].endswith(("ed", "ing")) or is_named("state value", words[-1])
    return is_participle and not has_verb("changes a state", name) and not has_word("rule", name)


def constant_of(value: Term) -> Term | None:
    """Return the literal or the member of an enum that a value is, or None."""
    if value.kind == "member" and is_named("same enum", value.name) and value.name[1:].islower():
        return constant_of(value.receiver)
    if value.kind == "collection" and value.parts and SETUP in value.scopes:  # Django's choices have a label too
        return constant_of(value.parts[0])
    if value.kind in LITERALS or plain(value.name) in ("auto", "iota"):
        return value
    is_symbol = all(term.kind in ("name", "member") for term in value.chain()) and value.name[:1].isupper()
    return value if is_symbol else None


def receivers_of(term: Term) -> Iterator[Term]:
    """Yield a term and what it comes from: its receivers, the collection that it is an item of, or its query."""
    return term.walk(_sources_of)


def _sources_of(term: Term) -> Sequence[Term]:
    if query := executed_query(term):
        return [query]
    return term.parts[:2] if term.kind in ("item", "choice") else [term.receiver]


def executed_query(call: Term) -> Term | None:
    """Return the query in a call such as `session.execute(select(...))`, or None."""
    has_query = has_verb("executes", call.name) and call.arguments and call.arguments[0].kind == "call"
    return call.arguments[0] if has_query else None


def record_of(member: Term, trace: CodeTrace) -> Term:
    """Return a member's receiver. In a Ruby class, a member without one stands for an instance of that class."""
    use = trace.unresolved.get(member)
    if use is None or member.receiver is not NOTHING:
        return member.receiver
    is_in_model = any(f"class {use.owner} <" in found.module.text for found in trace.followed)
    return Term("name", use.owner) if is_in_model else NOTHING


@trace_cache(8192)
def tables_of(record: Term, trace: CodeTrace) -> frozenset[str]:
    """Return the names that a record's table may have, in the singular. They are empty if nothing shows it."""
    names: list[str] = []
    for term in receivers_of(record):
        if statement := _statement_of(term):
            names.append(statement[2])
            break
        if term.kind == "call" and term.receiver is NOTHING and term.name.endswith("!"):
            names.append(record_of(term, trace).name)
        if is_insert(term) and not is_claim(term) and (noun := _table_name("_".join(words_in(term.name)[1:]))):
            return frozenset([noun])  # `order.create_payment`
        if not has_verb("changes a state", term.name):  # its result is a count or an error
            names += (name for name, _ in trace.variables.get(term, ()))
        models = (argument for argument in term.arguments[:1] if argument.kind != "call")
        names += (model.name for model in models if model.name[:1].isupper() or plain(term.name) == "table")
        # In a handler, a variable that its `try` assigns is null.
        if term.kind not in ("call", "constant") and not term.name.isdecimal() and _table_name(term.name):
            names.append(term.name)
            break
    return frozenset(filter(None, map(_table_name, names)))


def _table_name(name: str) -> str:
    words = (word for word in words_in(name) if not is_named("no table", word) and not is_named("connection", word))
    return "" if has_verb("reads", name) or has_verb("loads", name) else re.sub("(?:ies|y|s)$", "", "".join(words))


# What is saved


@trace_cache(8192)
def saved_by(step: Step) -> list[FieldValues]:
    """Return the values that a step gives a record or a key. Saving an assignment takes a later call."""
    return list(_changes_of(step))


def _changes_of(step: Step) -> Iterator[FieldValues]:
    call = step.term
    arguments = [argument for argument in call.arguments if not is_named("cancellation", argument.name)]
    if call.kind == "pair":
        yield _assigned_by(call)
    elif statement := _statement_of(call):
        yield from _saved_by_sql(call, statement[1].lower())
    elif _is_removal(call):
        yield _removed_by(call, arguments)
    elif _stores_key(call):
        yield _stored_by(call, arguments)
    else:
        yield from _changes_of_record(step, arguments)


def _assigned_by(assignment: Term) -> FieldValues:
    """Return what `order.status = "paid"` or `seen[key] = True` sets."""
    key, value = assignment.parts
    field = field_name(key.name) if key.kind == "text" else key_field(key)
    return FieldValues(field, (value,))


def _is_removal(call: Term) -> bool:
    return has_verb("unsets", call.name) or has_verb("deletes", call.name) or plain(call.name) == "unlock"


def _removed_by(call: Term, arguments: Sequence[Term]) -> FieldValues:
    """Return what a removal changes: a record's state, a key, a whole row, or else a lock."""
    only_unsets = has_verb("unsets", call.name) and not has_verb("deletes", call.name)
    if only_unsets and not arguments and is_looked_up(call.receiver):
        return FieldValues(ANY_STATE, (UNKNOWN,))  # `order.release!`
    if is_keyed(call):
        return FieldValues(key_field(call.arguments[0]), (NULL,))  # `cache.delete(key)`
    if _deletes_row(call, arguments):
        return FieldValues(EXISTS, (NULL,))  # `payment.destroy`
    return FieldValues(_HELD, (NULL,))


def _deletes_row(call: Term, arguments: Sequence[Term]) -> bool:
    if not has_verb("deletes", call.name) or _nouns_of(call):
        return False
    # `options.delete(:name)` only removes an entry.
    return all(argument.kind != "text" for argument in arguments)


def _stores_key(call: Term) -> bool:
    return is_keyed(call) and (has_verb("stores", call.name) or is_claim(call))


def _stored_by(call: Term, arguments: Sequence[Term]) -> FieldValues:
    """Return the key and the value of `cache.set(key, value)`. Any other command sets its key to true."""
    has_value = plain(call.name) == "set" and len(arguments) > 1
    value = arguments[1] if has_value else TRUE
    return FieldValues(key_field(call.arguments[0]), (value,))


def _changes_of_record(step: Step, arguments: Sequence[Term]) -> Iterator[FieldValues]:
    """Yield what the method of a model or a record sets."""
    call = step.term
    if is_insert(call):  # `Payment.create(status="new")`
        yield FieldValues(EXISTS, (TRUE,))
        yield from _entries(arguments, "saved values")
    elif has_verb("changes a state", call.name) or is_update(call):  # `order.update(status="paid")`
        yield from _updates(call, arguments)
    elif has_verb("commits", call.name):  # `orders.save({ status: "paid" })`
        literals = [argument for argument in arguments if argument.kind == "collection"]
        yield from _entries(literals, "saved values")
    else:
        yield from _changes_of_state(step, arguments)


def _changes_of_state(step: Step, arguments: Sequence[Term]) -> Iterator[FieldValues]:
    """Yield the state that a call names, as `order.paid!` does, or an unknown one after an event."""
    call = step.term
    if call.name.endswith("!") and not arguments and is_state_value(call.name):
        yield FieldValues(STATE, (Term("text", call.name),))
    elif step.is_statement and _may_be_event(call):
        yield FieldValues(ANY_STATE, (UNKNOWN,))


def _may_be_event(call: Term) -> bool:
    """Return whether a call may be an event of a record's state machine, such as `start!` or `submit()`."""
    is_plain_verb = len(words_in(call.name)) == 1 and not call.arguments and is_looked_up(call.receiver)
    is_harmless = has_verb("reads", call.name) or is_named("reloads", call.name)
    return (is_plain_verb or call.name.endswith("!")) and not is_harmless


def is_update(call: Term) -> bool:
    """Return whether a call updates rows. In SQLAlchemy, a later call has the values."""
    calls = call.chain() if call.name == "values" else [call]
    return call.kind == "call" and any(has_word("update", term.name) for term in calls)


def is_query(call: Term) -> bool:
    """Return whether a call's result says if it has found or changed a row.

    Examples: `Payment.find_by(order: order)`, `cursor.rowcount` and `cache.get(key)`.
    """
    if is_named("result", call.name) or _is_query_method(call):
        return True
    return is_sql(call) or is_keyed(call)


def _is_query_method(call: Term) -> bool:
    """Return whether a call asks another object to read or write rows, and is no predicate such as `has_items?`."""
    is_on_store = call.kind == "call" and call.receiver not in (NOTHING, SELF)
    if not is_on_store or call.name.endswith("?"):
        return False
    has_query_verb = any(has_verb(kind, call.name) for kind in ("looks up", "loads", "fetches", "writes"))
    return has_query_verb or is_update(call)


def is_looked_up(record: Term) -> bool:
    """Return whether a record comes from a query that has nothing to return if no row matches.

    Example: `Order.objects.get(id=order_id)`, but not `get_or_create(...)`.
    """
    calls = [term.name for term in receivers_of(record) if term.kind == "call" and not is_keyed(term)]
    query = list(dropwhile(lambda name: not has_verb("selects", name), reversed(calls)))  # without what connects
    return bool(query) and not is_named("filter", record.name) and not any(has_word("new row", name) for name in query)


def needs_row(call: Term) -> bool:
    """Return whether an update raises if it selects no row. Only Prisma's does, with one argument for everything."""
    return call.name == "update" and len(call.arguments) == 1 and _selection_of(call) is not NOTHING


def is_keyed(call: Term) -> bool:
    """Return whether a call reads or writes a cache or a set, by its first argument.

    Example: `cache.get(key)`, or `store.get(f"paid:{order_id}")` on any receiver.
    """
    if not call.arguments or call.receiver is NOTHING:
        return False
    is_url = call.arguments[0].kind == "template" and "/" in call.arguments[0].parts[0].name
    has_key = is_named("key command", call.name) and call.arguments[0].kind == "template" and not is_url
    return has_key or any(has_word("key store", term.name) for term in call.receiver.chain())


def key_field(key: Term) -> str:
    return f"<{key.spelling}>"


def _nouns_of(call: Term) -> list[str]:
    """Return the words after a call's verb that may name a field."""
    return [word for word in words_in(call.name)[1:] if not is_named("any field", word)]


def _updates(call: Term, arguments: Sequence[Term]) -> Iterator[FieldValues]:
    nouns = _nouns_of(call)
    selection = _selection_of(call)
    entries = list(_entries([argument for argument in arguments if argument is not selection], "saved values"))
    if entries:
        yield from entries
    elif nouns and arguments and has_verb("names a field", call.name):  # `setStatus(SENT)`
        yield FieldValues("_".join(nouns), (arguments[-1],))
    elif not nouns and arguments and arguments[0].kind == "text" and has_verb("names a field", call.name):
        # `update_column(:status, :sent)`, `touch(:sent_at)`
        yield FieldValues(field_name(arguments[0].name), (arguments[1] if arguments[1:] else TRUE,))
    elif nouns or not is_update(call) or len(arguments) > 1:
        yield FieldValues(ANY_STATE, (UNKNOWN,))


def _entries(arguments: Sequence[Term], holders: str) -> Iterator[FieldValues]:
    """Yield the named values in arguments, including those under a label in the list `holders`."""
    for argument in arguments:
        if argument.kind in ("collection", "new"):
            yield from _entries(argument.parts, holders)
        elif argument.kind == "pair" and is_named(holders, argument.label):
            yield from _entries(argument.parts[1:], holders)
        elif argument.kind == "pair" and not is_named("query option", argument.label):
            field, _, operator = argument.label.partition("__")
            yield _compared(field, operator, argument.parts[1])


def _saved_by_sql(call: Term, verb: str) -> Iterator[FieldValues]:
    if verb in ("insert", "delete"):
        yield FieldValues(EXISTS, (TRUE if verb == "insert" else NULL,))
    elif verb == "update":
        yield from (found for found, is_filter in _sql_fields(call) if not is_filter)


# What is selected


def selected_by(query: Term) -> Iterator[FieldValues]:
    """Yield what the rows of a query must have. A filter that isn't understood has the value UNKNOWN."""
    for call in receivers_of(query):
        is_negated = has_word("negation", call.name)
        is_on_table = call.receiver.name[:1].isupper() or call.receiver.name.endswith("s")
        if call.kind == "member" and is_on_table and is_state_value(call.name):  # a scope, such as `Payout.queued`
            yield FieldValues(STATE, (UNKNOWN,))
        elif call.kind == "call":
            yield from (found._replace(is_negated=found.is_negated != is_negated) for found in _filters(call))


def _filters(call: Term) -> Iterator[FieldValues]:
    """Yield what one call of a query requires of its rows."""
    first = call.arguments[0] if call.arguments else NOTHING
    if _has_sql_filter(call, first):
        yield from _selected_by_sql(call)
    elif is_keyed(call):  # `cache.get(key)`
        yield is_set(key_field(first))
    elif _changes_rows(call):  # `updateMany({ where: { status: "new" }, data })`
        yield from _entries([_selection_of(call)], "filters")
    elif first.kind == "text" and has_word("where", call.name):
        yield _positional_filter(call)
    else:
        yield from _filters_of_lookup(call)


def _has_sql_filter(call: Term, first_argument: Term) -> bool:
    """Return whether a call has an SQL statement, or a part of one: `where("status = ?", status)`."""
    return is_sql(call) or (first_argument.kind == "text" and " " in first_argument.name)


def _selected_by_sql(call: Term) -> Iterator[FieldValues]:
    return (found for found, is_filter in _sql_fields(call) if is_filter)


def _changes_rows(call: Term) -> bool:
    return has_verb("writes", call.name) or is_update(call) or is_claim(call)


def _positional_filter(call: Term) -> FieldValues:
    """Return the filter of `where("status", "paid")`, `where("status", "!=", "paid")` or `whereNull("paid_at")`."""
    arguments = call.arguments
    operator = arguments[1].name if len(arguments) == 3 else ""
    value = NULL if has_word("null", call.name) else arguments[-1]
    return _compared(arguments[0].name, operator, value)


def _filters_of_lookup(call: Term) -> Iterator[FieldValues]:
    """Yield the filters in a lookup's named arguments, then those in its expressions, and then that in its name."""
    arguments = call.arguments
    yield from _entries(arguments, "filters")  # `filter(status="new")`
    for argument in arguments:
        yield from _filters_of_expression(argument)
    if "by" in words_in(call.name) and has_word("state", call.name):  # `findByStatus(NEW)`
        state = arguments[-1] if arguments else UNKNOWN
        yield FieldValues(STATE, (state,))


def _filters_of_expression(expression: Term) -> Iterator[FieldValues]:
    for term in expression.walk(_conditions_in):
        if term.kind == "operation" and term.parts[0].kind == "member":  # `Order.status == "new"`
            yield _compared(term.parts[0].name, term.name, term.parts[-1])
        elif term.kind in CALLS and term.arguments:  # `Order.status.in_(...)`, `Q(status=...)`
            for part in term.parts:
                yield FieldValues(field_name(part.label), (UNKNOWN,))


def _conditions_in(term: Term) -> Sequence[Term]:
    is_combined = term.name.rstrip("_") in ("&", "|", "and", "or")
    return term.parts if is_combined or term.kind in ("callback", "choice") else ()


def _selection_of(update: Term) -> Term:
    """Return the argument that selects the rows of an update, or NOTHING.

    Example: the `where` of `update({ where: { id }, data })`, or `{ id }` in `updateOne({ id }, { status })`.
    """
    literals = [argument for argument in update.arguments if argument.kind == "collection"]
    labelled = (entry for literal in literals for entry in literal.parts if is_named("filters", entry.label))
    return next(labelled, literals[0] if len(literals) > 1 and update.arguments[0] is literals[0] else NOTHING)


def _compared(field: str, operator: str, value: Term) -> FieldValues:
    if value.kind == "collection" and [part.kind for part in value.parts] == ["pair"]:  # `{ not: "paid" }`
        return _compared(field, value.parts[0].label, value.parts[0].parts[1])
    if operator == "isnull":
        return FieldValues(field_name(field), (NULL,), value.name != "true")
    is_negated = operator in ("!=", "<>") or has_word("negation", operator)
    if not is_negated and operator.strip("$=").lower() not in ("", "in", "is", "eq", "equals", "exact", "set"):
        return FieldValues(field_name(field), (UNKNOWN,))
    return FieldValues(field_name(field), value.parts if value.kind == "collection" else (value,), is_negated)


# SQL


def _sql_of(call: Term) -> Term:
    """Return the first argument that is a text with several words, or NOTHING."""
    heads = (argument.parts[0] if argument.kind == "template" else argument for argument in call.arguments[:2])
    return next((head for head in heads if head.kind == "text" and " " in head.name), NOTHING)


def _statement_of(call: Term) -> re.Match[str] | None:
    """Return the verb and the table of a call's SQL statement, or None."""
    return _SQL.match(_sql_of(call).name[:_MAX_SQL_LENGTH])


def is_sql(call: Term) -> bool:
    return _statement_of(call) is not None


def _sql_fields(call: Term) -> Iterator[tuple[FieldValues, bool]]:
    """Yield each assignment and comparison in a call's SQL, and whether it selects rows."""
    text = _sql_of(call)
    sql = text.name[:_MAX_SQL_LENGTH]
    later = call.arguments[call.arguments.index(text) + 1 :] if text in call.arguments else ()
    parameters = later[0].parts if later and later[0].kind == "collection" else later
    for match in _SQL_FIELD.finditer(sql):
        before = sql[: match.start()].lower()
        position = len(_SQL_PARAMETER.findall(before))
        words = match[3].strip("()").split(",") if match[3].startswith("(") else [match[3]]
        values = [_sql_value(word.strip(), position + index, parameters) for index, word in enumerate(words)]
        is_filter = "where" in before or not is_sql(call)
        listed = UNKNOWN if is_filter and " or " in sql.lower() else Term("collection", parts=values)
        yield _compared(match[1], match[2], listed), is_filter


def _sql_value(word: str, position: int, parameters: Sequence[Term]) -> Term:
    if _SQL_PARAMETER.fullmatch(word):
        index = int(word[1]) - 1 if word.startswith("$") else position
        return parameters[index] if 0 <= index < len(parameters) else UNKNOWN
    if word.lower() in ("null", "true", "false"):
        return Term("constant", word.lower())
    if word.startswith("'") or word.isdecimal():
        return Term("number" if word.isdecimal() else "text", word.strip("'"))
    return Term("call", "now", [NOTHING]) if word.lower().startswith(("now", "current_")) else UNKNOWN
