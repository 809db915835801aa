"""Records each overload of a cascade: the load that caused it, and the load in the last round."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping

from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.limits import Use
from archlint.analysis.cascades.loss import Loss, OutageModel, use_after
from archlint.analysis.cascades.shifted_load import offered, shifted
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.usage.capacities import Amounts
from archlint.records import dataclass, replace
from archlint.system.elements import Cache, Call, Component


@dataclass(frozen=True, slots=True)
class Overloaded:
    """A component that gets more load than it can serve. `before` is its load in normal operation.

    `use` is what overloaded it. `later` is the overload in the last round, if other failures have changed its load.
    """

    component: Component
    before: float
    use: Use
    refused: float
    includes_retries: bool = False
    later: Overloaded | None = None

    @property
    def final(self) -> Overloaded:
        return self.later or self


def with_last_loads(
    model: OutageModel,
    loss: Loss,
    answers: FailureRates,
    refused: Mapping[Component, float],
    overloads: Mapping[Component, Overloaded],
) -> dict[Component, Overloaded]:
    """Return the overloads with their loads in the cascade's last round, so that all describe the same moment."""
    load = model.capacity.load
    # A collapsed component still forwards requests but responds too late. A collapsed cache is bypassed instead.
    collapsed = {part for part, overload in overloads.items() if overload.refused >= 1}
    rejecting = {**refused, **{part: 0.0 for part in collapsed if not isinstance(part, Cache)}}

    def amounts_with(attempts: Callable[[Call], float]) -> Amounts:
        now = shifted(load, answers, attempts, rejecting, lambda part: part not in collapsed and answers.is_down(part))
        return lambda part: offered(load.solution, part, now.arriving[part])

    first_attempts = amounts_with(lambda _: 1.0)
    amounts = first_attempts
    # Retries that overloaded nothing would only hide how much capacity is missing.
    counts_retries = any(overload.includes_retries for overload in overloads.values())
    if counts_retries:
        amounts = amounts_with(model.amplification.relayed if loss.slow else model.amplification.of_errors)
    updated = dict(overloads)
    for component, overload in overloads.items():
        use = use_after(model, loss, component, amounts)
        if use is not None and _replaces(use, overload):
            includes_retries = counts_retries and use != use_after(model, loss, component, first_attempts)
            later = replace(overload, use=use, includes_retries=includes_retries)
            updated[component] = replace(overload, later=later)
    return updated


def _replaces(last: Use, overload: Overloaded) -> bool:
    """Return whether the last round's load differs from the one that caused the overload, and still explains it."""
    first = overload.use
    if math.isclose(last.load, first.load, rel_tol=1e-4) and math.isclose(last.capacity, first.capacity, rel_tol=1e-4):
        return False
    # A component that rejects its excess is reported with the largest share that it rejected.
    return exceeds(last.share, 1.0 if overload.refused >= 1 else first.share)
