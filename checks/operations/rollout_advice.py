"""Writes the advice to release a change in steps."""

from __future__ import annotations

from archlint.analysis.availability.changes import detection_time
from archlint.analysis.formulas.thresholds import round_down, round_up
from archlint.plugin import Remedy, System, edit, quoted_edit

USUAL_FIRST_STEP = 0.01
USUAL_BAKE = 900.0
"""Seconds. It is advised unless an alert takes more than half of it."""


def release_in_steps(system: System, largest_first_step: float = USUAL_FIRST_STEP) -> Remedy:
    first_step = round_down(min(USUAL_FIRST_STEP, largest_first_step), "fraction").text
    bake = round_up(max(USUAL_BAKE, 2 * (detection_time(system) or 0.0)), "s").text
    return (
        "Roll out in stages, starting with a small canary, and hold each stage long enough for alerts to fire. Set "
        + quoted_edit(f"steps: [{first_step}, 10%, 50%]")
        + " and a `bake` time of "
        + edit("bake", bake)
        + "."
    )
