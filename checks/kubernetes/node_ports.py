"""Two Services that ask for one port of the nodes."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.plugin import WARNING, NotApplicable, Unknown, check
from archlint.production.certainty import is_certain
from archlint.production.containers import protocol_of
from archlint.production.findings import FileFinding
from archlint.production.model import Production
from archlint.production.naming import name_object
from archlint.production.objects import Object
from archlint.production.parts import Origin

_WITH_NODE_PORTS = ("NodePort", "LoadBalancer")


@check("KUB002", "node-port-taken", severity=WARNING, harm=3, when=3)
def node_port_taken(service: Object, production: Production) -> Iterator[FileFinding]:
    """Two Services use the same `nodePort`.

    What it finds: two NodePort or LoadBalancer Services with the same `nodePort`, even in different namespaces. It also
    finds two ports in one Service with the same `nodePort` and protocol.

    Why it matters: only one Service in a cluster can use a given node port. The API server rejects the second Service,
    so its release fails. This easily happens when you install a chart twice with the same values.

    At 3 AM: the deploy fails with "provided port is already allocated". The first Service still works.

    How to fix: change one of the ports, or omit `nodePort` so that the cluster assigns one.

    When it is wrong: the Services are deployed to different clusters, but the files don't show it. archlint tells
    clusters apart by Argo CD destinations, Flux's `kubeConfig`, helmfile's `kubeContext`, and paths such as
    `clusters/eu` or `prod-us`.

    Sources: Kubernetes documentation, Service: https://kubernetes.io/docs/concepts/services-networking/service/

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Service
        metadata: {name: shop}
        spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: admin}
        spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Service
        metadata: {name: shop}
        spec: {type: NodePort, ports: [{port: 80, nodePort: 30080}]}
        ---
        apiVersion: v1
        kind: Service
        metadata: {name: admin}
        spec: {type: NodePort, ports: [{port: 80, nodePort: 30081}]}
    """
    if service.kind != "Service":
        raise NotApplicable
    ports = _node_ports(service)
    # A conflict involves two Services, so an unknown port on either leaves both undecided.
    neighbours = [service]
    if ports:
        neighbours = [other for other in production.in_all_clusters() if not other.target.is_apart_from(service.target)]
    for index, (number, protocol, origin) in enumerate(ports):
        claims = _services_requesting(number, neighbours)
        first, first_origin = claims[0]
        name = name_object(first)
        if first.namespace != service.namespace:
            name += f" in namespace '{first.namespace}'"
        earlier_ports = [(earlier_number, earlier_protocol) for earlier_number, earlier_protocol, _ in ports[:index]]
        if first is not service:
            message = (
                f"{name_object(service)} and {name} both request node port {number}, so the cluster rejects one of them"
            )
        elif protocol and (number, protocol) in earlier_ports:
            message = f"{name_object(service)} requests node port {number} twice, so the cluster rejects it"
        else:
            continue
        # Sort the addresses, so that the finding's identity doesn't depend on file order.
        addresses = [other.address for other, _ in claims]
        sorted_addresses = sorted(addresses, key=lambda address: address.identity)
        yield FileFinding(
            at=origin,
            about=sorted_addresses[addresses.index(service.address)],
            key=str(number),
            summary=f"node port {number} is used twice",
            message=message,
            quoted=(str(number),),
            remedy="Change or remove one of the conflicting `nodePort` values.",
            related=((first_origin, f"the port on {name_object(first)}"),),
        )
    if any(map(_has_unknown_node_port, neighbours)):
        raise Unknown("nodePort")


def _services_requesting(number: int, neighbours: list[Object]) -> list[tuple[Object, Origin]]:
    """Return the Service and position of each request for this node port."""
    return [
        (other, other_origin)
        for other in neighbours
        for other_number, _, other_origin in _node_ports(other)
        if other_number == number
    ]


def _has_unknown_node_port(service: Object) -> bool:
    if service.kind != "Service":
        return False
    spec = service.spec
    numbers = [spec["healthCheckNodePort"], *(port["nodePort"] for port in spec["ports"].each())]
    if not is_certain(spec["type"]):
        return any(numbers) or spec["ports"].is_unknown
    if spec["type"].text() not in _WITH_NODE_PORTS:
        return False
    return spec["ports"].is_unknown or not all(map(is_certain, numbers))


def _node_ports(service: Object) -> list[tuple[int, str | None, Origin]]:
    """Return the number, protocol and origin of each node port that the Service sets."""
    if service.kind != "Service" or service.spec["type"].text() not in _WITH_NODE_PORTS:
        return []
    # The port of a balancer's health check comes from the same range.
    port_fields = [
        *((port, "nodePort") for port in service.spec["ports"].each()),
        (service.spec, "healthCheckNodePort"),
    ]
    return [
        (number, protocol_of(holder), holder.made_at(key))
        for holder, key in port_fields
        if (number := holder[key].integer())
    ]
