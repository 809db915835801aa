"""An instance that hangs, and still gets its share of the requests."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.analysis.analyses import Analyses
from archlint.analysis.cascades.loss import hanging_share
from archlint.analysis.load.instances import fewest
from archlint.analysis.operations.probes import balancers_of
from archlint.analysis.replication.rotation import has_no_probe, stays_in_rotation
from archlint.plugin import INFO, WARNING, Evidence, Finding, Service, Trait, check, need, quoted_edit, show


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
    """Nothing takes an instance out of service that accepts requests and never answers.

    What it finds: a service with several replicas and `health_check: none`, behind a balancer that states no probe
    either. The balancer of a provider probes unless it states `health_check: none`. Ejection counts if the balancer
    gives up on a request before its caller does, or for users within 30s. One replica of n that hangs gets 1 / n of
    the requests; fewer fail if all callers retry after a timeout. It is a warning if a flow with an objective needs
    the service, or if it is critical. Otherwise it is information.

    Why it matters: an instance that has crashed refuses connections, and a balancer tries the next one. An instance in
    a deadlock accepts them. More replicas then do not add availability: each is one more that can hang.

    At 3 AM: a steady share of requests time out, and one replica logs nothing. Restart it. `archlint impact --slow
    web:1` shows who else waits.

    How to fix: add a probe that needs a free worker to answer, with a short timeout.

    When it is wrong: a supervisor ends workers that hang, or the balancer prefers instances with few open requests.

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
    balancer, count = balancers_of(service)[0], need(service, fewest(service))
    if not stays_in_rotation(service, count):
        return
    share = hanging_share(service, 1, count)
    yield Finding(
        at=service,
        field="health_check",
        severity=WARNING if analyses.promises.concern(service) else INFO,
        summary=f"'{service.label}' has no health check",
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
