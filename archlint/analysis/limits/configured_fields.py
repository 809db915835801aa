"""Fills the fields that a manifest leaves out because its `settings` state them, as `shard_count` does `partitions`.

They are filled in before any analysis, so that every check reads them. The file of each technology has the table.
"""

from __future__ import annotations

import copy
import math
from collections.abc import Iterable, Iterator
from typing import Any

from archlint.analysis.load.connections.callers import of_processes, opened_by
from archlint.analysis.load.instances import zones
from archlint.analysis.replication.counts import keeps_data
from archlint.analysis.settings.configuration import Setting, Value, flag, has_value, named_setting, size, time
from archlint.analysis.settings.meanings import counts_for, settings_for
from archlint.analysis.settings.stated_settings import StatedSettings
from archlint.analysis.settings.switches import disabled_failover, disabled_zone_redundancy
from archlint.analysis.technology import does, is_proxy, known_technology, logical_stores, running, server_of
from archlint.analysis.timing.balancers import BALANCER_FIELDS
from archlint.knowledge.measures import UNITS
from archlint.manifest.fast_path.specs import section_reader
from archlint.system.elements import ATTRIBUTES, Broker, Call, Component, Element, Network, Service, Topic, stated
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.knowledge.keys import Key
lazy from archlint.knowledge.technology import Technology

_TEXT_FIELDS = ("pods.range", "pool_mode")
"""Fields that take the text of a setting. From a list for IPv4 and IPv6 they take the IPv4 range."""
_LIST_FIELDS = ("retries.on", "outlier_ejection.on")
"""Fields to which each setting that applies adds its words."""


def fill_from_settings(configured: Iterable[Component], catalogue: Catalogue) -> None:
    """Fill the missing fields of the components from their settings, in place.

    An explicit field overrides a setting, and a topic's setting overrides its broker's.
    """
    settings = StatedSettings()
    owners = sorted(configured, key=lambda component: not isinstance(component, Topic))
    for owner in owners:
        running_as = running(owner)
        if running_as is not None and (technology := catalogue.as_run(running_as)) is not None:
            _fill_mapped_fields(owner, technology, settings)
        if keeps_data(owner):
            _fill_replicas_and_connections(owner)
        # The switch of a managed variant means the same on its plain engine, such as one node.
        if (switch := disabled_failover(owner)) and (variant := catalogue.technology(switch.slug)):
            _fill_mapped_fields(owner, variant, settings)
        if disabled_zone_redundancy(owner) and stated(owner.spec, "nodes") != 1:
            _confine_to_one_zone(owner)
        if isinstance(owner, Service) and does(owner, "pools-connections") and (pool_size := opened_by(owner)):
            for call in owner.calls:
                _fill_if_missing(call, "pool.size", pool_size)
    for owner in owners:  # last, because settings may state the partitions
        if isinstance(owner, Service):
            _cap_replicas_at_partitions(owner)


def _fill_mapped_fields(owner: Component, technology: Technology, settings: StatedSettings) -> None:
    """Fill each field that the technology's catalogue entry maps to one of the owner's settings."""
    words_by_field: dict[str, list[str]] = {}
    for key in technology.settings:
        if not key.field:
            continue
        if key.field == "timeout" and _timeout_is_only_heartbeat(owner, technology, settings):
            continue
        setting = settings.find(owner, technology, key.key)
        if setting is None:
            continue
        if key.field == "retries.on":
            words_by_field.setdefault(key.field, [])  # stays empty if the field can't express any listed failure
        value = _field_value(key, setting.value)
        if value is None:
            continue
        if key.field in _LIST_FIELDS:
            words_by_field.setdefault(key.field, []).extend(str(value).split())
        else:
            _apply_setting(owner, key, value)
    for field, words in words_by_field.items():
        _fill_if_missing(owner, field, list(dict.fromkeys(words)))


def _confine_to_one_zone(store: Component) -> None:
    """Keep only the first of the store's `zones`. Without any, name the zone after the store, as importers do."""
    zone = next(iter(zones(store)), f"of-{store.name}")
    store.spec = copy.copy(store.spec)
    vars(store.spec)["zones"] = [zone]


def _cap_replicas_at_partitions(consumer: Service) -> None:
    """Lower the consumer's `replicas.max` to the number of partitions, if `allowIdleConsumers` is off."""
    # KEDA then starts no more replicas than a topic has partitions.
    allows_idle = named_setting(consumer, "allowIdleConsumers")
    max_replicas = stated(consumer.spec, "replicas.max")
    if allows_idle is None or flag(allows_idle.value) is not False or max_replicas is None:
        return
    partitions = [(consume.topic and consume.topic.spec.partitions) or max_replicas for consume in consumer.consumes]
    cap = max(stated(consumer.spec, "replicas.min") or 0, max(partitions, default=max_replicas))
    if cap < max_replicas:
        replicas = copy.copy(consumer.spec.replicas)
        vars(replicas)["max"] = cap
        consumer.spec = copy.copy(consumer.spec)
        vars(consumer.spec)["replicas"] = replicas


