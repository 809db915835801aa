"""Error budgets: what changes cost, and what a manual recovery costs."""

from __future__ import annotations

import math
from typing import Any

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.budget_owners import spent
from archlint.analysis.availability.changes import QUANTITIES, Change, classes_of, detection_time
from archlint.analysis.availability.flow_availability import FlowAvailability
from archlint.analysis.availability.parts import Leader, Own
from archlint.analysis.formulas.thresholds import at_most, exceeds
from archlint.analysis.replication.failover import fails_over_itself, has_two_failovers
from archlint.checks.fixes.alternatives import with_alternative
from archlint.checks.fixes.redundancy import advise_redundancy, needs_another_mode
from archlint.checks.laws.failures.end_to_end import promises_something, safe_release
from archlint.common.phrases import listed_names
from archlint.common.time_units import YEAR
from archlint.fix import joined
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Clear,
    Component,
    Datastore,
    Element,
    Evidence,
    Finding,
    Flow,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Severity,
    System,
    Trait,
    Unknown,
    check,
    either,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import key_route
lazy from archlint.system.sections import ChangeSpec

NEAR = 0.75
"""The part of an error budget that changes may use: the rest is for failures."""

NAMED = 4


@check(
    "LAW104",
    "changes-spend-the-budget",
    severity=ERROR,
    applies=promises_something,
    subsumes=("LAW100",),
    hides=("OPS030", "OPS037"),
    harm=3,
    when=3,
    traits=(Trait.SPENDS_BUDGET,),
)
def changes_spend_the_budget(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Bad changes alone use most of a flow's error budget.

    What it finds: changes whose expected downtime exceeds 75% of the yearly error budget. It is an error if they exceed
    the whole budget, and otherwise a warning. The flow with the smallest budget is used.

    Expected downtime is changes per year x `failure_rate` x `restore` x the share of users affected, summed over all
    change classes.

    - The share is the first of `steps` if each step is monitored (`bake`) for at least the detection time. Otherwise it
      is the step that the rollout has reached when the problem is detected.
    - Without steps, `scope` determines the share.
    - Without `restore`, a manual rollback takes detection + acknowledge + mitigate.
    - Classes without these numbers are ignored.

    This replaces LAW100 for flows that would otherwise meet their SLO.

    Why it matters: most production outages start with a change. Suppose you deploy five times a day, one deploy in
    thirty is bad, and a rollback takes ten minutes. That alone is 50 minutes of downtime per month, and a 99.9% SLO
    allows 43.

    At 3 AM: the outage started minutes after a deploy or configuration change. Roll back first, and look for the cause
    later.

    How to fix: start with a canary release to 1% of traffic, and monitor it for longer than it takes to detect a
    problem. Roll back automatically. Add tests for whatever recent bad changes had in common.

    When it is wrong: `failure_rate` includes changes that were rolled back before users noticed.

    Sources: Beyer and others, "Site Reliability Engineering", 2016, chapter 3 (error budgets) and chapter 8 (release
    engineering); Forsgren, Humble and Kim, "Accelerate", 2018 (change failure rate, time to restore).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 6}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
        changes:
          code: {per: 5/day, failure_rate: 5%, restore: 10m}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 6}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
        changes:
          code: {per: 5/day, failure_rate: 5%, restore: 10m, steps: [1%, 10%, 50%], bake: 15m}
    """
    # Each row is (flow availability, its changes, share of the error budget that they use).
    rows = [row for row in analyses.budget_owners.changes(system) if row[0].budget is not None]
    if not rows or not system.manifest.changes:
        raise NotApplicable
    flow, changes, exposure = rows[0]
    if exceeds(exposure, NEAR):
        flows_over_limit = [other.flow for other, _, budget_used in rows if exceeds(budget_used, NEAR)]
        severity = ERROR if exceeds(exposure, 1.0) else WARNING
        yield _change_cost_finding(flow, changes, severity, flows_over_limit, analyses)
        return
    missing_fields = _missing_change_fields(system, changes, flow)
    if missing_fields:
        raise Unknown(*missing_fields)


def _missing_change_fields(system: System, changes: tuple[Change, ...], flow: FlowAvailability) -> list[str]:
    """Return the unset fields that could show that changes use more of the error budget."""
    assert flow.budget is not None
    # If some changes have a known cost, ask only about the classes that are partly filled in.
    fields = [
        key_route("changes", name, field)
        for name, spec in classes_of(system).items()
        for field in QUANTITIES
        if getattr(spec, field) is None and (not changes or _states_any_quantity(spec))
    ]
    worst_unavailability = sum(change.worst_downtime for change in changes) / YEAR
    # Without a `bake` time per rollout stage, a bad change may reach more users before it is noticed.
    if exceeds(spent(worst_unavailability, flow.budget), NEAR):
        fields.extend(
            key_route("changes", change.name, "bake") for change in changes if change.worst_downtime > change.downtime
        )
    return fields


def _states_any_quantity(spec: ChangeSpec) -> bool:
    return any(getattr(spec, field) is not None for field in QUANTITIES)


def _change_cost_finding(
    flow: FlowAvailability,
    changes: tuple[Change, ...],
    severity: Severity,
    flows_over_limit: list[Flow],
    analyses: Analyses,
) -> Finding:
    """Return the finding that bad changes use too much of the flow's error budget."""
    budget = flow.budget
    assert budget is not None
    worst = max(changes, key=lambda change: change.downtime)
    total_downtime = sum(change.downtime for change in changes)
    exposure = spent(total_downtime / YEAR, budget)
    names = listed_names(dict.fromkeys((worst.name, *(change.name for change in changes))))
    objective = show(budget.availability, "fraction")
    allowed = show(budget.in_year, "s")
    element = Element(worst.system, worst.name, ("changes", worst.name), worst.system.manifest.changes[worst.name])
    explained_flows = tuple(
        other_flow for other_flow in flows_over_limit if analyses.budget_owners.explains(other_flow)
    )
    return Finding(
        at=element,
        # Point at the rollout stages if a bad change reaches more than 10% of users.
        field="steps" if worst.share.least > 0.1 else "failure_rate",
        severity=severity,
        message=(
            f"Failed {names} changes cause {show(total_downtime, 's')} of downtime per year for '{flow.flow.name}', "
            f"and its {objective} SLO allows {allowed}. "
            f"Of {show(worst.per_year)} '{worst.name}' changes per year, {show(worst.failure_rate, 'fraction')} fail. "
            f"Each failure affects {show(worst.share.least, 'fraction')} of users for {show(worst.restore, 's')}"
            f"{'' if severity is ERROR else '. Using over 75% of the error budget leaves little for other failures'}"
        ),
        summary=f"bad changes use {show(exposure, 'fraction')} of the '{flow.flow.name}' error budget",
        exposure=exposure,
        evidence=(
            Evidence("changes a year", worst.per_year),
            Evidence("failure rate", worst.failure_rate, "fraction"),
            Evidence("restore", worst.restore, "s"),
            Evidence("users affected", worst.share.least, "fraction"),
            Evidence("expected downtime a year", total_downtime, "s"),
            Evidence("error budget a year", budget.in_year, "s"),
            *([] if budget.in_window is None else [Evidence("error budget a window", budget.in_window, "s")]),
        ),
        formula="expected downtime = sum of changes per year x failure rate x restore time x users affected",
        clears=_clears_of_change(worst, exposure) if len(changes) == 1 else (),
        remedy=(
            "Roll out in small stages with automatic rollback (" + safe_release(element.name) + "). "
            "Monitor each stage for longer than it takes to detect a problem."
        ),
        related=tuple(
            Related(other_flow, "sets this SLO", "slo.availability") for other_flow in flows_over_limit[:NAMED]
        ),
        concerns=(element, *explained_flows),
    )


