"""Orders the steps of an outage, the most effective first, and selects the few that a short report shows."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from itertools import groupby
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.operations.outage_timeline import Timeline
from archlint.common.phrases import listed, listed_names
from archlint.queries.recovery.step import NO_COST, RecoveryStep
from archlint.queries.trials import OverrideTrials
from archlint.system.elements import Component, External
lazy from archlint.queries.graph import part_of
lazy from archlint.queries.recovery.objections import FORBIDDEN, objection_to

MAX_KEY_STEPS = 4
"""Escalating is the fifth."""
_MAX_LIMITS = 3


class Action(Struct, frozen=True):
    """A step, its component's `name` if the step doesn't give it, and its cost and any warning against it.

    A short report always shows an action that `risks_data`. It has one step for all actions of a `kind`.
    """

    do: str
    name: str = ""
    caveats: tuple[str, ...] = ()
    risks_data: bool = False
    kind: Literal["wait", "pause", "limit"] | None = None


def ordered_actions(
    course: Timeline,
    steps: Mapping[Component, list[RecoveryStep]],
    pauses: list[str],
    containment: Sequence[Action],
    trials: OverrideTrials | None,
) -> list[Action]:
    """Return the actions that save messages, then recovery, containment, fallbacks, and what only needs watching."""
    automatic = {event.component for event in course.events if event.kind == "failover" and event.automatic}
    restoring: list[Action] = []
    fallbacks: list[Action] = []
    for component, own_steps in steps.items():
        kind: Literal["wait"] | None = "wait" if component in automatic else None
        shown = _joined_by_stage(own_steps)
        actions = [
            Action(step.do, component.label, tuple(_caveats(component, step, trials)), step.risks_data, kind)
            for step in shown
        ]
        # Nobody on call can restore a provider or speed up an automatic failover.
        if kind or isinstance(component, External):
            count = 0
        else:
            count = 1 + max((index for index, step in enumerate(shown) if step.procedure == "failover"), default=0)
        restoring += actions[:count]
        fallbacks += actions[count:]
    saving = (Action(pause, risks_data=True, kind="pause") for pause in pauses)
    fallbacks.sort(key=lambda action: action.kind == "wait")
    return [*saving, *restoring, *containment, *fallbacks]


def _joined_by_stage(steps: Sequence[RecoveryStep]) -> list[RecoveryStep]:
    """Return the steps, with one for each stage of a failover. Only the runbook has their details."""
    shown: list[RecoveryStep] = []
    for stage, group in groupby(steps, key=lambda step: step.stage):
        run = list(group)
        if stage:
            run = [replace(run[0], do="; ".join(step.do for step in run))]
        shown += run
    return shown


def _caveats(component: Component, step: RecoveryStep, trials: OverrideTrials | None) -> Iterator[str]:
    """Yield a step's cost, and the warning from a finding that forbids it."""
    if step.cost != NO_COST:
        yield f"Trade-off: {step.cost}"
    # Only failovers get a warning. Findings that advise against a rollback don't apply once the service is down.
    if step.kind == "failover" and trials is not None:
        name = component.label
        codes, _ = FORBIDDEN[step.kind]
        findings = [finding for finding in trials.findings_of(codes) if part_of(finding, {name}) == name]
        if objection := objection_to(step, findings):
            yield objection


def key_steps(actions: Sequence[Action]) -> tuple[str, ...]:
    """Return the first few steps, each for all components that need it, and every step that risks data."""
    by_step: dict[str, list[Action]] = {}
    for action in actions:
        by_step.setdefault(action.kind or action.do, []).append(action)
    groups = list(by_step.values())
    optional = [group for group in groups if not group[0].risks_data]
    room = max(0, MAX_KEY_STEPS - (len(groups) - len(optional)))
    return tuple(_key_step_text(group) for group in groups if group not in optional[room:])


def _key_step_text(actions: Sequence[Action]) -> str:
    if actions[0].kind == "pause":
        return listed([action.do for action in actions])
    if actions[0].kind == "limit":
        more = [f"see `--format full` for {len(actions) - _MAX_LIMITS} more"] if actions[_MAX_LIMITS:] else []
        return "; ".join((*(action.do for action in actions[:_MAX_LIMITS]), *more))
    if actions[0].kind is None:
        return action_text(actions)
    names = listed_names((action.name for action in actions), most=5)
    return f"confirm that {names} {'fail' if actions[1:] else 'fails'} over automatically"


def action_text(actions: Sequence[Action]) -> str:
    """Return one step for one or more components, with the caveats of each."""
    first = actions[0]
    if len(actions) == 1:
        return ". ".join((f"'{first.name}': {first.do}" if first.name else first.do, *first.caveats))
    caveats = list(first.caveats)
    if any(action.caveats != first.caveats for action in actions):
        caveats = [f"{'. '.join(action.caveats)} ('{action.name}')" for action in actions if action.caveats]
    return ". ".join((f"for each of {listed_names(action.name for action in actions)}: {first.do}", *caveats))
