"""Lists how many instances a service needs and may run, and names the conflicts between these numbers."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import TOLERANCE
from archlint.analysis.limits.connections import connection_rooms
from archlint.analysis.load.consumers import consumers, parallelism, sharing
from archlint.analysis.load.instances import fewest, greatest
from archlint.analysis.operations.platforms import platform_has
from archlint.analysis.orchestration import EVERY_HOST, is_called
from archlint.analysis.usage.consumers import consumers_needed, replicas_that_relieve
from archlint.analysis.usage.model import Usage
from archlint.analysis.usage.resources import usages
from archlint.analysis.values import Known
from archlint.engine.findings.results import ReportedFinding
from archlint.manifest.field_paths import format_route
from archlint.plugin import show
from archlint.system.elements import Component, Consume, stated


class Limit(NamedTuple):
    """The `most` instances that a service should run, the warning against more, and the `remedy` that allows more."""

    most: int
    warning: str
    remedy: str


class Demand(NamedTuple):
    """The fewest instances that serve the peak (0 if unknown), and every count that is called for, with its reason."""

    at_peak: int
    reasons: Sequence[tuple[str, int]]


def demand_for(service: Component, analyses: Analyses, advised: Mapping[str, tuple[int, str]]) -> Demand:
    """Return the instance counts that peak load, the `advised_counts` and autoscaling call for."""
    resources = usages(service, analyses.load, analyses.latencies)
    at_peak = max((_instances_for(service, usage) for usage in resources), default=0)
    reasons = [(f"peak load needs {at_peak} instances", at_peak)]
    count, code = advised.get(replicas_route(service), (0, ""))
    reasons.append((f"archlint check advises {count} instances ({code})", count))
    running = analyses.capacity.instances_at_peak(service)
    if isinstance(running, Known) and stated(service.spec, "replicas.max"):
        reasons.append((f"autoscaling runs {running.value} instances at peak", running.value))
    if relief := replicas_for_relief(service):
        reasons.append((f"the busiest consumer keeps as many partitions until there are {relief} instances", relief))
    return Demand(at_peak, reasons)


def replicas_for_relief(service: Component) -> int:
    """Return the fewest replicas at which a pure consumer's busiest one gets fewer partitions, or 0 if any do."""
    current = fewest(service)
    if is_called(service) or not isinstance(current, Known):
        return 0
    counts = (replicas_that_relieve(consume, current.value) or 0 for consume in getattr(service, "consumes", ()))
    return max(counts, default=0)


def _instances_for(service: Component, usage: Usage) -> int:
    """Return the fewest instances that keep one resource within its limit at peak, or 0 if they don't decide that."""
    if not usage.each or not usage.serving:
        return 0
    evenly_loaded = math.ceil(usage.peak / usage.each - TOLERANCE)
    consume = usage.element
    if not isinstance(consume, Consume):
        return evenly_loaded
    count = consumers(consume)
    replicas = greatest(service)
    is_own_group = consume.spec.instances is None and not consume.spec.broadcast and len(sharing(consume)) == 1
    if not is_own_group or not isinstance(count, Known) or not isinstance(replicas, Known):
        return 0
    needed = consumers_needed(replace(usage, serving=0, sustained=None), loss=None) or evenly_loaded
    return math.ceil(needed * replicas.value / count.value)  # each process of a replica may be a consumer


def most_instances(service: Component, demand: Demand) -> int | None:
    """Return how many instances a service may scale to, or None if it should not be scaled.

    That is the autoscaling maximum, the `demand` if the peak overloads it, or 1.5 times today's count, within limits.
    """
    size = greatest(service)
    if not isinstance(size, Known) or stated(service.spec, "stateful") or not platform_has(service, "instances"):
        return None
    if stated(service.spec, "scheduling.spread") == EVERY_HOST:  # the number of hosts decides
        return None
    if size.value == 1:  # it may be a singleton by design
        return None
    if stated(service.spec, "replicas.max"):
        target = size.value
    elif demand.at_peak > size.value:
        target = max(count for _, count in demand.reasons)
    else:
        target = max(math.ceil(1.5 * size.value), replicas_for_relief(service))
    return min([target, *(limit.most for limit in instance_limits(service))])


def instance_limits(service: Component) -> Iterator[Limit]:
    """Yield how many instances fit in each datastore's connections, and how many a consumer's partitions keep busy."""
    least = fewest(service)
    current = least.value if isinstance(least, Known) else 0
    for room in connection_rooms(service):
        reason = f"each opens {show(room.size, 'connections')} to '{room.store.label}', which allows {room.accepted}"
        remedy = f"shrink its connection pool or raise the connection limit of '{room.store.label}'"
        if room.instances <= current:
            yield Limit(current, f"Do not add instances: {reason} across all clients", remedy)
        else:
            yield Limit(room.instances, f"Do not run more than {room.instances} instances: {reason}", remedy)
    groups = [parallelism(consume) for consume in getattr(service, "consumes", ())]
    if groups and all(groups) and not is_called(service):
        widest = max(filter(None, groups))
        warning = f"Do not run more than {show(widest.consumers, 'consumers')}: any extra ones would be idle"
        yield Limit(widest.consumers, warning, f"raise the topic's parallelism (limited by {widest.words})")


def with_conflict(limit: Limit, demand: Demand) -> str:
    """Return the limit's warning, followed by the first reason to run more instances if there is one."""
    for reason, count in demand.reasons:
        if count > limit.most:
            return f"{limit.warning}. But {reason}, so first {limit.remedy}."
    return f"{limit.warning}."


def advised_counts(findings: Iterable[ReportedFinding]) -> dict[str, tuple[int, str]]:
    """Return the highest count that a fix sets or that clears a finding, with its code, by `replicas_route`."""
    counts: dict[str, tuple[int, str]] = {}
    for finding in findings:
        values = [(row.path, row.value) for row in finding.clears_when]
        values += ((value.path, value.value) for alternative in finding.alternatives for value in alternative.values)
        paths = {path for path, _ in values}
        for path, value in values:
            if path.endswith(".max") and f"{path.removesuffix('.max')}.min" in paths:
                continue  # a fix for the minimum only restates the maximum
            route = f"{finding.system}:{path.removesuffix('.min').removesuffix('.max')}"
            if value.isdigit():
                counts[route] = max((int(value), finding.code), counts.get(route, (0, "")))
    return counts


def replicas_route(service: Component) -> str:
    """Return the path of the service's `replicas` with its system, as `--set` takes it."""
    return f"{service.system.name}:{format_route((*service.path, 'replicas'), service.system.document.data)}"
