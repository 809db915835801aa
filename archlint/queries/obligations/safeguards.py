"""Claims of the patterns that a manifest shows, and of the ways in which incidents are handled."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.zone_capacity import growth_time
from archlint.analysis.evidence import latest, of_control, of_rehearsals
from archlint.analysis.operations.platforms import offers
from archlint.analysis.values import Known
from archlint.engine.findings.priority import reach
from archlint.manifest.field_paths import field_keys, key_route
from archlint.plugin import show
from archlint.queries.obligations.criteria import user_condition
from archlint.queries.obligations.methods import interrupt
from archlint.queries.obligations.model import TRIALS, Obligation, with_experiment_dates
from archlint.system.elements import NONE, Cache, Component, Element, External, Service, System, Transaction, stated
from archlint.system.naming import name_targets


def safeguard_claims(system: System, analyses: Analyses) -> Iterator[Obligation]:
    """Yield the obligations of a system's patterns and incident handling, such as outbox, locks and rollback."""
    claims = [*_write_claims(system), *_consistency_claims(system), *_incident_claims(system)]
    for component in system.components.values():
        claims += _component_claims(component, analyses)
    for claim in claims:
        yield replace(claim, reach=reach(claim.at, analyses.objectives))


def _claim(trial: str, at: Element, field: str, *, that: str, do: str, passes: str, target: str = "") -> Obligation:
    """Return an obligation with its latest test: the claim (`that`), how to test it (`do`), and when it `passes`.

    A `field` such as `idempotency.proven` holds the test date itself. For any other field, the date is recorded under
    `verification.experiments`.
    """
    claim = Obligation(
        claim=that, method=do, passes=passes, trial=TRIALS[trial], target=target or at.name, at=at, field=field, reach=1
    )
    rehearsed = latest(*of_rehearsals(at.system, trial, at.component))
    *control_keys, last_key = field_keys(field)
    if last_key != "proven":
        return with_experiment_dates(replace(claim, evidence=rehearsed))
    control = key_route(*control_keys)
    control_spec = stated(at.spec, control) if control else at.spec
    return replace(claim, evidence=latest(of_control(control_spec, control), rehearsed))


def _within(seconds: Any, default: str) -> str:
    """Return "within" and the time, or `default` in its place if no time is set."""
    return f"within {show(seconds, 's') if isinstance(seconds, float | int) else default}"


def _component_claims(component: Component, analyses: Analyses) -> Iterator[Obligation]:
    """Yield a component's obligations on a cold cache, autoscaling, cells and network partitions."""
    if isinstance(component, Cache) and component.backed_by is not None:
        reads = analyses.load.reads(component)
        load = f"a read load of {show(reads.value, '/s')}" if isinstance(reads, Known) else "peak load"
        yield _claim(
            "cold-cache", component, "backed_by",
            that=f"'{component.backed_by.label}' survives a flush of '{component.label}'",
            do=f"flush '{component.label}' in staging under {load}",
            passes=user_condition(component.backed_by, analyses)[0],
        )  # fmt: skip
    if isinstance(component, Service) and component.spec.autoscaling not in (None, NONE):
        yield _claim(
            "autoscaling", component, "autoscaling.proven", target=component.system.name,
            that=f"'{component.label}' autoscales with load",
            do="start at the minimum instance count and ramp up to peak load",
            passes=f"new instances serve traffic {_within(growth_time(component), '5m')}",
        )  # fmt: skip
    if stated(component.spec, "cells") not in (None, NONE):
        yield _claim(
            "cell-loss", component, "cells.proven",
            that=f"a cell failure in '{component.label}' doesn't affect other cells",
            do="stop one cell for 15m",
            passes="no requests fail in the other cells",
        )  # fmt: skip
    has_majority = stated(component.spec, "replication.mode") == "quorum" and offers(component, "shell")
    if has_majority and stated(component.spec, "on_partition") != "serve":
        yield _claim(
            "partition", component, "replication",
            that=f"only the majority side of '{component.label}' accepts writes during a network partition",
            do=f"isolate one '{component.label}' node for 5m while clients write to every node",
            passes="the isolated node acknowledges no writes, and no writes are lost",
        )  # fmt: skip