def _clears_of_change(change: Change, exposure: float) -> tuple[Clear, ...]:
    """Return the failure rate and the restore time that would each bring the change within its share of the budget."""
    rate = at_most(change.failure_rate * NEAR / exposure, "fraction")
    restore = at_most(change.restore * NEAR / exposure, "s")
    return (
        Clear("failure_rate", rate.value, rate.text, WARNING),
        Clear("restore", restore.value, restore.text, WARNING),
    )


class Repair(Struct, frozen=True):
    """The times of one manual recovery, in seconds. An unset time is None and counts as 0."""

    detection: float | None
    acknowledge: float | None
    mitigate: float | None

    @property
    def total(self) -> float:
        return sum(part or 0.0 for part in (self.detection, self.acknowledge, self.mitigate))

    @property
    def missing(self) -> tuple[str, ...]:
        """Return the paths of the unset time fields."""
        times_by_field = {
            "operations.monitoring.detection": self.detection,
            "operations.response.acknowledge": self.acknowledge,
            "operations.response.mitigate": self.mitigate,
        }
        return tuple(field for field, seconds in times_by_field.items() if seconds is None)


@check(
    "LAW105",
    "promise-needs-automation",
    severity=ERROR,
    applies=promises_something,
    hides=("OPS032",),
    harm=2,
    when=2,
    traits=(Trait.MASKED_BY_NEIGHBOURS, Trait.SPENDS_BUDGET),
)
def promise_needs_automation(system: System, analyses: Analyses) -> Iterator[Finding]:
    """One manual recovery uses more than the whole error budget.

    What it finds: an incident response time (`monitoring.detection` + `response.acknowledge` + `response.mitigate`)
    that exceeds a flow's error budget for one window, or for a whole quarter if `window` is not set. It is an error if
    the manifest shows that recovery is manual:

    - A datastore that the flow needs has manual failover or none, and `failover.time` doesn't fit the budget either.
    - Rollbacks are manual, and one bad change uses more than the budget.

    Otherwise it is a warning, unless the manifest shows that recovery from bad changes and leader failures is automatic
    or fits the budget.

    Why it matters: a 99.99% SLO allows 4.3 minutes of downtime in 30 days. Nobody can wake up, log in, diagnose the
    problem and act in that time, so the first incident that needs a person breaks the monthly SLO.

    At 3 AM: you were paged two minutes ago, and the error budget is already gone. No on-call engineer could have
    responded fast enough.

    How to fix: automate the first response: failover, rollback, zone draining and load shedding. Detect failures within
    seconds. Or set an SLO that manual recovery can meet.

    When it is wrong: these failures affect only a few users, and the SLO is request-based.

    Sources: Treynor, Dahlin, Rau and Beyer, "The Calculus of Service Availability", ACM Queue 15(2), 2017; Beyer and
    others, "Site Reliability Engineering", 2016, chapter 7 (automation).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 6, calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3, replication: {mode: sync, factor: 3}, failover: {automatic: false}}
        flows:
          buy: {entry: checkout, slo: {availability: 99.99%, window: 30d}}
        operations:
          monitoring: {detection: 2m}
          response: {acknowledge: 5m, mitigate: 15m}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 6, calls: [{to: ledger}]}
        datastores:
          ledger: {nodes: 3, replication: {mode: sync, factor: 3}, failover: {automatic: false, proven: 2026-10-01}}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
        operations:
          monitoring: {detection: 2m}
          response: {acknowledge: 5m, mitigate: 15m}
    """
    flows = analyses.budget_owners.flows_of(system)
    if not flows:
        raise NotApplicable
    repair = _manual_repair_times(system)
    flows_with_budget = sorted(
        (flow for flow in flows if _window_budget(flow) is not None), key=lambda flow: _window_budget(flow) or 0.0
    )
    flows_over_budget = [flow for flow in flows_with_budget if exceeds(repair.total, _window_budget(flow) or 0.0)]
    manual_recoveries = [place for flow in flows_over_budget for place in _slow_manual_recoveries(flow)]
    if manual_recoveries:
        yield from _manual_recovery_findings(flows_over_budget, repair)
    elif flows_over_budget and not all(_known_failures_recover_in_time(flow) for flow in flows_over_budget):
        yield _slow_repair_finding(
            flows_over_budget, repair, _response_element(system), "mitigate", WARNING, "A manual recovery takes"
        )
    flows_within_budget = flows_with_budget[len(flows_over_budget) :]  # sorted by budget, so these come last
    # A shorter SLO window, or an unset part of the recovery time, could still put these flows over budget.
    if any(flow.budget is not None and flow.budget.in_window is None for flow in flows_within_budget):
        raise Unknown("slo.window")
    if repair.missing and flows_within_budget:
        raise Unknown(*repair.missing)


