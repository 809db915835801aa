"""Writes the advice that lets components survive the loss of a zone, a host or another place."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.analysis.availability.cuts import SinglePoint
from archlint.analysis.availability.domains import HOST, Domain
from archlint.analysis.load.instances import zones
from archlint.analysis.machines import has_nodes
from archlint.analysis.replication.counts import keeps_data, least_instances
from archlint.analysis.replication.failover import coordinates, provider_fails_over
from archlint.analysis.replication.redundancy import redundancy
from archlint.analysis.replication.topology import Topology, topology_of
from archlint.analysis.requests.standbys import failover_controllers
from archlint.analysis.settings.switches import disabled_zone_redundancy
from archlint.analysis.technology import behaves, states_technology
from archlint.checks.fixes.alternatives import (
    accept_risk,
    as_manual_step,
    in_brackets,
    quoted_on_each,
    with_alternative,
    with_edits_of,
)
from archlint.checks.fixes.redundancy import (
    advise_cluster,
    advise_redundancy,
    advise_without_replication,
    hosts_to_state,
    in_zones,
    least_count_field,
    needs_failover,
)
from archlint.checks.fixes.redundant_setups import AUTOMATIC_FAILOVER, setup_of
from archlint.checks.fixes.zone_lists import names_in_brackets, zones_to_state
from archlint.checks.laws.failures.single_points.causes import has_one_instance
from archlint.checks.laws.failures.single_points.fixes import Advice, remedy_for_instance
from archlint.common.phrases import listed_names
from archlint.fix import as_fix, joined, manual_step, only_precautions
from archlint.plugin import (
    ERROR,
    INFO,
    NONE,
    Broker,
    Component,
    External,
    Fix,
    Known,
    Remedy,
    Severity,
    either,
    implied_edit,
    quoted_edit,
    stated,
)
from archlint.system.elements import key_route

GATEWAY_IN_EACH_ZONE = "Run one NAT gateway per zone, and route each subnet through the gateway in its zone."

MAX_NAMED_IN_REMEDY = 20
"""How many components one remedy names. The rest are counted."""


def remedy_for_zone(point: SinglePoint) -> Advice:
    """Return the advice for each component that the zone takes down.

    If the components are fallbacks for each other, only one of them has to move.
    """
    first = point.place
    if point.cause == "alternatives" and has_one_instance(first):
        return Advice("zones", f"Move '{first.label}' to another zone (`zones`).")
    lost = (first,) if point.cause == "alternatives" else point.components
    by_text: dict[str, list[tuple[Component, Remedy]]] = {}
    for component in lost:
        for change in _changes_for_zone(component):
            by_text.setdefault(str(change), []).append((component, change))
    sentences = [_merge_instructions(text, changes) for text, changes in by_text.items()]
    fix = joined(" ", sentences)
    # Where the team has to choose the zones, the other edits alone do not help.
    all_have_edits = all(sentence.alternatives[0].edits for sentence in sentences)
    return Advice(_field_for_zone(first), fix if all_have_edits else as_manual_step(fix))


def _merge_instructions(template: str, changes: Sequence[tuple[Component, Remedy]]) -> Fix:
    """Return one instruction for components that need the same change, with the edits of each."""
    names = _names_in_remedy([component for component, _ in changes])
    return with_edits_of(template.replace("{names}", names), (change for _, change in changes))


def _names_in_remedy(components: Sequence[Component]) -> str:
    return listed_names([component.short_label for component in components], most=MAX_NAMED_IN_REMEDY)


def _has_leader(component: Component) -> bool:
    replicas = redundancy(component)
    return isinstance(replicas, Known) and replicas.value.needs_promotion


def _needs_three_zones(component: Component) -> bool:
    """Return whether the component, or one of its topics, relies on a quorum that two zones cannot protect."""
    count = least_instances(component)
    has_two_nodes = isinstance(count, Known) and count.value == 2  # any third voter runs elsewhere
    # A technology whose redundant setup has more than two nodes uses a quorum.
    if states_technology(component) and setup_of(component).count > 2:
        return not has_two_nodes
    parts = (component, *component.topics.values()) if isinstance(component, Broker) else (component,)
    for part in parts:
        members = redundancy(part)
        if isinstance(members, Known) and members.value.needed > 1:
            return True
    return False


def _odd_member_note(cluster: Component) -> Remedy:
    """Return advice to resize a four-member quorum to three or five members, or "" for any other size.

    With four members in three locations, one location holds half of them.
    """
    size = redundancy(cluster)
    if not isinstance(size, Known) or (size.value.copies, size.value.needed) != (4, 3):
        return ""
    # A coordination service gains no capacity from a fourth member.
    step, members = ("Remove one member from", 3) if coordinates(cluster) else ("Add a fifth member to", 5)
    nodes = implied_edit("nodes", str(members), cluster) if stated(cluster.spec, "nodes") == 4 else ""
    return f" {step} '{cluster.label}', because with four, one of three locations holds half." + nodes


def spread_members(cluster: Component, domain: Domain) -> Remedy:
    """Return the advice that keeps a quorum of the members when one domain of this kind is lost."""
    if domain.kind == "zone" and _needs_new_layout(cluster):
        return advise_redundancy(cluster)
    field = placement_field(cluster, domain)
    three_zones = in_zones(cluster, 3) if domain.kind == "zone" and field == "zones" else ""
    fields = three_zones or manual_step(f". Declare where they run (`{field}`)")
    return (
        f"Spread the '{cluster.label}' members evenly across at least 3 {domain.noun}s, "
        f"so no {domain.noun} holds half of them" + fields + "." + _odd_member_note(cluster)
    )


def _needs_new_layout(store: Component) -> bool:
    """Return whether moving the store's nodes to other zones is impossible, or wouldn't be enough."""
    if not keeps_data(store) or not has_nodes(store):
        return False
    if topology_of(store) is Topology.ERASURE_CODED:
        return bool(stated(store.spec, "nodes") == 4)  # one of three zones would hold half
    return behaves(store, "hides-its-replicas") or topology_of(store) is Topology.EMBEDDED or not setup_of(store).count


def placement_field(component: Component, domain: Domain) -> str:
    """Return the field that places the component's members in this kind of domain."""
    if stated(component.spec, key_route("domains", domain.kind)) is not None:
        return key_route("domains", domain.kind)
    has_members = stated(component.spec, "replication.members") is not None
    return "replication.members" if has_members and stated(component.spec, "zones") in (None, NONE) else "zones"


