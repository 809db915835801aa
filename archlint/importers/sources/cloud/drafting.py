"""Turns cloud resources into the components of a draft, with their fields and edges."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from archlint.importers.drafting.draft import Component, Draft
from archlint.importers.drafting.lone_copies import state_lone_copies
from archlint.importers.drafting.notes import first_subjects
from archlint.importers.drafting.resource_kinds import KINDS, NETWORK_KINDS, is_worth_a_note
from archlint.importers.drafting.resources import Cloud, Resource
from archlint.importers.drafting.task_definitions import TASK_DEFINITION
from archlint.importers.drafting.verdicts import state_alarms
from archlint.importers.selection.repository import Repository
from archlint.importers.sources.cloud import (
    access,
    aws_alarms,
    aws_compute,
    aws_entries,
    aws_events,
    aws_messaging,
    aws_stores,
    azure,
    google,
    kafka_topics,
)
from archlint.importers.sources.cloud.aws_dead_letters import state_unused_dead_letters
from archlint.importers.sources.cloud.aws_nat import relate_nat_gateways
from archlint.importers.sources.cloud.azure_subscriptions import relate_subscriptions
from archlint.importers.sources.cloud.azure_zones import state_azure_zones
from archlint.importers.sources.cloud.billing import state_billing
from archlint.importers.sources.cloud.capped_values import state_capped_values
from archlint.importers.sources.cloud.ceilings import state_ceilings
from archlint.importers.sources.cloud.declared_consumers import relate_declared_consumers, relate_declared_subscribers
from archlint.importers.sources.cloud.facts import block_defaults_of_hidden_fields, state_bounds
from archlint.importers.sources.cloud.naming import name_components
from archlint.importers.sources.cloud.omissions import note_missing_edges
from archlint.importers.sources.cloud.programs import programs_of
from archlint.importers.sources.cloud.topics import is_topic, state_queue_delivery, topic_of
from archlint.production.identity import NOWHERE
from archlint.production.model import reference_finders_of
from archlint.production.verdicts.alarms import AlarmVerdicts
lazy from archlint.importers.sources.cloud.task_references import references_in

_MODULES = (aws_compute, aws_stores, aws_messaging, aws_events, aws_entries, google, azure)


def _state_generic_service(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the instance bounds and the runtime of a resource of the generic type `some_service`."""
    state_bounds(component, resource.get("min"), resource.get("max"))
    azure.state_stack(component, resource.body)


DETAILS: Mapping[str, Callable[[Resource, Component, Cloud], None]] = {
    **{type: state for module in _MODULES for type, state in module.DETAILS.items()},
    "some_service": _state_generic_service,
}
RELATIONS: Mapping[str, Callable[[Resource, Cloud, Draft], None]] = {
    type: relate for module in (*_MODULES, kafka_topics) for type, relate in module.RELATIONS.items()
}


Relating = Callable[[Cloud, Draft], None]
_VERSION_ATTRIBUTES = frozenset(
    {"version", "engine_version", "database_version", "kubernetes_version", "kafka_version"}
)


def draft_resources(cloud: Cloud, draft: Draft, searched: list[Repository], further: Relating | None = None) -> None:
    """Write the components, fields and edges of all cloud resources into the draft.

    `further` adds the relations that only one source, such as CloudFormation, has.
    """
    draft.production.resources += (resource for resource in cloud if resource.address is not NOWHERE)
    for module in _MODULES:
        module.prepare(cloud)
    _draft_components(cloud, draft)
    _draft_edges(cloud, draft, further)
    state_unused_dead_letters(cloud)
    aws_entries.open_to_clients(cloud, draft)
    aws_entries.state_timeouts(cloud)

    if (monitoring := aws_alarms.monitoring_of(cloud, searched)) is not None:
        draft.production.monitoring.append(monitoring)
        state_alarms(draft, AlarmVerdicts(monitoring))
    state_ceilings(cloud)
    state_capped_values(cloud)
    block_defaults_of_hidden_fields(draft)
    state_billing(cloud, draft)

    for program in programs_of(cloud):
        draft.production.programs.append(program)
        if component := draft.find(program.component):
            state_lone_copies(component, program)
    if any(cloud.of(TASK_DEFINITION)):
        reference_finders_of(draft.production).append(lambda: references_in(cloud))
    _note_unknown_types(cloud, draft)
    note_missing_edges(cloud, draft)


