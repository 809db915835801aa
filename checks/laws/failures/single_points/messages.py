"""Writes the finding about a single loss: one for each cause."""

from __future__ import annotations

from collections.abc import Sequence
from typing import assert_never

from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cuts import SinglePoint, is_wide
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.downtime import Failure, share_of_one_node
from archlint.analysis.availability.measurements import availability_bound
from archlint.analysis.load.instances import must_run_alone
from archlint.analysis.load.topics.lag import AllowedLag
from archlint.analysis.other_instances import DespiteCopies
from archlint.analysis.protections.single_points import TOO_LATE
from archlint.analysis.replication.awaited_copies import STRICT_MODE, arbiters_of, copies_that_writes_need
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.replication.elections import assumed_voters, voters_assumption
from archlint.analysis.replication.members import is_classic_by_default
from archlint.analysis.replication.redundancy import redundancy
from archlint.analysis.requests.covers import cover_of_failover
from archlint.analysis.technology import behaves
from archlint.checks.findings.assumed_defaults import default_trait_if
from archlint.checks.findings.severity_tables import Grade
from archlint.checks.fixes.alternatives import accept_risk, with_alternative
from archlint.checks.fixes.redundancy import count_field
from archlint.checks.laws.failures.dependency_fixes import work_without
from archlint.checks.laws.failures.single_points.causes import (
    BlocksStarts,
    DelaysWork,
    LosesMessages,
    Loss,
    PausesWork,
    SoleProvider,
    StopsFlows,
    Unreached,
    Weakness,
    has_one_instance,
    single_host_of,
    weakness_of,
    with_own_hits,
)
from archlint.checks.laws.failures.single_points.fixes import Advice, remedy_for_copies, remedy_for_instance
from archlint.checks.laws.failures.single_points.phrases import (
    FORMULA,
    NAMED,
    effect_of,
    evidence_of,
    name_hits,
    names_of_hits,
    names_of_lost,
    stopped_flows,
    traits_of_reach,
    words_of_spending,
)
from archlint.checks.laws.failures.single_points.placement_fixes import GATEWAY_IN_EACH_ZONE, remedy_for_zone
from archlint.checks.laws.failures.single_points.severities import (
    NO_OBJECTIVE,
    Guess,
    exceeds_budget,
    guess_behind,
    surely_exceeds_budget,
)
from archlint.common.phrases import listed, listed_names, upper_first
from archlint.common.time_units import YEAR
from archlint.fix import in_lower_case, manual_step
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    WARNING,
    Clear,
    Component,
    Element,
    External,
    Finding,
    Network,
    Related,
    Remedy,
    Service,
    Severity,
    Topic,
    Trait,
    either,
    need,
    show,
    stated,
)

_WITHOUT_OBJECTIVE = "an outage is acceptable. This finding is info only because no `slo` says otherwise"

_SHORT_WEAKNESSES = {
    Weakness.ONE_INSTANCE: "has only 1 {instance}",
    Weakness.UNREPLICATED_DATA: "doesn't replicate its data",
    Weakness.NO_FAILOVER: "has no automatic failover",
    Weakness.NO_PROMOTION: "may be unable to fail over",
    Weakness.NO_MAJORITY: "can't elect a new leader",
    Weakness.NO_SPARE_MEMBER: "needs every member to be up",
    Weakness.CLASSIC_QUEUE: "isn't replicated",
    Weakness.UNREPLICATED_TOPIC: "isn't replicated",
    Weakness.NO_SPARE_COPY: "needs every replica to be up",
}

_PLACEMENTS = {
    **dict.fromkeys(("zone", "region", "building", "rack", "account", "cluster"), ("run", "in")),
    "host": ("run", "on"),
}


def finding_of(loss: Loss, grade: Grade[Loss]) -> Finding:
    """Return the finding on a lost instance or provider."""
    return _with_objective_assumption(_finding_by_cause(loss, grade.severity), grade)


