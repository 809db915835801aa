"""Harm ratings that depend on a finding's numbers. They use the scale of `archlint.plugin.check`."""

from __future__ import annotations

OUTAGE = 5
"""Most requests are lost for good, now or within weeks, and nothing has to fail for that."""

NARROW = 1.25
"""The multiple of a caller's timeout up to which work that outlasts the timeout wastes little."""


def overload_harm(utilization: float) -> int:
    """Return the harm (2, 4 or 5) of a utilization, which is demand divided by capacity at the declared peak.

    Below 1, requests only wait. From 1 on, each peak fails until the system is changed. From 2 on, most requests do.
    """
    if utilization >= 2:
        return OUTAGE
    if utilization >= 1:
        return 4
    return 2
