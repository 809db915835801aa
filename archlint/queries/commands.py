"""The commands of technologies and platforms that a manifest supports for one component."""

from __future__ import annotations

import re
from collections.abc import Iterator

from archlint.analysis.operations.platforms import offers, platform_has, platform_of
from archlint.analysis.orchestration import PLATFORMS, is_platform
from archlint.analysis.replication.awaited_copies import uses_patroni
from archlint.analysis.replication.members import replication_mode
from archlint.analysis.settings.stated_settings import StatedSettings
from archlint.analysis.technology import known_technology, running, runs, technology_of, tier_of
from archlint.knowledge.catalogue import Catalogue
from archlint.knowledge.conditions import Setting
from archlint.knowledge.technology import Action, Command, Fit, NotRestored, StepName, Technology
from archlint.queries.deployed_names import UNKNOWN_AUTOSCALER, UNKNOWN_NAME, names_in_commands, workload_traits
from archlint.system.elements import NONE, Component, stated

_PLATFORM_STEPS = frozenset({"rollback", "scale", "autoscale", "logs", "restart", "run"})
_NEEDED = {"mode": "`mode`", "version": "the exact version in `technology`", "tier": "the tier in `settings`"}
_WHOLE_NUMBER = re.compile(r"[0-9]{1,12}")
_PLACEHOLDER = re.compile(r"\$(namespace|name|host|object|workload|autoscaler|count|current)")
_NAMES_A_RESOURCE = re.compile(r"\$(name|object|workload|autoscaler)\b")


def fails_over_elsewhere(component: Component) -> bool:
    """Return whether a component fails over to another component, region or provider, not to its own nodes."""
    spec = component.spec
    return bool(stated(spec, "failover.to")) or stated(spec, "failover.scope") in ("region", "provider")


def _has_standby(store: Component) -> bool:
    """Return whether the manifest declares a second node, or implies one with a failover or synchronous replication."""
    nodes = stated(store.spec, "nodes")
    if nodes is not None:
        return bool(nodes > 1)
    has_own_failover = stated(store.spec, "failover") not in (None, NONE) and not fails_over_elsewhere(store)
    return has_own_failover or stated(store.spec, "replication.mode") == "sync"


def _declares_standby_replication(store: Component) -> bool:
    """Return whether the manifest declares replication, and not a kind in which nodes vote or all accept writes."""
    mode = replication_mode(store)
    if stated(store.spec, "replication.voters") or mode in ("quorum", "multi-leader", NONE):
        return False
    return bool(mode or stated(store.spec, "replication") or store.replicas)


