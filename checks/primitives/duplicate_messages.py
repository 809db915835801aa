"""The texts of PRM070 and PRM072: a message for each cause of a duplicate, and a fix for each kind of target."""

from __future__ import annotations

import json
from collections.abc import Iterable

from msgspec.structs import replace

from archlint.analysis.duplicates.causes import (
    Conflict,
    Crash,
    Fallback,
    Handover,
    Hedge,
    JobRetry,
    ProviderSwitch,
    Redelivery,
    RepeatedWork,
    Resend,
    ResentRequest,
    Restart,
    Retry,
    SecondStart,
    Timer,
    is_technology_default,
)
from archlint.analysis.duplicates.detection import Coverage, Duplicate, RepeatedCall, RepeatedMessage, is_found_in_code
from archlint.analysis.duplicates.harm import Harm, harm_of_call, provider_write_behind
from archlint.analysis.duplicates.key_windows import window_of_provider
from archlint.analysis.duplicates.resending import default_of_retries, is_scheduled_function, resend_of, restart_of
from archlint.analysis.duplicates.resent_requests import repeated_runs
from archlint.analysis.operations.deploys import overlaps
from archlint.analysis.primitives.commits import has_transactions
from archlint.analysis.primitives.effects import stays_in_a_store
from archlint.analysis.primitives.guards import suggested_guard
from archlint.analysis.primitives.idempotency import (
    contradicting_write,
    keyed_write_nearby,
    needs_item_keys,
    shortfall_of_dedupe,
    takes_no_key,
    unsafe_write_behind,
)
from archlint.analysis.primitives.unsafe_writes import keys_downstream, only_reads
from archlint.analysis.protections import duplicates as gaps
from archlint.analysis.protections.model import Shortfall, assumed_by
from archlint.analysis.requests.kinds import consumes_causing, most_items
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.technology import behaves, goes_to_buckets, known_technology
from archlint.analysis.timing.retries import key_of
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.findings.assumed_harm import assume_duplicate_matters
from archlint.checks.fixes.alternatives import (
    ID_FROM_SENDER,
    disable_proxy_retries,
    item_key,
    key_edit,
    quoted_on_each,
    which_id,
    with_alternative,
)
from archlint.checks.primitives.intervals import show_every
from archlint.common.phrases import listed, listed_names
from archlint.fix import joined
from archlint.plugin import (
    NONE,
    Call,
    Component,
    Consume,
    External,
    Finding,
    Job,
    Publish,
    Related,
    Remedy,
    Trait,
    either,
    given,
    implied_edit,
    quoted_edit,
    show,
    stated,
)
from archlint.system.naming import name_element, name_targets
lazy from archlint.checks.fixes.schedulers import advise_leader_lock, cause_of_scheduled_write, serves_requests

_RESUME = (
    "record each write before sending it, skip recorded writes on a rerun, "
    "and alert on any with no recorded response (" + quoted_edit("idempotency: natural") + ")"
)
_EVERY_ATTEMPT = "on every attempt"
_KEEP_THE_PROVIDER = (
    "Record the chosen provider before each write, and send every retry to that provider. "
    "Declare one call per provider, each with its `share`."
)
_RESEND_NOUNS: dict[type[Resend], str] = {Retry: "retries", Hedge: "hedging", Restart: "restarts"}
_FAILURE_NOUNS = {"timeout": "timeout", "5xx": "5xx response", "reset": "connection reset", "conflict": "conflict"}
_GAPS_OF_DOWNSTREAM_WRITE = (
    gaps.UNSAFE_WRITE_BEHIND,
    gaps.KEY_NOT_SAVED,
    gaps.GUARD_IN_SEVERAL_STORES,
    gaps.QUORUMS_MISS,
    gaps.KEYS_IN_MEMORY,
    gaps.KEYS_ARE_EVICTED,
    gaps.KEYS_LOST_IN_FAILOVER,
)


def describe(duplicate: Duplicate) -> Finding:
    """Return the finding for a duplicate, without its severity."""
    finding = (
        _repeated_message_finding(duplicate)
        if isinstance(duplicate, RepeatedMessage)
        else _repeated_call_finding(duplicate)
    )
    shortfall_assumptions = assumed_by(duplicate.shortfall)
    return replace(
        finding,
        also_assumes=(
            *finding.also_assumes,
            *shortfall_assumptions,
            *_assumptions(duplicate),
            *_unstated_protections(duplicate),
            *_assumed_cause_of_write(duplicate),
        ),
        traits=finding.traits + _traits_of_harm(duplicate) + _traits_of_writes(duplicate),
    )


def _traits_of_writes(duplicate: Duplicate) -> tuple[Trait, ...]:
    """Return the duplicate-write trait if a write is repeated, and is worse than a repeated notification."""
    has_write = isinstance(duplicate, RepeatedCall) or bool(duplicate.writes)
    return (Trait.DUPLICATE_WRITE,) if has_write and duplicate.harm > Harm.NOTICE else ()


