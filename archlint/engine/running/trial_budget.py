"""Limits the trials of a run. Counting work, not time, gives the same result on a slow machine."""

from __future__ import annotations

from msgspec import Struct

# How many components the trials of one run may check in total.
FOR_FIXES = 1_000  # 25 trials of a small system, 5 of 200 components
FOR_FIXES_IN_GATE = 4_000  # the author of the change is about to follow the Fix
FOR_QUESTIONS = 1_200  # so many for the usual answers, and again for the occasional and the rare ones
FOR_ADVICE = 1_000  # of one answer, such as `headroom`
FOR_ROLLBACKS = 1_500  # of the edits of one system
FOR_CITED_CODE = 4_000  # an edit that isn't tried only needs a review, and doesn't block
FOR_JOINT_ROLLBACKS = 6_000  # nothing else shows which edit has caused a finding in another system
FOR_FILE_ROLLBACKS = 2_400  # counts the files that are read again: 24 trials of a small repository, 4 of 600 files

MIN_TRIAL_COST = 40
"""A trial of a small system takes about as long as a trial of this many components."""


class TrialBudget(Struct):
    """How many components trials may still check. Each trial costs at least `least_cost`."""

    left: int
    least_cost: int = MIN_TRIAL_COST

    def spend(self, components: int) -> bool:
        """Subtract the cost of one trial and return True, or return False if too little is left."""
        cost = max(self.least_cost, components)
        if cost > self.left:
            return False
        self.left -= cost
        return True
