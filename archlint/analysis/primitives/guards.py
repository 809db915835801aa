"""Checks whether a datastore rejects duplicate work before it reaches a later write.

A guard is either declared with `guard: true`, or only suggested by an earlier write with a key.
"""

from __future__ import annotations

from archlint.analysis.memo import once
from archlint.analysis.primitives.effects import effects_of, ends_before
from archlint.analysis.primitives.idempotency import is_guard, shortfall_of_idempotency
from archlint.analysis.primitives.key_stores import shortfall_of_key_store
from archlint.analysis.protections.duplicates import (
    GUARD,
    GUARD_HAS_NO_KEY,
    GUARD_IS_LATE,
    GUARD_IS_NOT_AWAITED,
    GUARD_IS_NOT_STATED,
    GUARD_IS_PARTIAL,
)
from archlint.analysis.protections.model import Protection, Shortfall
from archlint.analysis.requests.kinds import routes_among
from archlint.analysis.requests.units import accompanies, request_makes
from archlint.system.elements import NONE, Call, Caller, Flow, Publish
from archlint.system.naming import name_targets


@once
def guards_of(caller: Caller) -> list[Call]:
    """Return the caller's writes that can reject a duplicate request, or that set `guard: true`."""
    return list(filter(_may_guard, effects_of(caller)))


def _may_guard(call: Call) -> bool:
    """Return whether the call sets `guard: true`, or is a write that rejects duplicates."""
    return bool(call.spec.guard) or is_guard(call)


def verdict_of_guards(write: Call | Publish, guards: list[Call], flow: Flow | None) -> Protection | Shortfall | None:
    """Return `GUARD` if a declared guard stops duplicates before the write, or why not. None means no guards.

    The duplicate is a request of `flow`. Without a flow, it is a message or a job run.
    """
    stated_first = sorted((guard for guard in guards if guard is not write), key=lambda guard: not guard.spec.guard)
    shortfalls = {guard: _shortfall(guard, write, flow) for guard in stated_first}
    for guard, shortfall in shortfalls.items():
        if shortfall is not None:
            continue
        if guard.spec.guard:
            return GUARD
        # This write would work as a guard, but doesn't set `guard: true`.
        return GUARD_IS_NOT_STATED.shortfall(caller=guard.caller.label, store=name_targets(guard))
    return next(iter(shortfalls.values()), None)


def verdict_of_stated_guards(write: Call | Publish) -> Protection | Shortfall | None:
    """Return `GUARD` or a shortfall for the calls with `guard: true`, or None if there are none."""
    return verdict_of_guards(write, [call for call in _guards_of_same_work(write) if call.spec.guard], flow=None)


def is_guarded(write: Call | Publish) -> bool:
    return verdict_of_stated_guards(write) is GUARD


def suggested_guard(write: Call | Publish) -> Call | None:
    """Return a keyed write that would stop duplicates before this one if it set `guard: true`, or None."""
    unstated = (call for call in _guards_of_same_work(write) if call.spec.guard is None and is_guard(call))
    return next((guard for guard in unstated if guard is not write and not _shortfall(guard, write, flow=None)), None)


def shortfall_of_unstated_guard(write: Call) -> Shortfall | None:
    """Return a shortfall if a write with `idempotency: none` follows a likely guard that lacks `guard: true`."""
    guard = suggested_guard(write) if write.spec.idempotency == NONE else None
    if guard is None:
        return None
    return GUARD_IS_NOT_STATED.shortfall(caller=guard.caller.label, store=name_targets(guard))


def _guards_of_same_work(write: Call | Publish) -> list[Call]:
    """Return the sender's writes that may reject a duplicate, among those with the same trigger as this write."""
    if isinstance(write, Publish):
        return guards_of(write.publisher)
    if write.trigger == "request":
        return guards_of(write.caller)
    guards = []
    for call in write.caller.calls:
        has_same_trigger = call.trigger == write.trigger and call.spec.every == write.spec.every
        if has_same_trigger and call.may_write and _may_guard(call):
            guards.append(call)
    return guards


def _shortfall(guard: Call, write: Call | Publish, flow: Flow | None) -> Shortfall | None:
    """Return why the guard doesn't stop duplicate work before the write, or None if it does."""
    store = name_targets(guard)
    if not is_guard(guard):
        return GUARD_HAS_NO_KEY.shortfall()
    if not _covers_all_requests(guard, write, flow):
        return GUARD_IS_PARTIAL.shortfall(store=store)
    if not guard.is_required or guard.has_fallback:
        return GUARD_IS_NOT_AWAITED.shortfall(store=store)
    # A manifest does not say when a publish is made.
    if isinstance(write, Call) and not ends_before(guard, write):
        return GUARD_IS_LATE.shortfall(store=store)
    return shortfall_of_key_store(guard, write) or shortfall_of_idempotency(guard)


def _covers_all_requests(guard: Call, write: Call | Publish, flow: Flow | None) -> bool:
    """Return whether each request, of the flow or of any kind, that makes the write also calls the guard."""
    is_made_for_same_requests = accompanies(guard, write) or (flow is not None and request_makes(guard, flow))
    if not is_made_for_same_requests:
        return False
    if guard.spec.per_request < 1:
        return False
    # Equal shares are taken to be the same requests, unless they are alternatives.
    has_same_share = guard.spec.share == write.spec.share and guard not in routes_among(guard.caller.calls)
    return guard.spec.share == 1 or has_same_share
