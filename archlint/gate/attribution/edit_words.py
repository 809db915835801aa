"""Describes edits as their author wrote them: a manifest's by its field, and a deployment file's by its key path."""

from __future__ import annotations

import re
from collections.abc import Callable, Container, Sequence
from functools import cached_property

from msgspec.structs import replace

from archlint.engine.findings.listed_edits import ListedEdit, WrittenEdit, WrittenKind
from archlint.gate.diff.effects import is_fact
from archlint.gate.diff.fields import ChangedField, texts_in
from archlint.gate.diff.key_edits import HCL_FILES, object_of, safe_steps_of
from archlint.gate.diff.line_values import HEADING
from archlint.gate.diff.lines import safe_to_show
from archlint.gate.diff.listing import default_in_its_place, display_value
from archlint.gate.diff.owners import label_of, owner_of
from archlint.gate.diff.secrets import open_values
from archlint.gate.snapshots.rewriting import NEW_ITEM, FieldLocation
from archlint.gate.snapshots.values import FieldValue, field_at
from archlint.manifest.field_paths import format_route
from archlint.manifest.text.credentials import HIDDEN, names_a_secret
from archlint.manifest.text.tree import ABSENT, value_at
lazy from archlint.gate.diff.changed_values import ChangedValue
lazy from archlint.gate.diff.declared_values import with_other_key
lazy from archlint.gate.diff.flags import CommandFlag, FlagEdit
lazy from archlint.gate.matching.systems import SystemPair
lazy from archlint.gate.snapshots.system_snapshot import SystemSnapshot
lazy from archlint.production.value_edits import ValueEdit

_FLAGS = ("true", "false")
_SWITCHES = (*_FLAGS, "yes", "no", "on", "off")
_WORD = re.compile(r"(?:(?<=-Xm[nsx])|(?<![\w.]))(?!Xm[nsx])[\w.]{1,200}")
_BLOCKS_WITH_TYPE = ("resource", "data")


class PublicValues:
    """Tells which values of a system's changed files are known to be no secrets."""

    def __init__(self, pair: SystemPair) -> None:
        self._pair = pair

    def before(self, value: ChangedValue, printed: Container[str]) -> str:
        """Return the old value, or "" if it may be a secret. `printed` are the texts that the report has anyway."""
        if value.is_secret or not value.base:
            return ""
        if value.key == HEADING:
            # The value is a block's name, which is only worth showing if the block was renamed.
            return value.base if value.head else ""
        text = safe_to_show(value.key, value.base, printed)
        return text if text in printed or text in _FLAGS or text in self._in_base else ""

    def after(self, value: ChangedValue, printed: Container[str]) -> str:
        """Return the new value, or "" if it may be a secret."""
        if value.is_secret or not value.head or value.key == HEADING:
            return ""
        text = safe_to_show(value.key, value.head, printed)
        return text if text in printed or text in _FLAGS or text in self._in_head else ""

    def has_word(self, word: str) -> bool:
        """Return whether a word is part of a value that is no secret, such as of a deployed command line."""
        return any(word in _WORD.findall(text) for text in (*self._in_base, *self._in_head) if word in text)

    @cached_property
    def _in_base(self) -> set[str]:
        return _values_outside_secrets(self._pair.base)

    @cached_property
    def _in_head(self) -> set[str]:
        return _values_outside_secrets(self._pair.head)


def _values_outside_secrets(snapshot: SystemSnapshot | None) -> set[str]:
    if snapshot is None:
        return set()
    deployed = open_values(snapshot.draft.production) if snapshot.draft is not None else ()
    return texts_in(snapshot).union(deployed)


def edit_of_key(file: str, value: ChangedValue, before: str, after: str, head: SystemSnapshot | None) -> WrittenEdit:
    """Return the edit of a value in a deployment file. `before` and `after` are the texts that may be shown."""
    if value.key == HEADING and value.base and value.head and not value.is_secret:
        return WrittenEdit(file, value.line, "renamed", before=value.base, after=value.head)
    assert value.source is not None
    kind = _kind(value.base, value.head)
    section = _outermost_section(value.source, file) if kind == "gone" else value.source
    if _is_patch(section, value.source, head):
        section = value.source
    edit = _at_path(WrittenEdit(file, value.line, kind, after=after), section, value.source)
    if not edit.subject:
        return WrittenEdit(file, value.line, "changed", owner="a secret" if value.is_secret else "the line")
    return replace(edit, before=before) if section is value.source else edit


