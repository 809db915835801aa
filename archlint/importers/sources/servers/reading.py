"""Finds the servers that a deployed thing runs, whatever its format."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import Any

from archlint.analysis.replication.counts import DATA_SECTIONS
from archlint.production.identity import COMPOSE, Address
from archlint.production.inputs import Inputs
from archlint.production.model import Production, member_programs_of
from archlint.production.objects import Object
from archlint.production.resources import Resource
lazy from archlint.importers.sources.servers.cloud import servers_of_resource
lazy from archlint.importers.sources.servers.compose import servers_of_service
lazy from archlint.importers.sources.servers.containers import nested_servers
lazy from archlint.importers.sources.servers.kubernetes import servers_of_object
lazy from archlint.production.parts import Origin
lazy from archlint.production.programs import Program
lazy from archlint.production.servers import Server


class ServerReader:
    """Reads the servers of one revision. `draft` is its drafted manifest, and `addresses` those of its components."""

    def __init__(self, production: Production, draft: Mapping[str, Any], addresses: Mapping[str, Address]) -> None:
        self._production = production
        self._jobs = draft.get("jobs") or {}
        self._stores = {name: store for key in DATA_SECTIONS for name, store in (draft.get(key) or {}).items()}
        self._stores_by_address = {addresses[name]: store for name, store in self._stores.items() if name in addresses}

    def servers_of(self, thing: Object | Resource | Inputs) -> list[Server]:
        if isinstance(thing, Object):
            return servers_of_object(thing, self._stores_by_address.get(thing.address), self._production)
        if isinstance(thing, Resource):
            return servers_of_resource(thing)
        if thing.address.format != COMPOSE:
            return list(nested_servers(thing.values))
        program = self._programs.get(thing.origin)
        if program is None or program.component in self._jobs:
            return []
        return servers_of_service(thing, program, self._stores.get(program.component), self._production)

    @cached_property
    def _programs(self) -> dict[Origin, Program]:
        # The members of a cluster are one component, so only the place tells their programs apart.
        programs = (*self._production.programs, *member_programs_of(self._production))
        return {program.origin: program for program in programs}
