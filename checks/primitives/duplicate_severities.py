"""The severity of a duplicate, for PRM070 and PRM072. The page of each check shows the rows that can apply to it."""

from __future__ import annotations

from archlint.analysis.duplicates.causes import (
    Conflict,
    Fallback,
    JobRetry,
    ProviderSwitch,
    Redelivery,
    ResentRequest,
    Restart,
    Retry,
    SecondCopy,
    SecondStart,
    Timer,
)
from archlint.analysis.duplicates.detection import Coverage, Duplicate, RepeatedMessage
from archlint.analysis.duplicates.harm import Harm
from archlint.analysis.duplicates.redelivery import acknowledges_late, reads_twice
from archlint.analysis.primitives.unsafe_writes import only_reads
from archlint.analysis.protections.duplicates import GUARD_IS_NOT_STATED, LOCK_IS_LOST
from archlint.checks.findings.severity_tables import Grade, always
from archlint.plugin import ERROR, INFO, WARNING


def states_no_write(duplicate: Duplicate) -> bool:
    """Return whether a repeated message causes no declared write, and isn't known to be harmful."""
    return isinstance(duplicate, RepeatedMessage) and not duplicate.writes and duplicate.harm is not Harm.HARMFUL


def _only_reads(duplicate: Duplicate) -> bool:
    """Return whether the duplicate is a repeated message whose consumer only reads."""
    return isinstance(duplicate, RepeatedMessage) and only_reads(duplicate.at)


def _shows_no_sign_of_harm(duplicate: Duplicate) -> bool:
    """Return whether the duplicate is a repeated message with no declared write, protection or SLO."""
    if not isinstance(duplicate, RepeatedMessage) or duplicate.has_slo:
        return False
    return states_no_write(duplicate) and duplicate.coverage is Coverage.NOT_STATED


def _is_committed_first(duplicate: Duplicate) -> bool:
    """Return whether a message is redelivered only by default, to a consumer that commits before its work.

    The consumer must declare neither `max_deliveries` nor `dedupe: none`, and read each message once.
    """
    if not isinstance(duplicate, RepeatedMessage) or not isinstance(duplicate.cause, Redelivery):
        return False
    consume = duplicate.at
    expects_repeats = consume.spec.max_deliveries is not None or consume.spec.dedupe == "none" or reads_twice(consume)
    return acknowledges_late(consume) is False and bool(duplicate.cause.default) and not expects_repeats


def _is_notice_on_timer(duplicate: Duplicate) -> bool:
    """Return whether several instances send the same notification every time their timer fires."""
    is_in_every_run = isinstance(duplicate.cause, Timer) and not _needs_lost_lock(duplicate)
    return is_in_every_run and duplicate.harm in (Harm.NOTICE, Harm.CRITICAL_NOTICE)


def _needs_lost_lock(duplicate: Duplicate) -> bool:
    """Return whether a lock prevents the duplicate unless its store loses the lock."""
    return duplicate.shortfall is not None and duplicate.shortfall.gap is LOCK_IS_LOST


def _may_be_guarded(duplicate: Duplicate) -> bool:
    """Return whether another write could stop the duplicate, but isn't declared as `guard: true`."""
    return duplicate.shortfall is not None and duplicate.shortfall.gap is GUARD_IS_NOT_STATED


def _is_repeated_only_by_default(duplicate: Duplicate) -> bool:
    """Return whether the duplicate comes from a technology's default, such as SDK retries, not a declared value."""
    return isinstance(duplicate.cause, Retry | Restart | Redelivery | SecondCopy) and bool(duplicate.cause.default)


def _needs_rare_failure(duplicate: Duplicate) -> bool:
    """Return whether the duplicate needs a fallback, a switch of provider, a conflict or a lost lock to happen."""
    cause = duplicate.cause
    is_conflict = isinstance(cause, Conflict) or cause == Retry(failures=("conflict",))
    return is_conflict or isinstance(cause, Fallback | ProviderSwitch) or _needs_lost_lock(duplicate)


