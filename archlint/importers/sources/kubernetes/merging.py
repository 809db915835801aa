"""Finds the workloads that form one component."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.common.name_words import words_of_name
from archlint.importers.sources.kubernetes.members import single_node_setting
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.containers import image_name
from archlint.production.objects import Objects
from archlint.production.parts import Part
from archlint.production.selectors import Labelled
from archlint.production.values import plain
from archlint.production.workloads import is_scaled_to_zero, selector_of_service

VERSION_LABELS = ("version", "app.kubernetes.io/version", "track", "release-track", "color", "slot", "stage", "canary")
"""Labels that distinguish the versions of one service which run at the same time."""


def merge_workloads(workloads: Sequence[Workload], objects: Objects, pods: Labelled[Workload]) -> None:
    """Merge the workloads that are one component: versions behind one Service, and members of one store cluster."""
    _merge_versions(objects, pods)
    clusters: dict[tuple[str, str, str], list[Workload]] = {}
    for workload in workloads:
        if workload.follows is None and workload.is_store and workload.runs is not None:
            cluster_names = map(_cluster_name_in, workload.main["env"].each())
            name = next((name for name in cluster_names if name), None)
            if name is not None and not single_node_setting(workload, objects):
                key = workload.namespace, workload.runs.technology.slug, name
                clusters.setdefault(key, []).append(workload)
    for (_, _, name), members in clusters.items():
        if len(members) > 1:
            _merge_as_one_component(members, name)


def _cluster_name_in(variable: Part) -> str | None:
    """Return the value of a variable such as `cluster.name` or `ES_CLUSTER_NAME`; None for another variable."""
    name = variable["name"].text() or ""
    return variable["value"].text() if words_of_name(name)[-2:] == ["cluster", "name"] else None


def _merge_as_one_component(members: Iterable[Workload], name: str) -> None:
    """Make the first running workload by name the component `name`, and let the others follow it."""
    first, *others = sorted(members, key=lambda workload: (is_scaled_to_zero(workload), workload.item.name))
    first.service = name
    for other in others:
        other.follows = first


def _merge_versions(objects: Objects, pods: Labelled[Workload]) -> None:
    """Merge the workloads behind one Service that differ only in their version, or that all run one store."""
    seen: set[int] = set()
    for service in objects.of("Service"):
        selector = selector_of_service(service.spec["selector"])
        if selector is None or service.spec["clusterIP"].text() == "None":
            continue
        matching = pods.selected(service.namespace, selector)
        if id(matching) in seen:  # an earlier Service selects the same pods, and gives them its name
            continue
        seen.add(id(matching))
        selected = [workload for workload in matching if workload.follows is None]  # not merged yet
        versions = [workload for workload in selected if workload.section == "services"]
        if len(versions) > 1 and len(versions) == len(selected) and _are_versions(versions):
            _merge_as_one_component(versions, service.name)
        elif len(selected) > 1 and _are_members_of_one_store(selected, objects):
            _merge_as_one_component(selected, service.name)
        elif len(selected) == 1 and _is_version(selected[0], service.name):
            # A single version, such as `details-v1`, is named after its Service too.
            selected[0].service = service.name


def _are_members_of_one_store(workloads: Sequence[Workload], objects: Objects) -> bool:
    """Return whether the workloads run the same store technology and major version, and none is a single node."""
    slugs = set()
    majors = set()
    for workload in workloads:
        if not workload.is_store or single_node_setting(workload, objects):
            return False
        if workload.runs is not None:
            technology = workload.runs.technology
            slugs.add(technology.slug)
            if technology.version:
                majors.add(technology.version.partition(".")[0])
    # Two major versions are two stores, as during a migration.
    return len(slugs) == 1 and len(majors) <= 1


def _are_versions(workloads: Sequence[Workload]) -> bool:
    """Return whether the workloads differ only in version labels, and those of one version run the same program."""
    if len({_labels_without_version(workload) for workload in workloads}) > 1:
        return False
    # A chart often gives its server and its worker the same labels. Then only their programs differ.
    programs: dict[tuple[str | None, ...], set[str]] = {}
    for workload in workloads:
        version = tuple(map(workload.labels.get, VERSION_LABELS))
        programs.setdefault(version, set()).add(_program_key(workload))
    return all(len(of_version) == 1 for of_version in programs.values())


def _program_key(workload: Workload) -> str:
    """Return a text that is equal for workloads with the same image name, command, arguments and ports."""
    main = workload.main
    ports = [port["containerPort"].text() for port in main["ports"].each()]
    return repr((image_name(main), plain(main["command"]), plain(main["args"]), ports))


def _labels_without_version(workload: Workload) -> tuple[tuple[str, str], ...]:
    return tuple(sorted((key, value) for key, value in workload.labels.items() if key not in VERSION_LABELS))


def _is_version(workload: Workload, service: str) -> bool:
    """Return whether a workload is named `<service>-<version label>`, as `details-v1` is for `details`."""
    return any(workload.item.name == f"{service}-{workload.labels.get(label)}" for label in VERSION_LABELS)
