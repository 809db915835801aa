"""Pods of a StatefulSet that have their own address and data, and that a change scales away."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.production.changes import Revisions
from archlint.production.objects import Object
from archlint.production.parts import Origin
from archlint.production.workloads import POD_INDEX, POD_NAME


def removed_shards(revisions: Revisions) -> Iterator[tuple[str, Origin]]:
    """Yield the name of each removed pod that had a volume and a Service of its own, with the new replica count."""
    for old, new in revisions.kept_objects:
        if new.kind != "StatefulSet" or not old.spec["volumeClaimTemplates"]:
            continue
        old_count = old.spec["replicas"].integer() or 0
        new_count = new.spec["replicas"].integer() if new.spec["replicas"] else 1
        if new_count is None or new_count >= old_count:
            continue
        first = old.spec["ordinals"]["start"].integer() or 0
        for ordinal in _addressed_ordinals(old, revisions):
            if first + new_count <= ordinal < first + old_count:
                yield f"{old.name}-{ordinal}", new.spec["replicas"].origin


def _addressed_ordinals(stateful_set: Object, revisions: Revisions) -> Iterator[int]:
    """Yield the number of each pod that a Service of the base selects on its own."""
    workload = revisions.before.workload_at(stateful_set.address)
    selecting = [service for service, _ in revisions.before.services_to(workload)] if workload else []
    for service in revisions.before.objects.of("Service"):
        selector = service.spec["selector"]
        name, _, ordinal = (selector[POD_NAME].text() or "").rpartition("-")
        if (service.namespace, name) == (stateful_set.namespace, stateful_set.name) and ordinal.isdecimal():
            yield int(ordinal)
        elif (index := selector[POD_INDEX].integer()) is not None and service in selecting:
            yield index
