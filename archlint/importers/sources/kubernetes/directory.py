"""Resolves the host names by which pods reach each other to components."""

from __future__ import annotations

import re
from collections.abc import Sequence, Set
lazy from difflib import SequenceMatcher

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.records import compare_without
from archlint.importers.drafting.addresses import GivenSetting
from archlint.importers.drafting.draft import Draft
from archlint.importers.sources.kubernetes.grouped_notes import note_objects
from archlint.importers.sources.kubernetes.naming import assign_names
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.certainty import is_certain, may_select
from archlint.production.objects import DEFAULT, Object, Objects, texts_of
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.selectors import Labelled, Labels, Selector
from archlint.production.workloads import KNATIVE, POD_INDEX, POD_NAME, is_scaled_to_zero, selector_of_service

TYPO_SIMILARITY = 0.75
"""The share of letters that two names have in common, in order, from which one counts as a typo of the other."""
_SERVING_SECTIONS = frozenset({"services", "datastores", "caches", "brokers"})
_MONITORING_PORT_WORDS = frozenset(
    {"metrics", "prometheus", "prom", "exporter", "health", "healthz", "probes", "webhook"}
)
"""Words in the names of ports that only monitoring and the cluster itself call."""

_KIND_SUFFIX = re.compile(r"[-.](service|svc|deployment|deploy|depl|statefulset|sts)$")
_ORDINAL = re.compile(r".+-\d+")
_DOMAINS = frozenset({"com", "net", "org", "io", "dev", "app", "ai", "cloud", "co", "eu", "de", "uk", "local"})


@compare_without("origin")
class SinglePod(Struct, frozen=True):
    """The one pod of a StatefulSet that a Service selects, with the place of that selector."""

    name: str
    origin: Origin


class Target(Struct, frozen=True):
    """The component that a host name leads to, `through` a network if any. `reads_only`: it leads to read replicas."""

    name: str
    reads_only: bool = False
    through: str | None = None
    pod: SinglePod | None = None


