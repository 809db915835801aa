"""Helpers that write values of cloud resources into fields of a draft."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator
from decimal import Decimal

from msgspec.structs import replace

from archlint.analysis.operations.support import support_of_runtime
from archlint.importers.drafting.configuration import known_keys
from archlint.importers.drafting.draft import INSTANCES, Component, Draft, Statement
from archlint.importers.drafting.names import as_name
from archlint.importers.drafting.quantities import duration, size
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.knowledge.catalogue import Catalogue
from archlint.production.parts import Origin
from archlint.production.values import Value

GIB = 1024**3
MIB = 1024**2
DAY = 86_400
_VERSION = re.compile(r"\d+(?:\.\d+){0,2}")
_SETTING = re.compile(r"[A-Za-z0-9][A-Za-z0-9_.:,/-]{0,60}")


def state_seconds(statement: Statement, field: str, value: Value, unit: float = 1) -> None:
    """Set `field` to a duration of `value` times `unit` seconds, if it is positive.

    If the value is set but unknown ("hidden"), record that, so that no default is assumed.
    """
    number = value.number()
    if number is not None and number > 0:
        seconds = (value.integer() or number) if unit == 1 else number * unit
        statement.state(field, duration(seconds), value.origin)
    elif value.is_hidden:
        statement.hide(field, value.origin)


def state_milliseconds(statement: Statement, field: str, value: Value) -> None:
    """Set `field` to a duration of `value` milliseconds, if it is positive."""
    number = value.integer()
    if number is not None and number > 0:
        statement.state(field, duration(Decimal(number) / 1000), value.origin)


def state_size(statement: Statement, field: str, value: Value, unit: int) -> None:
    """Set `field` to a size of `value` times `unit` bytes, if it is positive."""
    number = value.number()
    if number is not None and number > 0:
        statement.state(field, size(number * unit), value.origin)


def state_count(statement: Statement, field: str, value: Value, least: int = 0) -> None:
    """Set `field` if `value` is a whole number of at least `least`. A hidden value hides the field."""
    number = value.integer()
    if number is not None and number >= least:
        statement.state(field, number, value.origin)
    elif value.is_hidden:
        statement.hide(field, value.origin)


def state_setting(component: Statement, key: str, value: Value) -> None:
    """Set `value` under `settings` if it is a number, a flag or a plain word. A hidden value hides the key."""
    text = value.text()
    if value.is_hidden:
        component.hide(key, value.origin)
    if text is None or not _SETTING.fullmatch(text):
        return
    number = value.integer()
    is_integer = number is not None and str(number) == text.removesuffix(".0")
    component.entry("settings", key, number if is_integer else text, value.origin)


def block_defaults_of_hidden_fields(draft: Draft) -> None:
    """Keep a technology's default from being assumed for a field that is set to an unknown ("hidden") value.

    To do so, write "unknown" to the technology's settings that control the field.
    """
    catalogue = Catalogue()
    for (name, field), origin in draft.hidden_fields.items():
        # A load balancer has the defaults for the probes of its targets.
        networks = _networks_before(name, draft) if field.startswith("health_check.") else ()
        for owner_name in (name, *networks):
            if owner := draft.find(owner_name):
                for key in _setting_keys_for(field, owner, catalogue):
                    owner.entry("settings", key, "unknown", origin)
    draft.hidden_fields.clear()


def _setting_keys_for(field: str, component: Component, catalogue: Catalogue) -> list[str]:
    """Return the technology's settings that give `field` a default, or else those that correspond to the field."""
    slug, _, _version = str(component.stated("technology")).partition("@")
    technology = catalogue.technology(slug)
    if technology is None:
        return []
    keys = [default.key for default in technology.defaults if default.field and field in (default.field, default.key)]
    return keys or [setting.key for setting in technology.settings if setting.means == field]


def _networks_before(name: str, draft: Draft) -> Iterator[str]:
    """Yield the names of the networks that depend on the component `name`, or that calls to it pass."""
    for component in draft:
        if component.section == "networks" and component.holds("depends_on", name):
            yield component.name
        for target, call in component.items("calls"):
            if target == name:
                yield from call.stated("through") or ()


def state_machine_size(component: Statement, key: str, values: Iterable[Value]) -> None:
    """Record the machine size as the setting `key`, if all `values` are the same."""
    sizes = [value.block() for value in values]
    if len({size.text() for size in sizes}) == 1:
        state_setting(component, key, sizes[0])


def state_tier(component: Statement, tier: str | None, origin: Origin) -> None:
    """Record `tier` in the component's settings, unless it is None."""
    if tier is not None:
        component.entry("settings", "tier", tier, origin)


