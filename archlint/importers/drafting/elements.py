"""Drafts the models of other tools, which have elements with ids and titles, and relations between ids."""

from __future__ import annotations

import re
from collections.abc import Iterator
from typing import Any

from msgspec import Struct

from archlint.importers.drafting.draft import Component, Draft, Section
from archlint.importers.drafting.names import slug
from archlint.production.parts import Origin

_MESSAGES = re.compile(
    r"\b(publish(es)?|subscribes?|emits?|enqueues?|notif(y|ies))\b|\b(sends?|delivers?|streams?|consumes?|receives?)\b"
    r".{0,200}\b(events?|messages?|notifications?|updates?)\b",
    re.IGNORECASE,
)
"""Words that suggest an asynchronous relation."""


_PROGRAM = re.compile(
    r"\b(api|backend|bff|consumer|producer|worker|listener|processor|handler|indexer|adapter|updater|gateway)$"
    r"|^(java|kotlin|spring|python|go|golang|node(\.?js)?|typescript|ruby|rust|php|scala|c#|(asp)?\.net)(?!\w)",
    re.IGNORECASE,
)


def is_program(*texts: str | None) -> bool:
    """Return whether a name or technology suggests application code: `Java, Kafka` is a program that uses Kafka."""
    return any(_PROGRAM.search(text.strip()) for text in texts if text)


class _Relation(Struct, frozen=True):
    origin: Origin
    fields: dict[str, Any]


class Elements:
    """The elements of a model by id, and the components of the draft that represent them."""

    def __init__(self, draft: Draft) -> None:
        self._draft = draft
        self._components: dict[str, Component] = {}
        self._relations: dict[Component, dict[Component, list[_Relation]]] = {}

    def add(self, id: str, section: Section, title: str, origin: Origin, within: str = "") -> Component:
        """Add and return a component for an element, named after its title, with `within` if the title is taken."""
        component = self._draft.component(section, self._unique_name(id, title, within), origin)
        self._components[id] = component
        return component

    def _unique_name(self, id: str, title: str, within: str) -> str:
        used_names = {component.name for component in self._components.values()}
        for name in (slug(title), slug(f"{within} {title}"), slug(id), slug(f"{title} {id}")):
            if name and name not in used_names:
                return name
        return f"component-{len(used_names) + 1}"

    def lift(self, id: str, parent_id: str) -> None:
        """Map the element `id` to its parent's component, so that its relations count as the parent's."""
        if parent_id in self._components:
            self._components[id] = self._components[parent_id]

    def find(self, id: str | None) -> Component | None:
        """Return the component that represents the element with this id, or None."""
        return self._components.get(id or "")

    def relate(self, source: str | None, target: str | None, origin: Origin, **fields: Any) -> None:
        """Record that the source calls the target. Calls to clients and within one component are dropped."""
        caller = self.find(source)
        callee = self.find(target)
        if caller and callee and caller.section == "brokers" and callee.section != "brokers":
            caller, callee = callee, caller  # a bus that delivers to a reader: the reader needs the bus
        if caller is None or callee is None or caller.name == callee.name or callee.section == "clients":
            return
        if fields.get("async_") is None and _MESSAGES.search(str(fields.get("description") or "")):
            fields["async_"] = True
        self._relations.setdefault(caller, {}).setdefault(callee, []).append(_Relation(origin, fields))

    def state_calls(self) -> None:
        """Draft a call for each recorded relation. Call this after all relations are recorded."""
        called = {callee for callees in self._relations.values() for callee in callees}
        # A network in front of several components doesn't depend on them. Its callers call them `through` it.
        pass_through_networks = {
            caller
            for caller, callees in self._relations.items()
            if caller.section == "networks" and caller in called and self._leads_to_several(caller)
        }
        for caller, callees in self._relations.items():
            if caller in pass_through_networks:
                continue
            for callee, relations in callees.items():
                for target, through in self._targets_behind(callee, pass_through_networks):
                    if target is not caller and not caller.holds("calls", target.name):
                        caller.call(
                            target.name, relations[0].origin, through=through or None, **_merge_relations(relations)
                        )

    def _leads_to_several(self, network: Component) -> bool:
        """Return whether a network leads to several components, directly or through further networks."""
        seen = {network}
        while len(callees := list(self._relations.get(network, ()))) == 1 and callees[0] not in seen:
            network = callees[0]
            seen.add(network)
        return network.section == "networks" and len(callees) > 1

    def _targets_behind(self, first: Component, passing: set[Component]) -> Iterator[tuple[Component, list[str]]]:
        """Yield each component that a call to `first` finally reaches, with the `passing` networks on the way."""
        waiting: dict[Component, list[str]] = {first: []}
        seen = {first}
        while waiting:
            component = next(iter(waiting))
            through = waiting.pop(component)
            if component not in passing:
                yield component, through
                continue
            waiting |= {
                callee: [*through, component.name] for callee in self._relations[component] if callee not in seen
            }
            seen.update(waiting)


def _merge_relations(relations: list[_Relation]) -> dict[str, Any]:
    """Merge the relations between two components into the fields of one call.

    Runtime relations take precedence, and among those the synchronous ones. The call gets the fields of the first such
    relation, and is a write if any of them is.
    """
    at_runtime = [relation for relation in relations if relation.fields.get("phase") is None]
    synchronous = [relation for relation in at_runtime if not relation.fields.get("async_")]
    strongest = synchronous or at_runtime or [relations[0]]
    fields = dict(strongest[0].fields)
    for relation in strongest:
        if relation.fields.get("access") == "write":
            fields["access"] = "write"
    return fields
