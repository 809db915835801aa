"""Murphy's law for recovery: components that need each other to start again."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.recovery_cycles import ComponentNeed, RecoveryCycle
from archlint.analysis.availability.takeovers import is_proven, is_rehearsed
from archlint.analysis.technology import is_proxy
from archlint.common.phrases import listed, listed_names
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Component,
    Element,
    Evidence,
    Finding,
    Iterator,
    Related,
    Remedy,
    Severity,
    System,
    Unknown,
    check,
    either,
    quoted_edit,
    show,
    stated,
)

NAMED = 5
"""How many steps of a cycle a message names."""

_STEPS = {
    "request": "{a} needs {b} to serve requests",
    "host": "{a} runs on {b}",
    "domain": "{a} goes down with {b}",
    "startup": "{a} needs {b} to start",
    "scaling": "{a} needs {b} to scale out",
    "recovery": "{a} needs {b} to recover",
    "control": "{a} can be managed only through {b}",
    "controller": "{a} needs {b} to fail over",
    "takeover": "{a} can fail over only to {b}",
    "placed": "{a} goes down with {b}",
}


@check("LAW127", "recovery-cycle", severity=ERROR, hides=("LAW126",), harm=4, when=1)
def recovery_cycle(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A circular dependency keeps components from recovering after an outage.

    What it finds: cycles of startup, recovery, control, hosting and request dependencies. The check follows
    `depends_on`, calls in the startup, recovery and control phases, `runs_on`, `autoscaling.needs`,
    `failover.controller`, `failover.to`, and domains named after a component (`domains: {identity_provider: login}`).
    Two cases are errors:

    - Some components can't start again after a full outage (a cold start).
    - A component can be recovered only through something that fails with it. That can be a control plane, its failover
      controller or its failover target. It can also be a recovery tool in the same location, if the `rto` covers losing
      that location.

    It is only a warning in any of these cases:

    - Several components would have to fail at once.
    - No flow with an SLO needs the components.
    - The failover controller is a proxy that only forwards requests to the datastore.
    - An autoscaler runs on the component that it scales.

    It is info if only some requests close the cycle (`in`, `share`, `operations`), or if a test has shown that such a
    failover controller works.

    Nothing is reported if there is a fallback (a cached copy, a default or another component), `required: false`, or an
    alternative outside the cycle. Calls that a control plane or recovery tool makes to manage other components are
    ignored. For control dependencies, break-glass access that needs none of the components is enough
    (`operations.access` with `break_glass: true` and its `depends_on`).

    A cache without `nodes` or `technology` that runs on its calling service counts as part of that service. A host with
    callers of its own is assumed to start without the hosted components that it calls. LAW126 reports cycles that
    consist only of requests.

    Why it matters: the cycle goes unnoticed in normal operation, because restarting any single component works. After a
    full outage, such as a regional power failure or a bad global change, nothing starts automatically.

    At 3 AM: every component is waiting for another, including the tool you would use to recover them. Find one that you
    can start manually without its dependency, using an old configuration, a static address list or a local login.

    How to fix: cache what each component needs at startup, so that it can start from its last copy. Keep recovery tools
    independent of the component they recover, including its network, DNS, login and machines. Practise a cold start.

    When it is wrong: the component starts without its dependency, and only some features are temporarily unavailable.
    Set `required: false`, or declare the fallback.

    Sources: S. Janardhan, "More details about the October 4 outage", Meta, 2021,
    https://engineering.fb.com/2021/10/05/networking-traffic/outage-details/ (tools needed the names that the backbone
    carried); Buildkite, "Outage post-mortem for August 23rd", 2016,
    https://building.buildkite.com/outage-post-mortem-for-august-23rd-82b619a3679b (servers fetched their version from
    the site that was down); B. Beyer and others, "Site Reliability Engineering", 2016, chapter 22.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {calls: [{to: settings}]}
          settings: {depends_on: [{on: checkout, phase: startup}]}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {calls: [{to: settings}]}
          settings: {depends_on: [{on: checkout, phase: startup, fallback: {use: cached}}]}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
    """
    cycles = analyses.recovery_cycles
    endless_groups = [{*cycle.members, *cycle.others} for cycle in analyses.single_failures.cycles if cycle.endless]
    missing_fields: list[str] = []
    for cycle in cycles.found:
        if cycle.closing.why.item.system is not system:
            continue
        if any(group.issuperset(cycle.members) for group in endless_groups):
            continue  # LAW126 reports endless request cycles
        if cycle.closing.why.kind == "control":
            has_access = _has_independent_access(system, cycle)
            if has_access is True:
                continue
            if has_access is None:
                missing_fields.append("operations.access.depends_on")
                continue
        yield _recovery_cycle_finding(cycle, analyses)
    if missing_fields:
        raise Unknown(*missing_fields)
    if not cycles.is_stated(system):
        raise Unknown("services.*.depends_on")