def _timeout_is_only_heartbeat(server: Component, technology: Technology, settings: StatedSettings) -> bool:
    """Return whether the server's `timeout` setting only watches a worker's heartbeat, and ends no request."""
    if technology.key_named("worker_class") is None:
        return False
    # A worker with threads or an event loop reports that it is alive even while a request hangs.
    kind = settings.find(server, technology, "worker_class")
    concurrency = stated(server.spec, "capacity.concurrency") or 1
    return (kind is not None and kind.value != "sync") or bool(concurrency > of_processes(server))


def fill_from_logical_stores(hosted: Iterable[Component]) -> None:
    """Fill the missing fields of each server from its logical stores, and theirs from the server.

    The server gets the sum of their sizes and of their growth, if each states one, and their strictest `rpo` and `rto`.
    The stores get the latency of the server.
    """
    for server in dict.fromkeys(filter(None, map(server_of, hosted))):
        stores = tuple(logical_stores(server))
        server.hosted = stores
        for field, unit in (("size", "B"), ("growth", "B/s")):
            amounts = [stated(store.spec, field) for store in stores]
            if None not in amounts:
                _fill_if_missing(server, field, f"{math.fsum(amounts):f}{unit}")
        for field in ("rpo", "rto"):
            declared = [stated(store.spec, field) for store in stores]
            times = [time for time in declared if isinstance(time, float)]
            if times:
                _fill_if_missing(server, field, f"{min(times):f}s")
        for store in stores:
            store.spec = _with_field_added(store.spec, server.spec, ["latency"])


def _fill_replicas_and_connections(store: Component) -> None:
    """Fill a store's replication factor and connection limits from its settings."""
    # Settings are found by their meaning, so that they count under any name, and without a technology.
    if replica_counts := counts_for("replicas", store):
        factor = replica_counts[0] + 1  # the setting doesn't count the primary
        nodes = stated(store.spec, "nodes") or factor
        _fill_if_missing(store, "replication.factor", min(factor, nodes))  # each replica needs its own node
    if not isinstance(store, Broker):
        for max_connections in filter(None, counts_for("connections", store)):
            _fill_if_missing(store, "connections.max", max_connections)
        if reserved := counts_for("reserved-connections", store):
            _fill_if_missing(store, "connections.reserve", sum(reserved))


def _apply_setting(owner: Component, key: Key, value: Value) -> None:
    """Fill the field that a setting declares: in the owner, in a broker's topics, or in a proxy's calls."""
    assert key.field is not None
    value = _for_whole_component(owner, key, value)
    if key.field == "timeout" and isinstance(owner, Service) and is_proxy(owner):
        for call in owner.calls:  # a proxy's timeout applies to each upstream call
            _fill_if_missing(call, key.field, value)
        return
    for component in (owner, *(owner.topics.values() if isinstance(owner, Broker) else ())):
        _fill_if_missing(component, key.field, value)
    # A switch that implies a node count, such as one for a standby, also overrides a declared single node.
    if key.field == "nodes" and key.when is not None and stated(owner.spec, "nodes") == 1:
        owner.spec = copy.copy(owner.spec)
        vars(owner.spec)["nodes"] = value  # `nodes: 1` usually omits the provider's standby


def _for_whole_component(owner: Component, key: Key, value: Value) -> Value:
    """Convert a per-index or per-process setting to the total that its field represents."""
    if key.field == "shards" and key.key.startswith("index."):  # the field counts the shards of all indexes
        return int(value) * (stated(owner.spec, "indexes.count") or 1)
    if key.field == "capacity.concurrency" and "thread" in key.key.lower():  # the thread count is per process
        return int(value) * (stated(owner.spec, "processes") or 1)
    return value


def numeric_settings(owner: Component) -> Iterator[tuple[Setting, str, float]]:
    """Yield each setting that maps to one of the owner's numeric fields, with the field and the converted value."""
    if keeps_data(owner) and not isinstance(owner, Broker):
        for setting in settings_for("connections", owner):
            if str(setting.value).isdecimal() and int(setting.value):
                yield setting, "connections.max", int(setting.value)
    technology = known_technology(owner)
    settings = StatedSettings()
    if technology is None:
        return
    for key in technology.settings:
        is_switch = key.when is not None  # it selects a fixed value, and holds no number itself
        if not key.field or is_switch:
            continue
        configured = settings.find(owner, technology, key.key)
        if configured is None:
            continue
        value = _field_value(key, configured.value)
        if value is None:
            continue
        # A proxy's timeout belongs to its calls, and a heartbeat timeout ends no request.
        if key.field == "timeout" and (is_proxy(owner) or _timeout_is_only_heartbeat(owner, technology, settings)):
            continue
        # The manifest's reader converts a text such as `30s` to a number.
        parsed_spec = _spec_with(owner, key.field, _for_whole_component(owner, key, value))
        number = stated(parsed_spec, key.field)
        if isinstance(number, int | float):
            yield configured, key.field, number


