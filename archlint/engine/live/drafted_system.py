"""The system of a draft, with the address, the program and the place of each of its components."""

from __future__ import annotations

from functools import cached_property

from archlint.engine.live.joining import JoinedManifest
from archlint.manifest.loading import load_document
from archlint.manifest.text.problems import Path
from archlint.production.identity import Address
from archlint.production.parts import Origin
from archlint.production.programs import Program
from archlint.system.build import COMPONENT_SECTIONS
from archlint.system.elements import Component, System
from archlint.system.workspace import link


class DraftedSystem:
    """Looks up the components of a draft by address and by name."""

    def __init__(self, draft: JoinedManifest) -> None:
        imported = draft.imported
        self.production = imported.production
        self.imported = imported
        self._draft = draft
        self._paths: dict[Address, Path] = {}
        for path, drafted_path in draft.layers.drafted.items():
            is_component = len(path) == 2 and path[0] in COMPONENT_SECTIONS
            if not is_component:
                continue
            drafted_name = str(drafted_path[1])
            if drafted_name in imported.addresses:
                self._paths[imported.addresses[drafted_name]] = path

    @cached_property
    def linked(self) -> System | None:
        """Return the draft as a linked system, or None if it is not valid."""
        return link([load_document(self._draft.document)]).systems.get(self._draft.system_name)

    @property
    def has_brokers(self) -> bool:
        return bool(self._draft.finished.data.get("brokers"))

    def path_of(self, address: Address) -> Path:
        """Return the path of the component with this address, or an empty one."""
        return self._paths.get(address, ())

    def component_at(self, address: Address) -> Component | None:
        """Return the component with this address, or None."""
        path = self.path_of(address)
        return self.linked.components.get(str(path[1])) if path and self.linked else None

    def address_of(self, component: Component) -> Address | None:
        """Return the address of a component in the files, or None if only the manifest has the component."""
        drafted = self._draft.layers.drafted.get(component.path)
        return self.imported.addresses.get(str(drafted[1])) if drafted else None

    def origin_of(self, component: Component, *fields: str) -> Origin | None:
        """Return where the deployment files declare a component, or one of its fields."""
        drafted = self._draft.layers.drafted.get((*component.path, *fields))
        return self.imported.finished.origin(drafted) if drafted else None

    def address_by_drafted_name(self, name: str) -> Address | None:
        return self.imported.addresses.get(name)

    @cached_property
    def programs(self) -> dict[Address, Program]:
        """Return the first program of each component, by the address of the component."""
        programs: dict[Address, Program] = {}
        for program in self.production.programs:
            if address := self.address_by_drafted_name(program.component):
                programs.setdefault(address, program)
        return programs
