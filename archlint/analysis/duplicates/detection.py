"""The writes of a call or a consumer that can count twice, each with its cause, protection and harm."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from enum import Enum, auto

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.causes import (
    CallCause,
    JobRetry,
    MessageCause,
    ProviderSwitch,
    RepeatedWork,
    ResentRequest,
    Restart,
    SecondCopy,
    Timer,
    handover_of,
)
from archlint.analysis.duplicates.harm import (
    Harm,
    causes_harmful_unsafe_write,
    harm_of_call,
    harm_of_message,
    harm_of_writes,
)
from archlint.analysis.duplicates.redelivery import redelivery_behind, repeat_of_message, runs_jobs
from archlint.analysis.duplicates.resending import later_conflict, repeating_fallback, resend_of
from archlint.analysis.duplicates.resent_requests import repeated_runs, resent_requests
from archlint.analysis.duplicates.second_runs import second_start_of
from archlint.analysis.duplicates.timers import timer_in_deploys, timer_in_each_instance
from archlint.analysis.duplicates.verdicts import shortfall_of_delivery, shortfall_of_work, verdict_of_call
from archlint.analysis.primitives.effects import is_only_way_in, publishes_of_message, stays_in_a_store
from archlint.analysis.primitives.guards import is_guarded
from archlint.analysis.primitives.idempotency import idempotency_of, shortfall_of_dedupe, unsafe_write_behind
from archlint.analysis.primitives.key_stores import share_no_keys
from archlint.analysis.primitives.unsafe_writes import (
    beyond_saved_ids,
    causes_only_unsafe_writes,
    causes_write_at_vendor,
    exposed_effects_of,
    has_only_safe_effects,
    is_exposed,
    is_sent_once,
    is_stated_harmful,
    keys_downstream,
    only_reads,
    states_an_effect,
    tolerates_duplicates,
)
from archlint.analysis.protections.model import Protection, Shortfall
from archlint.analysis.requests.kinds import consumes_causing, fan_out_of
from archlint.analysis.timing.retry_policy import leaves_retries_open
from archlint.analysis.values import Unknown
from archlint.manifest.absent import NotApplicable
from archlint.system.elements import NONE, Call, Consume, Job, Service, given, stated

_SHORTEST_TASK = 300.0
"""Seconds between the calls of a timer from which it is a periodic task. Heartbeats and flushes come more often."""


class Coverage(Enum):
    """What the manifest says of the protection against a duplicate."""

    ABSENT = auto()
    """It sets `none`."""
    NOT_STATED = auto()
    INSUFFICIENT = auto()
    """What is declared does not cover this cause or this target."""
    DOWNSTREAM = auto()
    """The target is a broker, and all its consumers skip the duplicate."""


class RepeatedCall(Struct, frozen=True):
    """A call that can write twice. With `is_question`, nothing declared shows a risk yet.

    `shortfall` says why a declared protection does not count.
    """

    at: Call
    cause: CallCause
    coverage: Coverage
    harm: Harm
    is_question: bool = False
    shortfall: Shortfall | None = None


class RepeatedMessage(Struct, frozen=True):
    """A message that can be handled twice.

    `writes` then count twice. Of these, `needs_key` are those that a saved ID cannot protect. `needs_dedupe` says
    that other work is repeated too. `has_slo`: an SLO needs the consumer.

    `delivery_shortfall` says why the message comes again despite a declared protection, and `shortfall` why its work
    then counts twice.
    """

    at: Consume
    cause: MessageCause
    coverage: Coverage
    harm: Harm
    writes: tuple[Call, ...]
    needs_key: tuple[Call, ...]
    needs_dedupe: bool = False
    is_question: bool = False
    has_slo: bool = False
    delivery_shortfall: Shortfall | None = None
    shortfall: Shortfall | None = None


Duplicate = RepeatedCall | RepeatedMessage


def duplicates_of_call(call: Call, analyses: Analyses) -> list[RepeatedCall]:
    """Return one duplicate for each cause that repeats the call, and against which nothing protects it.

    If there is none, raise Unknown if that depends on an unset field, or NotApplicable if nothing repeats the call.
    """
    second_start = second_start_of(call, analyses)
    second_starts = [second_start] if second_start and _is_key_known(call) else []
    likeliest_first = (_causes_of(call, analyses), _overlapping_deploys(call), second_starts)
    duplicates = _first_unprotected(call, likeliest_first, analyses)
    if not duplicates and call.may_write and call.spec.idempotency in (None, NONE):
        _raise_unless_protected(call, can_start_twice=second_start is not None)
    return duplicates


def _is_key_known(call: Call) -> bool:
    """Return whether the call sets `idempotency`, or causes a write that sets it to `none`."""
    return call.spec.idempotency is not None or unsafe_write_behind(call) is not None


def _first_unprotected(call: Call, groups: Iterable[Iterable[CallCause]], analyses: Analyses) -> list[RepeatedCall]:
    """Return the duplicates of the first group of causes that has any. Raises Unknown only if no group has one."""
    undecided = None
    for causes in groups:
        duplicates = []
        for cause in causes:
            try:
                verdict = verdict_of_call(call, cause, analyses)
            except Unknown as unknown:
                undecided = unknown
                continue
            if not isinstance(verdict, Protection):
                duplicates.append(_repeated_call(call, cause, verdict))
        if duplicates:
            return duplicates
    if undecided is not None:
        raise undecided
    return []


def may_change_something(call: Call) -> bool:
    """Return whether the call may write, or is a read that is the only cause of a harmful write by its target."""
    if call.may_write:
        return True
    target = call.target
    # Where a service has other callers, a manifest seldom says which of them cause its writes.
    if not isinstance(target, Service) or not is_only_way_in(call, target):
        return False
    return causes_harmful_unsafe_write(call)


def _causes_of(call: Call, analyses: Analyses) -> Iterator[CallCause]:
    """Yield the fallbacks, retries, conflicts, resent requests and timers that can repeat the call's write."""
    resend = resend_of(call)
    if fallback := repeating_fallback(call):
        yield fallback
    # An idempotency key doesn't help if the repeat goes to another provider, which has never seen it.
    is_protected = idempotency_of(call) not in (None, NONE)
    if is_protected and len(call.targets) > 1 and share_no_keys(call.targets):
        repeat = resend or _unreported_redelivery(call, analyses)
        if repeat:
            yield ProviderSwitch(repeat)
    if call.writes and (conflict := later_conflict(call)):
        yield conflict
    if resend and _is_known_write(call):
        yield resend
    runs = [run for run in repeated_runs(call) if _is_own_risk(run, call, analyses)]
    for cause in (*_distinct_requests(call), timer_in_each_instance(call), *runs):
        if cause and (call.writes or unsafe_write_behind(call) or harm_of_call(call) is Harm.HARMFUL):
            yield cause


