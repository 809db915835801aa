"""Decides which store a request still needs when its cache is optional."""

from __future__ import annotations

from archlint.analysis.requests.units import accompanies
from archlint.system.elements import Cache, Call, Component, Dependency, DependsOn, Element


def store_behind_optional_cache(use: Element) -> Component | None:
    """Return the store that is read when an optional cache fails, or None if the call or dependency has none."""
    if not isinstance(use, Call | DependsOn) or use.is_required:
        return None
    if isinstance(use, Call) and not use.may_read:
        return None
    stores = {target.backed_by if isinstance(target, Cache) else None for target in use.targets}
    return stores.pop() if len(stores) == 1 else None


def falls_back_to_store(edge: Dependency) -> bool:
    """Return whether the edge leads to an optional cache whose data the request needs anyway."""
    if edge.hard or edge.kind not in ("call", "depends_on") or edge.phase != "runtime":
        return False
    store = store_behind_optional_cache(edge.item)
    # A service that caches its own results computes them again.
    if store is None or store is edge.source:
        return False
    if edge.call is None:
        return True
    return not edge.call.spec.asynchronous and not _declares_store_optional(edge.call, store)


def _declares_store_optional(cache_read: Call, store: Component) -> bool:
    """Return whether the same requests also read the store, and each such read is optional or has an alternative."""
    reads_store = False
    for call in cache_read.caller.calls:
        is_store_read = store in call.targets and call.may_read and call.follows_request
        if not is_store_read or not accompanies(call, cache_read):
            continue
        if call.is_hard and len(call.targets) == 1:
            return False
        reads_store = True
    return reads_store
