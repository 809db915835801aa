"""The scope of an answer: the building blocks that it uses, what was not tried, and what no design can do."""

from __future__ import annotations

import itertools
from collections.abc import Iterator

from archlint.decision.choices import MAX_FUNCTIONS_RATE, is_small_enough_for_functions, may_have_homes
from archlint.decision.offers import Offers
from archlint.decision.plan import Plan
from archlint.decision.quantities import exact, written
from archlint.decision.requirements import Requirements
from archlint.decision.workload import Workload
from archlint.knowledge.planning.places import region_of


def primitives_of(plan: Plan) -> list[str]:
    """Return the catalogue names of the primitives that the plan uses, such as `replication`."""
    store, size = plan.choice.store, plan.store
    used = {
        "partitioning": size.shards > 1 or not store.leader,
        "replication": size.copies > 1,
        "durable log": plan.log,
        "specialised index": plan.index,
        "consensus": store.writes == "majority",
        "idempotency": plan.load.writes,
        "retry": plan.choice.broker,
        "circuit breaker": plan.asked.waited and not plan.choice.serverless,
        "bulkhead": (plan.asked.externals or plan.index or plan.gateway) and not plan.choice.serverless,
        "caching": plan.cache or plan.load.pages or plan.load.downloads,
        "load shedding": plan.asked.excess,
    }
    return [name for name, is_used in used.items() if is_used]


def patterns_of(plan: Plan) -> list[str]:
    """Return the names of the architecture patterns that the plan uses, such as `outbox`."""
    used = {
        "leader-follower": plan.choice.store.leader and plan.store.copies > 1,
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
        yield "a waiting room or load shedding for the surge: state `excess: wait` or `excess: shed`"
    if requirements.waited and load.writes:
        yield (
            f"a queue in front of {', '.join(external.name for external in requirements.waited)}: "
            f"state `later: true` there"
        )
    if (
        len(set(map(region_of, requirements.regions))) > 1
        and requirements.home_regions is None
        and not may_have_homes(requirements, load)
    ):
        yield "a home region for each record: state `home_regions: true` if its users are all in one region"
    if (
        load.reads > load.writes
        and requirements.cacheable is None
        and not load.cacheable
        and not is_small_enough_for_functions(load)
    ):
        yield "an edge for reads that are the same for all users: state `cacheable`"
    others = [f"functions above {written(MAX_FUNCTIONS_RATE, 'rate')} or with open connections"] * (
        not is_small_enough_for_functions(load)
    )
    others += ["the text search of the store"] * bool(load.searches)
    others += ["Cloud SQL Enterprise Plus", "AlloyDB"] * (offers.provider == "gcp")
    others += ["feeds that are built from many keys"] * bool(load.words & {"feed", "timeline"})
    others += ["containers", "several services or stores", "a standby region that serves nobody", "reserved prices"]
    yield f"{', '.join(others)}, and providers other than {offers.cloud.name}"


def why_impossible(requirements: Requirements, load: Workload, offers: Offers) -> str | None:
    """Return why no design of any kind can meet the requirements, or None if that is not certain."""
    if (requirements.objective or 0.0) >= 1:
        return "Every system fails sometimes, so none keeps an objective of 100%."
    regions, limit = tuple(dict.fromkeys(map(region_of, requirements.regions))), requirements.latency_p99
    trip = max((offers.round_trip(*ends) for ends in itertools.combinations(regions, 2)), default=0.0)
    # A read and a write together take as long as one message between them (Lipton and Sandberg, 1988).
    if (
        limit is not None
        and load.strong
        and requirements.home_regions is False
        and load.writes
        and trip / 2 > 2 * limit
    ):
        return (
            f"A read sees a write of another region only after a message: {written(trip / 2, 'duration')}. "
            f"A write and a read of {exact(limit, 'duration')} each are too short for that."
        )
    return None