def edit_of_flag(command: WrittenEdit, flag: FlagEdit, public: PublicValues) -> WrittenEdit | None:
    """Return the edit of one flag of a command line, or None if the flag has no name that may be shown."""
    if not command.key or not (flag.name.startswith("-") or (flag.name and public.has_word(flag.name))):
        return None
    return replace(
        command,
        kind=_kind(flag.base, flag.head),
        key=f"{command.key} {flag.name}",
        before=_value_of_flag(flag.base, public),
        after=_value_of_flag(flag.head, public),
        is_override=flag.base is None,
    )


def _value_of_flag(flag: CommandFlag | None, public: PublicValues) -> str:
    """Return a flag's value, or "" if it has none or that may be a secret."""
    if flag is None or names_a_secret(flag.name):
        return ""
    is_safe = flag.value in _SWITCHES or (safe_to_show(flag.name, flag.value) and public.has_word(flag.value))
    return flag.value if is_safe else ""


def _is_patch(section: ValueEdit, value: ValueEdit, head: SystemSnapshot | None) -> bool:
    """Return whether a section is a whole document that only patched its object, which is still deployed."""
    names = object_of(value)
    if len(names) != 2 or len(safe_steps_of(section)) > 2 or head is None or head.draft is None:
        return False
    kind, name = names
    # Kustomize may add a prefix or a suffix to the name.
    return any(item.kind == kind and name in item.name for item in head.draft.production.objects)


def added_section(file: str, value: ChangedValue) -> WrittenEdit | None:
    """Return the addition of the object, block or section around a new value, or None if that has no useful name."""
    source = value.source
    if source is None or source.parent is None or value.base is not None:  # a template is read line by line
        return None
    section = _outermost_section(source, file)
    edit = _at_path(WrittenEdit(file, value.line, "added"), section, source)
    is_top_level_key = len(safe_steps_of(section)) < 2  # such as `services` in a new file
    return None if is_top_level_key else edit


def is_in_new_object(file: str, value: ChangedValue) -> bool:
    """Return whether a value is added along with its whole Kubernetes object or Terraform block."""
    section = added_section(file, value)
    return section is not None and not section.key


def _at_path(edit: WrittenEdit, section: ValueEdit, value: ValueEdit) -> WrittenEdit:
    """Return the edit with the key path of a section, which is the changed value or contains it."""
    steps = safe_steps_of(section)
    head = steps[: _steps_of_top_level_item(value, edit.file)]
    # A last step that can't be shown is usually a function, such as CloudFormation's `!Sub`.
    key = ".".join(steps[len(head) :]).removesuffix(".*")
    if edit.file.endswith(HCL_FILES):
        return replace(edit, key=key, block=".".join(head).removeprefix("resource."))
    return replace(edit, key=key, owner=f"{head[0]} '{head[1]}'" if len(head) == 2 else "")


def _steps_of_top_level_item(value: ValueEdit, file: str) -> int:
    """Return how many steps of the path name the Kubernetes object or the Terraform block."""
    if not file.endswith((".tf", ".tofu")):
        return len(object_of(value))
    return 3 if value.names[:1] and value.names[0] in _BLOCKS_WITH_TYPE else 2


def _outermost_section(value: ValueEdit, file: str) -> ValueEdit:
    """Return the largest section that is added or deleted along with a value, up to its object or block."""
    least_steps = max(1, _steps_of_top_level_item(value, file))
    whole = (outer for outer in value.ancestors() if outer.is_added or outer.is_deleted)
    sections = [outer for outer in whole if len(safe_steps_of(outer)) >= least_steps]
    return sections[-1] if sections else value


