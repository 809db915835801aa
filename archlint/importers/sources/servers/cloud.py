"""Reads the managed engine or the containers of a cloud resource."""

from __future__ import annotations

import re
from collections.abc import Iterator

from msgspec.structs import replace

from archlint.importers.drafting.task_definitions import TASK_DEFINITION
from archlint.importers.drafting.technologies import RESOURCES, of_image
from archlint.importers.sources.cloud.aws_tasks import containers
from archlint.importers.sources.cloud.programs import program_of_container
from archlint.importers.sources.servers.containers import nested_servers, server_of, text_of, with_storage
from archlint.production.images import Image
from archlint.production.parts import UNKNOWN_TEXT
from archlint.production.resources import Resource
from archlint.production.servers import DataMount, Server
from archlint.production.store_versions import StoreVersion, engine_named
from archlint.production.stores import store_at
from archlint.production.values import Value, plain

_VERSIONS = (
    "engine_version",
    "major_engine_version",
    "database_version",
    "kafka_version",
    "redis_version",
    "elasticsearch_version",
    "mongo_server_version",
)
_ENGINE_IN_VERSION = re.compile(r"[a-z]{1,20}(?=_)")
"""Matches the engine in a version such as `POSTGRES_16` or `OpenSearch_2.11`."""


def servers_of_resource(resource: Resource) -> list[Server]:
    if resource.type == TASK_DEFINITION:
        return list(_task_containers(resource))
    if engine := _managed_engine(resource):
        return [engine]
    # A job only uses a store's image as a client.
    return [] if resource.type.endswith("_job") else list(nested_servers(resource.body.part))


def _managed_engine(resource: Resource) -> Server | None:
    """Return the engine of a managed store, whose version may be absent, or None for other resources."""
    store = store_at(resource.address)
    slug = RESOURCES.get(resource.type, "")
    # Elsewhere, such as on a key or a secret, a plain `version` is no engine's.
    is_database = store is not None and store.kind == "database"
    written = resource.get(*_VERSIONS, *(["version"] if is_database else []))
    if store is None and not (written and resource.type.endswith(("_cluster", "_instance", "_server", "_group"))):
        return None
    if resource.type.endswith(("_option_group", "_parameter_group")) or written.part.is_mapping:
        return None
    tag = UNKNOWN_TEXT if written.is_hidden else (written.text() or "").lower()
    engine = (resource.get("engine", "engine_type").text() or "").lower()
    names = (*_ENGINE_IN_VERSION.findall(tag)[:1], engine, engine.partition("-")[0], slug)
    technology = next(filter(None, map(engine_named, names)), "")
    return Server("", (str(written.part.name),), written.part, StoreVersion(technology, Image(tag=tag)))


def _task_containers(task: Resource) -> Iterator[Server]:
    """Yield a server for each essential container of an ECS task definition."""
    for container in containers(task):
        if container.get("essential").flag() is False:
            continue
        image = container.get("image").part
        name = container.get("name").text() or ""
        server = server_of(name, ("container_definitions", str(image.name)), image, of_image(text_of(image)))
        if server.is_store:
            mounts = dict(_persistent_mounts(task, container))
            points = container.get("mount_points", "mountPoints")
            knows_mounts = all(point.get("container_path", "containerPath").text() for point in points.blocks())
            program = replace(program_of_container(container), volumes=tuple(mounts) if knows_mounts else None)
            # A container without ports that runs a script is a one-off task or a helper.
            server = with_storage(server, program, mounts, is_sidecar=True)
        yield server


def _persistent_mounts(task: Resource, container: Value) -> Iterator[tuple[str, DataMount]]:
    """Yield the path and the mount of each EFS volume or host folder of a container."""
    sources = {}
    for volume in task.get("volume", "volumes").blocks():
        if source := volume.get("efs_volume_configuration", "host_path", "host"):
            sources[volume.get("name").text()] = repr(plain(source.part))
    for point in container.get("mount_points", "mountPoints").blocks():
        target = point.get("container_path", "containerPath").text()
        name = point.get("source_volume", "sourceVolume").text()
        if target and name in sources:
            yield target, DataMount(sources[name], point.part.with_value(None))
