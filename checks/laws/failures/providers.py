"""Sole outside providers: vendors, DNS and CDNs that requests need, and registries that a start needs."""

from __future__ import annotations

from archlint.analysis.machines import has_nodes
from archlint.analysis.requests.standbys import failover_targets
from archlint.plugin import NONE, Cache, Component, External, Network, stated


def is_sole_provider(component: Component) -> bool:
    """Return whether the component is a vendor, DNS or a CDN that has no second provider.

    OPS050 checks `operations.dns`.
    """
    if isinstance(component, External):
        return True
    kind = stated(component.spec, "kind") if isinstance(component, Network) else None
    is_dns = kind == "resolver" and stated(component.system.manifest.operations, "dns.providers") is None
    # A cache at which flows enter acts as a CDN.
    is_cdn = kind == "cdn" or (isinstance(component, Cache) and bool(component.entered_by))
    is_edge = is_dns or is_cdn
    if not is_edge or has_nodes(component) or failover_targets(component):
        return False
    providers = stated(component.spec, "domains.provider")
    has_second = isinstance(providers, list) and len(set(providers)) > 1
    return not has_second or stated(component.spec, "failover") == NONE