def _manual_repair_times(system: System) -> Repair:
    operations = system.manifest.operations
    response_times = [stated(operations, f"response.{field}") for field in ("acknowledge", "mitigate")]
    acknowledge, mitigate = [None if time is None or time == NONE else float(time) for time in response_times]
    return Repair(detection_time(system), acknowledge, mitigate)


def _window_budget(flow: FlowAvailability) -> float | None:
    """Return the error budget of one window in seconds, or None if the flow has no budget."""
    if flow.budget is None:
        return None
    # If the SLO window isn't set, assume a quarter, the longest common one.
    return flow.budget.in_year / 4 if flow.budget.in_window is None else flow.budget.in_window


def _manual_recovery_findings(flows_over_budget: list[FlowAvailability], repair: Repair) -> Iterator[Finding]:
    """Yield a finding for each manual failover or rollback that is too slow, with the flows it affects.

    `flows_over_budget` has the smallest budget first.
    """
    flows_by_recovery: dict[tuple[Any, str, str], list[FlowAvailability]] = {}
    for flow in flows_over_budget:
        for recovery in _slow_manual_recoveries(flow):
            flows_by_recovery.setdefault(recovery, []).append(flow)
    for (path, field, message_start), flows in flows_by_recovery.items():
        system = flows[0].flow.system
        _, name = path
        element = system.components.get(name) or Element(system, name, path, system.manifest.changes.get(name))
        yield _slow_repair_finding(flows, repair, element, field, ERROR, message_start)


