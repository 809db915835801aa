"""Writes every step that takes a component to its redundant setup. More nodes alone would be independent copies."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from msgspec.structs import replace

from archlint.analysis.availability.domains import HOST
from archlint.analysis.load.instances import instances_field, must_run_alone, zones
from archlint.analysis.machines import is_managed
from archlint.analysis.replication.counts import (
    is_sharded,
    keeps_data,
    least_instances,
    possible_node_count,
    replication_of,
)
from archlint.analysis.replication.documented_setups import Setup
from archlint.analysis.replication.failover import provider_fails_over
from archlint.analysis.replication.topology import Topology, fits_topology, topology_of
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.settings.switches import SwitchSetting, disabled_failover
from archlint.analysis.technology import behaves, known_technology, mode_of, runs, tier_in
from archlint.checks.fixes.alternatives import (
    accept_risk,
    in_brackets,
    listed_changes,
    quoted_on_each,
    with_alternative,
)
from archlint.checks.fixes.redundant_setups import ASYNCHRONOUS_PAIR, AUTOMATIC_FAILOVER, setup_of
from archlint.checks.fixes.replication import (
    advise_synchronous_writes,
    cannot_wait_for_a_replica,
    needs_two_standbys,
    wait_for_either_standby,
)
from archlint.checks.fixes.settings import quote_settings, setting_field
from archlint.checks.fixes.zone_lists import in_new_zones, names_in_brackets, zones_to_state
from archlint.fix import joined, manual_step, only_precautions
from archlint.plugin import (
    NONE,
    Broker,
    Component,
    Fix,
    Known,
    Network,
    Remedy,
    edit,
    either,
    implied_edit,
    present,
    quoted_edit,
    stated,
)
lazy from archlint.analysis.limits.configured_fields import setting_that_states

_ZONES_OF_A_QUORUM = 3
_KAFKA_OFFSETS_REPLICATION = "offsets.topic.replication.factor"


def advise_redundancy(component: Component, fewest: int = 2) -> Remedy:
    """Return every step to a setup of at least `fewest` instances that survives the loss of one."""
    if advice := _advice_without_count(component):
        return advice
    setup = setup_of(component)
    if setup.count and fewest > ASYNCHRONOUS_PAIR.count:
        return _advise_setup(component, replace(setup, count=max(setup.count, fewest)))
    advice = _advise_setup(component, setup)
    # Without an RPO, one asynchronous standby is an alternative to two synchronous ones. It isn't offered for
    # imported components, because the fix for a deployment file can describe only one node count.
    if needs_two_standbys(component) and stated(component.spec, "rpo") is None and not component.is_imported:
        return with_alternative(advice, _advise_setup(component, ASYNCHRONOUS_PAIR, end=""))
    return advice


def advise_failover(component: Component) -> Remedy:
    """Return the advice for a component with `failover: none`, including a replica if it isn't known to have one."""
    if switch := disabled_failover(component):
        return _advise_plan_with_standby(component) or _advise_failover_switch(switch)
    setup = setup_of(component)
    is_editable = setup.count != 0  # 0 means that no manifest edit describes the setup
    if is_editable and (replication_of(component).most_copies or 1) > 1 and not needs_another_mode(component):
        text = f"Enable automatic failover to a standby for '{component.label}'"
        return with_fields(text, (AUTOMATIC_FAILOVER,), component)
    # It needs a replica first. Add failover to that advice, unless it is included or replicas wouldn't help.
    if AUTOMATIC_FAILOVER in setup.fields or _advice_without_count(component):
        return advise_redundancy(component)
    return _advise_setup(component, replace(setup, fields=(*setup.fields, AUTOMATIC_FAILOVER)))


def _advise_failover_switch(switch: SwitchSetting) -> Remedy:
    store = switch.owner
    fields = [AUTOMATIC_FAILOVER] if stated(store.spec, "failover") == NONE else []
    if stated(store.spec, "replication.mode") == "async" and behaves(store, "replaces-its-leader"):
        fields.append("replication: {mode: sync}")
    changes = joined(", ", (switch.turned_on, *(quoted_edit(field, store) for field in fields)))
    return f"Enable automatic failover to a standby for '{store.label}' (" + changes + ")."


def needs_another_mode(store: Component) -> bool:
    """Return whether the store's nodes only replace each other in another mode, as Redis does with Sentinel."""
    if is_sharded(store) or any(present(stated(store.spec, f"failover.{key}")) for key in ("to", "controller")):
        return False
    modes = [field for field in setup_of(store).fields if field.startswith("mode: ")]
    return bool(modes) and f"mode: {mode_of(store)}" not in modes


def advise_synchronous_replicas(store: Component) -> Remedy:
    """Return the advice for a store with an RPO whose writes reach no second node or zone."""
    if cannot_wait_for_a_replica(store):
        return advise_synchronous_writes(store) + "."
    sets_mode = any(field.startswith("replication: {mode:") for field in setup_of(store).fields)
    if sets_mode or topology_of(store) in (Topology.MAJORITY, Topology.ERASURE_CODED):
        return advise_redundancy(store)
    return advise_redundancy(store) + " " + advise_synchronous_writes(store) + "."


