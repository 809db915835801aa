"""Looks up the SLAs of managed technologies in the catalogue. They are contracts, not measurements."""

from __future__ import annotations

from typing import TYPE_CHECKING

from archlint.analysis.load.instances import zones
from archlint.analysis.memo import once
from archlint.analysis.replication.failover import provider_fails_over, spreads_itself
from archlint.analysis.technology import mode_of, technology_of
from archlint.records import NamedTuple
from archlint.system.elements import Cache, Component, Datastore, Topic, stated

if TYPE_CHECKING:
    from archlint.knowledge.catalogue import Catalogue
    from archlint.knowledge.technology import Limit, Technology

_MANAGEMENT_SCOPES = ("API endpoint", "control plane")
"""Beginnings of the scopes of SLAs that cover the management of a cluster, and not its requests."""


class ServiceLevel(NamedTuple):
    """The published SLA of a technology. `text` is its `title` with its `year`; `name` is that of its limit."""

    availability: float
    text: str
    name: str
    title: str = ""
    year: int = 0
    is_verified: bool = True


@once
def service_level(component: Component, knowledge: Catalogue) -> ServiceLevel | None:
    """Return the SLA of the component's technology as the manifest runs it, or None if none is known to apply.

    A topic has no SLA of its own: it is as available as its broker.
    """
    technology_name = None if isinstance(component, Topic) else technology_of(component)
    technology = None if technology_name is None else knowledge.technology(technology_name)
    if technology_name is None or technology is None or not any(_is_serving_sla(limit) for limit in technology.limits):
        return None
    slas, note = _applicable_slas(component, technology_name, technology, _zone_tier(component)), ""
    if not slas and _is_single_store(component):  # it is no better than what is promised with a standby
        slas, note = _applicable_slas(component, technology_name, technology, "multi-az"), " with a standby"
    if not slas:
        return None
    limit = max(slas, key=lambda limit: (str(limit.condition) != "", -limit.amount))
    title = f"SLA of {technology.name}{note}"
    return ServiceLevel(
        limit.amount, f"{title}, {limit.source.year}", limit.name, title, limit.source.year, limit.is_verified
    )


def _is_serving_sla(limit: Limit) -> bool:
    """Return whether the limit is an SLA on serving requests, and not on managing a cluster."""
    return limit.kind == "sla" and not limit.scope.startswith(_MANAGEMENT_SCOPES)


def _applicable_slas(
    component: Component, technology_name: str, technology: Technology, zone_tier: str | None
) -> list[Limit]:
    """Return the SLAs whose condition holds for the component's mode, version and tier."""
    from archlint.knowledge.technology import Setting

    tier = stated(component.spec, "settings.tier")
    setting = technology.completed(
        Setting(
            mode_of(component),
            technology_name.partition("@")[2] or None,
            zone_tier if tier is None else str(tier),
        )
    )
    return [limit for limit in technology.limits if _is_serving_sla(limit) and limit.condition.holds(setting)]


def _is_single_store(component: Component) -> bool:
    """Return whether the component is a datastore or cache with one node that no provider spreads over zones."""
    return isinstance(component, Datastore | Cache) and component.spec.nodes == 1 and not spreads_itself(component)


def _zone_tier(component: Component) -> str | None:
    """Return "multi-az" or "single-az", as SLAs name it, or None if the zones do not tell."""
    count = len(zones(component)) or int(_is_single_store(component))
    if not count and stated(component.spec, "replication.mode") == "sync" and provider_fails_over(component):
        return "multi-az"  # providers keep the standby in another zone
    if count:
        return "multi-az" if count > 1 else "single-az"
    return "multi-az" if spreads_itself(component) else None
