"""Sagas: steps over several services that are compensated when a later one fails."""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import Any

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.redelivery import delivery_of
from archlint.analysis.limits.crash_loss import SYNCED, CrashLoss, crash_loss
from archlint.analysis.load.connections.callers import calls_to
from archlint.analysis.primitives.steps import (
    calls_for,
    can_be_declined,
    can_be_undone,
    changed_by,
    changes,
    ends_in_time,
    is_done_twice,
    lifetime_of,
    messages_for,
    timeout_of,
    total_time,
)
from archlint.analysis.primitives.unsafe_writes import tolerates_duplicates
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.technology import behaves_or_is_listed, does, runs
from archlint.plugin import (
    ERROR,
    WARNING,
    Cache,
    Call,
    Component,
    Consume,
    Datastore,
    Evidence,
    External,
    Finding,
    Iterator,
    NotApplicable,
    Related,
    Service,
    Topic,
    Trait,
    Transaction,
    Unknown,
    check,
    either,
    quoted_edit,
    show,
    stated,
)


def _is_saga(transaction: Transaction) -> bool:
    return transaction.spec.protocol not in ("2pc", "local") and bool(transaction.spec.steps)


@check("PAT020", "saga-step-without-compensation", severity=ERROR, applies=_is_saga, harm=5, when=2)
def saga_step_without_compensation(transaction: Transaction, analyses: Analyses) -> Iterator[Finding]:
    """A saga can fail after a step that has no compensation.

    What it finds: a step with `undo: none`, followed by a step where the saga can still fail. It is an error if the
    later step has an `undo`. It is a warning if the later step has no `undo` but its name suggests it can be declined
    ("charge", "reserve", "book").

    No compensation is needed for read-only steps ("check the credit"), reservations with a `ttl`, the last step that
    can fail, or final steps that are retried until they succeed.

    Why it matters: the customer pays and gets nothing. Every failed run leaves another case to fix by hand.

    At 3 AM: a partner is down, and sagas are failing at the step that calls it. First stop new sagas from starting.
    Then list the failed ones and compensate their earlier steps manually.

    How to fix: add a compensating action (`undo`), such as a refund. Or move the step after the last one that can fail.

    When it is wrong: the later step can't fail, and its `undo` is only run manually. Omit `undo` from that step.

    Sources: H. Garcia-Molina and K. Salem, "Sagas", SIGMOD 1987; C. Richardson, "Microservices Patterns", 2018, chapter
    4 (compensatable, pivot and retriable transactions).

    Risky:
        archlint: 1
        system: {name: travel}
        externals: {bank: {}, airline: {}}
        transactions:
          book:
            protocol: saga
            steps: [{do: charge the card, on: bank, undo: none}, {do: reserve the seat, on: airline, undo: cancel it}]

    Safe:
        archlint: 1
        system: {name: travel}
        externals: {bank: {}, airline: {}}
        transactions:
          book:
            protocol: saga
            steps: [{do: reserve the seat, on: airline, undo: cancel it}, {do: charge the card, on: bank, undo: none}]
    """
    steps: Sequence[Any] = transaction.steps
    undecided: list[str] = []
    for index, step in enumerate(steps):
        if step.undo != "none" or not changes(transaction, step) or _reservation_expires(transaction, step):
            continue
        later = list(enumerate(steps[index + 1 :], index + 1))
        failing = _first_step_that_can_fail(transaction, later)
        if failing is None:
            # Whether a later step can fail is unknown until it declares its compensation.
            undecided += [
                f"steps[{later_index}].undo"
                for later_index, later_step in later
                if later_step.undo is None and changes(transaction, later_step)
            ]
            continue
        later_index, later_step = failing
        yield Finding(
            at=transaction,
            field=f"steps[{index}].undo",
            severity=ERROR if can_be_undone(later_step) else WARNING,
            message=(
                f"The '{transaction.name}' saga has no compensation for `{step.do}` (`undo: none`). If a run fails "
                f"at `{later_step.do}` (step {later_index + 1}), `{step.do}` is never undone"
            ),
            summary=f"'{transaction.name}' can't undo `{step.do}`",
            remedy=either(
                f"Add a compensating action for `{step.do}`, and name it in `undo`",
                f"If `{step.do}` can't be undone, move it after the last step that can fail",
            ),
            related=(Related(transaction, "this later step can fail", f"steps[{later_index}]"),),
            key=str(step.do),
        )
    if undecided:
        raise Unknown(*undecided)


