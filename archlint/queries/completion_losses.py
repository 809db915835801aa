"""Finds the losses of one instance or zone after which the remaining consumers miss a `completion` target."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.zone_capacity import growth_time
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.rates.offered_load import Load
from archlint.analysis.load.topics.consumer_demand import rate_within_lag
from archlint.analysis.usage.consumers import consumer_usage, worker_usage
from archlint.analysis.usage.resources import after_loss, has_mixed_work
from archlint.analysis.usage.survivors import LARGEST_ZONE, ONE_INSTANCE, Scenario
from archlint.plugin import show
from archlint.system.elements import Consume, Service, given
lazy from archlint.analysis.usage.below_peak import at_fullest
lazy from archlint.analysis.usage.shared_replicas import shared_usage, usage_before_scaling


def delays_after_loss(consume: Consume, target: float, analyses: Analyses) -> Iterator[str]:
    """Yield in words why the consumers that a loss leaves can't finish within `target` seconds."""
    service = consume.consumer
    for loss, name in ((ONE_INSTANCE, "one instance"), (LARGEST_ZONE, "a zone")):
        yield from _slow_group(consume, loss, name, target, analyses.load)
        if isinstance(service, Service):
            yield from _full_replicas(service, loss, name, analyses.load)
            yield from _late_autoscaling(service, loss, name, target, analyses.load)


def _slow_group(consume: Consume, loss: Scenario, lost: str, target: float, load: Load) -> Iterator[str]:
    topic = given(consume.topic)
    average = load.mean_of_topic_at_least(topic)
    needed = max(average, rate_within_lag(topic, load, target))
    left = given(consumer_usage(consume, load, loss))
    if left.serving and exceeds(needed, left.limit):  # without a consumer, it is an outage
        handles = f"'{consume.consumer.label}' handles {show(left.limit, '/s')} if {lost} fails"
        demand = "a one-hour peak needs" if needed > average else "messages arrive at an average of"
        yield f"{handles}, but {demand} {show(needed, '/s')}"


def _full_replicas(service: Service, loss: Scenario, lost: str, load: Load) -> Iterator[str]:
    """Yield that the service's topics and requests together need more than the remaining replicas."""
    healthy = (shared_usage(service, load) if has_mixed_work(service, load) else None) or worker_usage(service, load)
    left = None if healthy is None else after_loss(healthy, load, loss)
    if left is not None and left.serving and left.is_overloaded:
        yield f"'{service.label}' needs {show(left.used, 'fraction')} of its replicas for all its work if {lost} fails"


def _late_autoscaling(service: Service, loss: Scenario, lost: str, target: float, load: Load) -> Iterator[str]:
    """Yield that messages wait too long before autoscaling has replaced the lost replicas."""
    delay = growth_time(service)
    healthy = usage_before_scaling(service, load) if delay else None
    if delay is None or healthy is None:
        return
    left = after_loss(at_fullest(healthy, loss), load, loss)
    # By the time new replicas run, the others have only handled the messages of the first `delay / used` seconds.
    wait = delay * (1 - 1 / left.used)
    if exceeds(wait, target):
        yield (
            f"messages wait up to {show(wait, 's')} in '{service.label}' if {lost} fails, "
            f"because autoscaling takes {show(delay, 's')}"
        )