def finding_of_domain(loss: StopsFlows, grade: Grade[Loss], remedy: Advice, analyses: Analyses) -> Finding:
    """Return the finding on a lost zone, host or other domain."""
    finding = domain_finding(loss.point, grade.severity, remedy.field, remedy.fix, analyses, loss.bridged)
    return _with_objective_assumption(_with_missed_lag(_with_shortfall(finding, loss), loss), grade)


def _with_shortfall(finding: Finding, loss: StopsFlows) -> Finding:
    """Append the reason why a declared protection isn't enough to the finding's message."""
    if loss.shortfall is None:
        return finding
    return replace(finding, message=f"{finding.message}. {upper_first(loss.shortfall.reason)}")


def _with_objective_assumption(finding: Finding, grade: Grade[Loss]) -> Finding:
    """Add a note to the finding if it is info only because no SLO is set."""
    if grade is not NO_OBJECTIVE:
        return finding
    return replace(finding, also_assumes=(*finding.also_assumes, _WITHOUT_OBJECTIVE))


def _finding_by_cause(loss: Loss, severity: Severity) -> Finding:
    match loss:
        case StopsFlows():
            return _with_missed_lag(_with_shortfall(_stopped_flows_finding(loss, severity), loss), loss)
        case DelaysWork(lost=Domain() as zone):
            return _delayed_by_zone_finding(loss, zone, severity)
        case DelaysWork():
            return _delayed_work_finding(loss, severity)
        case LosesMessages():
            return _lost_messages_finding(loss, severity)
        case PausesWork():
            return _paused_work_finding(loss, severity)
        case DespiteCopies():
            return _despite_copies_finding(loss, severity)
        case BlocksStarts():
            return _blocked_starts_finding(loss, severity)
        case Unreached():
            return _unreached_service_finding(loss.service, severity)
        case SoleProvider():
            return _sole_provider_finding(loss, severity)
        case _:
            assert_never(loss)


def _stopped_flows_finding(loss: StopsFlows, severity: Severity) -> Finding:
    point = loss.point
    component = point.place
    remedy = remedy_for_instance(component)
    reach_traits = traits_of_reach(point) if share_of_one_node(component) == 1 else ()
    return Finding(
        at=component,
        field=remedy.field,
        severity=severity,
        message=f"{_weakness_in_words(component, loss.bridged)} {_outage_in_words(point)}",
        summary=_summary_of_weakness(component),
        exposure=point.exposure,
        evidence=evidence_of(point),
        formula=FORMULA,
        clears=_second_instance_clears(component, remedy.field, severity),
        remedy=remedy.fix,
        related=stopped_flows(point),
        assumes=_assumed_queue_type(component) or _assumptions_of_instance(point),
        also_assumes=(*_default_recovery_assumption(point, loss.bridged), *_all_shards_assumption(point)),
        caused_by=_related_single_host(component),
        traits=reach_traits + default_trait_if(bool(_assumed_queue_type(component))),
    )


def _assumed_queue_type(component: Component) -> str:
    """Return the assumption that a queue is classic, if its loss rests on that default, otherwise ""."""
    if isinstance(component, Topic) and is_classic_by_default(component) and not has_one_instance(component):
        default = "RabbitMQ's default queue type (classic), which has no `replication_factor`"
        return f"{default}. If you use another, set `x-queue-type` in `settings`"
    return ""