def _traits_of_harm(duplicate: Duplicate) -> tuple[Trait, ...]:
    """Return the trait that ranks the duplicate by what is known of its harm."""
    if duplicate.harm is Harm.HARMFUL:
        return (Trait.IRREVERSIBLE,)
    writes = duplicate.writes if isinstance(duplicate, RepeatedMessage) else (duplicate.at,)
    # Either no write is declared, or all writes go to providers where the effect of a duplicate is unknown.
    is_assumed = duplicate.harm is Harm.UNKNOWN and all(map(_may_do_no_harm, writes))
    return (Trait.ASSUMED_HARM,) if is_assumed else ()


def _may_do_no_harm(write: Call) -> bool:
    """Return whether the write goes to a provider for which neither key support nor a duplicate's harm is known."""
    return _is_provider_without_known_key(write) and harm_of_call(write) is Harm.UNKNOWN


def _assumed_cause_of_write(duplicate: Duplicate) -> tuple[str, ...]:
    """Return the assumption that the repeated call leads to a non-idempotent write in the service behind it.

    It is needed if that service handles both requests and messages, and doesn't say which of them cause the write.
    """
    write = unsafe_write_behind(duplicate.at) if isinstance(duplicate, RepeatedCall) else None
    if write is None or restriction_of(write):
        return ()
    handles_both = write.caller.consumes and write.caller.incoming_calls
    if not handles_both:
        return ()
    service = write.caller.label
    return (
        f"'{service}' writes to {name_targets(write)} for requests as well as messages. "
        "If it writes only for messages, list the topic under `in`",
    )


def _assumptions(duplicate: Duplicate) -> tuple[str, ...]:
    """Return what is assumed of the harm of the duplicate, where the manifest does not declare it."""
    if duplicate.coverage is Coverage.DOWNSTREAM and isinstance(duplicate, RepeatedCall):
        return (f"a duplicate has the same {listed_names(keys_downstream(duplicate.at))}, so consumers skip it",)
    if duplicate.harm is Harm.DISPOSABLE_DATA:
        return ("duplicates in this data are mostly harmless. If not, set `duplicates: harmful`",)
    if duplicate.harm is Harm.NOTICE and not isinstance(duplicate.cause, Timer):
        return ("a duplicate notification is mostly harmless. If not, set `duplicates: harmful`",)
    if duplicate.harm in (Harm.HARMLESS, Harm.HARMFUL):
        return ()
    if isinstance(duplicate, RepeatedMessage):
        return ("duplicate processing is harmful. If not, set `duplicates: harmless` on this `consumes` entry",)
    return assume_duplicate_matters(name_targets(duplicate.at))


def _unstated_protections(duplicate: Duplicate) -> tuple[str, ...]:
    """Return the assumption that another, idempotent write doesn't protect this one, or () if there is none.

    It would protect it by sharing its transaction, or as a guard: the caller stops when that write reports a duplicate
    key. The text says how to declare either.
    """
    writes = duplicate.writes if isinstance(duplicate, RepeatedMessage) else (duplicate.at,)
    if not writes or duplicate.coverage is Coverage.INSUFFICIENT:
        return ()  # nothing to protect, or a declared protection is known to fall short
    write = writes[0]
    if keyed := keyed_write_nearby(write):
        return (
            f"this write and the idempotent write to {name_targets(keyed)} commit separately. "
            "If not, list both as `steps` under `transactions`, with `protocol: local`",
        )
    is_repeated_work = isinstance(duplicate, RepeatedMessage) or isinstance(duplicate.cause, Restart | Timer)
    guard = suggested_guard(write) if is_repeated_work and duplicate.shortfall is None else None
    if guard is None:
        return ()
    return (
        f"'{write.caller.label}' continues when {name_targets(guard)} reports a duplicate key. If it stops, "
        "set `guard: true` on that call",
    )


def _merge_key(call: Call) -> str:
    """Return the key that merges all duplicates at one target into one finding."""
    return f"idempotency of {call.called}"


def _repeated_call_finding(duplicate: RepeatedCall) -> Finding:
    """Return the finding for a repeated write, worded for whatever repeats it.

    A `shortfall` is the reason why a declared protection doesn't work. Its fix replaces the general one.
    """
    call = duplicate.at
    shortfall = duplicate.shortfall
    match duplicate.cause:
        case Timer(handover=Handover()) | Restart(handover=Handover()) as run:
            finding = replace(_repeated_run_finding(call, run, shortfall), harm=_lower_harm_if_internal(duplicate))
        case Retry() | Hedge() | Restart() as resend:
            finding = _resent_call_finding(call, resend, shortfall)
        case Fallback() as fallback:
            finding = _fallback_finding(call, fallback, shortfall)
        case ProviderSwitch(repeat=repeat):
            finding = _provider_switch_finding(call, repeat, shortfall)
        case Conflict() as conflict:
            finding = _conflict_finding(call, conflict)
        case ResentRequest() as request:
            finding = replace(
                _resent_request_finding(call, request, shortfall), harm=_lower_harm_if_internal(duplicate)
            )
        case Timer(in_deploys=True) as timer:
            finding = _deploy_finding(call, timer, shortfall)
        case SecondStart() as start:
            finding = _second_start_finding(call, start, shortfall)
        case Timer() as timer:
            finding = replace(_timer_finding(call, timer, shortfall), harm=_lower_harm_if_internal(duplicate))
        case JobRetry() as retry:
            return _retried_job_finding(call, retry)  # each job is fixed at its own line
    unstated = "idempotency" if duplicate.coverage is Coverage.NOT_STATED else ""
    remedy = _fix_of_shortfall(call, shortfall) or finding.remedy
    return replace(finding, remedy=remedy, unstated=unstated, shares=(_merge_key(call), *finding.shares))


