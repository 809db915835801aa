"""Reads the servers of a Kubernetes workload, or of an operator's resource."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import PurePosixPath

from msgspec.structs import replace

from archlint.importers.sources.kubernetes.operators.others import SHAPES
from archlint.importers.sources.kubernetes.programs import is_temporary, program_of_container
from archlint.importers.sources.kubernetes.recognition import recognise_technology
from archlint.importers.sources.servers.containers import Drafted, server_of, technology_of, text_of, with_storage
from archlint.production.certainty import is_certain, is_whole
from archlint.production.charts import CHOSEN_IMAGE
from archlint.production.containers import main_of
from archlint.production.images import Image, image_of
from archlint.production.model import Production
from archlint.production.objects import Object
from archlint.production.parts import Part
from archlint.production.programs import Mount, Program
from archlint.production.servers import DataMount, Server, Storage
from archlint.production.store_versions import StoreVersion
from archlint.production.values import plain
from archlint.production.workloads import SERVING

_VERSIONS_OF_OPERATORS = (
    ("version",),
    ("image",),
    ("imageName",),
    ("dockerImage",),
    ("image", "name"),
    ("image", "repository"),
    ("imageCatalogRef", "major"),
    ("postgresql", "version"),
    ("kafka", "version"),
    ("kafka", "image"),
)
"""The paths below `spec` at which operators take an image or a version, besides the one in `SHAPES`."""


def servers_of_object(item: Object, drafted: Drafted | None, production: Production) -> list[Server]:
    """Return the servers of an object. `drafted` is its component, if that is a store."""
    if item.kind in SERVING:
        return list(_containers(item, drafted, production))
    return [] if drafted is None else list(_operated(item, drafted))


def _containers(item: Object, drafted: Drafted | None, production: Production) -> Iterator[Server]:
    """Yield a server for each container that keeps running."""
    path = (*SERVING[item.kind], "spec")
    image_keys = (*path, "containers", "image")
    pod = item.part.at(*path)
    containers = list(pod["containers"].each())
    workload = production.workload_at(item.address)
    main_name = (workload.main if workload else main_of(containers, item.name, ()) or pod)["name"].text()
    containers += (init for init in pod["initContainers"].each() if init["restartPolicy"].text() == "Always")
    for container in containers:
        name = container["name"].text()
        image = container[CHOSEN_IMAGE] if container[CHOSEN_IMAGE].text() else container["image"]
        runs = recognise_technology(container, image.text() or "")
        technology = runs.technology if runs else None
        is_main = name == main_name
        # The draft's component only describes the main container.
        component = drafted if is_main else None
        server = server_of(name or "", image_keys, image, technology, component)
        if server.is_store:
            mounts = dict(_persistent_mounts(item, pod, container))
            program = _program(item, pod, container, mounts, production)
            server = with_storage(server, program, mounts, is_sidecar=not is_main)
        if item.spec["replicas"].integer() == 0:  # teams stop a server to migrate its data
            server = replace(server, storage=Storage())
        yield server


def _program(item: Object, pod: Part, container: Part, mounts: dict[str, DataMount], production: Production) -> Program:
    """Return the program of a container, with its ports and the paths of its mounts."""
    all_mounts = container["volumeMounts"]
    knows_mounts = is_certain(all_mounts) and is_whole(pod["volumes"])
    return replace(
        program_of_container(container, item, production.objects),
        ports=tuple(port["containerPort"].integer() or 0 for port in container["ports"].each()),
        mounts=tuple(Mount(text_of(mount["mountPath"]), "", mount.origin) for mount in all_mounts.each()),
        volumes=tuple(mounts) if knows_mounts else None,
    )


def _persistent_mounts(item: Object, pod: Part, container: Part) -> Iterator[tuple[str, DataMount]]:
    """Yield the path and the mount of each volume of a container that outlives the pod."""
    sources = {
        volume["name"].text(): _source_of(volume) for volume in pod["volumes"].each() if not is_temporary(volume)
    }
    # A claim template replaces a volume of its name.
    for claim in item.spec["volumeClaimTemplates"].each():
        name = claim["metadata"]["name"].text()
        sources[name] = f"{item.namespace}/{name}-{item.name}"
    for mount in container["volumeMounts"].each():
        target = mount["mountPath"].text()
        source = sources.get(mount["name"].text())
        if target and source and not mount["readOnly"].flag():
            yield target, DataMount(source, mount.first("subPath", "subPathExpr"))


def _source_of(volume: Part) -> str:
    """Return a text that is equal for pod volumes with the same content, or "" if it is made anew for each pod."""
    if volume["ephemeral"]:
        return ""
    return repr([plain(source) for key, source in volume.items() if key != "name"])


def _operated(item: Object, drafted: Drafted) -> Iterator[Server]:
    """Yield a server for each image or version that an operator's resource may have. An absent one is the default."""
    shape = SHAPES.get(item.kind)
    storage = Storage()
    if "size" in drafted.get("disk", {}):  # the operator mounts its volume wherever the image needs it
        storage = Storage({"/": DataMount(item.name, item.spec.with_value(None))}, PurePosixPath("/"))
    for path in dict.fromkeys((*_VERSIONS_OF_OPERATORS, shape.version if shape else ("version",))):
        written = item.spec.at(*path)
        text = text_of(written)
        is_image = path[-1] in ("image", "imageName", "dockerImage", "name", "repository")
        image = image_of(text) if is_image and text else Image(tag=text)
        version = StoreVersion(technology_of(drafted), image)
        yield Server(".".join(path), ("spec", *path), written, version, storage=storage)