def _weakness_and_trigger(component: Component) -> tuple[str, str]:
    """Return the weakness and the event that exposes it, such as "'db' has only 1 node" and "each failure"."""
    name = f"'{component.label}'"
    match weakness_of(component):
        case Weakness.ONE_INSTANCE:
            return f"{name} has only 1 {count_field(component).removesuffix('s')}", "each failure"
        case Weakness.UNREPLICATED_DATA:
            nodes = need(component, least_instances(component))
            return (
                f"{name} spreads its data over {nodes} nodes without replication, so it needs every node",
                "losing one",
            )
        case Weakness.NO_FAILOVER if isinstance(component, Network):
            return f"{name} has no failover between its nodes", "losing the active node"
        case Weakness.NO_FAILOVER:
            return f"{name} has no automatic failover", "losing the leader"
        case Weakness.NO_PROMOTION:
            return f"{name} may have no replica that it can promote", "losing the leader"
        case Weakness.NO_MAJORITY:
            return f"{name} can't elect a new leader", "losing the leader"
        case Weakness.NO_SPARE_MEMBER:
            size = need(component, redundancy(component))
            if size.copies == 1:
                return f"{name} has only 1 voting member", "losing that member"
            if size.copies == 2 and behaves(component, "blocks-without-a-standby"):
                return f"{name} can't commit without its only synchronous standby", "losing either node"
            if arbiters_of(component):
                return (
                    f"{name} needs every data node, because an arbiter can't confirm writes",
                    "losing one",
                )
            return f"{name} has {size.copies} members and needs {size.needed} to be up", "losing one"
        case Weakness.CLASSIC_QUEUE:
            return f"{name} is a classic queue, so it isn't replicated", "losing its node"
        case Weakness.UNREPLICATED_TOPIC:
            return f"{name} isn't replicated", "losing its node"
        case Weakness.NO_SPARE_COPY:
            return f"{name} rejects writes unless all its replicas are up", "losing one"


def _weakness_in_words(component: Component, bridged: float = 0.0) -> str:
    """Return the start of the message, such as "'db' has only 1 node. Each failure". A verb comes next."""
    weakness, trigger = _weakness_and_trigger(component)
    if bridged:
        return f"{weakness}. After a delay of {show(bridged, 's')}, {trigger}"
    return f"{weakness}. {trigger.capitalize()}"


def _summary_of_weakness(component: Component) -> str:
    instance = count_field(component).removesuffix("s")
    weakness = _SHORT_WEAKNESSES[weakness_of(component)].format(instance=instance)
    return f"'{component.label}' {weakness}"


def _outage_in_words(point: SinglePoint) -> str:
    """Return which requests fail, and what that costs."""
    share = share_of_one_node(point.place)
    if share < 1:
        affected = f"up to {show(round(share, 4), 'fraction')} of requests to {name_hits(point)}"
        return f"takes down that node's shards ({affected}){words_of_spending(point)}"
    return effect_of(point) + words_of_spending(point)


def _with_missed_lag(finding: Finding, loss: StopsFlows) -> Finding:
    """Add a note to the finding if recovery takes longer than a consumer's lag limit.

    A finding that is certain to exceed the error budget anyway is left as it is.
    """
    lag = loss.missed_lag
    failure = loss.point.failure
    if lag is None or failure is None:
        return finding
    if surely_exceeds_budget(loss):
        return finding
    if finding.severity == ERROR:  # the declared recovery time exceeds the limit, whatever the failure rate
        traits = tuple(trait for trait in finding.traits if trait is not Trait.ASSUMED_DEFAULT)
        finding = replace(finding, assumes="", traits=traits)
    return replace(
        finding,
        message=f"{finding.message}. {_wait_in_words(failure, lag)}",
        related=(*finding.related, Related(lag.at, "sets this time limit", lag.field)),
    )


def _wait_in_words(failure: Failure, lag: AllowedLag) -> str:
    """Return the sentence that says that messages wait for the recovery longer than the allowed lag."""
    wait = show(failure.recovery, "s") + ("" if failure.has_stated_recovery else " (assumed)")
    shortfall = TOO_LATE.shortfall(wait=wait, field=lag.field, allowed=show(lag.seconds, "s"))
    return upper_first(shortfall.reason)