def _first_step_that_can_fail(transaction: Transaction, steps: list[tuple[int, Any]]) -> tuple[int, Any] | None:
    """Return the first (index, step) that has a compensation, or else the first that can be declined, or None."""
    for index, step in steps:
        if step.undo not in (None, "none"):
            return index, step
    for index, step in steps:
        if can_be_declined(transaction, step):
            return index, step
    return None


@check(
    "PAT021",
    "saga-step-without-timeout",
    severity=WARNING,
    applies=_is_saga,
    harm=4,
    when=2,
    traits=(Trait.DELAYS_WORK,),
)
def saga_step_without_timeout(transaction: Transaction, analyses: Analyses) -> Iterator[Finding]:
    """A saga can wait forever at a step while earlier steps hold resources.

    What it finds: a step with `timeout: none` (on the step or the orchestrator's call) that follows steps holding
    resources. Earlier steps that make a reservation with a `ttl` don't count. Nothing is reported if the saga alerts on
    stuck runs (`monitored: true`), because the step can then wait for a manual decision.

    Why it matters: rooms or stock stay reserved for a customer who has left.

    At 3 AM: nothing is down, but items that are in stock show as sold out. Look for old sagas, and compensate their
    steps.

    How to fix: add a timeout to the step, and compensate the earlier steps when it expires. Or alert on stuck sagas
    (`monitored`).

    When it is wrong: the earlier steps release their resources automatically. Declare that under `reservations`.

    Sources: C. Richardson, "Microservices Patterns", 2018, chapter 4.

    Risky:
        archlint: 1
        system: {name: travel}
        externals: {bank: {}, hotel: {}}
        transactions:
          book:
            protocol: saga
            monitored: false
            steps: [{do: reserve the room, on: hotel, undo: cancel it}, {do: charge the card, on: bank, timeout: none}]

    Safe:
        archlint: 1
        system: {name: travel}
        externals: {bank: {}, hotel: {}}
        transactions:
          book:
            protocol: saga
            monitored: true
            steps: [{do: reserve the room, on: hotel, undo: cancel it}, {do: charge the card, on: bank, timeout: 5s}]
    """
    if transaction.spec.monitored:
        raise NotApplicable
    steps_to_undo: list[str] = []
    for index, step in enumerate(transaction.steps):
        if steps_to_undo and timeout_of(transaction, step) == math.inf:
            yield Finding(
                at=transaction,
                field=f"steps[{index}].timeout",
                message=(
                    f"The '{transaction.name}' saga can hang forever at `{step.do}` (`timeout: none`). If it does, "
                    f"`{steps_to_undo[-1]}` is never undone and no alert fires"
                ),
                summary=f"'{transaction.name}' has no timeout for `{step.do}`",
                remedy=(
                    "Add a step timeout that triggers the compensations, such as "
                    + quoted_edit("timeout: 5m", under=f"steps[{index}]")
                    + "."
                ),
                key=str(step.do),
            )
        if step.undo != "none" and changes(transaction, step) and not _reservation_expires(transaction, step):
            steps_to_undo.append(str(step.do))


def _reservation_expires(transaction: Transaction, step: Any) -> bool:
    """Return whether the step changes a store whose reservations expire automatically, and no external system."""
    system = transaction.system
    expiring_stores = {
        reservation.store
        for reservation in system.manifest.reservations.values()
        if isinstance(lifetime_of(system, reservation), float)
    }
    changed = changed_by(transaction, step) if expiring_stores else []
    has_expiring_store = any(component.name in expiring_stores for component in changed)
    return has_expiring_store and not any(isinstance(component, External) for component in changed)


