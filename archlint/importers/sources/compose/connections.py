"""Finds which services of a Compose project reach which, by the addresses in their settings and arguments."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.addresses import (
    Address,
    addresses,
    configured_addresses,
    is_about_callers,
    named_hosts,
)
from archlint.importers.drafting.technologies import PORTS, SCHEMES, of_image
from archlint.importers.drafting.telemetry import is_telemetry, scrapes
from archlint.importers.sources.compose.interpolation import UNKNOWN, Text
from archlint.importers.sources.compose.layers import Layers
from archlint.importers.sources.compose.mounts import addresses_in_mounts
from archlint.importers.sources.compose.service import Service
from archlint.production.parts import UNKNOWN_TEXT, Origin

_ADDRESS_WORDS = frozenset(
    {
        "host", "hostname", "addr", "address", "url", "uri", "endpoint", "server", "servers", "brokers", "dsn",
        "connection", "broker",
    }
)  # fmt: skip
_PEER_VARIABLE = re.compile(r"master|primary|replica|seed|cluster|quorum|zookeeper|^zoo_|etcd", re.IGNORECASE)


class ServiceConnection(Struct, frozen=True):
    """The fact that a service has the address of the service `to`. `technology` is what the address implies."""

    to: str
    origin: Origin
    telemetry: bool = False
    technology: str | None = None
    scheme: str | None = None


class HostDirectory:
    """The host names under which the services of a project reach each other."""

    def __init__(self, services: Mapping[str, Service], configs: Layers, networks: Layers) -> None:
        self._services = services
        self._declared_networks = networks
        self._network_owners = set(map(_network_owner, services.values()))
        self.configs = configs
        self._names: dict[str, dict[str, None]] = {}
        for key, service in services.items():
            for name in (key, *_host_aliases(service)):
                self._names.setdefault(name.lower(), {})[key] = None

    def configs_of(self, service: Service) -> Iterator[tuple[Text, Origin]]:
        """Yield the text and origin of each config of a service that is written inline in the Compose file."""
        for item in service.spec["configs"].each():
            name = (item["source"] if item.is_mapping else item).text()
            if name is None:
                continue
            content = self.configs[name]["content"]
            text = content.text()
            if text is not None and content.last is not None:
                yield text, content.last.origin

    def find(self, host: str, asking: Service) -> tuple[str, ...]:
        """Return the other services that a host name means to the service `asking`.

        This includes services with which it shares no network.
        """
        link_aliases = {alias.lower(): key for key, alias, _ in _links(asking)}
        name = host.lower().rstrip(".")
        keys = (link_aliases[name],) if name in link_aliases else tuple(self._names.get(name, ()))
        # A service's own name wins over the same name as an alias of others.
        if len(keys) > 1 and name in self._services:
            keys = (name,)
        return tuple(key for key in keys if key in self._services and key != asking.key)

    def resolves(self, host: str, asking: Service) -> bool:
        """Return whether a host name means any service of the project, including `asking` itself."""
        # A member of a cluster lists itself among the hosts.
        return host.lower().rstrip(".") in self._names or bool(self.find(host, asking))

    def share_a_network(self, service: Service, other: Service) -> bool:
        """Return whether two services have a network in common; True if that is not known."""
        return _may_overlap(self._networks_of(service), self._networks_of(other))

    def can_reach(self, service: Service, other: Service) -> bool:
        """Return whether a service can connect to another by its name; True if that is not known."""
        client = self._network_holder(service)
        server = self._network_holder(other)
        mapped_names = set(extra_hosts(client))
        if client.spec["network_mode"].known() == "bridge":  # only links have names on Docker's default network
            mapped_names.update(key for key, _, _ in _links(client))
        if client is server or not mapped_names.isdisjoint((other.key, *_host_aliases(other))):
            return True
        return _may_overlap(self._named_networks(client), self._named_networks(server))

    def shares_localhost(self, service: Service) -> bool:
        """Return whether a service may run in the network namespace of the host or of another container."""
        return bool(service.spec["network_mode"]) or service.key in self._network_owners

    def _named_networks(self, service: Service) -> set[str] | None:
        """Return Docker's names of the networks in which a service can be found by name; None if unknown."""
        mode = service.spec["network_mode"]
        if mode:
            return set() if mode.known() in ("host", "bridge", "none") else None
        names = set()
        for key in service.networks or ():
            name = self._declared_networks[key]["name"].last  # two entries may name the same network
            names.add(key if name is None else name.text() or UNKNOWN_TEXT)
        return None if any("$" in name or UNKNOWN_TEXT in name for name in names) else names

    def _networks_of(self, service: Service) -> set[str] | None:
        """Return the names of a service's networks, following `network_mode: service:...`; None if unknown."""
        networks = self._network_holder(service).networks
        return None if networks is None else set(networks)

    def _network_holder(self, service: Service) -> Service:
        """Return the service whose network namespace this one runs in, which is usually itself."""
        seen = set()
        while (owner := _network_owner(service)) is not None and owner in self._services and owner not in seen:
            seen.add(owner)
            service = self._services[owner]
        return service


