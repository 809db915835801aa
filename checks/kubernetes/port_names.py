"""A probe or a Service that names a port which does not exist."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.common.phrases import listed
from archlint.plugin import ERROR, INFO, WARNING, NotApplicable, Unknown, check
from archlint.production.certainty import is_certain, is_whole
from archlint.production.containers import has_port, is_for_metrics, protocol_of
from archlint.production.findings import FileFinding
from archlint.production.model import Production
from archlint.production.naming import name_object
from archlint.production.objects import Object
from archlint.production.parts import Part
from archlint.production.workloads import WORKING, Workload

_PROBES = {
    "startupProbe": ("the pods never start", ERROR),
    "readinessProbe": ("the pods never become ready", ERROR),
    "livenessProbe": ("the probe never runs and hung pods aren't restarted", WARNING),
}
_MESHES = ("istio", "linkerd", "consul", "kuma", "dapr")
"""Service meshes. They add a container when a pod starts, with ports that are named after them or after Envoy."""


@check("KUB001", "unknown-port-name", severity=ERROR, core=True, harm=3, when=3)
def unknown_port_name(thing: Workload | Object, production: Production) -> Iterator[FileFinding]:
    """A probe or Service refers to a port name that the container doesn't define.

    What it finds: a probe with a named `port` that its container doesn't define. It also finds a Service with a named
    `targetPort` that none of its pods defines with the same protocol.

    Why it matters: Kubernetes accepts the configuration, but the kubelet can't run the probe and discards its results.
    A startup or readiness probe then never succeeds, and a liveness probe never fails. A Service with an unknown port
    name has no endpoints for that port.

    At 3 AM: a rollout hangs with pods that are running but not ready, or connections to the Service are refused. Roll
    back.

    How to fix: use a name from the container's `ports`, or use the port number.

    When it is wrong: a webhook adds the port when the pod starts. Port numbers aren't checked, because a container can
    listen on a port it doesn't declare. A metrics-only port is reported as info.

    Sources: Kubernetes, pkg/kubelet/prober/worker.go (`doProbe` discards the result of a probe with an error).

    Risky:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec:
          containers:
            - name: web
              image: shop/web:1
              ports: [{name: web, containerPort: 8080}]
              readinessProbe: {httpGet: {port: http}}

    Safe:
        archlint: 1
        system: {name: shop}
        from: auto
        --- # deploy/shop.yaml
        apiVersion: v1
        kind: Pod
        metadata: {name: web}
        spec:
          containers:
            - name: web
              image: shop/web:1
              ports: [{name: http, containerPort: 8080}]
              readinessProbe: {httpGet: {port: http}}
    """
    if isinstance(thing, Workload):
        yield from _workload_findings(thing)
    elif thing.kind == "Service":
        yield from _service_findings(thing, production.workloads_behind(thing))
    else:
        raise NotApplicable


def _workload_findings(workload: Workload) -> Iterator[FileFinding]:
    """Yield a finding for each probe that names a missing port. Raise `Unknown` if a port cannot be decided."""
    unknown = [] if workload.shows_all_containers else ["containers"]
    for container in workload.containers:
        yield from _probe_findings(workload, container)
        for probe in _PROBES:
            action = container[probe].first("httpGet", "tcpSocket")
            if _is_undecided(action["port"], [container]):
                unknown.append(f"{probe}.port")
    if unknown:
        raise Unknown(*unknown)


def _probe_findings(workload: Workload, container: Part) -> Iterator[FileFinding]:
    for probe, (effect, severity) in _PROBES.items():
        action = container[probe].first("httpGet", "tcpSocket")
        if _is_missing(port := action["port"], [container]):
            yield FileFinding(
                at=action.made_at("port"),
                key=f"{probe}.{port.text()}",
                severity=severity,
                summary=f"'{workload.item.name}' probe uses an unknown port",
                message=(
                    f"The {probe} in {name_object(workload.item)} uses port `{port.text()}`, but "
                    f"{_describe_port_names([container])}, so {effect}"
                ),
                quoted=(str(port.text()), *_names_of_ports([container])),
                remedy="Use the name or number of one of this container's ports.",
            )


def _service_findings(service: Object, selected: Sequence[Workload]) -> Iterator[FileFinding]:
    """Yield a finding for each `targetPort` of the Service that none of the selected pods has."""
    # Name a long-running workload in the finding, not a Job or CronJob.
    workload = next((workload for workload in selected if workload.kind not in WORKING), None)
    if workload is None:
        raise NotApplicable if is_certain(service.spec["selector"]) else Unknown("selector")
    if not all(workload.shows_all_containers for workload in selected):
        raise Unknown("containers")
    # One pod with the port is enough, because each kind of pod may serve its own port.
    containers = [container for workload in selected for container in workload.containers]
    for port in service.spec["ports"].each():
        target = port["targetPort"]
        fault = (
            _describe_port_names(containers)
            if _is_missing(target, containers)
            else _describe_protocol_mismatch(port, containers)
        )
        # A service mesh injects a sidecar whose ports aren't in the files.
        if fault and not any(word in str(target.text()) for word in (*_MESHES, "envoy")):
            offered = _names_of_ports(containers) if _is_missing(target, containers) else []
            yield FileFinding(
                at=port.made_at("targetPort"),
                about=service.address,
                key=str(target.text()),
                severity=INFO if is_for_metrics(port) or "metrics" in str(target.text()) else WARNING,
                summary=f"{name_object(service)} targets an unknown port",
                message=(
                    f"{name_object(service)} targets port `{target.text()}` on {name_object(workload.item)}, but "
                    f"{fault}, so connections to this port are refused"
                ),
                quoted=(str(target.text()), *offered),
                remedy="Set `targetPort` to the name or number of a container port.",
                related=((workload.main["ports"].origin, "the container ports"),),
            )
    ports = service.spec["ports"]
    if ports.is_unknown or any(_is_undecided(port["targetPort"], containers) for port in ports.each()):
        raise Unknown("targetPort")


def _is_missing(port: Part, containers: list[Part]) -> bool:
    """Return whether the port is a name that certainly no container declares."""
    return _is_unmatched_name(port, containers) and not _is_undecided(port, containers)


def _is_unmatched_name(port: Part, containers: list[Part]) -> bool:
    is_name = port.text() is not None and port.integer() is None
    return is_name and bool(containers) and not any(has_port(container, port) for container in containers)


def _is_undecided(port: Part, containers: list[Part]) -> bool:
    """Return whether the port is unknown, or may match a container port whose name is unknown."""
    if not is_certain(port):
        return True
    names = (declared["name"] for container in containers for declared in container["ports"].each())
    are_known = all(map(is_certain, names)) and not any(container["ports"].is_unknown for container in containers)
    return not are_known and _is_unmatched_name(port, containers)


def _describe_protocol_mismatch(port: Part, containers: list[Part]) -> str:
    """Return a clause such as "that port isn't TCP" if the named port exists only with another protocol, else ""."""
    # Kubernetes finds a port by its name and its protocol.
    declared = [container_port for container in containers for container_port in container["ports"].each()]
    protocols = {
        protocol_of(container_port)
        for container_port in declared
        if container_port["name"] and container_port["name"].text() == port["targetPort"].text()
    }
    is_known = all(is_certain(container["ports"]) and is_whole(container["ports"]) for container in containers)
    protocol = protocol_of(port)
    if not is_known or not protocols or not protocol:
        return ""
    may_match = protocol in protocols or None in protocols  # None is an unknown protocol
    return "" if may_match else f"that port isn't {protocol}"


def _describe_port_names(containers: list[Part]) -> str:
    """Return the clause that lists the names of the containers' ports, or says that none has a name."""
    names = [f"`{name}`" for name in _names_of_ports(containers)]
    if not names:
        return "there are no named ports"
    return f"the only named {'port is' if len(names) == 1 else 'ports are'} {listed(names)}"


def _names_of_ports(containers: list[Part]) -> list[str]:
    names = dict.fromkeys(port["name"].text() for container in containers for port in container["ports"].each())
    return [name for name in names if name]
