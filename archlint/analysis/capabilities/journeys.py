"""Finds all that the requests of a flow cause: calls, asynchronous ones too, messages, and consumers' work."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.analysis.capabilities.requirements import Entrance
from archlint.analysis.requests.units import Step, Unit, units_of
from archlint.analysis.technology import served_at
from archlint.system.elements import (
    Cache,
    Call,
    Client,
    Component,
    Consume,
    Datastore,
    Publish,
    Topic,
    Transaction,
    stated,
)


class Journey(Struct, frozen=True):
    """The components, calls and messages that requests from one entrance reach.

    Each tuple is in the order in which the requests arrive. `components` begins with the entry.
    """

    entrance: Entrance
    components: tuple[Component, ...]
    calls: tuple[Call, ...]
    publishes: tuple[Publish, ...]
    consumes: tuple[Consume, ...]

    @property
    def topics(self) -> Iterator[Topic]:
        return (component for component in self.components if isinstance(component, Topic))

    def reads(self) -> Iterator[tuple[Call, Component]]:
        """Yield the calls that certainly read data, each with a store or cache that can answer the call."""
        return ((call, store) for call, store in self._data_calls() if call.reads)

    def possible_reads(self) -> list[tuple[Call, Component]]:
        """Return the certain reads with their stores or, if there are none, the calls that declare no access.

        These are the calls that a requirement on reads applies to.
        """
        return list(self.reads()) or [(call, store) for call, store in self._data_calls() if call.access is None]

    def writes(self) -> Iterator[tuple[Call, Component]]:
        """Yield the calls that certainly write data, each with its store or cache."""
        return ((call, store) for call, store in self._data_calls() if call.writes)

    def written(self) -> frozenset[Component]:
        """Return the datastores that the journey certainly writes."""
        return frozenset(store for _, store in self.writes() if isinstance(store, Datastore))

    def commits(self) -> list[tuple[Call, Component]]:
        """Return the writes that a requirement on writes applies to, each with its store.

        Optional writes and writes to a read model are left out, unless the journey has no other write and no publish.
        If no call declares that it writes, the calls that declare no access count as writes.
        """
        writes = list(self.writes())
        if not writes:
            writes = [(call, store) for call, store in self._data_calls() if call.access is None]
        essential = [(call, store) for call, store in writes if call.spec.required and not _is_read_model(store)]
        if essential or self.publishes:
            return essential
        return writes

    def messages(self) -> list[Publish]:
        """Return the publishes whose messages must not be lost.

        Publishes to a best-effort broker are left out, if the journey also writes a store or has another publish.
        """
        essential = [
            publish
            for publish in self.publishes
            if publish.topic is None or publish.topic.broker.spec.tier != "best-effort"
        ]
        return essential if essential or self.written() else list(self.publishes)

    def awaited(self) -> frozenset[Call]:
        """Return the calls that end before the user gets an answer."""
        calls_by_caller: dict[Component, list[Call]] = {}
        for call in self.calls:
            if not call.spec.asynchronous:
                calls_by_caller.setdefault(call.caller, []).append(call)
        awaited = set[Call]()
        to_visit = [self.entrance.component]
        while to_visit:
            calls = calls_by_caller.pop(to_visit.pop(), [])
            awaited.update(calls)
            to_visit += (target for call in calls for target in call.targets)
        return frozenset(awaited)

    def _data_calls(self) -> Iterator[tuple[Call, Component]]:
        """Yield each call to a datastore or cache, with that store."""
        for call in self.calls:
            # A call to a logical store also counts for the server that it runs on.
            stores = dict.fromkeys((*call.targets, *map(served_at, call.targets)))
            yield from ((call, store) for store in stores if isinstance(store, Datastore | Cache))


def journey(entrance: Entrance) -> Journey:
    """Return all components, calls and messages that requests from the entrance reach."""
    entry = entrance.component
    steps = [step for step, _ in units_of(entry.system).walk([(entrance.entry, Unit(entry))], _is_part_of_journey)]
    from_clients = (call for call in entry.incoming_calls if isinstance(call.caller, Client))
    items = dict.fromkeys([*from_clients, *(step.item for step in steps)])
    return Journey(
        entrance,
        components=tuple(dict.fromkeys([entry, *(step.end.component for step in steps)])),
        calls=tuple(item for item in items if isinstance(item, Call)),
        publishes=tuple(item for item in items if isinstance(item, Publish)),
        consumes=tuple(item for item in items if isinstance(item, Consume)),
    )


def _is_part_of_journey(step: Step) -> bool:
    """Return whether the step is a declared call or message, the store of a cache, or a step of a transaction."""
    if step.kind == "link":
        return step.item is not None
    source = step.source.component
    is_behind_cache = isinstance(source, Cache) and source.backed_by is step.end.component
    return is_behind_cache or isinstance(step.item, Transaction)


def transactions_of(journey: Journey) -> Iterator[Transaction]:
    """Yield the transactions whose orchestrator the journey reaches."""
    for transaction in journey.entrance.component.system.transactions.values():
        orchestrator = stated(transaction.spec, "orchestrator")
        if any(component.name == orchestrator for component in journey.components):
            yield transaction


def _is_read_model(store: Component) -> bool:
    return any(edge.kind == "projection" for edge in store.outgoing)
