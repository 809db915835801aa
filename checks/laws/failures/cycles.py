"""Murphy's law, cycles: components that need each other at run time."""

from __future__ import annotations

from itertools import islice

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cycles import Cycle, further_cycles
from archlint.checks.fixes.alternatives import listed_changes, quoted_on_each
from archlint.fix import manual_step
from archlint.plugin import ERROR, INFO, Call, Evidence, Finding, Iterator, Related, Remedy, System, check, either, show
from archlint.system.elements import Dependency
from archlint.system.naming import name_element, name_targets
lazy from archlint.checks.fixes.async_calls import answer_is_needed

NAMED = 5
"""How many members of a cycle a finding names."""


@check("LAW126", "dependency-cycle", severity=ERROR, harm=2, when=2)
def dependency_cycle(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Components have a circular dependency, so a failure in one spreads to all.

    What it finds: cycles of synchronous calls. Each group of mutually dependent components gets a finding for
    its shortest cycle. Up to five more of its cycles are checked, and reported if they are errors.

    It is an error if the cycle is in a flow with an SLO and every request waits for every call in it, because as
    declared, no request would ever finish. It is reported as info in any of these cases:

    - Only some requests make one of the calls (`in`, `share`, `operations`).
    - One step reads and another writes.
    - One step is a required `depends_on`.
    - No flow has an SLO.

    A cycle with an asynchronous step (`async` or a message) isn't reported.

    Why it matters: each trip around the cycle ties up a worker in every component. Once all workers are waiting for
    each other, the components deadlock. After a full outage, none of them can start before the others.

    At 3 AM: two services are both slow, and each appears to be slowing down the other. Restarting one doesn't help.
    Break the cycle by disabling the call that closes it, with a feature flag or a default response. Then start the
    services one by one.

    How to fix: pass the data along with the first call, make the callback asynchronous, or move what both need into a
    third component. If only some operations make the call, list them under `in`.

    When it is wrong: the callback goes to an operation that makes no further calls. Set `in` or `operations` on both
    calls to lower the finding to info.

    Sources: Nygard, "Release It!", 2nd edition, 2018, chapter 4 (blocked threads, integration points); Fowler and
    Lewis, "Microservices", 2014, https://martinfowler.com/articles/microservices.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          orders: {tier: critical, calls: [{to: customers}]}
          customers: {calls: [{to: orders}]}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          orders: {tier: critical, calls: [{to: customers}]}
          customers: {calls: [{to: addresses}]}
          addresses: {}
    """
    for cycle in analyses.single_failures.cycles:
        # Deployment files don't say whether a dependency is needed for requests.
        is_guessed = any(edge.kind == "depends_on" and _is_drafted(edge) for edge in cycle.edges)
        if not cycle.synchronous or cycle.closing.system is not system or is_guessed:
            continue
        # Reports merge the findings that share this name, and show the first, whose fix covers the others.
        group = (f"cycles of {cycle.members[0].label}",)
        yield replace(_cycle_finding(cycle, analyses), shares=group, covers=True)
        for other in islice(further_cycles(cycle), NAMED):
            if other.closing.system is system and _is_error(other, analyses):
                yield replace(_cycle_finding(other, analyses), shares=group)


def _is_error(cycle: Cycle, analyses: Analyses) -> bool:
    """Return whether requests loop forever, an SLO is affected, and no edge is only inferred from deployment files."""
    affects_slo = any(analyses.promises.concern(member) for member in cycle.members)
    return cycle.endless and affects_slo and not any(map(_is_drafted, cycle.edges))


def _advise_break(cycle: Cycle) -> Remedy:
    """Return advice to remove the wait on `cycle.closing`, the dependency of the last member on the first."""
    if not isinstance(cycle.closing, Call):
        return f"Break the cycle by making '{cycle.members[-1].label}' work without '{cycle.members[0].label}'"
    if answer_is_needed(cycle.closing):
        caller = cycle.closing.caller.label
        called = name_targets(cycle.closing)
        return manual_step(
            f"Break the cycle by passing '{caller}' the {called} data it needs in the request, "
            f"or by keeping a copy in '{caller}'"
        )
    advice = "Break the cycle by making this call asynchronous (" + _without_waiting([cycle.closing]) + ")"
    closings = (other.closing for other in islice(further_cycles(cycle), NAMED))
    calls = [call for call in closings if isinstance(call, Call) and call.system is cycle.closing.system]
    calls = [call for call in calls if not answer_is_needed(call)]
    if not calls:
        return advice
    names = listed_changes([name_element(call) for call in calls])
    return advice + ". To break the remaining cycles, also set " + _without_waiting(calls) + " on " + names


def _without_waiting(calls: list[Call]) -> Remedy:
    """Return the quoted fields that make the calls asynchronous, with their edits."""
    fields = quoted_on_each("async: true", calls)
    # A propagated deadline would cancel the call when the request ends.
    if with_deadline := [call for call in calls if call.spec.deadline == "propagated"]:
        fields += ", " + quoted_on_each("deadline: own", with_deadline)
    return fields


def _cycle_finding(cycle: Cycle, analyses: Analyses) -> Finding:
    is_endless = _is_error(cycle, analyses)
    names = [member.label for member in cycle.members]
    path = " -> ".join([*names, names[0]])
    more_members = f". Connected cycles involve {show(len(cycle.others), 'more components')}" if cycle.others else ""
    return Finding(
        at=cycle.closing,
        severity=ERROR if is_endless else INFO,
        message=(
            f"There is a dependency cycle of {show(len(names), 'components')} ({path}). "
            f"{_describe_effect(cycle, endless=is_endless)}{more_members}"
        ),
        summary=f"'{cycle.members[-1].label}' is in a dependency cycle",
        evidence=(Evidence("cycle", path), Evidence("members", len(names) + len(cycle.others))),
        remedy=either(_advise_break(cycle), "Extract the shared functionality into a separate component"),
        related=tuple(
            Related(edge.item, f"'{edge.source.label}' depends on '{_next_member_label(cycle, position)}'")
            for position, edge in enumerate(cycle.edges[:-1][:NAMED])
        ),
    )


def _next_member_label(cycle: Cycle, position: int) -> str:
    return cycle.members[(position + 1) % len(cycle.members)].label


def _describe_effect(cycle: Cycle, *, endless: bool) -> str:
    if endless:
        return "Each request waits for the next, so none completes"
    if any(edge.kind == "depends_on" for edge in cycle.edges):
        return "If one fails, they all fail"
    return "Some requests may call back into a component that is waiting for them, tying up workers on both sides"


def _is_drafted(edge: Dependency) -> bool:
    """Return whether the dependency comes only from a draft of deployment files."""
    return edge.item.system.is_only_drafted(edge.item.path)
