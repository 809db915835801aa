"""Finds answers that come too late: a fallback after 6s does not help a caller that gives up after 5s."""

from __future__ import annotations

import math
import sys
from collections import ChainMap
from collections.abc import Iterable, Iterator, Mapping

from msgspec import Struct

from archlint.analysis.cascades.answers import FailureRates
from archlint.analysis.cascades.cascade import Cascade, OutageModel, answers_after, delays_in
from archlint.analysis.cascades.delays import Delays
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.requests.paths import Entry
from archlint.analysis.timing.proxies import annotated_wait, longest_wait
from archlint.analysis.timing.retry_policy import given_up_after, request_limit
from archlint.system.elements import Call, Client, Component, Flow


class Expired(Struct, frozen=True):
    """A component that takes up to `takes` seconds, while its caller waits only for `limit`.

    `call` is None for the users of a flow. `share` is the share that comes too late, of the requests that the component
    would still answer.
    """

    call: Call | None
    component: Component
    takes: float
    limit: float | None
    share: float


class Timely:
    """The answers that reach the users of the entries while they still wait. All entries share the computation."""

    def __init__(self, figures: OutageModel, end: Cascade, entries: Iterable[Entry]) -> None:
        self._model = figures
        self._end = end
        self.delays = delays_in(figures, end)
        shared = list(_expired_calls(self.delays, end.answers))
        deepest = _first_expiry_by_component(self.delays, shared, {})
        self._late: dict[Call | Entry | tuple[Flow, Call], float] = {
            expired.call: expired.share for expired in shared if expired.call
        }
        self._answers: dict[bool, FailureRates] = {}
        self.first: dict[Entry, Expired] = {}
        """For the entries that lose answers: where these expire first."""
        self.of_entry: dict[Entry, Delays] = {}
        for entry in entries:
            self._add_entry(entry, deepest)

    def answers(self, *, fully: bool = False) -> FailureRates:
        """Return the failure rates, with answers that come too late counted as failures."""
        if fully not in self._answers:
            end = self._end
            self._answers[fully] = answers_after(
                self._model, end.loss, end.refused, fully=fully, late=self._late, pools=end.full_pools
            )
        return self._answers[fully]

    def _add_entry(self, entry: Entry, deepest_timeouts: Mapping[Component, Expired | None]) -> None:
        """Record the entry's waits, its late responses, and the deepest call that times out."""
        start, flow = start_of(entry)
        answers = self._end.answers
        delays = self.delays.for_flow(flow)
        self.of_entry[entry] = delays
        # A flow's own timeouts override those that were computed for all flows together.
        if flow is not None:
            expired_by_call = {expired.call: expired for expired in _expired_calls(delays, answers)}
            for call in delays.of_call:
                self._late[flow, call] = expired_by_call[call].share if call in expired_by_call else 0.0
            deepest_timeouts = _first_expiry_by_component(delays, expired_by_call.values(), deepest_timeouts)
        expired_for_users = _late_answers(delays, answers, call=None, target=start)
        if expired_for_users is not None:
            self._late[entry] = expired_for_users.share
        first_timeout = deepest_timeouts.get(start) or expired_for_users
        if first_timeout is not None:
            self.first[entry] = first_timeout


def _first_expiry_by_component(
    delays: Delays, expired: Iterable[Expired], shared: Mapping[Component, Expired | None]
) -> Mapping[Component, Expired | None]:
    """Map each component to its deepest timeout: one downstream, or otherwise one of its own calls.

    Components that `delays` doesn't cover keep their result from `shared`.
    """
    # Reversed, so that each caller keeps its first expired call.
    by_caller: dict[Component, Expired] = {
        expiry.call.caller: expiry for expiry in reversed(list(expired)) if expiry.call is not None
    }
    first_expiry = ChainMap(dict.fromkeys(delays.of_component), shared)  # type: ignore[arg-type]
    # Callees come before their callers, so their results are ready.
    for component in delays.of_component:
        downstream_expiries = filter(None, map(first_expiry.get, delays.called(component)))
        first_expiry[component] = next(downstream_expiries, by_caller.get(component))
    return first_expiry


def _expired_calls(delays: Delays, answers: FailureRates) -> Iterator[Expired]:
    """Yield the single-target calls whose responses arrive after the caller has given up."""
    expiries = (
        _late_answers(delays, answers, call, call.targets[0]) for call in delays.of_call if len(call.targets) == 1
    )
    return filter(None, expiries)


def _late_answers(delays: Delays, answers: FailureRates, call: Call | None, target: Component) -> Expired | None:
    """Return the share of the target's responses that arrive too late for the call, or None if none do.

    Without a call, the users of the entry are the ones who wait.
    """
    limit = _user_deadline(target, delays.flow) if call is None else _caller_deadline(call)
    target_limit = request_limit(target)
    if target_limit < (limit or math.inf):
        limit = target_limit
    # Without a limit, only an infinite wait is too late.
    longest = sys.float_info.max / 2 if limit is None else limit
    late_waits = {time: share for time, share in delays.wait(target).items() if exceeds(time, longest)}
    if not late_waits:
        return None
    # Requests that fail have waited too: they must not count twice.
    failing = answers.failing(target) if call is not None or delays.flow is None else answers.failing(delays.flow)
    late_share = sum(late_waits.values())
    if not exceeds(late_share, failing):
        return None
    share_of_successes = min(1.0, (late_share - failing) / (1 - failing))
    return Expired(call, target, max(late_waits), limit, share_of_successes)


def _user_deadline(start: Component, flow: Flow | None) -> float | None:
    """Return the seconds that the most patient client waits, or a proxy before the flow if that is less."""
    client_deadlines = [
        _caller_deadline(edge.item)
        for edge in start.incoming
        if isinstance(edge.source, Client) and isinstance(edge.item, Call)
    ]
    limits: list[float | None] = []
    if None not in client_deadlines:  # None is a client that waits forever
        limits.append(max(filter(None, client_deadlines), default=None))
    if flow is not None:
        limits += [annotated_wait(proxy, (start,)) or longest_wait(proxy) for proxy in flow.through]
    return min((limit for limit in limits if limit and limit < math.inf), default=None)


def _caller_deadline(call: Call) -> float | None:
    """Return the seconds until the caller, or a proxy on the way, gives up; None without a limit."""
    end = given_up_after(call)
    if end is None:
        return None
    seconds, _ended_by = end
    return seconds if seconds < math.inf else None
