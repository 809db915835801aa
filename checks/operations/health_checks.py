"""Health checks that take out all instances at once."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.analysis.analyses import Analyses
from archlint.analysis.load.instances import greatest
from archlint.analysis.operations.probes import (
    balancers_of,
    deep_probes,
    ending_probes,
    is_replaced_by_any_probe,
    kind_of,
    probes_of,
)
from archlint.analysis.orchestration import is_scheduled
from archlint.analysis.technology import behaves
from archlint.checks.fixes.alternatives import with_edits_of
from archlint.checks.operations.probe_fields import field_of_probe, name_probe
from archlint.common.phrases import listed_names
from archlint.plugin import (
    WARNING,
    Component,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    Service,
    Unknown,
    check,
    either,
    quoted_edit,
)


def is_probed(service: Service) -> bool:
    """Return whether a deep probe, which also tests dependencies, can restart or remove the service's instances."""
    return any(probe.deep for probe in ending_probes(service))


@check(
    "OPS023",
    "health-check-can-remove-everything",
    severity=WARNING,
    applies=is_probed,
    mentions=("health_check",),
    harm=4,
    when=2,
    causes=("system.deep-checks",),
    purpose="To keep a slow dependency from taking down every replica",
)
def health_check_can_remove_everything(service: Service, analyses: Analyses) -> Iterator[Finding]:
    """A deep health check takes every instance out of service when one dependency is slow.

    What it finds: probes that also test a dependency (`deep: true`), and remove or restart every instance that fails.
    All instances share the dependency, so they fail together. That leaves Kubernetes, Amazon ECS, HAProxy, NGINX and
    Traefik with nowhere to send traffic. The probe can be declared on the service or on its load balancer (`through`).

    Nothing is reported if the load balancer fails open (`when_all_fail: keep`), a `removal_limit` is set, or there is
    only one instance.

    Why it matters: every request fails, even those that don't need the dependency or could get a cached or partial
    response. Restarted instances have cold caches, so they put even more load on the dependency.

    At 3 AM: the load balancer shows no healthy instances, but the processes are running and mostly idle. Disable the
    health check or make it shallow first, then investigate the dependency.

    How to fix: test only the instance itself in the probe (`deep: false`), and monitor dependencies with alerts. Or
    configure the load balancer to fail open, so it keeps sending traffic when all instances are unhealthy.

    When it is wrong: the probe tests something that instances don't share, such as a local disk.

    Sources: D. Yanacek, "Implementing health checks", Amazon Builders' Library, 2019,
    https://aws.amazon.com/builders-library/implementing-health-checks/; Stack Exchange, "Outage Postmortem - July 20,
    2016", https://stackstatus.net/post/147710624694/outage-postmortem-july-20-2016.

    Risky:
        archlint: 1
        system: {name: shop}
        services:
          web:
            replicas: 9
            health_check: {kind: balancer, deep: true, when_all_fail: remove}
            calls: [{to: orders}]
        datastores:
          orders: {nodes: 2}

    Safe:
        archlint: 1
        system: {name: shop}
        services:
          web:
            replicas: 9
            health_check: {kind: balancer, deep: true, when_all_fail: keep}
            calls: [{to: orders}]
        datastores:
          orders: {nodes: 2}
    """
    dependency = _shared_dependency(service)
    size = greatest(service)
    if dependency is None or (isinstance(size, Known) and size.value <= 1):
        raise NotApplicable
    probes = deep_probes(service)
    if not probes:
        return
    # Some load balancers keep routing when every instance is unhealthy, so a balancer's probe counts only if its effect
    # is known.
    proxies = [*balancers_of(service), *(call.caller for call in service.incoming_calls)]
    is_effect_known = (
        is_replaced_by_any_probe(service)
        or is_scheduled(service)
        or any(behaves(proxy, "fails-closed") for proxy in proxies)
    )
    harmful = [probe for probe in probes if is_effect_known or probe.when_all_fail or kind_of(probe) != "balancer"]
    if not harmful:
        raise Unknown("health_check.when_all_fail")
    # Reports merge these findings, so each one has the fix for all probes.
    shallow = (
        "Check only the instance itself, not its dependencies (" + _on_probes("deep: false", probes, service) + ")"
    )
    for probe in harmful:
        yield _deep_probe_finding(service, probe, dependency, shallow)


def _deep_probe_finding(service: Service, probe: object, dependency: Component, shallow: Remedy) -> Finding:
    """Return the finding for a probe that fails with a dependency. `shallow` is the advice to stop testing it."""
    restarts = is_replaced_by_any_probe(service) or kind_of(probe) == "liveness"
    fail_open = (
        "Keep routing traffic when all instances are unhealthy ("
        + _on_probes("when_all_fail: keep", [probe], service)
        + ")"
    )
    return Finding(
        at=service,
        field="health_check",
        message=(
            f"The {name_probe(kind_of(probe))} for '{service.label}' depends on '{dependency.label}'. If "
            f"'{dependency.label}' is slow or down, every instance is marked unhealthy and "
            f"{'restarts' if restarts else 'stops receiving traffic'}"
        ),
        summary=f"'{service.label}' health check depends on '{dependency.label}'",
        remedy=either(shallow, "" if restarts else fail_open),
        related=(Related(dependency, "all instances depend on it"),),
    )


def _on_probes(statement: str, probes: Sequence[object], service: Service) -> Remedy:
    """Return `statement` in backticks, with edits that set it on `probes` of the service or its load balancers."""
    owners = [
        (owner, probe)
        for owner in (service, *balancers_of(service))
        for probe in probes_of(owner, "liveness", "readiness", "balancer", None)
        if any(probe is wanted for wanted in probes)
    ]
    edits = (quoted_edit(statement, owner, under=field_of_probe(owner, probe)) for owner, probe in owners)
    balancers = dict.fromkeys(owner.label for owner, _ in owners if owner is not service)
    place = f" in the `health_check` of {listed_names(balancers)}" if balancers else ""
    return with_edits_of(f"`{statement}`{place}", edits)


def _shared_dependency(service: Service) -> Component | None:
    """Return the dependency that a deep probe most likely tests, or None if the service has none."""
    # A deep probe fails even for a dependency that requests could do without.
    edges = [edge for edge in service.outgoing if edge.targets and (edge.fails_requests or edge.kind == "call")]
    if not edges:
        return None
    # Hosts rank last, and required dependencies rank before optional ones.
    likeliest = min(edges, key=lambda edge: (edge.kind == "runs_on", not edge.fails_requests))
    return likeliest.targets[0]
