"""Imports Kubernetes objects from files and folders, as written or as Helm and Kustomize render them.

Rendering is left to `expanders/`. Host names are resolved as the cluster would resolve them, so addresses
in environment variables, arguments and ConfigMaps become calls. Secret values are never used.

- A Deployment with no `replicas` but with, say, `maxUnavailable: 10%` has an unknown pod count. A tenth of one pod
  makes no sense, so something else must scale it. Pods that only sleep are skipped.
- In files with placeholders, conditional content is unknown unless it is a whole object. If a name is a placeholder, it
  is derived from the file path. A Job with such a name is skipped.
- An OpenShift template `app.yaml` takes its values from `app.prod.param` or `prod.env` in its folder or one below, then
  from `app.param`, then from its defaults. Without a file for the environment, default counts, sizes and versions are
  unknown. A required parameter with no value appears as `app` in names. Values that a pipeline passes with `-p` are
  unknown. If it passes no file, the other defaults apply.
"""

from __future__ import annotations

from archlint.importers.drafting.draft import Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.sources import Sources
from archlint.importers.reading.expanded import AppliedObjects
from archlint.importers.reading.extents import extent_of_values
from archlint.importers.selection.environments import cluster_in
from archlint.importers.selection.evidence import Member
from archlint.importers.selection.gaps import REVIEW_ADVICE, Gap
from archlint.knowledge.auxiliary_parts import is_auxiliary
from archlint.production.documents import unidentified_objects
from archlint.production.model import documents_of
from archlint.production.objects import Object, Objects, Target, is_object, objects_of
from archlint.production.parts import SourceFile
from archlint.production.workloads import SCALED_OBJECT, SERVING, WORKING
lazy from archlint.importers.sources.kubernetes.drafting import draft_objects
lazy from archlint.importers.sources.kubernetes.kinds import unread_custom_resources, unsupported_objects
lazy from archlint.importers.sources.kubernetes.loose import mark_possible_targets_unknown

_GROUPS_OF_OTHER_SOURCES = ("openslo", "pyrra.dev", "sloth.slok.dev")
"""API groups that have sources of their own."""
_UNSUPPORTED = "archlint doesn't support the kind {}"
_WORKLOAD_KINDS = dict.fromkeys((*SERVING, *WORKING))
_AROUND_WORKLOADS = ("Service", "Ingress", "HorizontalPodAutoscaler", "PodDisruptionBudget", SCALED_OBJECT)


def recognises(file: SourceFile) -> bool:
    """Return whether a file has a Kubernetes object, other than those that another source reads, such as OpenSLO."""
    objects = filter(is_object, file.documents)
    return any(not (part["apiVersion"].text() or "").startswith(_GROUPS_OF_OTHER_SOURCES) for part in objects)


def draft_from(sources: Sources, draft: Draft) -> None:
    """Write the components and edges of the Kubernetes objects in the files into the draft.

    Objects of other environments are left out, and unknown kinds that run something are recorded as unread.
    """
    objects = objects_of(sources.files, _target_of)
    draft.production.twins += (duplicate for duplicate, _ in objects.twice)
    mark_possible_targets_unknown((part for file in sources.files for part in file.documents), objects)

    excluded = dict.fromkeys(item.address for item in _objects_of_other_environments(objects, sources))
    if excluded:
        objects = Objects((item for item in objects if item.address not in excluded), objects.twice, objects.templates)
        draft.production.hidden += excluded
    _skip_unsupported_kinds(objects, sources)
    has_gaps = any(not entry.is_secret for entry in sources.inventory.of("unread"))
    draft_objects(objects, draft, sources.searched, is_all_read=not (excluded or has_gaps))
    _skip_objects_without_kind(sources, draft)
    for file in sources.files:
        if not isinstance(file, AppliedObjects):  # the expanders report their own
            documents_of(draft.production).extend(unidentified_objects(file.documents))


def _skip_objects_without_kind(sources: Sources, draft: Draft) -> None:
    """Report the documents that have `metadata` and `spec`, but lack `kind` or `apiVersion`."""
    for part in (part for file in sources.files for part in file.documents):
        if part["metadata"].is_mapping and part["spec"] and not (part["kind"].text() and part["apiVersion"].text()):
            draft.note("ignored an object that is missing `kind` or `apiVersion`", part.origin)
            reason = "an object has no known `kind` or `apiVersion`"
            name = part["metadata"]["name"].text() or "unnamed"
            values = [part[key] for key in ("apiVersion", "kind", "spec") if part[key]]
            sources.skip(Gap.in_lines(extent_of_values(values), reason, key=name))


def _skip_unsupported_kinds(objects: Objects, sources: Sources) -> None:
    """Record the objects of unknown kinds as unread. Only those that seem to run something are listed."""
    if not sources.named:
        for item in unread_custom_resources(objects):
            sources.skip(_gap_for(item, "add it to a manifest"))
    for item in unsupported_objects(objects):
        sources.skip(_gap_for(item, REVIEW_ADVICE).also_fed_by(extent_of_values([item.spec])))


def _gap_for(item: Object, advice: str) -> Gap:
    kind, _, group = item.kind.partition(".")
    return Gap(
        item.origin.file.name,
        "custom resource",
        _UNSUPPORTED.format(kind),
        advice,
        fed_by=extent_of_values([item.part]),
        name=f"{kind}.{item.name}",
        is_auxiliary=is_auxiliary("object", f"{group} {kind}"),
    )


def _target_of(file: SourceFile) -> Target:
    """Return the roots and the cluster to which the objects of a file are applied."""
    return file.target if isinstance(file, AppliedObjects) else Target((file.name,), cluster_in(file.name))


def _objects_of_other_environments(objects: Objects, sources: Sources) -> list[Object]:
    """Return the workloads and related objects that selection assigns to another environment."""
    # A name that a template or an overlay makes may come from a default, so it shows nothing.
    written = (item for item in objects.of(*_WORKLOAD_KINDS, *_AROUND_WORKLOADS) if item.name in item.file.text)
    return sources.others_in(((item.file, item) for item in written), _describe_for_selection)


def _describe_for_selection(item: Object, path: str) -> Member:
    """Return the description of an object by which selection finds its environment."""
    return Member(
        path,
        "Kubernetes object",
        name=item.name,
        sort=(item.kind, item.namespace),
        runs=item.kind in _WORKLOAD_KINDS,
        tags=lambda: item.labels.items(),
    )


IMPORTER = Importer(
    title="Kubernetes objects",
    recognises=recognises,
    draft_from=draft_from,
    can_say=(
        "backup",
        "disk.persistent",
        "failover",
        "health_check",
        "replication",
        "restart",
        "scheduling",
        "settings",
        "timeout",
    ),
)