def _delayed_work_finding(loss: DelaysWork, severity: Severity) -> Finding:
    component = loss.component
    lag = loss.missed_lag
    remedy = remedy_for_instance(component)
    return Finding(
        at=component,
        field=remedy.field,
        severity=severity,
        message=f"{_weakness_in_words(component)} pauses background processing. {_wait_in_words(loss.failure, lag)}",
        summary=_summary_of_weakness(component),
        clears=_second_instance_clears(component, remedy.field, severity),
        remedy=remedy.fix,
        related=(Related(lag.at, "sets this time limit", lag.field),),
        caused_by=_related_single_host(component),
    )


def _lost_messages_finding(loss: LosesMessages, severity: Severity) -> Finding:
    topic = loss.topic
    remedy = remedy_for_instance(topic)
    return Finding(
        at=topic,
        field=remedy.field,
        severity=severity,
        message=f"{_weakness_in_words(topic)} stops its consumers, and a disk failure loses the queued messages",
        summary=_summary_of_weakness(topic),
        remedy=remedy.fix,
        related=() if loss.cause is None else (Related(loss.cause, "needs these messages"),),
        assumes=_assumed_queue_type(topic),
        traits=default_trait_if(bool(_assumed_queue_type(topic))),
    )


def _paused_work_finding(loss: PausesWork, severity: Severity) -> Finding:
    service = loss.service
    remedy = remedy_for_instance(service)
    recovery = show(loss.failure.recovery, "s")
    message = f"{_weakness_in_words(service)} pauses background jobs from '{loss.cause.name}' for about {recovery}"
    if loss.end is not None:
        (deadline,) = loss.end.deadlines
        fate = "expire" if deadline.limit == "age" else "run out of delivery attempts"
        time = f"after {show(deadline.after, 's')}" if deadline.after else "immediately"
        message += f". Messages in '{loss.end.topic}' {fate} {time}"
    return Finding(
        at=service,
        field=remedy.field,
        severity=severity,
        message=message,
        summary=_summary_of_weakness(service),
        clears=_second_instance_clears(service, remedy.field, severity),
        remedy=remedy.fix,
        related=(Related(loss.cause, "starts these jobs"),),
        also_assumes=() if loss.failure.has_stated_recovery else (f"a typical recovery time of {recovery}",),
        caused_by=_related_single_host(service),
    )


def _delayed_by_zone_finding(loss: DelaysWork, zone: Domain, severity: Severity) -> Finding:
    component = loss.component
    lag = loss.missed_lag
    point = SinglePoint(
        element=zone, place=component, components=(component,), cause="replicas", hits=(), failure=loss.failure
    )
    remedy = remedy_for_zone(point)
    return Finding(
        at=component,
        field=remedy.field,
        severity=severity,
        message=f"Losing {zone.quoted_label} takes down '{component.label}'. {_wait_in_words(loss.failure, lag)}",
        summary=f"losing {zone.quoted_label} delays messages",
        remedy=remedy.fix,
        related=(Related(lag.at, "sets this time limit", lag.field),),
        key=f"{zone.kind} {zone.name}",
        shares=(f"work in {zone.label}",),
        lost=(zone.label,),
    )


def _despite_copies_finding(loss: DespiteCopies, severity: Severity) -> Finding:
    component = loss.component
    instances = show(need(component, least_instances(component)), count_field(component))
    return Finding(
        at=loss.at,
        field=loss.field,
        severity=severity,
        message=(
            f"'{component.label}' has {instances}, but a single failure still causes an outage "
            f"because {loss.shortfall.reason}"
        ),
        summary=f"one failure disrupts '{component.label}' despite replicas",
        remedy=remedy_for_copies(loss),
        key=component.name,
    )


def assumptions_of(lost_quorum: SinglePoint) -> str:
    """Return what a finding on a lost quorum assumes about the voters and the failure rate, or ""."""
    assumptions = (voters_assumption(lost_quorum.place), guess_in_words(lost_quorum))
    return ". Also assumes ".join(filter(None, assumptions))


