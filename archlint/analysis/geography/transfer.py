"""Computes the data that a system moves between regions or zones in a month, and its cost.

The result is a lower bound: a request is answered in its own region if its target runs there too, and replication sends
a write once to each other region. Within a region, requests spread evenly over all zones.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from functools import cached_property
from typing import Literal

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.geography.gravity import Geography, Shares, transfer_cost
from archlint.analysis.geography.list_prices import ListPrice, between_zones, of_provider
from archlint.analysis.load.instances import copies_read, replication_factor
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.rates.pace import periodic_rate
from archlint.analysis.load.rates.traffic import TrafficMap
from archlint.analysis.machines import is_managed
from archlint.analysis.technology import does, known_technology, served_at
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import (
    Cache,
    Call,
    Client,
    Component,
    Consume,
    Datastore,
    Element,
    External,
    Outside,
    Publish,
    System,
    Topic,
    patterns_of,
    stated,
)
lazy from archlint.knowledge.catalogue import Catalogue

type Scope = Literal["region", "zone"]
type Crossing = tuple[str, str, float]
"""An origin, a destination, and the share of the transfers that go this way."""

BY_ZONE = frozenset({"fetch-from-follower", "topology-aware-routing", "zone-aware-routing"})
"""Patterns that keep a request in the zone of its caller."""


class Transfer(Struct, frozen=True):
    """The data that one call or message moves: `rate` transfers per second of `size` bytes each.

    `price` is the average in USD per GB. `field` of the element `at` decides whether the data crosses at all. `source`
    names the price list, if the manifest declares no price.
    """

    at: Element
    field: str
    what: str
    ends: tuple[str, str]
    rate: float
    size: float
    price: float
    source: str = ""

    @property
    def cost(self) -> float:
        """Return the cost in USD a month."""
        return transfer_cost(self.rate, self.size, self.price)


class Moved(Struct, frozen=True):
    """A system's transfers with a known cost, the most expensive first, and the fields missing for the others."""

    transfers: tuple[Transfer, ...]
    missing: tuple[str, ...]

    @property
    def cost(self) -> float:
        """Return the total cost in USD a month."""
        return sum(transfer.cost for transfer in self.transfers)

    @property
    def by_cause(self) -> list[Transfer]:
        """Return one transfer for each cause, summed over all its routes, the most expensive first."""
        causes: dict[tuple[int, str], list[Transfer]] = {}
        for transfer in self.transfers:
            causes.setdefault((id(transfer.at), transfer.what), []).append(transfer)
        return sorted(map(_merge_transfers, causes.values()), key=_cost_sort_key)


def replicated_by(transfer: Transfer) -> Component | None:
    """Return the datastore or topic that the transfer replicates, or None for traffic between two components."""
    element: Element | None = transfer.at
    if isinstance(element, Call) and element.target is not None:
        element = served_at(element.target)
    elif isinstance(element, Publish):
        element = element.topic
    if isinstance(element, Component) and transfer.what == _replication_label(element):
        return element
    return None


def _replication_label(component: Component) -> str:
    return f"replication of {component.label}"


def _merge_transfers(parts: Sequence[Transfer]) -> Transfer:
    """Return one transfer with the total rate and the mean price of the parts."""
    rate = sum(part.rate for part in parts)
    price = sum(part.rate * part.price for part in parts) / rate if rate else parts[0].price
    return replace(parts[0], rate=rate, price=price)


def _cost_sort_key(transfer: Transfer) -> tuple[float, str]:
    return -transfer.cost, transfer.what


