"""Finds bottlenecks: the load multiples at which resources saturate and their checks start to report findings.

- The month in which a bottleneck is reached is counted from `as_of`. If several systems' flows load a resource, the
  fastest-growing system is used.
- For a resource that already exceeds its limit, a sufficient value is suggested, unless `check` would then report a new
  error.
- A bottleneck is the lowest load that saturates a resource, even if autoscaling makes a higher load fit again.
- A bottleneck that depends on an assumed load is `estimated`, and is at most a warning.
"""

from archlint.queries.bottlenecks.capacity_limit import CapacityLimit
from archlint.queries.bottlenecks.of_checks import RESOURCES

__all__ = ["RESOURCES", "CapacityLimit"]
