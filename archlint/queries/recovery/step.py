"""A recovery step as data."""

from __future__ import annotations

from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.knowledge.technology import StepName
from archlint.queries.commands import Commands

NO_COST = "none"
NOT_NEEDED = "not needed"
ON_CALL = "whoever is on call"
LOGS = "logs"

type FailoverStage = Literal["stop", "compare", "finish"]
"""The parts of a manual failover around the promotion. Each may have several steps."""


class RecoveryStep(Struct, frozen=True):
    """Something to do: its command, what it costs, how to revert it, and who may do it.

    `kind` is `rollback` or `failover` for the steps that findings can forbid, and `logs` for reading the log.
    `target` is what the command acts on. `afterwards` is the work that the step leaves to do.
    Where there is no command, `needs` may say what the manifest must set to get one.
    `is_first`: it is the first thing to do when the component is down. `is_forbidden`: a finding forbids it.
    """

    do: str
    command: str
    cost: str
    undo: str
    by: str
    known: bool = False
    kind: str = ""
    target: str = ""
    needs: str = ""
    is_first: bool = False
    is_forbidden: bool = False
    afterwards: str = ""
    _needs_no_undo: bool = False
    _loses_data: bool = False
    _stage: FailoverStage | None = None

    @property
    def procedure(self) -> str:
        """Return its `kind`, or `failover` for a step that is only useful together with the promotion."""
        return "failover" if self._stage else self.kind

    @property
    def stage(self) -> FailoverStage | None:
        return self._stage

    @property
    def risks_data(self) -> bool:
        """Return whether the step can lose writes, or is part of a failover."""
        return self._loses_data or self.procedure == "failover"

    def without_placeholders(self) -> RecoveryStep:
        """Return the step with "" for each detail that doesn't apply to it."""
        return replace(
            self,
            target=_unless_placeholder(self.target),
            cost=_unless_placeholder(self.cost),
            undo="" if self._needs_no_undo else _unless_placeholder(self.undo),
        )


def _unless_placeholder(detail: str) -> str:
    return "" if detail in (NO_COST, NOT_NEEDED) else detail


def with_command(
    commands: Commands, step: RecoveryStep, name: StepName, *, count: int = 0, current: int = 0
) -> RecoveryStep:
    """Return the step with the first command that applies, or else with the fields to set to get one."""
    command = commands.fitting(name, count=count, current=current)
    if command is None:
        return replace(step, needs=commands.missing_for(name))
    return replace(
        step, command=command.command, target=command.target, afterwards=command.afterwards or step.afterwards
    )