def _lower_harm_if_internal(duplicate: RepeatedCall) -> int | None:
    """Return harm 4 for a duplicate that stays inside the system, where it can be cleaned up.

    Return None, which keeps the check's own rating, if it reaches a vendor or is known to be harmful.
    """
    return None if duplicate.harm is Harm.HARMFUL or isinstance(duplicate.at.target, External) else 4


def _repeated_call_message(
    call: Call, event: str, shortfall: Shortfall | None, outcome: str = "may be applied twice"
) -> str:
    """Return the `event` that repeats a write, why nothing stops the duplicate, and the `outcome` for the write."""
    if shortfall is not None:
        return f"{event}. A write {outcome} because {shortfall.reason}"
    if call.spec.idempotency:
        return f"{event} with no idempotency key, so a write {outcome}"
    if is_found_in_code(call):
        return f"{event}. The call {call.spec.description}, so a write {outcome}"
    return f"{event}. The call doesn't set `idempotency`, so a write {outcome}"


def _fix_of_shortfall(call: Call, shortfall: Shortfall | None) -> Remedy:
    """Return the fix for a gap that an idempotency key on this call wouldn't close, or ""."""
    gap = None if shortfall is None else shortfall.gap
    if gap is gaps.SEVERAL_LEADERS:
        return either(
            f"Route all writes for a record to one leader of {name_targets(call)} (`replication.mode`)",
            "Make the write idempotent, for example with an upsert (" + quoted_edit("idempotency: natural") + ")",
        )
    if gap in _GAPS_OF_DOWNSTREAM_WRITE and (write := unsafe_write_behind(call)):
        return (
            f"Make {name_element(write)} idempotent. "
            + _use_a_key(write, _EVERY_ATTEMPT, "request_id")
            + f" {which_id(write)}."
        )
    if gap is gaps.OTHER_PROVIDER and len(call.targets) > 1 and not resend_of(call) and not call.has_fallback:
        return _KEEP_THE_PROVIDER
    if gap is gaps.GUARD_IS_NOT_STATED and (guard := suggested_guard(call)):
        return (
            f"Return early from '{call.caller.label}' when {name_targets(guard)} reports a duplicate key ("
            + quoted_edit("guard: true", guard)
            + f" on the call to {name_targets(guard)})."
        )
    if gap is gaps.LOCK_IS_LOST:
        return "Move the lock to a `store` that never evicts keys or loses acknowledged writes, such as etcd."
    if gap is gaps.HAS_FAILED:
        return "Fix the failed safeguard, test it, and record the test date in `proven`."
    return ""


def _is_provider_without_known_key(call: Call) -> bool:
    """Return whether the call goes to an external provider with no documented lifetime for idempotency keys."""
    return any(isinstance(target, External) for target in call.targets) and window_of_provider(call) is None


def _may_ignore_keys(call: Call) -> bool:
    """Return whether the call goes to a vendor whose support for idempotency keys is unknown."""
    return _is_provider_without_known_key(call) and not takes_no_key(call)


def _use_a_key(call: Call, when: str, name: str) -> Remedy:
    """Return advice to make the write idempotent, in the way that its target supports.

    `when` says when to reuse the key, such as "on every attempt". `name` is an example key for the manifest.
    """
    field = key_edit(call, name)
    natural = quoted_edit("idempotency: natural", call)
    target = name_targets(call)
    if takes_no_key(call):
        return (
            f"Reuse the same ID {when}. Mark it as sent before calling {target}, and skip marked IDs ("
            + natural
            + "). A crash between marking and sending loses that write."
        )
    if goes_to_buckets(call):
        return (
            f"Use the same ID as the object name {when}, so a duplicate only overwrites the object (" + natural + ")."
        )
    if _has_no_transactions(call):
        return f"Send the same record or batch ID {when}, and deduplicate on it in {target} (" + field + ")."
    if stays_in_a_store(call):
        return (
            f"Use the same idempotency key {when}, and store it atomically with the data. Reject repeats in {target} "
            "with a unique constraint or conditional write (" + field + ")."
        )
    if _may_ignore_keys(call):
        return f"If {target} supports idempotency keys, send the same key {when} (" + field + ")."
    if isinstance(call.target, External):
        return f"Send {target} the same idempotency key {when} (" + field + ")."
    return f"Send the same idempotency key {when}, and skip repeated keys in {target} (" + field + ")."


