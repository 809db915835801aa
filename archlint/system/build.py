"""Builds the elements of a System from a validated manifest. They are not linked yet."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from archlint.manifest.text.problems import Problem, Related
from archlint.system.elements import (
    NONE,
    Broker,
    Cache,
    Call,
    Caller,
    Client,
    Component,
    Consume,
    Datastore,
    DependsOn,
    External,
    Flow,
    Job,
    Lock,
    Network,
    Path,
    Publish,
    Service,
    System,
    Team,
    Topic,
    Transaction,
)
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.manifest.manifest import Manifest
lazy from archlint.manifest.text.reader import Document

# Section of the manifest, attribute of System, class of its elements; the order settles which of two
# components of one name counts as the first.
_COMPONENTS: tuple[tuple[str, type[Component]], ...] = (
    ("services", Service),
    ("datastores", Datastore),
    ("caches", Cache),
    ("brokers", Broker),
    ("externals", External),
    ("networks", Network),
    ("clients", Client),
    ("jobs", Job),
)
COMPONENT_SECTIONS = frozenset(section for section, _ in _COMPONENTS)


def build_system(
    document: Document,
    manifest: Manifest,
    workspace: Mapping[str, System],
    technologies: Catalogue | None = None,
) -> tuple[System, list[Problem]]:
    """Return the unlinked system of one manifest, and a MAN003 problem for each component name that is used twice.

    All sections share one namespace.
    """
    system = System(document, manifest, workspace, technologies)
    clashes: list[Problem] = []
    for section, kind in _COMPONENTS:
        for name, spec in getattr(manifest, section).items():
            first = system.components.get(name)
            if first is not None:
                clashes.append(_duplicate_name_problem(system, (section, name), first))
                continue
            component = kind(system, name, (section, name), spec)
            system.components[name] = component
            getattr(system, section)[name] = component
            _add_items(component)
    for name, spec in manifest.flows.items():
        system.flows[name] = Flow(system, name, ("flows", name), spec)
    for name, spec in manifest.teams.items():
        system.teams[name] = Team(system, name, ("teams", name), spec)
    for name, spec in manifest.transactions.items():
        system.transactions[name] = Transaction(system, name, ("transactions", name), spec)
    for name, spec in manifest.locks.items():
        system.locks[name] = Lock(system, name, ("locks", name), spec)
    return system, clashes


def _duplicate_name_problem(system: System, path: Path, first: Component) -> Problem:
    """Return the MAN003 problem for the component at `path`, whose name `first` already has."""
    place = system.document.spans.place_of(first.path, on="key")
    return Problem(
        code="MAN003",
        message=f"'{path[-1]}' is already the name of a {first.kind}; names must be unique across all sections",
        path=path,
        on="key",
        hint=f"Rename it, for example to `{path[-1]}-{str(path[0]).removesuffix('s')}`, and update references to it.",
        related=(Related(f"the {first.kind} '{first.name}' is defined here", place),),
    )


def listed(value: Any) -> list[Any]:
    """Return the items of a list field; an empty list if the field isn't set or is `none`."""
    return [] if value is None or value == NONE else value


def _add_items(component: Component) -> None:
    """Add to the component its `depends_on` entries, topics, calls, publishes and consumes."""
    for index, spec in enumerate(listed(getattr(component.spec, "depends_on", None))):
        component.depends_on.append(DependsOn(component, (*component.path, "depends_on", index), spec))
    if isinstance(component, Broker):
        _add_topics(component)
    if isinstance(component, Caller):
        _add_traffic(component, component.spec, component.path, "")
        operations = getattr(component.spec, "operations", None) or {}
        for operation, spec in operations.items():
            _add_traffic(component, spec, (*component.path, "operations", operation), operation)


def _add_traffic(caller: Caller, spec: object, path: Path, operation: str) -> None:
    """Add to the caller the calls, publishes and consumes that `spec` states. `operation` is "" outside operations."""
    for index, call in enumerate(listed(getattr(spec, "calls", None))):
        caller.calls.append(Call(caller, (*path, "calls", index), call, operation))
    for index, publish in enumerate(listed(getattr(spec, "publishes", None))):
        caller.publishes.append(Publish(caller, (*path, "publishes", index), publish, operation))
    for index, consume in enumerate(listed(getattr(spec, "consumes", None))):
        caller.consumes.append(Consume(caller, (*path, "consumes", index), consume))
        caller.system.dead_letter_names.add(consume.dead_letter)


def _add_topics(broker: Broker) -> None:
    """Create the topics of the broker, and add them to the broker and to its system."""
    system = broker.system
    for name, spec in (broker.spec.topics or {}).items():
        full_name = f"{broker.name}/{name}"
        topic = Topic(system, full_name, (*broker.path, "topics", name), spec, broker)
        broker.topics[name] = topic
        system.topics[full_name] = topic
        system.components[full_name] = topic
        system.dead_letter_names.add(spec.dead_letter)
