"""Finds how many copies of a store must be up for a write to succeed, by its settings."""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct

from archlint.analysis.formulas.quorums import majority
from archlint.analysis.machines import is_managed
from archlint.analysis.modes import word_in
from archlint.analysis.replication.counts import replication_of
from archlint.analysis.replication.failover import has_two_failovers, is_automatic
from archlint.analysis.replication.members import replication_mode
from archlint.analysis.technology import behaves, known_technology, mode_of, runs
from archlint.system.elements import NONE, Component, stated

STRICT_MODE = "synchronous_mode_strict"
"""Patroni's setting for whether commits block without a standby. It describes any PostgreSQL failover manager."""

_ON = ("on", "true", "yes", "1")
_OFF = ("off", "false", "no", "0")
_WRITE_CONCERN = ("w", "writeConcern", "writeConcern.w")
_SEMI_SYNC_TIMEOUT = ("rpl_semi_sync_source_timeout", "rpl_semi_sync_master_timeout")
_SEMI_SYNC_COUNT = ("rpl_semi_sync_source_wait_for_replica_count", "rpl_semi_sync_master_wait_for_slave_count")

Settings = Mapping[str, object]


class AwaitedCopies(Struct, frozen=True):
    """The copies, the leader's included, without which a `setting` lets no write succeed.

    `among` is how many copies it accepts, if it names them. `is_assumed` means that a failover manager could lift it.
    """

    count: int
    setting: str
    among: int | None = None
    is_assumed: bool = False


def copies_that_writes_need(store: Component) -> AwaitedCopies | None:
    """Return the replicas without which the datastore blocks or rejects writes, or None if none are known."""
    if may_block_on_its_standby(store) and _is_promoted_by_hand(store):
        primary_and_standby = 2
        return AwaitedCopies(primary_and_standby, f"replication: {replication_mode(store)}", is_assumed=True)
    settings = _settings_of(store)
    if runs(store, "mongodb"):
        return _awaited_by_write_concerns(store)
    if not settings:
        return None
    # MySQL's semi-sync timeout has no effect in other replication modes.
    if word_in(settings, *_SEMI_SYNC_TIMEOUT) and replication_mode(store) != "semi-sync":
        return None
    return copies_needed_with(store, settings)


def copies_needed_with(store: Component, settings: Settings) -> AwaitedCopies | None:
    """Return the copies without which these settings would block or reject the store's writes, or None."""
    concern = word_in(settings, *_WRITE_CONCERN)
    if concern.isdecimal():
        return AwaitedCopies(int(concern), "w")
    if concern == "majority":
        return _majority_despite_arbiters(store, "w: majority")
    replicas = word_in(settings, "min-replicas-to-write", "min-slaves-to-write")
    if replicas.isdecimal():
        return AwaitedCopies(1 + int(replicas), "min-replicas-to-write")
    return _awaited_by_semi_sync(store, settings) or _awaited_by_postgresql(settings)


def acknowledgements_in_settings(store: Component) -> AwaitedCopies | None:
    """Return the copies that a PostgreSQL, Patroni or MySQL setting makes a commit wait for while all are up."""
    settings = _settings_of(store)
    if _commits_locally(settings) or replication_mode(store) == "async":
        return None
    for key in ("synchronous_node_count", *_SEMI_SYNC_COUNT):
        if word_in(settings, key).isdecimal():
            return AwaitedCopies(1 + _count_in(settings, key), key)
    return _awaited_by_standby_names(settings)


def uses_patroni(store: Component) -> bool:
    """Return whether the technology, its mode or a setting shows that Patroni chooses the synchronous standbys."""
    settings = _settings_of(store)
    if word_in(settings, "synchronous_mode"):
        return True
    # Without `synchronous_mode`, Patroni leaves the team's own list alone.
    is_patroni = runs(store, "patroni") or mode_of(store) == "patroni"
    return is_patroni and not word_in(settings, "synchronous_standby_names")


def may_block_on_its_standby(store: Component) -> bool:
    """Return whether commits wait for the only standby, and no setting says what happens once it is lost."""
    if not behaves(store, "blocks-without-a-standby") or replication_mode(store) not in ("sync", "semi-sync"):
        return False
    # Providers replace a lost standby, and Patroni stops waiting for it by default.
    if is_managed(store) or runs(store, "patroni") or replication_of(store).most_copies != 2:
        return False
    settings = _settings_of(store)
    if _commits_locally(settings) or stated(store.spec, "replication.write_quorum") is not None:
        return False
    return not word_in(settings, STRICT_MODE, "synchronous_mode", "synchronous_standby_names")


