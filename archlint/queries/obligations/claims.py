"""Finds the claims that only a test can prove: each control, redundancy and target that a flow depends on."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.lost_writes import rpo_of, seconds_lost_in_failover
from archlint.analysis.evidence import (
    Evidence,
    is_uniform,
    latest,
    of_control,
    of_protection,
    of_rehearsals,
    verification_of,
)
from archlint.analysis.formulas.thresholds import exceeds
from archlint.analysis.operations.backups import configured_backup
from archlint.analysis.operations.platforms import offers
from archlint.analysis.replication.failover import provider_fails_over
from archlint.analysis.requests.slo_scope import flows_of_load_test
from archlint.analysis.technology import is_home_made
from archlint.common.phrases import listed_names
from archlint.engine.findings.priority import reach
from archlint.plugin import show
from archlint.queries.commands import fails_over_elsewhere
from archlint.queries.obligations.blocks import block_claims
from archlint.queries.obligations.criteria import flow_condition, recovery, user_condition
from archlint.queries.obligations.dependencies import dependency_claims
from archlint.queries.obligations.failing import split_failing
from archlint.queries.obligations.fingerprints import with_fingerprints
from archlint.queries.obligations.limits import LOAD_SECONDS, PassCriteria
from archlint.queries.obligations.losses import loss_claims, with_recovery_times
from archlint.queries.obligations.methods import can_lose_its_primary, failover_command, lose_primary, restore_backup
from archlint.queries.obligations.model import TRIALS, Obligation, with_experiment_dates
from archlint.queries.obligations.safeguards import safeguard_claims
from archlint.system.elements import (
    NONE,
    Cache,
    Call,
    Component,
    Consume,
    Datastore,
    External,
    Flow,
    Job,
    Service,
    System,
    given,
    stated,
)

KNOWN_HOURS = 3
"""Hours of work to test the reads of a well-known database, which others have tested too."""
USUAL_FAILOVER = 60.0
"""The failover time in seconds if the manifest declares none."""
SOME_MINUTES = "5m"
"""Long enough for timeouts, breakers and autoscaling to act."""


def obligations(analyses: Analyses) -> list[Obligation]:
    """Return the obligations of a run that can pass, first those whose failure would do most harm."""
    can_pass, _ = split_failing(all_claims(analyses), analyses)
    return can_pass


def all_claims(analyses: Analyses) -> list[Obligation]:
    """Return all obligations by priority, including those that the manifest already shows to be false."""
    claims = [claim for system in analyses.own_systems for claim in with_fingerprints(_system_claims(system, analyses))]
    # Computed times stay out of the fingerprints, so a change to the model never invalidates a recorded test.
    return sorted(with_recovery_times(claims, analyses), key=_order)


def _order(claim: Obligation) -> tuple[int, int, str, float, str]:
    """Return the sort key. An experiment is named after its first claim, so a load test's busiest flow comes first."""
    return -claim.priority, -claim.trial.harm, claim.experiment, -claim.rate, claim.claim


def _system_claims(system: System, analyses: Analyses) -> Iterator[Obligation]:
    for flow in analyses.promises.flows:
        if flow.system is system and flow.spec.peak:
            yield _load_claim(flow, analyses)
    for component in system.components.values():
        yield from _component_claims(component, analyses)
    for source in (loss_claims, dependency_claims, safeguard_claims, block_claims):
        yield from source(system, analyses)


def _load_claim(flow: Flow, analyses: Analyses) -> Obligation:
    """Return the obligation that a flow holds its peak with surge, and whether the last load test counts."""
    surge = analyses.surges.of(flow)
    needed_rate = analyses.surges.rate_of(flow)
    test = stated(flow.system.manifest.verification, "load_test")
    tests_other_flow = test not in (None, NONE) and test.flow not in (None, flow.name)
    evidence = Evidence() if tests_other_flow else of_control(test, "verification.load_test")
    retest_reason = _why_load_test_falls_short(flow, analyses) if evidence.holds else ""
    arithmetic = f" (peak {show(given(flow.spec.peak), '/s')} x {surge:g})" if surge != 1 else ""
    stubs = _stub_advice(call for call in flow.system.calls if not isinstance(call.caller, Job))
    claim = Obligation(
        claim=f"the '{flow.name}' flow handles {show(needed_rate, '/s')}{arithmetic}",
        method=f"send {show(needed_rate, '/s')} for {show(LOAD_SECONDS, 's')} using a recorded traffic mix{stubs}",
        passes=flow_condition(flow),
        trial=TRIALS["load"],
        target=flow.system.name,
        at=flow,
        field="peak",
        reach=2,
        evidence=evidence,
        changed=retest_reason,
        dated="verification.load_test.proven",
        limits=PassCriteria.of_flow(flow),
        rate=needed_rate,
    )
    # If `load_test` is taken by another flow, this flow's test date goes under `verification.experiments`.
    return with_experiment_dates(claim) if tests_other_flow else claim


