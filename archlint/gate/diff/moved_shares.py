"""Tells a share that moves to other calls or publishes from a load that is only lowered."""

from __future__ import annotations

import math
from collections.abc import Iterable

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.rates.send_counts import amounts_of, pace_of
from archlint.analysis.requests.units import restriction_of
from archlint.gate.diff.owners import owner_of
from archlint.system.elements import Call, Caller, Send
lazy from archlint.gate.diff.fields import ChangedField
lazy from archlint.gate.snapshots.rewriting import FieldLocation


def is_moved_share(change: ChangedField) -> bool:
    """Return whether the traffic that a lower `share` or `rate` removes all moves to sibling calls or publishes."""
    base = _send_at(change.base_location)
    head = _send_at(change.head_location)
    if base is None or head is None or _kind_of(base) != _kind_of(head):
        return False
    base_sends = _sends_like(base)
    head_sends = _sends_like(head)
    base_traffic_to_target = _total(send for send in base_sends if send.name == base.name)
    head_traffic_to_target = _total(send for send in head_sends if send.name == head.name)
    if not exceeds(base_traffic_to_target, head_traffic_to_target):
        return True
    # A new send to another target is part of a split only if the shares add up exactly.
    return len(head_sends) > len(base_sends) and math.isclose(_total(base_sends), _total(head_sends))


def _send_at(location: FieldLocation | None) -> Send | None:
    """Return the call or publish that a location is in, or None."""
    if location is None or location.snapshot.system is None:
        return None
    path = owner_of(location.path).path
    return next((send for send in location.snapshot.system.sends if send.path == path), None)


def _sends_like(send: Send) -> list[Send]:
    """Return the component's calls and publishes whose amounts can be added to this one's, including itself."""
    assert isinstance(send.owner, Caller)
    sends: list[Send] = [*send.owner.calls, *send.owner.publishes]
    return [other for other in sends if _kind_of(other) == _kind_of(send)]


def _kind_of(send: Send) -> tuple[object, ...]:
    """Return a key that is equal for calls or publishes whose amounts can be added up."""
    only_made_for = restriction_of(send)  # flows, operations or topics
    unit_of_amount = pace_of(send)
    access = send.access if isinstance(send, Call) else None
    return send.kind, only_made_for, unit_of_amount, access


def _total(sends: Iterable[Send]) -> float:
    return sum(amounts_of(sends).values())
