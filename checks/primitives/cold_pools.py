"""The pools through which the misses of a cold cache must pass."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.occupancy import FullPool
from archlint.analysis.primitives.cold_caches import FLUSH, EntryLoss, entry_losses, pools_of_misses, readers_hold_back
from archlint.plugin import ERROR, WARNING, Cache, Call, Evidence, Finding, Related, given, show
from archlint.system.naming import name_targets


def full_pools(cache: Cache, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each pool that the misses of a cold cache fill, for the most certain loss of entries."""
    if not any(call.spec.pool is not None for call in given(cache.backed_by).incoming_calls):
        return
    seen: set[Call] = set()
    is_throttled = readers_hold_back(cache, given(cache.backed_by))
    # Certain losses come first, then failures before a flush, then the largest.
    losses = sorted(entry_losses(cache), key=lambda loss: (loss.certain, loss.event != FLUSH, loss.share), reverse=True)
    for loss in losses:
        if is_throttled and loss.event == FLUSH:
            continue
        for pool in pools_of_misses(cache, loss.share, analyses.capacity):
            if pool.call not in seen:
                seen.add(pool.call)
                yield _full_pool_finding(cache, loss, pool, is_certain=loss.certain and not is_throttled)


def _full_pool_finding(cache: Cache, loss: EntryLoss, pool: FullPool, *, is_certain: bool) -> Finding:
    call = pool.call
    throughput = pool.rate * pool.size / pool.demand
    keys = cache.spec.keys
    refill = f". Warming the cache takes at least {show(keys * loss.share / throughput, 's')}" if keys else ""
    return Finding(
        at=call,
        field="pool.size",
        severity=ERROR if is_certain else WARNING,
        summary=f"cold cache exhausts the '{call.caller.label}' connection pool",
        message=(
            f"The connection pools from '{call.caller.label}' to {name_targets(call)} can handle calls at "
            f"{show(throughput, '/s')}, but {loss.event} of '{cache.label}' raises the load to "
            f"{show(pool.rate, '/s')}. That needs {show(pool.demand, 'connections')}, "
            f"and the pools have only {show(pool.size)}{refill}"
        ),
        exposure=pool.demand / pool.size,
        evidence=(
            Evidence("entries lost", loss.share, "fraction"),
            Evidence("calls after", pool.rate, "/s"),
            Evidence("connections needed", pool.demand),
            Evidence("connections", pool.size),
        ),
        formula="connections needed = (calls before + hits at peak x entries lost) x hold",
        remedy=(
            f"Replicate '{cache.label}', or grow the pools to {show(pool.demand, 'connections')} in total if "
            f"{name_targets(call)} can handle them. "
            "Set a short `pool.acquire_timeout`, so workers stay free for other requests."
        ),
        related=(Related(cache, "this cache loses entries", field="nodes"),),
        key=cache.name,
    )
