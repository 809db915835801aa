"""Drafts how the pods of a store work together: which of them vote, and whether one takes over for another."""

from __future__ import annotations

import re
from collections.abc import Sequence

from archlint.importers.drafting.draft import INSTANCES
from archlint.importers.drafting.lone_copies import state_lone_copies
from archlint.importers.drafting.technologies import collects_telemetry
from archlint.importers.sources.kubernetes.programs import environment_of, mounts_of, program_of_helper
from archlint.importers.sources.kubernetes.recognition import is_sentinel
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.certainty import is_whole
from archlint.production.charts import KNOWN_CHART
from archlint.production.objects import Objects
from archlint.production.parts import Origin
from archlint.production.programs import Program

_NEED_PEERS = frozenset({"zookeeper", "etcd"})
"""Technologies whose processes run alone, unless each is given its identity and its peers."""
_WITH_SENTINELS = frozenset({"redis", "valkey"})
_SEARCH = frozenset({"elasticsearch", "opensearch"})
_SINGLE_NODE = re.compile(r"""(?im)^[^#\n]*discovery(?:[._]|:\s+)type\s*[:=]\s*["']?single-node""")
_ROLES = ("node.roles", "ELASTICSEARCH_NODE_ROLES", "OPENSEARCH_NODE_ROLES")


def single_node_setting(workload: Workload, objects: Objects) -> Origin | None:
    """Return where a search node gets `discovery.type: single-node`, with which it joins no other; or None."""
    if workload.runs is None or workload.runs.technology.slug not in _SEARCH:
        return None
    variables = environment_of(workload.main, workload.namespace, objects).variables
    texts = [(f"{name}={value.text}", value.origin) for name, value in variables.items()]
    files = [mount.source for mount in mounts_of(workload, objects) if not isinstance(mount.source, str)]
    parts = (*workload.main["command"].each(), *workload.main["args"].each(), *files)
    texts += [(part.text() or "", part.origin) for part in parts]
    return next((origin for text, origin in texts if _SINGLE_NODE.search(text)), None)


def state_standalone(versions: Sequence[Workload], objects: Objects) -> None:
    """Set `replication.mode: none` for several pods that form no cluster.

    That holds for search nodes set to `single-node`, and for ZooKeeper or etcd in a Deployment without any
    configuration.
    """
    first = versions[0]
    if first.at.stated(INSTANCES) == 1:
        return
    if origin := single_node_setting(first, objects):
        first.at.state("replication.mode", "none", origin.noted("each node runs alone"))
    if first.runs is None or first.runs.technology.slug not in _NEED_PEERS:
        return
    config_keys = ("command", "args", "env", "envFrom", "volumeMounts")
    for version in versions:
        if version.kind != "Deployment" or not version.shows_all_containers:
            return
        if any(container[key] for container in version.containers for key in config_keys):
            return
    first.at.state("replication.mode", "none", first.origin.noted("no ensemble is configured"))


def state_unreplicated(versions: Sequence[Workload], program: Program, objects: Objects) -> None:
    """Record that a datastore's pods don't replicate, unless another container or workload may set up replication."""
    first, *others = versions
    if others or not first.is_store:
        return
    # Anything that the files don't show may set up replication.
    if first.is_partial or not first.shows_all_containers:
        return
    if not is_whole(first.pod["initContainers"]) or program.volumes is None:
        return
    containers = (*first.containers, *first.pod["initContainers"].each())
    helpers = [
        container
        for container in containers
        if container is not first.main and not collects_telemetry("", container["image"].text() or "")
    ]
    if all(helper["command"] for helper in helpers):  # without a command, it is unknown what a helper does
        programs = [program_of_helper(helper, first, objects) for helper in helpers]
        state_lone_copies(first.at, program, programs)


def state_fixed_primary(workload: Workload, objects: Objects) -> None:
    """Set `failover: none` for a store of several pods whose primary is fixed by a `REPLICATION_MODE` variable."""
    count = workload.at.stated(INSTANCES)
    if workload.is_store and isinstance(count, int) and count > 1:
        for name, value in environment_of(workload.main, workload.namespace, objects).variables.items():
            if name.endswith("REPLICATION_MODE") and value.text == "master":
                workload.at.state("failover", "none", value.origin.noted("nothing promotes a replica"))


def state_chart_replication(workload: Workload) -> None:
    """Set the replicas of a well-known chart whose pods include an arbiter, or form several shards."""
    values = workload.item.part[KNOWN_CHART]["values"]
    data_nodes = values["replicaCount"].integer()
    pods = workload.at.leaf(INSTANCES)
    # An arbiter is one extra pod that votes but holds no data.
    if values["arbiter.enabled"].flag() and data_nodes and pods is not None and pods.value == data_nodes + 1:
        origin = pods.origin.noted("one pod is an arbiter")
        workload.at.state("replication", {"factor": data_nodes, "voters": pods.value}, origin)

    replicas = values["cluster.replicas"].integer()
    if replicas is not None and pods is not None and pods.value == values["cluster.nodes"].integer():
        workload.at.state("mode", "cluster", pods.origin)
        pods_per_shard = 1 + max(0, replicas)
        workload.at.state("shards", pods.value // pods_per_shard or None, pods.origin)


def state_sentinels(workload: Workload) -> None:
    """Set the mode and the voters of a Redis whose pods each run a Sentinel."""
    pods = workload.at.leaf(INSTANCES)
    if workload.runs is None or workload.runs.technology.slug not in _WITH_SENTINELS or pods is None:
        return
    has_sidecar = any(is_sentinel(container) for container in workload.containers if container is not workload.main)
    is_in_chart = workload.item.part[KNOWN_CHART]["values"]["sentinel.enabled"].flag()
    if (has_sidecar or is_in_chart) and isinstance(pods.value, int) and pods.value > 1:
        origin = pods.origin.noted("each pod runs a Sentinel")
        workload.at.state("mode", "sentinel", origin)
        workload.at.state("replication.voters", pods.value, origin)


def state_voters(workloads: Sequence[Workload], objects: Objects) -> None:
    """Set the voters of a search cluster's data nodes to the number of masters, whose majority they depend on."""
    search_nodes = [
        workload
        for workload in workloads
        if workload.runs and workload.runs.technology.slug in _SEARCH and workload.follows is None
    ]
    data_only = [workload for workload in search_nodes if not _is_master_eligible(workload, objects)]
    for data_nodes in data_only:
        master_workloads = [
            workload
            for workload in search_nodes
            if workload.namespace == data_nodes.namespace and workload not in data_only
        ]
        if len(master_workloads) == 1 and isinstance(voters := master_workloads[0].at.stated(INSTANCES), int):
            data_nodes.at.state("replication.voters", voters or None, master_workloads[0].origin.noted("its masters"))


def may_lead(roles: str) -> bool:
    """Return whether the roles of a search node allow it to be elected master."""
    return "master" in roles or "cluster_manager" in roles


def _is_master_eligible(workload: Workload, objects: Objects) -> bool:
    """Return whether the variables of a search node allow it to be elected master."""
    variables = environment_of(workload.main, workload.namespace, objects).variables
    roles = next((variables[name] for name in _ROLES if name in variables), None)
    if roles is not None and roles.is_known:
        return may_lead(roles.text)
    return "node.master" not in variables or variables["node.master"].text != "false"
