"""Writes the advice that lets a component survive the loss of one instance.

The advice names every step: a second node alone would only be an independent copy of a store.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence

from archlint.analysis.availability.domains import HOST
from archlint.analysis.formulas.quorums import majority
from archlint.analysis.load.instances import instances_field, must_run_alone, zones
from archlint.analysis.other_instances import DespiteCopies
from archlint.analysis.protections.single_points import ALONE_IN_CELL, COMMON_CAUSE, STAYS_IN_ROTATION
from archlint.analysis.replication.counts import keeps_data, least_instances, replication_of
from archlint.analysis.replication.failover import provider_fails_over
from archlint.analysis.replication.members import AwaitedCopies, copies_that_writes_need, keeps_writes_apart
from archlint.analysis.replication.redundancy import fewest_to_lose_one, redundancy, shortfall_of_nodes
from archlint.analysis.settings.configuration import named_setting
from archlint.analysis.technology import behaves, known_technology, mode_of, runs, runs_itself
from archlint.checks.alternatives import accept_risk, listed_changes, quoted_on_each
from archlint.checks.laws.failures.single_points.causes import Weakness, weakness_of
from archlint.checks.laws.failures.single_points.zone_lists import in_new_zones, names_in_brackets, zones_to_state
from archlint.checks.setting_advice import quote_settings, set_settings
from archlint.fix import joined
from archlint.plugin import (
    NONE,
    Broker,
    Component,
    Fix,
    Known,
    Network,
    Remedy,
    Service,
    edit,
    either,
    need,
    quoted_edit,
    stated,
)
from archlint.records import dataclass

AUTOMATIC_FAILOVER = "failover: {automatic: true}"
_COPIES_OF_OFFSETS = "offsets.topic.replication.factor"


@dataclass(frozen=True, slots=True)
class Advice:
    """A `fix` and the first `field` that it changes.

    The field is the place of the finding, and so is part of its fingerprint.
    """

    field: str
    fix: Remedy


@dataclass(frozen=True, slots=True)
class _Setup:
    """How one kind of component gets `count` instances that replace each other, and the `fields` that state it.

    `instruction` has no last period. `topic_fields` go on each topic of a broker.
    """

    applies: Callable[[Component], bool]
    instruction: str
    fields: tuple[str, ...] = ()
    count: int = 2
    topic_fields: tuple[str, ...] = ()


def _is_plain_redis(store: Component) -> bool:
    """Return whether the store is a self-hosted Redis or Valkey that is not in cluster mode."""
    return runs(store, "redis", "valkey") and runs_itself(store) and mode_of(store) != "cluster"


def _may_be_scheduler(component: Component) -> bool:
    """Return whether a service is named like a scheduler, and does not state whether it is a `singleton`."""
    if not isinstance(component, Service) or component.spec.singleton is not None or component.spec.stateful:
        return False
    from archlint.production.schedulers import has_scheduler_name

    return has_scheduler_name(component.name)


def _is_own_entrance(component: Component) -> bool:
    """Return whether the component is a self-hosted proxy that requests of a flow reach first."""
    if not isinstance(component, Network) or component.system.drafted or not runs_itself(component):
        return False
    entrances = ((*flow.through, flow.entry)[0] for flow in component.system.flows.values())
    return component in entrances


def _forms_a_cluster(store: Component) -> bool:
    """Return whether the nodes of a store keep copies for each other, so that there is no standby to add."""
    if fewest_to_lose_one(store) > 2 or behaves(store, "forms-a-cluster"):
        return True
    return behaves(store, "holds-many-shards") or behaves(store, "writes-on-every-node")


_SETUPS = (
    _Setup(
        _may_be_scheduler,
        "If {name} schedules periodic tasks, add a lock first, or every replica will run them. "
        "Then run at least {count} {instances} {apart}",
    ),
    _Setup(
        lambda component: bool(stated(component.spec, "stateful")),
        "Move the state in {name} to a replicated datastore. Then run at least {count} {instances} {apart}",
    ),
    _Setup(
        _is_own_entrance,
        "Run at least {count} {instances} of {name} {apart} behind a floating IP",
    ),
    _Setup(lambda component: not keeps_data(component), "Run at least {count} {instances} of {name} {apart}"),
    _Setup(
        lambda store: behaves(store, "keeps-partitions"),
        "Run at least {count} nodes of {name} {apart} as one cluster, and keep 3 replicas of each topic",
        count=3,
        topic_fields=("replication_factor: 3", "min_insync_replicas: 2"),
    ),
    _Setup(
        lambda store: runs(store, "rabbitmq"),
        "Run at least {count} nodes of {name} {apart} as one cluster, "
        "and use quorum queues because classic queues aren't replicated",
        ("settings: {x-queue-type: quorum}",),
        count=3,
    ),
    _Setup(
        _is_plain_redis,
        "Run at least {count} nodes of {name} {apart}, with Sentinel to promote a replica if the primary fails",
        ("mode: sentinel", AUTOMATIC_FAILOVER),
        count=3,
    ),
    _Setup(
        lambda store: behaves(store, "promotes-a-replica"),
        "Run at least {count} nodes of {name}, so the provider can fail over to a replica in another zone",
    ),
    _Setup(
        lambda store: behaves(store, "replaces-its-leader"),
        "Run at least {count} nodes of {name}, so the provider can fail over to a standby in another zone",
        ("replication: {mode: sync}",),
    ),
    _Setup(
        lambda store: isinstance(store, Broker) and not behaves(store, "has-one-leader"),
        "Run at least {count} nodes of {name} {apart} as one cluster, and keep 3 replicas of each queue or stream",
        count=3,
        topic_fields=("replication_factor: 3",),
    ),
    _Setup(
        _forms_a_cluster,
        "Run at least {count} nodes of {name} {apart} as one cluster, and replicate the data to each node",
        ("replication: {mode: quorum, factor: 3}",),
        count=3,
    ),
    _Setup(
        lambda store: behaves(store, "replicates-asynchronously"),
        "Run at least {count} nodes of {name} {apart}, as a primary and a standby replica with automatic failover",
        (AUTOMATIC_FAILOVER,),
    ),
    _Setup(
        keeps_data,
        "Run at least {count} nodes of {name} {apart}, as a primary and a standby replica with automatic failover",
        ("replication: {mode: semi-sync}", AUTOMATIC_FAILOVER),
    ),
)
"""The first setup that applies is used."""


def _setup_of(component: Component) -> _Setup:
    return next(setup for setup in _SETUPS if setup.applies(component))


def count_field(component: Component) -> str:
    """Return the name of the field that counts the component's instances, such as `nodes` or `replicas`."""
    return "nodes" if isinstance(component, Network) else instances_field(component)


