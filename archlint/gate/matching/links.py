"""Sorts the declared calls, publishes, consumers and dependencies of a change into kept, lost and gained ones."""

from __future__ import annotations

from collections.abc import Iterator

from msgspec import Struct

from archlint.engine.findings.fingerprint import COMPONENT, Route
from archlint.gate.matching.elements import ElementId, target_of
from archlint.gate.matching.optional import is_optional
from archlint.manifest.field_paths import targets_of_link
from archlint.manifest.models import EDGE_KEYS
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.gate.snapshots.values import FieldValue


class ComparedLink(Struct, frozen=True):
    """A link in either revision, using the head's names. `key` names its list, such as `calls`."""

    source: ElementId
    key: str
    targets: tuple[ElementId, ...]
    route: Route
    field: FieldValue

    @property
    def system(self) -> str:
        return self.source.system

    @property
    def target(self) -> ElementId:
        """Return the target, or the first of its alternatives."""
        return self.targets[0]

    @property
    def is_write(self) -> bool:
        return self.field.data.get("access") in ("write", "read-write")

    def may_succeed(self, base: ComparedLink) -> bool:
        """Return whether this link can replace `base`. An optional one only replaces a required one with equal ends."""
        if (self.source, self.targets) == (base.source, base.targets):
            return True
        return is_optional(base.field) or not is_optional(self.field)

    def has_access_of(self, other: ComparedLink) -> bool:
        """Return True unless both links set `access`, and to different values."""
        accesses = {link.field.inner["access"].value for link in (self, other) if "access" in link.field.inner}
        return len(accesses) < 2


class LinkDiff:
    """The links that manifests declare. `base` has all those in the base, and `head` all those in the head.

    A link is `lost` or `gained` if its source has none to the same target in the other revision.
    """

    def __init__(self, pairing: ElementPairing) -> None:
        self._pairing = pairing
        self.base: list[ComparedLink] = []
        self.head: list[ComparedLink] = []
        self.lost: list[ComparedLink] = []
        self.gained: list[ComparedLink] = []
        base_elements = {pairing.head_element(base): base for base in pairing.base_elements}
        for element in dict.fromkeys((*base_elements, *pairing.head_elements)):
            if element.namespace == COMPONENT:
                base = pairing.base_field(base_elements[element]) if element in base_elements else None
                head = pairing.head_field(element) if element in pairing.head_elements else None
                self._add_links(element, element.route, base, head)

    def _add_links(self, source: ElementId, route: Route, base: FieldValue | None, head: FieldValue | None) -> None:
        """Add the links of a component, or of one of its operations."""
        for key in EDGE_KEYS:
            for item in self._pairing.paired_items(_inner(base, key), _inner(head, key), source.system):
                item_route = (*route, key, item.step)
                if item.base and _is_declared(item.base):
                    targets = tuple(map(self._pairing.head_element, _targets(item.base)))
                    link = ComparedLink(source, key, targets, item_route, item.base)
                    self.base.append(link)
                    if item.head is None:
                        self.lost.append(link)
                if item.head and _is_declared(item.head):
                    link = ComparedLink(source, key, tuple(_targets(item.head)), item_route, item.head)
                    self.head.append(link)
                    if item.base is None:
                        self.gained.append(link)
        base_operations = _inner(base, "operations")
        head_operations = _inner(head, "operations")
        for name in dict.fromkeys(
            name for operations in (base_operations, head_operations) if operations for name in operations.inner
        ):
            self._add_links(
                source, (*route, "operations", name), _inner(base_operations, name), _inner(head_operations, name)
            )


def _inner(mapping: FieldValue | None, key: str) -> FieldValue | None:
    return mapping.inner.get(key) if mapping else None


def _is_declared(link: FieldValue) -> bool:
    """Return whether a manifest declares the link, with a target. An invalid manifest may have none."""
    return bool(targets_of_link(link.data)) and not link.snapshot.is_drafted(link.path)


def _targets(link: FieldValue) -> Iterator[ElementId]:
    return (target_of(name, COMPONENT, link.snapshot) for name in targets_of_link(link.data))
