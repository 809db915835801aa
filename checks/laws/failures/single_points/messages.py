"""Writes the finding about a single loss: one for each cause."""

from __future__ import annotations

from collections.abc import Sequence
from typing import assert_never

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.cuts import SinglePoint, is_wide
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.downtime import Failure, share_of_one_node
from archlint.analysis.availability.measurements import availability_bound
from archlint.analysis.load.instances import must_run_alone
from archlint.analysis.load.lag import AllowedLag
from archlint.analysis.other_instances import DespiteCopies
from archlint.analysis.protections.single_points import TOO_LATE
from archlint.analysis.replication.counts import least_instances
from archlint.analysis.replication.members import is_classic_by_default
from archlint.analysis.replication.redundancy import redundancy
from archlint.analysis.requests.covers import cover_of_failover
from archlint.checks.alternatives import accept_risk, with_alternative
from archlint.checks.assumed_defaults import default_trait_if
from archlint.checks.grading import Grade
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
from archlint.checks.laws.failures.single_points.phrases import (
    FORMULA,
    evidence_of,
    listed,
    names_of_hits,
    names_of_lost,
    stopped_flows,
    summary_of,
    traits_of_reach,
    what_it_stops,
    words_of_spending,
)
from archlint.checks.laws.failures.single_points.place_remedies import GATEWAY_IN_EACH_ZONE, remedy_for_zone
from archlint.checks.laws.failures.single_points.remedies import (
    Advice,
    count_field,
    remedy_for_copies,
    remedy_for_instance,
)
from archlint.checks.laws.failures.single_points.severities import (
    NO_OBJECTIVE,
    Guess,
    exceeds_budget,
    guess_behind,
    surely_exceeds_budget,
)
from archlint.checks.laws.failures.ways_around import work_without
from archlint.checks.summaries import fitting
from archlint.fix import manual_step
from archlint.plugin import (
    ERROR,
    INFO,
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
from archlint.records import replace
from archlint.time_units import YEAR

_WITHOUT_OBJECTIVE = "an outage is acceptable; this is information only because no `slo` says otherwise"


def finding_of(loss: Loss, grade: Grade[Loss]) -> Finding:
    """Return the finding on a lost instance or provider."""
    return _with_objective_assumption(_finding_by_cause(loss, grade.severity), grade)


def finding_of_domain(loss: StopsFlows, grade: Grade[Loss], remedy: Advice, analyses: Analyses) -> Finding:
    """Return the finding on a lost zone, host or other domain."""
    finding = domain_finding(loss.point, grade.severity, remedy.field, remedy.fix, analyses, loss.bridged)
    return _with_objective_assumption(_with_missed_lag(_with_shortfall(finding, loss), loss), grade)


def _with_shortfall(finding: Finding, loss: StopsFlows) -> Finding:
    """Return the finding, with the reason why a stated protection does not take it away."""
    if loss.shortfall is None:
        return finding
    return replace(finding, message=f"{finding.message}; {loss.shortfall.reason}")


def _with_objective_assumption(finding: Finding, grade: Grade[Loss]) -> Finding:
    """Return the finding, with a note if it is only information because no objective is stated."""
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
    verb = "stops" if share_of_one_node(component) == 1 else "hits"
    reach_traits = traits_of_reach(point) if share_of_one_node(component) == 1 else ()
    return Finding(
        at=component,
        field=remedy.field,
        severity=severity,
        message=f"{_weakness_in_words(component)} stops {_outage_in_words(loss)}",
        summary=summary_of(f"one failure in {component.label} {verb}", point),
        exposure=point.exposure,
        evidence=evidence_of(point),
        formula=FORMULA,
        clears=_second_instance_clears(component, remedy.field, severity),
        remedy=remedy.fix,
        related=stopped_flows(point),
        assumes=_assumed_queue_type(component) or guess_in_words(point),
        also_assumes=(*_default_recovery_assumption(point, loss.bridged), *_all_shards_assumption(point)),
        caused_by=_related_single_host(component),
        traits=reach_traits + default_trait_if(bool(_assumed_queue_type(component))),
    )


def _assumed_queue_type(component: Component) -> str:
    """Return the assumption that a queue is classic, if its loss rests on that default; else ""."""
    if isinstance(component, Topic) and is_classic_by_default(component) and not has_one_instance(component):
        return "the default queue type of RabbitMQ, classic (else state `x-queue-type` in `settings`)"
    return ""


def _weakness_in_words(component: Component) -> str:
    """Return the start of the message, such as "db has 1 node; losing it". The word "stops" comes next."""
    name = component.label
    match weakness_of(component):
        case Weakness.ONE_INSTANCE:
            return f"{name} has 1 {count_field(component).removesuffix('s')}; losing it"
        case Weakness.UNREPLICATED_DATA:
            nodes = need(component, least_instances(component))
            return f"{name} keeps one copy of its data, spread over {nodes} nodes; losing any node"
        case Weakness.NO_FAILOVER if isinstance(component, Network):
            return f"Nothing moves traffic between the nodes of {name}; losing the node in use"
        case Weakness.NO_FAILOVER:
            return f"{name} has a leader and no failover; losing the leader"
        case Weakness.NO_PROMOTION:
            return f"{name} has a leader and may find no successor; losing the leader"
        case Weakness.NO_MAJORITY:
            return f"{name} cannot elect a new leader; losing the leader"
        case Weakness.NO_SPARE_MEMBER:
            size = need(component, redundancy(component))
            return f"{name} needs {size.needed} of its {size.copies} members; losing one"
        case Weakness.CLASSIC_QUEUE:
            return f"{name} is a classic queue, which has one copy; losing its node"
        case Weakness.UNREPLICATED_TOPIC:
            return f"{name} has one copy; losing its node"
        case Weakness.NO_SPARE_COPY:
            return f"{name} rejects writes when one copy is missing; losing one"


def _outage_in_words(loss: StopsFlows) -> str:
    """Return which requests stop, from when, and what that costs."""
    point = loss.point
    stopped = what_it_stops(point)
    share = share_of_one_node(point.place)
    if share < 1:
        stopped = f"the requests for its shards (up to {show(round(share, 4), 'fraction')}) of {names_of_hits(point)}"
    if loss.bridged:
        stopped += f" after {show(loss.bridged, 's')}"
    return stopped + words_of_spending(point)


def _with_missed_lag(finding: Finding, loss: StopsFlows) -> Finding:
    """Return the finding, with a note if messages wait longer for the recovery than a consumer promises."""
    lag = loss.missed_lag
    failure = loss.point.failure
    if lag is None or failure is None or surely_exceeds_budget(loss):
        return finding
    if finding.severity == ERROR:  # a stated recovery breaks the promise at any rate
        traits = tuple(trait for trait in finding.traits if trait is not Trait.ASSUMED_DEFAULT)
        finding = replace(finding, assumes="", traits=traits)
    return replace(
        finding,
        message=f"{finding.message}; {_wait_in_words(failure, lag)}",
        related=(*finding.related, Related(lag.at, "promises this time", lag.field)),
    )


def _wait_in_words(failure: Failure, lag: AllowedLag) -> str:
    wait = show(failure.recovery, "s") + ("" if failure.has_stated_recovery else " (a default)")
    return TOO_LATE.shortfall(wait=wait, field=lag.field, allowed=show(lag.seconds, "s")).reason


def _delayed_work_finding(loss: DelaysWork, severity: Severity) -> Finding:
    component = loss.component
    lag = loss.missed_lag
    remedy = remedy_for_instance(component)
    return Finding(
        at=component,
        field=remedy.field,
        severity=severity,
        message=f"{_weakness_in_words(component)} stops work in the background: {_wait_in_words(loss.failure, lag)}",
        summary=fitting(f"one failure in {component.label} delays messages", "one failure delays messages"),
        clears=_second_instance_clears(component, remedy.field, severity),
        remedy=remedy.fix,
        related=(Related(lag.at, "promises this time", lag.field),),
        caused_by=_related_single_host(component),
    )


def _lost_messages_finding(loss: LosesMessages, severity: Severity) -> Finding:
    topic = loss.topic
    remedy = remedy_for_instance(topic)
    return Finding(
        at=topic,
        field=remedy.field,
        severity=severity,
        message=f"{_weakness_in_words(topic)} stops its consumers, and a lost disk loses the messages that wait",
        summary=fitting(f"one failure in {topic.label} can lose messages", "one failure can lose messages"),
        remedy=remedy.fix,
        related=() if loss.cause is None else (Related(loss.cause, "needs these messages"),),
        assumes=_assumed_queue_type(topic),
        traits=default_trait_if(bool(_assumed_queue_type(topic))),
    )


def _paused_work_finding(loss: PausesWork, severity: Severity) -> Finding:
    service = loss.service
    remedy = remedy_for_instance(service)
    recovery = show(loss.failure.recovery, "s")
    message = f"{_weakness_in_words(service)} pauses the work that {loss.cause.name} starts, for about {recovery}"
    if loss.end is not None:
        (end,) = loss.end.deadlines
        fate = "expire" if end.limit == "age" else "are given up"
        time = f"after {show(end.after, 's')}" if end.after else "at once"
        message += f"; messages of {loss.end.topic} {fate} {time}"
    return Finding(
        at=service,
        field=remedy.field,
        severity=severity,
        message=message,
        summary=fitting(f"one failure in {service.label} pauses work", "one failure pauses work"),
        clears=_second_instance_clears(service, remedy.field, severity),
        remedy=remedy.fix,
        related=(Related(loss.cause, "starts this work"),),
        also_assumes=() if loss.failure.has_stated_recovery else (f"a usual recovery time of {recovery}",),
        caused_by=_related_single_host(service),
    )


def _delayed_by_zone_finding(loss: DelaysWork, zone: Domain, severity: Severity) -> Finding:
    component = loss.component
    lag = loss.missed_lag
    remedy = remedy_for_zone(SinglePoint(zone, component, (component,), "replicas", (), loss.failure))
    return Finding(
        at=component,
        field=remedy.field,
        severity=severity,
        message=f"Losing {zone.label} takes down {component.label}: {_wait_in_words(loss.failure, lag)}",
        summary=fitting(f"losing {zone.label} delays messages", "losing one zone delays messages"),
        remedy=remedy.fix,
        related=(Related(lag.at, "promises this time", lag.field),),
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
        message=f"{component.label} has {instances}, but one failure is an outage: {loss.shortfall.reason}",
        summary=fitting(f"one failure hits the users of {component.label}", "one failure is an outage"),
        remedy=remedy_for_copies(loss),
        key=component.name,
    )


def guess_in_words(point: SinglePoint) -> str:
    """Return the assumption that the finding depends on, such as a default failure rate, or ""."""
    guess = guess_behind(point)
    if guess is Guess.CACHE_IS_NEEDED:
        return "requests fail without the cache, which states no `on_error`"
    if guess is None or point.failure is None:
        return ""
    rate = f"{show(point.failure.per_year)} failures a year"
    if guess is Guess.RATE:
        return f"a default failure rate ({rate})"
    return f"a default failure rate and recovery time ({rate}, {show(point.failure.recovery, 's')} each)"


def _default_recovery_assumption(point: SinglePoint, bridged_seconds: float = 0.0) -> tuple[str, ...]:
    """Return the assumption of a default recovery time, if the message shows a time and no guess names it."""
    failure = point.failure
    if failure is None or failure.has_stated_recovery or not words_of_spending(point):
        return ()
    if guess_behind(point) is Guess.RATE_AND_RECOVERY or (failure.summed and exceeds_budget(point)):
        return ()
    return (f"a usual recovery time of {show(failure.recovery + bridged_seconds, 's')}",)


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
    return None if host is None else Related(host, "runs it", remedy_for_instance(host).field)


def _join_labels(components: Sequence[Component]) -> str:
    return listed([component.label for component in components])


def _blocked_starts_finding(loss: BlocksStarts, severity: Severity) -> Finding:
    store = loss.store
    remedy = remedy_for_instance(store)
    names = _join_labels(loss.services)
    return Finding(
        at=store,
        field=remedy.field,
        severity=severity,
        message=(
            f"{_weakness_in_words(store)} stops every start of {names}: no restart, deploy or new instance succeeds"
        ),
        summary=f"one failure in {store.label} blocks starts",
        remedy=with_alternative(remedy.fix, f"Let {names} start without it"),
        caused_by=_related_single_host(store),
    )


def _unreached_service_finding(service: Service, severity: Severity) -> Finding:
    """Return the finding about a drafted service with one replica that no known flow reaches."""
    remedy = remedy_for_instance(service)
    acceptance_note = "" if service.spec.singleton else " If it must run alone, or nothing needs it, accept this."
    return Finding(
        at=service,
        field=remedy.field,
        severity=severity,
        message=f"{_weakness_in_words(service)} stops its work, and the files do not show which flows need that",
        summary=f"one failure stops {service.label}",
        remedy=remedy.fix + acceptance_note,
        caused_by=_related_single_host(service),
    )


def _sole_provider_finding(loss: SoleProvider, severity: Severity) -> Finding:
    name = loss.provider.label
    if loss.point is None:
        names = _join_labels(loss.services)
        effect = f"while it is down, no restart, deploy or new instance of {names} succeeds"
        summary = f"an outage of {name} blocks starts"
        remedy: Remedy = (
            f"Let {names} start without {name}: keep a mirror of what the start needs (`fallback: cached`)."
        )
    else:
        effect = f"losing it stops {what_it_stops(loss.point)}{_cost_of_provider(loss)}"
        summary = summary_of(f"an outage of {name} stops", loss.point)
        remedy = either(_replace_provider(loss.provider, loss.point), accept_risk("LAW120"))
    finding = Finding(
        at=loss.user or loss.provider,
        field="fallback" if loss.user else "",
        severity=severity,
        message=f"Nothing replaces {name}; {effect}",
        summary=summary,
        remedy=remedy,
        related=stopped_flows(loss.point) if loss.point else (),
        unstated="fallback" if loss.user and stated(loss.user.spec, "fallback") is None else "",
        key=loss.provider.name,
        when=2,
    )
    if severity > INFO:
        return finding
    # The vendors of a system are one finding, and whatever else is said of one comes first.
    externals = Element(loss.provider.system, "externals", ("externals",), None)
    harm = 0 if _fits_error_budget(loss) else 1
    return replace(finding, caused_by=Related(externals, "are needed"), harm=harm, when=0)


def _fits_error_budget(loss: SoleProvider) -> bool:
    """Return whether the provider's availability is known and leaves room in the budget, so nothing is left to do."""
    if loss.limit is not None:
        return loss.limit.exposure < 1
    return loss.point is not None and availability_bound(loss.provider) is not None


def _replace_provider(provider: Component, point: SinglePoint) -> Remedy:
    """Return the advice that lets requests work while the provider is down, with no final period."""
    if isinstance(provider, External):
        return work_without(provider, names_of_hits(replace(point, hits=(point.worst,))))
    return manual_step(
        f"If you must survive its outages, set {provider.label} up at a second provider too, and switch by DNS "
        "(`domains: {provider: [FIRST, SECOND]}`, `failover: {automatic: true}`)"
    )


def _cost_of_provider(loss: SoleProvider) -> str:
    """Return the end of the message: the downtime that the provider's availability allows, or "" if it is unknown."""
    limit = loss.limit
    if availability_bound(loss.provider) is not None and not (limit and limit.exposure):
        return ", though it did not fail while it was measured"
    if limit is None:
        return ""
    downtime = show((1 - limit.ceiling) * YEAR, "s")
    allowed = show(limit.budget.in_year, "s")
    counted = "" if limit.is_always_needed else ", counting only the share of requests that need it"
    return f"; by its stated availability that is {downtime} a year{counted}, and {limit.flow.name} allows {allowed}"


def domain_finding(
    point: SinglePoint, severity: Severity, field: str, remedy: Remedy, analyses: Analyses, bridged: float = 0.0
) -> Finding:
    """Return the finding that the loss of a zone, region or other domain stops flows after `bridged` seconds."""
    domain = point.element
    assert isinstance(domain, Domain)
    others = (lost for lost in point.components if lost is not point.place)
    shown = with_own_hits(point, analyses)
    return Finding(
        at=point.place,
        field=field,
        severity=severity,
        message=_lost_domain_in_words(shown),
        summary=summary_of(f"losing {point.label} stops", shown),
        exposure=point.exposure,
        evidence=evidence_of(point),
        formula=FORMULA,
        remedy=remedy,
        related=(*(Related(lost, f"is lost with {point.label}", field) for lost in others), *stopped_flows(shown)),
        key=f"{domain.kind} {domain.name}",
        shares=() if is_wide(domain) else (f"places of {point.place.label}",),
        assumes=guess_in_words(point),
        also_assumes=_default_recovery_assumption(shown, bridged),
        lost=tuple(lost.label for lost in (domain, *point.others)),
        traits=traits_of_reach(point),
    )


def _lost_domain_in_words(point: SinglePoint) -> str:
    names = names_of_lost(point, *point.bystanders)
    stops = f"stops {what_it_stops(point)}{words_of_spending(point)}"
    match point.cause:
        case "replicas":
            return f"Losing {point.label} takes down {names} and {stops}"
        case "alternatives":
            return f"{names} are fallbacks for each other but share {point.label}; losing it {stops}"
        case "rescuer":
            names = names_of_lost(_without_rescuers(point))
            return f"Losing {point.label} takes down {names} and the failover that should save it, and {stops}"


def _without_rescuers(point: SinglePoint) -> SinglePoint:
    """Return the point without the components that the failover of its place needs."""
    rescuers = cover_of_failover(point.place).needs
    others = (lost for lost in point.components if lost is point.place or lost not in rescuers)
    return replace(point, components=tuple(others))


def finding_of_unused_gateway(gateway: Component, users: Sequence[str]) -> Finding:
    return Finding(
        at=gateway,
        field="zones",
        severity=INFO,
        message=(
            f"{gateway.label} is the only NAT gateway of {listed(users)}; losing its zone stops calls to the "
            "internet from all zones, and the files do not show which flows need such calls"
        ),
        summary="one NAT gateway serves several zones",
        remedy=with_alternative(GATEWAY_IN_EACH_ZONE, "State the `calls` to externals, to see which flows stop"),
    )
