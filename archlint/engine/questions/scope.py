"""Decides which parts of a system get no questions: other environments, Terraform's state, and API titles."""

from __future__ import annotations

from collections.abc import Collection, Container

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.technology import has_terraform_lock_key
from archlint.engine.questions.wording import stated_at
from archlint.system.elements import Call, Client, Component, Datastore, Element, Flow, Job, Network, Service, System

_FIELDS_OF_API_DOCUMENT = frozenset(("api", "description"))
_MAX_UNRELATED = 10
"""With more components than this beside those of a manifest, the files deploy more than the manifest's system."""


class QuestionScope:
    """The elements of a system that questions may be about. `not_production` and `state_stores` name components."""

    def __init__(
        self,
        system: System,
        not_production: Container[str],
        only: Container[Element] | None = None,
        state_stores: Container[str] = (),
    ) -> None:
        self._only = only
        of_terraform = {store for store in system.datastores.values() if _is_only_for_terraform(store, state_stores)}
        self._left_out = _left_out(system, not_production) | of_terraform | about_to_be_linked(system)

    def includes(self, element: Element) -> bool:
        if self._only is not None and element not in self._only:
            return False
        if not self._left_out:
            return True
        if isinstance(element, Call) and element.target in self._left_out:
            return False
        component = element.entry if isinstance(element, Flow) else element.component
        return component is None or component.host not in self._left_out


def about_to_be_linked(system: System) -> set[Component]:
    """Return the imported components that lose their name if the suggested `deployed` lines are pasted."""
    orphans = system.document.layers.orphans if system.document.layers else ()
    return {system.components[orphan.likely] for orphan in orphans if orphan.likely in system.components}


def unrelated_components(system: System, unnamed: Collection[str]) -> set[str]:
    """Return the imported components that have nothing to do with those that the manifest names, if they are many.

    A service that sends or consumes messages always counts as related, because it may duplicate a write.
    """
    if len(unnamed) <= _MAX_UNRELATED:
        return set()
    parts = [part for part in system.components.values() if not isinstance(part, Client)]
    own = [part for part in parts if part.host.name not in unnamed]
    stores = (part for part in postorder(own, _dependencies) if not isinstance(part, Service | Network))
    users = [
        edge.source for part in (*own, *stores) for edge in part.incoming if isinstance(edge.source, Service | Job)
    ]
    messaging = [service for service in system.services.values() if service.consumes or service.publishes]
    related = {part.host.name for part in postorder([*own, *users, *messaging], _dependencies)}
    unrelated = set(unnamed) - related
    return unrelated if len(unrelated) > _MAX_UNRELATED else set()


def _is_only_for_terraform(store: Datastore, state_stores: Container[str]) -> bool:
    """Return whether a datastore holds Terraform's state or locks, and no application's data."""
    # An application may keep its own files in the state's bucket.
    return has_terraform_lock_key(store) or (store.name in state_stores and not store.incoming)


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
