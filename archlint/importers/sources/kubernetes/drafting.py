"""Turns the Kubernetes objects of an import into the components of a draft."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import PurePosixPath

from archlint.importers.drafting.data_paths import MOVING_VARIABLES, data_folder_of, may_hold_jobs
from archlint.importers.drafting.draft import INSTANCES, Draft
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.quantities import duration, size
from archlint.importers.drafting.verdicts import state_verdicts
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.kubernetes import operators
from archlint.importers.sources.kubernetes.amounts import amount, count_or_share
from archlint.importers.sources.kubernetes.configuration import (
    hosts_of,
    recognise_stores,
    state_calls,
)
from archlint.importers.sources.kubernetes.cron import interval
from archlint.importers.sources.kubernetes.data_directories import data_directory_of
from archlint.importers.sources.kubernetes.directory import Directory, register_services, register_workloads
from archlint.importers.sources.kubernetes.dump_jobs import state_dumps
from archlint.importers.sources.kubernetes.entries import register_public_hosts, state_entries, state_served
from archlint.importers.sources.kubernetes.grouped_notes import note_objects
from archlint.importers.sources.kubernetes.kinds import may_start_pods, note_duplicates, note_unknown_kinds
from archlint.importers.sources.kubernetes.lifecycle import state_lifecycle, state_unordered_migrations
from archlint.importers.sources.kubernetes.members import (
    state_chart_replication,
    state_fixed_primary,
    state_sentinels,
    state_standalone,
    state_unreplicated,
    state_voters,
)
from archlint.importers.sources.kubernetes.merging import merge_workloads
from archlint.importers.sources.kubernetes.naming import assign_names
from archlint.importers.sources.kubernetes.nodes import state_claims, state_host_port, state_spot
from archlint.importers.sources.kubernetes.operators.resource import DraftContext
from archlint.importers.sources.kubernetes.pods import LimitRangeDefaults, state_pod
from archlint.importers.sources.kubernetes.programs import TEMPORARY_VOLUME_TYPES, program_of
from archlint.importers.sources.kubernetes.retried_writes import state_retried_writes
from archlint.importers.sources.kubernetes.scaling import (
    Scaling,
    blocking_field,
    state_autoscaling,
    state_budget,
    state_budgets,
    state_scaling,
)
from archlint.importers.sources.kubernetes.settings import hides_settings, state_settings, state_shared_heap
from archlint.importers.sources.kubernetes.triggers import state_consumers
from archlint.importers.sources.kubernetes.unselected import state_unselected
from archlint.importers.sources.kubernetes.workloads import Workload, workloads_of
from archlint.production import workloads as deployed
from archlint.production.certainty import is_certain, is_whole
from archlint.production.model import Production, data_directories_of
from archlint.production.objects import Objects
from archlint.production.parts import Part
from archlint.production.selectors import Labelled
from archlint.production.verdicts import NoEffect
from archlint.production.verdicts.misplaced import misplaced_keys
from archlint.production.verdicts.strays import Strays, unrequested
from archlint.production.verdicts.unread_values import unread_values
from archlint.production.workloads import ROLLOUT, WORKING
lazy from archlint.importers.sources.kubernetes.mutations import retract_supplied_absences

_STRATEGIES = {"RollingUpdate": "rolling", "Rolling": "rolling", "Recreate": "recreate"}
_TIME_LIMIT = re.compile(
    r"timeout|deadline|--max-time|\b(?:curl\b.{0,500}? -[a-zA-Z]{0,9}m|wget\b.{0,500}? -q?T) ?[\d$]", re.S
)
_TEMPORARY_DATA_FOLDER = re.compile(r"(?:--dbpath|--datadir|PGDATA|path\.data|-D)[= ]/(?:tmp|dev/shm)\b")
"""A store that is told to keep its data there is meant to lose it."""
_MUTATING_POLICIES = (
    "ClusterPolicy.kyverno.io",
    "Policy.kyverno.io",
    "MutatingPolicy.policies.kyverno.io",
    "NamespacedMutatingPolicy.policies.kyverno.io",
    "Assign.mutations.gatekeeper.sh",
    "ModifySet.mutations.gatekeeper.sh",
    "MutatingAdmissionPolicy",
)
_PART_OF = "app.kubernetes.io/part-of"


def draft_objects(
    objects: Objects, draft: Draft, repositories: Sequence[Repository], *, is_all_read: bool = True
) -> None:
    """Write the components, fields, edges and notes of all objects into the draft.

    `is_all_read` says that no deployment file was left unread, so what is absent here really is absent.
    """
    workloads = workloads_of(objects, repositories)
    recognise_stores(workloads, objects)
    draft.production.add(Production(objects, workloads=list(workloads)))
    workloads = _without_toolboxes(workloads, draft)
    pods = Labelled(
        (workload.namespace, workload.labels, workload) for workload in workloads if workload.section != "jobs"
    )
    merge_workloads(workloads, objects, pods)

    resources = operators.resources_of(objects)
    versions = _group_versions(workloads)
    assign_names([*(group[0] for group in versions), *resources])
    for first, *others in versions:
        first.component = draft.component(first.section, first.name, first.origin, first.address)
        for other in others:
            other.name = first.name
            other.component = first.component

    shows_all_pods = is_all_read and draft.is_whole and not any(map(may_start_pods, objects.kinds))
    strays = Strays(pods, objects, is_all_read=shows_all_pods)
    scaling = Scaling(objects, workloads, strays, draft)
    _state_components(versions, scaling, strays, objects, unread_values(draft.production.charts, workloads))
    state_voters(workloads, objects)
    state_unordered_migrations(workloads)
    state_budgets(objects, workloads, pods, strays, draft)
    if policies := list(objects.of(*_MUTATING_POLICIES)):
        retract_supplied_absences((group[0] for group in versions), policies, objects)

    # Host names must resolve before any edge is drafted.
    directory = Directory()
    operators.register_services(resources, directory)
    register_workloads(directory, workloads)
    taken_names = {workload.name for workload in workloads} | {resource.name for resource in resources}
    unselected = register_services(directory, objects, pods, taken_names, draft)
    draft.resolve_by(directory.component)
    operators.draft_components(resources, DraftContext(objects, directory, draft))
    register_public_hosts(objects, directory)
    state_unselected(unselected, objects, directory, draft, is_all_read=is_all_read)

    _draft_calls(workloads, objects, directory, draft)
    for group in versions:
        _draft_program(group, objects, directory, draft)
    state_consumers(objects, workloads, directory, draft)
    state_entries(objects, workloads, directory, draft)
    state_retried_writes(objects, directory, draft)
    state_served(objects, workloads, pods, draft)
    _draft_autoscaler_targets(scaling, draft)
    if not workloads and not resources:
        _draft_blocking_budgets(objects, draft)

    _note_selector_mismatches(workloads, draft)
    _note_unknown_strategies(workloads, draft)
    _state_system_name(workloads, draft)
    note_objects(
        draft, objects.templates, "is a template and must be rendered first", "are templates and must be rendered first"
    )
    note_duplicates(objects, draft)
    note_unknown_kinds(objects, draft)

    # These components may have settings that the files don't show.
    draft.configured -= {
        workload.name for workload in workloads if workload.is_store and hides_settings(workload, objects)
    }
    draft.configured -= {resource.name for resource in resources if not is_certain(resource.spec)}


def _draft_calls(workloads: Sequence[Workload], objects: Objects, directory: Directory, draft: Draft) -> None:
    """Add the calls that the workloads' settings show, and record the operations tools, dump jobs and hosts."""
    operations_tools = {workload.name for workload in workloads if workload.is_for_operators}
    draft.tools.update(operations_tools)
    for workload in workloads:
        state_calls(workload, directory, objects, operations_tools, draft)
    state_dumps(workloads, draft)
    draft.production.hosts += (host for workload in workloads for host in hosts_of(workload, directory, objects))


