"""Where a database server keeps its data, if that is on a volume that other containers can mount too."""

from __future__ import annotations

from msgspec import Struct

from archlint.production.identity import Address
from archlint.production.parts import Origin


class DataDirectory(Struct, frozen=True):
    """The directory that up to `servers` instances of a workload open. `folder` is its path within the `volume`.

    `scope` is where the volume's name is unique. `overlapping_deploy` is the setting with which a new instance starts
    before the old one stops. `servers` is None if a variable hides the count.
    """

    workload: Address
    scope: str
    volume: str
    folder: str
    origin: Origin
    servers: int | None
    overlapping_deploy: Origin | None = None
