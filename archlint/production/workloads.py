"""What runs: the objects that have pods, and the pods of each."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from types import MappingProxyType

from archlint.production.certainty import is_certain, is_whole
from archlint.production.containers import are_for_metrics, main_of
from archlint.production.identity import Address, without_tags
from archlint.production.objects import Object, Objects, texts_of
from archlint.production.parts import Origin, Part
from archlint.production.selectors import Labelled, Labels, Selector, selector_of
from archlint.records import dataclass, replace

ROLLOUT = "Rollout.argoproj.io"
KNATIVE = "Service.serving.knative.dev"
SCALED_OBJECT = "ScaledObject.keda.sh"

SERVING: Mapping[str, tuple[str, ...]] = MappingProxyType(
    {
        **dict.fromkeys(
            ("Deployment", "StatefulSet", "DaemonSet", "ReplicaSet", "ReplicationController", "DeploymentConfig"),
            ("spec", "template"),
        ),
        ROLLOUT: ("spec", "template"),
        KNATIVE: ("spec", "template"),
        "Pod": (),
    }
)
"""Kinds whose pods are there all the time, and the way to the pod that they describe."""

WORKING: Mapping[str, tuple[str, ...]] = MappingProxyType(
    {"CronJob": ("spec", "jobTemplate", "spec", "template"), "Job": ("spec", "template")}
)
"""Kinds whose pods end."""

SCALED = ("Deployment", "StatefulSet", "ReplicaSet", "ReplicationController", "DeploymentConfig", ROLLOUT)
"""Kinds that say how many pods they want: one, where they do not."""

GRACE = 30
"""Seconds, where `terminationGracePeriodSeconds` is not stated."""

POD_NAME = "statefulset.kubernetes.io/pod-name"
_GIVEN = frozenset(
    {
        POD_NAME,
        "apps.kubernetes.io/pod-index",
        "pod-template-hash",
        "rollouts-pod-template-hash",
        "controller-revision-hash",
    }
)
_OWNERS = frozenset({*SERVING, *WORKING, "Rollout"}) - {"Pod"}


@dataclass(slots=True)
class Workload:
    """One object that has pods. `template` is the pod's metadata and spec, `main` the container that others serve."""

    item: Object
    template: Part
    labels: Labels
    containers: tuple[Part, ...]
    main: Part

    __eq__ = object.__eq__
    __hash__ = object.__hash__

    @property
    def pod(self) -> Part:
        return self.template["spec"]

    @property
    def address(self) -> Address:
        """A Job cannot be changed, so it gets the tag of its image in its name. It is the same Job all the same."""
        address = self.item.address
        if self.kind != "Job":
            return address
        images = (own["image"].text() or "" for own in (*self.containers, *self.pod["initContainers"].each()))
        return replace(address, name=without_tags(address.name, images))

    @property
    def origin(self) -> Origin:
        return self.item.origin

    @property
    def namespace(self) -> str:
        return self.item.namespace

    @property
    def kind(self) -> str:
        return self.item.kind

    @property
    def selector(self) -> Selector | None:
        """What its controller knows its pods by; older kinds write the labels alone."""
        part = self.item.spec["selector"]
        if self.kind in ("DeploymentConfig", "ReplicationController"):
            return selector_of_service(part)
        return selector_of(part)

    @property
    def pod_labels(self) -> Part:
        return self.template["metadata"]["labels"]

    @property
    def is_partial(self) -> bool:
        """Whether it is a part of a base or a chart that is elsewhere, which may have more objects for it."""
        spec = self.item.spec
        return spec.is_unknown or (spec.is_mapping and spec.value.is_open)

    @property
    def shows_all_containers(self) -> bool:
        return is_whole(self.pod["containers"])

    @property
    def may_listen(self) -> bool:
        """Whether a container names a port for more than metrics, is probed on one, or may be."""
        probes = (container[key] for container in self.containers for key in ("readinessProbe", "livenessProbe"))
        return (
            not self.shows_all_containers
            or any(own["ports"] and not are_for_metrics(own["ports"]) for own in self.containers)
            or any(probe.first("httpGet", "tcpSocket", "grpc") for probe in probes)
        )

    @property
    def image(self) -> str:
        return self.main["image"].text() or ""


