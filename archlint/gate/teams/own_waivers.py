"""Applies the waivers with which the author of a change accepts a risk in another system."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.engine.suppression.waivers import waiver_as_suppression
from archlint.engine.teams.own_suppressions import waivers_of
from archlint.gate.suppression.diff import SuppressionDiff
lazy from archlint.engine.findings.results import ReportedFinding, Suppressed
lazy from archlint.gate.deciding.new_findings import NewFindings
lazy from archlint.system.elements import Element


def find_suppressing_waiver(
    finding: ReportedFinding, connecting: Sequence[Element], new_findings: NewFindings
) -> Suppressed | None:
    """Return the suppression from a waiver on one of `connecting`, the author's elements behind the finding, or None.

    A new waiver needs `--allow-new-ignores`. Only findings that follow from the change get here, so an existing one
    needs `at`.
    """
    change = new_findings.change
    request = change.context.request
    for waiver in waivers_of(finding, connecting, request.today):
        waiver_index = waiver.path[-1]
        waiver_data = (waiver.system.document.data or {})["waivers"][waiver_index]
        if change.analysis(SuppressionDiff).is_new_waiver(waiver.system.name, waiver_data):
            if change.context.options.allow_new_ignores:
                return waiver_as_suppression(waiver, is_new=True)
        elif new_findings.is_within_level(finding, waiver_as_suppression(waiver)):
            return waiver_as_suppression(waiver)
    return None
