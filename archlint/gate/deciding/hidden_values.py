"""Finds the drafted fields whose values a change replaces with something that archlint can't resolve."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from archlint.importers.drafting.resources import Cloud
from archlint.production.changed_settings import Setting
from archlint.production.parts import UNKNOWN_TEXT, Origin
from archlint.production.safeguards import path_of
from archlint.production.values import Value
lazy from archlint.engine.findings.fingerprint import Route
lazy from archlint.gate.diff.fields import ChangedField
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.production.changes import Revisions
lazy from archlint.production.programs import Program
lazy from archlint.production.programs import Value as Word


def newly_hidden_fields(pair: SystemPair, fields: Mapping[Route, ChangedField]) -> list[Route]:
    """Return which of these changed fields, all without a complete value in the head, a deployment file now hides."""
    if pair.revisions is None or pair.base_draft is None:
        return []
    lines = _BaseLines(pair)
    origins = pair.base_draft.finished.origins
    hidden: list[Route] = []
    dropped: list[Route] = []
    for route, field in fields.items():
        origin = origins.get(field.base.path) if field.base else None
        line = str(origin) if origin else ""
        if _is_marked_unknown(field) or line in lines.hidden or lines.hides_default(line, route):
            hidden.append(route)
        elif line and line not in lines.edited:
            dropped.append(route)
    # A draft has some values only in combination with others, so hiding one of them drops the rest too.
    components = {route[:2] for route in hidden}
    return hidden + [route for route in dropped if route[:2] in components]


def _is_marked_unknown(field: ChangedField) -> bool:
    """Return whether the head has the field with an unknown value, or has the same technology without its version."""
    if field.head is None:
        return False
    product, _, _ = str(field.base.data if field.base else "").partition("@")
    return not field.head.is_known or field.head.data == product


def newly_hidden_lines(pair: SystemPair) -> set[str]:
    """Return the lines of the base's deployment files, as `file:line`, whose values the change hides."""
    return set() if pair.revisions is None else _BaseLines(pair).hidden


class _BaseLines:
    """The lines of the base's deployment files, as `file:line`, by what the change does to their values."""

    def __init__(self, pair: SystemPair) -> None:
        assert pair.revisions is not None
        self.hidden: set[str] = set()
        self.edited: set[str] = set()
        """Lines whose value is deleted or replaced, and those that stand for a default which may now be overridden."""
        self._added_unknowns: dict[str, list[Setting]] = {}
        for owner, base, head in _kept_bodies(pair.revisions):
            self._compare(base, head, owner, keys=())
        programs = {program.component: program for program in reversed(pair.revisions.after.programs)}
        for base_program in pair.revisions.before.programs:
            if head_program := programs.get(pair.renamed(base_program.component)):
                self.hidden.update(map(str, _newly_hidden_in_program(base_program, head_program)))

    def hides_default(self, line: str, route: Route) -> bool:
        """Return whether the field had a default, located at this line, that an unknown value may now override."""
        settings = self._added_unknowns.get(line, ())
        # The field may belong to a component, or to a topic or link inside it.
        return any(setting.bears_on(route[depth:]) for setting in settings for depth in range(2, len(route)))

    def _compare(self, base: Value, head: Value, owner: Origin, keys: tuple[str, ...]) -> None:
        """Record the lines of the nested values that differ. `owner` is the location of their object or resource."""
        if base.part.value == head.part.value:
            return
        if not base:
            self._record_addition(base, head, owner, keys)
            return
        # JSON text with a reference is hidden as a whole, but its other values are known.
        base = base.embedded() or base
        head = head.embedded() or head
        loses_reference = head.is_hidden and bool(base.targets()) and not head.targets()
        if loses_reference or _count_unknowns(head) > _count_unknowns(base):
            self.hidden.add(str(base.origin))
        if loses_reference:  # a link is located at the resource that makes it
            self.hidden.add(str(owner))
        if base.part.is_mapping:
            for key in dict(base.items()) | dict(head.items()):
                self._compare(base.get(key), head if head.is_hidden else head.get(key), owner, (*keys, key))
        elif base.part.is_list:
            for base_item, head_item in _changed_items(base, head):
                self._compare(base_item, head_item, owner, keys)
        else:
            self.edited.add(str(base.origin))

    def _record_addition(self, absent: Value, head: Value, owner: Origin, keys: tuple[str, ...]) -> None:
        """Record a value that only the head sets. A default is located at its owner, or at the enclosing mapping."""
        for line in (str(owner), str(absent.origin)):
            # A reference to a resource, such as a new dead-letter queue, says enough without its text.
            if _count_unknowns(head) and not head.targets():
                self._added_unknowns.setdefault(line, []).append(Setting(path_of(keys), UNKNOWN_TEXT, head.origin))
            elif not head.part.is_mapping and not head.part.is_list:
                self.edited.add(line)
        for key, inner in head.items():
            self._record_addition(absent, inner, owner, (*keys, key))
        if head.part.is_list:
            for item in head.blocks():
                self._record_addition(absent, item, owner, keys)


def _kept_bodies(revisions: Revisions) -> Iterator[tuple[Origin, Value, Value]]:
    """Yield the base location and both values of each resource, object and set of inputs that the change keeps."""
    for change in revisions.resources:
        if change.before and change.after:
            yield change.before.origin, change.before.body, change.after.body
    no_resources = Cloud()
    for base, head in revisions.kept_objects:
        yield base.origin, Value(base.part, no_resources), Value(head.part, no_resources)
    for base_inputs, head_inputs in revisions.kept_inputs:
        yield base_inputs.origin, Value(base_inputs.values, no_resources), Value(head_inputs.values, no_resources)


def _count_unknowns(value: Value) -> int:
    """Return 1 for a value that is unknown as a whole, and otherwise the number of unknown pieces in its text."""
    return 1 if value.is_hidden else (value.text() or "").count(UNKNOWN_TEXT)


def _changed_items(base_list: Value, head_list: Value) -> Iterator[tuple[Value, Value]]:
    """Pair each changed item of a list with each head item that it may have become. Their order may have changed."""
    base_items = list(base_list.blocks())
    head_items = list(head_list.blocks())
    base_data = [item.part.value for item in base_items]
    head_data = [item.part.value for item in head_items]
    added = [item for item in head_items if item.part.value not in base_data]
    unknown = [item for item in (head_list, *added) if item.is_hidden]
    absent = Value(head_list.part.with_value(None), head_list.known)
    for base_item in base_items:
        if base_item.part.value not in head_data:
            name = base_item.get("name").text()
            namesakes = [item for item in added if item.get("name").text() == name]
            yield from ((base_item, head_item) for head_item in namesakes or unknown or [absent])


def _newly_hidden_in_program(base: Program, head: Program) -> Iterator[Origin]:
    """Yield the base location of each variable and argument that is now unknown, such as one taken from a Secret."""
    for name, base_variable in base.environment.variables.items():
        head_variable = head.environment.get(name, head.origin)
        if head_variable and _count_unknown_pieces([head_variable]) > _count_unknown_pieces([base_variable]):
            yield base_variable.origin
    base_words = [*(base.entrypoint or ()), *(base.command or ())]
    head_words = [*(head.entrypoint or ()), *(head.command or ())]
    if _count_unknown_pieces(head_words) > _count_unknown_pieces(base_words):
        kept = {word.text for word in head_words}
        yield from (word.origin for word in base_words if word.text not in kept)


def _count_unknown_pieces(words: Sequence[Word]) -> int:
    return sum(word.text.count(UNKNOWN_TEXT) for word in words)
