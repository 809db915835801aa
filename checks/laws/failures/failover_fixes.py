"""Writes the advice for a lost region, and for a failover that is untested or manual."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cuts import SinglePoint
from archlint.analysis.availability.domains import Domain
from archlint.analysis.formulas.thresholds import round_up
from archlint.analysis.machines import can_stop_a_node, is_managed
from archlint.analysis.replication.counts import keeps_data
from archlint.analysis.replication.failover import provider_fails_over
from archlint.checks.fixes.alternatives import accept_risk, quoted_on_each
from archlint.checks.fixes.redundancy import advise_redundancy, needs_another_mode
from archlint.checks.fixes.redundant_setups import AUTOMATIC_FAILOVER
from archlint.checks.laws.failures.single_points.causes import is_run_here
from archlint.checks.laws.failures.single_points.placement_fixes import MAX_NAMED_IN_REMEDY
from archlint.checks.laws.failures.single_points.severities import exceeds_budget
from archlint.common.phrases import listed_names
from archlint.common.time_units import HOUR
from archlint.fix import manual_step
from archlint.plugin import (
    INFO,
    Component,
    Datastore,
    External,
    Remedy,
    Severity,
    Topic,
    either,
    implied_edit,
    quoted_edit,
    stated,
)
lazy from archlint.analysis.operations.recovery_times import rebuild_time


def remedy_for_region(point: SinglePoint, severity: Severity, analyses: Analyses) -> Remedy:
    """Return advice to run everything that is lost with the region in a second region too.

    If the finding is only info and a datastore is affected, a backup and rebuild plan is offered first.
    """
    first_to_move = analyses.single_failures.first_to_move(point)
    lost = list(dict.fromkeys((first_to_move, *_lost_with(point, analyses))))
    stores = [component for component in lost if isinstance(component, Datastore)]
    add_region = _run_in_second_region(lost)
    if exceeds_budget(point):
        return either(add_region, "Choose an SLO that a single region can meet (`slo`)")
    if severity is not INFO:
        return either(add_region)
    if not stores:
        return either(add_region, accept_risk("LAW122"))
    with_local_backups = [
        store for store in stores if stated(store.spec, "backup.location") in ("same-zone", "same-region")
    ]
    backup_edits = (
        " (" + quoted_on_each("backup.location: other-region", with_local_backups) + ")" if with_local_backups else ""
    )
    plan = (
        "Keep backups in another region"
        + backup_edits
        + f", and rehearse a rebuild there. Then set the rebuild time on '{stores[0].label}', for example "
        + quoted_edit(f"rto: {{region: {_example_of_rto(stores[0], analyses)}}}", stores[0])
    )
    return either(plan, add_region)


def _example_of_rto(store: Datastore, analyses: Analyses) -> str:
    """Return a typical time to rebuild in another region, or the total of its declared steps if that is longer."""
    return round_up(max(4 * HOUR, rebuild_time(store, analyses.geography)), "s").text


def _lost_with(point: SinglePoint, analyses: Analyses) -> list[Component]:
    """Return the system's own components that flows need, and that go down with the lost failure domain."""
    failures = analyses.single_failures
    assert isinstance(point.element, Domain)
    lost = []
    for component in point.place.system.components.values():
        if not is_run_here(component) or isinstance(component, Topic):
            continue
        if failures.hits(component) and failures.losses.is_stopped(component, point.element):
            lost.append(component)
    return lost


def _run_in_second_region(components: list[Component]) -> Remedy:
    if isinstance(components[0], External):
        return f"Use '{components[0].label}' in a second region too (`region`)"
    names = listed_names([component.label for component in components], most=MAX_NAMED_IN_REMEDY)
    advice = manual_step(f"Run {names} in a second region too, and add the new zones to the zone list (`zones`)")
    if any(map(keeps_data, components)):
        advice += ". Then set up cross-region failover for the data (`failover.scope: region`)"
    return advice


def advise_a_test(component: Component) -> str:
    name = component.label
    if not can_stop_a_node(component):
        action = f"Block calls to '{name}'"
    elif not keeps_data(component):
        action = f"Stop the active '{name}' instance"
    elif provider_fails_over(component) or is_managed(component):
        action = f"Force a failover of '{name}' through the provider"
    else:
        action = f"Stop the '{name}' leader"
    return (
        f"Test the failover under load, in staging first. {action} and check that requests recover. "
        "Once the test passes, record its date in `failover.proven` (YYYY-MM-DD)."
    )


def advise_automation(component: Component) -> Remedy:
    change = f"Enable automatic failover for '{component.label}' (" + quoted_edit(AUTOMATIC_FAILOVER) + ")"
    if keeps_data(component):
        change = (
            f"Enable automatic failover for '{component.label}', with fencing of the old leader ("
            + quoted_edit("failover: {automatic: true, fencing: true}")
            + ")"
        )
    if stated(component.spec, "failover.time") is not None:  # that is the time of the manual failover
        change += implied_edit("failover.time", "")
    change += ". " + advise_redundancy(component) if needs_another_mode(component) else "."
    return change + " Test it under load, then record the new `failover.time` and the test date (`failover.proven`)."
