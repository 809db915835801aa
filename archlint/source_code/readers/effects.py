"""Tells the calls that are known to have no effect from all others.

A name only counts as a whole. Its first word shows nothing, as in `get_or_create` and `fetch_and_charge`.
"""

from __future__ import annotations

import re
from itertools import takewhile

from archlint.source_code.budget import spend, trace_cache
from archlint.source_code.readers.markers import is_claim
from archlint.source_code.tracing.calls import is_call_named, is_inert, joins_actions
from archlint.source_code.tracing.terms import CALLS, NOTHING, SETUP, Term
from archlint.source_code.tracing.trace import CodeTrace, Step
from archlint.source_code.vocabulary import has_verb, is_named, words_in

_SELECT = re.compile(r"\s{0,200}select\s(?:count\(|[^(]){1,500}?\sfrom\s[^(]{1,2000}$", re.IGNORECASE)
"""A query without function calls, which may do anything."""
_PURE_LISTS = (
    "only reads",
    "computes",
    "calculates",
    "is set",
    "is unset",
    "equals",
    "contains",
    "formats",
    "clock",
    "random",
)


@trace_cache(64)
def effects_in(trace: CodeTrace) -> list[Step]:
    """Return the calls that may have an effect, in their order."""
    spend(len(trace.steps))
    calls = (step for step in (*trace.elided, *trace.steps) if step.term.kind in CALLS)
    effects = (step for step in calls if SETUP not in step.term.scopes and _may_have_effect(step, trace))
    return sorted(effects, key=lambda step: step.order)


def _may_have_effect(step: Step, trace: CodeTrace) -> bool:
    call = step.term
    if call in trace.decorators or is_inert(call):
        return False
    if step.is_statement or is_claim(call):
        return True
    return not _only_returns_a_value(call)


def _only_returns_a_value(call: Term) -> bool:
    """Return whether a call whose result is used is a constructor, a pure built-in, a plain read or a predicate."""
    if call.kind == "new" and call.receiver is NOTHING:  # Python's `stub.Charge(request)` has a receiver
        return True
    texts = (argument.name for argument in call.arguments if argument.kind == "text")
    if any(map(_SELECT.match, texts)) or is_call_named("builds a client", call):
        return True
    if joins_actions(call.name) or has_verb("writes", call.name):
        return False
    return _is_pure(call) or _is_read(call)


def _is_pure(call: Term) -> bool:
    if any(is_call_named(kind, call) for kind in _PURE_LISTS):
        return True
    if call.receiver.kind == "name":  # `ledger.append(entry)` may write, unlike `append(entries, entry)`
        return is_named("pure module", call.receiver.name)
    return is_named("built-in", call.name) or (len(words_in(call.name)) == 1 and has_verb("computes", call.name))


def _is_read(call: Term) -> bool:
    if call.name.endswith("?") or has_verb("asks", call.name):
        return True
    # `findByEmailAsync` is `find`.
    words = [word for word in takewhile(lambda word: word != "by", words_in(call.name)) if word != "async"]
    is_getter = words[:1] == ["get"] and not call.arguments and call.receiver is not NOTHING
    return is_getter or is_named("only reads", "".join(words))
