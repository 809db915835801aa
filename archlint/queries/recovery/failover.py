"""The steps that replace a lost primary or component with its standby."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.machines import is_managed
from archlint.analysis.operations.platforms import offers
from archlint.analysis.replication.awaited_copies import uses_patroni
from archlint.analysis.replication.failover import has_two_failovers, is_automatic
from archlint.analysis.replication.members import replication_mode
from archlint.analysis.replication.recovery import node_failover_time
from archlint.analysis.replication.redundancy import redundancy, shortfall_of_nodes
from archlint.analysis.replication.topology import has_no_single_primary
from archlint.analysis.requests.standbys import failover_controllers, failover_targets
from archlint.analysis.technology import does, key_in_version_of, known_technology, running, runs
from archlint.analysis.values import Known
from archlint.common.phrases import listed_names
from archlint.plugin import show
from archlint.queries.commands import Commands, fails_over_elsewhere
from archlint.queries.recovery.failover_cost import cost_of_takeover, known_lost_writes
from archlint.queries.recovery.standbys import steps_after_promotion, steps_before_promotion
from archlint.queries.recovery.step import NO_COST, NOT_NEEDED, ON_CALL, RecoveryStep, with_command
from archlint.system.elements import NONE, Broker, Cache, Component, Datastore, Network, Service, stated, works

_NEWEST_STANDBY = "the most up-to-date standby"
_KEEP_PROMOTION = (
    "check that the new primary keeps its role after a restart, and that clients and other standbys follow it. "
    "Don't let the old primary come back as a second writer"
)
_KEEP_SWITCH = "update any deployment files that set the old roles or address, or the next deploy may revert the switch"
_NOT_AT_BOOT = "Keep it from starting at boot, for example with systemctl mask"
_KEEP_STOPPED = (
    "the old primary, even if it seems to be down. Make sure that it has exited, and that nothing restarts it. "
    "Force a shutdown that hangs. If you can't reach it, power it off or cut it off from the network"
)


def failover_steps(component: Component, commands: Commands, analyses: Analyses, owner: str) -> Iterator[RecoveryStep]:
    """Yield the steps to wait for a failover, or to promote a standby manually."""
    if not declares_failover(component) and not _has_primary_and_standby(component):
        return
    automatic = is_automatic(component)
    # With two failovers, the one within a region is automatic even if the wider one is manual.
    if automatic or has_two_failovers(component):
        yield wait_step(component, analyses, commands)
    if not automatic:
        yield from manual_failover_steps(component, commands, analyses, owner)


def declares_failover(component: Component) -> bool:
    return stated(component.spec, "failover") not in (None, NONE)


def has_own_standby(component: Component) -> bool:
    """Return whether the component fails over among its own nodes, which can't help once all of them are down."""
    spec = component.spec
    return bool(works(stated(spec, "failover")) and stated(spec, "nodes") and not failover_targets(component))


def prefers_failover(component: Component) -> bool:
    """Return whether a lost primary should be replaced rather than restarted."""
    if declares_failover(component):
        return True
    # A primary that serves from memory can restart with old data or none, and its replicas then copy that.
    technology = known_technology(component)
    serves_from_memory = isinstance(component, Cache) or (technology is not None and technology.kinds[0] == "cache")
    return _has_primary_and_standby(component) and bool(serves_from_memory or is_automatic(component))


def _has_provider_managed_nodes(component: Component) -> bool:
    """Return whether the provider manages the nodes, so the team can't stop them."""
    return not isinstance(component, Service) and not offers(component, "stop")


def _has_primary_and_standby(component: Component) -> bool:
    if not isinstance(component, Datastore | Cache | Broker | Network):
        return False
    copies = redundancy(component)
    return isinstance(copies, Known) and copies.value.needs_promotion


def can_promote_any_node(component: Component) -> bool:
    """Return whether any single node can serve alone once someone promotes it."""
    copies = redundancy(component)
    if not isinstance(copies, Known) or not copies.value.needs_promotion:
        return False
    if copies.value.needed == 1:
        return True
    # With a shortfall, the technology or a setting keeps the other nodes from replacing a lost one by themselves.
    return shortfall_of_nodes(component) is not None


