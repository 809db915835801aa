"""Compares a plan with the requirements, with the help of archlint's analyses."""

from __future__ import annotations

import datetime
import math
from collections.abc import Iterator

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.flow_availability import Availability
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.partitions.busiest_units import with_other_keys
from archlint.common.time_units import YEAR
from archlint.design.capabilities import why_not_provided
from archlint.design.clouds import MEMORYDB
from archlint.design.drafting.fields import Fields
from archlint.design.drafting.manifest import manifest_of
from archlint.design.drafting.messages import drops_key, partitions
from archlint.design.hot_keys import KeyFinding, KeyTrials
from archlint.design.offers import Offers
from archlint.design.plan import LATE_SHARE, Plan
from archlint.design.quantities import (
    exact,
    format_availability,
    money,
    money_digits,
    rounded_duration,
    written,
    written_share,
)
from archlint.design.sizing import MAX_BUSY
from archlint.design.workload import STRONG_DOMAINS, objective_of
from archlint.design.writing import manifest_text
from archlint.manifest.loading import load
from archlint.system.workspace import link

ONE_ZONE_SLA, FUNCTIONS_SLA = 0.999, 0.9995
"""The highest availability that a provider's SLA gives for anything in one zone, and for functions."""


class DesignScore(Struct, frozen=True):
    """The numbers by which designs are compared.

    USD a month including staff, the lowest availability of a flow, p99 in seconds, and the number of things to operate.
    `expected` is the estimated availability, and `at_slas` the one if providers only meet their SLAs. Plans are chosen
    by `availability`, which is the estimate, capped by the SLAs for functions and single zones.
    """

    usd: float
    availability: float
    p99: float
    weight: int
    expected: float = 1.0
    at_slas: float = 1.0

    @property
    def measures(self) -> tuple[float, float, float, float]:
        """Return cost, unavailability, p99 and weight, rounded like the estimates. Smaller is better for each."""
        return self.usd, float(f"{1 - self.availability:.1e}"), float(f"{self.p99:.1e}"), float(self.weight)


class Miss(Struct, frozen=True):
    """A constraint that a plan does not meet. `reason` says by how much, in words.

    `assumed_ratio` is the value divided by its limit, if the value is assumed. An SLA or a price is not assumed.
    """

    constraint: str
    reason: str
    assumed_ratio: float = math.inf


class Scorer:
    """Scores each plan once, whatever the requirements are."""

    def __init__(self, today: datetime.date, offers: Offers) -> None:
        self.today = today
        self.offers = offers
        self._scores: dict[object, tuple[float, float, float]] = {}
        self._key_findings: dict[object, KeyFinding | None] = {}

    def score(self, plan: Plan) -> DesignScore:
        """Return the cost, availability, p99 and weight of a plan. The result is cached."""
        # What a plan does about its busiest key changes only its store and its people.
        choice = plan.choice if plan.choice.keys is None else replace(plan.choice, keys=None)
        key = plan.cloud.name, choice, plan.load, plan.service, plan.store, plan.asked.externals
        if key not in self._scores:
            self._scores[key] = self._bill_and_availability(plan)
        bill, expected, at_slas = self._scores[key]
        availability = min(expected, max_availability(plan))
        if len(plan.layout.all_zones) == 1:
            availability = min(availability, at_slas)
        return DesignScore(bill + plan.staff_cost, availability, plan.p99, weight_of(plan), expected, at_slas)

    def analyses(self, plan: Plan) -> Analyses:
        """Return the analyses of the manifest that is written for a plan."""
        return self.analyses_of(manifest_of(plan))

    def key_finding(self, plan: Plan) -> KeyFinding | None:
        """Return a finding that shows that the declared busiest key overloads the plan, or None."""
        if not plan.load.hot_key_share:
            return None
        # Hundreds of plans share a few stores and logs, so the result is cached for each of the two.
        choice = plan.choice
        store_key = plan.load, choice.store, choice.split, plan.store, plan.cache
        consumers = tuple((group.consumers_needed, group.machines, drops_key(plan, group)) for group in plan.consumers)
        log_key = plan.load, choice.broker, plan.log, consumers
        cached = self._key_findings
        if finding := cached.get(log_key) or cached.get(store_key):
            return finding
        if store_key not in cached or log_key not in cached:
            findings = KeyTrials(manifest_of(plan), self.analyses_of).findings_at(plan.load.hot_key_share)
            certain = [finding for finding in findings if not finding.is_doubtful]
            cached[log_key] = next((finding for finding in certain if finding.part.startswith("log")), None)
            cached[store_key] = next((finding for finding in certain if not finding.part.startswith("log")), None)
        return cached[log_key] or cached[store_key]

    def analyses_of(self, sections: Fields) -> Analyses:
        """Return the analyses of a drafted manifest."""
        loaded = load(manifest_text(sections, ()).encode(), "design")
        assert loaded.manifest is not None, loaded.problems
        return Analyses(link([loaded], self.offers.knowledge).systems, self.offers.knowledge, self.today)

    def _bill_and_availability(self, plan: Plan) -> tuple[float, float, float]:
        """Return a plan's USD a month without people, its expected availability, and that at the providers' SLAs."""
        # Full responses must meet the SLO, or requiring graceful degradation would make a design cheaper.
        analyses = self.analyses(
            replace(plan, load=replace(plan.load, needs=plan.load.needs - {"GracefulDegradation"}))
        )
        (system,) = analyses.systems.values()
        run = analyses.availability
        return analyses.costs.of(system).most, lowest_availability(run), lowest_availability(run.at_slas)


