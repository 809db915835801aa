"""Two failovers in a row on MySQL and MariaDB, after following the fix for `rpo: 0s`."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import NamedTuple

from lab.claims import Advice, FixThenStep, RunbookStep, Values
from lab.nodes.mysql import MARIADB, MYSQL, Flavour, Node, Settings
from lab.servers import Servers, happens_within, wait_until
from lab.state import EndState

ROWS = 100
FIRST, SECOND, THIRD, FOURTH = (range(start, start + ROWS) for start in range(0, 4 * ROWS, ROWS))
CATCH_UP = 10
"""Seconds that a standby gets to apply what it has received."""


class Procedure(NamedTuple):
    """The settings of every node, and the command that promotes one. `to_file` is what that command doesn't persist."""

    flavour: Flavour
    nodes: int
    settings: Settings
    command: str
    to_file: Settings

    def new_standby(self, servers: Servers, primary: Node) -> Node:
        standby = Node(servers, self.flavour, {**self.settings, "read_only": "ON"})
        standby.follow(primary)
        return standby

    def replicated(self, servers: Servers) -> list[Node]:
        """Return a primary and its standbys."""
        primary = Node(servers, self.flavour, {**self.settings, **self.flavour.semi_sync_primary})
        return [primary, *(self.new_standby(servers, primary) for _ in range(1, self.nodes))]

    def fail_over(self, primary: Node, standbys: list[Node]) -> list[Node]:
        """Crash the primary and follow the runbook. Return the new primary, then its standbys."""
        primary.server.crash()
        successor, *others = sorted(standbys, key=Node.received, reverse=True)
        wait_until(successor.has_applied_all, "the standby to apply its relay log")
        successor.run(self.command)
        successor.settings |= self.to_file
        for standby in others:
            standby.follow(successor, wait=False)
        return [successor, *others]


def fail_over_twice(servers: Servers, procedure: Procedure) -> int:
    """Return the acknowledged rows that are lost, plus those that are rejected although a standby is up."""
    first, *standbys = procedure.replicated(servers)
    standbys[0].sql("STOP REPLICA IO_THREAD")
    acknowledged = first.write(FIRST)
    second, *standbys = procedure.fail_over(first, standbys)
    acknowledged |= second.write(SECOND)
    standbys.append(procedure.new_standby(servers, second))  # the old primary, rebuilt
    happens_within(CATCH_UP, lambda: all(acknowledged <= standby.rows() for standby in standbys))
    for standby in standbys:
        standby.sql("STOP REPLICA IO_THREAD")
    second.restart()
    acknowledged |= second.write(THIRD)  # with no standby left, an RPO of 0 requires these to hang
    third, *_ = procedure.fail_over(second, standbys)
    acknowledged |= third.write(FOURTH)
    return len({*FIRST, *SECOND, *FOURTH} - acknowledged) + len(acknowledged - third.rows())


def enable_source_everywhere(servers: Servers, procedure: Procedure) -> int:
    """Return the acknowledged rows that no standby has applied when the first failover is due."""
    settings = {**procedure.settings, **procedure.flavour.semi_sync_primary}
    primary, *standbys = procedure._replace(settings=settings).replicated(servers)
    acknowledged = primary.write(FIRST)
    primary.server.crash()
    happens_within(CATCH_UP, lambda: any(acknowledged <= standby.rows() for standby in standbys))
    return min(len(acknowledged - standby.rows()) for standby in standbys)


def _as_printed(flavour: Flavour, cautioned: Settings, advised: Values) -> Procedure:
    settings = {key.removeprefix("settings."): value for key, value in advised.items() if key.startswith("settings.")}
    is_persisted = "SET PERSIST" in advised["command"]
    return Procedure(
        flavour,
        nodes=int(advised["nodes"]),
        settings={**flavour.semi_sync_standby, **settings, **cautioned},
        command=advised["command"],
        to_file={} if is_persisted else {**flavour.semi_sync_primary, "read_only": "OFF"},
    )


def _following(
    run: Callable[[Servers, Procedure], int], flavour: Flavour, cautioned: Settings
) -> Callable[[Servers, Values], int]:
    return lambda servers, advised: run(servers, _as_printed(flavour, cautioned, advised))


def _two_failovers(name: str, flavour: Flavour, client: str, timeout: str, cautioned: Settings) -> EndState:
    """Return the experiment. `cautioned` are the settings that only the fix's precaution names."""
    never_enabled = Procedure(
        flavour,
        nodes=3,
        settings={**flavour.semi_sync_standby, timeout: "4294967295", **cautioned},
        command=f'{client} -h STANDBY -e "STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = OFF"',
        to_file={"read_only": "OFF"},
    )
    return EndState(
        name,
        setup="two failovers, with the source side enabled only on the first primary",
        damage=f"acknowledged rows lost, or rejected with a standby up, of {4 * ROWS}",
        advice=FixThenStep(Advice("LAW013", "datastores.db.replication.mode"), RunbookStep("failover")),
        finding=None,
        unsafe=partial(fail_over_twice, procedure=never_enabled),
        advised=_following(fail_over_twice, flavour, cautioned),
        steps=(
            "on every node",
            *cautioned,
            "only on the current primary",
            "Repoint the other standbys",
            "rebuild the old",
        ),
        variants=(("the source side on every node", _following(enable_source_everywhere, flavour, cautioned)),),
    )


_CAUTIONED = {"log_slave_updates": "ON", "rpl_semi_sync_master_wait_point": "AFTER_SYNC"}
_ON_MARIADB = _two_failovers("54b", MARIADB, "mariadb", "rpl_semi_sync_master_timeout", _CAUTIONED)
_UNLOGGED = _following(fail_over_twice, MARIADB, {**_CAUTIONED, "log_slave_updates": "OFF"})
STATES = (
    _two_failovers("54", MYSQL, "mysql", "rpl_semi_sync_source_timeout", {}),
    _ON_MARIADB._replace(variants=(*_ON_MARIADB.variants, ("without `log_slave_updates`", _UNLOGGED))),
)
