"""Finds the writes that a second run of a job or timer repeats. No lock or instance count rules such a run out."""

from __future__ import annotations

from archlint.analysis.duplicates.causes import SecondStart
from archlint.analysis.duplicates.harm import Harm, harm_of_call, provider_write_behind
from archlint.analysis.duplicates.redelivery import redelivery_behind
from archlint.analysis.primitives.idempotency import skips_resent_messages
from archlint.analysis.primitives.unsafe_writes import is_sent_once
from archlint.analysis.requests.kinds import consumes_causing
from archlint.analysis.settings.protocols import HasMeasures
from archlint.system.elements import Call, Caller, External, Job


def second_start_of(call: Call, analyses: HasMeasures) -> SecondStart | None:
    """Return the second run that repeats the call, or None if there is none that matters."""
    runner = runner_of(call)
    # The consumer's own finding covers a message that is known to arrive twice.
    if runner is None or (runner is not call.caller and redelivery_behind(call, analyses)):
        return None
    return SecondStart(runner)


def runner_of(call: Call) -> Caller | None:
    """Return the job, or the service with a timer, whose runs make this call, if a duplicate can't be undone."""
    runner = call.caller if is_scheduled_call(call) else _publishing_job(call)
    return runner if runner is not None and _is_hard_to_undo(call) else None


def is_scheduled_call(call: Call) -> bool:
    """Return whether a job or a service's timer makes the call."""
    return isinstance(call.caller, Job) or (call.spec.every is not None and call.trigger == "timer")


def _publishing_job(call: Call) -> Job | None:
    """Return a job whose second run publishes messages that make a consumer repeat the call."""
    if call.caller.consumes:
        for consume in consumes_causing(call):
            if not consume.topic:
                continue
            for publish in consume.topic.publishers:
                # A publish that is declared as a call has its own finding.
                if not isinstance(publish.publisher, Job) or publish.call is not None:
                    continue
                if not is_sent_once(publish) and not skips_resent_messages(consume):
                    return publish.publisher
    return None


def _is_hard_to_undo(call: Call) -> bool:
    """Return whether a duplicate is known to be harmful, or reaches a provider and isn't known to be harmless."""
    harm = harm_of_call(call)
    if harm is Harm.HARMFUL:
        return True
    if harm < Harm.NOTICE:
        return False
    return any(isinstance(target, External) for target in call.targets) or provider_write_behind(call) is not None
