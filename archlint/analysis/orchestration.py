"""Finds what runs on Kubernetes, and which of its availability settings are declared.

A control that isn't set differs from one that is declared to be absent (`none`).
"""

from __future__ import annotations

import math
from typing import Any

from msgspec import Struct

from archlint.analysis.load.instances import fewest, greatest
from archlint.analysis.memo import once
from archlint.analysis.technology import managed_runner, running, runs
from archlint.analysis.values import Known, Unknown
from archlint.knowledge.parsing import rows_of
from archlint.system.elements import NONE, Call, Component, Consume, Job, Network, Publish, Service, present, stated

_PLATFORM_TECHNOLOGIES = {platform: frozenset(names.split()) for platform, names, _ in rows_of("platforms.tsv")}

PLATFORMS = _PLATFORM_TECHNOLOGIES["kubernetes"]
"""Technologies that schedule pods."""

HOSTING_TECHNOLOGIES = frozenset[str]().union(*_PLATFORM_TECHNOLOGIES.values())
"""Technologies that name any platform."""

EVERY_HOST = "every-host"
"""The `spread` of a component that runs once on each host, as a DaemonSet does."""

BUDGET = "scheduling.disruption_budget"

_PLACEMENT_RULES = ("anti_affinity", "disruption_budget", "priority", "selected", "spread")

HOSTS = frozenset({"host", "hypervisor", "machine", "node", "rack"})
"""Kinds of failure domain that hold only a few instances. A list of them shows that instances run apart."""


class Absent(Struct, frozen=True):
    """A missing control. `said` means that the manifest declares it as `none`."""

    field: str
    said: bool


def is_platform(component: Component) -> bool:
    """Return whether other components are declared to run on this one."""
    return any(edge.kind == "runs_on" for edge in component.incoming)


@once
def named_platform(component: Component) -> str | None:
    """Return the platform in `platforms.tsv` that the technology of the component or a host names, or None."""
    technologies = filter(None, map(running, (component, *_hosts(component))))
    slugs = {slug for technology in technologies for slug in technology.lineage}
    return next((platform for platform, names in _PLATFORM_TECHNOLOGIES.items() if names & slugs), None)


def is_scheduled(component: Component) -> bool:
    """Return whether the manifest says that Kubernetes runs the component: by `scheduling`, `runs_on` or technology."""
    scheduling = stated(component.spec, "scheduling")
    if scheduling == NONE:
        return False
    platform = named_platform(component)
    if platform != "kubernetes":
        return scheduling is not None and _scheduling_implies_pods(component, platform)
    if scheduling is not None and not _is_node_pool(component):
        return True
    if any(runs(host, *PLATFORMS) for host in _hosts(component)):
        return True
    # A Kubernetes `technology` can describe either a workload or the cluster itself.
    return not is_platform(component) and _does_own_work(component)


def _scheduling_implies_pods(component: Component, platform: str | None) -> bool:
    """Return whether `scheduling` implies Kubernetes, given the other platform that the manifest names, if any."""
    # Any instance has a size, but only a scheduler has placement rules.
    has_rules = any(stated(component.spec, f"scheduling.{name}") is not None for name in _PLACEMENT_RULES)
    if platform is not None:  # virtual machines may be the nodes of a cluster
        return platform == "host" and has_rules and bool(_hosts(component))
    if managed_runner(component) is not None:  # a store's technology may come from a pod that emulates it
        return has_rules and not isinstance(component, Service | Job)
    return has_rules or stated(component.spec, "restart") is None


def _is_node_pool(component: Component) -> bool:
    """Return whether the component's instances are Kubernetes nodes, so that its `scheduling` only gives their size."""
    return is_platform(component) and runs(component, *PLATFORMS) and not _does_own_work(component)


def _hosts(component: Component) -> list[Component]:
    """Return all that the component runs on, directly or indirectly."""
    hosts: dict[Component, None] = {}
    queue = [component]
    for guest in queue:
        direct_hosts = [target for edge in guest.outgoing if edge.kind == "runs_on" for target in edge.targets]
        queue += [host for host in direct_hosts if host not in hosts]
        hosts.update(dict.fromkeys(direct_hosts))
    return list(hosts)


