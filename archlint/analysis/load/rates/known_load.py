"""Treats the known part of each load as if it were the whole load.

If the known part exceeds a limit, so does the whole load. If it fits, the whole load still may not.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.rates.equations import LoadEquations
from archlint.analysis.load.rates.forwarding import Forward, find_forwards
from archlint.analysis.load.rates.messages import may_be_for_batch
from archlint.analysis.load.rates.offered_load import Load, states_mean, states_peak
from archlint.analysis.load.rates.pace import calls_per_request, has_timer_and_share, is_started_by_requests
from archlint.analysis.load.rates.propagation import Amount, Inflow, RunningSum, Solution, Traffic, solve
from archlint.analysis.load.rates.traffic import TrafficMap
from archlint.analysis.memo import LazyMapping
from archlint.analysis.requests.links import Link, is_dead_letter, link_of
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import Call, Component, Publish, Service, System, Topic
from archlint.system.naming import name_targets


def open_publishes(load: Load) -> dict[Publish, float]:
    """Return the assumed messages per request for each publish that has no declared rate or share."""
    without_rate: list[Publish] = []
    for system in load.systems.values():
        without_rate += [publish for publish in system.publishes if _needs_default_share(publish, load)]
    topics = {publish.topic for publish in without_rate if publish.topic}
    # Only failed messages are dead-lettered, so a default per request doesn't apply.
    dead_letters = set(filter(is_dead_letter, topics))
    return {publish: _default_share(publish, load) for publish in without_rate if publish.topic not in dead_letters}


def _needs_default_share(publish: Publish, load: Load) -> bool:
    """Return whether to assume a message count per request, because neither the publish nor its topic has a rate."""
    topic = publish.topic
    service = publish.publisher
    if topic is None or states_peak(topic) or publish.is_inferred:
        return False
    is_driven_by_requests = isinstance(service, Service) or is_started_by_requests(service)
    if not is_driven_by_requests:
        return False
    if not load.states_no_frequency(publish):
        return False
    # A worker only requeues messages to its own topic occasionally, so a default per request doesn't apply.
    is_worker = isinstance(service, Service) and load.only_consumes(service)
    return not (is_worker and any(consume.topic is topic for consume in service.consumes))


def _default_share(publish: Publish, load: Load) -> float:
    """Return the messages per request to assume: the ratio of the two means if both are known, else 1."""
    if publish.spec.mean is None or restriction_of(publish):
        return 1.0
    requests = load.mean_of(publish.publisher)
    return publish.spec.mean / requests.value if isinstance(requests, Known) and requests.value else 1.0


def calls_after_batches(systems: Mapping[str, System]) -> dict[Call, None]:
    """Return the calls that may be made for each message, or once for a batch."""
    consumers = (service for system in systems.values() for service in system.services.values() if service.consumes)
    return dict.fromkeys(call for consumer in consumers for call in consumer.calls if may_be_for_batch(call))


def calls_with_two_rates(systems: Mapping[str, System]) -> dict[Call, None]:
    """Return the calls with an ambiguous rate: per batch or per message, and per timer or also per request."""
    calls = (call for system in systems.values() for call in system.calls)
    return calls_after_batches(systems) | dict.fromkeys(filter(has_timer_and_share, calls))


def assumed_load(load: Load, *, for_each_message: bool = False) -> KnownLoad:
    """Return the known load, plus default publish rates and the load that providers forward.

    By default, a batch consumer's call counts once per batch, and a periodic call only counts for its timer. With
    `for_each_message`, they count per message and per request.
    """
    calls = calls_with_two_rates(load.systems) if for_each_message else ()
    return KnownLoad(load.systems, open_publishes(load), tuple(find_forwards(load.systems)), calls, splits_evenly=True)


def with_defaults(load: Load) -> AssumedLoad:
    """Return the load with all defaults applied. Unlike in `assumed_load`, partly known loads stay unknown."""
    if isinstance(load, AssumedLoad):
        return load
    forwards = tuple(find_forwards(load.systems))
    return AssumedLoad(
        load.systems, open_publishes(load), forwards, calls_with_two_rates(load.systems), splits_evenly=True
    )


def defaults_of(load: Load) -> AssumedLoad:
    """Return the default rates that the load includes, which are none for a declared load."""
    traffic = load.traffic
    return traffic.defaults if isinstance(traffic, AssumedTraffic) else AssumedLoad(load.systems, {})


def is_assumed(component: Component, assumed: Load, declared: Load) -> bool:
    """Return whether defaults add to the component's declared peak load."""
    return exceeds(assumed.at_least(component), declared.at_least(component))


def partly_known(load: Load) -> set[Component]:
    """Return the components whose load has a known part and an unknown rest."""
    return {
        component
        for component, amount in load.solution.handled.items()
        if any(part.value and not part.complete for part in (amount.total, amount.reads, amount.writes))
    }


