"""Finds the writes in a trace that a retry may duplicate: payments without a key, and writes that have one."""

from __future__ import annotations

from collections.abc import Sequence
from functools import lru_cache

from msgspec import Struct

from archlint.knowledge.retries import PaymentMethod, PaymentProvider
from archlint.source_code.readers.arguments import PassedValue, chain_end, values_reaching
from archlint.source_code.readers.sent_key import SentKey, is_empty, is_free_data, main_key
from archlint.source_code.readers.stability import changing_terms, is_id_of_new_row, is_stored
from archlint.source_code.retries.attempts import AttemptTracer
from archlint.source_code.retries.payments import (
    is_one_of,
    method_name,
    moves_money,
    payment_at,
    payment_method,
    provider_of,
    refunds_everything,
)
from archlint.source_code.retries.signs import has_sign
from archlint.source_code.tracing.calls import is_building, is_computing, is_sending
from archlint.source_code.tracing.terms import CALLS, LITERALS, NOTHING, SELF, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_part, has_verb, has_word, is_named, plain


class TracedWrite(Struct, frozen=True):
    """A write, with the `key` that it sends. Without one, it is a `payment` that certainly has none.

    It `is_doubtful` if a second one may change nothing.
    """

    step: Step
    key: SentKey | None
    provider: PaymentProvider | None = None
    payment: PaymentMethod | None = None
    is_doubtful: bool = False


@lru_cache(maxsize=1)
def writes_in(tracer: AttemptTracer) -> list[TracedWrite]:
    writes: dict[Term, TracedWrite] = {}
    for step in tracer.trace.steps:
        # A call on the response, such as `raise_for_status`, has the request's values too.
        if writes.keys().isdisjoint(step.term.chain()) and (write := _write_at(step, tracer)):
            writes[step.term] = write
    return list(writes.values())


def is_exposed(tracer: AttemptTracer) -> bool:
    """Return whether a retry in a caller may duplicate a write. A key that no caller can renew rules that out."""
    trace = tracer.trace
    keys_of_writes = (term for write in writes_in(tracer) if write.key for term in write.key.keys)
    if any(_may_be_renewed(key, trace) for key in keys_of_writes):
        return True
    has_key = has_sign("certain key", trace.entry.text)
    for step in trace.steps:
        provider, payment = _payment_of(step.term, tracer)
        keys = keys_reaching(step, trace) if has_key or payment or step.term is trace.result else []
        if provider and payment:
            keys = [passed for passed in keys if passed.name == plain(provider.key) and not is_empty(passed.value)]
            if not keys:
                return True
        else:
            keys = [passed for passed in keys if _is_for_request(passed, step, trace)]
        if any(_may_be_renewed(passed.value, trace) for passed in keys):
            return True
    return False


def _is_for_request(key: PassedValue, step: Step, trace: CodeTrace) -> bool:
    """Return whether a helper prepares a key for its caller's request. Many other keys only go into a database."""
    if _is_header(key):
        return True
    literal = trace.result.walk(lambda term: term.parts if term.kind in ("pair", "collection", "new") else ())
    return step.term is trace.result and key.holder in literal and any(changing_terms(key.value, trace))


def _is_header(passed: PassedValue) -> bool:
    return "-" in passed.labels[-1]


def _may_be_renewed(key: Term, trace: CodeTrace) -> bool:
    """Return whether a key is generated, or contains an argument of the traced function or a new row's ID."""

    def parts_of(term: Term) -> Sequence[Term]:
        is_field = term.kind == "member" and not has_part("key", term.name) and not is_computing(term)
        return () if is_field or is_stored(term) else term.parts

    may_differ = any(term.kind == "input" or is_id_of_new_row(term, None, trace) for term in key.walk(parts_of))
    return may_differ or any(changing_terms(key, trace))


def _may_write(call: Term) -> bool:
    return is_sending(call) or (call.kind == "call" and call.name == "New")