def arbiters_of(store: Component) -> int:
    """Return how many voters of a MongoDB replica set hold no data."""
    voters = stated(store.spec, "replication.voters")
    copies = replication_of(store).most_copies
    if not isinstance(voters, int) or copies is None or not runs(store, "mongodb"):
        return 0
    return max(0, voters - copies)


def awaited_standbys(names: str) -> int:
    """Return the number in a value of `synchronous_standby_names`: 2 for `ANY 2 (a, b)`, 1 for `a, b`."""
    head, bracket, _ = names.partition("(")
    count = "".join(filter(str.isdecimal, head)) if bracket else ""
    # Limit the digits, so that an absurdly long number can still be parsed.
    return int(count[:9] or 1)


def _is_promoted_by_hand(store: Component) -> bool:
    """Return whether a person has to promote the standby: no failover is declared, or only a manual one."""
    failover = stated(store.spec, "failover")
    if failover == NONE:
        return False  # its primary is the single point of failure to fix first
    return failover is None or (is_automatic(store) is False and not has_two_failovers(store))


def _settings_of(component: Component) -> Settings:
    return getattr(component.spec, "settings", None) or {}


def _awaited_by_write_concerns(store: Component) -> AwaitedCopies | None:
    """Return the most replicas that any write concern waits for, whether the replica set's or a writer's."""
    writers = (call.caller for call in store.incoming_calls if call.may_write)
    concerns = [settings for settings in map(_settings_of, (store, *writers)) if word_in(settings, *_WRITE_CONCERN)]
    if not concerns and stated(store.spec, "replication.mode") == "quorum":
        has_own_quorum = stated(store.spec, "replication.write_quorum") is not None
        return None if has_own_quorum else _majority_despite_arbiters(store, "replication: quorum")
    awaited = (copies_needed_with(store, settings) for settings in concerns)
    return max(filter(None, awaited), key=lambda copies: copies.count, default=None)


def _majority_despite_arbiters(store: Component, setting: str) -> AwaitedCopies | None:
    """Return the data nodes that a majority write needs in a MongoDB replica set with arbiters, or None without any."""
    # An arbiter counts towards the majority, but can't acknowledge a write. Without one, the election quorum decides.
    if not arbiters_of(store):
        return None
    return AwaitedCopies(majority(stated(store.spec, "replication.voters")), setting)


def _awaited_by_semi_sync(store: Component, settings: Settings) -> AwaitedCopies | None:
    """Return the copies that MySQL waits for, if its timeout is so long that it never continues without them."""
    key = next((key for key in _SEMI_SYNC_TIMEOUT if word_in(settings, key)), None)
    technology = known_technology(store)
    if key is None or technology is None or is_managed(store):
        return None
    timeouts = (guarantee for guarantee in technology.guarantees if guarantee.key in _SEMI_SYNC_TIMEOUT)
    # The catalogue's guarantee for this setting says which timeouts are long enough.
    never_falls_back_to_async = any(guarantee.is_kept_by(word_in(settings, key)) for guarantee in timeouts)
    if not never_falls_back_to_async:
        return None
    return AwaitedCopies(1 + _count_in(_settings_of(store), *_SEMI_SYNC_COUNT), key)


def _awaited_by_postgresql(settings: Settings) -> AwaitedCopies | None:
    """Return the nodes, including the primary, that PostgreSQL or Patroni settings make a commit wait for."""
    if _commits_locally(settings):
        return None
    patroni_mode = word_in(settings, "synchronous_mode")
    if word_in(settings, STRICT_MODE) in _ON and patroni_mode not in _OFF:
        return AwaitedCopies(1 + _count_in(settings, "synchronous_node_count"), STRICT_MODE)
    return _awaited_by_standby_names(settings)


def _awaited_by_standby_names(settings: Settings) -> AwaitedCopies | None:
    names = word_in(settings, "synchronous_standby_names")
    # In its synchronous mode, Patroni rewrites that list.
    if not names or word_in(settings, "synchronous_mode") not in ("", *_OFF):
        return None
    accepts_any_standby = "*" in names or "walreceiver" in names  # the name of each standby that sets none
    eligible_nodes = None if accepts_any_standby else 1 + len(names.split(","))
    return AwaitedCopies(1 + awaited_standbys(names), "synchronous_standby_names", among=eligible_nodes)


def _commits_locally(settings: Settings) -> bool:
    return word_in(settings, "synchronous_commit") in (*_OFF, "local")


def _count_in(settings: Settings, *names: str) -> int:
    """Return the number of standbys in one of these settings, or the default of 1."""
    count = word_in(settings, *names)
    return int(count) if count.isdecimal() else 1
