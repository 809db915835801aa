"""Documented limits: compares a system with what the documentation of its technologies allows."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import greatest
from archlint.analysis.technology import LIMIT_KEYS, may_have_limits
from archlint.checks.fixes.purposes import WITHIN_LIMIT
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Component,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Rise,
    Trait,
    Unknown,
    check,
)
lazy from archlint.analysis.limits.comparison import Breach, Comparison
lazy from archlint.analysis.limits.growth import Growth, growth_of
lazy from archlint.analysis.limits.technology_limits import Level
lazy from archlint.checks.limits.configured_limits import configured_value_finding
lazy from archlint.checks.limits.field_targets import with_field_target
lazy from archlint.checks.limits.limit_findings import finding_of, with_nodes_for_copies


@check(
    "LIM001",
    "hard-limit-exceeded",
    severity=ERROR,
    core=True,
    applies=may_have_limits,
    mentions=LIMIT_KEYS,
    harm=3,
    when=4,
    traits=(Trait.GROWS_WITH_LOAD, Trait.PARTITION_LOAD, Trait.SHARED_BUDGET, Trait.FAILS_REQUESTS),
    limit_kind="hard",
    purpose=WITHIN_LIMIT,
    rises=(Rise(7, WARNING, ERROR),),
)
def hard_limit_exceeded(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A hard limit is exceeded, and no setting can raise it.

    What it finds: a manifest value that exceeds a hard limit of the component's technology. Configured values count
    too, such as a Lambda `timeout` of 2h, even if no request takes that long. They count in deployment files as well,
    such as an RDS `backup_retention_period` of 90. A manifest's `backup.retention` may describe AWS Backup, so the RDS
    limit doesn't apply to it.

    This is normally an error. It is a warning if the limit is unverified or depends on a plan that is not set. A
    `timeout` that exceeds the platform's router timeout is also a warning.

    Why it matters: tuning won't help. The technology rejects the request, message or object, or stops working.

    At 3 AM: one kind of request always fails immediately with the same error, and retries don't help. Reject or split
    the input at the edge.

    How to fix: change the design. Split the payload, shard the data, or store large objects elsewhere and pass a
    reference. If a configured value is too high, lower it to the limit.

    When it is wrong: your version has a different limit from the documented one, or the data is never sent in one
    piece.

    Sources: the documents that `archlint explain TECHNOLOGY` cites for each limit; for the example: PostgreSQL Global
    Development Group, PostgreSQL Documentation, Appendix K, "PostgreSQL Limits", 2025,
    https://www.postgresql.org/docs/current/limits.html.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          reports:
            calls: [{to: archive, access: write, payload: 1.4GiB}]
        datastores:
          archive: {technology: postgresql@16}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          reports:
            calls: [{to: archive, access: write, payload: 8MiB}]
        datastores:
          archive: {technology: postgresql@16}
    """
    yield from _limit_findings(component, analyses, "hard")


