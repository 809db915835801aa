"""Computes how many instances a deploy replaces at once, and how long the deploy takes."""

from __future__ import annotations

import math

from archlint.analysis.load.instances import fewest
from archlint.analysis.load.instances import surge as added_by_a_deploy
from archlint.analysis.values import Known, Unknown, combine
from archlint.system.elements import Component, stated

ROLLING = 0.25
"""The default of Kubernetes for both `maxSurge` and `maxUnavailable`."""


def time_of_deploy(service: Component, *, scheduled: bool = False) -> Known[float] | Unknown:
    """Return the seconds from the first new instance of a deploy to the last: batches x start-up time.

    A deploy that starts all new instances next to the old ones (blue-green) has one batch.
    """
    startup = stated(service.spec, "startup")
    if startup is None and stated(service.spec, "deploy.strategy") == "blue-green":
        return Known(0.0)  # however long the start takes, all users are switched together
    start: Known[float] | Unknown = Unknown("startup") if startup is None else Known(float(startup))
    return combine(
        lambda count, seconds: _batch_count(service, count, scheduled=scheduled) * seconds, fewest(service), start
    )


def _batch_count(service: Component, instances: int, *, scheduled: bool) -> int:
    """Return how many batches a deploy needs. With `scheduled`, Kubernetes' rolling update defaults apply."""
    if stated(service.spec, "deploy.strategy") in ("blue-green", "recreate"):
        return 1
    default_share = ROLLING if scheduled else 0.0
    added = added_by_a_deploy(service, instances)
    if stated(service.spec, "deploy.max_surge") is None:
        added = math.ceil(instances * default_share)
    return math.ceil(instances / max(1, _max_unavailable(service, instances, default_share) + added))


def _max_unavailable(component: Component, instances: int, default_share: float = 0.0) -> int:
    """Return how many instances stop before their replacements serve. A share is rounded down."""
    limit = stated(component.spec, "deploy.max_unavailable")
    if isinstance(limit, int):
        return limit
    share = default_share if limit is None else limit
    return math.floor(instances * float(share) + 1e-9)


def _min_instances(component: Component) -> int:
    """Return the component's smallest number of instances, or 1 if that is unknown or 0."""
    least = fewest(component)
    return max(1, least.value) if isinstance(least, Known) else 1


def overlaps(component: Component) -> bool:
    """Return whether the manifest declares that a deploy runs new and old instances at the same time."""
    strategy = stated(component.spec, "deploy.strategy")
    return strategy == "canary" or (
        strategy != "recreate" and added_by_a_deploy(component, _min_instances(component)) > 0
    )


def may_overlap(component: Component) -> bool:
    """Return whether a deploy runs new and old instances together, or the manifest doesn't rule that out."""
    if overlaps(component):
        return True
    return (
        stated(component.spec, "deploy.strategy") != "recreate" and stated(component.spec, "deploy.max_surge") is None
    )


def keeps_all_old(component: Component) -> bool:
    """Return whether a deploy stops no old instance before a new one serves."""
    return _max_unavailable(component, _min_instances(component)) == 0


def stops_all_old(component: Component) -> bool:
    """Return whether a deploy may stop all old instances before a new one serves."""
    return _max_unavailable(component, _min_instances(component)) >= _min_instances(component)


def started_together(component: Component) -> int:
    """Return how many new instances a deploy starts at the same time, as far as that is set."""
    count = _min_instances(component)
    if stated(component.spec, "deploy.strategy") == "recreate":
        return count
    return min(count, added_by_a_deploy(component, count) + _max_unavailable(component, count))
