"""Released names that archlint no longer uses."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping

from archlint.analysis.availability.flow_availability import FlowAvailability
from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.cascade import Cascade, OutageModel
from archlint.analysis.cascades.common_causes import CommonCauses
from archlint.analysis.cascades.delays import Delays
from archlint.analysis.cascades.expiry import Expired, Timely, _expired_calls, _late_answers
from archlint.analysis.cascades.minimal_sets import MinimalSets
from archlint.analysis.cascades.stopping import Element, SharedFate
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.cascades.zone_capacity import ZoneLoss
from archlint.analysis.formulas.thresholds import nearest_start
from archlint.analysis.limits.connections import pool_of_caller, pools_in
from archlint.analysis.limits.stated_limits import Bound
from archlint.analysis.load.connections.callers import connections_of_one
from archlint.analysis.load.instances import greatest, scale
from archlint.analysis.load.partition_keys import hottest_share_of
from archlint.analysis.load.partitions.hot_keys import SPLIT
from archlint.analysis.load.plausibility import states_order
from archlint.analysis.operations.probes import Slow, is_as_slow_as_requests, probes_of, slow_probe
from archlint.analysis.requests.graph import RequestGraph
from archlint.analysis.requests.paths import Entry
from archlint.analysis.technology import _built_in_catalogue
from archlint.analysis.values import Derived, Known, Unknown
from archlint.knowledge.behaviours import BehaviourName
from archlint.renamed_parameters import old_keyword
from archlint.system.elements import Call, Component, Dependency, Flow, Service, Topic, stated

WATCHERS = frozenset(
    {
        "alertmanager", "alloy", "cortex", "fluent-bit", "fluentd", "grafana", "graphite", "icinga", "influxdb",
        "jaeger", "loki", "mimir", "nagios", "opentelemetry-collector", "otel-collector", "prometheus",
        "pyroscope", "telegraf", "tempo", "thanos", "vector", "victoriametrics", "zabbix", "zipkin",
    }
)  # fmt: skip
LED = frozenset({"sync", "semi-sync", "async", "none"})


def connections_of(calls: Iterable[Call]) -> Iterator[tuple[Component, int, tuple[str, ...]]]:
    """Yield for each pool its holder (a caller or pooler), its connections, and the fields missing for that count."""
    return ((pool.holder, pool.deploying, pool.missing) for pool in pools_in(calls))


def of_pool(call: Call) -> tuple[int, tuple[str, ...]]:
    """Return the connections that all instances of a caller open for a call, and the missing fields.

    A client holds one connection for each instance.
    """
    pool = pool_of_caller(call)
    return pool.deploying, pool.missing


NAMED = 3
STEP = 1.02


def loss_at(service: Service, load: float, rate_of_one: float) -> ZoneLoss:
    """Return the loss of a zone with the replicas that run at this load. The maximum of replicas must be known."""
    size = scale(service)
    most = greatest(service)
    assert isinstance(most, Known)
    count = size.value.at(load, rate_of_one) if isinstance(size, Known) else None
    return ZoneLoss.of(service, load, rate_of_one, count or most.value)


def too_few_from(service: Service, today: float, rate_of_one: float) -> ZoneLoss:
    """Return the loss of a zone at the load nearest to today's at which the other zones are too small."""

    def is_overloaded(load: float) -> bool:
        loss = loss_at(service, load, rate_of_one)
        time = loss.growth_time
        return bool(loss.left) and not loss.is_enough and not (time and loss.can_grow and loss.queue_holds(time))

    if stated(service.spec, "autoscaling.target") is None:
        return loss_at(service, loss_at(service, today, rate_of_one).capacity, rate_of_one)
    load_multiple = nearest_start(lambda multiple: is_overloaded(today * multiple))
    return loss_at(service, today * min(load_multiple, 1e4) * (1 + 1e-6), rate_of_one)


def lost_by_common_causes(figures: OutageModel, found: FlowAvailability, needed: Mapping[Element, float]) -> float:
    """Return the availability that one flow loses to common causes, as `CommonCauses.lost` does."""
    return CommonCauses(figures).lost(found, needed)


