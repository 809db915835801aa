"""Computes what a rate limit admits in total, whether it counts all requests, an instance's or a client's."""

from __future__ import annotations

import math

from archlint.analysis.load.instances import greatest, serving_nodes
from archlint.analysis.values import Known
from archlint.system.elements import Component, External, Service, present, stated, works

_PER_WHOLE = frozenset({"", "none", "all", "total", "global", "service", "system", "cluster"})
_PER_INSTANCE = frozenset({"instance", "replica", "pod", "node", "task", "container", "server"})
OF_US = frozenset(
    {
        "account",
        "api-key",
        "caller",
        "contract",
        "customer",
        "organisation",
        "organization",
        "org",
        "project",
        "app",
        "application",
        "subscription",
        "workspace",
        "merchant",
        "global",
        "system",
    }
)
"""Values of `rate_limit.per` for which a provider treats the whole system as a single client."""


def counted_by(component: Component) -> str:
    """Return `rate_limit.per` in lower case with hyphens, or empty if it isn't set."""
    return str(present(stated(component.spec, "rate_limit.per")) or "").lower().replace("_", "-").replace(" ", "-")


def is_per_instance(component: Component) -> bool:
    """Return whether the component's rate limit counts each instance separately."""
    return counted_by(component) in _PER_INSTANCE


def limiters(component: Component) -> int | None:
    """Return how many limiters each admit the declared rate. Return None for a per-client limit or unknown count."""
    per = counted_by(component)
    if per in _PER_WHOLE:
        return 1
    if isinstance(component, External) and per in OF_US:
        return 1  # to a provider, the whole system is one account or API key
    if per in _PER_INSTANCE and isinstance(greatest(component), Known):
        return serving_nodes(component)
    return None


def rate_limit(component: Component) -> float | None:
    """Return the requests per second that the whole component admits at full scale; None if the sum is unbounded."""
    limit = present(getattr(component.spec, "rate_limit", None))
    if limit is None or (count := limiters(component)) is None:
        return None
    # A provider's limit always applies. It isn't one of the system's own controls, which may have failed.
    if not works(limit) and not isinstance(component, External):
        return None
    return float(getattr(limit, "rate", limit)) * count


def admitted_in_a_second(component: Component) -> float:
    """Return the maximum requests that the component admits in one second, with its `burst`; infinity if unbounded."""
    rate = rate_limit(component)
    if rate is None:
        return math.inf
    return rate + float(present(stated(component.spec, "rate_limit.burst")) or 0) * (limiters(component) or 1)


def admitted(component: Component) -> float:
    """Return the requests per second that a service's rate limit admits; infinity without one.

    The service rejects the rest, and makes no calls for them.
    """
    limit = rate_limit(component) if isinstance(component, Service) else None
    return math.inf if limit is None else limit
