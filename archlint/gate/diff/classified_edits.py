"""The edits of a change with their effects, and the rewrites with which a trial reverts them."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import cache, cached_property

from msgspec import Struct

from archlint.engine.findings.fingerprint import COMPONENT
from archlint.gate.diff.classification import EditClassifier, is_brought_by_technology, is_measurement
from archlint.gate.diff.effects import EditEffect
from archlint.gate.diff.fields import ChangedField, differences, differences_from, rollback_of
from archlint.gate.diff.owners import FieldOwner, label_of, owner_of
from archlint.gate.matching.elements import ElementId, element_at, references_in
from archlint.gate.matching.systems import SystemPair, changed_pairs
from archlint.gate.snapshots.rewriting import FieldLocation, Rewrite
from archlint.gate.snapshots.values import FieldValue
lazy from archlint.gate.diff.declared_values import of_unreplaced_elements
lazy from archlint.gate.diff.peers import additions_unlike_peers
lazy from archlint.gate.matching.pairing import ElementPairing
lazy from archlint.gate.matching.successors import Successor, Successors
lazy from archlint.gate.request import GateOptions

_CALLER_SPECIFIC_KEYS = frozenset({"in", "share", "per_request", "pool"})
"""These fields of a link depend on the other work of its source, so they do not move with it."""


class ClassifiedEdit(Struct, frozen=True):
    """A change of one system with its effect. `is_declared` means that a manifest makes it, and no deployment file.

    If the old value is that of another component or link, `former_owner` names it. `is_only_named` means that the owner
    has only a part of its work, or may have it.
    """

    pair: SystemPair
    change: ChangedField
    effect: EditEffect | None
    is_declared: bool
    former_owner: str = ""
    is_only_named: bool = False

    @property
    def shown_at(self) -> FieldLocation:
        """Return the location by which reports name the edit. A subject that is gone has only its base location."""
        base = self.change.base
        return (
            FieldLocation(base.snapshot, base.path)
            if base and base.is_whole and self.change.head is None
            else self.change.location
        )

    @property
    def owner(self) -> FieldOwner:
        return owner_of(self.shown_at.path)

    @property
    def component(self) -> str:
        """Return the name of the component or topic that the edit is in, or ""."""
        element = element_at(self.pair.name, self.change.route)
        return element.name if element and element.namespace == COMPONENT else ""

    def has_effect(self, *kinds: str) -> bool:
        return self.effect is not None and self.effect.kind in kinds

    @property
    def deletes_or_relaxes(self) -> bool:
        """Return whether the edit deletes or relaxes a value that can be put back."""
        change = self.change
        if self.is_only_named:  # the old value belongs to another element, whose work this one only partly takes
            return False
        is_deleted = change.base is not None and change.head is None and self.effect is not None
        can_be_put_back = change.base_location is not None and change.head_location is not None
        # The head is checked without its new origins, so they hide nothing.
        is_relaxed = self.has_effect("eased") and self.effect != EditEffect("eased", "origin")
        return (is_deleted or is_relaxed) and can_be_put_back


class ClassifiedEdits:
    """The edits of all systems of a change. `declared` has those that manifests make, and `of` all of one system.

    A manifest describes the primary environment, so its edits are only checked if `is_primary` is set.
    """

    def __init__(self, pairing: ElementPairing, options: GateOptions, is_primary: bool) -> None:
        self._options = options
        self._is_primary = is_primary
        self.pairing = pairing
        self.of = cache(self._classify_edits)
        self._diffs: dict[tuple[ElementPairing, str, str], list[ChangedField]] = {}
        scopes = (snapshot.report.scope.systems for snapshot in (pairing.base, pairing.head))
        self._valid_in_base, self._valid_in_head = scopes

    @cached_property
    def pairs(self) -> list[SystemPair]:
        """Return the systems that the change may edit. One whose manifest has an error in a revision is left out."""
        head = self.pairing.head
        is_all_read = len(self._valid_in_head) >= len(head.sources)
        pairs = []
        for pair in changed_pairs(self.pairing):
            if pair.base is not None and pair.base_name not in self._valid_in_base:
                continue
            # A system that seems deleted may be in a manifest that no longer loads.
            is_known_in_head = pair.name in self._valid_in_head if pair.head else is_all_read
            if is_known_in_head:
                pairs.append(pair)
        return pairs

    @cached_property
    def edited_pairs(self) -> list[SystemPair]:
        """Return the systems whose manifest edits are checked in this comparison."""
        return self.pairs_with_edited_manifest if self._is_primary else []

    @cached_property
    def pairs_with_edited_manifest(self) -> list[SystemPair]:
        return list(filter(_has_edited_manifest, self.pairs))

    @cached_property
    def declared(self) -> list[ClassifiedEdit]:
        return [edit for pair in self.edited_pairs for edit in self.of(pair) if edit.is_declared]

    @cached_property
    def deleted_or_relaxed(self) -> list[ClassifiedEdit]:
        """Return the edits that delete or relax a value, unless its work is retired or a new technology provides it."""
        edits = (edit for edit in self.declared if edit.deletes_or_relaxes)
        return [edit for edit in edits if not (self._is_retired(edit) or is_brought_by_technology(edit.change))]

    @property
    def may_end_a_consume(self) -> bool:
        """Return whether a topic may lose a consumer, because a workload is deleted or traffic or work moves.

        Manifests only describe the primary environment, so this is False for any other.
        """
        pairing = self.pairing
        # An orphan is a component in a manifest that no file deploys.
        loses_workload = bool(pairing.head.orphans - pairing.base.orphans)
        return self._is_primary and (loses_workload or pairing.moves_traffic or pairing.may_move_work)

    @cached_property
    def pairs_with_stopped_service(self) -> list[SystemPair]:
        """Return the systems in which the change leaves a service at 0 replicas without a successor."""
        systems = {name for name, traffic in self.pairing.traffic.items() if traffic.unavailable}
        return [pair for pair in self.pairs if pair.name in systems]

    @cached_property
    def has_same_facts(self) -> bool:
        """Return whether the change only renames elements of plain manifests, or reformats them."""
        pairing = self.pairing
        pairs = changed_pairs(pairing)
        if not pairs:
            return False
        has_invalid_manifest = len(self.pairs) < len(pairs)
        if has_invalid_manifest or pairing.head.drafts or pairing.head.report.assumptions:
            return False
        for pair in pairs:
            if pair.base is None or pair.head is None or pair.base.draft:
                return False
            has_edits = bool(self.of(pair))
            if has_edits:
                return False

        # Some changes aren't listed as edits: a service that becomes a standby, a move, and a new order of calls.
        if pairing.standbys:
            return False
        elements = pairing.base_element_of.items()
        has_moves = any(pairing.head_name(base.system) != head.system for head, base in elements)
        return not has_moves and not any(_has_reordered_calls(pairing, base, head) for head, base in elements)

    def diff(self, pair: SystemPair) -> list[ChangedField]:
        """Return the fields of a system that differ between the two snapshots of its pairing. They are cached."""
        key = pair.pairing, pair.base_name, pair.name
        if key not in self._diffs:
            self._diffs[key] = differences(pair)
        return self._diffs[key]

    def measurements(self) -> list[Rewrite]:
        """Return the rewrites that copy each newly measured value into the base revision."""
        rewrites = []
        for pair in self.pairs_with_edited_manifest:
            values = [value for change in self.diff(pair) for value in change.leaves() if is_measurement(value)]
            if not values:
                continue
            for value in of_unreplaced_elements(values, self.diff(pair)):
                head = value.head
                if value.base_location and head and head.origin:
                    rewrites.append(Rewrite(value.base_location, head.data, head.origin.text))
        return rewrites

    def base_values(self, worst: Sequence[ClassifiedEdit] = ()) -> list[Rewrite]:
        """Return the rewrites that restore each deleted or relaxed value in the head.

        The safeguards deleted by the edits in `worst` get their worst-case value instead.
        """
        rewrites = [rollback_of(edit.change, edit.pair) for edit in self.deleted_or_relaxed]
        for edit in worst:
            assert edit.effect is not None
            location = edit.change.location
            rewrites += (
                Rewrite(FieldLocation(location.snapshot, (*location.path, *keys)), data)
                for keys, data in edit.effect.worst
            )
        return rewrites

    @cached_property
    def moved_work(self) -> Successors | None:
        """Return where the change moves work, or None if it cannot move any."""
        if not self.pairing.may_move_work:
            return None
        return Successors(self.pairing)

    @cached_property
    def successors(self) -> list[Successor]:
        """Return the components and links that take over, or may take over, the work of others in the base."""
        pairing = self.pairing
        successors = list(self.moved_work.all()) if self.moved_work else []
        services = (element for element, (_, path) in pairing.head_elements.items() if path[0] == "services")
        adds_service = any(
            pairing.is_declared(element) and element not in pairing.base_element_of for element in services
        )
        # A new service may be split off from an existing one, even if nothing is removed.
        if adds_service:
            successors += additions_unlike_peers(pairing)
        return successors

    def _classify_edits(self, pair: SystemPair) -> list[ClassifiedEdit]:
        """Return a system's edits with their effects, including what is lost when work moves to another element."""
        changes = self.diff(pair)
        classifier = EditClassifier(changes, self._options.added_technologies)
        edits = [ClassifiedEdit(pair, change, classifier.effect_of(change), _is_declared(change)) for change in changes]
        if pair.head_draft is not None and not self._options.allow_new_ignores:
            edits += _goals_of_added_elements(pair, changes, classifier)
        # List each field once, even if its element takes over from several others. Full successors take precedence.
        named = {edit.change.route for edit in edits if edit.effect}
        for successor in sorted(self.successors, key=lambda successor: not successor.is_full):
            if successor.system != pair.name:
                continue
            for edit in _lost_in(successor, pair, changes, self._options.added_technologies):
                if edit.change.route not in named:
                    named.add(edit.change.route)
                    edits.append(edit)
        return edits

    def _is_retired(self, edit: ClassifiedEdit) -> bool:
        """Return whether a deleted value belongs to removed work, or is a flow that is replaced or retired."""
        base = edit.change.base
        if base is None or edit.change.head is not None:
            return False
        key = base.path[-1] if isinstance(base.path[-1], str) else ""
        targets = (target for _, target in references_in(base.data, base.snapshot, key))
        refers_to_removed_element = any(
            target in self.pairing.base_elements and not self._stays(target) for target in targets
        )
        if refers_to_removed_element:
            return True

        is_whole_flow = base.is_whole and base.path[0] == "flows"
        if not is_whole_flow:
            return False
        flow = ElementId(base.snapshot.name, "flows", str(base.path[1]))
        return any(_replaces_flow(other, base) or _removes_link_for(other, flow) for other in self.of(edit.pair))

    def _stays(self, base: ElementId) -> bool:
        return self.pairing.head_element(base) in self.pairing.head_elements


