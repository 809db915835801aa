"""Walks an invalid manifest and builds the intended one, which also reveals mistakes inside misnamed blocks."""

from __future__ import annotations

from collections import deque
from typing import Any

from msgspec import Struct
from msgspec.structs import replace

from archlint.manifest import wording
from archlint.manifest.corrections import messages
from archlint.manifest.corrections.blocks import TranslatedBlock, read_block
from archlint.manifest.corrections.examples import example, needed_keys
from archlint.manifest.corrections.lines import MovedValue, SplitBlock
from archlint.manifest.corrections.meanings import (
    FieldMeaning,
    KeyInContext,
    element,
    is_traversable,
    local_meaning,
    meaning_of_key,
    meaning_of_value,
    meant_item,
    note_on_several,
    section_of,
)
from archlint.manifest.corrections.slots import ANY_NAME, MANIFEST, SchemaNode
from archlint.manifest.corrections.tree import CorrectedTree
from archlint.manifest.corrections.values import ValueGuess, as_name, guess
from archlint.manifest.defaults import merge_defaults
from archlint.manifest.text.problems import Correction, Path, Problem
from archlint.manifest.text.reader import Document
from archlint.manifest.text.tree import ABSENT, NAMING, value_at
from archlint.manifest.text.writing import flow

MAX_SUGGESTIONS = 200
"""The most problems of a file that get a Fix. Nobody corrects more at once, and 50,000 would take minutes."""


class LocatedValue(Struct, frozen=True):
    """A value in the document, with its schema node, its path as `written`, and its corrected path (`meant`)."""

    slot: SchemaNode
    value: Any
    written: Path
    meant: Path


class _InvalidEntry(Struct, frozen=True):
    """A mapping entry with an unknown key or an invalid value."""

    holder: LocatedValue
    key: str

    @property
    def value(self) -> object:
        return self.holder.value[self.key]

    @property
    def written(self) -> Path:
        return (*self.holder.written, self.key)


