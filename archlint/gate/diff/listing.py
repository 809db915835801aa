"""Turns the edits of a change into the list that reports show."""

from __future__ import annotations

import os
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import pairwise
from pathlib import Path

from msgspec.structs import replace

from archlint.engine.findings.listed_edits import EditKind, ListedEdit
from archlint.files.discovery import repository_root
from archlint.gate.diff.classified_edits import ClassifiedEdit, ClassifiedEdits
from archlint.gate.diff.effects import effect_of, safeguards_in
from archlint.gate.diff.fields import LINKING_KEYS, SETTINGS, ChangedField, line_of_deletion
from archlint.gate.diff.lines import ChangedFile, safe_to_show
from archlint.gate.diff.owners import FieldOwner, ends_of, label_of, owner_of
from archlint.gate.matching.elements import TOPICS, ElementId
from archlint.gate.snapshots.rewriting import FieldLocation
from archlint.gate.snapshots.values import FieldValue, as_text, field_at
from archlint.manifest.field_paths import format_route
from archlint.manifest.layers import FROM
from archlint.manifest.manifest import is_detached, reads_files
from archlint.manifest.models import EDGE_KEYS
from archlint.manifest.text.credentials import HIDDEN, names_a_secret, without_credentials
lazy from archlint.files.revision import Difference
lazy from archlint.gate.matching.systems import SystemPair

_MAX_VALUE_LENGTH = 160
_LINK_AND_TOPIC_KEYS = LINKING_KEYS | {TOPICS}
_BULKY_IMPORTED_KEYS = frozenset({SETTINGS, "billing", "no_effect"})
"""A draft has these fields in such numbers that they would bury the others."""


