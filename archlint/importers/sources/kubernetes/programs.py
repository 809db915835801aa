"""Describes the main container of a pod as a `Program`: its command, variables and mounted files."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator
from functools import partial

from msgspec.structs import replace

from archlint.importers.sources.kubernetes.configuration import config_map_value, expand_variables
from archlint.importers.sources.kubernetes.directory import Directory
from archlint.importers.sources.kubernetes.lifecycle import has_stop_hook
from archlint.importers.sources.kubernetes.workloads import Workload
from archlint.production.certainty import is_certain, is_whole
from archlint.production.objects import Object, Objects
from archlint.production.parts import UNKNOWN_TEXT, Part
from archlint.production.programs import (
    Environment,
    Hidden,
    ImageExpression,
    Mount,
    Program,
    Value,
    is_pooler,
    is_proxy,
)
from archlint.production.provenance import line_at
from archlint.production.workloads import GRACE

TEMPORARY_VOLUME_TYPES = frozenset({"emptyDir", "configMap", "secret", "projected", "downwardAPI"})
_PLACEHOLDER_MARKS = ("{{", "<%", "$")
_RELATIVE_REFERENCE = re.compile(r"\{\{(?:[^{}]{0,300}?[\s(|-])?(?:\$\w|\.(?!Values\b|Chart\b|Release\b)\w)")
"""Matches a template's local variable, or a field of what `with` or `range` selects."""


def program_of(workload: Workload, objects: Objects, directory: Directory) -> Program:
    """Return the `Program` of a workload's main container."""
    main = workload.main
    environment = environment_of(main, workload.namespace, objects)
    variables = {name: value.text for name, value in environment.variables.items()}
    sidecar_images = [container["image"].text() or "" for container in workload.containers if container is not main]
    return Program(
        workload.name,
        workload.origin,
        workload.image,
        entrypoint=_command_words(main["command"], variables),
        command=None if _has_complete_command(main) else _command_words(main["args"], variables),
        environment=environment,
        mounts=tuple(mounts_of(workload, objects)),
        resolve=partial(directory.component, namespace=workload.namespace),
        defaults=dict(_deploy_defaults(workload)),
        stop_hook=_command_words(main.at("lifecycle", "preStop", "exec", "command"), variables) or (),
        ports=tuple(_ports(workload)),
        volumes=_persistent_mount_paths(workload),
        is_fronted=any(map(is_proxy, sidecar_images)) or not workload.shows_all_containers,
        has_pooler=any(map(is_pooler, sidecar_images)),
        has_stop_hook=has_stop_hook(workload),
        is_probed_from_start=_is_probed_from_start(main),
        sidecars=tuple(_sidecars(workload, objects)),
        helpers=partial(_helpers, workload, objects),
        shares_localhost=workload.pod["hostNetwork"].flag() is True,
        extra_hosts=tuple(_host_aliases(workload)),
        image_expression=_image_expression(main),
    )


def _image_expression(container: Part) -> ImageExpression:
    """Return an identity for a templated image, so that two unknown images can be recognised as the same.

    Its scope is the chart or folder, and the file of the chart value that it prints.
    """
    image = container["image"]
    text = Value.of(image).text
    is_templated = UNKNOWN_TEXT in text or "$" in text
    if not container.is_mapping or not is_templated or "image" not in container.value:
        return ImageExpression()
    written = container.written_key("image")
    line = line_at(written)
    if not any(mark in line for mark in _PLACEHOLDER_MARKS):
        return ImageExpression()
    # A relative reference may mean a different image in each place, so it has no scope.
    if _RELATIVE_REFERENCE.search(line):
        return ImageExpression(place=written)
    chart, is_in_chart, _ = written.file.name.rpartition("templates/")
    folder = chart if is_in_chart else posixpath.dirname(written.file.name)
    value_file = "" if image.origin.file is written.file else image.origin.file.name
    return ImageExpression(f"{folder} {value_file}", written)


