"""Finds resources whose loss is minor: logs with a short retention, and dead-letter queues without sources."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.checks.changes.guarded import guarded_resources
from archlint.plugin import INFO, WARNING
from archlint.production.changes import Revisions
from archlint.production.model import Production
from archlint.production.resources import Resource
from archlint.production.stores import Store
from archlint.production.values import Value

_SHORT_DAYS = 7
_DEAD_LETTER_KEY = re.compile(r"(?i)redrive_?policy|dead_?letter|destination_?config|event_?invoke_?config")
_TYPES_THAT_CONFIGURE_A_SOURCE = ("aws_sqs_queue_redrive_policy", "aws_lambda_function_event_invoke_config")
"""Resource types that configure dead-lettering for another resource, which is the real source."""


def severity_of_loss(old: Resource, store: Store, revisions: Revisions) -> int:
    is_leftover = store.kind in ("queue", "topic") and is_retired_dead_letter_queue(old, revisions)
    return INFO if is_leftover or is_short_lived(old, store) else WARNING


def is_short_lived(resource: Resource, store: Store) -> bool:
    """Return whether the store is a log group that keeps its logs for 7 days or less."""
    days = resource.get("retention_in_days", "retention_days").integer() or 0
    # A retention of 0 days keeps logs forever.
    return store.kind == "log group" and 0 < days <= _SHORT_DAYS


def is_retired_dead_letter_queue(queue: Resource, revisions: Revisions) -> bool:
    """Return whether this is a dead-letter queue whose sources are all deleted or renamed by the change."""
    senders = list(_sources_of(queue, revisions.before))
    # A function that shares the queue with its subscription isn't a source itself, because its messages come
    # from that subscription.
    subscribers = {subscriber_id for sender in senders for subscriber_id in sender.get("endpoint").targets()}
    sources = {sender.address for sender in senders if sender.id not in subscribers}
    changes = [change for change in revisions.resources if change.before and change.before.address in sources]
    return bool(changes) and all(change.after is None or change.is_renamed for change in changes)


def _sources_of(queue: Resource, production: Production) -> Iterator[Resource]:
    """Yield the resources that send their failed messages to the queue."""
    # A subscription of Pub/Sub gets the failed messages that are sent to its topic.
    receivers = {queue.id, *queue.get("topic").targets()}
    for sender in production.resources:
        if receivers.isdisjoint(_failure_targets(sender.body)):
            continue
        if sender.type in _TYPES_THAT_CONFIGURE_A_SOURCE:
            # A separate resource, such as a redrive policy, refers to both the real source and the queue.
            yield from (source for source in guarded_resources(sender, production) if source is not queue)
        else:
            yield sender


def _failure_targets(body: Value) -> Iterator[str]:
    """Yield the IDs of the resources that the body names for failed messages, at any depth."""
    # A rule or a schedule names the queue inside its target.
    for block in body.blocks():
        for key, value in block.items():
            yield from value.targets() if _DEAD_LETTER_KEY.search(key) else _failure_targets(value)