def _distinct_requests(call: Call) -> Iterable[ResentRequest]:
    """Return the first resent request of each kind, because a protection may stop only some kinds.

    Two are of one kind if they got past a guard for the same reason, and both or neither came through a queue.
    """
    by_kind: dict[tuple[Shortfall | None, bool], ResentRequest] = {}
    for request in resent_requests(call):
        is_direct = request.publisher is None  # it wasn't passed on as a message
        by_kind.setdefault((request.shortfall, is_direct), request)
    return by_kind.values()


def _is_own_risk(run: Timer | Restart, call: Call, analyses: Analyses) -> bool:
    """Return whether another component's repeated run is worth a finding at the write that it causes."""
    if isinstance(run, Timer):
        return not run.in_deploys or harm_of_call(call) is Harm.HARMFUL
    # A restart is as rare as a redelivery, so it adds nothing to a consumer that is reported for those.
    is_protected = not is_exposed(call) or any(map(_has_dedupe, consumes_causing(call)))
    return is_protected or not redelivery_behind(call, analyses)


def _has_dedupe(consume: Consume) -> bool:
    return consume.spec.dedupe not in (None, NONE) and not shortfall_of_dedupe(consume)


def _overlapping_deploys(call: Call) -> Iterator[Timer]:
    """Yield the timer of a harmful write if only a deploy runs it on two instances."""
    if not call.is_periodic or harm_of_call(call) is not Harm.HARMFUL:
        return
    if timer_in_each_instance(call) is None and (timer := timer_in_deploys(call)):
        yield timer


