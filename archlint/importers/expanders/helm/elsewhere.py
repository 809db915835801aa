"""Guesses the objects of a release whose chart is not in the repository, from the values that most charts share.

The chart has its own defaults, so every mapping here is open: what the values do not set is unknown.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from archlint.importers.expanders.helm.app_template import controllers_of
from archlint.importers.expanders.helm.values import COUNTS, flag_of, is_off, stated
from archlint.importers.reading.expanded import placed
from archlint.knowledge.generated.known_signs import CHARTS
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Fields, Origin, Part

_SCALERS = ("autoscaling", "hpa", "autoscale", "horizontalPodAutoscaler")
_ENV_KEYS = ("env", "environment", "envVars", "extraEnv", "extraEnvs", "extraEnvVars", "environmentVariables")
_VARIABLE = re.compile(r"[A-Z][A-Z0-9_]+")
_CPU = "targetCPUUtilizationPercentage"
_COMMAND_KEYS = {"command": ("command", "containerCommand", "entrypoint"), "args": ("args", "containerArgs", "cmd")}
_PROBES = ("livenessProbe", "readinessProbe", "startupProbe")
_POD_KEYS = ("terminationGracePeriodSeconds", "priorityClassName", "topologySpreadConstraints", "affinity")
_ROUTES = ("httpRoute", "httproute", "route")
_SCALING_OR_SCHEDULE_KEYS = (*COUNTS, *_SCALERS, "schedule")
_WORKLOAD_KEYS = (*_SCALING_OR_SCHEDULE_KEYS, "image", "resources", *_PROBES, "ingress", "ingressHost")
_KINDS = {kind.lower(): kind for kind in ("StatefulSet", "DaemonSet", "Job")}
_NO_WORKLOAD = re.compile(
    r"global|defaults?|common|tests?|metrics|persistence|ingress|service|rbac|crds?|hpa|pdb|keda|autoscal\w+|"
    r"(?:.*(?:init|sidecar|exporter|hook|permissions|migrat|backup|reload|probe|monitor).*)",
    re.IGNORECASE,
)
"""Keys that have an image or resources for something that runs next to a workload, or only once."""
_COLLECTIONS = frozenset({"services", "deployments", "workers", "apps", "components", "workloads", "cronjobs"})
"""Keys that hold several workloads, each under its name."""
_CAPITAL = re.compile(r"(?<=[a-z0-9])(?=[A-Z])")


def open_mapping(entries: Mapping[str, object], origin: Origin) -> Part:
    """Return a mapping that may have more keys. Parts without a value are left out, and so count as unknown."""
    part = placed({key: value for key, value in entries.items() if not isinstance(value, Part) or value}, origin)
    part.value.is_open = True
    return part


def deeply_open(part: Part) -> Part:
    """Return the part with its mappings open at any depth, because Helm merges them with unknown defaults."""
    if not part.is_mapping:
        return part
    fields = Fields()
    fields.is_open = True
    for key, child in part.items():
        fields.put(key, deeply_open(child))
    return part.with_value(fields)


def workload_sections(values: Part) -> dict[str, Part]:
    """Return the mappings in the values that each describe a workload, by key. The top level has the key "".

    A replica count, autoscaler or schedule is a strong sign of a workload. An image is a weaker one, and keys such as
    `resources` only count if no section has a strong sign.
    """
    if controllers := controllers_of(values):
        return controllers
    if (counts := stated(values, *COUNTS)).is_mapping and all(count.integer() is not None for count in counts.values()):
        # The replica counts are keyed by workload, as in `replicas: {web: 2, worker: 1}`.
        image = stated(values, "image")
        return {key: placed({"replicaCount": count, "image": image}, count.origin) for key, count in counts.items()}
    candidates = dict(_candidate_sections(values))
    with_count = {key: section for key, section in candidates.items() if stated(section, *_SCALING_OR_SCHEDULE_KEYS)}
    if stated(values, *_SCALING_OR_SCHEDULE_KEYS) or (not with_count and stated(values, *_WORKLOAD_KEYS, *_ENV_KEYS)):
        return {"": values, **with_count}
    with_image = {
        key: section for key, section in candidates.items() if stated(section, "image") and len(section.value) > 1
    }
    if with_image or with_count:
        return {**with_image, **with_count}
    return {key: section for key, section in candidates.items() if stated(section, *_WORKLOAD_KEYS)}


def _candidate_sections(values: Part) -> Iterator[tuple[str, Part]]:
    """Yield the key and mapping of each enabled section of the values that may describe a workload."""
    for key, section in values.items():
        if is_off(section) or _NO_WORKLOAD.fullmatch(key):
            continue
        is_workload_setting = key in _WORKLOAD_KEYS or key in _ENV_KEYS
        if is_workload_setting or key in CHARTS:  # well-known subcharts are guessed separately
            continue
        if key.lower() in _COLLECTIONS and not stated(section, *_WORKLOAD_KEYS):
            # The section groups several workloads, as a mapping by name or as a list of named items.
            list_items = [(stated(item, "name").text() or "", item) for item in section.each()]
            for name, item in (*section.items(), *list_items):
                if name and not is_off(item):
                    yield name, item
        elif section.is_mapping:
            yield key, section


def objects_from(name: str, values: Part, origin: Origin) -> Iterator[Part]:
    """Yield the Kubernetes objects that the values of a release suggest.

    A single workload has the name of the release. Several have their keys after that name.
    """
    sections = workload_sections(values)
    if len(sections) == 1:
        [(key, section)] = sections.items()
        yield from _workload_objects(name, key, section, values, origin)
        # The only workload gets the top-level ingress, unless it has its own.
        if not stated(section, "ingress", "ingressHost", *_ROUTES):
            yield from _ingress_and_routes(stated(section, "fullnameOverride").text() or name, values)
        return
    for key, section in sections.items():
        if key in ("", name):  # "" is the top level of the values
            workload_name = name
        else:
            kebab_case_key = _CAPITAL.sub("-", key).lower()
            workload_name = f"{name}-{kebab_case_key}"
        yield from _workload_objects(workload_name, key, section, values, section.origin if key else origin)


def _workload_objects(name: str, key: str, section: Part, values: Part, origin: Origin) -> Iterator[Part]:
    """Yield the objects of one section of values: a CronJob, a Job, or a workload with its Service and routes."""
    name = stated(section, "fullnameOverride").text() or name
    image = image_of(stated(section, "image", "imageName", "imagePackage") or stated(values, "image"))
    # The top-level workload uses its image's command and arguments, unless the values override them.
    command_fields: dict[str, object] = (
        {} if key else {field: stated(section, *_COMMAND_KEYS[field]) or [] for field in _COMMAND_KEYS}
    )
    template = pod_template(name, section, image, origin, command_fields)
    kind = _KINDS.get((stated(section, "kind").text() or "").lower(), "Deployment")
    if (schedule := stated(section, "schedule")).text():
        job = open_mapping({"spec": open_mapping({"template": template}, origin)}, origin)
        spec = {"schedule": schedule, "concurrencyPolicy": stated(section, "concurrencyPolicy"), "jobTemplate": job}
        yield new_object("batch/v1", "CronJob", name, spec, origin)
    elif kind == "Job" or (key.lower().endswith("job") and not stated(section, *_SCALING_OR_SCHEDULE_KEYS)):
        yield new_object("batch/v1", "Job", name, {"template": template}, origin)
    else:
        yield from workload_with_scaling(
            name, kind, section, {"replicas": stated(section, *COUNTS), "template": template}, origin
        )
        yield from services(name, [name], None, origin)
        yield from _ingress_and_routes(name, section)


def new_object(version: str, kind: str, name: str, spec: Mapping[str, object] | Part, origin: Origin) -> Part:
    """Return a Kubernetes object with this name and spec. A spec that is not a Part becomes an open mapping."""
    spec = spec if isinstance(spec, Part) else open_mapping(spec, origin)
    return placed({"apiVersion": version, "kind": kind, "metadata": {"name": name}, "spec": spec}, origin)


def image_of(image: Part) -> Part:
    """Return an image as text, joined from `registry`, `repository` and `tag` if it is a mapping."""
    if not image.is_mapping:
        return image
    path = stated(image, "repository", "name")
    tag = stated(image, "tag")
    registry = stated(image, "registry").text()
    if not path.text():
        return image.with_value(None)
    prefix = f"{registry}/" if registry else ""
    text = f"{prefix}{path.text()}:{tag.text() or UNKNOWN_TEXT}"
    return (tag or path).with_value(text)


def pod_template(
    name: str,
    section: Part,
    image: Part,
    origin: Origin,
    start: Mapping[str, object] | None = None,
    /,
    **pod_fields: object,
) -> Part:
    """Return a pod template with one container, from a section of values.

    `start` has further fields of the container, and `pod_fields` of the pod.
    """
    container: dict[str, object] = {
        "name": name,
        "image": image,
        "resources": deeply_open(stated(section, "resources")),
    }
    for key in _PROBES:
        if (probe := stated(section, key)).is_mapping:
            container[key] = None if is_off(probe) else deeply_open(probe)
    container |= start or {}
    if variables := [variable for holder in _env_sections(section) for variable in _env_entries(holder)]:
        start_env = container.get("env")
        container["env"] = [*(start_env if isinstance(start_env, list) else ()), *variables]
    pod = {key: part for key in _POD_KEYS if (part := stated(section, key)).value}
    spec = open_mapping({"containers": [open_mapping(container, origin)], **pod, **pod_fields}, origin)
    return placed({"metadata": {"labels": _labels(name)}, "spec": spec}, origin)


def workload_with_scaling(
    name: str, kind: str, section: Part, spec: Mapping[str, object], origin: Origin
) -> Iterator[Part]:
    """Yield a workload, and its autoscaler and disruption budget if the values have them."""
    selector = {"matchLabels": _labels(name)}
    scaler = stated(section, *_SCALERS)
    min_replicas = stated(scaler, "minReplicas", "min")
    max_replicas = stated(scaler, "maxReplicas", "max")
    is_scaled = not is_off(scaler) and bool(min_replicas or max_replicas or flag_of(stated(scaler, "enabled")))
    # If no minimum is set, scaling starts at the workload's count.
    min_replicas = min_replicas or stated(section, *COUNTS)
    spec = {**spec, "selector": selector, "strategy": deeply_open(stated(section, "strategy", "updateStrategy"))}
    yield new_object("apps/v1", kind, name, {**spec, "replicas": None} if is_scaled else spec, origin)
    if is_scaled:
        target = {"apiVersion": "apps/v1", "kind": kind, "name": name}
        fields = {
            "scaleTargetRef": target,
            "minReplicas": min_replicas,
            "maxReplicas": max_replicas,
            _CPU: stated(scaler, _CPU),
        }
        yield new_object("autoscaling/v1", "HorizontalPodAutoscaler", name, fields, scaler.origin)
    budget = stated(section, "podDisruptionBudget", "pdb")
    bounds = {key: part for key in ("minAvailable", "maxUnavailable") if (part := stated(budget, key)).text()}
    # Kubernetes rejects a disruption budget that sets both bounds.
    if len(bounds) == 1 and not is_off(budget):
        budget_spec = placed({"selector": selector, **bounds}, budget.origin)
        yield new_object("policy/v1", "PodDisruptionBudget", name, budget_spec, budget.origin)


def services(workload: str, names: Sequence[str], port: int | None, origin: Origin) -> Iterator[Part]:
    """Yield a Service with each of these names that selects the workload. Without a port, its ports are unknown."""
    for name in names:
        spec = {"selector": _labels(workload), "ports": UNKNOWN if port is None else [{"port": port}]}
        yield new_object("v1", "Service", name, placed(spec, origin), origin)


def _labels(name: str) -> dict[str, str]:
    """Return the labels by which the guessed objects select the workload with this name."""
    return {"app.kubernetes.io/name": name}


def _env_sections(section: Part) -> Iterator[Part]:
    """Yield the parts of a section that hold environment variables.

    These are under the usual keys, or are any other mapping, such as `vars` or `config.data`, with keys in capitals.
    """
    other_parts = [part for key, part in section.items() if key not in _ENV_KEYS and "secret" not in key.lower()]
    nested = []
    for part in other_parts:
        is_workload = bool(stated(part, *_WORKLOAD_KEYS))
        if not is_workload and not is_off(part):
            nested.append(stated(part, "data", "env"))
    for part in (*other_parts, *nested):
        if part.is_mapping and part.value and all(map(_VARIABLE.fullmatch, part.value)):
            yield part
    for key in _ENV_KEYS:
        yield stated(section, key)


def _env_entries(variables: Part) -> Iterator[Part]:
    """Yield Kubernetes `env` entries from a list of such entries, or from a mapping of names to values."""
    yield from (variable for variable in variables.each() if variable.is_mapping)
    for name, value in variables.items():
        text = value.text()
        if value.is_mapping:
            yield placed({"name": name, **dict(value.items())}, value.origin)
        elif text is not None:
            yield placed({"name": name, "value": value.with_value(UNKNOWN) if "{{" in text else value}, value.origin)


def _ingress_and_routes(name: str, section: Part) -> Iterator[Part]:
    """Yield the Ingress and the HTTPRoutes that a section of values gives to the named Service."""
    yield from _ingress(name, section)
    holder = stated(section, *_ROUTES)
    if is_off(holder):
        return
    for key, route in (("", holder), *holder.items()):  # one route, or several by name
        hosts = stated(route, "hostnames")
        parents = stated(route, "parentRefs")
        if (hosts.is_list or parents.is_list) and not is_off(route):
            spec = {"hostnames": hosts, "parentRefs": parents, "rules": [{"backendRefs": [{"name": name}]}]}
            route_name = f"{name}-{key}" if key else name
            yield new_object("gateway.networking.k8s.io/v1", "HTTPRoute", route_name, spec, (hosts or parents).origin)


def _ingress(name: str, section: Part) -> Iterator[Part]:
    """Yield an Ingress to the named Service if the section has an enabled ingress with hosts."""
    ingress = stated(section, "ingress")
    listed_hosts = (stated(host, "host", "name") or host for host in stated(ingress, "hosts").each())
    hosts = [stated(section, "ingressHost"), stated(ingress, "host", "hostname"), *listed_hosts]
    paths = {"paths": [{"path": "/", "backend": {"service": {"name": name}}}]}
    # Skip hosts that are missing or templated.
    rules = [{"host": host, "http": paths} for host in hosts if (text := host.text()) and "{{" not in text]
    if rules and not is_off(ingress):
        origin = next(host for host in hosts if host.text()).origin
        metadata: dict[str, object] = {"name": name, "annotations": stated(ingress, "annotations") or {}}
        fields = {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "Ingress",
            "metadata": metadata,
            "spec": {"rules": rules},
        }
        yield placed(fields, origin)
