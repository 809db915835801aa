"""The outline of a manifest: everything in it that can change the results of another. It needs only that file."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.analysis.availability.domains import Domain
from archlint.analysis.availability.downtime import Budget, Failure, Failures, with_stated_recovery
from archlint.analysis.availability.extents import EDGES_OF_ONE
from archlint.analysis.availability.losses import Instance, Losses, Node
from archlint.analysis.availability.planes import is_control
from archlint.analysis.limits.filling import read_settings
from archlint.analysis.requests.slo_scope import SloScope, is_critical
from archlint.analysis.technology import running
from archlint.engine.findings.between_systems import accounts_of, declared_regions
from archlint.engine.reporting.building import system_name_in
from archlint.engine.reporting.redaction import may_quote_credentials
from archlint.engine.running.plain_calls import is_plain_call
from archlint.files.disk_cache import digest
from archlint.manifest.loading import Loaded, load_document
from archlint.system.elements import Component, Consume, External, Outside, Publish, System, Topic, given, present
from archlint.system.mentions import mentions
from archlint.system.spellings import only_topic
from archlint.system.workspace import link
lazy from archlint.knowledge.catalogue import Catalogue
lazy from archlint.manifest.origins import origins_of, without_values

ALL_SYSTEMS = ""
"""The name of the facts that count for all systems of a run."""
SYSTEM = "is a system"
CREDENTIALS = "may quote credentials"
WHOLE_SYSTEM = ""
"""The name of a pseudo-component that means its whole system."""

_DESCRIPTIVE_FIELDS = frozenset({"description", "owner", "tags"})


class OutlineEdge(Struct, frozen=True):
    """An edge from one component to others, each named `system/name`.

    `plain` means that it concerns only its two ends and what is upstream and downstream of them; for a call, the target
    must also be a service. `fans_out` means that checks compare it with the whole time of the flows above it.
    """

    source: str
    targets: tuple[str, ...]
    plain: bool
    is_call: bool = False
    fans_out: bool = False


class Outline(Struct, frozen=True):
    """The parts of one manifest that can change the results of other systems.

    `system` is None if no name can be read. `sound` means that the file alone has no errors. `facts` are what systems
    share without a reference, such as a region or the values of a provider, as names and digests. `quotas` are the
    accounts and technologies whose limits the system may share with others.
    """

    system: str | None
    sound: bool
    facts: tuple[tuple[str, str], ...]
    components: tuple[str, ...] = ()
    services: tuple[str, ...] = ()
    """Without the services of a control plane, whose callers are checked together."""
    clients: tuple[str, ...] = ()
    topics: tuple[str, ...] = ()
    only_topics: tuple[str, ...] = ()
    """The topics that a call or flow can name by their broker."""
    groups: tuple[str, ...] = ()
    """The consumer groups. Links name them, and they belong to no file."""
    links: tuple[OutlineEdge, ...] = ()
    named_topics: tuple[str, ...] = ()
    """The names that it uses as topics of other systems."""
    quotas: tuple[str, ...] = ()
    single_points: tuple[str, ...] = ()
    """Components that the loss of an instance, a zone or a host stops."""
    budgets: tuple[Budget, ...] = ()
    region_loss: Failure | None = None
    """The loss of a region by default values, with the longest recovery that a component declares."""
    stated_regions: tuple[Failure, ...] = ()
    """The losses of the regions whose availability the topology declares. They count in all systems."""
    regions: tuple[tuple[str, ...], ...] = ()
    """The distinct sets of regions that its components are in."""
    size: int = 0
    entries: int = 0
    """The most entries that it adds to an `Extent`."""


def outline_of(loaded: Loaded, catalogue: Catalogue) -> Outline:
    """Link one manifest alone, and return its outline."""
    document = loaded.document
    facts = [(ALL_SYSTEMS, CREDENTIALS)] if may_quote_credentials([document.text]) else []
    workspace = link([loaded], catalogue)
    system = next(iter(workspace.systems.values()), None)
    if system is None:
        return Outline(system_name_in(document.data), False, tuple(facts))
    read_settings(workspace, catalogue)
    sound = not workspace.problems[document.name]
    losses = Losses(workspace.systems, ())
    failures = Failures(catalogue, losses.topologies)
    default_loss = given(failures.of_domain(Domain("region", "")))
    region_losses = (given(failures.of_domain(Domain("region", name))) for name in declared_regions(system))
    return Outline(
        system=system.name,
        sound=sound,
        facts=tuple(dict.fromkeys((*facts, *_run_wide_facts(system), *_provider_facts(losses)))),
        components=tuple(system.components),
        services=tuple(name for name, service in system.services.items() if not is_control(service)),
        clients=tuple(system.clients),
        topics=tuple(system.topics),
        only_topics=tuple(topic.name for topic in map(only_topic, system.brokers.values()) if topic is not None),
        groups=tuple(map(_consumer_group_name, system.consumes)),
        links=tuple(_links(system, sound)),
        named_topics=tuple(name for name in _topic_names(system) if name in system.outside),
        quotas=tuple(sorted(_quotas(system, catalogue))),
        single_points=tuple(_single_points(losses)),
        budgets=tuple(dict.fromkeys(_error_budgets(system))),
        region_loss=with_stated_recovery(default_loss, system.components.values(), "region"),
        stated_regions=tuple(failure for failure in region_losses if failure.summed),
        regions=tuple(dict.fromkeys(filter(None, (_regions_of(component, losses) for component in losses.components)))),
        size=len(system.components) + len(system.outside) + len(system.dependencies) // EDGES_OF_ONE,
        entries=_max_entry_count(system),
    )


def _regions_of(component: Component, losses: Losses) -> tuple[str, ...]:
    """Return the names of the regions that the component is in."""
    return tuple(domain.name for domain in losses.shares(component) if domain.kind == "region")


def _max_entry_count(system: System) -> int:
    """Return how many entries the system can have: its flows, plus the components that may count as entries.

    A component may count because it has an objective, is critical, or is in a draft.
    """
    slo_scope = SloScope({system.name: system})
    components = system.components.values()
    needed = slo_scope.graph.needed_by(slo_scope.flows, with_alternatives=True)
    # Without flows that have an SLO, any component may count.
    extra_entries = (
        component
        for component in components
        if component not in needed and (is_critical(component) or not slo_scope.flows)
    )
    return len(system.flows) + len(
        {*extra_entries, *(service for service in system.services.values() if service.spec.slo)}
    )


def _error_budgets(system: System) -> Iterator[Budget]:
    """Return the error budgets of the objectives of the system's flows and services."""
    service_objectives = (present(service.spec.slo) for service in system.services.values())
    return filter(None, map(Budget.of, (*map(SloScope.objective, system.flows.values()), *service_objectives)))


