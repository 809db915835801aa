"""Murphy's law for single failures: what one loss stops, and how much of an error budget that costs."""

from __future__ import annotations

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cuts import SinglePoint
from archlint.analysis.availability.domains import Domain
from archlint.analysis.orchestration import is_platform
from archlint.analysis.replication.awaited_copies import STRICT_MODE, may_block_on_its_standby
from archlint.analysis.replication.failover import may_lack_its_standby
from archlint.analysis.replication.members import has_unknown_queue_type
from archlint.checks.fixes.redundancy import advise_redundancy
from archlint.checks.laws.failures.single_points.causes import (
    Loss,
    StopsFlows,
    delay_by_zone,
    is_run_here,
    losses_of,
    losses_of_domains,
    users_of_unused_gateway,
)
from archlint.checks.laws.failures.single_points.messages import (
    finding_of,
    finding_of_domain,
    finding_of_unused_gateway,
)
from archlint.checks.laws.failures.single_points.placement_fixes import remedy_for_domain, remedy_for_zone
from archlint.checks.laws.failures.single_points.severities import grade_of, is_reported, severity_of
from archlint.plugin import (
    ERROR,
    INFO,
    WARNING,
    Component,
    External,
    Finding,
    Iterator,
    NotApplicable,
    Rise,
    Topic,
    Trait,
    Unknown,
    check,
)
lazy from archlint.analysis.capabilities.places import unknown_at
lazy from archlint.checks.fixes.node_counts import nodes_for_guests


