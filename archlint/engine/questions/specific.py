"""Finds where a declared fact in a system points to the risk that a general question is about."""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from archlint.analysis.formulas.graph import postorder
from archlint.analysis.load.consumers import parallelism
from archlint.analysis.load.instances import zones
from archlint.analysis.operations.derived_data import fills_again
from archlint.analysis.requests.units import request_makes
from archlint.common.name_words import words_of_name
from archlint.knowledge.questions import OrdinaryAnswer
from archlint.knowledge.words import word_set
from archlint.system.elements import (
    NONE,
    Cache,
    Call,
    Caller,
    Component,
    Consume,
    Datastore,
    Element,
    External,
    Flow,
    Publish,
    Service,
    System,
    stated,
)


def elements_pointing_to_risk(answer: OrdinaryAnswer, elements: Sequence[Element]) -> set[Element]:
    """Return the elements with a declared fact that points to the risk of the answer."""
    if answer.raised_by == "own":  # the system's own structure raises this question wherever it applies
        return set(elements)
    if answer.raised_by in ("some", "few"):  # an uncommon answer, which no fact points to
        return set()
    flows = [element for element in elements if isinstance(element, Flow)]
    if flows:
        # Flows are asked about resent requests. Providers resend webhooks, and risky writes make that harmful.
        return {*filter(is_webhook, flows), *flows_behind(_risky_writes(flows[0].system), flows)}
    if answer.field == "zones" and elements:
        return set(elements) if _do_zones_matter(elements) else set()
    return {element for element in elements if _points_to_risk(element, answer)}


def _points_to_risk(element: Element, answer: OrdinaryAnswer) -> bool:
    """Return whether the element is a typical case of the answer's risk, such as a payment call for duplicates."""
    if answer.topic == "duplicates" and isinstance(element, Call):
        return _is_final_write(element)
    if answer.topic == "single point" and isinstance(element, Call):
        return isinstance(element.target, Cache)  # teams assume that they can do without a cache
    if answer.topic == "partition" and isinstance(element, Consume):
        return parallelism(element) is not None  # its parallelism is capped, so more consumers would not help
    return False


def _do_zones_matter(elements: Sequence[Element]) -> bool:
    """Return whether the system names zones elsewhere, or a store of record is among the elements without any."""
    system = elements[0].system
    if all(element.is_imported for element in elements):
        return False  # deployment files leave the zones to a scheduler or provider
    if any(zones(component) for component in system.components.values()):
        return True
    return any(isinstance(element, Datastore) and not fills_again(element) for element in elements)


def is_webhook(flow: Flow) -> bool:
    """Return whether the flow's name or description says that a provider sends its requests."""
    words = words_of_name(f"{flow.name} {flow.spec.description or ''}", digits="drop", camel_case=False)
    return not word_set("flow that a provider sends").isdisjoint(words)


def flows_behind(calls: Sequence[Call], flows: Iterable[Flow]) -> list[Flow]:
    """Return the flows whose requests lead to one of the calls, directly or through messages."""
    callers: list[Component] = [call.caller for call in calls]
    on_the_way = set(postorder(callers, direct_senders))
    services = (component for component in on_the_way if isinstance(component, Service))
    topics = {consume.topic for service in services for consume in service.consumes if consume.topic}

    def leads_there(send: Call | Publish) -> bool:
        if isinstance(send, Call):
            return send in calls or not on_the_way.isdisjoint(send.targets)
        return send.topic in topics

    return [flow for flow in flows if any(map(leads_there, _first_sends(flow)))]


def _first_sends(flow: Flow) -> list[Call | Publish]:
    """Return the calls and publishes that the entry may make for a request of the flow."""
    entry = flow.entry
    sends: list[Call | Publish] = [*entry.calls, *entry.publishes] if isinstance(entry, Caller) else []
    return [send for send in sends if request_makes(send, flow) is not False]


def direct_senders(component: Component) -> list[Component]:
    """Return the components that call this one, or publish what it consumes."""
    senders: list[Component] = [call.caller for call in component.incoming_calls]
    if isinstance(component, Service):
        for consume in component.consumes:
            if consume.topic:
                senders += [publish.publisher for publish in consume.topic.publishers]
    return senders


def _risky_writes(system: System) -> list[Call]:
    return [call for service in system.services.values() for call in service.calls if is_risky_write(call)]


def is_risky_write(call: Call) -> bool:
    """Return whether the call's duplicates are hard to undo, or it sets `idempotency: none`."""
    return _is_final_write(call) or call.spec.idempotency == NONE


def _is_final_write(call: Call) -> bool:
    """Return whether the call is a write whose duplicate is hard to undo, such as a charge or a mail."""
    is_harmful = any(stated(owner.spec, "duplicates") == "harmful" for owner in (call, *call.targets))
    return bool(call.writes) and (is_harmful or isinstance(call.target, External))
