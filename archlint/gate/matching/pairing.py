"""Maps each system and named element in the base to its counterpart in the head, following renames and moves."""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Iterator, Mapping
from functools import cache, cached_property
from typing import Any

from msgspec.structs import replace

from archlint.engine.findings.fingerprint import COMPONENT, Route, replace_names
from archlint.engine.live.links.backends import backends_of
from archlint.gate.matching.elements import (
    NAMESPACES,
    ElementId,
    Located,
    element_at,
    elements_of,
    references_in,
    target_of,
)
from archlint.gate.matching.items import PairedItem, pair_items
from archlint.gate.snapshots.values import FieldValue, field_at
from archlint.manifest.text.tree import value_at
from archlint.production.identity import Address
from archlint.production.traffic import Switch, TrafficChange
from archlint.system.build import COMPONENT_SECTIONS
lazy from archlint.gate.matching.drafts import DraftPair
lazy from archlint.gate.matching.likeness import SimilarityMatcher
lazy from archlint.gate.snapshots.revision_snapshot import RevisionSnapshot
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.manifest.text.problems import Path

_SYSTEM_PREFIX = re.compile(r"(?<![A-Za-z0-9_.-])[A-Za-z0-9_.-]+/")


class ElementPairing:
    """The pairs of systems and elements between two snapshots. Only the manifests that differ are read for it.

    `base_systems` and `head_systems` have the snapshots of these, by the name of their system.
    """

    def __init__(self, base: RevisionSnapshot, head: RevisionSnapshot) -> None:
        self.base = base
        self.head = head
        self.base_systems = base.systems_unlike(head, base.outside_of(head))
        self.head_systems = head.systems_unlike(base)
        self.systems = _pair_systems(self.base_systems, self.head_systems, base.head_system_names(head))
        self.renamed_others = dict(head.request.others.renamed)
        self.drafts = cache(self._pair_drafts)
        self.paired_items = cache(self._pair_items)
        self.base_field = cache(lambda element: field_at(*self.base_elements[element]))
        self.head_field = cache(lambda element: field_at(*self.head_elements[element]))
        self._renamed: dict[ElementId, ElementId] = {}
        self._replaced_by_successor: set[ElementId] = set()
        self.traffic: dict[str, TrafficChange] = {}
        """How the change moves traffic in each system, by its head name."""
        self.standbys: dict[ElementId, ElementId] = {}
        """The base element of each service that remains after a successor has taken over its traffic."""
        self._pair_elements()
        for base_name in self.base_systems:
            self._follow_traffic(base_name)

    def head_name(self, system: str) -> str:
        return self.systems.get(system, system)

    def base_name(self, system: str) -> str:
        return next((base for base, head in self.systems.items() if head == system), system)

    def _pair_drafts(self, base_name: str, name: str) -> DraftPair | None:
        """Return a system's base and head drafts, or None unless both exist."""
        base = self.base_systems.get(base_name)
        head = self.head_systems.get(name)
        if base is None or head is None or base.draft is None or head.draft is None:
            return None
        return DraftPair(base, head)

    @cached_property
    def base_elements(self) -> Located:
        return _located_elements(self.base_systems)

    @cached_property
    def head_elements(self) -> Located:
        return _located_elements(self.head_systems)

    @cached_property
    def base_element_of(self) -> dict[ElementId, ElementId]:
        """Return the base element of each head element that has one."""
        pairs = ((self.head_element(base), base) for base in self.base_elements)
        return self.standbys | {head: base for head, base in pairs if head in self.head_elements}

    @property
    def has_renames(self) -> bool:
        return bool(self._renamed or self.systems or self.renamed_others)

    @property
    def moves_traffic(self) -> bool:
        return any(traffic.switches or traffic.stopped or traffic.started for traffic in self.traffic.values())

    @cached_property
    def may_move_work(self) -> bool:
        """Return whether the change removes an element or a reference from a manifest. Most changes only add."""
        for base, (base_snapshot, base_path) in self.base_elements.items():
            head = self.head_element(base)
            if not base_snapshot.is_written or self.is_unchanged(base, head):
                continue
            if head not in self.head_elements:
                return True
            head_snapshot, head_path = self.head_elements[head]
            in_base = references_in(value_at(base_snapshot.merged, base_path), base_snapshot)
            in_head = references_in(value_at(head_snapshot.merged, head_path), head_snapshot)
            lost_references = Counter((key, self.head_element(target)) for key, target in in_base) - Counter(in_head)
            if lost_references:
                return True
        return False

    def is_declared(self, head: ElementId) -> bool:
        """Return whether an element of the head comes from a changed manifest rather than from deployment files."""
        return head in self.head_elements and _is_declared(head, self.head_elements)

    def renames_in(self, base_system: str) -> Iterator[tuple[ElementId, ElementId]]:
        """Yield each element of a base system that gets another name, with what it becomes."""
        return (
            (base, head)
            for base, head in self._renamed.items()
            if base.system == base_system and base.name != head.name
        )

    def is_replacement(self, base: ElementId, head: ElementId) -> bool:
        """Return whether two paired elements are different components, rather than one component under two names."""
        if base.namespace != COMPONENT:
            return False
        base_field = self.base_field(base)
        head_field = self.head_field(head)
        _, base_technology = base_field.snapshot.resolved_kind(base.name)
        _, head_technology = head_field.snapshot.resolved_kind(head.name)
        providers = {field.inner["provider"].value for field in (base_field, head_field) if "provider" in field.inner}
        duplicates_values = {field.data.get("duplicates") for field in (base_field, head_field)}
        has_other_provider = len(providers) > 1
        handles_duplicates_differently = len(duplicates_values) > 1
        if base in self._replaced_by_successor or base_technology != head_technology:
            return True
        return has_other_provider or handles_duplicates_differently

    def _pair_elements(self) -> None:
        """Find the renamed elements: first from the deployment files, and then by similarity."""
        drafted_systems = set()
        for base_name in self.base_systems:
            system = self.head_name(base_name)
            if drafts := self.drafts(base_name, system):
                drafted_systems.add(system)
                for (namespace, name), head_name in drafts.renames().items():
                    self._renamed[ElementId(base_name, namespace, name)] = ElementId(system, namespace, head_name)
        self._pair_by_similarity(drafted_systems)

    def _pair_by_similarity(self, drafted_systems: set[str]) -> None:
        """Pair the remaining removed elements with added ones that resemble them."""
        paired = set(map(self.head_element, self.base_elements))
        removed = [element for element in self.base_elements if self.head_element(element) not in self.head_elements]
        added = [element for element in self.head_elements if element not in paired]

        # In `drafted_systems`, the deployment files have settled the renames of all elements that they declare.
        removed = [
            element
            for element in removed
            if self.head_element(element).system not in drafted_systems or _is_declared(element, self.base_elements)
        ]
        added = [
            element
            for element in added
            if element.system not in drafted_systems or _is_declared(element, self.head_elements)
        ]
        if removed and added:
            matcher = SimilarityMatcher(
                (self.base_elements, self.head_elements), (removed, added), self._renamed, self.head_element
            )
            self._replaced_by_successor = matcher.pair()

    def _follow_traffic(self, base_name: str) -> None:
        """Pair each service of a system with the successor that takes over its traffic."""
        system = self.head_name(base_name)
        if system not in self.head_systems:
            return

        def head_address(base: Address) -> Address:
            namespace = "flows" if base.type == "flow" else COMPONENT
            head = self._renamed.get(ElementId(base_name, namespace, base.name))
            return replace(base, name=head.name) if head else base

        if drafts := self.drafts(base_name, system):
            self.traffic[system] = drafts.traffic
        else:
            base_backends = backends_of(self.base_systems[base_name].merged, {})
            head_backends = backends_of(self.head_systems[system].merged, {})
            self.traffic[system] = TrafficChange(base_backends, head_backends, head_address)
        for switch in self.traffic[system].switches:
            self._pair_switched_services(switch, base_name, system)

    def _pair_switched_services(self, switch: Switch, base_name: str, system: str) -> None:
        """Pair the services of a traffic switch by role: the old active one with the new, and likewise the standbys.

        When traffic moves from `blue` to `green`, the base's `blue` pairs with the head's `green`, and the reverse.
        """
        base_active = ElementId(base_name, COMPONENT, switch.old.component)
        head_active = ElementId(system, COMPONENT, switch.new.component)
        # The formerly active service is the standby now. If it was deleted, its base name is used.
        head_standby = ElementId(system, COMPONENT, (switch.new_standby or switch.old).component)
        if base_active.name != head_active.name:
            self._renamed[base_active] = head_active
            self._replaced_by_successor.add(base_active)
        if head_standby == head_active:  # both are versions of one component
            return
        if switch.new_standby:
            self.standbys[head_standby] = base_active
        if switch.old_standby and switch.old_standby.component != base_active.name:
            self._renamed[ElementId(base_name, COMPONENT, switch.old_standby.component)] = head_standby

    def head_element(self, base: ElementId) -> ElementId:
        """Return what a base element is in the head revision. A removed one keeps its name."""
        if base in self._renamed:
            return self._renamed[base]
        if base.broker is not None:
            broker = self.head_element(base.broker)
            return ElementId(broker.system, base.namespace, f"{broker.name}/{base.name.partition('/')[2]}")
        return ElementId(self.head_name(base.system), base.namespace, base.name)

    def reference(self, text: str, namespace: str, snapshot: SystemSnapshot, head_system: str) -> str:
        """Return a base reference as the system `head_system` must write it in the head, after renames and moves."""
        if not self.has_renames:
            return text
        base = target_of(text, namespace, snapshot)
        if base.system in self.renamed_others:
            return f"{self.renamed_others[base.system]}/{base.name}"
        head = self.head_element(base)
        qualified_name = f"{head.system}/{head.name}"
        is_in_own_system = base.system == snapshot.name
        has_system_prefix = base.name != text

        if is_in_own_system and base not in self.base_elements and base.broker not in self.base_elements:
            # The text names no known element, so only its system prefix can change.
            return qualified_name if has_system_prefix and head.system != base.system else text
        if is_in_own_system and has_system_prefix:
            return qualified_name  # keep the author's redundant prefix
        return head.name if head.system == head_system else qualified_name

    def translated(self, data: Any, key: str | int, snapshot: SystemSnapshot, head_system: str) -> Any:
        """Return a base value with each reference in it as the system `head_system` must write it now."""
        if isinstance(data, dict):
            return {name: self.translated(inner, name, snapshot, head_system) for name, inner in data.items()}
        if isinstance(data, list | tuple):
            return [self.translated(item, key, snapshot, head_system) for item in data]
        if isinstance(data, str) and key in NAMESPACES:
            return self.reference(data, NAMESPACES[key], snapshot, head_system)
        return data

    def moved(self, system: str, route: Route) -> tuple[str, Route]:
        """Return the system and the route that a base route has in the head revision."""
        base = element_at(system, route)
        if base is None:
            return self.head_name(system), route
        head = self.head_element(base)
        return head.system, (*head.route, *self._moved_below(base, head, route[len(base.route) :]))

    def _moved_below(self, base: ElementId, head: ElementId, steps: Route) -> Route:
        """Translate the route steps below an element from base to head, following renamed and renumbered list items."""
        if len(steps) < 2 or base not in self.base_elements or self.is_unchanged(base, head):
            return steps
        base_field: FieldValue | None = self.base_field(base)
        head_field = self.head_field(head) if head in self.head_elements else None
        moved = []
        for step in steps:
            if base_field is not None and base_field.is_list:
                items = self.paired_items(base_field, head_field, head.system)
                item = next((item for item in items if item.base and item.base_step == step), None)
                if item:
                    base_field = item.base
                    head_field = item.head
                    step = item.step
                else:
                    base_field = None
                    head_field = None
            else:
                base_field = base_field.inner.get(step) if base_field else None
                head_field = head_field.inner.get(step) if head_field else None
            moved.append(step)
        return tuple(moved)

    def is_unchanged(self, base: ElementId, head: ElementId) -> bool:
        """Return whether an element needs no detailed comparison, because its data is equal and nothing was renamed."""
        if head in self.standbys:  # it counts as absent, and is compared when it gets traffic again
            return True
        if self.has_renames or head not in self.head_elements:
            return False
        return _as_written(*self.base_elements[base]) == _as_written(*self.head_elements[head])

    def _pair_items(self, base: FieldValue | None, head: FieldValue | None, head_system: str) -> list[PairedItem]:
        def renamed(text: str) -> str:
            return self.reference(text, COMPONENT, base.snapshot, head_system) if base else text

        base_items = base.items if base else []
        head_items = head.items if head else []
        return list(pair_items(base_items, head_items, renamed))

    def without_changed_names(self, key: str) -> str:
        """Return the key of a finding with a `*` for each name that a renamed element has in either revision.

        A key does not say whether it names a flow or a component, and may name the system too.
        """
        system_prefixes = {
            f"{name}/"
            for name in (*self.base_systems, *self.head_systems, *self.renamed_others, *self.renamed_others.values())
        }
        without_system = _SYSTEM_PREFIX.sub(lambda match: "" if match[0] in system_prefixes else match[0], key)
        return replace_names(without_system, self._masks)

    @cached_property
    def _masks(self) -> dict[str, str]:
        """Map the base and head name of each renamed element to `*`. A topic's name counts apart from its broker's."""
        names: list[str] = []
        for base, head in self._renamed.items():
            if base.name != head.name:
                names += [base.name, head.name]
        return dict.fromkeys((word for name in names for word in name.split("/")), "*")


