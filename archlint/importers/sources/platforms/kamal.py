"""Imports Kamal configurations: the roles and accessories of an application, and their hosts.

Source: Kamal's documentation of its configuration (`kamal docs`).
"""

from __future__ import annotations

import posixpath
from collections.abc import Iterator

from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.configuration import settings_in_arguments, settings_in_variable, words_of
from archlint.importers.drafting.draft import INSTANCES, Component, Draft
from archlint.importers.drafting.importer import Importer
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.sources import Sources
from archlint.importers.reading.expanded import ExpandedFile, merged
from archlint.importers.reading.extents import extent_of_block
from archlint.importers.reading.placeholders import has_placeholders, read_template
from archlint.importers.selection.evidence import Application
from archlint.importers.selection.gaps import Gap
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.platforms.applications import (
    as_list,
    component_of,
    connect,
    program_of,
    record_settings,
    state_command,
    state_duration,
    state_memory,
)
from archlint.production.certainty import is_certain
from archlint.production.parts import UNKNOWN_TEXT, Part, SourceError, SourceFile
from archlint.production.programs import Build, Program

FORM = "Kamal configuration"
_RESTARTS = {"no": "none", "always": "always", "unless-stopped": "always", "on-failure": "on-failure"}
_HOLDS_DATA = ("datastores", "caches", "brokers")


def _documents(file: SourceFile) -> tuple[Part, ...]:
    """Return the documents of a file, read as a template if it has placeholders."""
    is_template = not isinstance(file, ExpandedFile) and has_placeholders(file.text)
    return read_template(file) if is_template else file.documents


def _is_configuration(part: Part) -> bool:
    keys = part.value if part.is_mapping else ()
    return "service" in keys and not {"servers", "accessories", "registry"}.isdisjoint(keys)


def recognises(file: SourceFile) -> bool:
    may_be_one = isinstance(file, ExpandedFile) or "service" in file.text
    return may_be_one and any(map(_is_configuration, _documents(file)))


def expand(repository: Repository) -> Iterator[SourceFile]:
    """Yield each `deploy.yml`, merged with the file of the production destination."""
    bases = {
        path: part for path in repository.named("deploy.yml") if (part := _read_config(repository, path)) is not None
    }
    bases = {path: part for path, part in bases.items() if _is_base(repository, path, part)}
    destinations = {path: _destinations(repository, path) for path in bases}
    repository.claim((*bases, *(path for paths in destinations.values() for path in paths)))

    configs: dict[Application, tuple[str | None, Part]] = {}
    # If a service has two configurations, prefer the one with destinations. The other is a sample for self-hosting.
    for path in sorted(repository.select(bases, FORM), key=lambda path: not destinations[path]):
        chosen, config = _with_production_destination(repository, bases[path], destinations[path])
        if config is None or not (config["servers"] or config["accessories"]):
            repository.skip(
                Gap(chosen or path, FORM, "its production servers are unknown", "choose a destination with `--env`")
            )
        else:
            hosts = {host for _, role in _roles(config) for host in _host_names(role)}
            configs[Application(path, FORM, config["service"].text() or path, hosts)] = chosen, config

    for application in repository.keep(configs):
        chosen, config = configs[application]
        for layer in filter(None, (application.path, chosen)):
            repository.deploys(layer, FORM)
        yield ExpandedFile(bases[application.path].file, [config])


def _with_production_destination(
    repository: Repository, base: Part, destinations: list[str]
) -> tuple[str | None, Part | None]:
    """Return the path of production's `deploy.*.yml`, if any, and the base configuration merged with that file."""
    needs_destination = base["require_destination"].flag() or not base["servers"]
    chosen = repository.choose(destinations, or_any=needs_destination)
    if chosen is None:
        return None, base
    overrides = _read_config(repository, chosen)
    if not overrides:  # the file is empty or invalid, so there is no usable configuration
        return chosen, overrides
    return chosen, merged(base, overrides)


def _is_base(repository: Repository, path: str, base: Part) -> bool:
    """Return whether a `deploy.yml` is a Kamal configuration, alone or merged with one of its destinations."""
    if _is_configuration(base):
        return True
    layers = (_read_config(repository, destination) for destination in _destinations(repository, path))
    can_merge = base.is_mapping or not base
    return can_merge and any(layer and _is_configuration(merged(base, layer)) for layer in layers)


def _destinations(repository: Repository, base: str) -> list[str]:
    """Return the paths of the `deploy.*.yml` files next to the base file."""
    return [path for path in repository.named("deploy.*.yml") if posixpath.dirname(path) == posixpath.dirname(base)]


def _read_config(repository: Repository, path: str) -> Part | None:
    """Return the first document of a file: a part without a value if it is empty, None if it does not parse."""
    try:
        file = repository.open(path)
        return next(iter(_documents(file)), Part(file, None, (0, 0), (0, 0)))
    except SourceError:
        if posixpath.basename(posixpath.dirname(path)) == "config":
            repository.claim([path])
            repository.skip(Gap(path, FORM, "it isn't valid YAML until its ERB is rendered"))
        return None


