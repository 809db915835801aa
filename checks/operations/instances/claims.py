"""Compares volumes that only one node can mount with the placement of the instances that need them."""

from __future__ import annotations

from itertools import pairwise

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import greatest, instances_field
from archlint.analysis.operations.deploys import keeps_all_old, overlaps
from archlint.analysis.replication.counts import keeps_data
from archlint.analysis.technology import runs
from archlint.common.phrases import listed_names
from archlint.plugin import (
    INFO,
    WARNING,
    Component,
    Finding,
    Iterator,
    Job,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Service,
    System,
    check,
    either,
    implied_edit,
    show,
    stated,
)

ONE_NODE = "which only one node can mount (ReadWriteOnce)"
_SHARE_FILES = "Move the files to object storage or a ReadWriteMany volume"


@check(
    "OPS097",
    "volume-against-placement",
    severity=WARNING,
    core=("replicas",),
    rules={
        "shared": "components that share a volume but may run on different nodes",
        "replicas": "replicas that share a volume, so they can only run on one node",
        "deploy": "a deploy that needs the volume for the old and the new instance",
    },
    mentions=("scheduling.claims",),
    harm=4,
    when=3,
    purpose="To make sure every replica can start",
)
def volume_against_placement(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Instances on different nodes need a volume that only one node can mount.

    What it finds: a volume in `scheduling.claims` that more than one instance needs at the same time.

    - Several components or replicas mount the volume, and no rule keeps them on one node (`scheduling.same_node`).
    - Such a rule pins all of a component's replicas to one node. This is reported as info, unless a flow with an SLO
      depends on the component, it is a datastore, or its anti-affinity is `required`, which no node can satisfy.
    - A deploy starts a new instance while the only old one is still running (`deploy.max_surge`). On another node, the
      new instance waits for the volume forever. On the same node, two datastore processes open the same data.

    Why it matters: the scheduler doesn't consider where a volume is already mounted. Everything works while the pods
    happen to share a node, then breaks on a later deploy or node drain.

    At 3 AM: a pod is stuck in "ContainerCreating" with a "Multi-Attach error". Stop the pod that holds the volume, or
    move the new pod to the same node.

    How to fix: keep shared files in object storage or on a `ReadWriteMany` volume. Use a StatefulSet to create one
    volume per replica. For a single instance, deploy with `strategy: recreate`. Never let database servers share a data
    directory (OPS116).

    When it is wrong: the cluster has only one node, or the volume is a directory on one node. Set `same_node: true`.

    Sources: Kubernetes API reference, `PersistentVolumeAccessMode` and `RollingUpdateDeployment`,
    https://github.com/kubernetes/api.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 1, scheduling: {claims: [uploads]}}
          worker: {replicas: 1, scheduling: {claims: [uploads]}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web: {replicas: 1, scheduling: {claims: [uploads], same_node: true}}
          worker: {replicas: 1, scheduling: {claims: [uploads], same_node: true}}
    """
    users_by_claim: dict[str, list[Component]] = {}
    for component in system.components.values():
        mounted = stated(component.spec, "scheduling.claims")
        if not isinstance(mounted, list) or stated(component.spec, instances_field(component)) == 0:
            continue
        for claim in dict.fromkeys(mounted):
            users_by_claim.setdefault(claim, []).append(component)
    if not users_by_claim:
        raise NotApplicable
    claims_by_group: dict[tuple[Component, ...], list[str]] = {}
    for claim, components in users_by_claim.items():
        claims_by_group.setdefault(tuple(components), []).append(claim)
    yield from _volume_findings(claims_by_group, analyses)


def _volume_findings(claims_by_group: dict[tuple[Component, ...], list[str]], analyses: Analyses) -> Iterator[Finding]:
    """Yield findings for each group of components that mount the same single-node volumes, the largest group first.

    A component that isn't reported for sharing with others may still conflict with its own replicas or deploys.
    """
    reported: set[Component] = set()
    for group in sorted(claims_by_group, key=len, reverse=True):
        claims = claims_by_group[group]
        volume = f"the volume{'s' if len(claims) > 1 else ''} {listed_names(claims)}"
        # One component may be unpinned, because the pinned ones are scheduled on its node.
        unpinned = [component for component in group if not _is_pinned_to_same_node(component)]
        if len(unpinned) > 1:
            if not reported.issuperset(unpinned):
                yield from _sharing_findings(group, unpinned, volume)
            reported.update(group)

        for component in group:
            if component in reported:
                continue
            finding = _replicas_volume_finding(component, volume, analyses)
            if finding is None:
                finding = _rolling_volume_finding(component, volume)
            if finding is not None:
                reported.add(component)
                yield finding


def _sharing_findings(group: tuple[Component, ...], unpinned: list[Component], volume: str) -> Iterator[Finding]:
    """Yield a finding for the group that shares the volume, and one for each unpinned component beyond the second."""
    remedy = _shared_volume_remedy(group)
    yield _shared_volume_finding(group, volume, remedy)
    # Each further component needs its own edit.
    for pair in pairwise(unpinned[1:]):
        yield _shared_volume_finding(pair, volume, remedy)


def _is_pinned_to_same_node(component: Component) -> bool:
    return stated(component.spec, "scheduling.same_node") is True


def _shared_volume_finding(group: tuple[Component, ...], volume: str, remedy: Remedy) -> Finding:
    """Return the finding for components that share a ReadWriteOnce volume but may run on different nodes."""
    first, second, *rest = group
    names = (
        f"'{first.label}', '{second.label}' and {len(rest)} more" if rest else f"'{first.label}' and '{second.label}'"
    )
    return Finding(
        at=first,
        field="scheduling.claims",
        message=(
            f"{names} share {volume}, {ONE_NODE}. Nothing keeps them on the same node, and a pod scheduled on another "
            "node never starts"
        ),
        summary=f"{names} share a ReadWriteOnce volume",
        mistake=True,
        remedy=remedy,
        related=tuple(Related(other, "mounts the same volume", "scheduling.claims") for other in group[1:4]),
        key="shared",
        rule="shared",
        shares=(volume,),
    )


def _owns_its_files(component: Component) -> bool:
    """Return whether the component is a server whose data files no second server may open."""
    return keeps_data(component) and not runs(component, "activemq", "artemis")  # their backups wait for a file lock


def _shared_volume_remedy(group: tuple[Component, ...]) -> Remedy:
    same_node = "Schedule the pods on the same node with `scheduling.same_node`"
    servers = [component.label for component in group if _owns_its_files(component)]
    if len(servers) > 1:
        return f"Give {listed_names(servers)} separate volumes, and copy the data while the servers are stopped."
    if servers:
        return either(same_node, f"Leave the volume to '{servers[0]}', and move the other files to object storage")
    return either(_SHARE_FILES, same_node)


def _replicas_volume_finding(component: Component, volume: str, analyses: Analyses) -> Finding | None:
    """Return a finding if several replicas of the component need the same ReadWriteOnce volume."""
    max_replicas = greatest(component)
    if not isinstance(max_replicas, Known) or max_replicas.value <= 1:
        return None
    needs_separate_nodes = stated(component.spec, "scheduling.anti_affinity") == "required"
    shares_one_node = _is_pinned_to_same_node(component) and not needs_separate_nodes
    if needs_separate_nodes:
        effect = "Anti-affinity forces them onto different nodes, so only one of them starts"
    elif shares_one_node:
        effect = "They all run on the same node, so losing that node takes them all down"
    else:
        effect = "Pods scheduled on any other node never start"
    name = component.label
    count = show(max_replicas.value, instances_field(component))
    remedy: Remedy = either(_SHARE_FILES, "Use a separate volume for each replica")
    is_harmless = shares_one_node and not analyses.promises.concern(component)
    if _owns_its_files(component):
        effect += (
            "" if needs_separate_nodes else ". Servers on one node open the same data files, which can corrupt them"
        )
        remedy = either(
            "Run a single instance, and set `deploy.strategy` to `recreate`, with no rolling update settings",
            "Use a separate volume for each replica, and configure replication",
        )
        is_harmless = False
    return Finding(
        at=component,
        field="scheduling.claims",
        severity=INFO if is_harmless else WARNING,
        message=f"Up to {count} of '{name}' share {volume}, {ONE_NODE}. {effect}",
        summary=f"'{name}' replicas share a ReadWriteOnce volume",
        mistake=not shares_one_node or _owns_its_files(component),
        remedy=remedy,
        key="replicas",
        rule="replicas",
    )


def _rolling_volume_finding(component: Component, volume: str) -> Finding | None:
    """Return a finding if a deploy starts a new instance while the old one holds a ReadWriteOnce volume."""
    if isinstance(component, Job) or not overlaps(component) or not keeps_all_old(component):
        return None
    effects = []
    if not _is_pinned_to_same_node(component):
        effects.append("If the new pod is on another node, it waits forever and the deploy hangs")
    if not isinstance(component, Service):
        effects.append("If both pods are on the same node, they open the same data files")
    if not effects:
        return None
    name = component.label
    return Finding(
        at=component,
        field="deploy.strategy",
        message=(
            f"A deploy starts a new '{name}' pod while the old one still holds {volume}, {ONE_NODE}. "
            f"{'. '.join(effects)}"
        ),
        summary=f"a ReadWriteOnce volume can block '{name}' deploys",
        mistake=True,
        remedy="Set `deploy.strategy` to `recreate`, so the old pod stops first."
        + implied_edit("deploy.strategy", "recreate"),
        key="deploy",
        rule="deploy",
        cause="rolls with a one-node volume",
        harm=2 if isinstance(component, Service) else None,
    )
