"""Merges the servers of several documents into brokers, one for each host, and names their topics."""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator

from msgspec import Struct, field

from archlint.importers.drafting.draft import Component, Draft, Statement
from archlint.importers.drafting.names import as_name, slug
from archlint.importers.sources.asyncapi.servers import Server
from archlint.manifest.text.credentials import without_credentials
from archlint.production.parts import Origin

_PARAMETER = re.compile(r"\{([^{}]*)\}")


class BrokerServers(Struct):
    """The servers that are one broker."""

    servers: list[Server] = field(default_factory=list)
    component: Component | None = None
    topics: dict[str, str] = field(default_factory=dict)
    """Names of topics by their addresses, whatever the parameters in them are called."""
    names: set[str] = field(default_factory=set)
    """All names of its topics."""


class Brokers:
    """Collects the servers of all documents first, so that the names do not depend on the order of files."""

    def __init__(self, draft: Draft) -> None:
        self._draft = draft
        self._by_host: dict[str, BrokerServers] = {}
        self._hostless_by_family: dict[str, BrokerServers] = {}
        self._taken: dict[str, BrokerServers] = {}

    def collect(self, server: Server) -> None:
        """Add a server to the group that shares one of its hosts, or to a new group."""
        group = next((self._by_host[host] for host in server.hosts if host in self._by_host), BrokerServers())
        group.servers.append(server)
        for host in server.hosts:
            self._by_host[host] = group
        if not server.hosts:
            self._hostless_by_family.setdefault(server.family, group)

    def component(self, server: Server) -> Component:
        """Return the broker of a server, and add it to the draft on first use."""
        group = self._group_of_server(server)
        if group.component is None:
            name = next(name for name in self._candidate_names(group) if self._is_name_free(name))
            self._taken[name] = group
            broker = self._draft.component("brokers", name, server.part.origin)
            broker.state("technology", server.technology, (server.part["protocol"] or server.part).origin)
            group.component = broker
        return group.component

    def topic(self, server: Server, address: str, origin: Origin) -> tuple[str, Statement]:
        """Add the topic of an address to the server's broker.

        Return its reference, `broker/topic`, and its statement.
        """
        broker = self.component(server)
        group = self._group_of_server(server)
        # Addresses that differ only in their parameter names are the same topic.
        shape = _PARAMETER.sub("{}", address)
        if shape not in group.topics:
            group.topics[shape] = _unique_name(topic_name(address), group.names)
            group.names.add(group.topics[shape])
        name = group.topics[shape]
        noted = origin if name == address else origin.noted(f"its address is {address}")
        return f"{broker.name}/{name}", broker.topic(name, noted)

    def _group_of_server(self, server: Server) -> BrokerServers:
        if server.hosts:
            return self._by_host[server.hosts[0]]
        # A server without a host is assumed to be the only broker of its protocol.
        return self._only_group_of_family(server.family) or self._hostless_by_family.setdefault(
            server.family, BrokerServers([server])
        )

    def _only_group_of_family(self, family: str) -> BrokerServers | None:
        """Return the only broker that has a host and speaks this protocol family, or None."""
        groups: list[BrokerServers] = []
        for group in self._by_host.values():
            if (not family or group.servers[0].family == family) and not any(group is known for known in groups):
                groups.append(group)
        return groups[0] if len(groups) == 1 else None

    def _candidate_names(self, group: BrokerServers) -> Iterator[str]:
        """Yield possible names for a broker, the best first, forever."""
        hosts = sorted({host for server in group.servers for host in server.hosts})
        # Prefer a broker that another source has already drafted.
        for host in hosts:
            for name in (host, host.split(".")[0], host.split(".")[0].removesuffix("-kafka-bootstrap")):
                component = self._draft.find(name)
                if component is not None and component.section == "brokers" and name not in self._taken:
                    yield name
        keys = {server.distinctive_key for server in group.servers}
        technology = group.servers[0].technology
        if len(keys) == 1 and (key := keys.pop()) is not None:
            yield slug(key)
        if len(hosts) == 1 and not group.servers[0].is_local:
            yield as_name(hosts[0])
        yield from filter(None, (technology, group.servers[0].family))
        yield from (as_name(host) for host in hosts)
        number = 1
        while True:
            yield f"broker-{number}" if number > 1 else "broker"
            number += 1

    def _is_name_free(self, name: str) -> bool:
        component = self._draft.find(name)
        return bool(name) and name not in self._taken and (component is None or component.section == "brokers")


def topic_name(address: str) -> str:
    """Turn an address into a name: `streetlight/{id}` becomes `streetlight-id`."""
    address = without_credentials(address)
    without_scheme = re.sub(r"^[^/:]+:/*", "", address) if "://" in address else address
    plain = _PARAMETER.sub(r"\1", without_scheme)
    # MQTT and AMQP wildcards become words.
    return as_name(plain.replace("#", "all").replace("*", "any").replace("+", "any")) or "root"


def _unique_name(name: str, taken: Collection[str]) -> str:
    """Return the name, with a number added if it is taken."""
    number, candidate = 1, name
    while candidate in taken:
        number += 1
        candidate = f"{name}-{number}"
    return candidate
