"""Imports `fly.toml`: the process groups of an application on Fly.io, with their machines, volumes and checks.

The file does not say how many machines run: `fly scale count` does. Source: "App configuration (fly.toml)" of Fly.io.
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator

from msgspec.structs import replace

from archlint.importers.drafting import quantities
from archlint.importers.drafting.draft import INSTANCES, Component, Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.sources import Sources
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.platforms.applications import (
    as_list,
    component_of,
    connect,
    production_files,
    program_of,
    record_settings,
    state_command,
    state_duration,
    state_memory,
)
from archlint.production.parts import Part, SourceError, SourceFile
from archlint.production.programs import Build
lazy from archlint.analysis.limits.configured_values import exceeds_a_cap
lazy from archlint.knowledge.catalogue import Catalogue

FORM = "fly.toml"
_NAMES = ("fly.toml", "fly[._-]*.toml", "*[._-]fly.toml")
_DISTINCTIVE_KEYS = ("primary_region", "http_service", "services", "processes", "mounts", "vm", "kill_signal")
_STRATEGIES = {"rolling": "rolling", "canary": "rolling", "bluegreen": "blue-green", "immediate": "recreate"}
"""A canary on Fly.io is only one machine that must become healthy. No traffic is analysed."""
_RESTARTS = {"always": "always", "on-failure": "on-failure", "never": "none"}
_DOMAINS = ("internal", "flycast", "fly.dev")


def recognises(file: SourceFile) -> bool:
    if not file.name.endswith(".toml"):
        return False
    return any(part["app"].text() or part.first(*_DISTINCTIVE_KEYS) for part in file.documents)


def expand(repository: Repository) -> Iterator[SourceFile]:
    """Yield the production `fly.toml` of each application in the repository."""
    files: dict[str, SourceFile] = {}
    repository.claim(repository.named(*_NAMES))
    for path in repository.select(repository.named(*_NAMES), FORM):
        try:
            file = repository.open(path)
            if recognises(file):
                files[path] = file
        except SourceError as error:
            repository.skip(Gap(path, FORM, error.cause))
    apps = {path: file.documents[0]["app"].text() or path for path, file in files.items()}
    for path in production_files(repository, apps, FORM):
        repository.deploys(path, FORM)
        yield files[path]


def draft_from(sources: Sources, draft: Draft) -> None:
    """Draft a component for each process group, then the calls that the addresses in their variables show."""
    component_by_host: dict[str, str] = {}
    running: list[tuple[Component, Part]] = []
    for config in (part for file in sources.files for part in file.documents):
        app = as_name(config["app"].text() or posixpath.basename(posixpath.dirname(config.file.name))) or "app"
        record_settings(draft, app, config)
        groups = dict(config["processes"].items()) or {"app": config["app"] or config}
        for group, definition in groups.items():
            name = as_name(f"{app}-{group}") if len(groups) > 1 else app
            services = _sections_for_group([config["http_service"], *as_list(config["services"])], group)
            component = component_of(draft, name, config.at("build", "image"), definition.origin)
            _state_process_group(component, config, group, services, component_by_host, draft)
            running.append((component, config))
            # Each group has its own address. The application's addresses lead to the group that takes requests.
            component_by_host[f"{group}.process.{app}.internal".lower()] = name
            if services or len(groups) == 1:
                component_by_host |= {f"{app}.{domain}".lower(): name for domain in _DOMAINS}
    for component, config in running:
        # An application's own public address is there to build links, so it isn't a call.
        own_host = f"{config['app'].text()}.fly.dev"
        connect(
            component,
            dict(config["env"].items()),
            {host: component_by_host[host] for host in component_by_host if host != own_host},
            draft,
        )
    if uncounted := [component for component, _ in running if component.stated(INSTANCES) is None]:
        draft.note(
            "fly.toml doesn't say how many machines run. "
            "Get the count with `fly scale show` and set `replicas` in a manifest",
            uncounted[0].origin,
        )


def _state_process_group(
    component: Component, config: Part, group: str, services: list[Part], hosts: dict[str, str], draft: Draft
) -> None:
    """Record the services, machines, start command and program of one process group."""
    _state_services(component, services, draft)
    _state_machines(component, config, group)
    command = config.at("processes", group)
    variables = dict(config["env"].items())
    state_command(component, command, variables)

    image = config.at("build", "image")
    build = None if image else Build(".", config.origin, config.at("build", "dockerfile").text())
    program = program_of(component, build, image, command, variables, hosts)
    draft.production.programs.append(replace(program, ports=_ports(services), volumes=_folders(config, group)))


def _sections_for_group(sections: list[Part], group: str) -> list[Part]:
    """Return the sections that apply to a process group: first those that name it, then those that name no group."""
    for_group = [
        section for section in sections if group in (process.text() for process in section["processes"].each())
    ]
    return for_group + [section for section in sections if section.is_mapping and not section["processes"].value]


def _ports(services: list[Part]) -> tuple[int, ...]:
    return tuple(filter(None, (service["internal_port"].integer() for service in services)))


def _folders(config: Part, group: str) -> tuple[str, ...]:
    return tuple(mount["destination"].text() or "" for mount in _sections_for_group(as_list(config["mounts"]), group))


def _state_services(component: Component, services: list[Part], draft: Draft) -> None:
    """Record what the service sections say: entry or worker, minimum machines, concurrency and health check."""
    public = next((service for service in services if service.name == "http_service" or service["ports"]), None)
    if public is not None:
        draft.entries.setdefault(component.name, public.origin)
    if not services:
        draft.workers.add(component.name)
    if component.section == "services":
        for service in services[:1]:
            # More machines may be stopped and ready, so a minimum of 0 or 1 does not show that there is only one.
            min_running = service["min_machines_running"]
            if service["auto_stop_machines"].text() in ("true", "stop", "suspend") and (min_running.integer() or 0) > 1:
                component.state(f"{INSTANCES}.min", min_running.integer(), min_running.origin)
            limit = service.at("concurrency", "hard_limit")
            if service.at("concurrency", "type").text() == "requests" and (limit.integer() or 0) > 0:
                component.state("capacity.concurrency", limit.integer(), limit.origin)
    checks = [
        check
        for service in services
        for key in ("checks", "http_checks", "tcp_checks")
        for check in as_list(service[key])
    ]
    for definition in checks[:1]:
        check = component.item("health_check", "readiness", definition.origin)
        for field, key in (("interval", "interval"), ("timeout", "timeout"), ("startup_grace", "grace_period")):
            state_duration(check, field, definition[key], "ms")


def _state_machines(component: Component, config: Part, group: str) -> None:
    """Set the memory, restart policy, volumes and deploy settings of a process group's machines."""
    for machine in _sections_for_group(as_list(config["vm"]), group)[:1]:
        state_memory(component, machine.first("memory", "memory_mb"), "mb")
    for restart in _sections_for_group(as_list(config["restart"]), group)[:1]:
        component.state("restart", _RESTARTS.get(restart["policy"].text() or ""), restart["policy"].origin)
    mounts = _sections_for_group(as_list(config["mounts"]), group)
    if component.section == "datastores" and not mounts:
        component.state("disk.persistent", False, component.origin.noted("no volume holds its data"))
    if component.section != "services":
        return
    for mount in mounts[:1]:
        component.state("stateful", True, mount.origin.noted("a volume belongs to one machine"))
    state_duration(component, "deploy.drain", config["kill_timeout"])
    if config["kill_timeout"]:
        _state_platform_if_capped(component, config["kill_timeout"])
    strategy = config.at("deploy", "strategy")
    unavailable = config.at("deploy", "max_unavailable")
    component.state("deploy.strategy", _STRATEGIES.get(strategy.text() or ""), strategy.origin)
    # A value below 1 is a share of the machines. Otherwise it is a count.
    if strategy.text() in (None, "rolling") and (max_unavailable := unavailable.number() or 0) > 0:
        component.state(
            "deploy.max_unavailable", int(max_unavailable) or quantities.share(max_unavailable), unavailable.origin
        )


IMPORTER = Importer(
    title="a fly.toml",
    recognises=recognises,
    draft_from=draft_from,
    reads=_NAMES,
    expand=expand,
    can_say=("disk.persistent", "restart"),
)


def _state_platform_if_capped(component: Component, timeout: Part) -> None:
    """Set the technology to Fly.io if `kill_timeout` exceeds Fly.io's maximum, so that the limit gets checked.

    Otherwise leave the field for the application's own technology, which is more useful.
    """
    platform = Catalogue().technology("fly")
    if platform is not None and exceeds_a_cap(timeout.text(), "kill_timeout", platform):
        component.state("technology", platform.slug, timeout.origin)