@check(
    "PAT022",
    "saga-step-not-idempotent",
    severity=ERROR,
    core=True,
    subsumes=("PRM070", "PRM072"),
    applies=_is_saga,
    harm=5,
    when=3,
)
def saga_step_not_idempotent(transaction: Transaction, analyses: Analyses) -> Iterator[Finding]:
    """A saga retries a step that is not idempotent, so it can run twice.

    What it finds: a saga step with `idempotency: none`. The orchestrator retries steps after a timeout or a restart. If
    a step doesn't set `idempotency`, the check looks at the orchestrator's call, and then at the called service's
    writes. For a step triggered by a message, it looks for `dedupe: none`. Read-only steps are safe.

    Why it matters: a single restart can double-charge every customer whose saga is in progress.

    At 3 AM: after a deploy, some customers have paid twice. Search the payments just before the deploy for duplicate
    booking IDs.

    How to fix: send the saga ID and step as the idempotency key, and store that key with the result in the target.

    When it is wrong: the target detects duplicates. Set `idempotency: natural`.

    Sources: P. Helland, "Idempotence Is Not a Medical Condition", ACM Queue 10(4), 2012; Temporal documentation,
    "Activity Definition": an activity may run several times, https://docs.temporal.io/activity-definition.

    Risky:
        archlint: 1
        system: {name: travel}
        externals: {bank: {}}
        transactions:
          book: {protocol: saga, steps: [{do: charge the card, on: bank, idempotency: none}]}

    Safe:
        archlint: 1
        system: {name: travel}
        externals: {bank: {}}
        transactions:
          book: {protocol: saga, steps: [{do: charge the card, on: bank, idempotency: {key: booking-id}}]}
    """
    for index, step in enumerate(transaction.steps):
        messages = [consume for consume in messages_for(transaction, step) if _is_handled_twice(consume, analyses)]
        repeated = is_done_twice(transaction, step) or (step.idempotency is None and messages)
        if repeated and changes(transaction, step):
            when = "when its message is redelivered" if messages else "after a timeout or an orchestrator restart"
            target = f"'{step.on}'" if step.on else "the receiver"
            yield Finding(
                at=transaction,
                field=f"steps[{index}].idempotency",
                message=(
                    f"The '{transaction.name}' saga repeats `{step.do}` {when}. Nothing deduplicates the step, so "
                    f"{target} may apply it twice"
                ),
                summary=f"'{transaction.name}' may run `{step.do}` twice",
                remedy=(
                    f"Send the saga's run ID as an idempotency key on every `{step.do}` attempt, and skip repeated "
                    f"keys in {target} (" + quoted_edit("idempotency: {key: run_id}", under=f"steps[{index}]") + ")."
                ),
                concerns=(*calls_for(transaction, step), *messages) if step.idempotency is None else (),
                key=str(step.do),
            )


def _is_handled_twice(consume: Consume, analyses: Analyses) -> bool:
    """Return whether the topic may deliver a message again, and the consumer neither detects nor tolerates that."""
    redelivers = consume.topic is not None and delivery_of(consume.topic, analyses) in (None, "at-least-once")
    return redelivers and consume.spec.dedupe == "none" and not tolerates_duplicates(consume, analyses)


def _has_no_store(keeper: Component) -> bool:
    """Return whether the component is a service that is no workflow engine, and uses nothing that could keep state."""
    used = [keeper, *(target for edge in keeper.outgoing for target in edge.targets)]
    return isinstance(keeper, Service) and not any(
        isinstance(component, Datastore | Cache | Topic) or _is_workflow_engine(component) for component in used
    )


def _loses_state_on_restart(keeper: Component, analyses: Analyses) -> bool:
    """Return whether a restart loses the component's data, by its technology or by its settings.

    An example is a Redis without persistence.
    """
    if does(keeper, "keeps-in-memory") is True or stated(keeper.spec, "disk.persistent") is False:
        return True
    if stated(keeper.spec, "stateful"):
        return not _is_workflow_engine(keeper)
    loss = crash_loss(keeper, analyses) if runs(keeper, "redis", "valkey") else None
    one_second = SYNCED["everysec"]
    if isinstance(loss, CrashLoss) and (loss.is_total or loss.most <= one_second):
        # Redis that loses at most a second of writes keeps the state, unless it is a cache that may evict any key.
        policy = analyses.measures.setting(keeper, "maxmemory-policy")
        evicts = isinstance(keeper, Cache) and policy is not None and str(policy.value).startswith("allkeys")
        return loss.is_total or evicts
    return isinstance(keeper, Cache) and stated(keeper.spec, "durability.acknowledged_after") != "fsync"


