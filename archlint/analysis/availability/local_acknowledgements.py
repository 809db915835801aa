"""Finds a zone or region that holds enough replicas to acknowledge a write that no other has received."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterator
from math import ceil
from typing import NamedTuple

from archlint.analysis.load.instances import placement, zones
from archlint.analysis.machines import has_nodes, is_managed
from archlint.analysis.replication.awaited_copies import acknowledgements_in_settings, uses_patroni
from archlint.analysis.replication.counts import is_sharded, replication_of
from archlint.analysis.replication.failover import provider_fails_over, spreads_itself
from archlint.analysis.replication.members import commits_by_majority, replication_mode, unlisted_members, write_quorum
from archlint.analysis.replication.writes import copies_awaited
from archlint.analysis.technology import behaves
from archlint.analysis.values import Known, Unknown
from archlint.manifest.absent import present
from archlint.system.elements import Component, Datastore, stated
lazy from archlint.analysis.geography.gravity import Geography
lazy from archlint.analysis.settings.protocols import HasMeasures

_PRIMARY_AND_ONE_STANDBY = 2

DomainOf = Callable[[str | None], str | None]
"""Returns the zone or region that a place is in, or None if that is not known."""


class LocalAcknowledgement(NamedTuple):
    """A zone or region (`kind`) whose replicas are at least the `awaited` ones of a write. Both include the primary.

    `has_primary` is None if the manifest doesn't say where the primary runs. `is_only_domain` means that no replica
    runs elsewhere. With `may_be_excluded`, a setting names the standbys that count, but not where they run.
    """

    kind: str
    domain: str
    replicas: int
    awaited: int
    has_primary: bool | None
    is_only_domain: bool
    may_be_excluded: bool


class _Replicas(NamedTuple):
    """Replicas in one domain. `mode` is only set if it is their own."""

    domain: str | None
    number: int
    mode: str | None = None


def local_acknowledgements(store: Component, geography: Geography, analyses: HasMeasures) -> list[LocalAcknowledgement]:
    """Return the zone, and then the region, whose loss can take every replica of an acknowledged write."""
    if not isinstance(store, Datastore) or store.is_replica or _provider_places_replicas(store):
        return []
    domains: dict[str, DomainOf] = {"zone": lambda zone: zone, "region": geography.region}
    found = (_find(store, kind, domain_of, analyses) for kind, domain_of in domains.items())
    return [local for local in found if local is not None]


def _provider_places_replicas(store: Component) -> bool:
    """Return whether a provider chooses the replicas that acknowledge, which it keeps in different zones."""
    if not has_nodes(store) or spreads_itself(store) or provider_fails_over(store):
        return True
    return is_managed(store) and not commits_by_majority(store)


def _find(store: Datastore, kind: str, domain_of: DomainOf, analyses: HasMeasures) -> LocalAcknowledgement | None:
    replicas = [*_own_replicas(store, kind, domain_of), *_separate_replicas(store, domain_of)]
    acknowledging = [group for group in replicas if group.mode != "async"]
    awaited = _awaited(store, acknowledging, analyses)
    if awaited < _PRIMARY_AND_ONE_STANDBY:
        return None  # then losing one node already loses writes
    by_domain: Counter[str | None] = Counter()
    for group in acknowledging:
        by_domain[group.domain] += group.number
    required = {group.domain for group in acknowledging if group.mode == "sync"}
    crowded = [name for name, count in by_domain.items() if name and count >= awaited and required <= {name}]
    primary = domain_of(store.spec.primary)
    # Asynchronous members show that the team chooses who acknowledges, and so far only for today's primary.
    members = present(stated(store.spec, "replication.members")) or ()
    has_chosen_members = any(member.mode == "async" for member in members)
    if not crowded or (has_chosen_members and primary not in crowded):
        return None
    domain = primary if primary is not None and primary in crowded else crowded[0]
    is_only_domain = all(group.domain == domain for group in replicas)
    setting = acknowledgements_in_settings(store)
    names_only_some = setting is not None and setting.among is not None and setting.among < by_domain.total()
    return LocalAcknowledgement(
        kind,
        domain,
        replicas=by_domain[domain],
        awaited=awaited,
        has_primary=None if primary is None else primary == domain,
        is_only_domain=is_only_domain,
        may_be_excluded=names_only_some and not is_only_domain,
    )


def _own_replicas(store: Datastore, kind: str, domain_of: DomainOf) -> Iterator[_Replicas]:
    """Yield the replicas of one record: the listed members, or else those that `zones` places."""
    members = stated(store.spec, "replication.members")
    if isinstance(members, list):
        inherited = "async" if replication_mode(store) == "async" else None
        for member in members:
            domain = domain_of(member.zone) or (member.region if kind == "region" else None)
            yield _Replicas(domain, member.count or 1, member.mode or inherited)
        if unlisted_members(store):
            yield _Replicas(domain_of(store.spec.primary), 1)
            yield from [_Replicas(None, 1)] * (unlisted_members(store) - 1)
        return
    replication = replication_of(store)
    copies = replication.copies
    if isinstance(copies, Unknown) and (replication.voters or replication_mode(store)) and not is_sharded(store):
        copies = replication.nodes  # each voter or standby has a copy
    if not isinstance(copies, Known):
        return
    if isinstance(replication.nodes, Known) and replication.nodes.value > copies.value:
        # The manifest doesn't say which nodes have a record, so assume the widest spread.
        domains = list(dict.fromkeys(map(domain_of, zones(store))))
        yield from (_Replicas(domain, ceil(copies.value / len(domains))) for domain in domains)
    else:
        counts = placement(store, copies.value)
        yield from (_Replicas(domain_of(zone), count) for zone, count in counts.items() if count)


def _separate_replicas(store: Datastore, domain_of: DomainOf) -> Iterator[_Replicas]:
    """Yield the replicas that are declared as other datastores."""
    for replica in store.replicas:
        domains = set(map(domain_of, zones(replica)))
        yield _Replicas(domains.pop() if len(domains) == 1 else None, 1, replication_mode(replica) or "async")


def _awaited(store: Datastore, acknowledging: list[_Replicas], analyses: HasMeasures) -> int:
    """Return how many replicas have a write when it is acknowledged, including the primary; 0 if that is unknown."""
    mode = replication_mode(store)
    if setting := acknowledgements_in_settings(store):
        return setting.count
    copies = replication_of(store).most_copies
    if copies != 1 and (by_level := copies_awaited(store, analyses)):
        return by_level
    if isinstance(stated_quorum := stated(store.spec, "replication.write_quorum"), int):
        return stated_quorum
    modes = {mode, *(group.mode for group in acknowledging)}
    if "semi-sync" in modes or ("sync" in modes and uses_patroni(store)):
        return _PRIMARY_AND_ONE_STANDBY
    if "sync" in modes:
        return sum(group.number for group in acknowledging)
    # Where nodes vote instead of replicas, as in Elasticsearch, a write waits for all replicas.
    if copies is None or behaves(store, "votes-by-node"):
        return 0
    quorum = write_quorum(store, copies)
    return quorum.value if isinstance(quorum, Known) else 0