def extra_hosts(service: Service) -> tuple[str, ...]:
    """Return the host names that `extra_hosts` and `external_links` point outside the project."""
    hosts = service.spec["extra_hosts"]
    names = [name for name, _ in hosts.items()]
    names += (re.split("[:=]", item.text() or "")[0] for item in hosts.each())
    names += ((item.text() or "").rpartition(":")[2] for item in service.spec["external_links"].each())
    return tuple(names)


def _may_overlap(first: set[str] | None, second: set[str] | None) -> bool:
    """Return whether two sets have a member in common, or one of them is unknown (None)."""
    return first is None or second is None or not first.isdisjoint(second)


def _network_owner(service: Service) -> str | None:
    """Return the service that `network_mode: service:NAME` names, or None."""
    mode = service.spec["network_mode"].known() or ""
    return mode.removeprefix("service:") if mode.startswith("service:") else None


def _host_aliases(service: Service) -> Iterator[str]:
    """Yield the container name, host name and network aliases of a service."""
    for key in ("container_name", "hostname"):
        if name := service.spec[key].known():
            yield name
    for network in (service.networks or {}).values():
        for alias in network["aliases"].each():
            text = network.scope.text(alias)
            if text is not None and text.known is not None:
                yield text.known


def _links(service: Service) -> Iterator[tuple[str, str, Origin]]:
    """Yield the service, alias and origin of each entry of `links`."""
    for part in service.spec["links"].each():
        text = service.spec.scope.text(part)
        key, _, alias = ("" if text is None else text.value).partition(":")
        if key:
            yield key, alias or key, part.origin


def reaches_of(service: Service, directory: HostDirectory) -> Iterator[ServiceConnection]:
    """Yield the services whose address this service has, each once for telemetry and once for other use."""
    seen: set[tuple[str, bool]] = set()
    for reach in _all_connections(service, directory):
        if (reach.to, reach.telemetry) not in seen:
            seen.add((reach.to, reach.telemetry))
            yield reach


def _all_connections(service: Service, directory: HostDirectory) -> Iterator[ServiceConnection]:
    """Yield a `ServiceConnection` for each address in a service's variables, arguments, configs, mounts and links."""
    yield from _connections_in_variables(service, directory)
    yield from _connections_in_arguments(service, directory)
    for text, origin in directory.configs_of(service):
        for address in addresses(text.value):
            for key in directory.find(address.host, service):
                yield ServiceConnection(key, origin, scrapes(text.value), _technology(address), address.scheme)
    for address, origin, is_scraped in addresses_in_mounts(service, directory.configs):
        for key in directory.find(address.host, service):
            yield ServiceConnection(key, origin, is_scraped, _technology(address), address.scheme)
    for linked, _, origin in _links(service):
        for key in directory.find(linked, service):
            yield ServiceConnection(key, origin)
    owner = _network_owner(service)
    mode = service.spec["network_mode"].last
    if owner is not None and mode is not None:
        for key in directory.find(owner, service):
            yield ServiceConnection(key, mode.origin.noted("shares its network namespace"))