def least_count_field(component: Component) -> str:
    field = count_field(component)
    if stated(component.spec, f"{field}.min") == 0:
        return f"{field}.max"  # it scales to zero, and never beyond one
    return field if stated(component.spec, f"{field}.min") is None else f"{field}.min"


def remedy_for_instance(component: Component) -> Advice:
    name = component.short_label
    match weakness_of(component):
        case Weakness.ONE_INSTANCE:
            field = least_count_field(component)
            return Advice(field, _advise_more_instances(component, field))
        case Weakness.UNREPLICATED_DATA:
            return Advice(replication_of(component).copies_field, _advise_replication(component))
        case Weakness.NO_FAILOVER if isinstance(component, Network):
            text = f"Add failover between the '{name}' nodes, using a floating IP or DNS with health checks"
            return Advice("failover", _with_fields(text, (AUTOMATIC_FAILOVER,), component))
        case Weakness.NO_FAILOVER:
            text = f"Enable automatic failover to a standby for '{name}'"
            return Advice("failover", _with_fields(text, (AUTOMATIC_FAILOVER,), component))
        case Weakness.NO_PROMOTION:
            text = f"Make writes to '{name}' wait for one replica, so there is always one to promote"
            return Advice("replication.mode", _with_fields(text, ("replication.mode: semi-sync",), component))
        case Weakness.NO_MAJORITY:
            return _advice_for_majority(component)
        case Weakness.NO_SPARE_MEMBER:
            return Advice(count_field(component), _advise_more_members(component))
        case Weakness.CLASSIC_QUEUE:
            quorum = f"Make '{name}' a quorum queue (" + set_settings(component, {"x-queue-type": "quorum"}) + ")."
            return Advice("settings", quorum + _more_nodes_for_copies(component))
        case Weakness.UNREPLICATED_TOPIC:
            copies = f"Keep 3 replicas of '{name}' (" + quoted_edit("replication_factor: 3", component) + ")"
            if behaves(component, "keeps-partitions"):
                in_sync = quoted_edit("min_insync_replicas: 2", component)
                copies += ", and require 2 to acknowledge each write (" + in_sync + ")"
            return Advice("replication_factor", copies + "." + _more_nodes_for_copies(component))
        case Weakness.NO_SPARE_COPY if behaves(component, "commits-by-majority"):
            copies = f"Keep 3 replicas of '{name}' (" + quoted_edit("replication_factor: 3", component) + ")"
            return Advice(
                "replication_factor", copies + " to tolerate one failure." + _more_nodes_for_copies(component)
            )
        case Weakness.NO_SPARE_COPY:
            in_sync = "`min_insync_replicas` to " + edit("min_insync_replicas", 2, component)
            copies = "`replication_factor` to " + edit("replication_factor", 3, component)
            spare = "Set " + in_sync + " and " + copies + f", so '{name}' still accepts writes with one replica down."
            return Advice("min_insync_replicas", spare + _more_nodes_for_copies(component))


