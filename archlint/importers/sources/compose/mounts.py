"""Reads the configuration files that a service mounts, for the addresses and settings in them."""

from __future__ import annotations

import os
import re
from collections.abc import Iterator

from archlint.importers.drafting.addresses import Address, addresses
from archlint.importers.drafting.configuration import is_configuration, settings_in_file, settings_of_unseen_file
from archlint.importers.drafting.startup import Text
from archlint.importers.drafting.telemetry import scrapes
from archlint.importers.sources.compose.folders import has_compose_file_name
from archlint.importers.sources.compose.layers import Layers
from archlint.importers.sources.compose.service import Service
from archlint.importers.sources.compose.volumes import volume_of
from archlint.production.dumps import ENGINES_OF_TOOL
from archlint.production.parts import Origin, SourceError, SourceFile

_CONFIGURATION = re.compile(
    r"\.(conf|cfg|cnf|ya?ml|toml|ini|properties|template|tmpl|options)$|(^|/)Caddyfile$", re.IGNORECASE
)
_SCRIPT = re.compile(r"\.sh$")
_COMMENT = re.compile(r"^[ \t]*(#|//|;).*$", re.MULTILINE)
_PROXY_UPSTREAM = re.compile(
    r"\b(?:server|reverse_proxy|(?:uwsgi|fastcgi|scgi|grpc|memcached)_pass)[ \t]+([a-zA-Z][\w.-]*)(?=[\s;]|:[${])"
)
"""Hosts without a port, or with a variable for it, as nginx and Caddy take them."""
_SET_OR_PASSED = re.compile(r"""\bset[ \t]+\$(\w+)[ \t]+["']?([\w.-]+)["']?;|_pass[ \t]+(?:\$?\w+://)?\$\{?(\w+)""")
_VARIABLE_AFTER_ADDRESS = re.compile(r"(?<=\w)\$(?=\{?[a-z])")
"""A variable of nginx for the path: `http://api:8000$request_uri`."""
_MAX_FILE_LENGTH = 200_000
_MAX_FILES = 20


def addresses_in_mounts(service: Service, configs: Layers) -> Iterator[tuple[Address, Origin, bool]]:
    """Yield each address in a service's mounted files, the origin of the mount, and whether it is only scraped."""
    for path, origin, compose_file in _mount_sources(service, configs):
        for file in _configuration_files(service, path, compose_file):
            text = _VARIABLE_AFTER_ADDRESS.sub(" ", _COMMENT.sub("", file.text))
            file_origin = origin.noted(f"via {file.name}")
            upstreams = map(Address, (*_PROXY_UPSTREAM.findall(text), *_hosts_passed_by_variable(text)))
            is_scraped = scrapes(text)
            yield from ((address, file_origin, is_scraped) for address in (*addresses(text), *upstreams))


def mounted_files(service: Service, configs: Layers) -> list[SourceFile]:
    """Return the readable configuration files that a service mounts."""
    return [
        file
        for path, _, compose_file in _mount_sources(service, configs)
        for file in _configuration_files(service, path, compose_file)
    ]


def mounted_dump_scripts(service: Service, configs: Layers) -> Iterator[SourceFile]:
    """Yield the mounted shell scripts that a service's command names, and that dump a database."""
    names = {os.path.basename(word.rstrip(";")) for word in service.script if word.rstrip(";").endswith(".sh")}
    for path, _, compose_file in _mount_sources(service, configs) if names else ():
        for file in _configuration_files(service, path, compose_file, _SCRIPT):
            if os.path.basename(file.name) in names and any(tool in file.text for tool in ENGINES_OF_TOOL):
                yield file


def mounted_jvm_options(service: Service, configs: Layers) -> Iterator[Text]:
    """Yield each line of the mounted `jvm.options`, then those of the `.options` files that override it."""
    files = [file for file in mounted_files(service, configs) if file.name.endswith(".options")]
    for file in sorted(files, key=lambda file: (os.path.basename(file.name) != "jvm.options", file.name)):
        for line in re.finditer(r".+", file.text):
            yield line[0], Origin(file, *line.span())


def settings_in_mounts(service: Service, slug: str, configs: Layers) -> Iterator[tuple[str, str | int, Origin]]:
    """Yield the key, value and origin of each setting in the mounted files of a store or pooler, last line first."""
    # In a file the last assignment wins, but the caller keeps the first value that it gets.
    files = mounted_files(service, configs)
    for file in reversed(files):
        if not file.name.endswith((".conf", ".cnf", ".ini")):
            continue
        for offset, key, value in reversed(list(settings_in_file(slug, file.text))):
            yield key, value, Origin(file, offset, offset + len(key))
    for item in service.spec["configs"].each():
        content = configs[item["source"].text() or ""]["content"].last
        if content is not None and is_configuration(item["target"].text() or ""):
            for _, key, value in reversed(list(settings_in_file(slug, content.text() or ""))):
                yield key, value, content.origin
    if not files:
        yield from _settings_of_unreadable_mounts(service, slug)


def _settings_of_unreadable_mounts(service: Service, slug: str) -> Iterator[tuple[str, str | int, Origin]]:
    """Yield the settings that stand in for a configuration file mounted from outside the project or by a variable."""
    for item in service.spec["volumes"].each():
        volume = volume_of(item)
        is_unreadable = volume.is_outside or volume.source.startswith("$")
        if is_unreadable and is_configuration(volume.target):
            for key, value in settings_of_unseen_file(slug):
                yield key, value, item.origin


def _hosts_passed_by_variable(text: str) -> Iterator[str]:
    """Yield the hosts that nginx proxies to through a variable, as in `set $app api; proxy_pass http://$app`.

    That form makes nginx look the host up for each request.
    """
    host_by_variable: dict[str, str] = {}
    for set_variable, host, proxied_variable in _SET_OR_PASSED.findall(text):
        if set_variable:
            host_by_variable[set_variable] = host
        elif proxied_variable in host_by_variable:
            yield host_by_variable[proxied_variable]


def _mount_sources(service: Service, configs: Layers) -> Iterator[tuple[str, Origin, SourceFile]]:
    """Yield the host path of each relative bind mount and config, with its origin and the file that names it."""
    for item in service.spec["volumes"].each():
        volume = volume_of(item, service.spec.scope.known)
        if volume.is_relative:
            yield volume.source, item.origin, item.file
    for item in service.spec["configs"].each():
        name = (item["source"] if item.is_mapping else item).text()
        part = configs[name]["file"].last if name is not None else None
        text = None if part is None else configs.scope.text(part)
        if part is not None and text is not None and text.known is not None:
            yield text.known, item.origin, part.file


def _configuration_files(
    service: Service, path: str, compose_file: SourceFile, kind: re.Pattern[str] = _CONFIGURATION
) -> Iterator[SourceFile]:
    """Yield the configuration file at `path`, or those in that folder. Unreadable and very large files are skipped."""
    tree = service.sources.opened.tree
    full_path = os.path.join(os.path.dirname(compose_file.path or ""), service.spec.scope.seen_from(compose_file, path))
    try:
        names = [f"{path}/{name}" for name in tree.entries(full_path)] if tree.is_folder(full_path) else [path]
    except OSError:
        return
    if any(map(has_compose_file_name, names)):
        return  # the folder of the project, whose files are about all services
    for name in [name for name in names if kind.search(name)][:_MAX_FILES]:
        try:
            file = service.beside(name, compose_file)
        except SourceError:
            continue
        if len(file.text) <= _MAX_FILE_LENGTH:
            yield file
