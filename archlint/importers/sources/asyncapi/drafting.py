"""Turns AsyncAPI documents into a draft."""

from __future__ import annotations

import os
from collections.abc import Iterable, Iterator

from archlint.common.phrases import listed_names
from archlint.importers.drafting.contracts import draft_application, first_sentence
from archlint.importers.drafting.draft import Component, Draft, Statement
from archlint.importers.drafting.references import References
from archlint.importers.sources.asyncapi.bindings import (
    Fact,
    consume_facts,
    dead_letter,
    delivery,
    key_name,
    topic_facts,
    topic_name,
    weakest_delivery,
)
from archlint.importers.sources.asyncapi.brokers import Brokers
from archlint.importers.sources.asyncapi.documents import Channel, Document, Operation, bindings_of
from archlint.importers.sources.asyncapi.servers import DIRECT, FAMILIES, Server, production_servers
from archlint.production.parts import Part


class AsyncApiDrafter:
    """A drafter that collects all documents first, because names of brokers and routes of messages depend on all."""

    def __init__(self, draft: Draft, references: References) -> None:
        self._draft = draft
        self._references = references
        self._brokers = Brokers(draft)
        self._documents: list[Document] = []
        self._deliveries: dict[str, tuple[Statement, list[Fact]]] = {}
        self._direct_peers: dict[str, dict[str, None]] = {}

    def add(self, document: Document) -> None:
        """Keep a document for drafting, and collect its brokers."""
        self._documents.append(document)
        for server in _brokers_to_draft(document.servers):
            self._brokers.collect(server)

    def draft(self) -> None:
        """Draft the applications, topics, publishers and consumers of all added documents."""
        applications = [self._draft_application(document) for document in self._documents]
        for document, component in zip(self._documents, applications, strict=True):
            self._note_left_out(document)
            servers = self._servers_of_channels(document)
            for channel in document.channels:
                for server in servers[id(channel)]:
                    self._draft_topic(server, channel)
            for operation in document.operations:
                for server in servers.get(id(operation.channel), ()):
                    topic = self._draft_topic(server, operation.channel)
                    if topic is not None:
                        self._draft_operation(operation, component, server, *topic)
                self._record_direct_peer(operation, component)
            self._note_brokerless_channels(document, servers)
        for statement, facts in self._deliveries.values():
            if (fact := weakest_delivery(facts)) is not None:
                statement.state(*fact)
        self._note_direct_peers()

    def _draft_application(self, document: Document) -> Component:
        """Add the application that a document describes to the draft, and return it."""
        name = document.root.file.name
        stem = os.path.splitext(os.path.basename(name))[0]
        return draft_application(self._draft, document.root, stem)

    # -- topics

    def _servers_of_channels(self, document: Document) -> dict[int, list[Server]]:
        """Return the brokers of each channel, by the channel's `id()`. Without servers, infer them from bindings."""
        drafted_ids = set(map(id, _brokers_to_draft(document.servers)))
        servers = {}
        for channel in document.channels:
            servers[id(channel)] = [server for server in channel.servers if id(server) in drafted_ids]
        if not any(document.root["servers"].items()):
            protocols: dict[int, dict[str, None]] = {}
            for operation in document.operations:
                protocols.setdefault(id(operation.channel), {}).update(
                    dict.fromkeys(self._binding_protocols(operation))
                )
            for channel in document.channels:
                servers[id(channel)] = self._implied_servers(channel, list(protocols.get(id(channel), {})))
        return servers

    def _implied_servers(self, channel: Channel, protocols: list[str]) -> list[Server]:
        """Return a placeholder for the broker of a channel without servers, or nothing if it needs no broker."""
        bindings = self._references.resolve(channel.part["bindings"], "note")
        protocols = [*(name for name, _ in bindings.items()), *protocols]
        for protocol in protocols:
            if protocol in FAMILIES:
                return [Server(key="", protocol=FAMILIES[protocol], hosts=(), part=channel.part)]
        if protocols and DIRECT.issuperset(protocols):
            return []
        if not channel.address or channel.address.startswith("/"):  # a URL path, not a topic
            return []
        return [Server(key="", protocol="", hosts=(), part=channel.part)]

    def _binding_protocols(self, operation: Operation) -> Iterator[str]:
        """Yield the protocols for which an operation or its messages have bindings."""
        parts = [*operation.bindings]
        for message in operation.messages:
            parts += bindings_of(message, self._references)
        for part in parts:
            yield from (name for name, _ in part.items())

    def _draft_topic(self, server: Server, channel: Channel) -> tuple[str, Statement] | None:
        """Draft the topic of a channel on a broker. Return its reference and statement, or None without an address."""
        binding = self._binding_for_server(self._references.resolve(channel.part["bindings"], "note"), server)
        address = topic_name(server.family, binding) or channel.address
        if address is None:
            return None
        origin = (channel.part["address"] or channel.part).origin
        if not server.hosts:
            origin = origin.noted("no server is declared")
        reference, topic = self._brokers.topic(server, address, origin)
        description = channel.part.first("description", "summary")
        if topic.stated("description") is None:
            topic.state("description", first_sentence(description.text()), description.origin)
        for fact in topic_facts(server.family, binding):
            topic.state(*fact)
        registry = self._references.resolve(server.part["bindings"], "note")["kafka"]["schemaRegistryUrl"]
        topic.state("schema.registry", True if registry.text() else None, registry.origin)
        return reference, topic

    def _binding_for_server(self, bindings: Part, server: Server) -> Part:
        """Return the binding for the protocol of the server, or else for its protocol family."""
        for_protocol = bindings[server.protocol]
        return self._references.resolve(for_protocol or bindings[server.family], "note")

    # -- operations

    def _draft_operation(
        self, operation: Operation, component: Component, server: Server, reference: str, topic: Statement
    ) -> None:
        """Record that the component publishes to or consumes from a topic, with the settings of the bindings."""
        bindings = [self._binding_for_server(part, server) for part in operation.bindings]
        origin = (operation.part["action"] or operation.part).origin
        for message in operation.messages:
            self._state_message_key(message, server, topic)
        for binding in bindings:
            if (fact := delivery(server.family, binding)) is not None:
                _, guarantees = self._deliveries.setdefault(reference, (topic, []))
                guarantees.append(fact)
        if operation.sends:
            component.item("publishes", reference, origin)
            self._draft_exchange_route(operation.channel, component, server)
            return
        consumed = component.item("consumes", reference, origin)
        self._state_consumer(consumed, operation, bindings, server)

    def _state_consumer(self, consumed: Statement, operation: Operation, bindings: list[Part], server: Server) -> None:
        """Set a consumer's fields, each from the first binding that has it, and its dead-letter queue."""
        channel = self._binding_for_server(self._references.resolve(operation.channel.part["bindings"], "note"), server)
        facts: dict[str, Fact] = {}
        # If the operation has no binding, pass an absent part so that the channel's binding is still read.
        for binding in bindings or [channel["nothing"]]:
            for fact in consume_facts(server.family, binding, channel):
                field, value, _ = fact
                if value is not None:
                    facts.setdefault(field, fact)
        for fact in facts.values():
            consumed.state(*fact)
        name, origin = dead_letter(server.family, channel)
        if name is not None:
            reference, _ = self._brokers.topic(server, name, origin)
            consumed.state("dead_letter", reference, origin)

    def _draft_exchange_route(self, channel: Channel, component: Component, server: Server) -> None:
        """If the channel is an AMQP exchange that routes to another channel, add a publish to that channel too."""
        binding = self._binding_for_server(self._references.resolve(channel.part["bindings"], "note"), server)
        if server.family == "amqp" and (target := binding["channel"]):
            part = self._references.resolve(target, "note")
            if topic := self._draft_topic(server, Channel("", part["address"].text(), part, channel.servers)):
                reference, _ = topic
                component.item("publishes", reference, target.origin.noted("routed by the exchange"))

    def _state_message_key(self, message: Part, server: Server, topic: Statement) -> None:
        """Set the key of a Kafka topic from the bindings of a message, unless the topic has a key."""
        if server.family != "kafka" or topic.stated("key") is not None:
            return
        for bindings in bindings_of(message, self._references):
            key = self._binding_for_server(bindings, server)["key"]
            name = key_name(self._references.resolve(key, "note"), key["$ref"].text())
            if name is not None:
                topic.state("key", name, key.origin)
                return

    # -- what is not drafted

    def _record_direct_peer(self, operation: Operation, component: Component) -> None:
        """Remember the addresses at which the component exchanges messages without a broker."""
        for server in operation.channel.servers:
            if server.protocol in DIRECT and server.hosts:
                self._direct_peers.setdefault(f"{server.protocol}://{server.hosts[0]}", {})[component.name] = None

    def _note_brokerless_channels(self, document: Document, servers: dict[int, list[Server]]) -> None:
        left_out = [
            channel for channel in document.channels if channel.address is not None and not servers[id(channel)]
        ]
        if left_out:
            keys = listed_names(channel.key for channel in left_out)
            message = f"ignored channels that have no broker: {keys}"
            self._draft.note(message, left_out[0].part.origin, kind="channels-without-broker", subjects=[keys])

    def _note_direct_peers(self) -> None:
        """Add a note for each address at which several components exchange messages without a broker."""
        for address, names in self._direct_peers.items():
            if len(names) > 1:
                peers = ", ".join(sorted(names))
                message = (
                    f"{listed_names(sorted(names))} exchange messages at {address} without a broker, "
                    "so the direction of the calls is unknown"
                )
                self._draft.note(message, kind="direct-peers", subjects=[peers, address])

    def _note_left_out(self, document: Document) -> None:
        """Add notes on the operations, servers and channels of a document that cannot be drafted."""
        for entry in document.root["operations"].values():
            action = entry["action"]
            if entry.is_mapping and not entry["$ref"] and action.text() not in ("send", "receive"):
                self._draft.note("ignored an operation whose `action` isn't `send` or `receive`", action.origin)
        drafted = set(map(id, _brokers_to_draft(document.servers)))
        left_out = [server for server in document.servers if server.family and id(server) not in drafted]
        if left_out:
            names = listed_names(server.key for server in left_out)
            message = f"ignored servers for other environments: {names}"
            self._draft.note(message, left_out[0].part.origin, kind="other-servers", subjects=[names])
        for server in document.servers:
            if not server.family and server.protocol not in DIRECT:
                problem = (
                    f"uses the unknown protocol `{server.protocol}`" if server.protocol else "doesn't set a protocol"
                )
                message = f"server '{server.key}' {problem}, so archlint can't tell if it is a broker"
                kind = "unknown-protocol" if server.protocol else "no-protocol"
                self._draft.note(message, server.part.origin, kind=kind, subjects=[server.key, server.protocol])
        unknown = [channel for channel in document.channels if channel.address is None]
        if unknown:
            keys = listed_names(channel.key for channel in unknown)
            message = f"ignored channels whose address isn't known in advance: {keys}"
            self._draft.note(message, unknown[0].part.origin, kind="dynamic-channels", subjects=[keys])


def _brokers_to_draft(servers: Iterable[Server]) -> list[Server]:
    """Return the servers that are brokers, from one environment for each protocol family."""
    brokers: dict[str, list[Server]] = {}
    for server in servers:
        if server.family and (server.hosts or server.part):
            brokers.setdefault(server.family, []).append(server)
    return [server for same_family in brokers.values() for server in production_servers(same_family)]
