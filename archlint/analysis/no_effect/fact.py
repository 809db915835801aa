"""One declared fact, as the conditions of a row see it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from archlint.analysis.no_effect.written import values_at
from archlint.manifest.text.tree import value_at
from archlint.system.elements import Call, Component, Element, Flow, Path
from archlint.system.references import Directory
lazy from archlint.analysis.analyses import Analyses


class FactWithoutEffect(NamedTuple):
    """The dotted `field` of an element, with its `value` as it is written at `path` below the element."""

    element: Element
    field: str
    path: Path
    value: object
    analyses: Analyses

    @property
    def named(self) -> Component | None:
        """Return the component of this run that the value names, as linking has resolved it, or None."""
        element = self.element
        if isinstance(element, Flow) and self.field == "entry":
            return _if_known(element.entry)
        if isinstance(element, Call) and self.field == "to":
            return _if_known(element.target)
        return self._find(self.value)

    def named_by(self, field: str) -> Iterator[Component]:
        """Yield the components of this run that another field of the element names."""
        written = value_at(self.element.system.document.data, self.element.path)
        for _, reference in values_at(written, tuple(field.split("."))):
            if component := self._find(reference):
                yield component

    def _find(self, reference: object) -> Component | None:
        """Return the loaded component that the reference names, or None. No similar names are searched for."""
        system = self.element.system
        return _if_known(Directory(system.workspace, comparisons=0).find(system, str(reference)))


def _if_known(target: object) -> Component | None:
    return target if isinstance(target, Component) and target.spec is not None else None
