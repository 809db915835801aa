"""The safe mitigation steps of a component, each with the situation that it is for."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import fewest
from archlint.analysis.orchestration import is_called
from archlint.analysis.values import Known
from archlint.queries.commands import Commands
from archlint.queries.impact import Impact
from archlint.queries.recovery.component import pause_steps, recovery_of, switch_steps
from archlint.queries.recovery.step import NO_COST, NOT_NEEDED, ON_CALL, RecoveryStep, with_command
from archlint.queries.runbook.scaling import Scaling
from archlint.system.elements import NONE, Component, stated

_RATE_LIMIT = RecoveryStep(
    "if it is overloaded, rate-limit requests to it",
    command="",
    cost="requests over the limit fail",
    undo="remove the limit after the peak",
    by=ON_CALL,
)


def steps(component: Component, analyses: Analyses, scaling: Scaling | None, lost: Impact) -> tuple[RecoveryStep, ...]:
    """Return a component's mitigation steps, the cheapest first."""
    commands = Commands(component, analyses.knowledge)
    recovery = recovery_of(component, commands, analyses)
    pauses = (replace(step, do=f"if it is down, {step.do}") for step in pause_steps(lost.messages, [component.label]))
    urgent = [*switch_steps(component), *pauses]
    containment = list(_containment_steps(lost))
    cheap_first = [*urgent, *recovery.rollback]
    for action in commands.actions():
        do = f"if {action.when}, {action.do}" if action.when else action.do
        step = RecoveryStep(
            do, command=action.command, cost=action.cost, undo=action.undo, by=ON_CALL, known=True, target=action.target
        )
        cheap_first.append(replace(step, _needs_no_undo=action.needs_no_undo))
    if scaling is not None and scaling.count is not None:
        cheap_first.append(_scale_up_step(component, commands, scaling.count, scaling.trade_offs))
    elif scaling is not None and scaling.avoid and is_called(component):
        cheap_first.append(_RATE_LIMIT)
    cheap_first += [*recovery.platform, *recovery.failover, *containment, *recovery.without_controller]
    cheap_first += [*recovery.full_restart, *recovery.data, *_redrive_steps(lost)]
    first = [*urgent, *recovery.first, *containment]
    return tuple(replace(step, is_first=step in first) for step in cheap_first)


def _containment_steps(lost: Impact) -> Iterator[RecoveryStep]:
    """Yield the steps of `impact` that keep an outage from harming others, such as shedding the load that it moves."""
    for advice in lost.containment:
        yield RecoveryStep(f"if it is down, {advice}", command="", cost=NO_COST, undo=NOT_NEEDED, by=ON_CALL)


def _redrive_steps(lost: Impact) -> Iterator[RecoveryStep]:
    """Yield a redrive step for each topic whose messages go to a dead-letter queue during the outage."""
    topics = (
        (messages.topic, f"'{messages.dead_letters}'" if messages.dead_letters else "the dead-letter queue")
        for messages in lost.messages
        if any(deadline.fate == "dead letters" for deadline in messages.deadlines)
    )
    for topic, dead_letters in dict.fromkeys(topics):
        do = f"after recovery, redrive the messages in {dead_letters} to '{topic}'"
        yield RecoveryStep(
            do, command="", cost="partly processed messages are processed again", undo=NOT_NEEDED, by=ON_CALL
        )


def _scale_up_step(service: Component, commands: Commands, count: int, trade_offs: tuple[str, ...]) -> RecoveryStep:
    before = fewest(service)
    current = before.value if isinstance(before, Known) else 0
    do = f"if it is overloaded and its dependencies are healthy, scale to {count} instances"
    step = RecoveryStep(
        do,
        command="",
        cost="; ".join(("extra compute", *trade_offs)),
        undo=f"scale back to {current} after the peak",
        by=ON_CALL,
    )
    step = replace(step, afterwards="set the same count in the deployment files, or the next deploy may revert it")
    has_replica_range = stated(service.spec, "replicas.min") is not None
    is_scaled = has_replica_range or stated(service.spec, "autoscaling") not in (None, NONE)
    return with_command(commands, step, "autoscale" if is_scaled else "scale", count=count, current=current)
