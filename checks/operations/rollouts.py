"""Changes that reach all users at once."""

from __future__ import annotations

from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.changes import classes_of, is_of_database, reaches_all_at_once, time_to_restore
from archlint.analysis.availability.downtime import Budget
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.instances import greatest
from archlint.analysis.operations.rollout_targets import around_entry, behind_entries, crashed_by, flows_failing_with
from archlint.analysis.requests.graph import shared_graph
from archlint.checks.fixes.purposes import NOT_ALL_AT_ONCE
from archlint.checks.operations.rollout_advice import release_in_steps
from archlint.common.phrases import listed_names
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Component,
    Element,
    Evidence,
    Finding,
    Flow,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Rise,
    System,
    Trait,
    Unknown,
    check,
    given,
    quoted_edit,
    show,
)
from archlint.system.naming import name_flows
lazy from archlint.system.sections import ChangeSpec

SURVIVING_REACTIONS = frozenset({"last-known-good", "reject"})
"""The values of `on_bad_input` with which an instance continues to serve after a change that it cannot use."""
_VALIDATE = " Also validate each change before rollout, and mark it as `validated`."
MAX_NAMED = 3


class _AffectedFlow(Struct, frozen=True):
    """A flow that a bad change can take down. `taker` is the flow's first component that receives the change."""

    flow: Flow
    taker: Component