def lowest_availability(run: Availability) -> float:
    """Return the availability of a design's worst flow."""
    flows = (flow for component in run.losses.components for flow in component.entered_by)
    return min(run.of(flow).at("usual").low for flow in flows)


def weight_of(plan: Plan) -> int:
    """Return the number of things to operate: each kind of manual work, each region beyond two, Kafka, search."""
    return (
        len(plan.staff_tasks)
        + max(0, len(plan.layout.regions) - 2)
        + sum(cluster is not None for cluster in (plan.log, plan.index))
    )


def max_availability(plan: Plan) -> float:
    """Return an upper bound of the plan's availability, without running the analyses.

    It counts only the loss of its single region or zone, the SLA of functions, and a store without a standby.
    """
    outages_per_year, outage_seconds = plan.offers.failures("region")
    bound = 1.0 if plan.layout.is_multi_region else 1 - outages_per_year * outage_seconds / YEAR
    if plan.layout.zones == 1:
        bound = ONE_ZONE_SLA - 1e-6
    if plan.choice.serverless:
        bound *= FUNCTIONS_SLA
    # Streamed writes go to the log, not straight to the store.
    if plan.is_capped_by_store_sla and not plan.load.streamed:
        bound = min(bound, _store_sla(plan))
    return bound


def _store_sla(plan: Plan) -> float:
    """Return the provider's SLA for the plan's store, or 1 if there is none."""
    technology = plan.choice.store.technology
    single_zone_sla = plan.offers.limit(technology, "sla_single_az") if len(plan.layout.all_zones) == 1 else None
    return single_zone_sla or plan.offers.sla(technology, len(plan.layout.regions)) or 1.0


def misses_without_analysis(plan: Plan) -> Iterator[Miss]:
    """Yield the constraints that a plan misses and that need no analysis of its manifest."""
    requirements = plan.asked
    yield from _capability_misses(plan)
    yield from _objective_misses(plan)
    yield from _memory_misses(plan)
    yield from _total_order_misses(plan)
    yield from _key_order_misses(plan)
    yield from _key_shard_misses(plan)
    yield from _queue_misses(plan)
    yield from _log_misses(plan)
    yield from _duration_misses(plan)
    yield from _rate_limit_misses(plan)
    if requirements.budget is not None and exceeds(plan.usd, requirements.budget):
        yield Miss(
            "budget",
            f"at least {money(plan.usd)}/month{staff_cost_remark(plan)}, over the {requirements.budget:,.0f} budget",
        )