def _slow_manual_recoveries(flow: FlowAvailability) -> Iterator[tuple[tuple[str, str], str, str]]:
    """Yield each manual failover or rollback that is too slow for the flow: its path, field and start of message."""
    for store in _stores_with_required_leader(flow):
        if _failover_fits_budget(store, flow):
            continue
        if stated(store.spec, "failover") == NONE:
            message_start = f"'{store.label}' has no failover, so a manual recovery takes"
            yield ("datastores", store.name), "failover", message_start
        elif stated(store.spec, "failover.automatic") is False and not has_two_failovers(store):
            message_start = f"'{store.label}' has a manual failover, which takes"
            yield ("datastores", store.name), "failover.automatic", message_start
    for change in flow.felt_changes:
        is_manual = stated(change.system.manifest.changes[change.name], "rollback") in ("manual", NONE)
        if is_manual and change.failure_rate and not _bad_change_fits_budget(change, flow):
            yield ("changes", change.name), "rollback", f"Rolling back '{change.name}' changes is manual and takes"


def _failover_fits_budget(store: Datastore, flow: FlowAvailability) -> bool:
    """Return whether the store's `failover.time` is within the flow's error budget for one SLO window."""
    time = stated(store.spec, "failover.time")
    return isinstance(time, float) and time <= (_window_budget(flow) or 0.0)


def _bad_change_fits_budget(change: Change, flow: FlowAvailability) -> bool:
    """Return whether one bad change is so short, or affects so few users, that the error budget allows it."""
    return not exceeds(change.restore * change.share.least, _window_budget(flow) or 0.0)


def _stores_with_required_leader(flow: FlowAvailability) -> Iterator[Datastore]:
    """Yield the stores in the flow's system whose leader every request needs."""
    losses = flow.losses
    for part in flow.required:
        store = part.of if isinstance(part, Own | Leader) else None
        if not isinstance(store, Datastore) or store.system is not flow.flow.system:
            continue
        redundancy = losses.redundancy(store)
        if not isinstance(redundancy, Known) or not redundancy.value.leader:
            continue
        # The leader is a separate part only if the store serves reads without it. Otherwise, `Own` includes it.
        part_with_leader = Leader if store in losses.read_groups else Own
        if isinstance(part, part_with_leader):
            yield store


def _known_failures_recover_in_time(flow: FlowAvailability) -> bool:
    """Return whether the manifest shows that bad changes and lost leaders recover within the error budget."""
    stores = _stores_with_required_leader(flow)
    return not _changes_without_fast_rollback(flow) and all(
        _fails_over_automatically(store) or _failover_fits_budget(store, flow) for store in stores
    )


def _changes_without_fast_rollback(flow: FlowAvailability) -> list[str]:
    """Return the names of the change classes whose rollback is too slow for the flow.

    If no class sets `rollback`, return just the first class, or "code" if there are none.
    """
    classes = classes_of(flow.flow.system)
    rollbacks = {name: spec.rollback for name, spec in classes.items() if spec.rollback is not None}
    if not rollbacks:
        return [next(iter(classes), "code")]
    tolerable = {change.name for change in flow.felt_changes if _bad_change_fits_budget(change, flow)}
    return [name for name, rollback in rollbacks.items() if rollback != "automatic" and name not in tolerable]