def _is_workflow_engine(component: Component) -> bool:
    return behaves_or_is_listed(component, "is-a-workflow-engine")


def _runs_on_workflow_engine(transaction: Transaction) -> bool:
    orchestrator = transaction.system.components.get(transaction.spec.orchestrator or "")
    return orchestrator is not None and _is_workflow_engine(orchestrator)


@check(
    "PAT023",
    "saga-without-durable-state",
    severity=ERROR,
    core=True,
    applies=_is_saga,
    harm=5,
    when=3,
    traits=(Trait.DELAYS_WORK,),
)
def saga_without_durable_state(transaction: Transaction, analyses: Analyses) -> Iterator[Finding]:
    """A restart loses the state of running sagas.

    What it finds: a multi-step saga with `state: none`, or whose state isn't durable. That means state kept in a cache,
    a `stateful` service, an orchestrator without a datastore, or an in-memory datastore.

    MemoryDB and Redis with an append-only file are durable, as are workflow engines such as Temporal, Camunda and Step
    Functions. A choreographed saga (`orchestrator: none`) needs no state, because the broker holds the pending work.

    Why it matters: after a restart, there is no record of which steps ran, so in-flight sagas are neither completed nor
    compensated.

    At 3 AM: after a restart, customers have paid but received nothing. Reconcile the records of all participating
    services, starting one saga duration before the restart.

    How to fix: record each step in a durable datastore before running it, and resume from that record after a restart.

    When it is wrong: a workflow engine persists the state. Set `state` to that engine.

    Sources: H. Garcia-Molina and K. Salem, "Sagas", SIGMOD 1987, section 4: the saga log.

    Risky:
        archlint: 1
        system: {name: travel}
        externals: {bank: {}, hotel: {}}
        transactions:
          book:
            protocol: saga
            state: none
            steps: [{do: reserve the room, on: hotel}, {do: charge the card, on: bank}]

    Safe:
        archlint: 1
        system: {name: travel}
        externals: {bank: {}, hotel: {}}
        datastores: {bookings: {}}
        transactions:
          book:
            protocol: saga
            state: bookings
            steps: [{do: reserve the room, on: hotel}, {do: charge the card, on: bank}]
    """
    state = transaction.spec.state
    steps = [step for step in transaction.steps if changes(transaction, step)]
    if len(steps) < 2:
        raise NotApplicable
    if state in (None, "none") and (_is_choreographed(transaction) or _runs_on_workflow_engine(transaction)):
        return
    if state is None:
        raise Unknown("state")
    state_store = transaction.system.components.get(str(state))
    volatile = state_store is not None and (
        _loses_state_on_restart(state_store, analyses)
        or (state == transaction.spec.orchestrator and _has_no_store(state_store))
    )
    if state != "none" and not volatile:
        return
    problem = (
        "doesn't persist its progress (`state: none`)"
        if state_store is None
        else f"keeps its progress in '{state_store.label}', which loses it on restart"
    )
    yield Finding(
        at=transaction,
        field="state",
        message=(
            f"The '{transaction.name}' saga {problem}. After a crash, runs that already completed `{steps[0].do}` are "
            "never finished or compensated"
        ),
        summary=f"'{transaction.name}' loses saga state on restart",
        remedy=(
            "Record each step in a database before running it, and resume from there after a crash. "
            "Name that database in `state`."
        ),
        related=() if state_store is None else (Related(state_store, "holds the saga state"),),
    )