def _has_edited_manifest(pair: SystemPair) -> bool:
    if pair.head is None or not pair.head.is_written:
        return False
    return pair.base is None or pair.base.document.text != pair.head.document.text


def _has_reordered_calls(pairing: ElementPairing, base: ElementId, head: ElementId) -> bool:
    """Return whether a component, or one of its operations, lists its calls in a different order."""
    base_field = pairing.base_field(base)
    head_field = pairing.head_field(head)
    callers = [(base_field, head_field)]
    if "operations" in base_field.inner:
        for name, base_operation in base_field.inner["operations"].inner.items():
            callers.append((base_operation, head_field.inner["operations"].inner[name]))
    for base_caller, head_caller in callers:
        base_calls = base_caller.inner.get("calls")
        head_calls = head_caller.inner.get("calls")
        for call in pairing.paired_items(base_calls, head_calls, head.system):
            # The last step of a call's path is its index in the list.
            if call.base and call.head and call.base.path[-1] != call.head.path[-1]:
                return True
    return False


def _replaces_flow(edit: ClassifiedEdit, flow: FieldValue) -> bool:
    """Return whether the edit adds a flow with the same entry as the removed `flow`."""
    added = edit.change.head
    if edit.change.base is not None or added is None or not added.is_whole or added.path[0] != "flows":
        return False
    return bool(added.data.get("entry") == edit.pair.renamed(str(flow.data.get("entry"))))


