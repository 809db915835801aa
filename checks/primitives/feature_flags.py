"""Feature flags that are missing, or past their removal date."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.requests.slo_scope import USUAL_WINDOW, window_of
from archlint.plugin import (
    INFO,
    WARNING,
    Component,
    Element,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    System,
    Trait,
    check,
    either,
    given,
    need,
    quoted_edit,
    show,
    stated,
)
from archlint.system.sections import Change


def _states_flags(system: System) -> bool:
    return any(change.flags is not None for change in system.manifest.changes.values())


def _has_temporary_flags(system: System) -> bool:
    return any(change.temporary_flags is not None for change in system.manifest.changes.values())


@check(
    "PRM200",
    "no-kill-switch",
    severity=WARNING,
    applies=_states_flags,
    mentions=("flags",),
    harm=2,
    when=2,
    traits=(Trait.SPENDS_BUDGET,),
)
def no_kill_switch(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Without a kill switch, rolling back a bad change uses up the whole error budget.

    What it finds: a change class with `flags: false` whose rollback time (`restore`) exceeds the strictest flow's error
    budget. The SLO window defaults to 30 days. Service SLOs and SLAs count too, as does the system SLO. If the class
    lists `consumers`, only the SLOs and SLAs that depend on those components count.

    - With `steps`, the downtime is weighted by the first step's share, unless that step isn't monitored (`bake: none`).
    - With a `scope` of one region and a `bake` time, it is divided by the number of regions.
    - A `scope` of one instance, host or cell isn't reported, unless it has `steps` or `bake: none`.

    Why it matters: one bad change makes you miss the month's SLO, whereas turning off a feature flag takes a minute.

    At 3 AM: everyone knows which feature is broken, but they have to wait for the deploy pipeline.

    How to fix: put risky code behind a feature flag that you can turn off without a deploy (`flags: true`). Or speed up
    the rollback.

    When it is wrong: the rollout has a monitored canary step that reaches only a few users.

    Sources: P. Hodgson, "Feature Toggles (aka Feature Flags)", 2017,
    https://martinfowler.com/articles/feature-toggles.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {}}
        flows: {buy: {entry: web, slo: {availability: 99.95%, window: 30d}}}
        changes: {code: {flags: false, restore: 40m}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {}}
        flows: {buy: {entry: web, slo: {availability: 99.95%, window: 30d}}}
        changes: {code: {flags: false, restore: 10m}}
    """
    if (
        not analyses.promises.around(system).of_availability
        and system.spec.slo is None
        and not _services_with_sla(system)
    ):
        raise NotApplicable
    for change in Change.all_in(system):
        restore_time = change.spec.restore
        share = _share_reached_first(change)
        if change.spec.flags is not False or restore_time is None or share is None:
            continue
        budget, slo_owner = min(_budgets(change, analyses), key=lambda pair: pair[0], default=(math.inf, system))
        if restore_time * share <= budget:
            continue
        users = "users" if share == 1 else f"{show(share, 'fraction')} of users"
        yield Finding(
            at=change,
            field="flags",
            message=(
                f"A bad '{change.name}' change affects {users} for {show(restore_time, 's')} because there is no kill "
                f"switch (`flags: false`). The error budget for '{slo_owner.name}' allows only "
                f"{show(budget, 's')} of downtime per SLO window"
            ),
            summary=f"'{change.name}' changes have no kill switch",
            exposure=restore_time * share / budget if budget else None,
            evidence=(Evidence("restore", restore_time, "s"), Evidence("downtime allowed", budget, "s")),
            formula="restore <= (1 - availability) x window",
            remedy=(
                "Put risky changes behind a feature flag you can turn off without a deploy ("
                + quoted_edit("flags: true")
                + ")."
            ),
            related=(
                Related(
                    slo_owner,
                    "sets the availability target",
                    "sla" if isinstance(slo_owner, Component) else "slo.availability",
                ),
            ),
        )


