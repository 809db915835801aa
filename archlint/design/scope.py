"""The scope of an answer: the building blocks that it uses, what was not tried, and what no design can do."""

from __future__ import annotations

import itertools
from collections.abc import Iterator

from archlint.common.phrases import listed_names
from archlint.design.choices import MAX_FUNCTIONS_RATE, is_small_enough_for_functions, may_have_homes
from archlint.design.offers import Offers
from archlint.design.plan import Plan
from archlint.design.quantities import exact, written
from archlint.design.requirements import Requirements
from archlint.design.workload import Workload
from archlint.knowledge.planning.places import region_of


def primitives_of(plan: Plan) -> list[str]:
    """Return the catalogue names of the primitives that the plan uses, such as `replication`."""
    store = plan.choice.store
    size = plan.store
    used = {
        "partitioning": size.shards > 1 or not store.has_leader,
        "replication": size.copies > 1,
        "durable log": plan.log,
        "specialised index": plan.index,
        "consensus": store.writes == "majority",
        "idempotency": plan.load.writes,
        "retry": plan.choice.broker,
        "circuit breaker": plan.asked.awaited_externals and not plan.choice.serverless,
        "bulkhead": (plan.asked.externals or plan.index or plan.gateway) and not plan.choice.serverless,
        "caching": plan.cache or plan.load.cdn_served_reads or plan.load.downloads,
        "load shedding": plan.asked.excess,
    }
    return [name for name, is_used in used.items() if is_used]


def patterns_of(plan: Plan) -> list[str]:
    """Return the names of the architecture patterns that the plan uses, such as `outbox`."""
    used = {
        "leader-follower": plan.choice.store.has_leader and plan.store.copies > 1,
        "outbox": plan.choice.broker and not plan.load.streamed,
        "batch": plan.choice.store.model == "time-series",
        "cqrs": plan.index,
        "serverless": plan.choice.serverless,
        "cell-based": plan.cells > 1,
        "edge": plan.choice.edge,
    }
    return [name for name, is_used in used.items() if is_used]


def not_tried(requirements: Requirements, load: Workload, offers: Offers) -> Iterator[str]:
    """Yield descriptions of the kinds of design that the search did not try.

    Those that a requirement key would enable come first, each with that key.
    """
    if load.surge >= 2:
        yield "a waiting room or load shedding for the surge: set `excess: wait` or `excess: shed`"
    if requirements.awaited_externals and load.writes:
        yield (
            f"a queue in front of {listed_names(external.name for external in requirements.awaited_externals)}: "
            f"set `later: true` under `externals`"
        )
    if (
        len(set(map(region_of, requirements.regions))) > 1
        and requirements.home_regions is None
        and not may_have_homes(requirements, load)
    ):
        yield "a home region for each record: set `home_regions: true` if its users are all in one region"
    if (
        load.reads > load.writes
        and requirements.cacheable is None
        and not load.cacheable
        and not is_small_enough_for_functions(load)
    ):
        yield "a CDN for reads that are the same for all users: set `cacheable`"
    others = []
    if not is_small_enough_for_functions(load):
        others.append(f"functions above {written(MAX_FUNCTIONS_RATE, 'rate')} or with long-lived connections")
    if load.searches:
        others.append("the datastore's built-in text search")
    if offers.provider == "gcp":
        others += ["Cloud SQL Enterprise Plus", "AlloyDB"]
    if load.domain_words & {"feed", "timeline"}:
        others.append("feeds built from many keys")
    others += ["containers", "multiple services or datastores", "a passive standby region", "reserved pricing"]
    yield f"{', '.join(others)}, and providers other than {offers.cloud.name}"


def why_impossible(requirements: Requirements, load: Workload, offers: Offers) -> str | None:
    """Return why no design of any kind can meet the requirements, or None if that is not certain."""
    if (requirements.objective or 0.0) >= 1:
        return "Every system fails sometimes, so a 100% SLO is impossible."
    regions = tuple(dict.fromkeys(map(region_of, requirements.regions)))
    limit = requirements.latency_p99
    trip = max((offers.round_trip(*ends) for ends in itertools.combinations(regions, 2)), default=0.0)
    # A read and a write together take as long as one message between them (Lipton and Sandberg, 1988).
    needs_global_consistency = load.needs_strong_reads and requirements.home_regions is False and load.writes
    one_way = trip / 2
    if limit is not None and needs_global_consistency and one_way > 2 * limit:
        return (
            f"A write takes {written(one_way, 'duration')} to reach another region, so a write and a consistent read "
            f"can't both finish within {exact(limit, 'duration')}."
        )
    return None