def _sidecars(workload: Workload, objects: Objects) -> Iterator[Program]:
    """Yield the programs that run next to the main one, including init containers that keep running."""
    lasting = [init for init in workload.pod["initContainers"].each() if init["restartPolicy"].text() == "Always"]
    for container in (*workload.containers, *lasting):
        if container is not workload.main:
            yield replace(program_of_helper(container, workload, objects), image=container["image"].text() or "")


def _helpers(workload: Workload, objects: Objects) -> list[Program]:
    containers = (*workload.pod["initContainers"].each(), *workload.pod["containers"].each())
    others = (container for container in containers if container.value is not workload.main.value)
    return [program_of_helper(container, workload, objects) for container in others]


def program_of_helper(container: Part, workload: Workload, objects: Objects) -> Program:
    """Return the command and the variables of a sidecar or an init container."""
    return replace(program_of_container(container, workload.item, objects), component=workload.name)


def program_of_container(container: Part, item: Object, objects: Objects) -> Program:
    """Return the command and the variables of any container of an object."""
    return Program(
        item.name,
        container.origin,
        entrypoint=_command_words(container["command"], {}),
        command=_command_words(container["args"], {}),
        environment=environment_of(container, item.namespace, objects),
    )


def _host_aliases(workload: Workload) -> Iterator[str]:
    for alias in workload.pod["hostAliases"].each():
        yield from filter(None, (name.text() for name in alias["hostnames"].each()))


def _ports(workload: Workload) -> Iterator[int]:
    """Yield the container ports of all containers of a workload."""
    for container in workload.containers:
        yield from filter(None, (port["containerPort"].integer() for port in container["ports"].each()))


def _persistent_mount_paths(workload: Workload) -> tuple[str, ...] | None:
    """Return where the main container mounts volumes that outlive the pod. None where that is not known."""
    volumes = workload.pod["volumes"]
    mounts = workload.main["volumeMounts"]
    names = [item["name"] for item in (*volumes.each(), *mounts.each())]
    if not (is_whole(volumes) and is_whole(mounts) and all(map(is_certain, names))):
        return None
    temporary = {volume["name"].text() for volume in volumes.each() if is_temporary(volume)}
    # A claim template replaces a volume of its name.
    temporary -= {claim["metadata"]["name"].text() for claim in workload.item.spec["volumeClaimTemplates"].each()}
    persistent = (mount for mount in mounts.each() if mount["name"].text() not in temporary)
    return tuple(mount["mountPath"].text() or UNKNOWN_TEXT for mount in persistent)


def is_temporary(volume: Part) -> bool:
    """Return whether a volume is deleted with its pod, as `emptyDir` and `configMap` are."""
    return {key for key, _ in volume.items()} - {"name"} <= TEMPORARY_VOLUME_TYPES


def _has_complete_command(container: Part) -> bool:
    """Return whether a container's `command` has more than two words and there are no `args`."""
    # Such a command gets no more arguments from a template that the files do not show.
    return len(list(container["command"].each())) > 2 and "args" not in dict(container.items())


def _is_probed_from_start(container: Part) -> bool:
    """Return whether a container has an HTTP or TCP liveness probe with known timing, and no startup probe."""
    probe = container["livenessProbe"]
    is_timed = all(is_certain(probe[key]) for key in ("initialDelaySeconds", "periodSeconds", "failureThreshold"))
    return is_timed and bool(probe.first("httpGet", "tcpSocket")) and not container["startupProbe"]


def _deploy_defaults(workload: Workload) -> Iterator[tuple[str, Value]]:
    """Yield the fields `deploy.max_surge` and `deploy.drain` with the defaults of Kubernetes, where they apply."""
    origin = workload.origin.based_on("default of Kubernetes")
    strategy = workload.item.spec["strategy"]
    if workload.kind == "Deployment" and is_certain(strategy) and strategy["type"].text() != "Recreate":
        yield "deploy.max_surge", Value("25%", origin)
    if not workload.pod["terminationGracePeriodSeconds"]:
        yield "deploy.drain", Value(f"{GRACE}s", origin)


