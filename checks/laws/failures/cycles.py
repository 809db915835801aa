"""Murphy's law, cycles: components that need each other at run time."""

from __future__ import annotations

from itertools import islice

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cycles import Cycle, further_cycles
from archlint.checks.alternatives import listed_changes, quoted_on_each
from archlint.checks.later_calls import answer_is_needed
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    INFO,
    Call,
    Evidence,
    Finding,
    Iterator,
    Related,
    Remedy,
    System,
    check,
    either,
    show,
)
from archlint.system.elements import Dependency
from archlint.system.naming import name_element, name_targets

NAMED = 5
"""How many members of a cycle a finding names."""


@check("LAW126", "dependency-cycle", severity=ERROR, harm=2, when=2)
def dependency_cycle(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Components need each other in a cycle, so a failure returns to its start.

    What it finds: cycles of calls in which every step waits for the next. Each group of components that reach each
    other makes one finding, with its shortest cycle. It is an error if every request makes and waits for each call of
    the cycle, on the path of a flow with an objective: as written, no request ever ends. It is information if only some
    requests make a call (`in`, `share`, `operations`), if one step reads and another writes, if a step is a required
    `depends_on`, or if no flow has an objective. A cycle with a step that does not wait (`async`, a message) is no
    finding.

    Why it matters: in a cycle of waiting calls, each round uses a slot in every member. When all slots wait for each
    other, nothing moves. After a full stop, no member can start before the others.

    At 3 AM: two services are both slow, and each seems to be the cause of the other. A restart of one does not help.
    Stop the call that closes the cycle, with a flag or a default answer. Then start the services one by one.

    How to fix: pass the data along with the first call, make the call back asynchronous, or move what both need into a
    third component. If only some operations make the call, state them in `in`.

    When it is wrong: the call back asks for an operation that makes no further call. State `in` or `operations` for
    both calls, and the finding becomes information.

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
        # Files of other tools do not say whether a dependency is needed for requests.
        is_guessed = any(edge.kind == "depends_on" and _is_drafted(edge) for edge in cycle.edges)
        if cycle.synchronous and cycle.closing.system is system and not is_guessed:
            yield _cycle_finding(cycle, analyses)


def _advise_break(cycle: Cycle) -> Remedy:
    if not isinstance(cycle.closing, Call):
        return f"Break the cycle by making '{cycle.members[-1].label}' work without '{cycle.members[0].label}'"
    if answer_is_needed(cycle.closing):
        caller, called = cycle.closing.caller.label, name_targets(cycle.closing)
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
    """Return the fields with which the callers do not wait for these calls, with their edits."""
    fields = quoted_on_each("async: true", calls)
    # The end of the request would end such a call.
    if with_deadline := [call for call in calls if call.spec.deadline == "propagated"]:
        fields += ", " + quoted_on_each("deadline: own", with_deadline)
    return fields


def _cycle_finding(cycle: Cycle, analyses: Analyses) -> Finding:
    is_promised = any(analyses.promises.concern(member) for member in cycle.members)
    is_endless = cycle.endless and is_promised and not any(map(_is_drafted, cycle.edges))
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
