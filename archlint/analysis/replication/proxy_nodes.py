"""Finds the proxies whose traffic only a failover moves from a lost node to another."""

from __future__ import annotations

from collections.abc import Iterator
from itertools import pairwise

from archlint.analysis.machines import is_managed
from archlint.analysis.name_servers import resolves_names
from archlint.analysis.orchestration import is_scheduled
from archlint.analysis.technology import behaves, is_proxy
from archlint.system.elements import Call, Component, Network, stated

_WITHOUT_ONE_ADDRESS = ("sidecar", "backbone", "link", "nat", "cdn")
_BALANCERS = ("balancer", "gateway", "sidecar")


def is_reached_at_one_node(proxy: Component) -> bool:
    """Return whether the team runs the proxy, and some requests reach it with no balancer that chooses a node."""
    if not isinstance(proxy, Network) or proxy.spec.kind in _WITHOUT_ONE_ADDRESS or resolves_names(proxy):
        return False
    if is_managed(proxy) or is_scheduled(proxy) or behaves(proxy, "runs-as-sidecar"):
        return False
    return not all(map(_chooses_a_node, _hops_before(proxy)))


def _hops_before(proxy: Network) -> Iterator[Component | None]:
    """Yield what comes right before the proxy in each flow and call that passes it; None for the users of a flow."""
    paths: list[tuple[Component | None, ...]] = [
        (None, *flow.through, flow.entry) for flow in proxy.system.flows.values()
    ]
    for edge in proxy.incoming:
        through = edge.item.through if isinstance(edge.item, Call) else ()
        paths.append((edge.source, *through) if proxy in through else (edge.source, *through, proxy))
    for path in paths:
        yield from (before for before, hop in pairwise(path) if hop is proxy)


def _chooses_a_node(hop: Component | None) -> bool:
    """Return whether the hop is a load balancer, by its declared `kind` or otherwise its technology."""
    if hop is None:
        return False
    kind = stated(hop.spec, "kind") if isinstance(hop, Network) else None
    return kind in _BALANCERS if kind else is_proxy(hop)
