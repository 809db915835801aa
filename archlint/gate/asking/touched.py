"""Finds the edits that change production, and the elements that they touch."""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from archlint.analysis.requests.units import starts_of, units_of
from archlint.engine.findings.results import Edit
from archlint.engine.questions.specific import flows_behind, is_risky_write
from archlint.gate.deciding.reasons import documented_risks_of
from archlint.gate.diff.effects import may_raise_questions, pressure_of
from archlint.gate.diff.owners import owner_of
from archlint.system.elements import Call, Component, Consume, Element, Flow, Path, Send, System
lazy from archlint.gate.diff.fields import ChangedField
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.revision_pair import RevisionPair


def production_edits(pair: SystemPair, change: RevisionPair, *, may_need_a_plan: bool) -> list[ChangedField]:
    """Return a system's edits, except those that only document or reveal what production already had."""
    edits = change.causes(pair.name).fields.values()
    # Any edit may outgrow a plan, also that of a disk or the removal of a cache.
    if not any(may_need_a_plan or may_raise_questions(edit) for edit in edits):
        return []
    documented = documented_risks_of(change)
    declared_routes = {value.route for value in documented.newly_declared_in(pair)} if documented else set()
    return [edit for edit in edits if edit.route not in declared_routes and not _is_newly_seen(edit, pair, change)]


def _is_newly_seen(edit: ChangedField, pair: SystemPair, change: RevisionPair) -> bool:
    """Return whether a value from deployment files was already in production, and only becomes visible now.

    That is so if its resource is imported, or if the base revision couldn't read its file or resolve the value.
    """
    head = edit.head
    if head is None or pair.revisions is None or pair.head_draft is None or not head.snapshot.is_drafted(head.path):
        return False
    address = pair.head_draft.addresses.get(str(head.path[1])) if head.path[1:] else None
    if address is not None and pair.revisions.is_imported(address):
        return True
    coverage = change.coverage_diff(pair.name)
    if coverage.regained and coverage.follows_from_regained(Edit(*change.edit_list.line_of(edit), name="", before="")):
        return True
    return change.causes(pair.name).was_hidden(edit)


def touched_elements(edits: Sequence[ChangedField], system: System) -> dict[Element, ChangedField]:
    """Return each element that the edits add, change or send other work to, with the nearest of these edits."""
    elements = (*system.flows.values(), *system.components.values(), *system.sends, *system.consumes)
    by_path: dict[Path, Element] = {element.path: element for element in elements}
    edited: list[tuple[Element, ChangedField]] = []
    for edit in filter(may_raise_questions, edits):
        path = owner_of(edit.location.path).path
        if element := by_path.get(path) or by_path.get(path[:2]):
            edited.append((element, edit))
    # Reversed, so that each element keeps its first edit.
    touched = dict(reversed(edited))
    for element, edit in edited:
        for other in _affected_by(element, edit):
            touched.setdefault(other, edit)
    return touched


def _affected_by(element: Element, edit: ChangedField) -> Iterator[Element]:
    """Yield the elements whose load or duplicates may change when `element` is edited."""
    if isinstance(element, Component):
        yield from _with_links(element)
        yield from (edge.item for edge in element.incoming)
        if edit.either.is_whole or pressure_of(edit) == "load":
            yield from _downstream_of([element], element.system)
    elif isinstance(element, Consume):
        yield from filter(None, [element.topic])
        yield from _downstream_of([element.consumer], element.system)
    elif isinstance(element, Send):
        # A redelivery or restart of its owner repeats it, and so does a user's retry.
        yield from _with_links(element.owner)
        if isinstance(element, Call) and is_risky_write(element):
            yield from flows_behind([element], element.system.flows.values())
        targets = [target for edge in element.owner.outgoing if edge.item is element for target in edge.targets]
        yield from _downstream_of(targets, element.system)
    elif isinstance(element, Flow) and element.entry is not None:
        yield from _downstream_of([element.entry], element.system)


def _downstream_of(components: Sequence[Component], system: System) -> Iterator[Element]:
    reached = (step.end.component for step, _ in units_of(system).walk(starts_of(components)))
    for component in dict.fromkeys((*components, *reached)):
        yield from _with_links(component)


def _with_links(component: Component) -> Iterator[Element]:
    """Yield the component, its broker or topics, and its links."""
    yield component
    yield component.host
    yield from getattr(component, "topics", {}).values()
    yield from (edge.item for edge in component.outgoing)
