"""What users must see during an experiment, as numbers: the text of a claim and its experiment both come from here."""

from __future__ import annotations

from collections.abc import Sequence

from msgspec import Struct

from archlint.analysis.requests.objectives import limits_of
from archlint.analysis.requests.slo_scope import SloScope
from archlint.plugin import show
from archlint.system.elements import Flow

LOAD_SECONDS = 7200
"""How long a flow must hold its peak."""
USUAL_SUCCESS = 0.99
"""The success rate for a flow without an availability target. Errors are fast, and must not count as good latency."""


class PassCriteria(Struct, frozen=True):
    """The success rate and the (percentile, seconds) latency limits that an experiment must meet.

    They apply after a grace period of `after` seconds. With `may_fail`, an error response counts as a success. If
    `outage` is set, the only criterion is that requests fail for at most that many seconds. `delay` is the latency in
    seconds that is added to a dependency.
    """

    success: float = 1.0
    latencies: tuple[tuple[float, float], ...] = ()
    after: float = 0.0
    may_fail: bool = False
    outage: float | None = None
    delay: float = 0.0

    @classmethod
    def of_flow(cls, flow: Flow) -> PassCriteria:
        """Return the success rate and the latency limits of a flow's objective."""
        objective = SloScope.objective(flow)
        latencies = tuple((round(100 * limit.q, 3), limit.seconds) for limit in limits_of(flow, objective))
        success = getattr(objective, "availability", None) or USUAL_SUCCESS
        return cls(float(success), latencies)

    @classmethod
    def strictest(cls, parts: Sequence[PassCriteria]) -> PassCriteria:
        """Return the limits that one experiment must keep to prove all `parts`."""
        # `dict` keeps the last value for each percentile, which is then the strictest.
        loosest_first = sorted((latency for part in parts for latency in part.latencies), reverse=True)
        return cls(
            success=max(part.success for part in parts),
            latencies=tuple(sorted(dict(loosest_first).items())),
            after=min(part.after for part in parts),
            may_fail=all(part.may_fail for part in parts),
            outage=min((part.outage for part in parts if part.outage is not None), default=None),
            delay=max(part.delay for part in parts),
        )


def latency_text(percentile: float, seconds: float) -> str:
    return f"p{percentile:g} <= {show(seconds, 's')}"
