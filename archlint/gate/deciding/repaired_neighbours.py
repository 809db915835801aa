"""Recognises a finding that appears only because the change adds redundancy or capacity to another component."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from functools import cache

from archlint.engine.findings.fingerprint import route_steps
from archlint.engine.running.worse import has_worsened
from archlint.gate.diff.effects import effect_of, pressure_of
from archlint.gate.diff.fields import ChangedField
from archlint.plugin import Known, Trait
lazy from archlint.analysis.analyses import Analyses
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.revision_pair import RevisionPair

_REDUNDANCY = frozenset(("failover", "fallback", "replication"))
"""The safeguards that aren't counts. Others, such as a timeout, change how requests behave and can add a risk."""
_CONCURRENCY = frozenset(("replicas", "instances", "concurrency"))


def is_revealed_by_repair(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether the finding follows from repairs of other components, and from no other edit of the change."""
    if _has_grown(finding, change) or change.matching.has_blocking_new_harm(finding):
        return False
    edits = change.causes(finding.system)
    fields = [field for field in edits.differences if field.has_other_value]
    own_route = route_steps(finding.path)[:2]
    harmless = change.analysis(_harmless_edits)(finding.system)
    repairs = _repairs_among([field for field in harmless if field.route[:2] != own_route])
    if repairs and _depends_on_load(finding):
        if change.analysis(_adds_load):
            return False
        repairs = [field for field in repairs if not _allows_larger_bursts(field, finding.system, change)]
    if not repairs or not edits.reverting.is_cause(repairs, finding):
        return False
    repaired_routes = {field.route for field in repairs}
    others = [field for field in fields if field.route not in repaired_routes]
    # None means that the rollback can't be tested, and doubt excuses no finding.
    return not others or edits.reverting.is_cause(others, finding) is False


def _depends_on_load(finding: ReportedFinding) -> bool:
    return Trait.GROWS_WITH_LOAD in finding.traits or Trait.MARGIN in finding.traits


def _allows_larger_bursts(field: ChangedField, system: str, change: RevisionPair) -> bool:
    """Return whether the edit lets a component send more calls at once, although it already served its peak."""
    if _CONCURRENCY.isdisjoint(field.route[2:]):
        return False
    base_findings = change.matching.base_findings_of(system, field.route[1])
    return not any(Trait.OVERLOAD in base.traits and (base.exposure or 0) >= 1 for base in base_findings)


def _has_grown(finding: ReportedFinding, change: RevisionPair) -> bool:
    """Return whether an existing finding has more exposure, as when a flow has more downtime with a two-node quorum."""
    base_finding = change.matching.base_finding_of.get(finding.fingerprint)
    # Without more load, the exposure of such a finding only grows because it now measures another failure.
    if base_finding is None or _depends_on_load(finding):
        return False
    return has_worsened(finding.exposure, base_finding.exposure)


def _adds_load(change: RevisionPair) -> bool:
    """Return whether any component gets more requests, as when each new replica polls it."""
    base_loads = _request_rates(change.documented_base.analyses)
    head_loads = _request_rates(change.head.analyses)
    return any(has_worsened(rate, base_loads.get(name), tolerance=1) for name, rate in head_loads.items())


def _request_rates(analyses: Analyses) -> dict[tuple[str, str], float]:
    """Return the known peak requests per second, by system and component."""
    rates = {}
    for system in analyses.systems.values():
        for component in system.components.values():
            if isinstance(rate := analyses.load.requests(component), Known):
                rates[system.name, component.name] = rate.value
    return rates


def _harmless_edits(change: RevisionPair) -> Callable[[str], list[ChangedField]]:
    """Return a cached function that gives a system's edited values that take nothing away."""

    def of_system(system: str) -> list[ChangedField]:
        fields = (field for field in change.causes(system).differences if field.has_other_value)
        return [field for field in fields if not field.either.is_whole and not _takes_anything_away(field)]

    return cache(of_system)


def _repairs_among(harmless: Sequence[ChangedField]) -> list[ChangedField]:
    """Return the edits that add redundancy or capacity, with the other fields that their deployment lines set."""
    repairs = [field for field in harmless if _adds_redundancy_or_capacity(field)]
    routes = {field.route for field in repairs}
    lines = set(filter(None, map(_deployment_line, repairs)))
    return [field for field in harmless if field.route in routes or _deployment_line(field) in lines]


def _takes_anything_away(field: ChangedField) -> bool:
    """Return whether the edit weakens a safeguard, deletes a value, lowers a capacity or raises a load."""
    effect = effect_of(field)
    # A higher capacity or availability counts as a relaxed value, because it clears findings.
    is_loss = effect is not None and effect.kind not in ("eased", "raised")
    return is_loss or any(pressure_of(value) or _leaves_a_zone(value) for value in field.leaves())


def _leaves_a_zone(field: ChangedField) -> bool:
    """Return whether a list of zones loses one. That moves the component, even if the list gets longer."""
    base = field.base.value if field.base else None
    head = field.head.value if field.head else ()
    return isinstance(base, tuple) and isinstance(head, tuple) and not set(base) <= set(head)


def _adds_redundancy_or_capacity(field: ChangedField) -> bool:
    """Return whether undoing the edit would lower a capacity or a count, or weaken a failover, fallback or replica."""
    undone = ChangedField(field.route, field.head, field.base, field.head_location, field.base_location)
    if any(pressure_of(value) == "capacity" for value in (undone, *undone.leaves())):
        return True
    effect = effect_of(undone)
    return effect is not None and effect.kind == "weakened" and not _REDUNDANCY.isdisjoint(field.route[2:])


def _deployment_line(field: ChangedField) -> tuple[str, int] | None:
    """Return the file and line that set the new value, or None if that is not a deployment file."""
    head = field.head
    return head.snapshot.line_of(head.path) if head and head.snapshot.is_drafted(head.path) else None
