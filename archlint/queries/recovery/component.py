"""Collects the recovery steps of one component, and decides which come first."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.machines import runner_of
from archlint.analysis.operations.platforms import offers, platform_has
from archlint.analysis.orchestration import is_platform
from archlint.analysis.technology import known_technology
from archlint.analysis.unhandled_messages import Unhandled
from archlint.plugin import show
from archlint.queries.commands import Commands
from archlint.queries.recovery.data import data_steps, must_keep_data
from archlint.queries.recovery.failover import failover_steps, lost_controller_steps, prefers_failover
from archlint.queries.recovery.step import LOGS, NO_COST, NOT_NEEDED, ON_CALL, RecoveryStep, with_command
from archlint.system.elements import NONE, Component, Job, Network, Service, stated

REMOVE_INSTANCES = RecoveryStep(
    "remove its failing instances from the load balancer", command="", cost=NO_COST, undo="add them back", by=ON_CALL
)


class Recovery(Struct, frozen=True):
    """A component's steps by purpose. `first` has those to try first when it is down.

    `in_place` repairs it without a standby. `full_restart` applies once no failover can help.
    """

    first: tuple[RecoveryStep, ...]
    in_place: tuple[RecoveryStep, ...]
    rollback: tuple[RecoveryStep, ...]
    platform: tuple[RecoveryStep, ...]
    failover: tuple[RecoveryStep, ...]
    without_controller: tuple[RecoveryStep, ...]
    full_restart: tuple[RecoveryStep, ...]
    data: tuple[RecoveryStep, ...]


def recovery_of(component: Component, commands: Commands, analyses: Analyses) -> Recovery:
    """Return a component's recovery steps, grouped by purpose."""
    owner = owner_of(component, analyses)
    rollback = tuple(_rollback_step(component, commands))
    platform = tuple(_platform_steps(component, commands, owner))
    failover = tuple(dict.fromkeys(failover_steps(component, commands, analyses, owner)))
    # The last platform step is the repair, such as a restart or a ticket. Without one, it is to check the logs.
    in_place = (*rollback, *platform[-1:])
    return Recovery(
        first=failover if prefers_failover(component) else in_place,
        in_place=in_place,
        rollback=rollback,
        platform=platform,
        failover=failover,
        without_controller=tuple(lost_controller_steps(component, analyses, owner)),
        full_restart=tuple(_full_restart_step(component, owner)),
        data=tuple(data_steps(component, commands, owner)),
    )


def owner_of(component: Component, analyses: Analyses) -> str:
    """Return who must agree to a risky step."""
    return analyses.ownership.on_call(component) or ON_CALL


def pause_steps(unhandled: Iterable[Unhandled], lost: Container[str]) -> Iterator[RecoveryStep]:
    """Yield a step to pause each running consumer whose messages would exhaust their delivery attempts."""
    for messages in unhandled:
        is_retried = any(deadline.limit == "deliveries" for deadline in messages.deadlines)
        if is_retried and messages.consumer not in lost:
            do = f"pause '{messages.consumer}' so that messages stay in '{messages.topic}'"
            yield RecoveryStep(
                do, command="", cost="processing is delayed", undo=f"resume '{messages.consumer}'", by=ON_CALL
            )


def switch_steps(component: Component) -> Iterator[RecoveryStep]:
    """Yield a step for each caller that someone must switch to its fallback."""
    for call in component.incoming_calls:
        for step, target in zip(call.fallback_steps, call.fallbacks, strict=True):
            if step.automatic is False and component in call.targets:
                fallback = "its fallback" if target is None else f"'{target.label}'"
                do = f"if it is down, switch '{call.caller.label}' to {fallback}"
                yield RecoveryStep(
                    do,
                    command="",
                    cost="requests fail until you switch",
                    undo=f"switch back to '{component.label}'",
                    by=ON_CALL,
                )


