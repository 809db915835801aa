"""Finds the services of one revision, and the sources of their traffic.

Every run of the gate needs them, so this reads the manifest's data instead of linking the system again.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from archlint.manifest.field_paths import targets_of_link
from archlint.manifest.names import drafted_flow
from archlint.production.identity import Address, by_name
from archlint.production.traffic import Backend
from archlint.system.build import COMPONENT_SECTIONS

_Data = Mapping[str, Any]
_USERS = Address("", "", "flow")
"""The source for all flows that are named after their entry point, because these names change with it."""


def backends_of(data: _Data, addresses: Mapping[str, Address], guessed_flows: Container[str] = ()) -> list[Backend]:
    """Return the services of a manifest whose `defaults` are filled in.

    A service's `callers` keep sending to it after it stops. Its `pools` only use it while it runs: these are its
    topics, and the callers that have an alternative.
    """

    def address_of(name: str) -> Address:
        return addresses.get(name) or by_name(name)

    callers: defaultdict[str, set[Address]] = defaultdict(set)
    pools: defaultdict[str, set[Address]] = defaultdict(set)
    for name, flow in _entries(data, "flows"):
        entry = str(flow.get("entry"))
        if name not in guessed_flows:
            # Flows that are named after their entry share one address, because their names change with it.
            flow_address = _USERS if name == drafted_flow(entry) else replace(_USERS, name=name)
            callers[entry].add(flow_address)
    for name, fields in (entry for section in COMPONENT_SECTIONS for entry in _entries(data, section)):
        pools[name].update(by_name(str(link.get("from"))) for link in _links(fields, "consumes"))
        for link in _links(fields, "calls", "depends_on"):
            if link.get("required") is False:  # an optional link never takes over from a required one
                continue
            targets = targets_of_link(link)
            sources = pools if len(targets) > 1 else callers
            for target in targets:
                sources[target].add(address_of(name))
    return [
        Backend(
            address=address_of(name),
            component=name,
            is_stopped=_is_stopped(fields),
            callers=frozenset(callers[name]),
            pools=frozenset(pools[name]),
            replicas=fields["replicas"] if isinstance(fields.get("replicas"), int) else None,
        )
        for name, fields in _entries(data, "services")
    ]


def _is_stopped(service: _Data) -> bool:
    replicas = service.get("replicas")
    if isinstance(replicas, dict):
        return replicas.get("max") == 0
    return replicas == 0 and service.get("autoscaling") in (None, "none")


def _entries(data: _Data, key: str) -> list[tuple[str, _Data]]:
    """Return the named mappings under a key. An invalid manifest may have other values there."""
    section = data.get(key)
    entries = section.items() if isinstance(section, dict) else ()
    return [(name, fields) for name, fields in entries if isinstance(fields, dict)]


def _links(component: _Data, *keys: str) -> Iterator[_Data]:
    """Yield the items of the named lists, such as `calls`, of a component and of each of its operations."""
    for holder in (component, *dict(_entries(component, "operations")).values()):
        for links in map(holder.get, keys):
            if isinstance(links, list):
                yield from (link for link in links if isinstance(link, dict))
