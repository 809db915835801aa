"""Describes a custom resource as a component with the Service names by which pods reach it."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping

from msgspec import Struct, field

from archlint.importers.drafting.draft import Component, Draft, Section
from archlint.importers.drafting.quantities import size
from archlint.importers.sources.kubernetes.amounts import amount, number
from archlint.importers.sources.kubernetes.directory import Directory
from archlint.production.certainty import is_certain
from archlint.production.objects import Object, Objects
from archlint.production.parts import Origin, Part

_BACKUP_TOOLS = (".velero.io", ".k8up.io", ".kio.kasten.io", ".stash.appscode.com", "RecurringJob.longhorn.io")


class DraftContext(Struct, frozen=True):
    """The objects, the directory and the draft that are needed to draft a resource."""

    objects: Objects
    directory: Directory
    draft: Draft


class Resource(Struct, eq=False):
    """A component that a custom resource asks an operator to run.

    `services` are its Service names, each with whether it leads to read-only replicas. `state` writes the resource's
    fields once all components have names. `role` is a suffix for a further component of the same object, such as
    "-pooler". `parts` are objects that belong to it, such as node pools.
    """

    item: Object
    section: Section
    name: str
    services: Mapping[str, bool]
    state: Callable[[Resource, Component, DraftContext], None]
    role: str = ""
    parts: list[Object] = field(default_factory=list)

    @property
    def namespace(self) -> str:
        return self.item.namespace

    @property
    def kind(self) -> str:
        """Return the kind of the object, followed by the role."""
        return f"{self.item.kind}{self.role}"

    @property
    def spec(self) -> Part:
        return self.item.spec

    @property
    def origin(self) -> Origin:
        return self.item.origin


def primary_and_copies(name: str, *copies: str) -> Mapping[str, bool]:
    """Return Service names, each with whether it is read-only: False for `name`, True for `copies`."""
    return frozendict({name: False, **dict.fromkeys(copies, True)})


def state_settings(component: Component, settings: Part) -> None:
    """Copy the scalar entries of a technology's own configuration to settings, unchanged."""
    for key, value in settings.items():
        if isinstance(value.value, str | int | float | bool) and value.text() is not None:
            component.entry("settings", key, value.value, value.origin)


def state_no_backup(resource: Resource, component: Component, around: DraftContext, *places: Part) -> None:
    """Set `backup: none` if all `places` for backup settings are certainly empty.

    Nothing is set if the cluster has a backup tool for all volumes, such as Velero.
    """
    is_absent = all(is_certain(place) and not place.value for place in places) and is_certain(resource.spec)
    if is_absent and not any(kind.endswith(_BACKUP_TOOLS) for kind in around.objects.kinds):
        origin = resource.origin.noted("no backup is configured")
        component.state("backup", "none", origin.based_on("default of the operator"))


def state_memory(component: Component, resources: Part) -> None:
    """Set the memory limit of one instance of a service."""
    # It is unknown how the operator places pods, so `scheduling` stays unset.
    part = resources["limits"]["memory"]
    byte_count = amount(part)
    if byte_count:
        component.state("memory.limit", size(int(byte_count)), part.origin)


def state_resources(component: Component, resources: Part) -> None:
    """Set the CPU and memory requests and limits of one instance under `scheduling`.

    Only use this for operators whose other scheduling defaults are known.
    """
    for section in ("requests", "limits"):
        for name in ("cpu", "memory"):
            part = resources[section][name]
            quantity = amount(part)
            if quantity:
                written = number(quantity) if name == "cpu" else size(int(quantity))
                component.state(f"scheduling.{section}.{name}", written, part.origin)


def state_size(component: Component, part: Part) -> None:
    """Set the disk size of one node from a Kubernetes quantity."""
    byte_count = amount(part)
    if byte_count:
        component.state("disk.size", size(int(byte_count)), part.origin)


def count(part: Part, default: int | None = None) -> int | None:
    """Return a non-negative count, or else the operator's `default`; None if the value is unknown."""
    declared = part.integer()
    if declared is not None and declared >= 0:
        return declared
    return default if is_certain(part) else None


def technology(slug: str, version: str | None) -> str:
    """Return `slug@version` with only the numbers of the version (`16.2-debian` gives 16.2), or `slug` alone."""
    match = re.match(r"v?(\d+(?:\.\d+){0,2})", version or "")
    return f"{slug}@{match[1]}" if match else slug