class Directory:
    """The components behind Services and public hosts, by namespace and name."""

    def __init__(self) -> None:
        self._targets: dict[tuple[str, str], Target] = {}
        self._aliases: dict[tuple[str, str], str] = {}
        self._stateful_sets: dict[tuple[str, str], Target] = {}
        self._namespaces: set[str] = set()
        self._hosts: dict[str, Target | None] = {}

    def add(self, namespace: str, service: str, target: Target) -> None:
        """Register the target of a Service, unless that Service has one already."""
        self._targets.setdefault((namespace, service.lower()), target)
        self._namespaces.add(namespace)

    def add_set(self, namespace: str, name: str, target: Target) -> None:
        """Register the target of a StatefulSet, so that Services for its single pods can be resolved."""
        self._stateful_sets[namespace, name] = target

    def add_pod(self, namespace: str, service: str, pod: SinglePod) -> None:
        """Register a Service that selects one pod of a StatefulSet, with the target of that set."""
        target = self._stateful_sets.get((namespace, pod.name.rpartition("-")[0]))
        if target is not None:
            self.add(namespace, service, replace(target, pod=pod))

    def alias(self, namespace: str, service: str, host: str) -> None:
        """Register a Service as another name for a host inside the cluster."""
        self._aliases[namespace, service.lower()] = host

    def add_host(self, host: str, target: Target) -> None:
        """Register a public host name. A name that leads to several components, by paths, resolves to none."""
        name = host.lower()
        is_ambiguous = name in self._hosts and self._hosts[name] != target
        self._hosts[name] = None if is_ambiguous else target

    def is_public(self, host: str) -> bool:
        """Return whether the host is a public name of an Ingress or a route."""
        return host.lower().rstrip(".") in self._hosts

    def named(self, namespace: str, service: str) -> Target | None:
        """Return the target of the Service with exactly this namespace and name, or None."""
        return self._targets.get((namespace, service.lower()))

    def backend(self, namespace: str, service: str) -> Target | None:
        """Return the target of a Service that a route names, or None."""
        # A Service without a namespace may be applied to the namespace of the route.
        namespaces = [namespace]
        if namespace not in self._namespaces:
            namespaces += self._possible_namespaces(namespace, namespace)
        for candidate in namespaces:
            if target := self.named(candidate, service):
                return target
        return None

    def host(self, host: str, namespace: str, hops: int = 4) -> Target | None:
        """Return the target of a host name for a pod in `namespace`, as the cluster's DNS finds it, or None.

        `hops` limits how many aliases are followed.
        """
        labels = host.lower().rstrip(".").split(".")
        target = self._resolve_labels(labels, namespace, hops)
        if target is None and len(labels) > 1 and _ORDINAL.fullmatch(labels[0]):
            target = self._resolve_labels(labels[1:], namespace, hops)  # one pod of a StatefulSet
        return target or self._hosts.get(".".join(labels))

    def component(self, host: str, namespace: str) -> str | None:
        """Return the name of the component that a host name means for a pod in `namespace`, or None."""
        target = self.host(host, namespace or DEFAULT)
        return target.name if target is not None else None

    def _resolve_labels(self, labels: list[str], namespace: str, hops: int) -> Target | None:
        """Return the target of the DNS labels `service[.namespace[.svc...]]`, or None."""
        service, *rest = labels
        if len(rest) > 1 and rest[1] != "svc":
            return None
        service_namespace = rest[0] if rest else namespace
        target = self._look_up(service_namespace, service, hops)
        if target is not None or not rest:
            return target
        if service_namespace in self._namespaces or service_namespace in _DOMAINS:
            return None
        # No file names this namespace, so it may be where the objects without a known one are applied.
        for candidate in self._possible_namespaces(service_namespace, namespace):
            if target := self._look_up(candidate, service, hops):
                return target
        return None

    def _possible_namespaces(self, namespace: str, caller_namespace: str) -> list[str]:
        """Return where to look for a Service whose `namespace` appears in no object, in order.

        That is the caller's namespace if `namespace` has a placeholder, then the default one, then all with
        placeholders.
        """
        caller_first = [caller_namespace] if UNKNOWN_TEXT in namespace else []
        return [*caller_first, DEFAULT, *sorted(other for other in self._namespaces if UNKNOWN_TEXT in other)]

    def _look_up(self, namespace: str, service: str, hops: int) -> Target | None:
        """Return the target of a Service, following its alias if it has one, or None."""
        alias = self._aliases.get((namespace, service))
        if alias is not None and hops > 0:
            return self.host(alias, namespace, hops - 1)
        return self._targets.get((namespace, service))


class ExternalService(Struct, eq=False):
    """A Service that leads to a host outside the cluster."""

    item: Object
    host: str
    name: str

    @property
    def namespace(self) -> str:
        return self.item.namespace

    @property
    def kind(self) -> str:
        return self.item.kind