def _unreported_redelivery(call: Call, analyses: Analyses) -> RepeatedWork | None:
    """Return the redelivery that repeats the call, unless a guard stops it or another finding covers it."""
    if is_exposed(call):
        return None  # an unprotected write is reported at its consumer
    if is_guarded(call):
        return None
    if resent_requests(call):
        return None  # reported as a request that its sender repeats
    return redelivery_behind(call, analyses)


def _is_known_write(call: Call) -> bool:
    """Return whether the call declares that it writes, or its target is known to write for it."""
    if call.writes or call.spec.idempotency not in (None, "natural") or call.spec.duplicates == "harmful":
        return True
    return causes_only_unsafe_writes(call) or causes_write_at_vendor(call) or bool(unsafe_write_behind(call))


def _raise_unless_protected(call: Call, *, can_start_twice: bool) -> None:
    """Raise NotApplicable if the call is never repeated, or Unknown with the missing fields if it is unprotected.

    `can_start_twice` means that the job or timer behind the call may run a second time.
    """
    resend = resend_of(call)
    has_only_safe_retries = resend is None and not leaves_retries_open(call)
    if has_only_safe_retries and not can_start_twice:
        raise NotApplicable
    if not is_exposed(call):
        return
    is_known_write = call.writes or call.spec.idempotency
    fields = [] if is_known_write else ["access", "idempotency"]
    if can_start_twice and call.writes and call.spec.idempotency is None and not is_guarded(call):
        fields.append("idempotency")
    if resend is None and leaves_retries_open(call):
        fields.append("retries.attempts")
    if fields:
        raise Unknown(*fields)


def _repeated_call(call: Call, cause: CallCause, shortfall: Shortfall | None) -> RepeatedCall:
    harm = harm_of_call(call)
    # A very frequent timer is probably a heartbeat, which every instance is meant to send.
    handover = handover_of(cause)
    runner = call.caller if handover is None else handover.send.owner
    is_heartbeat = isinstance(cause, Timer) and not isinstance(runner, Job) and given(cause.period) < _SHORTEST_TASK
    is_question = is_heartbeat and harm is not Harm.HARMFUL and call.spec.idempotency is None
    return RepeatedCall(call, cause, _coverage_of_call(call), harm, is_question, shortfall)


def _coverage_of_call(call: Call) -> Coverage:
    """Classify the call's protection against duplicates: downstream, insufficient, absent or not declared."""
    if keys_downstream(call):
        return Coverage.DOWNSTREAM
    # The call is known to write twice, so declaring it a read or idempotent wasn't enough.
    if call.reads or idempotency_of(call) not in (None, NONE):
        return Coverage.INSUFFICIENT
    return Coverage.NOT_STATED if call.spec.idempotency is None else Coverage.ABSENT


def duplicates_of_consume(consume: Consume, analyses: Analyses) -> Iterator[Duplicate]:
    """Yield what happens twice when the consumer handles a message again.

    Raises NotApplicable if no message is delivered twice, and Unknown if the manifest doesn't say.
    """
    # Each unprotected write by a retried background job is reported separately from the consumer's other work.
    job_writes = _writes_of_jobs(consume)
    yield from (_repeated_job_write(write, consume) for write in job_writes)
    if job_writes and not _states_other_harm_of_jobs(consume):
        return
    if runs_jobs(consume) and not all(map(runs_jobs, consume.consumer.consumes)):
        return  # the manifest also declares the real queue, which is checked instead
    writes = [call for call in _writes_of(consume) if call not in job_writes and not _is_retried_in_code(call)]
    if not _has_dedupe(consume):
        duplicates = _duplicates_without_dedupe(consume, writes, analyses)
    else:
        duplicates = _duplicates_despite_dedupe(consume, writes, analyses)
    for duplicate in duplicates:
        yield replace(
            duplicate,
            delivery_shortfall=shortfall_of_delivery(consume, duplicate.cause, analyses),
            shortfall=shortfall_of_work(consume, duplicate.writes),
        )


