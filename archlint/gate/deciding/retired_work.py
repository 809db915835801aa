"""Finds the work that a change deletes or switches off. A risk that disappears with it is not fixed."""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from functools import cached_property

from archlint.engine.findings.fingerprint import ALARMS, COMPONENT, Route
from archlint.engine.findings.results import THERE, ReportedFinding
from archlint.gate.diff.fields import ChangedField
from archlint.gate.matching.finding_keys import key_of
from archlint.manifest.field_paths import split_route, targets_of_link
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.production.identity import Address
lazy from archlint.production.model import Production
lazy from archlint.production.resources import Resource

_COUNT_FIELDS = (("replicas",), ("nodes",), ("replicas", "max"), ("nodes", "max"))
_SCHEDULE_FIELDS = (("every",), ("at",))
_EDGE_FIELDS = ("calls", "publishes", "consumes")
_WORK_FIELDS = (*_EDGE_FIELDS, "depends_on", "operations", "topics")


class Retirement:
    """The work that a change deletes or switches off in one system. `fields` are the edited fields."""

    def __init__(self, pair: SystemPair, fields: Mapping[Route, ChangedField]) -> None:
        self._pair = pair
        self._fields = fields

    @cached_property
    def edits(self) -> list[ChangedField]:
        """Return the edits that delete a component or flow, scale it to 0, or take work from it."""
        return [field for route, field in self._fields.items() if route[1:] and self._ends_work(route)]

    @cached_property
    def components(self) -> set[str]:
        """Return the names of the components and flows that are deleted or scaled to 0, or lose work."""
        names = {field.route[1] for field in self.edits}
        # Add deleted workloads too: one may have no component, or share it with another version, and so edit no field.
        base = self._pair.revisions.before if self._pair.revisions else None
        return names | {address.name for address in self._deleted_addresses if base and base.workload_at(address)}

    def _ends_work(self, route: Route) -> bool:
        """Return whether this edited field deletes a component or flow, scales it to 0, or takes work from it."""
        field = self._fields[route]
        if route[0] not in (COMPONENT, "flows"):
            return False
        # The first two steps name the component or flow, and the rest is the field.
        owner_route = route[:2]
        keys = route[2:]
        if keys in _COUNT_FIELDS:
            return field.head is not None and field.head.text == "0"
        if keys in _SCHEDULE_FIELDS:
            if field.head is not None:
                return False
            has_other_schedule = any((*owner_route, *other) in self._routes_set_in_head for other in _SCHEDULE_FIELDS)
            return not has_other_schedule
        if not _is_deleted(field):
            return False
        is_whole_owner_or_topic = not keys or keys[0] == "topics"
        return is_whole_owner_or_topic or self._loses_link(route)

    def _loses_link(self, route: Route) -> bool:
        """Return whether the deleted item was a link, and neither a new link nor a peer of its target replaces it."""
        return _is_work(route) and not self._gains_edge(route) and not self._is_spread_over_peers(route)

    def _is_spread_over_peers(self, route: Route) -> bool:
        """Return whether more resources of the link's target type are in use, as with a NAT gateway per zone.

        A draft only has such a link while there is a single target.
        """
        link = self._fields[route].base
        draft = self._pair.base_draft
        if link is None or draft is None or not link.snapshot.is_drafted(link.path):
            return False
        base, head = self._referenced_types
        addresses = filter(None, map(draft.addresses.get, targets_of_link(link.data)))
        return any(head[address.type] > base[address.type] for address in addresses)

    @cached_property
    def _referenced_types(self) -> tuple[Counter[str], Counter[str]]:
        """Return how many resources of each type others refer to, in the base and in the head."""
        revisions = self._pair.revisions
        return (
            (_count_referenced(revisions.before), _count_referenced(revisions.after))
            if revisions
            else (Counter(), Counter())
        )

    def disconnects(self, base_finding: ReportedFinding) -> bool:
        """Return whether the finding's resource is unchanged, and loses a user that no peer takes over.

        Its users are the resources that refer to it, and those that refer to these.
        """
        revisions = self._pair.revisions
        draft = self._pair.base_draft
        if revisions is None or draft is None:
            return False
        address = base_finding.address or draft.addresses.get(base_finding.component)
        for change in revisions.resources:
            old = change.before
            new = change.after
            if old and new and old.address == address and old.body.part.value == new.body.part.value:
                base, head = self._referenced_types
                has_new_peer = head[address.type] > base[address.type]
                return not has_new_peer and _count_users(new, revisions.after) < _count_users(old, revisions.before)
        return False

    def takes_subject_of(self, base_finding: ReportedFinding) -> bool:
        """Return whether the object, alarm, component or call that a base finding is about is deleted."""
        subject_route = key_of(base_finding, self._pair).subject
        if base_finding.address in self._deleted_addresses or self._alarm_at(base_finding) in self._deleted_addresses:
            return True
        deleted = (route for route, field in self._fields.items() if _is_deleted(field))
        # A deleted call doesn't count if its component gains another link, such as a queue, that may do the same work.
        return any(
            subject_route[: len(route)] == route and not self._gains_edge(route) for route in deleted if _is_work(route)
        )

    def _alarm_at(self, base_finding: ReportedFinding) -> Address | None:
        """Return the base address of the alarm that a finding is about, or None if it is not about an alarm."""
        keys = tuple(split_route(base_finding.path))
        revisions = self._pair.revisions
        is_alarm = keys[:2] == ALARMS and len(keys) > 2
        return revisions.before.alarms.get(keys[2]) if revisions and is_alarm else None

    def _gains_edge(self, route: Route) -> bool:
        """Return whether the change adds a call, a publish or a consume to the component of this route."""
        # A link's route has four steps: the section, the component, the list and the item.
        return any(
            other[:2] == route[:2] and len(other) == 4 and other[2] in _EDGE_FIELDS for other in self._added_routes
        )

    @cached_property
    def _routes_set_in_head(self) -> set[Route]:
        """Return the routes of the edited fields that have a value in the head revision."""
        return {route for route, field in self._fields.items() if field.head}

    @cached_property
    def _added_routes(self) -> set[Route]:
        return {route for route, field in self._fields.items() if not field.base}

    @cached_property
    def _deleted_addresses(self) -> set[Address]:
        return {subject.address for subject in self._pair.revisions.deleted} if self._pair.revisions else set()


def _count_referenced(production: Production) -> Counter[str]:
    referenced = {target for resource in production.resources for target in resource.body.targets()}
    return Counter(resource.address.type for resource in production.resources if resource.id in referenced)


def _count_users(used: Resource, production: Production) -> int:
    targets = {resource.id: resource.body.targets() for resource in production.resources}
    direct = {user for user, referenced in targets.items() if used.id in referenced}
    return sum(user in direct or not direct.isdisjoint(referenced) for user, referenced in targets.items())


def _is_deleted(field: ChangedField) -> bool:
    """Return whether the changed field is a whole component or list item that is removed."""
    # Only a whole element has the placeholder THERE as its text.
    return field.head is None and field.base is not None and field.base.text == THERE


def _is_work(route: Route) -> bool:
    """Return whether the route is a component, a topic, a flow or an edge, and not something like a probe."""
    return route[0] in (COMPONENT, "flows") and (len(route) == 2 or route[2] in _WORK_FIELDS)
