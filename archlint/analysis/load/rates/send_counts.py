"""Adds up the calls or publishes that one request makes, so that splitting or merging them changes no total."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Hashable, Iterable, Mapping

from archlint.analysis.load.rates.pace import stated_per_request
from archlint.analysis.requests.units import are_apart, restriction_of
from archlint.system.elements import Component, Send, stated


def count_per_request(send: Send) -> float:
    """Return `share` x `per_request`. Each counts as 1 if it is not set."""
    count = stated_per_request(send.spec)
    return 1.0 if count is None else count


def amounts_of(sends: Iterable[Send]) -> dict[Send, float]:
    """Return the count of each send: per second if it sets a `rate`, and otherwise per request or timer run."""
    return {send: count_per_request(send) * (send.spec.rate or 1.0) for send in sends}


def pace_of(send: Send) -> Hashable:
    """Return a key that is equal for sends counted in the same unit: per second, request or timer interval."""
    return send.spec.rate is None, stated(send.spec, "every")


def comparable_totals[S: Send](old: Mapping[S, float], new: Mapping[S, float]) -> tuple[float, float]:
    """Return the totals of two versions of the sends to one target, given the count of each send."""
    # Replacing one send for all requests with one for each flow or operation only splits it, so compare per request.
    # If both versions are already split, a send for another flow is extra load.
    has_unsplit_version = any(counts and not any(map(restriction_of, counts)) for counts in (old, new))
    if has_unsplit_version:
        return _most_per_request(old), _most_per_request(new)
    return sum(old.values()), sum(new.values())


def _most_per_request[S: Send](counts: Mapping[S, float]) -> float:
    """Return the highest total that one request can cause, counting only sends that can occur together."""
    by_owner: dict[Component, list[S]] = defaultdict(list)
    for send in counts:
        by_owner[send.owner].append(send)
    total = 0.0
    for sends in by_owner.values():
        totals_per_request = []
        for send in sends:
            made_together = [other for other in sends if not are_apart(send, other)]
            totals_per_request.append(sum(counts[other] for other in made_together))
        total += max(totals_per_request)
    return total