def _assumptions_of_instance(point: SinglePoint) -> str:
    """Return what a finding about a lost instance assumes about failure rates, standbys and voters, or ""."""
    replicas_awaited_by_writes = copies_that_writes_need(point.place)
    if replicas_awaited_by_writes is not None and replicas_awaited_by_writes.is_assumed:
        no_manager = f"no failover manager drops a lost standby. If one does, set `settings: {{{STRICT_MODE}: false}}`"
        return "; ".join(filter(None, (guess_in_words(point), no_manager)))
    loses_quorum = weakness_of(point.place) in (Weakness.NO_MAJORITY, Weakness.NO_SPARE_MEMBER)
    if loses_quorum and assumed_voters(point.place) == 2:
        # Two voters have no majority after one loss, so the assumed count matters too.
        return assumptions_of(point)
    return guess_in_words(point)


def guess_in_words(point: SinglePoint) -> str:
    """Return the assumption that the finding depends on, such as a default failure rate, or ""."""
    guess = guess_behind(point)
    if guess is Guess.CACHE_IS_NEEDED:
        return "requests fail while the cache is down, because `on_error` is not set"
    if guess is None or point.failure is None:
        return ""
    rate = f"{show(point.failure.per_year)} failures per year"
    if guess is Guess.RATE:
        return f"a default failure rate ({rate})"
    return f"a default failure rate and recovery time ({rate}, {show(point.failure.recovery, 's')} each)"


def _default_recovery_assumption(point: SinglePoint, bridged_seconds: float = 0.0) -> tuple[str, ...]:
    """Return a note that the message's recovery time is a default, unless another assumption already says so."""
    failure = point.failure
    if failure is None or failure.has_stated_recovery:
        return ()
    message_mentions_downtime = bool(words_of_spending(point))
    if not message_mentions_downtime:
        return ()
    if guess_behind(point) is Guess.RATE_AND_RECOVERY:
        return ()
    follows_from_availability = failure.summed
    if follows_from_availability and exceeds_budget(point):
        return ()
    return (f"a typical recovery time of {show(failure.recovery + bridged_seconds, 's')}",)


def _all_shards_assumption(point: SinglePoint) -> tuple[str, ...]:
    """Return the assumption that each request needs all shards, if the message depends on it."""
    shards = stated(point.place.spec, "shards") or 1
    if shards > 1 and share_of_one_node(point.place) == 1 and words_of_spending(point):
        return (f"each request needs all {shards} shards",)
    return ()


def _second_instance_clears(component: Component, field: str, severity: Severity) -> tuple[Clear, ...]:
    """Return the fix of running two instances, for a service or network component that is no singleton."""
    # Whether a second node saves a store depends on its replication too.
    if isinstance(component, Service | Network) and not must_run_alone(component):
        return (Clear(field, 2, "2", min(severity, WARNING)),)
    return ()


def _related_single_host(component: Component) -> Related | None:
    host = single_host_of(component)
    return None if host is None else Related(host, "is its host", remedy_for_instance(host).field)


def _join_labels(components: Sequence[Component]) -> str:
    return listed_names([component.label for component in components], most=NAMED)


def _blocked_starts_finding(loss: BlocksStarts, severity: Severity) -> Finding:
    store = loss.store
    remedy = remedy_for_instance(store)
    names = _join_labels(loss.services)
    return Finding(
        at=store,
        field=remedy.field,
        severity=severity,
        message=(
            f"{_weakness_in_words(store)} prevents {names} from starting, so restarts, deploys and scale-outs fail"
        ),
        summary=_summary_of_weakness(store),
        remedy=with_alternative(remedy.fix, f"Change {names} to start without '{store.label}'"),
        caused_by=_related_single_host(store),
    )


def _unreached_service_finding(service: Service, severity: Severity) -> Finding:
    """Return the finding about a drafted service with one replica that no known flow reaches."""
    remedy = remedy_for_instance(service)
    fix = remedy.fix
    if not service.spec.singleton:
        fix = "If it's a singleton or unused, suppress this finding. Otherwise, " + in_lower_case(fix)
    return Finding(
        at=service,
        field=remedy.field,
        severity=severity,
        message=(
            f"{_weakness_in_words(service)} takes it offline. The deployment files don't show which flows depend on it"
        ),
        summary=_summary_of_weakness(service),
        remedy=fix,
        caused_by=_related_single_host(service),
    )


