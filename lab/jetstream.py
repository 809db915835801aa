"""A minimal NATS client for the JetStream API, including stream snapshots and restores."""

from __future__ import annotations

import contextlib
import json
import secrets
import socket
from collections.abc import Iterator
from typing import Any, BinaryIO, NamedTuple

from lab.servers import HOST, LabError

POLL_TIMEOUT = 5.0
REQUEST_TIMEOUT = 60.0  # below the server's ping interval, because each ping restarts the wait


class NoResponseError(LabError):
    """The server didn't respond to a request."""


class Snapshot(NamedTuple):
    """A stream's configuration and state, and the chunks of its archive."""

    stream: str
    metadata: dict[str, Any]
    chunks: tuple[bytes, ...]


class Client:
    def __init__(self, connection: socket.socket, reader: BinaryIO) -> None:
        self._connection = connection
        self._reader = reader
        self._inbox = f"_INBOX.{secrets.token_hex(8)}"
        connection.sendall(f'CONNECT {{"verbose": false}}\r\nSUB {self._inbox} 1\r\n'.encode())

    def _publish(self, subject: str, payload: bytes = b"", reply_to: str = "") -> None:
        self._connection.sendall(f"PUB {subject} {reply_to} {len(payload)}\r\n".encode() + payload + b"\r\n")

    def _receive(self) -> bytes:
        """Return the next message in the inbox, and acknowledge it if the server asks for that."""
        for line in self._reader:
            match line.decode().split():
                case ["PING"]:
                    self._connection.sendall(b"PONG\r\n")
                case ["-ERR", *reason]:
                    raise LabError(f"NATS: {' '.join(reason)}")
                case ["MSG", _, _, *reply_to, size]:
                    payload = self._reader.read(int(size) + 2)[:-2]
                    if reply_to:
                        self._publish(reply_to[0])
                    return payload
        raise LabError("NATS closed the connection")

    def request(self, subject: str, payload: bytes = b"", *, check: bool = True) -> dict[str, Any]:
        self._publish(subject, payload, self._inbox)
        response: dict[str, Any] = json.loads(self._receive() or "{}")
        if check and "error" in response:
            raise LabError(f"NATS rejected {subject}: {response['error']}")
        return response

    def api(self, operation: str, body: dict[str, Any]) -> dict[str, Any]:
        return self.request(f"$JS.API.{operation}", json.dumps(body).encode())

    def snapshot(self, stream: str) -> Snapshot:
        # Chunks can overtake the response, so the request uses another connection.
        with connected(self._connection.getpeername()[1]) as requester:
            response = requester.api(f"STREAM.SNAPSHOT.{stream}", {"deliver_subject": self._inbox})
        metadata = {"config": response["config"], "state": response["state"]}
        return Snapshot(stream, metadata, tuple(iter(self._receive, b"")))

    def restore(self, snapshot: Snapshot) -> None:
        subject = self.api(f"STREAM.RESTORE.{snapshot.stream}", snapshot.metadata)["deliver_subject"]
        for chunk in (*snapshot.chunks, b""):  # an empty chunk ends the transfer
            self.request(subject, chunk)


@contextlib.contextmanager
def connected(port: int, timeout: float = REQUEST_TIMEOUT) -> Iterator[Client]:
    with socket.create_connection((HOST, port), timeout) as connection, connection.makefile("rb") as reader:
        try:
            yield Client(connection, reader)
        except TimeoutError as error:
            raise NoResponseError(f"NATS didn't respond within {timeout:g}s") from error


def poll(port: int, operation: str, body: dict[str, Any] | None = None) -> dict[str, Any]:
    """Return the API's response, which may be an error. A cluster without a leader may not respond at all."""
    payload = json.dumps(body).encode() if body else b""
    try:
        with connected(port, POLL_TIMEOUT) as client:
            return client.request(f"$JS.API.{operation}", payload, check=False)
    except NoResponseError:
        return {"error": {"description": "no response"}}
