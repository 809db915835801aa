"""All links of one revision."""

from __future__ import annotations

from functools import cached_property

from archlint.analysis.replication.counts import DATA_SECTIONS
from archlint.engine.live.links.addresses import address_links
from archlint.engine.live.links.queues import is_stopped, queue_links, queue_names
from archlint.production.identity import Address
from archlint.production.links import AddressLink, MountLink, QueueLink, QueueNames
lazy from archlint.engine.live.drafted_system import DraftedSystem
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.engine.live.links.deployed_backends import deployed_backends
lazy from archlint.importers.sources.servers.reading import ServerReader
lazy from archlint.production.inputs import Inputs
lazy from archlint.production.objects import Object
lazy from archlint.production.resources import Resource
lazy from archlint.production.servers import Server
lazy from archlint.production.traffic import Backend


class DraftedLinks:
    """The queue, address and mount links of one revision's draft, each computed on first use."""

    def __init__(self, draft: DraftedSystem, as_committed: JoinedManifest) -> None:
        self._as_committed = as_committed
        self._draft = draft

    @property
    def has_consumers(self) -> bool:
        """Return whether any queue has a running consumer."""
        # Most systems have no broker, and then none has to be linked.
        return self._draft.has_brokers and any(queue.consumers for queue in self.queues)

    @cached_property
    def queues(self) -> list[QueueLink]:
        """Return each queue with its running writers and consumers."""
        return list(queue_links(self._draft))

    @cached_property
    def addresses(self) -> list[AddressLink]:
        """Return each network address in a workload's settings, with its target and ports."""
        return list(address_links(self._draft))

    @cached_property
    def mounts(self) -> list[MountLink]:
        """Return the volumes that each store, cache or broker mounts."""
        links = []
        for address, program in self._draft.programs.items():
            path = self._draft.path_of(address)
            if path and path[0] in DATA_SECTIONS and program.volumes is not None:
                links.append(MountLink(address, "data", program.origin, program.volumes))
        return links

    @cached_property
    def queue_names(self) -> list[QueueNames]:
        """Return the queue names that each workload uses."""
        return list(queue_names(self._draft))

    @cached_property
    def backends(self) -> list[Backend]:
        """Return each service with the sources of its traffic."""
        return deployed_backends(self._as_committed)

    def servers_of(self, thing: Object | Resource | Inputs) -> list[Server]:
        """Return the containers or the managed engine that a thing runs."""
        return self._server_reader.servers_of(thing)

    @cached_property
    def _server_reader(self) -> ServerReader:
        imported = self._draft.imported
        return ServerReader(imported.production, imported.finished.data, imported.addresses)

    def is_running(self, address: Address) -> bool:
        """Return whether a component has this address and is not scaled to zero."""
        component = self._draft.component_at(address)
        return component is not None and not is_stopped(component)
