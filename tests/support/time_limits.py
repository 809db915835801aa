"""Runs one action under the time limit of checks."""

from archlint.engine.running.time_limit import Timers


def run_with_time_limit(seconds, action):
    with Timers() as timers:
        timers.run(seconds, action)
