"""Describes a component and its current values in the terms of knowledge/precautions.tsv."""

from __future__ import annotations

import math
import re
from contextlib import suppress

from archlint.analysis.machines import is_managed
from archlint.analysis.memo import once
from archlint.analysis.precautions.table import UNSET, PrecautionTarget
from archlint.analysis.settings.configuration import flag, size
from archlint.analysis.settings.stated_settings import StatedSettings
from archlint.analysis.technology import behaves, catalogue_of, is_proxy, known_technology, mode_of, running, tier_of
from archlint.knowledge.behaviours import BEHAVIOURS
from archlint.knowledge.conditions import Setting
from archlint.manifest.units import UnitError, parse_quantity
from archlint.system.elements import NONE, Call, Component, Consume, Element, Network, Outside, Publish, stated
lazy from archlint.knowledge.technology import Default, Technology
lazy from archlint.manifest.text.problems import Path

SETTINGS = "settings."
_SINGLE_NODE_VALUES = {"mode": "standalone", "replication.mode": NONE, "replication.factor": 1, "replication_factor": 1}
_MAJOR_VERSION = r"@v?(\d+)"


def edited_component(element: Element) -> Component | None:
    """Return the component or topic that an edit of this element changes, or None if there is none."""
    if isinstance(element, Call):
        return element.caller
    component = element.topic if isinstance(element, Consume | Publish) else element
    return component if isinstance(component, Component) and not isinstance(component, Outside) else None


@once
def target_of(component: Component) -> PrecautionTarget:
    """Describe the component's technologies, plan and hosting, for matching against precautions.tsv."""
    host = component.host
    technologies = _technologies_and_behaviours(component)
    hosting = "managed" if is_managed(component) else "self-hosted"
    # Conditions are tags that a row can require: who runs the component, and the format that defines it.
    conditions = {hosting, "manifest"}
    layers = component.system.document.layers
    # An imported component is described by its deployment file instead.
    if layers and (deployment := layers.deployed_as.get(host.name)):
        technologies.add(deployment.type)
        is_operated = deployment.is_operated and not is_managed(component)
        conditions = {"operator" if is_operated else hosting, deployment.format}
    if 1 in (stated(host.spec, "nodes"), stated(host.spec, "replicas")):
        conditions.add("single")
    if isinstance(component, Network) or is_proxy(component):
        conditions.add("proxy")
    plans = frozenset(filter(None, (tier_of(component) or UNSET, mode_of(component))))
    return PrecautionTarget(component.short_label, frozenset(technologies), plans, frozenset(conditions))


def _technologies_and_behaviours(component: Component) -> set[str]:
    software = running(component)
    if software is None:
        return set()
    possible = catalogue_of(component).possible_behaviours(software)
    return {*software.lineage, *[name for name in BEHAVIOURS if name in possible and behaves(component, name)]}


def table_field(path: Path, component: Component) -> str:
    """Return a field's dotted name without list indexes. A setting gets the catalogue's key instead of an alias."""
    field = ".".join([step for step in path if isinstance(step, str)])
    section, _, name = field.partition(".")
    technology = known_technology(component) if section == "settings" else None
    key = technology.key_named(name) if technology else None
    return SETTINGS + key.key if key else field


def current_value(element: Element, component: Component, field: str) -> str:
    """Return the comparable value of an element's field: the declared one, a known default, or `UNSET`."""
    if field.startswith(SETTINGS):
        return comparable(field, _setting_value(component, field.removeprefix(SETTINGS)))
    value = mode_of(component) if field == "mode" else stated(element.spec, field)
    if value is None:
        value = _implied_value(element, component, field)
    return comparable(field, value)


def _implied_value(element: Element, component: Component, field: str) -> object:
    """Return the value that other fields or the technology's default give an unset field, or None."""
    partition_key = stated(element.spec, "partition_key")
    # The short form `partition_key: user_id` gives the name, and a key isn't split by default.
    if field == "partition_key.name" and isinstance(partition_key, str):
        return partition_key
    if field == "partition_key.split" and partition_key is not None:
        return 1
    if element is component and (inherited := stated(component.host.spec, field)) is not None:
        return inherited
    if field in _SINGLE_NODE_VALUES and stated(component.host.spec, "nodes") == 1:
        return _SINGLE_NODE_VALUES[field]
    technology = known_technology(component)
    defaults = _defaults(component, technology) if technology else ()
    key = next((default.key for default in defaults if default.field == field), None)
    return None if key is None else _setting_value(component, key)


def _setting_value(component: Component, key: str) -> object:
    """Return a setting's value from the component or its host, an equivalent field, or the default, or None."""
    technology = known_technology(component)
    if technology is None:
        return None
    for owner in (component, component.host):
        if setting := StatedSettings().find(owner, technology, key):
            return setting.value
    if key == technology.plans.key:
        return tier_of(component)
    for default in _defaults(component, technology):
        if default.key == key:
            declared = stated(component.spec, default.field) if default.field else None
            return default.value if declared is None else declared
    return next((guarantee.default for guarantee in technology.guarantees if guarantee.key == key), None)


def _defaults(component: Component, technology: Technology) -> tuple[Default, ...]:
    software = running(component)
    assert software is not None
    return technology.defaults_in(Setting(software.mode, software.version, tier_of(component)))


def comparable(field: str, value: object) -> str:
    """Return a value as lower-case text that is the same for all its spellings. A quantity becomes a plain number.

    A technology is reduced to its major version, and a nested spec to "set".
    """
    if value is None or value == "unknown":
        return UNSET
    if field == "technology":
        version = re.search(_MAJOR_VERSION, str(value))
        return version[1] if version else UNSET
    if isinstance(value, list | dict):
        return " ".join(sorted(map(str, value)))
    if not isinstance(value, str | int | float):
        return "set"
    amount = size(value) if field.startswith(SETTINGS) else _amount(value)
    if amount is not None:
        return f"{amount:f}".rstrip("0").removesuffix(".")
    boolean = flag(value)
    text = str(value if boolean is None else boolean).lower()
    return re.sub(r"[ _]", "-", text)


def _amount(value: str | float) -> float | None:
    """Return a manifest's quantity in its canonical unit, or None if the value is no quantity."""
    if isinstance(value, bool):
        return None
    if not isinstance(value, str):
        return value
    if value in ("unlimited", "forever"):
        return math.inf
    for dimension in ("duration", "bytes", "amount"):
        with suppress(UnitError):  # it may fit the next dimension
            return parse_quantity(value, dimension)
    return None
