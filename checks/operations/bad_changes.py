"""Checks how many users a bad change reaches before it is noticed, and how it is rolled back."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.changes import (
    classes_of,
    detection_time,
    exposed_share,
    goes_in_turn,
    is_of_database,
    time_to_restore,
)
from archlint.analysis.formulas.thresholds import at_most, exceeds
from archlint.analysis.operations.allowances import Allowance, allowance_of
from archlint.analysis.operations.buffers import manual_recovery
from archlint.analysis.operations.deploys import stops_all_old, time_of_deploy
from archlint.analysis.operations.rollout_targets import around_entry, behind_entries, crashed_by, stopped_flows, takes
from archlint.analysis.orchestration import is_scheduled
from archlint.checks.fixes.alternatives import quoted_on_each
from archlint.checks.operations.rollout_advice import release_in_steps
from archlint.common.time_units import YEAR
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Clear,
    Component,
    Element,
    Evidence,
    Finding,
    Flow,
    Known,
    NotApplicable,
    Related,
    Service,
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

CODE_CHANGE_NAMES = (
    r"(^|[-_.])(code|software|binary|(release|application|app|deploy|deployment|rollout|service)s?)$|^code[-_.]"
)
"""A pattern for the names of the class of changes that a deploy of a service makes."""


def _affected_flows_and_budget(
    system: System, spec: ChangeSpec, analyses: Analyses
) -> tuple[list[Flow], Allowance | None]:
    """Return the important flows that a bad change takes down, and their smallest error budget, if any."""
    flows = stopped_flows(spec, system, analyses.promises.important_in(system))
    budgets = [budget for flow in flows if (budget := allowance_of(flow))]
    return flows, min(budgets, key=lambda budget: budget.allowed, default=None)


def _recovery_time_over_budget(system: System, allowed: float) -> float | None:
    """Return a manual recovery's duration in seconds if its declared steps alone exceed `allowed`, or None."""
    return next((outage.seconds for outage in manual_recovery(system) if exceeds(outage.seconds, allowed)), None)


def _change_element(system: System, name: str) -> Element:
    return Element(system, name, ("changes", name), system.manifest.changes[name])