def _connections_in_variables(service: Service, directory: HostDirectory) -> Iterator[ServiceConnection]:
    """Yield a connection for each service whose address is in this service's environment variables."""
    image_technology = of_image(service.names.image)
    is_store = image_technology is not None and image_technology.section in ("datastores", "caches", "brokers")
    for variable in service.environment.values():
        # An `env_file` that all services share has the application's addresses, which a store does not read.
        if variable.text is None or (is_store and not variable.is_inline and not _PEER_VARIABLE.search(variable.key)):
            continue
        telemetry = is_telemetry(variable.key)
        for address in configured_addresses(variable.key, variable.text.value):
            technology = _technology(address)
            for key in directory.find(address.host, service):
                yield ServiceConnection(key, variable.origin, telemetry, technology, address.scheme)


def _technology(address: Address) -> str | None:
    """Return the technology that the scheme or port of an address implies, or None."""
    if address.scheme is not None and address.scheme in SCHEMES:
        return SCHEMES[address.scheme]
    return PORTS.get(address.port) if address.port is not None else None


def _connections_in_arguments(service: Service, directory: HostDirectory) -> Iterator[ServiceConnection]:
    """Yield the services that the command line names, as `--flag=address`, `--flag address` or a bare address."""
    previous = ""
    for part, word in service.arguments:
        flag, equals, value = word.partition("=")
        if word.startswith("-") and equals:
            candidates: Iterable[Address] = configured_addresses(flag, value)
        elif previous.startswith("-") and "=" not in previous:
            candidates = named_hosts(word) if previous == "-h" else configured_addresses(previous, word)
        else:
            candidates = addresses(word)
        for address in candidates:
            for key in directory.find(address.host, service):
                yield ServiceConnection(
                    key, part.origin, telemetry=False, technology=_technology(address), scheme=address.scheme
                )
        previous = word


def address_hints(service: Service) -> dict[str, Origin]:
    """Return the names that address variables without a value suggest, such as `cart` for `CART_ADDR`."""
    hints: dict[str, Origin] = {}
    for variable in service.environment.values():
        text = variable.text
        if text is not None and UNKNOWN not in text.value:
            continue
        for name in (variable.key, *(text.missing if text is not None else ())):
            words = words_of_name(name)
            if len(words) > 1 and words[-1] in _ADDRESS_WORDS:
                hints.setdefault(_hinted_name(words), variable.origin.noted("inferred from the variable name"))
    return hints


def hint_for(hints: Mapping[str, Origin], key: str, slug: str | None) -> Origin | None:
    """Return the origin of the hint that names the service `key`, or else its technology `slug`, or None."""
    return hints.get("".join(words_of_name(key))) or hints.get(slug or "")


def is_about_telemetry(origin: Origin) -> bool:
    """Return whether the text at an origin starts with the name of a telemetry variable."""
    return is_telemetry(origin.file.text[origin.start : origin.end].partition("=")[0])


def _hinted_name(words: list[str]) -> str:
    """Return the service or technology that a variable's words suggest: `MONGO_URL` gives `mongodb`."""
    stem = "".join(words[:-1])
    return {"postgres": "postgresql", "mongo": "mongodb", "rabbit": "rabbitmq", "es": "elasticsearch"}.get(stem, stem)


def unset_address_variables(service: Service) -> Iterator[str]:
    """Yield the names of the service's variables that look like addresses and have no value."""
    for variable in service.environment.values():
        missing = variable.text.missing if variable.text is not None else (variable.key,)
        for name in missing:
            words = words_of_name(name)
            if words and words[-1] in _ADDRESS_WORDS and not is_about_callers(name):
                yield name