def setting_that_states(owner: Component, field: str, value: Value) -> Setting | None:
    """Return the owner's setting that means this value of the field, or None."""
    technology = known_technology(owner)
    if technology is None:
        return None
    for key in technology.settings:
        found = StatedSettings().find(owner, technology, key.key) if key.field == field else None
        if found is not None and _field_value(key, found.value) == value:
            return found
    return None


def states_equal_fields(name: str, owner: Element, other: Element) -> bool:
    """Return whether the owner's setting `name` maps to fields that have the same values in `other`."""
    if not isinstance(owner, Component) or not isinstance(other, Component):
        return False
    # With more than one node, the count doesn't show that the failover is off.
    switch = disabled_failover(owner)
    if switch and switch.setting.key == name and stated(owner.spec, "nodes") != 1:
        return False
    fields = {field for setting, field, _ in numeric_settings(owner) if setting.key == name}
    technology = known_technology(owner)
    if technology is not None:
        settings = StatedSettings()
        for key in technology.settings:
            if not key.field:
                continue
            setting = settings.find(owner, technology, key.key)
            if setting is not None and setting.key == name:
                fields.add(key.field)
    owner_values = [_values_of(owner, field) for field in fields]
    other_values = [_values_of(other, field) for field in fields]
    return any(owner_values) and owner_values == other_values


def _values_of(component: Component, field: str) -> list[Any]:
    """Return what a component declares in a field. For a broker, its topics count too."""
    holders = (component, *(component.topics.values() if isinstance(component, Broker) else ()))
    return [value for holder in holders if (value := stated(holder.spec, field)) is not None]


def _field_value(key: Key, configured: Value) -> Value | None:
    """Convert a setting's value to the manifest's notation for its field, or return None if it doesn't set the field.

    Zero and negative values also give None, because configuration files use them for a default or no limit.
    """
    # A conditional mapping sets the field to `key.value` if the setting matches the pattern `key.when`.
    if key.when is not None:
        if not has_value(configured, key.when):
            return None
        return int(key.value) if isinstance(key.value, float) else key.value
    if key.field == "voters" and "@" in str(configured):
        return str(configured).count("@")  # a list of id@address
    if key.field in _TEXT_FIELDS:
        # A dual-stack setting lists an IPv4 and an IPv6 range. Skip the IPv6 one.
        return next((entry.strip() for entry in str(configured).lower().split(",") if ":" not in entry), None)
    return _as_quantity(key, configured)


def _as_quantity(key: Key, configured: Value) -> Value | None:
    """Return a setting as a percentage, or as a positive count, duration or size. Return None if it is neither."""
    if key.unit == "%":
        return f"{str(configured).removesuffix('%')}%"
    unit = UNITS[key.unit] if key.unit else None
    if unit is None or unit.dimension not in ("seconds", "bytes"):
        if not str(configured).isdecimal():
            return None
        return int(configured) or None
    parse, symbol = (time, "s") if unit.dimension == "seconds" else (size, "B")
    amount = parse(configured, unit.factor)
    return f"{amount:f}{symbol}" if amount is not None and amount > 0 else None


def _fill_if_missing(component: Component | Call, field: str, value: Any) -> None:
    """Set a field of the component or call, unless it is already set or the value is invalid for it."""
    if stated(component.spec, field) is not None:
        return
    steps = field.split(".")
    # A service has no load balancer fields, so they go on a synthetic network, `routing`.
    if isinstance(component, Service) and steps[0] in BALANCER_FIELDS:
        if component.routing is None:
            blank = section_reader("NetworkSpec")({})
            component.routing = Network(component.system, component.name, component.path, blank)
        _fill_if_missing(component.routing, field, value)
        return
    addition = _spec_with(component, field, value)
    if addition is not None:
        component.spec = _with_field_added(component.spec, addition, [ATTRIBUTES.get(step, step) for step in steps])


def _spec_with(component: Component | Call, field: str, value: Any) -> object | None:
    """Return a spec of the component's kind that declares only this field; None if it cannot have that value."""
    for step in reversed(field.split(".")):
        value = {step: value}
    if isinstance(component, Call):
        value["to"] = "target"  # a placeholder, because the reader requires `to`
    try:
        spec: object = section_reader(type(component.spec).__name__)(value)
    except KeyError, ValueError:
        return None
    return spec


def _with_field_added(spec: Any, addition: Any, steps: list[str]) -> Any:
    """Return a copy of `spec` with the field at the path `steps` taken from `addition`, unless it is already set."""
    if spec is None:
        return addition
    if isinstance(spec, dict):
        return {**addition, **spec}
    if not steps or not hasattr(spec, steps[0]):
        return spec  # already set, or written in a short form that has no subfields
    merged = copy.copy(spec)
    vars(merged)[steps[0]] = _with_field_added(getattr(spec, steps[0]), getattr(addition, steps[0]), steps[1:])
    return merged
