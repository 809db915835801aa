"""Escrow: an item that is reserved for a buyer for a while."""

from __future__ import annotations

import math

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import round_down
from archlint.analysis.primitives.steps import can_be_undone, changed_by, ends_in_time, lifetime_of
from archlint.plugin import (
    ERROR,
    WARNING,
    Clear,
    Evidence,
    Finding,
    Iterator,
    Related,
    System,
    Unknown,
    check,
    edit,
    quoted_edit,
    show,
    stated,
)
from archlint.system.elements import key_route
from archlint.system.sections import Reservation


def _has_reservations(system: System) -> bool:
    return bool(system.manifest.reservations)


@check(
    "PAT030",
    "escrow-lock-outlives-reservation",
    severity=ERROR,
    applies=_has_reservations,
    mentions=("reservations",),
    harm=5,
    when=3,
)
def escrow_lock_outlives_reservation(system: System, analyses: Analyses) -> Iterator[Finding]:
    """A reservation expires before its lock, so an item can be sold twice.

    What it finds: a lock that can outlast its reservation. The reservation lasts for its own `ttl` or its cache's. The
    lock lasts for the reservation's `lock_ttl` or its own `ttl`, or for `hold` if it has no TTL. With `ttl: none` and
    no `hold`, it lasts forever.

    Why it matters: the reservation expires and another customer takes the seat. The first buyer still holds the lock
    and completes the purchase, so the seat is sold twice.

    At 3 AM: two customers have the same seat. Look for purchases that started before their reservation expired and
    finished afterwards.

    How to fix: set the lock to expire before the reservation does. Or check in the final write that the reservation is
    still valid.

    When it is wrong: the purchase already validates the reservation. The lock then doesn't matter, so omit it.

    Sources: P. E. O'Neil, "The Escrow Transactional Method", ACM TODS 11(4), 1986; M. Kleppmann, "How to do distributed
    locking", 2016, https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html.

    Risky:
        archlint: 1
        system: {name: tickets}
        reservations:
          seat: {ttl: 10m, lock_ttl: 15m}

    Safe:
        archlint: 1
        system: {name: tickets}
        reservations:
          seat: {ttl: 10m, lock_ttl: 30s}
    """
    for reservation in Reservation.all_in(system):
        lock = system.locks.get(str(reservation.spec.lock))
        lock_time = reservation.spec.lock_ttl if lock is None else stated(lock.spec, "ttl")
        if lock_time is None and reservation.spec.lock_ttl is not None:
            lock = None  # the named lock has no TTL, so the reservation's own value is the one to report
            lock_time = reservation.spec.lock_ttl
        if lock_time == "none" or (lock_time is None and lock is not None and lock.spec.hold):
            # Without a TTL, the lock lasts as long as it is held, which is short for a row lock.
            hold = None if lock is None else lock.spec.hold
            lock_time = hold or math.inf

        ttl = lifetime_of(system, reservation.spec)
        if not isinstance(ttl, int | float) or not isinstance(lock_time, int | float) or lock_time <= ttl:
            continue

        is_finite = lock_time < math.inf
        held = f"for {show(lock_time, 's')}" if is_finite else "forever"
        when = f"In the {show(lock_time - ttl, 's')} gap" if is_finite else "Once the reservation expires"
        element, field = (reservation, "lock_ttl") if lock is None else (lock, "ttl")
        yield Finding(
            at=element,
            field=field,
            message=(
                f"Each '{reservation.name}' reservation expires after {show(ttl, 's')}, but its lock can be held "
                f"{held}. {when}, a second buyer can reserve the item while the first is still completing the "
                "purchase, so it can be sold twice"
            ),
            summary=f"lock outlives the '{reservation.name}' reservation",
            exposure=lock_time / ttl if is_finite and ttl else None,
            evidence=(
                Evidence("reservation", ttl, "s"),
                Evidence("lock", lock_time, "s") if is_finite else Evidence("lock", "none"),
            ),
            formula="lock TTL <= reservation TTL",
            clears=(Clear(field, ttl, show(ttl, "s"), ERROR, element),),
            remedy=(
                "Expire the lock after "
                + edit(field, round_down(ttl / 2, "s").text)
                + f" (`{field}`), well before the reservation ends."
            ),
            related=(Related(reservation, "expires earlier", "ttl"),),
        )


@check(
    "PAT031",
    "reservation-without-ttl",
    severity=WARNING,
    applies=_has_reservations,
    mentions=("reservations",),
    harm=3,
    when=4,
)
def reservation_without_ttl(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Reservations never expire, so abandoned ones block stock forever.

    What it finds: `ttl: none` on a reservation, or on its cache if the reservation doesn't set `ttl`. Nothing is
    reported if the cache has a `ttl`, or if a saga with a timeout on every step compensates the write to the
    reservation's datastore.

    Why it matters: some buyers abandon their purchase. Their items stay reserved, and eventually everything appears
    sold out.

    At 3 AM: the page says "sold out", but there is stock on the shelf. Delete reservations that are over an hour old
    and have no order.

    How to fix: set a `ttl` on the reservation, and check in the final write that it is still valid.

    When it is wrong: a job cleans up old reservations. Set `ttl` to the job's interval.

    Sources: P. E. O'Neil, "The Escrow Transactional Method", ACM TODS 11(4), 1986.

    Risky:
        archlint: 1
        system: {name: tickets}
        reservations: {seat: {ttl: none, rate: 20/s}}

    Safe:
        archlint: 1
        system: {name: tickets}
        reservations: {seat: {ttl: 10m, rate: 20/s}}
    """
    missing = []
    for reservation in Reservation.all_in(system):
        ttl = lifetime_of(system, reservation.spec)
        if ttl is None:
            missing.append(key_route("reservations", reservation.name, "ttl"))
        elif ttl == "none" and not _is_released_by_compensation(system, reservation.spec.store):
            rate = reservation.spec.rate
            rate_text = f" ({show(rate, '/s')} at peak)" if rate else ""
            yield Finding(
                at=reservation,
                field="ttl",
                message=(
                    f"'{reservation.name}' reservations{rate_text} never expire, so abandoned ones hold stock forever"
                ),
                summary=f"'{reservation.name}' reservations never expire",
                remedy=(
                    "Expire reservations once a buyer has had enough time to finish, for example with "
                    + quoted_edit("ttl: 10m")
                    + "."
                ),
            )
    if missing:
        raise Unknown(*missing)


def _is_released_by_compensation(system: System, store: str | None) -> bool:
    """Return whether a transaction that ends in time can undo a step that changes the store."""
    for transaction in system.transactions.values():
        if not ends_in_time(transaction):
            continue
        for step in transaction.spec.steps or ():
            if can_be_undone(step) and any(component.name == store for component in changed_by(transaction, step)):
                return True
    return False