def _draft_components(cloud: Cloud, draft: Draft) -> None:
    """Add a component, with its fields, for each resource of a known type that has any instances."""
    name_components(
        [(resource, KINDS[resource.type]) for resource in cloud if resource.type in KINDS and resource.count], draft
    )
    for resource in cloud:
        if resource.component is not None:
            _state_component(resource, resource.component, cloud)
    state_azure_zones(cloud, draft)


def _draft_edges(cloud: Cloud, draft: Draft, further: Relating | None) -> None:
    """Add the routes, calls, consumers and dependencies between the components. `further` is a source-specific step."""
    aws_entries.relate_authorizers(cloud)
    for resource in cloud:
        if resource.type in RELATIONS:
            RELATIONS[resource.type](resource, cloud, draft)
    if further is not None:
        further(cloud, draft)
    aws_entries.route_by_modules(cloud)
    aws_compute.relate_destinations(cloud)
    aws_compute.relate_hosts(cloud)
    relate_subscriptions(cloud, draft)
    access.relate_by_policies(cloud)
    access.relate_by_settings(cloud)
    if draft.declared_links:
        _relate_declared_links(cloud, draft)
    relate_nat_gateways(cloud)


def _relate_declared_links(cloud: Cloud, draft: Draft) -> None:
    """Give the declared consumers of SQS queues and Pub/Sub topics their delivery settings."""
    for queue in filter(is_topic, cloud.of("aws_sqs_queue")):
        relate_declared_consumers(topic_of(queue), queue, state_queue_delivery, cloud, draft)
    for topic in filter(is_topic, cloud.of("google_pubsub_topic")):
        subscriptions = google.subscriptions_of(topic, cloud)
        relate_declared_subscribers(topic_of(topic), subscriptions, google.state_subscription, cloud, draft)


def _state_component(resource: Resource, component: Component, cloud: Cloud) -> None:
    """Set the kind, the technology and the type-specific fields of the component of a resource."""
    kind = KINDS[resource.type]
    if kind.section == "networks":
        component.state("kind", NETWORK_KINDS[kind.word], resource.origin)
    if resource.type in DETAILS:
        DETAILS[resource.type](resource, component, cloud)
    default_technology = kind.technology if component.stated("technology") is None else None
    component.state("technology", default_technology, resource.origin)

    # If deploys ignore changes to the version, it is upgraded in another way, so drop it from `slug@version`.
    slug, has_version, _ = str(component.stated("technology")).partition("@")
    if has_version and not _VERSION_ATTRIBUTES.isdisjoint(resource.ignored or ()):
        component.retract("technology")
        component.state("technology", slug, resource.origin)


def is_unsupported(type: str) -> bool:
    """Return whether no importer understands a resource type that may be a component of the system."""
    return type not in KINDS and type not in RELATIONS and is_worth_a_note(type)


def _note_unknown_types(cloud: Cloud, draft: Draft) -> None:
    """Add one note for each resource type that may matter and is not understood."""
    unknown: dict[str, list[Resource]] = {}
    for resource in cloud:
        if is_unsupported(resource.type):
            unknown.setdefault(resource.type, []).append(resource)
    for type, resources in sorted(unknown.items()):
        labels = [resource.label for resource in resources]
        more = f" and {len(resources) - 1} more" if len(resources) > 1 else ""
        message = f"ignored '{resources[0].label}'{more} because archlint doesn't support `{type}`"
        subjects = [type, *first_subjects(labels, 1)]
        draft.note(message, resources[0].origin, kind="unknown-resource-type", subjects=subjects, label=type)