class Commands:
    """Selects and fills in the catalogue's commands for one component.

    Always print a command with its `target`, which says when it applies.
    """

    def __init__(self, component: Component, knowledge: Catalogue) -> None:
        self._component = component
        self._technology = known_technology(component)
        self.platform = platform_of(component)
        self._names = names_in_commands(component)
        self._deploy_technology = self._find_runner(knowledge)

    def actions(self) -> Iterator[Action]:
        """Yield the actions of the component's technology that apply to it, with its names filled in."""
        if not self._technology:
            return
        for action in self._technology.actions:
            if self._fits(action.fit):
                yield action._replace(command=self._fill(action.command), target=self._fill(action.target))

    def fitting(self, name: StepName, *, count: int = 0, current: int = 0) -> Command | None:
        """Return the first command for a step that applies, with its names and counts filled in; or None."""
        for command in self._candidates(name):
            if self._fits(command.fit):
                text = self._fill(command.command, count, current).replace(" $settings", self._options_of_settings())
                target = self._fill(command.target, count, current) + self._note_on_name(command.command)
                return command._replace(command=text, target=target, afterwards=self._fill(command.afterwards))
        return None

    def unattended_failover(self, identifier: str) -> Command | None:
        """Return the command with which an experiment forces a failover of `identifier`, or None."""
        for command in self._candidates("test-failover"):
            if command.unattended and self._fits(command.fit):
                text = command.unattended.replace("$object", identifier)
                return command._replace(command=text, target=self._fill(command.target))
        return None

    def not_restored(self, command: Command | None = None) -> list[str]:
        """Return what a restore does not bring back, with this command or without one. Empty if that is not known."""
        if command is None:
            return [loss.what for loss in self._restore_losses()]
        # `kept_by` is the command-line option that preserves the setting.
        lost = [loss.what for loss in self._restore_losses() if loss.kept_by not in command.command.split()]
        nodes = stated(self._component.spec, "nodes")
        if nodes and command.nodes and nodes > command.nodes:
            return [f"{nodes - command.nodes} of its {nodes} nodes", *lost]
        return lost

    def missing_for(self, name: StepName) -> str:
        """Return what the manifest must set to get a command for the step, or ""."""
        if name in _PLATFORM_STEPS:
            is_open = self._deploy_technology is None and platform_has(self._component, "incomplete")
            return "its platform in `runs_on`" if is_open else ""
        # `_fits` returns None for a command that depends on an unset mode, version or tier.
        undecided = (candidate for candidate in self._candidates(name) if self._fits(candidate.fit) is None)
        missing = dict.fromkeys(
            fact for candidate in undecided for fact in candidate.fit.condition.undecided(self._setting)
        )
        return " and ".join(_NEEDED[fact] for fact in missing)

    def knows(self, name: StepName) -> bool:
        """Return whether the technology or platform has a command for the step, in any mode or version."""
        return bool(self._candidates(name))

    def _note_on_name(self, template: str) -> str:
        """Return a sentence to append to the target if the deployed name is unknown or assumed, or ""."""
        placeholder = _NAMES_A_RESOURCE.search(template)
        if placeholder is None:
            return ""
        key = placeholder[1]
        if key == "workload":  # that is `kind/name`, and "object" is the name alone
            key = "object"
        name = self._names[key]
        if name in (UNKNOWN_NAME, UNKNOWN_AUTOSCALER):
            return f". Replace {name} with the deployed name"
        return "" if self._component.is_imported else f". Check that the deployed name is '{name}'"

    def _candidates(self, name: StepName) -> list[Command]:
        """Return the commands for a step, from the platform or the technology, whether or not they apply."""
        source = self._deploy_technology if name in _PLATFORM_STEPS else self._technology
        return [command for command in source.commands if command.step == name] if source else []

    def _restore_losses(self) -> list[NotRestored]:
        losses = self._technology.not_restored if self._technology else ()
        return [loss for loss in losses if self._fits(loss.fit)]

    def _options_of_settings(self) -> str:
        """Return the command-line options that preserve declared settings in a restore, each with a leading space."""
        options = filter(None, map(self._option_that_keeps, self._restore_losses()))
        return "".join(f" {option}" for option in options)

    def _option_that_keeps(self, loss: NotRestored) -> str | None:
        """Return the restore option that preserves a setting's declared value, or None."""
        if self._technology is None or loss.setting is None or loss.kept_by is None:
            return None
        setting = StatedSettings().find(self._component, self._technology, loss.setting)
        value = "" if setting is None else str(setting.value).lower()
        if value == "true":
            return loss.kept_by
        # Only numbers from a manifest may reach a shell. 0 and 1 are skipped, because they can be booleans.
        return f"{loss.kept_by} {value}" if _WHOLE_NUMBER.fullmatch(value) and int(value) > 1 else None

    def _find_runner(self, knowledge: Catalogue) -> Technology | None:
        """Return the technology whose commands deploy and restart the component, or None if it is unknown."""
        component = self._component
        if is_platform(component) or self.platform == "provider":
            return None
        if platform_has(component, "commands"):
            return knowledge.technology(self.platform)

        # On other platforms, use the first technology with deploy commands of its own: a host's, then the component's.
        hosts = [host for edge in component.outgoing if edge.kind == "runs_on" for host in edge.targets]
        for candidate in (*hosts, component):
            if runs(candidate, *PLATFORMS):
                continue
            technology = known_technology(candidate)
            if technology and any(command.step in _PLATFORM_STEPS for command in technology.commands):
                return technology
        return None

    @property
    def _setting(self) -> Setting:
        """Return the mode and version in which the component runs, completed by what its technology implies."""
        runtime = running(self._component)
        if runtime is None:
            return Setting()
        setting = Setting(runtime.mode and runtime.mode.lower(), runtime.version, tier_of(self._component))
        if self._technology is None:
            return setting
        if setting.mode is None and _declares_standby_replication(self._component):
            setting = setting._replace(mode=self._technology.mode_with_standbys)
        return self._technology.completed(setting)

    def _fits(self, fit: Fit) -> bool | None:
        """Return whether a command applies to the component's mode and version, or None if they aren't set."""
        is_too_old = fit.versions is not None and fit.versions.admits(self._setting.version) is False
        if is_too_old or self._traits().intersection(fit.not_for) or not offers(self._component, fit.needs):
            return False
        return fit.condition.holds(self._setting)

    def _traits(self) -> set[str | None]:
        """Return the component's traits, which are matched against a command's `not_for` list."""
        runtime = running(self._component)
        is_elsewhere = fails_over_elsewhere(self._component)
        name_without_version = (technology_of(self._component) or "").partition("@")[0]
        return {
            name_without_version,
            *workload_traits(self._component),
            self._setting.mode,
            self._setting.tier,
            *(runtime.lineage if runtime else ()),
            "elsewhere" if is_elsewhere else None,
            "standby" if _has_standby(self._component) else None,
            replication_mode(self._component),
            "one-node" if stated(self._component.spec, "nodes") == 1 else None,
            "container" if platform_has(self._component, "containers") else None,
            "patroni" if uses_patroni(self._component) else None,
        }

    def _fill(self, template: str, count: int = 0, current: int = 0) -> str:
        """Return a command template with the component's names and the counts filled in."""
        values = {**self._names, "count": str(count), "current": str(current)}
        return _PLACEHOLDER.sub(lambda placeholder: values[placeholder[1]], template)