@check(
    "LAW120",
    "single-point-of-failure",
    severity=ERROR,
    core=True,
    applies=lambda component: is_run_here(component) or isinstance(component, External),
    subsumes=("LIM110",),
    harm=3,
    when=3,
    causes=("component.loss",),
    traits=(Trait.SINGLE_INSTANCE, Trait.SPENDS_BUDGET),
    rises=(
        Rise(2, INFO, WARNING),
        Rise(3, WARNING, ERROR),
        Rise(4, INFO, WARNING),
        Rise(5, INFO, ERROR),
        Rise(5, WARNING, ERROR),
        Rise(6, INFO, WARNING),
        Rise(10, WARNING, ERROR),
    ),
)
def single_point_of_failure(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A single instance failure takes down a flow.

    What it finds: a single point of failure (SPOF): one replica, node or external provider whose failure takes down a
    flow or keeps a component from starting. This includes:

    - a single instance
    - a leader with no failover
    - a quorum with no spare member, or writes that wait for every replica
    - data or a topic with only one replica
    - an external service, DNS provider or CDN with no alternative

    The first matching row sets the severity:

    | Severity | Condition | Reason |
    |---|---|---|
    | warning | a provider has no SLA and `fallback: none`, and the SLO is at least 99.99% | downtime is unbounded |
    | info | any other provider with no alternative | teams know which vendors they rely on |
    | info | it is needed only at startup, or was imported with no callers | no request is known to fail |
    | error | declared recovery time or measured downtime exceeds the error budget | the SLO can't be met |
    | error | declared recovery time exceeds a consumer's `completion` or `max_lag` | the target can't be met |
    | warning | either of those limits is exceeded using default values | your values may differ |
    | info | only queued work depends on it, and that work can wait | work is delayed, not lost |
    | info | only best-effort requests depend on it | they are allowed to fail |
    | info | declared restart time or measured availability beats the default | outages are short |
    | info | nothing marks the component as important | an outage may be acceptable |
    | warning | a proxy has spare nodes but `failover: none` | treated like a manual failover |
    | info | its failures use under 1% of the error budget | the SLO can absorb them |
    | warning | any other case | every failure is an outage |

    - A component is important if a flow that depends on it sets `slo`, `tier: critical` or `requires`. It is also
      important if the system sets one of these, or a `domain` such as payments. A datastore that no flow uses is
      important if any flow has an `slo`.
    - By default, an instance is assumed to be down for 14m per year (2.8 failures x 5m). That uses 0.3% of the error
      budget for a 99% SLO (88h per year), 3% for 99.9%, and more than the whole budget for 99.999%.
    - A declared recovery time is an `rto`, `own.repair` or `backup.restore_time` above 5m. `startup` also counts if the
      liveness probe sets `interval` and `failures`, and so does `failover.time` in a cluster with no spare member.
    - The error budget is exceeded if 2.8 recoveries take longer than the yearly budget (8.8h for 99.9%). If
      `slo.window` is set, a single recovery is also compared with that window's budget (43m for 99.9% over 30d).
      With the default failure rate, it is an error only if a single recovery also uses up the window's budget, or a
      quarter of the yearly budget if no window is set.
    - The 1% exception never applies to a system of record, however few requests need it. It applies to a datastore that
      can be rebuilt, such as an index, if under 10% of requests need it.
    - A `measured` or `own` availability replaces the default failure rate.
    - A self-hosted proxy needs a `failover`, unless Kubernetes or an upstream load balancer routes traffic to its
      nodes.
    - A self-hosted PostgreSQL pair with synchronous replication blocks commits while its standby is down. Managers such
      as Patroni drop that standby, so with automatic failover archlint asks for `synchronous_mode_strict` instead.
    - A cache in front of a datastore gets at most a warning unless it sets `on_error`.

    Not reported: a replica or best-effort datastore that no flow uses, and single instances that share a `host` (see
    LAW124).

    Why it matters: instances fail several times a year on any provider. With one instance, every failure is an outage
    until it restarts. With two, users notice little or nothing.

    At 3 AM: one pod or node is down, and everything that calls it returns errors. Restart it and check its host.
    Nothing can take its traffic in the meantime.

    How to fix: run at least two instances on different hosts and in different zones. For a datastore, a second node
    isn't enough: depending on its technology, it needs a standby with automatic failover or a cluster of at least
    three nodes. For a broker, replicate the queues or topics.
    Alternatively, make the call optional and add a fallback.

    When it is wrong: the instance restarts faster than the manifest says. Or you use a managed service that spans
    zones, but the manifest lists a different `technology`.

    Sources: Ford and others, "Availability in globally distributed storage systems", OSDI 2010, section 3 (failures of
    instances); Beyer and others, "Site Reliability Engineering", 2016, chapter 3 (error budgets).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 1}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 2}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
    """
    loss = max(losses_of(component, analyses), key=_rank_of, default=None)
    if loss is not None:
        finding = replace(finding_of(loss, grade_of(loss)), lost=(component.host.label,))
        yield _with_nodes_for_guests(finding, component, analyses) if finding.clears else finding
    # An incompletely declared cache or buffer may hide a more severe loss.
    if loss is None or grade_of(loss).severity is INFO:
        _ask_for_protections(component, "instance", analyses)
    if loss is not None:
        return
    if not analyses.single_failures.is_used(component):
        raise NotApplicable
    if may_block_on_its_standby(component):
        raise Unknown(f"settings.{STRICT_MODE}")
    if may_lack_its_standby(component):
        raise Unknown("failover")
    if isinstance(component, Topic) and has_unknown_queue_type(component):
        raise Unknown("settings.queue-type")


def _with_nodes_for_guests(finding: Finding, host: Component, analyses: Analyses) -> Finding:
    """Return a finding that advises 2 instances with more, if the host's guests wouldn't survive losing 1 of 2."""
    if not is_platform(host):
        return finding
    nodes = nodes_for_guests(host, analyses)
    return finding if nodes == 2 else replace(finding, remedy=advise_redundancy(host, nodes), clears=())


def _ask_for_protections(component: Component, scope: str, analyses: Analyses) -> None:
    """Raise `Unknown` if a loss in `scope` might be a warning or error, depending on an unset field.

    The field belongs to a protection, such as a cache or buffer, that may cover the outage.
    """
    possible_outages, unset_fields = analyses.lapses.in_doubt(component)
    severities = (severity_of(point) for point in possible_outages if point.scope == scope)
    if any(severity is not None and severity > INFO for severity in severities):
        paths = [path for unset in unset_fields for path in unknown_at(unset.at, unset.field).fields]
        raise Unknown(*paths)


def _rank_of(loss: Loss) -> tuple[int, bool]:
    """Return a sort key by severity. On a tie, a loss that fails only a few requests ranks lower."""
    stops_few = isinstance(loss, StopsFlows) and loss.point.matters_only_for_data
    return grade_of(loss).severity, not stops_few


def _worst_of(losses: list[StopsFlows]) -> StopsFlows:
    return max(losses, key=lambda loss: grade_of(loss).severity)


@check(
    "LAW121",
    "single-zone",
    severity=ERROR,
    core=True,
    applies=is_run_here,
    harm=3,
    when=1,
    causes=("component.loss",),
    traits=(Trait.FAILURE_DOMAIN, Trait.SPENDS_BUDGET),
    rises=(Rise(2, INFO, WARNING), Rise(4, INFO, WARNING)),
)
def single_zone(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """A single zone outage takes down a flow.

    What it finds: a zone whose failure takes down a flow that has an SLO, for one of these reasons:

    - All instances of a component are in that zone.
    - A leader is in that zone, and its failover doesn't cover a zone outage.
    - A component and its fallback are both in that zone.

    Each zone gets one finding, on the first component it takes down. The severity rules are the same as for LAW120. If
    `rto` is set, recovery is assumed to take at least that long.

    An imported NAT gateway that serves several zones is reported as info unless a call to an external service goes
    through it. If there are no workloads, its `served_zones` setting is used.

    LAW120 reports single instances, unless the zone outage is more severe. LAW152 reports a quorum that loses too many
    members.

    Why it matters: a zone can fail at any time and take hours to recover. All instances in the zone fail together, so
    extra replicas there don't help.

    At 3 AM: everything in one zone times out at once, while the provider's status page is still green. Shift traffic to
    the other zones. If there are none, wait or restore in another zone.

    How to fix: spread each affected component across at least two zones, or three for a quorum. Configure datastores to
    fail over across zones (`failover.scope: zone`).

    When it is wrong: the zone name covers several server rooms that fail independently, or the zone is much more
    reliable than archlint's default. Set its `availability` in `topology`.

    Sources: Amazon Web Services, "AWS post-event summaries", 2025; Gunawi and others, "Why does the cloud stop
    computing?", SoCC 2016.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 4, zones: [eu-1a]}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 4, zones: [eu-1a, eu-1b]}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
    """
    if users := users_of_unused_gateway(component):
        yield finding_of_unused_gateway(component, users)
        return
    if isinstance(component, Topic):
        raise NotApplicable
    losses = [_worst_of(of_zone) for of_zone in losses_of_domains(component, "zone", analyses)]
    for loss in losses:
        yield finding_of_domain(loss, grade_of(loss), remedy_for_zone(loss.point), analyses)
    if losses:
        return
    if delay := delay_by_zone(component, analyses):
        yield finding_of(delay, grade_of(delay))
    else:
        _ask_for_protections(component, "zone", analyses)
        if not analyses.single_failures.is_used(component):
            raise NotApplicable


@check(
    "LAW124",
    "shared-failure-domain",
    severity=ERROR,
    core=True,
    harm=3,
    when=1,
    traits=(Trait.FAILURE_DOMAIN, Trait.SPENDS_BUDGET),
    rises=(Rise(2, INFO, WARNING), Rise(4, INFO, WARNING)),
)
def shared_failure_domain(component: Component, analyses: Analyses) -> Iterator[Finding]:
    """Losing one shared rack, power feed, building or account takes down a flow.

    What it finds: a failure domain whose loss takes down a flow that has an SLO. The domain is either listed in
    `domains` or contains a zone. It is reported if it holds:

    - all replicas of a component
    - both a component and its fallback
    - both a component and whatever performs its failover

    Each domain gets one finding, with the same severity rules as LAW120. Special cases:

    - Single instances on the same `host` fail together, so they get one finding here and none from LAW120.
    - A provider or account is reported as info if its outages fit within the error budget. See LAW122 for when it isn't
      reported at all.
    - A shared image or update window is reported only for a component and its fallback, because replicas of the same
      component always share these.

    Why it matters: redundancy helps only if replicas fail independently. Replicas that share a rack, power feed or
    image fail together, and a failover can't run if it depends on the thing that failed.

    At 3 AM: all replicas fail in the same second, even though dashboards show them on different machines. Look for what
    they share: a rack, power feed, switch, version or account.

    How to fix: spread the instances across several failure domains of that kind. Keep the fallback and the failover
    controller outside the domain.

    When it is wrong: the domain is itself redundant, such as two power feeds listed under one name.

    Sources: Barroso, Hoelzle and Ranganathan, "The Datacenter as a Computer", 3rd edition, 2018, chapter 7; Ford and
    others, "Availability in globally distributed storage systems", OSDI 2010, section 4 (correlated failures).

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 4, domains: {rack: r07}}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          checkout: {replicas: 4, domains: {rack: [r07, r08]}}
        flows:
          buy: {entry: checkout, slo: {availability: 99.9%, window: 30d}}
    """
    failures = analyses.single_failures
    if not failures.has_domains(component):
        raise NotApplicable
    losses = [_worst_of(of_domain) for of_domain in losses_of_domains(component, "domain", analyses)]
    for loss in losses:
        if not is_reported(loss.point):
            continue
        grade = grade_of(loss)
        if grade.severity > INFO or not _is_provider_of_reported_region(loss.point, analyses):
            yield finding_of_domain(loss, grade, remedy_for_domain(loss.point, grade.severity), analyses)
    if not losses:
        _ask_for_protections(component, "domain", analyses)
        if not failures.is_used(component):
            raise NotApplicable


def _is_provider_of_reported_region(point: SinglePoint, analyses: Analyses) -> bool:
    """Return whether the lost domain is a provider, and LAW122 already reports the loss of one of its regions."""
    regions = analyses.single_failures.regions(point.place)
    is_provider = isinstance(point.element, Domain) and point.element.kind == "provider"
    return is_provider and not isinstance(regions, Unknown) and bool(regions)