@check("PAT024", "stuck-sagas-unmonitored", severity=WARNING, applies=_is_saga, harm=4, when=2)
def stuck_sagas_unmonitored(transaction: Transaction, analyses: Analyses) -> Iterator[Finding]:
    """Sagas can get stuck halfway without triggering an alert.

    What it finds: a saga that can get stuck and has no alert (`monitored: false`, or `operations.alerts: none`). It can
    get stuck if a compensation depends on an external provider, directly or through a service. It can also get stuck if
    a compensation depends on one of your components and any step lacks a timeout.

    A step is ignored if a datastore's `reconciliation` covers its changes, or if it makes a reservation with a `ttl`.

    Why it matters: a saga that can neither continue nor roll back needs a manual fix. Without an alert, the customer
    notices before you do.

    At 3 AM: no alert fires. Isolated cases turn up in support tickets days later.

    How to fix: alert on sagas that are older than the sum of their timeouts (`monitored: true`).

    When it is wrong: another system detects and recovers stuck sagas.

    Sources: C. Richardson, "Microservices Patterns", 2018, chapter 4.

    Risky:
        archlint: 1
        system: {name: travel}
        externals: {hotel: {}, bank: {}}
        transactions:
          book:
            protocol: saga
            monitored: false
            steps: [{do: reserve the room, on: hotel, undo: cancel it}, {do: charge the card, on: bank}]

    Safe:
        archlint: 1
        system: {name: travel}
        externals: {hotel: {}, bank: {}}
        transactions:
          book:
            protocol: saga
            monitored: true
            steps: [{do: reserve the room, on: hotel, undo: cancel it}, {do: charge the card, on: bank}]
    """
    # If the system has no monitoring or no alerts at all, the saga is known to be unmonitored.
    system_settings = (stated(transaction.system.manifest.operations, field) for field in ("monitoring", "alerts"))
    if transaction.spec.monitored is None and "none" not in system_settings:
        raise Unknown("monitored")
    stuck = None if transaction.spec.monitored else next(_steps_that_can_get_stuck(transaction), None)
    if stuck is None:
        return
    steps = transaction.steps
    step, component = stuck
    yield Finding(
        at=transaction,
        field="monitored",
        message=(
            f"No alert fires when the '{transaction.name}' saga gets stuck. If '{component.label}' doesn't respond to "
            f"`{step.undo}`, `{step.do}` is never undone"
        ),
        summary=f"no alert for stuck '{transaction.name}' sagas",
        remedy="Alert on runs older than the sum of their step timeouts (" + quoted_edit("monitored: true") + ").",
        related=(Related(transaction, "this compensation can fail", f"steps[{steps.index(step)}].undo"),),
    )


def _steps_that_can_get_stuck(transaction: Transaction) -> Iterator[tuple[Any, Component]]:
    """Yield (step, component it needs) for each step whose compensation may never finish.

    Steps on an external provider always count, and come first. Other steps count if the saga isn't known to end in
    time. An expiring reservation or a reconciliation cleans up without the compensation.
    """
    compensated_steps = []
    for step in transaction.steps[:-1]:  # the last step is never compensated
        if not can_be_undone(step) or _reservation_expires(transaction, step):
            continue
        changed = changed_by(transaction, step)
        if changed and not _is_reconciled(changed):
            compensated_steps.append((step, changed))

    for step, changed in compensated_steps:
        for component in changed:
            if isinstance(component, External):
                yield step, component

    # PAT021 reports steps without a timeout.
    waits_forever = any(timeout_of(transaction, step) == math.inf for step in transaction.steps)
    if not waits_forever and not ends_in_time(transaction):
        yield from ((step, changed[0]) for step, changed in compensated_steps)


def _is_reconciled(changed: list[Component]) -> bool:
    """Return whether a datastore of the system is reconciled against one of the changed components."""
    names = {component.name for component in changed}
    return any(stated(store.spec, "reconciliation.against") in names for store in changed[0].system.datastores.values())