def _changes_for_zone(component: Component) -> list[Remedy]:
    """Return the instructions that let the component survive the loss of a zone, with `{names}` to fill in."""
    if stated(component.spec, "kind") == "nat":
        return [_gateway_in_each_zone(component)]
    if has_one_instance(component) and keeps_data(component):
        return [remedy_for_instance(component).fix]
    switch = disabled_zone_redundancy(component)
    if switch and not _declares_too_few_zones(component):
        return ["Enable zone redundancy for {names} (" + switch.turned_on + ")."]
    if _needs_new_layout(component):
        return [advise_redundancy(component)]
    if keeps_data(component) and not has_nodes(component):
        return ["Move {names} to a zone-redundant plan or service" + in_zones(component, 3) + "."]
    if has_one_instance(component):
        second = (f"{least_count_field(component)}: 2", *zones_to_state(component, 2))
        return ["Run a second instance of {names} in another zone" + in_brackets(second, component) + "."]
    return _spread_and_failover_changes(component)


def _declares_too_few_zones(component: Component) -> bool:
    declared = stated(component.as_written, "zones")
    return declared not in (None, NONE) and len(declared) < (3 if _needs_three_zones(component) else 2)


def _spread_and_failover_changes(component: Component) -> list[Remedy]:
    """Return instructions to spread several instances over enough zones, and to let a leader fail over between them.

    The component is known not to survive the loss of a zone. `{names}` is left to fill in.
    """
    is_spread = len(zones(component)) > 1
    changes: list[Remedy] = []
    # If it is already spread and has no leader to lose, one zone must hold too many of its members.
    is_spread_without_leader = is_spread and not _has_leader(component)
    if is_spread_without_leader or (_needs_three_zones(component) and len(zones(component)) < 3):
        placement = in_zones(component, 3)
        spread = "Spread {names} evenly across 3 zones" + placement + ", so no zone holds half of the members."
        changes.append(spread + _odd_member_note(component))
    elif not is_spread:
        changes.append("Spread {names} across at least 2 zones" + in_zones(component, 2) + ".")

    scope = stated(component.spec, "failover.scope")
    covers_zone = scope in ("zone", "region", "provider") or (scope is None and provider_fails_over(component))
    if _has_leader(component) and (is_spread or not covers_zone):
        failover = "Enable cross-zone failover for {names} (" + quoted_edit("failover.scope: zone", component) + ")"
        is_tested = provider_fails_over(component) or stated(component.spec, "failover.proven") is not None
        changes.append(failover + ("." if is_tested else ", and test it (`failover.proven`)."))
    return changes


