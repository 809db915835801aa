"""Works out which fields each component must set so that the skipped checks can run.

A check names what it needs relative to its subject (`pool.hold`), from the top (`changes`), or as a pattern for a
neighbour of its subject (`services.*.publishes.size`). People need the component and the field to write.
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import cache

from msgspec import Struct

from archlint.analysis.machines import has_nodes
from archlint.analysis.technology import has_terraform_lock_key
from archlint.engine.findings.places import route_of
from archlint.engine.findings.results import MissingFields
from archlint.engine.findings.scope import Unevaluated
from archlint.engine.running.subjects import IN_FILES
from archlint.manifest.field_paths import FieldPathError, first_key, parse_route, resolve
from archlint.manifest.models import SECTIONS
from archlint.manifest.text.tree import ABSENT, value_at
from archlint.system.elements import (
    ATTRIBUTES,
    Broker,
    Call,
    Caller,
    Component,
    Consume,
    Datastore,
    Element,
    Flow,
    Item,
    Publish,
    Service,
    System,
    stated,
)
lazy from archlint.production.identity import kind_and_name

_PATTERN = re.compile(r"(?:(\w+)\.\*\.)?(?:(calls|publishes|consumes|topics)(?:\.\*|\[\*\])?\.)?(.+)", re.DOTALL)
_KINDS = {"calls": "call", "publishes": "publish", "consumes": "consume", "topics": "topic"}

Field = tuple[Element, str]
"""An element, and a field of it that is not set."""


class _Need(Struct, frozen=True):
    """A field that a check needs, of any element in `section` or any item of a `kind`. If both are empty, any fits."""

    section: str
    kind: str
    field: str

    def is_missing_in(self, element: Element) -> bool:
        """Return whether the need is about this element, and the element could set the field but does not."""
        return self._applies_to(element) and has_field(element, self.field) and stated(element.spec, self.field) is None

    def _applies_to(self, element: Element) -> bool:
        """Return whether the element is of the kind, or in the section, that the need names."""
        if self.kind:  # checks write `services.*.calls` for the calls of clients and jobs too
            return element.kind == self.kind
        return not self.section or (element.path[:1] == (self.section,) and not isinstance(element, Item))


def has_field(element: Element, field: str) -> bool:
    """Return whether the language has the field for this kind of element."""
    key = field.partition(".")[0]
    return element.spec is not None and hasattr(element.spec, ATTRIBUTES.get(key, key))


def missing_fields(unevaluated: Unevaluated) -> list[MissingFields]:
    """Return one entry for each component, flow or system that does not set a needed field."""
    subjects: defaultdict[str, dict[Element, None]] = defaultdict(dict)
    for (_, needs), elements in unevaluated.items():
        for need in needs:
            subjects[need].update(dict.fromkeys(elements))
    return _group_by_owner(
        field for need in subjects for subject in subjects[need] for field in _locate_need(subject, need)
    )


def missing_fields_of(subject: Element, needs: Iterable[str]) -> tuple[MissingFields, ...]:
    """Return where to set the fields that a check needs for one subject, grouped by component, flow or system."""
    return tuple(_group_by_owner(field for need in needs for field in _locate_need(subject, need)))


def _locate_need(subject: Element, need_text: str) -> list[Field]:
    """Return an (element, field) pair for each of the nearest elements that leave the needed field unset."""
    # An object in a deployment file has no manifest fields to search.
    if subject.kind == IN_FILES:
        return [(subject, need_text)]
    need = _parse_need(need_text)
    if need.is_missing_in(subject):
        return [(subject, need.field)]
    if need_text == need.field and has_field(subject, need_text):
        return []  # the field is set, but its value isn't enough for a verdict
    is_absolute_route = "*" not in need_text and first_key(need_text) in SECTIONS
    if is_absolute_route:
        return _locate_absolute_route(subject.system, need_text)
    for neighbours in _neighbours(subject):
        if missing := [(element, need.field) for element in neighbours if need.is_missing_in(element)]:
            return missing
    component = subject.component
    if need.kind == "call" and isinstance(component, Service) and not component.incoming_calls:
        # Nothing calls this service yet, so ask for the field on a client's call to it.
        return [(subject.system, f"clients.*.calls[{component.name}].{need.field}")]
    is_for_other_elements = need.section or need.kind
    return [] if is_for_other_elements else [(subject, need_text)]


@cache
def _parse_need(text: str) -> _Need:
    """Split a need such as `services.*.publishes.size` into its section, kind of item and field."""
    match = _PATTERN.fullmatch(text)
    if match is not None:
        section, list_name, field = match.groups()
        if not section or section in SECTIONS:
            return _Need(section=section or "", kind=_KINDS.get(list_name, ""), field=field)
    return _Need(section="", kind="", field=text)


def _locate_absolute_route(system: System, route: str) -> list[Field]:
    """Return the component, flow or system that a full route leads into, with the rest of the route.

    Return [] if the manifest sets that field.
    """
    try:
        path = resolve(parse_route(route), system.document.data, absent=True)
    except FieldPathError:
        return [(system, route)]
    if value_at(system.document.data, path) is not ABSENT:
        return []
    # A path is (section, name, ...). For `brokers.bus.topics.orders`, try the topic `bus/orders` before `bus`.
    names = [f"{path[1]}/{path[3]}"] if path[2:3] == ("topics",) and len(path) > 3 else []
    names += map(str, path[1:2])
    for name in names:
        for owner in (system.components.get(name), system.flows.get(name)):
            if owner is not None and route.startswith(f"{route_of(owner)}."):
                return [(owner, route.removeprefix(f"{route_of(owner)}."))]
    return [(system, route)]


def _neighbours(subject: Element) -> Iterator[Iterable[Element]]:
    """Yield groups of the elements around a subject, the nearest group first."""
    if isinstance(subject, System):
        yield [*subject.components.values(), *subject.flows.values()]
        yield [*subject.calls, *subject.publishes, *subject.consumes]
    elif isinstance(subject, Call):
        yield [subject.owner, *subject.targets]
        yield _incoming_items(subject.owner)
    elif isinstance(subject, Publish | Consume):
        topics = [subject.topic] if subject.topic is not None else []
        yield [subject.owner, *topics]
        yield [publish.call or publish for topic in topics for publish in topic.publishers]
        yield _incoming_items(subject.owner)
    elif isinstance(subject, Component):
        topics = list(subject.topics.values()) if isinstance(subject, Broker) else []
        yield [*_incoming_items(subject), *(subject.calls if isinstance(subject, Caller) else ()), *topics]
        yield [*(edge.source for edge in subject.incoming), *_dependency_targets(subject), *subject.entered_by]
    elif isinstance(subject, Flow) and subject.entry is not None:
        yield [subject.entry]


def _incoming_items(component: Component) -> list[Element]:
    """Return the items of other components that lead to this component, and its own `consumes` items."""
    items: list[Element] = [edge.item for edge in component.incoming if isinstance(edge.item, Item)]
    return [*items, *component.consumes] if isinstance(component, Caller) else items


def _dependency_targets(component: Component) -> Iterator[Component]:
    """Return the components that this component depends on directly."""
    return (target for edge in component.outgoing for target in edge.targets)


def _group_by_owner(fields: Iterable[Field]) -> list[MissingFields]:
    """Return the missing fields grouped by their component, flow or system, sorted."""
    by_owner: defaultdict[tuple[str, str, str], set[str]] = defaultdict(set)
    managed = set()
    for owner, routes in _routes_by_owner(fields).items():
        if isinstance(owner, Datastore) and has_terraform_lock_key(owner):
            continue  # no question asks for its fields
        key = owner.system.name, *_kind_and_name(owner)
        by_owner[key].update(routes)
        if isinstance(owner, Component) and not has_nodes(owner):
            managed.add(key)
    entries = [
        MissingFields(system, name, tuple(sorted(routes)), is_managed=(system, kind, name) in managed, kind=kind)
        for (system, kind, name), routes in by_owner.items()
    ]
    return sorted(entries, key=lambda entry: (entry.system, entry.owner))


def _routes_by_owner(fields: Iterable[Field]) -> dict[Element, set[str]]:
    """Return the routes of the fields, by the component, flow or system that has them."""
    by_element: defaultdict[Element, set[str]] = defaultdict(set)
    for element, field in fields:
        by_element[element].add(field)
    by_owner: defaultdict[Element, set[str]] = defaultdict(set)
    for element, names in by_element.items():
        owner = element.owner if isinstance(element, Item) else element
        by_owner[owner].update(_routes_from_owner(owner, element, names))
    return by_owner


def _routes_from_owner(owner: Element, element: Element, fields: Iterable[str]) -> Iterable[str]:
    """Return the routes of an element's fields, relative to its owner. A system's routes start at the top."""
    if isinstance(element, System):
        return (f"system.{field}" if has_field(element, field) else field for field in fields)
    if element is owner:
        return fields
    item = route_of(element).removeprefix(f"{route_of(owner)}.")
    return (f"{item}.{field}" for field in fields)


def _kind_and_name(owner: Element) -> tuple[str, str]:
    """Return the kind and the name under which reports list an element's missing fields. A component's kind is ""."""
    if owner.kind != IN_FILES:
        return ("" if isinstance(owner, Component) else owner.kind), owner.name
    address = getattr(owner, "address", None)
    # An object that deploys a component goes by that component's name.
    return kind_and_name(address) if address and owner.path[:1] == ("files",) else ("", owner.name)
