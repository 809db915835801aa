"""Describes what a component does for others, and what it needs."""

from __future__ import annotations

from collections.abc import Iterator

from archlint.common.phrases import listed_names
from archlint.plugin import show
from archlint.queries.runbook.model import RunbookLine
from archlint.system.elements import Broker, Cache, Caller, Component, Datastore, Job
from archlint.system.naming import name_flows

SHOWN = 5


def meaning(component: Component) -> Iterator[RunbookLine]:
    """Yield the lines that introduce a component: its description, its work, who uses it, and what it needs."""
    description = getattr(component.spec, "description", None)
    if description:
        yield RunbookLine(str(description).rstrip(".") + ".")
    work = list(_message_lines(component))
    if isinstance(component, Job):
        every = f" every {show(component.spec.every, 's')}" if component.spec.every else " on a schedule"
        work.append(
            RunbookLine(f"'{component.label}' runs{every}{f', at {component.spec.at}' if component.spec.at else ''}.")
        )
    yield from work
    flows = [flow.name for flow in component.system.flows.values() if component in (flow.entry, *flow.through)]
    if flows:
        yield RunbookLine(f"It is an entry point for {name_flows(flows, SHOWN)}.")
    users = [] if isinstance(component, Broker) else _dependents(component)
    if users:
        yield RunbookLine(f"{_role_text(component)} {listed_names(users, most=SHOWN)}.")
    elif not flows and not work:
        yield RunbookLine(f"Nothing in the manifest uses '{component.label}'.")
    needs = list(
        dict.fromkeys(target.label for edge in component.outgoing if edge.fails_requests for target in edge.targets)
    )
    if needs:
        yield RunbookLine(
            f"It depends on {listed_names(needs, most=SHOWN)}, so the root cause may be there.", answers="cause"
        )


def _message_lines(component: Component) -> Iterator[RunbookLine]:
    """Yield between whom a broker moves messages, or which topics a consumer handles."""
    if isinstance(component, Broker):
        for topic in component.topics.values():
            senders = list(dict.fromkeys(publish.publisher.label for publish in topic.publishers))
            readers = list(dict.fromkeys(consume.consumer.label for consume in topic.consumers))
            if senders or readers:
                from_senders = f" from {listed_names(senders, most=SHOWN)}" if senders else ""
                for_readers = f" to {listed_names(readers, most=SHOWN)}" if readers else ""
                yield RunbookLine(f"'{topic.name}' carries messages{from_senders}{for_readers}.")
    topics = (
        [consume.topic.label for consume in component.consumes if consume.topic]
        if isinstance(component, Caller)
        else []
    )
    if topics:
        yield RunbookLine(f"'{component.label}' consumes {listed_names(dict.fromkeys(topics), most=SHOWN)}.")


def _dependents(component: Component) -> list[str]:
    """Return the labels of the other components that depend on a component."""
    return list(dict.fromkeys(edge.source.label for edge in component.incoming if edge.source is not component))


def _role_text(component: Component) -> str:
    """Return the start of a sentence on a component's role, such as "'db' stores data for"."""
    if isinstance(component, Datastore) or (isinstance(component, Cache) and component.backed_by is None):
        return f"'{component.label}' stores data for"
    return f"'{component.label}' caches data for" if isinstance(component, Cache) else f"'{component.label}' serves"
