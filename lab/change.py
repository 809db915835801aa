"""An experiment that applies a fix to servers with data: once literally, and once with its printed precaution."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import NamedTuple

from lab.claims import Advice, cautions, prevents
from lab.experiment import Experiment, Measured, experiment
from lab.servers import Servers, running

LITERAL = "literally"
CAREFUL = "with the precaution"

Procedure = Callable[[Servers], int]
"""Starts servers, seeds them, makes the change and returns the damage, such as the number of lost keys."""


def measure_each(procedures: Mapping[str, Procedure], servers: Servers) -> Measured:
    """Run each procedure on fresh servers, and add their versions to `servers`."""
    measured = {}
    for label, procedure in procedures.items():
        with running() as fresh:
            measured[label] = procedure(fresh)
            servers.versions |= fresh.versions
    return measured


class Change(NamedTuple):
    """A fix, and the ways to apply it.

    `damage` says what the procedures count. `steps` are what `careful` does, in the words that archlint must print.
    `variants` are other procedures that a user might try, with their labels. They are recorded, but get no verdict.
    """

    name: str
    setup: str
    damage: str
    advice: Advice
    harm: str
    literal: Procedure
    careful: Procedure
    steps: tuple[str, ...]
    variants: tuple[tuple[str, Procedure], ...] = ()

    def procedures(self) -> dict[str, Procedure]:
        return {LITERAL: self.literal, CAREFUL: self.careful, **dict(self.variants)}

    def measure(self, servers: Servers) -> Measured:
        return measure_each(self.procedures(), servers)

    def as_experiment(self) -> Experiment:
        return experiment(
            self.name,
            f"{self.setup}; {self.damage}",
            self.measure,
            cautions(LITERAL, self.advice, self.harm),
            prevents(CAREFUL, self.advice, self.steps),
        )
