"""Finds components that write to the disk of a store, and whether a limit keeps them from filling it."""

from __future__ import annotations

from msgspec import Struct

from archlint.analysis.limits.partitioned_logs import is_compacted
from archlint.analysis.limits.retention import retention_of
from archlint.analysis.operations.buffers import length_of
from archlint.analysis.operations.derived_data import fills_again
from archlint.analysis.settings.meanings import bytes_in, setting_for
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Broker, Cache, Component, Datastore, Topic, stated
lazy from archlint.analysis.settings.protocols import HasSettings

UNLIMITED = "unlimited"
_WORDS_FOR_SPACE = ("disk", "space", "storage", "volume", "quota", "bytes")


class Neighbour(Struct, frozen=True):
    """A component on the disk of another. `forever` has its topics that are declared to keep everything."""

    component: Component
    forever: tuple[Topic, ...]


def neighbours_of(store: Component, settings: HasSettings | None = None) -> list[Neighbour] | Unknown:
    """Return the components that share the store's disk and have no limit on their space.

    Return Unknown if `disk.shared_with` names a component outside the run.
    """
    neighbours: list[Neighbour] = []
    for reference in stated(store.spec, "disk.shared_with") or ():
        system, _, rest = str(reference).partition("/")
        elsewhere = store.system.workspace.get(system)
        component = store.system.components.get(reference) or (elsewhere.components.get(rest) if elsewhere else None)
        if component is None:
            return Unknown("disk.shared_with")
        if not is_bounded(component, settings):
            neighbours.append(Neighbour(component, tuple(_unlimited_topics(component, settings))))
    return neighbours


def crowded_by(component: Component, settings: HasSettings | None = None) -> list[tuple[Component, Neighbour]]:
    """Return the datastores whose disk this unbounded log, index or broker can fill, each paired with it.

    Best-effort datastores are left out. So are those that declare `disk.shared_with` themselves, which `neighbours_of`
    covers.
    """
    holds_primary_data = (
        isinstance(component, Datastore) and component.spec.tier != "best-effort" and not fills_again(component)
    )
    if holds_primary_data or is_bounded(component, settings):
        return []
    neighbour = Neighbour(component, tuple(_unlimited_topics(component, settings)))
    stores = (component.system.datastores.get(name) for name in stated(component.spec, "disk.shared_with") or ())
    return [
        (store, neighbour)
        for store in stores
        if store is not None and store.spec.tier != "best-effort" and not stated(store.spec, "disk.shared_with")
    ]


def is_bounded(component: Component, settings: HasSettings | None = None) -> bool:
    """Return whether the component's disk use has a limit: a ceiling, a disk of its own, or deletion of old data."""
    if isinstance(component, Cache):  # its memory is its limit
        return True
    if stated(component.spec, "disk.size") is not None and not stated(component.spec, "disk.shared_with"):
        return True
    if not isinstance(component, Broker) and _deletes_old_data(component):
        return True
    if any(
        word in ceiling.name.lower()
        for ceiling in stated(component.spec, "ceilings") or ()
        for word in _WORDS_FOR_SPACE
    ):
        return True
    topics = _topics_of(component)
    return bool(topics) and all(_is_limited(topic, settings) for topic in topics)


def _deletes_old_data(component: Component) -> bool:
    settings = (setting_for(meaning, component) for meaning in ("data-retention", "data-size", "rotation"))
    return any(setting is not None and str(setting.value) not in ("0", "0s", "-1") for setting in settings)


def alert_of(store: Component) -> Known[bool] | Unknown:
    """Return whether the store has an alert that fires before its disk is full."""
    threshold = stated(store.spec, "disk.alert_at")
    return Unknown("disk.alert_at") if threshold is None else Known(threshold != NONE)


def _topics_of(component: Component) -> list[Topic]:
    """Return a broker's topics, or a topic alone in a list, or an empty list for any other component."""
    if isinstance(component, Topic):
        return [component]
    return list(component.topics.values()) if isinstance(component, Broker) else []


def _is_limited(topic: Topic, settings: HasSettings | None) -> bool:
    """Return whether the topic's size, length or age has a limit, or the topic is compacted."""
    limits = [stated(topic.spec, field) for field in ("max_size", "max_length", "max_age")]
    limits += [_retention_value(topic, settings), length_of(topic)]
    size_setting = setting_for("data-size", topic) or setting_for("data-size", topic.broker)
    if (bytes_in(size_setting) or 0) > 0:
        return True
    # A compacted topic grows with its keys, not with time.
    return is_compacted(topic, settings) or any(isinstance(limit, float | int) for limit in limits)


def _retention_value(topic: Topic, settings: HasSettings | None) -> object:
    retention = retention_of(topic, settings)
    return None if retention is None else retention.value


def _unlimited_topics(component: Component, settings: HasSettings | None) -> list[Topic]:
    """Return the component's topics that are declared to keep their messages without a limit."""
    return [
        topic
        for topic in _topics_of(component)
        if not _is_limited(topic, settings)
        and UNLIMITED in (_retention_value(topic, settings), topic.spec.max_size, topic.spec.max_length)
    ]