@check(
    "OPS030",
    "all-at-once-deploy",
    severity=WARNING,
    mentions=("changes",),
    harm=3,
    when=3,
    traits=(Trait.PRACTICE,),
)
def all_at_once_deploy(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A deploy replaces every instance before monitoring can detect a bad version.

    What it finds: a service whose instances are all replaced in less time than `monitoring.detection`, when
    `changes.code` has no `steps` and a flow with an SLO depends on the service. The deploy time is `startup` x the
    number of batches, which follows from `deploy.max_surge` and `max_unavailable`. On Kubernetes, both default to 25%.

    Nothing is reported if the recovery time fits the error budget for one SLO window. The recovery time is
    `changes.code.restore`, or detection + acknowledge + mitigate. With automatic rollback, only detection counts.

    A `canary` deploy isn't reported either, nor is a `scope` of one zone or cell with a `bake` time. OPS031 reports
    changes that reach all users at once.

    Why it matters: a rolling deploy protects you from versions that don't start. A version that starts but returns
    wrong responses passes every readiness probe, so it reaches all users within minutes.

    At 3 AM: errors began during a deploy that has already finished. Roll back first, and investigate afterwards.

    How to fix: use a canary release: send 1% of traffic to the new version for longer than it takes to detect a problem
    (`changes.code.steps`, `bake`). If you have no canary tooling, deploy to one zone and wait.

    When it is wrong: if your pipeline compares new instances with old ones and halts a bad deploy, declare its `steps`.

    Sources: B. Beyer and others, "The Site Reliability Workbook", 2018, chapter 16, "Canarying Releases",
    https://sre.google/workbook/canarying-releases/; Kubernetes documentation, "Deployments: Rolling Update Deployment",
    https://kubernetes.io/docs/concepts/workloads/controllers/deployment/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 12, startup: 20s, deploy: {strategy: rolling, max_surge: 4}}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
        changes:
          code: {restore: 1h}
        operations: {monitoring: {detection: 5m}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 12, startup: 20s, deploy: {strategy: rolling, max_surge: 4}}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
        changes:
          code: {restore: 1h, steps: [1%, 25%], bake: 10m}
        operations: {monitoring: {detection: 5m}}
    """
    classes = classes_of(system).items()
    unstaged_code_changes = [
        name
        for name, spec in classes
        if re.search(CODE_CHANGE_NAMES, name.lower()) and not isinstance(spec.steps, list)
    ]
    budgets: dict[str, Allowance] = {}
    for name in unstaged_code_changes:
        _, budget = _affected_flows_and_budget(system, system.manifest.changes[name], analyses)
        if budget:
            budgets[name] = budget
    if not budgets:
        raise NotApplicable
    missing: list[str] = []
    for name, strictest in budgets.items():
        try:
            yield from _fast_deploy_findings(system, name, strictest, analyses)
        except Unknown as unknown:
            missing += unknown.fields
    if missing:
        raise Unknown(*missing)


def _fast_deploy_findings(system: System, name: str, strictest: Allowance, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if a deploy finishes before an alert can fire, and recovery exceeds the error budget.

    `name` is a key of the `changes` section, and `strictest` is the smallest error budget of the affected flows.
    """
    spec = system.manifest.changes[name]
    if goes_in_turn(spec) or strictest.flow.entry is None:
        return
    restore = time_to_restore(system, spec)
    detection = detection_time(system)
    if restore is None:
        restore = _recovery_time_over_budget(system, strictest.allowed)
    if restore is None or detection is None:
        raise Unknown(key_route("changes", name, "restore") if restore is None else "operations.monitoring.detection")
    if not exceeds(restore, strictest.allowed):
        return

    fast_deploys = _deploys_faster_than(detection, system, spec, strictest.flow, analyses)
    if not fast_deploys:
        return
    service = min(fast_deploys, key=lambda component: fast_deploys[component])
    duration_text = f"within {show(fast_deploys[service], 's')}" if fast_deploys[service] else "at once"
    yield Finding(
        at=_change_element(system, name),
        field="steps",
        message=(
            f"A deploy replaces all instances of '{service.label}' {duration_text}, but an alert takes "
            f"{show(detection, 's')} to fire. A bad version reaches all users before then, and takes down the "
            f"'{strictest.flow.name}' flow for {show(restore, 's')}. The error budget is only "
            f"{show(strictest.allowed, 's')} {strictest.period}"
        ),
        summary=f"a bad '{service.label}' deploy hits all users",
        exposure=restore / strictest.allowed if strictest.allowed else None,
        evidence=(
            Evidence("deploy", fast_deploys[service], "s"),
            Evidence("detection", detection, "s"),
            Evidence("time to restore", restore, "s"),
            Evidence("error budget per window", strictest.allowed, "s"),
        ),
        formula="deploy = batches x startup < detection",
        remedy=release_in_steps(system, strictest.allowed / restore),
        related=(Related(service, "is fully deployed before an alert fires", "deploy"),),
    )


def _deploys_faster_than(
    seconds: float, system: System, spec: ChangeSpec, flow: Flow, analyses: Analyses
) -> dict[Component, float]:
    """Return the deploy time of each service of the flow that the change fully replaces in less than `seconds`.

    Raises Unknown if there is none, but the time of some deploy is unknown.
    """
    fast_deploys: dict[Component, float] = {}
    missing: list[str] = []
    for component in analyses.requests.needed_by([flow]):
        is_replaced = _replaces_all(component) and component.system is system and takes(spec, system, component)
        if not is_replaced:
            continue
        time = time_of_deploy(component, scheduled=is_scheduled(component))
        if isinstance(time, Unknown):
            missing += time.fields
        elif isinstance(time, Known) and time.value < seconds:
            fast_deploys[component] = time.value
    if missing and not fast_deploys:
        raise Unknown(*missing)
    return fast_deploys


def _replaces_all(component: Component) -> bool:
    """Return whether the component is a service that deploys to all instances without a canary stage."""
    return isinstance(component, Service) and stated(component.spec, "deploy.strategy") != "canary"


@check(
    "OPS032",
    "no-automatic-rollback",
    severity=WARNING,
    mentions=("changes", "deploy.rollback"),
    harm=2,
    when=3,
    causes=("system.rollback",),
    traits=(Trait.PRACTICE,),
)
def no_automatic_rollback(subject: System | Service, analyses: Analyses) -> Iterator[Finding]:
    """A bad change can't be rolled back, so users have to wait for a fix.

    What it finds: entries in `changes` with `rollback: none`, no feature `flags`, and no `restore` time that fits the
    error budget for one SLO window. They must affect something that a flow with an SLO depends on. Database schema
    changes are excluded. LAW105 reports manual rollbacks that are too slow.

    A flow with a critical `tier` is treated as having an SLO.

    It also finds services in such flows whose `deploy.rollback` isn't automatic, such as an ECS service without the
    deployment circuit breaker. This is a warning if the deploy may stop all old instances first, and info otherwise.

    Why it matters: a rollback takes minutes, because the previous version is known to work. To fix forward, you have to
    diagnose the problem, then write, test and release a fix under pressure.

    At 3 AM: you know which change is bad, but can't roll it back. Deploy the last good tag as a new release, and
    disable whatever the change added.

    How to fix: keep the last good version deployable for as long as a problem might take to appear. Configure the
    pipeline to roll back when the error rate rises (`rollback: automatic`). Put risky code behind a feature flag
    (`flags: true`).

    When it is wrong: if you can fix forward as fast as you could roll back, set `restore` to that time.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 8, "Release Engineering",
    https://sre.google/sre-book/release-engineering/; "The Site Reliability Workbook", 2018, chapter 16, "Canarying
    Releases", https://sre.google/workbook/canarying-releases/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {checkout: {replicas: 12}}
        flows: {buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}}
        changes: {code: {per: 4/day, failure_rate: 3%, steps: [5%, 50%], rollback: none}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {checkout: {replicas: 12}}
        flows: {buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}}
        changes: {code: {per: 4/day, failure_rate: 3%, steps: [5%, 50%], rollback: automatic}}
    """
    yield from (
        _deploy_rollback_findings(subject, analyses)
        if isinstance(subject, Service)
        else _change_rollback_findings(subject, analyses)
    )


def _deploy_rollback_findings(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding if a failed deploy of an important service is not rolled back automatically."""
    rollback = stated(service.spec, "deploy.rollback")
    if rollback is None:
        raise NotApplicable
    if rollback == "automatic" or not analyses.promises.concern(service):
        return
    is_down = stated(service.spec, "deploy.strategy") == "recreate" or stops_all_old(service)
    effect = (
        "The old instances may already have stopped, leaving the service down"
        if is_down
        else "The deploy keeps retrying"
    )
    yield Finding(
        at=service,
        field="deploy.rollback",
        severity=WARNING if is_down else INFO,
        message=(
            f"'{service.label}' isn't rolled back automatically when a new version fails to start. {effect} until "
            "someone intervenes"
        ),
        summary=f"'{service.label}' has no automatic rollback",
        mistake=is_down,
        remedy="Enable automatic rollback for failed deploys (" + quoted_edit("deploy.rollback: automatic") + ").",
        cause="down after a failed deploy" if is_down else "no rollback of a failed deploy",
    )


def _change_rollback_findings(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each `changes` entry that has no rollback and can take down an important flow."""
    classes = {name: spec for name, spec in classes_of(system).items() if not is_of_database(name, spec)}
    if not any(spec.rollback is not None for spec in classes.values()):
        raise NotApplicable
    for name, spec in classes.items():
        if spec.rollback != NONE or spec.flags:
            continue  # a feature flag can undo a change too
        flows, budget = _affected_flows_and_budget(system, spec, analyses)
        if not flows:
            continue
        if spec.restore is not None and (budget is None or not exceeds(float(spec.restore), budget.allowed)):
            continue  # the declared time to fix forward exceeds no error budget

        bad_per_year = None if spec.per is None or spec.failure_rate is None else spec.per * spec.failure_rate * YEAR
        frequency_text = (
            ""
            if bad_per_year is None
            else f". Bad changes are expected at a rate of {show(round(bad_per_year, 1))} per year"
        )
        flow_name = budget.flow.name if budget is not None else flows[0].name
        budget_text = "" if budget is None else f". The error budget is {show(budget.allowed, 's')} {budget.period}"
        yield Finding(
            at=_change_element(system, name),
            field="rollback",
            message=(
                f"A bad '{name}' change can't be rolled back, so the '{flow_name}' flow is down until a fix is "
                f"written, tested and released{frequency_text}{budget_text}"
            ),
            summary=f"'{name}' changes can't be rolled back",
            evidence=() if bad_per_year is None else (Evidence("bad changes a year", bad_per_year),),
            remedy=(
                "Keep the last good version deployable, and add automatic rollback to the pipeline ("
                + quoted_edit("rollback: automatic")
                + ")."
            ),
            related=tuple(Related(flow, "can go down") for flow in flows[:3]),
        )


@check("OPS035", "machine-made-input-crashes-consumer", severity=ERROR, mentions=("changes",), harm=3, when=3)
def machine_made_input_crashes_consumer(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A generated file can crash everything that reads it.

    What it finds: machine-generated changes (`made_by: machine`) that aren't validated before distribution
    (`validated: false`) and can crash the components that read them (`on_bad_input: crash` on the change or the
    component). This is an error if a new file reaches all instances before an alert fires, and a warning otherwise.
    OPS031 reports changes that are declared to reach all users at once.

    If `validated` is not set, this is a warning.

    Why it matters: nobody reviews a file that a job regenerates every five minutes, such as a list of bot features or
    threat signatures. It grows with the data until it is larger than its readers expect. Restarting doesn't help,
    because they load the same file again.

    At 3 AM: a program crashes everywhere and again after each restart, but nobody deployed. Stop the job that generates
    its files, and distribute the last good file manually.

    How to fix: validate each file's size, format and entry count before distributing it (`validated: true`). Make
    readers fall back to the last good file when a new one is invalid (`on_bad_input: last-known-good`).

    When it is wrong: if readers automatically restart with an older file, set `on_bad_input: last-known-good`.

    Sources: Cloudflare, "Cloudflare outage on November 18, 2025", 2025,
    https://blog.cloudflare.com/18-november-2025-outage/.

    Risky:
        archlint: 1
        system: {name: edge}
        services: {proxy: {replicas: 200, on_bad_input: crash}}
        flows: {browse: {entry: proxy, slo: {availability: 99.99%, window: 30d}}}
        changes: {bot-features: {per: 288/day, made_by: machine, validated: false}}

    Safe:
        archlint: 1
        system: {name: edge}
        services: {proxy: {replicas: 200, on_bad_input: last-known-good}}
        flows: {browse: {entry: proxy, slo: {availability: 99.99%, window: 30d}}}
        changes: {bot-features: {per: 288/day, made_by: machine, validated: false}}
    """
    classes = {name: spec for name, spec in classes_of(system).items() if spec.made_by == "machine"}
    if not classes:
        raise NotApplicable
    for name, spec in classes.items():
        flows, _ = _affected_flows_and_budget(system, spec, analyses)
        crashing = crashed_by(spec, system, flows)
        if crashing and not spec.validated:
            yield _crash_finding(system, name, spec, flows[0], crashing)


def _crash_finding(system: System, name: str, spec: ChangeSpec, flow: Flow, crashing: list[Component]) -> Finding:
    """Return the finding for a generated file that is not validated and can crash the components that read it."""
    first = crashing[0]
    unchecked = "isn't validated" if spec.validated is False else "has no declared validation"
    share = exposed_share(system, spec, first).least
    reached = "all" if share >= 1 else f"{show(share, 'fraction')} of the"
    interval_text = "" if not spec.per else f" at {show(1 / spec.per, 's')} intervals"
    more_text = f" and {show(len(crashing) - 1)} more" if len(crashing) > 1 else ""
    change = _change_element(system, name)
    return Finding(
        at=change,
        field="validated",
        severity=ERROR if share >= 1 and spec.validated is False else WARNING,
        message=(
            f"The '{name}' file is generated automatically{interval_text} and {unchecked}. A bad file crashes "
            f"{reached} instances of '{first.label}'{more_text}, so the '{flow.name}' flow fails"
        ),
        summary=f"a bad '{name}' file crashes '{first.label}'",
        evidence=(Evidence("instances that crash first", share, "fraction"),),
        remedy=either(
            "Validate the file's size and format before distributing it (" + quoted_edit("validated: true") + ")",
            f"Fall back to the last known good file in '{first.label}'{more_text} ("
            + quoted_on_each("on_bad_input: last-known-good", [change] if spec.on_bad_input else crashing)
            + ")",
        ),
        related=tuple(Related(component, "crashes") for component in crashing[:3]),
    )


@check(
    "OPS037",
    "first-step-too-large",
    severity=WARNING,
    mentions=("changes",),
    harm=2,
    when=3,
    traits=(Trait.SPENDS_BUDGET,),
)
def first_step_too_large(system: System, analyses: Analyses) -> Iterator[Finding]:
    """The first rollout stage reaches so many users that one bad change uses up the error budget.

    What it finds: staged rollouts in `changes` (with `steps`, or a `scope` and a `bake` time) where the share of
    affected users x the recovery time exceeds a flow's error budget for one SLO window. The recovery time is `restore`,
    or detection + acknowledge + mitigate. The share is that of the first stage, or of a later one if the `bake` time is
    too short to detect a problem. LAW104 adds up all changes in a year.

    An SLO without a `window` is checked over 30 days.

    An automatic rollback doesn't wait for a person, so only detection counts if `restore` is not set.

    Why it matters: if the first stage reaches half of your users, a bad change is already an outage for them. A 1%
    canary reveals the same errors.

    At 3 AM: half of your users see errors, and the rollout hasn't reached its next stage yet. Roll it back now.

    How to fix: start with 1% of traffic, or with one instance. If that is too little traffic to reveal errors, increase
    the bake time.

    When it is wrong: the first users are your own staff, who don't count towards the SLO.

    Sources: B. Beyer and others, "The Site Reliability Workbook", 2018, chapter 16, "Canarying Releases",
    https://sre.google/workbook/canarying-releases/ (the part of the error budget that a canary uses).

    Risky:
        archlint: 1
        system: {name: shop}
        services: {checkout: {replicas: 12}}
        flows: {buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}}
        changes: {code: {restore: 2h, steps: [50%], bake: 15m}}
        operations: {monitoring: {detection: 5m}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {checkout: {replicas: 12}}
        flows: {buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}}
        changes: {code: {restore: 2h, steps: [5%, 50%], bake: 15m}}
        operations: {monitoring: {detection: 5m}}
    """
    classes = {name: spec for name, spec in classes_of(system).items() if _is_staged(spec)}
    if not classes:
        raise NotApplicable
    missing: list[str] = []
    for name, spec in classes.items():
        _, budget = _affected_flows_and_budget(system, spec, analyses)
        if budget is None or budget.flow.entry is None:
            continue
        changed_components = [*behind_entries(spec, system, [budget.flow]), *around_entry(spec, budget.flow)]
        restore = time_to_restore(system, spec)
        share = exposed_share(system, spec, changed_components[0]).least
        # A manual recovery is a lower bound for an undeclared time, so it counts only if it is already too long.
        if restore is None and spec.rollback != "automatic":
            restore = _recovery_time_over_budget(system, budget.allowed / share) if share else None
        if restore is None:
            missing.append(key_route("changes", name, "restore"))
        elif share < 1 and exceeds(share * restore, budget.allowed):
            yield _large_first_step_finding(system, name, share, restore, budget)
    if missing:
        raise Unknown(*missing)


def _is_staged(spec: ChangeSpec) -> bool:
    """Return whether a change is released in steps, or to one part after another."""
    return bool(spec.steps) if isinstance(spec.steps, list) else goes_in_turn(spec)


def _large_first_step_finding(system: System, name: str, share: float, restore: float, strictest: Allowance) -> Finding:
    """Return the finding for a rollout whose bad changes affect `share` of users for `restore` seconds."""
    budget_used = share * restore
    allowed = strictest.allowed
    flow = strictest.flow

    spec = system.manifest.changes[name]
    is_first_stage = not isinstance(spec.steps, list) or share == float(spec.steps[0])
    field = "steps" if is_first_stage else "bake"
    stage = "in its first rollout stage" if is_first_stage else "before an alert fires"
    return Finding(
        at=_change_element(system, name),
        field=field,
        message=(
            f"Each '{name}' change reaches {show(share, 'fraction')} of users {stage}. A bad change uses "
            f"{show(budget_used, 's')} of error budget ({show(share, 'fraction')} of users x {show(restore, 's')} to "
            f"recover), but the '{flow.name}' flow only has {show(allowed, 's')} {strictest.period}"
        ),
        summary=f"one bad '{name}' change exceeds the error budget",
        exposure=budget_used / allowed if allowed else None,
        evidence=(
            Evidence("users affected", share, "fraction"),
            Evidence("time to restore", restore, "s"),
            Evidence("error budget per window", allowed, "s"),
        ),
        formula="cost = users affected x time to restore",
        clears=(Clear("restore", at_most(allowed / share, "s").value, at_most(allowed / share, "s").text, WARNING),),
        remedy=release_in_steps(system, allowed / restore),
        related=(Related(flow, "has this error budget", "slo"),),
    )