def _draft_program(group: Sequence[Workload], objects: Objects, directory: Directory, draft: Draft) -> None:
    """Record the program of one component's workloads and, for a store, its replication and data directories."""
    first = group[0]
    program = program_of(first, objects, directory)
    draft.production.programs.append(program)
    state_unreplicated(group, program, objects)
    if not first.is_store:
        return
    state_chart_replication(first)
    state_sentinels(first)
    for version in group:
        version_program = program if version is first else program_of(version, objects, directory)
        if data := data_directory_of(first.at, version, version_program, objects):
            data_directories_of(draft.production).append(data)


def _without_toolboxes(workloads: list[Workload], draft: Draft) -> list[Workload]:
    """Return the workloads without the single pods that only sleep, and add a note on those."""
    note_objects(
        draft,
        [workload.item for workload in workloads if workload.is_toolbox],
        "is ignored because it only sleeps",
        "are ignored because they only sleep",
    )
    return [workload for workload in workloads if not workload.is_toolbox]


def _group_versions(workloads: Sequence[Workload]) -> list[list[Workload]]:
    """Group the workloads by component, with the representative first, and set that one's preferred name."""
    versions = {workload: [workload] for workload in workloads if workload.follows is None}
    for workload in workloads:
        if workload.follows is not None:
            versions[workload.follows].append(workload)
    for first in versions:
        first.name = first.service or first.item.name
    return list(versions.values())


