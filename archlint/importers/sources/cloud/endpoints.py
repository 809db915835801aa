"""Drafts edges from the workloads of any source to the cloud resources whose literal addresses they are given."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from functools import partial
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from archlint.common.phrases import listed_names
from archlint.importers.drafting.addresses import GivenSetting, is_about_callers, is_secret, settings_of_command
from archlint.importers.drafting.cloud_addresses import AddressForm, CloudAddress, cloud_addresses
from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.drafting.technologies import collects_telemetry
from archlint.importers.drafting.telemetry import is_telemetry
from archlint.importers.sources.cloud.access import add_edge_if_missing, edge_targets, setting_values
from archlint.production.programs import Program

_STORE_SECTIONS = ("datastores", "caches", "brokers")
_DATABASES_ON_SERVERS = ("azurerm_mssql_database", "azurerm_sql_database")
_DATABASE_NAME = re.compile(r"\b(?:database(?:name)?|initial catalog)=([\w-]+)", re.IGNORECASE)


class Endpoint(Struct, frozen=True):
    """What an address leads to."""

    cloud: Cloud
    resource: Resource
    component: Component
    reads_only: bool


class Endpoints:
    """Finds the resources of all clouds by their addresses."""

    def __init__(self, clouds: Sequence[Cloud]) -> None:
        self._clouds = clouds
        self._types = {resource.type for cloud in clouds for resource in cloud}
        self._by_name: dict[AddressForm, dict[str, list[tuple[Cloud, Resource]]]] = {}

    def candidates(self, text: str) -> Iterator[list[Endpoint]]:
        """Yield, for each address in a text, the components that it fits."""
        for address in cloud_addresses(text, self._types):
            fitting = {endpoint.component.name: endpoint for endpoint in self._endpoints_at(address, text)}
            yield list(fitting.values())

    def resolve(self, resolve_nearby: Callable[[str], str | None], host: str) -> str | None:
        """Return the name of the component at a host, trying `resolve_nearby` before the cloud resources."""
        names = (fitting[0].component.name for fitting in self.candidates(host) if len(fitting) == 1)
        return resolve_nearby(host) or next(names, None)

    def _endpoints_at(self, address: CloudAddress, text: str) -> Iterator[Endpoint]:
        """Yield the components at a cloud address. `text` is the whole setting, which may name a database."""
        for cloud, named in self._resources_by_name(address.form).get(address.name, ()):
            if not address.may_be_at(named):
                continue
            for resource in _served_by(named, text, cloud):
                if resource.component is not None:
                    yield Endpoint(cloud, resource, resource.component, address.form.reads_only)

    def _resources_by_name(self, form: AddressForm) -> dict[str, list[tuple[Cloud, Resource]]]:
        if form not in self._by_name:
            self._by_name[form] = {}
            for cloud in self._clouds:
                for resource in cloud.of(*form.types):
                    self._by_name[form].setdefault(form.name_of(resource), []).append((cloud, resource))
        return self._by_name[form]


def _served_by(named: Resource, text: str, cloud: Cloud) -> list[Resource]:
    """Return the resources that an address of `named` leads to.

    That is the resource itself or its cluster. For a SQL server, it is the database in the connection string `text`, or
    all its databases if none is named.
    """
    resource = cloud.follow(named.id) or named
    if resource.component is not None:
        return [resource]
    databases = [user for user in cloud.users_of(resource) if user.type in _DATABASES_ON_SERVERS]
    if chosen := _DATABASE_NAME.search(text):
        return [database for database in databases if (database.physical or "").lower() == chosen[1].lower()]
    return databases


def relate_by_addresses(draft: Draft) -> None:
    """Add an edge for each address that fits one resource, and let applications resolve the hosts in their files."""
    clouds = _clouds_of(draft)
    endpoints = Endpoints(clouds)
    programs = draft.production.programs
    watchers = {program.component for program in programs if collects_telemetry(program.component, program.image)}
    for name, settings in _settings_by_component(draft, clouds).items():
        caller = draft.find(name)
        # A store does not read the addresses in the variables that it shares with an application.
        if caller is None or caller.section in _STORE_SECTIONS:
            continue
        addressed = _addressed(caller, chain.from_iterable(settings), endpoints, draft)
        for setting, endpoint in sorted(addressed, key=_strongest_need_first):
            _add_edge(caller, setting, endpoint, is_watcher=name in watchers)
    programs[:] = [replace(program, resolve=partial(endpoints.resolve, program.resolve)) for program in programs]


def _clouds_of(draft: Draft) -> list[Cloud]:
    """Return the cloud of each source that has resources."""
    # Each value keeps, as `known`, the resource collection that resolves its references.
    holders = dict.fromkeys(resource.body.known for resource in draft.production.resources)
    return [holder for holder in holders if isinstance(holder, Cloud)]


def _settings_by_component(draft: Draft, clouds: list[Cloud]) -> dict[str, list[Iterable[GivenSetting]]]:
    """Return the groups of variables and arguments that may hold addresses, by component name.

    A component has those that its importer recorded, or else those of its program. A cloud service or job also gets the
    remaining settings of its resource.
    """
    settings = dict(draft.given_settings)
    for program in draft.production.programs:
        settings.setdefault(program.component, [_settings_of_program(program)])
    for cloud in clouds:
        for resource in cloud:
            if resource.component is not None and resource.component.section in ("services", "jobs"):
                known = list(chain.from_iterable(settings.get(resource.component.name, ())))
                settings[resource.component.name] = [known, _further_settings(resource, cloud, known)]
    return settings


def _settings_of_program(program: Program) -> Iterator[GivenSetting]:
    for name, value in program.environment.variables.items():
        yield GivenSetting(name, value.text, value.origin)
    words = chain(program.entrypoint or (), program.command or ())
    yield from settings_of_command((word.text, word.origin) for word in words)


def _further_settings(resource: Resource, cloud: Cloud, known: list[GivenSetting]) -> Iterator[GivenSetting]:
    """Yield the settings that a resource's program does not have: those of sidecars, and partly known ones."""
    known_texts = {setting.text for setting in known}
    for value in setting_values(resource, cloud):
        if (text := value.template()) and text not in known_texts:
            yield GivenSetting(str(value.part.name), text, value.origin)