def _rollback_step(component: Component, commands: Commands) -> Iterator[RecoveryStep]:
    """Yield the step to roll back a service's last deploy, unless no rollback is possible."""
    changes = component.system.manifest.changes
    release = next((spec for name, spec in changes.items() if name.lower() in ("code", "release", "releases")), None)
    if not isinstance(component, Service) or is_platform(component):
        return
    if release is not None and release.rollback == NONE:
        return
    duration = ""
    if release is not None and release.restore is not None:
        duration = f", and it takes about {show(release.restore, 's')}"
    do = "if the problem started with a deploy, roll back (unless someone already has)"
    step = RecoveryStep(
        do,
        command="",
        cost=f"you lose the new features{duration}",
        undo="redeploy the new version",
        by=ON_CALL,
        kind="rollback",
    )
    afterwards = "revert or fix the change in the repository, or the next deploy brings it back"
    yield with_command(commands, replace(step, afterwards=afterwards), "rollback")


def _platform_steps(component: Component, commands: Commands, owner: str) -> Iterator[RecoveryStep]:
    """Yield the steps that depend on the platform: ask the provider, rerun a job, or read logs and restart."""
    if platform_has(component, "self-healing"):
        yield provider_step(component)
    elif isinstance(component, Job):
        do = "if its last run failed and no run is active, rerun the job"
        step = RecoveryStep(
            do,
            command="",
            cost="any work that the failed run completed is repeated",
            undo="stop the new run",
            by=owner,
            known=True,
        )
        has_no_cronjob = commands.platform == "kubernetes" and not (component.spec.every or component.spec.at)
        yield step if has_no_cronjob else with_command(commands, step, "run")
    else:
        step = RecoveryStep(
            "if an instance hangs or crashes, check its logs",
            command="",
            cost=NO_COST,
            undo=NOT_NEEDED,
            by=ON_CALL,
            known=True,
        )
        yield with_command(commands, replace(step, kind=LOGS), "logs")
        yield from _restart_step(component, commands, owner)
        if commands.platform == "hosted":
            yield provider_step(component)


def provider_step(component: Component) -> RecoveryStep:
    technology = known_technology(runner_of(component))
    provider = stated(component.spec, "provider") or (technology.name if technology else "provider's")
    do = f"if it is failing or slow, check the {provider} status page, then open a ticket"
    return RecoveryStep(do, command="", cost=NO_COST, undo=NOT_NEEDED, by=ON_CALL, known=True)


def _restart_step(component: Component, commands: Commands, owner: str) -> Iterator[RecoveryStep]:
    """Yield the step to restart one instance, unless that would lose data or disturb a failover."""
    keeps_disk = stated(component.spec, "disk.persistent")
    if _restart_is_risky(component) or not offers(component, "stop"):
        return
    if isinstance(component, Network) or (isinstance(component, Service) and not component.spec.stateful):
        do = "if an instance hangs or has stopped, and its dependencies are healthy, restart only that instance"
        yield with_command(
            commands,
            RecoveryStep(do, command="", cost="its in-flight work fails", undo=NOT_NEEDED, by=ON_CALL, known=True),
            "restart",
        )
        return
    do = "if a node has stopped, restart only that node"
    if must_keep_data(component):
        do += ", keeping its disk"
    step = RecoveryStep(
        do, command="", cost="it is slow until its cache is warm", undo=NOT_NEEDED, by=owner, known=True
    )
    # A restart may replace the instance and its disk, so give the command only if that can't lose data.
    if keeps_disk or not must_keep_data(component):
        yield with_command(commands, step, "restart")
    else:
        field_would_help = hasattr(component.spec, "disk") and commands.knows("restart")
        yield replace(step, needs="`disk.persistent`" if field_would_help else "")


def _restart_is_risky(component: Component) -> bool:
    """Return whether restarting a node could lose its data or disturb a failover."""
    return stated(component.spec, "disk.persistent") is False or prefers_failover(component)


def _full_restart_step(component: Component, owner: str) -> Iterator[RecoveryStep]:
    """Yield the step to start a stopped component whose nodes must not be restarted while it runs."""
    if not _restart_is_risky(component) or not offers(component, "shell"):
        return
    do = "if it stays down and nothing has taken over, start its stopped nodes"
    if stated(component.spec, "disk.persistent") is False:
        yield RecoveryStep(
            do,
            command="",
            cost="it may start empty, because its disk isn't persistent",
            undo=NOT_NEEDED,
            by=owner,
            known=True,
        )
    else:
        disks = ", keeping their disks" if must_keep_data(component) else ""
        yield RecoveryStep(do + disks, command="", cost=NO_COST, undo=NOT_NEEDED, by=owner, known=True)
