"""Lists the values that a change deletes and no check has evaluated. A pass says nothing about them."""

from __future__ import annotations

from collections.abc import Container, Iterable, Iterator, Mapping, Sequence

from msgspec import Struct

from archlint.engine.findings.results import THERE, Edit, FileVerdict, Report
from archlint.files.revision import Revision
from archlint.gate.context import GateContext
from archlint.gate.diff.fields import ChangedField, single_values
from archlint.gate.diff.line_values import HEADING, assignments_on, lines_above
from archlint.gate.diff.lines import ChangedFile, safe_to_show
from archlint.gate.diff.secrets import open_values
from archlint.gate.matching.systems import SystemPair
from archlint.gate.result import EnvironmentResult
from archlint.knowledge.words import word_set
from archlint.plugin import WARNING
from archlint.production.changes import Revisions
from archlint.production.defaults import default_of
from archlint.production.identity import Address
from archlint.production.parts import Origin, Part
from archlint.production.stores import store_at
from archlint.production.value_edits import single_edits

_Line = tuple[str, int]
_KEYS_WITHOUT_VALUE = (HEADING, "name", "Name")
"""A name counts with the `value` next to it."""


class _DeletedValue(Struct, frozen=True):
    """A key and its value on a line of the base revision."""

    file: str
    line: int
    key: str
    text: str


def unread_deletions(
    comparisons: Sequence[EnvironmentResult],
    report: Report,
    verdicts: Iterable[FileVerdict],
    context: GateContext[Revision],
) -> tuple[Edit, ...]:
    """Return one edit for each deleted block in a compared file that no check has evaluated."""
    files = {name: context.file(name) for name in _passing_files(report, verdicts)}
    candidates = list(_deleted_values(files))
    if not candidates:
        return ()
    changes = (comparison.change for comparison in comparisons)
    pairs = {pair: change for change in changes for pair in change.drafted_systems if pair.revisions}
    lines_with_findings = {(edit.file, edit.line) for finding in report.findings for edit in finding.edits}
    deleted_resource_lines = {_line_of(origin) for pair in pairs for origin in _origins_of_deleted_subjects(pair)}
    evaluated_lines = {
        _line_of(origin)
        for pair, change in pairs.items()
        for origin in _origins_of_evaluated_values(pair, change.edits.diff(pair), files)
    }
    public = _public_values(pairs)
    edits: dict[_Line, Edit] = {}
    for value in candidates:
        file = files[value.file]
        line_in_head = file.deleted[value.line]
        place = (value.file, line_in_head)
        is_reported = place in edits or place in lines_with_findings
        if is_reported or (value.file, value.line) in evaluated_lines:
            continue
        is_in_deleted_resource = any((value.file, line) in deleted_resource_lines for line in file.hunk_at(value.line))
        if not is_in_deleted_resource:
            key, base_value = _safe_key_and_value(value, file, public)
            edits[place] = Edit(value.file, line_in_head, key, base_value)
    return tuple(edits.values())


def deletes_values(file: ChangedFile) -> bool:
    """Return whether the change deletes a value from a file, and puts no other in its place."""
    return any(_deleted_values({"": file}))


def _passing_files(report: Report, verdicts: Iterable[FileVerdict]) -> list[str]:
    """Return the compared files without a new warning or error. The others get a review anyway."""
    failing = {finding.annotated[0] for finding in report.unsuppressed if finding.severity >= WARNING}
    compared = [verdict.file for verdict in verdicts if verdict.status == "compared"]
    return [name for name in compared if name not in failing]


def _deleted_values(files: Mapping[str, ChangedFile]) -> Iterator[_DeletedValue]:
    """Yield the deleted values that have not moved, and are not replaced by another value or another key."""
    written = {
        assignment
        for file in files.values()
        for line in file.replaced
        for assignment in assignments_on(file.head, line).items()
    }
    for name, file in files.items():
        new_texts_by_hunk: dict[range, set[str]] = {}
        for line, hunk in file.replaced.items():
            for key, text in assignments_on(file.head, line).items():
                new_texts_by_hunk.setdefault(hunk, set()).update((key, text))
        if not file.head:  # the whole file is deleted
            continue
        for line in file.deleted:
            new_texts = new_texts_by_hunk.get(file.hunk_at(line), set())
            for key, text in assignments_on(file.base, line).items():
                has_moved = (key, text) in written
                is_replaced = key in new_texts or text in new_texts
                if has_moved or is_replaced or key in _KEYS_WITHOUT_VALUE:
                    continue
                if _affects_deployment(key, lines_above(file.base, line)):
                    yield _DeletedValue(name, line, key, text)


def _affects_deployment(key: str, above: Sequence[str]) -> bool:
    """Return whether a key can change what is deployed: False for a description, a label or a tag."""
    headings = (assignments_on([line], 1).get(HEADING, "") for line in above)
    return word_set("key that changes nothing").isdisjoint(name.lower() for name in (key, *headings))


def _public_values(pairs: Iterable[SystemPair]) -> set[str]:
    """Return the values that the base revision deploys outside of secrets, split at commas."""
    values = (value for pair in pairs if pair.revisions for value in open_values(pair.revisions.before))
    return {item for value in values for item in value.split(",")}


def _safe_key_and_value(value: _DeletedValue, file: ChangedFile, public: Container[str]) -> tuple[str, str]:
    """Return the key and the base value for a message, with a placeholder for whichever may be a secret."""
    if value.line in file.base_secrets:
        return "a secret", THERE
    quoted = safe_to_show(value.key, value.text) if value.text in public else ""
    return value.key, quoted or THERE


def _origins_of_deleted_subjects(pair: SystemPair) -> Iterator[Origin]:
    """Yield the base places of the objects, resources and components that are deleted as a whole."""
    assert pair.revisions is not None
    assert pair.base_draft is not None
    assert pair.head_draft is not None
    yield from (subject.origin for subject in pair.revisions.deleted)
    for path, origin in pair.base_draft.finished.origins.items():
        name = str(path[1]) if path[1:] else ""
        if name in pair.base_draft.addresses and pair.renamed(name) not in pair.head_draft.addresses:
            yield origin


def _origins_of_evaluated_values(
    pair: SystemPair, diff: Iterable[ChangedField], files: Container[str]
) -> Iterator[Origin]:
    """Yield the places of the base values whose deletion checks can evaluate.

    That is so if the field gets another value, if its default is known, or if it is a store's safeguard or forces its
    replacement.
    """
    assert pair.revisions is not None
    assert pair.base_draft is not None
    for field in single_values(pair, diff).values():
        if field.base and field.head and (origin := pair.base_draft.origin(field.base.path)):
            yield origin
    for address, base in _edited_subjects(pair.revisions):
        store = store_at(address)
        evaluated_keys = (*store.safeguards, *store.replacing_attributes) if store else ()
        for edit in single_edits(base, base.with_value(None)):
            path = ".".join(edit.keys)
            if edit.before.file.name in files and (path in evaluated_keys or default_of(address.type, path)):
                yield edit.before.origin


def _edited_subjects(revisions: Revisions) -> Iterable[tuple[Address, Part]]:
    """Return the address and base content of each object, module input and resource that the change edits."""
    contents = [(base.address, base.part, head.part) for base, head in revisions.kept_objects]
    contents += [(base.address, base.values, head.values) for base, head in revisions.kept_inputs]
    for change in revisions.resources:
        if change.before and change.after:
            contents.append((change.address, change.before.body.part, change.after.body.part))
    return [(address, base) for address, base, head in contents if base.value != head.value]


def _line_of(origin: Origin) -> _Line:
    return origin.file.name, origin.place.line
