"""The servers that hold data, in any format: what each one runs, and where it keeps its data."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import PurePosixPath

from msgspec import Struct, field

from archlint.knowledge.words import word_set
from archlint.production.identity import Address
from archlint.production.parts import Origin, Part
from archlint.production.store_versions import StoreVersion


class DataMount(Struct, frozen=True):
    """A volume that outlives its container. `sub_path` is the folder in it that is mounted, and may be absent."""

    volume: str
    sub_path: Part


class Storage(Struct, frozen=True):
    """A container's persistent mounts by their paths, and its data directory if that is known.

    With `is_certain`, nothing unseen can move the directory, or put it on another volume.
    """

    mounts: Mapping[str, DataMount] = field(default_factory=dict)
    path: PurePosixPath | None = None
    is_certain: bool = False

    @property
    def target(self) -> str | None:
        """Return the path of the innermost mount that holds the data directory, or None."""
        holding = (target for target in self.mounts if self.path and self.path.is_relative_to(target))
        return max(holding, key=len, default=None)

    @property
    def place(self) -> tuple[str, PurePosixPath] | None:
        """Return the volume that holds the data and the folder in it, or None if no volume is known to."""
        target = self.target
        if self.path is None or target is None:
            return None
        mount = self.mounts[target]
        return mount.volume, PurePosixPath(mount.sub_path.text() or "") / self.path.relative_to(target)


class Server(Struct, frozen=True):
    """A container, or the engine that an operator or a cloud runs. `name` tells the servers of one thing apart.

    `written` is its image or version, at `keys`. One that isn't a store may be one in the other revision.
    """

    name: str
    keys: tuple[str, ...]
    written: Part
    version: StoreVersion
    is_store: bool = True
    storage: Storage = field(default_factory=Storage)


class ServerChange(Struct, frozen=True):
    """A store's server before and after a change. `address` and `origin` are those of the thing that runs it now."""

    address: Address
    origin: Origin
    old: Server
    new: Server


def may_never_have_started(server: Server) -> bool:
    """Return whether the server may never have started, because its data directory is the root of a volume.

    Many disks have `lost+found` there, and a first `subPath` is the usual repair.
    """
    place = server.storage.place
    is_at_root = place is not None and not place[1].parts
    return is_at_root and server.version.technology in word_set("server that needs an empty folder")