def state_zones(component: Component, values: Value) -> None:
    """Set the zones from one name or a list of names, if all of them are known."""
    parts = list(values.part.each()) if values.part.is_list else [values.part]
    zones = [text for part in parts if (text := Value(part, values.known).text())]
    if zones and len(zones) == len(parts):
        component.state("zones", sorted(dict.fromkeys(zones)), values.origin)


def state_per_instance(component: Component, field: str, values: list[Value]) -> None:
    """Set `field` from one name per instance, such as its zone: as a list if spread evenly, else with counts."""
    names = [value.text() or "" for value in values]
    if not all(names):
        return
    counts = {name: names.count(name) for name in sorted(set(names))}
    if len(set(counts.values())) == 1:
        component.state(field, list(counts), values[0].origin)
    else:
        for name, count in counts.items():
            component.entry(field, name, count, values[0].origin)


def state_subnet_zones(component: Component, subnets: Value, cloud: Cloud) -> None:
    """Set the zones of the named subnets as the component's zones, if all of them are known."""
    reached = cloud.reached(subnets, "aws_subnet")
    subnet_count = len(list(subnets.part.each())) if subnets.part.is_list else 1
    zones = [subnet.get("availability_zone").text() for subnet in reached]
    has_unknown_subnets = not reached or len(reached) < subnet_count
    if has_unknown_subnets or not all(zones):
        return
    names = sorted({zone for zone in zones if zone})
    component.state("zones", names, subnets.origin.noted("zones of the subnets"))


def state_instance_zones(component: Component, subnets: list[Value], cloud: Cloud) -> None:
    """Set the zones of instances from the subnet of each, if each names exactly one subnet."""
    reached = [cloud.reached(subnet, "aws_subnet") for subnet in subnets]
    # For `element(subnets, i)` a plan shows only the whole list.
    if any(len(candidates) != 1 for candidates in reached):
        return
    instance_subnets = [candidates[0] for candidates in reached]
    first = instance_subnets[0]
    share_a_subnet = all(subnet is first for subnet in instance_subnets)
    if share_a_subnet and not first.get("availability_zone").text():
        has_one_instance = first.is_counted and not first.others
        if has_one_instance:  # a subnet lies in one zone, so name the unknown zone after it
            component.state("zones", [as_name(f"of-{first.address}")], subnets[0].origin.noted("one subnet"))
    elif len(subnets) == 1:
        state_subnet_zones(component, subnets[0], cloud)
    else:
        state_per_instance(component, "zones", [subnet.get("availability_zone") for subnet in instance_subnets])


def state_technology(component: Component, slug: str, version: Value) -> None:
    """Set the technology to `slug@version`, or to `slug` alone if the version is not a number."""
    match = _VERSION.match((version.text() or "").removeprefix("v"))
    component.state("technology", f"{slug}@{match[0]}" if match else slug, version.origin)


def state_function_runtime(component: Component, host: str, runtime: Value) -> None:
    """Set the setting `Runtime` of a function, if its end of support is known."""
    if support_of_runtime(host, runtime.text() or ""):  # no check uses other runtimes
        state_setting(component, "Runtime", runtime)


def state_managed_by(component: Component, service: str, origin: Origin) -> None:
    """Set the managed service that runs the component's engine. Its limits, defaults and dates then apply."""
    component.entry("settings", "managed_by", service, origin)


def state_bounds(component: Component, least: Value, most: Value) -> None:
    """Set the minimum and maximum of instances, or one number if they are equal."""
    low = least.integer()
    high = most.integer()
    if low is not None and low == high:
        component.state(INSTANCES, low, replace(least.origin, partner=most.origin))
        return
    for name, number, value in (("min", low, least), ("max", high, most)):
        if number is not None and number >= 0:
            component.state(f"{INSTANCES}.{name}", number, value.origin)


def state_parameters(component: Component, slug: str, groups: list[Resource]) -> None:
    """Copy the parameters of parameter groups to settings, for the keys that the catalogue knows of `slug`."""
    keys = frozenset(known_keys(slug).values())
    for group in groups:
        parameters = group.get("parameter", "parameters", "properties")
        pairs = [
            (parameter.get("name").text(), parameter.get("value"))
            for parameter in parameters.blocks()
            if parameter.get("name")
        ]
        # Terraform has blocks with a name and a value, and CloudFormation has a mapping.
        for key, value in pairs or list(parameters.items()):
            if key in keys:
                state_setting(component, key or "", value)
