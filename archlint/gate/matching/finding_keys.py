"""Compares findings by their `FindingKey`: a rule and a subject, such as a workload, a call, a host or a limit.

The field, the name and the message are no part of that key.
"""

from __future__ import annotations

from collections.abc import Mapping

from msgspec import Struct

from archlint.engine.findings.fingerprint import COMPONENT, Route, route_steps
from archlint.engine.suppression.worsened_findings import LIMIT_STAGES, has_less_exposure
from archlint.manifest.field_paths import item_route
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.text.tree import value_at
from archlint.plugin import Trait
lazy from archlint.engine.findings.results import ReportedFinding
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot

_CONNECTIONS = ("connections", "max")


class FindingKey(Struct, frozen=True):
    """What a finding is about, in the names of the head revision. `field` is only where the finding is placed.

    `is_of_domain` means that `key` names a zone, region or host. The finding is placed at its first component.
    """

    system: str
    rule: str
    subject: Route
    key: str
    field: Route
    is_of_domain: bool = False

    @property
    def is_on_repeated_item(self) -> bool:
        """Return whether it is about an additional list item with the same name, such as the second call `db#2`."""
        return any("#" in step for step in self.subject)

    @property
    def is_in_operation(self) -> bool:
        return self.subject[2:3] == ("operations",)  # (COMPONENT, service, "operations", operation, ...)


def key_of(finding: ReportedFinding, pair: SystemPair | None = None) -> FindingKey:
    """Return the key of a finding. For a base finding, `pair` translates its names to the head's."""
    system = pair.name if pair else finding.system
    route = route_steps(finding.path)
    if pair is not None:
        route = pair.moved(route)

    # Only the findings of checks on deployment files have an address: that of their object or resource.
    if (address := finding.address) is not None:
        head_address = pair.revisions.new_address(address) if pair and pair.revisions else address
        address_route = (head_address.identity,)
        if finding.component:
            return FindingKey(system, finding.selector, subject=route, key=finding.key, field=address_route)
        unscoped_key = finding.key.removeprefix(address.scope).strip()
        return FindingKey(system, finding.selector, subject=address_route, key=unscoped_key, field=address_route)
    key = pair.renamed(finding.key) if pair else finding.key
    is_of_domain = Trait.FAILURE_DOMAIN in finding.traits
    # An overload stays the same risk when another rule names it, as after sharding an overloaded database.
    rule = finding.code if Trait.OVERLOAD in finding.traits else finding.selector
    return FindingKey(system, rule, _subject_route(finding, route), key, route, is_of_domain)


def _subject_route(finding: ReportedFinding, route: Route) -> Route:
    """Return the route cut to the finding's subject: its component, topic or flow, or a list item such as a call."""
    is_about_the_field_itself = finding.unproven or not finding.harm  # a missing value, or a remark on the manifest
    if is_about_the_field_itself or route[0] not in (COMPONENT, "flows"):
        return route
    # The key already names the zone, region or host, whichever component the finding is placed at.
    if Trait.FAILURE_DOMAIN in finding.traits and finding.key:
        return ()
    if item := item_route(finding.path):
        return route[: len(route_steps(item))]
    is_in_topic = route[2:3] == ("topics",)  # (COMPONENT, broker, "topics", topic, ...)
    return route[:4] if is_in_topic else route[:2]


def without_name_of_domain(finding_key: FindingKey) -> FindingKey:
    """Return the key for a zone, region or host with its component and the kind of domain, without its name."""
    if not finding_key.is_of_domain:
        return finding_key
    component_route = finding_key.field[:2]
    domain_kind, _, _ = finding_key.key.partition(" ")  # "zone" for "zone eu-1a"
    return FindingKey(
        finding_key.system, finding_key.rule, component_route, key=domain_kind, field=(), is_of_domain=True
    )


def without_name_of_operation(finding_key: FindingKey) -> FindingKey:
    if not finding_key.is_in_operation:
        return finding_key
    subject = finding_key.subject
    return FindingKey(finding_key.system, finding_key.rule, (*subject[:3], *subject[4:]), finding_key.key, field=())


def is_same_limit(finding: ReportedFinding, other: ReportedFinding) -> bool:
    """Return whether two findings of different checks on one component are about the same limit."""
    are_both_about_limits = finding.limit_kind in LIMIT_STAGES and other.limit_kind in LIMIT_STAGES
    if finding.code == other.code or not are_both_about_limits:
        return False
    return _limit_of(finding) == _limit_of(other) or finding.key == other.key


def _limit_of(finding: ReportedFinding) -> Route:
    """Return a key for the limit that a finding is about. All connection limits get the same key."""
    # Technologies have different names for the limit on connections, and a check of all technologies uses none.
    is_of_connections = route_steps(finding.path)[-2:] == _CONNECTIONS or "connections" in finding.key
    return _CONNECTIONS if is_of_connections or finding.limit_kind == "connections" else (finding.key,)