def in_time(
    figures: OutageModel, end: Cascade, entry: Entry, *, fully: bool = False
) -> tuple[FailureRates, list[Expired]]:
    """Return the failure rates of one entry with deadlines applied, and all places where requests expire."""
    start, flow = start_of(entry)
    delays = delays_of(figures, end.answers, flow)
    expired = filter(None, (*_expired_calls(delays, end.answers), _late_answers(delays, end.answers, None, start)))
    return Timely(figures, end, [entry]).answers(fully=fully), list(expired)


def single_losses(figures: OutageModel, entry: Flow | Component, fates: SharedFate, work: int) -> dict[Element, float]:
    """Return `MinimalSets.singles` of one entry: the elements whose loss alone makes its requests fail."""
    return MinimalSets(figures, fates, work).singles(entry)


def single_losses_later(
    figures: OutageModel, entry: Flow | Component, fates: SharedFate, work: int
) -> dict[Element, float]:
    """Return `MinimalSets.singles_later` of one entry: single losses that make its requests fail later."""
    return MinimalSets(figures, fates, work).singles_later(entry)


@old_keyword("ways", now="graph")
def edges_of(entry: Entry, graph: RequestGraph) -> Iterator[Dependency]:
    """Yield every edge on which an entry causes work while nothing fails, the nearest first."""
    start, flow = start_of(entry)
    seen = {start}
    waiting = [start]
    for component in waiting:
        for edge in graph.out_of(component, flow, entered=component is start):
            if not causes_work(edge):
                continue
            yield edge
            for target in (*edge.targets, *consumers_behind(edge)):
                if target not in seen:
                    seen.add(target)
                    waiting.append(target)


def causes_work(edge: Dependency) -> bool:
    """Return whether requests to the edge's source cause work at its targets."""
    return edge.phase == "runtime" and edge.kind not in ("consume", "dead_letter") and not edge.is_timer


def consumers_behind(edge: Dependency) -> list[Component]:
    """Return the consumers of the topics that the edge leads to."""
    return [consume.consumer for topic in edge.targets if isinstance(topic, Topic) for consume in topic.consumers]


def named_does(technology: str, behaviour: BehaviourName) -> bool | None:
    """Return whether the built-in technology of this name has a behaviour, or None if that is unknown."""
    return _built_in_catalogue().does(_built_in_catalogue().running(technology), behaviour)


def elects_itself(technology: str | None) -> bool:
    """Return whether a technology, named without its version, works while a majority of its voters is up."""
    return bool(technology) and named_does(str(technology), "elects-by-majority") is True


def host_of(component: Component) -> Component:
    return component.host


def pool_leaves_slots(call: Call, rate: float, slots: float) -> Derived[bool]:
    """Return whether workers stay free, because few requests get a connection and the rest soon stop waiting.

    `rate` and `slots` are those of one instance.
    """
    size = stated(call.spec, "pool.size")
    limit = stated(call.spec, "pool.acquire_timeout")
    if not isinstance(size, int) or limit == "none" or (connections := connections_of_one(call, size)) >= slots:
        return Known(False)
    return Unknown("pool.acquire_timeout") if limit is None else Known(bool(connections + rate * limit < slots))


def delays_of(figures: OutageModel, answers: FailureRates, flow: Flow | None) -> Delays:
    return Delays(answers, figures.losses.graph, figures.capacity, figures.retries, flow)


def hottest_of(spec: object) -> float | None:
    """Return the share of the load that the hottest partition key gets after its split, or None if unknown."""
    key = getattr(spec, "partition_key", None)
    share = None if isinstance(key, str) else hottest_share_of(key)
    if share is None:
        return None
    return share.value / (1 if states_order(spec) else stated(key, "split") or 1)


def is_split(spec: object) -> bool:
    """Return whether a pattern says that hot keys are spread, but no value says over how many partitions."""
    return not SPLIT.isdisjoint(getattr(spec, "patterns", None) or ()) and stated(spec, "partition_key.split") is None


def lifted(bound: Bound) -> str:
    """Return the advice to set the limit's key to the value that removes the limit."""
    return f"set `{bound.limit.key}: {bound.limit.lifted_by}`"


def slow_answers(component: Component, *, scheduled: bool) -> Known[Slow] | Unknown | None:
    """Return how the first liveness probe that is as slow as a request times out, or None."""
    for probe in probes_of(component, "liveness"):
        if is_as_slow_as_requests(component, probe):
            return slow_probe(component, probe, scheduled=scheduled)
    return None
