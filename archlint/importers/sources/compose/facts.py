"""Drafts what a Compose service declares: instances, health check, memory, deployment and settings."""

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import PurePosixPath

from archlint.importers.drafting import quantities, startup
from archlint.importers.drafting.configuration import (
    settings_in_arguments,
    settings_in_variable,
    without_comments,
    words_of,
)
from archlint.importers.drafting.data_paths import MOVING_VARIABLES, data_folder_of, may_hold_jobs
from archlint.importers.drafting.draft import Component, Statement
from archlint.importers.sources.compose.layers import Layers
from archlint.importers.sources.compose.service import Service
from archlint.importers.sources.compose.volumes import Volume, volume_of
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part
from archlint.production.quantities import docker_bytes

DEFAULT_STOP_GRACE = 10
"""The default `stop_grace_period`, in seconds."""
_DURABLE_BROKERS = frozenset({"kafka", "redpanda", "pulsar", "rabbitmq"})
"""Brokers that people rely on to keep messages on disk."""


def instances_of(service: Service) -> tuple[int, Origin, bool] | None:
    """Return the number of containers, its origin, and whether a file sets it; None if it is unknown.

    Compose starts one container by default.
    """
    mode = service.spec.at("deploy", "mode").known()
    if mode is not None and mode.startswith("global"):
        return None
    for replicas in (service.spec.at("deploy", "replicas"), service.spec["scale"]):
        if replicas and replicas.origin is not None:
            count = replicas.integer()
            return (count, replicas.origin, True) if count is not None and count >= 0 else None
    if service.is_layer:
        return None
    return 1, service.origin.noted("Compose starts one container by default"), False


def is_for_swarm(service: Service) -> bool:
    """Return whether a service has `deploy` settings for several hosts, which only Swarm obeys."""
    deploy = service.spec["deploy"]
    if deploy["mode"] and deploy["mode"].known() != "replicated":  # the default, which people write next to `replicas`
        return True
    return any(deploy[key] for key in ("placement", "endpoint_mode", "update_config", "rollback_config"))


def state_facts(service: Service, component: Component) -> None:
    """Set the health check, restart policy, memory, deployment and start-up of a service."""
    spec = service.spec
    _state_health_check(spec["healthcheck"], component)
    _state_restart(service, component)
    _state_memory(spec, component)
    if component.section == "services":
        _state_deployment(spec, component)
    _state_startup(service, component)


def _state_startup(service: Service, component: Component) -> None:
    """Record what a service's command, variables and image say about its start, its shutdown and its version."""
    spec = service.spec
    image = service.spec["image"]
    variables = {
        name: (known, variable.origin)
        for name, variable in service.environment.items()
        if variable.is_inline and variable.text is not None and (known := variable.text.known)
    }
    startup.state_startup(component, [(word, part.origin) for part, word in service.arguments], variables)
    if service.is_layer:
        return
    if not spec["stop_grace_period"]:
        startup.state_default_grace(component, DEFAULT_STOP_GRACE, "Compose")
    if image.last is None or spec["build"]:
        return
    # Don't fill in variables: one in the image stands for the deployed version, whatever its default is.
    image_as_written = image.last.text()
    startup.state_withdrawn_image(component, image_as_written, image.last.origin)
    if component.section != "services":
        startup.state_moving_tag(component, image_as_written, image.last.origin)


_RESTARTS = {
    "no": "none", "none": "none", "false": "none", "always": "always", "unless-stopped": "always", "any": "always",
    "on-failure": "on-failure",
}  # fmt: skip


def _state_restart(service: Service, component: Component) -> None:
    """Set `restart` from the service's restart policy."""
    policy = service.spec.at("deploy", "restart_policy", "condition")
    restart = policy if policy else service.spec["restart"]
    if restart and restart.origin is not None:
        policy_name = _RESTARTS.get((restart.known() or "").partition(":")[0].strip().lower())
        if policy_name is not None:
            component.state("restart", policy_name, restart.origin)