def _does_own_work(component: Component) -> bool:
    """Return whether the component calls, publishes, consumes or is called, unlike a bare cluster."""
    sends_or_consumes = any(isinstance(edge.item, Call | Publish | Consume) for edge in component.outgoing)
    return sends_or_consumes or bool(component.entered_by) or is_called(component)


def is_called(component: Component) -> bool:
    """Return whether flows or calls send requests to the component's instances."""
    return bool(component.entered_by) or any(edge.kind in ("call", "through") for edge in component.incoming)


# Placement


def unspread(component: Component) -> Absent | Unknown | None:
    """Return the missing anti-affinity rule if two instances may share a host, and otherwise None or Unknown."""
    if has_placement_rule(component):
        return None
    rules = [stated(component.spec, f"scheduling.{name}") for name in ("anti_affinity", "spread")]
    is_stated_none = NONE in rules
    if not is_stated_none and _states_separate_places(component):
        return None
    max_instances = greatest(component)
    if isinstance(max_instances, Unknown):
        return max_instances
    if max_instances.value <= 1:
        return None
    if "zone" in rules and not is_stated_none:
        return Absent("scheduling.spread", said=True)
    return Absent("scheduling.anti_affinity", is_stated_none)


def has_placement_rule(component: Component) -> bool:
    """Return whether an anti-affinity or spread rule keeps the component's instances from all sharing a host."""
    if stated(component.spec, "scheduling.anti_affinity") not in (None, NONE):
        return True
    return stated(component.spec, "scheduling.spread") in ("host", EVERY_HOST) or spreads_over_zones(component)


def spreads_over_zones(component: Component) -> bool:
    """Return whether the component has a zone spread, and may have more than one zone to spread over."""
    return stated(component.spec, "scheduling.spread") == "zone" and only_zone(component) is None


def only_zone(component: Component) -> str | None:
    """Return the one zone that the component, or something that it runs on, is confined to; otherwise None."""
    declared = [zones for part in (component, *_hosts(component)) if (zones := _zones_in_use(part))]
    if not declared:
        regions = stated(component.system.manifest.topology, "regions") or {}
        # A region that lists no zones may have any number of them.
        if all(region.zones for region in regions.values()):
            declared = [[zone for region in regions.values() for zone in region.zones]]
    return next((zones[0] for zones in declared if len(zones) == 1), None)


def _zones_in_use(component: Component) -> list[str]:
    """Return the component's declared zones, without those that have a count of 0."""
    zones = present(stated(component.spec, "zones") or stated(component.spec, "domains.zone"))
    if isinstance(zones, str):
        return [zones]
    if isinstance(zones, dict):
        return [zone for zone, count in zones.items() if count]
    return list(dict.fromkeys(zones)) if isinstance(zones, list) else []


def _states_separate_places(component: Component) -> bool:
    """Return whether the component declares several zones, or several hosts or racks."""
    domains = stated(component.spec, "domains")
    place_lists = [_zones_in_use(component)]
    if isinstance(domains, dict):
        place_lists += [names for kind, names in domains.items() if kind in HOSTS]
    return any(isinstance(places, list | dict) and len(places) > 1 for places in place_lists)


# Disruption budgets


class Blocked(Struct, frozen=True):
    """A disruption budget that allows no eviction: `kept` of `instances` must stay. Both are None if unknown."""

    field: str
    kept: int | None
    instances: int | None


def budget_of(component: Component) -> Absent | Blocked | Unknown | None:
    """Return what is wrong with the component's disruption budget: it is absent, or blocks all evictions.

    Returns None if evictions may take some instances but not all.
    """
    budget = stated(component.spec, "scheduling.disruption_budget")
    least = fewest(component)
    if (isinstance(least, Known) and least.value == 0) or stated(component.spec, "scheduling.spread") == EVERY_HOST:
        return None  # nothing to evict: node drains skip DaemonSet pods
    if budget is None or budget == NONE:
        return Absent("scheduling.disruption_budget", budget == NONE)
    return _blocking_budget(budget, least)


