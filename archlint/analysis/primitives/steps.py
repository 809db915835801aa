"""Describes the steps of a transaction: what each changes, and what the calls that perform it state."""

from __future__ import annotations

import math
from collections.abc import Iterator
from typing import Any

from archlint.analysis.primitives.unsafe_writes import causes_only_unsafe_writes, writes_unsafely
from archlint.analysis.timing.retry_policy import attempts, has_deadline, retries_timeouts, try_limit
from archlint.analysis.values import Known
from archlint.common.name_words import words_of_name
from archlint.system.elements import (
    NONE,
    Call,
    Caller,
    Component,
    Consume,
    Publish,
    System,
    Transaction,
    present,
    stated,
)

_READ_ONLY_VERBS = frozenset({
    "assess", "calculate", "check", "compare", "compute", "estimate", "evaluate", "fetch", "find", "get", "list",
    "look", "lookup", "query", "quote", "read", "score", "screen", "search", "validate", "verify",
})  # fmt: skip
"""First words of steps that change nothing: there is nothing to compensate."""
_READ_ONLY_NOUNS = frozenset({"calculation", "lookup", "scoring", "screening", "validation", "verification"})
_CHECKED_SUBJECTS = frozenset({"address", "availability", "balance", "credit", "fraud", "inventory", "risk", "stock"})
"""First words of step names that put the action second, as in "credit check"."""
_DECLINABLE_VERBS = frozenset({"authorise", "authorize", "book", "charge", "debit", "reserve", "withdraw"})
"""First words of steps that ask for money or stock: no retry helps when there is none."""


def calls_for(transaction: Transaction, step: Any) -> list[Call]:
    """Return the orchestrator's calls to the component that performs the step."""
    components = transaction.system.components
    orchestrator = components.get(transaction.spec.orchestrator or "")
    target = components.get(step.on)
    return [call for call in orchestrator.calls if target in call.targets] if isinstance(orchestrator, Caller) else []


def changes(transaction: Transaction, step: Any) -> bool:
    """Return whether the step changes anything, based on its `undo`, its calls or its name."""
    if can_be_undone(step):
        return True
    if {call.access for call in calls_for(transaction, step)} == {"read"}:
        return False
    words = words_of_name(str(step.do), digits="drop")
    # Some names put the action second, as in "credit check" or "price lookup".
    if len(words) == 2:
        subject, action = words
        if subject in _CHECKED_SUBJECTS:
            return action not in _READ_ONLY_VERBS | _READ_ONLY_NOUNS
        if action in _READ_ONLY_NOUNS:
            return False
    if not words or words[0] not in _READ_ONLY_VERBS:
        return True
    # "check out", "check in" and "check and reserve" write, despite their first word.
    return len(words) > 1 and words[1] in ("out", "in", "and")


def can_be_declined(transaction: Transaction, step: Any) -> bool:
    """Return whether the step's name shows that it asks for money or stock, unless it is retried forever."""
    is_retried_forever = any(
        stated(call.spec, "retries.attempts") == "unlimited" for call in calls_for(transaction, step)
    )
    if is_retried_forever:
        return False
    words = words_of_name(str(step.do), digits="drop")
    return bool(words) and words[0] in _DECLINABLE_VERBS


def lifetime_of(system: System, reservation: Any) -> float | str | None:
    """Return the `ttl` of a reservation, or else that of the cache that keeps it; None if neither declares one."""
    lifetime: float | str | None = reservation.ttl
    cache = system.caches.get(reservation.store or "")
    if isinstance(lifetime, float) or cache is None:
        return lifetime
    # The cache's TTL also expires a reservation that declares `ttl: none`.
    cache_ttl: float | str | None = cache.spec.ttl
    return cache_ttl or lifetime


def can_be_undone(step: Any) -> bool:
    return step.undo not in (None, NONE)


def timeout_of(transaction: Transaction, step: Any) -> float | None:
    """Return the step's timeout in seconds, or otherwise the shortest of its calls if they all have one, or None.

    A step's `timeout` of `none` or 0 means infinity.
    """
    if step.timeout is not None:
        return float(present(step.timeout) or math.inf)
    limits = [try_limit(call) for call in calls_for(transaction, step)]
    timeouts = [limit.value for limit in limits if isinstance(limit, Known)]
    return min(timeouts, default=None) if len(timeouts) == len(limits) else None


