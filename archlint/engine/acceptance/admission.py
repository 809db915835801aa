"""Decides which ignores and waivers count: all, or with `--new-since` only those that the older revision has too.

With `--allow-new-ignores`, a new one counts if it is exact: it names one check and one place, and has a reason.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Literal

from archlint.engine.results import EvidenceRow

Standing = Literal["old", "new", "not-allowed", "not-exact"]
COUNTING_STANDINGS = ("old", "new")
EXACT = "exact"
PLACEHOLDER = "REASON"
"""The placeholder in the ignore comment that a finding suggests. It does not count as a reason."""

Admits = Callable[[tuple[str, ...]], Standing]
"""Returns the standing of an ignore or a waiver, given its identity.

The identity has its system, what it names and where it acts, and ends with EXACT or an empty string.
"""


def admit_all(identity: tuple[str, ...]) -> Standing:
    """Return "old", so that every ignore and waiver counts. This is the default `Admits`."""
    return "old"


class Admission:
    """Records the ignores and waivers of the older revision, then decides which of the newer revision count."""

    def __init__(self, allows_new: bool) -> None:
        self._allows_new = allows_new
        self._old: set[tuple[str, ...]] = set()

    def learn(self, identity: tuple[str, ...]) -> Standing:
        """Record an ignore or a waiver of the older revision, and return "old"."""
        self._old.add(identity[:-1])
        return "old"

    def judge(self, identity: tuple[str, ...]) -> Standing:
        """Return whether an ignore or a waiver of the newer revision is old, new, not allowed or not exact."""
        if identity[:-1] in self._old:
            return "old"
        if not self._allows_new:
            return "not-allowed"
        return "new" if identity[-1] == EXACT else "not-exact"


def not_counted_row(label: str, standing: Standing) -> EvidenceRow:
    """Return the evidence row that says why a new ignore or waiver does not suppress a finding."""
    text = "only by this change, which does not count"
    if standing == "not-exact":
        text += f": name one check and one thing, and give a reason in place of {PLACEHOLDER}"
    return EvidenceRow(label, text, "", text, is_refusal=True)