def left_by_budget(component: Component) -> tuple[str, int, int] | None:
    """Return (disruption budget field, instances that must stay up, minimum instances), or None if unknown."""
    least = fewest(component)
    max_unavailable = stated(component.spec, f"{BUDGET}.max_unavailable")
    min_available = stated(component.spec, f"{BUDGET}.min_available")
    if not isinstance(least, Known) or max_unavailable == NONE:
        return None
    instances = least.value
    if max_unavailable is not None:
        must_stay = max(0, instances - _budget_as_count(max_unavailable, instances))
        return f"{BUDGET}.max_unavailable", must_stay, instances
    if min_available is not None:
        return f"{BUDGET}.min_available", _budget_as_count(min_available, instances), instances
    return None


def _budget_as_count(count_or_share: float, count: int) -> int:
    """Return a budget's count, or its share of `count` instances rounded up, as Kubernetes does."""
    return count_or_share if isinstance(count_or_share, int) else math.ceil(count_or_share * count - 1e-9)


def _blocking_budget(budget: Any, min_instances: Known[int] | Unknown) -> Blocked | Unknown | None:
    """Return Blocked if the budget allows no eviction, None if it allows some, Unknown if a field is missing."""
    count = min_instances.value if isinstance(min_instances, Known) else None
    if budget.max_unavailable is not None:
        field = "scheduling.disruption_budget.max_unavailable"
        return Blocked(field, kept=count, instances=count) if budget.max_unavailable == 0 else None
    field = "scheduling.disruption_budget.min_available"
    min_available = budget.min_available
    if min_available is None:
        return Unknown(field)
    if count is None:
        # An int is a number of pods and a float is a share, so only 1.0 means all of them.
        keeps_all = not isinstance(min_available, int) and min_available == 1
        if keeps_all:
            return Blocked(field, kept=None, instances=None)
        return Unknown(*min_instances.fields)  # type: ignore[union-attr]
    must_stay = _budget_as_count(min_available, count)
    return Blocked(field, must_stay, count) if must_stay >= count else None


# Probes


def probe_kinds(component: Component) -> frozenset[str | None] | None:
    """Return the kinds of the component's probes (None for one without a kind), or None if no probe is declared.

    A load balancer's health check counts, because it takes an instance out of service like a readiness probe.
    """
    health_check = stated(component.spec, "health_check")
    kinds: frozenset[str | None] | None = None
    if health_check == NONE:
        kinds = frozenset()
    elif health_check is not None:
        kinds = frozenset(probe.kind for probe in _as_list(health_check))
    has_balancer_probe = any(_has_health_check(network) for network in _networks_before(component))
    return frozenset({*(kinds or ()), "balancer"}) if has_balancer_probe else kinds


def _as_list(probes: Any) -> list[Any]:
    return probes if isinstance(probes, list) else [probes]


def _networks_before(component: Component) -> list[Network]:
    """Return the networks that send requests to the component, or that calls to it pass."""
    upstream: list[Component | None] = []
    for edge in component.incoming:
        if isinstance(edge.item, Call) and component in edge.targets:
            upstream += edge.item.through
    upstream += [edge.source for edge in component.incoming]
    return [network for network in upstream if isinstance(network, Network)]


def _has_health_check(network: Network) -> bool:
    return stated(network.spec, "health_check") not in (None, NONE)


# Processor and memory


def unreserved(component: Component) -> list[Absent]:
    """Return the missing CPU and memory requests. A limit counts as a request, as in Kubernetes."""
    requests = stated(component.spec, "scheduling.requests")
    missing = [
        name
        for name in ("cpu", "memory")
        if not _states_number(component, f"scheduling.requests.{name}")
        and not _states_number(component, f"scheduling.limits.{name}")
    ]
    if len(missing) == len(("cpu", "memory")) and requests in (None, NONE):
        return [Absent("scheduling.requests", requests == NONE)]
    return [Absent(f"scheduling.requests.{name}", requests == NONE) for name in missing]


def unlimited(component: Component) -> list[Absent]:
    """Return the missing memory and CPU limits. `memory.limit` counts as a limit."""
    is_stated_none = stated(component.spec, "scheduling.limits") == NONE
    missing = [name for name in ("memory", "cpu") if not _states_number(component, f"scheduling.limits.{name}")]
    if "memory" in missing and _states_number(component, "memory.limit"):
        missing.remove("memory")
    return [Absent(f"scheduling.limits.{name}", is_stated_none) for name in missing]


def _states_number(component: Component, field: str) -> bool:
    return isinstance(stated(component.spec, field), int | float)