def longest_time(transaction: Transaction, step: Any) -> float | None:
    """Return the maximum seconds that a step takes, with all attempts of a call that retries timeouts, or None."""
    timeout = timeout_of(transaction, step)
    # A step's own timeout covers its attempts.
    if timeout is None or step.timeout is not None:
        return timeout
    return min(_time_of_attempts(call, timeout) for call in calls_for(transaction, step))


def total_time(transaction: Transaction, *, with_endless: bool = False) -> float:
    """Return the maximum seconds that the steps with a timeout take. Calls of the same `stage` run in parallel.

    With `with_endless`, a step that explicitly has no timeout makes the result infinite.
    """
    stages: dict[object, dict[str, float]] = {}
    for index, step in enumerate(transaction.steps):
        time = longest_time(transaction, step)
        calls = calls_for(transaction, step)
        if time is None or (time == math.inf and not with_endless):
            continue
        has_stage = len(calls) == 1 and calls[0].spec.stage is not None
        # A step without a `stage` is a stage of its own.
        stage = (calls[0].operation, calls[0].spec.stage) if has_stage else index
        # Within a stage, steps on the same component still run in sequence.
        time_by_target = stages.setdefault(stage, {})
        time_by_target[step.on or ""] = time_by_target.get(step.on or "", 0.0) + time
    return sum(max(time_by_target.values()) for time_by_target in stages.values())


def _time_of_attempts(call: Call, attempt_time: float) -> float:
    """Return the seconds that all attempts of a call take, if each times out after `attempt_time`.

    Only one attempt counts if a propagated deadline may end the call, or the attempts are unknown or unlimited.
    """
    attempt_count = attempts(call)
    if not retries_timeouts(call) or has_deadline(call):
        return attempt_time
    if not isinstance(attempt_count, Known) or attempt_count.value == math.inf:
        return attempt_time
    return min(attempt_count.value * attempt_time, call.total_timeout)


def ends_in_time(transaction: Transaction) -> bool:
    """Return whether each step of the transaction has a timeout."""
    return all(timeout_of(transaction, step) not in (None, math.inf) for step in transaction.spec.steps or ())


def is_done_twice(transaction: Transaction, step: Any) -> bool:
    """Return whether the step, or else each of its writes, declares that nothing detects a duplicate."""
    if step.idempotency is not None:
        return bool(step.idempotency == NONE)
    # No call declares this step, so check the writes of the component that performs it.
    if not calls_for(transaction, step) and step.on != transaction.spec.orchestrator:
        return writes_unsafely(transaction.system.components.get(step.on))
    writes = [call for call in calls_for(transaction, step) if call.may_write]
    return bool(writes) and all(
        causes_only_unsafe_writes(call) if call.spec.idempotency is None else call.spec.idempotency == NONE
        for call in writes
    )


def messages_for(transaction: Transaction, step: Any) -> list[Consume]:
    """Return the `consumes` entries that trigger a message-driven step, from the orchestrator or earlier steps."""
    service = transaction.system.services.get(step.on)
    if service is None or calls_for(transaction, step) or step.on == transaction.spec.orchestrator:
        return []
    steps = transaction.steps
    senders = {transaction.spec.orchestrator, *(earlier.on for earlier in steps[: steps.index(step)])}
    return [
        consume
        for consume in service.consumes
        if consume.topic is not None and any(publish.publisher.name in senders for publish in consume.topic.publishers)
    ]


def changed_by(transaction: Transaction, step: Any) -> list[Component]:
    """Return the component that performs the step, and all that it may write to."""
    performer = transaction.system.components.get(step.on)
    if performer is None:
        return []
    # The calls of the orchestrator belong to all steps.
    effects = () if step.on == transaction.spec.orchestrator else effects_of(performer)
    return [performer, *(target for _, target in effects)]


def effects_of(component: Component) -> Iterator[tuple[Call | Publish, Component]]:
    """Yield each publish and possible write with its target: the component's, then those of services it writes to."""
    reached = [component]
    seen = {component}
    for caller in reached:
        if not isinstance(caller, Caller):
            continue
        for call in caller.calls:
            for target in call.targets if call.may_write else ():
                yield call, target
                if target not in seen:
                    seen.add(target)
                    reached.append(target)
        yield from ((publish, publish.topic) for publish in caller.publishes if publish.topic is not None)
