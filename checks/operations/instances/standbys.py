"""Databases without a standby, next to stores that are built to survive the loss of a zone."""

from __future__ import annotations

from collections.abc import Iterable

from archlint.analysis.analyses import Analyses
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.technology import behaves, runs
from archlint.checks.findings.assumed_harm import assume_outage_matters
from archlint.plugin import (
    INFO,
    Component,
    Datastore,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Trait,
    check,
    edit,
    stated,
)

_MANAGED = ("rds", "cloud-sql")


@check(
    "OPS106",
    "standby-missing-on-the-database",
    severity=INFO,
    mentions=("elasticache", "memorystore"),
    harm=3,
    when=2,
    causes=("component.loss",),
    traits=(Trait.MASKED_BY_NEIGHBOURS,),
)
def standby_missing_on_the_database(store: Datastore, analyses: Analyses) -> Iterator[Finding]:
    """A cache survives a zone outage, but its database doesn't.

    What it finds: a single-node Amazon RDS or Cloud SQL database with no replica, whose cache fails over to another
    zone (`failover.scope: zone`, or the `tier: multi-az` setting). A cache is matched to a database if one service uses
    both, if their names share a word that no other database name contains, or if there is only one database.
    It is info, because the cache doesn't add to the database's risk. LAW120 warns if the database's outage is harmful.

    Why it matters: you pay for zone redundancy, but a zone outage still takes the system down. Databases have no
    standby by default, so the setting is easy to miss. Patching the only instance also causes an outage every time.

    At 3 AM: a zone is down and the cache has failed over, but all requests still fail at the database. Run a
    point-in-time restore in another zone.

    How to fix: enable Multi-AZ or `REGIONAL` availability. This doubles the instance price.

    When it is wrong: if you can tolerate hours of database downtime, set `tier: best-effort`.

    Sources: Amazon Web Services, "Amazon RDS Service Level Agreement", https://aws.amazon.com/rds/sla/; and the
    documents that `archlint explain rds` names.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {technology: rds, nodes: 1}}
        caches: {carts: {technology: elasticache, nodes: 2, failover: {automatic: true, scope: zone}}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores: {orders: {technology: rds, nodes: 2, failover: {automatic: true, scope: zone}}}
        caches: {carts: {technology: elasticache, nodes: 2, failover: {automatic: true, scope: zone}}}
    """
    caches = [cache for cache in store.system.caches.values() if _survives_a_zone(cache)]
    nodes = least_instances(store) if caches and _is_managed_primary(store) else None
    if not isinstance(nodes, Known):
        raise NotApplicable
    has_replica = any(edge.kind == "replica_of" for edge in store.incoming) or stated(store.spec, "failover.to")
    if nodes.value > 1 or has_replica or store.spec.tier == "best-effort":
        return
    cache = _matching_cache(store, caches)
    if cache is not None:
        yield Finding(
            at=store,
            field="nodes",
            message=(
                f"The cache '{cache.label}' can fail over to another zone, but the database '{store.label}' has "
                "only one instance. Patching the database or losing its zone still takes down everything that "
                "depends on it"
            ),
            summary=f"'{store.label}' has no standby, unlike its cache",
            mistake=True,
            remedy=(
                f"Add a standby for '{store.label}' in another zone (Multi-AZ), and set `nodes` to "
                + edit("nodes", 2)
                + "."
            ),
            also_assumes=assume_outage_matters(store, analyses),
            related=(Related(cache, "survives a zone outage"),),
        )


def _matching_cache(store: Datastore, caches: Iterable[Component]) -> Component | None:
    """Return the first cache that seems to serve the same application as the database, or None."""
    primaries = (other for other in store.system.datastores.values() if other.spec.replica_of is None)
    other_databases = [other for other in primaries if other is not store and _is_like_a_database(other)]
    distinct_words = _words_of_name(store).difference(*map(_words_of_name, other_databases))
    for cache in caches:
        if not other_databases:
            return cache
        # With several databases, pair this one with the cache by a distinctive word in its name or a shared client.
        if distinct_words & _words_of_name(cache) or _dependent_names(store) & _dependent_names(cache):
            return cache
    return None


def _is_managed_primary(store: Datastore) -> bool:
    """Return whether the datastore is an RDS or Cloud SQL database that isn't a replica."""
    return runs(store, *_MANAGED) and store.spec.replica_of is None


def _is_like_a_database(store: Datastore) -> bool:
    """Return whether the store has a leader, unlike a bucket or index, and isn't a lock service or in-memory store."""
    has_a_leader = behaves(store, "has-one-leader") or behaves(store, "commits-by-majority")
    return has_a_leader and not behaves(store, "coordinates") and not behaves(store, "keeps-in-memory")


def _survives_a_zone(cache: Component) -> bool:
    """Return whether the cache fails over to another zone, by `failover.scope` or a multi-AZ tier."""
    tier = named_setting(cache, "tier")
    return stated(cache.spec, "failover.scope") == "zone" or (tier is not None and tier.value == "multi-az")


def _dependent_names(store: Component) -> set[str]:
    """Return the names of the components whose requests fail without the store."""
    return {edge.source.name for edge in store.incoming if edge.fails_requests}


def _words_of_name(component: Component) -> set[str]:
    return set(component.name.lower().replace("_", "-").split("-"))
