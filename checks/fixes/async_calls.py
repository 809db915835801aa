"""Decides which calls a fix may take out of a request (`async: true`)."""

from __future__ import annotations

from archlint.analysis.duplicates.harm import Harm, harm_of_call
from archlint.analysis.requests.units import request_makes
from archlint.plugin import Call


def answer_is_needed(call: Call) -> bool:
    """Return whether a user waits for what the call returns: data, a payment, or a write that the flow guarantees."""
    if not call.spec.required or not call.follows_request:
        return False
    if call.reads or harm_of_call(call) is Harm.HARMFUL:
        return True
    flows = [flow for flow in call.caller.entered_by if request_makes(call, flow) is not False]
    for flow in flows:
        write_guarantees = _WRITE_GUARANTEES.intersection(flow.spec.requires or ())
        if flow.spec.transactional or write_guarantees:
            return True
    return False


_WRITE_GUARANTEES = frozenset({"DurableWrite", "LinearizableWrite", "ReadYourWrites", "SerializableTransaction"})
"""Guarantees that hold only if the response comes after the write."""
