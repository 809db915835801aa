"""Computes the work that messages cause in the services that consume them."""

from __future__ import annotations

import math

from archlint.analysis.load.consumers import may_batch, most_handled, stated_batch
from archlint.analysis.load.instances import copies_read
from archlint.analysis.load.rates.propagation import Inflow
from archlint.analysis.requests.links import RequestLinks, link_of
from archlint.analysis.requests.units import may_be_for
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.elements import Call, Consume, Publish, Topic


def inflow_of(consume: Consume, topic: Topic, factor: float = 1.0) -> Inflow:
    """Return the load that a topic's messages bring to a consumer: `factor` requests for each message."""
    return Inflow(topic, factor * copies_read(consume), None, most=most_handled(consume))


def is_counted_already(topic: Topic, item: Call | Publish, links: RequestLinks) -> bool:
    """Return whether the topic's messages only loop back to their consumer, and so add no load to its `item`.

    For example, a service publishes a command and consumes the reply. The reply is part of the original request's work,
    and doesn't cause the command again.
    """
    if not links.are_in_one_cycle(topic, item.owner):
        return False
    send_leads_back_to_topic = any(links.are_in_one_cycle(topic, target) for target in link_of(item).targets)
    if send_leads_back_to_topic:
        return True
    # Messages with a rate of their own, or from publishers outside the cycle, are new work.
    has_own_rate = topic.spec.load is not None or any(publish.spec.rate is not None for publish in topic.publishers)
    if has_own_rate:
        return False
    return all(links.are_in_one_cycle(topic, publish.publisher) for publish in topic.publishers)


def may_be_for_batch(call: Call) -> bool:
    """Return whether the call may be made once for a batch of messages, because nothing says how often it is made."""
    if call.is_inferred:
        return False
    batching = filter(may_batch, call.caller.consumes)
    if not any(may_be_for(call, consume) for consume in batching) or call.trigger != "request":
        return False
    return _sets_no_count(call)


def is_assumed_per_message(call: Call) -> bool:
    """Return whether the call counts once per consumed message only because neither a batch nor a count is set."""
    consumes = [consume for consume in call.caller.consumes if may_be_for(call, consume)]
    is_unbatched = any(consume.spec.batch is None for consume in consumes)
    return is_unbatched and call.trigger == "request" and not call.is_inferred and _sets_no_count(call)


def _sets_no_count(call: Call) -> bool:
    # Read the raw document, because the spec has default values filled in.
    written = call.system.document.data
    return all(value_at(written, (*call.path, field)) is ABSENT for field in ("share", "per_request"))


def messages_in_batch(consume: Consume) -> float:
    """Return the maximum messages that the consumer takes at once; infinity for a batch without a size."""
    return (stated_batch(consume) or math.inf) if may_batch(consume) else 1
