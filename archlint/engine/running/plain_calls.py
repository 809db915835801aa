"""Tells which calls have the same findings, whoever else calls their target."""

from __future__ import annotations

from archlint.analysis.technology import is_proxy
from archlint.system.elements import NONE, Call, Dependency, Service

_PLAIN_CALL_FIELDS = frozenset({
    "to", "access", "only_in", "share", "per_request", "parallel", "stage", "required", "asynchronous",
    "phase", "rate", "every", "jitter", "timeout", "deadline", "cancellation", "idempotency", "circuit_breaker",
    "fallback", "protocol", "payload", "response", "tokens", "documented", "description",
})  # fmt: skip
"""The fields of a call that make no check look at the other callers of its target.

Retries and hedges do, because they add to that load. Any field that is not listed is treated like them.
"""
_NON_PLAIN_CALLER_FIELDS = ("reconnect", "requests_per_start", "settings")
"""Fields of a caller that make checks look at the other callers of all its targets."""


def is_plain_call(edge: Dependency) -> bool:
    """Return whether the edge is a runtime call that makes no check look at the other callers of its target."""
    call = edge.item
    if not isinstance(call, Call) or edge.kind != "call" or edge.phase != "runtime":
        return False
    if call.is_periodic and isinstance(edge.source, Service):
        return False
    if any(getattr(edge.source.spec, field, None) for field in _NON_PLAIN_CALLER_FIELDS) or is_proxy(edge.source):
        return False
    return all(
        field in _PLAIN_CALL_FIELDS or value is None or value == NONE for field, value in vars(call.spec).items()
    )
