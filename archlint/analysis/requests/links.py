"""The links along which work travels. A load, a repeat and a key all follow these, and no others.

An edge of the system says who needs whom. A link says who sends work to whom: a topic to its consumers, for example.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from itertools import chain
from typing import Literal, NamedTuple

from archlint.analysis.formulas.graph import Graph, cyclic_components
from archlint.analysis.memo import once
from archlint.analysis.technology import behaves, slug_of
from archlint.system.elements import (
    Cache,
    Call,
    Caller,
    Component,
    Consume,
    Datastore,
    Network,
    Publish,
    Service,
    System,
    Topic,
    Transaction,
    patterns_of,
    stated,
)
from archlint.system.spellings import only_topic, route_to

LinkKind = Literal[
    "call", "publish", "consume", "route", "miss", "write-through", "shadow",
    "subscription", "stream", "projection", "replica", "step",
]  # fmt: skip


class Link(NamedTuple):
    """Work that goes from `source` to `targets`, which are alternatives.

    `item` is the call, publish or consume that declares it and has its rate. Other links pass on a `share` of the
    requests; None if that is not known.
    """

    kind: LinkKind
    source: Component
    targets: tuple[Component, ...]
    item: Call | Publish | Consume | None = None
    share: float | None = 1.0

    @property
    def part(self) -> str:
        """Return which requests of the source the link passes on: "reads", "writes", or the "total"."""
        if self.kind == "miss":
            return "reads"
        # A store's replicas, streams and projections only get its writes. Shadow traffic mirrors all requests.
        if self.kind != "shadow" and isinstance(self.source, Datastore | Cache):
            return "writes"
        return "total"

    @property
    def access(self) -> str | None:
        """Return whether the work is a "read" or a "write" for its target, or None if that is not known."""
        if isinstance(self.item, Call):
            return self.item.access
        return _ACCESS_OF_KIND.get(self.kind, "write")


_ACCESS_OF_KIND = {"miss": "read", "consume": None, "route": None, "shadow": None}


def links_from(source: Component) -> list[Link]:
    """Return all links by which the component sends work: those that are declared, then those that are assumed."""
    return [*stated_links_from(source), *assumed_links_from(source)]


@once
def stated_links_from(source: Component) -> Sequence[Link]:
    """Return the links from the component that surely pass work on."""
    links: list[Link] = []
    if isinstance(source, Caller):
        links += map(link_of, source.calls)
        links += map(link_of, source.publishes)
    elif isinstance(source, Topic):
        links += (Link("consume", source, (consume.consumer,), consume) for consume in source.consumers)
    elif isinstance(source, Cache) and source.backed_by is not None:
        links += _links_behind_cache(source, source.backed_by)
    elif isinstance(source, Network) and source.backends:
        links += _routes(source)
    for shadow in source.system.manifest.shadow.values():
        if shadow.of == source.name and (copy := source.system.components.get(str(shadow.to))):
            links.append(Link("shadow", source, (copy,), share=shadow.share))
    return links


def link_of(send: Call | Publish) -> Link:
    """Return the link for a call or publish. A write to a broker links to the topic that receives it."""
    if isinstance(send, Publish):
        return Link("publish", send.owner, () if send.topic is None else (send.topic,), send)
    targets = tuple(map(send.receiver, send.targets)) if send.publishes else send.targets
    return Link("call", send.owner, targets, send)


def _routes(network: Network) -> Iterator[Link]:
    """Yield the link to the backends, for the requests that no flow or call already takes `through` the network."""
    backends = tuple(destination for _, destination in map(route_to, network.backends))
    if network.only_backend is None:
        if network.entered_by or network.incoming_calls:
            yield Link("route", network, backends, share=None)  # the split between the backends is unknown
        return
    is_one_of_several_targets = any(len(call.targets) > 1 for call in network.incoming_calls)
    if is_one_of_several_targets:
        # Through traffic is already counted at the backend, and the share of the rest is unknown.
        yield Link("route", network, backends, share=None if _has_through_traffic(network) else 1.0)
    elif stated(network.spec, "load.peak") is not None and not _has_through_traffic(network):
        yield Link("route", network, backends)


def _has_through_traffic(network: Network) -> bool:
    """Return whether a call, or a flow with a rate, goes through the network."""
    flows = (flow for flow in network.system.flows.values() if network in flow.through)
    has_flow = any(flow.spec.peak is not None or flow.spec.mean is not None for flow in flows)
    return has_flow or any(edge.kind == "through" for edge in network.incoming)


def _links_behind_cache(cache: Cache, store: Component) -> Iterator[Link]:
    """Yield the links from a cache to its datastore: its misses, and any writes that it passes on."""
    hit_ratio = cache.spec.hit_ratio
    yield Link("miss", cache, (store,), share=None if hit_ratio is None else 1.0 - hit_ratio)
    if passes_writes_on(cache):
        yield Link("write-through", cache, (store,))


@once
def caches_in_front_of(store: Component) -> Sequence[Cache]:
    return [edge.source for edge in store.incoming if edge.kind == "backed_by" and isinstance(edge.source, Cache)]


def is_cached(store: Component) -> bool:
    """Return whether a cache answers some of the reads of a store or service, and sends it the misses."""
    return any(edge.kind == "backed_by" for edge in store.incoming)


def is_dead_letter(topic: Topic) -> bool:
    """Return whether the topic is a dead-letter queue. Its messages are checked at the topic they came from."""
    return any(edge.kind == "dead_letter" for edge in topic.incoming)


def passes_writes_on(cache: Cache) -> bool:
    """Return whether each write to the cache reaches its store: by its technology, its `strategy` or a pattern."""
    if behaves(cache, "writes-through"):
        return True
    strategies = [cache.spec.strategy] if cache.spec.strategy else patterns_of(cache)
    return "write-through" in strategies or "write-back" in strategies


def assumed_links_from(source: Component) -> Iterator[Link]:
    """Yield the links that the manifest implies but gives no rate for. A filter may drop some of their work."""
    if isinstance(source, Service):
        yield from (Link("step", source, (performer,)) for performer in _steps_without_sender(source))
        return
    if isinstance(source, Topic):
        yield from (Link("subscription", source, (queue,)) for queue in _subscribed_queues(source))
    elif isinstance(source, Datastore):
        yield from (Link("stream", source, (stream,)) for stream in _change_streams(source))
        # Replicated writes only count as load on a replica that sets `capacity.writes`.
        limited = (replica for replica in source.replicas if stated(replica.spec, "capacity.writes") is not None)
        yield from (Link("replica", source, (replica,)) for replica in limited)
    else:
        return
    for edge in source.incoming:
        # If a declared call may write to the read model, that call already accounts for building it.
        if edge.kind == "projection" and all(call.reads for call in edge.source.incoming_calls):
            yield Link("projection", source, (edge.source,))


def _steps_without_sender(orchestrator: Service) -> list[Component]:
    """Return the components that do a step of the orchestrator's transactions, and that nothing else sends work."""
    if not orchestrator.system.transactions:
        return []
    performers = (
        edge.targets[0]
        for edge in orchestrator.outgoing
        if isinstance(edge.item, Transaction) and any(step.on == edge.targets[0].name for step in edge.item.steps)
    )
    return [performer for performer in dict.fromkeys(performers) if not _has_sender(performer)]


