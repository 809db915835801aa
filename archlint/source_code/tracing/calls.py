"""Tells from its names what a call into unknown code does."""

from __future__ import annotations

from itertools import takewhile

from archlint.source_code.tracing.terms import CALLS, NOTHING, SELF, SETUP, Term
from archlint.source_code.vocabulary import has_part, has_verb, has_word, is_logger, is_named, plain, words_in


def is_call_named(kind: str, term: Term) -> bool:
    return term.kind in (*CALLS, "member") and is_named(kind, term.name, term.receiver.name)


def is_logging(call: Term) -> bool:
    if call.receiver is NOTHING:
        return is_named("prints", call.name) or "".join(words_in(call.name)[:1]).endswith("log")
    return has_verb("logs", call.name) and any(is_logger(term.name) for term in call.receiver.chain())


def is_getter(call: Term) -> bool:
    if call.kind != "call" or call.arguments or call.receiver in (NOTHING, SELF) or _is_action(call.name):
        return False
    return words_in(call.name)[:1] not in (("new",), ("build",), ("builder",))


def _is_action(name: str) -> bool:
    """Return whether a method without arguments does more than return a property."""
    is_verb = any(has_verb(kind, name) for kind in ("writes", "unsets")) or name == "abort" or has_word("lock", name)
    is_phrase = len(words_in(name)) > 1 and words_in(name)[-1] not in ("now", "later", "changes", "all")
    # `refund_id` is a property, although it starts with a verb.
    return name.endswith(("!", "Async")) or (is_verb and not is_phrase and not name.endswith("?"))


def is_building(call: Term) -> bool:
    """Return whether the call only prepares a client, a request or options."""
    if call.kind == "new" or is_call_named("builds a client", call) or is_named("sets a deadline", call.name):
        return True
    if _is_create_in_go(call):
        return False
    if "builder" in words_in(list(call.chain())[-1].name) and has_verb("http", call.name):
        return True  # `new Request.Builder().post(body)` only sets the method
    return has_verb("builds", call.name) or has_word("options", call.receiver.name)


def _is_create_in_go(call: Term) -> bool:
    """Return whether it is a call such as `refund.New(params)`, which creates a resource and no local object."""
    return call.name == "New" and any(argument.name.lower().endswith("params") for argument in call.arguments)


def is_sending(call: Term) -> bool:
    """Return whether the call is named like one that reaches another system."""
    if call.kind != "call" or is_building(call) or call.receiver.kind == "collection" or is_computing(call):
        return False
    has_sending_verb = has_verb("writes", call.name) or has_verb("fetches", call.name)
    return has_sending_verb or is_named("sends", call.name) or _is_create_in_go(call)


def is_computing(call: Term) -> bool:
    """Return whether the result only depends on the call's operands, as a hash does."""
    if call.name == "update":
        return call.receiver.kind in (*CALLS, "member") and is_computing(call.receiver)
    return has_verb("computes", call.name) or is_named("computes", call.name)


def is_retry(scope: Term) -> bool:
    """Return whether a loop, a wrapper or a decorator repeats the code in it after a failure."""
    if scope.kind == "loop":
        return scope.name == "retry"
    names = [term.name for term in scope.chain()]
    if any(has_word("retry runner", name) for name in names):
        return True
    names += (argument.label for argument in scope.arguments if argument.kind == "pair")
    return any(has_word("retry", name) for name in names)


def is_inert(call: Term) -> bool:
    """Return whether a call has no effect that a duplicate could repeat, even if its result isn't used.

    Examples: `log.info(text)`, `span.set_attribute(name, id)`, `message.ack()`, and `ids.append(id)` on a local list.
    """
    if joins_actions(call.name):
        return False
    if _is_telemetry(call) or is_call_named("inert", call):
        return True
    if call.receiver.kind == "collection" and SETUP not in call.receiver.scopes:
        return True
    return _is_answer(call) or _fills_local_object(call)


def joins_actions(name: str) -> bool:
    return has_word("conjunction", name)


def _is_telemetry(call: Term) -> bool:
    if call.receiver is NOTHING:
        return is_named("prints", call.name) or words_in(call.name)[:1] == ("log",)
    *methods, root = call.chain()
    if root.kind in ("name", "new") and all(is_named("metric method", method.name) for method in methods):
        return True
    last_words = ("".join(words_in(owner.name)[-1:]) for owner in call.receiver.chain())
    may_report = has_verb("reports", call.name) or not has_verb("writes", call.name)
    is_reporter = plain(call.receiver.name) == "log" or any(is_named("telemetry", word) for word in last_words)
    return is_logging(call) or (may_report and (is_reporter or has_part("logger", call.receiver.name)))


def _is_answer(call: Term) -> bool:
    is_on_response = any(is_named("response", term.name) for term in call.receiver.chain())
    return is_on_response and (is_named("answers", call.name) or has_verb("responds", call.name))


def _fills_local_object(call: Term) -> bool:
    """Return whether a call is a step of a builder, or a plain setter of new options or of headers."""
    if any(words_in(term.name)[-1:] == ("builder",) for term in takewhile(_is_unbuilt, call.receiver.chain())):
        return not has_verb("writes", call.name)
    owner = call.receiver
    is_local = owner.kind == "new" and SETUP not in owner.scopes and has_word("options", owner.name)
    return has_verb("builds", call.name) and (is_local or plain(owner.name) in ("header", "headers"))


def _is_unbuilt(term: Term) -> bool:
    return words_in(term.name) != ("build",)