def _has_independent_access(system: System, cycle: RecoveryCycle) -> bool | None:
    """Return whether operators have emergency access that needs no member of the cycle.

    Return None if the manifest does not declare what that access needs.
    """
    access = getattr(system.manifest.operations, "access", None)
    if stated(access, "break_glass") is not True:
        return False
    access_dependencies = stated(access, "depends_on")
    if access_dependencies is None:
        return None
    member_names = {name for member in cycle.members for name in (member.name, f"{member.system.name}/{member.name}")}
    return member_names.isdisjoint(access_dependencies)


def _recovery_cycle_finding(cycle: RecoveryCycle, analyses: Analyses) -> Finding:
    closing = cycle.closing
    labels = [member.label for member in cycle.members]
    path = " -> ".join([*labels, labels[0]])
    steps = [_describe_step(need, cycle, index) for index, need in enumerate(cycle.needs)]
    # Start with the dependency that closes the cycle, because the finding points at it.
    ordered = [steps[-1], *steps[:-1]]
    if len(ordered) > NAMED:
        ordered = [*ordered[: NAMED - 1], f"{len(ordered) - NAMED + 1} more dependencies complete the cycle"]
    others_note = f". This also affects {show(len(cycle.others), 'more components')}" if cycle.others else ""
    link = ", because" if cycle.place or len(steps) == 1 else ". The dependency is circular:"
    group = {*cycle.members, *cycle.others}
    return Finding(
        at=closing.why.item,
        field=closing.why.field,
        key=closing.alternatives[0].name,
        severity=_cycle_severity(cycle, analyses),
        message=f"{_describe_outcome(cycle)}{link} {listed(ordered)}{others_note}",
        summary=f"'{cycle.members[-1].label}' depends on itself to recover",
        evidence=(Evidence("cycle", path), Evidence("members", len(labels) + len(cycle.others))),
        remedy=_cycle_remedy(cycle),
        related=tuple(
            Related(need.why.item, step, need.why.field)
            for need, step in list(zip(cycle.needs[:-1], steps, strict=False))[:NAMED]
        ),
        concerns=(closing.why.item, *_explained_request_cycles(group, analyses)),
    )


def _explained_request_cycles(group: set[Component], analyses: Analyses) -> tuple[Element, ...]:
    """Return the places where LAW126 reports cycles of requests within the group."""
    # One cause should make one finding.
    return tuple(
        cycle.closing
        for cycle in analyses.single_failures.cycles
        if not cycle.endless and group.issuperset(cycle.members)
    )


def _describe_step(need: ComponentNeed, cycle: RecoveryCycle, index: int) -> str:
    """Return one step of the cycle in words, such as "'a' needs 'b' to start"."""
    dependant = cycle.members[index].label
    dependency = cycle.members[(index + 1) % len(cycle.members)].label
    if need.why.kind == "placed":
        return f"'{dependant}' also goes down with {cycle.place}"
    dependency = "itself" if len(cycle.members) == 1 else f"'{dependency}'"
    if need.why.partly and need.why.kind == "request":
        return f"'{dependant}' needs {dependency} to serve some requests"
    return _STEPS[need.why.kind].format(a=f"'{dependant}'", b=dependency) + (
        " (for some requests)" if need.why.partly else ""
    )


def _cycle_severity(cycle: RecoveryCycle, analyses: Analyses) -> Severity:
    """Return the severity of a recovery cycle.

    It is an error if the cycle is certain and a flow with an SLO needs it, or if no flow has an SLO and
    every step is declared.
    """
    # "partly" means that only some requests form the cycle, and "together" that its members must fail at once.
    if cycle.certainty == "partly":
        return INFO
    if _is_proxy_controlling_its_store(cycle):
        return INFO if is_proven(cycle.members[-1]) or is_rehearsed(cycle.members[-1]) else WARNING
    scales_itself = {need.why.kind for need in cycle.needs} == {"scaling", "host"}  # only the loss of all nodes counts
    if cycle.certainty == "together" or scales_itself:
        return WARNING
    if any(analyses.promises.concern(member) for member in cycle.members):
        return ERROR
    has_objectives = any(
        flow.system is member.system for flow in analyses.promises.of_availability for member in cycle.members
    )
    if has_objectives:
        return WARNING  # the system has SLOs, but none of them needs the cycle
    # A draft rarely declares which calls are optional, so a call that seems required may not be.
    return WARNING if any(need.why.kind == "request" for need in cycle.needs) else ERROR


