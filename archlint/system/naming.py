"""Names the elements of a system in a sentence. Labels stay unquoted, because they also go into keys and evidence."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.common.phrases import listed_names
from archlint.system.elements import Call, Component, Consume, Element, Flow, Publish


def name_targets(call: Call) -> str:
    """Return `'orders'`, or `'eu' or 'us'` for a call with several targets."""
    return listed_names([target.label for target in call.targets] or [call.name], "or")


def instance_label(label: str) -> str:
    """Return the label for the loss of one instance of a component."""
    return f"1 instance of {label}"


def name_flows(names: Sequence[str], most: int | None = None) -> str:
    """Return `the 'buy' flow`, or `the flows 'buy', 'browse' and 2 more`."""
    if len(names) == 1:
        return f"the '{names[0]}' flow"
    return f"the flows {listed_names(names, most=most)}"


def name_element(element: Element) -> str:
    """Return a phrase such as `the call from 'web' to 'orders'`, `'web'` or `the 'buy' flow`."""
    if isinstance(element, Call):
        return f"the call from '{element.caller.label}' to {name_targets(element)}"
    if isinstance(element, Flow):
        return name_flows([element.label])
    if isinstance(element, Consume):
        return f"the '{element.consumer.label}' consumer of '{element.name}'"
    if isinstance(element, Publish):
        return f"publishing from '{element.publisher.label}' to '{element.name}'"
    if isinstance(element, Component):
        return f"'{element.label}'"
    return f"{element.kind} '{element.name}'"