def _is_outside_repeat_of_unknown_harm(duplicate: Duplicate) -> bool:
    """Return whether a resent request or a timer causes the duplicate, and its harm is unknown."""
    return isinstance(duplicate.cause, ResentRequest | Timer) and duplicate.harm is Harm.UNKNOWN


SEVERITIES: tuple[Grade[Duplicate], ...] = (
    Grade(
        INFO,
        "`duplicates: harmless` is set",
        "the team accepts duplicates",
        lambda duplicate: duplicate.harm is Harm.HARMLESS,
    ),
    Grade(
        INFO,
        "the target holds disposable data",
        "a duplicate costs little",
        lambda duplicate: duplicate.harm is Harm.DISPOSABLE_DATA,
    ),
    Grade(
        INFO,
        "all of the target's consumers `dedupe` by the sender's key",
        "they skip the duplicate",
        lambda duplicate: duplicate.coverage is Coverage.DOWNSTREAM,
    ),
    Grade(
        INFO,
        "a later call retries on conflict, with no declared transaction",
        "this write may not be repeated",
        lambda duplicate: isinstance(duplicate.cause, Conflict) and not duplicate.cause.is_one_transaction,
    ),
    Grade(
        INFO,
        "the write repeats only if a job or timer repeats a run",
        "nothing declared does that",
        lambda duplicate: isinstance(duplicate.cause, SecondStart),
    ),
    Grade(
        INFO,
        "`commit: before-work` without `delivery`, `max_deliveries` or `dedupe: none`",
        "loss is more likely",
        _is_committed_first,
    ),
    Grade(
        INFO,
        "a job found in source code repeats a write, and the harm is unknown",
        "the job may never run",
        lambda duplicate: isinstance(duplicate.cause, JobRetry) and duplicate.harm is not Harm.HARMFUL,
    ),
    Grade(WARNING, "a timer sends a notification", "it is duplicated on every run", _is_notice_on_timer),
    Grade(
        WARNING,
        "a notification is sent in a critical context",
        "a duplicate may matter",
        lambda duplicate: duplicate.harm is Harm.CRITICAL_NOTICE,
    ),
    Grade(
        INFO,
        "any other notification",
        "losing it is worse than sending it twice",
        lambda duplicate: duplicate.harm is Harm.NOTICE,
    ),
    Grade(
        INFO,
        "no write, `dedupe` or SLO is declared",
        "there is no sign of harm",
        _shows_no_sign_of_harm,
        strict=ERROR,
    ),
    Grade(WARNING, "all declared calls are reads", "the consumer may have other side effects", _only_reads),
    Grade(
        WARNING,
        "a timer is duplicated only during a deploy",
        "it has to fire while instances overlap",
        lambda duplicate: isinstance(duplicate.cause, Timer) and duplicate.cause.in_deploys,
    ),
    Grade(
        WARNING,
        "the duplicate comes only from a default setting",
        "you may have changed it",
        _is_repeated_only_by_default,
    ),
    Grade(
        WARNING,
        "the cause is a fallback, provider switch, conflict or lost lock",
        "these are rare",
        _needs_rare_failure,
    ),
    Grade(
        WARNING,
        "the cause is a resent request or timer, and the harm is unknown",
        "most have little effect",
        _is_outside_repeat_of_unknown_harm,
    ),
    Grade(
        WARNING,
        "a job found in source code repeats a harmful write, such as a payment",
        "the job may never run",
        lambda duplicate: isinstance(duplicate.cause, JobRetry),
    ),
    Grade(
        WARNING,
        "an earlier write has an idempotency key, but `guard` is not set",
        "it may catch the duplicate",
        _may_be_guarded,
    ),
    Grade(
        WARNING,
        "the declared safeguard has a gap",
        "it catches only some duplicates",
        lambda duplicate: duplicate.coverage is Coverage.INSUFFICIENT,
    ),
    Grade(
        WARNING,
        "no safeguard is declared",
        "the code may still have one",
        lambda duplicate: duplicate.coverage is Coverage.NOT_STATED,
        strict=ERROR,
    ),
    Grade(ERROR, "the safeguard is `none`", "the write will be applied twice", always),
)