class EditList:
    """Lists the edits of a change. `file` returns a changed file by its name."""

    def __init__(self, edits: ClassifiedEdits, revision: Difference, file: Callable[[str], ChangedFile]) -> None:
        self._edits = edits
        self._pairing = edits.pairing
        self._revision = revision
        self._file = file

    def all(self) -> list[ListedEdit]:
        """Return the edits of each system: renames and replacements first, then the others in manifest order."""
        listed: list[ListedEdit] = []
        for pair in self._edits.pairs:
            listed += self._system_edits(pair)
            listed += self._paired_element_edits(pair)
            listed += self._moved_work_edits(pair)
            listed += (edit for edit, _ in self.grouped(_with_inner_edits(self._edits.of(pair))))
        return listed + self._edits_of_from_field()

    def named(self) -> list[ListedEdit]:
        """Return the manifest edits that a report must mention even if the change passes."""
        manifest_edits = _with_inner_edits(self._edits.declared)
        notable = [edit for edit in manifest_edits if edit.effect or self._unchanged_source(edit)]
        listed = [edit for edit, _ in self.grouped(notable)]
        for pair in self._edits.edited_pairs:
            if self._pairing.has_renames:
                element_edits = self._paired_element_edits(pair)
                listed += [edit for edit in element_edits if edit.kind == "replaced" and edit.is_stated]
            listed += self._moved_work_edits(pair)
        listed += [edit for edit in self._edits_of_from_field() if edit.effect]
        return listed

    def _edits_of_from_field(self) -> list[ListedEdit]:
        return [edit for pair in self._edits.edited_pairs if (edit := _edit_of_from_field(pair))]

    def grouped(self, edits: Iterable[ClassifiedEdit]) -> list[tuple[ListedEdit, list[ClassifiedEdit]]]:
        """Return each list entry with the edits behind it. The edits from one line of `defaults` share an entry."""
        groups: dict[object, list[tuple[ListedEdit, ClassifiedEdit]]] = {}
        for number, edit in enumerate(edits):
            listed = self._listed(edit)
            default = _default_behind(edit.change)
            # Any other edit is keyed by its number, and so stays alone.
            key = (listed.system, default, listed.before, listed.after, listed.effect) if default else number
            groups.setdefault(key, []).append((listed, edit))
        listed_groups = []
        for members in groups.values():
            entries = [listed for listed, _ in members]
            first, *others = entries
            merged = replace(
                first,
                other_owners=tuple(entry.owner for entry in others),
                quoted_owners=tuple(entry.owners for entry in entries),
            )
            listed_groups.append((merged, [edit for _, edit in members]))
        return listed_groups

    def _listed(self, edit: ClassifiedEdit) -> ListedEdit:
        """Return the edit as an entry of a report's list of edits."""
        change = edit.change
        owner = edit.owner
        snapshot = edit.shown_at.snapshot
        route = format_route(edit.shown_at.path, snapshot.merged)
        # With a former owner, the old value is on another element's line, so only the new value gives the place.
        file, line = self.line_of(replace(change, base=None) if edit.former_owner else change)
        return ListedEdit(
            kind=_kind(change.base, change.head, "changed"),
            system=edit.pair.name,
            path=route,
            noun=owner.noun,
            owner=label_of(owner, snapshot),
            field=route.removeprefix(format_route(owner.path, snapshot.merged)).removeprefix(".")
            or _section_key(owner),
            before=display_value(change.base) if change.base else None,
            after=display_value(change.head) if change.head else None,
            file=file,
            line=line,
            effect=edit.effect.kind if edit.effect else None,
            effect_name=edit.effect.name if edit.effect else "",
            default=default_in_its_place(change),
            origin=_new_origin(change),
            unchanged_source=self._unchanged_source(edit),
            links=() if owner.keys else tuple(_links(owner, change.either)),
            is_stated=edit.is_declared,
            former_owner=edit.former_owner,
            quoted_owners=(label_of(owner, snapshot, is_quoted=True),),
            owner_has_noun=owner.is_labelled_with_noun,
        )

    def line_of(self, change: ChangedField) -> tuple[str, int]:
        """Return the file and line of an edit. A deleted value is placed where its line used to be."""
        location = change.head_location
        base_place = change.base.snapshot.line_of(change.base.path) if change.base else None
        head_place = None
        # The manifest has no line for a value that the deployment files no longer give.
        is_undrafted = (
            change.head is None and change.base is not None and change.base.snapshot.is_drafted(change.base.path)
        )
        if location is not None and not is_undrafted:
            path = change.head.path if change.head else location.path
            head_place = location.snapshot.line_of(path)
        if change.head is not None and head_place is not None:
            file, line = head_place
            if line in self._file(file).replaced:
                return head_place
        if deletion := line_of_deletion(change, self._file):
            return deletion
        return head_place or base_place or (change.either.snapshot.document.name, 1)

    def _system_edits(self, pair: SystemPair) -> Iterator[ListedEdit]:
        """Yield the edit that adds, removes or renames the system itself, if there is one."""
        snapshot = pair.head or pair.base
        if snapshot is None or not snapshot.is_written:
            return
        keeps_name = pair.base and pair.head and pair.base_name == pair.name
        if keeps_name:
            return
        kind = _kind(pair.base, pair.head, "renamed")
        base_name, head_name = (pair.base_name, pair.name) if kind == "renamed" else (None, None)
        name_place = pair.head.line_of(("system", "name")) if pair.head else None
        file, line = name_place or (snapshot.document.name, 1)
        yield ListedEdit(
            kind,
            system=pair.name,
            path="system",
            noun="system",
            owner=pair.name,
            field="",
            before=base_name,
            after=head_name,
            file=file,
            line=line,
        )

    def _paired_element_edits(self, pair: SystemPair) -> Iterator[ListedEdit]:
        """Yield an edit for each element that gets another name, manifest or section. A topic follows its broker."""
        pairing = self._pairing
        for head, base in pairing.base_element_of.items():
            snapshot, path = pairing.head_elements[head]
            _, base_path = pairing.base_elements[base]
            has_moved = base.system != pair.base_name
            keeps_topic_name = base_path[3:] == path[3:]
            follows_broker = base.broker and pairing.head_element(base.broker) == head.broker and keeps_topic_name
            if snapshot is not pair.head or head in pairing.standbys:
                continue
            if follows_broker or (base_path == path and not has_moved):
                continue
            yield self._renaming_edit(pair, base, head, has_moved=has_moved)

    def _renaming_edit(self, pair: SystemPair, base: ElementId, head: ElementId, *, has_moved: bool) -> ListedEdit:
        """Return the edit that renames or replaces an element. The names include a system or section that changes."""
        snapshot, path = self._pairing.head_elements[head]
        _, base_path = self._pairing.base_elements[base]
        base_section = base_path[0]
        head_section = path[0]
        base_name = base.name
        head_name = head.name
        if has_moved:
            base_name = f"{base.system}/{base_name}"
            head_name = f"{head.system}/{head_name}"
        elif base_section != head_section:
            base_name = f"{base_section}.{base_name}"
            head_name = f"{head_section}.{head_name}"
        file, line = snapshot.line_of(path) or (snapshot.document.name, 1)
        kind: EditKind = "replaced" if self._pairing.is_replacement(base, head) else "renamed"
        return ListedEdit(
            kind,
            system=pair.name,
            path=format_route(path, snapshot.merged),
            noun=owner_of(path).noun,
            owner=head.name,
            field="",
            before=base_name,
            after=head_name,
            file=file,
            line=line,
            has_moved=has_moved and kind == "renamed",
            is_stated=not snapshot.is_drafted(path),
        )

    def _moved_work_edits(self, pair: SystemPair) -> Iterator[ListedEdit]:
        """Yield an edit for each component whose work all moves to one it isn't paired with, as in a merge."""
        moved_work = self._edits.moved_work
        if not moved_work:
            return
        for base, head, field in moved_work.replacements():
            snapshot = field.snapshot
            if snapshot is not pair.head:
                continue
            noun = "component"
            if base in self._pairing.base_elements:
                _, base_path = self._pairing.base_elements[base]
                noun = owner_of(base_path).noun
            base_name = _name_in(pair.name, base)
            head_name = _name_in(pair.name, head)
            file, line = snapshot.line_of(field.path) or (snapshot.document.name, 1)
            route = format_route(field.path, snapshot.merged)
            yield ListedEdit(
                "replaced",
                pair.name,
                route,
                noun,
                owner=head_name,
                field="",
                before=base_name,
                after=head_name,
                file=file,
                line=line,
            )

    def _unchanged_source(self, edit: ClassifiedEdit) -> str:
        """Return the file that the origin of a new safeguard names, if the change does not touch it; else ""."""
        head = edit.change.head
        if head is None or not head.snapshot.origins or edit.effect or not edit.change.has_other_value:
            return ""
        origins = [head.origin] + [leaf.origin for _, leaf in head.leaves()]
        cited_files = [origin.source_file for origin in origins if origin and origin.source_file]
        if not cited_files or not safeguards_in(edit.change):
            return ""
        # The cited path may be relative to the manifest or to the repository root.
        manifest = Path(head.snapshot.document.name)
        paths = [os.path.realpath(folder / cited_files[0]) for folder in (manifest.parent, repository_root(manifest))]
        if any(path in self._revision.changed for path in paths):
            return ""
        return without_credentials(cited_files[0])