@check(
    "LIM002",
    "quota-or-default-exceeded",
    severity=ERROR,
    core=True,
    applies=may_have_limits,
    mentions=LIMIT_KEYS,
    harm=3,
    when=3,
    traits=(Trait.GROWS_WITH_LOAD, Trait.SHARED_BUDGET, Trait.FAILS_REQUESTS),
    limit_kind="quota",
    purpose=WITHIN_LIMIT,
)
def quota_or_default_exceeded(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A quota or default setting is too low for the load.

    What it finds: a value that exceeds a provider quota or a technology's default limit.

    - Error: the value is certain, and the limit is set in the manifest.
    - Warning: the limit is a default that you may have raised, or the value is a worst case, such as every connection
      pool being full at once.

    To override a default, set the limit under `limits`, under `settings` or in a field such as `connections.max`.
    Managed services use the provider's defaults rather than the engine's. If the connection limit is set in the
    manifest, LAW022 reports it instead.

    Why it matters: defaults are sized for small systems. Unless you raise them, requests fail at the first big traffic
    peak.

    At 3 AM: you see "too many clients", "message too large" or "database space exceeded". The cause is growth, so no
    deploy lines up with the errors. Raise the setting if you can do so without a restart. Otherwise, reduce the load.

    How to fix: raise the setting, provision the memory and disk it needs, and add the new value to the manifest. Or
    request a quota increase from the provider, which can take days. Fixes never raise a setting above
    its documented or safe maximum, and they name the settings that must change with it.

    When it is wrong: the setting has already been raised, but the manifest doesn't say so. Add the current value.

    Sources: the documents that `archlint explain TECHNOLOGY` cites for each limit; for the example: "etcd
    documentation: System limits", 2026, https://etcd.io/docs/v3.7/dev-guide/limit/.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          console:
            calls: [{to: config, access: write, payload: 2MiB}]
        datastores:
          config: {technology: etcd@3.5, nodes: 3, size: 90MiB}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          console:
            calls: [{to: config, access: write, payload: 2MiB}]
        datastores:
          config: {technology: etcd@3.5, nodes: 3, size: 90MiB, settings: {max-request-bytes: 4MiB}}
    """
    yield from _limit_findings(component, analyses, "quota")


@check(
    "LIM003",
    "near-limit",
    severity=WARNING,
    applies=may_have_limits,
    mentions=LIMIT_KEYS,
    harm=3,
    when=3,
    traits=(Trait.GROWS_WITH_LOAD, Trait.SHARED_BUDGET),
    limit_kind="near",
    purpose=WITHIN_LIMIT,
    rises=(Rise(4, INFO, WARNING),),
)
def near_limit(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Usage is above 80% of a limit.

    What it finds: a value between 80% and 100% of a hard limit, quota or default setting. A limit set in the manifest
    overrides the default, as in LIM002.

    Values that can't grow, such as the length of a name, are not reported. The number of standbys is reported as info,
    because it grows only when you add one.

    Why it matters: a quota increase, migration or new shard takes weeks. Growth or a seasonal peak often uses up the
    last 20% before then.

    At 3 AM: nothing is failing yet. Act now so that nobody gets paged later.

    How to fix: raise the limit now, or plan a change that reduces usage. Add an alert at 80%.

    When it is wrong: usage is flat, with no growth or peaks.

    Sources: the documents that `archlint explain TECHNOLOGY` cites for each limit; for the margin: B. Beyer, C. Jones,
    J. Petoff, N. R. Murphy (eds.), Site Reliability Engineering, 2016, chapter 18, "Software Engineering in SRE"
    (capacity planning), https://sre.google/sre-book/software-engineering-in-sre/.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          config: {technology: etcd@3.5, nodes: 3, size: 1.8GiB}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          config: {technology: etcd@3.5, nodes: 3, size: 600MiB}
    """
    yield from _limit_findings(component, analyses, "near")


@check(
    "LIM004",
    "beyond-recommended",
    severity=WARNING,
    core=True,
    applies=may_have_limits,
    mentions=LIMIT_KEYS,
    harm=2,
    when=2,
    traits=(Trait.GROWS_WITH_LOAD, Trait.PARTITION_LOAD, Trait.SHARED_BUDGET),
    limit_kind="recommended",
    purpose=WITHIN_LIMIT,
    rises=(Rise(4, INFO, WARNING), Rise(9, INFO, WARNING)),
)
def beyond_recommended(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A component runs outside its technology's recommended or tested range.

    What it finds: a value beyond the vendor's recommendation or the largest published test. If the limit depends on a
    mode, plan or version that is not set, the value is reported only if it exceeds the limit for all of them.

    Two cases are reported as info: a few more voting members than recommended, and a database, shard or node that holds
    less than twice the recommended amount of data and declares no `growth`.

    Why it matters: nothing enforces this limit, so the problem only appears later, during a failover, restart,
    rebalance or leader election.

    At 3 AM: a routine restart takes an hour instead of a minute, or a failover never finishes.

    How to fix: get back within the range by adding nodes, using fewer partitions or adding a shard.

    When it is wrong: you have tested recovery at this size, on the same version and hardware. Add a waiver that
    includes the test date.

    Sources: the documents that `archlint explain TECHNOLOGY` cites for each limit; for the example: "KIP-578: Add
    configuration to limit number of partitions", Apache Kafka, 2020,
    https://cwiki.apache.org/confluence/spaces/KAFKA/pages/148641509/.

    Risky:
        archlint: 1
        system: {name: shop}
        brokers:
          events:
            technology: kafka@3.9
            mode: zookeeper
            nodes: 6
            topics: {orders: {partitions: 9600, replication_factor: 3}}

    Safe:
        archlint: 1
        system: {name: shop}
        brokers:
          events:
            technology: kafka@3.9
            mode: zookeeper
            nodes: 8
            topics: {orders: {partitions: 9600, replication_factor: 3}}
    """
    yield from _limit_findings(component, analyses, "beyond")


_CHOSEN_MEASURES = frozenset({"replication_clients"})
"""Measures that the team chooses: neither load nor data raise them."""

_TRADE_OFF_MULTIPLES = {"voters": 1.5, "database_size": 2.0, "stored_per_node": 2.0}
"""By measure, the multiple of the recommendation below which a higher value is a trade-off.

More voters cost speed but tolerate more failures. More data on a node makes a restore longer but needs fewer nodes.
"""


def _limit_findings(component: Component, analyses: Analyses, level: Level) -> Iterator[Finding]:
    """Yield a finding for each documented limit that the component breaches at this level."""
    comparison = analyses.measures.compare(component)
    if comparison is None or level not in comparison.levels:
        raise NotApplicable
    for breach in comparison.breaches:
        if breach.level == level and not _is_minimum_for_single_node(breach):
            yield _breach_finding(breach, comparison, analyses)
    if level == "hard" and comparison.configured:
        yield from map(configured_value_finding, comparison.configured)
    if comparison.unknown[level]:
        raise Unknown(*comparison.unknown[level])


def _breach_finding(breach: Breach, comparison: Comparison, analyses: Analyses) -> Finding:
    """Return the finding for one breach. `comparison` has the component's usage of all its limits."""
    finding = finding_of(with_field_target(breach, analyses), analyses.today)
    limit = breach.bound.limit
    if limit.measure == "replication_factor" and limit.direction == "min":
        finding = with_nodes_for_copies(finding, breach, comparison.compared)

    # It is only info if a deliberately chosen value is near its limit, or a recommendation is slightly exceeded.
    is_near_by_choice = breach.level == "near" and limit.measure in _CHOSEN_MEASURES
    if is_near_by_choice or (finding.exposure or 0) < _trade_off_multiple(breach):
        clears = tuple(replace(clear, severity=INFO) for clear in finding.clears)
        finding = replace(finding, severity=INFO, clears=clears)

    if breach.level == "quota" and finding.field == "nodes":
        # `nodes` only stands in for the real cause: a per-node setting, which has no line if left at its default.
        return replace(finding, stands_in=True)
    return finding


def _trade_off_multiple(breach: Breach) -> float:
    """Return the multiple of the limit below which the breach is only a trade-off, or 0 if it never is."""
    limit = breach.bound.limit
    if breach.level != "beyond" or limit.direction != "max" or limit.measure not in _TRADE_OFF_MULTIPLES:
        return 0.0
    growth = growth_of(breach.subject.component, limit.measure)
    if isinstance(growth, Growth) and growth.rate > 0:
        return 0.0  # LIM005 warns until the limit is reached, and then leaves it to this check
    return _TRADE_OFF_MULTIPLES[limit.measure]


def _is_minimum_for_single_node(breach: Breach) -> bool:
    """Return whether the limit advises more members or replicas for a component with one node. LAW120 checks that."""
    limit = breach.bound.limit
    nodes = greatest(breach.subject.component)
    is_count = limit.bounds is not None and limit.bounds.dimension == "count"
    return limit.direction == "min" and is_count and isinstance(nodes, Known) and nodes.value == 1