def register_services(
    directory: Directory, objects: Objects, pods: Labelled[Workload], taken_names: Set[str], draft: Draft
) -> list[Object]:
    """Register all Services in the directory. Return those that lead to no workload, operator or outside host."""
    unselected = list[Object]()
    external_services = list[ExternalService]()
    ambiguous = list[Object]()
    # Equal selectors share one result from `pods.selected`, so its ID is the cache key.
    names_by_selection: dict[int, list[str]] = {}
    for service in objects.of("Service"):
        selector = selector_of_service(service.spec["selector"])
        service_type = service.spec["type"].text()
        external_host = (
            service.spec["externalName"].text() if not service_type or service_type == "ExternalName" else None
        )
        if external_host and service_type == "ExternalName":
            selector = None  # Kubernetes ignores it
        if single_pod := _single_pod(service, pods):
            directory.add_pod(service.namespace, service.name, single_pod)  # it wins over the target of all pods

        if selector is not None:
            selected = pods.selected(service.namespace, selector)
            if id(selected) not in names_by_selection:
                names_by_selection[id(selected)] = _serving_components(selected)
            workload_names = names_by_selection[id(selected)]
            if service.name in workload_names:
                directory.add(service.namespace, service.name, Target(service.name))
            elif workload_names:
                directory.add(service.namespace, service.name, Target(workload_names[0]))
                if len(workload_names) > 1:
                    ambiguous.append(service)
            elif directory.named(service.namespace, service.name) is None:
                may_select_pods = _register_if_uncertain(service, directory, pods)
                if not may_select_pods:
                    unselected.append(service)
        elif single_pod is not None:
            continue
        elif service.spec["selector"].is_unknown and not external_host:
            _register_if_uncertain(service, directory, pods)
        elif external_host and _is_cluster_host(external_host):
            directory.alias(service.namespace, service.name, external_host)
        elif external_host or _has_endpoints(service, objects):
            external_services.append(ExternalService(service, external_host or "", service.name))

    draft_external_services(external_services, directory, taken_names, draft)
    several = "pods from several workloads, so archlint uses only the first in alphabetical order"
    note_objects(draft, ambiguous, f"selects {several}", f"select {several}")
    return _resolve_selector_typos(unselected, directory, objects, pods)


def _serving_components(selected: Sequence[Workload]) -> list[str]:
    """Return the sorted component names of a Service's workloads, preferring those that listen and have replicas."""
    # Prefer workloads with ports, because a worker may have the same labels as its server.
    listening = [workload for workload in selected if workload.main["ports"]]
    servers = listening or selected
    running = [workload for workload in servers if not is_scaled_to_zero(workload)]
    return sorted({(workload.follows or workload).name for workload in running or servers})


def _single_pod(service: Object, pods: Labelled[Workload]) -> SinglePod | None:
    """Return the pod that a Service selects by its name or its index, or None."""
    labels = service.spec["selector"]
    if name := labels[POD_NAME].text():
        return SinglePod(name, labels[POD_NAME].origin)
    index = labels[POD_INDEX].text()
    selector = None if index is None else selector_of_service(labels)
    selected = pods.selected(service.namespace, selector) if selector else ()
    return SinglePod(f"{selected[0].item.name}-{index}", labels[POD_INDEX].origin) if len(selected) == 1 else None


def _register_if_uncertain(service: Object, directory: Directory, pods: Labelled[Workload]) -> bool:
    """Return whether a Service may select pods because its selector or their labels have placeholders.

    If such a workload is named like the Service (`shop-deployment` for `shop-svc`), register it as the target.
    """
    selector = service.spec["selector"]
    possible = [
        pod
        for pod in pods.selected(service.namespace, Selector({}))
        if not (is_certain(selector) and is_certain(pod.pod_labels)) and may_select(selector, pod.pod_labels)
    ]
    same_name = [pod for pod in possible if _KIND_SUFFIX.sub("", pod.item.name) == _KIND_SUFFIX.sub("", service.name)]
    if same_name:
        directory.add(service.namespace, service.name, Target(same_name[0].name))
    return bool(possible) or not is_certain(selector)


def takes_requests(service: Object) -> bool:
    """Return whether a Service lists no ports, or has one that is not only for monitoring or webhooks."""
    ports = [(port["name"].text() or "").lower().split("-") for port in service.spec["ports"].each()]
    return not ports or any(_MONITORING_PORT_WORDS.isdisjoint(words) for words in ports)


def _resolve_selector_typos(
    unselected: list[Object], directory: Directory, objects: Objects, pods: Labelled[Workload]
) -> list[Object]:
    """Link each Service with a wrong selector to the pods that it probably means. Return the other Services.

    These pods are named or labelled like the Service, and no other Service selects them. They get
    `scheduling.selected`. The Service's callers still mean these pods, so its name leads to them.
    """
    if not unselected:
        return unselected
    served = _ids_of_selected_pods(objects, pods)
    remaining = []
    for unmatched in unselected:
        namespace_pods = pods.selected(unmatched.namespace, Selector({}))
        unserved = [pod for pod in namespace_pods if id(pod) not in served and pod.section in _SERVING_SECTIONS]
        intended = _intended_workload(unmatched, unserved)
        if intended is None:
            remaining.append(unmatched)
        else:
            is_selected_at_runtime = _selects_a_role(unmatched, intended)
            intended.at.state("scheduling.selected", is_selected_at_runtime, unmatched.spec["selector"].origin)
            directory.add(unmatched.namespace, unmatched.name, Target(intended.name))
    return remaining