def wait_step(component: Component, analyses: Analyses, commands: Commands) -> RecoveryStep:
    """Return the step to wait for an automatic failover."""
    time = node_failover_time(component)
    wait = "wait" if time is None else f"wait {show(time.seconds, 's')}"
    if _has_provider_managed_nodes(component):
        do = f"if part of it fails, {wait} for the provider to fail over"
        return RecoveryStep(do, command="", cost="some requests fail until then", undo=NOT_NEEDED, by=ON_CALL)
    if isinstance(component, Service | Network):
        do = f"if its active instances fail, {wait} for {_standby_name(component)} to take over"
        return RecoveryStep(do, command="", cost="nothing is processed until then", undo=NOT_NEEDED, by=ON_CALL)
    lost = "a node" if has_no_single_primary(component) else "its primary"
    do = f"if {lost} is lost, {wait} for automatic failover, then confirm that it worked"
    cost = ", and ".join(filter(None, ("writes fail until then", known_lost_writes(component, analyses))))
    step = RecoveryStep(do, command="", cost=cost, undo=NOT_NEEDED, by=ON_CALL)
    return with_command(commands, replace(step, afterwards=_check_that_commits_wait(component)), "role")


def manual_failover_steps(
    component: Component, commands: Commands, analyses: Analyses, owner: str
) -> Iterator[RecoveryStep]:
    """Yield the steps to stop the old primary, choose a standby and switch to it.

    They get commands only for a declared failover that the team performs itself, and not for a service or network.
    Otherwise `needs` may say what the manifest lacks for a command.
    """
    if _has_provider_managed_nodes(component):
        yield from _provider_failover_steps(component, commands, analyses, owner)
        return
    promote = _takeover_step(component, analyses, owner)
    automatic = is_automatic(component)
    if isinstance(component, Service | Network):
        yield promote
    elif automatic is None or _needs_controller_or_other_technology(component) or not declares_failover(component):
        field_would_help = automatic is None and commands.knows("failover")
        yield replace(promote, needs="`failover.automatic`") if field_would_help else promote
    elif _has_no_standby(component):
        yield replace(promote, needs="the standby in `nodes`")
    else:
        yield from _steps_with_commands(component, commands, promote)


def _steps_with_commands(component: Component, commands: Commands, takeover: RecoveryStep) -> Iterator[RecoveryStep]:
    """Yield the takeover with its command. If a command compares the standbys, each part is a step of its own."""
    has_shell = offers(component, "shell")
    once_stopped = f"if you were able to stop {'the old primary or it has exited' if has_shell else 'all writers'}"
    do = f"{once_stopped}, find {_NEWEST_STANDBY}"
    compare = RecoveryStep(do, command="", cost=NO_COST, undo=NOT_NEEDED, by=ON_CALL, _stage="compare")
    compare = with_command(commands, compare, "position")
    if not compare.command:
        yield with_command(commands, takeover, "failover")
        return
    # The order matters: while the old primary runs, another standby can overtake the one that was ahead.
    yield _stop_step(component, commands, takeover.by)
    yield compare
    do = f"{once_stopped}, promote {_standby_name(component, _NEWEST_STANDBY)}"
    promote = with_command(commands, replace(takeover, do=do), "failover")
    if not promote.command:
        yield promote
        return
    yield from steps_before_promotion(component, commands)
    yield promote
    yield from steps_after_promotion(component, commands)


def _stop_step(component: Component, commands: Commands, owner: str) -> RecoveryStep:
    step = RecoveryStep(
        _fence(component),
        command="",
        cost=NO_COST,
        undo="start it again, but only if no standby has been promoted",
        by=owner,
        target=_KEEP_STOPPED if offers(component, "shell") else "",
        _stage="stop",
    )
    command = commands.fitting("stop")
    if command is None:
        return step
    target = f"{step.target}. {_NOT_AT_BOOT}. Run the command {command.target}"
    return replace(step, command=command.command, target=target)


def lost_controller_steps(component: Component, analyses: Analyses, owner: str) -> Iterator[RecoveryStep]:
    """Yield the step to fail over manually while the controller of an automatic failover is down."""
    controllers = [controller.label for controller in failover_controllers(component)]
    if controllers and is_automatic(component) and offers(component, "stop"):
        yield _takeover_step(component, analyses, owner, f" while {listed_names(controllers, 'or')} is down")


