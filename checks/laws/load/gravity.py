"""Data gravity: distance costs money for each byte and time for each round trip."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass  # noqa: TID251

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import at_least, at_most, exceeds
from archlint.analysis.geography.transfer import Moved, Transfer, replicated_by
from archlint.analysis.requests.objectives import LATENCY_GOALS
from archlint.checks.findings.default_round_trips import with_default_round_trips
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Call,
    Clear,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    Options,
    Related,
    Service,
    Severity,
    System,
    Trait,
    Unknown,
    check,
    either,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_targets
lazy from archlint.analysis.geography.round_trips import Request, Trip, promises_a_latency, requests_of, trips_of

NAMED = 4
"""How many further transfers a finding lists as related places."""

FORMULA = "sum of mean rate x (payload + response) x crossing share x price x 2,629,800 s per month"


@dataclass(frozen=True, slots=True)
class Share(Options):
    """The options of the check. `most` is the share of the system's budget that transfers may cost."""

    most: float = 0.10


@check("LAW070", "cross-region-transfer-cost", severity=WARNING, options=Share, mentions=("topology",), harm=1, when=2)
def cross_region_transfer_cost(system: System, analyses: Analyses, options: Share) -> Iterator[Finding]:
    """Cross-region traffic costs a large share of the budget.

    What it finds: Monthly cross-region data transfer that costs more than 10% of `system.budget` (the `most` option).
    This is a warning. The cost is mean load x (payload + response) x the `price` under `topology.links`, summed over:

    - calls, cache misses and messages that leave their region
    - writes replicated to another region, either to a member of the datastore or to a datastore with `replica_of`

    If no write declares its size, the datastore's `growth` is used. The result is a lower bound, because it excludes
    undeclared sizes and requests that can be served in their own region.

    Why it matters: Data transfer costs grow with traffic and with every replica, and the service's dashboards don't
    show them.

    At 3 AM: Nobody is paged. You find it in last month's bill.

    How to fix: Serve requests locally, from a replica or cache in each region. Send less data by compressing it,
    requesting fewer fields or sending only changes. Or aggregate it before sending.

    When it is wrong: Your contract prices differ from those in the manifest.

    Sources: J. Gray, "Distributed computing economics", ACM Queue 6(3), 2008,
    https://doi.org/10.1145/1394127.1394131; Amazon Web Services, "Overview of data transfer costs for common
    architectures", 2021.

    Risky:
        archlint: 1
        system: {name: shop, budget: 10000 USD/month}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 75ms, price: 0.02 USD/GB}]
        services:
          web: {zones: [us-a], load: {mean: 500/s}, calls: [{to: catalogue, payload: 2kB, response: 60kB}]}
          catalogue: {zones: [eu-a]}

    Safe:
        archlint: 1
        system: {name: shop, budget: 10000 USD/month}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 75ms, price: 0.02 USD/GB}]
        services:
          web: {zones: [us-a], load: {mean: 500/s}, calls: [{to: catalogue, payload: 2kB, response: 60kB}]}
          catalogue: {zones: [eu-a, us-a]}
    """
    if not analyses.geography.spans_regions(system):
        raise NotApplicable
    traffic = analyses.transfers.of(system, "region")
    if not traffic.transfers and not traffic.missing:
        return
    yield from _transfer_cost_findings(system, traffic, options.most, WARNING, "region")


