"""Checks whether an earlier write is the record of an effect outside the system, such as a charge."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.analysis.primitives.effects import servers_of
from archlint.analysis.protections.duplicates import (
    EARLIER_RECORD,
    RECORD_IN_A_CACHE,
    RECORD_IS_NOT_AWAITED,
    RECORD_OF_SOMETHING_ELSE,
)
from archlint.analysis.protections.model import Protection, Shortfall
from archlint.analysis.technology import behaves, reached_by
from archlint.system.elements import NONE, Cache, Call, Component, stated
from archlint.system.naming import name_targets


def verdict_of_earlier_writes(
    earlier: Sequence[Call], effect: Call, later: Sequence[Call]
) -> Protection | Shortfall | None:
    """Return `EARLIER_RECORD` if an earlier write records the external call, or why none does. None if no writes.

    `later` are the writes that store its result.
    """
    shortfalls = [_shortfall(write, effect, later) for write in earlier]
    if None in shortfalls:
        return EARLIER_RECORD
    # Prefer the write that came closest: it is awaited and durable, but may be about other data.
    for shortfall in shortfalls:
        if shortfall and shortfall.gap is RECORD_OF_SOMETHING_ELSE:
            return shortfall
    return shortfalls[0] if shortfalls else None


def _shortfall(write: Call, effect: Call, later: Sequence[Call]) -> Shortfall | None:
    """Return why the earlier `write` doesn't record that the external effect has started, or None if it does.

    An example is saving a pending order before charging a card. `later` are the writes that store the effect's result.
    """
    store = name_targets(write)
    if not write.is_required or write.has_fallback or write.spec.share < effect.spec.share:
        return RECORD_IS_NOT_AWAITED.shortfall(store=store)
    has_key_or_condition = write.spec.idempotency not in (None, NONE, "natural")
    if has_key_or_condition:
        return None
    result_goes_to_same_store = any(servers_of(write) == servers_of(result) for result in later)
    if result_goes_to_same_store:
        return None
    if not all(map(_keeps_records, reached_by(write))):
        return RECORD_IN_A_CACHE.shortfall(store=store)
    # A write that can be repeated sets a value, such as a session. It may say nothing of this request.
    return RECORD_OF_SOMETHING_ELSE.shortfall(store=store) if write.spec.idempotency == "natural" else None


def _keeps_records(store: Component) -> bool:
    """Return whether the store keeps what it gets, unlike a cache, a search index or a best-effort store."""
    if isinstance(store, Cache):
        return store.spec.strategy in ("write-through", "write-back")
    return not behaves(store, "holds-derived-data") and stated(store.spec, "tier") != "best-effort"