def _removes_link_for(edit: ClassifiedEdit, flow: ElementId) -> bool:
    """Return whether the edit removes a link that referred to the flow."""
    link = edit.change.base
    if link is None or edit.change.head is not None or not link.is_whole:
        return False
    return any(target == flow for _, target in references_in(link.data, link.snapshot))


def _goals_of_added_elements(
    pair: SystemPair, changes: Sequence[ChangedField], classifier: EditClassifier
) -> Iterator[ClassifiedEdit]:
    """Yield an edit for each low `tier` or `slo` on an added component or flow. Like an ignore, it accepts a risk."""
    for change in changes:
        if change.base is not None or change.head is None or not change.head.is_whole:
            continue
        for key in filter(change.head.inner.__contains__, ("tier", "slo")):
            goal = change.inside(key, None, change.head.inner[key])
            effect = classifier.effect_of(goal)
            if effect is not None and _is_declared(goal):
                yield ClassifiedEdit(pair, goal, effect, is_declared=True)


def _lost_in(
    successor: Successor, pair: SystemPair, system_changes: Sequence[ChangedField], added_technologies: tuple[str, ...]
) -> Iterator[ClassifiedEdit]:
    """Yield an edit for each safeguard that is lost when another element takes over work.

    If that element is a full successor, also yield the other differences that have an effect.
    """
    changes = differences_from(successor, pair)
    classifier = EditClassifier([*system_changes, *changes], added_technologies)
    former_owner = label_of(owner_of(successor.base.path), successor.base.snapshot, is_quoted=True)
    for change in changes:
        effect = classifier.effect_of(change)
        if effect is None or not _is_declared(change):
            continue
        key_index = len(successor.route)
        should_carry_over = successor.is_full and change.route[key_index] not in _CALLER_SPECIFIC_KEYS
        if should_carry_over:
            yield ClassifiedEdit(pair, change, effect, is_declared=True, former_owner=former_owner)
            continue
        if effect.kind != "weakened":
            continue
        # Part of the work may need fewer zones or days than the whole.
        is_only_smaller = not effect.name and _is_number_or_list(change.head)
        if not is_only_smaller:
            # Reports mention this edit, but no trial reverts it.
            yield ClassifiedEdit(
                pair, change, EditEffect("weakened"), is_declared=True, former_owner=former_owner, is_only_named=True
            )


def _is_number_or_list(field: FieldValue | None) -> bool:
    return field is not None and type(field.value) in (int, float, tuple)


def _is_declared(change: ChangedField) -> bool:
    """Return whether the old and the new value come from a manifest, and not from deployment files."""
    return not any(field.snapshot.is_drafted(field.path) for field in (change.base, change.head) if field)