def advise_cluster(store: Component) -> Remedy:
    """Return what else a store needs to keep copies on three nodes, without a period, or ""."""
    setup = setup_of(store)
    cluster_fields = [field for field in setup.fields if field != AUTOMATIC_FAILOVER]
    fields = [*_counts_to_raise(store, "nodes", count=3), *cluster_fields]
    changes = [quoted_edit(field, store) for field in fields]
    if isinstance(store, Broker) and store.topics:
        changes += (quoted_on_each(field, store.topics.values()) + " on each topic" for field in setup.topic_fields)
    is_three_node_cluster = setup.count == 3
    if not is_three_node_cluster or not changes:
        return ""
    advice = f"For '{store.label}', also set " + listed_changes(changes) + _and_leave_standalone_mode(store)
    return advice + ", and " + wait_for_either_standby(store) if needs_two_standbys(store) else advice


def advise_without_replication(component: Component) -> Remedy:
    """Return the advice for a store whose technology can't replicate, or "" for any other component."""
    if keeps_data(component) and runs(component, "memcached"):
        return _advise_without_cache(component)
    if keeps_data(component) and topology_of(component) is Topology.EMBEDDED:
        return (
            f"Move '{component.label}' to a database server with a standby and failover (`technology`), "
            "because this embedded database doesn't replicate."
        )
    return ""


def needs_failover(store: Component) -> bool:
    """Return whether a replicated store needs a failover, unlike a cluster of peers."""
    if not fits_topology(store, "failover") or behaves(store, "forms-a-cluster"):
        return False
    return bool(stated(store.spec, "replication.mode") != "multi-leader")


def count_field(component: Component) -> str:
    """Return the name of the field that counts the component's instances, such as `nodes` or `replicas`."""
    return "nodes" if isinstance(component, Network) else instances_field(component)


def least_count_field(component: Component) -> str:
    """Return the field to raise so that the component runs more than one instance, such as `replicas.min`."""
    field = count_field(component)
    if stated(component.spec, f"{field}.min") == 0:
        return f"{field}.max"  # it scales to zero, and never beyond one
    return field if stated(component.spec, f"{field}.min") is None else f"{field}.min"


def _advise_setup(component: Component, setup: Setup, end: str = ".") -> Remedy:
    """Fill in the setup's instruction template for the component, and attach all the edits that it needs."""
    # Advise separate zones where they apply, because adding instances to a single zone would cause another finding.
    is_by_zone = _is_placed_by_zone(component) or (keeps_data(component) and is_managed(component))
    apart = "in different zones" if is_by_zone else "on different hosts"
    placeholders = {"name": f"'{component.label}'", "instances": count_field(component), "apart": apart}
    if not setup.count:  # no manifest edit describes this setup
        return manual_step(setup.instruction.format(**placeholders) + end, changes=count_field(component), at=component)
    field = least_count_field(component)
    count = _count_for(component, setup)
    # The count carries an edit, which `str.format` would lose, so format the text around it.
    before, after = (part.format(**placeholders) for part in setup.instruction.split("{count}"))
    instruction = before + edit(field, count, component) + after
    if _has_obsolete_replication(component):
        instruction += implied_edit("replication", "", component)
    counts = (f"{field}: {count}", *_counts_to_raise(component, field, setup.count))
    fields = (*counts, *_places_to_state(component, setup.count), *setup.fields)
    if not setup.topic_fields:
        return instruction + in_brackets(fields, component) + _and_leave_standalone_mode(component) + end
    return _with_topic_and_broker_fields(instruction, component, setup, fields)


def _with_topic_and_broker_fields(
    instruction: Remedy, component: Component, setup: Setup, fields: Sequence[str]
) -> Remedy:
    """Finish the instruction with the setup's fields for each topic, and then the `fields` for the broker itself."""
    topics = list(component.topics.values()) if isinstance(component, Broker) else []
    on_topics = (quoted_on_each(statement, topics) for statement in setup.topic_fields)
    instruction += " (" + joined(", ", on_topics) + ")."
    on_broker = [quoted_edit(statement, component) for statement in fields]
    if component.is_imported:
        return instruction + only_precautions(*on_broker)
    return instruction + " On the broker, set " + listed_changes(on_broker) + "."


def _and_leave_standalone_mode(store: Component) -> Remedy:
    """Return the clause that removes the setting which keeps the store's nodes from replicating, or ""."""
    if stated(store.spec, "replication.mode") != NONE:
        return ""
    setting = setting_that_states(store, "replication.mode", NONE)
    if setting is None:
        return ""
    clause = f", and remove its `{setting.key}` setting"
    removal = implied_edit(setting_field(setting.key), "", store)
    # An imported setting is removed in the deployment files, so don't edit the manifest.
    return clause + (only_precautions(removal) if store.has_imported(f"settings.{setting.key}") else removal)


