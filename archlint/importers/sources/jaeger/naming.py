"""Names the stores, brokers and services that are known only from their callers' spans."""

from __future__ import annotations

from collections.abc import Collection

from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.observed import is_outside
from archlint.importers.sources.jaeger.peers import Peer


class PeerNames:
    """A namer that collects all peers first, so that a nameless peer can match the only named one of its technology."""

    def __init__(self, taken: Collection[str]) -> None:
        self._taken = taken
        self._named: dict[tuple[str, str], dict[str, None]] = {}

    def collect(self, peer: Peer) -> None:
        """Record the name of a peer under its kind and technology."""
        if (name := _stated_name(peer)) is not None:
            self._named.setdefault((peer.kind, peer.system), {})[name] = None

    def name(self, peer: Peer) -> str:
        """Return the component name of a peer. A store or broker never gets the name of a calling service."""
        name = _stated_name(peer) or self._name_by_technology(peer)
        is_store_or_broker = peer.kind != "other"
        if is_store_or_broker and name in self._taken:
            return f"{name}-{as_name(peer.system) or peer.kind}"
        return name

    def _name_by_technology(self, peer: Peer) -> str:
        """Return the name of the only named peer of this technology, or else one made of technology and database."""
        names = list(self._named.get((peer.kind, peer.system), ()))
        if len(names) == 1:
            return names[0]
        base_name = as_name(peer.system) or ("broker" if peer.kind == "broker" else "database")
        database = as_name(peer.database or "")
        return f"{base_name}-{database}" if database and database != base_name else base_name


def _stated_name(peer: Peer) -> str | None:
    """Return the name that callers use for a peer, or else a name from its host, or None."""
    if peer.name:
        return as_name(peer.name) or None
    if not peer.host:
        return None
    keeps_domain = peer.kind == "other" and is_outside(peer.host)
    return as_name(peer.host if keeps_domain else peer.host.split(".")[0]) or None
