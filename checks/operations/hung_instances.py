"""An instance that hangs, and still gets its share of the requests."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import fewest
from archlint.analysis.operations.probes import balancers_of
from archlint.analysis.replication.rotation import has_no_probe, stays_in_rotation
from archlint.plugin import INFO, WARNING, Evidence, Finding, Service, Trait, check, need, quoted_edit, show
lazy from archlint.analysis.cascades.loss import hanging_share


@check(
    "OPS026",
    "hung-instance-stays-in-rotation",
    severity=WARNING,
    applies=has_no_probe,
    mentions=("health_check",),
    harm=2,
    when=2,
    traits=(Trait.PRACTICE,),
    purpose="To take hung replicas out of rotation",
)
def hung_instance_stays_in_rotation(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """A hung instance keeps receiving traffic because nothing health-checks it.

    What it finds: a service with several replicas and `health_check: none`, behind a load balancer that declares no
    health check either. A managed load balancer is assumed to have one unless it sets `health_check: none`. Outlier
    ejection satisfies the check if the load balancer times out before its caller does, or within 30s for end users.

    If one of n replicas hangs, it still gets 1 / n of the requests. Fewer fail if all callers retry after a timeout.
    This is a warning if the service is critical or a flow with an SLO depends on it, and info otherwise.

    Why it matters: a crashed instance refuses connections, so the load balancer tries the next one. A deadlocked
    instance accepts them and never responds. Adding replicas doesn't improve availability, because each one can hang
    too.

    At 3 AM: a steady share of requests time out, and one replica has stopped logging. Restart it.
    `archlint impact --slow web:1` shows what else is affected.

    How to fix: add a health check with a short timeout, and serve it from the same workers as normal requests.

    When it is wrong: a supervisor kills hung workers, or the load balancer prefers instances with few in-flight
    requests.

    Sources: B. Beyer et al., Site Reliability Engineering, 2016, chapter 20 (load balancing in the datacenter),
    https://sre.google/sre-book/load-balancing-datacenter/

    Risky:
        archlint: 1
        system: {name: shop}
        networks: {edge: {kind: balancer, health_check: none}}
        services: {web: {replicas: 4, health_check: none}}
        flows: {buy: {entry: web, through: [edge], slo: 99.9%}}

    Safe:
        archlint: 1
        system: {name: shop}
        networks: {edge: {kind: balancer, health_check: {interval: 5s, failures: 2}}}
        services: {web: {replicas: 4, health_check: none}}
        flows: {buy: {entry: web, through: [edge], slo: 99.9%}}
    """
    balancer = balancers_of(service)[0]
    count = need(service, fewest(service))
    if not stays_in_rotation(service, count):
        return
    share = hanging_share(service, hung=1, count=count)
    yield Finding(
        at=service,
        field="health_check",
        severity=WARNING if analyses.promises.concern(service) else INFO,
        summary=f"'{service.label}' has no health check",
        shares=(f"probes.{service.label}",),
        message=(
            f"'{service.label}' has no health check, and '{balancer.label}' doesn't declare one. If 1 of the {count} "
            f"'{service.label}' replicas hangs, up to {show(share, 'fraction')} of its requests fail until someone "
            "intervenes"
        ),
        evidence=(Evidence("replicas", count), Evidence("requests that fail", share, "fraction")),
        formula="failed requests = (1 / replicas) ^ attempts",
        remedy=(
            f"Configure '{balancer.label}' to health-check each replica ("
            + quoted_edit("health_check: {interval: 5s, timeout: 2s}")
            + ")."
        ),
    )
