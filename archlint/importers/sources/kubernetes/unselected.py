"""Drafts Services that select no pod, where the files would show the pods if there were any."""

from __future__ import annotations

import os
from collections.abc import Sequence

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.names import as_name
from archlint.importers.sources.kubernetes.directory import Directory, Target
from archlint.importers.sources.kubernetes.grouped_notes import note_objects
from archlint.importers.sources.kubernetes.kinds import may_start_pods
from archlint.importers.sources.kubernetes.workloads import Workload, workloads_of
from archlint.production.objects import Object, Objects, texts_of


def state_unselected(
    services: Sequence[Object], objects: Objects, directory: Directory, draft: Draft, *, is_all_read: bool
) -> None:
    """Add a component without pods for each Service that selects none; only a note if its pods may be elsewhere."""
    if not services:
        return
    workloads = workloads_of(objects)
    unsure = []
    operator_namespaces = {item.namespace for item in objects.of(*filter(may_start_pods, objects.kinds))}
    # Pods may also be in a manifest that the draft is added to, or in skipped templates and duplicates.
    is_all_read &= draft.is_whole and not objects.templates and not objects.twice
    for service in services:
        namespace_workloads = [workload for workload in workloads if workload.namespace == service.namespace]
        # If its folder has no workload, its pods are probably in another repository.
        is_alone_in_folder = all(_folder(workload.item) != _folder(service) for workload in namespace_workloads)
        if (
            is_all_read
            and not is_alone_in_folder
            and service.namespace not in operator_namespaces
            and not any(_may_match(service, workload) for workload in namespace_workloads)
        ):
            _draft_service_without_pods(service, directory, draft)
        else:
            unsure.append(service)
    note_objects(draft, unsure, "matches no pods in these files", "match no pods in these files")


def _folder(item: Object) -> str:
    """Return the folder of the file that has the object."""
    return os.path.dirname(item.origin.file.name)


def _may_match(service: Object, workload: Workload) -> bool:
    """Return whether a Service may select the workload's pods once they run."""
    selector = texts_of(service.spec["selector"])
    labels = workload.labels
    has_conflicting_label = any(labels.get(key, value) != value for key, value in selector.items())
    if has_conflicting_label:
        return False
    if workload.section == "jobs" and workload.item.name in selector.values():
        return True  # a job's pods get its name as a label when they start
    if not labels:
        return True  # there is nothing to rule a match out
    if workload.kind == "StatefulSet" or workload.is_store:
        # Members of a cluster get labels such as their role later, so a partial match is enough.
        return any(key in labels for key in selector)
    return all(key in labels for key in selector)


def _draft_service_without_pods(service: Object, directory: Directory, draft: Draft) -> None:
    """Add and register a component with `scheduling.selected: false` for a Service."""
    name = as_name(service.name) or "unnamed"
    while draft.find(name) is not None:
        name += "-service"
    component = draft.component("services", name, service.origin.noted("a Service without pods"))
    component.state("scheduling.selected", False, service.spec["selector"].origin)
    directory.add(service.namespace, service.name, Target(name))