def _name_in(system: str, element: ElementId) -> str:
    return element.name if element.system == system else f"{element.system}/{element.name}"


def _edit_of_from_field(pair: SystemPair) -> ListedEdit | None:
    """Return the edit that removes `from`, or changes it to or from `none`, if there is one."""
    assert pair.head is not None
    manifest = pair.head.manifest
    base_data = (pair.base.manifest.data if pair.base else None) or {}
    head_data = manifest.data or {}
    if base_data.get(FROM) == head_data.get(FROM):
        return None
    was_none = is_detached(base_data)
    if reads_files(head_data) and not was_none:
        return None
    base_text = without_credentials(as_text(base_data[FROM])) if FROM in base_data else None
    head_text = without_credentials(as_text(head_data[FROM])) if FROM in head_data else None
    line = manifest.spans.place_of((FROM,), "key").line
    kind = _kind(base_text, head_text, "changed")
    edit = ListedEdit(
        kind,
        system=pair.name,
        path=FROM,
        noun="system",
        owner="the system",
        field=FROM,
        before=base_text,
        after=head_text,
        file=manifest.name,
        line=line,
        quoted_owners=("the system",),
    )
    if was_none:
        return edit
    # The manifest now reads no deployment files, so less is checked.
    return replace(edit, effect="eased", effect_name="coverage")


def _with_inner_edits(edits: Iterable[ClassifiedEdit]) -> Iterator[ClassifiedEdit]:
    """Yield the edits. Follow each added or removed element with its links and its fields that relax a check."""
    edits = list(edits)
    routes = {edit.change.route for edit in edits}
    for edit in edits:
        keys = edit.owner.keys
        # Deployment files give so many settings and billing fields that they would bury the other edits.
        is_imported_detail = not edit.is_declared and bool(keys) and keys[0] in _BULKY_IMPORTED_KEYS
        is_setting_with_effect = bool(edit.effect) and keys[:1] == (SETTINGS,)
        if not is_imported_detail or is_setting_with_effect:
            yield edit
        if edit.change.either.is_whole and not keys:
            inner = (replace(edit, change=change, effect=None) for change in _links_of(edit.change))
            yield from _with_inner_edits(inner)
            yield from (field for field in _fields_that_relax_checks(edit) if field.change.route not in routes)


def _links_of(whole: ChangedField) -> Iterator[ChangedField]:
    """Yield an edit for each link and operation of an added or removed element."""
    for key, field in whole.either.inner.items():
        for member in _members_of(key, field):
            location = FieldLocation(member.snapshot, member.path)
            route = (*whole.route, key, "")
            if whole.head:
                yield ChangedField(route, base=None, head=member, base_location=None, head_location=location)
            else:
                yield ChangedField(route, base=member, head=None, base_location=location, head_location=None)