def state_absences(service: Service, component: Component, *, in_swarm: bool) -> None:
    """Set the fields that follow from omitted settings: the service isn't restarted, or its data isn't persistent."""
    # Docker restarts a container only if it has a restart policy. Swarm always restarts it.
    has_policy = service.spec.at("deploy", "restart_policy") or service.spec["restart"]
    if not (has_policy or in_swarm or is_for_swarm(service) or service.runs_once):
        component.state("restart", "none", service.origin.noted("no `restart` policy, so Docker won't restart it"))
    is_durable_broker = str(component.stated("technology")).partition("@")[0] in _DURABLE_BROKERS
    if component.section == "datastores" or is_durable_broker or may_hold_jobs(component):
        _state_lost_data(service, component)


_NON_DATA_TARGET = re.compile(
    r"docker-entrypoint-initdb|^/(?:etc|run|tmp$|var/run|var/log|backups?|dumps?|scripts?|certs?)\b"
    r"|\.(?!db$|sqlite)\w{2,10}$"
)
"""Targets of mounts for scripts, configuration and dumps. Not folders below `tmp`: Kafka keeps its data in one."""
_EMULATOR_IMAGE = re.compile(r"dynamodb-local|localstack|azurite|emulator|fake|mock", re.IGNORECASE)
"""Images that replace a managed service on a developer's computer."""


def _state_lost_data(service: Service, component: Component) -> None:
    """Set `disk.persistent: false` for a store whose data directory is on no volume."""
    # Compose deletes what a container wrote together with the container.
    spec = service.spec
    # Skip services whose volumes may be declared elsewhere, Swarm services and emulators.
    if spec["volumes_from"] or spec["extends"] or is_for_swarm(service) or _EMULATOR_IMAGE.search(service.image_text):
        return

    mount_paths = [_mount_target(service, item) for item in _persistent_mounts(service)]
    configured_data_paths = [
        variable.text.value
        for key, variable in service.environment.items()
        if variable.text and key.endswith(MOVING_VARIABLES)
    ]
    if any(mount and path.startswith(mount) for mount in mount_paths for path in configured_data_paths):
        return
    if all(mount is not None and _NON_DATA_TARGET.search(mount) for mount in mount_paths):
        component.state("disk.persistent", False, service.origin.noted("no volume holds its data"))
    elif not configured_data_paths and (folder := _unmounted_data_folder(service, mount_paths)):
        component.state("disk.persistent", False, service.origin.noted(f"no named volume holds {folder}"))


def data_mount_paths(service: Service) -> tuple[str, ...] | None:
    """Return where a service mounts volumes that may hold its data. None where that is not known."""
    if service.is_layer or service.spec["volumes_from"]:
        return None
    targets = (_mount_target(service, item) or UNKNOWN_TEXT for item in _persistent_mounts(service))
    return tuple(target for target in targets if not _NON_DATA_TARGET.search(target))


def _persistent_mounts(service: Service) -> list[Part]:
    """Return the entries of `volumes` that can keep what the service writes: not tmpfs, and not read-only."""
    mounts = (item for item in service.spec["volumes"].each() if item["type"].text() != "tmpfs")
    return [item for item in mounts if _keeps_writes(volume_of(item, service.spec.scope.known), service)]


def _keeps_writes(mount: Volume, service: Service) -> bool:
    is_in_memory = service.named_volumes[mount.source].at("driver_opts", "type").known() == "tmpfs"
    return not mount.is_read_only and not is_in_memory