def _write_claims(system: System) -> Iterator[Obligation]:
    """Yield the obligations of idempotent calls and of outboxes."""
    for call in system.calls:
        if call.spec.idempotency is not None and not isinstance(call.spec.idempotency, str):
            where = f". Use {name_targets(call)} in test mode" if isinstance(call.target, External) else ""
            yield _claim(
                "duplicate-requests", call, "idempotency.proven", target=system.name,
                that=f"{name_targets(call)} deduplicates requests from '{call.caller.label}'",
                do=f"send 1,000 requests and repeat each with its idempotency key (concurrently for half){where}",
                passes="there are 1,000 results, and both responses in each pair match",
            )  # fmt: skip
    for publish in system.publishes:
        if publish.is_relayed:
            yield _claim(
                "outbox", publish, "proven", target=publish.publisher.name,
                that=f"every commit by '{publish.publisher.label}' is published to '{publish.name}'",
                do=f"commit 1,000 changes while the broker is down, then {interrupt(publish.publisher)}",
                passes="all 1,000 messages arrive once both are back",
            )  # fmt: skip


def _consistency_claims(system: System) -> Iterator[Obligation]:
    """Yield the obligations of transactions, fenced locks, rebuildable projections and invariants."""
    for txn in system.transactions.values():
        yield _claim(
            "transaction", txn, "steps",
            that=f"the '{txn.name}' {'saga' if txn.spec.protocol == 'saga' else 'transaction'} is never left half done",
            do="make each step fail in turn" + _end_of_orchestrator(txn),
            passes="all 100 runs of each case either complete or roll back",
        )  # fmt: skip
    for lock in system.locks.values():
        if lock.spec.fencing:
            yield _claim(
                "fencing", lock, "proven",
                that=f"a stale holder of the '{lock.name}' lock can't write",
                do="pause the holder (SIGSTOP) until another process takes the lock, then resume it",
                passes="none of its late writes are accepted",
            )  # fmt: skip
    for name, spec in system.manifest.projections.items():
        if spec.rebuildable:
            in_time = f", and it finishes {_within(spec.rebuild_time, '')}" if spec.rebuild_time else ""
            yield _claim(
                "rebuild", Element(system, name, ("projections", name), spec), "rebuildable",
                that=f"'{name}' can be rebuilt from its source",
                do="rebuild it in an empty datastore and compare it with the original",
                passes=f"no records differ{in_time}",
            )  # fmt: skip
    for index, spec in enumerate(stated(system.manifest.verification, "invariants") or ()):
        yield _claim(
            "invariant", Element(system, spec.name, ("verification", "invariants", index), spec), "proven",
            target=system.name,
            that=f'the invariant "{spec.name}" holds',
            do="count the records that violate it, then add a violating record in staging",
            passes="production has no violations, and staging fires 1 alert",
        )  # fmt: skip


def _end_of_orchestrator(transaction: Transaction) -> str:
    """Return the step that kills the orchestrator, or "" if only its provider could."""
    orchestrator = transaction.system.components.get(stated(transaction.spec, "orchestrator"))
    can_be_killed = orchestrator is None or offers(orchestrator, "stop")
    return ", then kill the orchestrator between two steps" if can_be_killed else ""


def _incident_claims(system: System) -> Iterator[Obligation]:
    """Yield the obligations of rollbacks, alerts and emergency access."""
    for name, spec in system.manifest.changes.items():
        if spec.rollback not in (None, NONE):
            yield _claim(
                "rollback", Element(system, name, ("changes", name), spec), "proven",
                that=f"a bad '{name}' change is rolled back",
                do="release a change to staging that makes every request fail",
                passes=f"requests succeed again {_within(spec.restore, '30m')}",
            )  # fmt: skip
    operations = Element(system, system.name, ("operations",), system.manifest.operations)
    if stated(operations.spec, "monitoring") not in (None, NONE):
        yield _claim(
            "alert", operations, "monitoring.proven",
            that="an outage pages the on-call engineer",
            do="make one flow's requests fail without warning the on-call engineer",
            passes=f"they are paged {_within(stated(operations.spec, 'monitoring.detection'), '5m')}",
        )  # fmt: skip
    if stated(operations.spec, "access.break_glass") is True:
        yield _claim(
            "emergency-access", operations, "access.proven",
            that="break-glass access works without the normal login",
            do="have the on-call engineer use it to log in from a new laptop",
            passes="they can restart a service within 15m",
        )  # fmt: skip