def edit_of_field(
    file: str,
    line: int,
    field: ChangedField,
    changes: Sequence[ChangedField],
    has_harmless: Callable[[Sequence[ChangedField]], bool],
) -> WrittenEdit:
    """Return the edit of a manifest's field, or of a whole element. `changes` are all single values that differ.

    `has_harmless` tells whether some of the values that change with the field have no part in the finding.
    """
    value = field.either
    owner = owner_of(value.path)
    label = label_of(owner, value.snapshot, is_quoted=True)
    if not owner.keys:
        noun = "" if owner.is_labelled_with_noun or len(owner.path) == 1 else f"{owner.noun} "
        return WrittenEdit(file, line, _kind(field.base, field.head), owner=noun + label, path=_route_of(value))
    # Values that change together, such as the name and the skew of a partition key, are one edit.
    depth = len(field.route) - len(owner.keys) + 1
    related = [other for other in changes if other.route[:depth] == field.route[:depth]]
    edited = _outer_field(field, depth) or field
    has_keys = _is_written_as_mapping(edited.base) and _is_written_as_mapping(edited.head)
    if has_keys and (len(related) == 1 or (not any(map(with_other_key, related)) and has_harmless(related))):
        edited = field
        related = [field]
    value = edited.either
    path = _route_of(value)
    written_path = value.snapshot.written_path(value.path)
    is_default = written_path[:1] == ("defaults",)
    key = path.removeprefix(format_route(owner.path, value.snapshot.merged)).removeprefix(".")
    return WrittenEdit(
        file,
        line,
        _kind(edited.base, edited.head),
        key=".".join(map(str, written_path)) if is_default else key,
        owner="" if is_default else label,
        before=_as_written(edited.base),
        after=_as_written(edited.head),
        default=default_in_its_place(edited),
        path=path,
        is_fact=all(map(is_fact, related or [field])) or (edited.base is None and is_fact(edited)),
    )


def _is_written_as_mapping(value: FieldValue | None) -> bool:
    """Return whether a value has keys in the text, unlike the short form `pool: 10` of `pool: {size: 10}`."""
    if value is None or not value.is_mapping:
        return False
    snapshot = value.snapshot
    paths = (snapshot.written_path(inner.path) for inner in value.inner.values())
    return any(snapshot.document.spans.nearest(path)[0] == path for path in paths)


def _as_written(value: FieldValue | None) -> str:
    """Return a value in the form that the manifest has, or "" if it is unset or may be a secret."""
    if value is None:
        return ""
    if value.is_mapping and not _is_written_as_mapping(value) and (short_form := _text_at(value)):
        return value.redacted(short_form)
    return _shown(display_value(value))


def _text_at(value: FieldValue) -> str:
    """Return the manifest's text for a value if that is on one line and is no alias, and otherwise ""."""
    snapshot = value.snapshot
    spans = snapshot.document.spans
    path = snapshot.written_path(value.path)
    place = spans.value_place(path)
    if place is None or place.line != place.end_line or spans.anchor_of(path) or snapshot.is_drafted(value.path):
        return ""
    start = spans.lines.begin(place.line) - 1
    return snapshot.document.text[start + place.column : start + place.end_column]


def _outer_field(field: ChangedField, depth: int) -> ChangedField | None:
    """Return the change of the owner's field that contains this value, or None if a revision lacks the owner."""
    if field.base_location is None or field.head_location is None:
        return None
    key = field.route[depth - 1]
    base_owner = _owner_at(field.base_location)
    head_owner = _owner_at(field.head_location)
    owners = ChangedField(field.route[: depth - 1], None, None, base_owner, head_owner)
    base = _value_under(base_owner, key)
    head = _value_under(head_owner, key)
    return owners.inside(key, base, head) if base or head else None


def _value_under(owner: FieldLocation, key: str) -> FieldValue | None:
    # A section such as `operations`, or a call, has a location even in the revision that lacks it.
    is_written = NEW_ITEM not in owner.path and value_at(owner.snapshot.merged, owner.path) is not ABSENT
    return field_at(owner.snapshot, owner.path).inner.get(key) if is_written else None


def _owner_at(location: FieldLocation) -> FieldLocation:
    return FieldLocation(location.snapshot, owner_of(location.path).path)


def edit_of_listed(edit: ListedEdit) -> WrittenEdit:
    """Return an entry of the list of edits as a written edit."""
    return WrittenEdit(
        edit.file,
        edit.line,
        _kind(edit.before, edit.after),
        key=edit.field,
        owner=edit.owners,
        before=_shown(edit.before or ""),
        after=_shown(edit.after or ""),
        default=edit.default,
        path=edit.path,
    )


def _route_of(value: FieldValue) -> str:
    return format_route(value.path, value.snapshot.merged)


def _shown(value: str) -> str:
    return "" if value == HIDDEN else value


def _kind(base: object, head: object) -> WrittenKind:
    if base is None:
        return "added"
    return "gone" if head is None else "changed"
