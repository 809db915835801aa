"""The drafts of one system on both sides, and the new names that their deployment files give to its parts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.engine.gate.matching.renames import pair_by_address, pair_by_words, pair_topics
from archlint.engine.gate.snapshots.manifest_facts import renamed_flows
from archlint.engine.live.deployed import DeployedRevision
from archlint.manifest.names import drafted_flow
from archlint.production.changes import Revisions, traffic_of

if TYPE_CHECKING:
    from archlint.engine.gate.snapshots.system_snapshot import SystemSnapshot


class DraftPair:
    """Two versions of a system, each of which has a draft."""

    def __init__(self, base: SystemSnapshot, head: SystemSnapshot) -> None:
        assert base.draft is not None
        assert head.draft is not None
        self._old = base
        self._new = head
        self._old_addresses = base.draft.addresses
        self._new_addresses = head.draft.addresses
        self.revisions = Revisions(DeployedRevision(base.draft).production, DeployedRevision(head.draft).production)
        self.traffic = traffic_of(self.revisions)

    def renames(self) -> dict[tuple[str, str], str]:
        """Return the new name of each renamed part, by its namespace and its old name.

        If another component now has the name of a removed one, that gets `former-<name>`.
        """
        base = self._old.data
        head = self._new.data
        new_names = pair_by_address(self._old_addresses, self._new_addresses, self.revisions)
        new_names |= self._renamed_by_words(new_names)
        reused_names = (name for name in new_names.values() if name in self._old_addresses and name not in new_names)
        new_names |= {name: f"former-{name}" for name in reused_names}
        new_flow_names = renamed_flows(base.get("flows", {}), head.get("flows", {}))
        # An imported flow is named after its entry, so it is renamed together with that component.
        new_flow_names |= {
            drafted_flow(base_name): drafted_flow(name) for base_name, name in new_names.items() if base_name != name
        }
        new_names |= pair_topics(base.get("brokers"), head.get("brokers"), new_names)
        renames = {(COMPONENT, base_name): name for base_name, name in new_names.items() if base_name != name}
        return renames | {("flows", base_name): name for base_name, name in new_flow_names.items()}

    def _renamed_by_words(self, paired: Mapping[str, str]) -> dict[str, str]:
        """Return the new names of the removed components that no address pairs, found by similar names."""
        removed = [name for name in self._old_addresses if name not in paired and name not in self._new_addresses]
        if not removed:
            return {}
        used_names = {*paired.values(), *self._old_addresses}
        guesses = self.revisions.after.guesses()
        addresses = self._new_addresses.items()
        added = [name for name, address in addresses if name not in used_names and address not in guesses]
        base_kinds = {name: self._old.kinds.get(name) for name in removed}
        return pair_by_words(base_kinds, {name: self._new.kinds.get(name) for name in added})
