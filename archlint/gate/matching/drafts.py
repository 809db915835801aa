"""The drafts of one system in both revisions, and the head names that their deployment files give to its elements."""

from __future__ import annotations

from collections.abc import Mapping

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.engine.live.deployed import DeployedRevision
from archlint.gate.matching.renames import pair_by_address, pair_by_words, pair_topics
from archlint.gate.snapshots.manifest_facts import renamed_flows
from archlint.manifest.names import drafted_flow
from archlint.production.changes import Revisions, traffic_of
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot


class DraftPair:
    """Two snapshots of a system, each of which has a draft."""

    def __init__(self, base: SystemSnapshot, head: SystemSnapshot) -> None:
        assert base.draft is not None
        assert head.draft is not None
        self._base = base
        self._head = head
        self._base_addresses = base.draft.addresses
        self._head_addresses = head.draft.addresses
        self.revisions = Revisions(DeployedRevision(base.draft).production, DeployedRevision(head.draft).production)
        self.traffic = traffic_of(self.revisions)

    def renames(self) -> dict[tuple[str, str], str]:
        """Return the head name of each renamed element, by its namespace and its base name.

        If another component now has the name of a removed one, that gets `former-<name>`.
        """
        base = self._base.data
        head = self._head.data
        head_names = pair_by_address(self._base_addresses, self._head_addresses, self.revisions)
        head_names |= self._renamed_by_words(head_names)
        reused_names = (name for name in head_names.values() if name in self._base_addresses and name not in head_names)
        head_names |= {name: f"former-{name}" for name in reused_names}
        head_flow_names = renamed_flows(base.get("flows", {}), head.get("flows", {}))
        # An imported flow is named after its entry, so it is renamed together with that component.
        head_flow_names |= {
            drafted_flow(base_name): drafted_flow(name) for base_name, name in head_names.items() if base_name != name
        }
        head_names |= pair_topics(base.get("brokers"), head.get("brokers"), head_names)
        renames = {(COMPONENT, base_name): name for base_name, name in head_names.items() if base_name != name}
        return renames | {("flows", base_name): name for base_name, name in head_flow_names.items()}

    def _renamed_by_words(self, paired: Mapping[str, str]) -> dict[str, str]:
        """Return the head names of the removed components that no address pairs, found by similar names."""
        removed = [name for name in self._base_addresses if name not in paired and name not in self._head_addresses]
        if not removed:
            return {}
        used_names = {*paired.values(), *self._base_addresses}
        guesses = self.revisions.after.guesses()
        addresses = self._head_addresses.items()
        added = [name for name, address in addresses if name not in used_names and address not in guesses]
        base_kinds = {name: self._base.kinds.get(name) for name in removed}
        return pair_by_words(base_kinds, {name: self._head.kinds.get(name) for name in added})
