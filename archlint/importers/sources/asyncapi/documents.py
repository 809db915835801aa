"""Reads AsyncAPI documents of versions 2 and 3 into channels and operations."""

from __future__ import annotations

from msgspec import Struct, field

from archlint.importers.drafting.references import References
from archlint.importers.sources.asyncapi.servers import Server, read_servers
from archlint.production.parts import Part


class Channel(Struct, frozen=True):
    """A channel and the servers that offer it. `address` is None if it is only known at run time."""

    key: str
    address: str | None
    part: Part
    servers: tuple[Server, ...]


class Operation(Struct, frozen=True):
    """A send or receive on a channel. `bindings` include those of its traits, by falling priority."""

    sends: bool
    channel: Channel
    part: Part
    bindings: tuple[Part, ...]
    messages: tuple[Part, ...]


class Document(Struct):
    """One AsyncAPI document, with all its servers, channels and operations."""

    root: Part
    servers: tuple[Server, ...]
    channels: list[Channel] = field(default_factory=list)
    operations: list[Operation] = field(default_factory=list)


def read_document(root: Part, references: References) -> Document:
    servers = read_servers(root, references)
    document = Document(root, tuple(servers.values()))
    if (root["asyncapi"].text() or "").startswith("2."):
        _Version2Reader(document, references).read()
    else:
        _Version3Reader(document, references, servers).read()
    return document


def bindings_of(part: Part, references: References) -> list[Part]:
    """Return the bindings of a channel, operation or message and of its traits, by falling priority.

    In version 2, traits override the object that has them; in version 3 they only add to it. A later trait wins in
    both.
    """
    direct = references.resolve(part["bindings"], "note")
    traits = (references.resolve(trait, "note")["bindings"] for trait in part["traits"].each())
    from_traits = [references.resolve(bindings, "note") for bindings in traits]
    return [*reversed(from_traits), direct] if _is_version_2(part) else [direct, *reversed(from_traits)]


def _is_version_2(part: Part) -> bool:
    return any((document["asyncapi"].text() or "").startswith("2.") for document in part.file.documents)


class _Version2Reader:
    """A reader of version 2, which takes the view of the application's users: `subscribe` means that it sends."""

    def __init__(self, document: Document, references: References) -> None:
        self._document = document
        self._references = references

    def read(self) -> None:
        """Add the channels and their operations to the document."""
        for address, entry in self._document.root["channels"].items():
            part = self._references.resolve(entry)
            channel = Channel(address, address, part, self._servers_of_channel(part))
            self._document.channels.append(channel)
            # Version 2 takes the client's view: `subscribe` means that the application sends.
            for word, sends in (("publish", False), ("subscribe", True)):
                operation = self._references.resolve(part[word])
                if operation.is_mapping:
                    self._document.operations.append(self._read_operation(sends, channel, operation))

    def _servers_of_channel(self, part: Part) -> tuple[Server, ...]:
        names = {name.text() for name in part["servers"].each()}
        return tuple(server for server in self._document.servers if not names or server.key in names)

    def _read_operation(self, sends: bool, channel: Channel, part: Part) -> Operation:
        message = self._references.resolve(part["message"], "note")
        alternatives = [self._references.resolve(alternative, "note") for alternative in message["oneOf"].each()]
        return Operation(
            sends, channel, part, tuple(bindings_of(part, self._references)), tuple(alternatives or [message])
        )


class _Version3Reader:
    """A reader of version 3, which takes the view of the application."""

    def __init__(self, document: Document, references: References, servers: dict[int, Server]) -> None:
        self._document = document
        self._references = references
        self._by_id = servers
        self._channels: dict[int, Channel] = {}

    def read(self) -> None:
        """Add the channels, the operations and their replies to the document."""
        for key, entry in self._document.root["channels"].items():
            self._get_or_add_channel(key, self._references.resolve(entry))
        for entry in self._document.root["operations"].values():
            operation = self._references.resolve(entry)
            action = operation["action"].text()
            if action in ("send", "receive"):
                self._add_operation(action == "send", operation, operation["channel"])
                reply = self._references.resolve(operation["reply"])
                # A reply goes the other way, so the receiver of the request sends it.
                self._add_operation(action == "receive", reply, reply["channel"], is_reply=True)

    def _get_or_add_channel(self, key: str, part: Part) -> Channel:
        channel = self._channels.get(id(part.value))
        if channel is None and part.is_mapping:
            address = part["address"].text()  # "when null or absent, it MUST be interpreted as unknown"
            channel = Channel(key, address, part, self._servers_of_channel(part))
            self._channels[id(part.value)] = channel
            self._document.channels.append(channel)
        return channel or Channel(key, None, part, ())

    def _servers_of_channel(self, part: Part) -> tuple[Server, ...]:
        if not any(part["servers"].each()):
            return self._document.servers
        named = (self._references.resolve(server) for server in part["servers"].each())
        return tuple(server for resolved in named if (server := self._by_id.get(id(resolved.value))) is not None)

    def _add_operation(self, sends: bool, part: Part, reference: Part, is_reply: bool = False) -> None:
        """Add an operation on the channel at `reference`. If it lists no messages, it gets all of the channel's."""
        if not reference and is_reply:
            return
        channel = self._get_or_add_channel(
            str(reference["$ref"].text() or "").rpartition("/")[2], self._references.resolve(reference)
        )
        listed = [self._references.resolve(message, "note") for message in part["messages"].each()]
        messages = listed or [
            self._references.resolve(message, "note") for message in channel.part["messages"].values()
        ]
        bindings = () if is_reply else tuple(bindings_of(part, self._references))
        self._document.operations.append(Operation(sends, channel, part, bindings, tuple(messages)))
