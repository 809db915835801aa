"""Finds the safeguards that a component's settings turn off. The file of each technology lists its `switches`."""

from __future__ import annotations

from typing import NamedTuple

from archlint.analysis.memo import once
from archlint.analysis.settings.configuration import Setting, has_value
from archlint.analysis.technology import catalogue_of, known_technology, managed_runner, mode_of, running
from archlint.fix import Fix, manual_step, quoted_edit
from archlint.knowledge.conditions import Setting as Deployment
from archlint.system.elements import Broker, Cache, Component, Datastore, stated
lazy from archlint.analysis.settings.stated_settings import StatedSettings
lazy from archlint.knowledge.generated.known_settings import SWITCHES
lazy from archlint.knowledge.keys import plain
lazy from archlint.knowledge.technology import Safeguard, Switch, Technology


class SwitchSetting(NamedTuple):
    """A switch of the technology `slug`, and its `setting` on the `owner`, which for a topic may be its broker."""

    switch: Switch
    slug: str
    owner: Component
    setting: Setting

    @property
    def is_off(self) -> bool:
        return any(has_value(self.setting.value, pattern) for pattern in self.switch.disabled_by)

    @property
    def statement(self) -> str:
        """Return the setting as a manifest writes it, such as `multi_az: false`."""
        value = self.setting.value
        return f"{self.setting.key}: {str(value).lower() if isinstance(value, bool) else value}"

    @property
    def turned_on(self) -> Fix:
        """Return the setting that enables the safeguard in backticks, with its edit."""
        if self.switch.enabled_by is None:
            return manual_step(f"`settings.{self.setting.key}`")
        return quoted_edit(f"settings: {{{self.setting.key}: {self.switch.enabled_by}}}", self.owner)


def switched_off(component: Component, safeguard: Safeguard) -> SwitchSetting | None:
    """Return the setting that turns the component's safeguard off, or None."""
    if not (getattr(component.spec, "settings", None) or getattr(component.host.spec, "settings", None)):
        return None
    return next((setting for setting in _switch_settings(component, safeguard) if setting.is_off), None)


def disabled_failover(component: Component) -> SwitchSetting | None:
    """Return the setting that turns the technology's failover off, unless the team has a failover of its own."""
    switch = switched_off(component, "failover")
    return None if switch is None or _has_own_failover(component) else switch


def disabled_zone_redundancy(component: Component) -> SwitchSetting | None:
    """Return the setting that keeps the component in one zone, unless the team has a failover of its own."""
    switch = switched_off(component, "zone-redundancy")
    return None if switch is None or _has_own_failover(component) else switch


def _has_own_failover(component: Component) -> bool:
    """Return whether `failover` describes a manual step, another component, or a controller for a managed replica."""
    if stated(component.spec, "failover.automatic") is False or stated(component.spec, "failover.to"):
        return True
    if not stated(component.spec, "failover.controller"):
        return False
    # A self-hosted technology's controller, such as Patroni's etcd, is part of the failover that is turned off.
    return managed_runner(component) is not None or not _switches(known_technology(component), component, "failover")


def may_be_switched_off(component: Component, safeguard: Safeguard) -> bool:
    """Return whether the safeguard has to be enabled in this technology, and no setting says whether it is."""
    declared = {setting.switch for setting in _switch_settings(component, safeguard)}
    switches = _switches(known_technology(component), component, safeguard)
    opt_in = [switch for switch in switches if not switch.enabled_by_default]
    return bool(opt_in) and declared.isdisjoint(opt_in)


def _switches(technology: Technology | None, component: Component, safeguard: Safeguard) -> list[Switch]:
    switches = (switch for switch in (technology.switches if technology else ()) if switch.of == safeguard)
    mode = mode_of(component) if technology is known_technology(component) else _engine_of(component)
    return [switch for switch in switches if switch.condition.holds(Deployment(mode)) is not False]


def _engine_of(component: Component) -> str | None:
    software = running(component)
    return software.lineage[-1] if software else None


@once
def _switch_settings(component: Component, safeguard: Safeguard) -> list[SwitchSetting]:
    """Return the declared settings of the safeguard's switches. A topic's own replace those of its broker."""
    found = _settings_of(known_technology(component), component, safeguard)
    for technology in _technologies_with_its_keys(component.host, safeguard):
        found = found or _settings_of(technology, component, safeguard)
    return found


def _settings_of(technology: Technology | None, component: Component, safeguard: Safeguard) -> list[SwitchSetting]:
    if technology is None or not technology.switches:
        return []
    settings = StatedSettings()
    found: list[SwitchSetting] = []
    for switch in _switches(technology, component, safeguard):
        for owner in dict.fromkeys((component, component.host)):
            declared = [setting for key in switch.keys if (setting := settings.find(owner, technology, key))]
            found += (SwitchSetting(switch, technology.slug, owner, setting) for setting in declared)
            if declared:
                break
    return found


def _technologies_with_its_keys(store: Component, safeguard: Safeguard) -> list[Technology]:
    """Return the other technologies whose switches count for a store that names no managed service.

    These are the variants of its engine, because people write `technology: postgresql` next to settings of Amazon RDS.
    """
    settings = getattr(store.spec, "settings", None)
    if not settings or not isinstance(store, Datastore | Cache | Broker):
        return []
    slugs = dict.fromkeys(slug for key in settings for slug in SWITCHES.get(plain(key), ()))
    if not slugs or managed_runner(store) is not None:
        return []
    technologies = list(filter(None, map(catalogue_of(store).technology, slugs)))
    variants = [technology for technology in technologies if _can_run(technology, _engine_of(store))]
    if variants or safeguard != "zone-redundancy":
        return variants
    # A flag such as `multi_az: false` means one zone on any technology.
    return [
        technology
        for technology in technologies
        if any("false" in switch.disabled_by for switch in _switches(technology, store, safeguard))
    ]


def _can_run(technology: Technology, engine: str | None) -> bool:
    engines = (technology.variant_of, *(variant.runs for variant in technology.variants))
    return engine is not None and engine in engines