def has_more_room(finding: ReportedFinding, base_finding: ReportedFinding) -> bool:
    """Return whether a finding is further from its limit than the base finding on the same limit."""
    # The stages ascend: growth will reach the limit, it is near, it is exceeded.
    steps_back = LIMIT_STAGES[base_finding.limit_kind] - LIMIT_STAGES[finding.limit_kind]
    return steps_back > 0 or (steps_back == 0 and has_less_exposure(finding, base_finding))


def is_margin_of(finding: ReportedFinding, overload: ReportedFinding) -> bool:
    """Return whether the finding is about spare capacity, and the other an overload of the same component.

    A component that could not serve its peak had no spare capacity either, but most checks report none then.
    """
    is_overload = Trait.OVERLOAD in overload.traits or _limit_of(overload) == _CONNECTIONS
    return Trait.MARGIN in finding.traits and is_overload and (overload.exposure or 0) >= 1


def is_milder_for_one_instance(finding: ReportedFinding, single_point: ReportedFinding) -> bool:
    """Return whether `single_point` reports a single instance, and `finding` is only info while there is just one."""
    return Trait.MILD_FOR_ONE_INSTANCE in finding.traits and _is_single_instance(single_point)


def may_be_of_host(finding: ReportedFinding) -> bool:
    """Return whether another check, or a finding at another component of the host, may report the same risk."""
    return Trait.WHOLE_HOST in finding.traits or _is_single_instance(finding) or _is_shared_host(finding)


def _is_single_instance(finding: ReportedFinding) -> bool:
    return Trait.SINGLE_INSTANCE in finding.traits


def _is_shared_host(finding: ReportedFinding) -> bool:
    return Trait.FAILURE_DOMAIN in finding.traits and finding.key.startswith("host ")


def _may_be_one_risk(finding: ReportedFinding, base_finding: ReportedFinding) -> bool:
    """Return whether two findings are one risk, if they are about the same host."""
    if Trait.WHOLE_HOST in finding.traits:
        return finding.selector == base_finding.selector
    # A host that runs one component is reported as a single instance, and one that runs more as a failure domain.
    if _is_shared_host(finding):
        return _is_single_instance(base_finding)
    return _is_single_instance(finding) and _is_shared_host(base_finding)


def is_same_outage(finding: ReportedFinding, base_finding: ReportedFinding, pair: SystemPair) -> bool:
    """Return whether both findings report the outage of the same provider, possibly at different callers."""
    if not _is_single_instance(finding) or finding.selector != base_finding.selector or not finding.lost:
        return False
    steps_below_component = set(route_steps(finding.path)[2:])
    is_reported_at_link = not steps_below_component.isdisjoint(EDGE_KEYS)
    return is_reported_at_link and finding.lost == tuple(map(pair.renamed, base_finding.lost))


def is_same_risk_of_host(finding: ReportedFinding, base_finding: ReportedFinding, pair: SystemPair) -> bool:
    """Return whether a head and a base finding are about the same risk of the same host."""
    if not _may_be_one_risk(finding, base_finding) or pair.base is None or pair.head is None:
        return False
    base_hosts = _values_by_component(pair.base, "domains", "host")
    head_hosts = _values_by_component(pair.head, "domains", "host")
    host = head_hosts.get(finding.component)
    if not isinstance(host, str) or host == "none" or host != base_hosts.get(base_finding.component):
        return False
    if Trait.WHOLE_HOST in finding.traits:
        return True

    # One finding is on a single instance, and the other on the host that several components share.
    is_about_this_host = f"host {host}" in (finding.key, base_finding.key)
    on_host = {name for name in head_hosts if head_hosts[name] == host}
    formerly_on_host = {pair.renamed(name) for name in base_hosts if base_hosts[name] == host}
    host_gains_components = bool(on_host - formerly_on_host)
    if not is_about_this_host or host_gains_components:
        return False
    if _is_shared_host(finding):
        return True
    # A single instance is only the existing risk if the change didn't scale the component to get there.
    return _instances(pair.base, finding.component) == _instances(pair.head, finding.component)


def _instances(snapshot: SystemSnapshot, component: str) -> list[object]:
    """Return the `replicas` and the `nodes` of a component in this snapshot."""
    return [_values_by_component(snapshot, field).get(component) for field in ("replicas", "nodes")]


def _values_by_component(snapshot: SystemSnapshot, *field: str) -> Mapping[str, object]:
    """Return the value of one field for each component of the snapshot."""
    return {name: value_at(snapshot.data, (section, name, *field)) for name, (section, _) in snapshot.kinds.items()}
