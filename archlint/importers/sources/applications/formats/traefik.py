"""Reads Traefik's services from its files and from container labels. All keys are in lower case."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping

from archlint.importers.sources.applications.application import LibraryUse
from archlint.importers.sources.applications.formats.properties import flattened
from archlint.importers.sources.applications.formats.proxies import Route
from archlint.production.parts import SourceError
from archlint.production.programs import Value

_SERVER_URL_KEY = re.compile(r"http\.services\.([^.]{1,200})\.loadbalancer\.servers\[\d{1,3}\]\.url")
_ROUTER_MIDDLEWARES_KEY = re.compile(r"http\.routers\.([^.]{1,200})\.middlewares")


def routes(use: LibraryUse) -> Iterator[Route]:
    """Yield the address and settings of each server that Traefik routes to."""
    configured, is_all_read = _read_configuration(use)
    labels_by_host = {
        host: {key.lower().removeprefix("traefik."): value for key, value in labels.items()}
        for host, labels in use.application.program.labelled.items()
    }
    all_keys = configured | {key: value for labels in labels_by_host.values() for key, value in labels.items()}
    # A file that could not be read may set anything.
    unknown_settings = (
        {} if is_all_read else {key: use.unknown for setting in use.library.settings for key in setting.keys}
    )
    for key, address in configured.items():
        if server := _SERVER_URL_KEY.fullmatch(key):
            service = server[1]
            service_keys = {
                name: value for name, value in configured.items() if _belongs_to_service(name, service, configured)
            }
            yield address, unknown_settings | _settings_of_service(service_keys, all_keys)
    for host, labels in labels_by_host.items():
        first_label = next(iter(labels.values()))
        yield Value(host, first_label.origin), unknown_settings | _settings_of_service(labels, all_keys)


def _read_configuration(use: LibraryUse) -> tuple[dict[str, Value], bool]:
    """Return the keys that Traefik's variables, flags and files set, and whether all files could be read."""
    application = use.application
    is_all_read = True
    variables = application.environment.variables
    pairs = {name.removeprefix("TRAEFIK_").replace("_", "."): value for name, value in variables.items()}
    for word in application.program.command or ():
        name, _, flag_value = word.text.removeprefix("--").partition("=")
        pairs[name] = Value(flag_value, word.origin)
    for _, text in application.container_files_matching(use.library.files):
        try:
            documents = text.file.documents if text.is_known else ()
        except SourceError:
            documents = ()
        is_all_read = is_all_read and (bool(documents) or not text.code.strip())
        pairs |= (pair for document in documents for pair in flattened(document, text).items())
    return {key.lower(): value for key, value in pairs.items()}, is_all_read


def _belongs_to_service(key: str, service: str, files: Mapping[str, Value]) -> bool:
    """Return whether a key configures a service, or lists the middlewares of a router to that service."""
    router = _ROUTER_MIDDLEWARES_KEY.fullmatch(key)
    target = files.get(f"http.routers.{router[1]}.service") if router else None
    return key.startswith(f"http.services.{service}.") or (target is not None and _names(target) == [service])


def _names(value: Value) -> list[str]:
    """Return the comma-separated names in a value, without providers such as `@file`."""
    return [name.strip().partition("@")[0].lower() for name in value.text.split(",")]


def _settings_of_service(service_keys: Mapping[str, Value], all_keys: Mapping[str, Value]) -> dict[str, Value]:
    """Return the settings of the middlewares and of the transport that a service's keys refer to."""
    middlewares = []
    transports = []
    for key, value in service_keys.items():
        if _ROUTER_MIDDLEWARES_KEY.fullmatch(key):
            middlewares += _names(value)
        elif key.endswith(".serverstransport"):
            transports += _names(value)
    prefixes = [f"http.serverstransports.{name}." for name in transports] or ["serverstransport."]
    prefixes += [f"http.middlewares.{name}." for name in middlewares]
    settings = {}
    for prefix in prefixes:
        for key, value in all_keys.items():
            if key.startswith(prefix):
                settings[key.removeprefix(prefix)] = value
    return settings
