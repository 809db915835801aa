"""Reads the servers of an AsyncAPI document: brokers, and endpoints that need no broker."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping, Sequence

from msgspec import Struct

from archlint.common.name_words import words_of_name
from archlint.importers.drafting.references import References
from archlint.importers.drafting.technologies import of_words
from archlint.production.parts import Part

FAMILIES: Mapping[str, str] = frozendict(
    {
        "kafka": "kafka", "kafka-secure": "kafka",
        "amqp": "amqp", "amqps": "amqp", "rabbitmq": "amqp", "amqp1": "amqp1", "amqps1": "amqp1",
        "mqtt": "mqtt", "mqtts": "mqtt", "secure-mqtt": "mqtt", "mqtt-secure": "mqtt", "mqtt5": "mqtt",
        "nats": "nats", "nats-secure": "nats", "pulsar": "pulsar", "pulsar+ssl": "pulsar",
        "redis": "redis", "rediss": "redis", "sns": "sns", "sqs": "sqs", "googlepubsub": "googlepubsub",
        "kinesis": "kinesis", "eventbridge": "eventbridge", "servicebus": "servicebus",
        "solace": "solace", "ibmmq": "ibmmq", "ibmmq-secure": "ibmmq", "jms": "jms", "stomp": "stomp",
        "stomps": "stomp", "anypointmq": "anypointmq",
    }
)  # fmt: skip
"""The family of each broker protocol. A family has the name of its bindings."""
_TECHNOLOGIES: Mapping[str, str] = frozendict(
    {
        "kafka": "kafka", "amqp": "rabbitmq", "nats": "nats", "pulsar": "pulsar", "redis": "redis", "sns": "sns",
        "sqs": "sqs", "googlepubsub": "pubsub", "kinesis": "kinesis", "eventbridge": "eventbridge",
        "servicebus": "service-bus",
    }
)  # fmt: skip
_COMPATIBLE_TECHNOLOGIES: Mapping[str, tuple[str, ...]] = frozendict(
    {
        "kafka": ("redpanda", "msk", "event-hubs"),
        "mqtt": ("mosquitto", "rabbitmq", "nats", "activemq"),
        "amqp1": ("activemq", "rabbitmq", "service-bus", "event-hubs"),
        "stomp": ("activemq", "rabbitmq"),
        "jms": ("activemq",),
    }
)
"""Other technologies that speak a protocol. One is chosen if the server is named after it."""
DIRECT = frozenset(
    {
        "ws", "wss", "websocket", "websockets", "http", "https", "sse", "grpc", "grpcs", "tcp", "socket.io", "socketio",
        "graphql", "ros2", "coap", "mercure",
    }
)  # fmt: skip
"""Protocols that don't use a broker."""
_LOCAL = re.compile(r"localhost|127\.|0\.0\.0\.0|host\.docker\.internal|\[?::1")
_VARIABLE = re.compile(r"\{([^{}]*)\}")
_NOT_LIVE = frozenset(
    {
        "dev", "development", "test", "tests", "testing", "staging", "stage", "local", "localhost", "sandbox", "qa",
        "uat", "int", "integration", "preprod", "preproduction", "demo", "docker", "ci", "mock", "nonprod",
    }
)  # fmt: skip
_GENERIC = _NOT_LIVE | {
    "prod", "production", "live", "public", "private", "internal", "external", "default", "main", "server", "servers",
    "broker", "brokers", "cluster", "secure", "plain", "connection", "connections", "host", "url", "env", "environment",
}  # fmt: skip


class Server(Struct, frozen=True):
    """A server of a document. `hosts` have no ports, and are empty if the server is only inferred from bindings."""

    key: str
    protocol: str
    hosts: tuple[str, ...]
    part: Part

    @property
    def family(self) -> str:
        """Return the protocol family, such as `kafka` for `kafka-secure`, or "" if it isn't a known broker protocol."""
        return FAMILIES.get(self.protocol, "")

    @property
    def is_local(self) -> bool:
        return any(_LOCAL.match(host) for host in self.hosts)

    @property
    def technology(self) -> str | None:
        """Return the broker's technology, from the server's name and hosts, or else from its protocol."""
        named = of_words(" ".join((self.key, *self.hosts)).replace(".", " "))
        if named is not None and named.slug in _COMPATIBLE_TECHNOLOGIES.get(self.family, ()):
            return named.slug
        host = " ".join(self.hosts)
        if self.family == "kafka" and ".servicebus.windows.net" in host:
            return "event-hubs"
        if self.family == "kafka" and ".kafka." in host and host.endswith(".amazonaws.com"):
            return "msk"
        return _TECHNOLOGIES.get(self.family)

    @property
    def distinctive_key(self) -> str | None:
        """Return the key, or None if it has only generic words such as `prod` or `server`."""
        return self.key if set(words_of_name(self.key)) - _GENERIC else None

    @property
    def is_live(self) -> bool:
        """Return whether neither the key nor an `env:` tag names a non-production environment."""
        tags = " ".join(tag["name"].text() or "" for tag in self.part["tags"].each())
        labels = [
            *words_of_name(self.key),
            *(word for tag in tags.split() if tag.startswith("env:") for word in words_of_name(tag)),
        ]
        return not _NOT_LIVE & set(labels)


def read_servers(document: Part, references: References) -> dict[int, Server]:
    """Return the servers of a document in order, by the `id()` of their resolved values."""
    servers: dict[int, Server] = {}
    for key, entry in document["servers"].items():
        part = references.resolve(entry)
        if part.is_mapping:
            servers[id(part.value)] = _read_server(key, part, references)
    return servers


def _read_server(key: str, part: Part, references: References) -> Server:
    variables = {name: references.resolve(entry, "note") for name, entry in part["variables"].items()}
    protocol = _fill_variables(part["protocol"].text() or "", variables).lower()
    address = _fill_variables(part.first("host", "url").text() or "", variables)
    scheme, separator, rest = address.partition("://")
    hosts = _hosts_in_address(rest if separator else address)
    return Server(key, protocol or (scheme.lower() if separator else ""), hosts, part)


def _fill_variables(text: str, variables: Mapping[str, Part]) -> str:
    """Replace each `{variable}` with its default, or with its name if it has none."""
    return _VARIABLE.sub(lambda match: _variable_default(match[1], variables), text)


def _variable_default(name: str, variables: Mapping[str, Part]) -> str:
    """Return the default of a server variable, or else its first allowed value, or else its name."""
    part = variables.get(name)
    return (part["default"].text() or part["enum"][0].text() or name) if part is not None else name


def _hosts_in_address(address: str) -> tuple[str, ...]:
    """Return the sorted host names in an address, without credentials, ports and path."""
    authority, _, _path = address.partition("/")
    _credentials, _, host_list = authority.rpartition("@")
    port_pattern = r":[^:\]]*$"  # doesn't match inside an IPv6 address such as `[::1]`
    hosts = {re.sub(port_pattern, "", entry.strip()).lower() for entry in host_list.split(",")}
    return tuple(sorted(hosts - {""}))


def production_servers(servers: Sequence[Server]) -> Iterator[Server]:
    """Yield the servers of the production environment, or of the first environment if none looks like production."""
    if len({server.hosts for server in servers}) < 2:
        yield from servers
        return
    chosen = [server for server in servers if server.is_live]
    if not chosen:
        chosen = [servers[0]]
    for server in servers:
        # Another entry for the same hosts is in the same environment, whatever its name.
        if server in chosen or server.hosts == chosen[0].hosts:
            yield server