def _has_no_transactions(write: Call) -> bool:
    """Return whether the write goes only to datastores, none of which supports transactions."""
    return stays_in_a_store(write) and not any(map(has_transactions, write.targets))


def _advise_key_or_alternative(
    call: Call, when: str, name: str, other_way: Remedy, *, has_sender: bool = True
) -> Remedy:
    """Return advice to use an idempotency key, with `other_way` (lower case, no period) as the alternative."""
    use_key = _use_a_key(call, when, name)
    note = f" {which_id(call)}." if has_sender or needs_item_keys(call) else ""
    if _may_ignore_keys(call):
        # Offer a single alternative, because the provider, not the user, decides whether keys work.
        return use_key + note + " If keys aren't supported, " + other_way + "."
    return with_alternative(use_key + note, other_way)


def _fix_of_second_run(call: Call) -> Remedy:
    # An unsafe write downstream contradicts `idempotency: natural`, so that alternative wouldn't clear the finding.
    if unsafe_write_behind(call):
        return _use_a_key(call, "on every run", "record_id")
    return _advise_key_or_alternative(call, "on every run", "record_id", _RESUME, has_sender=False)


def _look_up_first(target: str) -> str:
    """Return the way to write only once to a provider that takes no key."""
    return f"query {target} first to see if the write already happened (`idempotency: natural` on the call)"


def _dedupe_field(consumes: Iterable[Consume]) -> str | None:
    """Return the field by which one of the consumers skips repeated messages, or None."""
    fields = (stated(consume.spec, "dedupe.by") for consume in consumes)
    return next((field for field in fields if field not in (None, NONE)), None)


def _resent_call_finding(call: Call, resend: Resend, shortfall: Shortfall | None) -> Finding:
    return Finding(
        at=call,
        field="idempotency",
        message=_repeated_call_message(call, _resend_phrase(call, resend), shortfall),
        summary=_duplicate_summary(_RESEND_NOUNS[type(resend)], call),
        remedy=_fix_of_resend(call, resend),
        assumes="" if isinstance(resend, Hedge) else resend.default,
        traits=default_trait_if(is_technology_default(resend)),
        caused_by=_shared_setting(call, resend),
    )


def _duplicate_summary(cause: str, call: Call) -> str:
    target = name_targets(call)
    return f"{cause} may duplicate writes to {target}"


def _fix_of_resend(call: Call, resend: Resend) -> Remedy:
    """Return the fix for a write that a retry, hedge or restart sends again: use a key, or stop resending."""
    stop_resending = _stop_resending(call, resend)
    if _is_provider_without_known_key(call) and harm_of_call(call) in (Harm.NOTICE, Harm.CRITICAL_NOTICE):
        return (
            "If a duplicate notification is worse than a lost one, "
            + stop_resending
            + ". Few notification providers support idempotency keys."
        )
    if isinstance(resend, Restart):
        # Without a restart, a person runs the failed job again, and the writes are repeated all the same.
        return _fix_of_second_run(call)
    message_id_field = _dedupe_field(consumes_causing(call))
    if message_id_field and not needs_item_keys(call):
        return _advise_key_or_alternative(
            call, f"(the message's '{message_id_field}') {_EVERY_ATTEMPT}", message_id_field, stop_resending
        )
    is_scheduled = isinstance(call.caller, Job) or call.trigger == "timer"
    return _advise_key_or_alternative(call, _EVERY_ATTEMPT, "request_id", stop_resending, has_sender=not is_scheduled)


def _resend_phrase(call: Call, resend: Resend) -> str:
    """Return the phrase that says when the caller sends the call again: by a hedge, a restart or a retry."""
    caller = call.caller.label
    requests = f"{'writes' if call.writes else 'calls'} to {name_targets(call)}"
    match resend:
        case Hedge():
            return f"When the first attempt is slow, '{caller}' sends hedged {requests}"
        case Restart():
            return f"When a failed run restarts, '{caller}' repeats its {requests}"
        case Retry() if is_found_in_code(call):  # the draft only approximates which failures are retried
            return f"'{caller}' retries {requests} that may have succeeded"
        case Retry(failures=()):
            return f"After any failure, '{caller}' retries {requests}"
        case Retry(failures=failures):
            nouns = [_FAILURE_NOUNS[failure] for failure in failures]
            return f"After a {listed(nouns, 'or')}, '{caller}' retries {requests}"


def _stop_resending(call: Call, resend: Resend) -> Remedy:
    """Return the instruction to turn this kind of resend off, in lower case and with no period."""
    match resend:
        case Hedge():
            return "disable hedging for this write (" + quoted_edit("hedge: none") + ")"
        case Retry(off=off) if off:
            return f"disable the SDK's retries (`{off}`) and declare " + quoted_edit("retries: none")
        case Restart(off=off) if off:
            return "don't restart failed runs (" + quoted_edit(f"settings: {{{off}}}") + ")"
        case Restart() if is_scheduled_function(call.caller):
            return "don't restart failed runs (" + quoted_edit("settings: {MaximumRetryAttempts: 0}") + ")"
        case Restart():
            return "don't restart failed runs (" + quoted_edit("restart: none") + ")"
        case Retry() if behaves(call.caller, "retries-lost-connections"):
            return disable_proxy_retries(quoted_edit("retries: none"))
        case Retry():
            return (
                "retry only when the connection can't be established (" + quoted_edit("retries: {on: [connect]}") + ")"
            )