def _gateway_in_each_zone(gateway: Component) -> Remedy:
    """Return the advice for a NAT gateway, with the zones of those who use it."""
    users = (edge.source for edge in gateway.incoming)
    names = list(dict.fromkeys(zone for component in (gateway, *users) for zone in zones(component)))
    fields = [f"zones: {names_in_brackets(names)}"] if len(names) > 1 else [*zones_to_state(gateway, 2)]
    count = least_instances(gateway)
    needed = max(len(names), 2)
    if fields and isinstance(count, Known) and count.value < needed:
        fields.insert(0, f"{least_count_field(gateway)}: {needed}")
    return GATEWAY_IN_EACH_ZONE.removesuffix(".") + in_brackets(fields, gateway) + "."


def _field_for_zone(component: Component) -> str:
    """Return the field to report: the failover if a leader already has standbys in other zones, otherwise `zones`."""
    if len(zones(component)) <= 1 or not _has_leader(component):
        return "zones"
    return "failover" if stated(component.spec, "failover") == NONE else "failover.scope"


def _advice_for_lost_failover(component: Component, domain: Domain) -> Advice:
    """Return the advice for a domain that holds both a component and what its failover needs."""
    move = f"Move the failover mechanism for '{component.label}' out of {domain.quoted_label}."
    controllers = failover_controllers(component)
    if not controllers:
        return Advice("failover.to", move)
    size = redundancy(controllers[0])
    needs_quorum = isinstance(size, Known) and size.value.needed > 1
    return Advice("failover.controller", spread_members(controllers[0], domain) if needs_quorum else move)


def remedy_for_domain(point: SinglePoint, severity: Severity) -> Advice:
    """Return advice to survive losing a host, rack, provider or other domain that isn't a zone or region."""
    component = point.place
    name = component.label
    domain = point.element
    assert isinstance(domain, Domain)
    if point.cause == "rescuer":
        return _advice_for_lost_failover(component, domain)
    if isinstance(component, External):
        return Advice(domain.kind, f"Use a fallback for '{name}' that doesn't depend on {domain.quoted_label}.")
    field = key_route("domains", domain.kind)
    if domain.kind == HOST and (len(point.components) > 1 or point.bystanders):
        return Advice(field, _leave_the_host(point, domain.name, severity))
    if stated(component.spec, field) is None:
        field = "zones"
    if domain.kind == "provider" and severity is INFO:
        elsewhere = (
            f"Run {_names_in_remedy(point.components)} at a second provider too, "
            "and add the new zones to the zone list (`zones`)"
        )
        return Advice(field, "Few systems need a second provider. " + either(accept_risk("LAW124"), elsewhere))
    both_places = f"domains: {{{domain.kind}: {names_in_brackets([domain.name, 'OTHER'])}}}"
    statement = " (`zones`)" if field == "zones" else in_brackets((both_places,), *point.components)
    # A single instance needs a second one too, and data needs its replicas.
    edit_is_enough = not any(has_one_instance(lost) or keeps_data(lost) for lost in point.components)
    return Advice(
        field,
        _run_in_second_place(
            point, f"outside {domain.quoted_label}" + (statement if edit_is_enough else as_manual_step(statement))
        ),
    )


