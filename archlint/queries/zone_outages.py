"""Reads from the outage timeline which zones a system can't lose, for `headroom --after zone-loss`."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence, Set

from msgspec import Struct
from msgspec.structs import replace

from archlint.analysis.analyses import Analyses
from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.losses import domains_in_use
from archlint.analysis.cascades.cascade import Cascade, Loss
from archlint.analysis.cascades.paths import SLIGHT
from archlint.analysis.cascades.workers import start_of
from archlint.analysis.load.instances import possible_zones
from archlint.analysis.operations.outage_timeline import timeline
from archlint.analysis.unhandled_messages import unhandled_by_consume
from archlint.analysis.usage.below_peak import loses_only_replica
from archlint.analysis.usage.survivors import ZonesDown
from archlint.common.phrases import listed_names
from archlint.queries.impact_flows import FAILING, AffectedFlow, flow_states
from archlint.queries.impact_timeline import causes
from archlint.queries.ranking import entries
from archlint.system.elements import Component, Job, Service, Topic, stated


class ZoneOutage(Struct, frozen=True):
    """A zone whose loss stops requests or background work until someone intervenes, or takes a service's only replica.

    `effect` says what stops, such as "takes down 'buy', because 'db' is down". `estimated` means that this only happens
    with an assumed load.
    """

    zone: str
    effect: str
    estimated: bool = False
    _stopped: tuple[str, ...] = ()
    _overloaded: tuple[str, ...] = ()

    @property
    def overloaded(self) -> tuple[str, ...]:
        """Return the overloaded components at which the flows fail, if no lost component keeps one down."""
        return self._overloaded

    @property
    def stopped(self) -> tuple[str, ...]:
        """Return the lost components that keep flows down."""
        return self._stopped


def zone_outages(analyses: Analyses) -> list[ZoneOutage]:
    """Return the worst outage of each zone that the system can't lose."""
    outages = {outage.zone: outage for outage in (*_outages_at_low_load(analyses), *_outages_at_peak(analyses))}
    return [outages[zone] for zone in sorted(outages)]


def _outages_at_peak(analyses: Analyses) -> Iterator[ZoneOutage]:
    assumed = analyses.with_default_load
    declared = analyses.without_default_load
    for zone in (domain for domain in domains_in_use(analyses.single_failures.losses) if domain.kind == "zone"):
        if outage := _outage_without(zone, assumed):
            yield replace(outage, estimated=assumed is not declared and _outage_without(zone, declared) is None)


def _outages_at_low_load(analyses: Analyses) -> Iterator[ZoneOutage]:
    """Yield the zones that may hold the last replica of a service that requests need, once it has scaled in."""
    needed = analyses.outages.losses.graph.needed_by(start_of(entry)[0] for entry in entries(analyses))
    names_by_zone: dict[str, list[str]] = {}
    for service in (component for component in needed if isinstance(component, Service)):
        for zone in possible_zones(service):
            if loses_only_replica(service, ZonesDown((zone,))):
                names_by_zone.setdefault(zone, []).append(service.label)
    for zone, names in names_by_zone.items():
        yield ZoneOutage(zone, f"may take the only replica of {listed_names(sorted(names), most=3)} at low load")


def _outage_without(zone: Domain, analyses: Analyses) -> ZoneOutage | None:
    """Return what is still stopped once automatic recovery is done and caches have expired, or None if nothing is."""
    course = timeline(analyses.outages, Loss(domains=frozenset({zone})))
    *_, last = (moment.end for moment in course.moments if moment.by != "person")
    lost = {component.label for component in (*last.answers.down_with_domains, *last.loss.pending)}
    if not lost and not last.failed and not any(last.refused.values()):
        return None  # saves working out the state of every flow
    states = flow_states(analyses, last, last)
    if failing := [flow for flow in states.values() if flow.state in FAILING]:
        lasting = {entry: flow for entry, flow in states.items() if course.lasting.answers.failing(entry) > SLIGHT}
        stopped = tuple(cause.component for _, cause in causes(analyses, last, lasting))
        overloaded = () if stopped else tuple(flow.path[-1] for flow in failing)
        effect = _failure_text(failing, is_delayed=not lasting)
        return ZoneOutage(zone.name, effect, _stopped=stopped, _overloaded=overloaded)
    stopped_work = _stopped_work_text(analyses, last, states.values(), lost)
    return ZoneOutage(zone.name, stopped_work) if stopped_work else None


def _stopped_work_text(analyses: Analyses, end: Cascade, flows: Iterable[AffectedFlow], lost: Set[str]) -> str:
    """Return in words which work stops although no request fails, or "". `lost` has the labels of what is down."""
    if unhandled := unhandled_by_consume(analyses, end.answers):
        consumers = dict.fromkeys(messages.consumer for messages in unhandled.values())
        return f"holds up messages for {listed_names(consumers, most=3)}"
    failing = (component for component in end.answers.touched if end.answers.failing(component) > SLIGHT)
    if names := [component.label for component in failing if _has_work_of_its_own(component)]:
        return f"stops the work of {listed_names(names, most=3)}"
    waiting = (flow for flow in flows if flow.state == "late" and not lost.isdisjoint(flow.path[-1:]))
    return next((f"delays '{flow.flow}', because {flow.reason}" for flow in waiting), "")


def _has_work_of_its_own(component: Component) -> bool:
    """Return whether the component matters although no flow's requests need it, as a job or a consumed topic does."""
    if isinstance(component, Topic):
        return bool(component.consumers)
    if not isinstance(component, Service | Job) or component.entered_by:
        return False
    return not component.incoming or stated(component.spec, "slo") is not None


def _failure_text(flows: Sequence[AffectedFlow], *, is_delayed: bool) -> str:
    """Return in words which flows fail, with the cause for the worst of them."""
    worst = max(flows, key=lambda flow: flow.failing)
    verb = "takes down" if all(flow.state == "down" for flow in flows) else "fails requests of"
    when = " once cached data expires" if is_delayed else ""
    return f"{verb} {listed_names((flow.flow for flow in flows), most=3)}{when}, because {worst.reason}"
