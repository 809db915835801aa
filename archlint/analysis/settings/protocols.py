"""Protocols for the parts of a run's analyses that a function needs to read settings."""

from __future__ import annotations

from typing import Protocol

lazy from archlint.analysis.settings.configuration import Setting
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.system.elements import Component, Element


class HasKnowledge(Protocol):
    """An object with the catalogue of technologies."""

    @property
    def knowledge(self) -> Catalogue: ...


class HasSettings(Protocol):
    """An object that finds the settings of a technology under all their names."""

    def setting(self, owner: Element, *keys: str, of: Component | None = None) -> Setting | None: ...


class HasMeasures(HasKnowledge, Protocol):
    """The part of a check's analyses that gives settings and technologies."""

    @property
    def measures(self) -> HasSettings: ...
