"""Imports Score files: one workload each, and the resources that it requests from its platform."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.importers.drafting import kinds, quantities
from archlint.importers.drafting.addresses import configured_addresses
from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.sources import Sources
from archlint.importers.drafting.technologies import of_image
from archlint.importers.reading.extents import extent_of_values
from archlint.importers.selection.gaps import Gap
from archlint.production.parts import Origin, Part, SourceFile

_PLACEHOLDER = re.compile(r"(?<!\$)\$\{resources\.([A-Za-z0-9_-]+)")
_NO_COMPONENT = frozenset(
    {
        "volume", "persistent-volume", "dns", "route", "ingress", "environment", "config", "secret", "tls-cert",
        "horizontal-pod-autoscaler", "ephemeral-storage", "namespace", "k8s-service-account", "logging",
    }
)  # fmt: skip
"""Types of resources that are part of the workload or its surroundings, and nothing that it calls."""
_OTHER_WORKLOAD = ("service-port", "service", "workload")
_SIZE = re.compile(r"(\d+(?:\.\d+)?)([KMGTP]i?)?")


def recognises(file: SourceFile) -> bool:
    return any(_is_workload(part) for part in file.documents)


def _is_workload(part: Part) -> bool:
    return (part["apiVersion"].text() or "").startswith("score.dev/") and part["containers"].is_mapping


def draft_from(sources: Sources, draft: Draft) -> None:
    workloads = [part for file in sources.files for part in file.documents if _is_workload(part)]
    named_workloads = [
        (name, part) for part in workloads if (name := as_name(part.at("metadata", "name").text() or ""))
    ]
    for part in workloads:
        if not as_name(part.at("metadata", "name").text() or ""):
            draft.note("ignored a workload that has no `metadata.name`", part.origin)
            sources.skip(Gap.in_lines(extent_of_values([part]), "the workload has no `metadata.name`", key="unnamed"))
    for name, part in named_workloads:
        _state_workload(name, part, draft)
    for name, part in named_workloads:
        component = draft.find(name)
        if component is not None:
            _draft_dependencies(component, part, draft)


def _state_workload(name: str, part: Part, draft: Draft) -> None:
    containers = list(part["containers"].values())
    image = containers[0]["image"] if len(containers) == 1 else part["image"]
    image_kind = of_image(image.text() or "")
    component = draft.component(
        image_kind.section if image_kind else "services", name, part.at("metadata", "name").origin
    )
    if image_kind is not None:
        component.state("technology", image_kind.technology, image.origin)
    for container in containers:
        for key, kind in (("livenessProbe", "liveness"), ("readinessProbe", "readiness")):
            if container[key]:
                component.item("health_check", kind, container[key].origin)
    limit = containers[0].at("resources", "limits", "memory") if len(containers) == 1 else part["memory"]
    size = _parse_bytes(limit.text() or "")
    if size and component.section == "services":
        component.state("memory.limit", quantities.size(size), limit.origin)


def _parse_bytes(text: str) -> float | None:
    """Return the bytes of a Kubernetes size, or None. `128M` is decimal and `10Gi` is binary."""
    match = _SIZE.fullmatch(text)
    if match is None:
        return None
    number, unit = match.groups(default="")
    power = "KMGTP".index(unit[0]) + 1 if unit else 0
    base = 1024.0 if unit.endswith("i") else 1000.0
    return float(number) * base**power


def _container_inputs(part: Part) -> Iterator[Part]:
    """Yield the variables, file contents, commands and arguments of a workload's containers."""
    for container in part["containers"].values():
        yield from container["variables"].values()
        for file in (*container["files"].each(), *container["files"].values()):
            yield file["content"]
        for key in ("command", "args"):
            yield from container[key].each()


def _draft_dependencies(component: Component, part: Part, draft: Draft) -> None:
    """Draft a workload's calls and dependencies, from its resources and the addresses that its containers get."""
    used: dict[str, Origin] = {}
    for setting in _container_inputs(part):
        text = setting.text() or ""
        for resource in _PLACEHOLDER.findall(text):
            used.setdefault(resource, setting.origin)
        for address in configured_addresses(str(setting.name), text):
            name, _, domain = address.host.partition(".")
            callee = draft.find(name) if "." not in domain or ".svc" in domain else None  # not `api.stripe.com`
            if callee is not None and callee.name != component.name:
                component.call_by_address(callee.name, setting.origin)
    for key, resource in part["resources"].items():
        target = _draft_resource(component, key, resource, draft)
        if target is not None and target != component.name:
            # A resource that a container refers to is called. One that is only declared is a plain dependency.
            if key in used:
                component.call_without_rate(target, used[key])
            else:
                component.depend(target, resource.origin)


def _draft_resource(component: Component, key: str, resource: Part, draft: Draft) -> str | None:
    """Draft a resource as a component and return its name, or None if it is no component.

    Resources with an `id` are shared by all workloads.
    """
    type_ = resource["type"].text() or ""
    if type_.lower() in _NO_COMPONENT:
        return None
    if type_.lower() in _OTHER_WORKLOAD:
        return _referenced_workload(resource, draft)
    shared_name = as_name(resource["id"].text() or "")
    resource_class = resource["class"].text() or "default"
    if shared_name and resource_class != "default":
        shared_name = as_name(f"{shared_name}-{resource_class}")
    name = shared_name or as_name(f"{component.name}-{key}")
    if not name:
        return None
    kind = kinds.kind_of_type(type_)
    if kind is None:
        message = f"a resource has the unknown type `{type_}`, so it is treated as an external service"
        draft.note(message, resource.origin, kind="unknown-score-type")
    existing = draft.find(name)
    section = kind.section if kind else "externals"
    # A resource of another type may have this name already, so add the type to keep them apart.
    if existing is not None and (
        existing.section != section or (kind and existing.stated("technology") != kind.technology)
    ):
        name = as_name(f"{name}-{type_}")
    target = draft.component(section, name, resource.origin)
    if kind is not None:
        target.state("technology", kind.technology, resource["type"].origin)
        if kind.objects and kind.section == "datastores":
            target.state("model", "object", resource["type"].origin)
    return name


def _referenced_workload(resource: Part, draft: Draft) -> str | None:
    """Return the name of the workload that a resource refers to. Add a note and return None if it is unknown."""
    name = resource.at("params", "workload").text() or resource.at("params", "name").text() or ""
    if draft.find(as_name(name)) is None:
        message = f"ignored the workload '{name}' because it isn't defined in these files"
        draft.note(message, resource.origin, kind="unread-workload", subjects=[name])
        return None
    return as_name(name)


IMPORTER = Importer(
    title="a Score file",
    recognises=recognises,
    draft_from=draft_from,
)