def _state_components(
    versions: Iterable[Sequence[Workload]],
    scaling: Scaling,
    strays: Strays[Workload],
    objects: Objects,
    unread: Mapping[deployed.Workload, list[NoEffect]],
) -> None:
    """Set the fields of each workload's component: scaling, technology, deploy, disk, settings, pod and owner.

    Each group in `versions` is one component, represented by its first workload. `strays` finds selectors that match
    nothing, and `unread` has the Helm values that a workload's chart ignores.
    """
    defaults: dict[str, LimitRangeDefaults] = {}
    for group in versions:
        first = group[0]
        state_scaling(group, scaling)
        if first.runs is not None:
            first.at.state("technology", first.runs.technology.technology, first.runs.origin)
        if first.section == "clients":
            note = first.origin.noted("a load generator in place of users")
            first.at.state("description", "a load generator in place of users", note)
            continue
        if first.section == "jobs":
            _state_job(first)
        else:
            _state_deploy(first)
            state_spot(first)
            _state_disk(first, objects)
            state_settings(first, objects)
            state_standalone(group, objects)
            state_fixed_primary(first, objects)
        if first.namespace not in defaults:
            defaults[first.namespace] = LimitRangeDefaults(objects, first.namespace)
        state_claims(first, objects)
        state_host_port(first)
        state_lifecycle(first)
        state_shared_heap(first, objects)
        state_pod(first, defaults[first.namespace])
        state_verdicts(first.at, _ineffective_settings(first, scaling, strays, defaults[first.namespace]))
        state_verdicts(first.at, (*unread.get(first, ()), *misplaced_keys(first)))
        _state_owner(first)


def _ineffective_settings(
    workload: Workload, scaling: Scaling, strays: Strays[Workload], defaults: LimitRangeDefaults
) -> Iterator[NoEffect]:
    """Yield the autoscaling and placement settings of a workload that have no effect, where that matters."""
    scaler = scaling.of(workload)
    bounds = scaling.bounds(workload)
    # A utilisation target needs a resource request. `requests: none` already reports that all are missing.
    if scaler is not None and scaler.least != scaler.most and workload.at.stated("scheduling.requests") != "none":
        targets_without_default = (
            (resource, container) for resource, container in scaler.shares if defaults.get("requests", resource) is None
        )
        yield from unrequested(workload, targets_without_default)
    # Placement rules only matter if there can be several pods.
    if bounds is not None and bounds.most not in (0, 1):
        yield from strays.placement(workload)


def _state_job(workload: Workload) -> None:
    """Set the deadline and restarts of a Job or CronJob, and the schedule and overlap of a CronJob."""
    spec = workload.item.spec
    component = workload.at
    job = spec.at("jobTemplate", "spec") if workload.kind == "CronJob" else spec
    deadline = job["activeDeadlineSeconds"]
    if (seconds := deadline.integer()) is not None and seconds > 0:
        component.state("duration_max", duration(seconds), deadline.origin)
    limit = job["backoffLimitPerIndex"] or job["backoffLimit"]
    restarts = job.at("template", "spec", "restartPolicy")
    if (retries := limit.integer()) is not None:
        component.state("restart", "on-failure" if retries else "none", limit.origin)
    elif limit or not is_certain(limit):
        component.entry("settings", "backoffLimit", "unknown", limit.origin)
    elif restarts.text() == "OnFailure":
        component.state("restart", "on-failure", restarts.origin)
    if workload.kind != "CronJob" or spec["suspend"].flag():
        return
    _state_schedule(workload, has_deadline=bool(deadline))


