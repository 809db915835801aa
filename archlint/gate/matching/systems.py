"""One system in both revisions, and the head names of its elements."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property

from archlint.engine.findings.fingerprint import ALARMS, COMPONENT, Route, replace_names
from archlint.gate.matching.elements import ElementId
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.gate.matching.renames import pair_alarms
lazy from archlint.gate.snapshots.system_snapshot import Kind, SystemSnapshot
lazy from archlint.production.certainty import Guess
lazy from archlint.production.changes import Revisions
lazy from archlint.production.identity import Address
lazy from archlint.production.references import broken_references


class SystemPair:
    """One system in base and head, under its name in each. For an element that moves, they are two systems."""

    def __init__(self, pairing: ElementPairing, base_name: str, name: str) -> None:
        self.pairing = pairing
        self.base_name = base_name
        self.name = name
        self.base_draft = pairing.base.draft_of(base_name)
        self.head_draft = pairing.head.draft_of(name)
        self._is_changed = base_name in pairing.base_systems or name in pairing.head_systems

    @cached_property
    def base(self) -> SystemSnapshot | None:
        """Return the system in the base revision, or None if it is new."""
        return (self.pairing.base_systems if self._is_changed else self.pairing.base.system_snapshots).get(
            self.base_name
        )

    @cached_property
    def head(self) -> SystemSnapshot | None:
        """Return the system in the head revision, or None if it is deleted."""
        return (self.pairing.head_systems if self._is_changed else self.pairing.head.system_snapshots).get(self.name)

    @cached_property
    def revisions(self) -> Revisions | None:
        """Return what both revisions deploy, or None unless both have a draft."""
        drafts = self.pairing.drafts(self.base_name, self.name)
        return drafts.revisions if drafts else None

    @cached_property
    def _renames(self) -> Mapping[str, str]:
        """Return the head name of each renamed element. If a flow and a component share a name, the latter counts."""
        renames = list(self.pairing.renames_in(self.base_name))
        components = self.base.kinds if renames and self.base else {}
        return {
            base.name: head.name for base, head in renames if base.namespace == COMPONENT or base.name not in components
        }

    def renamed(self, text: str) -> str:
        """Return a text from the base revision with each renamed element under its head name."""
        return self._renames.get(text) or replace_names(text, self._renames)

    @cached_property
    def _alarm_renames(self) -> dict[str, str]:
        return pair_alarms(self.revisions) if self.revisions else {}

    def moved(self, route: Route) -> Route:
        """Return a base route with the head names of its components, topics and alarms."""
        if route[:2] == ALARMS and len(route) > 2:
            alarm, *field_steps = route[2:]
            return *ALARMS, self._alarm_renames.get(alarm, alarm), *field_steps
        _, head_route = self.pairing.moved(self.base_name, route)
        return head_route

    def callers_of_lost_hosts(self) -> list[str]:
        """Return the names of the components that call a host which the change removes."""
        if self.revisions is None or self.head_draft is None:
            return []
        users = {use.user for use in broken_references(self.revisions) if use.kind in ("host", "peer")}
        return [name for name, address in self.head_draft.addresses.items() if address in users]

    @cached_property
    def decided(self) -> dict[str, str]:
        """Map each component whose `count`, `for_each` or condition is now resolved to its placeholder in the base."""
        if self.revisions is None or self.base_draft is None or self.head_draft is None:
            return {}
        base_guesses = self.revisions.before.guesses()
        stand_ins = {
            self.revisions.moved(address).block: name
            for name, address in self.base_draft.addresses.items()
            if base_guesses.get(address) is Guess.UNDECIDED
        }
        guesses = self.revisions.after.guesses()
        return {
            name: stand_ins[address.block]
            for name, address in self.head_draft.addresses.items()
            if address.block in stand_ins and guesses.get(address) is not Guess.UNDECIDED
        }

    def address_of(self, finding: ReportedFinding) -> Address | None:
        """Return the address of a head finding's subject, or None if no file deploys it."""
        addresses = self.head_draft.addresses if self.head_draft else {}
        return finding.address or addresses.get(finding.component.partition("/")[0])

    def is_added(self, component: str) -> bool:
        """Return whether the change adds this component to a system that existed. A topic counts as its broker."""
        if not component or self.base is None:
            return False
        name = component.partition("/")[0]
        # Renames are only tracked for changed systems. There, the pairing has each element of the base under any name.
        if self._is_changed:
            return ElementId(self.name, COMPONENT, name) not in self.pairing.base_element_of
        return name not in self.base.kinds

    def kind_of(self, component: str) -> Kind | None:
        """Return the section and technology of a component in the head revision. A topic counts as its broker."""
        return self.head.kinds.get(component.partition("/")[0]) if self.head else None


def changed_pairs(pairing: ElementPairing) -> list[SystemPair]:
    """Return the systems whose manifests differ or have a draft, then those that the change removes."""
    removed = [name for name in pairing.base_systems if pairing.head_name(name) not in pairing.head_systems]
    return [SystemPair(pairing, pairing.base_name(name), name) for name in (*pairing.head_systems, *removed)]