def _payment_of(call: Term, tracer: AttemptTracer) -> tuple[PaymentProvider | None, PaymentMethod | None]:
    """Return the provider that a call goes to, and the payment that it may make."""
    if not _may_write(call):
        return None, None
    if provider := provider_of(call, tracer.code):
        return provider, payment_method(call, provider, tracer.code)
    is_post = method_name(call.name) == "post" and bool(call.arguments)
    return (payment_at(call.arguments[0].name) if is_post else None) or (None, None)


def _write_at(step: Step, tracer: AttemptTracer) -> TracedWrite | None:
    call = step.term
    trace = tracer.trace
    if not _may_write(call):
        return None
    provider, payment = _payment_of(call, tracer)
    if provider and payment:
        return _payment_at(step, provider, payment, trace)
    if provider and is_one_of(call.name, provider.repeatable):
        return None
    sending = chain_end(step, trace)
    keys = keys_reaching(sending, trace)
    if not keys or _only_reads(sending, trace) or not (provider or _leaves_application(step, sending, keys, tracer)):
        return None
    methods = _method_names(sending, trace)
    if has_verb("updates", call.name) or any(is_named("repeatable method", name) for name in methods):
        return None
    is_patch = any(is_named("partial update", name) for name in methods)
    return TracedWrite(step, SentKey(trace, sending, main_key(keys)), provider, is_doubtful=is_patch)


def _method_names(sending: Step, trace: CodeTrace) -> list[str]:
    """Return the names that may give a request's HTTP method: its calls, their first arguments, and `method`.

    Examples: `client.put(url)`, `client.Do(http.NewRequest("PUT", url, body))` and `fetch(url, { method: "PUT" })`.
    """
    calls = [*sending.term.chain(), *_requests_in(sending.term)]
    names = [call.name for call in calls]
    for call in calls:
        names += (argument.name for argument in call.arguments[:2])
    for passed in values_reaching(sending, trace):
        is_in_payload = is_named("payload", passed.labels[0])
        if not is_in_payload and is_named("method option", passed.name):
            names.append(passed.value.name)
    return names


def _requests_in(call: Term) -> list[Term]:
    """Return the calls and members in a call that build a request, at any depth."""

    def parts_of(term: Term) -> Sequence[Term]:
        return [part for part in term.parts if part.kind in (*CALLS, "member")]

    return [term for term in call.walk(parts_of) if _is_request(term)]


def _is_request(term: Term) -> bool:
    """Return whether a term is like `http.NewRequest(...)`, or is chained to such a term."""
    return any(has_word("request", link.name) for link in term.chain())


def _payment_at(step: Step, provider: PaymentProvider, payment: PaymentMethod, trace: CodeTrace) -> TracedWrite | None:
    is_full_refund = refunds_everything(step, provider, payment, trace)
    if is_full_refund or not moves_money(step, payment, trace):
        return None
    keys = [passed for passed in keys_reaching(step, trace) if passed.name == plain(provider.key)]
    key = SentKey(trace, step, main_key(keys)) if keys else None
    if key and key.keys:
        return TracedWrite(step, key, provider, payment, is_full_refund is None)
    if _may_hide_key(step, provider, trace):
        return None
    return TracedWrite(step, None, provider, payment, is_full_refund is None)


def keys_reaching(step: Step, trace: CodeTrace) -> list[PassedValue]:
    values = values_reaching(step, trace) if _mentions_key(trace) else ()
    return [passed for passed in values if has_part("certain key", passed.name) and not is_free_data(passed)]


@lru_cache(maxsize=1)
def _mentions_key(trace: CodeTrace) -> bool:
    return any(has_sign("certain key", definition.text) for definition in trace.followed)


def _only_reads(step: Step, trace: CodeTrace) -> bool:
    call = step.term
    values = [passed.value.name for passed in values_reaching(step, trace)]
    if any(has_verb("writes", term.name) for term in call.chain() if term.kind == "call"):
        return any(value in ("GET", "Get", "MethodGet") for value in values)  # such as `Do(request)`
    if is_named("sends", call.name) or call.name == "New":
        return False
    names = *values, *(argument.name for argument in call.arguments)
    return not any(has_word("write method", name) for name in names)


