"""Workloads during drafting, each with its technology and its component."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.importers.drafting.draft import Component, Section
from archlint.importers.drafting.technologies import (
    WORKERS,
    Names,
    collects_telemetry,
    is_for_operators,
    is_load_generator,
)
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.kubernetes.recognition import (
    ContainerTechnology,
    is_idle,
    names_of,
    recognise_technology,
)
from archlint.production import workloads as deployed
from archlint.production.objects import Objects

STORES = frozenset({"datastores", "caches", "brokers"})


class Workload(deployed.Workload, eq=False):
    """A workload during drafting. `name` is that of its component, and `runs` is its known technology."""

    section: Section
    runs: ContainerTechnology | None
    names: Names
    name: str = ""
    service: str | None = None
    component: Component | None = None
    follows: Workload | None = None
    """The workload that represents the component, if this one is only a further version or member of it."""

    @property
    def is_store(self) -> bool:
        """Return whether the workload is a datastore, a cache or a broker."""
        return self.section in STORES

    @property
    def is_toolbox(self) -> bool:
        """Return whether the workload is a single pod that waits for people to open a shell in it."""
        return self.kind == "Pod" and len(self.containers) == 1 and is_idle(self.main)

    @property
    def watches(self) -> bool:
        """Return whether the workload collects the telemetry of others."""
        return collects_telemetry(self.names.workload, self.names.image)

    @property
    def is_for_operators(self) -> bool:
        """Return whether the workload is a tool for operators, so that no request waits for it."""
        return is_for_operators(self.names.workload, self.names.image)

    @property
    def works_in_background(self) -> bool:
        """Return whether the workload is named like a worker, or is a DaemonSet that inspects its node."""
        if self.kind == "DaemonSet":
            return bool(self.pod["hostPID"].flag()) or any(volume["hostPath"] for volume in self.pod["volumes"].each())
        return self.item.name.removesuffix("-deployment").rpartition("-")[2] in WORKERS

    @property
    def stops_at_once(self) -> bool:
        """Return whether the workload's deploy may stop all pods before a new one runs."""
        max_unavailable = self.at.stated("deploy.max_unavailable")
        is_all = bool(max_unavailable) and max_unavailable in ("100%", self.item.spec["replicas"].integer())
        return is_all or self.at.stated("deploy.strategy") == "recreate"

    @property
    def at(self) -> Component:
        """Return the workload's component in the draft, which must exist already."""
        assert self.component is not None
        return self.component


def workloads_of(objects: Objects, repositories: Sequence[Repository] = ()) -> list[Workload]:
    """Return the workloads among the objects, each with its manifest section and technology."""
    return [_classify_workload(workload, repositories) for workload in deployed.workloads_of(objects)]


def _classify_workload(workload: deployed.Workload, repositories: Sequence[Repository]) -> Workload:
    """Return the workload with its section (job, client, store or service) and its technology."""
    kind = workload.kind
    main = workload.main
    names = names_of(workload.item.name, main, repositories)
    recognised: ContainerTechnology | None = None
    section: Section = "services"
    if kind in deployed.WORKING or (kind == "Pod" and workload.pod["restartPolicy"].text() in ("Never", "OnFailure")):
        section = "jobs"
    elif is_load_generator(workload.item.name, workload.image):
        section = "clients"
    elif (recognised := recognise_technology(main, names.image)) is not None:
        section = recognised.technology.section
    return Workload(
        workload.item, workload.template, workload.labels, workload.containers, main, section, recognised, names
    )