def _advice_for_majority(store: Component) -> Advice:
    name = store.label
    if mode_of(store) == "cluster":
        text = f"Run at least 3 shards of '{name}', each with a replica, so a majority survives one failure"
        return Advice("shards", _with_fields(text, ("shards: 3", "nodes: 6"), store))
    text = f"Run a third Sentinel for '{name}' on another host, so a majority survives one failure"
    return Advice("nodes", _with_fields(text, ("replication.voters: 3",), store))


def remedy_for_copies(loss: DespiteCopies) -> Remedy:
    """Return the advice that lets the other instances replace a lost one."""
    name = loss.component.label
    if loss.shortfall.gap is COMMON_CAUSE:
        return f"Isolate the '{name}' instances, for example on separate hosts and volumes. Then lower `common_cause`."
    if loss.shortfall.gap is ALONE_IN_CELL:
        replicas = quoted_edit(f"replicas: {2 * stated(loss.component.spec, 'cells.count')}", loss.component)
        return f"Run 2 instances in each cell of '{name}' (" + replicas + ")."
    if loss.shortfall.gap is STAYS_IN_ROTATION:
        probe = quoted_edit("health_check: balancer", loss.at)
        return f"Enable health checks from '{loss.at.label}' to the '{name}' instances (" + probe + ")."
    copies = edit(loss.field, min(3, need(loss.component, least_instances(loss.component))), loss.at)
    return f"Set `{loss.field}` to " + copies + ". Then reassign the partitions of the existing internal topic."


def _advise_more_instances(component: Component, field: str) -> Remedy:
    if advice := _advice_without_count(component):
        return advice
    setup = _setup_of(component)
    # More instances in its only zone would be the next finding.
    apart = "in different zones" if len(zones(component)) == 1 else "on different hosts"
    names = {"name": f"'{component.label}'", "instances": count_field(component), "apart": apart}
    before, after = (part.format(**names) for part in setup.instruction.split("{count}"))
    instruction = before + edit(field, setup.count, component) + after
    counts = (f"{field}: {setup.count}", *_counts_to_raise(component, field, setup.count))
    fields = (*counts, *_places_to_state(component, setup.count), *setup.fields)
    if not setup.topic_fields:
        return _with_fields(instruction, fields, component)
    topics = list(component.topics.values()) if isinstance(component, Broker) else []
    on_topics = (quoted_on_each(statement, topics) for statement in setup.topic_fields)
    instruction += " (" + joined(", ", on_topics) + ")."
    if component.system.drafted:
        return instruction
    on_broker = [quoted_edit(statement, component) for statement in fields]
    return instruction + " On the broker, set " + listed_changes(on_broker) + "."


