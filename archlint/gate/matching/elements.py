"""The named elements of systems, such as components, topics and flows, and the references between them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from archlint.engine.findings.fingerprint import COMPONENT, Route
from archlint.gate.snapshots.system_snapshot import SystemSnapshot, mappings_in
from archlint.manifest.models import SECTIONS
from archlint.system.build import COMPONENT_SECTIONS
lazy from archlint.manifest.text.problems import Path

TOPICS = "topics"
CALLING_KEYS = frozenset({"to", "any_of", "from", "on", "entry", "through"})
NAMED_SECTIONS = tuple(name for name, section in SECTIONS.items() if section.shape == "named")
_COMPONENT_KEYS = (
    "admin_access against any_of backed_by consumers controller dead_letter depends_on deploy entry "
    "failover_controller fallback for from holders needs of on orchestrator paging primary replica_of rollback runs_on "
    "shared_with state status_page store targets through to"
)
NAMESPACES: Mapping[str | int, str] = {
    **dict.fromkeys(_COMPONENT_KEYS.split(), COMPONENT),
    "in": "flows",
    "flow": "flows",
    "owner": "teams",
    "lock": "locks",
}
"""The keys whose values may name an element, each with the namespace of that element."""


class ElementId(NamedTuple):
    """An element of a system. `namespace` is COMPONENT or a section. A topic is a component named `broker/topic`."""

    system: str
    namespace: str
    name: str

    @property
    def route(self) -> Route:
        broker, _, topic = self.name.partition("/")
        return (self.namespace, broker, TOPICS, topic) if topic else (self.namespace, self.name)

    @property
    def broker(self) -> ElementId | None:
        """Return the broker of a topic, and None for any other element."""
        broker, _, topic = self.name.partition("/")
        return ElementId(self.system, self.namespace, broker) if topic else None


Located = Mapping[ElementId, tuple["SystemSnapshot", "Path"]]


def elements_of(snapshot: SystemSnapshot) -> dict[ElementId, Path]:
    """Return the path of each named element of a snapshot, in the order of its manifest."""
    return dict(_elements_with_paths(snapshot))


def _elements_with_paths(snapshot: SystemSnapshot) -> Iterator[tuple[ElementId, Path]]:
    for section in filter(NAMED_SECTIONS.__contains__, snapshot.merged):
        namespace = COMPONENT if section in COMPONENT_SECTIONS else section
        for name, fields in mappings_in(snapshot.merged[section]):
            yield ElementId(snapshot.name, namespace, name), (section, name)
            if section != "brokers":
                continue
            for topic, _ in mappings_in(fields.get(TOPICS)):
                yield ElementId(snapshot.name, namespace, f"{name}/{topic}"), (section, name, TOPICS, topic)


def element_at(system: str, route: Route) -> ElementId | None:
    """Return the innermost element that a route is in, or None if it is in none."""
    if len(route) < 2 or (route[0] != COMPONENT and route[0] not in NAMED_SECTIONS):
        return None
    namespace, name, *below = route
    if namespace == COMPONENT and len(below) >= 2 and below[0] == TOPICS:
        topic = below[1]
        return ElementId(system, namespace, f"{name}/{topic}")
    return ElementId(system, namespace, name)


def target_of(reference: str, namespace: str, snapshot: SystemSnapshot) -> ElementId:
    """Return the element that a reference names. `a/b` is a topic if `a` is a component, or else in system `a`."""
    prefix, _, name = reference.partition("/")
    if not name:
        return ElementId(snapshot.name, namespace, reference)
    # A field for flows, such as a call's `in`, also takes a topic.
    is_topic = namespace in (COMPONENT, "flows") and prefix in snapshot.kinds
    if is_topic:
        return ElementId(snapshot.name, COMPONENT, reference)
    return ElementId(prefix, namespace, name)


def references_in(data: object, snapshot: SystemSnapshot, key: str | int = "") -> Iterator[tuple[str, ElementId]]:
    """Yield the key and the target of each value in a tree that may be a reference. A broker's topics are left out."""
    if isinstance(data, dict):
        for inner_key, inner in data.items():
            if inner_key not in (TOPICS, "settings", "origins"):
                yield from references_in(inner, snapshot, inner_key)
    elif isinstance(data, list):
        for item in data:
            yield from references_in(item, snapshot, key)
    elif isinstance(data, str) and key in NAMESPACES:
        yield str(key), target_of(data, NAMESPACES[key], snapshot)
