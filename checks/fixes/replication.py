"""Writes the advice to make writes wait for a replica, in a way that the technology supports."""

from __future__ import annotations

import re

from archlint.analysis.availability.lost_writes import rpo_of, standby_of
from archlint.analysis.formulas.quorums import majority
from archlint.analysis.geography.gravity import Geography
from archlint.analysis.load.instances import zones
from archlint.analysis.machines import is_managed
from archlint.analysis.replication.awaited_copies import STRICT_MODE, arbiters_of, uses_patroni
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.replication.topology import Topology, topology_of
from archlint.analysis.settings.stated_settings import StatedSettings
from archlint.analysis.technology import behaves, key_in_version_of, known_technology, runs, states_technology
from archlint.checks.fixes.replica_counts import edit_instances
from archlint.checks.fixes.zone_lists import zones_to_state
from archlint.fix import joined, manual_step
from archlint.plugin import (
    Component,
    Datastore,
    Iterator,
    Known,
    Remedy,
    edit,
    given,
    implied_edit,
    quoted_edit,
    stated,
)
lazy from archlint.checks.fixes.spare_replicas import edit_copies

_PRIMARY_AND_TWO_STANDBYS = 3
_MAX_NAMES = 12  # a longer list is no better as an example
_MAX_STEM_LENGTH = 50  # PostgreSQL truncates an `application_name` to 63 bytes


def needs_two_standbys(store: Component) -> bool:
    """Return whether a lone synchronous standby would be a single point of failure. Providers replace theirs."""
    return behaves(store, "blocks-without-a-standby") and not is_managed(store)


def fields_to_keep_waiting(store: Component) -> tuple[str, ...]:
    """Return the `settings` that a self-hosted primary needs so that it never stops waiting for a standby."""
    technology = known_technology(store)
    if technology is None or is_managed(store) or topology_of(store) is not Topology.PRIMARY_STANDBY:
        return ()
    fields = []
    for rule in technology.guarantees:
        if rule.key == STRICT_MODE and not uses_patroni(store):
            continue
        # Find the settings whose default gives up a guarantee in a failover. `kept_by` lists the safe values.
        if rule.key and rule.to == "failovers" and rule.exception and not rule.is_kept_by(rule.default):
            setting = StatedSettings().find(store, technology, rule.key)  # it may have an older name
            key = setting.key if setting else key_in_version_of(store, rule.key)
            fields.append(f"settings: {{{key}: {rule.kept_by[0]}}}")
    return tuple(dict.fromkeys(fields))


def wait_for_either_standby(store: Component) -> str:
    """Return the clause that says how commits continue while one of two standbys is down."""
    advice = "make commits wait for either standby"
    if uses_patroni(store):  # it writes `synchronous_standby_names` itself
        return f"{advice} with Patroni's `synchronous_mode` in strict mode"
    if runs(store, "postgresql"):
        value = f"ANY 1 ({', '.join(_node_names(store))})"
        return (
            f"{advice} with `{value}` in each node's `synchronous_standby_names`, or your failover manager's equivalent"
        )
    if fields_to_keep_waiting(store):
        return f"{advice}, with the longest semi-synchronous timeout"
    return advice


def _node_names(store: Component) -> list[str]:
    """Return a name for the primary and each standby that PostgreSQL accepts without quotes."""
    stem = re.sub(r"[^a-z0-9]+", "_", store.name.lower())[:_MAX_STEM_LENGTH].strip("_")
    if not stem[:1].isalpha():
        stem = f"node{stem}"
    if stem[-1].isdigit():
        stem += "_"
    count = min(_MAX_NAMES, max(_PRIMARY_AND_TWO_STANDBYS, replication_of(store).most_copies or 0))
    return [f"{stem}{number}" for number in range(1, count + 1)]


def advise_synchronous_writes(store: Component) -> Remedy:
    """Return the instruction that keeps acknowledged writes when a node fails, without a final full stop."""
    name = store.label
    topology = topology_of(store)
    if cannot_wait_for_a_replica(store):
        return f"Move data you can't afford to lose from '{name}' to a database with synchronous replication"
    if not states_technology(store):
        return "Replicate writes synchronously to the standby (" + _mode_edit(store, "sync") + ")"
    if needs_two_standbys(store) or fields_to_keep_waiting(store):
        return _advise_two_standbys(store)
    if behaves(store, "elects-by-majority") or behaves(store, "has-consistency-levels"):
        advice = f"Make writes to '{name}' wait for a majority of replicas (" + _majority_edit(store) + ")"
        return advice + _spare_for_majority(store)
    if behaves(store, "replaces-its-leader") and stated(store.spec, "failover.scope") != "region":
        return f"Enable the provider's synchronous standby for '{name}' (" + _mode_edit(store, "sync") + ")"
    if topology is Topology.PRIMARY_STANDBY and not is_managed(store):
        return (
            f"Make writes to '{name}' wait for a standby, and promote only that one (" + _mode_edit(store, "sync") + ")"
        )
    return (
        f"Make writes to '{name}' wait for the replica that takes over, if it supports that (`replication`). "
        "Otherwise, keep data you can't afford to lose elsewhere"
    )


def advise_remote_standbys(kind: str) -> Remedy:
    """Return the instruction that keeps acknowledged writes when a zone or region (`kind`) fails."""
    return manual_step(
        f"Count only acknowledgements from two standbys outside the primary's {kind}, also after each failover, "
        "and mark any others `async` in `replication.members`",
        changes="replication.members.mode",
    )


