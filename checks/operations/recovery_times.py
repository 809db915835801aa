"""Recoveries that take longer than their RTO."""

from __future__ import annotations

from typing import Any, NamedTuple

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.takeovers import is_proven, lacks_failover
from archlint.analysis.formulas.thresholds import at_most, exceeds, round_down, round_up
from archlint.analysis.operations.recovery_times import (
    Recovery,
    keeps_its_address,
    promised_elsewhere,
    promised_times,
    recoveries,
)
from archlint.analysis.replication.failover import fails_over_within_region
from archlint.analysis.replication.recovery import time_without_failover
from archlint.analysis.replication.redundancy import redundancy
from archlint.checks.fixes.redundancy import advise_failover
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    NONE,
    WARNING,
    Broker,
    Cache,
    Clear,
    Component,
    Datastore,
    Element,
    Evidence,
    Finding,
    Iterator,
    Known,
    NotApplicable,
    Related,
    Remedy,
    System,
    Trait,
    Unknown,
    check,
    edit,
    either,
    implied_edit,
    show,
    stated,
)

_SHARED_STEPS = ("operations.", "snapshots.")
STEP_NAMES = {
    "detection": "detection",
    "acknowledge": "response",
    "failover": "failover",
    "restore": "restore",
    "replay": "replay",
    "DNS": "DNS TTL",
}
LOSS_PHRASES = {
    "instance": "losing an instance",
    "account": "losing an account",
    "corruption": "data corruption or deletion",
}


class Repair(NamedTuple):
    """The downtime of a datastore without failover. `lost` is what failed, such as "instance" or "zone"."""

    lost: str
    rto: float
    seconds: float
    is_stated: bool


def _is_store_with_rto(component: Component) -> bool:
    return isinstance(component, Datastore | Cache | Broker) and stated(component.spec, "rto") not in (None, NONE)


@check(
    "OPS060",
    "rto-not-achievable",
    severity=ERROR,
    applies=_is_store_with_rto,
    hides=("LAW123",),
    mentions=("rto",),
    harm=3,
    when=2,
)
def rto_not_achievable(store: Component, analyses: Analyses) -> Iterator[Finding]:
    """Recovery takes longer than the recovery time objective (RTO).

    What it finds: recovery steps that add up to more than the `rto` for that class of failure, such as losing a zone.

    - If a failover handles the failure, recovery takes `failover.time`, which includes detection.
    - After data corruption, or a region loss with no failover, it takes
      `operations.monitoring.detection` + `response.acknowledge` + `backup.restore_time` + the time to replay events
      since the last snapshot (`snapshots`).
    - After losing a region, provider or account, the DNS TTL (`operations.dns.ttl`) is added, unless a multi-region
      network keeps the address unchanged.

    This is an error. It is a warning if only the TTL pushes recovery past the RTO, because some users get the new
    address sooner. A datastore gets one finding for `failover`, one for `failover.within_region` and one for restore,
    each for the failure class with the largest overrun. OPS013 reports a restore that exceeds the RTO on its own, and
    OPS051 does the same for the TTL.

    A manual failover with no declared time takes detection + acknowledge + mitigate. A datastore with a replica in
    another region needs no restore after a region loss. A single-zone datastore needs one if its zone is lost.

    A leader with `failover: none` is a warning if its instance, zone or region takes longer than the RTO to recover.
    For an instance, the check uses its declared recovery, restart or restore time, falling back to the response times
    in `operations` and then to one hour. A default value can't prove that the RTO is met, so in that case the datastore
    is listed as not checked.

    Why it matters: each team knows how long its own step takes, but nobody adds them up. Contracts and other teams
    depend on the total.

    At 3 AM: the RTO has passed and recovery is still running. Add up the remaining steps, and tell the people affected
    when you expect to finish. Don't start a second recovery while the first is running.

    How to fix: shorten the longest step. For example, detect leader failure sooner, automate the failover, restore from
    snapshots or lower the TTL. Or raise the RTO to match the real recovery time.

    When it is wrong: the steps run in parallel, or `backup.restore_time` already includes the replay. Declare the
    replay time only once.

    Sources: Amazon Web Services, "Disaster Recovery of Workloads on AWS: Recovery in the Cloud", 2021,
    https://docs.aws.amazon.com/whitepapers/latest/disaster-recovery-workloads-on-aws/disaster-recovery-options-in-the-cloud.html;
    M. Swanson and others, "Contingency Planning Guide for Federal Information Systems", NIST SP 800-34, 2010,
    https://csrc.nist.gov/pubs/sp/800/34/r1/upd1/final.

    Risky:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {nodes: 2, rto: {zone: 60s}, failover: {automatic: true, scope: zone, time: 5m}}

    Safe:
        archlint: 1
        system: {name: shop}
        datastores:
          orders: {nodes: 2, rto: {zone: 60s}, failover: {automatic: true, scope: zone, time: 50s}}
    """
    # A recovery is a failover or a restore. A repair is the wait for a failed leader that nothing replaces.
    all_recoveries = list(recoveries(store, analyses.geography))
    covered_failures = {
        recovery.kind
        for recovery in all_recoveries
        if "backup.restore_time" not in recovery.missing and not _is_reported_elsewhere(recovery)
    }
    repairs = list(_repairs_without_failover(store, covered_failures, analyses))
    if not all_recoveries and not repairs:
        raise NotApplicable
    slow_repair = next((repair for repair in repairs if exceeds(repair.seconds, repair.rto)), None)
    if slow_repair:
        yield _no_failover_finding(store, slow_repair)

    late = []
    # A default never proves that the RTO is met.
    missing = [_field_that_proves(repair) for repair in repairs if not repair.is_stated]
    for recovery in all_recoveries:
        if _is_reported_elsewhere(recovery):
            continue
        if exceeds(recovery.total, recovery.promised):
            late.append(recovery)
        else:
            missing += recovery.missing
    for recovery in _worst_per_method(store, late):
        yield _late_recovery_finding(store, recovery)
    if missing and not late and not slow_repair:
        raise Unknown(*missing)