@check("PAT201", "synchronous-saga", severity=WARNING, applies=_is_saga, harm=3, when=2)
def synchronous_saga(transaction: Transaction, analyses: Analyses) -> Iterator[Finding]:
    """Users wait for a saga that can outlast their request timeout.

    What it finds: a saga with `synchronous: true` whose step timeouts add up to more than a waiting caller's timeout.
    The caller can reach the orchestrator directly or through other services. A step without a timeout uses its call's
    timeout, including all retries. Gateway timeouts on the path count too, including defaults. Reads and `async` calls
    are ignored. A step with `timeout: none` outlasts any caller.

    Why it matters: the caller times out while the saga keeps running. The user then retries, which starts a second
    saga.

    At 3 AM: one provider is slow. Users see errors, then later find they have several bookings. Rate-limit new
    requests, and look for duplicate bookings by the same user.

    How to fix: respond as soon as the saga is accepted, and have the client poll for its status. Or shorten the step
    timeouts.

    When it is wrong: the steps run in parallel. Set the same `stage` on their calls.

    Sources: C. Richardson, "Microservices Patterns", 2018, chapter 4.

    Risky:
        archlint: 1
        system: {name: travel}
        services:
          web: {calls: [{to: booking, timeout: 5s}]}
          booking: {}
        externals: {bank: {}, hotel: {}}
        transactions:
          book:
            protocol: saga
            orchestrator: booking
            synchronous: true
            steps: [{do: reserve the room, on: hotel, timeout: 4s}, {do: charge the card, on: bank, timeout: 4s}]

    Safe:
        archlint: 1
        system: {name: travel}
        services:
          web: {calls: [{to: booking, timeout: 10s}]}
          booking: {}
        externals: {bank: {}, hotel: {}}
        transactions:
          book:
            protocol: saga
            orchestrator: booking
            synchronous: true
            steps: [{do: reserve the room, on: hotel, timeout: 4s}, {do: charge the card, on: bank, timeout: 4s}]
    """
    if not transaction.spec.synchronous:
        raise NotApplicable
    orchestrator = transaction.system.components.get(str(transaction.spec.orchestrator))
    waiting = [] if orchestrator is None else list(_waiting_for(orchestrator))
    limits = [(time, waiter) for waiter in waiting if (time := _gives_up_after(waiter, analyses)) < math.inf]
    if not limits:
        if any(isinstance(waiter, Call) for waiter in waiting):
            raise Unknown("steps.timeout")
        raise NotApplicable

    limit, first_to_time_out = min(limits, key=lambda pair: pair[0])
    waiter_name = first_to_time_out.caller.label if isinstance(first_to_time_out, Call) else first_to_time_out.name
    total = total_time(transaction, with_endless=True)
    has_key = stated(first_to_time_out.spec, "idempotency") not in (None, "none")
    consequence = "users see an error while the saga continues" if has_key else "a retry starts a duplicate saga"
    if total <= limit:
        return
    duration = "forever" if total == math.inf else show(total, "s")
    yield Finding(
        at=transaction,
        field="synchronous",
        message=(
            f"The '{transaction.name}' saga may take {duration}, but '{waiter_name}' waits synchronously and "
            f"times out after {show(limit, 's')}, so {consequence}"
        ),
        summary=f"'{transaction.name}' can outlast its caller's timeout",
        remedy=(
            "Respond as soon as the saga is accepted ("
            + quoted_edit("synchronous: false")
            + "), and have clients poll for its status."
        ),
        exposure=total / limit if limit else None,
        evidence=(Evidence("timeouts of the steps", total, "s"), Evidence("timeout of the caller", limit, "s")),
        formula="sum of step timeouts <= caller timeout",
        related=(Related(first_to_time_out, "waits for the saga", "timeout"),),
    )


def _is_choreographed(transaction: Transaction) -> bool:
    """Return whether the saga has no orchestrator, and each step after the first runs on a consumer of messages."""
    later_services = (transaction.system.services.get(str(step.on)) for step in transaction.steps[1:])
    return transaction.spec.orchestrator == "none" and all(
        service is not None and service.consumes for service in later_services
    )


def _waiting_for(orchestrator: Component) -> Iterator[Call | Component]:
    """Yield the calls and networks that wait for the orchestrator's response, also through other services."""
    reached = [orchestrator]
    seen = {orchestrator}
    # This is a breadth-first search up the call chain, so `reached` grows during the loop.
    for component in reached:
        for call in calls_to(component):
            # A read starts no saga.
            if call.spec.asynchronous or call.reads:
                continue
            yield call
            yield from call.through
            is_made_for_every_request = call.follows_request and not restriction_of(call)
            if is_made_for_every_request and call.caller not in seen:
                seen.add(call.caller)
                reached.append(call.caller)
        yield from (network for flow in component.entered_by for network in flow.through)


def _gives_up_after(waiter: Call | Component, analyses: Analyses) -> float:
    """Return a call's or network's timeout in seconds: the declared one, its technology's limit, or infinity."""
    timeout = waiter.timeout if isinstance(waiter, Call) else stated(waiter.spec, "timeout")
    if isinstance(timeout, int | float):
        return float(timeout)
    if not isinstance(waiter, Component) or timeout is not None:
        return math.inf
    bounds = analyses.measures.limits_on(waiter, "upstream_wait")
    return min((bound.amount for bound in bounds), default=math.inf)
