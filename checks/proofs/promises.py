"""SLOs that aren't monitored, and data invariants that aren't checked."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.downtime import Budget
from archlint.analysis.evidence import is_unchecked
from archlint.analysis.operations.signals import shows
from archlint.analysis.replication.counts import members_of
from archlint.analysis.replication.members import replicates_itself
from archlint.analysis.requests.slo_scope import COUNTED
from archlint.fix import joined
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Datastore,
    Element,
    Evidence,
    Finding,
    Flow,
    Known,
    NotApplicable,
    Related,
    Remedy,
    System,
    check,
    either,
    implied_edit,
    quoted_edit,
    show,
    stated,
)

_EDIT_THAT_ENABLES = {
    "monitoring": quoted_edit("monitoring: {signals: [errors, latency]}"),
    "alerts": quoted_edit("alerts: {slo_burn: true}"),
}


@check("PRF060", "slo-not-monitored", severity=WARNING, mentions=("operations",), harm=2, when=2)
def slo_not_monitored(system: System, analyses: Analyses) -> Iterator[Finding]:
    """An SLO isn't monitored, so nobody would notice a breach.

    What it finds: a flow or service that has an SLO, with `monitoring: none`, `alerts: none` or a signal missing from
    `monitoring.signals`. An availability SLO needs an error signal (or `alerts.slo_burn: true`), a latency SLO needs a
    latency signal, and a `completion` target needs lag or latency. `alerts.slo_burn: false` is reported as info.

    Why it matters: you hear about outages from customers. Low error rates are even easier to miss: 0.2% won't trigger a
    threshold alert, but is twice what a 99.9% SLO allows.

    At 3 AM: no alert fired, and you have missed this month's SLO. Check the load balancer's error counts, which it
    records anyway.

    How to fix: count failed and slow requests at the entry point, and alert on the error budget burn rate.

    When it is wrong: if another team monitors the flow, list their signals in `monitoring.signals`.

    Sources: B. Beyer and others, "The Site Reliability Workbook", 2018, chapter 5, "Alerting on SLOs",
    https://sre.google/workbook/alerting-on-slos/.

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3}}
        flows: {buy: {entry: web, slo: {availability: 99.9%, window: 30d}}}
        operations: {monitoring: {signals: [cpu, memory, disk]}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 3}}
        flows: {buy: {entry: web, slo: {availability: 99.9%, window: 30d}}}
        operations: {monitoring: {signals: [errors, cpu, memory, disk]}}
    """
    flows = analyses.promises.made_by(system)
    operations = system.manifest.operations
    monitoring = stated(operations, "monitoring")
    alerts = stated(operations, "alerts")
    if not flows or (monitoring is None and alerts is None):
        raise NotApplicable

    # Report only the largest gap: no monitoring or alerts at all, then missing signals, then no burn rate alert.
    place = Element(system, "operations", ("operations",), operations)
    if NONE in (monitoring, alerts):
        field = "monitoring" if monitoring == NONE else "alerts"
        statements = [statement for name, statement in _EDIT_THAT_ENABLES.items() if stated(operations, name) == NONE]
        remedy = "Alert on errors and latency (" + joined(", ", statements) + ")."
        yield _unwatched_objective_finding(place, field, flows[0], WARNING, "no alert would report a breach", remedy)
        return

    signals = getattr(monitoring, "signals", None)
    if signals is not None:
        implied = ["errors"] if getattr(alerts, "slo_burn", None) else []  # such alerts count failed requests
        unmonitored = _first_flow_by_missing_signal(flows, [*signals, *implied], analyses)
        element = Element(system, "monitoring", ("operations", "monitoring"), monitoring)
        for missing, flow in unmonitored.items():
            text = f"monitoring doesn't cover {missing} (current signals: {', '.join(signals) or 'none'})"
            add_signal = implied_edit("signals", f"[{', '.join([*signals, missing])}]")
            remedy = f"Monitor {missing} for '{flow.name}', and add `{missing}` to `signals`." + add_signal
            yield _unwatched_objective_finding(
                element, "signals", flow, WARNING, text, remedy, is_latency_or_lag=missing != "errors"
            )
        if unmonitored:
            return

    if getattr(alerts, "slo_burn", None) is False:
        element = Element(system, "alerts", ("operations", "alerts"), alerts)
        text = "there is no burn rate alert"
        remedy = "Add burn rate alerts with one-hour and three-day windows (" + quoted_edit("slo_burn: true") + ")."
        yield _unwatched_objective_finding(element, "slo_burn", flows[0], INFO, text, remedy)


def _first_flow_by_missing_signal(flows: Iterable[Flow], signals: list[str], analyses: Analyses) -> dict[str, Flow]:
    """Return each signal that an SLO needs and `signals` lacks, with the first flow that needs it."""
    first_flows: dict[str, Flow] = {}
    for flow in flows:
        for missing in _unwatched_signals(analyses.promises.objective(flow), signals):
            first_flows.setdefault(missing, flow)
    return first_flows


def _unwatched_signals(objective: Any, signals: list[str]) -> Iterator[str]:
    """Yield each of "errors", "lag" and "latency" that the SLO covers and no signal shows."""
    if objective.availability is not None and not shows(signals, "errors"):
        yield "errors"
    if objective.completion is not None and not shows(signals, "lag") and not shows(signals, "latency"):
        yield "lag"
    times = ("latency_p50", "latency_p90", "latency_p95", "latency_p99", "latency_p999")
    has_latency_slo = any(getattr(objective, name) is not None for name in times)
    if has_latency_slo and not shows(signals, "latency"):
        yield "latency"


def _unwatched_objective_finding(
    element: Element,
    field: str,
    flow: Flow,
    severity: Any,
    problem: str,
    remedy: Remedy,
    *,
    is_latency_or_lag: bool = False,
) -> Finding:
    """Return the finding for an SLO that isn't monitored."""
    objective = flow.spec.slo if flow.spec.slo is not None else flow.system.spec.slo
    budget = None if is_latency_or_lag else Budget.of(objective)
    allowed = budget.in_window if budget is not None else None
    slo_text = "an SLO" if budget is None else f"an SLO of {show(budget.availability, 'fraction')}"
    window = "" if allowed is None else f" ({show(allowed, 's')} of error budget per SLO window)"
    summaries = {
        "signals": f"'{flow.name}' SLO isn't fully monitored",
        "slo_burn": f"no burn rate alert for '{flow.name}'",
    }
    return Finding(
        at=element,
        field=field,
        severity=severity,
        message=f"'{flow.name}' has {slo_text}{window}, but {problem}",
        summary=summaries.get(field, f"no alert when '{flow.name}' misses its SLO"),
        evidence=() if allowed is None else (Evidence("error budget per window", allowed, "s"),),
        remedy=remedy,
        related=(Related(flow, "has this SLO", "slo"),),
    )


