"""Converts resources of the Kubernetes and Helm providers to the objects that they put into a cluster."""

from __future__ import annotations

import re
from collections.abc import Collection

from msgspec import Struct

from archlint.importers.expanders.hcl.language.values import without_gaps
from archlint.importers.reading.expanded import placed
from archlint.importers.reading.rewritten import read_rendered
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Part, SourceError
from archlint.production.provenance import Feed
from archlint.production.values import Link

RELEASE = "helm_release"
MANIFEST_ATTRIBUTES = {"kubernetes_manifest": "manifest", "kubectl_manifest": "yaml_body"}
"""Resources that take any object, and the attribute that holds it."""
_KINDS = {
    "deployment": "apps/v1/Deployment", "stateful_set": "apps/v1/StatefulSet", "daemonset": "apps/v1/DaemonSet",
    "daemon_set": "apps/v1/DaemonSet", "job": "batch/v1/Job", "cron_job": "batch/v1/CronJob", "pod": "v1/Pod",
    "service": "v1/Service", "config_map": "v1/ConfigMap", "persistent_volume_claim": "v1/PersistentVolumeClaim",
    "limit_range": "v1/LimitRange", "ingress": "networking.k8s.io/v1/Ingress",
    "horizontal_pod_autoscaler": "autoscaling/v2/HorizontalPodAutoscaler",
    "pod_disruption_budget": "policy/v1/PodDisruptionBudget",
}  # fmt: skip
_TYPE = re.compile(r"kubernetes_(\w+?)(?:_v\d(?:beta\d)?)?")
_REQUIRED = "required_during_scheduling_ignored_during_execution"
_PLURAL = frozenset(
    {
        "container", "init_container", "port", "volume", "volume_mount", "volume_claim_template", "toleration", "rule",
        "path", "topology_spread_constraint", "node_selector_term", "limit", "metric",
    }
)  # fmt: skip
_REPEATED_BLOCKS = _PLURAL | {
    "env", "env_from", "tls", "items", "sources", "match_expressions", "match_fields", "host_aliases", "policy",
    _REQUIRED, "preferred_during_scheduling_ignored_during_execution",
}  # fmt: skip
"""Blocks that are lists in Kubernetes, some under their plural. Any other block is one mapping."""
_SINGLE_UNDER_PARENT = frozenset(
    {("service", "port"), ("node_affinity", _REQUIRED), *((of, "metric") for of in ("pods", "external", "object"))}
)
"""Pairs of a parent and a block that is a single mapping there, although it is a list elsewhere."""
_IRREGULAR_SPELLINGS = {
    "cluster_ip": "clusterIP", "timezone": "timeZone", "policy": "policies",
    "target_cpu_utilization_percentage": "targetCPUUtilizationPercentage",
}  # fmt: skip
_NEXT_WORD = re.compile(r"_([a-z])")


class ManifestInputs(Struct, frozen=True):
    """The `lines` that a resource's manifest is computed from, and the `feeds` of its unknown values."""

    lines: tuple[tuple[str, int], ...] = ()
    feeds: tuple[Feed, ...] = ()


def is_for_cluster(type: str) -> bool:
    """Return whether a resource type is a Helm release, a manifest, or a Kubernetes object that archlint reads."""
    return type == RELEASE or type in MANIFEST_ATTRIBUTES or _kind_of(type) is not None


def _kind_of(type: str) -> str | None:
    """Return the `apiVersion/Kind` of a resource type of the Kubernetes provider, or None if it is not read."""
    match = _TYPE.fullmatch(type)
    return _KINDS.get(match[1]) if match else None


def objects_of(type: str, body: Part, ignored: Collection[str]) -> list[Part]:
    """Return the Kubernetes objects of a resource, or one unknown part if its manifest's text is not known.

    `ignored` are the attributes that something other than Terraform changes.
    """
    if (kind := _kind_of(type)) is None:
        return documents_in(body[MANIFEST_ATTRIBUTES[type]])
    version, _, kind = kind.rpartition("/")
    fields = dict(_block_as_kubernetes(body, name="", ignored=ignored).items())
    return [placed({"apiVersion": version, "kind": kind, **fields}, body.origin)]


def documents_in(part: Part) -> list[Part]:
    """Return the documents of a YAML text or of a `yamlencode` argument, or one unknown part if it is invalid."""
    part = without_links(part)
    try:
        return list(read_rendered(part.value, part.origin)) if isinstance(part.value, str) else [part]
    except SourceError:
        return [part.with_value(UNKNOWN)]


def without_links(part: Part) -> Part:
    """Return the part with each value that another resource will provide made unknown, at any depth."""
    if isinstance(part.value, Link):
        text = without_gaps(part.value.text)
        return part.with_value(UNKNOWN if text == UNKNOWN_TEXT else text)
    if part.is_mapping:
        return _mapping_like(part, {key: without_links(child) for key, child in part.items()})
    return placed(list(map(without_links, part.each())), part.origin) if part.is_list else part


def _block_as_kubernetes(block: Part, name: str, ignored: Collection[str]) -> Part:
    """Return a Terraform block in the form of Kubernetes: keys in camel case, and lists under their plural.

    The keys of maps, such as labels, are the user's and stay as they are.
    """
    entries = {}
    for key, part in block.items():
        camel_case = _IRREGULAR_SPELLINGS.get(key) or _NEXT_WORD.sub(lambda match: match[1].upper(), key)
        plural = f"{camel_case}s" if key in _PLURAL else camel_case
        # Nested blocks are lists of mappings. Anything else is a plain attribute.
        if not any(item.is_mapping for item in part.each()):
            is_changed_outside_terraform = key in ignored and not part.is_mapping
            value = part.with_value(UNKNOWN) if is_changed_outside_terraform else without_links(part)
            entries[camel_case] = value
            if value.is_unknown:  # it may be a dynamic block
                entries[plural] = value
        elif key in _REPEATED_BLOCKS and (name, key) not in _SINGLE_UNDER_PARENT:
            entries[plural] = placed([_block_as_kubernetes(item, key, ignored) for item in part.each()], part.origin)
        else:
            entries[camel_case] = _block_as_kubernetes(part[0], key, ignored)
    return _mapping_like(block, entries) if block.is_mapping else without_links(block)


def _mapping_like(model: Part, entries: dict[str, Part]) -> Part:
    """Return a mapping of the entries that has the origin of `model`, and is open if that is."""
    part = placed(entries, model.origin)
    part.value.is_open = model.value.is_open
    return part