def _state_schedule(workload: Workload, *, has_deadline: bool) -> None:
    """Set a CronJob's schedule and overlap, and `timeout: none` if a hung run would block all later ones."""
    spec = workload.item.spec
    component = workload.at
    schedule = spec["schedule"]
    policy = spec["concurrencyPolicy"]
    text = schedule.text()
    component.state("every", interval(text) if text else None, schedule.origin)
    component.state("at", text, schedule.origin)
    origin = policy.origin if policy else workload.origin.without("concurrencyPolicy")
    component.state("overlap", policy.text() in (None, "Allow") if is_certain(policy) else None, origin)
    if policy.text() == "Forbid" and not has_deadline and not _may_end_itself(workload):
        component.state("timeout", "none", policy.origin.noted("no activeDeadlineSeconds"))


def _may_end_itself(workload: Workload) -> bool:
    """Return whether a job's pod may have a time limit: a deadline, a probe, or a command such as `timeout`."""
    is_stopped = workload.pod["activeDeadlineSeconds"] or workload.main["livenessProbe"]
    return bool(is_stopped) or not workload.containers or bool(_TIME_LIMIT.search(_command_of(workload)))


def _command_of(workload: Workload) -> str:
    """Return the command and arguments of the main container as one text."""
    return " ".join(part.text() or "" for key in ("command", "args") for part in workload.main[key].each())


def _state_deploy(workload: Workload) -> None:
    """Set the rollout strategy of a workload, with `max_unavailable` and `max_surge`."""
    component = workload.at
    spec = workload.item.spec
    strategy = spec["strategy"] if spec["strategy"] else spec["updateStrategy"]
    if workload.kind == ROLLOUT:
        for key, word in (("canary", "canary"), ("blueGreen", "blue-green")):
            if strategy[key]:
                component.state("deploy.strategy", word, strategy[key].origin)
        rolling = strategy["canary"]
    else:
        kind = strategy["type"]
        component.state("deploy.strategy", _STRATEGIES.get(kind.text() or ""), kind.origin)
        if kind.text() in ("Recreate", "OnDelete"):
            return
        rolling = strategy.first("rollingUpdate", "rollingParams")
    for field, key in (("max_unavailable", "maxUnavailable"), ("max_surge", "maxSurge")):
        component.state(f"deploy.{field}", count_or_share(rolling[key]), rolling[key].origin)


def _state_disk(workload: Workload, objects: Objects) -> None:
    """Set the size of a store's largest volume, and `disk.persistent: false` if no volume holds its data."""
    if not workload.is_store:
        return
    claims = _claim_specs(workload, objects)
    are_all_volumes_known = is_whole(workload.item.spec["volumeClaimTemplates"]) and is_whole(workload.pod["volumes"])
    if (
        (workload.section == "datastores" or may_hold_jobs(workload.at))
        and are_all_volumes_known
        and not any(claims)
        and workload.at.stated("disk.persistent") is None
    ):
        _state_lost_data(workload)
    elif are_all_volumes_known and (folder := _unmounted_data_folder(workload)):
        origin = workload.main["volumeMounts"].origin.noted(f"no volume holds {folder}")
        workload.at.state("disk.persistent", False, origin)

    sizes = []
    for claim in claims:
        part = _requested_storage(claim)
        if byte_count := amount(part):
            sizes.append((byte_count, part))
    if sizes:
        byte_count, part = max(sizes, key=lambda pair: pair[0])
        workload.at.state("disk.size", size(int(byte_count)), part.origin)


def _claim_specs(workload: Workload, objects: Objects) -> list[Part]:
    """Return the specs of a workload's claim templates, named claims and ephemeral claims. Some may be absent parts."""
    claims = [claim["spec"] for claim in workload.item.spec["volumeClaimTemplates"].each()]
    for volume in workload.pod["volumes"].each():
        name = volume["persistentVolumeClaim"]["claimName"].text()
        claim_object = objects.find("PersistentVolumeClaim", workload.namespace, name) if name else None
        if claim_object is not None:
            claims.append(claim_object.spec)
        claims.append(volume["ephemeral"]["volumeClaimTemplate"]["spec"])
    return claims


def _state_lost_data(workload: Workload) -> None:
    """Set `disk.persistent: false` if all volumes of a pod are temporary; a `hostPath`, for example, is not.

    If its data folder is set to a temporary path on purpose, also set `tier: best-effort`.
    """
    volumes = list(workload.pod["volumes"].each())
    kinds = {key for volume in volumes for key, _ in volume.items() if key != "name"}
    variables = (f"{variable['name'].text()}={variable['value'].text()}" for variable in workload.main["env"].each())
    if kinds <= TEMPORARY_VOLUME_TYPES:
        if any(map(_TEMPORARY_DATA_FOLDER.search, (_command_of(workload), *variables))):
            workload.at.state("tier", "best-effort", workload.main.origin.noted("its data folder is temporary"))
        empty = next((volume["emptyDir"] for volume in volumes if volume["emptyDir"]), None)
        origin = workload.origin.noted("no volume") if empty is None else empty.origin
        workload.at.state("disk.persistent", False, origin)