def _single_points(losses: Losses) -> Iterator[str]:
    """Yield the names of the components that the loss of one instance, zone or host stops."""
    for component, nodes in losses.own.items():
        if any(map(_is_smaller_than_region, nodes)):
            # The broker represents its topics, because their consumers lead to it.
            yield (component.broker if isinstance(component, Topic) else component).name


def _is_smaller_than_region(loss: Node) -> bool:
    return isinstance(loss, Instance) or (isinstance(loss, Domain) and loss.kind != "region")


def _qualified_name(component: Component) -> str:
    """Return the name of a component as `system/name`."""
    return component.name if isinstance(component, Outside) else f"{component.system.name}/{component.name}"


def _links(system: System, sound: bool) -> Iterator[OutlineEdge]:
    """Yield the links along which the system's components can affect each other or those of other systems."""
    yield from _message_links(system)
    yield from _dependency_links(system)
    yield from _gateway_links(system)
    # In these cases the links may be incomplete, so connect all components through one node for the whole system.
    if not sound or system.manifest.shadow or any(name in system.outside for name in _named_without_edge(system)):
        whole_system = f"{system.name}/{WHOLE_SYSTEM}"
        members = (*map(_qualified_name, system.components.values()), *system.outside)
        yield OutlineEdge(whole_system, members, plain=False)
        yield from (OutlineEdge(member, (whole_system,), plain=False) for member in members)


def _dependency_links(system: System) -> Iterator[OutlineEdge]:
    """Yield a link for each dependency other than messaging, to its targets and fallbacks."""
    for edge in system.dependencies:
        if edge.kind in ("publish", "consume"):
            continue
        reached = (*edge.targets, *filter(None, getattr(edge.item, "fallbacks", ())))
        if edge.kind == "failover_to":  # the two are alternatives for all callers
            reached += (edge.source,)
        targets = tuple(map(_qualified_name, reached))
        fans_out = edge.call is not None and edge.call.spec.per_request > 1
        yield OutlineEdge(
            _qualified_name(edge.source),
            targets,
            plain=len(targets) == 1 and is_plain_call(edge),
            is_call=edge.call is not None,
            fans_out=fans_out,
        )
        # Load also runs against an edge: from a store to its replicas and read models.
        if edge.kind in ("replica_of", "projection"):
            yield OutlineEdge(targets[0], (_qualified_name(edge.source),), plain=False)


def _gateway_links(system: System) -> Iterator[OutlineEdge]:
    """Yield links in both directions between each flow's entry and the networks in front of it."""
    for flow in system.flows.values():
        if flow.entry is not None and flow.through:
            yield from (
                OutlineEdge(_qualified_name(network), (_qualified_name(flow.entry),), plain=False)
                for network in flow.through
            )
            yield OutlineEdge(_qualified_name(flow.entry), tuple(map(_qualified_name, flow.through)), plain=False)


