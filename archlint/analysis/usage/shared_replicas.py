"""Adds up the requests and messages that compete for the same replicas of a service."""

from __future__ import annotations

from collections.abc import Iterable

from msgspec import Struct

from archlint.analysis.formulas.thresholds import quotient
from archlint.analysis.load.consumers import consumers, may_batch, sharing, time_of_message
from archlint.analysis.load.instances import Scale, estimated_rate, is_function, rate_of_one, replica_concurrency, scale
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.memo import once
from archlint.analysis.usage.consumers import consumer_usage
from archlint.analysis.usage.model import Basis, Growth, Usage
from archlint.analysis.values import Known
from archlint.common.phrases import listed
from archlint.system.elements import Component, Consume, Service, given, stated


class Work(Struct, frozen=True):
    """The replicas that a service's requests, or the messages of one `consumes` entry, keep fully busy.

    `sustained` is lower than `at_peak` if messages may wait. One request or message per second takes `per_unit`.
    """

    source: Service | Consume
    at_peak: float
    sustained: float
    per_unit: float
    assumes: str = ""


@once
def work_of(service: Service, load: Load) -> list[Work]:
    """Return each kind of the service's work whose rate and cost are known."""
    size = scale(service)
    if not isinstance(size, Known) or not size.value.most:
        return []
    messages = (_work_of_messages(consume, size.value.most, load) for consume in service.consumes)
    return [work for work in (_work_of_requests(service, load), *messages) if work is not None and work.at_peak]


def _work_of_requests(service: Service, load: Load) -> Work | None:
    rate = estimated_rate(service)
    if load.only_consumes(service) or not isinstance(rate, Known) or not rate.value:
        return None
    busy = load.at_least(service) / rate.value
    return Work(service, busy, busy, per_unit=1 / rate.value)


def _work_of_messages(consume: Consume, replicas: int, load: Load) -> Work | None:
    """Return the work of a `consumes` entry, on a service that has at most so many `replicas`."""
    group = consumer_usage(consume, load)
    count = consumers(consume)
    if group is None or not group.limit or not isinstance(count, Known) or consume.spec.broadcast:
        return None
    members = sum(other.value for other in map(consumers, sharing(consume)) if isinstance(other, Known))
    active = count.value * quotient(group.serving, members)
    # A consumer at its full rate takes a whole replica, or an equal part of one that runs several.
    replicas_per_message = min(active, replicas) / group.if_even.limit
    time = time_of_message(consume)
    workers = replica_concurrency(consume.consumer)
    assumes = group.basis.assumes
    if time and workers and not may_batch(consume):  # by Little's law, it may need only a few of the workers
        replicas_per_message = min(replicas_per_message, time / workers * active / group.serving)
    elif consume.spec.per_instance is not None:
        assumes = (
            f"the consumers of '{consume.consumer.label}' fill their replica at `per_instance`. "
            "If not, set `processing.mean` and `capacity.concurrency`"
        )
    # Messages beyond the consumers' own limit wait in the topic.
    at_peak, sustained = (min(rate, group.if_even.limit) * replicas_per_message for rate in (group.peak, group.demand))
    return Work(consume, at_peak, sustained, replicas_per_message, assumes)


def shared_usage(service: Component, load: Load) -> Usage | None:
    """Return the usage of the service's replicas, in replicas; None unless several kinds of work share them."""
    if not isinstance(service, Service) or not service.consumes or is_function(service):
        return None
    is_worker = load.only_consumes(service)
    if is_worker and isinstance(rate_of_one(service), Known):
        return None  # its capacity counts messages, so `replica_usage` adds them up
    work = work_of(service, load)
    size = scale(service)
    if len(work) < 2 or not isinstance(size, Known):
        return None
    # A worker counts at full scale, because messages can wait for new replicas.
    growth = None if is_worker else _growth(service, size.value, load)
    running = size.value.most if growth is None else growth.count(1.0)
    return Usage(
        service,
        resource="replicas",
        field="replicas",
        unit="",
        peak=sum(part.at_peak for part in work),
        # Consumers don't make way for requests, so a queue only absorbs the peak of a worker.
        sustained=sum(part.sustained for part in work) if is_worker else None,
        each=1.0,
        serving=running,
        running=running,
        growth=growth,
        basis=Basis(assumes=next((part.assumes for part in work if part.assumes), "")),
    )


def is_guess(usage: Usage) -> bool:
    """Return whether the usage adds up topics although their service declares no capacity that they compete for."""
    return usage.resource == "replicas" and stated(usage.element.spec, "capacity") is None


def usage_before_scaling(service: Service, load: Load) -> Usage | None:
    """Return the usage of the replicas that autoscaling runs at peak, or None if their number is fixed or unknown."""
    size = scale(service)
    busy = sum(part.at_peak for part in work_of(service, load))
    growth = _growth(service, size.value, load) if isinstance(size, Known) and busy else None
    if growth is None:
        return None
    running = growth.count(1.0)
    return Usage(service, "replicas", "replicas", "", busy, each=1.0, serving=running, running=running, growth=growth)


def _growth(service: Service, size: Scale, load: Load) -> Growth | None:
    if size.is_fixed or size.target is None or load.is_lower_bound:
        return None
    requests = sum(part.at_peak for part in work_of(service, load) if part.source is service)
    return Growth(service, size, requests + scaled_for_messages(service, load), rate=1.0)


def scaled_for_messages(service: Service, load: Load) -> float:
    """Return the replicas that messages keep busy at peak, or 0 if the service's autoscaler only counts requests."""
    if stated(service.spec, "autoscaling.metric") == "rate" and not load.only_consumes(service):
        return 0.0
    return sum(part.at_peak for part in work_of(service, load) if part.source is not service)


def busy_on_average(work: Iterable[Work], load: Load) -> float:
    """Return a lower bound on the replicas that the work keeps busy at its mean rates."""

    def mean_rate(source: Service | Consume) -> float:
        if isinstance(source, Service):
            return load.mean_at_least(source)
        return load.mean_of_topic_at_least(given(source.topic))

    return sum(part.per_unit * mean_rate(part.source) for part in work)


def shares_of_work(usage: Usage, load: Load) -> list[tuple[Service | Consume, float]]:
    """Return each kind of work in a `shared_usage`, with the share of the replicas that it takes."""
    service = usage.element
    assert isinstance(service, Service)
    busy = {part.source: part.sustained if usage.consumes else part.at_peak for part in work_of(service, load)}
    return [(source, usage.used * replicas / sum(busy.values())) for source, replicas in busy.items()]


def describe_shares(usage: Usage, load: Load) -> str:
    """Return a clause such as "requests take 67% and messages from 'bus/orders' take 40%"."""
    names = (
        (f"messages from '{source.name}'" if isinstance(source, Consume) else "requests", share)
        for source, share in shares_of_work(usage, load)
    )
    return listed([f"{name} take {share:.0%}" for name, share in names], most=4)
