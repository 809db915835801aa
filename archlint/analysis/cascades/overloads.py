"""Records each overload of a cascade: the load that caused it, and the load in the last round."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.limits import Use
from archlint.analysis.cascades.loss import Loss, OutageModel, use_after
from archlint.analysis.cascades.shifted_load import offered, shifted
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.usage.capacities import Amounts
from archlint.system.elements import Cache, Call, Component


class Overloaded(Struct, frozen=True):
    """A component that gets more load than it can serve. `before` is its load in normal operation.

    `use` is what overloaded it. `later` is the overload in the last round, if other failures have changed its load.
    `is_by_retries` means that its first attempts would fit.
    """

    component: Component
    before: float
    use: Use
    refused: float
    includes_retries: bool = False
    later: Overloaded | None = None
    is_by_retries: bool = False

    @property
    def final(self) -> Overloaded:
        """Return this overload as it is in the cascade's last round."""
        return self.later or self


def last_amounts(
    model: OutageModel,
    answers: FailureRates,
    refused: Mapping[Component, float],
    overloads: Mapping[Component, Overloaded],
    attempts: Callable[[Call], float] = lambda _: 1.0,
) -> Amounts:
    """Return the load on each component in a cascade's last round, by default without retries."""
    load = model.capacity.load
    # A collapsed component still forwards requests but responds too late. A collapsed cache is bypassed instead.
    collapsed = {part for part, overload in overloads.items() if overload.refused >= 1}
    rejecting = {**refused, **{part: 0.0 for part in collapsed if not isinstance(part, Cache)}}
    now = shifted(load, answers, attempts, rejecting, lambda part: part not in collapsed and answers.is_stopped(part))
    return lambda part: offered(load.solution, part, now.arriving[part])


def with_last_loads(
    model: OutageModel,
    loss: Loss,
    answers: FailureRates,
    refused: Mapping[Component, float],
    overloads: Mapping[Component, Overloaded],
) -> dict[Component, Overloaded]:
    """Return the overloads with their loads in the cascade's last round, so that all describe the same moment."""
    loads_without_retries = last_amounts(model, answers, refused, overloads)
    loads = loads_without_retries
    # Count retries only if they contributed to an overload. Otherwise they obscure how much capacity is missing.
    counts_retries = any(overload.includes_retries for overload in overloads.values())
    if counts_retries:
        attempts_per_call = model.amplification.relayed if loss.slow else model.amplification.of_errors
        loads = last_amounts(model, answers, refused, overloads, attempts_per_call)
    updated = dict(overloads)
    for component, overload in overloads.items():
        use = use_after(model, loss, component, loads)
        if use is not None and _should_report_last_load(use, overload):
            first_attempts = use_after(model, loss, component, loads_without_retries) if counts_retries else use
            later = replace(overload, use=use, includes_retries=use != first_attempts)
            is_by_retries = overload.is_by_retries and fits(first_attempts)
            updated[component] = replace(overload, later=later, is_by_retries=is_by_retries)
    return updated


def fits(use: Use | None) -> bool:
    """Return whether the load is within the capacity, or no capacity is known."""
    return use is None or not exceeds(use.load, use.capacity)


def _should_report_last_load(last: Use, overload: Overloaded) -> bool:
    """Return whether to report the load in a cascade's `last` round instead of the one that caused the overload."""
    first = overload.use
    if math.isclose(last.load, first.load, rel_tol=1e-4) and math.isclose(last.capacity, first.capacity, rel_tol=1e-4):
        return False
    has_collapsed = overload.refused >= 1
    if has_collapsed:
        return exceeds(last.share, 1.0)
    # A component that sheds its excess is reported at its highest utilisation.
    return exceeds(last.share, first.share)
