"""Finds bottlenecks: the load multiples at which resources saturate and their checks start to report findings.

- The month in which a bottleneck is reached is counted from `as_of`. If several systems' flows load a resource, the
  fastest-growing system is used.
- For a resource that already exceeds its limit, a sufficient value is suggested, unless `check` would then report a new
  error.
- An overload isn't listed if autoscaling resolves it before the load grows by another 1%.
- A bottleneck that depends on an assumed load is `estimated`, and is at most a warning.
"""

from archlint.queries.bottlenecks.capacity_limit import CapacityLimit
from archlint.queries.bottlenecks.of_checks import RESOURCES

__all__ = ["RESOURCES", "CapacityLimit"]
