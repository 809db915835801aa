"""Finds declared settings that seem to decide a capability, but whose effect the catalogue does not know."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from archlint.analysis.capabilities.journeys import Journey
from archlint.analysis.replication.consistency_levels import DRIVER_KEYS, READ_KEYS, WRITE_KEYS
from archlint.analysis.settings.configuration import Setting
from archlint.analysis.technology import does, known_technology
from archlint.knowledge.keys import plain
from archlint.system.elements import Cache, Component, Datastore, Topic, stated

_READS = ("consisten", "stale", "follower", "intent", "readpreference", "readonly", "readmode", "readfrom")
_ROUTES = ("routing", "loadbalancehosts", "readsplit", "readwritesplit", "readreplica", "replicaread", "slaveok")
_LEADERS = ("multimaster", "multiprimary", "multiwrite", "multiplewrite", "activeactive", "conflict")
_STORAGE = ("sync", "durab", "persist", "logged", "flush", "nowait", "disablewal", "inmemory", "arbiter")
_ORDER = ("partitioner", "order", "priorit", "concurren", "parallel", "delay", "negativeack", "retrytopic")
_DELIVERY = ("persist", "durab", "autoack", "ackmode", "acknowledge", "ttl", "expir", "discard", "cleansession")
_NAME_PARTS: Mapping[str, tuple[str, ...]] = {
    **dict.fromkeys(
        ("ReadYourWrites", "MonotonicReads", "CausalOrder", "BoundedStaleness"), (*_READS, *_ROUTES, *_LEADERS)
    ),
    "LinearizableWrite": (*_READS, *_ROUTES, *_LEADERS),
    "SerializableTransaction": ("isolation", "stale", "intent", "storageengine", *_LEADERS),
    "DurableWrite": (*_STORAGE, "storageengine", "doublewrite", "fullpagewrites"),
    "PerKeyOrder": _ORDER,
    "TotalOrder": _ORDER,
    "AtLeastOnceDelivery": _DELIVERY,
}
"""Parts of the names of such settings, without case and separators."""
_CONSISTENCY_LEVEL_KEYS = frozenset(map(plain, (*READ_KEYS, *WRITE_KEYS, *DRIVER_KEYS)))


def unread_settings(at: Component, capability: str, journey: Journey) -> Iterator[tuple[Component, Setting]]:
    """Yield the unknown settings whose names suggest an effect on the capability, each with its owner.

    The settings of the store or topic `at` are searched, and those of its clients on the journey.
    """
    if capability not in _NAME_PARTS or not isinstance(at, Datastore | Cache | Topic):
        return
    clients = [call.caller for call in journey.calls if at in call.targets]
    clients += [publish.publisher for publish in journey.publishes if publish.topic is at]
    clients += [consume.consumer for consume in journey.consumes if consume.topic is at]
    for owner in dict.fromkeys((at, at.host, *clients)):
        for name, value in (stated(owner.spec, "settings") or {}).items():
            # A client also has its own settings, and those for the other stores that it uses.
            readers = journey.components if owner in clients else (at,)
            seems_relevant = any(word in plain(name) for word in _NAME_PARTS[capability])
            if seems_relevant and not any(_knows_setting(reader, name) for reader in readers):
                yield owner, Setting(name, value)


def may_decide_a_guarantee(name: str) -> bool:
    """Return whether the name of a setting suggests an effect on some capability."""
    return any(word in plain(name) for words in _NAME_PARTS.values() for word in words)


def _knows_setting(component: Component, name: str) -> bool:
    """Return whether the catalogue knows a setting of this name for the component's technology."""
    if plain(name) in _CONSISTENCY_LEVEL_KEYS and does(component, "has-consistency-levels"):
        return True
    technology = known_technology(component)
    return technology is not None and technology.key_named(name) is not None