def _members_of(key: str, field: FieldValue) -> Iterable[FieldValue]:
    """Return the links or the operations that a field holds. Any other field has none."""
    if key in EDGE_KEYS:
        return field.items
    if key == "operations":
        return field.inner.values()
    return ()


def _fields_that_relax_checks(added: ClassifiedEdit) -> Iterator[ClassifiedEdit]:
    """Yield an edit for each field of a new element that relaxes a check, such as `duplicates: harmless`."""
    if not added.change.head or not added.is_declared:
        return
    for key, field in added.change.head.inner.items():
        change = ChangedField((*added.change.route, key), None, field, None, FieldLocation(field.snapshot, field.path))
        effect = effect_of(change)
        if effect is not None and effect.name != "load":  # a new call has no previous load to relax
            yield replace(added, change=change, effect=effect)


def _kind(base: object, head: object, with_both: EditKind) -> EditKind:
    if base is None:
        return "added"
    return "gone" if head is None else with_both


def _section_key(owner: FieldOwner) -> str:
    """Return the owner's key if it is a top-level section such as `topology`, and otherwise ""."""
    is_section = len(owner.path) == 1
    return owner.kind if is_section else ""


def _default_behind(change: ChangedField) -> tuple[str | int, ...] | None:
    """Return the path under `defaults` behind an edit, or None if either revision sets the field directly."""
    fields = [field for field in (change.base, change.head) if field]
    default_paths = []
    for field in fields:
        # An inherited field is written under `defaults`, and any other at its own path.
        written_path = field.snapshot.written_path(field.path)
        if written_path == field.path:
            return None
        default_paths.append(written_path)
    return default_paths[0]


def display_value(field: FieldValue) -> str:
    """Return a value for a report, redacted and shortened. A whole element is shown without its links and topics."""
    data = field.data
    is_drafted = field.snapshot.is_drafted(field.path)
    is_setting = SETTINGS in field.path[2:-1]
    # Any setting from a deployment file may be a secret, whatever its name.
    if is_setting and (is_drafted or names_a_secret(str(field.path[-1]))):
        return safe_to_show(str(field.path[-1]), as_text(data)) or HIDDEN
    if field.is_whole and not owner_of(field.path).keys:
        left_out = _LINK_AND_TOPIC_KEYS | _BULKY_IMPORTED_KEYS if field.snapshot.draft else _LINK_AND_TOPIC_KEYS
        data = {key: value for key, value in data.items() if key not in left_out}
    text = field.redacted(data)
    if len(text) <= _MAX_VALUE_LENGTH:
        return text
    start = text[:_MAX_VALUE_LENGTH]
    return f"{start.rpartition(', ')[0] or start}, ..."


def default_in_its_place(change: ChangedField) -> str:
    """Return the default that applies now that a link's field is deleted, or "" if there is none."""
    if change.base is None or change.head is not None or change.base.is_whole:
        return ""
    owner = owner_of(change.base.path)
    if not owner.is_link or len(owner.keys) != 1:  # only links have such defaults
        return ""
    head = change.head_location
    if head and head.snapshot.system and owner_of(head.path).path in head.snapshot.system.inferred_links:
        return ""  # only the files show the link now, and that gives it no rate
    default = field_at(change.base.snapshot, owner.path).default_of_language(owner.keys[0])
    if default is None:
        return ""
    return "100%" if owner.keys == ("share",) else as_text(default).removesuffix(".0")


def _new_origin(change: ChangedField) -> str:
    """Return the new value's first origin for display, or "" if it has none or the origin is unchanged."""
    if not change.head or change.head.is_whole:
        return ""
    origins = (leaf.origin for _, leaf in change.head.leaves())
    head_origin = next(filter(None, origins), None)
    if not head_origin:
        return ""
    base_origin = change.base.origin if change.base else None
    if base_origin and base_origin.text == head_origin.text:
        return ""
    return without_credentials(head_origin.text)[:_MAX_VALUE_LENGTH]


def _links(owner: FieldOwner, field: FieldValue) -> Sequence[tuple[str, str]]:
    """Return the source and target of each hop of a link, or of a flow through its networks to its entry."""
    if owner.is_link:
        return ends_of(owner, field.snapshot)
    if owner.kind != "flows" or "entry" not in field.inner:
        return []
    through = field.data.get("through")
    stops = [label_of(owner, field.snapshot), *(through if isinstance(through, list) else ()), field.data["entry"]]
    return [(str(source), str(target)) for source, target in pairwise(stops)]
