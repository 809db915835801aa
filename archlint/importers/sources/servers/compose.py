"""Reads the server of a Compose service."""

from __future__ import annotations

from archlint.importers.drafting.technologies import of_image
from archlint.importers.sources.servers.containers import Drafted, server_of, with_storage
from archlint.production.inputs import Inputs
from archlint.production.model import Production
from archlint.production.programs import Program
from archlint.production.servers import DataMount, Server


def servers_of_service(
    service: Inputs, program: Program, drafted: Drafted | None, production: Production
) -> list[Server]:
    """Return the service's only server. `drafted` is its component, if that is a store."""
    image = service.values["image"]
    server = server_of("", ("image",), image, of_image(program.image, program.ports), drafted)
    if not server.is_store or program.build is not None:
        return [server]
    mounts = {}
    for resource in production.resources:
        address = resource.address
        is_own = (address.scope, address.type, address.name) == (service.address.scope, "volume", service.address.name)
        if is_own and not resource.get("read_only"):
            # The name includes any `subpath`.
            mounts[str(address.key)] = DataMount(resource.get("name", "folder").text() or "", image.with_value(None))
    return [with_storage(server, program, mounts)]