def _fails_over_automatically(store: Datastore) -> bool:
    automatic = stated(store.spec, "failover.automatic")
    return fails_over_itself(store) if automatic is None else automatic is True or has_two_failovers(store)


def _response_element(system: System) -> Element:
    """Return the element `operations.response` of the manifest."""
    response = getattr(system.manifest.operations, "response", None)
    return Element(system, "response", ("operations", "response"), response)


def _slow_repair_finding(
    flows: list[FlowAvailability], repair: Repair, element: Element, field: str, severity: Severity, message_start: str
) -> Finding:
    """Return the finding that a manual recovery exceeds the error budget. `message_start` ends in "takes"."""
    worst = flows[0]
    budget = worst.budget
    assert budget is not None
    window = _window_budget(worst) or 0.0
    name = worst.flow.name
    time = ("at least " if repair.missing else "") + show(repair.total, "s")
    return Finding(
        at=element,
        field=field,
        severity=severity,
        message=(
            f"{message_start} {time} (time to detect, acknowledge and mitigate). "
            f"The {show(budget.availability, 'fraction')} target for '{name}' allows only "
            f"{show(window, 's')} of downtime "
            f"{'even over a whole quarter' if budget.in_window is None else 'per SLO window'}"
        ),
        summary=f"manual recovery takes {show(repair.total, 's')}, SLO allows {show(window, 's')}",
        exposure=repair.total / window if window else math.inf,
        evidence=(
            Evidence("flow", worst.flow.name),
            *(
                Evidence(name, seconds, "s")
                for name, seconds in (
                    ("detection", repair.detection),
                    ("acknowledge", repair.acknowledge),
                    ("mitigate", repair.mitigate),
                )
                if seconds is not None
            ),
            Evidence("manual recovery", repair.total, "s"),
            Evidence("error budget a window", window, "s"),
        ),
        formula="manual recovery = detection + acknowledge + mitigate; error budget = (1 - SLO) x window",
        clears=tuple(_clears_of_repair(repair, window, element, severity)),
        remedy=_automation_remedy(element, field, worst),
        related=tuple(Related(flow.flow, "sets this SLO", "slo.availability") for flow in flows[:NAMED]),
    )


def _clears_of_repair(repair: Repair, window_budget: float, element: Element, severity: Severity) -> Iterator[Clear]:
    """Yield the longest `mitigate` time that would fit into the error budget, if there is one."""
    time_left = window_budget - (repair.detection or 0.0) - (repair.acknowledge or 0.0)
    if time_left > 0 and repair.mitigate is not None:
        mitigate = at_most(time_left, "s")
        yield Clear("mitigate", mitigate.value, mitigate.text, WARNING, at=_response_element(element.system))


def _automation_remedy(element: Element, field: str, flow: FlowAvailability) -> Remedy:
    """Return advice to automate the recovery step that `field` names: a rollback, a failover or the mitigation."""
    if field == "rollback":
        return (
            f"Roll back '{element.name}' changes automatically when a rollout stage fails ("
            + quoted_edit("rollback: automatic")
            + ")."
        )
    if field.startswith("failover"):
        failover = quoted_edit("failover: {automatic: true}")
        advice = f"Enable automatic failover for '{element.name}' (" + failover + ")"
        if changes := _changes_without_fast_rollback(flow):  # otherwise a bad change still needs the manual recovery
            routes = (key_route("changes", name, "rollback") for name in changes)
            rollbacks = [quoted_edit(f"{route}: automatic", from_top=True) for route in routes]
            advice += ", and roll back bad changes automatically (" + joined(", ", rollbacks) + ")"
        if isinstance(element, Component) and needs_another_mode(element):
            return with_alternative(advice + ". " + advise_redundancy(element), _LOWER_SLO)
        return either(advice, _LOWER_SLO)
    return either(f"Automate the recovery, then update `{field}` with the new time", _LOWER_SLO)


_LOWER_SLO = "Choose an SLO that manual recovery can meet"
