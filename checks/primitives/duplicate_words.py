"""The texts of PRM070 and PRM072: a message for each cause of a duplicate, and a fix for each kind of target."""

from __future__ import annotations

import json
from collections.abc import Iterable

from archlint.analysis.duplicates.causes import (
    Conflict,
    Crash,
    Fallback,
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
from archlint.analysis.duplicates.detection import Coverage, Duplicate, RepeatedCall, RepeatedMessage
from archlint.analysis.duplicates.harm import Harm, harm_of_call
from archlint.analysis.duplicates.key_windows import window_of_provider
from archlint.analysis.duplicates.resending import default_of_retries, is_scheduled_function, resend_of
from archlint.analysis.operations.deploys import overlaps
from archlint.analysis.primitives.commits import has_transactions
from archlint.analysis.primitives.effects import stays_in_a_store
from archlint.analysis.primitives.guards import suggested_guard
from archlint.analysis.primitives.idempotency import (
    keyed_write_nearby,
    shortfall_of_dedupe,
    takes_no_key,
    unsafe_write_behind,
)
from archlint.analysis.primitives.unsafe_writes import keys_downstream, only_reads
from archlint.analysis.protections import duplicates as gaps
from archlint.analysis.protections.model import Shortfall, assumed_by
from archlint.analysis.requests.kinds import consumes_causing
from archlint.analysis.requests.units import restriction_of
from archlint.analysis.technology import keeps_objects
from archlint.analysis.timing.retries import key_of
from archlint.checks.alternatives import ID_FROM_SENDER, quoted_on_each, with_alternative
from archlint.checks.assumed_defaults import default_trait_if
from archlint.checks.assumed_harm import assume_duplicate_matters
from archlint.checks.scheduler_advice import advise_leader_lock, serves_requests
from archlint.checks.summaries import fitting
from archlint.fix import joined
from archlint.phrases import listed
from archlint.plugin import (
    NONE,
    Call,
    Consume,
    External,
    Finding,
    Job,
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
from archlint.records import replace

_RESUME = (
    "record each write before you send it, let a new run skip the recorded ones, "
    "and alert on a record without an answer (" + quoted_edit("idempotency: natural") + ")"
)
_SAME_FOR_EVERY_TRY = "an ID that is the same for every try"
_KEEP_THE_PROVIDER = (
    "Record which provider a write goes to before you send it, and send each repeat to the same one: "
    "state one call for each, with its `share`."
)
_OF_A_WRITE_BEHIND = (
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
    of_names = assumed_by(duplicate.shortfall)
    return replace(
        finding,
        also_assumes=(
            *finding.also_assumes,
            *of_names,
            *_assumptions(duplicate),
            *_unstated_protections(duplicate),
            *_assumed_cause_of_write(duplicate),
        ),
        traits=finding.traits + _traits_of_harm(duplicate),
    )


def _traits_of_harm(duplicate: Duplicate) -> tuple[Trait, ...]:
    """Return the trait that ranks the duplicate by what is known of its harm."""
    if duplicate.harm is Harm.HARMFUL:
        return (Trait.IRREVERSIBLE,)
    writes = duplicate.writes if isinstance(duplicate, RepeatedMessage) else (duplicate.at,)
    # No write is stated, or all go to providers of which nothing says what a second one does.
    is_assumed = duplicate.harm is Harm.UNKNOWN and all(map(_may_do_no_harm, writes))
    return (Trait.ASSUMED_HARM,) if is_assumed else ()


def _may_do_no_harm(write: Call) -> bool:
    return _is_provider_without_known_key(write) and harm_of_call(write) is Harm.UNKNOWN


def _assumed_cause_of_write(duplicate: Duplicate) -> tuple[str, ...]:
    """Return that the call is taken to cause an unsafe write of a service, which its messages alone may cause."""
    write = unsafe_write_behind(duplicate.at) if isinstance(duplicate, RepeatedCall) else None
    if write is None or restriction_of(write) or not write.caller.consumes or not write.caller.incoming_calls:
        return ()
    service = write.caller.label
    return (f"{service} writes to {write.called} for requests, not only for messages (else name the topic under `in`)",)


def _assumptions(duplicate: Duplicate) -> tuple[str, ...]:
    """Return what is assumed of the harm of the duplicate, where the manifest does not state it."""
    if duplicate.coverage is Coverage.DOWNSTREAM and isinstance(duplicate, RepeatedCall):
        return (f"both copies have the same {' and '.join(keys_downstream(duplicate.at))}, so consumers skip one",)
    if duplicate.harm is Harm.DISPOSABLE_DATA:
        return ("a second copy of this data does little harm (else state `duplicates: harmful`)",)
    if duplicate.harm is Harm.NOTICE and not isinstance(duplicate.cause, Timer):
        return ("a second notice does little harm (else state `duplicates: harmful`)",)
    if duplicate.harm in (Harm.HARMLESS, Harm.HARMFUL):
        return ()
    if isinstance(duplicate, RepeatedMessage):
        return ("work that is done twice does harm (else state `duplicates: harmless` in this item of `consumes`)",)
    return assume_duplicate_matters(duplicate.at.called)


def _unstated_protections(duplicate: Duplicate) -> tuple[str, ...]:
    """Return how to state the guard or the transaction that another write of the same work may be."""
    writes = duplicate.writes if isinstance(duplicate, RepeatedMessage) else (duplicate.at,)
    if not writes or duplicate.coverage is Coverage.INSUFFICIENT:
        return ()
    write = writes[0]
    if keyed := keyed_write_nearby(write):
        return (
            f"it commits apart from the keyed write to {keyed.called} "
            "(else list both as `steps` under `transactions`, with `protocol: local`)",
        )
    is_repeated_work = isinstance(duplicate, RepeatedMessage) or isinstance(duplicate.cause, Restart | Timer)
    guard = suggested_guard(write) if is_repeated_work and duplicate.shortfall is None else None
    if guard is None:
        return ()
    return (
        f"{write.caller.label} continues when {guard.called} knows the key (else state `guard: true` on that call)",
    )


def _shared_fix(call: Call) -> str:
    """Return the name under which all duplicates at one target are one finding."""
    return f"idempotency of {call.called}"


def _repeated_call_finding(duplicate: RepeatedCall) -> Finding:
    call = duplicate.at
    lack = _missing_protection(duplicate)
    match duplicate.cause:
        case Retry() | Hedge() | Restart() as resend:
            finding = _resent_call_finding(call, resend, lack)
        case Fallback() as fallback:
            finding = _fallback_finding(call, fallback, duplicate.shortfall)
        case ProviderSwitch(repeat=repeat):
            finding = _provider_switch_finding(call, repeat, lack)
        case Conflict() as conflict:
            finding = _conflict_finding(call, conflict)
        case ResentRequest() as request:
            finding = replace(_resent_request_finding(call, request, lack), harm=_rank_of_outside_repeat(duplicate))
        case Timer(in_deploys=True) as timer:
            finding = _deploy_finding(call, timer, lack)
        case SecondStart():
            finding = _second_start_finding(call, lack)
        case Timer() as timer:
            finding = replace(
                _timer_finding(call, timer, duplicate.shortfall, lack), harm=_rank_of_outside_repeat(duplicate)
            )
        case JobRetry() as retry:
            return _retried_job_finding(call, retry)  # each job is fixed at its own line
    unstated = "idempotency" if duplicate.coverage is Coverage.NOT_STATED else ""
    remedy = _fix_of_shortfall(call, duplicate.shortfall) or finding.remedy
    return replace(finding, remedy=remedy, unstated=unstated, shares=(_shared_fix(call),))


def _rank_of_outside_repeat(duplicate: RepeatedCall) -> int | None:
    """Return a lower `Finding.harm` for a duplicate that stays in the system, where it can be repaired."""
    return None if duplicate.harm is Harm.HARMFUL or isinstance(duplicate.at.target, External) else 4


def _missing_protection(duplicate: RepeatedCall) -> str:
    """Return the phrase which says why the stated protection falls short, or that there is none."""
    if duplicate.shortfall is not None:
        return duplicate.shortfall.reason
    return "nothing detects the duplicate" if duplicate.at.spec.idempotency else "the call states no `idempotency`"


def _fix_of_shortfall(call: Call, shortfall: Shortfall | None) -> Remedy:
    """Return the Fix for a protection that a key on this call would not mend, or ""."""
    gap = None if shortfall is None else shortfall.gap
    if gap is gaps.SEVERAL_LEADERS:
        return either(
            f"Let one leader of {call.called} take all writes of a record (`replication.mode`)",
            "Make the write repeatable, as an upsert is (" + quoted_edit("idempotency: natural") + ")",
        )
    if gap in _OF_A_WRITE_BEHIND and (write := unsafe_write_behind(call)):
        return (
            f"Protect the write {write.label}. "
            + _use_a_key(write, _SAME_FOR_EVERY_TRY, "request_id")
            + f" {ID_FROM_SENDER}."
        )
    if gap is gaps.OTHER_PROVIDER and len(call.targets) > 1 and not resend_of(call) and not call.has_fallback:
        return _KEEP_THE_PROVIDER
    if gap is gaps.GUARD_IS_NOT_STATED and (guard := suggested_guard(call)):
        return (
            f"Let {call.caller.label} stop when {guard.called} knows the key, and state that on its call to "
            f"{guard.called} (" + quoted_edit("guard: true", guard) + ")."
        )
    if gap is gaps.LOCK_IS_LOST:
        return "Keep the lock in a `store` that evicts nothing and loses no acknowledged write, such as etcd."
    if gap is gaps.HAS_FAILED:
        return "Repair it, test it, and state the date of that test as `proven`."
    return ""


def _is_provider_without_known_key(call: Call) -> bool:
    return any(isinstance(target, External) for target in call.targets) and window_of_provider(call) is None


def _may_ignore_keys(call: Call) -> bool:
    """Return whether the call goes to a provider of which it is not known whether it honours idempotency keys."""
    return _is_provider_without_known_key(call) and not takes_no_key(call)


def _use_a_key(call: Call, key: str, name: str) -> Remedy:
    """Return the Fix for a write: `key` says in words what identifies it, `name` is an example for the manifest."""
    field = quoted_edit(f"idempotency: {{key: {name}}}", call)
    if takes_no_key(call):
        return (
            f"Record {key} before the write, and send none that is recorded ("
            + quoted_edit("idempotency: natural", call)
            + ")."
        )
    if call.targets and all(map(keeps_objects, call.targets)):
        natural = quoted_edit("idempotency: natural", call)
        return f"Name the object by {key}, so that a second write only overwrites it (" + natural + ")."
    if _has_no_transactions(call):
        return f"Give the record or batch {key}, and let {call.called} keep only one with that ID (" + field + ")."
    if stays_in_a_store(call):
        return (
            f"Save {key} in the same write, and let {call.called} refuse that ID a second time, "
            "by a unique key or a conditional write (" + field + ")."
        )
    if _may_ignore_keys(call):
        return f"If {call.called} honours idempotency keys, send {key} as the key (" + field + ")."
    if isinstance(call.target, External):
        return f"Send {call.called} {key} as an idempotency key (" + field + ")."
    return f"Send {key} with the write, and let {call.called} skip an ID that it has seen (" + field + ")."


def _has_no_transactions(write: Call) -> bool:
    return stays_in_a_store(write) and not any(map(has_transactions, write.targets))


def _key_or_else(call: Call, key: str, name: str, other_way: Remedy, *, has_sender: bool = True) -> Remedy:
    """Return the Fix that uses a key, followed by another way, which starts in lower case and has no period."""
    use_key = _use_a_key(call, key, name)
    note = f" {ID_FROM_SENDER}." if has_sender else ""
    if _may_ignore_keys(call):
        # One alternative: whether a key helps is not a choice.
        return use_key + " If not, " + other_way + "." + note
    return with_alternative(use_key + note, other_way)


def _fix_of_second_run(call: Call) -> Remedy:
    return _key_or_else(call, "an ID that is the same in every run", "record_id", _RESUME, has_sender=False)


def _look_up_first(target: str) -> str:
    """Return the way to write only once to a provider that takes no key."""
    return f"first ask {target} whether the write is already done (`idempotency: natural` on the call)"


def _saved_id(consumes: Iterable[Consume]) -> str | None:
    """Return the field by which one of the consumers skips repeated messages, or None."""
    fields = (stated(consume.spec, "dedupe.by") for consume in consumes)
    return next((field for field in fields if field not in (None, NONE)), None)


def _resent_call_finding(call: Call, resend: Resend, lack: str) -> Finding:
    caller = call.caller.label
    target = call.called
    return Finding(
        at=call,
        field="idempotency",
        message=f"{_resend_phrase(call, resend)}, and {lack}: {target} may do it twice",
        summary=f"{target} may do the same write of {caller} twice",
        remedy=_fix_of_resend(call, resend),
        assumes="" if isinstance(resend, Hedge) else resend.default,
        traits=default_trait_if(is_technology_default(resend)),
        caused_by=_shared_setting(call, resend),
    )


def _fix_of_resend(call: Call, resend: Resend) -> Remedy:
    stop = _stop_resending(call, resend)
    if _is_provider_without_known_key(call) and harm_of_call(call) in (Harm.NOTICE, Harm.CRITICAL_NOTICE):
        return (
            "If a second notice is worse than a lost one, "
            + stop
            + ". Few providers of notices take an idempotency key."
        )
    if isinstance(resend, Restart):
        # Without a restart, a person runs the failed job again, and the writes are repeated all the same.
        return _fix_of_second_run(call)
    if saved_id := _saved_id(consumes_causing(call)):
        return _key_or_else(call, f"the {saved_id} of the message", saved_id, stop)
    is_scheduled = isinstance(call.caller, Job) or call.trigger == "timer"
    return _key_or_else(call, _SAME_FOR_EVERY_TRY, "request_id", stop, has_sender=not is_scheduled)


def _resend_phrase(call: Call, resend: Resend) -> str:
    """Return the phrase that says when the caller sends the call again: by a hedge, a restart or a retry."""
    caller = call.caller.label
    request = f"{'a write' if call.writes else 'a call'} to {call.called}"
    match resend:
        case Hedge():
            return f"{caller} sends {request} again when the first is slow"
        case Restart():
            return f"{caller} repeats {request} when a failed run starts again"
        case Retry(failures=()):
            return f"{caller} retries {request} after any failure"
        case Retry(failures=failures):
            return f"{caller} retries {request} after failures ({', '.join(failures)})"


def _stop_resending(call: Call, resend: Resend) -> Remedy:
    """Return the instruction to turn this kind of resend off, in lower case and with no period."""
    match resend:
        case Hedge():
            return "send each write only once (" + quoted_edit("hedge: none") + ")"
        case Retry(off=off) if off:
            return f"turn off the retries of the SDK (`{off}`), and state " + quoted_edit("retries: none")
        case Restart(off=off) if off:
            return "let no failed run start again (" + quoted_edit(f"settings: {{{off}}}") + ")"
        case Restart() if is_scheduled_function(call.caller):
            return "let no failed run start again (" + quoted_edit("settings: {MaximumRetryAttempts: 0}") + ")"
        case Restart():
            return "let no failed run start again (" + quoted_edit("restart: none") + ")"
        case Retry():
            return "retry only what never arrived (" + quoted_edit("retries: {on: [connect]}") + ")"


def _shared_setting(call: Call, resend: Resend) -> Related | None:
    """Return the place of a setting that repeats several writes, such as a job's restart or default retries."""
    if isinstance(resend, Restart):
        return Related(resend.job, "starts a failed run again", "restart")
    if isinstance(resend, Retry) and (default := default_of_retries(call)) is not None:
        return Related(default, "retries every call", "retries")
    return None


def _fallback_finding(call: Call, fallback: Fallback, shortfall: Shortfall | None) -> Finding:
    """Return the finding for a write that both the target and its fallback may do."""
    target = call.called
    other = fallback.provider.label
    if fallback.resend is not None:
        sender = fallback.provider.short_label
        same_key = quoted_edit(f"key: {json.dumps(key_of(call))}", fallback.resend, under="idempotency")
        remedy = f"Put the key into the message, and let {sender} send it to {target} (" + same_key + " on its call)."
    elif fallback.can_share_key:
        remedy = (
            f"Send {target} and {other} the same idempotency key ("
            + quoted_edit("idempotency: {key: request_id}")
            + f"). {ID_FROM_SENDER}."
        )
    else:
        providers = quoted_edit(f"any_of: [{target}, {other}]") + implied_edit("to", "") + implied_edit("fallback", "")
        remedy = (
            f"Give {other} only the writes that never reached {target}: replace `to` and `fallback` by "
            + providers
            + " with "
            + quoted_edit("retries: {on: [connect]}")
            + "."
        )
    reason = "" if shortfall is None else f", and {shortfall.reason}"
    return Finding(
        at=call,
        field="fallback",
        message=f"{call.label} is a write that falls back to {other}{reason}: after a timeout, both may do it",
        summary=f"{target} and {other} may both do one write",
        remedy=remedy,
        key="fallback",
    )


def _provider_switch_finding(call: Call, repeat: Resend | RepeatedWork, lack: str) -> Finding:
    """Return the finding for a write that is sent again to another provider, which does not know its key."""
    caller = call.caller.label
    remedy: Remedy
    if isinstance(repeat, RepeatedWork):
        phrase = f"{caller} repeats a write to {call.called} when it gets a message of {repeat.consume.name} again"
        remedy = _KEEP_THE_PROVIDER
        assumes = repeat.default
    else:
        phrase = _resend_phrase(call, repeat)
        one_provider = "Send all tries of a write to the same provider: state one call for each, with its `share`"
        remedy = either(one_provider, _stop_resending(call, repeat))
        assumes = ""
    return Finding(
        at=call,
        field="idempotency",
        message=f"{phrase}, and {lack}: two of them may do it",
        summary=f"two providers may do one write of {caller}",
        remedy=remedy,
        assumes=assumes,
        traits=default_trait_if(isinstance(repeat, RepeatedWork) and repeat.is_default),
    )


def _conflict_finding(call: Call, conflict: Conflict) -> Finding:
    """Return the finding for a write that runs again when a later call is retried after a conflict."""
    target = call.called
    store = conflict.retried.called
    rerun = "the transaction runs again, and" if conflict.is_one_transaction else "if one transaction holds both,"
    after_commit = f"write to {target} after the commit, and list it after {store} in `calls`"
    return Finding(
        at=call,
        field="idempotency",
        message=(
            f"{call.caller.label} writes to {target}, then retries {store} after a conflict: "
            f"{rerun} {target} may do it twice"
        ),
        summary=f"a conflict in {store} may repeat a write to {target}",
        remedy=_key_or_else(call, _SAME_FOR_EVERY_TRY, "request_id", after_commit),
        related=(Related(conflict.retried, "is retried after a conflict", "retries"),),
        key="conflict",
    )


def _how_to_name_writers(call: Call) -> str:
    if call.may_read:
        return "split the call into a `read` and a `write`, and list the flows that write under `in`"
    return "list the flows that do, under `in` of the call"


def _resent_request_finding(call: Call, request: ResentRequest, lack: str) -> Finding:
    flow = request.flow
    target = call.called
    remedy = _use_a_key(call, "an ID that the original sender repeats with the request", "request_id")
    if _may_ignore_keys(call):
        remedy += f" If not, {_look_up_first(target)}."
    assumption = f"{flow.label} makes this write (else {_how_to_name_writers(call)})"
    is_flow_assumed = not restriction_of(call) and len(call.system.flows) > 1
    return Finding(
        at=call,
        field="idempotency",
        message=(
            f"When a request of {flow.label} is sent again, {call.caller.label} writes to {target} again, "
            f"and {lack}: {target} may do it twice"
        ),
        summary=fitting(f"a repeat of {flow.name} writes to {target} twice", f"{target} may write twice"),
        remedy=remedy,
        also_assumes=(assumption,) if is_flow_assumed else (),
        caused_by=Related(flow, "is sent again", "retries"),
    )


def _timer_finding(call: Call, timer: Timer, shortfall: Shortfall | None, lack: str) -> Finding:
    """Return the finding for a write that each instance of the caller makes on its own timer."""
    caller = call.caller
    one_runner: Remedy
    if isinstance(caller, Job):
        one_runner = "Start the job on one machine only (" + quoted_edit("replicas: 1", caller) + ")."
    else:
        one_runner = advise_leader_lock(caller) + "."
    times = show(timer.instances, "times") if shortfall is None else "more than once"
    runners = show(timer.instances, "processes" if timer.in_processes else "instances")
    when = "at each start" if timer.period is None else f"every {show(timer.period, 's')}"
    return Finding(
        at=call,
        field="idempotency",
        message=(
            f"Each of the {runners} of {caller.label} writes to {call.called} {when}, "
            f"and {lack}: {call.called} may do it {times}"
        ),
        assumes="each process starts its own timer" if timer.in_processes else "",
        summary=fitting(
            f"each instance of {caller.label} writes to {call.called}", f"the timer of {caller.label} runs twice"
        ),
        remedy=with_alternative(
            one_runner, "If each instance writes only its own data, state " + quoted_edit("idempotency: natural")
        ),
        related=(
            Related(caller, "runs the timer in each instance", "processes" if timer.in_processes else "replicas"),
        ),
    )


def _deploy_finding(call: Call, timer: Timer, lack: str) -> Finding:
    """Return the finding for a write that the old and the new instance make on their timers during a deploy."""
    service = call.caller
    stop_first = "Stop the old instance first (" + quoted_edit("deploy: {strategy: recreate}", service) + ")"
    assumes = "the timer fires while both instances run"
    if not overlaps(service):
        assumes = "a deploy starts the new instance before the old one stops, as `deploy` does not say otherwise"
    return Finding(
        at=call,
        field="idempotency",
        message=(
            f"During a deploy, the old and the new instance of {service.label} both write to {call.called} "
            f"every {show(given(timer.period), 's')}, and {lack}: {call.called} may do it twice"
        ),
        assumes=assumes,
        summary=fitting(f"the timer of {service.label} runs twice in a deploy", "a timer runs twice in a deploy"),
        remedy=either(advise_leader_lock(service), "" if serves_requests(service) else stop_first),
        related=(Related(service, "runs twice during a deploy", "deploy"),),
    )


def _second_start_finding(call: Call, lack: str) -> Finding:
    job = call.caller.label
    return Finding(
        at=call,
        field="idempotency",
        message=f"If {job} is started twice, it writes to {call.called} again, and {lack}: {call.called} does it twice",
        assumes="an operator or the scheduler can start the job a second time",
        summary=fitting(f"a second start of {job} repeats a write", "a second start repeats a write"),
        remedy=_fix_of_second_run(call),
    )


def _retried_job_finding(call: Call, retry: JobRetry) -> Finding:
    job = retry.job
    remedy = "Pass an `idempotency_key` that is made from the ID of the record."
    if window := window_of_provider(call):
        remedy += f" End the retries within {show(window.amount, 's')}: after that, {call.called} forgets the key."
    return Finding(
        at=call,
        field="idempotency",
        message=(
            f"The job {job} {call.spec.description or 'writes'} at {call.called} without a stable idempotency key, "
            f"and runs again after an error ({retry.reason}): {call.called} may do it twice"
        ),
        summary=fitting(f"{job} may pay twice", "a retried job may pay twice"),
        remedy=remedy,
        related=(Related(call.caller, f"retries {job}", f"operations[{json.dumps(job)}]"),),
    )


def _repeated_message_finding(duplicate: RepeatedMessage) -> Finding:
    consume = duplicate.at
    consumer = consume.consumer.label
    cause = duplicate.cause
    return Finding(
        at=consume,
        field="dedupe",
        message=f"{_redelivery_phrase(duplicate)}, and {_missing_dedupe(duplicate)}: {_consequence(duplicate)}",
        summary=f"{consumer} may process {consume.name} messages twice",
        remedy=_fix_of_message(duplicate),
        unstated=_unstated_field(duplicate),
        assumes="" if isinstance(cause, Crash) else cause.default,
        traits=default_trait_if(is_technology_default(cause)),
        mistake=isinstance(cause, Redelivery) and bool(cause.refuted),
        related=tuple(Related(write, "needs a key", "idempotency") for write in duplicate.needs_key),
        shares=(f"dedupe of {consumer}", *map(_shared_fix, duplicate.writes)),
    )


def _unstated_field(duplicate: RepeatedMessage) -> str:
    """Return the field that would state the protection against the duplicate, or "" if the protection is stated."""
    if duplicate.coverage is not Coverage.NOT_STATED:
        return ""
    return "dedupe" if duplicate.at.spec.dedupe is None else "calls.*.idempotency"


def _redelivery_phrase(duplicate: RepeatedMessage) -> str:
    """Return the phrase which says that the consumer gets messages more than once, and why."""
    consume = duplicate.at
    gets_twice = f"{consume.consumer.label} gets some messages of {consume.name} more than once"
    shortfall = duplicate.delivery_shortfall
    return gets_twice if shortfall is None else f"{gets_twice} ({shortfall.reason})"


def _missing_dedupe(duplicate: RepeatedMessage) -> str:
    """Return the phrase that says why the consumer's `dedupe` does not stop the duplicate."""
    if duplicate.shortfall is not None:
        return duplicate.shortfall.reason
    return "nothing detects the duplicates" if duplicate.at.spec.dedupe else "states no `dedupe`"


def _consequence(duplicate: RepeatedMessage) -> str:
    """Return the phrase that says which work a repeated message does twice."""
    if duplicate.writes:
        return f"{_target_names(duplicate.writes)} may do the same write twice"
    if only_reads(duplicate.at):
        return "its stated calls only read, but other work may be done twice"
    return "its work may be done twice"


def _fix_of_message(duplicate: RepeatedMessage) -> Remedy:
    """Return the fix for a repeated message: saved IDs, a key for the writes that these do not protect, or both."""
    if duplicate.writes and (fix := _fix_of_shortfall(duplicate.writes[0], duplicate.shortfall)):
        return fix
    steps: list[Remedy] = []
    stored = [write for write in duplicate.writes if stays_in_a_store(write) and write not in duplicate.needs_key]
    atomic = [write for write in stored if not _has_no_transactions(write)]
    if stored and not atomic and len(stored) == len(duplicate.writes):
        return (
            f"Take the ID of what is written from the message, so that {_target_names(stored)} can keep it only once ("
            + quoted_edit("dedupe: natural")
            + f"). {ID_FROM_SENDER}."
        )
    if duplicate.needs_dedupe:
        moment = f"in the same transaction as the write to {atomic[0].called}" if atomic else "when its work is done"
        steps.append(
            f"Save the ID of each message {moment}, and skip known IDs (" + quoted_edit("dedupe: {by: event_id}") + ")."
        )
    if duplicate.needs_key:
        steps.append(_keys_for_message(duplicate))
    steps.append(f"{ID_FROM_SENDER}.")
    if not duplicate.needs_key and len(stored) == len(duplicate.writes):
        return with_alternative(
            joined(" ", steps), "Make the work repeatable, as an upsert is (" + quoted_edit("dedupe: natural") + ")"
        )
    return joined(" ", steps)


def _keys_for_message(duplicate: RepeatedMessage) -> Remedy:
    """Return the advice to pass the ID of a message on as a key, and what to do if a provider takes none."""
    key = "event_id" if shortfall_of_dedupe(duplicate.at) else _saved_id([duplicate.at]) or "event_id"
    steps: list[Remedy] = []
    if keyed := [write for write in duplicate.needs_key if not takes_no_key(write)]:
        steps.append(
            f"Send the ID of the message to {_target_names(keyed)} as an idempotency key "
            "(" + quoted_on_each(f"idempotency: {{key: {key}}}", keyed) + " on the call)."
        )
    if doubtful := list(filter(_may_ignore_keys, keyed)):
        steps.append(f"If {_target_names(doubtful, 'or')} honours no key, {_look_up_first('it')}.")
    if keyless := list(filter(takes_no_key, duplicate.needs_key)):
        steps.append(
            f"Record the ID of the message before the write to {_target_names(keyless)}, and send none that is "
            "recorded (" + quoted_on_each("idempotency: natural", keyless) + " on the call)."
        )
    return joined(" ", steps)


def _target_names(writes: Iterable[Call], conjunction: str = "and") -> str:
    return listed(list(dict.fromkeys(write.called for write in writes)), conjunction)
