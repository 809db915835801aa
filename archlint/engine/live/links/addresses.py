"""Finds the network addresses in the settings of workloads, each with its target and the target's ports."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache

from msgspec.structs import replace

from archlint.common.name_words import words_of_name
from archlint.engine.live.links.settings import settings_of
from archlint.importers.drafting import addresses
from archlint.importers.drafting.technologies import PORTS, SCHEMES, collects_telemetry, of_image
from archlint.importers.drafting.telemetry import is_telemetry
from archlint.knowledge.words import word_set
from archlint.production.certainty import is_certain
from archlint.production.identity import KUBERNETES, Address
from archlint.production.links import AddressLink, Ports
from archlint.production.objects import Object
from archlint.production.parts import UNKNOWN_TEXT, Part
from archlint.production.programs import Program, Value
from archlint.production.resources import Resource
from archlint.production.values import Value as ResourceValue
lazy from archlint.engine.live.drafted_system import DraftedSystem

_Settings = Mapping[str, Sequence[Value]]

_WEB_PORTS = {"http": 80, "ws": 80, "https": 443, "wss": 443}
_HOST_ENDING = re.compile(r"(?i)(host_?name|hostaddr|host|address|addr|server|endpoint)$")
_PORT = re.compile(r"(?:.*:)?(\d{1,5})")
_NUMBER = re.compile(r"(?<![\w.])\d{2,5}(?![\w.])")
_ADDRESS_OF_RESOURCE = re.compile(
    r"\$\{([^{}]+?)\.(?:address|Endpoint\.Address|\w*(?:endpoint_address|EndPoint\.Address)|host|fqdn)\}(?::(\d{1,5}))?"
)


def address_links(draft: DraftedSystem) -> Iterator[AddressLink]:
    """Yield a link for each network address in a program's or resource's settings, with the ports used and offered."""
    ports_of_target = cache(lambda target: _ports_of_program(draft.programs.get(target)))
    for user, program in draft.programs.items():
        for link in _links_of_program(user, program):
            yield link if link.is_loopback else _with_target(link, program, draft, ports_of_target)
    resources = {(resource.address.scope, resource.id): resource for resource in draft.production.resources}
    for resource in draft.production.resources:
        yield from _links_of_resource(resource, resources)


def _links_of_program(user: Address, program: Program) -> Iterator[AddressLink]:
    """Yield a link without a target for each address of a program, and of the other containers in its pod."""
    for container in (program, *program.helpers()):
        settings = settings_of(container)
        for name, value, address in _addresses_in(settings):
            ports = _ports_used(address, name, settings)
            is_loopback = address.host == addresses.LOCALHOST
            if is_loopback:
                is_served = _may_listen_on_localhost(program, name, ports)
            else:
                is_served = address.host in program.extra_hosts
            yield AddressLink(
                user,
                name,
                value.origin,
                address.host,
                ports,
                target=None,
                offered=Ports(),
                written_port=address.port,
                is_of_helper=container is not program,
                is_loopback=is_loopback,
                is_served_elsewhere=is_served,
            )


def _with_target(
    link: AddressLink, program: Program, draft: DraftedSystem, ports_of_target: Callable[[Address | None], Ports]
) -> AddressLink:
    """Return the link with what its host resolves to, and the ports that are offered there."""
    drafted = program.resolve(f"{link.host}:{link.written_port}") or program.resolve(link.host)
    target = draft.address_by_drafted_name(drafted or "")
    offered = ports_of_target(target)
    if link.user.format == KUBERNETES:
        service = _service_at(link.host, link.user.scope, draft)
        if target is None and service is not None:
            target = service.address
        offered = _ports_of_service(service, offered)
    return replace(link, target=target, offered=offered)


def _addresses_in(settings: _Settings) -> Iterator[tuple[str, Value, addresses.Address]]:
    """Yield the name, the value and the parsed address of each network address with a known host in the settings."""
    for name, values in settings.items():
        for value in values:
            remote = addresses.configured_addresses(name, value.text)
            for address in remote or addresses.loopback_addresses(name, value.text):
                if UNKNOWN_TEXT not in address.host.partition(".")[0]:
                    yield name, value, address


def _may_listen_on_localhost(program: Program, setting: str, ports: frozenset[int]) -> bool:
    """Return whether the program, a sidecar or the host may answer at a local address in this setting."""
    if program.shares_localhost or not ports.isdisjoint(program.ports):
        return True
    return any(is_telemetry(setting) or not collects_telemetry("", sidecar.image) for sidecar in program.sidecars)


def _ports_used(address: addresses.Address, name: str, settings: _Settings) -> frozenset[int]:
    """Return the port in the address, or in `DB_PORT` next to `DB_HOST`, or else the usual ports of its scheme."""
    if address.port is not None:
        return frozenset([address.port])
    if any(f"{address.host}:" in value.text for value in settings[name]):
        return frozenset()  # the port is an unresolved variable, as in `db:${PORT}`
    if port := _port_next_to(name, settings):
        return _ports_in([port])
    if address.scheme in _WEB_PORTS:
        return frozenset([_WEB_PORTS[address.scheme]])
    return _usual_ports(SCHEMES.get(address.scheme or ""))


def _port_next_to(name: str, settings: _Settings) -> Value | None:
    """Return the port setting that matches a host setting, such as `DB_PORT` for `DB_HOST`, or None."""
    if not _HOST_ENDING.search(name):
        return None
    stem = _HOST_ENDING.sub("", name).lower()
    port_names = (f"{stem}port", f"{stem}port_number")
    # If the port key is repeated, it is unknown which port belongs to this host.
    return next((values[0] for key, values in settings.items() if key.lower() in port_names and len(values) == 1), None)


def _ports_in(values: Sequence[Value]) -> frozenset[int]:
    """Return the port numbers in values such as `5432` and `0.0.0.0:8000`."""
    matches = (_PORT.fullmatch(value.text) for value in values)
    return frozenset(int(match[1]) for match in matches if match)


def _usual_ports(technology: str | None) -> frozenset[int]:
    """Return the default ports of a technology."""
    return frozenset(port for port, slug in PORTS.items() if slug == technology)


def _ports_of_program(program: Program | None) -> Ports:
    """Return the ports that a program declares or listens on. The latter default to its technology's ports.

    The result is empty if a setting or a configuration file that could name a port is not known.
    """
    if program is None:
        return Ports()
    settings = settings_of(program)
    port_values = [value for name in word_set("setting of a port") for value in settings.get(name, ())]
    if not all(value.is_known for value in port_values) or _has_unread_configuration(program):
        return Ports()
    technology = of_image(program.image)
    usual = _usual_ports(technology.slug) if technology else frozenset()
    listening = _ports_in(port_values)
    # A configured port replaces the technology's default, even if the container still declares that one.
    extra_declared = frozenset(program.ports) - usual
    numbers = (listening or usual) | extra_declared
    # Any other number in a setting may be a port too, unless it is for another service, as in a shared env file.
    texts = (value.text for name, values in settings.items() if not _names_other_port(name) for value in values)
    return Ports(numbers, possible=frozenset(int(number) for text in texts for number in _NUMBER.findall(text)))


def _has_unread_configuration(program: Program) -> bool:
    """Return whether the program mounts a configuration file whose content is not known."""
    return any(isinstance(mount.source, str) and mount.is_configuration for mount in program.mounts)


def _names_other_port(name: str) -> bool:
    """Return whether a variable's name shows that it is about something that the program calls."""
    words = words_of_name(name)
    return (
        name.isupper() and not addresses.is_about_callers(name) and not word_set("caller's setting").isdisjoint(words)
    )