class Corrector:
    """Corrects one document, once. `problems` are complete; `moves` and `splits` get their Fix from the whole tree."""

    def __init__(self, document: Document) -> None:
        self.tree = CorrectedTree(document)
        self.problems: list[Problem] = []
        self.moves: list[MovedValue] = []
        self.splits: list[SplitBlock] = []
        self._invalid_entries: deque[_InvalidEntry] = deque()
        self._mappings: dict[Path, SchemaNode] = {}
        self._with_two_targets: list[Path] = []

    def correct(self) -> None:
        """Walk the document, build the corrected tree, and collect the problems and moves."""
        self._visit(LocatedValue(MANIFEST, self.tree.document.data or {}, (), ()))
        # One correction may depend on another, such as the technology, so do the self-contained entries first.
        waiting: deque[_InvalidEntry] = deque()
        while self._invalid_entries or waiting:
            if not self._invalid_entries:
                self._correct_invalid_entry(waiting.popleft())
            elif self._can_correct_now(self._invalid_entries[0]):
                self._correct_invalid_entry(self._invalid_entries.popleft())
            else:
                waiting.append(self._invalid_entries.popleft())
        self._add_missing_keys()

    def drop_second_targets(self) -> None:
        """Remove `any_of` from each call that also has `to`. Before that, a suggested line may show either."""
        for path in self._with_two_targets:
            self.tree.put(path, {key: value for key, value in self.tree.at(path).items() if key != "any_of"})

    @property
    def is_at_suggestion_limit(self) -> bool:
        """Return whether the limit on suggestions for one file is reached."""
        return len(self.problems) + len(self.moves) + len(self.splits) >= MAX_SUGGESTIONS

    # -- looking into collections

    def _visit(self, site: LocatedValue) -> None:
        """Copy a valid value into the corrected tree. Correct an invalid value, or visit its parts."""
        slot = site.slot
        value = site.value
        self.tree.connect(site.meant, site.written)
        if self.tree.at(site.meant) is ABSENT and slot.accepts(value):
            self.tree.put(site.meant, value)
        elif not is_traversable(slot, value):
            self._correct_value(site)
        elif isinstance(value, list):
            self._visit_list(site)
        elif slot.fields:
            self._visit_fields(site)
        elif slot.named_item:
            self._visit_names(site)
        else:
            self._visit_mapping_as_list(site)

    def _visit_fields(self, site: LocatedValue) -> None:
        """Visit each field of a mapping, and queue its invalid entries."""
        if site.meant:
            self.tree.add(site.slot, site.meant, {})
        self._mappings[site.meant] = site.slot
        for key, value in site.value.items():
            field = site.slot.fields.get(key)
            if field and (field.accepts(value) or is_traversable(field, value)):
                self._visit(LocatedValue(field, value, (*site.written, key), (*site.meant, key)))
            else:
                self._invalid_entries.append(_InvalidEntry(site, key))

    def _visit_names(self, site: LocatedValue) -> None:
        """Visit each item of a mapping of names, and report fields that are written without an item's name."""
        item = site.slot.named_item
        assert item is not None
        self.tree.add(site.slot, site.meant, {})
        if _is_unnamed_item(item, site.value):
            # A key that was corrected, such as `database` to `datastores`, serves as the item's name.
            was_key_corrected = site.written[-1] != site.meant[-1]
            name = str(site.written[-1]) if was_key_corrected else "main"
            hint = f"Nest the fields under a name, such as `{name}:`."
            self._report_key(site.written, f"`{site.meant[-1]}` needs named entries, not fields", hint)
            self._visit(LocatedValue(item, site.value, site.written, (*site.meant, name)))
            return
        for name, value in site.value.items():
            self._visit_item(
                LocatedValue(item, value, (*site.written, name), (*site.meant, self._valid_name(site, name)))
            )

    def _visit_item(self, site: LocatedValue) -> None:
        """Visit a named item. Move a service that is really another kind of component to its section."""
        is_invalid_service = site.meant[:-1] == ("services",) and not site.slot.accepts(site.value)
        section = section_of(site.value) if is_invalid_service and not self.is_at_suggestion_limit else None
        if section is None:
            self._visit(site)
            return
        name = site.meant[-1]
        message = f"'{name}' is {messages.describe_path((section, name))}, not a service"
        self._report_key(site.written, message, f"Move it to the `{section}` section.")
        self._visit(LocatedValue(element(section), site.value, site.written, (section, name)))

    def _valid_name(self, site: LocatedValue, name: str) -> str:
        """Return the name if it is valid. Otherwise report it, and return a valid spelling."""
        if site.slot.name.accepts(name):
            return name
        valid = as_name(name) or "main"
        correction = Correction((*site.written, name), "key", valid)
        self._report_key(correction.path, wording.not_a_name(name), f"Rename it to `{valid}`.", correction)
        return valid

    def _visit_list(self, site: LocatedValue) -> None:
        """Visit the items of a list, and report the list if the place takes a mapping."""
        if site.slot.list_item:
            for index, value in enumerate(site.value):
                self._visit(
                    LocatedValue(site.slot.list_item, value, (*site.written, index), self.tree.next_item(site.meant))
                )
            if not site.value:
                self.tree.add(site.slot, site.meant, [])
        elif site.slot.named_item:
            self._visit_list_as_names(site, site.slot.named_item)
        elif note := note_on_several(site.slot, site.value):
            self._report_wrong_value(site, note)
            self._visit_fields(LocatedValue(site.slot, site.value[0], (*site.written, 0), site.meant))
        else:
            self._report_wrong_value(site, "Remove the dashes and put the fields directly under the key.")
            for index, value in enumerate(site.value):
                if isinstance(value, dict):
                    self._visit_fields(LocatedValue(site.slot, value, (*site.written, index), site.meant))

    def _visit_list_as_names(self, site: LocatedValue, item: SchemaNode) -> None:
        """Read `[{name: web, replicas: 2}]` and `[{web: {replicas: 2}}]` as `{web: {replicas: 2}}`."""
        items = [_named_item(site, item, index) for index in range(len(site.value))]
        first_mapping = next(index for index, value in enumerate(site.value) if isinstance(value, dict))
        name = items[first_mapping].meant[-1]
        advice_end = f" instead of `- name: {name}`" if "name" in site.value[first_mapping] else ", without a dash"
        self._report_wrong_value(site, f"Use each item's name as its key: `{name}:`{advice_end}.")
        self.tree.add(site.slot, site.meant, {})
        for item_site in items:
            self._visit_item(item_site)

    def _visit_mapping_as_list(self, site: LocatedValue) -> None:
        """Read `calls: {to: db}` and `calls: {db: {timeout: 1s}}` as lists."""
        item = site.slot.list_item
        assert item is not None
        name_key = next((key for key in NAMING if key in item.fields), None)
        if not site.value:
            self._correct_value(site)
            return
        if name_key is None or not all(isinstance(value, dict) for value in site.value.values()):
            self._report_wrong_value(
                site, "Make it a list by adding `- ` before the first field, or `[ ]` around the braces."
            )
            self._visit(LocatedValue(item, site.value, site.written, self.tree.next_item(site.meant)))
            return
        name = next(iter(site.value))
        self._report_wrong_value(site, f"Write each entry as a list item: `- {name_key}: {name}` instead of `{name}:`.")
        for name, fields in site.value.items():
            self._visit(
                LocatedValue(item, {name_key: name, **fields}, (*site.written, name), self.tree.next_item(site.meant))
            )

    # -- correcting entries

    def _entry_with_context(self, invalid: _InvalidEntry) -> KeyInContext:
        """Return the invalid entry with the context needed to interpret it: sibling keys, technology and zones."""
        component = invalid.holder.meant[:2]  # its section and name
        technology = self.tree.at((*component, "technology"))
        consumes = self.tree.at((*component, "consumes")) is not ABSENT
        return KeyInContext(
            invalid.holder.slot,
            invalid.key,
            invalid.value,
            technology=None if technology is ABSENT else technology,
            is_of_consumer=consumes,
            stated=frozenset(invalid.holder.value) - {invalid.key},
            zones=() if invalid.holder.meant[:1] == ("topology",) else self._declared_zones(),
        )

    def _declared_zones(self) -> tuple[str, ...]:
        regions = self.tree.at(("topology", "regions"))
        if not isinstance(regions, dict):
            return ()
        zones_by_region = (self.tree.at(("topology", "regions", name, "zones")) for name in regions)
        return tuple(zone for zones in zones_by_region if isinstance(zones, list | dict) for zone in zones)

    def _can_correct_now(self, invalid: _InvalidEntry) -> bool:
        """Return whether the entry can be corrected without waiting for other corrections.

        That is so if no suggestion will be made, or if its key names a field in or below its own mapping.
        """
        return (
            self.is_at_suggestion_limit
            or invalid.key in invalid.holder.slot.fields
            or bool(local_meaning(self._entry_with_context(invalid)))
        )

    def _correct_invalid_entry(self, invalid: _InvalidEntry) -> None:
        if invalid.key in invalid.holder.slot.fields:
            self._correct_field(invalid)
        else:
            self._correct_unknown_key(invalid)

    def _correct_field(self, invalid: _InvalidEntry) -> None:
        """Correct the invalid value of a known field, or move it to the field that it means."""
        site = LocatedValue(
            invalid.holder.slot.fields[invalid.key],
            invalid.value,
            invalid.written,
            (*invalid.holder.meant, invalid.key),
        )
        entry = self._entry_with_context(invalid)
        problem = messages.wrong_value(site.slot, site.value, site.written, site.meant)
        if self.is_at_suggestion_limit:
            self._correct_value(site)
        elif meaning := meaning_of_value(entry):
            self._move_to_meant_field(meaning, invalid, problem)
        elif block := read_block(entry):
            self._split_block(block, invalid, problem)
        else:
            self._correct_value(site)

    def _correct_unknown_key(self, invalid: _InvalidEntry) -> None:
        """Move the entry to the fields that it means. If these are not known, say where to look."""
        problem = Problem("MAN002", messages.unknown_key(invalid.holder.meant, invalid.key), invalid.written, "key")
        if self.is_at_suggestion_limit:
            self.problems.append(problem)
            return
        entry = self._entry_with_context(invalid)
        meaning = meaning_of_key(entry)
        if meaning and meaning.is_typo:
            problem = replace(problem, message=f"{problem.message}; did you mean `{meaning.route[0]}`?")
            entry = replace(entry, key=str(meaning.route[0]))
        if meaning and meaning.fits:
            self._move_to_meant_field(meaning, invalid, problem)
        elif block := read_block(entry):
            self._split_block(block, invalid, problem)
        elif meaning and meaning.is_typo:
            self._move_to_meant_field(meaning, invalid, problem)
        elif meaning and meaning.start is entry.holder:
            # The key resembles a field of this mapping, but that field can't take the value.
            self.problems.append(replace(problem, hint=messages.nearest_field(meaning), advises_removal=True))
        else:
            hint = messages.no_such_field(entry.holder, invalid.key)
            self.problems.append(replace(problem, hint=hint, advises_removal=True))

    def _correct_value(self, site: LocatedValue) -> None:
        """Report an invalid value, and put a corrected value or an example into the tree."""
        problem = messages.wrong_value(site.slot, site.value, site.written, site.meant)
        if self.is_at_suggestion_limit:
            self.problems.append(problem)
            self.tree.put(site.meant, example(site.slot))
        elif site.meant == ("archlint",) and guess(site.slot, site.value) is None:
            # `archlint` is the format version, which has only one valid value.
            self._place_value(replace(site, value=messages.VERSION), MovedValue(problem, site.meant))
        elif synonym_choice := meant_item(site.slot, site.value):
            self._place_value(replace(site, value=synonym_choice), MovedValue(problem, site.meant))
        else:
            self._place_value(site, MovedValue(problem, site.meant, is_certain=True))

    def _split_block(self, block: TranslatedBlock, invalid: _InvalidEntry, problem: Problem) -> None:
        """Put each key of a block at the field that it means."""
        targets = []
        elsewhere = []
        notes = [messages.left_out(block.left_out), *(meaning.note for meaning in block.meanings), *block.notes]
        for meaning in block.meanings:
            target = self._target_path(meaning, invalid.holder)
            if target is None:
                elsewhere.append(messages.line_elsewhere(meaning))
            else:
                self.tree.connect(target, invalid.written)
                self.tree.doubts.add(target)
                if not self.tree.add(meaning.slot, target, meaning.value):
                    notes.append(messages.stated_twice(target))
                targets.append(target)
        note = " ".join(dict.fromkeys(filter(None, notes)))
        self.splits.append(SplitBlock(problem, tuple(targets), tuple(elsewhere), note))

    def _move_to_meant_field(self, meaning: FieldMeaning, invalid: _InvalidEntry, problem: Problem) -> None:
        """Put the entry at the field that it means. If there is no such single field, report it with advice."""
        target = self._target_path(meaning, invalid.holder) if meaning.route else None
        if target is None:
            hint = messages.advice(meaning)
            self.problems.append(replace(problem, hint=hint, advises_removal=not meaning.note_has_replacement))
            return
        site = LocatedValue(meaning.slot, meaning.value, written=invalid.written, meant=target)

        # A mapping that is replaced by another value loses its keys, which the user must be told.
        is_unchanged_value = meaning.value is invalid.value
        dropped_keys = list(invalid.value) if isinstance(invalid.value, dict) and not is_unchanged_value else []
        note = f"{meaning.note} {messages.left_out(dropped_keys)}".strip()
        is_certain = meaning.is_certain and not dropped_keys
        move = MovedValue(problem, target, note, is_certain, condition=messages.condition(meaning))

        target_is_list = isinstance(self.tree.written_value(target), list) and isinstance(self.tree.at(target), list)
        if target_is_list and not isinstance(site.value, dict | list):
            self._join_list(site, move)
        elif is_unchanged_value and is_traversable(site.slot, site.value):
            self._move_collection(site, move, is_in_place=target[:-1] == invalid.holder.meant)
        elif meaning.overwrites and site.slot.accepts(site.value):
            self.tree.put(target, site.value)
            self.moves.append(move)
        else:
            self._place_value(site, move)

    def _target_path(self, meaning: FieldMeaning, holder: LocatedValue) -> Path | None:
        """Return the concrete path of the field that a key in `holder` was meant for, or None if that is ambiguous.

        The schema gives a route with wildcards, such as `services.*.calls.*.timeout`. Each needs a name or an index.
        """
        # As far as the route equals that of `holder`, the names come from the holder's own path.
        route = meaning.start.route
        shared_length = 0
        for meant_step, written_step in zip(route, holder.slot.route, strict=False):
            if meant_step != written_step:
                break
            shared_length += 1
        path = holder.meant[:shared_length]
        remaining_route = route[shared_length:]

        is_outside_holder = shared_length < len(holder.meant)
        if is_outside_holder and ANY_NAME in remaining_route:
            return None  # the field is on items of another collection, and there is no telling which

        for step in (*remaining_route, *meaning.route):
            if step != ANY_NAME:
                path = (*path, step)
                continue
            # Put a reference on the first of several items, so that this run can validate it too.
            item = self._item_key(path, holder, first_will_do=meaning.slot.is_reference or not shared_length)
            if item is None:
                return None
            path = (*path, item)
        return path

    def _item_key(self, path: Path, holder: LocatedValue, first_will_do: bool) -> str | int | None:
        """Choose the item of the collection at `path` that gets a moved field, and return its key or index.

        That is its only item, or the first of several if `first_will_do`. If there are no topics or brokers yet, a new
        one is named after `holder`. Otherwise the result is None.
        """
        items = self.tree.at(path)
        if items in (ABSENT, {}, []):
            name = holder.meant[-1] if holder.meant else "main"
            return name if path[-1] in ("topics", "brokers") else None
        if len(items) > 1 and not first_will_do:
            return None
        return next(iter(items)) if isinstance(items, dict) else 0

    def _move_collection(self, site: LocatedValue, move: MovedValue, is_in_place: bool) -> None:
        """Suggest renaming, moving or merging a misplaced mapping or list, and visit it at its new place.

        `is_in_place` means that it stays in the same parent mapping, so only its key is wrong.
        """
        key = str(site.meant[-1])
        is_target_set = self.tree.at(site.meant) is not ABSENT
        if is_target_set and isinstance(self.tree.written_value(site.meant), dict | list):
            self.problems.append(replace(move.problem, hint=f"Move its contents into `{key}`. {move.note}".strip()))
        elif is_in_place and not is_target_set:
            correction = Correction(site.written, "key", key, move.is_certain)
            hint = f"Replace `{site.written[-1]}:` with `{key}:`. {move.note}".strip()
            self.problems.append(replace(move.problem, hint=hint, correction=correction))
        else:
            self.moves.append(replace(move, is_certain=False))
        self._visit(site)

    def _join_list(self, site: LocatedValue, move: MovedValue) -> None:
        """Add a misplaced value to the list that it belongs in, and report it."""
        items = guess(site.slot, site.value) or ValueGuess(example(site.slot))
        new_item_path = (*site.meant, len(self.tree.at(site.meant)))
        self.tree.connect(new_item_path, site.written)
        self.tree.add(site.slot, site.meant, items.value)
        self.tree.doubts.add(site.meant)
        hint = f"Remove it and add `{flow(items.value).strip('[]')}` to the `{site.meant[-1]}` list."
        self.problems.append(replace(move.problem, hint=hint, advises_removal=True))

    def _place_value(self, site: LocatedValue, move: MovedValue) -> None:
        """Put the corrected value into the tree, or an example if it cannot be corrected, and record the move."""
        corrected = guess(site.slot, site.value)
        suggestion = corrected or ValueGuess(example(site.slot))
        if corrected is None:
            self.tree.examples.add(site.meant)
        self.tree.connect(site.meant, site.written)
        agrees_with_existing = self.tree.add(site.slot, site.meant, suggestion.value)

        # A conflict, or a value that is none of the choices, needs the user's decision. It gets only a hint.
        stays_in_mapping = self.tree.written_path(site.meant[:-1]) == site.written[:-1]
        if not agrees_with_existing and stays_in_mapping:
            line = flow({site.meant[-1]: self.tree.at(site.meant)})[1:-1]
            hint = f"Another key here already sets `{line}`. Keep only the correct one. {move.note}".strip()
            self.problems.append(replace(move.problem, hint=hint))
            return
        if corrected is None and stays_in_mapping and (choices_hint := messages.choice_of_words(site.slot)):
            self.problems.append(replace(move.problem, hint=choices_hint, advises_removal=True))
            return

        note = move.note or _note_on_guess(site, corrected)
        if not agrees_with_existing:
            note = messages.stated_twice(site.meant)
        is_certain = move.is_certain and suggestion.is_certain and agrees_with_existing
        self.moves.append(
            replace(move, note=note, is_certain=is_certain, is_example=corrected is None, other=suggestion.other)
        )
        self._track_parent_mappings(site.meant)

    def _track_parent_mappings(self, path: Path) -> None:
        """Queue the mappings above a moved value for the check of required keys, as the move may have created them."""
        for length in range(1, len(path)):
            parent = path[:length]
            schema = MANIFEST.below(parent)
            if schema and schema.fields:
                self._mappings[parent] = schema

    def _add_missing_keys(self) -> None:
        """Report and fill in the required keys that mappings leave out. Also report `to` next to `any_of`."""
        with_defaults = merge_defaults(self.tree.data)
        nulls = frozenset(self.tree.document.nulls)
        for path, slot in self._mappings.items():
            mapping = value_at(with_defaults, path)
            if not isinstance(mapping, dict):
                continue
            if "any_of" in mapping and "to" in mapping:
                self._report_key(self.tree.written_path(path), messages.ONE_TARGET_MESSAGE, "Remove `to` or `any_of`.")
                self._with_two_targets.append(path)
            for key in needed_keys(slot):
                # A call's only required key is `to`, and `any_of` replaces it.
                if key not in mapping and "any_of" not in mapping:
                    self._add_missing_key(slot.fields[key], (*path, key), nulls)

    def _add_missing_key(self, field: SchemaNode, path: Path, nulls: frozenset[Path]) -> None:
        """Put an example value for a required key into the tree, and report that the key is missing."""
        services = self.tree.at(("services",))
        if path[-1] == "entry" and isinstance(services, dict) and services:
            self.tree.put(path, next(iter(services)))  # a flow's entry must name a declared component
        else:
            self.tree.put(path, example(field))
        self.tree.examples.add(path)
        # Don't report it twice: the reader reports nulls, and a suggested mapping already includes the key.
        if self.tree.written_path(path) not in nulls and self.tree.is_written_mapping(path[:-1]):
            message = f"missing field `{path[-1]}` in {messages.describe_path(path[:-1])}"
            problem = Problem("MAN002", message, self.tree.written_path(path[:-1]), "key")
            is_format_version = path == ("archlint",)  # it has only one valid value
            self.moves.append(MovedValue(problem, path, is_example=not is_format_version))

    def _report_key(self, written: Path, message: str, hint: str, correction: Correction | None = None) -> None:
        """Record a MAN002 problem at the key of this path."""
        self.problems.append(Problem("MAN002", message, written, "key", hint=hint, correction=correction))

    def _report_wrong_value(self, site: LocatedValue, hint: str) -> None:
        self.problems.append(replace(messages.wrong_value(site.slot, site.value, site.written, site.meant), hint=hint))