def _ids_of_selected_pods(objects: Objects, pods: Labelled[Workload]) -> set[int]:
    """Return the `id()` of each workload that any Service selects."""
    selectors = [
        (service.namespace, selector_of_service(service.spec["selector"])) for service in objects.of("Service")
    ]
    return {
        id(pod)
        for namespace, selector in selectors
        if selector is not None
        for pod in pods.selected(namespace, selector)
    }


def _selects_a_role(service: Object, workload: Workload) -> bool:
    """Return whether a Service's selector fits a store or StatefulSet except for a missing role label."""
    # Members of a cluster such as Patroni label themselves with their role while they run.
    selector = texts_of(service.spec["selector"])
    labels = workload.labels
    if workload.kind != "StatefulSet" and not workload.is_store:
        return False
    for key, value in selector.items():
        is_missing_role = key not in labels and "role" in key
        if labels.get(key) != value and not is_missing_role:
            return False
    return True


def _intended_workload(service: Object, unserved: Sequence[Workload]) -> Workload | None:
    """Return the workload that a Service probably means, by its name or a typo in one label, or None."""
    # `shop-svc` means `shop-deployment`, whatever the labels say.
    name = _KIND_SUFFIX.sub("", service.name)
    selector = texts_of(service.spec["selector"])
    same_name = next((pod for pod in unserved if _KIND_SUFFIX.sub("", pod.item.name) == name), None)
    return same_name or next((pod for pod in unserved if _differ_by_a_typo(selector, pod.labels)), None)


def _differ_by_a_typo(selector: Labels, labels: Labels) -> bool:
    """Return whether exactly one label differs: by its key, or by letters that were swapped, left out or added."""
    wrong = [(value, labels.get(key)) for key, value in selector.items() if labels.get(key) != value]
    if len(wrong) != 1:
        return False
    expected, actual = wrong[0]
    if actual is None:
        # The key is missing, so check whether its value appears under another key.
        return expected in labels.values()
    return SequenceMatcher(None, expected, actual).ratio() >= TYPO_SIMILARITY


def draft_external_services(
    services: Sequence[ExternalService], directory: Directory, taken_names: Set[str], draft: Draft
) -> None:
    """Add an external component with a unique name for each Service that leads outside, and register it."""
    for outside in services:
        if outside.name in taken_names:
            outside.name = f"{outside.name}-external"
    assign_names(services)
    for outside in services:
        origin = outside.item.origin
        component = draft.component("externals", outside.name, origin)
        if outside.host:
            name_origin = outside.item.spec["externalName"].origin
            component.state("description", f"{outside.host}, outside the cluster", name_origin)
            draft.given_settings[outside.name] = [[GivenSetting("externalName", outside.host, name_origin)]]
        directory.add(outside.namespace, outside.item.name, Target(outside.name))


def _is_cluster_host(host: str) -> bool:
    return host.rstrip(".").endswith((".svc", ".svc.cluster.local"))


def _has_endpoints(item: Object, objects: Objects) -> bool:
    """Return whether the files have an Endpoints object for the Service."""
    return objects.find("Endpoints", item.namespace, item.name) is not None


def register_workloads(directory: Directory, workloads: Sequence[Workload]) -> None:
    """Register the workloads that have names without a Service object: Knative Services and StatefulSets."""
    for workload in workloads:
        if workload.kind == KNATIVE:
            directory.add(workload.namespace, workload.item.name, Target(workload.name))
        elif workload.kind == "StatefulSet":
            directory.add_set(workload.namespace, workload.item.name, Target(workload.name))
