"""Workloads: the Kubernetes objects that have pods, and the pods of each."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct
from msgspec.structs import replace

from archlint.production.certainty import is_certain, is_whole
from archlint.production.containers import are_for_metrics, main_of
from archlint.production.identity import Address, without_tags
from archlint.production.objects import Object, Objects, texts_of
from archlint.production.parts import Origin, Part
from archlint.production.selectors import Labelled, Labels, Selector, selector_of

ROLLOUT = "Rollout.argoproj.io"
KNATIVE = "Service.serving.knative.dev"
SCALED_OBJECT = "ScaledObject.keda.sh"

SERVING: Mapping[str, tuple[str, ...]] = frozendict(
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
"""The kinds whose pods run all the time, each with the path to its pod template."""

WORKING: Mapping[str, tuple[str, ...]] = frozendict(
    {"CronJob": ("spec", "jobTemplate", "spec", "template"), "Job": ("spec", "template")}
)
"""The kinds whose pods end, each with the path to its pod template."""

SCALED = ("Deployment", "StatefulSet", "ReplicaSet", "ReplicationController", "DeploymentConfig", ROLLOUT)
"""The kinds that have `replicas`, which is 1 by default."""

GRACE = 30
"""The default of `terminationGracePeriodSeconds`."""

POD_NAME = "statefulset.kubernetes.io/pod-name"
POD_INDEX = "apps.kubernetes.io/pod-index"
_RUNTIME_LABELS = frozenset(
    {
        POD_NAME,
        POD_INDEX,
        "pod-template-hash",
        "rollouts-pod-template-hash",
        "controller-revision-hash",
    }
)
_OWNERS = frozenset({*SERVING, *WORKING, "Rollout"}) - {"Pod"}


class Workload(Struct, eq=False):
    """An object that has pods. `template` is the pod's metadata and spec, and `main` is the application's container."""

    item: Object
    template: Part
    labels: Labels
    containers: tuple[Part, ...]
    main: Part

    @property
    def pod(self) -> Part:
        """Return the `spec` of the workload's pod template."""
        return self.template["spec"]

    @property
    def address(self) -> Address:
        """Return the address of the workload; for a Job, without the image tag in its name."""
        address = self.item.address
        if self.kind != "Job":
            return address
        # A Job cannot be changed, so people put its image tag in its name. It is still the same Job.
        images = (
            container["image"].text() or "" for container in (*self.containers, *self.pod["initContainers"].each())
        )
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
        """Return the selector by which the workload's controller finds its pods, or None."""
        part = self.item.spec["selector"]
        # Older kinds write only the labels.
        if self.kind in ("DeploymentConfig", "ReplicationController"):
            return selector_of_service(part)
        return selector_of(part)

    @property
    def pod_labels(self) -> Part:
        return self.template["metadata"]["labels"]

    @property
    def is_partial(self) -> bool:
        """Return whether the workload only patches a base or chart stored elsewhere, which may have more objects."""
        spec = self.item.spec
        return spec.is_unknown or (spec.is_mapping and spec.value.is_open)

    @property
    def shows_all_containers(self) -> bool:
        """Return whether the pod is known to have no further containers."""
        return is_whole(self.pod["containers"])

    @property
    def may_listen(self) -> bool:
        """Return whether any container has a non-metrics port, is probed on a port, or is unknown."""
        probes = (container[key] for container in self.containers for key in ("readinessProbe", "livenessProbe"))
        return (
            not self.shows_all_containers
            or any(container["ports"] and not are_for_metrics(container["ports"]) for container in self.containers)
            or any(probe.first("httpGet", "tcpSocket", "grpc") for probe in probes)
        )

    @property
    def image(self) -> str:
        """Return the image of the main container, or ""."""
        return self.main["image"].text() or ""


Selecting = tuple[Object, list[Workload]]
"""A Service, and all workloads whose pods it selects."""


def is_scaled_to_zero(workload: Workload) -> bool:
    """Return whether `spec.replicas` is 0. KEDA may still start such a workload."""
    return workload.item.spec["replicas"].integer() == 0