def _why_load_test_falls_short(flow: Flow, analyses: Analyses) -> str:
    """Return why the system's passed load test doesn't prove that the flow holds its peak, or "" if it does."""
    test = stated(flow.system.manifest.verification, "load_test")
    if test.peak is not None:
        needed_rate = sum(map(analyses.surges.rate_of, flows_of_load_test(flow, test.flow)))
        if exceeds(needed_rate, test.peak):
            return f"the last test only sustained {show(test.peak, '/s')}"
    if test.duration is not None and test.duration < LOAD_SECONDS:
        return f"the last test only sustained its peak for {show(test.duration, 's')}"
    if is_uniform(test.profile):
        return "the last test used uniform load, which doesn't exercise keys and caches like production traffic"
    return ""


def _stub_advice(calls: Iterable[Call]) -> str:
    """Return advice to stub the providers that the calls write to, so that no real card is charged, or ""."""
    targets = (target for call in calls if call.access != "read" for target in call.targets)
    providers = list(dict.fromkeys(target.label for target in targets if isinstance(target, External)))
    return f". Stub out {listed_names(providers)}" if providers else ""


def _component_claims(component: Component, analyses: Analyses) -> Iterator[Obligation]:
    """Yield a component's obligations on failover, restore, load shedding, duplicates and consistency."""
    yield from _failover_claims(component, analyses)
    if _is_enabled(component, "backup"):
        yield _restore_claim(component, analyses)
    elif (
        isinstance(component, Datastore)
        and component.spec.backup is None
        and configured_backup(component) not in (None, NONE)
    ):
        # Only its settings configure backups, so there is no `backup` field to hold the test date.
        yield with_experiment_dates(_restore_claim(component, analyses))
    if isinstance(component, Service):
        if _is_enabled(component, "load_shedding"):
            yield _load_shedding_claim(component, analyses)
        for consume in component.consumes:
            if consume.spec.dedupe not in (None, NONE) and consume.topic is not None:
                yield _dedupe_claim(component, consume, analyses)
    if isinstance(component, Datastore) and stated(component.spec, "consistency") == "linearizable":
        yield _linearizability_claim(component, analyses)


def _is_enabled(component: Component, field: str) -> bool:
    """Return whether a field of the component is set, and is not `none`."""
    return stated(component.spec, field) not in (None, NONE)


def _failover_claims(component: Component, analyses: Analyses) -> Iterator[Obligation]:
    """Yield the obligation to test a declared failover, or the one that a replicated managed store implies."""
    if _is_enabled(component, "failover"):
        can_be_caused = can_lose_its_primary(component, analyses) or fails_over_elsewhere(component)
        yield _failover_claim(component, analyses) if can_be_caused else _blocked_calls_claim(component, analyses)
        return
    has_copies = (stated(component.spec, "nodes") or 1) > 1
    is_implied = stated(component.spec, "failover") is None and has_copies and provider_fails_over(component)
    if is_implied and can_lose_its_primary(component, analyses):
        yield with_experiment_dates(_failover_claim(component, analyses))


def _blocked_calls_claim(store: Component, analyses: Analyses) -> Obligation:
    """Return the obligation that callers recover from a failover that only the provider can cause."""
    claim = _failover_claim(store, analyses)
    seconds = show(stated(store.spec, "failover.time") or USUAL_FAILOVER, "s")
    return replace(
        claim,
        claim=f"callers of '{store.label}' recover after a provider-side failover",
        method=f"block calls to '{store.label}' for {seconds} under write load",
        passes="callers recover without a restart, and no write is applied twice",
        missing=(),
    )


def _failover_method(component: Component, analyses: Analyses) -> str:
    """Return how to cause a failover in a test. Without shell access, the team can't kill the primary itself."""
    manual_step = ", then fail over manually" if stated(component.spec, "failover.automatic") is False else ""
    if fails_over_elsewhere(component) and not offers(component, "shell"):
        return f"block calls to '{component.label}' in its primary location under write load{manual_step}"
    command = failover_command(component, analyses)
    if not offers(component, "shell") and manual_step:
        return f"promote the '{component.label}' standby under write load"
    return f"{lose_primary(component, analyses)} under write load{manual_step}" + (f". {command}" if command else "")