def _note_on_guess(site: LocatedValue, corrected: ValueGuess | None) -> str:
    """Return a note that helps the user assess a suggested value: what it drops, or what its field means."""
    if corrected is None:
        return messages.meaning_of_field(site.slot)
    if isinstance(site.value, list) and not isinstance(corrected.value, list | dict):
        # Only the first item of the list is kept.
        return messages.left_out([flow(item) for item in site.value[1:]])
    is_single_value = not isinstance(site.value, dict | list)
    if is_single_value and site.slot.fields and isinstance(corrected.value, dict) and len(corrected.value) == 1:
        # The scalar was wrapped in a mapping, as in `{technology: mysql}`.
        (added_key,) = corrected.value
        return site.slot.fields[added_key].summary
    return ""


def _is_unnamed_item(item: SchemaNode, mapping: dict[str, object]) -> bool:
    """Return whether a mapping of names holds the fields of one item, as `database: {technology: mysql}` does."""
    is_directly_in_section = len(item.route) <= 2  # as in `datastores.*`
    if not item.fields or not is_directly_in_section:
        return False
    scalar_keys = [key for key, value in mapping.items() if not isinstance(value, dict)]
    # `type` and `engine` are what other tools call `technology`.
    return any(key in item.fields or key in ("type", "engine") for key in scalar_keys)


def _named_item(site: LocatedValue, item: SchemaNode, index: int) -> LocatedValue:
    """Return a list item as if it were written under its name in a mapping.

    `web`, `{name: web, replicas: 2}` and `{web: {replicas: 2}}` all get the name `web`.
    """
    value = site.value[index]
    written = (*site.written, index)
    name = f"item-{index + 1}"
    if isinstance(value, str):
        name = value
        value = {}
    elif isinstance(value, dict) and "name" in value:
        name = str(value["name"])
        value = {key: inner for key, inner in value.items() if key != "name"}
    elif isinstance(value, dict) and len(value) == 1 and not value.keys() & item.fields.keys():
        ((name, value),) = value.items()
        written = (*written, name)
    return LocatedValue(item, value, written, (*site.meant, as_name(name) or "main"))
