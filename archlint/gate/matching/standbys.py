"""Matches the findings on workloads that hand over their traffic, or share it with another version."""

from __future__ import annotations

from collections.abc import Sequence

from archlint.engine.findings.fingerprint import COMPONENT, route_steps
from archlint.gate.matching.elements import ElementId
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.matching.pairing import ElementPairing


def own_predecessors(
    finding: ReportedFinding, base_findings: Sequence[ReportedFinding], pairing: ElementPairing
) -> list[ReportedFinding]:
    """Return the base findings of the same rule on the same workload, or none if it has just taken over the traffic."""
    traffic = pairing.traffic.get(finding.system)
    if traffic is None or any(switch.new.address == finding.address for switch in traffic.switches):
        return []
    system = pairing.base_name(finding.system)
    same_rule = [
        base_finding
        for base_finding in base_findings
        if (base_finding.system, base_finding.selector) == (system, finding.selector)
    ]
    is_on_deployed_workload = finding.address in traffic.after
    if is_on_deployed_workload:
        return [
            base_finding
            for base_finding in same_rule
            if (base_finding.address, base_finding.message) == (finding.address, finding.message)
        ]

    # Otherwise, look at the same field of the base component that this standby was, or that it is a copy of.
    base_component = pairing.standbys.get(ElementId(finding.system, COMPONENT, finding.component))
    if original := traffic.awaiting_switch.get(finding.component):  # starting a copy adds no risk of its own
        base_component = ElementId(system, COMPONENT, original.component)
    if base_component is None:
        return []
    field_steps = route_steps(finding.path)[2:]
    route = (*base_component.route, *field_steps)
    return [base_finding for base_finding in same_rule if route_steps(base_finding.path) == route]


def is_on_standby(base_finding: ReportedFinding, pairing: ElementPairing) -> bool:
    """Return whether a base finding is on a workload that was idle before a switch, or has just been retired."""
    traffic = pairing.traffic.get(pairing.head_name(base_finding.system))
    if traffic is None:
        return False
    if base_finding.address in traffic.retired:
        return True
    for switch in traffic.switches:
        was_standby = switch.old_standby is not None and base_finding.component == switch.old_standby.component
        was_active = base_finding.component == switch.old.component  # both may be versions of one component
        if was_standby and not was_active:
            return True
    return False
