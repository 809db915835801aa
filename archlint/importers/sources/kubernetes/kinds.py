"""Sorts the kinds of objects into read, ignored and unknown, and adds notes on the unknown ones."""

from __future__ import annotations

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.notes import first_subjects
from archlint.importers.sources.kubernetes import operators
from archlint.importers.sources.kubernetes.annotations import BACKEND_CONFIG, MIDDLEWARES
from archlint.importers.sources.kubernetes.entries import INGRESS_ROUTES, OPENSHIFT_ROUTE, ROUTES
from archlint.importers.sources.kubernetes.operators import others, postgres, strimzi
from archlint.importers.sources.kubernetes.retried_writes import SERVICE_PROFILE
from archlint.production.naming import name_object
from archlint.production.objects import Object, Objects
from archlint.production.parts import Part
from archlint.production.workloads import KNATIVE, SCALED_OBJECT, SERVING, WORKING

_READ_KINDS = frozenset(
    {
        *SERVING, *WORKING, KNATIVE, SCALED_OBJECT, *ROUTES, *INGRESS_ROUTES, OPENSHIFT_ROUTE, *others.SHAPES,
        others.KIBANA, strimzi.KAFKA, strimzi.CONNECT, strimzi.MIRROR, strimzi.BRIDGE, postgres.ZALANDO,
        postgres.CLUSTER, postgres.POOLER, "Service", "ConfigMap", "Ingress", "HorizontalPodAutoscaler",
        "PodDisruptionBudget", "PersistentVolumeClaim", "LimitRange", "Endpoints", *operators.KNOWN, BACKEND_CONFIG,
        *MIDDLEWARES, SERVICE_PROFILE,
    }
)  # fmt: skip
_IGNORED_KINDS = frozenset(
    {
        "Secret", "ServiceAccount", "Role", "RoleBinding", "ClusterRole", "ClusterRoleBinding", "Namespace", "Node",
        "Event", "CustomResourceDefinition", "StorageClass", "PersistentVolume", "PriorityClass", "ResourceQuota",
        "NetworkPolicy", "IngressClass", "GatewayClass", "Gateway", "ReferenceGrant", "EndpointSlice", "APIService",
        "Lease", "CSIDriver", "ValidatingWebhookConfiguration", "MutatingWebhookConfiguration",
        "ValidatingAdmissionPolicy", "VolumeSnapshotClass", "ValidatingAdmissionPolicyBinding", "PodSecurityPolicy",
        "SecurityContextConstraints", "RuntimeClass", "PodTemplate", "ControllerRevision", "VolumeSnapshot",
        "VerticalPodAutoscaler", "PodMetrics", "TriggerAuthentication",
        "ClusterTriggerAuthentication", "CertificateSigningRequest",
    }
)  # fmt: skip
_IGNORED_GROUPS = (
    "monitoring.coreos.com", "cert-manager.io", "external-secrets.io", "bitnami.com", "kyverno.io",
    "gatekeeper.sh", "security.openshift.io", "rbac.authorization.k8s.io", "cilium.io", "crd.projectcalico.org",
    "gateway.networking.k8s.io", "networking.k8s.io", "project.openshift.io", "image.openshift.io",
    "build.openshift.io", "grafana.integreatly.org",
)  # fmt: skip
_SIGNS_OF_RUNNING = frozenset({"image", "containers", "replicas", "instances", "forProvider", "chart", "tier", "sku"})
_RUN_ON_DEMAND = (".tekton.dev", "WorkflowTemplate.argoproj.io", "AnalysisTemplate.argoproj.io")
_MONITORS = frozenset({"Prometheus", "PrometheusAgent", "Alertmanager", "ThanosRuler", "Grafana"})
_ROUTING_GROUPS = ("networking.istio.io", "security.istio.io", "linkerd.io", "traefik.io", "networking.gke.io")


