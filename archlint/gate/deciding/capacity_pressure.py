"""Finds the base findings that are gone only because a change removes capacity or adds load.

Many checks report only one band of a risk, and go quiet when it gets worse: a single partition has no hot key.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from functools import cached_property

from archlint.engine.findings.fingerprint import Route, route_steps
from archlint.engine.findings.priority import is_single_point
from archlint.gate.diff.effects import pressure_of
from archlint.gate.matching.finding_keys import key_of
from archlint.plugin import WARNING, Trait
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.attribution.causes import CauseFinder
lazy from archlint.gate.diff.fields import ChangedField
lazy from archlint.gate.matching.systems import SystemPair

_CAPACITY_TRAITS = frozenset(
    {Trait.GROWS_WITH_LOAD, Trait.MARGIN, Trait.OVERLOAD, Trait.PARTITION_LOAD, Trait.SHARED_BUDGET}
)


class CapacityPressure:
    """The edits that remove capacity from one system or add load. `added` are its new findings, suppressed or not."""

    def __init__(self, edits: CauseFinder, added: Sequence[ReportedFinding]) -> None:
        self._edits = edits
        self._new_findings = added
        self._cuts_and_added_loads = [field for field in edits.fields.values() if pressure_of(field)]

    def hides(self, base_finding: ReportedFinding, pair: SystemPair) -> bool:
        """Return whether a base finding is only gone because the change removes capacity or adds load.

        A cut that causes no new finding may be a real fix, unless the base finding called for more capacity.
        """
        if base_finding.address is not None:  # a draft's fields don't show what was edited in an object
            return False
        suspects = self._cuts_and_added_loads if _needs_more_capacity(base_finding) else self._harmful_fields
        if not suspects:
            return False
        other_routes = self._edits.fields.keys() - {field.route for field in suspects}
        # With no other edit, nothing else can have removed the finding.
        if not other_routes:
            return True
        key = key_of(base_finding, pair)
        returns_if_reverted = self._edits.reverting.has_finding_without(suspects, base_finding.code, key)
        # If no trial is possible, assume that only another edit of the same component can have fixed it.
        if returns_if_reverted is None:
            component_route = key.field[:2]
            return not any(route[:2] == component_route for route in other_routes)
        return returns_if_reverted

    def separates(self, head: ReportedFinding, base: ReportedFinding) -> bool:
        """Return whether `head` is a capacity risk caused by less capacity or more load, and `base` is another kind.

        The head finding then isn't the base finding in another form, so the base finding may count as fixed.
        """
        if not self._cuts_and_added_loads:
            return False
        is_base_about_capacity = is_single_point(base) or not _CAPACITY_TRAITS.isdisjoint(base.traits)
        if is_base_about_capacity:
            return False
        is_head_about_capacity = not _CAPACITY_TRAITS.isdisjoint(head.traits)
        return is_head_about_capacity and bool(self._edits.reverting.is_cause(self._cuts_and_added_loads, head))

    @cached_property
    def _harmful_fields(self) -> list[ChangedField]:
        """Return the added loads, and the cuts that cause a new warning or error."""
        harmful = []
        cuts_by_component: dict[Route, list[ChangedField]] = defaultdict(list)
        for field in self._cuts_and_added_loads:
            if pressure_of(field) == "load":
                harmful.append(field)
            else:
                cuts_by_component[field.route[:2]].append(field)
        for cuts in cuts_by_component.values():
            if any(self._are_cause(cuts, finding) for finding in self._new_findings if finding.severity >= WARNING):
                harmful += cuts
        return harmful

    def _are_cause(self, cuts: Sequence[ChangedField], finding: ReportedFinding) -> bool:
        """Return whether the cuts cause the finding. If no trial can tell, assume so when they are on its component."""
        are_only_edits = len(cuts) == len(self._edits.fields)
        if are_only_edits:
            return True
        trial_result = self._edits.reverting.is_cause(cuts, finding)
        if trial_result is not None:
            return trial_result
        cut_component = cuts[0].route[:2]
        return route_steps(finding.path)[:2] == cut_component


def _needs_more_capacity(finding: ReportedFinding) -> bool:
    """Return whether the finding is about capacity or redundancy, and can't be fixed by scaling anything down."""
    # Scaling the callers down does relieve an overload or a shared limit.
    if Trait.SHARED_BUDGET in finding.traits or Trait.OVERLOAD in finding.traits:
        return False
    return is_single_point(finding) or not _CAPACITY_TRAITS.isdisjoint(finding.traits)