@check(
    "OPS031",
    "change-class-not-staged",
    severity=ERROR,
    subsumes=("OPS030", "OPS037"),
    hides=("OPS035",),
    mentions=("changes",),
    harm=3,
    when=3,
    rises=(Rise(2, INFO, ERROR),),
    purpose=NOT_ALL_AT_ONCE,
    traits=(Trait.MASKED_BY_NEIGHBOURS, Trait.SPENDS_BUDGET),
)
def change_class_not_staged(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A bad change reaches all users at once.

    What it finds: entries in `changes` that reach all of a flow's users at once. That means `steps: none`, a `scope`
    that covers the whole flow, or a `bake` time too short to detect a problem. Updates that all instances install in
    the same window are reported by OPS034 instead.

    This is an error if a bad change crashes the instances (`on_bad_input: crash`), or if the declared `restore` time
    exceeds the error budget for one SLO window. Otherwise it is a warning, or info if no flow has an SLO.

    Nothing is reported if every change is `validated` and instances fall back to the last good version
    (`on_bad_input`). Database schema changes and single instances aren't reported either.

    `consumers` can list the networks and clients in front of the entry point, all of a call's alternatives, or the
    workers of a flow with a `completion` target.

    Why it matters: most teams roll out code gradually, but push configuration, rules, content and OS updates to all
    instances within seconds. These changes cause outages too. Redundancy doesn't help, because every replica in every
    region gets the same bad change.

    At 3 AM: everything fails in all regions within a minute, although nobody deployed. Look for changes that need no
    deploy: configuration, rules, data files, certificates or automatic updates. Halt the rollout first, then restore
    the last good version.

    How to fix: roll out each change to one instance, then 1% of traffic, then one zone or region. Wait at each stage
    for longer than it takes to detect a problem. Validate generated files as you would user input, and make instances
    fall back to the last good version.

    When it is wrong: the change can't cause requests to fail, or it is staged by a tool that isn't in the manifest. If
    it is staged, declare its `steps`.

    Sources: Cloudflare, "Cloudflare outage on November 18, 2025", 2025,
    https://blog.cloudflare.com/18-november-2025-outage/; Google Cloud, incident of 12 June 2025,
    https://status.cloud.google.com/incidents/ow5i3PPK96RduMcb1SsW; B. Beyer and others, "The Site Reliability
    Workbook", 2018, chapter 16, "Canarying Releases", https://sre.google/workbook/canarying-releases/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 6}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
        changes:
          configuration: {per: 10/day, steps: none}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 6}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
        changes:
          configuration: {per: 10/day, steps: [1%, 25%], bake: 10m}
    """
    yield from _unstaged_change_findings(system, classes_of(system), analyses)


@check(
    "OPS034",
    "same-window-everywhere",
    severity=ERROR,
    subsumes=("OPS030", "OPS031"),
    hides=("OPS035",),
    mentions=("same_window_everywhere",),
    harm=3,
    when=3,
    purpose=NOT_ALL_AT_ONCE,
    traits=(Trait.MASKED_BY_NEIGHBOURS,),
)
def same_window_everywhere(system: System, analyses: Analyses) -> Iterator[Finding]:
    """All instances update in the same window, so a bad update takes them down together.

    What it finds: entries in `changes` with `same_window_everywhere: true` and no `steps` that apply to several
    instances in a flow. This is an error if a bad update crashes them (`on_bad_input: crash`), or if its `restore` time
    exceeds the error budget for one SLO window. Otherwise it is a warning. Nothing is reported for a single instance,
    or if every update is `validated` and instances fall back to the last good version.

    Why it matters: even fully isolated zones and regions can fail together if they update on the same schedule. In
    2023, Datadog's nodes installed the same security update between 06:00 and 07:00 UTC, and lost network connectivity
    in five regions at once.

    At 3 AM: instances fail in all regions within the same hour, but nobody deployed. Check the package manager's log on
    one of them, and disable automatic updates before you replace any instances.

    How to fix: stagger the update windows a day apart for each zone or region, starting with the smallest. Or disable
    automatic updates and roll out new images gradually.

    When it is wrong: if instances are updated one at a time within the window, and the rollout halts at the first
    failure, set `bake` and either `steps` or `scope`.

    Sources: Datadog, "2023-03-08 Incident: Infrastructure connectivity issue affecting multiple regions", 2023,
    https://www.datadoghq.com/blog/2023-03-08-multiregion-infrastructure-connectivity-issue/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 6}
        flows:
          buy: {entry: checkout, slo: 99.9%}
        changes:
          patches: {made_by: machine, window: Sunday at 3, same_window_everywhere: true}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 6}
        flows:
          buy: {entry: checkout, slo: 99.9%}
        changes:
          patches: {made_by: machine, scope: instance, same_window_everywhere: false}
    """
    windows = {name: spec for name, spec in classes_of(system).items() if spec.same_window_everywhere is not None}
    if not windows:
        raise NotApplicable
    shared = {
        name: spec for name, spec in windows.items() if spec.same_window_everywhere and spec.steps in (None, NONE)
    }
    if not shared:
        return
    for finding in _unstaged_change_findings(system, shared, analyses):
        yield replace(
            finding,
            field="same_window_everywhere",
            summary=f"'{finding.at.name}' rollout isn't staggered",
            remedy=(
                "Use a separate update window for each zone or region, a day apart ("
                + quoted_edit("same_window_everywhere: false")
                + ")."
            ),
        )


def _unstaged_change_findings(system: System, changes: dict[str, Any], analyses: Analyses) -> Iterator[Finding]:
    """Yield a finding for each class of changes, other than schema changes, that reaches all users at once."""
    important = analyses.promises.important_in(system)
    flows = [flow for flow in important or system.flows.values() if flow.entry is not None]
    classes = {name: spec for name, spec in changes.items() if not is_of_database(name, spec)}
    if not flows or not classes:
        raise NotApplicable
    missing: list[str] = []
    for name, spec in classes.items():
        hits = []
        undecided_fields: list[str] = []
        for hit in _flows_hit(system, spec, flows):
            is_at_once = reaches_all_at_once(system, name, hit.taker)
            if isinstance(is_at_once, Known) and is_at_once.value:
                hits.append(hit)
            elif isinstance(is_at_once, Unknown):
                undecided_fields += is_at_once.fields
        if hits:
            yield _unstaged_change_finding(system, name, spec, hits, analyses, is_important=bool(important))
        else:
            missing += undecided_fields
    if missing:
        raise Unknown(*dict.fromkeys(missing))


def _flows_hit(system: System, spec: ChangeSpec, flows: list[Flow]) -> Iterator[_AffectedFlow]:
    """Yield the flows that a bad change can take down, and that a staged rollout would protect."""
    # Search from the components that take the change to their users. This looks at each component once, however many
    # flows there are.
    graph = shared_graph()
    targets = behind_entries(spec, system, flows)
    changes_every_entry = {flow.entry for flow in flows}.issubset(targets)
    nearest_target = (
        {target: target for target in targets}
        if changes_every_entry
        else graph.dependants(targets, with_alternatives=True)
    )

    # Staging needs several instances, and helps only where a bad change isn't contained anyway.
    replicated = tuple(target for target in targets if not _has_single_instance(target))
    replicated_flows = flows_failing_with(tuple(flows), replicated)
    exposed = tuple(target for target in targets if not _is_contained(spec, target))
    exposed_flows = flows_failing_with(tuple(flows), exposed)

    for flow in flows:
        # These receive the change and can take down the flow, although its entry doesn't depend on them.
        other_targets = around_entry(spec, flow)
        can_be_staged = not all(map(_has_single_instance, other_targets)) or flow in replicated_flows
        if not can_be_staged:
            continue
        is_exposed = flow in exposed_flows or not all(_is_contained(spec, target) for target in other_targets)
        if is_exposed:
            yield _AffectedFlow(flow, nearest_target.get(given(flow.entry)) or other_targets[0])


def _has_single_instance(component: Component) -> bool:
    """Return whether at most one instance serves, so that no change can be staged."""
    size = greatest(component)
    return isinstance(size, Known) and size.value <= 1


def _on_bad_input(spec: ChangeSpec, taker: Component) -> str | None:
    """Return the change's `on_bad_input`, falling back to that of `taker`, the component that receives it."""
    return spec.on_bad_input or getattr(taker.spec, "on_bad_input", None)