def _service_at(host: str, namespace: str, draft: DraftedSystem) -> Object | None:
    """Return the Kubernetes Service that a host name means when it is used in this namespace, or None."""
    # A Service's host is `name`, `name.namespace` or `name.namespace.svc...`.
    name, *rest = host.split(".")
    if len(rest) > 1 and rest[1] != "svc":
        return None
    has_namespace = bool(rest) and UNKNOWN_TEXT not in rest[0]
    return draft.production.objects.find("Service", rest[0] if has_namespace else namespace, name)


def _ports_of_service(service: Object | None, pod_ports: Ports) -> Ports:
    """Return the ports of a Service. For a headless Service return the pods' ports: its name leads directly to them."""
    if service is None or service.spec["type"].text() == "ExternalName":
        return Ports()
    if service.spec["clusterIP"].text() == "None":
        return pod_ports
    ports = service.spec["ports"]
    numbers = [port["port"] for port in ports.each()]
    if not ports.is_list or not all(map(is_certain, numbers)):
        return Ports()
    return Ports(frozenset(filter(None, map(Part.integer, numbers))), is_complete=True)


def _links_of_resource(user: Resource, resources: Mapping[tuple[str, str], Resource]) -> Iterator[AddressLink]:
    """Yield a link for each address in a resource that takes its host from a managed store and declares a port."""
    if not any(map(_ADDRESS_OF_RESOURCE.search, user.body.templates())):
        return
    settings: dict[str, list[Value]] = {}
    for name, text in _texts_in(user.body, ""):
        settings.setdefault(name, []).append(text)
    for name, values in settings.items():
        reference = _ADDRESS_OF_RESOURCE.search(values[0].text)
        if reference is None:
            continue
        resource_id, inline_port = reference.groups()  # as in `${aws_db_instance.orders.address}:5432`
        target = resources.get((user.address.scope, resource_id))
        if target is None:
            continue
        port = Value(inline_port, values[0].origin) if inline_port else _port_next_to(name, settings)
        if port is not None:
            offered = _ports_of_store(target)
            host = str(target.address)
            yield AddressLink(user.address, name, port.origin, host, _ports_in([port]), target.address, offered)


def _texts_in(value: ResourceValue, name: str) -> Iterator[tuple[str, Value]]:
    """Yield each string in a resource's body with its key. A `value` gets the `name` next to it as its key."""
    if text := value.template():
        yield name, Value(text, value.origin)
    if not value.part.is_list and not value.part.is_mapping:
        return
    for block in value.blocks():
        for key, inner in block.items():
            label = block.get("name").text() if key.lower() == "value" else None
            yield from _texts_in(inner, label or key)


def _ports_of_store(store: Resource) -> Ports:
    """Return the port that a managed store declares, or else the usual ports of its engine."""
    port = store.get("port")
    if port:
        return Ports(frozenset(filter(None, [port.integer()])), is_complete=True)
    engine = of_image((store.get("engine").text() or "").removeprefix("aurora-"))
    return Ports(_usual_ports(engine.slug)) if engine and store.is_complete else Ports()
