"""Follows a call through services that clearly only pass it on."""

from __future__ import annotations

from archlint.analysis.requests.units import restriction_of
from archlint.system.elements import Call, Component, Service


def only_call(service: Component | None, access: str) -> Call | None:
    """Return the single read or write that every request to a service makes; None if there is no such call."""
    if not isinstance(service, Service):
        return None
    calls = [call for call in service.calls if call.follows_request and call.access in (access, None)]
    if len(calls) != 1 or restriction_of(calls[0]) or calls[0].access is None:
        return None
    return calls[0]


def reads_for(call: Call) -> list[Call]:
    """Return the call and the chain of reads that pass it on, up to a read with its own `max_staleness`.

    Such a read is checked separately, and is not included.
    """
    chain = {call: None}
    while True:
        next_read = only_call(call.target, "read")
        if next_read is None or next_read in chain or next_read.spec.max_staleness is not None:
            return list(chain)
        chain[next_read] = None
        call = next_read


def last_read(call: Call) -> Call:
    """Return the last read in the chain that passes a call on: the one that fetches its data."""
    return reads_for(call)[-1]


def readers_of(store: Component) -> list[Call]:
    """Return the calls that get their data from a store, directly or through services that pass reads on."""
    readers = []
    stack = [store]
    seen = {store}
    while stack:
        for call in stack.pop().incoming_calls:
            readers.append(call)
            if call.caller in seen:
                continue
            if call.spec.max_staleness is not None:
                continue
            passes_reads_on = only_call(call.caller, "read") is call
            if passes_reads_on:
                seen.add(call.caller)
                stack.append(call.caller)
    return readers