def _is_contained(spec: ChangeSpec, taker: Component) -> bool:
    """Return whether the change is validated, and the component continues to serve after a bad one."""
    return bool(spec.validated) and _on_bad_input(spec, taker) in SURVIVING_REACTIONS


def _unstaged_change_finding(
    system: System, name: str, spec: ChangeSpec, hits: list[_AffectedFlow], analyses: Analyses, *, is_important: bool
) -> Finding:
    """Return the finding for a kind of change that reaches all users of the flows in `hits` at once."""
    flows = [hit.flow for hit in hits]
    crashing = [component.label for component in crashed_by(spec, system, flows)]
    budgets = [budget for flow in flows if (budget := Budget.of_flow(flow))]
    allowed = min((budget.in_window for budget in budgets if budget.in_window is not None), default=None)
    restore = time_to_restore(system, spec)
    is_over_budget = allowed is not None and restore is not None and exceeds(restore, allowed)

    if not is_important:
        severity = INFO
    elif crashing or (is_over_budget and spec.restore is not None):
        severity = ERROR
    else:
        severity = WARNING

    flow_names = name_flows([flow.name for flow in flows], most=MAX_NAMED)
    harm = f"crashes {listed_names(crashing, most=MAX_NAMED)} and takes down" if crashing else "can take down"
    duration_text = "" if restore is None else f" for {show(restore, 's')}"
    budget_text = (
        f". The error budget is {show(allowed, 's')} per SLO window" if is_over_budget and allowed is not None else ""
    )
    return Finding(
        at=Element(system, name, ("changes", name), spec),
        field="bake" if isinstance(spec.steps, list) else "steps",
        severity=severity,
        message=(
            f"Each '{name}' change reaches all users {_reach_phrase(spec)}, so a bad one {harm} {flow_names} "
            f"everywhere{duration_text}{budget_text}"
        ),
        summary=f"a bad '{name}' change hits all users at once",
        exposure=restore / allowed if restore is not None and allowed else None,
        evidence=(
            *([Evidence("time to restore", restore, "s")] if restore is not None else []),
            *([Evidence("error budget per window", allowed, "s")] if allowed is not None else []),
        ),
        formula="exposure = time to restore / error budget per SLO window" if restore is not None and allowed else "",
        remedy=release_in_steps(system) + (_VALIDATE if crashing and not spec.validated else ""),
        related=tuple(Related(flow, "can go down") for flow in flows[:MAX_NAMED]),
    )


def _reach_phrase(spec: ChangeSpec) -> str:
    """Return the phrase for how a change reaches all users, such as "at once"."""
    goes_part_by_part_without_pause = spec.bake in (NONE, 0) and spec.scope not in (None, "global")
    if _has_steps(spec) or goes_part_by_part_without_pause:
        return "before an alert can fire"
    return "in the same update window" if spec.same_window_everywhere else "at once"


def _has_steps(spec: ChangeSpec) -> bool:
    """Return whether the change lists a step that reaches only a part of the users."""
    return isinstance(spec.steps, list) and any(step < 1 for step in spec.steps)
