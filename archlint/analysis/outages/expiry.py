"""Answers that come too late: a fallback that starts after 6s does not help a caller that gives up after 5s."""

from __future__ import annotations

import sys
from collections.abc import Iterator

from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.load.paths import Entry
from archlint.analysis.load.retry_policy import try_limit
from archlint.analysis.outages.answers import Answers
from archlint.analysis.outages.cascade import Cascade, Figures, answers_after, delays_of
from archlint.analysis.outages.delays import NO_WAIT, Delays
from archlint.analysis.outages.workers import start_of
from archlint.analysis.values import Derived, Known
from archlint.records import dataclass
from archlint.system.elements import Call, Client, Component


@dataclass(frozen=True, slots=True)
class Expired:
    """A component takes up to `takes` seconds, and is waited for `limit`; `call` is None for the users of a flow.

    `share`: of the requests that it would still answer, those that are too late.
    """

    call: Call | None
    component: Component
    takes: float
    limit: float | None
    share: float


def in_time(figures: Figures, end: Cascade, entry: Entry, *, fully: bool = False) -> tuple[Answers, list[Expired]]:
    """The answers that reach the users of the entry while they still wait, and where others expire."""
    start, flow = start_of(entry)
    delays = delays_of(figures, end.answers, flow)
    expired = list(_expired(delays, end.answers, start))
    late = {one.call or entry: one.share for one in expired}
    return answers_after(figures, end.loss, end.refused, fully=fully, late=late), expired


def _expired(delays: Delays, answers: Answers, start: Component) -> Iterator[Expired]:
    waiting: list[tuple[Call | None, Component, float | None]] = [
        (call, call.targets[0], _seconds(try_limit(call))) for call in delays.of_call if len(call.targets) == 1
    ]
    for call, target, limit in (*waiting, (None, start, _of_users(start))):
        longest = sys.float_info.max / 2 if limit is None else limit
        over = {
            time: share for time, share in delays.of_component.get(target, NO_WAIT).items() if exceeds(time, longest)
        }
        if not over:
            continue
        # Requests that fail have waited too: they must not count twice.
        failing = answers.failing(target) if call is not None or delays.flow is None else answers.failing(delays.flow)
        if exceeds(sum(over.values()), failing):
            yield Expired(call, target, max(over), limit, min(1.0, (sum(over.values()) - failing) / (1 - failing)))


def _of_users(start: Component) -> float | None:
    """How long the most patient client waits."""
    calls = (edge.item for edge in start.incoming if isinstance(edge.source, Client))
    limits = [_seconds(try_limit(call)) for call in calls if isinstance(call, Call)]
    return None if None in limits else max(filter(None, limits), default=None)


def _seconds(limit: Derived[float]) -> float | None:
    return limit.value if isinstance(limit, Known) and limit.value < sys.float_info.max else None