def _is_proxy_controlling_its_store(cycle: RecoveryCycle) -> bool:
    """Return whether the cycle is only a proxy that passes requests to a store and controls its failover."""
    # Such a proxy usually still runs while the store is down, and can fail it over.
    if cycle.closing.why.kind != "controller" or len(cycle.members) != 2:
        return False
    proxy = cycle.members[0]
    need_for_store = cycle.needs[0]
    if need_for_store.why.kind != "request":
        return False
    # Anything that receives requests counts as a proxy here.
    return bool(proxy.entered_by) or is_proxy(proxy) or any(edge.kind in ("call", "through") for edge in proxy.incoming)


def _describe_outcome(cycle: RecoveryCycle) -> str:
    """Return the start of the message: which failure the components cannot recover from."""
    kind = cycle.closing.why.kind
    failed = cycle.members[-1].label
    needed = cycle.members[0].label
    members = _name_members(cycle)
    # "partly" means that only some requests form the cycle, and "together" that its members must fail at once.
    if cycle.certainty == "partly":
        return f"{members} can deadlock on startup after a full shutdown"
    if cycle.place:
        return f"If {cycle.place} fails, '{failed}' can't be recovered"
    if kind in _MISSING_REPAIRS:
        meanwhile = f" while '{needed}' restarts" if cycle.certainty == "together" else ""
        return f"If '{failed}' fails{meanwhile}, {_MISSING_REPAIRS[kind]}"
    if cycle.certainty == "together":
        return f"A simultaneous failure of {members} requires manual recovery"
    return f"{members} can't restart after a full shutdown"


def _name_members(cycle: RecoveryCycle) -> str:
    """Return the members' quoted names, starting with the one whose dependency closes the cycle."""
    *others, failed = (member.label for member in cycle.members)
    return listed_names([failed, *others], most=NAMED)


_MISSING_REPAIRS = {
    "scaling": "no new instance can replace it",
    "control": "you lose the access needed to fix it",
    "controller": "it can't fail over",
    "takeover": "it can't fail over",
}


def _cycle_remedy(cycle: RecoveryCycle) -> Remedy:
    name = cycle.members[-1].label
    needed = cycle.members[0].label
    kind = cycle.closing.why.kind
    if cycle.place:
        return either(f"Run '{needed}' outside {cycle.place} (`zones`)", f"Recover '{name}' from outside {cycle.place}")
    if len(cycle.members) == 1 and kind == "startup":
        return (
            f"Keep a local copy of the last known state, so '{name}' can start when none of its instances are running ("
            + quoted_edit("fallback: cached")
            + ")."
        )
    return _advise_independence(cycle)


def _advise_independence(cycle: RecoveryCycle) -> Remedy:
    """Return how to remove the dependency that closes the cycle."""
    name = cycle.members[-1].label
    needed = cycle.members[0].label
    cached = quoted_edit("fallback: cached")
    match cycle.closing.why.kind:
        case "startup":
            return f"Cache the startup data from '{needed}' locally, so '{name}' can start without it (" + cached + ")."
        case "scaling":
            return (
                f"Build what '{name}' needs into its machine image, so it can scale out while '{needed}' is down. "
                f"Then remove '{needed}' from `autoscaling.needs`."
            )
        case "recovery":
            return (
                f"Keep an offline copy of what you need to recover '{name}' while '{needed}' is down (" + cached + ")."
            )
        case "control":
            access = quoted_edit("access: {break_glass: true, depends_on: []}", under="operations", from_top=True)
            return (
                f"Set up emergency access to '{name}' that depends on nothing in this cycle, such as a console ("
                + access
                + " under `operations`)."
            )
        case "host":
            return f"Run '{name}' on infrastructure that doesn't depend on it (`runs_on`)."
        case "domain":
            return f"Move '{name}' out of the failure domain of '{needed}', or make '{needed}' work without it."
        case _:  # the controller or the target of a failover
            return f"Make '{needed}' independent of '{name}', with its own datastore and network."
