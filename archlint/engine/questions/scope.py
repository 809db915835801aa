"""Decides which parts of a system get no questions: other environments, and titles of API documents."""

from __future__ import annotations

from collections.abc import Container

from archlint.analysis.formulas.graph import postorder
from archlint.engine.questions.wording import stated_at
from archlint.system.elements import Call, Client, Component, Element, Flow, Service, System

_FIELDS_OF_API_DOCUMENT = frozenset(("api", "description"))


class QuestionScope:
    """The elements of a system that questions may be about. `not_production` has names of components."""

    def __init__(self, system: System, not_production: Container[str], only: Container[Element] | None = None) -> None:
        self._only = only
        self._left_out = _left_out(system, not_production)

    def includes(self, element: Element) -> bool:
        if self._only is not None and element not in self._only:
            return False
        if not self._left_out:
            return True
        if isinstance(element, Call) and element.target in self._left_out:
            return False
        component = element.entry if isinstance(element, Flow) else element.component
        return component is None or component.host not in self._left_out


def _left_out(system: System, not_production: Container[str]) -> set[Component]:
    """Return the components that get no questions, because they may not run in production.

    One that a production component depends on still gets them. So does everything, if all components are doubtful.
    """
    components = [component for component in system.components.values() if not isinstance(component, Client)]
    doubtful = {part for part in components if part.host.name in not_production or _is_only_a_title(part)}
    if not doubtful or len(doubtful) == len(components):
        return set()
    in_production = [component for component in components if component not in doubtful]
    needed = postorder(in_production, _dependencies)
    return doubtful.difference(needed)


def _dependencies(component: Component) -> list[Component]:
    return [component.host, *(target for edge in component.outgoing for target in edge.targets)]


def _is_only_a_title(component: Component) -> bool:
    """Return whether only an API document describes the service, and nothing uses it."""
    if not isinstance(component, Service) or component.spec.api is None or component.incoming or component.entered_by:
        return False
    fields = stated_at(component.system.document, component.path)
    return isinstance(fields, dict) and fields.keys() <= _FIELDS_OF_API_DOCUMENT