def _share_reached_first(change: Change) -> float | None:
    """Return the share of users that a bad change reaches before it is noticed, or None if small but unknown."""
    spec = change.spec
    # Without bake time, the rollout reaches everyone before a problem shows.
    if spec.bake in ("none", 0):
        return 1.0
    if isinstance(spec.steps, list) and spec.steps:
        return float(spec.steps[0])
    if spec.scope == "region" and spec.bake is not None:
        return 1 / max(1, len(stated(change.system.manifest, "topology.regions") or ()))
    return None if spec.scope in ("instance", "host", "cell") else 1.0


def _services_with_sla(system: System) -> list[Component]:
    return [
        service for service in system.services.values() if isinstance(stated(service.spec, "sla.availability"), float)
    ]


def _budgets(change: Change, analyses: Analyses) -> Iterator[tuple[float, Element]]:
    """Yield (allowed downtime in seconds, owner) for each flow, service or system that the change can take down."""
    system = change.system
    # A change that names no `consumers` may affect everything.
    changed = [system.components[name] for name in change.spec.consumers or () if name in system.components]
    harmed = analyses.requests.stopped_by(changed)
    flows = [flow for flow in analyses.promises.of_availability if flow.system is system]
    stopped = set(analyses.requests.stopped_flows(flows, changed))
    for flow in flows:
        goal = given(analyses.promises.objective(flow)).availability
        if goal and (not changed or flow in stopped):
            yield (1 - goal) * window_of(flow), flow
    for service in _services_with_sla(system):
        if not changed or service in harmed:
            yield (1 - need(service, "sla.availability")) * USUAL_WINDOW, service
    if not system.flows and isinstance(goal := stated(system.spec, "slo.availability"), float):
        yield (1 - goal) * (stated(system.spec, "slo.window") or USUAL_WINDOW), system


@check(
    "PRM201",
    "permanent-flags",
    severity=INFO,
    applies=_has_temporary_flags,
    default=False,
    mentions=("temporary_flags",),
    harm=1,
    when=3,
)
def permanent_flags(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A temporary feature flag is past its removal date.

    What it finds: an entry in `changes.*.temporary_flags` whose `remove_by` date has passed. The check is disabled by
    default.

    Why it matters: an old flag guards code that nobody has run for years. In 2012, Knight Capital reused an old flag
    for a new feature. One server still had the old code, and the company lost 460 million dollars in 45 minutes.

    At 3 AM: one server is running old code. Compare its flags and version with the other servers.

    How to fix: remove the flag and the code behind it. Or set a new date, if the change is not complete.

    When it is wrong: the flag is a permanent kill switch. Remove it from `temporary_flags`.

    Sources: U.S. Securities and Exchange Commission, Release No. 70694 (Knight Capital Americas LLC), 2013,
    https://www.sec.gov/litigation/admin/2013/34-70694.pdf.

    Risky:
        archlint: 1
        system: {name: shop}
        changes: {code: {temporary_flags: [{name: new-checkout, remove_by: 2026-03-01}]}}

    Safe:
        archlint: 1
        system: {name: shop}
        changes: {code: {temporary_flags: [{name: new-checkout, remove_by: 2099-03-01}]}}
    """
    for change in Change.all_in(system):
        for flag in change.spec.temporary_flags or ():
            if flag.remove_by is None or flag.remove_by >= analyses.today:
                continue
            days = (analyses.today - flag.remove_by).days
            yield Finding(
                at=change,
                field=f"temporary_flags[{flag.name}].remove_by",
                message=(
                    f"The '{flag.name}' flag was due for removal {show(days, 'days')} ago, "
                    "but the code behind it still runs"
                ),
                summary=f"'{flag.name}' flag removal is {show(days, 'days')} overdue",
                evidence=(Evidence("days late", days),),
                remedy=either(
                    "Remove the flag and the code behind it",
                    "Move `remove_by` to the date the change will be complete",
                ),
                key=flag.name,
            )
