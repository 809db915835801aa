"""Checks the DNS of the system."""

from __future__ import annotations

from archlint.analysis.analyses import Analyses
from archlint.analysis.formulas.thresholds import exceeds
from archlint.plugin import (
    INFO,
    NONE,
    WARNING,
    Element,
    Evidence,
    Finding,
    Iterator,
    NotApplicable,
    System,
    Unknown,
    check,
    given,
    quoted_edit,
    stated,
)

MIN_AVAILABILITY = 0.999
"""Below this objective, the error budget of a year is more than an outage of a DNS provider takes."""
STRICT_AVAILABILITY = 0.9999
"""An availability that one provider of the DNS does not guarantee by its history."""


@check("OPS050", "single-dns-provider", severity=WARNING, mentions=("dns",), harm=3, when=1)
def single_dns_provider(system: System, analyses: Analyses) -> Iterator[Finding]:
    """If the DNS provider fails, nobody finds the system.

    What it finds: `operations.dns.providers: 1` in a system with an availability objective of 99.9% or more. It is a
    warning from 99.99%, else information: one good provider is enough for most systems.

    Why it matters: the system is healthy, but its names cannot be resolved. Resolvers know the last answer until its
    TTL ends, so users disappear within minutes, all over the world.

    At 3 AM: traffic falls, and every server is healthy. `dig +trace` shows name servers that do not answer. The list of
    name servers at the registrar is the only thing that you can change, and the change takes hours to reach everyone.

    How to fix: let a second provider serve the same zone, and list the name servers of both (`providers: 2`). Use a
    longer TTL for names that never change.

    When it is wrong: the provider runs name servers in independent networks, and you accept the rest.

    Sources: Converge Digest, "Dyn Cites Mirai Botnet as One Source of the Attack", 2016,
    https://www.convergedigest.com/2016/10/dyn-cites-mirai-botnet-as-one-source-of.html (the attack that took the names
    of many large sites away).

    Risky:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 6}}
        flows: {buy: {entry: web, slo: {availability: 99.99%}}}
        operations: {dns: {providers: 1}}

    Safe:
        archlint: 1
        system: {name: shop}
        services: {web: {replicas: 6}}
        flows: {buy: {entry: web, slo: {availability: 99.99%}}}
        operations: {dns: {providers: 2}}
    """
    dns = stated(system.manifest.operations, "dns")
    flows = analyses.promises.made_by(system)
    promised = [goal for flow in flows if (goal := given(analyses.promises.objective(flow)).availability)]
    if dns in (None, NONE) or not promised:
        raise NotApplicable
    if dns.providers is None:
        raise Unknown("operations.dns.providers")
    if dns.providers > 1 or exceeds(MIN_AVAILABILITY, max(promised)):
        return
    yield Finding(
        at=Element(system, "dns", ("operations", "dns"), dns),
        field="providers",
        severity=INFO if exceeds(STRICT_AVAILABILITY, max(promised)) else WARNING,
        message="There is only one DNS provider. If it fails, users can't reach the system even though it is healthy",
        summary="only one DNS provider",
        evidence=(Evidence("strictest objective", max(promised), "fraction"),),
        remedy=(
            "Add a second DNS provider for the same zone, and list both providers' name servers ("
            + quoted_edit("providers: 2")
            + ")."
        ),
    )
