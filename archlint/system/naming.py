"""Names the elements of a system in a sentence. Labels stay unquoted, because they also go into keys and evidence."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.phrases import listed_names
from archlint.system.elements import Call, Component, Flow


def name_targets(call: Call) -> str:
    """Return `'orders'`, or `'eu' or 'us'` for a call with several targets."""
    return listed_names([target.label for target in call.targets] or [call.name], "or")


def name_flows(names: Sequence[str], most: int | None = None) -> str:
    """Return `the 'buy' flow`, or `the flows 'buy', 'browse' and 2 more`."""
    if len(names) == 1:
        return f"the '{names[0]}' flow"
    return f"the flows {listed_names(names, most=most)}"


def name_element(element: Call | Component | Flow) -> str:
    """Return `the call from 'web' to 'orders'`, `'web'` or `the 'buy' flow`."""
    if isinstance(element, Call):
        return f"the call from '{element.caller.label}' to {name_targets(element)}"
    if isinstance(element, Flow):
        return name_flows([element.label])
    return f"'{element.label}'"
