"""Follows a message from a consumer that only publishes to the consumers that write."""

from __future__ import annotations

from msgspec import Struct

from archlint.analysis.analyses import Analyses
from archlint.analysis.duplicates.detection import Duplicate, RepeatedMessage, duplicates_of_consume
from archlint.analysis.primitives.effects import publishes_of_message
from archlint.analysis.primitives.repeats import consumes_behind
from archlint.analysis.primitives.unsafe_writes import exposed_effects_of, has_only_safe_effects
from archlint.analysis.values import unless_undecided
from archlint.system.elements import Consume, stated


class WritesBehind(Struct, frozen=True):
    """The duplicates of the consumers that write what a relay passes on.

    `is_complete`: a second message can do no other harm, as each further consumer repeats its work safely.
    """

    duplicates: tuple[RepeatedMessage, ...] = ()
    is_complete: bool = False


def writes_behind_relay(duplicate: Duplicate, analyses: Analyses) -> WritesBehind:
    """Return the writes that count twice behind a consumer that only publishes; none for any other duplicate."""
    if not isinstance(duplicate, RepeatedMessage) or not _only_publishes(duplicate.at):
        return WritesBehind()
    last_consumes, is_complete = _last_consumes(duplicate.at)
    duplicates: list[RepeatedMessage] = []
    for consume in last_consumes:
        repeated_writes = _repeated_writes(consume, analyses)
        duplicates += repeated_writes
        is_complete = is_complete and bool(repeated_writes or _is_repeatable(consume))
    return WritesBehind(tuple(duplicates), is_complete)


def _only_publishes(consume: Consume) -> bool:
    has_other_effects = exposed_effects_of(consume) or stated(consume.consumer.spec, "stateful")
    is_harmful = "harmful" in (consume.spec.duplicates, stated(consume.consumer.spec, "duplicates"))
    return bool(publishes_of_message(consume)) and not has_other_effects and not is_harmful


def _last_consumes(relay: Consume) -> tuple[list[Consume], bool]:
    """Follow consumers that only republish. Return the final ones, and whether all chains end in this system."""
    reached = {relay: None}
    waiting = [relay]
    is_complete = True
    while waiting:
        for publish in publishes_of_message(waiting.pop()):
            consumes = list(consumes_behind(publish))
            own_consumes = [consume for consume in consumes if consume.system is relay.system]
            is_complete = is_complete and bool(consumes) and own_consumes == consumes
            waiting += (consume for consume in own_consumes if consume not in reached and _only_publishes(consume))
            reached.update(dict.fromkeys(own_consumes))
    return [consume for consume in reached if not _only_publishes(consume)], is_complete


def _repeated_writes(consume: Consume, analyses: Analyses) -> list[RepeatedMessage]:
    duplicates = []
    with unless_undecided():
        duplicates = list(duplicates_of_consume(consume, analyses))
    return [duplicate for duplicate in duplicates if isinstance(duplicate, RepeatedMessage) and duplicate.writes]


def _is_repeatable(consume: Consume) -> bool:
    """Return whether a second message is safe even with a new ID, which saved IDs do not recognise."""
    return consume.spec.dedupe == "natural" or has_only_safe_effects(consume)
