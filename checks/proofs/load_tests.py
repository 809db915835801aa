"""Load tests that are missing, or that prove less than the system's SLOs require."""

from __future__ import annotations

from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import is_uniform
from archlint.analysis.formulas.thresholds import exceeds, round_up
from archlint.analysis.load.overload.mitigations import sheds_load
from archlint.analysis.load.rate_limits import rate_limit
from archlint.analysis.requests.slo_scope import flows_of_load_test, own_flow
from archlint.analysis.technology import behaves
from archlint.common.phrases import listed_names
from archlint.fix import manual_step
from archlint.plugin import (
    NONE,
    WARNING,
    Clear,
    Element,
    Evidence,
    Finding,
    Flow,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Service,
    System,
    Unknown,
    check,
    edit,
    quoted_edit,
    show,
    stated,
)


@check("PRF010", "no-load-test", severity=WARNING, harm=2, when=2)
def no_load_test(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A flow with an SLO has never been load tested.

    What it finds: `verification.load_test: none` when a flow or service has a known peak load, and either an SLO or a
    critical tier.

    Why it matters: capacity estimates don't account for locks, garbage collection, OS limits or slow queries. Without a
    load test, you discover them at the first real peak.

    At 3 AM: latency rises although there is spare CPU and memory. Look for something that all requests share, such as a
    lock, a connection pool or a hot row.

    How to fix: replay recorded traffic at `peak` x `surge` against a copy of the system for two hours. Do this before
    each release that changes a hot path. `archlint obligations --write DIR` generates a k6 script.

    When it is wrong: if production handles that load every week, record the date in `load_test: {proven: ...}`.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 17, "Testing for Reliability",
    https://sre.google/sre-book/testing-reliability/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3}}
        flows: {buy: {entry: web, peak: 900/s, slo: 99.9%}}
        verification: {load_test: none}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3}}
        flows: {buy: {entry: web, peak: 900/s, slo: 99.9%}}
        verification: {load_test: {proven: 2026-10-20, peak: 1000/s}}
    """
    required_rates = _required_rates(system, analyses)
    test = stated(system.manifest.verification, "load_test")
    if test is None:
        raise Unknown("verification.load_test")
    if test != NONE:
        return
    flow, rate = max(required_rates.items(), key=lambda pair: pair[1])
    peak = round_up(rate, "/s").text
    yield Finding(
        at=Element(system, "verification", ("verification",), system.manifest.verification),
        field="load_test",
        message=f"'{flow.name}' must handle a request rate of {show(rate, '/s')}, but has never been load tested",
        summary=f"no load test for '{flow.name}' at {show(rate, '/s')}",
        evidence=(Evidence("promised rate", rate, "/s"),),
        remedy=manual_step(
            f"Replay recorded traffic at {peak} for 2h. Then declare the test with "
            f"`load_test: {{peak: {peak}, profile: recorded-traffic, duration: 2h, proven: YYYY-MM-DD}}`."
        ),
        related=(Related(flow, "has this peak", "peak" if isinstance(flow, Flow) else "load"),),
    )


def _is_load_test_subject(subject: Flow | Service) -> bool:
    """Return whether a load test should load the subject.

    That is any flow. Without flows, it is a service that has an objective and that no other service calls.
    """
    if isinstance(subject, Flow):
        return True
    has_slo_without_flows = not subject.system.flows and subject.spec.slo not in (None, NONE)
    return has_slo_without_flows and not any(isinstance(edge.source, Service) for edge in subject.incoming)


@check(
    "PRF011",
    "load-test-below-surge",
    severity=WARNING,
    applies=_is_load_test_subject,
    harm=2,
    when=2,
    causes=("system.load-tests",),
)
def load_test_below_surge(subject: Flow | Service, analyses: Analyses) -> Iterator[Finding]:
    """The load test didn't reach the load that the system must handle.

    What it finds: a `verification.load_test.peak` below the flow's `peak` x its `surge` (or the system's). A test that
    doesn't specify a `flow` must cover the combined load of all flows with the same entry point.

    If `peak` is not set, the check uses the entry point's load. If there are no flows, it uses the load of a service
    with an SLO. Nothing is reported if a `rate_limit` on the request path admits only the tested load, or if the test
    covered the peak and the entry point sheds any excess.

    Why it matters: a test at average load tells you nothing about the peak. Queues, pools and locks fail abruptly above
    a certain rate instead of degrading gradually.

    At 3 AM: the system is failing at a request rate that was never tested. Shed the load above the tested rate.

    How to fix: rerun the test at `peak` x `surge`. Or limit incoming traffic to the tested rate (`rate_limit`,
    `load_shedding`).

    When it is wrong: if you tested one of several cells, and each cell gets only its share of traffic, set `cells` on
    the entry point.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 22, "Addressing Cascading Failures",
    https://sre.google/sre-book/addressing-cascading-failures/.

    Risky:
        archlint: 1
        system: {name: shop, surge: 2x}
        services: {web: {replicas: 3}}
        flows: {buy: {entry: web, peak: 900/s, slo: 99.9%}}
        verification: {load_test: {proven: 2026-10-20, peak: 1000/s}}

    Safe:
        archlint: 1
        system: {name: shop, surge: 2x}
        services: {web: {replicas: 3}}
        flows: {buy: {entry: web, peak: 900/s, slo: 99.9%}}
        verification: {load_test: {proven: 2026-10-20, peak: 1800/s}}
    """
    flow = subject if isinstance(subject, Flow) else own_flow(subject)
    test = _test_of(flow)
    peak = analyses.surges.peak_of(flow)
    if not peak or flow.spec.slo == NONE or flow.spec.tier == "best-effort":
        raise NotApplicable
    if test.peak is None:
        raise Unknown("verification.load_test.peak")

    flows = _flows_tested_together(flow, test, analyses)
    needed = sum(analyses.surges.rate_of(member) for member in flows)
    tested = float(test.peak)
    daily_peak = sum(analyses.surges.peak_of(member) for member in flows)
    if not exceeds(needed * _share_of_largest_cell(flow), tested) or _is_limited(flow, tested, daily_peak):
        return

    needed_by_all_flows = sum(analyses.surges.rate_of(member) for member in flows_of_load_test(flow, test.flow))
    surge_factor = needed / peak
    detail = f" ({show(peak, '/s')} peak x {surge_factor:g} surge)" if surge_factor != 1 else ""
    if len(flows) > 1:
        detail = " in total"
    names = listed_names([flow.name, *(member.name for member in flows if member is not flow)])
    yield Finding(
        at=Element(flow.system, "load test", ("verification", "load_test"), test),
        field="peak",
        message=(
            f"The load test only sustained a request rate of {show(tested, '/s')}, but {names} must handle "
            f"{show(needed, '/s')}{detail}"
        ),
        summary=f"'{flow.name}' tested at {show(tested, '/s')}, needs {show(needed, '/s')}",
        exposure=needed / tested if tested else None,
        evidence=(Evidence("tested", tested, "/s"), Evidence("needed", needed, "/s")),
        formula="needed = peak x surge",
        clears=(Clear("peak", needed, show(needed, "/s"), WARNING),),
        remedy=(
            "Rerun the load test at a higher rate. Once it passes, set `peak` to "
            + edit("peak", round_up(max(needed, needed_by_all_flows), "/s").text)
            + "."
        ),
        related=(Related(flow, "must handle more than was tested", "peak"),),
        key=flow.name,
    )


@check("PRF012", "uniform-load", severity=WARNING, harm=2, when=1)
def uniform_load(system: System, analyses: Analyses) -> Iterator[Finding]:
    """The load test used uniformly distributed keys, which hides hot keys and distorts cache hit rates.

    What it finds: a load test with `profile: uniform` (or `random` or `constant`) in a system that has caches, or
    topics or datastores partitioned by key.

    Why it matters: real traffic has hot keys, so one partition or cache node gets most of the load and fails while the
    others are idle. An evenly spread test load never reveals this.

    At 3 AM: one partition, shard or cache node is saturated while all the others are idle. Find the hot key, then
    replicate or rate-limit it.

    How to fix: replay recorded traffic. If there is none, draw keys from a Zipf distribution.

    When it is wrong: your real load is uniform, for example from sensors that each report once a minute.

    Sources: B. Cooper and others, "Benchmarking Cloud Serving Systems with YCSB", SoCC 2010,
    https://doi.org/10.1145/1807128.1807152.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, calls: [prices]}}
        caches: {prices: {hit_ratio: 95%}}
        verification: {load_test: {proven: 2026-10-20, profile: uniform}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3, calls: [prices]}}
        caches: {prices: {hit_ratio: 95%}}
        verification: {load_test: {proven: 2026-10-20, profile: recorded-traffic}}
    """
    test = stated(system.manifest.verification, "load_test")
    if test in (None, NONE):
        raise NotApplicable
    if test.profile is None:
        raise Unknown("verification.load_test.profile")
    keyed = next(_keyed_components(system), None)
    if not is_uniform(test.profile) or keyed is None:
        return
    yield Finding(
        at=Element(system, "load test", ("verification", "load_test"), test),
        field="profile",
        message=f"The load test used a {test.profile} traffic profile, so it can't reveal hot keys in '{keyed.name}'",
        summary=f"load test can't reveal hot keys in '{keyed.name}'",
        remedy=(
            "Rerun the test with recorded traffic, which includes the real hot keys ("
            + quoted_edit("profile: recorded-traffic")
            + ")."
        ),
        related=(Related(keyed, "may have hot keys"),),
    )


def _keyed_components(system: System) -> Iterator[Element]:
    """Yield the caches, topics and datastores that spread their load by a key, and so can have a hot key."""
    yield from system.caches.values()
    for broker in system.brokers.values():
        yield from (
            topic
            for topic in broker.topics.values()
            if topic.spec.partitions != 1 and (topic.spec.key not in (None, NONE) or topic.spec.partition_key)
        )
    yield from (
        store
        for store in system.datastores.values()
        if stated(store.spec, "partition_key") not in (None, NONE)
        or (store.spec.shards or 1) > 1
        or behaves(store, "keeps-its-partition-key")
        or behaves(store, "commits-by-partition")
    )


def _required_rates(system: System, analyses: Analyses) -> dict[Element, float]:
    """Return the request rate that each important flow must handle, or without such rates, each service.

    Raises NotApplicable if there is none.
    """
    rates: dict[Element, float] = {}
    for flow in analyses.promises.important_in(system):
        if flow.spec.peak or flow.spec.mean:
            rates[flow] = analyses.surges.rate_of(flow)
    if rates:
        return rates
    entries = {flow.entry for flow in analyses.promises.important_in(system)}
    for service in system.services.values():
        if service.spec.slo not in (None, NONE) or service in entries:
            rate = analyses.load.requests(service)
            if isinstance(rate, Known) and rate.value:
                rates[service] = rate.value
    if not rates:
        raise NotApplicable
    return rates


def _flows_tested_together(flow: Flow, test: Any, analyses: Analyses) -> list[Flow]:
    """Return the flows whose combined load is compared with the test when checking this flow.

    Flows that share an entry must be sustained together. Only the busiest one gets the whole group, so the group is
    reported once. A flow that exceeds the test by itself is reported alone.
    """
    if exceeds(analyses.surges.rate_of(flow), float(test.peak)):
        return [flow]
    flows = flows_of_load_test(flow, test.flow)
    busiest = max(flows, key=lambda other: analyses.surges.rate_of(other), default=None)
    return flows if busiest is flow else [flow]


def _share_of_largest_cell(flow: Flow) -> float:
    """Return the share of the load that the largest cell of the flow's entry gets, or 1 without cells."""
    # Cells share nothing, so a test of one cell counts for all.
    cells = None if flow.entry is None else stated(flow.entry.spec, "cells")
    if cells is None or cells == NONE:
        return 1.0
    even_share = 1 / (cells.count or 1)
    return float(cells.largest_share or even_share)


def _test_of(flow: Flow) -> Any:
    """Return the load test that covers the flow. Raises NotApplicable if there is none."""
    test = stated(flow.system.manifest.verification, "load_test")
    if test in (None, NONE) or test.flow not in (None, flow.name):
        raise NotApplicable
    return test


def _is_limited(flow: Flow, tested: float, peak: float) -> bool:
    """Return whether a rate limit or load shedding lets no more than the tested rate enter the flow."""
    components = [component for component in (*flow.through, flow.entry) if component is not None]
    # Load shedding may reject a surge, but the daily peak must still be served.
    sheds = tested >= peak and any(sheds_load(component) for component in components)
    return sheds or any((rate := rate_limit(component)) is not None and rate <= tested for component in components)
