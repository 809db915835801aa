"""Decides which alternative of a Fix is tried, how much work the trials may do, and whether they check all systems."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.engine.trial_budget import MIN_TRIAL_COST
from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.engine.request import Request
    from archlint.engine.results import ReportedAlternative, ReportedFinding

TRIAL_BUDGET = 1_000
"""Components that the trials of a run may check in total: 25 trials of a small system, 5 of 200 components."""
GATE_TRIAL_BUDGET = 4_000
"""The same with `--new-since`, where the author of the change is about to follow the Fix."""
LARGE_WORKSPACE = 200
"""Components from which a plain manifest is tried without the other manifests of the run."""


@dataclass(frozen=True, slots=True)
class TrialPlan:
    """The budget of all trials and the least cost of one, in components. With `is_split`, a trial has one manifest."""

    budget: int
    least_cost: int
    is_split: bool


def plan_trials(components: int, manifests: int, request: Request) -> TrialPlan:
    is_split = components > LARGE_WORKSPACE and manifests > 1 and not request.overrides
    budget = TRIAL_BUDGET if request.revision is None else GATE_TRIAL_BUDGET
    return TrialPlan(budget, MIN_TRIAL_COST if is_split else components, is_split)


def alternative_to_try(finding: ReportedFinding) -> ReportedAlternative | None:
    """Return the first alternative that sets a figure or zones, or whose values are guessed."""
    for alternative in finding.alternatives:
        for value in alternative.values:
            if alternative.is_guessed or value.value[:1].isdigit() or value.path.endswith(".zones"):
                return alternative
    return None
