"""Looks up the SLAs of managed technologies in the catalogue. They are contracts, not measurements."""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.memo import once
from archlint.analysis.technology import mode_of, running, served_at, technology_of
from archlint.system.elements import Component, Topic, stated
lazy from archlint.analysis.availability.deployments import deployment_of
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.knowledge.technology import DEPLOYMENTS, Condition, Deployment, Limit, Setting, Technology

_MANAGEMENT_SCOPES = ("API endpoint", "control plane")
"""Beginnings of the scopes of SLAs that cover the management of a cluster, and not its requests."""

_READ_SCOPE = "reads only"
"""Beginning of the scope of an SLA that doesn't cover writes."""

_TIERS_BY_DEPLOYMENT: dict[Deployment, tuple[str, ...]] = {
    "single-az": ("single-az",),
    "same-zone-standby": ("single-az",),
    "multi-az": ("multi-az", "zone-redundant"),
}
"""The tiers by which the condition of an SLA can name a deployment."""


class ServiceLevel(NamedTuple):
    """The published SLA of a technology. `text` is its `title` with its `year`; `name` is that of its limit.

    Unless it `covers` the component, it is the SLA of a more redundant deployment, and only an upper bound.
    `assumes` is what the SLA requires and the manifest doesn't declare.
    """

    availability: float
    text: str
    name: str
    title: str = ""
    year: int = 0
    is_verified: bool = True
    covers: bool = True
    assumes: str = ""


@once
def service_level(component: Component, knowledge: Catalogue) -> ServiceLevel | None:
    """Return the SLA of the component's technology as the manifest runs it, or None if none is known to apply.

    A topic or a logical datastore has no SLA of its own: it is as available as its broker or server.
    """
    technology = _technology_with_sla(component, knowledge)
    if technology is None:
        return None
    server = served_at(component)
    if server is not component and _technology_with_sla(server, knowledge) is not None:
        return None
    deployment = deployment_of(component)
    level = _level_for(component, technology, deployment)
    if level is not None or deployment is None:
        return level
    # Without this bound, a deployment that no SLA covers would look better than one with a standby.
    return _level_for(component, technology, "multi-az", covers=False)


def _technology_with_sla(component: Component, knowledge: Catalogue) -> Technology | None:
    """Return the component's technology if it has an SLA, or else the service that it is `managed_by`, or None."""
    name = None if isinstance(component, Topic) else technology_of(component)
    if name is None:
        return None
    names = [name]
    if stated(component.spec, "settings.managed_by") and (service := running(component)):
        names.append(service.slug)
    technologies = filter(None, map(knowledge.technology, names))
    return next((technology for technology in technologies if _serving_slas(technology)), None)


def _serving_slas(technology: Technology) -> list[Limit]:
    """Return the SLAs on serving requests, and not on managing a cluster."""
    slas = [limit for limit in technology.limits if limit.kind == "sla"]
    return [sla for sla in slas if not sla.scope.startswith(_MANAGEMENT_SCOPES)]


def _level_for(
    component: Component, technology: Technology, deployment: Deployment | None, *, covers: bool = True
) -> ServiceLevel | None:
    """Return the SLA that the component has with this deployment, or None.

    `covers=False` marks an SLA that is only an upper bound, because the real deployment is less redundant.
    """
    setting = _setting_of(component, technology)
    slas = [sla for sla in _serving_slas(technology) if _covers_calls(sla, component)]
    sla = _matching_sla(slas, setting, deployment)
    assumes = ""
    if sla is None:
        sla = _assumed_sla(slas, setting, deployment)
        if sla is None:
            return None
        assumes = _assumptions(sla, setting, deployment)
    title = f"SLA of {technology.name}" if covers else f"Multi-AZ SLA of {technology.name}"
    year = sla.source.year
    return ServiceLevel(sla.amount, f"{title}, {year}", sla.name, title, year, sla.is_verified, covers, assumes)


def _setting_of(component: Component, technology: Technology) -> Setting:
    """Return the component's mode and version, and its tier if an SLA names it."""
    version = str(technology_of(component)).partition("@")[2] or None
    tier = stated(component.spec, "settings.tier")
    setting = technology.completed(Setting(mode_of(component), version, None if tier is None else str(tier)))
    tiers = [Condition(tier=sla.condition.tier) for sla in _serving_slas(technology) if sla.condition.tier]
    return setting if any(condition.holds(setting) for condition in tiers) else setting._replace(tier=None)


def _covers_calls(sla: Limit, component: Component) -> bool:
    """Return whether the SLA covers writes, or the component is known to be only read."""
    if not sla.scope.startswith(_READ_SCOPE):
        return True
    if component.entered_by or not component.incoming:
        return False
    return all(edge.call is not None and edge.call.reads for edge in component.incoming)


def _matching_sla(slas: list[Limit], setting: Setting, deployment: Deployment | None) -> Limit | None:
    """Return the SLA that certainly applies, or None. A declared tier overrides the one that the deployment implies."""
    eligible = [sla for sla in slas if _redundancy(sla.deployment) <= _redundancy(deployment)]
    matching = [sla for sla in eligible if sla.condition.holds(setting)]
    if deployment is None or any(sla.condition.tier for sla in matching):
        return max(matching, key=_precedence, default=None)
    # No SLA matches a declared tier, so try the tier names that providers use for this deployment.
    implied_settings = [setting._replace(tier=tier) for tier in _TIERS_BY_DEPLOYMENT[deployment]]
    matching_implied = [sla for sla in eligible if any(map(sla.condition.holds, implied_settings))]
    return max(matching_implied, key=_precedence, default=None)


def _precedence(sla: Limit) -> tuple[bool, bool, int, float]:
    """Rank an SLA: one with a condition wins, then one for any deployment, the most redundant one, and the lowest."""
    has_condition = any(sla.condition)
    is_for_any_deployment = sla.deployment is None
    return has_condition, is_for_any_deployment, _redundancy(sla.deployment), -sla.amount


def _redundancy(deployment: Deployment | None) -> int:
    """Return the deployment's rank, which is higher for more redundancy, and lowest for None."""
    return -1 if deployment is None else DEPLOYMENTS.index(deployment)


def _assumed_sla(slas: list[Limit], setting: Setting, deployment: Deployment | None) -> Limit | None:
    """Return the lowest `assumed` SLA that the manifest doesn't rule out, or None."""
    possible = [sla for sla in slas if sla.assumed and sla.condition.holds(setting) is not False]
    if deployment is not None:
        possible = [sla for sla in possible if _redundancy(sla.deployment) <= _redundancy(deployment)]
    return min(possible, key=lambda sla: sla.amount, default=None)


def _assumptions(sla: Limit, setting: Setting, deployment: Deployment | None) -> str:
    """Return what the SLA requires and the manifest doesn't declare, such as "tier enterprise, multi-az"."""
    missing = [] if sla.condition.holds(setting) else [str(sla.condition)]
    if deployment is None and sla.deployment is not None:
        missing.append(sla.deployment)
    return ", ".join(missing)