def _command_words(command: Part, variables: dict[str, str]) -> tuple[Value, ...] | None:
    """Return the words of `command` or `args` with their variables filled in, or None if there are none."""
    if command.is_unknown:
        return (Value.of(command),)
    return (
        tuple(Value(expand_variables(word.text, variables), word.origin) for word in map(Value.of, command.each()))
        or None
    )


def environment_of(container: Part, namespace: str, objects: Objects) -> Environment:
    """Return the variables of a container, and what may hide further ones. The values of Secrets are unknown."""
    definitions: list[tuple[str, Value]] = []
    # What may set further variables: "nothing", only a "secret", or an unread "file", which could set anything.
    are_lists_complete = is_whole(container["env"]) and is_whole(container["envFrom"])
    hidden: Hidden = "nothing" if are_lists_complete else "file"
    if container["envFrom"].is_unknown and container["env"].is_list and is_whole(container["env"]):
        hidden = "secret"  # a remote chart's values list the plain variables, so it can only add secret ones

    for source in container["envFrom"].each():
        is_secret = bool(source["secretRef"])
        reference = source["secretRef" if is_secret else "configMapRef"]
        source_object = objects.find("Secret" if is_secret else "ConfigMap", namespace, reference["name"].text() or "")
        if source_object is None or source_object.part["data"].is_unknown:
            hidden = "secret" if is_secret and hidden != "file" else "file"
            continue
        for key, part in (*source_object.part["data"].items(), *source_object.part["stringData"].items()):
            value = Value(UNKNOWN_TEXT, source.origin) if is_secret else Value.of(part)
            definitions.append((f"{source['prefix'].text() or ''}{key}", value))

    # `env` overrides `envFrom`, and its values may refer to earlier variables as `$(NAME)`.
    texts = {name: value.text for name, value in definitions}
    for variable in container["env"].each():
        name = variable["name"].text() or ""
        source = variable["valueFrom"]
        part = config_map_value(source["configMapKeyRef"], namespace, objects) if source else variable["value"]
        is_unresolved_reference = source and not part
        texts[name] = UNKNOWN_TEXT if is_unresolved_reference else expand_variables(Value.of(part).text, texts)
        definitions.append((name, Value(texts[name], part.origin if part else variable.origin)))
    variables = dict(definitions)
    overridden = [(name, value) for name, value in definitions if value is not variables[name]]
    return Environment(variables, hidden, tuple(overridden))


def mounts_of(workload: Workload, objects: Objects) -> Iterator[Mount]:
    """Yield the files that the main container mounts from ConfigMaps.

    A Secret, or a ConfigMap that is not in the files, gives one mount with unknown content.
    """
    volumes = {volume["name"].text(): volume for volume in workload.pod["volumes"].each()}
    for mount in workload.main["volumeMounts"].each():
        volume = volumes.get(mount["name"].text())
        target = mount["mountPath"].text()
        sub_path = mount["subPath"].text()
        if volume is None or target is None or not (volume["configMap"] or volume["secret"]):
            continue
        config_map = objects.find("ConfigMap", workload.namespace, volume["configMap"]["name"].text() or "")
        if config_map is None:
            yield Mount(target, mount.with_value(UNKNOWN_TEXT), mount.origin)
            continue
        # `items` selects and renames the ConfigMap's keys, and `subPath` mounts just one of the files.
        renamed = {entry["key"].text(): entry["path"].text() for entry in volume["configMap"]["items"].each()}
        for key, part in config_map.part["data"].items():
            name = renamed.get(key) if renamed else key
            if name is not None and sub_path in (None, name):
                yield Mount(target if sub_path else posixpath.join(target, name), part, mount.origin)
