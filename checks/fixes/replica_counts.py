"""Computes the number of replicas that a fix advises."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import NEAR, at_least, at_most, fewest
from archlint.analysis.load.concurrency import field_of_runs
from archlint.analysis.load.consumers import consumers, parallelism
from archlint.analysis.load.instances import greatest, instances_field, is_function, most_runs, placement
from archlint.analysis.technology import is_log
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.survivors import LARGEST_ZONE, survivors
from archlint.analysis.values import Known
from archlint.checks.findings.counts import edit_count
from archlint.checks.fixes.alternatives import quoted_on_each
from archlint.fix import joined, named_edit
from archlint.plugin import Component, Consume, Fix, Remedy, edit, given, implied_edit, quoted_edit, show, stated
lazy from archlint.checks.fixes.partition_counts import enough_partitions


def count_that_leaves(component: Component, busy: float) -> int | None:
    """Return the fewest instances that leave more than `busy` running after the loss of the fullest zone.

    Return None if all instances are in one zone.
    """
    needed = int(at_most(busy).value) + 1
    return fewest(lambda count: survivors(component, count, LARGEST_ZONE) >= needed, needed)


def run_replicas(service: Component, needed: int, busy: float, surge: float) -> Remedy:
    """Return the instruction to run more replicas, without a period. The peak keeps `busy` replicas at 100%.

    The service gets enough for its `surge` factor and for a lost zone, so that the next run does not ask for more.
    """
    with_spare_zone = count_that_leaves(service, busy) or 0
    for_surge = int(at_least(busy * surge / NEAR).value) if surge > 1 else 0
    if for_surge > max(needed, with_spare_zone):
        return scale_to(service, for_surge) + f", enough for a surge of {show(surge, 'x')}"
    if with_spare_zone <= needed:
        return scale_to(service, needed)
    return scale_to(service, with_spare_zone) + ", enough for peak load even with one zone down"


def scale_to(service: Component, count: int) -> Remedy:
    """Return the instruction to run `count` replicas, or to let autoscaling reach them, without a period."""
    if stated(service.spec, "replicas.max") is not None:
        return "Raise " + named_edit("replicas.max", count, service, of=service.label)
    return "Run " + edit_instances(service, "replicas", count, "replicas") + f" of '{service.label}'"


def run_at_least(service: Component, count: int) -> Remedy:
    """Return the instruction to keep `count` replicas running at any load, without a period."""
    maximum = stated(service.spec, "replicas.max")
    if maximum is None:
        return "Run " + edit_instances(service, "replicas", count, "replicas") + f" of '{service.label}'"
    # Autoscaling adds replicas too late for a loss.
    bounds = quoted_edit(f"replicas: {{min: {count}, max: {max(count, maximum)}}}")
    return f"Run {count} replicas of '{service.label}' (" + bounds + ")"


def edit_instances(component: Component, field: str, count: int, noun: str = "") -> Fix:
    """Return a phrase such as `6 replicas`, with its edits. Per-zone counts grow in proportion."""
    by_zone = placement(component, count) if isinstance(stated(component.spec, "zones"), dict) else {}
    in_zones = [implied_edit(f'zones["{zone}"]', str(number), component) for zone, number in by_zone.items()]
    return edit_count(field, sum(by_zone.values()) or count, noun, component) + joined("", in_zones)


def run_consumers(consume: Consume, count: int) -> Remedy:
    """Return the instruction to run `count` consumers, without a period.

    It counts what the manifest counts: consumers, or the replicas that run them.
    """
    service = consume.consumer
    if consume.spec.instances is not None or is_function(service):
        return "Run " + edit_count("instances", count, "consumers", consume) + " (`instances`)"
    current_consumers = consumers(consume)
    replicas = greatest(service)
    if (
        isinstance(current_consumers, Known)
        and isinstance(replicas, Known)
        and current_consumers.value > replicas.value > 0
    ):
        # Each replica runs several consumer processes, so convert consumers to replicas.
        count = int(at_least(count * replicas.value / current_consumers.value).value)
    return scale_to(service, count)


def add_consumers(consume: Consume, needed: int, analyses: Analyses) -> Remedy:
    """Return the instruction to have `needed` consumers at work, without a period. It never lowers their number."""
    topic = given(consume.topic)
    current_consumers = consumers(consume)
    limit = parallelism(consume)
    lacks_partitions = limit is not None and limit.field == "partitions" and needed > limit.consumers
    if lacks_partitions and isinstance(current_consumers, Known) and current_consumers.value >= needed:
        return (
            "Raise " + more_partitions(topic, current_consumers.value, analyses) + ", so each consumer gets a partition"
        )
    advice = run_consumers(consume, needed)
    if lacks_partitions:
        advice += ", and raise " + more_partitions(topic, needed, analyses)
    elif topic.spec.partitions is None and is_log(topic):
        advice += ", with one partition per consumer"
    service = consume.consumer
    max_invocations = most_runs(service)
    if is_function(service) and max_invocations is not None and max_invocations < needed:
        advice += ". Also raise " + named_edit(field_of_runs(service), needed, service, of=service.label)
    return advice


def consumers_for_replicas(
    short: list[Usage], current_count: float, count: int, left: int, analyses: Analyses
) -> Remedy:
    """Return the words that add consumers and partitions for `count` replicas, of which `left` survive, or "".

    `short` has the usages of the consumers that fall behind.
    """
    advice: Remedy = ""
    with_own_count = [usage.element for usage in short if stated(usage.element.spec, "instances") == current_count]
    if with_own_count:  # more replicas alone start no consumer
        advice += ", each with a consumer (" + quoted_on_each(f"instances: {count}", with_own_count) + ")"
    for usage in short:
        for consume in usage.consumes:
            advice += partitions_for_survivors(consume, count, left, analyses)
    return advice


def partitions_for_survivors(consume: Consume, count: int, left: int, analyses: Analyses) -> Remedy:
    """Return the sentence that adds partitions if `count` consumers need more, or "". It has no period.

    The number divides evenly among the `left` survivors, because otherwise one of them would read twice as many.
    """
    topic = given(consume.topic)
    if not is_log(topic) or is_function(consume.consumer):
        return ""
    partitions = topic.spec.partitions
    if not partitions or count <= partitions:
        return ""
    return ". Also raise " + more_partitions(topic, left * math.ceil(count / left), analyses)


def more_partitions(topic: Component, needed: int, analyses: Analyses) -> Remedy:
    """Return "`partitions` on 'orders' to N", where N is at least `needed` and meets the topic's other limits."""
    count = enough_partitions(topic, needed, analyses)
    return f"`partitions` on '{topic.short_label}' to " + edit("partitions", count, topic)


def replica_count_field(component: Component) -> str:
    """Return the field that sets the most replicas of the component, or "zones" if there is none."""
    name = instances_field(component)
    if stated(component.spec, name) is None:
        return "zones"
    return name if isinstance(stated(component.spec, name), int) else f"{name}.max"