def _writes_of(consume: Consume) -> list[Call]:
    """Return the unprotected calls of a message that are known to write, the most harmful first."""
    effects = exposed_effects_of(consume)
    writes = (call for call in effects if call.writes or call.spec.idempotency or harm_of_call(call) is Harm.HARMFUL)
    worst_first = sorted(writes, key=harm_of_call, reverse=True)
    # Only list harmless writes if there are no others.
    return [write for write in worst_first if harm_of_call(write) is not Harm.HARMLESS] or worst_first


def _states_no_key(call: Call) -> bool:
    return bool(call.spec.idempotency == NONE)


def _duplicates_without_dedupe(consume: Consume, writes: list[Call], analyses: Analyses) -> Iterator[RepeatedMessage]:
    """Yield the repeated work of a consumer with no effective `dedupe`, unless it is safe to repeat."""
    cause = repeat_of_message(consume, analyses)
    if _is_safe_to_repeat(consume, cause, analyses):
        return
    needs_key = _writes_not_covered_by_dedupe(consume, writes)
    has_other_effects = len(exposed_effects_of(consume)) > len(needs_key)
    has_effect = _states_other_harm_of_jobs(consume) if runs_jobs(consume) else states_an_effect(consume)
    yield RepeatedMessage(
        at=consume,
        cause=cause,
        coverage=_coverage_of_message(consume, writes),
        harm=harm_of_message(consume),
        writes=tuple(writes),
        needs_key=tuple(needs_key),
        needs_dedupe=not needs_key or has_other_effects or not all(map(is_sent_once, publishes_of_message(consume))),
        is_question=consume.spec.dedupe is None and not has_effect and not writes,
        has_slo=analyses.promises.concern(consume),
    )


def _is_safe_to_repeat(consume: Consume, cause: MessageCause, analyses: Analyses) -> bool:
    """Return whether the manifest shows that handling a message again, for this cause, does no harm."""
    may_have_undeclared_effects = only_reads(consume) and consume.spec.max_deliveries != 1
    # A message that is published again is a new one, so a limit on deliveries doesn't stop it.
    is_new_message = isinstance(cause, Restart | SecondCopy)
    is_safe = has_only_safe_effects(consume) if is_new_message else tolerates_duplicates(consume, analyses)
    return is_safe and not may_have_undeclared_effects


def _duplicates_despite_dedupe(consume: Consume, writes: list[Call], analyses: Analyses) -> Iterator[RepeatedMessage]:
    """Yield the repeated writes that the consumer's `dedupe` doesn't prevent."""
    uncovered = _writes_not_covered_by_dedupe(consume, writes)
    if consume.spec.dedupe == "natural":
        # `natural` declares all the work idempotent, so only a call that declares otherwise counts.
        uncovered = [write for write in writes if _contradicts_repeatable_work(write, uncovered)]
    if not uncovered or tolerates_duplicates(consume, analyses):
        return
    yield RepeatedMessage(
        at=consume,
        cause=repeat_of_message(consume, analyses),
        coverage=_coverage_of_message(consume, uncovered),
        harm=harm_of_writes(consume, uncovered),
        writes=tuple(uncovered),
        needs_key=tuple(uncovered),
    )


def _contradicts_repeatable_work(write: Call, uncovered: list[Call]) -> bool:
    """Return whether an unprotected write contradicts its consumer's claim to be idempotent (`dedupe: natural`).

    `uncovered` are the serious writes that saving the message ID wouldn't protect either.
    """
    if write.spec.idempotency is None:
        # The write itself declares nothing, so trust the claim unless it leads to a non-idempotent write.
        return write in uncovered and unsafe_write_behind(write) is not None
    if stays_in_a_store(write):
        return harm_of_call(write) is Harm.HARMFUL
    return write in uncovered


