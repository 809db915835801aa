"""A field of a manifest that a change edits. The comparison of two revisions finds it; checks report it."""

from __future__ import annotations

from msgspec import Struct

from archlint.production.parts import Origin

UNPUBLISHED = "unpublished"
"""The effect of an edit that ends the last publish to the topic `name`. `shown` names who still consumes it."""
UNCONSUMED = "unconsumed"
"""The effect of an edit after which nothing reads the topic `name`. `shown` names who still fills it."""
STOPPED = "stopped"
"""The effect of an edit that leaves the service `owner` at 0 replicas. `shown` names the flows that need it."""


class EditedField(Struct, frozen=True):
    """A field that a change weakens, cuts or replaces: that is its `effect`. `name` is the safeguard or the cut.

    `text` describes the edit, and `before` is the old value. A deleted field is checked as if it had the value `worst`,
    and `shown` is the resulting finding, unless the safeguard's name already explains the harm. For a replaced
    store, `shown` is its precaution.
    """

    at: Origin
    effect: str
    name: str
    field: str
    owner: str
    text: str
    before: str
    is_deleted: bool = False
    worst: str = ""
    shown: str = ""
