"""Checks a copy of a system in which the values of a Fix are set.

A check knows the value that removes its finding. It cannot know what that value takes away from other components. The
checks with a `purpose` can: those of limits, of shared resources, and of risks that come with more copies.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence
from functools import cache, cached_property, partial
from typing import Any

from msgspec.structs import replace

from archlint.engine.findings.priority import by_urgency
from archlint.engine.findings.results import AdvisedValue, Report, ReportedFinding
from archlint.engine.fixes.reach import find_affected
from archlint.engine.linting import check_linked
from archlint.engine.reporting.causes import distinct_findings
from archlint.engine.running.advised_values import ReadValues, UnfitValueError, fields_of, with_fields
from archlint.engine.suppression.admission import admit_all
from archlint.engine.suppression.worsened_findings import is_worse_for_gate
from archlint.engine.trials import LinkedManifests, Trials, TrialScope, with_edits
from archlint.manifest.loading import Loaded
from archlint.manifest.overrides import AssumedSpans
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import TreeCopy, value_at
from archlint.manifest.validation import compiled
from archlint.plugin import WARNING
from archlint.system.elements import Element, Path, System
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.registry.registry import Registry
lazy from archlint.engine.request import Request
lazy from archlint.engine.running.trial_budget import TrialBudget


class FixTrials:
    """Tries advised values on copies of linked systems, within a budget."""

    def __init__(
        self,
        linked: LinkedManifests,
        request: Request,
        settings_of: SettingsOf,
        registry: Registry,
        budget: TrialBudget,
        unchanged: Report | None = None,
    ) -> None:
        """Prepare trials. `unchanged` is the report of these systems with these settings, if the run already has it."""
        self._unchanged = unchanged
        self._linked = linked
        self._request = request
        self._settings_of = settings_of
        self._registry = registry
        self._codes = {check.code for check in registry.checks if check.purpose}
        self._budget = budget
        self._read: ReadValues = {}
        self.systems = linked.workspace.systems
        self._size = linked.size
        # The gate will check the applied fix, so its definition of "worse" counts.
        self._trials = cache(lambda system: Trials(partial(self._findings_with, system), is_worse_for_gate))

    def run(self, system: System, values: Sequence[AdvisedValue]) -> list[ReportedFinding] | None:
        """Return the warnings and errors that these values add or make worse, the most urgent first.

        Return None if the budget is spent. Raises UnfitValueError if the values cannot be set in a manifest.
        """
        if not self._budget.spend(self._size):
            return None
        added = self._trials(system).try_change(values).new_or_worse()
        return sorted(distinct_findings(added), key=by_urgency)

    def may_cause(self, system: System, values: Sequence[AdvisedValue], risks: Sequence[ReportedFinding]) -> bool:
        """Return whether setting these values can affect the component of one of the risks."""
        if not risks:
            return False
        is_affected = self._find_affected_by(system, values)
        components = [system.components.get(risk.component) if risk.system == system.name else None for risk in risks]
        return any(component is None or is_affected(component) for component in components)

    def _find_affected_by(self, system: System, values: Sequence[AdvisedValue]) -> Callable[[Element], bool]:
        """Return a predicate: whether an element may get other findings with these values."""
        if any(value.file != system.document.name for value in values):
            return lambda _: True
        return find_affected(system, fields_of(values, system.document.data, self._read))

    def _findings_with(self, system: System, values: Sequence[AdvisedValue]) -> Sequence[ReportedFinding]:
        """Return the warnings and errors that these values may affect. With no values, return all findings."""
        if not values:
            return self._findings_before
        edited = [with_values(file, values, self._read) for file in self._linked.files]
        report = self._check(edited, self._find_affected_by(system, values))
        return [finding for finding in report.unsuppressed if finding.severity >= WARNING and finding.harm]

    @cached_property
    def _findings_before(self) -> tuple[ReportedFinding, ...]:
        """Return the findings without any Fix applied, including those that another finding replaces."""
        report = self._unchanged or self._check(edited=[], is_affected=lambda _: True)
        # A finding that another one replaces existed before, so a Fix does not add it.
        return *report.subsumed, *report.findings

    def _check(self, edited: list[Loaded], is_affected: Callable[[Element], bool]) -> Report:
        """Run the checks of a trial on the affected elements of a copy with these manifests, and return the report."""
        copy = with_edits(self._linked, edited)
        trial = TrialScope(self._codes, is_affected)
        return check_linked(copy, self._request, self._settings_of, self._registry, admit_all, trial=trial)[0]


def with_values(file: Loaded, values: Sequence[AdvisedValue], read: ReadValues | None = None) -> Loaded:
    """Return a manifest with those of the values set that belong in it. Raises UnfitValueError."""
    document = file.document
    fields = fields_of((value for value in values if value.file == document.name), document.data, read)
    if not fields:
        return file
    changed = _with_fields(document, fields)
    try:
        # Not `load_document`: to word a problem it imports pydantic, which takes longer than the whole run.
        return Loaded(changed, compiled(changed.data or {}))
    except ValueError, KeyError:
        assignments = ", ".join(f"{value.path}={value.value}" for value in values)
        raise UnfitValueError(f"the manifest is not valid with {assignments}") from None


def _with_fields(document: Document, fields: Mapping[Path, object]) -> Document:
    """Return a copy of the document with these fields set. A drafted single-node store also gets a standby."""
    tree = TreeCopy(document.data or {})
    for path in fields:
        is_drafted = document.layers is not None and path in document.layers.drafted
        if is_drafted and path[2:] == ("nodes",) and value_at(document.data, path) == 1:
            tree.put(path[:2], _with_standby(value_at(tree.data, path[:2])))
    return replace(document, data=with_fields(tree.data, fields), spans=AssumedSpans(document.spans, list(fields)))


def _with_standby(store: Mapping[str, Any]) -> dict[str, object]:
    """Return the fields of a store with automatic failover to another zone."""
    # The key that gives a managed or operated store a second node also places that node, and lets it take over.
    fields = {name: value for name, value in store.items() if name != "zones"}
    if fields.get("settings", {}).get("tier") == "single-az":
        fields["settings"] = {**fields["settings"], "tier": "multi-az"}
    return {**fields, "failover": {"automatic": True, "scope": "zone"}}
