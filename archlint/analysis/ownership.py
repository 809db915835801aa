"""Finds which team owns each component, as far as the manifest declares it."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property

from archlint.analysis.technology import behaves, behind_pooler, does, is_proxy
from archlint.system.elements import Call, Component, Datastore, External, Flow, Job, Service, System, Topic, stated

NOBODY = ("none", "nobody", "unknown", "unowned", "unassigned", "orphaned", "tbd", "todo", "n/a")
"""What people and service catalogues write as the owner where there is none."""


class Ownership:
    """The owners of components. A topic without an owner has that of its broker, a replica that of its store.

    If the components of a system name no other team than `system.owner`, that team owns the others too. If several
    teams own components, the owner of the others is unknown.
    """

    def __init__(self, systems: Mapping[str, System]) -> None:
        self.systems = systems
        self._writers: dict[Component, frozenset[str | None]] = {}

    @cached_property
    def _default_team_by_system(self) -> dict[System, str | None]:
        return {system: self._only_team(system) for system in self.systems.values()}

    @staticmethod
    def _only_team(system: System) -> str | None:
        """Return the system's owner if no component names another team, and otherwise None."""
        owner: str | None = stated(system.spec, "owner")
        component_owners = {
            component.spec.owner for component in system.components.values() if _stated_owner(component) is not None
        }
        return owner if component_owners <= {owner} else None

    def team(self, component: Component) -> str | None:
        """Return the team that owns the component, or None if the manifest doesn't set it."""
        if (getattr(component.spec, "owner", None) or "").lower() in NOBODY:
            return None
        owner = _stated_owner(component)
        if owner is None and isinstance(component, Topic):
            owner = _stated_owner(component.broker)
        if owner is None and isinstance(component, Datastore):
            owner = _stated_owner(original_of(component))
        return owner if owner is not None else self._default_team_by_system.get(component.system)

    def on_call(self, component: Component) -> str | None:
        """Return the team to call for the component: its owner, else the system's; None if there is none.

        For an external, the team of its first caller comes before the system's. A job that still has no team gets that
        of what it calls first. All commands use this answer.
        """
        owner = self.team(component)
        if owner is not None:
            return owner
        callers = [edge.source for edge in component.incoming] if isinstance(component, External) else []
        candidates = [self.team(caller) for caller in callers]
        system_owner = component.system.spec.owner
        if system_owner is not None and system_owner.lower() not in NOBODY:
            candidates.append(system_owner)
        if isinstance(component, Job):
            targets = [target for edge in component.outgoing for target in edge.targets]
            if targets:
                candidates.append(self.team(targets[0]))
        return next(filter(None, candidates), None)

    def on_call_for_flow(self, flow: Flow) -> str | None:
        return flow.spec.owner or (None if flow.entry is None else self.on_call(flow.entry))

    def crosses(self, call: Call) -> bool | None:
        """Return whether all targets of the call belong to other teams than the caller; None if a team is unknown."""
        caller_team = self.team(call.caller)
        target_teams = {self.team(target) for target in call.targets}
        if caller_team is None or None in target_teams or not target_teams:
            return None
        return caller_team not in target_teams

    def writers(self, store: Component) -> frozenset[str | None]:
        """Return the teams whose components write to the store. Its tables are theirs, whoever runs the server.

        If no call declares that it writes, the calls that may write count.
        """
        if store not in self._writers:
            calls = calls_of_teams(original_of(store))
            writes = [call for call in calls if call.writes]
            writes = writes or [call for call in calls if not only_reads(call)]
            self._writers[store] = frozenset((*(self.team(call.caller) for call in writes), *_projecting_teams(store)))
        return self._writers[store]

    @cached_property
    def _team_names(self) -> dict[System, frozenset[str]]:
        names_by_system = {}
        for system in self.systems.values():
            owners = [owner for owner in map(_stated_owner, system.components.values()) if owner is not None]
            names_by_system[system] = frozenset({*system.teams, *owners})
        return names_by_system

    def names(self, system: System) -> frozenset[str]:
        """Return the name of every team of the manifest, and every owner as it is written."""
        return self._team_names[system]

    def names_teams(self, system: System) -> bool:
        """Return whether the manifest names any team at all."""
        return bool(self._team_names[system]) or stated(system.spec, "owner") is not None


def _stated_owner(component: Component) -> str | None:
    """Return the owner that the component declares, or None if it declares none or a word such as "nobody"."""
    owner = getattr(component.spec, "owner", None)
    return None if owner is None or owner.lower() in NOBODY else owner


def acts_for_a_team(component: Component) -> bool:
    """Return whether the component is a program that a team writes: a service or a job."""
    return isinstance(component, Service | Job)


def is_for_all_teams(store: Component) -> bool:
    """Return whether the store keeps addresses, locks, secrets, metrics or logs, which all teams may share.

    Its interface is defined by its product, and not by a team.
    """
    if stated(store.spec, "model") in ("coordination", "time-series") or does(store, "coordinates"):
        return True
    return behaves(store, "stores-secrets") or behaves(store, "is-a-monitoring-tool")


def _projecting_teams(store: Component) -> list[str]:
    """Return the owners of the projections that fill the store."""
    return [
        projection.owner
        for projection in store.system.manifest.projections.values()
        if projection.owner and projection.to == store.name
    ]


def teams_of_transactions(service: Component) -> set[str]:
    """Return the owners of the transactions that have a step on the service."""
    specs = (transaction.spec for transaction in service.system.transactions.values())
    return {spec.owner for spec in specs if spec.owner and any(step.on == service.name for step in spec.steps or ())}


def original_of(store: Component) -> Component:
    """Return the store of which this one is a replica, or the store itself."""
    return next((edge.targets[0] for edge in store.outgoing if edge.kind == "replica_of"), store)


def users_of(service: Component) -> list[Component]:
    """Return the components that call or depend on the service. A proxy is replaced by its own callers."""
    users = [edge.source for edge in service.incoming if edge.kind in ("depends_on", "transaction")]
    for caller in (call.caller for call in service.incoming_calls):
        calls_to_proxy = caller.incoming_calls if is_proxy(caller) else []
        users += [call.caller for call in calls_to_proxy] or [caller]
    return users


def calls_of_teams(store: Component) -> list[Call]:
    """Return the calls to a store; for a pooler that serves only this store, the calls to the pooler instead."""
    calls: dict[Call, None] = {}
    for call in store.incoming_calls:
        if call.target in store.hosted:
            continue  # teams that share only a server share no data
        caller = call.caller
        is_own_pooler = does(caller, "pools-connections") and all(other.target is store for other in caller.calls)
        calls.update(dict.fromkeys(caller.incoming_calls if is_own_pooler else (call,)))
    return list(calls)


def only_reads(call: Call) -> bool:
    """Return whether the call only reads, because it says so or because its target is a read replica."""
    store = behind_pooler(call.target) if call.access is None else None
    return call.reads or (store is not None and original_of(store) is not store)
