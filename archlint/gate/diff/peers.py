"""Compares a new service and its links with existing peers, because a split that removes nothing looks the same."""

from __future__ import annotations

from collections.abc import Hashable, Iterator

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.gate.matching.links import LinkDiff
from archlint.gate.matching.successors import Successor
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.gate.snapshots.values import FieldValue


def additions_unlike_peers(pairing: ElementPairing) -> Iterator[Successor]:
    """Yield a partial successor for each added component or link that lacks fields which all its peers set."""
    links = LinkDiff(pairing)
    peers = _base_elements_by_kind(pairing, links)
    common_keys = {
        kind: frozenset(fields[0].inner).intersection(*(peer.inner for peer in fields))
        for kind, fields in peers.items()
    }
    added = [
        (element.route, pairing.head_field(element))
        for element in pairing.head_elements
        if element not in pairing.base_element_of
    ]
    added += [(link.route, link.field) for link in links.gained]
    for route, field in added:
        system = field.snapshot.name
        kind = system, _kind(field)
        missing = common_keys.get(kind, frozenset()).difference(field.inner)
        if missing:
            # The addition may be split off from a peer, so it is compared with the first of them.
            yield Successor(system, route, peers[kind][0], field, is_full=False, only_keys=missing)


def _base_elements_by_kind(pairing: ElementPairing, links: LinkDiff) -> dict[tuple[str, Hashable], list[FieldValue]]:
    """Group the base's components and links by their system's name in the head, and by their kind."""
    components = (pairing.base_field(element) for element in pairing.base_elements if element.namespace == COMPONENT)
    groups: dict[tuple[str, Hashable], list[FieldValue]] = {}
    for field in (*components, *(link.field for link in links.base)):
        system = pairing.head_name(field.snapshot.name)
        groups.setdefault((system, _kind(field)), []).append(field)
    return groups


def _kind(field: FieldValue) -> Hashable:
    """Return the key that holds a component or link, such as `datastores` or `calls`, and whether it only reads."""
    return field.path[-2], field.data.get("access") == "read"