def _has_sender(component: Component) -> bool:
    if isinstance(component, Topic) and component.publishers:
        return True
    return bool(component.incoming_calls or (isinstance(component, Caller) and component.consumes))


def _dependants(component: Component) -> list[Component]:
    return list(dict.fromkeys(edge.source for edge in component.incoming if edge.kind == "depends_on"))


def _subscribed_queues(topic: Topic) -> list[Topic]:
    """Return the queues subscribed to a fan-out topic: those of single-topic brokers that depend on it."""
    subscribers = _dependants(topic)
    # A dependency on the broker tells nothing about one of several topics.
    if only_topic(topic.broker) is topic:
        subscribers += _dependants(topic.broker)
    queues = list(filter(None, map(only_topic, dict.fromkeys(subscribers))))
    return queues if queues and behaves(topic.broker, "fans-out") else []


def _change_streams(table: Datastore) -> list[Topic]:
    """Return the topics that are a change stream of the table.

    A stream has no publisher, it has the technology of its table, and its consumers depend on no other such table.
    """
    readers = (reader for reader in _dependants(table) if isinstance(reader, Caller))
    topics = dict.fromkeys(consume.topic for reader in readers for consume in reader.consumes)
    return [topic for topic in topics if topic is not None and _streamed_tables(topic) == {table}]


def _streamed_tables(stream: Topic) -> set[Component]:
    """Return the tables that the topic may be a change stream of: those of its technology that its consumers need."""
    technology = slug_of(stream.broker)
    if stream.publishers or not technology or only_topic(stream.broker) is not stream:
        return set()
    tables: set[Component] = set()
    for consume in stream.consumers:
        for dependency in consume.consumer.depends_on:
            for target in dependency.targets:
                if isinstance(target, Datastore) and slug_of(target) == technology:
                    tables.add(target)
    return tables


class RequestLinks:
    """A workspace-wide index of links, for finding a component's incoming links and cycles."""

    def __init__(self, systems: Mapping[str, System]) -> None:
        self._systems = systems

    def into(self, target: Component) -> list[Link]:
        return self._by_target.get(target, [])

    def are_in_one_cycle(self, first: Component, second: Component) -> bool:
        """Return whether calls, publishes and consumes lead from each of the two to the other."""
        cycle = self._cycle_of.get(first)
        return cycle is not None and cycle == self._cycle_of.get(second)

    def _components(self) -> list[Component]:
        return [component for system in self._systems.values() for component in system.components.values()]

    @cached_property
    def _by_target(self) -> dict[Component, list[Link]]:
        by_target: dict[Component, list[Link]] = {}
        for link in chain.from_iterable(map(links_from, self._components())):
            for target in dict.fromkeys(link.targets):
                by_target.setdefault(target, []).append(link)
        return by_target

    @cached_property
    def _cycle_of(self) -> dict[Component, int]:
        """Map each component in a cycle of calls and messages to that cycle's number."""
        links = chain.from_iterable(map(stated_links_from, self._components()))
        edges = [(link.source, target) for link in links if link.item is not None for target in link.targets]
        cycles = cyclic_components(Graph((), edges))
        return {member: number for number, members in enumerate(cycles) for member in members}
