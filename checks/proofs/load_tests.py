"""Load tests that are missing, or that prove less than the system promises."""

from __future__ import annotations

from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.evidence import is_uniform
from archlint.analysis.formulas.thresholds import exceeds, round_up
from archlint.analysis.load.mitigations import sheds_load
from archlint.analysis.load.rate_limits import rate_limit
from archlint.analysis.requests.slo_scope import flows_of_load_test, own_flow
from archlint.analysis.technology import runs
from archlint.checks.summaries import fitting
from archlint.fix import manual_step
from archlint.phrases import listed_names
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
    """A flow with an objective was never tested under load.

    What it finds: `verification.load_test: none` in a system that has a flow or a service with an objective or a
    critical tier, and a known peak.

    Why it matters: capacity on paper leaves out locks, garbage collection, limits of the operating system and slow
    queries. The first real peak finds them.

    At 3 AM: latency rises although CPU and memory are free. Look for what all requests share: a lock, a connection
    pool, one hot row.

    How to fix: send recorded traffic at the peak times the surge to a copy of the system for two hours, before each
    release that changes a hot path. `archlint obligations --write DIR` writes a script for k6.

    When it is wrong: production itself gets such a load each week. State its date as `load_test: {proven: ...}`.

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
    promised = _promised_rates(system, analyses)
    test = stated(system.manifest.verification, "load_test")
    if test is None:
        raise Unknown("verification.load_test")
    if test != NONE:
        return
    flow, rate = max(promised.items(), key=lambda pair: pair[1])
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
    is_promised = not subject.system.flows and subject.spec.slo not in (None, NONE)
    return is_promised and not any(isinstance(edge.source, Service) for edge in subject.incoming)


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
    """The load test was smaller than the load that the system must survive.

    What it finds: `verification.load_test.peak` is less than the flow's `peak` x its `surge` (or the system's). A test
    that names no `flow` must hold the sum of the flows that enter the same component.

    Without a `peak`, the load of the entry counts, and without flows, that of a service with an objective. It reports
    nothing if a `rate_limit` on the way admits only what was tested, or if the test held the peak and the entry sheds
    the rest.

    Why it matters: a test at the average shows nothing of the peak. Queues, pools and locks fail at a rate, not
    gradually.

    At 3 AM: the system fails at a rate that no test has reached. Reject the requests above the rate that was tested.

    How to fix: repeat the test at the stated peak x surge. Or limit what enters (`rate_limit`, `load_shedding`) to what
    was tested.

    When it is wrong: the test loaded one cell of several, and each cell gets only its share. State the `cells` of the
    entry.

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
    if not exceeds(needed * _largest_cell(flow), tested) or _is_limited(flow, tested, daily_peak):
        return
    with_others = sum(analyses.surges.rate_of(member) for member in flows_of_load_test(flow, test.flow))
    surge = needed / peak
    detail = f" ({show(peak, '/s')} peak x {surge:g} surge)" if surge != 1 else ""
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
            + edit("peak", round_up(max(needed, with_others), "/s").text)
            + "."
        ),
        related=(Related(flow, "must handle more than was tested", "peak"),),
        key=flow.name,
    )


@check("PRF012", "uniform-load", severity=WARNING, harm=2, when=1)
def uniform_load(system: System, analyses: Analyses) -> Iterator[Finding]:
    """The load test used uniform keys, which hide hot keys and make caches look worse or better than they are.

    What it finds: a load test with `profile: uniform` (or `random`, `constant`) in a system with caches, or with topics
    or stores that are split by key.

    Why it matters: real traffic has hot keys. One partition or one cache node gets most of it, and fails while the
    others are idle. A uniform load spreads evenly and never shows that.

    At 3 AM: one partition, shard or cache node is full, all others are idle. Find the key, and copy or limit it.

    How to fix: replay recorded traffic. If there is none, draw keys from a Zipf distribution.

    When it is wrong: the real load is uniform, such as that of sensors that all send once a minute.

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
    split = next(_keyed_components(system), None)
    if not is_uniform(test.profile) or split is None:
        return
    yield Finding(
        at=Element(system, "load test", ("verification", "load_test"), test),
        field="profile",
        message=f"The load test used a {test.profile} traffic profile, so it can't reveal hot keys in '{split.name}'",
        summary=fitting(f"load test can't reveal hot keys in '{split.name}'", f"hot keys untested in '{split.name}'"),
        remedy=(
            "Rerun the test with recorded traffic, which includes the real hot keys ("
            + quoted_edit("profile: recorded-traffic")
            + ")."
        ),
        related=(Related(split, "may have hot keys"),),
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
        or runs(store, "bigtable", "cassandra", "cosmos-db", "dynamodb", "scylladb")
    )


def _promised_rates(system: System, analyses: Analyses) -> dict[Element, float]:
    """Return the rate at which each important flow must meet its objective; without such flows, each service.

    Raises NotApplicable if there is none.
    """
    rates: dict[Element, float] = {}
    for flow in analyses.promises.important_in(system):
        if flow.spec.peak or flow.spec.mean:
            rates[flow] = analyses.surges.rate_of(flow)
    entries = {flow.entry for flow in analyses.promises.important_in(system)}
    for service in () if rates else system.services.values():
        if service.spec.slo not in (None, NONE) or service in entries:
            rate = analyses.load.requests(service)
            if isinstance(rate, Known) and rate.value:
                rates[service] = rate.value
    if not rates:
        raise NotApplicable
    return rates


def _flows_tested_together(flow: Flow, test: Any, analyses: Analyses) -> list[Flow]:
    """Return the flows whose load the test must hold together with this flow.

    A test of all flows must hold those of one entry together. Only the largest flow gets the whole list, unless it
    fails the test alone.
    """
    if exceeds(analyses.surges.rate_of(flow), float(test.peak)):
        return [flow]
    flows = flows_of_load_test(flow, test.flow)
    return flows if max(flows, key=lambda other: analyses.surges.rate_of(other), default=None) is flow else [flow]


def _largest_cell(flow: Flow) -> float:
    """Return the share of the load that the largest cell of the flow's entry gets, or 1 without cells."""
    # Cells share nothing, so a test of one cell counts for all.
    cells = None if flow.entry is None else stated(flow.entry.spec, "cells")
    return 1.0 if cells is None or cells == NONE else float(cells.largest_share or 1 / (cells.count or 1))


def _test_of(flow: Flow) -> Any:
    """Return the load test that covers the flow. Raises NotApplicable if there is none."""
    test = stated(flow.system.manifest.verification, "load_test")
    if test in (None, NONE) or test.flow not in (None, flow.name):
        raise NotApplicable
    return test


def _is_limited(flow: Flow, tested: float, peak: float) -> bool:
    """Return whether a rate limit or load shedding lets no more than the tested rate enter the flow."""
    components = [component for component in (*flow.through, flow.entry) if component is not None]
    # Shedding may refuse a surge, but not the peak of each day.
    sheds = tested >= peak and any(sheds_load(component) for component in components)
    return sheds or any((rate := rate_limit(component)) is not None and rate <= tested for component in components)
