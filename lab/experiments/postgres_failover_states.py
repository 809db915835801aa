"""Two failovers in a row on PostgreSQL, after following the fix for `rpo: 0s`."""

from __future__ import annotations

from functools import partial

from lab.claims import Advice, FixThenStep, RunbookStep, UnsafeState, Values
from lab.nodes.postgres import Node, any_of, empty, require_standbys
from lab.servers import Servers
from lab.state import EndState

ROWS = 100
FIRST, SECOND, THIRD, FOURTH = (range(start, start + ROWS) for start in range(0, 4 * ROWS, ROWS))
KEPT_WAL = "64MB"
PROMOTE = 'psql -h STANDBY -d postgres -c "SELECT pg_promote()"'


def _replicated(
    servers: Servers, nodes: int, *, on_every_node: bool = True, wal_keep_size: str = KEPT_WAL
) -> list[Node]:
    """Return a primary and its standbys. The standbys are attached before any node waits for another."""
    primary = empty(servers, "node0")
    primary.configure("wal_keep_size", wal_keep_size)  # standbys copy it
    primary.sql("create table orders (id int primary key)")
    standbys = [primary.add_standby(f"node{number}") for number in range(1, nodes)]
    setting = any_of([primary, *standbys])
    require_standbys(primary, setting, len(standbys))
    if on_every_node:
        for standby in standbys:
            require_standbys(standby, setting, 0)
    return [primary, *standbys]


def _fail_over(primary: Node, standbys: list[Node], command: str) -> list[Node]:
    """Crash the primary and follow the runbook. Return the new primary, then its standbys."""
    primary.crash()
    successor, *others = sorted(standbys, key=Node.position, reverse=True)
    successor.servers.run_on_standby(command, *successor.address)
    successor.sql("checkpoint")  # a promotion starts one, which removes old WAL
    for standby in others:
        standby.follow(successor)
    return [successor, *others]


def fail_over_twice(
    servers: Servers, nodes: int, command: str, *, on_every_node: bool = True, wal_keep_size: str = KEPT_WAL
) -> int:
    """Return the acknowledged rows that are lost, plus those that hang although a standby is up."""
    first, *standbys = _replicated(servers, nodes, on_every_node=on_every_node, wal_keep_size=wal_keep_size)
    standbys[0].disconnect()
    first.sql("select pg_switch_wal()")  # that standby is now one WAL file behind
    acknowledged = first.write(FIRST)
    second, *standbys = _fail_over(first, standbys, command)
    acknowledged |= second.write(SECOND)
    servers.run("rm", "-r", first.name)
    standbys.append(second.add_standby(first.name))  # the old primary, rebuilt with the new one's settings
    for standby in standbys:
        standby.disconnect()
    second.restart()
    acknowledged |= second.write(THIRD)  # with no standby left, an RPO of 0 requires these to hang
    third, *_ = _fail_over(second, standbys, command)
    acknowledged |= third.write(FOURTH)
    return len({*FIRST, *SECOND, *FOURTH} - acknowledged) + len(acknowledged - third.rows())


def follow_fix_and_runbook(servers: Servers, advised: Values, wal_keep_size: str = KEPT_WAL) -> int:
    return fail_over_twice(servers, int(advised["nodes"]), advised["command"], wal_keep_size=wal_keep_size)


def lose_zone_of_primary(servers: Servers, *, has_standby_there: bool) -> int:
    """Return the acknowledged rows that are lost if the primary's zone is cut off, and then fails."""
    primary, *standbys = _replicated(servers, 3)
    neighbours = standbys[:1] if has_standby_there else []
    survivors = [standby for standby in standbys if standby not in neighbours]
    for standby in survivors:
        standby.disconnect()
    acknowledged = primary.write(FIRST)
    for standby in neighbours:
        standby.crash()
    successor, *_ = _fail_over(primary, survivors, PROMOTE)
    return len(acknowledged - successor.rows())


STATES = (
    EndState(
        "53",
        setup="two failovers, with `synchronous_standby_names` only on the first primary",
        damage=f"acknowledged rows lost, or rejected with a standby up, of {4 * ROWS}",
        advice=FixThenStep(Advice("LAW013", "datastores.db.replication.mode"), RunbookStep("failover")),
        finding=None,
        unsafe=partial(fail_over_twice, nodes=3, command=PROMOTE, on_every_node=False),
        advised=follow_fix_and_runbook,
        steps=(
            "on every node",
            "these names and the primary's",
            "wal_keep_size",
            "primary_conninfo",
            "rebuild the old",
        ),
        variants=(("without `wal_keep_size`", partial(follow_fix_and_runbook, wal_keep_size="0")),),
    ),
    EndState(
        "55",
        setup="`ANY 1` with a standby in the primary's zone, which is cut off and then fails",
        damage=f"acknowledged rows lost, of {ROWS}",
        advice=Advice("LAW013", "datastores.db.zones"),
        finding=UnsafeState("LAW013", "zone 'a'"),
        unsafe=partial(lose_zone_of_primary, has_standby_there=True),
        advised=lambda servers, _: lose_zone_of_primary(servers, has_standby_there=False),
    ),
)
