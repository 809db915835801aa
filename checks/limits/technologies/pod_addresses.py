"""A cluster whose range of pod addresses is too small for its nodes."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.limits.ceilings import NEAR
from archlint.analysis.load.instances import greatest, surge
from archlint.analysis.technology import behaves
from archlint.plugin import (
    ERROR,
    WARNING,
    Evidence,
    Finding,
    Iterator,
    Service,
    check,
    edit,
    either,
    need,
    show,
    stated,
)

BLOCK = 256
"""Addresses that Kubernetes gives a node by default (`--node-cidr-mask-size=24`)."""


def _has_pod_range(cluster: Service) -> bool:
    return stated(cluster.spec, "pods.range") is not None


@check(
    "LIM196",
    "pod-addresses-run-out",
    severity=ERROR,
    applies=_has_pod_range,
    mentions=("pods", "aks", "gke", "kubernetes"),
    harm=3,
    when=3,
)
def pod_addresses_run_out(cluster: Service, analyses: Analyses) -> Iterator[Finding]:
    """A cluster can run out of pod IP addresses, so it can't add nodes.

    What it finds: a cluster whose pod CIDR (`pods.range`) has too few address blocks for its maximum node count
    (`replicas`), including surge nodes during an upgrade. Using more than 80% of the blocks is a warning.

    Each node reserves a whole block, 256 addresses by default, however few pods it runs. In GKE, the block size is
    twice `pods.per_node`, rounded up to a power of two. EKS assigns addresses individually, so the check counts
    `pods.per_node` addresses per node.

    You can use these settings instead of the fields: `cluster_ipv4_cidr`, `pod_cidr`, `cluster-cidr` and
    `default_max_pods_per_node`.

    Why it matters: a /16 has 65,536 addresses, but only enough blocks for 256 nodes. You won't notice until the cluster
    scales out on your busiest day.

    At 3 AM: pods are stuck pending, and new nodes fail to start or join the cluster. Add a node pool with a second
    address range, or use larger nodes.

    How to fix: use a larger address range. Or run fewer, larger nodes, or reduce the block size per node.

    When it is wrong: node pools have additional ranges, or the network plugin allocates addresses differently.

    Sources: Google, GKE documentation, "Configure maximum Pods per node",
    https://cloud.google.com/kubernetes-engine/docs/how-to/flexible-pod-cidr; Kubernetes documentation,
    kube-controller-manager, `--node-cidr-mask-size`.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          cluster: {technology: gke, replicas: {min: 10, max: 100}, pods: {range: 10.0.0.0/18, per_node: 110}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          cluster: {technology: gke, replicas: {min: 10, max: 100}, pods: {range: 10.0.0.0/18, per_node: 32}}
    """
    pod_range, max_nodes = need(cluster, "pods.range", greatest(cluster))
    addresses = 2 ** (32 - int(pod_range.partition("/")[2]))
    block = _addresses_of_a_node(cluster)
    nodes_that_fit = addresses // block
    nodes = max_nodes + surge(cluster, max_nodes)
    if not exceeds(nodes, NEAR * nodes_that_fit):
        return
    # This is the CIDR prefix length of a range that fits all nodes with headroom.
    prefix = 32 - int(nodes * block / NEAR).bit_length()
    effect = ". The extra nodes won't start" if nodes > nodes_that_fit else f", which uses over {NEAR:.0%} of the range"
    yield Finding(
        at=cluster,
        field="pods.range",
        severity=ERROR if nodes > nodes_that_fit else WARNING,
        summary=f"'{cluster.label}' only has pod IPs for {show(nodes_that_fit, 'nodes')}",
        message=(
            f"The pod IP range of '{cluster.label}' has room for {show(nodes_that_fit, 'nodes')} "
            f"({show(addresses)} addresses, "
            f"{show(block)} per node), and the cluster can grow to {show(nodes, 'nodes')}{effect}"
        ),
        exposure=nodes / nodes_that_fit if nodes_that_fit else None,
        evidence=(
            Evidence("addresses", addresses),
            Evidence("addresses of a node", block),
            Evidence("nodes that fit", nodes_that_fit),
            Evidence("nodes at most", nodes),
        ),
        formula="nodes that fit = addresses / addresses per node",
        remedy=either(
            "Use a `pods.range` of " + edit("pods.range", f"/{max(0, prefix)}") + " or larger",
            "Run fewer, larger nodes",
        ),
    )


def _addresses_of_a_node(cluster: Service) -> int:
    """Return how many pod addresses each node reserves."""
    if behaves(cluster, "gives-pods-subnet-addresses"):
        return int(need(cluster, "pods.per_node"))
    pods: int | None = stated(cluster.spec, "pods.per_node")
    if pods is None:
        return BLOCK
    if behaves(cluster, "sizes-address-blocks"):
        # Twice the pod count, rounded up to a power of two.
        return 1 << (2 * pods - 1).bit_length()
    return max(BLOCK, 1 << (pods - 1).bit_length())