@check("PRF050", "invariant-missing-for-the-domain", severity=WARNING, mentions=("verification",), harm=2, when=2)
def invariant_missing_for_the_domain(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A data invariant isn't checked in production.

    What it finds: `verification.invariants` with `monitored: false`, for datastores that receive writes and have no
    `reconciliation` (declared on either of the components being reconciled). `on` lists the datastores, or the services
    that write to them. Without `on`, an invariant applies to all datastores. An empty list of invariants is also
    reported if the system's `domain` tracks money, stock or seats.

    Why it matters: a bug that violates an invariant raises no error. It keeps corrupting records until a customer
    complains, and the corrupt records end up in your backups too.

    At 3 AM: a balance is wrong. Stop the writers, then compare the data with backups, newest first, to find out when it
    went wrong.

    How to fix: run a query every few minutes that counts the records violating the invariant, and alert if there are
    any (`monitored: true`).

    When it is wrong: if a database constraint enforces the invariant, set `monitored: true`.

    Sources: B. Beyer and others, "Site Reliability Engineering", 2016, chapter 26, "Data Integrity: What You Read Is
    What You Wrote" (early detection), https://sre.google/sre-book/data-integrity/.

    Risky:
        archlint: 1
        system: {name: bank}
        datastores: {ledger: {load: {writes: 1.2k/s}}}
        verification: {invariants: [{name: no balance is negative, monitored: false}]}

    Safe:
        archlint: 1
        system: {name: bank}
        datastores: {ledger: {load: {writes: 1.2k/s}}}
        verification: {invariants: [{name: no balance is negative, monitored: true}]}
    """
    invariants = stated(system.manifest.verification, "invariants")
    domain = str(system.spec.domain or "")
    unchecked = _unreconciled_stores(system)
    nothing_is_reconciled = 0 < len(unchecked) == len(system.datastores)
    # `COUNTED` matches the domains whose totals must be right, such as payments or inventory.
    if invariants == [] and re.search(COUNTED, domain.lower()) and nothing_is_reconciled:
        yield Finding(
            at=Element(system, "verification", ("verification",), system.manifest.verification),
            field="invariants",
            message=(
                f"Nothing checks that the totals in this {domain} system are correct, so a bug goes unnoticed until a "
                "customer complains"
            ),
            summary="no invariant checks that totals are correct",
            remedy="Define invariants, such as debits = credits, and check them every few minutes.",
        )

    if not invariants:
        raise NotApplicable
    for index, invariant in enumerate(invariants):
        if invariant.monitored is not False:
            continue
        stores = [
            candidate
            for candidate in unchecked
            if invariant.on is None or _is_covered_by_names(candidate, invariant.on)
        ]
        busiest = _most_written_store(stores, analyses)
        if busiest is None:
            continue
        store, write_rate = busiest
        hourly_writes = write_rate * 3600
        count_text = f" (up to {show(round(hourly_writes))} writes per hour)" if hourly_writes else ""
        yield Finding(
            at=Element(system, invariant.name, ("verification", "invariants", index), invariant),
            field="monitored",
            message=(
                f"The invariant '{invariant.name}' isn't monitored, so a bug would keep corrupting "
                f"'{store.label}'{count_text} until a customer complains"
            ),
            summary=f"unmonitored invariant on '{store.label}'",
            evidence=(Evidence("writes an hour", hourly_writes),) if hourly_writes else (),
            remedy=(
                "Run a check every few minutes for records that violate the invariant, and alert if there are any ("
                + quoted_edit("monitored: true")
                + ")."
            ),
            related=(Related(store, "stores this data"),),
            key=invariant.name,
        )


def _most_written_store(stores: list[Datastore], analyses: Analyses) -> tuple[Datastore, float] | None:
    """Return the store with the most writes per second and that rate, or None if it is known that none is written.

    If no rate is known, return the first store and 0.
    """
    rates: dict[Datastore, float] = {}
    for store in stores:
        rate = analyses.load.writes(store)
        if isinstance(rate, Known):
            rates[store] = rate.value
    if len(rates) == len(stores) and not any(rates.values()):
        return None
    busiest = max(rates, key=lambda store: rates[store], default=stores[0])
    return busiest, rates.get(busiest, 0.0)


def _unreconciled_stores(system: System) -> list[Datastore]:
    """Return the datastores that no reconciliation compares with anything."""
    stores = system.datastores.values()
    # A reconciliation covers both of its sides, whichever one declares it.
    compared = {stated(element.spec, "reconciliation.against") for element in (*stores, *system.publishes)}
    return [store for store in stores if store.spec.reconciliation in (None, NONE) and store.name not in compared]


def _is_covered_by_names(store: Datastore, names: list[str]) -> bool:
    """Return whether `names` includes the datastore, or a component that may write to it."""
    # The data of a service is that of the stores which it writes.
    writers = (call.caller for call in store.incoming_calls if call.may_write)
    return any(component.name in names for component in (store, *writers))


@check("PRF080", "linearizability-unproven", severity=WARNING, states=("consistency",), harm=2, when=1)
def linearizability_unproven(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A custom datastore claims to be linearizable, but this has never been tested.

    What it finds: `consistency: linearizable` on a multi-node datastore with no known `technology`, when
    `verification.linearizability` is `none`. Third-party databases are assumed to be tested already.

    A programming language or an embedded engine such as RocksDB doesn't count as a known database. A test whose `on`
    lists only other datastores is treated as `none`.

    Why it matters: the datastore works until there is a network partition or a clock jump. Then two users get the same
    seat, and the logs don't show why. Nearly every first implementation has a bug like this.

    At 3 AM: two mutually exclusive records both exist. Look for a leader election or lost connection around the time
    they were written.

    How to fix: record concurrent reads and writes during network partitions, and check the history for violations with
    Jepsen or Porcupine. Or use a database that has been tested this way.

    When it is wrong: if it is a known database, set `technology`.

    Sources: K. Kingsbury, "Jepsen analyses", https://jepsen.io/analyses.

    Risky:
        archlint: 1
        system: {name: tickets}
        datastores: {seats: {nodes: 3, consistency: linearizable}}
        verification: {linearizability: none}

    Safe:
        archlint: 1
        system: {name: tickets}
        datastores: {seats: {technology: etcd, nodes: 3, consistency: linearizable}}
        verification: {linearizability: none}
    """
    if store.spec.consistency != "linearizable" or not replicates_itself(store, analyses.knowledge):
        raise NotApplicable
    if not is_unchecked(store, "linearizability") or members_of(store) < 2:
        raise NotApplicable
    writes = analyses.load.writes(store)
    rate = f" at a write rate of {show(writes.value, '/s')}" if isinstance(writes, Known) and writes.value else ""
    yield Finding(
        at=store,
        field="consistency",
        severity=WARNING if analyses.promises.concern(store) else INFO,
        message=(
            f"'{store.label}' claims linearizability (every read sees the latest write){rate}, but this hasn't been "
            f"tested with a network partition between its {members_of(store)} nodes"
        ),
        summary=f"'{store.label}' linearizability is untested",
        remedy=either(
            "Test it under network partitions with Jepsen or Porcupine", "Use a database that has been tested this way"
        ),
    )
