"""Follows the names in the services of a Compose project, as `references.tsv` lists them."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Mapping

from archlint.importers.drafting.sources import Sources
from archlint.importers.sources.compose.connections import HostDirectory, reaches_of
from archlint.importers.sources.compose.folders import has_compose_file_name
from archlint.importers.sources.compose.layers import Layers
from archlint.importers.sources.compose.project import Project
from archlint.importers.sources.compose.service import COMPLETED, Service
from archlint.importers.sources.compose.volumes import volume_of
from archlint.knowledge.references import ReferenceField, fields_of
from archlint.production.certainty import is_certain
from archlint.production.identity import COMPOSE, Address
from archlint.production.model import NameSet, Reference
from archlint.production.parts import UNKNOWN_TEXT, Origin, Part

_NAME = re.compile(r"\w[\w./-]{0,252}")
"""A name without variables. Production may give a variable any value, including a path."""


def references_in(
    project: Project, scope: str, services: Mapping[str, Service], directory: HostDirectory, *, in_swarm: bool
) -> Iterator[Reference]:
    """Yield the references of the services that start. A project that is only partly read has none."""
    if not project.has_all_files or any(service.is_layer for service in services.values()):
        return
    holder = Address(COMPOSE, scope)
    for key, service in services.items():
        user = Address(COMPOSE, scope, "service", key)
        for kind, name, origin in _names_in(service):
            if kind == "service" and in_swarm:  # Swarm ignores these keys
                continue
            is_found = _may_declare(project.section(f"{kind}s"), name)
            is_elsewhere = not is_found and _is_in_companion_file(kind, name, project, service.sources)
            names = NameSet.UNCERTAIN if is_elsewhere else NameSet.CLOSED
            yield Reference(user, kind, name, origin, is_found, holder, names)
        yield from _reached_services(user, service, services, directory)
        if not in_swarm:
            yield from _awaited_jobs(user, service, services)


def _names_in(service: Service) -> Iterator[tuple[str, str, Origin]]:
    """Yield the kind, name and origin of everything that a service needs the project to declare."""
    for path, fields in fields_of("compose").items():
        value = service.spec.at(*path)
        if not value.parts:
            continue
        for field in fields:
            for name, origin in _names_in_field(value, field):
                is_implicit = (field.target, name) == ("network", "default")
                if _NAME.fullmatch(name) and UNKNOWN_TEXT not in name and not is_implicit:
                    yield field.target, name, origin


def _names_in_field(value: Layers, field: ReferenceField) -> Iterator[tuple[str, Origin]]:
    """Yield the names in a merged mapping, list or text."""
    if field.names == (("service:",),):
        mode = value.last
        if mode is not None and (text := mode.text() or "").startswith("service:"):
            yield text.removeprefix("service:"), mode.origin
        return
    yield from ((name, entry.parts[-1].origin) for name, entry in value.items())
    # Of two entries with the same target, the one in the later file wins.
    by_target = {}
    for item in value.each():
        name, target = _name_and_target(item, field.target)
        by_target[target or name] = name, item.origin
    yield from by_target.values()


def _name_and_target(item: Part, kind: str) -> tuple[str, str]:
    """Return the name in a list entry ("" if it has none), and where the entry is mounted, if it says so."""
    if kind == "volume":
        mount = volume_of(item)
        is_named = item["type"].text() == "volume" if item.is_mapping else not mount.is_outside
        return mount.source if is_named else "", posixpath.normpath(mount.target)
    if item.is_mapping:
        return item["source"].text() or "", item["target"].text() or ""
    name, colon, _ = (item.text() or "").partition(":")
    is_outside_project = colon and name == "container"
    return "" if is_outside_project else name, ""


def _may_declare(section: Layers, name: str) -> bool:
    """Return whether a top-level section has an entry of this name, or may have it."""
    if section[name].parts:
        return True
    return any(part[name].is_unknown or not _has_known_keys(part) for part in section.parts)


def _has_known_keys(section: Part) -> bool:
    return all(UNKNOWN_TEXT not in key for key, _ in section.items()) and (section.is_mapping or is_certain(section))


def _is_in_companion_file(kind: str, name: str, project: Project, sources: Sources) -> bool:
    """Return whether a Compose file next to the project declares the name, and may be deployed together with it.

    A file with some of the same services is an alternative, or a layer for another environment.
    """
    services = {key for key, _ in project.section("services").items()}
    for repository in sources.searched:
        folder = posixpath.dirname(repository.path_of(project.files[0]))
        for path in filter(has_compose_file_name, repository.files_in(folder)):
            for document in repository.documents(path):
                is_companion = services.isdisjoint(key for key, _ in document["services"].items())
                if is_companion and name in dict(document[f"{kind}s"].items()):
                    return True
    return False


def _reached_services(
    user: Address, service: Service, services: Mapping[str, Service], directory: HostDirectory
) -> Iterator[Reference]:
    """Yield a reference for each service whose address this one has. It is found if they share a network."""
    # An env file is often shared with services that use other addresses.
    in_env_files = [variable.origin for variable in service.environment.values() if not variable.is_inline]
    for reach in reaches_of(service, directory):
        if reach.to in service.dependencies:
            names = NameSet.CLOSED
        else:
            names = NameSet.UNCERTAIN if reach.origin in in_env_files else NameSet.OPEN
        is_found = directory.can_reach(service, services[reach.to])
        yield Reference(user, "peer", reach.to, reach.origin, is_found, holder=user, names=names)


def _awaited_jobs(user: Address, service: Service, services: Mapping[str, Service]) -> Iterator[Reference]:
    """Yield a reference for each service that this one waits to complete. It is found if that service can end."""
    for name, dependency in service.dependencies.items():
        job = services.get(name)
        if job is not None and dependency["condition"].known() == COMPLETED:
            origin = job.spec["restart"].origin or job.origin
            yield Reference(user, "job", name, origin, not job.is_restarted, holder=user, names=NameSet.CLOSED)
