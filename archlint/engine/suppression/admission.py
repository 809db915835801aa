"""Decides which ignores and waivers count: all, or with `--new-since` only those that the base revision has too.

With `--allow-new-ignores`, a new one counts if it is exact: it is for one place, and has a reason. The reason
of a comment may name that place.
"""

from __future__ import annotations

import os
import re
from collections.abc import Callable, Iterable
from typing import Literal

from archlint.engine.findings.fingerprint import Route, route_steps
from archlint.engine.findings.needed_ignores import PLACEHOLDER
from archlint.engine.findings.results import EvidenceRow, ReportedFinding

Standing = Literal["old", "new", "not-allowed", "not-exact"]
COUNTING_STANDINGS = ("old", "new")
EXACT = "exact"
OWN_COMMENT_NEEDED = "each datastore's data loss needs its own ignore comment"
_SHARED_COMMENT = f"by this change, but {OWN_COMMENT_NEEDED}"
SHARED_COMMENT_ROW = EvidenceRow("ignored", _SHARED_COMMENT, "", _SHARED_COMMENT, is_refusal=True)

Admits = Callable[[tuple[str, ...]], Standing]
"""Returns the standing of an ignore or a waiver, given its identity.

The identity has its kind, its system, the route at which it acts and what it names. It ends with EXACT or "".
"""


def is_filled_in(reason: str) -> bool:
    """Return whether an ignore has a reason other than the placeholder, after the subject that it may name."""
    _, _, explanation = reason.rpartition(": ")  # as in "billing/ledger: agreed with its team"
    return explanation not in ("", PLACEHOLDER)


def subject_name(finding: ReportedFinding) -> str:
    """Return the address of the finding's subject, or the finding's key if it has no address.

    What lies in another system goes by its name there.
    """
    if finding.elsewhere:
        return finding.elsewhere
    return finding.key if finding.address is None else str(finding.address)


def name_in_its_file(finding: ReportedFinding) -> str:
    """Return a name such as `stack.json/orders`. An ignore for a name of this form is never reported as unused."""
    name = finding.component or str(finding.address or finding.path)
    return re.sub(r"[^\w./-]+", "-", f"{os.path.basename(finding.file)}/{name}")


def pattern_of(names: Iterable[str]) -> re.Pattern[str]:
    """Return a pattern that finds one of these as a whole name in a text.

    `db.orders` matches neither `db.orders2` nor `module.a.db.orders`.
    """
    any_name = "|".join(map(re.escape, filter(None, names)))
    start_of_name = r"(?<![\w./-])"
    end_of_name = r"(?![\w\[/-]|\.\w)"  # a full stop may follow
    return re.compile(f"{start_of_name}({any_name}){end_of_name}")


def admit_all(identity: tuple[str, ...]) -> Standing:
    """Return "old", so that every ignore and waiver counts. This is the default `Admits`."""
    return "old"


class Admission:
    """Records the ignores and waivers of the base revision, then decides which of the head revision count."""

    def __init__(self, allows_new: bool) -> None:
        self._allows_new = allows_new
        self._old: set[tuple[str, ...]] = set()
        self._new: set[tuple[str, ...]] = set()

    def learn(self, identity: tuple[str, ...]) -> Standing:
        """Record an ignore or a waiver of the base revision, and return "old"."""
        self._old.add(identity[:-1])  # without the final EXACT flag, which only matters for a new suppression
        return "old"

    def classify(self, identity: tuple[str, ...]) -> Standing:
        """Return whether an ignore or a waiver of the head revision is old, new, not allowed or not exact."""
        # The last item only says whether it has a single target and a real reason, which a new suppression needs.
        key = identity[:-1]
        if key in self._old:
            return "old"
        self._new.add(key)
        if not self._allows_new:
            return "not-allowed"
        return "new" if identity[-1] == EXACT else "not-exact"

    def follow(self, moved: Callable[[str, Route], tuple[str, Route]]) -> bool:
        """Count ignores and waivers that only moved with their subject as old. Return whether any had counted as new.

        `moved` maps a system and route in the base to those in the head.
        """
        if not self._new:
            return False
        at_new_places = set()
        for kind, system, route, *rest in self._old:
            place = system, route_steps(route)
            new_place = moved(*place)
            if new_place != place:
                at_new_places.add((kind, new_place, *rest))
        only_moved = set()
        for identity in self._new:
            kind, system, route, *rest = identity
            place = system, route_steps(route)
            if (kind, place, *rest) in at_new_places:
                only_moved.add(identity)
        self._old |= only_moved
        return bool(only_moved)


def not_counted_row(label: str, standing: Standing) -> EvidenceRow:
    """Return the evidence row that says why a new ignore or waiver does not suppress a finding."""
    value = "only by this change, which does not count"  # programs read the value, and people the text
    text = "by this change, but a change can't suppress its own findings without `--allow-new-ignores`"
    if standing == "not-exact":
        value += f": name one thing, and give a reason in place of {PLACEHOLDER}"
        text = f"by this change, but a new suppression needs one element and a reason other than {PLACEHOLDER}"
    return EvidenceRow(label, value, "", text, is_refusal=True)