def _worst_per_method(store: Component, late: list[Recovery]) -> list[Recovery]:
    """Return the recovery that overruns its RTO the most for each method: restore, local and cross-region failover."""
    worst_by_method: dict[tuple[str, bool], Recovery] = {}
    for recovery in late:
        is_local_failover = recovery.by == "failover" and fails_over_within_region(store, recovery.kind)
        method = (recovery.by, is_local_failover)
        worst = worst_by_method.get(method)
        # Compare the ratios of recovery time to RTO. Cross-multiplying allows an RTO of 0.
        if worst is None or recovery.total * worst.promised > worst.total * recovery.promised:
            worst_by_method[method] = recovery
    return list(worst_by_method.values())


def _repairs_without_failover(store: Component, restored: set[str], analyses: Analyses) -> Iterator[Repair]:
    """Yield the recovery time for each kind of failure that has an RTO, if the store has no failover.

    Kinds in `restored` are skipped, because a restore from backup covers them.
    """
    replicas = redundancy(store)
    failures = analyses.single_failures.failures
    needs_one_node = (
        (replicas.value.leader or replicas.value.copies == 1) if isinstance(replicas, Known) else lacks_failover(store)
    )
    if stated(store.spec, "failover") != NONE or not needs_one_node:
        return
    for kind, rto_field, rto in promised_times(store):
        # A single `rto` for all failures is checked against a zone outage.
        lost = "zone" if rto_field == "rto" else kind
        failure = failures.of_instance(store) if lost == "instance" else failures.of_domain(Domain(lost, name=""))
        if failure is None or lost in restored:
            continue
        if lost in ("instance", "host"):
            seconds = time_without_failover(store)
            yield Repair(lost, rto, seconds.value, is_stated=seconds.basis != "default")
        else:
            yield Repair(lost, rto, failure.recovery, is_stated=False)


def _field_that_proves(repair: Repair) -> str:
    """Return the field that would replace the default estimate of this recovery time."""
    return "own.repair" if repair.lost in ("instance", "host") else "backup.restore_time"


def _no_failover_finding(store: Component, repair: Repair) -> Finding:
    time = show(repair.seconds, "s")
    rto = show(repair.rto, "s")
    is_of_node = repair.lost in ("instance", "host")
    assumes = f"manual recovery takes {time}. If not, set `own.repair`" if is_of_node else ""
    duration = f"takes {time}" if repair.is_stated else f"typically takes {time} (a default estimate)"
    return Finding(
        at=store,
        field="failover",
        severity=WARNING,
        message=(
            f"'{store.label}' has no failover, so it is down whenever its leader's {repair.lost} is down. "
            f"Recovery {duration}, but the RTO is {rto}"
        ),
        summary=f"'{store.label}' has no failover (RTO {rto})",
        exposure=repair.seconds / repair.rto if repair.rto else None,
        assumes="" if repair.is_stated else assumes,
        remedy=advise_failover(store),
        key="failover",
    )