def _message_links(system: System) -> Iterator[OutlineEdge]:
    """Yield the links from each publisher over its topic to each consumer, and from both to the broker.

    Consumers do not lead to each other, unless they divide the messages as one group.
    """
    for publish in system.publishes:
        publisher = _qualified_name(publish.publisher)
        topic = _qualified_topic(publish)
        yield from (
            OutlineEdge(publisher, (topic,), plain=True),
            OutlineEdge(publisher, (_broker_of_topic(topic),), plain=False),
        )
    for consume in system.consumes:
        consumer = _qualified_name(consume.consumer)
        topic = _qualified_topic(consume)
        group = _consumer_group_name(consume)
        yield from (
            OutlineEdge(topic, (consumer,), plain=True),
            OutlineEdge(consumer, (_broker_of_topic(topic), group), plain=True),
        )
        yield OutlineEdge(group, (consumer,), plain=True)
        if (dead_letter := consume.spec.dead_letter) is not None and dead_letter in system.outside:
            yield OutlineEdge(consumer, (dead_letter,), plain=False)


def _qualified_topic(item: Publish | Consume) -> str:
    """Return the topic of a publish or consume as `system/broker/topic`."""
    return item.name if item.topic is None else _qualified_name(item.topic)


def _broker_of_topic(topic: str) -> str:
    """Return `system/broker` of `system/broker/topic`."""
    return "/".join(topic.split("/")[:2])


def _consumer_group_name(consume: Consume) -> str:
    return f"{_qualified_topic(consume)} read by {consume.spec.group}"


def _topic_names(system: System) -> Iterator[str | None]:
    """Yield the topic references in publishes, consumes and dead letters; None where a dead letter is not set."""
    yield from (publish.spec.to for publish in system.publishes)
    yield from (name for consume in system.consumes for name in (consume.spec.source, consume.spec.dead_letter))
    yield from (topic.spec.dead_letter for topic in system.topics.values())


def _named_without_edge(system: System) -> Iterator[str | None]:
    """Yield the names of the components that the manifest refers to without a dependency on them."""
    yield from (mention.reference for mention in mentions(system))
    yield from (topic.spec.dead_letter for topic in system.topics.values())
    yield from (
        component.name
        for flow in system.flows.values()
        for component in (flow.entry, *flow.through)
        if component is not None
    )


def _run_wide_facts(system: System) -> Iterator[tuple[str, str]]:
    """Yield the facts of a system that affect all systems of a run, as pairs of name and value."""
    # Labels name their system if the run has several.
    yield ALL_SYSTEMS, SYSTEM
    topology = system.manifest.topology
    # The topologies of a run are merged.
    if topology is not None:
        rest = {field: value for field, value in vars(topology).items() if field not in ("regions", "links")}
        for part in (rest, *(topology.regions or {}).items(), *(topology.links or ())):
            yield ALL_SYSTEMS, digest(part)
    if "origins" in system.document.text and _needs_assumed_values(system):
        yield ALL_SYSTEMS, "needs its assumed figures"


def _needs_assumed_values(system: System) -> bool:
    """Return whether the manifest is invalid without its assumed values.

    The run then checks no system a second time without such values.
    """
    assumed = [origin.path for origin in origins_of(system.document).values() if origin.is_assumed]
    document = without_values(system.document, assumed) if assumed else system.document
    return document is None or not link([load_document(document)], system.technologies).systems


def _provider_facts(losses: Losses) -> Iterator[tuple[str, str]]:
    """Yield each provider's label, with a digest of what a component that uses it declares about it.

    An external service is the provider's own, so all its fields count. For other components only their placement does.
    """
    for component in losses.components:
        for domain in losses.shares(component):
            if domain.kind == "provider":
                fields = [(key, value) for key, value in vars(component.spec).items() if key not in _DESCRIPTIVE_FIELDS]
                yield (
                    domain.label,
                    digest(fields) if isinstance(component, External) else digest(_placement(component)),
                )


def _placement(component: Component) -> object:
    """Return the `zones` and `domains` that the component declares."""
    return [getattr(component.spec, field, None) for field in ("zones", "domains")]


def _quotas(system: System, catalogue: Catalogue) -> set[str]:
    """Return "<technology> in <account>" for each account and each technology that has limits per account."""
    accounts = accounts_of(system)
    technologies = filter(None, map(running, system.components.values())) if accounts else ()
    return {
        f"{technology.slug} in {account}"
        for technology in filter(None, map(catalogue.as_run, technologies))
        if any((limit.measure or "").startswith("account_") for limit in technology.limits)
        for account in accounts
    }
