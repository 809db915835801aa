"""Clients that insert rows for as long as a drill runs."""

from __future__ import annotations

import itertools
import threading
import time
from collections.abc import Callable
from typing import Any

from lab.servers import happens_within

CLIENTS = 8
HUNG_AFTER = 10
"""Seconds in which each client must get its next commits acknowledged."""

_COMMITS = 25
_PAUSE = 0.01

Connect = Callable[[], Any]
"""Opens a DB-API connection in autocommit mode."""


class Writers:
    """Each client inserts one row at a time. After one of the driver's `errors`, it reconnects and takes a new ID."""

    def __init__(self, table: str, errors: type[Exception]) -> None:
        self._table = table
        self._errors = errors
        self._ids = itertools.count()
        self._connect: Connect | None = None
        self._acknowledged: list[list[int]] = [[] for _ in range(CLIENTS)]

    def start(self, connect: Connect) -> None:
        self.repoint(connect)
        for acknowledged in self._acknowledged:
            threading.Thread(target=self._write, args=(acknowledged,), daemon=True).start()

    def repoint(self, connect: Connect) -> None:
        self._connect = connect

    def stop(self) -> None:
        self._connect = None

    def acknowledged(self) -> set[int]:
        return {number for ids in self._acknowledged for number in ids}

    def hung(self) -> int:
        """Wait for more commits from each client, and return how many clients don't get them in time."""
        goals = [len(ids) + _COMMITS for ids in self._acknowledged]

        def behind() -> int:
            return sum(len(ids) < goal for ids, goal in zip(self._acknowledged, goals, strict=True))

        happens_within(HUNG_AFTER, lambda: not behind())
        return behind()

    def _write(self, acknowledged: list[int]) -> None:
        while connect := self._connect:
            try:
                self._write_until_repointed(connect, acknowledged)
            except self._errors:
                time.sleep(_PAUSE)  # the primary is down, and `hung` notices if that lasts

    def _write_until_repointed(self, connect: Connect, acknowledged: list[int]) -> None:
        with connect() as connection, connection.cursor() as cursor:
            while self._connect is connect:
                number = next(self._ids)
                cursor.execute(f"insert into {self._table} (id) values ({number})")
                acknowledged.append(number)
                time.sleep(_PAUSE)
