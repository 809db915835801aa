"""Links between things in production, in a form by which two revisions of any format can be compared."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Protocol

from msgspec import Struct

from archlint.production.identity import Address
from archlint.production.parts import Origin
from archlint.production.traffic import Backend
lazy from archlint.production.inputs import Inputs
lazy from archlint.production.objects import Object
lazy from archlint.production.resources import Resource
lazy from archlint.production.servers import Server


class Link(Struct, frozen=True):
    """Something that the thing at `user` needs. `user` and `name` identify the link in both revisions."""

    user: Address
    name: str
    origin: Origin


class Consumer(Struct, frozen=True):
    name: str
    address: Address


class QueueLink(Link, frozen=True):
    """A topic of the broker `user`, or the background jobs of the application `user`. What is stopped is left out."""

    writers: tuple[str, ...]
    consumers: tuple[Consumer, ...]
    is_of_jobs: bool = False
    has_outside_load: bool = False
    """Whether it has a declared `load` but no publisher, so its messages come from outside the manifest."""


class Ports(Struct, frozen=True):
    """The ports of a target. Without `is_complete`, it may also listen on others."""

    numbers: frozenset[int] = frozenset()
    is_complete: bool = False
    possible: frozenset[int] = frozenset()
    """Further port numbers that the target's settings mention."""


class AddressLink(Link, frozen=True):
    """An address in the setting `name`. `target` is None where the files define no such host.

    `ports` has the declared port, else the usual ones of its protocol; it is empty where the port is not known.
    """

    host: str
    ports: frozenset[int]
    target: Address | None
    offered: Ports
    written_port: int | None = None
    is_of_helper: bool = False
    """Whether the setting is that of a sidecar or an init container."""
    is_loopback: bool = False
    is_served_elsewhere: bool = False
    """Whether a sidecar, the host or an entry of the hosts file may answer, although there is no `target`."""


class MountLink(Link, frozen=True):
    """The folders of a store that outlive its container."""

    folders: tuple[str, ...]


class QueueNames(Link, frozen=True):
    """The queues and topics that a workload names in the setting `name`, or uses by its draft."""

    component: str
    queues: frozenset[str]
    is_drafted: bool = False


class Links(Protocol):
    """The links of one revision. Each kind is computed when a check first asks for it."""

    @property
    def has_consumers(self) -> bool: ...

    @property
    def queues(self) -> Sequence[QueueLink]: ...

    @property
    def addresses(self) -> Sequence[AddressLink]: ...

    @property
    def mounts(self) -> Sequence[MountLink]: ...

    @property
    def queue_names(self) -> Sequence[QueueNames]: ...

    @property
    def backends(self) -> Sequence[Backend]: ...

    def servers_of(self, thing: Object | Resource | Inputs) -> list[Server]:
        """Return the containers or the managed engine that a thing of this revision runs."""

    def is_running(self, address: Address) -> bool:
        """Return whether a component has this address, and is not scaled to 0."""
