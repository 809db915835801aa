"""Tests whether a finding follows from an edit: its check runs again on the system with that edit rolled back."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache, partial

from msgspec.structs import replace

from archlint.engine.findings.between_systems import ways_towards
from archlint.engine.findings.fingerprint import Route, route_steps
from archlint.engine.findings.places import route_of
from archlint.engine.linting import load_catalogue
from archlint.engine.reporting.building import RunInput, build_report
from archlint.engine.running.trial_budget import FOR_JOINT_ROLLBACKS, FOR_ROLLBACKS, TrialBudget
from archlint.engine.running.worse import is_worse
from archlint.engine.trials import LinkedManifests, link_files, run_named_checks
from archlint.gate.diff.fields import ChangedField, rollback_of
from archlint.gate.matching.finding_keys import FindingKey, key_of
from archlint.gate.snapshots.rewriting import rewritten
from archlint.manifest.loading import Loaded, load_document
from archlint.system.elements import Item
lazy from archlint.engine.configuration.settings import SettingsOf
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.engine.request import Request
lazy from archlint.gate.matching.findings import FindingMatches

_MIN_TRIAL_COST = 30
"""A trial runs only one check, so it costs less than others."""
_is_worse = partial(is_worse, tolerance=1)
"""No tolerance: each of several small edits is a cause."""
_ROUTING_FIELDS = ("to", "any_of", "required", "async", "in", "fallback")

LinkWithOthers = Callable[[Loaded], LinkedManifests]
"""Links a changed manifest with the other systems of the run."""


class RevertTrials:
    """Rolls back edits of one system that both revisions have, and runs a check again."""

    def __init__(
        self,
        matching: FindingMatches,
        system: str,
        request: Request,
        settings_of: SettingsOf,
        link: LinkWithOthers | None = None,
    ) -> None:
        self._matching = matching
        self._pair = matching.pair(system)
        self._link_with_others = link
        self._request = request
        self._settings_of = settings_of
        self._budget = TrialBudget(FOR_JOINT_ROLLBACKS if link else FOR_ROLLBACKS, least_cost=_MIN_TRIAL_COST)
        self._catalogue = cache(partial(load_catalogue, request))
        self._with_rollback_of = cache(self._link_reverted)
        self._findings_by_key = cache(self._run_check)

    def is_cause(self, fields: Sequence[ChangedField], finding: ReportedFinding) -> bool | None:
        """Return whether the finding is gone or milder with the base values of these fields; None if not testable."""
        reverted = self._with_rollback_of(tuple(fields))
        if not reverted:
            return None
        without_rollback = self._findings_like(finding, fields=())
        if not without_rollback:
            return None
        if self._affects_less(reverted, finding):
            return True
        with_rollback = self._findings_like(finding, tuple(fields))
        return len(with_rollback) < len(without_rollback) or _is_worse(without_rollback[0], with_rollback[0])

    def is_enough(self, fields: Sequence[ChangedField], of: Sequence[ChangedField], finding: ReportedFinding) -> bool:
        """Return whether rolling back some fields is known to do as much for the finding as rolling back all."""
        if not self._with_rollback_of(tuple(fields)) or not self._with_rollback_of(tuple(of)):
            return False
        left = self._findings_like(finding, tuple(fields))
        least = self._findings_like(finding, tuple(of))
        return len(left) <= len(least) and not (left and _is_worse(left[0], least[0]))

    def _affects_less(self, reverted: LinkedManifests, finding: ReportedFinding) -> bool:
        """Return whether the rollback spares a flow or write that the finding newly affects."""
        # Compare two trials, because a trial may lack the other systems and their flows.
        unchanged = self._with_rollback_of(()) or reverted
        affected_in = partial(self._matching.newly_affected_in, finding=finding)
        return affected_in(reverted.analyses) < affected_in(unchanged.analyses)

    def routes_to_newly_affected(self, finding: ReportedFinding) -> set[Route]:
        """If an existing finding affects new flows, return the routes whose edits may be the reason.

        These are the links to and from its component, and their routing fields such as `to` and `required`.
        """
        if not self._pair.head or not self._matching.newly_affected(finding):
            return set()
        system = self._pair.head.system
        component = system.components.get(finding.component) if system else None
        if component is None:
            return set()
        links = {*ways_towards(component), *(edge.item for edge in component.outgoing)}
        routes = [route_steps(route_of(link)) for link in links if isinstance(link, Item) and link.system is system]
        field_routes = [(*route, field) for route in routes for field in _ROUTING_FIELDS]
        return {*routes, *field_routes}

    def has_with_base_value(self, field: ChangedField, finding: ReportedFinding) -> bool:
        """Return whether the system has the finding, at least as bad, with the base value of this field."""
        # With `even_if_milder`, the rollback must reproduce both the finding's severity and its exposure.
        return any(
            not _is_worse(finding, reproduced, even_if_milder=True)
            for reproduced in self._findings_like(finding, (field,))
        )

    def has_finding_without(self, fields: Sequence[ChangedField], code: str, key: FindingKey) -> bool | None:
        """Return whether the check reports this finding key with these fields rolled back; None if not testable."""
        if not self._with_rollback_of(tuple(fields)):
            return None
        return replace(key, field=()) in self._findings_by_key(code, tuple(fields))

    def _findings_like(self, finding: ReportedFinding, fields: tuple[ChangedField, ...]) -> list[ReportedFinding]:
        """Return the findings with the same key that the system has with these fields rolled back."""
        return self._findings_by_key(finding.code, fields).get(_key_without_field(finding), [])

    def _run_check(self, code: str, fields: tuple[ChangedField, ...]) -> dict[FindingKey, list[ReportedFinding]]:
        """Run one check on the system with these fields rolled back, and return its findings by key."""
        if (linked := self._with_rollback_of(fields)) is None:
            return {}
        assert self._pair.head is not None
        checks = [check for check in self._settings_of(self._pair.head.document.name).checks if check.code == code]
        outcomes = run_named_checks(linked, checks, self._settings_of, self._request.check_timeout)
        report = build_report(RunInput(linked.files, linked.workspace, checks, self._request.today), outcomes)
        by_key: dict[FindingKey, list[ReportedFinding]] = {}
        for finding in report.findings:
            by_key.setdefault(_key_without_field(finding), []).append(finding)
        return by_key

    def _link_reverted(self, fields: tuple[ChangedField, ...]) -> LinkedManifests | None:
        """Link the head system with these fields rolled back. Return None if it is invalid or the budget is spent."""
        head = self._pair.head
        if self._pair.base is None or head is None:
            return None
        component_count = len(head.kinds)
        cost = max(_MIN_TRIAL_COST, component_count)
        is_within_budget = self._budget.spend(cost)
        # Trials are compared with the unedited system, so that is linked even without a budget.
        if fields and not is_within_budget:
            return None

        rewrites = (rollback_of(field, self._pair) for field in fields)
        edited = load_document(replace(head.document, data=rewritten(head.data, rewrites)))
        if self._link_with_others is None:
            linked = link_files([edited], self._request, self._catalogue())
        else:
            linked = self._link_with_others(edited)
            self._budget.left -= max(0, linked.size - cost)  # only now is the cost of the other systems known
        if self._pair.name not in linked.analyses.systems:
            return None
        # Another team's export may break a reference in both revisions, so the unedited system may have problems.
        if self._link_with_others and not fields:
            return linked
        return linked if self._has_no_new_problem(linked, head.document.name) else None

    def _has_no_new_problem(self, linked: LinkedManifests, file: str) -> bool:
        """Return whether a rollback leaves the manifest without link errors, or with no more than it had anyway."""
        problems = linked.workspace.problems[file]
        if not problems:
            return True
        # Another team's system may break a reference without any rollback.
        without_rollback = self._with_rollback_of(()) if self._link_with_others else None
        return without_rollback is not None and len(problems) <= len(without_rollback.workspace.problems[file])


def _key_without_field(finding: ReportedFinding) -> FindingKey:
    return replace(key_of(finding), field=())