class AssumedTraffic(TrafficMap):
    """A traffic map with assumed shares for publishes that state none, and with what providers forward."""

    def __init__(self, load: AssumedLoad, *, on_average: bool) -> None:
        super().__init__(load.systems, on_average=on_average)
        self.defaults = load
        self._shares: dict[Call | Publish, float] = dict(load.shares.items())
        self.splits_evenly = load.splits_evenly
        self._forwards = load.forwards
        self._for_each_message = load.for_each_message

    def collect(self) -> dict[Component, Traffic]:
        traffic = super().collect()
        for forward in self._forwards:
            if forward.target in traffic:  # a subclass may collect only some of the systems
                forward.add_to(traffic[forward.target], on_average=self.on_average)
        return traffic

    def _add(self, item: Call | Publish, traffic: Traffic, split: float, access: str | None) -> None:
        """Add the item's load. A periodic call that is also assumed to run per request gets a second term."""
        super()._add(item, traffic, split, access)
        if isinstance(item, Call) and item in self._for_each_message and item.is_periodic:
            traffic.inflows.append(Inflow(item.owner, calls_per_request(item.spec) / split, access))

    def assumes(self, link: Link) -> bool:
        """Return whether the link's rate is a default, rather than declared in the manifest."""
        # No call or publish declares an implied link, such as a subscription or a change stream.
        if link.item is None:
            return any(forward.link == link for forward in self._forwards)
        return link.item in self._shares or link.item in self._for_each_message

    def may_be_for_batch(self, item: Call | Publish) -> bool:
        return item not in self._for_each_message and super().may_be_for_batch(item)

    def per_request(self, item: Call | Publish) -> float | None:
        return self._shares.get(item, super().per_request(item))

    def per_message(self, item: Call | Publish) -> float | None:
        return self._shares.get(item, super().per_message(item))


class LowerBoundLoad(Load):
    """A load in which calls and publishes count with their known part."""

    is_lower_bound = True

    def of_call(self, call: Call) -> Known[float] | Unknown:
        return self._of_item_at_least(call)

    def of_publish(self, publish: Publish) -> Known[float] | Unknown:
        return self._of_item_at_least(publish) if publish.call is None else super().of_publish(publish)


class NeverIdleLoad(Load):
    """A view of another load in which each component gets a trickle of reads and writes, so its limits are compared."""

    TRICKLE = 1e-9

    def __init__(self, load: Load) -> None:
        super().__init__(load.systems)
        self._map = load.traffic
        self._solved = load.solution

    def _arriving(self, component: Component) -> Amount:
        return self._with_trickle(super()._arriving(component))

    def _handled(self, component: Component) -> Amount:
        return self._with_trickle(super()._handled(component))

    def _with_trickle(self, amount: Amount) -> Amount:
        parts = map(amount.part, ("total", "reads", "writes"))
        total, reads, writes = (RunningSum(part.value or self.TRICKLE, part.complete) for part in parts)
        return Amount(total, reads, writes, sources=1)


class KnownMeans(Load):
    """A view of another load that treats the known part of each mean as the whole mean."""

    def __init__(self, load: Load) -> None:
        super().__init__(load.systems)
        self._load = load

    def mean_of(self, component: Component) -> Known[float]:
        return Known(self._load.mean_at_least(component), "derived")

    def mean_part(self, store: Component, part: str) -> Known[float]:
        return Known(self._load.mean_part_at_least(store, part), "derived")


