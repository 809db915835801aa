"""Computes the measures of transactions, at their components. archlint/knowledge/measures.py defines them."""

from __future__ import annotations

import math
from collections.abc import Iterator

from archlint.analysis.limits.figures import Figure, Found, MeasureTable, Relation, Subject, missing_if
from archlint.analysis.values import Unknown
from archlint.common.phrases import listed_names
from archlint.manifest.absent import NONE
from archlint.system.elements import Broker, Cache, Datastore, Service, Transaction, given, stated


def prepared_transactions(subject: Subject) -> Found:
    """Yield how many two-phase commits can be prepared at the store at once: rate x the sum of step timeouts."""
    total = 0.0
    names = list[str]()
    for transaction in subject.others.involved.taking_part(subject.component):
        if transaction.spec.protocol != "2pc":
            continue
        total += _prepared_at_once(transaction)
        names.append(transaction.name)
    if names:
        yield Figure(
            total, subject.component, None,
            "prepared_without_timeout" if total == math.inf else "prepared_transactions", of=(listed_names(names),),
            formula="sum of rate x time spent prepared, at least one each",
            least_advised=_max_sessions(subject),  # each session can have a prepared transaction pending
        )  # fmt: skip


def _prepared_at_once(transaction: Transaction) -> float:
    """Return the rate x the sum of the step timeouts: at least 1, and infinity if a step has `timeout: none`."""
    rate = transaction.spec.rate
    times = [step.timeout for step in transaction.steps]
    if rate and NONE in times:
        return math.inf
    if not rate or None in times:
        return 1.0
    return max(1.0, math.ceil(rate * sum(map(given, times))))


def _max_sessions(subject: Subject) -> float:
    """Return the store's connection limit: as declared, or its technology's default, or 0 if neither is known."""
    return float(stated(subject.component.spec, "connections.max") or subject.defaults.get("connections.max", 0))


def transaction_participants(subject: Subject) -> Found:
    for transaction in _transactions_measured_at(subject):
        count = len({step.on for step in transaction.spec.steps or () if step.on is not None})
        yield Figure(count, transaction, "steps", "transaction_parts",
                     owners=(subject.component,))  # fmt: skip


def transaction_steps(subject: Subject) -> Found:
    for transaction in _transactions_measured_at(subject):
        yield Figure(len(transaction.spec.steps or ()), transaction, "steps",
                     "transaction_parts", owners=(subject.component,))  # fmt: skip


def transaction_duration(subject: Subject) -> Found:
    for transaction in _transactions_measured_at(subject):
        times = [step.timeout for step in transaction.spec.steps or ()]
        known = [time for time in times if isinstance(time, int | float)]
        if not known:
            yield Unknown("transactions.*.steps.timeout")
            continue
        yield Figure(
            sum(known), transaction, "steps", "transaction_duration",
            formula="sum of timeouts", missing=missing_if(len(known) < len(times), "transactions.*.steps.timeout"),
            certain=False, relation=Relation(unit="s") if len(times) == 1 else None, owners=(subject.component,),
        )  # fmt: skip


def _transactions_measured_at(subject: Subject) -> Iterator[Transaction]:
    """Yield the transactions in which the subject is the first component of its technology, so each counts once."""
    involved = subject.others.involved
    slug = subject.technology.slug
    for transaction in involved.concerning(subject.component):
        for component in involved.concerned(transaction):
            candidate = subject.others.subject(component)
            if candidate is not None and candidate.technology.slug == slug:
                if component is subject.component:
                    yield transaction
                break


_PARTS = (Datastore, Cache, Broker, Service)

TRANSACTION_MEASURES: MeasureTable = {
    "prepared_transactions": ((Datastore,), prepared_transactions),
    "transaction_duration": (_PARTS, transaction_duration),
    "transaction_participants": (_PARTS, transaction_participants),
    "transaction_steps": (_PARTS, transaction_steps),
}
"""For each measure: the kinds of component that have it, and the function that computes it."""
