"""Sorts the declared calls, publishes, consumers and dependencies of a change into kept, lost and gained ones."""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING

from archlint.engine.findings.fingerprint import COMPONENT, Route
from archlint.engine.gate.matching.optional import is_optional
from archlint.engine.gate.matching.parts import SystemPart, target_of
from archlint.manifest.field_paths import targets_of_link
from archlint.manifest.models import EDGE_KEYS
from archlint.records import dataclass

if TYPE_CHECKING:
    from archlint.engine.gate.loading.values import Field
    from archlint.engine.gate.matching.pairing import Pairing


@dataclass(frozen=True, slots=True)
class ComparedLink:
    """A link in either revision, using the head's names. `key` names its list, such as `calls`."""

    holder: SystemPart
    key: str
    targets: tuple[SystemPart, ...]
    route: Route
    field: Field

    @property
    def system(self) -> str:
        return self.holder.system

    @property
    def target(self) -> SystemPart:
        """Return the target, or the first of its alternatives."""
        return self.targets[0]

    @property
    def is_write(self) -> bool:
        return self.field.data.get("access") in ("write", "read-write")

    def may_succeed(self, old: ComparedLink) -> bool:
        """Return whether this link can replace `old`. An optional link only replaces a required one with equal ends."""
        if (self.holder, self.targets) == (old.holder, old.targets):
            return True
        return is_optional(old.field) or not is_optional(self.field)

    def has_access_of(self, other: ComparedLink) -> bool:
        """Return True unless both links set `access`, and to different values."""
        accesses = {link.field.inner["access"].value for link in (self, other) if "access" in link.field.inner}
        return len(accesses) < 2


class Links:
    """The links that manifests declare. `old` has all those in the base, and `new` all those in the head.

    A link is `lost` or `gained` if its holder has none to the same target in the other revision.
    """

    def __init__(self, pairing: Pairing) -> None:
        self._pairing = pairing
        self.old: list[ComparedLink] = []
        self.new: list[ComparedLink] = []
        self.lost: list[ComparedLink] = []
        self.gained: list[ComparedLink] = []
        old_parts = {pairing.new_part(old): old for old in pairing.old_parts}
        for part in dict.fromkeys((*old_parts, *pairing.new_parts)):
            if part.namespace == COMPONENT:
                old = pairing.old_field(old_parts[part]) if part in old_parts else None
                new = pairing.new_field(part) if part in pairing.new_parts else None
                self._add_links(part, part.route, old, new)

    def _add_links(self, holder: SystemPart, route: Route, old: Field | None, new: Field | None) -> None:
        """Add the links of a component, or of one of its operations."""
        for key in EDGE_KEYS:
            for item in self._pairing.paired_items(_inner(old, key), _inner(new, key), holder.system):
                item_route = (*route, key, item.step)
                if item.old and _is_declared(item.old):
                    targets = tuple(map(self._pairing.new_part, _targets(item.old)))
                    link = ComparedLink(holder, key, targets, item_route, item.old)
                    self.old.append(link)
                    if item.new is None:
                        self.lost.append(link)
                if item.new and _is_declared(item.new):
                    link = ComparedLink(holder, key, tuple(_targets(item.new)), item_route, item.new)
                    self.new.append(link)
                    if item.old is None:
                        self.gained.append(link)
        old_operations = _inner(old, "operations")
        operations = _inner(new, "operations")
        for name in dict.fromkeys(name for side in (old_operations, operations) if side for name in side.inner):
            self._add_links(
                holder, (*route, "operations", name), _inner(old_operations, name), _inner(operations, name)
            )


def _inner(mapping: Field | None, key: str) -> Field | None:
    return mapping.inner.get(key) if mapping else None


def _is_declared(link: Field) -> bool:
    """Return whether a manifest declares the link, with a target. An invalid manifest may have none."""
    return bool(targets_of_link(link.data)) and not link.version.is_drafted(link.path)


def _targets(link: Field) -> Iterator[SystemPart]:
    return (target_of(name, COMPONENT, link.version) for name in targets_of_link(link.data))
