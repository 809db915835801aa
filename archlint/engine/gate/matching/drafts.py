"""The drafts of one system on both sides, and the new names that their deployment files give to its parts."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.engine.gate.loading.manifest_facts import renamed_flows
from archlint.engine.gate.matching.renames import pair_by_address, pair_by_words, pair_topics
from archlint.engine.live.deployed import DeployedRevision
from archlint.manifest.names import drafted_flow
from archlint.production.changes import Revisions, traffic_of

if TYPE_CHECKING:
    from archlint.engine.gate.loading.versions import Version


class DraftPair:
    """Two versions of a system, each of which has a draft."""

    def __init__(self, old: Version, new: Version) -> None:
        assert old.draft is not None
        assert new.draft is not None
        self._old = old
        self._new = new
        self._old_addresses = old.draft.addresses
        self._new_addresses = new.draft.addresses
        self.revisions = Revisions(DeployedRevision(old.draft).production, DeployedRevision(new.draft).production)
        self.traffic = traffic_of(self.revisions)

    def renames(self) -> dict[tuple[str, str], str]:
        """Return the new name of each renamed part, by its namespace and its old name.

        If another component now has the name of a removed one, that gets `former-<name>`.
        """
        old = self._old.data
        new = self._new.data
        new_names = pair_by_address(self._old_addresses, self._new_addresses, self.revisions)
        new_names |= self._renamed_by_words(new_names)
        reused_names = (name for name in new_names.values() if name in self._old_addresses and name not in new_names)
        new_names |= {name: f"former-{name}" for name in reused_names}
        new_flow_names = renamed_flows(old.get("flows", {}), new.get("flows", {}))
        # An imported flow is named after its entry, so it is renamed together with that component.
        new_flow_names |= {
            drafted_flow(old_name): drafted_flow(name) for old_name, name in new_names.items() if old_name != name
        }
        new_names |= pair_topics(old.get("brokers"), new.get("brokers"), new_names)
        renames = {(COMPONENT, old_name): name for old_name, name in new_names.items() if old_name != name}
        return renames | {("flows", old_name): name for old_name, name in new_flow_names.items()}

    def _renamed_by_words(self, paired: Mapping[str, str]) -> dict[str, str]:
        """Return the new names of the removed components that no address pairs, found by similar names."""
        removed = [name for name in self._old_addresses if name not in paired and name not in self._new_addresses]
        if not removed:
            return {}
        used_names = {*paired.values(), *self._old_addresses}
        guesses = self.revisions.after.guesses()
        addresses = self._new_addresses.items()
        added = [name for name, address in addresses if name not in used_names and address not in guesses]
        old_kinds = {name: self._old.kinds.get(name) for name in removed}
        return pair_by_words(old_kinds, {name: self._new.kinds.get(name) for name in added})