def _roles(config: Part) -> list[tuple[str, Part]]:
    """Return the name and part of each role. A plain list of servers is the role `web`."""
    servers = config["servers"]
    if servers.is_mapping:
        return list(servers.items())
    return [("web", servers)] if servers else []


def _host_entries(role: Part) -> list[Part]:
    return as_list(role["hosts"] if role.is_mapping else role)


def _host_names(role: Part) -> list[str]:
    """Return the host names of a role. A host that ERB computes is `UNKNOWN_TEXT`."""
    names = []
    for entry in _host_entries(role):
        # A host with tags is written as the mapping `{host: tags}`.
        keys = [key for key, _ in entry.items()]
        names.append(keys[0] if keys else entry.text() or UNKNOWN_TEXT)
    return names


def _hosts_of_accessory(accessory: Part, config: Part) -> list[str]:
    """Return the hosts that an accessory lists, or else the servers that have one of its roles or tags."""
    if declared_hosts := accessory.first("host", "hosts"):
        return _host_names(declared_hosts)
    roles = {item.text() for item in as_list(accessory.first("role", "roles"))}
    tags = {item.text() for item in as_list(accessory.first("tag", "tags"))}
    hosts = []
    for name, role in _roles(config):
        for host, entry in zip(_host_names(role), _host_entries(role), strict=True):
            host_tags = (tag.text() for value in entry.values() for tag in as_list(value))
            if name in roles or not tags.isdisjoint(host_tags):
                hosts.append(host)
    return list(dict.fromkeys(hosts))


def _variables(*environments: Part) -> dict[str, Part]:
    """Merge `env` sections into variables by name. Later sections win, and a secret has no value."""
    variables: dict[str, Part] = {}
    for section in environments:
        variables |= {key: part for key, part in section.items() if key not in ("clear", "secret", "tags")}
        variables |= dict(section["clear"].items())
        variables |= {
            (secret.text() or "").partition(":")[0]: secret.with_value(None) for secret in section["secret"].each()
        }
    return variables


def draft_from(sources: Sources, draft: Draft) -> None:
    """Draft each Kamal configuration: its accessories, such as databases, and then the roles that use them."""
    for config in (part for file in sources.files for part in _documents(file) if _is_configuration(part)):
        service = as_name(config["service"].text() or "") or "app"
        record_settings(draft, service, config)
        _skip_computed_hosts(config, sources)
        component_by_host: dict[str, str] = {}
        accessories = {
            _draft_accessory(config, as_name(f"{service}-{key}"), section, component_by_host, draft): section
            for key, section in config["accessories"].items()
        }
        for accessory, section in accessories.items():
            connect(accessory, _variables(section["env"]), component_by_host, draft)
            state_command(accessory, section["cmd"], _variables(section["env"]))
            if accessory.section in _HOLDS_DATA:
                draft.production.programs.append(_program_of_store(accessory, section, component_by_host))
        for key, role in _roles(config):
            component = _draft_role(config, as_name(f"{service}-{key}"), key, role, draft)
            variables = _variables(config["env"], role["env"] if role.is_mapping else role.with_value(None))
            connect(component, variables, component_by_host, draft)
            state_command(component, role["cmd"], variables)
            builder = config["builder"]
            # The build context is relative to the project root, one folder above `config/deploy.yml`.
            build = Build(f"../{builder['context'].text() or ''}", config.origin, builder["dockerfile"].text())
            draft.production.programs.append(
                program_of(component, build, config["image"], role["cmd"], variables, component_by_host)
            )
            for accessory, section in accessories.items():
                _draft_use_of_accessory(component, variables, accessory, section, draft)


def _skip_computed_hosts(config: Part, sources: Sources) -> None:
    lists = [(name, role["hosts"] or role) for name, role in _roles(config)]
    lists += ((name, accessory["hosts"]) for name, accessory in config["accessories"].items())
    for name, hosts in lists:
        if not is_certain(hosts):
            sources.skip(Gap.in_lines(extent_of_block(hosts.origin), "its hosts are computed in ERB", key=name))


def _draft_role(config: Part, name: str, key: str, role: Part, draft: Draft) -> Component:
    """Draft a role as a service, an entry if it is behind the proxy, and return it."""
    component = draft.component("services", name, role.origin)
    # A role is either a plain list of hosts, or a mapping with `hosts` and options.
    host_list = (role["hosts"] or role) if role.is_mapping else role
    _state_hosts(component, _host_names(role), host_list, draft)
    section = role if role.is_mapping else role.with_value(None)
    _state_options(component, section)
    proxy = section.first("proxy", "traefik")
    is_primary = key == (config["primary_role"].text() or "web")
    # The primary role is behind the proxy unless it opts out. Other roles must opt in.
    if proxy.flag() is not False and (proxy or is_primary):
        draft.entries.setdefault(name, (proxy or config["proxy"] or role).origin)
        state_duration(component, "deploy.drain", config["drain_timeout"])
    else:
        draft.workers.add(name)
        stop = section["stop_timeout"] or config.first("stop_timeout", "drain_timeout")
        state_duration(component, "deploy.drain", stop)
    return component


