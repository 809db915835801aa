"""Pairs the servers of the stores that a change edits."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from archlint.production.identity import COMPOSE, TERRAFORM
from archlint.production.inputs import Inputs
from archlint.production.model import Production
from archlint.production.objects import Object
from archlint.production.parts import Part
from archlint.production.resources import Resource
from archlint.production.workloads import SERVING
lazy from archlint.production.servers import Server, ServerChange

Thing = Object | Resource | Inputs


def changed_servers(
    things: Iterable[tuple[Thing, Thing]], before: Production, after: Production
) -> Iterator[ServerChange]:
    """Yield the old and new form of each store's server in the edited ones of these (base, head) pairs."""
    if before.links is None or after.links is None:
        return
    for old, new in things:
        if not _may_run_servers(new) or _settings_of(old).value == _settings_of(new).value:
            continue
        for old_server, new_server in _paired(before.links.servers_of(old), after.links.servers_of(new)):
            if not _keeps_version(new, old_server, new_server):
                yield ServerChange(new.address, new.origin, old_server, new_server)


def _may_run_servers(thing: Thing) -> bool:
    """Return whether to read a thing. A Compose service is its inputs, and a chart or module is what it creates."""
    if isinstance(thing, Object):
        is_custom_resource = "." in thing.kind
        return is_custom_resource or thing.kind in SERVING
    return thing.is_of_service if isinstance(thing, Inputs) else thing.address.format != COMPOSE


def _settings_of(thing: Thing) -> Part:
    if isinstance(thing, Object):
        return thing.part
    return thing.values if isinstance(thing, Inputs) else thing.body.part


def _keeps_version(thing: Thing, old: Server, new: Server) -> bool:
    """Return whether Terraform leaves an engine's version alone, because it is ignored or no longer set."""
    if not isinstance(thing, Resource) or thing.address.format != TERRAFORM:
        return False
    if old.version.technology != new.version.technology and new.written:
        return False
    return not new.written or not {"all", "*", new.keys[0]}.isdisjoint(thing.ignored or ())


def _paired(before: list[Server], after: list[Server]) -> list[tuple[Server, Server]]:
    """Return the old and new form of each server that is a store in either revision, following a renamed container."""
    old = {server.name: server for server in before}
    new = {server.name: server for server in after}
    pairs = [(old[name], server) for name, server in new.items() if name in old]
    removed = [server for server in before if server.name not in new]
    added = [server for server in after if server.name not in old]
    if len(removed) != 1 or len(added) != 1:
        removed = [server for server in removed if server.is_store]
        added = [server for server in added if server.is_store]
    pairs += zip(removed, added, strict=False)
    return [(first, second) for first, second in pairs if first.is_store or second.is_store]