@check(
    "LAW072", "cross-zone-transfer-cost", severity=INFO, options=Share, mentions=("topology", "zones"), harm=1, when=2
)
def cross_zone_transfer_cost(system: System, analyses: Analyses, options: Share) -> Iterator[Finding]:
    """Cross-zone traffic costs a large share of the budget.

    What it finds: The same as LAW070, but for priced links between zones in one region. Replication traffic from
    self-hosted datastores and brokers counts too.

    If no price is set, the provider's list price is used where the catalogue has one. This applies to traffic to or
    from a managed technology, and within a region with `provider: aws` or `gcp`. Regional services such as S3 have no
    cross-zone charge.

    Requests are assumed to spread evenly across the target's zones. They stay in their own zone if either side uses the
    `zone-aware-routing` or `fetch-from-follower` pattern and the target's `zones` include all of the caller's.

    Why it matters: With three zones, two out of three requests cross a zone boundary, and providers charge for both
    directions. With many large responses, the traffic can cost more than the machines.

    At 3 AM: Nobody is paged.

    How to fix: Route requests within the caller's zone, with other zones as a fallback. Configure consumers to read
    from the nearest replica. Compress payloads.

    When it is wrong: Requests already stay in their zone. Set `patterns: [zone-aware-routing]`.

    Sources: J. Gray, "Distributed computing economics", ACM Queue 6(3), 2008; Amazon Web Services, "Overview of data
    transfer costs for common architectures", 2021.

    Risky:
        archlint: 1
        system: {name: shop, budget: 1000 USD/month}
        topology:
          regions: {eu: {zones: [eu-a, eu-b]}}
          links: [{between: [eu-a, eu-b], price: 0.02 USD/GB}]
        services:
          web: {zones: [eu-a, eu-b], load: {mean: 500/s}, calls: [{to: images, payload: 1kB, response: 50kB}]}
          images: {zones: [eu-a, eu-b]}

    Safe:
        archlint: 1
        system: {name: shop, budget: 20000 USD/month}
        topology:
          regions: {eu: {zones: [eu-a, eu-b]}}
          links: [{between: [eu-a, eu-b], price: 0.02 USD/GB}]
        services:
          web: {zones: [eu-a, eu-b], load: {mean: 500/s}, calls: [{to: images, payload: 1kB, response: 50kB}]}
          images: {zones: [eu-a, eu-b]}
    """
    if not analyses.transfers.has_zone_prices(system):
        raise NotApplicable
    traffic = analyses.transfers.of(system, "zone")
    if not traffic.transfers and not traffic.missing:
        return
    yield from _transfer_cost_findings(system, traffic, options.most, INFO, "zone")


def _transfer_cost_findings(
    system: System, traffic: Moved, max_share: float, severity: Severity, kind: str
) -> Iterator[Finding]:
    """Yield a finding if the traffic costs more than `max_share` of the budget. `kind` is "region" or "zone"."""
    budget = stated(system.spec, "budget")
    if budget is None or not exceeds(traffic.cost, max_share * budget):
        missing = ("budget", *traffic.missing) if budget is None else traffic.missing
        if missing:
            raise Unknown(*missing)
        return
    costliest, *others = traffic.by_cause
    share = traffic.cost / budget if budget else 1.0
    cause_text = (
        f"The largest item is {_describe_transfer(costliest)}, at {show(costliest.cost, 'USD/month')}"
        if others
        else f"All of it is {_describe_transfer(costliest)}"
    )
    yield Finding(
        at=costliest.at,
        field=costliest.field,
        key=f"between {kind}s",
        severity=severity,
        summary=f"cross-{kind} traffic costs {show(share, 'fraction')} of the budget",
        message=(
            f"Cross-{kind} traffic costs {'at least ' if traffic.missing else ''}{show(traffic.cost, 'USD/month')}, "
            f"which is {show(share, 'fraction')} of the budget. {cause_text}"
        ),
        exposure=traffic.cost / (max_share * budget) if max_share * budget else None,
        evidence=(
            Evidence("cost", traffic.cost, "USD/month"),
            Evidence("budget", budget, "USD/month"),
            Evidence("share of the budget", share, "fraction"),
            Evidence("most expensive", costliest.what),
            Evidence("its cost", costliest.cost, "USD/month"),
            Evidence("its mean rate", costliest.rate, "/s"),
            Evidence("size of one transfer", costliest.size, "B"),
            *((Evidence("its price", costliest.source),) if costliest.source else ()),
        ),
        formula=FORMULA,
        clears=tuple(_smaller_size_clears(traffic, costliest, max_share * budget, severity)),
        remedy=either(f"Serve requests from a replica or cache in the same {kind}", "Reduce the `payload` size"),
        related=tuple(
            Related(other.at, f"{other.what}: {show(other.cost, 'USD/month')}", other.field) for other in others[:NAMED]
        ),
    )


def _describe_transfer(transfer: Transfer) -> str:
    replicated = replicated_by(transfer)
    return f"{transfer.what} traffic" if replicated is None else f"replication traffic for '{replicated.label}'"


