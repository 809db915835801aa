"""Synchronous replication, manual promotion and a shared data directory on PostgreSQL."""

from __future__ import annotations

from functools import partial

from lab.claims import Advice, RunbookStep, UnsafeState
from lab.nodes.postgres import COMMITS, HUNG_AFTER, ROWS, IsolatedNode, Node, hung_commits, require_standbys, seeded
from lab.servers import Servers
from lab.state import EndState

PROMOTE = 'psql -h STANDBY -d postgres -c "SELECT pg_promote()"'
INSERTS = 200
ANY_STANDBY = "ANY 1 (*)"


def _replicated(servers: Servers, nodes: int) -> list[Node]:
    """Return a primary and its standbys. Whichever node is the primary waits for any one other."""
    primary = seeded(servers)
    standbys = [primary.add_standby(f"standby{number}") for number in range(1, nodes)]
    require_standbys(primary, ANY_STANDBY, len(standbys))
    for standby in standbys:
        require_standbys(standby, ANY_STANDBY, 0)
    return [primary, *standbys]


def _count(node: Node) -> int:
    return int(node.sql("select count(*) from orders"))


def lose_standby_then_primary(servers: Servers, nodes: int) -> int:
    """Return the commits that hang with one standby down, plus the acknowledged rows that a failover then loses."""
    primary, *standbys = _replicated(servers, nodes)
    standbys[0].crash()
    hung = hung_commits(primary)
    primary.crash()
    standbys[0].start()
    successor = standbys[-1]
    successor.sql("select pg_promote()")
    successor.restart()
    return hung + (ROWS + COMMITS - hung) - _count(successor)


def promote_then_restart(servers: Servers, command: str, *, repoint: bool) -> int:
    """Return the commits that hang after a promotion and a restart, plus the lost rows."""
    old, new, other = _replicated(servers, 3)
    old.crash()
    servers.run_on_standby(command, *new.address)
    if repoint:
        other.follow(new)
    new.restart()
    return hung_commits(new) + new.missing_rows()


def run_second_server(servers: Servers, *, share_directory: bool) -> int:
    """Return the acknowledged rows that are lost after the second server crashes and the first restarts."""
    original = seeded(servers)
    original.stop()
    first = IsolatedNode(servers, original.name)
    second = IsolatedNode(servers, first.name) if share_directory else first.add_standby("standby")
    inserts = "insert into orders values (0);" * INSERTS
    first.sql(inserts)
    writable = second if share_directory else first
    writable.sql(inserts)
    second.crash()
    first.restart()
    return ROWS + 2 * INSERTS - _count(first)


_DAMAGE = f"commits that hang for {HUNG_AFTER} or are lost, of {COMMITS}"
STATES = (
    EndState(
        "45",
        setup="a synchronous pair",
        damage=_DAMAGE,
        advice=Advice("LAW120", "datastores.db.nodes"),
        finding=UnsafeState("LAW120", "only synchronous standby"),
        unsafe=partial(lose_standby_then_primary, nodes=2),
        advised=lambda servers, advised: lose_standby_then_primary(servers, int(advised["nodes"])),
        steps=("ANY 1",),
    ),
    EndState(
        "46",
        setup="a promoted synchronous standby that the other standby doesn't follow",
        damage=_DAMAGE,
        advice=RunbookStep("failover"),
        finding=None,
        unsafe=partial(promote_then_restart, command=PROMOTE, repoint=False),
        advised=lambda servers, advised: promote_then_restart(servers, advised["command"], repoint=True),
        steps=("repoint the other standbys",),
    ),
    EndState(
        "49",
        setup="two servers on one data directory",
        damage=f"acknowledged rows lost, of {2 * INSERTS}",
        advice=Advice("OPS116"),
        finding=UnsafeState("OPS116", "same data directory"),
        unsafe=partial(run_second_server, share_directory=True),
        advised=lambda servers, _: run_second_server(servers, share_directory=False),
        steps=("only one server", "separate volume"),
    ),
)