def _sole_provider_finding(loss: SoleProvider, severity: Severity) -> Finding:
    name = loss.provider.label
    if loss.point is None:
        names = _join_labels(loss.services)
        effect = f"prevents {names} from starting, so restarts, deploys and scale-outs fail"
        summary = f"an outage of '{name}' blocks startup"
        remedy: Remedy = f"Keep a mirror of '{name}', so {names} can start without it (`fallback: cached`)."
    else:
        effect = f"{effect_of(loss.point)}{_cost_of_provider(loss)}"
        summary = f"no fallback if '{name}' goes down"
        if loss.user and stated(loss.user.spec, "fallback") not in (None, NONE):
            summary = f"no effective fallback for '{name}'"
        remedy = either(_replace_provider(loss.provider, loss.point), accept_risk("LAW120"))
    finding = Finding(
        at=loss.user or loss.provider,
        field="fallback" if loss.user else "",
        severity=severity,
        message=f"No automatic fallback covers '{name}'. An outage there {effect}",
        summary=summary,
        remedy=remedy,
        related=stopped_flows(loss.point) if loss.point else (),
        unstated="fallback" if loss.user and stated(loss.user.spec, "fallback") is None else "",
        key=loss.provider.name,
        when=2,
    )
    if severity > INFO:
        return finding
    # Merge these info findings into one per system, and rank it below any other finding about a vendor.
    externals = Element(loss.provider.system, "externals", ("externals",), None)
    harm = 0 if _fits_error_budget(loss) else 1
    return replace(finding, caused_by=Related(externals, "are hard dependencies"), harm=harm, when=0)


def _fits_error_budget(loss: SoleProvider) -> bool:
    """Return whether the provider's availability is known and leaves room in the budget, so nothing is left to do."""
    effect_on_slo = loss.limit
    if effect_on_slo is not None:
        return effect_on_slo.exposure < 1
    is_needed_by_requests = loss.point is not None
    return is_needed_by_requests and availability_bound(loss.provider) is not None


def _replace_provider(provider: Component, point: SinglePoint) -> Remedy:
    """Return the advice that lets requests work while the provider is down, with no final period."""
    if isinstance(provider, External):
        return work_without(provider, names_of_hits(replace(point, hits=(point.worst,))))
    return manual_step(
        f"If you must survive a provider outage, set up '{provider.label}' at a second provider with DNS failover "
        "(`domains: {provider: [FIRST, SECOND]}`, `failover: {automatic: true}`)"
    )


def _cost_of_provider(loss: SoleProvider) -> str:
    """Return the end of the message: the downtime that the provider's availability allows, or "" if it is unknown."""
    limit = loss.limit
    if availability_bound(loss.provider) is not None and not (limit and limit.exposure):
        return f". '{loss.provider.label}' had no outages during the measurement period"
    if limit is None:
        return ""
    downtime = show((1 - limit.ceiling) * YEAR, "s")
    allowed = show(limit.budget.in_year, "s")
    counted = "" if limit.is_always_needed else " (weighted by the share of requests that need it)"
    basis = f"The availability declared for '{loss.provider.label}' implies"
    if limit.is_published_sla:
        basis = f"The published SLA of '{loss.provider.label}' allows"
    return f". {basis} {downtime} of downtime per year{counted}, and the '{limit.flow.name}' SLO allows {allowed}"