def _unmounted_data_folder(service: Service, targets: list[str | None]) -> str | None:
    """Return a well-known image's default data folder if it is certainly in use and on no named volume, or None.

    An anonymous volume keeps nothing: after `docker compose down` the next container gets a new one. These images
    declare such a volume, which also hides a mount of a parent folder.
    """
    spec = service.spec
    folder = data_folder_of(service.image_text)
    if folder is None or any(spec[key] for key in ("command", "entrypoint", "env_file", "configs", "build")):
        return None
    for item, target in zip(_persistent_mounts(service), targets, strict=True):
        # An unknown mount may hold the data, and a MySQL configuration may move it.
        if target is None or target.startswith("/etc/mysql"):
            return None
        # In the short syntax, an anonymous volume is just the target path.
        is_named = item["source"] if item.is_mapping else item.text() != target
        mount = PurePosixPath(target)
        if is_named and mount.is_relative_to(folder.volume) and folder.overlaps(mount):
            return None
    return str(folder.path)


def _mount_target(service: Service, item: Part) -> str | None:
    """Return the path in the container of a mount, or None if a variable hides it."""
    return volume_of(item, service.spec.scope.known).target or None


def _state_health_check(check: Layers, statement: Statement) -> None:
    """Set the interval, timeout, start period and retries of a health check, or `none` if it is disabled."""
    if not check:
        return
    test = check["test"]
    disabled = check["disable"]
    words = [item.text() for item in test.last.each()] if test.last is not None else []
    if disabled.flag() or test.known() == "NONE" or words[:1] == ["NONE"]:
        origin = (disabled if disabled.flag() else test).origin
        if origin is not None:
            statement.state("health_check", "none", origin)
        return
    for field, key in (("interval", "interval"), ("timeout", "timeout"), ("startup_grace", "start_period")):
        _state_duration(check[key], statement, f"health_check.{field}")
    failures = check["retries"]
    count = failures.integer()
    if count and count > 0 and failures.origin is not None:
        statement.state("health_check.failures", count, failures.origin)


def _state_duration(stated: Layers, statement: Statement, field: str) -> None:
    """Set `field` from a Compose duration such as "30s", if it is known and not zero."""
    text = stated.known()
    seconds = None if text is None else quantities.seconds_of(text)
    if seconds and stated.origin is not None:
        statement.state(field, quantities.duration(seconds), stated.origin)


def _state_memory(spec: Layers, statement: Statement) -> None:
    """Set the memory limit from `deploy.resources` or `mem_limit`."""
    for limit in (spec.at("deploy", "resources", "limits", "memory"), spec["mem_limit"]):
        size = docker_bytes(limit.known() or "")
        if size and limit.origin is not None:
            statement.state("memory.limit", quantities.size(size), limit.origin)
            return


def _state_deployment(spec: Layers, statement: Statement) -> None:
    """Set the drain time, and the strategy and batch size of a rollout from `update_config`."""
    _state_duration(spec["stop_grace_period"], statement, "deploy.drain")
    update = spec.at("deploy", "update_config")
    order = update["order"]
    parallelism = update["parallelism"]
    count = parallelism.integer()
    if not update or update.origin is None:
        return
    is_at_once = count == 0 and order.known() != "start-first"  # 0 stands for all containers
    statement.state("deploy.strategy", "recreate" if is_at_once else "rolling", update.origin)
    if count and count > 0 and parallelism.origin is not None:
        starts_first = order.known() == "start-first"
        statement.state("deploy.max_surge" if starts_first else "deploy.max_unavailable", count, parallelism.origin)
        if starts_first and order.origin is not None:
            statement.state("deploy.max_unavailable", 0, order.origin)


def settings_of(service: Service, slug: str) -> Iterator[tuple[str, str | int, Origin]]:
    """Yield the key, value and origin of each known setting of the technology in a service's variables and command."""
    for variable in service.environment.values():
        value = variable.text.known if variable.text is not None else None
        if value is not None:
            for key, setting in settings_in_variable(slug, service.image_text, variable.key, value):
                yield key, setting, variable.origin
    parts = [part for part, _ in service.arguments]
    words = service.words
    if len(words) > 2 and words[0].endswith("sh") and words[1].endswith("c"):  # `sh -c SCRIPT`
        words = words_of([without_comments(words[2])])
        parts = [parts[2]] * len(words)
    for index, key, setting in settings_in_arguments(slug, words):
        yield key, setting, parts[index].origin
