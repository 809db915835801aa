"""Tells the parts of a platform from applications. A platform's repository may have no application at all."""

from __future__ import annotations

from archlint.analysis.orchestration import PLATFORMS, is_platform
from archlint.analysis.technology import does, runs
from archlint.common.name_words import words_of_name
from archlint.editing.main_entry import reached_from
from archlint.importers.drafting.technologies import is_known_tool
from archlint.importers.importing import Imported
from archlint.knowledge.words import word_set
from archlint.production.identity import NOWHERE
from archlint.system.elements import Component, Datastore, Service, System, stated

_ALARM_BROKERS = ("sns", "eventbridge")
"""The brokers through which a cloud sends its alarms and its own events."""


def platform_parts(system: System, imported: Imported) -> set[Component]:
    """Return the services that keep a cluster or an account running, and serve no customer."""
    reached = {component for flow in system.flows.values() if flow.entry for component in reached_from(flow.entry)}
    images = {program.component: program.image for program in imported.production.programs}
    parts: set[Component] = set()
    for service in system.services.values():
        is_cluster = is_platform(service) or runs(service, *PLATFORMS)
        image = images.get(service.name, "")
        is_tool = is_known_tool(service.name, image) or _is_in_system_namespace(service, imported)
        if is_cluster or is_tool or (service not in reached and _is_helper(service)):
            parts.add(service)
    return parts


def _is_in_system_namespace(service: Service, imported: Imported) -> bool:
    workload = imported.production.workload_at(imported.addresses.get(service.name, NOWHERE))
    return workload is not None and workload.item.namespace in word_set("namespace of a platform")


def _is_helper(service: Service) -> bool:
    """Return whether the service is named after a maintenance task, or is a function with no application work."""
    names = (service.name, *(consume.topic.name for consume in service.consumes if consume.topic))
    if not word_set("chore of a platform").isdisjoint(words_of_name(" ".join(names), digits="attach")):
        return True
    is_function_or_workflow = does(service, "runs-requests-apart") or runs(service, "step-functions")
    if not is_function_or_workflow:
        return False
    return not _uses_queue_or_database(service)


def _uses_queue_or_database(service: Service) -> bool:
    """Return whether the service consumes more than cloud alarms, or uses a datastore other than a bucket."""
    brokers = (consume.topic.broker for consume in service.consumes if consume.topic)
    has_queue = any(not runs(broker, *_ALARM_BROKERS) for broker in brokers)
    targets = (target for edge in service.outgoing for target in edge.targets)
    has_database = any(isinstance(store, Datastore) and stated(store.spec, "model") != "object" for store in targets)
    return has_queue or has_database