def domain_finding(
    point: SinglePoint, severity: Severity, field: str, remedy: Remedy, analyses: Analyses, bridged: float = 0.0
) -> Finding:
    """Return the finding that losing a zone, region or other domain takes down flows after `bridged` seconds."""
    domain = point.element
    assert isinstance(domain, Domain)
    also_lost = (lost for lost in point.components if lost is not point.place)
    own_impact = with_own_hits(point, analyses)
    is_confined = _is_confined(own_impact, domain, analyses)
    return Finding(
        at=point.place,
        field=field,
        severity=severity,
        message=_lost_domain_in_words(own_impact, domain, is_confined=is_confined),
        summary=_summary_of_domain(own_impact, domain, is_confined=is_confined),
        exposure=point.exposure,
        evidence=evidence_of(point),
        formula=FORMULA,
        remedy=remedy,
        related=(
            *(Related(lost, f"goes down with {point.quoted_label}", field) for lost in also_lost),
            *stopped_flows(own_impact),
        ),
        key=f"{domain.kind} {domain.name}",
        shares=() if is_wide(domain) else (f"places of {point.place.label}",),
        assumes=guess_in_words(point),
        also_assumes=_default_recovery_assumption(own_impact, bridged),
        lost=tuple(lost.label for lost in (domain, *point.others)),
        traits=traits_of_reach(point),
    )


def _is_confined(point: SinglePoint, domain: Domain, analyses: Analyses) -> bool:
    """Return whether the domain holds all instances of every lost component."""
    losses = analyses.single_failures.losses
    shares = (losses.shares(lost).get(domain) for lost in (*point.components, *point.bystanders))
    return all(share is not None and share.whole for share in shares)


def _lost_domain_in_words(point: SinglePoint, domain: Domain, *, is_confined: bool) -> str:
    names = names_of_lost(point, *point.bystanders)
    place = point.quoted_label
    if point.cause == "alternatives":
        cause = f"{names} are fallbacks for each other but share {place}"
    elif point.cause == "rescuer":
        cause = f"{names_of_lost(_without_rescuers(point))} and the failover mechanism share {place}"
    elif is_confined:
        verb, preposition = _placement_words(domain, len(point.components) + len(point.bystanders))
        cause = f"{names} {verb} entirely {preposition} {place}"
    else:
        cause = f"{names} can't survive an outage of {place}"
    return f"{cause}. Losing that {domain.noun} {effect_of(point)}{words_of_spending(point)}"


def _summary_of_domain(point: SinglePoint, domain: Domain, *, is_confined: bool) -> str:
    name = f"'{point.place.label}'"
    noun = domain.noun
    if point.cause == "alternatives":
        return f"fallbacks {names_of_lost(point)} share one {noun}"
    if point.cause == "rescuer":
        return f"{name} and its failover share one {noun}"
    if not is_confined:
        return f"{name} can't survive losing {point.quoted_label}"
    count = len(point.components) + len(point.bystanders)
    verb, preposition = _placement_words(domain, count)
    return f"{names_of_lost(point, *point.bystanders)} {verb} {preposition} only one {noun}"


def _placement_words(domain: Domain, count: int) -> tuple[str, str]:
    """Return the verb and preposition that place `count` components in the domain, such as "runs" and "in"."""
    verb, preposition = _PLACEMENTS.get(domain.kind, ("depend", "on"))
    return f"{verb}s" if count == 1 else verb, preposition


def _without_rescuers(point: SinglePoint) -> SinglePoint:
    """Return the outage without the failover mechanism of `point.place`, such as its controller."""
    rescuers = cover_of_failover(point.place).needs
    others = (lost for lost in point.components if lost is point.place or lost not in rescuers)
    return replace(point, components=tuple(others))


def finding_of_unused_gateway(gateway: Component, users: Sequence[str]) -> Finding:
    return Finding(
        at=gateway,
        field="zones",
        severity=INFO,
        message=(
            f"'{gateway.label}' is the only NAT gateway for {listed(users, most=NAMED)}. Losing its zone cuts off "
            "outbound internet access in all zones. The deployment files don't show which flows need that access"
        ),
        summary="one NAT gateway serves several zones",
        remedy=with_alternative(
            GATEWAY_IN_EACH_ZONE, "Declare the `calls` to external services to see which flows are affected"
        ),
    )