def _leaves_application(step: Step, sending: Step, keys: Sequence[PassedValue], tracer: AttemptTracer) -> bool:
    """Return whether a key is sent to another system. One that is saved or queued is meant for a later write."""
    if is_building(step.term) or has_word("options", step.term.receiver.name):
        return False
    if any(map(_is_header, keys)):
        return True
    names = [term.name for term in sending.term.chain()]
    use = tracer.trace.unresolved.get(step.term)
    is_own = step.term.receiver in (NOTHING, SELF) or bool(use and tracer.code.resolve(use, None))
    is_model = step.term.receiver.kind != "new" and names[-1][:1].isupper() and not has_verb("http", step.term.name)
    return not is_own and not is_model and not any(has_word("storage", name) for name in names)


def _may_hide_key(step: Step, provider: PaymentProvider, trace: CodeTrace) -> bool:
    """Return whether an argument comes from code that the trace doesn't show.

    Example: `stripe.Charge.create(**params)`, where `params` is a parameter of the traced function.
    """
    arguments = _arguments_for_key(step.term, provider, trace)
    handed_out = _handed_to_helpers(step, trace)
    return any(argument in handed_out or is_open(argument, trace) for argument in arguments)


def _arguments_for_key(call: Term, provider: PaymentProvider, trace: CodeTrace) -> Sequence[Term]:
    """Return the arguments of a payment that may hold its key."""
    grammar = trace.entry.module.grammar
    arguments = _without_id_and_amount(call)
    if grammar.name in provider.key_in_params:
        return arguments
    # In Ruby, an unresolved name is a helper, which may also cap the amount.
    if "bare-calls" in grammar.traits and any(argument.kind == "name" for argument in arguments):
        return arguments
    # The key follows the parameters, as in `create(params, options)`. `create(...args)` may have both.
    if arguments and arguments[0].kind == "spread":
        return arguments
    return arguments[1:]


def _without_id_and_amount(call: Term) -> Sequence[Term]:
    """Return a call's arguments, except for those in `refund(id, amount)` and `capture(id, amount)`."""
    if method_name(call.name) not in ("refund", "capture"):
        return call.arguments
    return [argument for argument in call.arguments[1:] if not has_word("amount", argument.name)]


def _handed_to_helpers(step: Step, trace: CodeTrace) -> set[Term]:
    """Return what the statements before a step give to helpers that may change it: `add_key(params)`."""
    arguments: set[Term] = set()
    for earlier in trace.steps[: step.order]:
        if earlier.is_statement and earlier.term.receiver in (NOTHING, SELF):
            arguments.update(earlier.term.arguments)
    return arguments


def is_open(options: Term, trace: CodeTrace) -> bool:
    """Return whether options may have entries that the trace doesn't show."""

    def parts_of(term: Term) -> Sequence[Term]:
        if term.kind == "pair":
            return term.parts[1:] if has_word("options", term.label) else ()
        if term.kind not in ("collection", "new", "choice", "spread"):
            return ()
        merges = (change.term for change in trace.changes.get(term.identity, ()) if len(change.term.arguments) == 1)
        added = [call.arguments[0] for call in merges if plain(call.name) in ("update", "merge")]
        return *(term.arguments if term.kind == "new" else term.parts), *added

    return not all(map(_is_known, options.walk(parts_of)))


def _is_known(term: Term) -> bool:
    if term.kind == "pair":
        return term.parts[0].kind == "text"
    if term.kind in (*LITERALS, "template", "collection", "new", "choice", "spread"):
        return True
    names = [step.name for step in term.chain()]
    is_request = any(step.kind == "new" and step.name.endswith("Request") for step in term.chain())
    is_built_here = is_request or "builder" in names
    return is_built_here or any(is_named("cancellation", name) or is_named("no options", name) for name in names)