class Transfers:
    """The transfers of every system of a run."""

    def __init__(self, systems: Mapping[str, System], geography: Geography, load: Load, knowledge: Catalogue) -> None:
        self.geography = geography
        self.knowledge = knowledge
        self.load = load
        self.systems = systems

    @cached_property
    def _traffic(self) -> TrafficMap:
        return TrafficMap(self.systems)

    @cached_property
    def _mean_traffic(self) -> TrafficMap:
        return TrafficMap(self.systems, on_average=True)

    def has_zone_prices(self, system: System) -> bool:
        """Return whether any declared or list price is known for the system's traffic between zones."""
        return self.geography.prices_zones_of(system) or any(
            self._list_price((part,)) is not None and len(self.geography.zones(part)) > 1
            for part in system.components.values()
        )

    def of(self, system: System, scope: Scope) -> Moved:
        """Return what the system's own components move between regions or between zones, at their mean load."""
        priced = list[Transfer]()
        missing = dict[str, None]()
        for transfer in self._all_transfers(system, scope):
            if isinstance(transfer, Unknown):
                missing.update(dict.fromkeys(transfer.fields))
            elif transfer.cost:
                priced.append(transfer)
        return Moved(tuple(sorted(priced, key=_cost_sort_key)), tuple(missing))

    def _all_transfers(self, system: System, scope: Scope) -> Iterator[Transfer | Unknown]:
        for call in system.calls:
            if not isinstance(call.caller, Client):
                yield from self._call_transfers(call, scope)
        for publish in system.publishes:
            yield from self._publish_transfers(publish, scope)
            if publish.topic is not None:
                yield from self._topic_replication_transfers(publish, publish.topic, scope)
        for consume in system.consumes:
            yield from self._consume_transfers(consume, scope)
        if scope != "region":
            return
        for store in system.datastores.values():
            yield from self._growth_transfers(store)

    def _growth_transfers(self, store: Datastore) -> Iterator[Transfer | Unknown]:
        """Yield the replication of the store's growth to other regions, if no write declares its size.

        The copies get at least the data that is added.
        """
        calls = store.incoming_calls
        if not store.spec.growth or any(call.writes and call.spec.payload is not None for call in calls):
            return
        label = _replication_label(store)
        # `growth` is already in bytes per second, so it counts as one transfer of that size per second.
        sizes = {"growth": store.spec.growth}
        yield from self._priced_transfers(
            store, "growth", label, self._crossings_to_copies(store, "region"), Known(1.0), sizes, ()
        )

    def _call_transfers(self, call: Call, scope: Scope) -> Iterator[Transfer | Unknown]:
        """Yield the transfers of a call, and of the replication and cache misses that the call causes."""
        target = call.target
        if target is None or isinstance(target, Outside) or call.spec.phase not in ("runtime", "control"):
            return
        crossings = list(self._call_crossings(call, target, scope))
        if crossings:
            sizes = {"payload": call.spec.payload, "response": call.spec.response}
            field = "payload" if call.spec.payload is not None else "response"
            ends = (call.caller, target)
            yield from self._priced_transfers(call, field, call.label, crossings, self.mean_of_call(call), sizes, ends)
        if call.may_write and isinstance(store := served_at(target), Datastore):
            yield from self._replication_transfers(call, store, scope)
        if call.may_read and isinstance(target, Cache) and scope == "region":
            yield from self._cache_miss_transfers(call, target)

    def _cache_miss_transfers(self, call: Call, cache: Cache) -> Iterator[Transfer | Unknown]:
        """Yield what the cache fetches from its store in another region when the call misses."""
        store = cache.backed_by
        hits = cache.spec.hit_ratio
        if store is None or hits is None:
            return
        # If the caller also reads the store, that call already represents the misses.
        if any(sibling.target is store and sibling.may_read for sibling in call.caller.calls):
            return
        if crossings := list(self._crossings(self._places(cache), self._places(store), "region")):
            label = f"{cache.label} -> {store.label}"
            sizes = {"response": call.spec.response or cache.spec.entry_size}
            yield from self._priced_transfers(
                call, "response", label, crossings, _scaled_rate(self.mean_of_call(call), 1 - hits), sizes, ()
            )

    def _replication_transfers(self, call: Call, store: Datastore, scope: Scope) -> Iterator[Transfer | Unknown]:
        """Yield the transfers that copy the call's writes to every other place with a copy or replica of the store."""
        if call.access is None:
            return
        crossings = self._crossings_to_copies(store, scope)
        if crossings:
            label = _replication_label(store)
            sizes = {"payload": call.spec.payload}
            # These components supply a list price, which only exists for traffic between zones.
            billed_components = _billed_for_replication(store) if scope == "zone" else ()
            yield from self._priced_transfers(
                call, "payload", label, crossings, self.mean_of_call(call), sizes, billed_components
            )

    def _crossings_to_copies(self, store: Datastore, scope: Scope) -> list[Crossing]:
        """Return a crossing from the store's leader to each other region or zone that has a copy."""
        places = self._shares_in_scope(store, scope)
        primary = stated(store.spec, "primary")
        leader = self.geography.region(primary) if scope == "region" else primary
        if leader not in places:
            leader = next(iter(places), None)  # without a known primary, assume that the first place leads
        if leader is None:
            return []
        is_replicated = store.spec.replication is not None and stated(store.spec, "replication.mode") != "none"
        copies = dict(places) if is_replicated else {}
        for edge in store.incoming:
            if edge.kind == "replica_of":
                copies.update(self._shares_in_scope(edge.source, scope))
        others = [place for place in copies if place != leader and self._is_in_scope(leader, place, scope)]
        return [(leader, place, 1.0) for place in others]

    def _shares_in_scope(self, store: Component, scope: Scope) -> Shares:
        """Return the share of the store's instances in each region or in each zone, as `scope` says."""
        return self.geography.regions(store) if scope == "region" else self.geography.zones(store)

    def _publish_transfers(self, publish: Publish, scope: Scope) -> Iterator[Transfer | Unknown]:
        if publish.topic is not None:
            crossings = list(self._crossings(self._places(publish.owner), self._places(publish.topic), scope))
            if crossings:
                label = f"{publish.owner.label} -> {publish.topic.label}"
                sizes = {"size": _message_size(publish)}
                ends = (publish.owner, publish.topic)
                yield from self._priced_transfers(
                    publish, "size", label, crossings, self.mean_of_publish(publish), sizes, ends
                )

    def _topic_replication_transfers(
        self, publish: Publish, topic: Topic, scope: Scope
    ) -> Iterator[Transfer | Unknown]:
        """Yield the transfers that copy published messages to other zones: one copy per zone at most."""
        zones = self._shares_in_scope(topic, "zone")
        copies = min(len(zones), topic.spec.replication_factor or replication_factor(topic.broker) or 1)
        if scope != "zone" or copies < 2 or not _billed_for_replication(topic.broker):
            return
        # The leader has one copy, and sends the rest evenly to the other zones.
        share_per_zone = (copies - 1) / (len(zones) - 1)
        pairs = ((origin, end) for origin in zones for end in zones if origin != end)
        crossings = [
            (origin, end, zones[origin] * share_per_zone)
            for origin, end in pairs
            if self._is_in_scope(origin, end, scope)
        ]
        label = _replication_label(topic)
        sizes = {"size": _message_size(publish)}
        yield from self._priced_transfers(
            publish, "size", label, crossings, self.mean_of_publish(publish), sizes, (topic.broker,)
        )

    def _consume_transfers(self, consume: Consume, scope: Scope) -> Iterator[Transfer | Unknown]:
        """Yield the transfers from a topic to a consumer.

        Each group reads every message once. In a broadcast, each instance does.
        """
        topic = consume.topic
        if topic is None:
            return
        if scope == "zone" and self._stays_in_zone(consume.owner, topic.broker):
            return
        crossings = list(self._crossings(self._places(topic), self._places(consume.owner), scope, pulled=True))
        if not crossings:
            return
        if consume.spec.broadcast:
            crossings = [(origin, end, share * copies_read(consume)) for origin, end, share in crossings]

        label = f"{topic.label} -> {consume.owner.label}"
        ends = (topic, consume.owner)
        # A rate and size on the topic cover all its messages. Otherwise each publisher's count separately.
        topic_rate = stated(topic.spec, "load.mean")
        sizes: dict[str, float | None]
        if topic_rate is not None and topic.spec.message_size is not None:
            sizes = {"message_size": topic.spec.message_size}
            yield from self._priced_transfers(consume, "from", label, crossings, Known(topic_rate), sizes, ends)
            return
        for publish in topic.publishers:
            mean = self.mean_of_publish(publish)
            sizes = {"publishes.size": _message_size(publish)}
            yield from self._priced_transfers(consume, "from", label, crossings, mean, sizes, ends)

    def _priced_transfers(
        self,
        element: Element,
        field: str,
        label: str,
        crossings: list[Crossing],
        mean: Known[float] | Unknown,
        sizes: Mapping[str, float | None],
        ends: Sequence[Component],
    ) -> Iterator[Transfer | Unknown]:
        """Yield a priced transfer for each crossing, and Unknown for a missing size, rate or price.

        `mean` is the transfers per second, and `sizes` has the bytes of one by field. Between zones without a declared
        price, the list price of the components in `ends` applies.
        """
        missing = [name for name, size in sizes.items() if size is None]
        if missing:
            yield Unknown(*missing)
        size = sum(size for size in sizes.values() if size is not None)
        if isinstance(mean, Unknown):
            yield mean
            return
        for origin, end, share in crossings:
            price = self.geography.price(origin, end)
            source = ""
            if price is None and self._is_in_scope(origin, end, "zone"):
                list_price = self._list_price(ends)
                if list_price is not None:
                    price, source = list_price
            if price is None:
                yield Unknown("topology.links")
            else:
                yield Transfer(element, field, label, (origin, end), mean.value * share, size, price, source)

    def _list_price(self, ends: Sequence[Component]) -> ListPrice | None:
        """Return the first list price for cross-zone traffic that one of the ends has, or None."""
        if any(does(end, "spreads-over-zones") and between_zones(end, self.knowledge) is None for end in ends):
            return None  # a regional service, such as S3, has no zone that a request could cross to
        # A managed technology's own price takes precedence over its provider's price for plain machines.
        for look_up_price in (between_zones, of_provider):
            for end in ends:
                if price := look_up_price(end, self.knowledge):
                    return price
        return None

    def _places(self, component: Component) -> Shares:
        """Return the share of the component's instances by zone, or by region if it has no zones."""
        return self.geography.zones(component) or self.geography.regions(component)

    def _call_crossings(self, call: Call, target: Component, scope: Scope) -> Iterator[Crossing]:
        """Yield (origin, destination, share of calls) for the call's traffic between zones or between regions."""
        primary_zone = self.geography.home(call, target)  # None unless only the primary can serve the call
        if scope == "zone":
            if isinstance(target, External):
                return
            if primary_zone is None and self._stays_in_zone(call.caller, target):
                return
        origins = self._places(call.caller)
        destinations = self._places(target) if primary_zone is None else {primary_zone: 1.0}
        yield from self._crossings(origins, destinations, scope)

    def _stays_in_zone(self, caller: Component, target: Component) -> bool:
        """Return whether the caller or the target routes by zone, and the target is in every zone of the caller."""
        routed = any(BY_ZONE.intersection(patterns_of(end)) for end in (caller, target))
        return routed and self._places(caller).keys() <= self._places(target).keys()

    def _crossings(self, origins: Shares, ends: Shares, scope: Scope, *, pulled: bool = False) -> Iterator[Crossing]:
        """Yield the crossings of traffic from `origins` to `ends`, between zones or between regions.

        With `pulled`, the ends fetch the data and choose the origin.
        """
        if pulled:
            for end, origin, share in self._crossings(ends, origins, scope):
                yield origin, end, share
            return
        for origin, share in origins.items():
            # Traffic stays in its own region if a destination is there.
            same_region = {end: part for end, part in ends.items() if self._is_in_scope(origin, end, "zone")}
            if scope == "zone":
                total = sum(same_region.values())
                yield from ((origin, end, share * part / total) for end, part in same_region.items() if end != origin)
            elif not same_region:
                yield from self._cheapest_region_crossing(origin, ends, share)

    def _cheapest_region_crossing(self, origin: str, ends: Shares, share: float) -> Iterator[Crossing]:
        """Yield the crossing from the origin's region to the destination region with the lowest price."""
        home = self.geography.region(origin)
        others = [region for region in map(self.geography.region, ends) if region is not None]
        if home is None or not others:
            return
        prices = {region: self.geography.price(home, region) for region in others}
        yield home, min(prices, key=lambda region: prices[region] or 0.0), share

    def _is_in_scope(self, first: str, second: str, scope: Scope) -> bool:
        """Return whether two places are in the same region (scope "zone"), or in different ones (scope "region")."""
        same_region = self.geography.region(first) == self.geography.region(second)
        return same_region if scope == "zone" else not same_region

    def mean_of_call(self, call: Call) -> Known[float] | Unknown:
        """Return the mean calls per second over 30 days.

        The rate comes from the call's timer, else from the flows that it is restricted to, else from its caller's load.
        A call for one operation falls back to the last of these if its flows declare no mean.
        """
        periodic = periodic_rate(call)
        if periodic is not None:
            return periodic
        flow_rate = self._mean_traffic.constant_rate(call)
        if flow_rate is not None:
            if isinstance(flow_rate, Known):
                return flow_rate
            if not call.operation:
                return Unknown("flows.*.mean")
        calls_per_request = self._traffic.factor(call)
        if calls_per_request is None:
            return Unknown("share")
        return _scaled_rate(self.mean_of(call.caller), calls_per_request)

    def mean_of(self, caller: Component) -> Known[float] | Unknown:
        """Return the component's mean requests per second over 30 days."""
        return self.load.mean_of(caller)

    def mean_of_publish(self, publish: Publish) -> Known[float] | Unknown:
        """Return the mean messages per second over 30 days.

        The rate is the declared `mean`, else that of the timer or flows behind the publish, else it follows from the
        publisher's load.
        """
        if publish.spec.mean is not None:
            return Known(float(publish.spec.mean))
        if publish.spec.rate is None and (flow_rate := self._mean_traffic.constant_rate(publish)) is not None:
            return flow_rate if isinstance(flow_rate, Known) else Unknown("publishes.mean")
        messages_per_request = self._traffic.factor(publish)
        if messages_per_request is None:
            return Unknown("publishes.mean")
        return _scaled_rate(self.mean_of(publish.owner), messages_per_request)


def _scaled_rate(mean: Known[float] | Unknown, factor: float) -> Known[float] | Unknown:
    return mean if isinstance(mean, Unknown) else Known(mean.value * factor, "derived")


def _message_size(publish: Publish) -> float | None:
    size: float | None = publish.spec.size
    if size is None and publish.topic is not None:
        return publish.topic.spec.message_size
    return size


def _billed_for_replication(store: Component) -> tuple[Component, ...]:
    """Return the store in a tuple if its replication is billed as traffic between plain machines, or else ().

    A managed store includes replication in its price.
    """
    if known_technology(store) is not None and not is_managed(store):
        return (store,)
    return ()