def _writes_not_covered_by_dedupe(consume: Consume, writes: list[Call]) -> list[Call]:
    """Return the serious writes that would be repeated after a crash before the message ID is saved."""
    serious = [write for write in writes if _needs_own_key(write, harm_of_writes(consume, [write]))]
    not_deduplicated_downstream = [write for write in serious if not keys_downstream(write)]
    # Writes that commit in one transaction with the message ID are safe.
    return beyond_saved_ids(not_deduplicated_downstream)


def _needs_own_key(write: Call, harm: Harm) -> bool:
    # Few email providers take an idempotency key, so a saved ID is the best option for a single notification.
    # With many, a failure halfway sends all the earlier ones again.
    is_notice = harm in (Harm.NOTICE, Harm.CRITICAL_NOTICE)
    return not harm.is_slight or (is_notice and fan_out_of(write) is not None)


def _coverage_of_message(consume: Consume, writes: list[Call]) -> Coverage:
    """Classify the consumer's protection against duplicates: insufficient, absent or not declared."""
    declared_without_key = [write for write in writes if _states_no_key(write)]
    if consume.spec.dedupe == NONE:
        return Coverage.ABSENT
    if declared_without_key and harm_of_writes(consume, declared_without_key) is Harm.HARMFUL:
        return Coverage.ABSENT
    # These writes are unprotected, so any protection that is declared for them isn't enough.
    if shortfall_of_dedupe(consume) or any(write.spec.idempotency not in (None, NONE) for write in writes):
        return Coverage.INSUFFICIENT
    if consume.spec.dedupe is not None and declared_without_key:
        return Coverage.INSUFFICIENT
    return Coverage.NOT_STATED


def _writes_of_jobs(consume: Consume) -> list[Call]:
    """Return the payments of retried jobs that have no idempotency key, and their writes that were found in code."""
    if not runs_jobs(consume) or consume.spec.dedupe == "natural":
        return []
    harm = harm_of_message(consume)
    job_writes = []
    for call in exposed_effects_of(consume):
        # A draft declares each job as an operation.
        if not call.operation or call.spec.idempotency is not None or _is_retried_in_code(call):
            continue
        is_payment = harm_of_call(call) is Harm.HARMFUL and harm is Harm.HARMFUL
        is_of_unknown_harm = harm_of_call(call) is Harm.UNKNOWN and harm >= Harm.UNKNOWN
        if (call.writes and is_payment) or (is_found_in_code(call) and is_of_unknown_harm):
            job_writes.append(call)
    return job_writes


def is_found_in_code(call: Call) -> bool:
    """Return whether the call is a write that was found in source code. Only these get an imported `description`."""
    return call.spec.description is not None and call.writes and call.has_imported("description")


def _is_retried_in_code(call: Call) -> bool:
    """Return whether a loop or a wrapper repeats a write that was found in code. That doesn't show that a job does."""
    return is_found_in_code(call) and call.spec.retries is not None


def _repeated_job_write(call: Call, consume: Consume) -> RepeatedCall:
    """Return the duplicate for a write that a retried background job makes without a stable idempotency key."""
    job = call.operation or ""  # a draft declares each job as an operation
    cause = JobRetry(job, reason=stated(call.caller.spec, "operations")[job].description or "it is retried")
    # The source was read, and shows that no stable key is passed.
    return RepeatedCall(call, cause, Coverage.ABSENT, harm_of_writes(consume, [call]))


def _states_other_harm_of_jobs(consume: Consume) -> bool:
    """Return whether the manifest declares a write or a harm for these jobs, other than `_writes_of_jobs`."""
    if consume.spec.dedupe or is_stated_harmful(consume):
        return True
    # An imported worker shares its whole application's configuration, so a call alone proves nothing.
    job_writes = _writes_of_jobs(consume)
    other_calls = (
        call for call in exposed_effects_of(consume) if call not in job_writes and not _is_retried_in_code(call)
    )
    return any(call.writes or harm_of_call(call) is not Harm.UNKNOWN for call in other_calls)