def _smaller_size_clears(
    traffic: Moved, costliest: Transfer, allowed_cost: float, severity: Severity
) -> Iterator[Clear]:
    """Yield the size at which the cost fits the budget, if a single size field of one call causes all of it."""
    stated_size = stated(costliest.at.spec, costliest.field)
    if (
        traffic.missing
        or costliest.field == "growth"
        or any(transfer.at is not costliest.at or transfer.size != stated_size for transfer in traffic.transfers)
    ):
        return
    size = at_most(costliest.size * allowed_cost / traffic.cost, "B")
    yield Clear(costliest.field, size.value, size.text, severity)


@check(
    "LAW071",
    "chatty-across-regions",
    severity=ERROR,
    mentions=("topology", *LATENCY_GOALS),
    harm=2,
    when=4,
    traits=(Trait.SLOWS_REQUESTS,),
)
@with_default_round_trips
def chatty_across_regions(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """Cross-region round trips alone exceed the latency SLO.

    What it finds: Requests that spend too long on calls to other regions. It is an error if that time exceeds the
    latency SLO of the service, or of a flow that waits for these calls.

    - Each call takes (`per_request` / `parallel`, rounded up) x the round trip to the nearest region that can serve it.
      Writes go to the primary's region.
    - Calls in the same `stage` run in parallel.
    - Round trips made by downstream services are added, but the target's processing time isn't.
    - Async calls, periodic calls and calls too rare to affect the SLO's percentile are ignored. So are regions with
      under 1% of the replicas.
    - Known AWS, Google Cloud and Azure regions without an `rtt` in `topology.links` use their typical round trip, which
      gives at most a warning.

    Why it matters: Calls in a loop that finish almost instantly within a region take seconds across an ocean, and
    faster machines don't help.

    At 3 AM: Everything is healthy, but since one component moved to another region, all its callers are slower by the
    same number of round trips. Move it back.

    How to fix: Fetch everything in one request, with a batch call or a server-side join. Make calls in parallel. Keep a
    replica or cache in the caller's region. Or move the caller to the data.

    When it is wrong: `per_request` is a maximum that few requests reach.

    Sources: P. Deutsch and J. Gosling, "The eight fallacies of distributed computing", 1994 to 1997 (latency is zero);
    D. Abadi, "Consistency tradeoffs in modern distributed database system design", IEEE Computer 45(2), 2012.

    Risky:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 75ms}]
        services:
          web: {zones: [us-a], slo: {latency_p99: 800ms}, calls: [{to: prices, per_request: 20}]}
          prices: {zones: [eu-a]}

    Safe:
        archlint: 1
        system: {name: shop}
        topology:
          regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}
          links: [{between: [eu, us], rtt: 75ms}]
        services:
          web: {zones: [us-a], slo: {latency_p99: 800ms}, calls: [{to: prices, per_request: 20, parallel: 10}]}
          prices: {zones: [eu-a]}
    """
    geography = analyses.geography
    if not geography.spans_regions(service.system):
        raise NotApplicable
    trips, missing = trips_of(service, geography)
    requests = list(requests_of(service, trips, geography)) if trips or missing else []
    if late_requests := _late_requests_by_call(requests):
        yield from (_chatty_finding(service, request) for request in late_requests.values())
    elif promises_a_latency(service) and (finding := _slow_chain_finding(service, analyses)) is not None:
        yield finding
    elif missing or (trips and not requests):
        # `requests` only has those with a latency SLO to compare with.
        missing_slo = () if requests else ("slo.latency_p99",)
        raise Unknown(*missing, *missing_slo)


def _longest_trip(request: Request) -> Trip:
    return min(request.trips, key=lambda trip: (-trip.time, trip.call.name))


def _late_requests(requests: Iterable[Request]) -> list[Request]:
    """Return the requests that exceed their time limit, starting with the worst relative to its limit."""
    late = (request for request in requests if exceeds(request.seconds, request.limit))
    return sorted(late, key=lambda request: -request.exposure)


def _late_requests_by_call(requests: Iterable[Request]) -> dict[Call, Request]:
    """Group the late requests by their slowest call, and return the worst request of each group."""
    by_call: dict[Call, Request] = {}
    for request in _late_requests(requests):
        by_call.setdefault(_longest_trip(request).call, request)
    return by_call


def _slow_chain_finding(service: Service, analyses: Analyses) -> Finding | None:
    """Return the finding that round trips along a chain of services take too long, or None."""
    chains = analyses.call_chains
    geography = analyses.geography
    late_requests = _late_requests(
        chain_request for trips in chains.trips_of(service) for chain_request in requests_of(service, trips, geography)
    )
    if not late_requests:
        return None
    request = late_requests[0]
    first, *later_trips = chains.longest_chain(max(request.trips, key=lambda trip: trip.time))
    # If a service in the chain has its own finding, that finding names the cause.
    for later_trip in later_trips:
        caller = later_trip.call.caller
        if isinstance(caller, Service):
            caller_trips, _ = trips_of(caller, geography)
            if _late_requests(requests_of(caller, caller_trips, geography)):
                return None
    path = " -> ".join((first.call.label, *(trip.call.called for trip in later_trips[:NAMED])))
    return Finding(
        at=first.call,
        field="per_request" if first.call.spec.per_request > 1 else "locality",
        summary=_summarise_network_time(service, request),
        message=(
            f"{_describe_network_time(service, request)}. The call chain {path} accounts for {show(first.time, 's')} "
            "of that"
        ),
        exposure=request.exposure or None,
        evidence=(
            Evidence("time between regions", request.seconds, "s"),
            Evidence(f"{request.name} objective", request.limit, "s"),
        ),
        formula="sum over stages of ceil(calls per request / parallelism) x (RTT + the target's own cross-region time)",
        remedy=either("Make fewer sequential calls", f"Replicate the data to '{first.origin}'"),
        related=tuple(
            Related(trip.call, f"takes {show(trip.time, 's')}", "per_request") for trip in later_trips[:NAMED]
        ),
    )


def _summarise_network_time(service: Service, request: Request) -> str:
    return f"'{service.label}' spends {show(request.seconds, 's')} crossing regions"


def _describe_network_time(service: Service, request: Request) -> str:
    return (
        f"A request to '{service.label}' spends {show(request.seconds, 's')} on cross-region round trips, but the "
        f"{request.name} SLO for '{request.by.name}' is {show(request.limit, 's')}"
    )


def _chatty_finding(service: Service, request: Request) -> Finding:
    """Return the finding that the service's own round trips between regions take longer than its SLO."""
    worst = _longest_trip(request)
    round_trips = round(worst.time / worst.rtt)
    spec = worst.call.spec
    time_left = request.limit - (request.seconds - worst.time)
    clears: tuple[Clear, ...] = ()
    if round_trips > 1 and len(request.trips) == 1 and time_left >= worst.rtt:
        affordable_trips = int(time_left / worst.rtt + 1e-9)
        fewer_calls = at_most(affordable_trips * max(1, spec.parallel))
        more_parallel = at_least(spec.per_request / affordable_trips)
        clears = (
            Clear("per_request", fewer_calls.value, fewer_calls.text, ERROR),
            Clear("parallel", more_parallel.value, more_parallel.text, ERROR),
        )
    one_call = f"Batch the calls to {name_targets(worst.call)} into one (" + quoted_edit("per_request: 1") + ")"
    run_nearby = f"Run {name_targets(worst.call)} in '{worst.origin}' too (`zones`)"
    return Finding(
        at=worst.call,
        field="per_request" if round_trips > 1 else "locality",
        summary=_summarise_network_time(service, request),
        message=(
            f"{_describe_network_time(service, request)}. Calling {name_targets(worst.call)} from '{worst.origin}' "
            f"takes {show(round_trips, 'round trips')} of {show(worst.rtt, 's')}"
        ),
        exposure=request.exposure or None,
        evidence=(
            Evidence("round trips in sequence", round_trips),
            Evidence("round trip", worst.rtt, "s"),
            Evidence("time between regions", request.seconds, "s"),
            Evidence(f"{request.name} objective", request.limit, "s"),
        ),
        formula="sum over stages of ceil(calls per request / parallelism) x RTT",
        clears=clears,
        remedy=either(one_call, run_nearby) if clears else either(run_nearby),
        related=(
            *((Related(request.by, f"has an SLO of {show(request.limit, 's')}"),) if request.by is not service else ()),
            *(
                Related(trip.call, f"adds {show(trip.time, 's')}", "per_request")
                for trip in request.trips[:NAMED]
                if trip is not worst
            ),
        ),
    )
