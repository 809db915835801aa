"""Finds which components share the quotas of one account in one region."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import cached_property

from archlint.analysis.limits.figures import Peers, Subject
from archlint.system.elements import Component, External, System, Topic, stated
lazy from archlint.analysis.geography.gravity import Geography

Key = tuple[str, str | System, str | None]


class Accounts:
    """The components of every technology, account and region, over all systems of a run.

    Where no account is set, only the components of one system may share it.
    """

    def __init__(
        self, systems: Mapping[str, System], geography: Geography, subject_of: Callable[[Component], Subject | None]
    ) -> None:
        self._systems = systems
        self._geography = geography
        self._subject_of = subject_of

    def of(self, component: Component) -> Peers:
        """Return the components of the same technology, account and region as this one."""
        return self._peers[self._keys[component]]

    @cached_property
    def _keys(self) -> dict[Component, Key]:
        """Return the technology, account and region of each component; the system replaces an unknown account."""
        keys: dict[Component, Key] = {}
        for system in self._systems.values():
            for component in system.components.values():
                subject = None if isinstance(component, Topic) else self._subject_of(component)
                if subject is not None:
                    keys[component] = (
                        subject.technology.slug,
                        self._account(component) or system,
                        self._only_region(component),
                    )
        return keys

    @cached_property
    def _peers(self) -> dict[Key, Peers]:
        """Return the components that share each technology, account and region."""
        members: dict[Key, list[Subject]] = {}
        for component, key in self._keys.items():
            subject = self._subject_of(component)
            if subject is not None:
                members.setdefault(key, []).append(subject)
        peers: dict[Key, Peers] = {}
        for key, subjects in members.items():
            _, account, region = key
            has_known_scope = isinstance(account, str) and region is not None
            peers[key] = Peers(tuple(subjects), certain=len(subjects) == 1 or has_known_scope)
        return peers

    def _account(self, component: Component) -> str | None:
        """Return the account that the component declares, else that of its region, else None."""
        account = stated(component.spec, "domains.account")
        if isinstance(account, str):
            return account
        region = self._only_region(component)
        return None if region is None else self._accounts_of_regions.get((component.system, region))

    @cached_property
    def _accounts_of_regions(self) -> dict[tuple[System, str], str]:
        accounts: dict[tuple[System, str], str] = {}
        for system in self._systems.values():
            topology = system.manifest.topology
            for name, region in (topology.regions or {}).items() if topology is not None else ():
                account = (region.domains or {}).get("account")
                if isinstance(account, str):
                    accounts[system, name] = account
        return accounts

    def _only_region(self, component: Component) -> str | None:
        """Return the component's only region, or the system's only region if it declares no place, or None."""
        if component.system.manifest.topology is None and not isinstance(component, External):
            return None
        regions = self._geography.regions(component.host)
        if regions:
            return next(iter(regions)) if len(regions) == 1 else None
        topology = component.system.manifest.topology
        names = list((topology.regions or {}) if topology is not None else ())
        return names[0] if len(names) == 1 else None
