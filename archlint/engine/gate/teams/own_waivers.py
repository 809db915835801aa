"""Applies the waivers with which the author of a change accepts a risk in another system."""

from __future__ import annotations

from collections.abc import Sequence
from typing import TYPE_CHECKING

from archlint.engine.gate.suppression.diff import SuppressionDiff
from archlint.engine.suppression.waivers import waiver_as_suppression
from archlint.engine.teams.own_suppressions import waivers_of

if TYPE_CHECKING:
    from archlint.engine.findings.results import ReportedFinding, Suppressed
    from archlint.engine.gate.revision_pair import RevisionPair
    from archlint.system.elements import Element


def find_suppressing_waiver(
    finding: ReportedFinding, ways: Sequence[Element], change: RevisionPair
) -> Suppressed | None:
    """Return the suppression from a waiver on one of `ways`, the author's elements behind the finding, or None.

    A new waiver needs `--allow-new-ignores`. An existing one only covers a risk that has become worse if it sets `at`,
    the highest exposure that it accepts.
    """
    request = change.context.request
    # Only findings that follow from the change get here, so one that the base had too counts as worse.
    is_worse = finding.fingerprint in change.matching.base_finding_of
    for waiver in waivers_of(finding, ways, request.today):
        waiver_index = waiver.path[-1]
        waiver_data = (waiver.system.document.data or {})["waivers"][waiver_index]
        if change.analysis(SuppressionDiff).is_new_waiver(waiver.system.name, waiver_data):
            if request.allow_new_ignores:
                return waiver_as_suppression(waiver, is_new=True)
        elif waiver.spec.at is not None or not is_worse:
            return waiver_as_suppression(waiver)
    return None
