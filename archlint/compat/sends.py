"""Released members that read `in` literally. archlint itself asks `requests.units`."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from archlint.analysis.availability.losses import Losses
    from archlint.system.elements import Call, Flow, Publish, Send


def _flows_restrict(losses: Losses) -> bool:
    """Return whether some call is made only for certain flows."""
    return any(send.in_flows for system in losses.systems.values() for send in system.sends)


def _is_always_made(send: Call | Publish) -> bool:
    """Return whether every request of the owner makes this call or publish."""
    return send.has_full_share and not send.made_for


def _is_only_for_messages(send: Send) -> bool:
    """Return whether `in` names only topics, so no request to the owner makes this call or publish."""
    return bool(send.made_for) and {consume.name for consume in send.in_consumes}.issuperset(send.made_for)


flows_restrict = property(_flows_restrict)
is_always_made = property(_is_always_made)
is_only_for_messages = property(_is_only_for_messages)


def taken_by(self: Send, flow: Flow, *, entered: bool | None = None) -> bool | None:
    """Return whether the flow's requests to the owner make this call or publish, or None if that is unknown.

    Their operation is known only if they `entered` at the owner, which by default means that it is the flow's entry.
    """
    if not self.made_for or flow.name in self.made_for:
        return True
    if _is_only_for_messages(self):
        return any(consume.topic is flow.entry for consume in self.in_consumes)
    if not self.in_operations:
        return False if flow.system is self.system else None
    if entered is None:
        entered = flow.entry is self.owner
    if not entered or flow.spec.operation is None:
        return None
    return flow.spec.operation in self.made_for
