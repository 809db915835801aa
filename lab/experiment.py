"""An experiment: a manifest, what archlint claims of it, and how the same system is built and measured."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from pathlib import Path
from typing import NamedTuple

from lab.claims import Claim, Prediction, shown
from lab.servers import ROOT, Servers
from lab.verdicts import Verdict

Measured = Mapping[str, float]
"""By the name of a claim."""


def manifest_of(name: str) -> Path:
    return ROOT / "lab" / "manifests" / f"{name}.yaml"


class Outcome(NamedTuple):
    """The verdict is the worst of all claims."""

    predicted: str
    measured: str
    verdict: Verdict


class Experiment(NamedTuple):
    """Its manifest is `lab/manifests/NAME.yaml`."""

    name: str
    setup: str
    measure: Callable[[Servers], Measured]
    claims: tuple[Claim, ...]

    def predict(self) -> list[Prediction]:
        return [claim.predict(manifest_of(self.name)) for claim in self.claims]

    def compare(self, measured: Measured) -> Outcome:
        pairs = list(zip(self.claims, self.predict(), strict=True))
        figures = (f"{claim.name} {shown(measured[claim.name], claim.unit)}" for claim in self.claims)
        return Outcome(
            "; ".join(prediction.text for _, prediction in pairs),
            "; ".join(dict.fromkeys(figures)),
            max(prediction.judge(measured[claim.name]) for claim, prediction in pairs),
        )


def experiment(name: str, setup: str, measure: Callable[[Servers], Measured], *claims: Claim) -> Experiment:
    return Experiment(name, setup, measure, claims)