def _addressed(
    caller: Component, settings: Iterable[GivenSetting], endpoints: Endpoints, draft: Draft
) -> Iterator[tuple[GivenSetting, Endpoint]]:
    """Yield each setting with the resources that it leads to. An address that fits several becomes a note."""
    for setting in settings:
        for fitting in endpoints.candidates(setting.text):
            if not fitting or is_secret(setting.name) or is_about_callers(setting.name):
                continue
            # The host was reported as unresolved if the caller's own files didn't define it.
            draft.unresolved_hosts.pop(f"{setting.name} in '{caller.name}'", None)
            if len(fitting) == 1:
                yield setting, fitting[0]
            else:
                names = listed_names((endpoint.component.name for endpoint in fitting), "or")
                message = f"ignored a call from '{caller.name}' because its address could refer to {names}"
                subjects = [caller.name, *(endpoint.component.name for endpoint in fitting)]
                draft.note(message, setting.origin, kind="ambiguous-address", subjects=subjects)


def _strongest_need_first(addressed: tuple[GivenSetting, Endpoint]) -> tuple[bool, ...]:
    """Return a sort key that puts startup, telemetry and read-only addresses last, because the first edge wins."""
    setting, endpoint = addressed
    return setting.is_for_startup, is_telemetry(setting.name), endpoint.reads_only


def _add_edge(caller: Component, setting: GivenSetting, endpoint: Endpoint, *, is_watcher: bool) -> None:
    """Add a call or a dependency, unless the caller has an edge to the resource."""
    target = endpoint.component
    origin = setting.origin
    caller.given_address(target.name, origin)
    if caller.holds("calls", target.name):
        caller.call_by_address(target.name, origin)  # the address confirms what a permission only suggested
    if target.name in edge_targets(caller):
        return
    if setting.is_for_startup:
        caller.depend(target.name, origin.noted("waits for it at startup"), phase="startup")
    elif is_watcher or is_telemetry(setting.name):
        caller.depend(target.name, origin.noted("no request waits for it"), phase="control", required=False)
    elif endpoint.reads_only:
        caller.call_by_address(target.name, origin, access="read")
    else:
        add_edge_if_missing(caller, endpoint.resource, target, origin, endpoint.cloud)
