"""Describes a Compose project for the checks of changes: its services, their volumes, and the hosts that they name."""

from __future__ import annotations

import os
import posixpath
import re
from collections.abc import Iterator, Mapping

from archlint.files.paths import with_slashes
from archlint.importers.drafting.addresses import configured_addresses
from archlint.importers.drafting.data_paths import is_data_path
from archlint.importers.drafting.resources import Cloud
from archlint.importers.reading.expanded import placed
from archlint.importers.sources.compose.connections import HostDirectory, extra_hosts
from archlint.importers.sources.compose.interpolation import program_text
from archlint.importers.sources.compose.layers import Layers
from archlint.importers.sources.compose.mounts import mounted_dump_scripts, mounted_files
from archlint.importers.sources.compose.project import Project
from archlint.importers.sources.compose.service import Service
from archlint.importers.sources.compose.volumes import Volume, volume_of
from archlint.knowledge.words import word_set
from archlint.production.documents import COMPOSE_FILE, Document
from archlint.production.identity import COMPOSE, PROJECT_NAME, Address
from archlint.production.inputs import Inputs
from archlint.production.model import Production, Reference, documents_of, reference_finders_of
from archlint.production.parts import UNKNOWN, UNKNOWN_TEXT, Origin, Part, PartlyKnown, gaps_of
from archlint.production.resources import ComposeService, Resource
from archlint.production.values import Value
lazy from archlint.importers.sources.compose.references import references_in

_SETTINGS = (
    "hostname",
    "restart",
    "deploy",
    "mem_limit",
    "cpus",
    "shm_size",
    "stop_grace_period",
    "logging",
    "depends_on",
)
_SYSTEM_PATH = re.compile(r"/(?:$|(?:proc|sys|dev|run|tmp|var/run|lib/modules|etc/(?:localtime|timezone))(?:/|$))")
_FILE = re.compile(
    r"(?:[^/]\.(?!(?:com|org|net|io)$)[a-z]\w{1,9}|/\.env|/id_\w+|_keys|_hosts|[a-z]file|passwd|crontab)$"
)


def deployed(
    project: Project, scope: str, services: Mapping[str, Service], directory: HostDirectory, *, in_swarm: bool
) -> Production:
    """Return the resources, settings and host references of a project's services and volumes."""
    production = Production()
    documents_of(production).extend(Document(COMPOSE_FILE, part) for file in project.files for part in file.documents)
    for key, service in services.items():
        address = Address(COMPOSE, scope, "service", key)
        untagged_image = service.image_text.rpartition(":")[0] or service.image_text or key
        identity = _identity(service, untagged_image)
        resource = ComposeService(
            id="",
            type=address.type,
            label=key,
            scope="",
            body=identity,
            origin=service.origin,
            is_complete=True,
            address=address,
        )
        resource.scaling = None if in_swarm else _scaling(service)
        production.resources.append(resource)
        production.inputs.append(Inputs(address, _settings(service, project), service.origin))
        for path, body, origin in _volumes(service, project):
            # A volume is identified by its service and mount path, because its name is what may change.
            volume = Address(COMPOSE, scope, "volume", key, path)
            production.resources.append(_make_resource(volume, {**body, "image": untagged_image}, origin))
        production.hosts += (
            Reference(address, "host", host, origin, directory.resolves(host, service))
            for host, origin in _hosts(service)
            if host not in extra_hosts(service)
        )
    finders = reference_finders_of(production)
    finders.append(lambda: references_in(project, scope, services, directory, in_swarm=in_swarm))
    return production


def _identity(service: Service, image: str) -> Value:
    """Return what a service runs: its image and command, and its build folder if it names no image."""
    program: dict[str, object] = {"image": image, "command": service.words}
    folder = service.spec["build"].known() or service.spec.at("build", "context").known()
    if folder and not service.image_text:
        program["build"] = posixpath.normpath(with_slashes(folder))
    return Value(placed(program, service.origin), Cloud())


def _make_resource(address: Address, body: Mapping[str, object], origin: Origin) -> Resource:
    return Resource(
        id="",
        type=address.type,
        label=address.name,
        scope="",
        body=Value(placed(body, origin), Cloud()),
        origin=origin,
        is_complete=True,
        address=address,
    )


def _scaling(service: Service) -> Part:
    """Return a service's replica count, and what prevents a second replica: a fixed container name or host port."""
    spec = service.spec
    settings = {
        "deploy": {"replicas": _scalar(spec.at("deploy", "replicas") or spec["scale"])},
        "container_name": spec["container_name"].last,
        "ports": service.fixed_port,
    }
    return placed(settings, service.origin)


def _settings(service: Service, project: Project) -> Part:
    """Return a service's safeguards, limits, ports and mounted files. Record those files as inputs too."""
    spec = service.spec
    settings = {key: _merge_layers(spec[key]) for key in _SETTINGS if spec[key]}
    if service.image is not None:
        settings["image"] = placed(program_text(service.image), spec["image"].origin or service.origin)
    if spec["healthcheck"]:
        settings["healthcheck"] = _health_check(spec["healthcheck"])
    if spec.at("deploy", "restart_policy"):
        settings["restart"] = "by its policy"
    if count := _scalar(spec.at("deploy", "replicas") or spec["scale"]):
        settings["replicas"] = count

    words = [part.with_value(word) for part, word in service.arguments]
    settings["command"] = placed(words, spec["command"].origin or service.origin)
    settings["networks"] = list(service.networks or ["default"])
    # An env file may hold secrets, so only its switches count.
    settings["environment"] = {
        name: placed((variable.text and variable.text.known) or UNKNOWN, variable.origin)
        for name, variable in service.environment.items()
        if variable.is_inline or (variable.text and variable.text.value.lower() in word_set("value of a switch"))
    }
    settings["ports"] = [{"target_port": _target_port(item)} for item in spec["ports"].each()]

    configs = project.section("configs")
    for file in (*mounted_files(service, configs), *mounted_dump_scripts(service, configs)):
        settings[os.path.basename(file.name)] = placed(file.text, Origin(file, 0, 0))
        real_path = service.sources.opened.tree.real(file.path or file.name)
        service.sources.inventory.inputs.add(real_path)
    return placed(settings, service.origin)


