"""One system in both revisions, and the new names of its parts."""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import ALARMS, COMPONENT, Route, replace_names
from archlint.engine.gate.matching.parts import SystemPart
from archlint.engine.gate.matching.renames import pair_alarms

if TYPE_CHECKING:
    from archlint.engine.findings.results import ReportedFinding
    from archlint.engine.gate.loading.versions import Kind, Version
    from archlint.engine.gate.matching.pairing import Pairing
    from archlint.production.changes import Revisions
    from archlint.production.identity import Address


class SystemPair:
    """One system before and after, under its name on each side. For a part that moves, they are two systems."""

    def __init__(self, pairing: Pairing, old_name: str, name: str) -> None:
        self.pairing = pairing
        self.old_name = old_name
        self.name = name
        self.old_draft = pairing.before.draft_of(old_name)
        self.new_draft = pairing.after.draft_of(name)
        self._is_changed = old_name in pairing.old or name in pairing.new

    @cached_property
    def old(self) -> Version | None:
        """Return the system in the base revision, or None if it is new."""
        return (self.pairing.old if self._is_changed else self.pairing.before.versions).get(self.old_name)

    @cached_property
    def new(self) -> Version | None:
        """Return the system in the head revision, or None if it is deleted."""
        return (self.pairing.new if self._is_changed else self.pairing.after.versions).get(self.name)

    @cached_property
    def revisions(self) -> Revisions | None:
        """Return the productions of both revisions, or None unless both sides have a draft."""
        drafts = self.pairing.drafts(self.old_name, self.name)
        return drafts.revisions if drafts else None

    @cached_property
    def _renames(self) -> Mapping[str, str]:
        """Return the new name of each renamed part. Where a flow has the name of a component, the component counts."""
        renames = list(self.pairing.renames_in(self.old_name))
        components = self.old.kinds if renames and self.old else {}
        return {old.name: new.name for old, new in renames if old.namespace == COMPONENT or old.name not in components}

    def renamed(self, text: str) -> str:
        """Return a text from the base revision with each renamed part under its new name."""
        return self._renames.get(text) or replace_names(text, self._renames)

    @cached_property
    def _alarm_renames(self) -> dict[str, str]:
        return pair_alarms(self.revisions) if self.revisions else {}

    def moved(self, route: Route) -> Route:
        """Return an old route with the new names of its components, topics and alarms."""
        if route[:2] == ALARMS and len(route) > 2:
            alarm, *field_steps = route[2:]
            return *ALARMS, self._alarm_renames.get(alarm, alarm), *field_steps
        _, new_route = self.pairing.moved(self.old_name, route)
        return new_route

    def callers_of_lost_hosts(self) -> list[str]:
        """Return the names of the components that call a host which the change removes."""
        from archlint.production.references import broken_references

        if self.revisions is None or self.new_draft is None:
            return []
        users = {use.user for use in broken_references(self.revisions) if use.kind == "host"}
        return [name for name, address in self.new_draft.addresses.items() if address in users]

    @cached_property
    def decided(self) -> dict[str, str]:
        """Map each component whose `count`, `for_each` or condition is now resolved to its placeholder in the base."""
        if self.revisions is None or self.old_draft is None or self.new_draft is None:
            return {}
        from archlint.production.certainty import Guess

        old_guesses = self.revisions.before.guesses()
        stand_ins = {
            self.revisions.moved(address).block: name
            for name, address in self.old_draft.addresses.items()
            if old_guesses.get(address) is Guess.UNDECIDED
        }
        guesses = self.revisions.after.guesses()
        return {
            name: stand_ins[address.block]
            for name, address in self.new_draft.addresses.items()
            if address.block in stand_ins and guesses.get(address) is not Guess.UNDECIDED
        }

    def address_of(self, finding: ReportedFinding) -> Address | None:
        """Return the address of a new finding's subject, or None if no file deploys it."""
        addresses = self.new_draft.addresses if self.new_draft else {}
        return finding.address or addresses.get(finding.component.partition("/")[0])

    def is_added(self, component: str) -> bool:
        """Return whether the change adds this component to a system that existed. A topic counts as its broker."""
        if not component or self.old is None:
            return False
        name = component.partition("/")[0]
        # Renames are only tracked for changed systems. There, `former` has each part that the base had under any name.
        if self._is_changed:
            return SystemPart(self.name, COMPONENT, name) not in self.pairing.former
        return name not in self.old.kinds

    def kind_of(self, component: str) -> Kind | None:
        """Return the section and technology of a component in the head revision. A topic counts as its broker."""
        return self.new.kinds.get(component.partition("/")[0]) if self.new else None


def changed_pairs(pairing: Pairing) -> list[SystemPair]:
    """Return the systems whose manifests differ or have a draft, then those that the change removes."""
    removed = [name for name in pairing.old if pairing.new_name(name) not in pairing.new]
    return [SystemPair(pairing, pairing.old_name(name), name) for name in (*pairing.new, *removed)]