def _rate_limit_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss for each external service that gets more calls than its rate limit allows."""
    requirements = plan.asked
    for external in requirements.externals:
        # A call that a request waits for is repeated from the queue if it times out.
        calls_per_write = 1 if external.later else 1 + LATE_SHARE
        calls = (plan.load.writes * calls_per_write or plan.load.external_call_rate) * plan.load.surge
        if external.rate_limit is not None and exceeds(calls, external.rate_limit):
            yield Miss(
                "externals",
                f"'{external.name}' receives {written(calls, 'rate')}, but allows {exact(external.rate_limit, 'rate')}",
            )


def _duration_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss for each of p99 latency, RPO and RTO that exceeds its target."""
    requirements = plan.asked
    for name, value, template in (
        ("latency_p99", plan.p99, "p99 {}"),
        ("rpo", plan.rpo, f"loses {{}} of writes in a {plan.layout.outage_scope} outage"),
        ("rto", plan.rto, f"takes {{}} to recover from a {plan.layout.outage_scope} outage"),
    ):
        if (limit := getattr(requirements, name)) is not None and exceeds(value, limit):
            ratio = value / limit if limit and name != "rpo" else math.inf
            yield Miss(name, f"{template.format(rounded_duration(value))} (target {exact(limit, 'duration')})", ratio)


def _capability_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss for each capability that is required, or that the domain needs, and that the plan lacks."""
    requirements = plan.asked
    for label in requirements.requires:
        if reason := why_not_provided(plan, label.partition("(")[0]):
            yield Miss(f"requires.{label}", reason)
    if plan.load.domain_words & STRONG_DOMAINS and (reason := why_not_provided(plan, "LinearizableWrite")):
        yield Miss("domain", reason)
    elif plan.load.needs_joins and plan.choice.store.model != "relational":
        yield Miss("domain", f"only supports key lookups, but '{requirements.domain}' needs joins and constraints")
    elif plan.load.needs_scans and plan.choice.store.model == "key-value":
        yield Miss("domain", f"only supports key lookups, but '{requirements.domain}' needs aggregations")


def _memory_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss if the cache or in-memory store needs more shards than a cluster has room for."""
    if plan.choice.store is MEMORYDB:
        shards = plan.store.shards
    elif plan.cache is not None:
        shards = plan.cache.count // 2
    else:
        return
    max_shards = 0.7 * (plan.offers.limit("elasticache", "shards") or 0)
    if shards > max_shards:
        yield Miss("peak", f"needs {shards:,} in-memory shards, but more than {max_shards:,.0f} leaves no room to grow")


def _total_order_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss if TotalOrder is required and its single consumer is slower than the messages arrive."""
    if "TotalOrder" not in plan.load.needs:
        return
    for group in plan.consumers:
        if group.rate >= group.rate_per_consumer:
            pace = f"{written(group.rate_per_consumer, 'rate')} ({written(group.time, 'duration')} each)"
            yield Miss(
                "requires.TotalOrder", f"its only consumer handles {pace}, but receives {written(group.rate, 'rate')}"
            )


def _key_order_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss if the messages of the busiest key must stay in order, and one consumer is too slow for them."""
    if not plan.load.keeps_order:
        return
    for group in plan.consumers:
        rate = plan.load.hot_key_share * group.rate / plan.load.sizing_factor
        if exceeds(rate, group.rate_per_consumer):
            pace = written(group.rate_per_consumer, "rate")
            yield Miss(
                "busiest_key",
                f"one key needs {written(rate, 'rate')} processed in order, but a consumer handles {pace}",
            )