def _health_check(check: Layers) -> object:
    """Return a health check as one nested value, with the words of its `test`."""
    test = check["test"].last
    if check.last is None or test is None or not test.is_list:
        return _merge_layers(check)
    fields = {key: _merge_layers(inner) for key, inner in check.items()}
    words = [text.value if (text := check.scope.text(word)) else UNKNOWN for word in test.each()]
    return placed(fields | {"test": placed(words, test.origin)}, check.last.origin)


def _target_port(item: Part) -> Part:
    """Return the container's port from an entry of `ports`."""
    return item["target"] or item.with_value((item.text() or "").rpartition(":")[2])


def _merge_layers(value: Layers) -> object:
    """Return a layered value as one nested value, without `replicas`."""
    if value.last is None or not value.last.is_mapping:
        return _scalar(value)
    # `replicas` has two spellings, so the caller adds it separately.
    return placed({key: _merge_layers(inner) for key, inner in value.items() if key != "replicas"}, value.last.origin)


def _scalar(value: Layers) -> Part | None:
    """Return a layered scalar as a `Part`, unknown if a variable hides it; None if it isn't set."""
    return placed(value.known() or UNKNOWN, value.origin) if value and value.origin else None


def _hosts(service: Service) -> Iterator[tuple[str, Origin]]:
    """Yield each host that the environment variables of a service name, with its origin."""
    for variable in service.environment.values():
        if variable.text is not None:
            for address in configured_addresses(variable.key, variable.text.value):
                yield address.host, variable.origin


def _volumes(service: Service, project: Project) -> Iterator[tuple[str, dict[str, str], Origin]]:
    """Yield the mount path, description and origin of each named volume and host folder of a service.

    What certainly holds data has a `name`, and other mounts have a `folder`. `source` is a host path as it is written.
    """
    mounts = {}
    for item in service.spec["volumes"].each():
        mount = volume_of(item, project.scope.deployed_path)
        mounts[posixpath.normpath(mount.target).replace(UNKNOWN_TEXT, "*")] = mount, item  # the last file wins
    for target, (mount, item) in mounts.items():
        body = {"read_only": "true"} if mount.is_read_only else {}
        if (volume := project.section("volumes")[mount.source]).parts:
            device = {"source": UNKNOWN_TEXT} if volume.at("driver_opts", "device") else {}  # may be any host folder
            name = _volume_name(volume, project)
            if subpath := item["volume"]["subpath"].text():
                name = PartlyKnown(f"{name}/{subpath}", gaps_of(name))
            yield target, {**body, **device, "name": name}, item.origin
            continue
        is_at_data_path = is_data_path(target)
        may_be_writable_folder = not mount.is_read_only and not _FILE.search(target)
        if (is_at_data_path or may_be_writable_folder) and (folder := _host_folder(mount, item, service)):
            key = "name" if is_at_data_path and not mount.is_read_only else "folder"
            source = PartlyKnown(posixpath.normpath(mount.source), gaps_of(folder))
            yield target, {**body, key: folder, "source": source}, item.origin


def _volume_name(volume: Layers, project: Project) -> str:
    if explicit_name := (volume["name"] or volume["external"]["name"]).last:
        return project.scope.deployed_path(explicit_name)
    if volume["external"].known() == "true":
        return volume.name
    # A project without `name` gets the name of the folder in which it is run, which is unknown.
    prefix = project.section("name").known()
    return f"{prefix}_{volume.name}" if prefix else PartlyKnown(f"{UNKNOWN_TEXT}_{volume.name}", [PROJECT_NAME])


def _host_folder(mount: Volume, item: Part, service: Service) -> str | None:
    """Return the host path of a bind mount, with a final slash. Other mounts, system paths and files have none."""
    gaps = gaps_of(service.spec.scope.deployed_path(item["source"] or item))
    path = posixpath.normpath(mount.source)
    if UNKNOWN_TEXT in path and "/" not in path and not mount.is_relative:  # a folder or a volume's name
        return PartlyKnown(path, gaps)
    if mount.is_outside or path.startswith(UNKNOWN_TEXT):
        return None if _SYSTEM_PATH.match(path) else PartlyKnown(f"{path}/", gaps)
    is_path = mount.is_relative or "/" in mount.source or item["type"].text() == "bind"
    path = service.spec.scope.seen_from(item.file, path)
    if not is_path or service.sources.opened.tree.is_file(os.path.join(os.path.dirname(item.file.path or ""), path)):
        return None
    path = posixpath.normpath(posixpath.join(posixpath.dirname(service.sources.path_of(item.file)), path))
    return PartlyKnown(f"{UNKNOWN_TEXT}/{path}/", ("the checkout's folder", *gaps))
