"""Follows a call that is made again along the links of the system, to the writes that it causes again."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Iterable, Iterator
from typing import NamedTuple

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.formulas.nearest import NearestGoalSearch
from archlint.analysis.memo import once
from archlint.analysis.requests.links import Link, link_of, links_from
from archlint.analysis.requests.units import ANY_ORIGIN, NO_FLOW, causes_of, restriction_of
from archlint.system.elements import Call, Component, Consume, Job, Network, Publish, Service, Topic

Sent = Call | Publish


class DownstreamSearch(NamedTuple):
    """A search downstream of a call, over any number of links.

    `following` returns what a call or publish causes next. The search stops at a call for which `is_goal` is true, and
    only continues past those for which `passes` is true. `following` must give the same result for calls with the same
    `_work_key`.
    """

    following: Callable[[Sent], Iterable[Sent]]
    passes: Callable[[Sent], bool]
    is_goal: Callable[[Call], bool]

    def first_behind(self, call: Call) -> Call | None:
        """Return the nearest goal that the call causes, or None."""
        goal = _search(self, ANY_ORIGIN).behind(call)
        if goal is not None:
            flow_mask = causes_of(call).origins
            is_only_for_known_flows = flow_mask and not flow_mask & NO_FLOW
            # At a shared service, the path may switch to another flow's work. If so, search only the call's flows.
            if is_only_for_known_flows and not flow_mask & causes_of(goal).origins:
                goal = _search(self, flow_mask).behind(call)
        return goal if isinstance(goal, Call) else None


@once
def _search(rules: DownstreamSearch, flows: int) -> NearestGoalSearch[Sent]:
    """Build the search for the nearest call that `rules` looks for, among those made by the `flows` (a bit mask)."""

    def is_goal(sent: Sent) -> bool:
        is_of_flows = flows == ANY_ORIGIN or bool(causes_of(sent).origins & flows)
        return is_of_flows and isinstance(sent, Call) and rules.is_goal(sent)

    return NearestGoalSearch(rules.following, rules.passes, is_goal, _work_key)


@once
def _work_key(sent: Sent) -> Hashable:
    """Return a key that is equal for calls, or publishes, that cause the same work."""
    if isinstance(sent, Publish):
        return sent.topic
    if any(map(_works_by_caller, workers_behind(sent))):
        return sent  # the work depends on which call arrives, so no other call shares this key
    receivers = (sent.target, sent.targets, link_of(sent).targets, sent.fallbacks)
    return receivers, sent.publishes, sent.spec.duplicates is None


@once
def _works_by_caller(worker: Service | Job) -> bool:
    """Return whether the worker's known calls and publishes may depend on which incoming call it serves."""
    return len(worker.incoming_calls) == 1 or any(map(restriction_of, (*worker.calls, *worker.publishes)))


def relays_repeats(link: Link) -> bool:
    """Return whether the link forwards duplicates unchanged, to a subscribed queue or a network's only backend."""
    return link.kind == "subscription" or (link.kind == "route" and len(link.targets) == 1)


def receivers_of(sent: Sent) -> Iterable[Component]:
    """Return the components that get a repeat of the call or publish, also behind networks and subscriptions."""
    targets = link_of(sent).targets
    if not any(isinstance(target, Topic | Network) for target in targets):
        return targets
    return reversed(postorder(targets, _relayed_to))


def _relayed_to(source: Component) -> list[Component]:
    links = links_from(source) if isinstance(source, Topic | Network) else ()
    return [target for link in links if relays_repeats(link) for target in link.targets]


def workers_behind(sent: Sent) -> list[Service | Job]:
    """Return the services and jobs that work on the call."""
    return [receiver for receiver in receivers_of(sent) if isinstance(receiver, Service | Job)]


def consumes_behind(sent: Sent) -> Iterator[Consume]:
    """Yield the consumes that get the messages of a publish, or of a call to a topic."""
    if isinstance(sent, Publish) or sent.publishes:
        for receiver in receivers_of(sent):
            yield from receiver.consumers if isinstance(receiver, Topic) else ()
