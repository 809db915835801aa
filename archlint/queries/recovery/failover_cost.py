"""Says how long a failover takes, and which acknowledged writes it can lose."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.local_acknowledgements import local_acknowledgements
from archlint.analysis.availability.lost_writes import Store, seconds_lost_in_failover, standby_of
from archlint.analysis.capabilities.unreplicated_commits import gap_in_synchronous_replication
from archlint.analysis.machines import is_managed
from archlint.analysis.replication.awaited_copies import acknowledgements_in_settings
from archlint.analysis.replication.members import replication_mode
from archlint.analysis.replication.recovery import failover_time
from archlint.analysis.replication.topology import has_no_single_primary
from archlint.analysis.technology import behaves
from archlint.analysis.values import Known
from archlint.manifest.absent import present
from archlint.plugin import show
from archlint.queries.commands import fails_over_elsewhere
from archlint.queries.recovery.standbys import standby_count
from archlint.system.elements import Component, Datastore, stated
lazy from archlint.knowledge.behaviours import BehaviourName

_NO_LOSS = "no acknowledged write is lost"
_SOME_LOSS = "recent writes may be lost"
_EXCEPTIONS: dict[BehaviourName, str] = {
    "acknowledges-cancelled-commits": (
        "A commit that was cancelled while it waited for a standby may still be lost, although it reported success"
    ),
    "discards-its-relay-log": (
        "If a standby has restarted, writes may still be lost unless you apply them from the old primary's log"
    ),
}


def cost_of_takeover(component: Component, analyses: Analyses) -> str:
    """Return in words how long a manual failover takes, and which writes it can lose."""
    # The time of an automatic failover says nothing about a manual one.
    time = None if stated(component.spec, "failover.automatic") else failover_time(component)
    cost = _lost_writes(component, analyses) or _cost_with_synchronous_standbys(component)
    return cost if time is None else f"it takes {show(time.seconds, 's')}, and {cost}"


def known_lost_writes(store: Component, analyses: Analyses) -> str:
    """Return in words which writes a datastore's failover can lose, or "" if its declared replication shows none."""
    if not isinstance(store, Datastore):
        return ""
    is_known = replication_mode(store) == "async" or seconds_lost_in_failover(store, analyses.geography) is not None
    return _lost_writes(store, analyses) if is_known else ""


def _lost_writes(component: Component, analyses: Analyses) -> str:
    """Return in words which writes a failover may lose, or "" if some standby has each of them."""
    lag = seconds_lost_in_failover(component, analyses.geography)
    if lag is None:
        return _SOME_LOSS
    if lag:
        writes = analyses.load.writes(component)
        count = f" ({show(writes.value * lag)} at peak)" if isinstance(writes, Known) and writes.value else ""
        return f"the last {show(lag, 's')} of writes{count} may be lost"
    if gap_in_synchronous_replication(component, analyses):
        return "writes that were committed without a standby may be lost"
    for local in local_acknowledgements(component, analyses.geography, analyses):
        if not local.is_only_domain:
            return f"recent writes may be lost if all of {local.kind} '{local.domain}' is down"
    return ""


def _cost_with_synchronous_standbys(store: Component) -> str:
    """Return what a manual failover can lose, if the manifest says that some standby has each acknowledged write."""
    if behaves(store, "shares-its-storage") and not fails_over_elsewhere(store):
        return _NO_LOSS
    if behaves(store, "replicates-asynchronously"):
        return _SOME_LOSS
    standby = standby_of(store) if isinstance(store, Store) else None
    if standby is not None and replication_mode(standby) == "sync":
        return _NO_LOSS + _exceptions(store)
    # A provider keeps its synchronous standby to itself, so the team usually promotes a read replica.
    # Without a single primary, each node may be ahead for different records.
    if is_managed(store) or has_no_single_primary(store):
        return _SOME_LOSS
    standbys = _standbys_to_compare(store)
    if not standbys:
        return _NO_LOSS + _exceptions(store)
    return (
        f"{_NO_LOSS}, but only if you can reach {standbys} and the most up-to-date one takes over{_exceptions(store)}"
    )


def _exceptions(store: Component) -> str:
    """Return a sentence for each way in which the technology can still lose a synchronous write, or ""."""
    return "".join(f". {sentence}" for behaviour, sentence in _EXCEPTIONS.items() if behaves(store, behaviour))


def _standbys_to_compare(store: Component) -> str:
    """Return in words how many standbys are sure to include one with every acknowledged write, or "" if any one is."""
    standbys = standby_count(store)
    if standbys is not None:
        enough = standbys - _awaited_standbys(store) + 1
        if enough <= 1:
            return ""
        if enough < standbys:
            return f"at least {enough} of its {standbys} standbys"
    members = present(stated(store.spec, "replication.members")) or ()
    modes = {*(member.mode for member in members), *map(replication_mode, store.replicas)}
    return "every synchronous standby" if "async" in modes else "every standby"


def _awaited_standbys(store: Component) -> int:
    """Return how many standbys are known to have a write when it is acknowledged."""
    setting = acknowledgements_in_settings(store)
    copies = setting.count if setting else stated(store.spec, "replication.write_quorum")
    # Without a count, assume one: teams also write `sync` for a primary that waits for any one of its standbys.
    return max(1, copies - 1) if isinstance(copies, int) else 1