def _takeover_step(component: Component, analyses: Analyses, owner: str, condition: str = "") -> RecoveryStep:
    """Return the step to stop whatever still writes, and then switch to the standby."""
    if isinstance(component, Service | Network):
        do = f"if its active instances fail{condition}, stop them, then switch to {_standby_name(component)}"
        return RecoveryStep(do, command="", cost="nothing is processed until then", undo=NOT_NEEDED, by=ON_CALL)
    # Always state the cost of a manual failover: two leaders lose more than the wait does.
    cost = cost_of_takeover(component, analyses)
    if has_no_single_primary(component):
        standby = _standby_name(component, "its healthy nodes")
        do = f"if it stays down{condition}, stop all writers, then switch to {standby}"
        return RecoveryStep(
            do,
            command="",
            cost=cost,
            undo="switch back once both are in sync",
            by=owner,
            kind="failover",
            afterwards=_KEEP_SWITCH,
        )
    promote = "promote" if failover_targets(component) else "find and promote"
    do = f"{_fence(component, condition)}, then {promote} {_standby_name(component, _NEWEST_STANDBY)}"
    undo = "rebuild the old primary as a standby, then fail back"
    afterwards = _KEEP_PROMOTION if offers(component, "shell") else _KEEP_SWITCH
    if keep_waiting := _check_that_commits_wait(component):
        afterwards = f"{keep_waiting}. Then {afterwards}"
    return RecoveryStep(do, command="", cost=cost, undo=undo, by=owner, kind="failover", afterwards=afterwards)


def _fence(component: Component, condition: str = "") -> str:
    """Return when to start a manual failover, and the instruction after which no more writes are acknowledged."""
    lost = "all its nodes in the region are" if has_two_failovers(component) else "its primary is"
    when = f"if {lost} lost{condition}"
    if not offers(component, "shell"):
        return f"{when}, stop all writers"  # a provider may be unable to stop a primary that it has lost
    if does(component, "acknowledges-on-shutdown") is not False and replication_mode(component) != "async":
        return f"{when}, stop the old primary with SIGKILL (a clean shutdown acknowledges commits that no standby has)"
    return f"{when}, stop the old primary so it can't accept writes"


def _standby_name(component: Component, unnamed: str = "a standby") -> str:
    names = [standby.label for standby in failover_targets(component)]
    return listed_names(names, "or") if names else unnamed


def _provider_failover_steps(
    component: Component, commands: Commands, analyses: Analyses, owner: str
) -> Iterator[RecoveryStep]:
    """Yield the step for a fully managed datastore: wait for the provider, or switch manually to another one."""
    if is_automatic(component) is not False or not fails_over_elsewhere(component):
        yield wait_step(component, analyses, commands)
        return
    standby = stated(component.spec, "failover.to")
    other = f"'{standby}'" if standby else f"the other {stated(component.spec, 'failover.scope')}"
    do = f"if it stays down, stop all writers, then switch to {other}"
    back = "switch back once both are in sync"
    step = RecoveryStep(
        do,
        command="",
        cost=cost_of_takeover(component, analyses),
        undo=back,
        by=owner,
        kind="failover",
        afterwards=_KEEP_SWITCH,
    )
    yield step if _needs_controller_or_other_technology(component) else with_command(commands, step, "failover")


def _has_no_standby(component: Component) -> bool:
    return stated(component.spec, "nodes") == 1 and not fails_over_elsewhere(component)


def _needs_controller_or_other_technology(component: Component) -> bool:
    """Return whether a controller promotes the standby, or another technology takes over."""
    standby = component.system.components.get(stated(component.spec, "failover.to"), component)
    runtimes = running(component), running(standby)
    technologies = {runtime.slug if runtime else None for runtime in runtimes}
    return stated(component.spec, "failover.controller") is not None or len(technologies) > 1


def _check_that_commits_wait(component: Component) -> str:
    """Return the work that keeps commits synchronous after a promotion, or "" if nobody has to do any."""
    technology = known_technology(component)
    if technology is None or is_managed(component) or runs(component, "patroni") or uses_patroni(component):
        return ""
    if replication_mode(component) not in ("sync", "semi-sync") or not _has_primary_and_standby(component):
        return ""
    for rule in technology.guarantees:
        if rule.key and rule.to == "failovers" and not rule.exception:
            key = key_in_version_of(component, rule.key)
            return f"check that {key} is in effect on the new primary, or the next failover loses writes"
    return ""