class AssumedLoad(Load):
    """A load with defaults.

    `shares` are the messages for each request of publishes that state none. `for_each_message` are the calls with two
    rates that count for each message of a batch, or for each request. `splits_evenly` gives each flow its proportional
    part of a share or rate that is set for several.
    """

    def __init__(
        self,
        systems: Mapping[str, System],
        shares: Mapping[Publish, float],
        forwards: Sequence[Forward] = (),
        for_each_message: Collection[Call] = (),
        *,
        splits_evenly: bool = False,
    ) -> None:
        super().__init__(systems)
        self.splits_evenly = splits_evenly
        self.for_each_message = for_each_message
        self.forwards = forwards
        self.shares = shares

    def new_traffic(self, *, on_average: bool) -> TrafficMap:
        return AssumedTraffic(self, on_average=on_average)

    def assumptions(
        self, has_load: Callable[[Component], object], behind: Iterable[Component] | None = None
    ) -> Iterator[str]:
        """Yield a description of each default whose sender has any load, or only of those `behind` some components."""
        upstream = None if behind is None else set(self._upstream(behind))

        def is_relevant(sender: Component, receivers: Iterable[Component]) -> bool:
            return bool(has_load(sender)) and (upstream is None or not upstream.isdisjoint(receivers))

        for forward in self.forwards:
            # Transactions with a declared rate put load on the target, even if the source's load is unknown.
            loaded_component = forward.target if forward.paced_transactions else forward.source
            if is_relevant(loaded_component, [forward.target]):
                yield f"'{forward.target.label}' receives every {forward.unit} from '{forward.source.label}'"
        for publish, share in self.shares.items():
            if is_relevant(publish.publisher, _receivers(publish)):
                messages = "1 message" if share == 1 else f"{share:.3g} messages"
                yield f"'{publish.publisher.label}' publishes {messages} per request to '{publish.name}'"
        split_items = (item for item in self.open_links if is_relevant(item.owner, _receivers(item)))
        yield from dict.fromkeys(self.even_splits(split_items))
        for call in calls_after_batches(self.systems):
            if is_relevant(call.caller, _receivers(call)):
                unit = "message" if call in self.for_each_message else "batch"
                yield f"'{call.caller.label}' calls {name_targets(call)} once per {unit}"
        for call in self.for_each_message:
            if call.is_periodic and is_relevant(call.caller, _receivers(call)):
                yield (
                    f"'{call.caller.label}' calls {name_targets(call)} both on a timer and for a share of its requests"
                )

    def even_splits(self, items: Iterable[Call | Publish]) -> Iterator[str]:
        """Yield a description of each upstream link whose traffic is assumed to be split proportionally by flow."""
        for item in items:
            for link in self.open_links[item]:
                if self.traffic.assumes(link):
                    continue  # its whole rate is a default, which `assumptions` describes separately
                source = link.source.label
                target = link.targets[0].label
                yield f"traffic from '{source}' to '{target}' is split proportionally across flows"

    def open_before(self, components: Iterable[Component]) -> list[Call | Publish]:
        """Return the flow-specific calls and publishes upstream of the components whose rate depends on a default."""
        upstream = set(self.peak_equations.upstream_of(components))
        return [item for item in self.open_links if not upstream.isdisjoint(_receivers(item))]

    def _upstream(self, components: Iterable[Component]) -> list[Component]:
        """Return the components, their upstream senders, and the targets of links where a flow's share is assumed."""
        upstream = self.peak_equations.upstream_of(components)
        assumed_targets: list[Component] = []
        for send in self.open_before(upstream):
            for assumed_link in self.open_links[send]:
                assumed_targets += assumed_link.targets
        return list(dict.fromkeys([*upstream, *assumed_targets]))

    @cached_property
    def peak_equations(self) -> LoadEquations:
        return LoadEquations(self._map, states_peak, self.terms)


class KnownLoad(AssumedLoad, LowerBoundLoad):
    """A load in which the known part of each peak counts as the whole peak.

    A mean stays unknown if a part of it is unknown. Otherwise it would wrongly show that consumers catch up.
    """

    def assumed_for(self, components: Iterable[Component]) -> list[Publish]:
        """Return the publishes with an assumed share whose messages reach any of the components; busiest first."""
        known_rates: dict[Publish, float] = {}
        for upstream in self._upstream(components):
            if not isinstance(upstream, Topic):
                continue
            for publish in upstream.publishers:
                if publish not in self.shares:
                    continue
                rate = self.of_publish(publish)
                if isinstance(rate, Known):
                    known_rates[publish] = rate.value
        return sorted(known_rates, key=lambda publish: (-known_rates[publish], publish.publisher.name, publish.name))

    def forwarded_to(self, components: Iterable[Component]) -> list[Forward]:
        """Return the implied links, such as subscriptions, that bring load to any of the components.

        A link carries load if its transactions declare a rate, or its source has a known load.
        """
        upstream = set(self._upstream(components))
        reaching = (forward for forward in self.forwards if forward.target in upstream)
        return [forward for forward in reaching if forward.paced_transactions or self.at_least(forward.source)]

    def frequent_before(self, components: Iterable[Component]) -> list[Call]:
        """Return the upstream calls assumed to run per message or request, instead of only per batch or timer."""
        upstream = set(self._upstream(components))
        calls = (call for call in self.for_each_message if isinstance(self.of_call(call), Known))
        return [call for call in calls if not upstream.isdisjoint(_receivers(call))]

    @cached_property
    def mean_equations(self) -> LoadEquations:
        return LoadEquations(self.new_traffic(on_average=True), states_mean)

    @cached_property
    def _solved(self) -> Solution:
        """Return the load of every component, with the unknown rest of each known part dropped."""
        return as_whole_solution(solve(self.terms, self._handle, states_peak))


def _receivers(item: Call | Publish) -> list[Component]:
    """Return the targets of a call or publish with their replicas and servers, and its networks."""
    targets = (part for target in link_of(item).targets for part in (target, target.host, *target.read_replicas))
    return [*targets, *getattr(item, "through", ())]


def as_whole_solution(solved: Solution) -> Solution:
    """Return the solution with every nonzero partial sum marked as complete."""
    return Solution(
        LazyMapping(solved.arriving, lambda component: as_whole(solved.arriving[component])),
        LazyMapping(solved.handled, lambda component: as_whole(solved.handled[component])),
    )


def as_whole(amount: Amount) -> Amount:
    """Return the amount with every nonzero partial sum marked as complete."""

    def drop_unknown_rest(part: RunningSum) -> RunningSum:
        return RunningSum(part.value) if part.value else part

    return Amount(
        drop_unknown_rest(amount.total),
        drop_unknown_rest(amount.reads),
        drop_unknown_rest(amount.writes),
        amount.sources,
    )