def note_duplicates(objects: Objects, draft: Draft) -> None:
    """Add a note on objects that several files describe, as the bases and overlays of Kustomize do."""
    duplicates = [(dropped, kept) for dropped, kept in objects.twice if not _is_ignored_kind(dropped.kind)]
    if duplicates:
        dropped, kept = duplicates[0]
        more = ""
        if len(duplicates) == 2:
            second, _ = duplicates[1]
            more = f", and {name_object(second)} has a duplicate too"
        elif len(duplicates) > 2:
            more = f", and {len(duplicates) - 1} more objects have duplicates"
        message = (
            f"{name_object(dropped)} is also defined in {kept.origin}{more}. "
            "The more complete definition is used unless a kustomization selects one (`--from kustomize`)"
        )
        subjects = [kept.origin.file.name, *first_subjects([item for item, _ in duplicates], 1)]
        draft.note(message, dropped.origin, kind="duplicate-objects", subjects=subjects)


def _is_ignored_kind(kind: str) -> bool:
    """Return whether objects of this kind say nothing about components, and so need no note."""
    plain, _, group = kind.partition(".")
    return kind not in _READ_KINDS and (plain in _IGNORED_KINDS or group.endswith(_IGNORED_GROUPS))


def may_start_pods(kind: str) -> bool:
    """Return whether an operator may run pods for an object of this kind, with labels that no file shows."""
    plain, _, group = kind.partition(".")
    is_built_in = not group
    understood_kinds = (*SERVING, SCALED_OBJECT, *INGRESS_ROUTES, OPENSHIFT_ROUTE, BACKEND_CONFIG, *MIDDLEWARES)
    if is_built_in or plain in ROUTES or kind in understood_kinds:
        return False
    if plain in _MONITORS:  # Alertmanager and the like run pods, although their API group is ignored
        return True
    return not _is_ignored_kind(kind) and not group.endswith(_ROUTING_GROUPS)


def unread_custom_resources(objects: Objects) -> list[Object]:
    """Return the objects of unknown kinds that run something, as an image, a count or a provider in them shows.

    A Template of OpenShift has these signs under `objects`. If nothing else runs, any unknown object may.
    """
    items = list(objects.of(*_unknown_permanent_kinds(objects)))
    running = [
        item
        for item in items
        if _has_sign_of_running(item.spec, depth=5) or _has_sign_of_running(item.part["objects"], depth=7)
    ]
    if running or any(objects.of(*SERVING, *WORKING)):
        return running
    return [item for item in items if item.spec and may_start_pods(item.kind)]


def unsupported_objects(objects: Objects) -> list[Object]:
    """Return the objects of unknown kinds for which an operator may run something permanently."""
    kinds = filter(may_start_pods, _unknown_permanent_kinds(objects))
    return list(objects.of(*kinds))


def _unknown_permanent_kinds(objects: Objects) -> list[str]:
    """Return the kinds that are neither read nor ignored, except those that only run on demand."""
    unknown = [kind for kind in objects.kinds if kind not in _READ_KINDS and not _is_ignored_kind(kind)]
    return [kind for kind in unknown if not kind.endswith(_RUN_ON_DEMAND)]


def _has_sign_of_running(part: Part, depth: int) -> bool:
    """Return whether a value has a key such as `image` or `replicas`, down to `depth` levels."""
    if any(key in _SIGNS_OF_RUNNING for key, _ in part.items()):
        return True
    return depth > 0 and any(_has_sign_of_running(inner, depth - 1) for inner in (*part.values(), *part.each()))


def note_unknown_kinds(objects: Objects, draft: Draft) -> None:
    """Add one note for each kind that is not understood."""
    for kind, items in objects.kinds.items():
        plain, _, group = kind.partition(".")
        if kind in _READ_KINDS or _is_ignored_kind(kind):
            continue
        name = f"{plain} ({group})" if group else plain
        count = f"{len(items)} objects" if len(items) > 1 else "1 object"
        message = f"ignored {count} of the unsupported kind {name}"
        draft.note(message, items[0].origin, kind="unknown-kind", subjects=[kind], label=plain)