def _shared_setting(call: Call, resend: Resend) -> Related | None:
    """Return the place of a setting that repeats several writes, such as a job's restart or default retries."""
    if isinstance(resend, Restart):
        return Related(resend.job, "restarts failed runs", "restart")
    if isinstance(resend, Retry) and (default := default_of_retries(call)) is not None:
        return Related(default, "retries every call", "retries")
    return None


def _fallback_finding(call: Call, fallback: Fallback, shortfall: Shortfall | None) -> Finding:
    """Return the finding for a write that both the target and its fallback may do."""
    target = name_targets(call)
    other = fallback.provider.label
    if fallback.resend is not None:
        sender = fallback.provider.short_label
        same_key = quoted_edit(f"key: {json.dumps(key_of(call))}", fallback.resend, under="idempotency")
        remedy = (
            f"Include the idempotency key in the message, and forward it from '{sender}' to {target} ("
            + same_key
            + " on that call)."
        )
    elif fallback.can_share_key:
        remedy = (
            f"Send the same idempotency key to {target} and '{other}' ("
            + key_edit(call, "request_id")
            + f"). {which_id(call)}."
        )
    else:
        providers = (
            quoted_edit(f"any_of: [{call.called}, {other}]") + implied_edit("to", "") + implied_edit("fallback", "")
        )
        remedy = (
            f"Fall back to '{other}' only when the write never reached {target}. Replace `to` and `fallback` with "
            + providers
            + " and "
            + quoted_edit("retries: {on: [connect]}")
            + "."
        )
    reason = "" if shortfall is None else f" because {shortfall.reason}"
    return Finding(
        at=call,
        field="fallback",
        message=(
            f"Writes from '{call.caller.label}' to {target} fall back to '{other}'. After a timeout, "
            f"both may apply the same write{reason}"
        ),
        summary=f"fallback to '{other}' may duplicate writes",
        remedy=remedy,
        key="fallback",
    )


def _provider_switch_finding(call: Call, repeat: Resend | RepeatedWork, shortfall: Shortfall | None) -> Finding:
    """Return the finding for a write that is sent again to another provider, which does not know its key."""
    caller = call.caller.label
    remedy: Remedy
    if isinstance(repeat, RepeatedWork):
        phrase = (
            f"When '{repeat.consume.name}' redelivers a message, '{caller}' repeats its write to {name_targets(call)}"
        )
        remedy = _KEEP_THE_PROVIDER
        assumes = repeat.default
    else:
        phrase = _resend_phrase(call, repeat)
        one_provider = (
            "Send every attempt of a write to the same provider. Declare one call per provider, each with its `share`"
        )
        remedy = either(one_provider, _stop_resending(call, repeat))
        assumes = ""
    return Finding(
        at=call,
        field="idempotency",
        message=_repeated_call_message(call, phrase, shortfall, "may be applied by two providers"),
        summary=f"'{caller}' may send one write to two providers",
        remedy=remedy,
        assumes=assumes,
        traits=default_trait_if(isinstance(repeat, RepeatedWork) and repeat.is_default),
    )


def _conflict_finding(call: Call, conflict: Conflict) -> Finding:
    """Return the finding for a write that runs again when a later call is retried after a conflict."""
    target = name_targets(call)
    store = name_targets(conflict.retried)
    rerun = (
        "The whole transaction reruns, so" if conflict.is_one_transaction else "If both calls are in one transaction,"
    )
    after_commit = f"write to {target} after the commit, and list that call after {store} in `calls`"
    return Finding(
        at=call,
        field="idempotency",
        message=(
            f"'{call.caller.label}' writes to {target}, then calls {store} and retries on conflict. "
            f"{rerun} the write to {target} may be applied twice"
        ),
        summary=_duplicate_summary("conflicts", call),
        remedy=_advise_key_or_alternative(call, _EVERY_ATTEMPT, "request_id", after_commit),
        related=(Related(conflict.retried, "is retried after a conflict", "retries"),),
        key="conflict",
    )


def _how_to_name_writers(call: Call) -> str:
    """Return the instruction to declare which flows make this write."""
    if call.may_read:
        return "split the call into a `read` and a `write`, and list the flows that write under `in`"
    return "list the flows that do in the call's `in` field"