Selecting = tuple[Object, list[Workload]]
"""A Service, and all workloads whose pods it selects."""


def workloads_of(objects: Objects) -> list[Workload]:
    lenders = {rollout.name_of_all: lender for rollout in objects.of(ROLLOUT) if (lender := _lender(rollout, objects))}
    replaced = {lender.name_of_all for lender in lenders.values()}
    workloads = [
        _workload(item, kind, lenders.get(item.name_of_all, item).part.at(*way))
        for kind, way in (*SERVING.items(), *WORKING.items())
        for item in objects.of(kind)
        if not _is_owned(item) and not _is_test(item) and item.name_of_all not in replaced
    ]
    services = services_of(objects, workloads)
    for workload in workloads:
        ports = [port for service, _ in services.get(workload, ()) for port in service.spec["ports"].each()]
        workload.main = main_of(workload.containers, workload.item.name, ports) or workload.main
    return workloads


def services_of(objects: Objects, workloads: Iterable[Workload]) -> dict[Workload, list[Selecting]]:
    pods = Labelled((workload.namespace, workload.labels, workload) for workload in workloads)
    found: dict[Workload, list[Selecting]] = {}
    for service in objects.of("Service"):
        is_alias = service.spec["type"].text() == "ExternalName"  # Kubernetes ignores its selector
        selector = None if is_alias else selector_of_service(service.spec["selector"])
        selected = pods.selected(service.namespace, selector) if selector is not None else []
        selected = [workload for workload in selected if not workload.item.target.is_apart_from(service.target)]
        for workload in selected:
            found.setdefault(workload, []).append((service, selected))
    return found


def _lender(rollout: Object, objects: Objects) -> Object | None:
    """The Deployment whose pods the rollout starts in its place (`workloadRef`)."""
    reference = rollout.spec["workloadRef"]
    return objects.find(reference["kind"].text() or "", rollout.namespace, reference["name"].text() or "")


def _workload(item: Object, kind: str, template: Part) -> Workload:
    pod = template["spec"]
    if kind == ROLLOUT and not pod:
        template = item.part
    return Workload(item, template, _labels(item, template), tuple(_containers(pod)), pod["containers"])


def _labels(item: Object, template: Part) -> Labels:
    """Those of the pods; where the pod is left out, those that the selector wants."""
    labels = template["metadata"]["labels"]
    if labels.is_mapping or (template["spec"] and is_certain(labels)):
        given = {"deploymentconfig": item.name} if item.kind == "DeploymentConfig" else {}
        return {**texts_of(labels), **given}
    selector = item.spec["selector"]
    return texts_of(selector["matchLabels"] if "matchLabels" in texts_of(selector) else selector)


def _containers(pod: Part) -> Iterator[Part]:
    """Those that run as long as the pod does."""
    yield from (container for container in pod["containers"].each() if not container.is_unknown)
    for container in pod["initContainers"].each():
        if container["restartPolicy"].text() == "Always":
            yield container


def _is_owned(item: Object) -> bool:
    """Whether another object made this one, as in what a cluster prints of itself."""
    return any(owner["kind"].text() in _OWNERS for owner in item.part["metadata"]["ownerReferences"].each())


def _is_test(item: Object) -> bool:
    return "test" in (item.annotation("helm.sh/hook").text() or "")


def selector_of_service(part: Part) -> Selector | None:
    """The selector of a Service, which is a plain mapping; None where it selects nothing.

    Labels that controllers give to pods while they run stand in no file, and are left out.
    """
    labels = {key: value for key, value in texts_of(part).items() if key not in _GIVEN}
    return Selector(labels) if labels else None