def _counts_to_raise(component: Component, field: str, count: int) -> Iterator[str]:
    """Yield the other stated counts that would keep the component below `count` instances or copies."""
    bounds = (f"{count_field(component)}.max",) if field.endswith(".min") else ()
    for other in (*bounds, "voters", "replication.voters"):
        value = stated(component.spec, other)
        if isinstance(value, int) and value < count:
            yield f"{other}: {count}"
    setting = named_setting(component, _COPIES_OF_OFFSETS)
    if setting is not None and str(setting.value) == "1":
        yield f"settings: {{{setting.key}: {count}}}"


def _places_to_state(component: Component, count: int) -> tuple[str, ...]:
    """Return the fields that take `count` instances out of the component's only zone and its only host."""
    places = zones_to_state(component, count) if len(zones(component)) == 1 else ()
    host = stated(component.spec, f"domains.{HOST}")
    return (*places, hosts_to_state(host, count)) if isinstance(host, str) else places


def hosts_to_state(host: str, count: int) -> str:
    hosts = [host, "SECOND", "THIRD"][:count]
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


def advise_without_replication(component: Component) -> Remedy:
    """Return the advice for a store whose technology can't replicate, or "" for any other component."""
    if keeps_data(component) and runs(component, "memcached"):
        return _advise_without_cache(component)
    if keeps_data(component) and behaves(component, "is-embedded"):
        return (
            f"Move '{component.label}' to a database server with a standby and failover (`technology`), "
            "because this embedded database doesn't replicate."
        )
    return ""


def needs_failover(store: Component) -> bool:
    """Return whether a replicated store needs a failover, unlike a cluster of peers."""
    if behaves(store, "writes-on-every-node") or behaves(store, "forms-a-cluster"):
        return False
    return bool(stated(store.spec, "replication.mode") != "multi-leader")


def _advise_plan_with_standby(store: Component) -> Remedy:
    """Return the advice for a store to which only its provider can add a standby, by another plan; else ""."""
    technology = known_technology(store)
    if technology is None or technology.plans.with_standby is None:
        return ""
    if provider_fails_over(store) or behaves(store, "fails-over"):
        return ""  # its plan already has one
    plans = technology.plans
    changes = [quote_settings({plans.key: plans.with_standby}, store)]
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


def _with_fields(instruction: Remedy, fields: Sequence[str], component: Component) -> Remedy:
    """Return the instruction as a sentence, with its manifest fields in brackets unless the system is drafted."""
    # Deployment files have other keys, which the engine adds.
    return instruction + in_brackets(fields, component) + "."


def in_brackets(fields: Sequence[str], *components: Component) -> Remedy:
    """Return " (`a: 1`, `b: 2`)" with the edits for each component, or "" without fields or in a drafted system."""
    if not fields or components[0].system.drafted:
        return ""
    return " (" + joined(", ", (quoted_on_each(field, components) for field in fields)) + ")"


def in_zones(component: Component, count: int) -> Remedy:
    """Return the field that places the component in `count` zones, in brackets, or "" if that is not known."""
    return in_brackets(zones_to_state(component, count), component) or in_new_zones(component, count)


def _more_nodes_for_copies(topic: Component) -> Remedy:
    """Return the note that three copies need three nodes of the topic's broker, or "" unless it has fewer."""
    nodes = least_instances(topic)
    if isinstance(nodes, Known) and nodes.value < 3:
        return " This requires " + edit("nodes", 3, topic.host) + f" `nodes` in '{topic.host.label}'."
    return ""


