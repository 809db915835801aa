"""A drill: turn on synchronous replication under load, then fail over while links stall, by the printed text alone."""

from __future__ import annotations

import time
from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping
from typing import Any, ClassVar, Protocol

from lab.claims import THEN, Values
from lab.drills.links import Address, Link
from lab.drills.writers import Writers
from lab.servers import Server, Servers

STOP = "stop the old primary so"
PROMOTE = "promote the most up-to-date standby"
REPOINT_STANDBYS = "repoint the other standbys"
REPOINT_CLIENTS = "repoint clients"
REBUILD = "rebuild the old primary as a standby"

_STALLED_LINKS = (1, 1, 2)
"""For each failover. With both links stalled, commits are waiting for a standby when the old primary stops."""


class Database(Protocol):
    server: Server

    def rows(self) -> set[int]: ...


class Cluster[NodeT: Database](ABC):
    """A stock primary with asynchronous standbys, each behind a link of its own.

    `INSTRUCTIONS` has what a reader does for each printed phrase. Nothing else changes the servers.
    """

    INSTRUCTIONS: ClassVar[Mapping[str, Callable[[Any], None]]]

    def __init__(self, servers: Servers, printed: Values, primary: NodeT, writers: Writers) -> None:
        self.servers = servers
        self.printed = printed
        self.primary = primary
        self.old_primary = primary
        self.successor = primary
        self.writers = writers
        self.links: dict[NodeT, Link] = {}
        self._stalls = 0

    @abstractmethod
    def add_stock_standby(self) -> None: ...

    @abstractmethod
    def follow_primary(self, standby: NodeT) -> None:
        """Make a standby replicate from the current primary, through a new link."""

    @abstractmethod
    def connector(self) -> Callable[[], Any]:
        """Return how the application connects to the current primary."""

    @abstractmethod
    def address_of_primary(self) -> Address: ...

    @abstractmethod
    def position(self, standby: NodeT) -> tuple[Any, ...]:
        """Run the printed command on a standby, and return what the runbook says to compare."""

    @abstractmethod
    def run_promotion(self) -> None:
        """Run the printed command on the successor."""

    @property
    def standbys(self) -> list[NodeT]:
        return list(self.links)

    @property
    def nodes(self) -> list[NodeT]:
        return [self.primary, *self.links]

    def link(self, standby: NodeT) -> int:
        """Give a standby a new link to the current primary, and return its port."""
        self.unlink(standby)
        self.links[standby] = Link(self.address_of_primary())
        return self.links[standby].port

    def unlink(self, standby: NodeT) -> None:
        if link := self.links.pop(standby, None):
            link.close()

    def compare(self) -> None:
        self.successor = max(self.standbys, key=self.position)

    def promote(self) -> None:
        self.run_promotion()
        self.unlink(self.successor)
        self.primary = self.successor

    def repoint_standbys(self) -> None:
        for standby in self.standbys:
            self.follow_primary(standby)

    def repoint_clients(self) -> None:
        self.writers.repoint(self.connector())

    def drill(self) -> int:
        """Return the clients whose commits hang, plus the acknowledged rows that are lost. Any damage ends it."""
        try:
            for _ in range(1, int(self.printed["nodes"])):
                self.add_stock_standby()
            self.writers.start(self.connector())
            damage = self._follow_fix()
            for stalled_links in _STALLED_LINKS:
                damage = damage or self._fail_over(stalled_links)
            return damage
        finally:
            self.writers.stop()
            for standby in self.standbys:
                self.unlink(standby)

    def _follow_fix(self) -> int:
        for phrase in self.printed["fix"].split(THEN):
            self.INSTRUCTIONS[phrase](self)
            if hung := self.writers.hung():
                return hung
        return 0

    def _fail_over(self, stalled_links: int) -> int:
        self.old_primary = self.primary
        for phrase in self.printed["failover"].split(THEN):
            # For as long as the old primary runs, the other standby gets ahead between any two steps.
            is_running = self.old_primary.server.process.poll() is None
            if is_running and (hung := self._stall_other_link(stalled_links)):
                return hung
            self.INSTRUCTIONS[phrase](self)
        hung = self.writers.hung()
        return hung + len(self.writers.acknowledged() - self.primary.rows())

    def _stall_other_link(self, stalled_links: int) -> int:
        """Stall the links in turn, and return the clients that hang although a standby is connected."""
        links = list(self.links.values())
        for link in links:
            link.resume()
        self._stalls += 1
        links[self._stalls % len(links)].stall()
        hung = self.writers.hung()
        if stalled_links == len(links):
            for link in links:
                link.stall()
            time.sleep(1)  # each client sends its next commit
        return hung
