"""Reads the configuration of brokers that keep topics in partitions, as Kafka does.

A value comes from a field of the manifest, or from `settings` under the technology's own key (of the topic, else of the
broker). Otherwise the technology's default applies, which the catalogue knows by version and mode.
"""

from __future__ import annotations

from typing import Any, NamedTuple

from archlint.analysis.load.instances import greatest, zones
from archlint.analysis.settings.protocols import HasKnowledge, HasMeasures, HasSettings
from archlint.analysis.technology import does, running, runs, technology_of, tier_in
from archlint.analysis.values import Known, Unknown
from archlint.system.elements import NONE, Broker, Component, Element, Publish, Topic, given, stated
lazy from archlint.knowledge.technology import Setting, Technology, VersionRange

REPLICATION_KEY = "default.replication.factor"
IN_SYNC_KEY = "min.insync.replicas"
UNCLEAN_KEY = "unclean.leader.election.enable"

_TRUE = frozenset({"true", "1"})
_FALSE = frozenset({"false", "0"})
_ACKS = {"all": "all", "-1": "all", "1": "leader", "0": "none"}
_IMPLY_ACKS_ALL = ("enable.idempotence", "transactional.id")
"""Settings of a producer that require `acks: all`, and so imply it."""


class SettingValue(NamedTuple):
    """A value that is set in `field` of the element `at`, or a default if `by_default` is true."""

    value: Any
    at: Element
    field: str
    by_default: bool = False

    @property
    def mark(self) -> str:
        """Return the suffix " (default)" for a default value, and otherwise an empty string."""
        return " (default)" if self.by_default else ""


def keeps_partitions(component: Component) -> bool:
    """Return whether each partition has copies on as many brokers as its replication factor says."""
    return does(component, "keeps-partitions") is True


def waits_for_in_sync(component: Component, analyses: HasKnowledge) -> bool:
    """Return whether the technology has `min.insync.replicas`, as not every server with Kafka's protocol does."""
    running_as = running(component)
    if running_as is None:
        return False
    for slug in running_as.lineage:
        technology = analyses.knowledge.technology(slug)
        if technology and any(entry.field == "min_insync_replicas" for entry in technology.defaults):
            return True
    return False


def runs_version(component: Component, versions: str) -> bool | None:
    """Return whether the component's version is in a range such as `>=3.7`, or None if it is too imprecise."""
    _, _, version = (technology_of(component) or "").partition("@")
    return VersionRange(versions).admits(version or None)


def setting(
    component: Component, *keys: str, settings: HasSettings | None = None, of: Component | None = None
) -> SettingValue | None:
    """Return the first key that is set in the component's `settings`, or then in a topic's broker's, or None.

    With `settings`, any name that the technology has for a key counts. The technology is that of the component `of`, or
    of the component itself.
    """
    for owner in (component, component.broker) if isinstance(component, Topic) else (component,):
        stated = getattr(owner.spec, "settings", None) or {}
        for key in keys if stated else ():
            if stated.get(key) is not None:
                return SettingValue(stated[key], owner, f'settings["{key}"]')
            aliased = None if settings is None else settings.setting(owner, key, of=of or component)
            if aliased is not None:
                return SettingValue(aliased.value, owner, aliased.field)
    return None


def is_compacted(topic: Topic, settings: HasSettings | None = None) -> bool:
    """Return whether the topic keeps the last message of each key, whatever its retention is."""
    if topic.spec.cleanup is not None:
        return str(topic.spec.cleanup).startswith("compact")
    policy = setting(topic, "cleanup.policy", "cleanup_policy", "log.cleanup.policy", settings=settings)
    return policy is not None and "compact" in str(policy.value).lower()


def default(component: Component, key: str, analyses: HasKnowledge) -> Known[Any] | Unknown:
    """Return the technology's default for a key; Unknown if it has none, or a missing version or mode decides."""
    technology = _technology(component, analyses)
    if technology is None:
        return Unknown(key)
    running_as = running(component)
    mode, version = (None, None) if running_as is None else (running_as.mode, running_as.version)
    declared_setup = technology.completed(Setting(mode, version, tier_in(component, technology)))
    entries = [entry for entry in technology.defaults if entry.key == key]
    for entry in entries:
        if entry.condition.holds(declared_setup):
            return Known(entry.value, "default", (key,))
    # The mode or version doesn't matter if every possible setup has the same default.
    possible_setups = technology.ways(declared_setup) if technology.usual_modes else ()
    possible_defaults = {
        next((entry.value for entry in entries if entry.condition.holds(setup)), None) for setup in possible_setups
    }
    if len(possible_defaults) == 1 and None not in possible_defaults:
        return Known(possible_defaults.pop(), "default", (key,))
    deciding_facts = {name for entry in entries for name in entry.condition.undecided(declared_setup)}
    field_by_fact = {"version": "technology", "mode": "mode", "tier": technology.plans.field}
    return Unknown(*(field_by_fact[name] for name in deciding_facts)) if deciding_facts else Unknown(key)


def copies(topic: Topic, settings: HasSettings | None = None) -> SettingValue | None:
    """Return the topic's replication factor, including the leader, and where it is set, or None."""
    if topic.as_written.replication_factor is not None:
        return SettingValue(given(topic.spec.replication_factor), topic, "replication_factor")
    configured = _as_integer(setting(topic, "replication.factor", REPLICATION_KEY, settings=settings))
    if configured is not None:
        return configured
    broker_factor = stated(topic.broker.spec, "replication.factor")
    return SettingValue(broker_factor, topic.broker, "replication.factor") if isinstance(broker_factor, int) else None