def _resent_request_finding(call: Call, request: ResentRequest, shortfall: Shortfall | None) -> Finding:
    flow = request.flow
    target = name_targets(call)
    remedy = _use_a_key(call, "each time the request is retried", "request_id") + f" {which_id(call)}."
    if _may_ignore_keys(call):
        remedy += f" If keys aren't supported, {_look_up_first(target)}."
    event = f"When a request in the '{flow.label}' flow is retried, '{call.caller.label}' writes to {target} again"
    assumption = f"the '{flow.label}' flow makes this write. If not, {_how_to_name_writers(call)}"
    is_flow_assumed = not restriction_of(call) and len(call.system.flows) > 1
    return Finding(
        at=call,
        field="idempotency",
        message=_repeated_call_message(call, event, shortfall),
        summary=f"retrying '{flow.name}' may write to {target} twice",
        remedy=remedy,
        also_assumes=(assumption,) if is_flow_assumed else (),
        caused_by=Related(flow, "is retried by its sender", "retries"),
    )


def _timer_finding(call: Call, timer: Timer, shortfall: Shortfall | None) -> Finding:
    """Return the finding for a write that each instance of the caller makes on its own timer."""
    caller = call.caller
    remedy = _run_once(caller) + "."
    # An unsafe write downstream contradicts `idempotency: natural`.
    if unsafe_write_behind(call) is None:
        own_data = "Set " + quoted_edit("idempotency: natural") + " if each instance writes only its own data"
        remedy = with_alternative(remedy, own_data)
    times = show(timer.instances, "times") if shortfall is None else "more than once"
    runners = show(timer.instances, "processes" if timer.in_processes else "instances")
    when = "on every run" if timer.period is None else show_every(timer.period)
    event = f"Each of the {runners} of '{caller.label}' writes to {name_targets(call)} {when}"
    return Finding(
        at=call,
        field="idempotency",
        message=_repeated_call_message(call, event, shortfall, f"may be applied {times}"),
        assumes="each process starts its own timer" if timer.in_processes else "",
        summary=f"'{caller.label}' instances may duplicate scheduled writes",
        remedy=remedy,
        related=(
            Related(caller, "runs the timer in each instance", "processes" if timer.in_processes else "replicas"),
        ),
    )


def _run_once(runner: Component) -> Remedy:
    """Return the instruction, without a full stop, that leaves one instance to run the job or timer."""
    if isinstance(runner, Job):
        return "Run the job on only one machine (" + quoted_edit("replicas: 1", runner) + ")"
    return advise_leader_lock(runner)


def _repeated_run_finding(call: Call, run: Timer | Restart, shortfall: Shortfall | None) -> Finding:
    """Return the finding for a write that each run of another component's job or timer causes."""
    send = given(run.handover).send
    runner = send.owner
    work = f"publishes to '{send.name}'" if isinstance(send, Publish) else f"calls {name_targets(send)}"
    remedy = "Derive an ID from each record, not from its message. " + _use_a_key(call, "in every run", item_key(call))
    assumes = ""
    if isinstance(run, Restart):
        start = f"When a failed run restarts, '{runner.label}' {work} again"
        place = Related(runner, "restarts failed runs", "restart")
        assumes = run.default
    elif run.in_deploys:
        start = f"During a deploy, the old and the new instance of '{runner.label}' each {work}"
        place = Related(runner, "runs twice during a deploy", "deploy")
        assumes = "the timer fires while both instances run"
    else:
        runners = show(run.instances, "processes" if run.in_processes else "instances")
        start = f"Each of the {runners} of '{runner.label}' {work}"
        place = Related(runner, "runs the timer in each instance", "processes" if run.in_processes else "replicas")
    # One instance wouldn't end the restarts.
    is_restarted = isinstance(runner, Job) and restart_of(runner) is not None
    if not is_restarted:
        remedy = with_alternative(remedy, _run_once(runner))
    event = f"{start}, and '{call.caller.label}' writes to {name_targets(call)} each time"
    return Finding(
        at=call,
        field="idempotency",
        message=_repeated_call_message(call, event, shortfall, "may be applied more than once"),
        assumes=assumes,
        summary=_duplicate_summary(f"repeated '{runner.label}' runs", call),
        remedy=remedy,
        related=(place,),
        traits=default_trait_if(isinstance(run, Restart) and is_technology_default(run)),
        shares=(_merge_key(send),) if isinstance(send, Call) else (),
        key=f"runs of {runner.name}",
    )


def shared_key_finding(call: Call, key: str, fan_out: Call) -> Finding:
    """Return the finding for different writes that all have the key of their one message, request or run."""
    target = name_targets(call)
    count = show(most_items(fan_out))
    field = quoted_edit(f"idempotency: {{key: {item_key(call)}}}", call)
    return Finding(
        at=call,
        field="idempotency",
        message=(
            f"'{call.caller.label}' uses one '{key}' as the idempotency key of up to {count} different writes, "
            f"so {target} rejects or skips all but the first"
        ),
        summary=f"{count} writes to {target} share one idempotency key",
        assumes=f"all these writes have the same '{key}', judging by its name",
        remedy="Use a separate key for each item, such as its record ID, and keep it on every attempt (" + field + ").",
        key="shared key",
    )