def _is_reported_elsewhere(recovery: Recovery) -> bool:
    """Return whether a restore after corruption (OPS013) or the DNS TTL (OPS051) exceeds the RTO by itself."""
    covers_corruption = recovery.kind == "corruption" or recovery.route == "rto"  # a plain `rto` covers every failure
    rto = recovery.promised
    for step in recovery.steps:
        has_own_check = step.name == "DNS" or (step.name == "restore" and covers_corruption)
        if has_own_check and step.seconds is not None and exceeds(step.seconds, rto):
            return True
    return False


def _advise_shorter_step(step: str, field: str, time_left: float, *, is_manual: bool) -> Remedy:
    """Return the advice to shorten a recovery step to `time_left`, the RTO minus the other steps in seconds."""
    if time_left <= 0:
        return f"Speed up every recovery step, starting with the {STEP_NAMES[step]} step (`{field}`)"
    change = f"Speed up the {STEP_NAMES[step]}"
    if is_manual and field.startswith("failover"):
        change = "Make the failover `automatic`"
    time = round_down(time_left, "s").text
    if field.startswith("snapshots."):  # that field is a rate
        return manual_step(f"{change} (`{field}`) until it takes {time} or less in a test")
    # Fields under `operations` are at the top of the manifest, not on the store.
    target = time + implied_edit(field, time, from_top=True) if field.startswith("operations.") else edit(field, time)
    return f"{change} to bring `{field}` to " + target + " or less, and confirm it with a test"


def _late_recovery_finding(store: Component, recovery: Recovery) -> Finding:
    """Return the finding for a recovery whose steps add up to more than the RTO. The fix targets the longest step."""
    steps = [step for step in recovery.steps if step.seconds]
    longest = max(steps, key=lambda step: step.seconds or 0.0)
    is_late_only_by_dns = not exceeds(recovery.without("DNS"), recovery.promised)
    severity = WARNING if is_late_only_by_dns or stated(store.spec, "tier") == "best-effort" else ERROR

    total = show(recovery.total, "s")
    rto = show(recovery.promised, "s")
    steps_text = " + ".join(f"{STEP_NAMES[step.name]} {show(step.seconds or 0.0, 's')}" for step in steps)
    is_cross_region = recovery.by == "failover" and not fails_over_within_region(store, recovery.kind)
    is_manual = is_cross_region and stated(store.spec, "failover.automatic") is False
    prefix = "at least " if "failover.time" in recovery.missing else ""
    loss_text = LOSS_PHRASES.get(recovery.kind, f"losing a {recovery.kind}")

    # A step such as DNS is set outside the store, so the finding then points at the store's RTO.
    rto_field = recovery.route
    is_store_field = not longest.field.startswith(_SHARED_STEPS)
    time_left = recovery.promised - recovery.without(longest.name)
    fitting_time = at_most(time_left, "s") if time_left > 0 else None
    method = " by manual failover" if is_manual else ""
    breakdown = f" ({steps_text})" if len(steps) > 1 else ""
    return Finding(
        at=store,
        field=longest.field if is_store_field else rto_field,
        severity=severity,
        message=(
            f"After {loss_text}, '{store.label}' takes {prefix}{total} to recover{method}{breakdown}, "
            f"but its RTO is {rto}"
        ),
        summary=f"'{store.label}' recovery takes {total} (RTO {rto})",
        exposure=recovery.total / recovery.promised if recovery.promised else None,
        evidence=(
            *(Evidence(STEP_NAMES[step.name], step.seconds or 0.0, "s") for step in steps),
            *([Evidence("recovery", recovery.total, "s")] if len(steps) > 1 else []),
            Evidence("RTO", recovery.promised, "s"),
        ),
        formula=f"{' + '.join(STEP_NAMES[step.name] for step in steps)} <= RTO",
        clears=(Clear(longest.field, fitting_time.value, fitting_time.text, severity),)
        if is_store_field and fitting_time
        else (),
        remedy=either(
            _advise_shorter_step(longest.name, longest.field, time_left, is_manual=is_manual),
            f"Accept the longer outage: set `{rto_field}` to " + edit(rto_field, round_up(recovery.total, "s").text),
        ),
        key=recovery.by,
        concerns=(store,) if is_manual or is_proven(store) else (store.system,),
    )


