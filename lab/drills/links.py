"""A replication link that can stall."""

from __future__ import annotations

import contextlib
import socket
import threading

from lab.servers import HOST

Address = str | tuple[str, int]
"""The path of a Unix socket, or a host and port."""

_CHUNK = 65536


class Link:
    """A proxy on loopback. While it is stalled, its connections stay open but carry nothing."""

    def __init__(self, target: Address) -> None:
        self._target = target
        self._listener = socket.create_server((HOST, 0))
        self.port = int(self._listener.getsockname()[1])
        self._sockets = [self._listener]
        self._is_flowing = threading.Event()
        self._is_flowing.set()
        threading.Thread(target=self._accept, daemon=True).start()

    def stall(self) -> None:
        self._is_flowing.clear()

    def resume(self) -> None:
        self._is_flowing.set()

    def close(self) -> None:
        """End all connections, and drop what a stall has held back."""
        _disconnect(*self._sockets)
        self.resume()
        for connection in self._sockets:
            connection.close()

    def _accept(self) -> None:
        with contextlib.suppress(OSError):  # `close` ends the loop
            while True:
                client, _ = self._listener.accept()
                server = socket.socket(socket.AF_UNIX if isinstance(self._target, str) else socket.AF_INET)
                self._sockets += [client, server]
                server.connect_ex(self._target)  # if the server is down, copying fails and disconnects the client
                for ends in ((client, server), (server, client)):
                    threading.Thread(target=self._copy, args=ends, daemon=True).start()

    def _copy(self, source: socket.socket, destination: socket.socket) -> None:
        with contextlib.suppress(OSError):  # one end has gone, which the other learns below
            while data := source.recv(_CHUNK):
                self._is_flowing.wait()
                destination.sendall(data)
        self._is_flowing.wait()
        _disconnect(source, destination)


def _disconnect(*connections: socket.socket) -> None:
    for connection in connections:
        with contextlib.suppress(OSError):  # it is already disconnected
            connection.shutdown(socket.SHUT_RDWR)
