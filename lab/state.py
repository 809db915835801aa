"""An experiment that follows archlint's advice, loses a node and restarts, and compares that with an unsafe state."""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from lab.change import Procedure, measure_each
from lab.claims import AnyAdvice, UnsafeState, Values, advises, reports
from lab.experiment import Experiment, Measured, experiment, manifest_of
from lab.servers import Servers

UNSAFE = "unsafe"
ADVISED = "advised"


class EndState(NamedTuple):
    """The state that a fix or runbook step leads to, and the unsafe state that it must avoid.

    `advised` gets the values or the command that archlint prints. `steps` are what else it does, in archlint's words.
    `finding` is None if no manifest can describe the unsafe state. A measurement up to `tolerated` isn't damage.
    `variants` are recorded, but get no verdict.
    """

    name: str
    setup: str
    damage: str
    advice: AnyAdvice
    finding: UnsafeState | None
    unsafe: Procedure
    advised: Callable[[Servers, Values], int]
    steps: tuple[str, ...] = ()
    variants: tuple[tuple[str, Callable[[Servers, Values], int]], ...] = ()
    tolerated: int = 0

    def advised_values(self) -> Values:
        return self.advice.read(manifest_of(self.name)).values

    def procedures(self) -> dict[str, Procedure]:
        followed = {ADVISED: self.advised, **dict(self.variants)}
        return {UNSAFE: self.unsafe} | {label: self._with_values(follow) for label, follow in followed.items()}

    def _with_values(self, follow: Callable[[Servers, Values], int]) -> Procedure:
        return lambda servers: follow(servers, self.advised_values())

    def measure(self, servers: Servers) -> Measured:
        return measure_each(self.procedures(), servers)

    def as_experiment(self, applied: Values | None = None) -> Experiment:
        """To replay a recorded run, pass the values that it `applied`."""
        return experiment(
            self.name,
            f"{self.setup}; {self.damage}",
            self.measure,
            reports(UNSAFE, self.finding, self.tolerated),
            advises(ADVISED, self.advice, applied, self.steps, self.tolerated),
        )