def _advise_replication(store: Component) -> Remedy:
    name = store.label
    if runs(store, "memcached"):
        return _advise_without_cache(store)
    if keeps_writes_apart(store):
        return _advise_more_instances(store, "nodes")
    replication = replication_of(store)
    copies = 3 if behaves(store, "writes-on-every-node") else fewest_to_lose_one(store)
    failover: Remedy = ""
    if copies == 2 and not provider_fails_over(store) and stated(store.spec, "failover") in (None, NONE):
        failover = ", and enable automatic failover (" + quoted_edit(AUTOMATIC_FAILOVER, store) + ")"
    if replication.copies_field == "nodes" and (shards := replication.shards):
        nodes = copies * shards
        remedy = (
            "Run at least "
            + edit("nodes", nodes, store)
            + f" nodes of '{name}' to replicate each of its {shards} shards"
            + failover
            + "."
        )
        return remedy + " The node count (`nodes`) is the total across all shards."
    if replication.copies_field == "replication.mode":
        mode = "async" if behaves(store, "replicates-asynchronously") else "semi-sync"
        return (
            f"Replicate the data in '{name}' to other nodes ("
            + quoted_edit(f"replication.mode: {mode}", store)
            + ")"
            + failover
            + "."
        )
    return (
        f"Replicate the data in '{name}' (" + quoted_edit(f"replication.factor: {copies}", store) + ")" + failover + "."
    )


def _advise_spare_copy(store: Component, awaited: AwaitedCopies) -> Remedy:
    """Return the advice to keep one copy more than a setting lets each write wait for."""
    copies = awaited.count + 1
    text = f"Run one more replica of '{store.label}' than each write waits for"
    if awaited.among is not None:
        text += f", and list all standbys in `{awaited.setting}`"
    replication = replication_of(store)
    is_counted = replication.copies_field == "nodes" or stated(store.spec, "replication") is None
    needs_node = is_counted and (replication.most_copies or 0) < copies
    return _with_fields(text, (f"nodes: {copies * (replication.shards or 1)}",) if needs_node else (), store)


def _advise_majority_quorums(store: Component, members: int) -> Remedy:
    """Return the advice for a store whose writes wait for all copies. Reads then ask more, so that the two overlap."""
    quorums = f"replication: {{write_quorum: {majority(members)}, read_quorum: {majority(members)}}}"
    return f"Use majority quorums for reads and writes on '{store.label}' (" + quoted_edit(quorums, store) + ")."


def _advise_more_members(store: Component) -> Remedy:
    if shortfall_of_nodes(store) and (awaited := copies_that_writes_need(store)):
        return _advise_spare_copy(store, awaited)
    members = need(store, redundancy(store)).copies
    if members > 2 and stated(store.spec, "replication.write_quorum") == members:
        return _advise_majority_quorums(store, members)
    next_odd = max(3, members + 1) | 1
    if members >= need(store, least_instances(store)):
        text = (
            "Run "
            + edit(count_field(store), next_odd, store)
            + f" {count_field(store)} of '{store.label}', so a majority survives one failure"
        )
        # In two zones, one would hold the majority (LAW152).
        placement = zones_to_state(store, 3)
        return _with_fields(text, (f"{count_field(store)}: {next_odd}", *placement) if placement else (), store)
    # Only some nodes vote or hold a record, so more nodes change nothing.
    for field in ("voters", "replication.voters", "replication.factor"):
        if stated(store.spec, field) == members:
            return f"Set `{field}` to " + edit(field, next_odd, store) + ", so a majority survives one failure."
    return f"Run {next_odd} voting members in each quorum."


def advise_cluster(store: Component) -> Remedy:
    """Return what else a store needs to keep copies on three nodes, without a period, or ""."""
    setup = _setup_of(store)
    fields = [*_counts_to_raise(store, "nodes", 3), *(field for field in setup.fields if field != AUTOMATIC_FAILOVER)]
    changes = [quoted_edit(field, store) for field in fields]
    if isinstance(store, Broker) and store.topics:
        changes += (quoted_on_each(field, store.topics.values()) + " on each topic" for field in setup.topic_fields)
    return f"For '{store.label}', also set " + listed_changes(changes) if setup.count == 3 and changes else ""