@check(
    "OPS051",
    "dns-ttl-longer-than-rto",
    severity=ERROR,
    mentions=("dns",),
    harm=3,
    when=1,
    traits=(Trait.MASKED_BY_NEIGHBOURS,),
)
def dns_ttl_longer_than_rto(system: System, analyses: Analyses) -> Iterator[Finding]:
    """Clients cache a failed region's DNS record for longer than the recovery time objective (RTO).

    What it finds: an `operations.dns.ttl` longer than the shortest `rto` for losing a region, provider or account. This
    is an error if the system runs in several regions, and a warning otherwise.

    Nothing is reported if the address doesn't change on failover. That is the case if one of the system's networks
    spans regions (`zones`), uses anycast, is a CDN, or has a global address from a provider such as Cloudflare or
    CloudFront.

    Why it matters: resolvers and clients cache a DNS record until its TTL expires. Until then, traffic keeps going to
    the failed region even though the other one is ready.

    At 3 AM: the other region is healthy but gets only part of the traffic. Lowering the TTL now won't help, because
    resolvers have already cached the old record. If you can, route the old address to the new region.

    How to fix: use a TTL of 60s or less for records that change during failover. Keep long TTLs for the name server
    records. Or put a fixed address in front of both regions.

    When it is wrong: if clients know both regions' addresses and fail over on their own, declare their calls with
    `any_of`.

    Sources: P. Mockapetris, "Domain names: concepts and facilities", RFC 1034, 1987, section 3.6,
    https://www.rfc-editor.org/rfc/rfc1034; Amazon Web Services, "Best practices for Amazon Route 53 DNS",
    https://docs.aws.amazon.com/Route53/latest/DeveloperGuide/best-practices-dns.html.

    Risky:
        archlint: 1
        system: {name: shop}
        topology: {regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}}
        services: {web: {replicas: 6, zones: [eu-a, us-a], calls: [orders]}}
        datastores: {orders: {nodes: 2, zones: [eu-a, us-a], rto: {region: 15m}}}
        operations: {dns: {providers: 2, ttl: 1h}}

    Safe:
        archlint: 1
        system: {name: shop}
        topology: {regions: {eu: {zones: [eu-a]}, us: {zones: [us-a]}}}
        services: {web: {replicas: 6, zones: [eu-a, us-a], calls: [orders]}}
        datastores: {orders: {nodes: 2, zones: [eu-a, us-a], rto: {region: 15m}}}
        operations: {dns: {providers: 2, ttl: 60s}}
    """
    dns: Any = stated(system.manifest.operations, "dns")
    rtos = [
        (rto, rto_field, kind, store)
        for store in system.components.values()
        if _is_store_with_rto(store)
        for kind, rto_field, rto in promised_elsewhere(store, analyses.geography)
    ]
    if dns in (None, NONE) or not rtos:
        raise NotApplicable
    if dns.ttl is None:
        raise Unknown("operations.dns.ttl")
    rto, rto_field, kind, store = min(rtos, key=lambda entry: entry[0])
    ttl = float(dns.ttl)
    if not exceeds(ttl, rto) or keeps_its_address(system, analyses.geography):
        return
    regions = {region for component in system.components.values() for region in analyses.geography.regions(component)}
    severity = ERROR if len(regions) > 1 else WARNING
    shorter = at_most(rto, "s")
    yield Finding(
        at=Element(system, "dns", ("operations", "dns"), dns),
        field="ttl",
        severity=severity,
        message=(
            f"After a {kind} outage, DNS resolvers cache the old address for {show(ttl, 's')}, but '{store.label}' "
            f"has an RTO of {show(rto, 's')}"
        ),
        summary=f"DNS TTL of {show(ttl, 's')} exceeds the {show(rto, 's')} RTO",
        exposure=ttl / rto if rto else None,
        evidence=(Evidence("DNS TTL", ttl, "s"), Evidence("RTO", rto, "s")),
        formula="DNS TTL <= RTO",
        clears=(Clear("ttl", shorter.value, shorter.text, severity),) if rto else (),
        remedy="Set `ttl` to " + edit("ttl", at_most(min(rto / 2, 60), "s").text) + ".",
        related=(Related(store, f"has an RTO of {show(rto, 's')}", rto_field),),
    )