def _has_obsolete_replication(component: Component) -> bool:
    """Return whether the declared `replication` would contradict the advised setup."""
    if topology_of(component) is Topology.ERASURE_CODED:
        return stated(component.spec, "replication") is not None
    return bool(stated(component.spec, "replication.mode") == NONE)


def _count_for(component: Component, setup: Setup) -> int:
    """Return the instances to advise: no fewer than today, and an equal number per zone for an erasure set."""
    instances = least_instances(component)
    today = instances.value if isinstance(instances, Known) else 0
    if behaves(component, "hides-its-replicas"):
        return max(setup.count, 2 * today)  # the second zone needs the same capacity
    count = max(setup.count, today)
    if zones(component) and topology_of(component) is Topology.ERASURE_CODED:
        return count + -count % _ZONES_OF_A_QUORUM  # round up to a multiple of the zone count
    return count


def _counts_to_raise(component: Component, field: str, count: int) -> Iterator[str]:
    """Yield the other declared counts that would keep the component below `count` instances or replicas."""
    bounds = (f"{count_field(component)}.max",) if field.endswith(".min") else ()
    for other in (*bounds, "voters", "replication.voters"):
        value = stated(component.spec, other)
        if isinstance(value, int) and value < count:
            yield f"{other}: {count}"
    setting = named_setting(component, _KAFKA_OFFSETS_REPLICATION)
    if setting is not None and str(setting.value) == "1":
        yield f"settings: {{{setting.key}: {count}}}"


def _is_placed_by_zone(component: Component) -> bool:
    """Return whether the fix must say which zones the instances go to."""
    if keeps_data(component):
        return bool(zones(component))  # even with two zones, a quorum may need a third
    return len(zones(component)) == 1


def _places_to_state(component: Component, count: int) -> tuple[str, ...]:
    """Return the fields that take `count` instances out of the component's only zone and its only host."""
    places = zones_to_state(component, min(count, _ZONES_OF_A_QUORUM)) if _is_placed_by_zone(component) else ()
    host = stated(component.spec, f"domains.{HOST}")
    return (*places, hosts_to_state(host, count)) if isinstance(host, str) else places


def hosts_to_state(host: str, count: int) -> str:
    """Return a `domains` field that lists the current host and placeholders, `count` hosts in total."""
    hosts = [host, "SECOND", "THIRD", "FOURTH", "FIFTH", "SIXTH"][:count]
    return f"domains: {{{HOST}: {names_in_brackets(hosts)}}}"


def _advice_without_count(component: Component) -> Remedy:
    """Return the advice for a component that more instances alone do not help, or "" for any other."""
    name = component.label
    if must_run_alone(component):
        return either(
            f"Add a leader lock to '{name}', because only one instance may be active. "
            "Then add a standby replica that waits for the lock",
            accept_risk("LAW120"),
        )
    return advise_without_replication(component) or _advise_plan_with_standby(component)


def _advise_plan_with_standby(store: Component) -> Remedy:
    """Return advice to upgrade the plan if that is the only way to get a standby, otherwise ""."""
    technology = known_technology(store)
    if technology is None or technology.plans.with_standby is None:
        return ""
    if provider_fails_over(store) or behaves(store, "fails-over"):
        return ""  # its plan already has one
    plans = technology.plans
    plan = plans.same_size_with_standby.get(tier_in(store, technology) or "") or technology.plans.with_standby
    changes = [quote_settings({plans.key: plan}, store)]
    if stated(store.as_written, "nodes") is not None:
        changes.append(quoted_edit("nodes: 2", store))
    if len(zones(store)) == 1:
        changes += [quoted_edit(field, store) for field in zones_to_state(store, 2)]
    return f"Upgrade '{store.label}' to a plan with a standby and managed failover (" + joined(", ", changes) + ")."


def _advise_without_cache(cache: Component) -> Fix:
    miss = quoted_edit("on_error: pass-through", cache)
    has_no_store = stated(cache.spec, "backed_by") in (None, NONE)
    if cache.incoming_calls and has_no_store:
        miss = quoted_on_each("required: false", cache.incoming_calls) + " on the calls"
    elif stated(cache.spec, "strategy") == "write-back":
        miss += ", with " + quoted_edit("strategy: write-through", cache)
    return f"Treat errors from '{cache.label}' as cache misses (" + miss + "), because Memcached can't replicate."


def with_fields(instruction: Remedy, fields: Sequence[str], component: Component) -> Remedy:
    """Return the instruction as a sentence, with its manifest fields in brackets unless the system is drafted."""
    # Deployment files have other keys, which the engine adds.
    return instruction + in_brackets(fields, component) + "."


def in_zones(component: Component, count: int) -> Remedy:
    """Return the field that places the component in `count` zones, in brackets, or "" if that is not known."""
    fields = zones_to_state(component, count)
    placement = in_brackets(fields, component) if fields else in_new_zones(component, count)
    nodes = stated(component.spec, "nodes")
    if not placement or not nodes:
        return placement
    balanced = possible_node_count(component, nodes, min_zones=count)
    if balanced == nodes:
        return placement
    return placement + ", with " + edit("nodes", balanced, component) + " nodes (a multiple of the zone count)"