def least_in_sync(topic: Topic, analyses: HasMeasures) -> SettingValue | None:
    """Return how many replicas must be in sync to accept a write, including defaults, or None if unknown."""
    if topic.as_written.min_insync_replicas is not None:
        return SettingValue(given(topic.spec.min_insync_replicas), topic, "min_insync_replicas")
    configured = _as_integer(setting(topic, IN_SYNC_KEY, settings=analyses.measures))
    if configured is not None:
        return configured
    technology_default = default(topic, IN_SYNC_KEY, analyses)
    default_count = (
        int(technology_default.value) if isinstance(technology_default, Known) else _msk_default_in_sync(topic.broker)
    )
    return None if default_count is None else SettingValue(default_count, topic, "min_insync_replicas", by_default=True)


def _msk_default_in_sync(broker: Broker) -> int | None:
    """Return Amazon MSK's default of in-sync copies: 2 in three zones, 1 in two; None if unknown.

    Source: the developer guide, "Default configuration".
    """
    counts = _msk_zone_counts(broker)
    return counts[0] - 1 if len(counts) == 1 else None


def least_default_copies(broker: Broker) -> int:
    """Return the fewest copies that a topic gets by default: one in each zone in Amazon MSK, otherwise 1."""
    return min(_msk_zone_counts(broker), default=1)


def _msk_zone_counts(broker: Broker) -> tuple[int, ...]:
    """Return the numbers of zones that a provisioned MSK cluster may have; empty for other brokers.

    It has two or three zones, with the same number of brokers in each.
    """
    if not runs(broker, "msk") or getattr(running(broker), "mode", None) == "serverless":
        return ()
    if zone_count := len(zones(broker)):
        return (zone_count,) if zone_count in (2, 3) else ()
    nodes = greatest(broker)
    return tuple(count for count in (2, 3) if isinstance(nodes, Unknown) or nodes.value % count == 0)


def acks(publish: Publish, analyses: HasMeasures) -> SettingValue | None:
    """Return whose acknowledgement the producer waits for (`none`, `leader` or `all`), or None if unknown."""
    if publish.spec.acks is not None:
        return SettingValue(publish.spec.acks, publish, "acks")
    configured = setting(publish.publisher, "acks", settings=analyses.measures, of=publish.topic)
    if configured is None and publish.topic is not None:  # written once for all producers
        configured = setting(publish.topic, "acks", settings=analyses.measures)
    if configured is not None and str(configured.value).lower() in _ACKS:
        return configured._replace(value=_ACKS[str(configured.value).lower()])
    implied = _implied_acks_all(publish, analyses)
    if implied is not None:
        return implied
    technology_default = default(publish.topic, "acks", analyses) if publish.topic is not None else None
    if isinstance(technology_default, Known):
        return SettingValue(technology_default.value, publish, "acks", by_default=True)
    return None


def _implied_acks_all(publish: Publish, analyses: HasMeasures) -> SettingValue | None:
    """Return `all` with its source if the producer is idempotent or transactional, which requires it, or None."""
    if publish.spec.idempotent:
        return SettingValue("all", publish, "idempotent")
    if publish.spec.via == "transaction":
        return SettingValue("all", publish, "via")
    for key in _IMPLY_ACKS_ALL:
        implying = setting(publish.publisher, key, settings=analyses.measures, of=publish.topic)
        if implying is not None and str(implying.value).lower() not in _FALSE:
            return implying._replace(value="all")
    streams = setting(publish.publisher, "processing.guarantee", settings=analyses.measures, of=publish.topic)
    if streams is not None and str(streams.value).lower().startswith("exactly_once"):  # it writes in transactions
        return streams._replace(value="all")
    return None


def unclean(component: Broker | Topic, settings: HasSettings | None = None) -> SettingValue | None:
    """Return whether the component's own settings let an out-of-sync copy become leader, or None if unset."""
    configured = setting(component, UNCLEAN_KEY, settings=settings)
    if configured is None or configured.at is not component:
        return None
    value = str(configured.value).lower()
    if value not in _TRUE | _FALSE:
        return None
    return configured._replace(value=value in _TRUE)


def tolerates_loss(publish: Publish, analyses: HasMeasures | None = None) -> bool:
    """Return whether the publisher declares that a lost message does no harm, or is found and sent again.

    With `analyses`, the settings of its client count too.
    """
    reconciled = stated(publish.spec, "reconciliation") not in (None, NONE)
    acknowledged = publish.spec.acks if analyses is None else getattr(acks(publish, analyses), "value", None)
    at_most_once = publish.topic is not None and publish.topic.spec.delivery == "at-most-once"
    return acknowledged == NONE or publish.spec.on_failure == "drop" or reconciled or at_most_once


def can_wait(publish: Publish) -> bool:
    """Return whether the request that publishes succeeds while the broker accepts nothing."""
    return not publish.is_hard


def _as_integer(configured: SettingValue | None) -> SettingValue | None:
    """Return the setting with its value as an integer, or None if it is absent or no integer."""
    try:
        return configured and configured._replace(value=int(configured.value))
    except TypeError, ValueError:
        return None


def _technology(component: Component, analyses: HasKnowledge) -> Technology | None:
    name = technology_of(component)
    return None if name is None else analyses.knowledge.technology(name)