def _leave_the_host(point: SinglePoint, host: str, severity: Severity) -> Remedy:
    """Return the advice for components that all run on one host."""
    stores = [component for component in point.components if keeps_data(component)]
    if any(component.has_imported("domains.host") for component in point.components):
        # The change belongs in the deployment files, so keep only the precautions of the manifest edits.
        replicable, _ = _split_by_replication(stores)
        replication = _replicate_over_three_hosts(replicable, host)
        return only_precautions(*replication) + _run_in_second_place(point, "on another host")

    stateless = [component for component in point.components if component not in stores]
    steps: list[Remedy] = []
    if stateless:
        by_field: dict[str, list[Component]] = {}
        for single in filter(has_one_instance, stateless):
            by_field.setdefault(least_count_field(single), []).append(single)
        counts = [quoted_on_each(f"{field}: 2", singles) for field, singles in by_field.items()]
        two_hosts = quoted_on_each(hosts_to_state(host, 2), stateless)
        steps.append(
            f"Run {_names_in_remedy(stateless)} on a second host too (" + joined(", ", [*counts, two_hosts]) + ")."
        )
    replicable, other_steps = _split_by_replication(stores)
    steps += _replicate_over_three_hosts(replicable, host)
    fix = _with_steps(joined(" ", steps), other_steps)
    return fix if severity is ERROR else with_alternative(fix, accept_risk("LAW124"))


def _split_by_replication(components: Sequence[Component]) -> tuple[list[Component], list[Remedy]]:
    """Return the components that more instances help, and the advice for each of the others."""
    advice = {component: _special_replication_advice(component) for component in components}
    replicable = [component for component in components if not advice[component]]
    special_advice = [remedy for remedy in advice.values() if remedy]
    return replicable, special_advice


def _special_replication_advice(component: Component) -> Remedy:
    """Return the advice for a store that can't simply keep two or three replicas, or "" for any other component."""
    if keeps_data(component) and (
        setup_of(component).count not in (2, 3) or topology_of(component) is Topology.INDEPENDENT
    ):
        return advise_redundancy(component)
    return advise_without_replication(component)


def _with_steps(remedy: Remedy, steps: Sequence[Remedy]) -> Fix:
    """Return the remedy followed by the steps. The whole fix is manual if any part of it has no edits."""
    fix = joined(" ", filter(None, (remedy, *steps)))
    all_have_edits = all(as_fix(step).alternatives[0].edits for step in (remedy, *steps) if step)
    return fix if all_have_edits else as_manual_step(fix)


def _replicate_over_three_hosts(stores: Sequence[Component], host: str) -> Iterator[Remedy]:
    # With two hosts, neither can tell a lost peer from a lost network.
    fields = ("nodes: 3", hosts_to_state(host, 3))
    with_leader = [store for store in stores if needs_failover(store)]
    leaderless = [store for store in stores if not needs_failover(store)]
    for group, group_fields in ((with_leader, (*fields, AUTOMATIC_FAILOVER)), (leaderless, fields)):
        if group:
            copies = f"Replicate {_names_in_remedy(group)} across 3 hosts, so a majority survives a host failure"
            yield copies + in_brackets(group_fields, *group) + "."
    for step in filter(None, map(advise_cluster, stores)):
        yield step + "."


def _run_in_second_place(point: SinglePoint, place: Remedy) -> Remedy:
    """Return the advice to run each lost component in a second place too."""
    replicable, other_steps = _split_by_replication(point.components)
    if not replicable:
        return _with_steps("", other_steps)
    instances = "a second instance" if any(map(has_one_instance, replicable)) else "half the instances"
    text = f"Run {instances} of {_names_in_remedy(replicable)} " + place + "."
    if stores := [component for component in replicable if keeps_data(component)]:
        failover = ", and set up failover" if any(map(needs_failover, stores)) else ""
        text += f" Replicate the data in {_names_in_remedy(stores)} there{failover}."
    if quorums := [store for store in stores if topology_of(store) is Topology.MAJORITY]:
        text += f" Run {_names_in_remedy(quorums)} in a third location too, so a majority survives."
    return _with_steps(text, other_steps)