def workloads_of(objects: Objects) -> list[Workload]:
    """Return a workload for each object that has pods, with its main container.

    Helm tests, objects that another workload owns, and Deployments that a Rollout replaces are left out.
    """
    deployment_by_rollout = {
        rollout.name_of_all: deployment
        for rollout in objects.of(ROLLOUT)
        if (deployment := _referenced_deployment(rollout, objects))
    }
    replaced = {deployment.name_of_all for deployment in deployment_by_rollout.values()}

    workloads = []
    for kind, template_path in (*SERVING.items(), *WORKING.items()):
        for item in objects.of(kind):
            if _is_owned(item) or _is_helm_test(item) or item.name_of_all in replaced:
                continue
            template_holder = deployment_by_rollout.get(item.name_of_all, item)
            workloads.append(_workload(item, kind, template_holder.part.at(*template_path)))

    services = services_of(objects, workloads)
    for workload in workloads:
        ports = [port for service, _ in services.get(workload, ()) for port in service.spec["ports"].each()]
        workload.main = main_of(workload.containers, workload.item.name, ports) or workload.main
    return workloads


def services_of(objects: Objects, workloads: Iterable[Workload]) -> dict[Workload, list[Selecting]]:
    """Return, by workload, the Services that select it, each with all workloads that it selects."""
    pods = Labelled((workload.namespace, workload.labels, workload) for workload in workloads)
    by_workload: dict[Workload, list[Selecting]] = {}
    for service in objects.of("Service"):
        is_alias = service.spec["type"].text() == "ExternalName"  # Kubernetes ignores its selector
        selector = None if is_alias else selector_of_service(service.spec["selector"])
        selected = pods.selected(service.namespace, selector) if selector is not None else []
        selected = [workload for workload in selected if not workload.item.target.is_apart_from(service.target)]
        for workload in selected:
            by_workload.setdefault(workload, []).append((service, selected))
    return by_workload


def _referenced_deployment(rollout: Object, objects: Objects) -> Object | None:
    """Return the Deployment whose pods a Rollout runs in its place (`workloadRef`), or None."""
    reference = rollout.spec["workloadRef"]
    return objects.find(reference["kind"].text() or "", rollout.namespace, reference["name"].text() or "")


def _workload(item: Object, kind: str, template: Part) -> Workload:
    """Return the workload of an object with this pod template. The caller sets its main container."""
    pod = template["spec"]
    # An Argo Rollout with `workloadRef` has no pod template of its own, so the object itself stands in for it.
    if kind == ROLLOUT and not pod:
        template = item.part
    return Workload(item, template, _pod_labels(item, template), tuple(_containers(pod)), main=pod["containers"])


def _pod_labels(item: Object, template: Part) -> Labels:
    """Return the labels of a workload's pods, or those of its selector if the pod template is left out."""
    labels = template["metadata"]["labels"]
    has_pod_template = labels.is_mapping or (template["spec"] and is_certain(labels))
    if has_pod_template:
        added_by_openshift = {"deploymentconfig": item.name} if item.kind == "DeploymentConfig" else {}
        return {**texts_of(labels), **added_by_openshift}
    selector = item.spec["selector"]
    return texts_of(selector["matchLabels"] if "matchLabels" in texts_of(selector) else selector)


def _containers(pod: Part) -> Iterator[Part]:
    """Yield the containers that run as long as the pod does, including init containers that are sidecars."""
    yield from (container for container in pod["containers"].each() if not container.is_unknown)
    for container in pod["initContainers"].each():
        if container["restartPolicy"].text() == "Always":
            yield container


def _is_owned(item: Object) -> bool:
    """Return whether another workload created this object, as in the output of `kubectl get`."""
    return any(owner["kind"].text() in _OWNERS for owner in item.part["metadata"]["ownerReferences"].each())


def _is_helm_test(item: Object) -> bool:
    return "test" in (item.annotation("helm.sh/hook").text() or "")


def selector_of_service(part: Part) -> Selector | None:
    """Return the selector of a Service, which is a plain mapping, or None if it selects nothing.

    Labels that controllers give to running pods are in no file, so they are left out.
    """
    labels = {key: value for key, value in texts_of(part).items() if key not in _RUNTIME_LABELS}
    return Selector(labels) if labels else None