def _unmounted_data_folder(workload: Workload) -> str | None:
    """Return the data folder of a well-known image if nothing can have moved it and all mounts are elsewhere."""
    main = workload.main
    folder = data_folder_of(workload.image)
    is_moved = any((variable["name"].text() or "").endswith(MOVING_VARIABLES) for variable in main["env"].each())
    may_be_moved = is_moved or any(main[key] for key in ("command", "args", "envFrom"))
    if not folder or may_be_moved or not is_certain(main):
        return None
    paths = [PurePosixPath(mount["mountPath"].text() or "/") for mount in main["volumeMounts"].each()]
    for path in paths:
        # A mounted MySQL configuration may move the data.
        if folder.overlaps(path) or path.is_relative_to("/etc/mysql"):
            return None
    return str(folder.path) if paths else None


def _requested_storage(claim: Part) -> Part:
    return claim["resources"]["requests"]["storage"]


def _state_owner(workload: Workload) -> None:
    """Set the owner from a label or annotation `owner` or `team`."""
    for place in ("labels", "annotations"):
        for key in ("owner", "team"):
            part = workload.item.part["metadata"][place][key]
            if part.text() and workload.at.stated("owner") is None:
                workload.at.state("owner", part.text(), part.origin)


def _draft_autoscaler_targets(scaling: Scaling, draft: Draft) -> None:
    """Add a service for the target of each autoscaler, if the files have autoscalers but no workloads."""
    for (_, kind, target), scaler in scaling.targets.items():
        name = as_name(target)
        if not name:
            continue
        component = draft.component("services", name, scaler.origin.noted(f"it scales the {kind} {name}"))
        if component.stated(INSTANCES) is None:
            most = scaler.most if scaler.most is not None else scaler.least
            component.state(f"{INSTANCES}.min", scaler.least, origin=scaler.at_least)
            component.state(f"{INSTANCES}.max", most, origin=scaler.at_most)
            state_autoscaling(component, scaler)


def _draft_blocking_budgets(objects: Objects, draft: Draft) -> None:
    """Add a service for each disruption budget that allows no eviction. It is for files without workloads."""
    for budget in objects.of("PodDisruptionBudget"):
        name = as_name(budget.name)
        if name and draft.find(name) is None and blocking_field(budget) is not None:
            origin = budget.origin.noted("selected by a PodDisruptionBudget, but not defined in any file")
            state_budget(draft.component("services", name, origin), budget)


def _note_selector_mismatches(workloads: Sequence[Workload], draft: Draft) -> None:
    """Add a note on workloads whose selector does not match their own pods, which the cluster rejects."""
    mismatched = [
        workload.item
        for workload in workloads
        if workload.kind not in WORKING
        and workload.template["spec"]
        and is_certain(workload.pod_labels)
        and is_certain(workload.item.spec["selector"])
        and (selector := workload.selector) is not None
        and not selector.selects(workload.labels)
    ]
    note_objects(
        draft,
        mismatched,
        "has a selector that doesn't match its own pod labels",
        "have selectors that don't match their own pod labels",
    )


def _note_unknown_strategies(workloads: Sequence[Workload], draft: Draft) -> None:
    """Add a note on Deployments whose strategy Kubernetes does not know."""
    unknown = [
        workload.item
        for workload in workloads
        if workload.kind in ("Deployment", "DeploymentConfig")
        and (word := workload.item.spec["strategy"]["type"].text()) is not None
        and word not in _STRATEGIES
        and is_certain(workload.item.spec["strategy"]["type"])
    ]
    plural = "have an invalid deployment strategy, so Kubernetes never updates them"
    note_objects(draft, unknown, "has an invalid deployment strategy, so Kubernetes never updates it", plural)


def _state_system_name(workloads: Sequence[Workload], draft: Draft) -> None:
    """Set the system's name if all workloads have the same `app.kubernetes.io/part-of` label."""
    parts = [workload.item.part["metadata"]["labels"][_PART_OF] for workload in workloads]
    names = {part.text() for part in parts}
    if len(names) == 1 and parts[0].text():
        draft.top.state("system.name", parts[0].text(), parts[0].origin)
