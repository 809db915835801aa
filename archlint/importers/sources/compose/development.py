"""Collects the facts of Compose services by which selection tells development from production."""

from __future__ import annotations

import posixpath
import re
from collections.abc import Iterator, Sequence

from archlint.common.name_words import words_of_name
from archlint.files.paths import with_slashes
from archlint.importers.drafting.technologies import of_image
from archlint.importers.selection.compose import FOR_DEVELOPMENT
from archlint.importers.selection.evidence import ComposeService
from archlint.importers.sources.compose.environment import environment_of
from archlint.importers.sources.compose.layers import Layers, Scope
from archlint.importers.sources.compose.volumes import volume_of
from archlint.knowledge.words import word_set
from archlint.production.parts import Part

_SOURCE_FOLDERS = word_set("folder of source")
_WEB_PORT = re.compile(r"(?:0\.0\.0\.0:)?(?:80|443):")
_CONFIGURATION = re.compile(r"/(?:etc|conf|config|conf\.d|docker-entrypoint[\w.-]*)(?![\w.-])")


def services_in(documents: Sequence[Part]) -> dict[str, Layers]:
    """Return the services of layered documents by name. Variables have only the defaults that are written there."""
    services = Layers((document["services"] for document in documents), Scope())
    return dict(services.items())


def is_restarted(service: Layers) -> bool:
    """Return whether a service has `deploy`, or a `restart` policy other than "no"."""
    return bool(service["deploy"]) or (bool(service["restart"]) and service["restart"].known() not in ("no", "false"))


def has_swarm_rules(documents: Sequence[Part]) -> bool:
    """Return whether the services have both placement and update rules, which only a Swarm cluster obeys."""
    keys = {key for service in services_in(documents).values() for key, _ in service["deploy"].items()}
    return "placement" in keys and not keys.isdisjoint(("update_config", "rollback_config"))


def _survives_a_reboot(service: Layers) -> bool:
    """Return whether a service has a restart policy or Swarm settings that start it again after a reboot."""
    # `on-failure`, and `deploy` with only a count or a limit, don't count: development files have them too.
    if any(service.at("deploy", key) for key in ("restart_policy", "update_config", "placement", "mode", "labels")):
        return True
    return bool(service["restart"]) and not (service["restart"].known() or "").startswith(("no", "false", "on-failure"))


def is_for_development(variable: str, value: str) -> bool:
    """Return whether an entry of `.env`, such as `DEBUG=true`, shows that the file is for development."""
    words = words_of_name(variable)
    if words[-1:] == ["debug"]:
        return value.lower() in ("1", "true", "yes", "on")
    return words[-1:] in (["env"], ["environment"], ["stage"]) and FOR_DEVELOPMENT.search(value) is not None


def facts_of(documents: Sequence[Part]) -> list[ComposeService]:
    """Return, for each service in the documents, the facts that show whether it is for development."""
    return [
        ComposeService(
            name,
            image=image.value if (image := service["image"].text()) else "",
            commands=[_literal_words(service[key]) for key in ("command", "entrypoint")],
            build=[_literal_words(service.at("build", key)) for key in ("target", "dockerfile")],
            variables=list(_variables(service)),
            has_profile=bool(service["profiles"]),
            mounts_its_source=_mounts_its_source(service),
            is_own=not of_image(service["image"].known() or ""),
            is_restarted=is_restarted(service),
            survives_a_reboot=_survives_a_reboot(service),
            source_paths=list(_source_paths(service)),
            is_built=bool(service["build"]),
            serves_the_web=any(_WEB_PORT.match(_published(port)) for port in service["ports"].each()),
        )
        for name, service in services_in(documents).items()
    ]


def _variables(service: Layers) -> Iterator[tuple[str, str, bool]]:
    """Yield the name and value of each environment variable, and whether it is written without interpolation."""
    for variable in environment_of(service["environment"], service.scope):
        value = variable.text.known if variable.text is not None else None
        line = variable.origin.file.text[variable.origin.start :].partition("\n")[0]
        is_literal = "$" not in line
        yield variable.key, value or "", is_literal


def _published(port: Part) -> str:
    """Return an entry of `ports` in the short syntax, without the container's port if it has the long one."""
    return port.text() or f"{port['published'].text()}:"


def _literal_words(stated: Layers) -> str:
    """Return the words of a text or list, joined by spaces, without any `${...}`."""
    last = stated.last
    words = [] if last is None else [part.text() or "" for part in (last, *last.each())]
    return re.sub(r"\$\{[^${}]*\}", "", " ".join(words)).strip()


def _source_paths(service: Layers) -> Iterator[str]:
    """Yield the build context and the Dockerfile of a service, and the relative paths that it mounts."""
    if build := service["build"]:
        context = _context_of(build)
        yield context
        yield posixpath.join(context, with_slashes(build["dockerfile"].known() or "Dockerfile"))
    yield from _mounted_paths(service)


def _context_of(build: Layers) -> str:
    return posixpath.normpath(with_slashes(build.known() or build["context"].known() or "."))


def _mounts_its_source(service: Layers) -> bool:
    """Return whether a service that is built here mounts a source folder of its build context."""
    build = service["build"]
    if not build:
        return False
    context = _context_of(build)
    sources = {posixpath.normpath(posixpath.join(context, folder)) for folder in _SOURCE_FOLDERS}
    return not sources.isdisjoint(_mounted_paths(service))


def _mounted_paths(service: Layers) -> Iterator[str]:
    """Yield the relative paths that a service mounts, except as configuration."""
    for volume in map(volume_of, service["volumes"].each()):
        if _CONFIGURATION.search(volume.target):
            continue
        path = volume.source.replace("${PWD}", ".").replace("$PWD", ".")
        if path.startswith("."):
            yield posixpath.normpath(path)