def _state_hosts(component: Component, hosts: list[str], section: Part, draft: Draft) -> None:
    """Set one instance on each host, or add a note if ERB computes the hosts."""
    # A placeholder in a list may mean any number of hosts.
    if hosts and not any(UNKNOWN_TEXT in host for host in hosts):
        names = list(dict.fromkeys(map(as_name, hosts)))
        component.state(INSTANCES, len(names), section.origin.noted("one container on each host"))
        component.state("domains.host", names[0] if len(names) == 1 else names, section.origin)
    elif hosts:
        message = f"the hosts for '{component.name}' are computed in ERB. Set its `replicas` in a manifest"
        draft.note(message, section.origin, kind="computed-hosts", subjects=[component.name])


def _state_options(component: Component, section: Part) -> None:
    """Set the memory limit and restart policy from a container's `options`."""
    state_memory(component, section.at("options", "memory"))
    restart = section.at("options", "restart")
    if restart:
        component.state("restart", _RESTARTS.get((restart.text() or "").partition(":")[0]), restart.origin)
    else:
        component.state("restart", "always", section.origin.noted("Kamal starts containers with `unless-stopped`"))


def _draft_accessory(config: Part, name: str, section: Part, hosts: dict[str, str], draft: Draft) -> Component:
    """Draft an accessory as a component, add its addresses to `hosts`, and return it."""
    component = component_of(draft, name, section["image"], section.origin)
    places = _hosts_of_accessory(section, config)
    # A datastore's containers on different hosts each have their own data, so they aren't replicas.
    if len(places) == 1 or component.section == "services":
        _state_hosts(component, places, section.first("host", "hosts", "role", "roles", "tag", "tags"), draft)
    _state_options(component, section)
    # Take the host's port from `PORT`, `HOST:CONTAINER` or `IP:HOST:CONTAINER`.
    port = (section["port"].text() or "").split(":")[-2:][0]
    hosts[(section["service"].text() or name).lower()] = name
    hosts |= {f"{host.lower()}:{port}": name for host in places}
    if section["proxy"].is_mapping:
        draft.entries.setdefault(name, section["proxy"].origin)
    else:
        draft.workers.add(name)
    if slug := str(component.stated("technology") or "").partition("@")[0]:
        _state_settings(component, slug, section)
    if component.section == "datastores" and not _mounts(section):
        component.state("disk.persistent", False, section.origin.noted("no directory or volume holds its data"))
    return component


def _mounts(accessory: Part) -> list[Part]:
    options = accessory["options"]
    mount_lists = (accessory["directories"], accessory["volumes"], options["volume"], options["mount"])
    return [mount for mounts in mount_lists for mount in as_list(mounts)]


def _program_of_store(store: Component, section: Part, hosts: dict[str, str]) -> Program:
    """Return the program of a datastore accessory, with the container paths of its volumes."""
    variables = _variables(section["env"])
    program = program_of(
        store, build=None, image=section["image"], command=section["cmd"], variables=variables, hosts=hosts
    )
    # A mount is `source:path`, a bare path, or a mapping with the path under `remote`.
    folders = ((mount["remote"] or mount).text() or UNKNOWN_TEXT for mount in _mounts(section))
    return replace(program, volumes=tuple(folder.partition(":")[2] or folder for folder in folders))


def _state_settings(component: Component, slug: str, section: Part) -> None:
    """Set the technology's settings that an accessory's command and variables show."""
    for _, key, value in settings_in_arguments(slug, words_of([section["cmd"].text() or ""])):
        component.entry("settings", key, value, section["cmd"].origin)
    for name, part in _variables(section["env"]).items():
        for setting in settings_in_variable(slug, section["image"].text() or "", name, part.text() or ""):
            component.entry("settings", *setting, part.origin)


def _draft_use_of_accessory(
    role: Component, variables: dict[str, Part], accessory: Component, section: Part, draft: Draft
) -> None:
    """Draft that a role depends on an accessory that holds data, or calls one that a variable is named after."""
    if role.holds("calls", accessory.name) or role.holds("depends_on", accessory.name) or accessory.name in draft.tools:
        return
    # Addresses are mostly secrets, so only a variable's name can show a use: `SEARCH_URL` for `search`.
    name_words = words_of_name(str(section.name))
    address_variable_names = ([*name_words, word] for word in ("url", "host", "endpoint"))
    variable = next(
        (part for words in address_variable_names for key, part in variables.items() if words_of_name(key) == words),
        None,
    )
    if accessory.section in _HOLDS_DATA and "backup" not in name_words:
        role.depend(accessory.name, section.origin.noted("one of the application's datastores"))
    elif variable is not None:
        role.call_by_address(accessory.name, variable.origin.noted("inferred from the variable name"))


IMPORTER = Importer(
    title="a Kamal configuration",
    recognises=recognises,
    draft_from=draft_from,
    reads=("deploy.yml",),
    expand=expand,
    can_say=("disk.persistent", "restart"),
)
