"""The steps around a manual promotion that keep every write, and leave a cluster that can fail over again.

A technology only gets the steps that it has commands for. If none of them fits, the step is in words.
"""

from __future__ import annotations

from collections.abc import Iterator

from msgspec.structs import replace

from archlint.analysis.replication.counts import replication_of
from archlint.analysis.replication.members import replication_mode
from archlint.analysis.requests.standbys import failover_targets
from archlint.queries.commands import Commands
from archlint.queries.recovery.step import NO_COST, NOT_NEEDED, ON_CALL, FailoverStage, RecoveryStep, with_command
from archlint.system.elements import Component


def _step(do: str, stage: FailoverStage = "finish") -> RecoveryStep:
    return RecoveryStep(do, command="", cost=NO_COST, undo=NOT_NEEDED, by=ON_CALL, _stage=stage)


_UNBLOCK = _step("if a standby is stuck or unreachable, unblock it and compare again", "compare")
_WITHOUT_IT = (
    "if you go on without it, you lose any acknowledged writes that only it has. "
    "Repoint it when it returns, or rebuild it if it is ahead of the new primary"
)
_CATCH_UP = _step("if you can read the old primary's log, apply the writes that the best standby lacks", "compare")
_REPOINT = _step("repoint the other standbys")
_VERIFY = _step("check that the standbys replicate")
_IF_MISSING = (
    "If a standby is missing after 30s, restart it, and then rebuild it like the old primary if that doesn't help. "
    "If none replicates, rebuild one before you repoint clients"
)
_CLIENTS = _step("repoint clients")
_MOVE_ADDRESS = (
    "First move it to the new primary (DNS, proxy or virtual IP), and restart clients that don't reconnect. "
    "The command must then show that this address accepts writes"
)
_REBUILD = _step("rebuild the old primary as a standby")
_KEEP_DATA = "Keep its old data, which may have the only copy of some writes. If its host is gone, use a new one"
_RELOAD = _step("load the new primary's data into it")
_VERIFY_ALL = _step("check that every standby replicates, so it can fail over again")
_AS_ABOVE = "the new primary, as above. It must now list the rebuilt standby too"


def standby_count(store: Component) -> int | None:
    """Return how many standbys each primary has, including separate components; or None if that is unknown."""
    copies = replication_of(store).most_copies
    return None if copies is None else copies - 1 + len({*store.replicas, *failover_targets(store)})


def steps_before_promotion(store: Component, commands: Commands) -> Iterator[RecoveryStep]:
    """Yield the steps that get every acknowledged write onto the standby that takes over."""
    if commands.fitting("unblock"):
        step = _UNBLOCK if standby_count(store) == 1 else replace(_UNBLOCK, cost=_WITHOUT_IT)
        yield with_command(commands, step, "unblock")
    if commands.knows("catch-up"):
        yield with_command(commands, _CATCH_UP, "catch-up")


def steps_after_promotion(store: Component, commands: Commands) -> Iterator[RecoveryStep]:
    """Yield the steps to repoint the standbys and clients, and to rebuild the old primary."""
    if not commands.fitting("verify"):
        return
    clients = _with_note(with_command(commands, _CLIENTS, "role"), _MOVE_ADDRESS)
    rebuild = [_with_note(with_command(commands, _REBUILD, "rebuild"), _KEEP_DATA)]
    if commands.fitting("reload"):
        rebuild.append(with_command(commands, _RELOAD, "reload"))
    verify_all = with_command(commands, _VERIFY_ALL, "verify")
    if standby_count(store) != 1:
        yield with_command(commands, _REPOINT, "repoint")
        yield _with_note(with_command(commands, _VERIFY, "verify"), _IF_MISSING)
        yield from (
            clients,
            *rebuild,
            replace(verify_all, target=_AS_ABOVE, afterwards=""),
        )
    elif replication_mode(store) == "async":
        yield from (clients, *rebuild, verify_all)
    else:  # commits hang until the old primary is back as the only standby
        yield from (*rebuild, verify_all, clients)


def _with_note(step: RecoveryStep, note: str) -> RecoveryStep:
    """Return the step with a sentence after its target, or as the work that it leaves if it has no command."""
    if step.target:
        return replace(step, target=f"{step.target}. {note}")
    return replace(step, afterwards=note[0].lower() + note[1:])
