"""The released forms of why a call is sent again, and why a message is delivered again."""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.duplicates.causes import Hedge, Restart, Retry
from archlint.analysis.duplicates.redelivery import redelivering_technology
from archlint.analysis.duplicates.resending import resend_of
from archlint.manifest.absent import NotApplicable
from archlint.system.elements import Call, Topic


class Repetition(NamedTuple):
    hedged: bool = False
    after: tuple[str, ...] = ()
    restarted: bool = False


def repetition(call: Call) -> Repetition | None:
    """Return how the call is repeated, or None if that is unknown. Raises NotApplicable if it never is, or safely."""
    match resend_of(call):
        case Hedge():
            return Repetition(hedged=True)
        case Restart():
            return Repetition(restarted=True)
        case Retry(failures=failures):
            return Repetition(after=failures)
    if call.spec.retries is not None:
        raise NotApplicable
    return None


def delivered_again(topic: Topic | None) -> str:
    """Return the technology by whose default the topic delivers again; a declared `delivery` wins."""
    return redelivering_technology(topic, None if topic is None else topic.spec.delivery)