def _failover_claim(component: Component, analyses: Analyses) -> Obligation:
    """Return the obligation that a component serves again in time after losing its primary."""
    rto = recovery(component, "instance", "zone")
    failover_time = stated(component.spec, "failover.time")
    max_outage = rto if rto is not None else failover_time
    rpo = rpo_of(component, "instance")
    seconds_of_lost_writes = seconds_lost_in_failover(component, analyses.geography) if rpo is None else rpo
    when = "after" if max_outage is None else f"within {show(max_outage, 's')} of"
    keeps_no_writes = isinstance(component, Cache | Service)
    loss_text = (
        "" if seconds_of_lost_writes is None and keeps_no_writes else f", and {_allowed_loss(seconds_of_lost_writes)}"
    )
    verb = "serves requests" if keeps_no_writes else "accepts writes"
    targets = {"rto.instance": max_outage, "rpo.instance": seconds_of_lost_writes}
    return Obligation(
        claim=f"'{component.label}' {verb} again {when} losing its primary",
        method=_failover_method(component, analyses),
        passes=f"the first write succeeds within {show(max_outage or USUAL_FAILOVER, 's')}{loss_text}",
        limits=PassCriteria(outage=float(max_outage or USUAL_FAILOVER)),
        trial=TRIALS["failover"],
        target=component.name,
        at=component,
        field="failover.proven",
        reach=reach(component, analyses.objectives),
        evidence=latest(
            of_control(stated(component.spec, "failover"), "failover"),
            *of_rehearsals(component.system, "failover", component),
        ),
        missing=tuple(field for field, value in targets.items() if value is None),
    )  # fmt: skip


def _allowed_loss(seconds: float | None) -> str:
    """Return in words which writes a failover may lose."""
    if seconds is None:
        return "only unreplicated writes are lost"
    return f"at most {show(seconds, 's')} of writes are lost" if seconds else "no acknowledged write is lost"


def _restore_claim(component: Component, analyses: Analyses) -> Obligation:
    """Return the obligation that a component can be restored from its backup in time."""
    time = recovery(component, "corruption")
    if time is None:
        time = stated(component.spec, "backup.restore_time")
    of_backup = of_protection(component, "backup")
    test = verification_of(component, "restore_test")
    duration = getattr(test, "duration", None)
    tested = of_control(test, "verification.restore_test")
    is_slow = duration is not None and time is not None and duration > time
    if is_slow:
        # A restore that worked but took too long counts as a failed test.
        tested = Evidence(failed=tested.last, by=tested.by)
    within = "" if time is None else f" within {show(time, 's')}"
    return Obligation(
        claim=f"'{component.label}' can be restored from backup{within}",
        method=restore_backup(component, analyses),
        passes=f"100% of records are restored{within}",
        trial=TRIALS["restore"],
        target=component.name,
        at=component,
        field="backup.proven",
        reach=reach(component, analyses.objectives),
        evidence=latest(tested, of_backup),
        changed=f"the last restore took {show(duration, 's')}" if is_slow and duration else "",
        missing=() if time is not None else ("rto.corruption",),
    )


def _load_shedding_claim(service: Service, analyses: Analyses) -> Obligation:
    passes, missing = user_condition(service, analyses, "requests that it accepts")
    return Obligation(
        claim=f"'{service.label}' sheds excess load and stays up",
        method=f"load '{service.label}' to twice its capacity for {SOME_MINUTES}",
        passes=f"it keeps serving at full capacity, and {passes}",
        trial=TRIALS["overload"],
        target=service.name,
        at=service,
        field="load_shedding.proven",
        reach=reach(service, analyses.objectives),
        evidence=of_protection(service, "load_shedding"),
        missing=missing,
    )


def _dedupe_claim(service: Service, consume: Consume, analyses: Analyses) -> Obligation:
    """Return the obligation that a consumer handles each message only once."""
    topic = consume.topic
    assert topic is not None
    stubs = _stub_advice(service.calls)
    interruption = "restarting the consumers" if offers(service, "stop") else "failing some runs after processing"
    return Obligation(
        claim=f"'{service.label}' processes each '{topic.label}' message once",
        method=f"send 10,000 messages twice while {interruption}{stubs}",
        passes="there are 10,000 results and no duplicates",
        trial=TRIALS["duplicate-messages"],
        target=topic.broker.name,
        at=consume,
        field="proven" if isinstance(consume.spec.dedupe, str) else "dedupe.proven",
        reach=reach(consume, analyses.objectives),
        evidence=latest(of_control(consume.spec.dedupe, "dedupe"), of_control(consume.spec, "consumes")),
    )


def _linearizability_claim(store: Datastore, analyses: Analyses) -> Obligation:
    """Return the obligation that each read of a store sees the last write, also during failures."""
    trial = TRIALS["linearizability"]
    is_known = not is_home_made(store)
    method = f"record concurrent reads and writes on '{store.label}' while isolating nodes, and check them with Jepsen"
    passes = "the checker finds no violations"
    # Its makers have tested the protocol of a known database. Only its settings and clients remain.
    if is_known:
        method = f"write and read the same 100 records from two clients for 10m, and {lose_primary(store, analyses)}"
        passes = "no read is older than the last acknowledged write"
    return Obligation(
        claim=f"every read from '{store.label}' sees the latest write, even during failures",
        method=method,
        passes=passes,
        trial=replace(trial, hours=KNOWN_HOURS) if is_known else trial,
        target=store.name,
        at=store,
        field="consistency",
        reach=reach(store, analyses.objectives),
        evidence=of_control(verification_of(store, "linearizability"), "verification.linearizability"),
        dated="verification.linearizability.proven",
    )
