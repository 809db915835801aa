"""Decides from the outcomes of all hops whether a required capability holds on a flow, is broken, or is unknown."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from importlib import import_module
from typing import Literal, NamedTuple

from archlint.analysis.analyses import Analyses
from archlint.analysis.capabilities.journeys import Journey, journey
from archlint.analysis.capabilities.places import unknown_at
from archlint.analysis.capabilities.requirements import Entrance, Requirement, entrances, stated_labels
from archlint.analysis.capabilities.unread_settings import unread_settings
from archlint.checks.capabilities.breaches import Breach, Hop, Rule, Satisfied, Undetermined
from archlint.plugin import Component, System, Unknown
lazy from archlint.checks.capabilities.stated_levels import SHOWN_BY

type State = Literal["broken", "not known", "holds"]

RULES: Mapping[str, str] = frozendict(
    {
        "LinearizableWrite": "safe_writes.linearizable_write",
        "SerializableTransaction": "safe_writes.serializable_transaction",
        "ReadYourWrites": "fresh_reads.read_your_writes",
        "MonotonicReads": "fresh_reads.monotonic_reads",
        "BoundedStaleness": "fresh_reads.bounded_staleness",
        "CausalOrder": "fresh_reads.causal_order",
        "PerKeyOrder": "message_order.per_key_order",
        "TotalOrder": "message_order.total_order",
        "DurableWrite": "durable_writes.durable_write",
        "ExactlyOnceEffect": "single_effects.exactly_once_effect",
        "AtLeastOnceDelivery": "deliveries.at_least_once_delivery",
        "AtMostOnceDelivery": "deliveries.at_most_once_delivery",
        "SubMillisecondRead": "service_levels.sub_millisecond_read",
        "PredictableTail": "service_levels.predictable_tail",
        "ElasticScale": "service_levels.elastic_scale",
        "HighAvailability": "service_levels.high_availability",
        "FaultTolerance": "fault_tolerance.fault_tolerance",
        "GracefulDegradation": "service_levels.graceful_degradation",
        "HorizontalScale": "growth.horizontal_scale",
        "FullAuditTrail": "records.full_audit_trail",
        "ElasticCapacity": "service_levels.elastic_capacity",
        "MultiTenancy": "service_levels.multi_tenancy",
        "RealTimeMetrics": "service_levels.real_time_metrics",
        "DistributedTracing": "service_levels.distributed_tracing",
        "Confidentiality": "records.confidentiality",
    }
)
"""The module and function that check a capability, imported only when it is required. The others have no rule."""

_MODULES_NEEDING_PROOF = ("service_levels", "growth", "records")
"""Modules whose rules need `stated_levels` to show that a capability holds."""


class Verdict(NamedTuple):
    """The outcomes of one requirement for one entrance of the system.

    `hops` are all hops that the capability depends on. `entrance` is None if no flow has such a hop.
    """

    requirement: Requirement
    entrance: Entrance | None
    hops: tuple[Hop, ...]

    @property
    def state(self) -> State:
        """Return "broken" if any hop is a breach, "holds" if all hops keep the capability, or else "not known"."""
        if any(isinstance(hop, Breach) for hop in self.hops):
            return "broken"
        return "holds" if all(isinstance(hop, Satisfied) for hop in self.hops) else "not known"

    def needs(self, hop: Undetermined | Unknown) -> tuple[str, ...]:
        """Return the routes of the fields that would decide an undetermined hop, or of `requires` if none would."""
        if isinstance(hop, Unknown):
            return hop.fields
        if hop.fields:
            return unknown_at(hop.at, *hop.fields).fields
        return unknown_at(self.requirement.at, "requires").fields


def verdicts(system: System, analyses: Analyses) -> Iterator[Verdict]:
    """Yield a verdict for each requirement and entrance, in the order of the manifest."""
    journeys: dict[Entrance, Journey] = {}
    for requirement in stated_labels(system):
        if isinstance(requirement, Requirement):
            yield from verdicts_of(requirement, analyses, journeys)


def verdicts_of(requirement: Requirement, analyses: Analyses, journeys: dict[Entrance, Journey]) -> list[Verdict]:
    """Return one requirement's verdict for each entrance. `journeys` is a cache shared between requirements."""
    by_entrance = []
    for entrance in entrances(requirement):
        route = journeys.get(entrance) or journeys.setdefault(entrance, journey(entrance))
        # A requirement of the system does not concern a flow that has no hop of that kind.
        if hops := _check_hops(requirement, route, analyses):
            by_entrance.append(Verdict(requirement, entrance, hops))
    no_hop = Undetermined(requirement.at, (), "the manifest declares no relevant calls or messages")
    return by_entrance or [Verdict(requirement, None, (no_hop,))]


def _check_hops(requirement: Requirement, route: Journey, analyses: Analyses) -> tuple[Hop, ...]:
    """Return the outcomes of all hops for a requirement. Of several outcomes for an element, only the worst count."""
    capability = requirement.capability
    hops = list(rule_of(capability)(requirement, route, analyses)) if capability in RULES else []
    # A breach carries the breaches by the same hop's other settings. List each of them separately.
    for breach in [hop for hop in hops if isinstance(hop, Breach)]:
        hops += (other._replace(explains=breach.explains, reported=breach.reported) for other in breach.others)
    # The rules in these modules only find breaches, so `SHOWN_BY` adds the evidence that the capability holds.
    needs_proof = capability not in RULES or RULES[capability].startswith(_MODULES_NEEDING_PROOF)
    if needs_proof and capability in SHOWN_BY:
        hops += SHOWN_BY[capability](route, analyses)
    # An unrecognised setting may undo a capability that the component otherwise provides.
    for component in [hop.at for hop in hops if isinstance(hop, Satisfied) and isinstance(hop.at, Component)]:
        for owner, setting in unread_settings(component, capability, route):
            hops.append(
                Undetermined(component, (), f"'{owner.label}' sets `{setting.key}`, which archlint doesn't recognise")
            )
    return _worst_per_element(hops)


def _worst_per_element(hops: list[Hop]) -> tuple[Hop, ...]:
    """Return the distinct outcomes, dropping any for which the same element has a worse one."""
    broken = {hop.at.path for hop in hops if isinstance(hop, Breach)}
    unproven = broken | {hop.at.path for hop in hops if isinstance(hop, Undetermined)}
    worst: list[Hop] = []
    for hop in hops:
        if isinstance(hop, Satisfied) and hop.at.path in unproven:
            continue
        if isinstance(hop, Undetermined) and hop.at.path in broken:
            continue
        worst.append(hop)
    return tuple(dict.fromkeys(worst))


def rule_of(capability: str) -> Rule:
    """Import and return the rule that checks the capability."""
    module, name = RULES[capability].split(".")
    rule: Rule = getattr(import_module(f"{__package__}.{module}"), name)
    return rule