def _deploy_finding(call: Call, timer: Timer, shortfall: Shortfall | None) -> Finding:
    """Return the finding for a write that the old and the new instance make on their timers during a deploy."""
    service = call.caller
    stop_first = "Stop the old instance first (" + quoted_edit("deploy: {strategy: recreate}", service) + ")"
    assumes = "the timer fires while both instances run"
    if not overlaps(service):
        assumes = "a deploy starts the new instance before stopping the old one, since `deploy` doesn't say otherwise"
    event = (
        f"During a deploy, the old and new instances of '{service.label}' both write to {name_targets(call)} "
        f"{show_every(given(timer.period))}"
    )
    return Finding(
        at=call,
        field="idempotency",
        message=_repeated_call_message(call, event, shortfall),
        assumes=assumes,
        summary=f"the '{service.label}' timer runs twice during a deploy",
        remedy=either(advise_leader_lock(service), "" if serves_requests(service) else stop_first),
        related=(Related(service, "runs twice during a deploy", "deploy"),),
    )


def _second_start_finding(call: Call, start: SecondStart, shortfall: Shortfall | None) -> Finding:
    """Return the finding for a write that is repeated when a job or timer runs a second time."""
    runner = start.runner.label
    target = name_targets(call)
    if isinstance(start.runner, Job):
        writer = "it" if start.runner is call.caller else f"'{call.caller.label}'"
        event = f"If '{runner}' is started twice, {writer} writes to {target} again"
        assumes = "an operator or the scheduler can start the job a second time"
        summary = f"starting '{runner}' twice duplicates a write to {target}"
    else:
        event = f"If the timer in '{runner}' repeats a run, it writes to {target} again"
        assumes = "a run can be repeated after a crash or restart, even with a lock or a single instance"
        summary = f"a repeated '{runner}' timer run duplicates a write to {target}"

    merge_keys = [cause_of_scheduled_write(call)]
    # A non-idempotent write further downstream shares the fix, and may explain the duplicate.
    if downstream_write := unsafe_write_behind(call):
        merge_keys.append(_merge_key(downstream_write))
        if call.spec.idempotency is None:
            shortfall = shortfall or contradicting_write(call)
    return Finding(
        at=call,
        field="idempotency",
        message=_repeated_call_message(call, event, shortfall, "is applied twice"),
        assumes=assumes,
        summary=summary,
        remedy=_fix_of_shortfall(call, shortfall) or _fix_of_second_run(call),
        shares=tuple(merge_keys),
    )


def _retried_job_finding(call: Call, retry: JobRetry) -> Finding:
    job = retry.job
    target = name_targets(call)
    technologies = filter(None, map(known_technology, call.targets))
    effect = "payment" if any(technology.duplicates == "harmful" for technology in technologies) else "write"
    remedy = "Pass an idempotency key derived from the record ID."
    if window := window_of_provider(call):
        remedy += f" Stop retrying within {show(window.amount, 's')}, because {target} expires the key after that."
    return Finding(
        at=call,
        field="idempotency",
        message=(
            f"The '{job}' job {call.spec.description or 'writes data'} in {target} without a stable idempotency key. "
            f"The job reruns after an error ({retry.reason}), so the {effect} may be made twice"
        ),
        summary=f"retrying '{job}' may duplicate a {effect}",
        remedy=remedy,
        related=(Related(call.caller, f"retries '{job}'", f"operations[{json.dumps(job)}]"),),
    )


def _repeated_message_finding(duplicate: RepeatedMessage) -> Finding:
    consume = duplicate.at
    consumer = consume.consumer.label
    cause = duplicate.cause
    return Finding(
        at=consume,
        field="dedupe",
        message=_redelivery_message(duplicate),
        summary=f"'{consumer}' may process a message twice",
        remedy=_fix_of_message(duplicate),
        unstated=_unstated_field(duplicate),
        assumes="" if isinstance(cause, Crash) else cause.default,
        traits=default_trait_if(is_technology_default(cause)),
        mistake=isinstance(cause, Redelivery) and bool(cause.refuted),
        related=tuple(Related(write, "needs an idempotency key", "idempotency") for write in duplicate.needs_key),
        shares=(f"dedupe of {consumer}", *map(_merge_key, duplicate.writes)),
    )


def _unstated_field(duplicate: RepeatedMessage) -> str:
    """Return the field that would declare protection against the duplicate, or "" if it is already declared."""
    if duplicate.coverage is not Coverage.NOT_STATED:
        return ""
    return "dedupe" if duplicate.at.spec.dedupe is None else "calls.*.idempotency"


def _redelivery_message(duplicate: RepeatedMessage) -> str:
    """Return why the consumer receives duplicates, why nothing stops them, and what it then does twice."""
    consume = duplicate.at
    consumer = f"'{consume.consumer.label}'"
    event = f"{consumer} sometimes receives duplicate messages from '{consume.name}'"
    lack = "has no deduplication" if consume.spec.dedupe else "doesn't set `dedupe`"
    outcome = _consequence(duplicate)
    problem = f"{lack}, so it {outcome}"
    if duplicate.shortfall is not None:
        problem = f"{outcome}, because {duplicate.shortfall.reason}"
    if duplicate.delivery_shortfall is not None:
        return f"{event}, because {duplicate.delivery_shortfall.reason}. {consumer} {problem}"
    return f"{event} and {problem}"


