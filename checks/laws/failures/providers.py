"""Sole outside providers: vendors, DNS and CDNs that requests need, and registries that a start needs."""

from __future__ import annotations

from archlint.analysis.replication.failover import spreads_itself
from archlint.analysis.requests.standbys import failover_targets
from archlint.analysis.technology import known_technology
from archlint.plugin import NONE, Cache, Component, External, Network, stated


def is_run_by_a_provider(component: Component) -> bool:
    """Return whether a provider runs the component, so that the team neither runs nor counts its instances."""
    technology = known_technology(component)
    is_bought = technology is not None and "external" in technology.kinds
    is_outside = isinstance(component, Network) and component.spec.kind in ("resolver", "cdn")
    return spreads_itself(component) or ((is_bought or is_outside) and stated(component.spec, "nodes") is None)


def is_sole_provider(component: Component) -> bool:
    """Return whether the component is a vendor, DNS or a CDN that has no second provider.

    OPS050 judges `operations.dns`.
    """
    if isinstance(component, External):
        return True
    kind = stated(component.spec, "kind") if isinstance(component, Network) else None
    is_dns = kind == "resolver" and stated(component.system.manifest.operations, "dns.providers") is None
    is_edge = is_dns or kind == "cdn" or (isinstance(component, Cache) and bool(component.entered_by))
    if not is_edge or not is_run_by_a_provider(component) or failover_targets(component):
        return False
    providers = stated(component.spec, "domains.provider")
    has_second = isinstance(providers, list) and len(set(providers)) > 1
    return not has_second or stated(component.spec, "failover") == NONE
