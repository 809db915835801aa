"""One system in one revision: its values, their source lines, and its linked form."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from functools import cached_property
from typing import Any

from msgspec.structs import replace

from archlint.analysis.technology import running
from archlint.engine.reporting.building import system_name_in
from archlint.manifest.defaults import merge_defaults, supplied_by
from archlint.system.build import COMPONENT_SECTIONS
lazy from archlint.engine.live.joining import JoinedManifest
lazy from archlint.manifest.origins import ValueOrigin, origins_of
lazy from archlint.manifest.text.problems import Path
lazy from archlint.manifest.text.reader import Document
lazy from archlint.system.elements import Component, System

Data = dict[str, Any]
Kind = tuple[str, str]
"""The section of a component, and its technology without the version."""


class SystemSnapshot:
    """One system in one revision. With a draft, the document is the joined one."""

    def __init__(
        self,
        document: Document,
        draft: JoinedManifest | None,
        is_written: bool,
        link: Callable[[Document], System | None],
    ) -> None:
        self.document = document
        self.draft = draft
        self.is_written = is_written
        self.name = system_name_in(document.data) or ""
        self._link = link

    @property
    def data(self) -> Data:
        """Return the parsed content of the document, or {} if it has none."""
        return self.document.data or {}

    @property
    def manifest(self) -> Document:
        """Return the manifest as written, without what its deployment files add."""
        return self.draft.manifest if self.draft else self.document

    @cached_property
    def merged(self) -> Data:
        """Return the content with its `defaults` filled in."""
        return merge_defaults(self.data)

    @cached_property
    def system(self) -> System | None:
        """Return the linked system, whose values have their units resolved, or None if it is not valid."""
        return self._link(self.document)

    @cached_property
    def kinds(self) -> dict[str, Kind]:
        """Return the section and technology of each component, by name. Services and jobs get no technology."""
        kinds: dict[str, Kind] = {}
        for section in COMPONENT_SECTIONS:
            for name, fields in mappings_in(self.merged.get(section)):
                technology = "" if section in ("services", "jobs") else str(fields.get("technology", ""))
                kinds[name] = section, technology.partition("@")[0]
        return kinds

    def resolved_kind(self, name: str) -> Kind:
        """Return a component's kind with technology aliases resolved. A topic has its broker's kind."""
        name = name.partition("/")[0]
        section, technology = self.kinds.get(name, ("", ""))
        component = self.system.components.get(name) if technology and self.system else None
        return section, canonical_technology(component) if component else technology

    def is_drafted(self, path: Path) -> bool:
        """Return whether deployment files give the element at this path, and not a manifest alone."""
        return self.draft is not None and (not self.is_written or path in self.draft.layers.drafted)

    def written_path(self, path: Path) -> Path:
        """Return the path under `defaults` that supplies a field, or else the path itself."""
        return supplied_by(self.data, path) or path

    def line_of(self, path: Path) -> tuple[str, int] | None:
        """Return the file and line that set a field, or None if no real file does."""
        if self.draft is not None and (origin := self.draft.origin(path)) is not None:
            return (origin.file.name, origin.place.line) if origin.file.path else None
        if not self.is_written:
            return None
        return self.document.name, self.document.spans.place_of(self.written_path(path), "key").line

    @cached_property
    def origins(self) -> Mapping[Path, ValueOrigin]:
        """Return the origins that the manifest gives to its own values, as they are written."""
        if "origins" not in self.document.text or self.system is None:
            return {}
        written = origins_of(replace(self.document, origin_overrides=()))
        return {path: origin for path, origin in written.items() if not self.is_drafted(path)}


def canonical_technology(component: Component) -> str:
    """Return a key that all aliases and versions of the component's technology share, or "" if it has none."""
    technology = running(component)
    return "/".join(technology.lineage) if technology else ""


def mappings_in(section: object) -> Iterator[tuple[str, Data]]:
    """Yield the name and fields of each entry of a section that is a mapping. An invalid manifest may have others."""
    if isinstance(section, dict):
        yield from ((name, fields) for name, fields in section.items() if isinstance(fields, dict))