def _consequence(duplicate: RepeatedMessage) -> str:
    """Return the phrase that says which work a repeated message does twice."""
    if duplicate.writes:
        return f"may write to {_target_names(duplicate.writes)} twice"
    if only_reads(duplicate.at):
        return "may repeat any undeclared side effects (its declared calls are read-only)"
    return "may process a message twice"


def _fix_of_message(duplicate: RepeatedMessage) -> Remedy:
    """Return advice to deduplicate by message ID, to send idempotency keys where that isn't enough, or both."""
    if duplicate.writes and (fix := _fix_of_shortfall(duplicate.writes[0], duplicate.shortfall)):
        return fix

    # Writes in `needs_key` aren't covered by the consumer's own deduplication.
    store_writes = [write for write in duplicate.writes if stays_in_a_store(write) and write not in duplicate.needs_key]
    only_writes_stores = len(store_writes) == len(duplicate.writes)
    transactional_writes = [write for write in store_writes if not _has_no_transactions(write)]
    # Without transactions, a message ID can't be saved atomically with the data.
    if store_writes and only_writes_stores and not transactional_writes:
        identifier = "object's name" if all(map(goes_to_buckets, store_writes)) else "record's ID"
        return (
            f"Derive each {identifier} from the message, so {_target_names(store_writes)} can deduplicate it ("
            + quoted_edit("dedupe: natural")
            + f"). {ID_FROM_SENDER}."
        )

    steps: list[Remedy] = []
    if duplicate.needs_dedupe:
        steps.append(_advise_storing_message_ids(transactional_writes))
    if duplicate.needs_key:
        return joined(" ", [*steps, _keys_for_message(duplicate)])
    steps.append(f"{which_id(duplicate.writes[0]) if duplicate.writes else ID_FROM_SENDER}.")
    if only_writes_stores:
        return with_alternative(
            joined(" ", steps),
            "Make the handler idempotent, for example with an upsert (" + quoted_edit("dedupe: natural") + ")",
        )
    return joined(" ", steps)


def _advise_storing_message_ids(transactional_writes: list[Call]) -> Remedy:
    moment = "after processing"
    if transactional_writes:
        moment = f"in the same transaction as the write to {name_targets(transactional_writes[0])}"
    return (
        f"Store each message ID {moment}, and skip IDs you have already seen ("
        + quoted_edit("dedupe: {by: event_id}")
        + ")."
    )


def _keys_for_message(duplicate: RepeatedMessage) -> Remedy:
    """Return the advice to pass the ID of a message on as a key, and what to do if a provider takes none."""
    # Reuse the field that the consumer deduplicates by, unless that deduplication is flawed.
    sound_field = None if shortfall_of_dedupe(duplicate.at) else _dedupe_field([duplicate.at])
    key = sound_field or "event_id"
    # Each run of a job gives its message a new ID, so the key must then come from the record too.
    by_item = [write for write in duplicate.needs_key if needs_item_keys(write) or repeated_runs(write)]
    by_message = [write for write in duplicate.needs_key if write not in by_item]
    steps: list[Remedy] = []
    if keyed := [write for write in by_message if not takes_no_key(write)]:
        steps.append(
            f"Send the message ID to {_target_names(keyed)} as an idempotency key "
            "(" + quoted_on_each(f"idempotency: {{key: {key}}}", keyed) + " on the call)."
        )
    if keyless := list(filter(takes_no_key, by_message)):
        steps.append(
            f"Mark each message ID as sent before calling {_target_names(keyless)}, and skip marked IDs ("
            + quoted_on_each("idempotency: natural", keyless)
            + " on the call). A crash between marking and sending loses that write."
        )
    if by_message:
        steps.append(f"{ID_FROM_SENDER}.")
    behind = filter(None, map(provider_write_behind, duplicate.needs_key))
    by_item += (write for write in behind if most_items(write) > 1)
    steps += map(_key_for_each_item, dict.fromkeys(by_item))
    if doubtful := list(filter(_may_ignore_keys, duplicate.needs_key)):
        steps.append(f"If {_target_names(doubtful, 'or')} doesn't support idempotency keys, {_look_up_first('it')}.")
    return joined(" ", steps)


def _key_for_each_item(write: Call) -> Remedy:
    """Return the advice to give each item of a message its own key, or its own mark if the target takes no key."""
    target = name_targets(write)
    if takes_no_key(write):
        return (
            f"Mark each item as sent, by its recipient or record ID, before calling {target}, and skip marked items ("
            + quoted_edit("idempotency: natural", write)
            + " on the call). A crash between marking and sending loses that write."
        )
    return (
        f"Send {target} a separate idempotency key for each item, derived from its record ID ("
        + quoted_edit(f"idempotency: {{key: {item_key(write)}}}", write)
        + " on the call)."
    )


def _target_names(writes: Iterable[Call], conjunction: str = "and") -> str:
    return listed(list(dict.fromkeys(map(name_targets, writes))), conjunction)
