"""Finds the fields that spell one fact in different ways, so that only one of them is asked for."""

from __future__ import annotations

from archlint.analysis.load.consumers import consumer_concurrency
from archlint.analysis.technology import behaves
from archlint.system.elements import Consume, Path, Service, System, stated

_OF_CONSUMER = (("processing", "mean"), ("per_instance",))
_OF_SERVICE = (("capacity", "service_time"), ("capacity", "per_replica"))


def first_spelling(system: System, path: Path) -> Path:
    """Return the path that stands for all fields whose answer also answers the one at `path`, and the reverse."""
    service = system.services.get(str(path[1])) if path[0] == "services" and path[2:] else None
    if service is not None:
        return _first_spelling_in_service(service, path)
    if path[0] == "caches" and path[2:] == ("partition_key", "hottest"):
        return (*path[:2], "hottest_key")
    is_factor_of_store = path[0] in ("datastores", "caches") and path[2:] == ("replication", "factor")
    if is_factor_of_store and behaves(system.components[str(path[1])], "has-one-leader"):
        return (*path[:2], "nodes")  # each node of a shard has a full copy
    return path


def _first_spelling_in_service(service: Service, path: Path) -> Path:
    for consume in service.consumes:
        if path[: len(consume.path)] == consume.path and path[len(consume.path) :] in _OF_CONSUMER:
            return _first_spelling_of_speed(consume)
    for send in (*service.calls, *service.publishes):
        if path[:-1] == send.path and path[-1] in ("rate", "share"):
            return (*send.path, "rate")
    for publish in service.publishes:
        topic = publish.topic
        is_only_publisher = topic is not None and topic.system is service.system and len(topic.publishers) == 1
        if topic is not None and is_only_publisher and path == (*publish.path, "size"):
            return (*topic.path, "message_size")
    return _first_spelling_of_capacity(service, path)


def _first_spelling_of_speed(consume: Consume) -> Path:
    """Return the path of the time per message if the rate follows from it, and otherwise one that favours neither."""
    if consumer_concurrency(consume) is None:
        # Only the rate shows a backlog, and only the time an expired lease, so the likelier risk picks the question.
        return (*consume.path, "processing")
    return (*consume.path, "processing", "mean")  # it also decides whether the lease is long enough


def _first_spelling_of_capacity(service: Service, path: Path) -> Path:
    """Return the first spelling of a service's own field. A worker for one topic has the speed of its consumer."""
    if path[2:] not in _OF_SERVICE:
        return path
    if len(service.consumes) == 1 and not service.entered_by and not service.incoming_calls:
        return _first_spelling_of_speed(service.consumes[0])
    if stated(service.spec, "capacity.concurrency") is not None:
        return (*service.path, "capacity", "per_replica")
    return path