def _as_written(snapshot: SystemSnapshot, path: Path) -> str:
    """Return an element's data and origins as text, so that 1 and true compare as different."""
    # A topic's origins are on its broker. Those of the system name the values of sections such as `changes`.
    holder = path[:2] if path[0] in (*COMPONENT_SECTIONS, "flows") else ("system",)
    origins = value_at(snapshot.merged, (*holder, "origins"))
    return repr((value_at(snapshot.merged, path), origins))


def _located_elements(snapshots: Mapping[str, SystemSnapshot]) -> Located:
    return {
        element: (snapshot, path) for snapshot in snapshots.values() for element, path in elements_of(snapshot).items()
    }


def _is_declared(element: ElementId, elements: Located) -> bool:
    snapshot, path = elements[element]
    return not snapshot.is_drafted(path)


def _pair_systems(
    base: Mapping[str, SystemSnapshot], head: Mapping[str, SystemSnapshot], drafted: Mapping[str, str]
) -> dict[str, str]:
    """Return the head name of each renamed system: it has the same manifest file, or mostly the same components."""
    renames = {base_name: name for base_name, name in drafted.items() if base_name != name}
    for is_same in (_is_same_file, _has_same_components):
        removed = [name for name in base if name not in head and name not in renames]
        added = [name for name in head if name not in base and name not in renames.values()]
        candidates = []
        match_counts: Counter[str] = Counter()
        for base_name in removed:
            for head_name in added:
                if is_same(base[base_name], head[head_name]):
                    candidates.append((base_name, head_name))
                    match_counts[base_name] += 1
                    match_counts[head_name] += 1
        for base_name, head_name in candidates:
            is_unambiguous = match_counts[base_name] == match_counts[head_name] == 1
            if is_unambiguous:
                renames[base_name] = head_name
    return renames


def _is_same_file(base: SystemSnapshot, head: SystemSnapshot) -> bool:
    return base.document.name == head.document.name


def _has_same_components(base: SystemSnapshot, head: SystemSnapshot) -> bool:
    """Return whether more than half of the components have the same name and kind in both snapshots."""
    shared = base.kinds.items() & head.kinds.items()
    return 2 * len(shared) > max(len(base.kinds), len(head.kinds))
