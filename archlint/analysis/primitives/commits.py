"""Finds the writes that a declared transaction commits together, and whether its stores can do that."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.analysis.primitives.effects import stays_in_a_store
from archlint.analysis.protections.duplicates import NO_JOINT_COMMIT
from archlint.analysis.protections.model import Shortfall
from archlint.analysis.requests.units import accompanies
from archlint.analysis.technology import behaves, behind_pooler, is_search_index, keeps_objects, served_at, slug_of
from archlint.common.phrases import listed_names
from archlint.system.elements import NONE, Cache, Call, Component, Datastore, Transaction, stated

_ATOMIC = ("local", "2pc")


def commits_with(write: Call) -> Iterator[tuple[Transaction, Call]]:
    """Yield each other write that is declared to commit whenever this one does, with the transaction of both."""
    for transaction in write.system.transactions.values():
        if _is_step(write, transaction):
            others = (call for call in write.caller.calls if call is not write and _is_step(call, transaction))
            yield from ((transaction, other) for other in others if _is_made_with(other, write))


def _is_step(call: Call, transaction: Transaction) -> bool:
    """Return whether the call is a required datastore or cache write in this `local` or `2pc` transaction."""
    spec = transaction.spec
    if spec.protocol not in _ATOMIC or spec.orchestrator not in (None, NONE, call.caller.name):
        return False
    is_awaited_write = call.may_write and call.is_required
    return is_awaited_write and stays_in_a_store(call) and any(step.on == call.name for step in transaction.steps)


def _is_made_with(other: Call, write: Call) -> bool:
    """Return whether every request or message that causes `write` also causes `other`."""
    if other.trigger != write.trigger or other.spec.share not in (1, write.spec.share):
        return False
    return accompanies(other, write)


def shortfall_of_commit(transaction: Transaction) -> Shortfall | None:
    """Return why the steps of a `local` transaction cannot commit together; None if they can, or it is another kind."""
    if transaction.spec.protocol != "local":
        return None
    named = (transaction.system.components.get(step.on or "") for step in transaction.steps)
    stores = list(dict.fromkeys(filter(None, named)))
    if can_commit_together(stores):
        return None
    return NO_JOINT_COMMIT.shortfall(stores=listed_names(store.label for store in stores))


def has_transactions(store: Component) -> bool:
    """Return False if the store is known to have no transaction for both a record and its message."""
    if keeps_objects(store) or is_search_index(store) or stated(store.spec, "model") == "time-series":
        return False
    return not (behaves(store, "has-no-transactions") or behaves(store, "holds-derived-data"))


def commits_at_once(store: Component) -> bool:
    """Return whether the store is known to apply each change in one step, so a client can't hold a transaction open."""
    return (
        keeps_objects(store)
        or behaves(store, "is-a-search-index")
        or behaves(store, "has-no-transactions")
        or behaves(store, "commits-with-multi")
        or behaves(store, "commits-by-partition")
    )


def can_commit_together(stores: Sequence[Component]) -> bool:
    """Return whether the stores are on one server, or are tables of a service with transactions across tables."""
    servers = {served_at(behind_pooler(store) or store) for store in stores}
    if not all(isinstance(server, Datastore | Cache) for server in servers):
        return False
    are_tables = all(behaves(server, "commits-across-tables") for server in servers)
    return len(servers) <= 1 or (are_tables and len(set(map(slug_of, servers))) == 1)