def _key_shard_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss if the leader of one shard gets more writes than it takes, because of the busiest key."""
    shards = plan.store.shards
    if not plan.load.hot_key_share or shards == 1:
        return
    writes = plan.load.store_writes * with_other_keys(plan.load.hot_key_share / plan.choice.split, shards)
    shard_capacity = plan.store.writes / shards
    if exceeds(writes, shard_capacity):
        gets = f"the busiest key's shard receives writes at {written(writes, 'rate')}"
        yield Miss("busiest_key", f"{gets}, but handles only {written(shard_capacity, 'rate')}")


def _queue_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss if the plan's queue gets more messages or more connections than it allows."""
    broker = plan.choice.broker
    if broker is None or broker.is_log:
        return
    # The queue also takes the deferred calls.
    if sum(group.rate for group in plan.consumers) > broker.max_rate:
        yield Miss("peak", f"the queue's pay-per-use tier handles only {broker.max_rate:,.0f} messages per second")
    # Each instance that sends or receives keeps a connection to the queue.
    clients = plan.service.count + sum(group.machines.count for group in plan.consumers)
    allowed = plan.offers.limit(broker.technology, "connections")
    if allowed is not None and clients > MAX_BUSY * allowed:
        yield Miss("peak", f"needs {clients:,} of the {allowed:,.0f} connections that {broker.name} allows")


def _log_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss if the plan needs more partitions than are recommended for a Kafka cluster."""
    if plan.log is None:
        return
    # Kafka's only advice for a cluster dates from ZooKeeper: the KRaft number comes from a single benchmark.
    advised = plan.offers.lowest_limit("kafka", "partitions_per_cluster")
    # Each cell has its own cluster.
    count = math.ceil(sum(partitions(plan, group) for group in plan.consumers) / plan.cells)
    # Replicas count, as they do in the advice for a broker that comes with it.
    if advised is not None and count * plan.log.copies > advised:
        needs = f"needs {count:,} partitions x {plan.log.copies} replicas"
        widest = max(plan.consumers, key=lambda group: group.consumers_needed)
        # The topic `deferred` only exists for calls to external services.
        constraint = "externals" if widest.topic == "deferred" else "peak"
        yield Miss(constraint, f"{needs}, but the recommended maximum per Kafka cluster is {advised:,.0f}")


def staff_cost_remark(plan: Plan) -> str:
    """Return a remark such as " (incl. 6,000 for staff)", or an empty string if the plan needs no staff."""
    return f" (incl. {money_digits(plan.staff_cost)} for staff)" if plan.staff_cost else ""


def _objective_misses(plan: Plan) -> Iterator[Miss]:
    """Yield a miss if the availability objective is above the store's SLA or the plan's upper bound."""
    objective = objective_of(plan.asked)
    if objective is None:
        return
    asked_text = f"(target {written_share(objective)})"
    # An SLO shouldn't be higher than the database's SLA (LAW102).
    if exceeds(1 - _store_sla(plan), 1 - objective):
        yield Miss("objective", f"its SLA is {written_share(_store_sla(plan))} {asked_text}")
    elif exceeds(1 - max_availability(plan), 1 - objective) or objective >= 1:
        bound = max_availability(plan)
        ratio = _assumed_ratio(plan, bound, objective)
        basis = "expected"
        if plan.layout.zones == 1:
            basis = "based on single-zone SLAs"
            bound += 1e-6  # `max_availability` is just below that SLA
        elif plan.choice.serverless:
            basis = "based on the SLA for functions"
        yield Miss("objective", f"less than {format_availability(bound)} {basis} {asked_text}", ratio)


def _assumed_ratio(plan: Plan, availability: float, objective: float) -> float:
    """Return the expected downtime divided by the error budget, or infinity if an SLA bounds the plan."""
    if plan.layout.zones == 1 or plan.choice.serverless or objective >= 1:
        return math.inf
    return (1 - availability) / (1 - objective)


def misses_from_analysis(plan: Plan, score: DesignScore) -> Iterator[Miss]:
    """Yield a miss if the plan's score is below the SLO or above the budget."""
    objective = objective_of(plan.asked)
    budget = plan.asked.budget
    if objective is not None and exceeds(1 - score.availability, 1 - objective):
        basis = "based on SLAs" if score.availability < score.expected else "expected"
        yield Miss(
            "objective",
            f"{format_availability(score.availability)} {basis} (target {written_share(objective)})",
            _assumed_ratio(plan, score.availability, objective),
        )
    if budget is not None and exceeds(score.usd, budget):
        yield Miss("budget", f"{money(score.usd)}/month{staff_cost_remark(plan)}, over the {budget:,.0f} budget")