def cannot_wait_for_a_replica(store: Component) -> bool:
    has_no_replica = topology_of(store) in (Topology.EMBEDDED, Topology.INDEPENDENT)
    return has_no_replica or behaves(store, "replicates-asynchronously")


def _advise_two_standbys(store: Component) -> Remedy:
    """Return advice to run a primary with two standbys, and make commits wait for either of them."""
    # If both standbys share a zone, its outage blocks commits.
    must_survive_zone = len(zones(store)) > 1 or stated(store.spec, "rpo.zone") == 0
    third_zone = zones_to_state(store, _PRIMARY_AND_TWO_STANDBYS) if must_survive_zone else ()
    if kind := _domain_with_a_standby(store, third_zone):
        steps = f"Keep two standbys{_wait_for_standby_clause(store, ())}. {advise_remote_standbys(kind)}"
        return manual_step(steps, changes="replication.mode: semi-sync", at=store)
    wait_clause = _wait_for_standby_clause(store, third_zone)
    replication = replication_of(store)
    if (replication.most_copies or 0) >= _PRIMARY_AND_TWO_STANDBYS:
        return "Keep two standbys" + wait_clause
    reason = ". With only one synchronous standby, its failure blocks all commits"
    if stated(store.spec, "replication.members") is not None or _separate_standby(store):
        # The team chooses where the new member runs.
        return manual_step(f"Run two standbys{wait_clause}{reason}", changes="replication.mode: semi-sync", at=store)
    nodes = max(_PRIMARY_AND_TWO_STANDBYS * (replication.shards or 1), stated(store.spec, "nodes") or 0)
    count = edit("nodes", nodes, store) if third_zone else edit_instances(store, "nodes", nodes)
    advice = "Run " + count + " nodes" + wait_clause + reason
    if replication.copies_field == "replication.factor" and isinstance(replication.copies, Known):
        advice += implied_edit("replication.factor", str(_PRIMARY_AND_TWO_STANDBYS), store)
    return advice


def _domain_with_a_standby(store: Component, third_zone: tuple[str, ...]) -> str | None:
    """Return "zone" or "region" if losing one may lose no writes, but one would have the primary and a standby."""
    if stated(store.spec, "replication.members") is not None or _separate_standby(store):
        return None
    copies = max(_PRIMARY_AND_TWO_STANDBYS, replication_of(store).most_copies or 0)
    if rpo_of(store, "region") == 0 and 0 < len(Geography(store.system.workspace).regions(store)) < copies:
        return "region"
    zone_count = _PRIMARY_AND_TWO_STANDBYS if third_zone else len(zones(store))
    return "zone" if rpo_of(store, "zone") == 0 and 1 < zone_count < copies else None


def _wait_for_standby_clause(store: Component, third_zone: tuple[str, ...]) -> Remedy:
    """Return " of 'db', and make commits wait for ..." with its edits. `third_zone` has the new `zones`, if any."""
    fields = dict.fromkeys((*_corrected_settings(store), *fields_to_keep_waiting(store), *third_zone))
    edits = joined(", ", [_mode_edit(store, "semi-sync"), *(quoted_edit(field, store) for field in fields)])
    apart = " in different zones" if third_zone else ""
    return f" of '{store.label}'{apart}, and {wait_for_either_standby(store)} (" + edits + ")"


def _corrected_settings(store: Component) -> Iterator[str]:
    """Yield the corrections for declared `settings` with which commits wouldn't wait for the standbys."""
    technology = given(known_technology(store))
    for rule in technology.guarantees:
        if rule.key is None or rule.to != "failovers" or rule.remedy:  # a remedy replaces a single safe value
            continue
        setting = StatedSettings().find(store, technology, rule.key)
        if setting is not None and not rule.is_kept_by(setting.value):
            yield f"settings: {{{setting.key}: {rule.kept_by[0]}}}"


def _separate_standby(store: Component) -> Component | None:
    return standby_of(store) if isinstance(store, Datastore) else None


def _spare_for_majority(store: Component) -> Remedy:
    """Return the sentence that adds a replica if a majority would need them all, without a full stop; or ""."""
    if arbiters_of(store):
        voters = stated(store.spec, "replication.voters")
        return ". First replace each arbiter with a data-bearing member" + edit_copies(store, voters)
    if replication_of(store).most_copies == 2:
        return ". Add a third replica first" + edit_copies(store, 3) + ", because a majority of two needs both"
    return ""


def _majority_edit(store: Component) -> Remedy:
    copies = (replication_of(store).most_copies or 0) + arbiters_of(store)
    if copies and stated(store.spec, "replication.write_quorum"):
        return quoted_edit(f"replication: {{write_quorum: {majority(copies)}}}", store)
    return quoted_edit("replication: {mode: quorum}", store)


def _mode_edit(store: Component, mode: str) -> Remedy:
    """Return the edit that sets the replication mode. The mode of a member overrides that of the store."""
    members = stated(store.spec, "replication.members")
    members = members if isinstance(members, list) else []
    lagging = [index for index, member in enumerate(members) if member.mode == "async"]
    if not lagging:
        return quoted_edit(f"replication: {{mode: {mode}}}", _separate_standby(store) or store)
    if len(lagging) > 1:  # the team chooses which of them
        return manual_step("set its `mode` under `replication.members`", changes=f"replication.mode: {mode}", at=store)
    return quoted_edit(f"mode: {mode}", store, under=f"replication.members[{lagging[0]}]") + " on that member"
